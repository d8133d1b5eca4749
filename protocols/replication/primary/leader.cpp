#include "protocols/replication/primary/leader.hpp"

#include <algorithm>
#include <utility>

#include "model/mutant.hpp"

namespace rejoin::replication::primary {

namespace {

EpochOffset name_of(const FullCopy& copy) {
  const std::vector<EpochOffset>& epochs = copy.prefix.epochs;
  return {epochs.empty() ? Epoch{} : epochs.back().epoch, copy.prefix.end};
}

}  // namespace

Leader::Leader(Context& context, PartitionId partition, Log& log)
    : context_(context),
      partition_(partition),
      log_(log),
      epoch_(known().state.epoch),
      epoch_start_(log.end()),
      began_(context.env.now()) {
  context_.bus.publish(fact::BecamePrimary{partition, epoch_.value});
  context_.catch_up.finish(partition);
  // A majority commits only entries of the current epoch (Raft 5.4.2). And a log without a history
  // needs an epoch before a copy of it can be continued.
  if (context_.settings.acks == Acks::majority || (log.last_epoch().is_none() && log.end() != 0)) {
    log_.append({.epoch = epoch_}, fact::WriteCause::foreground);
  }
}

// ---- Clients ---------------------------------------------------------------------------------

bool Leader::is_fenced() const {
  if (context_.settings.lease == Duration::zero()) return false;
  const std::optional<MonotonicTime> heard = context_.consensus.leader_heard(kClusterGroup);
  return !heard || context_.env.now() - *heard > context_.settings.lease;
}

bool Leader::takes_writes() const {
  if (!successor().is_none()) return false;
  // It counts those that it hears, as Redis does, because the controller may be out of reach.
  const auto is_current = [this](const Holder& each) { return !is_lagging(each.node); };
  const auto current = std::ranges::count_if(known().state.in_sync, is_current);
  return static_cast<std::size_t>(current) >= context_.settings.min_in_sync;
}

bool Leader::serve(Address client, const ClientRequest& request) {
  if (is_fenced() || !named_.is_none()) return false;
  ClientReply reply{.id = request.id, .attempt = request.attempt, .served_by = context_.self};
  if (request.operation == OperationKind::read) {
    if (log_.watermark() < epoch_start_) return false;
    const std::optional<Record> record = log_.committed(request.key);
    reply.result = record && !record->deleted ? ResultKind::value : ResultKind::not_found;
    if (record) {
      reply.value = record->value;
      reply.observed = {record->origin};
    }
    send_for_request(context_.env, client, reply);
    return true;
  }
  const Session session = log_.session_of(request.id.client);
  if (request.id.n < session.request) return true;  // its client has gone on
  if (request.id.n > session.request) {
    if (!takes_writes()) return false;
    Record record{.key = request.key,
                  .value = request.value,
                  .deleted = request.operation == OperationKind::remove,
                  .version = {},
                  .origin = request.id};
    if (context_.store.options().versions != VersionScheme::none) {
      record.version = {.timestamp = context_.env.wall_now(), .writer = context_.self};
    }
    log_.append({.epoch = epoch_, .record = std::move(record)}, fact::WriteCause::foreground);
  }
  reply.result = ResultKind::ok;
  unanswered_[request.id.client] = {client, reply, log_.session_of(request.id.client).end};
  review();
  return true;
}

// ---- The watermark ---------------------------------------------------------------------------

Offset Leader::end_of(NodeId node) const {
  if (node == context_.self) return log_.durable_end();
  const auto at = followers_.find(node);
  return at == followers_.end() ? 0 : at->second.end.value_or(0);
}

// Up to where all of them have the log or, with acks `majority`, most of them.
Offset Leader::held_by(const Holders& holders) const {
  if (context_.settings.acks != Acks::majority) {
    Offset least = holders.empty() ? 0 : UINT64_MAX;
    for (const Holder& each : holders) least = std::min(least, end_of(each.node));
    return least;
  }
  const std::size_t needed = holders.size() / 2 + 1;
  Offset held = 0;
  for (const Holder& candidate : holders) {
    const Offset end = end_of(candidate.node);
    const auto has_it = [&](const Holder& each) { return end_of(each.node) >= end; };
    if (static_cast<std::size_t>(std::ranges::count_if(holders, has_it)) >= needed) {
      held = std::max(held, end);
    }
  }
  return held;
}

void Leader::advance() {
  const Settings& settings = context_.settings;
  const Holders& in_sync = known().state.in_sync;
  Offset held = log_.durable_end();
  if (settings.acks != Acks::primary) {
    held = std::min(held, held_by(in_sync));
    if (proposed_) held = std::min(held, held_by(proposed_->in_sync));
  }
  if (settings.acks == Acks::in_sync) {
    if (in_sync.size() < settings.min_in_sync) held = 0;
    // Otherwise steady writes could keep a follower from ever reaching the watermark.
    for (const auto& [node, follower] : followers_) {
      const bool is_close = context_.env.now() - follower.caught_up < kTick;
      if (is_close && follower.end) held = std::min(held, *follower.end);
    }
  }
  if (settings.acks != Acks::majority || held > epoch_start_) log_.commit(held);
  std::erase_if(unanswered_, [this](const auto& each) {
    if (each.second.end > log_.watermark()) return false;
    send_for_request(context_.env, each.second.client, each.second.reply);
    return true;
  });
}

void Leader::review() {
  if (proposed_ && proposed_->version != known().version) {
    proposed_.reset();
    may_propose_ = std::min(may_propose_, context_.env.now() + kTick / 10);
  }
  for (auto& [node, follower] : followers_) {
    send_entries(follower);
    send_chunk(follower);
  }
  if (log_.watermark() < log_.end() || !unanswered_.empty()) advance();
  propose();
}

// ---- The in-sync set -------------------------------------------------------------------------

bool Leader::is_lagging(NodeId node) const {
  if (node == context_.self) return false;
  const auto at = followers_.find(node);
  if (at != followers_.end() && at->second.end == log_.end()) return false;
  const MonotonicTime caught_up = at == followers_.end() ? began_ : at->second.caught_up;
  return context_.env.now() - std::max(caught_up, began_) > context_.settings.lag;
}

// None unless the partition has moved away from this node, and an owner can take over.
NodeId Leader::successor() const {
  const PartitionMap& map = context_.map();
  if (!named_.is_none() || map.owns(context_.self, partition_)) return named_;
  NodeId best;
  for (const Holder& each : known().state.in_sync) {
    if (!map.owns(each.node, partition_) || is_lagging(each.node)) continue;
    if (best.is_none() || end_of(each.node) > end_of(best)) best = each.node;
  }
  return best;
}

// None if the set is right. Voters change one at a time, so that their majorities overlap.
std::optional<Holders> Leader::wanted_set() const {
  const bool is_majority = context_.settings.acks == Acks::majority;
  const Holders& in_sync = known().state.in_sync;
  const auto is_safe = [&](const Holders& set) {
    return !is_majority || (log_.watermark() > epoch_start_ && held_by(set) >= log_.watermark());
  };
  const auto is_in = [&](const auto& each) { return find_holder(in_sync, each.first) != nullptr; };
  const auto stays = [this](const Holder& each) {
    return context_.is_assigned(each.node, partition_) && !is_lagging(each.node);
  };
  if (std::ranges::all_of(followers_, is_in) && std::ranges::all_of(in_sync, stays)) return {};
  Holders set = in_sync;
  for (const auto& [node, follower] : followers_) {
    // The watermark of a new primary can be below what its predecessor has committed.
    const Offset needed = MUTANT("primary-join-by-watermark")
                              ? log_.watermark()
                              : std::max(log_.watermark(), epoch_start_);
    const bool is_heard = context_.env.now() - follower.fetched <= 2 * kTick;
    if (find_holder(set, node) != nullptr || !context_.is_assigned(node, partition_) || !is_heard ||
        follower.end < needed || is_lagging(node)) {
      continue;
    }
    set.push_back(follower.holder);
    if (is_safe(set)) return set;
    set.pop_back();
  }
  for (const Holder& each : in_sync) {
    const bool has_moved = each.node != context_.self &&
                           !context_.is_assigned(each.node, partition_) &&
                           set.size() > context_.settings.min_in_sync;
    if (!has_moved && (is_majority || !is_lagging(each.node))) continue;
    std::erase(set, each);
    if (is_majority) return is_safe(set) ? std::optional(set) : std::nullopt;
  }
  return set.size() == in_sync.size() ? std::nullopt : std::optional(set);
}

void Leader::propose() {
  if (context_.env.now() < may_propose_) return;
  if (!proposed_) {
    const NodeId next = successor();
    const auto follower = followers_.find(next);
    if (follower != followers_.end() && follower->second.end == log_.end()) named_ = next;
    std::optional<Holders> set = named_.is_none() ? wanted_set() : known().state.in_sync;
    if (!set) return;
    // If the successor has left the set, a new epoch of its own lets this primary write again.
    const bool is_gone = !named_.is_none() && find_holder(*set, named_) == nullptr;
    proposed_ = {partition_, known().version, *std::move(set), is_gone ? context_.self : named_};
  }
  context_.for_controller.changes.push_back(*proposed_);
  may_propose_ = context_.env.now() + kTick - 1ms;
}

// ---- Followers -------------------------------------------------------------------------------

Batch& Leader::answer(const Progress& follower) {
  const Purpose purpose = follower.is_repair ? Purpose::repair : Purpose::foreground;
  return context_.batches[{follower.holder.node, purpose}].emplace_back(
      Batch{.partition = partition_,
            .epoch = epoch_,
            .after = follower.asked,
            .serial = follower.serial,
            .watermark = log_.watermark(),
            .end = log_.durable_end()});
}

void Leader::on_position(const LogFetch& fetch, const Position& position) {
  if (position.epoch != epoch_) return;
  Progress& follower = followers_[fetch.from.node];
  if (fetch.from.boot < follower.holder.boot) return;
  if (fetch.from != follower.holder) follower = {.holder = fetch.from};
  if (fetch.serial <= follower.serial) return;
  const MonotonicTime now = context_.env.now();
  // Data goes by stream, so it is sent again only if the connection may have been reset.
  const bool has_moved = position.end != follower.asked || position.copied != follower.copied;
  if (has_moved || follower.sent <= now - context_.fetch.fetch_timeout) follower.sent.reset();
  follower.serial = fetch.serial;
  follower.asked = position.end;
  follower.copied = position.copied;
  // A follower that was cut off does not know yet that it is behind.
  const bool was_silent =
      position.end.offset < log_.end() && now - std::max(follower.fetched, began_) > 3 * kTick;
  follower.is_repair = fetch.is_repair || was_silent;
  follower.is_waiting = false;

  const Offset offset = position.end.offset;
  const EpochOffset common = log_.end_of(position.end.epoch);
  bool is_diverged = common.epoch != position.end.epoch || common.offset < offset;
  if (MUTANT("primary-no-epochs")) is_diverged = log_.end() < offset;
  if (MUTANT("primary-answer-without-epoch")) is_diverged = common.offset < offset;
  const bool is_unrelated = (position.end.epoch.is_none() && offset != 0) ||
                            (common.epoch.is_none() && common.offset != 0);
  if (position.wants_copy || is_unrelated || (!is_diverged && offset < log_.start())) {
    return ask_for_chunk(follower, position);
  }
  follower.copy_asked.reset();
  follower.copy.reset();
  follower.chunk_due.reset();
  if (is_diverged) {
    answer(follower).diverged = common;
    return;
  }
  if (offset >= log_.end()) {
    follower.caught_up = now;
  } else if (follower.end && offset >= follower.end_when_fetched) {
    follower.caught_up = follower.fetched;
  }
  follower.end = offset;
  follower.fetched = now;
  follower.end_when_fetched = log_.end();
  follower.is_waiting = !follower.sent;
  const bool has_entries = offset < log_.durable_end();
  const bool sends = has_entries && follower.is_waiting;
  review();
  const bool has_news = has_entries || position.watermark < std::min(log_.watermark(), offset);
  if (!sends && (position.wants_answer || (fetch.is_periodic && has_news))) answer(follower);
}

void Leader::send_entries(Progress& follower) {
  const Offset end = log_.durable_end();
  const Offset from = follower.asked.offset;
  if (!follower.is_waiting || from >= end || from < log_.start()) return;
  follower.is_waiting = false;
  follower.sent = context_.env.now();
  answer(follower).entries = log_.read(from, end, context_.fetch.fetch_chunk_bytes);
}

void Leader::ask_for_chunk(Progress& follower, const Position& position) {
  follower.end.reset();
  follower.is_repair = true;
  if (follower.sent) return;
  const bool goes_on = follower.copy != nullptr && position.copy == name_of(*follower.copy) &&
                       position.copied < follower.copy->records.size();
  if (!goes_on) {
    const MonotonicTime now = context_.env.now();
    follower.copy_asked = follower.copy_asked.value_or(now);
    if (follower.copy_asked > now - context_.settings.copy_delay) {
      answer(follower).needs_copy = true;
      return;
    }
    follower.copy = std::make_shared<const FullCopy>(log_.copy());
  }
  follower.chunk_due = static_cast<std::size_t>(goes_on ? position.copied : 0);
  send_chunk(follower);
}

void Leader::send_chunk(Progress& follower) {
  if (!follower.chunk_due || follower.copy->prefix.end > log_.durable_end()) return;
  const FullCopy& copy = *follower.copy;
  std::size_t next = *follower.chunk_due;
  follower.chunk_due.reset();
  Chunk chunk{.copy = name_of(copy), .first = next};
  for (std::uint64_t bytes = 0;
       next < copy.records.size() && bytes < context_.fetch.fetch_chunk_bytes; ++next) {
    bytes += size_of(chunk.records.emplace_back(copy.records[next]));
  }
  if (next == copy.records.size()) chunk.prefix = copy.prefix;
  follower.sent = context_.env.now();
  answer(follower).chunk = std::move(chunk);
}

}  // namespace rejoin::replication::primary
