// What a descriptor of a guest stands for: a file, a pipe, a socket, or something that one waits
// for. Who waits for it is woken when it may have become ready, and then looks again.
#pragma once

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <array>

#include <cerrno>
#include <csignal>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/descriptors/attention.hpp"
#include "sim/servers/linux/kernel/thread.hpp"
#include "sim/servers/linux/tracer/clock_page.hpp"

namespace rejoin::sim::real {

class Linux;
struct Dentry;
struct LockOwner;
class Epoll;
struct EpollEntry;

// The memory that a read fills or a write empties.
struct Buffers {
  std::vector<::iovec> parts{};
  bool is_local = false;  // in this process, as for sendfile(2), and not in the guest

  [[nodiscard]] static Buffers in_guest(std::uint64_t address, std::size_t size) {
    return {.parts = {{reinterpret_cast<void*>(address), size}}};
  }
  // `bytes` must outlive the result.
  [[nodiscard]] static Buffers local(std::string& bytes) {
    return {.parts = {{bytes.data(), bytes.size()}}, .is_local = true};
  }
  // Reads an array of iovec from the guest. The error is a negative errno (readv(2)).
  [[nodiscard]] static tl::expected<Buffers, int> from_vector(const GuestThread& thread,
                                                              std::uint64_t address,
                                                              std::uint64_t count);
};
inline constexpr std::size_t kMoveMax = 0x7fff'f000;  // bytes of one call (read(2))
[[nodiscard]] std::size_t size_of(const Buffers& buffers);
// Both move what fits, or fail with false where there is no such memory.
[[nodiscard]] bool copy_out(const GuestThread& thread, const Buffers& to, std::string_view data);
// Without the first `skip` bytes, and at most so many. Less where the memory ends.
[[nodiscard]] bool copy_in(const GuestThread& thread, const Buffers& from, std::string& data,
                           std::size_t skip = 0, std::size_t size_max = kMoveMax);

struct FileStatus {
  ::mode_t mode = 0;
  std::uint64_t id = 0;
  std::uint64_t size = 0;
  std::uint64_t links = 1;
  Nanoseconds modified = 0;  // wall time
  std::uint64_t device = 1;
  Nanoseconds accessed = 0;
  Nanoseconds changed = 0;
  Nanoseconds created = 0;
  std::uint64_t allocated_bytes = 0;
  ::uid_t user = kGuestUser;
  ::gid_t group = kGuestUser;
  ::dev_t special_device = 0;  // st_rdev
};

// As an offset: use and advance the position of the open file.
inline constexpr std::int64_t kFilePosition = -1;

// The events of poll(2) that nearly all files report together.
inline constexpr std::uint32_t kReadable = EPOLLIN | EPOLLRDNORM;
inline constexpr std::uint32_t kWritable = EPOLLOUT | EPOLLWRNORM;

// The receiver of a file's I/O signals (fcntl(2), "Managing signals").
struct SignalOwner {
  int type = F_OWNER_TID;
  int id = 0;
  int signal = 0;       // F_SETSIG; 0 is SIGIO without details
  int descriptor = -1;  // on which O_ASYNC was set, for si_fd
};

// The results of the next calls on a file, as long as nothing else happens on its machine.
struct Forecast {
  unsigned calls = 0;         // as in shortcut_offer
  std::string_view unread{};  // all that reads would return; valid until the file is next used
};

class OpenFile {
 public:
  explicit OpenFile(Linux& os) : os_(os) {}
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;
  virtual ~OpenFile();

  // False: reads and writes never wait, and nobody may wait for it.
  [[nodiscard]] virtual bool has_readiness() const { return real_file() < 0; }
  // As EPOLLIN and its like.
  [[nodiscard]] virtual std::uint32_t readiness() { return kReadable | kWritable; }
  // That a read would find now (FIONREAD).
  [[nodiscard]] virtual std::size_t waiting_bytes() const { return 0; }
  [[nodiscard]] virtual Forecast forecast() { return {}; }
  // `flags`: those of recv and send (MSG_PEEK, MSG_DONTWAIT).
  virtual Outcome read(GuestThread& thread, const Buffers& to, int flags);
  virtual Outcome write(GuestThread& thread, const Buffers& from, int flags);
  // For files with a position. `offset` may be kFilePosition. `flags` are those of preadv2(2).
  // The caller has checked the access mode.
  virtual Outcome read_at(GuestThread& /*thread*/, const Buffers& /*to*/, std::int64_t /*offset*/,
                          int /*flags*/) {
    return -ESPIPE;
  }
  virtual Outcome write_at(GuestThread& /*thread*/, const Buffers& /*from*/,
                           std::int64_t /*offset*/, int /*flags*/) {
    return -ESPIPE;
  }
  // lseek(2).
  virtual long seek(std::int64_t /*offset*/, int /*whence*/) { return -ESPIPE; }
  // fsync(2), or fdatasync(2).
  virtual Outcome sync(GuestThread& /*thread*/, bool /*data_only*/) { return -EINVAL; }
  // ioctl(2), for the requests that are special to this kind of file.
  virtual Outcome control(GuestThread& /*thread*/, unsigned /*request*/,
                          std::uint64_t /*argument*/) {
    return -ENOTTY;
  }
  // The target of its link in /proc/PID/fd.
  [[nodiscard]] virtual std::string link_target() const { return "anon_inode:[file]"; }
  // The lines of /proc/PID/fdinfo that are special to this kind of file.
  [[nodiscard]] virtual std::string details() const { return {}; }
  [[nodiscard]] virtual FileStatus status() const = 0;
  // The open file of the real kernel that reads and maps memory for it; below 0: there is none, and
  // no call about it may reach that kernel.
  [[nodiscard]] virtual int real_file() const { return -1; }

  // A process closes one of its descriptors; others may have it. Its record locks are released.
  virtual void leave(const GuestProcess& process);
  // close(2) has removed the last reference but `thread.opened`. It may wait, as for SO_LINGER, and
  // is then called again. Any result ends the call with 0.
  virtual Outcome linger(GuestThread& /*thread*/) { return 0; }

  // The access mode and status flags, as F_GETFL returns them.
  [[nodiscard]] int flags() const { return flags_; }
  void set_flags(int flags) { flags_ = flags; }
  [[nodiscard]] bool is_readable() const {
    return (flags_ & O_ACCMODE) == O_RDONLY || (flags_ & O_ACCMODE) == O_RDWR;
  }
  [[nodiscard]] bool is_writable() const {
    return (flags_ & O_ACCMODE) == O_WRONLY || (flags_ & O_ACCMODE) == O_RDWR;
  }
  [[nodiscard]] bool is_nonblocking() const { return (flags_ & O_NONBLOCK) != 0; }
  void set_nonblocking(bool is) { flags_ = is ? flags_ | O_NONBLOCK : flags_ & ~O_NONBLOCK; }

  // As F_GETOWN and F_SETOWN have it: a process, or a negated process group.
  [[nodiscard]] int owner() const { return owner_.type == F_OWNER_PGRP ? -owner_.id : owner_.id; }
  void set_owner(int owner);
  [[nodiscard]] SignalOwner& signal_settings() { return owner_; }
  // Sends a signal to the owner, if there is one. `details` may be null.
  void signal_owner(int signal, ::siginfo_t* details = nullptr);

  [[nodiscard]] Attention attention() const;
  // The thread is woken by the next `notify`.
  void await(GuestThread& thread);
  // `events`: which may have come true.
  void notify(std::uint32_t events);

  std::shared_ptr<Dentry> dentry{};         // by which it was opened; null for a pipe or a socket
  std::shared_ptr<LockOwner> lock_owner{};  // see FileLocks::owner_for

 protected:
  // For reads and writes that cannot go on.
  Outcome wait_for(GuestThread& thread, int flags);
  // Of a write that nobody will read: its error, and a signal (write(2)).
  long broken(GuestThread& thread, int flags);
  Linux& os_;

 private:
  friend class Epoll;
  void signal_io(std::uint32_t events);

  std::vector<Waiter> waiters_;
  std::vector<EpollEntry*> watchers_;
  int flags_ = O_RDWR;
  SignalOwner owner_;
};

// Sends a signal to the living members of a process group.
void signal_group(Linux& os, int group, int signal, ::siginfo_t* details = nullptr);

struct Descriptor {
  std::shared_ptr<OpenFile> file;
  bool closes_on_exec = false;
};

// Descriptors of one process, or of several that share them.
class Descriptors {
 public:
  [[nodiscard]] std::shared_ptr<OpenFile> find(int number) const;
  [[nodiscard]] Descriptor* entry(int number);
  // The least free number from `from` on.
  [[nodiscard]] int free_number(int from = 0) const;
  // `number` must be free.
  void put(int number, Descriptor descriptor);
  // Removes a descriptor of `process` and tells its file. Returns the file, or null.
  std::shared_ptr<OpenFile> close(int number, const GuestProcess& process);
  // The caller has told the files.
  void close_on_exec();
  [[nodiscard]] const TreeMap<int, Descriptor>& all() const { return all_; }

  // The descriptors that the next calls are likely to use, latest first. They may be closed.
  [[nodiscard]] const auto& recent() const { return recent_; }
  void note_use(int number);

 private:
  void erase(int number);

  TreeMap<int, Descriptor> all_;
  std::vector<std::uint64_t> used_;  // one bit for each number
  std::array<int, kShortcutOffersMax> recent_{};
};

}  // namespace rejoin::sim::real
