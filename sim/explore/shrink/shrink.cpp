#include "sim/explore/shrink/shrink.hpp"

#include <algorithm>
#include <utility>

#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/fuzz/saved_code.hpp"
#include "sim/explore/shrink/drawn_settings.hpp"
#include "sim/explore/shrink/frugal.hpp"
#include "sim/explore/shrink/retries.hpp"
#include "sim/explore/shrink/shrinker.hpp"
#include "sim/run/run.hpp"
#include "sim/run/verify/canonical.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

namespace {

constexpr std::size_t kFewFaults = 3;
constexpr std::uint64_t kOtherSeeds = 24;
constexpr std::uint64_t kRelabelSeeds = 20;

// The order of candidates if runs are cheap: it tries everything again after every change.
class ThoroughSearch {
 public:
  explicit ThoroughSearch(Shrinker& shrinker) : shrinker_(shrinker) {}

  Shrinker::Outcome run() {
    using Outcome = Shrinker::Outcome;
    const Schedule original = schedule();
    shrinker_.run_phase([this] {
      if (has_rounds(schedule())) {
        shrink_rounds(shrinker_);
      } else if (size_of(schedule()).faults > kFewFaults) {
        reduce_faults();
      }
    });
    shrinker_.run_phase([this] {
      // In times that people read, if that does.
      for (const Duration unit : {Duration(1s), Duration(100ms), Duration(10ms), Duration(1ms)}) {
        if (shrinker_.take(in_time(schedule(), began(), unit))) break;
      }
      shrinker_.take(timed(schedule(), began()));
      shrinker_.take(unfolded(schedule()));
    });
    if (shrinker_.options().features != nullptr) shrinker_.keep_only_violated_guarantee();
    for (bool changed = true; changed;) {
      changed = remove_all();
      changed = shrinker_.run_phase([this] { simplify(); }) || changed;
      changed =
          changed || shrinker_.run_phase([&] { relabel(shrinker_, original, kRelabelSeeds); });
      if (!shrinker_.confirm()) return Outcome::unstable;
      if (shrinker_.is_over()) return Outcome::stopped;
    }
    if (shrinker_.is_confirmed() && !shrinker_.is_inexact())
      shrinker_.run_phase([this] { add_margins(); });
    return Outcome::minimal;
  }

 private:
  [[nodiscard]] const Schedule& schedule() const { return shrinker_.schedule(); }
  [[nodiscard]] const TreeMap<std::string, MonotonicTime>& began() const {
    return shrinker_.confirmed_trial().began;
  }

  // The shortest fault that fails only just meets its operation, so an unrelated change would make
  // the regression test pass. Other seeds stand in for such changes.
  void add_margins() {
    if (size_of(schedule()).faults > kFewFaults || shrinker_.signature().what == "hang") return;
    std::uint64_t fewest = misses(schedule(), kOtherSeeds);
    for (std::size_t step = 0; step < schedule().timeline.size(); ++step) {
      for (const Schedule& wider : with_margins(schedule(), step)) {
        if (fewest == 0 || shrinker_.is_over() || !check_schedule(wider).empty()) continue;
        const std::uint64_t count = misses(wider, fewest);
        if (count < fewest && shrinker_.take(wider)) fewest = count;
      }
    }
    // With a margin, a step that only adjusted the timing may no longer be needed.
    for (bool changed = !shrinker_.is_confirmed(); changed;) changed = remove_all();
    shrinker_.confirm_any_size();
  }

  // In how many other seeds the failure stays away, counting up to `enough`.
  std::uint64_t misses(Schedule candidate, std::uint64_t enough) {
    std::uint64_t count = 0;
    for (std::uint64_t n = 0; n < kOtherSeeds && count < enough && !shrinker_.is_over(); ++n) {
      ++candidate.seed;
      if (shrinker_.shows(candidate) != true) ++count;
    }
    return count;
  }

  // The faults go first, while the whole workload is there to show the failure under other seeds.
  void reduce_faults() {
    do {
      remove_elements(shrinker_, removal_of_faults());
    } while (search_again());
    shrinker_.confirm();
    if (const auto violated = shrinker_.confirmed_trial().first_violation)
      shrinker_.take(cut_after(schedule(), began(), *violated));
  }

  // True if it has found the failure with fewer faults.
  bool search_again() {
    constexpr std::uint64_t kRunsPerFault = 60;
    constexpr std::uint64_t kRunsMax = 600;
    const std::size_t faults = size_of(schedule()).faults;
    if (faults <= kFewFaults) return false;
    const std::uint64_t runs =
        std::min({kRunsPerFault * faults, kRunsMax, shrinker_.options().runs_max / 8});
    for (std::uint64_t n = 0; n < runs && !shrinker_.is_over();) {
      std::vector<Schedule> candidates;
      for (; n < runs && candidates.size() < shrinker_.batch(); ++n) {
        const std::size_t kept[] = {1, 2, kFewFaults, faults * 3 / 4};
        Schedule fewer = with_few_faults(schedule(), kept[n % std::size(kept)], n + 1);
        if (size_of(fewer).faults < faults) candidates.push_back(std::move(fewer));
      }
      if (shrinker_.take_first(candidates)) return true;
    }
    return false;
  }

  bool remove_all() {
    const auto candidates = [this](Schedule without, std::size_t chunk) {
      std::vector<Schedule> out;
      if (chunk == 1) out = made_up_for(without, began());
      out.insert(out.begin(), std::move(without));
      return out;
    };
    bool changed = false;
    for (const Removal& removal : removals()) {
      const auto phase = [&] { remove_elements(shrinker_, removal, {.candidates = candidates}); };
      changed = shrinker_.run_phase(phase) || changed;
    }
    return changed;
  }

  void simplify() {
    std::vector<Schedule> all;
    do {
      all.clear();
      if (const FeatureSpace* const features = shrinker_.options().features)
        all = with_fewer_features(schedule(), *features, shrinker_.vocabulary());
      for (Simplification& each : plainer(schedule())) all.push_back(std::move(each.schedule));
    } while (shrinker_.take_first(all));
  }

  Shrinker& shrinker_;
};

// The parts that decide what a run does; where a step was written does not.
Bytes essence(Schedule schedule) {
  schedule.file.clear();
  schedule.about.clear();
  schedule.requests.clear();
  schedule.expect.nothing = false;  // of `found`, which is written around it
  for (Step& step : schedule.timeline) step.where.clear();
  for (auto& [name, bound] : schedule.expect.metrics) bound.where.clear();
  return encode_schedule(schedule);
}

}  // namespace

std::string to_text(const Shrunk& shrunk) {
  return to_text(size_of(shrunk.schedule)) + " (from " + to_text(shrunk.from) + "), " +
         std::to_string(shrunk.runs) + " runs" +
         (shrunk.inexact ? ", by signature, as runs do not repeat exactly" : "") +
         (shrunk.unstable  ? ", unstable: smaller ones do not show it every time"
          : shrunk.minimal ? ""
                           : "; shrinking stopped early");
}

bool is_runnable(const Schedule& schedule, const Vocabulary& vocabulary) {
  if (!check_schedule(schedule).empty()) return false;
  const auto scenario =
      read_scenario("shrunk.yaml", to_short_yaml(schedule, vocabulary), vocabulary);
  if (!scenario) return false;
  const auto read = scenario->materialise(schedule.seed);
  return read && essence(*read) == essence(schedule);
}

std::optional<Shrunk> shrink(const Schedule& schedule, const Signature& signature,
                             const Vocabulary& vocabulary, Workers& workers,
                             const ShrinkOptions& options) {
  Shrinker shrinker(schedule, signature, vocabulary, workers, options);
  if (!shrinker.begin()) return std::nullopt;
  return shrinker.finish(runs_programs(schedule) ? shrink_frugally(shrinker)
                                                 : ThoroughSearch(shrinker).run());
}

}  // namespace rejoin::sim
