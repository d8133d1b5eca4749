#include "reports/run/transactions.hpp"

#include "model/algo.hpp"
#include "model/records/citations.hpp"
#include "sim/history/transport.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::reports {

std::string request_text(const Operation& transaction) {
  sim::history::Op op = sim::history::op_of(transaction);
  op.outcome = sim::history::Outcome::unknown;
  return sim::history::to_text(op);
}

std::string transaction_text(const Operation& transaction) {
  return sim::history::to_text(sim::history::op_of(transaction));
}

std::vector<std::string> cycle_lines(const Diagram& diagram) {
  std::vector<std::string> out;
  if (diagram.kind != Diagram::Kind::cycle) return out;
  for (const Diagram::Edge& edge : diagram.edges) {
    out.push_back(diagram.items.at(edge.from).name + " before " + diagram.items.at(edge.to).name +
                  " (" + edge.kind + "): " + edge.says);
  }
  return out;
}

RunTransactions::RunTransactions(const RunRecord& record) : record_(record) {
  std::string_view last_model;
  for (const Operation& operation : record.history) {
    if (operation.kind != OperationKind::transaction) continue;
    by_id_.emplace(operation.id, &operation);
    const std::string_view model = sim::history::workload_of(operation);
    if (model == last_model) continue;
    last_model = model;
    const auto* const workload = sim::history::Workloads::find(model);
    if (workload != nullptr) invariants_.emplace(workload->invariant);
  }
}

std::vector<const Operation*> RunTransactions::named_in(std::string_view text) const {
  return with_ids(requests_named_in(text));
}

std::vector<const Operation*> RunTransactions::with_ids(const std::vector<RequestId>& ids) const {
  std::vector<const Operation*> out;
  for (const RequestId id : ids) {
    const auto found = by_id_.find(id);
    if (found != by_id_.end() && algo::count(out, found->second) == 0) {
      out.push_back(found->second);
    }
  }
  return out;
}

std::vector<const Operation*> RunTransactions::named_by(const Violation& violation) const {
  std::vector<RequestId> ids;
  // In a run, the name of a diagram's item is a request id.
  for (const Diagram::Item& item : violation.diagram.items) {
    for (const RequestId id : requests_named_in(item.name)) ids.push_back(id);
  }
  const Citations cited = citations_of(violation);
  ids.insert(ids.end(), cited.requests.begin(), cited.requests.end());
  return with_ids(ids);
}

bool RunTransactions::is_of_model(const Violation& violation) const {
  if (!invariants_.contains(violation.invariant)) return false;
  // `linearizable` and two others also check plain reads and writes, perhaps in the same run.
  const auto is_plain_on_key = [&violation](const Operation& each) {
    return each.kind != OperationKind::transaction && each.key == violation.key;
  };
  return !named_by(violation).empty() || algo::none_of(record_.history, is_plain_on_key);
}

}  // namespace rejoin::reports
