#include "sim/app/cli/completion.hpp"

#include "model/algo.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/parts.hpp"

namespace rejoin::app {

namespace {

const SearchHooks& lists() {
  return search_hooks("completion");
}

void complete_value(Completion& line, const Flag& flag) {
  line.add(flag.choices, flag.value.ends_with(",...") ? line.list_prefix() : "");
  if (flag.completer) flag.completer(line);
}

void complete_argument(Completion& line, const CommandSpec& command, Flags flags) {
  algo::erase_if(flags, [](const Flag& flag) { return !flag.is_argument(); });
  if (line.arguments.size() < flags.size()) {
    complete_value(line, flags[line.arguments.size()]);
  } else if (!flags.empty() && command.usage.ends_with("...")) {
    complete_value(line, flags.back());
  }
}

void complete_flags(Completion& line, const Flags& flags) {
  for (const Flag& flag : flags) {
    for (const std::string& name : {flag.short_name, flag.name}) {
      if (name.starts_with('-')) line.candidates.emplace_back(name, flag.description());
    }
  }
  line.candidates.emplace_back("--help", "Show flags and examples.");
}

void complete_command_line(Completion& line, const CommandSpec& command, const Words& words) {
  const Flags flags = command.flags();
  const auto flag_in = [&flags](const std::string& word) {
    return word.starts_with('-') ? find_flag(flags, word.substr(0, word.find('='))) : nullptr;
  };
  const Flag* open = nullptr;  // the flag whose value comes next
  const auto is_value = [&open](const std::string& word) {
    return open != nullptr && !(open->value.starts_with('[') && word.starts_with('-'));
  };
  for (std::size_t i = 1; i + 1 < words.size(); ++i) {
    const std::string& word = words[i];
    if (is_value(word)) {
      line.values[std::exchange(open, nullptr)->name] = word;
      continue;
    }
    const Flag* const flag = flag_in(word);
    const std::size_t equals = word.find('=');
    open = flag != nullptr && !flag->value.empty() && equals == word.npos ? flag : nullptr;
    if (flag != nullptr && equals != word.npos) line.values[flag->name] = word.substr(equals + 1);
    if (!word.starts_with('-')) line.arguments.push_back(word);
  }
  const std::string prefix = line.word.substr(0, line.word.find('=') + 1);
  if (const Flag* const joined = flag_in(prefix)) {  // `--flag=value`
    line.word.erase(0, prefix.size());
    complete_value(line, *joined);
    for (auto& [name, help] : line.candidates) name.insert(0, prefix);
  } else if (is_value(line.word)) {
    complete_value(line, *open);
  } else if (line.word.starts_with('-')) {
    complete_flags(line, flags);
  } else {
    complete_argument(line, command, flags);
  }
}

}  // namespace

std::optional<sim::Scenario> scenario_on(const Completion& line) {
  for (const std::string& file : line.arguments) {
    if (auto scenario = sim::load_scenario(file, vocabulary())) return *std::move(scenario);
  }
  return std::nullopt;
}

void complete_commands(Completion& line) {
  for (const CommandSpec& each : listed_commands()) {
    line.candidates.emplace_back(each.name, each.summary);
  }
}

void complete_files(Completion& line) {
  line.paths = "files";
}

void complete_directories(Completion& line) {
  line.paths = "folders";
}

void complete_scenarios(Completion& line) {
  line.paths = "scenarios";
  line.add(line.word.empty() ? lists().core_scenario_names() : lists().listed_names("scenarios"));
}

void complete_strategies(Completion& line) {
  const std::string prefix = line.word.substr(0, line.word.find_last_of("+,=") + 1);
  const std::string sum = "+" + prefix.substr(prefix.find_last_of(",=") + 1);
  for (const char* const kind : {"mechanisms", "presets"}) {
    for (const auto& [name, help] : lists().listed_names(kind)) {
      const bool fits = sum == "+" || (name != "none" && sum.find("+" + name + "+") == sum.npos);
      if (fits) line.candidates.emplace_back(prefix + name, help);
    }
  }
}

void complete_settings(Completion& line) {
  if (line.word.starts_with("sync=")) return complete_strategies(line);
  Words labels;
  const auto scenario = line.word.starts_with("timeline.") ? scenario_on(line) : std::nullopt;
  if (scenario) {
    const Schedule schedule = scenario->materialise(scenario->seed()).value_or(Schedule{});
    for (const Step& step : schedule.timeline) labels.push_back(step.label);
  }
  line.add(lists().set_words(line.word, labels));
}

Completer complete_listed(std::string kind) {
  return [kind = std::move(kind)](Completion& line) {
    line.add(lists().listed_names(kind), line.list_prefix());
  };
}

std::string completions(Words words) {
  // `rejoin-hunt --bug NAME run`
  if (words.size() > 2 && words.front() == "--bug") words.erase(words.begin(), words.begin() + 2);
  Completion line{.word = words.empty() ? "" : words.back()};
  if (words.size() <= 1) {
    complete_commands(line);
  } else if (const CommandSpec* const command = Commands::find(words.front())) {
    complete_command_line(line, *command, words);
  } else if (words.front() == "--bug") {
    line.add(lists().listed_names("mutants"));
  }
  std::string out = std::string(line.paths) + "\n";
  for (const auto& [name, help] : line.candidates) out += name + "\t" + help + "\n";
  return out;
}

}  // namespace rejoin::app
