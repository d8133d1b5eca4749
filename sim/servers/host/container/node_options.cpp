#include "sim/servers/host/container/node_options.hpp"

#include <filesystem>
#include <utility>

#include "model/algo.hpp"
#include "model/command_words.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/text/strings.hpp"
#include "sim/servers/host/machine_settings.hpp"
#include "sim/servers/linux/network/lan.hpp"

namespace rejoin::sim::real {

namespace node_options {
namespace {

using Change = std::function<void(std::string&)>;
using Options = tl::expected<SystemOptions, std::string>;

std::string joined(const std::string& first, const std::string& second) {
  return first.empty() || second.empty() ? first + second : first + ' ' + second;
}

void set_text(SystemOptions& options, std::string_view param, const std::string& text) {
  options.params.set(param, text.empty() ? std::string("none") : text);
}

// Calls `change` with the port of each request: `800{number}` in `GET :800{number}/kv`.
void change_ports(SystemOptions& options, const Change& change) {
  for (RequestSpec* const spec : requests_of(options)) {
    std::string& text = spec->request;
    const std::size_t colon =
        text.starts_with(':') ? 0 : text.find_first_not_of(' ', text.find(' '));
    if (colon == std::string::npos || text[colon] != ':') continue;
    std::string port = text.substr(colon + 1, text.find_first_of("/ \n", colon) - colon - 1);
    const std::size_t size = port.size();
    change(port);
    text.replace(colon + 1, size, port);
  }
}

Options with_own_ports(SystemOptions options, NodeId node) {
  const std::vector<NodeId> nodes = {node};
  std::string problem;
  change_ports(options, [&](std::string& port) {
    const auto filled = fill_in(port, {node, nodes, options, /*is_strict=*/true});
    if (!filled) problem = "in the port of a request, " + filled.error();
    port = filled.value_or(port);
    if (const auto number = parse_number<std::uint16_t>(port))
      port = std::to_string(options.deployment.port_on(node, *number));
  });
  return problem.empty() ? Options(std::move(options)) : tl::unexpected(problem);
}

// As Docker combines an image with --entrypoint and a command.
std::string apply_image(SystemOptions& options, std::string& command) {
  Container& container = options.deployment.container;
  if (!text_param(options, "root").empty()) return "`image` and `root` exclude each other";
  const auto image = os::open_image(container.image, text_param(options, "folder"));
  if (!image) return image.error();
  options.params.set("root", image->root);
  if (command.empty() && (options.deployment.processes.empty() || !container.arguments.empty())) {
    command = command_text(image->entrypoint);
    if (container.arguments.empty()) container.arguments = command_text(image->arguments);
  }
  if (container.workdir.empty()) container.workdir = image->workdir.empty() ? "/" : image->workdir;
  std::vector<std::string> volumes = image->volumes;
  if (std::error_code error;
      is_directory(std::filesystem::symlink_status(image->root + "/data", error)))
    volumes.emplace_back(kDataFolder);
  for (std::string& path : volumes) {
    while (path.ends_with('/')) path.pop_back();
    if (path.starts_with('/') && !container.mounts.contains(path))
      container.volumes.emplace(path, kImageVolume);
  }
  return {};
}

bool have_own_ports(const SystemOptions* role) {
  if (role->name != kProgramSystem) return false;
  bool out = algo::any_of(role->deployment.per_node,
                          [](const auto& each) { return !each.second.ports.empty(); });
  SystemOptions copy = *role;
  change_ports(copy, [&out](std::string& port) { out = out || port.find('{') != port.npos; });
  return out;
}

}  // namespace
}  // namespace node_options

tl::expected<SystemOptions, std::string> options_on(const SystemOptions& role, NodeId node) {
  using node_options::joined;
  SystemOptions out = role;
  Deployment& deployment = out.deployment;
  const NodeVariant& variant = role.deployment.variant_of(node);
  deployment.container = role.deployment.container_of(node);
  std::string command = variant.command.empty() ? text_param(role, "command") : variant.command;
  if (!deployment.container.image.empty()) {
    if (std::string wrong = node_options::apply_image(out, command); !wrong.empty())
      return tl::unexpected(std::move(wrong));
  } else if (command.empty() && !deployment.container.arguments.empty()) {
    return tl::unexpected(std::string("`arguments` needs a `program` or an `image`"));
  }
  node_options::set_text(out, "command",
                         joined(command, std::exchange(deployment.container.arguments, {})));
  node_options::set_text(out, "environment",
                         joined(text_param(role, "environment"), variant.environment));
  if (deployment.is_one_shot) out.requests.ready = {.request = ":0", .before = {}};
  return node_options::with_own_ports(std::move(out), node);
}

tl::expected<SystemOptions, std::string> typical_requests(const SystemOptions& role) {
  return node_options::with_own_ports(role, distinct_nodes(role).front());
}

std::vector<NodeId> distinct_nodes(const SystemOptions& role) {
  std::vector<NodeId> out;
  for (const auto& [node, variant] : role.deployment.per_node) out.push_back(node);
  if (out.empty()) out.push_back(role.role.empty() ? NodeId(1) : role.roles.at(role.role).front());
  return out;
}

SystemOptions options_of_driver(SystemOptions options) {
  Container& container = options.deployment.container;
  container = {
      .env_files = container.env_files, .files = container.files, .mounts = container.mounts};
  options.params.set("root", std::string("none"));
  options.params.set("stall", Duration{});
  return options;
}

os::Image image_of(const SystemOptions& options) {
  const std::string& name = options.deployment.container.image;
  if (name.empty()) return {};
  return os::open_image(name, text_param(options, "folder")).value_or(os::Image{});
}

std::shared_ptr<Lan> make_lan(const Schedule& schedule) {
  const ClusterOptions& cluster = schedule.cluster;
  const bool ports_differ = algo::any_of(systems_in(cluster), node_options::have_own_ports);
  const auto shares_localhost = [ports_differ](const SystemOptions& system) {
    if (!system.params.has("localhost")) return false;
    const auto& choice = system.params.get<std::string>("localhost");
    return choice == "auto" ? ports_differ : choice == "shared";
  };
  std::vector<NodeId> nodes;
  for (NodeId node(1); node.value <= cluster.nodes; node = node.next()) nodes.push_back(node);
  std::vector<Lan::Host> hosts;
  for (const NodeId node : nodes) {
    const SystemOptions& system = system_on(cluster, node);
    Container container = system.deployment.container_of(node);
    Lan::Host& host = hosts.emplace_back(
        Lan::Host{.node = node,
                  .address = parse_ip_address(system.deployment.variant_of(node).address),
                  .shares_localhost = shares_localhost(system)});
    if (!container.hostname.empty())
      container.aliases.insert(container.aliases.begin(), container.hostname);
    for (const std::string& name : container.aliases)
      host.names.push_back(fill_in(name, {node, nodes, system}, true).value_or(name));
  }
  for (ClientId client(1); client.value <= client_machines_in(schedule); client = client.next()) {
    hosts.push_back(
        {.node = client_machine(client), .shares_localhost = shares_localhost(cluster.system)});
  }
  return std::make_shared<Lan>(std::move(hosts));
}

std::string host_name_of(const Lan& lan, const SystemOptions& options, NodeId node) {
  return options.deployment.container.hostname.empty() ? to_name(node)
                                                       : lan.host(node).names.front();
}

}  // namespace rejoin::sim::real
