#include "model/records/search_verdict.hpp"

#include <doctest/doctest.h>

namespace rejoin::search_verdict_test {
namespace {

RequestLedger one_crash(const std::optional<Omission>& omission) {
  RequestLedger out;
  out.count({.kind = RequestKind::fault, .name = "crash"}, omission).is_outage = true;
  return out;
}

}  // namespace

TEST_CASE("a search passes only without any objection, and a failure outranks all others") {
  for (unsigned bits = 0; bits < 1U << 9U; ++bits) {
    const auto has = [bits](unsigned bit) { return (bits >> bit & 1U) != 0; };
    const SearchFindings search{
        .ran = 3,
        .is_interrupted = has(0),
        .has_failure = has(8),
        .has_undecided = has(7),
        .vacuous = has(2) ? 3U : 2U,
        .has_checked = !has(3),
        .never_served = has(4) ? "no read was answered" : "",
        .is_nemesis_idle = has(5),
        .requests = one_crash(has(6) ? std::optional(Omission{}) : std::nullopt),
        .has_unreached_goal = has(1)};
    using enum SearchVerdict;
    SearchVerdict expected = has(0) ? interrupted : pass;
    if (has(1)) expected = fail;
    if (bits >= 1U << 2U) expected = vacuous;
    if (has(7)) expected = unknown;
    if (has(8)) expected = fail;
    CAPTURE(bits);
    CHECK(decide_search(search).verdict == expected);
  }
}

TEST_CASE("a search whose time ended before any run did neither passes nor fails") {
  const SearchConclusion conclusion = decide_search({.stopped = "reached the time limit"});
  CHECK(conclusion.verdict == SearchVerdict::unknown);
  CHECK(conclusion.reason.code == "no-result");
}

TEST_CASE("only a whole checkup with a passed incident can stand in for the seeds") {
  using enum SearchVerdict;
  SearchFindings search{
      .stopped = "reached the time limit", .incidents_ran = 2, .incidents_passed = 1};
  CHECK(decide_search(search).verdict == pass);
  search.incidents_passed = 0;
  CHECK(decide_search(search).verdict == vacuous);
  search.incidents_passed = 2;
  search.incidents_not_run = 1;
  CHECK(decide_search(search).verdict == unknown);
  CHECK(decide_search(search).reason.code == "checkup-unfinished");
  search.is_interrupted = true;
  CHECK(decide_search(search).verdict == interrupted);
  search.has_failure = true;
  CHECK(decide_search(search).verdict == fail);
}

TEST_CASE("settings explain a missing fault only if no seed could have had it") {
  RequestLedger all = one_crash(Omission{Omission::Cause::settings, "no-spare-node"});
  CHECK(all.outcomes.front().is_ruled_out());
  all.add(one_crash(Omission{Omission::Cause::swarm, "not-in-swarm"}));
  CHECK(all.outcomes.front().reason()->code == "not-in-swarm");
  CHECK(decide_search({.ran = 2, .requests = all}).reason.code == "no-outages");
  all.add(one_crash(std::nullopt));
  CHECK(all.outcomes.front().reason() == nullptr);
  CHECK(decide_search({.ran = 3, .requests = all}).verdict == SearchVerdict::pass);
}

TEST_CASE("chance excuses a named fault that never came only in a short search") {
  const auto verdict_after = [](std::uint64_t seeds, bool is_named, Omission::Cause cause) {
    RequestLedger all;
    for (std::uint64_t i = 0; i < seeds; ++i)
      all.count({.kind = RequestKind::fault, .name = "loss", .is_named = is_named},
                Omission{cause});
    return decide_search({.ran = seeds, .requests = all}).verdict;
  };
  using enum Omission::Cause;
  CHECK(verdict_after(kSeedsBeyondChance - 1, true, run) == SearchVerdict::pass);
  CHECK(verdict_after(kSeedsBeyondChance, true, run) == SearchVerdict::vacuous);
  CHECK(verdict_after(kSeedsBeyondChance, false, run) == SearchVerdict::pass);
  CHECK(verdict_after(kSeedsBeyondChance, true, swarm) == SearchVerdict::pass);
  CHECK(verdict_after(1, true, settings) == SearchVerdict::vacuous);
}

}  // namespace rejoin::search_verdict_test
