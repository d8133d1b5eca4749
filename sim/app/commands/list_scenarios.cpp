// `rejoin list scenarios`: the files that are built in, and one of them to copy and change.
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/commands/list.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/hints/mistaken_file.hpp"
#include "sim/scenario/parse/text.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::app {

namespace {

using sim::BuiltinFile;

// `seed`; empty: the file is in none.
std::string_view group_of(const BuiltinFile& file) {
  const std::size_t slash = file.name.rfind('/');
  return slash == std::string_view::npos ? "" : file.name.substr(0, slash);
}

// At most that many columns, cut between words.
std::string cut_to(const std::string& text, std::size_t width) {
  if (reports::display_width(text) <= width) return text;
  constexpr std::string_view kMore = " ...";
  return reports::wrap(text, width - kMore.size()).front() + std::string(kMore);
}

Names names_of_files(const std::vector<const BuiltinFile*>& files) {
  Names out;
  for (const BuiltinFile* const file : files)
    out.emplace_back(sim::short_name(*file), sim::about_of(*file));
  return out;
}

// With `is_cut`, each file takes one line.
void put_files(reports::Page& page, std::string_view title, const Names& files, bool is_cut) {
  constexpr std::size_t kAround = 5;  // the indentation, the gap, and a last column that stays free
  if (files.empty()) return;
  std::size_t longest = 0;
  for (const auto& [name, about] : files) longest = std::max(longest, name.size());
  const std::size_t left =
      std::max<std::size_t>(page.width(), longest + kAround + 20) - longest - kAround;
  reports::Table table{.columns = {{""}, {""}}, .rows = {}};
  for (const auto& [name, about] : files)
    table.rows.push_back({{name, reports::Paint::strong}, {is_cut ? cut_to(about, left) : about}});
  page.section(title);
  page.table(table);
}

// The YAML files in the current directory that have the field `format`.
Names own_files() {
  constexpr std::size_t kBytesRead = 16'384;
  Names out;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(".", error)) {
    const std::string name = entry.path().filename();
    if (!(name.ends_with(".yaml") || name.ends_with(".yml")) || !entry.is_regular_file(error))
      continue;
    std::string text(kBytesRead, '\0');
    std::ifstream file(entry.path());
    text.resize(static_cast<std::size_t>(file.read(text.data(), kBytesRead).gcount()));
    text = sim::decoded(text).value_or("");
    if (("\n" + text).find("\nformat:") != std::string::npos)
      out.emplace_back(name, sim::about_of({.name = name, .text = text}));
  }
  std::ranges::sort(out);
  return out;
}

TreeMap<std::string_view, std::vector<const BuiltinFile*>> by_folder() {
  TreeMap<std::string_view, std::vector<const BuiltinFile*>> out;
  for (const BuiltinFile& file : sim::builtin_files()) out[group_of(file)].push_back(&file);
  return out;
}

// Of one folder, or of all. False: there is no such folder.
bool list_folder(const std::string& name, bool is_brief) {
  // A file or a pipe has no columns, and whoever searches it wants whole sentences.
  constexpr std::size_t kWhole = 10'000;
  reports::Page page(::isatty(STDOUT_FILENO) == 1 ? report_width() : kWhole, wants_colour());
  if (name.empty()) {
    put_files(page, "In this directory", own_files(), false);
    put_files(page, "Built in, to start with", core_scenario_names(), false);
  }
  for (auto [folder, files] : by_folder()) {
    if (name.empty() ? is_brief : name != folder && name != std::string(folder) + "/") continue;
    const auto is_core = [](const BuiltinFile* file) { return sim::is_core(*file); };
    std::ranges::stable_partition(files, is_core);
    if (name.empty()) algo::erase_if(files, is_core);
    put_files(page, folder.empty() ? "scenarios" : folder, names_of_files(files), true);
  }
  std::string out = page.take();
  if (out.empty()) return false;
  out += "\n`rejoin run NAME` runs one; `rejoin list scenarios NAME > mine.yaml` copies it.\n";
  if (name.empty() && is_brief)
    out +=
        "--all shows all " + std::to_string(sim::builtin_files().size()) + " built-in scenarios.\n";
  print(out);
  return true;
}

}  // namespace

void put_scenario_folders(reports::Page& page) {
  reports::Table table{.columns = {{""}, {""}}, .rows = {}};
  for (const auto& [folder, files] : by_folder()) {
    if (folder.empty()) continue;
    const auto example = algo::find_if(
        files, [](const BuiltinFile* file) { return !file->name.ends_with("/base.yaml"); });
    table.rows.push_back(
        {{std::string(folder), reports::Paint::strong},
         {reports::counted(files.size(), "file") + ", such as `" +
          sim::short_name(example == files.end() ? *files.front() : **example) + "`"}});
  }
  page.table(table);
}

std::string copy_of(const BuiltinFile& file) {
  const std::string text = sim::text_to_copy(file);
  if (text.find("\nextends: ") == std::string::npos) return text;
  const auto scenario = sim::load_scenario(sim::full_name(file), vocabulary());
  if (!scenario) return text;
  // Merged: steps that are added to a file or left out are merged by label with those that it
  // extends, which is not what stands there.
  std::string out;
  for (const std::string& line : split_at(text, "\n")) {
    if (!line.starts_with('#')) break;
    out += line + "\n";
  }
  for (const std::string& line : split_at(scenario->resolved(), "\n")) {
    if (!line.starts_with("about: ")) out += line + "\n";
  }
  return out;
}

ExitStatus list_scenarios(const std::string& name, bool is_brief) {
  const auto named = sim::builtins_named(name);
  if (named.size() == 1) {
    print(copy_of(*named.front()));
    return ExitStatus::as_expected;
  }
  if (named.empty() && list_folder(name, is_brief)) return ExitStatus::as_expected;
  return fail_with(error_text(named.empty()
                                  ? "`rejoin list scenarios` has no `" + name + "`"
                                  : "`" + name + "` is the name of several built-in scenarios",
                              sim::hint_for_builtin(name, true)));
}

Names core_scenario_names() {
  std::vector<const BuiltinFile*> files;
  for (const BuiltinFile& file : sim::builtin_files()) {
    if (sim::is_core(file)) files.push_back(&file);
  }
  // The tutorial's incident comes first.
  std::ranges::stable_partition(files,
                                [](const BuiltinFile* file) { return group_of(*file) == "seed"; });
  return names_of_files(files);
}

Names scenario_names() {
  Names out;
  for (const BuiltinFile& file : sim::builtin_files()) {
    out.emplace_back(sim::short_name(file), sim::about_of(file));
  }
  return out;
}

}  // namespace rejoin::app
