#include "sim/invariants/world/fault_ledger.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"

namespace rejoin::sim {

const FaultLedger::Node& FaultLedger::of(NodeId node) const {
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? untouched_ : found->second;
}

NodeId FaultLedger::absorb(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (const auto* fault = std::get_if<fact::FaultInjected>(&fact)) absorb_fault(*fault);
  if (source.node.is_none()) return {};
  Node& node = nodes_[source.node];
  if (source.twin) {
    if (is_any<fact::ProcessStarted>(fact)) ++node.twins;
    if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact) && node.twins != 0) --node.twins;
    node.twin_ended = at;
  } else if (const auto* harmed = std::get_if<fact::DiskHarmed>(&fact)) {
    absorb_harm(at, node, *harmed);
  } else if (is_any<fact::DiskWiped, fact::DiskRestored>(fact)) {
    node.lost_data = at;
    if (std::exchange(node.is_gone, false)) node.drains = node.is_removed = false;
  } else if (is_any<fact::ProcessStarted>(fact)) {
    node.has_failed_io = false;
    for (auto& [file, harm] : node.harm) {
      if (!harm.is_permanent) harm.until = std::min(harm.until, at);
    }
  } else if (const auto* halted = std::get_if<fact::ProcessHalted>(&fact)) {
    return absorb_halt(source.node, halted->code);
  } else if (const auto* departed = logged_as<logged::MemberDeparted>(fact)) {
    if (nodes_.contains(departed->node)) return absorb_halt(departed->node, HaltCode::departed);
  } else if (const auto* rejected = logged_as<logged::OrderRejected>(fact)) {
    if (const auto found = nodes_.find(rejected->node); found != nodes_.end())
      found->second.drains = found->second.is_removed = false;
  }
  return {};
}

void FaultLedger::absorb_fault(const fact::FaultInjected& fault) {
  if (fault.nodes.empty()) return;
  has_faults_ = true;
  is_reconfigured_ |= fault.traits.reconfigures;
  has_forced_cluster_ |= fault.traits.founds_cluster;
  if (!fault.traits.removes_member) return;
  for (const NodeId node : fault.nodes) {
    nodes_[node].is_ordered_out = true;
    // `remove` cuts a drain short, in whichever order they are given.
    nodes_[node].is_removed |= !fault.traits.drains;
    nodes_[node].drains = !nodes_[node].is_removed;
  }
}

void FaultLedger::absorb_harm(MonotonicTime at, Node& node, const fact::DiskHarmed& harmed) {
  using Kind = fact::DiskHarmed::Kind;
  switch (harmed.kind) {
    case Kind::damaged:
      node.lost_data = at;
      [[fallthrough]];
    case Kind::torn:
    case Kind::removed:
      node.harm[harmed.file] = {.is_permanent = true};
      return;
    case Kind::misread:
      node.harm[harmed.file].until = kForever;
      return;
    case Kind::replaced:
      node.harm[harmed.file].is_permanent = false;
      return;
    case Kind::failed:
      node.has_failed_io = true;
      return;
    case Kind::unsynced_lost:
      return;
  }
}

NodeId FaultLedger::absorb_halt(NodeId id, HaltCode code) {
  Node& node = nodes_[id];
  const auto is_permanent = [](const auto& each) { return each.second.is_permanent; };
  const bool is_gone = code == HaltCode::corrupt
                           ? algo::any_of(node.harm, is_permanent)
                           : code == HaltCode::departed && node.is_ordered_out;
  return is_gone && !std::exchange(node.is_gone, true) ? id : NodeId();
}

bool FaultLedger::was_harmed(NodeId node, std::string_view file, MonotonicTime since) const {
  const std::string_view component = file.substr(0, file.find('.'));
  return algo::any_of(of(node).harm, [&](const auto& each) {
    return each.second.until > since && each.first.starts_with(component);
  });
}

bool FaultLedger::explains(NodeId id, HaltCode code, MonotonicTime now) const {
  const Node& node = of(id);
  switch (code) {
    case HaltCode::unspecified:
      return node.has_failed_io || was_harmed(id, {}, now);
    case HaltCode::disk_failed:
      return node.has_failed_io;
    case HaltCode::corrupt:
      return was_harmed(id, {}, now);
    case HaltCode::departed:
      return node.is_ordered_out || has_forced_cluster_;
    case HaltCode::superseded:
      return node.twin_ended || node.lost_data || has_forced_cluster_;
    case HaltCode::misconfigured:
      return is_reconfigured_ || has_forced_cluster_;
  }
  return false;
}

}  // namespace rejoin::sim
