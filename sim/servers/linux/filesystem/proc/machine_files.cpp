// The files of /proc, /sys and /dev that describe the whole machine (proc(5), sysfs(5)). Counters
// that the simulator does not keep are 0.
#include <sys/sysmacros.h>

#include <algorithm>
#include <cinttypes>

#include "sim/servers/linux/descriptors/formatted.hpp"
#include "sim/servers/linux/filesystem/proc/special_tree.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/tracer/processor.hpp"

namespace rejoin::sim::real::special {

Nanoseconds uptime_of(const Linux& os) {
  return kBootTime + os.now();
}

std::string processor_list(const Subject& subject) {
  const int count = subject.os->options().processors;
  return count == 1 ? "0\n" : formatted("0-%d\n", count - 1);
}

std::uint64_t free_kilobytes(const Subject& subject) {
  return subject.os->options().memory_bytes / 1024 / 4 * 3;
}

namespace machine {

namespace {

std::string meminfo(const Subject& subject) {
  const std::uint64_t total = subject.os->options().memory_bytes / 1024;
  const std::uint64_t free = free_kilobytes(subject);
  std::string out;
  const auto add = [&out](const char* name, std::uint64_t kilobytes) {
    out += formatted("%-16s%8" PRIu64 " kB\n", name, kilobytes);
  };
  add("MemTotal:", total);
  add("MemFree:", free);
  add("MemAvailable:", free);
  for (const char* const name : {"Buffers:", "Cached:", "SwapCached:"}) add(name, 0);
  add("Active:", total - free);
  for (const char* const name : {"Inactive:", "SwapTotal:", "SwapFree:", "Dirty:", "Writeback:"}) {
    add(name, 0);
  }
  add("AnonPages:", total - free);
  for (const char* const name : {"Mapped:", "Shmem:", "Slab:", "SReclaimable:", "SUnreclaim:"}) {
    add(name, 0);
  }
  add("CommitLimit:", total / 2);
  add("Committed_AS:", total - free);
  out += "HugePages_Total:       0\nHugePages_Free:        0\n";
  add("Hugepagesize:", 2048);
  return out;
}

std::string vmstat(const Subject& subject) {
  return formatted("nr_free_pages %" PRIu64 "\n", free_kilobytes(subject) / 4) +
         "nr_dirty 0\nnr_writeback 0\npgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\n"
         "pgmajfault 0\noom_kill 0\n";
}

struct Activity {
  long busy_ticks = 0;  // of each processor
  long idle_ticks = 0;
  int threads = 0;
  int runnable = 0;
  int last_id = 0;
  std::size_t descriptors = 0;
};

Activity activity_of(const Subject& subject) {
  Activity out;
  Nanoseconds used = 0;
  for (const auto& [id, process] : subject.os->processes()) {
    used += process->used() + process->children_time;
    out.last_id = std::max(out.last_id, id);
    out.threads += std::max(static_cast<int>(process->threads.size()), 1);
    if (process->files) out.descriptors += process->files->all().size();
    for (const GuestThread* const each : process->threads) {
      out.last_id = std::max(out.last_id, each->id);
      if (each->state == GuestThread::State::ready) ++out.runnable;
    }
  }
  used /= subject.os->options().processors;
  out.busy_ticks = used / kClockTick;
  out.idle_ticks = (uptime_of(*subject.os) - used) / kClockTick;
  return out;
}

// Programs add a process's start time to `btime` to get its start by the wall clock.
std::string stat(const Subject& subject) {
  const Linux& os = *subject.os;
  const Activity activity = activity_of(subject);
  const int count = os.options().processors;
  std::string out = formatted("cpu  %ld 0 0 %ld 0 0 0 0 0 0\n", activity.busy_ticks * count,
                              activity.idle_ticks * count);
  for (int n = 0; n < count; ++n) {
    out +=
        formatted("cpu%d %ld 0 0 %ld 0 0 0 0 0 0\n", n, activity.busy_ticks, activity.idle_ticks);
  }
  return out + formatted(
                   "intr 0\nctxt 0\nbtime %ld\nprocesses %d\nprocs_running %d\nprocs_blocked 0\n"
                   "softirq 0 0 0 0 0 0 0 0 0 0 0\n",
                   (os.wall_now() - uptime_of(os)) / kSecond, activity.last_id, activity.runnable);
}

std::string uptime(const Subject& subject) {
  const long up = uptime_of(*subject.os) / kClockTick;
  const long idle = activity_of(subject).idle_ticks * subject.os->options().processors;
  return formatted("%ld.%02ld %ld.%02ld\n", up / 100, up % 100, idle / 100, idle % 100);
}

std::string loadavg(const Subject& subject) {
  const Activity activity = activity_of(subject);
  return formatted("0.00 0.00 0.00 %d/%d %d\n", activity.runnable, activity.threads,
                   activity.last_id);
}

std::string file_count(const Subject& subject) {
  return formatted("%zu\t0\t1048576\n", activity_of(subject).descriptors);
}

std::string locks(const Subject& subject) {
  std::string out;
  int number = 0;
  for (const auto& [key, file] : subject.os->files().locks().all()) {
    for (const FileLock& lock : file.held) {
      const bool is_of_description = lock.kind == FileLock::Kind::description;
      const char* const other_kind = lock.kind == FileLock::Kind::process ? "POSIX" : "FLOCK";
      const std::string last = lock.last == INT64_MAX ? "EOF" : std::to_string(lock.last);
      out +=
          formatted("%d: %-6s ADVISORY  %s %d %02x:%02x:%" PRIu64 " %" PRId64 " %s\n", ++number,
                    is_of_description ? "OFDLCK" : other_kind,
                    lock.type == F_WRLCK ? "WRITE" : "READ", is_of_description ? -1 : lock.process,
                    major(key.device), minor(key.device), key.inode, lock.first, last.c_str());
    }
  }
  return out;
}

// Version 4 of RFC 4122.
std::string uuid_of(std::uint64_t high, std::uint64_t low) {
  return formatted("%08" PRIx64 "-%04" PRIx64 "-4%03" PRIx64 "-%04" PRIx64 "-%012" PRIx64 "\n",
                   high >> 32U, high >> 16U & 0xffffU, high & 0xfffU,
                   (low >> 48U & 0x3fffU) | 0x8000U, low & 0xffff'ffff'ffffU);
}
std::string uuid(const Subject& subject) {
  const std::uint64_t high = subject.os->random();
  return uuid_of(high, subject.os->random());
}
std::string boot_id(const Subject& subject) {
  return uuid_of(subject.os->boot_id(), subject.os->boot_id() * 0x9e37'79b9'7f4a'7c15U);
}

std::string cpuinfo(const Subject& subject) {
  return cpuinfo_text(subject.os->options().processors);
}
std::string file_systems(const Subject& subject) {
  return std::string("nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\n") +
         (subject.os->options().is_container ? "nodev\tcgroup2\n" : "") + "\text4\n";
}
std::string host_name(const Subject& subject) {
  return subject.os->options().host_name + '\n';
}
std::string own_process(const Subject& subject) {
  return std::to_string(subject.reader->process->id);
}
std::string own_thread(const Subject& subject) {
  return formatted("%d/task/%d", subject.reader->process->id, subject.reader->id);
}
std::string processor_number(const Subject& subject) {
  return formatted("%d\n", subject.number);
}

constexpr Row device(std::string_view path, ::dev_t number) {
  return {.path = path, .mode = S_IFCHR | 0666, .device = number};
}

constexpr Row kRows[] = {
    link_to("/dev/fd", "/proc/self/fd"),
    device("/dev/full", kFull),
    device("/dev/null", kNull),
    device("/dev/ptmx", kMultiplexer),
    {.path = "/dev/pts/#", .mode = S_IFCHR | 0620, .device = kFirstSlave},
    device("/dev/random", kRandom),
    link_to("/dev/stderr", "/proc/self/fd/2"),
    link_to("/dev/stdin", "/proc/self/fd/0"),
    link_to("/dev/stdout", "/proc/self/fd/1"),
    device("/dev/tty", kOwnTerminal),
    device("/dev/urandom", kUrandom),
    device("/dev/zero", kZero),

    fixed("/proc/cmdline", "root=/dev/sda1 rw\n"),
    {"/proc/cpuinfo", cpuinfo},
    {"/proc/diskstats", diskstats_text},
    {"/proc/filesystems", file_systems},
    {"/proc/loadavg", loadavg},
    {"/proc/locks", locks},
    {"/proc/meminfo", meminfo},
    link_to("/proc/mounts", "self/mounts"),
    link_to("/proc/net", "self/net"),
    {"/proc/self", own_process, S_IFLNK | 0777},
    {"/proc/stat", stat},
    fixed("/proc/swaps", "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n"),
    setting("/proc/sys/fs/aio-max-nr", "65536\n"),
    setting("/proc/sys/fs/dir-notify-enable", "0\n"),
    setting("/proc/sys/fs/file-max", "1048576\n"),
    setting("/proc/sys/fs/inotify/max_queued_events", "16384\n"),
    setting("/proc/sys/fs/inotify/max_user_instances", "65536\n"),
    setting("/proc/sys/fs/inotify/max_user_watches", "1048576\n"),
    {"/proc/sys/fs/file-nr", file_count},
    setting("/proc/sys/fs/leases-enable", "0\n"),
    setting("/proc/sys/fs/nr_open", "1048576\n"),
    setting("/proc/sys/fs/pipe-max-size", "1048576\n"),
    fixed("/proc/sys/kernel/cap_last_cap", "40\n"),
    setting("/proc/sys/kernel/core_pattern", "core\n"),
    {"/proc/sys/kernel/hostname", host_name, S_IFREG | 0644},
    fixed("/proc/sys/kernel/ngroups_max", "65536\n"),
    fixed("/proc/sys/kernel/osrelease", "6.1.0\n"),
    fixed("/proc/sys/kernel/ostype", "Linux\n"),
    setting("/proc/sys/kernel/pid_max", "4194304\n"),
    {"/proc/sys/kernel/random/boot_id", boot_id},
    fixed("/proc/sys/kernel/random/entropy_avail", "256\n"),
    {"/proc/sys/kernel/random/uuid", uuid},
    setting("/proc/sys/kernel/threads-max", "32768\n"),
    setting("/proc/sys/net/core/optmem_max", "20480\n"),
    setting("/proc/sys/net/core/rmem_default", "212992\n"),
    setting("/proc/sys/net/core/rmem_max", "212992\n"),
    setting("/proc/sys/net/core/somaxconn", "4096\n"),
    setting("/proc/sys/net/core/wmem_default", "212992\n"),
    setting("/proc/sys/net/core/wmem_max", "212992\n"),
    setting("/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999\n"),
    setting("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0\n"),
    setting("/proc/sys/net/ipv4/tcp_fastopen", "1\n"),
    setting("/proc/sys/net/ipv4/tcp_fin_timeout", "60\n"),
    setting("/proc/sys/net/ipv4/tcp_keepalive_intvl", "75\n"),
    setting("/proc/sys/net/ipv4/tcp_keepalive_probes", "9\n"),
    setting("/proc/sys/net/ipv4/tcp_keepalive_time", "7200\n"),
    setting("/proc/sys/net/ipv4/tcp_max_syn_backlog", "4096\n"),
    setting("/proc/sys/net/ipv4/tcp_retries2", "15\n"),
    setting("/proc/sys/net/ipv4/tcp_syn_retries", "6\n"),
    setting("/proc/sys/net/ipv6/bindv6only", "0\n"),
    setting("/proc/sys/net/unix/max_dgram_qlen", "512\n"),
    setting("/proc/sys/vm/max_map_count", "262144\n"),
    setting("/proc/sys/vm/min_free_kbytes", "4096\n"),
    setting("/proc/sys/vm/overcommit_memory", "1\n"),
    setting("/proc/sys/vm/swappiness", "60\n"),
    setting("/proc/sys/vm/zone_reclaim_mode", "0\n"),
    {"/proc/thread-self", own_thread, S_IFLNK | 0777},
    fixed("/proc/tty/drivers",
          "/dev/tty             /dev/tty        5       0 system:/dev/tty\n"
          "pty_slave            /dev/pts      136 0-1048575 pty:slave\n"),
    {"/proc/uptime", uptime},
    fixed("/proc/version", "Linux version 6.1.0 (rejoin)\n"),
    {"/proc/vmstat", vmstat},

    fixed("/sys/block/sda/dev", "8:0\n"),
    fixed("/sys/block/sda/queue/logical_block_size", "512\n"),
    fixed("/sys/block/sda/queue/physical_block_size", "512\n"),
    setting("/sys/block/sda/queue/rotational", "0\n"),
    fixed("/sys/block/sda/stat", "0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"),
    {"/sys/devices/system/cpu/cpu#/topology/core_cpus_list", processor_number},
    {"/sys/devices/system/cpu/cpu#/topology/core_id", processor_number},
    fixed("/sys/devices/system/cpu/cpu#/topology/physical_package_id", "0\n"),
    {"/sys/devices/system/cpu/cpu#/topology/thread_siblings_list", processor_number},
    {"/sys/devices/system/cpu/online", processor_list},
    {"/sys/devices/system/cpu/possible", processor_list},
    {"/sys/devices/system/cpu/present", processor_list},
    fixed("/sys/devices/system/node/online", "0\n"),
    setting("/sys/kernel/mm/transparent_hugepage/defrag",
            "always defer defer+madvise [madvise] never\n"),
    setting("/sys/kernel/mm/transparent_hugepage/enabled", "always [madvise] never\n"),
    fixed("/sys/kernel/mm/transparent_hugepage/hpage_pmd_size", "2097152\n"),
};

}  // namespace

}  // namespace machine

std::span<const Row> machine_rows() {
  return machine::kRows;
}

}  // namespace rejoin::sim::real::special
