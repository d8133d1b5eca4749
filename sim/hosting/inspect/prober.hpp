// Asks the nodes of an external system for their own copies and for the owners of keys.
//
// A request is made on the node's own machine, so it needs no client and no working network. Only
// direct reads that have no request go through the driver of client-1.
#pragma once

#include <functional>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/hosting/attach/cluster_state.hpp"
#include "sim/system/reads/copy_source.hpp"

namespace rejoin::sim {

class Prober final : public CopySource {
 public:
  Prober(const RunPorts& run, ClusterSlot& cluster);

  void on_leave(NodeId node) { dismissed_.insert(node); }

  void ask_for_owners(const Key& key, const std::vector<NodeId>& nodes, const Done& done) override;
  // One read, which the witness does not see. It waits for at least `patience`.
  void read_copy(const Key& key, NodeId node, Duration patience,
                 const std::function<void(const CopyRead& copy)>& done);

  [[nodiscard]] std::vector<NodeId> replicas() const override;
  // Those of them that have yet to pass `ready`.
  [[nodiscard]] std::vector<NodeId> starting_replicas() const;
  [[nodiscard]] ReplicaCensus census() const override;
  // Whether the answers tell the owners of a key from the other nodes.
  [[nodiscard]] bool shows_owners() const;
  // Why no node has ever answered `owners`. Empty if one has, or if none was asked.
  [[nodiscard]] std::string problem_of_owners() const { return has_listed_ ? "" : owners_refusal_; }
  // Whether direct reads go through a driver.
  [[nodiscard]] bool asks_driver() const;

 private:
  enum class Question : std::uint8_t { copy, owners };
  using Answered = std::function<void(const SystemAnswer& answer, bool is_alone)>;
  struct OpenRequest {
    Answered answered;
    NodeId node;
    std::uint64_t sent = 0;  // bytes_sent_by(node) at the time of the request
  };

  // A node that is in none of the lists disowns the key.
  void fetch(CopyReads empty, Lists lists, const Done& done) override;
  [[nodiscard]] std::vector<NodeId> members() const override;
  // Asks the chosen nodes at once, and adds their answers to `reads`.
  void ask_all(Question question, const CopyReads& reads,
               const std::function<bool(const CopyRead&)>& is_chosen, const Done& done);
  void ask(Question question, const Operation& read, Duration patience, const Answered& answered);
  void conclude(std::uint64_t number, const SystemAnswer& answer, bool is_alone);
  void take_copy(const SystemAnswer& answer, bool is_alone, CopyRead& copy);
  void take_owners(const SystemAnswer& answer, CopyRead& copy);
  [[nodiscard]] bool can_list(const CopyRead& copy) const;
  // To other nodes, over all of its process lifetimes.
  [[nodiscard]] std::uint64_t bytes_sent_by(NodeId node) const;

  ClusterSlot& cluster_;
  TreeMap<std::uint64_t, OpenRequest> open_;
  std::uint64_t last_request_ = Inspections::kFirstNumber;
  TreeMap<NodeId, std::uint32_t> answered_in_;  // its number of starts at its last answer
  TreeSet<NodeId> dismissed_;                   // by `leave`
  bool has_disowned_ = false;  // Some node has answered that it does not own a key.
  bool has_listed_ = false;
  std::string owners_refusal_;
};

}  // namespace rejoin::sim
