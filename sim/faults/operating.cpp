#include "sim/faults/operating.hpp"

#include <algorithm>
#include <utility>

#include "model/command_words.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::faults {

namespace operating {
namespace {

constexpr std::string_view kAllProcesses = "all";

bool may_select(const Selector& host, const Role& role, const ClusterOptions& cluster) {
  using Kind = Selector::Kind;
  const Kind kind = host.kind;
  if (kind == Kind::client || kind == Kind::clients) return role.name == cluster.system.role;
  if (kind == Kind::node) return role_of(cluster, host.node) == &role;
  if (kind == Kind::role || kind == Kind::random_in_role) return role.name == host.argument;
  if (kind == Kind::member || kind == Kind::members) return role.holds_data;
  if (kind == Kind::follower || kind == Kind::followers) return has_followers(cluster, role);
  return kind != Kind::leader || !has_leader_probe(cluster) ||
         !role.system.deployment.leader.empty();
}

std::vector<const SystemOptions*> systems_of(const Selectors& hosts,
                                             const ClusterOptions& cluster) {
  if (cluster.roles.empty()) return {&cluster.system};
  std::vector<const SystemOptions*> out;
  for (const Selector& host : hosts) {
    for (const Role& role : cluster.roles) {
      if (may_select(host, role, cluster)) out.push_back(&role.system);
    }
  }
  return out;
}

}  // namespace
}  // namespace operating

void await(Kernel& kernel, Agenda& agenda, Duration timeout, std::function<bool()> is_met,
           std::function<void(bool)> then) {
  constexpr Duration kLookEvery = 10ms;
  const Duration pause = std::min(timeout, kLookEvery);
  agenda.after(pause, [&kernel, &agenda, left = timeout - pause, is_met = std::move(is_met),
                       then = std::move(then)]() mutable {
    const bool is_so = is_met();
    if (is_so || left == 0ns) return then(is_so);
    await(kernel, agenda, left, std::move(is_met), std::move(then));
  });
}

void stop_gracefully(Kernel& kernel, Agenda& agenda, Address host, const std::string& signal,
                     Duration timeout, std::function<void(bool)> then) {
  using Stage = Operable::Stage;
  const auto stage = [&kernel, host] {
    const Operable* const machine = kernel.operable(host);
    return machine == nullptr ? Stage::starting : machine->stage();
  };
  if (Operable* const machine = kernel.operable(host)) machine->stop(signal);
  await(
      kernel, agenda, timeout, [stage] { return stage() != Stage::stopping; },
      [&kernel, host, stage, timeout, then = std::move(then)](bool in_time) {
        if (stage() < Stage::stopping) return then(false);
        const bool was_alone = kernel.operable(host)->stops() == 1;
        if (!in_time) {
          const DeclaredDiagnosis warning{
              "stop-timed-out",
              to_name(host) + " did not stop within " + to_text(timeout) + ", and was killed",
              {{"node", to_name(host)}}};
          for (const Fact& each : warning_facts(warning))
            kernel.publish({.node = NodeId(host.value), .client = {}, .incarnation = {}}, each);
        }
        (void)kernel.crash(host, CrashScope::process);
        then(was_alone);
      });
}

ParamSpec signal_param(std::string_view fallback, std::string_view help) {
  return param_spec("signal", ParamType::choice, fallback, help,
                    {"TERM", "KILL", "INT", "QUIT", "HUP", "USR1", "USR2", "STOP", "CONT"});
}

ParamSpec process_param(std::string_view help) {
  return param_spec("process", ParamType::text, operating::kAllProcesses, help);
}

std::string process_of(const Params& params) {
  const auto& name = params.get<std::string>("process");
  return name == operating::kAllProcesses ? "" : name;
}

std::optional<ValueProblem> operating_problem(const Params& params, const Schedule& schedule,
                                              std::string_view hosts, std::string_view command) {
  if (schedule.cluster.system.name != kProgramSystem) {
    return ValueProblem("it needs unmodified programs, such as `system: { program: ./server }`");
  }
  const auto systems = operating::systems_of(params.get<Selectors>(hosts), schedule.cluster);
  const std::string process = params.has("process") ? process_of(params) : "";
  TreeSet<std::string> processes;
  for (const SystemOptions* const system : systems) {
    const std::string wrong =
        command.empty() ? "" : problem_of_words(params.get<std::string>(command), *system);
    if (!wrong.empty()) return ValueProblem(wrong, command);
    if (params.has("output")) {
      const std::string why = problem_of_pattern(params.get<std::string>("output"), *system);
      if (!why.empty()) return ValueProblem(why, "output");
    }
    // A signal skips the nodes without the process, but an upgrade would restart them unchanged.
    if (params.has("program") && !process.empty()) processes.clear();
    const SystemSpec* const spec = spec_of(*system);
    if (params.has("program") && spec != nullptr && spec->problem != nullptr) {
      SystemOptions upgraded = *system;
      upgraded.params.set("command", params.get<std::string>("program"));
      const std::string missing = spec->problem(upgraded);
      if (!missing.empty() && spec->problem(*system).empty()) return ValueProblem(missing, command);
    }
    if (!main_program(*system).empty()) processes.emplace(kMainProcess);
    for (const auto& [name, text] : system->deployment.processes) processes.insert(name);
    if (params.has("program") && !process.empty() && !processes.contains(process)) break;
  }
  if (process.empty() && params.has("program") && processes.size() > 1) {
    return ValueProblem("`process` must say which program changes: " + rejoin::join(processes));
  }
  if (process.empty() || processes.contains(process)) return std::nullopt;
  return ValueProblem(
      "the target has no process `" + process + "`, only " + rejoin::join(processes), "process");
}

}  // namespace rejoin::sim::faults
