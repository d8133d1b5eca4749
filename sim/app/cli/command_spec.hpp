// The description of a command. Parsing, --help, manual pages and completion all derive from it.
//
// Invariants:
// 1. A command is one file in commands/ that adds its CommandSpec to Commands.
// 2. `read` checks the flags and changes nothing; only the Action that it returns does any work.
// 3. Results go to standard output, everything else to standard error.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/registry.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/parts.hpp"

namespace rejoin::app {

using Words = std::vector<std::string>;
// Names, each with a description.
using Names = std::vector<std::pair<std::string, std::string>>;

// A command line that is being typed, and the candidates for its last word.
struct Completion {
  Words arguments{};                           // before the last word
  TreeMap<std::string, std::string> values{};  // of the flags before the last word, by Flag::name
  std::string word{};                          // the last word; of `--flag=value`, the value

  std::string_view paths = "none";  // which the shell adds: none, scenarios, files or folders
  Names candidates{};

  void add(const Words& names, const std::string& prefix = {});
  void add(const Names& names, const std::string& prefix = {});
  // The word up to and including its last comma.
  [[nodiscard]] std::string list_prefix() const { return word.substr(0, word.rfind(',') + 1); }
};
using Completer = std::function<void(Completion&)>;

// The sections of a command's help, in their order.
enum class FlagGroup : std::uint8_t { common, reports, advanced, distributed, maelstrom };
[[nodiscard]] std::string_view title_of(FlagGroup group);

// A flag, or a positional argument if the name has no dash.
struct Flag {
  std::string name;        // `--jobs`, `FILE`
  std::string value;       // `N`; `[N]` is optional; `N,...` is a list; empty for a switch
  std::string help;        // a sentence without its final period
  std::string fallback{};  // the default, as it would be typed
  std::string short_name{};
  Words aliases{};  // other names, which only the man page mentions
  Words choices{};  // for Args::choice and for completion
  Completer completer{};
  bool is_repeatable = false;
  FlagGroup group = FlagGroup::common;

  [[nodiscard]] Flag with_short(std::string other) &&;
  [[nodiscard]] Flag with_alias(std::string other) &&;
  [[nodiscard]] Flag with_choices(Words names) &&;
  [[nodiscard]] Flag completed_by(Completer source) &&;
  [[nodiscard]] Flag repeatable() &&;
  [[nodiscard]] Flag in(FlagGroup section) &&;

  [[nodiscard]] bool is_argument() const { return !name.starts_with('-'); }
  // The name, the short name and the aliases.
  [[nodiscard]] Words spellings() const;
  // `-j, --jobs N`
  [[nodiscard]] std::string usage() const;
  // "Stop after N seeds (default: 200)."
  [[nodiscard]] std::string description() const;
};
using Flags = std::vector<Flag>;
[[nodiscard]] Flags operator+(Flags first, const Flags& second);
[[nodiscard]] Flags in_group(FlagGroup group, Flags flags);
[[nodiscard]] TreeMap<FlagGroup, Flags> by_group(const Flags& flags);
// By any of its spellings. Null if there is none.
[[nodiscard]] const Flag* find_flag(const Flags& flags, std::string_view spelling);

class Args;
using Action = std::function<ExitStatus()>;
[[nodiscard]] Action printing(std::string text);

// The sections of `rejoin --help`.
enum class Task : std::uint8_t { replay, search, compare, own_system, look_up, other };

struct CommandSpec {
  struct Example {
    std::string_view words;  // after `rejoin`, as a shell reads them
    std::string_view what;
  };
  struct Path {
    std::string_view path;
    std::string_view what;
  };
  using Exits = TreeMap<ExitStatus, std::string_view>;

  std::string_view name;
  int order = 1'000;  // in lists of commands; ties are sorted by name
  Task task = Task::other;
  std::string_view usage{};    // the arguments: `FILE...`
  std::string_view summary{};  // a sentence without its final period; empty hides the command
  std::string_view details{};  // for the manual
  std::string_view guide{};    // its page in the manual: `guides/fuzz`
  std::vector<Example> examples{};
  Exits exits{};              // in addition to, or instead of, those of every command
  std::vector<Path> paths{};  // files that the command uses although no flag names them
  // A function, because flags may list plugins, which are not all registered before main.
  Flags (*flags)() = [] { return Flags{}; };
  // Reports bad input to `args`, in which case the Action is discarded.
  Action (*read)(Args& args) = nullptr;
  // For the Heartbeat of a command that may take long, such as `checking the history`.
  std::string_view activity{};
  // Of a command that shows all commands or plugins, which a smaller program would leave out.
  Part needs = Part::runner;

  // `rejoin run FILE... [FLAGS]`
  [[nodiscard]] std::string synopsis() const;
  // Including those of every command.
  [[nodiscard]] Exits all_exits() const;
};
using Commands = Registry<CommandSpec>;

// The commands that are not hidden, in the order in which help lists them.
[[nodiscard]] std::vector<CommandSpec> listed_commands();
// Text for standard error.
[[nodiscard]] std::string no_such_command(const std::string& name);

}  // namespace rejoin::app
