#include "sim/app/outputs/run_sarif.hpp"

#include <algorithm>
#include <filesystem>

#include "model/algo.hpp"
#include "reports/requests.hpp"
#include "reports/run/aggregate.hpp"
#include "reports/run/measured_table.hpp"
#include "sim/app/guard.hpp"
#include "sim/explore/trial.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/rerun/signature.hpp"
#include "sim/run/timeline/step_words.hpp"

namespace rejoin::app {

namespace {

// The line of the last step that had fired by then; 0 where another file or a flag wrote it.
int line_of_step(const Job& job, const RunRecord& record, MonotonicTime at) {
  const Transition* last = nullptr;
  for (const Transition& each : record.transitions) {
    if (each.label.ends_with(sim::kEndSuffix)) continue;
    if (each.at <= at && (last == nullptr || last->at <= each.at)) last = &each;
  }
  if (last == nullptr) return 0;
  const Schedule schedule = job.schedule(record.seed);
  const auto step = algo::find(schedule.timeline, last->label, &Step::label);
  if (step == schedule.timeline.end()) return 0;
  const sim::Diagnostic written = job.scenario.at(step->where, {});
  return written.file == job.file ? written.line : 0;
}

std::vector<sim::Signature> failures_of(const RunRecord& record) {
  if (record.verdict != Verdict::vacuous && record.verdict != Verdict::unknown)
    return sim::signatures_of(record);
  return {{.what = std::string(to_name(record.verdict)), .role = {}, .shape = {}}};
}

void add_failures(const Finished& done, std::vector<reports::SarifFailure>& out) {
  const auto first = std::ssize(out);
  // A single trial has them among its own failures.
  if (const auto misses = reports::measured_misses(done.trials);
      done.trials.size() > 1 && !misses.empty()) {
    const RunRecord& record = done.trials.front();
    out.push_back({.rule = "unmet",
                   .signature = "unmet-measurement",
                   .says = join(misses, "; "),
                   .scenario = record.scenario,
                   .file = done.job->file,
                   .line = 0,
                   .seed = record.seed,
                   .reproduce = done.commands.front()});
  }
  for (std::size_t trial = 0; trial < done.trials.size(); ++trial) {
    const RunRecord& record = done.trials[trial];
    for (const sim::Signature& signature : failures_of(record)) {
      const std::string slug = sim::to_slug(signature);
      const auto known = std::ranges::find(out.begin() + first, out.end(), slug,
                                           &reports::SarifFailure::signature);
      if (known != out.end()) {
        ++known->count;
        continue;
      }
      const Violation* const broken = sim::violation_of(signature, record);
      out.push_back(
          {.rule = signature.what,
           .signature = slug,
           .says = sim::sentence_of(signature, record),
           .scenario = record.scenario,
           .file = done.job->file,
           .line = broken != nullptr ? line_of_step(*done.job, record, broken->at) : 0,
           .seed = record.seed,
           .reproduce = done.commands[trial],
           .cause = sim::reported_cause(signature, record, done.job->schedule(record.seed),
                                        {.dispatch = guarded_dispatch()})});
    }
  }
}

}  // namespace

reports::SarifTool sarif_tool() {
  std::error_code ignored;  // without a folder, absolute paths stay absolute
  reports::SarifTool out{.version = std::string(kVersion),
                         .commit = build_commit(),
                         .folder = std::filesystem::current_path(ignored).string()};
  for (const sim::InvariantSpec& spec : sim::Invariants::all()) {
    out.invariants.push_back(
        {std::string(spec.name), std::string(spec.help), std::string(spec.details)});
  }
  return out;
}

std::string run_sarif(const FinishedFiles& all) {
  std::vector<reports::SarifFailure> failures;
  std::vector<std::string> warnings;
  for (const Finished& done : all) {
    add_failures(done, failures);
    for (const std::string& each :
         reports::omission_sentences(reports::sums_of(done.trials).scope.requests))
      warnings.push_back(done.job->file + ": " + each);
  }
  return reports::sarif(failures, sarif_tool(), /*is_interrupted=*/false, warnings);
}

}  // namespace rejoin::app
