// The built-in store as one kind of system among others.
#include <algorithm>
#include <type_traits>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "protocols/client/client.hpp"
#include "protocols/coordinator/messages.hpp"
#include "protocols/membership/detector.hpp"
#include "protocols/partitioning/placement.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/anti_entropy.hpp"
#include "protocols/sync/mechanism.hpp"
#include "protocols/sync/promises.hpp"
#include "protocols/versions/conflict.hpp"
#include "sim/builtin/layout.hpp"
#include "sim/builtin/leadership.hpp"
#include "sim/builtin/measures/upkeep.hpp"
#include "sim/builtin/scaling/accuracy.hpp"
#include "sim/builtin/scaling/model.hpp"
#include "sim/builtin/settings/cluster_problems.hpp"
#include "sim/builtin/settings/doubts.hpp"
#include "sim/builtin/settings/pauses.hpp"
#include "sim/builtin/settings/promises.hpp"
#include "sim/builtin/settings/reachable.hpp"
#include "sim/builtin/settings/run_estimate.hpp"
#include "sim/builtin/store_run.hpp"
#include "sim/builtin/values.hpp"
#include "sim/builtin/vocabulary.hpp"
#include "sim/faults/fault.hpp"
#include "sim/system/cluster.hpp"
#include "sim/system/long_run.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace {

template <class M>
std::optional<OperationMessage> read_as(OperationMessage::Kind kind, ByteView bytes) {
  const std::optional<Frame> frame = decode_frame(bytes);
  const auto message = frame && frame->kind == M::kind ? decode<M>(frame->body) : std::nullopt;
  if (!message) return std::nullopt;
  OperationMessage out{.kind = kind, .id = message->id, .attempt = message->attempt};
  if constexpr (requires { message->accepted; }) out.accepted = message->accepted;
  if constexpr (std::is_same_v<M, ClientReply>)
    out.accepted =
        message->result != ResultKind::none && message->result != ResultKind::unavailable;
  if constexpr (std::is_same_v<M, ReplicaReadReply>) out.replica = message->replica;
  if constexpr (std::is_same_v<M, ReplicaWrite>) {
    out.version = message->version;
    out.owners = message->owners;
  }
  return out;
}

Complaint no_first_writes(const std::string& where) {
  return {.where = where,
          .what = "`first` is a level for reads",
          .allowed = "`one`: a write goes to all replicas at every level"};
}

class BuiltinNode final : public System {
 public:
  explicit BuiltinNode(const Schedule& schedule) : System(schedule), options_(schedule.node) {}

  [[nodiscard]] std::unique_ptr<RunningSystem> attach(const RunPorts& run) override {
    return run_builtin_store(run);
  }
  [[nodiscard]] std::optional<Schedule> scaled_model() const override {
    return schedule_.preload.scale > 1 ? std::optional(scaled_down(schedule_)) : std::nullopt;
  }

  [[nodiscard]] ClientOptions client_options() const override {
    ClientOptions options = schedule_.client;
    options.conflict = options_.store.conflict;
    if (!has_leaders()) options.versions = options_.store.versions;
    if (has_leaders() || options_.store.versions == VersionScheme::none) {
      options.timestamps = Timestamps::each_try;  // no timestamp orders the writes
    }
    // A leader knows no levels, so no read is allowed to be stale.
    if (has_leaders()) options.read = options.write = kUnstatedConsistency;
    return options;
  }
  [[nodiscard]] ClusterShape shape() const override {
    ClusterShape out{.nodes = schedule_.cluster.nodes,
                     .partitions = options_.partitioning.partitions,
                     .copies = options_.partitioning.replication,
                     .replays_log = replication_of(options_).has_groups};
    // A local quorum is at least one replica.
    if (const Consistency read = weakest_client().read; read != Consistency::local_quorum)
      out.read_quorum = replicas_needed(read, out.copies);
    if (!schedule_.topology.sites.empty()) {
      const Layout layout = layout_of(schedule_);
      for (const Layout::Machine& each : layout.machines) out.regions.push_back(each.region());
    }
    if (!is_long_run(schedule_)) return out;
    out.preload = schedule_.preload;
    if (!out.preload.empty())
      out.preloaded_on = std::make_shared<PartitionMap>(first_map(schedule_));
    out.forgets_reads = true;
    out.disks_may_lie = algo::any_of(schedule_.timeline, [](const Step& step) {
      const auto* const inject = std::get_if<action::Inject>(&step.action);
      return inject != nullptr && !traits_of(*inject).is_outage;
    });
    return out;
  }

  [[nodiscard]] FactSet publishes() const override { return ~FactSet{0}; }

  [[nodiscard]] RunEstimate estimate() const override { return estimate_run(schedule_); }
  // Measured; tests/e2e/scale holds them to it.
  [[nodiscard]] std::uint64_t memory_bytes() const override {
    constexpr std::uint64_t kNodeBytes = 28'000;
    constexpr std::uint64_t kPartitionBytes = 260;  // on each node, owner or not
    // Each change of members is a list of all, of some 8 bytes each, in the log on every disk. A
    // node that is removed and returns makes two, and files grow by doubling.
    constexpr std::uint64_t kPairBytes = 32;
    const std::uint64_t nodes = schedule_.cluster.nodes;
    const bool removes = options_.membership.remove_after != kNoLimit;
    const bool may_change = algo::any_of(schedule_.timeline, [removes](const Step& step) {
      const auto* const inject = std::get_if<action::Inject>(&step.action);
      const FaultTraits fault = traits_of(step);
      return inject != nullptr &&
             (removes || fault.starts || fault.changes_address || fault.adds_member);
    });
    const std::uint64_t pair_bytes =
        (may_change ? kPairBytes : 0) + Detectors::find(options_.membership.detector)->pair_bytes;
    const std::uint64_t partitions = options_.partitioning.partitions;
    const std::uint64_t replicas =
        partitions * std::min<std::uint64_t>(options_.partitioning.replication, nodes);
    return nodes * (kNodeBytes + kPartitionBytes * partitions + pair_bytes * nodes) +
           replicas * replication_of(options_).replica_bytes;
  }

  [[nodiscard]] bool keeps_hints() const override {
    return has_mechanism(options_.sync, &MechanismSpec::keeps_hints);
  }
  [[nodiscard]] Params replication_settings() const override {
    return replication_params(options_);
  }
  [[nodiscard]] bool has_leaders() const override { return replication_of(options_).has_leader; }
  [[nodiscard]] bool stages_moves() const override {
    return is_staged(partitioning_of(schedule_.node));
  }
  void describe_timing(Aftermath& aftermath) const override {
    aftermath.stages_moves = is_staged(schedule_.node.partitioning);
    aftermath.rebalance_delay = schedule_.node.partitioning.rebalance_delay;
    if (const auto lease = replication_of(options_).lease)
      aftermath.lease = lease(schedule_.node, replication_params(schedule_.node));
  }
  [[nodiscard]] Timeouts timeouts() const override {
    const RaftOptions& raft = options_.raft;
    const MembershipOptions& membership = options_.membership;
    return {.slack = std::min({raft.election.min - raft.heartbeat, membership.timeout,
                               membership.interval / 2, options_.coordinator.timeout / 2,
                               options_.sync.fetch_timeout / 2}),
            .follow_wall_clock = false,
            .survives_one_loss =
                raft.election.min >= 2 * raft.heartbeat &&
                (membership.failures > 1 || !Detectors::find(membership.detector)->counts_failures),
            // Each partition may have heartbeats and replies of its own.
            .own_events = std::int64_t{4} * options_.partitioning.partitions};
  }
  [[nodiscard]] Duration longest_pause() const override { return sim::longest_pause(schedule_); }
  [[nodiscard]] Duration pass_cycle() const override { return sim::pass_cycle(options_); }
  [[nodiscard]] bool can_lead(const World& world, PartitionId partition) const override {
    return sim::can_lead(schedule_, world, partition);
  }
  [[nodiscard]] bool can_send(const MessageSpec& message) const override {
    return sim::can_send(schedule_, message);
  }
  [[nodiscard]] bool can_reach(const ProbeSpec& mark) const override {
    return sim::can_reach(schedule_, mark);
  }
  [[nodiscard]] bool has_groups() const override { return replication_of(options_).has_groups; }
  [[nodiscard]] bool repairs() const override { return has_repair(schedule_) || has_leaders(); }
  [[nodiscard]] std::optional<OperationMessage> interpret(MessageKind kind,
                                                          ByteView frame) const override {
    using Message = OperationMessage;
    if (kind == ClientRequest::kind) return read_as<ClientRequest>(Message::request, frame);
    if (kind == ClientReply::kind) return read_as<ClientReply>(Message::answer, frame);
    if (kind == ReplicaWrite::kind) return read_as<ReplicaWrite>(Message::write, frame);
    if (kind == ReplicaWriteReply::kind)
      return read_as<ReplicaWriteReply>(Message::write_reply, frame);
    if (kind == ReplicaRead::kind) return read_as<ReplicaRead>(Message::read, frame);
    if (kind == ReplicaReadReply::kind)
      return read_as<ReplicaReadReply>(Message::read_reply, frame);
    if (kind == ReplicaRepair::kind) return Message{.kind = Message::read_repair};
    return std::nullopt;
  }
  [[nodiscard]] std::unique_ptr<ValueReader> value_reader(ValueLog& /*log*/) const override {
    return builtin_value_reader();
  }

  [[nodiscard]] std::vector<Promise> promises(const Damage& damage) const override {
    return promises_of(schedule_, damage);
  }
  [[nodiscard]] std::vector<TestRequest> skipped_audits() const override {
    std::vector<TestRequest> out;
    (void)promises_of(schedule_, {}, &out);
    return out;
  }
  [[nodiscard]] ClientOptions weakest_client() const override {
    return sim::weakest_client(schedule_);
  }
  [[nodiscard]] std::optional<OperationKind> special_change() const override {
    return sim::special_change(schedule_);
  }
  [[nodiscard]] std::vector<std::string> always_checked() const override {
    std::vector<std::string> out{"no-unexplained-halt"};
    if (may_found_cluster(schedule_)) out.emplace_back("one-cluster");
    if (any_fault(schedule_, &FaultTraits::removes_member))
      out.emplace_back("departures-are-final");
    if (has_program()) out.emplace_back("programs-behave");
    return out;
  }
  [[nodiscard]] std::vector<std::string> doubts() const override { return doubts_about(schedule_); }

  [[nodiscard]] std::vector<Complaint> complaints() const override {
    std::vector<Complaint> out;
    const auto complain = [&out](std::string what, std::string allowed = {}) {
      out.push_back({.where = {}, .what = std::move(what), .allowed = std::move(allowed)});
    };
    const PartitioningOptions& partitioning = options_.partitioning;
    if (partitioning.partitions == 0) complain("a cluster needs at least one partition");
    const ConflictSpec* const conflict = Conflicts::find(options_.store.conflict);
    const bool merges = conflict != nullptr && conflict->change != nullptr;
    if (schedule_.client.read_first && !merges && !tracks_causality(options_.store.versions)) {
      complain(
          "read-first overwrites the values that it read, which needs versions that track "
          "causality",
          "version-vector or dvv, or a conflict whose values are changed, such as set");
    }
    if (partitioning.shortage == MapShortage::refuse &&
        founder_count(schedule_) < partitioning.replication && partitioning.founded_with_map) {
      complain(
          "with shortage: refuse, the cluster needs at least as many initial members as "
          "cluster.replication");
    }
    if (Placements::find(partitioning.placement) == nullptr) {
      complain("unknown placement " + partitioning.placement);
    }
    if (partitioning.prefer_primary != PartitioningOptions().prefer_primary &&
        preferred_nodes(schedule_).empty()) {
      std::string allowed = "none, a node up to " + to_name(NodeId(schedule_.cluster.nodes));
      for (const auto& site : schedule_.topology.sites) allowed += ", " + site.name;
      complain("cluster.prefer-primary: `" + partitioning.prefer_primary +
                   "` is neither a node nor a site with nodes",
               allowed);
    }
    const std::string& detector = options_.membership.detector;
    if (Detectors::find(detector) == nullptr) complain("unknown failure detector " + detector);
    const auto& mechanisms = options_.sync.mechanisms;
    for (const SyncOptions::Mechanism& mechanism : mechanisms) {
      if (Mechanisms::find(mechanism.name) == nullptr) {
        complain("unknown mechanism " + mechanism.name);
      }
    }
    const auto compares = [](const SyncOptions::Mechanism& each) {
      const MechanismSpec* const spec = Mechanisms::find(each.name);
      return spec != nullptr && takes_repair_orders(*spec);
    };
    if (any_fault(schedule_, &FaultTraits::orders_repair) &&
        (options_.replication.name != ReplicationOptions().name ||
         algo::none_of(mechanisms, compares))) {
      complain("a `repair` step needs a mechanism that compares replicas",
               "`replicate: quorum`, with a mechanism such as merkle in `sync`");
    }
    if (options_.coordinator.sloppy && !keeps_hints()) {
      complain(
          "with coordinator.sloppy a write is stored for an owner that is down, but no "
          "mechanism would deliver it later",
          "add hinted-handoff to `sync`");
    }
    if (Replications::find(options_.replication.name) == nullptr) {
      complain("unknown replication strategy " + options_.replication.name);
    } else if (std::string problem = replication_problem(options_); !problem.empty()) {
      complain(std::move(problem));
    } else if (any_fault(schedule_, &FaultTraits::promotes)) {
      const auto allows = replication_of(options_).allows_promotion;
      if (allows == nullptr || !allows(replication_params(options_))) {
        complain("a `promote` step needs a primary that the controller appoints without a vote",
                 "`replicate: primary`, with `acks: primary` or `acks: in-sync`");
      }
    }
    if (out.empty()) {
      for (std::string& what : cluster_problems(schedule_)) complain(std::move(what));
    }
    if (!schedule_.preload.empty()) {
      if (merges)
        complain("`preload` has plain values, which " + options_.store.conflict + " cannot merge");
      if (!partitioning.founded_with_map) {
        complain("`preload` needs the first map to know the owners", "cluster.initial-map: true");
      }
      if (schedule_.disk.capacity_bytes != 0 || any_fault(schedule_, &FaultTraits::fills_disk)) {
        complain("with `preload`, a disk cannot be full: its capacity does not count sized values",
                 "remove disk.capacity and disk-full, or write the data with a step");
      }
      const std::uint32_t scale = schedule_.preload.scale;
      if (auto wrong = scale > 1 ? scaling_problem(schedule_, scale) : std::nullopt)
        out.push_back(*wrong);
    }
    if (schedule_.client.write == Consistency::first) out.push_back(no_first_writes({}));
    if (auto wrong = level_problem("client.write", schedule_.client.write)) out.push_back(*wrong);
    if (auto wrong = level_problem("client.read", schedule_.client.read)) out.push_back(*wrong);
    return out;
  }
  [[nodiscard]] std::vector<Complaint> complaints(const Step& step) const override {
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    if ((operate != nullptr && changes_key(operate->kind) &&
         operate->level == Consistency::first) ||
        (workload != nullptr && workload->write_level == Consistency::first &&
         algo::any_of(workload->mix, [](const auto& each) { return changes_key(each.first); }))) {
      return {no_first_writes(step.where)};
    }
    if (awaits_replicas(step))
      return {
          {step.where, "`wait: converged` is for external systems", "use `when: { quiet: 5s }`"}};
    const ReplicationSpec* const replication = Replications::find(options_.replication.name);
    if (workload == nullptr || workload->model.empty()) return {};
    if (replication != nullptr && algo::count(replication->models, workload->model) != 0) {
      return {};
    }
    return {{.where = step.where,
             .what = "the built-in node does not serve the model " + workload->model,
             .allowed = "`keys` and `mix`, or a `cluster.system` of your own"}};
  }

 private:
  [[nodiscard]] bool has_program() const {
    return has_mechanism(options_.sync, &MechanismSpec::is_outside);
  }

  [[nodiscard]] std::optional<Complaint> level_problem(const std::string& where,
                                                       Consistency level) const {
    const std::uint32_t copies = options_.partitioning.replication;
    const std::uint32_t nodes = schedule_.cluster.nodes;
    const std::uint32_t needed = replicas_needed(level, copies);
    if (needed > copies) {
      return Complaint{.where = {},
                       .what = where + " asks for " + std::string(to_name(level)) +
                               " replicas of a key that has " + std::to_string(copies),
                       .allowed = "one, quorum, all, or a number up to cluster.replication"};
    }
    if (needed <= nodes) return std::nullopt;
    return Complaint{.where = {},
                     .what = where + " asks for " + std::to_string(needed) + " of " +
                             std::to_string(copies) + " copies in a cluster of " +
                             std::to_string(nodes) + (nodes == 1 ? " node" : " nodes"),
                     .allowed = "a weaker level, more nodes, or a smaller cluster.replication"};
  }

  const NodeOptions& options_;
};

[[maybe_unused]] const bool registered_store =
    register_system_kind({.name = SystemKind::kWithoutName,
                          .help = "the built-in store",
                          .make = [](const Schedule& schedule) -> std::unique_ptr<System> {
                            return std::make_unique<BuiltinNode>(schedule);
                          },
                          .add_plugins = &add_store_plugins});

}  // namespace

}  // namespace rejoin::sim
