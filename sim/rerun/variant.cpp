#include "sim/rerun/variant.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/random.hpp"
#include "model/system.hpp"
#include "model/unmet.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/rerun/signature.hpp"
#include "sim/run/timeline/step_words.hpp"

namespace rejoin::sim::explaining {
namespace {

using Result = Explanation::Result;

bool is_expectation(const std::string& name) {
  return name.starts_with("expect-");
}

// Only the first of a row of steps: those behind it may yet get what they wait for.
Labels waiting_in_vain(const Schedule& schedule, const Summary& variant, const Summary& original) {
  Labels out;
  bool reached = true;
  for (const Step& step : schedule.timeline) {
    const bool fired = variant.fired.contains(step.label);
    const bool waits = std::holds_alternative<trigger::When>(step.trigger) ||
                       std::holds_alternative<trigger::Quiet>(step.trigger);
    if (reached && waits && !fired && original.fired.contains(step.label))
      out.push_back(step.label);
    reached = fired;
  }
  return out;
}

}  // namespace

bool has(const Labels& labels, const std::string& label) {
  return algo::find(labels, label) != labels.end();
}

const Explanation::Failure* Summary::find(const std::string& name) const {
  const auto found = algo::find(failures, name, &Explanation::Failure::name);
  return found == failures.end() ? nullptr : &*found;
}

Summary summary_of(const RunRecord& record) {
  Summary out{.unfired = record.unfired,
              .end = record.virtual_end,
              .events = record.events,
              .verdict_says = record.reason.says,
              .digest = to_hex(record.digest)};
  if (record.reason.code == kSetupFailed) {
    out.unfired.clear();
    out.failures = {{.name = "a setup error", .says = record.reason.says}};
    return out;
  }
  for (const Violation& each : record.violations) {
    if (is_of_cut_end(each, record)) continue;
    const std::string signature = to_text(signature_of(each));
    out.signatures.try_emplace(signature, each.at);
    if (out.find(each.invariant) != nullptr) continue;
    const bool has_earlier = algo::any_of(record.violations, [&](const Violation& other) {
      return other.invariant == each.invariant && other.at < each.at &&
             signature_of(other) != signature_of(each);
    });
    out.failures.push_back({.name = each.invariant,
                            .says = each.says,
                            .at = each.at,
                            .event = each.event,
                            .expected = each.expected,
                            .signature = has_earlier ? signature : ""});
  }
  algo::stable_sort(out.failures, {}, &Explanation::Failure::at);
  const auto add_at_end = [&](const std::string& name, const std::string& says) {
    if (name.empty() || out.find(name) != nullptr) return;
    out.failures.push_back({.name = name, .says = says, .at = out.end, .event = record.events});
  };
  if (record.verdict == Verdict::unbounded) add_at_end("unbounded", record.reason.says);
  if (record.verdict == Verdict::unknown) add_at_end("UNKNOWN", record.reason.says);
  for (const Diagnosis& missed : record.unmet()) {
    add_at_end(unmet::failure_name(missed), missed.says);
    const auto metric = record.metrics.find(missed.field("cause"));
    if (missed.code == unmet::kMetric.code && (metric == record.metrics.end() || !metric->second))
      out.unjudged.push_back(unmet::failure_name(missed));
  }
  for (const auto& [name, count] : record.judged) {
    if (count == 0 || record.scope.undecided.contains(name)) out.unjudged.push_back(name);
  }
  out.is_unknown = record.verdict == Verdict::unknown;
  for (const Transition& step : record.transitions) {
    out.fired[step.label] = {
        .at = step.at, .what = step.what, .due = record.timeline_time(step.at)};
  }
  for (const FaultRecord& step : record.faults) {
    const FaultTraits& traits = Faults::find(step.fault)->traits;
    bool only_starts = traits.starts && traits.is_outage && !traits.is_rolling;
    Labels cures;
    for (const Outage& each : record.outages) {
      if (each.ended_by != step.label) continue;
      only_starts &= each.step != step.label && !each.has_new_disk;
      cures.push_back(each.step);
    }
    if (only_starts) out.fired[step.label].cures = cures;
  }
  return out;
}

Labels suspects_of(const Schedule& schedule, const Summary& original) {
  Labels out;
  for (const Step& step : schedule.timeline) {
    const auto fired = original.fired.find(step.label);
    if (std::holds_alternative<action::Inject>(step.action) && !traits_of(step).is_cure &&
        (fired == original.fired.end() || fired->second.cures.empty()))
      out.push_back(step.label);
  }
  return out;
}

Labels fired_by(MonotonicTime time, Labels steps, const Summary& original) {
  algo::erase_if(steps, [&](const std::string& label) {
    return !original.fired.contains(label) || original.fired.at(label).at > time;
  });
  return steps;
}

Labels with_cures(Labels removed, const Summary& original) {
  const auto is_removed = [&removed](const std::string& label) { return has(removed, label); };
  for (const auto& [label, step] : original.fired) {
    if (!step.cures.empty() && algo::all_of(step.cures, is_removed)) removed.push_back(label);
  }
  return removed;
}

Schedule schedule_of(const Schedule& schedule, const Variant& variant, const Summary& original,
                     const Labels& pinned) {
  Schedule out = schedule;
  if (variant.events_max != 0) out.limits.events = variant.events_max;
  if (variant.without.empty()) return out;
  // Ten minutes of waiting in vain are expensive, above all with real programs.
  out.limits.patience =
      std::min<Duration>(out.limits.patience, original.end.time_since_epoch() + 1min);
  std::vector<Step> ends;
  for (Step& step : out.timeline) {
    const auto fired = original.fired.find(step.label);
    const bool did_fire = fired != original.fired.end();
    if (has(pinned, step.label)) step.trigger = trigger::At{fired->second.due};
    if (!has(variant.without, step.label)) continue;
    if (const auto* inject = std::get_if<action::Inject>(&step.action)) {
      // A fault of a nemesis may miss its occasion; the empty step in its place may not.
      if (inject->may_miss && std::holds_alternative<trigger::When>(step.trigger)) {
        step.trigger = trigger::At{did_fire ? fired->second.due : MonotonicTime{}};
      }
      // A run lasts until its faults are over. The variant must not pass by ending early.
      if (did_fire && inject->lasts && *inject->lasts <= original.end - fired->second.at) {
        ends.push_back({.label = end_label(step.label),
                        .trigger = trigger::At{fired->second.due + *inject->lasts},
                        .action = action::Wait{},
                        .where = step.where,
                        .origin = step.origin});
      }
    }
    step.action = action::Wait{};
  }
  out.timeline.insert(out.timeline.end(), ends.begin(), ends.end());
  return out;
}

std::optional<FreshWeather> weather_of(const Schedule& schedule, const Variant& variant) {
  if (variant.weather == 0) return std::nullopt;
  // The same seeds at every point: two neighbours then differ by one event's draws, not by noise.
  return FreshWeather{
      .after_event = variant.after_event,
      .seed = draw({.seed = schedule.seed, .domain = Domain::weather, .what = variant.weather})};
}

Summary run_variant(const Schedule& schedule, const Variant& variant, const Summary& original,
                    RunOptions options, const Finisher& finish) {
  const std::optional<FreshWeather> weather = weather_of(schedule, variant);
  options.weather = weather ? &*weather : nullptr;
  options.expectations =
      algo::any_of(original.failures, is_expectation, &Explanation::Failure::name);
  options.verdict_only = !options.expectations;
  if (options.verdict_only) options.measurements = nullptr;
  options.has_controls = false;
  // An expectation concerns the whole run, and an expected violation may excuse an earlier one.
  const Explanation::Failure* const awaited = original.find(options.ends_at_violation_of);
  if (options.expectations || !schedule.expect.violates.empty() ||
      (awaited != nullptr && !awaited->signature.empty()))
    options.ends_at_violation_of.clear();
  Labels pinned;
  while (true) {  // Each round but one pins another step, and a pinned step does not wait.
    const Schedule changed = schedule_of(schedule, variant, original, pinned);
    RunRecord record = run(changed, options);
    if (finish && options.expectations) finish(record);
    Summary out = summary_of(record);
    out.pinned = pinned;
    const Labels more = waiting_in_vain(changed, out, original);
    if (variant.without.empty() || more.empty()) return out;
    if (out.find(options.ends_at_violation_of) != nullptr) {
      const auto is_due = [&](const std::string& step) {
        return original.fired.at(step).at <= out.end;
      };
      if (algo::none_of(more, is_due)) return out;
      // Only the rest of the run shows whether that step waits in vain.
      options.ends_at_violation_of.clear();
      continue;
    }
    pinned.insert(pinned.end(), more.begin(), more.end());
  }
}

Explanation::Outcome outcome_of(const Summary& variant, const Summary& original,
                                const std::string& name) {
  const auto is = [&variant](Result result, std::string says) {
    return Explanation::Outcome{
        .result = result, .says = std::move(says), .pinned = variant.pinned};
  };
  // A metric without a value misses its bound too, but that is another failure.
  const bool is_unmeasured =
      is_expectation(name) && has(variant.unjudged, name) && !has(original.unjudged, name);
  const Explanation::Failure* const own = original.find(name);
  const std::string signature = own == nullptr ? "" : own->signature;
  if (const Explanation::Failure* const again = variant.find(name);
      again != nullptr && !is_unmeasured &&
      (signature.empty() || variant.signatures.contains(signature)) &&
      (name != unmet::kNeverFired.code || variant.unfired == original.unfired)) {
    // Far from the original, it is probably another violation of the same invariant.
    const MonotonicTime at = signature.empty() ? again->at : variant.signatures.at(signature);
    const bool moved = again->event != 0 && own != nullptr && std::chrono::abs(at - own->at) > 1s;
    return is(Result::fails, "the run still fails" + (moved ? ", at " + to_seconds_text(at) : ""));
  }
  for (const std::string& label : variant.unfired) {
    if (original.fired.contains(label))
      return is(Result::undecided, "step " + label + " never fires");
  }
  Labels remaining;
  for (const Explanation::Failure& other : variant.failures) {
    if (is_expectation(other.name)) continue;  // They describe the file as it was written.
    if (original.find(other.name) == nullptr) {
      return is(Result::undecided, "the run fails with " + other.name + " instead");
    }
    remaining.push_back(other.name);
  }
  if (has(variant.unjudged, name))
    return is(Result::undecided, "the failure is not exposed: " + name + " has nothing to check");
  if (remaining.empty()) return is(Result::passes, "the run passes");
  return is(Result::passes,
            "this failure is gone, but the run still fails with " + list_text(remaining));
}

}  // namespace rejoin::sim::explaining
