#include "protocols/raft/raft.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/mutant.hpp"
#include "protocols/audit/timers.hpp"
#include "protocols/node/dispatch.hpp"
#include "protocols/node/sending.hpp"
#include "protocols/raft/file_names.hpp"

namespace rejoin::raft {

namespace {

constexpr GroupId kNoGroup{0};
// In one frame. A heartbeat is at most 96 bytes long, so that these always fit a datagram.
constexpr std::size_t kBeatsMax = 10;
static_assert(kBeatsMax * 96 + 16 <= kDatagramBytesMax);

// Ids of timers and file operations within the component: (group << 8 | what).
enum class Id : std::uint8_t { wake = 1, read_log, write_log, read_snapshot, save_snapshot, links };

std::uint64_t id_of(GroupId group, Id what) {
  return std::uint64_t{group.value} << 8U | static_cast<std::uint64_t>(what);
}
GroupId group_of(std::uint64_t id) {
  return GroupId(static_cast<std::uint32_t>(id >> 8U));
}

template <class M>
const Header& head_of(const M& message) {
  return message.header;
}
const Header& head_of(const Message& message) {
  return header_of(message);
}

bool is_blocked(SyncBlocks blocks, const Message& message) {
  return blocks != SyncBlocks::nothing &&
         (blocks == SyncBlocks::everything || std::holds_alternative<AppendEntries>(message));
}

}  // namespace

Raft::Raft(Env& machine, NodeBus& bus, NodeId self, const RaftOptions& options)
    : env_(machine, Channel::raft, kComponentName),
      bus_(bus),
      self_(self),
      options_(options),
      log_(env_, kLogFile),
      links_(options) {}

void Raft::add_group(GroupId id, StateMachine& machine) {
  CHECK_THAT(!id.is_none() && reads_left_ == 0);
  insert(id).machine = &machine;
}

Raft::Group& Raft::insert(GroupId id) {
  if (Group* const known = find(id)) return *known;
  const auto place = std::ranges::upper_bound(groups_, id, {}, &std::pair<GroupId, Group>::first);
  return groups_.emplace(place, id, Group{})->second;
}

void Raft::halt(HaltCode code, std::string_view reason) {
  halted_ = true;
  env_.halt_with(code, reason);
}

// ---- Start -----------------------------------------------------------------------------------

void Raft::start() {
  reads_left_ = 1 + groups_.size();
  env_.read(kLogFile, IoToken(id_of(kNoGroup, Id::read_log)));
  for (const auto& [id, group] : groups_) {
    env_.read(snapshot_file(id), IoToken(id_of(id, Id::read_snapshot)));
  }
}

void Raft::on_read(IoToken token, const IoDone& done) {
  CHECK_THAT(reads_left_ > 0);
  if (done.status == IoStatus::failed)
    return halt(HaltCode::disk_failed, "raft: a file cannot be read");
  const GroupId id = group_of(token.value);
  if (id == kNoGroup) {
    log_found_ = done.status == IoStatus::ok;
    log_file_ = done.data;
  } else {
    group(id).snapshot_file = done.data;
  }
  if (--reads_left_ == 0) recover();
}

void Raft::corrupt(std::string_view file, std::uint64_t offset, const std::string& what) {
  const std::string name = std::string(kComponentName) + "." + std::string(file);
  bus_.publish(fact::StorageCorrupt{.file = name, .offset = offset, .what = what});
  halt(HaltCode::corrupt, name + " is corrupt: " + what + "; restart this server on an empty disk");
}

void Raft::recover() {
  RecoveredLog recovered = recover_log(log_file_);
  if (tail_check_.needs_reread(log_file_, recovered.damage)) {
    reads_left_ = 1;
    return env_.read(kLogFile, IoToken(id_of(kNoGroup, Id::read_log)));
  }
  // A log is born with a head.
  if (log_found_ && log_file_.empty()) return corrupt(kLogFile, 0, "it is empty");
  log_file_ = {};
  if (recovered.damage && (!recovered.damage->torn || MUTANT("raft-torn-tail-corrupt"))) {
    return corrupt(kLogFile, recovered.damage->offset, recovered.damage->what);
  }
  if (recovered.damage) {
    bus_.publish(fact::MessageRejected{"raft log cut: " + recovered.damage->what});
  }
  for (auto& [id, group] : groups_) {
    if (!recover_group(id, group, std::move(recovered.groups[id]))) return;
  }
  for (auto& [id, log] : recovered.groups) {
    if (find(id) != nullptr || log.replica.incarnation.is_none()) continue;
    if (!recover_dynamic(id, std::move(log)))
      return corrupt(kLogFile, 0, "a snapshot in it is damaged");
  }
  rewrite_wanted_ = true;
  write_log();
}

bool Raft::recover_group(GroupId id, Group& group, GroupLog log) {
  const bool founded = !group.snapshot_file.empty();
  auto restored = restore_group(std::move(log), std::exchange(group.snapshot_file, {}));
  if (restored && founded) {
    const auto taken = group.machine->restore(restored->snapshot.state);
    if (!taken && !taken.error().damaged) {
      halt(HaltCode::misconfigured, taken.error().why);
      return false;
    }
    if (!taken) restored = tl::unexpected(taken.error().why);
  }
  if (!restored) {
    corrupt(snapshot_file(id), 0, restored.error());
    return false;
  }
  group.applied = restored->snapshot.index;
  group.core =
      std::make_unique<Core>(id, options_, std::move(*restored), env_.now(), &bus_.commons());
  if (bus_.is_audited()) group.steps = std::make_unique<StepAudit>(*group.core, bus_);
  report_recovered(*group.core);
  return true;
}

void Raft::enter() {
  ready_ = true;
  if (!identity_) return;
  // Whoever has an identity on its disk had a log before: founders are given one, and everyone
  // else writes one as the first thing that it does.
  if (identity_found_ && !log_found_) {
    return corrupt(kLogFile, 0, "it is missing, but this server is not new");
  }
  for (auto& [id, group] : groups_) {
    if (group.is_dynamic()) continue;
    group.core->set_identity(env_.now(), *identity_);
    if (evicted_) group.core->evict(env_.now());
    drain(id, group);
  }
  if (owner_ != nullptr) owner_->on_raft_ready();
  finish();
}

// ---- Inputs ----------------------------------------------------------------------------------

template <class M>
bool Raft::receive(Address from, M&& message) {
  if (!ready_ || halted_) return true;
  const GroupId id = message.header.group;
  if (id == kClusterGroup && std::is_same_v<std::decay_t<M>, RequestVote>)
    on_seen({message.header.from.node, message.header.from.incarnation, from});
  const bool taken = deliver(from, id, Message(std::forward<M>(message)));
  finish();
  return taken;
}

template <class Frame>
bool Raft::receive_beats(Address from, ByteView body, Frame& frame) {
  frame.beats.clear();
  if (!Reader::get_fields(body, frame)) return false;
  if (!ready_ || halted_) return true;
  bool taken = true;
  for (const auto& beat : frame.beats) taken = deliver(from, beat.header.group, beat) && taken;
  finish();
  return taken;
}

template <class M>
bool Raft::deliver(Address from, GroupId id, const M& message) {
  Group* const to = find(id);
  if (to == nullptr) return owner_ != nullptr;
  if (to->is_dynamic()) {
    const Header& header = head_of(message);
    if (header.from.is_none() || header.from.node == self_ || header.to.node != self_) return false;
    hear(header.from.node, from, 0);
    // Messages for a server that was removed are to be expected.
    if (to->machine == nullptr || header.to.incarnation != to->incarnation) return true;
    from = Address(header.from.node.value);
  } else if (moved_.contains(from) && moved_.at(from).node == head_of(message).from.node) {
    // The server is still there. A late message from its former address looked like a move.
    moved_.erase(from);
  }
  const bool taken = to->core->on_message(env_.now(), from, message);
  if (bus_.gives_reasons() && to->told.leader.node == self_ && !to->core->leader() &&
      to->core->term() > to->told.term) [[unlikely]]
    give_reason(*to->core, fact::Waiting::For::later_term, {head_of(message).from.node});
  if (taken && to->steps != nullptr) to->steps->on_message(message);
  drain(id, *to);
  return taken;
}

bool Raft::on_message(Address from, MessageKind kind, ByteView body) {
  if (kind == Heartbeats::kind) return receive_beats(from, body, beats_.frame);
  if (kind == HeartbeatResponses::kind) return receive_beats(from, body, beat_answers_.frame);
  return receive_other(from, kind, body);
}

bool Raft::receive_other(Address from, MessageKind kind, ByteView body) {
  return dispatch<&Raft::receive<AppendEntries>, &Raft::receive<AppendEntriesResponse>,
                  &Raft::receive<RequestVote>, &Raft::receive<RequestVoteResponse>,
                  &Raft::receive<InstallSnapshot>, &Raft::receive<InstallSnapshotResponse>,
                  &Raft::receive<ReadIndex>, &Raft::receive<ReadIndexResponse>,
                  &Raft::on_node_heartbeat>(*this, from, kind, body);
}

REJOIN_FLATTEN void Raft::on_timer(TimerId timer) {
  if (timer.value == id_of(kNoGroup, Id::links)) {
    if (halted_) return;
    if (env_.now() >= next_node_heartbeats_) send_node_heartbeats();
    expire_links();
    arm_node_heartbeats();
    return finish();
  }
  CHECK_THAT(timer.value == id_of(kNoGroup, Id::wake));
  armed_.reset();
  if (!ready_ || halted_) return;
  expire_groups();
  finish();
}

void Raft::arm_node_heartbeats() {
  env_.arm(TimerId(id_of(kNoGroup, Id::links)),
           std::min(next_node_heartbeats_, links_.next_expiry()));
}

void Raft::on_log_durable() {
  for (const GroupId id : writing_groups_) {
    Group& each = group(id);
    if (const PersistSeq seq = each.written; seq != each.durable) {
      each.durable = seq;
      each.waiting.release(seq.value, [this](const Outgoing& out) { transmit(out); });
      each.core->on_persisted(env_.now(), seq);
      drain(id, each);
    }
    for (; each.images_written != 0; --each.images_written) {
      each.core->on_snapshot_saved(env_.now());
      drain(id, each);
    }
  }
  writing_groups_.clear();
  finish();
}

void Raft::on_io(const IoDone& done) {
  if (halted_) return;
  switch (static_cast<Id>(done.token.value & 0xffU)) {
    case Id::read_log:
    case Id::read_snapshot:
      return on_read(done.token, done);
    case Id::write_log: {
      // Env invariant 3: what is on the disk now is unknown; only a restart may look.
      if (done.status != IoStatus::ok)
        return halt(HaltCode::disk_failed, "raft: the log cannot be synced");
      log_.complete(done.token);
      return ready_ ? on_log_durable() : enter();
    }
    case Id::save_snapshot: {
      if (done.status != IoStatus::ok)
        return halt(HaltCode::disk_failed, "raft: a snapshot cannot be written");
      const GroupId id = group_of(done.token.value);
      Group& saved = group(id);
      saved.core->on_snapshot_saved(env_.now());
      drain(id, saved);
      return finish();
    }
    case Id::wake:
    case Id::links:
      break;
  }
  CHECK_THAT(false);
}

void Raft::on_local(const LocalEvent& event) {
  if (halted_) return;
  if (const auto* known = std::get_if<local::IdentityKnown>(&event)) {
    CHECK_THAT(known->node == self_);
    identity_found_ = known->from_disk;
    identity_ = ServerId{known->node, known->incarnation};
    evicted_ = false;
    if (ready_) enter();
  } else if (std::holds_alternative<local::Evicted>(event)) {
    evicted_ = true;
    if (!ready_) return;
    for (auto& [id, group] : groups_) {
      if (group.is_dynamic()) continue;
      group.core->evict(env_.now());
      drain(id, group);
    }
    finish();
  }
}

// ---- Outputs ---------------------------------------------------------------------------------

// Most inputs lead to nothing but a message.
void Raft::drain(GroupId id, Group& group) {
  Core& core = *group.core;
  Output& out = core.output();
  const bool is_plain = out.has_only_messages();
  if (!is_plain && !take_state(id, group)) return;
  if (bus_.is_audited()) audit(group);
  for (Outgoing& message : out.messages) {
    const PersistSeq after =
        is_blocked(options_.sync_blocks, message.message) ? core.last_seq() : message.after;
    after <= group.durable ? transmit(message)
                           : group.waiting.push(after.value, std::move(message));
  }
  out.messages.clear();
  if (!is_plain || core.election_draw() || core.compaction_due() ||
      LeaderView::of(core) != group.told)
    take_rest(id, group);
  const MonotonicTime deadline = core.deadline();
  due_ = std::min(due_, deadline);
  if (deadline != kForever && group.timer.rank == 0) group.timer.rank = ++wakings_;
  mark_timer(id, group);
}

void Raft::mark_unwritten(GroupId id, Group& group) {
  if (!std::exchange(group.is_unwritten, true)) unwritten_groups_.push_back(id);
}

bool Raft::take_state(GroupId id, Group& group) {
  Core& core = *group.core;
  Output& out = core.output();
  for (const Fact& fact : out.facts) bus_.publish(fact);
  if (out.fell_behind) owner_->on_behind(id);
  if (!out.catch_up_target.is_none()) bus_.publish(fact::CatchUpTargetSet{id, out.catch_up_target});
  if (out.restore) {
    links_are_stale_ = true;
    if (const auto taken = group.machine->restore(*out.restore); !taken) {
      const std::string what = "raft: the snapshot of group " + std::to_string(id.value) + ": ";
      halt(taken.error().halt_code(),
           taken.error().damaged ? what + taken.error().why : taken.error().why);
      return false;
    }
    group.applied = core.snapshot_index();
  }
  for (const CommittedRange& range : out.committed) apply(id, group, range);
  if (out.confirmed) owner_->on_confirmed(id);
  for (const RequestId read : out.readable) owner_->on_readable(read);
  for (const NodeId node : out.permits_wanted) ask_for_permit(id, node);
  for (const NodeId node : out.turns_wanted) {
    std::erase(snapshot_queues_[node], id);
    snapshot_queues_[node].push_back(id);
  }
  bus_.probe(out.probes);
  for (Record& record : out.records) {
    const auto* const append = std::get_if<record::Append>(&record);
    links_are_stale_ |= append != nullptr ? append->entry.configuration.has_value()
                                          : std::holds_alternative<record::Truncate>(record);
    unwritten_.push_back(std::move(record));
  }
  if (!out.records.empty()) mark_unwritten(id, group);
  group.handed = core.last_seq();
  // A rewrite copies every group, so one of many waits until the file has doubled.
  const bool is_worthwhile = !group.is_dynamic() || log_.size_bytes() >= 2 * rewritten_bytes_;
  rewrite_wanted_ = rewrite_wanted_ || (out.rewrite_log && is_worthwhile);
  return true;
}

void Raft::take_rest(GroupId id, Group& group) {
  Core& core = *group.core;
  Output& out = core.output();
  if (const auto draw = core.election_draw()) {
    core.supply_draw(env_.random("election", mix(id.value, draw->term.value), draw->attempt));
  }
  if (group.is_dynamic()) {
    if (!group.retained) group.retained = std::make_unique<RetainedBytes>(use_);
    group.retained->set(core.log().bytes());
  }
  // Asks for nothing but one more snapshot to save.
  if (core.compaction_due()) core.compact(env_.now(), group.machine->snapshot());
  for (const SnapshotToSave& save : out.saves) {
    if (!group.is_dynamic()) {
      env_.replace(snapshot_file(id), *save.encoded, IoToken(id_of(id, Id::save_snapshot)));
      continue;
    }
    group.image = save.encoded;
    ++group.images_handed;
    unwritten_.emplace_back(record::SnapshotImage{id, *save.encoded});
    mark_unwritten(id, group);
  }
  const std::optional<Server> leader = core.leader();
  const LeaderView view = LeaderView::of(core);
  if (view != group.told) {
    group.told = view;
    bus_.post(local::LeaderChanged{.group = id,
                                   .term = view.term,
                                   .leader = leader ? std::optional(leader->node) : std::nullopt,
                                   .self = core.role() == Role::leader});
  }
  if (out.caught_up) bus_.post(local::CaughtUp{id, out.missed});
  out.clear();
}

void Raft::apply(GroupId id, Group& group, const CommittedRange& range) {
  for (LogIndex index = range.first; index <= range.last; index = index.next()) {
    const Entry& entry = group.core->log().at(index);
    group.applied = index;
    bus_.publish(fact::EntryApplied{id, index, entry.term, digest(entry)});
    if (!entry.command.empty()) {
      group.machine->apply(index, entry.term, entry.command, range.leading);
    }
  }
}

void Raft::transmit(const Outgoing& out) {
  const bool is_dynamic = owner_ != nullptr && group(header_of(out.message).group).is_dynamic();
  Address to = is_dynamic ? links_.address_of(NodeId(out.to.value)) : out.to;
  if (!is_dynamic && !moved_.empty() && moved_.contains(to) &&
      moved_.at(to).incarnation == header_of(out.message).to.incarnation)
    to = moved_.at(to).address;
  if (const auto* beat = std::get_if<Heartbeat>(&out.message)) {
    beats_.due.emplace_back(to, *beat);
  } else if (const auto* answer = std::get_if<HeartbeatResponse>(&out.message)) {
    beat_answers_.due.emplace_back(to, *answer);
  } else {
    const bool is_snapshot = std::holds_alternative<InstallSnapshot>(out.message) ||
                             std::holds_alternative<InstallSnapshotResponse>(out.message);
    send_now(to, out, is_dynamic && is_snapshot ? Purpose::repair : out.purpose);
  }
}

void Raft::send_now(Address to, const Outgoing& out, Purpose purpose) {
  const std::uint64_t identity = identity_of(out.message);
  const std::uint32_t attempt = header_of(out.message).attempt;
  std::visit(
      [&](const auto& m) {
        if constexpr (requires { m.kind; }) {
          if (out.in_order) {
            env_.send_message(to, Transport::stream, m, purpose, identity, attempt);
          } else {
            env_.send_message(to, m, purpose, identity, attempt);
          }
        }
      },
      out.message);
}

// A stream would hold heartbeats back behind what it has lost, for longer than an election timeout.
// So those of many groups take as many datagrams as they need.
template <class Frame>
REJOIN_FLATTEN void Raft::send_frame(Frame& frame,
                                     std::span<const typename Beats<Frame>::Addressed> due) {
  if (due.size() > kBeatsMax) {
    send_frame(frame, due.first(due.size() / 2));
    return send_frame(frame, due.subspan(due.size() / 2));
  }
  std::uint64_t identity = 0;
  frame.beats.clear();
  for (const auto& [to, beat] : due) {
    identity = mix(identity, identity_of(beat.header, beat.round + beat.stamp.value));
    frame.beats.push_back(beat);
  }
  env_.send_message(due.front().first, frame, Purpose::consensus, identity);
  if (owner_ == nullptr) return;
  const std::size_t bytes_each = env_.frame_of(frame).size() / due.size();
  for (const auto& beat : frame.beats) {
    if (beat.header.group != kClusterGroup) use_.poll_bytes += bytes_each;
  }
}

// In order of address.
template <class Frame>
void Raft::send_beats(Beats<Frame>& beats) {
  auto& due = beats.due;
  constexpr auto kTo = &Beats<Frame>::Addressed::first;
  if (due.size() == 1) {
    send_frame(beats.frame, due);
    return due.clear();
  }
  if (!std::ranges::is_sorted(due, {}, kTo)) algo::stable_sort(due, {}, kTo);
  for (auto first = due.begin(), end = first; first != due.end(); first = end) {
    while (++end != due.end() && end->first == first->first) {}
    send_frame(beats.frame, {first, end});
  }
  due.clear();
}

// At the end of each event.
void Raft::finish() {
  if (halted_) return;
  if (!snapshot_queues_.empty()) give_turns();
  if (!beats_.due.empty()) send_beats(beats_);
  if (!beat_answers_.due.empty()) send_beats(beat_answers_);
  if (rewrite_wanted_ || !unwritten_.empty()) write_log();
  arm_timer();
}

void Raft::write_log() {
  if (!log_.idle()) return;
  const IoToken token(id_of(kNoGroup, Id::write_log));
  if (rewrite_wanted_) {
    rewrite_wanted_ = false;
    std::vector<Record> records;
    for (const auto& [id, group] : groups_) {
      const Core* const core = group.core.get();
      if (group.is_dynamic())
        records.emplace_back(record::Replica{id, group.incarnation, core == nullptr});
      if (group.image) records.emplace_back(record::SnapshotImage{id, *group.image});
      if (core != nullptr) append_group(records, id, core->term(), core->vote(), core->log());
    }
    // They say all that the unwritten ones do, so this makes those durable, too.
    log_.replace(encode_log(records), records.size(), token);
    rewritten_bytes_ = log_.size_bytes();
  } else {
    for (const Record& record : unwritten_) log_.stage(record);
    log_.sync(log_.synced() + unwritten_.size(), token);
  }
  unwritten_.clear();
  writing_groups_.swap(unwritten_groups_);
  for (const GroupId id : writing_groups_) {
    Group& each = group(id);
    each.is_unwritten = false;
    each.written = each.handed;
    each.images_written = std::exchange(each.images_handed, 0);
  }
}

// Moving a timer with every heartbeat would cost an event each. It is left to fire, finds that its
// time has not come, and is armed again.
void Raft::arm_timer() {
  const MonotonicTime next = std::exchange(due_, kForever);
  if (next == kForever || (armed_ && *armed_ <= next)) return;
  armed_ = next;
  env_.arm(TimerId(id_of(kNoGroup, Id::wake)), next);
}

void Raft::audit_state(const ArmedTimers& timers) const {
  bus_.audit(!armed_ || timers.fires_by(TimerId(id_of(kNoGroup, Id::wake)), *armed_),
             "Raft's timer is armed", AUDIT_VALUES(armed_));
  bus_.audit(unwritten_.empty() || !log_.idle(), "records are written as soon as the log is free",
             AUDIT_VALUES(unwritten_.size()));
}

// ---- Consensus -------------------------------------------------------------------------------

Raft::Group* Raft::find(GroupId id) {
  const auto at = place_of(groups_, &std::pair<GroupId, Group>::first, id);
  return at != groups_.end() && at->first == id ? &at->second : nullptr;
}

const Raft::Group& Raft::group(GroupId id) const {
  return const_cast<Raft*>(this)->group(id);
}

Raft::Group& Raft::group(GroupId id) {
  Group* const found = find(id);
  CHECK_THAT(found != nullptr);
  return *found;
}

}  // namespace rejoin::raft
