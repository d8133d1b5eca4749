// A variation: other draws for a scenario than those of one seed. Guided search mutates variations,
// never steps, and the nemesis draws the steps from them.
//
// Invariants:
// 1. Whatever a variation holds, every draw stays in the range that the file gives it, and the
//    invariants of nemesis.hpp hold. An aim that they do not allow has no effect.
// 2. One more redraw or aim changes no step that strikes before its time. All other draws of a run
//    are keyed, so the run repeats its parent up to that time.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/fields.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"

namespace rejoin::sim {

// The nemesis draws again from this time on.
struct Redraw {
  MonotonicTime from{};
  std::uint64_t salt = 0;
  bool partly = false;  // only about half of the faults, chosen by the salt, and no epoch
  REJOIN_FIELDS(from, salt, partly)
};

// One strike comes earlier than it was drawn, and hits `node` if its victims are drawn.
struct StrikeAim {
  std::uint64_t strike = 0;  // as StrikeWindow has it
  MonotonicTime at{};
  NodeId node{};
  friend bool operator==(const StrikeAim&, const StrikeAim&) = default;
  REJOIN_FIELDS(strike, at, node)
};

// Where a strike may be aimed: `from` is included, `until` is not.
struct StrikeWindow {
  std::uint64_t strike = 0;  // a hash of the fault's name and the instance
  MonotonicTime from{};
  MonotonicTime until{};
  std::vector<NodeId> victims{};  // empty: any node
};

struct Variation {
  std::uint64_t picks = 0;              // the seed of the file's picks
  std::uint64_t strikes = 0;            // of the nemesis
  std::uint64_t weather = 0;            // of the run itself: latencies, timeouts, workloads
  std::vector<std::uint64_t> swarms{};  // a fault is in if the swarm of any of these seeds has it
  // Not 0: it chooses ranges of faults that are drawn from their lowest or highest quarter only.
  std::uint64_t bias = 0;
  std::vector<Redraw> redraws{};
  std::vector<StrikeAim> aims{};
  std::string incident{};  // of the checkup; empty: the seed decides what is run
  REJOIN_FIELDS(picks, strikes, weather, swarms, bias, redraws, aims, incident)

  // What draws the seed's own schedule.
  [[nodiscard]] static Variation of_seed(std::uint64_t seed) {
    return {.picks = seed, .strikes = seed, .weather = seed, .swarms = {seed}};
  }
};

}  // namespace rejoin::sim
