// A component is one protocol inside a node: Raft, membership, partitioning, store, coordinator,
// sync. This header is what a component sees of its node.
//
// Invariants:
// 1. A component gets only its own messages, timers and file completions: its SubEnv prefixes
//    them with its Channel, the node strips the prefix on the way back.
// 2. Components tell each other things by LocalEvents. A posted event is delivered, to every
//    component in the node's fixed order, after the current event has been handled, never from
//    inside post(). The node drains them to completion before it takes the next outside event.
// 3. A component may call the narrow interfaces that it was constructed with (Consensus, Store,
//    ...); those never call back.
// 4. A message goes as a datagram only if it fits one (protocols/node/sending.hpp), whatever its
//    component asked for.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "model/env.hpp"
#include "model/facts.hpp"
#include "model/partition_map.hpp"
#include "model/probes.hpp"
#include "model/shared.hpp"
#include "model/tree_map.hpp"
#include "protocols/node/audit_values.hpp"
#include "protocols/node/sending.hpp"
#include "protocols/node/throttle.hpp"

namespace rejoin {

class ArmedTimers;  // protocols/audit/timers.hpp
class NodeAudit;    // protocols/audit/node_audit.hpp

namespace local {

// The membership component knows who this process is; Raft may run.
struct IdentityKnown {
  NodeId node;
  Incarnation incarnation;
  bool from_disk = false;  // it had it before this process started
};
struct LeaderChanged {
  GroupId group;
  Term term;
  std::optional<NodeId> leader;
  bool self = false;
};
// What a leader said was committed, at our first contact with it since start, (re)admission or a
// snapshot, has been applied here: what we believe about the cluster is current.
struct CaughtUp {
  GroupId group;
  // Entries that were committed without this process: when it first heard of a leader, since start
  // or since (re)admission, that leader had committed so many more than were known here.
  std::uint64_t missed = 0;
};
// The applied cluster state changed. `old_map` is null unless the map changed; `joined` and
// `removed` are the members that came and went; `updated` moved to another address.
struct ClusterChanged {
  std::shared_ptr<const PartitionMap> old_map;
  std::shared_ptr<const PartitionMap> new_map;
  std::vector<NodeId> joined;
  std::vector<NodeId> removed;
  std::vector<NodeId> updated;
  bool from_snapshot = false;  // restored or installed: no single command caused this
};
// This process learned that the cluster has removed it.
struct Evicted {};
// What the store holds was read back from its files.
struct StoreRecovered {
  std::uint64_t records = 0;
};
// Every write of the store up to this sequence survives a crash.
struct StoreDurable {
  std::uint64_t up_to = 0;
};
// Every hint that this node keeps up to this sequence survives a crash.
struct HintsDurable {
  std::uint64_t up_to = 0;
};
// OnPartitionChange: `copy_to` now needs the partition's data, which `copy_from` may have.
struct PartitionChanged {
  PartitionId partition;
  std::vector<NodeId> copy_from;
  NodeId copy_to;
  fact::ChangeReason reason{};
};
// This node's failure detector has begun, or ceased, to consider a member down.
struct MemberDown {
  NodeId node;
  bool is_down = true;
};
// This node's part in staged rebalancing.
struct MoveProgress {
  Epoch durable;                       // it will never again serve by an older map
  TreeMap<PartitionId, Epoch> copied;  // incoming partitions, with the epoch of their move
};
// The leader is removing this member only to admit its next incarnation.
struct MemberReplacing {
  NodeId node;
};

// An operator wants this node to drop the partitions that it no longer owns.
struct CleanupOrdered {};
// An operator wants this node to compare its partitions with all their replicas.
struct RepairOrdered {};
// An operator wants this node to become the primary of its partitions.
struct PromotionOrdered {};

// These keys of ClusterState::registers have changed. A snapshot posts only ClusterChanged.
struct RegistersChanged {
  std::vector<std::uint64_t> keys;
};

}  // namespace local

using LocalEvent =
    std::variant<local::IdentityKnown, local::LeaderChanged, local::CaughtUp, local::ClusterChanged,
                 local::Evicted, local::StoreRecovered, local::StoreDurable, local::HintsDurable,
                 local::PartitionChanged, local::MemberDown, local::MoveProgress,
                 local::RegistersChanged, local::MemberReplacing, local::CleanupOrdered,
                 local::RepairOrdered, local::PromotionOrdered>;

// Where a component publishes: facts for observers, local events for its siblings.
class NodeBus {
 public:
  // Without commons it has its own, as a node on a real machine would.
  explicit NodeBus(std::shared_ptr<Commons> commons)
      : commons_(commons ? std::move(commons) : std::make_shared<Commons>()) {}
  NodeBus() : NodeBus(nullptr) {}
  virtual ~NodeBus() = default;
  virtual void post(LocalEvent event) = 0;
  virtual void publish(const Fact& fact) = 0;
  // Null if repairs have no rate limit.
  [[nodiscard]] virtual Throttle* throttle() const { return nullptr; }
  // Null unless the run is audited.
  [[nodiscard]] virtual NodeAudit* node_audit() const { return nullptr; }
  [[nodiscard]] Commons& commons() const { return *commons_; }

  void probe(ProbeSet probes) { instruments_.count(probes); }
  void probe(CoverageProbe one) { probe(ProbeSet{std::uint64_t{1} << one.index}); }
  // Code that depends on this may only publish kAuditFacts and call audit().
  [[nodiscard]] bool is_audited() const { return instruments_.is_audited; }
  // Code that depends on this may only publish fact::Waiting.
  [[nodiscard]] bool gives_reasons() const { return instruments_.gives_reasons; }
  void give_reason(fact::Waiting::For what, RequestId request,
                   std::optional<PartitionId> partition = {}, NodeId on = {}) {
    if (gives_reasons()) [[unlikely]]
      publish_reason(what, request, partition, on);
  }
  // Unlike CHECK_THAT, a false claim is a violation of `assertions-hold` and the run goes on, so
  // the failure can be shrunk and explained. The wording of `claim` is part of its signature.
  // `values` adds the values behind a false claim to a Describer, as AUDIT_VALUES does.
  template <class Values>
  void audit(bool holds, const char* claim, const Values& values) {
    if (!is_audited()) return;
    ++instruments_.assertions;
    if (holds) [[likely]]
      return;
    report_false(claim, &values,
                 [](const void* its, Describer& out) { (*static_cast<const Values*>(its))(out); });
  }
  void audit(bool holds, const char* claim) {
    audit(holds, claim, [](Describer& /*out*/) {});
  }

 private:
  void publish_reason(fact::Waiting::For what, RequestId request,
                      std::optional<PartitionId> partition, NodeId on);
  // A plain function keeps the code at each of the many assertions small.
  void report_false(const char* claim, const void* values,
                    void (*describe)(const void* values, Describer& out));

  std::shared_ptr<Commons> commons_;
  Instruments& instruments_ = commons_->of<Instruments>();
};

// An Env for one component: same machine, its own channel of messages, timers, tokens and files.
// Ids given to and by the component are without the prefix and below 2^56.
class SubEnv final : public Env {
 public:
  // `files` prefixes file names: component `raft` gets `raft.log` for `log`.
  SubEnv(Env& machine, Channel channel, std::string_view files)
      : Env(machine.has_sized_values()),
        machine_(machine),
        channel_(channel),
        file_(std::string(files) + "."),
        prefix_(file_.size()) {}

  [[nodiscard]] MonotonicTime now() const override { return machine_.now(); }
  [[nodiscard]] WallTime wall_now() const override { return machine_.wall_now(); }
  [[nodiscard]] Address self() const override { return machine_.self(); }
  void send(Address to, Transport transport, ByteView frame, const Tag& tag) override {
    machine_.send(to, transport_for(size_of(frame), transport), frame, tag);
  }
  void arm(TimerId timer, MonotonicTime deadline) override;
  void disarm(TimerId timer) override;
  void append(std::string_view file, ByteView data) override;
  void sync(std::string_view file, IoToken token) override;
  void read(std::string_view file, IoToken token) override;
  void replace(std::string_view file, ByteView data, IoToken token) override;
  void remove(std::string_view file, IoToken token) override;
  [[nodiscard]] std::uint64_t random(std::string_view label, std::uint64_t what,
                                     std::uint64_t attempt) override;
  void halt(std::string_view reason) override { machine_.halt(reason); }
  void halt_with(HaltCode code, std::string_view reason) override {
    machine_.halt_with(code, reason);
  }

  // Encodes and sends in one step, by the transport that fits the message; it must be of this
  // component's channel.
  template <class M>
  void send_message(Address to, const M& message, Purpose purpose, std::uint64_t identity,
                    std::uint32_t attempt = 0) {
    send_message(to, Transport::datagram, message, purpose, identity, attempt);
  }
  // By stream: for what must arrive in order.
  template <class M>
  void send_message(Address to, Transport transport, const M& message, Purpose purpose,
                    std::uint64_t identity, std::uint32_t attempt = 0) {
    send(to, transport, frame_of(message), Tag{M::kind, purpose, identity, attempt});
  }
  // For `send`; until the next message.
  template <class M>
  [[nodiscard]] ByteView frame_of(const M& message) {
    return encode_message(frame_, message);
  }

 private:
  [[nodiscard]] std::string_view file_name(std::string_view file);  // until the next

  Env& machine_;
  Channel channel_;
  std::string file_;    // the last full name
  std::size_t prefix_;  // its length, up to the dot
  Writer frame_;
};

inline constexpr unsigned kChannelShift = 56;

class Component {
 public:
  Component() = default;
  Component(const Component&) = delete;
  Component& operator=(const Component&) = delete;
  virtual ~Component() = default;

  [[nodiscard]] virtual Channel channel() const = 0;
  virtual void start() = 0;
  // The frame's checksum was right and the kind is of this channel. False when the body is not
  // such a message, or may not be sent by its sender: the node publishes MessageRejected.
  [[nodiscard]] virtual bool on_message(Address from, MessageKind kind, ByteView body) = 0;
  virtual void on_timer(TimerId timer) = 0;
  virtual void on_io(const IoDone& done) = 0;
  // See Process::on_refused.
  virtual void on_refused(Address /*by*/, MessageKind /*kind*/) {}
  virtual void on_local(const LocalEvent& event) = 0;
  // Asserts its invariants with NodeBus::audit. An audited run calls it between events.
  virtual void audit_state(const ArmedTimers& /*timers*/) const {}
};

}  // namespace rejoin
