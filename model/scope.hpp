// The limits of a verdict: what a run, or a number of runs, did not or could not check.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "model/fields.hpp"

namespace rejoin {

struct VerdictScope {
  struct Gap {
    std::string code{};  // this and `why` are those of the first run
    std::string why{};
    std::uint64_t count = 0;  // of anomalies, in all runs
    std::uint64_t runs = 1;
    friend bool operator==(const Gap&, const Gap&) = default;
    REJOIN_FIELDS(code, why, count, runs)
  };
  using Gaps = std::map<std::string, Gap>;

  Gaps withdrawn{};  // by invariant: guarantees whose conditions failed
  Gaps undecided{};  // by invariant: checks that reached a limit
  // Anomalies that no violation reports: lost_writes, unavailable_writes, stale_reads,
  // non_owner_reads, unanswered_reads and resurrections.
  Gaps uncovered{};
  Gaps excused{};  // by the code of the excuse

  void add(const VerdictScope& later) {
    for (const auto gaps : {&VerdictScope::withdrawn, &VerdictScope::undecided,
                            &VerdictScope::uncovered, &VerdictScope::excused}) {
      for (const auto& [name, gap] : later.*gaps) {
        const auto [known, is_new] = (this->*gaps).try_emplace(name, gap);
        if (is_new) continue;
        known->second.count += gap.count;
        known->second.runs += gap.runs;
      }
    }
  }
  friend bool operator==(const VerdictScope&, const VerdictScope&) = default;
  REJOIN_FIELDS(withdrawn, undecided, uncovered, excused)
};

}  // namespace rejoin
