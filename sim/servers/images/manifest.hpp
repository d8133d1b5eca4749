// Reads the JSON documents of an OCI layout or a `docker save` archive, and chooses one image.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/servers/images/image.hpp"
#include "sim/servers/images/result.hpp"

namespace rejoin::os::images {

// Gives the file on the host for a name in the archive or layout, or nothing if there is none.
using FindFile = std::function<std::string(const std::string& name)>;

struct Layer {
  std::string name;    // for FindFile
  std::string digest;  // of the uncompressed tar file, according to the configuration
};

struct Manifest {
  std::string configuration;  // JSON, whose digest identifies the image
  std::vector<Layer> layers;  // the lowest first
};

// The only image for linux/amd64, among those that `tag` names unless it is empty. The digests of
// all documents are verified, and those of the layers are left to the caller.
[[nodiscard]] Result<Manifest> choose_image(const FindFile& find, const std::string& tag);

// Everything but the root.
[[nodiscard]] Result<Image> read_configuration(const std::string& configuration);

}  // namespace rejoin::os::images
