// Records named by dense 32-bit slots, reused last in, first out. A record stays where it is, and
// as it was left: the buffers in it are reused with it.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "model/check.hpp"

namespace rejoin::sim {

template <class Record>
class SlotPool {
 public:
  [[nodiscard]] std::uint32_t acquire() {
    if (free_ == kNone) grow();
    const std::uint32_t slot = free_;
    free_ = slots_[slot]->next_free;
    return slot;
  }
  void release(std::uint32_t slot) {
    slots_[slot]->next_free = free_;
    free_ = slot;
  }
  [[nodiscard]] Record& operator[](std::uint32_t slot) { return slots_[slot]->record; }

 private:
  static constexpr std::uint32_t kNone = 1U << 31U;  // the top bit is the kernel's
  struct Slot {
    Record record{};
    std::uint32_t next_free = kNone;
  };

  [[gnu::noinline]] void grow() {
    CHECK_THAT(slots_.size() < kNone);
    free_ = static_cast<std::uint32_t>(slots_.size());
    slots_.push_back(std::make_unique<Slot>());
  }

  std::vector<std::unique_ptr<Slot>> slots_;
  std::uint32_t free_ = kNone;
};

}  // namespace rejoin::sim
