// futex(2), robust lists and memory barriers.
#include <linux/futex.h>
#include <linux/membarrier.h>

#include <algorithm>

#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::futex_calls {

namespace {

// Returns 0 or a negative errno. Linux does not touch the memory of a private futex to wake it.
long check(const FutexWord& word, bool is_shared) {
  std::uint32_t value = 0;
  if (word.address() % sizeof value != 0) return -EINVAL;
  return is_shared && !word.load(value) ? -EFAULT : 0;
}

// Starts the timeout in the fourth argument. `clock` is empty if it is relative.
long start_timeout(Linux& os, GuestThread& thread, std::optional<ClockId> clock) {
  if (thread.is_again) return 0;
  Timeout timeout;
  if (const int error = timeout.decode(thread, 3)) return error;
  if (clock) {
    os.limit_wait_until(thread, *clock, timeout.value);
  } else {
    os.limit_wait(thread, timeout.value);
  }
  return 0;
}

Outcome wait_on(Linux& os, GuestThread& thread, const FutexWord& word, std::uint32_t expected,
                std::uint32_t bits, std::optional<ClockId> clock) {
  if (thread.is_woken) return 0;
  if (thread.is_again) os.futexes().prune(word);
  if (thread.has_timed_out) return -ETIMEDOUT;
  if (const long error = start_timeout(os, thread, clock)) return error;
  if (bits == 0) return -EINVAL;
  std::uint32_t value = 0;
  if (!word.load(value)) return -EFAULT;
  if (value != expected) return -EAGAIN;
  os.futexes().enqueue(thread, word, bits);
  return os.wait(thread);
}

// Linux wakes one waiter even for a count of 0 or less.
int wake_some(Linux& os, const FutexWord& word, int count, std::uint32_t bits = ~0U) {
  return os.futexes().wake(word, std::max(count, 1), bits);
}

std::optional<std::uint32_t> operate(std::uint32_t how, std::uint32_t old) {
  auto operand = static_cast<std::uint32_t>(static_cast<std::int32_t>(how << 8U) >> 20);
  if ((how >> 28U & FUTEX_OP_OPARG_SHIFT) != 0) operand = 1U << (operand & 31U);
  const std::uint32_t results[] = {operand, old + operand, old | operand, old & ~operand,
                                   old ^ operand};  // FUTEX_OP_SET to FUTEX_OP_XOR
  const std::uint32_t operation = how >> 28U & 7U;
  return operation < std::size(results) ? std::optional(results[operation]) : std::nullopt;
}

std::optional<bool> compare(std::uint32_t how, std::uint32_t old) {
  const auto a = static_cast<std::int32_t>(old);
  const std::int32_t b = static_cast<std::int32_t>(how << 20U) >> 20;
  const bool results[] = {a == b, a != b, (a < b), a <= b, (a > b), a >= b};  // FUTEX_OP_CMP_*
  const std::uint32_t comparison = how >> 24U & 15U;
  return comparison < std::size(results) ? std::optional(results[comparison]) : std::nullopt;
}

Outcome wake_op(Linux& os, const FutexWord& first, int first_count, const FutexWord& second,
                int second_count, std::uint32_t how) {
  std::uint32_t old = 0;
  if (!second.load(old)) return -EFAULT;
  const std::optional<std::uint32_t> changed = operate(how, old);
  if (!changed) return -ENOSYS;
  if (!second.store(*changed)) return -EFAULT;
  const std::optional<bool> holds = compare(how, old);
  if (!holds) return -ENOSYS;
  const int woken = wake_some(os, first, first_count);
  return woken + (*holds ? wake_some(os, second, second_count) : 0);
}

Outcome requeue(Linux& os, const FutexWord& from, int wake_count, const FutexWord& to,
                int move_count, std::optional<std::uint32_t> expected) {
  if (wake_count < 0 || move_count < 0) return -EINVAL;
  std::uint32_t value = 0;
  if (expected && !from.load(value)) return -EFAULT;
  if (expected && value != *expected) return -EAGAIN;
  const int woken = os.futexes().wake(from, wake_count);
  return woken + os.futexes().requeue(from, to, move_count);
}

// Without a clock, it only tries.
Outcome lock_pi(Linux& os, GuestThread& thread, const FutexWord& word,
                std::optional<ClockId> clock) {
  if (thread.is_woken) return 0;
  if (thread.has_timed_out) return -ETIMEDOUT;
  if (const long error = clock ? start_timeout(os, thread, clock) : 0) return error;
  std::uint32_t value = 0;
  if (!word.load(value)) return -EFAULT;
  const auto owner = static_cast<int>(value & FUTEX_TID_MASK);
  if (owner == thread.id) return -EDEADLK;
  if (owner == 0) {
    const std::uint32_t taken = (value & FUTEX_OWNER_DIED) | static_cast<std::uint32_t>(thread.id);
    return word.store(taken) ? 0 : -EFAULT;
  }
  if (!word.store(value | FUTEX_WAITERS)) return -EFAULT;
  if (os.find_thread(owner) == nullptr) return -ESRCH;
  if (!clock) return -EAGAIN;
  os.futexes().enqueue_locker(thread, word, owner);
  return os.wait(thread);
}

Outcome unlock_pi(Linux& os, const GuestThread& thread, const FutexWord& word) {
  std::uint32_t value = 0;
  if (!word.load(value)) return -EFAULT;
  if (static_cast<int>(value & FUTEX_TID_MASK) != thread.id) return -EPERM;
  return os.futexes().hand_over(word, 0) || word.store(0) ? 0 : -EFAULT;
}

Outcome sys_futex(Linux& os, GuestThread& thread, GuestAddress address, int operation, int value,
                  int second_count, GuestAddress second_address, std::uint32_t third) {
  const int command = operation & FUTEX_CMD_MASK;
  const bool is_shared = (operation & FUTEX_PRIVATE_FLAG) == 0;
  const bool is_wall = (operation & FUTEX_CLOCK_REALTIME) != 0;
  if (is_wall && command != FUTEX_WAIT_BITSET && command != FUTEX_LOCK_PI2) return -ENOSYS;
  const ClockId clock{is_wall || command == FUTEX_LOCK_PI ? ClockId::Kind::wall
                                                          : ClockId::Kind::monotonic};
  const FutexWord word(thread, address, is_shared);
  const FutexWord second(thread, second_address, is_shared);
  const bool waits = command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET;
  if (const long error = check(word, is_shared && !waits)) return error;
  if (command == FUTEX_REQUEUE || command == FUTEX_CMP_REQUEUE || command == FUTEX_WAKE_OP) {
    if (const long error = check(second, is_shared)) return error;
  }
  switch (command) {
    case FUTEX_WAIT:
      return wait_on(os, thread, word, static_cast<std::uint32_t>(value), ~0U, std::nullopt);
    case FUTEX_WAIT_BITSET:
      return wait_on(os, thread, word, static_cast<std::uint32_t>(value), third, clock);
    case FUTEX_WAKE:
      return wake_some(os, word, value);
    case FUTEX_WAKE_BITSET:
      return third == 0 ? -EINVAL : wake_some(os, word, value, third);
    case FUTEX_WAKE_OP:
      return wake_op(os, word, value, second, second_count, third);
    case FUTEX_REQUEUE:
      return requeue(os, word, value, second, second_count, std::nullopt);
    case FUTEX_CMP_REQUEUE:
      return requeue(os, word, value, second, second_count, third);
    case FUTEX_LOCK_PI:
    case FUTEX_LOCK_PI2:
      return lock_pi(os, thread, word, clock);
    case FUTEX_TRYLOCK_PI:
      return lock_pi(os, thread, word, std::nullopt);
    case FUTEX_UNLOCK_PI:
      return unlock_pi(os, thread, word);
    default:
      return -ENOSYS;
  }
}

// The host is not told: it would compare the owners with real thread ids.
Outcome sys_set_robust_list(Linux& /*os*/, GuestThread& thread, GuestAddress head,
                            std::size_t size) {
  if (size != sizeof(::robust_list_head)) return -EINVAL;
  thread.robust_list = head;
  return 0;
}

Outcome sys_get_robust_list(Linux& os, GuestThread& thread, int id, Out<GuestAddress> head,
                            Out<std::size_t> size) {
  const GuestThread* const target = id == 0 ? &thread : os.find_thread(id);
  if (target == nullptr) return id == kInitProcess ? -EPERM : -ESRCH;
  if (const long error = size.put(sizeof(::robust_list_head))) return error;
  return head.put(target->robust_list);
}

// Only one thread runs at a time, so every barrier holds already.
Outcome sys_membarrier(Linux& /*os*/, GuestThread& thread, unsigned command, Flags<0> /*flags*/) {
  unsigned& registered = thread.process->space->barriers;
  switch (command) {
    case MEMBARRIER_CMD_QUERY:
      return 2 * MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED_SYNC_CORE - 1;
    case MEMBARRIER_CMD_GLOBAL:
    case MEMBARRIER_CMD_GLOBAL_EXPEDITED:
      return 0;
    case MEMBARRIER_CMD_REGISTER_GLOBAL_EXPEDITED:
    case MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED:
    case MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED_SYNC_CORE:
      registered |= command >> 1U;  // each follows the command that it registers
      return 0;
    case MEMBARRIER_CMD_PRIVATE_EXPEDITED:
    case MEMBARRIER_CMD_PRIVATE_EXPEDITED_SYNC_CORE:
      return (registered & command) != 0 ? 0 : -EPERM;
    default:
      return -EINVAL;
  }
}

constexpr std::string_view kUseFutex = "Programs fall back on futex.";
constexpr Syscall kRows[] = {
    partial<sys_futex>("futex",
                       "FUTEX_WAIT_REQUEUE_PI and FUTEX_CMP_REQUEUE_PI fail with ENOSYS. A "
                       "deadlock of several PI futexes is not detected."),
    full<sys_set_robust_list>("set_robust_list"),
    full<sys_get_robust_list>("get_robust_list"),
    full<sys_membarrier>("membarrier", "As on a kernel without rseq."),
    rejected("futex_waitv", ENOSYS, kUseFutex),
    rejected("futex_wake", ENOSYS, kUseFutex),
    rejected("futex_wait", ENOSYS, kUseFutex),
    rejected("futex_requeue", ENOSYS, kUseFutex),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::futex_calls
