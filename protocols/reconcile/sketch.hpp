// The coded symbols of a set (Yang, Gilad and Alizadeh, "Practical Rateless Set Reconciliation",
// 2024). They form an infinite sequence, in which symbol i sums each item with probability
// 1 / (1 + i/2). Every item is in symbol 0.
//
// Invariants:
// 1. The sequence is linear: subtracting that of one set from that of another leaves the sequence
//    of their symmetric difference.
// 2. The first m symbols of n items take O(n log m) steps, in whatever order they are read.
//
// The paper's source symbols have a fixed length. Here one is an item's fingerprint and key, padded
// with zeros, so that decoding yields the keys without another round trip.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/reconcile/digest_list.hpp"
#include "protocols/reconcile/items.hpp"

namespace rejoin::reconcile {

struct CodedSymbol {
  Bytes sum;                   // XOR of the source symbols, without trailing zeros
  std::uint64_t checksum = 0;  // XOR of their hashes
  std::uint32_t count = 0;     // modulo 2^32

  [[nodiscard]] bool empty() const { return count == 0 && checksum == 0 && sum.empty(); }
  REJOIN_FIELDS(sum, checksum, count)
};

// Counts of a single item that was added or subtracted.
inline constexpr std::uint32_t kAdded = 1;
inline constexpr std::uint32_t kSubtracted = UINT32_MAX;

// No symbol has this index or a higher one.
inline constexpr std::uint32_t kSymbolsMax = 1U << 30U;

// The next symbol after `index` that sums the item with this hash, or kSymbolsMax.
[[nodiscard]] std::uint32_t next_symbol(std::uint64_t hash, std::uint32_t index);

// The item, if the symbol is pure: exactly one item was added to it or subtracted from it.
[[nodiscard]] std::optional<Item> pure_item(const CodedSymbol& symbol);

class Sketch {
 public:
  // A snapshot of the replica. `sign` is kAdded or kSubtracted.
  Sketch(const OrderedReplica& replica, std::uint32_t sign);

  // Appends the indices of the symbols computed so far that change to `changed`, unless it is null.
  void add(const Item& item, std::uint32_t sign, std::vector<std::uint32_t>* changed);
  // Adds a symbol of another set to the one with this index.
  void add_symbol(std::uint32_t index, const CodedSymbol& symbol);
  // Valid until the next call.
  [[nodiscard]] const CodedSymbol& at(std::uint32_t index);

  [[nodiscard]] std::size_t item_count() const { return sources_.size(); }

 private:
  struct Source {
    std::uint64_t hash = 0;
    std::size_t offset = 0;  // in bytes_
    std::uint32_t size = 0;
    std::uint32_t sign = 0;
    std::uint32_t next = 0;  // the first of its symbols that is not computed yet
  };

  void spread(Source& source, std::vector<std::uint32_t>* changed);

  Bytes bytes_;  // the source symbols, end to end
  std::vector<Source> sources_;
  std::vector<CodedSymbol> symbols_;
};

}  // namespace rejoin::reconcile
