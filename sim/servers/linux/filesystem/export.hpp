// Copies a node's files to the host, for the current FileKeeper.
#pragma once

#include <string>

#include "sim/servers/linux/filesystem/file_system.hpp"

namespace rejoin::sim::real {

// The files that the node has created or changed, as its programs would see them now.
void export_files(const FileSystem& files, const std::string& node);
// The same for a machine without power: what it would find at its next start.
void export_disk(Hardware& hardware, const FileSystem::Options& options, const std::string& node);

}  // namespace rejoin::sim::real
