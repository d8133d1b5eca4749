// A contiguous queue of bytes. Removing bytes from the front takes amortized constant time each.
#pragma once

#include <string>
#include <string_view>

namespace rejoin::sim::real::tcp {

class ByteQueue {
 public:
  [[nodiscard]] std::size_t size() const { return bytes_.size() - front_; }
  [[nodiscard]] bool empty() const { return size() == 0; }
  // Valid until the queue changes.
  [[nodiscard]] std::string_view view() const { return std::string_view(bytes_).substr(front_); }

  void push(std::string_view data) { bytes_ += data; }
  void pop(std::size_t count) {
    front_ += count;
    if (front_ < size()) return;
    bytes_.erase(0, front_);
    front_ = 0;
  }
  // Also frees the memory.
  void clear() {
    std::string().swap(bytes_);
    front_ = 0;
  }

 private:
  std::string bytes_;
  std::size_t front_ = 0;
};

}  // namespace rejoin::sim::real::tcp
