#include "sim/app/runner/cures.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"
#include "protocols/sync/mechanism.hpp"
#include "reports/run/failures.hpp"
#include "reports/values.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/guard.hpp"
#include "sim/builtin/settings/promises.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/run/run.hpp"
#include "sim/run/verdict/verdict.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::app {
namespace cures {
namespace {

using Kind = reports::SuggestedCure::Kind;

constexpr std::size_t kRerunsMax = 12;
constexpr std::size_t kSingleSettingsMax = 8;
constexpr std::size_t kMechanismsMax = 2;
// Work is counted in events. A preloaded key costs about as much as two.
constexpr std::uint64_t kWorkPerRerunMax = 2'000'000;
constexpr std::uint64_t kWorkMax = 3'000'000;            // No further rerun starts after this much.
constexpr std::uint64_t kEventsPerRerunMin = 1'000'000;  // or twice those of the original run

std::uint64_t work_of(const Schedule& schedule, const RunRecord& record) {
  return record.events +
         2 * schedule.preload.keys.count / std::max<std::uint32_t>(schedule.preload.scale, 1);
}

struct Change {
  Kind kind = Kind::settings;
  std::string sync{};
  std::vector<sim::Override> settings{};
};

// Returns mechanisms that promise a violated invariant. Those whose conditions hold come first, and
// then the simplest, which makes a full copy.
std::vector<Change> other_repairs(const Schedule& schedule, const RunRecord& record) {
  std::vector<Change> out;
  if (!capabilities_of(schedule).has_node_options || !record.replicate.empty()) return out;
  std::vector<Change> others;
  for (const MechanismSpec& spec : Mechanisms::all()) {
    const auto is_it = [&spec](const auto& each) { return each.name == spec.name; };
    if (spec.is_outside || algo::any_of(schedule.node.sync.mechanisms, is_it)) continue;
    TreeSet<std::string> promised;
    for (const Violation& each : record.violations) {
      if (algo::count(spec.promises, each.invariant) != 0) promised.insert(each.invariant);
    }
    if (promised.empty()) continue;
    const Params params = default_params(spec.params);
    algo::erase_if(promised, [&](const std::string& invariant) {
      return params.all().size() != spec.params.size() ||
             !sim::would_promise(schedule, spec.name, params, invariant);
    });
    (promised.empty() ? others : out).push_back({Kind::other_repair, std::string(spec.name)});
  }
  std::ranges::stable_partition(others,
                                [](const Change& each) { return each.sync == "rejoin-sync"; });
  out.insert(out.end(), others.begin(), others.end());
  out.resize(std::min(out.size(), kMechanismsMax));
  return out;
}

// Returns each setting once, beginning with those of the cause that the report puts first.
std::vector<CitedSetting> cited_settings(const RunRecord& record) {
  std::vector<CitedSetting> out;
  for (const reports::RunFailure& failure : reports::ordered_failures(record)) {
    if (failure.details == nullptr) continue;
    for (const CauseLink& link : failure.details->links) {
      for (const CitedSetting& each : link.settings) {
        if (algo::count(out, each.path, &CitedSetting::path) == 0) out.push_back(each);
      }
    }
  }
  return out;
}

// Returns the changes in the order in which to try them. Some may occur twice.
std::vector<Change> candidates(const Schedule& schedule, const RunRecord& record) {
  std::vector<Change> out;
  if (record.verdict != Verdict::pass && !record.settings_to_await_pass.empty()) {
    Change& wait = out.emplace_back(Change{Kind::wait_for_pass});
    for (const std::string& each : record.settings_to_await_pass)
      wait.settings.push_back({each.substr(0, each.find('=')), each.substr(each.find('=') + 1)});
  }
  const std::vector<Change> repairs = other_repairs(schedule, record);
  Change firsts;
  Change lasts;
  std::size_t singles = 0;
  for (const CitedSetting& setting : cited_settings(record)) {
    if (setting.path == "sync") out.insert(out.end(), repairs.begin(), repairs.end());
    if (setting.alternatives.empty()) continue;
    for (const std::string& value : setting.alternatives) {
      if (++singles <= kSingleSettingsMax) out.push_back({.settings = {{setting.path, value}}});
    }
    firsts.settings.push_back({setting.path, setting.alternatives.front()});
    lasts.settings.push_back({setting.path, setting.alternatives.back()});
  }
  if (firsts.settings.size() > 1)
    out.insert(out.end(),
               {Change{.settings = {firsts.settings[0], firsts.settings[1]}}, firsts, lasts});
  out.insert(out.end(), repairs.begin(), repairs.end());
  if (!repairs.empty()) out.push_back({Kind::other_repair, repairs.front().sync, firsts.settings});
  return out;
}

struct Rerun {
  reports::SuggestedCure cure;
  sim::Scenario scenario;
  bool expectations = true;
};

// Returns none if the scenario does not load with the change.
std::optional<Rerun> prepare(Selection selection, const Change& change, const RunRecord& record) {
  reports::SuggestedCure cure{change.kind, change.sync};
  if (!change.sync.empty()) selection.sync = change.sync;
  // A file that expects a violation describes the old behaviour. Other expectations have to be met.
  const bool expects_harm = algo::any_of(record.violations, &Violation::expected);
  if (expects_harm && (!change.sync.empty() || record.verdict == Verdict::pass) &&
      record.unmet().empty() && std::exchange(selection.expectations, false))
    cure.flags = " --no-expect";
  cure.flags += join(change.settings, "", set_flag);
  selection.overrides.insert(selection.overrides.end(), change.settings.begin(),
                             change.settings.end());
  auto scenario = load_changed(sim::file_meant(record.file), overrides_of(selection));
  if (!scenario || !problems_of(*scenario, record.seed).empty()) return std::nullopt;
  return Rerun{std::move(cure), *std::move(scenario), selection.expectations};
}

RunRecord run_again(const Rerun& rerun, const Schedule& schedule) {
  RunRecord record = sim::run(schedule, {.expectations = rerun.expectations,
                                         .dispatch = guarded_dispatch(),
                                         .measurements = &rerun.scenario.measurements().all,
                                         .costs = true});
  sim::credit_samples(record);
  add_measurements(rerun.scenario, schedule, rerun.expectations, record);
  return record;
}

std::int64_t metric_of(const RunRecord& record, const std::string& name) {
  return reports::metric_value(record, name).value_or(0);
}

// Whether a write was missed or lost, as opposed to an operation that was slow or failed.
bool is_about_data(const RunRecord& record, const Violation& violation) {
  const sim::InvariantSpec* const spec = sim::Invariants::find(violation.invariant);
  const auto cause = record.cause_details.find(violation.invariant);
  const auto is_write = [](const CauseLink& each) {
    return std::holds_alternative<how::Write>(each.kind);
  };
  return (spec != nullptr && (spec->traits.finds_lost_writes || spec->traits.reads_replicas)) ||
         violation.fields.contains("read") || violation.fields.contains("write") ||
         (cause != record.cause_details.end() && algo::any_of(cause->second.links, is_write));
}

// Every check that failed was made again, and under no weaker guarantee.
bool checks_as_much(const RunRecord& original, const RunRecord& rerun, bool has_other_sync) {
  const auto keeps_guarantee = [&](const std::string& name) {
    return algo::count(original.guarantees, name) == 0 || algo::count(rerun.guarantees, name) != 0;
  };
  const auto is_checked = [&](const Violation& each) {
    const auto checks = rerun.judged.find(each.invariant);
    return checks != rerun.judged.end() && checks->second != 0 && keeps_guarantee(each.invariant) &&
           algo::count(rerun.excused, each.invariant, &Violation::invariant) == 0;
  };
  // Another mechanism makes other promises.
  return algo::all_of(original.violations, is_checked) &&
         (has_other_sync || algo::all_of(original.guarantees, keeps_guarantee));
}

// The measurements do not depend on any check. After a failure about data they must show no harm
// at all, and otherwise no more than before.
bool is_harm_gone(const RunRecord& original, const RunRecord& rerun) {
  const bool must_be_clean = algo::any_of(original.violations, [&](const Violation& each) {
    return (!each.expected || original.verdict == Verdict::pass) && is_about_data(original, each);
  });
  for (const char* const name :
       {"lost_writes", "unavailable_writes", "stale_reads", "missing_reads", "resurrections"}) {
    if (metric_of(rerun, name) > (must_be_clean ? 0 : metric_of(original, name))) return false;
  }
  const auto behind = [](const RunRecord& record) {
    return metric_of(record, "stale_keys") + metric_of(record, "missing_keys");
  };
  return behind(rerun) <= behind(original);
}

bool serves_as_much(const RunRecord& original, const RunRecord& rerun) {
  const auto failed = [](const RunRecord& record) {
    return metric_of(record, "failed_operations");
  };
  const auto served = [&](const RunRecord& record) {
    return metric_of(record, "operations") - failed(record);
  };
  // The number of operations in a closed loop varies a little with any change.
  return failed(rerun) <= failed(original) && 10 * served(rerun) >= 9 * served(original);
}

bool has_weaker_levels(const Schedule& original, const Schedule& rerun) {
  const auto needs = [](const Schedule& schedule, Consistency level) {
    return replicas_needed(level, schedule.node.partitioning.replication);
  };
  return rerun.node.partitioning.replication < original.node.partitioning.replication ||
         needs(rerun, rerun.client.read) < needs(original, original.client.read) ||
         needs(rerun, rerun.client.write) < needs(original, original.client.write);
}

// The faults of the file still take effect, and so do the drawn ones that a cause names.
bool has_same_faults(const RunRecord& original, const RunRecord& rerun) {
  TreeSet<std::string> named;
  for (const auto& [failure, cause] : original.cause_details) {
    for (std::string& step : named_steps(cause)) named.insert(std::move(step));
  }
  return algo::all_of(original.faults, [&](const FaultRecord& fault) {
    if (fault.did == 0 || (fault.may_miss && !named.contains(fault.label))) return true;
    const auto again = algo::find(rerun.faults, fault.label, &FaultRecord::label);
    return again != rerun.faults.end() && again->did != 0;
  });
}

}  // namespace
}  // namespace cures

bool is_cured(const RunRecord& original, const RunRecord& rerun, bool has_other_sync) {
  return rerun.verdict == Verdict::pass && cures::checks_as_much(original, rerun, has_other_sync) &&
         cures::is_harm_gone(original, rerun) && cures::serves_as_much(original, rerun) &&
         cures::has_same_faults(original, rerun);
}

std::optional<reports::SuggestedCure> find_cure(const Selection& selection,
                                                const Schedule& schedule, const RunRecord& record) {
  if (record.verdict == Verdict::pass && record.violations.empty()) return std::nullopt;
  if (cures::work_of(schedule, record) > cures::kWorkPerRerunMax) return std::nullopt;
  // The events of an external system say nothing about the cost of its run.
  const std::size_t reruns_max = record.system.empty() ? cures::kRerunsMax : 2;
  const std::uint64_t events_max = std::max(cures::kEventsPerRerunMin, 2 * record.events);
  std::optional<reports::SuggestedCure> unfinished;
  TreeSet<std::string> tried;
  std::uint64_t work = 0;
  for (cures::Change& change : cures::candidates(schedule, record)) {
    if (tried.size() == reruns_max || work >= cures::kWorkMax) break;
    auto rerun = cures::prepare(selection, change, record);
    if (!rerun && (!change.sync.empty() || selection.sync)) {
      // The mechanism may need versions that the file lacks.
      change.settings.insert(change.settings.begin(), simplest_versions());
      rerun = cures::prepare(selection, change, record);
    }
    if (!rerun || !tried.insert(rerun->cure.sync + rerun->cure.flags).second) continue;
    Schedule changed = rerun->scenario.materialise(record.seed).value();
    if (cures::has_weaker_levels(schedule, changed)) continue;
    changed.limits.events = std::min(changed.limits.events, events_max);
    const RunRecord result = cures::run_again(*rerun, changed);
    if (is_cured(record, result, !change.sync.empty())) return rerun->cure;
    work += cures::work_of(changed, result);
    // The next pass may be days away, however short the original run was.
    if (change.kind == cures::Kind::wait_for_pass && result.events >= events_max) {
      unfinished = rerun->cure;
      unfinished->is_untried = true;
    }
  }
  return unfinished;
}

}  // namespace rejoin::app
