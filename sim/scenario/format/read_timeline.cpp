#include <algorithm>
#include <utility>

#include "model/text/lookalikes.hpp"
#include "sim/scenario/format/read.hpp"
#include "sim/scenario/format/write.hpp"
#include "sim/scenario/hints/respell.hpp"
#include "sim/scenario/yaml/merge.hpp"

namespace rejoin::sim {

namespace {

constexpr std::size_t kStepsMax = 10'000;
constexpr Duration kShortestQuiet = 1ms;

using Awaited = trigger::When::What;

// A hint that names the faults that can be taken back.
std::string lasting(const std::vector<Vocabulary::Plugin>& faults) {
  std::string names;
  for (const Vocabulary::Plugin& fault : faults) {
    if (fault.ends) names += (names.empty() ? "" : ", ") + fault.name;
  }
  return "faults that last: " + names;
}

// `{ size: 20KiB }`: a text that nobody wants to write down.
std::optional<std::string> filled(const Tree& value) {
  constexpr std::uint64_t kMost = 1024 * 1024;
  const Tree* const size = value.find("size");
  if (size == nullptr || !size->is_scalar() || value.entries.size() != 1) return std::nullopt;
  const auto bytes = parse_size(size->text);
  if (!bytes || *bytes < 1 || *bytes > kMost) return std::nullopt;
  return std::string(*bytes, kSettingFill);
}

}  // namespace

const std::vector<OperationKey> kOperationKeys = {
    {"write", OperationKind::write},         {"overwrite", OperationKind::write},
    {"delete", OperationKind::remove},       {"read", OperationKind::read},
    {"increment", OperationKind::increment}, {"add", OperationKind::add},
    {"discard", OperationKind::discard},
};

// Besides operations and faults. These keys depend on each other, so read_step() reads them.
const Form<Step> ScheduleReader::kStep = {
    {"label", "label", nullptr, "unique; how others name this step"},
    {"at", "duration", nullptr, "fires at that time of the run"},
    {"after", "duration", nullptr, "fires so long after the step before has completed"},
    {"when", "when", nullptr, "fires when that has been observed"},
    {"set", "settings", nullptr, "changes settings of the cluster"},
    {"workload", "workload", nullptr, "operations that are drawn one by one"},
    {"wait", "nothing", nullptr, "nothing: a row in the table"},
    {"end", "string", nullptr, "takes back the fault of the step with that label"},
    {"expect", "result", nullptr, "of every operation of the step"},
    {"client", "client", nullptr, "who asks; client-1 unless said"},
    {"background", "flag", nullptr, "the next step does not wait for its operations"},
    {"for", "duration", nullptr, "how long the fault lasts"},
    {"may-miss", "flag", nullptr, "a fault that touches nothing proves nothing wrong"},
    {"if-tolerated", "flag", nullptr,
     "withhold the fault if the current voters need the target's log for a majority"},
    {"remove", "true", nullptr, "drops the inherited step with that label"},
};

void ScheduleReader::read_timeline(const Tree& timeline) {
  if (!timeline.is_list()) return wrong(timeline, "timeline", "a list of steps");
  if (timeline.items.size() > kStepsMax) {
    problems_.add(timeline.mark, "more than " + std::to_string(kStepsMax) + " steps");
    return;
  }
  for (const Tree& item : timeline.items) {
    const Tree* const label = item.find("label");
    if (label != nullptr && label->is_scalar()) labels_.push_back(label->text);
  }
  for (const Tree& item : timeline.items) {
    if (auto step = read_step(item)) schedule_.timeline.push_back(*std::move(step));
  }
}

std::optional<Step> ScheduleReader::read_step(const Tree& tree) {
  if (tree.is_scalar()) {
    // `crash node-3`
    const std::size_t space = std::min(tree.text.find_first_of(" ="), tree.text.size());
    const std::string action = tree.text.substr(0, space);
    const std::string rest = plain(tree.text.substr(std::min(space + 1, tree.text.size())));
    const bool known = is_known_action(action) && !rest.empty();
    wrong(tree, "timeline", "steps such as `crash: node-3`",
          known ? "did you mean `" + action + ": " + rest + "`?" : "");
    return std::nullopt;
  }
  if (!want_map(tree, "timeline")) return std::nullopt;
  Step step;
  step.where = to_text(tree.mark);
  const Entry* trigger = nullptr;
  const Entry* action = nullptr;
  for (const Entry& entry : tree.entries) {
    if (is_trigger(entry.key)) {
      if (trigger != nullptr) {
        problems_.add(entry.mark, "a second trigger: `" + trigger->key + "` and `" + entry.key +
                                      "` in one step");
      }
      trigger = &entry;
    } else if (normal_name(entry.key) == "remove") {
      problems_.add(entry.mark, "there is no inherited step to remove");
    } else if (is_action(entry.key)) {
      // `att: 3s` is no second action, but a mistyped key.
      if (action != nullptr && !is_known_action(entry.key)) {
        unknown_action(entry, tree);
        continue;
      }
      if (action != nullptr && !is_known_action(action->key)) {
        unknown_action(*action, tree);
        action = nullptr;
      }
      if (action != nullptr) {
        problems_.add(entry.mark,
                      "a second action: `" + action->key + "` and `" + entry.key + "` in one step",
                      "write a step for each");
      }
      action = &entry;
    }
  }
  const Tree* const label = tree.find("label");
  if (label != nullptr) step.label = label->text;
  if (trigger != nullptr) step.trigger = read_trigger(*trigger);
  if (tree.find("remove") != nullptr) return std::nullopt;
  if (action == nullptr && trigger == nullptr) {
    problems_.add(tree.mark, "a step without anything to do or to wait for",
                  "write an action, or `at`, `after` or `when`");
    return std::nullopt;
  }
  step.action = action != nullptr ? read_action(*action) : action::Wait{};
  for (const Entry& entry : tree.entries) {
    if (is_option(entry.key)) read_step_option(entry, step);
  }
  return step;
}

// Keys that say more about the action of their step.
void ScheduleReader::read_step_option(const Entry& entry, Step& step) {
  const std::string key = normal_name(entry.key);
  const Tree& value = entry.value;
  auto* const operate = std::get_if<action::Operate>(&step.action);
  auto* const inject = std::get_if<action::Inject>(&step.action);
  if (key == "background" && std::holds_alternative<action::Workload>(step.action)) {
    std::get<action::Workload>(step.action).background =
        read_as<bool>(value, key, ParamType::flag).value_or(false);
    return;
  }
  if (key == "expect" || key == "background" || key == "client") {
    if (operate == nullptr) {
      problems_.add(value.mark, "`" + entry.key + "` is for operations of clients only",
                    key == "client" ? "a workload has `clients`: client-1 to that one" : "");
    } else if (key == "client") {
      if (!operate->client.is_none() || operate->clients != 1) {
        problems_.add(entry.mark, "the operation has its `client` or `clients` already");
      }
      operate->client = read_client(value).value_or(ClientId{});
    } else if (key == "expect") {
      read_step_expect(value, *operate);
    } else {
      operate->background = read_as<bool>(value, key, ParamType::flag).value_or(false);
    }
    return;
  }
  if (inject == nullptr) {
    problems_.add(value.mark, "`" + entry.key + "` is for faults only",
                  key == "for" ? "to wait after an operation, give the next step an `after`" : "");
    return;
  }
  if (key == "may_miss" || key == "if_tolerated") {
    (key == "may_miss" ? inject->may_miss : inject->if_tolerated) =
        read_as<bool>(value, entry.key, ParamType::flag).value_or(false);
    return;
  }
  const Vocabulary::Plugin* const fault = find_plugin(vocabulary_.faults, inject->fault);
  if (fault != nullptr && !fault->ends) {
    problems_.add(entry.mark, "`" + fault->name + "` does not last, so it takes no `for`",
                  lasting(vocabulary_.faults));
    return;
  }
  const auto lasts = read_as<Duration>(value, "for", ParamType::duration);
  if (lasts && *lasts <= 0ns) {
    problems_.add(value.mark, "`for` must be above zero, not " + found(value),
                  "a fault without `for` lasts until the end, or until `end: LABEL`");
  }
  inject->lasts = lasts;
}

// ---- Triggers ------------------------------------------------------------------------------

const std::vector<FactKey> kFactKeys = {
    {"removed", "who", Awaited::removed, "the leader has applied its removal"},
    {"joined", "who", Awaited::joined, "the leader has applied its addition"},
    {"crashed", "who", Awaited::crashed, "its process has died or halted"},
    {"halted", "who", Awaited::halted, "its process has stopped by itself"},
    {"storage-corrupt", "who", Awaited::storage_corrupt, "it has found what it read to be corrupt"},
    {"leader", "who", Awaited::leader, "it leads"},
    {"rebalanced", "any", Awaited::rebalanced, "the leader has applied a new map"},
    {"repair-started", "who", Awaited::repair_started, "of any partition there"},
    {"repair-completed", "who", Awaited::repair_completed, "of any partition there"},
    {"gate-opened", "who", Awaited::gate_opened, "it answers reads of some partition from now on"},
    {"hook-fired", "who", Awaited::hook_fired, "a hook of a change of partitions has run there"},
    {"upgraded", "who", Awaited::upgraded, "it has started with software of another version"},
    {"committed", "committed", Awaited::committed_index, "by consensus"},
    {"logged", "string", Awaited::logged, "a program has written a line that contains this"},
    {"sync-requested", "nth-sync", Awaited::sync_requested, "the count-th sync of that disk"},
    {"sync-completed", "nth-sync", Awaited::sync_completed, "the count-th sync of that disk"},
    {"started", "string", Awaited::started, "the step with that label fires"},
    {"ended", "string", Awaited::ended, "the fault of that step has been taken back"},
};

const Form<trigger::When> ScheduleReader::kNthSync = {
    {"node", "who", by<&Self::read_who>, "", kRequired},
    {"count", "positive", by<&Self::read_nth>, "", kRequired},
};

const Form<trigger::When> ScheduleReader::kCommitted = {
    {"index", "positive", by<&Self::read_nth>, "that entry of the cluster's log"},
    {"count", "positive", by<&Self::read_nth>, "so many more than by then"},
};

Trigger ScheduleReader::read_trigger(const Entry& entry) {
  if (normal_name(entry.key) == "when") return read_when(entry.value);
  const auto read = read_as<Duration>(entry.value, entry.key, ParamType::duration);
  if (!read) return {};
  if (normal_name(entry.key) == "at") return trigger::At{MonotonicTime(*read)};
  return trigger::After{*read};
}

Trigger ScheduleReader::read_when(const Tree& when) {
  if (!when.is_map() || when.entries.size() != 1 || is_pick(when)) {
    wrong(when, "when", "one fact such as { removed: node-3 } or { quiet: 5s }",
          when.entries.size() > 1 ? hint_for_stray(when.entries[1]) : "");
    return {};
  }
  const Entry& entry = when.entries[0];
  if (same_name(entry.key, "quiet")) {
    const auto length = read_as<Duration>(entry.value, "quiet", ParamType::duration);
    // While something is open it is looked at again and again, so long apart.
    if (length && *length < kShortestQuiet) {
      problems_.add(entry.value.mark, "`quiet` is at least " + rejoin::to_text(kShortestQuiet) +
                                          ", not " + found(entry.value));
    }
    return trigger::Quiet{length.value_or(0ns)};
  }
  const FactKey* const fact = find_named(kFactKeys, entry.key);
  if (fact == nullptr) {
    unknown_key(entry, "`when`", known_keys(kFactKeys, {"quiet"}));
    return {};
  }
  trigger::When out;
  out.what = fact->what;
  if (fact->takes == "who") {
    read_who(entry, out);
  } else if (fact->takes == "committed") {
    read_committed(entry, out);
  } else if (fact->takes == "nth-sync") {
    if (!want_map(entry.value, entry.key)) return {};
    read_form(entry.value, "`" + entry.key + "`", kNthSync, out, &entry.mark);
  } else if (fact->takes == "any") {
    if (!same_name(entry.value.text, "any")) wrong(entry.value, entry.key, "any");
  } else if (out.what == Awaited::logged) {
    read_into(entry, out.text);
  } else {
    out.text = read_label(entry.value, entry.key);
  }
  if (out.what == Awaited::ended && !out.text.empty()) {
    ends_.push_back({entry.value.mark, out.text});
    waits_.push_back(ends_.back());
  }
  return out;
}

// The label of another step, as that step spells it.
std::string ScheduleReader::read_label(const Tree& value, std::string_view name) {
  const auto text = read_as<std::string>(value, name, ParamType::text);
  if (!text) return {};
  for (const std::string& label : labels_) {
    if (same_name(label, *text)) return label;
  }
  problems_.add(value.mark, "no step has the label `" + *text + "`", known_hint(*text, labels_));
  return {};
}

void ScheduleReader::read_nth(const Entry& entry, trigger::When& when) {
  read_into(entry, when.count);
  if (when.count == 0) wrong(entry.value, normal_name(entry.key), "a number from 1");
}

// `{ index: 40 }`, or `{ count: 10 }` more than by then.
void ScheduleReader::read_committed(const Entry& entry, trigger::When& when) {
  if (!entry.value.is_map() || is_pick(entry.value)) {
    return wrong(entry.value, entry.key, "{ index: 40 } or { count: 10 }");
  }
  read_form(entry.value, "`" + entry.key + "`", kCommitted, when);
  const bool counts = entry.value.find("count") != nullptr;
  if (counts) when.what = Awaited::committed_count;
  if (counts == (entry.value.find("index") != nullptr)) {
    problems_.add(entry.mark, "`" + entry.key + "` needs either `index` or `count`",
                  "{ index: 40 }: that entry is; { count: 10 }: so many more are");
  }
}

// A node, `any`, or selectors that are resolved when the waiting begins.
void ScheduleReader::read_who(const Entry& entry, trigger::When& when) {
  const auto& [name, mark, value] = entry;
  if (value.is_scalar() && normal_name(value.text) == "any") return;
  const auto who = read_as<Selectors>(value, name, ParamType::hosts);
  if (!who) return;
  const bool of_member =
      when.what == Awaited::removed || when.what == Awaited::joined || when.what == Awaited::leader;
  for (const Selector& each : *who) {
    using Kind = Selector::Kind;
    if (each.kind == Kind::client || each.kind == Kind::clients || each.kind == Kind::all) {
      problems_.add(value.mark,
                    "`" + name + "` takes nodes, and `" + to_text(each) + "` has clients",
                    "`nodes` is every node, and `any` whichever is first");
    } else if (each.kind == Kind::twin && of_member) {
      problems_.add(value.mark, "`" + name + "` takes members, and a twin is not one itself");
    }
  }
  const bool plain = who->size() == 1 && who->front().kind == Selector::Kind::node;
  if (plain) {
    when.node = who->front().node;
  } else {
    when.who = *who;
  }
}

// ---- Actions -------------------------------------------------------------------------------

Action ScheduleReader::read_action(const Entry& entry) {
  const std::string name = normal_name(entry.key);
  if (const auto* const key = find_named(kOperationKeys, name))
    return read_operate(entry, key->kind);
  if (name == "set") return read_configure(entry);
  if (name == "workload") return read_workload(entry);
  if (name == "wait") {
    if (entry.value.kind != Tree::Kind::null &&
        !(entry.value.is_scalar() && entry.value.text == "true")) {
      wrong(entry.value, "wait", "true", "`at`, `after` or `when` say how long");
    }
    return action::Wait{};
  }
  if (name == "end") {
    action::End end{read_label(entry.value, "end")};
    if (!end.label.empty()) ends_.push_back({entry.value.mark, end.label});
    return end;
  }
  if (const auto* fault = find_plugin(vocabulary_.faults, entry.key)) {
    action::Inject inject{.fault = fault->name,
                          .params = read_params(entry.value, *fault, entry.mark, true)};
    faults_.push_back({entry.mark, fault, inject.params, marks_of(entry.value, *fault)});
    return inject;
  }
  unknown_action(entry, {});
  return action::Wait{};
}

bool ScheduleReader::is_known_action(std::string_view key) const {
  const std::string name = normal_name(key);
  return name == "workload" || name == "wait" || name == "end" || name == "set" ||
         find_named(kOperationKeys, key) != nullptr ||
         find_plugin(vocabulary_.faults, key) != nullptr;
}

void ScheduleReader::unknown_action(const Entry& entry, const Tree& step) {
  const auto known = known_keys(kStep, known_keys(kOperationKeys, names_of(vocabulary_.faults)));
  std::string stray = hint_for_stray(entry);
  // `write:` above `keys: key-1`, in one column.
  const auto empty = std::find_if(step.entries.begin(), step.entries.end(), [&](const Entry& each) {
    return &each != &entry && each.value.kind == Tree::Kind::null && is_known_action(each.key);
  });
  if (stray.empty() && empty != step.entries.end()) {
    stray = "what belongs to `" + empty->key + "` is indented more than it";
  }
  if (stray.empty() && find_named(kOperate, entry.key)) stray = hint_for_operation_key(entry, step);
  problems_.add(entry.mark, "unknown action or key `" + entry.key + "` in a step",
                stray.empty() ? known_hint(entry.key, known) : stray);
}

const Form<action::Operate> ScheduleReader::kOperate = {
    {"key", "keys", into<&action::Operate::keys>},
    {"keys", "keys", into<&action::Operate::keys>, "key-1..key-100, or a list"},
    {"level", "level", into<&action::Operate::level>},
    {"via", "node", into<&action::Operate::via>, "coordinator, or the node that is read directly"},
    {"client", "client", into<&action::Operate::client>,
     "who does it all; or beside the operation"},
    {"clients", "integer", by<&Self::read_clients>, "that share the keys"},
    {"every", "duration", into<&action::Operate::every>,
     "pause of a client between two operations"},
    {"by", "signed", by<&Self::read_by>, "up, or down; 1 unless said"},
    {"element", "string", by<&Self::read_element>},
    {"direct", "flag", into<&action::Operate::direct>, "reads the store of `via` itself"},
};

action::Operate ScheduleReader::read_operate(const Entry& entry, OperationKind kind) {
  action::Operate out;
  out.kind = kind;
  if (!entry.value.is_map() || is_pick(entry.value)) {
    out.keys = read_keys(entry.value);  // `write: key-1..key-9`
    if (!makes_keys(kind)) asked_for_.push_back({entry.value.mark, out.keys});
    check_change(entry, out);
    return out;
  }
  for (const auto& [one, other] : {std::pair("key", "keys"), std::pair("client", "clients")}) {
    if (entry.value.find(one) == nullptr || entry.value.find(other) == nullptr) continue;
    problems_.add(entry.mark, "`" + std::string(one) + "` and `" + other + "` in one step",
                  "keep one of them");
  }
  read_form(entry.value, "an operation", kOperate, out);
  const Tree* const plural = entry.value.find("keys");
  const Tree* const keys = plural != nullptr ? plural : entry.value.find("key");
  if (keys != nullptr && !makes_keys(kind)) {
    asked_for_.push_back({keys->mark, out.keys});
  }
  if (keys == nullptr) {
    problems_.add(entry.mark, "`" + entry.key + "` needs `keys`, such as key-1..key-100");
  }
  if (out.direct && kind != OperationKind::read) {
    problems_.add(entry.mark, "`direct` is for reads: a write goes through a coordinator");
  } else if (out.direct && entry.value.find("via") == nullptr) {
    problems_.add(entry.mark, "a direct read needs `via`: the node that is read");
  } else if (out.direct && out.level) {
    problems_.add(entry.mark, "a direct read has no `level`: one node answers it");
  }
  check_change(entry, out);
  return out;
}

// What a counter is counted by, and what a set is given, are said where they are meant.
void ScheduleReader::check_change(const Entry& entry, const action::Operate& operate) {
  if (changes_key(operate.kind)) operations_.push_back({entry.mark, operate.kind});
  const bool map = entry.value.is_map();
  if (operate.kind == OperationKind::discard && operate.value.empty()) {
    problems_.add(entry.mark, "`discard` needs `element`: what is taken out of the set");
  }
  const Tree* const by = map ? entry.value.find("by") : nullptr;
  if (by != nullptr && operate.kind != OperationKind::increment) {
    problems_.add(by->mark, "`by` is for `increment`");
  }
  const Tree* const element = map ? entry.value.find("element") : nullptr;
  if (element != nullptr && operate.kind != OperationKind::add &&
      operate.kind != OperationKind::discard) {
    problems_.add(element->mark, "`element` is for `add` and `discard`");
  }
}

void ScheduleReader::read_by(const Tree& value, action::Operate& out) {
  const std::string text = value.is_scalar() ? value.text : "";
  if (!parse_integer(text.substr(text.starts_with('-') ? 1 : 0))) {
    return wrong(value, "by", "a number such as 1 or -5");
  }
  out.value = text;
}

void ScheduleReader::read_element(const Tree& value, action::Operate& out) {
  // As with keys: `apple, pear` would be one element.
  if (value.is_scalar() && !value.quoted &&
      (value.text.find_first_of(",;") != std::string::npos || find_lookalike(value.text))) {
    return wrong(value, "element", "one element", "write a name with such characters in quotes");
  }
  out.value = read_as<std::string>(value, "element", ParamType::text).value_or("");
}

void ScheduleReader::read_clients(const Tree& value, action::Operate& out) {
  const auto clients = read_as<std::int64_t>(value, "clients", ParamType::integer);
  if (!clients) return;
  if (cluster_known_ && (*clients < 1 || *clients > schedule_.cluster.clients)) {
    problems_.add(value.mark,
                  "`clients` is a number from 1 to " + std::to_string(schedule_.cluster.clients) +
                      ", not " + found(value),
                  "cluster.clients says how many there are");
    return;
  }
  out.clients = static_cast<std::uint32_t>(*clients);
}

action::Operate ScheduleReader::read_configure(const Entry& entry) {
  action::Operate out;
  out.kind = OperationKind::configure;
  if (!want_map(entry.value, entry.key)) return out;
  for (const Entry& each : entry.value.entries) {
    if (is_ignored(each.key)) continue;
    const auto text = each.value.is_map()
                          ? filled(each.value)
                          : read_as<std::string>(each.value, each.key, ParamType::text);
    if (!text && each.value.is_map()) {
      wrong(each.value, each.key, "a text, or { size: 20KiB }, at most 1MiB");
    }
    if (!text) continue;
    const bool is_quoted = each.value.quoted;
    const auto odd = find_lookalike(each.key + (is_quoted ? "" : *text));
    if (odd && !odd->of_script && !written_here_) {
      notes_.insert(to_text(each.mark) + ": the setting `" + each.key + "` has " + odd->name);
    }
    out.keys.push_back(each.key);
    out.settings.insert_or_assign(each.key, *text);
  }
  if (entry.value.entries.empty()) wrong(entry.value, entry.key, "at least one setting");
  return out;
}

void ScheduleReader::read_step_expect(const Tree& value, action::Operate& operate) {
  const bool reads = operate.kind == OperationKind::read;
  std::vector<std::string_view> allowed = {"ok"};
  if (reads) allowed = {"value", "not-found"};
  if (reads || !schedule_.cluster.system.name.empty()) allowed.emplace_back("unavailable");
  const auto text = read_as<std::string>(value, "expect", ParamType::choice, allowed);
  if (!text) return;
  for (const ResultKind kind :
       {ResultKind::ok, ResultKind::value, ResultKind::not_found, ResultKind::unavailable}) {
    if (to_name(kind) == *text) operate.expect = kind;
  }
}

// What is to be ended, or waited for until it has, must be a fault that does end.
void ScheduleReader::check_ends() {
  if (ends_.empty()) return;
  const auto step_of = [&](const std::string& label) {
    return std::find_if(schedule_.timeline.begin(), schedule_.timeline.end(),
                        [&](const Step& step) { return step.label == label; });
  };
  const std::string wanted = lasting(vocabulary_.faults);
  for (const Use& use : ends_) {
    const auto step = step_of(use.name);
    if (step == schedule_.timeline.end()) continue;  // it is complained about itself
    const auto* const inject = std::get_if<action::Inject>(&step->action);
    const auto* const fault =
        inject == nullptr ? nullptr : find_plugin(vocabulary_.faults, inject->fault);
    if (fault == nullptr) {
      problems_.add(use.mark, "step `" + use.name + "` has no fault to end", wanted);
    } else if (!fault->ends) {
      problems_.add(use.mark,
                    "`" + fault->name + "` of step `" + use.name + "` does not last: it has no end",
                    wanted);
    }
  }
  if (!problems_.empty()) return;
  for (const Use& use : waits_) {
    const auto& inject = std::get<action::Inject>(step_of(use.name)->action);
    const bool ended =
        std::any_of(schedule_.timeline.begin(), schedule_.timeline.end(), [&](const Step& step) {
          const auto* const end = std::get_if<action::End>(&step.action);
          return end != nullptr && end->label == use.name;
        });
    if (inject.lasts || ended) continue;
    problems_.add(use.mark, "nothing ends the fault of step `" + use.name + "`",
                  "give it a duration, such as `for: 5s`, or write a step `end: " + use.name + "`");
  }
}

}  // namespace rejoin::sim
