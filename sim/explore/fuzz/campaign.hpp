// A campaign: many seeds of one scenario, by several workers, told of in the order of the seeds.
//
// Invariants:
// 1. What is told of a seed, and in which order, does not depend on the number of workers. So the
//    campaigns of two halves of a range tell, one after the other, what that of the whole does.
//    Guided, that holds where the first half is a multiple of kGuideBlock.
// 2. A seed that kills or hangs its worker is told of like any other, and the campaign goes on.
// 3. Memory is bounded, whatever the number of seeds: a worker may be ahead of the slowest by so
//    many seeds and no more.
//
// Not here: what failures are kept (findings.hpp) and how they are reported.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "sim/explore/trial.hpp"
#include "sim/rerun/selection.hpp"
#include "sim/rerun/workers.hpp"

namespace rejoin::sim {

// Guided search begins anew after so many runs, counted from the first of the range.
inline constexpr std::uint64_t kGuideBlock = 1'000;

enum class Guide : std::uint8_t {
  random,    // each seed runs its own schedule
  coverage,  // most seeds run mutants of earlier runs (guide.hpp)
  // Coverage in whole blocks, random in a shorter rest: whoever names a few seeds means those.
  whole_blocks,
};

// Without --guide: coverage where it was measured to win. `system`: as RunRecord has it.
[[nodiscard]] Guide default_guide(const Scenario& scenario, const std::string& system);

class CampaignListener {
 public:
  virtual ~CampaignListener() = default;
  // In whatever order, before a worker gets it.
  virtual void on_begin(std::uint64_t /*seed*/) {}
  // In the order of the seeds. False: that was the last one that is wanted.
  [[nodiscard]] virtual bool on_trial(const Trial& trial) = 0;
  // Several times a second. False: enough, what is under way is forgotten.
  [[nodiscard]] virtual bool on_tick() { return true; }
  // After that, it receives the seeds that had ended behind one that had not, in order.
  virtual void on_cut_off(const std::vector<Trial>& /*behind*/) {}
};

// A listener made of functions.
class CampaignCallbacks final : public CampaignListener {
 public:
  CampaignCallbacks(std::function<bool(const Trial&)> trial, std::function<bool()> tick)
      : trial_(std::move(trial)), tick_(std::move(tick)) {}
  bool on_trial(const Trial& trial) override { return trial_(trial); }
  bool on_tick() override { return tick_(); }

 private:
  std::function<bool(const Trial&)> trial_;
  std::function<bool()> tick_;
};

enum class CampaignEnd : std::uint8_t {
  all_seeds,
  enough,  // the listener had enough
  no_more_workers,
};

// The workers take seeds (trial_work of a scenario), and have nothing open.
[[nodiscard]] CampaignEnd run_campaign(const SeedRange& seeds, Workers& workers,
                                       CampaignListener& listener, Guide guide = Guide::random);

}  // namespace rejoin::sim
