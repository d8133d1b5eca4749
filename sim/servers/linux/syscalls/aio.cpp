// Linux's native asynchronous I/O: io_setup(2) and its family.
#include <linux/aio_abi.h>
#include <sys/uio.h>

#include <algorithm>
#include <deque>
#include <map>
#include <memory>

#include "sim/servers/linux/descriptors/anonymous_file.hpp"
#include "sim/servers/linux/filesystem/storage/content_file.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"
#include "sim/servers/linux/tracer/memory_map.hpp"

namespace rejoin::sim::real {

struct AioContext {
  std::size_t capacity = 0;
  std::size_t in_flight = 0;
  std::deque<::io_event> completed{};
  std::vector<Waiter> waiters{};
};

namespace aio_calls {
namespace {

constexpr std::size_t kEventsMax = 65'536;  // fs.aio-max-nr

std::shared_ptr<AioContext> find_context(const GuestThread& thread, ::aio_context_t id) {
  const auto& all = thread.process->space->aio_contexts;
  const auto at = all.find(id);
  return at == all.end() ? nullptr : at->second;
}

Outcome sys_io_setup(Linux& /*os*/, GuestThread& thread, unsigned events,
                     Out<::aio_context_t> out) {
  ::aio_context_t id = 0;
  if (!thread.memory().read(out.address, &id, sizeof id)) return -EFAULT;
  if (id != 0 || events == 0 || events > 0x1000'0000U / sizeof(::io_event)) return -EINVAL;
  auto& all = thread.process->space->aio_contexts;
  std::size_t total = events;
  for (const auto& [other, context] : all) total += context->capacity;
  if (total > kEventsMax) return -EAGAIN;
  // On Linux the id is the address of a ring, which libaio reads if it has the right magic number.
  // The start of the executable is readable too, and has no such number.
  id = mappings_in(thread.real, 0, kFileEnd).front().from;
  while (all.contains(id)) id += 8;
  if (const long error = out.put(id)) return error;
  all[id] = std::make_shared<AioContext>(AioContext{.capacity = events});
  return 0;
}

Outcome sys_io_destroy(Linux& os, GuestThread& thread, ::aio_context_t id) {
  const auto context = find_context(thread, id);
  if (!context) return -EINVAL;
  if (context->in_flight != 0) {
    context->waiters.push_back(os.waiter(thread));
    thread.is_uninterruptible = true;
    return os.wait(thread);
  }
  thread.process->space->aio_contexts.erase(id);
  os.wake_all(context->waiters);
  return 0;
}

// Starts one request, or returns why it is invalid.
long submit(Linux& os, GuestThread& thread, const std::shared_ptr<AioContext>& context,
            GuestAddress address) {
  constexpr unsigned kRwFlags = RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND;
  ::iocb request{};
  if (!thread.memory().read(address, &request, sizeof request)) return -EFAULT;
  if (request.aio_reserved2 != 0) return -EINVAL;
  // Linux's ring has at least twice the requested size.
  if (context->in_flight + context->completed.size() >=
      std::max<std::size_t>(2 * context->capacity, 127)) {
    return -EAGAIN;
  }
  const auto any = thread.process->files->find(static_cast<int>(request.aio_fildes));
  if (!any || (any->flags() & O_PATH) != 0) return -EBADF;
  std::shared_ptr<EventCounter> counter;
  if ((request.aio_flags & IOCB_FLAG_RESFD) != 0) {
    const auto named = thread.process->files->find(static_cast<int>(request.aio_resfd));
    counter = std::dynamic_pointer_cast<EventCounter>(named);
    if (!counter) return named ? -EINVAL : -EBADF;
  }
  const int opcode = request.aio_lio_opcode;
  const bool reads = opcode == IOCB_CMD_PREAD || opcode == IOCB_CMD_PREADV;
  const bool writes = opcode == IOCB_CMD_PWRITE || opcode == IOCB_CMD_PWRITEV;
  const bool syncs = opcode == IOCB_CMD_FSYNC || opcode == IOCB_CMD_FDSYNC;
  const int access = any->flags() & O_ACCMODE;
  if ((reads && access == O_WRONLY) || (writes && access == O_RDONLY)) return -EBADF;
  auto* const file = dynamic_cast<ContentFile*>(any.get());
  if (file == nullptr || !(reads || writes || syncs) || request.aio_offset < 0) return -EINVAL;
  const int flags = request.aio_rw_flags;
  if (syncs &&
      (request.aio_buf != 0 || request.aio_offset != 0 || request.aio_nbytes != 0 || flags != 0)) {
    return -EINVAL;
  }
  if ((static_cast<unsigned>(flags) & ~kRwFlags) != 0) return -EOPNOTSUPP;
  const auto buffers = opcode == IOCB_CMD_PREADV || opcode == IOCB_CMD_PWRITEV
                           ? Buffers::from_vector(thread, request.aio_buf, request.aio_nbytes)
                           : Buffers::in_guest(request.aio_buf, request.aio_nbytes);
  if (!buffers) return buffers.error();

  ++context->in_flight;
  const auto complete = [&os, context, counter, data = request.aio_data, address](long result) {
    --context->in_flight;
    context->completed.push_back({.data = data, .obj = address, .res = result, .res2 = 0});
    os.wake_all(context->waiters);
    if (counter) counter->signal();
  };
  if (reads) complete(file->read_at(thread, *buffers, request.aio_offset, flags).value);
  if (writes) file->start_write(thread, *buffers, request.aio_offset, flags, complete);
  if (syncs) file->start_sync({}, opcode == IOCB_CMD_FDSYNC, complete);
  return 0;
}

Outcome sys_io_submit(Linux& os, GuestThread& thread, ::aio_context_t id, long count,
                      GuestAddress requests) {
  const auto context = find_context(thread, id);
  if (!context || count < 0) return -EINVAL;
  for (long done = 0; done < count; ++done, requests += sizeof(GuestAddress)) {
    GuestAddress address = 0;
    const long error = thread.memory().read(requests, &address, sizeof address)
                           ? submit(os, thread, context, address)
                           : -EFAULT;
    if (error != 0) return done != 0 ? done : error;
  }
  return count;
}

Outcome sys_io_getevents(Linux& os, GuestThread& thread, ::aio_context_t id, long least, long most,
                         GuestAddress out, Timeout timeout) {
  const auto context = find_context(thread, id);
  if (!context || least < 0 || least > most) return -EINVAL;
  std::deque<::io_event>& completed = context->completed;
  const bool gives_up = timeout.value == 0 || thread.has_timed_out || thread.is_interrupted;
  if (static_cast<long>(completed.size()) < least && !gives_up) {
    context->waiters.push_back(os.waiter(thread));
    os.limit_wait(thread, timeout.value);
    const Outcome outcome = os.wait(thread);
    if (outcome.kind == Outcome::Kind::wait) return outcome;
    if (completed.empty()) return -EINTR;
  }
  if (completed.empty() && least != 0 && thread.is_interrupted) return -EINTR;
  long count = 0;
  for (; count < most && !completed.empty(); ++count, out += sizeof(::io_event)) {
    if (!thread.memory().put(out, completed.front())) return count != 0 ? count : -EFAULT;
    completed.pop_front();
  }
  return count;
}

struct SignalMask {
  GuestAddress address = 0;
  std::size_t size = 0;
};

Outcome sys_io_pgetevents(Linux& os, GuestThread& thread, ::aio_context_t id, long least, long most,
                          GuestAddress out, Timeout timeout, const OptionalIn<SignalMask>& mask) {
  if (const long error = mask ? os.wait_with_mask(thread, mask->address, mask->size) : 0) {
    return error;
  }
  return sys_io_getevents(os, thread, id, least, most, out, timeout);
}

constexpr Syscall kRows[] = {
    partial<sys_io_setup>("io_setup", "The ring of completions is not mapped into the process."),
    full<sys_io_destroy>("io_destroy"),
    partial<sys_io_submit>("io_submit",
                           "Reads, writes and syncs of regular files. Other requests fail with "
                           "EINVAL. I/O priorities have no effect."),
    full<sys_io_getevents>("io_getevents"),
    full<sys_io_pgetevents>("io_pgetevents"),
    rejected("io_cancel", EINVAL, "As on Linux, requests on regular files cannot be cancelled."),
};
[[maybe_unused]] const bool registered = add_syscalls(kRows);

}  // namespace
}  // namespace aio_calls
}  // namespace rejoin::sim::real
