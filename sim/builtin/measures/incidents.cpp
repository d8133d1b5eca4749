#include "sim/builtin/measures/incidents.hpp"

#include <algorithm>
#include <tuple>

#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

void IncidentRecorder::add(MonotonicTime at, const char* label, NodeId subject, std::string what) {
  failed_over_.clear();
  if (record_.incidents.size() == kRowsMax) {
    ++omitted_;
    return;
  }
  const WriteTally writes = run_.world.durability().tally(run_.world, /*is_over=*/false);
  record_.incidents.push_back({at, at, label, std::move(what), run_.world.snapshots(), writes.lost,
                               writes.unavailable, std::vector{subject}});
}

void IncidentRecorder::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (source.twin) return;
  if (const auto* const promoted = std::get_if<fact::BecamePrimary>(&fact)) {
    on_promotion(at, source.node, promoted->partition);
  } else if (const auto* const removed = std::get_if<fact::MemberRemoved>(&fact)) {
    if (removed_.emplace(removed->node, removed->incarnation).second) leaving_ = removed->node;
  } else if (const auto* const copy = std::get_if<fact::FullCopyBegun>(&fact)) {
    // The first copy is routine. A second one may be the start of a loop.
    if (++copies_[{copy->follower, copy->partition}] > 1 && recopied_.insert(copy->follower).second)
      add(at, "full copy", copy->follower, to_name(copy->follower) + " needs another full copy");
  } else if (const auto* const completed = std::get_if<fact::RepairCompleted>(&fact)) {
    copies_.erase({source.node, completed->partition});
  } else if (const auto* const halt = std::get_if<fact::ProcessHalted>(&fact)) {
    if (halt->code != HaltCode::departed && !source.node.is_none())
      add(at, "halt", source.node, to_name(source.node) + " halts: " + record_.outages.back().halt);
  } else if (!leaving_.is_none()) {
    const NodeId node = std::exchange(leaving_, {});
    add(at, "removal", node, to_name(node) + " is removed from the cluster");
  }
}

// The partitions of a failed node change hands within moments, and share a row.
void IncidentRecorder::on_promotion(MonotonicTime at, NodeId node, PartitionId partition) {
  const NodeId before = std::exchange(primaries_[partition], node);
  if (before.is_none()) return;
  const std::string title = record_.replicate == "primary" ? "primary" : "leader";
  if (omitted_ == 0 && !failed_over_.empty() && at - record_.incidents.back().at < 1s &&
      failed_over_.insert(partition).second) {
    record_.incidents.back().what =
        count_text(failed_over_.size(), "partition") + " get a new " + title;
    record_.incidents.back().subjects.push_back(node);
    return;
  }
  add(at, "failover", node,
      to_name(node) + (node == before ? " resumes" : " replaces " + to_name(before)) + " as " +
          title + (record_.partitions == 1 ? "" : " of " + to_name(partition)));
  failed_over_.insert(partition);
}

void IncidentRecorder::on_end(const RunRecord& record) {
  std::vector<Transition>& rows = record_.incidents;
  // A step that waited for the event already shows it.
  algo::erase_if(rows, [&record](const Transition& row) {
    return row.label != "halt" && algo::count(record.transitions, row.at, &Transition::at) != 0;
  });
  if (record.transitions.empty()) return;
  const auto shown = [](const NodeSnapshot& n) {
    return std::tuple(n.state, n.keys, n.stale_keys, n.missing_keys);
  };
  std::vector<NodeSnapshot> last = run_.world.snapshots();
  const bool has_later_load = !record.history.empty() &&
                              record.history.back().invoked > record.transitions.back().completed;
  const auto lost = static_cast<std::uint64_t>(record.metrics.at("lost_writes").value_or(0));
  const auto unavailable =
      static_cast<std::uint64_t>(record.metrics.at("unavailable_writes").value_or(0));
  if (rows.empty() && !has_later_load && lost == record.transitions.back().lost_writes &&
      unavailable == record.transitions.back().unavailable_writes &&
      std::ranges::equal(last, record.transitions.back().nodes, {}, shown, shown))
    return;
  rows.push_back({record.virtual_end, record.virtual_end, "end",
                  "the run ends" + (omitted_ == 0 ? ""
                                                  : ", after " + std::to_string(omitted_) +
                                                        " more failovers and removals"),
                  std::move(last), lost, unavailable});
}

}  // namespace rejoin::sim
