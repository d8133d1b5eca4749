// Threads of a program on the real operating system. Each stands still until it is told to go on,
// and then runs until it asks for something: a system call, a new thread, another program.
//
// Invariants:
// 1. One thread of all guests of this process runs at a time, and only inside of `go_on`.
// 2. A guest ends with this process, whatever ends this process.
// 3. Nothing but memory, signal masks and the time page is handled by the real kernel unasked
//    (guest_filter.cpp lists it).
//
// How: a seccomp filter hands system calls over as notifications, which cost a third of a stop by
// ptrace; ptrace sees new threads, signals and execve. Neither needs privileges.
//
// Not here: what a call means (Linux).
#pragma once

#include <signal.h>
#include <sys/types.h>
#include <sys/user.h>

#include <array>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/tracer/clock_page.hpp"
#include "sim/servers/linux/tracer/core_pin.hpp"
#include "sim/servers/linux/tracer/preemption.hpp"

namespace rejoin::sim::real {

// Who a program is, in the eyes of itself: some servers refuse to run as root.
inline constexpr unsigned kGuestUser = 1000;

struct GuestCall {
  long number = 0;
  std::array<std::uint64_t, 6> args{};
};

// What a thread did until it stood still again.
struct GuestStop {
  enum class Kind : std::uint8_t {
    call,      // it asks for `call`
    execute,   // the same, for execve and execveat: their arguments may be changed first
    executed,  // another program is in its memory, of which nothing has run
    made,      // it has made `other`, which stands still at its beginning
    signal,    // signal `number` is about to be delivered to it
    spins,     // it ran without a system call, and was stopped; `spin` says why
    hangs,     // the real kernel does not let it go on: that was no call to leave to it
    ended,     // `status`, as waitpid has it
  };
  Kind kind{};
  GuestCall call{};
  ::pid_t other = 0;
  int number = 0;
  int status = 0;
  Spin spin{};
};

struct GuestReply {
  enum class Kind : std::uint8_t {
    result,  // `value` is what the call returns: below 0 an errno
    native,  // the real kernel shall do it
    signal,  // `value` is the signal to deliver; 0: none
    made,    // `value` is the id of the new thread, as the program knows it
  };
  Kind kind = Kind::signal;
  long value = 0;
};

struct ProgramImage {
  int file = -1;       // an open ELF file of the host
  std::string name{};  // AT_EXECFN
  std::vector<std::string> arguments{};
  std::vector<std::string> environment{};
  int linker = -1;  // its open dynamic linker, if `file` expects that as kLinkerSlot
};

// Addresses in a thread that calls execve. The host's kernel sizes the new stack by its lists.
struct ExecuteAddresses {
  std::uint64_t empty_string = 0;
  std::uint64_t arguments = 0;
  std::uint64_t environment = 0;
};

struct GuestOptions {
  ProgramImage program{};
  std::uint64_t memory_bytes = 0;  // of one process
  std::array<std::uint64_t, 2> entropy{};
};

class Guest {
 public:
  // The error is a sentence: what does not let it start.
  [[nodiscard]] static tl::expected<std::unique_ptr<Guest>, std::string> launch(
      const GuestOptions& options, GuestClock& clock);
  Guest(const Guest&) = delete;
  Guest& operator=(const Guest&) = delete;
  ~Guest();

  [[nodiscard]] ::pid_t first() const { return first_; }
  // False: this place lays memory out anew for each run, and programs may notice.
  [[nodiscard]] bool has_fixed_addresses() const { return has_fixed_addresses_; }
  // Whether one of its programs can take shortcuts (shortcuts/page.h).
  [[nodiscard]] bool has_call_site() const { return has_call_site_; }

  [[nodiscard]] Preemption& preemption() { return preemption_; }

  // `thread` stands still, and a GuestWatch lives.
  [[nodiscard]] GuestStop go_on(::pid_t thread, GuestReply reply);
  // The same for at most `budget` instructions, which it counts down. Returns nothing if the thread
  // has stopped between two instructions; `reply` is then the one to go on with. It runs no
  // instruction after a reply that the host's kernel has to carry out.
  [[nodiscard]] std::optional<GuestStop> step(::pid_t thread, GuestReply& reply,
                                              std::int64_t& budget);
  // Makes its registers readable, at the price of failing the call at which it stands.
  void stop_for_inspection(::pid_t thread);
  // Whether its process uses more than its limit, through reservations that were let past it.
  [[nodiscard]] bool exceeds_memory(::pid_t thread);
  // Of an `execute` by one of several threads: it takes the place of the first thread of `process`,
  // and the others end.
  [[nodiscard]] GuestStop execute(::pid_t thread, ::pid_t process,
                                  const std::vector<::pid_t>& others);
  // The same, and nobody waits for it: it ends.
  void let_go(::pid_t thread, GuestReply reply);
  // The random bytes that the next program finds at its beginning.
  void set_entropy(const std::array<std::uint64_t, 2>& entropy) { entropy_ = entropy; }
  // The vector of the program that started last.
  [[nodiscard]] const std::string& auxiliary_vector() const { return auxiliary_vector_; }

  // ---- Of a thread that stands still at a call ----
  // Gives it the open file as descriptor `number`, or an errno below 0.
  [[nodiscard]] int install(::pid_t thread, int file, int number, bool closes_on_exec);
  // Of an `execute`.
  void change_arguments(::pid_t thread, const std::array<std::uint64_t, 6>& args);
  // Of an `execute`: a native reply will start this program. Returns 0 or a negative errno.
  [[nodiscard]] int prepare_execute(::pid_t thread, ProgramImage program,
                                    const ExecuteAddresses& at);
  // Replaces a traced clone, fork or vfork by a clone with these arguments. The thread and its
  // child get the original registers back.
  void replace_clone(::pid_t thread, const std::array<std::uint64_t, 6>& args);

  // Ends a process. Its threads are to be buried.
  void kill(::pid_t process);
  // Waits until a thread that was killed is gone; its status as waitpid has it.
  int bury(::pid_t thread);

 private:
  // Why a thread stands still.
  struct Standing {
    enum class At : std::uint8_t { stop, call, made, execute } at = At::stop;
    std::uint64_t notification = 0;
    std::optional<GuestCall> replaced{};  // by `replace_clone`
    bool is_released = false;             // made by vfork: the kernel decides when it comes back
  };

  explicit Guest(GuestClock& clock) : clock_(clock) {}
  [[nodiscard]] std::string start(const GuestOptions& options);
  [[nodiscard]] std::string await_program();
  // False: it is gone.
  [[nodiscard]] bool release(::pid_t thread, Standing& standing, GuestReply reply);
  // Both give the call its result, and leave the thread in a ptrace stop unless it is gone.
  int return_and_stop(::pid_t thread, Standing& standing, long result);
  [[nodiscard]] static bool finish_making(::pid_t thread, Standing& standing, long id);
  [[nodiscard]] GuestStop await(::pid_t thread);
  // None of our business: it went on.
  [[nodiscard]] bool understand(::pid_t thread, int status, GuestStop& out);
  [[nodiscard]] bool emulates_instruction(::pid_t thread);
  [[nodiscard]] bool skips_copy_of_stub(::pid_t thread) const;
  // A shortcut ends a computation as any system call does.
  void notice_shortcuts();
  [[nodiscard]] bool finish_execute(::pid_t thread);
  void abandon_execute(::pid_t thread);

  CorePin pin_;
  ::pid_t first_ = -1;
  int listener_ = -1;
  GuestClock& clock_;  // of its machine
  bool has_fixed_addresses_ = true;
  bool has_call_site_ = false;
  unsigned noticed_log_bytes_ = 0;
  Preemption preemption_;
  std::uint64_t memory_bytes_ = 0;
  bool has_reservations_ = false;
  unsigned memory_checks_ = 0;
  std::array<std::uint64_t, 2> entropy_{};
  std::string auxiliary_vector_;
  // Of the execve that is under way.
  ProgramImage next_program_{};
  std::array<std::uint64_t, 6> replaced_arguments_{};
  TreeMap<::pid_t, Standing> standing_;
};

// The one buffer of a call that has already returned, as it was during the call.
struct PastBuffer {
  std::uint64_t address = 0;
  std::string bytes{};
};

// Memory of a thread that stands still.
class GuestMemory {
 public:
  // With `past`, there is no other memory.
  explicit GuestMemory(::pid_t thread, PastBuffer* past = nullptr) : thread_(thread), past_(past) {}
  // False: it has no such memory.
  bool read(std::uint64_t address, void* out, std::size_t size) const;
  bool write(std::uint64_t address, const void* data, std::size_t size) const;
  template <class T>
  [[nodiscard]] T get(std::uint64_t address) const {
    T out{};
    read(address, &out, sizeof out);
    return out;
  }
  template <class T>
  bool put(std::uint64_t address, const T& value) const {
    return write(address, &value, sizeof value);
  }
  // Up to a zero byte, or to `size_max`.
  [[nodiscard]] std::string text(std::uint64_t address, std::size_t size_max = 4096) const;

 private:
  ::pid_t thread_;
  PastBuffer* past_;
};

// These two need a thread in a ptrace stop.
[[nodiscard]] ::user_regs_struct registers_of(::pid_t thread);
// Gives the thread these registers, with `args` in those that a system call reads.
void load_arguments(::pid_t thread, ::user_regs_struct registers,
                    const std::array<std::uint64_t, 6>& args);

}  // namespace rejoin::sim::real
