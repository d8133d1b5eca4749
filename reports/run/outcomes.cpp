#include "reports/run/outcomes.hpp"

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"

namespace rejoin::reports {

std::string verdict_sentence(const RunRecord& record) {
  const std::string detail = record.reason.field("detail");
  if (record.verdict != Verdict::pass || record.violations.empty()) return record.reason.says;
  static const TreeMap<std::string, std::string> kFailures = {
      {"acknowledged-writes-survive", "lost write"}, {"linearizable", "non-linearizable history"},
      {"no-resurrection", "resurrected key"},        {"no-stale-read", "stale read"},
      {"no-stale-read-after-repair", "stale read"},  {"programs-behave", "program failure"},
      {"replicas-converge", "replica divergence"}};
  std::vector<std::string> failures;
  for (const Violation& violation : record.violations) {
    const auto known = kFailures.find(violation.invariant);
    const std::string name =
        "the " + (known == kFailures.end() ? violation.invariant + " violation" : known->second);
    if (algo::count(failures, name) == 0) failures.push_back(name);
  }
  return "reproduced " + join_words(failures) + " that it expects" +
         (detail.empty() ? "" : ", " + detail);
}

std::string result_name(const Operation& operation) {
  if (operation.result == ResultKind::none) return "no-answer";
  if (operation.result == ResultKind::value && operation.observed.size() > 1) return "siblings";
  return std::string(to_name(operation.result));
}

}  // namespace rejoin::reports
