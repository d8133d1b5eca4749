#include "sim/init/cluster_start.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/init/certificate_date.hpp"
#include "sim/init/requests/request_text.hpp"
#include "sim/servers/images/image.hpp"

namespace rejoin::app {

namespace cluster_start {
namespace {

namespace fs = std::filesystem;
using Ports = std::vector<std::uint16_t>;
using Port = sim::ProgramLife::Port;

const Port* find_port(const NodeStart& node, std::uint16_t number) {
  const auto found = algo::find(node.life.ports, number, &Port::number);
  return found == node.life.ports.end() ? nullptr : &*found;
}

// ---- Settings ------------------------------------------------------------------------------

// NOLINTNEXTLINE(misc-no-recursion): the YAML reader limits the depth.
void add_host_paths(const sim::Tree& tree, std::vector<fs::path>& out) {
  for (const std::string& word : split_at(tree.text, " ='\",")) {
    std::error_code error;
    if (word.starts_with("..") || (word.starts_with('/') && fs::is_regular_file(word, error)))
      out.emplace_back(word);
  }
  for (const sim::Entry& each : tree.entries) {
    if (each.key.starts_with('/') && each.value.text.starts_with('/'))
      out.emplace_back(each.value.text);
    add_host_paths(each.value, out);
  }
}

void choose_date(TrialRuns& trials, ClusterStart& out) {
  if (!trials.given("date").empty()) return;
  std::vector<fs::path> places = {"."};
  add_host_paths(*trials.file().find("cluster"), places);
  const auto found = date_for_certificates(places);
  if (!found) return;
  trials.set_shared("date", found->date);
  out.notes.push_back("The clocks start at " + found->date + " (`date`), because " + found->why +
                      '.');
}

// A local port beside those of the clients, as of a sidecar, is no reason.
bool needs_shared_localhost(const TrialRuns& trials, const ClusterStart& start,
                            const TreeSet<std::uint16_t>& asked) {
  const auto is_open = [](const Port& port) { return !port.is_local && !port.is_datagram; };
  for (const auto& [id, node] : start.nodes) {
    const auto is_asked = [&](const Port& port) {
      return port.is_local && asked.contains(port.number);
    };
    if (id.value <= trials.cluster().nodes &&
        (algo::none_of(node.life.ports, is_open) || algo::any_of(node.life.ports, is_asked)))
      return true;
    for (const auto& each : node.life.destinations) {
      const auto listens = [&each](const auto& other) {
        return find_port(other.second, each.port);
      };
      if (each.is_loopback && !find_port(node, each.port) && algo::any_of(start.nodes, listens))
        return true;
    }
  }
  return false;
}

// Ports that differ between nodes usually keep their order, as in 2379, 2380 and 22379, 22380.
// Returns whether any differ.
bool match_ports(TrialRuns& trials, const ClusterStart& start) {
  const auto only_in = [&start](NodeId one, NodeId other) {
    Ports out;
    std::ranges::set_difference(start.client_ports(one), start.client_ports(other),
                                std::back_inserter(out));
    return out;
  };
  bool differ = false;
  for (NodeId node(2); node.value <= trials.cluster().nodes; node = node.next()) {
    const Ports first = only_in(NodeId(1), node);
    const Ports own = only_in(node, NodeId(1));
    for (std::size_t n = 0; n < first.size() && !own.empty(); ++n) {
      const auto distance = [&](std::uint16_t port) { return std::abs(port - first[n]); };
      trials.set_port(node, first[n],
                      own.size() == first.size() ? own[n] : std::ranges::min(own, {}, distance));
      differ = true;
    }
  }
  return differ;
}

// Data of an earlier run outside the simulator would be on every new disk.
void note_old_data(const TrialRuns& trials, ClusterStart& out) {
  const SystemOptions& system = trials.cluster().system;
  for (const auto& [id, node] : out.nodes) {
    const Container container = system.deployment.container_of(id);
    if (id.value > trials.cluster().nodes || !container.image.empty()) continue;
    for (const std::string& path : node.life.files) {
      const auto is_above = [&path](const auto& each) { return path.starts_with(each.first); };
      if (!path.starts_with("/app/") || algo::any_of(container.volumes, is_above)) continue;
      const fs::path relative = fs::path(path).lexically_relative("/app");
      const fs::path folder = system.params.get<std::string>("folder");
      std::error_code error;
      if (!relative.has_parent_path() || !fs::exists(folder / relative, error)) continue;
      out.notes.push_back(trials.title_of(id) + " changed " + relative.string() +
                          ", which exists on this host, so each new disk starts with that data. "
                          "To start empty, remove it, or add `volumes: [/app/" +
                          relative.parent_path().string() + "]`.");
      return;
    }
  }
}

void note_images(const TrialRuns& trials, ClusterStart& out) {
  const ClusterOptions& cluster = trials.cluster();
  TreeSet<std::string> seen;
  for (const auto& [id, node] : out.nodes) {
    const SystemOptions& system = system_on(cluster, id);
    const std::string name = system.deployment.container_of(id).image;
    if (name.empty() || !seen.insert(name).second) continue;
    const os::Image image =
        os::open_image(name, system.params.get<std::string>("folder")).value_or(os::Image{});
    if (!image.user.empty() && image.user != "1000")
      out.notes.push_back(name + " asks for the user " + image.user + ", but runs as user 1000.");
    if (!is_any_of(image.stop_signal, std::array{"", "SIGTERM", "TERM", "15"}))
      out.notes.push_back(name + " asks to be stopped with " + image.stop_signal +
                          ", but gets SIGTERM unless a `stop` step has another `signal`.");
  }
}

// ---- Watching ------------------------------------------------------------------------------

NodeId silent_node(const TrialRuns& trials, const ClusterStart& start) {
  for (NodeId node(1); node.value <= trials.cluster().nodes; node = node.next()) {
    if (start.client_ports(node).empty()) return node;
  }
  return {};
}

std::string error_about(const TrialRuns& trials, const ClusterStart& start, NodeId node,
                        const std::string& what, const std::string& hint = {}) {
  const std::string who = start.nodes.size() == 1 ? "" : trials.title_of(node) + ": ";
  return error_text(trials.flag() + ": " + who + what + start.evidence_of(node), hint);
}

TreeMap<NodeId, NodeStart> nodes_in(const sim::ProgramWitness& witness, TrialRun& run) {
  TreeMap<NodeId, NodeStart> out = {{NodeId(1), {}}};
  // The first life of a node is the one that ended.
  for (auto life = witness.lives().rbegin(); life != witness.lives().rend(); ++life) {
    if (!is_client_machine(life->node)) out[life->node] = {*life, run.lines[life->node]};
  }
  return out;
}

// Returns false if it has set the error.
bool watch_for(Duration time, TrialRuns& trials, ClusterStart& out) {
  trials.started = out.watched = time;
  const sim::ProgramWitness witness;
  TrialRun heard = trials.ask({}, "");
  out.nodes = nodes_in(witness, heard);
  out.others = std::move(heard.others);
  if (const Diagnosis* const doubt = heard.diagnosis(kReplayMayDiffer))
    out.inexact = doubt->field("why");
  if (out.nodes.contains(heard.ended_node)) {
    const sim::ProgramLife& life = out.nodes.at(heard.ended_node).life;
    const auto runs = [](const auto& process) { return process.threads != 0; };
    if (heard.has_ended_well && algo::none_of(life.processes, runs))
      out.finished = heard.ended_node;
    out.error =
        error_about(trials, out, heard.ended_node, heard.ended.substr(0, heard.ended.find('\n')));
  } else if (const Diagnosis* const setup = heard.diagnosis(kSetupFailed)) {
    std::string text = trials.flag() + ": " + setup->says;
    for (const auto& [id, node] : out.nodes) {
      if (setup->says.find(to_name(id) + ' ') != std::string::npos)
        text += "\n  " + trials.title_of(id) + ':' + replaced(out.evidence_of(id), "\n", "\n  ");
    }
    out.error = error_text(text);
  } else if (!heard.error.empty() || !heard.ended.empty()) {
    out.error = error_text(trials.flag() + ": " + heard.failure());
  }
  return out.error.empty();
}

std::string silence_error(const TrialRuns& trials, const ClusterStart& start, NodeId node) {
  const auto found = start.nodes.find(node);
  for (const Port& port : found == start.nodes.end() ? decltype(found->second.life.ports)()
                                                     : found->second.life.ports) {
    if (port.is_datagram) continue;
    return error_about(trials, start, node,
                       "the program listens only on 127.0.0.1:" + std::to_string(port.number) +
                           ", which other machines cannot reach",
                       "make it listen on 0.0.0.0, or set `localhost: shared`");
  }
  return error_about(trials, start, node,
                     "the program does not listen on a TCP port after " + to_text(start.watched) +
                         ", so clients cannot reach it",
                     "use a server that stays in the foreground; if it needs more time, add --set "
                     "cluster.system.listens-within=5m");
}

}  // namespace
}  // namespace cluster_start

std::vector<std::uint16_t> ClusterStart::client_ports(NodeId node) const {
  std::vector<std::uint16_t> out;
  if (!nodes.contains(node)) return out;
  for (const auto& port : nodes.at(node).life.ports) {
    const bool is_new = out.empty() || out.back() != port.number;
    if (is_new && !port.is_datagram && (shares_localhost || !port.is_local))
      out.push_back(port.number);
  }
  return out;
}

std::vector<std::string> ClusterStart::tried_in_vain(NodeId node) const {
  std::vector<std::string> out;
  if (!nodes.contains(node)) return out;
  const auto& all = nodes.at(node).life.destinations;
  for (const auto& each : all) {
    // A program may try both IPv6 and IPv4.
    const auto is_alternative = [&each](const auto& other) {
      return other.is_loopback && each.is_loopback && other.port == each.port &&
             (other.was_reached || other.address < each.address);
    };
    if (each.was_reached || algo::any_of(all, is_alternative)) continue;
    const auto target = nodes.find(each.node);
    const auto* const port =
        target == nodes.end() ? nullptr : cluster_start::find_port(target->second, each.port);
    const char* const why = each.port == 0                             ? "no node has this name"
                            : each.node.is_none() && !each.is_loopback ? "no node has this address"
                            : port != nullptr && port->is_local ? "it listens only on 127.0.0.1"
                                                                : "nothing was listening there";
    out.push_back(printable(each.address) + " (" + why + ')');
  }
  return out;
}

std::string ClusterStart::evidence_of(NodeId node) const {
  constexpr std::size_t kLinesMax = 10;
  constexpr std::size_t kAddressesMax = 5;
  const NodeStart start = nodes.contains(node) ? nodes.at(node) : NodeStart{};
  const std::vector<std::string>& lines =
      start.later_lines.empty() ? start.lines : start.later_lines;
  // A program that rejects its arguments says why first, and then prints its usage.
  constexpr std::size_t kFirstLines = 2;
  const std::size_t last = lines.size() - std::min(lines.size(), kLinesMax);
  std::string out = lines.empty() ? "\n  the program printed nothing" : "\n  output:";
  for (std::size_t n = 0; n < lines.size(); ++n) {
    if (n == kFirstLines && last > n + 1) {
      out += "\n    [" + count_text(last - n, "line") + " left out]";
      n = last;
    }
    out += "\n    " + printable(replaced(lines[n], "\t", "    "));
  }
  const std::vector<std::string> addresses = tried_in_vain(node);
  if (!addresses.empty()) out += "\n  tried in vain:";
  for (std::size_t n = 0; n < std::min(addresses.size(), kAddressesMax); ++n)
    out += "\n    " + addresses[n];
  if (addresses.size() > kAddressesMax)
    out += "\n    and " + std::to_string(addresses.size() - kAddressesMax) + " more";
  return out;
}

ClusterStart watch_start(TrialRuns& trials, TreeSet<std::uint16_t> asked) {
  asked.insert({request_port(trials.given("read")), request_port(trials.given("write"))});
  ClusterStart out;
  cluster_start::choose_date(trials, out);
  // It is shared on trial, because a cluster that needs that would not come up otherwise.
  const bool chooses_localhost = trials.given("localhost").empty();
  if (chooses_localhost) trials.set_shared("localhost", "shared");
  out.shares_localhost = trials.given("localhost") == "shared";
  const Duration stated = parse_duration(trials.given("listens-within")).value_or(0ns);
  double seconds_per_second = 0;
  for (const Duration time : {Duration(5s), Duration(30s), std::max<Duration>(120s, stated)}) {
    const double before = trials.last_seconds();
    const auto more = static_cast<double>((time - out.watched) / 1s);
    if (stated <= out.watched && !trials.has_time_for(before + seconds_per_second * more)) break;
    if (!cluster_start::watch_for(time, trials, out)) return out;
    if (cluster_start::silent_node(trials, out).is_none()) break;
    if (before != 0) seconds_per_second = (trials.last_seconds() - before) / more;
  }
  if (const NodeId silent = cluster_start::silent_node(trials, out); !silent.is_none()) {
    out.error = cluster_start::silence_error(trials, out, silent);
    return out;
  }
  const bool ports_differ = cluster_start::match_ports(trials, out);
  if (chooses_localhost && !ports_differ &&
      !cluster_start::needs_shared_localhost(trials, out, asked)) {
    trials.set_shared("localhost", "");
    out.shares_localhost = false;
  }
  cluster_start::note_old_data(trials, out);
  cluster_start::note_images(trials, out);
  return out;
}

void watch_writes(const TrialRuns& trials, const SystemKeys& keys, ClusterStart& start) {
  std::string steps;
  for (NodeId node(1); node.value <= trials.cluster().nodes; node = node.next())
    steps += "  - { write: { key: key-1, via: " + to_name(node) + " } }\n";
  const sim::ProgramWitness witness;
  TrialRun run = trials.ask(keys, steps + "  - { after: 1s, wait: true }\n");
  for (auto& [id, later] : cluster_start::nodes_in(witness, run)) {
    if (!run.error.empty()) return;
    start.nodes[id].later_lines = std::move(later.lines);
    start.nodes[id].life.destinations = std::move(later.life.destinations);
  }
}

}  // namespace rejoin::app
