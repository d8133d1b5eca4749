// MD5 (RFC 1321). It decides which partition a key is in, so every digest depends on it.
#include <algorithm>

#include "model/hash.hpp"

namespace rejoin {
namespace {

constexpr std::size_t kMd5BlockBytes = 64;
using Md5State = std::array<std::uint32_t, 4>;

// RFC 1321, 3.4: the integer part of 2^32 * abs(sin(i + 1)).
constexpr std::array<std::uint32_t, 64> kMd5Sines = {
    0xd76aa478, 0xe8c7b756, 0x242070db, 0xc1bdceee, 0xf57c0faf, 0x4787c62a, 0xa8304613, 0xfd469501,
    0x698098d8, 0x8b44f7af, 0xffff5bb1, 0x895cd7be, 0x6b901122, 0xfd987193, 0xa679438e, 0x49b40821,
    0xf61e2562, 0xc040b340, 0x265e5a51, 0xe9b6c7aa, 0xd62f105d, 0x02441453, 0xd8a1e681, 0xe7d3fbc8,
    0x21e1cde6, 0xc33707d6, 0xf4d50d87, 0x455a14ed, 0xa9e3e905, 0xfcefa3f8, 0x676f02d9, 0x8d2a4c8a,
    0xfffa3942, 0x8771f681, 0x6d9d6122, 0xfde5380c, 0xa4beea44, 0x4bdecfa9, 0xf6bb4b60, 0xbebfbc70,
    0x289b7ec6, 0xeaa127fa, 0xd4ef3085, 0x04881d05, 0xd9d4d039, 0xe6db99e5, 0x1fa27cf8, 0xc4ac5665,
    0xf4292244, 0x432aff97, 0xab9423a7, 0xfc93a039, 0x655b59c3, 0x8f0ccc92, 0xffeff47d, 0x85845dd1,
    0x6fa87e4f, 0xfe2ce6e0, 0xa3014314, 0x4e0811a1, 0xf7537e82, 0xbd3af235, 0x2ad7d2bb, 0xeb86d391};
// Four for each round.
constexpr std::array<unsigned, 16> kMd5Rotations = {7, 12, 17, 22, 5, 9,  14, 20,
                                                    4, 11, 16, 23, 6, 10, 15, 21};

void md5_block(Md5State& state, const char* block) {
  const auto word = [block](std::size_t index) {
    const auto byte = [&](std::size_t i) {
      return std::uint32_t{static_cast<std::uint8_t>(block[4 * (index % 16) + i])};
    };
    return byte(0) | byte(1) << 8U | byte(2) << 16U | byte(3) << 24U;
  };
  auto [a, b, c, d] = state;
#pragma GCC unroll 64
  for (std::size_t step = 0; step < kMd5Sines.size(); ++step) {
    const std::size_t round = step / 16;
    const std::uint32_t mixed = round == 0   ? (d ^ (b & (c ^ d))) + word(step)
                                : round == 1 ? (c ^ (d & (b ^ c))) + word(5 * step + 1)
                                : round == 2 ? (b ^ c ^ d) + word(3 * step + 5)
                                             : (c ^ (b | ~d)) + word(7 * step);
    const std::uint32_t sum = a + mixed + kMd5Sines[step];
    const unsigned bits = kMd5Rotations[4 * round + step % 4];
    a = d;
    d = c;
    c = b;
    b += sum << bits | sum >> (32 - bits);
  }
  state = {state[0] + a, state[1] + b, state[2] + c, state[3] + d};
}

}  // namespace

std::array<std::uint8_t, 16> md5(std::string_view text) {
  Md5State state = {0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476};
  const std::uint64_t length_bits = std::uint64_t{text.size()} * 8;
  for (; text.size() >= kMd5BlockBytes; text.remove_prefix(kMd5BlockBytes)) {
    md5_block(state, text.data());
  }
  // RFC 1321, 3.1 and 3.2: a one bit, zeros, and the length in the last eight bytes of a block.
  constexpr std::size_t kLengthAt = kMd5BlockBytes - 8;
  std::array<char, kMd5BlockBytes> last{};
  *std::copy(text.begin(), text.end(), last.begin()) = '\x80';
  if (text.size() >= kLengthAt) {
    md5_block(state, last.data());
    last = {};
  }
#pragma GCC unroll 8
  for (std::size_t i = 0; i < 8; ++i)
    last[kLengthAt + i] = static_cast<char>(length_bits >> (8 * i));
  md5_block(state, last.data());

  std::array<std::uint8_t, 16> digest{};
#pragma GCC unroll 16
  for (std::size_t i = 0; i < digest.size(); ++i) {
    digest[i] = static_cast<std::uint8_t>(state[i / 4] >> (8 * (i % 4)));
  }
  return digest;
}

std::uint32_t md5_head(std::string_view text) {
  const std::array<std::uint8_t, 16> digest = md5(text);
  std::uint32_t head = 0;
#pragma GCC unroll 4
  for (std::size_t i = 0; i < 4; ++i) head = head << 8U | digest[i];
  return head;
}

}  // namespace rejoin
