#include "sim/history/workload.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::history {

namespace {

std::vector<void (*)(const Workload&)>& workload_listeners() {
  static std::vector<void (*)(const Workload&)> all;
  return all;
}

std::optional<Misfit> misfit_of(const Workload& workload, const Op& op, std::size_t index) {
  const auto model = [&workload] { return "the model " + std::string(workload.name); };
  if (op.micro_ops.size() != 1 && !workload.has_transactions) {
    return Misfit{.operation = index, .what = model() + " has no transactions"};
  }
  for (const MicroOp& micro_op : op.micro_ops) {
    if (workload.find_function(micro_op.function) == nullptr) {
      const auto name_of = [](const Function& each) { return std::string(each.name); };
      return Misfit{.operation = index,
                    .what = model() + " has no operation `" + micro_op.function + "`",
                    .hint = "its operations: " + join(workload.functions, ", ", name_of)};
    }
    for (const bool of_output : {false, true}) {
      if (workload.form_problem == nullptr || (of_output && op.outcome != Outcome::ok)) break;
      std::string what = workload.form_problem(micro_op, of_output);
      if (what.empty()) continue;
      return Misfit{.operation = index, .of_output = of_output, .what = std::move(what)};
    }
  }
  return std::nullopt;
}

}  // namespace

std::vector<ParamSpec> Workload::params() const {
  std::vector<ParamSpec> out = checker_params;
  out.insert(out.end(), generator_params.begin(), generator_params.end());
  return out;
}

const Function* Workload::find_function(std::string_view function) const {
  const auto at = algo::find(functions, function, &Function::name);
  if (at != functions.end()) return &*at;
  return is_open ? &functions.back() : nullptr;
}

bool add_workload(Workload workload, Rank rank) {
  for (const auto listener : workload_listeners()) listener(workload);
  return Workloads::add(std::move(workload), rank);
}

bool for_each_workload(void (*listener)(const Workload& workload)) {
  for (const Workload& workload : Workloads::all()) listener(workload);
  workload_listeners().push_back(listener);
  return true;
}

std::optional<Misfit> problem_of(const Workload& workload, const History& history) {
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    if (auto misfit = misfit_of(workload, history.operations[i], i)) return misfit;
  }
  return workload.history_problem == nullptr ? std::nullopt : workload.history_problem(history);
}

Report check(const Workload& workload, const History& history, const Params& params) {
  Report out = workload.check(history, params);
  TreeSet<decltype(Violation::key)> keys;
  for (Violation& violation : std::exchange(out.violations, {})) {
    const bool is_first_of_key = keys.insert(violation.key).second;
    if (!is_first_of_key && out.violations.size() >= kReportedMax) continue;
    violation.invariant = workload.invariant;
    out.violations.push_back(std::move(violation));
  }
  return out;
}

}  // namespace rejoin::sim::history
