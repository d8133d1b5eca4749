#include "sim/scenario/draw/around.hpp"

#include <algorithm>
#include <tuple>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/draw/striker.hpp"
#include "sim/scenario/draw/time_warp.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"

namespace rejoin::sim {

namespace near_timeline {
namespace {

template <class Visit>
void for_each_node(Step& step, const Visit& visit) {
  const auto visit_all = [&visit](Selectors& hosts) {
    for (Selector& host : hosts) visit(host.node);
  };
  if (auto* const when = std::get_if<trigger::When>(&step.trigger)) {
    visit(when->node);
    visit_all(when->who);
  }
  if (auto* const operate = std::get_if<action::Operate>(&step.action)) visit(operate->via);
  if (auto* const load = std::get_if<action::Workload>(&step.action)) visit(load->via);
  auto* const inject = std::get_if<action::Inject>(&step.action);
  if (inject == nullptr) return;
  for (auto [name, value] : TreeMap(inject->params.all())) {
    if (auto* const node = std::get_if<NodeId>(&value)) visit(*node);
    if (auto* const hosts = std::get_if<Selectors>(&value)) visit_all(*hosts);
    if (auto* const sets = std::get_if<std::vector<Selectors>>(&value))
      std::ranges::for_each(*sets, visit_all);
    inject->params.set(name, std::move(value));
  }
}

// The one node through which all requests go. In an external system, it may be the only one that
// takes them.
NodeId only_coordinator(const Schedule& schedule) {
  TreeSet<NodeId> all;
  for (const Step& step : schedule.timeline) {
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    if (operate != nullptr && !operate->direct) all.insert(operate->via);
    if (const auto* const load = std::get_if<action::Workload>(&step.action)) all.insert(load->via);
  }
  return all.size() == 1 && !capabilities_of(schedule).has_node_options ? *all.begin() : NodeId();
}

// Another node may not own the keys.
bool is_read_as_owner(NodeId node, const Schedule& schedule) {
  const std::uint32_t copies = capabilities_of(schedule).has_node_options
                                   ? schedule.node.partitioning.replication
                                   : schedule.cluster.copies;
  return copies != 0 && copies < schedule.cluster.nodes &&
         algo::any_of(schedule.timeline, [node](const Step& step) {
           const auto* const operate = std::get_if<action::Operate>(&step.action);
           return operate != nullptr && operate->direct && operate->via == node;
         });
}

class Drawer {
 public:
  Drawer(ReadContext& in, const Around& around, const Variation& variation)
      : in_(in),
        schedule_(in.schedule),
        steps_(in.schedule.timeline),
        around_(around),
        variation_(variation),
        dice_(variation) {}

  void run() {
    if (!around_.is_as_written) {
      schedule_.expect.is_varied = true;
      warp_times(schedule_, dice_);
      if (below(4) != 0) trade_places();
    }
    const Nemesis* const nemesis = around_.nemesis;
    if (nemesis == nullptr) return;
    for (const std::string& name : around_.exercised) {
      for (const Step& step : steps_) {
        if (plugin_of(step) == find_named(nemesis->faults, name)->plugin)
          labels_[name].push_back(step.label);
      }
    }
    const bool has_classes = in_.file.find("nemesis")->find("tolerates") != nullptr;
    if (!around_.is_as_written && below(3) != 0)
      has_classes ? add_tolerated(*nemesis) : add_one_drawn(*nemesis);
    schedule_.requests = requests_of_seed(*nemesis, labels_, "try more seeds");
    for (TestRequest& each : schedule_.requests) {
      const NemesisFault* const fault = find_named(nemesis->faults, each.name);
      if (!has_classes || each.kind != RequestKind::fault || fault == nullptr || !each.omission)
        continue;
      if (auto why = why_not_added(*fault, *nemesis)) each.omission = std::move(why);
    }
    // The timeline alone asks for no other fault.
    const auto is_used = [this](const std::string& name) { return labels_.contains(name); };
    if (around_.is_as_written)
      algo::erase_if(schedule_.requests, [&](const TestRequest& each) {
        return !is_used(each.name) && algo::none_of(each.parts, is_used);
      });
  }

 private:
  std::size_t below(std::size_t bound) {
    return static_cast<std::size_t>(rejoin::below(draw(dice_.key("around", ++draws_)), bound));
  }

  [[nodiscard]] const Vocabulary::Plugin* plugin_of(const Step& step) const {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    return inject == nullptr ? nullptr : find_plugin(in_.vocabulary.faults, inject->fault);
  }

  // ---- Targets ----

  // Nodes with equal results are interchangeable.
  [[nodiscard]] auto kind_of(NodeId node) const {
    const ClusterOptions& cluster = schedule_.cluster;
    const Role* const role = role_of(cluster, node);
    const auto has_node = [node](const TopologyOptions::Site& site) {
      return algo::count(site.hosts, Address(node.value)) != 0;
    };
    const auto site = algo::find_if(schedule_.topology.sites, has_node);
    const Params& params = system_on(cluster, node).params;
    const auto has_text = [&params](const char* name) {
      return params.has(name) && !params.get<std::string>(name).empty();
    };
    const bool is_first =
        role != nullptr ? nodes_in_role(cluster, role->name).front() == node : node == NodeId(1);
    const bool is_special =
        (is_first && (has_text("first") || has_text("others"))) ||
        cluster.capacities.contains(node) || cluster.initial_logs.contains(node) ||
        (around_.nemesis != nullptr && node == around_.nemesis->primary) ||
        node == only_coordinator(schedule_) || is_read_as_owner(node, schedule_) ||
        algo::count(schedule_.limits.core, select(node)) != 0;
    return std::tuple(role != nullptr ? role->name : "", site - schedule_.topology.sites.begin(),
                      is_initial_member(cluster, node), is_special ? node : NodeId());
  }

  void trade_places() {
    // The text of a command may name nodes.
    const auto runs_command = [this](const Step& step) {
      return plugin_of(step) != nullptr && !plugin_of(step)->traits.command.empty();
    };
    if (algo::any_of(steps_, runs_command)) return;
    TreeMap<decltype(kind_of(NodeId())), std::vector<NodeId>> kinds;
    for (const NodeId node : lasting_nodes(schedule_.cluster)) kinds[kind_of(node)].push_back(node);
    TreeMap<NodeId, NodeId> places;
    for (const auto& [kind, nodes] : kinds) {
      std::vector<NodeId> order = nodes;
      for (std::size_t n = 0; n < order.size(); ++n) {
        std::swap(order[n], order[n + below(order.size() - n)]);
        places[nodes[n]] = order[n];
      }
    }
    const auto move = [&places](NodeId& node) {
      if (places.contains(node)) node = places.at(node);
    };
    for (Step& step : steps_) for_each_node(step, move);
  }

  // ---- The added fault ----

  [[nodiscard]] std::optional<Omission> why_not_added(const NemesisFault& fault,
                                                      const Nemesis& nemesis) const {
    const NemesisSpec& spec = fault.plugin->nemesis;
    const FaultTraits& traits = fault.plugin->traits;
    if (changes_members(fault) || !fault.lasts || fault.when || spec.restarts ||
        spec.after != NemesisSpec::After::nothing)
      return Omission{Omission::Cause::inapplicable, "not-around",
                      "only faults that end without a trace are added to a timeline",
                      "write it as a step"};
    const auto stops_nodes = [this](const Step& step) {
      const Vocabulary::Plugin* const plugin = plugin_of(step);
      return plugin != nullptr &&
             (plugin->traits.ended_by_start || plugin->traits.starts || plugin->traits.stops_later);
    };
    const std::string wider = fault.is_of_minority ? "cluster-power-loss" : "cluster-kill";
    if (!traits.ended_by_start || algo::none_of(steps_, stops_nodes) ||
        find_named(nemesis.faults, wider) != nullptr)
      return std::nullopt;
    return Omission{
        Omission::Cause::inapplicable, "not-around",
        "the timeline already stops a node, and another crash could take down a majority",
        "add `" + wider + (fault.is_of_minority ? "" : "s") + "` to `nemesis.tolerates`"};
  }

  // The index of the first of the waits and reads with which the timeline ends.
  [[nodiscard]] std::size_t closing() const {
    const auto only_looks = [](const Step& step) {
      const auto* const operate = std::get_if<action::Operate>(&step.action);
      const auto* const load = std::get_if<action::Workload>(&step.action);
      return std::holds_alternative<action::Wait>(step.action) ||
             (load != nullptr && load->is_final) ||
             (operate != nullptr && !changes_key(operate->kind));
    };
    return static_cast<std::size_t>(
        std::find_if_not(steps_.rbegin(), steps_.rend(), only_looks).base() - steps_.begin());
  }

  void add_tolerated(const Nemesis& nemesis) {
    std::vector<const NemesisFault*> faults;
    for (const NemesisFault& fault : nemesis.faults) {
      if (!why_not_added(fault, nemesis)) faults.push_back(&fault);
    }
    const std::size_t end = closing();
    std::size_t first = 0;
    // The steps before the first fault only set the stage.
    while (first < end && plugin_of(steps_[first]) == nullptr) ++first;
    if (first == end) first = 0;
    for (std::size_t n = 0; n < steps_.size(); ++n) {
      if (std::holds_alternative<trigger::When>(steps_[n].trigger)) first = std::max(first, n);
    }
    if (faults.empty() || first >= end) return;
    std::vector<DrawnStep> drawn;
    Striker striker(nemesis, in_.vocabulary, schedule_, variation_, drawn);
    striker.begin_round(1, {});
    striker.stop_aiming();
    const NemesisFault* const fault = faults[below(faults.size())];
    striker.strike_briefly(fault, MonotonicTime(1min));
    std::optional<Step> step =
        drawn.size() == 1 ? read_step(in_, drawn.front().step) : std::nullopt;
    if (!step) return;
    labels_[fault->name].push_back(step->label);
    insert(*std::move(step), first + below(end - first), end, striker);
  }

  // Puts the fault between the step `anchor` and the next one, and makes the closing steps wait.
  void insert(Step fault, std::size_t anchor, std::size_t end, Striker& striker) {
    const std::vector<Duration> starts = nominal_starts(steps_);
    const bool is_last = anchor + 1 == steps_.size();
    const bool is_timed =
        std::holds_alternative<trigger::At>(steps_[anchor].trigger) &&
        (is_last || std::holds_alternative<trigger::At>(steps_[anchor + 1].trigger));
    auto* const after =
        is_last ? nullptr : std::get_if<trigger::After>(&steps_[anchor + 1].trigger);
    // Half of them come at once, while the system is still busy with that step.
    Duration room = after != nullptr       ? after->delay
                    : is_timed && !is_last ? starts[anchor + 1] - starts[anchor]
                                           : 0ns;
    if (anchor + 1 == end && !is_timed) room = 2s;
    const Duration delay = striker.between(
        {0ns, std::clamp<Duration>(room, 0ns, below(2) == 0 ? Duration(100ms) : kNoLimit / 2)});
    fault.trigger = is_timed ? Trigger(trigger::At{MonotonicTime(starts[anchor] + delay)})
                             : trigger::After{delay};
    if (after != nullptr && anchor + 1 != end) after->delay -= delay;
    const Duration length = std::get<action::Inject>(fault.action).lasts.value_or(0ns);
    const auto position = [this](std::size_t n) {
      return steps_.begin() + static_cast<std::ptrdiff_t>(n);
    };
    for (auto each = position(end); each != steps_.end(); ++each) {
      if (auto* const at = std::get_if<trigger::At>(&each->trigger)) at->time += delay + length;
    }
    if (end != steps_.size() && !std::holds_alternative<trigger::At>(steps_[end].trigger))
      steps_.insert(position(end), {fault.label + "-over",
                                    trigger::After{length},
                                    action::Wait{},
                                    {},
                                    Step::Origin::nemesis});
    accept_idle_faults();
    steps_.insert(position(anchor + 1), std::move(fault));
  }

  // Any subset of what a nemesis draws stays within its limits.
  void add_one_drawn(Nemesis nemesis) {
    nemesis.lasting = nemesis.aim = {};
    const std::optional<NemesisDraw> drawn =
        draw_steps(nemesis, in_.vocabulary, schedule_, variation_, nullptr);
    if (!drawn) return;
    std::vector<std::pair<std::string, std::string>> instances;
    for (const TestRequest& request : drawn->requests) {
      for (const std::string& label : request.parts) {
        if (request.kind == RequestKind::fault) instances.emplace_back(request.name, label);
      }
    }
    if (instances.empty()) return;
    auto [fault, label] = instances[below(instances.size())];
    labels_[fault].push_back(label);
    if (label.ends_with("-strike")) label.erase(label.rfind('-'));
    accept_idle_faults();
    for (const Step& step : steps_) in_.labels.push_back(step.label);
    for (const Tree& tree : drawn->steps) {
      const std::string& own = tree.find("label")->text;
      if (own != label && !own.starts_with(label + '-')) continue;
      in_.labels.push_back(own);
      if (auto step = read_step(in_, tree)) steps_.push_back(*std::move(step));
    }
  }

  // The added fault may already have done what a step of the timeline does.
  void accept_idle_faults() {
    std::vector<std::string>& accepted = schedule_.expect.vacuous;
    for (const Step& step : steps_) {
      const Vocabulary::Plugin* const plugin = plugin_of(step);
      if (plugin != nullptr && plugin->ends && algo::count(accepted, plugin->name) == 0)
        accepted.push_back(plugin->name);
    }
    algo::stable_sort(accepted);
  }

  ReadContext& in_;
  Schedule& schedule_;
  std::vector<Step>& steps_;
  const Around& around_;
  const Variation& variation_;
  NemesisDice dice_;
  FaultLabels labels_;
  std::uint64_t draws_ = 0;
};

}  // namespace
}  // namespace near_timeline

void draw_around(ReadContext& in, const Around& around, const Variation& variation) {
  near_timeline::Drawer(in, around, variation).run();
}

}  // namespace rejoin::sim
