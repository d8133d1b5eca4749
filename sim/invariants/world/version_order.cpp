#include "sim/invariants/world/version_order.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

VersionOrder::VersionOrder(const ClusterShape& shape)
    : partitions_(shape.partitions),
      copies_(shape.copies),
      system_(shape.system),
      regions_(shape.regions),
      forgets_reads_(shape.forgets_reads) {
  if (!shape.preload.empty()) begin_preload(shape);
}

ShadowKey* VersionOrder::find_key(const Key& key) const {
  if (preloaded_ != nullptr) {
    const std::uint64_t index = preloaded_->keys.find(key);
    if (index != preloaded_->keys.count) {
      return preloaded_->shadow_at(static_cast<std::size_t>(index));
    }
  }
  const auto* const found = stored_.find(key);
  return found == nullptr ? nullptr : found->get();
}

ShadowKey& VersionOrder::add_key(const Key& key) {
  if (ShadowKey* const known = find_key(key)) return *known;
  auto added = std::make_unique<ShadowKey>();
  added->key = key;
  added->partition = partition_of(key, partitions_);
  added->holders.reserve(copies_);
  const std::optional<std::uint32_t> index = preloaded_index(key);
  auto& place = index ? preloaded_->shadows[*index] : stored_[added->key];
  place = std::move(added);
  if (index) preloaded_->has_shadow[*index] = true;
  if (index) add_preloaded_write(*place, *index);
  return *place;
}

PartitionId VersionOrder::partition_of_key(const Key& key) const {
  const ShadowKey* const known = find_key(key);
  return known != nullptr ? known->partition : partition_of(key, partitions_);
}

void VersionOrder::absorb_client(MonotonicTime at, const Fact& fact) {
  if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    invoke(invoked->operation);
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    close(returned->operation.id);
    if (returned->operation.result == ResultKind::ok) acknowledge(at, returned->operation);
    // Checkers have yet to see this read, so the one before it is forgotten.
    if (forgets_reads_ && returned->operation.kind == OperationKind::read)
      reads_.erase(std::exchange(last_read_, returned->operation.id));
  } else if (const auto* abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    close(abandoned->operation.id);
  }
}

// ---- Recording -------------------------------------------------------------------------------

const TreeMap<Key, KeyHistory>& VersionOrder::keys() const {
  std::vector<std::pair<Key, std::size_t>> order;
  order.reserve(unsorted_.size());
  for (const auto& node : unsorted_) order.emplace_back(node.key(), order.size());
  // Keys are distinct: no ties.
  std::sort(order.begin(), order.end());
  for (const auto& [key, position] : order) keys_.insert(std::move(unsorted_[position]));
  unsorted_.clear();
  return keys_;
}

KeyHistory& VersionOrder::begin_history(ShadowKey& key) {
  constexpr std::size_t kCachedKeys = 1'000;  // an insertion into a larger map waits for memory
  TreeMap<Key, KeyHistory> single;
  key.history = &(keys_.size() < kCachedKeys ? keys_ : single)[key.key];
  if (!single.empty()) unsorted_.push_back(single.extract(single.begin()));
  key.history->number = histories_.size();
  key.history->stored = &key;
  key.history->partition = key.partition;
  histories_.push_back(key.history);
  return *key.history;
}

REJOIN_INLINE inline const VersionOrder::Call* VersionOrder::find_call(RequestId id) const {
  const Call* const read = reads_.find(id);
  return read != nullptr ? read : calls_.find(id);
}

void VersionOrder::invoke(const Operation& operation) {
  const bool is_forgotten = forgets_reads_ && operation.kind == OperationKind::read;
  Call& call = (is_forgotten ? reads_ : calls_)[operation.id];
  if (!std::exchange(call.open, true)) ++open_;
  if (call.order != KeyHistory::kNever || operation.kind == OperationKind::configure) return;
  call.order = order_;
  call.invoked = operation.invoked;
  if (!changes_key(operation.kind)) return;
  if (const std::uint64_t* const begun = begun_.find(operation.id)) {
    call.order = *begun;
    begun_.erase(operation.id);
  }
  ShadowKey& key = add_key(operation.key);
  if (key.history == nullptr) (void)begin_history(key);
  KeyHistory& history = *(call.history = key.history);
  const std::size_t position = call.position = history.writes.size();
  history.writes.push_back(operation);
  history.writes.back().returned.reset();
  history.orders.push_back({.follows = call.order});
  if (operation.kind == OperationKind::remove) {
    history.deletes.push_back(position);
    ++view_;
  }
  follow_context(history, position);
}

// A write that reads first may find a version that was invoked after it.
void VersionOrder::follow_context(KeyHistory& history, std::size_t position) const {
  std::uint64_t& follows = history.orders[position].follows;
  for (const RequestId id : history.writes[position].context) {
    history.contexts = true;
    const std::size_t seen = position_of(id, history).value_or(position);
    if (seen < position) follows = std::max(follows, history.orders[seen].follows);
  }
}

void VersionOrder::close(RequestId id) {
  Call* call = reads_.find(id);
  if (call == nullptr) call = calls_.find(id);
  if (call != nullptr && std::exchange(call->open, false)) --open_;
}

void VersionOrder::acknowledge(MonotonicTime at, const Operation& operation) {
  const Call* const call = calls_.find(operation.id);
  if (call == nullptr || call->history == nullptr) return;
  KeyHistory* const history = call->history;
  const std::size_t position = call->position;
  KeyHistory::Order& order = history->orders[position];
  if (order.acknowledged != KeyHistory::kNever) return;
  order.acknowledged = order_;
  Operation& write = history->writes[position];
  write.returned = at;
  write.result = operation.result;
  write.served_by = operation.served_by;
  write.is_retried = operation.is_retried;
  if (!operation.context.empty()) {
    write.context = operation.context;
    follow_context(*history, position);
  }
  history->acknowledged.push_back(position);
  history->replicas_max = std::max(history->replicas_max, replicas_needed(write.level, copies_));
  supersede(*history, position, order_);
  history->newest = newest(*history, Cut{});
}

// Acknowledgements come in order, so the first to reach a write stays, and what has been reached
// has passed it on to its own context already.
void VersionOrder::supersede(KeyHistory& history, std::size_t position, std::uint64_t order) {
  std::vector<std::size_t> pending{position};
  while (!pending.empty()) {
    const std::size_t at = pending.back();
    pending.pop_back();
    if (history.orders[at].superseding != KeyHistory::kNever) continue;
    history.orders[at].superseding = order;
    for (const RequestId id : history.writes[at].context) {
      const std::size_t seen = position_of(id, history).value_or(at);
      if (seen < at) pending.push_back(seen);
    }
  }
}

REJOIN_INLINE inline VersionOrder::Written VersionOrder::written(RequestId id) const {
  if (is_preloaded(id)) return {.history = preloaded_history(id)};
  const Call* const call = calls_.find(id);
  return call == nullptr ? Written{} : Written{call->history, call->position};
}

const Operation* VersionOrder::find_write(RequestId id) const {
  if (is_preloaded(id)) return preloaded_write(id);
  const auto [history, position] = written(id);
  return history == nullptr ? nullptr : &history->writes[position];
}

bool VersionOrder::is_delete(RequestId id) const {
  const auto [history, position] = written(id);
  return history != nullptr && history->writes[position].kind == OperationKind::remove;
}

std::optional<std::size_t> VersionOrder::position_of(RequestId id,
                                                     const KeyHistory& history) const {
  const Written write = written(id);
  if (write.history != &history) return std::nullopt;
  return write.position;
}

// ---- Order of versions -----------------------------------------------------------------------

bool VersionOrder::older(RequestId a, RequestId b) const {
  if (a == b) return false;
  const Call* const call = calls_.find(b);
  if (call == nullptr || call->history == nullptr) return false;
  const auto position = position_of(a, *call->history);
  return position && older(*call->history, *position, call->position);
}

// Positions are in the order in which writes were sent, and both relations point forward in it: an
// acknowledgement follows its write, and a context can name only what was sent before.
bool VersionOrder::older(const KeyHistory& history, std::size_t a, std::size_t b) const {
  if (a >= b) return false;
  // Take a chain from a to b. Up to its first link by acknowledgement it goes by contexts, so that
  // acknowledgement counts as superseding a, and b follows it.
  if (history.orders[a].superseding < history.orders[b].follows) return true;
  return seen_by(history, a, b);
}

bool VersionOrder::seen_by(RequestId a, RequestId b) const {
  const Call* const call = calls_.find(b);
  if (call == nullptr || call->history == nullptr) return false;
  const auto position = position_of(a, *call->history);
  return position && seen_by(*call->history, *position, call->position);
}

bool VersionOrder::seen_by(const KeyHistory& history, std::size_t a, std::size_t b) const {
  if (a >= b || !history.contexts) return false;
  TreeSet<std::size_t> seen;
  std::vector<std::size_t> pending{b};
  while (!pending.empty()) {
    const std::size_t at = pending.back();
    pending.pop_back();
    for (const RequestId id : history.writes[at].context) {
      const std::size_t position = position_of(id, history).value_or(at);
      if (position == a) return true;
      if (position > a && position < at && seen.insert(position).second) {
        pending.push_back(position);
      }
    }
  }
  return false;
}

// Acknowledgements are walked from the last one back, keeping the latest invocation seen. A write
// acknowledged before that invocation is older than it, and so is every write acknowledged
// earlier still: the walk ends there, after as many steps as there are concurrent writes.
std::vector<std::size_t> VersionOrder::newest(const KeyHistory& history, const Cut& cut) const {
  const auto region_of = [this](NodeId node) {
    return node.value - 1 < regions_.size() ? regions_[node.value - 1] : 0;
  };
  const auto reaches = [&](std::size_t position) {
    const Operation& write = history.writes[position];
    return replicas_needed(write.level, copies_) >= cut.replicas_min ||
           (!cut.local_to.is_none() && write.level == Consistency::local_quorum &&
            region_of(write.served_by) == region_of(cut.local_to));
  };
  if (history.replicas_max < cut.replicas_min && cut.local_to.is_none()) return {};
  const auto end = std::partition_point(
      history.acknowledged.begin(), history.acknowledged.end(), [&](std::size_t position) {
        return history.orders[position].acknowledged < cut.order &&
               *history.writes[position].returned < cut.time;
      });
  // Most keys are written once.
  if (end - history.acknowledged.begin() == 1) {
    const std::size_t only = history.acknowledged.front();
    if (!reaches(only)) return {};
    return {only};
  }
  std::vector<std::size_t> candidates;
  std::uint64_t latest = 0;
  for (auto at = end; at != history.acknowledged.begin();) {
    --at;
    if (history.orders[*at].acknowledged < latest) break;
    if (!reaches(*at)) continue;
    latest = std::max(latest, history.orders[*at].follows);
    candidates.push_back(*at);
  }
  std::vector<std::size_t> out;
  for (auto at = candidates.rbegin(); at != candidates.rend(); ++at) {
    const bool dominated = history.orders[*at].superseding < latest ||
                           (history.contexts && algo::any_of(candidates, [&](std::size_t c) {
                              return older(history, *at, c);
                            }));
    if (!dominated) out.push_back(*at);
  }
  return out;
}

std::vector<const Operation*> VersionOrder::operations(const KeyHistory& history,
                                                       const std::vector<std::size_t>& positions) {
  std::vector<const Operation*> out;
  for (const std::size_t position : positions) out.push_back(&history.writes[position]);
  return out;
}

const KeyHistory* VersionOrder::history_of(const Key& key) const {
  const ShadowKey* const known = find_key(key);
  return known == nullptr ? nullptr : known->history;
}

std::vector<const Operation*> VersionOrder::newest(const Key& key, const Cut& cut) const {
  const KeyHistory* history = history_of(key);
  if (history == nullptr) return {};
  return operations(*history, newest(*history, cut));
}

// ---- What a read should have seen --------------------------------------------------------------

bool VersionOrder::delete_excuses(const KeyHistory& history, std::size_t write) const {
  return std::any_of(history.deletes.rbegin(), history.deletes.rend(),
                     [&](std::size_t d) { return !older(history, d, write); });
}

const Operation* VersionOrder::missed(const KeyHistory& history,
                                      std::span<const RequestId> observed,
                                      const std::vector<std::size_t>& newest_writes) const {
  // Tombstones give the same answer as no record at all, whichever deletes they are of.
  const auto is_absent = [&] {
    return algo::all_of(observed, [this](RequestId seen) { return is_delete(seen); });
  };
  for (auto at = newest_writes.rbegin(); at != newest_writes.rend(); ++at) {
    const Operation& candidate = history.writes[*at];
    if (!algo::all_of(observed, [&](RequestId seen) { return older(seen, candidate.id); }))
      continue;
    if (!is_absent() || (candidate.kind == OperationKind::write && !delete_excuses(history, *at)))
      return &candidate;
  }
  return nullptr;
}

const Operation* VersionOrder::missed(const Key& key, const std::vector<RequestId>& observed,
                                      const Cut& cut) const {
  const KeyHistory* history = history_of(key);
  return history == nullptr ? nullptr : missed(*history, observed, newest(*history, cut));
}

std::vector<const Operation*> VersionOrder::newest_acknowledged(const Key& key,
                                                                MonotonicTime time) const {
  return newest(key, Cut{.time = time});
}

const Operation* VersionOrder::missed_write(const Key& key, const std::vector<RequestId>& observed,
                                            MonotonicTime time) const {
  return missed(key, observed, Cut{.time = time});
}

// A read whose invocation nobody saw counts as invoked now.
std::uint64_t VersionOrder::invocation(const Operation& operation) const {
  const Call* const call = find_call(operation.id);
  return call == nullptr ? KeyHistory::kNever : call->order;
}

std::optional<MonotonicTime> VersionOrder::invoked_at(RequestId id) const {
  const Call* const call = find_call(id);
  if (call == nullptr || call->order == KeyHistory::kNever) return std::nullopt;
  return call->invoked;
}

std::vector<const Operation*> VersionOrder::newest_acknowledged_before(
    const Operation& operation) const {
  return newest(operation.key, Cut{.order = invocation(operation)});
}

const Operation* VersionOrder::missed_by(const Operation& read) const {
  if (read.result != ResultKind::value && read.result != ResultKind::not_found) return nullptr;
  return missed(read.key, read.observed, Cut{.order = invocation(read)});
}

bool VersionOrder::levels_meet(Consistency write, Consistency read) const {
  return !system_.has_levels ||
         replicas_needed(write, copies_) + replicas_needed(read, copies_) > copies_;
}

// ---- How far behind a read was ---------------------------------------------------------------

// Acknowledgements are walked from the last one back: what was acknowledged before something that
// is shown was invoked is older than that, and so is all that was acknowledged earlier.
Staleness VersionOrder::newer_than(const KeyHistory& history, std::span<const RequestId> shown,
                                   std::uint64_t before) const {
  const auto end = std::partition_point(
      history.acknowledged.begin(), history.acknowledged.end(),
      [&](std::size_t position) { return history.orders[position].acknowledged < before; });
  std::uint64_t first_invoked = shown.empty() ? 0 : KeyHistory::kNever;
  std::vector<std::size_t> positions;
  for (const RequestId id : shown) {
    const auto position = position_of(id, history);
    if (!position) return {};  // what is shown and was never written cannot be placed
    positions.push_back(*position);
    first_invoked = std::min(first_invoked, history.orders[positions.back()].follows);
  }
  Staleness out;
  for (auto at = end; at != history.acknowledged.begin();) {
    --at;
    if (history.orders[*at].acknowledged < first_invoked) break;
    const bool newer = algo::all_of(
        positions, [&](std::size_t position) { return older(history, position, *at); });
    if (!newer) continue;
    ++out.versions;
    out.oldest = &history.writes[*at];
  }
  return out;
}

Staleness VersionOrder::staleness(const Operation& read) const {
  if (read.result != ResultKind::value && read.result != ResultKind::not_found) return {};
  const KeyHistory* history = history_of(read.key);
  if (history == nullptr) return {};
  const std::uint64_t before = invocation(read);
  Staleness out = newer_than(*history, read.observed, before);
  if (read.result == ResultKind::not_found && out.versions > 0) {
    // Deletes that are older than one that was tried leave more behind than it does.
    std::optional<RequestId> tried;
    for (auto d = history->deletes.rbegin(); d != history->deletes.rend(); ++d) {
      const RequestId id = history->writes[*d].id;
      if (out.versions == 0 || (tried && older(id, *tried))) break;
      const Staleness since = newer_than(*history, std::span(&id, 1), before);
      if (since.versions < out.versions) out = since;
      tried = id;
    }
  }
  if (out.oldest != nullptr) out.time = read.invoked - *out.oldest->returned;
  return out;
}

}  // namespace rejoin::sim
