#include "sim/run/metrics/figures.hpp"

#include <algorithm>
#include <utility>

#include "sim/history/transport.hpp"

namespace rejoin::sim {

namespace {

using Figure = std::optional<std::int64_t>;

bool is_answered(const Operation& operation) {
  return operation.returned && operation.result != ResultKind::unavailable;
}

Duration covered(std::vector<std::pair<MonotonicTime, MonotonicTime>> intervals) {
  std::stable_sort(intervals.begin(), intervals.end());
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

void ClientFigures::add(const Operation& operation, MonotonicTime until, bool is_given_up) {
  ++operations_;
  first_ = std::min(first_, operation.invoked);
  const bool refused = operation.result == ResultKind::unavailable;
  failed_ += refused || is_given_up ? 1 : 0;
  const MonotonicTime from = refused ? operation.invoked : operation.invoked + kSlow;
  if (from < until) outages_.emplace_back(from, until);
  if (!is_answered(operation)) return;
  ++answered_;
  last_ = std::max(last_, until);
  const Duration took = until - operation.invoked;
  if (operation.kind == OperationKind::read) reads_.push_back(took);
  if (changes_key(operation.kind)) writes_.push_back(took);
  if (operation.kind == OperationKind::transaction) {
    (history::changes_state(operation) ? writes_ : reads_).push_back(took);
  }
}

std::map<std::string, Figure> ClientFigures::finish(
    const std::vector<Operation>& history, const std::map<RequestId, MonotonicTime>& given_up,
    MonotonicTime end) && {
  for (const Operation& operation : history) {
    const auto gave_up = given_up.find(operation.id);
    const bool is_given_up = gave_up != given_up.end();
    add(operation, operation.returned.value_or(is_given_up ? gave_up->second : end), is_given_up);
  }
  std::map<std::string, Figure> out;
  out["read_latency_p50_ns"] = percentile_of(reads_, 50);
  out["read_latency_p99_ns"] = percentile_of(std::move(reads_), 99);
  out["write_latency_p50_ns"] = percentile_of(writes_, 50);
  out["write_latency_p99_ns"] = percentile_of(std::move(writes_), 99);
  out["operations"] = operations_;
  out["failed_operations"] = failed_;
  out["unavailable_ns"] = covered(std::move(outages_)).count();
  const std::int64_t span = last_ > first_ ? (last_ - first_).count() : 0;
  constexpr __int128 kSecond = 1'000'000'000;
  out["operations_per_s"] =
      span == 0 ? Figure() : static_cast<std::int64_t>((answered_ * kSecond + span / 2) / span);
  return out;
}

std::map<std::string, Figure> client_figures(const std::vector<Operation>& history,
                                             const std::map<RequestId, MonotonicTime>& given_up,
                                             MonotonicTime end) {
  return ClientFigures().finish(history, given_up, end);
}

}  // namespace rejoin::sim
