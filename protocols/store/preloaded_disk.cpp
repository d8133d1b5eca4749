#include "protocols/store/preloaded_disk.hpp"

#include <algorithm>
#include <memory>

#include "protocols/store/log_format.hpp"

namespace rejoin {

PreloadedData::PreloadedData(const Preload& preload, const StoreOptions& options,
                             const PartitionMap& map)
    : preload_(preload),
      options_(options),
      map_(map),
      indexes_(preload.by_partition(static_cast<std::uint32_t>(map.partition_count()))) {
  for (std::vector<std::uint32_t>& indexes : indexes_) {
    // Keys with one prefix sort like the digits of their numbers, aligned to the left.
    std::vector<std::pair<std::uint64_t, std::uint32_t>> order;
    for (const std::uint32_t index : indexes) {
      std::uint64_t aligned = preload.keys.first + index;
      while (aligned != 0 && aligned < 1'000'000'000'000'000'000) aligned *= 10;
      order.emplace_back(aligned, index);
    }
    // Indexes are distinct: no ties.
    std::ranges::sort(order);
    for (std::size_t i = 0; i < order.size(); ++i) indexes[i] = order[i].second;
  }
}

std::vector<Record> PreloadedData::records_of(PartitionId partition) const {
  Record record{.key = {}, .value = preload_.value(), .version = {}, .origin = {}};
  if (options_.versions != VersionScheme::none) record.version.writer = NodeId(1);
  if (tracks_causality(options_.versions)) {
    const Dot dot{.actor = actor_of(ClientId()), .counter = 1};
    Causality causality;
    causality.clock.add(dot);
    if (options_.versions == VersionScheme::dvv) causality.dot = dot;
    record.causality = std::make_shared<const Causality>(std::move(causality));
  }
  const std::vector<std::uint32_t>& indexes = indexes_[partition.value];
  std::vector<Record> out(indexes.size(), record);
  for (std::size_t i = 0; i < out.size(); ++i) {
    out[i].key = preload_.keys.at(indexes[i]);
    out[i].origin = preload_origin(indexes[i]);
  }
  return out;
}

std::vector<DiskFile> store_files(const PreloadedDisk& disk) {
  using store::EntryKind;
  Writer image;
  const auto add = [&image](const store::LogEntry& entry) {
    wal::write_frame(image, wal::FileKind::snapshot, image.size(), entry);
  };
  std::uint64_t count = disk.notes.size();
  for (const PartitionId partition : disk.owned) count += disk.data.count_of(partition);
  add({.seq = disk.data.sequence(), .kind = EntryKind::snapshot, .count = count});
  for (const PartitionId partition : disk.owned) {
    for (Record& record : disk.data.records_of(partition)) {
      const std::uint64_t seq = record.origin.n;
      add({.seq = seq,
           .kind = EntryKind::put,
           .partition = partition,
           .record = std::move(record)});
    }
  }
  for (const auto& [place, note] : disk.notes) {
    store::LogEntry entry{.kind = EntryKind::note, .partition = place.first, .count = place.second};
    entry.record.value.assign(note.begin(), note.end());
    add(entry);
  }
  constexpr std::uint64_t kLife = 1;
  std::vector<DiskFile> out;
  out.push_back({"store.snapshot", image.take()});
  out.push_back({"store.log", store::encode_log(disk.data.sequence(), {}, kLife)});
  return out;
}

}  // namespace rejoin
