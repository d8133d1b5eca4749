#include "sim/hosting/inspect/rejected_replies.hpp"

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "sim/invariants/codes.hpp"

namespace rejoin::sim {

FactSet RejectedReplies::interests() const {
  return fact_set<fact::Logged, fact::OperationReturned, fact::OperationAbandoned>();
}

void RejectedReplies::after_fact(MonotonicTime /*at*/, const FactSource& /*source*/,
                                 const Fact& fact) {
  constexpr std::size_t kReasonsMax = 3;
  constexpr std::size_t kRejectedRequestsMax = 100'000;  // Later ones have only the warning.
  if (is_any<fact::Logged>(fact)) {
    const auto* const reply = logged_as<logged::ReplyRejected>(fact);
    if (reply == nullptr) return;
    const std::string& reason = reply->why;
    if (by_request_.size() < kRejectedRequestsMax) by_request_[to_name(reply->request)] = reason;
    if (reasons_.size() < kReasonsMax && algo::count(reasons_, reason) == 0)
      reasons_.push_back(reason);
    return;
  }
  if (by_request_.empty()) return;
  const auto* const returned = std::get_if<fact::OperationReturned>(&fact);
  const Operation& ended = returned != nullptr ? returned->operation
                                               : std::get<fact::OperationAbandoned>(fact).operation;
  const auto found = by_request_.find(to_name(ended.id));
  if (found == by_request_.end()) return;
  if (returned == nullptr || ended.result == ResultKind::unavailable) {
    by_step_.try_emplace(ended.label, found->second);
  } else {
    by_request_.erase(found);
  }
}

void RejectedReplies::add_to(RunRecord& record) const {
  if (reasons_.empty()) return;
  const std::string opening = "the client rejected a response: ";
  const auto annotate = [&opening](auto& failure, const char* field, const auto& reasons) {
    if (!failure.fields.contains(field)) return;
    const auto found = reasons.find(failure.fields.at(field));
    if (found != reasons.end() && failure.fields.emplace(kFieldRejected, found->second).second)
      failure.says += "; " + opening + found->second;
  };
  for (Violation& each : record.violations) {
    for (const char* field : {"request", "read"}) annotate(each, field, by_request_);
  }
  for (Diagnosis& each : record.diagnoses) {
    if (each.code == "step-result") annotate(each, kFieldCause, by_step_);
  }
  for (const std::string& reason : reasons_)
    record.warn({kCodeReplyRejected, opening + reason, {{kFieldRejected, reason}}});
}

}  // namespace rejoin::sim
