#include "sim/servers/linux/kernel/futexes.hpp"

#include <linux/futex.h>

#include <cerrno>
#include <vector>

#include "model/algo.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/tracer/memory_map.hpp"

namespace rejoin::sim::real {

bool FutexWord::load(std::uint32_t& value) const {
  return GuestMemory(real_).read(address_, &value, sizeof value);
}

bool FutexWord::store(std::uint32_t value) const {
  return GuestMemory(real_).put(address_, value);
}

const FutexWord::Backing& FutexWord::backing() const {
  if (backing_) return *backing_;
  const std::vector<Mapping> found = mappings_in(real_, address_, address_ + 1);
  if (found.empty() || !found[0].is_shared) return backing_.emplace(Backing{});
  // The inode of a System V segment is its id, which may be 0.
  return backing_.emplace(
      Backing{.device = found[0].device, .inode = found[0].inode + 1, .offset = found[0].offset});
}

bool FutexWord::is_same(const FutexWord& other) const {
  if (is_shared_ != other.is_shared_) return false;
  if (space_ == other.space_ && address_ == other.address_) return true;
  return is_shared_ && backing().inode != 0 && backing() == other.backing();
}

// ---- Queues --------------------------------------------------------------------------------

Futexes::Key Futexes::key_of(const FutexWord& word) {
  return word.is_shared_ ? Key(nullptr, word.address_ % kPageSize)
                         : Key(word.space_, word.address_);
}

void Futexes::enqueue(GuestThread& thread, const FutexWord& word, std::uint32_t bits) {
  std::vector<Entry>& queue = queues_[key_of(word)];
  algo::erase_if(queue, [](const Entry& each) { return !each.waiter.is_current(); });
  queue.push_back({.waiter = os_.waiter(thread), .word = word, .bits = bits});
}

std::vector<Futexes::Entry> Futexes::remove(const FutexWord& word, int count, std::uint32_t bits) {
  std::vector<Entry> out;
  const auto found = queues_.find(key_of(word));
  if (found == queues_.end()) return out;
  algo::erase_if(found->second, [&](const Entry& each) {
    if (!each.waiter.is_current()) return true;
    if (std::ssize(out) >= count || (each.bits & bits) == 0 || !word.is_same(each.word)) {
      return false;
    }
    out.push_back(each);
    return true;
  });
  if (found->second.empty()) queues_.erase(found);
  return out;
}

void Futexes::prune(const FutexWord& word) {
  (void)remove(word, 0, 0);
}

int Futexes::wake(const FutexWord& word, int count, std::uint32_t bits) {
  const std::vector<Entry> woken = remove(word, count, bits);
  for (const Entry& each : woken) {
    each.waiter.thread->is_woken = true;
    os_.wake(*each.waiter.thread);
  }
  return static_cast<int>(woken.size());
}

int Futexes::requeue(const FutexWord& from, const FutexWord& to, int count) {
  std::vector<Entry> moved = remove(from, count, ~0U);
  // The calling thread may be gone when the word is next compared.
  if (to.is_shared_ && !moved.empty()) (void)to.backing();
  for (Entry& each : moved) {
    each.word = to;
    queues_[key_of(to)].push_back(each);
  }
  return static_cast<int>(moved.size());
}

void Futexes::clear() {
  queues_.clear();
  lockers_.clear();
}

// ---- Priority inheritance ------------------------------------------------------------------

void Futexes::enqueue_locker(GuestThread& thread, const FutexWord& word, int owner) {
  algo::erase_if(lockers_, [](const Entry& each) { return !each.waiter.is_current(); });
  lockers_.push_back({.waiter = os_.waiter(thread), .word = word, .owner = owner});
}

bool Futexes::hand_over(const FutexWord& word, std::uint32_t flags) {
  int heir = 0;
  for (Entry& each : lockers_) {
    if (!each.waiter.is_current() || !word.is_same(each.word)) continue;
    if (heir == 0) {
      heir = each.waiter.thread->id;
      (void)each.word.store(static_cast<std::uint32_t>(heir) | FUTEX_WAITERS | flags);
      each.waiter.thread->is_woken = true;
      os_.wake(*each.waiter.thread);
    }
    each.owner = heir;
  }
  return heir != 0;
}

// ---- The end of a thread -------------------------------------------------------------------

// As handle_futex_death in kernel/futex/core.c. The lowest bit of `entry` marks a PI futex.
void Futexes::release_robust(GuestThread& thread, std::uint64_t entry, long offset,
                             bool is_pending) {
  const bool is_pi = (entry & 1U) != 0;
  const FutexWord word(thread, (entry & ~std::uint64_t{1}) + static_cast<std::uint64_t>(offset),
                       true);
  std::uint32_t value = 0;
  if (word.address() % sizeof value != 0 || !word.load(value)) return;
  const auto owner = static_cast<int>(value & FUTEX_TID_MASK);
  // The thread had unlocked the word, but may not have woken a waiter yet.
  if (is_pending && !is_pi && owner == 0) (void)wake(word, 1);
  if (owner != thread.id || !word.store((value & FUTEX_WAITERS) | FUTEX_OWNER_DIED)) return;
  if (!is_pi && (value & FUTEX_WAITERS) != 0) (void)wake(word, 1);
}

void Futexes::release_locks(GuestThread& thread) {
  struct Head {
    std::uint64_t first;
    long offset;
    std::uint64_t pending;
  } head{};
  const std::uint64_t list = std::exchange(thread.robust_list, 0);
  const GuestMemory memory = thread.memory();
  if (list != 0 && memory.read(list, &head, sizeof head)) {
    std::uint64_t entry = head.first;
    for (int n = 0; n < ROBUST_LIST_LIMIT && (entry & ~std::uint64_t{1}) != list; ++n) {
      std::uint64_t next = 0;
      const bool has_next = memory.read(entry & ~std::uint64_t{1}, &next, sizeof next);
      if (entry != head.pending) release_robust(thread, entry, head.offset, false);
      if (!has_next) break;
      entry = next;
    }
    if (head.pending != 0) release_robust(thread, head.pending, head.offset, true);
  }
  for (const Entry& each : lockers_) {
    if (each.owner == thread.id && each.waiter.is_current()) {
      (void)hand_over(each.word, FUTEX_OWNER_DIED);
    }
  }
}

void Futexes::clear_thread_id(GuestThread& thread) {
  if (thread.clear_at_end == 0) return;
  FutexWord word(thread, std::exchange(thread.clear_at_end, 0), true);
  word.backing_ = FutexWord::Backing{};  // so that pthread_join never costs a look at the mappings
  (void)word.store(0);
  (void)wake(word, 1);
}

}  // namespace rejoin::sim::real
