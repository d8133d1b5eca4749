#include "protocols/raft/consensus.hpp"

#include "model/algo.hpp"

namespace rejoin::raft {

std::size_t Configuration::voter_count() const {
  return static_cast<std::size_t>(
      algo::count_if(servers, [](const Server& server) { return server.voter; }));
}

std::string_view to_name(Refusal refusal) {
  switch (refusal) {
    case Refusal::not_leader:
      return "not_leader";
    case Refusal::no_commit_in_term:
      return "no_commit_in_term";
    case Refusal::change_in_progress:
      return "change_in_progress";
    case Refusal::no_change:
      return "no_change";
    case Refusal::last_voter:
      return "last_voter";
    case Refusal::too_much_uncommitted:
      return "too_much_uncommitted";
    case Refusal::unknown_server:
      return "unknown_server";
    case Refusal::too_few_heard:
      return "too_few_heard";
  }
  return "?";
}

}  // namespace rejoin::raft
