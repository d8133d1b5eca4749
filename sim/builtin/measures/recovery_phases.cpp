#include "sim/builtin/measures/recovery_phases.hpp"

#include <algorithm>
#include <iterator>
#include <variant>

#include "model/algo.hpp"

namespace rejoin::sim {

FactSet RecoveryPhases::interests() {
  return fact_set<fact::RecordWritten, fact::RepairStarted, fact::RepairCompleted,
                  fact::RepairFailed, fact::FullCopyBegun, fact::HintStored, fact::HintEnded,
                  fact::MemberAdded, fact::MemberUpdated, fact::MemberRemoved, fact::FaultEnded,
                  fact::ProcessStarted>();
}

void RecoveryPhases::add(const Span& span) {
  Span* const last = spans_.empty() ? nullptr : &spans_.back();
  if (last != nullptr && last->work == span.work && span.from <= last->until) {
    *last = {std::min(last->from, span.from), span.until, span.work};
  } else {
    spans_.push_back(span);
  }
}

void RecoveryPhases::advance(Repair& repair, MonotonicTime at) {
  add({std::exchange(repair.since, at), at, repair.work});
}

void RecoveryPhases::resume(Repair& repair, MonotonicTime at) {
  if (!std::exchange(repair.is_stalled, false)) return;
  repair.since = std::max(repair.since, at);
  if (stalls_.empty() || stalls_.back() != at) stalls_.push_back(at);
}

auto RecoveryPhases::repairs_of(NodeId node) -> std::pair<Repairs::iterator, Repairs::iterator> {
  return {repairs_.lower_bound({node, PartitionId(0)}),
          repairs_.lower_bound({NodeId(node.value + 1), PartitionId(0)})};
}

void RecoveryPhases::on_fault_ended() {
  for (auto& [name, repair] : repairs_) repair.is_stalled = true;
  last_hints_.clear();
}

void RecoveryPhases::on_sent(MonotonicTime at, const Message& message) {
  if (message.is_retry) {
    last_hints_.erase({message.from, message.to});
    for (auto [each, end] = repairs_of(message.from); each != end; ++each) {
      Repair& repair = each->second;
      repair.is_stalled |= algo::count(repair.sources, message.to) != 0;
    }
  }
  if (!message.has_records) return;
  last_sent_[message.to] = at;
  for (auto [each, end] = repairs_of(message.to); each != end; ++each) {
    resume(each->second, at);
    // A snapshot stores no record until all of it has arrived.
    if (each->second.work == Work::catch_up) advance(each->second, at);
  }
}

void RecoveryPhases::on_record(MonotonicTime at, NodeId node, PartitionId partition) {
  const auto last = last_sent_.extract(node);
  const MonotonicTime sent = last ? last.mapped() : at;
  auto found = repairs_.find({node, partition});
  if (found == repairs_.end()) {
    found = algo::find_if(repairs_, [&](const Repairs::value_type& each) {
      return each.first.second == partition && algo::count(each.second.sources, node) != 0;
    });
  }
  if (found == repairs_.end()) return add({sent, at, Work::push});
  resume(found->second, sent);
  advance(found->second, at);
  found->second.has_delivered = true;
}

void RecoveryPhases::on_hint_delivered(MonotonicTime at, NodeId holder, NodeId owner) {
  const auto [last, is_first] = last_hints_.try_emplace({holder, owner}, at);
  if (!is_first && at - last->second < timeout_) add({last->second, at, Work::push});
  last->second = at;
}

void RecoveryPhases::on_fact(MonotonicTime at, NodeId node, const Fact& fact) {
  if (const auto* const written = std::get_if<fact::RecordWritten>(&fact)) {
    if (written->cause == fact::WriteCause::repair) on_record(at, node, written->partition);
  } else if (const auto* const started = std::get_if<fact::RepairStarted>(&fact)) {
    repairs_.insert_or_assign(
        {node, started->partition},
        Repair{at, started->claims ? Work::catch_up : Work::pass, started->sources});
    if (started->claims) catch_ups_.push_back(at);
  } else if (const auto* const completed = std::get_if<fact::RepairCompleted>(&fact)) {
    const auto entry = repairs_.extract({node, completed->partition});
    if (!entry || entry.mapped().is_stalled) return;
    if (entry.mapped().has_delivered || completed->claims) advance(entry.mapped(), at);
  } else if (const auto* const failed = std::get_if<fact::RepairFailed>(&fact)) {
    repairs_.erase({node, failed->partition});
  } else if (const auto* const copy = std::get_if<fact::FullCopyBegun>(&fact)) {
    // The primary may have put it off.
    const auto waited = repairs_.find({copy->follower, copy->partition});
    if (waited != repairs_.end()) waited->second.since = at;
  } else if (const auto* const stored = std::get_if<fact::HintStored>(&fact)) {
    last_hints_.erase({node, stored->owner});
  } else if (const auto* const hint = std::get_if<fact::HintEnded>(&fact)) {
    if (hint->is_delivered()) on_hint_delivered(at, node, hint->owner);
  } else if (const auto* const added = std::get_if<fact::MemberAdded>(&fact)) {
    if (added->on_leader) member_changes_.push_back({at, false});
  } else if (const auto* const updated = std::get_if<fact::MemberUpdated>(&fact)) {
    if (updated->on_leader) member_changes_.push_back({at, false});
  } else if (const auto* const removed = std::get_if<fact::MemberRemoved>(&fact)) {
    if (removed->on_leader) member_changes_.push_back({at, true});
  } else if (is_any<fact::ProcessStarted>(fact)) {
    const auto [first, end] = repairs_of(node);
    repairs_.erase(first, end);
    last_sent_.erase(node);
    for (auto& [name, repair] : repairs_)
      repair.is_stalled |= algo::count(repair.sources, node) != 0;
    algo::erase_if(last_hints_, [node](const auto& each) {
      return each.first.first == node || each.first.second == node;
    });
  } else if (is_any<fact::FaultEnded>(fact)) {
    on_fault_ended();
  }
}

MonotonicTime RecoveryPhases::first_reaction(MonotonicTime from, MonotonicTime until,
                                             const std::optional<Span>& first_work) const {
  const MonotonicTime work = first_work ? first_work->from : until;
  std::optional<MonotonicTime> changed;
  for (const MemberChange& each : member_changes_) {
    if (each.at < from || each.at > until) continue;
    // Unrelated repairs go on while the cluster has yet to notice that a member is gone.
    if (each.at <= work || (each.is_removal && !changed)) changed = each.at;
  }
  if (changed) return *changed;
  const auto catch_up = std::ranges::lower_bound(catch_ups_, from);
  if (catch_up != catch_ups_.end() && *catch_up <= work) return *catch_up;
  return first_work && first_work->work == Work::push ? work : from;
}

TimeSplit RecoveryPhases::split(MonotonicTime from, Duration length) const {
  const MonotonicTime until = from + length;
  const auto is_within = [&](MonotonicTime at) { return from <= at && at <= until; };
  std::vector<Span> spans;
  for (const Span& each : spans_) {
    if (each.until > from && each.from <= until)
      spans.push_back({std::max(each.from, from), std::min(each.until, until), each.work});
  }
  algo::stable_sort(spans, {}, &Span::from);
  const MonotonicTime reaction =
      first_reaction(from, until, spans.empty() ? std::nullopt : std::optional(spans.front()));
  TimeSplit out{.detection = reaction - from,
                .has_stalls = algo::any_of(stalls_, is_within),
                .has_member_change = algo::any_of(member_changes_, is_within, &MemberChange::at)};
  MonotonicTime covered = from;
  for (const Span& each : spans) {
    out.has_passes |= each.work == Work::pass;
    out.has_catch_up |= each.work == Work::catch_up;
    out.has_pushes |= each.work == Work::push;
    const MonotonicTime begin = std::max(each.from, covered);
    covered = std::max(each.until, covered);
    out.transfer += covered - begin;
    out.detection -= std::min(covered, reaction) - std::min(begin, reaction);
  }
  out.waiting = length - out.detection - out.transfer;
  return out;
}

}  // namespace rejoin::sim
