// What a search learns from one run: the protocol phases in which faults were injected, the states
// that the run reached, and the nodes that each acknowledgement depended on.
//
// Not here: how the search uses it (sim/explore/fuzz/guide.hpp).
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/fields.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

class PhaseTracker;
class RunObserver;
struct RunView;

// `protocol: phase`. A node can be in several at once.
inline constexpr std::array<std::string_view, 18> kNodePhaseNames = {
    "process: down",
    "process: just restarted",
    "disk: sync under way",
    "client: operation open",
    "client: just acknowledged",
    "consensus: leading",
    "consensus: no leader",
    "consensus: just elected",
    "consensus: just voted",
    "consensus: uncommitted entries",
    "consensus: just committed",
    "consensus: new snapshot",
    "membership: suspected",
    "membership: removed",
    "partitioning: new map",
    "repair: receiving",
    "repair: just asked for data",
    "hints: just stored"};
// A bit for each of them.
using NodePhases = std::uint32_t;

struct PhaseStrikes {
  NodePhases entered = 0;  // by any node at any time
  // By fault, for each strike that touched something: the phases that its victims were in.
  TreeMap<std::string, std::vector<NodePhases>> by_fault{};
  friend bool operator==(const PhaseStrikes&, const PhaseStrikes&) = default;
  REJOIN_FIELDS(entered, by_fault)
};

// Features are hashes below this. A collision costs the search a little, and no report shows them.
inline constexpr std::uint32_t kFeatureCount = 1U << 16U;

// At that time something was acknowledged that depended on that node.
struct Reliance {
  enum Kind : std::uint8_t { write, vote, commit, sync, kKinds };
  MonotonicTime at{};
  NodeId node{};
};

struct Sightings {
  PhaseStrikes strikes{};
  // The rest is filled only under RunOptions::guides.
  std::vector<std::uint32_t> features{};    // each once
  std::vector<MonotonicTime> first_seen{};  // of each feature
  std::array<std::vector<Reliance>, Reliance::kKinds> reliances{};
};

// Collects the features of `out`. They name no node, key or time, so runs that differ only in those
// look alike. It must receive each fact before `phases` does.
[[nodiscard]] std::unique_ptr<RunObserver> feature_observer(const RunView& run,
                                                            const PhaseTracker& phases,
                                                            Sightings& out);

}  // namespace rejoin::sim
