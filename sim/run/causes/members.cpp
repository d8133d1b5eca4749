// The causes of failures that concern members, failure detectors and leaders.
#include <algorithm>
#include <utility>

#include "model/tree_map.hpp"
#include "model/unmet.hpp"
#include "sim/invariants/cited.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/run/causes/analyses.hpp"
#include "sim/run/causes/subjects.hpp"

namespace rejoin::sim::why {

namespace {

class MemberTrouble {
 public:
  MemberTrouble(const Case& run, const Subjects& about, MonotonicTime symptom)
      : run_(run), about_(about), symptom_(symptom) {}

  [[nodiscard]] Links links() const {
    switch (about_.topic) {
      case Topic::second_cluster:
        return of_second_cluster();
      case Topic::false_alarm:
        return of_false_alarm(about_.name == "false_suspicions" ? fact::Health::suspect
                                                                : fact::Health::down);
      case Topic::slow_detection:
        return of_slow_detection();
      case Topic::removal:
        return of_removal();
      case Topic::health:
        return of_health();
      case Topic::takeover:
        return of_takeover(about_.name == "elections", {});
      case Topic::no_primary:
        return of_no_primary();
      case Topic::unrest:
        return of_unrest();
      default:
        return of_copies();
    }
  }

 private:
  [[nodiscard]] Links of_second_cluster() const {
    Links out;
    for_each_fact<fact::ClusterFounded>(
        run_, symptom_, [&](const Noted& noted, const auto& founded) {
          out = tree({.kind = Kind::founded, .hosts = {host_of(noted.node)}, .at = noted.at});
          const Duration wait = run_.schedule.node.membership.found_after;
          if (founded.is_forced || wait == kNoLimit) return;
          out.front().settings = {{"membership.found-after", rejoin::to_text(wait), {"never"}}};
          std::vector<NodeId> others;
          for (const auto& [id, node] : run_.log->world().nodes()) {
            if (id != noted.node) others.push_back(id);
          }
          append_below(out, obstacles(run_, host_of(noted.node), others,
                                      {noted.at - wait, noted.at}, Traffic::health));
        });
    return out;
  }

  // Follows the first suspicion, or the first verdict, against a node that was running.
  [[nodiscard]] Links of_false_alarm(fact::Health health) const {
    for (const Noted& each : run_.log->facts()) {
      const auto* const rumor = std::get_if<fact::HealthChanged>(&each.fact);
      const auto* const check = std::get_if<fact::HealthChecked>(&each.fact);
      NodeId target;
      if (rumor != nullptr && rumor->health == health) target = rumor->target;
      if (check != nullptr && check->is_down) target = check->target;
      if (!target.is_none() && !span_at(run_.log->node(target).down, each.at))
        return detection(run_, {each.node, target, each.at});
    }
    return {};
  }

  // Follows the first outage that the leader had not noticed within the limit.
  [[nodiscard]] Links of_slow_detection() const {
    const auto bound = run_.schedule.expect.metrics.find(about_.name);
    if (bound == run_.schedule.expect.metrics.end()) return {};
    for (const Outage& each : run_.record.outages) {
      const MonotonicTime due = each.from + Duration(bound->second.at_most.value_or(0));
      const Links reasons = nondetection(run_, {leader_at(run_, due), each.node, due});
      if (each.until < due || reasons.empty()) continue;
      Links out = tree(outage_link(run_, each, due));
      append(out, reasons);
      return out;
    }
    return {};
  }

  // Follows the first change of a leader that is not earlier than `since`.
  [[nodiscard]] Links of_takeover(bool is_of_cluster, MonotonicTime since) const {
    TreeMap<std::optional<PartitionId>, NodeId> leaders;
    for (const Noted& each : run_.log->facts()) {
      const auto* const primary = std::get_if<fact::BecamePrimary>(&each.fact);
      const auto* const leader = std::get_if<fact::BecameLeader>(&each.fact);
      if (each.at > symptom_) break;
      if (is_of_cluster ? leader == nullptr || leader->group != kClusterGroup : primary == nullptr)
        continue;
      const auto partition = primary == nullptr ? std::nullopt : std::optional(primary->partition);
      const NodeId former = std::exchange(leaders[partition], each.node);
      if (former.is_none() || each.at < since) continue;
      return tree({.kind = former == each.node ? how::Elected::again : how::Elected::successor,
                   .hosts = {host_of(each.node)},
                   .peers = {host_of(former)},
                   .at = each.at,
                   .partition = partition},
                  loss_of_role(run_, partition, {each.node, former, each.at}));
    }
    return {};
  }

  // A count is explained by the first removal.
  [[nodiscard]] Links of_removal() const {
    NodeId node = node_from_name(about_.field(about_.violation == nullptr ? "node" : "member"));
    if (about_.has_code("healthy-member-removed")) node = about_.violation->node;
    if (!node.is_none()) return removal(run_, node, symptom_);
    const std::vector<HealthView> all = removals_since({});
    return all.empty() ? Links{} : removal(run_, all.front().target, all.front().at);
  }

  [[nodiscard]] std::vector<HealthView> removals_since(MonotonicTime since) const {
    std::vector<HealthView> out;
    for_each_fact<fact::MemberRemoved>(run_, symptom_, [&](const Noted& noted, const auto& gone) {
      if (noted.at >= since) out.push_back({noted.node, gone.node, noted.at});
    });
    return out;
  }

  [[nodiscard]] Links of_health() const {
    const NodeId member = node_from_name(about_.field("member"));
    const NodeId observer = about_.violation->node;
    const HealthView view{
        observer.is_none() || observer == member ? leader_at(run_, symptom_) : observer, member,
        symptom_};
    Links out =
        obstacles(run_, host_of(view.observer), {member}, {symptom_, symptom_}, Traffic::health);
    if (Links alarm = out.empty() ? detection(run_, view) : Links{}; !alarm.empty()) return alarm;
    append(out, nondetection(run_, view));
    return out;
  }

  [[nodiscard]] Links of_no_primary() const {
    for (std::uint32_t p = 0; p < run_.record.partitions; ++p) {
      if (to_name(PartitionId(p)) != about_.field("partition")) continue;
      const Links election = of_election(run_, PartitionId(p), {symptom_, symptom_});
      return election.empty() ? no_failover(run_, PartitionId(p), {symptom_, symptom_}) : election;
    }
    return {};
  }

  // A removal makes an idle cluster change its map and copy data, but it needs no election.
  [[nodiscard]] Links of_eviction_while_idle() const {
    const auto idle = parse_integer(about_.field("idle_since_ns"));
    if (!idle || about_.has_code("election")) return {};
    const std::vector<HealthView> all = removals_since(MonotonicTime(Duration(*idle)));
    return all.empty() ? Links{} : removal(run_, all.back().target, all.back().at);
  }

  [[nodiscard]] Links of_unrest() const {
    Links out = of_eviction_while_idle();
    if (!out.empty() || !(about_.has_code("election") || about_.has_code("map-change"))) return out;
    out = of_takeover(/*is_of_cluster=*/false, symptom_);
    if (out.empty())
      out = why::of_unrest(run_, {symptom_ - 3 * run_.schedule.node.raft.election.max, symptom_});
    if (!out.empty()) return out;
    if (about_.has_code("map-change")) return of_false_alarm(fact::Health::down);
    const std::vector<NodeId> nodes = cited_nodes(*about_.violation);
    return nodes.empty()
               ? out
               : loss_of_role(run_, {}, {nodes.front(), leader_at(run_, symptom_ - 1ns), symptom_});
  }

  [[nodiscard]] Links of_copies() const {
    const fact::FullCopyBegun* last = nullptr;
    for_each_fact<fact::FullCopyBegun>(
        run_, symptom_, [&last](const Noted& /*noted*/, const auto& copy) { last = &copy; });
    if (Links out = of_eviction_while_idle(); !out.empty() || last == nullptr) return out;
    return full_copies_for(*run_.log, last->follower, last->partition, {{}, symptom_});
  }

  const Case& run_;
  const Subjects& about_;
  MonotonicTime symptom_;
};

}  // namespace

Links of_members(const Case& run, const Subjects& about, MonotonicTime symptom) {
  return MemberTrouble(run, about, symptom).links();
}

}  // namespace rejoin::sim::why
