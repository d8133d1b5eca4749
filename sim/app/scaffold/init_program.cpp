#include "sim/app/scaffold/init_program.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <vector>

#include "reports/terminal/page.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/scaffold/new_files.hpp"
#include "sim/app/scaffold/program_look.hpp"

namespace rejoin::app {

namespace {

constexpr std::size_t kListedMax = 5;

std::string shortened(const std::vector<std::string>& all) {
  std::string out;
  for (std::size_t n = 0; n < std::min(all.size(), kListedMax); ++n) {
    out += (n == 0 ? "" : ", ") + all[n];
  }
  return all.size() <= kListedMax
             ? out
             : out + " and " + std::to_string(all.size() - kListedMax) + " more";
}

// ---- The scenario --------------------------------------------------------------------------

// The first port that clients reach, of HTTP if there is one: where the user goes on guessing.
std::uint16_t likely_port(const ProgramLook& look) {
  for (const auto& [port, protocol] : look.protocols) {
    if (protocol == Protocol::http) return port;
  }
  return look.protocols.begin()->first;
}

std::string requests_text(const ProgramLook& look) {
  const RequestForms& forms = look.forms;
  if (!forms.write.empty()) {
    return "    read: " + quoted(forms.read) + "\n    write: " + quoted(forms.write) + "\n" +
           (forms.value_at.empty() ? "" : "    value: " + forms.value_at + "\n");
  }
  const std::uint16_t likely = likely_port(look);
  const std::string port = std::to_string(likely);
  if (look.protocols.at(likely) == Protocol::redis) {
    return "    # It speaks the Redis protocol, and did not give back what SET had stored. Put in "
           "how\n"
           "    # clients ask your program, and take away the `# ` here and below.\n"
           "    # read: \"redis :" +
           port + " GET {key}\"\n    # write: \"redis :" + port + " SET {key} {value}\"\n";
  }
  return "    # No usual request stored a value. Put in how clients ask your program, and take "
         "away the\n"
         "    # `# ` here and below. If it speaks neither HTTP nor Redis: client: \"python3 "
         "ask.py\".\n"
         "    # read: \"GET :" +
         port + "/{key}\"\n    # write: \"PUT :" + port + "/{key} {value}\"\n";
}

std::string scenario_text(const std::string& program, const ProgramLook& look,
                          const std::string& program_folder) {
  const bool is_asked = !look.forms.write.empty();
  const bool is_cluster = look.nodes > 1;
  const std::string hash = is_asked ? "" : "# ";
  std::string out =
      "# Machines lose their power while clients read and write: is anything lost, or old?\n"
      "format: 1\ncluster:\n";
  out += "  nodes: " + std::to_string(look.nodes) +
         (is_cluster ? "\n"
                     : "  # more, once the command tells your program of the others: {others:" +
                           std::to_string(likely_port(look)) + "}\n");
  out += "  clients: 2\n  system:\n    program: " + quoted(program) + "\n";
  if (program_folder != ".") out += "    folder: " + quoted(program_folder) + "\n";
  out += requests_text(look);
  out += "timeline:\n  " + hash +
         "- { label: load, at: 1s, workload: { keys: key-1..key-5, for: 10s, clients: 2, "
         "think: 10ms..100ms } }\n";
  if (!is_asked) out += "  - { label: watch, at: 11s, wait: true }\n";
  out +=
      "# Each seed draws other outages.\n"
      "nemesis:\n"
      "  from: 2s\n"
      "  until: 10s\n"
      "  mode: outages\n"
      "  faults:\n"
      "    crash: { every: 1s..3s, for: 500ms..2s }\n";
  out += std::string(is_cluster ? "    " : "    # ") +
         "isolate: { every: 1s..3s, for: 500ms..2s }" + (is_cluster ? "" : "  # of several nodes") +
         "\n";
  return out + hash + "check: [linearizable]\n";
}

// ---- What it saw ---------------------------------------------------------------------------

std::string ports_text(const ProgramLook& look) {
  std::vector<std::string> out;
  for (const auto& port : look.life.ports) {
    std::string text = std::to_string(port.number);
    if (port.is_datagram) {
      text += " (UDP)";
    } else if (port.is_local) {
      text += " (of 127.0.0.1 alone)";
    } else {
      const Protocol protocol = look.protocols.at(port.number);
      if (protocol == Protocol::http) text += " (HTTP)";
      if (protocol == Protocol::redis) text += " (Redis)";
    }
    out.push_back(std::move(text));
  }
  return shortened(out);
}

std::string processes_text(const ProgramLook& look) {
  std::map<std::string, std::size_t> alike;
  for (const auto& process : look.life.processes) {
    if (process.threads == 0) continue;  // it has ended
    ++alike[process.program + ", " + reports::counted(process.threads, "thread")];
  }
  std::vector<std::string> out;
  std::size_t all = 0;
  for (const auto& [text, count] : alike) {
    out.push_back(count == 1 ? text : std::to_string(count) + " times " + text);
    all += count;
  }
  return all == 1 ? out.front() : reports::counted_of(all, "process") + ": " + shortened(out);
}

void print_look(const std::string& program, const ProgramLook& look, const std::string& file) {
  reports::Page page(report_width(), wants_colour());
  page.paragraph("`" + program + "` ran for 5 s of virtual time on " +
                 (look.nodes == 1 ? "one node" : std::to_string(look.nodes) + " nodes") +
                 ". What node-1 did:");
  reports::Table table{.columns = {{}, {}}, .rows = {}};
  const auto add = [&table](const char* what, std::string text) {
    table.rows.push_back({{what}, {std::move(text)}});
  };
  add("listens on", ports_text(look));
  add("ran", processes_text(look));
  add("wrote", look.life.files.empty() ? "no file" : shortened(look.life.files));
  const std::vector<std::string> others(look.others.begin(), look.others.end());
  add("talked to", others.empty() ? "no other node" : shortened(others));
  add("printed", look.lines.empty() ? "nothing" : look.lines.front());
  for (std::size_t n = 1; n < std::min(look.lines.size(), kListedMax); ++n) {
    add("", look.lines[n]);
  }
  if (look.lines.size() > kListedMax) {
    add("", "and " + reports::counted(look.lines.size() - kListedMax, "line") + " more");
  }
  page.table(table);
  page.blank();
  if (look.forms.write.empty()) {
    page.paragraph("No usual request stored a value: " + file +
                   " restarts it again and again, and says where to put in how clients ask it.");
  } else {
    page.paragraph("What clients wrote with `" + look.forms.write + "` came back from `" +
                   look.forms.read + "`: so they do in " + file + ".");
  }
  if (!look.inexact.empty()) page.paragraph("A replay may differ: " + look.inexact);
  page.section("Try next");
  const auto suggest = [&](const std::string& words, std::string_view what) {
    page.verbatim(program_words() + " " + words, 2, reports::Paint::strong);
    page.paragraph(what, 6);
  };
  suggest("run " + shell_word(file), "one run, with outages");
  suggest("fuzz " + shell_word(file) + " -x",
          "searches for an outage that breaks it, and says how to see it again");
  print(page.take());
}

}  // namespace

ExitStatus init_program(const std::string& program, const std::string& folder) {
  namespace fs = std::filesystem;
  const fs::path file = fs::path(folder) / "scenario.yaml";
  std::error_code error;
  if (fs::exists(fs::symlink_status(file, error))) {
    print_error(error_text(
        "`" + file.string() + "` is there already",
        "name another folder: rejoin init --program " + shell_word(program) + " my-scenario"));
    return ExitStatus::bad_input;
  }
  if (program.find_first_not_of(" \t") == std::string::npos) {
    print_error(error_text("--program is empty", "--program \"./server --port 8080\""));
    return ExitStatus::bad_input;
  }
  const auto look = look_at_program(program);
  if (!look) {
    print_error(look.error());
    return ExitStatus::bad_input;
  }
  NewFiles files;
  const fs::path own = folder.empty() ? "." : folder;
  error = files.make_folder(own);
  const std::string back = error ? "." : fs::relative(".", own, error).string();
  if (!error) error = files.write(file, scenario_text(program, *look, back));
  if (error) {
    print_error(error_text("cannot write `" + file.string() + "`: " + error.message()));
    return ExitStatus::bad_input;
  }
  files.keep();
  print_look(program, *look, file.string());
  return ExitStatus::as_expected;
}

}  // namespace rejoin::app
