#include <doctest/doctest.h>

#include "model/tree_map.hpp"
#include "tests/sim/history/toy_run.hpp"

namespace rejoin::sim::history::testing::bank_test {
namespace {

constexpr std::string_view kRead = R"([["read",null,null]])";
constexpr std::string_view kTransfer = R"([["transfer",null,{"from":0,"to":1,"amount":3}]])";
constexpr std::string_view kBefore = R"([{"0":10,"1":0}])";
constexpr std::string_view kAfter = R"([{"0":7,"1":3}])";

Codes after_reading(std::string_view balances, const Settings& settings = {}) {
  return Script().ok(1, kRead, kBefore).ok(1, kRead, balances).codes("bank", settings);
}

enum class Bug : std::uint8_t { none, loses_credit, ignores, applies_failed, overdraws };

struct Bank final : ToyStore {
  explicit Bank(Bug with, std::int64_t total = 0) : bug(with), has_funds(total != 0) {
    if (has_funds) balances[0] = total;
  }
  std::optional<Datum> apply(const MicroOp& micro_op, Turn& random) override {
    if (micro_op.function == "read") {
      std::vector<Datum> entries;
      for (const auto& [account, balance] : balances) {
        entries.insert(entries.end(), {Datum::integer(account), Datum::integer(balance)});
      }
      return Datum::map(std::move(entries));
    }
    const std::int64_t amount = micro_op.input.find("amount")->as_integer();
    std::int64_t& from = balances[micro_op.input.find("from")->as_integer()];
    if (has_funds && from < amount && bug != Bug::overdraws) return Datum::boolean(false);
    const Bug now = random.below(10) == 0 ? bug : Bug::none;
    if (now == Bug::ignores) return Datum();
    from -= amount;
    if (now != Bug::loses_credit) balances[micro_op.input.find("to")->as_integer()] += amount;
    if (now == Bug::applies_failed) return std::nullopt;
    return Datum();
  }
  Bug bug;
  bool has_funds;
  TreeMap<std::int64_t, std::int64_t> balances;
};

}  // namespace

TEST_CASE("bank: every read obeys Jepsen's four rules") {
  CHECK(after_reading(kAfter) == Codes{});
  CHECK(after_reading(R"([{"0":10}])") == Codes{});
  CHECK(after_reading(R"([{"0":7,"1":0}])") == Codes{"wrong-total"});
  CHECK(after_reading("[null]") == Codes{"wrong-total"});
  CHECK(after_reading(R"([{"0":7,"2":3}])") == Codes{"unexpected-key"});
  CHECK(after_reading(R"([{"0":10,"1":null}])") == Codes{"nil-balance"});
  CHECK(after_reading(R"([{"0":11,"1":-1}])") == Codes{"negative-value"});
  CHECK(after_reading(R"([{"0":11,"1":-1}])", {{"negative-balances", "true"}}) == Codes{});
  CHECK(Script().ok(1, kTransfer).unknown(1, kRead).codes("bank") == Codes{"vacuous"});
}

TEST_CASE("bank: a transfer makes its accounts known") {
  CHECK(
      Script().ok(1, kRead, R"([{"0":10}])").ok(1, kTransfer).ok(1, kRead, kAfter).codes("bank") ==
      Codes{});
}

TEST_CASE("bank: the total is given, or inferred from most reads with a note") {
  CHECK(after_reading(kAfter, {{"total", "10"}}) == Codes{});
  CHECK(after_reading(kAfter, {{"total", "11"}}) == Codes{"wrong-total", "wrong-total"});
  Script script;
  script.ok(1, kRead, R"([{"0":7,"1":0}])").ok(2, kRead, kAfter).ok(2, kRead, kAfter);
  const Report report = script.check("bank");
  REQUIRE(report.violations.size() == 1);
  CHECK(report.violations[0].says ==
        "process 1 read balances that add up to 7 on line 2, but the bank holds 10");
  CHECK(report.notes.size() == 1);
  CHECK(script.check("bank", {{"total", "10"}}).notes.empty());
}

TEST_CASE("bank: sums do not wrap around") {
  const Report report =
      Script()
          .ok(1, kRead, R"([{"0":9223372036854775807,"1":9223372036854775807,"2":12}])")
          .check("bank", {{"total", "10"}});
  REQUIRE(report.violations.size() == 1);
  CHECK(report.violations[0].says.find("18446744073709551626") != std::string::npos);
}

TEST_CASE("bank: a read may be stale, but a final one shows exactly the transfers that happened") {
  const auto ending = [](Outcome outcome, std::string_view balances) {
    Script script;
    script.ok(1, kRead, kBefore).invoke(1, kTransfer).complete(1, outcome).ok(2, kRead, kBefore);
    return script.final_ok(2, kRead, balances).codes("bank");
  };
  CHECK(ending(Outcome::ok, kAfter) == Codes{});
  CHECK(ending(Outcome::ok, kBefore) == Codes{"wrong-balance"});
  CHECK(ending(Outcome::failed, kBefore) == Codes{});
  CHECK(ending(Outcome::failed, kAfter) == Codes{"wrong-balance"});
  CHECK(ending(Outcome::unknown, kBefore) == Codes{});
  CHECK(ending(Outcome::unknown, kAfter) == Codes{});
  CHECK(ending(Outcome::unknown, R"([{"0":4,"1":6}])") == Codes{"wrong-balance"});
  // The opening balances are unknown.
  CHECK(Script().ok(1, kTransfer).final_ok(1, kRead, kBefore).codes("bank") == Codes{});
}

TEST_CASE("bank: banks with different keys have totals of their own") {
  CHECK(Script()
            .ok(1, R"([["read",1,null]])", kBefore)
            .ok(1, R"([["read",2,null]])", R"([{"5":99}])")
            .codes("bank") == Codes{});
}

TEST_CASE("bank: malformed operations and parameters are rejected") {
  CHECK(misfit_text(Script().ok(1, R"([["transfer",null,{"from":0,"to":1}]])"), "bank") != "");
  for (const char* output : {"[3]", "[[1,2]]", R"([{"0":"10"}])", R"([{"0":1.5}])"}) {
    CHECK(misfit_text(Script().ok(1, kRead, output), "bank") != "");
  }
  CHECK(params_problem_text("bank", {{"total", "-5"}}) == "");
  CHECK(params_problem_text("bank", {{"total", "many"}}) != "");
  CHECK(params_problem_text("bank", {{"accounts", "1"}}) != "");
  CHECK(params_problem_text("bank", {{"max-transfer", "0"}}) != "");
}

TEST_CASE("bank: a correct store passes, whether it starts empty or with funds") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Bank empty(Bug::none);
    CHECK(ToyRun(empty, {.model = "bank", .seed = seed, .steps = 300}).codes() == Codes{});
    Bank funded(Bug::none, 20);
    CHECK(
        ToyRun(funded, {.model = "bank", .settings = {{"total", "20"}}, .seed = seed, .steps = 300})
            .codes() == Codes{});
  }
}

TEST_CASE("bank: typical mistakes fail") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const auto finds = [seed](Bug bug, std::int64_t total, const std::string& code) {
      Bank bank(bug, total);
      const Settings settings = {{"total", std::to_string(total)}};
      return ToyRun(bank, {.model = "bank", .settings = settings, .seed = seed}).finds(code);
    };
    CHECK(finds(Bug::loses_credit, 0, "wrong-total"));
    CHECK(finds(Bug::ignores, 0, "wrong-balance"));
    CHECK(finds(Bug::applies_failed, 0, "wrong-balance"));
    CHECK(finds(Bug::overdraws, 20, "negative-value"));
  }
}

TEST_CASE("bank: a read of nil in a file proves nothing") {
  Script script;
  script.ok(0, R"([["transfer",null,{"from":0,"to":1,"amount":5}]])");
  CHECK(script.ok(1, R"([["read",null,null]])", "[null]").codes("bank") == Codes{"vacuous"});
}

}  // namespace rejoin::sim::history::testing::bank_test
