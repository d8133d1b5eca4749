// The files of /proc and /sys that `container: false` hides: the cgroup (cgroup-v2.rst), network
// interfaces and block devices (sysfs-class-net, sysfs-block), caches and further settings.
// Runtimes read some at every start, so a run without them takes another course. Counters that the
// simulator does not keep are 0.
#include <sys/sysmacros.h>

#include <cinttypes>

#include "sim/servers/linux/descriptors/formatted.hpp"
#include "sim/servers/linux/filesystem/proc/special_tree.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/interfaces.hpp"

namespace rejoin::sim::real::special {

namespace container {
namespace {

template <class Number>
std::string line_of(Number number) {
  return std::to_string(number) + '\n';
}

// ---- The cgroup and the memory -------------------------------------------------------------

std::uint64_t used_bytes(const Subject& subject) {
  return subject.os->options().memory_bytes - free_kilobytes(subject) * 1024;
}
std::string memory_limit(const Subject& subject) {
  return line_of(subject.os->options().memory_bytes);
}
std::string memory_used(const Subject& subject) {
  return line_of(used_bytes(subject));
}
std::string memory_details(const Subject& subject) {
  return "anon " + memory_used(subject) +
         "file 0\nkernel 0\nsock 0\nshmem 0\nfile_mapped 0\nfile_dirty 0\nfile_writeback 0\n"
         "inactive_anon 0\nactive_anon " +
         memory_used(subject) +
         "inactive_file 0\nactive_file 0\nunevictable 0\nslab 0\npgfault 0\npgmajfault 0\n";
}
std::string node_memory(const Subject& subject) {
  return formatted("Node 0 MemTotal:       %8" PRIu64 " kB\nNode 0 MemFree:        %8" PRIu64
                   " kB\nNode 0 MemUsed:        %8" PRIu64 " kB\n",
                   subject.os->options().memory_bytes / 1024, free_kilobytes(subject),
                   used_bytes(subject) / 1024);
}

std::string processor_usage(const Subject& subject) {
  Nanoseconds used = 0;
  for (const auto& [id, process] : subject.os->processes()) {
    used += process->used() + process->children_time;
  }
  return "usage_usec " + line_of(used / 1000) + "user_usec " + line_of(used / 1000) +
         "system_usec 0\nnr_periods 0\nnr_throttled 0\nthrottled_usec 0\n";
}
std::string members(const Subject& subject) {
  std::string out;
  for (const auto& [id, process] : subject.os->processes()) {
    if (!process->status) out += line_of(id);
  }
  return out;
}
std::string task_count(const Subject& subject) {
  return line_of(subject.os->thread_count() + 1);  // with init
}

// ---- Processors ----------------------------------------------------------------------------

// In groups of 32 bits (cpuset(7), "Mask format").
std::string mask_text(std::uint64_t mask) {
  if (mask >> 32U == 0) return formatted("%" PRIx64 "\n", mask);
  return formatted("%" PRIx64 ",%08" PRIx64 "\n", mask >> 32U, mask & UINT32_MAX);
}
std::string own_processor(const Subject& subject) {
  return line_of(subject.number);
}
std::string own_mask(const Subject& subject) {
  return mask_text(std::uint64_t{1} << static_cast<unsigned>(subject.number));
}
std::string full_mask(const Subject& subject) {
  return mask_text(UINT64_MAX >> static_cast<unsigned>(64 - subject.os->options().processors));
}

// ---- Network interfaces --------------------------------------------------------------------

std::vector<std::string> interface_names(Linux& os) {
  std::vector<std::string> out;
  for (const NetworkInterface& each : interfaces_of(os.network())) out.emplace_back(each.name);
  return out;
}
NetworkInterface interface_of(const Subject& subject) {
  return interfaces_of(subject.os->network()).at(static_cast<std::size_t>(subject.number));
}
template <auto kField>
std::string interface_field(const Subject& subject) {
  return line_of(interface_of(subject).*kField);
}
std::string interface_link(const Subject& subject) {
  return "../../devices/virtual/net/" + subject.item;
}
std::string hardware_address(const Subject& subject) {
  std::string out;
  for (const unsigned byte : interface_of(subject).hardware) out += formatted("%02x:", byte);
  out.back() = '\n';
  return out;
}
std::string broadcast_address(const Subject& subject) {
  return interface_of(subject).is_loopback() ? "00:00:00:00:00:00\n" : "ff:ff:ff:ff:ff:ff\n";
}
// Without those that follow from the state of the link.
std::string interface_flags(const Subject& subject) {
  constexpr unsigned kOfLink = 0x1'0040;  // IFF_RUNNING and IFF_LOWER_UP
  return formatted("%#x\n", interface_of(subject).flags & ~kOfLink);
}
std::string interface_state(const Subject& subject) {
  return interface_of(subject).is_loopback() ? "unknown\n" : "up\n";
}
std::string interface_event(const Subject& subject) {
  return "INTERFACE=" + subject.item + "\nIFINDEX=" + line_of(interface_of(subject).index);
}
std::string queue_length(const Subject& /*subject*/) {
  return line_of(kInterfaceQueueLength);
}

// ---- The disk and its partitions -----------------------------------------------------------

std::string numbers_of(Partition partition) {
  const ::dev_t device = device_of_partition(partition);
  return formatted("%u:%u", major(device), minor(device));
}
template <std::string (*kName)(Partition)>
std::vector<std::string> partitions_by(Linux& os) {
  std::vector<std::string> out;
  for (Partition each = 0; each < os.files().mounts().all().size(); ++each) {
    out.push_back(kName(each));
  }
  return out;
}
std::string partition_link(const Subject& subject) {
  return "../../block/sda/" + name_of_partition(static_cast<Partition>(subject.number));
}
std::string partition_device(const Subject& subject) {
  return numbers_of(static_cast<Partition>(subject.number)) + '\n';
}
std::string partition_number(const Subject& subject) {
  return line_of(subject.number + 1);
}
// Each partition may fill the whole disk.
std::uint64_t disk_kilobytes(const Subject& subject) {
  return subject.os->files().storage().space().total_blocks * (kBlockBytes / 1024);
}
std::string sectors(const Subject& subject) {
  return line_of(2 * disk_kilobytes(subject));
}
std::string partition_list(const Subject& subject) {
  const auto row = [&subject](::dev_t device, const std::string& name) {
    return formatted("%4u  %7u %10" PRIu64 " %s\n", major(device), minor(device),
                     disk_kilobytes(subject), name.c_str());
  };
  std::string out = "major minor  #blocks  name\n\n" + row(makedev(8, 0), "sda");
  for (Partition each = 0; each < subject.os->files().mounts().all().size(); ++each) {
    out += row(device_of_partition(each), name_of_partition(each));
  }
  return out;
}

// ---- Processes -----------------------------------------------------------------------------

std::string auxiliary_vector(const Subject& subject) {
  return subject.process->status ? "" : subject.process->auxiliary_vector;
}
std::string scheduling(const Subject& subject) {
  return formatted("%" PRId64 " 0 0\n", subject.thread != nullptr ? subject.thread->used : 0);
}

constexpr ::mode_t kLink = S_IFLNK | 0777;
constexpr std::string_view kAllIds = "         0          0 4294967295\n";

constexpr Row kProcessRows[] = {
    {"PID/auxv", auxiliary_vector, S_IFREG | 0400},
    fixed("PID/coredump_filter", "00000033\n"),
    fixed("PID/cpuset", "/\n"),
    fixed("PID/gid_map", kAllIds),
    fixed("PID/loginuid", "4294967295"),
    fixed("PID/oom_adj", "0\n"),
    {"PID/schedstat", scheduling},
    fixed("PID/sessionid", "4294967295"),
    fixed("PID/setgroups", "allow\n"),
    fixed("PID/uid_map", kAllIds),
};

constexpr Row kMachineRows[] = {
    fixed("/proc/cgroups",
          "#subsys_name\thierarchy\tnum_cgroups\tenabled\ncpuset\t0\t1\t1\ncpu\t0\t1\t1\n"
          "cpuacct\t0\t1\t1\nblkio\t0\t1\t1\nmemory\t0\t1\t1\npids\t0\t1\t1\n"),
    {"/proc/partitions", partition_list},
    fixed("/proc/sys/crypto/fips_enabled", "0\n"),
    fixed("/proc/sys/kernel/random/poolsize", "256\n"),
    setting("/proc/sys/kernel/overflowgid", "65534\n"),
    setting("/proc/sys/kernel/overflowuid", "65534\n"),
    setting("/proc/sys/kernel/randomize_va_space", "0\n"),
    setting("/proc/sys/kernel/shmall", "18446744073692774399\n"),
    setting("/proc/sys/kernel/shmmax", "18446744073692774399\n"),
    setting("/proc/sys/kernel/shmmni", "4096\n"),
    setting("/proc/sys/kernel/sem", "32000\t1024000000\t500\t32000\n"),
    setting("/proc/sys/net/core/netdev_max_backlog", "1000\n"),
    setting("/proc/sys/net/ipv4/ip_default_ttl", "64\n"),
    setting("/proc/sys/net/ipv4/ip_forward", "0\n"),
    setting("/proc/sys/net/ipv4/ip_local_reserved_ports", "\n"),
    setting("/proc/sys/net/ipv4/ip_nonlocal_bind", "0\n"),
    setting("/proc/sys/net/ipv4/tcp_available_congestion_control", "reno cubic\n"),
    setting("/proc/sys/net/ipv4/tcp_congestion_control", "cubic\n"),
    setting("/proc/sys/net/ipv4/tcp_rmem", "4096\t131072\t6291456\n"),
    setting("/proc/sys/net/ipv4/tcp_sack", "1\n"),
    setting("/proc/sys/net/ipv4/tcp_synack_retries", "5\n"),
    setting("/proc/sys/net/ipv4/tcp_timestamps", "1\n"),
    setting("/proc/sys/net/ipv4/tcp_window_scaling", "1\n"),
    setting("/proc/sys/net/ipv4/tcp_wmem", "4096\t16384\t4194304\n"),
    setting("/proc/sys/net/ipv6/conf/all/disable_ipv6", "0\n"),
    setting("/proc/sys/net/ipv6/conf/default/disable_ipv6", "0\n"),
    setting("/proc/sys/net/ipv6/conf/eth0/disable_ipv6", "0\n"),
    setting("/proc/sys/net/ipv6/conf/lo/disable_ipv6", "0\n"),
    setting("/proc/sys/vm/dirty_expire_centisecs", "3000\n"),
    setting("/proc/sys/vm/dirty_writeback_centisecs", "500\n"),
    setting("/proc/sys/vm/mmap_min_addr", "65536\n"),
    setting("/proc/sys/vm/nr_hugepages", "0\n"),
    setting("/proc/sys/vm/overcommit_ratio", "50\n"),
    setting("/proc/sys/vm/panic_on_oom", "0\n"),

    {"/sys/block/sda/#/dev", partition_device},
    {"/sys/block/sda/#/partition", partition_number},
    {"/sys/block/sda/#/size", sectors},
    {"/sys/block/sda/size", sectors},
    fixed("/sys/block/sda/#/stat", "0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"),
    fixed("/sys/block/sda/queue/hw_sector_size", "512\n"),
    setting("/sys/block/sda/queue/nr_requests", "256\n"),
    setting("/sys/block/sda/queue/read_ahead_kb", "128\n"),
    setting("/sys/block/sda/queue/scheduler", "[none]\n"),
    setting("/sys/block/sda/queue/write_cache", "write back\n"),
    {"/sys/class/block/#", partition_link, kLink},
    link_to("/sys/class/block/sda", "../../block/sda"),
    {"/sys/class/net/#", interface_link, kLink},
    {"/sys/dev/block/#", partition_link, kLink},
    link_to("/sys/dev/block/8:0", "../../block/sda"),

    fixed("/sys/devices/system/clocksource/clocksource0/available_clocksource", "kvm-clock \n"),
    fixed("/sys/devices/system/clocksource/clocksource0/current_clocksource", "kvm-clock\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index0/coherency_line_size", "64\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index0/level", "1\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index0/size", "32K\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index0/type", "Data\n"),
    {"/sys/devices/system/cpu/cpu#/cache/index0/shared_cpu_list", own_processor},
    {"/sys/devices/system/cpu/cpu#/cache/index0/shared_cpu_map", own_mask},
    fixed("/sys/devices/system/cpu/cpu#/cache/index1/coherency_line_size", "64\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index1/level", "1\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index1/size", "32K\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index1/type", "Instruction\n"),
    {"/sys/devices/system/cpu/cpu#/cache/index1/shared_cpu_list", own_processor},
    {"/sys/devices/system/cpu/cpu#/cache/index1/shared_cpu_map", own_mask},
    fixed("/sys/devices/system/cpu/cpu#/cache/index2/coherency_line_size", "64\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index2/level", "2\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index2/size", "512K\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index2/type", "Unified\n"),
    {"/sys/devices/system/cpu/cpu#/cache/index2/shared_cpu_list", own_processor},
    {"/sys/devices/system/cpu/cpu#/cache/index2/shared_cpu_map", own_mask},
    fixed("/sys/devices/system/cpu/cpu#/cache/index3/coherency_line_size", "64\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index3/level", "3\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index3/size", "8192K\n"),
    fixed("/sys/devices/system/cpu/cpu#/cache/index3/type", "Unified\n"),
    {"/sys/devices/system/cpu/cpu#/cache/index3/shared_cpu_list", own_processor},
    {"/sys/devices/system/cpu/cpu#/cache/index3/shared_cpu_map", own_mask},
    {"/sys/devices/system/cpu/cpu#/topology/core_cpus", own_mask},
    {"/sys/devices/system/cpu/cpu#/topology/core_siblings", full_mask},
    {"/sys/devices/system/cpu/cpu#/topology/core_siblings_list", processor_list},
    {"/sys/devices/system/cpu/cpu#/topology/thread_siblings", own_mask},
    fixed("/sys/devices/system/cpu/isolated", "\n"),
    fixed("/sys/devices/system/cpu/kernel_max", "63\n"),
    fixed("/sys/devices/system/cpu/offline", "\n"),
    {"/sys/devices/system/node/node0/cpulist", processor_list},
    {"/sys/devices/system/node/node0/cpumap", full_mask},
    {"/sys/devices/system/node/node0/meminfo", node_memory},
    fixed("/sys/devices/system/node/node0/distance", "10\n"),
    fixed("/sys/devices/system/node/possible", "0\n"),

    {"/sys/devices/virtual/net/#/address", hardware_address},
    {"/sys/devices/virtual/net/#/broadcast", broadcast_address},
    {"/sys/devices/virtual/net/#/flags", interface_flags},
    {"/sys/devices/virtual/net/#/ifindex", interface_field<&NetworkInterface::index>},
    {"/sys/devices/virtual/net/#/iflink", interface_field<&NetworkInterface::index>},
    {"/sys/devices/virtual/net/#/mtu", interface_field<&NetworkInterface::mtu>},
    {"/sys/devices/virtual/net/#/operstate", interface_state},
    {"/sys/devices/virtual/net/#/tx_queue_len", queue_length},
    {"/sys/devices/virtual/net/#/type", interface_field<&NetworkInterface::type>},
    {"/sys/devices/virtual/net/#/uevent", interface_event},
    fixed("/sys/devices/virtual/net/#/addr_len", "6\n"),
    fixed("/sys/devices/virtual/net/#/carrier", "1\n"),
    fixed("/sys/devices/virtual/net/#/dormant", "0\n"),
    fixed("/sys/devices/virtual/net/#/duplex", "full\n"),
    fixed("/sys/devices/virtual/net/#/speed", "10000\n"),
    fixed("/sys/devices/virtual/net/#/statistics/collisions", "0\n"),
    fixed("/sys/devices/virtual/net/#/statistics/multicast", "0\n"),
    fixed("/sys/devices/virtual/net/#/statistics/rx_bytes", "0\n"),
    fixed("/sys/devices/virtual/net/#/statistics/rx_dropped", "0\n"),
    fixed("/sys/devices/virtual/net/#/statistics/rx_errors", "0\n"),
    fixed("/sys/devices/virtual/net/#/statistics/rx_packets", "0\n"),
    fixed("/sys/devices/virtual/net/#/statistics/tx_bytes", "0\n"),
    fixed("/sys/devices/virtual/net/#/statistics/tx_dropped", "0\n"),
    fixed("/sys/devices/virtual/net/#/statistics/tx_errors", "0\n"),
    fixed("/sys/devices/virtual/net/#/statistics/tx_packets", "0\n"),

    {"/sys/fs/cgroup/cgroup.procs", members},
    {"/sys/fs/cgroup/cpu.stat", processor_usage},
    {"/sys/fs/cgroup/cpuset.cpus", processor_list},
    {"/sys/fs/cgroup/cpuset.cpus.effective", processor_list},
    {"/sys/fs/cgroup/memory.current", memory_used},
    {"/sys/fs/cgroup/memory.max", memory_limit},
    {"/sys/fs/cgroup/memory.peak", memory_used},
    {"/sys/fs/cgroup/memory.stat", memory_details},
    {"/sys/fs/cgroup/pids.current", task_count},
    fixed("/sys/fs/cgroup/cgroup.controllers", "cpuset cpu io memory pids\n"),
    fixed("/sys/fs/cgroup/cgroup.type", "domain\n"),
    fixed("/sys/fs/cgroup/cpu.max", "max 100000\n"),
    fixed("/sys/fs/cgroup/cpu.weight", "100\n"),
    fixed("/sys/fs/cgroup/cpuset.mems", "0\n"),
    fixed("/sys/fs/cgroup/cpuset.mems.effective", "0\n"),
    fixed("/sys/fs/cgroup/memory.events", "low 0\nhigh 0\nmax 0\noom 0\noom_kill 0\n"),
    fixed("/sys/fs/cgroup/memory.high", "max\n"),
    fixed("/sys/fs/cgroup/memory.low", "0\n"),
    fixed("/sys/fs/cgroup/memory.min", "0\n"),
    fixed("/sys/fs/cgroup/memory.swap.current", "0\n"),
    fixed("/sys/fs/cgroup/memory.swap.max", "0\n"),
    fixed("/sys/fs/cgroup/pids.max", "max\n"),
    fixed("/sys/fs/cgroup/cgroup.subtree_control", ""),
    fixed("/sys/fs/cgroup/io.max", ""),
    fixed("/sys/fs/cgroup/io.stat", ""),
};

constexpr Family kFamilies[] = {
    {"/sys/block/sda", partitions_by<name_of_partition>},
    {"/sys/class/block", partitions_by<name_of_partition>},
    {"/sys/class/net", interface_names},
    {"/sys/dev/block", partitions_by<numbers_of>},
    {"/sys/devices/virtual/net", interface_names},
};

}  // namespace
}  // namespace container

std::span<const Row> container_process_rows() {
  return container::kProcessRows;
}

std::span<const Row> container_machine_rows() {
  return container::kMachineRows;
}

std::span<const Family> families() {
  return container::kFamilies;
}

}  // namespace rejoin::sim::real::special
