#include "sim/run/verdict/accounting.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/verdict/verdict.hpp"

namespace rejoin::sim {

namespace accounting {
namespace {

using Cause = Omission::Cause;
using Result = std::optional<Omission>;  // empty if the request was exercised

bool is_outage_or_partition(const FaultSpec& fault, const FaultTraits& traits) {
  if (traits.heals || traits.only_notifies) return false;
  // Only a fault that stops a process stays in force when the others are healed.
  return traits.is_outage || traits.ended_by_heal || traits.stops_later ||
         (fault.ends && fault.stays) || algo::count(fault.claims, Hold::cycles, &Claim::hold) != 0;
}

Omission guarantees_off() {
  return {Cause::settings, "guarantees-off", "only safety is checked",
          "remove `nemesis.mode: unbounded` and `limits.guarantees: false`"};
}

class Accountant {
 public:
  // `record` is null before the run.
  Accountant(const Schedule& schedule, const RunRecord* record)
      : schedule_(schedule), record_(record) {
    if (record == nullptr) return;
    for (const FaultRecord& each : record->faults) fired_.emplace(each.label, &each);
  }

  RequestLedger count_all() {
    for (const TestRequest& each : schedule_.requests) {
      if (each.kind == RequestKind::fault) count_fault(each);
      if (each.kind == RequestKind::incident || each.kind == RequestKind::step)
        ledger_.count(each, each.omission);
    }
    for (const TestRequest& each : schedule_.requests) {
      if (each.kind == RequestKind::preset || each.kind == RequestKind::fault_class)
        count_group(each);
    }
    for (const Step& step : schedule_.timeline) count_step(step);
    for (const std::string& name : required_invariants(schedule_)) count_invariant(name);
    if (schedule_.limits.audit) count_audits();
    return std::move(ledger_);
  }

 private:
  [[nodiscard]] bool may_be_vacuous(const std::string& name) const {
    return schedule_.expect.nothing || algo::count(schedule_.expect.vacuous, name) != 0;
  }

  // The file may accept the gap under the name of the fault, or of a group that includes it.
  [[nodiscard]] bool may_be_vacuous(const TestRequest& fault) const {
    if (may_be_vacuous(fault.name) || may_be_vacuous(fault.fault)) return true;
    return !fault.is_named && !schedule_.expect.vacuous.empty() &&
           algo::any_of(schedule_.requests, [&](const TestRequest& group) {
             return may_be_vacuous(group.name) && algo::count(group.parts, fault.name) != 0;
           });
  }

  void count_fault(const TestRequest& request) {
    has_generated_steps_ = true;
    generated_.insert(request.parts.begin(), request.parts.end());
    Result result = request.omission;
    for (const std::string& label : request.parts) {
      result = result_of_step(label);
      if (!result) break;
    }
    const FaultSpec* const fault = Faults::find(request.fault);
    const bool applies = !result || result->cause != Cause::inapplicable;
    RequestOutcome& outcome = ledger_.count(request, result);
    outcome.is_outage =
        fault != nullptr && applies && is_outage_or_partition(*fault, fault->traits);
    outcome.is_optional = may_be_vacuous(request);
  }

  void count_group(const TestRequest& group) {
    const auto is_left = [this](const std::string& name) {
      return ledger_.find(RequestKind::fault, name) != nullptr;
    };
    // A file that switches off all of the faults no longer asks for them.
    const bool is_wanted = group.parts.empty() || algo::any_of(group.parts, is_left);
    RequestOutcome& outcome = ledger_.count(group, result_of_group(group));
    outcome.is_named = is_wanted;
    outcome.is_optional = may_be_vacuous(group.name);
  }

  [[nodiscard]] Result result_of_group(const TestRequest& group) const {
    // Such a class stands for a condition of the run, which its draw has accounted for.
    if (group.kind == RequestKind::fault_class && group.parts.empty()) return group.omission;
    RequestOutcome sum;
    for (const std::string& name : group.parts) {
      const RequestOutcome* const fault = ledger_.find(RequestKind::fault, name);
      if (fault == nullptr) continue;
      if (fault->exercised != 0) return std::nullopt;
      sum.omissions.insert(fault->omissions.begin(), fault->omissions.end());
    }
    const Omission* const reason = sum.reason();
    if (reason == nullptr) {
      return Omission{Cause::settings, "switched-off", "all of its faults are switched off",
                      "enable one under `nemesis.faults`"};
    }
    Omission out = *reason;
    // A preset may include a fault that does not apply, but the user expects some to.
    if (out.cause == Cause::inapplicable) out.cause = Cause::settings;
    return out;
  }

  void count_step(const Step& step) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    if (inject == nullptr || generated_.contains(step.label)) return;
    // Nobody asked for the steps that only assist a drawn fault, such as the restart after it.
    if (has_generated_steps_ && inject->may_miss && step.origin == Step::Origin::nemesis) return;
    const TestRequest request{.kind = RequestKind::step,
                              .name = step.label,
                              .is_optional = may_be_vacuous(inject->fault)};
    ledger_.count(request, result_of_step(step.label)).is_outage =
        is_outage_or_partition(*Faults::find(inject->fault), traits_of(*inject));
  }

  [[nodiscard]] Result result_of_step(const std::string& label) const {
    if (record_ == nullptr) return std::nullopt;
    const auto found = fired_.find(label);
    if (found == fired_.end())
      return Omission{Cause::run, "never-fired", "the step never fired",
                      "change its `when` or `at`"};
    const FaultRecord& fault = *found->second;
    if (!fault.withheld.empty())
      return Omission{Cause::run, "withheld", fault.withheld,
                      "try more seeds, or leave pauses in a workload of plain writes"};
    if (fault.touched == 0)
      return Omission{Cause::run, "no-target", "there was nothing to act on",
                      "change the `target` or the time"};
    if (fault.command == FaultRecord::Command::disturbed) {
      return Omission{Cause::run, "disturbed",
                      "the command failed while a fault was in force or a node was not ready",
                      "give the step an `at` after the faults have ended"};
    }
    if (fault.command == FaultRecord::Command::failed && fault.may_miss)
      return Omission{Cause::run, "failure-allowed", "the command failed, which `may-miss` allows",
                      "make it a step without `may-miss`"};
    if (!fault.unfinished.empty())
      return Omission{Cause::run, "unfinished", fault.unfinished,
                      "remove that obstacle, or raise `limits.settle`"};
    if (fault.did != 0 || fault.command == FaultRecord::Command::failed) return std::nullopt;
    return Omission{Cause::run, "no-effect", "the injections had no effect",
                    "raise `for`, or run a workload at that time"};
  }

  void count_invariant(const std::string& name) {
    const InvariantSpec* const spec = Invariants::find(name);
    const bool is_off = !schedule_.limits.promises && spec != nullptr && spec->liveness;
    ledger_.count({.kind = RequestKind::invariant,
                   .name = name,
                   .is_optional = may_be_vacuous(name),
                   .is_named = true},
                  is_off ? guarantees_off() : result_of_check(name));
  }

  [[nodiscard]] Result result_of_check(const std::string& name) const {
    if (record_ == nullptr) return std::nullopt;
    const VerdictScope& scope = record_->scope;
    if (const auto gap = scope.undecided.find(name); gap != scope.undecided.end())
      return Omission{Cause::run, "undecided", gap->second.why, "raise that limit"};
    const auto checks = record_->judged.find(name);
    if (checks != record_->judged.end() && checks->second != 0) return std::nullopt;
    if (const auto gap = scope.withdrawn.find(name); gap != scope.withdrawn.end())
      return Omission{Cause::run, "withdrawn", "faults broke its conditions",
                      "list it under `check`"};
    const auto why = record_->unjudged.find(name);
    const bool has_reason = why != record_->unjudged.end() && !why->second.empty();
    return Omission{Cause::run, "nothing-to-check",
                    has_reason ? why->second : "there was nothing to check",
                    "change the `timeline` or the `nemesis`"};
  }

  void count_audits() {
    const TestRequest whole{.kind = RequestKind::audit,
                            .name = "limits.audit",
                            .is_optional = may_be_vacuous(std::string("limits.audit")),
                            .is_named = true};
    if (!capabilities_of(schedule_).has_node_options) {
      ledger_.count(whole, Omission{Cause::settings, "built-in-only",
                                    "only the built-in store can be audited",
                                    "list invariants under `check` instead"});
      return;
    }
    if (!schedule_.limits.promises) ledger_.count(whole, guarantees_off());
    const std::unique_ptr<System> system = system_of(schedule_);
    std::vector<TestRequest> audits = system->skipped_audits();
    for (const Promise& each : system->promises({})) {
      if (!each.is_audit) continue;
      audits.push_back({.kind = RequestKind::audit, .name = each.invariant});
      if (!schedule_.limits.promises) {
        audits.back().omission = guarantees_off();
      } else if (!each.unmet.empty()) {
        audits.back().omission = {Cause::settings, "condition-unmet",
                                  "the audit requires: " + join(each.unmet, "; "),
                                  "change those settings, or list it under `check`"};
      }
    }
    // The file's `check`, or a mechanism's guarantee, may cover what the audit leaves out.
    const std::vector<std::string> checked = invariants_to_check(schedule_);
    for (TestRequest& each : audits) {
      each.is_optional = true;
      const bool is_checked = std::ranges::binary_search(checked, each.name);
      ledger_.count(each, is_checked ? result_of_check(each.name) : each.omission);
    }
  }

  const Schedule& schedule_;
  const RunRecord* record_;
  TreeMap<std::string_view, const FaultRecord*> fired_;  // by label
  TreeSet<std::string_view> generated_;  // the labels of steps that belong to another request
  bool has_generated_steps_ = false;
  RequestLedger ledger_;
};

}  // namespace
}  // namespace accounting

RequestLedger account_for_requests(const Schedule& schedule, const RunRecord& record) {
  return accounting::Accountant(schedule, &record).count_all();
}

std::string unexercised_requests(const RequestLedger& requests) {
  std::string out = requests.gaps();
  if (out.empty() && requests.rules_out_outages())
    return "the settings rule out all outages and partitions of the nemesis";
  return out;
}

void apply_omissions(RunRecord& record) {
  const bool is_open = record.verdict == Verdict::pass || record.reason.code == "nothing-checked";
  const std::string why = is_open ? unexercised_requests(record.scope.requests) : "";
  if (!why.empty()) record.decide(Verdict::vacuous, {"not-exercised", "inconclusive: " + why});
}

RequestLedger forecast_requests(const Schedule& schedule) {
  return accounting::Accountant(schedule, nullptr).count_all();
}

}  // namespace rejoin::sim
