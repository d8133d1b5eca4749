#include "sim/servers/linux/descriptors/open_file.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <csignal>
#include <utility>

#include "model/algo.hpp"
#include "sim/servers/linux/descriptors/epoll.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

tl::expected<Buffers, int> Buffers::from_vector(const GuestThread& thread, std::uint64_t address,
                                                std::uint64_t count) {
  if (count > UIO_MAXIOV) return tl::unexpected(-EINVAL);
  Buffers out{.parts = std::vector<::iovec>(count)};
  if (!thread.memory().read(address, out.parts.data(), count * sizeof(::iovec))) {
    return tl::unexpected(-EFAULT);
  }
  for (const ::iovec& each : out.parts) {
    if (static_cast<::ssize_t>(each.iov_len) < 0) return tl::unexpected(-EINVAL);
  }
  return out;
}

std::size_t size_of(const Buffers& buffers) {
  std::size_t out = 0;
  for (const ::iovec& each : buffers.parts) out += std::min(each.iov_len, kMoveMax - out);
  return out;
}

bool copy_out(const GuestThread& thread, const Buffers& to, std::string_view data) {
  for (const ::iovec& each : to.parts) {
    const std::size_t size = std::min(each.iov_len, data.size());
    const auto address = reinterpret_cast<std::uint64_t>(each.iov_base);
    if (to.is_local) {
      data.copy(static_cast<char*>(each.iov_base), size);
    } else if (!thread.memory().write(address, data.data(), size)) {
      return false;
    }
    data.remove_prefix(size);
  }
  return true;
}

bool copy_in(const GuestThread& thread, const Buffers& from, std::string& data, std::size_t skip,
             std::size_t size_max) {
  // In pieces: what somebody says that there is may be far more than there is.
  constexpr std::size_t kPiece = std::size_t{1} << 20U;
  data.clear();
  for (const ::iovec& each : from.parts) {
    const std::size_t passed = std::min(skip, each.iov_len);
    skip -= passed;
    for (std::size_t at = passed; at < each.iov_len && data.size() < size_max;) {
      const std::size_t size = std::min({kPiece, each.iov_len - at, size_max - data.size()});
      const std::size_t before = data.size();
      data.resize(before + size);
      const auto address = reinterpret_cast<std::uint64_t>(each.iov_base) + at;
      if (from.is_local) {
        std::copy_n(static_cast<const char*>(each.iov_base) + at, size, data.data() + before);
      } else if (!thread.memory().read(address, data.data() + before, size)) {
        data.resize(before);
        return before != 0;
      }
      at += size;
    }
  }
  return true;
}

OpenFile::~OpenFile() {
  while (!watchers_.empty()) watchers_.back()->epoll->erase(*watchers_.back());
}

void OpenFile::leave(const GuestProcess& process) {
  release_process_locks(os_, *this, process);
}

Outcome OpenFile::read(GuestThread& /*thread*/, const Buffers& /*to*/, int /*flags*/) {
  return -EINVAL;
}
Outcome OpenFile::write(GuestThread& /*thread*/, const Buffers& /*from*/, int /*flags*/) {
  return -EINVAL;
}

Attention OpenFile::attention() const {
  const auto wants_input = [](const EpollEntry* each) { return (each->events & EPOLLIN) != 0; };
  if (algo::any_of(watchers_, wants_input)) return Attention::event_loop;
  return algo::any_of(waiters_, &Waiter::is_current) ? Attention::thread : Attention::none;
}

void OpenFile::await(GuestThread& thread) {
  algo::erase_if(waiters_, [](const Waiter& each) { return !each.is_current(); });
  waiters_.push_back(os_.waiter(thread));
}

void OpenFile::notify(std::uint32_t events) {
  os_.wake_all(waiters_);
  bool has_woken_exclusive = false;
  for (EpollEntry* const each : watchers_) {
    // Exclusive entries are told in order, until one has a thread to wake (epoll_ctl(2)).
    const bool is_exclusive = (each->events & EPOLLEXCLUSIVE) != 0;
    if (is_exclusive && has_woken_exclusive) continue;
    if (each->epoll->on_ready(*each, events) && is_exclusive) has_woken_exclusive = true;
  }
  if ((flags_ & O_ASYNC) != 0) signal_io(events);
}

void OpenFile::set_owner(int owner) {
  owner_.type = owner < 0 ? F_OWNER_PGRP : F_OWNER_PID;
  owner_.id = static_cast<int>(std::min<long>(std::labs(owner), INT32_MAX));
}

void OpenFile::signal_io(std::uint32_t events) {
  if (events == 0) return;
  if (owner_.signal == 0) return signal_owner(SIGIO);
  const bool is_input = (events & EPOLLIN) != 0;
  ::siginfo_t details{};
  details.si_signo = owner_.signal;
  details.si_code = is_input ? POLL_IN : POLL_OUT;
  details.si_band = is_input ? kReadable : kWritable | EPOLLWRBAND;
  details.si_fd = owner_.descriptor;
  signal_owner(owner_.signal, &details);
}

void OpenFile::signal_owner(int signal, ::siginfo_t* details) {
  if (owner_.id == 0) return;
  if (owner_.type == F_OWNER_TID) {
    GuestThread* const thread = os_.find_thread(owner_.id);
    if (thread != nullptr) (void)os_.send_signal(*thread, signal, details);
    return;
  }
  if (owner_.type == F_OWNER_PGRP) return signal_group(os_, owner_.id, signal, details);
  GuestProcess* const process = os_.find_process(owner_.id);
  if (process != nullptr && !process->status) (void)os_.send_signal(*process, signal, details);
}

void signal_group(Linux& os, int group, int signal, ::siginfo_t* details) {
  // A signal can end processes, which changes the table.
  std::vector<int> members;
  for (const auto& [id, process] : os.processes()) {
    if (process->group == group) members.push_back(id);
  }
  for (const int id : members) {
    GuestProcess* const process = os.find_process(id);
    if (process != nullptr && !process->status) (void)os.send_signal(*process, signal, details);
  }
}

long OpenFile::broken(GuestThread& thread, int flags) {
  if ((flags & MSG_NOSIGNAL) == 0) (void)os_.send_signal(thread, SIGPIPE);
  return -EPIPE;
}

Outcome OpenFile::wait_for(GuestThread& thread, int flags) {
  if (is_nonblocking() || (flags & MSG_DONTWAIT) != 0) return -EAGAIN;
  await(thread);
  return os_.wait(thread);
}

// ---- Descriptors ---------------------------------------------------------------------------

std::shared_ptr<OpenFile> Descriptors::find(int number) const {
  const auto at = all_.find(number);
  return at == all_.end() ? nullptr : at->second.file;
}

Descriptor* Descriptors::entry(int number) {
  const auto at = all_.find(number);
  return at == all_.end() ? nullptr : &at->second;
}

int Descriptors::free_number(int from) const {
  auto word = static_cast<std::size_t>(from) / 64;
  if (word >= used_.size()) return from;
  std::uint64_t used = used_[word] | ((std::uint64_t{1} << static_cast<unsigned>(from % 64)) - 1);
  while (used == UINT64_MAX) used = ++word < used_.size() ? used_[word] : 0;
  return static_cast<int>(word * 64) + std::countr_one(used);
}

void Descriptors::put(int number, Descriptor descriptor) {
  const auto index = static_cast<std::size_t>(number);
  used_.resize(std::max(used_.size(), index / 64 + 1));
  used_[index / 64] |= std::uint64_t{1} << index % 64;
  all_[number] = std::move(descriptor);
}

void Descriptors::note_use(int number) {
  auto* const at = std::find(recent_.begin(), recent_.end() - 1, number);
  std::copy_backward(recent_.begin(), at, at + 1);
  recent_.front() = number;
}

void Descriptors::erase(int number) {
  const auto index = static_cast<std::size_t>(number);
  used_[index / 64] &= ~(std::uint64_t{1} << index % 64);
  // The file is destroyed after the table is consistent again.
  const auto removed = all_.extract(number);
}

std::shared_ptr<OpenFile> Descriptors::close(int number, const GuestProcess& process) {
  std::shared_ptr<OpenFile> file = find(number);
  if (!file) return nullptr;
  erase(number);
  file->leave(process);
  return file;
}

void Descriptors::close_on_exec() {
  for (auto at = all_.begin(); at != all_.end();) {
    const auto& [number, descriptor] = *at++;
    if (descriptor.closes_on_exec) erase(number);
  }
}

}  // namespace rejoin::sim::real
