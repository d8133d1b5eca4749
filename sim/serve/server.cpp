#include "sim/serve/server.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstring>

#include "model/printable.hpp"
#include "model/tree_map.hpp"
#include "sim/os/file.hpp"
#include "sim/os/subprocess.hpp"
#include "sim/serve/data_directory.hpp"
#include "sim/serve/gateway.hpp"
#include "sim/serve/real_env.hpp"
#include "sim/serve/status.hpp"

namespace rejoin::serve {

namespace {

Ending refuse(NodeId node, const std::string& why, std::string_view hint) {
  fmt::print(stderr, "error: {}: {}\n  hint: {}\n", to_name(node), escape_line(why), hint);
  return os::names_full_disk(why) ? Ending::disk_full : Ending::cannot_start;
}

NodeConfig config_of(const Plan& plan, NodeId node) {
  NodeConfig config{.node = node,
                    .seeds = {},
                    .options = plan.options,
                    .layout = plan.layout,
                    .is_first_seed = node == NodeId(1)};
  if (plan.options.membership.found_after != kNoLimit) config.first_cluster = plan.cluster_id();
  const std::uint32_t seeds = plan.options.membership.join_through_founder ? 1 : plan.founders;
  for (std::uint32_t n = 1; n <= seeds; ++n) {
    if (n != node.value) config.seeds.emplace_back(n);
  }
  return config;
}

sigset_t awaited_signals() {
  sigset_t signals;
  ::sigemptyset(&signals);
  for (const int each : {SIGINT, SIGTERM, SIGCHLD}) ::sigaddset(&signals, each);
  return signals;
}

}  // namespace

Ending serve_node(const Plan& plan, NodeId node) {
  std::signal(SIGPIPE, SIG_IGN);
  Loop loop;
  loop.stop_on_signals();
  const sigset_t signals = awaited_signals();
  ::pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);

  Peers peers(loop, node, plan.cluster_id(), plan.nodes);
  std::unique_ptr<Gateway> gateway;
  const Endpoint& endpoint = plan.nodes[node.value - 1];
  // Peers and clients share the port, and differ in their first byte.
  const auto port = loop.listen(endpoint, [&](const ConnectionPtr& connection) {
    connection->read([&, connection](bool has_more) {
      if (!has_more) return;
      connection->input().starts_with(kPeerMark) ? peers.adopt(connection)
                                                 : gateway->adopt(connection);
    });
  });
  if (!port) return refuse(node, port.error(), "choose other ports with --port");
  const auto directory = open_data_directory(plan, node);
  if (!directory) return refuse(node, directory.error(), "choose another directory with --data");

  Status status(node, peers);
  gateway = std::make_unique<Gateway>(loop, peers, plan, node, directory->generation,
                                      [&status] { return status.info(); });
  RealEnv env(loop, peers, Address(node.value));
  env.mount(directory->path, plan.syncs);
  NodeConfig config = config_of(plan, node);
  config.components.push_back(status.component());
  Node process(env, status, config);
  status.log(fmt::format("listens on {}, process {}, data in {}", endpoint.text(), ::getpid(),
                         directory->path));
  Ending ending = Ending::stopped;
  env.run(process, [&](std::string_view reason) {
    std::string why(reason);
    if (env.disk_error() != 0) why += fmt::format(" ({})", std::strerror(env.disk_error()));
    status.log("halts: " + why);
    ending = os::names_full_disk(why) ? Ending::disk_full : Ending::halted;
    loop.stop();
  });
  if (ending == Ending::stopped) loop.run();
  return ending;
}

Ending serve_cluster(const Plan& plan) {
  const sigset_t signals = awaited_signals();
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::fflush(nullptr);
  TreeMap<NodeId, os::Subprocess> children;
  for (std::uint32_t n = 1; n <= plan.nodes.size(); ++n) {
    children.try_emplace(NodeId(n),
                         os::ProcessOptions{.own_group = true, .parent_death_signal = SIGTERM},
                         [&] { ::_exit(static_cast<int>(serve_node(plan, NodeId(n)))); });
  }
  Ending ending = Ending::stopped;
  Ending without_nodes = Ending::halted;
  for (int signal = SIGCHLD; signal == SIGCHLD; ::sigwait(&signals, &signal)) {
    for (auto at = children.begin(); at != children.end();) {
      const std::optional<os::WaitStatus> status = at->second.wait_for(0ms);
      if (status && status->code == static_cast<int>(Ending::cannot_start)) {
        ending = Ending::cannot_start;
      } else if (status) {
        if (status->code == static_cast<int>(Ending::disk_full)) without_nodes = Ending::disk_full;
        fmt::print(stderr, "{0}: ended with {1}; the same command with --node {0} restarts it\n",
                   to_name(at->first), status->text());
      }
      at = status ? children.erase(at) : std::next(at);
    }
    if (children.empty() && ending == Ending::stopped) ending = without_nodes;
    if (ending != Ending::stopped) break;
  }
  for (const auto& [node, child] : children) {
    child.signal(SIGTERM);
    child.signal(SIGCONT);
  }
  // The destructor kills one that takes longer.
  for (auto& [node, child] : children) (void)child.wait_for(30s);
  return ending;
}

}  // namespace rejoin::serve
