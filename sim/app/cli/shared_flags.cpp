#include "sim/app/cli/shared_flags.hpp"

#include <unistd.h>

#include <algorithm>
#include <limits>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "sim/app/cli/maelstrom_flags.hpp"
#include "sim/app/cli/strategies.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::app {

namespace shared_flags {
namespace {

// The scenario in the first example of a command that has one.
std::string example_file(const std::string& command) {
  for (const CommandSpec::Example& example : Commands::find(command)->examples) {
    const Words words = split_at(example.words, " ");
    if (words.size() > 1 && !sim::builtins_named(words[1]).empty())
      return std::string(example.words.substr(command.size() + 1));
  }
  return "t0-t5";
}

}  // namespace
}  // namespace shared_flags

Flag file_argument(std::string help) {
  return Flag{"FILE", "", std::move(help)}.repeatable().completed_by(complete_scenarios);
}

Flag set_values_flag() {
  return Flag{"--set", "PATH=VALUE", "Override a value of the file, as in timeline.T4.after=20s"}
      .repeatable()
      .completed_by(complete_settings);
}

Flags change_flags() {
  return {
      {"--seed", "N", "Start with this seed instead of the file's; a commit hash works too"},
      set_values_flag(),
      Flag{"--sync", "A+B", "Use this mechanism or preset instead of the file's; + combines them"}
          .repeatable()
          .completed_by(complete_strategies)};
}

Flags selection_flags(Flag file) {
  return Flags{std::move(file)} + change_flags() +
         Flags{Flag{"--system", "SYSTEM",
                    "Run this system on the nodes: a name from `rejoin list systems`, or a "
                    "scenario file that has one"}
                   .completed_by(complete_listed("systems"))
                   .in(FlagGroup::advanced)} +
         maelstrom_flags() +
         Flags{{"--no-expect", "", "Ignore the file's expectations: every violation is a failure"}};
}

std::vector<sim::Override> read_overrides(Args& args) {
  std::vector<sim::Override> out;
  for (const std::string& set : args.all("--set")) {
    const std::size_t equals = set.find('=');
    if (equals == std::string::npos || equals == 0) {
      args.reject("--set", set, "is not PATH=VALUE",
                  "as in --set timeline.T4.after=20s, without spaces");
      break;
    }
    // `PATH = VALUE`: no key ends with a space.
    out.push_back({.path = set.substr(0, set.find_last_not_of(' ', equals - 1) + 1),
                   .value = set.substr(equals + 1)});
  }
  return out;
}

Selection read_changes(Args& args, Words files) {
  Selection out{.files = std::move(files)};
  out.sync = read_strategy(args, out.files);
  if (args.has("--seed")) out.seed = args.seed("--seed");
  out.overrides = read_overrides(args);
  return out;
}

void check_file_count(Args& args, const Words& files) {
  const std::string command = "rejoin " + args.command();
  if (files.empty()) {
    args.fail("`" + command + "` needs a scenario file",
              "try `" + command + " " + shared_flags::example_file(args.command()) +
                  "`; `rejoin list scenarios` shows more");
  } else if (files.size() > 1 && !Commands::find(args.command())->usage.ends_with("...")) {
    args.fail("`" + command + "` takes one scenario file at a time");
  }
}

Selection read_selection(Args& args, Words files) {
  Selection out = read_changes(args, std::move(files));
  out.expectations = !args.has("--no-expect");
  if (args.has("--system")) out.system = args.text("--system");
  read_maelstrom(args, out);
  check_file_count(args, out.files);
  return out;
}

Flag seeds_flag() {
  return Flag{"--seeds", "A..B", "Run the seeds from A to B, inclusive; N stands for 1..N"}.in(
      FlagGroup::advanced);
}

sim::SeedRange read_seeds(Args& args, std::uint64_t first, std::uint64_t count_max) {
  if (!args.text("--seeds").empty()) {
    args.forbid({"--seed", "--runs"}, "cannot be combined with --seeds");
    return args.seed_range("--seeds", count_max);
  }
  const std::uint64_t runs = std::max<std::uint64_t>(args.number("--runs", 1, count_max), 1);
  if (first > std::numeric_limits<std::uint64_t>::max() - (runs - 1)) {
    args.fail("there are not " + std::to_string(runs) + " seeds from " + std::to_string(first) +
              " on");
  }
  return {.first = first, .last = first + (runs - 1)};
}

void read_trials(Args& args, Selection& selection) {
  if (args.first_given({"--runs", "--seeds"}).empty()) return;
  args.forbid_empty({"--runs", "--seeds"});
  if (algo::count(selection.overrides, "trials", &sim::Override::path) != 0)
    args.forbid({"--runs", "--seeds"}, "cannot be combined with --set trials");
  const sim::SeedRange seeds = read_seeds(args, 1, std::numeric_limits<std::uint32_t>::max());
  if (args.has("--seeds")) selection.seed = seeds.first;
  selection.overrides.push_back({.path = "trials", .value = std::to_string(seeds.count())});
}

Flag jobs_flag() {
  return Flag{"--jobs", "N", "Use N processes (default: all cores)"}.with_short("-j");
}

std::uint32_t read_jobs(Args& args) {
  constexpr std::uint64_t kJobsMax = 1'024;
  const auto jobs = args.number<std::uint32_t>("--jobs", 1, kJobsMax);
  return jobs != 0 ? jobs
                   : static_cast<std::uint32_t>(std::max(::sysconf(_SC_NPROCESSORS_ONLN), 1L));
}

Flag verbose_flag() {
  return Flag{"--verbose", "", "Print the full report"}.with_short("-v").in(FlagGroup::reports);
}

Flag format_flag() {
  return Flag{"--format", "FORMAT", "Print text or json", "text"}
      .with_choices({"text", "json"})
      .in(FlagGroup::reports);
}

Flags search_flags(std::string max_time_help, std::string save_dir_help) {
  return {jobs_flag(),
          Flag{"--exitfirst", "", "Stop at the first failure"}.with_short("-x"),
          Flag{"--max-failures", "N", "Stop after N failures"}.in(FlagGroup::advanced),
          {"--max-time", "TIME", std::move(max_time_help)},
          Flag{"--save-dir", "DIR", std::move(save_dir_help)}
              .completed_by(complete_directories)
              .in(FlagGroup::advanced),
          Flag{"--no-shrink", "", "Save failures without shrinking them"}.in(FlagGroup::advanced),
          reseeds_flag()};
}

Flag reseeds_flag() {
  return Flag{
      "--reseeds", "N",
      "Record in how many of N reseeded runs a saved failure of an external system fails, to "
      "confirm a fix later (default: 10, or down to 5 for long runs)"}
      .in(FlagGroup::advanced);
}

std::optional<std::uint32_t> read_reseeds(Args& args) {
  constexpr std::uint64_t kReseedsMax = 100'000;
  args.forbid_empty({"--reseeds"});
  if (!args.has("--reseeds")) return std::nullopt;
  return args.number<std::uint32_t>("--reseeds", 0, kReseedsMax);
}

Flag budget_flag() {
  return {"--max-time", "TIME",
          "Keep the best result after this much real time (default for external systems: 45s for "
          "programs, 90s for rounds and 5m for others, divided by --jobs)"};
}

std::optional<Duration> read_budget(Args& args) {
  args.forbid_empty({"--max-time"});
  const Duration time = args.duration("--max-time");
  return time > 0ns ? std::optional(time) : std::nullopt;
}

SearchCommand read_search(Args& args) {
  SearchCommand out{.selection = read_selection(args, args.all("FILE")),
                    .jobs = read_jobs(args),
                    .failures_max = args.number("--max-failures", 1),
                    .save_dir = args.text("--save-dir"),
                    .shrinks = !args.has("--no-shrink"),
                    .reseeds = read_reseeds(args)};
  if (args.has("--exitfirst")) {
    if (out.failures_max != 0) args.fail("-x means --max-failures 1", "use only one of them");
    out.failures_max = 1;
  }
  if (const Duration time = args.duration("--max-time"); time > 0ns) {
    out.time_max = std::chrono::ceil<std::chrono::milliseconds>(time);
  }
  return out;
}

}  // namespace rejoin::app
