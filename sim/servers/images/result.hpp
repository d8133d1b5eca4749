// The errors of this folder. Each continues a sentence that begins with "the image `NAME` ".
#pragma once

#include <string>
#include <tl/expected.hpp>

namespace rejoin::os::images {

template <class T = void>
using Result = tl::expected<T, std::string>;

[[nodiscard]] inline tl::unexpected<std::string> damaged(const std::string& how) {
  return tl::unexpected("is damaged (" + how + "): save or copy it again");
}

[[nodiscard]] inline tl::unexpected<std::string> cache_failed(const std::string& how) {
  return tl::unexpected("cannot be unpacked (" + how +
                        "): set XDG_CACHE_HOME to a writable directory with enough space");
}

}  // namespace rejoin::os::images
