// What mechanisms promise, and which conditions of it a run does not meet. And the conditions that
// several mechanisms share.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/sync/mechanism.hpp"

namespace rejoin {

// Whether one of the chosen mechanisms has the trait.
[[nodiscard]] bool has_mechanism(const SyncOptions& sync, bool MechanismSpec::*trait);

// Of a mechanism or a replication strategy, which must outlive this.
struct Guarantees {
  template <class Spec>
  Guarantees(const Spec& spec) : promises(spec.promises), conditions(spec.conditions) {}  // NOLINT

  const std::vector<std::string_view>& promises;
  const std::vector<Condition>& conditions;
};

// In the order in which the mechanism names them.
[[nodiscard]] std::vector<const Condition*> conditions_of(const Guarantees& spec,
                                                          std::string_view promise);
// Those of them that are not met. Only of what the mechanism promises.
[[nodiscard]] std::vector<const Condition*> unmet_conditions(const Guarantees& spec,
                                                             std::string_view promise,
                                                             const Terms& terms,
                                                             const Params& params);
// True when it promises this at all, and these terms meet the conditions.
[[nodiscard]] bool promises(const Guarantees& spec, std::string_view promise, const Terms& terms,
                            const Params& params);
// All of them, for people: of which promises (empty: of all), and what they take.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> conditions_text(
    const Guarantees& spec);

namespace condition {

// Of mechanisms that merge by version what they fetch, at a return and at a change, from as many
// replicas as the parameter `source` says: the conditions that all of them share.
[[nodiscard]] Condition versions();
[[nodiscard]] Condition agreeing_clocks();
[[nodiscard]] Condition strict_quorums();
[[nodiscard]] Condition quorum_writes();
[[nodiscard]] Condition covering_sources();
[[nodiscard]] Condition majority();
[[nodiscard]] Condition synced_writes();
[[nodiscard]] Condition on_return();
[[nodiscard]] Condition tombstones();
[[nodiscard]] Condition latest_shown();
[[nodiscard]] Condition no_blind_copy();

}  // namespace condition

}  // namespace rejoin
