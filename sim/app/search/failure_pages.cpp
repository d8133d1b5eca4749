#include "sim/app/search/failure_pages.hpp"

#include <optional>
#include <string>

#include "model/algo.hpp"
#include "model/release.hpp"
#include "reports/html/run_page.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/guard.hpp"
#include "sim/explore/explain/explain.hpp"
#include "sim/explore/fuzz/findings.hpp"
#include "sim/explore/trial.hpp"
#include "sim/rerun/file_warnings.hpp"
#include "sim/rerun/run_causes.hpp"
#include "sim/run/causes/values/value_tracer.hpp"
#include "sim/run/causes/why.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::app {

namespace failure_replay {
namespace {

// One file holds all of them, so each gets less than a page of its own would.
constexpr reports::PageLimits kLimits{.messages = 3'000,
                                      .facts = 1'500,
                                      .operations = 1'500,
                                      .spans_a_node = 500,
                                      .held = 2'000,
                                      .violations = 30,
                                      .text_bytes = 300'000,
                                      .latencies = 20'000,
                                      .log_lines = 500};

constexpr std::size_t kReplaysMax = 30;

struct Replay {
  std::string file{};
  std::optional<std::uint64_t> seed{};  // The default is the seed of the file.
  // The page is about the failure with this slug, or else about the one with this sentence.
  std::string slug{};
  std::string symptom{};
  std::string command{};
  std::string incident{};
  REJOIN_FIELDS(file, seed, slug, symptom, command, incident)
};

std::string incident_of(const CampaignRecord& record) {
  const std::vector<RequestOutcome>& all = record.scope.requests.outcomes;
  const auto found = algo::find(all, RequestKind::incident, &RequestOutcome::kind);
  return found == all.end() ? "" : found->name;
}

// Returns nothing if the file no longer fails.
std::string page_of(const Replay& replay) {
  const auto jobs = load_open({.files = {replay.file}});
  if (!jobs) return {};
  const auto own = algo::find(*jobs, replay.incident, &Job::incident);
  const Job& job = own == jobs->end() ? jobs->front() : *own;
  const Schedule schedule = job.schedule(replay.seed.value_or(job.first_seed));
  RunEvents events;
  std::vector<sim::WrongRead> unexplained;
  const sim::RunOptions options{.dispatch = guarded_dispatch(),
                                .events = &events,
                                .unexplained = &unexplained,
                                .costs = true,
                                .incidents = true};
  sim::RunOptions traced = options;
  sim::ValueTracer tracer;
  tracer.attach(schedule, traced);
  RunRecord record = sim::run(schedule, traced);
  tracer.add_to(record);
  if (record.verdict == Verdict::pass) return {};
  sim::explain(schedule, options, unexplained, record);
  record.file = job.file;
  sim::add_file_warnings(job.scenario, record);
  const std::vector<sim::Signature> shown = sim::signatures_of(record);
  auto subject = algo::find(shown, replay.symptom, [&record](const sim::Signature& each) {
    return sim::sentence_of(each, record);
  });
  const auto named = algo::find_if(shown, [&replay](const sim::Signature& each) {
    return sim::is_saved_as(each, sim::without_settings(replay.slug));
  });
  if (named != shown.end()) subject = named;
  if (subject != shown.end()) sim::put_first(*subject, record);
  sim::add_causes(schedule, {.dispatch = guarded_dispatch()}, record);
  return reports::run_page_json(
      record, events,
      {.version = std::string(kVersion), .command = replay.command, .limits = kLimits});
}

}  // namespace
}  // namespace failure_replay

reports::FailurePages failure_pages(const std::vector<CampaignRecord>& records,
                                    const sim::TimeLimit& limit) {
  using failure_replay::Replay;
  reports::FailurePages out;
  sim::Workers worker({.count = 1}, [](ByteView task) {
    return encode(failure_replay::page_of(decode<Replay>(task).value_or(Replay{})));
  });
  worker.give_up_when([&limit] { return is_interrupted() || limit.is_over_for_reports(); });
  ProgressLine progress;
  progress.describe("replaying the failures for the page");
  std::size_t replays = 0;
  const auto add = [&](std::size_t record, const std::string& slug, const Replay& replay) {
    if (replay.file.empty() || out.contains({record, slug}) || is_interrupted()) return;
    if (++replays > failure_replay::kReplaysMax) return;
    const auto answer = sim::ask(worker, encode(replay));
    std::string page =
        answer && !answer->death ? decode<std::string>(answer->reply).value_or("") : "";
    if (!page.empty()) out[{record, slug}] = std::move(page);
  };
  for (std::size_t i = 0; i < records.size(); ++i) {
    const CampaignRecord& record = records[i];
    for (const FailureGroup& each : all_groups(record)) {
      // These would only kill another worker, the second after a long wait.
      if (each.what == "crash" || each.what == "hang") continue;
      add(i, each.slug,
          record.is_regression
              ? Replay{record.file, each.first_seed, each.slug, each.says, each.reproduce,
                       failure_replay::incident_of(record)}
              : Replay{each.saved, {}, each.slug, each.cause.symptom, each.reproduce});
    }
    for (const ReplayedFailure& each : record.replayed) {
      if (!each.reproduce.empty())
        add(i, each.slug, {each.file, {}, each.slug, each.cause.symptom, each.reproduce});
    }
  }
  return out;
}

}  // namespace rejoin::app
