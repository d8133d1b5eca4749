#include "protocols/sync/transfer/source_server.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/mutant.hpp"
#include "protocols/sync/transfer/chunk_room.hpp"
#include "protocols/sync/transfer/received.hpp"

namespace rejoin::sync_detail {

reconcile::OrderedReplica ordered_replica(const SyncContext& context, PartitionId partition) {
  const Store& store = context.store;
  return {.first =
              [&store, partition](const reconcile::KeyRange& range, std::size_t count) {
                std::vector<reconcile::Item> out;
                store.scan(partition, range.after.value_or(Key()), [&](const Record& record) {
                  if (out.size() == count || (range.last && *range.last < record.key)) return false;
                  if (MUTANT("sync-no-tombstones") && is_deleted(record)) return true;
                  out.push_back({record.key, reconcile::fingerprint_of(record)});
                  return true;
                });
                return out;
              },
          .page_items = context.options.page_items};
}

template <class Head>
bool SourceServer::is_for_me(Address from, const Head& head) const {
  return !is_client(from) && head.source == context_.self && context_.knows(head.partition);
}

template <class Head>
SourceState SourceServer::state(const Head& head, const Outbox& outbox) const {
  if (!context_.store.ready() || context_.map().epoch < head.epoch) return SourceState::unable;
  if (outbox.full()) return SourceState::unable;
  // After a copy for a move, not even a restart may let it accept a write that bypasses the move.
  const Move* const move = context_.map().move_of(head.partition);
  if (move != nullptr && !move->is_switched &&
      context_.gate.durable_epoch() < context_.map().changed_at(head.partition)) {
    return SourceState::unable;
  }
  return state_of_(head.partition, head.accept_unrepaired);
}

std::optional<SourceState> SourceServer::state_for(Address from, const CompareHead& head,
                                                   const Outbox& outbox) const {
  if (!is_for_me(from, head)) return std::nullopt;
  return state(head, outbox);
}

void SourceServer::on_durable() {
  copies_.on_durable();
  comparisons_.on_durable();
}

// ---- Probes and copies ----------------------------------------------------------------------

bool SourceServer::on_freshness(Address from, const FreshnessRequest& request) {
  if (!is_for_me(from, request)) return false;
  FreshnessReply reply{.repair = request.repair,
                       .source = context_.self,
                       .partition = request.partition,
                       .state = state(request, copies_),
                       .newest = {},
                       .records = 0};
  if (shows_data(reply.state)) {
    reply.records = context_.store.record_count(request.partition);
    context_.store.scan(request.partition, "", [&reply](const Record& record) {
      reply.newest = std::max(reply.newest, record.version);
      return true;
    });
  }
  copies_.send(shows_data(reply.state) ? context_.store.last_sequence() : 0, from, reply,
               identity_of(request.partition, request.number, context_.self, 0), request.attempt);
  return true;
}

bool SourceServer::on_fetch(Address from, const FetchRequest& request) {
  if (!is_for_me(from, request)) return false;
  FetchReply reply{.repair = request.repair,
                   .source = context_.self,
                   .partition = request.partition,
                   .state = state(request, copies_),
                   .chunk = request.chunk,
                   .records = {},
                   .more = false,
                   .last = {}};
  if (shows_data(reply.state)) {
    ChunkRoom room(request.chunk_bytes);
    context_.store.scan(request.partition, request.after, [&](const Record& record) {
      const bool is_beyond = !request.until.empty() && record.key > request.until;
      if (is_beyond) reply.last = request.until;
      reply.more = is_beyond || room.full();
      if (reply.more) {
        // This record only shows that more follow. The next chunk pays for reading it.
        context_.store.use().read_bytes -= record.key.size() + value_size(record.value);
        return false;
      }
      if (is_known(request.known, record)) return true;
      room.add(record);
      reply.records.push_back(record);
      return true;
    });
    if (reply.last.empty() && !reply.records.empty()) reply.last = reply.records.back().key;
  }
  copies_.send(shows_data(reply.state) ? context_.store.last_sequence() : 0, from, reply,
               identity_of(request.partition, request.number, context_.self, request.chunk),
               request.attempt);
  return true;
}

// ---- Comparisons ----------------------------------------------------------------------------

bool SourceServer::on_merkle(Address from, const MerkleAsk& ask) {
  if (!is_for_me(from, ask.head)) return false;
  MerkleTold told{.head = ask.head, .state = state(ask.head, comparisons_), .answer = {}};
  if (!trees_.keeps() && shows_data(told.state)) told.state = SourceState::unable;
  if (!shows_data(told.state)) {
    answer(from, told, 0);
    return true;
  }
  trees_.begin_comparison(ask.head.partition, from, ask.head.repair);
  const MonotonicTime ready = trees_.ready_at(ask.head.partition);
  if (ready > context_.env.now()) {
    const auto again = algo::find_if(early_, [&](const Early& each) {
      return each.from == from && each.ask.head.repair == ask.head.repair &&
             each.ask.head.step == ask.head.step;
    });
    if (again != early_.end() || early_.size() == Outbox::kAnswersMax) {
      if (again != early_.end()) again->ask = ask;  // its last try is the one that it listens for
      context_.bus.probe("merkle: request repeated during a build");
      told.state = SourceState::building;
      answer(from, told, 0);
      return true;
    }
    early_.push_back({from, ask});
    if (!tree_due_ || ready < *tree_due_) {
      tree_due_ = ready;
      context_.env.arm(kTreeTimer, ready);
    }
    return true;
  }
  const auto parts =
      reconcile::answer(trees_.replica(ask.head.partition), ask.request, trees_.options().exchange);
  if (!parts) return false;
  for (const reconcile::MerkleAnswer& part : *parts) {
    told.answer = part;
    answer(from, told, 0, part.part);
  }
  return true;
}

void SourceServer::on_tree_timer() {
  tree_due_.reset();
  for (const Early& each : std::exchange(early_, {})) {
    const bool fits = on_merkle(each.from, each.ask);
    if (!fits) {
      context_.bus.publish(fact::MessageRejected{.reason = "MerkleAsk: malformed"});
    }
  }
}

bool SourceServer::on_delta(Address from, const DeltaRequest& request) {
  if (!is_for_me(from, request.head)) return false;
  if (request.until && *request.until < request.since.offset) return false;
  DeltaReply reply{.head = request.head, .state = state(request.head, comparisons_)};
  if (!deltas_.keeps() && shows_data(reply.state)) reply.state = SourceState::unable;
  const std::uint64_t seq = shows_data(reply.state) ? deltas_.answer(request, reply) : 0;
  answer(from, reply, seq);
  return true;
}

bool SourceServer::on_pull(Address from, const PullRequest& request) {
  if (!is_for_me(from, request.head) || request.keys.empty()) return false;
  if (!std::is_sorted(request.keys.begin(), request.keys.end())) return false;
  PullReply reply{.head = request.head,
                  .state = state(request.head, comparisons_),
                  .covered = 0,
                  .records = {}};
  std::uint64_t seq = 0;
  if (shows_data(reply.state)) {
    ChunkRoom room(request.chunk_bytes);
    for (const Key& key : request.keys) {
      if (room.full()) break;
      ++reply.covered;
      std::optional<Record> record = context_.store.get(request.head.partition, key);
      if (!record || is_known(request.known, *record)) continue;
      room.add(*record);
      seq = std::max(seq, context_.store.sequence_of(request.head.partition, key));
      reply.records.push_back(*std::move(record));
    }
  }
  answer(from, reply, seq);
  return true;
}

bool SourceServer::on_push(Address from, const PushRequest& request) {
  if (!is_for_me(from, request.head)) return false;
  const PartitionId partition = request.head.partition;
  if (!context_.ascend_within(partition, request.records)) return false;
  for (const Record& record : request.records) {
    if (!well_formed(context_.store.rules(), record)) return false;
  }
  // Whether it is repaired itself does not matter: what it is given is news or it is not.
  CompareHead head = request.head;
  head.accept_unrepaired = true;
  PushReply reply{.head = request.head, .state = state(head, comparisons_), .changed = 0};
  if (shows_data(reply.state) && !context_.is_owner(partition)) {
    reply.state = SourceState::unable;
  }
  std::uint64_t seq = 0;
  if (shows_data(reply.state)) {
    for (const Record& record : request.records) {
      const StoreWrite write =
          context_.store.put(partition, record, MergeRule::merge, fact::WriteCause::repair);
      reply.changed += write.stored ? 1 : 0;
      seq = std::max(seq, write.seq);
    }
  }
  answer(from, reply, seq);
  return true;
}

template <class Reply>
void SourceServer::answer(Address to, const Reply& reply, std::uint64_t seq, std::uint32_t part) {
  const std::uint64_t identity = mix(identity_of(reply.head, Reply::kind), part);
  comparisons_.send(seq, to, reply, identity, reply.head.attempt);
}

}  // namespace rejoin::sync_detail
