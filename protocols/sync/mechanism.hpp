// A sync mechanism: how a node gets data that it should have. One .cpp in mechanisms/ each,
// with one registration; docs and parameters in its MechanismSpec.
//
// A mechanism decides when to repair which partition from whom and how to merge; the SyncManager
// (sync_manager.hpp) does it. A mechanism may also bring its own algorithm (exchange.hpp),
// messages, timers and files.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/options.hpp"
#include "model/params.hpp"
#include "model/registry.hpp"
#include "protocols/node/component.hpp"
#include "protocols/sync/exchange.hpp"

namespace rejoin {

class SyncManager;
struct PreloadedDisk;
struct Transfer;

// Mechanisms from outside protocols/ number their messages from here to 249, in Channel::sync.
inline constexpr std::uint8_t kFirstOwnMessage = 128;

// Why a node may need data.
struct PartitionNeeded {
  PartitionId partition;
  std::vector<NodeId> sources;  // old owners that are still members, itself not among them
  fact::ChangeReason reason{};
};

// A partition of a node that has returned.
struct Owned {
  PartitionId partition;
  // It came here while this process ran, by a map that ran no hook.
  bool gained = false;
};

class Mechanism {
 public:
  Mechanism() = default;
  Mechanism(const Mechanism&) = delete;
  Mechanism& operator=(const Mechanism&) = delete;
  virtual ~Mechanism() = default;

  // OnPartitionChange for this node.
  virtual void on_partition_change(const PartitionNeeded& /*change*/) {}
  // This process has started, or was admitted again, and its view of the cluster is current.
  // `owned`: the partitions that it owns; it may have missed writes of each. Also when maps came by
  // a snapshot, and ran no hooks: what was gained by them.
  virtual void on_return(const std::vector<Owned>& /*owned*/) {}
  // The process has started; nothing is known yet.
  virtual void start() {}
  virtual void on_timer(std::uint64_t /*number*/) {}
  // A pass of upkeep over the partition (RepairRequest::claims false) has ended, however it did.
  virtual void on_pass_ended(PartitionId /*partition*/) {}
  // True when this mechanism will repair the partition by itself after a return or a change: the
  // gate then waits for it. False: the gate opens at once, and by that claims to be repaired.
  [[nodiscard]] virtual bool repairs_on_return(const Owned& /*owned*/) const { return false; }
  [[nodiscard]] virtual bool repairs_on_change() const { return false; }

  // Makes the exchange with one source, for a Transfer whose `method` is this mechanism.
  [[nodiscard]] virtual std::unique_ptr<Exchange> make_exchange(const Transfer& /*transfer*/) {
    return nullptr;
  }
  // One of MechanismSpec::messages has arrived. False if it is malformed.
  [[nodiscard]] virtual bool on_message(Address /*from*/, MessageKind /*kind*/, ByteView /*body*/) {
    return false;
  }
  // One of its file operations has ended. The token is the number that it gave.
  virtual void on_io(const IoDone& /*done*/) {}
  // After SyncManager::watch_records. Null stands for no record. It must not change the store.
  virtual void on_record_change(PartitionId /*partition*/, const Record* /*before*/,
                                const Record* /*after*/) {}
  // A `repair` step asks this node to compare its partitions with all their replicas.
  virtual void on_repair_ordered() {}
};

// The settings of a run and the effects of its faults, which decide the conditions of guarantees.
// The effects are those on one partition, between two of its complete repairs.
struct Terms {
  const NodeOptions& node;
  // With the weakest level of any write, and of any read that a coordinator serves.
  const ClientOptions& client;
  bool clocks_agree = true;   // they cannot have stamped a write as older than an earlier one
  bool direct_reads = false;  // some read asks one node, and no coordinator
  bool owners_change = true;  // there are more nodes than copies
  Duration under_way = 15s;   // what was sent arrives so much later, or never
  // For how long nothing may have been repaired when the end of a run is judged.
  Duration settle_quiet = 2s;
  // How many different replicas crash or restart, lose unsynced data, or lose synced data.
  std::uint32_t crashes = 0;
  std::uint32_t power_losses = 0;
  std::uint32_t disk_losses = 0;
  bool disks_lie = false;      // some of those losses are not wipes, so a node may not notice them
  bool has_promotion = false;  // an operator appoints a primary
  bool keeps_majority = true;  // more than half of the replicas keep their data and stay members
  bool keeps_logs = true;      // so many voters of the partition's Raft group keep their logs
  bool timers_agree = true;    // the rates of the nodes' monotonic clocks differ by less than 10%
  bool clocks_are_close = true;  // and no two wall clocks differ by half a client's try-timeout
  bool can_lead = true;          // at the end, the cluster and the partition can have their leaders
};

// Something that a promise takes. For each there is a scenario that shows what breaks without it.
struct Condition {
  std::string_view name;  // in the name of that scenario: `quorum-writes`
  std::string_view says;  // `every write at level quorum or all`
  // Null: no option shows it, and a run takes it for granted.
  bool (*met)(const Terms& terms, const Params& params) = nullptr;
  // Which of the promises take it. Empty: all.
  std::vector<std::string_view> promises = {};
  // The way in which a run misses it, if `says` leaves that unclear.
  std::string_view missed{};
};

struct MechanismSpec {
  std::string_view name;
  std::string_view help;     // one line: what it does
  std::string_view details;  // a paragraph: when it works and when not
  std::vector<ParamSpec> params;
  // Invariants that it promises by registered name, and under which conditions. A run judges what
  // is promised, whether its file asks for it or not.
  std::vector<std::string_view> promises = {};
  std::vector<Condition> conditions = {};
  // Whether it repairs who returns or gains a partition before that counts as repaired, so that a
  // gate waits for it. Null: never.
  bool (*repairs)(const Params& params) = nullptr;
  // Why it makes no sense with these options, as a sentence; empty: it does. Null: it always does.
  std::string (*refuses)(const NodeOptions& options, const Params& params) = nullptr;
  std::unique_ptr<Mechanism> (*make)(SyncManager& manager, const Params& params) = nullptr;
  bool exclusive = false;  // cannot be combined with another
  // Adds the state that it would have after the preloaded writes. May be null.
  void (*preload)(PreloadedDisk& disk) = nullptr;
  bool keeps_hints = false;  // it holds writes for owners that missed them, and delivers them later
  bool keeps_index = false;  // it has an entry in memory for every record
  bool overwrites = false;   // it replaces records without comparing their versions
  std::vector<MessageKind> messages = {};  // that Mechanism::on_message receives
  // It implements this transfer for other mechanisms. If a scenario does not choose it, it is made
  // with its defaults when it is needed, and is never started.
  std::optional<Means> provides = {};
  // It runs a program, which its first parameter names. It also takes `settings`.
  bool is_outside = false;
  std::string_view example{};  // YAML: the top-level keys of a scenario that uses it
};

using Mechanisms = Registry<MechanismSpec>;

// For MechanismSpec::make.
template <class T>
std::unique_ptr<Mechanism> make_mechanism(SyncManager& manager, const Params& params) {
  return std::make_unique<T>(manager, params);
}

}  // namespace rejoin
