#include <doctest/doctest.h>

#include <sys/wait.h>
#include <unistd.h>
#include <cctype>
#include <cstdio>
#include <filesystem>
#include <iomanip>
#include <sstream>

#include "model/tree_map.hpp"
#include "protocols/sync/mechanism.hpp"
#include "sim/app/cli/args.hpp"
#include "sim/app/cli/command_line.hpp"
#include "sim/app/cli/command_spec.hpp"
#include "tests/support/golden.hpp"
#include "tests/support/process.hpp"

namespace rejoin::usage_test {

namespace {

const std::string kSeed = "scenarios/seed/t0-t5.yaml";

struct Mistake {
  std::vector<std::string> words;
  std::string err;
};

}  // namespace

TEST_CASE("wrong usage is refused with exit status 2, the nearest name and what is allowed" *
          doctest::test_suite("extended")) {
  const std::vector<Mistake> mistakes = {
      {{"rnu", kSeed},
       "error: `rejoin` has no command `rnu`\n"
       "  hint: did you mean `run`? commands: run, validate, help, list, schema, fuzz, campaign, "
       "enumerate, shrink, explain, hunt, compare, init, serve, check, play, completion, man\n"},
      {{"--versoin"},
       "error: `rejoin` has no flag `--versoin`\n"
       "  hint: did you mean `--version`? flags: --help, --version\n"},
      {{"run", "--workload", "lin-kv"},
       "error: --workload needs --maelstrom\n"
       "  hint: --maelstrom ./node --workload lin-kv\n"},
      {{"run", "--maelstrom", "./node", "--workload", "queue"},
       "error: --workload: `queue` is not valid\n"
       "  hint: choices: broadcast, echo, g-counter, g-set, kafka, lin-kv, pn-counter, "
       "txn-list-append, txn-rw-register, unique-ids\n"},
      {{"run", kSeed, "--sede", "5"},
       "error: `rejoin run` has no flag `--sede`\n"
       "  hint: did you mean `--seed`? common flags: --seed, --set, --sync, --no-expect, --runs, "
       "--verbose, --format, --out, --open; `rejoin run --help` shows all\n"},
      {{"run", kSeed, "--verifi=yes"},
       "error: `rejoin run` has no flag `--verifi`\n"
       "  hint: did you mean `--verify`? common flags: --seed, --set, --sync, --no-expect, --runs, "
       "--verbose, --format, --out, --open; `rejoin run --help` shows all\n"},
      {{"run"},
       "error: `rejoin run` needs a scenario file\n"
       "  hint: try `rejoin run t0-t5`; `rejoin list scenarios` shows more\n"},
      {{"run", kSeed, "--seed", "x"},
       "error: --seed: `x` is not a seed\n"
       "  hint: a whole number from 0 to 18446744073709551615, or the hash of a commit\n"},
      {{"run", kSeed, "--seed", "18446744073709551616"},
       "error: --seed: `18446744073709551616` is not a seed\n"
       "  hint: a whole number from 0 to 18446744073709551615, or the hash of a commit\n"},
      {{"run", kSeed, "--seed=-1"},
       "error: --seed: `-1` is not a seed\n"
       "  hint: a whole number from 0 to 18446744073709551615, or the hash of a commit\n"},
      {{"run", kSeed, "--seed"},
       "error: --seed needs a value: --seed N\n  hint: rejoin run --help\n"},
      {{"run", kSeed, "--seed", "1", "--seed=2"},
       "error: --seed was given more than once\n  hint: rejoin run --help\n"},
      {{"run", kSeed, "--set", "sync"},
       "error: --set: `sync` is not PATH=VALUE\n  hint: as in --set timeline.T4.after=20s, without "
       "spaces\n"},
      {{"run", kSeed, "--format", "jsn"},
       "error: --format: `jsn` is not valid\n"
       "  hint: did you mean `json`? choices: text, json\n"},
      {{"run", kSeed, "--from", "3s"}, "error: --from needs --trace\n  hint: add --trace\n"},
      {{"run", kSeed, "--trace", "--until", "5"},
       "error: --until: `5` is not a virtual time\n"
       "  hint: a duration such as 20s or 1h30m, from the start of the run\n"},
      {{"run", kSeed, "--trace", "nod=node-3"},
       "error: --trace: there is no filter `nod`\n"
       "  hint: did you mean `node`? filters: node, kind, purpose, key, group\n"},
      {{"run", kSeed, "--trace", "group=raft"},
       "error: --trace: `raft` is not a valid group\n"
       "  hint: groups are numbers; group=1 is the cluster's Raft group\n"},
      {{"run", kSeed, "--out", "jsn=x"},
       "error: --out: there is no format `jsn`\n"
       "  hint: did you mean `json`? formats: text, json, csv, markdown, sarif, schedule, edn, "
       "edn-elle, edn-all, jsonl, pcap, html, perfetto, shiviz, mermaid, svg\n"},
      {{"run", kSeed, "--out", "json="},
       "error: --out: `json=` names no file\n"
       "  hint: as in --out json=FILE, or --out json\n"},
      {{"run", kSeed, "--out", "json=-", "--out", "text=-"},
       "error: --out: two reports on standard output: json and text\n"},
      {{"run", kSeed, "--out", "json=x", "--out", "schedule=x"},
       "error: --out: two reports in `x`: json and schedule\n"},
      {{"run", kSeed, "--out", "json", "--out", "json"},
       "error: --out: two reports in the default place: json and json\n"},
      {{"run", kSeed, "--format", "text", "--out", "json=-"},
       "error: --format and --out json=- both write to standard output\n"
       "  hint: leave out --format\n"},
      {{"run", kSeed, "--out", "json=/nowhere/x"},
       "error: --out: cannot write `/nowhere/x`: No such file or directory\n"
       "  hint: create the directory first: mkdir -p /nowhere\n"},
      {{"run", kSeed, "--out", "text=tests"},
       "error: --out: cannot write `tests`: Is a directory\n"
       "  hint: it is a directory: name a file in it\n"},
      {{"run", kSeed, "--out", "report.pdf"},
       "error: --out: `report.pdf` has no known extension\n"
       "  hint: --out FORMAT=report.pdf; formats: text, json, csv, markdown, sarif, schedule, edn, "
       "edn-elle, edn-all, jsonl, pcap, html, perfetto, shiviz, mermaid, svg\n"},
      {{"run", kSeed, "merkle"},
       "error: `merkle` is a sync mechanism or preset, not a scenario file\n"
       "  hint: --sync merkle\n"},
      {{"run", kSeed, "--out", "schedule=" + kSeed},
       "error: --out: `" + kSeed + "` is the scenario to run\n"},
      {{"run", kSeed, "--set", "trials=2", "--out", "schedule=-"},
       "error: --out: `-` can hold one run, and there are 2\n"
       "  hint: --out schedule writes each to a file of its own, below results/\n"},
      {{"run", kSeed, "--set", "trials=2", "--out", "edn=-"},
       "error: --out: `-` can hold one run, and there are 2\n"
       "  hint: --out edn writes each to a file of its own, below results/\n"},
      {{"run", kSeed, "--trace", "purpose=repairs"},
       "error: --trace: there is no purpose `repairs`\n"
       "  hint: did you mean `repair`? purposes: foreground, repair, membership, consensus\n"},
      {{"run", kSeed, "--trace", "node=node-9"},
       "error: --trace: there is no host `node-9`\n"
       "  hint: node-1 to node-3, client-1 to client-1, world, or the address of a twin or of a "
       "node that moved: address-N\n"},
      {{"run", kSeed, "--trace", "key=key-9999"},
       "error: --trace: no step of the timeline uses the key `key-9999`\n"
       "  hint: try key=key-1\n"},
      {{"run", kSeed, "--trace", "group=7"},
       "error: --trace: there is no group 7\n"
       "  hint: the only group is 1, the cluster's Raft group\n"},
      {{"run", kSeed, "--trace", "node="},
       "error: --trace: `node=` has no value\n"
       "  hint: add a value, or omit the term\n"},
      {{"run", kSeed, "--trace", ","},
       "error: --trace: there is an empty term in `,`\n"
       "  hint: separate terms with single commas, as in node=node-3,kind=timer\n"},
      {{"run", kSeed, "--trace", "--from", "10s", "--until", "5s"},
       "error: --from 10s is after --until 5s\n"
       "  hint: swap them\n"},
      {{"list", "fault", "crash", "leader"},
       "error: `rejoin list` takes no `leader`\n"
       "  hint: rejoin list --help\n"},
      {{"list", "invariant5"},
       "error: `rejoin list` has no kind `invariant5`\n"
       "  hint: did you mean `invariants`? kinds: mechanisms, presets, faults, invariants, "
       "workloads, systems, distributions, selectors, placements, detectors, replication, "
       "conflicts, mutants, "
       "metrics, fields, scenarios\n"},
  };
  for (const Mistake& mistake : mistakes) {
    const test::Finished finished = test::rejoin(mistake.words);
    CHECK(finished.err == mistake.err);
    CHECK(finished.status == 2);
    CHECK(finished.out.empty());
  }
}

TEST_CASE("a mechanism that is not known stops everything before the first run") {
  const test::Finished by_flag = test::rejoin({"run", kSeed, "--sync", "rejoin-snc"});
  CHECK(by_flag.err ==
        "error: --sync: there is no mechanism `rejoin-snc`\n"
        "  hint: did you mean `rejoin-sync`? mechanisms and presets: anti-entropy, cassandra, "
        "cockroach, "
        "delta-log, digest-list, full-sync, garage, handler, hinted-handoff, hook-copy, kafka, "
        "merkle, "
        "mongodb, none, "
        "postgres, range, rateless-iblt, read-repair, redis, rejoin-sync, riak, sync-manager, "
        "version-vectors, versioned-merge\n");
  CHECK(by_flag.status == 2);
  CHECK(by_flag.out.empty());

  const test::Finished in_a_sum = test::rejoin({"run", kSeed, "--sync", "hook-copy+gossip"});
  CHECK(in_a_sum.err ==
        "error: --sync: there is no mechanism `gossip`\n"
        "  hint: mechanisms and presets: anti-entropy, cassandra, cockroach, delta-log, "
        "digest-list, full-sync, garage, "
        "handler, "
        "hinted-handoff, hook-copy, kafka, merkle, mongodb, none, postgres, range, rateless-iblt, "
        "read-repair, redis, rejoin-sync, riak, sync-manager, version-vectors, versioned-merge\n");
  CHECK(in_a_sum.status == 2);

  const test::Finished by_set = test::rejoin({"run", kSeed, "--set", "sync=rejoin-snc"});
  CHECK(by_set.err ==
        "--set sync=rejoin-snc: error: unknown mechanism `rejoin-snc`\n"
        "  hint: did you mean `rejoin-sync`? expected one of: anti-entropy, cassandra, cockroach, "
        "delta-log, "
        "digest-list, full-sync, garage, handler, hinted-handoff, hook-copy, kafka, merkle, "
        "mongodb, none, "
        "postgres, "
        "range, rateless-iblt, read-repair, redis, rejoin-sync, riak, sync-manager, "
        "version-vectors, versioned-merge\n");
  CHECK(by_set.status == 2);
  CHECK(by_set.out.empty());
}

TEST_CASE("several strategies for one run are answered with the command that compares them") {
  const std::vector<std::vector<std::string>> typed = {{"--sync", "none", "merkle"},
                                                       {"--sync", "none,merkle"},
                                                       {"--sync", "none, merkle"},
                                                       {"--sync", "none,", "merkle"},
                                                       {"--sync", "none", "--sync", "merkle"}};
  for (std::vector<std::string> words : typed) {
    words.insert(words.begin(), {"run", kSeed});
    const test::Finished finished = test::rejoin(words);
    CHECK(finished.err ==
          "error: `rejoin run` takes one --sync, not none and merkle\n"
          "  hint: `rejoin compare scenarios/seed/t0-t5.yaml --sync none,merkle` compares them\n");
    CHECK(finished.status == 2);
    CHECK(finished.out.empty());
  }
  const test::Finished both = test::rejoin({"run", kSeed, "--sync", "merkle", "hook-copy"});
  CHECK(both.err.find("; --sync merkle+hook-copy uses them together") != std::string::npos);
  const test::Finished wrong = test::rejoin({"run", kSeed, "--sync", "none", "merkel"});
  CHECK(wrong.err.starts_with("error: --sync: there is no mechanism `merkel`\n"));
}

TEST_CASE("a sum of mechanisms may have spaces") {
  const auto digest = [](std::vector<std::string> sync) {
    std::vector<std::string> words = {"run",         kSeed,   "--set",     "versions=timestamp",
                                      "--no-expect", "--out", "schedule=-"};
    words.insert(words.end(), sync.begin(), sync.end());
    const test::Finished finished = test::rejoin(words);
    CHECK(finished.err.empty());
    return finished.out;
  };
  const std::string one = digest({"--sync", "merkle+read-repair"});
  CHECK(one.find("read-repair") != std::string::npos);
  CHECK(digest({"--sync", "merkle + read-repair"}) == one);
  CHECK(digest({"--sync", "merkle", "+", "read-repair"}) == one);
}

TEST_CASE("a name without its folder is told where the file is, a folder what is in it") {
  CHECK(test::rejoin({"run", "founders.yaml"}).err ==
        "founders.yaml: error: cannot read `founders.yaml`: No such file or directory\n"
        "  hint: did you mean `scenarios/nemesis/founders.yaml`?\n");
  CHECK(test::rejoin({"run", "scenarios/nemesis/"}).err ==
        "scenarios/nemesis/: error: `scenarios/nemesis/` is a directory, not a scenario\n"
        "  hint: name one of its files, such as `scenarios/nemesis/base.yaml`, or all: "
        "scenarios/nemesis/*.yaml\n");
  CHECK(test::rejoin({"run", "/proc/self/fd"}).err ==
        "/proc/self/fd: error: `/proc/self/fd` is a directory, not a scenario\n");
}

TEST_CASE("a page or report that rejoin wrote is no scenario, and says how to get its run again") {
  const test::Scratch scratch;
  const std::string page = scratch.path("page.html");
  const std::string report = scratch.path("report.json");
  REQUIRE(test::rejoin({"run", kSeed, "--out", page, "--out", report}).status == 0);
  CHECK(test::rejoin({"run", page}).err ==
        page +
            ": error: this is a page that rejoin wrote, not a scenario\n"
            "  hint: to repeat the run: rejoin run scenarios/seed/t0-t5.yaml --seed 1\n");
  CHECK(test::rejoin({"run", report}).err ==
        report +
            ": error: this is a report that rejoin wrote, not a scenario\n"
            "  hint: its scenario is scenarios/seed/t0-t5.yaml\n");
}

TEST_CASE("a Compose file given as a scenario is answered with one line") {
  const test::Scratch scratch;
  const std::string file = scratch.write("stack.yml", "services:\n  kv: { image: kv }\n");
  for (const char* command : {"run", "fuzz", "validate"}) {
    const test::Finished done = test::rejoin({command, file});
    CHECK(done.err == file + ": error: this is a Compose file, not a scenario: convert it with " +
                          "`rejoin init --compose " + file + "`\n");
    CHECK(done.status == 2);
  }
}

TEST_CASE("a file that is missing or wrong keeps the others from running") {
  const test::Finished missing = test::rejoin({"run", kSeed, "nowhere.yaml"});
  CHECK(missing.err ==
        "nowhere.yaml: error: cannot read `nowhere.yaml`: No such file or directory\n");
  CHECK(missing.status == 2);
  CHECK(missing.out.empty());
}

TEST_CASE("validate shows the place of a mistake and what is allowed there") {
  const test::Scratch scratch;
  const std::string file = scratch.write("broken.yaml",
                                         "format: 1\n"
                                         "name: broken\n"
                                         "timeline:\n"
                                         "  - { label: T0, write: { keys: key-1 } }\n"
                                         "  - { label: T1, at: 30, crsh: node-3 }\n");
  const test::Finished finished = test::rejoin({"validate", file});
  CHECK(finished.status == 2);
  CHECK(finished.out.empty());
  CHECK(finished.err.find(file + ":5:22: error: ") != std::string::npos);
  CHECK(finished.err.find("`30`") != std::string::npos);
  CHECK(finished.err.find(file + ":5:26: error: ") != std::string::npos);
  CHECK(finished.err.find("did you mean `crash`?") != std::string::npos);
  CHECK(finished.err.find("  5 |   - { label: T1, at: 30, crsh: node-3 }\n"
                          "    |                      ^\n") != std::string::npos);
}

TEST_CASE("validate says that the file of the README is right, and prints it merged") {
  const test::Finished right = test::rejoin({"validate", kSeed});
  CHECK(right.status == 0);
  CHECK(right.err.empty());
  CHECK(right.out ==
        "scenarios/seed/t0-t5.yaml: valid. t0-t5: 6 steps, 3 nodes, seed 1, 1 trial\n");
  // What it prints stands alone: it is a scenario file itself.
  const test::Scratch scratch;
  const test::Finished merged = test::rejoin({"validate", kSeed, "--resolved"});
  CHECK(merged.status == 0);
  const std::string file = scratch.write("merged.yaml", merged.out);
  const test::Finished again = test::rejoin({"validate", file, "--resolved"});
  CHECK(again.status == 0);
  CHECK(again.err.empty());
  CHECK(test::rejoin({"validate", file}).out.ends_with(right.out.substr(right.out.find(":"))));
  const auto digest = [](const std::string& path) {
    const std::string out = test::rejoin({"run", path}).out;
    return out.substr(out.find("digest "), 39);
  };
  CHECK(digest(file) == digest(kSeed));
}

TEST_CASE("list names every kind, and a kind with its parameters and promises") {
  const test::Finished all = test::rejoin({"list"});
  CHECK(all.status == 0);
  for (const char* name : {"rejoin-sync", "crash", "no-stale-read", "rendezvous",
                           "raft-no-log-check", "missing_reads"}) {
    CHECK_MESSAGE(all.out.find(name) != std::string::npos, name);
  }
  const test::Finished mechanisms = test::rejoin({"list", "mechanism", "-v"});
  CHECK(mechanisms.status == 0);
  CHECK(mechanisms.out.find("guarantees: acknowledged-writes-survive") != std::string::npos);
  CHECK(mechanisms.out.find("one of freshest, one, first, quorum,") != std::string::npos);
  CHECK(mechanisms.out.find("rendezvous") == std::string::npos);
}

TEST_CASE("list mechanisms shows who promises what, and under which conditions") {
  const std::string out = test::rejoin({"list", "mechanisms", "-v"}).out;
  std::istringstream lines(out);
  TreeMap<std::string, std::string> rows;     // of the matrix, by mechanism
  TreeMap<std::string, std::size_t> columns;  // by invariant
  std::string line;
  while (std::getline(lines, line)) {
    CHECK_MESSAGE(line.size() <= 100, line);
    std::istringstream words(line);
    std::string first;
    std::string second;
    words >> first >> second;
    const bool marks = second == "x" || second == "-";
    if (line.starts_with("  ") && marks) {
      CHECK(rows.emplace(first, second).second);
      for (std::string mark; words >> mark;) rows[first] += mark;
    }
    if (line.starts_with("  ") && second.ends_with(":") && second.find('-') != std::string::npos &&
        std::isdigit(static_cast<unsigned char>(first[0])) != 0) {
      columns.emplace(second.substr(0, second.size() - 1), std::stoul(first) - 1);
    }
  }
  CHECK(rows.size() == Mechanisms::all().size());
  for (const MechanismSpec& spec : Mechanisms::all()) {
    CAPTURE(spec.name);
    REQUIRE(rows.contains(std::string(spec.name)));
    std::string marks(columns.size(), '-');
    for (const std::string_view name : spec.promises) {
      REQUIRE(columns.contains(std::string(name)));
      marks[columns.at(std::string(name))] = 'x';
    }
    CHECK(rows.at(std::string(spec.name)) == marks);
    const std::string one = test::rejoin({"list", "mechanism", std::string(spec.name)}).out;
    CHECK((one.find("\n  if") != std::string::npos) == !spec.promises.empty());
  }
}

TEST_CASE("list says of a mechanism what it is refused with") {
  const auto has = [](const std::string& name, const std::string& part) {
    return test::rejoin({"list", "mechanism", name}).out.find(part) != std::string::npos;
  };
  CHECK(has("none", "rejected: together with any other mechanism"));
  CHECK(has("hook-copy", "rejected: with versions version-vector: it overwrites blindly"));
  CHECK(has("versioned-merge", "rejected: with versions none: it merges by versions"));
  CHECK_FALSE(has("rejoin-sync", "rejected:"));
}

TEST_CASE("list says how a nemesis draws each fault, or why no preset does") {
  const test::Finished crash = test::rejoin({"list", "faults", "crash"});
  CHECK(crash.status == 0);
  CHECK(crash.out.starts_with("crash: "));
  CHECK(crash.out.find("nemesis: By default, it is drawn every ") != std::string::npos);
  CHECK(crash.out.find("crash-loop") == std::string::npos);
  const test::Finished twin = test::rejoin({"list", "fault", "twin"});
  const test::Finished none = test::rejoin({"list", "fault", "crsh"});
  CHECK(none.status == 2);
  CHECK(
      none.err.starts_with("error: `rejoin list faults` has no `crsh`\n"
                           "  hint: did you mean `crash`? faults: "));
  CHECK(twin.out.find("nemesis: No preset draws it: two processes with one identity") !=
        std::string::npos);
  const std::string all = test::rejoin({"list", "faults", "-v"}).out;
  const auto count = [&all](std::string_view part) {
    std::size_t out = 0;
    for (std::size_t at = all.find(part); at != std::string::npos; at = all.find(part, at + 1)) {
      ++out;
    }
    return out;
  };
  CHECK(count("\n  class: ") > 40);
  CHECK(count("\n  class: ") == count("\n  nemesis: "));
}

TEST_CASE("help and version are results, not errors") {
  const test::Finished version = test::rejoin({"--version"});
  CHECK(version.status == 0);
  CHECK(version.out == "rejoin 0.1.0\n");
  const test::Finished help = test::rejoin({"run", "--help"});
  CHECK(help.status == 0);
  CHECK(help.err.empty());
  CHECK(help.out.find("--verify") != std::string::npos);
  CHECK(test::rejoin({"help", "run"}).out == help.out);
  CHECK(test::rejoin({"help"}).out == test::rejoin({"--help"}).out);
  CHECK(test::rejoin({"--help"}).out.find("replay-steps") == std::string::npos);
}

TEST_CASE("every command shows two examples, which are right") {
  const std::string all = test::rejoin({"--help"}).out;
  for (const app::CommandSpec& command : app::listed_commands()) {
    CAPTURE(command.name);
    CHECK(all.find("\n  " + std::string(command.name) + " ") != std::string::npos);
    const std::string help = test::rejoin({"help", std::string(command.name)}).out;
    const std::size_t examples = help.find("\nExamples\n");
    REQUIRE(examples != std::string::npos);
    for (const app::CommandSpec::Example& example : command.examples) {
      CAPTURE(example.words);
      CHECK(help.find("\n  rejoin " + std::string(example.words) + "\n", examples) !=
            std::string::npos);
      // What a shell does with the output is not ours.
      std::istringstream text(
          std::string(example.words.substr(0, example.words.find_first_of("|>"))));
      std::vector<std::string> words;
      for (std::string word; text >> std::quoted(word);) words.push_back(word);
      CHECK(words.front() == command.name);
      CHECK(app::parse_command_line(words).has_value());
      for (const std::string& word : words) {
        if (!word.starts_with("scenarios/")) continue;
        CHECK(std::filesystem::exists(REJOIN_SOURCE_DIR "/" + word));
      }
    }
    std::istringstream lines(help);
    for (std::string line; std::getline(lines, line);) {
      CHECK_MESSAGE((line.size() <= 100 || line.starts_with("  rejoin ")), line);
    }
  }
}

TEST_CASE("one registration puts a command into the parser, help, completion and the manual") {
  const test::Scratch scratch;
  const std::string file = scratch.path("printed");
  std::fflush(nullptr);
  // In a child, so that other tests do not see the command.
  const ::pid_t child = ::fork();
  if (child == 0) {
    app::Commands::add(
        {.name = "greet",
         .summary = "Print a greeting",
         .flags =
             [] {
               return app::Flags{
                   app::Flag{"--times", "N", "Greet N times", "2"}.with_alias("--rounds"),
                   app::Flag{"--tone", "TONE", "The tone"}.with_choices({"warm"})};
             },
         .read =
             [](app::Args& args) {
               return app::printing("hello" + std::string(args.number("--times", 1, 9), '!') +
                                    "\n");
             }});
    if (std::freopen(file.c_str(), "w", stdout) == nullptr) ::_exit(1);
    for (const app::Words& words :
         std::vector<app::Words>{{"greet"},
                                 {"greet", "--rounds=3"},
                                 {"greet", "--rounds", "10"},
                                 {"--help"},
                                 {"help", "greet"},
                                 {"man"},
                                 {"man", "greet"},
                                 {"complete-words", ""},
                                 {"complete-words", "greet", "--tone", ""}}) {
      const auto action = app::parse_command_line(words);
      (action ? *action : app::printing(action.error()))();
    }
    ::_exit(std::fflush(stdout));
  }
  int status = -1;
  REQUIRE(::waitpid(child, &status, 0) == child);
  CHECK(status == 0);
  const std::string printed = test::read_file(file);
  for (const char* const part :
       {"hello!!\nhello!!!\n", "--rounds: `10` is not valid\n  hint: a whole number from 1 to 9",
        "\n  greet ", " Greet N times (default: 2).\n", ".TP\n\\fBgreet\\fR\n",
        "rounds\\fR is an alias.", "\ngreet\tPrint a greeting\n", "\nwarm\t"}) {
    CHECK_MESSAGE(printed.find(part) != std::string::npos, part);
  }
}

TEST_CASE("old flag names still work, and help shows the standard ones") {
  for (const auto& [words, standard] : TreeMap<app::Words, std::string>{
           {{"explain", "t0-t5", "--weathers", "0"}, "--reseeds N"},
           {{"hunt", "--runs=1", "--stretches", "2"}, "--seed-ranges N"},
           {{"fuzz", "t0-t5", "--engine-arg", "-v", "--on=slurm"}, "--backend-arg VALUE"}}) {
    CHECK(app::parse_command_line(words).has_value());
    const std::string help = test::rejoin({"help", words[0]}).out;
    CHECK(help.find(standard) != std::string::npos);
    CHECK(help.find(words[2]) == std::string::npos);
  }
}

}  // namespace rejoin::usage_test
