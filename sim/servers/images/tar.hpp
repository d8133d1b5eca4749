// Reads tar files, plain or compressed with gzip or zstd.
//
// Invariant: no name in a tar file becomes a path on the host. The contents of its regular files go
// to numbered files, and everything else is returned as data.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "sim/servers/images/result.hpp"

namespace rejoin::os::images {

struct TarEntry {
  enum class Kind : std::uint8_t { directory, file, symbolic_link, hard_link, special };
  Kind kind = Kind::directory;
  std::string name{};
  std::string target{};   // of a link
  std::string content{};  // of a file: the file on the host that has its bytes
  ::mode_t permissions = 0755;
  std::int64_t modified_seconds = 0;
};

struct Tar {
  std::vector<TarEntry> entries;
  std::string digest;  // of the uncompressed bytes
};

// Reads only the first header.
[[nodiscard]] bool is_tar(const std::string& file);

// Creates the directory `contents` for the numbered files.
[[nodiscard]] Result<Tar> read_tar(const std::string& file, const std::string& contents);

}  // namespace rejoin::os::images
