// How large the runs of a comparison are: its scale, and the time and memory to expect.
#include <fmt/format.h>

#include <algorithm>

#include "model/text/listing.hpp"
#include "reports/statistics.hpp"
#include "sim/app/commands/compare_plan.hpp"
#include "sim/app/memory.hpp"
#include "sim/run/long_run.hpp"
#include "sim/run/scaling.hpp"

namespace rejoin::app::compare_command {

namespace {

// The largest at which every schedule is modeled well, and keeps enough keys.
std::uint32_t best_scale(const std::vector<Schedule>& schedules) {
  constexpr std::uint64_t kKeysMin = 50'000;
  std::uint64_t most = UINT32_MAX;
  for (const Schedule& each : schedules) {
    most = std::min<std::uint64_t>(
        {most, each.preload.keys.count / kKeysMin, each.node.partitioning.partitions});
  }
  for (auto scale = static_cast<std::uint32_t>(most); scale > 1; --scale) {
    const auto suits = [scale](const Schedule& each) { return sim::scales_well(each, scale); };
    if (std::ranges::all_of(schedules, suits)) return scale;
  }
  return 1;
}

std::uint32_t jobs_that_fit(std::uint64_t bytes_of_run, std::uint32_t jobs) {
  const std::uint64_t fit = memory_limit().bytes / std::max<std::uint64_t>(bytes_of_run, 1);
  return static_cast<std::uint32_t>(std::clamp<std::uint64_t>(fit, 1, jobs));
}

std::string rough_time(Duration time) {
  return time < 2min ? fmt::format("{} s", time / 10s * 10 + 10)
         : time < 2h ? fmt::format("{} min", time / 1min + 1)
                     : fmt::format("{} h", time / 1h + 1);
}

}  // namespace

std::optional<std::string> plan_size(const CompareCommand& command, ComparisonPlan& plan) {
  ComparisonRecord& record = plan.record;
  plan.jobs = plan.full_size_jobs = command.jobs;
  std::vector<Schedule> schedules;  // of the long runs
  bool has_short_runs = false;
  for (const auto& cells : plan.scenarios) {
    for (const sim::Scenario& each : cells) {
      auto schedule = each.materialise(each.seed());
      const bool is_long = schedule && sim::is_long_run(*schedule);
      has_short_runs = has_short_runs || !is_long;
      if (is_long) schedules.push_back(*std::move(schedule));
    }
  }
  if (schedules.empty()) return std::nullopt;
  const std::uint32_t given = schedules.front().preload.scale;
  if ((has_short_runs && given > 1) ||
      std::ranges::any_of(schedules, [given](auto& each) { return each.preload.scale != given; })) {
    return error_text("preload.scale differs between the runs of this comparison",
                      "give it once, in the file or with --set");
  }
  const bool may_scale =
      record.goal.is_asked && !has_short_runs && !plan.scenarios.front().front().has("nemesis");
  record.scale = given != 0 ? given : may_scale ? best_scale(schedules) : 1;
  for (std::string& flags : record.flags) {
    if (given == 0 && record.scale > 1)
      flags += fmt::format(" --set preload.scale={}", record.scale);
  }

  std::uint64_t bytes = 0;
  std::uint64_t full_bytes = 0;
  Duration seed_time{};  // of all runs of one seed
  Duration full_time{};
  for (Schedule& each : schedules) {
    each.preload.scale = 1;
    const sim::RunEstimate full = sim::estimate_run(each);
    each.preload.scale = record.scale;
    const sim::RunEstimate scaled = sim::estimate_run(each);
    full_bytes = std::max(full_bytes, full.bytes());
    bytes = std::max(bytes, scaled.bytes());
    full_time += full.time;
    seed_time += scaled.time;
    plan.longest_run = std::max(plan.longest_run, full.time);
  }
  plan.confirms = record.scale > 1 && full_bytes <= memory_limit(true).bytes;
  plan.jobs = jobs_that_fit(bytes, command.jobs);
  plan.full_size_jobs = jobs_that_fit(full_bytes, command.jobs);
  const auto seeds =
      static_cast<std::int64_t>(record.is_raced ? reports::kPairsForInterval : record.seeds_asked);
  const std::uint64_t bytes_of_run = plan.confirms ? full_bytes : bytes;
  const Duration total_time =
      seed_time * seeds + (plan.confirms ? full_time / std::ssize(record.strategies) : 0ns);
  Duration time = seed_time * seeds / plan.jobs;
  bytes *= plan.jobs;
  if (plan.confirms) {
    time +=
        std::max(plan.longest_run, full_time / std::ssize(record.strategies) / plan.full_size_jobs);
    bytes = std::max(bytes, full_bytes * plan.full_size_jobs);
  }
  if (time < 5s) return std::nullopt;
  plan.forecast =
      command.spread
          ? fmt::format(
                "note: this should take about {} of processor time, and each run up to {} "
                "of memory",
                rough_time(total_time), sim::memory_text(bytes_of_run))
          : fmt::format("note: this should take about {} and up to {} of memory", rough_time(time),
                        sim::memory_text(bytes));
  if (record.scale > 1) plan.forecast += fmt::format(", with sweeps at 1/{} scale", record.scale);
  plan.forecast += "\n";
  return std::nullopt;
}

}  // namespace rejoin::app::compare_command
