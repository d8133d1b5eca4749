#include "sim/explore/compare/pass_price.hpp"

#include <algorithm>
#include <optional>
#include <tuple>
#include <variant>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/tree_map.hpp"
#include "sim/builtin/measures/upkeep.hpp"
#include "sim/run/verify/canonical.hpp"

namespace rejoin::sim {

namespace pass_price {
namespace {

struct Pass {
  std::int64_t bytes = 0;
  std::int64_t cross_zone_bytes = 0;
  Ledger ledger{};
};

// Only the steps that create the data remain.
Schedule at_rest(Schedule schedule) {
  schedule.about.clear();
  schedule.requests.clear();
  auto& steps = schedule.timeline;
  const auto is_fault = [](const Step& step) {
    return std::holds_alternative<action::Inject>(step.action);
  };
  steps.erase(schedule.preload.empty() ? algo::find_if(steps, is_fault) : steps.begin(),
              steps.end());
  for (SyncOptions::Mechanism& each : schedule.node.sync.mechanisms) {
    if (pass_period(each) == 0ns) continue;
    each.params.set("period", Duration(24h * 365));
    each.params.set("jitter", Duration{});
  }
  return schedule;
}

// The pass starts at `period`. None if it has not ended when the next one is due.
std::optional<Pass> measure(Schedule schedule, std::size_t mechanism, Duration period,
                            const RunOptions& options) {
  const bool has_steps = !schedule.timeline.empty();
  schedule.timeline.push_back({.label = "end-of-the-pass",
                               .trigger = trigger::At{MonotonicTime(2 * period)},
                               .action = action::Wait{},
                               .where = {}});
  schedule.limits.virtual_time = 2 * period - 1s;
  RunRecord without = has_steps ? run(schedule, options) : RunRecord{};
  schedule.node.sync.mechanisms[mechanism].params.set("period", period);
  RunRecord with = run(schedule, options);
  const auto more = [&](const char* name) {
    return with.metrics[name].value_or(0) - without.metrics[name].value_or(0);
  };
  if (more("repairs_started") <= 0 || more("repairs_started") != more("repairs_completed"))
    return std::nullopt;
  return Pass{
      more("repair_bytes"), more("repair_cross_zone_bytes"),
      with.cost_details.ledgers["repair_bytes"] - without.cost_details.ledgers["repair_bytes"]};
}

// The incidents of a question differ only in their faults, so a worker measures their pass once.
std::optional<Pass> measure_once(const Schedule& quiet, std::size_t mechanism, Duration period,
                                 const RunOptions& options) {
  constexpr std::size_t kRememberedMax = 256;
  using Inputs = std::tuple<std::string, std::size_t, Duration>;
  static TreeMap<Inputs, std::optional<Pass>> known;
  if (known.size() == kRememberedMax) known.clear();
  const auto [entry, is_new] =
      known.try_emplace(Inputs{to_hex(hash128(encode_schedule(quiet))), mechanism, period});
  if (is_new) entry->second = measure(quiet, mechanism, period, options);
  return entry->second;
}

void charge(const Pass& pass, Duration period, Duration run_length, CostDetails::Metrics& costs,
            TreeMap<std::string, Ledger>& ledgers) {
  const auto add = [&](const char* name, std::int64_t bytes) {
    if (!costs.contains(name)) return;
    const std::int64_t before = costs[name].value_or(0);
    ledgers[name] = ledgers[name].scaled_to(before) + pass.ledger.scaled_to(bytes) -
                    pass.ledger.scaled_to(-bytes);
    costs[name] = before + bytes;
  };
  const auto day =
      static_cast<std::int64_t>(prorated(static_cast<std::uint64_t>(pass.bytes), period, 24h));
  // The passes that did run have been counted as a cost of the faults.
  const std::int64_t counted =
      std::min(pass.bytes * (run_length / period), costs["outage_bytes"].value_or(0));
  const auto crossing =
      static_cast<std::int64_t>(static_cast<__int128>(day - counted) * pass.cross_zone_bytes /
                                std::max<std::int64_t>(pass.bytes, 1));
  add("steady_day_bytes", day);
  add("upkeep_day_bytes", day);
  add("outage_bytes", -counted);
  add("outage_day_bytes", day - counted);
  add("total_day_bytes", day - counted);
  add("cross_zone_day_bytes", crossing);
  add("same_zone_day_bytes", day - counted - crossing);
}

}  // namespace
}  // namespace pass_price

void price_passes(const Schedule& schedule, const RunOptions& options, RunRecord& record) {
  CostDetails::Metrics costs = std::exchange(record.cost_details.without_passes, {});
  if (costs.empty()) return;
  const Schedule quiet = pass_price::at_rest(schedule);
  MonotonicTime loaded{};
  for (const Transition& step : record.transitions) {
    if (algo::count(quiet.timeline, step.label, &Step::label) != 0)
      loaded = std::max(loaded, step.completed);
  }
  for (std::size_t i = 0; i < schedule.node.sync.mechanisms.size(); ++i) {
    const Duration period = pass_period(schedule.node.sync.mechanisms[i]);
    if (period == 0ns) continue;
    std::optional<pass_price::Pass> pass;
    for (Duration room = 30s; !pass && room < 6h; room *= 8)
      pass = pass_price::measure_once(quiet, i, loaded.time_since_epoch() + room, options);
    if (!pass) return;
    pass_price::charge(*pass, period, record.virtual_end.time_since_epoch(), costs,
                       record.cost_details.ledgers);
  }
  for (const auto& [name, bytes] : costs) record.metrics[name] = bytes;
}

}  // namespace rejoin::sim
