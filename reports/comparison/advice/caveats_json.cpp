#include "reports/comparison/advice/caveats_json.hpp"

#include <array>
#include <cstddef>

#include "reports/comparison/advice/caveats.hpp"

namespace rejoin::reports {

namespace caveat_documents {
namespace {

constexpr std::array kOutcomes = {"survived", "late", "harmed", "untested"};
constexpr std::array kHarmNames = {"", "undecided", "failure", "stale", "resurrection", "loss"};

Json result_json(const ComparisonRecord& record, const AttackedCandidate& candidate,
                 const HazardResult& result) {
  const std::string command = hazard_command(record, candidate, result);
  Json remedy;
  if (!result.remedy.empty())
    remedy = {{"settings", result.remedy}, {"command", command + " " + remedy_flags(result)}};
  return {{"hazard", result.name},
          {"outcome", kOutcomes.at(static_cast<std::size_t>(result.outcome))},
          {"harm", or_null(std::string(kHarmNames.at(static_cast<std::size_t>(result.harm))))},
          {"detail", result.detail},
          {"command", command},
          {"remedy", std::move(remedy)}};
}

Json attacked_json(const ComparisonRecord& record, const AttackedCandidate& candidate) {
  const auto result = [&](const HazardResult& each) {
    return result_json(record, candidate, each);
  };
  return {{"name", candidate.name},
          {"results", array_of(candidate.results, result)},
          {"not_tested", candidate.is_external ? Json(kUntestedExpiry) : Json()}};
}

}  // namespace
}  // namespace caveat_documents

Json caveats_json(const ComparisonRecord& record) {
  using caveat_documents::attacked_json;
  const auto attack = [&record](const Attack& each) {
    return Json{
        {"recommendation", each.condition},
        {"winner", attacked_json(record, each.winner)},
        {"alternative", each.alternative ? attacked_json(record, *each.alternative) : Json()}};
  };
  Json out = {{"hazards", array_of(record.caveats.attacks, attack)},
              {"shared_hazards", array_of(record.caveats.shared, &SharedHazard::name)},
              {"break_even", Json()},
              {"need_tombstones", Json::object()}};
  if (const std::optional<BreakEven>& size = record.caveats.break_even)
    out["break_even"] = {{"candidate", size->candidate}, {"added_keys", size->added_keys}};
  for (const auto& [incident, names] : record.caveats.tombstones)
    out["need_tombstones"][incident] = names;
  return out;
}

}  // namespace rejoin::reports
