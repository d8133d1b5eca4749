#include "sim/run/causes/causal_log.hpp"

#include <algorithm>
#include <bit>
#include <utility>
#include <variant>

#include "model/algo.hpp"
#include "model/node_map.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/raft_shadow.hpp"
#include "sim/run/metrics/stale_copies.hpp"

namespace rejoin::sim {

namespace {

template <class K, class V>
const V& entry_or(const TreeMap<K, V>& map, const K& key) {
  static const V empty{};
  const auto found = map.find(key);
  return found == map.end() ? empty : found->second;
}

// Opens or closes the last span.
void set_span(std::vector<Span>& spans, bool holds, MonotonicTime at) {
  const bool is_open = !spans.empty() && !spans.back().until;
  if (holds && !is_open) spans.push_back({.from = at, .until = {}});
  if (!holds && is_open) spans.back().until = at;
}

// Whether it is the start or the answer of an operation on one of the keys, or on any without them.
bool is_operation_on(const Fact& fact, const std::optional<TreeSet<Key>>& keys) {
  const auto has = [&keys](const auto* each) {
    return each != nullptr && (!keys || keys->contains(each->operation.key));
  };
  return has(std::get_if<fact::OperationInvoked>(&fact)) ||
         has(std::get_if<fact::OperationReturned>(&fact));
}

// Their number grows with the data and the workload, and no analysis needs the old ones.
bool is_data_fact(const Fact& fact) {
  using namespace fact;
  if (const auto* const commit = std::get_if<Committed>(&fact))
    return commit->group != kClusterGroup;
  return is_any<SyncRequested, SyncCompleted, StoreDurable, RecordWritten, RecordRemoved,
                OperationInvoked, OperationReturned, OperationAbandoned, ConflictLost, HintStored,
                HintsDurable, HintEnded, EntryAppended, EntryApplied, CommandApplied, Waiting>(
      fact);
}

bool has_preloaded_records(const World& world, NodeId node, PartitionId partition) {
  const auto* const places = world.node(node).records.find(partition.value);
  return places != nullptr && algo::any_of(*places, [&](const ShadowNode::Place place) {
           const ShadowRecord* const record = world.remembered(node, place.of->key);
           return record != nullptr && !record->erased &&
                  algo::any_of(record->origins(), [](RequestId id) { return id.client.is_none(); });
         });
}

}  // namespace

CausalLog::CausalLog(const Schedule& schedule, Scope scope)
    : options_(schedule.node),
      scope_(std::move(scope)),
      system_(system_of(schedule)),
      world_(system_->shape()),
      hops_({.is_wanted =
                 [this](const CarriedValue& value) {
                   return value.attempt && writes_.contains(value.write);
                 },
             // A missing message would be reported as one that was never sent.
             .events_max = SIZE_MAX}) {
  for (const auto& [id, node] : world_.nodes()) {
    set_span(nodes_[id].down, true, {});
    set_span(nodes_[id].outside, !node.member, {});
  }
  for (const Key& key : scope_.keys.value_or(scope_.preloaded)) follow_preloaded(key);
}

void CausalLog::follow_preloaded(const Key& key) {
  const Operation* const write = world_.preloaded_write(key);
  if (write == nullptr) return;
  const std::vector<NodeId>& owners = world_.first_owners(world_.partition_of_key(key));
  writes_[write->id].owners = owners;
  for (const NodeId owner : owners)
    copies_[key][owner] = {
        {.cause = {.node = owner, .who = {}, .fact = {}}, .writes = {write->id}}};
}

void CausalLog::attach(RunOptions& options) {
  options.trace = this;
  // Other systems do not say which messages are a coordinator's.
  if (world_.system().reports_internals) options.observers.push_back(&hops_);
}

const CausalLog::Copies& CausalLog::copies(const Key& key) const {
  return entry_or(copies_, key);
}
const CausalLog::Write& CausalLog::write(RequestId id) const {
  return entry_or(writes_, id);
}
const CausalLog::Read& CausalLog::read(RequestId id) const {
  return entry_or(reads_, id);
}
const CausalLog::Node& CausalLog::node(NodeId id) const {
  return entry_or(nodes_, id);
}

std::vector<ValueHop> CausalLog::hops(RequestId write, std::uint64_t event) const {
  return hops_of(hops_.log().events(), write, {.event = event});
}

bool CausalLog::was_declined(const ValueHop& hop) const {
  const ValueEvent& sent = *hop.sent;
  return hop.received != nullptr && sent.attempt &&
         write(sent.write).declined.contains({NodeId(sent.peer.value), *sent.attempt});
}

std::span<const CausalLog::Promotion> CausalLog::promotions(PartitionId partition,
                                                            Instant until) const {
  const auto& all = entry_or(promotions_, partition);
  const auto event_of = [](const Promotion& each) { return each.when.event; };
  return {all.begin(), std::ranges::upper_bound(all, until.event, {}, event_of)};
}

std::string CausalLog::mechanism_at(NodeId id, PartitionId partition, std::uint64_t event) const {
  std::string out;
  for (const Noted& noted : entry_or(node(id).repairs, partition)) {
    const auto* const started = std::get_if<fact::RepairStarted>(&noted.fact);
    if (started != nullptr && noted.event <= event) out = started->mechanism;
  }
  return out;
}

MonotonicTime CausalLog::repaired_at(NodeId id, MonotonicTime after) const {
  const auto done = algo::find_if(facts_, [&](const Noted& each) {
    return each.node == id && each.at > after && is_any<fact::RepairCompleted>(each.fact);
  });
  return done == facts_.end() ? kForever : done->at;
}

// ---- Messages ------------------------------------------------------------------------------

// A former member is still where it was.
NodeId CausalLog::node_at(Address address) const {
  const auto& members = world_.members();
  const auto unmoved = place_of(members, &fact::MemberInfo::node, NodeId(address.value));
  if (unmoved != members.end() && unmoved->address == address) return unmoved->node;
  const auto member = algo::find(members, address, &fact::MemberInfo::address);
  if (member != members.end()) return member->node;
  const NodeId at_first(address.value);
  return world_.nodes().contains(at_first) ? at_first : NodeId();
}

void CausalLog::on_send(MonotonicTime at, std::uint64_t /*event*/, Address from, Address /*to*/,
                        ByteView frame, const Tag& tag) {
  const std::optional<OperationMessage> sent = system_->interpret(tag.kind, frame);
  if (!sent) return;
  if (sent->kind == OperationMessage::write && writes_.contains(sent->id)) {
    Write& write = writes_.at(sent->id);
    write.owners = sent->owners;
    if (write.version < sent->version) {
      write.version = sent->version;
      write.stamped = at;
    }
  } else if (sent->kind == OperationMessage::write_reply && writes_.contains(sent->id)) {
    if (!sent->accepted) writes_.at(sent->id).declined.emplace(node_at(from), sent->attempt);
  } else if (sent->kind == OperationMessage::answer && reads_.contains(sent->id)) {
    Quorum& quorum = reads_.at(sent->id).quorums[node_at(from)];
    quorum.decided = quorum.decided || quorum.attempt == sent->attempt;
  } else if (sent->kind == OperationMessage::read_repair && hearing_ != nullptr) {
    hearing_->decided = true;  // Blocking read repair delays the answer.
  }
}

void CausalLog::on_event(const TraceEvent& event) {
  hearing_ = nullptr;
  if (event.kind != EventKind::deliver || is_client(event.host)) return;
  const std::optional<OperationMessage> got = system_->interpret(event.message, event.payload);
  if (!got) return;
  const Instant now{event.at, event.event};
  if (got->kind == OperationMessage::read_reply) {
    if (!got->accepted || !reads_.contains(got->id)) return;
    Quorum& quorum = reads_.at(got->id).quorums[node_at(event.host)];
    if (quorum.decided || quorum.attempt != got->attempt) return;
    quorum.heard.insert(got->replica);
    hearing_ = &quorum;
  } else if (got->kind == OperationMessage::read) {
    note_look(got->id, node_at(event.host), now, got->attempt);
  } else if (got->kind == OperationMessage::request && writes_.contains(got->id)) {
    writes_.at(got->id).tries.push_back({node_at(event.host), got->attempt, now});
  } else if (got->kind == OperationMessage::request && reads_.contains(got->id)) {
    note_look(got->id, node_at(event.host), now, got->attempt);
    Quorum& quorum = reads_.at(got->id).quorums[node_at(event.host)];
    if (quorum.attempt < got->attempt) quorum = {.attempt = got->attempt, .heard = {}};
  }
}

void CausalLog::note_look(RequestId id, NodeId node, Instant when, std::uint32_t attempt) {
  if (!reads_.contains(id) || !world_.nodes().contains(node)) return;
  Read& read = reads_.at(id);
  const auto [look, is_first] = read.looks.try_emplace(node);
  if (!is_first && look->second.attempt >= attempt) return;
  look->second = {.when = when,
                  .attempt = attempt,
                  .owners = {},
                  .is_incoming = world_.node(node).repairing.contains(read.partition) ||
                                 world_.map().takes_writes(node, read.partition)};
  if (world_.node(node).member && !world_.map().owns(node, read.partition))
    look->second.owners = world_.map().owners_of(read.partition);
}

// ---- Facts ---------------------------------------------------------------------------------

void CausalLog::on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
                        const Fact& fact) {
  world_.absorb(at, event, source, fact);
  note_firsts(source, fact, {at, event});
  const bool is_kept = scope_.facts_until && at <= *scope_.facts_until &&
                       (scope_.has_data_facts || !is_data_fact(fact));
  if (!is_kept && source.node.is_none() && !is_operation_on(fact, scope_.keys)) return;
  Noted noted{.at = at,
              .event = event,
              .node = source.node,
              .who = {},
              .fact = fact,
              .is_twin = source.twin};
  if (!source.client.is_none()) noted.who = to_name(source.client);
  if (!source.node.is_none()) noted.who = (source.twin ? "twin of " : "") + to_name(source.node);
  if (source.node.is_none()) {
    note_client(noted);
  } else if (!source.twin) {
    note_node(noted);
  } else if (const auto* const written = std::get_if<fact::RecordWritten>(&fact)) {
    if (written->stored) note_write(written->origin, noted);
  }
  if (is_kept) keep(std::move(noted));
}

void CausalLog::keep(Noted noted) {
  facts_.push_back(std::move(noted));
  if (facts_.size() < facts_max_) return;
  const std::uint64_t recent = facts_[facts_.size() - kFactsMax / 2].event;
  algo::erase_if(facts_, [recent](const Noted& each) {
    return each.event < recent && is_data_fact(each.fact);
  });
  facts_max_ = facts_.size() + kFactsMax / 2;
}

void CausalLog::note_firsts(const FactSource& source, const Fact& fact, Instant when) {
  if (const auto* const hint = std::get_if<fact::HintEnded>(&fact);
      hint != nullptr && !hint->is_delivered() && !firsts_.dropped_hint)
    firsts_.dropped_hint = {when.at, when.event, source.node, to_name(source.node), fact};
  const auto* const returned = std::get_if<fact::OperationReturned>(&fact);
  if (returned == nullptr) return;
  const Operation& read = returned->operation;
  auto& first = read.result == ResultKind::not_found ? firsts_.missing_read : firsts_.stale_read;
  if (!first && read.kind == OperationKind::read && world_.missed_by(read) != nullptr) first = read;
}

void CausalLog::note_client(const Noted& noted) {
  if (const auto* const invoked = std::get_if<fact::OperationInvoked>(&noted.fact)) {
    const Operation& operation = invoked->operation;
    if (scope_.keys && !scope_.keys->contains(operation.key)) return;
    const PartitionId partition = world_.partition_of_key(operation.key);
    if (operation.kind == OperationKind::read) reads_[operation.id].partition = partition;
    if (!changes_key(operation.kind)) return;
    copies_.try_emplace(operation.key);
    writes_[operation.id].owners = world_.map().owners_of(partition);
    writes_[operation.id].invoked = {noted.at, noted.event};
  } else if (const auto* const returned = std::get_if<fact::OperationReturned>(&noted.fact)) {
    const Operation& read = returned->operation;
    if (!reads_.contains(read.id)) return;
    reads_.at(read.id).returned = {noted.at, noted.event};
    const Operation* const missed =
        read.result == ResultKind::unavailable ? nullptr : world_.missed_by(read);
    if (missed != nullptr) reads_.at(read.id).missed = missed->id;
    // An external system does not report when it reads its copy.
    if (!world_.system().reports_internals || (read.level == kUnstatedConsistency && !read.direct))
      note_look(read.id, read.served_by, {noted.at, noted.event}, 0);
  }
}

void CausalLog::note_node(const Noted& noted) {
  using namespace fact;
  const Fact& what = noted.fact;
  Node& node = nodes_[noted.node];
  set_span(node.down, !world_.node(noted.node).up, noted.at);
  if (is_any<ProcessStarted, GateOpened, RecordWritten, RepairStarted>(what))
    set_span(node.starting, is_any<ProcessStarted>(what), noted.at);
  if (const auto* const wiped = std::get_if<DiskWiped>(&what);
      wiped != nullptr && (wiped->part == "all" || wiped->part == "data"))
    node.wipes.push_back({noted.at, noted.event});
  // One large record can fill a disk, so this looks only at the last few.
  if (is_any<ProcessHalted>(what) && std::popcount(node.recent_repairs & 0x7U) >= 2)
    node.halts_in_repair.push_back(noted.at);
  if (is_any<DiskRestored>(what)) node.restores.push_back({noted.at, noted.event});
  if (const auto* const command = std::get_if<CommandApplied>(&what);
      command != nullptr && writes_.contains(command->request))
    writes_.at(command->request).entry = command->index;
  if (const auto* const written = std::get_if<RecordWritten>(&what)) {
    if (hearing_ != nullptr) hearing_->decided = true;  // Read repair of the coordinator's copy.
    if (written->stored)
      node.recent_repairs =
          node.recent_repairs << 1U | (written->cause == WriteCause::repair ? 1U : 0U);
    written->stored ? note_copy(written->key, noted) : note_write(written->origin, noted);
  } else if (const auto* const removed = std::get_if<RecordRemoved>(&what)) {
    note_copy(removed->key, noted);
  } else if (changes_process(what)) {
    for (const auto& [key, copies] : copies_) note_copy(key, noted);
  } else if (is_any<MembersApplied>(what) && std::exchange(view_, world_.view()) != world_.view()) {
    for (const auto& [id, each] : world_.nodes())
      set_span(nodes_[id].outside, !each.member, noted.at);
  } else if (const auto* const primary = std::get_if<BecamePrimary>(&what)) {
    promotions_[primary->partition].push_back(
        {noted.node,
         primary->epoch,
         {noted.at, noted.event},
         has_preloaded_records(world_, noted.node, primary->partition)});
  } else if (const auto* const applied = std::get_if<MapApplied>(&what)) {
    if (applied->map->epoch > (maps_.empty() ? Epoch{} : maps_.back().second->epoch))
      maps_.emplace_back(noted.at, applied->map);
  } else if (const auto* const started = std::get_if<RepairStarted>(&what)) {
    node.repairs[started->partition].push_back(noted);
  } else if (const auto* const completed = std::get_if<RepairCompleted>(&what)) {
    node.repairs[completed->partition].push_back(noted);
  } else if (const auto* const failed = std::get_if<RepairFailed>(&what)) {
    node.repairs[failed->partition].push_back(noted);
  } else if (const auto* const copy = std::get_if<FullCopyBegun>(&what)) {
    nodes_[copy->follower].full_copies[copy->partition].push_back(noted);
  } else if (is_any<EntryAppended, SnapshotInstalled, LogCompacted>(what)) {
    note_raft_log(noted);
  } else if (const auto* const hint = std::get_if<HintStored>(&what)) {
    note_write(hint->origin, noted);
  } else if (const auto* const ended = std::get_if<HintEnded>(&what)) {
    note_write(ended->origin, noted);
  }
}

void CausalLog::note_raft_log(const Noted& noted) {
  const auto advance = [&](const auto& reached) {
    Node::RaftLog& log = nodes_[noted.node].logs[reached.group];
    log.end = reached.index;
    log.appended[reached.index] = {reached.term, {noted.at, noted.event}};
    set_span(log.outrun, false, noted.at);
  };
  if (const auto* const entry = std::get_if<fact::EntryAppended>(&noted.fact))
    return advance(*entry);
  if (const auto* const snapshot = std::get_if<fact::SnapshotInstalled>(&noted.fact))
    return advance(*snapshot);
  const auto& [group, start] = std::get<fact::LogCompacted>(noted.fact);
  for (const auto& [partition, leaders] : promotions_) {
    if (group_of_partition(partition) != group || leaders.back().node != noted.node) continue;
    for (auto& [id, node] : nodes_) {
      if (node.logs[group].end < start) set_span(node.logs[group].outrun, true, noted.at);
    }
  }
}

void CausalLog::note_copy(const Key& key, const Noted& cause) {
  const auto known = copies_.find(key);
  // A preloaded key has no history until something happens to it.
  if (known == copies_.end() || world_.history_of(key) == nullptr) return;
  const ShadowRecord* const record = world_.remembered(cause.node, key);
  if (record == nullptr && !known->second.contains(cause.node)) return;
  std::vector<RequestId> writes = record == nullptr ? std::vector<RequestId>() : record->origins();
  const bool erased = record != nullptr && record->erased;
  std::vector<Copy>& copies = known->second[cause.node];
  if (!copies.empty() && copies.back().writes == writes && copies.back().erased == erased) return;
  copies.push_back({.cause = cause, .writes = std::move(writes), .erased = erased});
}

void CausalLog::note_write(RequestId id, const Noted& noted) {
  if (writes_.contains(id)) writes_.at(id).facts.push_back(noted);
}

}  // namespace rejoin::sim
