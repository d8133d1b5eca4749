#include "sim/invariants/health_views.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/node_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

const fact::MemberInfo* member_named(NodeId node, const World& world) {
  const auto at = place_of(world.members(), &fact::MemberInfo::node, node);
  return at != world.members().end() && at->node == node ? &*at : nullptr;
}

std::optional<HealthViews::Change> HealthViews::absorb(MonotonicTime at, NodeId observer,
                                                       const Fact& fact, const World& world) {
  Change change;
  is_used_ = is_used_ || is_any<fact::HealthChanged, fact::HealthChecked>(fact);
  if (const auto* changed = std::get_if<fact::HealthChanged>(&fact)) {
    if (changed->target == observer) {
      is_distributed_ = true;
      views_[observer].clear();
      return std::nullopt;
    }
    change.target = changed->target;
    change.after = {changed->incarnation, changed->health, changed->version, at};
  } else if (const auto* checked = std::get_if<fact::HealthChecked>(&fact)) {
    const fact::MemberInfo* const member = member_named(checked->target, world);
    if (member == nullptr) return std::nullopt;
    const fact::Health doubt = checked->healthy ? fact::Health::alive : fact::Health::suspect;
    change.target = checked->target;
    change.after = {member->incarnation, checked->is_down ? fact::Health::down : doubt, 0, at};
  } else {
    if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) views_.erase(observer);
    return std::nullopt;
  }
  change.before = entry_of(
      observer, {.node = change.target, .incarnation = change.after.incarnation, .address = {}});
  if (change.before.health == change.after.health) return std::nullopt;
  View& view = views_[observer];
  view[change.target] = change.after;
  if (change.after.health == fact::Health::alive) view.erase(change.target);
  return change;
}

std::vector<NodeId> HealthViews::observers(const World& world) const {
  std::vector<NodeId> out;
  if (!is_distributed_ && !world.leader().is_none()) out.push_back(world.leader());
  for (const auto& [node, view] : views_) {
    if (is_distributed_ && world.node(node).member) out.push_back(node);
  }
  return out;
}

const HealthViews::View& HealthViews::view_of(NodeId observer) const {
  const auto at = views_.find(observer);
  return at == views_.end() ? empty_ : at->second;
}

HealthViews::Entry HealthViews::entry_of(NodeId observer, const fact::MemberInfo& member) const {
  const View& view = view_of(observer);
  const auto at = view.find(member.node);
  const bool is_known = at != view.end() && at->second.incarnation == member.incarnation;
  return is_known ? at->second : Entry{.incarnation = member.incarnation};
}

ViewsSettle::ViewsSettle(const Params& params, Duration warm_up)
    : Invariant(HealthViews::kFacts |
                fact_set<fact::ProcessStarted, fact::MemberRemoved, fact::BecameLeader>()),
      within_(std::min<Duration>(params.get<Duration>("within"), 24h * 365)),
      warm_up_(warm_up) {}

std::vector<ParamSpec> ViewsSettle::params() {
  return {
      param_spec("within", ParamType::duration, "10m",
                 "time allowed after the last step; the recovery phase lasts this long if needed")};
}

// A detector watches the members that its node knows of, and starts when the node finds itself
// among them. Without a majority, no leader can tell a node the changes that it has missed.
std::vector<NodeId> ViewsSettle::checked_observers(const World& world) const {
  std::vector<NodeId> out = views_.observers(world);
  if (!world.voters().has_majority([&world](NodeId id) { return world.node(id).up; }))
    algo::erase_if(out, [&](NodeId id) { return world.node(id).applied < world.members_index(); });
  return out;
}

// The views have been as they are since the last of these facts.
void ViewsSettle::before(const FactEvent& event, const World& world) {
  if (!aftermath().is_recovering || !aftermath().is_healed) return;
  if (checked_observers(world).empty()) return;
  const std::optional<Disagreement> wrong = disagreement(world);
  if (!wrong) agreed_ = event.at;
  if (wrong && event.at > deadline()) report_once(*wrong, event.at, event.event);
}

void ViewsSettle::after(const FactEvent& event, const World& world) {
  if (event.source.node.is_none()) return;
  if (is_any<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted>(event.fact)) {
    disturbed_ = event.at;
  }
  views_.absorb(event.at, event.source.node, event.fact, world);
}

MonotonicTime ViewsSettle::deadline() const {
  return std::max({disturbed_, agreed_, aftermath().recovery_began}) + within_;
}

std::optional<ViewsSettle::Disagreement> ViewsSettle::disagreement(const World& world) const {
  const std::vector<NodeId> observers = checked_observers(world);
  return observers.empty() ? std::nullopt : find(observers, world);
}

MonotonicTime ViewsSettle::waits_until(const World& world) const {
  if (!violations().empty()) return {};
  return checked_observers(world).empty() || disagreement(world) ? deadline()
                                                                 : disturbed_ + warm_up_;
}

void ViewsSettle::at_end(const World& world, MonotonicTime at, std::uint64_t event) {
  if (checked_observers(world).empty() || !aftermath().is_healed) return;
  count_judgement(cases(world));
  if (const auto wrong = disagreement(world)) report_once(*wrong, at, event);
}

void ViewsSettle::report_once(const Disagreement& wrong, MonotonicTime at, std::uint64_t event) {
  if (!violations().empty()) return;
  const HealthViews::Entry entry = views_.entry_of(wrong.observer, wrong.member);
  Evidence evidence;
  evidence
      .add_event(deadline() - within_, "the cluster",
                 "has its last step, start, crash or agreement")
      .add_event(
          entry.since, wrong.observer,
          "considers " + to_name(wrong.member.node) + " " + std::string(to_name(entry.health)));
  report(at, event,
         {.node = wrong.observer,
          .says = to_text(within_) + " after the last fault, " + to_name(wrong.observer) + " " +
                  wrong.says,
          .evidence = evidence.lines(),
          .code = wrong.code,
          .fields = Details().add("member", wrong.member.node).take()});
}

}  // namespace rejoin::sim
