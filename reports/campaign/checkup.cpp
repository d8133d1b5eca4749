#include "reports/campaign/checkup.hpp"
#include "model/algo.hpp"
#include "model/text/strings.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rejoin::reports {

namespace checkup_words {
namespace {

using enum CheckupResult::Outcome;

struct Words {
  const char* word;
  const char* name;
  Paint paint;
};

Words words_of(CheckupResult::Outcome outcome) {
  switch (outcome) {
    case pass:
      return {"ok", "pass", Paint::good};
    case fail:
      return {"FAIL", "fail", Paint::bad};
    case unknown:
      return {"UNKNOWN", "unknown", Paint::bad};
    case vacuous:
      return {"VACUOUS", "vacuous", Paint::warn};
    case left_out:
      return {"left out", "left-out", Paint::dim};
    case not_run:
      break;
  }
  return {"not run", "not-run", Paint::warn};
}

std::string padded_story(const CheckupResult& result, std::size_t story_width) {
  constexpr std::size_t kStoryWidthMin = 40;
  const std::string story = as_one_line(result.story);
  const std::size_t width = display_width(story);
  return story + std::string(std::max({kStoryWidthMin, story_width, width}) - width + 2, ' ');
}

}  // namespace
}  // namespace checkup_words

std::string checkup_line(const CheckupResult& result, const CheckupLayout& layout) {
  if (result.outcome == CheckupResult::Outcome::left_out) return {};
  const checkup_words::Words words = checkup_words::words_of(result.outcome);
  Page painted(0, layout.colour);
  painted.verbatim(words.word, 0, words.paint);
  std::string word = painted.take();
  word.pop_back();  // the line break
  const std::string story = "  " + checkup_words::padded_story(result, layout.story_width);
  const std::string harm = as_one_line(result.brief);
  if (harm.empty()) return story + word + '\n';
  if (layout.width == 0 || display_width(story + words.word + "  " + harm) <= layout.width)
    return story + word + "  " + harm + '\n';
  Page below(layout.width, false);
  below.paragraph(harm, 4, 4);
  return story + word + '\n' + below.take();
}

std::string left_out_text(const CheckupRecord& checkup, bool is_verbose) {
  const std::uint64_t count = checkup.count(CheckupResult::Outcome::left_out);
  if (count == 0) return {};
  return fmt::format("Left out: {} that the file does not tolerate or that {} not apply{}.",
                     counted(count, "incident"), count == 1 ? "does" : "do",
                     is_verbose ? "" : " (-v says why)");
}

namespace campaign_report {

std::string outcome_word(CheckupResult::Outcome outcome) {
  return checkup_words::words_of(outcome).word;
}

std::string outcome_name(CheckupResult::Outcome outcome) {
  return checkup_words::words_of(outcome).name;
}

std::string reason_of(const CheckupResult& result) {
  if (result.outcome == CheckupResult::Outcome::not_run)
    return "The search stopped before it had a result.";
  if (result.outcome != CheckupResult::Outcome::left_out)
    return result.says.empty() || result.says.ends_with('.') ? result.says : result.says + '.';
  return "It is left out because " + result.brief + '.' +
         (result.says.empty() ? "" : " To change that, " + result.says + '.');
}

std::string checkup_totals(const CheckupRecord& checkup) {
  using enum CheckupResult::Outcome;
  if (checkup.count(left_out) == checkup.incidents.size()) return {};
  std::string out = fmt::format("{} of {} failed", grouped(checkup.count(fail)),
                                counted(checkup.ran(), "incident"));
  const auto add = [&](CheckupResult::Outcome outcome, std::string_view words) {
    if (const std::uint64_t count = checkup.count(outcome); count != 0)
      out += fmt::format(", {} {}", grouped(count), words);
  };
  add(unknown, "undecided");
  add(vacuous, "proved nothing");
  add(not_run, "more did not run");
  return out;
}

void add_checkup(Page& page, const CheckupRecord& checkup, bool with_lines) {
  using enum CheckupResult::Outcome;
  const auto has_details = [](const CheckupResult& each) {
    return each.outcome != pass && each.outcome != not_run;
  };
  const auto& all = checkup.incidents;
  if (all.empty() || (!with_lines && algo::none_of(all, has_details))) return;
  page.section(with_lines ? "Checkup" : "Details of the checkup");
  CheckupLayout layout{.width = page.width()};
  for (const CheckupResult& each : all) {
    if (each.outcome != left_out)
      layout.story_width = std::max(layout.story_width, display_width(each.story));
  }
  for (const CheckupResult& each : all) {
    const std::string line = with_lines ? checkup_line(each, layout) : "";
    for (const std::string& part : split_at(line, "\n")) {
      if (!part.empty()) page.verbatim(part.substr(2), 2);
    }
  }
  if (with_lines && algo::any_of(all, has_details)) page.blank();
  for (const CheckupResult& each : all) {
    if (!has_details(each)) continue;
    page.paragraph(fmt::format("{} ({}): {}", each.name, each.story, reason_of(each)), 2, 4);
    if (!each.command.empty()) page.verbatim(each.command, 4);
  }
}

}  // namespace campaign_report
}  // namespace rejoin::reports
