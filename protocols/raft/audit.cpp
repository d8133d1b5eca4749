// Shows the state of a group to the checkers, and asserts the invariants of core.hpp, entry_log.hpp
// and quiescence.cpp.
#include <algorithm>

#include "model/hash.hpp"
#include "protocols/raft/raft.hpp"

namespace rejoin::raft {

void Raft::report_recovered(const Core& core) {
  bus_.publish(fact::LogRecovered{core.group(), core.snapshot_index(), core.log().last_index(),
                                  core.term(), voters_of(core.configuration()), core.vote().node});
  if (bus_.is_audited()) report_configuration(core);
}

void Raft::report_configuration(const Core& core) {
  bus_.publish(fact::StateReached{fact::StateReached::Of::configuration, core.group().value,
                                  core.log().last_term().value, core.log().last_index().value,
                                  hash64(ByteView(encode(core.configuration())))});
}

const char* Core::broken_rule() const {
  // Raft 5.2.
  if (election_timeout_ < options_.election.min || election_timeout_ > options_.election.max)
    return "an election timeout lies within `raft.election`";
  if (role_ != Role::leader)
    return is_transferring() ? "only a leader transfers leadership" : nullptr;
  if (quiescent_) return nullptr;
  if (next_beat_ > now_ + options_.heartbeat) return "a heartbeat is due within `raft.heartbeat`";
  // Dissertation 3.10. The leader looks at the deadline with each heartbeat.
  if (is_transferring() && next_beat_ > transfer_until_ + options_.heartbeat)
    return "a transfer of leadership ends within an election timeout";
  for (const auto& [node, peer] : peers_) {
    // Raft, figure 2.
    if (peer.match >= peer.next || peer.next > log_.last_index().next())
      return "a follower's next index is after its match index, and within the leader's log";
  }
  return nullptr;
}

// After each input, when its entries have been applied.
void Raft::audit(const Group& group) {
  Core& core = *group.core;
  const Output& out = core.output();
  const EntryLog& log = core.log();
  if (!out.records.empty()) report_configuration(core);
  if (!group.is_dynamic() && (out.restore || !out.committed.empty())) {
    bus_.publish(fact::StateReached{fact::StateReached::Of::cluster, core.group().value,
                                    log.term_at(group.applied).value_or(Term{}).value,
                                    group.applied.value,
                                    hash64(ByteView(group.machine->snapshot()))});
  }
  if (const char* const rule = core.broken_rule()) bus_.audit(false, rule);
  if (!out.has_only_messages()) {
    bus_.audit(log.start_index() <= core.snapshot_index(), "a snapshot covers the compacted log");
    bus_.audit(core.commit() <= log.last_index() && core.durable() <= log.last_index(),
               "a log holds its committed and durable entries");
    bus_.audit(group.applied == core.commit(), "committed entries are applied at once");
    bus_.audit(log.last_term() <= core.term(), "no entry is of a later term than its server");
  }
  if (!group.is_dynamic() || core.role() != Role::leader) return;
  const bool may_read = !core.confirmed().is_none();
  bus_.audit(!may_read || log.term_at(core.commit()) == core.term(),
             "a leader reads only after it has committed an entry of its term");
  if (may_read && core.has_lease()) bus_.publish(fact::LeaseHeld{core.group(), core.term()});
  for (const Outgoing& each : out.messages) {
    const auto* const beat = std::get_if<Heartbeat>(&each.message);
    bus_.audit(beat == nullptr || !beat->timeout_now || !core.has_lease(),
               "a leader gives up its lease before it asks for an election");
  }
  const auto lags = [&](const auto& peer) {
    return links_.is_live(peer.first) && peer.second.match != log.last_index();
  };
  bus_.audit(!core.is_quiescent() || std::none_of(core.peers().begin(), core.peers().end(), lags),
             "a group is quiescent only if its live followers have the whole log");
}

}  // namespace rejoin::raft
