#include "sim/history/linearizability/necessary.hpp"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/history/linearizability/appends.hpp"

namespace rejoin::sim {
namespace necessary {
namespace {

// Positions are raised by 1 here, so that the initial value is written at 0.
constexpr std::uint64_t kNever = std::numeric_limits<std::uint64_t>::max();
constexpr std::uint64_t kUnnamed = kNever;  // a version that differs from all others

// Answers, for the entries before a position: how many are there, and which has the latest mark?
class Marks {
 public:
  void add(std::uint64_t position, std::uint64_t mark, std::uint64_t version = kUnnamed) {
    entries_.push_back({position, mark, version});
  }
  void prepare() {
    algo::stable_sort(entries_, {}, &Entry::position);
    for (std::size_t i = 1; i < entries_.size(); ++i) {
      Entry high = entries_[i - 1];
      Entry low = entries_[i];
      if (low.mark > high.mark) std::swap(low, high);
      high.other = std::max(high.other, low.version == high.version ? low.other : low.mark);
      high.position = entries_[i].position;
      entries_[i] = high;
    }
  }
  [[nodiscard]] std::size_t count(std::uint64_t before) const {
    return static_cast<std::size_t>(
        std::ranges::lower_bound(entries_, before, {}, &Entry::position) - entries_.begin());
  }
  // 0 if there is none.
  [[nodiscard]] std::uint64_t latest(std::uint64_t before, std::uint64_t except = kAbsent) const {
    const std::size_t size = count(before);
    if (size == 0) return 0;
    const Entry& last = entries_[size - 1];
    return last.version == except ? last.other : last.mark;
  }

 private:
  struct Entry {
    std::uint64_t position = 0;
    std::uint64_t mark = 0;
    std::uint64_t version = 0;
    std::uint64_t other = 0;  // the latest mark of any other version
  };
  std::vector<Entry> entries_;
};

class Conditions {
 public:
  Conditions(std::span<const Call> calls, Extensions extensions) {
    versions_[kAbsent].writes.add(0, 0);
    add_sighting(kAbsent, 0, 0);
    for (const Extension& each : extensions) versions_[each.to].is_appended = true;
    for (const Call& call : calls) add(call);
    for (auto& [id, version] : versions_) {
      for (Marks* const each : {&version.writes, &version.present, &version.absent, &version.swaps})
        each->prepare();
      // It was held once, without a break, from the first sighting to the last.
      if (version.is_appended || version.writes.count(kNever) != 1) continue;
      sightings_.add(version.first_seen, version.present.latest(kNever), id);
    }
    sightings_.prepare();
    changes_.prepare();
  }

  [[nodiscard]] bool allow(const Call& call) const {
    const auto found = found_by(call);
    if (!call.returned || (!found && call.kind != CallKind::mismatch)) return true;
    const std::uint64_t start = call.invoked + 1;
    const std::uint64_t after = *call.returned + 2;
    const std::uint64_t id = found.value_or(call.expected);
    const Version& version = versions_.at(id);
    if (!found) return version.present.latest(start) <= changes_.latest(after, id);
    if (version.is_appended) return true;
    const std::size_t sources = version.writes.count(after);
    if (sources == 0 || version.swaps.count(after) > sources) return false;
    const std::uint64_t written = sources == 1 ? version.first_seen : version.writes.latest(after);
    return std::max(sightings_.latest(start, id), version.absent.latest(start)) <= written;
  }

 private:
  struct Version {
    Marks writes;  // by invocation, marked with the return
    // By return, marked with the invocation: the calls during which it was held, during which it
    // was not, and that replaced it.
    Marks present;
    Marks absent;
    Marks swaps;
    std::uint64_t first_seen = kNever;
    bool is_appended = false;
  };

  void add_sighting(std::uint64_t id, std::uint64_t start, std::uint64_t end) {
    Version& version = versions_[id];
    version.present.add(end, start);
    version.first_seen = std::min(version.first_seen, end);
    sightings_.add(end, start, id);
  }

  void add(const Call& call) {
    const std::uint64_t start = call.invoked + 1;
    const std::uint64_t end = call.returned ? *call.returned + 1 : kNever;
    const auto left = left_by(call);
    const auto found = found_by(call);
    if (left) versions_[*left].writes.add(start, end);
    if (changes_register(call)) changes_.add(start, end, left.value_or(kUnnamed));
    if (!call.returned) return;
    if (left) add_sighting(*left, start, end);
    if (found) add_sighting(*found, start, end);
    if (found && left) versions_[*found].swaps.add(end, start);
    if (call.kind == CallKind::mismatch) versions_[call.expected].absent.add(end, start);
  }

  TreeMap<std::uint64_t, Version> versions_;
  Marks sightings_;  // like Version::present, for all versions
  Marks changes_;    // like Version::writes
};

}  // namespace
}  // namespace necessary

std::optional<std::size_t> find_impossible_call(std::span<const Call> calls,
                                                Extensions extensions) {
  const necessary::Conditions conditions(calls, extensions);
  std::optional<std::size_t> out;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    if (!conditions.allow(calls[i]) && (!out || calls[i].returned < calls[*out].returned)) out = i;
  }
  return out;
}

}  // namespace rejoin::sim
