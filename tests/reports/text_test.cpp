#include <doctest/doctest.h>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/excerpt.hpp"
#include "reports/export/tables.hpp"
#include "reports/metric.hpp"
#include "reports/run/report.hpp"
#include "reports/terminal/screen.hpp"
#include "reports/terminal/spark.hpp"
#include "tests/reports/hand_record.hpp"
#include "tests/support/golden.hpp"

namespace rejoin::reports::text_test {

namespace {

bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> out;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) out.push_back(line);
  return out;
}

// The text without its line breaks: what a reader takes in, however it was wrapped.
std::string unwrapped(const std::string& text) {
  std::string out;
  for (const std::string& line : lines_of(text)) {
    const std::size_t start = line.find_first_not_of(' ');
    if (start != std::string::npos) out += line.substr(start) + " ";
  }
  return out;
}

// node-3 was repaired: nothing is wrong any more.
RunRecord repaired() {
  RunRecord record = test::t0_t5();
  record.sync = "rejoin-sync";
  record.reason.says = "every invariant held";
  record.violations.clear();
  record.diagnoses.clear();
  record.transitions[4].nodes[2] = test::in_state(3, NodeState::syncing, 120);
  record.transitions[4].nodes[2].missing_keys = 30;
  record.transitions[5].nodes[2] = test::alive(3, 150);
  record.transitions[5].what = "read key-125 at node-3: found";
  ReadRecord& read = record.reads.front();
  read.stale = false;
  read.expected_value.clear();
  read.why.clear();
  read.operation.result = ResultKind::value;
  read.operation.value = "client-1/125";
  record.messages_by_purpose[static_cast<std::size_t>(Purpose::repair)] = 128;
  record.bytes_by_purpose[static_cast<std::size_t>(Purpose::repair)] = 20'000;
  record.metrics["converged_after_ns"] = 1'250'000'000;
  record.metrics["missing_reads"] = 0;
  return record;
}

RunRecord of_many_nodes(std::uint32_t nodes) {
  RunRecord record = test::t0_t5();
  record.nodes = nodes;
  for (Transition& step : record.transitions) {
    for (std::uint32_t node = 4; node <= nodes; ++node) {
      const bool down = step.label == "T3" && node >= 10;
      step.nodes.push_back(test::in_state(node, down ? NodeState::dead : NodeState::alive, 40));
    }
  }
  return record;
}

// Too much of everything.
RunRecord extreme(std::uint32_t nodes) {
  RunRecord record = of_many_nodes(nodes);
  std::string words;
  for (int i = 0; i < 300; ++i) words += "many words ";
  record.verdict = Verdict::fail;
  record.reason.says = words;
  record.reads.front().why = words;
  record.violations.front().expected = false;
  for (int i = 0; i < 200; ++i) {
    const std::string number = std::to_string(i);
    Transition step = record.transitions.back();
    step.label = "step-" + number;
    step.at += std::chrono::seconds(1);
    step.what = i % 2 == 0 ? words : std::string(500, 'x');
    record.transitions.push_back(std::move(step));
    if (i >= 20) continue;
    Violation violation = record.violations.front();
    violation.invariant = i == 0 ? "programs-behave" : "rule-" + number;
    violation.says = std::string(5'000, 'x') + words;
    violation.evidence = std::vector<std::string>(50, words);
    record.violations.push_back(std::move(violation));
    record.add_unmet({"metric", words + number});
    record.warn({"doubtful-setting", words + number});
    record.judged["idle-" + number] = 0;
    record.scope.requests.count({.kind = RequestKind::invariant, .name = "idle-" + number}, {});
  }
  record.warn({kReplayMayDiffer, "a replay of this run may differ: it read a real clock"});
  record.faults.push_back({.label = "rain", .fault = "loss", .unit = "link", .of = "link"});
  return record;
}

}  // namespace

TEST_CASE("summary: T0-T5 has its verdict, cause, timeline and next commands") {
  TextOptions options;
  options.cure = SuggestedCure{.sync = "rejoin-sync", .flags = " --no-expect"};
  test::check_golden("tests/reports/golden/t0-t5-summary.txt",
                     text_summary({test::t0_t5()}, options, kScreenRows));
}

TEST_CASE("summary: extreme runs and trials keep every failure, and their warnings") {
  for (const std::uint32_t nodes : {3U, 6U, 50U}) {
    for (const std::size_t trials : {1U, 3U}) {
      const std::string text = text_summary(std::vector(trials, extreme(nodes)), {}, kScreenRows);
      CAPTURE(text);
      CHECK(rows_on_screen(text, 100) <= kScreenRows + 40);  // a row for each oversized failure
      CHECK(text.starts_with("FAIL t0-t5, seed"));
      for (const char* part : {"a replay of this run may differ", "nothing to check: idle-0",
                               "no effect: loss", "\nrule-19: ", "\n  digest ", " -v\n"}) {
        CHECK_MESSAGE(has(text, part), part);
      }
    }
  }
}

TEST_CASE("summary: a long timeline is cut around the failure, and says so") {
  RunRecord record = test::t0_t5();
  record.transitions.insert(record.transitions.begin(), 100, Transition(record.transitions[0]));
  Transition later = record.transitions.back();
  later.at += std::chrono::seconds(1);
  later.label = "later";
  record.transitions.insert(record.transitions.end(), 94, later);
  const std::string text = text_summary({record}, {}, kScreenRows);
  CAPTURE(text);
  CHECK(lines_of(text).size() <= kScreenRows);
  for (const char* part : {" of 200; -v shows all)", "\n  T1 ", "\n  T5 "}) CHECK(has(text, part));
}

TEST_CASE("summary: several files get a verdict and a digest each, and each failure its causes") {
  for (const std::size_t count : {2U, 6U}) {
    FileSummaries files(count, kScreenRows - 2);
    std::string text = files.add({test::t0_t5()}, {});
    for (std::size_t i = 1; i < count; ++i) text += files.add({extreme(3)}, {});
    CAPTURE(text);
    const auto is_cause = [](const std::string& line) { return line.starts_with("  rule-"); };
    CHECK(static_cast<std::size_t>(algo::count_if(lines_of(text), is_cause)) == 19 * (count - 1));
    CHECK(lines_of(text).size() <= kScreenRows + 50 * (count - 1));
    CHECK(text.starts_with("PASS t0-t5, seed 1 (with warnings): reproduced the stale read"));
    CHECK(has(text, "\n  no-stale-read: node-3 answered"));
    const auto is_digest = [](const std::string& line) { return line.starts_with("  digest "); };
    CHECK(static_cast<std::size_t>(algo::count_if(lines_of(text), is_digest)) == count);
  }
}

TEST_CASE("summary: a long cause and a long step are printed to their ends") {
  RunRecord record = test::t0_t5();
  for (int i = 0; i < 50; ++i) record.reads.front().why += " and so on";
  record.reads.front().why += " end-of-cause";
  for (int i = 0; i < 8; ++i) record.transitions.back().what += " and so on";
  record.transitions.back().what += " end-of-step";
  CHECK(has(text_summary({record}, {}, 5), "end-of-cause."));
  CHECK(has(text_summary({record}, {}, kScreenRows), "end-of-step"));
}

TEST_CASE("summary: a crash shows the top of its stack") {
  RunRecord record = test::t0_t5();
  Violation& crash = record.violations.emplace_back();
  crash.invariant = "programs-behave";
  for (std::size_t i = 0; i < 9; ++i) {
    crash.evidence.push_back({.kind = EvidenceItem::Kind::stack_frame,
                              .time = "1.000s",
                              .text = "node-1: #" + std::to_string(i) + " find (store.c:18)"});
  }
  const std::string text = text_summary({record}, {}, kScreenRows);
  CHECK(has(text, "#0 find"));
  CHECK_FALSE(has(text, "#8 find"));
}

TEST_CASE("a cut never splits a character") {
  CHECK(cut_to_width("\u00e9\u00e9\u00e9\u00e9\u00e9\u00e9", 5) == "\u00e9\u00e9...");
  CHECK(cut_to_width("short", 5) == "short");
}

TEST_CASE("the report of T0-T5 tells what was lost, where and why") {
  TextOptions options;
  options.cure = SuggestedCure{.sync = "rejoin-sync", .flags = " --no-expect"};
  test::check_golden("tests/reports/golden/t0-t5.txt", text_report(test::t0_t5(), options));
}

TEST_CASE("the report of a repaired run says that no read was wrong and what the repair cost") {
  test::check_golden("tests/reports/golden/t0-t5-repaired.txt", text_report(repaired(), {}));
}

// One history breaks several invariants, and each tells it.
TEST_CASE("evidence that two violations share is told once") {
  RunRecord record = test::t0_t5();
  Violation first = record.violations.front();
  first.evidence = {"46.000s client-1: writes", "46.001s node-1: stores it"};
  Violation second = first;
  second.invariant = "no-stale-read-after-repair";
  second.evidence.push_back("57.000s node-3: opens its gate");
  record.violations = {first, second};
  const std::string text = text_report(record, {});
  const std::size_t once = text.find("node-1: stores it");
  REQUIRE(once != std::string::npos);
  CHECK(text.find("node-1: stores it", once + 1) == std::string::npos);
  CHECK(has(text, "- 57.000s node-3: opens its gate\n"));
  CHECK(has(text, "- and 2 events listed above\n"));
}

TEST_CASE("reads without an answer are neither right nor wrong") {
  RunRecord record = repaired();
  ReadRecord& read = record.reads.front();
  read.operation.result = ResultKind::none;
  read.operation.returned.reset();
  std::string text = text_report(record, {});
  CHECK(has(text, "Reads without an answer: 1 of 1\n"));
  CHECK(has(text, "gave no answer for key-125"));
  CHECK_FALSE(has(text, "all correct"));
  read.operation.result = ResultKind::unavailable;
  text = text_report(record, {});
  CHECK(has(text, "refused to answer for key-125"));
}

TEST_CASE("a node that has not been started is shown as that") {
  RunRecord record = test::t0_t5();
  record.transitions.front().nodes[2] = test::in_state(3, NodeState::unstarted, 0);
  for (const bool shows_keys : {true, false}) {
    record.shows_keys = shows_keys;
    CHECK(has(unwrapped(text_report(record, {})), "not started"));
    CHECK(has(markdown_report({{record}}), "| not started |"));
  }
}

TEST_CASE("a node outside the cluster is not said to have been in it") {
  RunRecord record = test::t0_t5();
  record.transitions.front().nodes[1] = test::in_state(2, NodeState::evicted, 0);
  record.transitions.front().nodes[2] = test::in_state(3, NodeState::offline, 0);
  record.transitions.resize(1);
  const std::string text = unwrapped(text_report(record, {}));
  CHECK(has(text, "0, not a member  offline"));
  CHECK(has(text, "offline: down, not a member. not a member: up, but outside the cluster."));
  CHECK_FALSE(has(text, "removed from the cluster"));
  CHECK_FALSE(has(text, "evicted"));
}

TEST_CASE("of a long value the beginning is shown, with its length") {
  CHECK(excerpt("fast") == "fast");
  CHECK(excerpt(std::string(60, 'a'), "\"") == "\"" + std::string(60, 'a') + "\"");
  CHECK(excerpt(std::string(70'000, 'a'), "\"") ==
        "\"" + std::string(20, 'a') + "...\" (70,000 bytes)");
  CHECK(excerpt(std::string(19, 'a') + "\u00e9" + std::string(60, 'a')) ==
        std::string(19, 'a') + "... (81 bytes)");
  RunRecord record = test::t0_t5();
  record.reads.front().expected_value = std::string(70'000, 'a');
  record.reads.front().operation.result = ResultKind::value;
  record.reads.front().operation.value = std::string(70'000, 'b');
  CHECK(text_report(record, {}).size() < 10'000);
}

TEST_CASE("the first line and the last are the verdict") {
  for (const Verdict verdict :
       {Verdict::pass, Verdict::fail, Verdict::vacuous, Verdict::unbounded}) {
    RunRecord record = test::t0_t5();
    record.verdict = verdict;
    const std::vector<std::string> lines = lines_of(text_report(record, {}));
    CHECK(lines.front() == lines.back());
    CHECK(has(lines.front(), ", seed 1: "));
  }
}

TEST_CASE("a failure shows the command that repeats it, with the flags it was run with") {
  RunRecord record = test::t0_t5();
  record.verdict = Verdict::fail;
  record.violations.front().expected = false;
  record.add_unmet({"metric", "metric missing_reads is 1, expected exactly 0"});
  TextOptions options;
  options.flags = " --seed 7 --set timeline.T4.after=20s";
  options.sync_flag = " --sync hook-copy";
  const std::string text = text_report(record, options);
  CHECK(has(text,
            "\n  rejoin run scenarios/seed/t0-t5.yaml --sync hook-copy --seed 7 "
            "--set timeline.T4.after=20s\n"));
  CHECK(has(text, "no-stale-read: 1 time, UNEXPECTED"));
  CHECK(has(text, "metric missing_reads is 1, expected exactly 0"));
}

TEST_CASE("what to try next is three commands, whatever the run came to") {
  for (const Verdict verdict : {Verdict::pass, Verdict::fail}) {
    for (const bool has_cure : {false, true}) {
      RunRecord record = test::t0_t5();
      record.verdict = verdict;
      TextOptions options;
      if (has_cure) options.cure = SuggestedCure{.sync = "rejoin-sync"};
      int commands = 0;
      for (const std::string& line : lines_of(text_report(record, options))) {
        if (line.starts_with("  rejoin ")) ++commands;
      }
      CHECK(commands == (verdict == Verdict::pass && !has_cure ? 2 : 3));
    }
  }
}

TEST_CASE("times below a second are told in milliseconds") {
  CHECK(metric_text("read_latency_p50_ns", 1'984'000) == "1.98ms");
  CHECK(metric_text("unavailable_ns", 505'400'000) == "505ms");
  CHECK(metric_text("stale_ns", 12'340'000) == "12.3ms");
  CHECK(metric_text("stale_ns", 45'600) == "0.046ms");
  CHECK(metric_text("repair_bytes", 512) == "512 B");
  CHECK(metric_text("converged_after_ns", std::nullopt) == "never");
  CHECK(metric_text("stale_ns", 0) == "0s");
  CHECK(metric_text("stale_ns", 7'067'900'000) == "7.067s");
}

TEST_CASE("an outdated value is told with the write that it came from") {
  RunRecord record = test::t0_t5();
  ReadRecord& read = record.reads.front();
  record.history[124].key = "key-7";
  read.operation.key = "key-7";
  read.operation.result = ResultKind::value;
  read.operation.value = "client-1/7";
  const std::string text = unwrapped(text_report(record, {}));
  CHECK(has(text, "node-3, read directly, answered \"client-1/7\" for key-7."));
  CHECK(has(text, "It should have answered \"client-1/125\", written through node-2 at 46.025s."));
  CHECK(has(text, "It returned the value that client-1 wrote at 1.235s (T0)"));
}

TEST_CASE("faults are told by what they touched and did, summed up by fault") {
  RunRecord record = test::t0_t5();
  const auto loss = [&record](std::uint64_t touched, std::uint64_t did) {
    record.faults.push_back({.label = "rain",
                             .fault = "loss",
                             .may_miss = true,
                             .touched = touched,
                             .unit = "link",
                             .did = did,
                             .of = "message lost"});
  };
  loss(20, 495);
  CHECK(has(text_report(record, {}), "  loss         1  20 links  495 messages lost\n"));
  loss(6, 1);
  loss(6, 0);
  const std::string text = text_report(record, {});
  CHECK(has(text, "  loss     2 of 3  32 links  496 messages lost\n"));
  CHECK(has(text, "  crash         1  1 host\n"));
  CHECK(has(text, "\"1 of 3\" means that 1 of 3 steps had an effect."));
  CHECK(counted_of(1, "message lost") == "1 message lost");
  CHECK(counted_of(2, "crash") == "2 crashes");
  CHECK(counted_of(1'000, "sync that lied") == "1,000 syncs that lied");
}

TEST_CASE("many wrong reads are told in part and counted in full") {
  RunRecord record = test::t0_t5();
  for (std::uint32_t key = 126; key <= 150; ++key) {
    ReadRecord read = test::stale_read_of_125();
    read.operation.key = "key-" + std::to_string(key);
    record.reads.push_back(read);
  }
  const std::string text = unwrapped(text_report(record, {}));
  CHECK(has(text, "Wrong reads: 26 of 26"));
  CHECK(has(text, "21 more in T5: node-3 answered not-found for key-130..key-150"));
}

TEST_CASE("more nodes than fit get a summary, and those that stand out are named") {
  const std::string text = text_report(of_many_nodes(1000), {});
  test::check_golden("tests/reports/golden/many-nodes.txt", text);
  CHECK(has(text, "node-10..node-1000:"));
  CHECK(has(text, "dead (40 on disk);"));
}

TEST_CASE("a table is as wide as asked when its words allow it") {
  for (const std::uint32_t nodes : {3U, 5U, 6U, 7U, 40U}) {
    for (const std::string& line : lines_of(text_report(of_many_nodes(nodes), {}))) {
      if (has(line, "rejoin run")) continue;  // to be copied: never wrapped
      CHECK_MESSAGE(display_width(line) <= 100, line);
    }
  }
}

TEST_CASE("nothing is cut: a long name stays whole, however narrow the page") {
  RunRecord record = test::t0_t5();
  const std::string name = "a-name-" + std::string(150, 'x');
  record.transitions[1].label = name;
  record.violations[0].key = name + "-key";
  record.reads[0].operation.key = name + "-read";
  record.judged[name + "-judge"] = 3;
  TextOptions options;
  options.width = 20;
  const std::string text = text_report(record, options);
  for (const char* end : {" ", "-key", "-read", "-judge"}) CHECK(has(text, name + end));
}

TEST_CASE("colour only when asked, and names cannot steer the terminal") {
  RunRecord record = test::t0_t5();
  record.scenario = "t0\x1b[2J";
  CHECK_FALSE(has(text_report(record, {}), "\x1b"));
  CHECK(has(text_report(record, {}), "t0\\x1b[2J"));
  record.about = "one line\nand another";
  CHECK(has(text_report(record, {}), "one line and another\n"));
  TextOptions colour;
  colour.colour = true;
  CHECK(has(text_report(record, colour), "\x1b[32m"));
  CHECK_FALSE(has(text_report(record, colour), "\x1b[2J"));
}

TEST_CASE("names are counted by the columns that they take") {
  CHECK(display_width("key-1") == 5);
  CHECK(display_width("\xc3\xa9t\xc3\xa9") == 3);  // e with an accent
  CHECK(display_width("\xe9\x8d\xb5-1") == 4);     // a wide character
  CHECK(display_width("e\xcc\x81") == 1);          // a combining accent
  CHECK(display_width("\u2705\u200B") == 2);       // an emoji, and a space without width
  CHECK(wrap("one two three", 7) == std::vector<std::string>{"one two", "three"});
  CHECK(wrap("", 7) == std::vector<std::string>{""});
}

TEST_CASE("runs of names are joined, in order of number") {
  CHECK(name_ranges({"key-3", "key-1", "key-2", "key-10", "other"}) ==
        "key-1..key-3, key-10, other");
  CHECK(name_ranges({"1", "2"}) == "1, 2");
  CHECK(name_ranges({"key-01", "key-02", "key-03"}) == "key-01, key-02, key-03");
  CHECK(name_ranges({"a", "c", "b"}, 2) == "a, b and 1 more");
  CHECK(name_ranges({}).empty());
}

TEST_CASE("figures are grouped and sized for people") {
  CHECK(grouped(std::uint64_t{1234567}) == "1,234,567");
  CHECK(grouped(std::int64_t{-1000}) == "-1,000");
  CHECK(grouped(std::uint64_t{999}) == "999");
  CHECK(readable_bytes(1023) == "1023 B");
  CHECK(readable_bytes(1536) == "1.5 KiB");
  CHECK(counted(1, "read") == "1 read");
  CHECK(counted(2, "read") == "2 reads");
}

TEST_CASE("several trials are summed up by verdict, violation and metric") {
  std::vector<RunRecord> trials;
  for (std::uint64_t seed = 5; seed >= 1; --seed) {
    RunRecord record = seed % 2 == 0 ? repaired() : test::t0_t5();
    record.seed = seed;
    record.digest.low += seed;
    if (seed == 3) {
      record.verdict = Verdict::fail;
      record.reason.says = "violated raft-log-matching";
      record.violations.front().invariant = "raft-log-matching";
      record.violations.front().expected = false;
    }
    trials.push_back(record);
  }
  test::check_golden("tests/reports/golden/trials.txt", text_report(trials, {}));
}

TEST_CASE("a line of blocks: none for 0, the tallest for the most, the most of neighbours") {
  CHECK(spark(0, 9) == "_");
  CHECK(spark(1, 800) == "▁");
  CHECK(spark(9, 9) == "█");
  CHECK(spark(0, 0) == "_");
  CHECK(joined({1, 5, 2, 0, 7}, 2) == std::vector<std::uint64_t>{5, 2, 7});
  CHECK(joined({1, 5}, 1) == std::vector<std::uint64_t>{1, 5});
}

}  // namespace rejoin::reports::text_test
