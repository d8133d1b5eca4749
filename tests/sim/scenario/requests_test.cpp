// Requests of unmodified programs: reading, writing, merging and migration.
#include <doctest/doctest.h>

#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/sim/scenario/support.hpp"

namespace rejoin::sim::requests_test {
namespace {

using Texts = std::vector<std::string>;
using Headers = TreeMap<std::string, std::string>;

// The system `program` accepts any request, and reports its parameter `says` as a problem.
const Vocabulary& vocabulary() {
  static const Vocabulary all = [] {
    Vocabulary out = test_vocabulary();
    Vocabulary::Plugin program{.name = "program",
                               .params = {test_param("command", ParamType::text, ""),
                                          test_param("headers", ParamType::text, "none"),
                                          test_param("says", ParamType::text, "none")}};
    program.problem = [](const Params& params, const Schedule&) -> std::optional<ValueProblem> {
      const auto& says = params.get<std::string>("says");
      if (says == "none") return std::nullopt;
      return says;
    };
    out.systems = {program, {.name = "other"}};
    out.workloads = {{.name = "custom"}};
    return out;
  }();
  return all;
}

// The keys of the system start in line 6, column 5.
std::string file_with(const std::string& keys) {
  return "format: 1\ncluster:\n  replication: 2\n  system:\n    program: ./server\n    " + keys +
         "\ntimeline: []\n";
}

tl::expected<Schedule, std::string> load(const std::string& text,
                                         const std::vector<Override>& overrides = {}) {
  return read_scenario("t.yaml", text, vocabulary(), overrides)
      .and_then([](const Scenario& scenario) { return scenario.materialise(1); })
      .map_error([](const Diagnostics& all) {
        return join(all, "\n", [](const Diagnostic& each) {
          return std::to_string(each.line) + ':' + std::to_string(each.column) + ": " +
                 each.message + "; " + each.hint;
        });
      });
}

// Also checks that both written forms read back to the same requests.
ClusterOptions cluster_of(const std::string& text, const std::vector<Override>& overrides = {}) {
  const auto schedule = load(text, overrides);
  REQUIRE_MESSAGE(schedule.has_value(), (schedule ? "" : schedule.error()));
  for (const std::string& written : {to_yaml(*schedule), to_short_yaml(*schedule, vocabulary())}) {
    INFO(written);
    const auto again = load(written);
    REQUIRE_MESSAGE(again.has_value(), (again ? "" : again.error()));
    CHECK(again->cluster.system.requests == schedule->cluster.system.requests);
    CHECK(again->cluster.system.sharding == schedule->cluster.system.sharding);
    CHECK(again->cluster.system.deployment == schedule->cluster.system.deployment);
    CHECK(to_yaml(*again) == to_yaml(*schedule));
  }
  return schedule->cluster;
}

SystemOptions system_of(const std::string& keys, const std::vector<Override>& overrides = {}) {
  return cluster_of(file_with(keys), overrides).system;
}

TEST_CASE("every field of a request is read, and survives writing") {
  const Requests all = system_of(R"(tls: { ca: ca.crt, cert: c.crt, key: c.key, name: db }
    s3: { access-key: A, secret_key: "{env:S}" }
    proto: [kv.proto, include]
    ready: ":8080"
    direct_read: "grpc :1 kv.Store/Get {}"
    remove: { run: "./client rm {key}", x-note: ignored }
    write:
      request: |
        POST :80/bulk {"id": "{key}"}
        {"value": {value}}
      headers: ["If-Match: {rev}", "x-trace: none"]
      tls: false
      output: /result
      encoding: base64
      null-if: "/error = not_found"
      false_if: 412
      refused-if: [409, 5xx]
      unknown-if: "/error != null"
      before: { request: "GET :80/{key}", as: rev, default: "" })")
                           .requests;
  CHECK(all.tls == TlsSettings{"ca.crt", "c.crt", "c.key", "db", true});
  CHECK(all.s3 == S3Settings{"A", "{env:S}", "us-east-1"});
  CHECK(all.proto == Texts{"kv.proto", "include"});
  CHECK(all.ready.request == ":8080");
  CHECK(all.read.empty());
  CHECK(all.direct_read.request == "grpc :1 kv.Store/Get {}");
  CHECK(all.remove.command == "./client rm {key}");
  const RequestSpec& write = all.write;
  CHECK(write.request == "POST :80/bulk {\"id\": \"{key}\"}\n{\"value\": {value}}\n");
  CHECK(write.headers == Headers{{"If-Match", "{rev}"}, {"x-trace", "none"}});
  CHECK_FALSE(write.uses_tls);
  CHECK(write.output == "/result");
  CHECK(write.encoding == ValueEncoding::base64);
  CHECK(write.null_if == Texts{"/error = not_found"});
  CHECK(write.false_if == Texts{"412"});
  CHECK(write.refused_if == Texts{"409", "5xx"});
  CHECK(write.unknown_if == Texts{"/error != null"});
  CHECK(write.before.at(0).token == "rev");
  CHECK(write.before.at(0).token_default == "");
}

TEST_CASE("probes take the same fields as operations") {
  const SystemOptions system = system_of(R"(owners: { run: "./owners {key}", output: /nodes }
    leave: { run: "./drain {id}", before: { request: "GET :80/id", as: id } }
    repaired: { request: "GET :80/synced", tls: false }
    leader: { request: "GET :80/role", output: primary, every: 2s, headers: { A: b } })");
  CHECK(system.sharding.owners.command == "./owners {key}");
  CHECK(system.sharding.leave.before.at(0).token == "id");
  CHECK_FALSE(system.sharding.repaired.request.uses_tls);
  CHECK(system.deployment.leader.matches == "primary");
  CHECK(system.deployment.leader.request.output.empty());
  CHECK(system_of("leader: ./is-leader").deployment.leader.request.command == "./is-leader");
  CHECK(system_of("leader: { run: 'nc :80' }").deployment.leader.request.command == "nc :80");
  CHECK(system_of("leader: 's3 :80 GET b/k'").deployment.leader.request.request ==
        "s3 :80 GET b/k");
  CHECK(system_of("leader: { logged: elected }").deployment.leader.logged == "elected");
  CHECK(system_of("leader: none").deployment.leader.empty());
  CHECK(system_of("repaired: { logged: synced }").sharding.repaired.logged == "synced");
}

TEST_CASE("repaired-covers is written only if it is not the default") {
  const std::string claim = "repaired: ready\n    repaired-covers: ";
  CHECK(system_of(claim + "gained-keys").sharding.repaired_covers == ClaimScope::gained_keys);
  CHECK(to_yaml(*load(file_with(claim + "kept-keys"))) ==
        to_yaml(*load(file_with("repaired: ready"))));
}

TEST_CASE("repaired-covers needs a claim, and keys that can move") {
  const auto is_rejected = [](const std::string& text, const char* why) {
    const auto schedule = load(text);
    return !schedule && schedule.error().find(why) != std::string::npos;
  };
  CHECK(is_rejected(file_with("repaired-covers: gained-keys"), "needs `repaired`"));
  CHECK(is_rejected(file_with("repaired: ready\n    repaired-covers: all"), "gained-keys"));
  CHECK(is_rejected(
      "format: 1\ntimeline: []\ncluster:\n"
      "  system: { program: ./server, repaired: ready, repaired-covers: gained-keys }\n",
      "needs `cluster.replication`"));
}

TEST_CASE("a written request is short, and omits defaults") {
  const std::string text = to_yaml(*load(file_with(R"(read: { request: "GET :80/r", encoding: auto }
    write: { request: "PUT :80/w", before: { request: "GET :80/b", as: token } })")));
  CHECK(text.find(R"(read: "GET :80/r")") != std::string::npos);
  CHECK(text.find(R"(write: { request: "PUT :80/w", before: "GET :80/b" })") != std::string::npos);
  CHECK(text.find("remove") == std::string::npos);
}

TEST_CASE("a function is custom if a mix defines it, or if it says so") {
  std::string text = file_with(R"(functions:
      vote: "POST :80/vote"
      x-tally: { request: "GET :80/tally", custom: true }
      x-unused: "GET :80/unused"
      cas: "PUT :80/{key}")");
  text.replace(text.find("[]"), 2,
               "[{ workload: { model: custom, mix: { vote: 100% }, operations: 1 } }]");
  const auto functions = cluster_of(text).system.requests.functions;
  CHECK(functions.at("vote").is_custom);
  CHECK(functions.at("x-tally").is_custom);
  CHECK_FALSE(functions.at("cas").is_custom);
  CHECK_FALSE(functions.contains("x-unused"));
}

TEST_CASE("a wrong request is reported at its place") {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"read: { request: a, ouput: /x }",
       "6:25: unknown key `ouput` in `read`; did you mean `output`"},
      {"raed: a", "did you mean `read`"},
      {"read: { output: /x }", "6:11: `read` needs `request` or `run`"},
      {"read: { request: a, run: b }", "`read` needs either `request` or `run`, not both"},
      {"read: [a]", "`read` takes a request"},
      {"read: { request: a, as: b }", "6:25: `as` applies only within `before`"},
      {"read: { request: a, default: b }", "`default` applies only within `before`"},
      {"read: { request: a, custom: true }", "`custom` applies only to"},
      {"read: { request: a, output: '' }", "6:33: `output` is empty"},
      {"read: { request: a, encoding: hexx }", "did you mean `hex`"},
      {"read: { request: a, null-if: [''] }", "`null-if` has an empty text"},
      {"read: { request: a, headers: [Accept] }", "`headers` takes a map, or lines"},
      {"read: { request: a, headers: ['A: 1', 'a: 2'] }", "`headers` has `a` twice"},
      {"read: { run: a, headers: { A: b } }", "6:21: `headers` applies only to `request`"},
      {"read: { run: a, tls: false }", "`tls` applies only to `request`"},
      {"write: { request: a, before: [b] }", "`write.before` takes one request, not a list"},
      {"write: { request: a, before: { request: b, before: c } }", "6:48: a `before` cannot have"},
      {"write: { request: a, before: { as: b } }", "`write.before` needs `request` or `run`"},
      {"write: { request: a, before: { request: b, as: Rev } }", "`as` takes a name"},
      {"write: { request: a, before: { request: b, as: old } }", "`as` cannot be `old`"},
      {"functions: 'POST :80/'", "`functions` takes a map"},
      {"functions: { cas: { false-if: 412 } }", "`functions.cas` needs `request` or `run`"},
      {"leader: { request: a, logged: b }", "needs one of `request`, `run` and `logged`"},
      {"leader: { logged: a, tls: false }", "`tls` applies only to `request` and `run`"},
      {"leader: { run: 'get {key}' }", "`run`: "},
      {"leave: { run: 'drain {key}' }", "`run`: "},
      {"tls: { name: db }", "`tls` needs `ca`"},
      {"tls: { ca: a, verify: false }", "6:16: `ca` has no effect"},
      {"tls: { ca: a, key: b }", "`key` needs `cert`"},
      {"s3: { access-key: a }", "`s3` needs `access-key` and `secret-key`"}};
  for (const auto& each : cases) {
    const auto schedule = load(file_with(each.first));
    const std::string error = schedule ? "" : schedule.error();
    CHECK_MESSAGE(error.find(each.second) != std::string::npos, each.first, ": ", error);
  }
  for (const std::string key : {"read", "functions", "tls", "s3", "proto"}) {
    CHECK(load("format: 1\ncluster: { system: { other: , " + key + ": a } }\ntimeline: []")
              .error()
              .find("unknown key `" + key + "` in `other`") != std::string::npos);
  }
}

TEST_CASE("a problem of the system points at the deepest entry that it names") {
  const auto place = [](const std::string& says) {
    const std::string error = load(file_with(R"(write:
      request: a
      before: b
    headers: { A: b }
    says: ")" + says + '"'))
                                  .error();
    return error.substr(0, error.find(' '));
  };
  CHECK(place("`write.before` is wrong") == "8:7:");
  CHECK(place("on node-2, `write.output` is missing") == "6:5:");
  CHECK(place("`headers` is wrong") == "9:5:");
  CHECK(place("it is wrong") == "5:5:");
}

TEST_CASE("an override changes one field of a request, in a system or a role") {
  const std::string keys =
      R"(read: "GET :80/r", functions: { cas: { request: "PUT :80/c", false-if: 412 } },
    write: { request: "PUT :80/w", headers: ["A: 1", "B: 2"], before: "GET :80/b" })";
  for (const bool is_role : {false, true}) {
    const auto with = [&](const std::string& path, const std::string& value) {
      const std::string system = "{ program: ./server, " + keys + " }";
      return cluster_of("format: 1\ntimeline: []\ncluster: { " +
                            (is_role ? "roles: { db: " + system + " }" : "system: " + system) +
                            " }",
                        {{(is_role ? "cluster.roles.db." : "cluster.system.") + path, value}})
          .system.requests;
    };
    CHECK(with("read.output", "/x").read.request == "GET :80/r");
    CHECK(with("read", "none").read.empty());
    CHECK(with("read", "{ pick: ['GET :80/p'] }").read.request == "GET :80/p");
    CHECK(with("read", R"(s3 :80 PUT b/k {"a": 1})").read.request == R"(s3 :80 PUT b/k {"a": 1})");
    CHECK(with("write", "{ run: ./put }").write.request.empty());
    CHECK(with("write.headers.b", "3").write.headers == Headers{{"A", "1"}, {"b", "3"}});
    CHECK(with("write.before.as", "rev").write.before.at(0).request == "GET :80/b");
    CHECK(with("write.before", "none").write.before.empty());
    CHECK(with("functions.cas.output", "/x").functions.at("cas").false_if == Texts{"412"});
    CHECK(with("functions.cas.request", "PUT :80/d").functions.at("cas").false_if == Texts{"412"});
    CHECK(with("functions.cas", "none").functions.empty());
  }
}

TEST_CASE("a role inherits requests, and may change their fields") {
  const ClusterOptions cluster = cluster_of(R"(format: 1
timeline: []
cluster:
  system: { program: ./server, read: "GET :80/r", write: { request: "PUT :80/w", tls: false } }
  roles:
    db: { read: { output: /x }, write: { run: ./put } }
    cache: { read: none }
)");
  const Requests& db = cluster.roles.at(0).system.requests;
  CHECK(db.read.request == "GET :80/r");
  CHECK(db.read.output == "/x");
  CHECK(db.write.command == "./put");
  CHECK(cluster.roles.at(1).system.requests.read.empty());
  CHECK_FALSE(cluster.roles.at(1).system.requests.write.uses_tls);
}

TEST_CASE("the forms that earlier versions saved still open, and keep their hash") {
  const std::string lines =
      R"("cas: PUT :80/{key} {\"a\": 1}\ncas.false-if: 404\ncas.false-if: 412\nvote.custom: true\nvote.request: POST :80/v")";
  const std::string system = "{ program: { command: ./server, read: none, functions: " + lines +
                             " }, owners: { request: 'GET :80/o', output: '' }, "
                             "leader: { request: '', run: ./leads } }";
  for (const std::string& where : {"system: " + system, "roles: { db: " + system + " }"}) {
    const std::string text = "format: 1\ntimeline: []\ncluster: { replication: 1, " + where + " }";
    const SystemOptions read = cluster_of(text).system;
    CHECK(read.requests.read.empty());
    CHECK(read.requests.functions.at("cas").request == R"(PUT :80/{key} {"a": 1})");
    CHECK(read.requests.functions.at("cas").false_if == Texts{"404", "412"});
    CHECK(read.requests.functions.at("vote").is_custom);
    CHECK(read.sharding.owners.request == "GET :80/o");
    CHECK(read.deployment.leader.request.command == "./leads");
    CHECK(read_scenario("t.yaml", text, vocabulary(), {})->merged().find(lines) != text.npos);
  }
  const auto changed = read_scenario("t.yaml", file_with("functions: " + lines), vocabulary(),
                                     {{"cluster.system.functions.cas.false-if", "409"}});
  CHECK(changed->merged().find("409") != std::string::npos);
}

}  // namespace
}  // namespace rejoin::sim::requests_test
