// What the sync mechanisms of the built-in node promise in a schedule, and under which conditions.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/params.hpp"
#include "model/schedule.hpp"

namespace rejoin::sim {

// The clients' options with the weakest levels at which any step writes or deletes, and at which
// any reads through a coordinator.
[[nodiscard]] ClientOptions weakest_client(const Schedule& schedule);

// The kind of change that the schedule's `conflict` takes instead of a write, such as an increment.
[[nodiscard]] std::optional<OperationKind> special_change(const Schedule& schedule);

// What a mechanism of the schedule promises, if its conditions are met: `unmet` are those that are
// not, as they say themselves.
struct Promise {
  std::string mechanism;
  std::string invariant;
  std::vector<std::string> unmet;
  std::string first_unmet{};          // the name of that condition
  std::vector<std::string> missed{};  // Condition::missed, of those that have it
  bool is_audit = false;              // `limits.audit` asks for it
};

// The effects of faults on which guarantees depend. The fields are those of Terms.
struct Damage {
  std::uint32_t crashes = 0;
  std::uint32_t power_losses = 0;
  std::uint32_t disk_losses = 0;
  bool disks_lie = false;
  bool clocks_agree = true;
  bool is_rolled_back = false;  // FaultTraits::rolls_back
  bool has_promotion = false;
  bool keeps_majority = true;
  bool keeps_logs = true;
  bool timers_agree = true;
  bool clocks_are_close = true;
  bool can_lead = true;
  bool has_twin = false;
  friend auto operator<=>(const Damage&, const Damage&) = default;
};

// `skipped_audits` receives the audits that do not apply to the configuration.
[[nodiscard]] std::vector<Promise> promises_of(const Schedule& schedule, const Damage& damage,
                                               std::vector<TestRequest>* skipped_audits = nullptr);
// Before the run: with the most damage that the faults can do.
[[nodiscard]] std::vector<Promise> promises_of(const Schedule& schedule);
// Whether mechanism `name`, with these parameters, would promise it in this schedule.
[[nodiscard]] bool would_promise(const Schedule& schedule, std::string_view name,
                                 const Params& params, std::string_view invariant);

}  // namespace rejoin::sim
