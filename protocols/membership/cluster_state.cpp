#include "protocols/membership/cluster_state.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "model/mutant.hpp"
#include "model/tree_map.hpp"
#include "protocols/membership/departure.hpp"

namespace rejoin {

namespace {

// A snapshot as it is written. An empty or foreign byte string has no format and is refused.
struct Image {
  static constexpr std::uint32_t kFormat = 1;

  std::uint32_t format = 0;
  ClusterId cluster;
  std::vector<Member> members;
  Shared<NodeMap<Incarnation>> incarnations;
  PartitionMap map;
  TreeMap<std::string, std::string> settings;
  TreeMap<ClientId, std::uint64_t> sessions;
  TreeMap<NodeId, Admission> admissions;
  TreeMap<std::uint64_t, Register> registers;

  template <class Archive, class Self>
  static void fields(Archive& ar, Self& self) {
    ar REJOIN_EACH_FIELD(format, cluster, members, incarnations, map, settings, sessions,
                         admissions);
    // The rest is written only by clusters that use it.
    if (std::is_const_v<Self> && self.map.changed.empty() && self.registers.empty()) return;
    ar("moves", self.map.moves)("changed", self.map.changed);
    if (std::is_const_v<Self> && self.registers.empty()) return;
    ar("registers", self.registers);
  }
};

bool well_formed(const Member& member) {
  return !member.node.is_none() && !member.incarnation.is_none();
}

bool well_formed(const PartitionMap& map) {
  for (const std::vector<NodeId>& owners : map.owners) {
    for (auto owner = owners.begin(); owner != owners.end(); ++owner) {
      if (owner->is_none() || std::find(owners.begin(), owner, *owner) != owner) return false;
    }
  }
  if (map.changed.empty()) return map.moves.empty();
  if (map.changed.size() != map.partition_count()) return false;
  const Move* last = nullptr;
  for (const Move& move : map.moves) {
    if (move.partition.value >= map.partition_count() || move.to.is_none()) return false;
    if (last != nullptr && move.partition <= last->partition) return false;
    if (map.owns(move.to, move.partition) != move.is_switched) return false;
    if (!move.from.is_none() && map.owns(move.from, move.partition) == move.is_switched)
      return false;
    last = &move;
  }
  return true;
}

fact::MemberInfo info_of(const Member& member) {
  return {.node = member.node, .incarnation = member.incarnation, .address = member.address};
}

// What differs between two states, as the siblings see it. A node that is a member in both, in
// another life, has gone and come.
local::ClusterChanged difference(const ClusterState& before, const ClusterState& after) {
  local::ClusterChanged changed;
  changed.new_map = after.map;
  if (*before.map != *after.map) changed.old_map = before.map;
  for (const auto& [node, old] : before.members) {
    const Member* now = after.find(node);
    if (now == nullptr || now->incarnation != old.incarnation) changed.removed.push_back(node);
  }
  for (const auto& [node, now] : after.members) {
    const Member* old = before.find(node);
    if (old == nullptr || old->incarnation != now.incarnation) {
      changed.joined.push_back(node);
    } else if (old->address != now.address) {
      changed.updated.push_back(node);
    }
  }
  return changed;
}

// Nodes apply the same maps, and one copy stays in the processor's cache.
std::shared_ptr<const PartitionMap> shared_map(Commons& commons, const PartitionMap& map) {
  auto& last = commons.of<std::shared_ptr<const PartitionMap>>();
  if (last == nullptr || *last != map) last = std::make_shared<const PartitionMap>(map);
  return last;
}

}  // namespace

std::vector<NodeId> ClusterState::member_ids() const {
  std::vector<NodeId> ids;
  ids.reserve(members.size());
  for (const auto& [node, member] : members) ids.push_back(node);
  return ids;
}

const Admission* ClusterState::find_admission(NodeId node) const {
  const auto at = admissions.find(node);
  return at == admissions.end() ? nullptr : &at->second;
}

bool ClusterState::is_over(NodeId node, Incarnation incarnation) const {
  if (incarnation > highest_incarnation(node)) return false;
  const Member* member = find(node);
  if (member != nullptr && member->incarnation == incarnation) return false;
  const Admission* admission = find_admission(node);
  return admission == nullptr || admission->incarnation != incarnation;
}

Incarnation ClusterState::highest_incarnation(NodeId node) const {
  const Incarnation* const highest = incarnations->find(node);
  return highest == nullptr ? Incarnation{} : *highest;
}

Bytes encode_state(const ClusterState& state) {
  Image image{.format = Image::kFormat,
              .cluster = state.cluster,
              .members = {},
              .incarnations = state.incarnations,
              .map = *state.map,
              .settings = state.settings,
              .sessions = state.sessions,
              .admissions = state.admissions,
              .registers = state.registers};
  for (const auto& [node, member] : state.members) image.members.push_back(member);
  return encode(image);
}

std::optional<ClusterState> decode_state(ByteView bytes) {
  std::optional<Image> image = decode<Image>(bytes);
  if (!image || image->format != Image::kFormat || !well_formed(image->map)) return std::nullopt;
  ClusterState state;
  state.cluster = image->cluster;
  state.incarnations = image->incarnations;
  if (!state.incarnations.empty() && state.incarnations.begin()->first.is_none())
    return std::nullopt;
  NodeMap<Member>& members = state.members.edit();
  for (const Member& member : image->members) {
    if (!well_formed(member) || state.highest_incarnation(member.node) < member.incarnation)
      return std::nullopt;
    members[member.node] = member;
  }
  if (members.size() != image->members.size()) return std::nullopt;
  for (const auto& [node, admission] : image->admissions) {
    const Incarnation* const highest = state.incarnations->find(node);
    if (highest == nullptr || *highest != admission.incarnation) return std::nullopt;
  }
  state.map = std::make_shared<const PartitionMap>(std::move(image->map));
  state.settings = std::move(image->settings);
  state.sessions = std::move(image->sessions);
  state.admissions = std::move(image->admissions);
  state.registers = std::move(image->registers);
  return state;
}

ClusterStateMachine::ClusterStateMachine(NodeBus& bus, std::uint32_t partitions)
    : bus_(bus), partitions_(partitions) {
  state_.map = std::make_shared<const PartitionMap>();
}

void ClusterStateMachine::apply(LogIndex index, Term /*term*/, ByteView bytes, bool leading) {
  // Bytes that are no command of ours (a newer peer's) change nothing, on every node alike.
  const std::optional<ClusterCommand> parsed = decode<ClusterCommand>(bytes);
  if (!parsed) return;
  std::visit([&](const auto& parsed_command) { apply_command(index, parsed_command, leading); },
             *parsed);
}

void ClusterStateMachine::took_effect(LogIndex index, RequestId request,
                                      local::ClusterChanged changed) {
  bus_.publish(fact::CommandApplied{.group = kClusterGroup, .index = index, .request = request});
  share_tables();
  changed.new_map = state_.map;
  bus_.post(std::move(changed));
}

void ClusterStateMachine::apply_command(LogIndex index, const command::SetMember& command,
                                        bool leading) {
  const Member& wanted = command.member;
  if (!well_formed(wanted)) return;
  const Member* current = state_.find(wanted.node);
  if (current != nullptr && *current == wanted) return;
  const Admission* admission = state_.find_admission(wanted.node);
  const Incarnation highest = state_.highest_incarnation(wanted.node);
  const bool is_admitted = admission != nullptr && admission->incarnation == wanted.incarnation;
  const bool is_same_life = current != nullptr && current->incarnation == wanted.incarnation;
  // Invariant 1: a life that is over never comes back, however late its command is applied.
  if (!is_admitted && !is_same_life && wanted.incarnation <= highest) return;
  local::ClusterChanged changed;
  if (current == nullptr) {
    const bool rejoin = is_admitted ? admission->returns : !highest.is_none();
    bus_.publish(
        fact::MemberAdded{.member = info_of(wanted), .on_leader = leading, .rejoin = rejoin});
    changed.joined.push_back(wanted.node);
  } else {
    bus_.publish(fact::MemberUpdated{.member = info_of(wanted), .on_leader = leading});
    if (is_same_life) {
      changed.updated.push_back(wanted.node);
    } else {
      changed.removed.push_back(wanted.node);
      changed.joined.push_back(wanted.node);
    }
  }
  bus_.audit(wanted.incarnation >= highest, "the incarnation of a node only grows",
             AUDIT_VALUES(wanted.node, wanted.incarnation, highest));
  state_.members.edit()[wanted.node] = wanted;
  state_.incarnations.edit()[wanted.node] = wanted.incarnation;
  state_.admissions.erase(wanted.node);
  publish_members();
  took_effect(index, RequestId{}, std::move(changed));
}

void ClusterStateMachine::apply_command(LogIndex index, const command::RemoveMember& command,
                                        bool leading) {
  const Member* current = state_.find(command.node);
  if (current == nullptr || current->incarnation != command.incarnation) return;
  state_.members.edit().erase(command.node);
  bus_.publish(fact::MemberRemoved{
      .node = command.node, .incarnation = command.incarnation, .on_leader = leading});
  publish_members();
  local::ClusterChanged changed;
  changed.removed.push_back(command.node);
  took_effect(index, RequestId{}, std::move(changed));
}

void ClusterStateMachine::apply_command(LogIndex index, const command::Admit& command,
                                        bool /*leading*/) {
  if (command.node.is_none() || state_.find(command.node) != nullptr) return;
  const Admission* known = state_.find_admission(command.node);
  if (known != nullptr && known->nonce == command.nonce) return;
  const Incarnation highest = state_.highest_incarnation(command.node);
  const bool returns = known != nullptr ? known->returns : !highest.is_none();
  if (command.resumes_drain) resume_drain(state_, command.node);
  state_.incarnations.edit()[command.node] = highest.next();
  state_.admissions[command.node] =
      Admission{.incarnation = highest.next(), .nonce = command.nonce, .returns = returns};
  took_effect(index, RequestId{}, {});
}

void ClusterStateMachine::apply_command(LogIndex index, const command::SetMap& command,
                                        bool leading) {
  const PartitionMap& current = *state_.map;
  if (command.map.epoch != current.epoch.next() || !well_formed(command.map)) return;
  // Invariant 4: keys and gates are computed with the number of partitions.
  const std::size_t count = command.map.partition_count();
  if (count == 0 || (!current.epoch.is_none() && count != current.partition_count())) return;
  local::ClusterChanged changed;
  changed.old_map = std::exchange(state_.map, shared_map(commons(), command.map));
  bus_.audit(state_.map->epoch == changed.old_map->epoch.next(), "map epochs count up by one",
             AUDIT_VALUES(changed.old_map->epoch, state_.map->epoch));
  publish_map(leading);
  took_effect(index, RequestId{}, std::move(changed));
}

void ClusterStateMachine::apply_command(LogIndex index, const command::SetStagedMap& command,
                                        bool leading) {
  apply_command(index, command::SetMap{command.map}, leading);
}

void ClusterStateMachine::apply_command(LogIndex index, const command::ChangeSetting& command,
                                        bool /*leading*/) {
  const RequestId request = command.request;
  if (!request.is_none()) {
    std::uint64_t& last = state_.sessions[request.client];
    // Invariant 3. A client has one request open at a time, so what is not newer than its last
    // is a retry of it, or was abandoned (dissertation 6.3).
    if (request.n <= last) bus_.probe("cluster: retried setting recognized");
    if (request.n <= last && !MUTANT("cluster-apply-twice")) return;
    last = std::max(last, request.n);
  }
  state_.settings[command.name] = command.value;
  bus_.publish(fact::SettingApplied{
      .request = request, .name = command.name, .value = command.value, .index = index});
  took_effect(index, request, {});
}

void ClusterStateMachine::apply_command(LogIndex /*index*/, const command::SetRegisters& command,
                                        bool /*leading*/) {
  local::RegistersChanged changed;
  for (const auto& [key, write] : command.writes) {
    const auto known = state_.registers.find(key);
    if (write.version != (known == state_.registers.end() ? 0 : known->second.version)) continue;
    state_.registers[key] = {.version = write.version + 1, .value = write.value};
    changed.keys.push_back(key);
  }
  bus_.post(std::move(changed));
}

Bytes ClusterStateMachine::snapshot() const {
  return encode_state(state_);
}

tl::expected<void, raft::SnapshotRefused> ClusterStateMachine::restore(ByteView snapshot) {
  std::optional<ClusterState> restored = decode_state(snapshot);
  if (!restored) return tl::unexpected(raft::SnapshotRefused{.why = "its state makes no sense"});
  const std::size_t count = restored->map->partition_count();
  if (!restored->map->epoch.is_none() && count != partitions_) {
    return tl::unexpected(
        raft::SnapshotRefused{.damaged = false,
                              .why = "configured for " + std::to_string(partitions_) +
                                     " partitions, and the cluster has " + std::to_string(count)});
  }
  local::ClusterChanged changed = difference(state_, *restored);
  changed.from_snapshot = true;
  state_ = std::move(*restored);
  changed.new_map = state_.map = shared_map(commons(), *state_.map);
  share_tables();
  if (!changed.joined.empty() || !changed.removed.empty() || !changed.updated.empty()) {
    publish_members();
  }
  if (changed.old_map != nullptr) publish_map(false);
  bus_.post(std::move(changed));
  return {};
}

void ClusterStateMachine::share_tables() {
  commons().share(state_.members);
  commons().share(state_.incarnations);
}

void ClusterStateMachine::publish_members() {
  fact::MembersApplied applied;
  applied.members.reserve(state_.members.size());
  for (const auto& [node, member] : state_.members) applied.members.push_back(info_of(member));
  bus_.publish(std::move(applied));
}

void ClusterStateMachine::publish_map(bool leading) {
  bus_.publish(fact::MapApplied{
      .map = state_.map, .fingerprint = fingerprint(*state_.map), .on_leader = leading});
}

}  // namespace rejoin
