// The project's algorithms against those of the standard library.
#include "model/algo.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "model/random.hpp"

namespace rejoin::algo_test {
namespace {

struct Item {
  std::uint64_t rank = 0;
  std::string name;
  [[nodiscard]] bool is_odd() const { return rank % 2 != 0; }
  friend bool operator==(const Item&, const Item&) = default;
};

// Many of them have the same rank.
std::vector<Item> items_of(std::uint64_t size) {
  std::vector<Item> out;
  out.reserve(size);
  for (std::uint64_t i = 0; i < size; ++i) {
    const std::uint64_t random =
        draw({.seed = size, .domain = Domain::pick, .who = i, .what = 0, .attempt = 0});
    out.push_back({below(random, 6), std::to_string(i)});
  }
  return out;
}

}  // namespace

TEST_CASE("searches and counts agree with std::ranges") {
  for (std::uint64_t size = 0; size < 20; ++size) {
    const std::vector<Item> items = items_of(size);
    const auto is_odd = &Item::is_odd;
    CHECK(algo::any_of(items, is_odd) == std::ranges::any_of(items, is_odd));
    CHECK(algo::all_of(items, is_odd) == std::ranges::all_of(items, is_odd));
    CHECK(algo::none_of(items, is_odd) == std::ranges::none_of(items, is_odd));
    CHECK(algo::count_if(items, is_odd) == std::ranges::count_if(items, is_odd));
    CHECK(algo::find_if(items, is_odd) == std::ranges::find_if(items, is_odd));
    CHECK(algo::count(items, 3, &Item::rank) == std::ranges::count(items, 3, &Item::rank));
    CHECK(algo::find(items, 3, &Item::rank) == std::ranges::find(items, 3, &Item::rank));
  }
}

TEST_CASE("sorting and erasing keep the order of equal and of remaining items") {
  for (std::uint64_t size = 0; size < 100; ++size) {
    std::vector<Item> ours = items_of(size);
    std::vector<Item> theirs = ours;
    const auto is_odd = [](const Item& item) { return item.is_odd(); };
    if (size % 2 == 0) CHECK(algo::erase_if(ours, is_odd) == std::erase_if(theirs, is_odd));
    algo::stable_sort(ours, std::greater(), &Item::rank);
    std::ranges::stable_sort(theirs, std::greater(), &Item::rank);
    CHECK(ours == theirs);
  }
}

}  // namespace rejoin::algo_test
