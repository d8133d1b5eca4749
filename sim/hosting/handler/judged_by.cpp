// `check: [{ checked-by: "python3 check.py" }]`: a judge in any language. When the run has settled
// it is told what clients did, what nodes claimed and which faults struck, a line of JSON each, and
// answers with lists of what is wrong. Each run is judged by a process of its own.
#include <string>
#include <utility>
#include <vector>

#include "model/params.hpp"
#include "model/tree_map.hpp"
#include "sim/history/transport.hpp"
#include "sim/hosting/handler/own_checker.hpp"
#include "sim/hosting/json_text.hpp"
#include "sim/hosting/params.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim::hosting::judged_by {

namespace {

class JudgedBy final : public Invariant {
 public:
  explicit JudgedBy(const Params& params)
      : Invariant(
            fact_set<fact::OperationInvoked, fact::OperationReturned, fact::Claimed,
                     fact::LeadingShown, fact::Logged, fact::FaultInjected, fact::FaultEnded>()),
        options_(ProgramOptions::from(params)) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    if (const auto* invoked = std::get_if<fact::OperationInvoked>(&event.fact)) {
      date(invoked->operation, event);
      places_[invoked->operation.id] = operations_.size();
      operations_.push_back(invoked->operation);
    } else if (const auto* returned = std::get_if<fact::OperationReturned>(&event.fact)) {
      date(returned->operation, event);
      const auto place = places_.find(returned->operation.id);
      if (place != places_.end()) operations_[place->second] = returned->operation;
    } else if (const auto* claimed = std::get_if<fact::Claimed>(&event.fact)) {
      add(event, "claim",
          ",\"what\":" + json_text(claimed->what) + ",\"value\":" + json_text(claimed->value));
    } else if (const auto* leading = std::get_if<fact::LeadingShown>(&event.fact)) {
      add(event, "leading", leading->leads ? ",\"leads\":true" : ",\"leads\":false");
    } else if (const auto* logged = std::get_if<fact::Logged>(&event.fact)) {
      add(event, "log", ",\"text\":" + json_text(logged->text));
    } else if (const auto* fault = std::get_if<fact::FaultInjected>(&event.fact)) {
      add(event, "fault",
          ",\"fault\":" + json_text(fault->fault) + ",\"text\":" + json_text(fault->target));
    } else if (const auto* ended = std::get_if<fact::FaultEnded>(&event.fact)) {
      add(event, "fault-ended",
          ",\"fault\":" + json_text(ended->fault) + ",\"text\":" + json_text(ended->label));
    }
  }

  void at_end(const World& /*world*/, MonotonicTime at, std::uint64_t event) override {
    for (const Operation& operation : operations_) add(operation);
    input_.end = {at, event};
    const auto verdict = ask_checker(options_, std::move(input_));
    if (!verdict && verdict.error().has_timed_out)
      return leave_undecided("the checker gave no verdict: " + verdict.error().why);
    count_judgement();
    if (!verdict) return no_verdict(at, event, verdict.error());
    for (const Violation& each : *verdict) {
      report(each.at, each.event,
             {.node = each.node,
              .key = each.key,
              .says = each.says,
              .evidence = each.evidence,
              .code = each.code,
              .fields = each.fields});
    }
  }

 private:
  void no_verdict(MonotonicTime at, std::uint64_t event, const NoVerdict& problem) {
    Finding finding{.says = "the judge gave no verdict: " + problem.why,
                    .code = "no-verdict",
                    .fields = {{"problem", problem.why}}};
    if (!problem.last_words.empty()) finding.evidence.push_back(problem.last_words);
    report(at, event, std::move(finding));
  }

  void date(const Operation& operation, const FactEvent& event) {
    input_.events[event.at] = event.event;
    input_.operations[to_name(operation.id)] = {event.at, event.event};
  }

  void add(const FactEvent& event, std::string_view type, const std::string& more) {
    input_.events[event.at] = event.event;
    input_.lines += "{\"type\":\"" + std::string(type) + "\",\"at\":" + json_time(event.at);
    if (!event.source.node.is_none()) {
      input_.lines += ",\"node\":" + std::to_string(event.source.node.value);
    }
    input_.lines += more + "}\n";
  }

  void add(const Operation& operation) {
    history::Op op = history::op_of(operation);
    op.node = operation.served_by;
    if (operation.kind != OperationKind::transaction && !operation.value.empty()) {
      // Checkers get an increment as text, and the first of several siblings.
      history::MicroOp& only = op.micro_ops.front();
      (only.function == "read" ? only.output : only.input) = history::Datum::text(operation.value);
    }
    const std::string_view model = history::workload_of(operation);
    input_.lines += operation_line(op, {.model = model, .has_micro_ops = !model.empty()});
  }

  const ProgramOptions options_;
  CheckerInput input_;
  std::vector<Operation> operations_;
  TreeMap<RequestId, std::size_t> places_;
};

[[maybe_unused]] const bool registered = register_invariant<JudgedBy>(
    kOwnCheckerInvariant, "your own checker program finds no violation",
    "Checked at the end of the run. The program receives client operations, node claims, "
    "leadership changes and faults as JSON lines. It prints a list of violations, each with `says` "
    "and optionally `at` or `operation` to date it, `node`, `key` and `evidence`. It is not "
    "sandboxed, so run only scenarios that you trust.",
    {.example = "check:\n"
                "  - checked-by: { command: python3 check.py }",
     .blind_spot = "the messages between nodes or the contents of their disks, which the program "
                   "does not receive"},
    false,
    {param_spec("command", ParamType::text, "", "shell command, such as python3 judge.py"),
     working_directory_param(),
     param_spec("patience", ParamType::duration, "60s",
                "timeout for its verdict, in real time; after it the result is UNKNOWN")});

}  // namespace

}  // namespace rejoin::sim::hosting::judged_by
