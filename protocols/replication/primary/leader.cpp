#include "protocols/replication/primary/leader.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/mutant.hpp"

namespace rejoin::replication::primary {

Leader::Leader(const Seat& seat, const Input& in)
    : seat_(seat), epoch_(in.known.state.epoch), epoch_start_(seat.log.end()), began_(in.now) {
  const Log& log = seat.log;
  seat.output.caught_up = true;
  // A majority commits only entries of the current epoch (Raft 5.4.2). And a log without a history
  // needs an epoch before a copy of it can be continued.
  if (seat_.settings.acks == Acks::majority || (log.last_epoch().is_none() && log.end() != 0)) {
    append(std::nullopt);
  }
}

void Leader::append(std::optional<Record> record) {
  CHECK_THAT(named_.is_none());  // invariant 4
  seat_.output.append.push_back({.epoch = epoch_, .record = std::move(record)});
}

// ---- Clients ---------------------------------------------------------------------------------

Leader::State Leader::state(const Input& in) const {
  const Duration lease = seat_.settings.lease;
  if (!named_.is_none()) return State::resigned;
  if (lease != Duration::zero() && (!in.controller_heard || in.now - *in.controller_heard > lease))
    return State::fenced;
  if (!successor(in).is_none()) return State::draining;
  return watermark() < epoch_start_ ? State::recovering : State::serving;
}

bool Leader::has_enough_in_sync(const Input& in) const {
  // It counts those that it hears, as Redis does, because the controller may be out of reach.
  const auto keeps_up = [&](const Holder& each) { return !is_lagging(in, each.node); };
  const auto current = algo::count_if(in.known.state.in_sync, keeps_up);
  return static_cast<std::size_t>(current) >= seat_.settings.min_in_sync;
}

bool Leader::serve(const Input& in, Address client, const ClientRequest& request) {
  const State now = state(in);
  if (now == State::fenced || now == State::resigned) return false;
  ClientReply reply{.id = request.id, .attempt = request.attempt, .served_by = seat_.self};
  if (request.operation == OperationKind::read) {
    if (watermark() < epoch_start_) return false;
    CHECK_THAT(now != State::recovering && watermark() >= seat_.log.start());  // invariant 3
    const std::optional<Record> record = seat_.log.committed(request.key);
    reply.result = record && !record->deleted ? ResultKind::value : ResultKind::not_found;
    if (record) {
      reply.value = record->value;
      reply.observed = {record->origin};
    }
    seat_.output.replies.emplace_back(client, std::move(reply));
    return true;
  }
  const Session session = seat_.log.session_of(request.id.client);
  if (request.id.n < session.request) return true;  // its client has gone on
  const bool is_new = request.id.n > session.request;
  if (!is_new) seat_.output.probes.add("primary: retry found in the log");
  if (is_new) {
    if (now == State::draining || !has_enough_in_sync(in)) return false;
    Record record{.key = request.key,
                  .value = request.value,
                  .deleted = request.operation == OperationKind::remove,
                  .version = {},
                  .origin = request.id};
    if (seat_.settings.has_versions) {
      record.version = {.timestamp = in.wall, .writer = seat_.self};
    }
    append(std::move(record));
  }
  reply.result = ResultKind::ok;
  unanswered_[request.id.client] = {client, reply, is_new ? seat_.log.end() + 1 : session.end};
  if (!is_new) review(in);
  return true;
}

fact::Waiting Leader::reason_for(const Input& in, const ClientRequest& request) const {
  using enum fact::Waiting::For;
  const State now = state(in);
  const Holders& set = in.known.state.in_sync;
  if (now == State::fenced) return {lease, request.id};
  if (now == State::resigned || now == State::draining)
    return {handover, request.id, {}, {successor(in)}};
  if (!has_enough_in_sync(in) && (changes_key(request.operation) || now == State::recovering))
    return {min_in_sync, request.id, seat_.partition, in.map.owners_of(seat_.partition),
            seat_.settings.min_in_sync};
  if (seat_.settings.acks == Acks::primary)
    return {replicas, request.id, seat_.partition, {seat_.self}, 1};
  fact::Waiting out{seat_.settings.acks == Acks::majority ? replicas : in_sync,
                    request.id,
                    seat_.partition,
                    {},
                    set.size() / 2 + 1};
  for (const Holder& each : set) {
    if (end_of(each.node) < seat_.log.end()) out.on.push_back(each.node);
  }
  return out;
}

// ---- The watermark ---------------------------------------------------------------------------

Offset Leader::end_of(NodeId node) const {
  if (node == seat_.self) return seat_.log.durable_end();
  const auto at = followers_.find(node);
  return at == followers_.end() ? 0 : at->second.end().value_or(0);
}

// Up to where all of them have the log or, with acks `majority`, most of them.
Offset Leader::held_by(const Holders& holders) const {
  if (seat_.settings.acks != Acks::majority) {
    Offset least = holders.empty() ? 0 : UINT64_MAX;
    for (const Holder& each : holders) least = std::min(least, end_of(each.node));
    return least;
  }
  const std::size_t needed = holders.size() / 2 + 1;
  Offset held = 0;
  for (const Holder& candidate : holders) {
    const Offset end = end_of(candidate.node);
    const auto has_it = [&](const Holder& each) { return end_of(each.node) >= end; };
    if (static_cast<std::size_t>(algo::count_if(holders, has_it)) >= needed) {
      held = std::max(held, end);
    }
  }
  return held;
}

void Leader::advance(const Input& in) {
  const Settings& settings = seat_.settings;
  const Holders& in_sync = in.known.state.in_sync;
  Offset held = seat_.log.durable_end();
  if (settings.acks != Acks::primary) {
    held = std::min(held, held_by(in_sync));
    if (proposed_) held = std::min(held, held_by(proposed_->in_sync));
  }
  if (settings.acks == Acks::in_sync) {
    if (in_sync.size() < settings.min_in_sync) held = 0;
    // Otherwise steady writes could keep a follower from ever reaching the watermark.
    for (const auto& [node, follower] : followers_) {
      const bool is_close = in.now - follower.caught_up() < kTick;
      if (is_close) held = std::min(held, follower.end().value_or(held));
    }
  }
  if (held > watermark() && (settings.acks != Acks::majority || held > epoch_start_)) {
    // Invariant 2.
    CHECK_THAT(settings.acks == Acks::primary ||
               (held <= held_by(in_sync) && (!proposed_ || held <= held_by(proposed_->in_sync))));
    seat_.output.commit = held;
    for (const auto& [node, follower] : followers_) {
      if (const std::optional<Offset> from = follower.buffered_from(in))
        seat_.output.keep = std::min(*from, seat_.output.keep.value_or(*from));
    }
  }
  algo::erase_if(unanswered_, [this](const auto& each) {
    if (each.second.end > watermark()) return false;
    seat_.output.replies.emplace_back(each.second.client, each.second.reply);
    return true;
  });
}

// Then neither time nor a poll without news can give it anything to do.
bool Leader::is_at_rest(const Input& in) const {
  const auto is_settled = [&](const Holder& each) {
    return is_current(each.node) && is_assigned(in, each.node) &&
           !seat_.settings.layout.of(each.node).is_preferred;
  };
  const Holders& in_sync = in.known.state.in_sync;
  const auto cannot_join = [&](const auto& each) {
    return find_holder(in_sync, each.first) != nullptr || each.second.is_silent(in);
  };
  return !proposed_ && named_.is_none() && unanswered_.empty() && watermark() == seat_.log.end() &&
         seat_.log.is_durable() && algo::all_of(followers_, cannot_join) &&
         in.map.owns(seat_.self, seat_.partition) && algo::all_of(in_sync, is_settled);
}

void Leader::review(const Input& in) {
  const Rest now{in.known.version, in.map.epoch, seat_.log.end()};
  if (rest_ == now && unanswered_.empty() && in.drained.empty()) return;
  if (proposed_ && proposed_->version != in.known.version) {
    proposed_.reset();
    may_propose_ = std::min(may_propose_, in.now + kTick / 10);
  }
  for (auto& [node, follower] : followers_) follower.send(in);
  if (watermark() < seat_.log.end() || !unanswered_.empty()) advance(in);
  propose(in);
  rest_ = is_at_rest(in) ? std::optional(now) : std::nullopt;
}

// ---- The in-sync set -------------------------------------------------------------------------

bool Leader::is_assigned(const Input& in, NodeId node) const {
  return seat_.partition.value < in.map.partition_count() &&
         in.map.takes_writes(node, seat_.partition);
}

// Writes wait for a successor, so it must have kept up just now. And a short epoch is not ended, in
// case the controller has taken the partition away from that node.
bool Leader::is_preferred(const Input& in, NodeId node) const {
  constexpr Duration kEpochMin = 5s;
  const Layout& layout = seat_.settings.layout;
  if (!layout.of(node).is_preferred || layout.of(seat_.self).is_preferred) return false;
  const auto at = followers_.find(node);
  return at != followers_.end() && in.now - at->second.caught_up() < kTick &&
         in.now - began_ >= kEpochMin;
}

bool Leader::is_lagging(const Input& in, NodeId node) const {
  if (is_current(node)) return false;
  const auto at = followers_.find(node);
  const MonotonicTime caught_up = at == followers_.end() ? began_ : at->second.caught_up();
  return in.now - std::max(caught_up, began_) > seat_.settings.lag;
}

// By time or by size. A follower that has not reported yet is blamed only for this epoch's entries.
bool Leader::is_out_of_sync(const Input& in, NodeId node) const {
  if (!seat_.settings.goes_by_size() && is_lagging(in, node)) return true;
  const std::uint64_t limit = seat_.settings.lag_bytes;
  if (limit == 0 || node == seat_.self) return false;
  const auto at = followers_.find(node);
  const Offset end =
      at == followers_.end() ? epoch_start_ : at->second.end().value_or(epoch_start_);
  return !seat_.log.has_tail_within(end, limit);
}

// None unless this node is giving up the partition, or a preferred one can take over.
NodeId Leader::successor(const Input& in) const {
  if (!named_.is_none()) return named_;
  const auto stays = [&](NodeId node) {
    return in.map.owns(node, seat_.partition) && algo::count(in.drained, node) == 0;
  };
  const bool is_owner = stays(seat_.self);
  NodeId best;
  for (const Holder& each : in.known.state.in_sync) {
    if (is_owner && !is_preferred(in, each.node)) continue;
    if (!stays(each.node) || is_lagging(in, each.node)) continue;
    if (best.is_none() || end_of(each.node) > end_of(best)) best = each.node;
  }
  return best;
}

// None if the set is right. Voters change one at a time, so that their majorities overlap.
std::optional<Holders> Leader::wanted_set(const Input& in) const {
  const bool is_majority = seat_.settings.acks == Acks::majority;
  const Holders& in_sync = in.known.state.in_sync;
  const auto is_safe = [&](const Holders& set) {
    return !is_majority || (watermark() > epoch_start_ && held_by(set) >= watermark());
  };
  const auto is_in = [&](const auto& each) { return find_holder(in_sync, each.first) != nullptr; };
  const auto stays = [&](const Holder& each) {
    return is_assigned(in, each.node) && !is_out_of_sync(in, each.node);
  };
  if (algo::all_of(followers_, is_in) && algo::all_of(in_sync, stays)) return {};
  Holders set = in_sync;
  for (const auto& [node, follower] : followers_) {
    // The watermark of a new primary can be below what its predecessor has committed.
    const Offset needed =
        MUTANT("primary-join-by-watermark") ? watermark() : std::max(watermark(), epoch_start_);
    const bool is_heard = in.now - follower.fetched() <= seat_.settings.poll + kTick;
    if (find_holder(set, node) != nullptr || !is_assigned(in, node) || !is_heard ||
        follower.joins_at() != in.known.version || follower.end() < needed ||
        is_out_of_sync(in, node)) {
      continue;
    }
    set.push_back(follower.holder());
    if (is_safe(set)) return set;
    set.pop_back();
  }
  for (const Holder& each : in_sync) {
    const bool has_moved = each.node != seat_.self && !is_assigned(in, each.node) &&
                           set.size() > seat_.settings.min_in_sync;
    if (!has_moved && (is_majority || !is_out_of_sync(in, each.node))) continue;
    std::erase(set, each);
    if (is_majority) return is_safe(set) ? std::optional(set) : std::nullopt;
  }
  return set.size() == in_sync.size() ? std::nullopt : std::optional(set);
}

void Leader::propose(const Input& in) {
  if (in.now < may_propose_) return;
  if (!proposed_) {
    const NodeId next = successor(in);
    if (!next.is_none() && is_current(next)) named_ = next;
    std::optional<Holders> set = named_.is_none() ? wanted_set(in) : in.known.state.in_sync;
    if (!set) return;
    if (!named_.is_none()) seat_.output.probes.add("primary: successor named");
    // If the successor has left the set, a new epoch of its own lets this primary write again.
    const bool is_gone = !named_.is_none() && find_holder(*set, named_) == nullptr;
    proposed_ = {seat_.partition, in.known.version, *std::move(set), is_gone ? seat_.self : named_};
  }
  seat_.output.change = proposed_;
  may_propose_ = in.now + kTick - 1ms;
}

// ---- Followers -------------------------------------------------------------------------------

void Leader::on_position(const Input& in, const LogFetch& fetch, const Position& position) {
  if (position.epoch != epoch_) return;
  const auto known = followers_.find(fetch.from.node);
  if (known != followers_.end() && fetch.from != known->second.holder()) {
    if (fetch.from.boot < known->second.holder().boot) return;
    followers_.erase(known);
  }
  const auto [at, is_new] = followers_.try_emplace(fetch.from.node, seat_, epoch_, fetch.from);
  Progress& follower = at->second;
  const bool is_streaming = follower.on_position(in, fetch, position, began_);
  if (!is_streaming || is_new || follower.end() != seat_.log.end() ||
      find_holder(in.known.state.in_sync, fetch.from.node) == nullptr)
    rest_.reset();
  if (!is_streaming) return;
  const bool has_sent = follower.send(in);
  review(in);
  const Offset offset = position.end.offset;
  const bool has_news =
      offset < seat_.log.durable_end() || position.watermark < std::min(watermark(), offset);
  if (!has_sent && (position.wants_answer || (fetch.is_periodic && has_news))) follower.answer();
}

void Leader::forget_former_replicas(const Input& in) {
  rest_.reset();
  algo::erase_if(followers_, [&](const auto& each) { return !is_replica(in, each.first); });
}

bool Leader::is_replica(const Input& in, NodeId node) const {
  const auto is_in = [node](const Holders& set) { return find_holder(set, node) != nullptr; };
  return is_assigned(in, node) || is_in(in.known.state.in_sync) || is_in(in.known.state.eligible);
}

void Leader::on_permit(const Input& in, NodeId node) {
  const auto at = followers_.find(node);
  if (at == followers_.end()) return;
  at->second.on_permit();
  at->second.send(in);
}

bool Leader::is_current(NodeId node) const {
  const auto at = followers_.find(node);
  return node == seat_.self || (at != followers_.end() && at->second.end() == seat_.log.end());
}

}  // namespace rejoin::replication::primary
