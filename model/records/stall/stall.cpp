#include "model/records/stall/stall.hpp"

#include <algorithm>
#include <iterator>

namespace rejoin {

void Occurrences::add(MonotonicTime at) {
  if (!spans_.empty() && at - spans_.back().last <= resolution_) {
    spans_.back().last = std::max(spans_.back().last, at);
    return;
  }
  spans_.push_back({at, at});
  if (spans_.size() <= kSpansMax) return;
  while (spans_.size() > kSpansMax / 2) {
    resolution_ = std::max<Duration>(2 * resolution_, 100us);
    std::size_t kept = 0;
    for (const Span each : spans_) {
      if (kept != 0 && each.first - spans_[kept - 1].last <= resolution_) {
        spans_[kept - 1].last = each.last;
      } else {
        spans_[kept++] = each;
      }
    }
    spans_.resize(kept);
  }
}

std::optional<MonotonicTime> Occurrences::last_until(MonotonicTime at) const {
  const auto next = std::ranges::upper_bound(spans_, at, {}, &Span::first);
  if (next == spans_.begin()) return std::nullopt;
  return std::min(std::prev(next)->last, at);
}

std::optional<MonotonicTime> Occurrences::first_from(MonotonicTime at) const {
  const auto span = std::ranges::lower_bound(spans_, at, {}, &Span::last);
  if (span == spans_.end()) return std::nullopt;
  return std::max(span->first, at);
}

std::optional<Duration> Occurrences::longest_pause(MonotonicTime until, std::size_t count) const {
  auto span = std::ranges::upper_bound(spans_, until, {}, &Span::first);
  if (static_cast<std::size_t>(span - spans_.begin()) <= count) return std::nullopt;
  Duration out{};
  for (--span; count != 0; --count, --span)
    out = std::max(out, span->first - std::prev(span)->last);
  return out;
}

}  // namespace rejoin
