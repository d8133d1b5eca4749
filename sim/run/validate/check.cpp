#include "sim/run/validate/check.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/run/run.hpp"
#include "sim/run/timeline/probe_load.hpp"
#include "sim/run/timeline/workload.hpp"
#include "sim/run/validate/contradictions.hpp"
#include "sim/run/validate/resource_limits.hpp"
#include "sim/run/validate/step_times.hpp"
#include "sim/run/validate/value_memory.hpp"
#include "sim/system/long_run.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {
namespace {

using Kind = Selector::Kind;

MonotonicTime after(MonotonicTime time, Duration lasts) {
  return lasts > kForever - time ? kForever : time + lasts;
}

class Checker {
 public:
  explicit Checker(const Schedule& schedule) : schedule_(schedule), system_(system_of(schedule)) {}

  std::vector<Complaint> check() {
    check_cluster();
    for (std::size_t s = 0; s < schedule_.timeline.size(); ++s) {
      const Step& step = schedule_.timeline[s];
      if (!by_label_.emplace(step.label, s).second) {
        complain(step, "two steps are labelled " + step.label);
      }
    }
    for (std::size_t s = 0; s < schedule_.timeline.size(); ++s) check_step(s);
    if (out_.empty()) check_restores();
    if (out_.empty()) check_cost_limits();
    if (out_.empty()) out_ = resource_limit_problems(schedule_, *system_);
    if (out_.empty() && ProbeLoad::is_needed_by(schedule_)) check_probe();
    if (out_.empty()) out_ = contradictions_in(schedule_);
    return std::move(out_);
  }

 private:
  void complain(const Step& step, std::string what, std::string allowed = {}) {
    out_.push_back({.where = step.where, .what = std::move(what), .allowed = std::move(allowed)});
  }
  void complain(std::string what, std::string allowed = {}) {
    out_.push_back({.where = {}, .what = std::move(what), .allowed = std::move(allowed)});
  }

  void check_cluster() {
    if (schedule_.cluster.nodes == 0) complain("a cluster needs at least one node");
    if (schedule_.cluster.founders > schedule_.cluster.nodes)
      complain("there are more initial members (founders) than nodes");
    for (Complaint& each : system_->complaints()) out_.push_back(std::move(each));
    for (const std::string& name : schedule_.check) {
      const InvariantSpec* const spec = Invariants::find(name);
      if (spec == nullptr) {
        complain("unknown invariant " + name);
      } else if (!is_shown(*spec)) {
        complain(name + " checks state that " + system_->title() + " does not expose",
                 "use an invariant that checks client histories, `claim` or stored data");
      }
    }
    for (const auto& [name, params] : schedule_.check_params) check_invariant(name, params);
  }

  [[nodiscard]] bool is_shown(const InvariantSpec& spec) const {
    const FactSet publishes = system_->publishes();
    if (publishes == ~FactSet{0} || spec.traits.reads_claims) return true;
    const auto given = schedule_.check_params.find(std::string(spec.name));
    const Params params =
        given == schedule_.check_params.end() ? default_params(spec.params) : given->second;
    return params.all().size() != spec.params.size() ||  // told below
           (spec.make(params)->interests() & ~publishes) == 0;
  }

  // Complete, nothing else, and of the types that are declared (which defaults show).
  void check_invariant(const std::string& name, const Params& params) {
    if (algo::count(schedule_.check, name) == 0) {
      return complain("parameters of " + name + ", which is not checked");
    }
    const InvariantSpec* spec = Invariants::find(name);
    if (spec == nullptr) return;  // told above
    const Params defaults = default_params(spec->params);
    TreeSet<std::string> declared;
    for (const ParamSpec& param : spec->params) declared.insert(normal_name(param.name));
    for (const std::string& called : declared) {
      const auto given = params.all().find(called);
      const auto usual = defaults.all().find(called);
      if (given == params.all().end()) {
        complain(name + " needs the parameter " + called);
      } else if (usual != defaults.all().end() && given->second.index() != usual->second.index()) {
        complain("the parameter " + called + " of " + name + " has the wrong type");
      }
    }
    for (const auto& [param, value] : params.all()) {
      if (!declared.contains(param)) complain(name + " has no parameter " + param);
    }
  }

  void check_cost_limits() {
    const auto limit = [this](const char* invariant, const char* name) {
      const auto found = schedule_.check_params.find(invariant);
      return found == schedule_.check_params.end() ? kAnyNumber
                                                   : found->second.get<std::int64_t>(name);
    };
    if (limit("returns-to-normal", "factor") == 0)
      complain("the `factor` of returns-to-normal is 0", "1 or more");
    const std::int64_t slowdown = limit("repair-is-bounded", "slowdown");
    if (slowdown < 2)
      complain("no transfer keeps exactly its rate, as this `slowdown` demands", "2 or more");
    if (slowdown != kAnyNumber && schedule_.node.sync.throttle_bytes_per_s == 0)
      complain("`slowdown` needs a configured rate", "set fetch.throttle, or remove `slowdown`");
    if (schedule_.cluster.uptime >= schedule_.limits.virtual_time)
      complain("the run would end during `cluster.uptime`", "raise limits.virtual-time");
  }

  void check_probe() {
    if (schedule_.preload.scale > 1)
      complain("a probe measures latency, which a scaled run does not", "set preload.scale to 1");
    for (const Complaint& each : system_->complaints(ProbeLoad::example(schedule_))) {
      complain("an invariant in `check` needs a probe that reads and writes, but " + each.what,
               each.allowed);
    }
  }

  void check_step(std::size_t s) {
    const Step& step = schedule_.timeline[s];
    for (Complaint& each : system_->complaints(step)) out_.push_back(std::move(each));
    if (const auto* when = std::get_if<trigger::When>(&step.trigger)) check_when(step, *when);
    if (const auto* inject = std::get_if<action::Inject>(&step.action)) {
      check_fault(step, *inject);
    } else if (const auto* end = std::get_if<action::End>(&step.action)) {
      check_end(s, *end);
    } else if (const auto* operate = std::get_if<action::Operate>(&step.action)) {
      if (operate->clients == 0 || operate->clients > schedule_.cluster.clients) {
        complain(step, "the cluster has " + std::to_string(schedule_.cluster.clients) + " clients");
      }
      if (operate->client.value > schedule_.cluster.clients) {
        complain(step, "there is no " + to_name(operate->client) + ": the cluster has " +
                           std::to_string(schedule_.cluster.clients) + " clients");
      }
      if (!operate->client.is_none() && operate->clients != 1) {
        complain(step, "name one client or set `clients`, not both");
      }
      if (operate->direct && operate->via.is_none())
        complain(step, "a direct read needs a node (`via`)");
      if (operate->value_bytes > kValueBytesMax)
        complain(step, "`value-size` must be at most " + to_text(ParamValue(Size{kValueBytesMax})));
    } else if (const auto* workload = std::get_if<action::Workload>(&step.action)) {
      if (auto problem = problem_of(*workload)) complain(step, *std::move(problem));
      const std::uint64_t operations = expected_operations(*workload);
      if (operations > kOperationsMax && workload->model.empty() &&
          !capabilities_of(schedule_).has_node_options) {
        complain(step, "more than " + std::to_string(kOperationsMax) + " operations",
                 "only the built-in node runs longer workloads");
      }
      if (workload->clients > schedule_.cluster.clients) {
        complain(step, "the cluster has " + std::to_string(schedule_.cluster.clients) + " clients");
      }
    }
  }

  void check_when(const Step& step, const trigger::When& when) {
    using What = trigger::When::What;
    const bool of_members =
        when.what == What::removed || when.what == What::joined || when.what == What::leader;
    for (const Selector& each : when.who) {
      if (each.kind == Selector::Kind::twin && of_members) {
        complain(step, "a twin is not a separate member, and never leads its node's cluster");
      }
    }
    if (when.what != What::started && when.what != What::ended) return;
    const auto found = by_label_.find(when.text);
    if (found == by_label_.end()) return complain(step, "no step has the label " + when.text);
    if (when.what == What::ended) (void)ending_fault(step, found->second);
  }

  void check_fault(const Step& step, const action::Inject& inject) {
    const FaultSpec* const fault = Faults::find(inject.fault);
    if (fault == nullptr) return complain(step, "unknown fault " + inject.fault);
    for (const ParamSpec& spec : fault->params) {
      if (inject.params.has(spec.name)) continue;
      return complain(step, inject.fault + " needs the parameter " + std::string(spec.name));
    }
    if (inject.lasts && !fault->ends) {
      complain(step, inject.fault + " is instantaneous, so it takes no duration", "remove `for`");
    }
    if (fault->needs_disk && names_client(*fault, inject.params)) {
      complain(step, inject.fault + " needs a disk, and clients have none",
               "name nodes, or use `nodes` for all of them");
    }
    const bool only_runs_command = !fault->traits.command.empty() && !fault->traits.is_rolling;
    if (fault->of_nodes && !only_runs_command && names_client(*fault, inject.params)) {
      complain(step,
               inject.fault +
                   " applies only to nodes, because a stopped client would forget its operations",
               "name nodes, or use `isolate` to cut a client off");
    }
    if (fault->problem == nullptr) return;
    if (auto problem = fault->problem(inject.params, schedule_)) complain(step, problem->says);
  }

  [[nodiscard]] const action::Inject* injection_of(std::size_t s, std::string_view fault) const {
    const auto* const inject = std::get_if<action::Inject>(&schedule_.timeline[s].action);
    return inject != nullptr && inject->fault == fault ? inject : nullptr;
  }

  void check_restores() {
    std::optional<StepTimes> times;
    for (std::size_t s = 0; s < schedule_.timeline.size(); ++s) {
      const action::Inject* const restore = injection_of(s, "restore");
      if (restore == nullptr || restore->may_miss) continue;
      if (!times) times.emplace(schedule_);
      const auto& name = restore->params.get<std::string>("backup");
      for (const Selector& host : restore->params.get<Selectors>("target")) {
        if (may_have_backup(host, name, *times, s)) continue;
        complain(schedule_.timeline[s],
                 "no earlier step " + (name == "latest" ? "" : "labelled " + name + " ") +
                     "makes a backup of " + to_text(host),
                 "add a `backup` step; a node can only be restored from a backup of its own disk");
      }
    }
  }

  [[nodiscard]] bool may_have_backup(const Selector& host, const std::string& name,
                                     const StepTimes& times, std::size_t restore) const {
    const auto may_be_host = [&host](const Selector& each) {
      return each.kind != Kind::node || host.kind != Kind::node || each.node == host.node;
    };
    for (std::size_t s = 0; s < schedule_.timeline.size(); ++s) {
      const action::Inject* const backup = injection_of(s, "backup");
      if (backup == nullptr || times.in_order(times.of(restore), times.of(s))) continue;
      if (name != "latest" && normal_name(name) != normal_name(schedule_.timeline[s].label))
        continue;
      if (algo::any_of(backup->params.get<Selectors>("target"), may_be_host)) return true;
    }
    return false;
  }

  // Whether the step is a fault that ends; complains about `of`, which assumes it.
  bool ending_fault(const Step& of, std::size_t s) {
    const Step& step = schedule_.timeline[s];
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    const FaultSpec* const fault = inject == nullptr ? nullptr : Faults::find(inject->fault);
    if (inject == nullptr) {
      complain(of, "step " + step.label + " injects no fault that could end");
    } else if (fault != nullptr && !fault->ends) {
      complain(of, inject->fault + " of step " + step.label +
                       " is instantaneous, so it cannot be ended");
    }
    return fault != nullptr && fault->ends;
  }

  void check_end(std::size_t s, const action::End& end) {
    const Step& step = schedule_.timeline[s];
    const auto found = by_label_.find(end.label);
    if (found == by_label_.end()) return complain(step, "no step has the label " + end.label);
    if (!ending_fault(step, found->second)) return;
    const Step& fault = schedule_.timeline[found->second];
    const auto* const begins = std::get_if<trigger::At>(&fault.trigger);
    const auto* const ends = std::get_if<trigger::At>(&step.trigger);
    const auto& lasts = std::get<action::Inject>(fault.action).lasts;
    const bool early =
        begins != nullptr && ends != nullptr ? ends->time <= begins->time : s < found->second;
    if (early && (begins == nullptr || ends != nullptr)) {
      complain(step, "the fault of step " + end.label + " starts after this step, which ends it",
               "end it after it starts");
    } else if (begins != nullptr && ends != nullptr && lasts &&
               ends->time > after(begins->time, *lasts)) {
      complain(step,
               "the fault of step " + end.label + " has already ended: it lasts " +
                   to_text(*lasts) + " from " + to_seconds_text(begins->time) + " on",
               "end it earlier, or remove its `for`");
    }
  }

  static bool names_client(const FaultSpec& fault, const Params& params) {
    for (const ParamSpec& spec : fault.params) {
      if (spec.type != ParamType::hosts) continue;
      for (const Selector& host : params.get<Selectors>(spec.name)) {
        if (host.kind == Kind::client || host.kind == Kind::clients || host.kind == Kind::all) {
          return true;
        }
      }
    }
    return false;
  }

  const Schedule& schedule_;
  const std::unique_ptr<System> system_;
  TreeMap<std::string, std::size_t> by_label_;
  std::vector<Complaint> out_;
};

Complaint too_long(const Schedule& schedule, const RunEstimate& needs, std::uint64_t nodes_bytes,
                   const MemoryLimit& limit) {
  const std::uint64_t parts =
      (needs.bytes() - 1) / std::max<std::uint64_t>(limit.bytes - nodes_bytes, 1) + 1;
  const std::string share = "1/" + grouped(parts);
  return {.where = {},
          .what = "this scenario needs about " + memory_text(nodes_bytes + needs.bytes()) +
                  " of memory (" + memory_text(needs.data_bytes) + " for preloaded keys, " +
                  memory_text(needs.operations_bytes) + " for operations), and " + to_clause(limit),
          .allowed = schedule.preload.empty()
                         ? share + " of the operations would fit"
                         : grouped(schedule.preload.keys.count / parts) + " keys with " + share +
                               " of the operations would fit; or set preload.scale to at least " +
                               grouped(parts * std::max<std::uint32_t>(schedule.preload.scale, 1))};
}

}  // namespace

std::string memory_text(std::uint64_t bytes) {
  if (bytes >> 30U == 0) return grouped(bytes >> 20U) + " MiB";
  const std::uint64_t tenths = ((bytes >> 20U) * 10 + 512) >> 10U;
  return grouped(tenths / 10) + (tenths < 1'000 ? "." + std::to_string(tenths % 10) : "") + " GiB";
}

std::string to_clause(const MemoryLimit& limit) {
  return std::string(limit.of) + " " + memory_text(limit.bytes);
}

std::optional<Complaint> lack_of_memory(const Schedule& schedule, const MemoryLimit& limit) {
  const std::unique_ptr<System> system = system_of(schedule);
  const std::uint64_t bytes = system->memory_bytes();
  if (bytes <= limit.bytes) {
    const RunEstimate needs = system->estimate();
    if (needs.bytes() > limit.bytes - bytes) return too_long(schedule, needs, bytes, limit);
    // An external system, which has no estimate for its nodes, stores values in its own way.
    const std::uint32_t copies =
        bytes == 0 ? 0 : std::min(schedule.node.partitioning.replication, schedule.cluster.nodes);
    const ValueMemory values = value_memory(schedule, copies, limit.bytes - bytes);
    if (values.largest == nullptr || values.bytes <= limit.bytes - bytes) return std::nullopt;
    return Complaint{
        .where = values.largest->where,
        .what = "the values of this scenario (" + memory_text(values.written_bytes) + " in " +
                grouped(values.writes) + " writes) need about " +
                memory_text(bytes + values.bytes) + " of memory, and " + to_clause(limit),
        .allowed =
            "lower `value-size`, or the number of operations or keys; the history keeps "
            "each value that is written or read, and each replica stores its own copy"};
  }
  return Complaint{.where = {},
                   .what = grouped(std::uint64_t{schedule.cluster.nodes}) + " nodes with " +
                           grouped(std::uint64_t{schedule.node.partitioning.partitions}) +
                           " partitions need about " + memory_text(bytes) + " of memory, and " +
                           to_clause(limit),
                   .allowed =
                       "lower cluster.nodes or cluster.partitions; with faults, memory grows with "
                       "the square of the nodes"};
}

std::vector<Complaint> complaints_about(const Schedule& schedule) {
  return Checker(schedule).check();
}

std::vector<std::string> check_schedule(const Schedule& schedule) {
  return texts_of(complaints_about(schedule), [](const Complaint& each) {
    return (each.where.empty() ? "" : each.where + ": ") + each.what +
           (each.allowed.empty() ? "" : " (" + each.allowed + ")");
  });
}

}  // namespace rejoin::sim
