#include "model/records/campaign_record.hpp"

#include <algorithm>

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
  if (!record.stopped.empty()) return out;
  for (const auto& [name, count] : record.judged) {
    if (count == 0 && !record.scope.undecided.contains(name)) out.push_back(name);
  }
  return out;
}

std::string why_inconclusive(const CampaignRecord& record) {
  if (record.broke_off) return "the search stopped early: " + record.stopped;
  if (record.unknown != 0 && record.groups.empty()) {
    const auto& [name, gap] = *record.scope.undecided.begin();
    return "no result for " + name + ", because " + gap.why + "; the first undecided seed is " +
           std::to_string(record.first_unknown);
  }
  const std::string never = never_served(record.served);
  if (!never.empty() && record.groups.empty()) {
    return "the search proves nothing: " + never + " in any seed";
  }
  if (record.is_nemesis_idle && record.groups.empty())
    return "the search proves nothing: the nemesis injected no fault in any seed";
  if (record.ran != 0 || record.stopped.empty()) return {};
  return "the search stopped before any seed had a result: " + record.stopped;
}

namespace {

bool stays_undecided(const ReplayedFailure& saved) {
  using enum ReplayedFailure::Outcome;
  return saved.outcome == unknown || (saved.was_undecided && saved.outcome == no_longer_fits);
}

bool is_undecided(const CampaignRecord& record) {
  return record.unknown != 0 || !record.undecided.empty() ||
         std::ranges::any_of(record.replayed, stays_undecided);
}

bool found_failure(const CampaignRecord& record) {
  const bool still =
      std::any_of(record.replayed.begin(), record.replayed.end(), [](const ReplayedFailure& each) {
        return each.outcome != ReplayedFailure::Outcome::mended && !stays_undecided(each);
      });
  return record.failed != 0 || record.left_failed != 0 || !record.groups.empty() || still;
}

}  // namespace

bool failed(const CampaignRecord& record) {
  return found_failure(record) || is_undecided(record) || !never_judged(record).empty() ||
         !why_inconclusive(record).empty();
}

std::string verdict_of(const CampaignRecord& record) {
  if (found_failure(record) || record.broke_off) return "fail";
  if (record.interrupted && record.ran == 0) return "interrupted";
  if (is_undecided(record)) return "unknown";
  if (record.is_nemesis_idle || !never_served(record.served).empty()) return "vacuous";
  if (failed(record)) return "fail";
  const bool is_short = record.ran <= record.last_seed - record.first_seed;
  return record.interrupted && is_short ? "interrupted" : "pass";
}

}  // namespace rejoin
