// What `rejoin check` says of histories from elsewhere, and of files that are none.
#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "reports/export/history.hpp"
#include "sim/history/transport.hpp"
#include "tests/support/process.hpp"

namespace rejoin::check_test {

namespace {

using Json = nlohmann::json;

bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

Json judged(const test::Scratch& scratch, const std::string& text, std::vector<std::string> flags) {
  flags.insert(flags.begin(), {"check", scratch.write("history", text), "--format", "json"});
  const test::Finished finished = test::rejoin(flags);
  INFO(finished.err);
  REQUIRE(finished.status < 2);
  Json out = Json::parse(finished.out);
  CHECK((finished.status == 0) == (out["verdict"] == "pass"));
  return out;
}

std::string verdict(const std::string& text, const std::vector<std::string>& flags = {}) {
  const test::Scratch scratch;
  return judged(scratch, text, flags)["verdict"];
}

// The sequence of an etcd test, as Jepsen writes it.
std::string event(int process, const std::string& type, const std::string& f,
                  const std::string& value) {
  return "{:type :" + type + ", :f :" + f + ", :value " + value + ", :process " +
         std::to_string(process) + "}\n";
}
std::string done(int process, const std::string& f, const std::string& value) {
  return event(process, "invoke", f, f == "read" ? "nil" : value) + event(process, "ok", f, value);
}

const std::vector<std::string> kSessions = {"--check", "monotonic-reads"};

const std::string kWriteSkew = event(0, "invoke", "txn", "[[:r 1 nil] [:append 2 1]]") +
                               event(1, "invoke", "txn", "[[:r 2 nil] [:append 1 1]]") +
                               event(0, "ok", "txn", "[[:r 1 []] [:append 2 1]]") +
                               event(1, "ok", "txn", "[[:r 2 []] [:append 1 1]]");

}  // namespace

TEST_CASE("a register is linearizable or not, in Jepsen's words") {
  const std::string good = done(0, "write", "1") + done(1, "read", "1") + done(0, "cas", "[1 2]") +
                           done(1, "read", "2") + done(1, "write", "1") + done(0, "read", "1");
  CHECK(verdict(good) == "pass");
  CHECK(verdict(good + done(2, "read", "2")) == "fail");
  CHECK(verdict(good + done(2, "cas", "[2 3]")) == "fail");
  // Refused, and unknown for ever.
  const std::string refused = event(2, "invoke", "cas", "[1 3]") + event(2, "fail", "cas", "[1 3]");
  CHECK(verdict(good + refused + done(0, "read", "1")) == "pass");
  CHECK(verdict(good + refused + done(0, "read", "3")) == "fail");
  const std::string unknown = event(2, "invoke", "cas", "[1 3]") + event(2, "info", "cas", "[1 3]");
  CHECK(verdict(good + unknown + done(0, "read", "1") + done(0, "read", "3")) == "pass");
  CHECK(verdict(good + unknown + done(0, "read", "3") + done(0, "read", "1")) == "fail");
}

TEST_CASE("a history in which every change failed proves nothing") {
  const std::string refused = event(0, "invoke", "write", "1") + event(0, "fail", "write", "1");
  CHECK(verdict(refused + done(1, "read", "nil")) == "vacuous");
  CHECK(verdict(refused + done(1, "read", "1")) == "fail");
  CHECK(verdict(refused + done(0, "write", "2") + done(1, "read", "2")) == "pass");
}

TEST_CASE("violations in a history have the codes that they have in a run") {
  const test::Scratch scratch;
  const auto first = [&](const std::string& more, const std::vector<std::string>& flags = {}) {
    const std::string before = done(0, "write", "1") + done(0, "write", "2");
    return Json(judged(scratch, before + more, flags)["violations"][0]);
  };
  const Json stale = first(done(1, "read", "1"));
  CHECK(stale["code"] == "unexplained-read");
  CHECK(stale["fields"]["value"] == "1");
  CHECK(first(done(1, "read", "nil"))["code"] == "not-found");
  CHECK(first(done(1, "read", "7"))["code"] == "unwritten-value");
  const std::string refused = event(2, "invoke", "write", "3") + event(2, "fail", "write", "3");
  CHECK(first(refused + done(1, "read", "3"))["code"] == "refused-write-read");
  CHECK(first(done(1, "read", "1"), {"--check", "no-stale-read"})["code"] == "old-version");
}

TEST_CASE("a linearizability failure names the operations that conflict") {
  const test::Scratch scratch;
  const auto says = [&](const std::string& text) {
    const Json violation = judged(scratch, text, {})["violations"][0];
    const std::string key = violation["key"];
    std::string out = violation["says"];
    for (auto at = out.find(key); at != std::string::npos; at = out.find(key)) {
      out.replace(at, key.size(), "K");
    }
    REQUIRE(out.starts_with("Not linearizable: "));
    return out.substr(out.find(": ") + 2);
  };
  const std::string one = done(0, "write", "1");
  const std::string two = one + done(0, "write", "2");
  CHECK(says(two + done(1, "read", "1")) ==
        "process 1 read `1` from K at line 6, after the write of `2` was acknowledged at line 4");
  CHECK(
      says(one + event(0, "invoke", "write", "2") + done(1, "read", "2") + done(2, "read", "1")) ==
      "process 2 read `1` from K at line 7, after process 1 had already read the newer result `2` "
      "at line 5");
  CHECK(says(one + done(1, "read", "7")) ==
        "process 1 read `7` from K at line 4, but no other operation wrote `7`");
  CHECK(says(done(1, "read", "1") + one) ==
        "process 1 read `1` from K at line 2, before the first write of `1` began at line 3");
  CHECK(says(two + done(1, "cas", "[1 3]")) ==
        "process 1 changed K from `1` to `3` at line 6, after the write of `2` was acknowledged at "
        "line 4");
  // The write of 2 is no reason: 1 was written again after it.
  CHECK(says(two + one + done(0, "write", "3") + done(1, "read", "1"))
            .ends_with("the write of `3` was acknowledged at line 8"));
  CHECK(says(one + event(1, "invoke", "cas", "[1 2]") + done(2, "cas", "[1 3]") +
             event(1, "ok", "cas", "[1 2]")) ==
        "these operations have no valid order: process 0 wrote `1` to K at line 2, process 1 "
        "changed K from `1` to `2` at line 6 and process 2 changed K from `1` to `3` at line 5");
}

TEST_CASE("check fits on a screen, unless the verdicts and their causes need more") {
  const test::Scratch scratch;
  std::string text;
  for (int key = 0; key < 50; ++key) {
    const std::string name = "[k" + std::to_string(key);
    text += done(0, "write", name + " 1]") + done(0, "write", name + " 2]") +
            event(0, "invoke", "read", name + " nil]") + event(0, "ok", "read", name + " 1]");
  }
  for (const std::size_t files : {1U, 20U}) {
    std::vector<std::string> words(files, scratch.write("history", text));
    words.insert(words.begin(), "check");
    words.insert(words.end(), {"--check", "linearizable", "--check", "no-stale-read", "--check",
                               "read-your-writes"});
    const test::Finished found = test::rejoin(words);
    CAPTURE(found.out);
    CHECK(found.status == 1);
    CHECK(algo::count(found.out + found.err, '\n') <= (files == 1 ? 35 : 10 * 20));
    std::size_t causes = 0;
    for (auto at = found.out.find("Not linearizable"); at != std::string::npos;
         at = found.out.find("Not linearizable", at + 1))
      ++causes;
    CHECK(causes == files);
    CHECK(has(found.out, "\n  Not linearizable: process 0 read `1` from k0"));
  }
}

TEST_CASE("nil is nothing, the first value can be said, and so can that nil means nothing") {
  const std::string late = done(0, "write", "1") + done(1, "read", "nil");
  CHECK(verdict(done(1, "read", "nil") + done(0, "write", "1") + done(1, "read", "1")) == "pass");
  CHECK(verdict(late) == "fail");
  CHECK(verdict(done(0, "read", "1") + late, {"--nil-unknown"}) == "fail");
  CHECK(verdict(done(0, "write", "1") + done(1, "read", "1") + late, {"--nil-unknown"}) == "pass");
  const std::string zero = done(0, "read", "0") + done(0, "cas", "[0 1]") + done(0, "read", "1");
  CHECK(verdict(zero) == "fail");
  CHECK(verdict(zero, {"--initial", "0"}) == "pass");
  CHECK(verdict(zero, {"--initial", "0", "--check", "no-stale-read"}) == "pass");
  CHECK(verdict(zero + done(0, "read", "0"), {"--initial", "0", "--check", "no-stale-read"}) ==
        "fail");
}

TEST_CASE("each key of jepsen.independent is judged by itself, and evidence names its lines") {
  const test::Scratch scratch;
  const std::string file = scratch.write(
      "history.edn",
      "{:process 0, :type :invoke, :f :write, :value [a 1], :time 1000000, :index 0}\n"
      "{:process :nemesis, :type :info, :f :start, :value nil, :time 1500000, :index 1}\n"
      "{:process 0, :type :ok, :f :write, :value [a 1], :time 2000000, :index 2}\n"
      "{:process 1, :type :invoke, :f :read, :value [b nil], :time 3000000, :index 3}\n"
      "{:process 1, :type :ok, :f :read, :value [b nil], :time 4000000, :index 4}\n"
      "{:process 1, :type :invoke, :f :read, :value [a nil], :time 5000000, :index 5}\n"
      "{:process 1, :type :ok, :f :read, :value [a nil], :time 6000000, :index 6}\n");
  const test::Finished found = test::rejoin({"check", file, "-v"});
  CHECK(found.status == 1);
  CHECK_MESSAGE(has(found.out, "FAIL " + file + ": linearizable was violated (model"), found.out);
  CHECK_MESSAGE(
      has(found.out, "Not linearizable: process 1 read nothing from a at 0.006s (line 7)"),
      found.out);
  CHECK_MESSAGE(has(found.out, "- lines 1 to 3, 0.001s to 0.002s, process 0: writes `1`\n"),
                found.out);
  CHECK_MESSAGE(has(found.out, "- lines 6 to 7, 0.005s to 0.006s, process 1: reads nothing\n"),
                found.out);
  CHECK_FALSE(has(found.out, " from b "));
}

TEST_CASE("Jepsen's files are read as they are: in a vector, tagged, commented, from Windows") {
  const std::string plain = done(0, "write", "1") + done(1, "read", "2");
  CHECK(verdict("[" + plain + "]") == "fail");
  CHECK(verdict("; a test\n(" + plain + ") #_ (ignored)") == "fail");
  CHECK(verdict("#jepsen.history.Op" + plain) == "fail");
  std::string windows = "\xEF\xBB\xBF";
  for (const char c : plain) windows += c == '\n' ? std::string("\r\n") : std::string(1, c);
  CHECK(verdict(windows) == "fail");
  const std::string noise =
      R"({:process 0, :type :invoke, :f :write, :value "1", :error #error{:via [1]}, :c \a}
{:process 0, :type :ok, :f :write, :value "1", :at #inst "2026-01-01", :set #{1 {:a 1}}}
)";
  CHECK(verdict(noise + done(1, "read", "1")) == "pass");
}

TEST_CASE("JSON lines need four words, and operations of one moment are concurrent") {
  const std::string write = R"({"client":1,"op":"write","input":1,"call":0,"return":5})"
                            "\n";
  const auto read = [](int client, const std::string& output, int call, int end) {
    return R"({"client":)" + std::to_string(client) + R"(,"op":"read","output":)" + output +
           R"(,"call":)" + std::to_string(call) + R"(,"return":)" + std::to_string(end) + "}\n";
  };
  CHECK(verdict(write + read(2, "1", 6, 7)) == "pass");
  CHECK(verdict(read(2, "\"1\"", 6, 7) + write) == "pass");  // in any order, and as text
  CHECK(verdict(write + read(2, "null", 6, 7)) == "fail");
  CHECK(verdict(write + read(2, "null", 5, 7)) == "pass");
  CHECK(verdict(write + read(1, "null", 5, 7)) == "fail");
  const std::string cas = R"({"client":"b","op":"cas","input":[1,2],"call":6,"return":null})"
                          "\n";
  CHECK(verdict(write + cas + read(1, "2", 8, 9) + read(1, "2", 10, 11)) == "pass");
  CHECK(verdict(write + cas + read(1, "2", 8, 9) + read(1, "1", 10, 11)) == "fail");
}

TEST_CASE(
    "other invariants judge what sessions saw, and nothing that a repeated value leaves open") {
  const std::string at_once = event(0, "invoke", "write", "1") + done(2, "write", "2") +
                              event(0, "ok", "write", "1") + done(1, "read", "2");
  CHECK(verdict(at_once + done(1, "read", "1"), kSessions) == "pass");
  const std::string later = done(0, "write", "1") + done(0, "write", "2") + done(1, "read", "2");
  CHECK(verdict(later + done(1, "read", "1"), kSessions) == "fail");
  CHECK(verdict(later + done(2, "read", "1"), {"--check", "monotonic-reads"}) == "vacuous");
  CHECK(verdict(later + done(2, "read", "1"), {"--check", "no-stale-read"}) == "fail");
  // The second 1 may be what the last read shows.
  const std::string again = event(3, "invoke", "write", "1");
  CHECK(verdict(later + again + done(1, "read", "1"), kSessions) == "pass");
  CHECK(verdict(later + again + done(1, "read", "1"), {"--check", "no-stale-read"}) == "pass");
  // The first read may have shown the first 1: then the second read is newer.
  CHECK(verdict(done(0, "write", "1") + done(0, "write", "2") + again + done(1, "read", "1") +
                    event(3, "ok", "write", "1") + done(1, "read", "2"),
                {"--check", "monotonic-reads"}) == "pass");
}

TEST_CASE("counters and sets have judges of their own") {
  const std::string counter = done(0, "add", "1") + done(1, "add", "2");
  CHECK(verdict(counter + done(0, "read", "3")) == "pass");
  CHECK(verdict(counter + done(0, "read", "2")) == "fail");
  const std::string set = done(0, "add", "\"a, b\"") + done(1, "add", "2");
  CHECK(verdict(set + done(0, "read", "#{2 \"a, b\"}")) == "pass");
  CHECK(verdict(set + done(0, "read", "[2]")) == "fail");
}

TEST_CASE("what a run exports is judged as the run was" * doctest::test_suite("extended")) {
  const test::Scratch scratch;
  const auto keys_of = [](const std::string& out) {
    TreeSet<std::string> keys;
    const Json record = Json::parse(out);
    for (const Json& each : record["violations"]) {
      if (each["invariant"] == "linearizable") keys.insert(each["key"].get<std::string>());
    }
    return keys;
  };
  std::size_t broke = 0;
  for (int seed = 1; seed <= 6; ++seed) {
    std::vector<std::string> words = {"run", "scenarios/fuzz/wiped.yaml", "--no-expect"};
    words.insert(words.end(), {"--seed", std::to_string(seed), "--set", "check=linearizable"});
    words.insert(words.end(), {"--sync", "none", "--format", "json"});
    for (const char* const kind : {"edn", "jsonl"}) {
      words.insert(words.end(), {"--out", std::string(kind) + "=" + scratch.path(kind)});
    }
    const TreeSet<std::string> expected = keys_of(test::rejoin(words).out);
    for (const char* const kind : {"edn", "jsonl"}) {
      const test::Finished found = test::rejoin({"check", scratch.path(kind), "--format", "json"});
      INFO(seed, kind, found.err);
      REQUIRE(found.status < 2);
      CHECK(keys_of(found.out) == expected);
    }
    broke += expected.size();
  }
  CHECK(broke > 0);
}

TEST_CASE("a file that is no history is refused with its place, and judged not at all") {
  const test::Scratch scratch;
  const std::string invoke = event(0, "invoke", "read", "nil");
  const std::string json = R"({"client":1,"op":"write","input":1,"call":0,"return":5})";
  const std::vector<std::pair<std::string, std::string>> files = {
      {"", ":1:1: error: this file contains no operations"},
      {invoke + "{:type :ok, :f :re", ":2:1: error: the file ends before this form is closed"},
      {"[" + invoke, ":1:1: error: the file ends before this form is closed"},
      {invoke + invoke,
       ":2:1: error: process 0 begins an operation, but the one that it began on line 1 has not "
       "ended"},
      {event(0, "ok", "read", "1"), ":1:1: error: process 0 has no open operation to complete"},
      {event(0, "invok", "read", "1"), ":1:8: error: unknown :type `:invok`"},
      {event(0, "invoke", "lock", "1"), ":1:20: error: unknown operation `:lock`"},
      {done(0, "write", "1") + done(0, "enqueue", "1"), ":3:1: error: this history mixes models"},
      {invoke + event(0, "ok", "write", "1"),
       ":2:1: error: process 0 ends `:write`, but began `:read` on line 1"},
      {"{:valid? true}", ":1:1: error: this map has no :type, so it is not an operation"},
      {"{:process 0, :type :invoke, :f :read, :time 90000000}\n"
       "{:process 0, :type :ok, :f :read, :value 1, :time 5}\n",
       ":2:1: error: time runs backwards: this ended at :time 5, after an event at 90000000"},
      {json + "\n{\"client\":1,\"op\":\"wri",
       ":2:1: error: the file ends in the middle of this line"},
      {json + "\n{\"client\":1,}\n" + json, ":2:13: error: invalid JSON"},
      {R"({"client":1,"op":"write","input":1,"call":0,"retrun":5})",
       ":1:45: error: unknown key `retrun`\n"},
      {R"({"client":1,"op":"write","input":1,"call":7,"return":5})",
       ":1:45: error: time runs backwards: the operation returned at 5, but was called at 7"},
      {R"({"client":1,"op":"raed","call":0,"return":5})", ":1:13: error: unknown operation `raed`"},
      {R"({"client":1,"op":"read","call":0,"return":5})",
       ":1:1: error: this read returned, but has no `output`"},
  };
  for (const auto& [text, error] : files) {
    const std::string file = scratch.write("history", text);
    const test::Finished finished = test::rejoin({"check", file});
    INFO(text);
    CHECK(finished.status == 2);
    CHECK(finished.out.empty());
    CHECK_MESSAGE(finished.err.starts_with(file + error), finished.err);
  }
}

TEST_CASE("an invariant that needs more than a history is refused with those that do not") {
  const test::Scratch scratch;
  const std::string file = scratch.write("history", done(0, "write", "1"));
  const test::Finished more = test::rejoin({"check", file, "--check", "replicas-converge"});
  CHECK(more.status == 2);
  CHECK(has(more.err, "`replicas-converge` needs more than a history"));
  CHECK(has(more.err, "linearizable, "));
  const test::Finished none = test::rejoin({"check", file, "--check", "no-stale-reads"});
  CHECK(has(none.err, "did you mean `no-stale-read`?"));
  const test::Finished timeless = test::rejoin({"check", file, "--check", "bounded-staleness"});
  CHECK(timeless.status == 2);
  CHECK(has(timeless.err, "has no times"));
  CHECK(test::rejoin({"check", file}).status == 1);  // nothing was read
}

TEST_CASE("a read is not blamed on a failed operation that began after it") {
  const test::Scratch scratch;
  const auto report = [&](const std::string& model, const std::string& history) {
    return judged(scratch, history, {"--model", model})["violations"].at(0).dump();
  };
  const auto failed = [](const std::string& f, const std::string& value) {
    return event(2, "invoke", f, value) + event(2, "fail", f, value);
  };
  const auto seen = [](const std::string& f, const std::string& input, const std::string& output) {
    return event(1, "invoke", f, input) + event(1, "ok", f, output);
  };
  const std::string read = seen("read", "nil", "5");
  CHECK(has(report("register", failed("write", "5") + read), "that write was rejected"));
  for (const std::string& later : {failed("write", "5"), seen("write", "5", "5")}) {
    CHECK(has(report("register", read + later), "--set initial=5"));
    CHECK_FALSE(has(report("register", read + later), "rejected"));
    CHECK(verdict(read + later, {"--set", "initial=5"}) != "fail");
  }
  CHECK(has(report("set", seen("read", "nil", "[5]") + failed("add", "5")), "began only"));
  CHECK(has(report("queue", seen("dequeue", "nil", "5") + failed("enqueue", "5")),
            "before its enqueue began"));
  const std::string transactions =
      seen("txn", "[[:r 1 nil]]", "[[:r 1 5]]") + failed("txn", "[[:w 1 5]]");
  CHECK(has(report("rw-register", transactions), "before any write of 5 had begun"));
  CHECK(has(report("multi-register", transactions), "--set initial=5"));
}

TEST_CASE("the first line names the model, and the first screen explains the shortest cycle") {
  const test::Scratch scratch;
  const std::string file = scratch.write("h", kWriteSkew);
  const test::Finished inferred = test::rejoin({"check", file});
  CAPTURE(inferred.out);
  CHECK(inferred.status == 1);
  const std::string first = inferred.out.substr(0, inferred.out.find('\n'));
  CHECK(first.ends_with("(model list-append, inferred)"));
  const Json found = judged(scratch, kWriteSkew, {"--model", "list-append"});
  CHECK(found["model"] == "list-append");
  CHECK(found["metrics"].is_object());
  CHECK(found["violations"][0]["code"] == "G2-item");
  CHECK(algo::count(inferred.out, '\n') >= 7);
  CHECK(has(inferred.out, "\n    - "));
  CHECK_FALSE(has(test::rejoin({"check", file, "--model", "list-append"}).out, "inferred"));
}

TEST_CASE("flags set the parameters of the checker") {
  CHECK(verdict(kWriteSkew, {"--consistency-models", "snapshot-isolation"}) == "pass");
  CHECK(verdict(kWriteSkew, {"--consistency-models", "read-committed,serializable"}) == "fail");
  CHECK(verdict(kWriteSkew, {"--set", "consistency_models=read-committed"}) == "pass");
  CHECK(verdict(kWriteSkew, {"--check", "transactions-are-isolated"}) == "fail");
  const std::string stale =
      done(0, "add", "1") + done(1, "read", "#{}") + done(0, "add", "2") + done(1, "read", "[1 2]");
  CHECK(verdict(stale) == "fail");
  CHECK(verdict(stale, {"--final-reads"}) == "pass");
  CHECK(verdict(stale, {"--set", "reads=final"}) == "pass");
  CHECK(verdict(stale + done(2, "read", "[2]"), {"--final-reads"}) == "fail");
}

TEST_CASE("a flag that cannot apply to the history is rejected") {
  const test::Scratch scratch;
  const std::string lists = scratch.write("lists", kWriteSkew);
  const std::string one = scratch.write("one", done(0, "write", "1") + done(0, "cas", "[1 2]"));
  const std::string sum = scratch.write("sum", done(0, "add", "1") + done(0, "read", "1"));
  const std::vector<std::pair<std::vector<std::string>, std::string>> commands = {
      {{lists, "--initial", "0"}, "--initial does not apply"},
      {{lists, "--nil-unknown"}, "--nil-unknown does not apply"},
      {{lists, "--check", "no-stale-read"}, "--check no-stale-read does not apply"},
      {{lists, "--check", "linearizable"}, "--check linearizable does not apply"},
      {{lists, "--set", "key-count=3"}, "is not a parameter of the checker"},
      {{lists, "--set", "reads=final"}, "--set reads does not apply"},
      {{lists, "--set", "reads"}, "is not NAME=VALUE"},
      {{lists, "--consistency-models", "serialisable"}, "serializable"},
      {{lists, "--model", "register"}, "models that fit this history: list-append"},
      {{lists, "--model", "list-apend"}, "list-append"},
      {{one, "--final-reads"}, "--final-reads does not apply"},
      {{one, "--consistency-models", "serializable"}, "--consistency-models does not apply"},
      {{one, "--check", "transactions-are-isolated"}, "does not apply"},
      {{sum, "--set", "reads=some"}, "`some` is not valid for `reads`"},
      {{sum, "--final-reads", "--set", "reads=all"}, "set the same parameter"},
      {{sum, "--final-reads", "--check", "no-stale-read"}, "the invariants of --check"}};
  for (auto [words, error] : commands) {
    words.insert(words.begin(), "check");
    const test::Finished finished = test::rejoin(words);
    CHECK_MESSAGE(finished.status == 2, error);
    CHECK_MESSAGE(has(finished.err, error), finished.err);
  }
}

TEST_CASE("a search that exceeds its budget is unknown, and a history without clients is vacuous") {
  const std::string text = done(0, "write", "1") + done(0, "write", "2") + done(1, "read", "2");
  CHECK(verdict(text) == "pass");
  CHECK(verdict(text, {"--set", "memory=8B"}) == "unknown");
  CHECK(verdict("{:process :nemesis, :type :info, :f :kill}") == "vacuous");
  CHECK(verdict("{:process :nemesis, :type :info, :f :kill}", kSessions) == "vacuous");
}

TEST_CASE("a history in UTF-16 has the verdict that it has in UTF-8") {
  for (const std::string& text :
       {kWriteSkew, std::string("0\t:invoke\t:read\tnil\r\n0\t:ok\t:read\t1\r\n")}) {
    std::string wide = "\xFF\xFE";
    for (const char c : text) wide += {c, '\0'};
    CHECK(verdict(wide) == "fail");
  }
}

TEST_CASE("every export of a run with several workloads is checked with the run's parameters") {
  RunRecord record;
  const auto add = [&record](std::uint32_t client, const std::string& model,
                             const std::string& request, const std::string& answer) {
    Operation& operation = record.history.emplace_back();
    operation.id = {ClientId(client), record.history.size()};
    operation.kind = OperationKind::transaction;
    operation.key = sim::history::request_key(model, false);
    operation.value = request;
    operation.invoked = MonotonicTime(std::chrono::seconds(record.history.size()));
    operation.returned = operation.invoked + std::chrono::milliseconds(1);
    operation.result = ResultKind::value;
    operation.others = {answer};
  };
  add(1, "bank", R"([["transfer",null,{"from":0,"to":1,"amount":5}]])", "[null]");
  add(1, "bank", R"([["read",null,null]])", R"([{"0":-5,"1":5}])");
  add(1, "list-append", R"([["append",1,1]])", "undecodable");
  add(1, "list-append", R"([["append",1,2]])", "[null]");
  add(2, "list-append", R"([["read",1,null]])", "[[]]");
  using sim::history::Datum;
  const reports::CheckerParams weaker = {
      {"list-append",
       Datum::map({Datum::text("consistency_models"), Datum::text("serializable")})}};
  const test::Scratch scratch;
  for (const reports::CheckerParams& params : {reports::CheckerParams(), weaker}) {
    using reports::EdnTerms;
    for (const std::string& text : {reports::history_edn(record, EdnTerms::registers, params),
                                    reports::history_edn(record, EdnTerms::transactions, params),
                                    reports::history_edn(record, EdnTerms::all, params),
                                    reports::history_jsonl(record, params)}) {
      CAPTURE(text);
      const Json found = judged(scratch, text, {});
      CHECK(found["model"] == "bank, list-append");
      CHECK(found["operations"] == 5);
      CHECK(found["verdict"] == (params.empty() ? "fail" : "pass"));
    }
  }
}

}  // namespace rejoin::check_test
