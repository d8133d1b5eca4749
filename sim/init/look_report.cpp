#include "sim/init/look_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <range/v3/view/take.hpp>

#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/init/requests/request_text.hpp"

namespace rejoin::app {

namespace {

constexpr std::size_t kListedMax = 5;

std::string shortened(const std::vector<std::string>& all) {
  const std::string out = fmt::format("{}", fmt::join(all | ranges::views::take(kListedMax), ", "));
  return all.size() <= kListedMax ? out
                                  : fmt::format("{} and {} more", out, all.size() - kListedMax);
}

// ---- What it saw ---------------------------------------------------------------------------

std::string ports_text(const ProgramLook& look) {
  std::vector<std::string> out;
  for (const auto& port : look.start.nodes.at(NodeId(1)).life.ports) {
    std::string text = std::to_string(port.number);
    if (port.is_datagram) {
      text += " (UDP)";
    } else if (!look.ports.contains(port.number)) {
      text += " (127.0.0.1 only)";
    } else if (look.ports.at(port.number).is_known()) {
      text += " (" + look.ports.at(port.number).names() + ')';
    }
    if (!is_any_of(text, out)) out.push_back(std::move(text));  // IPv4 and IPv6
  }
  return shortened(out);
}

std::string processes_text(const sim::ProgramLife& life) {
  TreeMap<std::string, std::size_t> alike;
  for (const auto& process : life.processes) {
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

// Shows why nothing may work: the nodes that tried some address in vain, or else what node-1
// printed when it got a write.
void add_trouble(const TrialRuns& trials, const ProgramLook& look, reports::Page& page) {
  constexpr std::size_t kNodesMax = 3;
  const auto show = [&](NodeId node, const char* what) {
    page.section(trials.title_of(node) + what);
    for (const std::string& line : split_at(look.start.evidence_of(node).substr(1), "\n"))
      page.verbatim(line, 0);
  };
  std::size_t count = 0;
  for (const auto& [node, start] : look.start.nodes) {
    if (!look.start.tried_in_vain(node).empty() && ++count <= kNodesMax)
      show(node, " could not reach every address");
  }
  if (count > kNodesMax)
    page.paragraph("Nor could " + reports::counted(count - kNodesMax, "other node") + '.');
  const NodeStart& first = look.start.nodes.at(NodeId(1));
  if (count == 0 && first.later_lines.size() <= first.lines.size()) return;
  if (count == 0) show(NodeId(1), ", after a write");
  page.blank();
}

std::string why_no_requests(const TrialRuns& trials, const ProgramLook& look) {
  const PortLook& port = look.ports.at(look.likely_port());
  const std::string name = "Port " + std::to_string(look.likely_port());
  if (!port.tls_failure.empty())
    return name + " speaks TLS, but no request got through: " + port.tls_failure + '.';
  if (port.is_grpc && !port.has_grpc_types) return name + " speaks gRPC, but offers no reflection.";
  if (port.is_grpc) {
    return name +
           " speaks gRPC, but no read was found that returns a written value. Its methods are " +
           shortened(port.grpc_methods) + '.';
  }
  if (port.is_s3 && trials.given("s3").empty())
    return name + " speaks S3, which needs cluster.system.s3.access-key and secret-key.";
  return std::string(look.has_given_up
                         ? "No request stored a value in the time that guessing may take."
                         : "No common request stored a value.") +
         (port.is_http
              ? " Give the `curl` command of a write with --try, or the requests themselves."
              : "");
}

void add_requests(const TrialRuns& trials, const ProgramLook& look, const ProgramScenario& scenario,
                  reports::Page& page) {
  reports::Table table{.columns = {{}, {}, {}}, .rows = {}};
  for (const std::string& key : request_keys()) {
    if (!look.keys.contains(key)) continue;
    const bool is_given = !trials.given(key).empty();
    const bool is_tried =
        look.stores_values || key == "ready" || (key == "write" && look.failures.contains("read"));
    const char* const state = look.failures.contains(key) ? "FAILED"
                              : key == "notices-after"    ? (is_given ? "given" : "measured")
                              : key == "tls" && is_given  ? "given"
                              : !is_given                 ? "found"
                              : is_tried                  ? "works"
                                                          : "not tried";
    const sim::Tree value = tree_of_setting(look.keys.at(key));
    if (!value.is_map() || key == "tls") {
      table.rows.push_back({{key}, {state}, {look.keys.at(key)}});
      continue;
    }
    for (const sim::Entry& each : value.entries) {
      const bool is_first = &each == &value.entries.front();
      const std::string text = request_field(look.keys.at(key), each.key);
      table.rows.push_back({{is_first ? key : ""},
                            {is_first ? state : ""},
                            {each.key == "request" ? text : each.key + ": " + text}});
    }
  }
  if (look.has_measured_copies)
    table.rows.push_back(
        {{"replication"}, {"measured"}, {std::to_string(trials.cluster().copies)}});
  page.table(table);
  page.blank();
  if (!look.no_cluster.empty()) {
    const char* const advice =
        trials.flag() == "--program"
            ? " The command can name the other nodes with {peers} or {others:PORT}."
            : "";
    page.paragraph("The nodes are not a cluster: " + look.no_cluster + '.' + advice, 0, 2,
                   reports::Paint::warn);
  }
  for (const auto& [key, how] : look.failures)
    page.paragraph('`' + key + "` failed: " + how, 0, 2, reports::Paint::warn);
  if (!look.stores_values && look.failures.empty()) page.paragraph(why_no_requests(trials, look));
  if (!look.stores_values || !look.no_cluster.empty()) {
    add_trouble(trials, look, page);
  } else {
    // A majority may work although a typing mistake keeps one node out.
    for (const auto& [node, start] : look.start.nodes) {
      const std::vector<std::string> addresses = look.start.tried_in_vain(node);
      if (addresses.empty()) continue;
      page.paragraph(trials.title_of(node) + " tried in vain: " + shortened(addresses) + '.', 0, 2,
                     reports::Paint::warn);
    }
  }
  if (!look.forwarding.empty())
    page.paragraph("`read` is not a direct read, because " + look.forwarding + '.');
  if (!look.uncomparable.empty()) {
    page.paragraph("The copies cannot be compared, so replicas-converge is left out: " +
                       look.uncomparable + '.',
                   0, 2, reports::Paint::warn);
  }
  if (!scenario.untolerated.empty())
    page.paragraph("Not in `tolerates`, and so not tested: " + join(scenario.untolerated) + '.');
  if (!scenario.missing.empty())
    page.section("Missing (add them to the file, or give them to init)");
  for (const MissingKey& each : scenario.missing) {
    page.verbatim("--set " + shell_word("cluster.system." + each.key + '=' + each.example), 2,
                  reports::Paint::strong);
    page.paragraph("Without it, " + each.consequence + '.', 6);
  }
}

void add_observations(const TrialRuns& trials, const ProgramLook& look, reports::Page& page) {
  const ClusterStart& start = look.start;
  const auto& [life, lines, later_lines] = start.nodes.at(NodeId(1));
  const std::string subject =
      trials.flag() == "--program" ? '`' + trials.given("program") + '`' : "The deployment";
  page.paragraph(
      subject + " ran for " + std::to_string(start.watched / 1s) + " s of virtual time on " +
      (start.nodes.size() == 1 ? "one node" : reports::counted(start.nodes.size(), "node")) +
      ". Observed on " + trials.title_of(NodeId(1)) + ':');
  reports::Table table{.columns = {{}, {}}, .rows = {}};
  const auto add = [&table](const char* what, std::string text) {
    table.rows.push_back({{what}, {std::move(text)}});
  };
  add("listens on", ports_text(look));
  add("ran", processes_text(life));
  add("wrote", life.files.empty() ? "no file" : shortened(life.files));
  const std::vector<std::string> others(start.others.begin(), start.others.end());
  add("talked to", others.empty() ? "no other node" : shortened(others));
  add("printed", lines.empty() ? "nothing" : lines.front());
  for (std::size_t n = 1; n < std::min(lines.size(), kListedMax); ++n) add("", lines[n]);
  if (lines.size() > kListedMax)
    add("", "and " + reports::counted(lines.size() - kListedMax, "line") + " more");
  page.table(table);
  page.blank();
}

// Which service or process has become which node.
void add_roles(const TrialRuns& trials, reports::Page& page) {
  const sim::Tree& cluster = *trials.file().find("cluster");
  if (cluster.find("roles") == nullptr) return;
  reports::Table table{.columns = {{}, {}}, .rows = {}};
  NodeId node;
  for (const sim::Entry& role : cluster.find("roles")->entries) {
    const sim::Tree* const count = role.value.find("nodes");
    std::string names;
    for (int n = parse_number<int>(count == nullptr ? "" : count->text).value_or(1); n > 0; --n)
      append_item(names, trials.title_of(node = node.next()));
    table.rows.push_back({{role.key}, {names}});
  }
  page.paragraph("Clients use the first of these roles:");
  page.table(table);
  page.blank();
}

}  // namespace

void print_look(const LookReport& report) {
  const auto& [trials, look, scenario, consistency, notes, file] = report;
  reports::Page page(report_width(), wants_colour());
  add_roles(trials, page);
  for (const std::string& note : notes) page.paragraph("Note: " + note, 0, 2);
  if (!notes.empty()) page.blank();
  if (look.untried.empty()) {
    add_observations(trials, look, page);
    add_requests(trials, look, scenario, page);
  } else {
    page.paragraph("Nothing was tried, because " + look.untried + ". The requests in " + file +
                       " are unchecked. Correct that file, or remove it, correct the cause, and "
                       "run `init` again.",
                   0, 2, reports::Paint::warn);
  }
  if (look.reads_when_cut_off && consistency == PromisedConsistency::linearizable) {
    page.blank();
    page.paragraph(
        "The scenario checks linearizability, but nodes answer reads while they are cut off. "
        "If your replicas may lag behind, use --consistency eventual instead.");
  }
  if (!look.start.inexact.empty()) page.paragraph("A replay may differ: " + look.start.inexact);
  page.section(look.is_testable() ? "Try next" : "Correct " + file + ", and then try");
  const auto suggest = [&](const std::string& words, std::string_view what) {
    page.verbatim(program_words() + " " + words, 2, reports::Paint::strong);
    page.paragraph(what, 6);
  };
  suggest("run " + shell_word(file), "Run once, with outages.");
  suggest("fuzz " + shell_word(file) + " -x",
          "Search for a failure, and print how to reproduce it.");
  print(page.take());
}

}  // namespace rejoin::app
