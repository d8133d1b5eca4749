#include "sim/explore/shrink/focus.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/shrink/reductions.hpp"

namespace rejoin::sim {

namespace focusing {
namespace {

using Chosen = TreeSet<std::size_t>;  // positions in the history

constexpr Duration kNear = 1s;
constexpr std::size_t kFewOperations = 10;
constexpr std::size_t kOperationsMax = 500;

Action action_of(const Operation& operation) {
  const NodeId via = operation.via.is_none() ? operation.served_by : operation.via;
  if (operation.kind == OperationKind::write && operation.value != to_name(operation.id)) {
    action::Workload out{};
    out.keys = {operation.key};
    out.operations = 1;
    out.mix[OperationKind::write] = {.ppm = 1'000'000};
    out.value_size = {operation.value.size(), operation.value.size()};
    out.via = via;
    out.background = true;
    return out;
  }
  action::Operate out{};
  out.kind = operation.kind;
  out.keys = {operation.key};
  if (operation.level != kUnstatedConsistency) out.level = operation.level;
  out.via = via;
  out.direct = operation.direct;
  out.client = operation.id.client;
  out.background = true;
  return out;
}

class Focus {
 public:
  Focus(const Schedule& schedule, const RunRecord& record, const Violation& violation)
      : schedule_(schedule), record_(record), history_(record.history), violation_(violation) {}

  [[nodiscard]] std::vector<Schedule> guesses() const {
    std::vector<Schedule> out;
    Chosen previous;
    const auto add = [&](const Chosen& chosen) {
      if (chosen == previous || chosen.size() > kOperationsMax) return;
      const Schedule near = with_only(chosen, kNear);
      const Schedule all = with_only(chosen, kNoLimit);
      if (previous.empty() && near.timeline.size() < all.timeline.size()) out.push_back(near);
      out.push_back(all);
      previous = chosen;
    };
    add(with_older_writes(of_key(2)));
    add(with_bystanders(with_older_writes(of_key(3))));
    if (!of_key(1).empty()) add(of_key(kFewOperations - 1));
    Chosen changes = of_key(1);
    for (std::size_t n = 0; n < history_.size(); ++n) {
      if (is_change(history_[n])) changes.insert(n);
    }
    add(changes);
    return out;
  }

 private:
  [[nodiscard]] std::string field(const std::string& name) const {
    const auto found = violation_.fields.find(name);
    return found == violation_.fields.end() ? "" : found->second;
  }
  [[nodiscard]] bool is_change(const Operation& operation) const {
    return changes_key(operation.kind) && operation.result != ResultKind::unavailable &&
           operation.invoked <= violation_.at;
  }

  // The operations that the violation names, and the last changes of its key up to those.
  [[nodiscard]] Chosen of_key(std::size_t changes) const {
    const Key key = violation_.key.empty() ? field("example_key") : violation_.key;
    Chosen out;
    for (std::size_t n = 0; n < history_.size(); ++n) {
      const std::string name = to_name(history_[n].id);
      const auto is_it = [&name](const auto& each) { return each.second == name; };
      if (algo::any_of(violation_.fields, is_it)) out.insert(n);
    }
    // A delete shows nothing without a write before it.
    bool has_write = false;
    for (std::size_t n = out.empty() ? history_.size() : *out.rbegin() + 1; n-- > 0;) {
      const bool is_write = history_[n].kind == OperationKind::write;
      if (history_[n].key != key || !is_change(history_[n])) continue;
      if (changes == 0 && (has_write || !is_write)) continue;
      changes -= changes == 0 ? 0 : 1;
      has_write = has_write || is_write;
      out.insert(n);
    }
    return out;
  }

  // Adds the version that a node had when a fault began to keep the last operation from it.
  [[nodiscard]] Chosen with_older_writes(Chosen out) const {
    if (out.empty()) return out;
    const Operation& last = history_[*out.rbegin()];
    for (const FaultRecord& fault : record_.faults) {
      if (fault.at > last.invoked || fault.until < last.invoked - kNear) continue;
      const auto older =
          std::find_if(history_.rbegin(), history_.rend(), [&](const Operation& each) {
            return each.key == last.key && each.kind == OperationKind::write &&
                   each.result == ResultKind::ok && each.returned < fault.at;
          });
      if (older != history_.rend() && out.size() < kFewOperations)
        out.insert(static_cast<std::size_t>(history_.rend() - older) - 1);
    }
    return out;
  }

  // Adds the changes of other keys that may have damaged a file: the longest value, and the last
  // change before each outage.
  [[nodiscard]] Chosen with_bystanders(Chosen out) const {
    const auto add_best = [&](MonotonicTime until, const auto& rank) {
      std::size_t best = history_.size();
      for (std::size_t n = 0; n < history_.size() && history_[n].invoked < until; ++n) {
        if (is_change(history_[n]) && (best == history_.size() || rank(n) > rank(best))) best = n;
      }
      if (best != history_.size() && out.size() < kFewOperations) out.insert(best);
    };
    for (auto outage = record_.outages.rbegin(); outage != record_.outages.rend(); ++outage) {
      if (outage->from >= violation_.at) continue;
      add_best(outage->from, [this](std::size_t n) { return history_[n].value.size(); });
      add_best(outage->from, [](std::size_t n) { return n; });
    }
    return out;
  }

  // Every step gets the time at which it fired. `reach` limits the distance between a fault that
  // ends by itself and the nearest operation.
  [[nodiscard]] Schedule with_only(const Chosen& chosen, Duration reach) const {
    Schedule out = schedule_;
    std::vector<bool> is_dropped;
    for (Step& step : out.timeline) {
      const auto row = algo::find(record_.transitions, step.label, &Transition::label);
      const auto* const fault = std::get_if<action::Inject>(&step.action);
      const auto is_near = [&](std::size_t n) {
        const Duration since = history_[n].invoked - row->at;
        return !fault->lasts || (since >= -reach && since - *fault->lasts <= reach);
      };
      const bool is_kept = row != record_.transitions.end() && row->at <= violation_.at &&
                           (fault == nullptr ? std::holds_alternative<action::End>(step.action) ||
                                                   awaits_replicas(step)
                                             : algo::any_of(chosen, is_near));
      is_dropped.push_back(!is_kept);
      if (is_kept) step.trigger = trigger::At{record_.timeline_time(row->at) + delay_of(step)};
    }
    out = without_steps(out, is_dropped);
    for (const std::size_t n : chosen) {
      out.timeline.push_back({.label = "operation-" + std::to_string(n + 1),
                              .trigger = trigger::At{record_.timeline_time(history_[n].invoked)},
                              .action = action_of(history_[n]),
                              .where = {}});
    }
    algo::stable_sort(out.timeline, {},
                      [](const Step& step) { return std::get<trigger::At>(step.trigger).time; });
    return out;
  }

  // The acknowledgement that a fault waited for may take a little longer in the next run.
  [[nodiscard]] static Duration delay_of(const Step& step) {
    const auto* const when = std::get_if<trigger::When>(&step.trigger);
    return when != nullptr && when->what == trigger::When::What::acknowledged ? 5ms : 0ms;
  }

  const Schedule& schedule_;
  const RunRecord& record_;
  const std::vector<Operation>& history_;
  const Violation& violation_;
};

}  // namespace
}  // namespace focusing

std::vector<Schedule> focused(const Schedule& schedule, const RunRecord& record,
                              const Violation& violation) {
  const auto is_plain = [](const Operation& each) {
    return each.kind == OperationKind::read || each.kind == OperationKind::write ||
           each.kind == OperationKind::remove;
  };
  if (!algo::all_of(record.history, is_plain)) return {};
  return focusing::Focus(schedule, record, violation).guesses();
}

}  // namespace rejoin::sim
