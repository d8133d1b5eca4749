#include <doctest/doctest.h>

#include "tests/sim/scenario/support.hpp"

namespace rejoin::sim::deployment_file_test {
namespace {

std::string errors_in(const std::string& file, const std::string& text) {
  const auto scenario = read_scenario(file, text, test_vocabulary(), {});
  std::string out;
  if (!scenario) {
    for (const Diagnostic& diagnostic : scenario.error()) out += to_text(diagnostic);
  }
  return out;
}

TEST_CASE("a Compose file gets one error, whichever features of YAML it uses") {
  for (const std::string text : {
           "version: '3'\nservices:\n  a: { image: kv }\nnetworks: { inner: {} }\n",
           "name: kv\nx-node: &node { image: kv }\nservices:\n  a:\n    <<: *node\n",
           "services:\n  a:\n    ports: !reset []\n    extends: { service: b }\n",
           "---\nname: kv\n---\nservices: { a: { build: . } }\n",
           "x-all: &all { a: { image: kv } }\nservices: *all\n",
           "include: [kv/compose.yaml]\n",
           "\xEF\xBB\xBFservices:\r\n  a: { image: kv }\r\n",
           R"({"services": {"a": {"image": "kv"}}})",
       }) {
    INFO(text);
    CHECK(errors_in("stack.yml", text) ==
          "stack.yml: error: this is a Compose file, not a scenario: convert it with "
          "`rejoin init --compose stack.yml`\n");
  }
  CHECK(errors_in("my kv/docker-compose.yml", "a:\n  image: kv\n")
            .ends_with("`rejoin init --compose 'my kv/docker-compose.yml'`\n"));
}

TEST_CASE("a Procfile is recognized by its name, even if it is not valid YAML") {
  for (const std::string file : {"Procfile", "kv/Procfile.dev", "three.procfile"}) {
    for (const char* text : {"a: kv -p 1\ncluster: kv -p 2\n", "a:kv\n\tb: echo \"x: [\n", ""}) {
      CHECK(errors_in(file, text) ==
            file + ": error: this is a Procfile, not a scenario: convert it with " +
                "`rejoin init --procfile " + file + "`\n");
    }
  }
}

TEST_CASE("a Kubernetes manifest gets one error that names the alternatives") {
  for (const std::string text : {
           "apiVersion: apps/v1\nkind: StatefulSet\nspec: { replicas: 3 }\n",
           "---\n# empty\n---\nkind: Service\napiVersion: v1\n---\napiVersion: v1\nkind: Pod\n",
           "apiVersion: v1\nkind: Pod\nmetadata:\n  {{- include \"labels\" . | nindent 4 }}\n a: "
           "[\n",
       }) {
    INFO(text);
    CHECK(errors_in("kv.yaml", text) ==
          "kv.yaml: error: this is a Kubernetes manifest, which rejoin does not read: start with "
          "`rejoin init --node COMMAND` or `rejoin init --compose FILE`\n");
  }
}

TEST_CASE("a scenario is not mistaken for a deployment, whatever its name and its mistakes") {
  const std::string scenario = with_timeline("about: 'services: apiVersion: kind: include:'");
  for (const char* file : {"compose.yaml", "Procfile", "Procfile.yaml", "kv.procfile"})
    CHECK(errors_in(file, scenario) == "");
  for (const std::string& text :
       {with_timeline("services: { a: { image: kv } }"), with_timeline("apiVersion: 1\nkind: a"),
        std::string("cluster: { nodes: 3 }\nservices: { a: {} }\n"), std::string("services: 3\n")})
    CHECK(errors_in("compose.yaml", text).find("unknown key") != std::string::npos);
  CHECK(errors_in("Procfile.yaml", "sync: none\n").find("a Procfile") == std::string::npos);
}

}  // namespace
}  // namespace rejoin::sim::deployment_file_test
