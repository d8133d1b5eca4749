#include "sim/servers/host/guest_node.hpp"

#include <sys/wait.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "sim/hosting/exit_diagnosis.hpp"
#include "sim/hosting/inspect/stall_watch.hpp"
#include "sim/os/code_witness.hpp"
#include "sim/os/programs/file_keeper.hpp"
#include "sim/servers/host/container/node_options.hpp"
#include "sim/servers/host/date_hint.hpp"
#include "sim/servers/host/life.hpp"
#include "sim/servers/host/start_date.hpp"
#include "sim/servers/host/supervisor/assertions.hpp"
#include "sim/servers/host/supervisor/buffered_assertions.hpp"
#include "sim/servers/linux/debug/core_file.hpp"
#include "sim/servers/linux/debug/packets.hpp"
#include "sim/servers/linux/debug/resources.hpp"
#include "sim/servers/linux/debug/stack_trace.hpp"
#include "sim/servers/linux/filesystem/export.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/filesystem/storage/shown_files.hpp"
#include "sim/servers/linux/network/tcp/tcp.hpp"
#include "sim/servers/linux/tracer/processor.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::uint64_t kGoOn = 1;  // timers of the machine
constexpr std::uint64_t kWriteBack = 2;
constexpr std::uint64_t kOwn = 3;
constexpr std::uint64_t kLaunch = 4;  // those of `after` follow
constexpr std::size_t kLastLines = 20;

}  // namespace

GuestNode::GuestNode(Machine& machine, const SystemOptions& options,
                     const std::vector<std::string>& commands)
    : machine_(machine),
      options_(options),
      hardware_(dynamic_cast<SimulatedMachine&>(machine).hardware()),
      cluster_(dynamic_cast<SimulatedMachine&>(machine).cluster()),
      lan_(cluster_.lan != nullptr ? cluster_.lan : cluster_.lan = make_lan(*cluster_.schedule)),
      mask_(options),
      file_options_(file_options_of({machine.node(), machine.nodes(), options}, *lan_,
                                    *cluster_.schedule, commands,
                                    hardware_.random("directories", 0, 0))),
      storage_(hardware_),
      files_(file_options_, storage_),
      network_(machine, lan_, machine.random("network")),
      os_(std::make_unique<Linux>(
          LinuxOptions{
              .processors = static_cast<int>(options.params.get<std::int64_t>("processors")),
              .memory_bytes = options.params.get<Size>("memory").bytes,
              .host_name = host_name_of(*lan_, options, machine.node()),
              .shows_calls = options.params.get<bool>("calls"),
              .patience = options.params.get<Duration>("patience").count(),
              .stalls = {options.params.get<Duration>("stall").count(),
                         options.params.get<Share>("stall_share").ppm,
                         options.params.get<std::int64_t>("stall_instructions")},
              .spins = &cluster_.spins,
              .coalesces_timers = options.params.get<bool>("coalesce_timers"),
              .has_clock_noise = options.params.get<bool>("clock_noise"),
              .is_container = options.params.get<bool>("container")},
          files_, network_, *this, machine.random("threads"))),
      last_timer_(kLaunch),
      date_shift_(date_shift(options)) {
  if (checks_assertions(*cluster_.schedule)) {
    resolve(files_, std::string(kAssertionFile)).value()->inode->is_reported = true;
    checks_buffers_ = true;
  }
  if (cluster_.spins.turn == 0) begin_capture();
  network_.add_client_machines(client_machines_in(*cluster_.schedule));
  network_.attach(*os_);
  os::CodeWitness::note_text("the processor", processor_identity());
  if (const std::string& image = options.deployment.container.image; !image.empty())
    os::CodeWitness::note_hash("the image " + image, image_of(options).digest);
  hardware_.set_resident(*this);
  if (cluster_.stall != nullptr)
    cluster_.stall->set_camera(machine.node(), std::bind_front(&GuestNode::picture, this));
}

GuestNode::~GuestNode() {
  end_programs();
  if (!has_power_ || cluster_.spins.must_restart || FileKeeper::current() == nullptr) return;
  storage_.on_programs_killed();
  if (!has_read_disk_) storage_.peek_contents();
  export_files(files_, to_name(machine_.node()));
}

void GuestNode::tell_witness() {
  ProgramWitness::tell([this] {
    ProgramLife life = life_of(*os_, network_, files_);
    for (std::string& file : life.files) file = mask_(file);
    for (ProgramLife::Destination& each : life.destinations) each.address = mask_(each.address);
    return life;
  });
}

void GuestNode::end_programs() {
  if (cluster_.stall != nullptr) cluster_.stall->set_camera(machine_.node(), {});
  if (std::exchange(has_programs_, false)) tell_witness();
  network_.silence();
  storage_.freeze();
  os_.reset();
}

// ---- Replica -------------------------------------------------------------------------------

void GuestNode::start() {
  if (!std::exchange(is_mounted_, true)) files_.recover([] {});
  storage_.read_contents([this](bool is_ok) {
    // A program that found its files empty would be blamed for losing them.
    if (!is_ok) return machine_.halt("its disk cannot be read");
    has_read_disk_ = true;
    // Programs that started together would keep their timers in phase for ever.
    const Duration spread = options_.params.get<Duration>("start_within");
    machine_.arm(kLaunch, uniform(machine_.random("start"), DurationRange{0ns, spread}));
  });
}

void GuestNode::on_message(NodeId from, std::string_view /*kind*/, std::string_view body) {
  advance();
  network_.on_message(from, body);
  go_on();
}

std::uint64_t GuestNode::reset_connections(NodeId peer) {
  advance();
  const std::uint64_t count = network_.tcp().reset_connections(peer);
  if (count != 0) machine_.arm(kGoOn, Duration{});
  return count;
}

void GuestNode::on_request(const SystemRequest& request) {
  advance();
  is_ready() ? ask(request) : refuse(request);
  // Even a refusal may have sent the program a probe.
  if (has_programs_) go_on();
}

void GuestNode::on_timer(std::uint64_t timer) {
  advance();
  if (timer == kLaunch) {
    has_programs_ = true;
    note_start();
    launch();
  }
  if (timer == kOwn) on_own_timer();
  if (const auto action = actions_.extract(timer)) action.mapped()();
  if (timer == kWriteBack) {
    is_write_back_armed_ = false;
    storage_.write_back();
  }
  go_on();
}

void GuestNode::on_io(std::uint64_t token, IoStatus status, ByteView data) {
  advance();
  storage_.on_io(token, status, data);
  go_on();
}

void GuestNode::on_killed() {
  advance();
  if (std::exchange(has_programs_, false)) tell_witness();
  ++kills_;
  os_->kill_all();
  waits_.forget();
  storage_.on_programs_killed();
  forget_programs();
  actions_.clear();
  last_lines_.clear();
  crash_output_ = {};
  sanitizer_ = {};
  is_write_back_armed_ = false;
  go_on();
}

// ---- Resident ------------------------------------------------------------------------------

void GuestNode::on_flushed(std::uint64_t token, IoStatus status, Flushed result) {
  storage_.on_flushed(token, status, result);
}

void GuestNode::on_wall_step() {
  os_->expect_wall_step();
  machine_.arm(kGoOn, Duration{});
}

Duration GuestNode::crash_window() const {
  return os_->is_crash_armed() ? 0ns : options_.params.get<Duration>("crash_window");
}

void GuestNode::on_run_end() {
  CoreRequest* const request = core_request(false);
  for (const auto& [id, process] : os_->processes()) {
    if (process->threads.empty()) continue;
    on_ending(*process);
    const bool has_first = process->threads.front()->state != GuestThread::State::leader;
    if (request != nullptr)
      write_core(*os_, *(has_first ? process->threads.front() : process->threads.back()), 0,
                 *request);
  }
  checks_buffers_ = false;
}

void GuestNode::count_resources(ResourceCounts& counts) const {
  real::count_resources(*os_, counts);
}

void GuestNode::list_files(FileChange::Kind kind) {
  for (const DentryPtr& each : files_.changed()) {
    const std::shared_ptr<Contents>& contents = each->inode->contents;
    if (contents == nullptr || contents->stored() == nullptr) continue;
    show_whole(hardware_, *contents->stored(), {.kind = kind, .path = each->path()},
               has_read_disk_);
  }
}

CoreRequest* GuestNode::core_request(bool is_at_crash) const {
  CoreRequest* const request = Capture<CoreRequest>::current();
  const bool is_due = request != nullptr && request->node == machine_.node() &&
                      request->is_at_crash == is_at_crash && request->files.empty();
  return is_due ? request : nullptr;
}

void GuestNode::on_power_off(bool is_clean) {
  storage_.on_power_off(is_clean);
  has_power_ = false;
  if (FileKeeper::current() == nullptr) return;
  hardware_.set_last_action([&hardware = hardware_, &spins = cluster_.spins,
                             options = file_options_, node = to_name(machine_.node())] {
    if (!spins.must_restart) export_disk(hardware, options, node);
  });
}

// ---- LinuxListener -------------------------------------------------------------------------

namespace {

// The runtimes of Go and Java catch the signal, print such a line, and then exit or abort.
bool reports_segfault(std::string_view text) {
  return algo::any_of(
      std::array{"[signal SIGSEGV", "SIGSEGV: segmentation violation", "SIGSEGV (0xb)"},
      [text](const char* mark) { return text.find(mark) != std::string_view::npos; });
}

}  // namespace

void GuestNode::log_output(std::string_view line) {
  fact::Logged logged{mask_(line)};
  if (logged.text != line) logged.unmasked = line;
  dynamic_cast<SimulatedMachine&>(machine_).log_masked(logged);
}

void GuestNode::on_line(std::string_view line) {
  if (reports_segfault(line)) segfault_reporter_ = writer_;
  log_output(line);
  hear(line);
  watch_for_dates(line);
  crash_output_.read(line, CrashOutput::Time(now()));
  last_lines_.emplace_back(line);
  if (last_lines_.size() > kLastLines) last_lines_.pop_front();
  watch_for_reports(line);
}

// A server may stay up although it rejects all its peers.
void GuestNode::watch_for_dates(std::string_view line) {
  if (!date_hint_.empty()) return;
  date_hint_ = date_hint_of_line(line, options_);
  if (!date_hint_.empty())
    machine_.log_warning({"certificate-date", to_name(machine_.node()) + ": " + date_hint_});
}

void GuestNode::watch_for_reports(std::string_view line) {
  const auto report = sanitizer_.read(line);
  if (!report) return;
  last_lines_.clear();
  stop_with(*report);
}

void GuestNode::on_sanitized_write(std::string_view data) {
  if (const auto report = sanitizer_.read_file(data)) stop_with(*report);
}

void GuestNode::on_call(const std::string& text) {
  machine_.log_line({mask_(text), logged::SystemCall{}});
}

void GuestNode::on_fatal_signal(const GuestThread& thread, int signal) {
  crash_stack_ = stack_of(thread.real);
  // The frames within abort(3) are the same for every failed assertion.
  const auto is_abort = [](std::string_view frame) {
    const std::string_view name = frame.substr(0, frame.find(' '));
    return name == "abort" || name == "__GI_abort" || name.ends_with("__assert_fail") ||
           name == "__cxa_throw";
  };
  const auto own = std::find_if(crash_stack_.rbegin(), crash_stack_.rend(), is_abort).base();
  if (own != crash_stack_.end()) crash_stack_.erase(crash_stack_.begin(), own);
  trim_native_stack(crash_stack_);
  if (CoreRequest* const request = core_request(true)) write_core(*os_, thread, signal, *request);
}

void GuestNode::on_ending(const GuestProcess& process) {
  if (!checks_buffers_ || !cluster_.unread_assertions.empty()) return;
  const std::string why = unwritten_assertions(process);
  if (why.empty()) return;
  cluster_.unread_assertions = printable(process.program) + " on " + to_name(machine_.node()) +
                               ' ' + why + "; make it flush each line";
}

std::string ending_of(int status) {
  if (!WIFSIGNALED(status)) return "exit status " + std::to_string(WEXITSTATUS(status));
  return "signal " + std::to_string(WTERMSIG(status)) + ", " + ::strsignal(WTERMSIG(status));
}

namespace {

// A shell reports the signal as an exit status.
bool is_segmentation_fault(int status, const ProgramCrash& crash,
                           const std::deque<std::string>& last_lines) {
  constexpr int kStatusInShell = 128 + SIGSEGV;
  if (WIFSIGNALED(status) ? WTERMSIG(status) == SIGSEGV : WEXITSTATUS(status) == kStatusInShell)
    return true;
  const auto names_it = [](const std::string& text) {
    return reports_segfault(text) ||
           text.find("invalid memory address or nil pointer dereference") != std::string::npos;
  };
  return status != 0 &&
         (names_it(crash.error) || names_it(crash.last_line) || algo::any_of(last_lines, names_it));
}

}  // namespace

void GuestNode::on_exit(const GuestProcess& process, int status) {
  if (process.is_main) return on_server_exit({}, status);
  check_host_limits();
  on_failure({"client-ended",
              "the client program ended (" + ending_of(status) + ")",
              {{"ending", ending_of(status)}}});
}

void GuestNode::on_server_exit(const std::string& process, int status) {
  os_->freeze();
  check_host_limits();
  const std::string how = ending_of(status);
  std::vector<std::string> stack = std::exchange(crash_stack_, {});
  if (!WIFSIGNALED(status)) stack.clear();
  const ProgramCrash crash =
      status == 0 ? ProgramCrash{}
                  : crash_output_.finish({CrashOutput::Time(now()), WEXITSTATUS(status), stack});
  const bool is_segfault = is_segmentation_fault(status, crash, last_lines_);
  note_exit(how, crash);
  // A program that cannot write is right to stop, but not to crash.
  if (storage_.has_failed() && (!is_segfault || allows_crashes()))
    return machine_.halt("the program ended (" + how + ")");
  const bool is_deliberate = WIFSIGNALED(status) ? WTERMSIG(status) == SIGABRT : status != 0;
  if ((is_segfault ? allows_crashes() : is_deliberate) && hardware_.disk().has_shown_damage())
    return dynamic_cast<SimulatedMachine&>(machine_).halt_with(
        HaltCode::corrupt, std::string(kRejectsDamage) + "the program ended (" + how + ")");
  const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  Diagnosis ending = exit_diagnosis(WEXITSTATUS(status), signal);
  if (!process.empty()) {
    ending = {"process-ended",
              "its process `" + process + "` ended (" + how + ")",
              {{"cause", process}, {"ending", how}}};
  }
  if (status == 0) ending.says += ": a server has to stay, and in the foreground";
  if (!stack.empty()) ending.says += " in " + stack.front();
  if (is_segfault) ending.fields["signal"] = std::to_string(SIGSEGV);
  fact::ProgramFailed failure = program_failure(ending);
  failure.signal = is_segfault ? SIGSEGV : signal;
  failure.crash = crash;
  fail_with(std::move(failure));
}

bool GuestNode::may_restart_after(int status, bool has_served) {
  // The machine halts then, until its disk works again.
  if (storage_.has_failed() || hardware_.disk().has_shown_damage()) return false;
  const ProgramCrash crash =
      CrashOutput(crash_output_).finish({CrashOutput::Time(now()), WEXITSTATUS(status)});
  constexpr int kAbortInShell = 128 + SIGABRT;
  const bool has_crashed = WIFSIGNALED(status) || WEXITSTATUS(status) == kAbortInShell ||
                           is_segmentation_fault(status, crash, last_lines_) ||
                           (has_served && status != 0 && !crash.frames.empty());
  if (has_crashed && !allows_crashes()) return false;
  crash_output_ = {};
  return true;
}

bool GuestNode::allows_crashes() const {
  return options_.params.get<bool>("allow_crashes");
}

void GuestNode::on_crash(const GuestProcess& process, int signal) {
  const std::string program = printable(process.program.substr(process.program.rfind('/') + 1));
  const std::vector<std::string> stack = std::exchange(crash_stack_, {});
  const std::string number = std::to_string(signal);
  const std::string how = "a child process (" + program + ") died of signal " + number + ", " +
                          ::strsignal(signal) + (stack.empty() ? "" : ", in " + stack.front());
  const bool is_orderly =
      signal != SIGSEGV && (storage_.has_failed() || hardware_.disk().has_shown_damage());
  if (!is_orderly && !allows_crashes()) {
    // The output so far may be that of other processes, so no error is taken from it.
    return stop_with({.how = how,
                      .code = "child-crashed",
                      .details = {{"signal", number}},
                      .signal = signal,
                      .crash = {.frames = stack}});
  }
  // A supervisor may restart the process, so the node goes on.
  if (!crashes_.insert(program + number).second) return;
  machine_.log_warning(
      {"child-crashed", to_name(machine_.node()) + ": " + how, {{"signal", number}}});
}

void GuestNode::on_child_error(const GuestProcess& process) {
  if (segfault_reporter_ != process.id) return;
  segfault_reporter_.reset();
  on_crash(process, SIGSEGV);
}

void GuestNode::on_failure(const Diagnosis& what) {
  fail_with(program_failure(what));
}

void GuestNode::fail_with(fact::ProgramFailed failure) {
  for (const std::string& line : last_lines_) failure.output.push_back({line});
  // Without a code, the sentence is the program's own, and identifies the failure.
  const std::string hint = date_hint({last_lines_.begin(), last_lines_.end()}, options_);
  if (!hint.empty() && !failure.code.empty()) failure.how += "; " + hint;
  for (OutputLine& line : failure.output) line.text = mask_(line.text);
  for (std::string* const text : {&failure.how, &failure.crash.error, &failure.crash.last_line})
    *text = mask_(*text);
  machine_.fail_with(failure);
}

void GuestNode::stop_with(fact::ProgramFailed failure) {
  if (os_->is_frozen()) return;
  os_->freeze();
  fail_with(std::move(failure));
}

void GuestNode::on_code_file(const std::string& path, int host_file) {
  // A weak password could be found from its hash.
  if (!mask_.is_secret(path)) os::CodeWitness::note_file(path, host_file);
}

void GuestNode::on_reported(std::string_view line) {
  if (const auto assertion = assertion_in(line)) {
    dynamic_cast<SimulatedMachine&>(machine_).show_assertion(*assertion);
  }
}

void GuestNode::on_inexact(std::string_view why) {
  cluster_.spins.is_exact = false;
  if (!std::exchange(is_inexact_, true)) machine_.doubt(why);
}

// ---- Programs ------------------------------------------------------------------------------

void GuestNode::advance() {
  os_->advance(now(), (machine_.wall_now() + date_shift_).time_since_epoch().count());
}

void GuestNode::check_host_limits() {
  const std::string_view limit = Contents::take_host_limit();
  if (!limit.empty())
    on_failure(
        {"host-limit", "the simulator has reached the host's limit on " + std::string(limit)});
}

void GuestNode::go_on() {
  os_->run();
  check_host_limits();
  crash_stack_.clear();
  if (const std::string places = hardware_.disk().take_damage(); !places.empty()) {
    machine_.log_warning(
        {"disk-damaged", to_name(machine_.node()) + ": a misdirected write damaged " + places});
  }
  for (const std::string& read : storage_.take_bad_reads())
    machine_.log_line({"rejoin: " + read, logged::Remark{}});
  if (storage_.held_bytes() > os_->options().memory_bytes) {
    os_->fail(
        {"out-of-memory",
         "it has written more to files than its `memory`, and a simulated disk keeps them in real "
         "memory"});
  }
  const Nanoseconds next = os_->next_event();
  if (next == kNever) {
    machine_.disarm(kGoOn);
  } else {
    machine_.arm(kGoOn, Duration(std::max<Nanoseconds>(next - now(), 0)));
  }
  if (storage_.is_dirty() && !std::exchange(is_write_back_armed_, true)) {
    machine_.arm(kWriteBack, Storage::kWriteBackEvery);
  }
}

void GuestNode::arm_own(Duration after) {
  machine_.arm(kOwn, after);
}

Command GuestNode::command_of(const std::string& text, bool is_of_operator) const {
  return guest_command(text, {machine_.node(), machine_.nodes(), options_}, *lan_,
                       *cluster_.schedule, is_of_operator);
}

std::string GuestNode::pattern_of(const std::string& text) const {
  return fill_in(text, {machine_.node(), machine_.nodes(), options_}, true).value_or(text);
}

void GuestNode::after(Duration delay, std::function<void()> act) {
  actions_.emplace(++last_timer_, std::move(act));
  machine_.arm(last_timer_, delay);
}

void GuestNode::sync_disk(std::function<void(bool)> done) {
  storage_.sync_all([this, kills = kills_, done = std::move(done)](bool is_ok) {
    if (kills == kills_) after(0ns, [done, is_ok] { done(is_ok); });
  });
}

}  // namespace rejoin::sim::real
