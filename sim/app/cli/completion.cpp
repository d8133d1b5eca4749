#include "sim/app/cli/completion.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "model/check.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/set_paths.hpp"
#include "sim/app/commands/init.hpp"
#include "sim/app/commands/list.hpp"
#include "sim/app/flags/campaign_words.hpp"
#include "sim/app/flags/compare_words.hpp"
#include "sim/app/flags/explain_words.hpp"
#include "sim/app/flags/explore_words.hpp"
#include "sim/app/flags/maelstrom_words.hpp"
#include "sim/app/flags/sync_words.hpp"
#include "sim/app/history_judges.hpp"
#include "sim/app/outputs/compare_outputs.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/app/outputs/trace.hpp"

namespace rejoin::app {

namespace {

// What has been typed, and what fits as its last word.
struct Line {
  const Usage* command = nullptr;               // null: it is being typed
  std::vector<std::string> arguments{};         // before the last word
  std::map<std::string, std::string> values{};  // of flags before the last word, by name
  std::string word{};                           // the last one; of `--flag=value` the value

  std::string_view paths = "none";
  Names fits{};

  void add(const std::vector<std::string>& names) {
    for (const std::string& name : names) fits.emplace_back(name, "");
  }
  void add(const Names& names, const std::string& before = {}) {
    for (const auto& [name, help] : names) fits.emplace_back(before + name, help);
  }
};

// The scenario that the command is about, if it can be read.
std::optional<sim::Scenario> scenario_of(const Line& line) {
  for (const std::string& file : line.arguments) {
    if (auto scenario = sim::load_scenario(file, vocabulary())) return *std::move(scenario);
  }
  return std::nullopt;
}

void offer_scenarios(Line& line) {
  line.paths = "scenarios";
  line.add(listed_names("scenarios"));
}

void offer_files(Line& line) {
  line.paths = "files";
}

void offer_folders(Line& line) {
  line.paths = "folders";
}

// `A+B`, and lists of such.
void offer_strategies(Line& line) {
  const std::size_t end = line.word.find_last_of("+,") + 1;
  const std::string before = line.word.substr(0, end);
  const std::size_t begin = before.find_last_of(',') + 1;  // of the sum that it goes on
  const std::string sum = "+" + before.substr(begin);
  for (const char* const kind : {"mechanisms", "presets"}) {
    for (const auto& [name, help] : listed_names(kind)) {
      const bool fits = sum == "+" || (name != "none" && sum.find("+" + name + "+") == sum.npos);
      if (fits) line.fits.emplace_back(before + name, help);
    }
  }
}

void offer_systems(Line& line) {
  for (auto& [name, help] : listed_names("systems")) line.fits.emplace_back(name, help);
}

void offer_settings(Line& line) {
  if (line.word.starts_with("sync=")) {
    line.word = line.word.substr(5);
    offer_strategies(line);
    for (auto& [name, help] : line.fits) name = "sync=" + name;
    return;
  }
  std::vector<std::string> labels;
  if (line.word.starts_with("timeline.")) {
    const auto scenario = scenario_of(line);
    const auto schedule = scenario ? scenario->materialise(scenario->seed())
                                   : tl::expected<Schedule, sim::Diagnostics>();
    if (schedule) {
      for (const Step& step : schedule->timeline) labels.push_back(step.label);
    }
  }
  line.add(set_words(line.word, labels));
}

void offer_reports(Line& line) {
  line.paths = "files";
  if (line.word.find('=') != std::string::npos) return;
  if (line.command->name == "campaign") return line.add(history_out_kinds());
  line.add(line.command->name == "run"       ? out_kinds()
           : line.command->name == "explain" ? explain_out_kinds()
           : line.command->name == "compare" ? compare_out_kinds()
                                             : campaign_out_kinds());
}

void offer_filters(Line& line) {
  const std::size_t begin = line.word.find_last_of(',') + 1;
  const std::string before = line.word.substr(0, begin);
  if (line.word.substr(begin).starts_with("kind=")) {
    for (const std::string& name : kind_names())
      line.fits.emplace_back(before + "kind=" + name, "");
    return;
  }
  for (const std::string& name : filter_names()) line.fits.emplace_back(before + name + "=", "");
  if (line.word.empty()) offer_scenarios(line);  // `--trace FILE`
}

void offer_metrics(Line& line) {
  line.add(listed_names("metrics"), line.word.substr(0, line.word.find_last_of(',') + 1));
}

void offer_compared(Line& line) {
  line.add(strategies_in(line.values["--sync"]));
}

void offer_baselines(Line& line) {
  const auto scenario = scenario_of(line);
  if (!scenario) return;
  const std::filesystem::path any = baseline_path(scenario->name(), "x");
  std::error_code error;
  std::set<std::string> names;
  for (const auto& file : std::filesystem::directory_iterator(any.parent_path(), error)) {
    if (file.path().extension() == any.extension()) names.insert(file.path().stem().string());
  }
  line.add(std::vector<std::string>(names.begin(), names.end()));
}

void offer_commands(Line& line) {
  for (const CommandHelp& each : command_help()) {
    line.fits.emplace_back(each.name, std::string(each.about));
  }
}

void offer_shells(Line& line) {
  line.add(std::vector<std::string>{"bash", "zsh", "fish"});
}

// By what `--help` calls a value. Null: nobody can know it.
using Offer = void (*)(Line&);
const std::map<std::string_view, Offer>& offers() {
  static const std::map<std::string_view, Offer> all = {
      {"FILE", offer_files},
      {"PROGRAM", offer_files},
      {"DIR", offer_folders},
      {"A+B", offer_strategies},
      {"A,B+C,...", offer_strategies},
      {"SYSTEM", offer_systems},
      {"SYSTEM,...", offer_systems},
      {"A", offer_compared},
      {"PATH=VALUE", offer_settings},
      {"PATH=A,B,...", offer_settings},
      {"KIND[=FILE]", offer_reports},
      {"html[=FILE]", [](Line& line) { line.add(std::vector<std::string>{"html"}); }},
      {"FORMAT",
       [](Line& line) {
         line.add(std::vector<std::string>{"text", "json"});
       }},
      {"[FILTER]", offer_filters},
      {"A,B,...", offer_metrics},
      {"LANGUAGE", [](Line& line) { line.add(language_names()); }},
      {"GUIDE",
       [](Line& line) {
         line.add(std::vector<std::string>{"random", "coverage"});
       }},
      {"SWARMS",
       [](Line& line) {
         line.add(std::vector<std::string>{"with", "without", "both"});
       }},
      {"BUG", [](Line& line) { line.add(listed_names("mutants")); }},
      {"WORKLOAD", [](Line& line) { line.add(maelstrom_workloads()); }},
      {"INVARIANT", [](Line& line) { line.add(listed_names("invariants")); }},
      {"LABEL", nullptr},
      {"NAME", offer_baselines},
      {"INVARIANT[,INVARIANT]",
       [](Line& line) {
         const std::string before = line.word.substr(0, line.word.find_last_of(',') + 1);
         for (const std::string& name : history_invariants()) {
           line.fits.emplace_back(before + name, "");
         }
       }},
      {"BOUNDARY,...",
       [](Line& line) {
         const std::string before = line.word.substr(0, line.word.find_last_of(',') + 1);
         for (const auto name : sim::kBoundaryNames) {
           line.fits.emplace_back(before + std::string(name), "");
         }
       }},
      {"NODE,...", nullptr},
      {"MESSAGE,...", nullptr},
      {"TIME,...", nullptr},
      {"TIME|STEP", nullptr},
      {"VALUE", nullptr},
      {"ENGINE", [](Line& line) { line.add(sim::engine_names()); }},
      {"IMAGE", nullptr},
      {"CLAIM[:DIR]", nullptr},
      {"RESOURCE=AMOUNT,...", nullptr},
      {"LEVEL", [](Line& line) { line.add(pod_security_levels()); }},
      {"N", nullptr},
      {"N|A..B", nullptr},
      {"A..B", nullptr},
      {"TIME", nullptr},
  };
  return all;
}

void offer_value(Line& line, const FlagHelp& flag) {
  const auto known = offers().find(flag.takes);
  CHECK_THAT(known != offers().end());
  if (known->second != nullptr) known->second(line);
}

// An argument by its place: the last one may be there several times.
void offer_argument(Line& line) {
  std::vector<std::string> names;
  for (const FlagHelp& flag : line.command->flags) {
    if (flag.is_argument()) names.push_back(flag.takes);
  }
  if (names.empty()) return;
  const std::size_t place = std::min(line.arguments.size(), names.size() - 1);
  if (names[place] == "FILE") {
    const CommandHelp* const help = find_help(line.command->name);
    if (place < line.arguments.size() && !help->takes.ends_with("...")) return;
    offer_scenarios(line);
    if (line.command->name != "explain") return;
    for (const char* kind : {"invariants", "mechanisms", "faults"}) line.add(listed_names(kind));
  } else if (names[place] == "HISTORY") {
    offer_files(line);
  } else if (place < line.arguments.size()) {
    return;
  } else if (names[place] == "KIND") {
    line.add(listed_kinds());
  } else if (names[place] == "NAME") {
    line.add(listed_names(line.arguments.front()));
  } else if (names[place] == "FOLDER") {
    offer_folders(line);
  } else if (names[place] == "WHAT") {
    line.add(campaign_actions());
  } else if (names[place] == "SHELL") {
    offer_shells(line);
  } else {
    offer_commands(line);
  }
}

const FlagHelp* find_flag(const Usage& command, const std::string& name) {
  for (const FlagHelp& flag : command.flags) {
    if (std::find(flag.names.begin(), flag.names.end(), name) != flag.names.end()) return &flag;
  }
  return nullptr;
}

void offer_flags(Line& line) {
  for (const FlagHelp& flag : line.command->flags) {
    for (const std::string& name : flag.names) line.fits.emplace_back(name, flag.about);
  }
  line.fits.emplace_back("--help", "show flags and examples");
}

// The last word of a command that is known.
void offer_last(Line& line, const std::vector<std::string>& words) {
  const FlagHelp* open = nullptr;  // the flag whose value comes next
  for (std::size_t i = 1; i + 1 < words.size(); ++i) {
    const std::string& word = words[i];
    if (open != nullptr && (!open->takes.starts_with("[") || !word.starts_with("-"))) {
      line.values[open->names.back()] = word;
      open = nullptr;
      continue;
    }
    const std::size_t equals = word.find('=');
    const FlagHelp* const flag = find_flag(*line.command, word.substr(0, equals));
    open = flag != nullptr && !flag->takes.empty() && equals == word.npos ? flag : nullptr;
    if (flag != nullptr && equals != word.npos) {
      line.values[flag->names.back()] = word.substr(equals + 1);
    }
    if (!word.starts_with("-")) line.arguments.push_back(word);
  }
  const std::size_t equals = line.word.find('=');
  const FlagHelp* const joined =
      equals == line.word.npos ? nullptr : find_flag(*line.command, line.word.substr(0, equals));
  if (joined != nullptr) {  // `--flag=value`
    const std::string before = line.word.substr(0, equals + 1);
    line.word = line.word.substr(equals + 1);
    offer_value(line, *joined);
    for (auto& [name, help] : line.fits) name = before + name;
  } else if (open != nullptr && !(open->takes.starts_with("[") && line.word.starts_with("-"))) {
    offer_value(line, *open);
  } else if (line.word.starts_with("-")) {
    offer_flags(line);
  } else {
    offer_argument(line);
  }
}

}  // namespace

std::string completions(const std::vector<Usage>& commands, std::vector<std::string> words) {
  Line line{};
  const bool plants = words.size() > 1 && words.front() == "--bug";  // `rejoin-hunt --bug NAME run`
  if (plants && words.size() > 2) words.erase(words.begin(), words.begin() + 2);
  if (!words.empty()) line.word = words.back();
  for (const Usage& each : commands) {
    if (words.size() > 1 && each.name == words.front()) line.command = &each;
  }
  if (line.command != nullptr) {
    offer_last(line, words);
  } else if (plants && words.front() == "--bug") {
    line.add(listed_names("mutants"));
  } else if (words.size() <= 1 || (words.size() == 2 && words.front() == "help")) {
    offer_commands(line);
    if (words.size() <= 1) line.fits.emplace_back("help", "show flags and examples of a command");
  }
  std::string out(line.paths);
  out += "\n";
  for (const auto& [name, help] : line.fits) out += name + "\t" + help + "\n";
  return out;
}

}  // namespace rejoin::app
