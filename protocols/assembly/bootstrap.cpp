#include "protocols/assembly/bootstrap.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "protocols/assembly/cluster_fence.hpp"
#include "protocols/membership/departure.hpp"
#include "protocols/membership/identity.hpp"
#include "protocols/raft/log.hpp"
#include "protocols/replication/replication.hpp"

namespace rejoin {

namespace bootstrap_detail {

namespace {

constexpr std::array<std::string_view, 3> kFiles = {"membership.identity", "raft.log",
                                                    "raft.snapshot-1"};
constexpr TimerId kProbeTimer{1};
constexpr Duration kProbeInterval = 1s;  // as in Akka

// For a replay that is not part of any cluster's history.
class SilentBus final : public NodeBus {
 public:
  void post(LocalEvent /*event*/) override {}
  void publish(const Fact& /*fact*/) override {}
};

}  // namespace

}  // namespace bootstrap_detail

bool Bootstrap::is_needed(const NodeConfig& config) {
  return config.forces_new_cluster ||
         (config.is_first_seed && config.options.membership.found_after != kNoLimit);
}

Bootstrap::Bootstrap(Env& env, NodeBus& bus, NodeConfig config)
    : env_(env), bus_(bus), config_(std::move(config)) {}

void Bootstrap::start() {
  env_.read(bootstrap_detail::kFiles[0], IoToken(1));
}

void Bootstrap::on_io(const IoDone& done) {
  if (done.status == IoStatus::failed)
    return halt(HaltCode::disk_failed, "a file cannot be read or written");
  if (phase_ == Phase::writing) return write_next();
  read_[done_++] = done.data;
  if (!config_.forces_new_cluster && done.status == IoStatus::ok) {
    phase_ = Phase::done;
  } else if (config_.forces_new_cluster && done_ < read_.size()) {
    env_.read(bootstrap_detail::kFiles[done_], IoToken(1 + done_));
  } else {
    on_read();
  }
}

void Bootstrap::on_read() {
  done_ = 0;
  if (config_.forces_new_cluster) return force();
  phase_ = Phase::probing;
  deadline_ = env_.now() + std::min(config_.options.membership.found_after, kForever - env_.now());
  on_timer();
}

void Bootstrap::on_timer() {
  if (phase_ != Phase::probing) return;
  if (env_.now() >= deadline_) return found_alone();
  const Bytes probe = encode_message(fence::ClusterProbe{++probes_});
  for (const Address seed : config_.seeds) {
    env_.send(
        seed, transport_for(probe.size()), probe,
        {.kind = fence::ClusterProbe::kind, .purpose = Purpose::membership, .attempt = probes_});
  }
  env_.arm(bootstrap_detail::kProbeTimer,
           std::min(deadline_, env_.now() + bootstrap_detail::kProbeInterval));
}

void Bootstrap::on_message(const Frame& frame) {
  if (phase_ != Phase::probing || frame.kind != fence::ClusterFound::kind) return;
  env_.disarm(bootstrap_detail::kProbeTimer);
  phase_ = Phase::done;
}

void Bootstrap::found_alone() {
  cluster_ = new_cluster_id();
  const Founding founding(cluster_, {{.node = config_.node, .address = env_.self()}},
                          config_.options, &bus_.commons(), config_.layout);
  // The identity is the last of them, so a node that crashes earlier starts over.
  files_ = founding.files_of(config_.node);
  write_next();
}

void Bootstrap::force() {
  const std::optional<Identity> identity = decode_identity(read_[0]);
  if (!identity || read_[2].empty())
    return halt(HaltCode::misconfigured, "its disk holds no cluster");
  raft::RecoveredLog log = raft::recover_log(read_[1]);
  if (log.damage && !log.damage->torn)
    return halt(HaltCode::corrupt, "raft.log is corrupt: " + log.damage->what);
  const auto held = raft::restore_group(std::move(log.groups[kClusterGroup]), std::move(read_[2]));
  if (!held) return halt(HaltCode::corrupt, "raft.snapshot-1 is corrupt: " + held.error());

  bootstrap_detail::SilentBus silent;
  ClusterStateMachine machine(silent, config_.options.partitioning.partitions);
  if (const auto taken = machine.restore(held->snapshot.state); !taken) {
    return halt(taken.error().halt_code(), taken.error().why);
  }
  for (const raft::Entry& entry : held->log.entries()) {
    if (entry.index <= held->snapshot.index || entry.command.empty()) continue;
    machine.apply(entry.index, entry.term, entry.command, false);
  }

  cluster_ = new_cluster_id();
  const Member self{
      .node = config_.node, .incarnation = identity->incarnation, .address = env_.self()};
  ForcedCluster forced{.self = self.node,
                       .state = forced_state(machine.state(), cluster_, self),
                       .raft_log = read_[1]};
  if (const auto force = replication_of(config_.options).force) force(forced);
  // It lies beyond the log, which Raft therefore drops when it starts.
  raft::Snapshot snapshot{.index = held->log.last_index().next(),
                          .term = std::max(held->term, held->log.last_term()).next(),
                          .configuration = {},
                          .state = encode_state(forced.state)};
  snapshot.configuration.servers.edit().push_back(
      {.node = self.node, .incarnation = self.incarnation, .address = self.address});
  // The identity comes first: it cuts the node off from the old cluster.
  files_ = identity_files(self.node, self.incarnation, cluster_);
  files_.insert(files_.end(), forced.files.begin(), forced.files.end());
  files_.push_back({std::string(bootstrap_detail::kFiles[2]), raft::encode_snapshot(snapshot)});
  write_next();
}

ClusterId Bootstrap::new_cluster_id() {
  const auto now = static_cast<std::uint64_t>(env_.now().time_since_epoch().count());
  return ClusterId(env_.random("cluster", now, 0) | 1U);
}

void Bootstrap::write_next() {
  phase_ = Phase::writing;
  if (done_ < files_.size()) {
    const DiskFile& file = files_[done_++];
    return env_.replace(file.name, file.content, IoToken(done_));
  }
  phase_ = Phase::done;
  bus_.publish(fact::ClusterFounded{.cluster = cluster_, .is_forced = config_.forces_new_cluster});
}

void Bootstrap::halt(HaltCode code, const std::string& reason) {
  phase_ = Phase::halted;
  env_.halt_with(code,
                 config_.forces_new_cluster ? "it cannot force a new cluster: " + reason : reason);
}

}  // namespace rejoin
