#include "sim/run/runner/control.hpp"

#include <variant>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/roles.hpp"
#include "sim/invariants/codes.hpp"

namespace rejoin::sim {

namespace {

// Every node gets each operation, because some systems serve them only at one.
Schedule plain_load(const Schedule& schedule, const UntriedLoad& load, MonotonicTime start) {
  Schedule out = schedule;
  out.timeline = {
      {.label = "start", .trigger = trigger::At{start}, .action = action::Wait{}, .where = {}}};
  out.check.clear();
  out.check_params.clear();
  out.requests.clear();
  out.expect = {};
  out.limits.core.clear();
  const OperationKind tested = load.kind == LoadKind::deletion ? OperationKind::remove
                               : load.kind == LoadKind::lookup ? OperationKind::read
                                                               : OperationKind::write;
  for (const NodeId node : nodes_that(schedule.cluster, &Role::holds_data)) {
    if (!is_initial_member(schedule.cluster, node)) continue;
    for (const OperationKind kind : {OperationKind::write, tested}) {
      action::Operate operate;
      operate.kind = kind;
      operate.keys = {load.key};
      operate.via = node;
      out.timeline.push_back({.label = "try-" + std::to_string(out.timeline.size()),
                              .trigger = trigger::Next{},
                              .action = std::move(operate),
                              .where = {}});
    }
  }
  return out;
}

std::optional<Diagnosis> refusal_of(const Schedule& control, LoadKind kind,
                                    const RunOptions& options) {
  const RunRecord result =
      run(control, {.expectations = false, .dispatch = options.dispatch, .verdict_only = true});
  const auto found = algo::find_if(result.diagnoses, [kind](const Diagnosis& each) {
    const std::string missing = each.code == "never-served" ? each.field("kind") : "";
    return missing == to_name(kind) || missing == (kind == LoadKind::lookup ? "reads" : "writes");
  });
  return found == result.diagnoses.end() ? std::nullopt : std::optional(*found);
}

}  // namespace

void try_load_without_faults(const Schedule& schedule, const RunOptions& options,
                             const std::vector<UntriedLoad>& untried, RunRecord& record) {
  // Most clusters serve at once. One that does not may only need time to form.
  constexpr MonotonicTime kSoon(2s);
  constexpr MonotonicTime kLate(30s);
  for (const UntriedLoad& each : untried) {
    if (!refusal_of(plain_load(schedule, each, kSoon), each.kind, options)) continue;
    const auto refusal = refusal_of(plain_load(schedule, each, kLate), each.kind, options);
    if (!refusal) continue;
    const std::string kind(to_name(each.kind));
    const std::string reply = refusal->field(kFieldReply);
    record.served[kind] = 0;
    record.warn({"never-served",
                 never_served({{kind, 0}}) + ", and a run without faults serves none either" +
                     (reply.empty() ? "" : " (the reply: " + reply + ")"),
                 {{"kind", kind}, {kFieldReply, reply}}});
  }
}

void compare_unread_copies(const Schedule& schedule, const RunOptions& options,
                           const ReplicaReads& copies, RunRecord& record) {
  Schedule control = schedule;
  control.check.clear();
  control.check_params.clear();
  const RunRecord result = run(control, {.expectations = false,
                                         .dispatch = options.dispatch,
                                         .verdict_only = true,
                                         .unread_copies = &copies});
  for (const Diagnosis& each : result.diagnoses) {
    if (each.code == "repaired-by-reads")
      record.warn({"repaired-by-reads", each.says, each.fields});
  }
}

void probe_without_faults(const Schedule& schedule, const RunOptions& options,
                          const ProbeWitness& witness) {
  Schedule control = schedule;
  for (Step& step : control.timeline) {
    if (std::holds_alternative<trigger::When>(step.trigger)) step.trigger = trigger::Next{};
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    // A command may load data.
    if ((inject != nullptr && inject->fault != "run") ||
        std::holds_alternative<action::End>(step.action))
      step.action = action::Wait{};
  }
  const Dispatch outer = options.dispatch == nullptr ? Dispatch{} : *options.dispatch;
  (void)run(control, {.expectations = false,
                      .dispatch = options.dispatch,
                      .verdict_only = true,
                      .probe_witness = witness});
  if (options.dispatch != nullptr) *options.dispatch = outer;
}

}  // namespace rejoin::sim
