#include "sim/builtin/settings/run_estimate.hpp"

#include <algorithm>
#include <string_view>
#include <variant>

#include "model/algo.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/promises.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim {

// The constants are fitted to the runs of bench/production_bench.cpp.
RunEstimate estimate_run(const Schedule& schedule) {
  constexpr std::uint64_t kCopyBytes = 170;      // in the store and its snapshot
  constexpr std::uint64_t kIndexBytes = 130;     // in a Merkle tree, or the snapshots of Raft
  constexpr std::uint64_t kWriteBytes = 1'500;   // in the checkers and the logs
  constexpr std::uint64_t kLoggedBytes = 1'500;  // in the logs of a leader and its followers
  constexpr std::uint64_t kReadBytes = 10;       // its latency
  constexpr std::uint64_t kHistoryBytes = 400;   // of an operation that `linearizable` keeps
  constexpr Duration kCopyTime = 3us;
  constexpr Duration kOperationTime = 18us;
  constexpr Duration kPollTime = 2'400ns;  // for each second of a pair of a leader and a follower
  if (!is_long_run(schedule)) return {};
  const std::uint64_t scale = std::max<std::uint32_t>(schedule.preload.scale, 1);
  const NodeOptions& node = schedule.node;
  const ReplicationSpec& replication = replication_of(node);
  const bool has_index =
      replication.has_groups || has_mechanism(node.sync, &MechanismSpec::keeps_index);
  const auto keeps_operations = [](std::string_view name) {
    return Invariants::find(name)->traits.keeps_history;
  };
  const bool keeps_history = algo::any_of(replication.promises, keeps_operations) ||
                             algo::any_of(schedule.check, keeps_operations);
  const std::uint64_t copies = schedule.preload.keys.count / scale *
                               std::min(node.partitioning.replication, schedule.cluster.nodes);
  RunEstimate out{.data_bytes = copies * (kCopyBytes + (has_index ? kIndexBytes : 0)),
                  .time = kCopyTime * static_cast<std::int64_t>(copies)};
  for (const Step& step : schedule.timeline) {
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    if (workload == nullptr) continue;
    const std::uint64_t operations = expected_operations(*workload) / scale;
    const auto read = workload->mix.find(OperationKind::read);
    const std::uint64_t reads =
        read == workload->mix.end() ? 0 : operations * read->second.ppm / 1'000'000;
    out.operations_bytes +=
        (operations - reads) * (kWriteBytes + (replication.has_leader ? kLoggedBytes : 0)) +
        reads * kReadBytes +
        (keeps_history ? std::min(operations, 3 * (operations - reads)) * kHistoryBytes : 0);
    out.time += kOperationTime * static_cast<std::int64_t>(operations);
    const std::int64_t nodes = schedule.cluster.nodes;
    const std::int64_t followers =
        std::int64_t{node.partitioning.partitions} * (node.partitioning.replication - 1);
    if (replication.has_leader)
      out.time += kPollTime * (workload->lasts.value_or(0s) / 1s) *
                  std::min(nodes * (nodes - 1), followers);
  }
  return out;
}

}  // namespace rejoin::sim
