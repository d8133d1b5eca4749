// A schedule with fewer nodes: those that stay are numbered anew, and what names the others alone
// goes with them.
#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/system.hpp"
#include "sim/explore/shrink/reductions.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim {

namespace {

// Removes the nodes after the first `from`, `count` of them, from a cluster of `nodes`.
struct Renumbering {
  std::uint32_t nodes;
  std::uint32_t from;
  std::uint32_t count;

  // 0 for a node that is removed, and for none.
  [[nodiscard]] std::uint32_t number(std::uint32_t old) const {
    if (old <= from || is_via_role(NodeId(old))) return old;
    return old <= from + count || old > nodes ? 0 : old - count;
  }
  [[nodiscard]] NodeId of(NodeId node) const { return NodeId(number(node.value)); }
  // False if the host is removed. Clients have addresses above those of any node.
  bool apply(Address& host) const {
    if (host.is_none() || host.value > nodes) return true;
    host = Address(number(host.value));
    return !host.is_none();
  }
  void apply(Selectors& selectors) const {
    for (Selector& each : selectors) {
      if (each.kind == Selector::Kind::node) each.node = of(each.node);
    }
    algo::erase_if(selectors, [](const Selector& each) {
      return each.kind == Selector::Kind::node && each.node.is_none();
    });
  }
};

// False: the step was about nodes that are gone.
bool apply(const Renumbering& numbers, action::Inject& inject) {
  Params params = inject.params;
  for (const auto& [name, value] : inject.params.all()) {
    if (const auto* hosts = std::get_if<Selectors>(&value)) {
      Selectors kept = *hosts;
      numbers.apply(kept);
      if (kept.empty() && !hosts->empty()) return false;
      params.set(name, kept);
    } else if (const auto* sets = std::get_if<std::vector<Selectors>>(&value)) {
      std::vector<Selectors> kept = *sets;
      for (Selectors& set : kept) numbers.apply(set);
      algo::erase_if(kept, [](const Selectors& set) { return set.empty(); });
      if (kept.empty() && !sets->empty()) return false;
      params.set(name, kept);
    } else if (const auto* node = std::get_if<NodeId>(&value)) {
      if (numbers.of(*node).is_none()) return false;
      params.set(name, numbers.of(*node));
    }
  }
  inject.params = std::move(params);
  return true;
}

bool apply(const Renumbering& numbers, Step& step) {
  if (auto* when = std::get_if<trigger::When>(&step.trigger); when && !when->node.is_none()) {
    when->node = numbers.of(when->node);
    if (when->node.is_none()) step.trigger = trigger::Next{};
  }
  if (auto* inject = std::get_if<action::Inject>(&step.action)) return apply(numbers, *inject);
  if (auto* workload = std::get_if<action::Workload>(&step.action)) {
    workload->via = numbers.of(workload->via);
  }
  auto* operate = std::get_if<action::Operate>(&step.action);
  if (operate == nullptr || operate->via.is_none()) return true;
  operate->via = numbers.of(operate->via);
  // What a node was asked directly, nobody else can answer.
  return !operate->direct || !operate->via.is_none();
}

}  // namespace

std::optional<Schedule> without_nodes(const Schedule& schedule, std::size_t from,
                                      std::size_t count) {
  const std::uint32_t nodes = schedule.cluster.nodes;
  // The commands of a role, a setup or a single node may rely on any node.
  if (count >= nodes || !schedule.cluster.roles.empty() || !schedule.cluster.setup.empty() ||
      !schedule.cluster.system.deployment.per_node.empty())
    return std::nullopt;
  // A server may tolerate the loss of data only on a minority, which must remain one.
  const auto loses_data = [](const Step& step) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    return traits_of(step).misreports_disk ||
           (inject != nullptr && inject->fault == "crash" &&
            crash_scope_of(inject->params) == CrashScope::machine);
  };
  if (schedule.cluster.system.name == kProgramSystem && algo::any_of(schedule.timeline, loses_data))
    return std::nullopt;
  const Renumbering numbers{nodes, static_cast<std::uint32_t>(from),
                            static_cast<std::uint32_t>(count)};
  Schedule out = schedule;
  out.cluster.nodes = nodes - numbers.count;
  out.cluster.founders = std::min(out.cluster.founders, out.cluster.nodes);
  std::vector<bool> gone;
  for (Step& step : out.timeline) gone.push_back(!apply(numbers, step));
  out = without_steps(out, gone);
  numbers.apply(out.limits.core);
  for (TopologyOptions::Site& site : out.topology.sites) {
    for (Address host : std::exchange(site.hosts, {})) {
      if (numbers.apply(host)) site.hosts.push_back(host);
    }
  }
  for (NetworkOptions::Link link : std::exchange(out.network.links, {})) {
    if (numbers.apply(link.from.host) && numbers.apply(link.to.host))
      out.network.links.push_back(link);
  }
  return out;
}

}  // namespace rejoin::sim
