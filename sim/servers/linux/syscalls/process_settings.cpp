// Attributes of an unprivileged process: credentials, limits, scheduling and prctl(2).
#include <linux/capability.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>

#include <algorithm>
#include <vector>

#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::process_settings {

namespace {

// The id of a thread. 0 is the caller.
struct Target {
  int id = 0;

  int decode(GuestThread& thread, std::size_t index) {
    id = thread.int_arg(index) == 0 ? thread.id : thread.int_arg(index);
    return 0;
  }
  // The error for an id without a thread. Init belongs to root.
  [[nodiscard]] long missing() const {
    return id < 0 ? -EINVAL : (id == kInitProcess ? -EPERM : -ESRCH);
  }
};

// ---- Credentials ---------------------------------------------------------------------------

constexpr std::uint32_t kUnchangedId = ~0U;
constexpr unsigned kLastCapability = 40;  // CAP_CHECKPOINT_RESTORE

Outcome sys_getid(Linux& /*os*/, GuestThread& /*thread*/) {
  return kGuestUser;
}

Outcome sys_getresid(Linux& /*os*/, GuestThread& /*thread*/, Out<unsigned> real,
                     Out<unsigned> effective, Out<unsigned> saved) {
  return real.put(kGuestUser) | effective.put(kGuestUser) | saved.put(kGuestUser);
}

Outcome sys_setresid(Linux& /*os*/, GuestThread& /*thread*/, std::uint32_t real,
                     std::uint32_t effective, std::uint32_t saved) {
  for (const std::uint32_t id : {real, effective, saved}) {
    if (id != kGuestUser && id != kUnchangedId) return -EPERM;
  }
  return 0;
}

Outcome sys_setreid(Linux& os, GuestThread& thread, std::uint32_t real, std::uint32_t effective) {
  return sys_setresid(os, thread, real, effective, kUnchangedId);
}

Outcome sys_setid(Linux& os, GuestThread& thread, std::uint32_t id) {
  return id == kUnchangedId ? Outcome(-EINVAL) : sys_setreid(os, thread, id, id);
}

Outcome sys_getgroups(Linux& /*os*/, GuestThread& /*thread*/, int size) {
  return size < 0 ? -EINVAL : 0;
}

// The number of data structs for the header's version. An unknown version is replaced.
long capability_words(const GuestThread& thread, GuestAddress header, std::uint32_t version) {
  if (version == _LINUX_CAPABILITY_VERSION_1) return 1;
  if (version == _LINUX_CAPABILITY_VERSION_2 || version == _LINUX_CAPABILITY_VERSION_3) return 2;
  return thread.memory().put(header, std::uint32_t{_LINUX_CAPABILITY_VERSION_3}) ? -EINVAL
                                                                                 : -EFAULT;
}

Outcome sys_capget(Linux& os, GuestThread& thread, In<__user_cap_header_struct> header,
                   GuestAddress data) {
  const long words = capability_words(thread, thread.arg(0), header->version);
  if (data == 0) return words == -EFAULT ? words : 0;
  if (words < 0) return words;
  if (header->pid < 0) return -EINVAL;
  if (header->pid != 0 && !os.find_thread(header->pid) && !os.find_process(header->pid)) {
    return -ESRCH;
  }
  const __user_cap_data_struct none[2] = {};
  const std::size_t size = static_cast<std::size_t>(words) * sizeof none[0];
  return thread.memory().write(data, none, size) ? 0 : -EFAULT;
}

Outcome sys_capset(Linux& /*os*/, GuestThread& thread, In<__user_cap_header_struct> header,
                   GuestAddress data) {
  const long words = capability_words(thread, thread.arg(0), header->version);
  if (words < 0) return words;
  if (header->pid != 0 && header->pid != thread.id) return -EPERM;
  __user_cap_data_struct wanted[2] = {};
  const std::size_t size = static_cast<std::size_t>(words) * sizeof wanted[0];
  if (!thread.memory().read(data, wanted, size)) return -EFAULT;
  for (const auto& each : wanted) {
    if ((each.effective | each.permitted | each.inheritable) != 0) return -EPERM;
  }
  return 0;
}

// ---- Resource limits -----------------------------------------------------------------------

// The host runs the memory calls, so it has to enforce these limits.
void limit_memory(const Linux& os, const GuestProcess& process, int what, ::rlim_t value) {
  const auto resource = static_cast<__rlimit_resource>(what);
  ::rlimit limit{};
  if (::prlimit(process.real, resource, nullptr, &limit) != 0) return;
  if (what == RLIMIT_DATA) value = std::min<::rlim_t>(value, os.options().memory_bytes);
  limit.rlim_cur = std::min(value, limit.rlim_max);
  ::prlimit(process.real, resource, &limit, nullptr);
}

Outcome sys_prlimit64(Linux& os, GuestThread& /*thread*/, Target target, int what,
                      OptionalIn<::rlimit> wanted, Out<::rlimit> old) {
  const GuestThread* const other = os.find_thread(target.id);
  if (other == nullptr) return target.id < 0 ? -ESRCH : target.missing();
  if (what < 0 || what >= RLIM_NLIMITS) return -EINVAL;
  GuestProcess& process = *other->process;
  const ::rlimit before = limit_of(process, what);
  if (wanted) {
    if (wanted->rlim_cur > wanted->rlim_max) return -EINVAL;
    if (wanted->rlim_max > before.rlim_max) return -EPERM;
    process.limits[what] = *wanted;
    if (what == RLIMIT_AS || what == RLIMIT_DATA || what == RLIMIT_STACK) {
      limit_memory(os, process, what, wanted->rlim_cur);
    }
  }
  return old.put_if_given(before);
}

Outcome sys_getrlimit(Linux& os, GuestThread& thread, int what, Out<::rlimit> out) {
  return out ? sys_prlimit64(os, thread, {thread.id}, what, {}, out) : Outcome(-EFAULT);
}

Outcome sys_setrlimit(Linux& os, GuestThread& thread, int what, OptionalIn<::rlimit> wanted) {
  return wanted ? sys_prlimit64(os, thread, {thread.id}, what, wanted, {}) : Outcome(-EFAULT);
}

// ---- Priorities ----------------------------------------------------------------------------

constexpr int kNiceMin = -20;
constexpr int kNiceMax = 19;

// `which` is PRIO_PROCESS, PRIO_PGRP or PRIO_USER.
std::vector<ThreadSettings*> select_threads(const Linux& os, const GuestThread& caller, int which,
                                            int who) {
  const int own[] = {caller.id, caller.process->group, kGuestUser};
  if (who == 0) who = own[which];
  std::vector<ThreadSettings*> out;
  for (const auto& [id, process] : os.processes()) {
    for (GuestThread* const each : process->threads) {
      const int ids[] = {each->id, process->group, kGuestUser};
      if (ids[which] == who) out.push_back(&each->settings);
    }
  }
  return out;
}

// The system call returns 20 - nice, so that no result looks like an error.
Outcome sys_getpriority(Linux& os, GuestThread& thread, int which, int who) {
  if (which < PRIO_PROCESS || which > PRIO_USER) return -EINVAL;
  long result = which == PRIO_PROCESS && os.find_process(who) != nullptr ? 0 : -ESRCH;
  for (const ThreadSettings* const each : select_threads(os, thread, which, who)) {
    result = std::max<long>(result, 20 - each->nice);
  }
  return result == 0 ? 20 : result;  // init or a zombie
}

Outcome sys_setpriority(Linux& os, GuestThread& thread, int which, int who, int nice) {
  if (which < PRIO_PROCESS || which > PRIO_USER) return -EINVAL;
  nice = std::clamp(nice, kNiceMin, kNiceMax);
  long result = which == PRIO_PROCESS && who == kInitProcess ? -EPERM : -ESRCH;
  for (ThreadSettings* const each : select_threads(os, thread, which, who)) {
    if (nice < each->nice) {
      result = -EACCES;
      continue;
    }
    each->nice = nice;
    if (result == -ESRCH) result = 0;
  }
  return result;
}

// The constants of the ioprio calls are those of getpriority, plus one.
Outcome sys_ioprio_get(Linux& os, GuestThread& thread, int which, int who) {
  if (which < 1 || which > 3) return -EINVAL;
  const bool has_no_thread = os.find_process(who) != nullptr && os.find_thread(who) == nullptr;
  if (which - 1 == PRIO_PROCESS && has_no_thread) return 0;  // init or a zombie
  long result = -ESRCH;
  for (const ThreadSettings* const each : select_threads(os, thread, which - 1, who)) {
    if (result < 0 || each->io_priority < result) result = each->io_priority;
  }
  return result;
}

Outcome sys_ioprio_set(Linux& os, GuestThread& thread, int which, int who, int priority) {
  enum : std::uint8_t { kNone, kRealTime, kBestEffort, kIdle };
  const int kind = priority >> 13 & 7;
  const int level = priority & 0x1fff;
  if (kind == kRealTime) return -EPERM;
  if (kind > kIdle || (kind == kNone && level != 0) || (kind == kBestEffort && level > 7) ||
      which < 1 || which > 3) {
    return -EINVAL;
  }
  const std::vector<ThreadSettings*> targets = select_threads(os, thread, which - 1, who);
  for (ThreadSettings* const each : targets) each->io_priority = priority & 0xffff;
  return targets.empty() ? -ESRCH : 0;
}

// ---- Scheduling policy and affinity --------------------------------------------------------

bool is_real_time(int policy) {
  return policy == SCHED_FIFO || policy == SCHED_RR;
}

bool is_policy(int policy) {
  return is_real_time(policy) || policy == SCHED_OTHER || policy == SCHED_BATCH ||
         policy == SCHED_IDLE || policy == SCHED_DEADLINE;
}

Outcome sys_sched_get_priority_max(Linux& /*os*/, GuestThread& /*thread*/, int policy) {
  return is_real_time(policy) ? 99 : (is_policy(policy) ? 0 : -EINVAL);
}

Outcome sys_sched_get_priority_min(Linux& /*os*/, GuestThread& /*thread*/, int policy) {
  return is_real_time(policy) ? 1 : (is_policy(policy) ? 0 : -EINVAL);
}

// The rules for a user whose RLIMIT_NICE and RLIMIT_RTPRIO are 0 (sched(7)).
long set_policy(ThreadSettings& settings, int policy, int priority, bool resets_on_fork) {
  if (!is_policy(policy) || priority < 0 || priority > 99) return -EINVAL;
  if (is_real_time(policy) != (priority != 0)) return -EINVAL;
  if (is_real_time(policy) || policy == SCHED_DEADLINE) return -EPERM;
  if (settings.policy == SCHED_IDLE && policy != SCHED_IDLE) return -EPERM;
  if (settings.resets_on_fork && !resets_on_fork) return -EPERM;
  settings.policy = policy;
  settings.resets_on_fork = resets_on_fork;
  return 0;
}

// The settings of a thread, or the default ones for init and zombies. Null if there is neither.
const ThreadSettings* readable_settings(const Linux& os, Target target) {
  static constexpr ThreadSettings kDefault{};
  if (const GuestThread* const thread = os.find_thread(target.id)) return &thread->settings;
  return os.find_process(target.id) != nullptr ? &kDefault : nullptr;
}

Outcome sys_sched_setscheduler(Linux& os, GuestThread& /*thread*/, Target target, int policy,
                               OptionalIn<int> priority) {
  if (!priority || policy < 0) return -EINVAL;
  GuestThread* const other = os.find_thread(target.id);
  if (other == nullptr) return target.missing();
  return set_policy(other->settings, policy & ~SCHED_RESET_ON_FORK, *priority,
                    (policy & SCHED_RESET_ON_FORK) != 0);
}

Outcome sys_sched_getscheduler(Linux& os, GuestThread& /*thread*/, Target target) {
  const ThreadSettings* const settings = readable_settings(os, target);
  if (settings == nullptr) return target.missing();
  return settings->policy | (settings->resets_on_fork ? SCHED_RESET_ON_FORK : 0);
}

Outcome sys_sched_setparam(Linux& os, GuestThread& /*thread*/, Target target,
                           OptionalIn<int> priority) {
  if (!priority) return -EINVAL;
  if (os.find_thread(target.id) == nullptr) return target.missing();
  return *priority == 0 ? 0 : -EINVAL;
}

Outcome sys_sched_getparam(Linux& os, GuestThread& /*thread*/, Target target, Out<int> priority) {
  if (!priority) return -EINVAL;
  return readable_settings(os, target) == nullptr ? target.missing() : priority.put(0);
}

Outcome sys_sched_rr_get_interval(Linux& os, GuestThread& /*thread*/, Target target,
                                  Out<::timespec> out) {
  return readable_settings(os, target) == nullptr ? target.missing() : out.put({});
}

// The first version of struct sched_attr.
struct SchedulingAttributes {
  std::uint32_t size = sizeof(SchedulingAttributes);
  int policy = 0;
  std::uint64_t flags = 0;  // 1 is SCHED_FLAG_RESET_ON_FORK
  int nice = 0;
  int priority = 0;
  std::uint64_t deadline[3] = {};
};

Outcome sys_sched_getattr(Linux& os, GuestThread& /*thread*/, Target target,
                          Out<SchedulingAttributes> out, std::uint32_t size, Flags<0> /*flags*/) {
  if (!out || size < sizeof(SchedulingAttributes) || size > kPageSize) return -EINVAL;
  const ThreadSettings* const settings = readable_settings(os, target);
  if (settings == nullptr) return target.missing();
  return out.put({.policy = settings->policy,
                  .flags = settings->resets_on_fork ? 1U : 0U,
                  .nice = settings->nice});
}

Outcome sys_sched_setattr(Linux& os, GuestThread& /*thread*/, Target target,
                          OptionalIn<SchedulingAttributes> wanted, Flags<0> /*flags*/) {
  if (!wanted || wanted->flags > 1) return -EINVAL;
  if (wanted->size != 0 && (wanted->size < sizeof *wanted || wanted->size > kPageSize)) {
    return -E2BIG;
  }
  GuestThread* const other = os.find_thread(target.id);
  if (other == nullptr) return target.missing();
  ThreadSettings& settings = other->settings;
  const int nice =
      wanted->policy == SCHED_IDLE ? settings.nice : std::clamp(wanted->nice, kNiceMin, kNiceMax);
  if (nice < settings.nice) return -EPERM;
  const long error = set_policy(settings, wanted->policy, wanted->priority, wanted->flags != 0);
  if (error == 0) settings.nice = nice;
  return error;
}

std::uint64_t all_processors(const Linux& os) {
  return ~std::uint64_t{0} >> static_cast<unsigned>(64 - std::min(os.options().processors, 64));
}

Outcome sys_sched_getaffinity(Linux& os, GuestThread& /*thread*/, Target target, std::uint32_t size,
                              Out<std::uint64_t> out) {
  if (size == 0 || size % sizeof(std::uint64_t) != 0) return -EINVAL;
  const ThreadSettings* const settings = readable_settings(os, target);
  if (settings == nullptr) return -ESRCH;
  if (const long error = out.put(settings->affinity & all_processors(os))) return error;
  return sizeof(std::uint64_t);
}

Outcome sys_sched_setaffinity(Linux& os, GuestThread& thread, Target target, std::uint32_t size,
                              GuestAddress mask) {
  std::uint64_t wanted = 0;
  if (!thread.memory().read(mask, &wanted, std::min<std::size_t>(size, sizeof wanted))) {
    return -EFAULT;
  }
  GuestThread* const other = os.find_thread(target.id);
  if (other == nullptr) return target.id < 0 ? -ESRCH : target.missing();
  if ((wanted & all_processors(os)) == 0) return -EINVAL;
  other->settings.affinity = wanted;
  return 0;
}

// ---- personality and prctl -----------------------------------------------------------------

// Containers allow few personalities, too. Addresses are never randomized here.
Outcome sys_personality(Linux& /*os*/, GuestThread& thread, std::uint32_t wanted) {
  constexpr std::uint32_t kNoRandomize = 0x4'0000;
  const std::uint32_t before = thread.settings.personality;
  if (wanted == ~0U) return before;
  if ((wanted & ~kNoRandomize) != 0) return -EPERM;
  thread.settings.personality = wanted;
  return before;
}

constexpr std::size_t kNameSize = 16;

long set_name(GuestThread& thread, GuestAddress address) {
  char first = 0;
  if (!thread.memory().read(address, &first, 1)) return -EFAULT;
  thread.name = thread.memory().text(address, kNameSize - 1);
  if (thread.id == thread.process->id) thread.process->name = thread.name;
  return 0;
}

long set_flag(bool& flag, std::uint64_t value) {
  if (value > 1) return -EINVAL;
  flag = value != 0;
  return 0;
}

// The process has no capabilities, and can gain none.
long ambient_capability(std::uint64_t operation, std::uint64_t capability) {
  if (operation == PR_CAP_AMBIENT_CLEAR_ALL) return capability == 0 ? 0 : -EINVAL;
  if (capability > kLastCapability) return -EINVAL;
  if (operation == PR_CAP_AMBIENT_RAISE) return -EPERM;
  return operation == PR_CAP_AMBIENT_IS_SET || operation == PR_CAP_AMBIENT_LOWER ? 0 : -EINVAL;
}

Outcome sys_prctl(Linux& /*os*/, GuestThread& thread, int option, std::uint64_t value,
                  std::uint64_t third, std::uint64_t fourth, std::uint64_t fifth) {
  GuestProcess& process = *thread.process;
  ThreadSettings& settings = thread.settings;
  const bool has_more = (third | fourth | fifth) != 0;
  const auto put = [&](const auto& result) {
    return thread.memory().put(value, result) ? 0 : -EFAULT;
  };
  switch (option) {
    case PR_SET_PDEATHSIG:
      if (value > kLastSignal) return -EINVAL;
      process.parent_death_signal = static_cast<int>(value);
      return 0;
    case PR_GET_PDEATHSIG:
      return put(process.parent_death_signal);
    case PR_SET_CHILD_SUBREAPER:
      return set_flag(process.is_subreaper, value != 0 ? 1 : 0);
    case PR_GET_CHILD_SUBREAPER:
      return put(process.is_subreaper ? 1 : 0);
    case PR_SET_NAME:
      return set_name(thread, value);
    case PR_GET_NAME: {
      std::array<char, kNameSize> name{};
      thread.name.copy(name.data(), kNameSize - 1);
      return put(name);
    }
    case PR_SET_DUMPABLE:
      return set_flag(process.is_dumpable, value);
    case PR_GET_DUMPABLE:
      return process.is_dumpable ? 1 : 0;
    case PR_SET_KEEPCAPS:
      return set_flag(settings.keeps_capabilities, value);
    case PR_GET_KEEPCAPS:
      return settings.keeps_capabilities ? 1 : 0;
    case PR_GET_SECUREBITS:
      return settings.keeps_capabilities ? 1 << 4 : 0;  // SECBIT_KEEP_CAPS
    case PR_SET_NO_NEW_PRIVS:
      return value != 1 || has_more ? -EINVAL : set_flag(settings.has_no_new_privileges, 1);
    case PR_GET_NO_NEW_PRIVS:
      return value != 0 || has_more ? -EINVAL : (settings.has_no_new_privileges ? 1 : 0);
    case PR_SET_THP_DISABLE:
      return has_more ? -EINVAL : set_flag(process.avoids_huge_pages, value != 0 ? 1 : 0);
    case PR_GET_THP_DISABLE:
      return value != 0 || has_more ? -EINVAL : (process.avoids_huge_pages ? 1 : 0);
    case PR_SET_TIMERSLACK:
      settings.timer_slack = value == 0 ? ThreadSettings::kTimerSlack : value;
      return 0;
    case PR_GET_TIMERSLACK:
      return static_cast<long>(std::min<std::uint64_t>(settings.timer_slack, kNever));
    case PR_GET_TID_ADDRESS:
      return put(thread.clear_at_end);
    case PR_GET_TSC:
      return put(PR_TSC_ENABLE);
    case PR_SET_TSC:
      return value == PR_TSC_ENABLE ? 0 : -EINVAL;
    case PR_GET_TIMING:
      return PR_TIMING_STATISTICAL;
    case PR_SET_TIMING:
      return value == PR_TIMING_STATISTICAL ? 0 : -EINVAL;
    case PR_CAPBSET_READ:
      return value > kLastCapability ? -EINVAL : 0;
    case PR_CAP_AMBIENT:
      return (fourth | fifth) != 0 ? -EINVAL : ambient_capability(value, third);
    case PR_CAPBSET_DROP:
    case PR_SET_SECUREBITS:
    case PR_SET_MM:
    case PR_SET_IO_FLUSHER:
    case PR_GET_IO_FLUSHER:
      return -EPERM;
    default:
      return -EINVAL;
  }
}

constexpr std::string_view kOneUser = "Only the id 1000 is allowed.";
constexpr std::string_view kStoredOnly = "The setting can be read back, and has no effect.";
constexpr std::string_view kLimitsNote =
    "The limits on processor time, locked memory and core size are not enforced.";
constexpr Syscall kRows[] = {
    full<sys_getid>("getuid"),
    full<sys_getid>("geteuid"),
    full<sys_getid>("getgid"),
    full<sys_getid>("getegid"),
    full<sys_getresid>("getresuid"),
    full<sys_getresid>("getresgid"),
    full<sys_setid>("setuid", kOneUser),
    full<sys_setid>("setgid", kOneUser),
    full<sys_setreid>("setreuid", kOneUser),
    full<sys_setreid>("setregid", kOneUser),
    full<sys_setresid>("setresuid", kOneUser),
    full<sys_setresid>("setresgid", kOneUser),
    full<sys_getid>("setfsuid", kOneUser),
    full<sys_getid>("setfsgid", kOneUser),
    full<sys_getgroups>("getgroups", "The user has no supplementary groups."),
    rejected("setgroups", EPERM, "It needs privileges."),
    full<sys_capget>("capget", "The user has no capabilities."),
    full<sys_capset>("capset"),
    full<sys_getrlimit>("getrlimit"),
    partial<sys_setrlimit>("setrlimit", kLimitsNote),
    partial<sys_prlimit64>("prlimit64", kLimitsNote),
    full<sys_getpriority>("getpriority"),
    partial<sys_setpriority>("setpriority", kStoredOnly),
    full<sys_ioprio_get>("ioprio_get"),
    partial<sys_ioprio_set>("ioprio_set", kStoredOnly),
    full<sys_sched_get_priority_max>("sched_get_priority_max"),
    full<sys_sched_get_priority_min>("sched_get_priority_min"),
    partial<sys_sched_setscheduler>("sched_setscheduler", kStoredOnly),
    full<sys_sched_getscheduler>("sched_getscheduler"),
    full<sys_sched_setparam>("sched_setparam"),
    full<sys_sched_getparam>("sched_getparam"),
    partial<sys_sched_setattr>("sched_setattr", kStoredOnly),
    full<sys_sched_getattr>("sched_getattr"),
    full<sys_sched_rr_get_interval>("sched_rr_get_interval"),
    partial<sys_sched_setaffinity>("sched_setaffinity", kStoredOnly),
    full<sys_sched_getaffinity>("sched_getaffinity"),
    partial<sys_personality>("personality", "Any flag but ADDR_NO_RANDOMIZE fails with EPERM."),
    partial<sys_prctl>("prctl",
                       "Timer slack and the huge page setting have no effect. The options for "
                       "seccomp, Yama, speculation, machine checks and named mappings fail with "
                       "EINVAL."),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::process_settings
