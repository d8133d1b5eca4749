#include "sim/run/observers/why_leaders.hpp"

#include <algorithm>

namespace rejoin::sim::why {

namespace {

using Promotion = CausalLog::Promotion;

std::string title_in(const CausalLog& log) {
  return log.options().replication.name == "primary" ? "primary" : "leader";
}

// The last promotion of the node that answered. Null if it had never led.
const Promotion* tenure_of(const Operation& answered, std::span<const Promotion> promotions) {
  const Promotion* out = nullptr;
  for (const Promotion& each : promotions) {
    if (each.node == answered.served_by && answered.returned && each.when.at <= *answered.returned)
      out = &each;
  }
  return out;
}

bool reads_by_lease(const CausalLog& log) {
  const Params& params = log.options().replication.params;
  return params.has("reads") && params.get<std::string>("reads") == "lease" &&
         !(params.has("follower_reads") && params.get<bool>("follower_reads"));
}

}  // namespace

std::optional<ReadDiagnosis::Cause> lossy_failover(const CausalLog& log, const Operation& write,
                                                   CausalLog::Instant now, const Holds& holds) {
  const auto promotions = log.promotions(log.world().partition_of_key(write.key), now);
  const Promotion* const old = tenure_of(write, promotions);
  if (old == nullptr) return std::nullopt;
  for (const Promotion& each : promotions) {
    const bool is_later =
        std::pair(each.epoch, each.when.event) > std::pair(old->epoch, old->when.event);
    if (!is_later || holds(each.node, each.when) || holds(each.node, now)) continue;
    const std::string role = title_in(log) + " at " + to_seconds_text(each.when.at);
    if (each.when.at < write.invoked) {
      return {{write.returned.value_or(write.invoked),
               to_name(old->node) + " acknowledged it, although " + to_name(each.node) +
                   " had replaced it as " + role}};
    }
    return {{each.when.at,
             to_name(each.node) + (each.node == old->node ? " resumed as " : " became ") + role +
                 " without the " + (write.kind == OperationKind::remove ? "delete" : "write")}};
  }
  return std::nullopt;
}

std::string deposed_leader(const CausalLog& log, const Operation& read, const Operation& missed) {
  const auto promotions = log.promotions(log.read(read.id).partition, log.read(read.id).returned);
  const Promotion* const reader = tenure_of(read, promotions);
  const Promotion* const writer = tenure_of(missed, promotions);
  if (read.direct || reader == nullptr || writer == nullptr || reader->epoch >= writer->epoch)
    return {};
  return to_name(writer->node) + " had become " + title_in(log) + " at " +
         to_seconds_text(writer->when.at) + ", but the former " + title_in(log) + " " +
         to_name(reader->node) + " answered from its own copy" +
         (reads_by_lease(log) ? ", trusting a lease that it measures by its own clock" : "");
}

std::string missing_leader(const CausalLog& log, const Operation& failed, CausalLog::Instant now) {
  const auto promotions = log.promotions(log.world().partition_of_key(failed.key), now);
  if (promotions.empty() || failed.direct) return {};
  const NodeId last = std::ranges::max(promotions, {}, &Promotion::epoch).node;
  for (const Span& down : log.node(last).down) {
    if (down.from > failed.invoked || down.until.value_or(kForever) < now.at) continue;
    return to_name(last) + ", the " + title_in(log) + " of " + failed.key +
           ", had been down since " + to_seconds_text(down.from) +
           ", and no other replica had taken over by " + to_seconds_text(now.at);
  }
  return {};
}

}  // namespace rejoin::sim::why
