#include "sim/servers/host/maelstrom/cluster.hpp"

#include <algorithm>
#include <memory>

#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::real::maelstrom {

namespace {

// The number in `n3` or `c12`, or -1.
std::int64_t number_in_name(std::string_view name, char letter) {
  if (!name.starts_with(letter)) return -1;
  const auto number = parse_number<std::uint32_t>(name.substr(1));
  return number ? std::int64_t{*number} : -1;
}

}  // namespace

Cluster& Cluster::of(Machine& machine) {
  ClusterSlot& slot = dynamic_cast<SimulatedMachine&>(machine).cluster();
  if (!slot.state) slot.state = std::make_unique<Cluster>(*slot.schedule);
  return static_cast<Cluster&>(*slot.state);
}

Cluster::Cluster(const Schedule& schedule)
    : schedule_(schedule),
      first_node_(schedule.cluster.system.params.get<std::int64_t>("first_node")) {
  for (const Step& step : schedule.timeline) {
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    has_model_ = has_model_ || (workload != nullptr && !workload->model.empty());
  }
}

std::string Cluster::name_of(NodeId node) const {
  return 'n' + std::to_string(first_node_ + node.value - 1);
}

NodeId Cluster::node_named(std::string_view name) const {
  const std::int64_t index = number_in_name(name, 'n') - first_node_;
  if (index < 0 || index >= schedule_.cluster.nodes) return {};
  return NodeId(static_cast<std::uint32_t>(index + 1));
}

ClientId Cluster::client_named(std::string_view name) {
  return ClientId(static_cast<std::uint32_t>(std::max<std::int64_t>(number_in_name(name, 'c'), 0)));
}

void Cluster::count_message(std::string_view source, std::string_view destination) {
  if (source.starts_with('c') || destination.starts_with('c')) {
    ++client_messages_;
    server_messages_until_last_client_ = server_messages_;
  } else {
    ++server_messages_;
  }
}

std::string Cluster::description() const {
  std::uint32_t clients = 0;
  Duration lasts{};
  TreeSet<std::string> faults;
  for (const Step& step : schedule_.timeline) {
    if (const auto* const workload = std::get_if<action::Workload>(&step.action)) {
      clients = std::max(clients, workload->clients);
      lasts += workload->lasts.value_or(Duration{});
    } else if (const auto* const inject = std::get_if<action::Inject>(&step.action)) {
      faults.insert(inject->fault);
    }
  }
  const NodeId last(schedule_.cluster.nodes);
  std::string out = "Ran " + name_of(NodeId(1));
  out += last.value == 1 ? " (node-1)" : ".." + name_of(last) + " (node-1.." + to_name(last) + ')';
  if (clients != 0) {
    out += " with " + std::to_string(clients) + (clients == 1 ? " client" : " clients");
  }
  if (lasts != Duration{} && !has_storm) out += " for " + rejoin::to_text(lasts);
  out += ". Latency: " + rejoin::to_text(ParamValue(Delay(schedule_.network.latency)));
  return out + ". Faults: " + (faults.empty() ? "none" : join(faults)) + '.';
}

void Cluster::add_to(RunRecord& record) const {
  record.about = description() + '\n' + record.about;
  const std::int64_t servers = server_messages_until_last_client_;
  const auto operations = static_cast<std::int64_t>(record.history.size());
  const auto per_operation = [operations](std::int64_t messages) {
    return operations == 0 ? std::nullopt : std::optional(messages / operations);
  };
  record.metrics["client_messages"] = client_messages_;
  record.metrics["server_messages"] = servers;
  record.metrics["messages_per_operation"] = per_operation(client_messages_ + servers);
  record.metrics["server_messages_per_operation"] = per_operation(servers);
}

}  // namespace rejoin::sim::real::maelstrom
