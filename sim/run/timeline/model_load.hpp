// The operations of steps with a `model`, which come from that workload's generator.
//
// Invariants:
// 1. All steps of a model share one generator, so that its values are unique in the run.
// 2. In a final step, every node that has joined is asked. The clients divide the nodes among them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "protocols/client/client.hpp"
#include "sim/history/custom_mix.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim {

class ModelLoad {
 public:
  explicit ModelLoad(std::vector<NodeId> nodes) : nodes_(std::move(nodes)) {}

  // Without its id and level. None: the client has finished a final step. `key` is the
  // one that was drawn for a custom operation, if its step has keys.
  [[nodiscard]] std::optional<OperationRequest> request(const std::string& label,
                                                        const action::Workload& workload,
                                                        history::Turn turn,
                                                        const std::vector<NodeId>& absent,
                                                        const std::optional<Key>& key = {});
  // For every operation that has returned or was abandoned.
  void observe(const Operation& operation);
  // A node is given up only when its final operations have also failed for this long.
  void retry_final_operations(Duration within) { patience_ = within; }

 private:
  // A node is given up after so many final operations in a row have not succeeded.
  static constexpr std::uint32_t kFailuresMax = 3;
  // Ends a generator that waits for data that never arrives.
  static constexpr std::uint64_t kFinalOperationsMax = 10'000;

  struct FinalProgress {
    std::uint32_t nodes_done = 0;
    std::uint64_t done = 0;  // at the current node
    std::uint32_t failures = 0;
    MonotonicTime first_failure{};  // of those in a row
    Duration failed_for{};
  };

  std::vector<NodeId> nodes_;
  Duration patience_{};
  TreeMap<std::string, history::CustomMix> mixes_;  // by label
  std::int64_t unique_ = 0;                         // the last unique input of any mix
  TreeMap<std::string, std::unique_ptr<history::Generator>> generators_;
  TreeMap<std::pair<std::string, ClientId>, FinalProgress> finals_;  // by label and client
};

}  // namespace rejoin::sim
