// Collects the violations of a checker that applies several rules, and orders operations in time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/history/objects.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history::checking {

using Ops = objects::Operations;
using objects::completes_before;

// Stable.
void sort_by_completion(Ops& ops);
// For workloads without transactions: the operations on each key, in order of invocation.
[[nodiscard]] TreeMap<Datum, Ops> ops_by_key(const History& history);
// A key for Violation::key. Empty for nil.
[[nodiscard]] std::string key_text(const Datum& key);

// For models with `read`. If changes were acknowledged, but no read or `cas` could have seen any
// change, nothing could have shown a loss, and the report counts no check.
[[nodiscard]] Report vacuous_if_unread(const History& history, Report report);

class Findings {
 public:
  explicit Findings(const History& history) : history_(history) {}

  // The violation became certain with `op`. The evidence is `op` and `others`, without nulls.
  // Returns null if enough violations have this code, so that one rule cannot crowd out the rest.
  Violation* add(const Op& op, const std::string& code, std::string_view key, std::string says,
                 Ops others = {});
  // A note is kept once.
  void note(std::string text);
  [[nodiscard]] Report finish();

  Report report;

 private:
  static constexpr std::int64_t kPerCodeMax = 10;

  const History& history_;
  TreeMap<std::string, std::int64_t> counts_;  // by code
};

}  // namespace rejoin::sim::history::checking
