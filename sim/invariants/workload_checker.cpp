#include "sim/invariants/workload_checker.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "model/algo.hpp"
#include "sim/history/transport.hpp"

namespace rejoin::sim {

namespace {

// Stands for an invariant that only workloads check, so that `check` and `expect` can name it.
class OnlyOfWorkloads final : public Invariant {
 public:
  OnlyOfWorkloads() : Invariant(fact_set<fact::OperationReturned>()) {}
  [[nodiscard]] std::string why_vacuous() const override {
    return "no step has a workload with a `model` that checks it";
  }
};

void register_invariant_of(const history::Workload& workload) {
  // These also check plain reads and writes, and have files of their own.
  for (const std::string_view name : {"linearizable", "counters-add-up", "sets-keep-elements"}) {
    if (workload.invariant == name) return;
  }
  if (Invariants::find(workload.invariant) != nullptr) return;
  add_invariant<OnlyOfWorkloads>(
      {.name = workload.invariant,
       .help = workload.help,
       .details = "Checked at the end of a run that has a workload with the matching `model`. "
                  "`rejoin list workloads -v` describes the models.",
       .params = {},
       .example = workload.example,
       .blind_spot = workload.blind_spot});
}

[[maybe_unused]] const bool registered_workloads =
    history::for_each_workload(register_invariant_of);

// A sentence if an output seems to say that a change had no effect, which the model would not see.
// Files are exempt: their completions repeat the input, or hold whatever a client library returned.
std::string unclear_output(const history::Workload& workload, const history::Op& op) {
  for (const history::MicroOp& each : op.micro_ops) {
    const history::Function* const function = workload.find_function(each.function);
    if (function == nullptr || !function->changes || each.input.is_nil()) continue;
    if (workload.is_open || function->returns_token) continue;
    const bool is_boolean = each.output.kind() == history::Datum::Kind::boolean;
    if (function->may_decline && !is_boolean && !each.output.is_nil()) {
      return "the output of `" + each.function + "` is null, true or false, not " +
             history::to_brief(each.output);
    }
    if (!function->may_decline && each.output == history::Datum::boolean(false)) {
      return "`" + each.function + "` cannot return false: refuse a request that has no effect";
    }
  }
  return {};
}

Violation malformed_answer(const history::History& history, const history::Misfit& misfit) {
  const history::Op& op = history.operations[misfit.operation];
  Violation out = history::violation_at(
      op, "malformed-answer", history.name_of(op) + " got a malformed answer: " + misfit.what);
  history.add_evidence(out, op);
  return out;
}

}  // namespace

std::vector<WorkloadUse> workloads_of(const Schedule& schedule) {
  std::vector<WorkloadUse> out;
  for (const Step& step : schedule.timeline) {
    const auto* const action = std::get_if<action::Workload>(&step.action);
    const auto* const found = action == nullptr ? nullptr : history::Workloads::find(action->model);
    if (found == nullptr || algo::count(out, found, &WorkloadUse::workload) != 0) continue;
    out.push_back({.workload = found, .params = action->model_params});
  }
  return out;
}

WorkloadChecker::WorkloadChecker(WorkloadUse use)
    : Invariant(fact_set<fact::OperationInvoked, fact::OperationReturned>()),
      use_(std::move(use)) {}

void WorkloadChecker::after(const FactEvent& event, const World& /*world*/) {
  const auto* const returned = std::get_if<fact::OperationReturned>(&event.fact);
  const Operation& operation = returned != nullptr
                                   ? returned->operation
                                   : std::get<fact::OperationInvoked>(event.fact).operation;
  if (history::workload_of(operation) != use_.workload->name) return;
  std::string problem;
  history::Op op = history::op_of(operation, &problem);
  if (returned == nullptr) {
    op.call = ++moment_;
    open_.emplace(operation.id, history_.operations.size());
    history_.operations.push_back(std::move(op));
    return;
  }
  const auto open = open_.extract(operation.id);
  if (open.empty()) return;
  if (problem.empty()) problem = unclear_output(*use_.workload, op);
  history::Op& invoked = history_.operations[open.mapped()];
  op.call = invoked.call;
  op.end = ++moment_;
  invoked = std::move(op);
  if (!problem.empty() && !malformed_) malformed_ = {.operation = open.mapped(), .what = problem};
}

void WorkloadChecker::at_end(const World& /*world*/, MonotonicTime at, std::uint64_t event) {
  if (!malformed_) malformed_ = history::problem_of(*use_.workload, history_);
  result_ = malformed_ ? history::Report{.violations = {malformed_answer(history_, *malformed_)}}
                       : history::check(*use_.workload, history_, use_.params);
  if (!result_.violations.empty()) {
    count_judgement(std::max<std::uint64_t>(result_.checked, 1));
  } else if (result_.undecided.empty()) {
    count_judgement(result_.checked);
  } else {
    if (use_.workload->has_final && algo::none_of(history_.operations, &history::Op::is_final))
      result_.undecided += " (no step of that model has `final: true`)";
    leave_undecided(result_.undecided);
  }
  for (Violation& violation : std::exchange(result_.violations, {})) {
    violation.at = at;
    violation.event = event;
    violation.is_final = use_.workload->has_final;
    report(std::move(violation));
  }
}

std::string WorkloadChecker::why_vacuous() const {
  return result_.undecided.empty() ? result_.why_unchecked
                                   : "the result is unknown, because " + result_.undecided;
}

}  // namespace rejoin::sim
