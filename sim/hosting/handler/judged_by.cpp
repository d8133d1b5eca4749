// `check: [{ judged-by: "python3 judge.py" }]`: a judge in any language. When the run has settled
// it is told what clients did, what nodes claimed and which faults struck, a line of JSON each, and
// answers with lists of what is wrong. Each run is judged by a process of its own.
#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "model/params.hpp"
#include "model/text/printable.hpp"
#include "sim/history/transport.hpp"
#include "sim/hosting/deep_json.hpp"
#include "sim/hosting/handler/program.hpp"
#include "sim/hosting/json_text.hpp"
#include "sim/hosting/params.hpp"
#include "sim/hosting/transactions.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim::hosting::judged_by {

namespace {

using JsonValue = nlohmann::json;

std::string text_of(const JsonValue& value) {
  return value.is_string() ? value.get<std::string>() : value.dump();
}

// 2, "2" or "node-2".
NodeId node_of(const JsonValue& value) {
  std::string text = text_of(value);
  if (text.starts_with("node-")) text.erase(0, std::string_view("node-").size());
  const auto number = parse_integer(text);
  const bool is_node = number && *number > 0 && *number <= std::numeric_limits<NodeId::rep>::max();
  return is_node ? NodeId(static_cast<NodeId::rep>(*number)) : NodeId();
}

std::string_view result_of(const Operation& operation) {
  if (operation.result == ResultKind::not_found) return "not-found";
  return operation.result == ResultKind::unavailable ? "refused" : to_name(operation.result);
}

// The members that differ between transactions and other operations. All have `key` and `value`.
std::string members_of(const Operation& operation) {
  if (operation.kind != OperationKind::transaction) {
    return ",\"op\":" +
           json_text(operation.kind == OperationKind::remove ? "delete" : to_name(operation.kind)) +
           ",\"key\":" + json_text(operation.key);
  }
  const history::Op op = history::op_of(operation);
  return ",\"op\":" + json_text(kTransactionOp) +
         ",\"key\":null,\"model\":" + json_text(history::workload_of(operation)) +
         ",\"ops\":" + operation.value + ",\"outputs\":" +
         (op.outcome == history::Outcome::ok ? history::encode_outputs(op.micro_ops) : "null") +
         ",\"final\":" + (op.is_final ? "true" : "false");
}

class JudgedBy final : public Invariant {
 public:
  explicit JudgedBy(const Params& params)
      : Invariant(
            fact_set<fact::OperationInvoked, fact::OperationReturned, fact::Claimed,
                     fact::LeadingShown, fact::Logged, fact::FaultInjected, fact::FaultEnded>()),
        options_(ProgramOptions::from(params)) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    if (const auto* invoked = std::get_if<fact::OperationInvoked>(&event.fact)) {
      places_[invoked->operation.id] = operations_.size();
      operations_.push_back(invoked->operation);
    } else if (const auto* returned = std::get_if<fact::OperationReturned>(&event.fact)) {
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
    lines_ += "{\"type\":\"end\",\"at\":" + json_time(at) + "}\n";
    Program program(options_);
    const auto answer = program.tell_all(lines_);
    count_judgement();
    if (!answer) return no_verdict(at, event, answer.error().says, program);
    std::vector<JsonValue> wrong;
    std::istringstream lines(answer->text);
    for (std::string line; std::getline(lines, line);) {
      reject_deep_json(line, "the program of `judged-by`");
      const JsonValue list = JsonValue::parse(line, nullptr, false);
      if (!list.is_array()) {
        return no_verdict(at, event,
                          "it wrote `" + line + "`, and that is no list, such as [] or " +
                              "[{\"says\": \"...\"}]",
                          program);
      }
      wrong.insert(wrong.end(), list.begin(), list.end());
    }
    if (answer->text.empty() || (wrong.empty() && !answer->is_well)) {
      return no_verdict(at, event, answer->how + (answer->text.empty() ? " and wrote none" : ""),
                        program);
    }
    for (const JsonValue& each : wrong) report_one(each, at, event);
  }

 private:
  void no_verdict(MonotonicTime at, std::uint64_t event, const std::string& why,
                  const Program& program) {
    Finding finding{.says = "the judge gave no verdict: " + with_excerpts(why),
                    .code = "no-verdict",
                    .fields = {{"problem", with_excerpts(why)}}};
    if (std::string words = program.last_words(); !words.empty()) {
      finding.evidence.push_back(std::move(words));
    }
    report(at, event, std::move(finding));
  }

  void add(const FactEvent& event, std::string_view type, const std::string& more) {
    events_[event.at] = event.event;
    lines_ += "{\"type\":\"" + std::string(type) + "\",\"at\":" + json_time(event.at);
    if (!event.source.node.is_none()) {
      lines_ += ",\"node\":" + std::to_string(event.source.node.value);
    }
    lines_ += more + "}\n";
  }

  void add(const Operation& operation) {
    lines_ += "{\"type\":\"operation\",\"id\":" + json_text(to_name(operation.id)) +
              ",\"client\":" + std::to_string(operation.id.client.value) + members_of(operation) +
              ",\"invoked\":" + json_time(operation.invoked);
    lines_ += ",\"returned\":" + (operation.returned ? json_time(*operation.returned) : "null");
    lines_ += ",\"result\":" + (operation.returned ? json_text(result_of(operation)) : "null");
    const bool has_value = !operation.value.empty() && operation.kind != OperationKind::transaction;
    lines_ += ",\"value\":" + (has_value ? json_text(operation.value) : "null");
    lines_ += ",\"node\":" + std::to_string(operation.served_by.value);
    lines_ += operation.direct ? ",\"direct\":true}\n" : ",\"direct\":false}\n";
  }

  // `{"says": "...", "node": 2, "key": "key-1", "evidence": ["..."]}`, or the sentence alone.
  void report_one(const JsonValue& wrong, MonotonicTime at, std::uint64_t event) {
    Finding finding;
    if (wrong.is_string()) {
      finding.says = wrong.get<std::string>();
    } else if (wrong.is_object()) {
      finding.says = wrong.value("says", JsonValue()).is_string() ? wrong["says"].get<std::string>()
                                                                  : wrong.dump();
      if (wrong.contains("code") && !wrong["code"].is_null()) finding.code = text_of(wrong["code"]);
      if (wrong.contains("fields") && wrong["fields"].is_object()) {
        for (const auto& field : wrong["fields"].items())
          finding.fields[field.key()] = text_of(field.value());
      }
      if (wrong.contains("at") && !wrong["at"].is_null()) {
        const double end_ms = static_cast<double>(at.time_since_epoch().count()) / 1e6;
        const double ms = wrong["at"].is_number() ? wrong["at"].get<double>() : -1;
        if (ms < 0 || ms > end_ms) {
          finding.evidence.push_back("its `at` is " + wrong["at"].dump() +
                                     ", but must be milliseconds from 0 to " + json_time(at));
        } else {
          at = MonotonicTime(Duration(std::llround(ms * 1e6)));
          if (const auto next = events_.lower_bound(at); next != events_.end())
            event = next->second;
        }
      }
      if (wrong.contains("node")) finding.node = node_of(wrong["node"]);
      if (wrong.contains("key") && wrong["key"].is_string()) {
        finding.key = wrong["key"].get<std::string>();
      }
      if (wrong.contains("evidence") && wrong["evidence"].is_array()) {
        for (const JsonValue& line : wrong["evidence"]) {
          finding.evidence.push_back(text_of(line));
        }
      } else if (wrong.contains("evidence")) {
        finding.evidence.push_back(text_of(wrong["evidence"]));
      }
    } else {
      finding.says = wrong.dump();
    }
    if (finding.code.empty()) {
      finding.code = kCodeReported;
      finding.fields[kFieldCause] = finding.says;
    }
    report(at, event, std::move(finding));
  }

  const ProgramOptions options_;
  std::string lines_;
  std::map<MonotonicTime, std::uint64_t> events_;  // that the program receives
  std::vector<Operation> operations_;
  std::map<RequestId, std::size_t> places_;
};

[[maybe_unused]] const bool registered = register_invariant<JudgedBy>(
    "judged-by", "your own checker program finds no violation",
    "Checked at the end of the run. The program receives client operations, node claims, "
    "leadership changes and faults as JSON lines. It prints a list of violations, each with `says` "
    "and optionally `at`, `node`, `key` and `evidence`. It is not sandboxed, so run only scenarios "
    "that "
    "you trust.",
    false,
    {param_spec("command", ParamType::text, "", "shell command, such as python3 judge.py"),
     working_directory_param(),
     param_spec("patience", ParamType::duration, "60s", "timeout for its verdict, in real time")});

}  // namespace

}  // namespace rejoin::sim::hosting::judged_by
