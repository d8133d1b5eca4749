#include "protocols/reconcile/range_exchange.hpp"

#include <functional>

#include "tests/protocols/reconcile/contents.hpp"

namespace rejoin::reconcile::test::range_exchange_test {
namespace {

// `between` runs before each answer is made, and may write to either side.
RangeExchange reconcile(const Contents& here, const Contents& there, const RangeOptions& options,
                        const std::function<void()>& between = nullptr) {
  RangeExchange exchange(options);
  std::vector<RangeRequest> waiting = exchange.start(replica_of(here));
  while (!waiting.empty()) {
    REQUIRE(exchange.resend().size() == waiting.size());
    REQUIRE(waiting.size() <= RangeExchange::kWindow);
    if (between) between();
    const auto reply = answer(replica_of(there), over_the_wire(waiting.back()));
    waiting.pop_back();
    REQUIRE(reply.has_value());
    const auto next = exchange.on_answer(replica_of(here), over_the_wire(*reply));
    REQUIRE(next.has_value());
    REQUIRE(exchange.on_answer(replica_of(here), *reply).error() == Refusal::not_asked);
    waiting.insert(waiting.end(), next->begin(), next->end());
  }
  REQUIRE(exchange.done());
  return exchange;
}

RangeOptions any_options() {
  const std::uint32_t buckets = *rc::gen::element(2U, 3U, 16U);
  return {.buckets = buckets, .list_below = buckets * *rc::gen::element(1U, 2U)};
}

}  // namespace

TEST_CASE("a range exchange names exactly the keys that differ") {
  CHECK(rc::check([] {
    const Contents here = *any_contents();
    const Contents there = any_below(2) == 0 ? nearly(here) : *any_contents();
    RC_ASSERT(reconcile(here, there, any_options()).result() == true_differences(here, there));
  }));
}

TEST_CASE("a range exchange descends two levels of 16 buckets in each round trip") {
  const Contents here = many(20'000);
  Contents there = here;
  CHECK(reconcile(here, there, {}).rounds() == 1);
  there[key_of(77)] = print_of(0);
  // The ranges have 1,250, 78 and 5 items, and the fourth message lists the last.
  CHECK(reconcile(here, there, {}).rounds() == 2);
}

TEST_CASE("a range exchange handles differences that need many messages") {
  const Contents full = many(20'000);
  Contents changed = full;
  for (auto& [key, print] : changed) print.hash.low ^= 1;
  CHECK(reconcile({}, full, {}).result() == true_differences({}, full));
  CHECK(reconcile(full, {}, {}).result() == true_differences(full, {}));
  CHECK(reconcile(full, changed, {}).result() == true_differences(full, changed));
}

TEST_CASE("a range exchange ends, and finds old differences, while both sides append keys") {
  Contents here = many(200);
  Contents there = here;
  there[key_of(5)] = print_of(0);
  std::uint64_t next = 1'000'000;
  const RangeExchange exchange = reconcile(here, there, {}, [&] {
    for (int n = 0; n < 1000; ++n, ++next) {
      const Key key = "z" + std::to_string(next);
      here[key] = print_of(next);
      there[key] = print_of(n == 999 ? 0 : next);
    }
  });
  CHECK(exchange.rounds() == RangeExchange::kRoundsMax);
  CHECK(contains(exchange.result(), key_of(5)));
  CHECK_FALSE(contains(exchange.result(), key_of(6)));
}

TEST_CASE("a range exchange rejects answers that do not fit its request") {
  const Contents here = many(100);
  Contents there = here;
  there[key_of(5)] = print_of(0);
  RangeExchange exchange({});
  const RangeRequest request = exchange.start(replica_of(here)).at(0);
  const RangeAnswer good = answer(replica_of(there), request).value();
  std::vector<RangeAnswer> bad(7, good);
  bad[0].ranges.modes.clear();
  bad[1].ranges.modes[0] = static_cast<RangeMode>(3);
  bad[2].ranges.fingerprints.push_back(0);
  std::swap(bad[3].ranges.bounds.at(0), bad[3].ranges.bounds.at(1));
  bad[4].ranges.bounds[0] = "a";  // the listed range now spans several buckets
  bad[5].ranges.items.keys.back() = "z";
  bad[6].extra = {"z"};  // no range was listed
  for (const RangeAnswer& each : bad) CHECK_FALSE(exchange.on_answer(replica_of(here), each));
  CHECK(exchange.on_answer(replica_of(here), good));
  CHECK(exchange.result() == true_differences(here, there));
}

TEST_CASE("damaged messages of a range exchange are rejected or yield sorted, unique keys") {
  CHECK(rc::check([] {
    const Contents here = *any_contents();
    const Contents there = nearly(here);
    RangeExchange exchange(any_options());
    const RangeRequest request = exchange.start(replica_of(here)).at(0);
    if (const auto wrong = decode<RangeRequest>(damaged(encode(request)))) {
      (void)answer(replica_of(there), *wrong);
    }
    const auto wrong = decode<RangeAnswer>(damaged(encode(*answer(replica_of(there), request))));
    if (!wrong || !exchange.on_answer(replica_of(here), *wrong) || !exchange.done()) return;
    const std::vector<Key>& keys = exchange.result().missing_here;
    RC_ASSERT(std::adjacent_find(keys.begin(), keys.end(), std::greater_equal<>()) == keys.end());
  }));
}

}  // namespace rejoin::reconcile::test::range_exchange_test
