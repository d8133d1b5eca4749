#include "sim/app/check/report.hpp"

#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "reports/diagram.hpp"
#include "reports/html/check_page.hpp"
#include "reports/metric.hpp"
#include "reports/run/sections.hpp"
#include "reports/terminal/page.hpp"
#include "reports/values.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/terminal.hpp"

namespace rejoin::app {

namespace check_report {
namespace {

using reports::Paint;
using Violations = std::vector<const Violation*>;

Paint paint_of(const CheckedFile& checked) {
  if (checked.verdict() == "pass") return Paint::good;
  return checked.verdict() == "fail" ? Paint::bad : Paint::warn;
}

// It is wrapped only on a terminal, so that scripts find the model in the first line.
void put_headline(reports::Page& page, const CheckedFile& checked) {
  for (const std::string& line :
       split_at(wrapped_for(STDOUT_FILENO, reports::as_one_line(checked.headline())), "\n"))
    page.verbatim(line, 0, paint_of(checked));
}

// The violation with the shortest cycle is the easiest to verify by hand.
Violations shortest_cycle_first(Violations all) {
  const auto length = [](const Violation* each) {
    return each->diagram.kind == Diagram::Kind::cycle ? each->diagram.edges.size() : SIZE_MAX;
  };
  const auto shortest = std::ranges::min_element(all, {}, length);
  std::rotate(all.begin(), shortest, shortest + 1);
  return all;
}

// `G-single (2), G1c`, or nothing if all have one code.
std::string codes_of(const Violations& all) {
  TreeMap<std::string, std::uint64_t> counts;
  for (const Violation* const each : all) ++counts[each->code];
  std::string out;
  for (const auto& [code, count] : counts) {
    append_item(out, code + (count == 1 ? "" : " (" + grouped(count) + ")"));
  }
  return counts.size() > 1 ? out : "";
}

// The details of a failure, when it has the screen to itself.
void add_evidence(reports::Screen& screen, const Violations& violations) {
  constexpr std::size_t kLinesMax = 6;
  constexpr std::size_t kCycleLinesMax = 12;
  const Violation& first = *violations.front();
  const bool is_cycle = first.diagram.kind == Diagram::Kind::cycle;
  std::vector<std::string> lines = first.evidence.texts();
  const bool has_reasons = is_cycle || first.fields.contains("rules_out");
  if (lines.size() > (has_reasons ? kCycleLinesMax : kLinesMax)) {
    lines.clear();
    for (const Diagram::Edge& edge : first.diagram.edges) {
      if (is_cycle) lines.push_back(edge.says);
    }
  }
  for (std::size_t i = 0; i < std::min(lines.size(), kCycleLinesMax); ++i) {
    screen.add("- " + lines[i], {.indent = 4, .is_detail = !is_cycle});
  }
  if (lines.size() > kCycleLinesMax) {
    screen.add("- and " + count_text(lines.size() - kCycleLinesMax, "more edge"), {.indent = 4});
  }
  if (const std::string codes = codes_of(violations); !codes.empty()) {
    screen.add("Found: " + codes, {.indent = 2});
  }
}

void put_violations(reports::Page& page, const CheckedFile& checked) {
  constexpr std::size_t kShown = 3;  // and the first of every other code
  for (const auto& [group, found] : reports::by_invariant(checked.violations)) {
    page.section(group.second + ": " + reports::counted(found.size(), "time"));
    TreeMap<std::string, std::uint64_t> shown;
    std::vector<std::string> keys;
    std::size_t index = 0;
    std::size_t more = 0;
    for (const Violation* const each : shortest_cycle_first(found)) {
      const bool is_new = ++shown[each->code] == 1;
      if (++index > kShown && !is_new) {
        ++more;
        if (!each->key.empty()) keys.push_back(each->key);
        continue;
      }
      page.paragraph(each->says, 2, 2);
      for (const std::string& line : each->evidence.texts()) page.paragraph("- " + line, 4, 6);
    }
    if (more == 0) continue;
    page.paragraph(std::to_string(more) + " more" + (keys.empty() ? "" : ": " + name_ranges(keys)),
                   2, 4);
  }
}

}  // namespace
}  // namespace check_report

std::string check_summary(const std::vector<CheckedFile>& all) {
  using reports::Paint;
  reports::Screen screen(report_width(), wants_colour());
  reports::Page head(report_width(), wants_colour());
  const bool is_alone = all.size() == 1;
  std::size_t failed = 0;
  for (const CheckedFile& checked : all) {
    if (is_alone) {
      check_report::put_headline(head, checked);
      screen.add(checked.size_text(), {.paint = Paint::dim, .indent = 2});
    } else {
      // There may be no room for the notes themselves.
      screen.add(checked.headline() + (checked.diagnoses.empty() ? "" : " (with notes)"),
                 {.paint = check_report::paint_of(checked)});
    }
    const auto groups = reports::by_invariant(checked.violations);
    if (!groups.empty()) ++failed;
    for (const auto& [group, found] : groups) {
      const auto violations = check_report::shortest_cycle_first(found);
      screen.add(reports::cause_sentence(violations), {.indent = 2});
      if (is_alone && groups.size() == 1) check_report::add_evidence(screen, violations);
    }
    const std::vector<std::string> notes = checked.notes();
    for (std::size_t i = 0; i < std::min<std::size_t>(notes.size(), is_alone ? 8 : 2); ++i) {
      screen.add("Note: " + notes[i], {.paint = Paint::warn, .indent = 2, .is_detail = !is_alone});
    }
  }
  if (failed != 0) screen.add("Add -v for the full report, or --open to see it in a browser.", {});
  // With more files than rows, the first notes still get some room.
  const std::string first = head.take();
  const std::size_t rows =
      all.size() < reports::kScreenRows ? reports::kScreenRows : all.size() + 8;
  screen.fit(rows - std::min(reports::rows_on_screen(first, report_width()), rows / 2));
  return first + screen.text();
}

std::string full_report(const CheckedFile& checked) {
  reports::Page page(report_width(), wants_colour());
  check_report::put_headline(page, checked);
  page.paragraph(checked.size_text(), 0, 0, reports::Paint::dim);
  check_report::put_violations(page, checked);
  if (!checked.metrics.empty()) page.section("Metrics");
  for (const auto& [name, value] : checked.metrics)
    page.paragraph(name + ": " + reports::metric_text(name, value), 2);
  if (!checked.diagnoses.empty()) page.section("Notes");
  for (const std::string& note : checked.notes()) page.paragraph("- " + note, 2, 4);
  if (!checked.violations.empty()) {
    page.blank();
    check_report::put_headline(page, checked);
  }
  return page.take();
}

std::string html_report(const std::vector<CheckedFile>& all) {
  std::vector<reports::CheckPageFile> files;
  files.reserve(all.size());
  for (const CheckedFile& checked : all) {
    files.push_back({.file = checked.file,
                     .verdict = std::string(checked.verdict()),
                     .says = checked.outcomes(),
                     .model = join(checked.models) + (checked.is_inferred ? " (inferred)" : ""),
                     .size = checked.size_text(),
                     .violations = checked.violations,
                     .notes = checked.notes(),
                     .metrics = checked.metrics});
  }
  return reports::check_page(files, kVersion);
}

nlohmann::ordered_json to_json(const CheckedFile& checked) {
  using Json = nlohmann::ordered_json;
  Json violations = Json::array();
  for (const Violation& each : checked.violations) {
    violations.push_back(
        reports::with_diagram({{"invariant", each.invariant},
                               {"at_ns", reports::ns(each.at)},
                               {"event", each.event},
                               {"node", each.node.is_none() ? Json() : Json(to_name(each.node))},
                               {"key", each.key.empty() ? Json() : Json(each.key)},
                               {"expected", false},
                               {"says", each.says},
                               {"evidence", each.evidence.texts()},
                               {"code", each.code},
                               {"fields", each.fields}},
                              each));
  }
  return {{"file", checked.file},          {"verdict", checked.verdict()},
          {"model", join(checked.models)}, {"operations", checked.operations},
          {"keys", checked.keys},          {"violations", std::move(violations)},
          {"judged", checked.checked},     {"metrics", checked.metrics},
          {"notes", checked.notes()},      {"partial", checked.partial}};
}

}  // namespace rejoin::app
