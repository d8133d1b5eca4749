#include <algorithm>

#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::invariants::raft_leader_exists {

namespace {

// Many election timeouts and round trips: what takes longer is not slow but stuck.
constexpr Duration kPatience = 5s;

class RaftLeaderExists final : public Invariant {
 public:
  RaftLeaderExists() : Invariant(RaftShadow::kInterests) {}

  // Only the cluster's group is checked, so the entries of the others need no shadow.
  void before(const FactEvent& event, const World& /*world*/) override {
    const auto is_of_partition = [](const auto* fact) {
      return fact != nullptr && fact->group != kClusterGroup;
    };
    if (is_of_partition(std::get_if<fact::EntryAppended>(&event.fact)) ||
        is_of_partition(std::get_if<fact::EntryApplied>(&event.fact)) ||
        is_of_partition(std::get_if<fact::Committed>(&event.fact))) {
      return;
    }
    shadow_.absorb(event);
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    std::vector<Peer> up;
    for (const fact::MemberInfo& member : world.members()) {
      const ShadowServer* server = shadow_.find(kClusterGroup, member.node);
      if (world.node(member.node).up) up.push_back({member.node, server});
    }
    if (up.size() * 2 <= world.members().size()) return;
    // A voter may have died just as the leader appended a configuration that needs it.
    const auto is_up = [&world](NodeId node) { return world.node(node).up; };
    const bool has_own_excuse = world.leader().is_none() && !world.voters().lost_majority().empty();
    if (!has_own_excuse && !world.voters().has_majority(is_up)) return;
    count_judgement();
    const Peer* leader = nullptr;
    const Peer* newest = nullptr;  // who has seen the highest term
    for (const Peer& peer : up) {
      if (peer.server == nullptr) continue;
      if (newest == nullptr || peer.server->term > newest->server->term) newest = &peer;
      if (!peer.server->leads) continue;
      if (leader == nullptr || peer.server->leads_term > leader->server->leads_term) {
        leader = &peer;
      }
    }
    if (leader == nullptr) {
      tell_no_leader(at, event, world, up);
      return;
    }
    judge_leader(at, event, *leader, *newest);
    for (const Peer& peer : up) {
      if (peer.server == nullptr || !peer.server->leads || peer.node == leader->node) continue;
      if (at - leader->server->leads_since >= kPatience) tell_deposed(at, event, peer, *leader);
    }
  }

  [[nodiscard]] bool needs_leader() const override { return true; }
  [[nodiscard]] std::string why_vacuous() const override {
    return "no majority of the members, or of the leader's voters, was up at the end";
  }

 private:
  struct Peer {
    NodeId node;
    const ShadowServer* server = nullptr;
  };

  static std::string term_text(Term term) { return "term " + std::to_string(term.value); }

  static void add_leader(Evidence& evidence, const Peer& leader) {
    evidence.add_event(leader.server->leads_since, leader.node,
                       "becomes leader of " + term_text(leader.server->leads_term));
  }

  void tell_no_leader(MonotonicTime at, std::uint64_t event, const World& world,
                      const std::vector<Peer>& up) {
    std::vector<NodeId> nodes;
    Evidence evidence;
    for (const Peer& peer : up) {
      nodes.push_back(peer.node);
      const std::string term = peer.server == nullptr || peer.server->term.is_none()
                                   ? "in an unknown term"
                                   : "in " + term_text(peer.server->term);
      evidence.add_event(world.node(peer.node).started, peer.node, "starts")
          .add_event(at, peer.node, "is up, " + term + ", and does not lead");
    }
    report(
        at, event,
        {.says = "there is no leader at the end, although " + list_text(nodes) + " are up, " +
                 std::to_string(up.size()) + " of " + count_text(world.members().size(), "member"),
         .evidence = evidence.in_group(kClusterGroup).lines(),
         .code = "no-leader",
         .fields = Details().add("up", nodes).add("members", world.members().size()).take()});
  }

  void judge_leader(MonotonicTime at, std::uint64_t event, const Peer& leader, const Peer& newest) {
    const ShadowServer& server = *leader.server;
    const std::string name =
        "at the end " + to_name(leader.node) + " leads " + term_text(server.leads_term);
    Evidence evidence;
    add_leader(evidence, leader);
    std::string problem;
    const char* code = nullptr;
    if (newest.server->term > server.leads_term) {
      code = "outdated-leader";
      problem = ", but " + to_name(newest.node) + " is in " + term_text(newest.server->term) +
                " and will not follow it";
      evidence.add_event(at, newest.node, "is in " + term_text(newest.server->term));
    } else if (!server.committed_in_term) {
      code = "nothing-committed";
      problem = ", but has committed nothing in it";
      evidence.add_event(at, leader.node, "has committed nothing in its term");
    } else if (!server.uncommitted.empty() && at - server.uncommitted.front().at >= kPatience) {
      const ShadowServer::Append& stuck = server.uncommitted.front();
      const std::string entry = "entry " + std::to_string(stuck.index.value);
      code = "commit-stuck";
      problem =
          ", but cannot commit: its " + entry + " has waited since " + to_seconds_text(stuck.at);
      evidence.add_event(stuck.at, leader.node, "appends " + entry)
          .add_event(at, leader.node, "has not committed " + entry);
    }
    if (problem.empty()) return;
    Details details;
    if (!server.uncommitted.empty())
      details.add("uncommitted_index", server.uncommitted.front().index.value);
    report(at, event,
           {.node = leader.node,
            .says = name + problem,
            .evidence = evidence.in_group(kClusterGroup).lines(),
            .code = code,
            .fields = details.add("term", server.leads_term.value)
                          .add("highest_term", newest.server->term.value)
                          .take()});
  }

  void tell_deposed(MonotonicTime at, std::uint64_t event, const Peer& peer, const Peer& leader) {
    Evidence evidence;
    add_leader(evidence, peer);
    add_leader(evidence, leader);
    evidence.add_event(at, peer.node, "still acts as leader");
    report(at, event,
           {.node = peer.node,
            .says = "at the end " + to_name(peer.node) + " still leads " +
                    term_text(peer.server->leads_term) + ", although " + to_name(leader.node) +
                    " has led " + term_text(leader.server->leads_term) + " since " +
                    to_seconds_text(leader.server->leads_since),
            .evidence = evidence.in_group(kClusterGroup).lines(),
            .code = "deposed-leader",
            .fields = Details()
                          .add("term", peer.server->leads_term.value)
                          .add("leader", leader.node)
                          .add("leader_term", leader.server->leads_term.value)
                          .take()});
  }

  RaftShadow shadow_;
};

[[maybe_unused]] const bool registered = register_invariant<RaftLeaderExists>(
    "raft-leader-exists", "at the end, a live majority has one leader, which can commit",
    "Checked at the end of the run if a majority of the members is up. One of them must be the "
    "leader of the highest term that any of them has seen. The leader must have committed an entry "
    "in that term, and none of its entries may have remained uncommitted for 5 s. Once it has been "
    "leader for 5 s, no other node may still act as leader of an older term.",
    {.example = "timeline:\n"
                "  - { at: 2s, crash: leader, for: 10s }\n"
                "check: [raft-leader-exists]",
     .blind_spot = "the groups of partitions, periods without a leader during the run, or a "
                   "cluster that ends without a live majority"},
    true);

}  // namespace

}  // namespace rejoin::sim::invariants::raft_leader_exists
