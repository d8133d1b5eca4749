#include "sim/rerun/recording.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/random.hpp"
#include "sim/builtin/scaling/model.hpp"
#include "sim/rerun/checked_run.hpp"

namespace rejoin::sim::explaining {
namespace {

// A causal log that also lists the events.
class Scribe final : public CausalLog {
 public:
  Scribe(const Schedule& schedule, const Scope& scope, TraceSink* next)
      : CausalLog(schedule, scope),
        step_events(schedule.timeline.size()),
        next_(next),
        events_max_(scope.has_data_facts ? Recording::kEventsMax : 0) {}

  void on_event(const TraceEvent& event) override {
    if (next_ != nullptr) next_->on_event(event);
    CausalLog::on_event(event);
    // The timeline numbers its controls by step; a step that looks several times fires at the last.
    const bool is_control = event.kind == EventKind::control;
    if (is_control && event.id < step_events.size()) step_events[event.id] = event.event;
    if (events.size() == events_max_) return;
    events.push_back({.at = event.at,
                      .kind = event.kind,
                      .host = event.host,
                      .content = mix(hash64(event.payload), event.from.value)});
  }
  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& fact) override {
    if (next_ != nullptr) next_->on_fact(at, event, source, fact);
    CausalLog::on_fact(at, event, source, fact);
  }

  std::vector<Recording::Event> events;
  std::vector<std::uint64_t> step_events;

 private:
  TraceSink* next_;  // gets events and facts too; may be null
  std::size_t events_max_;
};

}  // namespace

MonotonicTime Recording::time_of(std::uint64_t event) const {
  if (event == 0 || events.empty()) return {};
  return events[std::min<std::size_t>(event, events.size()) - 1].at;
}

const Violation* Recording::violation(const std::string& name) const {
  const auto found = algo::find(record.violations, name, &Violation::invariant);
  return found == record.violations.end() ? nullptr : &*found;
}

const Operation* Recording::operation(RequestId id) const {
  const auto found = algo::find(record.history, id, &Operation::id);
  // The history has no preloaded writes, and that of a long run none of a workload.
  return found == record.history.end() ? log->world().find_write(id) : &*found;
}

Recording record_run(const Schedule& schedule, RunOptions options, MonotonicTime until,
                     bool with_picture, const Focus& focus) {
  Recording out;
  out.schedule = schedule;
  // A scaled run simulates a smaller model of its schedule, and the log has to follow that.
  const std::optional<Schedule> model =
      schedule.preload.scale > 1 ? std::optional(scaled_down(schedule)) : std::nullopt;
  const CausalLog::Scope scope{
      .keys = focus.is_exclusive ? std::optional(focus.keys) : std::nullopt,
      .preloaded = focus.keys,
      .facts_until = until,
      .has_data_facts = with_picture};
  auto scribe = std::make_unique<Scribe>(model ? *model : schedule, scope, options.trace);
  scribe->attach(options);
  if (with_picture) options.events = &out.pictured;
  if (capabilities_of(schedule).reports_internals)
    out.provenance = std::make_unique<Provenance>(focus.periods);
  options.provenance = out.provenance.get();
  out.record = checked_run(schedule, options);
  focus.complete(out.record);
  out.events = std::move(scribe->events);
  out.summary = summary_of(out.record);
  for (std::size_t step = 0; step < schedule.timeline.size(); ++step) {
    const auto fired = out.summary.fired.find(schedule.timeline[step].label);
    if (fired != out.summary.fired.end()) fired->second.event = scribe->step_events[step];
  }
  out.log = std::move(scribe);
  return out;
}

FailureCause cause_in(const Recording& run, const Explanation::Failure& failure,
                      const std::vector<Labels>& minimal_sets) {
  return why::diagnose({run.schedule, run.record, run.log.get(), run.provenance.get(), minimal_sets,
                        &told, told_event(run, failure.event)},
                       failure, run.violation(failure.name));
}

}  // namespace rejoin::sim::explaining
