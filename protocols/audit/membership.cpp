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
             "a health check has a timeout",
             AUDIT_VALUES(checking_.size(), timers.deadline(kCheckTimer)));
  if (standing_ != Standing::member) return;
  bus_.audit(detector_.make == nullptr || !checks() ||
                 timers.fires_by(kCycleTimer, now + options_.interval),
             "health checks run in each interval",
             AUDIT_VALUES(options_.interval, timers.deadline(kCycleTimer)));
  for (const auto& down : down_since_) {
    const Member* const member = cluster_.state().find(down.first);
    bus_.audit(member != nullptr && member->incarnation == down.second.incarnation,
               "a verdict ends with the incarnation that it is about",
               AUDIT_VALUES(down.first, down.second.incarnation));
  }
}

}  // namespace rejoin
