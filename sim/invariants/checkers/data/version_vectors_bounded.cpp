#include <utility>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::version_vectors_bounded {

namespace {

class VersionVectorsBounded final : public Invariant {
 public:
  VersionVectorsBounded()
      : Invariant(fact_set<fact::StoreRecovered, fact::MapApplied, fact::RecordWritten>()) {}

  void before(const FactEvent& event, const World& world) override {
    if (const auto* recovered = std::get_if<fact::StoreRecovered>(&event.fact)) {
      lives_[event.source.node].insert(recovered->life);
    } else if (const auto* applied = std::get_if<fact::MapApplied>(&event.fact)) {
      for (std::uint32_t n = 0; n < world.partition_count(); ++n) {
        const PartitionId partition(n);
        const auto& owners = applied->map->owners_of(partition);
        owners_[partition].insert(owners.begin(), owners.end());
      }
      for (const Move& move : applied->map->moves) owners_[move.partition].insert(move.to);
    } else {
      check_vector(event, std::get<fact::RecordWritten>(event.fact), world);
    }
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no store accepted a record with a version vector";
  }

 private:
  void check_vector(const FactEvent& event, const fact::RecordWritten& written,
                    const World& world) {
    if (!written.stored || written.actors == 0) return;
    count_judgement();
    std::size_t most = world.preloaded_write(written.key) == nullptr ? 0 : 1;
    for (const NodeId owner : owners_[written.partition]) most += lives_[owner].size();
    const NodeId node = event.source.node;
    if (written.actors <= most || !is_new(node, written.key)) return;
    Evidence evidence;
    for (const NodeId owner : owners_[written.partition]) {
      evidence.add_event(MonotonicTime{}, owner,
                         "is or was an owner of " + to_name(written.partition) + ", and had " +
                             count_text(lives_[owner].size(), "store") + " in all");
    }
    const std::string vector = "a version vector of " + count_text(written.actors, "actor");
    evidence.add_event(event.at, node, "stores " + written.key + " with " + vector);
    report(event, {.node = node,
                   .key = written.key,
                   .says = to_name(node) + " stored " + written.key + " with " + vector +
                           ", but no more than " + count_text(most, "store") +
                           " can have coordinated writes to it",
                   .evidence = evidence.lines(),
                   .code = "too-many-actors",
                   .fields = Details().add("actors", written.actors).add("most", most).take()});
  }

  TreeMap<NodeId, TreeSet<std::uint64_t>> lives_;
  TreeMap<PartitionId, TreeSet<NodeId>> owners_;  // by any map that anyone applied
};

[[maybe_unused]] const bool registered = register_invariant<VersionVectorsBounded>(
    "version-vectors-bounded", "version vectors grow with the replicas, not with clients or writes",
    "Checked whenever a store accepts a record with a version vector. The vector may have one "
    "entry for each node that has owned or been receiving the partition in any map, plus one for "
    "each time such a "
    "node lost its data. More entries mean that the vector tracks other actors, such as clients, "
    "and will grow without bound (actor explosion).",
    {.example = "versions: dvv\n"
                "check: [version-vectors-bounded]",
     .blind_spot = "wrong counters in a vector, or the number of siblings"});

}  // namespace

}  // namespace rejoin::sim::invariants::version_vectors_bounded
