#include "sim/servers/host/supervisor/supervisor.hpp"
#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/host/date_hint.hpp"

#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <utility>
#include <vector>

#include "model/command_words.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/operator.hpp"
#include "sim/servers/linux/descriptors/standard_streams.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"

namespace rejoin::sim::real {

namespace supervising {
namespace {

// In the root directory, because some programs accept nothing foreign among their data.
constexpr const char* kPreparedMarker = ".first-start-done";
constexpr std::size_t kOutputBytesMax = 16U << 20U;
constexpr Duration kFirstStartMax = 5min;  // for one command, unless `listens-within` is longer
// A process may take this long to act on a signal (systemd's default), or after its step has ended.
constexpr Duration kShutdownMax = 90s;
constexpr Duration kShutdownAfterStepMax = 5s;
constexpr int kLooksBeforeHaltMax = 500;
constexpr std::uint64_t kNoStep = UINT64_MAX;

int signal_named(const std::string& name) {
  static const TreeMap<std::string, int> kSignals = {
      {"TERM", SIGTERM}, {"KILL", SIGKILL}, {"INT", SIGINT},   {"QUIT", SIGQUIT}, {"HUP", SIGHUP},
      {"USR1", SIGUSR1}, {"USR2", SIGUSR2}, {"STOP", SIGSTOP}, {"CONT", SIGCONT}};
  return kSignals.at(name);
}

bool asks_to_end(int signal) {
  return signal == SIGTERM || signal == SIGKILL || signal == SIGINT || signal == SIGQUIT;
}

// Whether a process that was asked to end has ended as programs usually do then. Shells and the JVM
// add 128 to the signal, and Go answers SIGQUIT with status 2.
bool is_orderly(int status, int signal) {
  if (WIFSIGNALED(status)) return asks_to_end(WTERMSIG(status));
  const int code = WEXITSTATUS(status);
  return code == 0 || asks_to_end(code - 128) || (signal == SIGQUIT && code == 2);
}

// Where the first word that is no assignment begins and ends.
std::pair<std::size_t, std::size_t> place_of_executable(const std::string& command) {
  std::size_t begin = 0;
  for (std::size_t end = 0; end < command.size();) {
    end = std::min(command.find(' ', end + 1), command.size());
    const auto words = split_words(command.substr(begin, end - begin));
    if (!words) continue;  // within quotes
    if (!words->empty() && !is_assignment(words->front())) return {begin, end};
    begin = end + 1;
  }
  return {0, command.size()};
}

// Configuration files, which the disk does not hold, stay.
void remove_written_below(FileSystem& files, const DentryPtr& directory, Nanoseconds now) {
  std::vector<DentryPtr> all = files.changed();
  for (; !all.empty(); all.pop_back()) {
    const DentryPtr& each = all.back();
    if (each == directory || !each->is_within(*directory)) continue;
    (void)files.remove(each, each->inode->is_directory(), now);
  }
}

}  // namespace
}  // namespace supervising

TreeMap<std::string, std::string> process_commands(const SystemOptions& options,
                                                   bool is_first_node) {
  TreeMap<std::string, std::string> out = options.deployment.processes;
  std::string main = text_param(options, "command");
  const std::string more = text_param(options, is_first_node ? "first" : "others");
  if (!main.empty()) out.emplace(kMainProcess, more.empty() ? main : main + ' ' + more);
  return out;
}

// ---- Starting ------------------------------------------------------------------------------

void Supervisor::launch(std::function<void(bool)> launched) {
  if (stops_ != 0) return;
  launched_ = std::move(launched);
  order_.await_turn([this] { begin(); });
}

void Supervisor::begin() {
  FileSystem& files = node_.os().files();
  if (node_.options().deployment.first_start.empty() ||
      files.child(files.root(), supervising::kPreparedMarker) != nullptr) {
    return start_services();
  }
  preparing_since_ = node_.now();
  prepare_disk(0);
}

void Supervisor::prepare_disk(std::size_t command) {
  const std::vector<std::string>& all = node_.options().deployment.first_start;
  if (stops_ != 0) return;
  if (command == all.size()) return finish_preparing();
  FileSystem& files = node_.os().files();
  if (const auto data = resolve(files, std::string(kDataFolder)); data && command == 0) {
    supervising::remove_written_below(files, *data, node_.os().wall_now());
  }
  const auto errand = std::make_shared<Errand>(Errand{.command = all[command]});
  const Duration patience = node_.options().params.get<Duration>("listens_within");
  const Duration limit = std::max(patience, supervising::kFirstStartMax);
  node_.after(limit, [this, errand, limit] {
    if (errand->is_over) return;
    setup_problem_ = '`' + errand->command + "` has not ended after " + rejoin::to_text(limit) +
                     (errand->output.empty() ? "" : "; its output:\n" + errand->last_lines());
    warn("first-start-hangs", "`first-start` hangs in `" + errand->command + '`');
  });
  run_now(errand, [this, errand, command, patience] {
    if (errand->failure.empty()) return prepare_disk(command + 1);
    if (node_.now() - preparing_since_ >= patience.count() && setup_problem_.empty()) {
      // After setup, a fault may be the reason.
      warn("first-start-fails",
           "`first-start` keeps failing: `" + errand->command + "` ends with " + errand->failure);
      setup_problem_ = '`' + errand->command + "` still ends with " + errand->failure + " after " +
                       rejoin::to_text(patience) + " (`listens-within`)" +
                       (errand->output.empty() ? "" : "; its output:\n" + errand->last_lines());
    }
    node_.after(1s, [this] { prepare_disk(0); });
  });
}

void Supervisor::finish_preparing() {
  const auto when_durable = [this](std::function<void()> then) {
    node_.sync_disk([this, then = std::move(then)](bool is_ok) {
      is_ok ? then() : node_.machine().halt("its disk failed during `first-start`");
    });
  };
  when_durable([this, when_durable] {
    FileSystem& files = node_.os().files();
    (void)files.create(files.root(), supervising::kPreparedMarker, S_IFREG | 0644,
                       node_.os().wall_now());
    when_durable([this] { start_services(); });
  });
}

TreeMap<std::string, std::string> Supervisor::commands() const {
  const SystemOptions& options = node_.options();
  const NodeId self = node_.machine().node();
  const auto& peers =
      options.role.empty() ? node_.machine().nodes() : options.roles.at(options.role);
  if (order_.has_completed()) return {};
  TreeMap<std::string, std::string> out = process_commands(options, self == peers.front());
  for (auto& [name, command] : out) {
    const auto installed = node_.cluster().installed.find({self, name});
    if (installed != node_.cluster().installed.end()) command = installed->second;
  }
  return out;
}

void Supervisor::start_services() {
  if (stops_ != 0) return;
  setup_problem_.clear();
  for (const auto& [name, command] : commands()) {
    if (!start(name)) return;
  }
  order_.on_started();
  launched_(false);
  for (const EarlySignal& each : std::exchange(early_signals_, {}))
    (void)signal(each.process, each.signal, each.step);
}

bool Supervisor::is_about_to_start(const std::string& process) const {
  return services_.empty() && stops_ == 0 && !commands().empty() &&
         (process.empty() || commands().contains(process));
}

bool Supervisor::start(const std::string& name) {
  on_change_();
  const auto pid = node_.os().spawn(node_.command_of(commands().at(name)));
  if (!pid) node_.on_failure({"not-started", pid.error()});
  services_[name] = {.pid = pid.value_or(0)};
  restarts_[name].on_start(Duration(node_.now()));
  return pid.has_value();
}

// ---- Ending --------------------------------------------------------------------------------

void Supervisor::forget() {
  for (const auto& [pid, running] : std::exchange(errands_, {})) queued_.push_back(running.errand);
  for (const std::shared_ptr<Errand>& errand : std::exchange(queued_, {})) {
    errand->failure = "a crash of the node";
    errand->is_over = true;
  }
  services_.clear();
  restarts_.clear();
  early_signals_.clear();
  setup_problem_.clear();
  leading_group_ = stops_ = looks_before_halt_ = 0;
}

bool Supervisor::on_exit(const GuestProcess& process, int status) {
  if (auto running = errands_.extract(process.id)) {
    Errand& errand = *running.mapped().errand;
    errand.failure = status == 0 ? "" : ending_of(status);
    if (!WIFSIGNALED(status)) errand.exit_status = WEXITSTATUS(status);
    errand.is_over = true;
    if (WIFSIGNALED(status) && WTERMSIG(status) == SIGSEGV) node_.on_crash(process, SIGSEGV);
    if (running.mapped().done) node_.after(0ns, std::move(running.mapped().done));
    return true;
  }
  const auto is_it = [&process](const auto& each) { return each.second.pid == process.id; };
  const auto service = algo::find_if(services_, is_it);
  if (service != services_.end()) on_service_exit(service->first, status);
  return service != services_.end();
}

bool Supervisor::may_depart() const {
  const ClusterSlot& cluster = node_.cluster();
  const NodeId self = node_.machine().node();
  return cluster.leaving.contains(self) || (cluster.awaits_exit && cluster.awaits_exit(self));
}

// A sidecar that exits first must not cut the server's drain short.
void Supervisor::on_departure(const std::string& name) {
  services_.at(name) = {.signals = {Signal{}}};
  const auto runs = [](const auto& each) { return each.second.pid != 0; };
  if (name != kMainProcess && algo::any_of(services_, runs)) return;
  halt_when_idle();
}

// The command that made the node leave may still have to see its result.
void Supervisor::halt_when_idle() {
  if (!errands_.empty() && ++looks_before_halt_ < supervising::kLooksBeforeHaltMax)
    return node_.after(10ms, [this] { halt_when_idle(); });
  node_.os().freeze();
  dynamic_cast<SimulatedMachine&>(node_.machine()).halt_with(HaltCode::departed, kHasLeft);
}

void Supervisor::on_service_exit(const std::string& name, int status) {
  if (status == 0 && node_.options().deployment.is_one_shot) return on_completed(name);
  Service& service = services_.at(name);
  std::vector<Signal>& signals = service.signals;
  const int fatal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  auto cause = std::ranges::find(signals.rbegin(), signals.rend(), fatal, &Signal::number);
  const bool died_of_signal = cause != signals.rend();
  if (!died_of_signal) {
    cause = std::find_if(signals.rbegin(), signals.rend(), [this](const Signal& each) {
      return stops_ != 0 || supervising::asks_to_end(each.number);
    });
  }
  const bool is_asked = cause != signals.rend();
  const bool is_timely = is_asked && (stops_ != 0 || node_.now() <= cause->excuses_until);
  if (status == 0 && !is_timely && may_depart()) return on_departure(name);
  // Some servers always report a shutdown with status 1, and others report an error with it.
  const bool is_doubtful = is_timely && WIFEXITED(status) && WEXITSTATUS(status) == 1;
  if (!died_of_signal && !is_doubtful &&
      !(is_asked && supervising::is_orderly(status, cause->number))) {
    if (!is_timely && restart_by_policy(name, status)) return;
    return node_.on_server_exit(name == kMainProcess ? "" : name, status);
  }
  if (is_doubtful || (status == 0 && !is_timely)) {
    warn("process-ended", "the process `" + name + "` ended with " + ending_of(status) +
                              (is_timely ? "" : " long") + " after its signal");
  }
  signals = {*cause};
  // A process that handled the signal has had its chance to stop its children.
  const int rest = supervising::asks_to_end(fatal) ? fatal : SIGKILL;
  node_.after(0ns, [this, name, rest] {
    signal_group(services_.at(name).pid, rest);
    await_group(name);
  });
}

void Supervisor::on_completed(const std::string& name) {
  node_.after(0ns, [this, group = services_.at(name).pid] { signal_group(group, SIGKILL); });
  restarts_.erase(name);
  services_.erase(services_.find(name));
  if (services_.empty()) order_.on_completed();
}

bool Supervisor::restart_by_policy(const std::string& name, int status) {
  const RestartPolicy policy =
      node_.options().deployment.container.restart.value_or(RestartPolicy::never);
  if (policy == RestartPolicy::never || (policy == RestartPolicy::on_failure && status == 0))
    return false;
  Restarts& restarts = restarts_.at(name);
  const Restarts::Exit exit{.now = Duration(node_.now()),
                            .was_ready = readiness_() == Stage::ready,
                            .is_disturbed = node_.cluster().is_disturbed()};
  if (!node_.may_restart_after(status, restarts.has_served(exit.now, exit.was_ready))) return false;
  const Duration backoff = restarts.on_exit(exit);
  const Duration limit =
      std::max(node_.options().params.get<Duration>("listens_within"), Restarts::kLoopMax);
  if (restarts.failing_for(exit.now) > limit) {
    node_.machine().log_line({"rejoin: it has kept exiting for " + rejoin::to_text(limit) +
                                  " without a fault, so `restart` does not help",
                              logged::Remark{}});
    return false;
  }
  warn("process-restarted",
       "the process `" + name + "` ended with " + ending_of(status) + ", and was restarted");
  // As in a container, its children end with it.
  services_.at(name).signals = {{SIGKILL, supervising::kNoStep, kNever}};
  node_.after(0ns, [this, name] {
    signal_group(services_.at(name).pid, SIGKILL);
    await_group(name);
  });
  node_.after(backoff, [this, name] {
    services_.at(name).signals.front().is_over = true;
    restart_if_due(name);
  });
  return true;
}

bool Supervisor::is_restarting() const {
  return algo::any_of(restarts_, [this](const auto& each) {
    return each.second.is_on_trial(Duration(node_.now()));
  });
}

std::string Supervisor::setup_problem() const {
  if (setup_problem_.empty()) return order_.problem();
  return "`first-start` on " + to_name(node_.machine().node()) + ": " + setup_problem_;
}

void Supervisor::await_group(const std::string& name) {
  int& group = services_.at(name).pid;
  if (!members_of(group).empty()) {
    // `stop` has its own timeout.
    Nanoseconds& deadline = services_.at(name).signals.front().excuses_until;
    if (stops_ == 0 && node_.now() > deadline) {
      warn("orphans-killed", "children of the process `" + name + "` outlived it, and are killed");
      signal_group(group, SIGKILL);
      deadline = node_.now() + supervising::kShutdownMax.count();
    }
    return node_.after(10ms, [this, name] { await_group(name); });
  }
  const bool has_led = std::exchange(group, 0) == leading_group_;
  const auto runs = [](const auto& each) { return each.second.pid != 0; };
  if (has_led || algo::none_of(services_, runs)) node_.machine().show_leading(false);
  restart_if_due(name);
}

void Supervisor::restart_if_due(const std::string& name) {
  const Service& service = services_.at(name);
  if (stops_ == 0 && service.pid == 0 && service.signals.front().is_over && start(name))
    launched_(true);
}

std::vector<int> Supervisor::members_of(int group) const {
  std::vector<int> out;
  for (const auto& [id, each] : node_.os().processes()) {
    if (each->group == group && !each->status) out.push_back(id);
  }
  return out;
}

void Supervisor::signal_group(int group, int signal) {
  for (const int id : members_of(group)) {
    if (GuestProcess* const each = node_.os().find_process(id))
      (void)node_.os().send_signal(*each, signal);
  }
}

void Supervisor::warn(const DiagnosisCode& code, const std::string& text) {
  node_.machine().log_warning({code, to_name(node_.machine().node()) + ": " + text});
}

// ---- The operator --------------------------------------------------------------------------

bool Supervisor::Service::is_suspended() const {
  bool out = false;
  for (const Signal& each : signals) {
    out = each.number != SIGCONT && (out || (each.number == SIGSTOP && !each.is_over));
  }
  return out;
}

bool Supervisor::is_interfered_with() const {
  const auto may_end_it = [this](const Signal& each) {
    return supervising::asks_to_end(each.number) && node_.now() <= each.excuses_until;
  };
  return stops_ != 0 || algo::any_of(services_, [&](const auto& each) {
           const Service& service = each.second;
           return service.pid == 0 || service.is_suspended() ||
                  algo::any_of(service.signals, may_end_it);
         });
}

Operable::Stage Supervisor::stage() const {
  if (stops_ == 0) return std::min(readiness_(), order_.stage_max());
  const auto runs = [](const auto& each) { return each.second.pid != 0; };
  return algo::any_of(services_, runs) ? Stage::stopping : Stage::stopped;
}

void Supervisor::run(const std::shared_ptr<Errand>& errand) {
  queued_.push_back(errand);
  node_.after(0ns, [this, errand] {
    if (std::erase(queued_, errand) != 0) run_now(errand);
  });
}

void Supervisor::leave(const std::shared_ptr<Errand>& errand) {
  node_.cluster().leaving.insert(node_.machine().node());
  node_.after(0ns, on_change_);
  // The operator watches a plain command like any other.
  if (node_.options().sharding.leave == RequestSpec{.command = errand->command, .before = {}})
    return run(errand);
  node_.after(0ns, [this, errand] { send_leave_(errand); });
}

void Supervisor::run_now(const std::shared_ptr<Errand>& errand, std::function<void()> done) {
  run_now(errand, node_.command_of(errand->command, true), std::move(done));
}

void Supervisor::run_now(const std::shared_ptr<Errand>& errand, const Command& command,
                         std::function<void()> done, std::string input) {
  errand->pattern = node_.pattern_of(errand->pattern);
  errand->mask = node_.mask();
  const auto stream_to = [this, errand](std::string& all) {
    auto out = std::make_shared<Lines>(node_.os(), [this, errand, &all](std::string_view line) {
      if (!errand->is_quiet) node_.log_output(line);
      node_.watch_for_reports(line);
      if (errand->hint.empty()) errand->hint = date_hint_of_line(line, node_.options());
      (all += all.empty() ? "" : "\n") += line;
      if (all.size() > supervising::kOutputBytesMax) {
        all.erase(0, all.size() / 2);
        warn("output-truncated",
             '`' + errand->command + "` printed more than 16 MiB, and patterns see only the end");
      }
    });
    out->report_last_line();
    return out;
  };
  const auto output = stream_to(errand->output);
  const auto pid = node_.os().spawn(
      command,
      {.input = input.empty() ? nullptr : std::make_shared<Feed>(node_.os(), std::move(input)),
       .output = output,
       .errors = errand->splits_errors ? stream_to(errand->errors) : output});
  errand->has_started = pid.has_value();
  if (pid) return void(errands_.emplace(*pid, Running{errand, std::move(done)}));
  errand->failure = "a failure to start it: " + pid.error();
  errand->is_over = true;
  if (done) node_.after(0ns, std::move(done));
}

void Supervisor::abort(const std::shared_ptr<Errand>& errand) {
  std::erase(queued_, errand);
  for (auto& [pid, running] : errands_) {
    if (running.errand != errand) continue;
    running.done = {};
    node_.after(0ns, [this, group = pid] { signal_group(group, SIGKILL); });
  }
}

bool Supervisor::is_running(const std::string& process) const {
  if (is_about_to_start(process)) return true;
  return algo::any_of(services_, [&process](const auto& each) {
    return each.second.pid != 0 && (process.empty() || each.first == process);
  });
}

bool Supervisor::signal(const std::string& process, const std::string& signal, std::uint64_t step) {
  if (is_about_to_start(process)) {
    early_signals_.push_back({process, signal, step});
    return true;
  }
  const int number = supervising::signal_named(signal);
  bool is_sent = false;
  for (auto& [name, service] : services_) {
    if (service.pid == 0 || (!process.empty() && name != process)) continue;
    is_sent = true;
    service.signals.push_back({number, step, node_.now() + supervising::kShutdownMax.count()});
    node_.after(0ns, [this, pid = service.pid, number] {
      on_change_();
      GuestProcess* const target = node_.os().find_process(pid);
      // No wrapper can pass SIGSTOP on.
      if (target == nullptr || number == SIGSTOP || number == SIGCONT)
        return signal_group(pid, number);
      (void)node_.os().send_signal(*target, number);
    });
  }
  return is_sent;
}

void Supervisor::revive(std::uint64_t step) {
  algo::erase_if(early_signals_, [step](const EarlySignal& each) { return each.step == step; });
  node_.after(0ns, [this, step] {
    for (auto& [name, service] : services_) {
      const auto sent = algo::find(service.signals, step, &Signal::step);
      if (sent == service.signals.end()) continue;
      sent->is_over = true;
      sent->excuses_until = node_.now() + supervising::kShutdownAfterStepMax.count();
      if (service.pid != 0 && sent->number == SIGSTOP && !service.is_suspended()) {
        // Only now can it act on the other signals.
        for (Signal& each : service.signals)
          each.excuses_until = std::max(each.excuses_until, sent->excuses_until);
        signal_group(service.pid, SIGCONT);
      }
      restart_if_due(name);
    }
  });
}

void Supervisor::stop(const std::string& signal) {
  (void)this->signal("", signal, 0);
  ++stops_;
}

void Supervisor::install(const std::string& process, const std::string& program) {
  const bool is_executable = split_words(program).value_or(std::vector<std::string>()).size() == 1;
  for (const auto& [name, command] : commands()) {
    if (!process.empty() && name != process) continue;
    const auto [begin, end] = supervising::place_of_executable(command);
    node_.cluster().installed[{node_.machine().node(), name}] =
        is_executable ? std::string(command).replace(begin, end - begin, program) : program;
  }
}

}  // namespace rejoin::sim::real
