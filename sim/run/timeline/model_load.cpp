#include "sim/run/timeline/model_load.hpp"

#include <algorithm>
#include <vector>

#include "model/algo.hpp"
#include "sim/history/transport.hpp"

namespace rejoin::sim {

std::optional<OperationRequest> ModelLoad::request(const std::string& label,
                                                   const action::Workload& workload,
                                                   history::Turn turn,
                                                   const std::vector<NodeId>& absent,
                                                   const std::optional<Key>& key) {
  std::unique_ptr<history::Generator>& generator = generators_[workload.model];
  if (!generator) {
    generator = history::Workloads::find(workload.model)->generate(workload.model_params);
  }
  OperationRequest out;
  out.kind = OperationKind::transaction;
  out.key = history::request_key(workload.model, workload.is_final);
  out.via = workload.via;
  out.label = label;
  if (workload.model_params.has("mix")) {
    const history::CustomMix& mix = mixes_.try_emplace(label, workload.model_params).first->second;
    history::MicroOp only = mix.draw(turn, unique_);
    if (key) only.key = history::Datum::text(*key);
    out.value = history::encode_request({only});
    return out;
  }
  if (!workload.is_final) {
    out.value = history::encode_request(generator->next(turn));
    return out;
  }
  FinalProgress& progress = finals_[{label, turn.client}];
  const std::uint32_t nodes =
      workload.via.is_none() ? static_cast<std::uint32_t>(nodes_.size()) : 1;
  for (;; progress = {.nodes_done = progress.nodes_done + 1}) {
    const std::uint32_t index = turn.client.value - 1 + progress.nodes_done * workload.clients;
    if (index >= std::max(nodes, workload.clients)) return std::nullopt;
    const bool is_failing = progress.failures >= kFailuresMax;
    if ((is_failing && progress.failed_for >= patience_) || progress.done == kFinalOperationsMax)
      continue;
    if (workload.via.is_none() && algo::count(absent, nodes_[index % nodes]) != 0) continue;
    const std::vector<history::MicroOp> micro_ops = generator->next_final(turn, progress.done);
    if (micro_ops.empty()) continue;
    if (workload.via.is_none()) out.via = nodes_[index % nodes];
    if (is_failing)
      out.pause =
          std::min(std::max<Duration>(progress.failed_for, 1s), patience_ - progress.failed_for);
    out.value = history::encode_request(micro_ops);
    return out;
  }
}

void ModelLoad::observe(const Operation& operation) {
  if (operation.kind != OperationKind::transaction) return;
  const history::Op op = history::op_of(operation);
  generators_.find(history::workload_of(operation))->second->observe(op);
  if (!op.is_final) return;
  FinalProgress& progress = finals_[{operation.label, operation.id.client}];
  const bool succeeded = op.outcome == history::Outcome::ok;
  progress.done += succeeded ? 1 : 0;
  if (progress.failures == 0) progress.first_failure = operation.invoked;
  progress.failed_for = operation.invoked - progress.first_failure;
  progress.failures = succeeded ? 0 : progress.failures + 1;
}

}  // namespace rejoin::sim
