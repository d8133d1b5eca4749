#include "sim/explore/compare/sizing.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/records/metrics.hpp"
#include "sim/builtin/scaling/accuracy.hpp"
#include "sim/builtin/settings/run_estimate.hpp"
#include "sim/explore/compare/reasons/bottlenecks.hpp"
#include "sim/system/long_run.hpp"

namespace rejoin::sim {

namespace sizing {
namespace {

using Schedules = std::vector<Schedule>;

// One that decides the outcome, and that a scaled run cannot estimate. Empty if there is none.
std::string inestimable_metric(const ComparisonRecord& record) {
  std::vector<std::string> names = {record.goal.minimize};
  for (const Requirement& each : record.goal.require) names.push_back(each.metric);
  for (const Threshold& each : record.thresholds) names.push_back(each.metric);
  for (const std::string& name : names) {
    const auto spec = algo::find(metric_specs(), name, &MetricSpec::name);
    if (spec == metric_specs().end() || spec->scaling == Scaling::unknown ||
        spec->scaling == Scaling::rough)
      return name;
  }
  return {};
}

Schedule at_scale(Schedule schedule, std::uint32_t scale) {
  schedule.preload.scale = scale;
  return schedule;
}

std::optional<Complaint> memory_problem(const Schedules& schedules, std::uint32_t scale,
                                        const MemoryLimit& limit) {
  const auto bytes = [](const Schedule& each) { return estimate_run(each).bytes(); };
  return lack_of_memory(at_scale(*std::ranges::max_element(schedules, {}, bytes), scale), limit);
}

std::optional<Complaint> scale_problem(const Schedules& schedules, std::uint32_t scale) {
  for (const Schedule& each : schedules) {
    if (auto problem = scaling_problem(each, scale)) return problem;
    if (auto problem = sampling_problem(each, scale)) return problem;
  }
  return std::nullopt;
}

std::string first_distortion(const Schedules& schedules, std::uint32_t scale) {
  for (const Schedule& each : schedules) {
    if (std::string why = distortion(each, scale); !why.empty()) return why;
  }
  return {};
}

// The largest power of two that distorts nothing and keeps enough keys, or else the first that
// fits.
std::uint32_t best_scale(const Schedules& schedules, const MemoryLimit& limit, bool saves_time) {
  constexpr std::uint64_t kKeysMin = 50'000;
  for (std::uint32_t scale = 1;; scale *= 2) {
    const std::uint32_t next = 2 * scale;
    if (scale_problem(schedules, next)) return scale;
    const auto is_large = [next](const Schedule& each) {
      return each.preload.keys.count / next >= kKeysMin;
    };
    const bool is_better = saves_time && algo::all_of(schedules, is_large) &&
                           first_distortion(schedules, next).empty();
    if (!is_better && !memory_problem(schedules, scale, limit)) return scale;
  }
}

// One run of each schedule.
struct Round {
  Duration time{};
  Duration shortest = Duration::max();
  Duration longest{};
  std::uint64_t bytes = 1;  // of the largest run
  std::uint32_t jobs = 1;
};

Round round_at(const Schedules& schedules, std::uint32_t scale, const Resources& resources) {
  Round out;
  for (const Schedule& each : schedules) {
    const RunEstimate run = estimate_run(at_scale(each, scale));
    out.time += run.time;
    out.shortest = std::min(out.shortest, run.time);
    out.longest = std::max(out.longest, run.time);
    out.bytes = std::max(out.bytes, run.bytes());
  }
  out.jobs = static_cast<std::uint32_t>(
      std::clamp<std::uint64_t>(resources.machine.bytes / out.bytes, 1, resources.jobs));
  return out;
}

void forecast(const Schedules& schedules, const ComparisonRecord& record,
              const Resources& resources, ComparisonSize& size) {
  // Most losers run one seed or three, and winners six. Steady estimates need only one or two.
  const std::int64_t raced_percent = size.scale > 1 ? 170 : 400;
  const Round round = round_at(schedules, size.scale, resources);
  size.jobs = round.jobs;
  size.longest_run = round.longest;
  size.processor_time = record.is_raced
                            ? round.time / 100 * raced_percent
                            : round.time * static_cast<std::int64_t>(record.seeds_asked);
  if (resources.may_rerun) {
    // Each of a few losers tries a setting or two, and about every other one competes again.
    const auto runs = std::ssize(schedules);
    const auto losers = std::min(runs - runs / std::ssize(record.strategies),
                                 static_cast<std::ptrdiff_t>(kSlowRerunCandidatesMax));
    size.processor_time += round.time / runs * losers * 2;
  }
  size.elapsed_time = size.processor_time / round.jobs;
  size.run_bytes = round.bytes;
  size.total_bytes = round.bytes * round.jobs;
  if (!size.confirms) return;
  const Round full = round_at(schedules, 1, resources);
  const Duration winners = 2 * full.shortest;  // with one that is tied, or a longer condition
  size.full_size_jobs = full.jobs;
  size.longest_run = full.longest;
  size.processor_time += winners;
  size.elapsed_time += std::max(full.shortest, winners / full.jobs);
  size.run_bytes = full.bytes;
  size.total_bytes = std::max(size.total_bytes, full.bytes * full.jobs);
}

// `obstacle` says why the runs cannot be scaled, unless it is empty.
std::optional<Complaint> size_problem(const Schedules& schedules, const ComparisonSize& size,
                                      const std::string& obstacle, const MemoryLimit& limit) {
  if (size.scale > 1) {
    if (auto problem = scale_problem(schedules, size.scale)) return problem;
  }
  std::optional<Complaint> lack = memory_problem(schedules, size.scale, limit);
  if (!lack) return lack;
  const auto larger = scale_problem(schedules, 2 * size.scale);
  if (!obstacle.empty()) {
    lack->what += "; it is not scaled, because " + obstacle;
  } else if (larger) {
    lack->where = larger->where;
    lack->what += "; a larger scale is not possible, because " + larger->what;
  }
  return lack;
}

}  // namespace
}  // namespace sizing

tl::expected<ComparisonSize, Complaint> size_comparison(
    const std::vector<std::vector<Scenario>>& scenarios, const ComparisonRecord& record,
    const Resources& resources) {
  ComparisonSize size{.jobs = resources.jobs, .full_size_jobs = resources.jobs};
  sizing::Schedules schedules;  // of the long runs
  for (const auto& cells : scenarios) {
    for (const Scenario& each : cells) {
      auto schedule = each.materialise(record.first_seed);
      if (schedule && is_long_run(*schedule)) schedules.push_back(*std::move(schedule));
    }
  }
  if (schedules.empty()) return size;
  const bool has_short_runs = schedules.size() < scenarios.size() * record.cells();
  const std::uint32_t given = schedules.front().preload.scale;
  if ((has_short_runs && given > 1) ||
      algo::any_of(schedules, [given](auto& each) { return each.preload.scale != given; })) {
    return tl::unexpected(
        Complaint{.where = {},
                  .what = "preload.scale differs between the runs of this comparison",
                  .allowed = "give it once, in the file or with --set"});
  }
  std::string obstacle;
  if (has_short_runs || schedules.front().preload.empty()) obstacle = "a run has no `preload`";
  if (scenarios.front().front().has("nemesis")) obstacle = "it has a nemesis";
  if (const std::string metric = sizing::inestimable_metric(record); !metric.empty()) {
    obstacle = "a scaled run cannot estimate " + metric;
    if (given > 1)
      return tl::unexpected(Complaint{
          .where = {},
          .what = obstacle,
          .allowed = "--set preload.scale=1, or a goal and thresholds without that metric"});
  }
  size.scale = std::max(given, 1U);
  if (given == 0 && obstacle.empty())
    size.scale = sizing::best_scale(schedules, resources.worker, record.goal.is_asked);
  if (auto problem = sizing::size_problem(schedules, size, obstacle, resources.worker))
    return tl::unexpected(*problem);
  if (size.scale > 1) {
    size.is_scale_chosen = given == 0;
    size.distortion = sizing::first_distortion(schedules, size.scale);
    size.confirms =
        resources.may_confirm && !sizing::memory_problem(schedules, 1, resources.worker);
  }
  sizing::forecast(schedules, record, resources, size);
  return size;
}

}  // namespace rejoin::sim
