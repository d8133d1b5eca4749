// The invariants of coordinator.hpp, and their converse: a request is answered as soon as its level
// is met.
#include <algorithm>
#include <utility>

#include "model/records/node_list.hpp"
#include "model/tree_map.hpp"
#include "protocols/audit/timers.hpp"
#include "protocols/coordinator/coordinator_impl.hpp"

namespace rejoin {

// Stages 1 and 2 of rebalance.hpp.
bool Coordinator::Impl::has_audited_quorums(const Request& request) const {
  const bool is_local = request.message.level == Consistency::local_quorum;
  const auto is_met_without = [&](NodeId absent) {
    std::size_t asked = 0;
    std::size_t held = 0;
    for (const NodeId owner : request.owners) {
      if (owner == absent || !counts(request, owner)) continue;
      ++asked;
      held += contains(request.holders, owner) ? 1U : 0U;
    }
    return held >= (is_local ? asked / 2 + 1 : replicas_needed(request.message.level, replication));
  };
  return is_met_without(request.move.to) &&
         (request.move.from.is_none() || is_met_without(request.move.from));
}

void Coordinator::Impl::audit_read(const Request& request,
                                   const std::optional<Record>& found) const {
  TreeSet<NodeId> replicas;
  for (const ReplicaReadReply& each : request.answers) {
    if (each.accepted && each.id == request.message.id && contains(request.owners, each.replica))
      replicas.insert(each.replica);
    if (!each.record || each.record == found || rules.scheme == VersionScheme::none ||
        !rules.conflict->keeps_latest)
      continue;
    bus.audit(found && !merge(rules, &*found, *each.record).changed,
              "a read shows the newest of its answers", AUDIT_VALUES(found, each.record));
  }
  const Consistency level = request.message.level;
  bus.audit(
      replicas.size() >= (level == Consistency::local_quorum ? request.needed
                                                             : replicas_needed(level, replication)),
      "a read has answers from as many owners as its level needs",
      AUDIT_VALUES(request.message.id, level, replicas.size(), request.needed));
  const auto repair = repairs_under_way.find(request.message.id);
  if (repair == repairs_under_way.end() || !coordination.read_repair->blocking ||
      coordination.read_repair->local)
    return;
  bus.audit(
      TreeSet(repair->second.held.begin(), repair->second.held.end()).size() >= request.needed,
      "a blocking read repair answers only with what enough owners hold",
      AUDIT_VALUES(request.message.id, repair->second.held, request.needed));
}

void Coordinator::Impl::audit_request(const Request& request, const ArmedTimers& timers) const {
  if (is_write(request)) {
    TreeSet<NodeId> machines_used;
    for (const auto& [owner, fallback] : request.fallbacks)
      bus.audit(machines_used.insert(fallback).second, "a fallback stands in for one owner",
                AUDIT_VALUES(request.message.id, request.fallbacks));
    return bus.audit(
        request.answered || !request.replicated || !has_audited_quorums(request),
        "a write is acknowledged once its level is met",
        AUDIT_VALUES(request.message.id, request.message.level, request.owners, request.holders));
  }
  if (request.message.operation != OperationKind::read) return;
  if (request.answered) {
    return bus.audit(request.answers.size() >= request.needed ||
                         request.asked == request.candidates.size() ||
                         request.candidates.size() < request.needed,
                     "a read fails only after every owner was asked",
                     AUDIT_VALUES(request.message.id, request.candidates, request.asked));
  }
  const Duration longest = request.awaits_value ? options.timeout / 2 : options.timeout;
  bus.audit(timers.fires_by(TimerId(request.message.id.client.value), env.now() + longest),
            "a read has a timeout", AUDIT_VALUES(request.message.id, longest));
  bus.audit(request.candidates.size() - request.refused.size() >= request.needed &&
                request.asked > request.refused.size(),
            "a read waits only for owners that may still answer",
            AUDIT_VALUES(request.message.id, request.candidates, request.refused, request.needed));
  const auto repair = repairs_under_way.find(request.message.id);
  const bool is_blocking = coordination.read_repair && coordination.read_repair->blocking;
  const bool is_repairing =
      is_blocking && (repair == repairs_under_way.end() || coordination.read_repair->local ||
                      repair->second.held.size() < request.needed);
  bus.audit(request.answers.size() < request.needed || is_repairing,
            "a read is answered once its level is met",
            AUDIT_VALUES(request.message.id, request.answers.size(), request.needed));
}

void Coordinator::audit_state(const ArmedTimers& timers) const {
  for (const auto& [client, request] : impl_->requests) {
    // A finished write stays here until its client's next request.
    if (!request.answered || !request.fallbacks.empty() ||
        request.message.operation == OperationKind::read)
      impl_->audit_request(request, timers);
  }
  const MonotonicTime latest = impl_->env.now() + impl_->options.timeout;
  impl_->bus.audit(
      impl_->repairs_under_way.size() == impl_->repairs_end.size() &&
          (impl_->repairs_end.empty() || timers.fires_by(coordinator_detail::kRepairTimer, latest)),
      "a read repair has a timeout",
      AUDIT_VALUES(impl_->repairs_under_way.size(),
                   timers.deadline(coordinator_detail::kRepairTimer)));
}

}  // namespace rejoin
