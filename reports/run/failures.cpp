#include "reports/run/failures.hpp"

#include <tuple>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "reports/cause/json.hpp"

namespace rejoin::reports {

bool RunFailure::is_about(RequestId request) const {
  return details != nullptr && details->symptom.request && details->symptom.request->id == request;
}

std::string RunFailure::symptom() const {
  return violation == nullptr ? name : titled_sentence(name, violation->says);
}

std::vector<RunFailure> ordered_failures(const RunRecord& record) {
  std::vector<RunFailure> out;
  TreeSet<std::string> names;
  const auto add = [&](const std::string& name, const Violation* violation) {
    if (!names.insert(name).second) return;
    RunFailure& failure = out.emplace_back(RunFailure{name, violation});
    failure.cause = record.cause_of(name);
    if (record.cause_details.contains(name)) failure.details = &record.cause_details.at(name);
  };
  for (const Violation& each : record.violations) add(each.invariant, &each);
  if (record.cause_details.contains(record.reason.says)) add(record.reason.says, nullptr);
  for (const Diagnosis& missed : record.unmet()) add(missed.says, nullptr);
  algo::stable_sort(out, {}, [&record](const RunFailure& each) {
    if (each.violation == nullptr)
      return std::tuple(false, each.name != record.saved_for, MonotonicTime::max());
    return std::tuple(each.violation->expected, each.name != record.saved_for, each.violation->at);
  });
  return out;
}

std::vector<RunFailure> explained_failures(const RunRecord& record) {
  std::vector<RunFailure> out;
  for (RunFailure& each : ordered_failures(record)) {
    if (!each.cause.empty() && algo::count(out, each.cause, &RunFailure::cause) == 0)
      out.push_back(std::move(each));
  }
  return out;
}

const RunFailure* failure_explaining(const std::vector<RunFailure>& failures, RequestId read) {
  for (const RunFailure& each : failures) {
    if (each.is_about(read) && !each.details->links.empty()) return &each;
  }
  return nullptr;
}

std::string cause_of_read(const std::vector<RunFailure>& failures, RequestId read,
                          const std::string& fallback) {
  const RunFailure* const failure = failure_explaining(failures, read);
  return failure == nullptr ? fallback : failure->cause;
}

std::uint64_t violation_count(const Violation& violation) {
  if (violation.code != "more" || !violation.fields.contains("count")) return 1;
  return parse_number<std::uint64_t>(violation.fields.at("count")).value_or(1);
}

std::uint64_t violation_count(const std::vector<const Violation*>& violations) {
  std::uint64_t count = 0;
  for (const Violation* each : violations) count += violation_count(*each);
  return count;
}

std::uint64_t violation_count(const RunRecord& record) {
  std::uint64_t count = 0;
  for (const Violation& each : record.violations) count += violation_count(each);
  return count;
}

std::string titled_sentence(const std::string& invariant, const std::string& says) {
  return invariant == "linearizable" ? says : invariant + ": " + says;
}

std::string symptom_above(const ReportedCause& cause, const std::string& as_found) {
  return cause.symptom.empty() ? as_found : cause.symptom;
}

std::vector<std::string> cause_paragraphs(const ReportedCause& cause) {
  if (cause.text.empty()) return {};
  return {"Why: " + cause.text + "."};
}

Json with_cause(Json object, const ReportedCause& cause) {
  object["symptom"] = or_null(cause.symptom);
  object["cause"] = or_null(cause.text);
  object["cause_details"] = cause.details ? cause_json(*cause.details) : Json();
  return object;
}

}  // namespace rejoin::reports
