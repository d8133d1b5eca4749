// A node that runs real programs: its machine on one side, its operating system on the other.
//
// Not here: what its programs are, and how clients reach them (program.cpp, maelstrom.cpp).
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/hosting/attach/cluster_state.hpp"
#include "sim/hosting/crash_output.hpp"
#include "sim/kernel/resident.hpp"
#include "sim/os/programs/captures.hpp"
#include "sim/servers/host/container/variables.hpp"
#include "sim/servers/host/machine_settings.hpp"
#include "sim/servers/linux/debug/sanitizer_report.hpp"
#include "sim/servers/linux/debug/waits.hpp"
#include "sim/servers/linux/filesystem/file_system.hpp"
#include "sim/servers/linux/filesystem/storage/storage.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/network.hpp"

namespace rejoin::sim::real {

// `exit status 1`, of a status as from waitpid(2).
[[nodiscard]] std::string ending_of(int status);

class GuestNode : public Replica, public Resident, public LinuxListener {
 public:
  // `commands`: all that it may start.
  GuestNode(Machine& machine, const SystemOptions& options,
            const std::vector<std::string>& commands);
  ~GuestNode() override;
  GuestNode(const GuestNode&) = delete;
  GuestNode& operator=(const GuestNode&) = delete;

  // ---- Replica ----
  void start() final;
  void on_message(NodeId from, std::string_view kind, std::string_view body) override;
  void on_request(const SystemRequest& request) final;
  void on_timer(std::uint64_t timer) final;
  void on_io(std::uint64_t token, IoStatus status, ByteView data) final;
  void on_killed() final;

  // ---- Resident ----
  void on_flushed(std::uint64_t token, IoStatus status, Flushed result) final;
  void on_wall_step() final;
  void on_power_off(bool is_clean) final;
  std::uint64_t reset_connections(NodeId peer) final;
  [[nodiscard]] Duration crash_window() const final;
  void arm_crash(std::uint64_t key, const std::function<void()>& crash) final {
    os_->arm_crash(key, crash);
  }
  bool disarm_crash(std::uint64_t key) final { return os_->disarm_crash(key); }
  void on_run_end() final;
  void list_files(FileChange::Kind kind) final;
  void count_resources(ResourceCounts& counts) const final;

  // ---- LinuxListener ----
  void on_line(std::string_view line) final;
  void on_exit(const GuestProcess& process, int status) override;
  void on_crash(const GuestProcess& process, int signal) final;
  void on_child_error(const GuestProcess& process) final;
  void on_writer(const GuestProcess& process) override { writer_ = process.id; }
  void on_failure(const Diagnosis& what) final;
  void on_code_file(const std::string& path, int host_file) final;
  void on_sanitized_write(std::string_view data) final;
  void on_reported(std::string_view line) final;
  void on_inexact(std::string_view why) final;
  void on_call(const std::string& text) final;
  void on_outcome(const GuestThread& thread, const Outcome& outcome) final;
  void on_connection_refused(NodeId peer, std::uint16_t port) final;
  void on_fatal_signal(const GuestThread& thread, int signal) final;
  void on_ending(const GuestProcess& process) final;

  // ---- For what runs its programs ----
  [[nodiscard]] Machine& machine() const { return machine_; }
  [[nodiscard]] const SystemOptions& options() const { return options_; }
  [[nodiscard]] ClusterSlot& cluster() const { return cluster_; }
  [[nodiscard]] Linux& os() { return *os_; }
  // False from the moment that a crash or the end of the run starts to destroy them.
  [[nodiscard]] bool has_programs() const { return has_programs_; }
  [[nodiscard]] Nanoseconds now() const { return machine_.now().time_since_epoch().count(); }
  // `is_of_operator`: as for command_words.
  [[nodiscard]] Command command_of(const std::string& text, bool is_of_operator = false) const;
  // With its placeholders filled in.
  [[nodiscard]] std::string pattern_of(const std::string& text) const;
  // In an event of the node, unless its programs are killed first.
  void after(Duration delay, std::function<void()> act);
  // As sync(2). `done` is called like the action of `after`.
  void sync_disk(std::function<void(bool is_ok)> done);
  // Fails the node if the line completes a sanitizer's report.
  void watch_for_reports(std::string_view line);
  [[nodiscard]] const ValueMask& mask() const { return mask_; }
  // Records why a request has failed, for the cause of a failure. It masks `says`.
  void note_trouble(RequestId request, Stall::Failed::How how, std::string_view says) const;
  // Adds a line of a program to the log.
  void log_output(std::string_view line);
  // Whether a `restart` policy may cover this end of a server. It never covers a crash, such as a
  // fatal signal, or an uncaught error after the server `has_served`, unless crashes are allowed.
  [[nodiscard]] bool may_restart_after(int status, bool has_served);
  // A server has ended that should have stayed. `who` is the subject of a sentence.
  void on_server_exit(const std::string& process, int status);  // empty: the main one

 protected:
  // What its machine had kept is there: its programs start.
  virtual void launch() = 0;
  // The programs have been killed. launch() may follow.
  virtual void forget_programs() = 0;
  // Whether clients may be served.
  [[nodiscard]] virtual bool is_ready() const = 0;
  virtual void ask(const SystemRequest& request) = 0;  // when it is ready
  virtual void refuse(const SystemRequest& request) {  // when it is not
    note_trouble(request.id, Stall::Failed::How::no_server, "the node was not ready");
    machine_.answer(request, {.result = ResultKind::unavailable});
  }
  virtual void on_own_timer() {}
  // Adds what the node still waits for, if it is not ready.
  virtual void describe_readiness(MachinePicture& /*picture*/) const {}
  virtual void hear(std::string_view /*line*/) {}  // that a program has written

  [[nodiscard]] Network& network() { return network_; }
  [[nodiscard]] const Network& network() const { return network_; }
  // Before anything that they speak to is gone: for destructors.
  void end_programs();
  // on_own_timer(), once.
  void arm_own(Duration after);

  // Around all that a program may notice.
  void advance();
  void go_on();
  // The server has just been started.
  void note_start();

 private:
  // Adds the last lines of the output.
  void fail_with(fact::ProgramFailed failure);
  // The same after it has stopped all programs, unless they have been stopped already.
  void stop_with(fact::ProgramFailed failure);
  [[nodiscard]] MachinePicture picture();
  void note_exit(const std::string& how, const ProgramCrash& crash);
  void tell_witness();
  void check_host_limits();
  void watch_for_dates(std::string_view line);
  [[nodiscard]] bool allows_crashes() const;
  [[nodiscard]] CoreRequest* core_request(bool is_at_crash) const;

  Machine& machine_;
  const SystemOptions options_;
  Hardware& hardware_;
  ClusterSlot& cluster_;
  const std::shared_ptr<Lan> lan_;
  const ValueMask mask_;
  const FileSystem::Options file_options_;
  Storage storage_;
  FileSystem files_;
  Network network_;
  std::unique_ptr<Linux> os_;
  WaitTracker waits_{*os_};
  MonotonicTime started_{};                                // by the clock of the run
  TreeMap<std::uint64_t, std::function<void()>> actions_;  // by timer
  std::uint64_t last_timer_;
  const Duration date_shift_;
  std::string date_hint_;  // that has been reported
  std::uint64_t kills_ = 0;
  std::deque<std::string> last_lines_;
  CrashOutput crash_output_;
  SanitizerReport sanitizer_;
  std::vector<std::string> crash_stack_;  // of the process that is ending
  TreeSet<std::string> crashes_;          // that have been reported
  decltype(GuestProcess::id) writer_{};   // of the latest output
  std::optional<decltype(GuestProcess::id)> segfault_reporter_;
  bool has_programs_ = false;
  bool is_mounted_ = false;
  bool has_read_disk_ = false;
  bool has_power_ = true;
  bool is_write_back_armed_ = false;
  bool is_inexact_ = false;
  bool checks_buffers_ = false;  // for assertions
};

}  // namespace rejoin::sim::real
