#include "model/records/search_verdict.hpp"

#include <optional>

#include "model/listing.hpp"

namespace rejoin {

namespace {

bool lacks_outages(const RequestLedger& requests) {
  // An outage in the timeline does not replace those of the nemesis.
  if (requests.rules_out_outages()) return true;
  bool is_requested = false;
  for (const RequestOutcome& each : requests.outcomes) {
    if (each.is_outage && each.exercised != 0) return false;
    is_requested |= each.is_outage && !each.is_optional;
  }
  return is_requested;
}

std::optional<Diagnosis> lack_of_evidence(const SearchFindings& search) {
  const std::string anywhere = " in any " + search.unit;
  // The example has the server's reply.
  const std::string example = search.first_vacuous.empty() ? "" : "; " + search.first_vacuous;
  if (!search.never_served.empty())
    return {{"never-served", search.never_served + anywhere + example}};
  if (search.is_nemesis_idle) return {{"no-faults", "the nemesis injected no fault" + anywhere}};
  if (lacks_outages(search.requests)) {
    return {
        {"no-outages", "the file asks for outages or partitions, but none took effect" + anywhere}};
  }
  if (!search.has_checked) {
    return {{"nothing-checked",
             "no invariant was checked" + anywhere +
                 (search.has_unreached_goal ? "" : "; list invariants under `check`")}};
  }
  if (!search.only_before_faults.empty()) {
    return {{"checked-before-faults", "no " + search.unit + " checked " +
                                          search.only_before_faults +
                                          " after a fault; run more seeds, or lower `nemesis.from` "
                                          "so that faults meet the workload"}};
  }
  if (const std::string gaps = search.requests.gaps(); !gaps.empty())
    return {{"not-exercised", gaps + anywhere}};
  if (search.ran + search.incidents_ran == 0 || search.vacuous != search.ran ||
      search.incidents_passed != 0)
    return std::nullopt;
  // The report names each unreached goal, which the example would only repeat.
  return {{"no-evidence",
           "every " + search.unit + " is vacuous" + (search.has_unreached_goal ? "" : example)}};
}

}  // namespace

std::string_view to_name(SearchVerdict verdict) {
  switch (verdict) {
    case SearchVerdict::pass:
      return "pass";
    case SearchVerdict::fail:
      return "fail";
    case SearchVerdict::unknown:
      return "unknown";
    case SearchVerdict::vacuous:
      return "vacuous";
    case SearchVerdict::interrupted:
      return "interrupted";
  }
  return "?";
}

SearchConclusion decide_search(const SearchFindings& search) {
  using enum SearchVerdict;
  if (search.broke_off) return {fail, {"broke-off", "the search stopped early: " + search.stopped}};
  if (search.has_failure) return {fail, {"failed"}};
  if (search.incidents_not_run != 0) {
    return {search.is_interrupted ? interrupted : unknown,
            {"checkup-unfinished",
             "the checkup is unfinished: " + count_text(search.incidents_not_run, "incident") +
                 " did not run"}};
  }
  if (search.ran + search.incidents_ran == 0 && !search.stopped.empty()) {
    return {search.is_interrupted ? interrupted : unknown,
            {"no-result",
             "the search stopped before any " + search.unit + " had a result: " + search.stopped}};
  }
  if (search.has_undecided) return {unknown, {"undecided", search.why_undecided}};
  if (const std::optional<Diagnosis> lack = lack_of_evidence(search))
    return {vacuous, {lack->code, "the search proves nothing: " + lack->says}};
  if (search.has_unreached_goal) return {fail, {"unreached-goal"}};
  if (search.is_interrupted) return {interrupted, {"interrupted"}};
  return {pass, {"held"}};
}

}  // namespace rejoin
