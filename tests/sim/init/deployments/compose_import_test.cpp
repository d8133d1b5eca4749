#include <doctest/doctest.h>

#include "sim/os/file.hpp"
#include "tests/sim/init/deployments/imports.hpp"
#include "tests/support/skip.hpp"

namespace rejoin::app::imports::compose_import_test {
namespace {

bool has_compose() {
  const bool is_there =
      test::run_program("/bin/sh", {"-c",
                                    "docker compose version || docker-compose config --help | "
                                    "grep -q -- --format"})
          .status == 0;
  if (!is_there) test::skip("Docker Compose is not installed");
  return is_there;
}

Imported imported_from(const Project& project, const std::string& text) {
  project.write("compose.yml", text);
  return import_compose({.files = {"compose.yml"}});
}

// The only program in PATH is a `docker` whose `compose` runs these cases of a shell.
void stand_in(Project& project, const std::string& cases) {
  const std::filesystem::path docker = project.write(
      "bin/docker", "#!/bin/sh\ncase \"$*\" in\n" + cases + "\n*version*) echo 2.20.0;;\nesac\n");
  std::filesystem::permissions(docker, std::filesystem::perms::owner_all);
  project.set("PATH", docker.parent_path());
}

TEST_CASE("Compose builds an image only if an engine answers") {
  Project project;
  const std::string config =
      R"(*json*) echo '{"name": "p", "services": {"kv": {"build": {"context": "."}}}}';;)";
  stand_in(project, config + "\n*' ls') exit 1;;\n*build*) echo $* >built;;");
  CHECK(notes(imported_from(project, ""), "nothing was built for kv"));
  CHECK(os::read_or_empty("built").empty());
  stand_in(project, config + "\n*build*) echo $* >built;;");
  CHECK(at(imported_from(project, ""), "system.image") == "p-kv");
  CHECK(os::read_or_empty("built") == "compose --file=compose.yml build kv\n");
  stand_in(project, config + "\n*build*) exit 3;;");
  CHECK(rejects(imported_from(project, ""), "could not build kv"));
  CHECK(import_compose({.files = {"compose.yml"}, .programs = {{"kv", "./kv"}}}));
  stand_in(project, "*) exit 1;;");
  CHECK(rejects(imported_from(project, ""), "needs `docker compose`"));
}

TEST_CASE("an older Compose's merged env_file is separated again, or rejected") {
  Project project;
  project.write("vars", "A=hidden\n");
  const std::string merged = R"(*json*) echo '{"services": {"kv": {"image": "kv",
      "environment": {"A": "hidden", "B": "1"}}}}';;)";
  stand_in(project, R"(*no-interpolate*) echo '{"services": {"kv": {"env_file": ["vars"],
      "environment": ["B=1"]}}}';;)" +
                        merged);
  const Imported imported = imported_from(project, "env_file: vars");
  CHECK(at(imported, "system.environment") == "B=1");
  CHECK(at(imported, "system.env-files") == "[./vars]");
  stand_in(project, merged);
  CHECK(rejects(imported_from(project, "env_file: vars"), "--no-env-resolution"));
}

TEST_CASE("values of .env, env_file and secrets stay in their files" *
          doctest::test_suite("extended")) {
  if (!has_compose()) return;
  Project project;
  project.write(".env", "PW='hidden$1'\nKV_PORT=7123\nTAG=9\nTTY=true\nSIZE=64m\n");
  project.write("vars", "A=\"hidden\\n2\"\nB=$PW\nC=hidden3\n");
  const Imported imported = imported_from(project, R"(
services:
  kv:
    image: kv:${TAG}
    command: kv --pw ${PW} -p ${KV_PORT} $$HOME
    env_file: vars
    environment: [PW, C=own, "HEAP=${SIZE}"]
    ports: ["${KV_PORT}:${KV_PORT}"]
    mem_limit: ${SIZE}
    tty: ${TTY}
    configs: [c]
    secrets: [s]
  ui: { image: ui, profiles: [tools] }
configs: { c: { content: "pw ${PW}" } }
secrets: { s: { environment: PW } }
)");
  CHECK(at(imported, "system") ==
        "{image: kv:9, arguments: kv --pw {env:PW} -p {env:KV_PORT} $HOME, env-files: [./vars], "
        "files: {/c: {text: pw {env:PW}}, /run/secrets/s: {text: {env:PW}}}, environment: C=own "
        "HEAP={env:SIZE} PW={env:PW}, dotenv: ./.env, memory: 64MiB, localhost: own, per-node: "
        "{node-1: {hostname: kv}}}");
  CHECK(notes(imported, "not active: ui"));
  CHECK(!notes(imported, "hidden"));
}

TEST_CASE("a value that cannot be referred to is rejected by its name alone" *
          doctest::test_suite("extended")) {
  if (!has_compose()) return;
  Project project;
  project.set("FROM_SHELL", "x");
  project.write(".env", "TWO=hidden words\nMIXED=hidden-$FROM_SHELL\nPW=hidden\nTTY=true\n");
  project.write("vars", "A=hidden$FROM_SHELL\n");
  project.write("broken", "A=\"hidden2\n");
  const std::pair<const char*, const char*> cases[] = {
      {"command: kv $TWO", "TWO"},
      {"command: kv $MIXED", "MIXED"},
      {"ports: [$PW]", "${PW}"},
      {"tty: $TTY, command: kv $TTY", "TTY"},
      {"env_file: vars", "value of A"},
      {"env_file: broken", "broken"},
      {"ports: [\"${NOT_SET}:\"]", "shell: NOT_SET)"}};
  for (const auto& [keys, name] : cases) {
    const Imported imported =
        imported_from(project, std::string("services: {kv: {image: kv, ") + keys + "}}");
    CHECK_MESSAGE(rejects(imported, name), said(imported));
    CHECK_MESSAGE(!rejects(imported, "hidden"), said(imported));
  }
  project.write("sub/compose.yml", "services: {kv: {image: kv, command: $OWN}}");
  project.write("sub/.env", "OWN=hidden");
  CHECK(rejects(imported_from(project, "include: [sub/compose.yml]"), "./sub/.env"));
}

}  // namespace
}  // namespace rejoin::app::imports::compose_import_test
