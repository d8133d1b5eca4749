// Which direct reads a claim of repair covers.
#include "sim/hosting/inspect/tenure.hpp"

#include <doctest/doctest.h>

namespace rejoin::sim::tenure_test {
namespace {

using Cover = Tenure::Cover;

constexpr MonotonicTime kClaimed(10s);
const Tenure::Terms kKept = {.calm_until = kClaimed};
const Tenure::Terms kGained = {.calm_until = kClaimed, .covers_gains = true};
const Tenure::Terms kListed = {.calm_until = kClaimed, .covers_gains = true, .has_lists = true};

CopyRead not_found(std::optional<std::vector<NodeId>> owners = {}) {
  CopyRead out{.owners = std::move(owners)};
  out.read.via = NodeId(2);
  out.read.result = ResultKind::not_found;
  return out;
}

CopyRead not_owner() {
  CopyRead out = not_found();
  out.read.result = ResultKind::unavailable;
  out.disowns = true;
  return out;
}

CopyRead listed() {
  return not_found(std::vector{NodeId(1), NodeId(2)});
}

CopyRead unlisted() {
  return not_found(std::vector{NodeId(1), NodeId(3)});
}

// The read takes a millisecond.
Cover read_at(Tenure& tenure, Duration time, CopyRead copy, const Tenure::Terms& terms) {
  copy.read.invoked = MonotonicTime(time);
  return tenure.observe(copy, MonotonicTime(time + 1ms), terms);
}

TEST_CASE("a claim on kept keys ends when the node disowns the key, or is not asked for long") {
  Tenure lost(kClaimed);
  CHECK(read_at(lost, 10s, not_found(), kKept) == Cover::covered);
  CHECK(read_at(lost, 10100ms, not_owner(), kKept) == Cover::none);
  CHECK(read_at(lost, 10200ms, not_found(), kKept) == Cover::none);
  CHECK_FALSE(lost.covers(not_found().read, kKept));

  Tenure unasked(kClaimed);
  CHECK(read_at(unasked, 12s, not_found(), kKept) == Cover::uncertain);
  CHECK(read_at(unasked, 12100ms, not_found(), kKept) == Cover::none);
}

TEST_CASE("a claim on gained keys covers every answer of a node that can disown a key") {
  Tenure tenure(kClaimed);
  CHECK(read_at(tenure, 20s, not_found(), kGained) == Cover::covered);
  CHECK_FALSE(tenure.disowned());
  CHECK(read_at(tenure, 30s, not_owner(), kGained) == Cover::none);
  CHECK(read_at(tenure, 90s, not_found(), kGained) == Cover::covered);
  CHECK(tenure.disowned() == MonotonicTime(30s));
  CHECK(tenure.covers(not_found().read, kGained));
}

TEST_CASE("an answer counts for a gained key only between two lists that name the node") {
  Tenure tenure(kClaimed);
  CHECK(read_at(tenure, 10s, unlisted(), kListed) == Cover::none);
  // The node may have gained the key between the read and the list.
  CHECK(read_at(tenure, 20s, listed(), kListed) == Cover::uncertain);

  SUBCASE("the next read counts") {
    CHECK(read_at(tenure, 20001ms, listed(), kListed) == Cover::covered);
  }
  SUBCASE("a read that began before the first list does not") {
    CHECK(read_at(tenure, 20s + 500us, listed(), kListed) == Cover::uncertain);
  }
  SUBCASE("a read without a list of its own does not") {
    CHECK(read_at(tenure, 20001ms, not_found(), kListed) == Cover::uncertain);
    CHECK_FALSE(tenure.covers(not_found().read, kListed));
  }
  SUBCASE("a list does not last") {
    CHECK(read_at(tenure, 22s, listed(), kListed) == Cover::uncertain);
  }
  SUBCASE("a list does not outlast the loss of the key") {
    CHECK(read_at(tenure, 20100ms, unlisted(), kListed) == Cover::none);
    CHECK(read_at(tenure, 20200ms, listed(), kListed) == Cover::uncertain);
  }
}

TEST_CASE("a claim on gained keys covers a kept key without an earlier list") {
  Tenure tenure(kClaimed);
  CHECK(read_at(tenure, 10s, listed(), kListed) == Cover::covered);
}

}  // namespace
}  // namespace rejoin::sim::tenure_test
