#include "sim/servers/linux/kernel/semaphores.hpp"

#include <algorithm>
#include <cerrno>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/linux/kernel/ipc_permissions.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real {

namespace {

constexpr int kSemaphoreValueMax = 32'767;              // SEMVMX
constexpr int kSemaphoresMax = 32'000;                  // SEMMSL and SEMMNI
constexpr std::uint32_t kSemaphoreOperationsMax = 500;  // SEMOPM

}  // namespace

int Semaphores::find(::key_t key, int count, int flags) {
  if (count < 0 || count > kSemaphoresMax) return -EINVAL;
  for (const auto& [id, each] : all_) {
    if (key == IPC_PRIVATE || each.status.sem_perm.__key != key) continue;
    const int error =
        check_existing(each.status.sem_perm, flags, count <= std::ssize(each.members));
    return error != 0 ? error : id;
  }
  if (key != IPC_PRIVATE && (flags & IPC_CREAT) == 0) return -ENOENT;
  if (count == 0) return -EINVAL;
  if (std::ssize(all_) >= kSemaphoresMax) return -ENOSPC;
  Set& made = all_[++last_];
  made.members.resize(static_cast<std::size_t>(count));
  made.status.sem_perm = new_permissions(key, flags);
  made.status.sem_nsems = made.members.size();
  made.status.sem_ctime = os_.wall_now() / kSecond;
  return last_;
}

Semaphores::Set* Semaphores::set(int id) {
  const auto found = all_.find(id);
  return found == all_.end() ? nullptr : &found->second;
}

void Semaphores::remove(int id) {
  for (const Request& each : all_[id].queue) {
    if (!each.waiter.is_current()) continue;
    each.waiter.thread->answer = -EIDRM;
    os_.wake(*each.waiter.thread);
  }
  all_.erase(id);
}

int Semaphores::apply(Set& set, Request& request) {
  TreeMap<int, int> values;
  for (const ::sembuf& each : request.operations) {
    int& value = values.try_emplace(each.sem_num, set.members[each.sem_num].value).first->second;
    value += each.sem_op;
    if (value > kSemaphoreValueMax) return -ERANGE;
    if (each.sem_op == 0 ? value != 0 : value < 0) {
      request.blocked_by = each;
      return -EAGAIN;
    }
  }
  const int process = request.waiter.thread->process->id;
  for (const ::sembuf& each : request.operations) {
    Semaphore& member = set.members[each.sem_num];
    member.value += each.sem_op;
    member.last_process = process;
    if ((each.sem_flg & SEM_UNDO) != 0) member.adjustments[process] -= each.sem_op;
  }
  set.status.sem_otime = os_.wall_now() / kSecond;
  return 0;
}

void Semaphores::serve(Set& set) {
  for (bool has_served = true; has_served;) {
    has_served = false;
    algo::erase_if(set.queue, [](const Request& each) { return !each.waiter.is_current(); });
    for (Request& each : set.queue) {
      const int result = apply(set, each);
      if (result == -EAGAIN && (each.blocked_by.sem_flg & IPC_NOWAIT) == 0) continue;
      each.waiter.thread->answer = result;
      os_.wake(*each.waiter.thread);
      has_served = true;
    }
  }
}

void Semaphores::undo(int process) {
  for (auto& [id, set] : all_) {
    for (Semaphore& each : set.members) {
      const auto adjustment = each.adjustments.extract(process);
      if (adjustment.empty()) continue;
      each.value = std::clamp(each.value + adjustment.mapped(), 0, kSemaphoreValueMax);
      each.last_process = process;
    }
    serve(set);
  }
}

namespace semaphore_calls {
namespace {

Outcome sys_semget(Linux& os, GuestThread& /*thread*/, ::key_t key, int count, int flags) {
  return os.semaphores().find(key, count, flags);
}

Outcome sys_semtimedop(Linux& os, GuestThread& thread, int id, GuestAddress operations,
                       std::uint32_t count, Timeout timeout) {
  if (thread.answer) return *thread.answer;
  if (thread.has_timed_out) return -EAGAIN;
  if (count > kSemaphoreOperationsMax) return -E2BIG;
  Semaphores::Request request{os.waiter(thread), std::vector<::sembuf>(count)};
  if (!thread.memory().read(operations, request.operations.data(), count * sizeof(::sembuf))) {
    return -EFAULT;
  }
  Semaphores::Set* const set = os.semaphores().set(id);
  if (count == 0 || set == nullptr) return -EINVAL;
  for (const ::sembuf& each : request.operations) {
    if (each.sem_num >= set->members.size()) return -EFBIG;
    if (!permits(set->status.sem_perm, each.sem_op == 0 ? 0400 : 0200)) return -EACCES;
  }
  const int result = os.semaphores().apply(*set, request);
  os.semaphores().serve(*set);
  if (result != -EAGAIN || (request.blocked_by.sem_flg & IPC_NOWAIT) != 0) return result;
  set->queue.push_back(std::move(request));
  os.limit_wait(thread, timeout.value);
  return os.wait(thread);
}

Outcome sys_semop(Linux& os, GuestThread& thread, int id, GuestAddress operations,
                  std::uint32_t count) {
  return sys_semtimedop(os, thread, id, operations, count, {});
}

// SETVAL and SETALL.
long set_values(Linux& os, const GuestThread& thread, Semaphores::Set& set, std::size_t first,
                const std::vector<std::uint16_t>& values) {
  if (*std::max_element(values.begin(), values.end()) > kSemaphoreValueMax) return -ERANGE;
  for (const std::uint16_t value : values) {
    set.members[first++] = {.value = value, .last_process = thread.process->id};
  }
  set.status.sem_ctime = os.wall_now() / kSecond;
  os.semaphores().serve(set);
  return 0;
}

Outcome sys_semctl(Linux& os, GuestThread& thread, int id, std::uint32_t index, int command,
                   std::uint64_t argument) {
  Semaphores::Set* const set = os.semaphores().set(id);
  if (set == nullptr) return -EINVAL;
  const GuestMemory memory = thread.memory();
  if (command == IPC_RMID) {
    os.semaphores().remove(id);
    return 0;
  }
  if (command == IPC_SET) {
    ::semid_ds wanted{};
    if (!memory.read(argument, &wanted, sizeof wanted)) return -EFAULT;
    change_permissions(set->status.sem_perm, wanted.sem_perm);
    set->status.sem_ctime = os.wall_now() / kSecond;
    return 0;
  }
  if (!permits(set->status.sem_perm, command == SETVAL || command == SETALL ? 0200 : 0400)) {
    return -EACCES;
  }
  if (command == IPC_STAT) return memory.put(argument, set->status) ? 0 : -EFAULT;
  if (command == GETALL || command == SETALL) {
    std::vector<std::uint16_t> values;
    for (const auto& each : set->members) values.push_back(static_cast<std::uint16_t>(each.value));
    const std::size_t size = values.size() * sizeof values[0];
    if (command == GETALL) return memory.write(argument, values.data(), size) ? 0 : -EFAULT;
    if (!memory.read(argument, values.data(), size)) return -EFAULT;
    return set_values(os, thread, *set, 0, values);
  }
  if (index >= set->members.size()) return -EINVAL;
  switch (command) {
    case GETVAL:
      return set->members[index].value;
    case GETPID:
      return set->members[index].last_process;
    case GETNCNT:
    case GETZCNT:
      return algo::count_if(set->queue, [&](const auto& each) {
        return each.waiter.is_current() && each.blocked_by.sem_num == index &&
               (each.blocked_by.sem_op == 0) == (command == GETZCNT);
      });
    case SETVAL:
      if (static_cast<std::uint32_t>(argument) > kSemaphoreValueMax) return -ERANGE;
      return set_values(os, thread, *set, index, {static_cast<std::uint16_t>(argument)});
    default:
      return -EINVAL;
  }
}

constexpr Syscall kRows[] = {
    full<sys_semget>("semget"),
    full<sys_semop>("semop"),
    full<sys_semtimedop>("semtimedop"),
    partial<sys_semctl>("semctl", "The commands that list semaphore sets fail with EINVAL."),
};
const bool registered = add_syscalls(kRows);

}  // namespace
}  // namespace semaphore_calls

}  // namespace rejoin::sim::real
