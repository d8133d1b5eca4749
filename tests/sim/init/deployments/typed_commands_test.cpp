#include <doctest/doctest.h>

#include "model/command_words.hpp"
#include "tests/sim/init/deployments/imports.hpp"

namespace rejoin::app::imports::typed_commands_test {
namespace {

std::string system_of(const std::string& command) {
  return at(import_commands({command}), "system");
}

TEST_CASE("typed commands share what is common, and start one after the other") {
  const Imported imported = import_commands({"A=1 B=x ./kv", "env A=1 B='y z' ./kv"});
  CHECK(at(imported) ==
        "{nodes: 2, system: {program: ./kv, environment: A=1, per-node: {node-1: {environment: "
        "B=x}, node-2: {start-after: {node-1: 5s}, environment: 'B=y z'}}}}");
  CHECK(imported->titles.empty());
}

TEST_CASE("what only detaches a pasted command from its terminal is dropped") {
  for (const char* command :
       {"$ ./kv -p 1 & # first", "nohup ./kv \\\r\n  -p 1 > log 2>&1 &", "./kv -p 1 &>>log\n",
        "sudo ./kv -p 1 2>&1 | tee -a log", "exec ./kv -p 1 </dev/null & disown"}) {
    CHECK(system_of(command) == "{program: ./kv -p 1}");
  }
  CHECK(notes(import_commands({"./kv >a", "./kv 2>b"}), "output of node-1 and node-2"));
}

TEST_CASE("a typed command's words survive quoting") {
  const Imported imported = import_commands({R"(./kv '' "a 'b' \"c\" \$d \e" f\ g h#i '*')"});
  CHECK(*split_words(at(imported, "system.program")) ==
        std::vector<std::string>{"./kv", "", R"(a 'b' "c" $d \e)", "f g", "h#i", "*"});
}

TEST_CASE("variables, the home directory and cd are resolved without a shell") {
  Project project;
  project.set("HOME", "/home/u");
  project.set("FLAGS", "-a  -b");
  project.write("one/file", "");
  CHECK(system_of("~/kv $FLAGS \"$FLAGS\" ${NOT_SET:-x} $NOT_SET") ==
        "{program: /home/u/kv -a -b '-a  -b' x}");
  CHECK(system_of("N=1\nexport M=$N\ncd one && N=2 ../kv $N $PWD/d") ==
        "{program: ../kv 1 /app/one/d, workdir: /app/one, environment: M=1 N=2}");
  CHECK(notes(import_commands({"./kv $NOT_SET"}), "$NOT_SET"));
  CHECK(rejects(import_commands({"cd two && ./kv"}), "no directory"));
}

TEST_CASE("a command that needs a shell gets one, with the variables that it names") {
  Project project;
  project.set("DIR", "d");
  CHECK(system_of("mkdir -p $DIR && ./kv ${dir} >log &") ==
        "{program: sh -c 'mkdir -p $DIR && ./kv ${lbrace}dir}', environment: DIR=d}");
  CHECK(system_of("./kv $(cat id; echo ')')").starts_with("{program: sh -c "));
  CHECK(system_of("java -cp lib/* Kv") == "{program: sh -c 'java -cp lib/* Kv'}");
  CHECK(system_of("./kv d{1..3}") == "{program: bash -c './kv d{1..3}'}");
}

TEST_CASE("placeholders work in --node, and other braces stay literal") {
  CHECK(system_of("./kv {peers|{node}={address}:1} -p 80{number} '{a:1}'") ==
        "{program: ./kv {peers|{node}={address}:1} -p 80{number} {lbrace}a:1}}");
}

TEST_CASE("build tools, containers and broken commands are rejected") {
  for (const char* command : {"go run .", "cd a && A=1 cargo +nightly run", "./mvnw exec:java",
                              "gradle run", "dotnet run"}) {
    CHECK(rejects(import_commands({command}), "build first"));
  }
  CHECK(rejects(import_commands({"./kv", "sudo docker run kv"}), "node-2: `docker run`"));
  CHECK(import_commands({"dotnet kv.dll run"}));
  for (const char* command : {"", "# x", "A=1", "./kv 'a", "./kv \\", "./kv &&", "&", "> x"})
    CHECK(!import_commands({command}));
}

TEST_CASE("a Procfile starts all at once, with PORT and a reference to .env") {
  Project project;
  project.write("up/.env", "TOKEN=hidden\n");
  project.write(
      "up/Procfile",
      "\xEF\xBB\xBF# c\r\n\r\nkv1: ./kv $PORT $TOKEN {node}\r\nkv2: ./kv \\\r\n $PORT\r\n");
  const Imported imported = import_procfile("up/Procfile");
  CHECK(at(imported, "system") ==
        "{workdir: /app/up, env-files: [./up/.env], dotenv: ./up/.env, per-node: {node-1: "
        "{program: ./kv 5000 {env:TOKEN} {lbrace}node}, environment: PORT=5000}, node-2: {program: "
        "./kv 5100, environment: PORT=5100}}}");
  CHECK(imported->likely_port == 5000);
}

TEST_CASE("a Procfile's programs and subcommands become roles") {
  Project project;
  project.write("Procfile",
                "web: python3 ui.py\nkv1: bin/kv --id 1\nkv2: bin/kv --id 2\n"
                "kv3: bin/kv grpc-proxy start\nsetup: ./fill\n");
  CHECK(roles_of(import_procfile("Procfile")) ==
        "kv: kv1 kv2; web: web; proxy: kv3; setup once: setup");
  project.write("Procfile", "seed: ./kv\nother1: sleep 1; ./kv -join\nlast1: ./kv -join\n");
  CHECK(roles_of(import_procfile("Procfile")) == "seed other1 last1");
}

TEST_CASE("an error in a Procfile has its line") {
  Project project;
  CHECK(rejects(import_procfile("Procfile"), "no file"));
  CHECK(rejects(import_procfile(project.write("a", "# x\n")), "no processes"));
  CHECK(rejects(import_procfile(project.write("b", "a: x\n./kv -l :1")), "b:2: expected"));
  CHECK(rejects(import_procfile(project.write("c", "a: x\na: y")), "c:2: `a` is defined twice"));
  CHECK(rejects(import_procfile(project.write("d", "a: go run .")), "d:1: a: `go run`"));
}

}  // namespace
}  // namespace rejoin::app::imports::typed_commands_test
