#include "sim/servers/linux/descriptors/pipes.hpp"

#include <fcntl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <utility>
#include <vector>

#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

// ---- The buffer ----------------------------------------------------------------------------

std::string Pipe::peek(std::size_t size_max) const {
  std::string out;
  for (auto page = pages.begin(); page != pages.end() && out.size() < size_max; ++page) {
    out.append(page->bytes, page->consumed, size_max - out.size());
  }
  return out;
}

void Pipe::consume(std::size_t size) {
  const bool was_full = is_full();
  while (size != 0 && !pages.empty()) {
    Page& page = pages.front();
    const std::size_t part = std::min(size, page.bytes.size() - page.consumed);
    page.consumed += part;
    size -= part;
    if (page.consumed == page.bytes.size()) pages.pop_front();
  }
  if (was_full && !is_full()) notify_writers(kWritable);
}

void Pipe::append(std::string_view data, bool as_packets) {
  for (std::size_t at = 0; at < data.size(); at += kPageSize) {
    pages.push_back({.bytes = std::string(data.substr(at, kPageSize)), .is_packet = as_packets});
  }
  notify_readers(kReadable);
}

void Pipe::notify_readers(std::uint32_t events) const {
  for (PipeEnd* const each : ends) {
    if (each->is_readable()) each->notify(events);
  }
}

void Pipe::notify_writers(std::uint32_t events) const {
  for (PipeEnd* const each : ends) {
    if (each->is_writable()) each->notify(events);
  }
}

// ---- The ends ------------------------------------------------------------------------------

PipeEnd::PipeEnd(Linux& os, std::shared_ptr<Pipe> pipe, int flags)
    : OpenFile(os), pipe_(std::move(pipe)) {
  set_flags(flags & (O_ACCMODE | O_NONBLOCK | O_APPEND));
  pipe_->readers += is_readable() ? 1 : 0;
  pipe_->writers += is_writable() ? 1 : 0;
  pipe_->ends.push_back(this);
  for (PipeEnd* const each : pipe_->ends) {
    if (!(is_readable() && each->is_writable()) && !(is_writable() && each->is_readable()))
      continue;
    has_met_peer_ = each->has_met_peer_ = true;
    each->notify(0);
  }
}

PipeEnd::~PipeEnd() {
  std::erase(pipe_->ends, this);
  if (is_writable() && --pipe_->writers == 0) pipe_->notify_readers(kReadable | EPOLLHUP);
  if (is_readable() && --pipe_->readers == 0) pipe_->notify_writers(kWritable | EPOLLERR);
}

long PipeEnd::resize(unsigned size_bytes) {
  constexpr unsigned kUnprivilegedMax = 1U << 20U;  // /proc/sys/fs/pipe-max-size
  if (size_bytes > 1U << 31U) return -EINVAL;
  if (size_bytes > kUnprivilegedMax) return -EPERM;
  const std::size_t size = std::bit_ceil(std::max<std::size_t>(size_bytes, kPageSize));
  if (size / kPageSize < pipe_->pages.size()) return -EBUSY;
  pipe_->pages_max = size / kPageSize;
  pipe_->notify_writers(kWritable);
  return static_cast<long>(size);
}

std::optional<Outcome> PipeEnd::await_data(GuestThread& thread, int flags) {
  if (!pipe_->pages.empty()) return std::nullopt;
  return pipe_->writers == 0 ? Outcome(0) : wait_for(thread, flags);
}

std::optional<Outcome> PipeEnd::await_room(GuestThread& thread, int flags) {
  if (pipe_->readers == 0) return broken(thread, 0);
  if (pipe_->is_full()) return wait_for(thread, flags);
  return std::nullopt;
}

std::size_t PipeEnd::waiting_bytes() const {
  std::size_t out = 0;
  for (const Pipe::Page& each : pipe_->pages) out += each.bytes.size() - each.consumed;
  return out;
}

std::uint32_t PipeEnd::readiness() {
  std::uint32_t out = 0;
  if (is_readable() && !pipe_->pages.empty()) out |= kReadable;
  if (is_readable() && has_met_peer_ && pipe_->writers == 0) out |= EPOLLHUP;
  if (is_writable() && !pipe_->is_full()) out |= kWritable;
  if (is_writable() && pipe_->readers == 0) out |= EPOLLERR;
  return out;
}

Outcome PipeEnd::read(GuestThread& thread, const Buffers& to, int flags) {
  const std::size_t wanted = size_of(to);
  if (wanted == 0) return 0;
  if (const std::optional<Outcome> outcome = await_data(thread, flags)) return *outcome;
  // A read ends with the first packet, and discards the part of it that does not fit (pipe(2)).
  std::size_t taken = 0;
  for (const Pipe::Page& each : pipe_->pages) {
    taken += each.bytes.size() - each.consumed;
    if (each.is_packet) break;
    if (taken < wanted) continue;
    taken = wanted;
    break;
  }
  const std::string data = pipe_->peek(std::min(taken, wanted));
  if (!copy_out(thread, to, data)) return -EFAULT;
  pipe_->consume(taken);
  return static_cast<long>(data.size());
}

bool PipeEnd::fill(GuestThread& thread, const Buffers& from) {
  const std::size_t size = size_of(from);
  // The part that is less than a page joins the last page if all of it fits there. A write of at
  // most PIPE_BUF bytes is therefore never split.
  std::size_t joined = thread.moved == 0 ? size % kPageSize : 0;
  Pipe::Page* const last = pipe_->pages.empty() ? nullptr : &pipe_->pages.back();
  if (last == nullptr || last->is_packet || last->bytes.size() + joined > kPageSize) joined = 0;
  const std::size_t fitting = std::min(size - thread.moved, joined + pipe_->room());
  if (fitting == 0) return true;
  std::string data;
  if (!copy_in(thread, from, data, thread.moved, fitting)) return false;
  joined = std::min(joined, data.size());
  if (last != nullptr) last->bytes.append(data, 0, joined);
  thread.moved += data.size();
  pipe_->append(std::string_view(data).substr(joined), (flags() & O_DIRECT) != 0);
  return data.size() == fitting;
}

Outcome PipeEnd::write(GuestThread& thread, const Buffers& from, int flags) {
  const std::size_t size = size_of(from);
  if (size == 0) return 0;
  Outcome outcome = -EFAULT;
  if (pipe_->readers == 0) {
    outcome = broken(thread, flags);
  } else if (fill(thread, from) && thread.moved < size) {
    outcome = wait_for(thread, flags);
  }
  // An error or a signal after some bytes only makes the write short.
  const bool has_result = outcome.kind == Outcome::Kind::result && thread.moved != 0;
  return has_result ? Outcome(static_cast<long>(thread.moved)) : outcome;
}

std::string PipeEnd::link_target() const {
  return "pipe:[" + std::to_string(pipe_->inode) + "]";
}

std::shared_ptr<OpenFile> PipeEnd::open_again(int flags) const {
  return std::make_shared<PipeEnd>(os_, pipe_, flags);
}

FileStatus PipeEnd::status() const {
  return pipe_status(pipe_->inode, pipe_->created);
}

// ---- Opening -------------------------------------------------------------------------------

FileStatus pipe_status(std::uint64_t inode, Nanoseconds created) {
  constexpr std::uint64_t kPipeDevice = 13;
  return {.mode = S_IFIFO | 0600,
          .id = inode,
          .modified = created,
          .device = kPipeDevice,
          .accessed = created,
          .changed = created};
}

std::pair<std::shared_ptr<OpenFile>, std::shared_ptr<OpenFile>> make_pipe(Linux& os) {
  const auto pipe = std::make_shared<Pipe>();
  pipe->inode = os.next_anonymous_inode();
  pipe->created = os.wall_now();
  return {std::make_shared<PipeEnd>(os, pipe, O_RDONLY),
          std::make_shared<PipeEnd>(os, pipe, O_WRONLY)};
}

Outcome open_named_pipe(Linux& os, GuestThread& thread, std::weak_ptr<Pipe>& named, int flags) {
  const int access = flags & O_ACCMODE;
  const bool is_nonblocking = (flags & O_NONBLOCK) != 0;
  if (!thread.opened) {
    if (access == O_ACCMODE || (flags & O_DIRECT) != 0) return -EINVAL;
    std::shared_ptr<Pipe> pipe = named.lock();
    if (!pipe) named = pipe = std::make_shared<Pipe>();
    if (access == O_WRONLY && is_nonblocking && pipe->readers == 0) return -ENXIO;
    thread.opened = std::make_shared<PipeEnd>(os, std::move(pipe), flags);
  }
  auto& end = static_cast<PipeEnd&>(*thread.opened);
  if (!end.has_met_peer() && !is_nonblocking) {
    end.await(thread);
    return os.wait(thread);
  }
  return os.add_descriptor(thread, std::exchange(thread.opened, {}), (flags & O_CLOEXEC) != 0);
}

}  // namespace rejoin::sim::real
