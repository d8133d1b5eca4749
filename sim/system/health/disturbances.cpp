#include "sim/system/health/disturbances.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/records/node_list.hpp"
#include "model/roles.hpp"
#include "sim/kernel/network/network.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace {

// Minor faults that follow each other more closely than this add up.
constexpr Duration kAftereffect = 100ms;

bool is_pause(const FaultTraits& traits) {
  return traits.is_outage && !traits.ended_by_heal;
}

// The order of an operator concerns the whole cluster, whichever node it names.
bool is_order(const FaultSpec& spec, const FaultTraits& traits) {
  return spec.kind == FaultClass::member || spec.kind == FaultClass::operation ||
         traits.rolls_back || traits.changes_address;
}

}  // namespace

bool names_clients(const Step& step) {
  const auto is_of_clients = [](const Selector& each) {
    return each.kind == Selector::Kind::client || each.kind == Selector::Kind::clients;
  };
  return algo::any_of(std::get<action::Inject>(step.action).params.all(), [&](const auto& param) {
    const auto* const hosts = std::get_if<Selectors>(&param.second);
    return hosts != nullptr && algo::any_of(*hosts, is_of_clients);
  });
}

bool is_majority(const RunView& run, const std::vector<NodeId>& nodes) {
  if (run.world.system().reports_members)
    return run.world.voters().has_majority([&nodes](NodeId node) { return contains(nodes, node); });
  std::vector<std::uint32_t> sizes;
  for (const Role& role : run.schedule.cluster.roles) sizes.push_back(role.nodes);
  if (sizes.empty()) sizes.push_back(run.schedule.cluster.nodes);
  NodeId node;
  return algo::all_of(sizes, [&](std::uint32_t size) {
    int lead = 0;
    for (std::uint32_t i = 0; i < size; ++i) {
      node = node.next();
      if (!run.kernel.is_spare(run.kernel.address_of(node))) lead += contains(nodes, node) ? 1 : -1;
    }
    return lead > 0 || system_on(run.schedule.cluster, node).deployment.is_one_shot;
  });
}

Disturbances::Disturbances(const RunView& run, Kernel& kernel)
    : run_(run), kernel_(kernel), tolerance_(run.schedule, run.system->timeouts()) {}

// ---- Events ------------------------------------------------------------------------------------

void Disturbances::before_injection(const fact::FaultInjected& fault) {
  announced_ = fault;
  present_before_ = present_nodes();
}

void Disturbances::on_injected(const Step& step, const Injection& injection, bool lasts) {
  const MonotonicTime now = kernel_.now();
  last_event_ = std::max(last_event_, now);
  const FaultSpec& spec = *Faults::find(announced_.fault);
  const FaultTraits& traits = announced_.traits;
  // Each cut that it heals has an end of its own.
  if (traits.heals) return;
  if (traits.is_harmless) {
    // Maintenance competes with a recovery, which a stated bound makes no allowance for.
    if (spec.kind == FaultClass::member) restart(/*also_stated_bounds=*/false);
    return;
  }
  if (traits.changes_address) {
    for (Fault& each : in_force_) each.has_reach = false;
  }
  Fault fault{.fact = announced_,
              .injection = injection,
              .began = now,
              .has_reach = injection.affects_link || !injection.hosts.empty(),
              .names_clients = names_clients(step)};
  if (!fault.has_reach && spec.of_nodes && spec.kind != FaultClass::network) {
    fault.has_reach = true;
    for (const NodeId node : announced_.nodes)
      fault.injection.hosts.push_back(kernel_.address_of(node));
  }
  fault.has_reach &= !is_order(spec, traits);
  algo::erase_if(recent_, [now](const Fault& each) { return now - *each.ended > kAftereffect; });
  fault.state = state_of(fault);
  if (fault.state == State::counts) restart_for(fault, present_before_);
  if (!lasts) fault.ended = now;
  if (lasts || fault.state == State::minor)
    (lasts ? in_force_ : recent_).push_back(std::move(fault));
  added_round_trip_ = std::max(added_round_trip_, tolerance_.added_round_trip(minor_sum()));
}

void Disturbances::on_ended(const std::string& label) {
  (void)review();
  const MonotonicTime now = kernel_.now();
  const auto found =
      algo::find_if(in_force_, [&](const Fault& each) { return each.fact.label == label; });
  if (found == in_force_.end()) {
    last_event_ = std::max(last_event_, now);
    return;
  }
  Fault fault = std::move(*found);
  in_force_.erase(found);
  // A host with a service time first works off what arrived while it was held up. Unless it is
  // overloaded, that takes no longer than the wait.
  const bool has_backlog =
      is_pause(fault.fact.traits) && run_.schedule.host.service != Duration::zero();
  const auto worked_off = [&](MonotonicTime held) {
    return has_backlog ? now + (now - held) : now;
  };
  last_event_ = std::max(last_event_, worked_off(last_event_));
  if (fault.state == State::counts) {
    const MonotonicTime before = since_;
    restart_for(fault, present_nodes());
    if (since_ != before) since_ = std::max(since_, worked_off(before));
  } else if (fault.state == State::minor) {
    fault.ended = now;
    recent_.push_back(std::move(fault));
  }
}

void Disturbances::on_process(NodeId node, bool has_started) {
  (void)review();
  last_event_ = std::max(last_event_, kernel_.now());
  if (node.is_none()) return restart(/*also_stated_bounds=*/true);
  const auto holds_it = [node](const Fault& each) {
    return each.state == State::counts && is_pause(each.fact.traits) &&
           contains(each.fact.nodes, node);
  };
  if (!has_started && algo::any_of(in_force_, holds_it)) return;
  // Without a fault, every node is present, which saves a list for each start in a large cluster.
  if (!has_had_fault_ && has_started) return restart(/*also_stated_bounds=*/true);
  const std::vector<NodeId> present = present_nodes(node);
  if (!contains(present, node)) return;
  // A node in a crash loop stays outside the majority, so its restarts buy the others no time.
  const auto impairs_it = [&](const Fault& each) {
    return each.state == State::counts && contains(gray_nodes(each), node);
  };
  restart(algo::none_of(in_force_, impairs_it) &&
          contains(without_bystanders(present, {node}), node));
}

bool Disturbances::on_client_active(ClientId client) {
  if (active_clients_.contains(client)) return false;
  const std::vector<NodeId> present = in_force_.empty() ? std::vector<NodeId>() : present_nodes();
  std::vector<const Fault*> spared;
  for (const Fault& each : in_force_) {
    if (each.state == State::counts && !affects(each, present)) spared.push_back(&each);
  }
  active_clients_.insert(client);
  for (const Fault* const each : spared) restart_for(*each, present);
  return !in_force_.empty();
}

bool Disturbances::review() {
  bool has_changed = false;
  for (Fault& each : in_force_) {
    const bool has_grown = each.state == State::minor && each.injection.magnitude->drift_ppm != 0 &&
                           !tolerance_.bears(minor_sum());
    const bool has_acted = each.state == State::dormant && done_by(each.injection, kernel_) != 0;
    if (!has_grown && !has_acted) continue;
    each.state = State::counts;
    has_changed = true;
    const std::vector<NodeId> present = present_nodes();
    if (affects(each, present)) noticed_ = kernel_.now();
    restart_for(each, present);
  }
  return has_changed;
}

void Disturbances::restart_for(const Fault& fault, const std::vector<NodeId>& present) {
  if (!affects(fault, present)) return;
  has_had_fault_ = true;
  restart(affects(fault, without_bystanders(present, fault.fact.singled_out)));
}

void Disturbances::restart(bool also_stated_bounds) {
  since_ = std::max(since_, kernel_.now());
  if (also_stated_bounds) healthy_since_ = kernel_.now();
  added_round_trip_ = tolerance_.added_round_trip(minor_sum());
}

// ---- Magnitude ---------------------------------------------------------------------------------

Disturbances::State Disturbances::state_of(const Fault& fault) const {
  if (fault.injection.magnitude) {
    Magnitude sum = minor_sum();
    add_magnitude(sum, *fault.injection.magnitude, {});
    if (tolerance_.bears(sum)) return State::minor;
  }
  // Outages and cuts change who reaches whom, and a wrong clock moves timers without being read.
  const FaultTraits& traits = fault.fact.traits;
  const bool acts_on_single_events = !fault.injection.effects.empty() && !fault.injection.did &&
                                     !traits.is_outage && !traits.ended_by_heal &&
                                     Faults::find(fault.fact.fault)->kind != FaultClass::clock;
  return acts_on_single_events && fault.has_reach ? State::dormant : State::counts;
}

Magnitude Disturbances::minor_sum() const {
  const MonotonicTime now = kernel_.now();
  Magnitude sum;
  for (const auto* const faults : {&in_force_, &recent_}) {
    for (const Fault& each : *faults) {
      const MonotonicTime until = each.ended.value_or(now);
      if (each.state == State::minor && now - until <= kAftereffect)
        add_magnitude(sum, *each.injection.magnitude, until - each.began);
    }
  }
  return sum;
}

// ---- Reach -------------------------------------------------------------------------------------

// Returns the nodes to which a gray fault is confined. It is empty if the fault concerns clients or
// only some of a node's links, or is a plain outage.
std::vector<NodeId> Disturbances::gray_nodes(const Fault& fault) const {
  const fact::FaultInjected& fact = fault.fact;
  const std::uint32_t all = run_.schedule.cluster.nodes;
  if (fact.traits.is_outage || fault.names_clients) return {};
  if (!fact.peers || fact.peers->size() == all) return fact.nodes;
  return fact.nodes.size() == all ? *fact.peers : std::vector<NodeId>{};
}

bool Disturbances::has_cuts() const {
  return algo::any_of(in_force_, [](const Fault& each) { return each.fact.traits.ended_by_heal; });
}

std::vector<NodeId> Disturbances::present_nodes(NodeId also) const {
  std::vector<NodeId> running;
  for (const auto& [id, node] : run_.world.nodes()) {
    if (node.up || id == also) running.push_back(id);
  }
  bool are_cuts_steady = has_cuts();
  for (const Fault& each : in_force_) {
    const FaultTraits& traits = each.fact.traits;
    const bool is_outage = traits.is_outage && each.state == State::counts;
    if (traits.ended_by_heal) are_cuts_steady &= is_outage;
    if (!is_outage || !is_pause(traits)) continue;
    algo::erase_if(running, [&](NodeId id) { return id != also && contains(each.fact.nodes, id); });
  }
  return are_cuts_steady ? majority_side(std::move(running)) : running;
}

// Returns all of `running` if no side has a majority.
std::vector<NodeId> Disturbances::majority_side(std::vector<NodeId> running) const {
  const auto are_linked = [this](NodeId one, NodeId other) {
    const Address a = kernel_.address_of(one);
    const Address b = kernel_.address_of(other);
    return !kernel_.network().is_cut(a, b) || !kernel_.network().is_cut(b, a);
  };
  for (std::vector<NodeId> left = running; !left.empty();) {
    std::vector<NodeId> side{left.back()};
    left.pop_back();
    for (std::size_t next = 0; next < side.size(); ++next) {
      std::vector<NodeId> apart;
      for (const NodeId node : left) (are_linked(side[next], node) ? side : apart).push_back(node);
      left = std::move(apart);
    }
    if (is_majority(run_, side)) return side;
  }
  return running;
}

bool Disturbances::affects(const Fault& fault, const std::vector<NodeId>& nodes) const {
  if (!fault.has_reach) return true;
  std::vector<Address> hosts;
  for (const NodeId node : nodes) hosts.push_back(kernel_.address_of(node));
  for (const ClientId client : active_clients_) hosts.push_back(kernel_.address_of(client));
  const Injection& injection = fault.injection;
  if (!injection.affects_link)
    return std::ranges::find_first_of(hosts, injection.hosts) != hosts.end();
  // Clients do not talk to each other.
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    for (std::size_t other = node + 1; other < hosts.size(); ++other) {
      if (injection.affects_link(hosts[node], hosts[other])) return true;
    }
  }
  return false;
}

std::vector<NodeId> Disturbances::without_bystanders(std::vector<NodeId> present,
                                                     const std::vector<NodeId>& suspects) const {
  const World& world = run_.world;
  const NodeOptions& options = run_.schedule.node;
  // Any node can stand in for an owner, depose the leader when it returns, or be a former owner
  // that a repair copies from.
  const auto repairs = [&world](NodeId node) { return !world.node(node).repairing.empty(); };
  if (suspects.empty() || !world.system().has_node_options || options.coordinator.sloppy ||
      !options.raft.pre_vote || algo::any_of(present, repairs))
    return present;
  std::vector<NodeId> needed = present;
  algo::erase_if(needed, [&](NodeId node) {
    return contains(suspects, node) && node != world.leader() && !world.map().names(node) &&
           algo::count(world.map().moves, node, &Move::to) == 0;
  });
  std::vector<NodeId> steady = needed;
  for (const Fault& each : in_force_) {
    if (each.state != State::counts || !affects(each, needed)) continue;
    const std::vector<NodeId> gray = gray_nodes(each);
    const std::vector<NodeId>& impaired = gray.empty() ? each.fact.nodes : gray;
    algo::erase_if(steady, [&](NodeId node) { return contains(impaired, node); });
  }
  return contains(steady, world.leader()) && is_majority(run_, steady) ? needed : present;
}

std::vector<Disturbances::Obstacle> Disturbances::obstacles() const {
  std::vector<Obstacle> out;
  if (in_force_.empty()) return out;
  const std::vector<NodeId> present = present_nodes();
  for (const Fault& each : in_force_) {
    const FaultTraits& traits = each.fact.traits;
    const bool is_minor = each.state == State::minor;
    if (each.state == State::dormant ||
        (is_minor && !Tolerance::loses_tries(*each.injection.magnitude)))
      continue;
    if (is_minor || !traits.is_outage) {
      // A node in a crash loop is not absent between two starts.
      const auto comes_back = [this](NodeId node) { return contains(present_nodes(node), node); };
      const auto& claims = Faults::find(each.fact.fault)->claims;
      const bool cycles = algo::count(claims, Hold::cycles, &Claim::hold) != 0;
      const bool is_light_loss = is_minor && each.injection.magnitude->cut == Duration::zero();
      if (affects(each, present) || (cycles && algo::any_of(each.fact.nodes, comes_back)))
        out.push_back(
            {is_light_loss ? Obstacle::Kind::light_loss : Obstacle::Kind::gray, gray_nodes(each)});
    } else if (is_pause(traits) && (!each.fact.nodes.empty() || affects(each, present))) {
      out.push_back({Obstacle::Kind::pause, each.fact.nodes});
    }
  }
  return out;
}

}  // namespace rejoin::sim
