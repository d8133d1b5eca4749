#include "sim/faults/operating.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "model/command_words.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/text/listing.hpp"

namespace rejoin::sim::faults {

namespace operating {
namespace {

constexpr std::string_view kAllProcesses = "all";

std::vector<const SystemOptions*> systems_of(const Selectors& hosts,
                                             const ClusterOptions& cluster) {
  using Kind = Selector::Kind;
  std::vector<const SystemOptions*> out;
  for (const Selector& host : hosts) {
    for (const SystemOptions* const system : systems_in(cluster)) {
      const bool names_role = host.kind == Kind::role || host.kind == Kind::random_in_role;
      if (host.kind == Kind::node && system != &system_on(cluster, host.node)) continue;
      if (names_role && system->role != host.argument) continue;
      out.push_back(system);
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
                     Duration timeout, std::function<void()> then) {
  using Stage = Operable::Stage;
  const auto stage = [&kernel, host] {
    const Operable* const machine = kernel.operable(host);
    return machine == nullptr ? Stage::starting : machine->stage();
  };
  if (Operable* const machine = kernel.operable(host)) machine->stop(signal);
  await(
      kernel, agenda, timeout, [stage] { return stage() != Stage::stopping; },
      [&kernel, host, stage, then = std::move(then)](bool /*in_time*/) {
        if (stage() >= Stage::stopping) (void)kernel.crash(host, CrashScope::process);
        then();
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
  std::set<std::string> processes;
  for (const SystemOptions* const system : systems) {
    const std::string wrong =
        command.empty() ? "" : problem_of_words(params.get<std::string>(command), *system);
    if (!wrong.empty()) return ValueProblem(wrong, command);
    const SystemSpec* const spec = spec_of(*system);
    if (params.has("program") && spec != nullptr && spec->problem != nullptr) {
      SystemOptions upgraded = *system;
      upgraded.params.set("command", params.get<std::string>("program"));
      const std::string missing = spec->problem(upgraded);
      if (!missing.empty() && spec->problem(*system).empty()) return ValueProblem(missing, command);
    }
    if (system->params.get<std::string>("command") != "none") processes.emplace(kMainProcess);
    for (const auto& [name, text] : system->deployment.processes) processes.insert(name);
  }
  const std::string process = params.has("process") ? process_of(params) : "";
  if (process.empty() && params.has("program") && processes.size() > 1) {
    return ValueProblem("`process` must say which program changes: " + rejoin::join(processes));
  }
  if (process.empty() || processes.contains(process)) return std::nullopt;
  return ValueProblem(
      "the target has no process `" + process + "`, only " + rejoin::join(processes), "process");
}

}  // namespace rejoin::sim::faults
