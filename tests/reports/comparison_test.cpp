// What a comparison comes to, and its reports, from records that were written by hand.
#include "reports/comparison/comparison.hpp"
#include "model/algo.hpp"
#include "model/tree_map.hpp"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "model/random.hpp"
#include "reports/comparison/words.hpp"
#include "reports/terminal/screen.hpp"
#include "sim/explore/compare/ranking.hpp"

namespace rejoin::reports::comparison_test {
namespace {

using nlohmann::json;

bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

ComparedRun run_of(std::int64_t bytes, std::int64_t stale_ns) {
  ComparedRun out;
  out.end = RunEnd::whole;
  out.verdict = Verdict::pass;
  out.metrics = {{"repair_bytes", bytes},
                 {"stale_key_ns", stale_ns},
                 {"converged_after_ns", 1'000'000'000},
                 {"stale_copies_max", 8},
                 {"unavailable_ns", 0}};
  out.length = std::chrono::milliseconds(4);
  out.lags = {{"down", 0}, {"back", 8}, {"settled", 0}};
  out.staleness = {.slot = std::chrono::milliseconds(1), .copies_ns = {0, 8'000'000, 1'000'000, 0}};
  return out;
}

// Eight seeds: `none` sends nothing and stays stale, `copy` sends 10,000 bytes and a little,
// `tree` sometimes more than `copy` and sometimes less.
ComparisonRecord hand_comparison() {
  ComparisonRecord out;
  out.rejoin = "0.1.0";
  out.scenario = "hand";
  out.file = "scenarios/hand.yaml";
  out.strategies = {"copy", "none", "tree"};
  out.first_seed = 3;
  out.seeds = 8;
  out.seeds_asked = 8;
  out.help = {{"repair_bytes", "on the wire, for repairs"}};
  for (std::int64_t i = 0; i < 8; ++i) out.runs.push_back(run_of(10'000 + i, 5'000'000'000 + i));
  for (std::int64_t i = 0; i < 8; ++i) {
    ComparedRun run = run_of(0, 60'000'000'000);
    run.metrics["converged_after_ns"] = std::nullopt;
    run.broken = {{"replicas-converge", false}};
    run.verdict = Verdict::fail;
    run.lags.back().copies = 8;
    out.runs.push_back(run);
  }
  for (std::int64_t i = 0; i < 8; ++i) {
    out.runs.push_back(run_of(10'000 + i + (i % 2 == 0 ? 50 : -50), 6'000'000'000));
  }
  return out;
}

ComparisonBaseline baseline_of(const ComparisonRecord& record) {
  const auto saved = read_baseline(baseline_json(record));
  REQUIRE(saved.has_value());
  CHECK(saved->scenario == record.scenario);
  ComparisonBaseline out = saved->baseline;
  out.name = "before";
  return out;
}

const BaselineSummary& figure(const Analysis& analysis, const std::string& strategy,
                              const std::string& metric) {
  const auto found = algo::find_if(analysis.baseline, [&](const BaselineSummary& each) {
    return each.strategy == strategy && each.metric == metric;
  });
  REQUIRE(found != analysis.baseline.end());
  return *found;
}

}  // namespace

TEST_CASE("differences are paired by seed, and inconclusive where their interval holds 0") {
  const Analysis analysis = analyse(hand_comparison());
  const MetricSummary& none = analysis.strategies[1].all.metrics.at("repair_bytes");
  CHECK(none.pairs == 8);
  CHECK(*none.difference == -10'003);
  REQUIRE(none.interval.has_value());
  CHECK(none.interval->high < 0);
  CHECK_FALSE(none.inconclusive());
  const MetricSummary& tree = analysis.strategies[2].all.metrics.at("repair_bytes");
  CHECK(tree.interval == Interval{-50, 50});
  CHECK(tree.inconclusive());
  CHECK_FALSE(analysis.strategies[0].all.metrics.at("repair_bytes").difference.has_value());
  CHECK_FALSE(analysis.failed);  // what broke was not promised
}

TEST_CASE("what never converged is worse than any, and so it is in differences") {
  const Analysis analysis = analyse(hand_comparison());
  const MetricSummary& none = analysis.strategies[1].all.metrics.at("converged_after_ns");
  CHECK(none.median == kNever);
  CHECK(none.never == 8);
  CHECK(none.pairs == 8);
  CHECK(none.difference == kNever);
  CHECK(none.interval == Interval{kNever, kNever});
  ComparisonRecord turned = hand_comparison();
  turned.reference = 1;
  const Analysis other = analyse(turned);
  const MetricSummary& copy = other.strategies[0].all.metrics.at("converged_after_ns");
  CHECK(copy.difference == -kNever);
  CHECK(has(comparison_text(turned, other, {}), "never in 8 of 8"));
}

TEST_CASE("who never converges is said not to, and not only shown as slow") {
  ComparisonRecord record = hand_comparison();
  std::string text = comparison_text(record, analyse(record), {.width = 400});
  CHECK(has(text, "none never converged in 8 of 8 runs: "));
  CHECK_FALSE(has(text, "copy never converged"));
  CHECK_FALSE(has(text, "Hints repair neither"));
  for (ComparedRun& run : record.runs) {
    run.metrics["hints_stored"] = 30;
    run.metrics["members_removed"] = 1;
  }
  const Analysis analysis = analyse(record);
  CHECK(has(comparison_text(record, analysis, {.width = 400}),
            "Hints repair neither a removed node"));
  CHECK(has(comparison_markdown(record, analysis), "none never converged in 8 of 8 runs: "));
}

// What a strategy costs with one value says nothing of what it costs with another.
TEST_CASE("what was varied has a row a value, and is not pooled") {
  ComparisonRecord record = hand_comparison();
  record.vary = {{.path = "client.write",
                  .values = {"one", "all"},
                  .sizes = {std::nullopt, std::nullopt},
                  .had_by = {}}};
  std::vector<ComparedRun> runs;
  for (std::size_t strategy = 0; strategy < 3; ++strategy) {
    for (const std::int64_t bytes : {1'000, 9'000}) {
      for (int seed = 0; seed < 8; ++seed) runs.push_back(run_of(bytes, 5'000'000'000));
    }
  }
  record.runs = runs;
  const Analysis analysis = analyse(record);
  const std::vector<OutcomeRow> rows = rows_of(record, analysis);
  REQUIRE(rows.size() == 6);
  CHECK(rows[0].cell == "one");
  CHECK(rows[0].outcome->metrics.at("repair_bytes").median == 1'000);
  CHECK(rows[1].cell == "all");
  CHECK(rows[1].outcome->metrics.at("repair_bytes").median == 9'000);
}

TEST_CASE("the front is of those whom nobody beats beyond doubt") {
  const Analysis analysis = analyse(hand_comparison());
  CHECK(analysis.strategies[0].all.front);        // less stale than the others
  CHECK(analysis.strategies[1].all.front);        // it costs nothing
  CHECK_FALSE(analysis.strategies[2].all.front);  // copy is less stale, and costs no more
}

TEST_CASE("a run in which a step never fired says nothing, and fails the comparison") {
  ComparisonRecord record = hand_comparison();
  record.runs[2] = {};
  record.runs[2].end = RunEnd::cut_short;
  record.runs[2].says = "step back never fired";
  const Analysis analysis = analyse(record);
  CHECK(analysis.failed);
  CHECK(analysis.strategies[0].all.metrics.at("repair_bytes").n == 7);
  CHECK(analysis.strategies[1].all.metrics.at("repair_bytes").pairs == 7);
  CHECK_FALSE(analysis.strategies[0].all.front);
  CHECK(has(comparison_text(record, analysis, {}), "CUT SHORT (1 run)"));
  CHECK(has(comparison_text(record, analysis, {}), "seed 5: step back never fired"));
}

TEST_CASE("curves are medians over time, of slots that fit the longest run") {
  ComparisonRecord record = hand_comparison();
  record.runs[0].staleness = {.slot = std::chrono::milliseconds(2),
                              .copies_ns = {8'000'000, 1'000'000, 0}};
  record.runs[0].length = std::chrono::milliseconds(6);
  const Analysis analysis = analyse(record);
  CHECK(analysis.slot == std::chrono::milliseconds(2));
  // Half of a slot with 8 copies, then half of one with 1.
  CHECK(analysis.strategies[1].all.curve == std::vector<std::uint64_t>{4'000, 500});
  CHECK(analysis.strategies[0].all.curve == std::vector<std::uint64_t>{4'000, 500, 0});
  CHECK(has(comparison_text(record, analysis, {}), "over time"));
}

TEST_CASE("a broken promise fails, and so do a death and a missed threshold") {
  ComparisonRecord record = hand_comparison();
  record.runs[9].broken[0].promised = true;
  CHECK(analyse(record).failed);
  CHECK(has(comparison_text(record, analyse(record), {}),
            "none violated replicas-converge in 1 run, although it guarantees it"));
  CHECK(has(comparison_json(record, analyse(record)),
            "none promises replicas-converge and broke it in 1 run"));

  record = hand_comparison();
  record.runs[17] = {};
  record.runs[17].says = "the process died: signal 6";
  CHECK(analyse(record).failed);
  CHECK(has(comparison_text(record, analyse(record), {}), "seed 4: the process died: signal 6"));

  record = hand_comparison();
  record.thresholds = {{.metric = "repair_bytes", .at_most = 10'000}};
  const Analysis missed = analyse(record);
  CHECK(missed.failed);
  REQUIRE(missed.thresholds.size() == 3);
  CHECK_FALSE(missed.thresholds[0].held);
  CHECK(missed.thresholds[0].actual == 10'003);
  CHECK(missed.thresholds[1].held);
  record.thresholds = {{.metric = "converged_after_ns", .at_most = 1'000'000'000'000}};
  const Analysis never = analyse(record);
  CHECK(never.thresholds[0].held);
  CHECK_FALSE(never.thresholds[1].held);
  record.thresholds = {{.metric = "repair_bytes", .at_most = 0, .strategies = {"riak"}}};
  CHECK_FALSE(analyse(record).failed);
  CHECK(has(comparison_text(record, analyse(record), {}), "repair_bytes of riak was not compared"));
}

TEST_CASE("who broke a promise is not on the front, and keeps nobody off it") {
  ComparisonRecord record = hand_comparison();
  // As cheap as the tree, and never stale: none of the others is on the front beside it.
  for (std::size_t i = 0; i < 8; ++i) {
    ComparedRun& copy = record.runs[i];
    copy.metrics["repair_bytes"] = 0;
    copy.metrics["stale_key_ns"] = 0;
  }
  const Analysis honest = analyse(record);
  CHECK(honest.strategies[0].all.front);
  CHECK_FALSE(honest.strategies[1].all.front);
  CHECK_FALSE(honest.strategies[2].all.front);
  record.runs[3].broken = {{"no-resurrection", true}};
  const Analysis broke = analyse(record);
  CHECK_FALSE(broke.strategies[0].all.front);
  CHECK(broke.strategies[1].all.front);
  CHECK(broke.strategies[2].all.front);
}

TEST_CASE("what was promised and broke is told apart from what nobody promised") {
  ComparisonRecord record = hand_comparison();
  for (std::size_t i = 8; i < 11; ++i) record.runs[i].broken[0].promised = true;
  const Outcome none = analyse(record).strategies[1].all;
  CHECK(broken_promises(none) == "replicas-converge (3 runs)");
  CHECK(broken_besides(none) == "replicas-converge (5 runs)");
  const Outcome copy = analyse(record).strategies[0].all;
  CHECK(broken_promises(copy).empty());
  CHECK(broken_besides(copy).empty());
  record = hand_comparison();
  CHECK(broken_besides(analyse(record).strategies[1].all) == "replicas-converge (all runs)");
}

TEST_CASE("of most metrics it is known whether less is better, or more") {
  CHECK(better_of("repair_bytes") == Better::less);
  CHECK(better_of("stale_reads") == Better::less);
  CHECK(better_of("operations_per_s") == Better::more);
  CHECK(better_of("members_removed") == Better::neither);
}

TEST_CASE("against a baseline: the same, better, worse, and what cannot be told") {
  ComparisonRecord record = hand_comparison();
  record.baseline = baseline_of(record);
  const Analysis same = analyse(record);
  CHECK_FALSE(same.failed);
  for (const BaselineSummary& each : same.baseline) CHECK(each.change == Change::same);

  for (std::size_t i = 0; i < 8; ++i) *record.runs[i].metrics["repair_bytes"] += 1'000;
  for (std::size_t i = 0; i < 8; ++i) *record.runs[i].metrics["stale_key_ns"] += 50;
  for (std::size_t i = 8; i < 16; ++i) record.runs[i].metrics["converged_after_ns"] = 1;
  for (std::size_t i = 16; i < 24; ++i) {
    *record.runs[i].metrics["repair_bytes"] += i % 2 == 0 ? 4'000 : -4'000;
  }
  const Analysis changed = analyse(record);
  CHECK(changed.failed);
  CHECK(figure(changed, "copy", "repair_bytes").change == Change::worse);
  CHECK(figure(changed, "copy", "stale_key_ns").change == Change::slight);
  CHECK(figure(changed, "none", "converged_after_ns").change == Change::better);
  CHECK(figure(changed, "tree", "repair_bytes").change == Change::inconclusive);
  CHECK(has(comparison_text(record, changed, {}), "inconclusive at 8"));
}

TEST_CASE("against a baseline: what was always 0 and is not in many seeds is worse") {
  ComparisonRecord record = hand_comparison();
  const std::size_t seeds = 30;
  record.strategies = {"copy"};
  record.seeds = record.seeds_asked = seeds;
  record.runs.assign(seeds, run_of(10'000, 5));
  record.baseline = baseline_of(record);
  for (std::size_t i = 0; i < 12; ++i) record.runs[i].metrics["unavailable_ns"] = 7;
  const Analysis changed = analyse(record);
  CHECK(figure(changed, "copy", "unavailable_ns").change == Change::worse);
  CHECK(changed.failed);
  CHECK(has(comparison_text(record, changed, {}), "+7ns in the 12 seeds that changed"));
  // Of 10,000 one more in as many: that is no matter.
  for (std::size_t i = 0; i < 12; ++i) {
    record.runs[i].metrics["unavailable_ns"] = 0;
    ++*record.runs[i].metrics["repair_bytes"];
  }
  CHECK(figure(analyse(record), "copy", "repair_bytes").change == Change::slight);
}

TEST_CASE("against a baseline: from converged to never is worse") {
  ComparisonRecord record = hand_comparison();
  record.baseline = baseline_of(record);
  for (std::size_t i = 0; i < 8; ++i) record.runs[i].metrics["converged_after_ns"] = std::nullopt;
  const Analysis changed = analyse(record);
  CHECK(changed.failed);
  CHECK(figure(changed, "copy", "converged_after_ns").change == Change::worse);
}

TEST_CASE("against a baseline: chance raises an alarm in few comparisons, however many figures" *
          doctest::test_suite("extended")) {
  // Both are draws of the same: a change that only reshuffles what happens.
  std::size_t alarms = 0;
  constexpr std::uint64_t kComparisons = 100;
  for (std::uint64_t n = 0; n < kComparisons; ++n) {
    ComparisonRecord record = hand_comparison();
    std::uint64_t drawn = 0;
    const auto shuffle = [&] {
      for (ComparedRun& run : record.runs) {
        for (auto& [name, value] : run.metrics) {
          value = static_cast<std::int64_t>(
              below(draw({.seed = 5, .domain = Domain::pick, .who = n, .what = drawn++}), 100'000));
        }
      }
    };
    shuffle();
    record.baseline = baseline_of(record);
    shuffle();
    alarms += analyse(record).failed ? 1U : 0U;
  }
  CHECK(alarms <= 8);
}

TEST_CASE("a baseline of an older version opens, and a corrected metric is no regression") {
  ComparisonRecord record = hand_comparison();
  for (ComparedRun& run : record.runs) run.digest = "1234";
  json file = json::parse(baseline_json(record));
  file.erase("metrics_version");
  for (json& run : file["runs"]) {
    run["metrics"].erase("stale_copies_max");
    run["metrics"]["converged_after_ns"] = 0;
  }
  record.baseline = read_baseline(file.dump()).value().baseline;
  const Analysis same = analyse(record);
  CHECK_FALSE(same.failed);
  const std::string text = comparison_text(record, same, {.width = 400});
  CHECK(has(text, "converged_after_ns, min_copies,"));
  CHECK(has(text, "does not have the metric stale_copies_max"));
  CHECK(has(text, "Save the baseline again"));
  for (std::size_t i = 0; i < 8; ++i) record.runs[i].metrics["repair_bytes"] = 1 << 30;
  CHECK(figure(analyse(record), "copy", "repair_bytes").change == Change::worse);
}

TEST_CASE("the interval of an exponent follows Student's t beyond 30 degrees of freedom") {
  // 41 seeds whose exponents have a mean of 2 and a standard deviation of 1.
  std::vector<std::vector<Sample>> seeds;
  for (int i = 0; i <= 40; ++i) {
    const std::int64_t factor = i == 40 ? 100 : i % 2 == 0 ? 10 : 1'000;
    seeds.push_back({{1, 1}, {10, factor}, {100, factor * factor}});
  }
  CHECK(fit_growth(seeds).value().high == doctest::Approx(2.316));  // 2 + 2.021 / sqrt(41)
}

TEST_CASE("a damaged baseline is refused, whatever is wrong with it") {
  const std::string good = baseline_json(hand_comparison());
  for (std::size_t cut = 0; cut < good.size() - 2; cut += 97) {
    CHECK_FALSE(read_baseline(good.substr(0, cut)).has_value());
  }
  json file = json::parse(good);
  file["seeds"] = 9'000'000'000'000'000'000ULL;
  CHECK_FALSE(read_baseline(file.dump()).has_value());
  file = json::parse(good);
  file["strategies"] = json::array();
  CHECK_FALSE(read_baseline(file.dump()).has_value());
  file = json::parse(good);
  file["runs"][0]["metrics"]["repair_bytes"] = "many";
  CHECK_FALSE(read_baseline(file.dump()).has_value());
}

TEST_CASE("of systems nothing is said that only sync strategies have") {
  ComparisonRecord record = hand_comparison();
  record.subject = "system";
  record.runs.front().broken = {{"linearizable", true}};
  const Analysis analysis = analyse(record);
  for (const std::string& text :
       {comparison_text(record, analysis, {}), comparison_text(record, analysis, {.max_lines = 31}),
        comparison_markdown(record, analysis)}) {
    CAPTURE(text);
    CHECK(has(text, "3 systems"));
    CHECK(has(text, "copy violated linearizable in 1 run"));
    for (const char* const of_strategies : {"strateg", "promise", "guarantee", "Pareto"}) {
      CHECK_FALSE(has(text, of_strategies));
    }
  }
  CHECK(json::parse(comparison_page(record, analysis)).at("subject") == "system");
}

TEST_CASE("times are in the unit that their table names, also where all medians are 0") {
  ComparisonRecord record = hand_comparison();
  record.runs[0].metrics["unavailable_ns"] = 2'500'000'000;
  record.runs[1].metrics["unavailable_ns"] = 2'500'000'000;
  const std::string text = comparison_text(record, analyse(record), {});
  CHECK(has(text, "time unavailable, s"));
  CHECK(has(text, " 0..2.50 "));
}

TEST_CASE("lines of the text fit a terminal of 80 columns, and one of 120") {
  const ComparisonRecord record = hand_comparison();
  const Analysis analysis = analyse(record);
  for (const std::size_t width : {80U, 120U}) {
    std::istringstream text(comparison_text(record, analysis, {.colour = false, .width = width}));
    for (std::string line; std::getline(text, line);) {
      if (line.find("rejoin ") != std::string::npos) continue;  // commands are copied as they are
      CHECK_MESSAGE(line.size() <= width + 12, line);           // blocks take three bytes each
    }
  }
  CHECK(has(comparison_text(record, analysis, {}), "inconclusive at 8 seeds"));
}

TEST_CASE("the short comparison gives the verdict, the answer, one table and a command") {
  ComparisonRecord record = hand_comparison();
  record.recommendations = sim::recommend(record);
  const std::string text = comparison_text(record, analyse(record), {.max_lines = 31});
  INFO(text);
  CHECK(text.starts_with("PASS hand: 3 strategies, 8 seeds (3..10)\nGoal: minimize repair"));
  CHECK(has(text, "Best: copy and tree (tied)"));
  CHECK(has(text, "copy, none (did not always converge)."));
  CHECK(has(text, "none never converged in 8 of 8 runs"));
  CHECK(has(text, "Violated, but not guaranteed: replicas-converge (none)."));
  CHECK_FALSE(has(text, "Not shown"));
  CHECK(text.ends_with("--sync copy,none,tree --seeds 3..10 -v\n"));
}

TEST_CASE("the short comparison keeps every row, and every kind of failure and warning") {
  ComparisonRecord record = hand_comparison();
  const std::vector<ComparedRun> eight(record.runs.begin() + 8, record.runs.begin() + 16);
  record.vary = {{"timeline.back.after", {"1s", "2s", "4s"}, {1, 2, 4}}};
  record.strategies.clear();
  record.runs.clear();
  for (int s = 0; s < 30; ++s) {
    record.strategies.push_back("strategy-" + std::to_string(s));
    for (int cell = 0; cell < 3; ++cell)
      record.runs.insert(record.runs.end(), eight.begin(), eight.end());
  }
  record.baseline = baseline_of(record);
  record.baseline->strategies.back() = "another";
  record.stopped = "interrupted";
  record.thresholds = {{.metric = "stale_key_ns", .at_most = 1},
                       {.metric = "repair_bytes", .at_most = 0, .strategies = {"riak"}}};
  for (std::size_t i = 0; i < 8; ++i) record.runs[i].metrics["repair_bytes"] = 1'000;
  for (std::size_t i = 24; i < record.runs.size(); i += 24) {
    record.runs[i].broken.push_back({"no-resurrection", true});
    record.runs[i + 1] = {};
    for (int word = 0; word < 200; ++word) record.runs[i + 1].says += "word ";
  }
  const Analysis analysis = analyse(record);
  for (const std::size_t height : {24U, 31U}) {
    std::string text = comparison_text(record, analysis, {.max_lines = height});
    INFO(text);
    CHECK(rows_on_screen(text, 100) > 90);
    CHECK_FALSE(has(text, " ..."));
    // A phrase may be wrapped.
    for (auto at = text.find("\n  "); at != std::string::npos; at = text.find("\n  ", at)) {
      text.erase(at, 2);
    }
    for (const char* const part :
         {"FAIL hand", "did not end", "violated no-resurrection", "missed a threshold",
          "under strategy-29 did not end", "worse than the baseline", "Stopped after",
          "never converged", "not guaranteed", "Threshold not checked", "no runs of strategy-29",
          "rejoin run scenarios/hand.yaml --sync strategy-1 "}) {
      CHECK_MESSAGE(has(text, part), std::string(part));
    }
  }
}

TEST_CASE("fits are by path, and refused where there are too few sizes") {
  ComparisonRecord record;
  record.scenario = "hand";
  record.strategies = {"copy"};
  record.vary = {{"keys", {"10", "100", "1000"}, {10, 100, 1000}}};
  record.seeds = 1;
  for (const std::int64_t keys : {10, 100, 1000}) record.runs.push_back(run_of(70 * keys, 1));
  const Analysis analysis = analyse(record);
  const auto bytes = algo::find_if(
      analysis.fits, [](const FitSummary& fit) { return fit.metric == "repair_bytes"; });
  REQUIRE(bytes != analysis.fits.end());
  CHECK(bytes->fit->exponent == doctest::Approx(1));
  record.vary[0].values.pop_back();
  record.vary[0].sizes.pop_back();
  record.runs.pop_back();
  CHECK(has(comparison_text(record, analyse(record), {}), "a fit takes 3 sizes"));
}

TEST_CASE("CSV has as many fields in each row, and quotes what would be more") {
  ComparisonRecord record = hand_comparison();
  record.scenario = "a \"name\", with commas";
  const std::string csv = comparison_csv(record);
  CHECK(has(csv, "\"a \"\"name\"\", with commas\""));
  std::size_t rows = 0;
  TreeSet<std::size_t> widths;
  std::size_t fields = 1;
  bool quoted = false;
  for (std::size_t i = 0; i < csv.size(); ++i) {
    if (csv[i] == '"') quoted = !quoted;
    if (csv[i] == ',' && !quoted) ++fields;
    if (csv[i] != '\n' || quoted) continue;
    CHECK(csv[i - 1] == '\r');
    widths.insert(fields);
    fields = 1;
    ++rows;
  }
  CHECK(rows == 1 + 24);
  CHECK(widths.size() == 1);
}

TEST_CASE("Markdown tables have as many cells in each row, and no cell ends its row early") {
  ComparisonRecord record = hand_comparison();
  record.strategies[2] = "tree|odd";
  const std::string text = comparison_markdown(record, analyse(record));
  CHECK(has(text, "tree\\|odd"));
  TreeSet<std::size_t> widths;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("|")) continue;
    std::size_t pipes = 0;
    for (std::size_t i = 0; i < line.size(); ++i) {
      pipes += line[i] == '|' && (i == 0 || line[i - 1] != '\\') ? 1U : 0U;
    }
    widths.insert(pipes);
  }
  CHECK(widths.size() == 1);
}

TEST_CASE("the SVG is well-formed, and holds nothing that a name brings in") {
  ComparisonRecord record = hand_comparison();
  record.strategies[2] = "a<b>&\"c\"";
  const std::string svg = comparison_svg(record, analyse(record));
  CHECK(has(svg, "a&lt;b&gt;&amp;&quot;c&quot;"));
  CHECK_FALSE(has(svg, "a<b"));
  CHECK_FALSE(has(svg, "nan"));
  CHECK_FALSE(has(svg, "inf"));
  // Every element that opens is closed, in order.
  std::vector<std::string> open;
  for (std::size_t at = svg.find('<', 5); at != std::string::npos; at = svg.find('<', at + 1)) {
    const std::size_t end = svg.find('>', at);
    REQUIRE(end != std::string::npos);
    const std::string tag = svg.substr(at + 1, end - at - 1);
    CHECK(tag.find('<') == std::string::npos);
    if (tag.ends_with("/")) continue;
    if (tag.starts_with("/")) {
      REQUIRE(!open.empty());
      CHECK(tag.substr(1) == open.back());
      open.pop_back();
    } else {
      open.push_back(tag.substr(0, tag.find(' ')));
    }
  }
  CHECK(open.empty());
}

TEST_CASE("the page gets all that its document asks for, and no number where there is none") {
  ComparisonRecord record = hand_comparison();
  record.thresholds = {{.metric = "repair_bytes", .at_most = 10'000}};
  record.baseline = baseline_of(record);
  const json page = json::parse(comparison_page(record, analyse(record)));
  CHECK(page.at("units").at("repair_bytes") == "bytes");
  CHECK(page.at("kind") == "comparison");
  CHECK(page.at("verdict") == "fail");
  CHECK(page.at("reasons").size() == 1);
  CHECK(page.at("thresholds").size() == 3);
  CHECK(page.at("baseline").at("name") == "before");
  CHECK(page.at("strategies").size() == 3);
  for (const json& strategy : page.at("strategies")) {
    CHECK(strategy.at("points").size() == 8);
    CHECK(strategy.at("points")[0].at("command").get<std::string>().ends_with(" --open"));
    CHECK(strategy.at("cells").at(0).at("curve").at("copies").size() == 4);
  }
  const json& copy = page.at("strategies")[0].at("cells").at(0).at("summary");
  const json& none = page.at("strategies")[1].at("cells").at(0).at("summary");
  CHECK(copy.at("repair_bytes").at("difference").is_null());
  CHECK(none.at("repair_bytes").at("difference") == -10'003);
  CHECK(none.at("converged_after_ns").at("median").is_null());
  CHECK(none.at("converged_after_ns").at("absent") == 8);
  CHECK(none.at("converged_after_ns").at("difference") == "inf");
}

}  // namespace rejoin::reports::comparison_test
