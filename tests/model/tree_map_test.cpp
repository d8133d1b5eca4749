// TreeMap and TreeSet against std::map and std::set.
#include "model/tree_map.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/random.hpp"

namespace rejoin::tree_map_test {
namespace {

using Ours = TreeMap<std::string, std::uint64_t>;
using Theirs = std::map<std::string, std::uint64_t>;

// The key at a position, or `end`.
std::string key_at(const auto& map, auto at) {
  return at == map.end() ? "end" : at->first;
}

// Applies one operation, and returns its result as text.
template <class Map>
std::string apply(Map& map, Map& other, std::uint64_t operation, const std::string& key,
                  std::uint64_t value) {
  switch (operation) {
    case 0:
      return std::to_string(map[key] += value);
    case 1:
      return std::to_string(map.try_emplace(key, value).second);
    case 2:
      return std::to_string(map.insert_or_assign(key, value).second);
    case 3:
      return std::to_string(map.insert({key, value}).first->second);
    case 4:
      return std::to_string(map.erase(key));
    case 5:
      return key_at(map, map.lower_bound(key)) + key_at(map, map.upper_bound(key));
    case 6:
      return key_at(map, map.erase(map.lower_bound(key), map.upper_bound(key + "5")));
    case 7:
      other.insert(map.extract(key));
      return key_at(other, other.find(key));
    case 8:
      map.merge(other);
      return std::to_string(other.size());
    case 9:
      map.swap(other);
      return map.empty() ? "" : map.rbegin()->first;
    case 10:
      other = Map(map);
      return std::to_string(other == map);
    case 11:
      map.insert(other.begin(), other.end());
      return std::to_string(map < other);
    default:
      return std::to_string(
          algo::erase_if(other, [&](const auto& item) { return item.second % 7 == value % 7; }));
  }
}

}  // namespace

TEST_CASE("a tree map answers as a std::map does, whatever is done to it") {
  Ours ours[2];
  Theirs theirs[2];
  for (std::uint64_t step = 0; step < 4'000; ++step) {
    const auto random = [step](std::uint64_t what, std::uint64_t count) {
      return below(
          draw({.seed = 1, .domain = Domain::pick, .who = step, .what = what, .attempt = 0}),
          count);
    };
    const std::uint64_t operation = random(0, 13);
    const std::string key = std::to_string(random(1, 200));
    const std::uint64_t value = random(2, 1'000);
    REQUIRE(apply(ours[0], ours[1], operation, key, value) ==
            apply(theirs[0], theirs[1], operation, key, value));
    const Theirs converted[2] = {ours[0], ours[1]};
    REQUIRE((converted[0] == theirs[0] && converted[1] == theirs[1]));
    REQUIRE(ours[0].size() == theirs[0].size());
  }
  CHECK(ours[0].size() > 10);
  CHECK(Ours(theirs[0]) == ours[0]);
}

TEST_CASE("the items of a tree map stay in place when it is moved, and need not be movable") {
  struct Pinned {
    Pinned(int a, int b) : sum(a + b) {}
    Pinned(const Pinned&) = delete;
    int sum;
  };
  TreeMap<int, Pinned> first;
  const Pinned* const item = &first.try_emplace(1, 2, 3).first->second;
  TreeMap<int, Pinned> second = std::move(first);
  second.try_emplace(0, 0, 0);
  CHECK(&second.at(1) == item);
  CHECK(std::prev(second.end())->second.sum == 5);
}

TEST_CASE("a tree map destroys each item once, and leaves an argument that it does not insert") {
  const auto token = std::make_shared<int>();
  {
    TreeMap<int, std::shared_ptr<int>> map = {{1, token}, {2, token}, {3, token}, {1, nullptr}};
    auto spare = token;
    CHECK_FALSE(map.emplace(1, std::move(spare)).second);
    CHECK(token.use_count() == 5);
    map.erase(map.begin());
    const auto extracted = map.extract(2);
    CHECK(token.use_count() == 4);
  }
  CHECK(token.use_count() == 1);
}

TEST_CASE("a tree set has each key once, in order") {
  const std::vector<std::string> words = {"b", "c", "a", "b", "d"};
  TreeSet set(words.begin(), words.end());
  CHECK_FALSE(set.insert("a").second);
  CHECK(*set.emplace(2U, 'b').first == "bb");
  CHECK(std::vector(set.begin(), set.end()) == std::vector<std::string>{"a", "b", "bb", "c", "d"});
  CHECK(set < TreeSet<std::string>{"a", "c"});
  const std::set<std::string> converted = set;
  CHECK(TreeSet<std::string>(converted) == set);
}

}  // namespace rejoin::tree_map_test
