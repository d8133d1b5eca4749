#include "sim/run/metrics/stale_time.hpp"

#include <algorithm>
#include <variant>

namespace rejoin::sim {

namespace {

// Slots grow as the run does: nobody knows yet how long it will be.
void lengthen(StaleCurve& curve, MonotonicTime end) {
  while (end.time_since_epoch() > curve.slot * static_cast<std::int64_t>(StaleTime::kSlots)) {
    std::vector<std::uint64_t> joined((curve.copies_ns.size() + 1) / 2);
    for (std::size_t i = 0; i < curve.copies_ns.size(); ++i) joined[i / 2] += curve.copies_ns[i];
    curve.copies_ns = std::move(joined);
    curve.slot *= 2;
  }
}

void add(StaleCurve& curve, MonotonicTime from, MonotonicTime to, std::size_t copies) {
  if (copies == 0) return;
  lengthen(curve, to);
  while (from < to) {
    const auto slot = from.time_since_epoch() / curve.slot;
    const MonotonicTime next = std::min(to, MonotonicTime(curve.slot * (slot + 1)));
    const auto index = static_cast<std::size_t>(slot);
    if (index >= curve.copies_ns.size()) curve.copies_ns.resize(index + 1);
    curve.copies_ns[index] += static_cast<std::uint64_t>((next - from).count()) * copies;
    from = next;
  }
}

}  // namespace

void StaleTime::on_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  behind_.on_fact(source, fact);
  if (behind_.copies() == counted_) return;
  any_ = any(at);
  copies_ = copies(at);
  add(curve_, last_, at, counted_);
  last_ = at;
  counted_ = static_cast<std::size_t>(behind_.copies());
  peak_ = std::max(peak_, behind_.copies());
}

Duration StaleTime::any(MonotonicTime end) const {
  return any_ + (counted_ == 0 ? Duration() : end - last_);
}

Duration StaleTime::copies(MonotonicTime end) const {
  return copies_ + (end - last_) * static_cast<std::int64_t>(counted_);
}

StaleCurve StaleTime::curve(MonotonicTime end) const {
  StaleCurve out = curve_;
  add(out, last_, end, counted_);
  lengthen(out, end);
  const auto slots = (end.time_since_epoch() + out.slot - Duration(1)) / out.slot;
  out.copies_ns.resize(static_cast<std::size_t>(slots));
  return out;
}

}  // namespace rejoin::sim
