#include "sim/init/deployments/compose_project.hpp"

#include <doctest/doctest.h>

#include "tests/sim/init/deployments/imports.hpp"

namespace rejoin::app::imports::compose_project_test {
namespace {

// `services` and `rest` are JSON members, with backticks for quotes.
Imported converted(const std::string& services, const ComposeOptions& options = {},
                   const std::string& rest = "") {
  const auto model = deployments::parse_compose_output(reports::replaced(
      "{`name`: `p`, `services`: {" + services + '}' + (rest.empty() ? "" : ',' + rest) + '}', "`",
      "\""));
  REQUIRE(model);
  return deployments::convert_compose({*model}, options).map([](const auto& project) {
    return project.imported;
  });
}

// Each service is `name image word...`, and commas separate them.
Imported simple(const std::string& services, const ComposeOptions& options = {}) {
  return converted(join(split_at(services, ","), ",",
                        [](const std::string& service) {
                          const auto words = split_at(trimmed(service), " ");
                          const std::vector command(words.begin() + 2, words.end());
                          return '`' + words[0] + "`: {`image`: `" + words[1] +
                                 "`, `command`: " + deployments::Json(command).dump() + '}';
                        }),
                   options);
}

TEST_CASE("a service's process, names and policies are converted") {
  const Imported imported = converted(
      "`kv`: {`image`: `kv:1`, `entrypoint`: [`sh`, `-c`], `command`: [`kv $$A $${b}`],"
      "`environment`: {`A`: `x y`}, `working_dir`: `/w`, `container_name`: `c`, `hostname`: `h`,"
      "`domainname`: `d`, `networks`: {`n`: {`aliases`: [`a`], `ipv4_address`: `172.20.0.2`}},"
      "`healthcheck`: {`test`: [`CMD-SHELL`, `kv ping`]}, `restart`: `unless-stopped`,"
      "`mem_limit`: `536870912`, `ports`: [{`target`: 70, `published`: `80`}]}");
  CHECK(at(imported, "system") ==
        "{image: kv:1, program: sh -c, arguments: 'kv $A ${lbrace}b}', workdir: /w, healthy: "
        "/bin/sh -c 'kv ping', restart: always, environment: 'A=x y', memory: 512MiB, localhost: "
        "own, per-node: {node-1: {hostname: h, aliases: [kv, c, h.d, a], address: 172.20.0.2}}}");
  CHECK(imported->likely_port == 70);
}

TEST_CASE("dependencies name every replica, and an awaited service runs once") {
  const std::string services =
      "`kv`: {`image`: `kv`, `deploy`: {`replicas`: 2}, `healthcheck`: {`test`: [`CMD`, `ok`]},"
      "`depends_on`: {`keys`: {`condition`: `service_completed_successfully`}}},"
      "`keys`: {`image`: `tool`}, `ui`: {`image`: `ui`, `network_mode`: `host`,"
      "`depends_on`: {`kv`: {`condition`: `service_healthy`}}}";
  const Imported imported = converted(services);
  CHECK(roles_of(imported) == "kv: kv kv; ui: ui; keys once: keys");
  CHECK(at(imported, "roles.kv.start-after") == "{node-4: completed}");
  CHECK(at(imported, "roles.kv.per-node.node-2") == "{hostname: kv-2, aliases: [kv, p-kv-2]}");
  CHECK(at(imported, "roles.ui") ==
        "{nodes: 1, data: false, serves: false, image: ui, start-after: {node-1: healthy, node-2: "
        "healthy}, localhost: shared, per-node: {node-3: {hostname: ui}}}");
  CHECK(at(converted(services, {.left_out = {"keys", "ui"}}), "system.start-after") == "-");
}

TEST_CASE("replicas form a role, and the store comes first") {
  CHECK(roles_of(simple("kv10 kv:2, kv2 kv:1 join, kv-seed kv:1 bootstrap")) == "kv-seed kv2 kv10");
  CHECK(roles_of(simple("east kv --id, west kv --id")) == "east west");
  CHECK(roles_of(simple("master r, slave r r-server, s1 r r-sentinel, s2 r r-server --sentinel")) ==
        "store: master slave; sentinel: s1 s2");
  CHECK(roles_of(simple("zoo1 zk, zoo2 zk, zoo3 zk, log-a log, log-b log")) ==
        "log: log-a log-b; zoo: zoo1 zoo2 zoo3");
  CHECK(roles_of(simple("etcd1 etcd, etcd2 etcd, shop shop")) == "etcd: etcd1 etcd2; shop: shop");
  CHECK(
      roles_of(simple("master fs master, volume1 fs volume, volume2 fs volume, filer fs filer")) ==
      "volume: volume1 volume2; fs: master; filer: filer");
  CHECK(roles_of(simple("master1 fs -v=1 master -peers -dir, master2 fs -v=1 master -peers -dir, "
                        "s3 fs -v=9 s3 -filer")) == "fs: master1 master2; helper: s3");
  CHECK(roles_of(simple("master kv primary --new, n2 kv replica --join")) == "master n2");
  CHECK(roles_of(simple("node1 kv start, node2 kv start, init kv init")) ==
        "kv: node1 node2; init once: init");
}

TEST_CASE("flags override the roles, and unknown names are rejected with the known ones") {
  const std::string services = "a1 x, a2 x, ui y";
  CHECK(roles_of(simple(services, {.roles = {{"front", {"ui"}}}})) == "front: ui; helper: a1 a2");
  CHECK(roles_of(simple(services, {.one_shot = {"a2"}})) == "store: a1; ui: ui; helper once: a2");
  CHECK(rejects(simple(services, {.left_out = {"b"}}), "there are a1, a2 and ui"));
  CHECK(rejects(simple(services, {.programs = {{"b", "./kv"}}}), "a service, role or image"));
  CHECK(rejects(simple(services, {.roles = {{"db", {"b"}}}}), "`b` is not a service"));
  CHECK(rejects(simple(services, {.roles = {{"db1", {"a1"}}}}), "lower-case letters"));
  CHECK(rejects(simple(services, {.roles = {{"db", {"a1", "a1"}}}}), "already in a role"));
  CHECK(rejects(simple(services, {.one_shot = {"a1", "a2", "ui"}}), "keeps running"));
}

TEST_CASE("a program of the host replaces an image, and is not named twice") {
  const auto replaced = [](const std::string& command) {
    const Imported imported =
        simple("a lib/db:1 " + command, {.programs = {{"db", "./db-server"}}});
    CHECK(at(imported, "system.image") == "-");
    return at(imported, "system.program") + '|' + at(imported, "system.arguments");
  };
  CHECK(replaced("/bin/db-server -p") == "./db-server|-p");
  CHECK(replaced("serve -p") == "./db-server|serve -p");
  CHECK(replaced("db-cli ping") == "./db-cli|ping");
  CHECK(replaced("sh -c db-server") == "sh -c db-server|-");
  CHECK(at(simple("a db", {.images = {{"a", "db.tar"}}}), "system.image") == "db.tar");
}

TEST_CASE("volumes, bind mounts, configs and secrets are converted") {
  Project project;
  project.write("conf/a", "x");
  project.write("key", "hidden");
  const Imported imported = converted(
      "`kv`: {`image`: `kv`, `tmpfs`: [`/t:size=1m`], `configs`: [{`source`: `c`}],"
      "`secrets`: [{`source`: `s`}], `volumes`: [{`type`: `volume`, `source`: `v`, `target`: "
      "`/v/`},"
      "{`type`: `bind`, `source`: `conf`, `target`: `/ro`, `read_only`: true},"
      "{`type`: `bind`, `source`: `conf`, `target`: `/rw`},"
      "{`type`: `bind`, `source`: `none`, `target`: `/new`}]}",
      {}, "`configs`: {`c`: {`content`: `{{a}}`}}, `secrets`: {`s`: {`file`: `key`}}");
  CHECK(at(imported, "system.volumes") == "{/new: empty, /rw: ./conf, /t: empty, /v: image}");
  CHECK(at(imported, "system.mounts") == "{/ro: ./conf, /run/secrets/s: ./key}");
  CHECK(at(imported, "system.files") == "{/c: {text: {lbrace}{lbrace}a}}}}");
  CHECK(notes(imported, "files that are in ./conf"));
}

TEST_CASE("a shared volume is rejected unless each service keeps to its own part") {
  const auto sharing = [](const std::string& target, const std::string& second) {
    const std::string rest =
        "`], `image`: `kv`, `volumes`: [{`type`: `volume`, `source`: `v`, `target`: `" + target +
        "`}]}";
    return converted("`a`: {`command`: [`/d/a" + rest + ", `b`: {`command`: [`" + second + rest);
  };
  CHECK(rejects(sharing("/d", "/d/a"), "a and b share the volume v"));
  CHECK(notes(sharing("/d", "/d/b"), "its own copy of the volume v"));
  CHECK(notes(sharing("/var/log", "x"), "its own copy"));
}

TEST_CASE(
    "a static address that rejoin gives to another node is noted, or rejected if it is used") {
  const auto with = [](const std::string& peer) {
    return converted(
        "`a`: {`image`: `kv`, `networks`: {`n`: {`ipv4_address`: `10.0.0.2`}}},"
        "`b`: {`image`: `kv`, `command`: [`--join=" +
        peer + ":1`]}");
  };
  CHECK(notes(with("a"), "`ipv4_address` of a is not honoured"));
  CHECK(rejects(with("10.0.0.2"), "rejoin gives to b"));
}

TEST_CASE("the Docker socket is rejected in the store, and noted beside it") {
  const std::string ui =
      "`ui`: {`image`: `ui`, `volumes`: [{`type`: `bind`, `source`: `docker.sock`, `target`: "
      "`/s`}]}";
  CHECK(rejects(converted(ui), "--without ui"));
  CHECK(notes(converted(ui + ", `kv`: {`image`: `kv`}"), "socket is not available to ui"));
}

TEST_CASE("every key that is not converted is named, once for all services") {
  const std::string keys =
      "{`image`: `kv`, `user`: `u`, `novel`: 1, `labels`: {`a`: `b`}, `deploy`: {`resources`: "
      "{`limits`: {`pids`: 5}}}, `networks`: {`";
  const Imported imported =
      converted("`a`: " + keys + "n`: {`ipv6_address`: `::2`}}}, `b`: " + keys + "m`: null}}", {},
                "`top`: 1");
  for (const char* part :
       {"for a and b: `user`", "for a and b: `novel`", "`top`", "`labels`",
        "`deploy.resources.limits.pids`", "for a: `networks.ipv6_address`", "Separate networks"}) {
    CHECK_MESSAGE(notes(imported, part), said(imported));
  }
}

}  // namespace
}  // namespace rejoin::app::imports::compose_project_test
