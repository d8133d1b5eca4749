// Shows the state of a group to the checkers.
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
  bus_.audit(group.applied == core.commit(), "committed entries are applied at once",
             AUDIT_VALUES(core.group(), group.applied, core.commit()));
  group.steps->check();
}

}  // namespace rejoin::raft
