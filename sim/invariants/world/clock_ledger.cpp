#include "sim/invariants/world/clock_ledger.hpp"

#include <algorithm>

namespace rejoin::sim {

namespace {

Duration wall_error_after(Duration elapsed, const fact::ClockChanged& clock) {
  using Signed = __int128;
  constexpr Signed kErrorMax = INT64_MAX / 4;  // leaves room for sums
  const Signed drift = Signed(elapsed.count()) * clock.wall_drift_ppm / 1'000'000;
  return Duration(static_cast<std::int64_t>(
      std::clamp(clock.wall_error.count() + drift, -kErrorMax, kErrorMax)));
}

}  // namespace

void ClockLedger::absorb(MonotonicTime at, const FactSource& source,
                         const fact::ClockChanged& changed) {
  Changes& changes = changes_[{source.node, source.client}];
  if (changes.empty()) changes.emplace_back();  // It was true from the start.
  changes.emplace_back(at, changed);
}

// An error is linear between two changes, so its extremes are at their ends.
ClockLedger::Errors ClockLedger::errors(Hosts hosts, Span span) const {
  Errors out{.latest_reading = MonotonicTime::min()};
  const auto add = [&out](MonotonicTime at, Duration elapsed, const fact::ClockChanged& clock) {
    const Duration error = wall_error_after(elapsed, clock);
    out.least = std::min(out.least, error);
    out.most = std::max(out.most, error);
    out.latest_reading = std::max<MonotonicTime>(out.latest_reading, at + error);
    out.slowest_ppm = std::min(out.slowest_ppm, clock.monotonic_drift_ppm);
    out.fastest_ppm = std::max(out.fastest_ppm, clock.monotonic_drift_ppm);
  };
  std::uint32_t wrong = 0;
  for (const auto& [host, changes] : changes_) {
    if ((host.first.is_none() ? hosts.clients : hosts.nodes) == 0) continue;
    ++wrong;
    for (auto each = changes.begin(); each != changes.end(); ++each) {
      const MonotonicTime from = std::max(each->first, span.from);
      const MonotonicTime until =
          each + 1 == changes.end() ? span.until : std::min((each + 1)->first, span.until);
      if (from > until) continue;
      add(from, from - each->first, each->second);
      add(until, until - each->first, each->second);
    }
  }
  if (wrong < hosts.nodes + hosts.clients) add(span.until, {}, {});
  return out;
}

Duration ClockLedger::wall_error(const FactSource& host, MonotonicTime now) const {
  const auto changes = changes_.find({host.node, host.client});
  if (changes == changes_.end()) return {};
  const auto& [since, clock] = changes->second.back();
  return wall_error_after(now - since, clock);
}

bool ClockLedger::may_invert(Hosts hosts, MonotonicTime since, Span earlier, Span later) const {
  const MonotonicTime highest =
      std::max<MonotonicTime>(errors(hosts, {since, earlier.until}).latest_reading,
                              earlier.until + errors(hosts, earlier).most);
  return highest > later.from + errors(hosts, later).least;
}

}  // namespace rejoin::sim
