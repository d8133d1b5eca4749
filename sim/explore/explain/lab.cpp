#include "sim/explore/explain/lab.hpp"

#include <memory>

#include "model/check.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "model/wire.hpp"
#include "sim/explore/budget.hpp"
#include "sim/explore/explain/accounts.hpp"
#include "sim/explore/shrink/reductions.hpp"
#include "sim/explore/trial.hpp"
#include "sim/rerun/checked_run.hpp"
#include "sim/rerun/recording.hpp"
#include "sim/rerun/searches.hpp"
#include "sim/run/causes/values/value_tracer.hpp"
#include "sim/system/long_run.hpp"
#include "sim/system/reads/copy_probe.hpp"

namespace rejoin::sim::explaining {

struct Lab::Task {
  // Those from `original` on go to the keeper, and those from `repeat` on use its recording.
  enum class Kind : std::uint8_t {
    variant,
    probe,
    original,
    tell,
    repeat,
    chain,
    subject,
    contrast
  };
  Kind kind{};
  Variant variant{};
  Labels labels{};  // chain: the causes; contrast: the pinned steps
  std::vector<std::uint64_t> events{};
  std::vector<Labels> minimal_sets{};
  Key key{};  // of a probe
  MonotonicTime at{};
  // What the lab has learned since its workers were made.
  Summary original{};
  Explanation::Failure failure{};
  std::uint64_t survives = 0;
  Labels left_out{};
  REJOIN_FIELDS(kind, variant, labels, events, minimal_sets, key, at, original, failure, survives,
                left_out)
};

struct Lab::Reply {
  Summary summary{};
  std::vector<EventTold> told{};
  Explanation::Chain chain{};
  Explanation::Contrast contrast{};
  MomentSubject subject{};
  std::vector<ObservedCopy> copies{};
  std::uint64_t runs = 1;
  REJOIN_FIELDS(summary, told, chain, contrast, subject, copies, runs)
};

// The part of the lab that lives in each worker.
class Lab::Bench {
 public:
  Bench(const Schedule& schedule, const ExplainOptions& options)
      : schedule_(schedule), given_(options) {}

  Reply work(const Task& task) {
    using Kind = Task::Kind;
    if (task.kind < Kind::repeat) kept_.reset();
    const std::uint64_t runs = task.kind >= Kind::repeat && !kept_ ? 1 : 0;
    if (runs != 0) kept_ = std::make_shared<Recording>(record(task, task.failure.at));
    switch (task.kind) {
      case Kind::variant:
        return {.summary = run_one(task)};
      case Kind::probe: {
        CopyProbe probe{.key = task.key, .at = task.at};
        (void)run(schedule_,
                  {.dispatch = given_.run.dispatch, .verdict_only = true, .probe = &probe});
        return {.copies = std::move(probe.copies)};
      }
      case Kind::original:
        return {.summary = record(task, {}).summary};
      case Kind::tell: {
        const Recording run = record(task, kForever);
        Reply out;
        for (const std::uint64_t event : task.events)
          out.told.push_back({run.time_of(event), told_event(run, event)});
        return out;
      }
      case Kind::repeat:
        return {.summary = kept_->summary, .runs = runs};
      case Kind::chain:
        return {.chain = chain_of(*kept_, task.failure, task.labels, task.minimal_sets),
                .runs = runs};
      case Kind::subject:
        return {.subject = explaining::moment_subject(schedule_, kept_->record, task.failure),
                .runs = runs};
      case Kind::contrast:
        break;
    }
    return {.contrast = contrast(task), .runs = runs + 1};
  }

 private:
  [[nodiscard]] Recording record(const Task& task, MonotonicTime until) const {
    ValueTracer tracer;
    RunOptions options = given_.run;
    if (task.kind >= Task::Kind::repeat) tracer.attach(schedule_, options);
    const Schedule schedule = schedule_of(schedule_, {.events_max = task.survives}, {}, {});
    // A log follows a preloaded key only if it knows of it from the start.
    Focus focus;
    if (is_long_run(schedule)) {
      RunRecord plain = checked_run(schedule, given_.run);
      if (given_.finish) given_.finish(plain);
      focus = focus_of(schedule, given_.run, plain);
      focus.is_exclusive = omits_history(schedule);
    }
    Recording run = record_run(schedule, options, until, /*with_picture=*/true, focus);
    tracer.add_to(run.record);
    if (given_.finish) given_.finish(run.record);
    run.summary.failures = summary_of(run.record).failures;
    for (const Explanation::Failure& each : run.summary.failures)
      run.summary.symptoms[each.name] =
          why::symptom_of(schedule_, run.record, each, run.violation(each.name)).at;
    return run;
  }

  // A reseeded run has to be the original run up to its event.
  [[nodiscard]] Schedule base_of(const Task& task) const {
    if (task.left_out.empty() || task.variant.weather != 0) return schedule_;
    std::vector<bool> is_late;
    is_late.reserve(schedule_.timeline.size());
    for (const Step& step : schedule_.timeline) is_late.push_back(has(task.left_out, step.label));
    return without_steps(schedule_, is_late);
  }

  [[nodiscard]] Summary run_one(const Task& task) const {
    RunOptions options = given_.run;
    const bool is_changed =
        !task.variant.without.empty() || task.variant.weather != 0 || !task.left_out.empty();
    if (is_changed && !capabilities_of(schedule_).is_predictable)
      options.ends_at_violation_of = task.failure.name;
    return run_variant(base_of(task), task.variant, task.original, options, given_.finish);
  }

  [[nodiscard]] Explanation::Contrast contrast(const Task& task) const {
    RunOptions options = given_.run;
    const std::optional<FreshWeather> weather = weather_of(schedule_, task.variant);
    options.weather = weather ? &*weather : nullptr;
    options.has_controls = false;
    Recording twin =
        record_run(schedule_of(base_of(task), task.variant, task.original, task.labels), options,
                   task.failure.at);
    twin.summary.pinned = task.labels;
    return contrast_of({.original = *kept_, .twin = twin}, task.failure, task.variant.without);
  }

  const Schedule& schedule_;
  const ExplainOptions& given_;
  std::shared_ptr<const Recording> kept_;  // A Work has to be copyable.
};

Work Lab::work_on(const Schedule& schedule, const ExplainOptions& options) {
  return [bench = Bench(schedule, options)](ByteView bytes) mutable {
    return encode(bench.work(decode<Task>(bytes).value()));
  };
}

Lab::Lab(const Schedule& schedule, const ExplainOptions& options)
    : options_(options),
      limit_(limit_of(options.time_max)),
      workers_({.count = options.jobs}, work_on(schedule, options)),
      keeper_({}, work_on(schedule, options)) {
  original_ = ask({.kind = Task::Kind::original}).summary;
  if (original_.find("crash") != nullptr) locate_crash(schedule.limits.events);
}

// A run that kills its process leaves no record. The longest beginning of it that survives does.
void Lab::locate_crash(std::uint64_t events_max) {
  announce("locating the crash");
  std::uint64_t lives = 0;
  for (std::uint64_t dies = events_max; dies - lives > 1;) {
    const std::uint64_t middle = lives + (dies - lives) / 2;
    (ask({.variant = {.events_max = middle}}).summary.digest.empty() ? dies : lives) = middle;
  }
  if (lives == 0 || stopped_) return;
  survives_ = lives;
  const Summary before = ask({.kind = Task::Kind::original}).summary;
  if (stopped_) return;
  original_.fired = before.fired;
  original_.end = before.end;
  original_.failures.front().at = before.end;
  original_.failures.front().event = lives + 1;
}

// When the time is over, the keeper may still answer from its recording for a moment.
bool Lab::must_stop(bool needs_run) {
  constexpr Duration kLastAnswer = 4s;
  if (has_no_process() || Workers::out_of_memory_count() != 0 ||
      (options_.stop && options_.stop())) {
    is_out_of_time_ = false;
    return stopped_ = true;
  }
  if (!stopped_ && limit_.is_over_for_reports()) stopped_ = is_out_of_time_ = true;
  return stopped_ && (needs_run || !is_out_of_time_ || limit_.is_over(kLastAnswer));
}

void Lab::ask(const std::vector<Task>& tasks, const std::function<void(std::size_t, Reply)>& take) {
  using Kind = Task::Kind;
  if (tasks.empty()) return;
  const Kind kind = tasks.front().kind;
  Workers& workers = kind >= Kind::original ? keeper_ : workers_;
  const bool needs_run = !is_recorded_ || (kind != Kind::chain && kind != Kind::subject);
  std::size_t next = 0;
  while (next < tasks.size() || workers.open() != 0) {
    if (must_stop(needs_run)) return workers.abandon();
    if (kind >= Kind::original) is_recorded_ = false;
    for (; next < tasks.size() && workers.open() < std::size_t{2} * workers.count(); ++next) {
      Task task = tasks[next];
      task.original = original_;
      task.failure = failure_;
      task.survives = survives_;
      task.left_out = left_out_;
      workers.submit(next, encode(task));
    }
    if (options_.progress) options_.progress(doing_, runs_);
    const std::optional<Workers::Answer> answer = workers.next(kTick);
    if (!answer) continue;
    if (answer->death) {
      ++runs_;
      const Trial trial = trial_of(0, *answer->death);
      const Explanation::Failure failure{.name = trial.signatures.front().what,
                                         .says = trial.broke.front()};
      take(answer->task, {.summary = {.failures = {failure}, .verdict_says = trial.says}});
      continue;
    }
    Reply reply = decode<Reply>(answer->reply).value();
    runs_ += reply.runs;
    is_recorded_ = is_recorded_ || kind >= Kind::repeat;
    take(answer->task, std::move(reply));
  }
}

Lab::Reply Lab::ask(const Task& task) {
  Reply out;
  ask({task}, [&out](std::size_t, Reply reply) { out = std::move(reply); });
  return out;
}

bool Lab::repeats() {
  Summary again;
  if (!original_.digest.empty()) again = ask({.kind = Task::Kind::repeat}).summary;
  // The run kills its process, or the recording does.
  if (again.digest.empty()) again = ask({}).summary;
  return stopped_ || (again.digest == original_.digest && again.find(failure_.name) != nullptr);
}

TreeSet<std::string> Lab::key_of(const Labels& steps) const {
  const Labels early = except(steps, left_out_);
  return {early.begin(), early.end()};
}

std::optional<Explanation::Outcome> Lab::recall(const Labels& steps) const {
  const TreeSet<std::string> key = key_of(steps);
  if (key.empty()) return outcome_of(original_, original_, failure_.name);
  const auto found = known_.find(key);
  return found == known_.end() ? std::nullopt : std::optional(found->second);
}

bool Lab::leave_out(const Labels& late_steps) {
  CHECK_THAT(known_.empty());
  left_out_ = late_steps;
  const Summary run = ask({}).summary;
  const Explanation::Failure* const again = run.find(failure_.name);
  if (again == nullptr || again->at != failure_.at) left_out_.clear();
  return !left_out_.empty();
}

std::vector<Explanation::Outcome> Lab::outcomes(const std::vector<Variant>& variants) {
  std::vector<Explanation::Outcome> out(variants.size());
  std::vector<Task> tasks;
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < variants.size(); ++i) {
    if (const auto known = variants[i].weather == 0 ? recall(variants[i].without) : std::nullopt) {
      out[i] = *known;
    } else {
      tasks.push_back({.variant = variants[i]});
      places.push_back(i);
    }
  }
  ask(tasks, [&](std::size_t task, const Reply& reply) {
    const std::size_t i = places[task];
    out[i] = outcome_of(reply.summary, original_, failure_.name);
    if (variants[i].weather == 0) known_[key_of(variants[i].without)] = out[i];
  });
  return out;
}

Explanation::Outcome Lab::without(const Labels& steps) {
  return outcomes({Variant{.without = steps}}).front();
}

std::vector<EventTold> Lab::tell(const std::vector<std::uint64_t>& events) {
  std::vector<EventTold> out = ask({.kind = Task::Kind::tell, .events = events}).told;
  out.resize(events.size());
  return out;
}

Explanation::Chain Lab::chain(const Labels& causes, const std::vector<Labels>& minimal_sets) {
  return ask({.kind = Task::Kind::chain, .labels = causes, .minimal_sets = minimal_sets}).chain;
}

MomentSubject Lab::moment_subject() {
  return ask({.kind = Task::Kind::subject}).subject;
}

std::vector<ObservedCopy> Lab::probe(const Key& key, const std::vector<MonotonicTime>& instants) {
  std::vector<Task> tasks;
  tasks.reserve(instants.size());
  for (const MonotonicTime at : instants)
    tasks.push_back({.kind = Task::Kind::probe, .key = key, .at = at});
  std::vector<ObservedCopy> out;
  ask(tasks, [&out](std::size_t /*task*/, const Reply& reply) {
    out.insert(out.end(), reply.copies.begin(), reply.copies.end());
  });
  return out;
}

Explanation::Contrast Lab::contrast(const Variant& twin, const Labels& pinned) {
  return ask({.kind = Task::Kind::contrast, .variant = twin, .labels = pinned}).contrast;
}

}  // namespace rejoin::sim::explaining
