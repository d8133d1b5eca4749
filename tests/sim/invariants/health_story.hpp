// Stories about failure detectors that run on every member.
#pragma once

#include <string>

#include "tests/sim/invariants/story.hpp"

namespace rejoin::sim::health_story {

using fact::Health;

inline fact::HealthChanged sees(std::uint32_t target, Health health, std::uint64_t version = 0) {
  return {.target = NodeId(target),
          .incarnation = Incarnation(1),
          .health = health,
          .version = version};
}

// Three members whose detectors have started.
inline Story gossiping(const std::string& invariant) {
  Story story({invariant});
  story.cluster();
  for (std::uint32_t node = 1; node <= 3; ++node) story.tell(node, sees(node, Health::alive));
  return story;
}

}  // namespace rejoin::sim::health_story
