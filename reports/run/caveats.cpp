#include "reports/run/caveats.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "reports/requests.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

namespace caveat_parts {
namespace {

constexpr std::size_t kWarningsMax = 5;
constexpr std::size_t kNamesMax = 12;

// One seed is not meant to have every fault of its nemesis, so those that other seeds may have are
// news only if there was no fault at all. Idle steps and invariants have their own lines.
std::vector<std::string> omissions_of_run(const VerdictScope& scope) {
  return brief_omission_sentences(scope, [&scope](const RequestOutcome& each) {
    return each.is_ruled_out() ||
           (is_missed(each) && scope.faulted_runs == 0 && each.kind == RequestKind::fault);
  });
}

// The verdict or the cause may consist of the warning. The conditions of a guarantee matter only if
// its violation has failed the run. A PASS has a line for convergence that was not fully checked.
bool is_said_elsewhere(const Diagnosis& warning, const RunRecord& trial) {
  if (warning.code == "condition-unmet" || warning.code == "copies-only-counted")
    return trial.verdict == Verdict::pass;
  const auto repeats = [&warning](const std::string& text) {
    return text.find(warning.says) != std::string::npos;
  };
  return repeats(trial.reason.says) || algo::any_of(trial.cause_details, [&](const auto& each) {
           return repeats(trial.cause_of(each.first));
         });
}

// Internal audits excuse much that says nothing about the data or the clients.
std::vector<std::string> brief_gaps_of(std::span<const RunRecord> trials, const ScopeReport& sums) {
  VerdictScope scope = sums.scope;
  TreeMap<std::string, bool> is_internal;  // by excuse
  for (const RunRecord& trial : trials) {
    for (const Violation& each : trial.excused) {
      is_internal.try_emplace(each.excuse, true).first->second &=
          trial.scope.internal.contains(each.invariant) || !trial.judged.contains(each.invariant);
    }
  }
  algo::erase_if(scope.excused, [&](const auto& each) { return is_internal[each.first]; });
  return ScopeReport{sums.judged, scope, trials.size()}.brief_gaps();
}

// Returns the first warning of each kind, and the number of different warnings of that kind.
std::vector<std::pair<Diagnosis, std::size_t>> warnings_by_kind(std::span<const RunRecord> trials) {
  std::vector<std::pair<Diagnosis, std::size_t>> out;
  TreeMap<std::pair<std::string, std::string>, std::size_t> indexes;
  TreeSet<std::string> seen;
  for (const RunRecord& trial : trials) {
    TreeMap<std::string, std::size_t> occurrences;
    for (const Diagnosis& warning : trial.warnings()) {
      if (is_said_elsewhere(warning, trial)) continue;
      // A run repeats some warnings for each subject. The others are alike only across trials.
      const bool has_subject =
          algo::any_of(std::array{"step", "node", "client", "condition"},
                       [&warning](const char* field) { return warning.fields.contains(field); });
      const std::string variant =
          has_subject ? warning.field("condition") : std::to_string(++occurrences[warning.code]);
      if (!seen.insert(warning.says).second) continue;
      const auto [index, is_new] = indexes.try_emplace({warning.code, variant}, out.size());
      if (is_new) out.emplace_back(warning, 0);
      ++out[index->second].second;
    }
  }
  return out;
}

}  // namespace
}  // namespace caveat_parts

bool has_warnings(std::span<const RunRecord> trials) {
  return !caveat_parts::warnings_by_kind(trials).empty();
}

bool had_effect(const FaultRecord& fault) {
  const bool has_acted = fault.did != 0 || !fault.unfinished.empty() ||
                         (fault.command == FaultRecord::Command::failed && !fault.may_miss);
  return fault.touched != 0 && has_acted;
}

std::vector<std::string> run_caveats(std::span<const RunRecord> trials, const ScopeReport& sums,
                                     Verdict worst) {
  using caveat_parts::kWarningsMax;
  TreeMap<std::string, std::uint64_t> effective;  // steps, by fault
  for (const RunRecord& trial : trials) {
    for (const FaultRecord& each : trial.faults)
      effective[each.fault] += had_effect(each) ? 1U : 0U;
  }
  auto kinds = caveat_parts::warnings_by_kind(trials);
  // Nondeterminism puts everything else in doubt.
  std::ranges::stable_partition(
      kinds, [](const auto& kind) { return kind.first.code == kReplayMayDiffer; });
  std::vector<std::string> out = worst == Verdict::pass ? caveat_parts::brief_gaps_of(trials, sums)
                                                        : sums.gaps(ScopeReport::Detail::names);
  const std::vector<std::string> omissions = caveat_parts::omissions_of_run(sums.scope);
  out.insert(out.begin(), omissions.begin(), omissions.end());
  const bool has_more = kinds.size() > kWarningsMax;
  if (has_more) kinds.erase(kinds.begin() + kWarningsMax, kinds.end());
  for (const auto& [warning, count] : kinds) {
    // A short reason names a setting, and stays. The whole list of conditions is for -v.
    if (warning.code == "condition-unmet" && warning.fields.contains("requires")) {
      out.push_back(fmt::format("Warning: {} does not guarantee {} in this run (-v says why).",
                                warning.field("guarantor"), warning.field("invariant")));
      continue;
    }
    out.push_back(count == 1 ? "Warning: " + warning.says
                             : fmt::format("Warning (1 of {} similar): {}", count, warning.says));
  }
  if (has_more) out.emplace_back("The full report lists more warnings.");
  const auto add_zeros = [&out](std::string_view title, const auto& counts) {
    std::vector<std::string> names;
    for (const auto& [name, count] : counts) {
      if (count == 0) names.push_back(name);
    }
    if (!names.empty())
      out.push_back(fmt::format("{}: {}", title, first_items(names, caveat_parts::kNamesMax)));
  };
  TreeMap<std::string, std::uint64_t> invariants;
  TreeMap<std::string, std::uint64_t> goals;
  for (const auto& [name, count] : sums.judged) {
    if (sums.scope.undecided.contains(name)) continue;
    if (!is_search_goal(name) && sums.scope.requests.find(RequestKind::invariant, name) == nullptr)
      continue;
    (is_search_goal(name) ? goals : invariants)[name] = count;
  }
  add_zeros("Invariants that had nothing to check", invariants);
  add_zeros("Assertions left for other seeds to satisfy", goals);
  // A warning that is shown has said so already.
  for (const auto& [warning, count] : kinds) {
    if (warning.code != "fault-without-effect" && warning.code != "fault-without-target") continue;
    for (const FaultRecord& fault : trials.front().faults) {
      if (trials.size() == 1 && warning.field("step") == fault.label) effective.erase(fault.fault);
    }
  }
  add_zeros("Faults that had no effect", effective);
  return out;
}

}  // namespace rejoin::reports
