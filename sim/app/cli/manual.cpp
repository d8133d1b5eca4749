#include "sim/app/cli/manual.hpp"

#include <algorithm>
#include <cctype>

namespace rejoin::app {

namespace {

// Text as roff shows it, character by character. What stands in backquotes is bold.
std::string roff(std::string_view text) {
  std::string out;
  bool bold = false;
  for (const char c : text) {
    switch (c) {
      case '`':
        bold = !bold;
        out += bold ? "\\fB" : "\\fR";
        break;
      case '\\':
        out += "\\(rs";
        break;
      case '-':
        out += "\\-";
        break;  // as it is typed, where `-` alone may become a longer dash
      case '\'':
        out += "\\(aq";
        break;
      case '"':
        out += "\\(dq";
        break;
      case '^':
        out += "\\(ha";
        break;
      case '~':
        out += "\\(ti";
        break;
      case '\n':
        out += ' ';
        break;
      default:
        out += c;
    }
  }
  if (bold) out += "\\fR";
  return out;
}

// A line of text, which no first character makes a request.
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

std::string page_of(std::string_view command) {
  return "rejoin" + (command.empty() ? "" : "-" + std::string(command));
}

std::string spelled_in_roff(const FlagHelp& flag) {
  std::string out;
  for (const std::string& name : flag.names) out += (out.empty() ? "" : ", ") + bold(name);
  if (flag.takes.empty()) return out;
  return out.empty() ? italic(flag.takes) : out + " " + italic(flag.takes);
}

std::string examples(const CommandHelp& help) {
  std::string out;
  for (const CommandHelp::Example& example : help.examples) {
    out += item(bold("rejoin " + std::string(example.words)), example.what);
  }
  return out;
}

// What a status means to the command; to the program what it means to `run` first.
std::string exits(const CommandHelp* help) {
  std::vector<CommandHelp::Exit> all;
  const auto add = [&all](const std::vector<CommandHelp::Exit>& more) {
    for (const CommandHelp::Exit& each : more) {
      const bool known = std::any_of(all.begin(), all.end(), [&each](const auto& other) {
        return other.status == each.status;
      });
      if (!known) all.push_back(each);
    }
  };
  add((help == nullptr ? find_help("run") : help)->exits);
  add({{ExitStatus::as_expected, "done"},
       {ExitStatus::bad_input, "bad input; nothing was run"},
       {ExitStatus::own_failure, "an error of `rejoin` itself, or a full disk"}});
  if (help == nullptr) {
    for (const CommandHelp& each : command_help()) add(each.exits);
  }
  std::sort(all.begin(), all.end(),
            [](const auto& a, const auto& b) { return a.status < b.status; });
  std::string out;
  for (const CommandHelp::Exit& each : all) {
    out += item(bold(std::to_string(static_cast<int>(each.status))), each.meaning);
  }
  return out;
}

std::string paths(const CommandHelp* help) {
  std::string out;
  for (const CommandHelp& each : command_help()) {
    if (help != nullptr && help != &each) continue;
    for (const CommandHelp::Path& path : each.paths) {
      const std::string text = item(italic(path.path), path.what);
      if (out.find(text) == std::string::npos) out += text;
    }
  }
  return out.empty() ? out : ".SH FILES\n" + out;
}

std::string see_also(std::string_view own, const std::vector<Usage>& commands) {
  std::string out;
  const auto add = [&out](std::string_view command) {
    out += (out.empty() ? "" : ",\n") + (".BR " + roff(page_of(command))) + " (1)";
  };
  if (!own.empty()) add("");
  for (const Usage& each : commands) {
    if (each.name != own) add(each.name);
  }
  return out + "\n";
}

}  // namespace

std::string manual_page(const Usage& usage, const std::vector<Usage>& commands) {
  const CommandHelp* const help = find_help(usage.name);
  const std::string name = page_of(usage.name);
  std::string title = name;
  for (char& c : title) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  std::string out = ".TH " + roff(title) + " 1 \"\" \"rejoin " + std::string(kVersion) + "\"\n";
  out += ".ad l\n.nh\n";  // commands stay as they are typed
  out += ".SH NAME\n" + roff(name) + " \\- " +
         roff(help == nullptr ? "simulate a cluster through failures" : help->about) + "\n";
  out += ".SH SYNOPSIS\n";
  if (help == nullptr) {
    out += bold("rejoin") + " " + italic("COMMAND") + " ...\n";
  } else {
    out += bold("rejoin " + usage.name) + " " + italic(help->takes) +
           (help->takes.empty() ? "" : " ") + "[" + italic("FLAGS") + "]\n";
  }
  out += ".SH DESCRIPTION\n" + text_line(usage.about);
  if (help != nullptr) out += text_line(help->details);
  if (help == nullptr) {
    out += ".SH COMMANDS\n";
    for (const CommandHelp& each : command_help()) out += item(bold(each.name), each.about);
  }
  if (!usage.flags.empty()) out += ".SH OPTIONS\n";
  for (const FlagHelp& flag : usage.flags) out += item(spelled_in_roff(flag), flag.about);
  out += ".SH EXAMPLES\n";
  if (help != nullptr) {
    out += examples(*help);
  } else {
    for (const char* const command : {"run", "compare"}) out += examples(*find_help(command));
  }
  out += ".SH EXIT STATUS\n" + exits(help) + paths(help);
  return out + ".SH SEE ALSO\n" + see_also(usage.name, commands);
}

}  // namespace rejoin::app
