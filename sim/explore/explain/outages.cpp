// The causes of outages: a partition without a leader, long queues, and saturated ports.
#include <fmt/format.h>
#include <algorithm>

#include "sim/explore/explain/recording.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/observers/why_leaders.hpp"

namespace rejoin::sim::explaining {

namespace {

using Message = RunEvents::Message;

// When the last network fault ended. kForever if one has not.
MonotonicTime network_healed(const Recording& run) {
  MonotonicTime out{};
  for (const FaultRecord& fault : run.record.faults) {
    const FaultSpec& spec = *Faults::find(fault.fault);
    if (fault.did == 0 || spec.kind != FaultClass::network || spec.traits.heals) continue;
    const auto end = std::ranges::find_if(run.log->facts(), [&](const Recording::Noted& noted) {
      const auto* const ended = std::get_if<fact::FaultEnded>(&noted.fact);
      return ended != nullptr && ended->label == fault.label;
    });
    out = end == run.log->facts().end() ? kForever : std::max(out, end->at);
  }
  return out;
}

// A message counts as arrived when its receiver handles it, so its delay includes the queue.
std::string of_queues(const Recording& run, MonotonicTime until) {
  if (run.schedule.host.service == Duration::zero()) return {};
  const MonotonicTime since = network_healed(run);
  const RunEvents& all = run.pictured;
  const Duration timeout = run.schedule.client.try_timeout;
  std::int64_t requests = 0;
  std::int64_t late = 0;
  Duration longest{};
  MonotonicTime first = kForever;
  for (const Message& each : all.messages) {
    if (!each.arrived || each.sent < since || each.sent > until ||
        each.purpose != Purpose::foreground)
      continue;
    const Duration delay = *each.arrived - each.sent;
    // If answers are slow too, it may be the network.
    if (all.hosts[each.to].starts_with("client-") && delay > timeout / 2) return {};
    if (!all.hosts[each.from].starts_with("client-")) continue;
    ++requests;
    if (delay <= timeout) continue;
    ++late;
    longest = std::max(longest, delay);
    first = std::min(first, each.sent);
  }
  if (late == 0 || 2 * late < requests) return {};
  const auto operations = std::ranges::count_if(run.record.history, [&](const Operation& each) {
    return each.invoked >= since && each.invoked <= until;
  });
  return fmt::format(
             "from {} on, requests waited in the nodes' queues for up to {}, but a client waits "
             "only {} for each try",
             to_seconds_text(first), rounded(longest), rounded(timeout)) +
         (operations != 0 && 2 * requests >= 3 * operations
              ? fmt::format(
                    ". Retries added to the load: the nodes handled {} requests for {} operations",
                    requests, operations)
              : "");
}

// The repair traffic that was in flight, through either of its ports, when the message was sent.
std::uint64_t repair_bytes_ahead(const RunEvents& all, const Message& message) {
  std::uint64_t bytes = 0;
  for (const Message& each : all.messages) {
    if (each.purpose == Purpose::repair && (each.from == message.from || each.to == message.to) &&
        each.serial < message.serial && each.arrived > message.sent)
      bytes += each.bytes;
  }
  return bytes;
}

std::string of_ports(const Recording& run, const Violation& eviction) {
  const RunEvents& all = run.pictured;
  const MembershipOptions& checks = run.schedule.node.membership;
  const std::uint64_t bandwidth = run.schedule.network.bandwidth_bytes_per_s;
  if (bandwidth == 0) return {};
  const std::string node = to_name(eviction.node);
  const Duration window = (checks.interval + checks.timeout) * (checks.failures + 1);
  for (const Message& each : all.messages) {
    if (each.purpose != Purpose::membership || each.sent > eviction.at ||
        eviction.at - each.sent > window)
      continue;
    if (all.hosts[each.from] != node && all.hosts[each.to] != node) continue;
    if (each.arrived && *each.arrived - each.sent <= checks.timeout) continue;
    const Duration busy =
        1ms * static_cast<std::int64_t>(repair_bytes_ahead(all, each) * 1000 / bandwidth);
    if (busy < checks.timeout) continue;
    return fmt::format(
        "repair traffic filled the network ports, so health checks missed their timeout of {}. At "
        "{}, {} behind repair data that takes {} to transmit",
        rounded(checks.timeout), to_seconds_text(each.sent), told(all, each), rounded(busy));
  }
  return {};
}

}  // namespace

std::string why_unavailable(const Recording& run, const Explanation::Failure& failure) {
  if (!run.record.system.empty()) return {};
  if (failure.name == "no-false-eviction") return of_ports(run, *run.violation(failure.name));
  if (failure.name == "operations-succeed") return of_queues(run, failure.at);
  if (failure.name != "last-reads-answered" && !failure.name.starts_with("expect-")) return {};
  for (const Operation* each : operations_in(run, failure)) {
    if (each->result != ResultKind::none && each->result != ResultKind::unavailable) continue;
    const MonotonicTime end = each->returned.value_or(each->invoked + run.schedule.client.timeout);
    const auto next = std::ranges::upper_bound(run.events, end, {}, &Recording::Event::at);
    const std::string leader = why::missing_leader(
        *run.log, *each, {end, static_cast<std::uint64_t>(next - run.events.begin())});
    return leader.empty() ? of_queues(run, end) : leader;
  }
  return {};
}

}  // namespace rejoin::sim::explaining
