#include "protocols/replication/catch_up.hpp"

#include <utility>

namespace rejoin::replication {

CatchUp::CatchUp(const ReplicationParts& parts, std::string name)
    : env_(parts.machine),
      bus_(parts.bus),
      gate_(parts.gate),
      name_(std::move(name)),
      is_fenced_(parts.options.sync.gate != GateMode::open),
      process_started_(parts.machine.now()),
      states_(parts.gate.partition_count()) {
  for (std::uint32_t p = 0; is_fenced_ && p < states_.size(); ++p) gate_.close(PartitionId(p));
}

void CatchUp::begin(PartitionId partition, NodeId leader) {
  State& state = states_[partition.value];
  if (state.started) return;
  state = {.started = env_.now(), .has_finished = state.has_finished};
  fact::RepairStarted started{.partition = partition, .sources = {}, .mechanism = name_};
  if (!leader.is_none()) started.sources.push_back(leader);
  bus_.publish(started);
  if (!is_fenced_ || !gate_.is_open(partition)) return;
  gate_.close(partition);
  bus_.publish(fact::GateClosed{partition});
}

void CatchUp::count(PartitionId partition, std::uint64_t records) {
  states_[partition.value].records += records;
  ++states_[partition.value].rounds;
}

void CatchUp::finish(PartitionId partition) {
  State& state = states_[partition.value];
  if (!state.started && state.has_finished) return;
  if (state.started) {
    bus_.publish(fact::RepairCompleted{.partition = partition,
                                       .records = state.records,
                                       .changed = state.records,
                                       .started = *state.started,
                                       .rounds = state.rounds});
  }
  gate_.open(partition);
  bus_.publish(fact::GateOpened{partition, true, state.started.value_or(process_started_)});
  state = {.has_finished = true};
}

void CatchUp::abandon(PartitionId partition, fact::RepairFailed::Code code) {
  const State state = std::exchange(states_[partition.value], {});
  if (state.started) {
    const char* const reason = code == fact::RepairFailed::Code::diverged
                                   ? "its log has diverged from the primary's"
                                   : "no longer an owner of the partition";
    bus_.publish(fact::RepairFailed{partition, reason, state.rounds, code});
  }
  if (!is_fenced_ || !gate_.is_open(partition)) return;
  gate_.close(partition);
  bus_.publish(fact::GateClosed{partition});
}

}  // namespace rejoin::replication
