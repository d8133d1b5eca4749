
#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::merge_never_regresses {

namespace {

class MergeNeverRegresses final : public Invariant {
 public:
  MergeNeverRegresses() : Invariant(fact_set<fact::RecordWritten>()) {}

  // Whether the stored version was newer is decided at once: that takes the acknowledgement of the
  // arriving version and the invocation of the stored one, and both lie in the past.
  void before(const FactEvent& event, const World& world) override {
    const auto& written = std::get<fact::RecordWritten>(event.fact);
    if (written.erased) forgotten_[written.key].insert(written.origin);
    if (!written.replaced || *written.replaced == written.origin) return;
    if (follows_leader(written, world)) return;
    count_judgement();
    const NodeId node = event.source.node;
    if (!written.stored || !world.older(written.origin, *written.replaced)) return;
    // Of several versions that the store has now, the first may have been there before.
    const auto is_older = [&](RequestId held) { return world.older(held, *written.replaced); };
    if (!algo::all_of(written.others, is_older)) return;
    if (!is_new(node, written.key)) return;
    const Operation& newer = *world.find_write(*written.replaced);
    const Operation& older = *world.find_write(written.origin);
    // A delete without a tombstone takes the key's causal history with it, so a retried write looks
    // new. If the deleted value has come back meanwhile, or if another replica keeps the delete
    // as a sibling, no store can order the two.
    const auto deletes_it = [&](RequestId remove) {
      return remove == newer.id || world.older(newer.id, remove);
    };
    const bool is_resurrected =
        written.actors != 0 && algo::any_of(forgotten_[written.key], deletes_it);
    const std::string cause = write_cause_text(written);
    Evidence evidence;
    evidence.add(older)
        .add(newer)
        .add_event(event.at, node,
                   cause + " puts the " + version_text(older.id, world) + " of " + written.key +
                       " in place of the " + version_text(newer.id, world))
        .citing({older.id, newer.id});
    report(event, {.node = node,
                   .key = written.key,
                   .says = "on " + to_name(node) + ", " + cause + " replaced the " +
                           version_text(newer.id, world) + " of " + written.key +
                           " with the older " + version_text(older.id, world),
                   .evidence = evidence.lines(),
                   .code = written.cause == fact::WriteCause::repair ? "by-repair" : "by-write",
                   .fields = Details().write("newer", newer).write("older", older).take(),
                   .premise = is_resurrected ? "no-stale-read-after-repair" : "",
                   .subject = {.write = newer.id}});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no store received a second version of a key";
  }

 private:
  TreeMap<Key, TreeSet<RequestId>> forgotten_;  // deletes whose tombstone some node has dropped
};

[[maybe_unused]] const bool registered = register_invariant<MergeNeverRegresses>(
    "merge-never-regresses", "no store replaces a version with an older one",
    "Checked whenever a store that already holds a version of a key receives another one from a "
    "client or a repair, whether it accepts or rejects it. Version A is older than version B if A "
    "was acknowledged before the write of B began, or if the causal context of B contains A. "
    "Repairs from a partition's leader are not checked, because they may truncate a log.",
    {.example = "versions: hlc\n"
                "sync: merkle\n"
                "check: [merge-never-regresses]",
     .blind_spot = "a wrong choice between concurrent versions, or a newer version that never "
                   "reaches the store"});

}  // namespace

}  // namespace rejoin::sim::invariants::merge_never_regresses
