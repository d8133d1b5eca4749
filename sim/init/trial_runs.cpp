#include "sim/init/trial_runs.hpp"

#include <algorithm>
#include <array>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/input_error.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/hosting/exit_diagnosis.hpp"
#include "sim/init/requests/request_text.hpp"
#include "sim/os/subprocess.hpp"
#include "sim/run/run.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/merge/system_value.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/read/print.hpp"
#include "sim/servers/images/image.hpp"

namespace rejoin::app {

namespace trial_runs {
namespace {

// Removes the control sequences of a terminal (ECMA-48, 5.4).
std::string without_colours(std::string line) {
  for (std::size_t at = 0; (at = line.find("\x1b[", at)) != std::string::npos;) {
    const std::size_t end = line.find_first_not_of("0123456789;:?", at + 2);
    line.erase(at, end == std::string::npos ? end : end + 1 - at);
  }
  return line;
}

class Listener final : public sim::TraceSink {
 public:
  explicit Listener(TrialRun& out) : out_(out) {}

  void on_event(const sim::TraceEvent& /*event*/) override {}
  void on_fact(MonotonicTime at, std::uint64_t /*event*/, const FactSource& source,
               const Fact& fact) override {
    if (logged_as<logged::Output>(fact) != nullptr)
      out_.lines[source.node].push_back(without_colours(std::get<fact::Logged>(fact).text));
    if (const auto* const failed = logged_as<logged::RequestFailed>(fact))
      out_.refusal = failed->why;
    if (const auto* const rejected = logged_as<logged::ReplyRejected>(fact))
      out_.refusal = rejected->why;
    if (const auto* const fault = std::get_if<fact::FaultInjected>(&fact))
      out_.targets.emplace_back(at, fault->nodes);
    if (!out_.ended.empty()) return;
    if (const auto* const halted = std::get_if<fact::ProcessHalted>(&fact))
      out_.ended = halted->reason;
    if (const auto* const failed = std::get_if<fact::ProgramFailed>(&fact)) {
      out_.ended = failed->how;
      out_.has_exited = failed->code == "exited";
      out_.has_ended_well =
          out_.has_exited && failed->details == program_failure(sim::exit_diagnosis(0, 0)).details;
    }
    if (!out_.ended.empty()) out_.ended_node = source.node;
  }
  void on_send(MonotonicTime /*at*/, std::uint64_t /*event*/, Address from, Address to,
               ByteView /*frame*/, const Tag& /*tag*/) override {
    if (is_client(from) || is_client(to) || to == from) return;
    out_.have_nodes_talked = true;
    if (from == Address(1)) out_.others.insert(to_name(NodeId(to.value)));
  }
  void on_drop(MonotonicTime /*at*/, std::uint64_t /*event*/, Address /*from*/, Address /*to*/,
               const Tag& /*tag*/, sim::DropReason /*reason*/) override {}

 private:
  TrialRun& out_;
};

// The file is ours, so a place in it helps nobody.
std::string error_of(const std::string& flag, const sim::Diagnostic& problem) {
  constexpr std::string_view kPlace = "`program`: ";
  std::string what = problem.message;
  if (what.starts_with(kPlace)) what.erase(0, kPlace.size());
  return error_text((problem.file.starts_with("--") ? problem.file : flag) + ": " + what,
                    problem.hint);
}

tl::expected<Schedule, sim::Diagnostics> schedule_of(const std::string& text,
                                                     const std::vector<sim::Override>& overrides) {
  const auto scenario = sim::read_scenario("scenario.yaml", text, vocabulary(), overrides);
  if (!scenario) return tl::unexpected(scenario.error());
  auto schedule = scenario->materialise(scenario->seed());
  if (!schedule) return schedule;
  const auto all = sim::complaints_about(*schedule);
  if (all.empty()) return schedule;
  return tl::unexpected(sim::Diagnostics{{{}, 0, 0, all.front().what, all.front().allowed, {}}});
}

sim::Tree& map_in(sim::Tree& map, std::string_view key) {
  if (map.find(key) == nullptr) map.set(key, sim::make_map({}));
  return *map.find(key);
}

// With roles, what --set says about the requests of `cluster.system` is meant for the store alone.
// Its other keys also go to the roles that have their own value, and would not inherit them.
std::vector<sim::Override> aimed_at_roles(const std::vector<sim::Override>& overrides,
                                          const sim::Tree& cluster) {
  constexpr std::string_view kSystem = "cluster.system.";
  constexpr std::array kOfClients = {
      "headers",        "acknowledged", "not-found", "definitely-failed", "functions",
      "driver",         "client",       "leader",    "retries",           "redis-user",
      "redis-password", "s3",           "proto",     "repaired-covers"};
  const sim::Tree* const roles = cluster.find("roles");
  std::vector<sim::Override> out;
  for (const sim::Override& each : overrides) {
    out.push_back(each);
    if (roles == nullptr || !each.path.starts_with(kSystem)) continue;
    const std::string rest = each.path.substr(kSystem.size());
    const std::string key = sim::written_name(rest.substr(0, rest.find('.')));
    const bool is_of_store = is_any_of(key, request_keys()) || is_any_of(key, kOfClients);
    if (is_of_store) out.pop_back();
    for (const sim::Entry& role : roles->entries) {
      if (is_of_store ? &role != &roles->entries.front() : !role.value.find(key)) continue;
      out.emplace_back(each).path = "cluster.roles." + role.key + '.' + rest;
    }
  }
  return out;
}

// NOLINTNEXTLINE(misc-no-recursion): the YAML reader limits the depth.
void find_missing_images(const sim::Tree& tree, TreeSet<std::string>& out) {
  for (const sim::Entry& each : tree.entries) {
    if (each.key != "settings") find_missing_images(each.value, out);
    if (each.key != "image" || !each.value.is_scalar()) continue;
    if (const auto image = os::open_image(each.value.text, "."); !image) out.insert(image.error());
  }
}

// The scenario rejects a setting that none of its requests uses.
void erase_unused_settings(sim::Tree& system) {
  std::vector<std::string> requests;
  for (const sim::Entry& each : system.entries) {
    const std::string key = sim::written_name(each.key);
    const auto add = [&requests](const sim::Tree& value) {
      requests.push_back(value.is_scalar() ? value.text : sim::print_flow(value));
      requests.push_back(request_field(requests.back(), "before"));
    };
    if (key == "leader" || (key != "tls" && is_any_of(key, request_keys()))) add(each.value);
    if (key != "functions") continue;
    for (const sim::Entry& function : each.value.entries) add(function.value);
  }
  TreeSet<std::string> used;
  for (const std::string& each : requests) {
    const RequestProtocol kind = request_kind(each);
    if (kind == RequestProtocol::none || kind == RequestProtocol::command) continue;
    if (request_field(each, "tls") != "false") used.insert("tls");
    if (kind == RequestProtocol::redis) used.insert({"redis-user", "redis-password"});
    if (kind != RequestProtocol::redis) used.insert("headers");
    if (kind == RequestProtocol::grpc) used.insert("proto");
    if (kind == RequestProtocol::s3) used.insert("s3");
  }
  for (const char* const key : {"tls", "redis-user", "redis-password", "headers", "proto", "s3"}) {
    if (!used.contains(key)) system.erase(key);
  }
  if (system.find("repaired") == nullptr) system.erase("repaired-covers");
  // The statuses are for the protocol of these, and probes may speak any.
  if (system.find("read") != nullptr && system.find("write") != nullptr) return;
  for (const char* const key : {"acknowledged", "not-found", "definitely-failed"})
    system.erase(key);
}

// Stand-ins for the requests that have yet to be found let the whole test check the flags first.
void add_stand_ins(const TrialRuns& trials, sim::Tree& store) {
  const auto is_given = [&trials](const char* key) { return !trials.given(key).empty(); };
  if (is_given("driver") || (is_given("read") && is_given("write"))) return;
  const bool is_s3 = is_given("s3");
  if (!is_given("read")) {
    store.set("read", sim::make_scalar(is_s3                        ? "s3 :80 GET bucket/{key}"
                                       : is_given("redis-password") ? "redis :80 GET {key}"
                                                                    : "GET :80/{key}"));
  }
  if (!is_given("write")) store.set("write", sim::make_scalar("PUT :80/{key} {value}"));
  if (is_given("proto") && !is_given("ready"))
    store.set("ready", sim::make_scalar("grpc :80 list"));
}

}  // namespace
}  // namespace trial_runs

const std::vector<std::string>& request_keys() {
  static const std::vector<std::string> all = {
      "tls",         "ready",     "read",   "write",    "remove", "value",
      "direct-read", "not-owner", "owners", "repaired", "leave",  "notices-after"};
  return all;
}

sim::Tree& store_in(sim::Tree& cluster) {
  sim::Tree* const roles = cluster.find("roles");
  return roles == nullptr ? trial_runs::map_in(cluster, "system") : roles->entries.front().value;
}

bool TrialRun::has(std::string_view label, ResultKind result) const {
  return algo::any_of(record.history, [&](const Operation& each) {
    return each.label == label && each.result == result;
  });
}

const Diagnosis* TrialRun::diagnosis(std::string_view code) const {
  const auto found = algo::find(record.diagnoses, code, &Diagnosis::code);
  return found == record.diagnoses.end() ? nullptr : &*found;
}

std::string TrialRun::failure() const {
  if (!error.empty()) return error;
  if (!ended.empty()) return "the program on " + to_name(ended_node) + " failed: " + ended;
  return refusal.empty() ? "no answer came" : refusal;
}

tl::expected<TrialRuns, std::string> TrialRuns::of(const std::string& flag,
                                                   const ImportedCluster& imported,
                                                   const std::vector<sim::Override>& overrides) {
  const std::vector<sim::Override> changes =
      trial_runs::aimed_at_roles(overrides, imported.cluster);
  const auto text_of = [](const sim::Tree& cluster) {
    return "format: 1\ncluster: " + sim::print_flow(cluster) + '\n';
  };
  sim::Problems problems;
  TrialRuns out;
  out.flag_ = flag;
  out.titles_ = imported.titles;
  out.file_ = sim::parse_yaml(flag, text_of(imported.cluster), problems).value_or(sim::Tree());
  for (const sim::Override& each : changes) {
    if (problems.empty()) sim::apply_override(out.file_, each, vocabulary(), problems);
  }
  if (!problems.empty()) return tl::unexpected(trial_runs::error_of(flag, problems.take().front()));
  const auto kind_of = [](const sim::Tree* cluster) -> std::string {
    if (cluster == nullptr) return {};
    if (const sim::Tree* const roles = cluster->find("roles"))
      return roles->entries.empty() ? "" : "role " + roles->entries.front().key;
    const sim::Tree* const system = cluster->find("system");
    return system && (system->find("program") || sim::implies_program(*system)) ? "program" : "";
  };
  if (kind_of(out.file_.find("cluster")) != kind_of(&imported.cluster)) {
    return tl::unexpected(
        error_text("--set cannot replace the program of " + flag + ", or add roles",
                   "set single keys, such as cluster.system.read"));
  }
  trial_runs::find_missing_images(*out.file_.find("cluster"), out.missing_images_);

  sim::Tree cluster = imported.cluster;
  trial_runs::add_stand_ins(out, store_in(cluster));
  const auto schedule = trial_runs::schedule_of(
      text_of(cluster) + "extends: builtin:servers/eventual.yaml\n", changes);
  if (!schedule) {
    for (const sim::Diagnostic& each : schedule.error()) {
      const auto is_it = [&each](const std::string& why) { return each.message.ends_with(why); };
      if (algo::none_of(out.missing_images_, is_it))
        return tl::unexpected(trial_runs::error_of(flag, each));
    }
    const sim::Tree& counted = cluster.find("roles") == nullptr ? cluster : store_in(cluster);
    const sim::Tree* const nodes = counted.find("nodes");
    out.cluster_.nodes = parse_number<std::uint32_t>(nodes ? nodes->text : "").value_or(1);
    return out;
  }
  ClusterOptions& options = out.cluster_ = schedule->cluster;
  if (!options.roles.empty()) {
    options.nodes = options.roles.front().nodes;
    options.founders = options.roles.front().founders;
  }
  if (options.founders != 0) options.nodes = options.founders;
  return out;
}

std::string TrialRuns::title_of(NodeId node) const {
  const std::string title = node.value <= titles_.size() ? titles_[node.value - 1] : "";
  return to_name(node) + (title.empty() || title == to_name(node) ? "" : " (" + title + ')');
}

void TrialRuns::set_shared(std::string_view key, const std::string& text) {
  sim::Tree& cluster = *file_.find("cluster");
  sim::Tree& system = trial_runs::map_in(cluster, "system");
  text.empty() ? system.erase(key) : system.set(key, sim::make_scalar(text));
  if (system.entries.empty()) cluster.erase("system");
}

void TrialRuns::set_port(NodeId node, std::uint16_t port, std::uint16_t own) {
  using trial_runs::map_in;
  sim::Tree& variants = map_in(store_in(*file_.find("cluster")), "per-node");
  sim::Tree& ports = map_in(map_in(variants, to_name(node)), "ports");
  if (ports.find(std::to_string(port)) == nullptr)
    ports.set(std::to_string(port), sim::make_scalar(std::to_string(own)));
}

void TrialRuns::start_guessing() {
  constexpr double kGuessingSecondsMax = 10;
  deadline_seconds_ = os::processor_seconds() + kGuessingSecondsMax;
}

bool TrialRuns::has_time_for(double seconds) const {
  return !deadline_seconds_ || os::processor_seconds() + seconds <= *deadline_seconds_;
}

bool TrialRuns::has_client_program() const {
  return !given("client").empty() || !given("driver").empty();
}

void TrialRuns::set_copies(std::uint32_t copies) {
  cluster_.copies = copies;
  file_.find("cluster")->set("replication", sim::make_scalar(std::to_string(copies)));
}

std::string TrialRuns::given(std::string_view key) const {
  sim::Tree cluster = *file_.find("cluster");
  const sim::Tree* value = store_in(cluster).find(key);
  if (value == nullptr) value = trial_runs::map_in(cluster, "system").find(key);
  return value == nullptr ? "" : value->is_scalar() ? value->text : sim::print_flow(*value);
}

TrialRun TrialRuns::run(const SystemKeys& keys, const std::string& rest) const {
  sim::Tree cluster = *file_.find("cluster");
  sim::Tree& system = store_in(cluster);
  for (const std::string& key : request_keys()) {
    if (key != "tls" && (!keys.contains(key) || keys.at(key).empty())) system.erase(key);
  }
  for (const auto& [key, text] : keys) {
    if (!text.empty() && text != given(key)) system.set(key, tree_of_setting(text));
  }
  trial_runs::erase_unused_settings(system);
  if (given("listens-within").empty())
    system.set("listens-within", sim::make_scalar(to_text(std::max<Duration>(1min, 2 * started))));
  const bool has_check = rest.find("\ncheck:") != std::string::npos;
  const auto schedule =
      trial_runs::schedule_of("format: 1\ncluster: " + sim::print_flow(cluster) +
                                  "\nlimits: { settle: " + (has_check ? "70s" : "1ms") +
                                  ", settle-quiet: 1ms }\ntimeline:\n" + rest,
                              {});
  if (!schedule) return {.error = schedule.error().front().message};
  on_run();
  TrialRun out;
  trial_runs::Listener listener(out);
  const double before = os::processor_seconds();
  try {
    out.record = sim::run(*schedule, {.expectations = false, .trace = &listener});
  } catch (const InputError& error) {
    out.error = error.what();
  }
  last_seconds_ = os::processor_seconds() - before;
  constexpr double kWaitingSecondsMax = 16;
  if (!deadline_seconds_) deadline_seconds_ = before + last_seconds_ + kWaitingSecondsMax;
  return out;
}

TrialRun TrialRuns::ask(const SystemKeys& keys, const std::string& rest) const {
  return run(keys, "  - { label: look, at: " + to_text(started) + ", wait: true }\n" + rest);
}

}  // namespace rejoin::app
