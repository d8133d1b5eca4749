// Flags that several commands have. Each group has a declaration and a reader.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>

#include "sim/app/cli/args.hpp"
#include "sim/app/cli/completion.hpp"

namespace rejoin::app {

// The setting that --maelstrom changes.
inline constexpr std::string_view kNodePath = "cluster.system.maelstrom";

inline constexpr CommandSpec::Path kResultsPath = {
    "results/SCENARIO/TIME/", "Reports without a file name; `latest` links to the newest."};

// Always repeatable for the parser: stray words of `--sync A B` end up here.
[[nodiscard]] Flag file_argument(std::string help = "A scenario file, or a built-in scenario");
[[nodiscard]] Flag set_values_flag();
// --seed, --set and --sync.
[[nodiscard]] Flags change_flags();
// FILE, change_flags(), --system, maelstrom_flags() and --no-expect.
[[nodiscard]] Flags selection_flags(Flag file = file_argument());
[[nodiscard]] Selection read_selection(Args& args, Words files);
// Of --set.
[[nodiscard]] std::vector<sim::Override> read_overrides(Args& args);
// Of change_flags().
[[nodiscard]] Selection read_changes(Args& args, Words files);
// Fails if there is no file, or if there are several and the command's usage allows only one.
void check_file_count(Args& args, const Words& files);

// --seeds. The command also declares --seed and --runs, whose defaults differ.
[[nodiscard]] Flag seeds_flag();
// The range of --seeds, or else --runs seeds from `first` on.
[[nodiscard]] sim::SeedRange read_seeds(
    Args& args, std::uint64_t first,
    std::uint64_t count_max = std::numeric_limits<std::uint64_t>::max());

// Turns --runs or --seeds into the `trials` and the first seed of the files.
void read_trials(Args& args, Selection& selection);

[[nodiscard]] Flag jobs_flag();
// The number of cores if the flag is absent.
[[nodiscard]] std::uint32_t read_jobs(Args& args);

[[nodiscard]] Flag verbose_flag();
// --format text|json
[[nodiscard]] Flag format_flag();

// The part that `fuzz` and `enumerate` share.
struct SearchCommand {
  Selection selection{};
  std::uint32_t jobs = 1;
  std::uint64_t failures_max = 0;                       // 0: no bound
  std::optional<std::chrono::milliseconds> time_max{};  // real time
  std::string save_dir{};                               // empty: below results/
  bool shrinks = true;
  std::optional<std::uint32_t> reseeds{};
};
// -j, -x, --max-failures, --max-time, --save-dir, --no-shrink and --reseeds.
[[nodiscard]] Flags search_flags(std::string max_time_help, std::string save_dir_help);
// Also reads selection_flags().
[[nodiscard]] SearchCommand read_search(Args& args);

// For a command that saves failures. None: the default applies.
[[nodiscard]] Flag reseeds_flag();
[[nodiscard]] std::optional<std::uint32_t> read_reseeds(Args& args);

// --max-time of `shrink` and `explain`. None: the default budget applies.
[[nodiscard]] Flag budget_flag();
[[nodiscard]] std::optional<Duration> read_budget(Args& args);

}  // namespace rejoin::app
