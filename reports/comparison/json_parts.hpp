// What the JSON of a comparison and the document of its page have in common.
//
// Invariants:
// 1. What never came about is null; a difference to it `inf`, and from it `-inf`, which JSON has no
//    numbers for and most languages read.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "reports/comparison/comparison.hpp"

namespace rejoin::reports::comparison_json_parts {

using Json = nlohmann::ordered_json;

[[nodiscard]] std::string dump(const Json& json, int indent);
[[nodiscard]] Json number(const std::optional<std::int64_t>& value);
[[nodiscard]] Json differs(const std::optional<std::int64_t>& difference);
[[nodiscard]] Json summaries_json(const std::map<std::string, MetricSummary>& summaries);
[[nodiscard]] Json vary_json(const ComparisonRecord& record);
[[nodiscard]] Json fits_json(const Analysis& analysis);
[[nodiscard]] Json cells_json(const ComparisonRecord& record);

}  // namespace rejoin::reports::comparison_json_parts
