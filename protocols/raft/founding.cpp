// The files that a founder has before its first start.
#include <string>
#include <utility>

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
                      .state = Bytes(state.begin(), state.end())};
    for (const NodeId node : each.voters) {
      snapshot.configuration.servers.edit().push_back({node, kFirst, Address(node.value), true});
    }
    records.emplace_back(record::Replica{each.group, kFirst, false});
    records.emplace_back(record::SnapshotImage{each.group, encode_snapshot(snapshot)});
  }
  return {std::string(kComponentName) + "." + std::string(kLogFile), encode_log(records)};
}

}  // namespace rejoin::raft
