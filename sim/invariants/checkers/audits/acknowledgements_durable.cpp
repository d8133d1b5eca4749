// Checks that a write is durable on enough replicas when it is acknowledged.
#include <algorithm>
#include <vector>

#include "model/algo.hpp"
#include "model/flat_map.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim::invariants::acknowledgements_durable {

namespace {

class AcknowledgementsDurable final : public Invariant {
 public:
  AcknowledgementsDurable()
      : Invariant(
            fact_set<fact::OperationInvoked, fact::OperationReturned, fact::RecordWritten,
                     fact::HintStored, fact::StoreDurable, fact::HintsDurable, fact::StoreRecovered,
                     fact::ProcessStarted, fact::SyncRequested, fact::SyncCompleted>(),
            /*sees_twins=*/true) {}

  void after(const FactEvent& event, const World& world) override {
    const Fact& what = event.fact;
    if (aftermath().logs_first || !world.system().reports_internals) return;
    if (const auto* invoked = std::get_if<fact::OperationInvoked>(&what)) {
      const Operation& write = invoked->operation;
      if (changes_key(write.kind)) open_[write.key].push_back(write.id);
    } else if (const auto* returned = std::get_if<fact::OperationReturned>(&what)) {
      const Operation& operation = returned->operation;
      if (changes_key(operation.kind) && operation.result == ResultKind::ok)
        check_write(event, operation, world);
      if (is_answered_read(operation)) check_read(event, operation, world);
    } else {
      absorb(event, machines_[{event.source.node, event.source.twin}], world);
    }
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    if (!aftermath().syncs_late || !aftermath().is_healed) return;
    for (const auto& [id, node] : world.nodes()) {
      if (!node.up || node.volatile_changes == 0 || at < aftermath().sync_deadline(node)) continue;
      report(at, event,
             {.node = id,
              .says = to_name(id) + " has not synced its store since " +
                      to_seconds_text(node.unsynced_since) + ", although store.fsync is " +
                      to_text(aftermath().sync_period),
              .evidence = Evidence().add_summary(at, id).lines(),
              .code = "never-synced",
              .fields = Details().add("unsynced_since", node.unsynced_since).take()});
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
    bool is_named = true;     // otherwise the record may have absorbed it
  };
  struct Holders {
    std::vector<NodeId> named;
    std::vector<NodeId> possible;  // those too
  };
  struct Machine {
    std::vector<Unsynced> records;
    std::vector<Unsynced> hints;
    std::uint64_t durable = 0;
    FlatMap<std::uint64_t> syncs;    // under way, with the events that began them
    std::uint64_t synced_event = 0;  // the latest event that began a sync which has completed
  };

  void absorb(const FactEvent& event, Machine& machine, const World& world) {
    const Fact& what = event.fact;
    if (const auto* written = std::get_if<fact::RecordWritten>(&what)) {
      on_written(event, *written, machine, world);
    } else if (const auto* hint = std::get_if<fact::HintStored>(&what)) {
      machine.hints.push_back({hint->origin, hint->owner, hint->seq, 0});
      // The fact names only the first sibling of a hint.
      for (const RequestId write : open_[hint->key]) {
        if (has_siblings_ && write != hint->origin)
          machine.hints.push_back({write, hint->owner, hint->seq, 0, false});
      }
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

  void add_holder(RequestId write, NodeId node, bool is_named) {
    Holders& holders = holders_[write];
    if (algo::count(holders.possible, node) == 0) holders.possible.push_back(node);
    if (is_named && algo::count(holders.named, node) == 0) holders.named.push_back(node);
  }

  // Whether a record that does not name the write can stand for it. Its writer, or another client
  // that had read it, may have replaced it with a later change. No record names an old discard.
  static bool may_be_absorbed(RequestId write, const fact::RecordWritten& written,
                              const World& world) {
    const std::vector<Operation>& all = world.history_of(written.key)->writes;
    const auto own = std::ranges::find(all.rbegin(), all.rend(), write, &Operation::id);
    return own->kind == OperationKind::discard ||
           std::any_of(all.rbegin(), own, [&](const Operation& later) {
             return later.id.client == write.client || !later.context.empty() ||
                    later.kind == OperationKind::discard;
           });
  }

  void on_written(const FactEvent& event, const fact::RecordWritten& written, Machine& machine,
                  const World& world) {
    const auto add = [&](RequestId write, bool is_named) {
      if (aftermath().syncs_late || written.seq <= machine.durable) {
        add_holder(write, event.source.node, is_named);
      } else {
        machine.records.push_back(
            {write, event.source.node, written.seq, written.stored ? event.event : 0, is_named});
      }
    };
    add(written.origin, true);
    has_siblings_ = has_siblings_ || written.actors != 0 || !written.others.empty();
    for (const RequestId write : open_[written.key]) {
      if (write == written.origin) continue;
      const bool merges =
          written.actors != 0 || world.find_write(write)->kind > OperationKind::remove;
      const bool is_named = algo::count(written.others, write) != 0;
      if (is_named || (merges && may_be_absorbed(write, written, world))) add(write, is_named);
    }
  }

  void release(const FactEvent& event, const Machine& machine, std::vector<Unsynced>& waiting,
               std::uint64_t up_to) {
    algo::erase_if(waiting, [&](const Unsynced& each) {
      if (each.seq > up_to) return false;
      add_holder(each.write, each.owner, each.is_named);
      if (each.event > machine.synced_event) {
        report(event,
               {.node = event.source.node,
                .says = to_name(event.source.node) + " considered write " + to_name(each.write) +
                        " durable, but its disk had completed no sync that began after it",
                .evidence = Evidence().add_summary(event.at, event.source.node).lines(),
                .code = "not-synced",
                .fields = Details().add("write", to_name(each.write)).take(),
                .excuse = event.source.twin ? &excuse::kTwin : nullptr});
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
    const Holders& holders = holders_[write.id];
    const std::size_t copies = holders.named.size();
    if (copies >= needed) return;
    report(event, {.key = write.key,
                   .says = to_name(write.served_by) + " acknowledged the " +
                           version_text(write.id, world) + " of " + write.key +
                           " when it was durable for " + count_text(copies, "replica") +
                           ", but its level needs " + std::to_string(needed),
                   .evidence = Evidence().add(write).lines(),
                   .code = "too-few-copies",
                   .fields = Details().write("write", write).add("copies", copies).take(),
                   .excuse = holders.possible.size() >= needed ? &excuse::kMergedWrite : nullptr});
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

  TreeMap<std::pair<NodeId, bool>, Machine> machines_;  // a twin has its own
  TreeMap<Key, std::vector<RequestId>> open_;           // unacknowledged writes
  FlatMap<Holders, RequestId> holders_;                 // for which it has ever been durable
  bool has_siblings_ = false;
};

[[maybe_unused]] const bool registered = register_invariant<AcknowledgementsDurable>(
    "acknowledgements-durable", "a write is durable on enough replicas when it is acknowledged",
    "Checked on each answer of the built-in store. As many replicas as the level of a write needs "
    "must have synced it, a version that won against it, or a hint. A read may show only writes "
    "that some node has synced. With a periodic `store.fsync`, a write only has to be stored, and "
    "synced within that period by the end of the run. With version vectors, counters and sets, a "
    "record that does not name a write excuses it only if it names a later one that may have "
    "absorbed it. For `replicate: raft`, use "
    "raft-acknowledged-entries-survive.",
    {.example = "versions: hlc\n"
                "client: { write: quorum, read: quorum }\n"
                "check: [acknowledgements-durable]",
     .blind_spot =
         "the loss of a write after its acknowledgement; acknowledged-writes-survive checks that"},
    false, {}, {.keeps_history = true, .names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::acknowledgements_durable
