#include "reports/comparison/advice/settings.hpp"

#include <fmt/format.h>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/tree_map.hpp"
#include "reports/shell_word.hpp"

namespace rejoin::reports {

namespace {

// Returns the varied values that belong to the candidate, and not to its condition.
std::vector<CandidateSetting> varied_parameters(const ComparisonRecord& record,
                                                const RankedCandidate& candidate) {
  std::vector<CandidateSetting> out;
  const std::vector<std::string> values = record.values_of(candidate.cell);
  for (std::size_t i = 0; i < values.size(); ++i) {
    const VariedPath& varied = record.vary[i];
    if (varied.is_had_by(candidate.strategy) && !same_name(varied.path, kIncidentPath) &&
        algo::count(record.recommendations.paths, varied.path) == 0)
      out.push_back({varied.path, values[i]});
  }
  return out;
}

std::string settings_of(const ComparisonRecord& record, const RankedCandidate& winner) {
  const std::string& name = record.strategies[winner.strategy];
  std::string flags = "--set " + shell_word("candidate=" + name);
  std::string settings;
  for (const auto& [path, value] : record.candidate_settings[winner.strategy])
    append_item(settings, fmt::format("{}={}", path, value));
  for (const auto& [path, value] : varied_parameters(record, winner)) {
    append_item(settings, fmt::format("{}={}", path, value));
    flags += " --set " + shell_word(fmt::format("{}={}", path, value));
  }
  return fmt::format("Settings of {} ({}): {}{}.", name, flags,
                     settings.empty() ? "those of the scenario" : settings,
                     record.all_flags.empty() ? "" : ", and then your --set flags");
}

}  // namespace

std::vector<std::string> settings_sentences(const ComparisonRecord& record) {
  std::vector<std::string> out;
  if (record.candidate_settings.empty()) return out;
  TreeSet<std::string> described;
  for (const Recommendation& condition : record.recommendations.conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      if (each.rank <= CandidateRank::tied && described.insert(each.name).second)
        out.push_back(settings_of(record, each));
    }
  }
  return out;
}

}  // namespace rejoin::reports
