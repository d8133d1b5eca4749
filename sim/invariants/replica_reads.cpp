#include "sim/invariants/replica_reads.hpp"

#include <algorithm>
#include "model/tree_map.hpp"
#include "sim/invariants/codes.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/reads/comparison.hpp"

namespace rejoin::sim {

namespace replica_reads {
namespace {

constexpr std::size_t kExamplesMax = 5;

void add_answers(const CopyReads& reads, const World& world, Evidence& evidence) {
  for (const CopyRead& each : reads) {
    const Operation& read = each.read;
    const std::string answer = is_answered_read(read) ? returned_text(read, world) : each.why;
    if (each.disowns) {
      evidence.add_event(read.invoked, read.via, "does not own " + read.key);
    } else if (!answer.empty()) {
      evidence
          .add_event(read.invoked, read.via,
                     std::string(each.is_cut_off ? "is cut off, and " : "") +
                         "answers a direct read of " + read.key + " with " + answer)
          .citing(read.observed);
    }
  }
}

std::string waited_text(const ReplicaReads& all) {
  if (all.hides_copies && all.waited) {
    return ", after " + rejoin::to_text(*all.waited) +
           " (limits.settle), when the nodes were cut off so that they could not forward reads";
  }
  return all.waited ? ", after " + rejoin::to_text(*all.waited) + " of retries (limits.settle)"
                    : "";
}

// All replicas have answered, and each misses an acknowledged write.
Finding loss_in(const Operation& lost, const ReplicaReads& all, const World& world) {
  Evidence evidence;
  add_answers(all.by_key.at(lost.key), world, evidence.add(lost));
  return {.key = lost.key,
          .says = "the acknowledged " + version_text(lost.id, world) + " of " + lost.key +
                  " is lost: at the end no live replica returns it or anything newer" +
                  waited_text(all),
          .evidence = evidence.lines(),
          .code = lost.kind == OperationKind::remove ? "delete-lost" : "write-lost",
          .fields = Details().write("write", lost).take()};
}

// The difference between failures that have the same code. Empty for the usual one.
std::string symptom_of(const Operation& read, const World& world) {
  if (read.result != ResultKind::value) return {};
  if (read.observed.empty()) return "unwritten-value";
  const Operation* const missed = write_missed_by(read, world);
  return missed != nullptr && missed->kind == OperationKind::remove ? "deleted-key" : "";
}

struct Differences {
  TreeMap<std::string, std::vector<const Operation*>> by_code;
  WrongCopies tally;

  void add(const Operation& read, const World& world) {
    const OwnerCopy copy = copy_in(read, world);
    by_code[difference_of(copy)].push_back(&read);
    tally.add(copy);
  }

  [[nodiscard]] Finding finding(const ReplicaReads& all, std::uint64_t compared,
                                const World& world) const {
    Details details;
    std::string counts;
    for (const auto& [code, reads] : by_code) {
      details.add(code, std::uint64_t{reads.size()});
      append_item(counts, std::to_string(reads.size()) + " " + code);
    }
    const std::string code = tally.code();
    const std::vector<const Operation*>& wrong = by_code.at(code);
    const Operation& read = *wrong.front();
    Evidence evidence;
    evidence.add_summary(read.invoked, read.via).citing(read.observed);
    std::string example = "it returns " + returned_text(read, world) + " for " + read.key;
    const Operation* last = write_missed_by(read, world);
    if (last == nullptr) {
      const Operation& best =
          *state_of_key(read.key, all.by_key.at(read.key), all.census, world).best;
      example += ", where " + to_name(best.via) + " returns " + returned_text(best, world);
      evidence.citing(best.observed).with_peers({best.via});
      last = &world.history_of(read.key)->writes.back();
    }
    example += ", after the " + version_text(last->id, world) +
               (last->returned ? " was acknowledged at " : " was sent at ") +
               world.time_text(last->returned.value_or(last->invoked));
    evidence.add(*last);
    details.write("write", *last).add("example_key", read.key).add("keys", compared);
    if (const std::string symptom = symptom_of(read, world); !symptom.empty())
      details.add(kFieldSymptom, symptom);
    for (std::size_t n = 0; n < std::min(wrong.size(), kExamplesMax); ++n)
      add_answers(all.by_key.at(wrong[n]->key), world, evidence);
    return {.node = read.via,
            .says = "at the end direct reads at " + to_name(read.via) + " show a wrong copy of " +
                    std::to_string(tally.total()) + " of " + count_text(compared, "key") + ": " +
                    counts + waited_text(all) + ". For example, " + example,
            .evidence = evidence.lines(),
            .code = code,
            .fields = details.take()};
  }
};

// The keys that have one kind of defect at one node.
struct Defects {
  KeyState::Defect first;
  std::vector<Key> keys{};

  [[nodiscard]] Finding finding(const ReplicaReads& all, const World& world) const {
    Evidence evidence;
    add_answers(all.by_key.at(keys.front()), world, evidence);
    return {.node = first.node,
            .key = keys.front(),
            .says = "at the end " + first.says + waited_text(all) + ". This affects " +
                    std::to_string(keys.size()) + " of " + count_text(all.by_key.size(), "key"),
            .evidence = evidence.lines(),
            .code = first.code,
            .fields = Details().add("keys", std::uint64_t{keys.size()}).take()};
  }
};

}  // namespace
}  // namespace replica_reads

void ReplicaInvariant::check_reads_agree(const World& world, FactTime now) {
  const ReplicaReads& ordinary = *world.replica_reads();
  if (ordinary.hides_copies && !ordinary.cut_off)
    return leave_undecided("the nodes forward reads, and the run ended before they were cut off");
  const ReplicaReads& all = ordinary.cut_off ? *ordinary.cut_off : ordinary;
  // Clients cannot tell such a system from one that has every key on every node.
  if (ordinary.cut_off && apparent_copies(all, world)) {
    return leave_undecided(
        "the nodes forward reads and hold different keys, as those of a sharded system do, and the "
        "scenario has no `cluster.replication`");
  }
  leave_undecided(obstacle_to_comparing(all, world));
  TreeMap<NodeId, replica_reads::Differences> wrong;
  TreeMap<std::pair<std::string, NodeId>, replica_reads::Defects> defects;
  for (const auto& [key, reads] : all.by_key) {
    const KeyState state = state_of_key(key, reads, all.census, world);
    if (state.is_compared) count_judgement();
    for (const Operation* const read : state.wrong) wrong[read->via].add(*read, world);
    for (const KeyState::Defect& each : state.defects) {
      defects.try_emplace({each.code, each.node}, replica_reads::Defects{each})
          .first->second.keys.push_back(key);
    }
  }
  // Wrong copies usually follow from the defects, so those come first.
  for (const auto& [kind, each] : defects) report(now.at, now.event, each.finding(all, world));
  for (const auto& [node, each] : wrong)
    report(now.at, now.event, each.finding(all, judged(), world));
}

void ReplicaInvariant::check_reads_keep_writes(const World& world, FactTime now) {
  const ReplicaReads& all = *world.replica_reads();
  for (const auto& [key, reads] : all.by_key) {
    if (world.history_of(key)->acknowledged.empty()) continue;
    count_judgement(is_only_probed(key) ? 0 : 1);
    const KeyState state = state_of_key(key, reads, all.census, world);
    leave_undecided(obstacle_to_finding(key, state, all.census));
    if (state.fate.state == WriteFate::State::lost)
      report(now.at, now.event, replica_reads::loss_in(*state.fate.write, all, world));
  }
}

}  // namespace rejoin::sim
