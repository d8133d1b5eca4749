// Plainer schedules: each candidate says one thing more simply.
#include <algorithm>
#include <iterator>
#include <utility>

#include "model/algo.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/shrink/reductions.hpp"
#include "sim/faults/fault.hpp"
#include "sim/scenario/read/fields.hpp"

namespace rejoin::sim {

namespace {

constexpr Share kAll{.ppm = 1'000'000};

// Durations that say less than this one, shortest first: of one digit, in the unit in which people
// would give it.
std::vector<Duration> shorter(Duration duration) {
  if (duration <= 0ns) return {};
  constexpr std::pair<Duration, Duration> kSteps[] = {// up to, in steps of
                                                      {10ms, 1ms},
                                                      {100ms, 10ms},
                                                      {1s, 100ms},
                                                      {10s, 1s},
                                                      {60s, 10s}};
  const auto* const unit =
      algo::find_if(kSteps, [&](auto& each) { return duration <= each.first; });
  const Duration step = unit == std::end(kSteps) ? 60s : unit->second;
  std::vector<Duration> out = {duration / 4, duration / 2, duration - 1ns};
  for (Duration& each : out) each -= each % step;
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

// The same time in fewer digits, roundest first. Up only to the next millisecond: what shorter()
// and gaps() take away in whole ones would come back, without end.
std::vector<Duration> rounder(Duration duration) {
  std::vector<Duration> out;
  for (const Duration unit : {Duration(100ms), Duration(10ms), Duration(1ms), Duration(100us),
                              Duration(10us), Duration(1us)}) {
    if (duration % unit == 0ns) break;
    if (unit <= 1ms) out.push_back(duration - duration % unit + unit);
    out.push_back(duration - duration % unit);
  }
  std::erase(out, Duration(0));
  return out;
}

std::vector<Duration> shorter_or_rounder(Duration duration) {
  std::vector<Duration> out = shorter(duration);
  std::ranges::copy(rounder(duration), std::back_inserter(out));
  return out;
}

class Plainer {
 public:
  explicit Plainer(const Schedule& schedule) : schedule_(schedule) {}

  std::vector<Simplification> take() {
    structures();
    for (Schedule& each : with_fewer_clients(schedule_))
      out_.push_back({{.name = "clients"}, std::move(each)});
    order();
    gaps();
    for (std::size_t i = 0; i < schedule_.timeline.size(); ++i) {
      trigger(i);
      if (std::holds_alternative<action::Operate>(schedule_.timeline[i].action)) operate(i);
      if (std::holds_alternative<action::Workload>(schedule_.timeline[i].action)) workload(i);
      if (std::holds_alternative<action::Inject>(schedule_.timeline[i].action)) inject(i);
    }
    return std::move(out_);
  }

 private:
  // These name the aspect of the offers that follow.
  void about(std::string name) { aspect_ = {.name = std::move(name)}; }
  void about(std::size_t step, std::string name) {
    aspect_ = {schedule_.timeline[step].label, std::move(name)};
  }

  template <class Change>
  void offer(const Change& change) {
    Schedule candidate = schedule_;
    change(candidate);
    out_.push_back({aspect_, std::move(candidate)});
  }
  template <class Change>
  void offer_step(std::size_t step, const Change& change) {
    offer([&](Schedule& candidate) { change(candidate.timeline[step]); });
  }

  // Offers another value for one member of a step's action.
  template <class Action, class T, class Value>
  void offer_member(std::size_t step, T Action::*member, const Value& value) {
    offer_step(step, [&](Step& changed) { std::get<Action>(changed.action).*member = value; });
  }
  // Offers the default for a member that has another value.
  template <class Action, class T>
  void offer_default(std::size_t step, const char* name, T Action::*member) {
    const Action defaults{};
    about(step, name);
    if (std::get<Action>(schedule_.timeline[step].action).*member != defaults.*member)
      offer_member(step, member, defaults.*member);
  }

  // What has no list of its own.
  void structures() {
    const Schedule defaults = profile_defaults(schedule_.profile);
    about("topology");
    if (schedule_.topology != defaults.topology) {
      offer([&](Schedule& candidate) { candidate.topology = {}; });
    }
    about("latency");
    if (schedule_.network.latency != defaults.network.latency) {
      offer([&](Schedule& candidate) { candidate.network.latency = defaults.network.latency; });
    }
    for (std::size_t i = 0; i < schedule_.network.latency_by_purpose.size(); ++i) {
      if (!schedule_.network.latency_by_purpose[i]) continue;
      about("latency " + std::to_string(i));
      offer([i](Schedule& candidate) { candidate.network.latency_by_purpose[i].reset(); });
    }
    for (std::size_t i = 0; i < schedule_.topology.sites.size(); ++i) {
      const std::string& name = schedule_.topology.sites[i].name;
      about("site " + name);
      offer([&](Schedule& candidate) {
        auto& topology = candidate.topology;
        topology.sites.erase(topology.sites.begin() + static_cast<std::ptrdiff_t>(i));
        algo::erase_if(topology.links,
                       [&](const auto& link) { return link.a == name || link.b == name; });
        for (auto& site : topology.sites) {
          if (site.within == name) site.within.clear();
        }
      });
    }
    about("core");
    if (!schedule_.limits.core.empty()) {
      offer([](Schedule& candidate) { candidate.limits.core.clear(); });
    }
  }

  // Steps in the order in which they begin: those that follow another one stay behind it.
  void order() {
    TreeMap<MonotonicTime, std::vector<Step>> blocks;
    MonotonicTime begin{};
    bool is_sorted = true;
    for (const Step& step : schedule_.timeline) {
      if (const auto* at = std::get_if<trigger::At>(&step.trigger)) begin = at->time;
      blocks[begin].push_back(step);
      is_sorted = is_sorted && begin == blocks.rbegin()->first;
    }
    if (is_sorted) return;
    about("order");
    offer([&](Schedule& candidate) {
      candidate.timeline.clear();
      for (const auto& [time, steps] : blocks) {
        candidate.timeline.insert(candidate.timeline.end(), steps.begin(), steps.end());
      }
    });
  }

  // Time in which no step begins, with all that comes after it: in whole milliseconds, so that no
  // time takes more digits for it.
  void gaps() {
    TreeMap<MonotonicTime, std::size_t> times;  // with the first step that begins then
    for (std::size_t i = 0; i < schedule_.timeline.size(); ++i) {
      const auto* const at = std::get_if<trigger::At>(&schedule_.timeline[i].trigger);
      if (at != nullptr) times.try_emplace(at->time, i);
    }
    MonotonicTime before{};
    for (const auto& first : times) {
      const MonotonicTime time = first.first;
      about(first.second, "gap");
      const Duration gap = time - before;
      before = time;
      for (const Duration less : shorter(gap)) {
        const Duration cut = (gap - less) / 1ms * 1ms;
        if (cut == 0ns) continue;
        offer([&](Schedule& candidate) {
          for (Step& step : candidate.timeline) {
            auto* at = std::get_if<trigger::At>(&step.trigger);
            if (at != nullptr && at->time >= time) at->time -= cut;
          }
        });
      }
    }
  }

  void trigger(std::size_t i) {
    const Trigger& trigger = schedule_.timeline[i].trigger;
    if (std::holds_alternative<trigger::Next>(trigger)) return;
    about(i, "trigger");
    offer_step(i, [](Step& step) { step.trigger = trigger::Next{}; });
    if (const auto* at = std::get_if<trigger::At>(&trigger)) {
      for (const auto& [name, times] : {std::pair("earlier", shorter(at->time.time_since_epoch())),
                                        {"rounder", rounder(at->time.time_since_epoch())}}) {
        about(i, name);
        for (const Duration time : times)
          offer_step(i, [time](Step& step) { step.trigger = trigger::At{MonotonicTime(time)}; });
      }
    } else if (const auto* after = std::get_if<trigger::After>(&trigger)) {
      for (const Duration delay : shorter_or_rounder(after->delay)) {
        offer_step(i, [delay](Step& step) { step.trigger = trigger::After{delay}; });
      }
    } else if (const auto* quiet = std::get_if<trigger::Quiet>(&trigger)) {
      for (const Duration length : shorter(quiet->length)) {
        if (length == 0ns) continue;
        offer_step(i, [length](Step& step) { step.trigger = trigger::Quiet{length}; });
      }
    }
  }

  void operate(std::size_t i) {
    using action::Operate;
    offer_default(i, "background", &Operate::background);
    offer_default(i, "clients", &Operate::clients);
    offer_default(i, "client", &Operate::client);
    offer_default(i, "every", &Operate::every);
    offer_default(i, "level", &Operate::level);
    offer_default(i, "value bytes", &Operate::value_bytes);
    if (!std::get<Operate>(schedule_.timeline[i].action).direct)
      offer_default(i, "via", &Operate::via);
    offer_default(i, "expect", &Operate::expect);
  }

  void workload(std::size_t i) {
    about(i, "plain");
    if (auto plain = with_plain_operations(schedule_, i))
      out_.push_back({aspect_, *std::move(plain)});
    using action::Workload;
    const auto& workload = std::get<Workload>(schedule_.timeline[i].action);
    // What comes after the last that is kept takes time, and nothing else.
    std::uint64_t needed = 0;
    for (const auto& each : workload.keep.value_or(std::vector<action::Workload::Range>{})) {
      needed = std::max(needed, (each.last - 1) * workload.clients + each.client.value);
    }
    about(i, "length");
    if (needed != 0 && workload.operations && needed < *workload.operations) {
      offer_member(i, &Workload::operations, needed);
    }
    for (const Duration lasts : shorter(workload.lasts.value_or(0ns))) {
      if (lasts != 0ns) offer_member(i, &Workload::lasts, lasts);
    }
    offer_default(i, "background", &Workload::background);
    offer_default(i, "value size", &Workload::value_size);
    offer_default(i, "popularity", &Workload::popularity);
    offer_default(i, "read level", &Workload::read_level);
    offer_default(i, "write level", &Workload::write_level);
    offer_default(i, "via", &Workload::via);
  }

  void inject(std::size_t i) {
    using action::Inject;
    const auto& inject = std::get<Inject>(schedule_.timeline[i].action);
    const auto offer_param = [&](const std::string& name, const ParamValue& value) {
      offer_step(i, [&](Step& step) { std::get<Inject>(step.action).params.set(name, value); });
    };
    offer_default(i, "may miss", &Inject::may_miss);
    offer_default(i, "if tolerated", &Inject::if_tolerated);
    offer_default(i, "lasts", &Inject::lasts);
    for (const Duration lasts : shorter_or_rounder(inject.lasts.value_or(0ns))) {
      if (lasts != 0ns) offer_member(i, &Inject::lasts, lasts);
    }
    about(i, "fault");
    replace(i, inject);
    const FaultSpec* const spec = Faults::find(inject.fault);
    const Params defaults = spec == nullptr ? Params{} : default_params(spec->params);
    for (const auto& [name, value] : inject.params.all()) {
      about(i, "parameter " + name);
      const auto* const share = std::get_if<Share>(&value);
      if (share != nullptr && *share != kAll) offer_param(name, kAll);
      const auto* duration = std::get_if<Duration>(&value);
      if (duration == nullptr) continue;
      // A default is as plain as can be: a removal would bring it back, without end.
      if (defaults.has(name) && defaults.get<Duration>(name) == *duration) continue;
      for (const Duration each : shorter(*duration)) {
        if (each != 0ns) offer_param(name, each);
      }
    }
  }

  // A fault that says the same more plainly: dead, or cut off. Of the hosts that it is about; one
  // of links, which strikes whom it happens to, becomes one of a single node, and with its luck
  // goes all that was there to meet it.
  void replace(std::size_t i, const action::Inject& inject) {
    const FaultSpec* const from = Faults::find(inject.fault);
    // What lasts until the end is another matter: nobody comes back.
    if (from == nullptr || !inject.lasts) return;
    std::vector<Selectors> targets;
    const auto target = inject.params.all().find("target");
    if (target != inject.params.all().end() && std::holds_alternative<Selectors>(target->second)) {
      targets.push_back(std::get<Selectors>(target->second));
    } else if (from->kind == FaultClass::network) {
      constexpr std::uint32_t kMost = 5;
      for (std::uint32_t n = 1; n <= std::min(schedule_.cluster.nodes, kMost); ++n) {
        targets.push_back({Selector{.kind = Selector::Kind::node, .node = NodeId(n)}});
      }
    }
    // A user's program may tolerate only some classes of fault, so a fault stays in its class.
    const bool keeps_class = has_trait(schedule_.cluster.system, &SystemSpec::is_program);
    for (const std::string_view name : {"crash", "isolate"}) {
      if (inject.fault == name) return;
      if (keeps_class && (name == "crash" || !from->traits.ended_by_heal)) continue;
      const FaultSpec* const spec = Faults::find(name);
      if (spec == nullptr) continue;
      for (const Selectors& hosts : targets) {
        offer_step(i, [&](Step& step) {
          auto& candidate = std::get<action::Inject>(step.action);
          candidate.fault = std::string(name);
          candidate.params = default_params(spec->params);
          candidate.params.set("target", hosts);
        });
      }
    }
  }

  const Schedule& schedule_;
  Simplification::Aspect aspect_;
  std::vector<Simplification> out_;
};

}  // namespace

std::vector<Simplification> plainer(const Schedule& schedule) {
  return Plainer(schedule).take();
}

}  // namespace rejoin::sim
