#include "sim/explore/fuzz/guide.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "model/wire.hpp"

namespace rejoin::sim {

namespace {
namespace guiding {

constexpr std::uint64_t kOwnFirst = 4;  // runs of a block before its first mutant
constexpr std::uint64_t kOwnEvery = 4;  // of later runs, so that no corpus can trap the search
constexpr std::uint64_t kLagMax = 128;  // runs of one block that can be under way at once
constexpr std::uint64_t kRareOneIn = 50;
constexpr std::uint64_t kRivals = 6;  // of which the best becomes the parent
constexpr std::size_t kSwarmsMax = 8;
// A mutant that repeats part of its parent tries less that is new, which pays only once the shallow
// bugs are ruled out. Their share grows by a percent a run, up to this.
constexpr std::uint64_t kDeepPercent = 50;

// How many runs that one is planned from.
std::uint64_t known_to(std::uint64_t run) {
  return run < kOwnFirst ? 0 : run - std::min(run / 2, kLagMax);
}

}  // namespace guiding
}  // namespace

CoverageGuide::CoverageGuide(std::uint64_t first_seed)
    : first_seed_(first_seed), runs_with_(kFeatureCount) {}

bool CoverageGuide::is_ready() const {
  return told_ >= guiding::known_to(planned_);
}

void CoverageGuide::tell(Trial& trial) {
  const bool is_mutant = !trial.variation.empty();
  auto variation = is_mutant ? decode<Variation>(trial.variation) : Variation::of_seed(trial.seed);
  CHECK_THAT(variation.has_value() && trial.seed - first_seed_ < planned_);
  waiting_.emplace(trial.seed - first_seed_, Run{.variation = *std::move(variation),
                                                 .leads = std::exchange(trial.leads, {}),
                                                 .events = trial.events,
                                                 .failed = trial.failed(),
                                                 .is_mutant = is_mutant});
  while (waiting_.contains(told_)) ++told_;
}

void CoverageGuide::learn(Run run) {
  if (!run.is_mutant) {
    ++own_runs_;
    own_events_ += run.events;
  }
  bool is_rare = false;
  for (const std::uint32_t feature : run.leads.features) {
    is_rare |= runs_with_[feature]++ <= learned_ / guiding::kRareOneIn;
  }
  if (is_rare && !run.failed) corpus_.push_back(std::move(run));
}

std::uint64_t CoverageGuide::roll() {
  return rejoin::draw({.seed = first_seed_, .domain = Domain::nemesis, .what = ++rolls_});
}

// Each feature is shared out among the runs that had it, so a parent loses worth as its mutants
// repeat it. A long run has more features for its length alone, and is charged for that.
std::uint64_t CoverageGuide::worth(const Run& run) const {
  constexpr std::uint32_t kWhole = 1U << 16U;
  std::uint64_t sum = 0;
  for (const std::uint32_t feature : run.leads.features) sum += kWhole / runs_with_[feature];
  const std::uint64_t usual = own_events_ / own_runs_;
  return run.events <= usual ? sum : sum * usual / run.events * usual / run.events;
}

CoverageGuide::Run& CoverageGuide::choose_parent() {
  Run* best = nullptr;
  std::uint64_t highest = 0;
  for (std::uint64_t i = 0; i < guiding::kRivals; ++i) {
    Run& rival = corpus_[below(roll(), corpus_.size())];
    const std::uint64_t its = worth(rival);
    if (best != nullptr && its <= highest) continue;
    best = &rival;
    highest = its;
  }
  return *best;
}

CoverageGuide::Plan CoverageGuide::plan() {
  CHECK_THAT(is_ready());
  const std::uint64_t run = planned_++;
  for (; learned_ < guiding::known_to(run); ++learned_) {
    learn(std::move(waiting_.at(learned_)));
    waiting_.erase(learned_);
  }
  if (corpus_.empty() || (run + 1) % guiding::kOwnEvery == 0) return {};
  Run& parent = choose_parent();
  if (below(roll(), 100) < std::min(run, guiding::kDeepPercent)) {
    if (!parent.leads.aims.empty() && below(roll(), 3) != 0) return aim(parent);
    if (!parent.leads.first_seen_ms.empty()) return branch(parent);
  }
  return remix(parent, first_seed_ + run);
}

// A new run of the parent's kind: its picks, swarm and bias, each of which may change.
CoverageGuide::Plan CoverageGuide::remix(const Run& parent, std::uint64_t seed) {
  Variation child = Variation::of_seed(seed);
  if (below(roll(), 2) == 0) child.picks = parent.variation.picks;
  child.bias = below(roll(), 2) == 0 ? parent.variation.bias : roll();
  child.swarms = parent.variation.swarms;
  if (below(roll(), 4) == 0) {
    child.swarms.resize((child.swarms.size() + 1) / 2);
  } else {
    for (std::uint64_t more = below(roll(), guiding::kSwarmsMax); more > 0; --more) {
      child.swarms.push_back(roll());
      if (child.swarms.size() > guiding::kSwarmsMax) child.swarms.erase(child.swarms.begin());
    }
  }
  return {.variation = encode(child), .mutation = "remixed"};
}

// The parent up to its rarest state, and other faults from there.
CoverageGuide::Plan CoverageGuide::branch(const Run& parent) {
  const Leads& leads = parent.leads;
  std::size_t rarest = 0;
  for (std::size_t i = 1; i < leads.first_seen_ms.size(); ++i) {
    if (runs_with_[leads.features[i]] < runs_with_[leads.features[rarest]]) rarest = i;
  }
  const MonotonicTime from(std::chrono::milliseconds(leads.first_seen_ms[rarest] + 1));
  Variation child = parent.variation;
  algo::erase_if(child.aims, [from](const StrikeAim& each) { return each.at >= from; });
  child.redraws.push_back({.from = from, .salt = roll(), .partly = below(roll(), 4) == 0});
  return {.variation = encode(child), .mutation = "branched"};
}

// The parent up to an acknowledgement, and then a fault on a node that it depended on.
CoverageGuide::Plan CoverageGuide::aim(Run& parent) {
  const StrikeAim next = parent.leads.aims.back();
  parent.leads.aims.pop_back();
  Variation child = parent.variation;
  // What later aims were meant for no longer happens.
  algo::erase_if(child.aims, [&next](const StrikeAim& each) { return each.at >= next.at; });
  child.aims.push_back(next);
  return {.variation = encode(child), .mutation = "aimed"};
}

void count_phases(NodePhases phases, TreeMap<std::string, std::uint64_t>& sums) {
  static const std::vector<std::string> names(kNodePhaseNames.begin(), kNodePhaseNames.end());
  for (; phases != 0; phases &= phases - 1) {
    ++sums[names[static_cast<std::size_t>(std::countr_zero(phases))]];
  }
}

}  // namespace rejoin::sim
