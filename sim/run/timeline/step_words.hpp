// What a step did, in the words of the table: what it was to do, and what clients were answered.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "model/history.hpp"
#include "model/schedule.hpp"

namespace rejoin::sim {

// `write key-1..key-100 (100 keys)`, `node-3 is removed`.
[[nodiscard]] std::string words_of(const Step& step);

// The label of the row in which the `for:` of that step ends.
inline constexpr std::string_view kEndSuffix = " ends";
[[nodiscard]] inline std::string end_label(const std::string& step) {
  return step + std::string(kEndSuffix);
}

// The results of a step's operations.
class Answers {
 public:
  void count(const Operation& operation);
  // `NOT FOUND`, `no answer`, `7 acknowledged, 3 no answer`; empty when all was acknowledged, or
  // when reads and writes were all answered.
  [[nodiscard]] std::string words() const;

 private:
  std::array<std::uint64_t, 5> by_result_{};  // as ResultKind counts
};

}  // namespace rejoin::sim
