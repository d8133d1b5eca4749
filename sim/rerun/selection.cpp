#include "sim/rerun/selection.hpp"

#include "model/listing.hpp"

namespace rejoin::sim {

std::string sync_of(const Schedule& schedule) {
  const auto& all = schedule.node.sync.mechanisms;
  return all.empty() ? "none" : join(all, "+", [](const auto& each) { return each.name; });
}

}  // namespace rejoin::sim
