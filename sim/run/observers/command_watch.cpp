#include "sim/run/observers/command_watch.hpp"

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "sim/kernel/resident.hpp"

namespace rejoin::sim {

FactSet CommandWatch::interests() const {
  return fact_set<fact::FaultEnded, fact::ProcessCrashed, fact::ProcessHalted>();
}

void CommandWatch::after_fact(MonotonicTime /*at*/, const FactSource& source, const Fact& fact) {
  if (const auto* const ended = std::get_if<fact::FaultEnded>(&fact)) {
    in_force_.erase(ended->label);
  } else if (!source.node.is_none()) {
    disturb_running();
  }
}

void CommandWatch::on_injected(const Step& step, const std::string& /*says*/,
                               const Injection& injection) {
  if (injection.touched == 0) return;
  const FaultTraits traits = traits_of(step);
  if (!traits.command.empty()) {
    running_.insert(step.label);
    if (traits.is_rolling || !in_force_.empty() || has_unready_node()) disturb_running();
    return;
  }
  has_had_fault_ = true;
  // A crash that waits for an event disturbs nothing until it happens.
  if (traits.heals || traits.only_notifies || traits.stops_later) return;
  disturb_running();
  // Another step may start a stopped node, so the node's state says whether such a fault is over.
  const FaultSpec& fault = *Faults::find(std::get<action::Inject>(step.action).fault);
  if (injection.end && !fault.stays) in_force_.insert(step.label);
}

void CommandWatch::on_completed(const Step& step) {
  if (running_.erase(step.label) != 0 && has_unready_node()) disturbed_.insert(step.label);
}

bool CommandWatch::has_unready_node() const {
  for (NodeId node(1); node.value <= schedule_.cluster.nodes; node = node.next()) {
    const Address host = kernel_.address_of(node);
    if (kernel_.is_spare(host)) continue;
    if (!kernel_.is_up(host)) return true;
    const Resident* const machine = kernel_.resident(host);
    if (machine == nullptr) continue;
    // Without a condition for readiness, nothing waits for the first launch, so it excuses nothing.
    if (machine->is_out_of_service() || (has_had_fault_ && machine->is_starting())) return true;
  }
  return false;
}

void CommandWatch::add_to(RunRecord& record, const Timeline& timeline, bool expectations) const {
  for (const Diagnosis& missed : timeline.unmet()) {
    if (expectations || !disturbed_.contains(missed.field("cause"))) {
      record.add_unmet(missed);
    } else {
      record.warn({"command-excused",
                   "during a fault, or while a node was not ready: " + missed.says, missed.fields});
    }
  }
  if (const Diagnosis& excused = timeline.first_excused(); !excused.code.empty())
    record.warn({"command-excused", excused.says, excused.fields});
  using enum FaultRecord::Command;
  for (FaultRecord& fault : record.faults) {
    if (Faults::find(fault.fault)->traits.command.empty()) continue;
    const auto step = algo::find(schedule_.timeline, fault.label, &Step::label);
    const std::uint64_t done =
        timeline.done_by(static_cast<std::size_t>(step - schedule_.timeline.begin()));
    const bool has_no_result =
        fault.touched == 0 || disturbed_.contains(fault.label) || running_.contains(fault.label);
    fault.command = done != 0 && done == fault.touched ? succeeded
                    : has_no_result                    ? disturbed
                                                       : failed;
  }
}

}  // namespace rejoin::sim
