#include "protocols/partitioning/partitioning.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/mutant.hpp"
#include "model/tree_map.hpp"
#include "protocols/membership/departure.hpp"
#include "protocols/node/dispatch.hpp"
#include "protocols/partitioning/hooks.hpp"
#include "protocols/partitioning/placement.hpp"
#include "protocols/partitioning/rebalance.hpp"

namespace rejoin {

using partitioning::MoveReport;
using partitioning::StopReport;

REGISTER_MESSAGE(MoveReport, Purpose::membership);
REGISTER_MESSAGE(StopReport, Purpose::membership);

namespace {

constexpr TimerId kRebalanceTimer{1};
constexpr TimerId kReportTimer{2};
constexpr TimerId kStallTimer{3};
constexpr Duration kStall = 5s;
constexpr Duration kReportAgain = 500ms;
// Reports that arrive within this time share one new map.
constexpr Duration kGatherReports = 10ms;
// Between two looks at a proposal that was refused or is under way. Short against an election and
// long against a commit.
constexpr Duration kRetry = 100ms;
// The map waits this long for a wiped node to take its old place.
constexpr Duration kReplacementTime = 10s;

}  // namespace

Partitioning::Partitioning(Env& machine, NodeBus& bus, NodeId self, PartitioningOptions options,
                           const ClusterStateMachine& cluster, raft::Consensus& consensus,
                           Layout layout, const ReplicaRoles* roles)
    : env_(machine, Channel::partitioning, "partitioning"),
      bus_(bus),
      self_(self),
      options_(std::move(options)),
      layout_(std::move(layout)),
      is_staged_(is_staged(options_)),
      roles_(roles),
      cluster_(cluster),
      consensus_(consensus) {}

bool Partitioning::on_message(Address from, MessageKind kind, ByteView body) {
  return !is_client(from) &&
         dispatch<&Partitioning::on_report, &Partitioning::on_stops>(*this, from, kind, body);
}

void Partitioning::on_io(const IoDone& /*done*/) {
  CHECK_THAT(false);  // it keeps no files
}

void Partitioning::on_local(const LocalEvent& event) {
  if (const auto* leader = std::get_if<local::LeaderChanged>(&event)) {
    if (leader->group == kClusterGroup) on_leader_changed(*leader);
  } else if (const auto* changed = std::get_if<local::ClusterChanged>(&event)) {
    on_cluster_changed(*changed);
  } else if (const auto* health = std::get_if<local::MemberDown>(&event)) {
    down_.erase(health->node);
    if (health->is_down) down_.insert(health->node);
    if (leading_ && is_staged_) schedule(std::max(options_.rebalance_delay, kGatherReports));
  } else if (const auto* replacing = std::get_if<local::MemberReplacing>(&event)) {
    reserved_until_[replacing->node] = env_.now() + kReplacementTime;
  } else if (const auto* progress = std::get_if<local::MoveProgress>(&event)) {
    own_progress_ = *progress;
    report_progress();
  } else if (const auto* written = std::get_if<local::RegistersChanged>(&event)) {
    if (written->keys.empty() || written->keys.back() < kFirstOperatorRegister) return;
    target_.reset();
    if (leading_) schedule(options_.rebalance_delay);
  }
}

void Partitioning::on_timer(TimerId timer) {
  if (timer == kReportTimer) return report_progress();
  if (timer == kStallTimer) return schedule(Duration{});
  CHECK_THAT(timer == kRebalanceTimer);
  scheduled_ = false;
  rebalance();
}

// ---- The leader ----------------------------------------------------------------------------

void Partitioning::on_leader_changed(const local::LeaderChanged& changed) {
  if (changed.self == leading_) return;
  stop();
  leading_ = changed.self;
  // The leader before may have died between a change of members and its map. ClusterKit's new
  // leader does not look, and the rebalance is lost.
  // It does make the first map.
  const bool is_first = cluster_.state().map->epoch.is_none();
  const bool looks = options_.rebalance_on_leadership && !MUTANT("cluster-rebalance-lost");
  const bool is_moving =
      !cluster_.state().map->moves.empty() || !departing_members(cluster_.state()).empty();
  if (leading_ && (looks || is_first || is_moving)) schedule(options_.rebalance_delay);
  if (!bus_.is_audited() || !leading_ || !options_.rebalance_on_leadership) return;
  const auto is_gone = [this](NodeId owner) { return cluster_.state().find(owner) == nullptr; };
  for (const std::vector<NodeId>& owners : cluster_.state().map->owners) {
    bus_.audit(algo::none_of(owners, is_gone) || is_staged_ || scheduled_ || proposed_ ||
                   refused_for_ || !consensus_.leads(kClusterGroup),
               "a leader replaces a map that names a removed node",
               AUDIT_VALUES(owners, cluster_.state().map->epoch));
  }
}

void Partitioning::on_cluster_changed(const local::ClusterChanged& changed) {
  for (const NodeId node : changed.removed) {
    removed_.insert(node);
    progress_.erase(node);
    if (node == self_) came_.reset();
  }
  for (const NodeId node : changed.joined) {
    if (!removed_.empty()) removed_.erase(node);
    reserved_until_.erase(node);
    if (node != self_) continue;
    const Member* member = cluster_.state().find(node);
    const bool is_back = member != nullptr && member->incarnation.value > 1;
    came_ = is_back ? fact::ChangeReason::rejoin : fact::ChangeReason::added;
  }
  if (changed.old_map != nullptr) {
    CHECK_THAT(changed.new_map != nullptr);
    if (has_baseline_) run_hooks(*changed.old_map, *changed.new_map);
    has_baseline_ = true;
    forget_explained(*changed.new_map);
  }
  // Only members report, and a move may have waited for this node since before its eviction.
  if (is_staged_ && algo::count(changed.joined, self_) != 0) report_progress();
  const bool members_changed = !changed.joined.empty() || !changed.removed.empty();
  if (members_changed) target_.reset();
  if (leading_ && (members_changed || changed.old_map != nullptr)) {
    schedule(members_changed ? options_.rebalance_delay : Duration{});
  }
}

// A look that is due already sees whatever changes until then.
void Partitioning::schedule(Duration delay) {
  if (scheduled_) return;
  if (delay == Duration{}) return rebalance();
  scheduled_ = true;
  env_.arm(kRebalanceTimer, env_.now() + delay);
}

void Partitioning::stop() {
  if (scheduled_) env_.disarm(kRebalanceTimer);
  scheduled_ = false;
  proposed_.reset();
  refused_for_.reset();
  target_.reset();
  progress_.clear();
  if (!std::exchange(stalled_since_, {}).empty()) env_.disarm(kStallTimer);
}

// The configuration is in force once appended, members once applied: they differ while a change
// is between the two.
bool Partitioning::membership_settled() const {
  const auto& servers = consensus_.configuration(kClusterGroup).servers;
  const auto& members = cluster_.state().members;
  if (servers.size() != members.size()) return false;
  auto server = servers.begin();
  for (const auto& [node, member] : members) {
    if (server->node != node || server->incarnation != member.incarnation) return false;
    ++server;
  }
  return true;
}

void Partitioning::rebalance() {
  if (!leading_ || !consensus_.leads(kClusterGroup)) return;
  const Term term = consensus_.term(kClusterGroup);
  // What was proposed in an earlier term may be gone; in this one it will be applied.
  const bool is_under_way =
      proposed_ && proposed_in_ == term && consensus_.applied(kClusterGroup) < *proposed_;
  if (is_under_way) return schedule(kRetry);
  proposed_.reset();
  algo::erase_if(reserved_until_, [this](const auto& each) { return each.second <= env_.now(); });
  if (!membership_settled() || !reserved_until_.empty()) return schedule(kRetry);
  const ClusterState& state = cluster_.state();
  const std::vector<NodeId> members = state.member_ids();
  if (is_staged_ && !state.map->epoch.is_none()) return take_step(members);
  const auto wanted = make_map(state.map->epoch.next(), options_, placed_members(), &bus_.commons(),
                               layout_, state.map.get());
  if (!wanted) return refuse(wanted.error(), members);
  refused_for_.reset();
  // Who is configured for another number of partitions has no state, and cannot lead.
  CHECK_THAT(state.map->epoch.is_none() ||
             wanted->partition_count() == state.map->partition_count());
  if (wanted->owners == state.map->owners) return;
  propose(command::SetMap{*wanted});
}

// Departing members keep their partitions for as long as too few others are left.
std::vector<NodeId> Partitioning::placed_members() const {
  const ClusterState& state = cluster_.state();
  std::vector<NodeId> staying = staying_members(state);
  if (staying.size() == state.members.size() || why_too_few(staying, false).empty()) return staying;
  return state.member_ids();
}

std::string Partitioning::why_too_few(const std::vector<NodeId>& members,
                                      bool keeps_replicas) const {
  const auto map =
      make_map(Epoch{}, options_, members, &bus_.commons(), layout_, cluster_.state().map.get());
  if (!map) return "the placement has no solution without it: " + map.error();
  const std::size_t owners = map->owners.front().size();
  if (owners >= (keeps_replicas ? options_.replication : options_.replication / 2 + 1)) return {};
  return "only " + std::to_string(owners) + " of a partition's " +
         std::to_string(options_.replication) + " replicas would be left";
}

bool Partitioning::has_moved_off(NodeId node) const {
  const PartitionMap& map = *cluster_.state().map;
  if (!is_staged_) return !map.names(node);
  if (!target_ || target_->names(node)) return false;
  for (std::uint32_t i = 0; i < map.partition_count(); ++i) {
    const PartitionId p(i);
    if (!map.takes_writes(node, p)) continue;
    // In a cluster with fewer members than replicas, nobody takes its place.
    const auto is_owner = [&](NodeId each) { return map.owns(each, p); };
    if (map.move_of(p) != nullptr || !algo::all_of(target_->owners_of(p), is_owner)) {
      return false;
    }
  }
  return true;
}

void Partitioning::take_step(const std::vector<NodeId>& members) {
  const PartitionMap& map = *cluster_.state().map;
  if (!target_) {
    // Moves that are under way cost nothing more, so a placement should count them as done.
    const PartitionMap heading = with_moves_done(map);
    auto wanted =
        make_map(map.epoch, options_, placed_members(), &bus_.commons(), layout_, &heading);
    if (!wanted) refuse(wanted.error(), members);
    target_ = std::move(wanted).value_or(heading);
  }
  const bool replicas_vote = roles_ != nullptr && roles_->vote;
  const RebalanceInput input{
      .map = map,
      .target = *target_,
      .members = members,
      .down = down_,
      .progress = progress_,
      .layout = layout_,
      .options = options_,
      .departed = departed_nodes(cluster_.state()),
      .stalled = review_stalls(),
      .has_leaders = replicas_vote || (roles_ != nullptr && roles_->lacks_primary),
      .replicas_vote = replicas_vote};
  const RebalanceStep step = next_step(input);
  if (bus_.is_audited()) audit_step(bus_, input, step.map ? *step.map : map);
  for (PartitionId p(0); bus_.gives_reasons() && !step.map && p.value < map.partition_count();
       p = p.next()) {
    TreeSet<NodeId> nodes(map.owners_of(p).begin(), map.owners_of(p).end());
    nodes.insert(target_->owners_of(p).begin(), target_->owners_of(p).end());
    if (map.move_of(p) != nullptr || nodes.size() != map.owners_of(p).size())
      bus_.publish(fact::Waiting{fact::Waiting::For::move, {}, p, {nodes.begin(), nodes.end()}});
  }
  if (step.stranded) {
    refuse(to_name(*step.stranded) + " cannot move until more of its owners have rejoined",
           members);
  }
  if (step.map) propose(command::SetStagedMap{*step.map});
}

bool Partitioning::is_stalled(PartitionId partition) const {
  if (roles_ == nullptr) return false;
  const auto can_vote = [&](NodeId node) {
    const auto stop = stop_reported_at_.find({node, partition});
    return cluster_.state().find(node) != nullptr &&
           (stop == stop_reported_at_.end() || env_.now() - stop->second > kStall);
  };
  if (roles_->lacks_primary && roles_->lacks_primary(partition, can_vote)) return true;
  const std::vector<NodeId>& owners = cluster_.state().map->owners_of(partition);
  return roles_->vote && 2 * algo::count_if(owners, can_vote) <= std::ssize(owners);
}

// The partitions that should move, and have been unable to for longer than an election takes.
TreeSet<PartitionId> Partitioning::review_stalls() {
  const PartitionMap& map = *cluster_.state().map;
  TreeSet<PartitionId> out;
  for (PartitionId p(0); target_ && p.value < map.partition_count(); p = p.next()) {
    const bool is_in_place = map.move_of(p) == nullptr &&
                             std::ranges::is_permutation(map.owners_of(p), target_->owners_of(p));
    if (!is_stalled(p) || is_in_place) {
      stalled_since_.erase(p);
    } else if (env_.now() - stalled_since_.try_emplace(p, env_.now()).first->second >= kStall) {
      out.insert(p);
    }
  }
  stalled_since_.empty() ? env_.disarm(kStallTimer) : env_.arm(kStallTimer, env_.now() + kStall);
  return out;
}

void Partitioning::propose(const ClusterCommand& command) {
  proposed_ = consensus_.propose(kClusterGroup, encode(command)).index;
  proposed_in_ = consensus_.term(kClusterGroup);
  // Looks again even when the proposal was taken: it may still be refused when it is applied.
  schedule(kRetry);
}

bool Partitioning::on_report(Address /*from*/, const MoveReport& report) {
  const Member* const member = cluster_.state().find(report.node);
  if (!leading_ || member == nullptr || member->incarnation != report.incarnation) return true;
  progress_[report.node] = {.durable = report.durable, .copied = report.copied};
  schedule(kGatherReports);
  return true;
}

bool Partitioning::on_stops(Address /*from*/, const StopReport& report) {
  if (!leading_) return true;
  for (const PartitionId p : report.partitions) stop_reported_at_[{report.node, p}] = env_.now();
  if (!cluster_.state().map->moves.empty()) schedule(kGatherReports);
  return true;
}

// A move that needs the vote of a stopped replica would hold its transfer slot for good.
void Partitioning::report_stops() {
  if (roles_ == nullptr || !roles_->vote || !roles_->stopped) return;
  const StopReport report{.node = self_, .partitions = roles_->stopped()};
  if (report.partitions.empty()) return;
  env_.arm(kReportTimer, env_.now() + kReportAgain);
  if (leading_) {
    static_cast<void>(on_stops(env_.self(), report));
  } else if (const auto leader = consensus_.leader(kClusterGroup)) {
    env_.send_message(leader->address, report, Purpose::membership,
                      cluster_.state().map->epoch.value, ++reports_);
  }
}

void Partitioning::report_progress() {
  report_stops();
  const PartitionMap& map = *cluster_.state().map;
  const Member* const self = cluster_.state().find(self_);
  const bool is_involved = algo::any_of(
      map.moves, [&](const Move& move) { return map.takes_writes(self_, move.partition); });
  if (self == nullptr || !is_involved) return;
  env_.arm(kReportTimer, env_.now() + kReportAgain);
  const MoveReport report{.node = self_,
                          .incarnation = self->incarnation,
                          .durable = own_progress_.durable,
                          .copied = own_progress_.copied};
  if (leading_) {
    static_cast<void>(on_report(env_.self(), report));
  } else if (const auto leader = consensus_.leader(kClusterGroup)) {
    env_.send_message(leader->address, report, Purpose::membership, map.epoch.value, ++reports_);
  }
}

// Once for each set of members, however often it is looked at.
void Partitioning::refuse(const std::string& reason, const std::vector<NodeId>& members) {
  if (refused_for_ == members) return;
  refused_for_ = members;
  bus_.publish(fact::RebalanceRefused{.reason = reason});
}

// ---- Hooks ---------------------------------------------------------------------------------

// Every node runs the hooks of every partition in ClusterKit; only those for itself do anything.
void Partitioning::run_hooks(const PartitionMap& before, const PartitionMap& after) {
  const std::vector<NodeId> nobody;
  const std::vector<NodeId> members = cluster_.state().member_ids();
  const fact::ChangeReason reason = came_.value_or(removed_.empty() ? fact::ChangeReason::rebalance
                                                                    : fact::ChangeReason::removed);
  for (std::uint32_t i = 0; i < after.partition_count(); ++i) {
    const PartitionId p(i);
    if (!after.owns(self_, p)) continue;
    const OwnerChange change{.before = i < before.partition_count() ? before.owners_of(p) : nobody,
                             .after = after.owners_of(p),
                             .members = members};
    if (change.before == change.after) continue;
    for (const NodeId target : hook_targets(change, options_)) {
      if (target != self_) continue;
      std::vector<NodeId> sources = hook_sources(change, target, options_);
      bus_.publish(fact::HookFired{
          .partition = p, .copy_from = sources, .copy_to = target, .reason = reason});
      bus_.post(local::PartitionChanged{
          .partition = p, .copy_from = std::move(sources), .copy_to = target, .reason = reason});
    }
  }
}

// A map that names a node has taken account of its coming, one that does not, of its going.
void Partitioning::forget_explained(const PartitionMap& after) {
  if (after.names(self_)) came_.reset();
  algo::erase_if(removed_, [&after](NodeId node) { return !after.names(node); });
}

}  // namespace rejoin
