// The parts of a SyncManager, and how they are connected.
#pragma once

#include "model/tree_map.hpp"
#include "protocols/sync/ownership/cleanup.hpp"
#include "protocols/sync/ownership/gate_keeper.hpp"
#include "protocols/sync/ownership/handover.hpp"
#include "protocols/sync/repair_queue.hpp"
#include "protocols/sync/tombstones.hpp"
#include "protocols/sync/transfer/source_server.hpp"

namespace rejoin {

namespace sync_detail {

struct ManagerParts {
  ManagerParts(Env& machine, NodeBus& bus, NodeId self, SyncOptions options,
               std::uint32_t replication, const ClusterStateMachine& cluster, Store& store,
               Gate& gate, Coordination& wanted)
      : context{.env = {machine, Channel::sync, kFilePrefix},
                .bus = bus,
                .self = self,
                .options = std::move(options),
                .replication = replication,
                .cluster = cluster,
                .store = store,
                .gate = gate},
        coordination(wanted),
        trees(context),
        deltas(context),
        queue(
            context, deltas,
            [this](PartitionId partition, MonotonicTime started, bool claims) {
              keeper.on_completed(partition, started, claims);
            },
            [this](PartitionId partition, const std::string& mechanism) {
              on_pass_ended(partition, mechanism);
            },
            [this](PartitionId partition, NodeId source, MonotonicTime began) {
              tombstones.on_met(partition, source, began);
            },
            [this](PartitionId partition) { return keeper.vouches_for(partition); }),
        tombstones(context),
        keeper(context, queue, mechanisms),
        server(context, trees, deltas,
               [this](PartitionId partition, bool accept_unrepaired) {
                 return keeper.state_as_source(partition, accept_unrepaired);
               }),
        hint_taker(context) {}

  // A node that has just started does not know its partitions, and the repairs of its return would
  // absorb the ordered ones, which ask other sources.
  void on_repair_ordered() {
    if (coordination.is_copying()) return context.env.arm(kOrderTimer, context.env.now() + 100ms);
    // The map that gives a new member its partitions follows its admission.
    order_awaits_map = !context.map().names(context.self);
    for (const auto& mechanism : mechanisms) mechanism->on_repair_ordered();
  }

  // By a timer, so that the repairs which this map causes are queued first.
  void resume_order() {
    if (order_awaits_map && context.map().names(context.self))
      context.env.arm(kOrderTimer, context.env.now() + 100ms);
  }

  void on_pass_ended(PartitionId partition, const std::string& mechanism) {
    for (std::size_t i = 0; i < mechanisms.size(); ++i) {
      if (context.options.mechanisms[i].name == mechanism) mechanisms[i]->on_pass_ended(partition);
    }
  }

  // The instance of that mechanism. One that was not chosen is made now, as a helper.
  Mechanism& instance(const MechanismSpec& spec, SyncManager& manager);
  [[nodiscard]] std::unique_ptr<Exchange> make_exchange(const Transfer& how, SyncManager& manager);
  // The id of a mechanism's timer or file operation.
  [[nodiscard]] std::uint64_t id_of(const Mechanism& mechanism, std::uint64_t number) const;
  [[nodiscard]] std::pair<Mechanism&, std::uint64_t> owner_of(std::uint64_t id) const;
  [[nodiscard]] std::string file_of(const Mechanism& mechanism, std::string_view file) const;

  struct Instance {
    const MechanismSpec* spec = nullptr;
    Mechanism* mechanism = nullptr;
  };

  SyncContext context;
  Coordination& coordination;
  std::vector<std::unique_ptr<Mechanism>> mechanisms;
  std::vector<std::unique_ptr<Mechanism>> helpers;  // see MechanismSpec::provides
  std::vector<Instance> instances;                  // the mechanisms, and then the helpers
  bool watches_records = false;
  bool order_awaits_map = false;
  Outbox outbox{context};     // for the messages of mechanisms
  std::size_t throttled = 0;  // messages that wait to get there
  TreeMap<std::pair<NodeId, MessageKind>, std::uint64_t> sent;
  TreeKeeper trees;
  DeltaKeeper deltas;
  RepairQueue queue;
  TombstoneKeeper tombstones;
  GateKeeper keeper;
  SourceServer server;
  std::optional<HintReplay> hints;  // unless nobody wants any kept
  HintTaker hint_taker;
  Cleanup cleanup{context, keeper, deltas};
  std::optional<Handover> handover;  // with staged rebalancing
};

}  // namespace sync_detail

struct SyncManager::Impl : sync_detail::ManagerParts {
  using ManagerParts::ManagerParts;
};

}  // namespace rejoin
