// The interface between a run and the system under test. A kind of system registers a SystemKind,
// and implements System for a schedule and RunningSystem for a run of it.
//
// Invariants:
// 1. sim/run asks for capabilities, and never for the kind of a system.
// 2. The defaults describe a system of which only the clients' history is known.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/capabilities.hpp"
#include "model/options.hpp"
#include "model/probes.hpp"
#include "model/registry.hpp"
#include "model/schedule.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/kernel/kernel.hpp"
#include "sim/system/complaint.hpp"
#include "sim/system/health/tolerance.hpp"
#include "sim/system/long_run.hpp"
#include "sim/system/promise.hpp"
#include "sim/system/values.hpp"

namespace rejoin::sim {

class RunningSystem;  // sim/system/running_system.hpp
struct RunPorts;      // sim/system/ports.hpp
struct Vocabulary;    // sim/scenario/vocabulary.hpp

// The kind of all messages whose format only the system knows. Traces show the name that the system
// gives each message.
inline constexpr MessageKind kOwnMessage{Channel::coordinator, 200};

// The machines, the clients and the timeline publish these, whatever runs on the nodes.
inline constexpr FactSet kFactsOfAnyRun =
    fact_set<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
             fact::DiskBackedUp, fact::DiskRestored, fact::FaultInjected, fact::FaultEnded,
             fact::SyncRequested, fact::SyncCompleted, fact::MessageRejected,
             fact::OperationInvoked, fact::OperationReturned, fact::OperationAbandoned,
             fact::ContextRequested>();

// The part that a message plays in a client's operation.
struct OperationMessage {
  enum Kind : std::uint8_t { request, answer, write, write_reply, read, read_reply, read_repair };
  Kind kind{};
  RequestId id{};
  std::uint32_t attempt = 0;
  bool accepted = false;         // of a reply
  NodeId replica{};              // of a read_reply
  Version version{};             // of a write
  std::vector<NodeId> owners{};  // of a write, according to its coordinator
};

// Acknowledgements and the full segments of a long transfer are `other`.
enum class PacketKind : std::uint8_t { message, handshake, other };

// A system as a schedule configures it. The schedule must outlive it.
class System {
 public:
  explicit System(const Schedule& schedule) : schedule_(schedule) {}
  System(const System&) = delete;
  System& operator=(const System&) = delete;
  virtual ~System() = default;

  // ---- Running it ----
  // The schedule must have no complaints. Only one result may exist at a time.
  [[nodiscard]] virtual std::unique_ptr<RunningSystem> attach(const RunPorts& run) = 0;
  // Whether a run can learn something that it should have known from its start.
  [[nodiscard]] virtual bool may_restart() const { return false; }
  // Whether the last attached run has done so. It is void then, and the next one knows better.
  [[nodiscard]] virtual bool must_restart() const { return false; }
  // The smaller schedule that is simulated in place of this one, if any.
  [[nodiscard]] virtual std::optional<Schedule> scaled_model() const { return std::nullopt; }
  [[nodiscard]] virtual ClientOptions client_options() const;
  [[nodiscard]] virtual NetworkOptions network(NetworkOptions given) const { return given; }

  // ---- Before a run ----
  // Its name in reports, such as `python3 node.py`. Empty for the built-in store.
  [[nodiscard]] virtual std::string title() const { return schedule_.cluster.system.name; }
  // Returns what the settings, or this step, ask of it that it cannot do.
  [[nodiscard]] virtual std::vector<Complaint> complaints() const { return {}; }
  [[nodiscard]] virtual std::vector<Complaint> complaints(const Step& /*step*/) const { return {}; }
  // Returns a sentence for each setting that is allowed, but does less than one may think.
  [[nodiscard]] virtual std::vector<std::string> doubts() const { return {}; }
  // Roughly the memory that its nodes take before any data. 0 if that is unknown.
  [[nodiscard]] virtual std::uint64_t memory_bytes() const { return 0; }
  [[nodiscard]] virtual RunEstimate estimate() const { return {}; }

  // ---- For the checkers ----
  // Describes the cluster before anything has happened.
  [[nodiscard]] virtual ClusterShape shape() const;
  // A checker that needs other facts than these would see nothing.
  [[nodiscard]] virtual FactSet publishes() const { return kFactsOfAnyRun; }
  // The invariants that are checked whatever a file asks for.
  [[nodiscard]] virtual std::vector<std::string> always_checked() const { return {}; }
  // The invariants that it guarantees, with its audits.
  [[nodiscard]] virtual std::vector<Promise> promises(const Damage& /*damage*/) const { return {}; }
  // The audits that do not apply to its settings.
  [[nodiscard]] virtual std::vector<TestRequest> skipped_audits() const { return {}; }
  // The clients' options, with the weakest levels at which any step writes, and any reads.
  [[nodiscard]] virtual ClientOptions weakest_client() const { return client_options(); }
  // The kind of change that it takes instead of a write, such as an increment.
  [[nodiscard]] virtual std::optional<OperationKind> special_change() const { return std::nullopt; }

  // ---- Its design ----
  [[nodiscard]] virtual bool answers_direct_reads() const { return true; }
  // Whether only a run can tell if its nodes publish fact::LeadingShown.
  [[nodiscard]] virtual bool may_show_leader() const { return false; }
  // Whether its nodes have descriptors and threads (Resident::count_resources).
  [[nodiscard]] virtual bool has_processes() const { return false; }
  // Whether its nodes repair partitions.
  [[nodiscard]] virtual bool repairs() const { return false; }
  [[nodiscard]] virtual bool keeps_hints() const { return false; }
  // The parameters of its replication strategy, with their defaults.
  [[nodiscard]] virtual Params replication_settings() const { return {}; }
  // Whether each partition is known to have a leader.
  [[nodiscard]] virtual bool has_leaders() const { return false; }
  // Whether its partitions are Raft groups.
  [[nodiscard]] virtual bool has_groups() const { return false; }
  // Whether a new owner copies a partition before it serves it.
  [[nodiscard]] virtual bool stages_moves() const { return false; }
  // Whether the running nodes have or can elect the leaders that the partition needs.
  [[nodiscard]] virtual bool can_lead(const World& /*world*/, PartitionId /*partition*/) const {
    return true;
  }

  // ---- Its timing ----
  // Fills in the delays and leases that its settings imply.
  virtual void describe_timing(Aftermath& /*aftermath*/) const {}
  [[nodiscard]] virtual Timeouts timeouts() const { return {}; }
  // How long a healthy recovery may show no progress.
  [[nodiscard]] virtual Duration longest_pause() const { return 18s; }
  // The time in which periodic passes compare each partition with every replica. Zero if unknown.
  [[nodiscard]] virtual Duration pass_cycle() const { return {}; }

  // ---- Its messages ----
  // Whether a run of the schedule is known to be able to send it, or to reach that mark.
  [[nodiscard]] virtual bool can_send(const MessageSpec& /*message*/) const { return false; }
  [[nodiscard]] virtual bool can_reach(const ProbeSpec& /*mark*/) const { return false; }
  // None if the message serves no operation, is corrupt, or cannot be interpreted.
  [[nodiscard]] virtual std::optional<OperationMessage> interpret(MessageKind /*kind*/,
                                                                  ByteView /*frame*/) const {
    return std::nullopt;
  }
  [[nodiscard]] virtual PacketKind packet_kind(ByteView /*frame*/) const {
    return PacketKind::message;
  }
  // Finds the written values in its messages and stores. The log outlives the reader.
  [[nodiscard]] virtual std::unique_ptr<ValueReader> value_reader(ValueLog& /*log*/) const {
    return std::make_unique<ValueReader>();
  }

 protected:
  const Schedule& schedule_;
};

struct SystemKind {
  // The value of `cluster.system` that selects it, or one of these two.
  static constexpr std::string_view kWithoutName = "(without a name)";
  static constexpr std::string_view kAnyOtherName = "(any other name)";

  std::string_view name;
  std::string_view help;
  std::vector<ParamSpec> params{};
  // For a kind with a name of its own. model/capabilities.cpp knows those of the two others.
  Capabilities capabilities{};
  std::unique_ptr<System> (*make)(const Schedule& schedule) = nullptr;
  // Adds the plugins that files may name. If it is null, they may name the kind itself.
  void (*add_plugins)(Vocabulary& vocabulary) = nullptr;
};

using SystemKinds = Registry<SystemKind>;

bool register_system_kind(SystemKind kind);

[[nodiscard]] std::unique_ptr<System> system_of(const Schedule& schedule);

[[nodiscard]] inline Address node_address(NodeId node) {
  return Address(node.value);
}

}  // namespace rejoin::sim
