// Reads and writes the keys of an unmodified program that are more than one value.

#include "model/command_words.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/print.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

namespace {

void read_processes(ReadContext& in, const Tree& map, Deployment& out) {
  if (!want_map(in, map, "processes")) return;
  for (const Entry& entry : map.entries) {
    if (!is_label(entry.key) || entry.key == kMainProcess || entry.key == "all") {
      in.problems.add(entry.mark, "`" + entry.key + "` cannot be the name of a process",
                      "use letters, digits and `-`; `main` and `all` are taken");
    }
    out.processes[entry.key] = read_command(in, entry.value, entry.key);
  }
}

void read_leader(ReadContext& in, const Tree& value, Deployment& deployment) {
  LeaderProbe& out = deployment.leader;
  if (value.is_scalar() && value.text != "none" && !is_request(value.text)) {
    out.request.command = read_command(in, value, "leader");
    return;
  }
  const std::size_t problems = in.problems.size();
  out.request = read_request(in, value, "leader", kRequestForm, known_keys(kLeaderProbeForm));
  read_known(in, value, kLeaderProbeForm, out);
  if (in.problems.size() != problems) return;
  check_probe_command(in, value, out.request);
  for (const std::string key : {"every", "until"}) {
    if (value.find(key) == nullptr || (key == "until") != out.logged.empty()) continue;
    in.problems.add(
        value.find(key)->mark,
        "`" + key + "` applies only to " + (key == "until" ? "`logged`" : "`request` and `run`"));
  }
  for (const auto& [key, pattern] :
       {std::pair("output", out.matches), std::pair("logged", out.logged),
        std::pair("until", out.until)}) {
    const std::string problem = problem_of_pattern(pattern, in.schedule.cluster.system);
    if (value.find(key) != nullptr && !problem.empty())
      in.problems.add(value.find(key)->mark, problem);
  }
  if (out.every < 10ms)
    in.problems.add(mark_of(value, "every", value.mark), "`every` must be at least 10ms");
}

Tree leader_tree(const Deployment& deployment) {
  const LeaderProbe& probe = deployment.leader;
  Tree map = write_form(kLeaderProbeForm, probe, write_form(kRequestForm, probe.request));
  if (map.entries.size() != 1 || probe.request.empty()) return map;
  const Tree& text = map.entries.front().value;
  return is_request(text.text) == probe.request.command.empty() ? text : map;
}

}  // namespace

const Form<Deployment> kDeploymentForm = with_container_keys({
    {"processes", "named-texts",
     "Commands by name, which run side by side, instead of `program` or beside it",
     by<read_processes>, as_text<&Deployment::processes>},
    {"first-start", "strings",
     "Commands that prepare each empty disk before the processes start. After a failure, {data} is "
     "emptied and they are repeated; failing for `listens-within` is a setup error",
     [](ReadContext& in, const Entry& entry, Deployment& out) {
       for (const Tree& item : one_or_many(entry.value)) {
         out.first_start.push_back(read_command(in, item, "first-start"));
       }
     },
     as_text<&Deployment::first_start>},
    {"leader", "leader-probe",
     "How to tell whether a node leads: a request such as GET :8008/primary, a command, or a map. "
     "Of several leaders, `leader` is the newest",
     by<read_leader>, leader_tree},
    {"driver", "string",
     "Your client program, which runs on a machine of each client, reaches the nodes over the "
     "network, and gets each operation that has no request",
     [](ReadContext& in, const Entry& entry, Deployment& out) {
       out.driver = read_command(in, entry.value, "driver");
     },
     as_text<&Deployment::driver>},
    {"dotenv", "string",
     "A file of NAME=value lines, from which {env:NAME} is filled in when a process starts",
     into<&Deployment::dotenv>, as_text<&Deployment::dotenv>},
    {"per-node", "per-node", "How single nodes differ, by their names", by<read_variants>,
     variants_tree},
});

// Besides the keys of a request, whose `output` it replaces.
const Form<LeaderProbe> kLeaderProbeForm = {
    {"output", "string", "A pattern that the reply or the output must also contain",
     into<&LeaderProbe::matches>, as_text<&LeaderProbe::matches>},
    member<&LeaderProbe::every>("every", "duration",
                                "Time between two probes, within which each must succeed"),
    {"logged", "string", "A pattern of the line that a node logs when it starts to lead",
     into<&LeaderProbe::logged>, as_text<&LeaderProbe::logged>},
    {"until", "string",
     "A pattern of the line that ends its leadership (default: another node logs `logged`)",
     into<&LeaderProbe::until>, as_text<&LeaderProbe::until>},
};

// The settings and the roles have been read.
std::string read_command(ReadContext& in, const Tree& value, std::string_view name) {
  const auto text = read_as<std::string>(in, value, name, ParamType::text);
  const std::string problem = text ? problem_of_words(*text, in.schedule.cluster.system) : "";
  if (!problem.empty()) in.problems.add(value.mark, "`" + std::string(name) + "`: " + problem);
  return text.value_or("");
}

// A setting that no placeholder names is a typing mistake, or an override that changes nothing.
void check_settings(ReadContext& in) {
  if (!in.problems.empty() || in.references.settings.empty()) return;
  std::string templates;
  for (const SystemOptions* const system : systems_in(in.schedule.cluster)) {
    const SystemSpec* const spec = spec_of(*system);
    if (spec == nullptr || spec->templates == nullptr) return;
    templates += spec->templates(*system);
  }
  for (const Tree* const steps : {in.file.find("cluster")->find("setup"), in.file.find("timeline"),
                                  in.file.find("nemesis")}) {
    if (steps != nullptr) templates += print_flow(*steps);
  }
  for (const auto& [name, mark] : in.references.settings) {
    if (templates.find('{' + name + '}') != std::string::npos) continue;
    if (is_ignored(name)) {
      in.notes.insert(to_text(mark) + ": `" + name +
                      "` in `settings` is ignored, because no command uses it");
      continue;
    }
    in.problems.add(mark, "`" + in.schedule.cluster.system.name + "`: no command has {" + name +
                              "}, which `settings` gives a value");
  }
}

}  // namespace rejoin::sim
