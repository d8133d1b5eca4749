// The page of `rejoin check`, and the diagrams in it.
#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "tests/e2e/cli/workspace.hpp"

namespace rejoin::check_page_test {
namespace {

using nlohmann::json;

const std::string kWrite =
    "{:process 0, :type :invoke, :f :write, :value 1}\n"
    "{:process 0, :type :ok, :f :write, :value 1}\n"
    "{:process 1, :type :invoke, :f :read, :value nil}\n";
const std::string kFreshRead = kWrite + "{:process 1, :type :ok, :f :read, :value 1}\n";
const std::string kStaleRead = kWrite + "{:process 1, :type :ok, :f :read, :value nil}\n";
const std::string kWriteSkew =
    "{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil] [:append 2 1]]}\n"
    "{:process 1, :type :invoke, :f :txn, :value [[:r 2 nil] [:append 1 1]]}\n"
    "{:process 0, :type :ok, :f :txn, :value [[:r 1 []] [:append 2 1]]}\n"
    "{:process 1, :type :ok, :f :txn, :value [[:r 2 []] [:append 1 1]]}\n";

json data_of(const std::string& page) {
  const std::string begins = "id=\"rejoin-data\">";
  const std::size_t from = page.find(begins);
  REQUIRE(from != std::string::npos);
  const std::size_t at = from + begins.size();
  return json::parse(page.substr(at, page.find("</script>", at) - at));
}

}  // namespace

TEST_CASE("check page: each file has its verdict, and violations have the diagrams of the JSON") {
  const test::Workspace here;
  const test::Finished done =
      here.rejoin({"check", here.write("fresh.edn", kFreshRead), here.write("<stale>", kStaleRead),
                   here.write("skew.edn", kWriteSkew), "--out", "html=a", "--format", "json"});
  INFO(done.err);
  REQUIRE(done.status == 1);
  CHECK(here.read("a").find("<stale>") == std::string::npos);
  const json files = data_of(here.read("a")).at("files");
  REQUIRE(files.size() == 3);
  CHECK(files[0].at("verdict") == "pass");
  CHECK(files[0].at("model") == "register (inferred)");
  CHECK(files[1].at("says") == "linearizable was violated");
  const json timeline = files[1].at("violations").at(0).at("diagram");
  CHECK(timeline.at("kind") == "timeline");
  CHECK(timeline.at("items").at(0).at("culprit") == false);
  CHECK(timeline.at("items").at(1).at("culprit") == true);
  const json cycle = files[2].at("violations").at(0).at("diagram");
  CHECK(cycle.at("kind") == "cycle");
  CHECK(cycle.at("edges").size() == 2);
  CHECK(cycle.at("edges").at(0).at("kind") == "rw");
  CHECK(json::parse(done.out).at(2).at("violations").at(0).at("diagram") == cycle);
}

TEST_CASE("check page: --open writes below results/, and --out never replaces the history") {
  const test::Workspace here;
  const std::string file = here.write("fresh.edn", kFreshRead);
  const test::Finished opened = here.rejoin({"check", file, "--open"}, "export BROWSER=true;");
  CHECK(opened.status == 0);
  CHECK(opened.out.starts_with("PASS"));
  CHECK(data_of(here.read("results/check/latest/page.html")).at("kind") == "check");
  CHECK(here.rejoin({"check", file, "--out", "html=-"}).out.starts_with("<!doctype html>"));
  CHECK(here.rejoin({"check", file, "--out", "html=fresh.edn"}).status == 2);
  CHECK(here.read("fresh.edn") == kFreshRead);
  CHECK(here.rejoin({"check", file, "--out", "html=no/such/page.html"}).status == 2);
}

}  // namespace rejoin::check_page_test
