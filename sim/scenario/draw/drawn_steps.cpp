// Reads the steps that a nemesis draws, in the same way as written ones.
#include <algorithm>
#include <utility>

#include "model/tree_map.hpp"
#include "sim/scenario/draw/draw.hpp"
#include "sim/scenario/draw/rounds.hpp"
#include "sim/scenario/draw/steps.hpp"
#include "sim/scenario/read/references.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"

namespace rejoin::sim {

void add_drawn_steps(ReadContext& in, const Nemesis& nemesis, const Variation& variation,
                     std::vector<StrikeWindow>* windows) {
  const Tree& section = *in.file.find("nemesis");
  auto drawn = nemesis.rounds != 0
                   ? draw_rounds(nemesis, in.vocabulary, in.schedule, variation)
                   : draw_steps(nemesis, in.vocabulary, in.schedule, variation, windows);
  if (!drawn) {
    in.problems.add(mark_of(section, "until", section.mark),
                    "seed " + std::to_string(variation.strikes) + " generates more than " +
                        std::to_string(kDrawnMax) + " steps",
                    "increase `every`, list fewer faults, or reduce `until`");
    return;
  }
  TreeSet<std::string> labels;
  for (const Step& step : in.schedule.timeline) {
    labels.insert(normal_name(step.label));
    in.labels.push_back(step.label);
  }
  in.schedule.requests = std::move(drawn->requests);
  for (const Tree& tree : drawn->steps) {
    const std::string& label = tree.find("label")->text;
    if (!labels.insert(normal_name(label)).second) {
      in.problems.add(section.mark, "the timeline uses the label `" + label +
                                        "`, which the nemesis also generates");
      return;
    }
    in.labels.push_back(label);  // what ends it comes later
    if (auto step = read_step(in, tree)) in.schedule.timeline.push_back(*std::move(step));
  }
  check_steps(in);
}

void check_drawn_steps(ReadContext& in, const Nemesis& nemesis) {
  constexpr std::uint64_t kAlternativesMax = 64;
  const auto add = [&](const NemesisFault& fault, std::size_t varied, std::uint64_t alternative) {
    Tree params = make_map({}, fault.mark);
    for (std::size_t v = 0; v < fault.values.size(); ++v) {
      const NemesisFault::Value& value = fault.values[v];
      params.entries.push_back(
          {value.param, fault.mark, value.draw.at(v == varied ? alternative : 0)});
    }
    const auto lasts = fault.lasts ? std::optional(fault.lasts->max) : std::nullopt;
    const std::string label = "nemesis-" + fault.name + "-check";
    Tree step =
        step_of(label, fault.mark, nemesis.from, fault.plugin->name, std::move(params), lasts);
    if (fault.when) step = waiting(std::move(step), label, *fault.when);
    (void)read_step(in, step);
  };
  for (const NemesisFault& fault : nemesis.faults) {
    add(fault, fault.values.size(), 0);
    for (std::size_t v = 0; v < fault.values.size(); ++v) {
      const Alternatives& draw = fault.values[v].draw;
      if (!draw.is_list && draw.count > 1) add(fault, v, draw.count - 1);
      if (!draw.is_list) continue;
      for (std::uint64_t i = 1; i < std::min(draw.count, kAlternativesMax); ++i) add(fault, v, i);
    }
  }
  check_steps(in);
}

}  // namespace rejoin::sim
