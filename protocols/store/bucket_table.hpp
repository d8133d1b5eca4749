// A hash table of short byte strings, in which a lookup reads one place in memory. A tree with a
// million keys waits for memory at each of its levels.
//
// Invariants:
// 1. An entry is in the bucket that the hash of its key names. If it does not fit there, the table
//    declines it, and the caller keeps it elsewhere.
// 2. The table grows by splitting each bucket in two, so growth never loses an entry.
//
// Not here: any order of the keys.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "model/bytes.hpp"

namespace rejoin::store {

class BucketTable {
 public:
  static constexpr std::size_t kEntryBytesMax = 128;  // of a key and its value

  // Valid until the next change.
  [[nodiscard]] std::optional<ByteView> find(std::string_view key) const {
    return buckets_.empty() ? std::nullopt : buckets_[index_of(key)].find(key);
  }
  // Starts to fetch the memory that find() will read.
  void prefetch(std::string_view key) const;
  // The key must be absent. False if the entry is declined.
  [[nodiscard]] bool insert(std::string_view key, ByteView value);
  // False if the key is absent.
  bool erase(std::string_view key);

 private:
  // Each entry is the size of its key, the size of its value, the key and the value.
  struct Bucket {
    std::uint16_t used = 0;
    std::array<std::uint8_t, 510> bytes{};

    [[nodiscard]] std::optional<ByteView> find(std::string_view key) const;
    void append(std::string_view key, ByteView value);
  };

  [[nodiscard]] std::size_t index_of(std::string_view key) const;
  void grow();

  std::vector<Bucket> buckets_;  // none, or a power of two
  std::size_t used_bytes_ = 0;
};

}  // namespace rejoin::store
