#include "sim/kernel/chain.hpp"

#include <array>
#include <bit>
#include <cstring>

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace rejoin::sim {
namespace {

constexpr std::size_t kHeaderBytes = 16 + 8 + 1 + 2 + 4 + 4 + 8 + 8;
constexpr std::size_t kInlineMax = 512;

template <class Integer>
std::uint8_t* put(std::uint8_t* out, Integer value) {
  if constexpr (std::endian::native == std::endian::little) {
    // Compilers do not make one store of the loop below.
    std::memcpy(out, &value, sizeof(Integer));
    return out + sizeof(Integer);
  }
  for (std::size_t i = 0; i < sizeof(Integer); ++i) {
    *out++ = static_cast<std::uint8_t>(static_cast<std::uint64_t>(value) >> (8 * i));
  }
  return out;
}

}  // namespace

[[gnu::flatten, gnu::noinline]] void Chain::fold(const ChainItem& item, ByteView payload) {
  std::array<std::uint8_t, kHeaderBytes + kInlineMax> buffer;
  std::uint8_t* out = buffer.data();
  out = put(out, digest_.high);
  out = put(out, digest_.low);
  out = put(out, item.at.time_since_epoch().count());
  out = put(out, item.kind);
  out = put(out, item.detail);
  out = put(out, item.host);
  out = put(out, item.peer);
  out = put(out, item.id);
  out = put(out, std::uint64_t{payload.size()});
  const auto link = [&](std::size_t payload_bytes) {
    const XXH128_hash_t hash = XXH3_128bits(buffer.data(), kHeaderBytes + payload_bytes);
    digest_ = {.high = hash.high64, .low = hash.low64};
  };
  if (payload.empty()) return link(0);
  // Most payloads. A fixed-size copy needs no call, and the hash has fewer lengths to tell apart.
  if (payload.size() >= 16 && payload.size() <= 32) {
    std::memcpy(out, payload.data(), 16);
    std::memcpy(out + payload.size() - 16, payload.last<16>().data(), 16);
    return link(payload.size());
  }
  // A long payload is hashed where it lies and folds as its hash; the length says which it was.
  if (payload.size() > kInlineMax) {
    const Hash128 hash = hash128(payload);
    put(put(out, hash.high), hash.low);
    return link(sizeof(hash));
  }
  std::memmove(out, payload.data(), payload.size());
  link(payload.size());
}

}  // namespace rejoin::sim
