// The data that a cluster has before a run starts: `preload` of a scenario.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/ids.hpp"
#include "model/record.hpp"

namespace rejoin {

// Numbered keys, such as key-1..key-1000000, without a list of them.
struct NumberedKeys {
  std::string prefix{};
  std::uint64_t first = 0;
  std::uint64_t count = 0;

  [[nodiscard]] Key at(std::uint64_t index) const { return prefix + std::to_string(first + index); }
  // The key's index, or `count` if it is not one of these.
  [[nodiscard]] std::uint64_t find(std::string_view key) const;
  [[nodiscard]] std::optional<std::uint32_t> index_of(std::string_view key) const {
    const std::uint64_t index = find(key);
    return index == count ? std::nullopt : std::optional(static_cast<std::uint32_t>(index));
  }
  [[nodiscard]] std::string text() const { return at(0) + ".." + at(count - 1); }
};

struct Preload {
  static constexpr std::uint64_t kKeysMax = 1'000'000'000;

  NumberedKeys keys{};
  std::uint64_t value_bytes = 0;
  // Only one in so many keys is simulated (sim/run/scaling). 0: the file does not say.
  std::uint32_t scale = 0;

  [[nodiscard]] bool empty() const { return keys.count == 0; }
  // Of every key.
  [[nodiscard]] Value value() const;
  // For each partition, the indexes of its keys in ascending order.
  [[nodiscard]] std::vector<std::vector<std::uint32_t>> by_partition(
      std::uint32_t partitions) const;
};

// The origin of the preloaded record with that index. No client has the number 0.
[[nodiscard]] constexpr RequestId preload_origin(std::uint32_t index) {
  return {.client = ClientId(), .n = std::uint64_t{index} + 1};
}

}  // namespace rejoin
