// Container images, unpacked into $XDG_CACHE_HOME/rejoin/images (default: ~/.cache).
//
// Invariants:
// 1. An image changes nothing outside that cache, whatever its archive contains.
// 2. An unpacked image is complete, matches its digest, and is the same for every user and umask.
// 3. Within a process, a name keeps the image that it first had.
//
// Not here: pulling and building. Owners, extended attributes, setuid bits, devices and named pipes
// are not unpacked.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

namespace rejoin::os {

struct Image {
  // The directory with the unpacked file system. Its symbolic links are as in the image, so the
  // host must not follow them.
  std::string root;
  // `sha256:...` of the configuration, which is the same in both archive formats.
  std::string digest;
  std::vector<std::string> entrypoint;
  std::vector<std::string> arguments;
  std::vector<std::string> environment;  // NAME=VALUE
  std::vector<std::string> volumes;
  std::vector<std::string> health_check;  // a program and its arguments, or empty
  std::string workdir;                    // these three are empty if the image does not set them
  std::string user;
  std::string stop_signal;
};

// `name` is the path, relative to `folder`, of an OCI layout directory, or of an OCI or `docker
// save` archive (plain, gzip or zstd). `PATH:TAG` chooses one of several images. Any other name is
// a reference to an image that Docker or Podman has. The first call for a reference starts a
// process, so it must not be made while an event is dispatched.
//
// The error is a sentence that says what to do. If there is no such file or image, it begins with
// "the image `NAME` is missing".
[[nodiscard]] tl::expected<Image, std::string> open_image(const std::string& name,
                                                          const std::string& folder);

}  // namespace rejoin::os
