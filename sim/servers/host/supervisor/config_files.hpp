// The `files`, `mounts` and `volumes` of a program: what its machine gets from the host.
#pragma once

#include <string>

#include "model/command_words.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/linux/filesystem/file_system.hpp"

namespace rejoin::sim::real {

// The absolute path of what a scenario names relative to the system's `folder`.
[[nodiscard]] std::string beside_scenario(const SystemOptions& options, const std::string& path);
// The contents by path. Those that problem_of_files complains about are empty.
[[nodiscard]] TreeMap<std::string, std::string> config_files(const PlaceholderScope& scope);
// All of them, with their placeholders.
[[nodiscard]] std::string config_templates(const SystemOptions& options);
// The absolute paths on the host, by the paths on the node.
[[nodiscard]] TreeMap<std::string, std::string> mounted_directories(const SystemOptions& options);
[[nodiscard]] TreeMap<std::string, FileSystem::Volume> volumes_of(const SystemOptions& options);
// Where the host has what a node sees at that path. Empty if it is known to have nothing.
[[nodiscard]] std::string host_path_of(const std::string& path, const SystemOptions& options);
// A sentence; empty if all files and directories are there, and all placeholders are known.
[[nodiscard]] std::string problem_of_files(const SystemOptions& options);

// The host's directory that `root` names. Empty if there is no `root`.
[[nodiscard]] std::string root_directory(const SystemOptions& options);
// Empty if there is none.
[[nodiscard]] std::string problem_of_root(const SystemOptions& options);

}  // namespace rejoin::sim::real
