#include "sim/invariants/invariant.hpp"

#include "model/algo.hpp"

namespace rejoin::sim {

bool Aftermath::is_requested(std::string_view invariant) const {
  return schedule == nullptr || algo::count(schedule->check, invariant) != 0 ||
         algo::count(schedule->expect.violates, invariant) != 0;
}

void Invariant::finish(const World& world, FactTime end, const Excuse* excuse) {
  final_event_ = end.event;
  final_excuse_ = excuse;
  at_end(world, end.at, end.event);
  note_roles(world);
}

void Invariant::report(MonotonicTime at, std::uint64_t event, Finding finding) {
  Subject& subject = finding.subject;
  const bool is_final = !subject.until && final_event_ == event;
  if (subject.key.empty()) subject.key = finding.key;
  if (!subject.until) subject.until = {at, event};
  const Ruling ruling = rule(subject, finding.premise);
  const Excuse* excuse = finding.excuse != nullptr ? finding.excuse : final_excuse_;
  if (excuse == nullptr) excuse = ruling.excuse;
  if (excuse != nullptr) ++excuses_used_[excuse->code];

  auto& reported = reported_[excuse != nullptr ? 2 : ruling.is_at_non_owner ? 1 : 0];
  if (!reported.insert({finding.node, finding.key}).second) return;
  if (reported.size() > kViolationsMax) {
    if (excuse != nullptr) return;
    rest_.is_final = (suppressed_++ == 0 || rest_.is_final) && is_final;
    rest_.is_guaranteed |= ruling.is_guaranteed;
    return;
  }
  if (ruling.is_at_non_owner) finding.fields[kFieldOwner] = "false";
  (excuse == nullptr ? violations_ : excused_)
      .push_back({.invariant = {},
                  .at = at,
                  .event = event,
                  .node = finding.node,
                  .key = std::move(finding.key),
                  .role = std::move(finding.role),
                  .says = std::move(finding.says),
                  .evidence = std::move(finding.evidence),
                  .code = finding.code.empty() ? kCodeUnspecified : std::move(finding.code),
                  .fields = std::move(finding.fields),
                  .diagram = std::move(finding.diagram),
                  .premise = std::move(finding.premise),
                  .is_guaranteed = excuse == nullptr && ruling.is_guaranteed,
                  .excuse = std::string(excuse == nullptr ? "" : excuse->code),
                  .is_final = is_final});
}

}  // namespace rejoin::sim
