#include "sim/rerun/run_causes.hpp"

#include "model/algo.hpp"
#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"
#include "model/unmet.hpp"
#include "sim/rerun/recording.hpp"
#include "sim/rerun/searches.hpp"
#include "sim/run/causes/links.hpp"
#include "sim/run/causes/stall/stall.hpp"
#include "sim/system/long_run.hpp"

namespace rejoin::sim {

namespace {

constexpr std::uint64_t kReplayEvents = 500'000;

std::uint64_t replay_cost(const Schedule& schedule, const RunRecord& record) {
  constexpr std::uint64_t kEventsPerKey = 10;
  return record.events + kEventsPerKey * schedule.preload.keys.count /
                             std::max<std::uint32_t>(schedule.preload.scale, 1);
}

// Returns the options without their observers, which must not see a second run.
RunOptions options_for_reruns(const RunOptions& given) {
  return {.expectations = given.expectations,
          .dispatch = given.dispatch,
          .measurements = given.measurements,
          .costs = given.costs,
          .repair_deadline = given.repair_deadline,
          .extra_settle = given.extra_settle,
          .pass_deadline = given.pass_deadline};
}

// An external system is replayed once, if it shows its keys and has lost or missed one of them.
bool is_worth_one_replay(const RunRecord& record) {
  const auto& all = record.violations;
  return !record.system.empty() && record.shows_keys && record.events <= kReplayEvents &&
         algo::count(all, "programs-behave", &Violation::invariant) == 0 &&
         algo::any_of(all, [](const Violation& each) { return !each.key.empty(); });
}

// Returns the events that the reruns for all failures may take together.
std::uint64_t rerun_budget(std::uint64_t cost) {
  constexpr std::uint64_t kRuns = 12;
  return std::clamp<std::uint64_t>(kRuns * cost, 4'000'000, 40'000'000);
}

// The result has no log if an external system is not worth a replay, or has taken another course.
explaining::Recording replay_of(const Schedule& schedule, const RunOptions& options,
                                const RunRecord& record, bool with_picture) {
  if (record.system.empty())
    return explaining::record_run(schedule, options, kForever, with_picture,
                                  explaining::focus_of(schedule, options, record));
  if (!is_worth_one_replay(record)) return {};
  explaining::Recording out = explaining::record_run(schedule, options, kForever, with_picture);
  return out.record.digest == record.digest ? std::move(out) : explaining::Recording{};
}

// The history of a long run leaves out its workloads. That of its replay has the part that matters.
std::optional<RunRecord> with_omitted(const Schedule& schedule, const RunRecord& record,
                                      const explaining::Recording& replay) {
  if (!omits_history(schedule)) return std::nullopt;
  RunRecord out = record;
  out.history = replay.record.history;
  return out;
}

why::Case case_of(const Schedule& schedule, const RunRecord& record,
                  const explaining::Recording& replay, const Explanation::Failure& failure) {
  why::Case out{schedule, record, replay.log.get(), replay.provenance.get(), {}, &explaining::told};
  if (replay.log != nullptr && why::is_of_rule(failure))
    out.event = explaining::told_event(replay, failure.event);
  return out;
}

void store_cause(const std::string& key, FailureCause cause, RunRecord& record) {
  // The read that showed the failure gets the same links, which go further back than its own.
  for (ReadRecord& read : record.reads) {
    if (read.stale && why::cited(read.operation) == cause.symptom.request &&
        cause.links.size() > 1 && cause.links.front().is(how::Write::acknowledged))
      read.why = cause_text({.links = cause.links});
  }
  record.cause_details[key] = std::move(cause);
}

void explain_absent_violations(RunRecord& record) {
  for (const Diagnosis& held : record.unmet()) {
    if (held.code != unmet::kHeld.code) continue;
    CauseLink link{.kind = how::Held::not_provoked, .name = held.field("cause")};
    if (algo::count(record.guarantees, link.name) != 0) {
      link.kind = how::Held::guaranteed;
    } else if (record.unjudged.contains(link.name)) {
      link.kind = how::Held::nothing_to_check;
      link.quote = record.unjudged.at(link.name);
    }
    store_cause(held.says, {.failure = held.code, .symptom = {record.virtual_end}, .links = {link}},
                record);
  }
}

}  // namespace

bool is_cheap_to_replay(const Schedule& schedule, const RunRecord& record) {
  // The events of an external system say nothing about the cost of its run.
  return record.system.empty() && replay_cost(schedule, record) <= kReplayEvents;
}

void add_causes(const Schedule& schedule, const RunOptions& given, RunRecord& record,
                const explaining::Finisher& finish) {
  using namespace explaining;
  if (record.verdict == Verdict::vacuous && record.violations.empty() && record.stall != nullptr &&
      !never_served(record.served).empty()) {
    const why::Links links = why::of_lasting_stall({schedule, record}, record.virtual_end);
    if (!links.empty()) {
      store_cause(record.reason.says,
                  {.failure = record.reason.code, .symptom = {record.virtual_end}, .links = links},
                  record);
    }
  }
  if ((record.verdict == Verdict::pass || record.verdict == Verdict::vacuous) &&
      record.violations.empty())
    return;
  const RunOptions options = options_for_reruns(given);
  const std::uint64_t cost = replay_cost(schedule, record);
  const std::uint64_t budget = record.system.empty() ? rerun_budget(cost) : 0;
  const Summary original = summary_of(record);
  const Recording replay =
      replay_of(schedule, options, record, algo::any_of(original.failures, why::is_of_rule));
  const std::optional<RunRecord> completed = with_omitted(schedule, record, replay);
  const RunRecord& known = completed ? *completed : record;
  const Labels faults = suspects_of(schedule, original);
  TreeMap<Labels, Summary> reruns;
  std::uint64_t spent = 0;
  for (const Explanation::Failure& failure : original.failures) {
    why::Case run = case_of(schedule, known, replay, failure);
    const auto first = algo::find(record.violations, failure.name, &Violation::invariant);
    const Violation* const violation = first == record.violations.end() ? nullptr : &*first;
    const Labels early =
        fired_by(why::symptom_of(schedule, known, failure, violation).at, faults, original);
    bool is_over_budget = budget == 0 || failure.expected || 2 * early.size() * cost > budget;
    const auto fails = [&](const Labels& kept) {
      is_over_budget |= !reruns.contains(kept) && spent + cost > budget;
      if (is_over_budget) return false;
      const auto [rerun, is_new] = reruns.try_emplace(kept);
      if (is_new)
        rerun->second =
            run_variant(schedule, {.without = with_cures(except(faults, kept), original)}, original,
                        options, finish);
      spent += is_new ? std::max(cost, rerun->second.events) : 0;
      return outcome_of(rerun->second, original, failure.name).result == Explanation::Result::fails;
    };
    if (early == faults || fails(early))
      run.minimal_sets =
          causes_behind(early.size() > 1 && !is_over_budget ? why::diagnose(run, failure, violation)
                                                            : FailureCause{},
                        early, fails, [&] { return is_over_budget; });
    const std::string& key = violation != nullptr ? failure.name : failure.says;
    store_cause(key, why::diagnose(run, failure, violation), record);
  }
  explain_absent_violations(record);
}

FailureCause observed_cause(const Schedule& schedule, const RunOptions& given,
                            const RunRecord& record, const Violation& violation) {
  const Explanation::Failure failure{violation.invariant, violation.says, violation.at,
                                     violation.event, violation.expected};
  const explaining::Recording replay =
      replay_of(schedule, options_for_reruns(given), record, why::is_of_rule(failure));
  const std::optional<RunRecord> completed = with_omitted(schedule, record, replay);
  return why::diagnose(case_of(schedule, completed ? *completed : record, replay, failure), failure,
                       &violation);
}

}  // namespace rejoin::sim
