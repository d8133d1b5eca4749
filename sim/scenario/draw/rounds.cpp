#include "sim/scenario/draw/rounds.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "model/roles.hpp"
#include "sim/scenario/draw/round_load.hpp"
#include "sim/scenario/read/nemesis/hosts.hpp"
#include "sim/scenario/read/nemesis/lengths.hpp"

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

using Nodes = std::set<NodeId>;

bool changes_members(const NemesisFault& fault) {
  return fault.is_guarded || fault.plugin->traits.adds_member ||
         fault.plugin->traits.removes_member;
}

class RoundDrawer {
 public:
  RoundDrawer(const Nemesis& nemesis, const Vocabulary& vocabulary, const Schedule& schedule,
              const Variation& variation)
      : nemesis_(nemesis),
        vocabulary_(vocabulary),
        schedule_(schedule),
        variation_(variation),
        dice_(variation) {
    for (const NodeId node : lasting_nodes(schedule.cluster))
      (is_initial_member(schedule.cluster, node) ? members_ : spares_).insert(node);
  }

  std::optional<NemesisDraw> run() {
    std::vector<Card> deck(kDeck.begin(), kDeck.end());
    std::erase_if(deck, [this](const Card& card) {
      if (card == Card{}) return std::ranges::all_of(nemesis_.faults, changes_members);
      return std::ranges::none_of(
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
    if (has_too_many_ || steps_.size() > kDrawnMax) return std::nullopt;
    std::ranges::stable_sort(steps_, {}, &DrawnStep::at);
    NemesisDraw out{.requests = nemesis_.requests};
    for (DrawnStep& each : steps_) out.steps.push_back(std::move(each.step));
    for (const NemesisFault& fault : nemesis_.faults) {
      out.requests.push_back(
          {RequestKind::fault, fault.name, fault.plugin->name, labels_[fault.name]});
      out.requests.back().is_named = fault.is_named;
      if (!labels_[fault.name].empty()) continue;
      out.requests.back().omission = {Omission::Cause::swarm, "not-in-swarm",
                                      "each seed has only some of the faults",
                                      "try more seeds, or raise `nemesis.rounds`"};
    }
    return out;
  }

 private:
  // ---- Rounds ----

  void play(const Card& card) {
    dice_.turn_to(end_, nullptr);
    load_.begin_round(round_);
    strikes_ = 0;
    may_aim_ = true;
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
    if (round_ == nemesis_.rounds && !has_restart_) strike_briefly(one_of(kRestarts), end_);
    end_ = std::ranges::max_element(steps_, {}, &DrawnStep::at)->at + 1ms;
    end_ = std::chrono::ceil<std::chrono::milliseconds>(std::max(end_, last_fault_end_));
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
    const Nodes victims = strike(fault, start, length + tail);
    const Nodes others = members_except(victims);
    // Before the others can notice the outage, and when they probably have.
    const MonotonicTime early = start + between({1ms, std::min<Duration>(length / 4, 500ms)});
    const MonotonicTime late = std::max<MonotonicTime>(early, end - tail - 3s);
    if (below(3) == 0) load_.burst(start - 100ms, server_among(victims));
    for (const MonotonicTime at : std::set{early, late}) {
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
      may_aim_ = false;  // An aimed crash would come before most of those writes.
      return strike_briefly(one_of(kRestartsInSplit), after_late);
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
      const Nodes victims = strike(*other, start, length);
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
    strike(fault, end_, {}, target);
    load_.trickle(end_, via);
    if (other == nullptr) add_other_faults({end_, end_ + between({0ns, 2s})});
  }

  void storm(MonotonicTime start) {
    constexpr Duration kLength = 6s;
    Nemesis part = nemesis_;
    std::erase_if(part.faults, [](auto& each) { return changes_members(each) || each.is_long; });
    for (NemesisFault& each : part.faults) {
      // Such a fault would hardly ever fit in.
      if (each.every.min > kLength / 2) each.every = {each.every.min / 2, each.every.max / 2};
    }
    part.from = start - 1s;
    part.until = end_ = part.from + kLength;
    load_.steady(part.from, kLength);
    if (below(3) == 0) load_.bulk(start, {});
    draw_part(part);
    strike_briefly(one_of(kClusterRestarts), end_ + 1ms);
  }

  void add_other_faults(const std::vector<MonotonicTime>& moments) {
    constexpr std::array kCounts = {0, 0, 1, 1, 1, 2};
    constexpr std::array<Duration, 3> kDelays = {10ms, 100ms, 1s};
    for (int left = kCounts[below(kCounts.size())]; left > 0; --left) {
      const NemesisFault* const fault =
          below(2) == 0 ? one_of(kRestarts)
                        : one_of({nemesis_.faults[below(nemesis_.faults.size())].name});
      const MonotonicTime moment = moments[below(moments.size())];
      strike_briefly(fault, moment + between({1ms, kDelays[below(kDelays.size())]}));
    }
  }

  // ---- Draws ----

  std::size_t below(std::size_t bound) {
    return static_cast<std::size_t>(rejoin::below(draw(dice_.key("rounds", ++draws_)), bound));
  }
  Duration between(DurationRange range) {
    return std::chrono::floor<std::chrono::milliseconds>(
        uniform(draw(dice_.key("rounds", ++draws_)), range));
  }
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
      if (traits.adds_member && spares_.empty()) continue;
      if (traits.removes_member && members_.size() <= std::max(schedule_.cluster.copies, 2U))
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
    Nodes out = members_;
    for (const NodeId node : nodes) out.erase(node);
    return out;
  }

  // None leaves the choice to the client.
  NodeId server_among(const Nodes& nodes) {
    std::vector<NodeId> all = nodes_that(schedule_.cluster, &Role::serves);
    std::erase_if(all,
                  [&](NodeId node) { return !nodes.contains(node) || !members_.contains(node); });
    return all.empty() ? NodeId() : all[below(all.size())];
  }

  // ---- Faults ----

  void strike_briefly(const NemesisFault* fault, MonotonicTime at) {
    if (fault == nullptr) return;
    DurationRange range = fault->lasts.value_or(DurationRange{});
    if (!fault->has_own_length)
      range.max = std::clamp<Duration>(below(2) == 0 ? 1s : 5s, range.min, range.max);
    // A restart would end a long outage early.
    if (affects_processes(*fault)) at = std::max(at, long_outage_end_);
    strike(*fault, at, std::max(between(range), kShortestStrike));
  }

  // Names the hosts, and draws again while they include a node that is not there to be hit.
  Tree draw_victims(const Alternatives& choices, const Nodes& allowed, const Nodes& wanted) {
    constexpr int kTriesMax = 64;
    const std::vector<NodeId> all = lasting_nodes(schedule_.cluster);
    Tree out;
    for (int n = 0; n < kTriesMax; ++n) {
      const Tree choice = choices.at(below(static_cast<std::size_t>(choices.count)));
      out = name_hosts(choice, all, schedule_, dice_.key("rounds", ++draws_));
      const Nodes hit = nodes_hit(out, schedule_).nodes;
      // An eventually consistent store may have no leader to hit.
      if (hit.empty() && nemesis_.reads.ppm == 0) continue;
      if (std::ranges::includes(allowed, hit) && std::ranges::includes(hit, wanted)) break;
    }
    return out;
  }

  // Returns the nodes that it hits, as far as they are known before the run.
  Nodes strike(NemesisFault fault, MonotonicTime at, Duration length, const Nodes& wanted = {}) {
    // The window has room for one injection, and for the steps that come with it.
    constexpr Duration kMargin = 3s;
    const FaultTraits& traits = fault.plugin->traits;
    const std::string param(fault.plugin->nemesis.out.empty() ? "target"
                                                              : fault.plugin->nemesis.out);
    for (NemesisFault::Value& value : fault.values) {
      if (value.param != param || fault.is_of_minority) continue;
      const Tree victims =
          draw_victims(value.draw, traits.adds_member ? spares_ : members_, wanted);
      value.draw = {1, true, [victims](std::uint64_t /*index*/) { return Tree(victims); }};
    }
    if (!fault.lasts) length = {};
    if (fault.lasts) fault.lasts = {length, length};
    fault.every = {kMargin, kMargin};
    Nemesis part = nemesis_;
    part.faults = {fault};
    part.from = at - kMargin;
    part.until = at + length + kMargin;
    part.aims_at_end = false;
    if (!may_aim_) part.aim = {};
    const std::size_t first = steps_.size();
    draw_part(part);
    last_fault_end_ = std::max(last_fault_end_, at + length);
    // An aimed crash may come a second early.
    if (is_long_host_outage(fault)) long_outage_end_ = at + length + 1100ms;
    Nodes out;
    for (std::size_t n = first; n < steps_.size(); ++n) {
      const Tree* const params = steps_[n].step.find(fault.plugin->name);
      if (params != nullptr && params->find(param) != nullptr)
        out = nodes_hit(*params->find(param), schedule_).nodes;
    }
    for (const NodeId node : out) {
      if (traits.adds_member && spares_.erase(node) != 0) members_.insert(node);
      if (traits.removes_member) members_.erase(node);
    }
    has_restart_ = has_restart_ || (traits.ended_by_start && round_ == nemesis_.rounds);
    return out;
  }

  // Names are part of labels and of the keys of draws, so each part gives its faults new ones.
  void draw_part(Nemesis part) {
    const std::string suffix = '-' + std::to_string(round_) + static_cast<char>('a' + strikes_++);
    for (NemesisFault& each : part.faults) each.name += suffix;
    part.requests.clear();
    std::optional<NemesisDraw> drawn =
        draw_steps(part, vocabulary_, schedule_, variation_, nullptr);
    has_too_many_ = has_too_many_ || !drawn;
    if (!drawn) return;
    MonotonicTime at{};
    for (Tree& step : drawn->steps) {
      if (const Tree* const time = step.find("at"))
        at = MonotonicTime(parse_duration(time->text).value_or(0ns));
      steps_.push_back({.at = at, .label = {}, .step = std::move(step)});
    }
    for (const TestRequest& each : drawn->requests) {
      std::vector<std::string>& labels =
          labels_[each.name.substr(0, each.name.size() - suffix.size())];
      labels.insert(labels.end(), each.parts.begin(), each.parts.end());
    }
  }

  const Nemesis& nemesis_;
  const Vocabulary& vocabulary_;
  const Schedule& schedule_;
  const Variation& variation_;
  NemesisDice dice_;
  std::vector<DrawnStep> steps_;
  RoundLoad load_{nemesis_, schedule_, dice_, steps_};
  std::map<std::string, std::vector<std::string>> labels_;  // by fault
  Nodes members_;                                           // if every change takes place
  Nodes spares_;
  MonotonicTime end_{};  // of the last round, or of the main fault of this one
  MonotonicTime last_fault_end_{};
  MonotonicTime long_outage_end_{};
  std::uint32_t round_ = 0;
  int strikes_ = 0;  // in this round
  std::uint64_t outages_ = 0;
  std::uint64_t draws_ = 0;
  bool has_restart_ = false;  // in the last round
  bool may_aim_ = true;       // in the rest of this round
  bool has_too_many_ = false;
};

}  // namespace
}  // namespace rounds

std::optional<NemesisDraw> draw_rounds(const Nemesis& nemesis, const Vocabulary& vocabulary,
                                       const Schedule& schedule, const Variation& variation) {
  return rounds::RoundDrawer(nemesis, vocabulary, schedule, variation).run();
}

}  // namespace rejoin::sim
