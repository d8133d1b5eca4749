// epoll(7): an interest list, and the queue of its entries that may be ready.
//
// Invariants:
// 1. An entry is among the watchers of its file, and is removed when either side is destroyed.
// 2. Instances never watch each other in a cycle.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "sim/servers/linux/descriptors/anonymous_file.hpp"

namespace rejoin::sim::real {

class Epoll;

struct EpollEntry {
  Epoll* epoll = nullptr;
  OpenFile* file = nullptr;
  int descriptor = -1;  // may have been closed or reused while a duplicate keeps the file open
  std::uint32_t events = 0;
  std::uint64_t data = 0;
  bool is_queued = false;
};

class Epoll final : public AnonymousFile {
 public:
  explicit Epoll(Linux& os) : AnonymousFile(os, "[eventpoll]") {}
  ~Epoll() override;

  // Each returns 0 or a negative errno.
  long add(int descriptor, OpenFile& file, const ::epoll_event& event);
  long change(int descriptor, OpenFile& file, const ::epoll_event& event);
  long remove(int descriptor, OpenFile& file);
  // Copies events to the guest, and returns their number or -EFAULT, which loses none.
  [[nodiscard]] long deliver(const GuestThread& thread, std::uint64_t address,
                             std::size_t count_max);

  [[nodiscard]] std::uint32_t readiness() override;
  [[nodiscard]] Forecast forecast() override {
    return readiness() == 0 ? Forecast{kOffersEmptyPoll} : Forecast{};
  }
  [[nodiscard]] std::string details() const override;

  // ---- For the watched files ----
  // Returns whether a thread was waiting for this event.
  bool on_ready(EpollEntry& entry, std::uint32_t events);
  void erase(EpollEntry& entry);

 private:
  [[nodiscard]] EpollEntry* find(int descriptor, const OpenFile& file);
  void queue_if_ready(EpollEntry& entry);
  // The longest chain of instances below or above this one. Reaching `forbidden` counts as too
  // long.
  [[nodiscard]] int depth_below(const Epoll& forbidden) const;
  [[nodiscard]] int depth_above() const;

  std::multimap<int, EpollEntry> entries_;
  std::deque<EpollEntry*> queue_;
};

}  // namespace rejoin::sim::real
