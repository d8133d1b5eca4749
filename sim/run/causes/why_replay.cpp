// Replays a run with a causal log, to explain its stale reads.
#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/capabilities.hpp"
#include "model/check.hpp"
#include "model/flat_map.hpp"
#include "model/run_events.hpp"
#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/run/causes/causal_log.hpp"
#include "sim/run/causes/why.hpp"

namespace rejoin::sim {

void explain(const Schedule& schedule, const RunOptions& options,
             const std::vector<WrongRead>& wrong, RunRecord& record) {
  if (wrong.empty()) return;
  FlatMap<const Operation*, RequestId> operations;
  for (const WrongRead& each : wrong) {
    operations[each.read] = nullptr;
    operations[each.missed] = nullptr;
  }
  for (const Operation& each : record.history) {
    if (const Operation** const wanted = operations.find(each.id)) *wanted = &each;
  }
  TreeSet<Key> keys;
  MonotonicTime end{};
  for (const WrongRead& each : wrong) {
    CHECK_THAT(operations[each.read] != nullptr);
    keys.insert(each.key);
    end = std::max(end, operations[each.read]->returned.value_or(end));
  }
  CausalLog log(schedule, {.keys = std::move(keys)});
  if (record.shows_keys) {
    Schedule replay = schedule;
    replay.limits.virtual_time = end.time_since_epoch();
    // These checks are the most expensive. A system that reports its internals is not read for
    // them.
    const bool is_only_watched = capabilities_of(schedule).reports_internals;
    algo::erase_if(replay.check, [is_only_watched](const std::string& name) {
      const InvariantSpec* const spec = Invariants::find(name);
      return is_only_watched && spec != nullptr && spec->traits.keeps_history &&
             !spec->traits.needs_audit;
    });
    RunOptions logged{.expectations = false,
                      .dispatch = options.dispatch,
                      .weather = options.weather,
                      .verdict_only = true};
    logged.has_seen_enough = [] { return false; };  // This spares it the final checks.
    log.attach(logged);
    (void)run(replay, logged);
  }
  TreeMap<RequestId, std::string> texts;
  for (const WrongRead& each : wrong) {
    // The history has no preloaded writes, and that of a long run none of a workload.
    const Operation* const missed = operations[each.missed] != nullptr
                                        ? operations[each.missed]
                                        : log.world().find_write(each.missed);
    if (missed == nullptr) continue;
    const std::vector<CauseLink> links = why_read_missed(log, *operations[each.read], *missed);
    const std::string& text = texts[each.read] = cause_text({.links = links});
    if (options.events != nullptr && !has_unknown_reason(links))
      options.events->stale_reads.at(each.read).why = text;
  }
  for (ReadRecord& read : record.reads) {
    if (texts.contains(read.operation.id)) read.why = texts.at(read.operation.id);
  }
}

}  // namespace rejoin::sim
