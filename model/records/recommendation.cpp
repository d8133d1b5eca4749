#include "model/records/recommendation.hpp"

#include <cstdlib>
#include <tuple>

#include "model/tree_map.hpp"

namespace rejoin {

std::string_view to_name(CandidateRank rank) {
  switch (rank) {
    case CandidateRank::best:
      return "best";
    case CandidateRank::tied:
      return "tied";
    case CandidateRank::beaten:
      return "beaten";
    case CandidateRank::disqualified:
      return "disqualified";
  }
  return {};
}

bool RankedCandidate::is_refuted() const {
  return cost && full_size_cost &&
         std::abs(*cost - *full_size_cost) >
             std::abs(*full_size_cost) / (100 / kEstimateErrorPercent);
}

const RankedCandidate* Recommendation::qualifying(std::size_t place) const {
  const bool qualifies =
      place < candidates.size() && candidates[place].rank != CandidateRank::disqualified;
  return qualifies ? &candidates[place] : nullptr;
}

std::vector<std::string> Recommendation::winners() const {
  TreeMap<std::tuple<std::int64_t, std::size_t, std::size_t>, std::string> ordered;
  for (const RankedCandidate& each : candidates) {
    if (each.rank <= CandidateRank::tied)
      ordered[{each.tie_cost.value_or(INT64_MAX), each.strategy, each.cell}] = each.name;
  }
  std::vector<std::string> out;
  out.reserve(ordered.size());
  for (const auto& [place, name] : ordered) out.push_back(name);
  return out;
}

std::string_view to_name(Defeat::Kind kind) {
  switch (kind) {
    case Defeat::Kind::invalid_run:
      return "invalid-run";
    case Defeat::Kind::violation:
      return "violation";
    case Defeat::Kind::unmeasured:
      return "unmeasured";
    case Defeat::Kind::never:
      return "never";
    case Defeat::Kind::above_limit:
      return "above-limit";
    case Defeat::Kind::below_limit:
      return "below-limit";
    case Defeat::Kind::less_service:
      return "less-service";
    case Defeat::Kind::cost:
      return "cost";
    case Defeat::Kind::spared_fault:
      return "spared-fault";
    case Defeat::Kind::spared_load:
      return "spared-load";
  }
  return {};
}

}  // namespace rejoin
