#include "sim/scenario/draw/rounds.hpp"

#include <algorithm>
#include <array>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/draw/round_load.hpp"
#include "sim/scenario/draw/striker.hpp"

namespace rejoin::sim {

namespace rounds {
namespace {

// Faults of tolerances.cpp, of which one is drawn. An empty card is a storm of short faults.
using Card = std::array<std::string_view, 4>;
constexpr Card kStops = {"kill", "kill", "power-loss", "stop"};
constexpr Card kRestarts = {"kill", "power-loss", "cluster-kill", "cluster-power-loss"};
constexpr Card kClusterRestarts = {"cluster-kill", "cluster-power-loss", "cluster-power-loss"};
// A restart of all nodes tests both sides at once.
constexpr Card kRestartsInSplit = {"kill", "cluster-kill", "cluster-kill", "cluster-power-loss"};
constexpr Card kCuts = {"long-isolation", "isolate", "pause"};
constexpr std::array<Card, 11> kDeck = {
    kStops, Card{"split"},    Card{"scale-out"}, Card{}, Card{"split"}, Card{"replacement"},
    kStops, Card{"scale-in"}, Card{"split"},     kCuts,  Card{}};

using Nodes = Striker::Nodes;

class RoundDrawer {
 public:
  RoundDrawer(const Nemesis& nemesis, const Vocabulary& vocabulary, const Schedule& schedule,
              const Variation& variation)
      : nemesis_(nemesis),
        schedule_(schedule),
        variation_(variation),
        striker_(nemesis, vocabulary, schedule, variation, steps_) {}

  std::optional<NemesisDraw> run() {
    std::vector<Card> deck(kDeck.begin(), kDeck.end());
    algo::erase_if(deck, [this](const Card& card) {
      if (card == Card{}) return algo::all_of(nemesis_.faults, changes_members);
      return algo::none_of(
          card, [this](auto name) { return find_named(nemesis_.faults, name) != nullptr; });
    });
    if (deck.empty()) deck.emplace_back();
    end_ = nemesis_.from;
    load_.fill(end_);
    for (round_ = 1; round_ <= nemesis_.rounds; ++round_) {
      // Each pass through the deck begins elsewhere, so that a card also meets others.
      const std::uint64_t deal = (variation_.strikes - 1) * nemesis_.rounds + round_ - 1;
      const std::uint64_t pass = deal / deck.size();
      play(deck[static_cast<std::size_t>((deal + pass * pass) % deck.size())]);
    }
    if (striker_.has_too_many()) return std::nullopt;
    algo::stable_sort(steps_, {}, &DrawnStep::at);
    NemesisDraw out{.requests = requests_of_seed(nemesis_, striker_.labels(),
                                                 "try more seeds, or raise `nemesis.rounds`")};
    for (DrawnStep& each : steps_) out.steps.push_back(std::move(each.step));
    return out;
  }

 private:
  // ---- Rounds ----

  void play(const Card& card) {
    striker_.begin_round(round_, end_);
    load_.begin_round(round_);
    // An aimed crash may come a second early.
    const MonotonicTime start = end_ + 1100ms;
    const NemesisFault* const main = card == Card{} ? instead_of_storm() : one_of(card);
    if (main == nullptr) {
      storm(start);
    } else if (changes_members(*main)) {
      change_members(*main, start);
    } else {
      outage(*main, start);
    }
    // The last restart shows whether the earlier recoveries have left sound files.
    if (round_ == nemesis_.rounds && !striker_.has_restart_in_round())
      striker_.strike_briefly(one_of(kRestarts), end_);
    end_ = std::ranges::max_element(steps_, {}, &DrawnStep::at)->at + 1ms;
    end_ = std::chrono::ceil<std::chrono::milliseconds>(std::max(end_, striker_.last_fault_end()));
    load_.end_round(end_);
  }

  void outage(const NemesisFault& fault, MonotonicTime start) {
    const Duration length = outage_length(fault);
    const bool has_two_sides = fault.plugin->nemesis.out == "groups";
    // A restart can cure what a long outage has broken, so most of those get no other fault.
    const bool is_alone = length >= 1min && below(3) != 0;
    // Some splits go on after their last writes, while nodes restart out of reach of those.
    const Duration tail =
        has_two_sides && !is_alone && !fault.has_own_length && length > notice() && below(4) != 0
            ? 4s
            : 0s;
    const MonotonicTime end = start + length + tail;
    const Nodes victims = striker_.strike(fault, start, length + tail);
    const Nodes others = members_except(victims);
    // Before the others can notice the outage, and when they probably have.
    const MonotonicTime early = start + between({1ms, std::min<Duration>(length / 4, 500ms)});
    const MonotonicTime late = std::max<MonotonicTime>(early, end - tail - 3s);
    if (below(3) == 0) load_.burst(start - 100ms, server_among(victims));
    for (const MonotonicTime at : TreeSet{early, late}) {
      if (others.empty()) break;
      load_.burst(at, server_among(others));
      if (has_two_sides) load_.burst(at + 200ms, server_among(victims), /*conflicts=*/true);
    }
    if (below(3) == 0) load_.bulk(others.empty() ? start - 1s : late, server_among(others));
    if (below(2) == 0 || others.empty()) load_.trickle(end);
    const MonotonicTime after_late = std::min<MonotonicTime>(late + 1s, end);
    end_ = end;
    if (is_alone) return;
    if (tail != 0s) {
      striker_.stop_aiming();  // An aimed crash would come before most of those writes.
      return striker_.strike_briefly(one_of(kRestartsInSplit), after_late);
    }
    add_other_faults(
        {start, after_late, after_late, end - 100ms, end, end + between({0ns, notice()})});
  }

  void change_members(const NemesisFault& fault, MonotonicTime start) {
    end_ = start;
    // Another node misses the change, or the node is dead for a while before it is replaced.
    const NemesisFault* const other =
        below(2) == 0 ? nullptr : one_of(below(3) == 0 ? Card{"split"} : kStops);
    // After a delete, CopyGuard would hold the change back until the other node has returned.
    if (other != nullptr && fault.plugin->traits.removes_member) load_.omit_deletes();
    load_.burst(start - 1s, {});
    if (below(4) == 0) load_.bulk(start - 1s, {});
    Nodes target;
    NodeId via;
    if (other != nullptr) {
      const Duration length = outage_length(*other);
      const Nodes victims = striker_.strike(*other, start, length);
      if (fault.plugin->traits.starts && victims.size() == 1) target = victims;
      // The change begins before the outage is noticed, or just before it ends.
      const Duration until =
          target.empty() && below(2) == 0 ? std::min(length, notice() / 2) : length;
      end_ = start + std::max<Duration>(until - between({500ms, 2s}), 100ms);
      via = server_among(members_except(victims));
      // A node that is down cannot leave.
      if (fault.plugin->traits.removes_member && other->plugin->traits.ended_by_start &&
          !via.is_none())
        target = {via};
      load_.burst(std::max<MonotonicTime>(start, end_ - 1s), via);
    }
    striker_.strike(fault, end_, {}, target);
    load_.trickle(end_, via);
    if (other == nullptr) add_other_faults({end_, end_ + between({0ns, 2s})});
  }

  void storm(MonotonicTime start) {
    constexpr Duration kLength = 6s;
    Nemesis part = nemesis_;
    algo::erase_if(part.faults, [](auto& each) { return changes_members(each) || each.is_long; });
    for (NemesisFault& each : part.faults) {
      // Such a fault would hardly ever fit in.
      if (each.every.min > kLength / 2) each.every = {each.every.min / 2, each.every.max / 2};
    }
    part.from = start - 1s;
    part.until = end_ = part.from + kLength;
    load_.steady(part.from, kLength);
    if (below(3) == 0) load_.bulk(start, {});
    striker_.draw_part(part);
    striker_.strike_briefly(one_of(kClusterRestarts), end_ + 1ms);
  }

  void add_other_faults(const std::vector<MonotonicTime>& moments) {
    constexpr std::array kCounts = {0, 0, 1, 1, 1, 2};
    constexpr std::array<Duration, 3> kDelays = {10ms, 100ms, 1s};
    for (int left = kCounts[below(kCounts.size())]; left > 0; --left) {
      const NemesisFault* const fault =
          below(2) == 0 ? one_of(kRestarts)
                        : one_of({nemesis_.faults[below(nemesis_.faults.size())].name});
      const MonotonicTime moment = moments[below(moments.size())];
      striker_.strike_briefly(fault, moment + between({1ms, kDelays[below(kDelays.size())]}));
    }
  }

  // ---- Draws ----

  std::size_t below(std::size_t bound) { return striker_.below(bound); }
  Duration between(DurationRange range) { return striker_.between(range); }
  [[nodiscard]] Duration notice() const {
    return schedule_.cluster.system.sharding.notices_after.value_or(2s);
  }

  Duration outage_length(const NemesisFault& fault) {
    if (fault.has_own_length && fault.lasts)
      return std::max(between(*fault.lasts), kShortestStrike);
    if (schedule_.cluster.nodes == 1) return between({kShortestStrike, 2s});
    const Duration n = notice();
    const DurationRange shorter{kShortestStrike, std::max(n * 3 / 4, kShortestStrike)};
    // The last writes come three seconds before the end.
    const DurationRange longer{n * 5 / 4 + 3s, 2 * n + 4s};
    const Duration minute = std::max<Duration>(1min, 3 * n);
    const std::array<DurationRange, 8> known = {shorter,
                                                longer,
                                                {minute, minute * 5 / 4},
                                                {longer.max, std::max(minute, longer.max)},
                                                shorter,
                                                {minute, 2 * minute - 4s},
                                                {shorter.max, longer.min},
                                                longer};
    constexpr std::array<DurationRange, 8> kUnknown = {
        {{1s, 2s}, {8s, 16s}, {16s, 1min}, {1s, 4s}, {4s, 8s}, {1min, 116s}, {2s, 6s}, {4s, 10s}}};
    // Like the faults, the lengths come in turn.
    const auto turn =
        static_cast<std::size_t>((variation_.strikes * 3 + 6 + outages_++) % known.size());
    return between(schedule_.cluster.system.sharding.notices_after ? known[turn] : kUnknown[turn]);
  }

  // Null if the system tolerates none of them, or if no node can join or leave.
  const NemesisFault* one_of(const Card& card) {
    std::vector<const NemesisFault*> all;
    for (const std::string_view name : card) {
      const NemesisFault* const fault = find_named(nemesis_.faults, name);
      if (fault == nullptr) continue;
      const FaultTraits& traits = fault->plugin->traits;
      if (traits.adds_member && striker_.spares().empty()) continue;
      if (traits.removes_member &&
          striker_.members().size() <= std::max(schedule_.cluster.copies, 2U))
        continue;
      all.push_back(fault);
    }
    return all.empty() ? nullptr : all[below(all.size())];
  }

  // A storm is too short for a long fault, so those take turns with it. Null leaves the storm.
  const NemesisFault* instead_of_storm() {
    std::vector<const NemesisFault*> all;
    bool has_short = false;
    for (const NemesisFault& fault : nemesis_.faults) {
      if (changes_members(fault)) continue;
      has_short = has_short || !fault.is_long;
      if (fault.is_long) all.push_back(&fault);
    }
    return all.empty() || (has_short && below(2) == 0) ? nullptr : all[below(all.size())];
  }

  [[nodiscard]] Nodes members_except(const Nodes& nodes) const {
    Nodes out = striker_.members();
    for (const NodeId node : nodes) out.erase(node);
    return out;
  }

  // None leaves the choice to the client.
  NodeId server_among(const Nodes& nodes) {
    std::vector<NodeId> all = nodes_that(schedule_.cluster, &Role::serves);
    algo::erase_if(all, [&](NodeId node) {
      return !nodes.contains(node) || !striker_.members().contains(node);
    });
    return all.empty() ? NodeId() : all[below(all.size())];
  }

  const Nemesis& nemesis_;
  const Schedule& schedule_;
  const Variation& variation_;
  std::vector<DrawnStep> steps_;
  Striker striker_;
  RoundLoad load_{nemesis_, schedule_, striker_.dice(), steps_};
  MonotonicTime end_{};  // of the last round, or of the main fault of this one
  std::uint32_t round_ = 0;
  std::uint64_t outages_ = 0;
};

}  // namespace
}  // namespace rounds

std::optional<NemesisDraw> draw_rounds(const Nemesis& nemesis, const Vocabulary& vocabulary,
                                       const Schedule& schedule, const Variation& variation) {
  return rounds::RoundDrawer(nemesis, vocabulary, schedule, variation).run();
}

}  // namespace rejoin::sim
