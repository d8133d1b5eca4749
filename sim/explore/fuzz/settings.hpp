// Whether a saved failure was found under the settings of the scenario that is being searched.
//
// Invariants:
// 1. The name, seed, timeline, nemesis, expectations and number of clients never matter, and
//    neither does the code under test.
// 2. The configuration of the system always matters, and so does whether the invariant that broke
//    is still checked with the same parameters.
// 3. The simulated hardware and the time allowed matter only to failures that depend on timing. A
//    safety violation is a bug on any network. But one on `posix` need not be a bug on ext4.
// 4. A value matches if the scenario has it or can pick it, however the scenario says so: in the
//    file, through `extends`, by a flag, by default, or in an incident of its checkup.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/rerun/signature.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

class SearchSettings {
 public:
  SearchSettings(const Scenario& scenario, const Vocabulary& vocabulary);

  // Why that failure of `saved` does not apply, as a phrase: "another `sync` (none, now merkle)".
  // Empty: it applies. The shrinker changes settings, so those of `as_found`, the schedule before
  // shrinking, match too. If that is missing, any setting that the shrinker may have changed does.
  [[nodiscard]] std::string mismatch(const Signature& failure, const Schedule& saved,
                                     const std::optional<Schedule>& as_found) const;

  // Eight hexadecimal digits that depend on all settings that can matter.
  [[nodiscard]] std::string fingerprint() const;

 private:
  using Values = TreeMap<std::string, std::string>;  // by path: `cluster.nodes`

  [[nodiscard]] bool is_drawn(const std::string& path) const;
  void read_checkup() const;
  [[nodiscard]] bool checkup_has(const std::string& path, const std::string& value) const;
  [[nodiscard]] bool allows(const std::string& path, const std::string& value) const;
  [[nodiscard]] bool is_checked(const std::string& invariant, const Schedule& saved) const;

  // Together they hold each alternative of each pick, and both ends of each range.
  std::function<bool(const std::string& path)> is_of_machine_;
  std::vector<Values> variants_;
  TreeSet<std::string> checked_;
  const FeatureSpace* features_;          // of the scenario, which outlives this; may be null
  mutable std::vector<Values> examples_;  // of the features, read when they are first needed
  Scenario scenario_;
  // Those of the checkup's incidents, which are also read when they are first needed.
  mutable std::optional<std::vector<Values>> incidents_;
  mutable TreeSet<std::string> checked_in_incidents_;
};

}  // namespace rejoin::sim
