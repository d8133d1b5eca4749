// Each topic of a failure has one analysis. If that finds no evidence, the cause lists the faults.
#include "sim/run/causes/diagnose.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/unmet.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/codes.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/run/causes/analyses.hpp"
#include "sim/run/causes/stall/stall.hpp"
#include "sim/run/causes/subjects.hpp"
#include "sim/run/causes/values/write_path.hpp"

namespace rejoin::sim::why {

namespace {

class Diagnoser {
 public:
  Diagnoser(const Case& run, const Explanation::Failure& failure, const Violation* violation,
            MonotonicTime symptom)
      : run_(run), failure_(failure), violation_(violation), symptom_(symptom) {}

  // The client has rejected a response, and that explains the failure.
  [[nodiscard]] Links rejection() const {
    std::string reason = about_.field(kFieldRejected);
    // A count of failed operations names none of them.
    if (reason.empty() && about_.missed.code == unmet::kMetric.code && is_about_time() &&
        run_.record.faults.empty() && !named_.empty() && is_unserved(*named_.front())) {
      const auto warning = algo::find(run_.record.diagnoses, kCodeReplyRejected, &Diagnosis::code);
      if (warning != run_.record.diagnoses.end()) reason = warning->field(kFieldRejected);
    }
    return reason.empty() ? Links{} : tree({.kind = Kind::reply_rejected, .quote = reason});
  }

  // The nodes never talked to each other, so nothing else about their copies matters.
  [[nodiscard]] Links separation() const {
    const auto& all = run_.record.diagnoses;
    const auto found = algo::find(all, "not-a-cluster", &Diagnosis::code);
    if (found == all.end() || violation_ == nullptr || violation_->invariant == "programs-behave")
      return {};
    return tree({.kind = Kind::not_a_cluster, .quote = found->says});
  }

  [[nodiscard]] Links evidence() const {
    if (about_.topic == Topic::too_rare)
      return tree({.kind = Kind::too_rare, .at = symptom_, .name = about_.name});
    if (Links out = of_stall(run_, failure_, violation_, symptom_); !out.empty()) return out;
    if (run_.log == nullptr || !run_.log->world().shows_stores()) return of_values();
    if (run_.provenance == nullptr) {
      const Links stored = is_about_time() ? Links{} : of_data(run_, about_, symptom_);
      return stored.empty() ? of_values() : of_timeline(with_origins(run_, stored));
    }
    const Links out = of_topic();
    return with_origins(run_, out.empty() ? of_timeline({}) : out);
  }

 private:
  [[nodiscard]] bool is_about_time() const { return about_.topic == Topic::waiting; }

  [[nodiscard]] Links of_topic() const {
    switch (about_.topic) {
      case Topic::rule:
        return of_rule();
      case Topic::waiting:
        return of_waiting();
      case Topic::data:
        return of_wrong_data();
      case Topic::second_cluster:
      case Topic::false_alarm:
      case Topic::slow_detection:
      case Topic::removal:
      case Topic::health:
      case Topic::takeover:
      case Topic::no_primary:
      case Topic::unrest:
      case Topic::full_copies:
        return of_members(run_, about_, symptom_);
      case Topic::slow_recovery:
        return of_long_repair(run_, symptom_, /*may_have_ended=*/true);
      case Topic::unfinished:
        return of_recovery();
      case Topic::too_rare:
      case Topic::other:
        break;
    }
    return {};
  }

  [[nodiscard]] Links of_rule() const {
    Links out = tree({.kind = Kind::rule_broken, .at = symptom_, .quote = run_.event});
    append(out, last_change(run_, about_, violation_->node, violation_->key, symptom_));
    return out;
  }

  // If no write is missing, the node that answered may still show how it came by its value.
  [[nodiscard]] Links of_wrong_data() const {
    Links out = of_data(run_, about_, symptom_);
    if (!out.empty()) return out;
    if (named_.empty() || !named_.front()->returned) return of_recovery();
    const Operation& first = *named_.front();
    return last_change(run_, about_, first.served_by, first.key, first.returned.value_or(symptom_));
  }

  // Follows the work that was still waiting or running.
  [[nodiscard]] Links of_recovery() const {
    Links out = of_unfinished(run_, symptom_);
    if (about_.has_code("too-few-owners") && out.empty())
      return tree({.kind = Kind::too_few_owners, .at = symptom_});
    if (!reaches_fault(with_origins(run_, out)))
      append(out, of_long_repair(run_, symptom_, /*may_have_ended=*/false));
    return out;
  }

  // ---- Operations that were slow or unanswered ----

  [[nodiscard]] Links of_waiting() const {
    const std::vector<const Operation*> sample = examined_operations(about_);
    Links first;
    for (const Operation* each : sample) {
      Links links = of_operation(run_, *each, symptom_);
      if (reaches_fault(with_origins(run_, links))) {
        append(links, lasting_harm(*each, *sample.back()));
        return links;
      }
      if (first.empty()) first = links;
    }
    return first;
  }

  // An overload can outlast its fault. Most operations then fail for another reason than the first.
  [[nodiscard]] Links lasting_harm(const Operation& first, const Operation& typical) const {
    const bool is_calm = algo::all_of(
        run_.record.faults, [&](const FaultRecord& each) { return each.until < typical.invoked; });
    if (!is_calm || typical.invoked <= first.invoked) return {};
    const Links later = of_operation(run_, typical, symptom_);
    if (reaches_fault(with_origins(run_, later)) ||
        (about_.is_latency && !has_kind(later, InterferenceKind::queued)))
      return {};
    return tree({.kind = Kind::after_faults}, later);
  }

  // ---- The timeline ----

  // Follows the write through the bytes of the system, if its files were traced too.
  [[nodiscard]] Links of_values() const {
    const auto followed = run_.record.values == nullptr || run_.record.values->has_only_messages
                              ? std::nullopt
                              : followed_write(run_, failure_, violation_, symptom_);
    Links out = followed ? path_of(run_, *followed, symptom_) : Links{};
    if (out.empty()) return of_timeline({});
    append(out, circumstances(run_, {.subject = followed->write,
                                     .read = answered_read(),
                                     .node = followed->node,
                                     .symptom = symptom_,
                                     .known = out}));
    return out;
  }

  [[nodiscard]] const Operation* answered_read() const {
    const Operation* const read = about_.operation("read");
    return read != nullptr && is_answered_read(*read) ? read : nullptr;
  }

  // Adds the faults of that time to what is known of an external system's write.
  [[nodiscard]] Links of_timeline(Links known) const {
    if (reaches_fault(known)) return known;
    const auto first = algo::find_if(named_, [&](const Operation* each) {
      if (!known.empty()) return cited(*each) == known.front().request;
      return each->invoked <= symptom_ && (is_about_time() || changes_key(each->kind));
    });
    const Operation* const subject = first == named_.end() ? nullptr : *first;
    if (known.empty() && subject != nullptr && changes_key(subject->kind))
      known = tree(opening(*subject));
    append(known, circumstances(run_, {.subject = subject,
                                       .read = answered_read(),
                                       .node = violation_ == nullptr ? NodeId() : violation_->node,
                                       .symptom = symptom_}));
    return known;
  }

  const Case& run_;
  const Explanation::Failure& failure_;
  const Violation* violation_;
  MonotonicTime symptom_;
  Subjects about_ = subjects_of(run_, failure_, violation_);
  const std::vector<const Operation*>& named_ = about_.operations;
};

// A period that an analysis examines, such as a client's timeout, can reach beyond the symptom.
Links until_symptom(const Links& links, MonotonicTime symptom) {
  Links out;
  std::uint32_t deepest = UINT32_MAX;
  for (CauseLink each : links) {
    if (each.depth > deepest) continue;
    deepest = each.at > symptom ? each.depth : UINT32_MAX;
    if (each.until > symptom) each.until.reset();
    if (each.at <= symptom) out.push_back(std::move(each));
  }
  return out;
}

}  // namespace

bool is_of_rule(const Explanation::Failure& failure) {
  const InvariantSpec* const spec = Invariants::find(failure.name);
  return spec != nullptr && spec->traits.names_cause;
}

bool Case::may_blame(const std::string& step) const {
  return !step.empty() && (minimal_sets.empty() || algo::any_of(minimal_sets, [&](const auto& set) {
                             return algo::count(set, step) != 0;
                           }));
}

void Case::blame(CauseLink& link, const std::string& step) const {
  if (step.empty() || algo::count(link.steps, step) != 0) return;
  if (may_blame(step)) link.steps.push_back(step);
  if (!minimal_sets.empty())
    link.state = link.steps.empty() ? LinkState::not_needed : LinkState::confirmed;
}

FailureCause::Symptom symptom_of(const Schedule& schedule, const RunRecord& record,
                                 const Explanation::Failure& failure, const Violation* violation) {
  const Subjects about = subjects_of({schedule, record}, failure, violation);
  const Operation* shown = about.operation("read");
  if (shown == nullptr) shown = about.operation("request");
  if (shown == nullptr && about.is_of_step && !about.operations.empty())
    shown = about.operations.front();
  // A history is checked when the run ends, but its last operation in the evidence has spoiled it.
  if (shown == nullptr && violation != nullptr && violation->diagram.kind != Diagram::Kind::none &&
      !about.operations.empty())
    shown = std::ranges::max(about.operations, {}, &Operation::returned);
  if (shown == nullptr) return {failure.at};
  if (about.topic != Topic::waiting && violation != nullptr &&
      violation->fields.contains("request"))
    return {failure.at, cited(*shown)};  // Its effect may come after its answer.
  return {std::min(failure.at, shown->returned.value_or(shown->invoked + schedule.client.timeout)),
          cited(*shown)};
}

FailureCause diagnose(const Case& run, const Explanation::Failure& failure,
                      const Violation* violation) {
  FailureCause out{.failure = failure.name,
                   .symptom = symptom_of(run.schedule, run.record, failure, violation),
                   .minimal_sets = run.minimal_sets};
  const Diagnoser diagnoser(run, failure, violation, out.symptom.at);
  out.links = diagnoser.rejection();
  if (out.links.empty()) out.links = diagnoser.separation();
  if (!out.links.empty()) return out;
  out.links = until_symptom(diagnoser.evidence(), out.symptom.at);
  if (run.record.faults.empty() || run.record.faults.front().at > out.symptom.at) {
    out.reruns = FailureCause::Reruns::no_faults;
    return out;
  }
  if (!failure.expected) out.reruns = FailureCause::Reruns::skipped;
  if (run.minimal_sets.empty()) return out;
  out.reruns = FailureCause::Reruns::done;
  for (const FaultRecord& each : run.record.faults) {
    if (run.may_blame(each.label)) out.step_quotes[each.label] = each.what;
    if (run.minimal_sets.front().empty() && each.at <= out.symptom.at &&
        Faults::find(each.fault)->traits.orders_repair &&
        !has_kind(out.links, Kind::repair_ordered))
      out.links.push_back({.kind = Kind::repair_ordered, .at = each.at, .name = each.label});
  }
  return out;
}

}  // namespace rejoin::sim::why
