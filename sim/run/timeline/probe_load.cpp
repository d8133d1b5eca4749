#include "sim/run/timeline/probe_load.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace probe_load {
namespace {

constexpr std::uint64_t kKeys = kProbeKeys.size();
constexpr std::uint32_t kClientsMax = 4;
constexpr Duration kThink = 100ms;
// Each failure can take a whole timeout, and more of them would show nothing new.
constexpr std::size_t kFailuresMax = 12;
constexpr Duration kStartMax = 2min;

// The operations of the scenario's steps, apart from direct reads and settings.
struct Usage {
  TreeSet<OperationKind> kinds{};
  TreeSet<NodeId> vias{};
  const action::Workload* model = nullptr;
};

Usage usage_of(const Schedule& schedule) {
  Usage out;
  for (const Step& step : schedule.timeline) {
    if (const auto* const operate = std::get_if<action::Operate>(&step.action)) {
      if (operate->direct || operate->kind == OperationKind::configure) continue;
      out.kinds.insert(operate->kind);
      out.vias.insert(operate->via);
    } else if (const auto* const load = std::get_if<action::Workload>(&step.action)) {
      if (load->model.empty()) {
        for (const auto& [kind, share] : load->mix) out.kinds.insert(kind);
        out.vias.insert(load->via);
      } else if (out.model == nullptr && !load->is_final) {
        out.model = load;
      }
    }
  }
  return out;
}

OperationKind change_of(const Schedule& schedule, const Usage& usage) {
  if (const std::optional<OperationKind> special = system_of(schedule)->special_change())
    return *special;
  for (const OperationKind kind :
       {OperationKind::write, OperationKind::increment, OperationKind::add}) {
    if (usage.kinds.contains(kind)) return kind;
  }
  return OperationKind::write;
}

}  // namespace
}  // namespace probe_load

bool ProbeLoad::is_needed_by(const Schedule& schedule) {
  return schedule.limits.promises && algo::any_of(schedule.check, [](const std::string& name) {
           const InvariantSpec* const spec = Invariants::find(name);
           return spec != nullptr && spec->traits.needs_probes;
         });
}

Step ProbeLoad::example(const Schedule& schedule) {
  const probe_load::Usage usage = probe_load::usage_of(schedule);
  action::Workload load{};
  if (usage.kinds.empty() && usage.model != nullptr) {
    load = *usage.model;
  } else {
    constexpr Share kHalf{.ppm = 500'000};
    load.mix = {{probe_load::change_of(schedule, usage), kHalf}, {OperationKind::read, kHalf}};
    if (usage.vias.size() == 1) load.via = *usage.vias.begin();
  }
  const std::uint32_t founders = schedule.cluster.founders;
  if (founders != 0 && !load.via.is_none() && !is_via_role(load.via) && load.via.value > founders)
    load.via = {};
  load.clients = std::min(schedule.cluster.clients, probe_load::kClientsMax);
  return {.label = kFirstProbeLabel, .trigger = {}, .action = std::move(load), .where = {}};
}

ProbeLoad::ProbeLoad(const RunView& run, EventLoop& loop, Timeline& timeline)
    : run_(run), loop_(loop), timeline_(timeline), step_(example(run.schedule)) {
  // Weaker levels than those of the steps could break the conditions of a guarantee.
  const ClientOptions levels = run.system->weakest_client();
  auto& load = std::get<action::Workload>(step_.action);
  if (!load.model.empty() || !run.world.system().has_levels) return;
  load.read_level = levels.read;
  load.write_level = levels.write;
}

void ProbeLoad::after_fact(MonotonicTime /*at*/, const FactSource& /*source*/, const Fact& fact) {
  const auto* const returned = std::get_if<fact::OperationReturned>(&fact);
  const Operation& operation = returned != nullptr
                                   ? returned->operation
                                   : std::get<fact::OperationAbandoned>(fact).operation;
  if (is_probe(operation)) ended_ = operation;
}

// Even numbers are changes. A read is of the key that was changed longest ago.
ProbeLoad::Outcome ProbeLoad::perform(std::uint64_t number, Duration pause) {
  const auto& load = std::get<action::Workload>(step_.action);
  const ClientId client(static_cast<std::uint32_t>(number / 2 % load.clients) + 1);
  ended_.reset();
  if (load.model.empty()) {
    const bool reads = number % 2 == 1;
    action::Operate one{};
    one.kind = algo::find_if(load.mix, [reads](const auto& each) {
                 return (each.first == OperationKind::read) == reads;
               })->first;
    one.keys = {Key(kProbeKeys.at((number + 1) / 2 % probe_load::kKeys))};
    one.level = reads ? load.read_level : load.write_level;
    one.via = load.via;
    one.client = client;
    one.every = pause;
    timeline_.submit_extra(step_.label, one);
  } else {
    timeline_.submit_extra(step_, client, number + 1, pause);
  }
  while (!ended_) {
    if (!loop_.advance()) return Outcome::stopped;
  }
  const bool has_failed =
      ended_->result == ResultKind::none || ended_->result == ResultKind::unavailable;
  return has_failed ? Outcome::failed : Outcome::served;
}

bool ProbeLoad::run_first() {
  const MonotonicTime deadline = run_.kernel.now() + probe_load::kStartMax;
  Duration pause{};
  for (std::uint64_t key = 0; key < probe_load::kKeys;) {
    const Outcome outcome = perform(2 * key, pause);
    if (outcome == Outcome::stopped) return false;
    if (outcome == Outcome::failed && run_.kernel.now() >= deadline) return true;
    key += outcome == Outcome::served ? 1 : 0;
    pause = outcome == Outcome::served ? 0ms : 500ms;
  }
  return measure();
}

// The unmeasured changes open connections, and wake whatever has gone idle.
bool ProbeLoad::run_later(Duration pause) {
  step_.label = kLaterProbeLabel;
  for (std::uint64_t key = 0; key < probe_load::kKeys; ++key) {
    const Outcome outcome = perform(2 * key, std::exchange(pause, {}));
    if (outcome == Outcome::stopped) return false;
    if (outcome == Outcome::failed) break;
  }
  return measure();
}

// All nodes share the count of reads from memory, so it is listed first, as if it were a host.
std::vector<HostBytes> ProbeLoad::host_bytes() const {
  std::vector<HostBytes> out = run_.kernel.host_bytes();
  out.insert(out.begin(), {.disk_read = run_.running->bytes_read_from_memory()});
  return out;
}

bool ProbeLoad::measure() {
  const Kernel& kernel = run_.kernel;
  Probe probe{.began = kernel.now()};
  for (const auto& [id, node] : run_.world.nodes()) {
    if (node.member && (node.up || run_.world.system().reports_members))
      probe.members.push_back(id);
  }
  std::vector<HostBytes> before = host_bytes();
  for (std::uint64_t number = 0;
       number < kProbeOperations && probe.failed.size() < probe_load::kFailuresMax; ++number) {
    const Outcome outcome = perform(number, probe_load::kThink);
    if (outcome == Outcome::stopped || !ended_) return false;
    (outcome == Outcome::served ? probe.served : probe.failed).push_back(*ended_);
  }
  probe.ended = kernel.now();
  const std::vector<HostBytes> after = host_bytes();
  before.resize(after.size());
  for (std::size_t host = 0; host < after.size(); ++host) {
    probe.node_bytes.push_back(after[host].sent - before[host].sent);
    probe.disk_read_bytes.push_back(after[host].disk_read - before[host].disk_read);
    probe.disk_written_bytes.push_back(after[host].disk_written - before[host].disk_written);
  }
  results_.push_back(std::move(probe));
  return true;
}

}  // namespace rejoin::sim
