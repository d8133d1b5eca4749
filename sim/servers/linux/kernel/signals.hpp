// Signals of one machine, as in signal(7).
//
// The simulator keeps the pending signals and a copy of the dispositions. The host keeps the signal
// masks, so that sigprocmask and sigreturn need no supervision, and it builds the handlers' frames.
// To deliver a signal, the simulator sends the host a *doorbell* with the same number. When a
// thread stops for it, the simulator substitutes the pending signal, or suppresses the doorbell if
// there is none left.
//
// Invariants:
// 1. Every pending signal has a doorbell pending on the host.
// 2. A call returns a restart code only while an unblocked doorbell is pending for its thread, so
//    the host always translates the code.
// 3. Default actions are carried out here. No real process is stopped by a signal.
#pragma once

#include <optional>
#include <vector>

#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

class Linux;

// The siginfo of kill(2) or tgkill(2). The kernel's own signals have the sender 0.
[[nodiscard]] ::siginfo_t signal_from(int sender, int signal, int code = SI_USER);
// The siginfo of SIGCHLD and waitid(2), for a status as from waitpid(2).
[[nodiscard]] ::siginfo_t child_signal(const GuestProcess& child, int status);

class Signals {
 public:
  explicit Signals(Linux& os) : os_(os) {}

  // Sends to `thread`, or to the process if it is null. Returns 0 or a negative errno. SIGKILL ends
  // the process at once, and may free it.
  long send(GuestProcess& process, GuestThread* thread, const ::siginfo_t& info);
  // Removes one pending signal of `wanted`.
  std::optional<::siginfo_t> take(GuestThread& thread, SignalSet wanted);
  // The mask that is in effect. It reads a file of the host's /proc.
  [[nodiscard]] SignalSet blocked(const GuestThread& thread) const;

  // ---- Events of a thread ----
  // True if a signal ends the call that is about to wait.
  [[nodiscard]] bool interrupts(GuestThread& thread);
  // The interrupted call had a temporary mask. This ends the call, and may end the process.
  void deliver_with_mask(GuestThread& thread, SignalSet mask);
  // Handles a signal-delivery stop. It sets the thread's reply, or ends the process.
  void on_delivery(GuestThread& thread, int signal);
  // The host has carried out the thread's sigaction call.
  void commit_action(GuestThread& thread);
  // Finds other threads for the process's signals that this one was chosen for and did not take.
  void reassign(GuestThread& thread);
  // After execve.
  void reset_handlers(GuestThread& thread);

  // ---- signalfd(2) ----
  // A signalfd shows the signals of the thread that polls it.
  void set_observer(GuestThread* thread) { observer_ = thread; }
  [[nodiscard]] SignalSet observed() const;
  [[nodiscard]] std::vector<OpenFile*>& files() { return files_; }

 private:
  void route(GuestProcess& process, int signal);
  void alert(GuestThread& thread, int signal);
  void ring(GuestProcess& process, GuestThread* thread, int signal);
  void ring_again(GuestThread& thread, int signal);
  void stop(GuestProcess& process, int signal);
  // True if the handler is to run. Otherwise the default action has been carried out.
  bool act(GuestThread& thread, int signal);

  Linux& os_;
  GuestThread* observer_ = nullptr;
  std::vector<OpenFile*> files_;
};

}  // namespace rejoin::sim::real
