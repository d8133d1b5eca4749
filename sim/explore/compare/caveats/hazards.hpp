// The standard hazards: short timelines that attack the usual weak points of a sync design.
//
// A hazard keeps the cluster and the strategy of a scenario, and replaces its data, faults and
// checks. It takes about a minute of virtual time, however slow the strategy's timers are: hints
// and tombstones expire early, and a `repair` step stands for the next periodic passes.
//
// An external system has no such settings, so it gets longer outages instead. Its short search
// (system_search.hpp) takes the place of the random faults.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

struct Hazard {
  std::string name;
  std::string title;
  std::string steps;  // YAML, with placeholders such as {victim}
  std::string nemesis{};
  std::uint64_t seeds = 1;
  std::uint32_t nodes = 2;  // It does not fit a smaller cluster.
  bool outlasts_retention = false;
  bool goes_unnoticed = false;  // Its cut must end before the membership removes a node.
  bool is_of_search = false;
};
[[nodiscard]] const std::vector<Hazard>& hazards();
// The hazards that the scenario runs if it wins.
[[nodiscard]] std::vector<Hazard> hazards_of(const Scenario& scenario);

// Copies that are stale at the step with this label have to wait for a periodic pass.
inline constexpr std::string_view kBeforePassLabel = "before-pass";
// A hazard tests nothing unless one of these steps has changed a key.
inline constexpr std::string_view kTestedLabels[] = {"missed", "second-1", "second-2"};

// Returns the scenario of the hazard. Its description is a phrase such as `a fast clock`. The
// error says why the hazard does not fit.
[[nodiscard]] tl::expected<Scenario, Diagnostics> with_hazard(const Scenario& scenario,
                                                              const std::string& name);

// Removes the data, the question and the measurements, which no hazard has.
void erase_question(Tree& tree);

// Reads a changed copy of the scenario's tree, as if it came from the same files.
[[nodiscard]] tl::expected<Scenario, Diagnostics> read_again(
    const Scenario& scenario, Tree tree, const std::vector<Override>& overrides);

}  // namespace rejoin::sim
