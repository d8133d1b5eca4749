// Tables that many nodes of one simulation hold alike, held once. A thousand nodes that each know a
// thousand members would take a million entries otherwise.
//
// Invariant: nobody can tell. A Shared<T> behaves as a T of its own, and a Commons only ever hands
// out what its caller has, or would have computed.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

namespace rejoin {

// A container that is copied when it is written to, and not before. On the wire it is a T.
template <class T>
class Shared {
 public:
  Shared() : table_(std::make_shared<T>()) {}
  Shared(T table) : table_(std::make_shared<T>(std::move(table))) {}
  // No moves: they would leave one without a table.
  Shared(const Shared&) = default;
  Shared& operator=(const Shared&) = default;

  [[nodiscard]] const T& operator*() const { return *table_; }
  [[nodiscard]] const T* operator->() const { return table_.get(); }
  [[nodiscard]] auto begin() const { return (*this)->begin(); }
  [[nodiscard]] auto end() const { return (*this)->end(); }
  [[nodiscard]] std::size_t size() const { return table_->size(); }
  [[nodiscard]] bool empty() const { return table_->empty(); }
  // To write to, until this is copied. What pointed into the table may point nowhere afterwards.
  [[nodiscard]] T& edit() {
    if (table_.use_count() > 1) table_ = std::make_shared<T>(*table_);
    return *table_;
  }

  friend bool operator==(const Shared& a, const Shared& b) {
    return a.table_ == b.table_ || *a == *b;
  }

 private:
  std::shared_ptr<T> table_;
};

// What the nodes of one run have in common: equal tables, and results of pure functions.
class Commons {
 public:
  // The one T of the run, default at first.
  template <class T>
  [[nodiscard]] T& of() {
    for (const auto& [type, slot] : slots_) {
      if (type == &kType<T>) return *static_cast<T*>(slot.get());
    }
    return *static_cast<T*>(slots_.emplace_back(&kType<T>, std::make_shared<T>()).second.get());
  }

  // Gives up the table, a Shared or a shared pointer to const, for an equal one that was shared
  // lately. O(its size).
  template <class Table>
  void share(Table& table) {
    if (table->size() < kSizeMin) return;
    auto& recent = of<std::vector<Table>>();
    const auto equal = std::find_if(recent.rbegin(), recent.rend(), [&table](const Table& each) {
      return &*each == &*table || *each == *table;
    });
    if (equal != recent.rend()) {
      table = *equal;
      return;
    }
    if (recent.size() == kRecentMax) recent.erase(recent.begin());
    recent.push_back(table);
  }

 private:
  static constexpr std::size_t kSizeMin = 64;   // items: fewer are not worth the comparison
  static constexpr std::size_t kRecentMax = 8;  // nodes take up a table at about the same time
  // Its address tells T from other types.
  template <class T>
  static constexpr char kType = 0;

  std::vector<std::pair<const char*, std::shared_ptr<void>>> slots_;
};

}  // namespace rejoin
