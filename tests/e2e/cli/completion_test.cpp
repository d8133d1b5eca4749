// What shells offer while a command is typed, asked of the program and of the shells themselves.
#include <doctest/doctest.h>

#include <sstream>

#include "model/algo.hpp"
#include "protocols/sync/mechanism.hpp"
#include "sim/app/cli/command_spec.hpp"
#include "tests/support/process.hpp"
#include "tests/support/skip.hpp"

namespace rejoin::completion_test {

namespace {

const std::string kSeed = "scenarios/seed/t0-t5.yaml";

struct Offered {
  std::string paths;
  std::vector<std::string> names;

  [[nodiscard]] bool has(const std::string& name) const { return algo::count(names, name) == 1; }
};

Offered offered(std::vector<std::string> words) {
  words.insert(words.begin(), "complete-words");
  const test::Finished finished = test::rejoin(words);
  CHECK(finished.status == 0);
  CHECK(finished.err.empty());
  std::istringstream lines(finished.out);
  Offered out;
  std::getline(lines, out.paths);
  for (std::string line; std::getline(lines, line);) {
    REQUIRE(line.find('\t') != std::string::npos);
    out.names.push_back(line.substr(0, line.find('\t')));
  }
  return out;
}

// Types each of `lines` into a shell, as a driver of that shell does, which prints `== LINE` and
// then what fits, a line each. Empty where there is no such shell.
std::vector<Offered> offered_by(const std::string& shell, const std::string& driver,
                                const std::vector<std::string>& lines) {
  const test::Scratch scratch;
  const std::string script = scratch.write("completion", test::rejoin({"completion", shell}).out);
  const std::string path = "PATH=" REJOIN_BINARY_DIR ":/usr/bin:/bin";
  std::vector<std::string> words = {path, "HOME=" + scratch.path(""), shell,
                                    scratch.write("driver", driver), script};
  words.insert(words.end(), lines.begin(), lines.end());
  const test::Finished finished = test::run_program("/usr/bin/env", words);
  if (finished.status == 127) {
    test::skip("there is no " + shell);
    return {};
  }
  CHECK(finished.status == 0);
  CHECK(finished.err.empty());
  std::istringstream text(finished.out);
  std::vector<Offered> out;
  for (std::string line; std::getline(text, line);) {
    if (line.starts_with("== ")) {
      out.emplace_back();
    } else if (!out.empty() && !line.empty()) {
      out.back().names.push_back(line.substr(0, line.find('\t')));
    }
  }
  CHECK(out.size() == lines.size());
  out.resize(lines.size());
  return out;
}

// The same questions to every shell. bash replaces only what follows a `=`.
void ask(const std::string& shell, const std::string& driver) {
  const std::vector<Offered> all = offered_by(
      shell, driver,
      {"rejoin co", "rejoin run scenarios/seed/t0", "rejoin run --no-e",
       "rejoin compare --sync none,mer", "rejoin run " + kSeed + " --set timeline.T4.aft",
       "rejoin run --set gate=", "rejoin run --out html=READ"});
  if (all.empty()) return;
  const std::string kept = shell == "bash" ? "" : "gate=";
  CHECK(all[0].names == std::vector<std::string>{"compare", "completion"});
  CHECK(all[1].has(shell == "zsh" ? "t0-t5.yaml" : kSeed));
  CHECK(all[2].names == std::vector<std::string>{"--no-expect"});
  CHECK(all[3].names == std::vector<std::string>{"none,merkle"});
  CHECK(all[4].names == std::vector<std::string>{"timeline.T4.after="});
  CHECK(all[5].names.size() == 3);
  CHECK(all[5].has(kept + "fence"));
  CHECK(all[6].names == std::vector<std::string>{shell == "fish" ? "html=README.md" : "README.md"});
}

}  // namespace

TEST_CASE("completion offers what the parser and the registries know") {
  const Offered commands = offered({""});
  for (const app::CommandSpec& command : app::listed_commands()) {
    CHECK(commands.has(std::string(command.name)));
  }
  CHECK(commands.names == offered({}).names);
  CHECK_FALSE(commands.has("replay-steps"));
  CHECK(offered({"help", ""}).has("hunt"));
  CHECK(offered({"man", ""}).has("hunt"));
  CHECK(offered({"completion", ""}).names == std::vector<std::string>{"bash", "zsh", "fish"});

  CHECK(offered({"run", ""}).paths == "scenarios");
  CHECK(offered({"run", kSeed, ""}).paths == "scenarios");
  CHECK(offered({"compare", kSeed, ""}).paths == "none");
  CHECK(offered({"fuzz", "--save-dir", ""}).paths == "folders");
  CHECK(offered({"shrink", kSeed, "--save", ""}).paths == "files");

  CHECK(offered({"list", ""}).has("faults"));
  CHECK(offered({"list", "fault", ""}).has("crash"));
  CHECK(offered({"list", "fault", "crash", ""}).names.empty());
  CHECK(offered({"hunt", "--bug", ""}).has("raft-no-pre-vote"));
  CHECK(offered({"--bug", ""}).has("raft-no-pre-vote"));  // of rejoin-hunt
  CHECK(offered({"--bug", "raft-no-pre-vote", "ru"}).has("run"));
}

TEST_CASE("completion of each flag knows its values" * doctest::test_suite("extended")) {
  CHECK(offered({"run", "--out", ""}).has("mermaid"));
  CHECK_FALSE(offered({"fuzz", "--out", ""}).has("mermaid"));
  CHECK(offered({"fuzz", "--out", ""}).has("junit"));
  CHECK(offered({"run", "--out=j"}).has("--out=json"));
  CHECK(offered({"compare", "--metrics", "bytes,"}).has("bytes,stale_reads"));
  CHECK(offered({"compare", "--sync", "none,merkle", "--reference", ""}).names ==
        std::vector<std::string>{"none", "merkle"});
  CHECK(offered({"check", ""}).paths == "files");
  CHECK(offered({"check", "--check", "linearizable,"}).has("linearizable,no-stale-read"));
  CHECK(offered({"run", "--trace", "node=node-3,kind="}).has("node=node-3,kind=AppendEntries"));

  const Offered alone = offered({"run", "--sync", ""});
  for (const MechanismSpec& spec : Mechanisms::all()) CHECK(alone.has(std::string(spec.name)));
  CHECK(alone.has("cassandra"));
  const Offered sum = offered({"run", "--sync", "merkle+"});
  CHECK(sum.has("merkle+hinted-handoff"));
  CHECK_FALSE(sum.has("merkle+merkle"));
  CHECK_FALSE(sum.has("merkle+none"));

  // Every flag has an answer, if only that anything may follow.
  for (const app::CommandSpec& command : app::listed_commands()) {
    for (const std::string& flag : offered({std::string(command.name), "-"}).names) {
      CAPTURE(command.name);
      CAPTURE(flag);
      (void)offered({std::string(command.name), flag, ""});
    }
  }
}

TEST_CASE("completion of --set follows the schema, and the steps of the file" *
          doctest::test_suite("extended")) {
  const auto settings = [](const std::string& word) {
    return offered({"run", kSeed, "--set", word});
  };
  CHECK(settings("").has("cluster."));
  CHECK_FALSE(settings("").has("cluster="));
  CHECK(settings("").has("versions="));
  CHECK(settings("cluster.").has("cluster.nodes="));
  CHECK(settings("versions=").has("versions=hlc"));
  CHECK(settings("fifo=").names == std::vector<std::string>{"fifo=true", "fifo=false"});
  CHECK(settings("sync.rejoin-sync.").has("sync.rejoin-sync.source="));
  CHECK(settings("sync.rejoin_sync.source=").has("sync.rejoin_sync.source=quorum"));
  CHECK(settings("sync=merkle+").has("sync=merkle+hinted-handoff"));
  CHECK(settings("timeline.").has("timeline.T4."));
  CHECK(settings("timeline.T4.").has("timeline.T4.after="));
  CHECK(settings("no-such-key.").names.empty());
}

TEST_CASE("bash completes what is typed") {
  ask("bash", R"(source "$1"
for line in "${@:2}"; do
  COMP_LINE=$line COMP_POINT=${#line} COMPREPLY=()
  read -ra COMP_WORDS <<< "${line//=/ = }"
  _rejoin rejoin
  echo "== $line"
  printf '%s\n' "${COMPREPLY[@]}"
done
)");
}

TEST_CASE("fish completes what is typed" * doctest::test_suite("extended")) {
  ask("fish", R"(source $argv[1]
for line in $argv[2..-1]
    echo "== $line"
    complete -C $line
end
)");
}

TEST_CASE("zsh completes what is typed" * doctest::test_suite("extended")) {
  // In a terminal of its own: nothing else has the completion of zsh.
  ask("zsh", R"(zmodload zsh/zpty
zpty shell zsh -f -i
zpty -w shell "PS1=; autoload -Uz compinit; compinit -u -D; source $1"
zpty -w shell 'compadd() {
  if [[ ${@[1,(i)(-|--)]} == *-(O|A|D)\ * ]]; then builtin compadd "$@"; return; fi
  local -a found
  builtin compadd -A found "$@"
  print -rl -- "" FOUND:$^found
  builtin compadd "$@"
}
tab() { zle complete-word; print "" A""LL }
zle -N tab
bindkey "^I" tab
echo REA""DY'
zpty -r shell out '*READY*'
for line in "${@:2}"; do
  zpty -w -n shell "$line"$'\t'
  zpty -r shell out '*ALL*'
  print -r "== $line"
  print -r -- "$out" | tr -d '\r' | sed -n 's/^FOUND://p'
  zpty -w -n shell $'\C-u'
done
zpty -d shell
)");
}

TEST_CASE("completion says how to install it in each shell") {
  for (const std::vector<std::string>& words :
       {std::vector<std::string>{"completion"}, std::vector<std::string>{"completion", "tcsh"}}) {
    const test::Finished finished = test::rejoin(words);
    CHECK(finished.status == 2);
    CHECK(finished.out.empty());
    for (const char* const shell : {"bash", "zsh", "fish"}) {
      CHECK(finished.err.find("rejoin completion " + std::string(shell) + " >") !=
            std::string::npos);
    }
  }
}

}  // namespace rejoin::completion_test
