#include <doctest/doctest.h>

#include "model/tree_map.hpp"
#include "tests/sim/history/toy_run.hpp"

namespace rejoin::sim::history::testing::kafka_test {
namespace {

constexpr std::string_view kPoll = R"([["poll",null,null]])";

std::string send_of(int value) {
  return R"([["send","k",)" + std::to_string(value) + "]]";
}
std::string poll_from(int offset) {
  return R"([["poll",null,{"k":)" + std::to_string(offset) + "}]]";
}
std::string got(const std::string& records) {
  return R"([{"k":[)" + records + "]}]";
}

// The values 1, 2 and 3 at the offsets 10, 20 and 30.
Script sent() {
  return Script().ok(1, send_of(1), "[10]").ok(1, send_of(2), "[20]").ok(1, send_of(3), "[30]");
}
// The same, and nothing is lost.
Script polled() {
  return sent().ok(9, kPoll, got("[10,1],[20,2],[30,3]"));
}

enum class Bug : std::uint8_t {
  none,
  wild_commits,  // which Maelstrom accepts
  reuses_offset,
  appends_twice,
  drops,
  hides_tail,
  keeps_failed,
  skips_first,
  repeats_last,
  reverses,
  returns_junk,
};

// Its offsets are sparse, and its polls are short and sometimes lag.
struct Logs final : ToyStore {
  explicit Logs(Bug with) : bug(with) {}

  std::optional<Datum> apply(const MicroOp& micro_op, Turn& random) override {
    const Bug now = random.below(5) == 0 ? bug : Bug::none;
    if (now == Bug::returns_junk) {
      constexpr const char* kJunk[] = {"7", "[[]]", R"({"9":[[]]})", R"({"9":[7,{"a":1}]})",
                                       R"({"9":[[9223372036854775807,1]]})"};
      return json(kJunk[random.below(std::size(kJunk))]);
    }
    if (micro_op.function == "send") return send(micro_op, now, random);
    const std::span<const Datum> items = micro_op.input.items();
    std::vector<Datum> out;
    if (micro_op.function == "list-committed") {
      for (const Datum& key : items) {
        const std::int64_t offset = now == Bug::wild_commits ? 9 : logs[key].committed;
        if (offset >= 0) out.insert(out.end(), {key, Datum::integer(offset)});
      }
      return Datum::map(std::move(out));
    }
    for (std::size_t i = 0; i < items.size(); i += 2) {
      Log& log = logs[items[i]];
      if (micro_op.function == "commit") {
        log.committed = std::max(log.committed, items[i + 1].as_integer());
      } else if (random.below(5) != 0) {
        out.insert(out.end(), {items[i], batch(log, items[i + 1].as_integer(), now)});
      }
    }
    return Datum::map(std::move(out));
  }

  struct Log {
    TreeMap<std::int64_t, Datum> records;
    std::int64_t end = 0;
    std::int64_t committed = -1;
  };

  std::optional<Datum> send(const MicroOp& micro_op, Bug now, Turn& random) {
    Log& log = logs[micro_op.key];
    if (now != Bug::reuses_offset) log.end += 1 + static_cast<std::int64_t>(random.below(2));
    if (now == Bug::appends_twice) log.records[log.end++] = micro_op.input;
    if (now != Bug::drops) log.records[log.end] = micro_op.input;
    if (now == Bug::keeps_failed) return std::nullopt;
    return Datum::integer(log.end);
  }

  [[nodiscard]] Datum batch(const Log& log, std::int64_t from, Bug now) const {
    auto at = log.records.lower_bound(bug == Bug::repeats_last ? from - 1 : from);
    if (now == Bug::skips_first && at != log.records.end()) ++at;
    std::vector<Datum> out;
    for (; at != log.records.end() && out.size() < 3; ++at) {
      if (bug == Bug::hides_tail && at->first == log.end) break;
      out.push_back(Datum::list({Datum::integer(at->first), at->second}));
    }
    if (now == Bug::reverses) std::reverse(out.begin(), out.end());
    return Datum::list(std::move(out));
  }

  Bug bug;
  TreeMap<Datum, Log> logs;
};

}  // namespace

TEST_CASE("kafka: offsets may be sparse or unknown, and keys need not be texts") {
  CHECK(polled().codes("kafka") == Codes{});
  CHECK(Script()
            .ok(1, R"([["send",9,1],["send",9,2]])", "[null,4]")
            .ok(2, kPoll, R"([{"9":[[null,1],[null,2]],"8":null}])")
            .codes("kafka") == Codes{});
  CHECK(Script().unknown(1, send_of(1)).failed(1, kPoll).codes("kafka") == Codes{"vacuous"});
}

TEST_CASE("kafka: offsets and values correspond one to one") {
  CHECK(polled().ok(2, send_of(4), "[30]").ok(3, kPoll, got("[30,4]")).codes("kafka") ==
        Codes{"inconsistent-offsets"});
  CHECK(polled().ok(2, kPoll, got("[40,3]")).codes("kafka") == Codes{"duplicate"});
}

TEST_CASE("kafka: a polled value was sent before, by another operation that did not fail") {
  const std::string fourth = got("[40,4]");
  CHECK(polled().unknown(2, send_of(4)).ok(3, kPoll, fourth).codes("kafka") == Codes{});
  CHECK(polled().failed(2, send_of(4)).ok(3, kPoll, fourth).codes("kafka") == Codes{"G1a"});
  CHECK(polled()
            .failed(2, send_of(4))
            .ok(2, send_of(4), "[40]")
            .ok(3, kPoll, fourth)
            .codes("kafka") == Codes{});
  CHECK(polled().ok(3, kPoll, fourth).codes("kafka") == Codes{"no-writer-of-value"});
  CHECK(polled().ok(3, kPoll, fourth).ok(2, send_of(4), "[40]").codes("kafka") ==
        Codes{"G1c-realtime"});
  CHECK(Script()
            .ok(1, R"([["send","k",1],["poll",null,null]])", R"([0,{"k":[[0,1]]}])")
            .codes("kafka") == Codes{"precommitted-read"});
}

TEST_CASE("kafka: transactions may interleave their sends, but not poll each other's") {
  Script cycle = polled();
  cycle.invoke(1, R"([["send","a",1],["poll",null,null]])")
      .invoke(2, R"([["send","b",1],["poll",null,null]])")
      .ok(3, kPoll, R"([{"a":[[0,1]]}])")
      .complete(1, Outcome::ok, R"([0,{"b":[[0,1]]}])")
      .complete(2, Outcome::ok, R"([0,{"a":[[0,1]]}])");
  REQUIRE(cycle.codes("kafka") == Codes{"G1c"});
  CHECK(cycle.check("kafka").violations[0].diagram.edges.size() == 2);
  CHECK(cycle.codes("kafka", {{"allow-g1c", "true"}}) == Codes{});
  CHECK(Script()
            .invoke(1, R"([["send","k",1],["send","k",2]])")
            .ok(2, send_of(3), "[1]")
            .complete(1, Outcome::ok, "[0,2]")
            .ok(3, kPoll, got("[0,1],[1,3],[2,2]"))
            .codes("kafka") == Codes{});
}

TEST_CASE("kafka: a record that no poll returns is lost if a poll went past it") {
  CHECK(sent().ok(2, kPoll, got("[20,2],[30,3]")).codes("kafka") == Codes{"lost-write"});
  CHECK(sent().ok(2, poll_from(0), got("[20,2],[30,3]")).codes("kafka") == Codes{"lost-write"});
  CHECK(sent().ok(2, poll_from(11), got("[20,2],[30,3]")).check("kafka").violations.empty());
  CHECK(polled().ok(2, kPoll, got("[20,2]")).codes("kafka") == Codes{});
}

TEST_CASE("kafka: polls may lag, but the final ones must reach the end") {
  const std::string start = got("[10,1],[20,2]");
  CHECK(sent().ok(2, kPoll, start).codes("kafka") == Codes{"unseen"});
  const Script lagging = sent().ok(2, kPoll, start).ok(1, send_of(4), "[40]");
  CHECK(lagging.codes("kafka") == Codes{"unknown"});

  Script run = sent().ok(2, poll_from(0), start).ok(2, poll_from(21), "[{}]");
  run.history.place = History::Place::request;
  CHECK(run.codes("kafka") == Codes{"unknown"});
  run.invoke(2, poll_from(0), true).complete(2, Outcome::unknown);
  CHECK(run.codes("kafka") == Codes{"unknown"});
  run.final_ok(2, poll_from(0), start).final_ok(2, poll_from(21), "[{}]");
  CHECK(run.codes("kafka") == Codes{"unseen"});
  CHECK(run.final_ok(3, poll_from(21), got("[30,3]")).codes("kafka") == Codes{});
}

TEST_CASE("kafka: the records of one operation are adjacent in the log") {
  CHECK(polled().ok(2, kPoll, got("[10,1],[30,3]")).codes("kafka") == Codes{"int-poll-skip"});
  for (const char* records : {"[20,2],[10,1]", "[20,2],[20,2]"}) {
    CHECK(polled().ok(2, kPoll, got(records)).codes("kafka") == Codes{"int-nonmonotonic-poll"});
  }
  const std::string twice = R"([["poll",null,null],["poll",null,null],["rebalance",null,)";
  constexpr std::string_view skip = R"([{"k":[[10,1]]},{"k":[[30,3]]},null])";
  CHECK(polled().ok(2, twice + R"(["j"]]])", skip).codes("kafka") == Codes{"int-poll-skip"});
  CHECK(polled().ok(2, twice + R"(["k"]]])", skip).codes("kafka") == Codes{});
}

TEST_CASE("kafka: a client's polls continue each other until it starts afresh") {
  for (const bool skips : {true, false}) {
    const Codes violation = {skips ? "poll-skip" : "nonmonotonic-poll"};
    const std::string next = got(skips ? "[30,3]" : "[10,1]");
    const auto with = [&next](std::string_view between, Outcome outcome) {
      Script script = polled().ok(2, kPoll, got("[10,1]"));
      return script.invoke(2, between).complete(2, outcome).ok(2, kPoll, next).codes("kafka");
    };
    CHECK(with(kPoll, Outcome::ok) == violation);
    CHECK(with(kPoll, Outcome::failed) == violation);
    CHECK(with(kPoll, Outcome::unknown) == Codes{});
    CHECK(with(R"([["assign",null,["j","k"]]])", Outcome::ok) == violation);
    CHECK(with(R"([["assign",null,["j"]]])", Outcome::failed) == violation);
    CHECK(with(R"([["assign",null,["j"]]])", Outcome::ok) == Codes{});
    CHECK(with(R"([["subscribe",null,["k"]]])", Outcome::ok) == Codes{});
    CHECK(with(R"([["crash",null,null]])", Outcome::ok) == Codes{});

    const auto from = [&next](int offset) {
      return polled().ok(2, poll_from(0), got("[10,1]")).ok(2, poll_from(offset), next);
    };
    CHECK(from(11).codes("kafka") == violation);
    CHECK(from(skips ? 30 : 0).codes("kafka") == Codes{});
  }
}

TEST_CASE("kafka: a violation names the records involved") {
  const Report report =
      polled().ok(2, kPoll, got("[10,1]")).ok(2, kPoll, got("[30,3]")).check("kafka");
  REQUIRE(report.violations.size() == 1);
  CHECK(
      report.violations[0].says ==
      "process 2 polled 1 at offset 10 of key k and next 3 at offset 30, skipping 2 at offset 20");
  CHECK(report.violations[0].key == "k");
  CHECK(report.violations[0].evidence.size() == 3);
}

TEST_CASE("kafka: a client's sends get increasing offsets") {
  CHECK(sent().ok(1, send_of(4), "[25]").codes("kafka") == Codes{"nonmonotonic-send"});
  CHECK(sent()
            .ok(2, send_of(4), "[25]")
            .ok(3, kPoll, got("[10,1],[20,2],[25,4],[30,3]"))
            .codes("kafka") == Codes{});
  CHECK(Script().ok(1, R"([["send","k",1],["send","k",2]])", "[1,0]").codes("kafka") ==
        Codes{"int-nonmonotonic-send"});
  // A send that timed out may arrive after later ones, but not before earlier ones.
  CHECK(Script()
            .unknown(1, send_of(1))
            .ok(1, send_of(2), "[0]")
            .ok(2, kPoll, got("[0,2],[1,1]"))
            .codes("kafka") == Codes{});
  CHECK(Script()
            .ok(1, send_of(1), "[1]")
            .unknown(1, send_of(2))
            .ok(2, kPoll, got("[0,2],[1,1]"))
            .codes("kafka") == Codes{"nonmonotonic-send"});
}

TEST_CASE("kafka: a note says what was not checked") {
  CHECK(polled().check("kafka").notes.empty());
  CHECK(polled().ok(2, R"([["subscribe",null,["k"]]])").check("kafka").notes.size() == 1);
  CHECK(polled().failed(2, R"([["send","k",4],["poll",null,null]])").check("kafka").notes.size() ==
        1);
}

TEST_CASE("kafka: malformed operations and parameters are rejected") {
  for (const char* output : {"[3]", R"([{"k":3}])", R"([{"k":[[1]]}])", R"([{"k":[["1",1]]}])"}) {
    CHECK(misfit_text(Script().ok(1, kPoll, output), "kafka") != "");
  }
  CHECK(misfit_text(Script().ok(1, poll_from(0), got("[null,1]")), "kafka") != "");
  CHECK(misfit_text(Script().ok(1, send_of(1), R"(["0"])"), "kafka") != "");
  CHECK(misfit_text(Script().ok(1, R"([["assign",null,7]])"), "kafka") != "");
  CHECK(misfit_text(sent().unknown(2, send_of(1)), "kafka") != "");
  Script run = Script().ok(1, send_of(1));
  run.history.place = History::Place::request;
  CHECK(misfit_text(run, "kafka") != "");
  CHECK(params_problem_text("kafka", {{"key-count", "0"}}) != "");
  CHECK(params_problem_text("kafka", {{"max-writes-per-key", "0"}}) != "");
}

TEST_CASE("kafka: a correct store passes, whatever offsets it lists as committed") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    Logs logs(seed % 2 == 0 ? Bug::none : Bug::wild_commits);
    const ToyRun run(logs, {.model = "kafka",
                            .settings = {{"max-writes-per-key", "8"}},
                            .seed = seed,
                            .steps = 400,
                            .has_final = seed % 3 != 0});
    CHECK(run.codes() == (seed % 3 != 0 ? Codes{} : Codes{"unknown"}));
  }
}

TEST_CASE("kafka: typical mistakes fail") {
  for (std::uint64_t seed = 1; seed <= 2; ++seed) {
    const auto finds = [seed](Bug bug, const std::string& code) {
      Logs logs(bug);
      return ToyRun(logs, {.model = "kafka", .seed = seed}).finds(code);
    };
    CHECK(finds(Bug::reuses_offset, "inconsistent-offsets"));
    CHECK(finds(Bug::appends_twice, "duplicate"));
    CHECK(finds(Bug::drops, "lost-write"));
    CHECK(finds(Bug::hides_tail, "unseen"));
    CHECK(finds(Bug::keeps_failed, "G1a"));
    CHECK(finds(Bug::skips_first, "poll-skip"));
    CHECK(finds(Bug::repeats_last, "nonmonotonic-poll"));
    CHECK(finds(Bug::reverses, "int-nonmonotonic-poll"));
  }
}

TEST_CASE("kafka: the generator survives answers of any form") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    Logs logs(Bug::returns_junk);
    CHECK(misfit_text(ToyRun(logs, {.model = "kafka", .seed = seed}).script, "kafka") != "");
  }
}

}  // namespace rejoin::sim::history::testing::kafka_test
