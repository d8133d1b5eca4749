#include "sim/servers/linux/filesystem/file_locks.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "model/algo.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

// Lives as long as an open file description that has taken a lock.
struct LockOwner {
  LockOwner(Linux& kernel, FileLocks::Key key, std::uint64_t number)
      : os(kernel), file(key), id(number) {}
  LockOwner(const LockOwner&) = delete;
  LockOwner& operator=(const LockOwner&) = delete;
  ~LockOwner() {
    for (const auto kind : {FileLock::Kind::description, FileLock::Kind::whole_file}) {
      os.files().locks().set(os, file, {.kind = kind, .owner = id});
    }
  }

  Linux& os;
  const FileLocks::Key file;
  const std::uint64_t id;
};

namespace {

constexpr int kDeadlockStepsMax = 10;  // MAX_DEADLK_ITERATIONS in fs/locks.c

FileLocks::Key lock_key(const OpenFile& file) {
  const FileStatus status = status_of(file);
  return {.device = status.device, .inode = status.id};
}

bool have_one_owner(const FileLock& a, const FileLock& b) {
  return a.kind == b.kind && a.owner == b.owner;
}

bool locks_overlap(const FileLock& a, const FileLock& b) {
  return a.first <= b.last && b.first <= a.last;
}

// Sets the range of `lock`, as flock64_to_posix_lock does. Returns 0 or a negative errno.
int read_lock_range(OpenFile& file, const struct ::flock& about, FileLock& lock) {
  std::int64_t base = 0;
  if (about.l_whence == SEEK_CUR) {
    base = std::max(0L, file.seek(0, SEEK_CUR));
  } else if (about.l_whence == SEEK_END) {
    base = static_cast<std::int64_t>(status_of(file).size);
  } else if (about.l_whence != SEEK_SET) {
    return -EINVAL;
  }
  if (about.l_start > INT64_MAX - base) return -EOVERFLOW;
  lock.first = base + about.l_start;
  if (lock.first < 0) return -EINVAL;
  if (about.l_len > 0) {
    if (about.l_len - 1 > INT64_MAX - lock.first) return -EOVERFLOW;
    lock.last = lock.first + (about.l_len - 1);
  } else if (about.l_len < 0) {
    if (lock.first + about.l_len < 0) return -EINVAL;
    lock.last = lock.first - 1;
    lock.first += about.l_len;
  }
  return 0;
}

struct ::flock describe_conflict(const FileLock* other, struct ::flock about) {
  about.l_type = static_cast<short>(other == nullptr ? F_UNLCK : other->type);
  if (other == nullptr) return about;
  about.l_whence = SEEK_SET;
  about.l_start = other->first;
  about.l_len = other->last == INT64_MAX ? 0 : other->last - other->first + 1;
  about.l_pid = other->kind == FileLock::Kind::process ? other->process : -1;
  return about;
}

Outcome take_lock(Linux& os, GuestThread& thread, FileLocks::Key file, const FileLock& lock,
                  bool waits) {
  FileLocks& locks = os.files().locks();
  if (lock.type == F_UNLCK || locks.conflict(file, lock) == nullptr) {
    locks.set(os, file, lock);
    return 0;
  }
  if (!waits) return -EAGAIN;
  if (locks.would_deadlock(file, lock)) return -EDEADLK;
  locks.add_waiter(file, {.waiter = os.waiter(thread), .lock = lock});
  return os.wait(thread);
}

}  // namespace

const FileLock* FileLocks::conflict(Key file, const FileLock& wanted) const {
  const auto found = files_.find(file);
  if (found == files_.end()) return nullptr;
  const auto is_flock = [](const FileLock& lock) {
    return lock.kind == FileLock::Kind::whole_file;
  };
  for (const FileLock& each : found->second.held) {
    if (is_flock(each) != is_flock(wanted) || have_one_owner(each, wanted)) continue;
    if (locks_overlap(each, wanted) && (each.type == F_WRLCK || wanted.type == F_WRLCK)) {
      return &each;
    }
  }
  return nullptr;
}

void FileLocks::set(Linux& os, Key file, FileLock lock) {
  OfFile& locks = files_[file];
  std::vector<FileLock> held;
  const FileLock asked = lock;
  bool has_released = false;
  for (const FileLock& each : locks.held) {
    const bool is_own = have_one_owner(each, asked);
    const bool touches = each.first - 1 <= asked.last && asked.first - 1 <= each.last;
    if (is_own && touches && each.type == asked.type) {
      lock.first = std::min(lock.first, each.first);
      lock.last = std::max(lock.last, each.last);
    } else if (is_own && locks_overlap(each, asked)) {
      has_released = true;
      if (each.first < asked.first) held.emplace_back(each).last = asked.first - 1;
      if (each.last > asked.last) held.emplace_back(each).first = asked.last + 1;
    } else {
      held.push_back(each);
    }
  }
  if (lock.type != F_UNLCK) held.push_back(lock);
  locks.held.clear();
  for (const FileLock& each : held) {
    auto at = locks.held.end();
    while (at != locks.held.begin() && (at - 1)->first > each.first) --at;
    locks.held.insert(at, each);
  }
  std::vector<Waiter> waiters;
  if (has_released) {
    for (const Request& each : std::exchange(locks.waiting, {})) waiters.push_back(each.waiter);
  }
  if (locks.held.empty()) files_.erase(file);
  os.wake_all(waiters);
}

bool FileLocks::would_deadlock(Key file, const FileLock& wanted) const {
  if (wanted.kind != FileLock::Kind::process) return false;
  // The lock for which the owner of `lock` waits.
  const auto awaited = [this](const FileLock& lock) -> const FileLock* {
    for (const auto& [key, locks] : files_) {
      for (const Request& each : locks.waiting) {
        if (have_one_owner(each.lock, lock) && each.waiter.is_current()) {
          return conflict(key, each.lock);
        }
      }
    }
    return nullptr;
  };
  const FileLock* blocker = conflict(file, wanted);
  for (int step = 0; step <= kDeadlockStepsMax; ++step) {
    if (blocker == nullptr || blocker->kind != FileLock::Kind::process) return false;
    if (have_one_owner(*blocker, wanted)) return true;
    blocker = awaited(*blocker);
  }
  return false;
}

void FileLocks::add_waiter(Key file, const Request& request) {
  std::vector<Request>& waiting = files_[file].waiting;
  algo::erase_if(waiting, [](const Request& each) { return !each.waiter.is_current(); });
  waiting.push_back(request);
}

std::uint64_t FileLocks::owner_for(Linux& os, OpenFile& file) {
  if (!file.lock_owner) {
    file.lock_owner = std::make_shared<LockOwner>(os, lock_key(file), ++last_description_);
  }
  return file.lock_owner->id;
}

Outcome lock_command(Linux& os, GuestThread& thread, const std::shared_ptr<OpenFile>& file,
                     int command, std::uint64_t address) {
  struct ::flock about {};
  if (!thread.memory().read(address, &about, sizeof about)) return -EFAULT;
  const bool tests = command == F_GETLK || command == F_OFD_GETLK;
  if (tests && about.l_type != F_RDLCK && about.l_type != F_WRLCK) return -EINVAL;
  const int process = thread.process->id;
  FileLock lock{
      .owner = static_cast<std::uint64_t>(process), .process = process, .type = about.l_type};
  if (const int error = read_lock_range(*file, about, lock)) return error;
  if (lock.type != F_RDLCK && lock.type != F_WRLCK && lock.type != F_UNLCK) return -EINVAL;
  const int mode = file->flags() & O_ACCMODE;
  const bool is_open_for_it =
      mode == O_RDWR || mode == (lock.type == F_RDLCK ? O_RDONLY : O_WRONLY);
  if (!tests && lock.type != F_UNLCK && !is_open_for_it) return -EBADF;
  if (command == F_OFD_GETLK || command == F_OFD_SETLK || command == F_OFD_SETLKW) {
    if (about.l_pid != 0) return -EINVAL;
    lock.kind = FileLock::Kind::description;
    lock.owner = os.files().locks().owner_for(os, *file);
  }
  const FileLocks::Key key = lock_key(*file);
  if (tests) {
    about = describe_conflict(os.files().locks().conflict(key, lock), about);
    return thread.memory().put(address, about) ? 0 : -EFAULT;
  }
  // Another thread has closed the descriptor during the wait, so no close would release the lock.
  const bool is_closed = thread.process->files->find(thread.int_arg(0)) != file;
  if (is_closed && lock.kind == FileLock::Kind::process) return -EBADF;
  return take_lock(os, thread, key, lock, command == F_SETLKW || command == F_OFD_SETLKW);
}

Outcome lock_whole_file(Linux& os, GuestThread& thread, OpenFile& file, int operation) {
  const int how = operation & ~LOCK_NB;
  if (how != LOCK_SH && how != LOCK_EX && how != LOCK_UN) return -EINVAL;
  FileLocks& locks = os.files().locks();
  const FileLocks::Key key = lock_key(file);
  FileLock lock{.kind = FileLock::Kind::whole_file,
                .owner = locks.owner_for(os, file),
                .process = thread.process->id};
  // flock(2): a conversion first releases the old lock, even if it then fails.
  locks.set(os, key, lock);
  if (how == LOCK_UN) return 0;
  lock.type = how == LOCK_SH ? F_RDLCK : F_WRLCK;
  return take_lock(os, thread, key, lock, (operation & LOCK_NB) == 0);
}

void release_process_locks(Linux& os, const OpenFile& file, const GuestProcess& process) {
  FileLocks& locks = os.files().locks();
  if (locks.all().empty()) return;
  const FileLocks::Key key = lock_key(file);
  if (locks.all().contains(key)) {
    locks.set(os, key, {.owner = static_cast<std::uint64_t>(process.id)});
  }
}

}  // namespace rejoin::sim::real
