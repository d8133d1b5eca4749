// The algorithms of std::ranges that the project calls most, with the same names and results.
//
// They exist for the sake of compile time: g++ 12 takes ten times as long to compile a call of
// std::ranges::any_of as a call of a plain loop, and each std::stable_sort adds forty functions.
// They take whole ranges only. Call them with their namespace, which keeps those of std out.
#pragma once

#include <cstddef>
#include <functional>
#include <iterator>
#include <type_traits>
#include <utility>

// As in the standard library, callers may compare an unsigned item with a literal.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wsign-compare"

namespace rejoin::algo {

struct Identity {
  template <class T>
  constexpr T&& operator()(T&& item) const {
    return static_cast<T&&>(item);
  }
};

struct Less {
  template <class A, class B>
  constexpr bool operator()(const A& a, const B& b) const {
    return a < b;
  }
};

// Calls a function, or follows a pointer to a member.
template <class Function, class T>
constexpr decltype(auto) call(Function& function, T&& item) {
  if constexpr (std::is_member_pointer_v<Function>) {
    return std::invoke(function, static_cast<T&&>(item));
  } else {
    return function(static_cast<T&&>(item));
  }
}

template <class Range, class Predicate, class Projection = Identity>
[[nodiscard]] constexpr bool any_of(Range&& items, Predicate holds, Projection of = {}) {
  for (auto&& item : items) {
    if (algo::call(holds, algo::call(of, item))) return true;
  }
  return false;
}

template <class Range, class Predicate, class Projection = Identity>
[[nodiscard]] constexpr bool all_of(Range&& items, Predicate holds, Projection of = {}) {
  for (auto&& item : items) {
    if (!algo::call(holds, algo::call(of, item))) return false;
  }
  return true;
}

template <class Range, class Predicate, class Projection = Identity>
[[nodiscard]] constexpr bool none_of(Range&& items, Predicate holds, Projection of = {}) {
  for (auto&& item : items) {
    if (algo::call(holds, algo::call(of, item))) return false;
  }
  return true;
}

template <class Range, class Predicate>
[[nodiscard]] constexpr std::ptrdiff_t count_if(Range&& items, Predicate holds) {
  std::ptrdiff_t out = 0;
  for (auto&& item : items) {
    if (algo::call(holds, item)) ++out;
  }
  return out;
}

template <class Range, class T, class Projection = Identity>
[[nodiscard]] constexpr std::ptrdiff_t count(Range&& items, const T& value, Projection of = {}) {
  std::ptrdiff_t out = 0;
  for (auto&& item : items) {
    if (algo::call(of, item) == value) ++out;
  }
  return out;
}

template <class Range, class Predicate>
[[nodiscard]] constexpr auto find_if(Range&& items, Predicate holds) {
  auto at = std::begin(items);
  for (const auto end = std::end(items); at != end && !algo::call(holds, *at);) ++at;
  return at;
}

template <class Range, class T, class Projection = Identity>
[[nodiscard]] constexpr auto find(Range&& items, const T& value, Projection of = {}) {
  auto at = std::begin(items);
  for (const auto end = std::end(items); at != end && !(algo::call(of, *at) == value);) ++at;
  return at;
}

// For any container. Returns how many items it erased.
template <class Container, class Predicate>
std::size_t erase_if(Container& items, Predicate holds) {
  const std::size_t before = items.size();
  auto at = items.begin();
  if constexpr (requires { typename Container::key_type; }) {
    while (at != items.end()) {
      const auto each = at++;
      if (holds(*each)) items.erase(each);
    }
  } else {
    auto kept = at;
    for (const auto end = items.end(); at != end; ++at) {
      if (holds(*at)) continue;
      if (kept != at) *kept = std::move(*at);
      ++kept;
    }
    items.erase(kept, items.end());
  }
  return before - items.size();
}

// Items that sort_items knows only by their positions.
class Sortable {
 public:
  [[nodiscard]] virtual bool is_before(std::size_t a, std::size_t b) = 0;
  virtual void swap(std::size_t a, std::size_t b) = 0;

 protected:
  ~Sortable() = default;
};
// Sorts the first `size` items, and keeps the order of equal ones.
void sort_items(Sortable& items, std::size_t size);

// Each comparison is a virtual call. Prefer std::sort for long lists of numbers.
template <class Range, class Order = Less, class Projection = Identity>
void stable_sort(Range&& range, Order order = {}, Projection projection = {}) {
  struct Items final : Sortable {
    Items(Range& all, Order& by, Projection& key) : items(all), before(by), of(key) {}
    bool is_before(std::size_t a, std::size_t b) override {
      return before(algo::call(of, items[a]), algo::call(of, items[b]));
    }
    void swap(std::size_t a, std::size_t b) override { std::swap(items[a], items[b]); }

    Range& items;
    Order& before;
    Projection& of;
  };
  Items items(range, order, projection);
  sort_items(items, std::size(range));
}

}  // namespace rejoin::algo

#pragma GCC diagnostic pop
