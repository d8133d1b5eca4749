#include "sim/hosting/inspect/tenure.hpp"

#include <algorithm>

#include "model/algo.hpp"

namespace rejoin::sim {

namespace tenure {
namespace {

// No system is assumed to lose a key and to regain it within this time.
constexpr Duration kGapMax = 1s;

}  // namespace
}  // namespace tenure

bool denies_ownership(const CopyRead& copy) {
  return copy.disowns || (copy.owners && algo::count(*copy.owners, copy.read.via) == 0);
}

Tenure::Cover Tenure::observe(const CopyRead& copy, MonotonicTime now, const Terms& terms) {
  const Operation& read = copy.read;
  if (denies_ownership(copy)) {
    kept_until_ = listed_ = std::nullopt;
    disowned_ = read.invoked;
    return Cover::none;
  }
  const bool is_between_lists =
      copy.owners && listed_ && *listed_ <= read.invoked && now - *listed_ <= tenure::kGapMax;
  if (copy.owners) listed_ = now;
  if (kept_until_ && now - std::max(*kept_until_, terms.calm_until) <= tenure::kGapMax) {
    if (read.result != ResultKind::none) kept_until_ = now;
    return Cover::covered;
  }
  const bool was_kept = kept_until_.has_value();
  kept_until_.reset();
  if (!terms.covers_gains) return was_kept ? Cover::uncertain : Cover::none;
  return !terms.has_lists || is_between_lists ? Cover::covered : Cover::uncertain;
}

bool Tenure::covers(const Operation& read, const Terms& terms) const {
  if (terms.covers_gains && !terms.has_lists) return true;
  // NOT FOUND may come from a node that has given the key away since it was last asked.
  return terms.calm_until == kForever && kept_until_ && read.result == ResultKind::value;
}

}  // namespace rejoin::sim
