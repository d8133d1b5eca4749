#include "sim/app/flags/explore_words.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <charconv>
#include <limits>

#include "model/params.hpp"
#include "model/text/listing.hpp"
#include "sim/app/cli/meant.hpp"
#include "sim/app/outputs/out_words.hpp"

namespace rejoin::app {

namespace {

constexpr std::pair<CampaignOutKind, std::string_view> kCampaignKinds[] = {
    {CampaignOutKind::text, "text"},     {CampaignOutKind::json, "json"},
    {CampaignOutKind::jsonl, "jsonl"},   {CampaignOutKind::junit, "junit"},
    {CampaignOutKind::github, "github"}, {CampaignOutKind::html, "html"},
    {CampaignOutKind::sarif, "sarif"}};

std::optional<std::uint64_t> number_in(std::string_view text, int base = 10) {
  std::uint64_t out = 0;
  const auto [at, error] = std::from_chars(text.data(), text.data() + text.size(), out, base);
  if (error != std::errc{} || at != text.data() + text.size()) return std::nullopt;
  return out;
}

// `A..B`, both ends included.
std::optional<sim::SeedRange> seeds_in(std::string_view text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string_view::npos) return std::nullopt;
  const auto first = number_in(text.substr(0, dots));
  const auto last = number_in(text.substr(dots + 2));
  if (!first || !last || *first > *last) return std::nullopt;
  return sim::SeedRange{.first = *first, .last = *last};
}

// Text for standard error if the flag was given another word than these.
std::optional<std::string> not_one_of(const std::string& flag, const std::string& word,
                                      const std::vector<std::string>& known) {
  if (word.empty() || std::ranges::count(known, word) != 0) return std::nullopt;
  return error_text(flag + ": `" + word + "` is not valid", hint_of(word, known, "choices"));
}

}  // namespace

tl::expected<std::uint64_t, std::string> count_of(std::string_view flag, const std::string& text,
                                                  std::uint64_t otherwise, std::uint64_t most) {
  if (text.empty()) return otherwise;
  const auto is_right = [most](const std::string& word) {
    const auto other = number_in(word);
    return other && *other >= 1 && *other <= most;
  };
  if (is_right(text)) return *number_in(text);
  return tl::unexpected(
      error_text(std::string(flag) + ": `" + text + "` is not valid",
                 meant(text, is_right) + "a whole number from 1 to " + std::to_string(most)));
}

tl::expected<std::uint32_t, std::string> jobs_of(const std::string& text) {
  constexpr std::uint64_t kJobsMax = 1'024;
  const auto out = count_of("-j", text, 0, kJobsMax);
  if (!out) return tl::unexpected(out.error());
  return static_cast<std::uint32_t>(*out);
}

tl::expected<sim::SeedRange, std::string> range_of(const std::string& text) {
  if (const auto seeds = seeds_in(text)) return *seeds;
  const auto is_right = [](const std::string& other) { return seeds_in(other).has_value(); };
  const std::size_t dots = text.find("..");
  const auto first = number_in(std::string_view(text).substr(0, dots));
  const auto last =
      dots == std::string::npos ? first : number_in(std::string_view(text).substr(dots + 2));
  if (dots == std::string::npos && first && *first != 0) {
    return tl::unexpected(
        error_text("--seeds: `" + text + "` is no range",
                   "--runs " + text + " for that many seeds, or --seeds 1.." + text));
  }
  const std::string why = dots == std::string::npos ? "is no range"
                          : !first || !last         ? "is no range of seeds"
                                            : "is empty: the first seed is larger than the last";
  return tl::unexpected(error_text(
      "--seeds: `" + text + "` " + why,
      meant(text, is_right) + "A..B, the first and the last seed, as in --seeds 1..1000"));
}

std::vector<std::string> campaign_out_kinds() {
  std::vector<std::string> out;
  for (const auto& [kind, name] : kCampaignKinds) out.emplace_back(name);
  return out;
}

std::optional<std::uint64_t> seed_of(std::string_view text) {
  const auto number = [](std::string_view digits, int base) -> std::optional<std::uint64_t> {
    std::uint64_t out = 0;
    const auto [at, error] =
        std::from_chars(digits.data(), digits.data() + digits.size(), out, base);
    if (error != std::errc{} || at != digits.data() + digits.size()) return std::nullopt;
    return out;
  };
  if (const auto seed = number(text, 10)) return seed;
  constexpr std::size_t kShortest = 7;
  constexpr std::size_t kWhole = 40;   // of SHA-1
  constexpr std::size_t kDigits = 12;  // so that there are seeds enough behind it
  const auto only = [text](const char* characters) {
    return text.find_first_not_of(characters) == std::string_view::npos;
  };
  // A number that is too large is a mistake, unless it is as long as a hash.
  const bool is_hash = text.size() >= kShortest && text.size() <= kWhole &&
                       only("0123456789abcdefABCDEF") &&
                       (text.size() == kWhole || !only("0123456789"));
  if (!is_hash) return std::nullopt;
  return number(text.substr(0, kDigits), 16);
}

void declare_jobs(CLI::App& command, std::string& jobs) {
  command.add_option("-j,--jobs", jobs, "run in N processes; all cores unless said")
      ->type_name("N");
}

void declare_fuzz(CLI::App& command, ExploreWords& words) {
  command.add_option("--runs", words.runs, "run N seeds, from --seed or 1 on; 1000 unless said")
      ->type_name("N");
  command.add_option("--seeds", words.seeds, "run these seeds, both ends included")
      ->type_name("A..B");
  declare_jobs(command, words.jobs);
  command
      .add_option("--guide", words.guide,
                  "random runs each seed as it is drawn, coverage mutates the runs that showed "
                  "something rare; unless said, coverage where it is known to win")
      ->type_name("GUIDE");
  command.add_flag("-x,--exitfirst", words.stop_first, "stop at the first failure");
  command.add_option("--max-failures", words.max_failures, "stop after N failures")->type_name("N");
  command
      .add_option("--max-time", words.max_time,
                  "start no seed after this time on a real clock, such as 10m; failures are shrunk "
                  "then")
      ->type_name("TIME");
  command
      .add_option("--save-dir", words.save_dir,
                  "save failures here, and run those again that are there already; "
                  "results/fuzz/SCENARIO unless said")
      ->type_name("DIR");
  command.add_flag("--no-shrink", words.no_shrink, "save failures as they were found");
}

void declare_shrink(CLI::App& command, ExploreWords& words) {
  command.add_option("--save", words.save, "write the scenario to a file instead of printing it")
      ->type_name("FILE");
  declare_jobs(command, words.jobs);
}

void declare_hunt(CLI::App& command, ExploreWords& words) {
  command
      .add_option("--bug", words.bugs,
                  "search for this bug alone (rejoin list mutants); may be repeated")
      ->type_name("BUG")
      ->allow_extra_args(false);
  command.add_option("--runs", words.runs, "give up after N seeds; 200 unless said")
      ->type_name("N");
  command
      .add_option("--stretches", words.stretches,
                  "search N times for each bug, with other seeds; 5 unless said")
      ->type_name("N");
  command.add_option("--seed", words.first_seed, "begin with this seed; 1 unless said")
      ->type_name("N");
  command
      .add_option("--swarms", words.swarms,
                  "with (each seed leaves some faults out), without, or both; both unless said")
      ->type_name("SWARMS");
  declare_jobs(command, words.jobs);
  command.add_option("--out", words.pages, "also write a page; html=- is standard output")
      ->type_name("html[=FILE]")
      ->allow_extra_args(false);
}

tl::expected<Command, std::string> fuzz_of(Selection selection, const ExploreWords& words,
                                           const std::vector<std::string>& outs) {
  FuzzCommand out;
  if (!words.seeds.empty()) {
    if (!words.runs.empty() || selection.seed) {
      return tl::unexpected(error_text(
          "--seeds says which seeds; so does " + std::string(selection.seed ? "--seed" : "--runs"),
          "one of them"));
    }
    const auto range = range_of(words.seeds);
    if (!range) return tl::unexpected(range.error());
    out.seeds = *range;
  } else {
    constexpr std::uint64_t kMost = std::numeric_limits<std::uint64_t>::max();
    const auto runs = count_of("--runs", words.runs, 1'000, kMost);
    if (!runs) return tl::unexpected(runs.error());
    out.seeds.first = selection.seed.value_or(1);
    if (out.seeds.first > kMost - (*runs - 1)) {
      return tl::unexpected(error_text("there are not " + std::to_string(*runs) + " seeds from " +
                                       std::to_string(out.seeds.first) + " on"));
    }
    out.seeds.last = out.seeds.first + (*runs - 1);
  }
  const auto jobs = jobs_of(words.jobs);
  if (!jobs) return tl::unexpected(jobs.error());
  out.jobs = *jobs;
  if (words.stop_first && !words.max_failures.empty()) {
    return tl::unexpected(error_text("-x means --max-failures 1", "one of them"));
  }
  const auto failures = count_of("--max-failures", words.max_failures, words.stop_first ? 1 : 0,
                                 std::numeric_limits<std::uint64_t>::max());
  if (!failures) return tl::unexpected(failures.error());
  out.failures_max = *failures;
  if (!words.max_time.empty()) {
    const auto time = parse_duration(words.max_time);
    if (!time || *time <= 0ns) {
      return tl::unexpected(
          error_text("--max-time: `" + words.max_time + "` is not a time",
                     meant_duration(words.max_time) + "a duration such as 90s or 10m"));
    }
    out.time_max = std::chrono::ceil<std::chrono::milliseconds>(*time);
  }
  auto requests = outs_of<CampaignOut>(outs, kCampaignKinds, "campaigns");
  if (!requests) return tl::unexpected(requests.error());
  out.outputs = *std::move(requests);
  const auto page = std::find_if(out.outputs.begin(), out.outputs.end(), [](const auto& request) {
    return request.kind == CampaignOutKind::html;
  });
  // A page is of one campaign.
  if (page != out.outputs.end() && selection.files.size() > 1) {
    return tl::unexpected(error_text(
        "--out: a page is of one campaign, and these are " + std::to_string(selection.files.size()),
        "one file at a time"));
  }
  if (const auto wrong = not_one_of("--guide", words.guide, {"random", "coverage"})) {
    return tl::unexpected(*wrong);
  }
  if (words.guide == "random") out.guide = sim::Guide::random;
  if (words.guide == "coverage") out.guide = sim::Guide::coverage;
  out.save_dir = words.save_dir;
  out.shrinks = !words.no_shrink;
  out.selection = std::move(selection);
  return out;
}

tl::expected<Command, std::string> shrink_of(Selection selection, const ExploreWords& words) {
  if (selection.files.size() > 1) {
    return tl::unexpected(error_text("`rejoin shrink` takes one file at a time"));
  }
  const auto jobs = jobs_of(words.jobs);
  if (!jobs) return tl::unexpected(jobs.error());
  return ShrinkCommand{.selection = std::move(selection), .jobs = *jobs, .save = words.save};
}

tl::expected<Command, std::string> hunt_of(const ExploreWords& words) {
  HuntCommand out{.bugs = words.bugs};
  const auto jobs = jobs_of(words.jobs);
  if (!jobs) return tl::unexpected(jobs.error());
  out.jobs = *jobs;
  const auto runs = count_of("--runs", words.runs, out.runs, 1'000'000'000);
  if (!runs) return tl::unexpected(runs.error());
  out.runs = *runs;
  const auto stretches = count_of("--stretches", words.stretches, out.stretches, 1'000);
  if (!stretches) return tl::unexpected(stretches.error());
  out.stretches = static_cast<std::uint32_t>(*stretches);
  const auto seed = count_of("--seed", words.first_seed, 1,
                             std::numeric_limits<std::uint64_t>::max() - *runs * *stretches + 1);
  if (!seed) return tl::unexpected(seed.error());
  out.first_seed = *seed;
  if (const auto wrong = not_one_of("--swarms", words.swarms, {"with", "without", "both"})) {
    return tl::unexpected(*wrong);
  }
  if (words.swarms == "with" || words.swarms == "without") out.swarms = {words.swarms == "with"};
  const auto requests = outs_of<CampaignOut>(words.pages, kCampaignKinds, "campaigns");
  if (!requests) return tl::unexpected(requests.error());
  for (const CampaignOut& request : *requests) {
    if (request.kind != CampaignOutKind::html || !out.page.empty()) {
      return tl::unexpected(
          error_text("--out: a hunt writes one page and nothing else", "as in --out html=FILE"));
    }
    out.page = request.file.value_or("hunt.html");
  }
  return out;
}

}  // namespace rejoin::app
