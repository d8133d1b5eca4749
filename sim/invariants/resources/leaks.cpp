#include "sim/invariants/resources/leaks.hpp"

#include <algorithm>
#include <tuple>

#include "model/algo.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

namespace leak_search {
namespace {

// So many restarts in a row must each add something.
constexpr std::size_t kRestartsMin = 3;
constexpr Duration kOutageMin = 10s;
constexpr std::int64_t kOutageGrowthMin = 4;
// The growth has stopped if so many rounds bring no new maximum.
constexpr std::size_t kStallRounds = 6;
// A fast leak gets fewer rounds, so that it stays below the 1,024 descriptors of select(2).
constexpr std::int64_t kGrowthWanted = 500;
constexpr std::int64_t kRoundsMin = 12;
constexpr std::int64_t kRoundsUsual = 48;
constexpr std::int64_t kRoundsMax = 300;

// One kind of resource, or all descriptors. A pool that drains can hide a leak in their sum.
using Gauge = std::optional<Resource>;
constexpr Gauge kDescriptors = std::nullopt;
constexpr Resource kDescriptorKinds[] = {Resource::open_socket, Resource::probed_socket,
                                         Resource::closed_socket, Resource::file,
                                         Resource::other_descriptor};
constexpr Gauge kGauges[] = {kDescriptors,
                             Resource::thread,
                             Resource::open_socket,
                             Resource::probed_socket,
                             Resource::closed_socket,
                             Resource::file,
                             Resource::other_descriptor};

// After a power loss, keepalive closes the peer's connections, but by default only in two hours.
std::int64_t level_of(const ResourceCounts& counts, Gauge gauge, bool loses_power) {
  if (gauge) return loses_power && gauge == Resource::probed_socket ? 0 : counts[*gauge];
  std::int64_t sum = 0;
  for (const Resource kind : kDescriptorKinds) sum += level_of(counts, kind, loses_power);
  return sum;
}

// The greatest amount by which some gauge has grown in every step.
std::int64_t steady_growth(const std::vector<ResourceCounts>& steps, bool loses_power) {
  std::int64_t most = 0;
  for (const Gauge gauge : kGauges) {
    std::int64_t least = INT64_MAX;
    for (std::size_t i = 1; i < steps.size(); ++i) {
      least = std::min(least, level_of(steps[i], gauge, loses_power) -
                                  level_of(steps[i - 1], gauge, loses_power));
    }
    most = std::max(most, least);
  }
  return most;
}

// Empty unless the node has kept its process throughout.
std::vector<ResourceCounts> counts_of(NodeId node, const std::vector<Census>& counts) {
  std::vector<ResourceCounts> out;
  for (const Census& each : counts) {
    const auto found = each.nodes.find(node);
    if (found == each.nodes.end() || found->second.starts != counts.front().nodes.at(node).starts)
      return {};
    out.push_back(found->second.counts);
  }
  return out;
}

bool still_grows(const std::vector<ResourceCounts>& counts, std::size_t round, Gauge gauge,
                 bool loses_power) {
  const auto is_lower = [&](const ResourceCounts& each) {
    return level_of(each, gauge, loses_power) < level_of(counts[round], gauge, loses_power);
  };
  // Such a count has probably met the limit of its process, and not that of a pool.
  if (level_of(counts[round], gauge, loses_power) - level_of(counts.front(), gauge, loses_power) >
      kGrowthWanted)
    return true;
  return std::all_of(counts.begin(),
                     counts.begin() + static_cast<std::ptrdiff_t>(round - kStallRounds + 1),
                     is_lower);
}

// It also applies before the rest is over.
std::optional<ConfirmedLeak> leak_so_far(const SoakPlan& plan, const std::vector<Census>& all,
                                         std::int64_t max_growth) {
  for (const auto& [node, first] : all.front().nodes) {
    const std::vector<ResourceCounts> counts = counts_of(node, all);
    for (const Gauge gauge : {kDescriptors, Gauge(Resource::thread)}) {
      if (counts.empty() || !still_grows(counts, plan.rounds, gauge, plan.loses_power)) continue;
      const auto level = [&](const ResourceCounts& each, Gauge of) {
        return level_of(each, of, plan.loses_power);
      };
      const auto growth = [&](Gauge of) {
        return std::min(level(counts[plan.rounds], of), level(counts.back(), of)) -
               level(counts.front(), of);
      };
      if (growth(gauge) <= max_growth) continue;
      return ConfirmedLeak{
          .node = node,
          .kind = gauge.value_or(*std::ranges::max_element(kDescriptorKinds, {}, growth)),
          .before = level(counts.front(), gauge),
          .after_rounds = level(counts[plan.rounds], gauge),
          .after_rest = level(counts.back(), gauge)};
    }
  }
  return std::nullopt;
}

bool may_confirm(const SoakPlan& plan, const std::vector<Census>& all, std::int64_t max_growth) {
  if (all.size() <= kStallRounds) return true;
  if (all.size() > plan.rounds) return leak_so_far(plan, all, max_growth).has_value();
  return algo::any_of(all.front().nodes, [&](const auto& node) {
    const std::vector<ResourceCounts> counts = counts_of(node.first, all);
    return !counts.empty() && algo::any_of(kGauges, [&](Gauge gauge) {
      return still_grows(counts, counts.size() - 1, gauge, plan.loses_power);
    });
  });
}

std::int64_t growth_wanted(const ResourceLimits& limits) {
  return std::max(kGrowthWanted, 2 * std::min<std::int64_t>(limits.max_growth, INT32_MAX));
}

SoakPlan completed(SoakPlan plan, std::int64_t growth_a_round, const ResourceLimits& limits) {
  const std::int64_t most =
      std::clamp(std::min(limits.max_growth, kRoundsMax) * 3 / 2, kRoundsUsual, kRoundsMax);
  plan.rounds = static_cast<std::size_t>(std::clamp(
      growth_wanted(limits) / std::max<std::int64_t>(growth_a_round, 1), kRoundsMin, most));
  plan.rest = limits.released_within;
  plan.goes_on = [plan, max_growth = limits.max_growth](const std::vector<Census>& counts) {
    return may_confirm(plan, counts, max_growth);
  };
  return plan;
}

// A census just before an outage, or the last one.
struct Moment {
  const Census* census = nullptr;
  const PeerOutage* outage = nullptr;  // null for the last
};

// Moments are alike if the same nodes were running.
TreeMap<std::vector<NodeId>, std::vector<Moment>> like_moments(const ResourceUsage& usage) {
  TreeMap<std::vector<NodeId>, std::vector<Moment>> out;
  const auto add = [&out](const Census& census, const PeerOutage* outage) {
    std::vector<NodeId> running;
    for (const auto& [node, counts] : census.nodes) running.push_back(node);
    if (outage != nullptr)
      running.insert(std::ranges::lower_bound(running, outage->peer), outage->peer);
    out[running].push_back({&census, outage});
  };
  for (const PeerOutage& each : usage.outages) add(each.before, &each);
  add(usage.last, nullptr);
  return out;
}

void suspect_restarts(const ResourceUsage& usage, const ResourceLimits& limits,
                      LeakSuspicions& out) {
  std::int64_t most = 0;
  SoakPlan plan;
  for (const auto& [running, moments] : like_moments(usage)) {
    for (std::size_t last = kRestartsMin; last < moments.size(); ++last) {
      std::vector<Census> counts;
      bool loses_power = false;
      for (std::size_t i = last - kRestartsMin; i <= last; ++i) {
        counts.push_back(*moments[i].census);
        loses_power = loses_power || (i != last && moments[i].outage->lost_power);
      }
      const PeerOutage& outage = *moments[last - 1].outage;
      for (const auto& [node, first] : counts.front().nodes) {
        const std::vector<ResourceCounts> own = counts_of(node, counts);
        if (own.empty()) continue;
        ++out.comparisons;
        const std::int64_t growth = steady_growth(own, loses_power);
        if (growth <= most) continue;
        most = growth;
        plan = {.cause = SoakPlan::Cause::restarts,
                .peer = outage.peer,
                .loses_power = outage.lost_power,
                .down = std::clamp<Duration>(outage.after.at - outage.before.at, 100ms, 30s),
                .up = std::clamp<Duration>(counts.back().at - outage.after.at, 3s, 30s)};
      }
    }
  }
  if (most != 0) out.plans.push_back(completed(plan, most, limits));
}

// Under load, requests that wait for the peer would raise a suspicion in most runs.
void suspect_outages(const ResourceUsage& usage, const ResourceLimits& limits,
                     LeakSuspicions& out) {
  std::optional<Duration> fastest;  // the time in which one more is held
  const PeerOutage* worst = nullptr;
  for (const PeerOutage& outage : usage.outages) {
    const Duration length = outage.after.at - outage.before.at;
    if (length < kOutageMin || !outage.ends_idle) continue;
    for (const auto& [node, first] : outage.before.nodes) {
      const std::vector<ResourceCounts> own = counts_of(node, {outage.before, outage.after});
      if (own.empty()) continue;
      ++out.comparisons;
      const std::int64_t growth = steady_growth(own, outage.lost_power);
      if (growth < kOutageGrowthMin || (fastest && length / growth >= *fastest)) continue;
      fastest = length / growth;
      worst = &outage;
    }
  }
  if (!fastest || worst == nullptr) return;
  const Duration each = std::clamp<Duration>(*fastest, 1us, 10s);
  const Duration round = std::clamp<Duration>(
      std::chrono::ceil<std::chrono::seconds>(each * (kGrowthWanted / kRoundsMin)), 1s, 10s);
  out.plans.push_back(completed({.cause = SoakPlan::Cause::outage,
                                 .peer = worst->peer,
                                 .loses_power = worst->lost_power,
                                 .down = round,
                                 .up = 3s},
                                round / each, limits));
}

}  // namespace
}  // namespace leak_search

LeakSuspicions suspect_leaks(const ResourceUsage& usage, const ResourceLimits& limits) {
  LeakSuspicions out;
  leak_search::suspect_restarts(usage, limits, out);
  leak_search::suspect_outages(usage, limits, out);
  return out;
}

std::optional<ConfirmedLeak> confirm_leak(const SoakPlan& plan, const std::vector<Census>& counts,
                                          std::int64_t max_growth) {
  if (counts.size() != 1 + plan.rounds + SoakPlan::kRestCounts) return std::nullopt;
  return leak_search::leak_so_far(plan, counts, max_growth);
}

}  // namespace rejoin::sim
