#include "sim/explore/fuzz/campaign.hpp"

#include <algorithm>
#include <utility>

#include "model/tree_map.hpp"
#include "sim/explore/fuzz/guide.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::sim {

namespace {

// How far, in seeds for each worker, one may be ahead.
constexpr std::uint64_t kAhead = 64;

// Which run comes next. Runs are offsets from the first seed, so that a range may end at 2^64 - 1.
class RunPlanner {
 public:
  struct Task {
    std::uint64_t run = 0;
    Bytes what;
  };

  RunPlanner(const SeedRange& seeds, Guide guide)
      : first_(seeds.first), last_(seeds.last - seeds.first), guide_(guide) {}

  // The earliest that can begin among the `ahead` runs from `untold` on. While one block waits for
  // results, the next ones keep the workers busy.
  std::optional<Task> next(std::uint64_t untold, std::uint64_t ahead) {
    blocks_.erase(blocks_.begin(), blocks_.lower_bound(untold / kGuideBlock));
    for (std::uint64_t number = untold / kGuideBlock; number <= last_ / kGuideBlock; ++number) {
      Block& block = block_of(number);
      if (block.begun == block.size) continue;
      const std::uint64_t run = number * kGuideBlock + block.begun;
      if (run - untold >= ahead) break;
      if (block.guide && !block.guide->is_ready()) continue;
      ++block.begun;
      if (!block.guide) return Task{run, task_of_seed(first_ + run)};
      const CoverageGuide::Plan& plan = plans_[run] = block.guide->plan();
      return Task{run, task_of_guided(first_ + run, plan.variation)};
    }
    return std::nullopt;
  }

  Trial take(const Workers::Answer& answer) {
    Trial trial = trial_of(first_ + answer.task, answer);
    Block& block = blocks_.at(answer.task / kGuideBlock);
    if (!block.guide) return trial;
    const CoverageGuide::Plan& plan = plans_.at(answer.task);
    if (answer.death) trial.variation = plan.variation;
    if (!trial.variation.empty()) trial.mutation = plan.mutation;
    plans_.erase(answer.task);
    block.guide->tell(trial);
    return trial;
  }

 private:
  struct Block {
    std::uint64_t size = 0;
    std::uint64_t begun = 0;
    std::optional<CoverageGuide> guide{};  // none: random
  };

  Block& block_of(std::uint64_t number) {
    Block& block = blocks_[number];
    if (block.size != 0) return block;
    block.size = std::min(last_ - number * kGuideBlock, kGuideBlock - 1) + 1;
    if (guide_ == Guide::coverage || (guide_ == Guide::whole_blocks && block.size == kGuideBlock)) {
      block.guide.emplace(first_ + number * kGuideBlock);
    }
    return block;
  }

  std::uint64_t first_;
  std::uint64_t last_;
  Guide guide_;
  TreeMap<std::uint64_t, Block> blocks_;
  TreeMap<std::uint64_t, CoverageGuide::Plan> plans_;  // of the runs under way
};

}  // namespace

Guide default_guide(const Scenario& scenario, const std::string& system) {
  const Tree* const nemesis = scenario.tree().find("nemesis");
  if (!system.empty() || nemesis == nullptr || scenario.features() != nullptr) return Guide::random;
  const Tree* const swarm = nemesis->find("swarm");
  return swarm != nullptr && swarm->text == "false" ? Guide::random : Guide::whole_blocks;
}

CampaignEnd run_campaign(const SeedRange& seeds, Workers& workers, CampaignListener& listener,
                         Guide guide) {
  RunPlanner planner(seeds, guide);
  std::uint64_t tell = 0;
  const std::uint64_t last = seeds.last - seeds.first;
  TreeMap<std::uint64_t, Trial> early;
  auto ticked = std::chrono::steady_clock::now();
  for (;;) {
    // Two for each worker: one to run and one to go on with.
    while (workers.open() < std::size_t{2} * workers.count()) {
      std::optional<RunPlanner::Task> task = planner.next(tell, kAhead * workers.count());
      if (!task) break;
      listener.on_begin(seeds.first + task->run);
      workers.submit(task->run, std::move(task->what));
    }
    std::optional<Workers::Answer> answer = workers.next(kTick);
    if (answer) early.emplace(answer->task, planner.take(*answer));
    for (auto at = early.find(tell); at != early.end(); at = early.find(tell)) {
      const Trial trial = std::move(at->second);
      early.erase(at);
      const bool go_on = listener.on_trial(trial);
      if (!go_on) workers.abandon();
      if (tell == last) return CampaignEnd::all_seeds;
      if (!go_on) return CampaignEnd::enough;
      ++tell;
    }
    if (workers.failed()) return CampaignEnd::no_more_workers;
    const auto now = std::chrono::steady_clock::now();
    if (answer && now - ticked < kTick) continue;
    ticked = now;
    if (listener.on_tick()) continue;
    workers.abandon();
    std::vector<Trial> behind;
    for (auto& [run, trial] : early) behind.push_back(std::move(trial));
    listener.on_cut_off(behind);
    return CampaignEnd::enough;
  }
}

}  // namespace rejoin::sim
