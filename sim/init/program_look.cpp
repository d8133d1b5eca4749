#include "sim/init/program_look.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/init/cluster_trials.hpp"
#include "sim/init/program_paths.hpp"
#include "sim/init/requests/probes.hpp"
#include "sim/init/requests/request_search.hpp"
#include "sim/run/run.hpp"

namespace rejoin::app {

namespace {

// Tries the `ready` of --set. A port is waited for only if there is a request, which need not work.
std::string try_given_ready(const TrialRuns& trials, const ProgramLook& look) {
  const std::string ready = trials.given("ready");
  const std::uint16_t port = request_port(ready) == 0 ? look.likely_port() : request_port(ready);
  const PortLook its = look.ports.contains(port) ? look.ports.at(port) : PortLook();
  const std::string at = ':' + std::to_string(port);
  return try_ready(trials,
                   {{"ready", ready},
                    {"tls", its.is_tls && trials.given("tls").empty() ? kAnyCertificate : ""},
                    {"write", trials.has_client_program() ? ""
                              : its.is_redis              ? "redis " + at + " SET {key} {value}"
                                                          : "GET " + at + "/{key}?{value}"}});
}

// A request that succeeds on every node, where a made-up one does not. Otherwise the port.
std::string ready_of(const TrialRuns& trials, const ProgramLook& look, const ProgramPaths& paths) {
  const std::uint16_t number = look.likely_port();
  const PortLook& its = look.ports.at(number);
  std::string port = ':' + std::to_string(number);
  // Each has a made-up one beside it.
  std::vector<std::pair<std::string, std::string>> requests;
  for (const std::string& path : paths.probes) {
    if (its.is_http && !its.is_s3)
      requests.emplace_back("GET " + port + path,
                            "GET " + port + path.substr(0, path.rfind('/')) + "/no_such_request");
  }
  if (its.is_redis) requests = {{"redis " + port + " PING", "redis " + port + " NO_SUCH_REQUEST"}};
  const bool fits_tls = its.is_tls == (look.keys.contains("tls") || !trials.given("tls").empty());
  if (requests.empty() || !fits_tls ||
      (!look.stores_values && !trials.has_time_for(trials.last_seconds())))
    return port;
  Probes probes(trials, look.nodes);
  TreeMap<std::string, Probes::Id> ids;
  for (const auto& [request, control] : requests) {
    for (const std::string& each : {control, request}) {
      if (!ids.contains(each)) ids[each] = probes.add(each);
    }
  }
  SystemKeys keys = look.keys;
  keys["ready"] = port;
  probes.send(keys);
  for (const auto& [request, control] : requests) {
    const auto successes = algo::count_if(probes.replies(ids[request]), [](const auto& each) {
      return is_success(each, RequestProtocol::http);
    });
    const bool is_redirected = probes.replies(ids[request]).size() != look.nodes;
    if (successes == look.nodes && !is_redirected && probes.success(ids[control]) == nullptr)
      return request;
  }
  return port;
}

bool reads_when_cut_off(const TrialRuns& trials, const ProgramLook& look) {
  std::string groups;
  std::string reads;
  for (NodeId node(1); node.value <= look.nodes; node = node.next()) {
    append_item(groups, '[' + to_name(node) + ']');
    reads += "  - { read: { key: key-1, via: " + to_name(node) + ", direct: true } }\n";
  }
  const std::string steps =
      "  - { workload: { keys: key-1, operations: 9, mix: { write: 100% } } }\n"
      "  - { after: 5s, partition: [" +
      groups + "] }\n" + reads;
  const std::vector<Operation> history = trials.ask(look.keys, steps).record.history;
  return !history.empty() && algo::all_of(history, [](const Operation& each) {
    return each.kind != OperationKind::read || each.result == ResultKind::value;
  });
}

bool is_acknowledged(const Operation& operation) {
  return operation.result == ResultKind::ok;
}

// Finds when the program first takes a write. Later trials wait for that, because a write that
// times out in a cluster that is still forming may take effect at any time.
void measure_start(TrialRuns& trials, ProgramLook& look) {
  look.start_time = look.first_step = trials.started;
  for (const std::string pace : {"for: 7s, think: 100ms", "for: 60s, think: 1s"}) {
    const std::string step =
        "  - { workload: { keys: key-1, " + pace + ", mix: { write: 100% } } }\n";
    const RunRecord record = trials.run(look.keys, step).record;
    const auto first = algo::find_if(record.history, is_acknowledged);
    if (first == record.history.end()) continue;
    look.start_time = std::chrono::round<std::chrono::seconds>(
        first->returned.value_or(first->invoked).time_since_epoch());
    look.first_step = std::max<Duration>(look.start_time - record.setup_time + 1s, 1s);
    trials.started = std::max(trials.started, look.first_step);
    return;
  }
}

void measure_value_size(const TrialRuns& trials, ProgramLook& look) {
  // 1 MiB and 64 KiB are the sizes of many buffers.
  for (const std::string size : {"1100KiB", "100KiB", "4KiB"}) {
    const std::string step =
        "  - { workload: { keys: key-1, operations: 6, mix: { write: 100% }, value-size: " + size +
        " } }\n";
    if (look.value_size.empty() &&
        algo::any_of(trials.ask(look.keys, step).record.history, is_acknowledged))
      look.value_size = size;
  }
}

// People start a cluster in order, and a search restarts it in any order.
void allow_for_join_order(TrialRuns& trials, ProgramLook& look) {
  const NodeId node = find_impatient_node(trials, look.keys);
  if (node.is_none()) return;
  trials.set_shared("restart", "on-failure");
  look.start.notes.push_back(trials.title_of(node) +
                             " exits if it starts while its peers are down, so `restart: "
                             "on-failure` starts it again. Remove that if such an exit is a bug.");
}

// Whether the nodes of the store are all the replicas that the checkup stops and cuts off.
bool is_store_replicated(const ClusterOptions& cluster) {
  return algo::all_of(cluster.roles, [&cluster](const Role& role) {
    return role.system.deployment.is_one_shot || role.holds_data == (&role == &cluster.roles[0]);
  });
}

bool is_fixed_primary(const TrialRuns& trials, const ProgramLook& look, NodeId sole_writer) {
  const auto is_needed = [&](NodeId node) {
    return !find_indispensable(trials, look.keys, {{node}}).empty();
  };
  // An elected leader of two nodes cannot be replaced either, but it needs the other one.
  return !sole_writer.is_none() && is_needed(sole_writer) &&
         (look.nodes > 2 || !is_needed(NodeId(3 - sole_writer.value)));
}

void look_at_failover(const TrialRuns& trials, NodeId sole_writer, bool compares,
                      ProgramLook& look) {
  if (is_fixed_primary(trials, look, sole_writer)) {
    look.primary = sole_writer;
    look.start.notes.push_back("Only " + trials.title_of(sole_writer) +
                               " accepted writes, and no other node took over within 25s of a cut. "
                               "Remove `nemesis.primary` if one can.");
  }
  if (compares || look.nodes < 3 || trials.file().find("check") != nullptr) return;
  // The incidents count their minorities from the last node too.
  std::vector<std::vector<NodeId>> minorities;
  for (std::uint32_t n = 0; n < look.nodes; ++n) {
    if (n % ((look.nodes - 1) / 2) == 0) minorities.emplace_back();
    minorities.back().emplace_back(look.nodes - n);
  }
  const std::vector<NodeId> needed = look.primary.is_none()
                                         ? find_indispensable(trials, look.keys, minorities)
                                         : std::vector{look.primary};
  look.survives_minorities = needed.empty();
  if (needed.empty()) return;
  std::string names;
  for (const NodeId node : needed) append_item(names, trials.title_of(node));
  look.start.notes.push_back(
      "Without " + names +
      ", some key could not be written after 25s, so `redundancy-returns` is "
      "not checked. Add it if they should have.");
}

// If no majority ever needs a replica, only its copy can show that it has caught up. A store with
// majorities may leave a copy behind by design.
void look_at_standby_copies(const TrialRuns& trials, ProgramLook& look) {
  look.has_standbys = !look.survives_minorities && trials.file().find("check") == nullptr;
  if (!look.has_standbys || !look.keys.contains("direct-read")) return;
  // Unless the nodes are shards, a difference between their copies is for the test to report.
  const ComparisonFindings found = try_comparing(trials, look.keys);
  look.uncomparable = found.obstacle;
  if (found.copies != 0)
    look.uncomparable = "each key is on only " + count_text(found.copies, "node") +
                        ", and `cluster.replication` does not say so";
}

void look_at_cluster(TrialRuns& trials, bool is_eventual, ProgramLook& look) {
  const auto attempt = [&](const char* key) {
    if (std::string how = try_given(trials, key, look.keys); !how.empty())
      look.failures[key] = std::move(how);
  };
  const ClusterFindings cluster =
      look.nodes > 1 ? try_cluster(trials, look.keys) : ClusterFindings{};
  look.no_cluster = cluster.problem;
  const bool is_cluster = look.nodes > 1 && cluster.problem.empty();
  const bool finds_direct_read = is_cluster && trials.given("direct-read").empty();
  const bool compares = is_eventual || trials.cluster().copies != 0;
  if (const auto shards =
          finds_direct_read && compares ? try_redis_shards(trials, look.keys) : std::nullopt) {
    look.keys["direct-read"] = shards->direct_read;
    if (trials.given("not-owner").empty()) look.keys["not-owner"] = "MOVED";
    look.has_measured_copies = trials.cluster().copies == 0;
    if (look.has_measured_copies) trials.set_copies(shards->copies);
  } else if (finds_direct_read && reads_when_cut_off(trials, look)) {
    look.reads_when_cut_off = true;
    look.forwarding = find_forwarded_read(trials, look.keys);
    if (look.forwarding.empty()) look.keys["direct-read"] = look.keys["read"];
  }
  attempt("direct-read");
  if (is_cluster && is_eventual && trials.cluster().copies == 0) {
    const ComparisonFindings found = try_comparing(trials, look.keys);
    look.uncomparable = found.obstacle;
    // If clients miss the keys that a node lacks, that is a bug for the test to report.
    look.has_measured_copies = found.copies != 0 && !cluster.misses_keys;
    if (look.has_measured_copies) trials.set_copies(found.copies);
  }
  attempt("not-owner");
  attempt("owners");
  if (is_cluster && trials.cluster().copies != 0)
    look.uncomparable = try_comparing(trials, look.keys).obstacle;
  attempt("leave");
  if (is_cluster && trials.given("restart").empty()) allow_for_join_order(trials, look);
  if (is_cluster && is_store_replicated(trials.cluster())) {
    look_at_failover(trials, cluster.sole_writer, compares && look.uncomparable.empty(), look);
    if (!compares) look_at_standby_copies(trials, look);
  }
  // This comes last, because it turns on a check that could fail the other trials.
  attempt("repaired");
}

// A cluster may listen long before it has elected a leader or assigned its shards.
FoundRequests search_until_formed(TrialRuns& trials, const ProgramLook& look,
                                  const std::vector<Candidate>& candidates) {
  constexpr Duration kFormingMax = 40s;
  FoundRequests first = find_write_and_read(trials, look.ports, candidates, look.keys);
  if (first.stores_values || look.start.nodes.size() == 1 ||
      (first.has_given_up && first.failures.empty()))
    return first;
  trials.started += kFormingMax;
  trials.start_guessing();
  FoundRequests later = find_write_and_read(trials, look.ports, candidates, look.keys);
  if (later.stores_values) return later;
  trials.started -= kFormingMax;
  return first;
}

// Each trial has only the requests that have worked so far.
void find_requests(TrialRuns& trials, const RequestChoices& examples, bool is_eventual,
                   ProgramLook& out) {
  const ProgramPaths paths = paths_of_program(main_program(trials.cluster().system));
  const std::string ready = trials.given("ready");
  if (!ready.empty()) {
    const std::string failure = try_given_ready(trials, out);
    (failure.empty() ? out.keys : out.failures)["ready"] = failure.empty() ? ready : failure;
  }
  if (examples.writes.empty() && !trials.has_client_program() &&
      (trials.given("write").empty() || trials.given("read").empty()))
    ask_for_descriptions(trials, out.ports);
  FoundRequests found =
      search_until_formed(trials, out, candidates_for(trials, out.ports, examples, paths));
  out.keys.merge(found.keys);
  algo::erase_if(out.keys, [](const auto& each) { return each.second.empty(); });
  out.failures.merge(found.failures);
  out.stores_values = found.stores_values;
  out.has_given_up = found.has_given_up;
  if (!out.stores_values && out.ports.at(out.likely_port()).is_tls && trials.given("tls").empty())
    out.keys["tls"] = kAnyCertificate;
  if (ready.empty()) out.keys["ready"] = ready_of(trials, out, paths);
  if (!out.stores_values) return;
  measure_start(trials, out);
  if (std::string how = find_remove(trials, found.removes, out.keys); !how.empty())
    out.failures["remove"] = std::move(how);
  if (!examples.removes.empty() && !out.keys.contains("remove") &&
      !out.failures.contains("remove")) {
    SystemKeys keys = out.keys;
    keys["remove"] = examples.removes.front();
    if (const std::string how = try_remove(trials, keys); how.empty()) {
      out.keys = keys;
    } else {
      out.failures["remove"] = '`' + request_field(keys["remove"], "request") + "`: " + how;
    }
  }
  measure_value_size(trials, out);
  look_at_cluster(trials, is_eventual, out);
  if (out.keys.contains("owners") && trials.given("notices-after").empty()) {
    if (const auto time = measure_notice(trials, out.keys))
      out.keys["notices-after"] = to_text(*time);
  }
}

void add_given(const TrialRuns& trials, ProgramLook& out) {
  for (const std::string& key : request_keys()) {
    if (!trials.given(key).empty() && out.keys[key].empty()) out.keys[key] = trials.given(key);
  }
  algo::erase_if(out.keys, [](const auto& each) { return each.second.empty(); });
}

}  // namespace

std::uint16_t ProgramLook::likely_port() const {
  const std::uint16_t of_read = keys.contains("read") ? request_port(keys.at("read")) : 0;
  const auto rank = [of_read](const auto& each) {
    const PortLook& look = each.second;
    return std::tuple(each.first == of_read,
                      look.is_s3 || look.is_grpc || look.is_redis || look.is_tls, look.is_http);
  };
  return std::ranges::max_element(ports, {}, rank)->first;
}

ProgramLook look_at_program(TrialRuns& trials, ClusterStart start, const RequestChoices& examples,
                            bool is_eventual) {
  ProgramLook out{.nodes = trials.cluster().nodes, .start = std::move(start)};
  ProgressLine progress;
  trials.start_guessing();
  // Each run starts the servers again, which takes a JVM many seconds.
  trials.on_run = [&progress, run = 0]() mutable {
    progress.show("trying requests: run " + std::to_string(++run) + " of usually 10 to 20");
  };
  out.ports = detect_protocols(trials, out.start.client_ports(NodeId(1)));
  find_requests(trials, examples, is_eventual, out);
  SystemKeys keys = out.keys;
  add_given(trials, out);
  const bool can_write = out.keys.contains("write") || trials.has_client_program();
  if (can_write && (!out.no_cluster.empty() ||
                    (!out.stores_values && trials.has_time_for(trials.last_seconds())))) {
    if (!out.stores_values) keys["write"] = trials.given("write");
    watch_writes(trials, keys, out.start);
  }
  trials.on_run = [] {};
  return out;
}

ProgramLook guess_at_program(const TrialRuns& trials, std::uint16_t port,
                             const RequestChoices& examples, std::string why) {
  constexpr std::uint16_t kUsualPort = 8080;
  constexpr std::uint16_t kRedisPort = 6379;
  ProgramLook out{.nodes = trials.cluster().nodes, .untried = std::move(why)};
  out.ports[port == 0 ? kUsualPort : port] = {.is_tls = !trials.given("tls").empty(),
                                              .is_http = port != kRedisPort,
                                              .is_redis = port == kRedisPort};
  if (const auto all = candidates_for(trials, out.ports, examples, {}); !all.empty())
    out.keys = {{"write", all.front().write}, {"read", all.front().read}};
  add_given(trials, out);
  return out;
}

}  // namespace rejoin::app
