// The causes that `rejoin run` prints: one replay for the evidence, and the reruns of `explain` for
// as long as they are cheap.
#include "model/unmet.hpp"
#include "sim/explore/explain/explain.hpp"
#include "sim/explore/explain/recording.hpp"
#include "sim/explore/explain/searches.hpp"

namespace rejoin::sim {

namespace {

std::uint64_t replay_cost(const Schedule& schedule, const RunRecord& record) {
  return record.events + 50 * schedule.preload.keys.count;
}

}  // namespace

bool is_cheap_to_replay(const Schedule& schedule, const RunRecord& record) {
  constexpr std::uint64_t kReplayEvents = 500'000;
  // The events of an external system say nothing about the cost of its run.
  return record.system.empty() && replay_cost(schedule, record) <= kReplayEvents;
}

void add_causes(const Schedule& schedule, const RunOptions& given, RunRecord& record,
                const explaining::Finisher& finish) {
  using namespace explaining;
  constexpr std::uint64_t kRerunEvents = 4'000'000;  // for all failures together
  // The stale read of a step has its own `why`, which the report shows instead.
  const bool has_why =
      std::ranges::any_of(record.reads, [](const ReadRecord& read) { return !read.why.empty(); });
  if ((record.verdict == Verdict::pass || record.verdict == Verdict::vacuous) &&
      (has_why || record.violations.empty()))
    return;
  const RunOptions options{.expectations = given.expectations,
                           .dispatch = given.dispatch,
                           .measurements = given.measurements,
                           .costs = given.costs,
                           .repair_deadline = given.repair_deadline,
                           .extra_settle = given.extra_settle,
                           .pass_deadline = given.pass_deadline};
  const std::uint64_t cost = replay_cost(schedule, record);
  const bool is_cheap = is_cheap_to_replay(schedule, record);
  const Summary original = summary_of(record);
  const Recording replay = is_cheap
                               ? record_run(schedule, options, kForever,
                                            std::ranges::any_of(original.failures, why::is_of_rule))
                               : Recording{};
  const Labels faults = suspects_of(schedule, original);
  std::map<Labels, Summary> reruns;
  std::uint64_t spent = 0;
  for (const Explanation::Failure& failure : original.failures) {
    why::Case run{schedule, record, replay.log.get(), replay.provenance.get(), {}, &told};
    if (is_cheap) run.event = told_event(replay, failure.event);
    bool is_over_budget = !is_cheap || failure.expected || 2 * faults.size() * cost > kRerunEvents;
    const auto fails = [&](const Labels& kept) {
      is_over_budget |= !reruns.contains(kept) && spent + cost > kRerunEvents;
      if (is_over_budget) return false;
      const auto [rerun, is_new] = reruns.try_emplace(kept);
      if (is_new)
        rerun->second =
            run_variant(schedule, {.without = with_cures(except(faults, kept), original)}, original,
                        options, finish);
      spent += is_new ? std::max(cost, rerun->second.events) : 0;
      return outcome_of(rerun->second, original, failure.name).result == Explanation::Result::fails;
    };
    run.minimal_sets = causes_among(faults, fails, [&] { return is_over_budget; });
    const bool is_violation =
        std::ranges::count(record.violations, failure.name, &Violation::invariant) != 0;
    const std::string& name = is_violation ? failure.name : failure.says;
    record.causes[name] =
        why::diagnose(run, failure, operations_in(record, failure, SIZE_MAX)).summary;
    if (!run.minimal_sets.empty()) record.confirmed[name] = run.minimal_sets;
  }
  for (const std::string& missed : record.unmet) {
    const Diagnosis held = record.diagnosis_of(missed);
    if (held.code != unmet::kHeld.code) continue;
    const std::string name = held.field("cause");
    record.causes[missed] =
        std::ranges::count(record.guarantees, name) != 0 ? "these settings guarantee " + name
        : record.unjudged.contains(name) ? "it had nothing to check: " + record.unjudged.at(name)
                                         : "the steps of this seed did not lead to a violation";
  }
}

}  // namespace rejoin::sim
