// The files of a founder that starts with data, as if it had stored the writes itself.
//
// Invariant: a record has the same version and sequence on all its owners, and every store ends at
// sequence(). So a position in one owner's log is known before the others have been built.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "model/env.hpp"
#include "model/options.hpp"
#include "model/partition_map.hpp"
#include "model/preload.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// The references outlive it.
class PreloadedData {
 public:
  PreloadedData(const Preload& preload, const StoreOptions& options, const PartitionMap& map);

  [[nodiscard]] const PartitionMap& map() const { return map_; }
  [[nodiscard]] std::uint64_t sequence() const { return preload_.keys.count; }
  [[nodiscard]] std::uint64_t count_of(PartitionId id) const { return indexes_[id.value].size(); }
  // Ordered by key.
  [[nodiscard]] std::vector<Record> records_of(PartitionId partition) const;

 private:
  const Preload& preload_;
  const StoreOptions& options_;
  const PartitionMap& map_;
  std::vector<std::vector<std::uint32_t>> indexes_;  // by partition, in order of their keys
};

// Replication strategies and mechanisms add their own state about the data to it.
struct PreloadedDisk {
  const PreloadedData& data;
  NodeId self;
  std::vector<PartitionId> owned{};
  TreeMap<std::pair<PartitionId, std::uint64_t>, Bytes> notes{};  // as Store::put_note has them
  std::vector<DiskFile> files{};                                  // besides those of the store
};

// The snapshot and the log of its store.
[[nodiscard]] std::vector<DiskFile> store_files(const PreloadedDisk& disk);

}  // namespace rejoin
