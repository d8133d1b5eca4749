// Traces each link of a cause back to the steps and the earlier events behind it.
#include <algorithm>
#include <functional>

#include "model/algo.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/causes/analyses.hpp"

namespace rejoin::sim::why {

namespace {

// Every origin precedes its link, so a chain ends by itself. This bound keeps it readable.
constexpr int kOriginLevelsMax = 3;

NodeId first_node(const std::vector<Address>& hosts) {
  return hosts.empty() || is_client(hosts.front()) ? NodeId() : node_of(hosts.front());
}

// An obstacle needs a link that says what it led to, whereas a decision speaks for itself.
Links introduced(CauseLink heading, const Links& reasons) {
  using enum Kind;
  if (reasons.empty() || reasons.front().is(declared_down, suspected, evicted, evicted_repeatedly,
                                            removed_by_operator, after_order, promoted))
    return reasons;
  return tree(std::move(heading), reasons);
}

class OriginSearch {
 public:
  // `all` are the links that the cause has so far.
  OriginSearch(const Case& run, const Links& all, CauseLink& link)
      : run_(run), all_(all), link_(link) {}

  void blame_steps() {
    if (link_.is(Kind::down_during_write, Kind::down_without_write)) {
      if (at_ != MonotonicTime{} || last_outage(node_, at_) != nullptr)
        return blame_outage(node_, &Outage::step);
      at_ = link_.until.value_or(at_);  // The node had never run.
      return blame_faults([](const FaultSpec& each) { return each.traits.adds_member; });
    }
    if (link_.is(how::Arrival::down, how::Arrival::starting, how::Unsynced::at_crash,
                 how::Unsynced::at_halt, Kind::missing_after_restart, Kind::missing_on_disk,
                 DropReason::host_down, Kind::hints_lost))
      blame_outage(node_, &Outage::step);
    if (link_.is(how::Hint::lost, how::Hint::holder_down)) blame_outage(peer_, &Outage::step);
    if (link_.is(how::Disk::wiped, how::Disk::restored, Kind::data_wiped, Kind::founded))
      blame_outage(node_, &Outage::ended_by);
    if (link_.is(Kind::missing_on_disk))
      blame_faults([](const FaultSpec& each) { return each.traits.misreports_disk; });
    if (const Outage* const halt = link_.is(how::Down::halted) ? last_outage(node_, at_) : nullptr;
        halt != nullptr && halt->step.empty())
      blame_faults(
          [](const FaultSpec& each) { return each.traits.fails_io || each.traits.fills_disk; });
    if (link_.is(DropReason::partition, DropReason::loss)) blame_loss();
    if (link_.is(DropReason::queue_full, DropReason::too_large)) cite_network();
    if (link_.is(Kind::old_address))
      blame_faults([](const FaultSpec& each) { return each.traits.changes_address; });
    if (link_.is(Kind::joined))
      blame_faults([](const FaultSpec& each) { return each.traits.adds_member; });
    if (link_.is(how::Stamp::by_client, how::Stamp::clock_behind, how::Stamp::clock_set_back,
                 Kind::trusted_lease, fact::Waiting::For::expiry))
      blame_faults([](const FaultSpec& each) { return each.kind == FaultClass::clock; });
  }

  // These two need Case::provenance.
  [[nodiscard]] Links limits() const {
    const MonotonicTime end = link_.until.value_or(at_);
    if (link_.is(how::Down::halted)) return full_disk();
    if (link_.is(how::Tombstone::collected, how::Removal::collected)) return grace();
    if (link_.is(how::Hint::pending)) {
      const Outage* const outage = last_outage(node_, end);
      const MonotonicTime back = outage == nullptr ? at_ : std::max(at_, outage->until);
      return back < end ? exhausted_rate(run_, node_, {back, end}, peer_) : Links{};
    }
    if (!link_.is(how::Repair::running, Kind::repair_not_begun, Kind::first_copy, Kind::copying,
                  Kind::still_repairing, Kind::long_repair, how::FullCopies::several))
      return {};
    const std::vector<RepairSpell> spells = repair_spells(*run_.log, node_, end);
    return spells.empty() ? Links{} : exhausted_rate(run_, node_, {spells.back().time.from, end});
  }

  [[nodiscard]] Links earlier_events() {
    if (link_.is(Kind::in_flight, Kind::not_replicated)) return delay();
    if (link_.is(Kind::not_member, how::Absence::removed)) return reasons_for_removal();
    if (link_.is(Kind::outside, Kind::held_outside)) return removals();
    if (link_.is(how::Repair::running, how::Repair::failed)) return silent_sources();
    if (link_.is(Kind::too_few_owners, Kind::stranded, Kind::gained, Kind::first_copy,
                 Kind::not_owner))
      return change_of_members();
    if (link_.is(how::AcceptedOld::by_repair, how::Replaced::by_repair)) return late_hint();
    if (link_.is(how::Elected::successor) && all_.size() == 1) return last_order();
    if (link_.is(Kind::copying, Kind::still_repairing, Kind::long_repair,
                 Kind::disk_filled_by_repair))
      return reason_for_copy();
    if (link_.is(Kind::only_holders, Kind::hint_undelivered)) return absences();
    if (link_.is(Kind::behind_repair)) return reason_for_repair();
    if (link_.is(Kind::old_map)) return return_of_removed();
    if (link_.is(Kind::retried_write)) return first_try();
    if (link_.is(Kind::lossy_failover, Kind::deposed_writer, Kind::deposed_reader))
      return failover();
    if (!link_.is(Kind::lossy_resume, Kind::empty_leader)) return {};
    link_.settings = {replication_setting(*run_.log, "resume", {"false"})};
    if (link_.settings.front().value != "true") link_.settings.clear();
    return unsafe_election(run_, link_);
  }

 private:
  [[nodiscard]] const Outage* last_outage(NodeId node, MonotonicTime until) const {
    const Outage* out = nullptr;
    for (const Outage& each : run_.record.outages) {
      if (each.node == node && each.from <= until) out = &each;
    }
    return out;
  }

  void blame_outage(NodeId node, std::string Outage::*step) {
    if (const Outage* const outage = last_outage(node, at_)) run_.blame(link_, outage->*step);
  }

  void blame_loss() {
    for (const ValueHop& each : run_.log->hops(link_.request.value_or(CitedRequest{}).id)) {
      if (each.lost != nullptr && each.lost->at == at_ && each.lost->host == host_of(peer_) &&
          each.lost->peer == host_of(node_))
        return run_.blame(link_, each.lost->step);
    }
  }

  // Blames the last fault of that sort on each node of the link, or any that reruns need.
  void blame_faults(const std::function<bool(const FaultSpec&)>& is_able) {
    for (const NodeId node : {node_, peer_}) {
      const FaultRecord* last = nullptr;
      for (const FaultRecord& each : run_.record.faults) {
        if (each.at <= at_ && algo::count(each.nodes, node) != 0 &&
            is_able(*Faults::find(each.fault)) && (last == nullptr || run_.may_blame(each.label)))
          last = &each;
      }
      if (last != nullptr) run_.blame(link_, last->label);
    }
  }

  // A fault may have narrowed the network further than its settings do.
  void cite_network() {
    blame_loss();
    const NetworkOptions& network = run_.schedule.network;
    const bool is_queue = link_.is(DropReason::queue_full);
    const std::uint64_t limit = is_queue ? network.queue_bytes : network.mtu_bytes;
    if (limit != 0 && link_.steps.empty() && link_.state == LinkState::observed)
      link_.settings = {limit_setting(is_queue ? "network.queue" : "network.mtu", Size{limit})};
  }

  [[nodiscard]] Links full_disk() const {
    const std::uint64_t capacity = run_.schedule.disk.capacity_bytes;
    if (link_.quote != Outage::kDiskWasFull || capacity == 0 || !link_.steps.empty()) return {};
    CauseLink out{.kind = Kind::disk_filled,
                  .hosts = link_.hosts,
                  .at = at_,
                  .settings = {limit_setting("disk.capacity", Size{capacity})}};
    const std::vector<RepairSpell> spells = repair_spells(*run_.log, node_, at_);
    if (!spells.empty() && algo::count(run_.log->node(node_).halts_in_repair, at_) != 0) {
      out.kind = Kind::disk_filled_by_repair;
      out.partition = spells.back().partition;
    }
    return tree(out);
  }

  [[nodiscard]] Links grace() const {
    const StoreOptions& store = run_.schedule.node.store;
    if (store.tombstones != TombstoneRule::grace) return {};
    return tree({.kind = Kind::tombstone_grace,
                 .settings = {limit_setting("tombstones.grace", store.tombstone_grace)}});
  }

  [[nodiscard]] Links absences() const {
    Links out;
    for (const Address host : link_.hosts) {
      const Outage* const outage = last_outage(node_of(host), at_);
      if (outage != nullptr && outage->until > at_) {
        out.push_back(outage_link(run_, *outage, at_));
      } else if (span_at(run_.log->node(node_of(host)).outside, at_)) {
        out.push_back({.kind = Kind::outside, .hosts = {host}, .at = at_});
      }
    }
    return out;
  }

  [[nodiscard]] Links delay() const {
    if (peer_.is_none() || peer_ == node_) return {};
    Links out = obstacles(run_, host_of(peer_), {node_}, {at_, link_.until.value_or(at_)});
    // A follower that has fallen silent is sent little, so its obstacle may have shown earlier.
    if (out.empty() && link_.is(Kind::not_replicated) && link_.until > at_ + 100ms)
      out = obstacles(run_, host_of(peer_), {node_}, {at_ - 5s, at_});
    if (out.size() == 1 && out.front().is(Kind::slow_message)) out.clear();
    for (const Span& away : run_.log->node(node_).outside) {
      if (out.empty() && away.from > at_ && away.until && away.until <= link_.until)
        return removal(run_, node_, away.from);
    }
    return out;
  }

  [[nodiscard]] Links silent_sources() const {
    std::vector<NodeId> sources(link_.peers.size());
    std::ranges::transform(link_.peers, sources.begin(), node_of);
    const MonotonicTime end = link_.until.value_or(at_);
    Period time{end - run_.schedule.node.sync.fetch_timeout, end};
    if (link_.until) time.from = std::max(time.from, at_);
    const Links out = obstacles(run_, host_of(node_), sources, time);
    return reaches_fault(out) ? out : Links{};
  }

  [[nodiscard]] Links late_hint() const {
    if (peer_.is_none() || !link_.request) return {};
    const Period time{link_.request->invoked, at_};
    Links reasons = obstacles(run_, host_of(peer_), {node_}, time);
    if (const Outage* const outage = last_outage(peer_, at_);
        outage != nullptr && outage->until > time.from)
      reasons.push_back(outage_link(run_, *outage, at_));
    return reaches_fault(reasons) ? tree({.kind = Kind::hint_delayed}, reasons) : Links{};
  }

  [[nodiscard]] Links removals() const {
    Links out;
    for (const Address host : link_.hosts) append(out, removal(run_, node_of(host), at_));
    return out;
  }

  // The link itself says that the node was removed, so only the reasons are news.
  [[nodiscard]] Links reasons_for_removal() {
    Links out = removal(run_, node_, at_);
    if (out.empty()) return {};
    link_.settings = out.front().settings;
    for (const std::string& step : out.front().steps) run_.blame(link_, step);
    out.erase(out.begin());
    for (CauseLink& each : out) --each.depth;
    return introduced({.kind = Kind::before_removal}, out);
  }

  // Returns the last join of a new owner, or removal of a former one, before a change of the map.
  [[nodiscard]] Links change_of_members() {
    const CausalLog& log = *run_.log;
    const auto owned = [&](NodeId node, MonotonicTime at) {
      return !link_.partition || owned_at(log, node, *link_.partition, at);
    };
    MonotonicTime latest{};
    Links out;
    for (const auto& [id, node] : log.world().nodes()) {
      if (link_.is(Kind::not_owner) && id != node_) continue;
      for (const Span& away : log.node(id).outside) {
        const MonotonicTime back = away.until.value_or(kForever);
        const bool has_come = back > MonotonicTime(1s) && back <= at_ && link_.partition &&
                              (owned(id, at_) || link_.is(Kind::first_copy));
        if (has_come && back > latest) {
          latest = back;
          out = tree({.kind = Kind::joined, .hosts = {host_of(id)}, .at = back},
                     removal(run_, id, back));
        } else if (away.from <= at_ && away.from > latest && owned(id, away.from - 1ns)) {
          latest = away.from;
          out = removal(run_, id, away.from);
        }
      }
    }
    if (out.empty() && !link_.is(Kind::not_owner)) out = last_order();
    const bool is_move = link_.is(Kind::gained, Kind::stranded);
    if (is_move && run_.record.replicate.empty() &&
        run_.schedule.node.partitioning.rebalance != Rebalance::staged)
      link_.settings = {{.path = "cluster.rebalance", .alternatives = {"staged"}}};
    return out;
  }

  // A member hands over its partitions before it leaves, and a join can move those of others.
  [[nodiscard]] Links last_order() const {
    Links out;
    for (const FaultRecord& each : run_.record.faults) {
      const FaultTraits& traits = Faults::find(each.fault)->traits;
      if (each.at > at_ || !(traits.adds_member || traits.removes_member)) continue;
      out = tree({.kind = Kind::after_order,
                  .hosts = hosts_of(each.nodes),
                  .at = each.at,
                  .quote = each.what});
      run_.blame(out.front(), each.label);
    }
    return out;
  }

  [[nodiscard]] Links reason_for_copy() {
    const PartitionId partition = link_.partition.value_or(PartitionId());
    Links out = gained(*run_.log, node_, partition, at_);
    // A halt that the copy has brought about is not its reason.
    const Outage* const outage =
        last_outage(node_, link_.is(Kind::disk_filled_by_repair) ? at_ - 1ns : at_);
    if (outage != nullptr &&
        (out.empty() || outage->has_new_disk || outage->until > out.front().at)) {
      CauseLink loss{.kind = Kind::new_disk, .hosts = link_.hosts, .at = outage->until};
      run_.blame(loss, outage->ended_by);
      return tree(outage->has_new_disk ? loss : outage_link(run_, *outage, at_));
    }
    if (!out.empty() || owned_at(*run_.log, node_, partition, at_)) return out;
    // A staged move makes the node an owner only after its first copy.
    CauseLink move{
        .kind = Kind::first_copy, .hosts = link_.hosts, .at = at_, .partition = partition};
    return OriginSearch(run_, all_, move).change_of_members();
  }

  [[nodiscard]] Links reason_for_repair() const {
    const Noted* last = nullptr;
    for_each_fact<fact::RepairStarted>(run_, at_, [&](const Noted& noted, const auto& /*fact*/) {
      if (noted.node == node_) last = &noted;
    });
    if (last == nullptr) return {};
    CauseLink copy{.kind = Kind::repair_traffic,
                   .hosts = link_.hosts,
                   .at = last->at,
                   .partition = std::get<fact::RepairStarted>(last->fact).partition};
    const Links reasons = OriginSearch(run_, all_, copy).reason_for_copy();
    return tree(copy, reasons);
  }

  [[nodiscard]] Links return_of_removed() {
    Links out = reasons_for_removal();
    Period unaware{at_, link_.request.value_or(CitedRequest{}).invoked};
    const Outage* const outage = last_outage(node_, unaware.until);
    if (outage != nullptr && outage->until > at_ && !outage->has_new_disk) {
      out.push_back({.kind = Kind::old_disk,
                     .hosts = link_.hosts,
                     .at = outage->until,
                     .name = outage->ended_by == outage->step ? "" : outage->ended_by});
      unaware.from = outage->until;
    }
    const Links reasons =
        obstacles(run_, host_of(leader_at(run_, unaware.until)), {node_}, unaware, Traffic::health);
    if (!reasons.empty())
      append(out, tree({.kind = Kind::uninformed, .hosts = link_.hosts}, reasons));
    return out;
  }

  [[nodiscard]] Links first_try() const {
    const RequestId id = link_.request.value_or(CitedRequest{}).id;
    const Period time{at_,
                      std::min(link_.until.value_or(at_), at_ + run_.schedule.client.try_timeout)};
    const auto messages = run_.provenance->sent_in(time);
    const bool was_answered = algo::any_of(messages, [&](const auto& each) {
      return each.request == id && each.is_success && each.from == host_of(peer_) &&
             each.sent < time.until;
    });
    const Links reasons = was_answered
                              ? obstacles(run_, client_address(id.client), {peer_}, time)
                              : obstacles(run_, host_of(peer_), run_.log->write(id).owners, time);
    return reasons.empty() ? reasons : tree({.kind = Kind::try_timed_out}, reasons);
  }

  [[nodiscard]] bool is_known(const std::string& step) const {
    return algo::any_of(
        all_, [&step](const CauseLink& each) { return algo::count(each.steps, step) != 0; });
  }

  [[nodiscard]] Links failover() const {
    Links out = loss_of_role(run_, link_.partition, {node_, peer_, at_});
    if (out.size() == 1 && !out.front().steps.empty() && is_known(out.front().steps.front()))
      out.clear();
    out = introduced({.kind = Kind::lost_role, .hosts = link_.peers}, out);
    if (!link_.is(Kind::deposed_reader) && !has_kind(out, Kind::promoted))
      append(out, unsafe_election(run_, link_));
    const CitedSetting fence = replication_setting(*run_.log, "fence", {"true"});
    if (!link_.is(Kind::lossy_failover) && fence.value == "false")
      out.push_back({.kind = Kind::unfenced, .settings = {fence}});
    return out;
  }

  const Case& run_;
  const Links& all_;
  CauseLink& link_;
  NodeId node_ = first_node(link_.hosts);
  NodeId peer_ = first_node(link_.peers);
  MonotonicTime at_ = link_.at.value_or(MonotonicTime{});
};

Links traced(const Case& run, Links links, int levels) {
  for (CauseLink& each : links) OriginSearch(run, links, each).blame_steps();
  if (run.provenance == nullptr) return links;
  // From the end, so that insertions do not move the links that are still to come.
  for (auto i = std::ssize(links); i-- > 0;) {
    const auto link = links.begin() + i;
    Links origins;
    if (levels > 0)
      origins = traced(run, OriginSearch(run, links, *link).earlier_events(), levels - 1);
    for (CauseLink& each : origins) each.depth += link->depth + 1;
    // The obstacle of a message comes before the repairs that might have made up for it.
    const bool is_clause =
        algo::count(origins, link->depth + 1, &CauseLink::depth) == std::ssize(origins);
    const auto place = link->is(Kind::not_replicated) && is_clause
                           ? link + 1
                           : std::find_if(link + 1, links.end(), [&link](const CauseLink& each) {
                               return each.depth <= link->depth;
                             });
    // The text puts a limit first, so its place in the tree does not matter.
    for (CauseLink each : traced(run, OriginSearch(run, links, *link).limits(), levels)) {
      each.depth += link->depth + 1;
      origins.push_back(std::move(each));
    }
    links.insert(place, origins.begin(), origins.end());
  }
  return links;
}

}  // namespace

Links with_origins(const Case& run, const Links& links) {
  Links out = traced(run, links, kOriginLevelsMax);
  // If the check also fails with the last holders of a write running, their outages played no part.
  const auto first = algo::find(out, LinkKind(Kind::only_holders), &CauseLink::kind);
  if (first == out.end() || first + 1 == out.end()) return out;
  const auto end = std::find_if(first + 1, out.end(),
                                [&](const CauseLink& each) { return each.depth <= first->depth; });
  // Nor did they for a read that got its answers from other nodes, unless the holders had halted.
  const bool is_of_read = algo::any_of(
      out, [](const CauseLink& each) { return std::holds_alternative<how::Read>(each.kind); });
  if (std::all_of(first + 1, end, [is_of_read](const CauseLink& each) {
        return each.state == LinkState::not_needed || (is_of_read && !each.is(how::Down::halted));
      }))
    out.erase(first, end);
  return out;
}

}  // namespace rejoin::sim::why
