#include "sim/app/cli/command_spec.hpp"

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"

namespace rejoin::app {

void Completion::add(const Words& names, const std::string& prefix) {
  for (const std::string& name : names) candidates.emplace_back(prefix + name, "");
}
void Completion::add(const Names& names, const std::string& prefix) {
  for (const auto& [name, help] : names) candidates.emplace_back(prefix + name, help);
}

Flag Flag::with_short(std::string other) && {
  short_name = std::move(other);
  return std::move(*this);
}
Flag Flag::with_alias(std::string other) && {
  aliases.push_back(std::move(other));
  return std::move(*this);
}
Flag Flag::with_choices(Words names) && {
  choices = std::move(names);
  return std::move(*this);
}
Flag Flag::completed_by(Completer source) && {
  completer = std::move(source);
  return std::move(*this);
}
Flag Flag::repeatable() && {
  is_repeatable = true;
  return std::move(*this);
}

Flag Flag::in(FlagGroup section) && {
  group = section;
  return std::move(*this);
}

std::string Flag::usage() const {
  return (short_name.empty() ? "" : short_name + ", ") + name + (value.empty() ? "" : " " + value);
}

Words Flag::spellings() const {
  Words out = aliases;
  if (!short_name.empty()) out.push_back(short_name);
  out.push_back(name);
  return out;
}

std::string Flag::description() const {
  return help + (fallback.empty() ? "" : " (default: " + fallback + ")") +
         (is_repeatable && !is_argument() ? ". May be repeated." : ".");
}

Flags operator+(Flags first, const Flags& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

std::string_view title_of(FlagGroup group) {
  switch (group) {
    case FlagGroup::common:
      return "Arguments and common flags";
    case FlagGroup::reports:
      return "Report flags";
    case FlagGroup::advanced:
      return "Advanced flags";
    case FlagGroup::distributed:
      return "Flags for several machines";
    case FlagGroup::maelstrom:
      return "Flags for Maelstrom nodes";
  }
  return "";
}

Flags in_group(FlagGroup group, Flags flags) {
  for (Flag& flag : flags) flag.group = group;
  return flags;
}

TreeMap<FlagGroup, Flags> by_group(const Flags& flags) {
  TreeMap<FlagGroup, Flags> out;
  for (const Flag& flag : flags) out[flag.group].push_back(flag);
  return out;
}

const Flag* find_flag(const Flags& flags, std::string_view spelling) {
  for (const Flag& flag : flags) {
    if (algo::count(flag.spellings(), spelling) != 0) return &flag;
  }
  return nullptr;
}

Action printing(std::string text) {
  return [text = std::move(text)] {
    print(text);
    return ExitStatus::as_expected;
  };
}

std::string CommandSpec::synopsis() const {
  return "rejoin " + std::string(name) + (usage.empty() ? "" : " ") + std::string(usage) +
         " [FLAGS]";
}

CommandSpec::Exits CommandSpec::all_exits() const {
  Exits out = exits;
  out.insert({{ExitStatus::as_expected, "Success."},
              {ExitStatus::bad_input, "Invalid input; nothing was run."},
              {ExitStatus::own_failure, "An internal error, or a full disk."}});
  return out;
}

std::vector<CommandSpec> listed_commands() {
  std::vector<CommandSpec> out = Commands::all();
  algo::erase_if(out, [](const CommandSpec& each) { return each.summary.empty(); });
  algo::stable_sort(out, {}, &CommandSpec::order);
  return out;
}

std::string no_such_command(const std::string& name) {
  return error_text("`rejoin` has no command `" + name + "`",
                    hint_of(name, names_of(listed_commands()), "commands"));
}

}  // namespace rejoin::app
