// Guided search over one block of runs: runs that showed something new or rare are kept in a
// corpus, and most later runs are mutants of them. See sim/manual/reference/search.md.
//
// Invariants:
// 1. A run is planned from a fixed number of earlier runs, whichever others have ended by then. So
//    the plan depends neither on the number of workers nor on where the range ends.
// 2. A mutant is a Variation, so it stays within what the file allows.
// 3. A run that failed has no mutants: they would mostly show the same failure again.
//
// Not here: what features are (sim/run/observers/sightings.hpp), and who runs what (campaign.hpp).
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/explore/trial.hpp"

namespace rejoin::sim {

class CoverageGuide {
 public:
  struct Plan {
    Bytes variation{};            // empty: the seed's own schedule
    std::string_view mutation{};  // its name, for reports; empty likewise
  };

  explicit CoverageGuide(std::uint64_t first_seed);

  // Whether it has been told of all the runs that the next one is planned from.
  [[nodiscard]] bool is_ready() const;
  // Of the next seed, from the first on. Only when it is ready.
  [[nodiscard]] Plan plan();
  // Of a run that it planned, in any order. It takes `trial.leads`.
  void tell(Trial& trial);

 private:
  struct Run {
    Variation variation;
    Leads leads;
    std::uint64_t events = 0;
    bool failed = false;
    bool is_mutant = false;
  };

  void learn(Run run);
  [[nodiscard]] std::uint64_t roll();
  [[nodiscard]] std::uint64_t worth(const Run& run) const;
  [[nodiscard]] Run& choose_parent();
  [[nodiscard]] Plan remix(const Run& parent, std::uint64_t seed);
  [[nodiscard]] Plan branch(const Run& parent);
  [[nodiscard]] Plan aim(Run& parent);

  std::uint64_t first_seed_;
  std::uint64_t planned_ = 0;
  std::uint64_t told_ = 0;  // runs from the first on, without a gap
  std::uint64_t learned_ = 0;
  std::uint64_t rolls_ = 0;
  std::uint64_t own_runs_ = 0;  // that were no mutants, and their events
  std::uint64_t own_events_ = 0;
  TreeMap<std::uint64_t, Run> waiting_;   // told and not learned, by number in the block
  std::vector<std::uint32_t> runs_with_;  // by feature
  std::vector<Run> corpus_;
};

// Adds one to the name of each of these phases.
void count_phases(NodePhases phases, TreeMap<std::string, std::uint64_t>& sums);

// Adds the run to `struck_in`, `phases_entered` and `mutations`, as CampaignRecord has them.
template <class Sums>
void tally_guidance(const Trial& trial, Sums& sums) {
  count_phases(trial.strikes.entered, sums.phases_entered);
  for (const auto& [fault, strikes] : trial.strikes.by_fault) {
    for (const NodePhases phases : strikes) {
      if (phases != 0) count_phases(phases, sums.struck_in[fault]);
    }
  }
  if (!trial.mutation.empty()) ++sums.mutations[trial.mutation];
}

}  // namespace rejoin::sim
