// Appends in the search for a linearization. A text matters only if it is a prefix of one that some
// call mentions, so the states are finite and can be numbered in advance, like written versions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/history/linearizability/search.hpp"

namespace rejoin::sim {

// The version that a call must have found, if there is exactly one.
[[nodiscard]] inline std::optional<std::uint64_t> found_by(const Call& call) {
  if (call.kind == CallKind::read) return call.version;
  if (call.kind == CallKind::exchange) return call.expected;
  return std::nullopt;
}
[[nodiscard]] inline bool changes_register(const Call& call) {
  return call.kind != CallKind::read && call.kind != CallKind::mismatch;
}
// The version that a call left in place of the previous one. An append has none.
[[nodiscard]] inline std::optional<std::uint64_t> left_by(const Call& call) {
  if (!changes_register(call) || call.kind == CallKind::append) return std::nullopt;
  return call.kind == CallKind::remove ? kAbsent : call.version;
}

// Texts with the numbers 0 to size() - 1, in any order.
using NumberedTexts = TreeMap<std::string_view, std::uint64_t>;

// Every way to get from one of `versions` to a prefix of another by appending `suffixes`, none of
// which is empty. The prefixes get the next numbers.
[[nodiscard]] std::vector<Extension> extensions_of(const NumberedTexts& versions,
                                                   const NumberedTexts& suffixes);

// The versions and suffixes from which appends can build a version, including that version.
class Ancestry {
 public:
  Ancestry(std::uint64_t version, Extensions extensions);
  [[nodiscard]] bool has_version(std::uint64_t version) const {
    return versions_.contains(version);
  }
  [[nodiscard]] bool has_suffix(std::uint64_t suffix) const { return suffixes_.contains(suffix); }

 private:
  TreeSet<std::uint64_t> versions_;
  TreeSet<std::uint64_t> suffixes_;
};

// The same calls, with the same verdict, in a form that leaves the search fewer choices:
// 1. An append that is the only way to a value that was found becomes an exchange.
// 2. An append that leads to no value that was looked for becomes a write.
// 3. All writes that lead to no such value leave the same version.
// With unique suffixes, hardly any appends remain. The memory used is proportional to the largest
// version and suffix.
struct SimplifiedCalls {
  std::vector<Call> calls;
  std::vector<Extension> extensions;  // of the remaining appends
};
[[nodiscard]] SimplifiedCalls simplify(std::span<const Call> calls, Extensions extensions);

}  // namespace rejoin::sim
