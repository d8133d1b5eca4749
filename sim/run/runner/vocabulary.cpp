#include "sim/run/vocabulary.hpp"

#include "model/algo.hpp"
#include "model/records/metrics.hpp"
#include "sim/faults/fault.hpp"
#include "sim/history/workload.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/run/run.hpp"
#include "sim/system/plugins.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace {

void describe_for_files(const FaultSpec& spec, Vocabulary::Plugin& plugin) {
  plugin.fault_class = to_name(spec.kind);
  plugin.ends = spec.ends;
  plugin.needs_disk = spec.needs_disk;
  plugin.destroys = spec.destroys;
  plugin.of_builtin_node = spec.of_builtin_node;
  plugin.nemesis = spec.nemesis;
  plugin.traits = spec.traits;
  if (spec.problem != nullptr) plugin.problem = spec.problem;
}

std::vector<Vocabulary::Plugin> workloads() {
  std::vector<Vocabulary::Plugin> out;
  for (const history::Workload& each : history::Workloads::all()) {
    out.push_back(
        {.name = std::string(each.name), .params = each.params(), .help = std::string(each.help)});
  }
  return out;
}

std::vector<std::string> metrics() {
  std::vector<std::string> out;
  for (const MetricSpec& spec : metric_specs()) out.emplace_back(spec.name);
  return out;
}

}  // namespace

Vocabulary linked_vocabulary() {
  Vocabulary out;
  out.faults = plugins_of<FaultSpec>(describe_for_files);
  out.invariants = plugins_of<InvariantSpec>();
  out.workloads = workloads();
  out.metrics = metrics();
  out.check = &check_schedule;
  for (const SystemKind& kind : SystemKinds::all()) {
    if (kind.add_plugins != nullptr) {
      kind.add_plugins(out);
    } else {
      out.systems.push_back({std::string(kind.name), kind.params, std::string(kind.help)});
    }
  }
  algo::stable_sort(out.systems, {}, &Vocabulary::Plugin::name);
  return out;
}

}  // namespace rejoin::sim
