#include "sim/run/timeline/spot_reader.hpp"

#include "model/algo.hpp"

namespace rejoin::sim {

void SpotReader::absorb(const FactSource& source, const Fact& fact) {
  if (source.twin) return;
  if (const auto* repaired = std::get_if<fact::RepairCompleted>(&fact)) {
    if (repaired->claims) add({source.node, repaired->partition});
  } else if (const auto* opened = std::get_if<fact::GateOpened>(&fact)) {
    if (opened->claims_repaired) add({source.node, opened->partition});
  } else if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
    if (written->cause == fact::WriteCause::collection &&
        collected_.emplace(source.node, written->origin).second)
      add({.partition = written->partition, .deleted = written->key});
  }
}

void SpotReader::add(Place place) {
  if (!world_.histories().empty() && algo::count(waiting_, place) == 0)
    waiting_.push_back(std::move(place));
}

// The key whose copy has been behind for longest, or else the one that was written last.
const Key* SpotReader::key_at(const Place& place) const {
  if (place.node.is_none()) return &place.deleted;
  if (!world_.node(place.node).up || !world_.map().owns(place.node, place.partition))
    return nullptr;
  const Operation* oldest_missed = nullptr;
  const Operation* latest = nullptr;
  for (const KeyHistory* const history : world_.histories()) {
    if (history->partition != place.partition || history->acknowledged.empty()) continue;
    const Operation& write = history->writes[history->acknowledged.back()];
    if (latest == nullptr || *write.returned > *latest->returned) latest = &write;
    if (world_.copy_of(place.node, *history) != Copy::current &&
        (oldest_missed == nullptr || *write.returned < *oldest_missed->returned))
      oldest_missed = &write;
  }
  if (oldest_missed != nullptr) return &oldest_missed->key;
  return latest == nullptr ? nullptr : &latest->key;
}

std::optional<action::Operate> SpotReader::next() {
  while (!waiting_.empty()) {
    const Place place = std::move(waiting_.front());
    waiting_.pop_front();
    const Key* const key = key_at(place);
    if (key == nullptr) continue;
    action::Operate read{};
    read.kind = OperationKind::read;
    read.keys = {*key};
    read.client = client_;
    read.via = place.node;
    read.direct = !place.node.is_none();
    // Any owner may still have the deleted value.
    if (!read.direct && world_.live_owners(place.partition).size() >= world_.copies_wanted())
      read.level = Consistency::all;
    return read;
  }
  return std::nullopt;
}

}  // namespace rejoin::sim
