#include "sim/scenario/draw/striker.hpp"

#include <algorithm>

#include "model/roles.hpp"
#include "sim/scenario/read/nemesis/hosts.hpp"
#include "sim/scenario/read/nemesis/lengths.hpp"

namespace rejoin::sim {

bool changes_members(const NemesisFault& fault) {
  return fault.is_guarded || fault.plugin->traits.adds_member ||
         fault.plugin->traits.removes_member;
}

std::vector<TestRequest> requests_of_seed(const Nemesis& nemesis, const FaultLabels& labels,
                                          const std::string& remedy) {
  std::vector<TestRequest> out = nemesis.requests;
  for (const NemesisFault& fault : nemesis.faults) {
    TestRequest& request =
        out.emplace_back(TestRequest{RequestKind::fault, fault.name, fault.plugin->name});
    request.is_named = fault.is_named;
    if (labels.contains(fault.name)) request.parts = labels.at(fault.name);
    if (request.parts.empty())
      request.omission = {Omission::Cause::swarm, "not-in-swarm",
                          "each seed has only some of the faults", remedy};
  }
  return out;
}

Striker::Striker(const Nemesis& nemesis, const Vocabulary& vocabulary, const Schedule& schedule,
                 const Variation& variation, std::vector<DrawnStep>& out)
    : nemesis_(nemesis),
      vocabulary_(vocabulary),
      schedule_(schedule),
      variation_(variation),
      dice_(variation),
      steps_(out) {
  for (const NodeId node : lasting_nodes(schedule.cluster))
    (is_initial_member(schedule.cluster, node) ? members_ : spares_).insert(node);
}

void Striker::begin_round(std::uint32_t round, MonotonicTime at) {
  dice_.turn_to(at, nullptr);
  round_ = round;
  strikes_ = 0;
  may_aim_ = true;
  has_restart_ = false;
}

std::size_t Striker::below(std::size_t bound) {
  return static_cast<std::size_t>(rejoin::below(draw(dice_.key("rounds", ++draws_)), bound));
}

Duration Striker::between(DurationRange range) {
  return std::chrono::floor<std::chrono::milliseconds>(
      uniform(draw(dice_.key("rounds", ++draws_)), range));
}

void Striker::strike_briefly(const NemesisFault* fault, MonotonicTime at) {
  if (fault == nullptr) return;
  DurationRange range = fault->lasts.value_or(DurationRange{});
  if (!fault->has_own_length)
    range.max = std::clamp<Duration>(below(2) == 0 ? 1s : 5s, range.min, range.max);
  // A restart would end a long outage early.
  if (affects_processes(*fault)) at = std::max(at, long_outage_end_);
  strike(*fault, at, std::max(between(range), kShortestStrike));
}

// Names the hosts, and draws again while they include a node that is not there to be hit.
Tree Striker::draw_victims(const Alternatives& choices, const Nodes& allowed, const Nodes& wanted) {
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

Striker::Nodes Striker::strike(NemesisFault fault, MonotonicTime at, Duration length,
                               const Nodes& wanted) {
  // The window has room for one injection, and for the steps that come with it.
  constexpr Duration kMargin = 3s;
  const FaultTraits& traits = fault.plugin->traits;
  const std::string param(fault.plugin->nemesis.out.empty() ? "target" : fault.plugin->nemesis.out);
  for (NemesisFault::Value& value : fault.values) {
    if (value.param != param || fault.is_of_minority) continue;
    const Tree victims = draw_victims(value.draw, traits.adds_member ? spares_ : members_, wanted);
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
  has_restart_ = has_restart_ || traits.ended_by_start;
  return out;
}

// Names are part of labels and of the keys of draws, so each part gives its faults new ones.
void Striker::draw_part(Nemesis part) {
  const std::string suffix = '-' + std::to_string(round_) + static_cast<char>('a' + strikes_++);
  for (NemesisFault& each : part.faults) each.name += suffix;
  part.requests.clear();
  std::optional<NemesisDraw> drawn = draw_steps(part, vocabulary_, schedule_, variation_, nullptr);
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

}  // namespace rejoin::sim
