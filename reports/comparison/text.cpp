// A comparison for a terminal: the short report and the full one.
//
// Invariants of the short report:
// 1. Every kind of failure and of warning appears at least once, however little room there is.
// 2. It has every result row, and says how many metrics and sentences it omits.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <limits>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/advice/advice.hpp"
#include "reports/comparison/advice/caveats.hpp"
#include "reports/comparison/advice/settings.hpp"
#include "reports/comparison/breakdown.hpp"
#include "reports/comparison/omissions.hpp"
#include "reports/comparison/reruns.hpp"
#include "reports/comparison/tables.hpp"
#include "reports/terminal/screen.hpp"

namespace rejoin::reports {

namespace {

class ComparisonText {
 public:
  // `detail` limits the number of sentences of each kind.
  ComparisonText(const ComparisonRecord& record, const Analysis& analysis,
                 const ComparisonTextOptions& options,
                 std::size_t detail = std::numeric_limits<std::size_t>::max())
      : record_(record),
        analysis_(analysis),
        width_(options.width),
        detail_(detail),
        page_(options.width, options.colour) {}

  std::string full() {
    verdict();
    if (!record_.about.empty()) page_.paragraph(record_.about);
    omissions(detail_);
    unmeasured();
    for (const auto& [title, table, notes] : full_sections(record_, analysis_)) {
      page_.section(title);
      if (!table.rows.empty()) page_.table(table);
      for (const Cell& note : notes) page_.paragraph(note.text, 2, 2, note.paint);
    }
    std::vector<NextCommand> next = reproductions();
    for (NextCommand& each : risk_commands(record_)) next.push_back(std::move(each));
    next.push_back({compare_command(record_) + " --out html --out markdown",
                    "Write an HTML report, and a table for a pull request."});
    put_next(page_, next);
    page_.blank();
    verdict();
    return page_.take();
  }

  std::string brief() {
    verdict();
    omissions(2);
    if (record_.goal.is_asked) {
      candidates();
    } else {
      answer();
    }
    judgements();
    if (!record_.goal.is_asked || !record_.metrics.empty()) {
      page_.blank();
      table();
    }
    page_.blank();
    warnings();
    // The harm of a built-in winner is clear from its hazard, but that of a system needs a look.
    if (algo::any_of(record_.caveats.attacks,
                     [](const Attack& each) { return each.winner.is_external; }))
      put_next_lines(page_, risk_commands(record_));
    const std::vector<NextCommand> failures = reproductions();
    const std::string again = compare_command(record_) + " -v";
    const char* const hint = "Add -v for the full report, with confidence intervals.";
    if (analysis_.failed && !failures.empty()) {
      put_next_lines(page_, {failures.front()}, hint);
    } else if (again.size() <= 3 * width_) {
      put_next_lines(page_, {{.command = again, .label = "full report"}});
    } else {
      put_next_lines(page_, {}, hint);
    }
    return page_.take();
  }

 private:
  static constexpr std::size_t kDetailPerSentence = 8;
  static constexpr std::size_t kMetricColumns = 5;

  void say(const std::string& text, Paint paint = Paint::plain, const std::string& ending = "") {
    const bool is_full = detail_ == std::numeric_limits<std::size_t>::max();
    page_.paragraph(is_full ? text : bounded_text(text, 2, width_ - 2) + ending, 0, 2, paint);
  }

  void say_some(const std::vector<std::string>& sentences, Paint paint) {
    say_some(sentences, paint, detail_ / kDetailPerSentence);
  }

  // The first sentence, and up to `more` others.
  void say_some(const std::vector<std::string>& sentences, Paint paint, std::size_t more) {
    const std::size_t shown = std::min(sentences.size(), 1 + more);
    for (std::size_t i = 0; i < shown; ++i) {
      const std::size_t omitted = i + 1 == shown ? sentences.size() - shown : 0;
      say(sentences[i], paint, omitted == 0 ? "" : fmt::format(" [{} more with -v]", omitted));
    }
  }

  void verdict() {
    say(headline_of(record_, analysis_), analysis_.failed ? Paint::bad : Paint::good);
    TreeMap<FailureReason::Kind, std::vector<std::string>> reasons;
    for (const auto& why : reasons_of(record_, analysis_))
      reasons[why.kind].push_back("- " + why.text);
    for (const auto& [kind, sentences] : reasons) say_some(sentences, Paint::bad, sentences.size());
    if (!record_.stopped.empty()) say(stopped_text(record_), Paint::warn);
  }

  // A sentence is never cut, because it ends with the setting to change.
  void omissions(std::size_t most) { say_whole(comparison_omissions(record_), most, Paint::warn); }

  void say_whole(std::vector<std::string> sentences, std::size_t most, Paint paint) {
    if (sentences.size() > most) {
      sentences[most - 1] += fmt::format(" [{} more with -v]", sentences.size() - most);
      sentences.resize(most);
    }
    for (const std::string& each : sentences) page_.paragraph(each, 0, 2, paint);
  }

  void unmeasured() {
    for (const std::string& each : unmeasured_sentences(record_))
      page_.paragraph(each, 0, 2, Paint::warn);
  }

  void recommendation() {
    const Recommendations& all = analysis_.recommendations;
    say(goal_sentence(record_.goal));
    page_.paragraph(advice_sentence(record_), 0, 2, Paint::strong);
    page_.blank();
    page_.table(advice_table(record_));
    page_.paragraph(costs_sentence(all), 2, 2, Paint::dim);
    const std::vector<std::string> losers = loser_sentences(record_);
    if (!losers.empty()) page_.blank();
    say_some(losers, Paint::plain, detail_ / 2);
    say_whole(rematch_sentences(record_, /*only_wins=*/true), 1, Paint::plain);
    caveats();
  }

  void caveats() {
    for (const auto& sentences : {hazard_sentences(record_), shared_hazard_sentences(record_),
                                  assumption_sentences(record_)})
      say_whole(sentences, record_.goal.is_asked ? 2 : 1, Paint::plain);
  }

  void candidates() {
    const Recommendations& all = analysis_.recommendations;
    page_.paragraph(goal_sentence(record_.goal), 0, 2);
    page_.paragraph(advice_sentence(record_), 0, 2, Paint::strong);
    page_.blank();
    const bool is_matrix = !all.incidents.empty();
    page_.table(is_matrix ? matrix_table(record_)
                          : candidates_table(record_, analysis_, all.conditions));
    page_.paragraph(is_matrix ? matrix_caption(record_) : candidates_caption(record_), 2, 2,
                    Paint::dim);
    if (!record_.confirmations.empty()) {
      page_.blank();
      page_.table(advice_table(record_));
    }
    std::vector<std::string> sentences = settings_sentences(record_);
    if (sentences.size() > 1 && record_.recommendations.conditions.size() == 1)
      sentences.resize(1);  // The others are tied with it.
    if (sentences.size() > 1)
      sentences = {"Run a winner with --set candidate=NAME; -v shows the settings of each."};
    for (std::string& each : loser_sentences(record_)) sentences.push_back(std::move(each));
    if (!sentences.empty()) page_.blank();
    for (const std::string& sentence : sentences) page_.paragraph(sentence, 0, 2);
    const std::size_t wins = rematch_sentences(record_, /*only_wins=*/true).size();
    say_whole(rematch_sentences(record_), wins > 1 ? 2 : 1, Paint::plain);
    caveats();
    // A matrix has too many causes for one screen. That of the closest candidate comes first.
    if (is_matrix && algo::all_of(all.conditions, &Recommendation::best)) return;
    say_some(why_sentences(record_, /*once=*/true), Paint::plain, is_matrix ? 0 : 1);
  }

  void answer() {
    if (!analysis_.recommendations.conditions.empty()) {
      recommendation();
      page_.blank();
    }
    const bool systems = compares_systems(record_);
    std::vector<std::string> best;
    for (const StrategySummary& strategy : analysis_.strategies) {
      std::size_t cells = 0;
      for (std::size_t cell = 0; cell < record_.cells(); ++cell) {
        cells += (systems ? strategy.in(cell).kept_its_word() : strategy.in(cell).front) ? 1U : 0U;
      }
      if (cells == 0) continue;
      best.push_back(strategy.name);
      if (cells < record_.cells())
        best.back() += fmt::format(" (in {})", counted(cells, "configuration"));
      if (!systems && strategy.all.of("converged_after_ns").never != 0) {
        best.back() += " (did not always converge)";
      }
    }
    if (!best.empty() && (systems || record_.strategies.size() > 1)) {
      const std::string title = systems ? "No violations" : "Best trade-offs (*, the Pareto front)";
      say(title + ": " + join(best) + ".", Paint::strong);
    }
    std::vector<std::string> growth;
    for (const FitSummary& each : analysis_.fits) {
      if (!each.fit || each.metric != analysis_.metrics[0] || each.path != record_.vary[0].path)
        continue;
      const std::string caveats = fit_caveats(*each.fit);
      growth.push_back(fmt::format("{} n^{:.2f}{}", each.strategy, each.fit->exponent,
                                   caveats.empty() ? "" : " (" + caveats + ")"));
    }
    if (!growth.empty()) {
      say(fmt::format("Growth of {} with {}: {}.", metric_words(analysis_.metrics[0]),
                      record_.vary[0].path, fmt::join(growth, ", ")));
    }
  }

  void judgements() {
    if (const std::size_t all = analysis_.thresholds.size(); all != 0) {
      say(fmt::format("Thresholds met: {} of {}.",
                      algo::count(analysis_.thresholds, true, &ThresholdSummary::held), all));
    }
    if (record_.baseline)
      say("Baseline " + record_.baseline->name + ": " + baseline_tally(analysis_));
  }

  // Rows are comparable only within a configuration, so they are grouped by it.
  void table() {
    std::vector<OutcomeRow> rows = rows_of(record_, analysis_);
    algo::stable_sort(rows, {}, &OutcomeRow::index);
    std::vector<std::string> metrics =
        record_.metrics.empty() ? main_metrics(record_) : record_.metrics;
    if (record_.metrics.empty()) metrics.resize(std::min(metrics.size(), kMetricColumns));
    page_.table(narrow_table(record_, rows, metrics));
    std::string note = "Values are medians.";
    if (const std::size_t shown = metrics.size(); shown < analysis_.metrics.size()) {
      note += " Not shown: " + counted(analysis_.metrics.size() - shown, "more metric") + ".";
    }
    page_.paragraph(note, 2, 2, Paint::dim);
  }

  [[nodiscard]] bool asks_for(const std::string& metric) const {
    const Goal& goal = record_.goal;
    return goal.minimize == metric || algo::count(record_.metrics, metric) != 0 ||
           algo::count(goal.require, metric, &Requirement::metric) != 0;
  }

  // Then the matrix has already shown its harm.
  [[nodiscard]] bool is_disqualified_in_matrix(const std::string& strategy) const {
    for (const Recommendation& condition : analysis_.recommendations.conditions) {
      for (const RankedCandidate& each : condition.candidates) {
        if (record_.strategies[each.strategy] == strategy &&
            each.rank != CandidateRank::disqualified)
          return false;
      }
    }
    return !analysis_.recommendations.incidents.empty();
  }

  void warnings() {
    unmeasured();
    for (const std::string& warning : advice_warnings(record_))
      page_.paragraph(warning, 0, 2, Paint::warn);
    if (asks_for("unavailable_ns")) {
      page_.paragraph("Time unavailable omits the first second of a wait that succeeds.", 0, 2,
                      Paint::dim);
    }
    if (record_.seeds < kPairsForInterval && (!record_.is_raced || !record_.stopped.empty())) {
      say(fmt::format(
              "Differences may be due to chance: too few seeds. An interval needs {} seeds.",
              kPairsForInterval),
          Paint::warn);
    }
    // A recommendation has already said which candidates do not converge.
    if (!record_.goal.is_asked) say_some(convergence_warnings(analysis_), Paint::warn);
    TreeMap<std::string, std::vector<std::string>> violators;
    for (const StrategySummary& strategy : analysis_.strategies) {
      if (is_disqualified_in_matrix(strategy.name)) continue;
      for (const BrokenSummary& each : strategy.all.broken) {
        if (each.runs != each.promised) violators[each.invariant].push_back(strategy.name);
      }
    }
    std::vector<std::string> list;
    for (const auto& [invariant, names] : violators) {
      const bool by_all = names.size() > 1 && names.size() == record_.strategies.size();
      list.push_back(invariant + " (" + (by_all ? "all" : join(names)) + ")");
    }
    if (!list.empty() && !compares_systems(record_))
      say("Violated, but not guaranteed: " + join(list) + ".", Paint::warn);
    say_some(skipped_thresholds(analysis_), Paint::warn);
    // The note on an older baseline is the last one, and the one that must not be cut.
    std::vector<std::string> gaps = baseline_gaps(analysis_);
    std::ranges::reverse(gaps);
    say_some(gaps, Paint::warn);
  }

  // Commands that repeat a run that failed the comparison, each with its purpose. If there is no
  // such run, one that violated an invariant that was not guaranteed.
  [[nodiscard]] std::vector<NextCommand> reproductions() const {
    std::vector<NextCommand> out;
    for (std::size_t s = 0; s < record_.strategies.size(); ++s) {
      const Outcome& all = analysis_.strategies[s].all;
      const auto worst = std::ranges::max_element(all.broken, {}, &BrokenSummary::promised);
      if (worst != all.broken.end() &&
          (worst->promised != 0 || (!analysis_.failed && out.empty()))) {
        out.push_back({command_of(record_, s, worst->first_cell, worst->first_seed),
                       "Reproduce the violation of " + worst->invariant + ".", "reproduce"});
      } else if (!all.failed.empty()) {
        const RunPosition at = first_ending(record_, s, all.failed.begin()->first);
        out.push_back(
            {command_of(record_, s, at.cell, at.seed), "Reproduce an invalid run.", "reproduce"});
      }
    }
    return out;
  }

  const ComparisonRecord& record_;
  const Analysis& analysis_;
  std::size_t width_;
  std::size_t detail_;
  Page page_;
};

}  // namespace

std::string comparison_text(const ComparisonRecord& record, const Analysis& analysis,
                            const ComparisonTextOptions& options) {
  if (!options.max_lines) return ComparisonText(record, analysis, options).full();
  const std::size_t lines = *options.max_lines;
  if (record.goal.is_asked) return ComparisonText(record, analysis, options, lines).brief();
  return most_detailed(lines, lines, options.width, [&](std::size_t detail) {
    return ComparisonText(record, analysis, options, detail).brief();
  });
}

}  // namespace rejoin::reports
