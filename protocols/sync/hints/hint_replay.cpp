#include "protocols/sync/hints/hint_replay.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/text/hint_ends.hpp"
#include "model/tree_map.hpp"
#include "protocols/audit/node_audit.hpp"

namespace rejoin::sync_detail {

namespace {

using hint_end::kAwayTooLong;
using hint_end::kOlderThanLifetime;
using hint_end::kOlderThanWindow;
using hint_end::kTooMany;

constexpr const char* kDelivered = fact::HintEnded::kDelivered;
constexpr const char* kOtherLife = "its owner is another incarnation now";
constexpr const char* kNobody = "its owner was never a member";

std::uint64_t identity_of(std::uint64_t seq, NodeId target) {
  return mix(seq, target.value);
}

}  // namespace

void HintReplay::start() {
  next_round_ = context_.env.now() + options_.retry;
  log_.start();
}

bool HintReplay::ready() const {
  return log_.ready();
}

// ---- Keeping -------------------------------------------------------------------------------

std::optional<std::uint64_t> HintReplay::keep(NodeId owner, const Record& record) {
  CHECK_THAT(log_.ready() && owner != context_.self);
  Line& line = lines_[owner];
  const auto known = line.newest.find(record.key);
  if (known != line.newest.end() && log_.hints().at(known->second).record == record) {
    if (NodeAudit* const audit = context_.bus.node_audit()) {
      audit->on_hinted(owner, record.key);
      context_.bus.audit(log_.hints().at(known->second).record.origin == record.origin,
                         "only tries of one write share a hint",
                         AUDIT_VALUES(owner, record.key, record.origin));
    }
    return known->second;
  }
  const MonotonicTime now = context_.env.now();
  if (!line.missing) {
    line.missing = now;
    line.reachable = false;
  }
  // The owner may have been back without sending this node anything.
  if (*line.missing < absences_.returned(owner)) line.missing = now;
  // The detector may be cut off from an owner that this node still hears.
  const bool is_silent =
      !last_heard_.contains(owner) || now - last_heard_.at(owner) >= options_.window;
  const bool away_too_long =
      now - *line.missing >= options_.window || (is_silent && absences_.exceeds_window(owner, now));
  context_.bus.audit(!away_too_long || is_silent,
                     "hints stop only for an owner that has been silent for `window`",
                     AUDIT_VALUES(owner, now, line.missing, options_.window));
  if (!away_too_long && log_.hints().size() >= options_.cap) make_room();
  if (away_too_long || log_.hints().size() >= options_.cap) {
    context_.bus.publish(fact::HintEnded{.owner = owner,
                                         .key = record.key,
                                         .origin = record.origin,
                                         .how = away_too_long ? kAwayTooLong : kTooMany});
    return std::nullopt;
  }
  if (idle()) next_round_ = now + options_.retry;
  const std::uint64_t seq =
      log_.keep({.owner = owner,
                 .incarnation = context_.cluster.state().highest_incarnation(owner),
                 .kept = context_.env.wall_now(),
                 .record = record});
  adopt(log_.hints().at(seq));
  arm();
  return seq;
}

void HintReplay::adopt(const Hint& hint) {
  Line& line = lines_[hint.owner];
  line.waiting.insert(hint.seq);
  line.newest[hint.record.key] = hint.seq;
  by_age_.emplace(hint.kept.time_since_epoch().count(), hint.seq);
  must_check_owners_ |= hint.incarnation.is_none();
}

void HintReplay::forget(std::uint64_t seq, const std::string& how) {
  const Hint& hint = log_.hints().at(seq);
  Line& line = lines_[hint.owner];
  if (NodeAudit* const audit = context_.bus.node_audit()) {
    audit->on_hint_ended(seq, how == kDelivered);
    const Incarnation life = context_.cluster.state().highest_incarnation(hint.owner);
    context_.bus.audit(how == kDelivered || held_elsewhere_.contains(seq) ||
                           context_.env.wall_now() - hint.kept > lifetime() || life.is_none() ||
                           (options_.by_incarnation && life != hint.incarnation),
                       "a hint is given up only when it has expired",
                       AUDIT_VALUES(hint.owner, hint.kept, context_.env.wall_now(), lifetime()));
  }
  line.waiting.erase(seq);
  line.lent.erase(seq);
  const auto newest = line.newest.find(hint.record.key);
  if (newest != line.newest.end() && newest->second == seq) line.newest.erase(newest);
  line.under_way -= in_flight_.erase(seq);
  attempts_.erase(seq);
  by_age_.erase({hint.kept.time_since_epoch().count(), seq});
  // Who owns its key now has it, unless that is its owner again.
  const bool held = held_elsewhere_.erase(seq) != 0 && !owns(hint.owner, hint.record.key);
  log_.end(seq, held ? kDelivered : how);
}

// What others hold goes first: the oldest of it.
void HintReplay::make_room() {
  for (const std::uint64_t seq : held_elsewhere_) {
    if (lines_.at(log_.hints().at(seq).owner).lent.contains(seq)) return forget(seq, kTooMany);
  }
}

// Why it will never be delivered.
std::optional<std::string> HintReplay::hopeless(const Hint& hint) const {
  if (context_.env.wall_now() - hint.kept > lifetime())
    return lifetime() == options_.window ? kOlderThanWindow : kOlderThanLifetime;
  const Incarnation now = context_.cluster.state().highest_incarnation(hint.owner);
  if (now == Incarnation{}) return kNobody;
  if (options_.by_incarnation && now != hint.incarnation) return kOtherLife;
  return std::nullopt;
}

// ---- Who is there --------------------------------------------------------------------------

void HintReplay::note_heard(Address from) {
  // A node that has never moved has its own number as its address, which saves the search.
  const Member* const likely = context_.member(NodeId(from.value));
  if (likely != nullptr && likely->address == from) {
    last_heard_[likely->node] = context_.env.now();
    return;
  }
  for (const auto& [node, member] : context_.cluster.state().members) {
    if (member.address == from) last_heard_[node] = context_.env.now();
  }
}

void HintReplay::heard(Address from) {
  if (!is_client(from)) note_heard(from);
  for (auto& [owner, line] : lines_) {
    const Member* const member = context_.member(owner);
    if (member == nullptr || member->address != from) continue;
    if (line.waiting.empty() && line.lent.empty() && line.under_way == 0) {
      const NodeId here = owner;
      lines_.erase(here);  // nothing is kept for it, and it is not away
      return;
    }
    line.missing.reset();
    line.probing = false;
    if (std::exchange(line.reachable, true)) return;
    // Not from inside: whoever tells is in the middle of something.
    if (!line.waiting.empty()) context_.env.arm(kHintTimer, context_.env.now());
    return;
  }
}

void HintReplay::on_cluster_changed(const local::ClusterChanged& changed) {
  if (!log_.ready()) return;
  must_check_owners_ = true;
  for (const auto* nodes : {&changed.joined, &changed.updated}) {
    for (const NodeId node : *nodes) {
      const auto line = lines_.find(node);
      if (line != lines_.end()) line->second.reachable = true;
    }
  }
  // A new map: others may be who the hints go to, or their owner again.
  take_back_lent();
  if (changed.old_map != nullptr || changed.from_snapshot) begin_round();
  pump();
}

void HintReplay::take_back_lent() {
  for (auto& [owner, line] : lines_) {
    for (auto at = line.lent.begin(); at != line.lent.end();) {
      const std::uint64_t seq = *at;
      const Hint& hint = log_.hints().at(seq);
      const bool back =
          held_elsewhere_.contains(seq) ? is_for_owner(hint) : !targets_of(hint).empty();
      at = back ? line.lent.erase(at) : std::next(at);
      if (back) line.waiting.insert(seq);
    }
  }
}

void HintReplay::drop_hopeless() {
  const bool checks_all = std::exchange(must_check_owners_, false);
  TreeMap<std::uint64_t, std::string> gone;
  for (const auto& [kept, seq] : by_age_) {
    std::optional<std::string> why = hopeless(log_.hints().at(seq));
    if (!why && !checks_all) break;
    if (!why) continue;
    if (in_flight_.contains(seq)) {
      must_check_owners_ |= checks_all;
    } else {
      gone.emplace(seq, *std::move(why));
    }
  }
  for (const auto& [seq, why] : gone) forget(seq, why);
}

// Every owner is worth a try.
void HintReplay::begin_round() {
  drop_hopeless();
  for (auto& [owner, line] : lines_) {
    line.refused = false;
    line.probing = line.probing || !line.reachable;
    line.reachable = true;
  }
  next_round_ = context_.env.now() + options_.retry;
}

// ---- Sending -------------------------------------------------------------------------------

std::vector<NodeId> HintReplay::owners_of(const Key& key) const {
  const PartitionMap& map = context_.map();
  if (map.partition_count() == 0) return {};
  return map.owners_of(partition_of(key, map.partition_count()));
}

bool HintReplay::owns(NodeId node, const Key& key) const {
  const std::vector<NodeId> owners = owners_of(key);
  return algo::find(owners, node) != owners.end();
}

// None: nobody who is to have it is a member.
std::vector<NodeId> HintReplay::targets_of(const Hint& hint) const {
  if (owns(hint.owner, hint.record.key)) {
    if (context_.member(hint.owner) == nullptr) return {};
    return {hint.owner};
  }
  const std::vector<NodeId> owners = owners_of(hint.record.key);
  const bool all_members =
      algo::all_of(owners, [this](NodeId owner) { return context_.member(owner) != nullptr; });
  return all_members ? owners : std::vector<NodeId>{};
}

// The next hint of the next owner in turn.
std::optional<std::uint64_t> HintReplay::choose() {
  auto at = lines_.upper_bound(last_served_);
  for (std::size_t n = 0; n < lines_.size(); ++n, ++at) {
    if (at == lines_.end()) at = lines_.begin();
    const Line& line = at->second;
    if (!line.may_be_sent()) continue;
    last_served_ = at->first;
    return options_.newest_first ? *line.waiting.rbegin() : *line.waiting.begin();
  }
  return std::nullopt;
}

void HintReplay::pump() {
  if (!log_.ready() || !context_.store.ready()) return;
  while (in_flight_.size() < context_.page(kInFlightMax) && may_send_ <= context_.env.now()) {
    const std::optional<std::uint64_t> seq = choose();
    if (!seq) break;
    const Hint& hint = log_.hints().at(*seq);
    if (const auto why = hopeless(hint)) {
      forget(*seq, *why);
      continue;
    }
    const std::vector<NodeId> targets = targets_of(hint);
    if (targets.empty()) {
      Line& line = lines_[hint.owner];
      line.reachable = context_.member(hint.owner) != nullptr;
      // It waits for another node, and must not hold up the hints that its owner can take.
      if (line.reachable) line.lent.insert(line.waiting.extract(*seq));
      continue;
    }
    if (probe(hint.owner, targets)) continue;
    if (!take_permit(targets.front())) {
      last_served_ = NodeId(hint.owner.value - 1);  // It keeps its turn.
      break;
    }
    send(hint, targets);
  }
  arm();
}

bool HintReplay::probe(NodeId owner, const std::vector<NodeId>& targets) {
  Line& line = lines_[owner];
  const auto doubted = algo::find_if(targets, [&](NodeId target) {
    return target == line.silent || (target == owner && line.probing);
  });
  if (doubted == targets.end()) return false;
  line.reachable = false;
  const MonotonicTime now = context_.env.now();
  if (!line.probing && now < line.next_probe) return true;
  line.next_probe = now + context_.options.fetch_timeout;
  const HintProbe message{.owner = owner, .number = ++probes_[owner]};
  context_.env.send_message(context_.member(*doubted)->address, Transport::stream, message,
                            Purpose::repair, identity_of(message.number, owner));
  return true;
}

bool HintReplay::on_probed(Address from, const HintProbeReply& reply) {
  if (is_client(from)) return false;
  const auto line = lines_.find(reply.owner);
  if (line == lines_.end() || reply.number <= line->second.early_probes) return true;
  line->second.probing = false;
  line->second.silent = {};
  line->second.reachable = true;
  pump();
  return true;
}

bool HintReplay::take_permit(NodeId target) {
  Throttle* const throttle = context_.bus.throttle();
  return throttle == nullptr || permit_.take([&] {
    throttle->wait(context_.member(target)->address, Throttle::Direction::send, [this] {
      permit_.give();
      pump();
    });
  });
}

void HintReplay::send(const Hint& hint, const std::vector<NodeId>& targets) {
  const MonotonicTime now = context_.env.now();
  Line& line = lines_[hint.owner];
  line.waiting.erase(hint.seq);
  ++line.under_way;
  Sent& sent = in_flight_[hint.seq];
  sent.owner = hint.owner;
  sent.deadline = now + context_.options.fetch_timeout;
  sent.targets.insert(targets.begin(), targets.end());
  sent.to_owner = targets.size() == 1 && targets.front() == hint.owner;
  const std::uint32_t attempt = attempts_[hint.seq]++;
  if (options_.throttle_bytes_per_s != 0) {
    constexpr std::uint64_t kNanoseconds = 1'000'000'000;
    const std::uint64_t bytes = size_of(hint) * targets.size();
    const std::uint64_t wait = bytes * kNanoseconds / options_.throttle_bytes_per_s;
    const std::size_t members = context_.cluster.state().members->size();
    const std::uint64_t senders = options_.throttle_shared && members > 1 ? members - 1 : 1;
    may_send_ = now + Duration(static_cast<std::int64_t>(wait * senders));
  }
  for (const NodeId target : targets) {
    if (target == context_.self) {
      const PartitionId partition = partition_of(hint.record.key, context_.map().partition_count());
      sent.own_seq =
          context_.store.put(partition, hint.record, MergeRule::merge, fact::WriteCause::repair)
              .seq;
      continue;
    }
    const HintDelivery message{
        .life = log_.life(), .seq = hint.seq, .target = target, .record = hint.record};
    context_.env.send_message(context_.member(target)->address, Transport::stream, message,
                              Purpose::repair, identity_of(hint.seq, target), attempt);
  }
  const bool held_already = sent.own_seq != 0 && sent.own_seq <= context_.store.durable_sequence();
  if (held_already) held_by(hint.seq, context_.self);
}

// ---- What comes of it ----------------------------------------------------------------------

bool HintReplay::on_delivered(Address from, const HintDelivered& message) {
  if (is_client(from)) return false;
  if (!log_.ready() || message.life != log_.life()) return true;  // of what was lost with a disk
  const auto at = in_flight_.find(message.seq);
  const Member* const member = context_.member(message.target);
  if (member == nullptr || member->address != from) return true;
  const auto hint = log_.hints().find(message.seq);
  if (hint == log_.hints().end()) return true;
  lines_[hint->second.owner].is_overdue = false;
  if (at == in_flight_.end()) {
    // A late answer is as good as any, and saves sending the hint again.
    if (message.accepted && message.target == hint->second.owner && is_for_owner(hint->second))
      forget(message.seq, kDelivered);
    pump();
    return true;
  }
  if (!at->second.targets.contains(message.target)) return true;
  if (message.accepted) {
    held_by(message.seq, message.target);
  } else {
    // It has a newer map, or an older one: another round will know.
    lines_[at->second.owner].refused = true;
    take_back(message.seq);
  }
  pump();
  return true;
}

void HintReplay::on_store_durable() {
  std::vector<std::uint64_t> held;
  for (const auto& [seq, sent] : in_flight_) {
    const bool own = sent.targets.contains(context_.self);
    if (own && sent.own_seq <= context_.store.durable_sequence()) held.push_back(seq);
  }
  for (const std::uint64_t seq : held) held_by(seq, context_.self);
  if (!held.empty()) pump();
}

void HintReplay::held_by(std::uint64_t seq, NodeId target) {
  Sent& sent = in_flight_.at(seq);
  context_.bus.audit(target != context_.self || sent.own_seq <= context_.store.durable_sequence(),
                     "a hint is delivered only when its write is durable",
                     AUDIT_VALUES(seq, sent.own_seq, context_.store.durable_sequence()));
  sent.targets.erase(target);
  if (!sent.targets.empty()) return;
  if (sent.to_owner) return forget(seq, kDelivered);
  Line& line = lines_[sent.owner];
  --line.under_way;
  in_flight_.erase(seq);
  context_.bus.probe("hints: delivered to other owners");
  held_elsewhere_.insert(seq);
  // The map may have changed while the answer was on its way.
  (is_for_owner(log_.hints().at(seq)) ? line.waiting : line.lent).insert(seq);
}

bool HintReplay::is_for_owner(const Hint& hint) const {
  return targets_of(hint) == std::vector<NodeId>{hint.owner};
}

bool HintReplay::idle() const {
  return in_flight_.empty() &&
         algo::all_of(lines_, [](const auto& line) { return line.second.waiting.empty(); });
}

void HintReplay::take_back(std::uint64_t seq) {
  context_.bus.probe("hints: delivery failed");
  const auto sent = in_flight_.extract(seq);
  Line& line = lines_[sent.mapped().owner];
  --line.under_way;
  line.waiting.insert(seq);
  line.reachable = false;
}

void HintReplay::take_back_overdue() {
  std::vector<std::uint64_t> overdue;
  for (const auto& [seq, sent] : in_flight_) {
    if (sent.deadline <= context_.env.now()) overdue.push_back(seq);
  }
  for (const std::uint64_t seq : overdue) {
    const Sent& sent = in_flight_.at(seq);
    Line& line = lines_[sent.owner];
    line.is_overdue = true;
    line.early_probes = probes_[sent.owner];
    for (const NodeId target : sent.targets) {
      if (target != context_.self) line.silent = target;
    }
    take_back(seq);
  }
}

void HintReplay::on_timer() {
  if (!log_.ready()) return;
  take_back_overdue();
  if (next_round_ <= context_.env.now()) begin_round();
  pump();
}

// Nothing is armed while there is nothing to deliver. What is lent waits for a map, and ends when
// it is too old.
void HintReplay::arm() {
  if (log_.hints().empty()) return context_.env.disarm(kHintTimer);
  if (idle()) return context_.env.arm(kHintTimer, context_.env.now() + lifetime());
  MonotonicTime next = std::max(next_round_, context_.env.now());
  for (const auto& [seq, sent] : in_flight_) next = std::min(next, sent.deadline);
  const bool more =
      algo::any_of(lines_, [](const auto& line) { return line.second.may_be_sent(); });
  if (more && in_flight_.size() < context_.page(kInFlightMax) && !permit_.is_awaited())
    next = std::min(next, may_send_);
  context_.env.arm(kHintTimer, next);
}

void HintReplay::on_io(const IoDone& done) {
  switch (log_.on_io(done)) {
    case HintLog::Progress::none:
      return;
    case HintLog::Progress::recovered:
      for (const auto& [seq, hint] : log_.hints()) adopt(hint);
      arm();
      return;
    case HintLog::Progress::durable:
      context_.bus.publish(fact::HintsDurable{.up_to = log_.durable_sequence()});
      context_.bus.post(local::HintsDurable{.up_to = log_.durable_sequence()});
      return;
  }
}

// ---- The side of the owner -----------------------------------------------------------------

void HintTaker::on_store_ready() {
  for (const auto& [key, message] : std::exchange(early_, {}))
    (void)on_delivery(key.first, message);
  retry_probes();
}

void HintTaker::retry_probes() {
  for (const auto& [key, probe] : std::exchange(early_probes_, {}))
    (void)on_probe(key.first, probe);
}

bool HintTaker::on_probe(Address from, const HintProbe& probe) {
  if (is_client(from)) return false;
  // Without a map this node takes no hints, so an answer would only have them all sent again.
  if (!context_.store.ready() || context_.map().partition_count() == 0) {
    if (early_probes_.size() < Outbox::kAnswersMax) early_probes_[{from, probe.owner}] = probe;
  } else if (!answers_.full()) {
    // Behind the answers to earlier hints, which then need not be sent again.
    answers_.send(context_.store.last_sequence(), from, HintProbeReply{probe.owner, probe.number},
                  identity_of(probe.number, probe.owner));
  }
  return true;
}

bool HintTaker::on_delivery(Address from, const HintDelivery& message) {
  if (is_client(from) || message.target != context_.self) return false;
  if (!well_formed(context_.store.rules(), message.record)) return false;
  if (!context_.store.ready()) {
    if (early_.size() < Outbox::kAnswersMax) early_[{from, message.seq}] = message;
    return true;
  }
  if (context_.map().partition_count() == 0 || answers_.full()) return true;
  const PartitionId partition = partition_of(message.record.key, context_.map().partition_count());
  HintDelivered reply{.life = message.life,
                      .seq = message.seq,
                      .target = context_.self,
                      .accepted = context_.is_owner(partition)};
  StoreWrite write;
  if (reply.accepted) {
    write =
        context_.store.put(partition, message.record, MergeRule::merge, fact::WriteCause::repair);
  }
  answers_.send(write.seq, from, reply, identity_of(reply.seq, reply.target));
  return true;
}

}  // namespace rejoin::sync_detail
