#include <doctest/doctest.h>

#include <string>

#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "protocols/store/record_table.hpp"

namespace rejoin::hashed_records_test {
namespace {

// Records of up to twice the size that the hash table takes move into it and out of it.
TEST_CASE("a large record table agrees with a map through puts and erasures of any size") {
  store::RecordTable table;
  TreeMap<Key, Value> expected;
  for (std::uint64_t step = 1; step <= 20'000; ++step) {
    Record record;
    record.key = "key-" + std::to_string(mix(step, 1) % 3'000);
    const auto held = table.record_of(record.key);
    REQUIRE(held.has_value() == expected.contains(record.key));
    if (held) REQUIRE(held->value == expected.at(record.key));
    if (mix(step, 2) % 4 == 0) {
      table.erase(record.key);
      expected.erase(record.key);
      continue;
    }
    record.value = std::to_string(step);
    record.value.append(mix(step, 3) % (2 * store::BucketTable::kEntryBytesMax), '.');
    table.put(record, step);
    expected[record.key] = record.value;
    REQUIRE(table.sequence_of(record.key) == step);
  }
  REQUIRE(table.size() == expected.size());
  auto next = expected.begin();
  table.visit("", [&next](const store::Held& held) {
    CHECK(held.record.key == next->first);
    CHECK(held.record.value == next->second);
    ++next;
    return true;
  });
  CHECK(next == expected.end());
  table.clear();
  for (const auto& [key, value] : expected) CHECK_FALSE(table.record_of(key).has_value());
}

}  // namespace
}  // namespace rejoin::hashed_records_test
