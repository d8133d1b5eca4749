#include "sim/app/cli/command_help.hpp"

#include <algorithm>

#include "reports/terminal/page.hpp"
#include "sim/app/cli/terminal.hpp"

namespace rejoin::app {

namespace {

using reports::Paint;

// `-j, --jobs N`
std::string spelled(const FlagHelp& flag) {
  std::string out;
  for (const std::string& name : flag.names) out += (out.empty() ? "" : ", ") + name;
  if (flag.takes.empty()) return out;
  return out.empty() ? flag.takes : out + " " + flag.takes;
}

void put_examples(reports::Page& page, const CommandHelp& help) {
  for (const CommandHelp::Example& example : help.examples) {
    page.verbatim("rejoin " + std::string(example.words), 2, Paint::strong);
    page.paragraph(example.what, 6, 6);
  }
}

void put_commands(reports::Page& page) {
  reports::Table table{.columns = {{""}, {""}}, .rows = {}};
  for (const CommandHelp& help : command_help()) {
    table.rows.push_back({{std::string(help.name), Paint::strong}, {std::string(help.about)}});
  }
  page.section("Commands");
  page.table(table);
  page.section("Examples");
  for (const char* const command : {"run", "compare"}) put_examples(page, *find_help(command));
  page.blank();
  page.paragraph("`rejoin COMMAND --help` shows its flags and more examples.");
}

void put_flags(reports::Page& page, const std::vector<FlagHelp>& flags) {
  if (flags.empty()) return;
  reports::Table table{.columns = {{""}, {""}}, .rows = {}};
  for (const FlagHelp& flag : flags) {
    table.rows.push_back({{spelled(flag), Paint::strong}, {flag.about}});
  }
  page.blank();
  page.table(table);
}

}  // namespace

const std::vector<CommandHelp>& command_help() {
  static const CommandHelp::Path results = {
      "results/SCENARIO/TIME/",
      "reports that were given no file; `latest` beside it is the newest"};
  static const std::vector<CommandHelp> all = {
      {.name = "run",
       .takes = "FILE...",
       .about = "run scenarios and report what went wrong",
       .details = "The report says which invariants broke, what clients read, how long copies were "
                  "stale, and what repair cost. The same file and seed give the same run on every "
                  "machine.",
       .examples = {{"run t0-t5",
                     "node 3 dies, misses 50 writes and returns: what does it answer?"},
                    {"run t0-t5 --sync rejoin-sync --no-expect --open",
                     "the same with repair, as a page in the browser"}},
       .exits = {{ExitStatus::as_expected, "everything was as expected"},
                 {ExitStatus::not_as_expected, "an invariant broke, or an expectation was missed"},
                 {ExitStatus::replays_differ, "two runs of one seed differed (`--verify`)"},
                 {ExitStatus::not_judged, "this commit cannot be judged (`--bisect`)"}},
       .paths = {results}},
      {.name = "validate",
       .takes = "FILE...",
       .about = "check scenario files without running them",
       .details = "Each mistake is shown with its line, its column and what is allowed there.",
       .examples = {{"validate t0-t5", "every mistake in a file, with line and column"},
                    {"validate t0-t5 --resolved", "the file merged with all that it extends"}},
       .exits = {{ExitStatus::as_expected, "all files are valid"},
                 {ExitStatus::bad_input, "a file has a mistake, or cannot be read"}}},
      {.name = "list",
       .takes = "[KIND [NAME]]",
       .about = "list mechanisms, faults, invariants and whatever else a scenario can name",
       .details = "With a kind it also shows parameters, defaults and promises.",
       .examples = {{"list mechanisms", "ways to repair, and what each promises"},
                    {"list scenarios t0-t5 > mine.yaml",
                     "a copy of a built-in scenario, to be changed"}}},
      {.name = "schema",
       .takes = "",
       .about = "print the JSON Schema of scenario files",
       .details = "It describes every key, with the plugins of this build.",
       .examples = {{"schema > schema.json",
                     "for editors, which then complete keys and mark mistakes"},
                    {"schema | jq '.properties | keys'", "every key that a scenario can have"}}},
      {.name = "fuzz",
       .takes = "FILE...",
       .about = "search many seeds for failures, save them and shrink them",
       .details =
           "Each seed draws what the file leaves open: its picks and the faults of its "
           "`nemesis`. Every violation is a failure, whatever the file expects. Failures of "
           "one kind are saved once, as the smallest scenario that still shows them; the next "
           "search runs these first. Under --guide coverage most seeds run a mutant of an earlier "
           "run, which its saved file repeats and `run --seed` does not.",
       .examples = {{"fuzz partition-rejoin --sync none",
                     "seeds 1 to 1000, with no repair to keep the data right"},
                    {"fuzz partition-rejoin --runs 1000000 --max-time 10m -x",
                     "for ten minutes, or until the first failure"}},
       .exits = {{ExitStatus::as_expected, "no seed failed"},
                 {ExitStatus::not_as_expected,
                  "a seed failed, or an invariant had nothing to judge in any seed"},
                 {ExitStatus::interrupted, "interrupted; the results so far are saved"}},
       .paths = {{"results/fuzz/SCENARIO/",
                  "failures: `shrunk.yaml`, `schedule.yaml`, `trace.txt`"}}},
      {.name = "campaign",
       .takes = "status|report [FOLDER]",
       .about = "show how far searches are, and what they found at which commits",
       .details = "Every `rejoin fuzz` is entered in the history of the folder where it saves "
                  "failures. `status` shows the latest campaign and those that are unfinished. "
                  "`report` shows all of them, and each failure with its smallest file and the "
                  "commits at which it was found, was fixed and returned.",
       .examples = {{"campaign status", "how far is `fuzz --on slurm`?"},
                    {"campaign report --open", "the history as a page in the browser"}},
       .exits = {{ExitStatus::as_expected, "the history was shown, whatever is in it"},
                 {ExitStatus::bad_input, "there is no history, or it cannot be read"}},
       .paths = {{"results/fuzz/SCENARIO/history.sqlite", "campaigns, chunks and failures"}}},
      {.name = "enumerate",
       .takes = "FILE",
       .about = "run every schedule with a bounded number of crashes and reordered messages",
       .details = "It crashes each node at each message and sync, and lets later messages overtake "
                  "each message. The schedules are counted first, and the report says how many of "
                  "them were run. Failures are saved and shrunk as by `rejoin fuzz`.",
       .examples = {{"enumerate t0-t5 --count", "how many schedules have one fault more"},
                    {"enumerate one-write --crashes 1 --reorders 1",
                     "every crash during a write, with every late message"}},
       .exits = {{ExitStatus::as_expected, "no schedule that was run failed"},
                 {ExitStatus::not_as_expected,
                  "a schedule failed, or an invariant had nothing to judge in any"},
                 {ExitStatus::replays_differ, "the system does not run the same way twice"}},
       .paths = {{"results/enumerate/SCENARIO/", "failures, and the progress for `--resume`"}}},
      {.name = "shrink",
       .takes = "FILE",
       .about = "find the smallest scenario that still fails in the same way",
       .details = "It removes steps, faults, nodes, keys and operations for as long as the same "
                  "invariant breaks in the same way.",
       .examples = {{"shrink t0-t5 --no-expect", "printed"},
                    {"shrink t0-t5 --no-expect --save small.yaml", "saved, to be run again"}},
       .exits = {{ExitStatus::as_expected, "the smallest scenario was printed or saved"},
                 {ExitStatus::bad_input, "bad input, or the scenario does not fail"},
                 {ExitStatus::interrupted,
                  "interrupted; the smallest so far was printed or saved"}}},
      {.name = "explain",
       .takes = "FILE | NAME",
       .about = "say why a run fails, or what an invariant, mechanism or fault is",
       .details = "It reruns the scenario with one thing changed at a time. It reports which "
                  "faults are necessary, the last moment at which other luck would have saved the "
                  "run, the messages and writes that led to the violation, and a twin run without "
                  "the fault. That takes up to 40 runs for each of --reseeds.",
       .examples = {{"explain t0-t5", "why node-3 answers NOT FOUND"},
                    {"explain t0-t5 --failure replicas-converge --reseeds 10",
                     "another failure, with fewer runs"},
                    {"explain no-stale-read", "what this invariant means"}},
       .exits = {{ExitStatus::as_expected, "it was explained, or the run does not fail"},
                 {ExitStatus::bad_input, "bad input"},
                 {ExitStatus::replays_differ, "two runs of the scenario differ"},
                 {ExitStatus::interrupted, "interrupted; the finished parts were reported"}}},
      {.name = "hunt",
       .takes = "",
       .about = "count how many seeds it takes to find each planted bug",
       .details = "It plants known bugs in the protocols, one at a time, and searches until the "
                  "invariant that should catch the bug breaks. `rejoin list mutants` names them. "
                  "Random and guided search are shown side by side.",
       .examples = {{"hunt --bug raft-no-pre-vote", "one bug"},
                    {"hunt --runs 1000 --out hunt.html", "all of them, as a page"}},
       .exits = {{ExitStatus::as_expected, "every bug was found"},
                 {ExitStatus::not_as_expected, "a bug was not found"},
                 {ExitStatus::interrupted, "interrupted"}}},
      {.name = "compare",
       .takes = "FILE",
       .about = "compare what sync strategies cost and break, on the same seeds",
       .details = "Every strategy meets the same faults, clients and delays, so differences are "
                  "paired by seed and have 95% intervals. What the file expects is ignored.",
       .examples = {{"compare compare/rejoin --sync none,rejoin-sync,merkle",
                     "three strategies over 30 seeds"},
                    {"compare compare/rejoin --sync merkle,hinted-handoff+merkle "
                     "--seeds 100 --open",
                     "do hints help Merkle trees? As a page in the browser"}},
       .exits =
           {{ExitStatus::as_expected, "nothing failed"},
            {ExitStatus::not_as_expected,
             "a strategy broke a promise, a threshold was missed, a metric is worse than in the "
             "baseline, or a run proves nothing"},
            {ExitStatus::interrupted, "interrupted; the results so far were reported"}},
       .paths = {results,
                 {"results/baselines/SCENARIO/NAME.json", "what `--save-baseline NAME` saved"}}},
      {.name = "init",
       .takes = "FOLDER",
       .about = "write a small replicated store of your own, or a scenario for your server",
       .details =
           "The folder gets the store, with a mistake to be found, a scenario that runs it on "
           "three nodes, and a workflow that searches it for failures in CI. It is there to be "
           "replaced by a system of yours. With --program it gets a scenario alone, for a server "
           "that exists: `rejoin` runs that for some seconds of virtual time, says what it does, "
           "and finds out how clients ask it. Nothing that exists is overwritten.",
       .examples = {{"init my-store", "in Python"},
                    {"init --lang rust my-store",
                     "in another language; `fuzz scenario.yaml` finds its mistake"},
                    {"init --program \"./server --port 8080\"",
                     "writes scenario.yaml here, for that server as it is"}},
       .exits = {{ExitStatus::as_expected, "the folder was written"},
                 {ExitStatus::bad_input,
                  "bad input, the program is no server, or nothing can be written; nothing was"}}},
      {.name = "check",
       .takes = "HISTORY...",
       .about = "judge histories of real clusters or of other tools",
       .details = "It reads the history of Jepsen (`history.edn`), or JSON lines that any program "
                  "can write, and says whether each key was linearizable. Other invariants say "
                  "whether reads were stale, or whether a session went back in time.",
       .examples = {{"check store/latest/history.edn", "is what Jepsen recorded linearizable?"},
                    {"check history.jsonl --check no-stale-read,monotonic-reads",
                     "were reads stale, did sessions go back?"}},
       .exits = {{ExitStatus::as_expected, "every invariant holds"},
                 {ExitStatus::not_as_expected, "an invariant broke, or had nothing to judge"},
                 {ExitStatus::bad_input, "a history has a mistake, or cannot be read"}}},
      {.name = "play",
       .takes = "[FILE]",
       .about = "open a scenario in a page that replays it as you change it",
       .details = "The page is one file with the simulator in it, and needs no network. It has "
                  "sliders for the times of the scenario, compares strategies, and searches seeds.",
       .examples = {{"play", "node 3 dies and returns when you say so"},
                    {"play partition-rejoin --sync none --save play.html",
                     "a page to send to somebody"}},
       .paths = {results}},
      {.name = "completion",
       .takes = "bash|zsh|fish",
       .about = "print a script that completes commands, flags and names in your shell",
       .details = "The script asks `rejoin` itself what fits, so it never goes out of date.",
       .examples = {{"completion bash >> ~/.bashrc", "for bash"},
                    {"completion zsh >> ~/.zshrc", "for zsh"},
                    {"completion fish > ~/.config/fish/completions/rejoin.fish", "for fish"}}},
      {.name = "man",
       .takes = "[COMMAND]",
       .about = "print a manual page, of the program or of one command",
       .details = "The page is for `man`, which shows it from a pipe or from a folder of manuals.",
       .examples = {{"man run | man -l -", "read it"},
                    {"man run > ~/.local/share/man/man1/rejoin-run.1",
                     "install it for `man rejoin-run`"}}},
  };
  return all;
}

const CommandHelp* find_help(std::string_view command) {
  const auto at = std::find_if(command_help().begin(), command_help().end(),
                               [command](const CommandHelp& each) { return each.name == command; });
  return at == command_help().end() ? nullptr : &*at;
}

std::string help_text(const Usage& usage) {
  reports::Page page(report_width(), wants_colour());
  page.paragraph(usage.about);
  page.blank();
  const CommandHelp* const help = find_help(usage.name);
  if (help == nullptr) {
    page.paragraph("Usage: rejoin COMMAND ...");
    put_commands(page);
    return page.take();
  }
  const std::string takes = help->takes.empty() ? "" : " " + std::string(help->takes);
  page.paragraph("Usage: rejoin " + usage.name + takes + " [FLAGS]");
  put_flags(page, usage.flags);
  page.section("Examples");
  put_examples(page, *help);
  return page.take();
}

std::string one_of(const std::vector<std::string>& names) {
  std::string out;
  for (std::size_t i = 0; i < names.size(); ++i) {
    out += (i == 0 ? "" : i + 1 == names.size() ? " or " : ", ") + names[i];
  }
  return out;
}

}  // namespace rejoin::app
