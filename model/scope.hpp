// The limits of a verdict: what a run, or a number of runs, did not or could not check.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "model/fields.hpp"
#include "model/records/requests.hpp"
#include "model/tree_map.hpp"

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
  using Gaps = TreeMap<std::string, Gap>;

  Gaps withdrawn{};  // by invariant: guarantees whose conditions failed
  Gaps undecided{};  // by invariant: checks without a result. A gap of the whole run is under its
                     // code.
  // Anomalies that no violation reports: lost_writes, unavailable_writes, stale_reads,
  // non_owner_reads, unanswered_reads and resurrections.
  Gaps uncovered{};
  Gaps excused{};  // by the code of the excuse

  // By invariant: the number of runs that tested it, that did so after a fault had taken effect,
  // and that listed it in `check`.
  using Runs = TreeMap<std::string, std::uint64_t>;
  Runs checked{};
  Runs checked_after_fault{};
  Runs listed{};
  std::uint64_t counted_runs = 0;    // those that older versions stored are not among them
  std::uint64_t faulted_runs = 0;    // a fault took effect
  std::uint64_t periodic_runs = 0;   // a periodic pass was scheduled
  std::uint64_t runs_with_pass = 0;  // a periodic pass ran
  RequestLedger requests{};

  // By invariant: the longest time limit that it derived because the file states none.
  TreeMap<std::string, std::uint64_t> bounds_ns{};

  // By invariant: the number of runs that checked it only as an audit of the system's internals.
  Runs internal{};
  // `durability` and `convergence`, if the run wrote to replicas and no invariant checked that.
  // The code is `in-part` or `not-at-all`, and `why` is the invariant that would check it.
  Gaps unchecked{};

  // The first entry of `undecided`, which must exist, as a clause.
  [[nodiscard]] std::string why_undecided() const {
    const auto& [name, gap] = *undecided.begin();
    return name == gap.code ? gap.why : "no result for " + name + ", because " + gap.why;
  }

  void add(const VerdictScope& later) {
    for (const auto runs : {&VerdictScope::checked, &VerdictScope::checked_after_fault,
                            &VerdictScope::listed, &VerdictScope::internal}) {
      for (const auto& [name, count] : later.*runs) (this->*runs)[name] += count;
    }
    requests.add(later.requests);
    counted_runs += later.counted_runs;
    faulted_runs += later.faulted_runs;
    periodic_runs += later.periodic_runs;
    runs_with_pass += later.runs_with_pass;
    for (const auto& [name, bound] : later.bounds_ns)
      bounds_ns[name] = std::max(bounds_ns[name], bound);
    for (const auto gaps :
         {&VerdictScope::withdrawn, &VerdictScope::undecided, &VerdictScope::uncovered,
          &VerdictScope::excused, &VerdictScope::unchecked}) {
      for (const auto& [name, gap] : later.*gaps) {
        const auto [known, is_new] = (this->*gaps).try_emplace(name, gap);
        if (is_new) continue;
        known->second.count += gap.count;
        known->second.runs += gap.runs;
      }
    }
  }
  friend bool operator==(const VerdictScope&, const VerdictScope&) = default;
  REJOIN_FIELDS(withdrawn, undecided, uncovered, excused, checked, checked_after_fault, listed,
                counted_runs, faulted_runs, periodic_runs, runs_with_pass, requests, bounds_ns,
                internal, unchecked)
};

}  // namespace rejoin
