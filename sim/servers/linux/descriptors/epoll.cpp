#include "sim/servers/linux/descriptors/epoll.hpp"

#include <algorithm>
#include <cerrno>
#include <cinttypes>

#include "model/algo.hpp"
#include "sim/servers/linux/descriptors/formatted.hpp"

namespace rejoin::sim::real {

namespace epoll_limits {

constexpr std::uint32_t kModes = EPOLLET | EPOLLONESHOT | EPOLLEXCLUSIVE | EPOLLWAKEUP;
constexpr std::uint32_t kAllowedIfExclusive =
    EPOLLIN | EPOLLOUT | EPOLLERR | EPOLLHUP | EPOLLWAKEUP | EPOLLET | EPOLLEXCLUSIVE;
constexpr int kNestsMax = 4;  // EP_MAX_NESTS

// Errors and hang-ups are always reported. EPOLLWAKEUP is dropped without CAP_BLOCK_SUSPEND.
constexpr std::uint32_t effective(std::uint32_t events) {
  return (events | EPOLLERR | EPOLLHUP) & ~std::uint32_t{EPOLLWAKEUP};
}

}  // namespace epoll_limits

Epoll::~Epoll() {
  for (auto& [descriptor, entry] : entries_) std::erase(entry.file->watchers_, &entry);
}

EpollEntry* Epoll::find(int descriptor, const OpenFile& file) {
  for (auto at = entries_.lower_bound(descriptor); at != entries_.end() && at->first == descriptor;
       ++at) {
    if (at->second.file == &file) return &at->second;
  }
  return nullptr;
}

int Epoll::depth_below(const Epoll& forbidden) const {
  if (this == &forbidden) return epoll_limits::kNestsMax;
  int out = 0;
  for (const auto& [descriptor, entry] : entries_) {
    const auto* const inner = dynamic_cast<const Epoll*>(entry.file);
    if (inner != nullptr) out = std::max(out, inner->depth_below(forbidden) + 1);
  }
  return out;
}

int Epoll::depth_above() const {
  int out = 0;
  for (const EpollEntry* const each : watchers_)
    out = std::max(out, each->epoll->depth_above() + 1);
  return out;
}

long Epoll::add(int descriptor, OpenFile& file, const ::epoll_event& event) {
  const auto* const inner = dynamic_cast<const Epoll*>(&file);
  if ((event.events & EPOLLEXCLUSIVE) != 0 &&
      (inner != nullptr || (event.events & ~epoll_limits::kAllowedIfExclusive) != 0)) {
    return -EINVAL;
  }
  if (inner != nullptr && depth_above() + inner->depth_below(*this) >= epoll_limits::kNestsMax) {
    return -ELOOP;
  }
  if (find(descriptor, file) != nullptr) return -EEXIST;
  const EpollEntry added{.epoll = this,
                         .file = &file,
                         .descriptor = descriptor,
                         .events = epoll_limits::effective(event.events),
                         .data = event.data.u64};
  EpollEntry& entry = entries_.emplace(descriptor, added)->second;
  file.watchers_.push_back(&entry);
  queue_if_ready(entry);
  return 0;
}

long Epoll::change(int descriptor, OpenFile& file, const ::epoll_event& event) {
  if ((event.events & EPOLLEXCLUSIVE) != 0) return -EINVAL;
  EpollEntry* const entry = find(descriptor, file);
  if (entry == nullptr) return -ENOENT;
  if ((entry->events & EPOLLEXCLUSIVE) != 0) return -EINVAL;
  entry->events = epoll_limits::effective(event.events);
  entry->data = event.data.u64;
  queue_if_ready(*entry);
  return 0;
}

long Epoll::remove(int descriptor, OpenFile& file) {
  EpollEntry* const entry = find(descriptor, file);
  if (entry == nullptr) return -ENOENT;
  erase(*entry);
  return 0;
}

void Epoll::erase(EpollEntry& entry) {
  if (entry.is_queued) std::erase(queue_, &entry);
  std::erase(entry.file->watchers_, &entry);
  auto at = entries_.lower_bound(entry.descriptor);
  while (&at->second != &entry) ++at;
  entries_.erase(at);
}

void Epoll::queue_if_ready(EpollEntry& entry) {
  if ((entry.file->readiness() & entry.events) == 0) return;
  if (!entry.is_queued) queue_.push_back(&entry);
  entry.is_queued = true;
  notify(kReadable);
}

bool Epoll::on_ready(EpollEntry& entry, std::uint32_t events) {
  if ((events & EPOLLIN) != 0) events |= kReadable;
  if ((events & EPOLLOUT) != 0) events |= kWritable;
  if ((entry.events & events) == 0) return false;
  const bool had_waiter =
      algo::any_of(waiters_, [](const Waiter& each) { return each.is_current(); });
  queue_if_ready(entry);
  return had_waiter && entry.is_queued;
}

std::uint32_t Epoll::readiness() {
  for (const EpollEntry* const entry : queue_) {
    if ((entry->file->readiness() & entry->events) != 0) return kReadable;
  }
  return 0;
}

long Epoll::deliver(const GuestThread& thread, std::uint64_t address, std::size_t count_max) {
  std::vector<::epoll_event> events;
  std::vector<EpollEntry*> reported;
  while (!queue_.empty() && events.size() < count_max) {
    EpollEntry* const entry = queue_.front();
    queue_.pop_front();
    const std::uint32_t ready = entry->file->readiness() & entry->events;
    entry->is_queued = ready != 0;
    if (ready == 0) continue;
    events.push_back({.events = ready, .data = {.u64 = entry->data}});
    reported.push_back(entry);
    if ((ready & EPOLLIN) != 0) thread.process->files->note_use(entry->descriptor);
  }
  if (events.empty()) return 0;
  const bool is_copied =
      thread.memory().write(address, events.data(), events.size() * sizeof(::epoll_event));
  for (EpollEntry* const entry : reported) {
    if (is_copied && (entry->events & EPOLLONESHOT) != 0) entry->events &= epoll_limits::kModes;
    // Level-triggered entries go to the back, so that all get their turn (epoll_wait(2), NOTES).
    entry->is_queued = !is_copied || (entry->events & (EPOLLONESHOT | EPOLLET)) == 0;
    if (entry->is_queued) queue_.push_back(entry);
  }
  return is_copied ? static_cast<long>(events.size()) : -EFAULT;
}

std::string Epoll::details() const {
  std::string out;
  for (const auto& [descriptor, entry] : entries_) {
    const FileStatus file = entry.file->status();
    out += formatted("tfd: %8d events: %8x data: %16" PRIx64 "  pos:0 ino:%" PRIx64 " sdev:%" PRIx64
                     "\n",
                     descriptor, entry.events, entry.data, file.id, file.device);
  }
  return out;
}

}  // namespace rejoin::sim::real
