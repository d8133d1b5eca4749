#include "sim/explore/explain/recording.hpp"

#include <algorithm>

#include "model/random.hpp"
#include "sim/run/why.hpp"

namespace rejoin::sim::explaining {
namespace {

class Scribe final : public TraceSink {
 public:
  Scribe(Recording& into, std::size_t steps, MonotonicTime until, TraceSink* next)
      : into_(into), step_events_(steps), until_(until), next_(next) {}

  void on_event(const TraceEvent& event) override {
    if (next_ != nullptr) next_->on_event(event);
    // The timeline numbers its controls by step; a step that looks several times fires at the last.
    const bool is_control = event.kind == EventKind::control;
    if (is_control && event.id < step_events_.size()) step_events_[event.id] = event.event;
    if (into_.events.size() == Recording::kEventsMax) return;
    into_.events.push_back({.at = event.at,
                            .kind = event.kind,
                            .host = event.host,
                            .content = mix(hash64(event.payload), event.from.value)});
  }
  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& fact) override {
    if (next_ != nullptr) next_->on_fact(at, event, source, fact);
    if (at > until_) return;
    std::string who;
    if (!source.client.is_none()) who = to_name(source.client);
    if (!source.node.is_none()) who = (source.twin ? "twin of " : "") + to_name(source.node);
    if (into_.facts.size() == Recording::kFactsMax) into_.facts.pop_front();
    into_.facts.push_back({.at = at, .event = event, .who = std::move(who), .fact = fact});
  }
  // RunEvents have the messages.
  void on_send(MonotonicTime, std::uint64_t, Address, Address, ByteView, const Tag&) override {}
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&, DropReason) override {}

  [[nodiscard]] std::uint64_t event_of(std::size_t step) const { return step_events_[step]; }

 private:
  Recording& into_;
  std::vector<std::uint64_t> step_events_;
  MonotonicTime until_;
  TraceSink* next_;  // gets events and facts too; may be null
};

}  // namespace

MonotonicTime Recording::time_of(std::uint64_t event) const {
  if (event == 0 || events.empty()) return {};
  return events[std::min<std::size_t>(event, events.size()) - 1].at;
}

const Violation* Recording::violation(const std::string& name) const {
  const auto found = std::ranges::find(record.violations, name, &Violation::invariant);
  return found == record.violations.end() ? nullptr : &*found;
}

const Operation* Recording::operation(RequestId id) const {
  const auto found = std::ranges::find(record.history, id, &Operation::id);
  return found == record.history.end() ? nullptr : &*found;
}

Recording record_run(const Schedule& schedule, RunOptions options, MonotonicTime until) {
  Recording out;
  Scribe scribe(out, schedule.timeline.size(), until, options.trace);
  std::vector<WrongRead> wrong;
  options.trace = &scribe;
  options.events = &out.pictured;
  options.unexplained = &wrong;
  out.record = run(schedule, options);
  // Its replay would have the original weather.
  if (options.weather == nullptr) explain(schedule, options, wrong, out.record);
  out.summary = summary_of(out.record);
  for (std::size_t step = 0; step < schedule.timeline.size(); ++step) {
    const auto fired = out.summary.fired.find(schedule.timeline[step].label);
    if (fired != out.summary.fired.end()) fired->second.event = scribe.event_of(step);
  }
  return out;
}

}  // namespace rejoin::sim::explaining
