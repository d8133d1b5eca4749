#include "sim/run/observers/event_recorder.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "sim/run/observers/event_rows.hpp"
#include "sim/system/running_system.hpp"
#include "sim/system/value_source.hpp"

namespace rejoin::sim {

EventRecorder::EventRecorder(const RunView& run, RunEvents& events, bool messages)
    : events_(events),
      messages_(messages),
      world_(run.world),
      times_(run.world, ReplicaTimes::kSpansMax, dynamic_cast<const ValueSource*>(run.running)),
      cluster_(run, events),
      rows_(std::make_unique<EventRows>(run, events)) {}

EventRecorder::~EventRecorder() = default;

void EventRecorder::on_send(MonotonicTime at, std::uint64_t event, Address from, Address to,
                            ByteView frame, const Tag& tag) {
  if (from == to) return;  // no network carries it
  const std::uint32_t sender = rows_->host_of(from);
  cluster_.on_message(sender, rows_->host_of(to));
  rows_->on_send(at, event, from, to, frame, tag);
}

void EventRecorder::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::deliver) rows_->on_delivery(event);
}

void EventRecorder::on_drop(MonotonicTime /*at*/, std::uint64_t /*event*/, Address from, Address to,
                            const Tag& tag, DropReason reason) {
  rows_->on_drop(from, to, tag, reason);
}

void EventRecorder::on_mishap(MonotonicTime at, std::uint64_t /*event*/, Address from, Address to,
                              const Tag& tag, Mishap mishap) {
  rows_->on_mishap(at, from, to, tag, mishap);
}

void EventRecorder::on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
                            const Fact& fact) {
  rows_->on_fact(at, event, source, fact);
}

// ---- What was never sent -------------------------------------------------------------------

void EventRecorder::on_stale(const Operation& read, const Operation& missed,
                             const std::string& why) {
  rows_->mark(*read.returned, /*opens_window=*/events_.stale_reads.empty());
  events_.stale_reads.try_emplace(read.id, RunEvents::StaleRead{missed.id, why});
  if (read.direct) add_ghost(read.served_by, missed);
}

void EventRecorder::add_ghost(NodeId lacks, const Operation& write) {
  if (!rows_->is_complete_since(write.invoked)) return;
  // What the messages of another system carry, only that system knows.
  if (lacks.is_none() || lacks == write.served_by || !world_.system().reports_internals) return;
  const std::uint32_t to = lacks.value - 1;
  if (!haunted_.emplace(to, write.id).second) return;
  if (rows_->may_have_carried(to, write.key, write.invoked)) return;
  if (events_.ghosts.size() >= kGhostsMax) {
    ++events_.hidden.ghosts;
    return;
  }
  const std::uint32_t from = write.served_by.is_none()
                                 ? rows_->host_of(client_address(write.id.client))
                                 : write.served_by.value - 1;
  events_.ghosts.push_back({.at = write.returned.value_or(write.invoked),
                            .from = from,
                            .to = to,
                            .key = rows_->index_of_key(write.key),
                            .says = why_never(lacks, write)});
}

std::string EventRecorder::why_never(NodeId lacks, const Operation& write) const {
  const std::string out = "no message with " + write.key + " was sent to " + to_name(lacks) +
                          " after " + to_name(write.id) + " began; at its acknowledgement " +
                          to_name(lacks) + " was ";
  const auto& spans = times_.spans()[lacks.value - 1];
  const MonotonicTime acknowledged = write.returned.value_or(write.invoked);
  const auto during =
      std::find_if(spans.rbegin(), spans.rend(),
                   [&](const RunEvents::NodeSpan& span) { return span.from <= acknowledged; });
  const NodeState state = during == spans.rend() ? NodeState::unstarted : during->what.state;
  if (state == NodeState::unstarted) return out + "not started";
  if (state == NodeState::dead || state == NodeState::offline) return out + "down";
  return out + (state == NodeState::evicted ? "not a member" : "up");
}

void EventRecorder::on_end(const RunRecord& record) {
  for (const auto& [key, history] : world_.keys()) {
    for (const auto& [id, node] : world_.nodes()) {
      if (world_.copy_of(id, key) == Copy::current) continue;
      for (const Operation* write : world_.newest_acknowledged(history)) add_ghost(id, *write);
    }
  }
  algo::stable_sort(events_.ghosts, {}, &RunEvents::Ghost::at);
  times_.finish(record.virtual_end);
  cluster_.finish(record.virtual_end);
  events_.spans = times_.spans();
  events_.hidden.spans += times_.joined();
  events_.stores = std::move(times_.stores());
  events_.power_losses = times_.power_losses();
  rows_->finish();
}

}  // namespace rejoin::sim
