// The futex wait queues of one machine (futex(2)), and robust futex lists.
//
// Invariants:
// 1. Waiters are woken in the order in which they began to wait.
// 2. A shared futex is identified by the object that backs its memory and the offset in it. The
//    host is asked for these only if the address spaces or the addresses differ.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

class Linux;

// A futex word, as one thread names it.
class FutexWord {
 public:
  FutexWord(const GuestThread& thread, std::uint64_t address, bool is_shared)
      : space_(thread.process->space.get()),
        real_(thread.real),
        address_(address),
        is_shared_(is_shared) {}

  [[nodiscard]] std::uint64_t address() const { return address_; }
  // Both return false if the memory is not accessible.
  [[nodiscard]] bool load(std::uint32_t& value) const;
  [[nodiscard]] bool store(std::uint32_t value) const;
  [[nodiscard]] bool is_same(const FutexWord& other) const;

 private:
  friend class Futexes;
  // An inode of 0 is private memory.
  struct Backing {
    std::uint64_t device = 0;
    std::uint64_t inode = 0;
    std::uint64_t offset = 0;
    bool operator==(const Backing&) const = default;
  };
  const Backing& backing() const;

  const AddressSpace* space_;
  ::pid_t real_;
  std::uint64_t address_;
  bool is_shared_;
  mutable std::optional<Backing> backing_{};
};

class Futexes {
 public:
  explicit Futexes(Linux& os) : os_(os) {}

  // Queues the thread for the wait that it is about to begin.
  void enqueue(GuestThread& thread, const FutexWord& word, std::uint32_t bits);
  // Drops the waiters that have timed out or were interrupted.
  void prune(const FutexWord& word);
  // Both return the number of waiters affected, which is at most `count`.
  int wake(const FutexWord& word, int count, std::uint32_t bits = ~0U);
  int requeue(const FutexWord& from, const FutexWord& to, int count);

  // ---- Priority-inheritance futexes ----
  // Queues the thread for a lock that the thread `owner` holds.
  void enqueue_locker(GuestThread& thread, const FutexWord& word, int owner);
  // Makes the first waiter the owner, with `flags` in the word. False if there is no waiter.
  bool hand_over(const FutexWord& word, std::uint32_t flags);

  // Releases the locks of a thread that exits or executes a program. Its memory must still exist.
  void release_locks(GuestThread& thread);
  // Clears the word of set_tid_address(2), and wakes a waiter of the same address space.
  void clear_thread_id(GuestThread& thread);
  void clear();

 private:
  struct Entry {
    Waiter waiter;
    FutexWord word;
    std::uint32_t bits = 0;
    int owner = 0;
  };
  // Shared words are grouped by their offset in the page, which all mappings agree on.
  using Key = std::pair<const AddressSpace*, std::uint64_t>;
  static Key key_of(const FutexWord& word);
  std::vector<Entry> remove(const FutexWord& word, int count, std::uint32_t bits);
  void release_robust(GuestThread& thread, std::uint64_t entry, long offset, bool is_pending);

  Linux& os_;
  TreeMap<Key, std::vector<Entry>> queues_;  // never iterated: the keys hold pointers
  std::vector<Entry> lockers_;
};

}  // namespace rejoin::sim::real
