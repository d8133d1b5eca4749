#include "model/bit_set.hpp"

#include <doctest/doctest.h>

#include <bitset>

#include "model/facts.hpp"

namespace rejoin::bit_set_test {

TEST_CASE("a bit set of several words agrees with std::bitset") {
  BitSet<192> a = 0b1011;
  BitSet<192> b;
  std::bitset<192> std_a = 0b1011;
  std::bitset<192> std_b;
  for (std::size_t bit = 0; bit < 192; bit += 7) {
    a.insert(bit);
    std_a.set(bit);
    b.insert(bit * 5 % 192);
    std_b.set(bit * 5 % 192);
  }
  for (std::size_t bit = 0; bit < 192; ++bit) {
    CHECK((a | b).contains(bit) == (std_a | std_b)[bit]);
    CHECK((a & ~b).contains(bit) == (std_a & ~std_b)[bit]);
    CHECK((a << 70).contains(bit) == (std_a << 70)[bit]);
    CHECK((a >> 70).contains(bit) == (std_a >> 70)[bit]);
  }
  CHECK(static_cast<bool>(BitSet<192>{}.insert(191)));
  CHECK(!BitSet<192>{});
}

TEST_CASE("code that treats a FactSet as an integer keeps working") {
  constexpr std::size_t kIndex = fact_index<fact::Committed>();
  constexpr FactSet kSet = fact_set<fact::Committed>();
  static_assert((FactSet{1} << kIndex) == kSet);
  static_assert((kSet >> kIndex & 1U) != 0);
  static_assert((kSet & ~FactSet{0}) == kSet && (kSet & ~kSet) == 0);
  CHECK(is_any<fact::BecameLeader, fact::Committed>(fact::Committed{}));
  CHECK(!is_any<fact::BecameLeader>(fact::Committed{}));
}

}  // namespace rejoin::bit_set_test
