// `rejoin check`: judges histories that were made elsewhere.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "reports/run/sections.hpp"
#include "reports/terminal/page.hpp"
#include "reports/values.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/history_judges.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::app::check_command {
namespace {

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

// Of what `judged` has, in its order: `linearizable holds, no-stale-read broke 2 times`.
std::string outcomes_of(const HistoryVerdict& found) {
  std::string out;
  for (const auto& [name, judged] : found.judged) {
    const auto broke = std::count_if(found.violations.begin(), found.violations.end(),
                                     [&](const Violation& each) { return each.invariant == name; });
    out += out.empty() ? "" : ", ";
    out += name + (broke == 1    ? " broke"
                   : broke > 1   ? " broke " + std::to_string(broke) + " times"
                   : judged == 0 ? " had nothing to judge"
                                 : " holds");
  }
  return out;
}

void put_past_verdict(reports::Page& page, const CheckedFile& checked) {
  const reports::Cell verdict = reports::verdict_cell(checked.verdict());
  page.paragraph(verdict.text + " " + checked.file + ": " + outcomes_of(checked.found), 0, 2,
                 verdict.paint);
}

void put_past_violations(reports::Page& page, const CheckedFile& checked) {
  constexpr std::size_t kShown = 3;
  std::map<std::string, std::vector<const Violation*>> by_invariant;
  for (const Violation& each : checked.found.violations)
    by_invariant[each.invariant].push_back(&each);
  for (const auto& [invariant, violations] : by_invariant) {
    page.section(invariant + ": " + reports::counted(violations.size(), "time"));
    for (std::size_t i = 0; i < std::min(kShown, violations.size()); ++i) {
      page.paragraph(violations[i]->says, 2, 2);
      for (const std::string& line : violations[i]->evidence) page.paragraph("- " + line, 4, 6);
    }
    std::vector<std::string> keys;
    for (std::size_t i = kShown; i < violations.size(); ++i) keys.push_back(violations[i]->key);
    if (!keys.empty()) {
      page.paragraph(std::to_string(keys.size()) + " more like it: " + name_ranges(keys), 2, 4);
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
  out.push_back("client-1/17 is what " + std::string(checked.history.who) + " 1 began on " +
                std::string(checked.history.place) + " 17");
  for (const auto& [client, name] : checked.history.names) {
    out.push_back("client-" + std::to_string(client) + " is `" + name + "`");
  }
  if (!checked.history.has_times) {
    out.emplace_back("the history has no times: each event counts as a second");
  }
  return out;
}

std::string past_text(const CheckedFile& checked) {
  reports::Page page(report_width(), wants_colour());
  put_past_verdict(page, checked);
  page.paragraph(reports::counted(checked.history.operations.size(), "operation") + " on " +
                     reports::counted(checked.keys(), "key"),
                 0, 0, Paint::dim);
  put_past_violations(page, checked);
  const std::vector<std::string> notes = notes_of(checked);
  if (!notes.empty()) page.section("Notes");
  for (const std::string& note : notes) page.paragraph("- " + note, 2, 4);
  if (!checked.found.violations.empty()) {
    page.blank();
    put_past_verdict(page, checked);
  }
  return page.take();
}

// As `run --format json` has them.
nlohmann::ordered_json past_json(const CheckedFile& checked) {
  using Json = nlohmann::ordered_json;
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
    const auto at = std::find_if(known.begin(), known.end(), [&name](const std::string& each) {
      return normal_name(each) == normal_name(name);
    });
    if (at == known.end()) {
      const bool exists = sim::Invariants::find(name) != nullptr;
      return tl::unexpected(error_text(
          exists ? "--check: `" + name + "` needs more than a history: what nodes did and stored"
                 : "--check: there is no invariant `" + name + "`",
          hint_of(exists ? "" : name, known, "invariants that judge histories")));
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
    const bool needs_times =
        std::find(chosen->begin(), chosen->end(), "bounded-staleness") != chosen->end();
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
    } else {
      print((&checked == &all.front() ? "" : "\n") + past_text(checked));
    }
  }
  if (command.json) {
    const auto& out = all.size() == 1 ? json.front() : json;
    print(out.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n");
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
