// The directory of unpacked images. It may be deleted whenever no simulation is running.
//
//   DIGITS/root, DIGITS/config.json   an image, under the digits of its digest
//   sources/DIGITS                    the digest of the image that an archive or an engine gave
//   partial-HOST/                     the work of the process that holds `lock`
//
// Invariant: an image appears by one rename, after it is verified and on the disk. Readers
// therefore need no lock.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "sim/servers/images/image.hpp"
#include "sim/servers/images/manifest.hpp"
#include "sim/servers/images/result.hpp"

namespace rejoin::os::images {

class Cache {
 public:
  [[nodiscard]] static Result<Cache> of_user();

  [[nodiscard]] std::optional<Image> find(const std::string& digest) const;

  // `source` is any text that changes whenever the image may have changed. Unless its image is
  // known, this calls `fill` with an empty directory for temporary files, in one process at a time.
  using Fill = std::function<Result<Image>(const std::string& scratch)>;
  [[nodiscard]] Result<Image> find_or_fill(const std::string& source, const Fill& fill) const;

  // For `fill`: unpacks the image, unless the cache has its digest.
  [[nodiscard]] Result<Image> add(const Manifest& manifest, const FindFile& find_file,
                                  const std::string& scratch) const;

 private:
  explicit Cache(std::string directory) : directory_(std::move(directory)) {}

  std::string directory_;
};

}  // namespace rejoin::os::images
