#include "protocols/sync/repair_queue.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/random.hpp"
#include "model/records/node_list.hpp"

namespace rejoin::sync_detail {

bool RepairQueue::is_mine(const RepairRequest& request) const {
  return request.rule == SourceRule::each ? context_.is_incoming(request.partition)
                                          : context_.is_owner(request.partition);
}

void RepairQueue::add(RepairRequest request) {
  if (!is_mine(request)) {
    context_.bus.publish(fact::RepairFailed{request.partition, "not an owner of the partition", 0,
                                            fact::RepairFailed::Code::cancelled});
    return tell_ended(request);
  }
  Wanted wanted{.request = std::move(request),
                .accept_unrepaired = false,
                .failures = 0,
                .not_before = context_.env.now(),
                .asked_at = std::nullopt};
  if (context_.store.ready()) wanted.asked_at = context_.store.last_sequence();
  enqueue(std::move(wanted));
}

void RepairQueue::abandon(PartitionId partition, std::string_view reason) {
  short_.erase(partition);
  const auto from = orders_.lower_bound({partition, std::string()});
  auto to = from;
  std::vector<RepairRequest> ended;
  for (; to != orders_.end() && to->first.first == partition; ++to) {
    ended.push_back(std::move(waiting_.at(to->second).request));
    waiting_.erase(to->second);
  }
  orders_.erase(from, to);
  const auto at = active_.find(partition);
  if (at != active_.end()) {
    client_.cancel(at->second.question.repair);
    context_.bus.probe("repair: abandoned");
    context_.env.disarm(TimerId(kPauseTimers + partition.value));
    ended.push_back(std::move(at->second.wanted.request));
    const std::uint64_t rounds = at->second.rounds;
    active_.erase(at);
    context_.bus.publish(fact::RepairFailed{partition, std::string(reason), rounds,
                                            fact::RepairFailed::Code::cancelled});
    schedule(context_.env.now());
  }
  for (const RepairRequest& request : ended) tell_ended(request);
}

void RepairQueue::tell_ended(const RepairRequest& request, PassEnd end) const {
  if (request.on_end) request.on_end(end);
  if (!request.claims) ended_(request.partition, request.mechanism);
}

void RepairQueue::abandon_all(std::string_view reason) {
  short_.clear();
  while (!orders_.empty()) abandon(orders_.begin()->first.first, reason);
  while (!active_.empty()) abandon(active_.begin()->first, reason);
}

void RepairQueue::on_joined() {
  ++joins_;
  for (auto& [partition, wanted] : std::exchange(short_, {})) {
    add_missing(wanted.request.sources, context_.others());
    enqueue(std::move(wanted));
  }
}

bool RepairQueue::pending(PartitionId partition) const {
  const auto active = active_.find(partition);
  if (active != active_.end() && active->second.wanted.request.claims) return true;
  for (auto at = orders_.lower_bound({partition, std::string()});
       at != orders_.end() && at->first.first == partition; ++at) {
    if (waiting_.at(at->second).request.claims) return true;
  }
  return false;
}

void RepairQueue::enqueue(Wanted wanted) {
  schedule(wanted.not_before);
  const Waiting name{wanted.request.partition, wanted.request.mechanism};
  const auto [at, fresh] = orders_.try_emplace(name, last_order_ + 1);
  if (fresh) {
    waiting_.emplace(++last_order_, std::move(wanted));
    return;
  }
  // Invariant 2. What the first of them found here is remembered.
  Wanted& known = waiting_.at(at->second);
  // One that claims to repair does as much as one that does not, and more.
  if (known.request.claims && !wanted.request.claims) return tell_ended(wanted.request);
  add_missing(wanted.request.sources, known.request.sources);
  wanted.accept_unrepaired |= known.accept_unrepaired;
  wanted.failures = std::max(wanted.failures, known.failures);
  if (known.asked_at && (!wanted.asked_at || *known.asked_at < *wanted.asked_at)) {
    wanted.asked_at = known.asked_at;
  }
  // A pass that waited here goes on with others, and no second one waits in its place.
  const std::optional<RepairRequest> taken_over =
      known.request.claims ? std::nullopt : std::optional(std::move(known.request));
  known = std::move(wanted);
  if (taken_over) tell_ended(*taken_over);
}

void RepairQueue::schedule(MonotonicTime when) {
  when = std::max(when, context_.env.now());
  if (when >= armed_) return;
  armed_ = when;
  context_.env.arm(kQueueTimer, when);
}

void RepairQueue::let_start(bool may) {
  may_start_ = may;
  if (may) schedule(context_.env.now());
}

void RepairQueue::on_queue_timer() {
  armed_ = kForever;
  if (!may_start_) return;
  const MonotonicTime now = context_.env.now();
  MonotonicTime next = kForever;
  for (auto at = waiting_.begin(); at != waiting_.end();) {
    if (active_.size() >= context_.options.fetches_in_flight) return;  // an end schedules anew
    if (active_.contains(at->second.request.partition)) {
      ++at;
      continue;
    }
    if (at->second.not_before > now) {
      next = std::min(next, at->second.not_before);
      ++at;
      continue;
    }
    Wanted wanted = std::move(at->second);
    at = waiting_.erase(at);
    orders_.erase({wanted.request.partition, wanted.request.mechanism});
    if (wanted.request.rule == SourceRule::each && !is_mine(wanted.request)) {
      tell_ended(wanted.request);  // the move was finished while the log was replayed
    } else {
      start(std::move(wanted));
    }
  }
  if (next != kForever) schedule(next);
}

void RepairQueue::start(Wanted wanted) {
  const PartitionId partition = wanted.request.partition;
  CHECK_THAT(is_mine(wanted.request) && !active_.contains(partition));
  const std::uint64_t number = ++started_[partition];
  const auto monotonic = static_cast<std::uint64_t>(context_.env.now().time_since_epoch().count());
  const auto wall = static_cast<std::uint64_t>(context_.env.wall_now().time_since_epoch().count());
  if (!wanted.asked_at) wanted.asked_at = context_.store.last_sequence();
  if (!wanted.request.claims && wanted.request.merge != MergeRule::overwrite) {
    const auto refused = refused_passes_.find({partition, wanted.request.sources});
    wanted.accept_unrepaired |=
        refused != refused_passes_.end() && refused->second >= kRefusedPassesMax;
  }

  Repair repair;
  repair.question = {.repair = mix(mix(monotonic, wall), mix(partition.value, number)),
                     .partition = partition,
                     .accept_unrepaired = wanted.accept_unrepaired,
                     .number = number,
                     .round = 0};
  repair.started = context_.env.now();
  repair.joins = joins_;
  repair.next = candidates(wanted);
  const std::size_t owners = context_.map().owners_of(partition).size();
  // How many others make a majority of the owners, with this node or without. With them, every
  // write that a majority holds is among what is merged.
  const auto majority = [&repair, owners](bool own_counts) {
    const std::size_t others = owners / 2 + 1 - (own_counts ? 1 : 0);
    return std::min(std::max<std::size_t>(others, 1), repair.next.size());
  };
  const bool own_counts = vouches_(partition) && !context_.may_be_replaced();
  switch (wanted.request.rule) {
    case SourceRule::first:
    case SourceRule::freshest:
      repair.target = repair.least = 1;
      break;
    case SourceRule::quorum:
      // A wipe forgets what is here, so it takes a majority of others; without one, it merges.
      repair.target = majority(own_counts && !wanted.request.wipe);
      repair.least = majority(own_counts);
      break;
    case SourceRule::all:
      repair.target = repair.next.size();
      repair.least = majority(own_counts);
      break;
    case SourceRule::each:
      repair.target = repair.least = wanted.request.sources.size();
      break;
  }
  repair.needed = wanted.request.rule == SourceRule::each ? repair.least
                                                          : needed_without_owners(wanted.request);
  repair.least = std::max(repair.least, std::min(repair.needed, repair.next.size()));
  repair.target = std::max(repair.target, repair.least);
  if (wanted.accept_unrepaired && must_meet_write_quorums(wanted.request)) {
    ask_every_former_owner(repair);
  }
  const bool probe = wanted.request.rule == SourceRule::freshest && repair.next.size() > 1;
  repair.phase = probe ? Phase::probing : Phase::copying;
  repair.wanted = std::move(wanted);
  avoid_duplicates(repair);
  const RepairRequest& request = repair.wanted.request;
  context_.bus.publish(
      fact::RepairStarted{partition, repair.next, request.mechanism, request.claims});
  Repair& active = active_.emplace(partition, std::move(repair)).first->second;
  if (active.next.empty()) return settle(active);
  ask(active);
}

void RepairQueue::avoid_duplicates(Repair& repair) {
  const RepairRequest& request = repair.wanted.request;
  Question& question = repair.question;
  question.has_other_sources = repair.next.size() > 1 && request.merge != MergeRule::resolve;
  question.is_race = request.merge == MergeRule::overwrite;
  const bool has_copied = copied_before_.erase(request.partition) != 0;
  question.has_most = !request.wipe && (has_copied || request.transfer.is_upkeep);
  // Records that the sources skip must be durable here, too.
  if (has_copied) repair.seq = context_.store.last_sequence();
}

// Only owners take what they lack; a former one refuses it, and would count as unable to answer.
bool RepairQueue::gives(const Repair& repair, NodeId source) const {
  return repair.wanted.request.transfer.push &&
         context_.map().owns(source, repair.question.partition);
}

void RepairQueue::ask(Repair& repair) {
  const bool probing = repair.phase == Phase::probing;
  const auto takes_more = [&repair, probing] {
    if (probing) return true;
    if (repair.wanted.request.in_turn && repair.in_flight != 0) return false;
    return repair.in_flight + repair.copied.size() < repair.target;
  };
  while (!repair.next.empty() && takes_more()) {
    const NodeId source = repair.next.front();
    repair.next.erase(repair.next.begin());
    ++repair.in_flight;
    Transfer transfer = repair.wanted.request.transfer;
    transfer.push = gives(repair, source);
    std::erase(repair.pushed_to, source);
    if (transfer.push && context_.bus.is_audited()) repair.pushed_to.push_back(source);
    if (probing) {
      client_.probe(repair.question, source);
    } else {
      client_.transfer(repair.question, source, transfer);
    }
  }
  if (repair.in_flight == 0) end_round(repair);
}

// Everyone was asked and nobody is any more.
void RepairQueue::end_round(Repair& repair) {
  if (repair.phase == Phase::probing && !repair.fresh.empty()) {
    rank(repair);
    return ask(repair);
  }
  const bool may_ask_again =
      !repair.refused.empty() && repair.question.round + 1 < context_.options.fetch_attempts;
  if (may_ask_again && !all_wait_for_each_other(repair)) {
    ++repair.question.round;
    repair.unrepaired = 0;
    repair.next = std::move(repair.refused);
    repair.refused.clear();
    context_.env.arm(TimerId(kPauseTimers + repair.question.partition.value),
                     context_.env.now() + context_.options.retry_backoff);
    return;
  }
  const bool all_heard = repair.refused.empty() && !repair.any_unheard;
  const bool is_enough =
      repair.copied.size() >= repair.least && repair.to_hear == 0 && !misses_current_owners(repair);
  if (repair.phase == Phase::copying && (all_heard || is_enough)) {
    repair.is_short = repair.copied.size() < repair.least;
    return settle(repair);
  }
  fail(repair.question.partition,
       repair.any_unrepaired    ? "no source but unrepaired ones; the next try accepts them"
       : repair.any_incomplete  ? "too few sources have a complete copy, and another one was silent"
       : !repair.copied.empty() ? "too few sources answered"
       : repair.refused.empty() ? "no source answered"
                                : "no source is able to answer");
}

// As after a power cut of all owners: to ask on would keep every other partition waiting. What a
// majority holds is whole, repaired or not; one source, or a wipe, may be better off later.
bool RepairQueue::all_wait_for_each_other(const Repair& repair) const {
  const RepairRequest& request = repair.wanted.request;
  const std::size_t owners = context_.map().owners_of(repair.question.partition).size();
  const bool is_hopeless = repair.wanted.has_waited || (is_by_majority(request) && !request.wipe);
  // A repair that asks only one source cannot hear the same from the other owners.
  const bool has_no_other_source = repair.wanted.has_waited && request.claims &&
                                   request.rule != SourceRule::each && repair.unrepaired == 1 &&
                                   request.sources.size() == 1;
  return is_hopeless && (repair.unrepaired + 1 >= owners || has_no_other_source);
}

void RepairQueue::on_pause_timer(PartitionId partition) {
  const auto at = active_.find(partition);
  if (at == active_.end() || at->second.in_flight != 0) return;
  if (at->second.phase != Phase::settling) ask(at->second);
}

void RepairQueue::on_probed(std::uint64_t id, const Freshness& freshness, Outcome outcome) {
  Repair* const repair = find(id);
  CHECK_THAT(repair != nullptr && repair->phase == Phase::probing && repair->in_flight > 0);
  --repair->in_flight;
  if (outcome == Outcome::answered || outcome == Outcome::incomplete) {
    repair->fresh.push_back(freshness);
  } else {
    repair->any_unrepaired |= outcome == Outcome::unrepaired;
    if (outcome == Outcome::unrepaired) ++repair->unrepaired;
    repair->refused.push_back(freshness.node);
  }
  if (repair->in_flight == 0) end_round(*repair);
}

// Freshest first: the newest version, then the most records, then the order that was asked for.
void RepairQueue::rank(Repair& repair) {
  const std::vector<NodeId> order = candidates(repair.wanted);
  const auto place = [&order](NodeId node) { return algo::find(order, node) - order.begin(); };
  std::vector<Freshness>& fresh = repair.fresh;
  algo::stable_sort(fresh, [&place](const Freshness& a, const Freshness& b) {
    if (a.newest != b.newest) return b.newest < a.newest;
    if (a.records != b.records) return a.records > b.records;
    if (place(a.node) != place(b.node)) return place(a.node) < place(b.node);
    return a.node < b.node;
  });
  repair.any_unheard = !repair.refused.empty();
  repair.next.clear();
  for (const Freshness& source : fresh) repair.next.push_back(source.node);
  repair.refused.clear();
  repair.phase = Phase::copying;
}

void RepairQueue::on_round(std::uint64_t id) {
  Repair* const repair = find(id);
  CHECK_THAT(repair != nullptr);
  ++repair->rounds;
}

void RepairQueue::on_records(std::uint64_t id, std::vector<Record> records) {
  Repair* const repair = find(id);
  CHECK_THAT(repair != nullptr && repair->phase == Phase::copying);
  repair->records += records.size();
  if (!repair->wanted.request.wipe) return merge(*repair, records);
  repair->buffer.insert(repair->buffer.end(), std::make_move_iterator(records.begin()),
                        std::make_move_iterator(records.end()));
}

void RepairQueue::merge(Repair& repair, const std::vector<Record>& records) {
  const RepairRequest& request = repair.wanted.request;
  for (const Record& record : records) {
    const std::optional<Record> before = context_.store.get(request.partition, record.key);
    // Without versions, a moving replica must not overwrite what clients have written meanwhile.
    if (before && request.rule == SourceRule::each &&
        context_.store.options().versions == VersionScheme::none &&
        context_.store.sequence_of(request.partition, record.key) > repair.wanted.asked_at) {
      continue;
    }
    const bool same = before == record;
    // The record that this overwrites may be newer, and no log would send it again.
    if (before && !same && request.merge == MergeRule::overwrite) {
      deltas_.forget_positions(request.partition);
    }
    const StoreWrite write =
        context_.store.put(request.partition, record, request.merge, fact::WriteCause::repair);
    if (write.stored && !same) ++repair.changed;
    repair.seq = std::max(repair.seq, write.seq);
  }
}

// Invariant 5. Owners are those of now: who was one when the repair began may hold nothing any
// more. While owners are missing, those who hold a write with this node may be the missing ones.
bool RepairQueue::may_wipe(const Repair& repair) const {
  if (!repair.wanted.request.wipe || repair.question.accept_unrepaired) return false;
  if (repair.copied.empty()) return false;
  const std::vector<NodeId>& owners = context_.map().owners_of(repair.question.partition);
  if (owners.size() < context_.replication) return false;
  std::size_t others = 0;
  std::size_t copied = 0;
  for (const NodeId owner : owners) {
    if (owner == context_.self) continue;
    ++others;
    if (contains(repair.copied, owner)) ++copied;
  }
  const bool quorum = repair.wanted.request.rule == SourceRule::quorum;
  return copied == others || (quorum && copied >= owners.size() / 2 + 1);
}

// Clients write while sources are asked. What they wrote since the repair was asked for may be at
// no source yet, so it is put back; under `newest` it stays if it is newer, under `overwrite` it
// stays unless a source sends the same key.
void RepairQueue::wipe(Repair& repair) {
  const PartitionId partition = repair.question.partition;
  CHECK_THAT(repair.wanted.asked_at.has_value());
  std::vector<Record> kept;
  context_.store.scan(partition, "", [&](const Record& record) {
    if (context_.store.sequence_of(partition, record.key) > *repair.wanted.asked_at) {
      kept.push_back(record);
    }
    return true;
  });
  deltas_.forget_positions(partition);
  repair.seq = std::max(repair.seq, context_.store.drop(partition));
  for (const Record& record : kept) {
    const StoreWrite write =
        context_.store.put(partition, record, MergeRule::overwrite, fact::WriteCause::repair);
    repair.seq = std::max(repair.seq, write.seq);
  }
}

void RepairQueue::on_copied(std::uint64_t id, NodeId source, Outcome outcome) {
  Repair* const repair = find(id);
  CHECK_THAT(repair != nullptr && repair->phase == Phase::copying && repair->in_flight > 0);
  --repair->in_flight;
  const bool met = outcome == Outcome::answered || outcome == Outcome::incomplete;
  if (met) repair->heard.push_back(source);
  if (met && repair->to_hear != 0) --repair->to_hear;
  if (met && gives(*repair, source)) {
    met_(repair->question.partition, source, repair->started);
  }
  switch (outcome) {
    case Outcome::answered:
      repair->copied.push_back(source);
      if (repair->copied.size() != repair->target) break;
      if (!misses_current_owners(*repair)) return settle(*repair);
      ++repair->target;
      break;
    case Outcome::incomplete:
      context_.bus.probe("repair: source has lost data");
      repair->any_incomplete = true;
      break;
    case Outcome::unrepaired:
      repair->any_unrepaired = true;
      context_.bus.probe("repair: source is itself unrepaired");
      ++repair->unrepaired;
      repair->refused.push_back(source);
      break;
    case Outcome::unable:
      repair->refused.push_back(source);
      break;
    case Outcome::silent:
      repair->any_unheard = true;
      repair->silent.push_back(source);
      break;
  }
  ask(*repair);
}

void RepairQueue::settle(Repair& repair) {
  CHECK_THAT(repair.in_flight == 0);
  repair.phase = Phase::settling;
  algo::erase_if(repair.pushed_to,
                 [&repair](NodeId node) { return !contains(repair.copied, node); });
  repair.is_short |=
      repair.copied.size() < repair.needed || repair.to_hear != 0 || misses_current_owners(repair);
  if (may_wipe(repair)) wipe(repair);
  merge(repair, std::exchange(repair.buffer, {}));
  if (repair.seq <= context_.store.durable_sequence()) complete(repair.question.partition);
}

void RepairQueue::on_durable() {
  const std::uint64_t durable = context_.store.durable_sequence();
  std::vector<PartitionId> done;
  for (const auto& [partition, repair] : active_) {
    if (repair.phase == Phase::settling && repair.seq <= durable) done.push_back(partition);
  }
  for (const PartitionId partition : done) complete(partition);
}

void RepairQueue::complete(PartitionId partition) {
  const auto at = active_.find(partition);
  const MonotonicTime started = at->second.started;
  const RepairRequest request = std::move(at->second.wanted.request);
  if (!refused_passes_.empty()) refused_passes_.erase({partition, request.sources});
  const bool claims = request.claims && !at->second.is_short;
  const PassEnd end = at->second.is_short ? PassEnd::incomplete : PassEnd::complete;
  fact::RepairCompleted fact{partition, at->second.records, at->second.changed, started,
                             claims,    at->second.rounds};
  if (request.transfer.pull && request.transfer.pulls_new_keys)
    fact.pulled_from = at->second.copied;
  fact.pushed_to = std::move(at->second.pushed_to);
  context_.bus.audit(at->second.seq <= context_.store.durable_sequence(),
                     "a repair completes only when its records are durable",
                     AUDIT_VALUES(partition, at->second.seq, context_.store.durable_sequence()));
  context_.bus.audit(!claims || at->second.copied.size() >= at->second.needed,
                     "a repair that claims to be whole has met every write quorum",
                     AUDIT_VALUES(partition, at->second.copied, at->second.needed));
  if (request.claims && at->second.is_short) {
    context_.bus.probe("repair: too few sources");
    // A former owner may hold it, whoever owns it now.
    Wanted again{.request = request, .asked_at = std::nullopt};
    const std::size_t asked = again.request.sources.size();
    add_missing(again.request.sources, context_.others());
    if (at->second.joins == joins_ && again.request.sources.size() == asked) {
      short_[partition] = std::move(again);
    } else {
      again.not_before = context_.env.now() + context_.options.retry_backoff;
      enqueue(std::move(again));
    }
  }
  const auto next = orders_.lower_bound({partition, ""});
  const bool is_followed = next != orders_.end() && next->first.first == partition;
  if (request.rule == SourceRule::each || at->second.is_short ||
      (is_followed && (at->second.records != 0 || at->second.question.has_most)))
    copied_before_.insert(partition);
  client_.cancel(at->second.question.repair);
  active_.erase(at);
  context_.bus.publish(fact);
  if (request.claims) completed_(partition, started, claims);
  schedule(context_.env.now());
  tell_ended(request, end);
}

RepairQueue::Repair* RepairQueue::find(std::uint64_t id) {
  for (auto& [partition, repair] : active_) {
    if (repair.question.repair == id) return &repair;
  }
  return nullptr;
}

}  // namespace rejoin::sync_detail
