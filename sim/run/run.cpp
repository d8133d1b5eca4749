#include "sim/run/run.hpp"

#include <algorithm>
#include <memory>
#include <optional>

#include "model/unmet.hpp"
#include "sim/invariants/judges.hpp"
#include "sim/kernel/network/network.hpp"
#include "sim/run/observers/activity.hpp"
#include "sim/run/observers/coverage.hpp"
#include "sim/run/observers/event_recorder.hpp"
#include "sim/run/observers/phase_watch.hpp"
#include "sim/run/observers/recorder.hpp"
#include "sim/run/systems/cluster.hpp"
#include "sim/run/timeline/last_phase.hpp"
#include "sim/run/timeline/timeline.hpp"
#include "sim/run/verdict.hpp"

namespace rejoin::sim {

namespace {

std::string sync_name(const SyncOptions& sync) {
  std::string out;
  for (const SyncOptions::Mechanism& mechanism : sync.mechanisms) {
    out += (out.empty() ? "" : "+") + mechanism.name;
  }
  return out.empty() ? "none" : out;
}

RunRecord describe_run(const Schedule& schedule) {
  RunRecord record;
  record.scenario = schedule.name;
  record.file = schedule.file;
  record.about = schedule.about;
  record.seed = schedule.seed;
  record.profile = schedule.profile;
  record.sync = sync_name(schedule.node.sync);
  record.versions = to_name(schedule.node.store.versions);
  record.system = words_of(schedule.cluster.system);
  record.nodes = schedule.cluster.nodes;
  record.partitions = schedule.node.partitioning.partitions;
  record.replication = schedule.node.partitioning.replication;
  return record;
}

std::string_view phase_of(const World& world) {
  if (world.leader().is_none()) return "electing";
  const auto any = [&world](auto is) {
    return std::any_of(world.nodes().begin(), world.nodes().end(),
                       [&is](const auto& item) { return is(item.second); });
  };
  if (any([](const ShadowNode& node) { return node.up && !node.repairing.empty(); })) {
    return "repairing";
  }
  if (any([](const ShadowNode& node) { return node.up && !node.member; })) return "joining";
  if (any([](const ShadowNode& node) { return !node.up && node.member; })) return "member down";
  return "steady";
}

// One run: facts flow from the kernel to the judges (whose world is the shadow of the cluster), to
// the recorder and to the timeline, which acts on the kernel.
class Runner final : public KernelListener, public TimelineListener {
 public:
  Runner(const Schedule& schedule, const RunOptions& options)
      : schedule_(schedule),
        system_(system_of(schedule)),
        options_(options),
        record_(describe_run(schedule)),
        events_(options.events == nullptr
                    ? nullptr
                    : std::make_unique<EventRecorder>(*options.events, options.trace)),
        coverage_(options.reached == nullptr ? std::nullopt
                                             : std::optional<Coverage>(std::in_place, schedule)),
        watch_(options.sightings == nullptr
                   ? nullptr
                   : std::make_unique<PhaseWatch>(schedule, options.guides, *options.sightings)),
        kernel_({.seed = schedule.seed,
                 .fifo = schedule.fifo,
                 .network = schedule.network,
                 .topology = schedule.topology,
                 .host = schedule.host,
                 .disk = schedule.disk,
                 .dispatching = options.dispatch ? &options.dispatch->under_way : nullptr},
                *this, trace()),
        judges_(system_->shape(), invariants_to_check(schedule), schedule.check_params),
        recorder_(schedule, judges_.world(), record_,
                  {.events = events_.get(),
                   .unexplained = options.unexplained,
                   .verdict_only = options.verdict_only &&
                                   (!options.expectations || schedule.expect.metrics.empty())}),
        timeline_(schedule, kernel_, judges_.world(), *this),
        last_phase_(schedule, kernel_, judges_.world(), timeline_),
        activity_(schedule, record_) {
    if (options.dispatch != nullptr) options.dispatch->kernel = &kernel_;
    if (events_ != nullptr) {
      events_->attach(kernel_, judges_.world(), schedule.cluster.clients);
    }
  }
  ~Runner() override {
    if (options_.dispatch != nullptr) *options_.dispatch = {};
  }
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  RunRecord run() {
    if (options_.weather != nullptr) kernel_.change_weather(*options_.weather);
    build_cluster(kernel_, *system_, schedule_,
                  options_.dispatch == nullptr ? nullptr : &options_.dispatch->under_way);
    // Clients start at the first instant, in whatever order; steps ask something of them.
    while (!clients_are_up() && kernel_.step()) {}
    timeline_.begin();
    End end = play();
    if (end == End::settled) end = settle();
    finish(end);
    return std::move(record_);
  }

  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& told) override {
    recorder_.before_fact(at, source, told);
    // The history that is kept is the one that is judged.
    const Fact& fact = judges_.on_fact(at, event, source, told);
    if (events_ != nullptr) events_->after_fact(at, source, fact);
    recorder_.on_fact(at, source, fact);
    if (coverage_) coverage_->watch(at, source, fact, judges_.world());
    if (watch_) watch_->watch(at, source, fact, judges_.world());
    last_phase_.on_fact(source, fact);
    activity_.on_fact(at, fact);
    timeline_.on_fact(at, source, fact);
  }
  void on_control(std::uint64_t id) override { timeline_.on_control(id); }
  void on_fired(std::size_t step) override {
    if (options_.phases != nullptr) phase_ = phase_of(judges_.world());
    const Step& fired = schedule_.timeline[step];
    if (const auto* inject = watch_ ? std::get_if<action::Inject>(&fired.action) : nullptr) {
      watch_->before_strike(*inject, {schedule_, kernel_, judges_.world(), fired.label});
    }
    recorder_.on_step_fired(step, kernel_.now());
  }
  void on_completed(std::size_t step) override { recorder_.on_step_completed(step, kernel_.now()); }
  void on_expired(std::size_t step) override { recorder_.on_step_expired(step, kernel_.now()); }
  void on_injected(std::size_t step, const std::string& says, const Injection& injection) override {
    recorder_.on_step_injected(step, says, injection);
    const auto& inject = std::get<action::Inject>(schedule_.timeline[step].action);
    activity_.on_injected(kernel_.now(), inject, injection);
    if (injection.touched == 0) return;
    if (watch_) watch_->after_strike(inject, kernel_.now());
    if (options_.phases != nullptr) ++(*options_.phases)[inject.fault][std::string(phase_)];
  }

 private:
  [[nodiscard]] TraceSink* trace() {
    const bool is_traced = events_ != nullptr || options_.trace != nullptr;
    if (watch_ && watch_->wants_messages() && !is_traced) return watch_.get();
    return events_ != nullptr && options_.messages ? events_.get() : options_.trace;
  }

  [[nodiscard]] bool clients_are_up() const {
    for (std::uint32_t c = 1; c <= schedule_.cluster.clients; ++c) {
      if (!kernel_.is_up(client_address(ClientId(c)))) return false;
    }
    return true;
  }

  [[nodiscard]] bool within_bounds() const {
    return kernel_.events() < schedule_.limits.events &&
           kernel_.next_event_at().time_since_epoch() <= schedule_.limits.virtual_time;
  }

  // Nothing but news, or the time passing `until`, gives a reason to look up from the events.
  [[nodiscard]] bool step_to_news(MonotonicTime until) {
    const Limits& limits = schedule_.limits;
    return kernel_.step_to_news(std::min(until, MonotonicTime(limits.virtual_time)), limits.events);
  }

  [[nodiscard]] End bound() const {
    return kernel_.events() < schedule_.limits.events ? End::out_of_time : End::out_of_events;
  }

  // Until the timeline is done, or waits in vain.
  End play() {
    const Duration patience = schedule_.limits.patience;
    MonotonicTime patient{};
    while (!timeline_.done()) {
      if (kernel_.now() >= patient) {
        if (timeline_.stuck(kernel_.now(), patience)) break;
        patient = timeline_.patient_until(kernel_.now(), patience);
      }
      if (step_to_news(patient)) continue;
      if (!within_bounds()) return bound();
      if (!kernel_.step()) break;
    }
    return End::settled;
  }

  End settle() {
    timeline_.dismiss();
    last_phase_.begin();
    const MonotonicTime until = kernel_.now() + schedule_.limits.settle;
    while (true) {
      if (step_to_news(std::min(until, last_phase_.quiet_at()))) continue;
      const MonotonicTime next = kernel_.next_event_at();
      if (next > until || (next > last_phase_.quiet_at() && last_phase_.is_over())) break;
      if (!within_bounds()) return bound();
      if (!kernel_.step()) break;
    }
    return End::settled;
  }

  void finish(End end) {
    note_unfired();
    last_phase_.finish(record_);
    activity_.finish();
    judges_.at_end(kernel_.now(), kernel_.events(),
                   {.reach = [this](NodeId a, NodeId b) { return last_phase_.can_talk(a, b); },
                    .rebalance_delay = schedule_.node.partitioning.rebalance_delay});
    for (std::size_t step = 0; step < schedule_.timeline.size(); ++step) {
      recorder_.on_step_did(step, timeline_.done_by(step));
    }
    recorder_.finish(kernel_);
    // What reads before it writes was told of later than it began.
    const auto is_earlier = [](const Operation& a, const Operation& b) {
      return a.invoked < b.invoked;
    };
    if (!std::ranges::is_sorted(record_.history, is_earlier))
      std::ranges::stable_sort(record_.history, is_earlier);
    if (coverage_) *options_.reached = coverage_->finish(kernel_.traffic());
    if (watch_) watch_->finish(kernel_);
    if (events_ != nullptr) events_->finish(kernel_.now());
    record_.violations = judges_.violations();
    // That a program failed explains what came after it.
    if (std::any_of(record_.violations.begin(), record_.violations.end(),
                    [](const Violation& each) { return each.invariant == "programs-behave"; })) {
      std::stable_sort(record_.violations.begin(), record_.violations.end(),
                       [](const Violation& a, const Violation& b) { return a.at < b.at; });
    }
    record_.judged = judges_.judged();
    record_.unjudged = judges_.unjudged();
    record_.digest = kernel_.digest();
    record_.virtual_end = kernel_.now();
    record_.events = kernel_.events();
    judge(schedule_, end, options_.expectations, record_);
    activity_.withdraw_excuses_of_nemesis();
  }

  // What the first of them waits for, and how much of the schedule was played without it: an edit
  // of the code may have taken away what a saved schedule is anchored to.
  void note_unfired() {
    const std::vector<std::size_t> unfired = timeline_.unfired();
    const std::size_t all = schedule_.timeline.size();
    for (const std::size_t step : unfired) {
      const Step& what = schedule_.timeline[step];
      record_.unfired.push_back(what.label);
      std::string says =
          unmet::kNeverFired.text({what.label, what.where.empty() ? "" : " (" + what.where + ")"});
      if (step == unfired.front()) {
        says += ": " + std::string(why_unfired(what.trigger)) + "; " +
                std::to_string(all - unfired.size()) + " of " + std::to_string(all) +
                " steps were applied";
      }
      record_.unmet.push_back(std::move(says));
    }
  }

  [[nodiscard]] static std::string_view why_unfired(const Trigger& trigger) {
    if (std::holds_alternative<trigger::When>(trigger)) return "what it waits for did not happen";
    if (std::holds_alternative<trigger::Quiet>(trigger)) return "it was never quiet for that long";
    return "what comes before it did not end";
  }

  const Schedule& schedule_;
  const std::unique_ptr<System> system_;
  const RunOptions& options_;
  RunRecord record_;
  std::unique_ptr<EventRecorder> events_;  // null: nobody wants them
  std::optional<Coverage> coverage_;       // none: nobody asks
  std::unique_ptr<PhaseWatch> watch_;      // null: likewise
  Kernel kernel_;
  Judges judges_;
  Recorder recorder_;
  Timeline timeline_;
  LastPhase last_phase_;
  Activity activity_;
  std::string_view phase_;  // in which the step that strikes fired
};

}  // namespace

RunRecord run(const Schedule& schedule, const RunOptions& options) {
  return Runner(schedule, options).run();
}

}  // namespace rejoin::sim
