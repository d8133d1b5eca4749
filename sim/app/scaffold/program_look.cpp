#include "sim/app/scaffold/program_look.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/schedule.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/scaffold/cluster_trials.hpp"
#include "sim/app/scaffold/program_paths.hpp"

namespace rejoin::app {

namespace {

// `@` is the port. The plainest first; then those of known stores.
struct UsualForms {
  std::string_view write;
  std::string_view read;
};
constexpr std::array<UsualForms, 17> kUsualForms = {{
    {"PUT :@/{key} {value}", "GET :@/{key}"},
    {"PUT :@/kv/{key} {value}", "GET :@/kv/{key}"},
    {"POST :@/{key} {value}", "GET :@/{key}"},
    {"POST :@/kv/{key} {value}", "GET :@/kv/{key}"},
    {"PUT :@/keys/{key} {value}", "GET :@/keys/{key}"},
    {"PUT :@/key/{key} {value}", "GET :@/key/{key}"},
    {"PUT :@/v1/kv/{key} {value}", "GET :@/v1/kv/{key}?raw"},        // Consul
    {"PUT :@/v2/keys/{key}?value={value}", "GET :@/v2/keys/{key}"},  // etcd 2
    {R"(PUT :@/{key} {"value": "{value}"})", "GET :@/{key}"},
    {R"(PUT :@/kv/{key} {"value": "{value}"})", "GET :@/kv/{key}"},
    {R"(POST :@/kv {"key": "{key}", "value": "{value}"})", "GET :@/kv/{key}"},
    {R"(POST :@/set {"key": "{key}", "value": "{value}"})", "GET :@/get?key={key}"},
    {"POST :@/set?key={key}&value={value}", "GET :@/get?key={key}"},
    {"GET :@/set?key={key}&value={value}", "GET :@/get?key={key}"},
    {R"(POST :@/v1/put {"key": "{key}", "value": "{value}"})",
     R"(POST :@/v1/get {"key": "{key}"})"},
    {R"(POST :@/put {"key": "{key}", "value": "{value}"})", R"(POST :@/get {"key": "{key}"})"},
    {R"(POST :@/set {"key": "{key}", "value": "{value}"})", R"(POST :@/get {"key": "{key}"})"},
}};

Protocol protocol_of(const TrialRuns& trials, std::uint16_t port) {
  const std::string at = ":" + std::to_string(port);
  const TrialRun run = trials.ask({{"write", "GET " + at + "/{key}?{value}"},
                                   {"read", "redis " + at + " GET {key}"},
                                   {"definitely-failed", "300..599"}},
                                  "  - { label: http, write: key-1 }\n"
                                  "  - { label: redis, after: 1s, read: key-1 }\n");
  for (const Operation& each : run.record.history) {
    const bool is_answered =
        each.result != ResultKind::none && each.result != ResultKind::unavailable;
    if (each.label == "redis" && is_answered) return Protocol::redis;
    // Done or refused: an answer in HTTP, whatever it says.
    if (each.label == "http" && each.result != ResultKind::none) return Protocol::http;
  }
  // An error of Redis, such as -NOAUTH, is an answer too.
  return run.refusal.starts_with('-') ? Protocol::redis : Protocol::unknown;
}

// Pairs of `write` and `read`, the most likely first.
std::vector<SystemKeys> usual_forms(const std::map<std::uint16_t, Protocol>& protocols,
                                    const ProgramPaths& paths) {
  std::vector<SystemKeys> out;
  for (const Protocol wanted : {Protocol::redis, Protocol::http}) {
    for (const auto& [port, protocol] : protocols) {
      const auto add = [&out, number = std::to_string(port)](std::string_view write,
                                                             std::string_view read) {
        out.push_back({{"write", replaced(std::string(write), "@", number)},
                       {"read", replaced(std::string(read), "@", number)}});
      };
      if (protocol != wanted) continue;
      if (protocol == Protocol::redis) {
        add("redis :@ SET {key} {value}", "redis :@ GET {key}");
        continue;
      }
      for (const std::string& prefix : paths.prefixes) {
        const std::string target = " :@" + prefix + "{key}";
        add("PUT" + target + " {value}", "GET" + target);
        add("POST" + target + " {value}", "GET" + target);
        add("PUT" + target + R"( {"value": "{value}"})", "GET" + target);
      }
      for (const UsualForms& usual : kUsualForms) add(usual.write, usual.read);
    }
  }
  return out;
}

bool has_client_program(const TrialRuns& trials) {
  return !trials.given("client").empty() || !trials.given("driver").empty();
}

void find_write_and_read(const TrialRuns& trials, const ProgramPaths& paths, ProgramLook& look) {
  const bool is_given = has_client_program(trials) ||
                        (!trials.given("write").empty() && !trials.given("read").empty());
  const SystemKeys known = look.keys;
  std::set<SystemKeys> tried;
  for (SystemKeys keys :
       is_given ? std::vector<SystemKeys>(1) : usual_forms(look.protocols, paths)) {
    for (const char* const key : {"write", "read", "value"}) {
      if (!trials.given(key).empty()) keys[key] = trials.given(key);
    }
    keys["ready"] = known.contains("ready") ? known.at("ready") : "";
    look.has_given_up = !tried.empty() && !trials.has_time_for(trials.last_seconds());
    if (look.has_given_up) return;
    if (!tried.insert(keys).second) continue;
    const RequestFailures failures = try_write_and_read(trials, keys);
    for (const auto& [key, how] : failures) {
      // Redis has only one way to ask, so its reply is worth showing.
      const bool is_expected =
          is_given || !trials.given(key).empty() || keys["write"].starts_with("redis");
      if (!look.stores_values && is_expected) look.failures[key] = how;
    }
    if (!failures.empty()) continue;
    // A request that only creates keys is kept until a later one also overwrites them.
    const std::string refusal = try_overwrites(trials, keys);
    if (!refusal.empty() && look.stores_values) continue;
    look.failures.erase("read");
    look.failures.erase("write");
    look.keys = keys;
    look.stores_values = true;
    if (refusal.empty()) return;
    look.failures["write"] = refusal;
  }
}

// `:8080`, of a request.
std::string port_in(const std::string& request) {
  const std::size_t at = std::min(request.find(':'), request.size());
  return request.substr(at, request.find_first_of("/ ", at) - at);
}

// The request after which a key that was there is missing. Empty if there is none.
std::string remove_of(const TrialRuns& trials, SystemKeys keys) {
  const std::string read = keys["read"];
  if (read.empty()) return {};
  const std::string target = replaced(read.substr(read.find(':')), "?raw", "");
  std::vector<std::string> usual = {"DELETE " + target};
  for (const std::string verb : {"/delete", "/del", "/remove"}) {
    if (target.find("/get") == std::string::npos) break;
    if (keys["write"].find("/set") != std::string::npos) {
      usual.push_back(
          replaced(replaced(replaced(keys["write"], "/set", verb), "&value={value}", ""),
                   R"(, "value": "{value}")", ""));
    }
    for (const std::string method : {"DELETE ", "POST "})
      usual.push_back(method + replaced(target, "/get", verb));
  }
  if (read.starts_with("redis")) usual = {"redis " + port_in(read) + " DEL {key}"};
  for (const std::string& each : usual) {
    keys["remove"] = each;
    if (try_remove(trials, keys).empty()) return each;
  }
  return {};
}

// A request for the port that clients probably use. It need not work.
std::string stand_in(const TrialRuns& trials, const ProgramLook& look) {
  const auto found = look.keys.find("read");
  const std::string read = found == look.keys.end() ? trials.given("read") : found->second;
  const std::uint16_t likely = look.likely_port();
  const bool is_redis =
      read.empty() ? look.protocols.at(likely) == Protocol::redis : read.starts_with("redis");
  const std::string port = read.empty() ? ':' + std::to_string(likely) : port_in(read);
  return is_redis ? "redis " + port + " SET {key} {value}" : "GET " + port + "/{key}?{value}";
}

// A request that succeeds on every node, where a made-up one does not. Otherwise the port.
std::string ready_of(const TrialRuns& trials, const ProgramLook& look, const ProgramPaths& paths) {
  const std::string write = stand_in(trials, look);
  std::string port = port_in(write);
  const auto succeeds = [](const Operation& each) { return each.result == ResultKind::value; };
  // One run tries all names below a path, as the keys of reads.
  std::map<std::string, std::vector<std::string>> names;
  for (const std::string& path : paths.probes) {
    const std::size_t slash = path.rfind('/') + 1;
    names["GET " + port + path.substr(0, slash)].push_back(path.substr(slash));
  }
  if (write.starts_with("redis")) names = {{"redis " + port + ' ', {"PING"}}};
  for (const auto& [prefix, keys] : names) {
    if (!look.stores_values && !trials.has_time_for(trials.last_seconds())) break;
    const std::string all = "[no_such_request, " + join(keys) + "]";
    std::string steps;
    for (NodeId node(1); node.value <= look.nodes; node = node.next())
      steps += "  - { read: { keys: " + all + ", via: " + to_name(node) + " } }\n";
    // A scenario may only read keys that it writes.
    steps += "  - { write: " + all + " }\n";
    std::vector<Operation> history =
        trials.ask({{"write", write}, {"read", prefix + "{key}"}, {"not-found", "404"}}, steps)
            .record.history;
    std::erase_if(history, [](const Operation& each) { return each.kind != OperationKind::read; });
    if (history.empty() || succeeds(history.front())) continue;
    for (const std::string& key : keys) {
      const auto is_fine = [&](const Operation& each) { return each.key != key || succeeds(each); };
      if (std::ranges::all_of(history, is_fine)) return prefix + key;
    }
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
  return !history.empty() && std::ranges::all_of(history, [](const Operation& each) {
    return each.kind != OperationKind::read || each.result == ResultKind::value;
  });
}

// Finds when the program first takes a write, and how long a value may be.
void measure(const TrialRuns& trials, ProgramLook& look) {
  const auto is_acknowledged = [](const Operation& each) { return each.result == ResultKind::ok; };
  const RunRecord record =
      trials
          .run(look.keys,
               "  - { workload: { keys: key-1, for: 7s, think: 100ms, mix: { write: 100% } } }\n")
          .record;
  look.start_time = look.first_step = trials.started;
  const auto first = std::ranges::find_if(record.history, is_acknowledged);
  if (first != record.history.end()) {
    look.start_time = std::chrono::round<std::chrono::seconds>(
        first->returned.value_or(first->invoked).time_since_epoch());
    look.first_step = std::max<Duration>(look.start_time - record.setup_time + 1s, 1s);
  }
  // 1 MiB and 64 KiB are the sizes of many buffers.
  for (const std::string size : {"1100KiB", "100KiB", "4KiB"}) {
    const std::string step =
        "  - { workload: { keys: key-1, operations: 6, mix: { write: 100% }, value-size: " + size +
        " } }\n";
    if (look.value_size.empty() &&
        std::ranges::any_of(trials.ask(look.keys, step).record.history, is_acknowledged))
      look.value_size = size;
  }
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
  if (is_cluster && trials.given("direct-read").empty() && reads_when_cut_off(trials, look)) {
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
  // This comes last, because it turns on a check that could fail the other trials.
  attempt("repaired");
}

// Each trial has only the requests that have worked so far.
void find_requests(TrialRuns& trials, bool is_eventual, ProgramLook& out) {
  const ProgramPaths paths = paths_of_program(main_program(trials.cluster().system));
  const auto take_given = [&](const char* key, SystemKeys keys, const auto& trial) {
    keys[key] = trials.given(key);
    if (keys[key].empty()) return false;
    const std::string failure = trial(trials, keys);
    (failure.empty() ? out.keys : out.failures)[key] = failure.empty() ? keys[key] : failure;
    return true;
  };
  const bool has_ready = take_given(
      "ready", {{"write", has_client_program(trials) ? "" : stand_in(trials, out)}}, try_ready);
  find_write_and_read(trials, paths, out);
  if (!has_ready) out.keys["ready"] = ready_of(trials, out, paths);
  if (!out.stores_values) return;
  if (!take_given("remove", out.keys, try_remove)) out.keys["remove"] = remove_of(trials, out.keys);
  measure(trials, out);
  look_at_cluster(trials, is_eventual, out);
  if (out.keys.contains("owners") && trials.given("notices-after").empty()) {
    if (const auto time = measure_notice(trials, out.keys))
      out.keys["notices-after"] = to_text(*time);
  }
}

void add_given(const TrialRuns& trials, ProgramLook& out) {
  for (const std::string& key : request_keys()) {
    if (!trials.given(key).empty()) out.keys[key] = trials.given(key);
  }
  std::erase_if(out.keys, [](const auto& each) { return each.second.empty(); });
}

}  // namespace

std::uint16_t ProgramLook::likely_port() const {
  for (const auto& [port, protocol] : protocols) {
    if (keys.contains("read") && port_in(keys.at("read")) == ':' + std::to_string(port))
      return port;
  }
  for (const auto& [port, protocol] : protocols) {
    if (protocol != Protocol::unknown) return port;
  }
  return protocols.begin()->first;
}

ProgramLook look_at_program(TrialRuns& trials, ClusterStart start, bool is_eventual) {
  ProgramLook out{.nodes = trials.cluster().nodes, .start = std::move(start)};
  ProgressLine progress;
  for (const std::uint16_t port : out.start.client_ports(NodeId(1))) {
    progress.show("probing port " + std::to_string(port));
    out.has_given_up = !out.protocols.empty() && !trials.has_time_for(trials.last_seconds());
    out.protocols[port] = out.has_given_up ? Protocol::unknown : protocol_of(trials, port);
  }
  progress.show("trying requests");
  find_requests(trials, is_eventual, out);
  SystemKeys keys = out.keys;
  add_given(trials, out);
  const bool can_write = out.keys.contains("write") || has_client_program(trials);
  if (can_write && (!out.no_cluster.empty() ||
                    (!out.stores_values && trials.has_time_for(trials.last_seconds())))) {
    if (!out.stores_values) keys["write"] = trials.given("write");
    watch_writes(trials, keys, out.start);
  }
  return out;
}

ProgramLook guess_at_program(const TrialRuns& trials, std::uint16_t port, std::string why) {
  constexpr std::uint16_t kUsualPort = 8080;
  constexpr std::uint16_t kRedisPort = 6379;
  ProgramLook out{.nodes = trials.cluster().nodes, .untried = std::move(why)};
  out.protocols[port == 0 ? kUsualPort : port] =
      port == kRedisPort ? Protocol::redis : Protocol::http;
  if (!has_client_program(trials)) out.keys = usual_forms(out.protocols, {}).front();
  add_given(trials, out);
  return out;
}

}  // namespace rejoin::app
