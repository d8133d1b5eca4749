#include "model/sized_value.hpp"

#include <doctest/doctest.h>

#include "model/preload.hpp"
#include "model/value_name.hpp"
#include "model/wire.hpp"

namespace rejoin::sized_value_test {

TEST_CASE("sized values: each has exactly its size, and still names its writer") {
  for (std::uint64_t bytes = 0; bytes < 11'000; ++bytes) {
    const Value value = sized_value("client-1/17", bytes);
    REQUIRE(value_size(value) == std::max<std::uint64_t>(bytes, 11));
    REQUIRE(value.size() <= 25);
    REQUIRE(writer_of(value) == RequestId{ClientId(1), 17});
  }
}

TEST_CASE("sized values: an encoding is charged for all of them, and for nothing else") {
  const Bytes bytes = encode(std::vector<Value>{"a[+1000B]", "[+[+20B]", "[+B] [+7] [+3B"});
  CHECK(full_size(bytes) == bytes.size() + 1'020);
}

TEST_CASE("numbered keys: only their own spelling has an index") {
  const NumberedKeys keys{.prefix = "key-", .first = 5, .count = 10};
  CHECK(keys.index_of("key-5") == 0);
  CHECK(keys.index_of("key-14") == 9);
  for (const char* const other : {"key-4", "key-15", "key-05", "key-", "key-5x", "other-5"}) {
    CHECK_FALSE(keys.index_of(other).has_value());
  }
  CHECK_FALSE(keys.index_of("key-18446744073709551621").has_value());  // 2^64 + 5
}

}  // namespace rejoin::sized_value_test
