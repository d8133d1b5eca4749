#include "sim/run/timeline/events.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/command_words.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/text/pattern.hpp"
#include "sim/history/transport.hpp"
#include "sim/system/targets.hpp"

namespace rejoin::sim {

namespace {

bool is_acknowledged_change(const Operation& operation) {
  if (operation.kind != OperationKind::transaction) return operation.result == ResultKind::ok;
  const history::Op op = history::op_of(operation);
  return op.outcome == history::Outcome::ok &&
         algo::any_of(op.micro_ops, [](const history::MicroOp& each) {
           return each.function != "read" && each.function != "r";
         });
}

}  // namespace

Events::Wait Events::begin(const trigger::When& when, std::string_view label) const {
  Wait wait{.committed = committed_};
  if (!when.node.is_none()) wait.awaits = {{.node = when.node, .twin = false}};
  const Moment moment{.schedule = schedule_, .kernel = kernel_, .world = world_, .label = label};
  for (const Selector& selector : when.who) {
    if (selector.kind == Selector::Kind::twin) {
      wait.awaits.push_back({.node = selector.node, .twin = true});
    }
  }
  for (const NodeId node : resolve_nodes(when.who, moment)) {
    wait.awaits.push_back({.node = node, .twin = false});
  }
  // Nobody is not anybody: no node has this id.
  if (wait.awaits.empty() && !when.who.empty()) wait.awaits = {{.node = {}, .twin = true}};
  return wait;
}

bool Events::holds(const Wait& wait, const trigger::When& when) const {
  using What = trigger::When::What;
  if (when.what == What::committed_index) return committed_.value >= when.count;
  if (when.what != What::leader) return false;
  if (wait.awaits.empty()) {
    return algo::any_of(world_.nodes(), [](const auto& item) { return item.second.leader; });
  }
  return algo::any_of(wait.awaits, [this](const Awaited& awaited) {
    return !awaited.node.is_none() && world_.leader() == awaited.node;
  });
}

bool Events::matches(const Wait& wait, const trigger::When& when, const FactSource& source,
                     const Fact& fact) const {
  using What = trigger::When::What;
  const auto awaits = [&wait](NodeId node, bool twin) {
    if (wait.awaits.empty()) return !twin && !node.is_none();
    return algo::any_of(wait.awaits, [&](const Awaited& awaited) {
      return awaited.node == node && awaited.twin == twin;
    });
  };
  const bool of_node = awaits(source.node, source.twin);
  switch (when.what) {
    case What::removed: {
      const auto* f = std::get_if<fact::MemberRemoved>(&fact);
      return f != nullptr && f->on_leader && awaits(f->node, false);
    }
    case What::joined: {
      const auto* f = std::get_if<fact::MemberAdded>(&fact);
      return f != nullptr && f->on_leader && awaits(f->member.node, false);
    }
    case What::leader: {
      const auto* shown = std::get_if<fact::LeadingShown>(&fact);
      if (shown != nullptr) return shown->leads && of_node;
      const auto* f = std::get_if<fact::BecameLeader>(&fact);
      return f != nullptr && f->group == kClusterGroup && of_node;
    }
    case What::rebalanced: {
      const auto* f = std::get_if<fact::MapApplied>(&fact);
      return f != nullptr && f->on_leader;
    }
    case What::repair_started:
      return std::holds_alternative<fact::RepairStarted>(fact) && of_node;
    case What::repair_completed:
      return std::holds_alternative<fact::RepairCompleted>(fact) && of_node;
    case What::sync_requested: {
      const auto* f = std::get_if<fact::SyncRequested>(&fact);
      return f != nullptr && of_node && f->count == when.count;
    }
    case What::sync_completed: {
      const auto* f = std::get_if<fact::SyncCompleted>(&fact);
      return f != nullptr && of_node && f->count == when.count;
    }
    case What::ended: {
      const auto* f = std::get_if<fact::FaultEnded>(&fact);
      return f != nullptr && f->label == when.text;
    }
    case What::acknowledged: {
      const auto* f = std::get_if<fact::OperationReturned>(&fact);
      return f != nullptr && is_acknowledged_change(f->operation) &&
             (wait.awaits.empty() || awaits(f->operation.served_by, false));
    }
    case What::crashed:
      return of_node && is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact);
    case What::halted:
      return std::holds_alternative<fact::ProcessHalted>(fact) && of_node;
    case What::storage_corrupt:
      return std::holds_alternative<fact::StorageCorrupt>(fact) && of_node;
    case What::gate_opened:
      return std::holds_alternative<fact::GateOpened>(fact) && of_node;
    case What::hook_fired:
      return std::holds_alternative<fact::HookFired>(fact) && of_node;
    case What::upgraded:
      return upgraded_ && of_node;
    case What::logged: {
      const auto* f = std::get_if<fact::Logged>(&fact);
      if (f == nullptr || f->is<logged::SystemCall>()) return false;
      if (when.count == 0) return f->printed().find(when.text) != std::string::npos;
      if (!of_node) return false;
      const ClusterOptions& cluster = schedule_.cluster;
      // Only a cluster without roles uses this list, and there it has all nodes.
      const std::vector<NodeId> nodes = nodes_that(cluster, &Role::holds_data);
      const auto pattern =
          fill_in(when.text, {source.node, nodes, system_on(cluster, source.node)}, true);
      return pattern && has_pattern(f->printed(), *pattern) && ++wait.lines >= when.count;
    }
    case What::committed_index:
      return committed_.value >= when.count;
    case What::committed_count:
      return committed_.value - wait.committed.value >= when.count;
    case What::suspected:
    case What::declared_down: {
      const bool is_verdict = when.what == What::declared_down;
      if (const auto* check = std::get_if<fact::HealthChecked>(&fact)) {
        return (is_verdict ? check->is_down : !check->healthy) && awaits(check->target, false);
      }
      const auto* f = std::get_if<fact::HealthChanged>(&fact);
      return f != nullptr &&
             f->health == (is_verdict ? fact::Health::down : fact::Health::suspect) &&
             awaits(f->target, false);
    }
    case What::started:
      return false;  // decided where steps fire
  }
  return false;
}

void Events::absorb(const FactSource& source, const Fact& fact) {
  upgraded_ = false;
  if (source.node.is_none() || source.twin) return;
  if (const auto* committed = std::get_if<fact::Committed>(&fact)) {
    if (committed->group == kClusterGroup) committed_ = std::max(committed_, committed->index);
  } else if (std::holds_alternative<fact::ProcessStarted>(fact)) {
    const std::uint32_t version = kernel_.version_of(kernel_.address_of(source.node));
    const auto [at, is_first] = software_.emplace(source.node, version);
    upgraded_ = !is_first && at->second != version;
    at->second = version;
  }
}

}  // namespace rejoin::sim
