// Right and wrong observations for resources-are-bounded. tests/e2e/servers/resources.py has whole
// runs.
#include <functional>

#include "sim/invariants/judges.hpp"
#include "sim/invariants/resources/usage.hpp"
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::resources_are_bounded_test {

namespace {

const NodeId kWatched(1);
const NodeId kPeer(2);

// The count after so many rounds, and after so many parts of the rest.
using Course = std::function<std::int64_t(std::int64_t round, std::int64_t rested)>;

struct Observed final : ResourceEvidence {
  const ResourceUsage& finish() override { return usage; }
  std::vector<Census> soak(const SoakPlan& plan) override {
    std::vector<Census> out;
    const auto rounds = static_cast<std::int64_t>(plan.rounds);
    for (std::int64_t i = 0; i <= rounds + std::int64_t{SoakPlan::kRestCounts}; ++i) {
      out.push_back(census(0s, course(std::min(i, rounds), std::max<std::int64_t>(i - rounds, 0))));
      if (!plan.goes_on(out)) break;
    }
    soaked += out.size();
    return out;
  }

  [[nodiscard]] Census census(Duration at, std::int64_t count, bool has_peer = true) const {
    Census out{.at = MonotonicTime(at)};
    out.nodes[kWatched].counts[kind] = count;
    if (has_peer) out.nodes[kPeer] = {.starts = static_cast<std::uint32_t>(at / 1s)};
    return out;
  }

  Observed& restarts(std::int64_t count, Course given, bool loses_power = false) {
    course = std::move(given);
    for (std::int64_t i = 0; i < count; ++i) {
      usage.outages.push_back({.peer = kPeer,
                               .lost_power = loses_power,
                               .before = census(i * 5s, course(i, 0), false),
                               .after = census(i * 5s + 1s, course(i, 0))});
    }
    usage.last = census(count * 5s, course(count, 0));
    return *this;
  }

  // `rate` gives the messages of each second.
  Observed& idle(Duration length, bool is_peer_down, const std::function<std::int64_t(int)>& rate) {
    const MonotonicTime began = usage.idle.empty() ? MonotonicTime() : usage.idle.back().ended;
    IdleSpan span{.began = began, .ended = began + length};
    if (is_peer_down) span.down = {kPeer};
    for (int second = 0; second < length / 1s; ++second)
      span.sent[kWatched].push_back({.messages = rate(second)});
    usage.idle.push_back(span);
    return *this;
  }

  // In an idle time of 30 seconds.
  Observed& resends(Duration period, Duration until) {
    idle(30s, false, [](int) { return 0; });
    usage.shows_values = true;
    usage.idle.back().transfers[{request(1, 1), kWatched, kPeer}] = {
        .count = (until - 3s) / period + 1,
        .first = MonotonicTime(3s),
        .last = MonotonicTime(3s + (until - 3s) / period * period)};
    return *this;
  }

  Observed& with(const char* name, std::int64_t value) {
    params.set(name, value);
    return *this;
  }

  // Returns the code of the violation, `pass` or `vacuous`.
  std::string verdict() {
    Judges judges({}, {kResourcesAreBounded}, {{kResourcesAreBounded, params}});
    judges.at_end(MonotonicTime(1min), 1, {.resources = this});
    if (!judges.violations().empty()) return judges.violations().front().code;
    return judges.judged().at(kResourcesAreBounded) == 0 ? "vacuous" : "pass";
  }

  Resource kind = Resource::closed_socket;
  Params params = default_params(Invariants::find(kResourcesAreBounded)->params);
  ResourceUsage usage;
  Course course;
  std::size_t soaked = 0;
};

std::int64_t one_each(std::int64_t round, std::int64_t /*rested*/) {
  return 5 + round;
}

auto steady(std::int64_t rate) {
  return [rate](int /*second*/) { return rate; };
}

}  // namespace

TEST_CASE("resources-are-bounded confirms growth that lasts and outlasts the rest") {
  CHECK(Observed().restarts(3, one_each).verdict() == "descriptor-leak");
  Observed threads;
  threads.kind = Resource::thread;
  CHECK(threads.restarts(3, one_each).verdict() == "thread-leak");
  CHECK(Observed().restarts(3, one_each).with("max_growth", 100).verdict() == "descriptor-leak");
  CHECK(Observed().restarts(3, one_each).with("max_growth", 300).verdict() == "pass");
  CHECK(Observed().restarts(2, one_each).verdict() == "vacuous");
}

TEST_CASE("resources-are-bounded makes no longer run without steady growth") {
  Observed observed;
  observed.restarts(6, [](auto round, auto) { return round % 3; });
  CHECK(observed.verdict() == "pass");
  CHECK(observed.soaked == 0);
}

TEST_CASE("resources-are-bounded accepts a pool that fills, and ends the longer run then") {
  for (const std::int64_t size : {4, 32, 40}) {
    Observed observed;
    observed.restarts(4, [size](auto round, auto) { return std::min(round, size); });
    CHECK(observed.verdict() == "pass");
    CHECK(observed.soaked == static_cast<std::size_t>(size) + 7);
  }
  const auto large = [](auto round, auto) { return std::min<std::int64_t>(8 * round, 256); };
  CHECK(Observed().restarts(4, large).verdict() == "pass");
}

TEST_CASE("resources-are-bounded reports a leak that has run into the limit of its process") {
  const auto capped = [](auto round, auto) { return std::min<std::int64_t>(200 * round, 1'000); };
  CHECK(Observed().restarts(4, capped).verdict() == "descriptor-leak");
}

TEST_CASE("resources-are-bounded accepts descriptors that are closed during the rest") {
  const auto collected = [](auto round, auto rested) { return rested == 10 ? 0 : round; };
  CHECK(Observed().restarts(4, collected).verdict() == "pass");
}

TEST_CASE("resources-are-bounded leaves the connections of a powerless peer to TCP keepalive") {
  for (const bool loses_power : {false, true}) {
    Observed observed;
    observed.kind = Resource::probed_socket;
    CHECK(observed.restarts(4, one_each, loses_power).verdict() ==
          (loses_power ? "pass" : "descriptor-leak"));
  }
}

TEST_CASE("resources-are-bounded compares counts only within one process lifetime") {
  Observed observed;
  observed.restarts(3, one_each).usage.last.nodes[kWatched].starts = 2;
  CHECK(observed.verdict() == "vacuous");
}

TEST_CASE("resources-are-bounded confirms growth during an idle outage") {
  for (const bool is_idle : {false, true}) {
    Observed observed;
    observed.course = [](auto round, auto) { return 10 * round; };
    observed.usage.outages = {{.peer = kPeer,
                               .before = observed.census(0s, 0, false),
                               .after = observed.census(30s, 30),
                               .ends_idle = is_idle}};
    CHECK(observed.verdict() == (is_idle ? "descriptor-leak" : "vacuous"));
  }
}

TEST_CASE("resources-are-bounded needs traffic above the factor and the floor, to the end") {
  const auto verdict = [](std::int64_t usual, const std::function<std::int64_t(int)>& rate) {
    return Observed()
        .idle(10s, false, steady(usual))
        .idle(30s, true, rate)
        .with("traffic_factor", 10)
        .verdict();
  };
  CHECK(verdict(0, steady(100)) == "pass");
  CHECK(verdict(0, steady(101)) == "retry-storm");
  CHECK(verdict(50, steady(500)) == "pass");
  CHECK(verdict(50, steady(501)) == "retry-storm");
  CHECK(verdict(0, [](int second) { return second < 20 ? 5'000 : 1; }) == "pass");
  CHECK(verdict(0, [](int second) { return second % 10 == 0 ? 5'000 : 1; }) == "pass");
}

TEST_CASE("resources-are-bounded compares a storm with an earlier idle time, if there is one") {
  Observed lasting;
  lasting.with("traffic_factor", 10).idle(10s, false, steady(1)).idle(20s, true, steady(500));
  CHECK(lasting.idle(20s, false, steady(500)).verdict() == "retry-storm");
  Observed first;
  CHECK(first.with("traffic_factor", 10).idle(20s, true, steady(500)).verdict() == "vacuous");
  CHECK(first.idle(10s, false, steady(1)).verdict() == "retry-storm");
}

TEST_CASE("resources-are-bounded limits the resends that go on to the end of an idle time") {
  const auto verdict = [](Duration period, Duration until) {
    return Observed().resends(period, until).with("resends_per_minute", 20).verdict();
  };
  CHECK(verdict(2s, 30s) == "endless-resend");
  CHECK(verdict(3s, 30s) == "pass");
  CHECK(verdict(100ms, 15s) == "pass");
  CHECK(Observed().resends(1s, 30s).verdict() == "vacuous");
  Observed encrypted;
  encrypted.idle(30s, false, steady(9)).with("resends_per_minute", 20);
  CHECK(encrypted.verdict() == "vacuous");
}

}  // namespace rejoin::sim::audits_test::resources_are_bounded_test
