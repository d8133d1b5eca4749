#include "protocols/sync/promises.hpp"

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/text/strings.hpp"
#include "protocols/versions/conflict.hpp"

namespace rejoin {

namespace {

// What is about where data is, and not about how two versions merge. Mechanisms are registered
// before main begins: nothing here may be a static that has to be made first.
std::vector<std::string_view> about_places() {
  return {"acknowledged-writes-survive", "no-stale-read-after-repair"};
}

// What is about which of two versions is the newer: replicas that all hold the older one agree.
std::vector<std::string_view> about_age() {
  return {"acknowledged-writes-survive", "merge-never-regresses", "no-stale-read-after-repair"};
}

// Of concurrent values; so that nobody compares them.
bool shows_all(const StoreOptions& store) {
  // That of versions that track causality.
  if (store.conflict == "natural") return tracks_causality(store.versions);
  const ConflictSpec* const rule = Conflicts::find(store.conflict);
  return rule != nullptr && rule->choose == nullptr;
}

std::uint32_t replicas_written(const Terms& terms) {
  return replicas_needed(terms.client.write, terms.node.partitioning.replication);
}

// Whose condition it is, the shorter way: `A and B`, `all but C`. Empty: that of all.
std::string whose_text(const Guarantees& spec, const Condition& condition) {
  if (condition.promises.empty()) return {};
  std::string named;
  std::string others;
  std::ptrdiff_t balance = 0;
  for (const std::string_view promise : spec.promises) {
    const bool its = is_any_of(promise, condition.promises);
    std::string& list = its ? named : others;
    list += (list.empty() ? "" : " and ") + std::string(promise);
    balance += its ? 1 : -1;
  }
  if (others.empty()) return {};
  return balance > 0 ? "all but " + others : named;
}

}  // namespace

bool has_mechanism(const SyncOptions& sync, bool MechanismSpec::*trait) {
  return algo::any_of(sync.mechanisms, [trait](const SyncOptions::Mechanism& each) {
    const MechanismSpec* const spec = Mechanisms::find(each.name);
    return spec != nullptr && spec->*trait;
  });
}

std::vector<const Condition*> conditions_of(const Guarantees& spec, std::string_view promise) {
  CHECK_THAT(is_any_of(promise, spec.promises));
  std::vector<const Condition*> out;
  for (const Condition& each : spec.conditions) {
    if (each.promises.empty() || is_any_of(promise, each.promises)) out.push_back(&each);
  }
  return out;
}

std::vector<const Condition*> unmet_conditions(const Guarantees& spec, std::string_view promise,
                                               const Terms& terms, const Params& params) {
  std::vector<const Condition*> out = conditions_of(spec, promise);
  algo::erase_if(
      out, [&](const Condition* each) { return each->met == nullptr || each->met(terms, params); });
  return out;
}

bool promises(const Guarantees& spec, std::string_view promise, const Terms& terms,
              const Params& params) {
  return is_any_of(promise, spec.promises) &&
         unmet_conditions(spec, promise, terms, params).empty();
}

std::vector<std::pair<std::string, std::string>> conditions_text(const Guarantees& spec) {
  std::vector<std::pair<std::string, std::string>> out;
  for (const Condition& each : spec.conditions) {
    const std::string whose = whose_text(spec, each);
    const auto known =
        algo::find_if(out, [&whose](const auto& other) { return other.first == whose; });
    if (known == out.end()) {
      out.emplace_back(whose, each.says);
    } else {
      known->second += "; " + std::string(each.says);
    }
  }
  return out;
}

namespace condition {

// Without them whatever comes last stays.
Condition versions() {
  return {
      .name = "versions", .says = "with versions", .met = [](const Terms& terms, const Params&) {
        return terms.node.store.versions != VersionScheme::none;
      }};
}

// A write that is coordinated by a clock that is behind is older than it should be, and is lost to
// the older one: no majority, repair or consensus about data sees that.
Condition agreeing_clocks() {
  return {.name = "agreeing-clocks",
          .says =
              "writes of a key are further apart than the clocks differ, if the versions or the "
              "conflict rule use them",
          .met =
              [](const Terms& terms, const Params& /*params*/) {
                const StoreOptions& store = terms.node.store;
                const bool compares = !tracks_causality(store.versions) || !shows_all(store);
                return terms.clocks_agree || !compares;
              },
          .promises = about_age()};
}

// In a sloppy one, who was acknowledged by need be no owner.
Condition strict_quorums() {
  return {.name = "strict-quorums",
          .says = "quorums are not sloppy",
          .met = [](const Terms& terms, const Params&) { return !terms.node.coordinator.sloppy; },
          .promises = about_places()};
}

Condition quorum_writes() {
  return {.name = "quorum-writes",
          .says = "every write is at level quorum or all",
          .met =
              [](const Terms& terms, const Params&) {
                return replicas_written(terms) >= terms.node.partitioning.replication / 2 + 1;
              },
          .promises = about_places()};
}

// Writes that every owner holds are at any repaired source, those that a majority holds are among
// what a majority answers.
Condition covering_sources() {
  return {.name = "covering-sources",
          .says = "source is quorum or all, or every write is at level all",
          .met =
              [](const Terms& terms, const Params& params) {
                const std::string& source = params.get<std::string>("source");
                return source == "quorum" || source == "all" ||
                       replicas_written(terms) >= terms.node.partitioning.replication;
              },
          .promises = about_places()};
}

// A replica that is only down or cut off returns with its data.
Condition majority() {
  return {.name = "majority",
          .says =
              "between two complete repairs, a majority of the replicas keeps its data, stays "
              "in the cluster and is not replaced at once",
          .met = [](const Terms& terms, const Params&) { return terms.keeps_majority; },
          .promises = about_places()};
}

// A replica that has lost unsynced writes still counts itself among those that hold them.
Condition synced_writes() {
  return {.name = "synced-writes",
          .says =
              "store.fsync is always, or no power loss drops unsynced writes; a process crash is "
              "harmless",
          .met =
              [](const Terms& terms, const Params&) {
                return terms.node.store.fsync == Duration::zero() || terms.power_losses == 0;
              },
          .promises = {"acknowledged-writes-survive", "no-stale-read-after-repair",
                       "replicas-converge"}};
}

// Who missed the delete and returns with the value finds nothing that is newer. What outlives every
// absence is kept for good, or until every owner is known to hold it, and for as long after as a
// copy of the value may be on its way (as ScyllaDB's propagation delay). Two outlive even that, as
// the rules ask owners alone: hints, and what a former owner still has when it is one again.
Condition tombstones() {
  return {.name = "tombstones",
          .says =
              "tombstones outlive every outage: the rule is keep; or it is after-repair or "
              "all-ack, without hinted-handoff, with no more nodes than copies and with a delay "
              "longer than network.stream.reset-after",
          .met =
              [](const Terms& terms, const Params& /*params*/) {
                const bool hints = has_mechanism(terms.node.sync, &MechanismSpec::keeps_hints);
                switch (terms.node.store.tombstones) {
                  case TombstoneRule::keep:
                    return true;
                  case TombstoneRule::after_repair:
                    return !hints && !terms.owners_change &&
                           terms.node.store.tombstone_repair_delay > terms.under_way;
                  case TombstoneRule::all_ack:
                    return !hints && !terms.owners_change &&
                           terms.node.store.tombstone_ack_delay > terms.under_way;
                  case TombstoneRule::none:
                  case TombstoneRule::grace:
                    return false;
                }
                return false;
              },
          .promises = about_places()};
}

// Else its gate opens at once, and who was away serves what it had.
Condition on_return() {
  return {.name = "on-return",
          .says = "on-return: true",
          .met = [](const Terms& /*terms*/,
                    const Params& params) { return params.get<bool>("on_return"); },
          .promises = about_places()};
}

// Values whose writers had not read one another are concurrent by versions that track causality,
// even if one was acknowledged before the other was written.
Condition latest_shown() {
  return {
      .name = "latest-shown",
      .says =
          "reads return all concurrent values or the latest one, unlike the conflict rule longest",
      .met =
          [](const Terms& terms, const Params& /*params*/) {
            const StoreOptions& store = terms.node.store;
            const ConflictSpec* const rule = Conflicts::find(store.conflict);
            return shows_all(store) || rule == nullptr || rule->keeps_latest;
          },
      .promises = {"no-stale-read-after-repair"}};
}

// It puts what it fetched in place of what this one has merged.
Condition no_blind_copy() {
  return {.name = "no-blind-copy",
          .says = "hook-copy is not also used",
          .met =
              [](const Terms& terms, const Params& /*params*/) {
                return !has_mechanism(terms.node.sync, &MechanismSpec::overwrites);
              },
          .promises = about_age()};
}

}  // namespace condition

}  // namespace rejoin
