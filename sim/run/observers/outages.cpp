#include "sim/run/observers/outages.hpp"

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim {

namespace {

std::string loss_text(const fact::DiskHarmed& harm) {
  std::string lost = harm.bytes == 0 ? "" : count_text(harm.bytes, "byte");
  if (harm.is_entry_lost) append_item(lost, "its directory entry");
  return lost.empty() ? harm.file : harm.file + " (" + lost + ')';
}

}  // namespace

// An operation on a disk that no fault has ever made fail can only have failed for lack of room.
bool OutageRecorder::is_full(NodeId node) const {
  const auto has_it = [node](const auto& step) { return algo::count(step.second, node) != 0; };
  return algo::any_of(full_, has_it) || (has_capacity_ && algo::none_of(failing_, has_it));
}

void OutageRecorder::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  const NodeId node = source.node;
  if (const auto* const fault = std::get_if<fact::FaultInjected>(&fact)) {
    if (fault->traits.fills_disk) full_[fault->label] = fault->nodes;
    if (fault->traits.fails_io) failing_[fault->label] = fault->nodes;
    const auto stops = [](const Claim& each) {
      return each.hold == Hold::kills || each.hold == Hold::cycles || each.hold == Hold::renews;
    };
    if (algo::none_of(Faults::find(fault->fault)->claims, stops) && !fault->traits.stops_later &&
        !fault->traits.removes_member)
      return;
    for (const NodeId each : fault->nodes) steps_[each] = fault->label;
  } else if (const auto* const ended = std::get_if<fact::FaultEnded>(&fact)) {
    full_.erase(ended->label);
    const auto begun = algo::find(record_.faults, ended->label, &FaultRecord::label);
    if (begun != record_.faults.end()) begun->until = at;
  } else if (node.is_none() || source.twin) {
    return;
  } else if (const auto* const harm = std::get_if<fact::DiskHarmed>(&fact)) {
    if (harm->kind == fact::DiskHarmed::Kind::unsynced_lost)
      harmed_[node].push_back(loss_text(*harm));
  } else if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) {
    const auto* const halt = std::get_if<fact::ProcessHalted>(&fact);
    latest_[node] = record_.outages.size();
    record_.outages.push_back(
        {.node = node,
         .from = at,
         .step = halt == nullptr || halt->code == HaltCode::departed ? steps_[node] : "",
         .halt = halt == nullptr ? "" : halt->reason,
         .lost_files = std::exchange(harmed_[node], {})});
    if (halt != nullptr && halt->code == HaltCode::disk_failed && is_full(node))
      record_.outages.back().halt = Outage::kDiskWasFull;
  } else if (latest_.contains(node)) {
    Outage& outage = record_.outages[latest_.at(node)];
    outage.until = std::min(outage.until, at);
    outage.ended_by = steps_[node];
    outage.has_new_disk |= !is_any<fact::ProcessStarted>(fact);
  }
}

}  // namespace rejoin::sim
