#include "sim/builtin/settings/promises.hpp"

#include <algorithm>
#include <optional>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/promises.hpp"
#include "protocols/versions/conflict.hpp"
#include "sim/builtin/settings/audits.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim {

namespace {

bool clocks_agree(const Schedule& schedule) {
  return algo::none_of(schedule.timeline, [](const Step& step) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    const FaultSpec* const fault = inject == nullptr ? nullptr : Faults::find(inject->fault);
    return fault != nullptr && fault->kind == FaultClass::clock;
  });
}

// At what level a step writes, and reads; none where it does not. Direct reads have no level.
struct Levels {
  std::optional<Consistency> write;
  std::optional<Consistency> read;
};

Levels levels_of(const Step& step, const ClientOptions& client) {
  Levels out;
  if (const auto* operate = std::get_if<action::Operate>(&step.action)) {
    if (changes_key(operate->kind)) out.write = operate->level.value_or(client.write);
    const bool reads = operate->kind == OperationKind::read && !operate->direct;
    if (reads) out.read = operate->level.value_or(client.read);
  } else if (const auto* workload = std::get_if<action::Workload>(&step.action)) {
    for (const auto& [kind, share] : workload->mix) {
      if (changes_key(kind)) out.write = workload->write_level.value_or(client.write);
      if (kind == OperationKind::read) out.read = workload->read_level.value_or(client.read);
    }
  }
  return out;
}

bool reads_directly(const Schedule& schedule) {
  if (schedule.limits.spot_reads) return true;
  return algo::any_of(schedule.timeline, [](const Step& step) {
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    return operate != nullptr && operate->kind == OperationKind::read && operate->direct;
  });
}

// Counts different nodes. A selector by role counts as a new node each time.
class NodeTally {
 public:
  explicit NodeTally(std::uint32_t nodes) : nodes_(nodes) {}

  void add(const Params& params) {
    if (!params.has("target")) return add_all();
    for (const Selector& each : params.get<Selectors>("target")) {
      using Who = Selector::Kind;
      const bool is_one = each.kind == Who::leader || each.kind == Who::follower ||
                          each.kind == Who::member || each.kind == Who::owner ||
                          each.kind == Who::primary || each.kind == Who::follower_of;
      if (each.kind == Who::node) {
        named_.insert(each.node);
      } else if (each.kind != Who::client && each.kind != Who::clients) {
        unnamed_ += is_one ? 1 : each.kind == Who::random ? each.count : nodes_;
      }
    }
  }
  void add_all() { unnamed_ += nodes_; }
  [[nodiscard]] std::uint32_t count() const {
    return static_cast<std::uint32_t>(std::min<std::uint64_t>(nodes_, named_.size() + unnamed_));
  }

 private:
  std::uint32_t nodes_;
  TreeSet<NodeId> named_;
  std::uint64_t unnamed_ = 0;
};

Damage possible_damage(const Schedule& schedule) {
  Damage out{.clocks_agree = clocks_agree(schedule)};
  NodeTally crashes(schedule.cluster.nodes);
  NodeTally power = crashes;
  NodeTally disks = crashes;
  for (const Step& step : schedule.timeline) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    const FaultSpec* const fault = inject == nullptr ? nullptr : Faults::find(inject->fault);
    if (fault == nullptr) continue;
    const Params& params = inject->params;
    if (fault->traits.adds_member) continue;
    out.has_promotion = out.has_promotion || fault->traits.promotes;
    if (fault->destroys || (fault->nemesis.destroys != nullptr && fault->nemesis.destroys(params)))
      disks.add(params);
    out.disks_lie = out.disks_lie || (fault->destroys && fault->kind == FaultClass::disk);
    // A node whose disk fails halts.
    const bool stops = fault->traits.fails_io || fault->traits.stops_later ||
                       algo::any_of(fault->claims, [](const Claim& claim) {
                         return claim.hold == Hold::kills || claim.hold == Hold::cycles ||
                                claim.hold == Hold::renews;
                       });
    if (!stops) continue;
    crashes.add(params);
    if (!params.has("of") || crash_scope_of(params) == CrashScope::machine) power.add(params);
  }
  out.crashes = crashes.count();
  out.power_losses = power.count();
  out.disk_losses = disks.count();
  out.keeps_logs = 2 * out.disk_losses < schedule.node.partitioning.replication;
  out.timers_agree = out.clocks_are_close = out.clocks_agree;
  return out;
}

Terms terms_of(const Schedule& schedule, const ClientOptions& weakest, const Damage& damage) {
  return {.node = schedule.node,
          .client = weakest,
          .clocks_agree = damage.clocks_agree,
          .direct_reads = reads_directly(schedule),
          .owners_change = schedule.cluster.nodes > schedule.node.partitioning.replication,
          .under_way = schedule.network.stream.reset_after,
          .settle_quiet = schedule.limits.settle_quiet,
          .crashes = damage.crashes,
          .power_losses = damage.power_losses,
          .disk_losses = damage.disk_losses,
          .disks_lie = damage.disks_lie,
          .has_promotion = damage.has_promotion,
          .keeps_majority = damage.keeps_majority,
          .keeps_logs = damage.keeps_logs,
          .timers_agree = damage.timers_agree,
          .clocks_are_close = damage.clocks_are_close,
          .can_lead = damage.can_lead};
}

}  // namespace

std::optional<OperationKind> special_change(const Schedule& schedule) {
  const ConflictSpec* const rule = Conflicts::find(schedule.node.store.conflict);
  if (rule == nullptr || rule->operations.empty()) return std::nullopt;
  return rule->operations.front();
}

ClientOptions weakest_client(const Schedule& schedule) {
  const std::uint32_t owners = schedule.node.partitioning.replication;
  Levels weakest;
  const auto take = [owners](std::optional<Consistency>& known, std::optional<Consistency> level) {
    if (!level) return;
    const bool weaker = !known || replicas_needed(*level, owners) < replicas_needed(*known, owners);
    if (weaker) known = level;
  };
  for (const Step& step : schedule.timeline) {
    const Levels levels = levels_of(step, schedule.client);
    take(weakest.write, levels.write);
    take(weakest.read, levels.read);
  }
  ClientOptions out = schedule.client;
  out.write = weakest.write.value_or(out.write);
  out.read = weakest.read.value_or(out.read);
  return out;
}

std::vector<Promise> promises_of(const Schedule& schedule) {
  return promises_of(schedule, possible_damage(schedule));
}

std::vector<Promise> promises_of(const Schedule& schedule, const Damage& damage,
                                 std::vector<TestRequest>* skipped_audits) {
  const ClientOptions client = weakest_client(schedule);
  const Terms terms = terms_of(schedule, client, damage);
  std::vector<Promise> out;
  constexpr std::string_view kFreshAfterRepair = "no-stale-read-after-repair";
  bool has_partial_repair = false;
  const auto add = [&](const std::string& name, const Guarantees& spec, const Params& params) {
    for (const std::string_view invariant : spec.promises) {
      Promise& promise = out.emplace_back();
      promise.mechanism = name;
      promise.invariant = invariant;
      for (const Condition* each : unmet_conditions(spec, invariant, terms, params)) {
        if (promise.unmet.empty()) promise.first_unmet = each->name;
        promise.unmet.emplace_back(each->says);
        has_partial_repair |= each->name == "pull" || each->name == "covering-sources";
        if (!each->missed.empty()) promise.missed.emplace_back(each->missed);
      }
    }
  };
  const ReplicationSpec* const replication = Replications::find(schedule.node.replication.name);
  if (replication != nullptr && replication->has_leader) {
    add(schedule.node.replication.name, *replication, replication_params(schedule.node));
  } else {
    for (const SyncOptions::Mechanism& mechanism : schedule.node.sync.mechanisms) {
      const MechanismSpec* spec = Mechanisms::find(mechanism.name);
      if (spec != nullptr) add(mechanism.name, *spec, mechanism.params);
    }
  }
  if (schedule.limits.audit && replication != nullptr)
    add_audits(schedule, terms, out, skipped_audits);
  for (Promise& promise : out) {
    const auto withdraw = [&promise](const char* condition, const char* says) {
      if (promise.unmet.empty()) promise.first_unmet = condition;
      promise.unmet.emplace_back(says);
    };
    // A node reports a partition as repaired whenever one of its mechanisms has finished.
    if (has_partial_repair && promise.invariant == kFreshAfterRepair && promise.unmet.empty())
      withdraw("no-partial-repair", "no other mechanism only pushes, or asks too few sources");
    // Every strategy relies on a cluster log that keeps what its servers have acknowledged.
    if (damage.is_rolled_back) withdraw("no-rollback", "no `restore` or `force-new-cluster`");
    // A leader cannot tell which twin has an entry. Audits of a single node's work still apply.
    const InvariantTraits& traits = Invariants::find(promise.invariant)->traits;
    if (damage.has_twin && !traits.names_cause && !traits.survives_twin)
      withdraw("no-twin", "no `twin` takes writes in the name of a replica");
  }
  return out;
}

bool would_promise(const Schedule& schedule, std::string_view name, const Params& params,
                   std::string_view invariant) {
  const ClientOptions client = weakest_client(schedule);
  const Terms terms = terms_of(schedule, client, possible_damage(schedule));
  const MechanismSpec* const spec = Mechanisms::find(name);
  return spec != nullptr && promises(*spec, invariant, terms, params);
}

}  // namespace rejoin::sim
