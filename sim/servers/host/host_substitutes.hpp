// Keeps the host's configuration and the locations of its programs out of a run, so that the run
// has the same digest on another machine with the same programs.
//
// Not here: the metadata of the host's files (filesystem/host_view.hpp), and the processor and the
// initial stack (tracer/).
#pragma once

#include <string>

#include "model/tree_map.hpp"

namespace rejoin::sim::real {

// Adds the files below /etc that replace the host's, by path.
void add_substitute_files(TreeMap<std::string, std::string>& files);

// Where guests see a directory of the host's PATH.
struct ProgramDirectory {
  std::string path{};
  // If not empty, guests must see the host's directory `tree` at `mount`, which is above `path`.
  std::string mount{};
  std::string tree{};
};

// A directory of the system keeps its path. One that belongs to the scenario, to a checkout or to a
// user gets a path that says nothing of where that is: below /app, or below /installed/`program`.
[[nodiscard]] ProgramDirectory locate_for_guests(const std::string& program,
                                                 const std::string& host_directory,
                                                 const std::string& app_folder);

}  // namespace rejoin::sim::real
