#include "sim/system/measures/figures.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/history/transport.hpp"

namespace rejoin::sim {

namespace {

using Figure = std::optional<std::int64_t>;

bool is_answered(const Operation& operation) {
  return operation.returned && operation.result != ResultKind::unavailable;
}

Duration covered(std::vector<std::pair<MonotonicTime, MonotonicTime>> intervals) {
  algo::stable_sort(intervals);
  Duration out{};
  MonotonicTime reached{};
  for (const auto& [begin, until] : intervals) {
    const MonotonicTime from = std::max(begin, reached);
    if (until <= from) continue;
    out += until - from;
    reached = until;
  }
  return out;
}

}  // namespace

Figure percentile_of(std::vector<Duration> times, std::size_t percent) {
  if (times.empty()) return std::nullopt;
  const std::size_t rank = std::max<std::size_t>((times.size() * percent + 99) / 100, 1);
  const auto place = times.begin() + static_cast<std::ptrdiff_t>(rank - 1);
  // Equal times are interchangeable: no ties.
  std::nth_element(times.begin(), place, times.end());
  return place->count();
}

void Latencies::add(Duration took, bool has_failed) {
  if (has_failed) {
    ++failed_;
  } else {
    answered_.push_back(took);
  }
}

void Latencies::report(const std::string& name, std::size_t percent, CostDetails::Metrics& metrics,
                       CostDetails& details) const {
  metrics[name] = percentile_of(answered_, percent);
  if (failed_ == 0) return;
  std::vector<Duration> all = answered_;
  all.insert(all.end(), failed_, Duration::max());
  details.latencies_with_failures[name] = percentile_of(std::move(all), percent);
}

void ClientFigures::add(const Operation& operation, MonotonicTime until, bool is_given_up) {
  ++operations_;
  first_ = std::min(first_, operation.invoked);
  const bool has_failed = operation.result == ResultKind::unavailable || is_given_up;
  failed_ += has_failed ? 1 : 0;
  add_outage(operation, until, has_failed);
  if (!has_failed && !is_answered(operation)) return;
  last_ = std::max(last_, until);
  answered_ += has_failed ? 0 : 1;
  const bool is_transaction = operation.kind == OperationKind::transaction;
  const bool writes =
      is_transaction ? history::changes_state(operation) : changes_key(operation.kind);
  if (writes || is_transaction || operation.kind == OperationKind::read)
    (writes ? writes_ : reads_).add(until - operation.invoked, has_failed);
}

// A rejection may take no time, but its client has no service until a later operation succeeds.
void ClientFigures::add_outage(const Operation& operation, MonotonicTime until, bool has_failed) {
  MonotonicTime from = operation.invoked + kSlow;
  if (has_failed) {
    from = failing_since_.try_emplace({operation.id.client, operation.label}, operation.invoked)
               .first->second;
  } else if (!failing_since_.empty()) {
    failing_since_.erase({operation.id.client, operation.label});
  }
  if (from < until) outages_.emplace_back(from, until);
}

TreeMap<std::string, Figure> ClientFigures::finish(
    const std::vector<Operation>& history, const TreeMap<RequestId, MonotonicTime>& given_up,
    MonotonicTime end, CostDetails& details) && {
  std::vector<std::reference_wrapper<const Operation>> ordered(history.begin(), history.end());
  algo::stable_sort(ordered, {},
                    [](const Operation& each) { return std::pair(each.invoked, each.id); });
  for (const Operation& operation : ordered) {
    const auto gave_up = given_up.find(operation.id);
    const bool is_given_up = gave_up != given_up.end();
    add(operation, operation.returned.value_or(is_given_up ? gave_up->second : end), is_given_up);
  }
  TreeMap<std::string, Figure> out;
  for (const std::size_t percent : {50U, 99U}) {
    const std::string ending = "_latency_p" + std::to_string(percent) + "_ns";
    reads_.report("read" + ending, percent, out, details);
    writes_.report("write" + ending, percent, out, details);
  }
  out["operations"] = operations_;
  out["failed_operations"] = failed_;
  out["unavailable_ns"] = covered(std::move(outages_)).count();
  const std::int64_t span = last_ > first_ ? (last_ - first_).count() : 0;
  constexpr __int128 kSecond = 1'000'000'000;
  out["operations_per_s"] =
      span == 0 ? Figure() : static_cast<std::int64_t>((answered_ * kSecond + span / 2) / span);
  return out;
}

}  // namespace rejoin::sim
