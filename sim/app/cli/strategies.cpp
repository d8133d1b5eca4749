#include "sim/app/cli/strategies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "model/algo.hpp"
#include "model/params.hpp"
#include "model/text/strings.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::app {

namespace {

const std::vector<std::string>& known_names() {
  static const std::vector<std::string> all = [] {
    std::vector<std::string> out = names_of(vocabulary().mechanisms);
    for (const auto& preset : vocabulary().presets) out.push_back(preset.name);
    std::sort(out.begin(), out.end());
    return out;
  }();
  return all;
}

bool is_known(std::string_view name) {
  return same_name(name, "none") ||
         algo::any_of(known_names(), [name](auto& each) { return same_name(each, name); });
}

// Any word of `+`, `merkle+`, `none,merkle`: each name in it is one.
bool names_strategies(const std::string& word, bool near) {
  if (word.find('/') != std::string::npos) return false;
  for (const std::string& strategy : strategies_in(word)) {
    for (const std::string& name : split_at(strategy, "+")) {
      if (name.empty() || is_known(name)) continue;
      if (!near || nearest_name(name, known_names()).empty()) return false;
    }
  }
  return !word.empty();
}

}  // namespace

std::vector<std::string> strategies_in(std::string_view text) {
  std::vector<std::string> out;
  bool apart = true;  // what comes next is a name of its own
  for (const char c : text) {
    if (c == ' ' || c == ',') {
      apart = apart || out.back().back() != '+';
      continue;
    }
    // `A + B`: a `+` belongs to what stands before it.
    if (apart && (c != '+' || out.empty())) out.emplace_back();
    out.back() += c;
    apart = false;
  }
  return out;
}

std::vector<std::string> take_strategies(std::vector<std::string>& files, bool near) {
  std::vector<std::string> out;
  std::vector<std::string> rest;
  for (std::string& file : files) {
    std::error_code error;
    const bool is_scenario = !sim::builtins_named(file).empty();
    const bool is_strategy =
        names_strategies(file, near && !is_scenario) && !std::filesystem::exists(file, error);
    (is_strategy ? out : rest).push_back(std::move(file));
  }
  // `run hook-copy`: a scenario has that name, too, and one is needed.
  if (rest.empty() && !out.empty() && !sim::builtins_named(out.front()).empty()) {
    rest.push_back(std::move(out.front()));
    out.erase(out.begin());
  }
  files = std::move(rest);
  return out;
}

std::string problem_of_strategy(const std::string& sync) {
  std::string wrong;
  for (const std::string& name : split_at(sync, "+")) {
    if (is_known(name)) continue;
    sim::report_unknown_plugin(vocabulary(), "mechanism", name, known_names());
    wrong += error_text("--sync: there is no mechanism `" + name + "`",
                        hint_of(name, known_names(), "mechanisms and presets"));
  }
  return wrong;
}

std::optional<std::string> read_strategy(Args& args, Words& files) {
  const Words strays = take_strategies(files, args.has("--sync") && files.size() > 1);
  if (!args.has("--sync")) {
    if (!strays.empty()) {
      args.fail("`" + strays.front() + "` is a sync mechanism or preset, not a scenario file",
                "--sync " + strays.front());
    }
    return std::nullopt;
  }
  const Words all = strategies_in(
      fmt::format("{} {}", fmt::join(args.all("--sync"), " "), fmt::join(strays, " ")));
  if (all.size() <= 1) return all.empty() ? "" : all.front();
  std::string unknown;
  for (const std::string& each : all) unknown += problem_of_strategy(each);
  args.report(unknown);
  std::string hint =
      fmt::format("`rejoin compare {} --sync {}` compares them",
                  files.empty() ? "FILE" : shell_word(files.front()), fmt::join(all, ","));
  if (algo::none_of(all, [](const auto& each) { return same_name(each, "none"); })) {
    hint += fmt::format("; --sync {} uses them together", fmt::join(all, "+"));
  }
  args.fail(
      fmt::format("`rejoin {}` takes one --sync, not {}", args.command(), fmt::join(all, " and ")),
      hint);
  return std::nullopt;
}

}  // namespace rejoin::app
