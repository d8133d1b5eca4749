// Decides whether a smaller schedule still asks no more of the system than the original did.
#pragma once

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/builtin/settings/promises.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/rerun/signature.hpp"
#include "sim/scenario/read/fields.hpp"

namespace rejoin::sim {

// What a failure rests on: the conditions of what mechanisms promise, faults that do not end, and
// the time that repairs take and have after the last one.
class Ground {
 public:
  Ground(const Schedule& schedule, const Signature& signature)
      : promised_(promised(schedule)),
        endless_(endless(schedule)),
        dead_(dead(schedule)),
        longest_(longest(schedule)),
        settle_(schedule.limits.settle),
        settle_quiet_(schedule.limits.settle_quiet) {
    const std::string& what = signature.what;
    if (is_unknown(signature) && algo::count(schedule.check, check_name(signature)) != 0)
      undecided_ = check_name(signature);
    const InvariantSpec* const spec = Invariants::find(what);
    // An expectation that was missed: a node that was not whole again.
    judged_last_ = what == "unmet" || is_unknown(signature) ||
                   (spec != nullptr && spec->liveness) ||
                   algo::any_of(schedule.timeline, [](const Step& step) {
                     const auto* const workload = std::get_if<action::Workload>(&step.action);
                     return workload != nullptr && workload->is_final;
                   });
  }

  // A drawn configuration may lose all guarantees except the one that was violated.
  void keep_only(const std::string& invariant) {
    algo::erase_if(promised_, [&invariant](const auto& each) { return each.second != invariant; });
    needs_all_ = promised_.empty();
  }

  // Whether a candidate that fails would show the same.
  [[nodiscard]] bool holds(const Schedule& candidate) const {
    if (!undecided_.empty() && algo::count(candidate.check, undecided_) == 0) return false;
    const auto& limits = candidate.limits;
    const bool settles = limits.settle >= settle_ && limits.settle_quiet >= settle_quiet_;
    if (judged_last_ && (!settles || !ends_as_much(candidate) || !is_as_fast(candidate))) {
      return false;
    }
    const auto left = promised(candidate);
    return needs_all_ ? std::ranges::includes(left, promised_)
                      : std::ranges::find_first_of(left, promised_) != left.end();
  }

 private:
  // What is promised without giving up a condition. Of whatever it is: where a tombstone is
  // forgotten too early, more breaks than what the promise is about.
  static TreeSet<std::pair<std::string, std::string>> promised(const Schedule& schedule) {
    TreeSet<std::pair<std::string, std::string>> out;
    for (const Promise& promise : promises_of(schedule)) {
      if (promise.unmet.empty()) out.emplace(promise.mechanism, promise.invariant);
    }
    return out;
  }
  // How long at most whatever has a part in a repair may take, by field: a connection that breaks
  // later is mended later.
  static TreeMap<const Field*, Duration> longest(const Schedule& schedule) {
    TreeMap<const Field*, Duration> out;
    for (const Field& field : fields()) {
      if (is_any_of(field.section, {"", "limits", "tombstones"})) continue;
      const ParamValue value = field.get(schedule, field);
      if (const auto* const range = std::get_if<DurationRange>(&value)) out[&field] = range->max;
      if (const auto* const duration = std::get_if<Duration>(&value)) out[&field] = *duration;
    }
    return out;
  }
  [[nodiscard]] bool is_as_fast(const Schedule& candidate) const {
    return algo::all_of(longest(candidate), [this](const auto& each) {
      return each.second <= longest_.at(each.first);
    });
  }
  [[nodiscard]] bool ends_as_much(const Schedule& candidate) const {
    return std::ranges::includes(endless_, endless(candidate)) && dead(candidate) <= dead_;
  }
  // How many more steps leave somebody dead than start somebody. None, which is less than any
  // number, if no step leaves anybody dead: then every restart may go.
  static std::optional<std::ptrdiff_t> dead(const Schedule& schedule) {
    std::ptrdiff_t kills = 0;
    std::ptrdiff_t starts = 0;
    for (const Step& step : schedule.timeline) {
      const auto* const inject = std::get_if<action::Inject>(&step.action);
      if (inject == nullptr) continue;
      for (const Claim& claim : Faults::find(inject->fault)->claims) {
        if (claim.hold == Hold::kills && !inject->lasts) ++kills;
        if (claim.hold == Hold::renews) ++starts;
      }
    }
    return kills == 0 ? std::nullopt : std::optional(kills - starts);
  }
  // Labels of faults that go on for ever.
  static TreeSet<std::string> endless(const Schedule& schedule) {
    TreeSet<std::string> ended;
    for (const Step& step : schedule.timeline) {
      const auto* const end = std::get_if<action::End>(&step.action);
      if (end != nullptr) ended.insert(end->label);
    }
    TreeSet<std::string> out;
    for (const Step& step : schedule.timeline) {
      const auto* const inject = std::get_if<action::Inject>(&step.action);
      if (inject == nullptr || !Faults::find(inject->fault)->ends) continue;
      if (!inject->lasts && !ended.contains(step.label)) out.insert(step.label);
    }
    return out;
  }

  bool judged_last_ = false;
  std::string undecided_;  // stays in `check`, where it may have a larger budget than by default
  TreeSet<std::pair<std::string, std::string>> promised_;
  bool needs_all_ = true;
  TreeSet<std::string> endless_;
  std::optional<std::ptrdiff_t> dead_;
  TreeMap<const Field*, Duration> longest_;
  Duration settle_{};
  Duration settle_quiet_{};
};

}  // namespace rejoin::sim
