// The `nemesis` section as part of a file: its steps join the timeline, and what a hostile world
// asks of the end of a run is the default.

#include "sim/scenario/read/nemesis/section.hpp"
#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "sim/scenario/merge/incidents.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/nemesis/held.hpp"
#include "sim/scenario/read/nemesis/hosts.hpp"
#include "sim/scenario/read/nemesis/lengths.hpp"
#include "sim/scenario/read/nemesis/nemesis.hpp"
#include "sim/scenario/read/nemesis/tolerances.hpp"
#include "sim/scenario/read/values.hpp"

namespace rejoin::sim {

namespace {

void check_rounds(ReadContext& in, const Tree& section, Nemesis& nemesis) {
  const auto reject = [&](const std::string& key, const std::string& why, const std::string& hint) {
    if (const Tree* const value = section.find(key))
      in.problems.add(value->mark, "`nemesis." + key + "` " + why, hint);
  };
  const Tree* const incidents = in.file.find("incidents");
  const bool has_checkup =
      in.file.find("checkup") != nullptr ||
      (incidents != nullptr && algo::any_of(incidents->entries, is_of_checkup));
  if (!has_checkup && section.find("rounds") == nullptr)
    reject("primary", "is for `rounds` or a checkup", "add `incidents: standard`, or remove it");
  if (section.find("rounds") == nullptr) {
    for (const std::string key : {"keys", "reads", "deletes", "value-size"}) {
      if (!has_checkup || key == "keys" || key == "reads")
        reject(key, "describes the load of `rounds`", "add `rounds: 5`, or remove it");
    }
    return;
  }
  for (const char* const key : {"until", "lasting"})
    reject(key, "does not apply to `rounds`, which last until their faults have ended",
           "remove it");
  if (nemesis.mode != Nemesis::Mode::outages)
    reject("mode", "must be outages with `rounds`", "remove it");
  if (nemesis.reads.ppm > 900'000) reject("reads", "leaves too few writes", "use at most 90%");
  if (section.find("from") == nullptr) nemesis.from = MonotonicTime(1s);
  nemesis.until = nemesis.from + 1s;
  const SystemOptions& system = in.schedule.cluster.system;
  const SystemSpec* const spec = spec_of(system);
  if (system.name.empty() || section.find("tolerates") == nullptr) {
    return reject("rounds", "needs `cluster.system` and `nemesis.tolerates`",
                  "`rejoin init --program COMMAND` writes such a file");
  }
  if (spec == nullptr) return;  // Another kind of system rejects the steps that it cannot take.
  const auto lacks = [&](OperationKind kind) {
    return spec->lacks == nullptr ? "" : spec->lacks(system, kind);
  };
  for (const OperationKind kind : {OperationKind::read, OperationKind::write}) {
    if (!lacks(kind).empty())
      in.problems.add(mark_of(section, "tolerates", section.mark),
                      "the test needs requests, but `cluster.system` does not say " + lacks(kind));
  }
  const bool can_delete = lacks(OperationKind::remove).empty() &&
                          algo::count(spec->operations, OperationKind::remove) != 0;
  if (can_delete || !std::exchange(nemesis.deletes, false)) return;
  reject("deletes", "needs a system that can delete", "add `cluster.system.remove`, or remove it");
  nemesis.requests.push_back(
      {.kind = RequestKind::step,
       .name = "delete",
       .omission =
           Omission{Omission::Cause::settings, "no-deletes", "the system has no request for it",
                    "add `cluster.system.remove`, or set `nemesis.deletes: false`"},
       .is_optional = true});
}

}  // namespace

const Form<Nemesis> kNemesisForm = {
    {"preset", "presets", "Classes of faults to inject (default: all, unless `faults` is given)"},
    {"tolerates", "tolerances",
     "The classes of fault that the system claims to survive. Only these are drawn, and the "
     "default mode is outages"},
    member<&Nemesis::from>("from", "duration",
                           "No fault starts before this time. If the defaults of `from` and "
                           "`until` would miss the workload, its span is used"),
    member<&Nemesis::until>(
        "until", "duration",
        "No fault starts after this time; unless the mode is unbounded, all have ended by then. "
        "With a `model` step that has `at` and `for`, the default is its end. Otherwise it grows "
        "to hold the longest `for` under `faults`"),
    member<&Nemesis::mode>("mode", "mode",
                           "bounded: a majority stays available; outages: all nodes may be down at "
                           "once but recover; unbounded: only safety is checked"),
    member<&Nemesis::swarm>("swarm", "flag", "Each seed enables a random subset of the faults"),
    member<&Nemesis::epoch>("fault-window", "range",
                            "How long one set of nodes is the target of faults. The default grows "
                            "to hold the longest `for` under `faults`"),
    member<&Nemesis::rest>("rest", "range", "Pause between fault windows"),
    member<&Nemesis::repair>("repair", "duration", "Pause after a window in which a disk was lost"),
    member<&Nemesis::lasting>("lasting", "share",
                              "Share of the seeds in which a minority stays down, paused or cut "
                              "off after `until`, up to the recovery phase"),
    member<&Nemesis::aim>("aim", "share",
                          "Share of the crashes that get a second one, just after an "
                          "acknowledgement while syncs are slow, or during the catch-up after "
                          "the restart. With `tolerates`, the default is 50%"),
    {"faults", "drawn-faults",
     "Faults to inject, by name, as in `crash: { every: 5s..20s, for: 1s..10s }`. Any fault takes "
     "`every`, `for` and its own parameters"},
    {"rounds", "count-or-pick",
     "With `tolerates` and an external system: each seed has this many rounds of load, faults, "
     "recovery and checks, and the nemesis generates the load too",
     [](ReadContext& in, const Entry& entry, Nemesis& out) {
       out.rounds = read_count(in, entry.value, "rounds", kNemesisRoundsMax);
     }},
    {"keys", "count-or-pick", "With `rounds`: the number of keys (default: 36)",
     [](ReadContext& in, const Entry& entry, Nemesis& out) {
       out.keys = read_count(in, entry.value, "keys", kRoundKeysMax);
     }},
    member<&Nemesis::reads>(
        "reads", "share",
        "With `rounds`: the share of reads. Above 0%, clients compete for the "
        "keys, as checks of the history need; otherwise a key seldom changes twice in a round"),
    member<&Nemesis::deletes>("deletes", "flag",
                              "With `rounds` or a checkup: clients also delete keys"),
    {"value-size", "size",
     "With `rounds` or a checkup: some values are this long (default: all are short)",
     [](ReadContext& in, const Entry& entry, Nemesis& out) {
       out.value_bytes =
           read_as<Size>(in, entry.value, "value-size", ParamType::size).value_or(Size{}).bytes;
       if (out.value_bytes > (16U << 20U)) wrong(in, entry.value, entry.key, "at most 16MiB");
     }},
    {"primary", "string",
     "With `rounds` or a checkup: the only node that ever accepts writes. Steps that only write "
     "go to it",
     [](ReadContext& in, const Entry& entry, Nemesis& out) {
       const ClusterOptions& cluster = in.schedule.cluster;
       for (const NodeId node : lasting_nodes(cluster)) {
         const Role* const role = role_of(cluster, node);
         if (to_name(node) == entry.value.text && is_initial_member(cluster, node) &&
             (role == nullptr || (role->holds_data && role->serves)))
           out.primary = node;
       }
       if (out.primary.is_none())
         wrong(in, entry.value, entry.key,
               "a node that holds data, takes requests and starts with the run, such as node-1");
     }},
};

bool may_last(const NemesisFault& fault, const Schedule& schedule) {
  const NemesisSpec& spec = fault.plugin->nemesis;
  const auto may_hit_minority = [&](const NemesisFault::Value& value) {
    for (std::uint64_t i = 0; value.param == spec.out && i < value.draw.count; ++i) {
      const auto least = nodes_hit(value.draw.at(i), schedule).least;
      if (least != 0 && least <= expendable(schedule)) return true;
    }
    return false;
  };
  return fault.plugin->traits.is_outage && fault.lasts && !fault.when && !spec.out.empty() &&
         spec.after == NemesisSpec::After::nothing && !may_destroy(*fault.plugin) &&
         algo::any_of(fault.values, may_hit_minority);
}

std::optional<Nemesis> read_nemesis_section(ReadContext& in) {
  const Tree* const section = in.file.find("nemesis");
  // A wrong timeline or cluster would be blamed on the nemesis.
  if (section == nullptr || section->text == "none" || !in.is_cluster_known || !in.problems.empty())
    return std::nullopt;
  Nemesis scalars;
  if (section->find("tolerates") != nullptr) {
    scalars.mode = Nemesis::Mode::outages;
    scalars.is_dense = true;  // a search of real programs can afford only a few seeds
    scalars.aim = {.ppm = 500'000};
    make_room_for(*section->find("tolerates"), in.schedule);
  }
  // As in Jepsen, faults end with the load, so that final reads find a system that has recovered.
  for (const Step& step : in.schedule.timeline) {
    const auto* const load = std::get_if<action::Workload>(&step.action);
    const auto* const start = std::get_if<trigger::At>(&step.trigger);
    if (load == nullptr || load->model.empty() || !load->lasts || start == nullptr) continue;
    scalars.until = start->time + *load->lasts;
    scalars.has_fixed_end = true;
  }
  scalars.has_fixed_end |= section->find("until") != nullptr;
  read_entries(in, *section, "`nemesis`", kNemesisForm, scalars);
  check_rounds(in, *section, scalars);
  std::optional<Nemesis> nemesis =
      read_nemesis(*section, std::move(scalars), in.vocabulary, in.schedule, in.problems);
  if (!nemesis) return std::nullopt;
  if (nemesis->lasting != Share{} && algo::none_of(nemesis->faults, [&in](const auto& each) {
        return may_last(each, in.schedule);
      })) {
    // This is no error, because `--set` and `extends` may take a built-in search to such a cluster.
    nemesis->lasting = {};
    nemesis->requests.push_back(
        {.kind = RequestKind::fault,
         .name = "nemesis.lasting",
         .omission = Omission{Omission::Cause::settings, "nothing-lasts",
                              "`nemesis.lasting` has no effect without three nodes and copies, and "
                              "a `crash`, `pause`, `isolate`, `cut` or `partition` of a minority",
                              "add those, or set `nemesis.lasting: 0%`"},
         .is_named = true});
  }
  const auto is_crash = [](const NemesisFault& each) { return each.plugin->nemesis.can_be_aimed; };
  if (section->find("aim") != nullptr && algo::none_of(nemesis->faults, is_crash))
    in.warnings.push_back({"nothing-to-aim", "`nemesis.aim` has no effect without a `crash`"});
  const Tree* const limits = in.file.find("limits");
  const auto given = [&](std::string_view key) {
    return limits != nullptr && limits->find(key) != nullptr;
  };
  if (!given("must-recover")) in.schedule.limits.core = {{.kind = Selector::Kind::nodes}};
  const bool unbounded = nemesis->mode == Nemesis::Mode::unbounded;
  if (nemesis->mode == Nemesis::Mode::bounded && algo::any_of(nemesis->faults, needs_window)) {
    for (const Held& held : held_by_timeline(in.schedule, in.vocabulary)) {
      if (held.untimed.empty() || held.from >= nemesis->until) continue;
      in.warnings.push_back({"untimed-fault",
                             "the nemesis cannot know when the fault of step " + held.untimed +
                                 " ends, so it counts those nodes as down for good, and may take "
                                 "down no others; give that step, or the one that ends it, an `at`",
                             {{"step", held.untimed}}});
    }
  }
  if (unbounded && !given("guarantees")) in.schedule.limits.promises = false;
  if (unbounded && in.schedule.limits.promises) {
    in.problems.add(limits->find("guarantees")->mark,
                    "no guarantee of a mechanism holds under an unbounded nemesis",
                    "remove `limits.guarantees`, or set `mode: bounded` or `mode: outages`");
  }
  return nemesis;
}

}  // namespace rejoin::sim
