#include "sim/explore/shrink/reductions.hpp"

#include <algorithm>
#include <string>

#include "model/algo.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/run/timeline/workload.hpp"
#include "sim/scenario/read/fields.hpp"

namespace rejoin::sim {

namespace {

bool is_within(std::size_t at, std::size_t from, std::size_t count) {
  return at >= from && at < from + count;
}

template <class T>
void erase_range(std::vector<T>& list, std::size_t from, std::size_t count) {
  const auto begin = list.begin() + static_cast<std::ptrdiff_t>(from);
  list.erase(begin, begin + static_cast<std::ptrdiff_t>(count));
}

action::Operate* operate_of(Step& step) {
  return std::get_if<action::Operate>(&step.action);
}
const action::Operate* operate_of(const Step& step) {
  return std::get_if<action::Operate>(&step.action);
}

const action::Workload* workload_of(const Step& step) {
  return std::get_if<action::Workload>(&step.action);
}

// Steps that ask for nothing any more are gone, too.
Schedule without_empty_steps(const Schedule& schedule) {
  std::vector<bool> empty;
  for (const Step& step : schedule.timeline) {
    const action::Operate* operate = operate_of(step);
    const action::Workload* workload = workload_of(step);
    empty.push_back((operate != nullptr && operate->keys.empty()) ||
                    (workload != nullptr && workload->keep && workload->keep->empty()));
  }
  return without_steps(schedule, empty);
}

// ---- Steps ---------------------------------------------------------------------------------

std::size_t step_count(const Schedule& schedule) {
  return schedule.timeline.size();
}
std::optional<Schedule> drop_steps(const Schedule& schedule, std::size_t from, std::size_t count) {
  std::vector<bool> marked(schedule.timeline.size());
  for (std::size_t i = 0; i < marked.size(); ++i) marked[i] = is_within(i, from, count);
  return without_steps(schedule, marked);
}

std::vector<std::size_t> fault_steps(const Schedule& schedule) {
  std::vector<std::size_t> out;
  for (const bool is_drawn : {false, true}) {
    for (std::size_t i = 0; i < schedule.timeline.size(); ++i) {
      const auto* const inject = std::get_if<action::Inject>(&schedule.timeline[i].action);
      if (inject != nullptr && inject->may_miss == is_drawn) out.push_back(i);
    }
  }
  return out;
}
std::size_t fault_count(const Schedule& schedule) {
  return fault_steps(schedule).size();
}
std::optional<Schedule> drop_faults(const Schedule& schedule, std::size_t from, std::size_t count) {
  const std::vector<std::size_t> faults = fault_steps(schedule);
  std::vector<bool> marked(schedule.timeline.size());
  for (std::size_t i = from; i < from + count; ++i) marked[faults[i]] = true;
  return without_steps(schedule, marked);
}

// ---- Nodes ---------------------------------------------------------------------------------

std::size_t node_count(const Schedule& schedule) {
  return schedule.cluster.nodes;
}

// ---- Keys, in every step at once; settings are keys of theirs ---------------------------------

std::vector<Key> keys_of(const Schedule& schedule) {
  std::vector<Key> out;
  TreeSet<Key> seen;
  for (const Step& step : schedule.timeline) {
    const action::Operate* operate = operate_of(step);
    if (operate == nullptr) continue;
    for (const Key& key : operate->keys) {
      if (seen.insert(key).second) out.push_back(key);
    }
  }
  return out;
}
std::size_t key_count(const Schedule& schedule) {
  return keys_of(schedule).size();
}
std::optional<Schedule> drop_keys(const Schedule& schedule, std::size_t from, std::size_t count) {
  std::vector<Key> keys = keys_of(schedule);
  erase_range(keys, from, count);
  const TreeSet<Key> kept(keys.begin(), keys.end());
  Schedule out = schedule;
  for (Step& step : out.timeline) {
    action::Operate* operate = operate_of(step);
    if (operate == nullptr) continue;
    algo::erase_if(operate->keys, [&kept](const Key& key) { return !kept.contains(key); });
    algo::erase_if(operate->settings,
                   [&kept](const auto& setting) { return !kept.contains(setting.first); });
  }
  return without_empty_steps(out);
}

// ---- Operations: one key of one step, or one that a workload draws
// -------------------------------

using Ranges = std::vector<action::Workload::Range>;

std::size_t count_of(const Ranges& ranges) {
  std::size_t out = 0;
  for (const auto& range : ranges) out += static_cast<std::size_t>(range.last - range.first + 1);
  return out;
}

// Without those at [from, from + count) of them all.
Ranges without_range(const Ranges& ranges, std::size_t from, std::size_t count) {
  Ranges out;
  std::uint64_t at = 0;
  for (const auto& range : ranges) {
    const std::uint64_t size = range.last - range.first + 1;
    const std::uint64_t begin = std::clamp<std::uint64_t>(from, at, at + size) - at;
    const std::uint64_t end = std::clamp<std::uint64_t>(from + count, at, at + size) - at;
    at += size;
    if (begin == end) {
      out.push_back(range);
      continue;
    }
    if (begin != 0) {
      out.push_back(
          {.client = range.client, .first = range.first, .last = range.first + begin - 1});
    }
    if (end != size) {
      out.push_back({.client = range.client, .first = range.first + end, .last = range.last});
    }
  }
  return out;
}

std::size_t operation_count(const Schedule& schedule) {
  std::size_t out = 0;
  for (const Step& step : schedule.timeline) {
    if (const action::Operate* operate = operate_of(step)) out += operate->keys.size();
    if (const action::Workload* workload = workload_of(step)) {
      out += count_of(operations_of(schedule.seed, step, *workload));
    }
  }
  return out;
}
std::optional<Schedule> drop_operations(const Schedule& schedule, std::size_t from,
                                        std::size_t count) {
  Schedule out = schedule;
  std::size_t at = 0;
  for (Step& step : out.timeline) {
    if (auto* workload = std::get_if<action::Workload>(&step.action)) {
      const Ranges all = operations_of(schedule.seed, step, *workload);
      const std::size_t size = count_of(all);
      const std::size_t begin = std::clamp(from, at, at + size) - at;
      const std::size_t end = std::clamp(from + count, at, at + size) - at;
      if (begin != end) workload->keep = without_range(all, begin, end - begin);
      at += size;
      continue;
    }
    action::Operate* operate = operate_of(step);
    if (operate == nullptr) continue;
    algo::erase_if(operate->keys, [&](const Key&) { return is_within(at++, from, count); });
    algo::erase_if(operate->settings, [operate](const auto& setting) {
      return algo::count(operate->keys, setting.first) == 0;
    });
  }
  return without_empty_steps(out);
}

// ---- Hosts that a fault names -------------------------------------------------------------------

// Only lists with more than one host count.
std::size_t named_host_count(const Schedule& schedule) {
  Schedule copy = schedule;
  std::size_t out = 0;
  for_each_host_list(copy,
                     [&out](Selectors& hosts) { out += hosts.size() > 1 ? hosts.size() : 0; });
  return out;
}
std::optional<Schedule> drop_named_hosts(const Schedule& schedule, std::size_t from,
                                         std::size_t count) {
  Schedule out = schedule;
  std::size_t at = 0;
  bool emptied = false;
  for_each_host_list(out, [&](Selectors& hosts) {
    if (hosts.size() <= 1) return;
    algo::erase_if(hosts, [&](const Selector&) { return is_within(at++, from, count); });
    emptied = emptied || hosts.empty();
  });
  if (emptied) return std::nullopt;
  return out;
}

// ---- Options: whatever differs from the default of its profile ----------------------------------

std::vector<const Field*> chosen_fields(const Schedule& schedule) {
  const Schedule defaults = profile_defaults(schedule.profile);
  std::vector<const Field*> out;
  for (const Field& field : fields()) {
    if (field.is(Field::kNeverReset)) continue;
    if (field.get(schedule, field) != field.get(defaults, field)) out.push_back(&field);
  }
  return out;
}
std::size_t option_count(const Schedule& schedule) {
  return chosen_fields(schedule).size();
}
std::optional<Schedule> default_options(const Schedule& schedule, std::size_t from,
                                        std::size_t count) {
  const Schedule defaults = profile_defaults(schedule.profile);
  const std::vector<const Field*> chosen = chosen_fields(schedule);
  Schedule out = schedule;
  for (std::size_t i = from; i < from + count; ++i) {
    chosen[i]->set(out, chosen[i]->get(defaults, *chosen[i]), *chosen[i]);
  }
  return out;
}

// ---- Links and sites ----------------------------------------------------------------------------

std::size_t link_count(const Schedule& schedule) {
  return schedule.network.links.size();
}
std::optional<Schedule> drop_links(const Schedule& schedule, std::size_t from, std::size_t count) {
  Schedule out = schedule;
  erase_range(out.network.links, from, count);
  return out;
}

std::size_t site_link_count(const Schedule& schedule) {
  return schedule.topology.links.size();
}
std::optional<Schedule> drop_site_links(const Schedule& schedule, std::size_t from,
                                        std::size_t count) {
  Schedule out = schedule;
  erase_range(out.topology.links, from, count);
  return out;
}

// ---- Checks -------------------------------------------------------------------------------------

std::size_t check_count(const Schedule& schedule) {
  return schedule.check.size();
}
std::optional<Schedule> drop_checks(const Schedule& schedule, std::size_t from, std::size_t count) {
  Schedule out = schedule;
  erase_range(out.check, from, count);
  algo::erase_if(out.check_params, [&](const auto& each) {
    return algo::find(out.check, each.first) == out.check.end();
  });
  return out;
}

// ---- Parameters of faults -----------------------------------------------------------------------

struct ChosenParam {
  std::size_t step = 0;
  std::string name;
  ParamValue fallback;
};
std::vector<ChosenParam> chosen_params(const Schedule& schedule) {
  std::vector<ChosenParam> out;
  for (std::size_t i = 0; i < schedule.timeline.size(); ++i) {
    const auto* inject = std::get_if<action::Inject>(&schedule.timeline[i].action);
    const FaultSpec* spec = inject == nullptr ? nullptr : Faults::find(inject->fault);
    if (spec == nullptr) continue;
    const Params defaults = default_params(spec->params);
    for (const auto& [name, fallback] : defaults.all()) {
      const auto given = inject->params.all().find(name);
      if (given == inject->params.all().end() || given->second == fallback) continue;
      // The default is a power loss, which a program that survives kills need not survive.
      if (name == "of" && has_trait(schedule.cluster.system, &SystemSpec::is_program)) continue;
      if (name == "keep_replicas" && !capabilities_of(schedule).has_node_options) continue;
      out.push_back({.step = i, .name = name, .fallback = fallback});
    }
  }
  return out;
}
std::size_t param_count(const Schedule& schedule) {
  return chosen_params(schedule).size();
}
std::optional<Schedule> default_params_of(const Schedule& schedule, std::size_t from,
                                          std::size_t count) {
  const std::vector<ChosenParam> chosen = chosen_params(schedule);
  Schedule out = schedule;
  for (std::size_t i = from; i < from + count; ++i) {
    auto& inject = std::get<action::Inject>(out.timeline[chosen[i].step].action);
    inject.params.set(chosen[i].name, chosen[i].fallback);
  }
  return out;
}

}  // namespace

std::optional<Schedule> with_changed_steps(Schedule schedule,
                                           const std::function<bool(Step&)>& change) {
  bool any = false;
  for (Step& step : schedule.timeline) any = change(step) || any;
  return any ? std::optional(std::move(schedule)) : std::nullopt;
}

void for_each_host_list(Schedule& schedule, const std::function<void(Selectors&)>& visit) {
  for (Step& step : schedule.timeline) {
    auto* const inject = std::get_if<action::Inject>(&step.action);
    if (inject == nullptr) continue;
    const Params before = inject->params;
    for (auto [name, value] : before.all()) {
      if (auto* const hosts = std::get_if<Selectors>(&value)) visit(*hosts);
      if (auto* const sets = std::get_if<std::vector<Selectors>>(&value)) {
        for (Selectors& set : *sets) visit(set);
      }
      inject->params.set(name, std::move(value));
    }
  }
}

Schedule without_steps(const Schedule& schedule, const std::vector<bool>& marked) {
  TreeSet<std::string> gone;
  for (std::size_t i = 0; i < marked.size(); ++i) {
    if (marked[i]) gone.insert(schedule.timeline[i].label);
  }
  Schedule out = schedule;
  out.timeline.clear();
  for (std::size_t i = 0; i < marked.size(); ++i) {
    if (marked[i]) continue;
    Step step = schedule.timeline[i];
    const auto* end = std::get_if<action::End>(&step.action);
    if (end != nullptr && gone.contains(end->label)) continue;
    const auto* when = std::get_if<trigger::When>(&step.trigger);
    if (when != nullptr && gone.contains(when->text)) step.trigger = trigger::Next{};
    out.timeline.push_back(std::move(step));
  }
  return out;
}

const std::vector<Removal>& removals() {
  static const std::vector<Removal> all = {
      {"steps", step_count, drop_steps},
      {"nodes", node_count, without_nodes},
      {"keys", key_count, drop_keys},
      removal_of_operations(),
      {"links", link_count, drop_links},
      {"links of sites", site_link_count, drop_site_links},
      {"hosts", named_host_count, drop_named_hosts},
      {"options", option_count, default_options},
      {"parameters", param_count, default_params_of},
      {"checks", check_count, drop_checks},
  };
  return all;
}

const Removal& removal_of_operations() {
  static const Removal operations{"operations", operation_count, drop_operations};
  return operations;
}

const Removal& removal_of_faults() {
  static const Removal faults{"faults", fault_count, drop_faults};
  return faults;
}

std::optional<Schedule> cut_after(const Schedule& schedule,
                                  const TreeMap<std::string, MonotonicTime>& began,
                                  MonotonicTime end) {
  Schedule out = schedule;
  std::vector<bool> is_late;
  bool is_shorter = false;
  for (Step& step : out.timeline) {
    const auto at = began.find(step.label);
    is_late.push_back(at != began.end() && at->second > end);
    is_shorter = is_shorter || is_late.back();
    auto* const workload = std::get_if<action::Workload>(&step.action);
    if (at == began.end() || is_late.back() || workload == nullptr || !workload->lasts) continue;
    const Duration needed = (end - at->second) / 1s * 1s + 1s;
    if (needed >= *workload->lasts || workload->keep) continue;
    workload->lasts = needed;
    is_shorter = true;
  }
  return is_shorter ? std::optional(without_steps(out, is_late)) : std::nullopt;
}

std::string to_text(const ScheduleSize& size) {
  return count_text(size.nodes, "node") + ", " + count_text(size.keys, "key") + ", " +
         count_text(size.faults, "fault") + ", " + count_text(size.steps, "step");
}

ScheduleSize size_of(const Schedule& schedule) {
  std::vector<Key> keys = keys_of(schedule);
  TreeSet<Key> named(keys.begin(), keys.end());
  for (const Step& step : schedule.timeline) {
    const action::Workload* workload = workload_of(step);
    if (workload != nullptr) named.insert(workload->keys.begin(), workload->keys.end());
  }
  return {.steps = schedule.timeline.size(),
          .faults = fault_count(schedule),
          .nodes = schedule.cluster.nodes,
          .keys = named.size(),
          .operations = operation_count(schedule)};
}

std::size_t weight_of(const Schedule& schedule) {
  const ScheduleSize size = size_of(schedule);
  return size.steps + size.nodes + size.operations;
}

}  // namespace rejoin::sim
