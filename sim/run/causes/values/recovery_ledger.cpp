#include "sim/run/causes/values/recovery_ledger.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/records/value_trace.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/values/visibility.hpp"
#include "sim/system/measures/recovery_cost.hpp"

namespace rejoin::sim {

namespace recovery_ledger {
namespace {

// The values that each node has, as far as its messages and files show.
class Holdings {
 public:
  Holdings(const RunRecord& record, bool shows_files)
      : outages_(record.outages), shows_files_(shows_files) {}

  // Returns whether the event's host lacked the value until then.
  bool add(const ValueEvent& event) {
    for (; next_ < outages_.size() && outages_[next_].from <= event.at; ++next_) {
      // A node gets back what its files show. If they show nothing, it is assumed to keep all.
      if (shows_files_ || outages_[next_].has_new_disk)
        values_.erase(Address(outages_[next_].node.value));
    }
    return values_[event.host].insert(event.write).second;
  }

 private:
  const std::vector<Outage>& outages_;
  bool shows_files_;
  std::size_t next_ = 0;
  TreeMap<Address, TreeSet<RequestId>> values_;
};

}  // namespace
}  // namespace recovery_ledger

void add_recovery_ledger(RunRecord& record, const TreeMap<RequestId, MonotonicTime>& overwritten) {
  using Kind = ValueEvent::Kind;
  const auto total = record.metrics.find(kRecoveryBytes);
  if (total == record.metrics.end() || !total->second) return;
  CostDetails& details = record.cost_details;
  const why::Visibility visibility = why::visibility_of(record);
  recovery_ledger::Holdings holdings(record, visibility.is_on_disk || !record.values->has_files);
  Ledger values;
  for (const ValueEvent& each : record.values->events) {
    if (!each.is_certain || (each.kind != Kind::received && each.kind != Kind::found)) continue;
    const auto replaced = overwritten.find(each.write);
    const bool is_needed =
        holdings.add(each) && (replaced == overwritten.end() || each.at < replaced->second);
    if (each.kind == Kind::received && !is_client(each.peer) && each.at >= details.recovery_from &&
        each.sent_at <= details.recovery_until)
      (is_needed ? values.needed : values.needless) += static_cast<std::int64_t>(each.size_bytes);
  }
  details.ledgers[kRecoveryBytes] = recovery_ledger_of(values, *total->second);
  details.has_hidden_values = !visibility.is_on_network || visibility.has_unseen_transfers;
}

std::optional<Duration> recovery_transfer_time(const RunRecord& record) {
  using Kind = ValueEvent::Kind;
  constexpr Duration kPauseMin = 1s;
  if (record.values == nullptr) return std::nullopt;
  const why::Visibility visibility = why::visibility_of(record);
  if (!visibility.is_on_network || visibility.has_unseen_transfers) return std::nullopt;
  const MonotonicTime from = record.cost_details.recovery_from;
  const MonotonicTime until = record.cost_details.recovery_until;
  recovery_ledger::Holdings holdings(record, visibility.is_on_disk || !record.values->has_files);
  TreeSet<RequestId> earlier;
  std::vector<std::pair<MonotonicTime, MonotonicTime>> flights;
  for (const ValueEvent& each : record.values->events) {
    if (!each.is_certain || (each.kind != Kind::received && each.kind != Kind::found)) continue;
    const bool is_lacking = holdings.add(each);
    if (each.at < from) {
      earlier.insert(each.write);
    } else if (is_lacking && each.kind == Kind::received && !is_client(each.peer) &&
               each.sent_at <= until && earlier.contains(each.write)) {
      // TCP may deliver a message long after the fault that held it up has ended.
      flights.emplace_back(std::min(each.sent_at < from ? each.at : each.sent_at, until),
                           std::min(each.at, until));
    }
  }
  // A recovery without such a value repaired something that cannot be followed, such as deletes.
  if (flights.empty()) return until == from ? std::optional(Duration()) : std::nullopt;
  algo::stable_sort(flights);
  Duration out{};
  MonotonicTime covered = flights.front().first;
  for (const auto& [sent, received] : flights) {
    if (sent - covered >= kPauseMin) covered = sent;
    out += std::max(received, covered) - covered;
    covered = std::max(received, covered);
  }
  return out;
}

}  // namespace rejoin::sim
