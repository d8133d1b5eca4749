// Computes every metric of a run again, from its event trace and its history, by the definitions
// that `rejoin list metrics` gives. A new metric needs a computation here.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/kernel.hpp"
#include "tests/sim/run/traced_cluster.hpp"
#include "tests/sim/run/traced_membership.hpp"

namespace rejoin::test {

class TracedMetrics final : public sim::TraceSink {
 public:
  using Values = TreeMap<std::string, std::optional<std::int64_t>>;

  explicit TracedMetrics(const Schedule& schedule)
      : schedule_(schedule),
        cluster_(!schedule.cluster.system.name.empty(), schedule.node.partitioning.partitions) {
    for (const char* const name : {"bytes",
                                   "messages",
                                   "consensus_bytes",
                                   "consensus_messages",
                                   "foreground_bytes",
                                   "foreground_messages",
                                   "membership_bytes",
                                   "membership_messages",
                                   "repair_bytes",
                                   "repair_messages",
                                   "dropped_messages",
                                   "duplicated_messages",
                                   "corrupted_messages",
                                   "retransmitted_messages",
                                   "stale_reads",
                                   "missing_reads",
                                   "phantom_reads",
                                   "non_owner_reads",
                                   "lost_writes",
                                   "unavailable_writes",
                                   "staleness_versions_max",
                                   "staleness_max_ns",
                                   "disk_bytes"}) {
      values_[name] = 0;
    }
  }

  void on_event(const sim::TraceEvent& /*event*/) override {}
  void on_fact(MonotonicTime at, std::uint64_t /*event*/, const FactSource& source,
               const Fact& fact) override {
    facts_.push_back({at, source, fact});
  }
  void on_send(MonotonicTime /*at*/, std::uint64_t /*event*/, Address from, Address to,
               ByteView frame, const Tag& tag) override {
    if (from == to) return;
    for (const std::string& prefix : {std::string(), std::string(to_name(tag.purpose)) + "_"}) {
      add(prefix + "messages", 1);
      add(prefix + "bytes", std::ssize(frame));
    }
  }
  void on_drop(MonotonicTime /*at*/, std::uint64_t /*event*/, Address /*from*/, Address /*to*/,
               const Tag& /*tag*/, sim::DropReason /*reason*/) override {
    add("dropped_messages", 1);
  }
  void on_mishap(MonotonicTime /*at*/, std::uint64_t /*event*/, Address /*from*/, Address /*to*/,
                 const Tag& /*tag*/, sim::Mishap mishap) override {
    if (mishap == sim::Mishap::duplicated) add("duplicated_messages", 1);
    if (mishap == sim::Mishap::corrupted) add("corrupted_messages", 1);
    if (mishap == sim::Mishap::retransmitted) add("retransmitted_messages", 1);
  }

  // Call once, after the run. Uses the record's history, faults and end, and none of its metrics.
  // A trace has no disk writes, so `disk_bytes` is a lower bound: the keys and values made durable.
  [[nodiscard]] Values finish(const RunRecord& record) {
    for (const Operation& operation : record.history) history_[operation.id] = &operation;
    count_facts();
    count_operations(record);
    for (const Row& row : facts_) replay(row);
    count_staleness(record.virtual_end);
    count_losses(record);
    count_conflicts();
    TracedMembership membership(schedule_.cluster);
    for (const Row& row : facts_) {
      if (!row.source.twin) membership.absorb(row.at, row.source.node, row.fact);
    }
    membership.add_to(values_);
    const bool agree = values_["stale_keys"] == 0 && values_["missing_keys"] == 0;
    values_["converged_after_ns"] = agree ? std::optional(converged_after(record)) : std::nullopt;
    return values_;
  }

  // The time that copies were stale or missing between two moments, summed over the copies.
  [[nodiscard]] std::int64_t stale_between(MonotonicTime from, MonotonicTime to) const {
    std::int64_t out = 0;
    for (std::size_t i = 0; i + 1 < levels_.size(); ++i) {
      const Duration overlap = std::min(to, levels_[i + 1].at) - std::max(from, levels_[i].at);
      out += std::max<std::int64_t>(0, overlap.count()) * levels_[i].copies;
    }
    return out;
  }

 private:
  struct Row {
    MonotonicTime at{};
    FactSource source;
    Fact fact;
  };
  struct Level {
    MonotonicTime at{};
    std::int64_t copies = 0;
  };
  using Write = std::pair<Key, RequestId>;

  void add(const std::string& name, std::int64_t more) {
    values_[name] = values_[name].value_or(0) + more;
  }
  void raise(const std::string& name, std::int64_t value) {
    values_[name] = std::max(values_[name].value_or(0), value);
  }
  // Adds what `weigh` gives for each fact of one type.
  template <class F, class Weigh>
  void sum(const std::string& name, const Weigh& weigh) {
    add(name, 0);
    for (const Row& row : facts_) {
      const F* const fact = std::get_if<F>(&row.fact);
      if (fact != nullptr) add(name, static_cast<std::int64_t>(weigh(*fact, row.source.node)));
    }
  }

  void count_facts() {
    const auto one = [](const auto&, NodeId) { return 1; };
    const auto rounds = [](const auto& f, NodeId) { return f.rounds; };
    sum<fact::OperationAbandoned>("abandoned_operations", one);
    sum<fact::BecameLeader>("elections", one);
    sum<fact::LeadingShown>("elections", [](const auto& f, NodeId) { return f.leads; });
    sum<fact::HintStored>("hints_stored", one);
    sum<fact::HintEnded>("hints_delivered",
                         [](const auto& f, NodeId) { return f.how == "delivered"; });
    sum<fact::HintEnded>("hints_dropped",
                         [](const auto& f, NodeId) { return f.how != "delivered"; });
    sum<fact::HookFired>("hooks_fired", [](const auto& f, NodeId on) { return f.copy_to == on; });
    sum<fact::HookFired>("hooks_without_source", [](const auto& f, NodeId on) {
      return f.copy_to == on && f.copy_from.empty();
    });
    sum<fact::RebalanceRefused>("rebalances_refused", one);
    sum<fact::MessageRejected>("rejected_messages", one);
    sum<fact::RepairStarted>("repairs_started", one);
    sum<fact::RepairCompleted>("repairs_completed", one);
    sum<fact::RepairFailed>("repairs_failed", one);
    sum<fact::RepairCompleted>("repair_rounds", rounds);
    sum<fact::RepairFailed>("repair_rounds", rounds);
    sum<fact::RecordWritten>("tombstones_collected", [](const auto& f, NodeId) {
      return f.cause == fact::WriteCause::collection;
    });
  }

  void count_operations(const RunRecord& record) {
    TreeMap<RequestId, MonotonicTime> abandoned;
    for (const Row& row : facts_) {
      const auto* const f = std::get_if<fact::OperationAbandoned>(&row.fact);
      if (f != nullptr) abandoned[f->operation.id] = row.at;
    }
    TreeMap<std::string, std::multiset<Duration>> latencies = {{"read", {}}, {"write", {}}};
    TreeMap<MonotonicTime, int> outages;  // how many begin at each moment, less how many end
    TreeMap<std::pair<ClientId, std::string>, std::optional<MonotonicTime>> last_failures;
    MonotonicTime ended{};
    std::multiset<MonotonicTime> answers;
    MonotonicTime first = kForever;
    for (const char* const name :
         {"operations", "acknowledged_writes", "failed_operations", "unavailable_reads"}) {
      values_[name] = 0;
    }
    for (const Operation& each : record.history) {
      const bool refused = each.result == ResultKind::unavailable;
      const bool is_read = each.kind == OperationKind::read;
      add("operations", 1);
      add("acknowledged_writes", each.result == ResultKind::ok ? 1 : 0);
      add("failed_operations", refused || abandoned.contains(each.id) ? 1 : 0);
      add("unavailable_reads", refused && is_read ? 1 : 0);
      first = std::min(first, each.invoked);
      const bool has_failed = refused || abandoned.contains(each.id);
      auto& last_failure = last_failures[{each.id.client, each.label}];
      const MonotonicTime from =
          has_failed ? last_failure.value_or(each.invoked) : each.invoked + 1s;
      const MonotonicTime until = each.returned.value_or(
          abandoned.contains(each.id) ? abandoned.at(each.id) : record.virtual_end);
      last_failure = has_failed ? std::optional(until) : std::nullopt;
      if (has_failed || each.returned) ended = std::max(ended, until);
      if (from < until) {
        ++outages[from];
        --outages[until];
      }
      if (!each.returned || refused) continue;
      answers.insert(until);
      if (each.kind == OperationKind::configure) continue;
      latencies[is_read ? "read" : "write"].insert(until - each.invoked);
    }
    for (const auto& [kind, all] : latencies) {
      values_[kind + "_latency_p50_ns"] = percentile(all, 50);
      values_[kind + "_latency_p99_ns"] = percentile(all, 99);
    }
    int open = 0;
    MonotonicTime last{};
    add("unavailable_ns", 0);
    for (const auto& [at, change] : outages) {
      if (open > 0) add("unavailable_ns", (at - last).count());
      open += change;
      last = at;
    }
    std::optional<std::int64_t>& rate = values_["operations_per_s"];
    if (ended <= first) return;
    rate = std::llround(1e9L * static_cast<long double>(answers.size()) /
                        static_cast<long double>((ended - first).count()));
  }

  static std::optional<std::int64_t> percentile(const std::multiset<Duration>& all,
                                                std::size_t percent) {
    std::size_t seen = 0;
    for (const Duration each : all) {
      if (++seen * 100 >= all.size() * percent) return each.count();
    }
    return std::nullopt;
  }

  void replay(const Row& row) {
    const auto* const durable = std::get_if<fact::StoreDurable>(&row.fact);
    if (durable != nullptr && !row.source.twin) {
      count_durable(cluster_.nodes[row.source.node], *durable);
    }
    if (const auto* primary = std::get_if<fact::BecamePrimary>(&row.fact))
      primaries_[primary->partition] = row.source.node;
    const bool showed_stores = cluster_.shows_stores;
    cluster_.absorb(row.source, row.fact);
    if (const auto* invoked = std::get_if<fact::OperationInvoked>(&row.fact)) {
      const Operation& operation = invoked->operation;
      owed_[operation.id] = cluster_.keys[operation.key].acknowledged;
      recount(operation.key);
    } else if (const auto* returned = std::get_if<fact::OperationReturned>(&row.fact)) {
      const Operation& operation = *history_.at(returned->operation.id);
      if (operation.kind == OperationKind::read) check_read(operation);
      recount(operation.key);
    } else if (const auto* written = std::get_if<fact::RecordWritten>(&row.fact)) {
      if (!row.source.twin) note_write(*written);
      recount(written->key);
    } else if (const auto* lost = std::get_if<fact::ConflictLost>(&row.fact)) {
      const bool had_claim = !cluster_.keys[lost->key].is_older(lost->lost, lost->kept);
      if (had_claim && !row.source.twin) conflicts_.emplace(lost->key, lost->lost);
    } else if (const auto* removed = std::get_if<fact::MemberRemoved>(&row.fact)) {
      if (removed->on_leader) removals_.insert(cluster_.nodes[row.source.node].applied);
    } else if (const auto* map = std::get_if<fact::MapApplied>(&row.fact)) {
      if (map->on_leader) epochs_.insert(map->map->epoch);
    }
    if (showed_stores != cluster_.shows_stores ||
        is_any<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
               fact::DiskRestored, fact::StoreRecovered, fact::PartitionDropped,
               fact::RecordRemoved, fact::MembersApplied, fact::MapApplied>(row.fact)) {
      for (const auto& [key, history] : cluster_.keys) recount(key);
    }
    const std::int64_t copies = total_.stale + total_.missing;
    if (copies != levels_.back().copies) levels_.push_back({row.at, copies});
  }

  void recount(const Key& key) {
    const TracedKey& history = cluster_.keys[key];
    const TracedCluster::Behind now = cluster_.behind(key);
    const TracedCluster::Behind before = std::exchange(behind_[key], now);
    total_.stale += now.stale - before.stale;
    total_.missing += now.missing - before.missing;
    for (const Operation* write : history.newest(history.acknowledged)) {
      if (write->kind == OperationKind::remove) continue;
      const std::int64_t copies = algo::count_if(cluster_.nodes, [&](const auto& node) {
        const TracedNode::Record* const record = node.second.known(key);
        return node.second.up && record != nullptr &&
               history.any_not_older(record->origins, *write);
      });
      fewest_ = std::min(fewest_.value_or(copies), copies);
    }
  }

  void note_write(const fact::RecordWritten& written) {
    if (!written.replaced || *written.replaced == written.origin || !primaries_.empty()) return;
    const TracedKey& history = cluster_.keys[written.key];
    if (history.is_older(written.origin, *written.replaced)) return;
    if (history.is_older(*written.replaced, written.origin)) return;
    overruled_.emplace(written.key, written.stored ? *written.replaced : written.origin);
  }

  void check_read(const Operation& read) {
    if (read.result == ResultKind::unavailable) return;
    const TracedKey& history = cluster_.keys[read.key];
    const TracedKey::Set& owed = owed_.at(read.id);
    const Operation* const missed = history.missed(read.observed, owed);
    if (missed == nullptr) return;
    wrong_reads_.insert(read.id);
    if (cluster_.is_at_non_owner(read)) return add("non_owner_reads", 1);
    const bool found = read.result == ResultKind::value;
    const bool deleted = missed->kind == OperationKind::remove;
    add("stale_reads", found ? 1 : 0);
    add("missing_reads", !found && !deleted ? 1 : 0);
    add("phantom_reads", found && deleted ? 1 : 0);
    if (found && deleted) resurrected_.insert(read.key);
    const auto newer_than = [&](const std::vector<RequestId>& shown) {
      std::vector<const Operation*> out = history.list(owed);
      algo::erase_if(out,
                     [&](const Operation* write) { return !history.all_older(shown, *write); });
      return out;
    };
    std::vector<const Operation*> lag = newer_than(read.observed);
    // NOT FOUND may stand for any delete: take the one that lags least.
    for (const Operation& write : history.writes) {
      if (found || write.kind != OperationKind::remove) continue;
      if (const auto since = newer_than({write.id}); since.size() <= lag.size()) lag = since;
    }
    raise("staleness_versions_max", std::ssize(lag));
    if (!lag.empty()) raise("staleness_max_ns", (read.invoked - *lag.back()->returned).count());
  }

  void count_staleness(MonotonicTime end) {
    levels_.push_back({end, 0});
    values_["stale_key_ns"] = stale_between({}, end);
    values_["stale_copies_max"] = std::ranges::max(levels_, {}, &Level::copies).copies;
    values_["stale_ns"] = 0;
    for (std::size_t i = 0; i + 1 < levels_.size(); ++i) {
      if (levels_[i].copies != 0) add("stale_ns", (levels_[i + 1].at - levels_[i].at).count());
    }
    values_["stale_keys"] = total_.stale;
    values_["missing_keys"] = total_.missing;
    values_["min_copies"] = fewest_;
    values_["resurrections"] = std::ssize(resurrected_);
    values_["members_removed"] = std::ssize(removals_);
    values_["maps_applied"] = std::ssize(epochs_);
  }

  // Call before the node has absorbed the fact.
  void count_durable(const TracedNode& node, const fact::StoreDurable& durable) {
    for (const TracedNode::Entry& entry : node.log) {
      if (entry.seq <= node.durable || entry.seq > durable.up_to || !entry.record) continue;
      const auto write = history_.find(entry.record->origins.back());
      if (write == history_.end() || write->second->kind != OperationKind::write) continue;
      add("disk_bytes", std::ssize(entry.key) + std::ssize(write->second->value));
    }
  }

  [[nodiscard]] bool is_absent(const Key& key, const TracedKey& history) const {
    const std::vector<const Operation*> newest = history.newest(history.acknowledged);
    const auto remove = algo::find(newest, OperationKind::remove, &Operation::kind);
    bool old_value_remains = false;
    for (const auto& [id, node] : cluster_.nodes) {
      const TracedNode::Record* const record = node.known(key);
      if (!node.up || record == nullptr || !cluster_.owns(id, key)) continue;
      const auto primary =
          primaries_.find(partition_of(key, schedule_.node.partitioning.partitions));
      if (primary != primaries_.end() && primary->second != id &&
          cluster_.nodes.at(primary->second).up)
        continue;
      for (const Operation* write : newest) {
        const auto covers = [&](RequestId origin) {
          return origin == write->id || history.is_older(write->id, origin);
        };
        if (!record->erased && algo::any_of(record->origins, covers)) return false;
      }
      if (remove == newest.end()) continue;
      if (history.any_not_older(record->origins, **remove)) return false;
      old_value_remains = old_value_remains || !record->deleted;
    }
    return !newest.empty() && (remove == newest.end() || old_value_remains);
  }

  void count_losses(const RunRecord& record) {
    TreeMap<Key, TreeMap<NodeId, bool>> last_reads;  // whether each was wrong
    for (const Operation& read : record.history) {
      if (read.result == ResultKind::value || read.result == ResultKind::not_found)
        last_reads[read.key][read.served_by] = wrong_reads_.contains(read.id);
    }
    for (const auto& [key, history] : cluster_.keys) {
      const auto was_wrong = [&reads = last_reads[key]](const auto& node) {
        return !node.second.up || (reads.contains(node.first) && reads.at(node.first));
      };
      if (cluster_.shows_stores ? is_absent(key, history) : algo::all_of(cluster_.nodes, was_wrong))
        add(cluster_.is_served(key) ? "lost_writes" : "unavailable_writes", 1);
    }
  }

  void count_conflicts() {
    for (const Write& write : overruled_) {
      const bool held = algo::any_of(cluster_.nodes, [&write](const auto& node) {
        const TracedNode::Record* const record = node.second.held(write.first);
        return record != nullptr && algo::count(record->origins, write.second) != 0;
      });
      if (!held) conflicts_.insert(write);
    }
    values_["conflicts_lost"] = algo::count_if(conflicts_, [this](const Write& write) {
      const auto found = history_.find(write.second);
      return found != history_.end() && found->second->result == ResultKind::ok;
    });
  }

  // Walks back from the end: any fault met before the last write of a repair makes it zero.
  [[nodiscard]] std::int64_t converged_after(const RunRecord& record) const {
    std::vector<bool> counts(facts_.size());
    TreeSet<std::string> cuts;
    TreeSet<std::string> healed;
    auto fault = record.faults.begin();
    for (std::size_t i = 0; i < facts_.size(); ++i) {
      const Row& row = facts_[i];
      counts[i] = !row.source.twin && is_any<fact::ProcessStarted, fact::ProcessCrashed>(row.fact);
      if (const auto* ended = std::get_if<fact::FaultEnded>(&row.fact)) {
        counts[i] = !healed.contains(ended->label);
      } else if (const auto* injected = std::get_if<fact::FaultInjected>(&row.fact)) {
        counts[i] = fault->touched != 0;
        const bool blocks = fault->of.starts_with("message dropped") && fault->fault != "mtu" &&
                            !injected->target.ends_with("crashes");
        if (blocks || fault->fault == "clog") cuts.insert(fault->label);
        if (fault->fault == "heal" && counts[i]) healed = cuts;
        ++fault;
      }
    }
    std::optional<MonotonicTime> repaired;
    for (std::size_t i = facts_.size(); i-- > 0;) {
      const Row& row = facts_[i];
      const auto* const written = std::get_if<fact::RecordWritten>(&row.fact);
      if (written != nullptr && written->stored && written->cause == fact::WriteCause::repair) {
        if (!repaired && !row.source.twin) repaired = row.at;
      }
      const auto* const ended = std::get_if<fact::FaultEnded>(&row.fact);
      if (ended != nullptr && !repaired && is_background(ended->label)) continue;
      if (counts[i]) return (repaired.value_or(row.at) - row.at).count();
    }
    return 0;
  }

  [[nodiscard]] bool is_background(const std::string& label) const {
    for (const Step& step : schedule_.timeline) {
      const auto* const end = std::get_if<action::End>(&step.action);
      if (end != nullptr && end->label == label) return false;
      if (step.label == label && std::get<action::Inject>(step.action).lasts) return false;
    }
    return true;
  }

  const Schedule& schedule_;
  std::vector<Row> facts_;
  Values values_;
  TracedCluster cluster_;
  TreeMap<RequestId, const Operation*> history_;
  TreeMap<RequestId, TracedKey::Set> owed_;  // acknowledged when the operation was invoked
  TreeMap<Key, TracedCluster::Behind> behind_;
  TracedCluster::Behind total_;
  std::vector<Level> levels_{Level{}};  // stale or missing copies, from each moment on
  std::optional<std::int64_t> fewest_;
  TreeSet<RequestId> wrong_reads_;
  TreeSet<Key> resurrected_;
  TreeSet<Write> overruled_;
  TreeSet<Write> conflicts_;
  TreeSet<LogIndex> removals_;
  TreeSet<Epoch> epochs_;
  TreeMap<PartitionId, NodeId> primaries_;
};

}  // namespace rejoin::test
