#include "sim/builtin/settings/audits.hpp"

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "protocols/membership/detector.hpp"
#include "protocols/partitioning/placement.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/promises.hpp"
#include "protocols/versions/merge.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim {

namespace {

class AuditList {
 public:
  AuditList(const Schedule& schedule, const Terms& terms, std::vector<Promise>& out,
            std::vector<TestRequest>* skipped)
      : schedule_(schedule), terms_(terms), node_(terms.node), out_(out), skipped_(skipped) {}

  void add_all() {
    for (const char* name : {"assertions-hold", "evictions-justified", "raft-leader-waits",
                             "raft-quorums-decide", "recovery-complete", "replica-states-match"})
      add(name);
    if (needs(node_.raft.pre_vote && node_.raft.check_quorum, {"raft-isolated-servers-yield"},
              "set `raft.pre-vote` and `raft.check-quorum`"))
      add("raft-isolated-servers-yield");
    const Names of_gossip = {"dead-nodes-detected", "departed-stay-departed", "health-views-agree"};
    if (needs(Detectors::find(node_.membership.detector)->has_converging_views, of_gossip,
              "choose a `membership.detector` that gossips")) {
      for (const char* name : of_gossip) add(name);
    }
    add_of_service();
    const ReplicationSpec& replication = replication_of(node_);
    if (replication.has_groups) {
      for (const char* name : {"no-resurrection", "read-your-writes", "monotonic-reads"})
        add_like("linearizable", name);
      return add("leases-disjoint", {true_timers_});
    }
    add("acknowledgements-durable");
    replication.has_leader ? add_of_primary() : add_of_quorums();
  }

 private:
  using Names = std::initializer_list<const char*>;

  // Returns `is_met`. If that is false, the configuration does not make these promises at all.
  bool needs(bool is_met, Names invariants, const char* remedy) {
    if (is_met || skipped_ == nullptr) return is_met;
    for (const char* const name : invariants) {
      skipped_->push_back(
          {.kind = RequestKind::audit,
           .name = name,
           .omission = Omission{Omission::Cause::inapplicable, "not-promised",
                                "this configuration makes no such promise", remedy}});
    }
    return false;
  }

  void add(const char* invariant, const std::vector<Condition>& conditions = {}) {
    Promise& promise = out_.emplace_back();
    promise.mechanism = "the audit";
    promise.invariant = invariant;
    promise.is_audit = true;
    for (const Condition& each : conditions) {
      if (each.met(terms_, {})) continue;
      if (promise.unmet.empty()) promise.first_unmet = each.name;
      promise.unmet.emplace_back(each.says);
    }
  }

  // Service is promised only if the settings alone cannot make an operation fail.
  void add_of_service() {
    const NetworkOptions& network = schedule_.network;
    const ClientOptions usual;
    const NetworkOptions plain;
    const std::pair<bool, const char*> conditions[] = {
        {network.latency == plain.latency && network.latency_by_purpose == plain.latency_by_purpose,
         "the default `network.latency`"},
        {network.links.empty(), "no `network.links`"},
        {network.bandwidth_bytes_per_s == plain.bandwidth_bytes_per_s &&
             network.receive_bandwidth_bytes_per_s + network.link_bandwidth_bytes_per_s == 0,
         "the default bandwidths under `network`"},
        {network.loss == Share{}, "no `network.loss`"},
        {network.corrupt == Share{}, "no `network.corrupt`"},
        {network.reorder == Share{}, "no `network.reorder`"},
        {network.weather.slot == Duration::zero(), "no `network.bursts`"},
        {network.queue_bytes == 0, "no `network.queue`"},
        {network.mtu_bytes == plain.mtu_bytes, "the default `network.mtu`"},
        {schedule_.topology.sites.empty(), "no `topology`"},
        {schedule_.host.service == Duration::zero(), "no `host.service`"},
        {schedule_.disk.sync.max <= 50ms, "a `disk.sync` of at most 50ms"},
        {node_.sync.throttle_bytes_per_s == 0, "no `fetch.throttle`"},
        {node_.coordinator.timeout >= CoordinatorOptions().timeout,
         "at least the default `coordinator.timeout`"},
        {terms_.client.try_timeout >= usual.try_timeout,
         "at least the default `client.try-timeout`"},
        {terms_.client.timeout >= usual.timeout, "at least the default `client.timeout`"},
        {terms_.client.tries == 0, "no `client.tries`"}};
    add("healthy-cluster-serves", {close_clocks_, intact_disks_});
    Promise& promise = out_.back();
    std::string missing;
    for (const auto& [is_met, condition] : conditions) {
      if (!is_met) append_item(missing, condition);
    }
    if (missing.empty()) return;
    promise.first_unmet = "enough-slack";
    promise.unmet.insert(promise.unmet.begin(), std::move(missing));
  }

  // Under the conditions of another guarantee.
  void add_like(const char* guarantee, const char* invariant) {
    const auto model = algo::find(out_, guarantee, &Promise::invariant);
    if (!needs(model != out_.end(), {invariant}, "choose another `replicate`")) return;
    Promise& promise = out_.emplace_back(Promise(*model));
    promise.invariant = invariant;
    promise.is_audit = true;
  }

  void add_of_primary() {
    add_like("acknowledged-writes-survive", "in-sync-replicas-complete");
    add("admissions-justified", {honest_disks_});
  }

  // Overlapping quorums show a delete for as long as its tombstone is kept.
  void add_of_deletes() {
    const bool overlaps = condition::quorum_writes().met(terms_, {}) && !node_.coordinator.sloppy &&
                          (is_staged(node_.partitioning) || !terms_.owners_change);
    if (needs(overlaps && condition::latest_shown().met(terms_, {}), {"no-resurrection"},
              "use strict quorums, `cluster.rebalance: staged`, and a `conflict` that shows the "
              "latest write"))
      add("no-resurrection",
          {condition::tombstones(), true_clocks_, condition::synced_writes(), intact_disks_});
  }

  void add_of_quorums() {
    const StoreOptions& store = node_.store;
    if (needs(tracks_causality(store.versions), {"version-vectors-bounded"}, "set `versions: dvv`"))
      add("version-vectors-bounded");
    add("collections-justified");
    add("hybrid-clocks-advance", {honest_disks_});
    const char* const of_reads = store.conflict == "counter" ? "counters-add-up"
                                 : store.conflict == "set"   ? "sets-keep-elements"
                                                             : "no-stale-read";
    const Names of_data = {"no-resurrection", "repairs-complete", "rebalance-keeps-copies",
                           of_reads};
    const bool wipes = algo::any_of(node_.sync.mechanisms, [](const SyncOptions::Mechanism& each) {
      return each.params.has("mode") && each.params.get<std::string>("mode") == "wipe";
    });
    if (!needs(store.versions != VersionScheme::none, of_data, "set `versions`") ||
        !needs(terms_.client.timestamps != Timestamps::each_try, of_data,
               "change `client.timestamps`") ||
        !needs(!wipes && !has_mechanism(node_.sync, &MechanismSpec::overwrites), of_data,
               "choose a `sync` that merges copies"))
      return;
    add_of_deletes();
    if (!needs(store.tombstones == TombstoneRule::keep,
               {"repairs-complete", "rebalance-keeps-copies", of_reads},
               "set `tombstones.rule: keep`"))
      return;
    // With last-write-wins, it compares the stored versions, whichever clocks they came from.
    const bool is_by_version =
        orders_totally(store.versions) && VersionRules(store).conflict->keeps_latest;
    is_by_version ? add("repairs-complete") : add("repairs-complete", {true_clocks_});
    const bool has_majorities =
        condition::quorum_writes().met(terms_, {}) && !node_.coordinator.sloppy;
    if (!needs(has_majorities && is_staged(node_.partitioning),
               {"rebalance-keeps-copies", of_reads},
               "use strict quorums and `cluster.rebalance: staged`"))
      return;
    std::vector<Condition> intact{true_clocks_, condition::synced_writes(), intact_disks_};
    add("rebalance-keeps-copies", intact);
    intact.push_back(current_owners_);
    if (store.conflict == "counter" || store.conflict == "set") return add(of_reads, intact);
    const std::uint32_t copies = node_.partitioning.replication;
    if (needs(condition::latest_shown().met(terms_, {}) &&
                  2 * replicas_needed(terms_.client.read, copies) > copies,
              {of_reads, "read-your-writes"},
              "use `client.read: quorum`, and a `conflict` that shows the latest write")) {
      add(of_reads, intact);
      add("read-your-writes", intact);
    }
  }

  const Schedule& schedule_;
  const Terms& terms_;
  const NodeOptions& node_;
  std::vector<Promise>& out_;
  std::vector<TestRequest>* skipped_;
  const Condition true_clocks_{
      .name = "agreeing-clocks",
      .says = "writes of a key are further apart than the clocks differ",
      .met = [](const Terms& terms, const Params&) { return terms.clocks_agree; }};
  const Condition close_clocks_{
      .name = "agreeing-clocks",
      .says = "clocks differ by less than half of client.try-timeout",
      .met = [](const Terms& terms, const Params&) { return terms.clocks_are_close; }};
  const Condition true_timers_{
      .name = "agreeing-clocks",
      .says = "the rates of clocks differ by less than 10%",
      .met = [](const Terms& terms, const Params&) { return terms.timers_agree; }};
  // Owners hold no lease, so one that was replaced answers until it hears of that. Only a majority
  // of the former owners includes one that knows.
  const Condition current_owners_{
      .name = "current-owners",
      .says = "reads that overlap with the writes ask a majority, or owners never change",
      .met = [](const Terms& terms, const Params&) {
        const std::uint32_t copies = terms.node.partitioning.replication;
        const std::uint32_t read = replicas_needed(terms.client.read, copies);
        return !terms.owners_change || 2 * read > copies ||
               read + replicas_needed(terms.client.write, copies) <= copies;
      }};
  const Condition honest_disks_{
      .name = "honest-disks",
      .says = "no node overlooks damage to its disk",
      .met = [](const Terms& terms, const Params&) { return !terms.disks_lie; }};
  const Condition intact_disks_{
      .name = "intact-disks",
      .says = "no node loses synced data",
      .met = [](const Terms& terms, const Params&) { return terms.disk_losses == 0; }};
};

}  // namespace

bool is_audited(const Schedule& schedule) {
  return schedule.limits.audit || algo::any_of(schedule.check, [](const std::string& name) {
           return Invariants::find(name)->traits.needs_audit;
         });
}

void add_audits(const Schedule& schedule, const Terms& terms, std::vector<Promise>& promises,
                std::vector<TestRequest>* skipped) {
  AuditList(schedule, terms, promises, skipped).add_all();
}

}  // namespace rejoin::sim
