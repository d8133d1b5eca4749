#include "sim/play/setup.hpp"

#include <charconv>
#include <limits>

#include "model/algo.hpp"
#include "reports/shell_word.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/path.hpp"

namespace rejoin::play {

namespace {

// `--seed` takes 64 bits, and a file 63.
std::optional<std::uint64_t> seed_beyond_files(const sim::Override& change) {
  std::uint64_t seed = 0;
  const char* const end = change.value.data() + change.value.size();
  const bool is_seed =
      change.path == "seed" && std::from_chars(change.value.data(), end, seed).ptr == end;
  if (!is_seed || seed <= std::numeric_limits<std::int64_t>::max()) return std::nullopt;
  return seed;
}

// Pasted into a terminal, such a character may be taken for a key, quoted or not.
bool has_control(std::string_view text) {
  return algo::any_of(text,
                      [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; });
}

}  // namespace

const sim::Vocabulary& vocabulary() {
  static const sim::Vocabulary all = sim::linked_vocabulary();
  return all;
}

tl::expected<Loaded, sim::Diagnostics> load(const Setup& setup) {
  std::vector<sim::Override> changes;
  std::optional<std::uint64_t> seed;
  for (const sim::Override& change : setup.changes) {
    if (const auto large = seed_beyond_files(change)) {
      seed = large;
    } else {
      changes.push_back(change);
    }
  }
  auto scenario = setup.text
                      ? sim::read_scenario(file_name(setup), *setup.text, vocabulary(), changes)
                      : sim::load_scenario(sim::file_meant(setup.file), vocabulary(), changes);
  if (!scenario) return tl::unexpected(scenario.error());
  auto schedule = scenario->materialise(seed.value_or(scenario->seed()));
  if (!schedule) return tl::unexpected(schedule.error());
  sim::Diagnostics wrong;
  for (const sim::Complaint& each : sim::complaints_about(*schedule)) {
    wrong.push_back(scenario->at(each.where, each.what, each.allowed));
  }
  if (!wrong.empty()) return tl::unexpected(wrong);
  if (const auto lack =
          sim::lack_of_memory(*schedule, {.bytes = 1U << 30U, .of = "the page has"})) {
    return tl::unexpected(sim::Diagnostics{scenario->at(lack->where, lack->what, lack->allowed)});
  }
  return Loaded{*std::move(scenario), *std::move(schedule)};
}

std::string file_name(const Setup& setup) {
  const std::size_t from = sim::is_builtin(setup.file) ? setup.file.find(':') + 1 : 0;
  const std::string stem = sim::path_stem(setup.file.substr(from));
  return (stem.empty() || has_control(stem) ? "scenario" : stem) + ".yaml";
}

std::string file_text(const Setup& setup, const Loaded& loaded) {
  if (!setup.changes.empty()) return loaded.scenario.resolved();
  return setup.text ? *setup.text : sim::text_to_copy(*sim::builtins_named(setup.file).at(0));
}

std::string command_of(const Setup& setup, const Loaded& loaded) {
  const bool by_file = setup.text || algo::any_of(setup.changes, [](const auto& change) {
                         return has_control(change.path + change.value);
                       });
  const std::string file =
      by_file ? file_name(setup) : sim::short_name(*sim::builtins_named(setup.file).at(0));
  std::string out = "rejoin run " + reports::shell_word((file.starts_with('-') ? "./" : "") + file);
  out += " --seed " + std::to_string(loaded.schedule.seed);
  for (const sim::Override& change : setup.changes) {
    if (by_file || change.path == "seed") continue;
    // `--sync` takes names alone, and applies before every `--set`.
    const bool is_sync = change.path == "sync" && &change == &setup.changes.front() &&
                         reports::shell_word(change.value) == change.value;
    out += is_sync ? " --sync " + change.value
                   : " --set " + reports::shell_word(change.path + "=" + change.value);
  }
  return out + (setup.expectations ? "" : " --no-expect");
}

}  // namespace rejoin::play
