#include "sim/run/verdict/precedence.hpp"

#include <optional>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "model/unmet.hpp"

namespace rejoin::sim {

namespace precedence {
namespace {

using Reason = std::optional<Diagnosis>;

bool counts(const Violation& violation) {
  return violation.excuse.empty() && !violation.expected;
}

Reason input_error(const RunFindings& run) {
  const auto found = algo::find(run.violations, kInputError, &Violation::code);
  if (found == run.violations.end()) return std::nullopt;
  if (found->fields.contains("setup")) return Diagnosis{std::string(kSetupFailed), found->says};
  return Diagnosis{std::string(kInputError), "input error: " + found->says};
}

// Steps may wait for ever for a program that has failed, so that failure comes first.
Reason run_limit(const RunFindings& run) {
  if (run.end != End::out_of_time && run.end != End::out_of_events) return std::nullopt;
  const bool is_time = run.end == End::out_of_time;
  const std::string limit = is_time ? "limits.virtual-time" : "limits.events";
  const std::string value =
      is_time ? to_text(run.limits.virtual_time) : std::to_string(run.limits.events) + " events";
  const auto failed = algo::find_if(run.violations, [](const Violation& each) {
    return each.invariant == "programs-behave" && !each.node.is_none();
  });
  return Diagnosis{"run-limit",
                   (failed == run.violations.end() ? "" : failed->says + "; after that, ") +
                       "the run did not end within its limit of " + value + " (" + limit + ")",
                   {{"limit", limit}}};
}

Reason violation(const RunFindings& run) {
  TreeSet<std::string> broken;
  for (const Violation& each : run.violations) {
    if (counts(each)) broken.insert(each.invariant);
  }
  if (broken.empty()) return std::nullopt;
  Diagnosis out{"violated", "violated " + join(broken), {{"invariants", join(broken)}}};
  if (const Reason limit = run_limit(run)) {
    out.fields["detail"] = (broken.contains("programs-behave") ? "" : "after that, ") + limit->says;
    out.says += ": " + out.fields["detail"];
  }
  return out;
}

// Unlike the other expectations, this one cannot come true later.
Reason wrong_step_result(const RunFindings& run) {
  const auto found = algo::find(run.unmet, unmet::kStepResult.code, &Diagnosis::code);
  return found == run.unmet.end() || !run_limit(run) ? Reason() : *found;
}

Reason missed_expectation(const RunFindings& run) {
  return run.unmet.empty() ? Reason() : run.unmet.front();
}

Reason undecided_check(const RunFindings& run) {
  if (run.scope.undecided.empty()) return std::nullopt;
  const auto& [name, gap] = *run.scope.undecided.begin();
  Diagnosis out{gap.code, run.scope.why_undecided()};
  if (name != gap.code) out.fields["invariant"] = name;
  return out;
}

std::string vacuity_text(const RunFindings& run) {
  std::string out = join(run.vacuous);
  if (!run.has_checked) append_item(out, "no invariant was checked");
  return out;
}

Reason no_evidence(const RunFindings& run) {
  std::string why = run.may_be_vacuous ? "" : vacuity_text(run);
  if (!run.gaps.empty()) why = join(run.gaps) + (why.empty() ? "" : ", " + why);
  if (why.empty()) return std::nullopt;
  return Diagnosis{run.vacuous.empty() && run.gaps.empty() ? "nothing-checked" : "no-evidence",
                   "inconclusive: " + why};
}

// Whatever a reader of PASS would otherwise assume to be fine.
std::string admissions(const RunFindings& run, std::string_view except = {}) {
  constexpr std::pair<const char*, const char*> kClauses[] = {
      {"lost_writes", "acknowledged writes were lost"},
      {"unavailable_writes", "acknowledged writes are unavailable"},
      {"unanswered_reads", "the last reads of some keys got no answer"}};
  std::string out;
  for (const auto& [kind, clause] : kClauses) {
    if (kind != except && run.scope.uncovered.contains(kind))
      out += (out.empty() ? ", but " : ", and ") + std::string(clause);
  }
  return out;
}

Diagnosis why_passed(const RunFindings& run) {
  if (algo::count(run.violations, true, &Violation::expected) != 0) {
    const std::string names = join(run.expected);
    const std::string detail = admissions(run, "lost_writes");  // Their loss may be the point.
    Diagnosis out{
        "as-expected", "violated " + names + ", as expected" + detail, {{"invariants", names}}};
    if (!detail.empty()) out.fields["detail"] = detail.substr(2);
    return out;
  }
  std::string says = run.scope.withdrawn.empty() && run.scope.uncovered.empty()
                         ? "every invariant held"
                         : "the checked invariants held";
  says += admissions(run);
  return {"held", vacuity_text(run).empty() ? says : says + "; " + vacuity_text(run)};
}

struct Rule {
  Verdict verdict;
  Reason (*reason)(const RunFindings& run);
};

// The first rule that has a reason decides. If none has, the run passes.
constexpr Rule kRules[] = {
    {Verdict::fail, input_error},         //
    {Verdict::fail, violation},           //
    {Verdict::fail, wrong_step_result},   //
    {Verdict::unbounded, run_limit},      //
    {Verdict::fail, missed_expectation},  //
    {Verdict::unknown, undecided_check},  //
    {Verdict::vacuous, no_evidence},
};

}  // namespace
}  // namespace precedence

Conclusion decide(const RunFindings& findings) {
  for (const precedence::Rule& rule : precedence::kRules) {
    if (auto reason = rule.reason(findings)) return {rule.verdict, *std::move(reason)};
  }
  return {Verdict::pass, precedence::why_passed(findings)};
}

}  // namespace rejoin::sim
