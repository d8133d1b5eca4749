// `rejoin check`: judges histories that were made elsewhere.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <range/v3/view/take.hpp>
#include <set>
#include <utility>

#include "model/text/listing.hpp"
#include "reports/run/sections.hpp"
#include "reports/terminal/page.hpp"
#include "reports/values.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/history_judges.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::app::check_command {
namespace {

using Json = nlohmann::ordered_json;

struct CheckCommand {
  Words files{};
  Words invariants{};                    // empty: those that fit the history
  std::optional<std::string> initial{};  // the first value of every key; none: absent
  bool nil_is_unknown = false;
  bool json = false;
  bool verbose = false;
};

using reports::Paint;

struct CheckedFile {
  std::string file;
  PastHistory history;
  HistoryVerdict found;

  [[nodiscard]] Verdict verdict() const {
    return !found.violations.empty() ? Verdict::fail
           : !found.unjudged.empty() ? Verdict::vacuous
                                     : Verdict::pass;
  }
  [[nodiscard]] std::size_t keys() const {
    std::set<std::string_view> all;
    for (const PastOperation& operation : history.operations) all.insert(operation.key);
    return all.size();
  }
};

// Of what `judged` has, in its order: `linearizable holds, no-stale-read was violated 2 times`.
std::string outcomes_of(const HistoryVerdict& found) {
  std::string out;
  for (const auto& [name, judged] : found.judged) {
    const auto broke = std::ranges::count(found.violations, name, &Violation::invariant);
    append_item(out, name + (broke == 1    ? " was violated"
                             : broke > 1   ? " was violated " + std::to_string(broke) + " times"
                             : judged == 0 ? " had nothing to check"
                                           : " holds"));
  }
  return out;
}

reports::Cell past_verdict(const CheckedFile& checked) {
  reports::Cell out = reports::verdict_cell(checked.verdict());
  out.text += " " + checked.file + ": " + outcomes_of(checked.found);
  return out;
}

void put_past_violations(reports::Page& page, const CheckedFile& checked) {
  constexpr std::size_t kShown = 3;
  for (const auto& [group, violations] : reports::by_invariant(checked.found.violations)) {
    page.section(group.second + ": " + reports::counted(violations.size(), "time"));
    for (std::size_t i = 0; i < std::min(kShown, violations.size()); ++i) {
      page.paragraph(violations[i]->says, 2, 2);
      for (const std::string& line : violations[i]->evidence) page.paragraph("- " + line, 4, 6);
    }
    std::vector<std::string> keys;
    for (std::size_t i = kShown; i < violations.size(); ++i) keys.push_back(violations[i]->key);
    if (!keys.empty()) {
      page.paragraph(std::to_string(keys.size()) + " more: " + name_ranges(keys), 2, 4);
    }
  }
}

std::vector<std::string> notes_of(const CheckedFile& checked) {
  std::vector<std::string> out = checked.found.notes;
  for (const auto& [name, why] : checked.found.unjudged) out.push_back(name + ": " + why);
  const bool names_clients =
      std::any_of(checked.found.violations.begin(), checked.found.violations.end(),
                  [](const Violation& each) { return each.invariant != "linearizable"; });
  if (!names_clients) return out;
  out.push_back("client-1/17 means the operation that " + std::string(checked.history.who) +
                " 1 began on " + std::string(checked.history.place) + " 17");
  for (const auto& [client, name] : checked.history.names) {
    out.push_back("client-" + std::to_string(client) + " is `" + name + "`");
  }
  if (!checked.history.has_times) {
    out.emplace_back("the history has no times, so each event counts as one second");
  }
  return out;
}

std::string size_of_history(const CheckedFile& checked) {
  return reports::counted(checked.history.operations.size(), "operation") + " on " +
         reports::counted(checked.keys(), "key");
}

// The default report: a line for each file, and the causes of the first failures.
std::string past_summary(const std::vector<CheckedFile>& all) {
  constexpr std::size_t kShown = 3;  // files with causes, and causes of each
  constexpr std::size_t kEvidenceShown = 6;
  reports::Screen screen(report_width(), wants_colour());
  const std::size_t least = all.size() == 1 ? 1 : 0;
  std::size_t failed = 0;
  for (const CheckedFile& checked : all) {
    reports::Cell verdict = past_verdict(checked);
    // There may be no room for the notes themselves.
    if (least == 0 && !checked.found.notes.empty()) verdict.text += " (with notes)";
    screen.add(verdict.text, {.paint = verdict.paint});
    if (least != 0) screen.add(size_of_history(checked), {.paint = Paint::dim, .indent = 2});
    const auto groups = reports::by_invariant(checked.found.violations);
    if (!groups.empty() && ++failed > kShown) continue;
    for (const auto& [group, violations] : groups | ranges::views::take(kShown)) {
      screen.add(reports::cause_sentence(violations), {.indent = 2, .least = least, .most = 4});
      const std::vector<std::string>& evidence = violations.front()->evidence;
      if (least == 0 || evidence.size() > kEvidenceShown || groups.size() > 1) continue;
      for (const std::string& line : evidence) screen.add("- " + line, {.indent = 4});
    }
    const std::vector<std::string> notes = notes_of(checked);
    for (const std::string& note : notes | ranges::views::take(least == 0 ? 2 : 8)) {
      screen.add("Note: " + note, {.paint = Paint::warn, .indent = 2, .least = least});
    }
  }
  if (failed != 0) screen.add("Add -v for the full report.", {});
  // With more files than rows, the first causes still get some room.
  screen.fit(all.size() < reports::kScreenRows ? reports::kScreenRows : all.size() + 8);
  return screen.text();
}

std::string past_text(const CheckedFile& checked) {
  reports::Page page(report_width(), wants_colour());
  const reports::Cell verdict = past_verdict(checked);
  page.paragraph(verdict.text, 0, 2, verdict.paint);
  page.paragraph(size_of_history(checked), 0, 0, Paint::dim);
  put_past_violations(page, checked);
  const std::vector<std::string> notes = notes_of(checked);
  if (!notes.empty()) page.section("Notes");
  for (const std::string& note : notes) page.paragraph("- " + note, 2, 4);
  if (!checked.found.violations.empty()) {
    page.blank();
    page.paragraph(verdict.text, 0, 2, verdict.paint);
  }
  return page.take();
}

// As `run --format json` has them.
nlohmann::ordered_json past_json(const CheckedFile& checked) {
  Json violations = Json::array();
  for (const Violation& each : checked.found.violations) {
    violations.push_back({{"invariant", each.invariant},
                          {"at_ns", reports::ns(each.at)},
                          {"event", each.event},
                          {"node", each.node.is_none() ? Json() : Json(to_name(each.node))},
                          {"key", each.key.empty() ? Json() : Json(each.key)},
                          {"expected", false},
                          {"says", each.says},
                          {"evidence", each.evidence},
                          {"code", each.code},
                          {"fields", each.fields}});
  }
  return {{"file", checked.file},
          {"verdict", to_name(checked.verdict())},
          {"operations", checked.history.operations.size()},
          {"keys", checked.keys()},
          {"violations", std::move(violations)},
          {"judged", checked.found.judged},
          {"notes", notes_of(checked)}};
}

// Names as they are registered.
tl::expected<std::vector<std::string>, std::string> chosen_of(const CheckCommand& command) {
  const std::vector<std::string> known = history_invariants();
  std::vector<std::string> out;
  for (const std::string& name : command.invariants) {
    const auto at = std::ranges::find_if(known, [&](auto& each) { return same_name(each, name); });
    if (at == known.end()) {
      const bool exists = sim::Invariants::find(name) != nullptr;
      return tl::unexpected(
          error_text(exists ? "--check: `" + name +
                                  "` needs more than a history: it checks the state of the nodes"
                            : "--check: there is no invariant `" + name + "`",
                     hint_of(exists ? "" : name, known, "invariants that check histories")));
    }
    if (std::find(out.begin(), out.end(), *at) == out.end()) out.push_back(*at);
  }
  return out;
}

ExitStatus execute(const CheckCommand& command) {
  const auto chosen = chosen_of(command);
  if (!chosen) return fail_with(chosen.error());
  std::vector<CheckedFile> all;
  bool is_readable = true;
  for (const std::string& file : command.files) {
    auto history = read_history(file, {.nil_is_unknown = command.nil_is_unknown});
    const bool needs_times = std::ranges::count(*chosen, "bounded-staleness") != 0;
    if (history && needs_times && !history->has_times) {
      history = tl::unexpected(
          error_text("`" + file + "` has no times, and bounded-staleness is about time",
                     "no-stale-read needs none"));
    }
    if (!history) {
      print_error(history.error());
      is_readable = false;
      continue;
    }
    all.push_back({.file = file, .history = *std::move(history), .found = {}});
  }
  if (!is_readable) return ExitStatus::bad_input;
  ExitStatus status = ExitStatus::as_expected;
  nlohmann::ordered_json json = nlohmann::ordered_json::array();
  for (CheckedFile& checked : all) {
    checked.found =
        judge_history(checked.history, {.invariants = *chosen, .initial = command.initial});
    if (checked.verdict() != Verdict::pass) status = ExitStatus::not_as_expected;
    if (command.json) {
      json.push_back(past_json(checked));
    } else if (command.verbose) {
      print((&checked == &all.front() ? "" : "\n") + past_text(checked));
    }
  }
  if (command.json) {
    const auto& out = all.size() == 1 ? json.front() : json;
    print(out.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n");
  } else if (!command.verbose) {
    print(past_summary(all));
  }
  return status;
}

Flags declare_flags() {
  return {
      Flag{"HISTORY", "", "Jepsen's history.edn, or JSON lines"}.repeatable().completed_by(
          complete_files),
      Flag{"--check", "INVARIANT,...",
           "Check these invariants, such as no-stale-read or monotonic-reads (default: "
           "linearizable; for counters and sets, that they add up)"}
          .repeatable()
          .with_choices(history_invariants()),
      Flag{"--initial", "VALUE", "The initial value of every key (default: absent)"}.repeatable(),
      {"--nil-unknown", "",
       "Ignore reads that returned nil, as Knossos does, instead of treating them as not found"},
      format_flag(),
      verbose_flag()};
}

Action read_flags(Args& args) {
  if (!args.has("HISTORY"))
    args.fail("`rejoin check` needs a history", "rejoin check store/latest/history.edn");
  CheckCommand command{.files = args.all("HISTORY"),
                       .invariants = args.list("--check"),
                       .nil_is_unknown = args.has("--nil-unknown"),
                       .json = args.choice("--format") == "json",
                       .verbose = args.has("--verbose")};
  std::erase(command.invariants, "");
  if (command.invariants.empty())
    args.forbid({"--check"}, "names no invariant", "--check no-stale-read");
  if (args.has("--initial")) command.initial = args.text("--initial");
  return [command] { return execute(command); };
}

const bool kRegistered = Commands::add(
    {.name = "check",
     .order = 130,
     .usage = "HISTORY...",
     .summary = "Check histories from real clusters or other tools",
     .details = "The input is a Jepsen history (`history.edn`), or JSON lines that any program can "
                "write. By default each key is checked for linearizability. Other invariants "
                "detect stale reads and violations of session guarantees.",
     .examples = {{"check store/latest/history.edn", "Check a Jepsen history for linearizability."},
                  {"check history.jsonl --check no-stale-read,monotonic-reads",
                   "Check for stale and non-monotonic reads."}},
     .exits = {{ExitStatus::as_expected, "Every invariant holds."},
               {ExitStatus::not_as_expected, "An invariant was violated, or had nothing to check."},
               {ExitStatus::bad_input, "A history is invalid or cannot be read."}},
     .flags = declare_flags,
     .read = read_flags});

}  // namespace
}  // namespace rejoin::app::check_command
