// Verdicts of the failure detector, and the removals that follow from them.

#include <algorithm>

#include "protocols/membership/internal.hpp"
#include "protocols/membership/membership.hpp"

namespace rejoin {

namespace {

// Between two proposals of a removal, and between two rechecks.
constexpr Duration kRemovalRetry = 1s;
// A member is rechecked for this long before its removal is due.
constexpr Duration kRecheckWindow = 10s;

}  // namespace

// It needs no leader: the applied state may come from this node's own disk.
void Membership::start_protocol() {
  if (detector_.run == nullptr || protocol_ != nullptr) return;
  if (!identity_ || wants_life_ || standing_ == Standing::evicted) return;
  const Incarnation incarnation = identity_->incarnation;
  const Member* const self = cluster_.state().find(self_);
  if (self == nullptr || self->incarnation != incarnation) return;
  bus_.publish(fact::HealthChanged{.target = self_, .incarnation = incarnation});
  protocol_ =
      detector_.run({.env = env_,
                     .cluster = cluster_.state(),
                     .options = options_,
                     .self = self_,
                     .incarnation = incarnation,
                     .report = [this](NodeId node, fact::Health health,
                                      std::uint64_t version) { on_health(node, health, version); },
                     .audit = [this](bool holds, const char* claim) { bus_.audit(holds, claim); },
                     .is_audited = bus_.is_audited(),
                     .bus = &bus_},
                    with_defaults(options_.detector_params, detector_.params));
  protocol_->start();
}

void Membership::stop_protocol() {
  if (protocol_ == nullptr) return;
  protocol_.reset();
  if (absences_ != nullptr) absences_->forget();
  forget_down();
}

void Membership::on_health(NodeId node, fact::Health health, std::uint64_t version) {
  const Member* const member = cluster_.state().find(node);
  if (member == nullptr || node == self_) return;
  bus_.publish(fact::HealthChanged{
      .target = node, .incarnation = member->incarnation, .health = health, .version = version});
  set_down(node, health == fact::Health::down);
  if (absences_ != nullptr) {
    health == fact::Health::alive ? absences_->end(node, env_.now())
                                  : absences_->begin(node, env_.now());
  }
  // By a timer, because the protocol is on the stack and may be asked to recheck.
  if (leading_ && health == fact::Health::down) env_.arm(membership::kRemoveTimer, env_.now());
}

void Membership::set_down(NodeId node, bool is_down) {
  const Verdict verdict{env_.now(), cluster_.state().highest_incarnation(node)};
  const bool is_news =
      is_down ? down_since_.emplace(node, verdict).second : down_since_.erase(node) != 0;
  if (is_news) bus_.post(local::MemberDown{.node = node, .is_down = is_down});
}

void Membership::forget_down() {
  while (!down_since_.empty()) set_down(down_since_.begin()->first, false);
}

// Proposals may be refused or lost, so this repeats while any member is down.
void Membership::remove_suspects() {
  if (options_.remove_after == kNoLimit) return;
  const MonotonicTime now = env_.now();
  MonotonicTime next = kForever;
  for (const auto& [node, verdict] : down_since_) {
    // One event can apply a removal and a new admission, before this component hears of either.
    const auto [since, incarnation] = verdict;
    if (cluster_.state().is_over(node, incarnation)) continue;
    // Out of the configuration: its removal is in the log already.
    if (consensus_.configuration(kClusterGroup).find(node) == nullptr) continue;
    // A verdict from before the election may be the result of this node's own isolation.
    const bool is_old = protocol_ != nullptr && since < elected_;
    const Duration wait = std::max(options_.remove_after, is_old ? kRecheckWindow : 0s);
    const Duration left = wait - (now - std::max(since, elected_));
    if (left <= Duration::zero()) {
      if (bus_.is_audited()) bus_.publish(fact::EvictionProposed{node});
      propose_removal(node);
      // Without a protocol, the next health check tries again.
      if (protocol_ != nullptr) next = std::min(next, now + kRemovalRetry);
    } else if (left > kRecheckWindow) {
      next = std::min(next, now + std::min<Duration>(left - kRecheckWindow, 24h));
    } else {
      if (protocol_ != nullptr) protocol_->recheck(node);
      next = std::min(next, now + std::min(left, kRemovalRetry));
    }
  }
  if (next != kForever) env_.arm(membership::kRemoveTimer, next);
}

}  // namespace rejoin
