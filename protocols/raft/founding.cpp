// The files that a founder has before its first start.
#include <algorithm>
#include <string>
#include <utility>

#include "model/tree_map.hpp"
#include "protocols/raft/file_names.hpp"
#include "protocols/raft/raft.hpp"

namespace rejoin::raft {

std::vector<DiskFile> bootstrap_files(GroupId group, const Configuration& configuration,
                                      ByteView state) {
  const Snapshot snapshot{.index = LogIndex(1),
                          .term = Term(1),
                          .configuration = configuration,
                          .state = Bytes(state.begin(), state.end())};
  const std::string prefix = std::string(kComponentName) + ".";
  return {{prefix + snapshot_file(group), encode_snapshot(snapshot)},
          {prefix + std::string(kLogFile), encode_log({})}};
}

DiskFile initial_log_file(GroupId group, const InitialLog& log, ByteView founded) {
  EntryLog entries(LogIndex(1), Term(1));
  for (const Term term : log.entries) {
    entries.append({.index = entries.last_index().next(),
                    .term = term,
                    .type = EntryType::noop,
                    .command = {},
                    .configuration = std::nullopt});
  }
  std::vector<Record> records;
  append_group(records, group, log.term, {}, entries);
  for (auto& [id, other] : recover_log(founded).groups) {
    records.emplace_back(other.replica);
    records.emplace_back(record::SnapshotImage{id, std::move(other.image)});
  }
  return {std::string(kComponentName) + "." + std::string(kLogFile), encode_log(records)};
}

DiskFile founding_log_file(const std::vector<FoundedGroup>& groups, ByteView state) {
  constexpr Incarnation kFirst{1};
  std::vector<Record> records;
  for (const FoundedGroup& each : groups) {
    Snapshot snapshot{.index = LogIndex(1),
                      .term = Term(1),
                      .configuration = {},
                      .state = each.state.empty() ? Bytes(state.begin(), state.end()) : each.state};
    for (const NodeId node : each.voters) {
      snapshot.configuration.servers.edit().push_back({node, kFirst, Address(node.value), true});
    }
    records.emplace_back(record::Replica{each.group, kFirst, false});
    records.emplace_back(record::SnapshotImage{each.group, encode_snapshot(snapshot)});
  }
  return {std::string(kComponentName) + "." + std::string(kLogFile), encode_log(records)};
}

// Like etcd's --force-new-cluster, it appends a configuration that nobody has voted for. The first
// election then commits the whole log.
DiskFile forced_log_file(ByteView file, NodeId self, const std::vector<GroupId>& groups,
                         ByteView state, Term new_term) {
  TreeMap<GroupId, GroupLog> logs = recover_log(file).groups;
  std::vector<Record> records;
  // The fixed groups stay as they are, in case of a crash before their snapshots are replaced.
  for (const auto& [id, log] : logs) {
    if (!log.replica.incarnation.is_none()) continue;
    records.emplace_back(record::HardState{id, log.term, log.vote});
    if (log.start_known)
      records.emplace_back(record::SnapshotMark{id, log.log.start_index(), log.log.start_term()});
    for (const Entry& entry : log.log.entries()) records.emplace_back(record::Append{id, entry});
  }
  for (const GroupId id : groups) {
    GroupLog& log = logs[id];
    const Incarnation incarnation = log.replica.incarnation.next();
    Configuration alone;
    alone.servers.edit().push_back({self, incarnation, Address(self.value), true});
    Bytes image = std::exchange(log.image, {});
    auto held = restore_group(std::move(log), image);
    records.emplace_back(record::Replica{id, incarnation, false});
    if (!held || image.empty()) {
      const Snapshot first{LogIndex(1), new_term, alone, Bytes(state.begin(), state.end())};
      records.emplace_back(record::SnapshotImage{id, encode_snapshot(first)});
      continue;
    }
    const Term term = std::max(held->term, held->log.last_term()).next();
    held->log.append({.index = held->log.last_index().next(),
                      .term = term,
                      .type = EntryType::configuration,
                      .command = {},
                      .configuration = alone});
    records.emplace_back(record::SnapshotImage{id, std::move(image)});
    append_group(records, id, term, {}, held->log);
  }
  return {std::string(kComponentName) + "." + std::string(kLogFile), encode_log(records)};
}

}  // namespace rejoin::raft
