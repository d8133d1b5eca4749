#include "sim/scenario/draw/aimed_crashes.hpp"

#include <array>

#include "model/algo.hpp"
#include "model/random.hpp"
#include "model/roles.hpp"
#include "sim/scenario/read/nemesis/hosts.hpp"

namespace rejoin::sim {

bool may_slow_syncs(const Nemesis& nemesis) {
  return algo::any_of(nemesis.faults,
                      [](const NemesisFault& each) { return each.plugin->traits.delays_io; });
}

std::vector<DrawnStep> crash_after_acknowledgement(const AimedCrash& crash) {
  const Mark& mark = crash.params.mark;
  // The syncs outlast the `crash-window`, for which a crash may wait for a system call.
  const Tree slow = make_map({{"target", mark, make_scalar("nodes", mark)},
                              {"factor", mark, make_scalar("1", mark)},
                              {"extra", mark, make_scalar("150ms..200ms", mark)}},
                             mark);
  const Tree when = make_map({{"acknowledged", mark, make_scalar("any", mark)}}, mark);
  const std::string begin = crash.label + "-ack";
  // By then, several writes may be waiting for their syncs.
  const MonotonicTime armed = crash.from + 100ms;
  const std::string wait = begin + "-await";
  const std::string strike = begin + "-strike";
  const std::string end = begin + "-over";
  const MonotonicTime until = crash.until - 1ms;
  Tree over = plain_step(end, mark, until);
  over.set("end", make_scalar(strike, mark));
  return {
      {crash.from, begin,
       crash.slows_syncs ? step_of(begin, mark, crash.from, "slow-disk", slow, until - crash.from)
                         : plain_step(begin, mark, crash.from)},
      {armed, wait, plain_step(wait, mark, armed)},
      {armed, strike,
       waiting(step_of(strike, mark, crash.from, "crash", crash.params, kShortestStrike), strike,
               when)},
      {until, end, over}};
}

std::vector<DrawnStep> last_crash_of_all(const std::vector<const NemesisFault*>& faults,
                                         const Schedule& schedule, MonotonicTime from,
                                         const Nemesis& nemesis) {
  std::vector<DrawnStep> out;
  for (const NemesisFault* const fault : faults) {
    if (!fault->plugin->nemesis.can_be_aimed || fault->is_of_minority || fault->when) continue;
    Tree params = make_map({}, fault->mark);
    for (const auto& [name, draw] : fault->values) {
      for (std::uint64_t i = 0; i < draw.count && params.find(name) == nullptr; ++i) {
        if (name != "target" ||
            nodes_hit(draw.at(i), schedule).least >= lasting_nodes(schedule.cluster).size())
          params.set(name, draw.at(i));
      }
    }
    if (params.find("target") == nullptr) continue;
    out = crash_after_acknowledgement(
        {"nemesis-" + fault->name + "-last", params, from, nemesis.until, may_slow_syncs(nemesis)});
    for (DrawnStep& each : out) {
      if (each.step.find("crash") != nullptr) each.fault = fault->name;
    }
  }
  return out;
}

std::vector<DrawnStep> crash_during_catch_up(const AimedCrash& crash, std::uint64_t random) {
  constexpr std::array kBoundaries = {"before-sync", "during-sync", "after-sync", "after-send"};
  constexpr std::uint64_t kOctaves = 5;
  const Mark& mark = crash.params.mark;
  const std::uint64_t most = std::uint64_t{2} << below(mix(random, 1), kOctaves);
  Tree params = crash.params;
  params.set(
      "boundary",
      make_scalar(kBoundaries[static_cast<std::size_t>(below(random, kBoundaries.size()))], mark));
  params.set("nth", make_scalar(std::to_string(1 + below(mix(random, 2), most)), mark));
  params.set("down", make_scalar(rejoin::to_text(kShortestStrike), mark));
  const std::string label = crash.label + "-again";
  const MonotonicTime at = crash.from + 1ms;
  return {{at, label, step_of(label, mark, at, "crash-at", params, crash.until - at)}};
}

}  // namespace rejoin::sim
