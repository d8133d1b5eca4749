#include "sim/app/scaffold/program_look.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <string_view>

#include "model/facts.hpp"
#include "model/schedule.hpp"
#include "model/text/listing.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/scaffold/program_paths.hpp"
#include "sim/hosting/deep_json.hpp"
#include "sim/run/run.hpp"
#include "sim/run/validate/check.hpp"

namespace rejoin::app {

namespace {

constexpr std::size_t kLastWords = 10;
constexpr std::string_view kOwnLine = "rejoin: ";  // of the log, written by no program

// `@` is the port. The plainest first; then those of known stores.
struct UsualForms {
  std::string_view write;
  std::string_view read;
};
constexpr std::array<UsualForms, 14> kUsualForms = {{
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
}};

// What is heard of node-1 while it runs, and of the first program that ends.
class Listening final : public sim::TraceSink {
 public:
  std::vector<std::string> lines;
  std::set<std::string> others;
  std::string ended;  // how; empty: it did not

  void on_event(const sim::TraceEvent& /*event*/) override {}
  void on_fact(MonotonicTime /*at*/, std::uint64_t /*event*/, const FactSource& source,
               const Fact& fact) override {
    const auto* const logged = std::get_if<fact::Logged>(&fact);
    if (logged != nullptr && source.node == NodeId(1) && !logged->text.starts_with(kOwnLine))
      lines.push_back(logged->text);
    if (!ended.empty()) return;
    if (const auto* const halted = std::get_if<fact::ProcessHalted>(&fact)) ended = halted->reason;
    if (const auto* const failed = std::get_if<fact::ProgramFailed>(&fact)) ended = failed->how;
  }
  void on_send(MonotonicTime /*at*/, std::uint64_t /*event*/, Address from, Address to,
               ByteView /*frame*/, const Tag& /*tag*/) override {
    if (from == Address(1) && !is_client(to) && to != from)
      others.insert(to_name(NodeId(to.value)));
  }
  void on_drop(MonotonicTime /*at*/, std::uint64_t /*event*/, Address /*from*/, Address /*to*/,
               const Tag& /*tag*/, sim::DropReason /*reason*/) override {}
};

// The nodes of the program, in runs that differ in how clients ask them.
class TrialRuns {
 public:
  TrialRuns(const std::string& command, std::uint32_t nodes) : command_(command), nodes_(nodes) {}

  // The error is text for standard error.
  tl::expected<RunRecord, std::string> run(const RequestForms& forms, const std::string& timeline,
                                           Listening& listening,
                                           const std::string& more = {}) const {
    std::string system = "program: " + quoted(command_) + more;
    if (!forms.write.empty()) system += ", write: " + quoted(forms.write);
    if (!forms.read.empty()) system += ", read: " + quoted(forms.read);
    if (!forms.remove.empty()) system += ", remove: " + quoted(forms.remove);
    if (!forms.ready.empty()) system += ", ready: " + quoted(forms.ready);
    if (!forms.value_at.empty()) system += ", value: " + quoted(forms.value_at);
    system += ", listens-within: 5m";
    const std::string text =
        "format: 1\ncluster: { nodes: " + std::to_string(nodes_) + ", system: { " + system +
        " } }\nlimits: { settle: 1ms, settle-quiet: 1ms }\ntimeline:\n" + timeline;
    const auto scenario = sim::read_scenario("scenario.yaml", text, vocabulary());
    if (!scenario) return tl::unexpected(problem_of(scenario.error()));
    const auto schedule = scenario->materialise(scenario->seed());
    if (!schedule) return tl::unexpected(problem_of(schedule.error()));
    if (const auto all = sim::complaints_about(*schedule); !all.empty()) {
      return tl::unexpected(error_text("--program: " + all.front().what, all.front().allowed));
    }
    return sim::run(*schedule, {.expectations = false, .trace = &listening});
  }

  // The operations of a run that asks the program once it has started.
  [[nodiscard]] std::vector<Operation> ask(const RequestForms& forms, const std::string& steps,
                                           const std::string& more = {}) const {
    Listening ignored;
    const auto record = run(forms, wait_step() + steps, ignored, more);
    return record ? record->history : std::vector<Operation>();
  }
  [[nodiscard]] std::string wait_step() const {
    return "  - { label: look, at: " + to_text(started) + ", wait: true }\n";
  }

  Duration started = 5s;

 private:
  // The file is ours: where in it something is wrong helps nobody.
  static std::string problem_of(const sim::Diagnostics& diagnostics) {
    constexpr std::string_view kPlace = "`program`: ";
    std::string what = diagnostics.front().message;
    if (what.starts_with(kPlace)) what.erase(0, kPlace.size());
    return error_text("--program: " + what, diagnostics.front().hint);
  }

  const std::string& command_;
  const std::uint32_t nodes_;
};

// The first line of `how` says it; what the program wrote comes from the log.
std::string ending_text(const Listening& heard) {
  const std::string how = heard.ended.substr(0, heard.ended.find('\n'));
  std::string out = "--program: " + how;
  const std::vector<std::string>& lines = heard.lines;
  if (lines.empty()) return error_text(out, "the program printed nothing");
  const std::size_t first = lines.size() - std::min(lines.size(), kLastWords);
  out += first == 0 ? "\n  output:" : "\n  last lines of output:";
  for (std::size_t n = first; n < lines.size(); ++n) out += "\n    " + lines[n];
  return error_text(out);
}

std::optional<std::string> port_problem(const std::vector<sim::ProgramLife::Port>& ports) {
  const auto is_reached = [](const auto& port) { return !port.is_local && !port.is_datagram; };
  if (std::ranges::any_of(ports, is_reached)) return std::nullopt;
  const auto local = std::ranges::find(ports, false, &sim::ProgramLife::Port::is_datagram);
  if (local == ports.end()) {
    return error_text(
        "--program: the program does not listen on a TCP port, so clients cannot reach it",
        "use a server that stays in the foreground");
  }
  return error_text("--program: the program listens only on 127.0.0.1:" +
                        std::to_string(local->number) + ", which other machines cannot reach",
                    "make it listen on 0.0.0.0, or on {address}, the address of its node");
}

Protocol protocol_of(const TrialRuns& trials, std::uint16_t port) {
  const std::string at = ":" + std::to_string(port);
  for (const Operation& each :
       trials.ask({.write = "GET " + at + "/{key}?{value}", .read = "redis " + at + " GET {key}"},
                  "  - { label: http, write: key-1 }\n"
                  "  - { label: redis, after: 1s, read: key-1 }\n",
                  ", definitely-failed: 300..599")) {
    const bool is_answered =
        each.result != ResultKind::none && each.result != ResultKind::unavailable;
    if (each.label == "redis" && is_answered) return Protocol::redis;
    // Done or refused: an answer in HTTP, whatever it says.
    if (each.label == "http" && each.result != ResultKind::none) return Protocol::http;
  }
  return Protocol::unknown;
}

// Where in `answer` one of the values is; empty: nowhere.
std::string place_in_json(const std::string& answer, const std::set<std::string>& values) {
  sim::reject_deep_json(answer, "the server");
  const auto json = nlohmann::json::parse(answer, nullptr, false);
  if (!json.is_structured()) return {};
  const auto all = json.flatten();
  for (const auto& [place, value] : all.items()) {
    if (value.is_string() && values.contains(value.get<std::string>())) return place;
  }
  return {};
}

// Whether a read finds what was written before; then `forms` say where in the answer.
bool gives_back(const TrialRuns& trials, RequestForms& forms) {
  const std::vector<Operation> history =
      trials.ask(forms, "  - { workload: { keys: key-1..key-2, for: 2s, think: 50ms } }\n");
  std::set<std::string> written;
  for (const Operation& each : history) {
    if (each.kind == OperationKind::write) written.insert(each.value);
  }
  for (const Operation& each : history) {
    if (each.kind != OperationKind::read || each.result != ResultKind::value) continue;
    if (written.contains(each.value)) return true;
    forms.value_at = place_in_json(each.value, written);
    if (!forms.value_at.empty()) return true;
  }
  return false;
}

RequestForms forms_of(const TrialRuns& trials, const std::map<std::uint16_t, Protocol>& protocols,
                      const ProgramPaths& paths) {
  for (const auto& [port, protocol] : protocols) {
    const std::string at = ":" + std::to_string(port);
    RequestForms redis{.write = "redis " + at + " SET {key} {value}",
                       .read = "redis " + at + " GET {key}"};
    if (protocol == Protocol::redis && gives_back(trials, redis)) return redis;
  }
  for (const auto& [port, protocol] : protocols) {
    if (protocol != Protocol::http) continue;
    for (const std::string& prefix : paths.prefixes) {
      const std::string target = " :" + std::to_string(port) + prefix + "{key}";
      for (const std::string& write : {"PUT" + target + " {value}", "POST" + target + " {value}",
                                       "PUT" + target + R"( {"value": "{value}"})"}) {
        RequestForms forms{.write = write, .read = "GET" + target};
        if (gives_back(trials, forms)) return forms;
      }
    }
    for (const UsualForms& usual : kUsualForms) {
      RequestForms forms{.write = replaced(std::string(usual.write), "@", std::to_string(port)),
                         .read = replaced(std::string(usual.read), "@", std::to_string(port))};
      if (gives_back(trials, forms)) return forms;
    }
  }
  return {};
}

// `:8080`, of a request.
std::string port_in(const std::string& request) {
  const std::size_t at = request.find(':');
  return request.substr(at, request.find_first_of("/ ", at) - at);
}

// The request after which a key that was there is missing. Empty if there is none.
std::string remove_of(const TrialRuns& trials, RequestForms forms) {
  const std::string port = port_in(forms.read);
  const std::string target = replaced(forms.read.substr(forms.read.find(':')), "?raw", "");
  std::vector<std::string> usual = {"DELETE " + target};
  for (const std::string verb : {"/delete", "/del", "/remove"}) {
    if (target.find("/get") == std::string::npos) break;
    usual.push_back(replaced(replaced(replaced(forms.write, "/set", verb), "&value={value}", ""),
                             R"(, "value": "{value}")", ""));
    for (const std::string method : {"DELETE ", "POST "})
      usual.push_back(method + replaced(target, "/get", verb));
  }
  if (forms.read.starts_with("redis")) usual = {"redis " + port + " DEL {key}"};
  for (const std::string& each : usual) {
    forms.remove = each;
    // Each node is asked, because only a leader may accept changes.
    const std::vector<Operation> history = trials.ask(
        forms,
        "  - { workload: { keys: key-1, operations: 9, mix: { write: 100% } } }\n"
        "  - { label: before, after: 2s, workload: { keys: key-1, operations: 9, mix: { read: 100% "
        "} } }\n"
        "  - { label: delete, workload: { keys: key-1, operations: 9, mix: { delete: 100% } } }\n"
        "  - { label: after, after: 2s, workload: { keys: key-1, operations: 9, mix: { read: 100% "
        "} } }\n");
    const auto has = [&history](std::string_view label, ResultKind result) {
      return std::ranges::any_of(
          history, [&](const Operation& it) { return it.label == label && it.result == result; });
    };
    if (has("before", ResultKind::value) && has("delete", ResultKind::ok) &&
        has("after", ResultKind::not_found))
      return each;
  }
  return {};
}

// A request that succeeds on every node, where a made-up one does not. Otherwise the port.
std::string ready_of(const TrialRuns& trials, const ProgramLook& look, const ProgramPaths& paths) {
  std::string port = port_in(look.forms.read);
  const auto succeeds = [](const Operation& each) { return each.result == ResultKind::value; };
  // One run tries all names below a path, as the keys of reads.
  std::map<std::string, std::vector<std::string>> names;
  for (const std::string& path : paths.probes) {
    const std::size_t slash = path.rfind('/') + 1;
    names["GET " + port + path.substr(0, slash)].push_back(path.substr(slash));
  }
  if (look.forms.read.starts_with("redis")) names = {{"redis " + port + ' ', {"PING"}}};
  for (const auto& [prefix, keys] : names) {
    const std::string all = "[no_such_request, " + join(keys) + "]";
    std::string steps;
    for (NodeId node(1); node.value <= look.nodes; node = node.next())
      steps += "  - { read: { keys: " + all + ", via: " + to_name(node) + " } }\n";
    // A scenario may only read keys that it writes.
    steps += "  - { write: " + all + " }\n";
    std::vector<Operation> history =
        trials.ask({.write = look.forms.write, .read = prefix + "{key}"}, steps,
                   prefix.starts_with("GET") ? ", not-found: 404" : "");
    std::erase_if(history, [](const Operation& each) { return each.kind != OperationKind::read; });
    if (history.empty() || succeeds(history.front())) continue;
    for (const std::string& key : keys) {
      const auto is_fine = [&](const Operation& each) { return each.key != key || succeeds(each); };
      if (std::ranges::all_of(history, is_fine)) return prefix + key;
    }
  }
  return port;
}

bool reads_alone(const TrialRuns& trials, const RequestForms& forms) {
  const std::vector<Operation> history =
      trials.ask(forms,
                 "  - { workload: { keys: key-1, operations: 9, mix: { write: 100% } } }\n"
                 "  - { after: 5s, partition: [[node-1], [node-2], [node-3]] }\n"
                 "  - { read: { key: key-1, via: node-1, direct: true } }\n"
                 "  - { read: { key: key-1, via: node-2, direct: true } }\n"
                 "  - { read: { key: key-1, via: node-3, direct: true } }\n");
  return !history.empty() && std::ranges::all_of(history, [](const Operation& each) {
    return each.kind != OperationKind::read || each.result == ResultKind::value;
  });
}

// Finds when the program first takes a write, and how long a value may be.
void measure(const TrialRuns& trials, ProgramLook& look) {
  const auto is_acknowledged = [](const Operation& each) { return each.result == ResultKind::ok; };
  Listening ignored;
  const auto record = trials.run(
      look.forms,
      "  - { workload: { keys: key-1, for: 7s, think: 100ms, mix: { write: 100% } } }\n", ignored);
  look.start_time = look.first_step = trials.started;
  if (record) {
    const auto first = std::ranges::find_if(record->history, is_acknowledged);
    if (first != record->history.end()) {
      look.start_time = std::chrono::round<std::chrono::seconds>(
          first->returned.value_or(first->invoked).time_since_epoch());
      look.first_step = std::max<Duration>(look.start_time - record->setup_time + 1s, 1s);
    }
  }
  // 64 KiB is the size of many buffers.
  for (const std::string size : {"100KiB", "4KiB"}) {
    const std::string step =
        "  - { workload: { keys: key-1, operations: 6, mix: { write: 100% }, value-size: " + size +
        " } }\n";
    if (look.value_size.empty() &&
        std::ranges::any_of(trials.ask(look.forms, step), is_acknowledged))
      look.value_size = size;
  }
}

}  // namespace

std::string quoted(const std::string& text) {
  const bool is_plain = text.find_first_of("\"\\") == std::string::npos;
  const bool is_one_line = text.find_first_of("'\n\t") == std::string::npos;
  return !is_plain && is_one_line ? "'" + text + "'" : nlohmann::json(text).dump();
}

tl::expected<ProgramLook, std::string> look_at_program(const std::string& command) {
  ProgramLook out;
  for (const char* of_others : {"{peers", "{others", "node-2", "10.0.0.2"}) {
    if (command.find(of_others) != std::string::npos) out.nodes = 3;
  }
  ProgressLine progress;
  progress.show("running the program");
  TrialRuns trials(command, out.nodes);
  for (const Duration time : {5s, 30s, 120s}) {
    if (std::ranges::count(out.life.ports, false, &sim::ProgramLife::Port::is_datagram) != 0) break;
    trials.started = out.watched = time;
    const sim::ProgramWitness witness;
    Listening heard;
    const auto record = trials.run({}, trials.wait_step(), heard);
    if (!record) return tl::unexpected(record.error());
    for (const Diagnosis& warning : record->diagnoses) {
      if (warning.code == kReplayMayDiffer) out.inexact = warning.field("why");
    }
    out.lines = heard.lines;
    if (!heard.ended.empty()) return tl::unexpected(ending_text(heard));
    const auto& lives = witness.lives();
    const auto own = std::ranges::find(lives, "node-1", &sim::ProgramLife::node);
    if (own != lives.end()) out.life = *own;
    out.others = std::move(heard.others);
  }
  if (const auto problem = port_problem(out.life.ports)) return tl::unexpected(*problem);
  for (const auto& port : out.life.ports) {
    if (port.is_local || port.is_datagram) continue;
    progress.show("probing port " + std::to_string(port.number));
    out.protocols[port.number] = protocol_of(trials, port.number);
  }
  progress.show("trying common requests");
  const ProgramPaths paths = paths_of_program(command);
  out.forms = forms_of(trials, out.protocols, paths);
  if (out.forms.write.empty()) return out;
  progress.show("looking for deletes and a readiness check");
  out.forms.remove = remove_of(trials, out.forms);
  out.forms.ready = ready_of(trials, out, paths);
  measure(trials, out);
  out.reads_alone = out.nodes > 1 && reads_alone(trials, out.forms);
  return out;
}

}  // namespace rejoin::app
