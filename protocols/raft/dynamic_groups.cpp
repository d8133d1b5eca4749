// The driver's part for dynamic groups: their life cycle, and the liveness of nodes.
#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "protocols/raft/raft.hpp"

namespace rejoin::raft {

namespace {

// A node gets a new incarnation whenever it loses its log. Each has a range of its own for the
// servers of a group, so a new server never has the number of one that the node has forgotten.
constexpr std::uint64_t kServersPerIncarnation = 1'000'000;

}  // namespace

void Raft::set_owner(GroupOwner& owner, DynamicOptions options) {
  CHECK_THAT(reads_left_ == 0 && !ready_);
  owner_ = &owner;
  dynamic_ = options;
  dynamic_.takes_turns = true;
}

const Core* Raft::core_of(GroupId id) const {
  const auto at = place_of(groups_, &std::pair<GroupId, Group>::first, id);
  return at != groups_.end() && at->first == id ? at->second.core.get() : nullptr;
}

bool Raft::recover_dynamic(GroupId id, GroupLog log) {
  Group& group = insert(id);
  group.incarnation = log.replica.incarnation;
  if (log.replica.is_removed) return true;
  if (!make_dynamic_core(id, group, std::move(log))) return false;
  report_recovered(*group.core);
  return true;
}

bool Raft::make_dynamic_core(GroupId id, Group& group, GroupLog log) {
  Bytes image = std::exchange(log.image, {});
  auto restored = restore_group(std::move(log), std::move(image));
  if (!restored) return false;
  group.image = restored->encoded;
  group.applied = restored->snapshot.index;
  group.snapshot_file = std::move(restored->snapshot.state);
  // The owner decides how many servers a group has, and all of them vote.
  RaftOptions options = options_;
  options.voters_max = UINT32_MAX;
  group.core = std::make_unique<Core>(id, options, *std::move(restored), env_.now());
  group.core->make_dynamic(links_, dynamic_);
  if (bus_.is_audited()) group.steps = std::make_unique<StepAudit>(*group.core, bus_);
  return true;
}

void Raft::open_group(GroupId id, StateMachine& machine, Incarnation after) {
  CHECK_THAT(owner_ != nullptr && ready_ && identity_.has_value());
  Group& group = insert(id);
  CHECK_THAT(group.machine == nullptr);
  if (group.core == nullptr) {
    const std::uint64_t range = identity_.value_or(ServerId{}).incarnation.value - 1;
    group.incarnation =
        std::max({group.incarnation, after, Incarnation(range * kServersPerIncarnation)}).next();
    // The server promises nothing before this record is durable, because its own come later.
    unwritten_.emplace_back(record::Replica{id, group.incarnation, false});
    const bool is_made = make_dynamic_core(id, group, {});
    CHECK_THAT(is_made);
  }
  group.machine = &machine;
  if (group.image) {
    const auto taken = machine.restore(std::exchange(group.snapshot_file, {}));
    if (!taken) return halt(taken.error().halt_code(), "raft: " + taken.error().why);
  }
  group.core->set_identity(env_.now(), {self_, group.incarnation});
  links_are_stale_ = true;
  if (process_ == 0) {
    const auto now = static_cast<std::uint64_t>(env_.now().time_since_epoch().count());
    process_ = static_cast<std::uint32_t>(env_.random("process", now, 0)) | 1U;
    send_node_heartbeats();
    arm_node_heartbeats();
  }
  drain(id, group);
  finish();
}

void Raft::remove_group(GroupId id) {
  Group& old = group(id);
  CHECK_THAT(old.is_dynamic() && !leads(id));
  unwritten_.emplace_back(record::Replica{id, old.incarnation, true});
  Group removed;
  mark_timer(id, old);
  removed.timer = old.timer;
  removed.is_unwritten = old.is_unwritten;
  removed.incarnation = old.incarnation;
  old = std::move(removed);
  links_are_stale_ = true;
  finish();
}

Stamp Raft::begin_read(GroupId id) {
  Group& g = group(id);
  const Stamp stamp = g.core->begin_read(env_.now());
  bus_.audit(g.core->has_lease() ||
                 std::cmp_greater_equal(stamp.value, env_.now().time_since_epoch().count()),
             "a read without a lease waits for a heartbeat that is sent after it",
             AUDIT_VALUES(id, stamp, env_.now()));
  if (bus_.is_audited() && stamp <= g.core->confirmed())
    bus_.publish(fact::LeaseHeld{id, g.core->term()});
  drain(id, g);
  finish();
  return stamp;
}

bool Raft::transfer_leadership(GroupId id, const std::vector<NodeId>& candidates) {
  if (!ready_ || halted_) return false;
  Group& g = group(id);
  const bool has_begun = g.core->transfer_leadership(env_.now(), candidates);
  drain(id, g);
  finish();
  return has_begun;
}

void Raft::ask_read_index(GroupId id, RequestId read, std::uint32_t attempt) {
  Group& g = group(id);
  g.core->ask_read_index(env_.now(), read, attempt);
  drain(id, g);
  finish();
}

void Raft::ask_for_permit(GroupId id, NodeId node) {
  bus_.throttle()->wait(links_.address_of(node), Throttle::Direction::send, [this, id, node] {
    Group& g = group(id);
    if (halted_ || g.core == nullptr) return;
    g.core->on_permit(env_.now(), node);
    drain(id, g);
    finish();
  });
}

// The snapshots of many groups would fill a slow link, and delay heartbeats until their leaders are
// deposed. Each election would then start a snapshot again.
void Raft::give_turns() {
  constexpr int kSnapshotsPerReceiver = 2;
  for (auto& [node, queue] : snapshot_queues_) {
    int sending = 0;
    for (std::size_t i = 0; i < queue.size() && sending < kSnapshotsPerReceiver;) {
      const GroupId id = queue[i];
      Group& g = group(id);
      const Progress* const peer = g.core == nullptr ? nullptr : g.core->peers().find(node);
      if (peer == nullptr || peer->mode != Progress::Mode::snapshot) {
        std::erase(queue, id);
        continue;
      }
      ++i;
      // A replica that its node has lost must not hold up the others.
      if (links_.is_live(node) && env_.now() - peer->heard > 10 * options_.election.max) continue;
      ++sending;
      if (!peer->awaits_turn) continue;
      g.core->on_turn(env_.now(), node);
      drain(id, g);
    }
  }
  algo::erase_if(snapshot_queues_, [](const auto& each) { return each.second.empty(); });
}

void Raft::wake(GroupId id) {
  Group& g = group(id);
  g.core->wake(env_.now());
  drain(id, g);
  finish();
}

// ---- Liveness --------------------------------------------------------------------------------

bool Raft::on_node_heartbeat(Address from, const NodeHeartbeat& message) {
  if (owner_ == nullptr || is_client(from) || message.node.is_none() || message.node == self_) {
    return false;
  }
  if (!ready_ || halted_) return true;
  hear(message.node, from, message.process);
  finish();
  return true;
}

// `process` is 0 if the message does not say.
void Raft::hear(NodeId node, Address from, std::uint32_t process) {
  NodeLinks::Link& link = links_.all()[node];
  link.address = from;
  link.heard = env_.now();
  const bool is_other_process = process != 0 && std::exchange(link.process, process) != process;
  if (!std::exchange(link.is_live, true) || is_other_process) on_liveness(node);
}

void Raft::on_liveness(NodeId node) {
  for (auto& [id, group] : groups_) {
    if (!group.is_dynamic() || group.machine == nullptr) continue;
    group.core->on_liveness(env_.now(), node);
    bus_.audit(!group.core->is_quiescent() || group.told.leader.node != node,
               "a follower wakes when the node of its leader goes silent or restarts",
               AUDIT_VALUES(group.core->group(), node));
    drain(id, group);
  }
}

void Raft::send_node_heartbeats() {
  if (std::exchange(links_are_stale_, false)) {
    for (auto& [node, link] : links_.all()) link.shares_group = false;
    for (const auto& [id, group] : groups_) {
      if (!group.is_dynamic() || group.core == nullptr) continue;
      for (const Server& server : group.core->configuration().servers) {
        if (server.node != self_) links_.all()[server.node].shares_group = true;
      }
    }
  }
  const NodeHeartbeat heartbeat{.node = self_, .process = process_};
  const std::size_t bytes = env_.frame_of(heartbeat).size();
  const auto now = static_cast<std::uint64_t>(env_.now().time_since_epoch().count());
  for (auto& [node, link] : links_.all()) {
    if (link.shares_group) {
      env_.send_message(links_.address_of(node), heartbeat, Purpose::consensus, now);
      use_.poll_bytes += bytes;
    }
  }
  next_node_heartbeats_ = env_.now() + links_.interval();
}

void Raft::expire_links() {
  for (auto& [node, link] : links_.all()) {
    if (!link.is_live || env_.now() - link.heard < links_.silence()) continue;
    link.is_live = false;
    on_liveness(node);
  }
}

}  // namespace rejoin::raft
