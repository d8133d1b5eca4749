// `rejoin serve`: runs a scenario's built-in cluster as real processes.
#include <fmt/format.h>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/text/strings.hpp"
#include "protocols/versions/conflict.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/outputs/results_folder.hpp"
#include "sim/builtin/layout.hpp"
#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/read/read.hpp"
#include "sim/serve/server.hpp"
#include "sim/system/cluster.hpp"

namespace rejoin::app::serve_command {
namespace {

constexpr std::uint32_t kNodesMax = 64;
constexpr std::uint32_t kPortMax = 65535;

struct ServeCommand {
  Selection selection;
  std::string node;  // empty: all
  std::string data;
  std::uint32_t port = 0;
  Words addresses;  // empty: loopback
  bool syncs = true;
};

// Text for standard error, or empty.
std::string scenario_problem(const Schedule& schedule) {
  if (!capabilities_of(schedule).has_node_options)
    return error_text(
        "`rejoin serve` runs only the built-in node, but the scenario has a `cluster.system`");
  if (schedule.cluster.nodes > kNodesMax)
    return error_text(fmt::format("`rejoin serve` runs at most {} nodes", kNodesMax),
                      "--set cluster.nodes=3");
  const ConflictSpec* const conflict = Conflicts::find(schedule.node.store.conflict);
  if (conflict == nullptr || conflict->change == nullptr) return {};
  return error_text("`rejoin serve` has no commands for conflict: " + schedule.node.store.conflict,
                    "--set conflict=natural");
}

tl::expected<std::vector<serve::Endpoint>, std::string> endpoints_of(const ServeCommand& command,
                                                                     std::uint32_t nodes) {
  if (!command.addresses.empty() && command.addresses.size() != nodes) {
    return tl::unexpected(
        fmt::format("--insecure-addresses needs one address for each of the {} nodes", nodes));
  }
  std::vector<serve::Endpoint> out;
  for (std::uint32_t i = 0; i < nodes; ++i) {
    const std::string text =
        command.addresses.empty() ? serve::Endpoint().ip : command.addresses[i];
    const std::size_t colon = text.find(':');
    const std::int64_t port = colon == std::string::npos
                                  ? command.port + i
                                  : parse_integer(text.substr(colon + 1)).value_or(0);
    if (port < 1 || port > kPortMax)
      return tl::unexpected(
          fmt::format("the port of node-{} must be from 1 to {}", i + 1, kPortMax));
    const serve::Endpoint endpoint{text.substr(0, colon), static_cast<std::uint16_t>(port)};
    if (!serve::is_ipv4_address(endpoint.ip))
      return tl::unexpected("--insecure-addresses: `" + text +
                            "` is not an address such as 10.0.0.1 or 10.0.0.1:7379");
    if (algo::count(out, endpoint) != 0)
      return tl::unexpected("--insecure-addresses has " + endpoint.text() + " twice");
    out.push_back(endpoint);
  }
  return out;
}

Words unused_parts(const sim::Tree& file) {
  Words out;
  for (const std::string path : {"timeline",   "nemesis",         "preload",
                                 "network",    "topology.links",  "host",
                                 "disk",       "cluster.clients", "cluster.initial-logs",
                                 "check",      "expect",          "limits",
                                 "measure",    "trials",          "thresholds",
                                 "candidates", "conditions",      "goal",
                                 "fifo",       "published",       "incidents"}) {
    const sim::Tree* part = &file;
    for (const std::string& key : split_at(path, "."))
      part = part == nullptr ? nullptr : part->find(key);
    if (part != nullptr && (path != "timeline" || !part->items.empty())) out.push_back(path);
  }
  return out;
}

serve::Plan plan_of(const ServeCommand& command, const Schedule& schedule) {
  serve::Plan plan;
  plan.founders = sim::founder_count(schedule);
  plan.options = schedule.node;
  if (schedule.client.timestamps == Timestamps::first_try)
    plan.options.coordinator.client_try = schedule.client.try_timeout;
  plan.client = sim::system_of(schedule)->client_options();
  plan.layout = sim::layout_of(schedule);
  const NodeOptions& node = schedule.node;
  plan.cluster = fmt::format(
      "a cluster with {} nodes ({} initial, at most {} voters), {} partitions, {} copies, "
      "placement {}, replicate {}, versions {}",
      schedule.cluster.nodes, plan.founders, node.raft.voters_max, node.partitioning.partitions,
      node.partitioning.replication, node.partitioning.placement, node.replication.name,
      to_name(node.store.versions));
  plan.data = command.data.empty() ? claim_serve_folder(schedule.name) : command.data;
  plan.syncs = command.syncs;
  return plan;
}

ExitStatus serve_file(const ServeCommand& command) {
  auto jobs = load_one(command.selection);
  if (!jobs && jobs.error().find(sim::kNoTimeline) != std::string::npos) {
    Selection completed = command.selection;
    completed.overrides.push_back({.path = "timeline", .value = "[]"});
    jobs = load_one(completed);
  }
  if (!jobs) return fail_with(jobs.error());
  const Job& job = jobs->front();
  const Schedule schedule = job.schedule(job.first_seed);
  if (const std::string wrong = scenario_problem(schedule); !wrong.empty()) return fail_with(wrong);
  const auto endpoints = endpoints_of(command, schedule.cluster.nodes);
  if (!endpoints) return fail_with(error_text(endpoints.error()));
  NodeId chosen;
  for (std::uint32_t n = 1; n <= schedule.cluster.nodes; ++n) {
    if (same_name(command.node, to_name(NodeId(n)))) chosen = NodeId(n);
  }
  if (!command.node.empty() && chosen.is_none()) {
    return fail_with(
        error_text("--node: there is no node `" + command.node + "`",
                   fmt::format("the scenario has node-1 to node-{}", schedule.cluster.nodes)));
  }
  serve::Plan plan = plan_of(command, schedule);
  plan.nodes = *endpoints;
  print_error(
      "note: this is for validation and demonstration; it has no authentication or encryption\n");
  if (const Words unused = unused_parts(job.scenario.tree()); !unused.empty())
    print_error("note: these parts of the scenario are not used: " + join(unused) + "\n");
  return static_cast<ExitStatus>(chosen.is_none() ? serve::serve_cluster(plan)
                                                  : serve::serve_node(plan, chosen));
}

Flags declare_flags() {
  return Flags{file_argument()} + change_flags() +
         Flags{
             Flag{"--node", "NAME", "Run only this node, in this process"},
             Flag{"--data", "DIR",
                  "Keep each node's files in DIR/node-K (default: results/serve/NAME)"}
                 .completed_by(complete_directories),
             Flag{"--port", "N", "Let node-K listen on port N + K - 1", "7379"},
             Flag{"--insecure-addresses", "IP[:PORT],...",
                  "Give each node this address instead of 127.0.0.1; anyone who reaches it can "
                  "change the data"},
             Flag{"--unsafe-no-fsync", "",
                  "Never sync the nodes' writes, so that a power loss can take acknowledged ones"}};
}

Action read_flags(Args& args) {
  args.forbid_empty({"--node", "--data", "--insecure-addresses"});
  const ServeCommand command{.selection = read_changes(args, args.all("FILE")),
                             .node = args.text("--node"),
                             .data = args.text("--data"),
                             .port = args.number<std::uint32_t>("--port", 1, kPortMax),
                             .addresses = args.list("--insecure-addresses"),
                             .syncs = !args.has("--unsafe-no-fsync")};
  check_file_count(args, command.selection.files);
  const auto has_port = [](const std::string& each) { return each.find(':') != std::string::npos; };
  if (!command.addresses.empty() && algo::all_of(command.addresses, has_port))
    args.forbid({"--port"}, "has no effect, because every address has a port");
  return std::bind_front(serve_file, command);
}

const bool kRegistered = Commands::add(
    {.name = "serve",
     .order = 125,
     .usage = "FILE",
     .summary = "Run the built-in cluster as real processes, for redis-cli",
     .details = "The nodes run the same protocol code as in a simulation, on TCP and real files. "
                "They answer GET, SET, DEL, PING and INFO, and LOCALGET reads one node's own copy. "
                "This validates and demonstrates the protocols: there is no authentication. Ctrl-C "
                "stops the nodes.",
     .guide = "guides/serve",
     .examples = {{"serve t0-t5", "Start three nodes on the ports 7379 to 7381."},
                  {"serve t0-t5 --node node-3", "Restart a node that you have killed."}},
     .exits = {{ExitStatus::as_expected, "It was stopped by SIGINT or SIGTERM."},
               {ExitStatus::not_as_expected, "All of its nodes have halted or were killed."},
               {ExitStatus::bad_input,
                "The input is invalid, or a port or data directory cannot be used."}},
     .flags = declare_flags,
     .read = read_flags});

}  // namespace
}  // namespace rejoin::app::serve_command
