// An explanation for a terminal: the full report, and the summary that fits on one screen.
#include <algorithm>
#include <span>

#include "model/algo.hpp"
#include "reports/explanation/explanation.hpp"

namespace rejoin::reports {
namespace explaining {
namespace {

// Of faults and of steps; JSON and the page have them all.
constexpr std::size_t kRowsMax = 12;
// The rest of the screen is left for the names of the files that were written.
constexpr std::size_t kSummaryLines = kScreenRows - 4;

void put_paragraphs(Page& page, const std::vector<std::string>& texts) {
  for (const std::string& text : texts) page.paragraph(text, 2);
}

void put_faults(Page& page, const std::vector<Explanation::Fault>& faults) {
  Table table{
      .columns = {{"step"}, {"time", Align::right}, {"fault"}, {"role"}, {"without this fault"}}};
  std::vector<std::string> others;
  for (const Explanation::Fault& fault : faults) {
    const bool matters = fault.need != Explanation::Need::unneeded;
    if (!matters && faults.size() > kRowsMax) {
      if (!fault.is_cure) others.push_back(fault.label);
      continue;
    }
    table.rows.push_back({{fault.label},
                          {fault.at ? to_seconds_text(*fault.at) : "never"},
                          {fault.what},
                          {std::string(fault.is_cure ? "cure" : need_name(fault.need)),
                           matters ? Paint::bad : Paint::dim},
                          {fault.without.says}});
  }
  if (!table.rows.empty()) {
    page.blank();
    page.table(table);
  }
  if (!others.empty()) page.paragraph("Unneeded: " + name_ranges(others) + ".", 2);
}

void put_curve(Page& page, const Explanation& all) {
  constexpr std::uint32_t kBarColumns = 30;
  Table table{{{"after event", Align::right},
               {"time", Align::right},
               {"pass", Align::right},
               {"of " + std::to_string(all.weathers)}}};
  for (std::size_t i = 0; i < all.curve.size(); ++i) {
    const Explanation::Point& point = all.curve[i];
    const auto is_like = [&](std::size_t other) {
      return all.curve[other].passed == point.passed &&
             all.curve[other].undecided == point.undecided;
    };
    if (i != 0 && i + 1 != all.curve.size() && is_like(i - 1) && is_like(i + 1)) continue;
    std::string bar((point.passed * kBarColumns + all.weathers - 1) / all.weathers, '#');
    bar.resize(kBarColumns, '.');
    if (point.undecided != 0) bar += " " + std::to_string(point.undecided) + " undecided";
    if (all.last_chance && point.event + 1 == all.last_chance->event) bar += " <- last chance";
    table.rows.push_back({{grouped(point.event)},
                          {to_seconds_text(point.at)},
                          {std::to_string(point.passed)},
                          {bar}});
  }
  page.blank();
  page.table(table);
  if (table.rows.size() < all.curve.size())
    page.paragraph("Repeated results are not shown.", 2, 2, Paint::dim);
}

void put_links(Page& page, const std::vector<Explanation::Link>& links) {
  Table table{{{"", Align::right}, {""}, {""}}};
  for (const Explanation::Link& link : links) {
    const bool is_bad = link.kind == "fault" || link.kind == "lost" || link.kind == "violation" ||
                        link.kind == "moment";
    table.rows.push_back(
        {{to_seconds_text(link.at)}, {link.kind, is_bad ? Paint::bad : Paint::dim}, {link.says}});
  }
  page.table(table);
}

// Shows at most `count` lines: the unusual ones, and then those that are nearest to the moment.
void put_log(Page& page, const Explanation::MergedLog& log, std::size_t count, std::size_t width) {
  using Line = Explanation::MergedLog::Line;
  std::vector<Line> lines = log.lines;
  const auto distance = [&log](const Line& each) {
    return std::pair(!each.is_unusual, std::chrono::abs(each.at - log.moment));
  };
  while (lines.size() > count) lines.erase(std::ranges::max_element(lines, {}, distance));
  Table table{{{"", Align::right}, {""}, {""}}};
  for (const Line& each : lines) {
    const std::string repeats = each.count == 1 ? "" : " (" + grouped(each.count) + " such lines)";
    table.rows.push_back(
        {{to_seconds_text(each.at)},
         {each.node + (each.is_unusual ? " *" : ""), each.is_unusual ? Paint::bad : Paint::dim},
         {bounded_text(each.text, 2, width * 3 / 4) + repeats}});
  }
  page.table(table);
  std::string note;
  if (algo::any_of(lines, &Line::is_unusual))
    note = "* No node logged such a line while the cluster was healthy.";
  if (const std::uint64_t omitted = log.omitted + log.lines.size() - lines.size(); omitted != 0)
    append_item(note, "Not shown: " + count_text(omitted, "other line") + '.', " ");
  if (!note.empty()) page.paragraph(note, 2, 2, Paint::dim);
}

void put_pairs(Page& page, const std::string& title, const std::vector<Explanation::Pair>& pairs) {
  if (pairs.empty()) return;
  Table table{{{title}, {"this run"}, {"counterfactual run"}}};
  std::size_t shown = 0;
  for (const Explanation::Pair& pair : pairs) {
    if (shown == kRowsMax || (pairs.size() > kRowsMax && !pair.differs)) continue;
    ++shown;
    for (std::size_t i = 0; i < std::max(pair.original.size(), pair.twin.size()); ++i) {
      const auto line = [&](const std::vector<std::string>& lines) {
        return Cell{i < lines.size() ? lines[i] : "", pair.differs ? Paint::plain : Paint::dim};
      };
      table.rows.push_back({{i == 0 ? pair.title : ""}, line(pair.original), line(pair.twin)});
    }
  }
  page.blank();
  page.table(table);
  if (shown < pairs.size())
    page.paragraph("Only the first differences are shown; --open shows all " +
                       std::to_string(pairs.size()) + ".",
                   2, 2, Paint::dim);
}

// Drops the earliest links of the least important kinds, until at most `count` are left.
std::vector<Explanation::Link> main_links(std::vector<Explanation::Link> links, std::size_t count) {
  static constexpr std::string_view kByImportance[] = {"violation", "moment", "log",      "fault",
                                                       "lost",      "copy",   "evidence", "client",
                                                       "write",     "state",  "message"};
  const auto rank = [](const auto& link) { return algo::find(kByImportance, link.kind); };
  while (links.size() > count) links.erase(std::ranges::max_element(links, {}, rank));
  return links;
}

std::string conclusions(const Explanation& all, const ExplanationWords& words,
                        const ExplanationOptions& options) {
  Screen screen(options.width, options.colour);
  screen.add(bounded_text(all.scenario, 1, options.width) + ", " + words.headline,
             {.paint = Paint::strong});
  for (const auto* texts :
       {&words.failure, &words.chain, &words.faults, &words.twin, &words.weather}) {
    if (!texts->empty()) screen.add(texts->front(), {});
  }
  if (words.failure.size() > 1)
    screen.add(join(std::span(words.failure).subspan(1), " "), {.is_detail = true});
  if (!words.notes.empty()) screen.add(join(words.notes, " "), {});
  constexpr std::size_t kConclusionRows = 24;
  screen.fit(kConclusionRows);
  return screen.text();
}

}  // namespace
}  // namespace explaining

std::string explanation_text(const Explanation& explanation, const ExplanationOptions& options) {
  const ExplanationWords words = explanation_words(explanation, options);
  Page page(options.width, options.colour);
  const auto begin = [&page](const char* title, const std::vector<std::string>& texts) {
    if (!texts.empty()) page.section(title);
    explaining::put_paragraphs(page, texts);
    return !texts.empty();
  };
  page.paragraph(explanation.scenario + ", " + words.headline, 0, 2, Paint::strong);
  explaining::put_paragraphs(page, words.failure);
  if (begin("Which faults are necessary?", words.faults))
    explaining::put_faults(page, explanation.faults);
  if (begin("When could the run still have passed?", words.weather))
    explaining::put_curve(page, explanation);
  if (!explanation.chain.links.empty()) {
    page.section("How did it happen?");
    explaining::put_paragraphs(page, words.chain);
    if (!words.chain.empty()) page.blank();
    explaining::put_links(page, links_with_moments(explanation));
  }
  if (const Explanation::MergedLog& log = explanation.chain.log; !log.lines.empty()) {
    page.section("What did the nodes log around " + to_seconds_text(log.moment) + "?");
    explaining::put_log(page, log, log.lines.size(), options.width);
  }
  if (begin("How does a counterfactual run differ?", words.twin) && explanation.twin) {
    const Explanation::Contrast& contrast = explanation.twin->contrast;
    explaining::put_pairs(page, "difference", contrast.partings);
    explaining::put_pairs(page, "step", contrast.steps);
    if (!contrast.steps.empty())
      page.paragraph("Each step lists the nodes whose state differs after it.", 2, 2, Paint::dim);
    explaining::put_pairs(page, "request", contrast.operations);
  }
  begin("Notes", words.notes);
  put_next(page, words.next);
  return page.take();
}

std::string explanation_summary(const Explanation& explanation, const ExplanationOptions& options) {
  const ExplanationWords words = explanation_words(explanation, options);
  const std::string head = explaining::conclusions(explanation, words, options);
  auto links = explaining::main_links(links_with_moments(explanation), explaining::kRowsMax);
  for (Explanation::Link& link : links)
    link.says = bounded_text(link.says, 2, options.width * 3 / 4);
  // The moments and their log lines stay, however long the conclusions are.
  const auto least = static_cast<std::size_t>(algo::count_if(links, [&](const auto& each) {
    return explanation.moments &&
           (each.kind == "moment" || each.kind == "log" || each.kind == "violation");
  }));
  return most_detailed(
      links.size(), explaining::kSummaryLines, options.width, [&](std::size_t count) {
        Page page(options.width, options.colour);
        explaining::put_links(page, explaining::main_links(links, std::max(count, least)));
        page.blank();
        if (const Explanation::MergedLog& log = explanation.chain.log; !log.lines.empty()) {
          page.paragraph("The log of all nodes around " + to_seconds_text(log.moment) + ":", 0);
          explaining::put_log(page, log, std::clamp<std::size_t>(count, 3, 8), options.width);
          page.blank();
        }
        put_next_lines(page, words.next, explanation.failure ? "Add -v for the full report." : "");
        return head + "\n" + page.take();
      });
}

}  // namespace rejoin::reports
