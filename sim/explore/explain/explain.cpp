#include "sim/explore/explain/explain.hpp"

#include <algorithm>
#include <functional>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/budget.hpp"
#include "sim/explore/explain/lab.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/rerun/recording.hpp"
#include "sim/rerun/searches.hpp"
#include "sim/run/timeline/step_words.hpp"
#include "sim/system/reads/readability.hpp"

namespace rejoin::sim {
namespace explaining {
namespace {

using Result = Explanation::Result;

Labels faults_of(const Schedule& schedule) {
  Labels out;
  for (const Step& step : schedule.timeline) {
    if (std::holds_alternative<action::Inject>(step.action)) out.push_back(step.label);
  }
  return out;
}

bool only_looks(const Step& step) {
  const auto* const operate = std::get_if<action::Operate>(&step.action);
  return std::holds_alternative<action::Wait>(step.action) ||
         (operate != nullptr && operate->kind == OperationKind::read);
}

std::optional<Explanation::Failure> failure_to_explain(const Summary& run,
                                                       const ExplainOptions& options) {
  const std::string& wanted = options.failure.empty() ? options.preferred : options.failure;
  for (const Explanation::Failure& each : run.failures) {
    if (normal_name(each.name) == normal_name(wanted)) return each;
  }
  if (run.failures.empty() || !options.failure.empty()) return std::nullopt;
  // A missed expectation is usually a consequence of an unexpected violation, if there is one.
  return *std::ranges::min_element(run.failures, {}, [](const Explanation::Failure& each) {
    return std::pair(each.expected, each.name.starts_with("expect-"));
  });
}

// Fills in the parts of an explanation, the cheap ones first: an interrupt then leaves the most.
class Inquiry {
 public:
  Inquiry(const Schedule& schedule, const ExplainOptions& options, Lab& lab, Explanation& out)
      : schedule_(schedule),
        options_(options),
        lab_(lab),
        out_(out),
        faults_(faults_of(schedule)),
        fired_(lab.original().fired) {}

  void hold(const Explanation::Failure& failure) {
    const bool is_builtin = capabilities_of(schedule_).is_predictable;
    const bool can_probe = !capabilities_of(schedule_).reports_internals &&
                           !lab_.original().digest.empty() && can_inspect(schedule_);
    const MomentSubject subject = can_probe ? lab_.moment_subject() : MomentSubject{};
    if (options_.on_cause && is_slow())
      options_.on_cause(failure, is_builtin ? lab_.chain({}).summary : subject.cause);
    find_moments_of(subject);
    lab_.announce("removing faults");
    if (!is_builtin && failure.event != 0 && options_.without.empty()) leave_out_the_end(failure);
    const auto& symptoms = lab_.original().symptoms;
    if (symptoms.contains(failure.name)) symptom_ = symptoms.at(failure.name);
    find_causes();
    if (lab_.original().digest.empty() && failure.event == 0) {
      out_.notes.emplace_back(
          "The run leaves no record of its events, so only its faults were examined.");
      return;
    }
    lab_.announce("following the messages");
    out_.chain = lab_.chain(causing_, early_causes_);
    if (out_.chain.links.empty() && !lab_.stopped()) {
      out_.notes.emplace_back(
          "No events are shown, because the process that recorded the run died.");
    }
    if (const Labels without = twin_lacks(); !without.empty()) make_twin({.without = without});
    if (options_.weathers == 0 || lab_.stopped()) return;
    constexpr std::uint64_t kPoints = 20;
    if (!has_time_for(kPoints * options_.weathers)) {
      out_.notes.emplace_back(
          "The reseeded runs were skipped, because they would take too long. Raise --max-time, "
          "or ask for fewer with --reseeds.");
      return;
    }
    find_last_chance(failure.event);
    if (!out_.last_chance) {
      find_decisive_step(failure.event);
    } else if (!out_.twin) {
      make_twin(lucky_.at(out_.last_chance->event - 1));
    }
  }

 private:
  [[nodiscard]] bool is_interrupted() const { return lab_.stopped() && !lab_.is_out_of_time(); }

  // By the work ahead and not by the clock, so that the output is the same on every machine.
  [[nodiscard]] bool is_slow() const {
    constexpr std::uint64_t kEventsMax = 50'000'000;
    constexpr std::uint64_t kRunsMax = 200;  // that start processes
    const std::uint64_t runs = 10 * (faults_.size() + options_.weathers);
    return runs * lab_.original().events > kEventsMax ||
           (runs > kRunsMax && !capabilities_of(schedule_).is_predictable);
  }

  // Whether so many more runs fit into that part of the budget, at the pace of those so far. The
  // probes and the other runs each get kBudgetRunsMin.
  [[nodiscard]] bool has_time_for(std::uint64_t runs, std::int64_t parts = 1) const {
    const Duration spent = lab_.spent();
    const Duration needed =
        parts *
        (spent + spent / static_cast<std::int64_t>(std::max<std::uint64_t>(lab_.runs(), 1)) *
                     static_cast<std::int64_t>(runs));
    if (options_.time_max) return needed < *options_.time_max;
    const std::optional<Duration> budget = default_budget(schedule_);
    const std::uint64_t made = lab_.runs() - (out_.moments ? out_.moments->probes : 0);
    return !budget || made + runs <= kBudgetRunsMin || needed * options_.jobs < *budget;
  }

  // This comes first, and leaves half of the budget to the search for faults.
  void find_moments_of(const MomentSubject& subject) {
    lab_.announce("reading the copies in reruns");
    const std::uint64_t before = lab_.runs();
    auto moments = find_moments(
        subject, {.read = std::bind_front(&Lab::probe, &lab_), .has_time_for = [this](auto runs) {
                    return !lab_.stopped() && has_time_for(runs, 2);
                  }});
    if (!moments || is_interrupted() || lab_.runs() == before) return;
    moments->probes = static_cast<std::uint32_t>(lab_.runs() - before);
    moments->is_cut_short = moments->is_cut_short || lab_.stopped();
    moments->may_be_forwarded = !capabilities_of(schedule_).reads_own_copy;
    out_.moments = std::move(moments);
  }

  // Faults that begin after the failure can only break the same check again, and the search for
  // such sets would take most of the time of an external system.
  void leave_out_the_end(const Explanation::Failure& failure) {
    Labels late;
    for (const Step& step : schedule_.timeline) late.push_back(step.label);
    late = except(late, fired_by(failure.at, late, lab_.original()));
    // Without its end, an early fault would be another fault.
    algo::erase_if(late, [this, all = late](const std::string& label) {
      const auto step = fired_.find(label);
      return step != fired_.end() && !except(step->second.cures, all).empty();
    });
    if (except(faults_, late) == faults_ || !has_time_for(1) || !lab_.leave_out(late)) return;
    left_out_ = late;
    out_.notes.push_back("The reruns that remove faults also leave out " +
                         count_text(late.size(), "step") + " after the failure.");
  }

  // If the time runs out before the first cause is minimal, the smallest failing set is a note.
  void find_minimal_sets(const Labels& suspects) {
    Labels smallest = suspects;
    bool is_late = false;
    const auto fails = [&](const Labels& kept) {
      const Labels removed = with_cures(except(suspects, kept), lab_.original());
      is_late = is_late || (!lab_.knows(removed) && !has_time_for(1));
      if (is_late) return false;
      const Result result = lab_.without(removed).result;
      is_late = !lab_.knows(removed);
      if (is_late || result != Result::fails) return false;
      if (kept.size() < smallest.size()) smallest = kept;
      return true;
    };
    const auto stops = [&is_late] { return is_late; };
    // The cause cites only the faults before the symptom, as in `rejoin run`. Later ones may break
    // the same check again.
    const Labels early = symptom_ ? fired_by(*symptom_, suspects, lab_.original()) : suspects;
    const bool is_builtin = capabilities_of(schedule_).is_predictable;
    const FailureCause observed =
        symptom_ && early.size() > 1 ? lab_.chain({}).cause : FailureCause{};
    if (early == suspects || fails(early)) {
      early_causes_ = is_builtin
                          ? causes_behind(observed, early, fails, stops)
                          : causes_behind({}, early, fails, stops, named_in(observed, early));
    }
    std::vector<Labels> causes = early_causes_;
    const Labels found = is_builtin || causes.empty() ? Labels() : causes.front();
    for (Labels& each :
         early == suspects ? std::vector<Labels>() : causes_among(suspects, fails, stops, found)) {
      if (causes.size() == kCausesMax || algo::count(causes, each) != 0) continue;
      // `rejoin run` makes no reruns of an external system, with which these would have to agree.
      if (!is_builtin && except(each, early).empty()) early_causes_.push_back(each);
      causes.push_back(std::move(each));
    }
    if (is_interrupted()) return;
    out_.causes = std::move(causes);
    if (!is_late) return;
    note_lack_of_time(out_.causes.empty() ? suffice(smallest)
                                          : "Other sets of faults may cause the failure too.");
  }

  [[nodiscard]] static std::string suffice(const Labels& faults) {
    if (faults.empty()) return "The failure needs no fault.";
    return "These faults suffice for the failure, but it may not need all of them: " +
           list_text(faults) + ".";
  }

  void note_lack_of_time(const std::string& consequence) {
    out_.notes.push_back("The time ran out (--max-time). " + consequence);
  }

  void find_causes() {
    const Labels suspects = suspects_of(schedule_, lab_.original());
    find_minimal_sets(except(suspects, left_out_));
    if (out_.causes.empty()) return;
    Labels examined =
        has_time_for(except(faults_, left_out_).size()) ? faults_ : out_.causes.front();
    if (examined.empty() && !faults_.empty()) examined = {faults_.front()};
    const auto alone = [this](const std::string& fault) {
      return with_cures({fault}, lab_.original());
    };
    std::vector<Variant> singles;
    for (const std::string& fault : examined) singles.push_back({.without = alone(fault)});
    (void)lab_.outcomes(singles);
    if (is_interrupted()) return out_.causes.clear();
    algo::erase_if(examined, [&](const std::string& fault) { return !lab_.knows(alone(fault)); });
    if (!except(out_.causes.front(), examined).empty() || (examined.empty() && !faults_.empty())) {
      note_lack_of_time(suffice(out_.causes.front()));
      return out_.causes.clear();
    }
    if (examined.size() < faults_.size())
      out_.notes.emplace_back(
          "There was no time to remove the other faults one by one (--max-time).");
    if (const Labels cures = except(except(faults_, suspects), left_out_); !cures.empty())
      out_.notes.push_back(
          "The reruns keep the steps that repair, back up, or end a fault that they keep: " +
          list_text(cures) + ".");
    if (out_.causes.size() == kCausesMax) {
      out_.notes.push_back("The search stopped at " + std::to_string(kCausesMax) +
                           " sets of faults that cause the failure; there may be more. `rejoin "
                           "shrink` reduces the file to one.");
    }
    for (const Step& step : schedule_.timeline) {
      if (!has(examined, step.label)) continue;
      Explanation::Fault fault{
          .label = step.label, .what = words_of(step), .without = lab_.without(alone(step.label))};
      if (const auto fired = fired_.find(step.label); fired != fired_.end()) {
        fault.at = fired->second.at;
        fault.what = fired->second.what;
      }
      if (algo::any_of(out_.causes,
                       [&step](const Labels& cause) { return has(cause, step.label); })) {
        causing_.push_back(step.label);
        fault.need = fault.without.result == Result::fails ? Explanation::Need::redundant
                                                           : Explanation::Need::necessary;
      }
      fault.is_cure = !has(suspects, step.label);
      out_.faults.push_back(std::move(fault));
    }
    if (!causing_.empty()) return;
    // The invariant breaks without any fault too, but this violation of it came of these.
    for (const Explanation::Fault& fault : out_.faults) {
      if (fault.without.result == Result::passes) causing_.push_back(fault.label);
    }
  }

  // As few faults as make the run pass; failing that, as make the failure go.
  Labels twin_lacks() {
    if (!options_.without.empty() || causing_.empty()) return options_.without;
    std::vector<Labels> choices;
    for (const std::string& fault : causing_) choices.push_back({fault});
    choices.insert(choices.end(), {causing_, except(faults_, left_out_)});
    for (const Result wanted : {Result::passes, Result::undecided}) {
      for (const Labels& choice : choices) {
        if (lab_.without(choice).result == wanted) return choice;
      }
    }
    return {};
  }

  void make_twin(const Variant& variant) {
    lab_.announce("making the counterfactual run");
    Explanation::Twin twin{.without = variant.without, .outcome = lab_.outcomes({variant}).front()};
    twin.lacks_late_steps = !variant.without.empty() && !left_out_.empty();
    twin.contrast = lab_.contrast(variant, twin.outcome.pinned);
    if (!lab_.stopped()) out_.twin = std::move(twin);
  }

  std::uint32_t measure(std::uint64_t event) {
    lab_.announce("reseeding from event " + grouped(event) + " (point " +
                  std::to_string(points_.size() + 1) + ")");
    std::vector<Variant> variants;
    for (std::uint32_t n = 1; n <= options_.weathers; ++n)
      variants.push_back({.weather = n, .after_event = event});
    const std::vector<Explanation::Outcome> outcomes = lab_.outcomes(variants);
    Explanation::Point& point = points_[event] = {.event = event};
    for (std::size_t i = 0; i < outcomes.size(); ++i) {
      if (outcomes[i].result == Result::undecided) ++point.undecided;
      if (outcomes[i].result == Result::passes && point.passed++ == 0) lucky_[event] = variants[i];
    }
    return point.passed;
  }

  // Luck can come back after it has run out, so bisection alone would miss the last chance. These
  // points come first: evenly spread, just before the causes, and ever closer to the failure.
  [[nodiscard]] TreeSet<std::uint64_t> first_points(std::uint64_t end) const {
    constexpr std::size_t kPointsMax = 12;
    TreeSet<std::uint64_t> out{0, end / 4, end / 2, end / 4 * 3, end};
    for (const std::uint64_t back : {4U, 64U}) out.insert(end - std::min(end, back));
    for (auto fault = causing_.rbegin(); fault != causing_.rend() && out.size() < kPointsMax;
         ++fault) {
      if (fired_.contains(*fault)) out.insert(std::min(end, fired_.at(*fault).event - 1));
    }
    return out;
  }

  void find_last_chance(std::uint64_t end) {
    const auto measured = [this](std::uint64_t event) { return measure(event); };
    Passes passes;
    for (const std::uint64_t event : first_points(end)) passes[event] = measure(event);
    // What is judged over the whole history can still be excused by what comes later.
    if (const std::uint64_t all = lab_.original().events; passes[end] != 0 && all > end)
      passes[all] = measure(all);
    const std::optional<std::uint64_t> last = last_fall(passes, 0, measured);
    std::uint32_t best = 0;
    for (const auto& [event, passed] : passes) best = std::max(best, passed);
    std::optional<std::uint64_t> halved;
    if (last && passes[*last - 1] * 4 < best) halved = last_fall(passes, best / 2, measured);
    std::vector<std::uint64_t> events;
    for (const auto& [event, passed] : passes) events.push_back(event);
    const std::vector<EventTold> told = lab_.tell(events);
    if (lab_.stopped()) return;
    for (std::size_t i = 0; i < events.size(); ++i) {
      const std::uint64_t event = events[i];
      out_.curve.emplace_back(points_.at(event)).at = told[i].at;
      if (event != last && event != halved) continue;
      (event == last ? out_.last_chance : out_.halved) =
          Explanation::Turn{.event = event,
                            .at = told[i].at,
                            .before = passes[event - 1],
                            .after = passes[event],
                            .what = told[i].what};
    }
    if (has_trait(schedule_.cluster.system, &SystemSpec::has_tcp)) {
      out_.notes.emplace_back(
          "A real program seeds its thread order and random bytes when it starts, so reseeding "
          "changes them only at its next start. Its network and disk change at once.");
    }
    if (end > Recording::kEventsMax) {
      out_.notes.push_back("Only the first " + grouped(std::uint64_t{Recording::kEventsMax}) +
                           " events were recorded; the times and descriptions of later ones are "
                           "not reliable. Shrink the file first.");
    }
  }

  void find_decisive_step(std::uint64_t end) {
    lab_.announce("removing steps");
    Labels steps;
    for (const Step& step : schedule_.timeline) {
      if (!only_looks(step) && fired_.contains(step.label)) steps.push_back(step.label);
    }
    algo::stable_sort(steps, {},
                      [this](const std::string& label) { return fired_.at(label).event; });
    const auto with_first = [&](std::uint64_t count) {
      return lab_.without({steps.begin() + static_cast<std::ptrdiff_t>(count), steps.end()});
    };
    const auto escapes = [&](std::uint64_t count) {
      return with_first(count).result == Result::fails ? 0U : 1U;
    };
    Passes passes{{0, escapes(0)}, {steps.size(), 0}};
    const std::optional<std::uint64_t> count = last_fall(passes, 0, escapes);
    if (!count || lab_.stopped()) return;
    const std::string& label = steps[*count - 1];
    const Fired& step = fired_.at(label);
    if (step.event > end) return;
    out_.step = Explanation::DecisiveStep{
        .label = label, .what = step.what, .at = step.at, .without = with_first(*count - 1)};
  }

  const Schedule& schedule_;
  const ExplainOptions& options_;
  Lab& lab_;
  Explanation& out_;
  const Labels faults_;
  const TreeMap<std::string, Fired>& fired_;
  std::optional<MonotonicTime> symptom_;  // none if the run left no record
  Labels left_out_;                       // the steps after the failure, if the reruns lack them
  std::vector<Labels> early_causes_;
  Labels causing_;  // the faults of all causes
  TreeMap<std::uint64_t, Explanation::Point> points_;
  TreeMap<std::uint64_t, Variant> lucky_;  // by event: a weather that passes from there
};

}  // namespace
}  // namespace explaining

tl::expected<Explanation, NotExplained> explain_failure(const Schedule& schedule,
                                                        const ExplainOptions& options) {
  using Why = NotExplained::Why;
  const explaining::Labels faults = explaining::faults_of(schedule);
  if (const auto unknown = explaining::except(options.without, faults); !unknown.empty()) {
    return tl::unexpected(NotExplained{Why::no_such_fault, unknown.front(), faults});
  }
  explaining::Lab lab(schedule, options);
  if (lab.is_out_of_time() && lab.runs() == 0) return tl::unexpected(NotExplained{Why::no_time});
  Explanation out{.scenario = schedule.name,
                  .file = schedule.file,
                  .seed = schedule.seed,
                  .verdict_says = lab.original().verdict_says,
                  .is_unknown = lab.original().is_unknown,
                  .failures = lab.original().failures,
                  .failure = explaining::failure_to_explain(lab.original(), options),
                  .weathers = options.weathers};
  if (out.failure) {
    lab.choose(*out.failure);
    if (!lab.repeats()) return tl::unexpected(NotExplained{Why::replays_differ});
    explaining::Inquiry(schedule, options, lab, out).hold(*out.failure);
  } else if (!options.failure.empty() && !lab.stopped()) {
    return tl::unexpected(
        NotExplained{Why::no_such_failure, options.failure, names_of(out.failures)});
  }
  if (lab.has_no_process()) return tl::unexpected(NotExplained{Why::no_process});
  out.runs = lab.runs();
  out.interrupted = lab.stopped() && !lab.is_out_of_time();
  if (lab.is_out_of_time())
    out.notes.emplace_back("--max-time ended during a run, so only the finished parts are shown.");
  return out;
}

}  // namespace rejoin::sim
