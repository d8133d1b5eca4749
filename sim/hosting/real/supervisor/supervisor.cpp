#include "sim/hosting/real/supervisor/supervisor.hpp"

#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <utility>
#include <vector>

#include "model/command_words.hpp"
#include "sim/hosting/real/descriptors/standard_streams.hpp"
#include "sim/hosting/real/filesystem/path_resolution.hpp"

namespace rejoin::sim::real {

namespace supervising {
namespace {

// In the root directory, because some programs accept nothing foreign among their data.
constexpr const char* kPreparedMarker = ".first-start-done";
constexpr std::size_t kOutputBytesMax = 4'000;

int signal_named(const std::string& name) {
  static const std::map<std::string, int> kSignals = {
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

std::map<std::string, std::string> process_commands(const SystemOptions& options,
                                                    bool is_first_node) {
  std::map<std::string, std::string> out = options.deployment.processes;
  std::string main = text_param(options, "command");
  const std::string more = text_param(options, is_first_node ? "first" : "others");
  if (!main.empty()) out.emplace(kMainProcess, more.empty() ? main : main + ' ' + more);
  return out;
}

// ---- Starting ------------------------------------------------------------------------------

void Supervisor::launch(std::function<void()> launched) {
  if (is_stopping_) return;
  launched_ = std::move(launched);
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
  if (is_stopping_) return;
  if (command == all.size()) return finish_preparing();
  FileSystem& files = node_.os().files();
  if (const auto data = resolve(files, std::string(kDataFolder)); data && command == 0) {
    supervising::remove_written_below(files, *data, node_.os().wall_now());
  }
  const auto errand = std::make_shared<Errand>(Errand{.command = all[command]});
  run_now(errand, [this, errand, command] {
    if (errand->failure.empty()) return prepare_disk(command + 1);
    const Duration patience = node_.options().params.get<Duration>("listens_within");
    if (node_.now() - preparing_since_ >= patience.count() && setup_problem_.empty()) {
      // After setup, a fault may be the reason.
      warn("`first-start` keeps failing: `" + errand->command + "` ends with " + errand->failure);
      setup_problem_ = '`' + errand->command + "` still ends with " + errand->failure + " after " +
                       rejoin::to_text(patience) + " (`listens-within`)" +
                       (errand->output.empty() ? "" : "; its output:\n" + errand->output);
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

std::map<std::string, std::string> Supervisor::commands() const {
  const SystemOptions& options = node_.options();
  const NodeId self = node_.machine().node();
  const auto& peers =
      options.role.empty() ? node_.machine().nodes() : options.roles.at(options.role);
  std::map<std::string, std::string> out = process_commands(options, self == peers.front());
  for (auto& [name, command] : out) {
    const auto installed = node_.cluster().installed.find({self, name});
    if (installed != node_.cluster().installed.end()) command = installed->second;
  }
  return out;
}

void Supervisor::start_services() {
  if (is_stopping_) return;
  setup_problem_.clear();
  for (const auto& [name, command] : commands()) {
    if (!start(name)) return;
  }
  launched_();
}

bool Supervisor::start(const std::string& name) {
  const auto pid = node_.os().spawn(node_.command_of(commands().at(name)));
  if (!pid) node_.on_failure(pid.error());
  services_[name] = {.pid = pid.value_or(0)};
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
  setup_problem_.clear();
  is_stopping_ = false;
}

bool Supervisor::on_exit(const GuestProcess& process, int status) {
  if (auto running = errands_.extract(process.id)) {
    Errand& errand = *running.mapped().errand;
    errand.failure = status == 0 ? "" : ending_of(status);
    errand.is_over = true;
    if (running.mapped().done) node_.after(0ns, std::move(running.mapped().done));
    return true;
  }
  const auto is_it = [&process](const auto& each) { return each.second.pid == process.id; };
  const auto service = std::ranges::find_if(services_, is_it);
  if (service != services_.end()) on_service_exit(service->first, status);
  return service != services_.end();
}

void Supervisor::on_service_exit(const std::string& name, int status) {
  Service& service = services_.at(name);
  service.pid = 0;
  const bool died_of_signal = WIFSIGNALED(status) && WTERMSIG(status) == service.signal;
  // Some servers always report a shutdown with status 1, and others report an error with it.
  const bool is_doubtful = service.is_asked_to_end && WIFEXITED(status) && WEXITSTATUS(status) == 1;
  if (!died_of_signal && !is_doubtful &&
      !(service.is_asked_to_end && supervising::is_orderly(status, service.signal))) {
    return node_.on_server_exit(name == kMainProcess ? "it" : "its process `" + name + '`', status);
  }
  if (is_doubtful) warn("the process `" + name + "` ended with exit status 1 after its signal");
  const auto runs = [](const auto& each) { return each.second.pid != 0; };
  if (std::ranges::none_of(services_, runs)) node_.machine().show_leading(false);
  if (service.revives) revive(name);
}

void Supervisor::warn(const std::string& text) {
  node_.machine().log(std::string(kWarningLine) + to_name(node_.machine().node()) + ": " + text);
}

// ---- The operator --------------------------------------------------------------------------

bool Supervisor::is_interfered_with() const {
  return is_stopping_ || std::ranges::any_of(services_, [](const auto& each) {
           const Service& service = each.second;
           return service.pid == 0 || service.is_asked_to_end || service.signal == SIGSTOP;
         });
}

Operable::Stage Supervisor::stage() const {
  if (!is_stopping_) return readiness_();
  const auto runs = [](const auto& each) { return each.second.pid != 0; };
  return std::ranges::any_of(services_, runs) ? Stage::stopping : Stage::stopped;
}

void Supervisor::run(const std::shared_ptr<Errand>& errand) {
  queued_.push_back(errand);
  node_.after(0ns, [this, errand] {
    if (std::erase(queued_, errand) != 0) run_now(errand);
  });
}

void Supervisor::run_now(const std::shared_ptr<Errand>& errand, std::function<void()> done) {
  const auto output = std::make_shared<Lines>(node_.os(), [this, errand](std::string_view line) {
    if (!errand->is_quiet) node_.machine().log(line);
    std::string& all = errand->output;
    (all += all.empty() ? "" : "\n") += line;
    if (all.size() > supervising::kOutputBytesMax) {
      all.erase(0, all.find('\n', all.size() - supervising::kOutputBytesMax) + 1);
    }
  });
  output->report_last_line();
  const auto pid = node_.os().spawn(node_.command_of(errand->command, true),
                                    {.output = output, .errors = output});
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
    node_.after(0ns, [this, group = pid] {
      std::vector<int> members;
      for (const auto& [id, each] : node_.os().processes()) {
        if (each->group == group) members.push_back(id);
      }
      for (const int id : members) {
        if (GuestProcess* const each = node_.os().find_process(id)) node_.os().end_process(*each);
      }
    });
  }
}

bool Supervisor::signal(const std::string& process, const std::string& signal) {
  const int number = supervising::signal_named(signal);
  bool is_sent = false;
  for (auto& [name, service] : services_) {
    if (service.pid == 0 || (!process.empty() && name != process)) continue;
    is_sent = true;
    service.signal = number;
    service.is_asked_to_end = service.is_asked_to_end || supervising::asks_to_end(number);
    node_.after(0ns, [this, pid = service.pid, number] {
      GuestProcess* const target = node_.os().find_process(pid);
      if (target != nullptr) (void)node_.os().send_signal(*target, number);
    });
  }
  return is_sent;
}

void Supervisor::revive(const std::string& process) {
  node_.after(0ns, [this, process] {
    for (auto& [name, service] : services_) {
      if (is_stopping_ || (!process.empty() && name != process)) continue;
      service.revives = service.is_asked_to_end;
      if (service.pid == 0) (void)start(name);
    }
  });
}

void Supervisor::stop(const std::string& signal) {
  (void)this->signal("", signal);
  for (auto& [name, service] : services_) service.is_asked_to_end = true;
  is_stopping_ = true;
}

void Supervisor::install(const std::string& process, const std::string& program) {
  const bool is_executable = split_words(program).value_or(std::vector<std::string>()).size() == 1;
  for (const auto& [name, command] : commands()) {
    if (!process.empty() && name != process) continue;
    // The executable ends at the first space after which the text so far is one whole word.
    std::size_t end = command.find(' ');
    while (end != std::string::npos && !split_words(command.substr(0, end))) {
      end = command.find(' ', end + 1);
    }
    node_.cluster().installed[{node_.machine().node(), name}] =
        program + (is_executable ? command.substr(std::min(end, command.size())) : "");
  }
}

}  // namespace rejoin::sim::real
