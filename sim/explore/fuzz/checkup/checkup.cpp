#include "sim/explore/fuzz/checkup/checkup.hpp"

#include <chrono>
#include <vector>

#include "model/algo.hpp"
#include "model/wire.hpp"
#include "sim/explore/fuzz/checkup/harms.hpp"

namespace rejoin::sim {

namespace checkup_run {
namespace {

using Outcome = CheckupResult::Outcome;

Outcome outcome_of(const Trial& trial) {
  if (trial.failed()) return Outcome::fail;
  if (trial.verdict == Verdict::unknown) return Outcome::unknown;
  return trial.verdict == Verdict::vacuous ? Outcome::vacuous : Outcome::pass;
}

// Clients may never notice a replica that stays behind.
bool has_checked_repair(const Trial& trial) {
  return algo::any_of(trial.judged, [](const auto& each) {
    return each.second != 0 &&
           (each.first == "replicas-converge" || each.first == "redundancy-returns");
  });
}

// A worker that has died cannot say what it was running.
Trial trial_of_incident(const CheckupIncident& incident, const Workers::Answer& answer) {
  Trial out = trial_of(incident.variation.weather, answer);
  out.variation = encode(incident.variation);
  if (out.verdict == Verdict::pass && incident.is_about_repair && !has_checked_repair(out)) {
    out.verdict = Verdict::vacuous;
    out.says =
        "nothing shows that the nodes caught up; there was no check of replicas-converge or "
        "redundancy-returns";
    out.reason.clear();
  }
  return out;
}

}  // namespace
}  // namespace checkup_run

void Checkup::run(Workers& workers, const Listener& listener) {
  if (!options_.runs_checkup || scenario_.checkup().empty()) return;
  const auto started = std::chrono::steady_clock::now();
  const std::vector<CheckupIncident>& all = scenario_.checkup();
  const auto wanted = static_cast<std::uint64_t>(
      algo::count_if(all, [](const CheckupIncident& each) { return !each.omission; }));
  std::vector<std::optional<Trial>> trials(all.size());
  std::uint64_t done = 0;
  std::size_t next = 0;  // to be reported
  const bool starts = wanted != 0 && listener.goes_on(done, wanted);
  for (std::size_t i = 0; starts && i < all.size(); ++i) {
    if (!all[i].omission) workers.submit(i, task_of_incident(all[i].variation));
  }
  while (workers.open() != 0 && !workers.failed()) {
    const std::optional<Workers::Answer> answer = workers.next(kTick);
    // The signal may have reached the programs of that run, too.
    if (answer && !options_.interrupted()) {
      const auto i = static_cast<std::size_t>(answer->task);
      trials[i] = checkup_run::trial_of_incident(all[i], *answer);
      ++done;
    }
    for (; next < all.size() && (trials[next] || all[next].omission); ++next)
      report(all[next], trials[next], listener);
    if (done < wanted && !listener.goes_on(done, wanted)) break;
  }
  if (workers.open() != 0) workers.abandon();
  // An incident that was cut off must not hide the results behind it.
  for (; next < all.size(); ++next) report(all[next], trials[next], listener);
  const std::chrono::duration<double> taken = std::chrono::steady_clock::now() - started;
  record_.seconds = taken.count();
  if (options_.on_checkup) options_.on_checkup(record_);
}

void Checkup::report(const CheckupIncident& incident, const std::optional<Trial>& trial,
                     const Listener& listener) {
  CheckupResult result{.name = incident.name, .story = incident.story};
  if (incident.omission) {
    result.outcome = checkup_run::Outcome::left_out;
    result.brief = incident.omission->why;
    result.says = incident.omission->remedy;
  } else if (options_.reproduce_incident) {
    result.command = options_.reproduce_incident(incident.name);
  }
  if (trial) {
    result.outcome = checkup_run::outcome_of(*trial);
    result.brief = brief_result(*trial);
    if (result.outcome != checkup_run::Outcome::pass)
      result.says = trial->failed() ? trial->broke.front() : trial->says;
    for (const Signature& each : trial->findings())
      result.slugs.push_back(listener.group(each, *trial, incident.name));
    tally_.add_incident(*trial, incident.name);
  }
  if (options_.on_incident) options_.on_incident(result, trial ? &*trial : nullptr);
  record_.incidents.push_back(std::move(result));
}

std::uint64_t Checkup::failed_or_unknown() const {
  return record_.count(checkup_run::Outcome::fail) + record_.count(checkup_run::Outcome::unknown);
}

SeedTally Checkup::fill(const SeedTally& seeds, CampaignRecord& record) const {
  record.checkup = record_;
  if (record_.ran() == 0) {
    seeds.fill(record);
    return seeds;
  }
  SeedTally all = tally_;
  all.add(seeds);
  all.fill(record);
  record.seed_scope = seeds.scope;
  record.reached = seeds.reached;
  record.messages_sent = seeds.messages_sent;
  record.phases_entered = seeds.phases_entered;
  return all;
}

}  // namespace rejoin::sim
