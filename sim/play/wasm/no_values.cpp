// A page runs no external systems, so it has no values to follow.
#include "sim/explore/values/value_tracer.hpp"

namespace rejoin::sim {

RunRecord traced_run(const Schedule& schedule, const RunOptions& options) {
  return run(schedule, options);
}

}  // namespace rejoin::sim
