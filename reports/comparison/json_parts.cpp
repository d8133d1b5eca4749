#include "reports/comparison/json_parts.hpp"

namespace rejoin::reports::comparison_json_parts {

namespace {

Json summary_json(const MetricSummary& summary) {
  const auto& interval = summary.interval;
  return {{"n", summary.n - summary.never},
          {"absent", summary.never},
          {"median", number(summary.median)},
          {"p10", number(summary.p10)},
          {"p90", number(summary.p90)},
          {"p99", number(summary.p99)},
          {"pairs", summary.pairs},
          {"difference", differs(summary.difference)},
          {"low", interval ? differs(interval->low) : Json()},
          {"high", interval ? differs(interval->high) : Json()},
          {"same", summary.difference && summary.same()},
          {"inconclusive", summary.inconclusive()}};
}

}  // namespace

std::string dump(const Json& json, int indent) {
  return json.dump(indent, ' ', false, Json::error_handler_t::replace) + "\n";
}

Json number(const std::optional<std::int64_t>& value) {
  return value && *value != kNever ? Json(*value) : Json();
}

Json differs(const std::optional<std::int64_t>& difference) {
  if (difference == kNever) return "inf";
  if (difference == -kNever) return "-inf";
  return number(difference);
}

Json summaries_json(const std::map<std::string, MetricSummary>& summaries) {
  Json out = Json::object();
  for (const auto& [name, summary] : summaries) out[name] = summary_json(summary);
  return out;
}

Json vary_json(const ComparisonRecord& record) {
  Json out = Json::array();
  for (const VariedPath& each : record.vary) {
    Json sizes = Json::array();
    for (const auto& size : each.sizes) sizes.push_back(size ? Json(*size) : Json());
    out.push_back({{"path", each.path}, {"values", each.values}, {"sizes", std::move(sizes)}});
  }
  return out;
}

Json fits_json(const Analysis& analysis) {
  Json out = Json::array();
  for (const FitSummary& each : analysis.fits) {
    Json fit = {{"strategy", each.strategy}, {"metric", each.metric}, {"path", each.path}};
    if (each.fit) {
      fit["exponent"] = each.fit->exponent;
      fit["low"] = each.fit->low;
      fit["high"] = each.fit->high;
      fit["off"] = each.fit->off;
      fit["left_out"] = each.fit->left_out;
    } else {
      fit["refused"] = each.fit.error();
    }
    out.push_back(std::move(fit));
  }
  return out;
}

Json cells_json(const ComparisonRecord& record) {
  Json out = Json::array();
  for (std::size_t cell = 0; cell < record.cells(); ++cell) out.push_back(record.name_of(cell));
  return out;
}

}  // namespace rejoin::reports::comparison_json_parts
