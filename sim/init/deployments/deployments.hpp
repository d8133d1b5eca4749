// Converts the way in which a team starts its cluster (commands, a Procfile or a Compose file) to
// the `cluster` of a scenario.
//
// Invariants:
// 1. Every part of the input is converted, named in a note, or rejected.
// 2. Variables and secrets stay in their files. Only an image, a path, a count or a name that a
//    variable decides is written out.
// 3. Paths in the tree are relative to the current directory, or absolute if far outside it.
// 4. An error is a sentence that says where, what, and what is allowed.
//
// Not here: trial runs, which find ports and the use of localhost, and the writing of the file.
#pragma once

#include <cstdint>
#include <string>
#include <tl/expected.hpp>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::app {

struct ImportedCluster {
  // With one kind of node, `nodes` and `system`. Otherwise `roles`, of which the first is the store
  // that clients use; the others have `data: false, serves: false` or `one-shot: true`.
  sim::Tree cluster;
  std::vector<std::string> titles;  // by node: its service or process name; empty for --node
  std::vector<std::string> notes;   // a sentence for each thing that is not honoured or is a guess
  std::uint16_t likely_port = 0;    // on which the first role probably serves clients; 0: unknown
};

// One command for each node, as typed into a shell. Variables come from this process.
// `finished` has the places of the commands that a trial saw exit with status 0. Those that run
// another program or subcommand than the first one set the cluster up, and become the last nodes.
[[nodiscard]] tl::expected<ImportedCluster, std::string> import_commands(
    const std::vector<std::string>& commands, const TreeSet<std::size_t>& finished = {});

[[nodiscard]] tl::expected<ImportedCluster, std::string> import_procfile(const std::string& path);

struct ComposeOptions {
  std::vector<std::string> files{};  // --compose; Compose merges them
  // --replace and --image: a program of the host, or another image, by service, role or image.
  TreeMap<std::string, std::string> programs{};
  TreeMap<std::string, std::string> images{};
  // --role: names with their services. The first is the store. Other services are grouped as usual.
  std::vector<std::pair<std::string, std::vector<std::string>>> roles{};
  TreeSet<std::string> left_out{};  // --without; dependencies on these services go too
  TreeSet<std::string> one_shot{};  // services that a trial saw exit with status 0
};

// Runs Compose several times to resolve the files, and to build images if an engine answers.
[[nodiscard]] tl::expected<ImportedCluster, std::string> import_compose(
    const ComposeOptions& options);

}  // namespace rejoin::app
