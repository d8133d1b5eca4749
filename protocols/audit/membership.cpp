// Whatever its standing, a node has a timer that keeps its membership moving.
#include "protocols/membership/membership.hpp"

#include "protocols/audit/timers.hpp"
#include "protocols/membership/internal.hpp"

namespace rejoin {

void Membership::audit_state(const ArmedTimers& timers) const {
  using namespace membership;
  if (protocol_ != nullptr) protocol_->audit_state(timers);
  const MonotonicTime now = env_.now();
  bus_.audit(checking_.empty() || timers.fires_by(kCheckTimer, now + options_.timeout),
             "a health check has a timeout");
  if (standing_ != Standing::member) return;
  bus_.audit(detector_.make == nullptr || !checks() ||
                 timers.fires_by(kCycleTimer, now + options_.interval),
             "health checks run in each interval");
  for (const auto& [node, verdict] : down_since_) {
    const Member* const member = cluster_.state().find(node);
    bus_.audit(member != nullptr && member->incarnation == verdict.incarnation,
               "a verdict ends with the incarnation that it is about");
  }
}

}  // namespace rejoin
