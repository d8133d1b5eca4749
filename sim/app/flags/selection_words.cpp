#include "sim/app/flags/selection_words.hpp"

#include <CLI/CLI.hpp>

#include "sim/app/cli/meant.hpp"
#include "sim/app/flags/explore_words.hpp"
#include "sim/app/flags/sync_words.hpp"

namespace rejoin::app {

void add_sets(CLI::App& command, SelectionWords& words) {
  command
      .add_option("--set", words.sets,
                  "replace a value of the file, such as timeline.T4.after=20s; may be repeated")
      ->type_name("PATH=VALUE")
      ->allow_extra_args(false);
}

void add_changes(CLI::App& command, SelectionWords& words) {
  command
      .add_option("--seed", words.seed, "the first seed, instead of the file's; or a commit hash")
      ->type_name("N");
  add_sets(command, words);
  command
      .add_option("--sync", words.syncs,
                  "the sync mechanism, instead of the file's; A+B uses several, a preset is a name "
                  "like any other")
      ->type_name("A+B")
      ->allow_extra_args(false);
}

void add_selection(CLI::App& command, SelectionWords& words) {
  command.add_option("FILE", words.files, "scenario files");
  add_changes(command, words);
  command
      .add_option("--system", words.system,
                  "what runs on the nodes, instead of the file's; `rejoin list systems` names them")
      ->type_name("SYSTEM");
  declare_maelstrom(command, words.maelstrom);
  command.add_flag("--no-expect", words.no_expect,
                   "ignore what the file expects: every violation is a failure");
}

tl::expected<Selection, std::string> selection_of(SelectionWords& words, const CLI::App& command) {
  Selection out{.files = std::move(words.files), .expectations = !words.no_expect};
  const auto has = [&command](const char* flag) {
    return command.get_option_no_throw(flag) != nullptr && command.count(flag) != 0;
  };
  auto sync = strategy_of(words.syncs, has("--sync"), command.get_name(), out.files);
  if (!sync) return tl::unexpected(sync.error());
  out.sync = *std::move(sync);
  if (has("--system") && command.get_name() != "compare") out.system = words.system;
  if (std::string wrong = apply(words.maelstrom, out); !wrong.empty()) return tl::unexpected(wrong);
  if (out.files.empty()) {
    return tl::unexpected(
        error_text("`rejoin " + command.get_name() + "` needs a scenario file",
                   "rejoin " + command.get_name() + " scenarios/seed/t0-t5.yaml"));
  }
  if (has("--seed")) {
    out.seed = seed_of(words.seed);
    if (!out.seed) {
      // As a number: with a letter more it would be the hash of some commit.
      const auto is_right = [](const std::string& other) {
        return other.find_first_not_of("0123456789") == std::string::npos &&
               seed_of(other).has_value();
      };
      return tl::unexpected(error_text("--seed: `" + words.seed + "` is not a seed",
                                       meant(words.seed, is_right) +
                                           "a whole number from 0 to 18446744073709551615, or the "
                                           "hash of a commit"));
    }
  }
  for (const std::string& set : words.sets) {
    const std::size_t equals = set.find('=');
    if (equals == std::string::npos || equals == 0) {
      return tl::unexpected(error_text("--set: `" + set + "` is not PATH=VALUE",
                                       "as in --set timeline.T4.after=20s, without spaces"));
    }
    // `PATH = VALUE`: no key ends with a space.
    const std::string path = set.substr(0, set.find_last_not_of(' ', equals - 1) + 1);
    out.overrides.push_back({.path = path, .value = set.substr(equals + 1)});
  }
  return out;
}

}  // namespace rejoin::app
