#include "protocols/reconcile/symbol_exchange.hpp"

#include <array>

#include "tests/protocols/reconcile/contents.hpp"

namespace rejoin::reconcile::test::symbol_exchange_test {
namespace {

using State = SymbolExchange::State;

State step(SymbolExchange& exchange, const Contents& here, SymbolEncoder& encoder) {
  const SymbolAnswer reply = encoder.answer(over_the_wire(exchange.request()));
  return exchange.on_answer(replica_of(here), over_the_wire(reply)).value();
}

State finish(SymbolExchange& exchange, const Contents& here, SymbolEncoder& encoder) {
  State state = State::open;
  while (state == State::open) state = step(exchange, here, encoder);
  return state;
}

}  // namespace

TEST_CASE("coded symbol i sums an item with probability 1 / (1 + i/2)") {
  constexpr std::uint64_t kItems = 50'000;
  std::array<double, 101> counts{};
  for (std::uint64_t n = 0; n < kItems; ++n) {
    for (std::uint32_t i = 0; i < counts.size(); i = next_symbol(mix(n, 5), i)) ++counts[i];
  }
  // The paper's formula for the gaps is an approximation, which is 4% low for symbol 1.
  for (const std::size_t i : {0U, 1U, 2U, 10U, 100U}) {
    const double ratio = counts[i] / kItems * (1 + static_cast<double>(i) / 2);
    CHECK_MESSAGE((ratio > 0.9 && ratio < 1.1), i);
  }
}

TEST_CASE("coded symbols decode to the difference of the snapshots, despite later writes") {
  CHECK(rc::check([] {
    Contents here = *any_contents();
    Contents there = any_below(2) == 0 ? nearly(here) : *any_contents();
    const Differences expected = true_differences(here, there);
    SymbolEncoder encoder(replica_of(there));
    SymbolExchange exchange(replica_of(here), {.batch = *rc::gen::element(1U, 16U),
                                               .growth = {*rc::gen::element(0U, 1'000'000U)}});
    here = nearly(here);
    there = nearly(there);
    RC_ASSERT(finish(exchange, here, encoder) == State::done);
    RC_ASSERT(exchange.result() == expected);
  }));
}

TEST_CASE("coded symbols of another snapshot restart the exchange, but not forever") {
  const Contents here = many(10);
  for (const std::uint32_t losses :
       {SymbolExchange::kRestartsMax, SymbolExchange::kRestartsMax + 1}) {
    SymbolExchange exchange(replica_of(here), {});
    Contents there = many(100);
    SymbolEncoder encoder(replica_of(there));
    State state = State::open;
    for (std::uint32_t n = 0; n < losses; ++n) {
      REQUIRE(step(exchange, here, encoder) == State::open);
      there[key_of(1000 + n)] = print_of(n);
      encoder = SymbolEncoder(replica_of(there));
      // A late duplicate of the first request makes the new snapshot answer the second, too.
      if (n == 0) (void)encoder.answer({.number = 0, .first = 0, .count = 16});
      state = step(exchange, here, encoder);
    }
    if (losses > SymbolExchange::kRestartsMax) {
      CHECK(state == State::failed);
    } else {
      CHECK(finish(exchange, here, encoder) == State::done);
      CHECK(exchange.result() == true_differences(here, there));
    }
  }
}

TEST_CASE("coded symbols that never decode fail the exchange") {
  const Contents here = many(10);
  const Contents there = many(50);
  SymbolEncoder encoder(replica_of(there));
  SymbolExchange exchange(replica_of(here), {});
  State state = State::open;
  while (state == State::open) {
    SymbolAnswer reply = encoder.answer(exchange.request());
    for (CodedSymbol& symbol : reply.symbols) symbol.count += 2;
    state = exchange.on_answer(replica_of(here), reply).value();
  }
  CHECK(state == State::failed);
}

TEST_CASE("malformed requests and answers for coded symbols are rejected") {
  CHECK_FALSE(well_formed(SymbolRequest{.first = 0, .count = 0}));
  CHECK_FALSE(well_formed(SymbolRequest{.first = 0, .count = SymbolOptions::kBatchMax + 1}));
  CHECK_FALSE(well_formed(SymbolRequest{.first = UINT32_MAX, .count = 2}));
  const Contents here = many(10);
  const Contents there = many(11);
  SymbolEncoder encoder(replica_of(there));
  CHECK(encoder.answer({.first = kSymbolsMax - 1, .count = 1}).symbols.empty());
  SymbolExchange exchange(replica_of(here), {});
  const SymbolAnswer good = encoder.answer(exchange.request());
  std::vector<SymbolAnswer> bad(4, good);
  ++bad[0].number;
  ++bad[1].snapshot;
  bad[2].symbols.clear();
  bad[3].symbols.pop_back();
  for (const SymbolAnswer& each : bad) CHECK_FALSE(exchange.on_answer(replica_of(here), each));
  CHECK(exchange.on_answer(replica_of(here), good).value() == State::done);
}

}  // namespace rejoin::reconcile::test::symbol_exchange_test
