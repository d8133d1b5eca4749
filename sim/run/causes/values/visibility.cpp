#include "sim/run/causes/values/visibility.hpp"

#include <algorithm>
#include <vector>

#include "model/algo.hpp"
#include "model/records/value_trace.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::why {

namespace visibility {
namespace {

using Seen = ValueEvent::Kind;

TreeSet<RequestId> reference_writes(const RunRecord& record) {
  TreeSet<RequestId> healthy;
  TreeSet<RequestId> all;
  for (const Operation& write : record.history) {
    if (write.kind != OperationKind::write || write.result != ResultKind::ok) continue;
    // Replication may follow the acknowledgement.
    const MonotonicTime end = write.returned.value_or(write.invoked) + 1s;
    const auto by_fault = [&](const FaultRecord& each) {
      return each.at <= end && each.until >= write.invoked;
    };
    const auto by_outage = [&](const Outage& each) {
      return each.from <= end && each.until >= write.invoked;
    };
    all.insert(write.id);
    if (algo::none_of(record.faults, by_fault) && algo::none_of(record.outages, by_outage))
      healthy.insert(write.id);
  }
  return healthy.empty() ? all : healthy;
}

bool has_unseen_transfers(const RunRecord& record) {
  // When each value reached each node, or was found on its disk.
  TreeMap<std::pair<Address, RequestId>, std::vector<MonotonicTime>> arrivals;
  for (const ValueEvent& each : record.values->events) {
    if (each.kind == Seen::received || each.kind == Seen::found)
      arrivals[{each.host, each.write}].push_back(each.at);
  }
  const auto is_unexplained = [&](Address host, RequestId write, MonotonicTime at) {
    MonotonicTime started{};
    for (const Outage& each : record.outages) {
      if (each.node.value == host.value && each.until <= at) started = each.until;
    }
    const std::vector<MonotonicTime>& times = arrivals[{host, write}];
    const auto first = std::ranges::lower_bound(times, started);
    return first == times.end() || *first > at;
  };
  for (const ValueEvent& each : record.values->events) {
    if (each.is_certain && !is_client(each.host) &&
        (each.kind == Seen::sent || each.kind == Seen::written) &&
        is_unexplained(each.host, each.write, each.at))
      return true;
  }
  for (const auto& [key, copies] : record.values->copies) {
    for (const ObservedCopy& each : copies) {
      if (each.answer.kind == CopyAnswer::Kind::value && !each.answer.write.is_none() &&
          is_unexplained(Address(each.node.value), each.answer.write, each.from))
        return true;
    }
  }
  return false;
}

}  // namespace
}  // namespace visibility

Visibility visibility_of(const RunRecord& record) {
  using visibility::Seen;
  const TreeSet<RequestId> writes = visibility::reference_writes(record);
  TreeSet<RequestId> in_files;
  Visibility out;
  for (const ValueEvent& each : record.values->events) {
    if (!each.is_certain) continue;
    out.is_never_on_disk = out.is_never_on_disk && each.kind != Seen::written;
    if (!writes.contains(each.write)) continue;
    if (each.kind == Seen::written) in_files.insert(each.write);
    if (each.kind == Seen::sent && !is_client(each.host)) out.is_on_network = true;
  }
  const bool is_complete = record.values->is_complete;
  out.is_on_disk = is_complete && !writes.empty() && 10 * in_files.size() >= 9 * writes.size();
  out.has_unseen_transfers = !is_complete || visibility::has_unseen_transfers(record);
  return out;
}

}  // namespace rejoin::sim::why
