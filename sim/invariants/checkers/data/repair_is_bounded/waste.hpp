// The limits of repair-is-bounded that hold while writes and faults continue. They are checked on
// the messages that the ledger reports, and not on what a mechanism says of its own work.
//
// Invariant: a message counts only while no fault affects its sender, its receiver or their link.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim::invariants::repair_is_bounded {

class Waste {
 public:
  static constexpr FactSet kFacts =
      fact_set<fact::RepairSent, fact::RecordWritten, fact::RepairStarted, fact::RepairCompleted,
               fact::RepairFailed, fact::ProcessStarted, fact::MapApplied, fact::MemberAdded,
               fact::BecamePrimary, fact::PartitionDropped>();

  [[nodiscard]] static std::vector<ParamSpec> params();
  // Returns no value if all limits are off.
  [[nodiscard]] static std::optional<Waste> from(const Params& params);

  // Returns the limit that the fact exceeds, if any.
  [[nodiscard]] std::optional<Finding> absorb(const FactEvent& event, const World& world,
                                              const Aftermath& run);
  // The number of messages with data that were checked.
  [[nodiscard]] std::uint64_t checked() const { return checked_; }

 private:
  using Replica = std::pair<NodeId, PartitionId>;
  struct Message {
    MonotonicTime at;
    NodeId from;
    const fact::RepairSent& sent;
    PartitionId partition;
  };
  // The last change of a node's record.
  struct Change {
    MonotonicTime at{};
    std::pair<Version, std::uint64_t> form{};
    bool has_vector = false;
  };
  struct Repair {
    MonotonicTime started{};
    bool claims = false;
    std::vector<NodeId> sources{};
  };
  struct Ended {
    MonotonicTime started{};
    MonotonicTime at{};
  };
  struct Sends {
    MonotonicTime first{};
    std::uint64_t count = 0;
    std::uint64_t transfer = 0;  // of the last one
  };
  struct Window {
    std::uint64_t transfer = 0;
    MonotonicTime since{};
    std::uint64_t sent_bytes = 0;  // These two are the counters of Traffic at `since`.
    std::uint64_t received_bytes = 0;
  };
  // The data of one partition from one node to another, since the last interruption.
  struct Flow {
    MonotonicTime since{};
    TreeMap<std::uint64_t, Sends> pieces{};
    Sends copies{};
    Window window{};
  };
  struct Traffic {
    std::uint64_t sent_bytes = 0;
    std::uint64_t received_bytes = 0;
  };

  Waste() = default;

  void note(const FactEvent& event, const World& world, const Aftermath& run);
  void end_repair(const FactEvent& event, PartitionId partition, bool is_whole, const World& world,
                  const Aftermath& run);
  [[nodiscard]] MonotonicTime compared_since(const Message& message);
  [[nodiscard]] bool had_already(const Message& message, const Key& key, MonotonicTime since,
                                 const World& world) const;
  [[nodiscard]] std::optional<Finding> check_known(const Message& message, const World& world);
  [[nodiscard]] bool is_held_up(const Message& message, const Aftermath& run) const;
  [[nodiscard]] std::optional<Finding> check_repeats(const Message& message, Flow& flow,
                                                     const World& world,
                                                     const Aftermath& run) const;
  [[nodiscard]] std::optional<Finding> check_rate(const Message& message, Window& window,
                                                  const Schedule& schedule);

  std::int64_t known_records_max_ = kAnyNumber;
  std::int64_t repeats_max_ = kAnyNumber;
  std::int64_t slowdown_max_ = kAnyNumber;
  std::uint64_t checked_ = 0;
  TreeMap<std::pair<NodeId, Key>, Change> changes_;
  TreeMap<Replica, Repair> repairs_;           // under way
  TreeMap<Replica, std::deque<Ended>> ended_;  // Their messages may still be under way.
  TreeMap<Replica, std::uint64_t> known_;      // the known records of the current repair
  TreeMap<std::tuple<NodeId, NodeId, PartitionId>, Flow> flows_;
  TreeMap<NodeId, Traffic> traffic_;
  // The last events after which a transfer may rightly start over.
  MonotonicTime cluster_changed_{};
  TreeMap<PartitionId, MonotonicTime> partition_changed_;
};

}  // namespace rejoin::sim::invariants::repair_is_bounded
