#include "sim/explore/fuzz/hunt.hpp"

#include <algorithm>
#include <cmath>

#include "model/algo.hpp"
#include "reports/measured/statistics.hpp"
#include "sim/explore/fuzz/campaign.hpp"
#include "sim/os/subprocess.hpp"
#include "sim/rerun/workers.hpp"

namespace rejoin::sim {

namespace {

constexpr double kDoubt = 0.01;

}  // namespace

std::size_t Hunted::found() const {
  return seeds.size() - static_cast<std::size_t>(algo::count(seeds, std::nullopt));
}

std::optional<std::uint64_t> Hunted::percentile(unsigned percent) const {
  std::vector<std::uint64_t> sorted;
  for (const auto& each : seeds) {
    if (each) sorted.push_back(*each);
  }
  std::sort(sorted.begin(), sorted.end());
  const std::size_t rank = std::max<std::size_t>(1, (seeds.size() * percent + 99) / 100);
  if (rank > sorted.size()) return std::nullopt;
  return sorted[rank - 1];
}

double Hunted::median_seconds() const {
  std::vector<double> sorted = seconds;
  std::sort(sorted.begin(), sorted.end());
  return sorted.empty() ? 0 : sorted[(sorted.size() - 1) / 2];
}

Hunted hunt(const Scenario& scenario, const MutantSpec& bug, const HuntOptions& options) {
  Hunted out;
  for (std::uint32_t stretch = 0; stretch < options.stretches; ++stretch) {
    const std::uint64_t first = options.first_seed + stretch * options.runs_max;
    std::uint64_t ran = 0;
    bool found = false;
    CampaignCallbacks listener(
        [&](const Trial& trial) {
          ++ran;
          found = trial.breaks(bug.invariant);
          return !found;
        },
        [&] {
          if (options.on_progress) options.on_progress(stretch + 1, ran);
          return !options.interrupted();
        });
    const double began = os::processor_seconds();
    const CampaignEnd end = [&] {
      Workers workers({.count = options.jobs}, trial_work(scenario, options.run));
      return run_campaign({.first = first, .last = first + options.runs_max - 1}, workers, listener,
                          options.guide);
    }();
    if (end == CampaignEnd::no_more_workers) break;
    out.interrupted = options.interrupted();
    // What was cut off says nothing of how long it takes.
    if (end == CampaignEnd::enough && !found) break;
    out.seeds.push_back(found ? std::optional(ran) : std::nullopt);
    out.seconds.push_back(os::processor_seconds() - began);
    out.ran += ran;
    if (out.interrupted) break;
  }
  return out;
}

std::optional<std::uint64_t> clean_seeds_needed(std::uint64_t found, std::uint64_t ran) {
  if (found == 0) return std::nullopt;
  const double low = reports::least_share(found, ran, kDoubt);
  return static_cast<std::uint64_t>(std::ceil(std::log(kDoubt) / std::log1p(-low)));
}

}  // namespace rejoin::sim
