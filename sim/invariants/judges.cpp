#include "sim/invariants/judges.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/answers.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/reads/copies.hpp"

namespace rejoin::sim {

Judges::Judges(const ClusterShape& shape, const std::vector<std::string>& invariants,
               const TreeMap<std::string, Params>& params,
               const std::vector<WorkloadUse>& workloads)
    : world_(shape) {
  TreeMap<std::string_view, const InvariantSpec*> chosen;
  for (const std::string& name : invariants) {
    const InvariantSpec* spec = Invariants::find(name);
    CHECK_THAT(spec != nullptr);
    chosen[spec->name] = spec;
  }
  for (const auto& [name, spec] : chosen) {
    const auto given = params.find(std::string(name));
    const Params complete = given == params.end() ? default_params(spec->params) : given->second;
    judges_.push_back({std::string(name), spec->make(complete), spec, complete});
  }
  for (const WorkloadUse& use : workloads) {
    auto checker = std::make_unique<WorkloadChecker>(use);
    workloads_.push_back(checker.get());
    judges_.push_back({std::string(use.workload->invariant), std::move(checker)});
  }
  index_interests();
}

void Judges::index_interests() {
  interested_ = {};
  for (const Judge& judge : judges_) {
    if (judge.is_retired) continue;
    Invariant& invariant = *judge.invariant;
    for (std::size_t kind = 0; kind < interested_.size(); ++kind) {
      if (invariant.interests().contains(kind)) interested_[kind].push_back(&invariant);
    }
  }
}

FactSet Judges::interests() const {
  FactSet out;
  for (const Judge& judge : judges_) out = out | judge.invariant->interests();
  return out;
}

// The logs and repairs of the old cluster will never be seen to end.
void Judges::begin_anew() {
  constexpr FactSet kOfCluster = fact_set<fact::BecameLeader, fact::Committed, fact::EntryApplied,
                                          fact::CommandApplied, fact::RepairStarted>();
  for (std::size_t i = 0; i < judges_.size(); ++i) {
    Judge& old = judges_[i];
    if (old.spec == nullptr || old.is_retired || (old.invariant->interests() & kOfCluster) == 0)
      continue;
    old.is_retired = true;
    Judge fresh{old.name, old.spec->make(old.params), old.spec, old.params};
    fresh.invariant->know(aftermath_);
    if (arbiter_) connect(fresh);
    judges_.insert(judges_.begin() + static_cast<std::ptrdiff_t>(++i), std::move(fresh));
  }
  index_interests();
}

std::optional<Fact> Judges::corrected(const Fact& told) const {
  const auto* const returned = &std::get<fact::OperationReturned>(told);
  const Operation& operation = returned->operation;
  const std::optional<MonotonicTime> invoked = world_.invoked_at(operation.id);
  std::optional<Answer> answer = belied(operation, world_);
  const auto is_hidden = [&](RequestId id) {
    return operation.result == ResultKind::value && world_.is_delete(id);
  };
  if (!answer && invoked.value_or(operation.invoked) == operation.invoked &&
      algo::none_of(operation.observed, is_hidden))
    return std::nullopt;
  fact::OperationReturned out = *returned;
  if (answer) out.operation.observed = std::move(answer->observed);
  algo::erase_if(out.operation.observed, is_hidden);
  if (invoked) out.operation.invoked = *invoked;
  return out;
}

const Fact& Judges::judge(MonotonicTime at, std::uint64_t event, const FactSource& source,
                          const Fact& told) {
  CHECK_THAT(!ended_);
  world_.prepare(source, told);
  const bool is_return = std::holds_alternative<fact::OperationReturned>(told);
  if (is_return) instead_ = corrected(told);
  const Fact& fact = is_return && instead_ ? *instead_ : told;
  const std::vector<Invariant*>& interested = interested_[fact.index()];
  const std::uint32_t successions = world_.clusters().successions();
  if (interested.empty()) {
    world_.absorb(at, event, source, fact);
    if (world_.clusters().successions() != successions) begin_anew();
    return fact;
  }
  const auto* const returned = std::get_if<fact::OperationReturned>(&told);
  read_ = is_return && is_answered_read(returned->operation) ? &returned->operation : nullptr;
  const bool is_of_probe =
      aftermath_.probes != nullptr && is_return && is_probe(returned->operation);
  const FactEvent shown{at, event, source, fact, told};
  const bool is_hidden =
      world_.clusters().is_foreign(source.node) && !Clusters::kOfMachine.contains(fact.index());
  const auto sees = [&source, is_hidden](const Invariant* invariant) {
    return !is_hidden && (!source.twin || invariant->sees_twins());
  };
  for (Invariant* invariant : interested) {
    if (!sees(invariant)) continue;
    invariant->set_counting(!is_of_probe);
    invariant->before(shown, world_);
    invariant->note_roles(world_);
  }
  world_.absorb(at, event, source, fact);
  for (Invariant* invariant : interested) {
    if (!sees(invariant)) continue;
    invariant->after(shown, world_);
    invariant->set_counting(true);
    invariant->note_roles(world_);
  }
  read_ = nullptr;
  if (world_.clusters().successions() != successions) begin_anew();
  return fact;
}

void Judges::set_arbiter(Arbiter arbiter) {
  arbiter_ = std::move(arbiter);
  for (Judge& judge : judges_) connect(judge);
}

void Judges::connect(Judge& judge) {
  judge.invariant->set_arbiter(
      [this, name = judge.name](const Subject& subject, const std::string& premise) {
        Ruling ruling = arbiter_(name, subject, premise, read_);
        ruling.is_at_non_owner = read_ != nullptr && world_.is_at_non_owner(*read_);
        return ruling;
      });
}

void Judges::inform(const Aftermath& aftermath) {
  aftermath_ = aftermath;
  for (const Judge& judge : judges_) judge.invariant->know(aftermath);
}

MonotonicTime Judges::waits_until() const {
  MonotonicTime latest{};
  for (const Judge& judge : judges_) {
    if (!judge.is_retired) latest = std::max(latest, judge.invariant->waits_until(world_));
  }
  return latest;
}

std::optional<Duration> Judges::next_probe() const {
  for (const Judge& judge : judges_) {
    if (const std::optional<Duration> pause = judge.invariant->next_probe(world_)) return pause;
  }
  return std::nullopt;
}

void Judges::at_end(MonotonicTime at, std::uint64_t event, const Aftermath& aftermath) {
  CHECK_THAT(!ended_);
  ended_ = true;
  inform(aftermath);
  for (const Judge& judge : judges_) {
    if (!judge.is_retired) finish(judge, {at, event});
  }
}

bool Judges::end_before_probes(MonotonicTime at, std::uint64_t event, const Aftermath& aftermath) {
  constexpr FactSet kOfPrograms = fact_set<fact::ProgramFailed, fact::Asserted>();
  inform(aftermath);
  bool has_found = false;
  for (Judge& judge : judges_) {
    const Invariant& invariant = *judge.invariant;
    const bool needs_probes = judge.spec != nullptr && judge.spec->traits.needs_probes;
    if (judge.is_retired || needs_probes || (invariant.interests() & kOfPrograms) != 0) continue;
    // Nodes that forward reads are cut off only after the last probe.
    const bool compares_copies = judge.spec != nullptr && judge.spec->traits.reads_replicas &&
                                 !judge.spec->traits.finds_lost_writes;
    const ReplicaReads* const reads = world_.replica_reads();
    if (compares_copies && reads != nullptr && reads->hides_copies) continue;
    const std::size_t before = invariant.violations().size();
    finish(judge, {at, event});
    judge.is_retired = true;
    has_found = has_found || invariant.violations().size() != before;
  }
  index_interests();
  return has_found;
}

void Judges::finish(const Judge& judge, FactTime end) {
  const bool is_hopeless =
      judge.invariant->needs_leader() && !world_.voters().lost_majority().empty();
  judge.invariant->finish(world_, end, is_hopeless ? &excuse::kMajorityLost : nullptr);
}

std::vector<Violation> Judges::violations() const {
  std::vector<Violation> all;
  for (const Judge& judge : judges_) {
    const auto& found = judge.invariant->violations();
    const std::size_t first = all.size();
    all.insert(all.end(), found.begin(), found.end());
    if (const std::uint64_t more = judge.invariant->suppressed(); more > 0) {
      Violation& rest = all.emplace_back(judge.invariant->rest());
      rest.at = found.back().at;
      rest.event = found.back().event;
      rest.says = "and " + count_text(more, "more violation") + " of the same kind";
      rest.code = kCodeMore;
      rest.fields = Details().add("count", more).take();
    }
    for (std::size_t i = first; i < all.size(); ++i) all[i].invariant = judge.name;
  }
  algo::stable_sort(all, {}, [](const Violation& each) {
    return std::pair(each.fields.contains(kFieldOwner), each.event);
  });
  return all;
}

std::vector<Violation> Judges::excused() const {
  std::vector<Violation> all;
  for (const Judge& judge : judges_) {
    for (const Violation& each : judge.invariant->excused())
      all.emplace_back(each).invariant = judge.name;
  }
  algo::stable_sort(all, {}, &Violation::event);
  return all;
}

TreeMap<std::string_view, std::uint64_t> Judges::excuses_used() const {
  TreeMap<std::string_view, std::uint64_t> out;
  for (const Judge& judge : judges_) {
    for (const auto& [code, count] : judge.invariant->excuses_used()) out[code] += count;
  }
  return out;
}

TreeMap<std::string, std::uint64_t> Judges::judged() const {
  TreeMap<std::string, std::uint64_t> out;
  for (const Judge& judge : judges_) {
    out[judge.name] += judge.invariant->judged();
    out.merge(judge.invariant->search_goals());
  }
  // A workload without a result is not made up for by another checker of the same name.
  for (const Judge& judge : std::span(judges_).last(workloads_.size())) {
    if (judge.invariant->judged() == 0) out[judge.name] = 0;
  }
  return out;
}

TreeMap<std::string, std::string> Judges::unjudged() const {
  TreeMap<std::string, std::string> out;
  const TreeMap<std::string, std::uint64_t> counts = judged();
  for (const Judge& judge : judges_) {
    if (judge.invariant->judged() != 0 || counts.at(judge.name) != 0) continue;
    std::string lost = judge.invariant->needs_leader() ? world_.voters().lost_majority() : "";
    if (!lost.empty()) {
      out[judge.name] = std::move(lost);
      continue;
    }
    // All that these go by is the state of the cluster in the end.
    const bool is_blind = judge.invariant->interests() == 0 && !world_.shows_stores() &&
                          world_.replica_reads() == nullptr;
    out[judge.name] = is_blind ? "the system does not report what its nodes store"
                               : judge.invariant->why_vacuous();
  }
  return out;
}

TreeMap<std::string, std::uint64_t> Judges::bounds_ns() const {
  TreeMap<std::string, std::uint64_t> out;
  for (const Judge& judge : judges_) {
    if (const std::optional<Duration> bound = judge.invariant->derived_bound())
      out[judge.name] = static_cast<std::uint64_t>(bound->count());
  }
  return out;
}

VerdictScope::Gaps Judges::undecided() const {
  VerdictScope::Gaps out;
  for (const Judge& judge : judges_) {
    const std::string& why = judge.invariant->undecided();
    if (!why.empty()) out.try_emplace(judge.name, VerdictScope::Gap{"check-incomplete", why});
  }
  for (const Judge& judge : judges_) {
    if (!judge.invariant->violations().empty()) out.erase(judge.name);
  }
  return out;
}

}  // namespace rejoin::sim
