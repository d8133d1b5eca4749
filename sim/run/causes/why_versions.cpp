// Explains why one version of a key won against another.
#include <algorithm>

#include "model/algo.hpp"
#include "sim/run/causes/why_parts.hpp"

namespace rejoin::sim::why {

namespace {

CitedSetting timestamps_setting() {
  return {.path = "client.timestamps", .alternatives = {"client"}};
}

CitedSetting versions_setting(const CausalLog& log, const std::string& alternative) {
  return {"versions", std::string(to_name(log.options().store.versions)), {alternative}};
}

CauseLink later_stamp(const CausalLog& log, RequestId lost, RequestId won) {
  const CausalLog::Write& ours = log.write(lost);
  const CausalLog::Write& other = log.write(won);
  if (ours.version == Version{} || other.version <= ours.version)
    return {.kind = how::Unknown::no_evidence};
  const Duration behind =
      (other.version.timestamp - ours.version.timestamp) + (ours.stamped - other.stamped);
  if (!log.world().older(won, lost) || behind == Duration{})
    return {.kind = how::Rule::highest, .settings = {versions_setting(log, "dvv")}};
  if (other.stamped > ours.stamped)
    return {.kind = how::Stamp::late, .at = other.stamped, .settings = {timestamps_setting()}};
  const auto clock_of = [](const CausalLog::Write& write, RequestId id) {
    return write.version.writer.is_none() ? client_address(id.client)
                                          : host_of(write.version.writer);
  };
  CauseLink out{.kind = how::Stamp::clock_behind,
                .hosts = {clock_of(ours, lost)},
                .peers = {clock_of(other, won)},
                .at = ours.stamped,
                .duration = behind,
                .settings = {timestamps_setting()}};
  if (out.hosts == out.peers) out.kind = how::Stamp::clock_set_back;
  if (ours.version.writer.is_none() || other.version.writer.is_none())
    out.kind = how::Stamp::by_client;
  if (log.options().store.versions == VersionScheme::hlc) {
    out.name = "hybrid";
  } else {
    out.settings.push_back(versions_setting(log, "hlc"));
  }
  return out;
}

CauseLink rule_of(const CausalLog& log, RequestId lost, RequestId won, bool in_read) {
  const StoreOptions& store = log.options().store;
  if (store.versions == VersionScheme::none)
    return {.kind = in_read ? how::Rule::incomparable : how::Rule::last_arrival,
            .settings = {versions_setting(log, "timestamp")}};
  if (log.world().find_write(won) == nullptr) return {.kind = how::Unknown::no_evidence};
  if (orders_totally(store.versions)) return later_stamp(log, lost, won);
  const bool chooses = store.conflict != "natural" && store.conflict != "siblings";
  if (log.world().seen_by(won, lost) || (!chooses && !in_read))
    return {.kind = how::Unknown::no_evidence};
  if (!chooses)
    return {.kind = how::Rule::siblings,
            .settings = {{.path = "client.read-first", .alternatives = {"true"}}}};
  return {.kind = how::Rule::conflict, .settings = {{"conflict", store.conflict, {"siblings"}}}};
}

// Returns nothing unless the client has sent the write again.
std::vector<CausalLog::Try> tries_of(const CausalLog& log, const Operation& write, Instant now) {
  std::vector<CausalLog::Try> out = log.write(write.id).tries;
  algo::erase_if(out, [now](const auto& each) { return each.arrived.event > now.event; });
  if (!out.empty() && out.front().attempt >= out.back().attempt) out.clear();
  return out;
}

CauseLink retry_link(const Operation& write, const std::vector<CausalLog::Try>& tries) {
  return {.kind = Kind::retried_write,
          .hosts = {host_of(tries.back().coordinator)},
          .peers = {host_of(tries.front().coordinator)},
          .at = tries.front().arrived.at,
          .until = tries.back().arrived.at,
          .request = cited(write),
          .count = tries.size(),
          .settings = {{.path = "client.tries", .alternatives = {"1"}}}};
}

// Returns when a node first stored the write.
MonotonicTime first_stored(const CausalLog& log, const Operation& write) {
  MonotonicTime out = kForever;
  for (const auto& [node, copies] : log.copies(write.key)) {
    for (const CausalLog::Copy& copy : copies) {
      if (algo::count(copy.writes, write.id) != 0) out = std::min(out, copy.cause.at);
    }
  }
  return out;
}

}  // namespace

Links preference(const CausalLog& log, const Operation& lost, RequestId won, bool in_read) {
  const World& world = log.world();
  Links rule =
      world.system().reports_internals ? tree(rule_of(log, lost.id, won, in_read)) : Links{};
  if (world.find_write(won) == nullptr) return rule;
  return tree({.kind = world.older(won, lost.id) ? how::Order::older : how::Order::concurrent},
              rule);
}

Links retried_write(const CausalLog& log, const Operation& older, const Operation& newer,
                    Instant now) {
  const std::vector<CausalLog::Try> tries = tries_of(log, older, now);
  if (tries.empty() || !tracks_causality(log.options().store.versions) ||
      (older.id != newer.id && !log.world().seen_by(older.id, newer.id)))
    return {};
  const CausalLog::Try& first = tries.front();
  const CausalLog::Try& last = tries.back();
  const auto is_spread = [&](const ValueHop& each) {
    return each.sent->attempt == first.attempt && each.received != nullptr &&
           !log.was_declined(each);
  };
  CauseLink outcome{.kind = how::Returned::any_try};
  if (tries.size() == 2 && newer.served_by != first.coordinator &&
      algo::none_of(log.hops(older.id), is_spread))
    outcome.kind = how::Returned::first_try;
  if (const MonotonicTime changed = first_stored(log, newer);
      older.id != newer.id && changed < last.arrived.at)
    outcome = {.kind = Kind::retried_after_change, .at = changed, .request = cited(newer)};
  return tree(retry_link(older, tries), tree(outcome));
}

Links repeated_write(const CausalLog& log, const Operation& write, Instant now) {
  const std::vector<CausalLog::Try> tries = tries_of(log, write, now);
  if (tries.empty()) return {};
  for (const auto& [node, copies] : log.copies(write.key)) {
    bool had_it = false;
    for (const CausalLog::Copy& copy : copies) {
      const auto* const written = std::get_if<fact::RecordWritten>(&copy.cause.fact);
      if (written == nullptr || written->origin != write.id || copy.cause.event > now.event)
        continue;
      const Operation* const other =
          log.world().find_write(written->replaced.value_or(RequestId{}));
      if (!std::exchange(had_it, true) || other == nullptr ||
          written->cause != fact::WriteCause::foreground)
        continue;
      return tree(retry_link(write, tries), tree({.kind = Kind::applied_twice,
                                                  .hosts = {host_of(node)},
                                                  .at = copy.cause.at,
                                                  .request = cited(*other),
                                                  .settings = {timestamps_setting()}}));
    }
  }
  return {};
}

}  // namespace rejoin::sim::why
