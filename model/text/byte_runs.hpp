// Measures runs of ordinary bytes eight at a time. A value can have megabytes of them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace rejoin {

namespace byte_runs {

inline constexpr std::uint64_t kEachByte = 0x0101'0101'0101'0101;
inline constexpr std::uint64_t kHighBits = kEachByte * 0x80;

// `flaws` must return 0 exactly if all bytes of the word belong to the run.
template <class Flaws>
[[nodiscard]] std::size_t length(std::string_view text, Flaws flaws) {
  std::size_t at = 0;
  for (std::uint64_t word = 0; at + sizeof word <= text.size(); at += sizeof word) {
    std::memcpy(&word, text.data() + at, sizeof word);
    if (flaws(word) != 0) break;
  }
  while (at < text.size() && flaws(kEachByte * static_cast<unsigned char>(text[at])) == 0) ++at;
  return at;
}

}  // namespace byte_runs

// Each returns the number of such bytes at the start of `text`.

[[nodiscard]] inline std::size_t run_of(char byte, std::string_view text) {
  const std::uint64_t all = byte_runs::kEachByte * static_cast<unsigned char>(byte);
  return byte_runs::length(text, [all](std::uint64_t word) { return word ^ all; });
}

[[nodiscard]] inline std::size_t ascii_run(std::string_view text) {
  return byte_runs::length(text, [](std::uint64_t word) { return word & byte_runs::kHighBits; });
}

// ASCII characters that stand for themselves in a string of JSON.
[[nodiscard]] inline std::size_t plain_json_run(std::string_view text) {
  using byte_runs::kEachByte;
  return byte_runs::length(text, [](std::uint64_t word) {
    // Among ASCII bytes, a subtraction sets a high bit only if some byte is below the subtrahend.
    return (word | (word - kEachByte * ' ') | ((word ^ (kEachByte * '"')) - kEachByte) |
            ((word ^ (kEachByte * '\\')) - kEachByte)) &
           byte_runs::kHighBits;
  });
}

}  // namespace rejoin
