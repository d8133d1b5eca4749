#include "protocols/assembly/node.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/operator.hpp"
#include "model/tree_map.hpp"
#include "protocols/assembly/bootstrap.hpp"
#include "protocols/assembly/cluster_fence.hpp"
#include "protocols/assembly/wire_env.hpp"
#include "protocols/audit/node_audit.hpp"
#include "protocols/client/messages.hpp"
#include "protocols/coordinator/coordinator.hpp"
#include "protocols/membership/cluster_state.hpp"
#include "protocols/membership/membership.hpp"
#include "protocols/node/dispatch.hpp"
#include "protocols/partitioning/decommission.hpp"
#include "protocols/partitioning/partitioning.hpp"
#include "protocols/partitioning/placement.hpp"
#include "protocols/raft/raft.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/store/preloaded_disk.hpp"

namespace rejoin {

namespace {

// Local events that one outside event may cause. A component that answers each event with another
// would spin for ever without this bound.
constexpr std::size_t kLocalEventsMax = 1'000'000;

class Bus final : public NodeBus {
 public:
  Bus(Observer& observer, const NodeConfig& config) : NodeBus(config.commons), observer_(observer) {
    source_.node = config.node;
  }

  void post(LocalEvent event) override {
    if (const auto* identity = std::get_if<local::IdentityKnown>(&event)) {
      source_.incarnation = identity->incarnation;
      if (fence != nullptr) {
        const ClusterId cluster = fence->cluster();
        publish(fact::Logged{cluster_line(cluster), logged::ClusterKnown{cluster}});
      }
    }
    events_.push_back(std::move(event));
  }
  void publish(const Fact& fact) override {
    if (auditor != nullptr) auditor->on_fact(fact);
    observer_.on_fact(source_, fact);
  }

  // Delivers what was posted, and what that posts, to every component in order.
  void drain(const std::vector<Component*>& components, const Component* handler = nullptr) {
    if (!events_.empty()) return deliver_all(components);
    if (auditor != nullptr && handler != nullptr) auditor->check(*handler);
  }

  [[nodiscard]] Throttle* throttle() const override { return limiter.get(); }
  [[nodiscard]] NodeAudit* node_audit() const override { return auditor.get(); }

  std::unique_ptr<NodeAudit> auditor;
  std::unique_ptr<Throttle> limiter;
  std::unique_ptr<ClusterFence> fence;  // null if there is only ever one cluster

 private:
  [[gnu::noinline]] void deliver_all(const std::vector<Component*>& components) {
    for (std::size_t n = 0; n < events_.size(); ++n) {
      CHECK_THAT(n < kLocalEventsMax);
      const LocalEvent event = std::move(events_[n]);
      for (Component* component : components) component->on_local(event);
    }
    events_.clear();
    if (auditor == nullptr) return;
    for (const Component* component : components) auditor->check(*component);
  }

  Observer& observer_;
  FactSource source_;
  std::vector<LocalEvent> events_;
};

NodeConfig with_small_chunks(NodeConfig config) {
  NodeOptions& options = config.options;
  for (std::uint64_t* bytes :
       {&options.sync.fetch_chunk_bytes, &options.raft.snapshot_chunk_bytes}) {
    *bytes = std::min(*bytes, Throttle::chunk_bytes_max(options.sync.throttle_bytes_per_s));
  }
  return config;
}

constexpr std::uint64_t kIdMask = (1ULL << kChannelShift) - 1;

}  // namespace

struct Node::Impl {
  Impl(Env& machine, Observer& observer, const NodeConfig& config)
      : bus(observer, config),
        wire(machine, config.reads),
        env(config.reads == kFirstFormat && config.first_cluster.is_none() && !bus.is_audited() &&
                    config.options.sync.throttle_bytes_per_s == 0
                ? machine
                : wire),
        cluster(bus, config.options.partitioning.partitions),
        gate(config.options.partitioning.partitions,
             config.options.sync.gate == GateMode::redirect),
        raft(env, bus, config.node, config.options.raft),
        membership(env, bus, config.node, config.options.membership, config.options.raft.learners,
                   config.seeds, cluster, raft),
        partitioning(env, bus, config.node, partitioning_of(config.options), cluster, raft,
                     config.layout, &coordination.roles),
        partition_count(config.options.partitioning.partitions),
        store(env, bus, config.options.store, config.options.partitioning.partitions),
        coordinator(env, bus, config.node, config.options.coordinator, cluster, raft, store, gate,
                    coordination, config.options.partitioning, config.layout),
        replication(replication_of(config.options)
                        .make({config.node, env, bus, config.options, cluster, raft, store, gate,
                               coordination, config.layout},
                              replication_params(config.options))),
        decommission({config.node, env, bus, cluster, raft, membership, partitioning,
                      coordination.is_copying, coordination.roles}) {
    membership.resolve_seeds_with(config.resolve_seeds);
    if (coordination.hints != nullptr)
      membership.record_absences_in(coordination.hints->absences());
    if (bus.is_audited()) {
      bus.auditor = std::make_unique<NodeAudit>(
          NodeAudit::Parts{config.node, bus, cluster, store, gate, coordination});
      wire.set_audit(*bus.auditor);
    }
    if (!config.first_cluster.is_none()) {
      bus.fence =
          std::make_unique<ClusterFence>(config.first_cluster, env, bus, membership, cluster);
      wire.set_fence(*bus.fence);
    }
    if (const std::uint64_t rate = config.options.sync.throttle_bytes_per_s; rate != 0) {
      bus.limiter = std::make_unique<Throttle>(env, rate);
      wire.set_throttle(*bus.limiter);
    }
    if (Bootstrap::is_needed(config)) bootstrap = std::make_unique<Bootstrap>(env, bus, config);
    for (Component* each :
         std::initializer_list<Component*>{&raft, &membership, &partitioning, &store, &coordinator,
                                           replication.get(), &decommission}) {
      add(*each);
    }
    raft.add_group(kClusterGroup, cluster);
    for (const ComponentFactory& make : config.components) {
      add(*added.emplace_back(make({config.node, env, bus, cluster, raft, store})));
    }
  }

  void add(Component& component) {
    const auto number = static_cast<unsigned>(component.channel());
    if (number == 0 || number > kChannelMax || component.channel() == Channel::client) {
      error = "a component uses channel " + std::to_string(number) + ", but channels are 1 to " +
              std::to_string(kChannelMax) + ", except for that of clients";
    } else if (by_channel[number] != nullptr) {
      error = "two components use channel " + std::to_string(number);
    } else {
      by_channel[number] = &component;
      components.push_back(&component);
    }
  }

  void start_unless_bootstrapping() {
    if (bootstrap != nullptr && !bootstrap->is_done()) return;
    bootstrap.reset();
    for (Component* component : components) component->start();
    bus.drain(components);
    for (const TimerId signal : std::exchange(early_signals, {})) env.arm(signal, env.now());
  }

  // Null if no component has the channel.
  [[nodiscard]] Component* find(Channel channel) const {
    const auto number = static_cast<unsigned>(channel);
    return number <= kChannelMax ? by_channel[number] : nullptr;
  }

  [[nodiscard]] Component& owner_of(std::uint64_t id) const {
    Component* const component = find(static_cast<Channel>(id >> kChannelShift));
    CHECK_THAT(component != nullptr);
    return *component;
  }
  // For a frame that no component has taken.
  [[gnu::noinline]] void take_or_reject(Address from, ByteView bytes,
                                        const std::optional<Frame>& frame) {
    if (!frame) {
      wire.reject_if_too_new(from, bytes);
      return bus.publish(fact::MessageRejected{"corrupt frame"});
    }
    if (frame->kind == FormatRejected::kind) return;
    if (bus.limiter != nullptr &&
        dispatch<&Throttle::on_notice>(*bus.limiter, from, frame->kind, frame->body))
      return;
    const MessageSpec* const spec = find_message_spec(frame->kind);
    if (spec == nullptr || find(frame->kind.channel()) == nullptr) {
      return bus.publish(fact::MessageRejected{"unknown kind of message"});
    }
    // Other components also reject messages that were meant for an earlier process.
    if (bus.is_audited() && frame->kind.channel() == Channel::sync) {
      for (const auto& [node, member] : cluster.state().members)
        bus.audit(member.address != from, "replicas accept each other's messages",
                  AUDIT_VALUES(from, std::string(spec->name)));
    }
    bus.publish(fact::MessageRejected{std::string(spec->name) + " from " + to_name(from)});
  }

  Bus bus;
  WireEnv wire;
  Env& env;  // the machine itself, where there is one format to speak
  ClusterStateMachine cluster;
  Gate gate;
  Coordination coordination;
  raft::Raft raft;
  Membership membership;
  Partitioning partitioning;
  std::uint32_t partition_count;
  Store store;
  Coordinator coordinator;
  std::unique_ptr<Component> replication;
  Decommission decommission;
  std::unique_ptr<Bootstrap> bootstrap;  // while it exists, it gets all events
  TreeSet<TimerId> early_signals;        // except for these, which wait
  std::vector<std::unique_ptr<Component>> added;
  std::vector<Component*> components;  // in the order in which they start and get local events
  std::array<Component*, kChannelMax + 1> by_channel{};
  std::string error;  // why the list of components is invalid
};

Node::Node(Env& env, Observer& observer, const NodeConfig& config)
    : impl_(config.options.sync.throttle_bytes_per_s == 0
                ? std::make_unique<Impl>(env, observer, config)
                : std::make_unique<Impl>(env, observer, with_small_chunks(config))) {}
Node::~Node() = default;

void Node::start() {
  if (!impl_->error.empty()) return impl_->env.halt_with(HaltCode::misconfigured, impl_->error);
  if (impl_->bootstrap != nullptr) impl_->bootstrap->start();
  impl_->start_unless_bootstrapping();
}

std::optional<std::vector<Value>> Node::values_of(const Key& key) const {
  const Store& store = impl_->store;
  if (!store.ready()) return std::nullopt;
  const std::uint64_t read_bytes = store.use().read_bytes;
  const std::optional<Record> record = store.get(partition_of(key, impl_->partition_count), key);
  store.use().read_bytes = read_bytes;
  std::vector<Value> out;
  if (!record) return out;
  const auto show = store.rules().conflict->show;
  for (Sibling& each : shown(store.rules(), *record)) {
    if (!each.deleted) out.push_back(show == nullptr ? std::move(each.value) : show(each.value));
  }
  return out;
}

void Node::on_message(Address from, ByteView bytes) {
  std::optional<Frame> frame = impl_->wire.decode(from, bytes);
  if (frame && impl_->bootstrap != nullptr) {
    impl_->bootstrap->on_message(*frame);
    return impl_->start_unless_bootstrapping();
  }
  if (frame && impl_->bus.fence != nullptr) {
    frame = impl_->bus.fence->admit(from, *frame);
    if (!frame) return;
  }
  Component* const component = frame ? impl_->find(frame->kind.channel()) : nullptr;
  NodeAudit* const audit = component != nullptr ? impl_->bus.auditor.get() : nullptr;
  if (audit != nullptr) audit->on_receiving(from, *frame);
  if (component == nullptr || !component->on_message(from, frame->kind, frame->body)) {
    impl_->take_or_reject(from, bytes, frame);
  }
  if (audit != nullptr) audit->on_received(*frame);
  impl_->bus.drain(impl_->components, component);
}

void Node::on_timer(TimerId timer) {
  if (impl_->bootstrap != nullptr) {
    if (!is_signal(timer)) return impl_->bootstrap->on_timer();
    impl_->early_signals.insert(timer);
    return;
  }
  if (impl_->bus.auditor != nullptr) impl_->bus.auditor->on_disarmed(timer);
  if (timer == Throttle::kTimer) {
    impl_->bus.limiter->on_timer();
    return impl_->bus.drain(impl_->components);
  }
  Component& owner = impl_->owner_of(timer.value);
  owner.on_timer(TimerId(timer.value & kIdMask));
  impl_->bus.drain(impl_->components, &owner);
}

void Node::on_io(const IoDone& done) {
  if (impl_->bootstrap != nullptr) {
    impl_->bootstrap->on_io(done);
    return impl_->start_unless_bootstrapping();
  }
  IoDone own = done;
  own.token = IoToken(done.token.value & kIdMask);
  impl_->owner_of(done.token.value).on_io(own);
  impl_->bus.drain(impl_->components);
}

void Node::on_overload(Address from, ByteView bytes) {
  impl_->bus.publish(fact::MessageRejected{"the request queue is full"});
  const std::optional<Frame> frame = decode_frame(bytes);
  if (frame && frame->kind == ClientRequest::kind) impl_->coordinator.shed(from, frame->body);
}

void Node::on_refused(Address by, MessageKind kind) {
  if (impl_->bootstrap != nullptr) return;
  Component* const component = impl_->find(kind.channel());
  CHECK_THAT(component != nullptr);
  component->on_refused(by, kind);
  impl_->bus.drain(impl_->components);
}

namespace {

constexpr Incarnation kFirstIncarnation{1};

}  // namespace

Founding::Founding(ClusterId cluster, const std::vector<Founder>& founders,
                   const NodeOptions& options, Commons* commons, const Layout& layout)
    : cluster_(cluster), options_(options) {
  ClusterState state{.cluster = cluster};
  raft::Configuration configuration;
  std::uint32_t voters = 0;
  for (const Founder& founder : founders) {
    state.members.edit()[founder.node] = {
        .node = founder.node, .incarnation = kFirstIncarnation, .address = founder.address};
    state.incarnations.edit()[founder.node] = kFirstIncarnation;
    configuration.servers.edit().push_back({.node = founder.node,
                                            .incarnation = kFirstIncarnation,
                                            .address = founder.address,
                                            .voter = voters++ < options.raft.voters_max});
  }
  state.map = std::make_shared<const PartitionMap>();
  if (options.partitioning.founded_with_map) {
    auto map = make_map(Epoch(1), options.partitioning, state.member_ids(), commons, layout);
    CHECK_THAT(map.has_value());  // whoever describes a cluster checks that it can be founded
    state.map = std::make_shared<const PartitionMap>(std::move(*map));
  }
  shared_ = raft::bootstrap_files(kClusterGroup, configuration, encode_state(state));
  first_ = std::make_shared<const ClusterState>(std::move(state));
}

std::vector<DiskFile> Founding::files_of(NodeId self, const InitialLog* log,
                                         const PreloadedData* data) const {
  std::vector<DiskFile> files = shared_;
  const auto put = [&files](std::vector<DiskFile> more) {
    for (DiskFile& file : more) {
      algo::erase_if(files, [&file](const DiskFile& each) { return each.name == file.name; });
      files.push_back(std::move(file));
    }
  };
  const ReplicationSpec& replication = replication_of(options_);
  if (replication.founding_files != nullptr)
    put(replication.founding_files(self, *first_, options_));
  if (data != nullptr) {
    PreloadedDisk disk{.data = *data, .self = self};
    for (std::uint32_t p = 0; p < data->map().partition_count(); ++p) {
      if (data->map().owns(self, PartitionId(p))) disk.owned.emplace_back(p);
    }
    if (replication.preload != nullptr) replication.preload(disk);
    for (const SyncOptions::Mechanism& each : options_.sync.mechanisms) {
      const auto preload = Mechanisms::find(each.name)->preload;
      if (preload != nullptr && !replication.has_leader) preload(disk);
    }
    put(store_files(disk));
    put(std::move(disk.files));
  }
  if (log != nullptr) {
    DiskFile& file = *algo::find(files, "raft.log", &DiskFile::name);
    file = raft::initial_log_file(kClusterGroup, *log, file.content);
  }
  for (DiskFile& file : identity_files(self, kFirstIncarnation, cluster_)) {
    files.push_back(std::move(file));
  }
  return files;
}

}  // namespace rejoin
