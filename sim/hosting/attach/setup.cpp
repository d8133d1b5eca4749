#include "sim/hosting/attach/setup.hpp"

#include <algorithm>
#include <utility>

#include "model/check.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/unmet.hpp"
#include "sim/faults/operating.hpp"
#include "sim/system/targets.hpp"

namespace rejoin::sim {

namespace {

// For a leader, or for programs that listen to be ready.
constexpr Duration kSetupPatience = 2min;

}  // namespace

RunningSystem::Readiness Setup::run() {
  is_under_way_ = true;
  // `listens-within` usually ends this wait much sooner.
  wait(
      schedule_.limits.patience, [this] { return first_host_below(Operable::Stage::listening); },
      [this] { run_next(); });
  while (is_under_way_ && !loop_.is_aborted()) {
    if (!loop_.step()) return {.end = loop_.bound()};
  }
  if (loop_.is_aborted() || !error_.empty()) return {.end = End::aborted};
  return {.delayed = kernel_.now()};
}

void Setup::add_to(RunRecord& record) const {
  if (error_.empty()) return;
  record.warn({"setup-failed", std::string(kSetupError) + error_, {{"setup", "failed"}}});
}

bool Setup::takes_control(std::uint64_t id) {
  if (!is_under_way_) return false;
  CHECK_THAT(id < acts_.size());
  std::exchange(acts_[static_cast<std::size_t>(id)], {})();
  return true;
}

void Setup::after(Duration delay, std::function<void()> act) {
  kernel_.control_at(kernel_.now() + delay, acts_.size(), acts_.size());
  acts_.push_back(std::move(act));
}

void Setup::wait(Duration timeout, const std::function<std::string()>& obstacle,
                 const std::function<void()>& then) {
  faults::await(
      kernel_, *this, timeout, [this, obstacle] { return obstacle().empty() || !error_.empty(); },
      [this, timeout, obstacle, then](bool in_time) {
        if (!error_.empty()) return;
        in_time ? then() : fail(obstacle() + " after " + to_text(timeout) + probe_outcome());
      });
}

std::string Setup::first_host_below(Operable::Stage stage) {
  std::string out;
  for (const Address host : kernel_.hosts()) {
    const Operable* const machine = kernel_.operable(host);
    if (machine == nullptr) continue;
    if (std::string problem = machine->setup_problem(); !problem.empty()) fail(std::move(problem));
    if (!out.empty() || machine->stage() >= stage) continue;
    out = to_name(host) +
          (stage == Operable::Stage::ready ? " has not passed `ready`" : " does not listen");
  }
  return out;
}

// Empty if there is a leader.
std::string Setup::probe_outcome() const {
  if (!has_leader_probe(schedule_.cluster) || !world_.leader().is_none()) return {};
  for (const Address host : kernel_.hosts()) {
    const Operable* const machine = kernel_.operable(host);
    const std::string outcome = machine == nullptr ? "" : machine->last_probe();
    if (!outcome.empty()) return "; the last `leader` probe on " + to_name(host) + ' ' + outcome;
  }
  return "; no node has shown that it leads";
}

void Setup::run_next() {
  if (next_command_ == schedule_.cluster.setup.size()) return finish();
  const action::Inject& command = schedule_.cluster.setup[next_command_++];
  const auto hosts = [this, &command] {
    return resolve(command.params.get<Selectors>("on"),
                   {.schedule = schedule_, .kernel = kernel_, .world = world_, .label = "setup"});
  };
  const std::string obstacle =
      "`on` of `" + command.params.get<std::string>("command") + "` matches no node";
  wait(
      kSetupPatience, [hosts, obstacle] { return hosts().empty() ? obstacle : ""; },
      [this, hosts, &command] {
        FaultSite site{.kernel = kernel_,
                       .params = command.params,
                       .key = {},
                       .agenda = *this,
                       .hosts = {{"on", hosts()}},
                       .resolve = [hosts](const Selectors& /*on*/) { return hosts(); }};
        (void)Faults::find(command.fault)->inject(site);
      });
}

void Setup::release_step(const std::string& unmet) {
  unmet.empty() ? run_next() : fail("expected " + unmet);
}

void Setup::finish() {
  const auto obstacle = [this] {
    const bool lacks_leader = has_leader_probe(schedule_.cluster) && world_.leader().is_none();
    const std::string unready = first_host_below(Operable::Stage::ready);
    return unready.empty() && lacks_leader ? "`leader` has found no leader" : unready;
  };
  Duration patience = kSetupPatience;
  for (const SystemOptions* const system : systems_in(schedule_.cluster))
    patience = std::max(patience, system->params.get<Duration>("listens_within"));
  wait(patience, obstacle, [this] {
    after(1s - kernel_.now().time_since_epoch() % 1s, [this] { is_under_way_ = false; });
  });
}

void Setup::on_failure(const FactSource& source, const fact::ProgramFailed& failure) {
  const ProgramCrash& crash = failure.crash;
  std::string words;
  if (!crash.error.empty())
    words += (crash.is_error_doubtful ? "\n" : "\nrejoin: error: ") + crash.error;
  for (std::size_t n = 0; n < crash.frames.size(); ++n)
    words += "\nrejoin: stack: #" + std::to_string(n) + ' ' + crash.frames[n];
  for (const OutputLine& line : failure.output) words += '\n' + line.text;
  fail((source.node.is_none() ? to_name(source.client) : to_name(source.node)) + ": " +
       failure.how + (words.empty() ? "" : "; its output:" + words));
}

void Setup::fail(std::string error) {
  if (error_.empty()) error_ = std::move(error);
  is_under_way_ = false;
}

}  // namespace rejoin::sim
