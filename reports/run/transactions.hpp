// The operations of a run that came from workloads with a model. Their Operation::key is the name
// of the model and their value is JSON, so reports must show neither.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/run_record.hpp"
#include "model/tree_map.hpp"

namespace rejoin::reports {

// `append 1 5, read 1`.
[[nodiscard]] std::string request_text(const Operation& transaction);
// `append 1 5, read 1 -> [5]`, or only the request unless it succeeded.
[[nodiscard]] std::string transaction_text(const Operation& transaction);
// `client-1/3 before client-2/5 (ww): ` and the reason, for each edge. Empty if it is no cycle.
[[nodiscard]] std::vector<std::string> cycle_lines(const Diagram& diagram);

// An index of one record, which must outlive it.
class RunTransactions {
 public:
  explicit RunTransactions(const RunRecord& record);

  // The transactions whose names, such as `client-1/17`, occur in the payload of a message.
  [[nodiscard]] std::vector<const Operation*> named_in(std::string_view text) const;
  // Those in its diagram, fields and evidence, each once.
  [[nodiscard]] std::vector<const Operation*> named_by(const Violation& violation) const;
  // Whether the checker of a model reported it. Its key is then not a key of the cluster, and its
  // time is the end of the run.
  [[nodiscard]] bool is_of_model(const Violation& violation) const;

 private:
  [[nodiscard]] std::vector<const Operation*> with_ids(const std::vector<RequestId>& ids) const;

  const RunRecord& record_;
  TreeMap<RequestId, const Operation*> by_id_;
  TreeSet<std::string> invariants_;  // of the models
};

}  // namespace rejoin::reports
