
#include "model/tree_map.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/help/help.hpp"

namespace rejoin::app {

namespace {

// Escapes text so that roff shows each character as it is typed. Text in backquotes becomes bold.
std::string roff(std::string_view text) {
  static const TreeMap<char, std::string> escapes = {
      {'\\', "\\(rs"}, {'-', "\\-"},   {'\'', "\\(aq"}, {'"', "\\(dq"},
      {'^', "\\(ha"},  {'~', "\\(ti"}, {'\n', " "}};
  std::string out;
  bool is_bold = false;
  for (const char c : text) {
    if (c == '`') {
      is_bold = !is_bold;
      out += is_bold ? "\\fB" : "\\fR";
    } else {
      out += escapes.contains(c) ? escapes.at(c) : std::string(1, c);
    }
  }
  return is_bold ? out + "\\fR" : out;
}

// A leading dot would make the line a request.
std::string text_line(std::string_view text) {
  return (text.starts_with('.') ? "\\&" : "") + roff(text) + "\n";
}

std::string bold(std::string_view text) {
  return "\\fB" + roff(text) + "\\fR";
}

std::string italic(std::string_view text) {
  return "\\fI" + roff(text) + "\\fR";
}

std::string item(const std::string& term, std::string_view text) {
  return ".TP\n" + term + "\n" + text_line(text);
}

std::string flag_item(const Flag& flag) {
  std::string term = flag.is_argument() ? italic(flag.name) : bold(flag.name);
  if (!flag.short_name.empty()) term = bold(flag.short_name) + ", " + term;
  if (!flag.value.empty()) term += " " + italic(flag.value);
  std::string text = flag.description();
  for (const std::string& alias : flag.aliases) text += " `" + alias + "` is an alias.";
  return item(term, text);
}

// NAME and SYNOPSIS.
std::string manual_head(const std::string& name, std::string_view summary,
                        const std::string& synopsis) {
  // No justification and no hyphenation, so that commands stay as they are typed.
  return ".TH " + roff(reports::upper_case(name)) + " 1 \"\" \"rejoin " + std::string(kVersion) +
         "\"\n.ad l\n.nh\n" + ".SH NAME\n" + roff(name) + " \\- " + roff(summary) +
         "\n.SH SYNOPSIS\n" + bold(synopsis) + "\n.SH DESCRIPTION\n";
}

// From EXAMPLES to the end. The program's own page has no name.
std::string manual_tail(const CommandSpec& command) {
  std::string out = ".SH EXAMPLES\n";
  for (const CommandSpec::Example& example : command.examples) {
    out += item(bold("rejoin " + std::string(example.words)), example.what);
  }
  out += ".SH EXIT STATUS\n";
  for (const auto& [status, meaning] : command.all_exits()) {
    out += item(bold(std::to_string(static_cast<int>(status))), meaning);
  }
  if (!command.paths.empty()) out += ".SH FILES\n";
  for (const CommandSpec::Path& path : command.paths) {
    const std::string text = item(italic(path.path), path.what);
    if (out.find(text) == std::string::npos) out += text;
  }
  std::string others = command.name.empty() ? "" : ".BR rejoin (1)";
  for (const CommandSpec& each : listed_commands()) {
    if (each.name == command.name) continue;
    others += (others.empty() ? ".BR rejoin\\-" : ",\n.BR rejoin\\-") + roff(each.name) + " (1)";
  }
  return out + ".SH SEE ALSO\n" + others + "\n";
}

}  // namespace

std::string program_manual() {
  std::string out =
      manual_head("rejoin", "simulate a cluster through failures", "rejoin COMMAND ...") +
      text_line(std::string(kProgramSummary) + ".") + ".SH COMMANDS\n";
  // An exit status is described as for `run`, or else as for the first command that has it.
  CommandSpec all{.name = "", .exits = Commands::find("run")->all_exits()};
  for (const CommandSpec& each : listed_commands()) {
    out += item(bold(each.name), std::string(each.summary) + ".");
    all.exits.insert(each.exits.begin(), each.exits.end());
    all.paths.insert(all.paths.end(), each.paths.begin(), each.paths.end());
    if (each.name != "run" && each.name != "fuzz" && each.name != "compare") continue;
    all.examples.insert(all.examples.end(), each.examples.begin(), each.examples.end());
  }
  return out + manual_tail(all);
}

std::string command_manual(const CommandSpec& command) {
  std::string out =
      manual_head("rejoin-" + std::string(command.name), command.summary, command.synopsis()) +
      text_line(std::string(command.summary) + ". " + std::string(command.details));
  const Flags flags = command.flags();
  if (!flags.empty()) out += ".SH OPTIONS\n";
  for (const auto& [group, members] : by_group(flags)) {
    if (group != FlagGroup::common) out += ".SS " + std::string(title_of(group)) + "\n";
    for (const Flag& flag : members) out += flag_item(flag);
  }
  return out + manual_tail(command);
}

}  // namespace rejoin::app
