#include "sim/app/check/own_checker.hpp"

#include <map>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/hosting/handler/own_checker.hpp"

namespace rejoin::app {
namespace own_checker {
namespace {

namespace history = sim::history;
namespace formats = history::formats;
using history::Op;

// Whether a run would have sent its operations one by one, and not as transactions.
bool is_plain(const formats::Part& part) {
  return part.model == nullptr && !part.has_txn && formats::has_only_key_operations(part.history) &&
         algo::none_of(part.history.operations,
                       [](const Op& op) { return op.micro_ops.front().function == "cas"; });
}

sim::hosting::CheckerInput input_of(const formats::Imported& imported,
                                    const history::Workload* chosen) {
  sim::hosting::CheckerInput out;
  std::multimap<MonotonicTime, std::string> lines;
  for (const formats::Part& part : imported.parts) {
    const history::Workload* const named = chosen != nullptr ? chosen : part.model;
    const std::string_view model = named != nullptr ? named->name : is_plain(part) ? "" : "custom";
    for (const Op& op : part.history.operations) {
      lines.emplace(op.called, sim::hosting::operation_line(
                                   op, {.model = model, .has_invocation = part.has_invocations}));
      const Violation dated = history::violation_at(op, "", "");
      out.events.try_emplace(op.called, op.call_line);
      out.events[dated.at] = dated.event;
      out.operations[sim::hosting::operation_id(op)] = {dated.at, dated.event};
      if (dated.at >= out.end.at) out.end = {dated.at, dated.event};
    }
  }
  for (const auto& [at, line] : lines) out.lines += line;
  return out;
}

// Adds the operation at which a violation is dated to its evidence.
void add_operation(const formats::Imported& imported, Violation& violation) {
  for (const formats::Part& part : imported.parts) {
    for (const Op& op : part.history.operations) {
      if (op.call_line != violation.event && op.end_line != violation.event) continue;
      violation.evidence.push_back(part.history.evidence_of(op));
    }
  }
}

}  // namespace
}  // namespace own_checker

tl::expected<sim::history::formats::Imported, sim::history::SyntaxError> read_for_own_checker(
    std::string_view text, const sim::history::formats::ReadOptions& options) {
  namespace formats = sim::history::formats;
  auto imported = formats::read_history(text, options);
  const auto is_understood = [](const formats::Part& part) {
    const auto is_increment = [](const sim::history::Op& op) {
      return op.micro_ops.front().function == "increment";  // it may have been called `add`
    };
    return part.model != nullptr || part.has_txn ||
           (formats::has_only_key_operations(part.history) && part.likely.empty() &&
            !part.is_eventual && algo::none_of(part.history.operations, is_increment));
  };
  if (imported && (imported->parts.size() > 1 || is_understood(imported->parts.front())))
    return imported;
  return formats::read_history(text, {.model = sim::history::Workloads::find("custom")});
}

std::string run_own_checker(const sim::history::formats::Imported& imported,
                            const CheckOptions& options, CheckedFile& out) {
  const std::string name = sim::hosting::kOwnCheckerInvariant;
  out.checked[name] = out.operations;
  if (out.operations == 0) {
    out.vacuous[name] = "the history has no client operations";
    return {};
  }
  sim::hosting::CheckerInput input = own_checker::input_of(imported, options.choices.model);
  const std::uint64_t last_event = std::exchange(input.end.event, 0);  // 0 marks the undated ones
  auto verdict = sim::hosting::ask_checker(
      {.command = options.checked_by, .folder = ".", .patience = options.checker_timeout},
      std::move(input));
  if (!verdict) {
    const std::string& words = verdict.error().last_words;
    return error_text("the checker gave no verdict on `" + out.file + "`: " + verdict.error().why) +
           words + (words.empty() || words.ends_with('\n') ? "" : "\n");
  }
  for (Violation& each : *verdict) {
    if (each.event == 0) {
      each.event = last_event;
    } else if (out.violations.size() < sim::history::kReportedMax) {
      own_checker::add_operation(imported, each);
    }
    out.violations.push_back(std::move(each));
  }
  return {};
}

}  // namespace rejoin::app
