#include "sim/app/flags/compare_words.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <utility>

#include "model/params.hpp"
#include "sim/app/cli/meant.hpp"
#include "sim/app/flags/explore_words.hpp"
#include "sim/app/flags/sync_words.hpp"
#include "sim/app/outputs/out_words.hpp"
#include "sim/run/metrics/metrics.hpp"

namespace rejoin::app {

namespace {

constexpr std::pair<CompareOutKind, std::string_view> kCompareKinds[] = {
    {CompareOutKind::text, "text"}, {CompareOutKind::json, "json"},
    {CompareOutKind::csv, "csv"},   {CompareOutKind::markdown, "markdown"},
    {CompareOutKind::svg, "svg"},   {CompareOutKind::html, "html"}};

// More than anybody reads, and a bound on what one command starts.
constexpr std::size_t kStrategiesMax = 64;
constexpr std::size_t kCellsMax = 10'000;
constexpr std::uint64_t kSeedsMax = 1'000'000;
constexpr std::uint64_t kRunsMax = 10'000'000;

tl::expected<std::vector<std::string>, std::string> strategies_of(const std::string& text) {
  const std::string hint = "as in --sync none,rejoin-sync,hinted-handoff+merkle";
  if (text.empty()) {
    return tl::unexpected(error_text("`rejoin compare` needs --sync, --system or --vary", hint));
  }
  std::vector<std::string> names;
  for (const std::string& part : split_list(text)) {
    const std::vector<std::string> found = strategies_in(part);  // `A, B`, `A B`, `A + B`
    if (found.empty()) {
      return tl::unexpected(error_text("--sync: `" + text + "` has an empty name", hint));
    }
    names.insert(names.end(), found.begin(), found.end());
  }
  std::vector<std::string> out;
  for (std::string& name : names) {
    const bool again = std::any_of(out.begin(), out.end(), [&name](const std::string& other) {
      return normal_name(other) == normal_name(name);
    });
    if (again) return tl::unexpected(error_text("--sync: `" + name + "` twice", "each once"));
    out.push_back(std::move(name));
  }
  if (out.size() > kStrategiesMax) {
    return tl::unexpected(
        error_text("--sync: more than " + std::to_string(kStrategiesMax) + " strategies at once"));
  }
  return out;
}

tl::expected<std::vector<std::string>, std::string> systems_of(const std::string& text) {
  const std::string hint = "as in --system primary-backup,\"{ handler: ./mine }\"";
  std::vector<std::string> out;
  for (std::string name : split_list(text)) {
    name.erase(0, std::min(name.find_first_not_of(' '), name.size()));
    name.erase(name.find_last_not_of(' ') + 1);
    if (name.empty()) {
      return tl::unexpected(error_text("--system: `" + text + "` has an empty name", hint));
    }
    if (std::find(out.begin(), out.end(), name) != out.end()) {
      return tl::unexpected(error_text("--system: `" + name + "` twice", "each once"));
    }
    out.push_back(std::move(name));
  }
  return out;
}

tl::expected<std::vector<Vary>, std::string> vary_of(const std::vector<std::string>& words) {
  std::vector<Vary> out;
  for (const std::string& word : words) {
    const std::size_t equals = word.find('=');
    if (equals == std::string::npos || equals == 0) {
      return tl::unexpected(error_text("--vary: `" + word + "` is not PATH=A,B",
                                       "as in --vary timeline.back.after=10s,1m"));
    }
    Vary vary{.path = word.substr(0, equals), .values = split_list(word.substr(equals + 1))};
    for (const char* const own : {"sync", "seed", "trials"}) {
      if (normal_name(vary.path) != own) continue;
      const std::string flag = vary.path == "sync" ? "--sync A,B" : "--seeds N or A..B";
      return tl::unexpected(
          error_text("--vary: `" + vary.path + "` is what " + flag + " is for", flag));
    }
    const bool again = std::any_of(out.begin(), out.end(), [&vary](const Vary& other) {
      return normal_name(other.path) == normal_name(vary.path);
    });
    if (again) return tl::unexpected(error_text("--vary: `" + vary.path + "` twice", "each once"));
    for (std::size_t i = 0; i < vary.values.size(); ++i) {
      const std::string& value = vary.values[i];
      if (value.empty()) {
        return tl::unexpected(error_text("--vary: `" + word + "` has an empty value"));
      }
      if (std::find(vary.values.begin(), vary.values.begin() + static_cast<std::ptrdiff_t>(i),
                    value) != vary.values.begin() + static_cast<std::ptrdiff_t>(i)) {
        return tl::unexpected(error_text("--vary: `" + word + "` has `" + value + "` twice"));
      }
    }
    out.push_back(std::move(vary));
  }
  return out;
}

// N: seeds 1 to N.
tl::expected<sim::SeedRange, std::string> seeds_of(const std::string& text,
                                                   sim::SeedRange otherwise) {
  if (text.empty()) return otherwise;
  if (text.find("..") != std::string::npos) {
    auto range = range_of(text);
    if (range && (range->count() == 0 || range->count() > kSeedsMax)) {
      return tl::unexpected(error_text("--seeds: `" + text + "` are more than " +
                                       std::to_string(kSeedsMax) + " seeds"));
    }
    return range;
  }
  const auto count = count_of("--seeds", text, 0, kSeedsMax);
  if (!count) {
    const auto is_right = [](const std::string& other) {
      return other.find("..") != std::string::npos ? range_of(other).has_value()
                                                   : count_of("", other, 0, kSeedsMax).has_value();
    };
    return tl::unexpected(error_text("--seeds: `" + text + "` is not valid",
                                     meant(text, is_right) + "N, a number from 1 to " +
                                         std::to_string(kSeedsMax) + ", or A..B, both included"));
  }
  return sim::SeedRange{.first = 1, .last = *count};
}

tl::expected<std::vector<std::string>, std::string> metrics_of(const std::string& text) {
  std::vector<std::string> out;
  if (text.empty()) return out;
  std::vector<std::string> known;
  for (const sim::MetricSpec& spec : sim::metric_specs()) known.emplace_back(spec.name);
  for (const std::string& name : split_list(text)) {
    const auto found = std::find_if(known.begin(), known.end(), [&name](const std::string& each) {
      return normal_name(each) == normal_name(name);
    });
    if (found == known.end()) {
      return tl::unexpected(error_text("--metrics: there is no metric `" + name + "`",
                                       hint_of(name, known, "metrics")));
    }
    if (std::find(out.begin(), out.end(), *found) == out.end()) out.push_back(*found);
  }
  return out;
}

// They name a file of results/baselines/SCENARIO.
std::string wrong_name(std::string_view flag, const std::string& name) {
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
  constexpr std::size_t kLongest = 100;
  const bool plain = name.find_first_not_of(kPlain) == std::string::npos &&
                     !name.starts_with(".") && name.size() <= kLongest;
  if (plain) return {};
  return error_text(std::string(flag) + ": `" + name + "` is no name of a baseline",
                    "letters, digits, - _ and . not at the beginning, up to 100 of them");
}

}  // namespace

std::vector<std::string> compare_out_kinds() {
  std::vector<std::string> out;
  for (const auto& [kind, name] : kCompareKinds) out.emplace_back(name);
  return out;
}

std::string_view to_name(CompareOutKind kind) {
  for (const auto& [each, name] : kCompareKinds) {
    if (each == kind) return name;
  }
  return {};
}

std::vector<std::string> split_list(std::string_view text) {
  std::vector<std::string> out(1);
  int depth = 0;
  char quote = 0;
  for (const char c : text) {
    if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '"' || c == '\'') {
      quote = c;
    } else if (c == '{' || c == '[' || c == '(') {
      ++depth;
    } else if (c == '}' || c == ']' || c == ')') {
      --depth;
    } else if (c == ',' && depth <= 0) {
      out.emplace_back();
      continue;
    }
    out.back() += c;
  }
  return out;
}

void declare_compare(CLI::App& command, CompareWords& words) {
  command
      .add_option("--sync", words.syncs,
                  "the strategies to compare: mechanisms, presets, or several joined by +")
      ->type_name("A,B+C,...")
      ->allow_extra_args(false);
  command
      .add_option("--system", words.systems,
                  "instead: the systems to compare, as `cluster.system` has them")
      ->type_name("SYSTEM,...");
  command
      .add_option("--vary", words.vary,
                  "try each of these values of the file; repeated, every combination of them")
      ->type_name("PATH=A,B,...")
      ->allow_extra_args(false);
  command
      .add_option("--seeds", words.seeds,
                  "run N seeds, or seeds A to B, the same for each strategy; 30 unless said")
      ->type_name("N|A..B");
  declare_jobs(command, words.jobs);
  command
      .add_option("--reference", words.reference,
                  "show differences from this strategy; the first one unless said")
      ->type_name("A");
  command
      .add_option("--metrics", words.metrics,
                  "show these metrics (rejoin list metrics) instead of costs and wrong answers")
      ->type_name("A,B,...");
  command
      .add_option("--save-baseline", words.save_baseline,
                  "save the results below results/baselines/, to compare with later")
      ->type_name("NAME");
  command
      .add_option("--baseline", words.baseline,
                  "compare with saved results, and exit with 1 when something got worse")
      ->type_name("NAME");
  command
      .add_option(
          "--out", words.outs,
          "also write a report: text, json, csv, markdown, svg or html. The ending of a file "
          "says which: --out page.html. KIND=- is standard output; without a file it goes "
          "below results/")
      ->type_name("KIND[=FILE]")
      ->allow_extra_args(false);
}

tl::expected<Command, std::string> compare_of(Selection selection, const CompareWords& words) {
  if (selection.files.size() > 1) {
    return tl::unexpected(error_text("`rejoin compare` takes one file at a time"));
  }
  CompareCommand out;
  std::string syncs;
  for (const std::string& word : words.syncs) syncs += (syncs.empty() ? "" : " ") + word;
  if (!syncs.empty() && !words.systems.empty()) {
    return tl::unexpected(error_text("--sync and --system: what is compared is one or the other",
                                     "sync strategies are those of the built-in node"));
  }
  if (!words.systems.empty()) {
    out.flag = "--system";
  } else if (syncs.empty() && !words.vary.empty()) {
    out.flag = "";  // the file's own, with one value and another
  }
  auto strategies = out.flag == "--system" ? systems_of(words.systems)
                    : out.flag.empty()     ? std::vector<std::string>{""}
                                           : strategies_of(syncs);
  if (!strategies) return tl::unexpected(strategies.error());
  out.strategies = *std::move(strategies);
  auto vary = vary_of(words.vary);
  if (!vary) return tl::unexpected(vary.error());
  out.vary = *std::move(vary);
  const auto seeds = seeds_of(words.seeds, out.seeds);
  if (!seeds) return tl::unexpected(seeds.error());
  out.seeds = *seeds;
  std::uint64_t cells = 1;
  for (const Vary& each : out.vary) cells = std::min(cells * each.values.size(), kCellsMax + 1);
  if (cells > kCellsMax || cells * out.seeds.count() * out.strategies.size() > kRunsMax) {
    return tl::unexpected(error_text("this takes more than " + std::to_string(kRunsMax) +
                                         " runs, or " + std::to_string(kCellsMax) + " cells",
                                     "give --vary fewer values, or run fewer seeds"));
  }
  const auto jobs = jobs_of(words.jobs);
  if (!jobs) return tl::unexpected(jobs.error());
  out.jobs = *jobs;
  auto metrics = metrics_of(words.metrics);
  if (!metrics) return tl::unexpected(metrics.error());
  out.metrics = *std::move(metrics);
  for (const auto& [flag, name] : {std::pair{"--save-baseline", &words.save_baseline},
                                   std::pair{"--baseline", &words.baseline}}) {
    const std::string wrong = wrong_name(flag, *name);
    if (!wrong.empty()) return tl::unexpected(wrong);
  }
  out.reference = words.reference;
  const bool known =
      out.reference.empty() ||
      std::any_of(out.strategies.begin(), out.strategies.end(), [&out](const std::string& name) {
        return normal_name(name) == normal_name(out.reference);
      });
  if (!known) {
    return tl::unexpected(error_text("--reference: `" + out.reference + "` is not compared",
                                     hint_of(out.reference, out.strategies, "strategies")));
  }
  out.save_baseline = words.save_baseline;
  out.baseline = words.baseline;
  auto requests = outs_of<CompareOut>(words.outs, kCompareKinds, "comparisons");
  if (!requests) return tl::unexpected(requests.error());
  out.outputs = *std::move(requests);
  out.selection = std::move(selection);
  out.selection.sync.reset();  // --sync here is a list
  return out;
}

}  // namespace rejoin::app
