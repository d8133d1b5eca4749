#include "sim/app/compare/forecast.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <utility>

#include "sim/app/cli/load.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/builtin/settings/run_estimate.hpp"
#include "sim/run/run.hpp"
#include "sim/system/long_run.hpp"

namespace rejoin::app::compare_command {

namespace {

constexpr Duration kLongComparison = 5s;

constexpr const char* kTimedScenario = R"(
format: 1
cluster: { nodes: 3, clients: 4, partitions: 8 }
versions: timestamp
sync: rejoin-sync
client: { write: quorum, read: quorum }
preload: { keys: key-1..key-3000, value-size: 1KiB }
timeline:
  - { at: 1s, workload: { for: 20s, rate: 100/s, clients: 4 } }
  - { restart: node-3 }
check: [acknowledged-writes-survive, replicas-converge]
)";

// The time that a run takes here, as a multiple of its estimate.
double slowdown() {
  const Schedule schedule =
      sim::read_scenario("forecast", kTimedScenario, vocabulary()).value().materialise(1).value();
  const std::clock_t began = std::clock();
  (void)sim::run(schedule);
  const std::chrono::duration<double> took(static_cast<double>(std::clock() - began) /
                                           CLOCKS_PER_SEC);
  return took / sim::estimate_run(schedule).time;
}

std::string rough_time(Duration time) {
  if (time < 20s) return fmt::format("{} s", (time + 500ms) / 1s);
  if (time < 2min) return fmt::format("{} s", (time + 5s) / 10s * 10);
  return time < 2h ? fmt::format("{} min", (time + 30s) / 1min)
                   : fmt::format("{} h", (time + 30min) / 1h);
}

}  // namespace

Forecast::Forecast(const ComparisonPlan& plan, const CompareCommand& command)
    : plan_(plan),
      command_(command),
      began_(progress_seconds()),
      work_(plan.record, plan.scenarios,
            {.are_runs_long = plan.size.has_long_runs(),
             .has_reruns = command.may_rerun,
             .has_hazards = command.runs_hazards}) {}

std::string Forecast::first_note() {
  const sim::ComparisonSize& size = plan_.size;
  if (size.elapsed_time < 2s) return {};
  const bool is_spread = command_.spread.has_value();
  const auto time = std::chrono::duration_cast<Duration>(
      (is_spread ? size.processor_time : size.elapsed_time) * slowdown());
  if (time < kLongComparison) return {};
  announced_ = time;
  return fmt::format("note: this should take about {}{} up to {} of memory{}\n", rough_time(time),
                     is_spread ? " of processor time, and each run" : " and",
                     sim::memory_text(is_spread ? size.run_bytes : size.total_bytes),
                     size.scale > 1 ? fmt::format(", with sweeps at 1/{} scale", size.scale) : "");
}

void Forecast::on_timed(const sim::CompareTask& task, const ComparedRun& run, Duration time) {
  work_.on_timed(task, run, time);
  has_news_ = true;
}

void Forecast::on_ranked(const sim::FinishedRuns& finished) {
  work_.on_ranked(finished);
  has_news_ = true;
}

std::string Forecast::next_note() {
  if (command_.spread) return {};
  const auto elapsed = std::chrono::duration_cast<Duration>(
      std::chrono::duration<double>(progress_seconds() - began_));
  if (!work_.has_timed_runs()) {
    if (elapsed < kLongComparison || announced_ != 0ns || std::exchange(has_warned_, true))
      return {};
    return fmt::format(
        "note: the first of about {} runs is still going after {}; an estimate "
        "follows when it ends\n",
        work_.runs_left(), rough_time(elapsed));
  }
  // The first runs may be those of the fastest or the slowest candidate.
  if (elapsed < 500ms || (!work_.is_ranked() && elapsed < 3s) || !std::exchange(has_news_, false))
    return {};
  const Duration left = work_.time_left() / plan_.size.jobs;
  if (left < 2s || elapsed + left < std::max(kLongComparison, 2 * announced_)) return {};
  const bool is_first = std::exchange(announced_, elapsed + left) == 0ns;
  return fmt::format("note: this should take about {}{}, judging by the runs so far\n",
                     rough_time(announced_), is_first ? "" : " after all");
}

}  // namespace rejoin::app::compare_command
