#include "model/campaign_record.hpp"

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/run_record.hpp"

namespace rejoin {

std::string to_name(FailureTurn::Kind kind) {
  switch (kind) {
    case FailureTurn::Kind::found:
      return "found";
    case FailureTurn::Kind::fixed:
      return "fixed";
    case FailureTurn::Kind::returned:
      return "returned";
  }
  return {};
}

std::string FailureHistory::text() const {
  std::string out;
  for (const FailureTurn& turn : turns) {
    out += (out.empty() ? "" : ", ") + to_name(turn.kind);
    out += turn.commit.empty() ? " in campaign " + std::to_string(turn.campaign)
                               : " at " + turn.commit;
  }
  return out;
}

std::string Ext4Runs::sentence() const {
  const std::string numbers =
      std::to_string(failed) + " of " + count_text(runs, "run") + " on ext4.";
  return failed == 0
             ? "It needs a file system that is weaker than ext4: it failed in " + numbers
             : "It was found on a file system that is weaker than ext4, but it also failed in " +
                   numbers;
}

std::vector<FailureGroup> all_groups(const CampaignRecord& record) {
  std::vector<FailureGroup> out = record.groups;
  out.insert(out.end(), record.undecided.begin(), record.undecided.end());
  return out;
}

FailureHistory history_in(const CampaignRecord& record, const std::string& slug) {
  const auto known = record.history.find(slug);
  return known == record.history.end() ? FailureHistory{} : known->second;
}

std::vector<std::string> never_judged(const CampaignRecord& record) {
  std::vector<std::string> out;
  if (!record.stopped.empty() || record.is_regression) return out;
  for (const auto& [name, count] : record.judged) {
    if (count == 0 && !record.scope.undecided.contains(name)) out.push_back(name);
  }
  return out;
}

namespace {

std::string why_undecided(const CampaignRecord& record) {
  if (record.scope.undecided.empty()) return record.unfinished;
  for (const CheckupResult& each : record.checkup.incidents) {
    if (each.outcome == CheckupResult::Outcome::unknown)
      return record.scope.why_undecided() + "; the first undecided incident is " + each.name;
  }
  if (record.unknown == 0) return {};
  return record.scope.why_undecided() + "; the first undecided seed is " +
         std::to_string(record.first_unknown);
}

bool stays_undecided(const ReplayedFailure& saved) {
  using enum ReplayedFailure::Outcome;
  return saved.outcome == unknown || (saved.was_undecided && saved.outcome == no_longer_fits);
}

bool is_undecided(const CampaignRecord& record) {
  return record.unknown != 0 || !record.undecided.empty() || !record.unfinished.empty() ||
         record.checkup.count(CheckupResult::Outcome::unknown) != 0 ||
         algo::any_of(record.replayed, stays_undecided);
}

bool is_accepted_check(const RequestOutcome& request) {
  return request.kind == RequestKind::invariant && request.is_optional;
}

// The listed invariants about clients or data whose checks the faults of the nemesis never met.
std::vector<std::string> checked_only_before_faults(const CampaignRecord& record) {
  const VerdictScope& scope = record.scope;
  std::vector<std::string> out;
  if (scope.faulted_runs == 0 ||
      algo::count(scope.requests.outcomes, RequestKind::fault, &RequestOutcome::kind) == 0)
    return out;
  for (const std::string& name : record.main_checks) {
    const RequestOutcome* const request = scope.requests.find(RequestKind::invariant, name);
    if (request != nullptr && !request->is_optional && request->exercised != 0 &&
        !scope.checked_after_fault.contains(name))
      out.push_back(name);
  }
  return out;
}

bool found_failure(const CampaignRecord& record) {
  const bool still = algo::any_of(record.replayed, [](const ReplayedFailure& each) {
    return each.outcome != ReplayedFailure::Outcome::mended && !stays_undecided(each);
  });
  return record.failed != 0 || record.left_failed != 0 || !record.groups.empty() || still ||
         record.checkup.count(CheckupResult::Outcome::fail) != 0;
}

}  // namespace

SearchConclusion conclusion_of(const CampaignRecord& record) {
  SearchFindings search{
      .ran = record.ran,
      .stopped = record.stopped,
      .broke_off = record.broke_off,
      .is_interrupted = record.interrupted && record.ran <= record.last_seed - record.first_seed,
      .has_failure = found_failure(record),
      .has_undecided = is_undecided(record),
      .why_undecided = why_undecided(record),
      .incidents_ran = record.checkup.ran(),
      .incidents_passed = record.checkup.count(CheckupResult::Outcome::pass),
      .incidents_not_run = record.checkup.count(CheckupResult::Outcome::not_run)};
  if (search.incidents_ran != 0) search.unit = "run";
  // Each run of a regression file has to prove something by itself, or it counts as a failure.
  if (record.is_regression) return decide_search(search);
  search.vacuous = record.vacuous;
  search.first_vacuous = record.first_vacuous;
  search.has_checked =
      record.scope.counted_runs == 0 ||
      algo::any_of(record.scope.requests.outcomes, is_accepted_check) ||
      algo::any_of(record.judged, [](const auto& each) { return each.second != 0; });
  search.never_served = never_served(record.served);
  search.only_before_faults = join(checked_only_before_faults(record));
  search.is_nemesis_idle = record.is_nemesis_idle;
  search.requests = record.scope.requests;
  search.has_unreached_goal = !never_judged(record).empty();
  return decide_search(search);
}

std::string why_inconclusive(const CampaignRecord& record) {
  return conclusion_of(record).reason.says;
}

bool failed(const CampaignRecord& record) {
  const SearchVerdict verdict = conclusion_of(record).verdict;
  return verdict == SearchVerdict::interrupted ? record.runs() == 0
                                               : verdict != SearchVerdict::pass;
}

std::string verdict_of(const CampaignRecord& record) {
  return std::string(to_name(conclusion_of(record).verdict));
}

}  // namespace rejoin
