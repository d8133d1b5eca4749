#include "sim/invariants/world/durability.hpp"

#include <algorithm>
#include <variant>

#include "model/algo.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

namespace {

bool may_return(const World& world, const ShadowNode& node) {
  // The cluster that has replaced its own would turn it away.
  if (!node.up && world.clusters().is_foreign(node.node)) return false;
  return !world.ledger().is_gone(node.node) || (node.up && node.member);
}

// The common case, which needs no comparison of versions.
bool is_on_running_node(const World& world, const KeyHistory& history, RequestId write) {
  return algo::any_of(history.stored->holders, [&](const ShadowKey::Holder& each) {
    return each.record && each.record->origin == write && each.node->up &&
           (each.node->member || may_return(world, *each.node));
  });
}

// A delete needs a record only while there is a value to hide. External systems do not say which
// delete they applied.
bool has_value_to_hide(const World& world, const KeyHistory& history) {
  return world.system().names_writes &&
         algo::any_of(history.stored->holders, [&](const ShadowKey::Holder& each) {
           return each.record && !each.record->deleted && each.node->up &&
                  world.map().owns(each.node->node, history.partition);
         });
}

// Whether two deletes remove the same values, because no value was written between them.
bool are_equal_deletes(const World& world, const Operation& first, const Operation& second) {
  if (first.kind != OperationKind::remove || second.kind != OperationKind::remove) return false;
  return algo::all_of(world.history_of(first.key)->writes, [&](const Operation& each) {
    return each.kind == OperationKind::remove || world.older(each.id, first.id) ||
           world.older(second.id, each.id);
  });
}

const KeyHistory* history_of_write(const World& world, RequestId id) {
  const Operation* const write = world.find_write(id);
  return write == nullptr ? nullptr : world.history_of(write->key);
}

}  // namespace

// ---- Missing writes --------------------------------------------------------------------------

bool Durability::precedes(const World& world, RequestId version, RequestId write) const {
  if (world.older(version, write)) return true;
  const auto ended = given_up_.find(version);
  const Operation& later = *world.find_write(write);
  return ended != given_up_.end() && !world.older(write, version) &&
         ended->second < world.invocation(later);
}

bool Durability::covers(const World& world, RequestId version, const Missing& missing) const {
  if (version == missing.write) return true;
  const Operation* const other = world.find_write(version);
  if (other != nullptr && other->kind == OperationKind::increment &&
      version.client == missing.write.client && version.n > missing.write.n)
    return true;
  return other != nullptr && world.invocation(*other) < missing.since &&
         (!precedes(world, version, missing.write) ||
          are_equal_deletes(world, *other, *world.find_write(missing.write)));
}

// A delete may leave no record, so one that is newer or concurrent explains an absence, provided
// that some store has applied it. It does not explain an older value.
bool Durability::may_be_deleted(const World& world, const KeyHistory& history, RequestId write,
                                RequestId except) const {
  const auto may_follow = [&](std::size_t position) {
    const RequestId remove = history.writes[position].id;
    return remove != except && !world.older(remove, write) &&
           (!world.system().names_writes || applied_deletes_.find(remove) != nullptr);
  };
  const auto has_no_value = [&](NodeId owner) {
    const ShadowRecord* const record = world.remembered(owner, history.stored->key);
    return record == nullptr || record->deleted;
  };
  return std::any_of(history.deletes.rbegin(), history.deletes.rend(), may_follow) &&
         algo::any_of(world.map().owners_of(history.partition), has_no_value);
}

bool Durability::has(const World& world, const ShadowNode& node, const KeyHistory& history,
                     const Operation& write) const {
  const ShadowRecord* const record = history.stored->remembered_by(node);
  if (write.kind == OperationKind::remove && (record == nullptr || record->deleted)) return true;
  const auto stands_in = [&](RequestId origin) {
    return origin == write.id ||
           (world.find_write(origin) != nullptr && !precedes(world, origin, write.id));
  };
  return (record != nullptr && record->any_origin(stands_in)) ||
         world.logs().awaits_apply(node.node, write.id);
}

Durability::Copies Durability::locate(const World& world, const KeyHistory& history,
                                      const Missing& missing) const {
  Copies out;
  const auto found = [&](const ShadowNode& node, bool is_in_reach) {
    if (!may_return(world, node)) return;
    out.is_in_reach |= is_in_reach;
    if (algo::count(out.holders, node.node) == 0) out.holders.push_back(node.node);
  };
  const auto stands_in = [&](RequestId version) { return covers(world, version, missing); };
  // Until a node has read its disk, nobody knows which unsynced writes it has kept.
  const auto may_be_kept = [&](const ShadowNode::Change& torn) {
    return torn.place.of == history.stored && torn.after && torn.after->any_origin(stands_in);
  };
  for (const auto& [node, partition, record] : history.stored->holders) {
    // The copy of a deposed primary will be rolled back.
    if (!missing.skipped_by.is_none() && node->node != world.primary_of(partition)) continue;
    if (record && record->any_origin(stands_in)) {
      found(*node, node->up && (!missing.is_stranded || world.map().owns(node->node, partition)));
    } else if (world.logs().awaits_apply(node->node, missing.write) ||
               (out.holders.empty() && algo::any_of(node->torn, may_be_kept))) {
      found(*node, false);
    }
  }
  for (const NodeId owner : world.map().owners_of(history.partition)) {
    if (world.logs().awaits_apply(owner, missing.write)) found(world.node(owner), false);
  }
  for (auto hint = hints_.lower_bound({.write = missing.write});
       hint != hints_.end() && hint->first.write == missing.write; ++hint) {
    found(world.node(hint->first.holder), world.node(hint->first.holder).up);
  }
  // The followers of a primary that has no value will drop theirs.
  const Operation& write = *world.find_write(missing.write);
  out.is_in_reach |= write.kind == OperationKind::remove && !missing.is_undone &&
                     world.has_primaries() && world.is_led(history.partition) &&
                     has(world, world.node(world.primary_of(history.partition)), history, write);
  return out;
}

Durability::Missing& Durability::add(const KeyHistory& history, const Missing& missing) {
  std::vector<Missing>& all = missing_[history.number];
  const auto known = algo::find(all, missing.write, &Missing::write);
  return known != all.end() ? *known : all.emplace_back(missing);
}

void Durability::review(const World& world, FactTime now, const KeyHistory* history) {
  if (history == nullptr) return;
  for (const std::size_t position : history->newest) {
    const Operation& write = history->writes[position];
    if (is_on_running_node(world, *history, write.id)) continue;
    if (write.kind == OperationKind::remove ? !has_value_to_hide(world, *history)
                                            : may_be_deleted(world, *history, write.id))
      continue;
    add(*history, {.write = write.id,
                   .since = world.order(),
                   .is_confirmed = world.system().reports_internals});
  }
  const auto found = missing_.find(history->number);
  if (found == missing_.end()) return;
  std::vector<Missing>& all = found->second;
  for (auto each = all.begin(); each != all.end();) {
    const Copies copies = locate(world, *history, *each);
    if (copies.holders.empty() && !each->gone && !backed_up_.contains(each->write)) {
      each->gone = now;
      const std::vector<NodeId>& owners = world.map().owners_of(history->partition);
      const auto has_it = [&](NodeId owner) {
        return has(world, world.node(owner), *history, *world.find_write(each->write));
      };
      const auto keeps_value = [&](NodeId owner) {
        return may_return(world, world.node(owner)) && !has_it(owner);
      };
      // A node that has lost its tombstone does not hold the delete by being empty.
      each->is_undone = each->was_on_disk && !world.has_primaries()
                            ? algo::any_of(owners, keeps_value)
                            : algo::none_of(owners, has_it);
    }
    // One step may take the tombstone from some nodes and the value from the others, in any order.
    if (each->is_undone && !world.has_primaries() && each->gone && each->gone->at == now.at &&
        world.find_write(each->write)->kind == OperationKind::remove) {
      each->is_undone = algo::any_of(history->stored->holders, [](const auto& holder) {
        return holder.record && !holder.record->deleted;
      });
    }
    each->was_on_disk |= !copies.holders.empty();
    each->is_confirmed |= copies.holders.empty() && each->was_on_disk;
    each = copies.is_in_reach && !each->is_final ? all.erase(each) : each + 1;
  }
  if (all.empty()) missing_.erase(found);
}

void Durability::review_missing(const World& world, FactTime now) {
  for (auto next = missing_.begin(); next != missing_.end();) {
    review(world, now, world.histories()[(next++)->first]);
  }
}

// The node has lost its hints after the position `hints_kept`.
void Durability::review_node(const World& world, FactTime now, const ShadowNode& node,
                             std::uint64_t hints_kept) {
  for (auto next = hints_.begin(); next != hints_.end();) {
    const auto [hint, position] = *next++;
    if (hint.holder != node.node) continue;
    if (position > hints_kept) hints_.erase(hint);
    review(world, now, history_of_write(world, hint.write));
  }
  if (!world.system().reports_internals) {
    for (const KeyHistory* const history : world.histories()) review(world, now, history);
    return;
  }
  review_missing(world, now);  // Its log may have had some of them.
  node.records.for_each([&](std::uint64_t, const std::vector<ShadowNode::Place>& places) {
    for (const ShadowNode::Place place : places) {
      const KeyHistory* const history = place.of->history;
      if (history == nullptr) continue;
      // With `since` 0, no other write stands in for an update or hides it.
      for (const Operation* const update : unmerged_updates(world, *history))
        add(*history, {.write = update->id, .since = 0});
      review(world, now, history);
    }
  });
}

// ---- Facts -----------------------------------------------------------------------------------

void Durability::before_stored(const World& world, FactTime now, const ShadowNode& node,
                               const ShadowKey& key, const fact::RecordWritten& written) {
  if (missing_.empty() && !world.has_primaries()) return;
  if (key.history == nullptr || key.history->newest.empty()) return;
  if (written.cause != fact::WriteCause::foreground) return;
  const ShadowRecord* const held = key.remembered_by(node);
  // If former owners still take writes, the history of the key goes on there, and skips nothing.
  if (const auto found = missing_.find(key.history->number);
      held != nullptr && found != missing_.end()) {
    algo::erase_if(found->second, [&](const Missing& each) {
      return each.is_stranded && !world.older(written.origin, each.write) &&
             written.origin != each.write &&
             held->any_origin([&](RequestId origin) { return covers(world, origin, each); });
    });
  }
  const std::vector<std::size_t>& newest = key.history->newest;
  if (held != nullptr && newest.size() == 1 &&
      held->origin == key.history->writes[newest.front()].id)
    return;
  const Operation* const later = world.find_write(written.origin);
  if (later == nullptr || world.primary_of(key.key) != node.node) return;
  for (const Operation* const write : world.newest_acknowledged_before(*later)) {
    if (held != nullptr && !precedes(world, held->origin, write->id)) continue;
    const bool is_absent = held == nullptr || held->deleted;
    if (is_absent && write->kind == OperationKind::remove) continue;
    // A full copy has no record of a delete whose tombstone is gone.
    if (is_absent && may_be_deleted(world, *key.history, write->id, later->id)) continue;
    skip(world, now, *key.history, *write);
  }
}

Durability::Missing& Durability::skip(const World& world, FactTime now, const KeyHistory& history,
                                      const Operation& write) {
  Missing& missing = add(history, {.write = write.id});
  missing.since = world.invocation(write) + 1;
  if (!missing.gone) {
    missing.gone = now;
    missing.skipped_by = world.primary_of(history.partition);
  }
  return missing;
}

void Durability::find_skipped(const World& world, FactTime now, const KeyHistory& history) {
  const ShadowNode& primary = world.node(world.primary_of(history.partition));
  const ShadowRecord* const held = history.stored->remembered_by(primary);
  for (const std::size_t position : history.newest) {
    const Operation& write = history.writes[position];
    if (has(world, primary, history, write)) continue;
    if ((held == nullptr || held->deleted) && may_be_deleted(world, history, write.id)) continue;
    skip(world, now, history, write).is_final = true;
  }
}

// A primary that has led since before the write began has committed it, and all of its log before.
void Durability::on_committed(const World& world, FactTime now, const KeyHistory& history,
                              const Operation& write) {
  const PartitionId partition = history.partition;
  // An answer does not say which of two twins gave it.
  if (const auto twin = twin_writes_.find(write.id);
      twin != twin_writes_.end() && twin->second.node == write.served_by &&
      (led_by_twin_.contains(partition) ||
       !has(world, world.node(write.served_by), history, write)))
    return on_committed_by_twin(world, now, history, write, twin->second);
  if (write.served_by != world.primary_of(partition)) unverified_.insert(partition);
  if (write.served_by != world.primary_of(partition) || !world.is_led(partition) ||
      world.led_since(partition) > world.invocation(write))
    return;
  find_skipped(world, now, history);
  if (unverified_.erase(partition) == 0) return;
  for (const auto& [id, node] : world.nodes()) {
    const auto* const places = node.records.find(partition.value);
    if (places == nullptr) continue;
    for (const ShadowNode::Place place : *places) {
      if (place.of->history != nullptr) find_skipped(world, now, *place.of->history);
    }
  }
}

// A twin's store has no shadow, so only the version that the write replaced shows what it lacked.
void Durability::on_committed_by_twin(const World& world, FactTime now, const KeyHistory& history,
                                      const Operation& write, const TwinWrite& stored) {
  unverified_.insert(history.partition);
  for (const Operation* const earlier : world.newest_acknowledged_before(write)) {
    if (stored.replaced ? !precedes(world, *stored.replaced, earlier->id)
                        : earlier->kind == OperationKind::remove)
      continue;
    const auto may_delete_it = [&](std::size_t position) {
      const RequestId remove = history.writes[position].id;
      return remove != write.id && !world.older(remove, earlier->id);
    };
    if (!stored.replaced && algo::any_of(history.deletes, may_delete_it)) continue;
    Missing& missing = skip(world, now, history, *earlier);
    missing.is_final = true;
    if (missing.gone->event == now.event) missing.skipped_by = stored.node;
  }
}

void Durability::on_twin(NodeId node, const Fact& fact) {
  if (const auto* primary = std::get_if<fact::BecamePrimary>(&fact))
    led_by_twin_.insert(primary->partition);
  const auto* const written = std::get_if<fact::RecordWritten>(&fact);
  if (written != nullptr && written->stored)
    twin_writes_.try_emplace(written->origin, TwinWrite{node, written->replaced});
}

void Durability::on_stored(const World& world, FactTime now, const ShadowKey& key,
                           const fact::RecordWritten& written) {
  if (key.history == nullptr) return;
  if (!key.history->deletes.empty()) {
    applied_deletes_[written.origin] = true;
    for (const RequestId sibling : written.others) applied_deletes_[sibling] = true;
  }
  // A request that was still in flight may take effect once more.
  if (!given_up_.empty() && written.cause == fact::WriteCause::foreground)
    given_up_.erase(written.origin);
  // The latest write may replace any other.
  if (missing_.empty() && written.origin == key.history->writes.back().id) return;
  review(world, now, key.history);
  const auto found = missing_.find(key.history->number);
  if (found == missing_.end()) return;
  for (Missing& each : found->second) {
    if (each.since != 0 && each.hidden_by.is_none() && world.older(each.write, written.origin))
      each.hidden_by = written.origin;
  }
}

// A write that arrives after its successor was only late, unless it has lost to an older one too.
void Durability::on_rejected(const World& world, const fact::RecordWritten& written) {
  if (!written.replaced || *written.replaced == written.origin ||
      world.find_write(written.origin) == nullptr)
    return;
  if (precedes(world, *written.replaced, written.origin)) outranked_.insert(written.origin);
  if (missing_.empty() || outranked_.contains(written.origin)) return;
  const KeyHistory* const history = world.history_of(written.key);
  const auto found = history == nullptr ? missing_.end() : missing_.find(history->number);
  if (found == missing_.end()) return;
  algo::erase_if(found->second, [&](const Missing& each) {
    return !each.is_final && covers(world, written.origin, each);
  });
}

// Before `next` overwrites them.
void Durability::find_stranded(const World& world, const Operation& next) {
  const KeyHistory& history = *world.history_of(next.key);
  for (const std::size_t position : history.newest) {
    const Operation& write = history.writes[position];
    if (write.kind == OperationKind::remove || may_be_deleted(world, history, write.id, next.id))
      continue;
    // A write that reads first counts as invoked earlier. Whatever was stored meanwhile is no loss.
    Missing missing{.write = write.id, .since = world.order(), .is_stranded = true};
    if (locate(world, history, missing).is_in_reach) continue;
    missing.since = world.invocation(next);
    add(history, missing);
  }
}

void Durability::on_operation(const World& world, FactTime now, const Fact& fact) {
  if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    on_returned(world, now, returned->operation);
  } else if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    const bool owners_change =
        world.nodes().size() > world.copies_wanted() && world.system().reports_partitions;
    // Leaders always copy a partition before its owners change.
    if (owners_change && !world.has_primaries() && changes_key(invoked->operation.kind))
      find_stranded(world, invoked->operation);
  } else if (const auto* abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    const RequestId id = abandoned->operation.id;
    const KeyHistory* const history = history_of_write(world, id);
    if (history != nullptr && world.system().reports_internals &&
        is_on_running_node(world, *history, id))
      given_up_[id] = world.order();
  }
}

void Durability::on_returned(const World& world, FactTime now, const Operation& operation) {
  if (world.system().reports_internals) {
    const KeyHistory* const history = history_of_write(world, operation.id);
    review(world, now, history);
    if (history != nullptr && world.has_primaries() && operation.result == ResultKind::ok)
      on_committed(world, now, *history, operation);
    return;
  }
  if (missing_.empty() || operation.kind != OperationKind::read) return;
  const Operation* const missed = world.missed_by(operation);
  if (missed == nullptr) return;
  for (Missing& each : missing_[world.history_of(operation.key)->number]) {
    each.is_confirmed = each.is_confirmed || each.write == missed->id;
  }
}

void Durability::on_fact(const World& world, FactTime now, const ShadowNode& node,
                         const Fact& fact) {
  constexpr std::uint64_t kAllHints = UINT64_MAX;
  if (!world.shows_stores()) return;
  if (const auto* primary = std::get_if<fact::BecamePrimary>(&fact)) {
    unverified_.insert(primary->partition);
    led_by_twin_.erase(primary->partition);
  }
  if (const auto* stored = std::get_if<fact::HintStored>(&fact)) {
    hints_.emplace(Hint{stored->origin, node.node, stored->owner}, stored->seq);
    if (!missing_.empty()) review(world, now, world.history_of(stored->key));
  } else if (const auto* durable = std::get_if<fact::HintsDurable>(&fact)) {
    hints_durable_[node.node] = durable->up_to;
  } else if (const auto* ended = std::get_if<fact::HintEnded>(&fact)) {
    hints_.erase({ended->origin, node.node, ended->owner});
    review(world, now, world.history_of(ended->key));
  } else if (const auto* removed = std::get_if<fact::RecordRemoved>(&fact)) {
    review(world, now, world.history_of(removed->key));
  } else if (const auto* command = std::get_if<fact::CommandApplied>(&fact)) {
    if (!missing_.empty()) review(world, now, history_of_write(world, command->request));
  } else if (const auto* dropped = std::get_if<fact::PartitionDropped>(&fact)) {
    const auto* const places = node.records.find(dropped->partition.value);
    if (places == nullptr) return;
    for (const ShadowNode::Place place : *places) review(world, now, place.of->history);
  } else if (const auto* repaired = std::get_if<fact::RepairCompleted>(&fact)) {
    for (auto& [number, all] : missing_) {
      if (world.histories()[number]->partition != repaired->partition) continue;
      algo::erase_if(all, [](const Missing& each) { return each.is_stranded && !each.gone; });
    }
  } else if (const auto* wiped = std::get_if<fact::DiskWiped>(&fact)) {
    review_node(world, now, node, wiped->part == "consensus" ? kAllHints : 0);
  } else if (is_any<fact::DiskBackedUp>(fact)) {
    node.records.for_each([this](std::uint64_t, const std::vector<ShadowNode::Place>& places) {
      for (const ShadowNode::Place place : places) {
        if (!place.record()) continue;
        backed_up_.insert(place.record()->origin);
        backed_up_.insert(place.record()->others.begin(), place.record()->others.end());
      }
    });
  } else if (is_any<fact::DiskRestored>(fact)) {
    review_node(world, now, node, 0);
  } else if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) {
    review_node(world, now, node, hints_durable_[node.node]);
  } else if (is_any<fact::StoreRecovered>(fact)) {
    review_node(world, now, node, kAllHints);
  } else if (is_any<fact::BecamePrimary, fact::MapApplied>(fact) ||
             !world.system().reports_partitions) {
    review_missing(world, now);
  }
}

}  // namespace rejoin::sim
