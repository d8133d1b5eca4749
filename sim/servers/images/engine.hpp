// Asks Docker or Podman for images that they already have. Never pulls.
#pragma once

#include <string>

#include "sim/servers/images/result.hpp"

namespace rejoin::os::images {

struct EngineImage {
  std::string engine;  // the program
  // A digest. With Docker's containerd store it is that of the index, not of the configuration.
  std::string id;
};

// Tries Docker first. `reference` must not begin with `-`.
[[nodiscard]] Result<EngineImage> inspect_image(const std::string& reference);

// Writes the archive of `docker save` to `file`.
[[nodiscard]] Result<> save_image(const EngineImage& image, const std::string& file);

}  // namespace rejoin::os::images
