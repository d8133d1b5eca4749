// Checks that a write is durable on enough replicas when it is acknowledged.
#include <algorithm>
#include <map>
#include <vector>

#include "model/flat_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim::invariants::acknowledgements_durable {

namespace {

class AcknowledgementsDurable final : public Invariant {
 public:
  AcknowledgementsDurable()
      : Invariant(fact_set<fact::OperationInvoked, fact::OperationReturned, fact::RecordWritten,
                           fact::HintStored, fact::StoreDurable, fact::HintsDurable,
                           fact::StoreRecovered, fact::ProcessStarted, fact::SyncRequested,
                           fact::SyncCompleted, fact::DiskRestored>(),
                  /*sees_twins=*/true) {}

  void after(const FactEvent& event, const World& world) override {
    const Fact& what = event.fact;
    is_blind_ = is_blind_ || event.source.twin || is_any<fact::DiskRestored>(what);
    if (is_blind_ || aftermath().logs_first || world.is_fixed()) return;
    if (const auto* invoked = std::get_if<fact::OperationInvoked>(&what)) {
      const Operation& write = invoked->operation;
      merges_values_ =
          merges_values_ || (changes_key(write.kind) && write.kind > OperationKind::remove);
      if (changes_key(write.kind)) open_[write.key].push_back(write.id);
    } else if (const auto* returned = std::get_if<fact::OperationReturned>(&what)) {
      const Operation& operation = returned->operation;
      if (changes_key(operation.kind) && operation.result == ResultKind::ok)
        check_write(event, operation, world);
      if (is_answered_read(operation)) check_read(event, operation, world);
    } else {
      absorb(event, machines_[event.source.node]);
    }
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no write was acknowledged by a quorum or a primary";
  }

 private:
  // A node can hold a write itself, and as a hint for each other owner.
  struct Unsynced {
    RequestId write;
    NodeId owner;
    std::uint64_t seq = 0;
    std::uint64_t event = 0;  // in which it was written; 0 if an earlier record stands for it
  };
  struct Machine {
    std::vector<Unsynced> records;
    std::vector<Unsynced> hints;
    std::uint64_t durable = 0;
    FlatMap<std::uint64_t> syncs;    // under way, with the events that began them
    std::uint64_t synced_event = 0;  // the latest event that began a sync which has completed
  };

  void absorb(const FactEvent& event, Machine& machine) {
    const Fact& what = event.fact;
    if (const auto* written = std::get_if<fact::RecordWritten>(&what)) {
      on_written(event, *written, machine);
    } else if (const auto* hint = std::get_if<fact::HintStored>(&what)) {
      machine.hints.push_back({hint->origin, hint->owner, hint->seq, 0});
      if (!merges_values_) return;
      for (const RequestId write : open_[hint->key])
        machine.hints.push_back({write, hint->owner, hint->seq, 0});
    } else if (const auto* requested = std::get_if<fact::SyncRequested>(&what)) {
      machine.syncs[requested->count] = event.event;
    } else if (const auto* completed = std::get_if<fact::SyncCompleted>(&what)) {
      machine.synced_event = std::max(machine.synced_event, machine.syncs[completed->count]);
      machine.syncs.erase(completed->count);
    } else if (const auto* durable = std::get_if<fact::StoreDurable>(&what)) {
      machine.durable = durable->up_to;
      release(event, machine, machine.records, machine.durable);
    } else if (const auto* hints = std::get_if<fact::HintsDurable>(&what)) {
      release(event, machine, machine.hints, hints->up_to);
    } else if (const auto* recovered = std::get_if<fact::StoreRecovered>(&what)) {
      machine.durable = recovered->up_to;
      release(event, machine, machine.records, machine.durable);
      machine.records.clear();
    } else {
      machine.hints.clear();  // The process has started.
    }
  }

  void add_holder(RequestId write, NodeId node) {
    std::vector<NodeId>& nodes = holders_[write];
    nodes.reserve(4);
    if (std::ranges::count(nodes, node) == 0) nodes.push_back(node);
  }

  void on_written(const FactEvent& event, const fact::RecordWritten& written, Machine& machine) {
    const auto add = [&](RequestId write) {
      if (aftermath().syncs_late || written.seq <= machine.durable) {
        add_holder(write, event.source.node);
      } else {
        machine.records.push_back(
            {write, event.source.node, written.seq, written.stored ? event.event : 0});
      }
    };
    add(written.origin);
    // A merged record need not name a write that it has absorbed.
    merges_values_ = merges_values_ || written.actors != 0;
    if (merges_values_) std::ranges::for_each(open_[written.key], add);
  }

  void release(const FactEvent& event, const Machine& machine, std::vector<Unsynced>& waiting,
               std::uint64_t up_to) {
    std::erase_if(waiting, [&](const Unsynced& each) {
      if (each.seq > up_to) return false;
      add_holder(each.write, each.owner);
      if (each.event > machine.synced_event) {
        report(event,
               {.node = event.source.node,
                .says = to_name(event.source.node) + " considered write " + to_name(each.write) +
                        " durable, but its disk had completed no sync that began after it",
                .code = "not-synced",
                .fields = Details().add("write", to_name(each.write)).take()});
      }
      return true;
    });
  }

  void check_write(const FactEvent& event, const Operation& write, const World& world) {
    count_judgement();
    std::erase(open_[write.key], write.id);
    const std::size_t needed = write.level == kUnstatedConsistency
                                   ? 1
                                   : replicas_needed(write.level, world.copies_wanted());
    const std::size_t copies = holders_[write.id].size();
    if (copies >= needed) return;
    report(event, {.key = write.key,
                   .says = to_name(write.served_by) + " acknowledged the " +
                           version_text(write.id, world) + " of " + write.key +
                           " when it was durable for " + count_text(copies, "replica") +
                           ", but its level needs " + std::to_string(needed),
                   .evidence = Evidence().add(write).lines(),
                   .code = "too-few-copies",
                   .fields = Details().write("write", write).add("copies", copies).take()});
  }

  void check_read(const FactEvent& event, const Operation& read, const World& world) {
    for (const RequestId write : read.observed) {
      if (write.client.is_none()) continue;  // preloaded
      count_judgement();
      if (holders_.find(write) != nullptr) continue;
      report(event,
             {.key = read.key,
              .says = to_name(read.served_by) + " answered a read of " + read.key + " with the " +
                      version_text(write, world) + ", which was not yet durable on any node",
              .evidence = Evidence().add(read).lines(),
              .code = "volatile-read",
              .fields = Details().read(read).take()});
    }
  }

  std::map<NodeId, Machine> machines_;
  std::map<Key, std::vector<RequestId>> open_;       // unacknowledged writes
  FlatMap<std::vector<NodeId>, RequestId> holders_;  // for which it has ever been durable
  bool merges_values_ = false;
  bool is_blind_ = false;
};

[[maybe_unused]] const bool registered = register_invariant<AcknowledgementsDurable>(
    "acknowledgements-durable", "a write is durable on enough replicas when it is acknowledged",
    "Checked on each answer of the built-in store. As many replicas as the level of a write needs "
    "must have synced it, a version that won against it, or a hint. A read may show only writes "
    "that some node has synced. With a periodic `store.fsync`, a write only has to be stored. With "
    "version vectors, counters and sets, any record of the key that is stored during a write "
    "counts for it. The check ends at a `twin` or `restore`. For `replicate: raft`, use "
    "raft-acknowledged-entries-survive.",
    {.example = "versions: hlc\n"
                "client: { write: quorum, read: quorum }\n"
                "check: [acknowledgements-durable]",
     .blind_spot =
         "the loss of a write after its acknowledgement; acknowledged-writes-survive checks that"},
    false, {}, {.keeps_history = true, .names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::acknowledgements_durable
