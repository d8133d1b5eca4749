#include <doctest/doctest.h>

#include "model/tree_map.hpp"
#include "tests/sim/history/toy_run.hpp"

namespace rejoin::sim::history::testing::queue_test {
namespace {

constexpr std::string_view kOne = R"([["enqueue",0,1]])";
constexpr std::string_view kTwo = R"([["enqueue",0,2]])";
constexpr std::string_view kTake = R"([["dequeue",0,null]])";
constexpr std::string_view kDrain = R"([["drain",0,null]])";

Codes in_order(const Script& script, const std::string& duplicates = "false") {
  return script.codes("queue", {{"fifo", "true"}, {"allow-duplicates", duplicates}});
}

enum class Bug : std::uint8_t { none, drops, redelivers, is_stack, keeps_failed };

struct Queues final : ToyStore {
  explicit Queues(Bug with) : bug(with) {}
  std::optional<Datum> apply(const MicroOp& micro_op, Turn& random) override {
    std::vector<Datum>& queue = queues[micro_op.key];
    const Bug now = random.below(4) == 0 ? bug : Bug::none;
    if (micro_op.function == "enqueue") {
      if (now != Bug::drops) queue.push_back(micro_op.input);
      if (now == Bug::keeps_failed) return std::nullopt;
      return Datum();
    }
    if (queue.empty()) return Datum();
    const auto at = bug == Bug::is_stack ? queue.end() - 1 : queue.begin();
    const Datum out = *at;
    if (now != Bug::redelivers) queue.erase(at);
    return out;
  }
  Bug bug;
  TreeMap<Datum, std::vector<Datum>> queues;
};

}  // namespace

TEST_CASE("queue: a dequeued element was enqueued before, and without failure") {
  CHECK(Script().ok(1, kOne).ok(2, kTake, "[1]").codes("queue") == Codes{});
  CHECK(Script().unknown(1, kOne).ok(2, kTake, "[1]").codes("queue") == Codes{});
  CHECK(Script().invoke(1, kOne).ok(2, kTake, "[1]").complete(1, Outcome::ok).codes("queue") ==
        Codes{});
  CHECK(Script().ok(2, kTake, "[1]").codes("queue") == Codes{"unexpected"});
  CHECK(Script().failed(1, kOne).ok(2, kTake, "[1]").codes("queue") == Codes{"unexpected"});
  CHECK(Script().ok(1, R"([["enqueue",5,1]])").ok(2, kTake, "[1]").codes("queue") ==
        Codes{"unexpected"});
  CHECK(Script().ok(2, kTake, "[1]").ok(1, kOne).codes("queue") == Codes{"dequeued-early"});
  CHECK(Script().ok(1, kOne).codes("queue") == Codes{"vacuous"});
}

TEST_CASE("queue: an element leaves as often as it entered, unless duplicates are allowed") {
  Script script;
  script.ok(1, kOne).ok(2, kTake, "[1]").ok(2, kTake, "[1]");
  CHECK(script.codes("queue") == Codes{"duplicated"});
  CHECK(script.codes("queue", {{"allow-duplicates", "true"}}) == Codes{});
  CHECK(script.ok(1, kOne).codes("queue") == Codes{"duplicated"});
  CHECK(Script().ok(1, kOne).ok(1, kOne).ok(2, kDrain, "[[1,1]]").codes("queue") == Codes{});
  CHECK(Script().ok(1, kOne).ok(2, kDrain, "[[1,1]]").codes("queue") == Codes{"duplicated"});
}

TEST_CASE("queue: an element is lost only if the queue was empty after its enqueue") {
  CHECK(Script().ok(1, kOne).ok(2, kTake).codes("queue") == Codes{"lost"});
  CHECK(Script().ok(1, kOne).ok(1, kTwo).ok(2, kDrain, "[[2]]").codes("queue") == Codes{"lost"});
  CHECK(Script().ok(1, kOne).ok(1, kOne).ok(2, kDrain, "[[1]]").codes("queue") == Codes{"lost"});
  CHECK(Script().unknown(1, kOne).ok(2, kTake).codes("queue") == Codes{});
  CHECK(Script().ok(1, kOne).ok(2, kTake).ok(2, kTake, "[1]").codes("queue") == Codes{});
  CHECK(Script().invoke(2, kTake).ok(1, kOne).complete(2, Outcome::ok).codes("queue") ==
        Codes{"unknown"});
  Script cut_short;
  cut_short.ok(1, kOne).ok(2, kTake).invoke(2, kTake, true).complete(2, Outcome::failed);
  CHECK(cut_short.codes("queue") == Codes{"unknown"});
}

TEST_CASE("queue: elements that are left in a queue make the result unknown") {
  CHECK(Script().ok(2, kTake).ok(1, kOne).codes("queue") == Codes{"unknown"});
  CHECK(Script().ok(1, kOne).ok(1, kTwo).ok(2, kTake, "[1]").codes("queue") == Codes{"unknown"});
  CHECK(Script().ok(1, kOne).ok(2, kDrain, "[[1]]").ok(1, kTwo).codes("queue") == Codes{"unknown"});
  const Script overlapping =
      Script().invoke(1, kOne).ok(2, kDrain, "[[]]").complete(1, Outcome::ok);
  CHECK(overlapping.codes("queue") == Codes{});
  CHECK(overlapping.check("queue").notes.size() == 1);
}

TEST_CASE("queue: each dequeue with an unknown outcome accounts for one missing element") {
  CHECK(Script().ok(1, kOne).unknown(2, kTake).ok(2, kTake).codes("queue") == Codes{});
  CHECK(Script().ok(1, kOne).failed(2, kTake).ok(2, kTake).codes("queue") == Codes{"lost"});
  CHECK(Script().ok(1, kOne).ok(1, kTwo).unknown(2, kTake).ok(2, kTake).codes("queue") ==
        Codes{"lost"});
  CHECK(Script().ok(1, kOne).ok(1, kTwo).unknown(2, kDrain).ok(2, kTake).codes("queue") == Codes{});
}

TEST_CASE("queue: with fifo, no element overtakes an earlier one") {
  const auto both = [] { return Script().ok(1, kOne).ok(2, kTwo); };
  CHECK(in_order(both().ok(3, kTake, "[1]").ok(3, kTake, "[2]")) == Codes{});
  CHECK(in_order(both().ok(3, kTake, "[2]").ok(3, kTake, "[1]")) == Codes{"out-of-order"});
  CHECK(both().ok(3, kTake, "[2]").ok(3, kTake, "[1]").codes("queue") == Codes{});
  CHECK(in_order(both().invoke(3, kTake).ok(4, kTake, "[2]").complete(3, Outcome::ok, "[1]")) ==
        Codes{});
  CHECK(in_order(both().ok(3, kDrain, "[[1,2]]")) == Codes{});
  CHECK(in_order(both().ok(3, kDrain, "[[2,1]]")) == Codes{"out-of-order"});
  CHECK(in_order(both().ok(3, kTake, "[2]")) == Codes{"out-of-order"});
  CHECK(in_order(both().unknown(3, kTake).ok(3, kTake, "[2]").ok(3, kTake)) == Codes{});
  CHECK(in_order(both().ok(3, kTake, "[2]").unknown(3, kTake)) == Codes{"out-of-order"});
  const Script redelivered = both().unknown(3, kTake).ok(3, kTake, "[2]").ok(3, kTake, "[1]");
  CHECK(in_order(redelivered) == Codes{"out-of-order"});
  CHECK(in_order(redelivered, "true") == Codes{});
  CHECK(in_order(Script().unknown(1, kOne).ok(1, kTwo).ok(3, kDrain, "[[2,1]]")) == Codes{});
}

TEST_CASE("queue: within one moment, only the enqueues of one process are ordered") {
  for (const std::uint32_t second : {1U, 2U}) {
    Script script;
    script.ok(1, kOne).ok(second, kTwo).ok(3, kDrain, "[[2,1]]");
    script.history.operations[1].call = script.history.operations[0].end;
    CHECK(in_order(script) == (second == 1 ? Codes{"out-of-order"} : Codes{}));
  }
}

TEST_CASE("queue: malformed operations and parameters are rejected") {
  CHECK(misfit_text(Script().ok(1, R"([["enqueue",0,null]])"), "queue") != "");
  CHECK(misfit_text(Script().ok(1, kDrain, "[3]"), "queue") != "");
  CHECK(params_problem_text("queue", {{"key-count", "0"}}) != "");
}

TEST_CASE("queue: a correct store passes, and so does a redelivering one if that is allowed") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    const ToyOptions options{
        .model = "queue", .seed = seed, .steps = 300, .has_final = seed % 3 != 0};
    const auto passes = [&options](const Codes& codes) {
      return codes.empty() || (!options.has_final && codes == Codes{"unknown"});
    };
    Queues correct(Bug::none);
    CHECK(passes(in_order(ToyRun(correct, options).script)));
    Queues redelivering(Bug::redelivers);
    CHECK(passes(in_order(ToyRun(redelivering, options).script, "true")));
  }
}

TEST_CASE("queue: typical mistakes fail") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const auto finds = [seed](Bug bug, const std::string& code) {
      Queues queues(bug);
      return ToyRun(queues, {.model = "queue", .settings = {{"fifo", "true"}}, .seed = seed})
          .finds(code);
    };
    CHECK(finds(Bug::drops, "lost"));
    CHECK(finds(Bug::redelivers, "duplicated"));
    CHECK(finds(Bug::is_stack, "out-of-order"));
    CHECK(finds(Bug::keeps_failed, "unexpected"));
  }
}

TEST_CASE("queue: a dequeue that begins after a drain does not explain a loss") {
  Script script;
  script.ok(0, R"([["enqueue",null,1]])").ok(0, R"([["drain",null,null]])", "[[]]");
  script.unknown(1, R"([["dequeue",null,null]])").unknown(2, R"([["drain",null,null]])");
  CHECK(script.codes("queue") == Codes{"lost"});
}

}  // namespace rejoin::sim::history::testing::queue_test
