#include "sim/app/cli/command_line.hpp"

#include <CLI/CLI.hpp>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/lookalikes.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/args.hpp"
#include "sim/app/cli/completion.hpp"
#include "sim/app/cli/heartbeat.hpp"
#include "sim/app/parts.hpp"

namespace rejoin::app {

namespace {

// `–seed`, with the dash of a phone or a word processor, would be taken for a file. Returns text
// for standard error, or nothing.
std::string wrong_dash(const Words& words) {
  for (const std::string& word : words) {
    const auto odd = find_lookalike(word);
    if (word.ends_with(".yaml") || word.ends_with(".yml") || !odd || odd->plain != "-" ||
        word.find_first_not_of('-') != odd->at) {
      continue;
    }
    const std::string name = word.substr(odd->at + odd->bytes);
    const std::string flag = (name.size() == 1 ? "-" : "--") + with_plain_characters(name);
    return error_text("`" + word + "` begins with " + odd->name, "did you mean `" + flag + "`?");
  }
  return {};
}

Action printing_program_help() {
  const std::string what = "the list of commands";
  require(Part::servers, what);
  return printing(search_hooks(what).program_help());
}

// CLI11 only splits the words into flags and values. Args checks them, so the messages are ours.
class FlagParser {
 public:
  explicit FlagParser(Args& args) : args_(args) {
    app_.allow_extras();
    app_.add_option("ARGUMENT", arguments_);
    for (const Flag& flag : args.flags()) {
      if (flag.is_argument()) continue;
      for (const std::string& spelling : flag.spellings()) declare(flag, spelling);
    }
  }

  // False if the words ask for help.
  bool parse() {
    try {
      Words reversed(args_.words().rbegin(), args_.words().rend());  // as CLI11 expects them
      app_.parse(reversed);
    } catch (const CLI::Success&) {
      return false;
    } catch (const CLI::ParseError& error) {
      // A flag takes whatever follows it, so only the last word can lack its value.
      const std::string last = without_value(args_.words().back());
      const Flag* const flag = find_flag(args_.flags(), last);
      const bool lacks_value = flag != nullptr && !flag->value.empty();
      args_.fail(lacks_value ? last + " needs a value: " + last + " " + flag->value : error.what(),
                 "rejoin " + args_.command() + " --help");
    }
    reject_unknown_flags();
    for (const auto& [spelling, is_on] : switches_) {
      if (is_on) args_.add(spelling, "");
    }
    for (const CLI::Option* option : options_) {
      for (const std::string& value : option->results()) args_.add(option->get_name(), value);
    }
    assign_arguments();
    return true;
  }

 private:
  static std::string without_value(const std::string& word) {
    return word.substr(0, word.find('='));
  }

  void declare(const Flag& flag, const std::string& spelling) {
    if (flag.value.empty()) {
      app_.add_flag(spelling, switches_[spelling]);
      return;
    }
    const CLI::callback_t accept = [](const CLI::results_t&) { return true; };
    options_.push_back(app_.add_option(spelling, accept, "")->take_all());
    if (flag.value.starts_with('[')) options_.back()->expected(0, 1);
  }

  [[nodiscard]] std::string flag_hint(const std::string& typed) const {
    const std::string value = std::string(trimmed(typed, "-"));
    const Flag* const format = find_flag(args_.flags(), "--format");
    if (format != nullptr && algo::count(format->choices, value) != 0)
      return "did you mean `--format " + value + "`?";
    if (const Flag* const out = find_flag(args_.flags(), "--out");
        out != nullptr && (value == "junit" || value == "html" || value == "sarif") &&
        out->help.find(value) != std::string::npos)
      return "did you mean `--out " + value + "=FILE`?";
    Words known = {"--help"};
    Words common;
    for (const Flag& flag : args_.flags()) {
      if (flag.is_argument()) continue;
      known.push_back(flag.name);
      if (flag.group <= FlagGroup::reports) common.push_back(flag.name);
    }
    if (common.size() + 1 == known.size()) return hint_of(typed, known, "flags");
    const std::string nearest = nearest_name(typed, known);
    return (nearest.empty() ? "" : "did you mean `" + nearest + "`? ") +
           "common flags: " + join(common) + "; `rejoin " + args_.command() + " --help` shows all";
  }

  void reject_unknown_flags() {
    for (const std::string& word : app_.remaining()) {
      if (word == "--") continue;
      // The search adds flags to `run`. A misspelling of another flag is not worth a build.
      if (!is_misspelled(without_value(word), names_of(args_.flags())))
        require(Part::search, "the flag " + without_value(word));
      args_.fail("`rejoin " + args_.command() + "` has no flag `" + without_value(word) + "`",
                 flag_hint(without_value(word)));
    }
  }

  void assign_arguments() {
    auto word = arguments_.begin();
    for (const Flag& flag : args_.flags()) {
      while (flag.is_argument() && word != arguments_.end()) {
        args_.add(flag.name, *word++);
        if (!flag.is_repeatable) break;
      }
    }
    if (word == arguments_.end()) return;
    args_.fail("`rejoin " + args_.command() + "` takes no `" + *word + "`",
               "rejoin " + args_.command() + " --help");
  }

  Args& args_;
  CLI::App app_;
  Words arguments_;
  TreeMap<std::string, bool> switches_;
  std::vector<CLI::Option*> options_;
};

}  // namespace

tl::expected<Action, std::string> parse_command_line(const Words& words) {
  if (words.empty()) return printing_program_help();
  const std::string& first = words.front();
  Words rest(words.begin() + 1, words.end());
  if (first == kCompleteWord) {
    require(Part::servers, "completion");
    return printing(completions(rest));
  }
  if (std::string wrong = wrong_dash(words); !wrong.empty()) return tl::unexpected(wrong);
  if (first == "--version") return printing("rejoin " + std::string(kVersion) + "\n");
  if (first == "--help" || first == "-h") {
    if (rest.empty() || Commands::find(rest.front()) == nullptr) return printing_program_help();
    rest.emplace_back("--help");  // `--help run` is `run --help`
    return parse_command_line(rest);
  }
  if (first.starts_with('-')) {
    return tl::unexpected(error_text("`rejoin` has no flag `" + first + "`",
                                     hint_of(first, {"--help", "--version"}, "flags")));
  }
  const CommandSpec* const command = Commands::find(first);
  const std::string title = "`rejoin " + first + "`";
  if (command == nullptr) {
    require_next_part(title);
    return tl::unexpected(no_such_command(first));
  }
  require(command->needs, title);
  Args args(*command, std::move(rest));
  if (!FlagParser(args).parse()) return printing(search_hooks("--help").command_help(*command));
  Action action = args.error().empty() ? command->read(args) : nullptr;
  if (!args.error().empty()) return tl::unexpected(args.error());
  if (command->activity.empty()) return action;
  const auto interval = heartbeat_interval();
  if (!interval) return tl::unexpected(interval.error());
  if (interval->count() == 0) return action;
  return [command, action = std::move(action), interval = *interval] {
    const Heartbeat heartbeat(command->activity, interval);
    return action();
  };
}

}  // namespace rejoin::app
