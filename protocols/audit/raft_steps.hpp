// Checks each step of a Raft server against the rules of the paper and the dissertation. A step is
// the state before an input, the input, the output, and the state afterwards. The rules cover what
// a server must do as well as what it may do, so a lost optimization breaks them too.
//
// raft_steps.cpp has the rules of all servers, and raft_leader.cpp those of the leader.
#pragma once

#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "model/tree_map.hpp"
#include "protocols/node/component.hpp"
#include "protocols/raft/core.hpp"

namespace rejoin::raft {

class StepAudit {
 public:
  // Both outlive the audit. The core has had no input yet.
  StepAudit(const Core& core, NodeBus& bus);

  // The core has accepted this message, which is the input of the next check().
  void on_message(Message message) { input_ = std::move(message); }
  // After each input, before the output is cleared.
  void check();

 private:
  struct State {
    Role role{};
    Term term;
    ServerId vote;
    std::optional<ServerId> self;
    LogIndex start;
    LogIndex last;
    Term last_term;
    LogIndex commit;
    LogIndex durable;
    MonotonicTime election_since{};
    std::uint32_t campaign = 0;
    std::uint64_t round = 0;
    Stamp quorum_stamp;
    NodeId transfer_to;
    MonotonicTime transfer_until{};
    bool has_leader = false;
    bool is_quiescent = false;
  };
  // The part of a leader's Progress that the rules compare with the next step.
  struct Follower {
    Incarnation incarnation{};
    bool is_voter = false;
    Progress::Mode mode{};
    std::uint32_t first_attempt = 0;
    LogIndex match{};
    LogIndex next{};
    std::uint32_t resends = 0;
    Duration pause{};
    MonotonicTime retry_at{};
    std::vector<Progress::InFlight> in_flight{};
    // These three are current only in the mode `snapshot`.
    std::shared_ptr<const Bytes> snapshot{};
    LogIndex snapshot_index{};
    std::uint64_t offset = 0;
  };
  // The audit's own record of a follower in this term.
  struct Answers {
    MonotonicTime heard{};
    Stamp stamp{};
  };

  template <class M>
  [[nodiscard]] const M* input() const {
    return input_ ? std::get_if<M>(&*input_) : nullptr;
  }
  // The last such message of this step, to that node or to any.
  template <class M>
  [[nodiscard]] const M* sent(NodeId to = {}) const {
    const M* found = nullptr;
    for (const Outgoing& each : out_.messages) {
      const M* const message = std::get_if<M>(&each.message);
      if (message != nullptr && (to.is_none() || message->header.to.node == to)) found = message;
    }
    return found;
  }
  [[nodiscard]] bool is_dynamic() const { return core_.liveness_ != nullptr; }
  void remember();
  void remember_followers();
  void expect(bool holds, const char* claim) const {
    bus_.audit(holds, claim, [this](Describer& out) { describe(out); });
  }
  void describe(Describer& out) const;

  void check_persistence();
  void check_term();
  void check_campaign();
  void check_message();
  void check_vote(const RequestVote& request);
  void check_append(const AppendEntries& append);
  void check_heartbeat(const Heartbeat& heartbeat);
  void check_log();

  void check_leader();
  void check_step_down();
  void check_window(const Progress& peer);
  void check_progress(const Follower& before, const Progress& peer, bool has_answered);
  void check_resend(const Follower& before, const Progress& peer, const HeartbeatResponse& answer);
  void check_batch(const AppendEntries& append);
  void check_beat();
  void check_commit();
  void check_changes();
  void check_transfer();
  void check_reads();

  const Core& core_;
  const Output& out_;
  const EntryLog& log_;
  const RaftOptions& options_;
  NodeBus& bus_;

  std::optional<Message> input_;
  State was_;
  NodeMap<Follower> peers_;  // before the step

  PersistSeq hard_state_;
  TreeMap<LogIndex, PersistSeq> unsynced_;
  MonotonicTime leader_heard_{};
  MonotonicTime lease_promised_{};
  TreeMap<NodeId, bool> pre_votes_;
  NodeMap<Answers> answers_;
  Term handed_over_;
  // The last read of each client: when it reached the leader, and the index that a follower got.
  TreeMap<ClientId, std::pair<std::uint64_t, Stamp>> read_arrivals_;
  TreeMap<RequestId, LogIndex> read_indexes_;
};

}  // namespace rejoin::raft
