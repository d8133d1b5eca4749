#include "sim/invariants/merged_reads.hpp"

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/tree_map.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim {

MergedReads::MergedReads(std::string_view model, OperationKind update, const Params& params)
    : Invariant(fact_set<fact::OperationInvoked, fact::OperationReturned>()),
      model_(model),
      update_(update),
      step_(params.get<std::string>("reads")) {}

ParamSpec MergedReads::reads_param() {
  return param_spec("reads", ParamType::text, "all",
                    "label of the step whose reads must show all updates; other reads may lag");
}

void MergedReads::after(const FactEvent& event, const World& world) {
  if (const auto* invoked = std::get_if<fact::OperationInvoked>(&event.fact)) {
    const Operation& operation = invoked->operation;
    if (operation.direct || !micro_op_of(operation)) return;
    std::vector<Entry>& entries = keys_[operation.key];
    if (!open_.emplace(operation.id, entries.size()).second) return;
    entries.push_back({{.operation = operation, .invoked = world.invocation(operation)}});
    return;
  }
  const Operation& operation = std::get<fact::OperationReturned>(event.fact).operation;
  const auto open = open_.extract(operation.id);
  if (open.empty()) return;
  Entry& entry = keys_[operation.key][open.mapped()];
  entry.operation = operation;
  entry.returned = world.order();
  entry.event = event.event;
  const auto server = world.nodes().find(server_of(operation));
  if (server != world.nodes().end()) entry.role = role_of(server->second);
}

std::optional<Consistency> MergedReads::level_of(const Operation& read) const {
  return step_ == "all" || read.label == step_ ? std::optional(read.level) : std::nullopt;
}

std::vector<Violation> MergedReads::check(const std::vector<Entry>& entries,
                                          std::optional<Consistency> level, const World& world) {
  history::History plain = history_of_requests();
  for (const Entry& entry : entries) {
    const Operation& operation = entry.operation;
    const bool is_read = operation.kind == OperationKind::read;
    if (is_read && level_of(operation) != level) continue;
    history::Op& op = plain.operations.emplace_back(entry.as_op(*micro_op_of(operation)));
    op.node = server_of(operation);
    op.level = level.value_or(Consistency::one);
    const bool may_be_missed = !level || !world.levels_meet(operation.level, *level);
    if (!is_read && may_be_missed && op.outcome == history::Outcome::ok)
      op.outcome = history::Outcome::unknown;
  }
  const history::Workload* const model = history::Workloads::find(model_);
  CHECK_THAT(model != nullptr);
  // The reads of other levels are checked separately, so these need not be the last ones.
  Params params = default_params(model->params());
  params.set("reads", std::string("all"));
  history::Report result = history::check(*model, plain, params);
  count_judgement(result.checked);
  leave_undecided(result.undecided);
  return std::move(result.violations);
}

void MergedReads::at_end(const World& world, MonotonicTime /*at*/, std::uint64_t /*event*/) {
  for (auto& [key, entries] : keys_) {
    const auto is_update = [this](const Entry& each) { return each.operation.kind == update_; };
    if (algo::none_of(entries, is_update)) continue;
    // An update that reads first is reported later than it began.
    algo::stable_sort(entries, {}, &Entry::invoked);
    TreeSet<std::optional<Consistency>> levels;
    for (const Entry& each : entries) {
      if (is_answered_read(each.operation)) levels.insert(level_of(each.operation));
    }
    for (const std::optional<Consistency> level : levels) {
      for (Violation& found : check(entries, level, world)) {
        const Entry& read = *algo::find_if(entries, [&found](const Entry& each) {
          return to_name(each.operation.id) == found.fields.at("read");
        });
        report(found.at, read.event,
               {.node = found.node,
                .key = key,
                .says = std::move(found.says),
                .evidence = std::move(found.evidence),
                .code = std::move(found.code),
                .fields = std::move(found.fields),
                .role = std::string(read.role)});
      }
    }
  }
}

}  // namespace rejoin::sim
