#include "model/run_events.hpp"

#include <algorithm>
#include <limits>
#include <numeric>

#include <utility>
#include "model/text/value_excerpt.hpp"

namespace rejoin {

namespace {

// Kinds of which there are more than one message in so many are routine, if they serve the cluster
// rather than its data.
constexpr std::size_t kRoutineShare = 50;

// Ranks rows: the lower the number, the more relevant. It is fast for times that ascend.
class RowRanker {
 public:
  explicit RowRanker(const std::vector<MonotonicTime>& marks) : marks_(marks) {}

  std::uint64_t of(bool is_routine, MonotonicTime at) {
    while (after_ != 0 && marks_[after_ - 1] >= at) --after_;
    while (after_ != marks_.size() && marks_[after_] < at) ++after_;
    Duration distance = Duration::max();
    if (after_ != marks_.size()) distance = marks_[after_] - at;
    if (after_ != 0) distance = std::min(distance, at - marks_[after_ - 1]);
    return static_cast<std::uint64_t>(distance.count()) | (is_routine ? 1ULL << 63U : 0U);
  }

 private:
  const std::vector<MonotonicTime>& marks_;
  std::size_t after_ = 0;  // the first mark that is not before the previous row
};

// Returns the indices of the `limit` rows with the lowest ranks. Earlier rows win ties.
template <class Row, class RankOf>
std::vector<std::uint32_t> best_rows(const std::vector<Row>& rows, std::size_t limit,
                                     RankOf rank_of) {
  std::vector<std::uint32_t> out(std::min(limit, rows.size()));
  if (rows.size() <= limit) {
    std::iota(out.begin(), out.end(), 0U);
    return out;
  }
  std::vector<std::uint64_t> ranks(rows.size());
  std::ranges::transform(rows, ranks.begin(), rank_of);
  std::vector<std::uint64_t> order = ranks;
  const auto end = order.begin() + static_cast<std::ptrdiff_t>(limit);
  std::nth_element(order.begin(), end, order.end());
  const std::uint64_t worst = *end;
  auto ties = std::count(order.begin(), end, worst);
  for (std::uint32_t row = 0, kept = 0; kept < limit; ++row) {
    if (ranks[row] < worst || (ranks[row] == worst && ties-- > 0)) out[kept++] = row;
  }
  return out;
}

// Returns the number of rows that it has removed.
template <class Row>
std::uint64_t keep_rows(std::vector<Row>& rows, const std::vector<std::uint32_t>& indices) {
  for (std::size_t i = 0; i < indices.size(); ++i) {
    if (indices[i] != i) rows[i] = std::move(rows[indices[i]]);
  }
  const std::uint64_t removed = rows.size() - indices.size();
  rows.resize(indices.size());
  return removed;
}

}  // namespace

std::int64_t distance_to(const std::vector<MonotonicTime>& marks, MonotonicTime at) {
  const auto after = std::lower_bound(marks.begin(), marks.end(), at);
  std::int64_t best = std::numeric_limits<std::int64_t>::max();
  if (after != marks.end()) best = (*after - at).count();
  if (after != marks.begin()) best = std::min(best, (at - *(after - 1)).count());
  return best;
}

std::uint64_t join(std::vector<RunEvents::NodeSpan>& spans, std::size_t most) {
  if (spans.size() <= most || spans.empty()) return 0;
  const auto behind = [](const RunEvents::NodeSpan& span) {
    return span.what.stale_keys + span.what.missing_keys;
  };
  const Duration whole = spans.back().to - spans.front().from;
  const Duration stretch = std::max(Duration(1), whole / static_cast<std::int64_t>(most));
  std::vector<RunEvents::NodeSpan> out;
  for (const RunEvents::NodeSpan& span : spans) {
    const bool same = !out.empty() && &span != &spans.back() &&
                      out.back().what.state == span.what.state &&
                      out.back().what.leader == span.what.leader &&
                      out.back().claims == span.claims && span.from - out.back().from < stretch;
    if (!same) {
      out.push_back(span);
      continue;
    }
    const MonotonicTime from = out.back().from;
    if (behind(span) >= behind(out.back())) out.back() = span;
    out.back().from = from;
    out.back().to = span.to;
  }
  const std::uint64_t gone = spans.size() - out.size();
  spans = std::move(out);
  return gone;
}

EventSelection most_relevant(const RunEvents& events, const EventLimits& limits,
                             const std::vector<MonotonicTime>& marks) {
  std::vector<std::size_t> counts(events.kinds.size());
  if (events.messages.size() > limits.messages) {
    for (const RunEvents::Message& message : events.messages) ++counts[message.kind];
  }
  RowRanker ranker(marks);
  const auto of_message = [&](const RunEvents::Message& message) {
    const bool of_cluster =
        message.purpose == Purpose::membership || message.purpose == Purpose::consensus;
    const bool many = counts[message.kind] * kRoutineShare > events.messages.size();
    return ranker.of(of_cluster && many, message.sent);
  };
  const auto of_fact = [&](const RunEvents::FactRow& fact) {
    return ranker.of(fact.routine, fact.at);
  };
  return {.messages = best_rows(events.messages, limits.messages, of_message),
          .facts = best_rows(events.facts, limits.facts, of_fact)};
}

void thin(RunEvents& events, const EventLimits& limits, const std::vector<MonotonicTime>& marks) {
  const EventSelection kept = most_relevant(events, limits, marks);
  events.hidden.messages += keep_rows(events.messages, kept.messages);
  events.hidden.facts += keep_rows(events.facts, kept.facts);
}

std::string shown_value(const Value& value) {
  constexpr std::size_t kWholeBytesMax = 100;
  return value.size() <= kWholeBytesMax ? value : value_excerpt(value);
}

}  // namespace rejoin
