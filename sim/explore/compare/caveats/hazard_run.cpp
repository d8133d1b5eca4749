#include "sim/explore/compare/caveats/hazard_run.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/capabilities.hpp"
#include "model/input_error.hpp"
#include "model/listing.hpp"
#include "model/system.hpp"
#include "reports/comparison/parts.hpp"
#include "sim/explore/compare/caveats/remedies.hpp"
#include "sim/explore/compare/caveats/system_search.hpp"
#include "sim/explore/fuzz/checkup/harms.hpp"
#include "sim/explore/trial.hpp"
#include "sim/invariants/codes.hpp"
#include "sim/rerun/signature.hpp"
#include "sim/run/verdict/verdict.hpp"

namespace rejoin::sim {

namespace hazard_harm {
namespace {

constexpr std::string_view kWritesSurvive = "acknowledged-writes-survive";
constexpr std::string_view kConverges = "replicas-converge";
constexpr const char* kDeletesUndone = "deleted keys return";

// The built-in store counts its lost writes and its stale keys.
HazardRun counted_harm(const ComparedRun& run) {
  const auto count = [](std::int64_t number, const char* noun) {
    return count_text(static_cast<std::uint64_t>(number), noun);
  };
  const std::int64_t lost = reports::metric_of(run, "lost_writes").value_or(0);
  const std::int64_t stale = run.details.unrepaired_keys;
  const std::int64_t undeleted = run.details.undeleted_keys;
  if (undeleted != 0 && undeleted == stale && lost <= undeleted)
    return {.harm = HazardHarm::resurrection, .detail = kDeletesUndone};
  if (lost != 0) return {.harm = HazardHarm::loss, .detail = count(lost, "write") + " lost"};
  if (stale != 0)
    return {.harm = HazardHarm::stale, .detail = count(stale, "key") + " never repaired"};
  if (run.broken.empty()) return {};
  const auto loss = algo::find(run.broken, kWritesSurvive, &BrokenInvariant::invariant);
  return loss == run.broken.end()
             ? HazardRun{.harm = HazardHarm::failure,
                         .detail = "violates " + run.broken.front().invariant}
             : HazardRun{.harm = HazardHarm::loss, .detail = "violates " + loss->invariant};
}

ComparedRun built_in_run(const Schedule& schedule, Dispatch* dispatch) {
  ComparedRun out =
      compared_run(schedule, {.expectations = false, .dispatch = dispatch, .costs = true});
  // A vacuous run, such as one that has lost its majority, says nothing about the repair.
  if (out.verdict != Verdict::vacuous) out.hazard = counted_harm(out);
  return out;
}

HazardRun harm_in(const Signature& failure, const RunRecord& record) {
  const Violation* const violation = violation_of(failure, record);
  const bool misses_delete = violation != nullptr && violation->fields.contains(kFieldSymptom) &&
                             violation->fields.at(kFieldSymptom) == "deleted-key";
  if (misses_delete || failure.code == "delete-lost" || failure.what == "no-resurrection")
    return {.harm = HazardHarm::resurrection, .detail = kDeletesUndone};
  const bool has_wrong_copy =
      failure.code == "missing" || failure.code == "stale" || failure.code == "diverged";
  const bool is_loss = failure.what == kWritesSurvive ||
                       (failure.what == kConverges && failure.code == "lost-everywhere");
  return {.harm = is_loss                                        ? HazardHarm::loss
                  : failure.what == kConverges && has_wrong_copy ? HazardHarm::stale
                                                                 : HazardHarm::failure,
          .detail = harm_of(failure, sentence_of(failure, record))};
}

bool has_tested_change(const RunRecord& record) {
  return algo::any_of(record.history, [](const Operation& each) {
    return each.result == ResultKind::ok && algo::count(kTestedLabels, each.label) != 0;
  });
}

// A mistake in the system's file leaves the hazard untested, and does not end the comparison.
ComparedRun external_run(const Schedule& schedule, Dispatch* dispatch, bool is_of_search) {
  RunRecord record;
  try {
    record = run(schedule, {.expectations = false, .dispatch = dispatch, .has_controls = false});
  } catch (const InputError& error) {
    return skipped_run(error.what());
  }
  if (const Violation* const wrong = input_error_of(record)) return skipped_run(wrong->says);
  if (record.reason.code == kSetupFailed) return skipped_run(record.reason.says);
  ComparedRun out;
  out.verdict = record.verdict;
  out.says = record.reason.says;
  out.end = record.verdict == Verdict::pass ? RunEnd::whole : RunEnd::cut_short;
  for (const Signature& each : signatures_of(record)) {
    // A step of a standard hazard may not work with this system, which is no fault of the system.
    if (!is_of_search && violation_of(each, record) == nullptr) continue;
    if (HazardRun harm = harm_in(each, record); harm.harm > out.hazard.harm)
      out.hazard = std::move(harm);
  }
  if (record.verdict == Verdict::unknown) out.hazard.harm = HazardHarm::undecided;
  if (out.end == RunEnd::whole && !is_of_search && !has_tested_change(record))
    return skipped_run("the system acknowledged no change during the fault");
  return out;
}

}  // namespace
}  // namespace hazard_harm

ComparedRun skipped_run(std::string why) {
  ComparedRun out;
  out.end = RunEnd::skipped;
  out.says = std::move(why);
  return out;
}

ComparedRun hazard_run(const Scenario& scenario, const std::string& variant, std::uint64_t seed,
                       Dispatch* dispatch) {
  const std::string name = variant.substr(0, variant.find(kRemedyMark));
  const auto changed =
      with_remedy(scenario, variant.substr(name.size())).and_then([&name](const Scenario& each) {
        return with_hazard(each, name);
      });
  if (!changed) return skipped_run(changed.error().front().message);
  const auto schedule = draw_runnable(*changed, Variation::of_seed(seed));
  if (!schedule) return skipped_run(schedule.error());
  const bool is_of_search = is_part_of_search(name);
  ComparedRun out = capabilities_of(*schedule).has_node_options
                        ? hazard_harm::built_in_run(*schedule, dispatch)
                        : hazard_harm::external_run(*schedule, dispatch, is_of_search);
  if (!is_of_search) out.hazard.title = schedule->about;
  return out;
}

HazardResult result_of(const Hazard& hazard, const ComparedRun& run, std::uint64_t seed) {
  using Outcome = HazardResult::Outcome;
  const std::string& plain_title = hazard.is_of_search ? hazard.title : hazard.name;
  HazardResult out{.name = hazard.name,
                   .title = run.hazard.title.empty() ? plain_title : run.hazard.title,
                   .detail = run.hazard.detail,
                   .seed = seed,
                   .period = run.late_period,
                   .harm = run.end == RunEnd::died ? HazardHarm::failure : run.hazard.harm,
                   .is_of_search = hazard.is_of_search};
  if (out.harm > HazardHarm::undecided) {
    out.outcome = Outcome::harmed;
    if (run.end == RunEnd::died) out.detail = run.says;
    if (hazard.is_of_search && hazard.seeds > 1)
      out.title = "seed " + std::to_string(seed) + " of a search";
  } else if (run.end != RunEnd::whole || run.verdict == Verdict::vacuous) {
    out.detail = run.says;
  } else {
    const auto lag = algo::find(run.lags, kBeforePassLabel, &StepLag::label);
    const bool is_late = out.period != 0ns && lag != run.lags.end() && lag->copies != 0;
    out.outcome = is_late ? Outcome::late : Outcome::survived;
  }
  return out;
}

}  // namespace rejoin::sim
