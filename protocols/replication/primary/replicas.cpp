#include "protocols/replication/primary/replicas.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/operator.hpp"
#include "model/tree_map.hpp"
#include "protocols/audit/primary.hpp"
#include "protocols/membership/departure.hpp"
#include "protocols/node/dispatch.hpp"
#include "protocols/replication/primary/controller.hpp"
#include "protocols/replication/primary/polls.hpp"

namespace rejoin::replication::primary {

REGISTER_MESSAGE(LogFetch, Purpose::foreground);
REGISTER_MESSAGE(LogBatches, Purpose::foreground);
REGISTER_MESSAGE(ControllerRequest, Purpose::consensus);

namespace {

constexpr TimerId kTickTimer{1};

class Replicas final : public Component, public RequestHandler {
 public:
  Replicas(const ReplicationParts& parts, const Settings& settings)
      : context_{.env = {parts.machine, Channel::sync, "sync"},
                 .bus = parts.bus,
                 .self = parts.self,
                 .settings = settings,

                 .cluster = parts.cluster,
                 .consensus = parts.raft,
                 .store = parts.store,
                 .catch_up = {parts, "primary"},
                 .leaderships = std::vector<Versioned>(parts.gate.partition_count())},
        controller_(context_),
        hold_for_(parts.options.coordinator.timeout),
        started_(parts.machine.now()),
        replicas_(parts.gate.partition_count()) {
    parts.coordination.requests = this;
    parts.coordination.roles = context_.roles();
    if (context_.settings.diverged == Diverged::stop)
      parts.coordination.roles.stopped = [this] { return stopped_partitions(); };
    context_.settings.layout = parts.layout;
  }

  [[nodiscard]] Channel channel() const override { return Channel::sync; }
  void start() override {
    const auto wall =
        static_cast<std::uint64_t>(context_.env.wall_now().time_since_epoch().count());
    nonce_ = context_.env.random(
        "boot", mix(wall, static_cast<std::uint64_t>(started_.time_since_epoch().count())), 0);
    context_.env.arm(kTickTimer, started_ + kTick);
  }
  void on_io(const IoDone& /*done*/) override {}

  bool on_message(Address from, MessageKind kind, ByteView body) override {
    const bool is_taken =
        !is_client(from) &&
        dispatch<&Replicas::on_fetch, &Replicas::on_batches, &Replicas::on_controller_request>(
            *this, from, kind, body);
    flush();
    return is_taken;
  }

  bool on_request(Address client, const ClientRequest& request) override {
    const OperationKind kind = request.operation;
    if (kind != OperationKind::read && kind != OperationKind::write &&
        kind != OperationKind::remove) {
      return false;
    }
    const auto known = held_.find(request.id.client);
    if (known != held_.end() && known->second.request.id.n > request.id.n) return true;
    if (known != held_.end()) held_.erase(known);
    if (!route(client, request)) held_[request.id.client] = {client, request, context_.env.now()};
    flush();
    return true;
  }

  void on_timer(TimerId /*timer*/) override {
    const MonotonicTime now = context_.env.now();
    context_.env.arm(kTickTimer, now + kTick);
    ask_to_register();
    ask_for_promotion();
    controller_.on_tick();
    algo::erase_if(held_, [&](const auto& each) {
      const Held& held = each.second;
      if (now - held.since < hold_for_) return false;
      if (held.request.operation == OperationKind::read) reply(held.client, held.request, {});
      return true;
    });
    const std::vector<PartitionId> awake = polls_.begin_tick();
    for (const PartitionId p : awake) {
      Replica& replica = replicas_[p.value];
      // The order also covers a rebalancing that is under way.
      if (replica.is_cleanup_due && now - cleanup_ordered_ > context_.settings.resend_after &&
          context_.map().moves.empty() && context_.is_assigned(context_.self, p))
        replica.is_cleanup_due = false;
      if (replica.leader) {
        review(p);
      } else if (replica.follower) {
        replica.follower->on_tick(input(p), polls_.is_heard(replica.follower->primary()));
        carry_out(p);
      }
      polls_.on_visited(p);
    }
    if (context_.bus.is_audited()) audit_leaders();
    polls_.add_messages();
    flush(true);
    for (const PartitionId p : awake) polls_.try_to_sleep(p, input(p));
  }

  void on_local(const LocalEvent& event) override {
    controller_.on_local(event);
    if (const auto* registers = std::get_if<local::RegistersChanged>(&event)) {
      on_registers(registers->keys);
    } else if (const auto* changed = std::get_if<local::ClusterChanged>(&event)) {
      std::vector<std::uint64_t> keys;
      for (const auto& [key, value] : context_.cluster.state().registers) {
        if (changed->from_snapshot) keys.push_back(key);
      }
      on_registers(keys);
      assign_all();
    } else if (std::holds_alternative<local::StoreRecovered>(event)) {
      assign_all();
      ask_to_register();
    } else if (std::holds_alternative<local::LeaderChanged>(event) ||
               std::holds_alternative<local::CaughtUp>(event)) {
      ask_to_register();
    } else if (std::holds_alternative<local::CleanupOrdered>(event)) {
      for (Replica& replica : replicas_) replica.is_cleanup_due = true;
      cleanup_ordered_ = context_.env.now();
      assign_all();
    } else if (std::holds_alternative<local::PromotionOrdered>(event)) {
      for (PartitionId p(0); p.value < replicas_.size(); p = p.next()) promotions_.insert(p);
      promotion_ordered_ = context_.env.now();
      context_.bus.publish(fact::Logged{"asking to be promoted", logged::PromotionOrdered{}});
      ask_for_promotion();
    } else if (std::holds_alternative<local::StoreDurable>(event)) {
      for (const PartitionId partition : std::exchange(unsynced_, {})) review(partition);
    }
    flush();
  }

 private:
  // A request that waits for a primary.
  struct Held {
    Address client;
    ClientRequest request;
    MonotonicTime since;
  };

  // ---- Roles ----

  void ask_to_register() {
    if (!context_.me.node.is_none() || !context_.store.ready()) return;
    context_.for_controller.registration = {.nonce = nonce_, .disk = context_.store.life()};
  }

  void ask_for_promotion() {
    if (context_.env.now() - promotion_ordered_ > kPromotionTimeout) promotions_.clear();
    algo::erase_if(promotions_,
                   [this](PartitionId p) { return replicas_[p.value].leader != nullptr; });
    for (const PartitionId p : promotions_) {
      if (!replicas_[p.value].follower || !context_.map().owns(context_.self, p)) continue;
      context_.for_controller.changes.push_back({.partition = p,
                                                 .version = context_.leaderships[p.value].version,
                                                 .successor = context_.self});
    }
  }

  void on_registers(const std::vector<std::uint64_t>& keys) {
    const Holder before = context_.me;
    context_.drained = drained_members(context_.cluster.state());
    for (const std::uint64_t key : keys) {
      const Register& written = context_.cluster.state().registers.at(key);
      if (key < replicas_.size()) {
        context_.leaderships[static_cast<std::size_t>(key)] = {
            written.version, decode<Leadership>(written.value).value_or(Leadership{})};
      } else if (key >> 32U == 1) {
        const NodeId node(static_cast<std::uint32_t>(key - kNodeRegisters));
        const Registration process = decode<Registration>(written.value).value_or(Registration{});
        const Holder holder = context_.registered[node] = {node, written.version, process.disk};
        if (node == context_.self) context_.me = process.nonce == nonce_ ? holder : Holder{};
      }
    }
    if (context_.me != before) return assign_all();
    for (PartitionId p(0); !context_.drained.empty() && p.value < replicas_.size(); p = p.next())
      polls_.wake(p);
    for (const std::uint64_t key : keys) {
      if (key < replicas_.size()) assign(PartitionId(static_cast<std::uint32_t>(key)));
    }
    report_moves();
  }

  void assign_all() {
    for (std::uint32_t p = 0; p < replicas_.size(); ++p) assign(PartitionId(p));
    report_moves();
  }

  void assign(PartitionId partition) {
    Replica& replica = polls_.wake(partition);
    if (!context_.store.ready()) return;
    const Leadership& state = context_.leaderships[partition.value].state;
    const NodeId self = context_.self;
    // If no replica is known to be complete, the election waits for the last primary.
    const bool is_awaited = state.last == self && state.primary.node.is_none();
    const bool is_replica = context_.is_assigned(self, partition) || is_awaited ||
                            find_holder(state.in_sync, self) != nullptr ||
                            find_holder(state.eligible, self) != nullptr;
    const bool takes_part = is_replica && !context_.me.node.is_none() && !state.epoch.is_none();
    const bool leads = takes_part && state.primary == context_.me;
    if (!leads || state.epoch != replica.epoch) replica.leader.reset();
    if (!takes_part || state.epoch != replica.epoch) replica.follower.reset();
    replica.epoch = state.epoch;
    const bool is_founding = started_ == MonotonicTime{} && context_.map().epoch.value <= 1;
    // Until the version changes, the primary's proposal to add this replica may still be accepted.
    const std::uint64_t version = context_.leaderships[partition.value].version;
    if (takes_part && !leads) replica.followed_version = version;
    if (replica.follower) replica.follower->on_leadership(input(partition));
    if (replica.leader) replica.leader->forget_former_replicas(input(partition));
    if (!context_.me.node.is_none() && !is_replica && version > replica.followed_version &&
        std::exchange(replica.is_cleanup_due, false) && log_of(partition).end() != 0) {
      replica.log->install({});
    }
    if (takes_part || context_.consensus.leads(kClusterGroup)) report_leadership(partition);
    if (!is_replica) return context_.catch_up.abandon(partition);
    if (!replica.leader && !replica.follower && !is_founding &&
        !context_.catch_up.has_finished(partition)) {
      context_.catch_up.begin(partition, {});
    }
    if (!takes_part) return;
    const Seat seat{self, partition, context_.settings, log_of(partition), output_};
    if (leads && !replica.leader) {
      context_.bus.publish(fact::BecamePrimary{partition, state.epoch.value});
      if (promotions_.erase(partition) != 0)
        context_.bus.publish(
            fact::Logged{"promoted for " + to_name(partition), logged::Promoted{}});
      replica.leader = std::make_unique<Leader>(seat, input(partition));
    } else if (!leads && !replica.follower) {
      using enum Follower::State;
      const CatchUp& past = context_.catch_up;
      replica.follower = std::make_unique<Follower>(seat, input(partition),
                                                    past.is_under_way(partition)   ? catching_up
                                                    : past.has_finished(partition) ? following
                                                                                   : starting);
      polls_.expect(state.primary.node);
    }
    carry_out(partition);
    review(partition);
  }

  Log& log_of(PartitionId partition) {
    std::unique_ptr<Log>& log = replicas_[partition.value].log;
    if (!log) {
      log = std::make_unique<Log>(context_.store, partition, context_.settings);
      report_state(partition, *log);
    }
    return *log;
  }

  void report_leadership(PartitionId partition) {
    const auto& [version, state] = context_.leaderships[partition.value];
    if (std::exchange(replicas_[partition.value].reported_version, version) == version) return;
    fact::InSyncChanged changed{partition, version, state.primary.node, {}, {}};
    const auto list = [&](const Holders& holders, std::vector<NodeId>& nodes) {
      for (const Holder& each : holders) {
        nodes.push_back(each.node);
        changed.must_be_complete |= each == context_.me && context_.settings.acks == Acks::in_sync;
      }
    };
    list(state.in_sync, changed.in_sync);
    list(state.eligible, changed.eligible);
    context_.bus.publish(changed);
  }

  void report_state(PartitionId partition, const Log& log) {
    if (!context_.bus.is_audited() || log.last_epoch().is_none()) return;
    context_.bus.publish(fact::StateReached{
        fact::StateReached::Of::partition, partition.value, log.last_epoch().value, log.end(),
        hash64(ByteView(encode(Prefix{.sessions = log.sessions()})))});
  }

  // ---- Driving the cores ----

  [[nodiscard]] Input input(PartitionId partition) const {
    return {.now = context_.env.now(),
            .wall = context_.env.wall_now(),
            .known = context_.leaderships[partition.value],
            .map = context_.map(),
            .controller_heard = context_.consensus.leader_heard(kClusterGroup),
            .serial = context_.serial,
            .drained = context_.drained};
  }

  void review(PartitionId partition) {
    const Replica& replica = polls_.wake(partition);
    if (replica.leader) replica.leader->review(input(partition));
    if (replica.follower) replica.follower->review();
    carry_out(partition);
  }

  // True if the log has changed.
  bool carry_out(PartitionId partition) {
    Replica& replica = replicas_[partition.value];
    if (output_.position) {
      const auto& [to, purpose, position] = *output_.position;
      context_.drop_overtaken_position(to, purpose, partition);
      (to.is_none() ? context_.for_controller.ballots : context_.positions[{to, purpose}])
          .push_back(position);
      output_.position.reset();
    }
    if (output_.is_routine() && replica.log->is_durable()) return false;
    Output out = std::exchange(output_, {});
    if (replica.leader && context_.bus.is_audited())
      LeaderAudit(context_.bus, *replica.leader, input(partition))
          .check_output(out, replica.proposed);
    CatchUp& catch_up = context_.catch_up;
    if (out.fell_behind) {
      const NodeId primary = replica.follower->primary();
      catch_up.begin(partition, primary == context_.self ? NodeId{} : primary);
    }
    const bool has_changed = out.apply_to(
        *replica.log, out.repaired ? fact::WriteCause::repair : fact::WriteCause::foreground);
    if (has_changed) report_state(partition, *replica.log);
    context_.bus.probe(out.probes);
    if (!replica.log->is_durable()) unsynced_.insert(partition);
    if (out.install) ++context_.store.use().full_copies;
    for (const fact::FullCopyBegun& copy : out.copies) {
      context_.bus.publish(copy);
      // The follower counts only the copies that it installs.
      if (copy.reason == fact::FullCopyBegun::Reason::buffer_overflow)
        ++context_.store.use().full_copies;
    }
    if (out.repaired) catch_up.count(partition, *out.repaired);
    if (out.caught_up) catch_up.finish(partition);
    if (out.gave_up) catch_up.abandon(partition, fact::RepairFailed::Code::diverged);

    for (const auto& [client, reply] : out.replies) send_for_request(context_.env, client, reply);
    for (auto& [to, purpose, batch] : out.batches)
      context_.batches[{to, purpose}].push_back(std::move(batch));
    if (out.change) context_.for_controller.changes.push_back(*out.change);
    for (const NodeId node : out.permits_wanted) ask_for_permit(partition, node);
    return has_changed;
  }

  void ask_for_permit(PartitionId partition, NodeId node) {
    const Member* const member = context_.cluster.state().find(node);
    context_.bus.throttle()->wait(member == nullptr ? Address{} : member->address,
                                  Throttle::Direction::send, [this, partition, node] {
                                    Leader* const leader = polls_.wake(partition).leader.get();
                                    if (leader == nullptr) return;
                                    leader->on_permit(input(partition), node);
                                    carry_out(partition);
                                    flush();
                                  });
  }

  // The rules also hold for those that sleep.
  void audit_leaders() {
    for (PartitionId p(0); p.value < replicas_.size(); p = p.next()) {
      if (!replicas_[p.value].leader) continue;
      polls_.update(p);
      LeaderAudit(context_.bus, *replicas_[p.value].leader, input(p)).check_tick();
    }
  }

  [[nodiscard]] std::vector<PartitionId> stopped_partitions() const {
    std::vector<PartitionId> out;
    for (PartitionId p(0); p.value < replicas_.size(); p = p.next()) {
      const auto& follower = replicas_[p.value].follower;
      if (follower && follower->state() == Follower::State::stopped) out.push_back(p);
    }
    return out;
  }

  // A new owner has copied a partition once it is in sync. A move ends once its old owner no longer
  // leads, so that it cannot exit with entries that only it has.
  void report_moves() {
    const PartitionMap& map = context_.map();
    if (map.moves.empty() || context_.me.node.is_none()) return;
    local::MoveProgress progress{.durable = map.epoch, .copied = {}};
    for (const Move& move : map.moves) {
      const Leadership& state = context_.leaderships[move.partition.value].state;
      const Holder* const own = find_holder(state.in_sync, context_.self);
      if (move.to == context_.self && !move.is_switched && own != nullptr && *own == context_.me) {
        progress.copied[move.partition] = map.changed_at(move.partition);
      }
      if (move.from == context_.self && move.is_switched && state.last == context_.self) {
        const Epoch before(map.changed_at(move.partition).value - 1);
        progress.durable = std::min(progress.durable, before);
      }
    }
    context_.bus.post(std::move(progress));
  }

  // ---- Clients ----

  // False if the request has to wait.
  bool route(Address client, const ClientRequest& request) {
    if (context_.me.node.is_none()) {
      context_.bus.give_reason(fact::Waiting::For::start, request.id);
      return false;
    }
    const auto count = static_cast<std::uint32_t>(replicas_.size());
    const PartitionId partition =
        context_.bus.commons().of<RecentKeys>().partition_of(request.key, count);
    if (Leader* const leader = polls_.wake(partition).leader.get()) {
      const bool is_served = leader->serve(input(partition), client, request);
      if (carry_out(partition)) review(partition);
      if (context_.bus.gives_reasons())
        context_.bus.publish(leader->reason_for(input(partition), request));
      return is_served;
    }
    const NodeId primary = context_.leaderships[partition.value].state.primary.node;
    const Member* const member = context_.cluster.state().find(primary);
    const bool is_known = member != nullptr && primary != context_.self;
    context_.bus.give_reason(is_known ? fact::Waiting::For::redirect : fact::Waiting::For::leader,
                             request.id, partition, primary);
    if (!is_known) return false;
    reply(client, request, member->address);
    return true;
  }

  // Sends the client to `primary`. Without one, it refuses the request.
  void reply(Address client, const ClientRequest& request, Address primary) {
    send_for_request(
        context_.env, client,
        ClientReply{.id = request.id,
                    .attempt = request.attempt,
                    .result = primary.is_none() ? ResultKind::unavailable : ResultKind::none,
                    .served_by = context_.self,
                    .leader = primary});
  }

  // ---- Messages ----

  template <class Item>
  [[nodiscard]] bool are_known(const std::vector<Item>& items) const {
    return algo::all_of(
        items, [this](const Item& each) { return each.partition.value < replicas_.size(); });
  }

  bool on_fetch(Address /*from*/, LogFetch fetch) {
    if (fetch.from.node.is_none() || fetch.from.node == context_.self ||
        !are_known(fetch.positions)) {
      return false;
    }
    polls_.on_fetch(fetch);
    for (const Position& position : fetch.positions) {
      Leader* const leader = polls_.wake(position.partition).leader.get();
      if (leader == nullptr) continue;
      const Input in = input(position.partition);
      std::optional<LeaderAudit> audit;
      if (context_.bus.is_audited()) audit.emplace(context_.bus, *leader, in, fetch.from.node);
      leader->on_position(in, fetch, position);
      if (audit) audit->check_position(fetch, position);
      carry_out(position.partition);
    }
    // An empty answer is a sign of life.
    if (fetch.is_periodic) context_.batches[{fetch.from.node, Purpose::consensus}];
    return true;
  }

  bool on_batches(Address /*from*/, const LogBatches& message) {
    if (!are_known(message.batches)) return false;
    polls_.on_batches(message);
    for (const Batch& batch : message.batches) {
      Follower* const follower = polls_.wake(batch.partition).follower.get();
      if (follower == nullptr || follower->primary() != message.from) continue;
      follower->on_batch(input(batch.partition), batch);
      if (context_.bus.is_audited()) follower->audit_batch(context_.bus, batch);
      carry_out(batch.partition);
      review(batch.partition);
    }
    return true;
  }

  bool on_controller_request(Address /*from*/, const ControllerRequest& request) {
    if (request.from.node.is_none() || !are_known(request.changes) || !are_known(request.ballots)) {
      return false;
    }
    controller_.on_request(request);
    return true;
  }

  void ask_controller() {
    ControllerRequest request = std::exchange(context_.for_controller, {});
    const auto known = context_.registered.find(context_.self);
    request.from = known == context_.registered.end() ? Holder{context_.self} : known->second;
    const std::optional<raft::Server> leader = context_.consensus.leader(kClusterGroup);
    if (!leader) return;
    if (leader->node == context_.self) return controller_.on_request(request);
    context_.env.send_message(leader->address, request, Purpose::consensus, request.from.boot,
                              ++requests_);
  }

  // Data and its acknowledgements go by stream. What is periodic goes by datagram, so that it does
  // not wait behind a segment that was lost.
  void flush(bool is_periodic = false) {
    algo::erase_if(
        held_, [this](const auto& each) { return route(each.second.client, each.second.request); });
    const ControllerRequest& request = context_.for_controller;
    if (request.registration || !request.changes.empty() || !request.ballots.empty())
      ask_controller();
    controller_.flush();
    for (auto& [to, positions] : std::exchange(context_.positions, {})) {
      LogFetch fetch{context_.me, context_.serial, is_periodic, to.second == Purpose::repair,
                     std::move(positions)};
      if (to.second == Purpose::consensus && !polls_.prepare(to.first, fetch)) continue;
      send(to, !is_periodic, fetch, context_.serial++);
    }
    for (auto& [to, batches] : std::exchange(context_.batches, {})) {
      const bool has_data = algo::any_of(
          batches, [](const Batch& each) { return !each.entries.empty() || each.chunk; });
      const Prompt wanted = batches.empty() ? polls_.take_prompt(to.first) : Prompt::none;
      send(to, has_data, LogBatches{context_.self, std::move(batches), wanted}, ++answers_);
    }
  }

  template <class M>
  void send(std::pair<NodeId, Purpose> to, bool by_stream, const M& message,
            std::uint64_t identity) {
    const Member* const member = context_.cluster.state().find(to.first);
    if (member == nullptr) return;
    if (to.second == Purpose::consensus)
      context_.store.use().poll_bytes += context_.env.frame_of(message).size();
    if (!by_stream) return context_.env.send_message(member->address, message, to.second, identity);
    context_.env.send_message(member->address, Transport::stream, message, to.second, identity);
  }

  Context context_;
  Controller controller_;
  Duration hold_for_;
  MonotonicTime cleanup_ordered_{};
  MonotonicTime promotion_ordered_{};
  TreeSet<PartitionId> promotions_;  // ordered, and not yet carried out
  MonotonicTime started_;
  std::uint64_t nonce_ = 0;
  std::vector<Replica> replicas_;
  Output output_;  // of the core that had the last input
  Polls polls_{context_, replicas_};
  TreeSet<PartitionId> unsynced_;
  TreeMap<ClientId, Held> held_;
  std::uint32_t requests_ = 0;
  std::uint64_t answers_ = 0;
};

}  // namespace

std::unique_ptr<Component> make_replicas(const ReplicationParts& parts, const Settings& settings) {
  return std::make_unique<Replicas>(parts, settings);
}

void force_sole_primary(ForcedCluster& cluster) {
  // The store may hold entries of epochs that the cluster's log had not made durable.
  constexpr std::uint64_t kEpochGap = 1'000;
  for (auto& [key, written] : cluster.state.registers) {
    if (key >= kNodeRegisters) break;
    const Epoch epoch = decode<Leadership>(written.value).value_or(Leadership{}).epoch;
    // Without an in-sync set, the controller elects the last primary.
    const Leadership next{.epoch = Epoch(epoch.value + kEpochGap), .last = cluster.self};
    written = {.version = written.version + 1, .value = encode(next)};
  }
}

}  // namespace rejoin::replication::primary
