#include "protocols/reconcile/backlog.hpp"

#include "tests/protocols/reconcile/contents.hpp"

namespace rejoin::reconcile::test::backlog_test {

TEST_CASE("a backlog holds the newest changes that fit, in whatever order they are added") {
  CHECK(rc::check([] {
    const std::uint64_t capacity = 1 + any_below(400);
    std::vector<Record> changes(1 + any_below(20));
    std::vector<std::size_t> order;
    for (std::size_t n = 0; n < changes.size(); ++n) {
      changes[n].key = key_of(n);
      changes[n].value.assign(any_below(60), 'v');
      order.insert(order.begin() + static_cast<std::ptrdiff_t>(any_below(n + 1)), n);
    }
    Backlog backlog(capacity);
    for (const std::size_t n : order) backlog.add(2 * (n + 1), changes[n]);

    std::vector<Key> expected;
    std::size_t dropped = changes.size();
    for (std::uint64_t used = 0; dropped > 0; --dropped) {
      const Record& change = changes[dropped - 1];
      used += change.key.size() + change.value.size() + 24;
      if (used > capacity) break;
      expected.insert(expected.begin(), change.key);
    }
    std::vector<Key> held;
    const auto collect = [&held](const Key& key) {
      held.push_back(key);
      return true;
    };
    RC_ASSERT(backlog.read(0, 99, collect) == 99U);
    RC_ASSERT(held == expected);
    RC_ASSERT(backlog.floor() == 2 * dropped);
    RC_ASSERT(backlog.head() == 2 * changes.size());
  }));
}

}  // namespace rejoin::reconcile::test::backlog_test
