// The key by which the built-in store chooses the partition of an operation.
#pragma once

#include <string>

#include "sim/history/transport.hpp"

namespace rejoin::sim {

// The key of a transaction is the name of its model. The store serves only transactions on one
// register, which it keeps under MODEL/KEY, with the key in JSON.
[[nodiscard]] inline Key routed_key(const Operation& operation) {
  if (operation.kind != OperationKind::transaction) return operation.key;
  const history::Op op = history::op_of(operation);
  if (op.micro_ops.size() != 1) return operation.key;
  // Numbers and strings are the same in EDN.
  return std::string(history::workload_of(operation)) + '/' + to_edn(op.micro_ops.front().key);
}

}  // namespace rejoin::sim
