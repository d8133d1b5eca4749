#include "sim/explore/enumerate/space.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "model/wire.hpp"
#include "sim/run/run.hpp"
#include "sim/run/timeline/probe_load.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

namespace counting {
namespace {

using Why = SpaceRefusal::Why;

SpaceRefusal no_process() {
  return {.what = "cannot start a process for the runs", .why = Why::no_process};
}

SpaceRefusal stopped_at(std::uint64_t counted) {
  return {.what = "stopped while counting, at " + grouped(counted) + " schedules; none were run",
          .why = Why::stopped};
}

std::string choose_from(const std::string& given, const std::vector<std::string>& known,
                        std::string_view kind) {
  const std::string nearest = nearest_name(given, known);
  return (nearest.empty() ? "" : "did you mean `" + nearest + "`? ") + std::string(kind) + ": " +
         name_ranges(known, 30);
}

// What a step of the plain run came to.
struct PlainStep {
  std::string label;
  MonotonicTime began{};
  MonotonicTime completed{};
  std::vector<NodeId> singled_out;
  REJOIN_FIELDS(label, began, completed, singled_out)
};
using PlainRun = std::vector<PlainStep>;

struct TargetObserver final : RunObserver {
  TreeMap<std::string, std::vector<NodeId>> by_step;

  [[nodiscard]] FactSet interests() const override { return fact_set<fact::FaultInjected>(); }
  void after_fact(MonotonicTime /*at*/, const FactSource& /*source*/, const Fact& fact) override {
    const auto& injected = std::get<fact::FaultInjected>(fact);
    by_step[injected.label] = injected.singled_out;
  }
};

tl::expected<MonotonicTime, SpaceRefusal> edge_of(const std::string& text, bool is_end,
                                                  const PlainRun& plain) {
  if (text.empty()) return is_end ? kForever : MonotonicTime{};
  std::vector<std::string> labels;
  for (const PlainStep& step : plain) {
    if (step.label == text) return is_end ? std::max(step.began, step.completed) : step.began;
    labels.push_back(step.label);
  }
  if (const auto time = parse_duration(text)) return MonotonicTime(*time);
  return tl::unexpected(SpaceRefusal{
      fmt::format("{}: `{}` is neither a virtual time, such as 30s, nor a step that fires",
                  is_end ? "--until" : "--from", text),
      choose_from(text, labels, "steps")});
}

// Whom the file names, or strikes by a selector, or places; and whom the bounds leave out.
std::vector<NodeId> distinct_nodes(Schedule schedule, const SpaceBounds& bounds,
                                   const PlainRun& plain) {
  schedule.about.clear();
  const std::string text = to_yaml(schedule);
  constexpr std::string_view kPrefix = "node-";
  TreeSet<NodeId> out;
  for (const PlainStep& step : plain) out.insert(step.singled_out.begin(), step.singled_out.end());
  for (std::size_t at = text.find(kPrefix); at != text.npos; at = text.find(kPrefix, at + 1)) {
    const std::size_t end = text.find_first_not_of("0123456789", at + kPrefix.size());
    out.insert(node_from_name(std::string_view(text).substr(at, end - at)));
  }
  for (std::uint32_t n = 1; n <= schedule.cluster.nodes; ++n) {
    const bool is_left_out = !bounds.nodes.empty() && algo::count(bounds.nodes, NodeId(n)) == 0;
    if (is_left_out || schedule.topology != TopologyOptions{}) out.insert(NodeId(n));
  }
  return {out.begin(), out.end()};
}

Survey survey_in(const Workers::Answer& answer) {
  return answer.death ? Survey{} : decode<Survey>(answer.reply).value();
}

std::uint32_t variants_of(const AddedFault& fault, const SpaceBounds& bounds) {
  return fault.is_hold() ? bounds.depth : static_cast<std::uint32_t>(bounds.downs.size());
}

// Knuth's estimate of the size of a tree, from random walks down from its root. A walk favours
// early faults, as they leave room for most of the later ones. 0: it was stopped.
double estimate(const SpaceOrigin& origin, Workers& workers, const std::function<bool()>& go_on) {
  constexpr std::uint64_t kWalks = 24;
  constexpr std::uint64_t kGrains = 1'000'000;
  const auto root = ask(workers, encode(AddedFaults{}));
  double sum = 0;
  for (std::uint64_t walk = 0; walk < kWalks; ++walk) {
    AddedFaults faults;
    for (double width = 1; origin.allows_more_after(faults);) {
      if (!go_on()) return 0;
      const auto answer = faults.empty() ? root : ask(workers, encode(faults));
      if (!answer) return 0;
      std::vector<Survey::Choice> choices = survey_in(*answer).choices;
      algo::erase_if(choices, [](const Survey::Choice& choice) { return choice.nodes == 0; });
      if (choices.empty()) break;
      for (const auto& choice : choices) sum += width * variants_of(choice.fault, origin.bounds);
      // The first of `left` uniform draws from the choices.
      const auto left = static_cast<double>(origin.bounds.faults - faults.size());
      const auto all = static_cast<double>(choices.size());
      const auto none_before = [&](std::size_t i) {
        return std::pow(1 - static_cast<double>(i) / all, left);
      };
      const std::uint64_t random = hash64(fmt::format("{} {}", walk, faults.size()));
      const double share = static_cast<double>(below(random, kGrains) + 1) / kGrains;
      std::size_t taken = 0;
      while (none_before(taken + 1) >= share) ++taken;
      AddedFault& fault = faults.emplace_back(choices[taken].fault);
      const std::uint32_t variants = variants_of(fault, origin.bounds);
      fault.variant = static_cast<std::uint32_t>(random % variants);
      width *= variants / (none_before(taken) - none_before(taken + 1));
    }
  }
  return 1 + sum / kWalks;
}

// `estimated`: none when `counted` is all. With `faults_that_fit`, the space is within the limit.
SpaceRefusal too_large(const SpaceBounds& bounds, std::uint32_t faults_that_fit,
                       std::uint64_t counted, std::optional<double> estimated,
                       std::uint64_t size_max) {
  std::string size = (estimated ? "at least " : "") + grouped(counted) + " schedules";
  if (estimated && *estimated > static_cast<double>(counted)) {
    constexpr double kSpelledMax = 1e15;
    std::string rough = fmt::format("{:.1e}", *estimated);
    if (*estimated < kSpelledMax) rough = grouped(static_cast<std::uint64_t>(std::stod(rough)));
    size += " (a sample suggests about " + rough + ")";
  }
  std::string hint;
  if (faults_that_fit != 0) hint += fmt::format("lower --faults to {}, ", faults_that_fit);
  if (bounds.depth > 1) hint += "lower --depth, ";
  if (bounds.downs.size() > 1) hint += "give --down a single value, ";
  return {"the space has " + size + ", and the limit is " + grouped(size_max),
          hint + "narrow it with --from, --until, --nodes or --messages, or raise --max-schedules"};
}

// The added faults have absolute times, so a wait for the nodes becomes part of the timeline.
Schedule with_fixed_start(Schedule schedule, const PlainRun& plain) {
  if (!capabilities_of(schedule).shows_readiness || plain.empty()) return schedule;
  schedule.limits.await_system = false;
  const auto& [label, start, completed, targets] = plain.front();
  if (label != kSetupLabel) return schedule;
  Trigger& first = schedule.timeline.front().trigger;
  if (std::holds_alternative<trigger::Next>(first)) first = trigger::At{};
  if (auto* const after = std::get_if<trigger::After>(&first))
    after->delay += start.time_since_epoch();
  for (Step& step : schedule.timeline) {
    if (auto* const at = std::get_if<trigger::At>(&step.trigger))
      at->time += start.time_since_epoch();
  }
  return schedule;
}

}  // namespace
}  // namespace counting

tl::expected<SpaceOrigin, SpaceRefusal> origin_of(const Schedule& schedule,
                                                  const SpaceBounds& bounds,
                                                  const FuzzOptions& options,
                                                  const TimeLimit& limit) {
  if (has_setup_phase(schedule.cluster)) {
    return tl::unexpected(
        SpaceRefusal{"faults cannot be enumerated in a cluster with a setup phase",
                     "search it with `rejoin fuzz`"});
  }
  for (const NodeId node : bounds.nodes) {
    if (node.value <= schedule.cluster.nodes) continue;
    return tl::unexpected(
        SpaceRefusal{"--nodes: the cluster has no " + to_name(node),
                     "its last node is " + to_name(NodeId(schedule.cluster.nodes))});
  }
  Workers worker({.count = 1, .patience = options.patience}, [&](ByteView /*task*/) {
    counting::PlainRun out;
    counting::TargetObserver targets;
    RunOptions observed = options.run;
    observed.observers.push_back(&targets);
    for (const Transition& row : run(schedule, observed).transitions) {
      out.push_back({row.label, row.at, row.completed, targets.by_step[row.label]});
    }
    return encode(out);
  });
  worker.give_up_when([&] { return options.interrupted() || limit.is_over(); });
  const auto answer = ask(worker, Bytes(1));
  if (!answer)
    return tl::unexpected(worker.failed() ? counting::no_process() : counting::stopped_at(0));
  if (answer->death) {
    return tl::unexpected(
        SpaceRefusal{"the scenario does not finish: " + trial_of(0, *answer->death).says,
                     "`rejoin run` shows why"});
  }
  const auto plain = decode<counting::PlainRun>(answer->reply).value();
  const auto from = counting::edge_of(bounds.from, false, plain);
  if (!from) return tl::unexpected(from.error());
  const auto until = counting::edge_of(bounds.until, true, plain);
  if (!until) return tl::unexpected(until.error());
  if (*from > *until) {
    return tl::unexpected(SpaceRefusal{"--from (" + to_seconds_text(*from) +
                                       ") is later than --until (" + to_seconds_text(*until) +
                                       ")"});
  }
  if (ProbeLoad::is_needed_by(schedule) || schedule.cluster.uptime != Duration::zero()) {
    const bool has_started = !plain.empty() && plain.front().label == kSetupLabel;
    const MonotonicTime start = has_started ? plain.front().began : MonotonicTime{};
    return SpaceOrigin{schedule,
                       bounds,
                       std::max(*from, start),
                       *until,
                       counting::distinct_nodes(schedule, bounds, plain),
                       start.time_since_epoch()};
  }
  return SpaceOrigin{counting::with_fixed_start(schedule, plain), bounds, *from, *until,
                     counting::distinct_nodes(schedule, bounds, plain)};
}

AddedFaults Space::faults_of(std::uint64_t index) const {
  CHECK_THAT(index < points_.size());
  AddedFaults out;
  for (; index != 0; index = points_[index].parent) {
    const Point& its = points_[index];
    out.insert(out.begin(), {its.node, its.boundary, names_[its.message], its.nth, its.variant});
  }
  return out;
}

std::uint64_t Space::weight_of(std::uint64_t index) const {
  std::uint64_t out = 1;
  for (; index != 0; index = points_[index].parent) {
    out *= std::uint64_t{points_[index].points} * points_[index].nodes;
  }
  return out;
}

void Space::branch(std::uint64_t parent, const Survey& found, std::uint64_t size_max) {
  ++sizes_.surveys;
  digest_ = mix(digest_, hash64(found.digest));
  seen_.insert(found.messages.begin(), found.messages.end());
  const std::uint64_t weight = weight_of(parent);
  for (const Survey::Choice& choice : found.choices) {
    const AddedFault& fault = choice.fault;
    const std::uint32_t variants = counting::variants_of(fault, origin_.bounds);
    sizes_.with_all_nodes += variants;
    sizes_.unreduced += weight * choice.points * variants;
    if (choice.nodes == 0) continue;
    counted_ += variants;
    if (counted_ > size_max) continue;
    const auto [name, is_new] =
        name_numbers_.try_emplace(fault.message, static_cast<std::uint32_t>(names_.size()));
    if (is_new) names_.push_back(fault.message);
    for (std::uint32_t variant = 0; variant < variants; ++variant) {
      points_.push_back({.parent = static_cast<std::uint32_t>(parent),
                         .node = fault.node,
                         .message = name->second,
                         .nth = fault.nth,
                         .nodes = choice.nodes,
                         .points = static_cast<std::uint8_t>(choice.points),
                         .boundary = fault.boundary,
                         .variant = static_cast<std::uint16_t>(variant)});
    }
  }
}

std::optional<SpaceRefusal> Space::misnamed_message() const {
  std::vector<std::string> known(seen_.begin(), seen_.end());
  for (std::size_t i = 0; i < kPurposeCount; ++i) {
    known.emplace_back(to_name(static_cast<Purpose>(i)));
  }
  for (const std::string& name : origin_.bounds.messages) {
    if (algo::count(known, name) != 0) continue;
    return SpaceRefusal{"--messages: no node sends or receives `" + name + "` here",
                        counting::choose_from(name, known, "messages and purposes")};
  }
  return std::nullopt;
}

tl::expected<Space, SpaceRefusal> Space::count(SpaceOrigin origin, std::uint64_t size_max,
                                               const FuzzOptions& options, const TimeLimit& limit) {
  Space out(std::move(origin));
  out.points_.emplace_back();
  Workers workers({.count = options.jobs, .patience = options.patience}, [&](ByteView task) {
    return encode(survey(out.origin_, decode<AddedFaults>(task).value(), options.run));
  });
  OrderedTasks level;
  level.make = [&](std::uint64_t i) { return encode(out.faults_of(i)); };
  level.take = [&](const Workers::Answer& answer) {
    out.sizes_.unsurveyed += answer.death ? 1U : 0U;
    out.branch(answer.task, counting::survey_in(answer), size_max);
    return out.counted_ <= size_max;
  };
  level.tick = [&] {
    if (options.on_progress) {
      options.on_progress({.doing = "counting", .done = out.sizes_.surveys, .all = level.end});
    }
    return !options.interrupted() && !limit.is_over();
  };
  workers.give_up_when([&level] { return !level.tick(); });
  const SpaceBounds& bounds = out.origin_.bounds;
  for (std::uint32_t faults = 1; faults <= bounds.faults; ++faults) {
    level.first = std::exchange(level.end, out.size());
    const bool is_whole = work_in_order(workers, level) == level.end;
    if (workers.failed()) return tl::unexpected(counting::no_process());
    if (out.counted_ > size_max) {
      std::optional<double> guess;
      if (!is_whole || faults < bounds.faults) {
        guess = counting::estimate(out.origin_, workers, level.tick);
      }
      return tl::unexpected(counting::too_large(bounds, faults - 1, out.counted_, guess, size_max));
    }
    if (!is_whole) return tl::unexpected(counting::stopped_at(out.counted_));
    out.sizes_.by_faults.push_back(out.size() - level.end);
  }
  if (const auto wrong = out.misnamed_message()) return tl::unexpected(*wrong);
  if (out.size() > 1) return out;
  return tl::unexpected(
      SpaceRefusal{"no node sends, receives or syncs within these bounds",
                   "widen the bounds, or extend the timeline with a last step `{ after: 1s, wait: "
                   "true }`: faults are injected only until it ends"});
}

}  // namespace rejoin::sim
