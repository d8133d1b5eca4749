#include "sim/app/cli/shared_flags.hpp"

#include <unistd.h>

#include <algorithm>

#include "sim/app/cli/maelstrom_flags.hpp"
#include "sim/app/cli/strategies.hpp"

namespace rejoin::app {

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
                   .completed_by(complete_listed("systems"))} +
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
    args.fail("`" + command + "` needs a scenario file", command + " scenarios/seed/t0-t5.yaml");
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
  return Flag{"--verbose", "", "Print the full report"}.with_short("-v");
}

Flag format_flag() {
  return Flag{"--format", "FORMAT", "Print text or json", "text"}.with_choices({"text", "json"});
}

Flags search_flags(std::string max_time_help, std::string save_dir_help) {
  return {jobs_flag(),
          Flag{"--exitfirst", "", "Stop at the first failure"}.with_short("-x"),
          {"--max-failures", "N", "Stop after N failures"},
          {"--max-time", "TIME", std::move(max_time_help)},
          Flag{"--save-dir", "DIR", std::move(save_dir_help)}.completed_by(complete_directories),
          {"--no-shrink", "", "Save failures without shrinking them"},
          reseeds_flag()};
}

Flag reseeds_flag() {
  return {"--reseeds", "N",
          "Record in how many of N reseeded runs a saved failure of an external system fails, to "
          "confirm a fix later (default: 10, or down to 5 for long runs)"};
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
