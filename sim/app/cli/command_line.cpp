#include "sim/app/cli/command_line.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <charconv>

#include "model/params.hpp"
#include "model/text/lookalikes.hpp"
#include "sim/app/cli/command_help.hpp"
#include "sim/app/cli/completion.hpp"
#include "sim/app/cli/manual.hpp"
#include "sim/app/cli/meant.hpp"
#include "sim/app/commands/init.hpp"
#include "sim/app/commands/list.hpp"
#include "sim/app/flags/campaign_words.hpp"
#include "sim/app/flags/check_words.hpp"
#include "sim/app/flags/compare_words.hpp"
#include "sim/app/flags/enumerate_words.hpp"
#include "sim/app/flags/explain_words.hpp"
#include "sim/app/flags/explore_words.hpp"
#include "sim/app/flags/selection_words.hpp"
#include "sim/app/flags/sync_words.hpp"
#include "sim/app/outputs/out_words.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/scenario/builtin.hpp"

namespace rejoin::app {

namespace {

// As words: what they mean is checked here, so that the messages are ours.
struct Words : SelectionWords {
  bool verify = false;
  std::string verify_with;
  bool bisect = false;  // see asks_to_bisect
  std::string trace;
  std::string from;
  std::string until;
  std::string format = "text";
  std::vector<std::string> outs;
  bool open = false;
  bool live = false;
  bool verbose = false;
  bool resolved = false;
  std::string kind;
  std::string name;
  std::string language;
  std::string program;
  std::string folder;
  std::string shell;
  std::string command;
  std::string save;
};

struct Parser {
  CLI::App app{
      "rejoin runs a simulated cluster through failures, and reports what it served, lost and "
      "spent.",
      "rejoin"};
  CLI::App* run = nullptr;
  CLI::App* replay = nullptr;
  CLI::App* validate = nullptr;
  CLI::App* list = nullptr;
  CLI::App* schema = nullptr;
  CLI::App* fuzz = nullptr;
  CLI::App* shrink = nullptr;
  CLI::App* hunt = nullptr;
  CLI::App* compare = nullptr;
  CLI::App* init = nullptr;
  CLI::App* completion = nullptr;
  CLI::App* manual = nullptr;
  CLI::Option* trace = nullptr;
  Words words;
  ExplainWords explaining;
  ExploreWords explore;
  CampaignWords campaign;
  CompareWords comparison;
  EnumerateWords enumeration;
  CheckWords checking;
};

void add_outs(CLI::App& command, Words& words, const std::string& kinds, const std::string& where) {
  command
      .add_option("--out", words.outs,
                  "also write a report: " + kinds + ". The ending of a file says which: --out " +
                      "page.html. KIND=- is standard output; without a file it goes " + where)
      ->type_name("KIND[=FILE]")
      ->allow_extra_args(false);
}

void add_open(CLI::App& command, Words& words) {
  command.add_flag("--open", words.open, "write the report as a page, and open it in a browser");
}

void declare_run(CLI::App& command, Parser& parser) {
  Words& words = parser.words;
  add_selection(command, words);
  command.add_flag("--verify", words.verify,
                   "run a second process as well, and compare the two event by event");
  command
      .add_option("--verify-with", words.verify_with,
                  "the same with another build: of rejoin, or of rejoin_digests")
      ->type_name("PROGRAM");
  command.add_flag(
      "--bisect", words.bisect,
      "exit as `git bisect run` wants it: 1 when a saved failure shows, 0 when it does "
      "not, 125 when that cannot be told");
  parser.trace =
      command
          .add_option("--trace", words.trace,
                      "print each event instead of the report. A filter is node=, kind=, "
                      "purpose=, key=, group= or a word; several are joined by commas")
          ->type_name("[FILTER]")
          ->expected(0, 1);
  command.add_option("--from", words.from, "start the trace at this virtual time, such as 30s")
      ->type_name("TIME");
  command.add_option("--until", words.until, "end the trace at this virtual time")
      ->type_name("TIME");
  command.add_option("--format", words.format, "what to print: text or json")->type_name("FORMAT");
  add_outs(command, words, one_of(out_kinds()), "below results/");
  add_open(command, words);
  command.add_flag(
      "--live", words.live,
      "write the report as a page with the simulator in it, so that its reader can change the run");
}

void declare_play(CLI::App& command, Words& words) {
  command.add_option("FILE", words.files, "the scenario file; t0-t5 unless said");
  add_changes(command, words);
  command.add_option("--save", words.save, "write the page to this file instead of opening it")
      ->type_name("FILE");
}

CLI::App* add_command(Parser& parser, std::string_view name) {
  const CommandHelp* const help = find_help(name);
  std::string about(help->about);
  about.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(about.front())));
  return parser.app.add_subcommand(std::string(name), about + ".");
}

void declare(Parser& parser) {
  Words& words = parser.words;
  parser.app.require_subcommand(0, 1);  // the `run` of `man run` is an argument
  parser.app.set_version_flag("--version", "rejoin " + std::string(kVersion));
  parser.run = add_command(parser, "run");
  declare_run(*parser.run, parser);
  parser.replay = parser.app.add_subcommand("replay-steps", "")->group("");
  parser.replay->add_flag("--no-expect", words.no_expect, "");
  parser.validate = add_command(parser, "validate");
  parser.validate->add_option("FILE", words.files, "scenario files");
  parser.validate->add_flag("--resolved", words.resolved,
                            "print the file merged with all that it extends");
  parser.list = add_command(parser, "list");
  parser.list->add_option("KIND", words.kind, kinds_text());
  parser.list->add_option("NAME", words.name, "one of that kind");
  parser.schema = add_command(parser, "schema");
  parser.fuzz = add_command(parser, "fuzz");
  add_selection(*parser.fuzz, words);
  declare_fuzz(*parser.fuzz, parser.explore);
  add_outs(*parser.fuzz, words, one_of(campaign_out_kinds()), "where failures are saved");
  add_open(*parser.fuzz, words);
  declare_spread(*parser.fuzz);
  declare_campaign(*add_command(parser, "campaign"), parser.campaign);
  parser.shrink = add_command(parser, "shrink");
  add_selection(*parser.shrink, words);
  declare_shrink(*parser.shrink, parser.explore);
  declare_explain(*add_command(parser, "explain"), parser.explaining);
  parser.hunt = add_command(parser, "hunt");
  declare_hunt(*parser.hunt, parser.explore);
  parser.compare = add_command(parser, "compare");
  parser.compare->add_option("FILE", words.files, "the scenario file");
  add_sets(*parser.compare, words);
  declare_compare(*parser.compare, parser.comparison);
  add_open(*parser.compare, words);
  declare_enumerate(*add_command(parser, "enumerate"), words, parser.enumeration);
  parser.init = add_command(parser, "init");
  parser.init->add_option("FOLDER", words.folder,
                          "a new one, or one that is empty; with --program any, or this one");
  parser.init->add_option("--lang", words.language, one_of(language_names()))
      ->type_name("LANGUAGE");
  parser.init
      ->add_option("--program", words.program,
                   "no store, but a scenario for this server of yours: \"./server --port 8080\"")
      ->type_name("PROGRAM");
  declare_check(*add_command(parser, "check"), parser.checking);
  declare_play(*add_command(parser, "play"), words);
  parser.completion = add_command(parser, "completion");
  parser.completion->add_option("SHELL", words.shell, "bash, zsh or fish");
  parser.manual = add_command(parser, "man");
  parser.manual->add_option("COMMAND", words.command, "the command that the page is about");
  for (const char* name : {"run", "fuzz", "compare", "explain", "check"}) {
    parser.app.get_subcommand(name)->add_flag("-v,--verbose", words.verbose,
                                              "print the full report");
  }
  for (CLI::App* command : parser.app.get_subcommands([](const CLI::App*) { return true; })) {
    command->allow_extras();
  }
}

// The command as it was declared.
Usage usage_of(const CLI::App& command) {
  const bool is_program = command.get_parent() == nullptr;
  Usage out{.name = is_program ? "" : command.get_name(),
            .about = command.get_description(),
            .flags = {}};
  for (const CLI::Option* option : command.get_options()) {
    if (option == command.get_help_ptr()) continue;
    FlagHelp flag{.names = {}, .takes = {}, .about = option->get_description()};
    for (const std::string& name : option->get_snames()) flag.names.push_back("-" + name);
    for (const std::string& name : option->get_lnames()) flag.names.push_back("--" + name);
    if (!option->nonpositional()) {
      flag.takes = option->get_name(true);
    } else if (option->get_items_expected_max() != 0) {
      flag.takes = option->get_type_name();
    }
    out.flags.push_back(std::move(flag));
  }
  return out;
}

// Of all commands that people type.
std::vector<Usage> usages_of(const Parser& parser) {
  std::vector<Usage> out;
  for (const CLI::App* command : parser.app.get_subcommands([](const CLI::App*) { return true; })) {
    if (!command->get_group().empty()) out.push_back(usage_of(*command));
  }
  return out;
}

std::vector<std::string> names_of(const std::vector<Usage>& usages) {
  std::vector<std::string> out;
  for (const Usage& usage : usages) out.push_back(usage.name);
  return out;
}

bool is_command(const CLI::App& app, const std::string& name) {
  const auto all = app.get_subcommands([](const CLI::App*) { return true; });
  return std::any_of(all.begin(), all.end(),
                     [&name](const CLI::App* command) { return command->check_name(name); });
}

// The first word that no flag or argument took, if any.
std::optional<std::string> complain_of_extra(const CLI::App& command) {
  const std::vector<std::string> extras = command.remaining();
  if (extras.empty()) return std::nullopt;
  const std::string name = "`rejoin " + command.get_name() + "`";
  if (!extras.front().starts_with("-")) {
    return error_text(name + " takes no `" + extras.front() + "`",
                      "rejoin " + command.get_name() + " --help");
  }
  std::vector<std::string> known;
  for (const CLI::Option* option : command.get_options()) {
    if (!option->get_lnames().empty()) known.push_back("--" + option->get_lnames().front());
  }
  const std::string given = extras.front().substr(0, extras.front().find('='));
  return error_text(name + " has no flag `" + given + "`", hint_of(given, known, "flags"));
}

tl::expected<MonotonicTime, std::string> time_of(std::string_view flag, const std::string& text,
                                                 MonotonicTime otherwise) {
  if (text.empty()) return otherwise;
  const auto duration = parse_duration(text);
  if (duration) return MonotonicTime(*duration);
  return tl::unexpected(error_text(
      std::string(flag) + ": `" + text + "` is not a virtual time",
      meant_duration(text) + "a duration such as 20s or 1h30m, from the start of the run"));
}

bool names_a_file(const std::string& word) {
  return word.ends_with(".yaml") || word.ends_with(".yml");
}

tl::expected<OutRequest, std::string> out_of(const std::string& word) {
  const auto read = out_word(word, out_kinds(), "");
  if (!read) return tl::unexpected(read.error());
  return OutRequest{.kind = *out_kind_of(read->kind), .file = read->file};
}

tl::expected<std::vector<OutRequest>, std::string> outs_of(const Words& words, bool format_given) {
  std::vector<OutRequest> out;
  for (const std::string& word : words.outs) {
    const auto request = out_of(word);
    if (!request) return tl::unexpected(request.error());
    const auto same = std::find_if(out.begin(), out.end(), [&](const OutRequest& other) {
      return other.file == request->file && (request->file || other.kind == request->kind);
    });
    if (same != out.end()) {
      const std::string where = !request->file          ? "below results/"
                                : *request->file == "-" ? "on standard output"
                                                        : "in `" + *request->file + "`";
      return tl::unexpected(error_text("--out: two reports " + where + ": " +
                                       std::string(to_name(same->kind)) + " and " +
                                       std::string(to_name(request->kind))));
    }
    if (request->file == "-" && format_given) {
      return tl::unexpected(
          error_text("--out " + word + " and --format both say what goes to standard output",
                     "leave out --format"));
    }
    out.push_back(*request);
  }
  return out;
}

// --open asks for a page, if nothing else does. The error says why there can be none.
template <class Request, class Kind>
std::optional<std::string> ask_for_page(std::vector<Request>& outputs, Kind html) {
  const auto page = std::find_if(outputs.begin(), outputs.end(),
                                 [html](const Request& each) { return each.kind == html; });
  if (page == outputs.end()) {
    outputs.push_back({.kind = html});
  } else if (page->file == "-") {
    return error_text("--open cannot show a page that goes to standard output",
                      "--out html=FILE, or --out html");
  }
  return std::nullopt;
}

tl::expected<Command, std::string> run_of(Parser& parser) {
  Words& words = parser.words;
  RunCommand out;
  if (parser.trace->count() != 0) {
    const std::vector<std::string>& given = parser.trace->results();
    out.trace = given.empty() || given.back() == "true" ? "" : given.back();
    // `--trace FILE`: nobody filters by a file's name, so it is the file.
    if (names_a_file(*out.trace) ||
        (words.files.empty() && !sim::builtins_named(*out.trace).empty())) {
      words.files.push_back(*out.trace);
      out.trace = "";
    }
  }
  auto selection = selection_of(words, *parser.run);
  if (!selection) return tl::unexpected(selection.error());
  out.selection = std::move(*selection);
  out.bisect = words.bisect;
  out.verify = words.verify || !words.verify_with.empty();
  out.verify_with = words.verify_with;
  const auto from = time_of("--from", words.from, out.trace_from);
  if (!from) return tl::unexpected(from.error());
  const auto until = time_of("--until", words.until, out.trace_until);
  if (!until) return tl::unexpected(until.error());
  out.trace_from = *from;
  out.trace_until = *until;
  if ((!words.from.empty() || !words.until.empty()) && !out.trace) {
    return tl::unexpected(error_text("--from and --until need a trace", "add --trace"));
  }
  if (words.format != "text" && words.format != "json") {
    return tl::unexpected(error_text("--format: there is no format `" + words.format + "`",
                                     hint_of(words.format, {"text", "json"}, "formats")));
  }
  out.format = words.format == "json" ? Format::json : Format::text;
  auto outs = outs_of(words, parser.run->count("--format") != 0);
  if (!outs) return tl::unexpected(outs.error());
  out.outputs = *std::move(outs);
  out.open = words.open;
  out.live = words.live;
  if (out.live) (void)ask_for_page(out.outputs, OutKind::html);  // standard output will do
  if (const auto wrong = out.open ? ask_for_page(out.outputs, OutKind::html) : std::nullopt) {
    return tl::unexpected(*wrong);
  }
  return out;
}

tl::expected<Command, std::string> play_of(Words& words, const CLI::App& command) {
  if (words.files.empty()) words.files = {"builtin:seed/t0-t5.yaml"};
  auto selection = selection_of(words, command);
  if (!selection) return tl::unexpected(selection.error());
  if (selection->files.size() > 1) {
    return tl::unexpected(error_text("`rejoin play` takes one scenario file"));
  }
  // What a file expects is of the file as it is, and playing changes it.
  selection->expectations = false;
  return PlayCommand{.selection = *std::move(selection), .save = words.save};
}

// Of a command whose pages may be opened.
template <class Chosen, class Kind>
tl::expected<Command, std::string> with_open(tl::expected<Command, std::string> command, bool open,
                                             Kind html) {
  if (!command || !open) return command;
  auto& chosen = std::get<Chosen>(*command);
  chosen.open = true;
  if (const auto wrong = ask_for_page(chosen.outputs, html)) return tl::unexpected(*wrong);
  return command;
}

tl::expected<Command, std::string> init_of(const Words& words) {
  if (!words.language.empty() && find_language(words.language) == nullptr) {
    return tl::unexpected(error_text("--lang: there is no language `" + words.language + "`",
                                     hint_of(words.language, language_names(), "languages")));
  }
  if (!words.program.empty() && !words.language.empty()) {
    return tl::unexpected(error_text(
        "--lang is for a new store, and --program for a program at hand", "take one of them"));
  }
  if (words.folder.empty() && words.program.empty()) {
    return tl::unexpected(
        error_text("`rejoin init` needs the name of a new folder", "rejoin init my-store"));
  }
  return InitCommand{.language = words.language, .program = words.program, .folder = words.folder};
}

tl::expected<Command, std::string> completion_of(const std::string& shell) {
  const std::string script = completion_script(shell);
  if (!script.empty()) return PrintCommand{.text = script};
  const std::string wrong = shell.empty() ? "`rejoin completion` needs the name of your shell"
                                          : "there is no completion for the shell `" + shell + "`";
  std::string how;
  for (const CommandHelp::Example& example : find_help("completion")->examples) {
    how += (how.empty() ? "" : "\n        ") + std::string(example.what) + ": rejoin " +
           std::string(example.words);
  }
  return tl::unexpected(error_text(wrong, how));
}

tl::expected<Command, std::string> manual_of(const Parser& parser) {
  const std::vector<Usage> usages = usages_of(parser);
  const std::string& name = parser.words.command;
  if (name.empty()) return PrintCommand{.text = manual_page(usage_of(parser.app), usages)};
  for (const Usage& usage : usages) {
    if (usage.name == name) return PrintCommand{.text = manual_page(usage, usages)};
  }
  return tl::unexpected(error_text("`rejoin` has no command `" + name + "`",
                                   hint_of(name, names_of(usages), "commands")));
}

tl::expected<Command, std::string> command_of(Parser& parser) {
  CLI::App* const chosen = parser.app.get_subcommands().front();
  if (const auto complaint = complain_of_extra(*chosen)) return tl::unexpected(*complaint);
  if (chosen == parser.run) return run_of(parser);
  if (chosen == parser.list)
    return ListCommand{.kind = parser.words.kind, .name = parser.words.name};
  if (chosen == parser.schema) return SchemaCommand{};
  if (chosen == parser.init) {
    // An empty name was given all the same.
    const bool is_empty = chosen->count("--program") != 0 && parser.words.program.empty();
    if (is_empty) parser.words.program = " ";
    return init_of(parser.words);
  }
  if (chosen == parser.completion) return completion_of(parser.words.shell);
  if (chosen->get_name() == "campaign") return campaign_of(parser.campaign);
  if (chosen == parser.manual) return manual_of(parser);
  if (chosen == parser.hunt) return hunt_of(parser.explore);
  if (chosen->get_name() == "check") return check_of(parser.checking);
  if (chosen->get_name() == "play") return play_of(parser.words, *chosen);
  if (chosen->get_name() == "explain") {
    return with_open<ExplainCommand>(explain_of(parser.explaining, *chosen), parser.explaining.open,
                                     OutKind::html);
  }
  if (chosen == parser.compare) {
    std::vector<std::string>& files = parser.words.files;
    for (std::string& word : take_strategies(files, files.size() > 1)) {  // `--sync none merkle`
      parser.comparison.syncs.push_back(std::move(word));
    }
    auto selection = selection_of(parser.words, *chosen);
    if (!selection) return tl::unexpected(selection.error());
    return with_open<CompareCommand>(compare_of(*std::move(selection), parser.comparison),
                                     parser.words.open, CompareOutKind::html);
  }
  if (chosen == parser.fuzz || chosen == parser.shrink) {
    auto selection = selection_of(parser.words, *chosen);
    if (!selection) return tl::unexpected(selection.error());
    if (chosen == parser.shrink) return shrink_of(*std::move(selection), parser.explore);
    auto fuzz = fuzz_of(*std::move(selection), parser.explore, parser.words.outs);
    return with_open<FuzzCommand>(with_spread(std::move(fuzz), *chosen), parser.words.open,
                                  CampaignOutKind::html);
  }
  if (chosen->get_name() == "enumerate") {
    return enumerate_of(*chosen, parser.words, parser.enumeration);
  }
  if (chosen == parser.replay) return ReplayCommand{.expectations = !parser.words.no_expect};
  if (parser.words.files.empty()) {
    return tl::unexpected(error_text("`rejoin validate` needs a scenario file",
                                     "rejoin validate scenarios/seed/t0-t5.yaml"));
  }
  return ValidateCommand{.files = std::move(parser.words.files), .resolved = parser.words.resolved};
}

// What CLI11 says of a flag with too few values or too many: `--seed: 1 required N missing`.
std::string in_words(const std::string& error) {
  constexpr std::string_view kMissing = ": 1 required ";
  constexpr std::string_view kMissingEnd = " missing";
  const std::size_t missing = error.find(kMissing);
  if (missing != std::string::npos && error.ends_with(kMissingEnd)) {
    const std::string flag = error.substr(0, missing);
    const std::size_t value = missing + kMissing.size();
    return flag + " needs a value: " + flag + " " +
           error.substr(value, error.size() - kMissingEnd.size() - value);
  }
  const std::size_t most = error.find(": At Most 1 required");
  return most == std::string::npos ? error : error.substr(0, most) + " is there more than once";
}

// `–seed`: with a dash of a phone or a word processor it is no flag, and would be taken for a file.
std::optional<std::string> complain_of_dash(const std::vector<std::string>& words) {
  for (const std::string& word : words) {
    const auto odd = find_lookalike(word);
    if (names_a_file(word) || !odd || odd->plain != "-" || word.find_first_not_of('-') != odd->at)
      continue;
    const std::string name = word.substr(word.find_first_not_of('-') + odd->bytes);
    const std::string flag = (name.size() == 1 ? "-" : "--") + with_plain_characters(name);
    return error_text("`" + word + "` begins with " + odd->name, "did you mean `" + flag + "`?");
  }
  return std::nullopt;
}

}  // namespace

bool asks_to_bisect(const std::vector<std::string>& words) {
  return !words.empty() && words.front() == "run" &&
         std::find(words.begin(), words.end(), "--bisect") != words.end();
}

tl::expected<Command, std::string> parse_command_line(const std::vector<std::string>& words) {
  Parser parser;
  declare(parser);
  const std::vector<std::string> commands = names_of(usages_of(parser));
  if (words.empty()) {
    return tl::unexpected(
        error_text("`rejoin` needs a command", hint_of("", commands, "commands")));
  }
  if (words.front() == kCompleteWord) {
    return PrintCommand{.text = completions(usages_of(parser), {words.begin() + 1, words.end()})};
  }
  if (const auto wrong = complain_of_dash(words)) return tl::unexpected(*wrong);
  if (words.front() == "help") {  // `help run` is `run --help`
    std::vector<std::string> asked(words.begin() + 1, words.end());
    asked.emplace_back("--help");
    return parse_command_line(asked);
  }
  const std::string& first = words.front();
  if (first.starts_with("-")) {
    const std::vector<std::string> known = {"-h", "--help", "--version"};
    if (std::find(known.begin(), known.end(), first) == known.end()) {
      return tl::unexpected(error_text("`rejoin` has no flag `" + first + "`",
                                       hint_of(first, {"--help", "--version"}, "flags")));
    }
  } else if (!is_command(parser.app, first)) {
    return tl::unexpected(error_text("`rejoin` has no command `" + first + "`",
                                     hint_of(first, commands, "commands")));
  }
  try {
    std::vector<std::string> reversed(words.rbegin(), words.rend());  // as CLI11 wants them
    parser.app.parse(reversed);
  } catch (const CLI::CallForVersion& version) {
    return PrintCommand{.text = std::string(version.what()) + "\n"};
  } catch (const CLI::Success&) {
    const std::vector<CLI::App*> chosen = parser.app.get_subcommands();
    return PrintCommand{.text = help_text(usage_of(chosen.empty() ? parser.app : *chosen.front()))};
  } catch (const CLI::ParseError& error) {
    return tl::unexpected(error_text(in_words(error.what()), "rejoin " + first + " --help"));
  }
  auto command = command_of(parser);
  const auto set_verbose = [&parser](auto& chosen) {
    if constexpr (requires { chosen.verbose; }) chosen.verbose |= parser.words.verbose;
  };
  if (command) std::visit(set_verbose, *command);
  return command;
}

}  // namespace rejoin::app
