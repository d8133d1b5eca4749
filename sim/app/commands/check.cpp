// `rejoin check`: checks histories that were recorded elsewhere.
#include <nlohmann/json.hpp>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "reports/json.hpp"
#include "sim/app/check/report.hpp"
#include "sim/app/check/retelling.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/hosting/handler/program.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::app::check_command {
namespace {

using sim::history::Workload;
using sim::history::Workloads;

struct CheckCommand {
  Words files{};
  CheckOptions options{};
  bool json = false;
  bool verbose = false;
  OutRequests outputs{};
};

using CheckedFiles = std::vector<CheckedFile>;

std::string text_of(const CheckedFiles& all) {
  return join(all, "\n", full_report);
}

std::string json_text_of(const CheckedFiles& all) {
  nlohmann::ordered_json json = nlohmann::ordered_json::array();
  for (const CheckedFile& checked : all) json.push_back(to_json(checked));
  return reports::report_json(all.size() == 1 ? json.front() : json);
}

const Formats<CheckedFiles> kFormats = {
    {{"html", "page.html", "A self-contained page, with diagrams"}, html_report},
    {{"json", "report.json", "The same as --format json"}, json_text_of}};

ExitStatus execute(const CheckCommand& command) {
  Inputs inputs;
  for (const std::string& file : command.files) inputs.add_file(file, "a file to read");
  inputs.add_command(command.options.checked_by, "a file that --checked-by uses");
  auto outputs = Outputs::open(command.outputs, inputs, {.name = "check"});
  if (!outputs) return fail_with(outputs.error());
  CheckedFiles all;
  for (const std::string& file : command.files) {
    auto checked = check_file(file, command.options);
    if (checked) {
      all.push_back(*std::move(checked));
    } else {
      print_error(checked.error());
    }
  }
  if (all.size() != command.files.size()) return ExitStatus::bad_input;
  if (!outputs->takes_standard_output()) {
    print(command.json ? json_text_of(all) : command.verbose ? text_of(all) : check_summary(all));
  }
  outputs->write(kFormats, all);
  if (!outputs->finish()) return ExitStatus::own_failure;
  const auto passed = [](const CheckedFile& checked) { return checked.verdict() == "pass"; };
  return algo::all_of(all, passed) ? ExitStatus::as_expected : ExitStatus::not_as_expected;
}

// Names as they are registered.
Words read_invariants(Args& args) {
  Words given = args.list("--check");
  std::erase(given, "");
  if (given.empty()) args.forbid({"--check"}, "names no invariant", "--check no-stale-read");
  const std::vector<std::string> known = history_invariants();
  std::vector<std::string> out;
  for (const std::string& name : given) {
    const auto at = algo::find_if(known, [&](auto& each) { return same_name(each, name); });
    if (at == known.end()) {
      const bool exists = sim::Invariants::find(name) != nullptr;
      args.fail(exists ? "--check: `" + name +
                             "` needs more than a history: it checks the state of the nodes"
                       : "--check: there is no invariant `" + name + "`",
                hint_of(exists ? "" : name, known, "invariants that check histories"));
      return {};
    }
    if (algo::find(out, *at) == out.end()) out.push_back(*at);
  }
  return out;
}

// Of `model`, or of all models if it is null.
Words checker_params(const Workload* model) {
  Words out;
  for (const Workload& each : Workloads::all()) {
    for (const ParamSpec& spec : each.checker_params) {
      const std::string name = replaced(std::string(spec.name), "_", "-");
      if ((model == nullptr || model == &each) && algo::count(out, name) == 0) {
        out.push_back(name);
      }
    }
  }
  return out;
}

void read_settings(Args& args, CheckOptions& options) {
  const auto set = [&](const std::string& flag, const std::string& name, const std::string& value) {
    const auto [earlier, is_new] = options.flag_of.try_emplace(normal_name(name), flag);
    if (!is_new && earlier->second != flag) {
      args.fail(earlier->second + " and " + flag + " set the same parameter", "pass only one");
    }
    options.choices.settings[normal_name(name)] = value;
  };
  if (args.has("--initial")) set("--initial", "initial", args.text("--initial"));
  if (args.has("--final-reads")) set("--final-reads", "reads", "final");
  if (args.has("--consistency-models")) {
    set("--consistency-models", "consistency-models", join(args.list("--consistency-models"), ","));
  }
  const Words known = checker_params(options.choices.model);
  for (const std::string& word : args.all("--set")) {
    const std::size_t equals = word.find('=');
    const std::string name = word.substr(0, equals);
    if (equals == std::string::npos) {
      args.reject("--set", word, "is not NAME=VALUE", "--set reads=final");
    } else if (algo::none_of(known, [&](auto& each) { return same_name(each, name); })) {
      args.reject("--set", name, "is not a parameter of the checker",
                  known.empty() ? "it has none" : hint_of(name, known, "parameters"));
    } else {
      set("--set " + name, name, word.substr(equals + 1));
    }
  }
}

void read_own_checker(Args& args, CheckOptions& options) {
  if (!args.has("--checked-by")) {
    return args.forbid({"--checker-timeout"}, "needs --checked-by", "");
  }
  args.forbid_empty({"--checked-by"});
  options.checked_by = args.text("--checked-by");
  if (const std::string problem = sim::problem_of_command(options.checked_by, ".");
      !problem.empty()) {
    args.fail("--checked-by: " + problem, "");
  }
  if (options.choices.model == nullptr && options.invariants.empty()) {
    args.forbid({"--set", "--initial", "--final-reads", "--consistency-models", "--nil-unknown"},
                "does not apply to --checked-by", "add --model to check a model too");
  }
  if (!args.has("--checker-timeout")) return;
  const std::string text = args.text("--checker-timeout");
  const Duration timeout = parse_duration(text).value_or(Duration());
  if (timeout < std::chrono::seconds(1) || timeout > std::chrono::hours(24)) {
    return args.reject("--checker-timeout", text, "is not valid", "a duration from 1s to 24h");
  }
  options.checker_timeout = std::chrono::ceil<std::chrono::seconds>(timeout);
}

Flags declare_flags() {
  return Flags{Flag{"HISTORY", "",
                    "Jepsen's or Maelstrom's history as EDN, JSON or text, or JSON lines"}
                   .repeatable()
                   .completed_by(complete_files),
               Flag{"--model", "MODEL",
                    "Check with this model (default: inferred from the operations)"}
                   .with_choices(Workloads::names()),
               Flag{"--consistency-models", "NAME,...",
                    "Of transactions: require these consistency models, such as snapshot-isolation "
                    "(default: strict-serializable)"}
                   .repeatable(),
               {"--final-reads", "",
                "Of sets and counters: require only the final reads to be complete (default if the "
                "history "
                "marks final reads)"},
               Flag{"--set", "NAME=VALUE", "Set a parameter of the model's checker"}.repeatable(),
               Flag{"--check", "INVARIANT,...",
                    "Check these invariants, such as no-stale-read or monotonic-reads (default: "
                    "that of the "
                    "model)"}
                   .repeatable()
                   .with_choices(history_invariants()),
               {"--checked-by", "COMMAND",
                "Check with your own program, which may define any operations. A model is then "
                "checked only with --model or --check"},
               {"--checker-timeout", "DURATION",
                "Wait this long for that program's verdict (default: 60s)"},
               Flag{"--initial", "VALUE",
                    "The initial value of every key, or :unknown if they differ (default: absent)"}
                   .repeatable(),
               {"--nil-unknown", "",
                "Ignore reads that returned nil, as Knossos does, instead of treating them as not "
                "found"},
               format_flag(),
               verbose_flag()} +
         output_flags(infos_of(kFormats));
}

Action read_flags(Args& args) {
  if (!args.has("HISTORY")) {
    args.fail("`rejoin check` needs a history", "rejoin check store/latest/history.edn");
  }
  CheckCommand command;
  command.files = args.all("HISTORY");
  command.json = args.choice("--format") == "json";
  command.verbose = args.has("--verbose");
  command.outputs = read_outputs(args, infos_of(kFormats));
  command.options.nil_is_unknown = args.has("--nil-unknown");
  args.forbid_empty({"--model", "--consistency-models"});
  command.options.choices.model = Workloads::find(args.choice("--model"));
  read_settings(args, command.options);
  command.options.invariants = read_invariants(args);
  read_own_checker(args, command.options);
  return [command] { return execute(command); };
}

const bool kRegistered = Commands::add(
    {.name = "check",
     .order = 130,
     .task = Task::own_system,
     .usage = "HISTORY...",
     .summary = "Check histories from real clusters or other tools",
     .details =
         "The input is a history of Jepsen or Maelstrom (`history.edn`, `history.txt`, "
         "`jepsen.log`, or the events as JSON), or JSON lines that any program can write. The "
         "model decides what must hold, such as linearizability or the isolation of transactions. "
         "Other invariants detect stale reads and violations of session guarantees.",
     .guide = "guides/history",
     .examples = {{"check store/latest/history.edn", "Check a history, and infer its model."},
                  {"check history.edn --model list-append --consistency-models snapshot-isolation",
                   "Check transactions for snapshot isolation."},
                  {"check history.edn --checked-by \"python3 -m checker\"",
                   "Check with your own program."},
                  {"check history.edn --open", "Draw the violations in a browser."},
                  {"check history.jsonl --check no-stale-read,monotonic-reads",
                   "Check for stale and non-monotonic reads."}},
     .exits = {{ExitStatus::as_expected, "Every invariant holds."},
               {ExitStatus::not_as_expected,
                "An invariant was violated, had nothing to check, or could not be decided."},
               {ExitStatus::bad_input,
                "A history is invalid or cannot be read, or your checker gave no verdict."}},
     .paths = {{"results/check/TIME/", kResultsPath.what}},
     .flags = declare_flags,
     .read = read_flags,
     .activity = "checking the history"});

}  // namespace
}  // namespace rejoin::app::check_command
