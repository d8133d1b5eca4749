// A hash table of small keys and values, for what is looked up at every event or fact.
//
// Invariant: for_each visits in the order of the table, which depends on nothing but the keys and
// the history of calls; callers still do nothing there that depends on it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "model/hash.hpp"
#include "model/ids.hpp"

namespace rejoin {

// `Key`: a number, a RequestId, or a view of a text that outlives its entry.
template <class Value, class Key = std::uint64_t>
class FlatMap {
 public:
  [[nodiscard]] Value* find(Key key) {
    if (size_ == 0) return nullptr;
    Cell& cell = cells_[probe(key)];
    return cell.used ? &cell.value : nullptr;
  }
  [[nodiscard]] const Value* find(Key key) const { return const_cast<FlatMap*>(this)->find(key); }
  // The value at `key`, a default one when there was none. Until the next call.
  Value& operator[](Key key) {
    if (2 * size_ >= mask_) grow();
    Cell& cell = cells_[probe(key)];
    if (!cell.used) {
      cell.key = key;
      cell.used = true;
      ++size_;
    }
    return cell.value;
  }
  void erase(Key key) {
    if (size_ == 0) return;
    std::size_t hole = probe(key);
    if (!cells_[hole].used) return;
    --size_;
    // Backward shift (Knuth, TAOCP 6.4, algorithm R): no tombstones to accumulate.
    for (std::size_t at = next(hole); cells_[at].used; at = next(at)) {
      if (((at - home(cells_[at].key)) & mask_) >= ((at - hole) & mask_)) {
        cells_[hole] = std::move(cells_[at]);
        hole = at;
      }
    }
    cells_[hole] = Cell{};
  }
  template <class Visit>
  void for_each(Visit visit) const {
    for (const Cell& cell : cells_) {
      if (cell.used) visit(cell.key, cell.value);
    }
  }
  void clear() { *this = {}; }
  [[nodiscard]] std::size_t size() const { return size_; }

 private:
  struct Cell {
    Key key{};
    Value value{};
    bool used = false;
  };

  static std::uint64_t bits_of(std::uint64_t key) { return key; }
  static std::uint64_t bits_of(RequestId id) { return id.n + id.client.value * 0x51ed270b0001ULL; }
  static std::uint64_t bits_of(std::string_view key) { return hash64(key); }

  // Fibonacci hashing (Knuth, TAOCP 6.4): the top bits of the product depend on all of the key.
  [[nodiscard]] std::size_t home(Key key) const {
    return static_cast<std::size_t>(bits_of(key) * 0x9e3779b97f4a7c15ULL >> shift_);
  }
  [[nodiscard]] std::size_t next(std::size_t at) const { return (at + 1) & mask_; }
  // The key's cell, or the empty one where it would go.
  [[nodiscard]] std::size_t probe(Key key) const {
    std::size_t at = home(key);
    while (cells_[at].used && cells_[at].key != key) at = next(at);
    return at;
  }
  [[gnu::noinline]] void grow() {
    shift_ -= cells_.empty() ? 3U : 1U;
    std::vector<Cell> old(std::size_t{1} << (64 - shift_));
    old.swap(cells_);
    mask_ = cells_.size() - 1;
    for (Cell& cell : old) {
      if (cell.used) cells_[probe(cell.key)] = std::move(cell);
    }
  }

  std::vector<Cell> cells_;  // 2^(64 - shift_), at most half of them used; none at first
  std::size_t mask_ = 0;
  std::size_t size_ = 0;
  unsigned shift_ = 64;
};

}  // namespace rejoin
