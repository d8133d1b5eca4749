#include "sim/run/metrics/stale_copies.hpp"

#include <algorithm>

namespace rejoin::sim {

void StaleCopies::on_fact(const FactSource& source, const Fact& fact) {
  if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
    // No copy counts as missing until an external system has shown its first record.
    if (!shows_stores_ && world_.shows_stores()) {
      shows_stores_ = true;
      return look_at_all();
    }
    const KeyHistory* const history = written->stored ? world_.history_of(written->key) : nullptr;
    if (history != nullptr) look_at(source.node, *history);
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    const Operation& operation = returned->operation;
    if (operation.result != ResultKind::ok || !changes_key(operation.kind)) return;
    if (const KeyHistory* const history = world_.history_of(operation.key))
      look_at_owners(*history);
  } else if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    // A delete may take effect before it is acknowledged, so it excuses a missing copy at once.
    if (invoked->operation.kind != OperationKind::remove) return;
    if (const KeyHistory* const history = world_.history_of(invoked->operation.key))
      look_at_owners(*history);
  } else if (changes_process(fact) && !source.node.is_none()) {
    for (const KeyHistory* history : world_.histories()) look_at(source.node, *history);
  } else if (is_any<fact::MembersApplied, fact::MapApplied>(fact) && view_ != world_.view()) {
    look_at_all();
  }
}

StaleCopies::Counts StaleCopies::of(NodeId node) const {
  const Counts* const counts = counts_.find(node);
  return counts == nullptr ? Counts{} : *counts;
}

std::uint64_t& StaleCopies::count(NodeId node, Copy copy) {
  return copy == Copy::stale ? counts_[node].stale : counts_[node].missing;
}

void StaleCopies::look_at(NodeId node, const KeyHistory& history) {
  const Copy copy = world_.copy_of(node, history);
  if (copy == Copy::current && copies_ == 0) return;
  if (history.number >= by_key_.size()) by_key_.resize(2 * history.number + 1);
  auto& behind = by_key_[history.number];
  const auto known = std::ranges::find(behind, node, &std::pair<NodeId, Copy>::first);
  if (known != behind.end()) {
    --count(node, known->second);
    --copies_;
    behind.erase(known);
  }
  if (copy == Copy::current) return;
  ++count(node, copy);
  ++copies_;
  behind.emplace_back(node, copy);
}

void StaleCopies::look_at_owners(const KeyHistory& history) {
  for (const NodeId owner : world_.map().owners_of(history.partition)) look_at(owner, history);
}

void StaleCopies::look_at_all() {
  view_ = world_.view();
  for (auto& behind : by_key_) behind.clear();
  counts_.clear();
  copies_ = 0;
  for (const KeyHistory* history : world_.histories()) look_at_owners(*history);
}

}  // namespace rejoin::sim
