
#include "model/algo.hpp"
#include "model/schedule.hpp"
#include "sim/invariants/deletes.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::no_resurrection {

namespace {

class NoResurrection final : public Invariant {
 public:
  NoResurrection() : Invariant(fact_set<fact::OperationReturned, fact::RecordWritten>()) {}

  void before(const FactEvent& event, const World& world) override {
    const auto* written = std::get_if<fact::RecordWritten>(&event.fact);
    if (written == nullptr || follows_leader(*written, world)) return;
    const NodeId node = event.source.node;
    const ShadowRecord* known = world.remembered(node, written->key);
    if (known == nullptr || !known->deleted || written->deleted || written->erased) return;
    count_judgement();
    if (!written->stored || !world.older(written->origin, known->origin)) return;
    if (!is_new(node, written->key)) return;
    // With version vectors, the store rightly keeps a value that the deleter had not read.
    const bool is_unread = is_audit() && written->actors != 0 &&
                           !delete_covers(world, aftermath().schedule->node.store.versions,
                                          known->origin, *world.find_write(written->origin));
    const std::string cause = write_cause_text(*written);
    Evidence evidence;
    evidence.add(*world.find_write(written->origin))
        .add(*world.find_write(known->origin))
        .add_event(event.at, node,
                   cause + " stores the " + version_text(written->origin, world) + " of " +
                       written->key +
                       (known->erased ? ", after it had erased the key" : " over its tombstone"))
        .citing({written->origin});
    report(event,
           {.node = node,
            .key = written->key,
            .says = "on " + to_name(node) + ", which had applied the " +
                    version_text(known->origin, world) + " of " + written->key + ", " + cause +
                    " brought back the older " + version_text(written->origin, world),
            .evidence = evidence.lines(world.time_digits()),
            .code =
                written->cause == fact::WriteCause::repair ? "stored-by-repair" : "stored-by-write",
            .fields = Details()
                          .write("delete", *world.find_write(known->origin))
                          .write("write", *world.find_write(written->origin))
                          .take(),
            .subject = {.write = known->origin},
            .excuse = is_unread ? &excuse::kUnreadValue : nullptr});
  }

  void after(const FactEvent& event, const World& world) override {
    const auto* returned = std::get_if<fact::OperationReturned>(&event.fact);
    if (returned == nullptr) return;
    const Operation& read = returned->operation;
    if (!is_answered_read(read)) return;
    if (is_audit() && !is_promised(read, world)) return;
    const Operation* deleted = nullptr;
    bool judged = false;
    for (const Operation* newest : world.newest_acknowledged_before(read)) {
      if (newest->kind != OperationKind::remove) continue;
      judged = true;
      const bool rose =
          read.result == ResultKind::value && !read.observed.empty() &&
          algo::all_of(read.observed, [&](RequestId id) { return world.older(id, newest->id); });
      if (rose && !lags_behind_delete(world, read, *newest)) deleted = newest;
    }
    if (judged) count_judgement();
    const NodeId server = server_of(read);
    if (deleted == nullptr || !is_new(server, read.key)) return;
    Evidence evidence;
    for (const RequestId id : read.observed) evidence.add(*world.find_write(id));
    evidence.add(*deleted).add(read);
    report(event, {.node = server,
                   .key = read.key,
                   .says = read_text(read) + " returned " + seen_text(read.observed, world) +
                           ", although its " + version_text(deleted->id, world) +
                           " had been acknowledged at " + world.time_text(*deleted->returned) +
                           ", before the read was invoked at " + world.time_text(read.invoked),
                   .evidence = evidence.lines(world.time_digits()),
                   .code = read.direct ? "direct-read" : "read",
                   .fields = Details().read(read).write("delete", *deleted).take(),
                   .subject = {.write = deleted->id}});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no key was read or written after its deletion";
  }

 private:
  [[nodiscard]] bool is_audit() const { return !aftermath().is_requested("no-resurrection"); }

  // Any other read may come from a replica that the delete has yet to reach.
  [[nodiscard]] static bool is_promised(const Operation& read, const World& world) {
    if (read.direct) return false;
    return world.has_primaries() ||
           (read.level != Consistency::local_quorum &&
            2 * replicas_needed(read.level, world.copies_wanted()) > world.copies_wanted());
  }
};

[[maybe_unused]] const bool registered = register_invariant<NoResurrection>(
    "no-resurrection", "a deleted key does not come back",
    "Checked on every answered read of a key whose newest acknowledged version is a delete: the "
    "read must not return a value written before the delete. Also checked in each store that has "
    "applied a delete, even after the tombstone is collected: the store must not accept an older "
    "version again, unless its disk was wiped, or it truncates or replays the log of a partition's "
    "leader. As part of `limits.audit`, it checks only reads of a majority or through a leader. "
    "A direct read at a follower that has yet to reach the delete in its leader's log is only a "
    "stale read.",
    {.example = "versions: hlc\n"
                "client: { write: quorum, read: quorum }\n"
                "timeline:\n"
                "  - { write: key-1 }\n"
                "  - { delete: key-1 }\n"
                "  - { read: key-1 }\n"
                "check: [no-resurrection]",
     .blind_spot = "an old value on a replica that missed the delete, until a read returns it or "
                   "it reaches a store that applied the delete",
     .rank = Rank::core},
    false, {}, {.is_main = true});

}  // namespace

}  // namespace rejoin::sim::invariants::no_resurrection
