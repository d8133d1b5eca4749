#include "sim/servers/linux/debug/waits.hpp"

#include <linux/futex.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/select.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <vector>

#include "model/algo.hpp"
#include "model/printable.hpp"
#include "sim/servers/linux/descriptors/standard_streams.hpp"
#include "sim/servers/linux/filesystem/file_locks.hpp"
#include "sim/servers/linux/network/tcp/tcp_socket.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real {

namespace thread_waits {
namespace {

using For = ThreadWait::For;

constexpr std::size_t kTrackedMax = 4096;

bool is_among(long call, std::initializer_list<long> calls) {
  return algo::count(calls, call) != 0;
}
bool reads(long call) {
  return is_among(call, {SYS_read, SYS_readv, SYS_recvfrom, SYS_recvmsg, SYS_recvmmsg});
}
bool writes(long call) {
  return is_among(call, {SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg, SYS_sendmmsg, SYS_sendfile,
                         SYS_pwrite64, SYS_pwritev, SYS_pwritev2});
}
bool syncs(long call) {
  return is_among(call, {SYS_fsync, SYS_fdatasync, SYS_sync_file_range, SYS_syncfs});
}

std::shared_ptr<OpenFile> file_at(const GuestThread& thread, int number) {
  return thread.process->files == nullptr ? nullptr : thread.process->files->find(number);
}
// The file that the first argument names.
std::shared_ptr<OpenFile> first_file(const GuestThread& thread) {
  return thread.argument_files[0] ? thread.argument_files[0] : file_at(thread, thread.int_arg(0));
}

std::string endpoint_text(const Endpoint& at) {
  const std::string host = to_text(at.host);
  return (at.host.is_v4() ? host : '[' + host + ']') + ':' + std::to_string(at.port);
}

// Describes the other end of a connection.
void add_peer(const ControlBlock& block, ThreadWait& out) {
  out.peer = block.peer;
  if (block.is_passive()) {
    out.object = block.peer.is_none() ? "a client" : to_name(Address(block.peer.value));
  } else if (block.peer.is_none()) {
    out.object = endpoint_text(block.remote);
  } else {
    out.object = to_name(Address(block.peer.value)) + ':' + std::to_string(block.remote.port);
  }
}

void describe_file_wait(OpenFile& file, bool is_input, ThreadWait& out) {
  if (const auto* const socket = dynamic_cast<const TcpSocket*>(&file)) {
    if (socket->is_listening()) {
      out.what = For::accept;
      out.object = "port " + std::to_string(socket->binding().local.port);
      return;
    }
    out.what = socket->block().is_opening() ? For::connect : is_input ? For::receive : For::send;
    return add_peer(socket->block(), out);
  }
  const std::string target = file.link_target();
  out.what = !file.has_readiness() ? For::disk : is_input ? For::input : For::output;
  if (dynamic_cast<const StandardStream*>(&file) != nullptr) {
    out.object = "its standard input";
  } else if (const auto* const socket = dynamic_cast<const Socket*>(&file)) {
    out.what = socket->is_listening() ? For::accept : out.what;
    out.object = socket->family() == AF_UNIX ? "a Unix socket" : "a datagram socket";
  } else {
    out.object = target.starts_with("pipe:") ? "a pipe" : printable(target);
  }
}

// A wait for one descriptor, as libraries make for a timeout, is described like a blocking call.
void describe_poll(const GuestThread& thread, ThreadWait& out) {
  out.what = thread.arg(1) == 0 ? For::sleep : For::events;
  if (thread.arg(1) != 1) return;
  const auto only = thread.memory().get<::pollfd>(thread.arg(0));
  if (const auto file = file_at(thread, only.fd))
    describe_file_wait(*file, (only.events & POLLOUT) == 0, out);
}

void describe_select(const GuestThread& thread, ThreadWait& out) {
  constexpr int kBits = 8;
  const int count = std::clamp(thread.int_arg(0), 0, FD_SETSIZE);
  std::vector<std::pair<int, bool>> awaited;
  for (const std::size_t set : {std::size_t{1}, std::size_t{2}}) {
    std::array<unsigned char, FD_SETSIZE / kBits> bits{};
    const auto size = static_cast<std::size_t>((count + kBits - 1) / kBits);
    if (thread.arg(set) == 0 || !thread.memory().read(thread.arg(set), bits.data(), size)) continue;
    for (int number = 0; number < count; ++number) {
      if ((bits.at(static_cast<std::size_t>(number / kBits)) >> (number % kBits) & 1) != 0)
        awaited.emplace_back(number, set == 1);
    }
  }
  out.what = awaited.empty() ? For::sleep : For::events;
  if (awaited.size() != 1) return;
  if (const auto file = file_at(thread, awaited.front().first))
    describe_file_wait(*file, awaited.front().second, out);
}

void describe_futex(const Linux& os, const GuestThread& thread, ThreadWait& out) {
  // The beginning of glibc's pthread_mutex_t (bits/struct_mutex.h).
  struct Mutex {
    std::uint32_t lock = 0;
    std::uint32_t count = 0;
    int owner = 0;
    std::uint32_t users = 0;
    std::uint32_t kind = 0;
  };
  constexpr std::uint32_t kContended = 2;
  constexpr std::uint32_t kKindsEnd = 1024;
  constexpr std::uint32_t kUsersMax = 4096;
  out.what = For::futex;
  out.address = thread.arg(0);
  const int command = thread.int_arg(1) & FUTEX_CMD_MASK;
  const auto mutex = thread.memory().get<Mutex>(out.address);
  int owner = 0;
  if (command == FUTEX_LOCK_PI || command == FUTEX_LOCK_PI2) {
    owner = static_cast<int>(mutex.lock & FUTEX_TID_MASK);
  } else if (command == FUTEX_WAIT && thread.arg(2) == kContended && mutex.lock == kContended &&
             mutex.users != 0 && mutex.users < kUsersMax && mutex.kind < kKindsEnd &&
             (mutex.count == 0 || mutex.kind % 4 == 1)) {
    owner = mutex.owner;
  }
  const GuestThread* const holder = owner == 0 ? nullptr : os.find_thread(owner);
  if (holder == nullptr || holder->process != thread.process) return;
  out.what = For::mutex;
  out.holder = owner;
}

void describe_file_lock(Linux& os, const GuestThread& thread, ThreadWait& out) {
  out.what = For::file_lock;
  if (const auto file = first_file(thread)) out.object = printable(file->link_target());
  const FileLocks& locks = os.files().locks();
  for (const auto& [key, of_file] : locks.all()) {
    for (const FileLocks::Request& each : of_file.waiting) {
      if (each.waiter.thread != &thread || !each.waiter.is_current()) continue;
      const FileLock* const held = locks.conflict(key, each.lock);
      // The process that took it may have passed its descriptor on, and ended.
      const GuestProcess* const holder = held == nullptr ? nullptr : os.find_process(held->process);
      if (holder != nullptr && holder->threads.size() == 1 && holder != thread.process)
        out.holder = holder->threads.front()->id;
    }
  }
}

void describe_child(const GuestThread& thread, ThreadWait& out) {
  out.what = For::child;
  const std::vector<GuestProcess*>& children = thread.process->children;
  const int wanted = thread.int_arg(thread.call.number == SYS_waitid ? 1 : 0);
  for (const GuestProcess* const each : children) {
    if ((each->id != wanted && children.size() != 1) || each->threads.empty()) continue;
    out.object = "process " + std::to_string(each->id) + " (" + printable(each->name) + ')';
    out.holder = each->threads.front()->id;
  }
}

void describe_wait(Linux& os, const GuestThread& thread, ThreadWait& out) {
  const long call = thread.call.number;
  out.call = name_of_call(call);
  if (thread.process->is_stopped) {
    out.what = For::signal_to_continue;
    return;
  }
  if (thread.scheduling.is_stalled) {
    out.what = For::other;
    out.call = "a stall that the simulator had injected";
    out.has_timeout = true;
    return;
  }
  // A thread that has been woken is still in its call until it runs again.
  const bool is_in_call =
      thread.state != GuestThread::State::ready || (thread.has_call && thread.is_again);
  if (!is_in_call || thread.scheduling.is_napping) return;
  out.has_timeout = thread.deadline != kNever;
  out.what = For::other;
  const auto file = first_file(thread);
  if (call == SYS_futex) {
    describe_futex(os, thread, out);
  } else if (is_among(call, {SYS_flock, SYS_fcntl})) {
    describe_file_lock(os, thread, out);
  } else if (is_among(call, {SYS_poll, SYS_ppoll})) {
    describe_poll(thread, out);
  } else if (is_among(call, {SYS_select, SYS_pselect6})) {
    describe_select(thread, out);
  } else if (out.call.starts_with("epoll_")) {
    out.what = For::events;
  } else if (is_among(call, {SYS_nanosleep, SYS_clock_nanosleep})) {
    out.what = For::sleep;
  } else if (is_among(call, {SYS_wait4, SYS_waitid})) {
    describe_child(thread, out);
  } else if (file && (reads(call) || writes(call) || syncs(call) ||
                      is_among(call, {SYS_accept, SYS_accept4, SYS_connect, SYS_pread64}))) {
    describe_file_wait(*file, !writes(call), out);
  }
}

std::string name_of(const GuestThread& thread) {
  const GuestProcess& process = *thread.process;
  if (process.threads.size() == 1)
    return "process " + std::to_string(process.id) + " (" + printable(process.name) + ')';
  return "thread " + std::to_string(thread.id) + " (" + printable(thread.name) + ')';
}

// Returns the path or the address that a failed call is about, or nothing.
std::string object_of_error(const GuestThread& thread) {
  const long call = thread.call.number;
  if (is_among(call, {SYS_open, SYS_creat, SYS_mkdir}))
    return printable(thread.memory().text(thread.arg(0)));
  if (is_among(call, {SYS_openat, SYS_mkdirat}))
    return printable(thread.memory().text(thread.arg(1)));
  if (is_among(call, {SYS_bind, SYS_connect})) {
    std::string address(std::min<std::size_t>(thread.arg(2), sizeof(::sockaddr_storage)), '\0');
    if (!thread.memory().read(thread.arg(1), address.data(), address.size())) return {};
    const int family = family_of(address);
    const bool is_whole = (family == AF_INET && address.size() >= sizeof(::sockaddr_in)) ||
                          (family == AF_INET6 && address.size() >= sizeof(::sockaddr_in6));
    return is_whole ? endpoint_text(endpoint_of(address, family)) : "";
  }
  const std::string target =
      thread.argument_files[0] ? thread.argument_files[0]->link_target() : "";
  return target.starts_with('/') ? printable(target) : "";
}

// Returns the name of the error, or null if programs commonly expect it of this call.
const char* name_if_unusual(const GuestThread& thread, long error) {
  const long call = thread.call.number;
  const bool opens = is_among(call, {SYS_open, SYS_openat, SYS_creat});
  const bool locks = call == SYS_flock ||
                     (call == SYS_fcntl && is_among(thread.int_arg(1), {F_SETLK, F_OFD_SETLK}));
  switch (error) {
    case ENOSPC:
      return opens || writes(call) || syncs(call) ||
                     is_among(call, {SYS_mkdir, SYS_mkdirat, SYS_fallocate, SYS_ftruncate})
                 ? "ENOSPC"
                 : nullptr;
    case EMFILE:
      return "EMFILE";
    case EIO:
      return "EIO";
    case EADDRINUSE:
      return "EADDRINUSE";
    case EADDRNOTAVAIL:
      return call == SYS_bind ? "EADDRNOTAVAIL" : nullptr;
    case ENETUNREACH:
      // getaddrinfo(3) tries addresses with datagram sockets.
      return dynamic_cast<const TcpSocket*>(thread.argument_files[0].get()) != nullptr
                 ? "ENETUNREACH"
                 : nullptr;
    case EEXIST:
      return opens ? "EEXIST" : nullptr;
    case EAGAIN:
      return locks ? "EAGAIN" : nullptr;
    default:
      return nullptr;
  }
}

}  // namespace
}  // namespace thread_waits

void WaitTracker::on_outcome(const GuestThread& thread, const Outcome& outcome, MonotonicTime now) {
  if (threads_.size() > thread_waits::kTrackedMax && !threads_.contains(thread.id)) {
    // Ids are never reused, so those of ended threads accumulate.
    algo::erase_if(threads_,
                   [this](const auto& each) { return os_->find_thread(each.first) == nullptr; });
  }
  Tracked& tracked = threads_[thread.id];
  if (!thread.is_again || outcome.kind != Outcome::Kind::wait) tracked.call_began = now;
  if (outcome.kind != Outcome::Kind::result || outcome.value <= 0 ||
      !thread_waits::reads(thread.call.number))
    return;
  const std::shared_ptr<OpenFile> file = thread_waits::first_file(thread);
  const auto* const socket = dynamic_cast<const TcpSocket*>(file.get());
  if (socket == nullptr || !socket->block().is_passive()) return;
  tracked.connection = file;
  tracked.read_at = now;
  tracked.bytes_sent = socket->block().counters().bytes_sent;
}

void WaitTracker::add_request(const Tracked& tracked, ThreadWait& out) {
  const std::shared_ptr<OpenFile> file = tracked.connection.lock();
  if (file == nullptr) return;
  const ControlBlock& block = dynamic_cast<const TcpSocket&>(*file).block();
  if (block.counters().bytes_sent != tracked.bytes_sent || block.unsent() != 0) return;
  out.took_request = tracked.read_at;
  if (!is_client_machine(block.peer)) out.requester = block.peer;
}

void WaitTracker::describe(MonotonicTime now, MachinePicture& out) {
  for (const auto& [id, process] : os_->processes()) {
    for (const GuestThread* const thread : process->threads) {
      if (thread->state == GuestThread::State::ended || thread->state == GuestThread::State::leader)
        continue;
      ThreadWait& wait = out.threads.emplace_back();
      Tracked& tracked = threads_.try_emplace(thread->id, Tracked{.call_began = now}).first->second;
      wait.id = thread->id;
      wait.name = thread_waits::name_of(*thread);
      wait.since = tracked.call_began;
      thread_waits::describe_wait(*os_, *thread, wait);
      add_request(tracked, wait);
    }
  }
  for (const SocketListing& each : os_->network().tcp().sockets()) {
    if (each.state != TCP_LISTEN) continue;
    out.listeners.push_back(thread_waits::endpoint_text(each.local));
    out.unaccepted += each.receive_queue;
  }
}

std::optional<Stall::CallError> unusual_error(const GuestThread& thread, const Outcome& outcome) {
  using Kind = Stall::CallError::Kind;
  if (outcome.kind != Outcome::Kind::result || outcome.value >= 0) return std::nullopt;
  const char* const name = thread_waits::name_if_unusual(thread, -outcome.value);
  if (name == nullptr) return std::nullopt;
  Stall::CallError out{.kind = Kind::other,
                       .call = name_of_call(thread.call.number),
                       .error = name,
                       .object = thread_waits::object_of_error(thread)};
  if (outcome.value == -ENOSPC && !out.object.starts_with("/dev/")) out.kind = Kind::disk_full;
  if (outcome.value == -EMFILE) {
    out.kind = Kind::descriptors;
    out.limit = limit_of(*thread.process, RLIMIT_NOFILE).rlim_cur;
  }
  return out;
}

}  // namespace rejoin::sim::real
