// Joint consensus: any change of the voters in one step (Raft 6, dissertation 4.3).
//
// Replacing a voter by single changes passes through four voters. Two of them share a zone, whose
// loss then stops the group. The joint configuration survives whatever both of its halves survive.
#include <utility>

#include "model/algo.hpp"
#include "model/records/node_list.hpp"
#include "protocols/raft/core.hpp"

namespace rejoin::raft {

Proposed Core::enter_joint(const std::vector<NodeId>& wanted, Bytes command) {
  const auto refuse = [](Refusal why) { return Proposed{.index = {}, .refusal = why}; };
  Configuration next = configuration();
  for (Server& server : next.servers.edit()) {
    if (server.voter) next.outgoing.push_back(server.node);
    if (!contains(wanted, server.node)) continue;
    next.incoming.push_back(server.node);
    server.voter = true;
  }
  if (next.incoming.size() != wanted.size()) return refuse(Refusal::unknown_server);
  if (next.incoming == next.outgoing) return refuse(Refusal::no_change);
  const auto answers = [this](NodeId node) { return answers_lately(node); };
  if (!is_quorum(next, *next.servers, answers)) return refuse(Refusal::too_few_heard);
  append_configuration(std::move(next), std::move(command));
  return {.index = log_.last_index(), .refusal = {}};
}

// Any leader does this once the joint configuration is committed, as with etcd's AutoLeave.
void Core::leave_joint() {
  if (commit_ < std::max(term_start_, configurations_.back().index) || is_transferring()) return;
  const std::vector<NodeId> staying = configuration().incoming;
  // A leader that lost its office just after removing itself could not campaign, and its longer log
  // would keep it from voting for the others.
  if (!contains(staying, self_.value_or(ServerId{}).node)) {
    transfer_leadership(now_, staying);
    return;
  }
  Configuration next{.servers = configuration().servers};
  algo::erase_if(next.servers.edit(), [&staying](const Server& server) {
    return server.voter && !contains(staying, server.node);
  });
  append_configuration(std::move(next), {});
}

}  // namespace rejoin::raft
