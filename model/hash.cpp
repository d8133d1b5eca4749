#include "model/hash.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace rejoin {

[[gnu::flatten]] std::uint64_t hash64(ByteView bytes) {
  return XXH3_64bits(bytes.data(), bytes.size());
}
[[gnu::flatten]] std::uint64_t hash64(std::string_view text) {
  return XXH3_64bits(text.data(), text.size());
}

Hash128 hash128(ByteView bytes) {
  const XXH128_hash_t hash = XXH3_128bits(bytes.data(), bytes.size());
  return {.high = hash.high64, .low = hash.low64};
}

std::string to_hex(const Hash128& hash) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out;
  for (const std::uint64_t word : {hash.high, hash.low}) {
    for (unsigned shift = 64; shift != 0; shift -= 4) {
      out += digits[(word >> (shift - 4)) & 0xfU];
    }
  }
  return out;
}

}  // namespace rejoin
