#include "reports/comparison/reasons_json.hpp"

#include "reports/comparison/comparison.hpp"
#include "reports/comparison/defeats.hpp"
#include "reports/comparison/reruns.hpp"

namespace rejoin::reports {

namespace reason_members {
namespace {

Json finite(std::optional<std::int64_t> value) {
  return value && *value != kNever ? Json(*value) : Json();
}

Json changes_json(const std::vector<SettingChange>& changes) {
  Json out = Json::object();
  for (const SettingChange& each : changes) out[each.path] = each.to;
  return out;
}

}  // namespace
}  // namespace reason_members

Json time_json(const std::optional<TimeSplit>& split) {
  if (!split) return {};
  return {{"detection_ns", split->has_detection ? Json(split->detection.count()) : Json()},
          {"waiting_ns", split->waiting.count()},
          {"transfer_ns", split->transfer.count()}};
}

Json bottlenecks_json(const ComparisonRecord& record, const RankedCandidate& candidate) {
  Json out = Json::array();
  for (const RankedCandidate& part : candidate.parts()) {
    for (const Bottleneck* const each : bottlenecks_of(record, part)) {
      out.push_back({{"setting", each->changes.front().path},
                     {"value", or_null(each->changes.front().from)},
                     {"says", bottleneck_words(*each)},
                     {"changes", reason_members::changes_json(each->changes)},
                     {"step", each->step},
                     {"cell", each->cell},
                     {"seed", each->seed},
                     {"metric", or_null(each->metric)},
                     {"invariant", or_null(each->invariant)},
                     {"before", reason_members::finite(each->before)},
                     {"after", reason_members::finite(each->after)}});
    }
  }
  return out;
}

Json rematch_json(const ComparisonRecord& record, const RankedCandidate& candidate) {
  const Rematch* const rematch = rematch_of(record, candidate);
  if (rematch == nullptr) return {};
  return {{"changes", reason_members::changes_json(rematch->changes)},
          {"rank", to_name(rematch->result.rank)},
          {"cost", reason_members::finite(rematch->result.cost)},
          {"why", defeat_words(record.goal, rematch->result)},
          {"seeds", rematch->result.seeds},
          {"winners", rematch->winners},
          {"changes_winner", changes_winner(record, *rematch)}};
}

}  // namespace rejoin::reports
