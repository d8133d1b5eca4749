// Imported histories: each format, the conventions of Jepsen, bad input, and exports.
#include "sim/history/formats/export.hpp"
#include "sim/history/formats/models.hpp"
#include "tests/sim/history/histories.hpp"

namespace rejoin::sim::history::formats_test {
namespace {

using formats::Settings;

// `MODEL: VERDICT` for each check, followed by the notes; or `line N: ERROR; HINT`.
std::string outcome(std::string_view text, std::string_view model = "",
                    const Settings& settings = {}) {
  const auto failure = [text](const SyntaxError& error) {
    return "line " + std::to_string(formats::line_at(text, error.at)) + ": " + error.what + "; " +
           error.hint;
  };
  auto imported = formats::read_history(text, {.model = Workloads::find(model)});
  if (!imported) return failure(imported.error());
  const auto plan = formats::plan_checks(*std::move(imported), {Workloads::find(model), settings});
  if (!plan) return failure(plan.error());
  std::string out;
  for (const formats::PlannedCheck& each : plan->checks) {
    const Report report = check(*each.model, each.history, each.params);
    out += (out.empty() ? "" : ", ") + std::string(each.model->name) +
           (!report.violations.empty()  ? ": fail"
            : !report.undecided.empty() ? ": unknown"
            : report.checked == 0       ? ": vacuous"
                                        : ": pass");
  }
  for (const std::string& note : plan->notes) out += "; " + note;
  return out;
}

// The outcome must begin with the expected text.
void expect(const std::string& text, std::string_view expected, std::string_view model = "") {
  CAPTURE(text);
  const std::string found = outcome(text, model);
  CHECK_MESSAGE(found.starts_with(expected), found);
}

std::string event(int process, const std::string& type, const std::string& f,
                  const std::string& value, const std::string& more = "") {
  return "{:process " + std::to_string(process) + " :type :" + type + " :f :" + f + " :value " +
         value + " " + more + "}\n";
}
std::string ok(const std::string& f, const std::string& asked, const std::string& answer,
               const std::string& more = "") {
  return event(0, "invoke", f, asked, more) + event(0, "ok", f, answer, more);
}
std::string did(const std::string& f, const std::string& value, const std::string& more = "") {
  return ok(f, value, value, more);
}
std::string read(const std::string& answer, const std::string& more = "") {
  return ok("read", "nil", answer, more);
}
std::string line(const std::string& fields, const std::string& call, const std::string& end) {
  return R"({"client":1,)" + fields + R"(,"call":)" + call + R"(,"return":)" + end + "}\n";
}

}  // namespace

TEST_CASE("formats: a history has one verdict in every syntax") {
  for (const std::string seen : {"4", "5"}) {
    const std::string verdict = seen == "4" ? "register: pass" : "register: fail";
    const auto object = [](const std::string& type, const std::string& f,
                           const std::string& value) {
      return R"({"process":0,"type":")" + type + R"(","f":")" + f + R"(","value":)" + value + "}";
    };
    const auto json = [&](const std::string& between) {
      return object("invoke", "write", "4") + between + object("ok", "write", "4") + between +
             R"({"process":"nemesis","type":"info"})" + between + object("invoke", "read", "null") +
             between + object("ok", "read", seen);
    };
    const auto log = [&](const std::string& before) {
      return before + "0\t:invoke\t:write\t4\n" + before + "0 :ok  :write 4\n" + before +
             ":nemesis\t:info\t:cut\tall [of it\n" + before + "0\t:invoke\t:read\tnil\n" + before +
             "0\t:ok\t:read\t" + seen + "\n";
    };
    for (const std::string& text :
         {did("write", "4") + read(seen), did("write", "4N") + read(seen, ":error [##NaN ##-Inf]"),
          json("\n"), "[" + json(",") + "]", " [\n" + json(",\n") + "\n]\n", log(""),
          "INFO jepsen.core - starting\n" + log("INFO  jepsen.util - ") + "7 :keys were checked\n",
          log("2026-01-01 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ")}) {
      CAPTURE(text);
      CHECK(outcome(text) == verdict);
    }
  }
}

TEST_CASE("formats: the model of each workload is inferred, and finds a wrong answer") {
  struct Case {
    std::string model, before, f, asked, right, wrong;
  };
  const std::vector<Case> cases = {
      {"register", did("write", "[3 1]"), "read", "[3 nil]", "[3 1]", "[3 nil]"},
      {"register", did("txn", "[[:w 3 1]]"), "txn", "[[:r 3 nil]]", "[[:r 3 1]]", "[[:r 3 nil]]"},
      {"cas-register", did("write", "1") + did("cas", "[1 2]"), "read", "nil", "2", "1"},
      {"kv", ok("get", "nil", "\"\"") + did("put", "\"1\""), "get", "nil", "\"1\"", "\"\""},
      {"kv", did("append", "\"a\"") + did("append", "\"b\""), "get", "nil", "\"ab\"", "\"ba\""},
      {"counter", did("add", "2") + did("add", "-5"), "read", "nil", "-3", "2"},
      {"set", did("add", "2") + did("add", "5"), "read", "nil", "#{5 2}", "[5]"},
      {"set", did("broadcast", "2") + read("[]") + did("broadcast", "5"), "read", "nil", "[2 5]",
       "[5]"},
      {"unique-ids", ok("generate", "nil", "8"), "generate", "nil", "\"8\"", "8"},
      {"queue", did("enqueue", "1") + did("enqueue", "2") + ok("dequeue", "nil", "1"), "drain",
       "nil", "[2]", "[]"},
      {"bank", read("{0 4, 1 6}") + did("transfer", "{:from 0 :to 1 :amount 1}"), "read", "nil",
       "{0 3, 1 7}", "{0 3, 1 6}"},
      {"list-append", did("txn", "[[:append 1 \"a\"]]"), "txn", "[[:r 1 nil]]", "[[:r 1 [\"a\"]]]",
       "[[:r 1 nil]]"},
      {"rw-register", did("write", "[[:w 7 1]]"), "read", "[[:r 7 nil] [:r 8 nil]]",
       "[[:r 7 1] [:r 8 nil]]", "[[:r 7 1] [:r 8 1]]"},
      {"kafka",
       did("assign", "[\"1\" \"2\"]") + ok("send", "[[:send \"1\" 6]]", "[[:send \"1\" [4 6]]]"),
       "poll", "[[:poll]]", "[[:poll {\"1\" [[4 6]]}]]", "[[:poll {\"1\" [[5 6]]}]]"},
      {"echo", "", "echo", "\"hi\"", "{:type \"echo_ok\" :echo \"hi\"}", "{:type \"echo_ok\"}"}};
  for (const Case& each : cases) {
    for (const std::string& model : {std::string(), each.model}) {
      expect(each.before + ok(each.f, each.asked, each.right), each.model + ": pass", model);
      expect(each.before + ok(each.f, each.asked, each.wrong), each.model + ": fail", model);
    }
  }
}

TEST_CASE("formats: reads of balances alone are a bank, not a register that nobody wrote") {
  expect(read("{0 3, 1 4}"), "bank: pass");
  expect(read("{0 3, 1 4}") + read("{0 3, 1 4}") + read("{0 3, 1 5}"), "bank: fail");
  expect(read("{0 3, 1 4}"), "register: fail", "register");
}

TEST_CASE("formats: a parameter selects a model that has it") {
  const std::string stale = did("txn", "[[:w 1 1]]") + event(1, "invoke", "txn", "[[:r 1 nil]]") +
                            event(1, "ok", "txn", "[[:r 1 nil]]");
  CHECK(outcome(stale) == "register: fail");
  CHECK(outcome(stale, "", {{"consistency_models", "serializable"}}) == "rw-register: pass");
}

TEST_CASE("formats: a :key field or a tuple names an independent object") {
  const std::string two = did("write", "1", ":key :a") + did("write", "2", ":key :b");
  expect(two + read("1", ":key :a"), "register: pass");
  expect(two + read("2", ":key :a"), "register: fail");
  expect(two + read("1"), "line 5: this operation has no :key");
  expect(
      two + event(0, "invoke", "read", "nil", ":key :a") + event(0, "ok", "read", "2", ":key :b"),
      "line 6: this ends with the :key");
  const std::string keyed = did("write", "[:a 1]");
  expect(keyed + read("[:a 1]"), "register: pass");  // one register that holds pairs
  expect(keyed + ok("read", "[:a nil]", "[:b 1]"), "line 4: this is an answer for key `:b`");
  expect(keyed + ok("read", "[:a nil]", "1"), "line 4: this answer has no key");
  expect(keyed + did("cas", "[1 2]") + ok("read", "[:a nil]", "[:a 2]"),
         "line 3: this operation has no key, but others have one, such as line 5");
}

TEST_CASE("formats: with keys, a cas may be [key old new]") {
  const std::string keyed = did("write", "[:a 1]");
  const std::string reads = ok("read", "[:a nil]", "[:a 2]");
  expect(keyed + did("cas", "[:a 1 2]") + reads, "cas-register: pass");
  expect(keyed + did("cas", "[:a 3 2]") + reads, "cas-register: fail");
  expect(keyed + did("cas", "[:b nil 2]") + reads, "cas-register: fail");
  expect(keyed + ok("cas", "[:a 1 2]", "[:a 1 3]") + reads, "line 4: this ends with the :value");
  expect(did("write", "1") + did("cas", "[:a 1 2]"),
         "line 3: the :value of a :cas must be [old new]");
}

TEST_CASE("formats: registers, counters and sets in one history are checked key by key") {
  const std::string changes = did("write", "[:r 1]") + did("increment", "[:c 2]") +
                              did("add", "[:s 3]") + ok("read", "[:r nil]", "[:r 1]") +
                              ok("read", "[:s nil]", "[:s #{3}]");
  CHECK(outcome(changes + ok("read", "[:c nil]", "[:c \"2\"]")) ==
        "register: pass, counter: pass, set: pass");
  CHECK(outcome(changes + ok("read", "[:c nil]", "[:c 1]")) ==
        "register: pass, counter: fail, set: pass");
  expect(changes + did("write", "[:c 1]"), "line 11: this history mixes models");
  expect(did("txn", "[[:append 1 1] [:r 1 nil]]") + did("txn", "[[:w 2 1] [:r 1 nil]]"),
         "line 3: this history mixes models");
}

TEST_CASE("formats: if a history marks final reads, only those must be complete") {
  for (const bool is_set : {false, true}) {
    const std::string model = is_set ? "set" : "counter";
    const std::string none = is_set ? "#{}" : "0";
    const std::string stale = did("add", "4") + read(none);
    const std::string whole = read(is_set ? "#{4}" : "4", ":final? true");
    expect(stale + whole, model + ": pass; only final reads must be complete");
    expect(stale + read(none, ":final? true"), model + ": fail");
    CHECK(outcome(stale + whole, "", {{"reads", "all"}}) == model + ": fail");
  }
}

TEST_CASE("formats: a failure has no effect, and an unknown outcome may have one") {
  const std::string invoke = event(1, "invoke", "write", "7");
  expect(invoke + event(1, "fail", "write", "7") + read("7"), "register: fail");
  CHECK(outcome(invoke + event(1, "info", "write", ":timeout") + read("nil") + read("7")) ==
        "register: pass");
  expect(invoke + read("7"),
         "register: pass; the file may be truncated: 1 operation never completed (line 1)");
}

TEST_CASE("formats: no truncation of a failing history passes silently") {
  const std::vector<std::string> texts = {
      did("write", "12") + read("123"),
      "0\t:invoke\t:write\t12\n0\t:ok\t:write\t12\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t123\n",
      line(R"("op":"write","input":12)", "0", "1") + line(R"("op":"read","output":123)", "2", "3"),
      R"([{"process":0,"type":"invoke","f":"read"},{"process":0,"type":"ok","f":"read","value":1}])"};
  for (const std::string& text : texts) {
    expect(text, "register: fail");
    for (std::size_t size = 0; size < text.size(); ++size) {
      CHECK_MESSAGE(outcome(text.substr(0, size)) != "register: pass", size);
    }
  }
}

TEST_CASE("formats: a field that could change the verdict is rejected, and others are reported") {
  const std::string invoke = event(0, "invoke", "read", "nil");
  const std::string answer = "{:process 0 :type :ok :f :read ";
  expect(invoke + answer + ":vaule 3}", "line 2: unknown field `:vaule`; did you mean `value`?");
  expect(invoke + answer + ":found 3}", "line 2: this `:read` is :ok, but has no :value");
  expect(invoke + answer + ":value nil :result 3}", "line 2: unknown field `:result`");
  expect(invoke + answer + ":value nil :value 3}", "line 2: this map has a key twice");
  expect(invoke + answer + ":value nil :final? 1}", "line 2: `final?` must be true or false");
  expect(invoke + "{:type :ok :f :read :value 3}", "line 2: an operation needs a :process");
  expect("{:process \"a\" :type :invoke :f :read}", "line 1: `a` is not a valid :process");
  expect("{:process 0 :type :invoke :f :write}", "line 1: this `:write` has no :value");
  expect("{:process 0 :type :invoke :value 1}", "line 1: this operation has no :f");
  CHECK(outcome(read("nil", ":node \"n1\" :error :slow :exception {:a 1}")) == "register: pass");
  CHECK(outcome(read("nil", ":shard 1")) == "register: pass; these fields were ignored: :shard");
}

TEST_CASE("formats: a completion must repeat its invocation") {
  expect(ok("write", "1", "2"), "line 2: this ends with the :value `2`");
  expect(ok("txn", "[[:w 1 1] [:r 2 nil]]", "[[:w 1 1]]"), "line 2: this ends with [[");
  expect(ok("txn", "[[:w 1 1] [:r 2 nil]]", "[[:w 1 1] [:r 3 nil]]"), "line 2: micro-operation 2");
  expect(ok("txn", "[[:append 1 1]]", "[[:append 1 2]]"), "line 2: micro-operation 1");
  expect(ok("send", "[[:send 1 1]]", "[[:send 1 [0 2]]]"), "line 2: micro-operation 1");
  expect(did("txn", "[[:swap 1 1]]"), "line 1: unknown operation `:swap`");
  expect(did("txn", "[1 2]"), "line 1: [1 2] is not a list of micro-operations");
}

TEST_CASE("formats: events may lack a process only if they do not overlap") {
  const std::string invoke = "{:type :invoke :value [[:r 1 nil] [:r 2 nil]]}\n";
  expect(invoke + "{:type :ok :value [[:r 1 nil] [:r 2 5]]}", "rw-register: fail; no event has");
  expect(invoke + invoke, "line 2: an operation needs a :process");
}

TEST_CASE("formats: a damaged line of a text log is not skipped") {
  const std::string start = "0\t:invoke\t:read\tnil\n";
  expect(start + "O\t:ok\t:read\t1\n", "line 2: this line is not an event");
  expect(start + "0\t:okay\t:read\t1\n", "line 2: unknown :type");
  expect(start + "0\t:ok\t:read\n\n", "line 2: this event has no valid :value");
  expect(start + "0\t:ok\t:read\t[1 2 ...]\n", "line 2: the log abbreviates this value");
  expect("O\t:invoke\t:write\t1\n" + start, "line 1: this line is not an event");
  expect(start + "0\t:fail\t:read\tnil\tan error\nof two lines\n", "register: vacuous");
  const std::string test = "jepsen.core: Relative time begins now\njepsen.util: " + start;
  expect(test + test, "line 3: a second test begins here");
  expect("just words\n", "line 1: this file contains no operations");
}

TEST_CASE("formats: all times of JSON lines have one unit") {
  const std::string writes = line(R"("op":"write","input":1)", "0", "0.5") +
                             line(R"("op":"write","input":2)", "1.25", "15e-1");
  const std::string stale = R"("op":"read","output":1)";
  expect(writes + line(stale, "2", "2.5"), "register: fail; some times have a fraction");
  CHECK(outcome(writes + line(stale, "0.75", "1.0")) == "register: pass");
  expect(writes + line(stale, "2000000000", "3000000000"), "line 3: this file mixes time units");
  expect(line(stale, "1e30", "1e31"), "line 1: the time in `call` is out of range");
  // One nanosecond apart, which a double cannot hold.
  expect(line(R"("op":"write","input":1)", "1700000000.0", "1700000000.000000001") +
             R"({"client":2,"op":"read","output":null,"call":1700000000.000000002,"return":2e9})",
         "register: fail");
}

TEST_CASE("formats: JSON lines say how each operation ended") {
  const std::string write = R"({"client":1,"op":"write","input":1,"call":0)";
  expect(write + R"(,"end":1})", "line 1: this operation has no `return`");
  expect(write + R"(,"return":null,"result":"ok"})", "line 1: the result is `ok`, but");
  expect(write + R"(,"return":1,"ok":false})", "line 1: unknown key `ok`");
  expect(write + R"(,"return":1,"output":false})", "line 1: the `output` false of this write");
  expect(write + R"(,"return":1,"error":"timeout"})", "line 1: this operation has an `error`");
  expect(write + R"(,"return":1,"level":"most"})", "line 1: unknown level `most`");
  const std::string first = write + ",\"return\":1}\n";
  expect(first + line(R"("key":1,"op":"read","output":1)", "2", "3"),
         "line 1: this operation has no `key`");
  const std::string unchanged = line(R"("op":"read","output":1)", "4", "5");
  expect(first + line(R"("op":"cas","input":[9,2],"output":false)", "2", "3") + unchanged,
         "cas-register: pass");
  expect(first + line(R"("op":"cas","input":[1,2],"output":false)", "2", "3") + unchanged,
         "cas-register: fail");
  expect(write + ",\"output\":" + std::string(100'000, '['), "line 1: JSON nested more than");
}

TEST_CASE("formats: JSON lines have transactions") {
  const std::string txn = R"("op":"txn","input":[["append",1,5],["read",1,null]])";
  expect(line(txn + R"(,"output":[null,[5]])", "0", "1"), "list-append: pass");
  expect(line(txn + R"(,"output":[null,[]])", "0", "1"), "list-append: fail");
  expect(line(txn, "0", "1"), "line 1: `output` must have one item for each");
  expect(line(R"("op":"txn","input":[["r",1,[5]]])", "0", "1"), "line 1: a read has no input");
}

TEST_CASE("formats: an exported operation of any model reads back as it was") {
  const std::vector<std::vector<std::string_view>> workloads = {
      {"kv", R"([["read",1,null]])", "[null]", R"([["append",1,"7"]])", "", R"([["read",1,null]])",
       R"(["7"])"},
      {"cas-register", R"([["cas",1,[null,2]]])", "[true]", R"([["cas",1,[3,4]]])", "[false]"},
      {"counter", R"([["increment",null,-2]])", "", R"([["read",null,null]])", "[-2]"},
      {"set", R"([["add",null,1]])", "", R"([["read",null,null]])", "[[1,2]]"},
      {"unique-ids", R"([["generate",null,null]])", R"([[1,"a"]])"},
      {"queue", R"([["enqueue",0,1]])", "", R"([["dequeue",0,null]])", "[null]"},
      {"list-append", R"([["append",1,5],["read",1,null]])", "[null,[5]]"},
      {"rw-register", R"([["write",1,5]])", "", R"([["read",1,null]])", "[5]"},
      {"kafka", R"([["send","9",5]])", "[0]", R"([["poll",null,{"9":0}]])", R"([{"9":[[0,5]]}])",
       R"([["commit",null,{"9":0}]])", "", R"([["list-committed",null,["8","9"]]])",
       R"([{"9":0}])"},
      {"echo", R"([["echo",null,"a"]])", R"([{"echo":"a"}])"}};
  for (const std::vector<std::string_view>& words : workloads) {
    testing::Script script;
    for (std::size_t i = 1; i < words.size(); i += 2) {
      script.final_ok(1, words[i], words[i + 1]).failed(1, words[i]).unknown(1, words[i]);
    }
    const Workload* const model = Workloads::find(words[0]);
    REQUIRE(model != nullptr);
    std::string text;
    for (const Op& op : script.history.operations) {
      text += "{:process 0, :type :invoke, " + formats::jepsen_fields(op, *model, false) + "}\n" +
              "{:process 0, :type :" + std::string(formats::jepsen_type(op)) + ", " +
              formats::jepsen_fields(op, *model, true) + "}\n";
    }
    CAPTURE(text);
    const auto imported = formats::read_history(text, {});
    REQUIRE(imported.has_value());
    CHECK(imported->parts.front().model == model);
    const std::vector<Op>& found = imported->parts.front().history.operations;
    REQUIRE(found.size() == script.history.operations.size());
    for (std::size_t i = 0; i < found.size(); ++i) {
      const Op& op = script.history.operations[i];
      CHECK_MESSAGE(found[i].micro_ops == op.micro_ops, to_text(found[i]));
      CHECK((found[i].outcome == op.outcome && found[i].is_final == op.is_final &&
             found[i].process == op.process && found[i].session == op.session));
    }
  }
}

TEST_CASE("formats: whatever hints at another outcome or order is not passed over") {
  for (const std::string field :
       {R"("type":"fail")", R"("aborted":true)", R"("k":"x")", R"("how":"failed")"}) {
    expect(line(R"("op":"write","input":1,)" + field, "0", "1"), "line 1: unknown key");
  }
  expect(did("cas", "[1 2]", ":success? false"), "line 1: unknown field");
  expect(read("nil", ":time 40") + did("write", "1", ":time 10"), "line 4: time runs backwards");
  expect(read("nil", ":time 4.5"), "register: pass; :time is not a whole number");
  expect("0\t:invoke\t:read\tnil\n:nemesis\t:info\t:start\tnil\np2\t:ok\t:read\t7\n",
         "line 3: this line is not an event");
  expect(line(R"("op":"txn","input":[["append",1,5]],"output":[false])", "0", "1"),
         "line 1: the `output` false of this append has no meaning");
}

TEST_CASE("formats: answers in JSON lines are read as their servers mean them") {
  const std::string wrote = line(R"("op":"write","input":1)", "0", "1");
  const auto then_reads = [](const std::string& value) {
    return line(R"("op":"read","output":)" + value, "4", "5");
  };
  const std::string missed = line(R"("op":"cas","input":[3,2],"result":"not-found")", "2", "3");
  expect(wrote + missed + then_reads("1"), "cas-register: pass");
  expect(wrote + missed + then_reads("2"), "cas-register: fail");
  expect(wrote + line(R"("op":"delete","output":1)", "2", "3") + then_reads("null"),
         "register: pass");
  expect(line(R"("op":"add","input":"1")", "0", "1") + then_reads(R"("1")"), "set: pass");
  expect(line(R"("op":"txn","input":[["append",1,5]])", "0", "1") +
             line(R"("op":"txn","input":[["read","1",null]],"output":[[]])", "2", "3"),
         "list-append: fail");
}

TEST_CASE("formats: reads alone suggest a model only by their form") {
  expect(ok("txn", "[[:r 1 nil]]", "[[:r 1 []]]"), "list-append:");
  expect(line(R"("op":"read","key":"c","output":{"a":1})", "0", "1"), "register: fail");
}

TEST_CASE("formats: a consumer that seeks to the beginning may poll a record again") {
  const std::string poll = ok("poll", "[[:poll]]", "[[:poll {1 [[0 5]]}]]");
  const std::string before =
      ok("send", "[[:send 1 5]]", "[[:send 1 [0 5]]]") + did("assign", "[1]") + poll;
  expect(before + did("assign", "[1]", ":seek-to-beginning? true") + poll, "kafka: pass");
  expect(before + did("assign", "[1]") + poll, "kafka: fail");
}

}  // namespace rejoin::sim::history::formats_test
