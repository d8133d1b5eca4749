// The transaction checker against a search over all orders, which knows nothing of dependencies.
#include <doctest/doctest.h>

#include <array>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "sim/history/transactions/checker.hpp"
#include "tests/sim/history/histories.hpp"

namespace rejoin::sim::history::testing::transaction_orders_test {

using transactions::Order;

constexpr std::size_t kKeys = 3;
using State = std::array<std::vector<Datum>, kKeys>;

std::size_t key_of(const MicroOp& micro_op) {
  return static_cast<std::size_t>(micro_op.key.as_integer());
}

bool is_read(const MicroOp& micro_op) {
  return micro_op.function[0] == 'r';
}

Datum value_of(const std::vector<Datum>& writes, bool is_list) {
  return is_list ? Datum::list(writes) : writes.empty() ? Datum() : writes.back();
}

void commit(const Op& op, State& state) {
  for (const MicroOp& each : op.micro_ops) {
    if (!is_read(each)) state[key_of(each)].push_back(each.input);
  }
}

struct Definition {
  std::string_view name;
  bool has_snapshots;
  Order order;
};
constexpr std::array<Definition, 6> kDefinitions{{
    {"serializable", false, Order::data},
    {"strong-session-serializable", false, Order::process},
    {"strict-serializable", false, Order::realtime},
    {"snapshot-isolation", true, Order::data},
    {"strong-session-snapshot-isolation", true, Order::process},
    {"strong-snapshot-isolation", true, Order::realtime},
}};

// Tries every order of commits, of all `ok` transactions and any of those with unknown outcomes.
// With snapshots, a transaction may read an earlier state if no later commit wrote a key that it
// writes, or has to precede it.
class BruteForce {
 public:
  BruteForce(const History& history, bool is_list, Definition definition)
      : ops_(history.operations), is_list_(is_list), definition_(definition) {}

  bool holds() {
    bool is_done = true;
    for (const Op& op : ops_) is_done = is_done && (op.outcome != Outcome::ok || is_placed(op));
    if (is_done) return true;
    for (const Op& op : ops_) {
      if (op.outcome == Outcome::failed || is_placed(op) || !can_commit(op)) continue;
      order_.push_back(&op);
      states_.push_back(states_.back());
      commit(op, states_.back());
      if (holds()) return true;
      order_.pop_back();
      states_.pop_back();
    }
    return false;
  }

 private:
  [[nodiscard]] bool is_placed(const Op& op) const {
    return algo::find(order_, &op) != order_.end();
  }

  [[nodiscard]] bool precedes(const Op& a, const Op& b) const {
    if (a.outcome != Outcome::ok || a.end > b.call || definition_.order == Order::data)
      return false;
    return definition_.order == Order::realtime ||
           (a.process == b.process && a.session == b.session);
  }

  static bool conflict(const Op& a, const Op& b) {
    for (const MicroOp& x : a.micro_ops) {
      for (const MicroOp& y : b.micro_ops) {
        if (!is_read(x) && !is_read(y) && x.key == y.key) return true;
      }
    }
    return false;
  }

  [[nodiscard]] bool reads_fit(const Op& op, State state) const {
    for (const MicroOp& each : op.micro_ops) {
      if (!is_read(each)) {
        state[key_of(each)].push_back(each.input);
      } else if (each.output != value_of(state[key_of(each)], is_list_)) {
        return false;
      }
    }
    return true;
  }

  [[nodiscard]] bool can_commit(const Op& op) const {
    for (const Op& other : ops_) {
      if (precedes(other, op) && !is_placed(other)) return false;
    }
    for (std::size_t seen = order_.size();; --seen) {
      if (op.outcome == Outcome::unknown || reads_fit(op, states_[seen])) return true;
      if (!definition_.has_snapshots || seen == 0) return false;
      if (conflict(*order_[seen - 1], op) || precedes(*order_[seen - 1], op)) return false;
    }
  }

  const std::vector<Op>& ops_;
  bool is_list_;
  Definition definition_;
  std::vector<const Op*> order_;
  std::vector<State> states_{State{}};
};

struct Recipe {
  bool is_list = true;
  bool reads_before_writes = false;  // and then no outcome is unknown
  std::uint64_t size_max = 6;
  bool is_dense = false;  // longer transactions that begin after all keys have a value
};

// Transactions of three or four processes, without outputs.
std::vector<Op> random_transactions(Turn& dice, Recipe recipe) {
  const std::uint64_t size = 2 + dice.below(recipe.size_max - 1);
  const std::uint64_t keys = 1 + dice.below(kKeys);
  const std::uint64_t processes = 3 + dice.below(2);
  std::vector<Op> ops;
  std::array<std::size_t, 4> running{};  // by process: an index plus 1
  std::array<std::uint32_t, 4> sessions{};
  std::int64_t value = 0;
  for (std::uint64_t now = 1; now <= 2 * size;) {
    const auto process = static_cast<std::uint32_t>(dice.below(processes));
    if (running[process] != 0) {
      Op& op = ops[std::exchange(running[process], 0) - 1];
      op.end = op.end_line = now++;
      const std::uint64_t fate = dice.below(10);
      op.outcome = fate == 0                                 ? Outcome::failed
                   : fate < 3 && !recipe.reads_before_writes ? Outcome::unknown
                                                             : Outcome::ok;
      if (op.outcome == Outcome::unknown) ++sessions[process];
    } else if (ops.size() < size) {
      Op op{.process = process, .session = sessions[process], .call = now, .call_line = now};
      ++now;
      for (std::uint64_t left = (recipe.is_dense ? 2 : 1) + dice.below(3); left > 0; --left) {
        const Datum key = Datum::integer(static_cast<std::int64_t>(dice.below(keys)));
        const bool is_write = dice.below(2) == 0;
        if (!is_write || recipe.reads_before_writes) op.micro_ops.push_back({"read", key});
        if (!is_write) continue;
        op.micro_ops.push_back({recipe.is_list ? "append" : "write", key, Datum::integer(++value)});
      }
      if (recipe.is_dense && ops.empty()) {
        op.micro_ops.clear();
        for (std::int64_t key = 0; key < std::ssize(State()); ++key) {
          op.micro_ops.push_back(
              {recipe.is_list ? "append" : "write", Datum::integer(key), Datum::integer(++value)});
        }
      }
      ops.push_back(std::move(op));
      running[process] = ops.size();
    }
  }
  return ops;
}

void damage(Turn& dice, std::vector<Datum>& items) {
  const auto at = [&] { return static_cast<std::size_t>(dice.below(items.size())); };
  const std::uint64_t how = items.empty() ? 0 : dice.below(3);
  if (how == 0) {
    items.push_back(Datum::integer(1 + static_cast<std::int64_t>(dice.below(6))));
  } else if (how == 1) {
    items.erase(items.begin() + static_cast<std::ptrdiff_t>(at()));
  } else {
    std::swap(items[at()], items.back());
  }
}

// Commits happen in about the order of invocation. Depending on the history, reads see the latest
// state, an earlier one, or a different one for each key, and some are damaged.
History random_history(std::uint64_t seed, Recipe recipe) {
  Turn dice(ClientId(1), 1, seed);
  History out{.operations = random_transactions(dice, recipe)};
  std::vector<Op*> order;
  for (Op& op : out.operations) order.push_back(&op);
  for (std::size_t i = 1; i < order.size(); ++i) {
    if (dice.below(4) == 0) std::swap(order[i - 1], order[i]);
  }
  const std::uint64_t weakness = dice.below(5);
  std::vector<State> states(1);
  for (Op* const op : order) {
    const auto any_state = [&] {
      const std::size_t first = recipe.is_dense && states.size() > 1 ? 1 : 0;
      return states[first + dice.below(states.size() - first)];
    };
    State seen = weakness == 1 || weakness == 2 ? any_state() : states.back();
    if (weakness == 3) seen[0] = any_state()[0];
    for (MicroOp& each : op->micro_ops) {
      std::vector<Datum>& items = seen[key_of(each)];
      if (!is_read(each)) items.push_back(each.input);
      if (!is_read(each) || op->outcome != Outcome::ok) continue;
      if (weakness == 4 && dice.below(4) == 0) damage(dice, items);
      each.output = value_of(items, recipe.is_list);
    }
    if (op->outcome != Outcome::ok && dice.below(op->outcome == Outcome::failed ? 8 : 2) != 0) {
      continue;
    }
    states.push_back(states.back());
    commit(*op, states.back());
  }
  return out;
}

// Read atomicity by its axioms (Cerone, Bernardi and Gotsman 2015): in some order of commits, each
// transaction reads the state that some subset of the earlier ones produces.
bool is_read_atomic(const std::vector<Op>& ops, std::vector<const Op*>& order) {
  bool is_done = true;
  for (const Op& op : ops) {
    if (op.outcome == Outcome::failed || algo::count(order, &op) != 0) continue;
    is_done = is_done && op.outcome != Outcome::ok;
    bool fits = op.outcome == Outcome::unknown;
    for (std::uint32_t subset = 0; !fits && subset < 1U << order.size(); ++subset) {
      std::array<Datum, kKeys> state;
      for (std::size_t i = 0; i < order.size(); ++i) {
        for (const MicroOp& each : order[i]->micro_ops) {
          if ((subset >> i & 1U) != 0 && !is_read(each)) state[key_of(each)] = each.input;
        }
      }
      fits = true;
      for (const MicroOp& each : op.micro_ops) {
        if (!is_read(each)) state[key_of(each)] = each.input;
        fits = fits && (!is_read(each) || each.output == state[key_of(each)]);
      }
    }
    if (!fits) continue;
    order.push_back(&op);
    if (is_read_atomic(ops, order)) return true;
    order.pop_back();
  }
  return is_done;
}

void compare(Recipe recipe, std::uint64_t histories) {
  std::array<std::uint64_t, kDefinitions.size()> valid{};
  std::uint64_t searched = 0;
  std::uint64_t fractured = 0;
  for (std::uint64_t seed = 1; seed <= histories; ++seed) {
    const History history = random_history(seed, recipe);
    const auto text = [&] {
      return join(history.operations, "\n", [&](const Op& op) { return history.evidence_of(op); });
    };
    std::array<bool, kDefinitions.size()> holds{};
    for (std::size_t i = 0; i < holds.size(); ++i) {
      holds[i] = BruteForce(history, recipe.is_list, kDefinitions[i]).holds();
      if (holds[i]) ++valid[i];
    }
    for (std::size_t i = 0; i < holds.size(); ++i) {
      INFO("seed ", seed, ", ", std::string(kDefinitions[i].name), "\n", text());
      const transactions::Models models = transactions::parse_models(kDefinitions[i].name).value();
      const Report report = recipe.is_list ? transactions::check_lists(history, models)
                                           : transactions::check_registers(history, models, {});
      REQUIRE(report.undecided.empty());
      REQUIRE(report.partial.empty());
      REQUIRE(report.violations.empty() == holds[i]);
      for (const Violation& violation : report.violations) {
        if (violation.code == "no-valid-order") ++searched;
        const std::string ruled_out = "," + violation.fields.at("rules_out") + ",";
        for (std::size_t other = 0; other < holds.size(); ++other) {
          const std::string name = "," + std::string(kDefinitions[other].name) + ",";
          if (ruled_out.find(name) != std::string::npos) REQUIRE(!holds[other]);
        }
      }
    }
    if (recipe.is_list) continue;
    INFO("seed ", seed, ", read-atomic\n", text());
    const Report report = transactions::check_registers(
        history, transactions::parse_models("read-atomic").value(), {});
    std::vector<const Op*> order;
    REQUIRE(report.violations.empty() == is_read_atomic(history.operations, order));
    if (!report.violations.empty() && report.violations[0].code == "fractured-read") ++fractured;
  }
  if (recipe.is_dense && !recipe.is_list) {
    CHECK(searched > histories / 100);
    CHECK(fractured > histories / 200);
  }
  // The sample has both verdicts, and histories that tell the models apart.
  CHECK(valid[2] > histories / 4);
  CHECK(valid[3] < histories * 19 / 20);
  CHECK(valid[2] < valid[1]);
  CHECK(valid[1] < valid[0]);
  CHECK(valid[0] < valid[3]);
}

TEST_CASE("transactions: the check of lists agrees with a search over all orders") {
  compare({.is_list = true}, 600);
}

TEST_CASE("transactions: the check of registers agrees with brute force on 10,000 histories") {
  compare({.is_list = false}, 3'000);
  compare({.is_list = false, .is_dense = true}, 7'000);
}

TEST_CASE("transactions: multi-register agrees with brute force when values repeat") {
  const Workload& model = *Workloads::find("multi-register");
  const Params params = params_of(model);
  for (std::uint64_t seed = 1; seed <= 3'000; ++seed) {
    History history = random_history(seed, {.is_list = false, .size_max = 8, .is_dense = true});
    for (Op& op : history.operations) {
      for (MicroOp& each : op.micro_ops) {
        Datum& value = is_read(each) ? each.output : each.input;
        if (!value.is_nil()) value = Datum::integer(value.as_integer() % 3);
      }
    }
    INFO("seed ", seed);
    REQUIRE(check(model, history, params).violations.empty() ==
            BruteForce(history, false, kDefinitions[2]).holds());
  }
}

TEST_CASE("transactions: the check of registers is exact if every write follows a read") {
  compare({.is_list = false, .reads_before_writes = true}, 600);
}

TEST_CASE("transactions: the checks agree with a search over all orders of larger histories" *
          doctest::test_suite("extended")) {
  compare({.is_list = true, .size_max = 8}, 20'000);
  compare({.is_list = true, .size_max = 8, .is_dense = true}, 3'000);
  compare({.is_list = false, .size_max = 8, .is_dense = true}, 3'000);
  compare({.is_list = false, .size_max = 8}, 20'000);
  compare({.is_list = false, .reads_before_writes = true, .size_max = 8}, 20'000);
}

}  // namespace rejoin::sim::history::testing::transaction_orders_test
