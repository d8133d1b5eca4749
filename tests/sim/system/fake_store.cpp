// A third kind of system, which knows nothing of the simulator but sim/system.
//
// Any node takes a change, dates it, sends it once to each owner of its key, and acknowledges it at
// once. Each `period`, a node sends a digest to its peers, and one whose digest differs replies
// with its records. Its disk is a map that outlives its process.
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "model/value_name.hpp"
#include "sim/system/reads/replica_reader.hpp"
#include "sim/system/requests.hpp"
#include "sim/system/running_system.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim::fake_store {
namespace {

struct Stamped {
  Value value{};  // empty for a delete
  std::uint64_t time = 0;
  REJOIN_FIELDS(value, time)
};
using Records = TreeMap<Key, Stamped>;

struct Gossip {
  static constexpr MessageKind kind = kOwnMessage;
  NodeId from;
  std::string name;  // `Put` or `Digest`
  Key key{};
  Stamped record{};  // A digest is in its time.
  REJOIN_FIELDS(from, name, key, record)
};

std::optional<Gossip> gossip_in(const Frame& frame) {
  return frame.kind == Gossip::kind ? decode<Gossip>(frame.body) : std::nullopt;
}

struct Cluster {
  const Schedule& schedule;
  const World& world;
  TreeMap<NodeId, Records> disks{};

  template <class T>
  [[nodiscard]] const T& param(std::string_view name) const {
    return schedule.cluster.system.params.get<T>(name);
  }
  [[nodiscard]] bool makes(std::string_view mistake) const {
    return param<std::string>("mistake") == mistake;
  }
  [[nodiscard]] bool owns(NodeId node, const Key& key) const {
    const ClusterOptions& cluster = schedule.cluster;
    const std::uint64_t rank =
        (static_cast<std::uint64_t>(key.back()) + node.value) % cluster.nodes;
    return cluster.copies == 0 || rank < (makes("one-owner") ? 1 : cluster.copies);
  }
  [[nodiscard]] SystemAnswer read(NodeId node, const Key& key, MonotonicTime now) {
    const bool is_cold = now < world.node(node).started + param<Duration>("warm_up");
    if (is_cold || (makes("stuck") && node == NodeId(3)))
      return {.result = ResultKind::unavailable, .why = "not ready"};
    if (!owns(node, key) && !makes("hides-owners"))
      return {.result = ResultKind::unavailable, .is_not_owner = true};
    const auto found = disks[node].find(key);
    if (found == disks[node].end() || found->second.value.empty())
      return {.result = ResultKind::not_found};
    return {.result = ResultKind::value, .value = found->second.value};
  }
};

class Replica final : public Process {
 public:
  Replica(Env& env, NodeId self, Cluster& cluster) : env_(env), self_(self), cluster_(cluster) {}

  void start() override {
    if (cluster_.makes("no-disk")) records().clear();
    if (!cluster_.makes("no-repair")) wait_for_pass();
  }
  void on_io(const IoDone& /*done*/) override {}

  void on_timer(TimerId /*timer*/) override {
    for (const NodeId peer : peers()) send(peer, "Digest", {}, {.time = digest_for(peer)});
    wait_for_pass();
  }

  void on_message(Address /*from*/, ByteView bytes) override {
    const std::optional<Frame> frame = decode_frame(bytes);
    if (!frame) return;
    if (const auto request = request_in(*frame))
      return send_reply(env_, reply_to(*request, serve(*request), self_));
    const std::optional<Gossip> gossip = gossip_in(*frame);
    if (!gossip) return;
    if (gossip->name == "Put") return store(gossip->key, gossip->record);
    if (gossip->record.time == digest_for(gossip->from)) return;
    for (const auto& [key, record] : shared_with(gossip->from))
      send(gossip->from, "Put", key, record);
  }

 private:
  [[nodiscard]] Records& records() const { return cluster_.disks[self_]; }
  void wait_for_pass() { env_.arm(TimerId(1), env_.now() + cluster_.param<Duration>("period")); }

  [[nodiscard]] std::vector<NodeId> peers() const {
    std::vector<NodeId> out;
    for (NodeId node(1); node.value <= cluster_.schedule.cluster.nodes; node = node.next()) {
      if (node != self_) out.push_back(node);
    }
    return out;
  }

  [[nodiscard]] SystemAnswer serve(const SystemRequest& request) {
    if (request.kind == OperationKind::read) return cluster_.read(self_, request.key, env_.now());
    const Stamped record{request.kind == OperationKind::write ? request.value : Value(),
                         static_cast<std::uint64_t>(env_.now().time_since_epoch().count())};
    if (cluster_.owns(self_, request.key)) store(request.key, record);
    for (const NodeId peer : peers()) {
      if (cluster_.owns(peer, request.key)) send(peer, "Put", request.key, record);
    }
    return {.result = ResultKind::ok};
  }

  void store(const Key& key, const Stamped& record) {
    if (cluster_.makes("keeps-first") && self_ == NodeId(2) && records().contains(key)) return;
    Stamped& held = records()[key];
    if (std::tie(held.time, held.value) < std::tie(record.time, record.value)) held = record;
  }

  [[nodiscard]] Records shared_with(NodeId peer) const {
    Records out = records();
    algo::erase_if(out, [&](const auto& each) {
      return !cluster_.owns(peer, each.first) ||
             (each.second.value.empty() && cluster_.makes("skips-deletes"));
    });
    return out;
  }

  [[nodiscard]] std::uint64_t digest_for(NodeId peer) const {
    std::uint64_t out = 0;
    for (const auto& [key, record] : shared_with(peer))
      out = mix(out, mix(hash64(key), record.time));
    return out | 1ULL << 63U;  // Every digest has the same size on the wire.
  }

  void send(NodeId to, const char* name, const Key& key, const Stamped& record) {
    env_.send(node_address(to), Transport::datagram,
              encode_message(Gossip{self_, name, key, record}),
              {.kind = Gossip::kind, .identity = mix(self_.value, ++sent_)});
  }

  Env& env_;
  NodeId self_;
  Cluster& cluster_;
  std::uint64_t sent_ = 0;
};

class Copies final : public CopySource {
 public:
  Copies(const RunPorts& run, Cluster& cluster) : CopySource(run), cluster_(cluster) {}

  [[nodiscard]] ReplicaCensus census() const override {
    ReplicaCensus out = CopySource::census();
    out.knows_owners = out.copies == 0 || !cluster_.makes("hides-owners");
    return out;
  }

 private:
  void fetch(CopyReads reads, Lists /*lists*/, const Done& done) override {
    after(100us, [this, answered = std::move(reads), done]() mutable {
      for (CopyRead& each : answered) {
        if (world().node(each.read.via).up)
          take_answer(cluster_.read(each.read.via, each.read.key, now()), true, each);
      }
      done(answered);
    });
  }

  Cluster& cluster_;
};

class Values final : public ValueReader {
 public:
  [[nodiscard]] MessageValues values_in(const MessageEvent& /*now*/, ByteView bytes) override {
    const std::optional<Frame> frame = decode_frame(bytes);
    if (!frame) return {};
    Value value;
    if (const auto request = request_in(*frame)) value = request->value;
    const std::optional<Gossip> gossip = gossip_in(*frame);
    if (gossip) value = gossip->record.value;
    const std::optional<RequestId> write = writer_of(value);
    if (!write) return {};
    return {.values = {{*write, value.size()}}, .name = gossip ? gossip->name : ""};
  }
};

class FakeRun final : public RunningSystem, public RunObserver {
 public:
  explicit FakeRun(const RunPorts& run)
      : RunningSystem(run),
        cluster_{run.view.schedule, run.view.world},
        reader_(run, std::make_unique<Copies>(run, cluster_)) {}

  [[nodiscard]] std::vector<RunObserver*> observers() override { return {this}; }
  [[nodiscard]] ReplicaReader* replicas() override { return &reader_; }

  void add_nodes() override {
    for (NodeId node(1); node.value <= cluster_.schedule.cluster.nodes; node = node.next()) {
      const auto make = [this, node](Env& env, Observer& /*observer*/, const Installed& /*none*/) {
        return std::make_unique<Replica>(env, node, cluster_);
      };
      run().kernel.add_host({.address = node_address(node),
                             .name = to_name(node),
                             .node = node,
                             .client = {},
                             .make = make});
    }
  }

  [[nodiscard]] FactSet interests() const override { return fact_set<fact::DiskWiped>(); }
  void after_fact(MonotonicTime /*at*/, const FactSource& source, const Fact& /*fact*/) override {
    cluster_.disks.erase(source.node);
  }

 private:
  Cluster cluster_;
  ReplicaReader reader_;
};

class FakeStore final : public System {
 public:
  using System::System;

  [[nodiscard]] std::unique_ptr<RunningSystem> attach(const RunPorts& run) override {
    return std::make_unique<FakeRun>(run);
  }
  [[nodiscard]] std::unique_ptr<ValueReader> value_reader(ValueLog& /*log*/) const override {
    return std::make_unique<Values>();
  }
};

[[maybe_unused]] const bool registered = register_system_kind(
    {.name = "fake",
     .help = "a small store for tests",
     .params = {param_spec("mistake", ParamType::text, "none", "what it does wrong"),
                param_spec("period", ParamType::duration, "1s", "time between its repairs"),
                param_spec("warm_up", ParamType::duration, "0s", "time until it serves reads")},
     .capabilities = {.is_predictable = true},
     .make = [](const Schedule& schedule) -> std::unique_ptr<System> {
       return std::make_unique<FakeStore>(schedule);
     }});

}  // namespace
}  // namespace rejoin::sim::fake_store
