#include "reports/scope.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/run_record.hpp"
#include "model/tree_map.hpp"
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

std::string checked_sentence(const ScopeReport& report, std::vector<std::string> names) {
  for (std::string& name : names) name += report.bound_suffix(name);
  return report.judged.empty() ? ""
         : names.empty()       ? "Checked: nothing."
                               : "Checked: " + join(names) + ".";
}

std::string in_runs(const ScopeReport& report, const VerdictScope::Gap& gap) {
  if (report.runs <= 1) return "";
  return " in " + grouped(gap.runs) + " of " + grouped(report.runs) + " " + report.unit;
}

std::vector<std::string> anomaly_sentences(const ScopeReport& report) {
  std::string anomalies;
  for (const auto& [kind, gap] : report.scope.uncovered)
    append_item(anomalies, anomaly_text(kind, gap.count) + in_runs(report, gap));
  if (anomalies.empty()) return {};
  return {"Not covered by any check: " + anomalies + "."};
}

}  // namespace

std::string ScopeReport::bound_suffix(const std::string& invariant) const {
  const auto bound = scope.bounds_ns.find(invariant);
  if (bound == scope.bounds_ns.end()) return "";
  return " (within " + rejoin::to_text(Duration(static_cast<std::int64_t>(bound->second))) + ")";
}

std::string ScopeReport::checked() const {
  return checked_sentence(*this, names_checked(*this));
}

std::string ScopeReport::brief_checked() const {
  std::vector<std::string> names = names_checked(*this);
  algo::erase_if(names, [this](const std::string& name) { return scope.internal.contains(name); });
  return names.empty() ? checked() : checked_sentence(*this, std::move(names));
}

std::vector<std::string> ScopeReport::brief_gaps() const {
  std::vector<std::string> out = anomaly_sentences(*this);
  std::uint64_t excused = 0;
  for (const auto& [code, gap] : scope.excused) excused += gap.count;
  if (excused != 0) {
    out.push_back("Not counted: " + count_text(excused, "violation") +
                  (scope.excused.size() == 1
                       ? ", because " + scope.excused.begin()->second.why + "."
                       : " with an excuse (-v says which)."));
  }
  for (const auto& [property, gap] : scope.unchecked) {
    const bool is_partial = gap.code == "in-part" || gap.runs < runs;
    out.push_back((is_partial ? "Not fully checked: " : "Not checked: ") + property + " (" +
                  gap.why + ")" + (gap.runs < runs ? in_runs(*this, gap) : "") + ".");
  }
  return out;
}

std::vector<std::string> ScopeReport::gaps(Detail detail) const {
  const auto in_seeds = [this](const VerdictScope::Gap& gap) { return in_runs(*this, gap); };
  std::vector<std::string> out = anomaly_sentences(*this);
  const auto title_of = [checked = names_checked(*this)](const std::vector<std::string>& names) {
    return std::ranges::find_first_of(names, checked) == names.end() ? "Not checked: "
                                                                     : "Not fully checked: ";
  };
  TreeMap<std::string, std::vector<std::string>> by_reason;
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

std::vector<std::string> ScopeReport::all_limits() const {
  std::vector<std::string> out = gaps(Detail::codes);
  for (std::string& each : all_omission_sentences(scope.requests)) out.push_back(std::move(each));
  return out;
}

std::vector<std::string> ScopeReport::overview() const {
  std::vector<std::string> out = gaps();
  if (const std::string first = checked(); !first.empty()) out.insert(out.begin(), first);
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
           {"unchecked",
            object_of(scope.unchecked,
                      [](const VerdictScope::Gap& gap) {
                        return Json{{"code", gap.code}, {"invariant", gap.why}, {"runs", gap.runs}};
                      })},
           {"excused", object_of(scope.excused, excuse)},
           {"requests", requests_json(scope.requests)}};
  if (!scope.bounds_ns.empty()) out["bounds_ns"] = scope.bounds_ns;
  return out;
}

}  // namespace rejoin::reports
