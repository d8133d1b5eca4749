// What the coordinator is made of; its parts are in coordinator.cpp (requests, settings),
// coordinator_writes.cpp, coordinator_reads.cpp, coordinator_repairs.cpp (what reads find to
// differ) and coordinator_hints.cpp (what owners did not take).
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "model/records/node_list.hpp"
#include "model/tree_map.hpp"
#include "protocols/coordinator/coordinator.hpp"
#include "protocols/coordinator/fallbacks.hpp"
#include "protocols/coordinator/messages.hpp"
#include "protocols/coordinator/missed_writes.hpp"
#include "protocols/coordinator/read_repairs.hpp"
#include "protocols/coordinator/replica.hpp"

namespace rejoin {

namespace coordinator_detail {

// Timers besides those of requests, which bear the number of the client.
inline constexpr TimerId kMissedTimer{1ULL << 40U};
inline constexpr TimerId kRepairTimer{2ULL << 40U};

// The latest request of one client. A client has one operation open at a time, so what comes
// before it has no one waiting any more.
struct Request {
  ClientRequest message;  // with the latest attempt
  Address client;
  bool answered = false;

  std::vector<NodeId> owners;  // of the key, by the map as of the latest attempt
  Epoch epoch;                 // of that map
  Move move;  // of a write to a partition that is moving: both ends are among `owners`
  std::size_t needed = 0;

  // Of a write.
  Version version;  // assigned once: a retry is no newer than the first try
  // Where versions track causality: what this node, an owner, made of it, and the sequence of the
  // store at which that is durable. Nobody else gets it before: a crash here would forget that the
  // dot was given away, and give it to another write.
  std::optional<Record> made;
  std::uint64_t made_seq = 0;
  bool replicated = false;
  bool written_here = false;
  bool outdated = false;        // an owner by a newer map refused it: it must be sent anew
  bool sent_on = false;         // its client was told to ask an owner
  std::vector<NodeId> holders;  // hold it durably, or somebody does so for them
  // Of a sloppy quorum: who was asked to keep it for which owner.
  TreeMap<NodeId, NodeId> fallbacks;  // by owner

  // Of a read, its latest attempt.
  std::vector<NodeId> candidates;  // owners that can be asked, in that order
  std::size_t asked = 0;
  std::vector<NodeId> refused;
  std::vector<ReplicaReadReply> answers;
  std::vector<ReplicaReadReply> digests;  // that match no answer yet
  std::vector<NodeId> asked_again;        // for the value, after a digest
  bool awaits_value = false;              // the timer is for the one replica that was asked for it

  // Of a configure: the term in which it was proposed.
  std::optional<Term> proposed;
};

[[nodiscard]] inline bool is_write(const Request& request) {
  return changes_key(request.message.operation);
}

}  // namespace coordinator_detail

struct Coordinator::Impl {
  using Request = coordinator_detail::Request;

  Impl(Env& machine, NodeBus& node_bus, NodeId self_id, CoordinatorOptions options_to_use,
       const ClusterStateMachine& cluster_state, raft::Consensus& raft, Store& store_of_node,
       const Gate& gate_of_node, const Coordination& wanted,
       const PartitioningOptions& partitioning, const Layout& layout)
      : env(machine, Channel::coordinator, "coordinator"),
        bus(node_bus),
        self(self_id),
        options(options_to_use),
        replication(partitioning.replication),
        rules(store_of_node.rules()),
        cluster(cluster_state),
        consensus(raft),
        store(store_of_node),
        gate(gate_of_node),
        coordination(wanted),
        replica(env, node_bus, self_id, cluster_state, store_of_node, gate_of_node, wanted),
        fallbacks(partitioning, cluster_state, layout),
        machines(layout) {}

  void date_if_sent_before_start(ClientRequest& message) const;

  // Handlers of messages; false as of Component::on_message.
  [[nodiscard]] bool on_message(Address from, MessageKind kind, ByteView body);
  [[nodiscard]] bool on_hint(Address from, const HintedWrite& message);
  [[nodiscard]] bool on_request(Address from, const ClientRequest& message);
  [[nodiscard]] bool locate(Address from, const LocateRequest& message);
  [[nodiscard]] bool show_map(Address from, const MapRequest& message);
  template <class M, void (ReplicaServer::*kServe)(Address, const M&)>
  [[nodiscard]] bool serve(Address from, const M& message);
  template <class M>
  [[nodiscard]] bool on_reply(Address from, const M& reply);

  void handle(Address from, const ClientRequest& message);
  void notify_watchers();
  void start(Request& request);
  void start_write(Request& request);
  [[nodiscard]] bool make(Request& request);
  [[nodiscard]] Actor writer_of(const Request& request) const;
  void send_on(Request& request);
  void replicate(Request& request);
  void on_durable();
  void answer_if_held(Request& request);
  void give_reason(const Request& request);
  void follow_map();
  void on_refused(const RequestId& id);
  void start_read(Request& request);
  void ask_next(Request& request);
  void ask(NodeId node, const ReplicaRead& read);
  void resolve_digests(Request& request);
  void compare_late(RepairedRead& read, const ReplicaReadReply& reply);
  // Whether the owner counts towards the level of the request.
  [[nodiscard]] bool counts(const Request& request, NodeId owner) const;
  // A majority of the owners that count, other than `absent`.
  [[nodiscard]] std::size_t local_majority(const Request& request, NodeId absent) const;
  void start_configure(Request& request);
  void answer_configured();
  void handle_local_replies();
  void handle(const ReplicaWriteReply& reply);
  void handle(const ReplicaReadReply& reply);
  void on_timeout(ClientId client);
  void answer(Request& request, ResultKind result);
  void answer_read(Request& request, const std::optional<Record>& found);

  // ---- protocols/audit/coordinator.cpp ----
  [[nodiscard]] bool has_audited_quorums(const Request& request) const;
  void audit_read(const Request& request, const std::optional<Record>& found) const;
  void audit_request(const Request& request, const ArmedTimers& timers) const;

  // ---- Read repair ----
  [[nodiscard]] bool repairs(const Request& request);
  void finish_read(Request& request, const std::optional<Record>& found);
  void ask_the_others(Request& request, RepairedRead& read);
  [[nodiscard]] RepairedRead* find_repair(const RequestId& id, std::uint32_t attempt);
  // A replica has answered a read that its client need not wait for.
  void compare(RepairedRead& read, NodeId node, const std::optional<Record>& record);
  void mend(RepairedRead& read, NodeId node);
  void tell_if_held(RepairedRead& read);
  void drop_if_done(const RequestId& id);
  void forget_repair(const RequestId& id);
  void handle(const RepairReadReply& reply);
  void handle(const ReplicaRepairReply& reply);
  void end_repairs();
  void arm_repairs();

  // ---- Hints ----
  void heard(Address from);
  void asked(Address node);
  void follow_members();
  [[nodiscard]] bool is_silent(Address node) const;
  void keep_track(Request& request, const Record& record);
  // In a sloppy quorum another member is asked to keep the write for the owner. True: one is, or
  // was.
  bool stand_in(Request& request, NodeId owner, const Record& record);
  void keep_missed();
  void arm_missed();
  void handle(const HintedWriteReply& reply);
  void send_answer(Address client, const ClientRequest& message, ClientReply reply);
  void find_owners(Request& request);
  [[nodiscard]] Request* find_open(const RequestId& id);
  [[nodiscard]] std::optional<Record> choose(const Request& request) const;
  [[nodiscard]] Version next_version(const ClientRequest& request);

  SubEnv env;
  NodeBus& bus;
  NodeId self;
  CoordinatorOptions options;
  std::uint32_t replication;  // N, of which a level asks for some
  VersionRules rules;
  const ClusterStateMachine& cluster;
  raft::Consensus& consensus;
  Store& store;
  const Gate& gate;
  const Coordination& coordination;
  ReplicaServer replica;
  TreeMap<ClientId, Request> requests;
  TreeSet<ClientId> configuring;  // whose latest request was proposed here and is not applied
  TreeMap<RequestId, RepairedRead> repairs_under_way;
  TreeSet<std::pair<MonotonicTime, RequestId>> repairs_end;
  MissedWrites missed;
  Fallbacks fallbacks;
  Layout machines;
  TreeMap<ClientId, std::pair<std::uint64_t, std::uint32_t>> last_shed;  // request and attempt
  // Whom this node has asked something and not heard since, and since when. Hosts of members only.
  TreeMap<Address, MonotonicTime> unanswered;
  TreeSet<Address> map_watchers;  // clients that have this node's map; at most kWatchersMax
  MonotonicTime started{};
  WallTime last_reading{};
  Version last_version;
};

}  // namespace rejoin
