// Reads and writes the trigger of a step.
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/command_words.hpp"
#include "model/roles.hpp"
#include "sim/scenario/parse/hints/respell.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

namespace {

constexpr Duration kShortestQuiet = 1ms;

using Awaited = trigger::When::What;

Tree who_tree(const trigger::When& when) {
  if (!when.who.empty()) return tree_of(ParamValue(when.who));
  return make_scalar(when.node.is_none() ? "any" : to_name(when.node));
}

void read_nth(ReadContext& in, const Entry& entry, trigger::When& when) {
  read_into(in, entry, when.count);
  if (when.count == 0) wrong(in, entry.value, normal_name(entry.key), "a number from 1");
}

void read_logged(ReadContext& in, const Entry& entry, trigger::When& when) {
  if (!entry.value.is_map() || is_pick(entry.value)) return read_into(in, entry, when.text);
  when.count = 1;
  read_form(in, entry.value, "`logged`", kLoggedForm, when, &entry.mark);
  if (!in.problems.empty()) return;
  std::string problem;
  for (const SystemOptions* const system : systems_in(in.schedule.cluster)) {
    problem = problem_of_pattern(when.text, *system);
    if (problem.empty()) return;
  }
  in.problems.add(mark_of(entry.value, "pattern", entry.mark), problem);
}

// `{ index: 40 }`, or `{ count: 10 }` more than by then.
void read_committed(ReadContext& in, const Entry& entry, trigger::When& when) {
  if (!entry.value.is_map() || is_pick(entry.value)) {
    return wrong(in, entry.value, entry.key, "{ index: 40 } or { count: 10 }");
  }
  read_form(in, entry.value, "`" + entry.key + "`", kCommittedForm, when);
  const bool counts = entry.value.find("count") != nullptr;
  if (counts) when.what = Awaited::committed_count;
  if (counts == (entry.value.find("index") != nullptr)) {
    in.problems.add(entry.mark, "`" + entry.key + "` needs either `index` or `count`",
                    "{ index: 40 } waits for that entry, { count: 10 } for 10 more entries");
  }
}

// A node, `any`, or selectors that are resolved when the waiting begins.
void read_who(ReadContext& in, const Entry& entry, trigger::When& when) {
  const auto& [name, mark, value] = entry;
  if (value.is_scalar() && normal_name(value.text) == "any") return;
  const auto who = read_as<Selectors>(in, value, name, ParamType::hosts);
  if (!who) return;
  const bool of_member = when.what == Awaited::removed || when.what == Awaited::joined ||
                         when.what == Awaited::leader || when.what == Awaited::suspected ||
                         when.what == Awaited::declared_down || when.what == Awaited::acknowledged;
  for (const Selector& each : *who) {
    using Kind = Selector::Kind;
    if (each.kind == Kind::client || each.kind == Kind::clients || each.kind == Kind::all) {
      in.problems.add(value.mark,
                      "`" + name + "` takes nodes, and `" + to_text(each) + "` includes clients",
                      "`nodes` is every node, and `any` is whichever comes first");
    } else if (each.kind == Kind::twin && of_member) {
      in.problems.add(value.mark, "`" + name + "` takes members, and a twin is not a member");
    }
  }
  const bool plain = who->size() == 1 && who->front().kind == Selector::Kind::node;
  if (plain) {
    when.node = who->front().node;
  } else {
    when.who = *who;
  }
}

}  // namespace

const std::vector<FactKey> kFactKeys = {
    {"removed", "who", Awaited::removed, "The leader has applied the node's removal"},
    {"joined", "who", Awaited::joined, "The leader has applied the node's addition"},
    {"suspected", "who", Awaited::suspected,
     "A health check or probe of the node has failed, or a member has heard so"},
    {"declared-down", "who", Awaited::declared_down,
     "A member's failure detector considers the node down"},
    {"acknowledged", "who", Awaited::acknowledged,
     "A client receives the node's acknowledgement of a change"},
    {"crashed", "who", Awaited::crashed, "The node's process has died or halted"},
    {"halted", "who", Awaited::halted, "The node's process has stopped by itself"},
    {"storage-corrupt", "who", Awaited::storage_corrupt, "The node has read corrupt data"},
    {"leader", "who", Awaited::leader, "The node is the leader"},
    {"rebalanced", "any", Awaited::rebalanced, "The leader has applied a new partition map"},
    {"repair-started", "who", Awaited::repair_started, "The node starts to repair a partition"},
    {"repair-completed", "who", Awaited::repair_completed, "The node has repaired a partition"},
    {"read-fence-opened", "who", Awaited::gate_opened,
     "The node starts to serve reads of a partition"},
    {"hook-fired", "who", Awaited::hook_fired, "A partition change hook has run on the node"},
    {"upgraded", "who", Awaited::upgraded, "The node has started with another software version"},
    {"committed", "committed", Awaited::committed_index, "Raft has committed log entries"},
    {"logged", "logged", Awaited::logged, "A program has logged a line that contains this text"},
    {"sync-requested", "nth-sync", Awaited::sync_requested, "A node requests its n-th disk sync"},
    {"sync-completed", "nth-sync", Awaited::sync_completed, "A node completes its n-th disk sync"},
    {"started", "string", Awaited::started, "The step with this label starts"},
    {"ended", "string", Awaited::ended, "The fault of the step with this label has ended"},
};

const Form<trigger::When> kNthSyncForm = {
    {"node", "who", "The node, or `any`", read_who, who_tree, kRequired},
    {"count", "positive", "Number of the sync in the run, from 1", read_nth,
     from<&trigger::When::count>, kRequired},
};

const Form<trigger::When> kLoggedForm = {
    member<&trigger::When::text>(
        "pattern", "string",
        "What the line contains: `*` is any text, and `|` separates alternatives", kRequired),
    {"node", "who", "The nodes whose lines count, or `any`", read_who, who_tree},
    {"count", "positive", "This many such lines (default: 1)", read_nth,
     from<&trigger::When::count>},
};

const Form<trigger::When> kCommittedForm = {
    {"index", "positive", "The entry with this log index", read_nth},
    {"count", "positive", "This many more entries than when the wait began", read_nth},
};

void add_trigger(const Trigger& trigger, Tree& step) {
  if (const auto* at = std::get_if<trigger::At>(&trigger)) {
    step.set("at", tree_of(at->time.time_since_epoch()));
  } else if (const auto* after = std::get_if<trigger::After>(&trigger)) {
    step.set("after", tree_of(after->delay));
  } else if (const auto* quiet = std::get_if<trigger::Quiet>(&trigger)) {
    step.set("when", map_of({{"quiet", tree_of(quiet->length)}}));
  }
  const auto* const when = std::get_if<trigger::When>(&trigger);
  if (when == nullptr) return;
  const bool counts = when->what == Awaited::committed_count;
  const Awaited what = counts ? Awaited::committed_index : when->what;  // one key is for both
  const auto fact =
      algo::find_if(kFactKeys, [what](const FactKey& each) { return each.what == what; });
  CHECK_THAT(fact != kFactKeys.end());
  Tree value = who_tree(*when);
  if (fact->takes == "any") value = make_scalar("any");
  if (fact->takes == "string") value = make_scalar(when->text);
  if (fact->takes == "logged") {
    value = when->count == 0 ? make_scalar(when->text) : write_form(kLoggedForm, *when);
  }
  if (fact->takes == "committed")
    value = map_of({{counts ? "count" : "index", member_tree(when->count)}});
  if (fact->takes == "nth-sync") value = write_form(kNthSyncForm, *when);
  step.set("when", map_of({{std::string(fact->name), std::move(value)}}));
}

Trigger read_trigger(ReadContext& in, const Entry& entry) {
  if (normal_name(entry.key) == "when") return read_when(in, entry.value);
  const auto read = read_as<Duration>(in, entry.value, entry.key, ParamType::duration);
  if (!read) return {};
  if (normal_name(entry.key) == "at") return trigger::At{MonotonicTime(*read)};
  return trigger::After{*read};
}

Trigger read_when(ReadContext& in, const Tree& when) {
  if (!when.is_map() || when.entries.size() != 1 || is_pick(when)) {
    wrong(in, when, "when", "one event such as { removed: node-3 } or { quiet: 5s }",
          when.entries.size() > 1 ? hint_for_stray(when.entries[1]) : "");
    return {};
  }
  const Entry& entry = when.entries[0];
  if (same_name(entry.key, "quiet")) {
    const auto length = read_as<Duration>(in, entry.value, "quiet", ParamType::duration);
    // While something is open it is looked at again and again, so long apart.
    if (length && *length < kShortestQuiet) {
      in.problems.add(entry.value.mark, "`quiet` must be at least " +
                                            rejoin::to_text(kShortestQuiet) + ", not " +
                                            found(entry.value));
    }
    return trigger::Quiet{length.value_or(0ns)};
  }
  const FactKey* const fact = find_named(kFactKeys, entry.key);
  if (fact == nullptr) {
    unknown_key(in, entry, "`when`", known_keys(kFactKeys, {"quiet"}));
    return {};
  }
  trigger::When out;
  out.what = fact->what;
  if (fact->takes == "who") {
    read_who(in, entry, out);
  } else if (fact->takes == "committed") {
    read_committed(in, entry, out);
  } else if (fact->takes == "nth-sync") {
    if (!want_map(in, entry.value, entry.key)) return {};
    read_form(in, entry.value, "`" + entry.key + "`", kNthSyncForm, out, &entry.mark);
  } else if (fact->takes == "any") {
    if (!same_name(entry.value.text, "any")) wrong(in, entry.value, entry.key, "any");
  } else if (out.what == Awaited::logged) {
    read_logged(in, entry, out);
  } else {
    out.text = read_label(in, entry.value, entry.key);
  }
  if (out.what == Awaited::ended && !out.text.empty()) {
    in.references.ends.push_back({entry.value.mark, out.text});
    in.references.waits.push_back(in.references.ends.back());
  }
  return out;
}

// The label of another step, as that step spells it.
std::string read_label(ReadContext& in, const Tree& value, std::string_view name) {
  const auto text = read_as<std::string>(in, value, name, ParamType::text);
  if (!text) return {};
  for (const std::string& label : in.labels) {
    if (same_name(label, *text)) return label;
  }
  in.problems.add(value.mark, "no step has the label `" + *text + "`",
                  known_hint(*text, in.labels));
  return {};
}

}  // namespace rejoin::sim
