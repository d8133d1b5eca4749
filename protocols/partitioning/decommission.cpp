#include "protocols/partitioning/decommission.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/records/node_list.hpp"
#include "model/system.hpp"
#include "protocols/membership/departure.hpp"
#include "protocols/node/dispatch.hpp"

namespace rejoin {

using partitioning::DrainReport;

REGISTER_MESSAGE(DrainReport, Purpose::membership);

namespace decommission_detail {

constexpr TimerId kTickTimer{1};
// Between two reports, and between two proposals of a removal that Raft has refused.
constexpr Duration kTick = 250ms;

}  // namespace decommission_detail

bool Decommission::on_message(Address from, MessageKind kind, ByteView body) {
  return !is_client(from) && dispatch<&Decommission::on_report>(*this, from, kind, body);
}

void Decommission::on_timer(TimerId timer) {
  if (timer == kCleanupSignal) return parts_.bus.post(local::CleanupOrdered{});
  if (timer == kRepairSignal) return parts_.bus.post(local::RepairOrdered{});
  if (timer == kPromoteSignal) return parts_.bus.post(local::PromotionOrdered{});
  if (timer == decommission_detail::kTickTimer) {
    is_armed_ = false;
    report_copies();
  } else if (parts_.consensus.leads(kClusterGroup)) {
    const Order order = Order::of_signal(timer);
    const auto is_same = [&order](const Pending& each) {
      return each.order.signal() == order.signal();
    };
    if (algo::none_of(orders_, is_same)) orders_.push_back({.order = order});
  }
  advance();
}

void Decommission::on_local(const LocalEvent& event) {
  if (std::holds_alternative<local::ClusterChanged>(event) ||
      std::holds_alternative<local::RegistersChanged>(event)) {
    advance();
  }
}

void Decommission::advance() {
  const std::vector<NodeId> departing = departing_members(state());
  if (!departing.empty() && !std::exchange(is_armed_, true)) {
    env_.arm(decommission_detail::kTickTimer, env_.now() + decommission_detail::kTick);
  }
  if (!parts_.consensus.leads(kClusterGroup)) return orders_.clear();
  decide_orders();
  for (const NodeId node : departing) {
    const Member* const member = state().find(node);
    if (member == nullptr) continue;
    std::optional<Departure> departure = departure_of(state(), node, member->incarnation);
    if (!departure || (departure->drains && !is_drained(node))) continue;
    if (!departure->drains || departure->is_drained || !state().map->names(node)) {
      const auto& is_needed = parts_.roles.is_needed;
      if (!departure->drains || !is_needed || !is_needed(node))
        parts_.membership.propose_removal(node);
    } else if (!is_proposing()) {
      // No other member can take its place, so the map cannot tell its removal from an eviction.
      departure->is_drained = true;
      propose(record_departure(state(), node, *departure));
    }
  }
}

// ---- Orders --------------------------------------------------------------------------------

void Decommission::decide_orders() {
  if (orders_.empty()) return;
  // Invariant 2: a new leader has applied all earlier decisions once it applies an entry of its
  // own.
  if (proposed_in_ != parts_.consensus.term(kClusterGroup)) propose(command::SetRegisters{});
  if (parts_.membership.is_admitting()) return;
  for (auto at = orders_.begin(); at != orders_.end() && !is_proposing();) {
    at = decide(*at) ? orders_.erase(at) : at + 1;
  }
}

bool Decommission::decide(Pending& pending) {
  const NodeId node = pending.order.node;
  const Member* const member = state().find(node);
  if (pending.incarnation.is_none()) {
    pending.incarnation =
        member != nullptr ? member->incarnation : state().highest_incarnation(node);
  }
  const bool drains = pending.order.kind != Order::Kind::remove;
  const std::optional<Departure> known = departure_of(state(), node, pending.incarnation);
  if (known) pending.incarnation = known->incarnation;  // A drain may have been resumed.
  if (known && has_gone(node, pending.incarnation)) {
    parts_.bus.publish(fact::Logged{departed_line(node), logged::MemberDeparted{node}});
    return true;
  }
  // `remove` cuts a drain short.
  if (known && (drains || !known->drains)) return false;
  // The node may be about to join, so this is no refusal: the operator repeats the order.
  if (member == nullptr && (drains || pending.incarnation.is_none())) return true;
  if (const std::string why = obstacle(pending.order); !why.empty()) {
    const DeclaredDiagnosis refusal{
        "order-rejected", refusal_line(node) + why, {{"node", to_name(node)}}};
    // Whoever gives a conditional order expects that it may be refused.
    if (pending.order.kind == Order::Kind::leave_if_spare) {
      parts_.bus.publish(fact::Logged{refusal.says, logged::OrderRejected{node}});
    } else {
      for (const Fact& each : warning_facts(refusal, logged::OrderRejected{node}))
        parts_.bus.publish(each);
    }
    return true;
  }
  propose(record_departure(state(), node, {.incarnation = pending.incarnation, .drains = drains}));
  return false;
}

// The configuration shows an addition before it is applied.
bool Decommission::has_gone(NodeId node, Incarnation incarnation) const {
  const Member* const member = state().find(node);
  const raft::Server* const server = parts_.consensus.configuration(kClusterGroup).find(node);
  return (member == nullptr || member->incarnation > incarnation) &&
         (server == nullptr || server->incarnation > incarnation) &&
         final_departure(state(), node, incarnation);
}

std::string Decommission::obstacle(const Order& order) const {
  std::vector<NodeId> staying = staying_members(state());
  std::erase(staying, order.node);
  if (staying.empty()) return "no member would be left";
  if (order.kind == Order::Kind::remove) return {};
  return parts_.partitioning.why_too_few(staying, order.kind == Order::Kind::leave_if_spare);
}

void Decommission::propose(const ClusterCommand& command) {
  proposed_in_ = parts_.consensus.term(kClusterGroup);
  proposed_ = parts_.consensus.propose(kClusterGroup, encode(command)).index.value_or(LogIndex{});
  parts_.membership.on_departure_proposed(proposed_);
}

bool Decommission::is_proposing() const {
  return parts_.consensus.applied(kClusterGroup) < proposed_;
}

// ---- Draining ------------------------------------------------------------------------------

bool Decommission::is_drained(NodeId node) const {
  if (!parts_.partitioning.has_moved_off(node)) return false;
  if (parts_.partitioning.moves_in_stages()) return true;
  const auto has_copied = [this](NodeId each) { return contains(copied_, each); };
  return copied_epoch_ == state().map->epoch && algo::all_of(staying_members(state()), has_copied);
}

void Decommission::report_copies() {
  const Member* const self = state().find(parts_.self);
  if (self == nullptr || parts_.partitioning.moves_in_stages()) return;
  if (departing_members(state()).empty() || (parts_.is_copying && parts_.is_copying())) return;
  const DrainReport report{
      .node = self->node, .incarnation = self->incarnation, .epoch = state().map->epoch};
  if (parts_.consensus.leads(kClusterGroup)) {
    static_cast<void>(on_report(env_.self(), report));
  } else if (const auto leader = parts_.consensus.leader(kClusterGroup)) {
    env_.send_message(leader->address, report, Purpose::membership, report.epoch.value, ++reports_);
  }
}

bool Decommission::on_report(Address /*from*/, const DrainReport& report) {
  const Member* const member = state().find(report.node);
  if (member == nullptr || member->incarnation != report.incarnation) return true;
  if (report.epoch != state().map->epoch) return true;
  if (std::exchange(copied_epoch_, report.epoch) != report.epoch) copied_.clear();
  if (!contains(copied_, report.node)) copied_.push_back(report.node);
  return true;
}

}  // namespace rejoin
