// Counts the records of one answer against fetch.chunk.
#pragma once

#include <algorithm>
#include <cstdint>

#include "model/record.hpp"
#include "model/sized_value.hpp"

namespace rejoin::sync_detail {

// The last record may exceed the room, or a large one could never be sent.
class ChunkRoom {
 public:
  explicit ChunkRoom(std::uint64_t bytes) : room_(std::clamp<std::uint64_t>(bytes, 1, kBytesMax)) {}
  [[nodiscard]] bool full() const { return used_ >= room_; }
  void add(const Record& record) {
    used_ += record.key.size() + value_size(record.value) + kOtherBytes;
  }
  // The record is represented by its key and fingerprint.
  void add_item(const Key& key) { used_ += key.size() + kOtherBytes; }

 private:
  static constexpr std::uint64_t kBytesMax = 16ULL * 1024 * 1024;
  static constexpr std::uint64_t kOtherBytes = 24;  // of a record, besides key and value
  std::uint64_t room_;
  std::uint64_t used_ = 0;
};

}  // namespace rejoin::sync_detail
