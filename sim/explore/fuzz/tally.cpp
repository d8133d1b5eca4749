#include "sim/explore/fuzz/tally.hpp"

#include "model/algo.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/fuzz/guide.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/invariants/workload_checker.hpp"

namespace rejoin::sim {

namespace {

// Adds one for each name that a seed has counted. Both maps have nearly the same names in the same
// order, so few of them have to be looked up.
void count_seed(const SeedTally::Counts& counts, SeedTally::Counts& seeds) {
  auto at = seeds.begin();
  for (const auto& [name, count] : counts) {
    if (at == seeds.end() || at->first != name) at = seeds.try_emplace(name).first;
    (at++)->second += count == 0 ? 0U : 1U;
  }
}

void sum_by_name(const SeedTally::Counts& counts, SeedTally::Counts& sums) {
  for (const auto& [name, count] : counts) sums[name] += count;
}

// What a trial and a tally count alike.
template <class Part>
void sum_into_tally(const Part& part, SeedTally& tally) {
  tally.events += part.events;
  tally.scope.add(part.scope);
  tally.features.add(part.features);
  tally.drawn_faults += part.drawn_faults;
  sum_by_name(part.judged, tally.judged);
  tally.unjudged.insert(part.unjudged.begin(), part.unjudged.end());
  sum_by_name(part.injected, tally.injected);
  sum_by_name(part.served, tally.served);
  sum_by_name(part.missed, tally.missed);
  for (const auto& [fault, phases] : part.injected_in) {
    if (!phases.empty()) sum_by_name(phases, tally.injected_in[fault]);
  }
}

SeedTally::Failure& tallied_failure(SeedTally& tally, const Signature& signature,
                                    const Trial& first) {
  const auto known = algo::find(tally.failures, signature, &SeedTally::Failure::signature);
  if (known != tally.failures.end()) return *known;
  tally.failures.push_back({.signature = signature, .count = 0, .first = first});
  return tally.failures.back();
}

// `run` is `seed N` or `incident NAME`.
void add_coverage(const Trial& trial, const std::string& run, SeedTally& tally) {
  sum_into_tally(trial, tally);
  count_seed(trial.reached, tally.reached);
  count_seed(trial.messages_sent, tally.messages_sent);
  for (std::size_t i = 0; i < trial.warnings.size(); ++i) {
    const bool has_code = i < trial.warning_codes.size();
    // Nobody chose a drawn configuration, so there is nobody to advise about it.
    if (!trial.features.names.empty() && has_code && trial.warning_codes[i] == "doubtful-setting")
      continue;
    // The verdict reports this if no seed has served the operation.
    if (has_code && trial.warning_codes[i] == "never-served") continue;
    const std::string shape = shape_of(trial.warnings[i]);
    tally.warnings.try_emplace(shape, run + ": " + trial.warnings[i]);
    if (has_code) tally.warning_codes.try_emplace(shape, trial.warning_codes[i]);
  }
  tally_guidance(trial, tally);
}

TreeSet<std::string> main_checks_in(const VerdictScope& scope) {
  TreeSet<std::string> out;
  for (const InvariantSpec& spec : Invariants::all()) {
    if (spec.traits.is_main) out.emplace(spec.name);
  }
  for (const history::Workload& each : history::Workloads::all()) out.emplace(each.invariant);
  algo::erase_if(out, [&scope](const std::string& name) {
    return !scope.checked.contains(name) && !scope.listed.contains(name) &&
           !scope.withdrawn.contains(name);
  });
  return out;
}

}  // namespace

void SeedTally::add(const Trial& trial) {
  ++ran;
  if (trial.verdict == Verdict::vacuous && vacuous++ == 0)
    first_vacuous = "seed " + std::to_string(trial.seed) + " is " + trial.says;
  if (trial.verdict == Verdict::unknown && unknown++ == 0) first_unknown = trial.seed;
  if (trial.failed()) failing.push_back(trial.seed);
  add_coverage(trial, "seed " + std::to_string(trial.seed), *this);
  add_failures(trial);
}

void SeedTally::add_incident(const Trial& trial, const std::string& name) {
  add_coverage(trial, "incident " + name, *this);
  // Incidents share their labels. If a step without effect matters, its incident is vacuous.
  algo::erase_if(scope.requests.outcomes, [](const RequestOutcome& each) {
    return each.kind == RequestKind::step && each.exercised == 0;
  });
}

void SeedTally::add(const SeedTally& later) {
  ran += later.ran;
  if (vacuous == 0) first_vacuous = later.first_vacuous;
  vacuous += later.vacuous;
  if (unknown == 0) first_unknown = later.first_unknown;
  unknown += later.unknown;
  warning_codes.insert(later.warning_codes.begin(), later.warning_codes.end());
  failing.insert(failing.end(), later.failing.begin(), later.failing.end());
  sum_into_tally(later, *this);
  sum_by_name(later.reached, reached);
  sum_by_name(later.messages_sent, messages_sent);
  for (const auto& [fault, phases] : later.struck_in) sum_by_name(phases, struck_in[fault]);
  sum_by_name(later.phases_entered, phases_entered);
  sum_by_name(later.mutations, mutations);
  warnings.insert(later.warnings.begin(), later.warnings.end());
  for (const Failure& each : later.failures) {
    tallied_failure(*this, each.signature, each.first).count += each.count;
  }
}

// Each way in which it failed counts: one that is frequent hides none that is rare.
void SeedTally::add_failures(const Trial& trial) {
  for (const Signature& each : trial.findings()) ++tallied_failure(*this, each, trial).count;
}

void SeedTally::fill(CampaignRecord& record) const {
  record.ran = ran;
  record.failed = failing.size();
  record.passed = ran - failing.size() - unknown;
  record.unknown = unknown;
  record.first_unknown = first_unknown;
  record.scope = scope;
  record.main_checks = main_checks_in(scope);
  record.features = features;
  record.vacuous = vacuous;
  record.first_vacuous = first_vacuous;
  record.events = events;
  record.failing = failing;
  record.judged = judged;
  record.unjudged = unjudged;
  record.injected = injected;
  record.injected_in = injected_in;
  record.reached = reached;
  record.messages_sent = messages_sent;
  record.struck_in = struck_in;
  record.phases_entered = phases_entered;
  record.mutations = mutations;
  record.served = served;
  record.missed = missed;
  record.warnings.clear();
  // The brief report shows only the first warning, and these qualify every finding.
  for (const bool is_urgent : {true, false}) {
    for (const auto& [shape, first] : warnings) {
      const std::string code = warning_codes.contains(shape) ? warning_codes.at(shape) : "";
      if ((code == kReplayMayDiffer || code == kSetupFailed) == is_urgent)
        record.warnings.push_back(first);
    }
  }
}

}  // namespace rejoin::sim
