// Registered systems (model/system.hpp) as what sim/run knows of any system.
#include <algorithm>
#include <array>
#include <memory>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"
#include "sim/hosting/attach/own_replica.hpp"
#include "sim/hosting/attach/own_run.hpp"
#include "sim/hosting/inspect/inspection_problems.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/system/plugins.hpp"
#include "sim/system/system.hpp"
#include "sim/system/targets.hpp"

namespace rejoin::sim {

namespace {

constexpr FactSet kOfReplicas =
    fact_set<fact::Claimed, fact::LeadingShown, fact::Logged, fact::Warned, fact::ProgramFailed,
             fact::ReplayMayDiffer, fact::RecordWritten, fact::StoreDurable,
             fact::StoreRecovered>();

// Invariants.
constexpr std::array<std::string_view, 4> kOfSeveralValues = {
    "merge-never-regresses", "monotonic-writes", "siblings-bounded", "writes-follow-reads"};

bool has_param_value(const Params& params, std::string_view name, const ParamValue& value) {
  const auto given = params.all().find(name);
  return given != params.all().end() && given->second == value;
}

// Whether a step could ever be told of it.
bool is_shown(trigger::When::What what) {
  using What = trigger::When::What;
  switch (what) {
    case What::leader:
    case What::started:
    case What::sync_requested:
    case What::sync_completed:
    case What::ended:
    case What::crashed:
    case What::halted:
    case What::logged:
    case What::acknowledged:
      return true;
    case What::removed:
    case What::joined:
    case What::rebalanced:
    case What::repair_started:
    case What::repair_completed:
    case What::storage_corrupt:
    case What::gate_opened:
    case What::hook_fired:
    case What::upgraded:
    case What::suspected:
    case What::declared_down:
    case What::committed_index:
    case What::committed_count:
      return false;
  }
  CHECK_THAT(false);
  return false;
}

// Of a host of programs: the program. The others by their name.
std::string title_of(const SystemOptions& options) {
  const SystemSpec* const spec = spec_of(options);
  if (spec == nullptr) return options.name;
  std::string out = options.name;
  std::string more;
  for (const ParamSpec& param : spec->params) {
    const auto given = options.params.all().find(param.name);
    if (given == options.params.all().end()) continue;
    std::string text = to_text(given->second);
    if (spec->takes_settings || spec->is_program) {
      // A real program's options say little about which one it is.
      if (&param == &spec->params.front()) {
        if (options.name == kProgramSystem && !main_program(options).empty())
          text = main_program(options);
        out = spec->is_program ? text.substr(0, std::min(text.find(" -"), text.find(" {"))) : text;
      }
    } else if (text != param.fallback) {
      append_item(more, std::string(param.name) + ": " + text);
    }
  }
  for (const auto& [name, command] : options.deployment.processes) {
    out = out == "none" ? name : out + " + " + name;
  }
  for (const auto& [name, value] : options.settings) append_item(more, name + ": " + value);
  return more.empty() ? out : out + " (" + more + ")";
}

void add_registered_systems(Vocabulary& vocabulary) {
  const auto describe = [](const SystemSpec& spec, Vocabulary::Plugin& plugin) {
    plugin.takes_settings = spec.takes_settings;
    if (spec.problem == nullptr) return;
    plugin.problem = [&spec](const Params& /*of the schedule*/,
                             const Schedule& schedule) -> std::optional<ValueProblem> {
      std::string says = spec.problem(schedule.cluster.system);
      if (says.empty()) return std::nullopt;
      return ValueProblem(std::move(says));
    };
  };
  for (Vocabulary::Plugin& each : plugins_of<SystemSpec>(describe))
    vocabulary.systems.push_back(std::move(each));
}

ValueSearch& value_search() {
  static ValueSearch registered = nullptr;
  return registered;
}

class OwnSystem final : public System {
 public:
  explicit OwnSystem(const Schedule& schedule)
      : System(schedule), options_(schedule.cluster.system), spec_(spec_of(options_)) {}

  [[nodiscard]] std::unique_ptr<RunningSystem> attach(const RunPorts& run) override {
    spins_ = {.turns = std::move(spins_.turns), .is_exact = run.wishes.can_restart};
    return run_own_system(run, spins_);
  }
  [[nodiscard]] bool may_restart() const override { return spec_ != nullptr && spec_->is_program; }
  [[nodiscard]] bool must_restart() const override { return spins_.must_restart; }

  [[nodiscard]] ClientOptions client_options() const override {
    ClientOptions options = System::client_options();
    if (recognises_retries()) options.tries = schedule_.client.tries;
    return options;
  }
  // Maelstrom's messages travel as datagrams, but have no size limit.
  [[nodiscard]] NetworkOptions network(NetworkOptions given) const override {
    if (has_trait(options_, &SystemSpec::has_large_datagrams) &&
        given.mtu_bytes == NetworkOptions{}.mtu_bytes) {
      given.mtu_bytes = 0;
    }
    return given;
  }
  [[nodiscard]] std::string title() const override { return title_of(options_); }
  // For programs, doubts() says so before they run.
  [[nodiscard]] bool may_show_leader() const override {
    return spec_ != nullptr && !spec_->is_program;
  }
  [[nodiscard]] bool answers_direct_reads() const override {
    return sim::answers_direct_reads(schedule_);
  }
  [[nodiscard]] bool has_processes() const override {
    return spec_ != nullptr && spec_->is_program;
  }
  [[nodiscard]] PacketKind packet_kind(ByteView frame) const override {
    constexpr std::size_t kFullSegmentBytes = 1'400;
    if (spec_->inspect_packet == nullptr) return PacketKind::message;
    const OpenedMessage message = open_message(frame);
    if (message.packet.opens) return PacketKind::handshake;
    const bool is_full = message.packet.is_segment && message.data.size() >= kFullSegmentBytes;
    return message.data.empty() || is_full ? PacketKind::other : PacketKind::message;
  }
  [[nodiscard]] std::unique_ptr<ValueReader> value_reader(ValueLog& log) const override {
    return value_search() == nullptr ? System::value_reader(log) : value_search()(log);
  }

  [[nodiscard]] ClusterShape shape() const override {
    ClusterShape out = System::shape();
    for (const SystemOptions* const system : systems_in(schedule_.cluster)) {
      const LeaderProbe& probe = system->deployment.leader;
      if (probe.empty()) continue;
      const bool never_ends = !probe.logged.empty() && probe.until.empty();
      out.leaders = never_ends ? ClusterShape::Leaders::only_newest : ClusterShape::Leaders::newest;
    }
    return out;
  }
  [[nodiscard]] FactSet publishes() const override {
    const FactSet facts = kFactsOfAnyRun | kOfReplicas;
    return spec_ != nullptr && spec_->is_program ? facts | fact_set<fact::Asserted>() : facts;
  }

  [[nodiscard]] std::vector<std::string> always_checked() const override {
    if (has_setup_phase(schedule_.cluster)) return {"assertions-hold", "programs-behave"};
    return {"programs-behave"};
  }

  [[nodiscard]] std::vector<std::string> doubts() const override {
    if (spec_ == nullptr) return {};
    std::vector<std::string> out;
    if (spec_->doubts != nullptr) out = spec_->doubts(options_);
    if (spec_->has_tcp && schedule_.network.stream != StreamOptions{}) {
      out.emplace_back(
          "`network.stream` affects only the connections of rejoin's clients: programs have the "
          "TCP of Linux, with its timeouts");
    }
    const std::uint64_t mtu = schedule_.network.mtu_bytes;
    if (spec_->has_tcp && mtu != 0 && mtu < 1'500) {
      out.emplace_back(
          "`network.mtu` is below 1500B, so full TCP segments of programs are dropped");
    }
    const ClusterOptions& cluster = schedule_.cluster;
    if (spec_->name == kProgramSystem && !has_setup_phase(cluster) && !hides_spares(cluster) &&
        !is_initial_member(cluster, NodeId(cluster.nodes))) {
      out.emplace_back(
          "clients and {peers} include nodes that have not joined; `cluster.hide-spares: true` "
          "leaves them out");
    }
    const bool hides_leader = spec_->is_program && !has_leader_probe(schedule_.cluster);
    if (const Step* const step = hides_leader ? first_step_at_leader(schedule_) : nullptr) {
      out.push_back(
          "step " + step->label +
          " targets `leader`, which matches no node: rejoin cannot tell which program leads" +
          (spec_->name == kProgramSystem ? " without `cluster.system.leader`" : ""));
    }
    return out;
  }

  [[nodiscard]] std::vector<Complaint> complaints() const override {
    std::vector<Complaint> out;
    const auto complain = [&out](std::string what, std::string allowed) {
      out.push_back({.where = {}, .what = std::move(what), .allowed = std::move(allowed)});
    };
    if (spec_ == nullptr) {
      complain("unknown system " + options_.name, "`rejoin list systems` lists them");
      return out;
    }
    for (const ParamSpec& param : spec_->params) {
      if (!options_.params.has(param.name)) {
        complain(options_.name + " needs the parameter " + std::string(param.name),
                 std::string(param.help));
      }
    }
    for (const SystemOptions* const system : systems_in(schedule_.cluster)) {
      const SystemSpec* const spec = spec_of(*system);
      if (!out.empty() || spec == nullptr || spec->problem == nullptr) continue;
      if (std::string wrong = spec->problem(*system); !wrong.empty()) {
        complain(system->name + ": " + wrong, "");
      }
    }
    if (!schedule_.node.sync.mechanisms.empty()) {
      complain("sync mechanisms need the built-in node, but `cluster.system` runs " +
                   options_.name + " instead",
               "remove `sync`");
    }
    for (const std::string& name : schedule_.check) {
      if (algo::count(kOfSeveralValues, name) == 0) continue;
      complain(name + " checks reads that return several values, but " + options_.name +
                   " returns only one",
               "linearizable, read-your-writes, monotonic-reads, or another");
    }
    if (schedule_.client.tries > 1 && !recognises_retries()) {
      complain("client.tries makes clients retry, but " + options_.name +
                   " does not declare that it detects duplicate requests",
               "remove `tries`, or set `retries: true` if the system does");
    }
    if (out.empty()) out = inspection_problems(schedule_);
    return out;
  }

  [[nodiscard]] std::vector<Complaint> complaints(const Step& step) const override {
    std::vector<Complaint> out;
    const auto complain = [&](std::string what, std::string allowed) {
      out.push_back({.where = step.where, .what = std::move(what), .allowed = std::move(allowed)});
    };
    if (spec_ == nullptr) return out;
    out = inspection_problems(schedule_, step);
    const auto* const when = std::get_if<trigger::When>(&step.trigger);
    const bool awaits_upgrade = when != nullptr && when->what == trigger::When::What::upgraded &&
                                spec_->name == kProgramSystem;
    if (when != nullptr && !is_shown(when->what) && !awaits_upgrade) {
      complain("step " + step.label + " waits for an event that only the built-in node reports",
               "leader, logged, started, ended, crashed, halted, sync-requested, sync-completed, "
               "quiet, acknowledged");
    }
    if (const auto* inject = std::get_if<action::Inject>(&step.action)) {
      const FaultSpec* const fault = Faults::find(inject->fault);
      // No preset draws `join` or `leave` here, but nodes of any system can come and go.
      if (fault != nullptr && fault->of_builtin_node && !fault->traits.adds_member &&
          !fault->traits.drains) {
        const bool has_counterpart = fault->traits.is_rolling && spec_->name == kProgramSystem;
        complain(inject->fault + " is for the built-in node",
                 has_counterpart ? "upgrade-program" : "another fault");
      }
      if (has_param_value(inject->params, "wipe", std::string("consensus")) ||
          has_param_value(inject->params, "wipe", std::string("data"))) {
        complain("only the built-in node separates consensus files from data files",
                 "wipe: true, or half");
      }
    }
    TreeSet<OperationKind> kinds;
    bool has_level = false;
    bool is_level_ignored = false;  // by a request
    const SystemOptions& system = schedule_.cluster.system;
    if (const auto* operate = std::get_if<action::Operate>(&step.action)) {
      kinds.insert(operate->kind);
      has_level = operate->level.has_value();
      is_level_ignored = has_level && !driver_gets(system, operate->kind, operate->direct);
    } else if (const auto* workload = std::get_if<action::Workload>(&step.action)) {
      for (const auto& [kind, share] : workload->mix) kinds.insert(kind);
      has_level = workload->read_level || workload->write_level;
      const auto gets = [&](OperationKind kind) {
        return driver_gets(system, workload->model.empty() ? kind : OperationKind::transaction);
      };
      is_level_ignored = (workload->read_level && !gets(OperationKind::read)) ||
                         (workload->write_level && !gets(OperationKind::write));
      if (!workload->model.empty() && spec_->model_problem != nullptr) {
        std::string what = spec_->model_problem(options_, workload->model, workload->model_params);
        if (!what.empty()) complain(std::move(what), "");
      }
    }
    for (const OperationKind kind : kinds) {
      if (!takes(kind)) {
        complain(options_.name + " does not support " + std::string(to_name(kind)),
                 operations_text());
      } else if (spec_->lacks != nullptr) {
        const std::string lacks = spec_->lacks(options_, kind);
        if (!lacks.empty()) complain("`system` does not say " + lacks, "");
      }
    }
    if (has_level && system_with_driver(schedule_.cluster) == nullptr) {
      complain("only the built-in node has consistency levels",
               "remove the level, or let a `driver` interpret it");
    } else if (is_level_ignored) {
      complain("this operation has a request, which does not get its level",
               "remove the level, or remove the request so that the `driver` gets the operation");
    }
    return out;
  }

 private:
  [[nodiscard]] bool recognises_retries() const {
    return spec_->recognises_retries || has_param_value(options_.params, "retries", true);
  }
  [[nodiscard]] bool takes(OperationKind kind) const {
    const auto& more = spec_->operations;
    return kind == OperationKind::read || kind == OperationKind::write ||
           algo::find(more, kind) != more.end();
  }
  [[nodiscard]] std::string operations_text() const {
    std::string out = "read, write";
    for (const OperationKind kind : spec_->operations) out += ", " + std::string(to_name(kind));
    return out;
  }

  const SystemOptions& options_;
  const SystemSpec* spec_;  // null: it is not registered
  KnownSpins spins_;
};

[[maybe_unused]] const bool registered_kind = register_system_kind(
    {.name = SystemKind::kAnyOtherName,
     .help = "handlers, libraries, programs and the other systems of model/system.hpp",
     .make = [](const Schedule& schedule) -> std::unique_ptr<System> {
       return std::make_unique<OwnSystem>(schedule);
     },
     .add_plugins = &add_registered_systems});

}  // namespace

bool register_value_search(ValueSearch search) {
  CHECK_THAT(value_search() == nullptr);
  value_search() = search;
  return true;
}

}  // namespace rejoin::sim
