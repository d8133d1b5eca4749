#include "sim/explore/shrink/frugal.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/fuzz/saved_code.hpp"
#include "sim/explore/shrink/lighter.hpp"
#include "sim/explore/shrink/retries.hpp"
#include "sim/explore/shrink/rounds.hpp"

namespace rejoin::sim {

namespace frugal {
namespace {

using Cost = Shrinker::Cost;
using Aspect = Simplification::Aspect;

constexpr std::size_t kFewOperations = 10;
constexpr std::size_t kFewSteps = 6;
constexpr std::size_t kReplacements = 3;  // for one step
constexpr std::size_t kFormsMax = 2;      // of one aspect
constexpr Duration kShortWait = 1s;

bool has_step(const Schedule& schedule, const std::string& label) {
  return algo::count(schedule.timeline, label, &Step::label) != 0;
}

class FrugalSearch {
 public:
  explicit FrugalSearch(Shrinker& shrinker) : shrinker_(shrinker) {}

  Shrinker::Outcome run() {
    using Outcome = Shrinker::Outcome;
    const Schedule original = schedule();
    if (has_rounds(original)) {
      reduce_rounds();
    } else {
      reduce_timeline();
    }
    if (shrinker_.is_inexact()) necessary_.clear();
    // Short waits and a short recovery together would make many correct systems fail.
    lighten();
    shrinker_.run_in_haste([this] { remove_all(); });
    shrinker_.run_in_haste([&] {
      simplify();
      relabel(shrinker_, original, 2);
      for (bool is_first = true; retry_steps(is_first);) is_first = false;
    });
    const bool is_over = shrinker_.is_over();
    if (!shrinker_.confirm(TrialDetail::full)) return Outcome::unstable;
    return is_over ? Outcome::stopped : Outcome::minimal;
  }

  void reduce_rounds() {
    const Trial trial = shrinker_.latest();
    Schedule cut = without_unfired(schedule(), trial.began);
    if (trial.first_violation)
      cut = cut_after(cut, trial.began, *trial.first_violation).value_or(cut);
    cut = without_idle_steps(cut).value_or(cut);
    const auto light = runs_programs(cut) ? with_only_check(cut, check()) : std::nullopt;
    if (!(light && (guess_round(*light) || shrinker_.take(light))) && !guess_round(cut))
      shrinker_.take(cut);
    remove(removal_of_rounds());
    remove(removal_of_faults());
    shrinker_.take(without_idle_steps(schedule()));
    guess_round(Schedule(schedule()));
    remove(removals().front());
    const auto is_workload = [](const Step& step) {
      return std::holds_alternative<action::Workload>(step.action);
    };
    if (algo::any_of(schedule().timeline, is_workload)) focus(Guesses::small);
    shrinker_.confirm();
  }

 private:
  // A large guess has a step for each operation, which does not pay if few steps are left.
  enum class Guesses : std::uint8_t { small, all };

  [[nodiscard]] const Schedule& schedule() const { return shrinker_.schedule(); }
  [[nodiscard]] const std::string& check() const { return check_name(shrinker_.signature()); }

  // It tries the key of the violation or the end of the timeline, then faults, then other steps.
  void reduce_timeline() {
    const bool is_focused = focus(Guesses::all);
    if (const Trial trial = shrinker_.latest(); !is_focused && trial.first_violation)
      shrinker_.take(cut_after(schedule(), trial.began, *trial.first_violation));
    drop_other_checks();
    if (size_of(schedule()).operations > kFewOperations && is_focused)
      remove(removal_of_operations());
    remove(removal_of_faults());
    remove(removals().front());
    shrinker_.confirm();
  }

  bool guess_round(const Schedule& from) {
    const auto& keys = shrinker_.latest().keys;
    const auto key = keys.find(to_text(shrinker_.signature()));
    std::vector<Schedule> all = guesses_of_rounds(from, key == keys.end() ? Key() : key->second);
    return shrinker_.take_first(all).has_value();
  }

  // The seed decides what a power loss destroys, so a good guess may need another one.
  bool focus(Guesses wanted) {
    constexpr std::uint64_t kSeeds = 4;
    if (size_of(schedule()).operations <= kFewOperations || shrinker_.is_over()) return false;
    const std::vector<Schedule> guesses = shrinker_.guesses();
    std::vector<Schedule> all;
    for (const bool is_small : {true, false}) {
      if (!is_small && wanted == Guesses::small) break;
      for (std::uint64_t n = 0; n < kSeeds; ++n) {
        for (Schedule guess : guesses) {
          if ((size_of(guess).operations <= kFewOperations) != is_small) continue;
          guess.seed += n;
          const auto light = runs_programs(guess) ? with_only_check(guess, check()) : std::nullopt;
          if (light) all.push_back(*light);
          if (!light || n == 0) all.push_back(std::move(guess));
        }
      }
    }
    if (!shrinker_.take_first(all)) return false;
    necessary_.clear();
    return true;
  }

  void drop_other_checks() { shrinker_.take(with_only_check(schedule(), check())); }

  void lighten() {
    drop_other_checks();
    shrinker_.take(with_small_values(schedule()));
    for (const Duration longest : {kShortWait, 4 * kShortWait}) {
      if (shrinker_.take(with_short_waits(schedule(), longest), Cost::no_higher)) break;
    }
  }

  void remove_all() {
    if (!shrinker_.take(in_time(schedule(), shrinker_.latest().began, 1s)))
      shrinker_.take(in_time(schedule(), shrinker_.latest().began, 10ms));
    retry_steps(/*with_replacements=*/false);
    shrinker_.take(with_default_settings());
    for (const Removal& removal : removals()) {
      if (removal.what != "checks" || schedule().check != std::vector{check()}) remove(removal);
    }
  }

  // Few failures depend on any option or parameter, so one run usually removes them all.
  [[nodiscard]] std::optional<Schedule> with_default_settings() {
    std::optional<Schedule> out;
    for (const Removal& removal : removals()) {
      if (removal.what != "options" && removal.what != "parameters") continue;
      for (std::size_t n = removal.size(out ? *out : schedule()); n-- > 0;) {
        const Schedule& now = out ? *out : schedule();
        auto plain = n < removal.size(now) ? removal.without(now, n, 1) : std::nullopt;
        if (plain && shrinker_.is_allowed(*plain)) out = std::move(plain);
      }
    }
    return out;
  }

  // Tries each chunk once, unless it takes a necessary step with it.
  void remove(const Removal& removal) {
    const bool is_of_steps = &removal == &removals().front() || &removal == &removal_of_faults();
    const auto candidates = [this](Schedule without, std::size_t /*chunk*/) {
      const auto is_lost = [&](const std::string& label) {
        return !has_step(without, label) && has_step(schedule(), label);
      };
      std::vector<Schedule> out;
      if (algo::none_of(necessary_, is_lost)) out.push_back(std::move(without));
      return out;
    };
    const auto on_necessary = [&](const Schedule& with, const Schedule& without) {
      const auto lost = algo::find_if(
          with.timeline, [&without](const Step& step) { return !has_step(without, step.label); });
      if (is_of_steps && lost != with.timeline.end()) necessary_.insert(lost->label);
    };
    const bool is_short = &removal == &removals().front() && removal.size(schedule()) <= kFewSteps;
    remove_elements(shrinker_, removal,
                    {.candidates = candidates,
                     .on_necessary = on_necessary,
                     .chunk_max = is_short ? 1 : SIZE_MAX,
                     .repeats = false});
  }

  // A step may have been necessary only for a delay or a lucky draw. Returns whether one has gone.
  bool retry_steps(bool with_replacements) {
    const std::vector<Step> steps = schedule().timeline;
    for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
      if (!has_step(schedule(), step->label)) continue;
      std::vector<bool> is_it;
      for (const Step& each : schedule().timeline) is_it.push_back(each.label == step->label);
      std::vector<Schedule> candidates{without_steps(schedule(), is_it)};
      // No other timing makes up for the only fault, or for the only operations.
      const ScheduleSize with = size_of(schedule());
      const ScheduleSize without = size_of(candidates.front());
      const bool is_last = (without.faults == 0 && with.faults != 0) ||
                           (without.operations == 0 && with.operations != 0);
      if (is_last && !with_replacements && necessary_.contains(step->label)) continue;
      if (with_replacements && !is_last) {
        std::vector<Schedule> all = made_up_for(candidates.front(), shrinker_.latest().began);
        // The first ones change the times, and the last one changes the seed.
        if (all.size() > kReplacements) all.erase(all.begin() + kReplacements - 1, all.end() - 1);
        std::ranges::move(all, std::back_inserter(candidates));
      }
      if (!shrinker_.take_first(candidates)) necessary_.insert(step->label);
    }
    return schedule().timeline.size() < steps.size();
  }

  // Most simplifications succeed, so those of one kind are tried together.
  void simplify() {
    tried_.clear();
    simplify_together(aspects_where([](const std::string& name) {
      return is_any_of(name, {"clients", "client", "background", "may miss", "level", "expect"});
    }));
    for (const char* const kind : {"via", "trigger"})
      simplify_together(aspects_where([kind](const std::string& name) { return name == kind; }));
    for (const Duration unit : {Duration(100ms), Duration(1ms)}) {
      if (shrinker_.take(with_round_times(schedule(), unit), Cost::no_higher)) break;
    }
    // Waits, digits and values have had their turn for all steps at once.
    simplify_together(aspects_where([this](const std::string& name) {
      return !is_any_of(name, {"earlier", "rounder", "value size", "value bytes"}) &&
             (!is_any_of(name, {"gap", "lasts"}) || has_long_waits());
    }));
  }

  [[nodiscard]] bool has_long_waits() const {
    return with_short_waits(schedule(), kShortWait).has_value();
  }

  // Each aspect is returned only once.
  std::vector<Aspect> aspects_where(const std::function<bool(const std::string& name)>& is_wanted) {
    std::vector<Aspect> out;
    for (const Simplification& each : plainer(schedule())) {
      if (is_wanted(each.aspect.name) && tried_.insert(each.aspect).second)
        out.push_back(each.aspect);
    }
    return out;
  }

  // The plainest comes first. None has more steps, or a fault that no longer ends, because a run
  // would then wait for the end of the recovery.
  [[nodiscard]] std::vector<Schedule> forms_of(const Schedule& from, const Aspect& aspect) const {
    const auto ends = [](const Schedule& schedule) {
      return algo::count_if(schedule.timeline, [](const Step& step) {
        const auto* const inject = std::get_if<action::Inject>(&step.action);
        return inject != nullptr && inject->lasts;
      });
    };
    std::vector<Schedule> out;
    for (Simplification& each : plainer(from)) {
      if (each.aspect == aspect && out.size() < kFormsMax && ends(each.schedule) == ends(from) &&
          each.schedule.timeline.size() <= from.timeline.size() &&
          shrinker_.is_allowed(each.schedule))
        out.push_back(std::move(each.schedule));
    }
    return out;
  }

  // Tries the plainest form of all these aspects at once, and then of each half.
  void simplify_together(std::span<const Aspect> aspects) {
    if (aspects.empty() || shrinker_.is_over()) return;
    if (aspects.size() == 1) {
      std::vector<Schedule> forms = forms_of(schedule(), aspects.front());
      shrinker_.take_first(forms, Cost::no_higher);
      return;
    }
    std::optional<Schedule> all;
    for (const Aspect& aspect : aspects) {
      if (shrinker_.is_over()) return;
      std::vector<Schedule> forms = forms_of(all ? *all : schedule(), aspect);
      if (!forms.empty()) all = std::move(forms.front());
    }
    if (!all || shrinker_.take(std::move(all), Cost::no_higher)) return;
    simplify_together(aspects.first(aspects.size() / 2));
    simplify_together(aspects.subspan(aspects.size() / 2));
  }

  Shrinker& shrinker_;
  TreeSet<Aspect> tried_;
  TreeSet<std::string> necessary_;  // The failure was gone without any one of these steps.
};

}  // namespace
}  // namespace frugal

Shrinker::Outcome shrink_frugally(Shrinker& shrinker) {
  return frugal::FrugalSearch(shrinker).run();
}

void shrink_rounds(Shrinker& shrinker) {
  frugal::FrugalSearch(shrinker).reduce_rounds();
}

}  // namespace rejoin::sim
