// The table of system calls. It drives the dispatcher, the seccomp filter and the manual's list.
// Each file of this directory adds the rows of one family, next to their handlers.
//
// Invariants:
// 1. Every x86-64 system call has exactly one row. A newer number fails with ENOSYS.
// 2. No flag, option or argument is accepted and ignored. A handler implements it, fails as a
//    kernel without the feature would, or ends the run with `unsupported`.
// 3. A row that is not fully supported has a note that says what differs from Linux.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "sim/servers/linux/syscalls/arguments.hpp"

namespace rejoin::sim::real {

class Linux;

enum class Support : std::uint8_t { full, partial, rejected };

// How the seccomp filter treats a call.
enum class CallRoute : std::uint8_t {
  notify,  // the handler answers it
  trace,   // the same, in a ptrace stop, which is slower but can change the arguments
  host,    // the host's kernel runs it, unseen
};

struct Syscall {
  std::string_view name;
  Support support = Support::full;
  std::string_view note{};  // sentences for the manual
  Outcome (*handler)(Linux& os, GuestThread& thread) = nullptr;
  int error = 0;  // of a rejected call
  CallRoute route = CallRoute::notify;

  // The host also runs the call if `(arguments[host_argument] & host_mask) == host_value`.
  unsigned host_argument = 0;
  std::uint32_t host_mask = 0;  // 0: never
  std::uint32_t host_value = 0;

  [[nodiscard]] constexpr Syscall on_host_if(unsigned argument, std::uint32_t mask,
                                             std::uint32_t value) const {
    Syscall out = *this;
    out.host_argument = argument;
    out.host_mask = mask;
    out.host_value = value;
    return out;
  }
  [[nodiscard]] constexpr Syscall traced() const {
    Syscall out = *this;
    out.route = CallRoute::trace;
    return out;
  }
};

// Calls the handler with decoded arguments, or returns the error of the first invalid one.
template <class... Args, std::size_t... kIndex>
Outcome call_decoded(Outcome (*handler)(Linux&, GuestThread&, Args...), Linux& os,
                     GuestThread& thread, std::index_sequence<kIndex...> /*indices*/) {
  return [&](std::remove_cvref_t<Args>... arguments) {
    int error = 0;
    (void)(((error = decode_argument(thread, kIndex, arguments)) == 0) && ...);
    return error != 0 ? Outcome(error) : handler(os, thread, arguments...);
  }(std::remove_cvref_t<Args>{}...);
}
template <class... Args>
constexpr auto indices_of(Outcome (* /*handler*/)(Linux&, GuestThread&, Args...)) {
  return std::index_sequence_for<Args...>{};
}
template <auto kHandler>
Outcome call_handler(Linux& os, GuestThread& thread) {
  return call_decoded(kHandler, os, thread, indices_of(kHandler));
}

// ---- Rows ----
// A handler is `Outcome (Linux&, GuestThread&, ARGUMENT...)`, with the types of arguments.hpp.
template <auto kHandler>
constexpr Syscall full(std::string_view name, std::string_view note = {}) {
  return {.name = name, .note = note, .handler = call_handler<kHandler>};
}
template <auto kHandler>
constexpr Syscall partial(std::string_view name, std::string_view note) {
  return {
      .name = name, .support = Support::partial, .note = note, .handler = call_handler<kHandler>};
}
constexpr Syscall rejected(std::string_view name, int error, std::string_view note) {
  return {.name = name, .support = Support::rejected, .note = note, .error = error};
}
// Only for calls whose results reveal nothing of the host.
constexpr Syscall on_host(std::string_view name, std::string_view note = {}) {
  return {.name = name, .note = note, .route = CallRoute::host};
}

// Registers rows that live for the whole program. Call it to initialize a variable.
bool add_syscalls(std::span<const Syscall> rows);

// Indexed by number. Numbers without a call are null.
[[nodiscard]] std::span<const Syscall* const> syscall_table();
// The x86-64 names, indexed by number. Unused numbers have an empty name.
[[nodiscard]] std::span<const std::string_view> syscall_names();
// The name, or the number in decimal.
[[nodiscard]] std::string name_of_call(long number);

// Runs the call at which the thread has stopped.
[[nodiscard]] Outcome perform(Linux& os, GuestThread& thread);

// Ends the run, naming the thread's call and `feature`, such as "the flag MAP_SYNC". For features
// that every Linux has, so that no error code would be truthful.
Outcome unsupported(Linux& os, const GuestThread& thread, std::string_view feature);

}  // namespace rejoin::sim::real
