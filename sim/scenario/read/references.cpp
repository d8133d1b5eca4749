// What can be judged only when the whole timeline has been read: keys that nobody writes,
// operations that values do not take, ends of what is not there.
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/parse/hints/respell.hpp"
#include "sim/scenario/read/references.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"

namespace rejoin::sim {

namespace {

// A key that is asked for and never written is a typing error: it would read as NOT FOUND, and a
// scenario that expects just that would pass for the wrong reason.
void check_keys(ReadContext& in) {
  if (!in.references.are_keys_known)
    return;  // what a refused step would have written may be just these
  if (in.references.keys.empty()) return;
  TreeSet<Key> written;
  for (const Step& step : in.schedule.timeline) {
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    if (operate != nullptr && makes_keys(operate->kind)) {
      written.insert(operate->keys.begin(), operate->keys.end());
    }
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    const bool writes = workload != nullptr && algo::any_of(workload->mix, [](const auto& each) {
                          return makes_keys(each.first) && each.second.ppm != 0;
                        });
    if (writes) written.insert(workload->keys.begin(), workload->keys.end());
  }
  std::string known;  // as a sentence; made once, since there may be many
  const auto hint_for_missing = [&](const Key& key) {
    if (written.empty()) return std::string();
    if (known.empty()) known = "steps write " + name_ranges({written.begin(), written.end()}, 5);
    const std::string meant =
        did_you_mean(key, [&](const std::string& other) { return written.contains(other); });
    return meant.empty() ? known : meant + " " + known;
  };
  for (const References::Keys& use : in.references.keys) {
    for (const Key& key : use.keys) {
      if (written.contains(key) || in.schedule.preload.keys.index_of(key)) continue;
      in.problems.add(use.mark, "there is no key `" + key + "`: no step writes it",
                      hint_for_missing(key));
      break;
    }
  }
}

// What a fault says about its own parameters, in this cluster.
void check_faults(ReadContext& in) {
  if (!in.problems.empty()) return;  // the values may be none that a file can have
  for (const References::Fault& use : in.references.faults) {
    if (!use.fault->problem) continue;
    if (const auto problem = use.fault->problem(use.params, in.schedule)) {
      const auto mark = use.marks.find(problem->value);
      in.problems.add(mark != use.marks.end() ? mark->second : use.mark,
                      "`" + use.fault->name + "`: " + problem->says);
    }
  }
}

// What is to be ended, or waited for until it has, must be a fault that does end.
void check_ends(ReadContext& in) {
  if (in.references.ends.empty()) return;
  const auto step_of = [&](const std::string& label) {
    return algo::find_if(in.schedule.timeline,
                         [&](const Step& step) { return step.label == label; });
  };
  const std::string wanted = lasting_faults(in.vocabulary.faults);
  for (const References::Name& use : in.references.ends) {
    const auto step = step_of(use.name);
    if (step == in.schedule.timeline.end()) continue;  // it is complained about itself
    const auto* const inject = std::get_if<action::Inject>(&step->action);
    const auto* const fault =
        inject == nullptr ? nullptr : find_plugin(in.vocabulary.faults, inject->fault);
    if (fault == nullptr) {
      in.problems.add(use.mark, "step `" + use.name + "` has no fault to end", wanted);
    } else if (!fault->ends) {
      in.problems.add(
          use.mark,
          "`" + fault->name + "` of step `" + use.name + "` is instantaneous, so it has no end",
          wanted);
    }
  }
  if (!in.problems.empty()) return;
  for (const References::Name& use : in.references.waits) {
    const auto& inject = std::get<action::Inject>(step_of(use.name)->action);
    const bool ended = algo::any_of(in.schedule.timeline, [&](const Step& step) {
      const auto* const end = std::get_if<action::End>(&step.action);
      return end != nullptr && end->label == use.name && !end->only_if_waiting;
    });
    if (inject.lasts || ended) continue;
    in.problems.add(
        use.mark, "nothing ends the fault of step `" + use.name + "`",
        "give it a duration, such as `for: 5s`, or write a step `end: " + use.name + "`");
  }
}

}  // namespace

// Counters are counted on, sets are added to, and everything else is written and deleted.
void check_operations(ReadContext& in) {
  if (!capabilities_of(in.schedule).has_node_options) return;  // it says itself what it takes
  const auto* const conflict =
      find_plugin(in.vocabulary.conflicts, in.schedule.node.store.conflict);
  if (conflict == nullptr) return;
  std::vector<OperationKind> taken = conflict->operations;
  if (taken.empty()) taken = {OperationKind::write, OperationKind::remove};
  const std::string names =
      join(taken, ", ", [](auto kind) { return "`" + std::string(to_name(kind)) + "`"; });
  for (const References::Operation& use : in.references.operations) {
    if (algo::find(taken, use.kind) != taken.end()) continue;
    in.problems.add(use.mark, "`" + std::string(to_name(use.kind)) +
                                  "` is not supported with `conflict: " + conflict->name +
                                  "`: use " + names);
  }
}

// What the steps that this reader has read refer to.
void check_steps(ReadContext& in) {
  check_keys(in);
  check_sites(in);
  check_ends(in);
  check_faults(in);
}

void check_sites(ReadContext& in) {
  const std::vector<std::string> known = names_of(in.schedule.topology.sites);
  for (const References::Name& use : in.references.sites) {
    if (algo::find(known, use.name) != known.end()) continue;
    in.problems.add(use.mark, "there is no site `" + use.name + "`",
                    known.empty() ? "the scenario has no `topology`" : known_hint(use.name, known));
  }
}

std::string lasting_faults(const std::vector<Vocabulary::Plugin>& faults) {
  std::string names;
  for (const Vocabulary::Plugin& fault : faults) {
    if (fault.ends) append_item(names, fault.name);
  }
  return "faults with a duration: " + names;
}

}  // namespace rejoin::sim
