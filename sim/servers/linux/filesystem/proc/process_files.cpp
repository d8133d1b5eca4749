// The files of /proc/PID and /proc/PID/task/TID (proc(5)). Counters that the simulator does not
// keep are 0.
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cinttypes>

#include "sim/servers/linux/descriptors/formatted.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/filesystem/proc/special_tree.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/proc_net.hpp"
#include "sim/servers/linux/tracer/host_signals.hpp"

namespace rejoin::sim::real::special {

namespace process {

namespace {

int id_of(const Subject& subject) {
  return subject.thread != nullptr ? subject.thread->id : subject.process->id;
}

const std::string& name_of(const Subject& subject) {
  return subject.thread != nullptr ? subject.thread->name : subject.process->name;
}

const char* state_of(const Subject& subject) {
  using State = GuestThread::State;
  const State state = subject.thread != nullptr ? subject.thread->state : State::waiting;
  if (subject.process->status || state == State::leader) return "Z (zombie)";
  if (subject.process->is_stopped) return "T (stopped)";
  if (state == State::ready) return "R (running)";
  const bool is_uninterruptible = subject.thread != nullptr && subject.thread->is_uninterruptible;
  return state == State::held || is_uninterruptible ? "D (disk sleep)" : "S (sleeping)";
}

std::size_t thread_count(const Subject& subject) {
  return std::max<std::size_t>(subject.process->threads.size(), 1);
}

// Zombies have no memory.
unsigned long in_memory(const Subject& subject, unsigned long size) {
  return subject.process->status ? 0 : size;
}

struct SignalSets {
  std::uint64_t of_thread = 0, of_process = 0, blocked = 0, ignored = 0, caught = 0;
};

// Redis reads `stat` ten times a second, which has only the standard signals.
SignalSets signal_sets(const Subject& subject, bool is_standard_only) {
  SignalSets out;
  const GuestProcess& process = *subject.process;
  if (subject.thread == nullptr || process.status) return out;
  out.of_thread = subject.thread->pending.set();
  out.of_process = process.pending.set();
  const GuestThread& thread = *subject.thread;
  out.blocked = is_standard_only && !thread.blocked_meanwhile
                    ? host_blocked_standard_signals(thread.real, thread.host_stat)
                    : subject.os->signals().blocked(thread);
  for (int signal = 1; signal <= kLastSignal; ++signal) {
    const std::uint64_t handler = (*process.actions)[static_cast<std::size_t>(signal)].handler;
    if (handler == SignalAction::kDefault) continue;
    (handler == SignalAction::kIgnore ? out.ignored : out.caught) |= signal_bit(signal);
  }
  return out;
}

std::string stat(const Subject& subject) {
  const Linux& os = *subject.os;
  const GuestProcess& process = *subject.process;
  const bool is_thread = subject.is_task && subject.thread != nullptr;
  const Nanoseconds age = os.now() - (is_thread ? subject.thread->started : process.started);
  const SignalSets signals = signal_sets(subject, true);
  const int nice = subject.thread != nullptr ? subject.thread->settings.nice : 0;
  constexpr std::uint64_t kOldSignals = 0x7fff'ffff;
  return formatted("%d (%s) %c %d %d %d 0 -1 4194304 0 0 0 0 ", id_of(subject),
                   name_of(subject).c_str(), *state_of(subject), process.parent_id, process.group,
                   process.session) +
         formatted(
             "%ld 0 %ld 0 %d %d %zu 0 %ld %lu %lu %lu 1 1 0 0 0 ",
             (is_thread ? subject.thread->used : process.used()) / kClockTick,
             process.children_time / kClockTick, 20 + nice, nice, thread_count(subject),
             (uptime_of(os) - age) / kClockTick, in_memory(subject, kVirtualKilobytes * 1024UL),
             in_memory(subject, kResidentKilobytes / 4), limit_of(process, RLIMIT_RSS).rlim_cur) +
         formatted("%" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64
                   " 0 0 0 %d 0 0 0 0 0 0 0 0 0 0 0 0 0 %d\n",
                   signals.of_thread & kOldSignals, signals.blocked & kOldSignals,
                   signals.ignored & kOldSignals, signals.caught & kOldSignals,
                   id_of(subject) == process.id ? SIGCHLD : -1, process.status.value_or(0));
}

std::string statm(const Subject& subject) {
  const unsigned long resident = in_memory(subject, kResidentKilobytes / 4);
  return formatted("%lu %lu 0 0 0 %lu 0\n", in_memory(subject, kVirtualKilobytes / 4), resident,
                   resident);
}

std::string status(const Subject& subject) {
  const GuestProcess& process = *subject.process;
  const bool has_files = process.files && !process.files->all().empty();
  const auto highest = static_cast<unsigned>(has_files ? process.files->all().rbegin()->first : 0);
  std::string out = formatted(
      "Name:\t%s\nUmask:\t%04o\nState:\t%s\nTgid:\t%d\nNgid:\t0\nPid:\t%d\nPPid:\t%d\n"
      "TracerPid:\t0\n",
      name_of(subject).c_str(), process.mask, state_of(subject), process.id, id_of(subject),
      process.parent_id);
  for (const char* const name : {"Uid", "Gid"}) {
    out += formatted("%s:\t%u\t%u\t%u\t%u\n", name, kGuestUser, kGuestUser, kGuestUser, kGuestUser);
  }
  out += formatted("FDSize:\t%u\nGroups:\t \nNStgid:\t%d\nNSpid:\t%d\nNSpgid:\t%d\nNSsid:\t%d\n",
                   std::max(std::bit_ceil(highest + 1), 64U), process.id, id_of(subject),
                   process.group, process.session);
  const auto add_size = [&](const char* name, unsigned kilobytes) {
    if (!process.status) out += formatted("%s:\t%8u kB\n", name, kilobytes);
  };
  for (const char* const name : {"VmPeak", "VmSize"}) add_size(name, kVirtualKilobytes);
  add_size("VmLck", 0);
  for (const char* const name : {"VmHWM", "VmRSS", "RssAnon"}) add_size(name, kResidentKilobytes);
  for (const char* const name : {"RssFile", "RssShmem"}) add_size(name, 0);
  add_size("VmData", kResidentKilobytes);
  for (const char* const name : {"VmStk", "VmExe", "VmLib", "VmSwap"}) add_size(name, 0);
  out += formatted("Threads:\t%zu\n", thread_count(subject));
  const auto add_set = [&out](const char* name, std::uint64_t bits) {
    out += formatted("%s:\t%016" PRIx64 "\n", name, bits);
  };
  const SignalSets signals = signal_sets(subject, false);
  add_set("SigPnd", signals.of_thread);
  add_set("ShdPnd", signals.of_process);
  add_set("SigBlk", signals.blocked);
  add_set("SigIgn", signals.ignored);
  add_set("SigCgt", signals.caught);
  for (const char* const name : {"CapInh", "CapPrm", "CapEff", "CapAmb"}) add_set(name, 0);
  const int processors = std::min(subject.os->options().processors, 64);
  out += formatted("Cpus_allowed:\t%" PRIx64 "\n", UINT64_MAX >> (64 - processors));
  return out + "Cpus_allowed_list:\t" + processor_list(subject) +
         "Mems_allowed:\t1\nMems_allowed_list:\t0\nvoluntary_ctxt_switches:\t0\n"
         "nonvoluntary_ctxt_switches:\t0\n";
}

std::string limits(const Subject& subject) {
  struct Name {
    const char* resource;
    const char* unit;
  };
  // In the order of the RLIMIT_ numbers.
  constexpr std::array<Name, RLIM_NLIMITS> kNames = {{
      {"cpu time", "seconds"},
      {"file size", "bytes"},
      {"data size", "bytes"},
      {"stack size", "bytes"},
      {"core file size", "bytes"},
      {"resident set", "bytes"},
      {"processes", "processes"},
      {"open files", "files"},
      {"locked memory", "bytes"},
      {"address space", "bytes"},
      {"file locks", "locks"},
      {"pending signals", "signals"},
      {"msgqueue size", "bytes"},
      {"nice priority", ""},
      {"realtime priority", ""},
      {"realtime timeout", "us"},
  }};
  const auto shown = [](::rlim_t value) {
    return value == RLIM_INFINITY ? "unlimited" : std::to_string(value);
  };
  std::string out =
      formatted("%-25s %-20s %-20s %-10s\n", "Limit", "Soft Limit", "Hard Limit", "Units");
  for (int resource = 0; const Name& name : kNames) {
    const ::rlimit limit = limit_of(*subject.process, resource++);
    out += formatted("Max %-21s %-20s %-20s %-10s\n", name.resource, shown(limit.rlim_cur).c_str(),
                     shown(limit.rlim_max).c_str(), name.unit);
  }
  return out;
}

std::string zero_terminated(const Subject& subject, const std::vector<std::string>& texts) {
  std::string out;
  if (subject.process->status) return out;
  for (const std::string& each : texts) (out += each) += '\0';
  return out;
}
std::string cmdline(const Subject& subject) {
  return zero_terminated(subject, subject.process->arguments);
}
std::string environment(const Subject& subject) {
  return zero_terminated(subject, subject.process->environment);
}
std::string comm(const Subject& subject) {
  return name_of(subject) + '\n';
}

// A link with an empty target fails with ENOENT, as those of zombies do.
std::string executable(const Subject& subject) {
  return subject.process->executable ? subject.process->executable->link_target() : "";
}
std::string working_directory(const Subject& subject) {
  if (subject.process->id == kInitProcess) return "/";  // It has no threads, but is no zombie.
  return subject.process->threads.empty() ? "" : subject.process->directory->link_target();
}
std::string root(const Subject& subject) {
  return subject.process->threads.empty() ? "" : "/";
}

std::string descriptor_target(const Subject& subject) {
  const std::shared_ptr<OpenFile> file = subject.process->files->find(subject.number);
  return file->dentry ? file->dentry->link_target() : file->link_target();
}

std::string descriptor_details(const Subject& subject) {
  const Descriptor& descriptor = *subject.process->files->entry(subject.number);
  OpenFile& file = *descriptor.file;
  const int flags = (file.flags() & ~O_CLOEXEC) | (descriptor.closes_on_exec ? O_CLOEXEC : 0);
  return formatted("pos:\t%ld\nflags:\t0%o\nmnt_id:\t%u\nino:\t%" PRIu64 "\n",
                   std::max(file.seek(0, SEEK_CUR), 0L), static_cast<unsigned>(flags),
                   mount_id_of(status_of(file).device), status_of(file).id) +
         file.details();
}

std::string network(const Subject& subject) {
  return proc_net_file(*subject.os, subject.item).value_or("");
}

constexpr ::mode_t kLink = S_IFLNK | 0777;

constexpr Row kRows[] = {
    fixed("PID/cgroup", "0::/\n"),
    {"PID/cmdline", cmdline},
    {"PID/comm", comm, S_IFREG | 0644},
    {"PID/cwd", working_directory, kLink},
    {"PID/environ", environment, S_IFREG | 0400},
    {"PID/exe", executable, kLink},
    {"PID/fd/#", descriptor_target, kLink},
    {"PID/fdinfo/#", descriptor_details},
    fixed("PID/io",
          "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\n"
          "cancelled_write_bytes: 0\n"),
    {"PID/limits", limits},
    {"PID/maps", maps_text},
    {"PID/mountinfo", mountinfo_text},
    {"PID/mounts", mounts_text},
    {"PID/net/#", network},
    fixed("PID/oom_score", "0\n"),
    fixed("PID/oom_score_adj", "0\n"),
    {"PID/root", root, kLink},
    {"PID/smaps", smaps_text},
    {"PID/smaps_rollup", smaps_rollup_text},
    {"PID/stat", stat},
    {"PID/statm", statm},
    {"PID/status", status},
    {"PID/task/#", nullptr, S_IFDIR | 0555},
    fixed("PID/wchan", "0"),
};

}  // namespace

}  // namespace process

std::span<const Row> process_rows() {
  return process::kRows;
}

}  // namespace rejoin::sim::real::special
