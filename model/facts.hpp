// Facts: what processes and the world publish about themselves, for whoever watches.
//
// Invariants:
// 1. A fact is published at the event at which it becomes true, once.
// 2. An Observer cannot influence who publishes: it returns nothing and is reached by no message.
// 3. Each fact folds into the digest of the run (fold below), so two runs that agree on digests
//    agree on their facts. The exceptions say so.
//
// A new fact is a struct here, a name and a fold in facts.cpp; invariants and `when` read it by
// type. Facts carry what a judge needs without asking the node back.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "model/audit_facts.hpp"
#include "model/bit_set.hpp"
#include "model/copy_facts.hpp"
#include "model/diagnosis.hpp"
#include "model/fault_facts.hpp"
#include "model/fault_traits.hpp"
#include "model/fields.hpp"
#include "model/halt_code.hpp"
#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/partition_map.hpp"
#include "model/raft_facts.hpp"
#include "model/record.hpp"
#include "model/records/program_facts.hpp"
#include "model/replication_facts.hpp"
#include "model/time.hpp"
#include "model/waiting.hpp"
#include "model/wire.hpp"

namespace rejoin {

namespace fact {

// ---- The process and its host --------------------------------------------------------------
// Published by the machine.
struct ProcessStarted {
  REJOIN_FIELDS()
};
// By a fault.
struct ProcessCrashed {
  bool lost_power = true;  // otherwise the page cache survives
  REJOIN_FIELDS()
};
// By its own decision (a failed sync).
struct ProcessHalted {
  std::string reason;
  HaltCode code{};
  REJOIN_FIELDS(reason)
};
// Part of it, or all.
struct DiskWiped {
  std::string part;  // `all`, `consensus` (identity and Raft), `data`, `half`
  REJOIN_FIELDS(part)
};
// Published by the machine: its disk was copied, or replaced by the copy of that name.
struct DiskBackedUp {
  std::string name;
  REJOIN_FIELDS(name)
};
struct DiskRestored {
  std::string name;
  REJOIN_FIELDS(name)
};
// Published by the machine.
struct FaultInjected {
  std::string fault;
  std::string target;  // the sentence that reports show

  std::string label{};
  bool lasts = false;  // until FaultEnded
  // The nodes that it may impair. With `peers`, only their links to those nodes.
  std::vector<NodeId> nodes{};
  std::optional<std::vector<NodeId>> peers{};
  FaultTraits traits{};
  std::vector<NodeId> singled_out{};  // by a parameter that selects only some of the nodes
  std::uint64_t params_hash = 0;      // of its parameters, with hosts in place of selectors
  bool is_withheld = false;
  REJOIN_FIELDS(fault, target)
};
struct FaultEnded {
  std::string fault;
  std::string label;  // of the step that injected it
  REJOIN_FIELDS(fault, label)
};
// What a process read from its disk is not what it wrote, and it knows: a checksum, a frame or a
// sequence is wrong where a torn tail cannot explain it. Nothing of `file` from `offset` on is
// used.
struct StorageCorrupt {
  std::string file;
  std::uint64_t offset = 0;
  std::string what;
  REJOIN_FIELDS(file, offset, what)
};
// By the machine: its count-th, from 1.
struct SyncRequested {
  std::uint64_t count = 0;
  REJOIN_FIELDS(count)
};
struct SyncCompleted {
  std::uint64_t count = 0;
  REJOIN_FIELDS(count)
};
// A frame that was corrupt, unknown, or from a server that may not send it; state is unchanged.
struct MessageRejected {
  std::string reason;
  bool is_reply = false;  // A client got it as the answer to a request, and it is none.
  REJOIN_FIELDS(reason)
};

// ---- Cluster state, as applied by the publishing node ---------------------------------------
struct MemberInfo {
  NodeId node;
  Incarnation incarnation;
  Address address;
  friend bool operator==(const MemberInfo&, const MemberInfo&) = default;
  REJOIN_FIELDS(node, incarnation, address)
};
// `on_leader`: the publishing node led the cluster group when it applied this.
struct MemberAdded {
  MemberInfo member;
  bool on_leader = false;
  bool rejoin = false;
  REJOIN_FIELDS(member, on_leader, rejoin)
};
struct MemberUpdated {
  MemberInfo member;
  bool on_leader = false;
  REJOIN_FIELDS(member, on_leader)
};
struct MemberRemoved {
  NodeId node;
  Incarnation incarnation;
  bool on_leader = false;
  REJOIN_FIELDS(node, incarnation, on_leader)
};
// Every member after a change, ordered by node.
struct MembersApplied {
  std::vector<MemberInfo> members;
  REJOIN_FIELDS(members)
};
struct MapApplied {
  std::shared_ptr<const PartitionMap> map;
  std::uint64_t fingerprint = 0;
  bool on_leader = false;
  REJOIN_FIELDS(fingerprint, on_leader)
};
struct RebalanceRefused {
  std::string reason;
  REJOIN_FIELDS(reason)
};
struct SettingApplied {
  RequestId request;
  std::string name;
  std::string value;
  LogIndex index;
  REJOIN_FIELDS(request, name, value, index)
};
// A command of the replicated log took effect (a duplicate that was recognised does not).
struct CommandApplied {
  GroupId group;
  LogIndex index;
  RequestId request;
  REJOIN_FIELDS(group, index, request)
};

// The publishing node is the only member of a new cluster. `is_forced`: by an operator, from what
// it held of another.
struct ClusterFounded {
  ClusterId cluster;
  bool is_forced = false;
  REJOIN_FIELDS(cluster, is_forced)
};

// ---- Health --------------------------------------------------------------------------------
struct HealthChecked {
  NodeId target;
  bool healthy = false;
  std::uint32_t failures = 0;
  bool is_down = false;  // the detector's verdict; in no digest, for it follows from the checks
  REJOIN_FIELDS(target, healthy, failures)
};
enum class Health : std::uint8_t { alive, suspect, down };
[[nodiscard]] std::string_view to_name(Health health);
// By a failure detector that runs on every member. With the publishing node as its target, the
// detector has started there and considers all members alive.
struct HealthChanged {
  NodeId target;
  Incarnation incarnation;
  Health health{};
  std::uint64_t version = 0;  // of the newest sign of life; only the target raises it
  REJOIN_FIELDS(target, incarnation, health, version)
};
struct JoinRequested {
  Address seed;
  REJOIN_FIELDS(seed)
};
// Its answer to a health check.
struct NodeReady {
  bool ready = false;
  std::string reason;
  REJOIN_FIELDS(ready, reason)
};

// ---- Partitions, hooks, repair -------------------------------------------------------------
enum class ChangeReason : std::uint8_t { added, removed, rebalance, rejoin };
[[nodiscard]] std::string_view to_name(ChangeReason reason);
// OnPartitionChange ran on the publishing node for `copy_to`.
struct HookFired {
  PartitionId partition;
  std::vector<NodeId> copy_from;
  NodeId copy_to;
  ChangeReason reason{};
  REJOIN_FIELDS(partition, copy_from, copy_to, reason)
};
// In place of a mechanism, if staged rebalancing asks for the repair.
inline constexpr const char* kCopyForMove = "rebalance";
struct RepairStarted {
  PartitionId partition;
  std::vector<NodeId> sources;
  std::string mechanism;
  bool claims = true;  // as of RepairCompleted
  REJOIN_FIELDS(partition, sources, mechanism, claims)
};
struct RepairCompleted {
  PartitionId partition;
  std::uint64_t records = 0;
  std::uint64_t changed = 0;
  MonotonicTime started{};
  bool claims = true;        // that nothing is left to repair; false: a pass of upkeep
  std::uint64_t rounds = 0;  // questions that were asked side by side are one
  // In an audit: the sources whose records were all fetched, and those that were sent all of ours.
  std::vector<NodeId> pulled_from{};
  std::vector<NodeId> pushed_to{};
  REJOIN_FIELDS(partition, records, changed, started, claims, rounds)
};
struct RepairFailed {
  enum class Code : std::uint8_t {
    no_source,  // no source answered, or none that answered was fit to
    cancelled,  // the node no longer owns the partition, or is no longer a member
    diverged,   // its log differs from the primary's, and it may not discard that part
  };
  PartitionId partition;
  std::string reason;
  std::uint64_t rounds = 0;  // as of RepairCompleted; 0 when it was never started
  Code code{};
  REJOIN_FIELDS(partition, reason, rounds)
};
// The node answers reads of the partition from now on. `claims_repaired`: it says by this that
// nothing is left to repair, as of `since` (DESIGN: a gate that opens without any repair claims
// to be repaired since it became a member).
struct GateOpened {
  PartitionId partition;
  bool claims_repaired = false;
  MonotonicTime since{};
  REJOIN_FIELDS(partition, claims_repaired, since)
};
struct GateClosed {
  PartitionId partition;
  REJOIN_FIELDS(partition)
};

// ---- Store ---------------------------------------------------------------------------------
enum class WriteCause : std::uint8_t {
  foreground,
  repair,
  collection,  // a tombstone is forgotten: `erased`, its origin is the delete's
};
[[nodiscard]] std::string_view to_name(WriteCause cause);
// The stored version of a key changed, or an arriving one was refused (`stored` false). `seq`
// orders the store's writes; the write survives a crash once StoreDurable has reached it.
// An erased record (no tombstone kept) has `erased`; its origin is the delete's.
struct RecordWritten {
  PartitionId partition;
  Key key;
  RequestId origin;
  bool deleted = false;
  bool erased = false;
  bool stored = false;
  std::optional<RequestId> replaced;  // what was there before, tombstones included
  WriteCause cause{};
  std::uint64_t seq = 0;
  // Of what is stored now, the writes besides `origin`: siblings, or other parts of a merged value.
  std::vector<RequestId> others;
  std::uint32_t actors = 0;  // in its version vector; 0 where there is none
  // Of the stored record, in the built-in store. In no digest, because they follow from the disk.
  Version version{};
  std::uint64_t size_bytes = 0;  // encoded; only in an audit
  REJOIN_FIELDS(partition, key, origin, deleted, erased, stored, replaced, cause, seq, others,
                actors)
};
// A node keeps a write for an owner that did not take it; it survives a crash once HintsDurable has
// reached `seq`.
struct HintStored {
  NodeId owner;
  Key key;
  RequestId origin;
  std::uint64_t seq = 0;
  REJOIN_FIELDS(owner, key, origin, seq)
};
struct HintsDurable {
  std::uint64_t up_to = 0;
  REJOIN_FIELDS(up_to)
};
// The owner has it now, or it is given up: too old, too many, its owner is gone.
struct HintEnded {
  static constexpr const char* kDelivered = "delivered";
  NodeId owner;
  Key key;
  RequestId origin;
  std::string how;  // kDelivered, or why not
  [[nodiscard]] bool is_delivered() const { return how == kDelivered; }
  REJOIN_FIELDS(owner, key, origin, how)
};
// The store has forgotten the key as if it had never been written, to follow a leader's log.
struct RecordRemoved {
  PartitionId partition;
  Key key;
  std::uint64_t seq = 0;
  REJOIN_FIELDS(partition, key, seq)
};
// Wiped before a copy.
struct PartitionDropped {
  PartitionId partition;
  std::uint64_t seq = 0;
  REJOIN_FIELDS(partition, seq)
};
struct StoreDurable {
  std::uint64_t up_to = 0;
  REJOIN_FIELDS(up_to)
};
struct StoreRecovered {
  std::uint64_t records = 0;
  std::uint64_t up_to = 0;
  std::uint64_t life = 0;                   // of the store: another one once its files were lost
  std::optional<std::uint64_t> contents{};  // in an audit: the sum of its records' content_hash
  REJOIN_FIELDS(records, up_to, life)
};

// ---- Clients -------------------------------------------------------------------------------
struct OperationInvoked {
  Operation operation;
  REJOIN_FIELDS(operation)
};
// With result and time of return.
struct OperationReturned {
  Operation operation;
  REJOIN_FIELDS(operation)
};
// Its outcome stays unknown for ever.
struct OperationAbandoned {
  Operation operation;
  REJOIN_FIELDS(operation)
};

// ---- Merges --------------------------------------------------------------------------------
// A merge on the publishing node dropped one of two concurrent writes by its rule: `lost` is
// counted, not forgotten.
struct ConflictLost {
  Key key;
  RequestId lost;
  RequestId kept;
  REJOIN_FIELDS(key, lost, kept)
};

// ---- Systems of others (model/system.hpp) ------------------------------------------------------
// Whoever claims something of `what` claims the same: the leader of a term, the entry at an index.
struct Claimed {
  std::string what;
  std::string value;
  REJOIN_FIELDS(what, value)
};
// The node says whether it leads, whatever that means in its system.
struct LeadingShown {
  bool leads = false;
  REJOIN_FIELDS(leads)
};
// From now on a replay of the run may do something else.
struct ReplayMayDiffer {
  std::string why;
  REJOIN_FIELDS(why)
};
// A program has declared or evaluated an assertion of an Antithesis SDK.
struct Asserted {
  std::string kind;  // always, sometimes, reachable or unreachable
  std::string message;
  bool must_be_hit = false;
  bool is_hit = false;  // false: it is only declared
  bool holds = false;
  std::string where{};    // `main.go:12`
  std::string details{};  // JSON. In no digest: it may hold addresses and times.
  std::string values{};   // These come from a built-in protocol, and are in no digest either.
  REJOIN_FIELDS(kind, message, must_be_hit, is_hit, holds)
};

[[nodiscard]] std::uint64_t content_hash(const Key& key, RequestId origin);

}  // namespace fact

using FactVariant = std::variant<
    fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
    fact::FaultInjected, fact::FaultEnded, fact::StorageCorrupt, fact::SyncRequested,
    fact::SyncCompleted, fact::MessageRejected, fact::BecameLeader, fact::LostLeadership,
    fact::VoteGranted, fact::EntryAppended, fact::LogTruncated, fact::Committed, fact::EntryApplied,
    fact::SnapshotInstalled, fact::LogCompacted, fact::LogRecovered, fact::MemberAdded,
    fact::MemberUpdated, fact::MemberRemoved, fact::MembersApplied, fact::MapApplied,
    fact::RebalanceRefused, fact::SettingApplied, fact::CommandApplied, fact::HealthChecked,
    fact::JoinRequested, fact::NodeReady, fact::HookFired, fact::RepairStarted,
    fact::RepairCompleted, fact::RepairFailed, fact::GateOpened, fact::GateClosed,
    fact::RecordWritten, fact::PartitionDropped, fact::StoreDurable, fact::StoreRecovered,
    fact::OperationInvoked, fact::OperationReturned, fact::OperationAbandoned, fact::ConflictLost,
    fact::HintStored, fact::HintsDurable, fact::HintEnded, fact::Claimed, fact::LeadingShown,
    fact::Logged, fact::ProgramFailed, fact::ReplayMayDiffer, fact::HealthChanged,
    fact::ClusterFounded, fact::DiskBackedUp, fact::DiskRestored, fact::BecamePrimary,
    fact::RecordRemoved, fact::Asserted, fact::InSyncChanged, fact::StateReached, fact::LeaseHeld,
    fact::HintsRecovered, fact::FullCopyBegun, fact::PassScheduled, fact::DiskHarmed,
    fact::ClockChanged, fact::HybridClockSet, fact::EvictionProposed, fact::Waiting,
    fact::ContextRequested, fact::CatchUpTargetSet, fact::PreVoteStarted, fact::RequestExpired,
    fact::RepairSent, fact::Warned, fact::ReplicasRead, fact::RepairClaimTested>;

// Use it as a std::variant. It is a class so that only facts.cpp compiles its copies and moves,
// which takes seconds for this many alternatives.
class Fact : public FactVariant {
 public:
  using FactVariant::FactVariant;
  Fact() = default;
  Fact(const Fact& other);
  Fact(Fact&& other) noexcept;
  Fact& operator=(const Fact& other);
  Fact& operator=(Fact&& other) noexcept;
  ~Fact();
};

}  // namespace rejoin

template <>
struct std::variant_size<rejoin::Fact> : std::variant_size<rejoin::FactVariant> {};
template <std::size_t I>
struct std::variant_alternative<I, rejoin::Fact>
    : std::variant_alternative<I, rejoin::FactVariant> {};

namespace rejoin {

// The index of T in Fact, for a `switch (fact.index())`.
template <class T, std::size_t I = 0>
[[nodiscard]] constexpr std::size_t fact_index() {
  if constexpr (std::is_same_v<T, std::variant_alternative_t<I, Fact>>) {
    return I;
  } else {
    return fact_index<T, I + 1>();
  }
}

// A set of kinds of facts, a bit each: fact_set<fact::BecameLeader, fact::Committed>().
using FactSet = BitSet<std::variant_size_v<Fact>>;
template <class... T>
[[nodiscard]] constexpr FactSet fact_set() {
  FactSet set;
  (set.insert(fact_index<T>()), ...);
  return set;
}

template <class... T>
[[nodiscard]] bool is_any(const Fact& fact) {
  constexpr FactSet kKinds = fact_set<T...>();
  return kKinds.contains(fact.index());
}

// Null unless the fact is a line of a log with that meaning, such as logged::MemberDeparted.
template <class T>
[[nodiscard]] const T* logged_as(const Fact& fact) {
  const auto* const line = std::get_if<fact::Logged>(&fact);
  return line == nullptr ? nullptr : std::get_if<T>(&line->meaning);
}

// Code in a simulation raises a warning by publishing both of these: its line, and fact::Warned.
[[nodiscard]] std::array<Fact, 2> warning_facts(const DeclaredDiagnosis& warning,
                                                logged::Meaning meaning = logged::Remark{});

// These are for checkers: they are in no digest or trace, and an observer has to ask for them by
// name. Nodes publish most of them only if a checker needs them.
inline constexpr FactSet kAuditFacts =
    fact_set<fact::StateReached, fact::LeaseHeld, fact::HintsRecovered, fact::PassScheduled,
             fact::DiskHarmed, fact::ClockChanged, fact::HybridClockSet, fact::EvictionProposed,
             fact::Waiting, fact::ContextRequested, fact::CatchUpTargetSet, fact::PreVoteStarted,
             fact::RequestExpired, fact::RepairSent, fact::ReplicasRead, fact::RepairClaimTested>();

// Who published: a node, or a client (then `node` is none).
struct FactSource {
  NodeId node;
  ClientId client;
  Incarnation incarnation;  // of the node, as far as it knows; 0 before it has one
  // Of a second live process with the id of `node`: what its store holds is not that of `node`.
  bool twin = false;
};

class Observer {
 public:
  Observer() = default;
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;
  virtual ~Observer() = default;
  virtual void on_fact(const FactSource& source, const Fact& fact) = 0;
};

// `BecameLeader`: the struct's name.
[[nodiscard]] std::string_view name_of(const Fact& fact);
// One line: `BecameLeader{group: 1, term: 2}`.
[[nodiscard]] std::string describe(const Fact& fact);
// The canonical encoding that folds into the digest. It leaves out rejoin's own sentences.
void encode_fact(Writer& writer, const Fact& fact);
[[nodiscard]] Bytes encode_fact(const Fact& fact);

}  // namespace rejoin
