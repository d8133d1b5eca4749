#include "model/campaign_record.hpp"

#include <algorithm>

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

FailureHistory history_in(const CampaignRecord& record, const std::string& slug) {
  const auto known = record.history.find(slug);
  return known == record.history.end() ? FailureHistory{} : known->second;
}

std::vector<std::string> never_judged(const CampaignRecord& record) {
  std::vector<std::string> out;
  if (!record.stopped.empty()) return out;
  for (const auto& [name, count] : record.judged) {
    if (count == 0) out.push_back(name);
  }
  return out;
}

std::string why_inconclusive(const CampaignRecord& record) {
  if (record.broke_off) return "the search broke off: " + record.stopped;
  if (record.ran != 0 || record.stopped.empty()) return {};
  return "the search stopped without the result of any seed: " + record.stopped;
}

bool failed(const CampaignRecord& record) {
  const bool still = std::any_of(
      record.replayed.begin(), record.replayed.end(),
      [](const ReplayedFailure& each) { return each.outcome != ReplayedFailure::Outcome::mended; });
  return record.failed != 0 || record.left_failed != 0 || !record.groups.empty() || still ||
         !never_judged(record).empty() || !why_inconclusive(record).empty();
}

}  // namespace rejoin
