// What waits until a log is durable up to some sequence: mostly answers, which must not show what a
// crash could take back. It keeps its memory, so it allocates only when it is longer than ever.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace rejoin::wal {

template <class Item>
class DurableQueue {
 public:
  // The item leaves after all that are here, even if it waits for less than they do.
  void push(std::uint64_t seq, Item&& item) { waiting_.push_back({seq, std::move(item)}); }

  // The item overtakes those that wait for more.
  void insert(std::uint64_t seq, Item&& item) {
    const auto ahead = std::find_if(waiting_.rbegin(), waiting_.rend(),
                                    [seq](const Waiting& each) { return each.seq <= seq; });
    waiting_.insert(ahead.base(), {seq, std::move(item)});
  }

  // Hands the items that may leave to `take`, in order. It must not touch this queue.
  template <class Take>
  void release(std::uint64_t durable, Take take) {
    auto at = waiting_.begin();
    for (; at != waiting_.end() && at->seq <= durable; ++at) take(at->item);
    waiting_.erase(waiting_.begin(), at);
  }

  [[nodiscard]] std::size_t size() const { return waiting_.size(); }

 private:
  struct Waiting {
    std::uint64_t seq = 0;
    Item item;
  };
  std::vector<Waiting> waiting_;
};

}  // namespace rejoin::wal
