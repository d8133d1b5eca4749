#include "reports/diagram.hpp"

namespace rejoin::reports {

Json with_diagram(Json object, const Violation& violation) {
  const Diagram& diagram = violation.diagram;
  if (diagram.kind == Diagram::Kind::none) return object;
  const auto item_json = [](const Diagram::Item& item) {
    return Json{{"name", item.name}, {"process", item.process},  {"lines", item.lines},
                {"call", item.call}, {"end", or_null(item.end)}, {"culprit", item.is_culprit}};
  };
  const auto edge_json = [](const Diagram::Edge& edge) {
    return Json{{"from", edge.from}, {"to", edge.to}, {"kind", edge.kind}, {"says", edge.says}};
  };
  if (violation.fields.contains("anomaly")) object["anomaly"] = violation.fields.at("anomaly");
  object["diagram"] = {{"kind", diagram.kind == Diagram::Kind::cycle ? "cycle" : "timeline"},
                       {"items", array_of(diagram.items, item_json)},
                       {"edges", array_of(diagram.edges, edge_json)}};
  return object;
}

}  // namespace rejoin::reports
