// Reads the steps of the timeline.
#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/lookalikes.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/parse/hints/respell.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/references.hpp"
#include "sim/scenario/read/timeline/short_form.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"
#include "sim/scenario/read/values.hpp"

namespace rejoin::sim {

namespace {

constexpr std::size_t kStepsMax = 10'000;

// `wait: 5s` is a step with the trigger `after: 5s` and no action.
bool is_timed_wait(const Entry& entry) {
  const Tree& value = entry.value;
  return same_name(entry.key, "wait") && value.is_scalar() &&
         value.text.find_first_of("0123456789") != std::string::npos;
}

// `read: key-1, via: node-3`: a key of an operation beside it, and how it is written; or empty.
std::string hint_for_operation_key(const Entry& entry, const Tree& step) {
  for (const auto& [name, kind, help] : kOperationKeys) {
    const Tree* const operated = step.find(name);
    if (operated == nullptr || !operated->is_scalar() || !entry.value.is_scalar()) continue;
    return "put it inside the operation: " + std::string(name) + ": { keys: " + operated->text +
           ", " + entry.key + ": " + entry.value.text + " }";
  }
  return {};
}

// For `{ restart: node-1, wipe: true }`. Empty if no fault of the step has such a parameter.
std::string hint_for_fault_parameter(const Entry& entry, const Tree& step,
                                     const Vocabulary& vocabulary) {
  for (const Entry& action : step.entries) {
    const auto* const fault = find_plugin(vocabulary.faults, action.key);
    if (fault == nullptr) continue;
    for (const auto& param : fault->params) {
      if (!same_name(param.name, entry.key)) continue;
      const bool has_target = fault->params.front().name == "target" && param.name != "target";
      return "`" + entry.key + "` is a parameter of `" + action.key + "`: write `" + action.key +
             ": { " + (has_target ? "target: ..., " : "") + entry.key + ": ... }`";
    }
  }
  return {};
}

// The action with the keys beside it that are its parameters. `crash` of one process is a `signal`.
Entry with_step_options(ReadContext& in, const Entry& action, const Tree& step) {
  Entry out = action;
  if (same_name(action.key, "crash") &&
      (action.value.find("process") != nullptr || action.value.find("signal") != nullptr)) {
    out.key = "signal";
  }
  if (!same_name(action.key, "run")) return out;
  if (!out.value.is_map() || is_pick(out.value)) {
    out.value = make_map("command", action.value.mark, action.value);
  }
  for (const Entry& entry : step.entries) {
    if (!same_name(entry.key, "expect") && find_named(kRunOptions, entry.key) == nullptr) continue;
    if (out.value.find(entry.key) != nullptr) {
      in.problems.add(entry.mark, "`" + entry.key + "` is both in `run` and beside it");
    }
    out.value.set(entry.key, entry.value);
  }
  return out;
}

void read_step_option(ReadContext& in, const Entry& entry, Step& step) {
  const auto read_with = [&]<class T>(const Form<T>& options) {
    T* const action = std::get_if<T>(&step.action);
    const FormKey<T>* const key = action != nullptr ? find_named(options, entry.key) : nullptr;
    if (key != nullptr) key->read(in, entry, *action);
    return key != nullptr;
  };
  const auto* const inject = std::get_if<action::Inject>(&step.action);
  const bool is_of_run = find_named(kRunOptions, entry.key) != nullptr;
  if (inject != nullptr && inject->fault == "run" &&
      (is_of_run || same_name(entry.key, "expect"))) {
    return;
  }
  if (is_of_run) return in.problems.add(entry.mark, "`" + entry.key + "` applies only to `run`");
  if (read_with(kOperateOptions) || read_with(kWorkloadOptions) || read_with(kFaultOptions)) return;
  std::string hint;
  if (same_name(entry.key, "client"))
    hint = "a workload takes `clients: N` for client-1 to client-N";
  if (same_name(entry.key, "for"))
    hint = "to wait after an operation, give the next step an `after`";
  const bool of_fault = find_named(kFaultOptions, entry.key) != nullptr;
  in.problems.add(
      entry.value.mark,
      "`" + entry.key + "` applies only to " + (of_fault ? "faults" : "client operations"), hint);
}

void read_for(ReadContext& in, const Entry& entry, action::Inject& inject) {
  const Tree& value = entry.value;
  const Vocabulary::Plugin* const fault = find_plugin(in.vocabulary.faults, inject.fault);
  if (fault != nullptr && !fault->ends) {
    in.problems.add(entry.mark, "`" + fault->name + "` is instantaneous, so it takes no `for`",
                    lasting_faults(in.vocabulary.faults));
    return;
  }
  const auto lasts = read_as<Duration>(in, value, "for", ParamType::duration);
  if (lasts && *lasts <= 0ns) {
    in.problems.add(value.mark, "`for` must be above zero, not " + found(value),
                    "a fault without `for` lasts until the end, or until `end: LABEL`");
  }
  inject.lasts = lasts;
}

bool is_known_action(const ReadContext& in, std::string_view key) {
  const std::string name = normal_name(key);
  return name == "workload" || name == "wait" || name == "end" || name == "set" ||
         find_named(kOperationKeys, key) != nullptr ||
         find_plugin(in.vocabulary.faults, key) != nullptr;
}

void unknown_action(ReadContext& in, const Entry& entry, const Tree& step) {
  auto known = known_keys(kStepForm, known_keys(kOperationKeys, names_of(in.vocabulary.faults)));
  known = known_keys(kOperateOptions, known_keys(kFaultOptions, std::move(known)));
  std::string stray = hint_for_stray(entry);
  if (stray.empty()) stray = hint_for_true(entry.key);
  // `write:` above `keys: key-1`, in one column.
  const auto empty = algo::find_if(step.entries, [&](const Entry& each) {
    return &each != &entry && each.value.kind == Tree::Kind::null && is_known_action(in, each.key);
  });
  if (stray.empty() && empty != step.entries.end()) {
    stray = "indent the parameters of `" + empty->key + "` further than that key";
  }
  if (stray.empty() && find_named(kOperateForm, entry.key))
    stray = hint_for_operation_key(entry, step);
  if (stray.empty()) stray = hint_for_fault_parameter(entry, step, in.vocabulary);
  const bool is_like_fault =
      find_plugin(in.vocabulary.faults, nearest_name(entry.key, known)) != nullptr;
  in.problems.add(
      entry.mark, "unknown action or key `" + entry.key + "` in a step",
      stray.empty() ? known_hint(entry.key, known, is_like_fault ? "faults" : "") : stray);
}

Action read_action(ReadContext& in, const Entry& entry) {
  const std::string name = normal_name(entry.key);
  if (const auto* const key = find_named(kOperationKeys, name))
    return read_operate(in, entry, key->kind);
  if (name == "set") return read_configure(in, entry);
  if (name == "workload") return read_workload(in, entry);
  if (name == "wait") {
    if (entry.value.text == "converged") return action::Wait{.for_replicas = true};
    if (entry.value.kind != Tree::Kind::null &&
        !(entry.value.is_scalar() && entry.value.text == "true")) {
      wrong(in, entry.value, "wait", "a duration, true or converged");
    }
    return action::Wait{};
  }
  if (name == "end") {
    const Tree* const waiting =
        entry.value.entries.size() == 1 ? entry.value.find("waiting") : nullptr;
    action::End end{read_label(in, waiting != nullptr ? *waiting : entry.value, "end"),
                    waiting != nullptr};
    if (!end.label.empty()) in.references.ends.push_back({entry.value.mark, end.label});
    return end;
  }
  if (const auto* fault = find_plugin(in.vocabulary.faults, entry.key)) {
    action::Inject inject{.fault = fault->name,
                          .params = read_params(in, entry.value, *fault, entry.mark, true)};
    if (auto warning = misleading_short_form(entry, *fault)) in.warnings.push_back(*warning);
    in.references.faults.push_back(
        {entry.mark, fault, inject.params, marks_of(entry.value, *fault)});
    return inject;
  }
  unknown_action(in, entry, {});
  return action::Wait{};
}

}  // namespace

// Besides operations and faults. These keys depend on each other, so read_step() reads them.
const Form<Step> kStepForm = {
    {"label", "label", "Unique name by which other steps, overrides and files refer to the step"},
    {"at", "duration", "Start at this time of the run, regardless of earlier steps"},
    {"after", "duration", "Start this long after the previous step has completed"},
    {"when", "when", "Start when this event occurs, after the previous step has completed"},
    {"set", "settings",
     "Store named values through consensus, which do not configure the store; { size: 20KiB } "
     "makes a value"},
    {"workload", "workload", "Generate random operations"},
    {"wait", "wait",
     "Do nothing for this long, or only wait for the trigger. With `converged`, wait until the "
     "replicas of an "
     "external system agree; later `at` steps move by that time"},
    {"end", "ended-step",
     "End the fault of the step with this label. { waiting: LABEL } only skips a step with "
     "`may-miss` that still awaits its `when`"},
    {"remove", "true", "Drop the inherited step with this label"},
    {"origin", "origin",
     "`nemesis` marks a step that a nemesis drew, in files that rejoin writes (default: file)"},
};

const Form<action::Inject> kFaultOptions = {
    {"for", "duration", "Duration of the fault (default: until `end` or the recovery phase)",
     read_for, from<&action::Inject::lasts>},
    member<&action::Inject::may_miss>("may-miss", "flag", "The fault is allowed to have no effect"),
    member<&action::Inject::if_tolerated>(
        "if-tolerated", "flag",
        "Skip the fault if the current voters need the target's log for a majority. In an external "
        "system, wait up to 10s until other nodes return all acknowledged writes, or else skip it"),
};

// They are parameters of the fault, which with_step_options() hands to it.
const Form<action::Inject> kRunOptions = {
    {"on", "hosts", "With `run`: the nodes or clients (default: node-1)"},
    {"output", "string", "With `run`: a pattern that the output must contain"},
    {"retries", "integer", "With `run`: further attempts, a second apart"},
    {"timeout", "duration", "With `run`: the limit of each attempt"},
};

void read_timeline(ReadContext& in, const Tree& timeline) {
  if (!timeline.is_list()) return wrong(in, timeline, "timeline", "a list of steps");
  if (timeline.items.size() > kStepsMax) {
    in.problems.add(timeline.mark, "more than " + std::to_string(kStepsMax) + " steps");
    return;
  }
  for (const Tree& item : timeline.items) {
    const Tree* const label = item.find("label");
    if (label != nullptr && label->is_scalar()) in.labels.push_back(label->text);
  }
  for (const Tree& item : timeline.items) {
    if (auto step = read_step(in, item)) in.schedule.timeline.push_back(*std::move(step));
  }
}

std::optional<Step> read_step(ReadContext& in, const Tree& tree) {
  if (tree.is_scalar()) {
    // `crash node-3`
    const std::size_t space = std::min(tree.text.find_first_of(" ="), tree.text.size());
    const std::string action = tree.text.substr(0, space);
    const std::string rest = plain(tree.text.substr(std::min(space + 1, tree.text.size())));
    const bool known = is_known_action(in, action) && !rest.empty();
    wrong(in, tree, "timeline", "steps such as `crash: node-3`",
          known ? "did you mean `" + action + ": " + rest + "`?" : "");
    return std::nullopt;
  }
  if (!want_map(in, tree, "timeline")) return std::nullopt;
  Step step;
  step.where = to_text(tree.mark);
  const Entry* trigger = nullptr;
  const Entry* action = nullptr;
  for (const Entry& entry : tree.entries) {
    if (is_trigger(entry.key)) {
      if (trigger != nullptr) {
        in.problems.add(entry.mark,
                        "two triggers: `" + trigger->key + "` and `" + entry.key + "` in one step");
      }
      trigger = &entry;
    } else if (same_name(entry.key, "origin")) {
      read_into(in, entry, step.origin);
    } else if (is_step_removal(entry)) {
      in.problems.add(entry.mark, "there is no inherited step to remove");
    } else if (is_action(entry)) {
      // `att: 3s` is no second action, but a mistyped key.
      if (action != nullptr && !is_known_action(in, entry.key)) {
        unknown_action(in, entry, tree);
        continue;
      }
      if (action != nullptr && !is_known_action(in, action->key)) {
        unknown_action(in, *action, tree);
      } else if (action != nullptr) {
        in.problems.add(entry.mark,
                        "two actions: `" + action->key + "` and `" + entry.key + "` in one step",
                        "write a separate step for each");
      }
      action = &entry;
    }
  }
  const Tree* const label = tree.find("label");
  if (label != nullptr) step.label = label->text;
  if (trigger != nullptr) step.trigger = read_trigger(in, *trigger);
  if (removes_step(tree)) return std::nullopt;
  if (action == nullptr && trigger == nullptr) {
    in.problems.add(tree.mark, "a step needs an action or a trigger",
                    "write an action, or `at`, `after` or `when`");
    return std::nullopt;
  }
  if (action != nullptr && is_timed_wait(*action)) {
    if (trigger != nullptr) {
      in.problems.add(action->mark, "`wait` with a duration and `" + trigger->key + "` in one step",
                      "write a separate step for each");
    }
    step.trigger = read_trigger(in, *action);
    action = nullptr;
  }
  step.action =
      action != nullptr ? read_action(in, with_step_options(in, *action, tree)) : action::Wait{};
  for (const Entry& entry : tree.entries) {
    if (is_option(entry.key)) read_step_option(in, entry, step);
  }
  return step;
}

}  // namespace rejoin::sim
