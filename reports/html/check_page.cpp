#include "reports/html/check_page.hpp"

#include <algorithm>

#include "model/check.hpp"
#include "reports/diagram.hpp"
#include "reports/html/html.hpp"
#include "reports/run/units.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

namespace check_page_parts {
namespace {

constexpr std::size_t kViolationsMax = 300;  // of one file

Json violation_json(const Violation& violation) {
  return with_diagram({{"invariant", violation.invariant},
                       {"code", violation.code},
                       {"code", violation.code},
                       {"key", or_null(violation.key)},
                       {"says", violation.says},
                       {"evidence", violation.evidence.texts()}},
                      violation);
}

Json file_json(const CheckPageFile& checked) {
  const std::size_t shown = std::min(checked.violations.size(), kViolationsMax);
  return {{"file", checked.file},
          {"verdict", checked.verdict},
          {"says", checked.says},
          {"model", checked.model},
          {"size", checked.size},
          {"violations", array_of(checked.violations.first(shown), violation_json)},
          {"hidden_violations", checked.violations.size() - shown},
          {"notes", checked.notes},
          {"metrics", checked.metrics}};
}

}  // namespace
}  // namespace check_page_parts

std::string check_page(const std::vector<CheckPageFile>& files, std::string_view version) {
  CHECK_THAT(!files.empty());
  const std::string title = files.size() == 1 ? files.front().file : counted(files.size(), "file");
  Json out{{"kind", "check"},
           {"rejoin", version},
           {"file", title},
           {"files", array_of(files, check_page_parts::file_json)}};
  for (const CheckPageFile& file : files) add_units(out, file.metrics);
  return html_page(title, dumped(out));
}

}  // namespace rejoin::reports
