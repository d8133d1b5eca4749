// Facts about the machine, random bytes, and the calls that the simulated kernel rejects outright.
#include <sys/random.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include <algorithm>
#include <array>

#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::machine_calls {

namespace {

Outcome sys_uname(Linux& os, GuestThread& /*thread*/, Out<::utsname> out) {
  ::utsname names{.sysname = "Linux",
                  .nodename = "",
                  .release = "6.1.0",
                  .version = "#1 SMP",
                  .machine = "x86_64",
                  .domainname = "(none)"};
  os.options().host_name.copy(names.nodename, sizeof names.nodename - 1);
  return out.put(names);
}

Outcome sys_sysinfo(Linux& os, GuestThread& /*thread*/, Out<struct ::sysinfo> out) {
  struct ::sysinfo info {};
  info.uptime = (kBootTime + os.now()) / kSecond;
  info.totalram = os.options().memory_bytes;
  info.freeram = os.options().memory_bytes / 4 * 3;
  info.procs = static_cast<unsigned short>(os.thread_count() + 1);
  info.mem_unit = 1;
  return out.put(info);
}

Outcome sys_getcpu(Linux& /*os*/, GuestThread& /*thread*/, Out<int> processor, Out<int> node) {
  return processor.put_if_given(0) | node.put_if_given(0);
}

Outcome sys_getrandom(Linux& os, GuestThread& thread, GuestAddress buffer, std::size_t size,
                      Flags<GRND_NONBLOCK | GRND_RANDOM | GRND_INSECURE> flags) {
  if (flags.has(GRND_RANDOM) && flags.has(GRND_INSECURE)) return -EINVAL;
  size = std::min(size, kMoveMax);
  std::array<std::uint64_t, kPageSize / sizeof(std::uint64_t)> words{};
  std::size_t done = 0;
  while (done < size) {
    const std::size_t part = std::min(size - done, kPageSize - (buffer + done) % kPageSize);
    for (std::size_t n = 0; n * sizeof words[0] < part; ++n) words[n] = os.random();
    if (!thread.memory().write(buffer + done, words.data(), part)) break;
    done += part;
  }
  return done == 0 && size != 0 ? -EFAULT : static_cast<long>(done);
}

constexpr std::string_view kPrivileged = "It needs privileges.";
constexpr std::string_view kContainer = "As in a container that forbids it.";
constexpr std::string_view kNotBuilt = "As on a kernel without the feature.";
constexpr std::string_view kNewer = "It is newer than Linux 6.1.";
constexpr std::string_view kObsolete = "Linux on x86-64 does not have it.";
constexpr Syscall kRows[] = {
    full<sys_uname>("uname"),
    partial<sys_sysinfo>("sysinfo", "The load is 0, and the free memory is a constant."),
    partial<sys_getcpu>("getcpu", "It always reports processor 0."),
    full<sys_getrandom>("getrandom", "The bytes come from the seed."),
    rejected("acct", EPERM, kPrivileged),
    rejected("delete_module", EPERM, kPrivileged),
    rejected("finit_module", EPERM, kPrivileged),
    rejected("init_module", EPERM, kPrivileged),
    rejected("ioperm", EPERM, kPrivileged),
    rejected("iopl", EPERM, kPrivileged),
    rejected("kexec_file_load", EPERM, kPrivileged),
    rejected("kexec_load", EPERM, kPrivileged),
    rejected("lookup_dcookie", EPERM, kPrivileged),
    rejected("reboot", EPERM, kPrivileged),
    rejected("setdomainname", EPERM, kPrivileged),
    rejected("sethostname", EPERM, kPrivileged),
    rejected("swapoff", EPERM, kPrivileged),
    rejected("swapon", EPERM, kPrivileged),
    rejected("syslog", EPERM, kPrivileged),
    rejected("vhangup", EPERM, kPrivileged),
    rejected("add_key", EPERM, kContainer),
    rejected("keyctl", EPERM, kContainer),
    rejected("request_key", EPERM, kContainer),
    rejected("bpf", EPERM, kContainer),
    rejected("kcmp", EPERM, kContainer),
    rejected("perf_event_open", EPERM, kContainer),
    rejected("process_vm_readv", EPERM, kContainer),
    rejected("process_vm_writev", EPERM, kContainer),
    rejected("ptrace", EPERM, kContainer),
    rejected("setns", EPERM, kContainer),
    rejected("unshare", EPERM, kContainer),
    rejected("userfaultfd", EPERM, kContainer),
    rejected("io_uring_setup", ENOSYS, kNotBuilt),
    rejected("io_uring_enter", ENOSYS, kNotBuilt),
    rejected("io_uring_register", ENOSYS, kNotBuilt),
    rejected("landlock_add_rule", ENOSYS, kNotBuilt),
    rejected("landlock_create_ruleset", ENOSYS, kNotBuilt),
    rejected("landlock_restrict_self", ENOSYS, kNotBuilt),
    rejected("memfd_secret", ENOSYS, kNotBuilt),
    rejected("modify_ldt", ENOSYS, kNotBuilt),
    rejected("mq_open", ENOSYS, kNotBuilt),
    rejected("mq_unlink", ENOSYS, kNotBuilt),
    rejected("mq_timedsend", ENOSYS, kNotBuilt),
    rejected("mq_timedreceive", ENOSYS, kNotBuilt),
    rejected("mq_notify", ENOSYS, kNotBuilt),
    rejected("mq_getsetattr", ENOSYS, kNotBuilt),
    rejected("msgget", ENOSYS, kNotBuilt),
    rejected("msgsnd", ENOSYS, kNotBuilt),
    rejected("msgrcv", ENOSYS, kNotBuilt),
    rejected("msgctl", ENOSYS, kNotBuilt),
    rejected("process_mrelease", ENOSYS, kNotBuilt),
    rejected("rseq", ENOSYS, kNotBuilt),
    rejected("seccomp", ENOSYS, kNotBuilt),
    rejected("lsm_get_self_attr", ENOSYS, kNewer),
    rejected("lsm_list_modules", ENOSYS, kNewer),
    rejected("lsm_set_self_attr", ENOSYS, kNewer),
    rejected("map_shadow_stack", ENOSYS, kNewer),
    rejected("uretprobe", ENOSYS, kNewer),
    rejected("_sysctl", ENOSYS, kObsolete),
    rejected("afs_syscall", ENOSYS, kObsolete),
    rejected("create_module", ENOSYS, kObsolete),
    rejected("get_kernel_syms", ENOSYS, kObsolete),
    rejected("get_thread_area", ENOSYS, kObsolete),
    rejected("getpmsg", ENOSYS, kObsolete),
    rejected("nfsservctl", ENOSYS, kObsolete),
    rejected("putpmsg", ENOSYS, kObsolete),
    rejected("query_module", ENOSYS, kObsolete),
    rejected("security", ENOSYS, kObsolete),
    rejected("set_thread_area", ENOSYS, kObsolete),
    rejected("tuxcall", ENOSYS, kObsolete),
    rejected("uselib", ENOSYS, kObsolete),
    rejected("vserver", ENOSYS, kObsolete),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::machine_calls
