#include "reports/scope.hpp"

#include <algorithm>
#include <utility>

#include "model/run_record.hpp"
#include "model/text/listing.hpp"
#include "reports/requests.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

namespace {

std::vector<std::string> names_checked(const ScopeReport& report) {
  std::vector<std::string> names;
  for (const auto& [name, count] : report.judged) {
    const auto undecided = report.scope.undecided.find(name);
    const bool was_decided =
        undecided == report.scope.undecided.end() || undecided->second.runs < report.runs;
    if (count != 0 && was_decided && !is_search_goal(name)) names.push_back(name);
  }
  return names;
}

std::string anomaly_text(const std::string& kind, std::uint64_t count) {
  if (kind == "lost_writes") return "lost writes of " + count_text(count, "key");
  if (kind == "unavailable_writes") return "unavailable writes of " + count_text(count, "key");
  if (kind == "unanswered_reads") return "unanswered last reads of " + count_text(count, "key");
  if (kind == "non_owner_reads")
    return count_text(count, "outdated direct read") + " at non-owners";
  return count_text(count, kind == "stale_reads" ? "stale read" : "resurrected key");
}

}  // namespace

std::string ScopeReport::bound_suffix(const std::string& invariant) const {
  const auto bound = scope.bounds_ns.find(invariant);
  if (bound == scope.bounds_ns.end()) return "";
  return " (within " + rejoin::to_text(Duration(static_cast<std::int64_t>(bound->second))) + ")";
}

std::string ScopeReport::checked() const {
  std::vector<std::string> names = names_checked(*this);
  for (std::string& name : names) name += bound_suffix(name);
  return judged.empty()  ? ""
         : names.empty() ? "Checked: nothing."
                         : "Checked: " + join(names) + ".";
}

std::vector<std::string> ScopeReport::gaps(Detail detail) const {
  const auto in_seeds = [this](const VerdictScope::Gap& gap) {
    return runs <= 1 ? "" : " in " + grouped(gap.runs) + " of " + grouped(runs) + " " + unit;
  };
  std::vector<std::string> out;
  std::string anomalies;
  for (const auto& [kind, gap] : scope.uncovered)
    append_item(anomalies, anomaly_text(kind, gap.count) + in_seeds(gap));
  if (!anomalies.empty()) out.push_back("Not covered by any check: " + anomalies + ".");
  const auto title_of = [checked = names_checked(*this)](const std::vector<std::string>& names) {
    return std::ranges::find_first_of(names, checked) == names.end() ? "Not checked: "
                                                                     : "Not fully checked: ";
  };
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const auto& [name, gap] : scope.withdrawn) {
    by_reason[in_seeds(gap) + (gap.runs > 1 ? " (in the first, " : " (") + gap.why + ")."]
        .push_back(name);
  }
  if (detail == Detail::names && !std::exchange(by_reason, {}).empty()) {
    constexpr std::size_t kNamesMax = 2;
    std::vector<std::string> names;
    for (const auto& [name, gap] : scope.withdrawn) names.push_back(name);
    out.push_back(title_of(names) + first_items(names, kNamesMax) + " (-v says why).");
  }
  for (const auto& [reason, names] : by_reason)
    out.push_back(title_of(names) + join(names) + reason);
  std::string excuses;
  for (const auto& [code, gap] : scope.excused) {
    append_item(excuses,
                count_text(gap.count, "violation") + in_seeds(gap) + ", because " + gap.why +
                    (detail == Detail::codes ? " (" + code + ")" : ""),
                "; ");
  }
  if (!excuses.empty()) out.push_back("Not counted: " + excuses + ".");
  return out;
}

std::vector<std::string> ScopeReport::sentences() const {
  std::vector<std::string> out = gaps();
  if (const std::string first = checked(); !first.empty()) out.insert(out.begin(), first);
  return out;
}

std::vector<std::string> ScopeReport::all_limits() const {
  std::vector<std::string> out = gaps(Detail::codes);
  for (std::string& each : all_omission_sentences(scope.requests)) out.push_back(std::move(each));
  return out;
}

std::vector<std::string> ScopeReport::overview() const {
  std::vector<std::string> out = sentences();
  for (std::string& each : omission_sentences(scope.requests)) out.push_back(std::move(each));
  return out;
}

Json requests_json(const RequestLedger& requests) {
  const auto reason = [](const Omission& each) {
    return Json{{"why", each.why}, {"remedy", each.remedy}, {"runs", each.runs}};
  };
  return array_of(requests.outcomes, [&reason](const RequestOutcome& each) {
    return Json{{"kind", to_name(each.kind)},
                {"name", each.name},
                {"runs", each.runs},
                {"exercised", each.exercised},
                {"not_exercised", object_of(each.omissions, reason)}};
  });
}

Json ScopeReport::json() const {
  const auto reason = [](const VerdictScope::Gap& gap) {
    return Json{{"code", gap.code}, {"why", gap.why}, {"runs", gap.runs}};
  };
  const auto anomaly = [](const VerdictScope::Gap& gap) {
    return Json{{"count", gap.count}, {"runs", gap.runs}};
  };
  const auto excuse = [](const VerdictScope::Gap& gap) {
    return Json{{"why", gap.why}, {"count", gap.count}, {"runs", gap.runs}};
  };
  Json out{{"checked", names_checked(*this)},
           {"withdrawn", object_of(scope.withdrawn, reason)},
           {"undecided", object_of(scope.undecided, reason)},
           {"uncovered", object_of(scope.uncovered, anomaly)},
           {"excused", object_of(scope.excused, excuse)},
           {"requests", requests_json(scope.requests)}};
  if (!scope.bounds_ns.empty()) out["bounds_ns"] = scope.bounds_ns;
  return out;
}

}  // namespace rejoin::reports
