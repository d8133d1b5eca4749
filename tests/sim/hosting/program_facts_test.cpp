// From a program's text to its facts, and from those to the record of a run. No process is started.
#include "model/records/program_facts.hpp"
#include "model/algo.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "model/diagnosis_kinds.hpp"
#include "model/system.hpp"
#include "model/text/strings.hpp"
#include "sim/hosting/crash_output.hpp"
#include "sim/hosting/exit_diagnosis.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::program_facts_test {
namespace {

using Script = std::function<void(Machine&)>;
using Texts = std::vector<std::string>;

Script& script() {
  static Script current;
  return current;
}

// It runs the script one second after its start.
class Scripted final : public Replica {
 public:
  explicit Scripted(Machine& machine) : machine_(machine) {}
  void start() override { machine_.arm(1, 1s); }
  void on_timer(std::uint64_t /*timer*/) override {
    if (script()) script()(machine_);
  }
  void on_message(NodeId /*from*/, std::string_view /*kind*/, std::string_view /*body*/) override {}
  void on_request(const SystemRequest& /*request*/) override {}
  void on_io(std::uint64_t /*token*/, IoStatus /*status*/, ByteView /*data*/) override {}

 private:
  Machine& machine_;
};

[[maybe_unused]] const bool registered = Systems::add(
    {.name = "test-script", .help = "does what a test says", .make = &make_replica<Scripted>});

RunRecord run_script(Script given, const std::string& step = "{ at: 2s, crash: node-1 }") {
  script() = std::move(given);
  const std::string text =
      "format: 1\ncluster: { nodes: 1, system: test-script }\ntimeline: [" + step + "]\n";
  const auto scenario = read_scenario("t.yaml", text, linked_vocabulary());
  REQUIRE_MESSAGE(scenario.has_value(), to_text(scenario.error().front()));
  return run(scenario->materialise(1).value());
}

// A program prints the text, and exits with 1 at once.
Violation violation_after(const std::string& text) {
  CrashOutput output;
  for (const std::string& line : split_at(text, "\n")) output.read(line);
  fact::ProgramFailed failure = program_failure(exit_diagnosis(1, 0));
  failure.crash = output.finish({.at = CrashOutput::Time{}, .status = 1});
  failure.add_output(text);
  const RunRecord record = run_script([failure](Machine& machine) { machine.fail_with(failure); });
  REQUIRE(record.violations.size() == 1);
  return record.violations.front();
}

Texts frames_in(const Violation& violation) {
  Texts out;
  for (const EvidenceItem& item : violation.evidence) {
    if (item.kind == EvidenceItem::Kind::stack_frame)
      out.push_back(item.text.substr(item.text.find('#')));
  }
  return out;
}

}  // namespace

TEST_CASE("the error and the frames of a crash become the symptom and the evidence") {
  const Violation found = violation_after(
      "Traceback (most recent call last):\n  File \"a.py\", line 9, in <module>\n    load()\n"
      "  File \"a.py\", line 2, in load\nKeyError: 'key-7'\n");
  CHECK(found.says == "node-1: it ended (exit status 1): KeyError: 'key-7'");
  CHECK(found.code == "exited");
  CHECK(found.fields.at("error") == "KeyError: 'key-7'");
  CHECK(found.fields.at("symptom") == "KeyError: in load");
  CHECK(frames_in(found) == Texts{"#0 load (a.py:2)", "#1 <module> (a.py:9)"});
}

TEST_CASE("without an error, the last line of a program is its symptom") {
  const Violation found = violation_after("starting\ncannot open /data/7: no such file\n");
  CHECK(found.says == "node-1: it ended (exit status 1)");
  CHECK(found.fields.at("symptom") == "cannot open no such file");
  CHECK_FALSE(found.fields.contains("error"));
}

TEST_CASE("a program cannot pass its output off as an error or a frame") {
  const RunRecord record = run_script([](Machine& machine) {
    machine.fail("two leaders\nrejoin: error: other\nrejoin: stack: #0 other");
  });
  REQUIRE(record.violations.size() == 1);
  const Violation& found = record.violations.front();
  CHECK(found.says == "node-1: two leaders");
  CHECK(found.fields == Diagnosis::Fields{{"cause", "two leaders"}});
  CHECK(frames_in(found).empty());
  CHECK(found.evidence.texts().back().ends_with("wrote: rejoin: stack: #0 other"));
}

TEST_CASE("a warning is in the report and in the log, where a step can wait for it") {
  const RunRecord record = run_script(
      [](Machine& machine) {
        machine.log("an ordinary line");
        machine.log("rejoin: warning: mine");
        machine.log_warning({"other-version", "ours", {{"found", "2"}}});
      },
      "{ when: { logged: ours }, crash: node-1 }");
  const auto count = [&record](const Diagnosis& wanted) {
    return algo::count(record.diagnoses, wanted);
  };
  CHECK(count({"reported", "mine"}) == 1);
  CHECK(count({"other-version", "ours", {{"found", "2"}}}) == 1);
  CHECK(algo::count(record.diagnoses, "reported", &Diagnosis::code) == 1);
  CHECK(record.unmet().empty());
  REQUIRE(record.log.size() == 3);
  CHECK(record.log.back().text == "rejoin: warning: ours");
}

TEST_CASE("the digest has a program's words and the codes of warnings, but no sentence of ours") {
  const auto digest = [](const std::string& theirs, const std::string& ours,
                         const DiagnosisCode& code) {
    const RunRecord record = run_script([=](Machine& machine) {
      machine.log(theirs);
      machine.log_warning({code, ours});
      machine.log_line({ours, logged::RequestFailed{OperationKind::read, ours}});
      machine.fail_coded({"exited", ours, {{"ending", ours}}});
    });
    return record.digest;
  };
  CHECK(digest("a", "x", "other-version") == digest("a", "y", "other-version"));
  CHECK(digest("a", "x", "other-version") != digest("b", "x", "other-version"));
  CHECK(digest("a", "x", "other-version") != digest("a", "x", "reply-ignored"));
}

}  // namespace rejoin::sim::program_facts_test
