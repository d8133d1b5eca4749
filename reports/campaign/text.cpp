// A search for a terminal: the full report, and the summary that fits on one screen.
#include <fmt/format.h>

#include <algorithm>

#include "model/algo.hpp"
#include "model/run_record.hpp"
#include "reports/campaign/campaign.hpp"
#include "reports/campaign/checked.hpp"
#include "reports/campaign/checkup.hpp"
#include "reports/campaign/wording.hpp"
#include "reports/requests.hpp"
#include "reports/terminal/screen.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {
namespace campaign_report {
namespace {

// The rest of the screen is left for two errors with their hints.
constexpr std::size_t kSummaryLines = kScreenRows - 4;
constexpr std::size_t kSummaryBlocks = 2;

void add_table(Page& page, const Table& table) {
  if (table.rows.empty()) return;
  page.blank();
  page.table(table);
}

void add_fields(Page& page, const Problem& problem) {
  for (std::size_t i = problem.paragraphs; i < problem.block.size(); ++i) {
    const std::string& line = problem.block[i];
    page.field(line.substr(0, line.find_last_not_of(' ', kLabelWidth - 1) + 1),
               line.substr(kLabelWidth));
  }
}

void add_block(Page& page, const Problem& problem) {
  page.section(problem.name);
  for (std::size_t i = 0; i < problem.paragraphs; ++i) page.paragraph(problem.block[i], 2, 4);
  add_fields(page, problem);
}

void add_saved(Page& page, const CampaignRecord& record) {
  using enum ReplayedFailure::Outcome;
  Table saved{{{"result"}, {"file"}}};
  for (const ReplayedFailure& each : record.replayed) {
    saved.rows.push_back(
        {{problem_of(record, each).title, each.outcome == mended ? Paint::good : Paint::bad},
         {each.file}});
  }
  if (!saved.rows.empty()) {
    const bool has_undecided = algo::any_of(record.replayed, &ReplayedFailure::was_undecided);
    page.section(has_undecided ? "Saved runs" : "Saved failures");
    page.table(saved);
  }
  for (const ReplayedFailure& each : record.replayed) {
    if (each.outcome != mended) add_block(page, problem_of(record, each));
  }
}

void add_groups(Page& page, const CampaignRecord& record, std::string_view title,
                const std::vector<FailureGroup>& groups) {
  if (groups.empty()) return;
  page.section(title);
  Table found{{{"seeds", Align::right}, {"first", Align::right}, {"signature"}}};
  const bool has_checkup = record.checkup.ran() != 0;
  if (has_checkup) found.columns.insert(found.columns.begin(), {"incidents", Align::right});
  for (const FailureGroup& each : groups) {
    std::vector<Cell>& row = found.rows.emplace_back();
    if (has_checkup) row.push_back({std::to_string(each.incidents.size())});
    row.insert(row.end(), {{grouped(each.count)},
                           {each.count == 0 ? "-" : std::to_string(each.first_seed)},
                           {each.slug}});
  }
  page.table(found);
  for (const FailureGroup& each : groups) add_block(page, problem_of(record, each));
}

std::string pairs_text(const FeatureCoverage& coverage) {
  const auto invalid = static_cast<std::uint64_t>(
      algo::count_if(coverage.pairs, [](const auto& each) { return each.second == 0; }));
  const std::string covered = grouped(std::uint64_t{coverage.pairs.size()} - invalid);
  if (coverage.untried.empty())
    return fmt::format("Covered all {} valid pairs of features; {} others contradict each other.",
                       covered, grouped(invalid));
  return fmt::format(
      "Covered {} pairs of features; {} are untried, and {} contradict each other. Any {} "
      "consecutive seeds try them all.",
      covered, grouped(std::uint64_t{coverage.untried.size()}), grouped(invalid),
      grouped(2 * std::uint64_t{coverage.pairs.size() + coverage.untried.size()}));
}

void add_features(Page& page, const FeatureCoverage& coverage) {
  Table table{
      {{"feature"}, {"seeds", Align::right}, {"paired", Align::right}, {"not yet tried with"}}};
  for (const auto& [name, seeds] : coverage.features) {
    std::uint64_t paired = 0;
    Texts untried;
    for (const auto& other : coverage.features) {
      for (const std::string& pair : {pair_name(name, other.first), pair_name(other.first, name)}) {
        if (coverage.pairs.contains(pair) && coverage.pairs.at(pair) != 0) ++paired;
        if (std::ranges::binary_search(coverage.untried, pair)) untried.push_back(other.first);
      }
    }
    table.rows.push_back(
        {{name},
         {grouped(seeds)},
         {grouped(paired)},
         {untried.size() > 3 ? counted(untried.size(), "feature") : join(untried), Paint::warn}});
  }
  add_table(page, table);
}

void add_coverage(Page& page, const CampaignRecord& record) {
  const auto cell = [](std::uint64_t count) {
    return Cell{grouped(count), count == 0 ? Paint::warn : Paint::plain};
  };
  page.section("Coverage");
  Table checks{{{"invariant"}, {"checks", Align::right}}};
  for (const auto& [name, count] : record.judged) checks.rows.push_back({{name}, cell(count)});
  page.table(checks);
  // The brief table follows the verdict.
  const CheckedReport all = checked_report(record, false);
  if (all.table.rows.size() > checked_report(record, true).table.rows.size()) {
    page.blank();
    page.paragraph(all.caption + ":", 2);
    page.table(all.table);
  }
  add_features(page, record.features);

  Table faults{{{"fault"}, {"injected", Align::right}}};
  if (!record.missed.empty()) faults.columns.push_back({"no target", Align::right});
  auto injected = record.injected;
  auto missed = record.missed;
  for (const auto& [name, count] : record.missed) injected.try_emplace(name, 0);
  for (const auto& [name, count] : injected) {
    faults.rows.push_back({{name}, cell(count), {grouped(missed[name])}});
    faults.rows.back().resize(faults.columns.size());
  }
  add_table(page, faults);

  Table phases{{{"phase of the target"}, {"faults", Align::right}, {"never injected"}}};
  for (const PhaseRow& row : phase_rows(record)) {
    const std::string never = join(row.never);
    phases.rows.push_back(
        {{row.phase}, {grouped(row.injected)}, {row.injected == 0 ? "all" : never, Paint::warn}});
  }
  add_table(page, phases);
  if (const std::string guidance = guidance_text(record); !guidance.empty()) {
    page.blank();
    page.paragraph(guidance, 2);
  }

  Table unreached{{{"no seed reached"}, {"how to reach it"}}};
  for (const Unreached& each : record.unreached) {
    unreached.rows.push_back({{each.what, Paint::warn}, {each.how}});
  }
  add_table(page, unreached);

  const Texts omissions = all_omission_sentences(record.scope.requests);
  if (!omissions.empty()) page.blank();
  for (const std::string& each : omissions) page.paragraph(each, 2, 4, Paint::warn);
}

// Failures and other files need the room, so then only the settings are worth a line.
Texts brief_omissions(const CampaignRecord& record, const CampaignTextOptions& options) {
  const bool has_room = all_groups(record).empty() && (options.files <= 2 || failed(record));
  const Texts named = never_judged(record);
  return brief_omission_sentences(record.scope, [&](const RequestOutcome& each) {
    const std::string name =
        each.kind == RequestKind::step ? "step \"" + each.name + '"' : each.name;
    return each.is_ruled_out() || (has_room && is_missed(each) && algo::count(named, name) == 0);
  });
}

// A brief verdict has a bounded length, and includes the warnings that the full report has in its
// tables.
std::string verdict_text(const CampaignRecord& record, const CampaignTextOptions& options,
                         bool brief) {
  Page page(options.width, options.colour);
  const auto add = [&](const Texts& texts, Paint paint) {
    for (const std::string& text : texts)
      page.paragraph(brief ? bounded_text(text, 2, options.width - 2) : text, 0, 2, paint);
  };
  const std::string verdict = upper_case(verdict_of(record));
  const Paint paint = verdict == "PASS" ? Paint::good : failed(record) ? Paint::bad : Paint::warn;
  const std::string subject =
      record.scenario + ", " + (record.preset.empty() ? what_ran(record) : record.preset);
  const std::string headline =
      fmt::format("{} {}, {}", verdict, brief ? bounded_text(subject, 1, options.width) : subject,
                  result_text(record));
  // The speed comes last. Its digits vary between runs, so they do not decide where the line
  // breaks.
  constexpr std::size_t kSpeedWidth = 14;
  const std::size_t room = options.width - 2;
  const std::string head = headline.substr(0, headline.rfind(", ") + 1);
  if (has_speed(record) && wrap(head, room).back().size() + kSpeedWidth > room) {
    add({head}, paint);
    page.paragraph(headline.substr(head.size() + 1), 2, 2, paint);
  } else {
    add({headline}, paint);
  }
  Texts reasons;
  if (const std::string why = why_inconclusive(record);
      !why.empty() && (verdict == "VACUOUS" || verdict == "UNKNOWN")) {
    reasons.push_back(upper_case(why.substr(0, 1)) + why.substr(1) + ".");
  }
  if (!record.stopped.empty()) {
    const bool is_only_checkup = verdict == "PASS" && record.ran == 0;
    reasons.push_back("Stopped early: " + record.stopped + "." +
                      (is_only_checkup ? " The checkup passed, but no seed had ended." : ""));
  }
  for (const std::string& name : never_judged(record)) {
    reasons.push_back((verdict == "VACUOUS" ? "Not exercised: " : "Failed: ") +
                      never_judged_text(record, name) + ".");
  }
  add(reasons, failed(record) ? Paint::bad : Paint::plain);
  add(regression_texts(record), Paint::bad);
  // These are never cut, because they end with the setting to change.
  for (const std::string& each : brief ? brief_omissions(record, options) : Texts{})
    page.paragraph(each, 0, 2, Paint::warn);
  // A failure needs the room for its cause, and several files share the screen.
  if (!brief || all_groups(record).empty()) {
    if (!record.features.pairs.empty()) add({pairs_text(record.features)}, Paint::plain);
    const CheckedReport checked = checked_report(record, true);
    const bool has_room = options.files <= 2 || checked.line.size() <= options.width;
    if (options.files == 1) {
      add_checked_table(page, checked);
    } else if (!checked.line.empty() && has_room) {
      add({checked.line}, Paint::plain);
    }
    add(checked_report(record, brief).notes, Paint::warn);
  }
  for (const std::string& each : coverage_warnings(record)) add({"Warning: " + each}, Paint::warn);
  if (brief && record.not_replayed.size() > 1) {
    add({not_replayed_text(record, false)}, Paint::warn);
  } else if (!record.not_replayed.empty()) {
    // The command stays whole, on a line of its own if necessary.
    const std::string text = not_replayed_text(record, true);
    const std::string command = deletion_text(record);
    const bool fits = text.size() + 1 + command.size() <= options.width;
    page.paragraph(fits ? text + ' ' + command : text, 0, 2, Paint::warn);
    if (!fits) page.verbatim(command, 2, Paint::warn);
  }
  if (!brief) return page.take();
  constexpr std::size_t kFaultsShown = 4;
  Texts missed;
  for (const auto& [fault, count] : record.missed)
    missed.push_back(fault + " (" + counted(count, "time") + ")");
  if (!missed.empty())
    add({"Faults skipped for lack of a target: " + first_items(missed, kFaultsShown) + "."},
        Paint::warn);
  if (const std::size_t count = record.warnings.size(); count != 0) {
    add({(count == 1 ? "Warning: " : fmt::format("Warning (1 of {}): ", count)) +
         record.warnings.front()},
        Paint::warn);
  }
  return page.take();
}

struct Entry {
  Problem problem;
  std::string line;  // stands in for the block
  bool needs_block = true;
};

// A saved failure that a seed found again has its block under that seed.
std::vector<Entry> entries_of(const CampaignRecord& record) {
  std::vector<Entry> out;
  const std::vector<FailureGroup> groups = all_groups(record);
  for (const FailureGroup& each : groups) {
    const char* const result = each.what == kUnknownFinding ? "is undecided" : "failed";
    out.push_back({problem_of(record, each),
                   fmt::format("{} {} in {}", each.slug, result, occurrences_text(each))});
  }
  for (const ReplayedFailure& each : record.replayed) {
    const Problem problem = problem_of(record, each);
    out.push_back(
        {problem, fmt::format("{} {} {}", saved_noun(each.was_undecided), each.slug, problem.title),
         each.outcome != ReplayedFailure::Outcome::mended &&
             algo::count(groups, each.slug, &FailureGroup::slug) == 0});
  }
  std::ranges::stable_partition(out, &Entry::needs_block);
  return out;
}

void put_cause(Page& page, const Problem& problem, const CampaignTextOptions& options) {
  for (std::size_t i = 0; i < problem.paragraphs; ++i)
    page.paragraph(bounded_text(problem.block[i], 3, options.width - 4), 2, 4);
}

// The first `shown` entries, of which the first `blocks` have their whole block.
std::string entries_text(const std::vector<Entry>& entries, std::size_t blocks, std::size_t shown,
                         const CampaignTextOptions& options) {
  Page page(options.width, options.colour);
  for (std::size_t i = 0; i < blocks; ++i) {
    const Problem& problem = entries[i].problem;
    page.section(problem.name);
    put_cause(page, problem, options);
    add_fields(page, problem);
  }
  if (blocks < entries.size()) page.blank();
  for (std::size_t i = blocks; i < shown; ++i) {
    page.paragraph(entries[i].line, 0, 2);
    if (entries[i].needs_block) put_cause(page, entries[i].problem, options);
  }
  if (shown < entries.size())
    page.verbatim(fmt::format("... and {} more", entries.size() - shown), 0);
  return (blocks == 0 ? "" : "\n") + page.take();
}

std::string next_text(const CampaignRecord& record, const CampaignTextOptions& options) {
  Page page(options.width, options.colour);
  std::vector<NextCommand> next;
  if (!record.groups.empty() && !record.groups.front().saved.empty()) {
    next.push_back({command_for("explain", record.groups.front().saved)});
  }
  const std::size_t count = record.unreached.size();
  const std::string more =
      count == 0 ? "" : ", with " + counted(count, "situation") + " that no seed reached";
  put_next_lines(page, next, "Add -v for the full report" + more + ".");
  return "\n" + page.take();
}

}  // namespace
}  // namespace campaign_report

std::string campaign_text(const CampaignRecord& record, const CampaignTextOptions& options) {
  Page page(options.width, options.colour);
  campaign_report::add_saved(page, record);
  campaign_report::add_checkup(page, record.checkup, options.repeats_checkup);
  campaign_report::add_groups(page, record, "Failures", record.groups);
  campaign_report::add_groups(page, record, "Undecided " + campaign_report::run_noun(record) + "s",
                              record.undecided);
  campaign_report::add_coverage(page, record);
  if (!record.warnings.empty()) page.section("Warnings (the first of each kind)");
  for (const std::string& each : record.warnings) page.paragraph("- " + each, 2, 4, Paint::warn);
  page.blank();
  return page.take() + campaign_report::verdict_text(record, options, false);
}

std::string campaign_verdict(const CampaignRecord& record, const CampaignTextOptions& options) {
  return campaign_report::verdict_text(record, options, true);
}

std::string campaign_summary(const CampaignRecord& record, const CampaignTextOptions& options) {
  const std::size_t lines = campaign_report::kSummaryLines / options.files;
  const std::string verdict = campaign_verdict(record, options);
  const std::string next = campaign_report::next_text(record, options);
  const std::vector<FailureGroup> groups = all_groups(record);
  const auto entries = campaign_report::entries_of(record);
  const auto wanted =
      static_cast<std::size_t>(algo::count(entries, true, &campaign_report::Entry::needs_block));
  const std::size_t blocks = std::min(wanted, campaign_report::kSummaryBlocks);
  const std::size_t shown = std::min(entries.size(), std::max(blocks + lines, wanted));
  const std::size_t least = std::max<std::size_t>(wanted, 1);
  const std::size_t most = shown - std::min(shown, least) + 2;
  // Causes are never cut, so they must not displace the next command either.
  const bool keeps_next =
      options.files == 1 && !entries.empty() && entries.front().problem.paragraphs > 1;
  // Give up the second block first, then the lines of fixed failures, and then the next command.
  return most_detailed(most, lines, options.width, [&](std::size_t detail) {
    // Among several files, the causes and one command stand in for the blocks.
    if (detail == 0 && options.files > 1 && !groups.empty() && !groups.front().reproduce.empty()) {
      Page causes(options.width, options.colour);
      for (std::size_t i = 0; i < wanted; ++i)
        campaign_report::put_cause(causes, entries[i].problem, options);
      return verdict + causes.take() + "  reproduce  " + groups.front().reproduce + "\n";
    }
    const std::size_t whole = detail == most ? blocks : std::min<std::size_t>(blocks, 1);
    const std::size_t count = std::min(std::max(least + detail - 1, least), shown);
    return verdict + campaign_report::entries_text(entries, whole, count, options) +
           (detail == 0 && !keeps_next ? "" : next);
  });
}

}  // namespace rejoin::reports
