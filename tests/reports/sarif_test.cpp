#include "reports/export/sarif.hpp"
#include "model/tree_map.hpp"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

namespace rejoin::reports::sarif_test {
namespace {

using Json = nlohmann::json;

SarifTool tool() {
  return {.version = "0.1.0",
          .commit = "0123456789ab",
          .folder = "/home/me/project",
          .invariants = {{"no-resurrection", "a deleted key stays deleted", "Judged at each read."},
                         {"no-stale-read", "reads see what was acknowledged", ""},
                         {"no-stale-read-after-repair", "repaired nodes are fresh", ""}}};
}

FailureGroup stale_read() {
  return {.slug = "no-stale-read-restarted-1f3a90c2",
          .what = "no-stale-read",
          .role = "restarted",
          .says = "a direct read of key-7 at node-3 returned NOT FOUND",
          .first_seed = 12,
          .count = 4,
          .saved = "results/fuzz/x/shrunk.yaml",
          .shrunk_to = "3 nodes, 1 key",
          .reproduce = "rejoin run results/fuzz/x/shrunk.yaml"};
}

CampaignRecord campaign() {
  CampaignRecord out;
  out.scenario = "partition-rejoin";
  out.file = "scenarios/fuzz/partition-rejoin.yaml";
  out.judged = {{"no-stale-read", 300}};
  out.failed = 4;
  out.groups = {stale_read()};
  return out;
}

Json run_of(const std::string& text) {
  const Json log = Json::parse(text);
  REQUIRE(log["version"] == "2.1.0");
  REQUIRE(log["runs"].size() == 1);
  return log["runs"][0];
}

Json only_result(const std::string& text) {
  const Json results = run_of(text)["results"];
  REQUIRE(results.size() == 1);
  return results[0];
}

std::string uri_of(const std::string& file) {
  const Json result = only_result(sarif({{.rule = "no-stale-read", .file = file}}, tool()));
  return result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"];
}

std::string message_of(const std::string& says) {
  return only_result(sarif({{.rule = "x", .says = says}}, tool()))["message"]["text"];
}

}  // namespace

TEST_CASE("sarif: a failure names its rule, file, seed, commit and the command that shows it") {
  const std::string text = campaign_sarif({campaign()}, tool());
  const Json run = run_of(text);
  const Json result = only_result(text);
  CHECK(result["level"] == "error");
  CHECK(result["ruleId"] == "no-stale-read");
  const Json rule = run["tool"]["driver"]["rules"][result["ruleIndex"].get<std::size_t>()];
  CHECK(rule["id"] == "no-stale-read");
  CHECK(rule["shortDescription"]["text"] == "reads see what was acknowledged");
  CHECK(result["message"]["text"] ==
        "a direct read of key-7 at node-3 returned NOT FOUND\n"
        "reproduce: rejoin run results/fuzz/x/shrunk.yaml");
  const Json place = result["locations"][0]["physicalLocation"];
  CHECK(place["artifactLocation"]["uri"] == "scenarios/fuzz/partition-rejoin.yaml");
  CHECK(place.value("region", Json{}) == Json{{"startLine", 1}});  // GitHub requires one
  CHECK(result["occurrenceCount"] == 4);
  CHECK(result["properties"] == Json{{"scenario", "partition-rejoin"},
                                     {"seed", 12},
                                     {"commit", "0123456789ab"},
                                     {"saved", "results/fuzz/x/shrunk.yaml"},
                                     {"shrunk_to", "3 nodes, 1 key"},
                                     {"reproduce", "rejoin run results/fuzz/x/shrunk.yaml"}});
}

TEST_CASE("sarif: another seed that fails in the same way has the same fingerprint") {
  CampaignRecord other = campaign();
  other.groups[0].first_seed = 977;
  other.groups[0].says = "a direct read of key-9 at node-1 returned NOT FOUND";
  const auto prints = [](const CampaignRecord& record) {
    return only_result(campaign_sarif({record}, tool()))["partialFingerprints"];
  };
  CHECK(prints(campaign()) == prints(other));
  CHECK(prints(campaign())["primaryLocationLineHash"] == "no-stale-read-restarted-1f3a90c2");
  other.groups[0].slug = "no-stale-read-renewed-00000000";
  CHECK(prints(campaign()) != prints(other));
}

TEST_CASE("sarif: what passed is a valid file with every invariant and no result") {
  CampaignRecord passed = campaign();
  passed.failed = 0;
  passed.groups.clear();
  const Json run = run_of(campaign_sarif({passed}, tool()));
  CHECK(run["results"] == Json::array());
  TreeSet<std::string> rules;
  for (const Json& rule : run["tool"]["driver"]["rules"]) {
    CHECK(rules.insert(rule["id"].get<std::string>()).second);
    CHECK_FALSE(rule["fullDescription"]["text"].get<std::string>().empty());
    CHECK_FALSE(rule["help"]["text"].get<std::string>().empty());
  }
  CHECK(rules.contains("no-resurrection"));
  CHECK(rules.contains("crash"));
}

TEST_CASE("sarif: what was saved before is told while it fails, and once") {
  CampaignRecord record = campaign();
  const auto saved = [](const std::string& slug, ReplayedFailure::Outcome outcome) {
    return ReplayedFailure{.slug = slug,
                           .file = slug + "/shrunk.yaml",
                           .outcome = outcome,
                           .says = "it broke",
                           .shrunk_to = {},
                           .reproduce = "rejoin run " + slug + "/shrunk.yaml"};
  };
  using Outcome = ReplayedFailure::Outcome;
  record.replayed = {saved("no-stale-read-restarted-1f3a90c2", Outcome::fails),
                     saved("no-resurrection-aaaaaaaa", Outcome::mended),
                     saved("no-stale-read-after-repair-renewed-bbbbbbbb", Outcome::fails),
                     saved("no-resurrection-cccccccc", Outcome::no_longer_fits),
                     saved("no-resurrection-dddddddd", Outcome::differs)};
  std::vector<std::string> rules;
  TreeSet<std::string> prints;
  const Json run = run_of(campaign_sarif({record}, tool()));
  for (const Json& result : run["results"]) {
    rules.push_back(result["ruleId"]);
    prints.insert(result["partialFingerprints"]["rejoinSignature/v1"].get<std::string>());
  }
  CHECK(rules == std::vector<std::string>{"no-stale-read", "no-stale-read-after-repair",
                                          "no-longer-fits", "no-resurrection"});
  CHECK(prints.size() == 4);
}

TEST_CASE("sarif: an invariant that judged nothing in any seed is a failure, and says why") {
  CampaignRecord record = campaign();
  record.groups.clear();
  record.judged["no-resurrection"] = 0;
  record.unjudged["no-resurrection"] = "nothing was deleted";
  const Json result = only_result(campaign_sarif({record}, tool()));
  CHECK(result["ruleId"] == "never-judged");
  CHECK(result["message"]["text"] ==
        "no-resurrection had nothing to check in any seed (for example, nothing was deleted)");
  CHECK_FALSE(result["properties"].contains("seed"));
}

TEST_CASE("sarif: files are named from the current folder, as a URI has them") {
  CHECK(uri_of("./scenarios/a b#1.yaml") == "scenarios/a%20b%231.yaml");
  CHECK(uri_of("c:d%20.yaml") == "c%3Ad%2520.yaml");
  CHECK(uri_of("/home/me/project/x.yaml") == "x.yaml");
  CHECK(uri_of("/home/me/projects/x.yaml") == "file:///home/me/projects/x.yaml");
  CHECK(uri_of("\xc3\xa9\xff.yaml") == "%C3%A9%FF.yaml");
}

// SARIF 3.11.5 and 3.11.6.
TEST_CASE("sarif: nothing in a message is a placeholder or a link") {
  CHECK(message_of("seen {0}") == "seen {{0}}");
  CHECK(message_of("[key](https://example.org)") == "\\[key\\](https://example.org)");
  CHECK(message_of("keys [a, b]") == "keys [a, b]");
  CHECK(message_of("cut \xe2\x82 short") == "cut \uFFFD short");
}

TEST_CASE("sarif: a way of failing that has no description still has its rule") {
  const std::string text = sarif({{.rule = "my-own", .says = "it broke", .line = 7}}, tool());
  const Json result = only_result(text);
  const Json rules = run_of(text)["tool"]["driver"]["rules"];
  CHECK(rules[result["ruleIndex"].get<std::size_t>()]["id"] == "my-own");
  CHECK(result["locations"][0]["physicalLocation"]["region"]["startLine"] == 7);
}

}  // namespace rejoin::reports::sarif_test
