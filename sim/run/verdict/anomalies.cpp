#include "sim/run/verdict/anomalies.hpp"

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "sim/invariants/deletes.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim {

void Anomalies::after_fact(MonotonicTime /*at*/, const FactSource& /*source*/, const Fact& fact) {
  const auto* const returned = std::get_if<fact::OperationReturned>(&fact);
  const Operation& read = returned != nullptr ? returned->operation
                                              : std::get<fact::OperationAbandoned>(fact).operation;
  if (read.kind != OperationKind::read) return;
  if (!is_answered_read(read)) return void(unanswered_.insert(read.key));
  unanswered_.erase(read.key);
  const Operation* const missed = world_.missed_by(read);
  // A counter or a set has no single version that a read could miss.
  if (missed == nullptr || (!world_.system().names_writes && missed->kind > OperationKind::remove))
    return void(last_reads_.erase(read.key));
  if (!world_.shows_stores()) last_reads_[read.key][server_of(read)] = read;
  if (world_.is_at_non_owner(read)) {
    ++non_owner_reads_;
  } else if (missed->kind != OperationKind::remove || lags_behind_delete(world_, read, *missed)) {
    ++stale_reads_;
  } else {
    resurrected_.insert(read.key);
  }
}

WriteTally Anomalies::tally(bool is_over) const {
  WriteTally out;
  if (const ReplicaReads* const replica_reads = world_.replica_reads()) {
    for (const auto& [key, reads] : replica_reads->by_key)
      out.add(state_of_key(key, reads, replica_reads->census, world_).fate);
    return out;
  }
  if (world_.shows_stores()) return world_.durability().tally(world_, is_over);
  for (const auto& [key, by_node] : last_reads_) {
    CopyReads reads;
    ReplicaCensus census;
    bool is_complete = true;
    for (const NodeId owner : world_.map().owners_of(world_.partition_of_key(key))) {
      if (!world_.node(owner).up) {
        census.down.push_back(owner);
        continue;
      }
      is_complete = is_complete && by_node.contains(owner);
      if (is_complete) reads.push_back({by_node.at(owner)});
    }
    if (is_complete && is_over) out.add(state_of_key(key, reads, census, world_).fate);
  }
  return out;
}

void Anomalies::leave_fenced_writes_undecided(RunRecord& record,
                                              const VerdictScope::Gap& why) const {
  const auto is_fenced = [](const auto& each) { return !each.second.fenced.empty(); };
  if (!record.scope.uncovered.contains("unavailable_writes") ||
      algo::none_of(world_.nodes(), is_fenced))
    return;
  for (const auto& [name, checks] : record.judged) {
    const InvariantSpec* const spec = Invariants::find(name);
    if (spec != nullptr && spec->traits.finds_lost_writes &&
        algo::count(record.violations, name, &Violation::invariant) == 0)
      record.scope.undecided.try_emplace(name, why);
  }
}

void Anomalies::add_to(RunRecord& record, const WriteTally& writes) const {
  const auto add = [&record](const char* name, std::uint64_t count) {
    if (count != 0) record.scope.uncovered[name].count = count;
  };
  const auto is_reported = [&record](auto is_it) { return algo::any_of(record.violations, is_it); };
  if (!is_reported([](const Violation& each) {
        const InvariantSpec* const spec = Invariants::find(each.invariant);
        return spec != nullptr && spec->traits.finds_lost_writes;
      }))
    add("lost_writes", writes.lost);
  add("unavailable_writes", writes.unavailable);
  if (const Operation* const write = writes.first_unavailable) {
    const std::vector<NodeId> holders = world_.durability().holders_of(world_, *write);
    record.warn({"write-unavailable",
                 "the acknowledged " + version_text(write->id, world_) + " of " + write->key +
                     " is unavailable: " +
                     (holders.empty() ? "no replica that could be read has it"
                                      : "it is only on " + list_text(holders) +
                                            ", and no running owner has it"),
                 {{"key", write->key}, {"nodes", list_text(holders)}}});
  }
  if (!record.judged.contains("last-reads-answered") && world_.replica_reads() == nullptr)
    add("unanswered_reads", unanswered_.size());
  if (is_reported([](const Violation& each) { return each.fields.contains("read"); })) return;
  add("stale_reads", stale_reads_);
  add("non_owner_reads", non_owner_reads_);
  // A store that accepts a deleted value is reported before any read returns it.
  if (!is_reported([](const Violation& each) { return each.invariant == "no-resurrection"; }))
    add("resurrections", resurrected_.size());
}

}  // namespace rejoin::sim
