#include "sim/run/metrics/upkeep.hpp"

#include <algorithm>
#include <iterator>

#include "protocols/replication/replication.hpp"

namespace rejoin::sim {

std::uint64_t prorated(std::uint64_t bytes, Duration measured, Duration wanted) {
  using Wide = unsigned __int128;
  if (measured <= 0ns) return 0;
  return static_cast<std::uint64_t>(Wide{bytes} * static_cast<Wide>(wanted.count()) /
                                    static_cast<Wide>(measured.count()));
}

Duration pass_period(const SyncOptions::Mechanism& mechanism) {
  const Params& params = mechanism.params;
  if (!params.has("period") || !params.has("jitter")) return {};
  return params.get<Duration>("period") + params.get<Duration>("jitter") / 2;
}

Upkeep::Upkeep(const NodeOptions& node) {
  if (replication_of(node).has_leader) return;
  for (const SyncOptions::Mechanism& each : node.sync.mechanisms) {
    if (pass_period(each) == 0ns) continue;
    const Duration period = each.params.get<Duration>("period");
    const Duration jitter = each.params.get<Duration>("jitter");
    period_ = std::max(period_, pass_period(each));
    shortest_ = std::min(shortest_, period);
    first_pass_ = std::max(first_pass_, period + jitter);
  }
}

void Upkeep::sample(Duration now, std::uint64_t bytes) {
  if (is_pass_due(now)) bytes = last_.second;
  last_ = {now, bytes};
  if (now < shortest_) before_passes_ = last_;
  if (now / 2 <= period_ && bytes != early_.back().second) early_.push_back(last_);
}

Upkeep::Price Upkeep::price(Duration end, std::uint64_t bytes) const {
  const auto passes_by = [this](Duration time) { return (time - 1ns) / period_; };
  const auto [steady, before] = last_;
  const std::int64_t passes = passes_by(steady);
  const bool is_in_first_pass = passes == 1 && open_passes_ != 0 && !is_pass_due(steady);
  if (first_pass_ != 0ns && (steady <= first_pass_ || is_in_first_pass)) {
    const auto [quiet, sent] = before_passes_;
    return {.day_bytes = prorated(sent, quiet, 24h),
            .outage_bytes = bytes - std::min(bytes, prorated(sent, quiet, end)),
            .lacks_passes = true};
  }
  // If the window ends within a pass, it begins at the same point of the first one.
  const Duration window = period_ * std::max<std::int64_t>(passes - 1, 1);
  const auto after =
      std::ranges::upper_bound(early_, std::max(0ns, steady - window), {}, &Sample::first);
  const std::uint64_t within = before - std::prev(after)->second;
  const std::uint64_t upkeep =
      before + prorated(within, window, period_ * (passes_by(end) - passes));
  return Price{.day_bytes = prorated(within, window, 24h),
               .outage_bytes = bytes - std::min(bytes, upkeep)};
}

}  // namespace rejoin::sim
