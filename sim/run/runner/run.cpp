#include "sim/run/run.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/text/listing.hpp"
#include "model/unmet.hpp"
#include "sim/invariants/judges.hpp"
#include "sim/kernel/network/network.hpp"
#include "sim/kernel/resident.hpp"
#include "sim/run/causes/provenance.hpp"
#include "sim/run/metrics/cluster_metrics.hpp"
#include "sim/run/observers/activity.hpp"
#include "sim/run/observers/command_watch.hpp"
#include "sim/run/observers/event_recorder.hpp"
#include "sim/run/observers/incidents.hpp"
#include "sim/run/observers/outages.hpp"
#include "sim/run/observers/phase_tracker.hpp"
#include "sim/run/observers/recorder.hpp"
#include "sim/run/observers/rejected_replies.hpp"
#include "sim/run/observers/sampler.hpp"
#include "sim/run/reads/inspector.hpp"
#include "sim/run/recovery/final_reads.hpp"
#include "sim/run/recovery/last_phase.hpp"
#include "sim/run/runner/attempts.hpp"
#include "sim/run/systems/builtin/costs.hpp"
#include "sim/run/systems/builtin/expired_writes.hpp"
#include "sim/run/systems/cluster.hpp"
#include "sim/run/systems/machine_view.hpp"
#include "sim/run/systems/scaling/estimates.hpp"
#include "sim/run/systems/scaling/model.hpp"
#include "sim/run/systems/scaling/weights.hpp"
#include "sim/run/timeline/setup.hpp"
#include "sim/run/timeline/start_wait.hpp"
#include "sim/run/timeline/timeline.hpp"
#include "sim/run/verdict/accounting.hpp"
#include "sim/run/verdict/anomalies.hpp"
#include "sim/run/verdict/check_counts.hpp"
#include "sim/run/verdict/expectations.hpp"
#include "sim/run/verdict/guarantees.hpp"
#include "sim/run/verdict/verdict.hpp"

namespace rejoin::sim {

namespace {

std::string sync_name(const SyncOptions& sync) {
  return sync.mechanisms.empty() ? "none"
                                 : join(sync.mechanisms, "+", &SyncOptions::Mechanism::name);
}

RunRecord describe_run(const Schedule& schedule, const System& system) {
  RunRecord record;
  record.scenario = schedule.name;
  record.file = schedule.file;
  record.about = schedule.about;
  record.seed = schedule.seed;
  record.profile = schedule.profile;
  if (system.has_leaders()) record.replicate = schedule.node.replication.name;
  record.sync = sync_name(schedule.node.sync);
  record.versions = to_name(schedule.node.store.versions);
  record.system = words_of(schedule.cluster.system);
  record.nodes = schedule.cluster.nodes;
  record.partitions = schedule.node.partitioning.partitions;
  record.replication = schedule.node.partitioning.replication;
  return record;
}

// One run. Facts flow from the kernel to the checkers, which keep the shadow state, then to the
// observers, and then to the timeline, which acts on the kernel.
class Runner final : public KernelListener {
 public:
  Runner(const Schedule& schedule, const System& system, const RunOptions& options,
         const Schedule* full_size = nullptr)
      : schedule_(schedule),
        full_size_(full_size),
        system_(&system),
        options_(options),
        record_(describe_run(schedule, system)),
        judges_(system_->shape(),
                invariants_to_check(schedule, *system_, system_->promises({}),
                                    /*with_workloads=*/false),
                schedule.check_params, workloads_of(schedule)),
        view_{.schedule = schedule, .kernel = kernel_, .world = judges_.world(), .system = system_},
        activity_(view_, record_),
        guarantees_(view_, *system_),
        anomalies_(judges_.world()),
        events_(options.events == nullptr
                    ? nullptr
                    : std::make_unique<EventRecorder>(view_, *options.events, options.messages)),
        recorder_(view_, options, record_, events_.get()),
        kernel_({.seed = schedule.seed,
                 .fifo = schedule.fifo,
                 .network = system_->network(schedule.network),
                 .topology = schedule.topology,
                 .host = schedule.host,
                 .disk = schedule.disk,
                 .dispatching = options.dispatch ? &options.dispatch->under_way : nullptr,
                 .has_sized_values = !schedule.preload.empty(),
                 .weigh = full_size == nullptr ? nullptr : message_weigher(*full_size)},
                *this, add_observers()),
        machines_(view_, kernel_),
        setup_(schedule, kernel_, judges_.world()),
        timeline_(schedule, kernel_, judges_.world(), observers_),
        last_phase_(view_, kernel_, timeline_, aftermath_) {
    observers_.add(last_phase_);
    observers_.add(commands_);
    if (FinalReads::are_retried(schedule)) final_reads_.emplace(schedule, kernel_, timeline_);
    aftermath_.reach = [this](NodeId a, NodeId b) { return last_phase_.can_talk(a, b); };
    aftermath_.schedule = &schedule;
    aftermath_.machines = &machines_;
    observers_.add(machines_);
    system_->describe_timing(aftermath_);
    for (const auto& [node, capacity] : schedule.cluster.capacities) {
      if (capacity == 0) aftermath_.without_data.push_back(node);
    }
    aftermath_.is_cut = [this](NodeId from, NodeId to) {
      return kernel_.network().is_cut(kernel_.address_of(from), kernel_.address_of(to));
    };
    aftermath_.syncs_late = schedule.node.store.fsync != Duration::zero();
    aftermath_.sync_period = schedule.node.store.fsync;
    aftermath_.has_faults = [this] { return timeline_.has_faults(); };
    aftermath_.logs_first = system_->has_groups();
    aftermath_.election = schedule.node.raft.election.max;
    if (ClusterSlot* const cluster = system.cluster_slot()) add_inspector(*cluster);
    judges_.inform(aftermath_);
    judges_.set_arbiter(std::bind_front(&GuaranteeScope::rule, &guarantees_));
    if (options.dispatch != nullptr) options.dispatch->kernel = &kernel_;
  }
  ~Runner() override {
    if (ClusterSlot* const cluster = system_->cluster_slot()) cluster->awaits_exit = {};
    if (options_.dispatch != nullptr) *options_.dispatch = {};
  }
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  RunRecord run() {
    observers_.notify(&RunObserver::on_start, view_);
    if (options_.weather != nullptr) kernel_.change_weather(*options_.weather);
    build_cluster(kernel_, *system_, schedule_,
                  options_.dispatch == nullptr ? nullptr : &options_.dispatch->under_way);
    if (options_.provenance != nullptr) system_->ask_for_reasons();
    if (sampler_) sampler_->begin();
    // Clients start at the first instant, in whatever order; steps ask something of them.
    while (!clients_are_up() && kernel_.step()) {}
    End end = has_setup_phase(schedule_.cluster) ? set_up() : await_start();
    if (end == End::settled) {
      timeline_.begin(record_.setup_time);
      end = play();
    }
    if (end == End::settled && !timeline_.has_diverged()) end = recover();
    if (!must_restart()) finish(end);
    return std::move(record_);
  }

  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& told) override {
    check_counts_.before_checks(timeline_);
    if (kAuditFacts.contains(told.index())) {
      if (const auto* const wait = std::get_if<fact::Waiting>(&told))
        return options_.provenance->waits.push_back({*wait, at, source.node});
      if (!options_.verdict_only && is_any<fact::DiskHarmed>(told))
        outages_.after_fact(at, source, told);
      judges_.on_fact(at, event, source, told);
      if (const auto* const expired = std::get_if<fact::RequestExpired>(&told))
        expired_writes_.absorb(at, source, *expired);
      if (is_any<fact::PassScheduled>(told)) {
        last_phase_.after_fact(at, source, told);
        check_counts_.on_pass_scheduled(at, source);
      }
      return;
    }
    // A retry that was given up may end while the replicas are read.
    if (final_reads_ && final_reads_->takes(told)) return;
    const Fact& fact = judge_fact(at, event, source, told);
    timeline_.on_fact(at, source, fact);
    if (RecoveryProgress* const progress = last_phase_.progress())
      progress->on_fact(at, source, fact);
    if (const auto* const failed = std::get_if<fact::ProgramFailed>(&fact)) {
      const ClusterState* const state = system_->cluster_state();
      is_aborted_ = is_aborted_ || stops_early_ || must_restart() ||
                    (state != nullptr && state->ends_run()) || source.node.is_none() ||
                    capabilities_of(schedule_).reports_internals;
      if (setup_.is_under_way()) setup_.on_failure(source, *failed);
    }
  }
  void on_control(std::uint64_t id) override {
    if (id >= Prober::kFirstControl) {
      inspector_->on_control(id);
      is_aborted_ = is_aborted_ || (stops_early_ && inspector_->has_false_claim());
      return;
    }
    setup_.is_under_way() ? setup_.on_control(id) : timeline_.on_control(id);
  }
  void on_repair_sent(Address from, Address to, ByteView frame, const Tag& tag,
                      std::uint64_t bytes) override {
    if (costs_) costs_->ledger().on_sent(from, to, frame, tag, bytes);
  }

 private:
  // The history that is kept is the one that is judged.
  const Fact& judge_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
                         const Fact& told) {
    recorder_.before_fact(at, source, told);
    const Fact& fact = judges_.on_fact(at, event, source, told);
    observers_.after_fact(at, source, fact);
    return fact;
  }

  // Returns the trace that they need from the kernel, which does not exist yet.
  TraceSink* add_observers() {
    if (options_.trace != nullptr) observers_.add_trace(*options_.trace);
    observers_.add(activity_);  // First, because its on_end completes the record.
    if (events_) observers_.add(*events_);
    observers_.add(recorder_);
    observers_.add(rejected_replies_);
    if (!options_.verdict_only) observers_.add(outages_);  // before the incidents, which read them
    if (options_.provenance != nullptr) observers_.add(*options_.provenance);
    observers_.add(anomalies_);
    observers_.add(check_counts_);
    if (!options_.verdict_only && capabilities_of(schedule_).reports_internals) {
      observers_.add(cluster_metrics_.emplace(view_));
      if (options_.incidents) observers_.add(incidents_.emplace(view_, record_));
      if (options_.costs || Costs::are_needed_by(schedule_))
        observers_.add(costs_.emplace(view_, *system_));
    }
    if (options_.measurements != nullptr && !options_.measurements->empty()) {
      observers_.add(sampler_.emplace(view_, *options_.measurements));
    }
    if (options_.phases || options_.reached || options_.sightings) {
      phases_ = std::make_unique<PhaseTracker>(view_, options_);
      if (options_.sightings && options_.guides) {
        features_ = feature_observer(view_, *phases_, *options_.sightings);
        observers_.add(*features_);
      }
      observers_.add(*phases_);
    }
    for (RunObserver* each : options_.observers) observers_.add(*each);
    return observers_.trace();
  }

  void add_inspector(ClusterSlot& cluster) {
    observers_.add(inspector_.emplace(cluster, kernel_, judges_.world(), aftermath_.has_faults));
    timeline_.set_inspector(*inspector_);
    cluster.awaits_exit = [this](NodeId node) { return timeline_.awaits_exit(node); };
    aftermath_.repair_claims = inspector_->claims();
    stops_early_ = has_rounds(schedule_) && schedule_.expect.violates.empty();
  }

  [[nodiscard]] bool clients_are_up() const {
    for (std::uint32_t c = 1; c <= schedule_.cluster.clients; ++c) {
      if (!kernel_.is_up(client_address(ClientId(c)))) return false;
    }
    return true;
  }

  [[nodiscard]] bool within_bounds() const {
    return kernel_.events() < events_max_ &&
           kernel_.next_event_at().time_since_epoch() <= time_max_;
  }

  // Nothing but news, or the time passing `until`, gives a reason to look up from the events.
  [[nodiscard]] bool step_to_news(MonotonicTime until) {
    return kernel_.step_to_news(std::min(until, MonotonicTime(time_max_)), events_max_);
  }

  [[nodiscard]] End bound() const {
    return kernel_.events() < events_max_ ? End::out_of_time : End::out_of_events;
  }

  End set_up() {
    setup_.begin();
    while (setup_.is_under_way() && !is_aborted_) {
      if (!within_bounds() || !kernel_.step()) return bound();
    }
    if (is_aborted_ || !setup_.error().empty()) return End::aborted;
    start_timeline_at(kernel_.now());
    return End::settled;
  }

  End await_start() {
    const std::optional<MonotonicTime> due = readiness_deadline(schedule_);
    if (!due) return End::settled;
    const MonotonicTime last(start_patience(schedule_));
    for (NodeId node; !(node = starting_node(schedule_, kernel_)).is_none();) {
      if (is_aborted_) return End::aborted;
      if (kernel_.now() >= last) {
        record_.warn({"not-ready", to_name(node) + " had not passed `ready` after " +
                                       to_text(last.time_since_epoch()) +
                                       ", so the timeline started without it"});
        break;
      }
      if (!within_bounds() || !kernel_.step()) return bound();
    }
    if (kernel_.now() > *due)
      start_timeline_at(std::chrono::ceil<std::chrono::seconds>(kernel_.now()));
    return End::settled;
  }

  void start_timeline_at(MonotonicTime time) {
    record_.setup_time = time.time_since_epoch();
    const auto is_down = [](const auto& each) {
      return each.second.starts != 0 && !each.second.up;
    };
    const bool is_ready = starting_node(schedule_, kernel_).is_none() &&
                          std::ranges::none_of(judges_.world().nodes(), is_down);
    record_.transitions.push_back(
        {.at = time,
         .completed = time,
         .label = kSetupLabel,
         .what = is_ready ? "the cluster is ready, and the timeline starts" : "the timeline starts",
         .nodes = judges_.world().snapshots()});
  }

  // Until the timeline is done, or waits in vain.
  End play() {
    const Duration patience = schedule_.limits.patience;
    MonotonicTime patient{};
    while (!timeline_.done() && !timeline_.has_diverged()) {
      if (is_aborted_) return End::aborted;
      if (kernel_.now() >= patient) {
        if (timeline_.stuck(kernel_.now(), patience)) {
          timeline_.give_up();
          break;
        }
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
    last_phase_.begin(options_.extra_settle);
    aftermath_.recovery_began = kernel_.now();
    aftermath_.is_healed = schedule_.limits.heal;
    aftermath_.is_recovering = true;
    judges_.inform(aftermath_);
    while (!is_aborted_) {
      last_phase_.progress()->watch_traffic();
      if (step_to_news(last_phase_.next_look())) continue;
      if (kernel_.next_event_at() > last_phase_.next_look()) {
        if (const std::optional<End> end = last_phase_.look(awaited())) return *end;
      } else if (!within_bounds() || !kernel_.step()) {
        return bound();
      }
    }
    return End::aborted;
  }

  // The end of the time that an invariant or a comparison allows for something to happen.
  [[nodiscard]] MonotonicTime awaited() {
    if (!costs_) return judges_.waits_until();
    const auto since = costs_->repairing_since();
    const MonotonicTime repair = std::max<MonotonicTime>(
        awaited_pass(*costs_), since ? *since + options_.repair_deadline : MonotonicTime{});
    // The default bounds are meant for runs that never end. They must not cut this wait short.
    if (repair > kernel_.now()) {
      const Limits usual;
      if (schedule_.limits.events == usual.events) events_max_ = 40 * usual.events;
      if (schedule_.limits.virtual_time == usual.virtual_time)
        time_max_ = std::max(time_max_, repair.time_since_epoch() + usual.virtual_time);
    }
    return std::max<MonotonicTime>(judges_.waits_until(), repair);
  }

  // The next periodic pass, if it may still repair a copy. Otherwise a time that has passed.
  [[nodiscard]] MonotonicTime awaited_pass(const Costs& costs) const {
    if (options_.pass_deadline == Duration::zero()) return {};
    const MonotonicTime last =
        std::min<MonotonicTime>(costs.last_outage() + options_.pass_deadline,
                                aftermath_.recovery_began + pass_cycle(schedule_.node));
    const MonotonicTime next = last_phase_.next_pass().value_or(kForever);
    return next <= last && costs.has_stale_copies() ? next : MonotonicTime{};
  }

  [[nodiscard]] bool advance() { return !is_aborted_ && within_bounds() && kernel_.step(); }

  End retry_final_reads() {
    const auto answered = [this](const Operation& invoked, const Operation& returned) {
      const FactSource source{.node = {}, .client = invoked.id.client, .incarnation = {}};
      judge_fact(kernel_.now(), kernel_.events(), source, fact::OperationInvoked{invoked});
      judge_fact(kernel_.now(), kernel_.events(), source, fact::OperationReturned{returned});
    };
    if (!final_reads_ || final_reads_->retry([this] { return advance(); }, answered))
      return End::settled;
    return is_aborted_ ? End::aborted : bound();
  }

  End recover() {
    if (inspector_) inspector_->on_recovery();
    End end = settle();
    if (end == End::settled) end = retry_final_reads();
    const bool has_recovered = end == End::settled || end == End::cut_short;
    if (!has_recovered || !inspector_ || !inspector_->has_final_check()) return end;
    inspector_->converge([this](bool /*is_violated*/) { has_read_replicas_ = true; });
    while (!has_read_replicas_) {
      if (!advance()) return is_aborted_ ? End::aborted : bound();
    }
    return end;
  }

  [[nodiscard]] bool must_restart() const {
    return system_->cluster_slot() != nullptr && system_->cluster_slot()->spins.must_restart;
  }

  void end_programs() {
    const ClusterSlot* const cluster = system_->cluster_slot();
    if (cluster == nullptr) return;
    for (const Address host : kernel_.hosts()) {
      if (Resident* const resident = kernel_.resident(host)) resident->on_run_end();
    }
    const std::string name = "assertions-hold";
    if (cluster->unread_assertions.empty() ||
        std::ranges::count(record_.violations, name, &Violation::invariant) != 0)
      return;
    record_.scope.undecided[name] = {"assertions-buffered", cluster->unread_assertions};
  }

  void finish(End end) {
    commands_.add_to(record_, timeline_, options_.expectations);
    if (!timeline_.has_diverged()) note_unfired(schedule_, timeline_.unfired(), record_);
    timeline_.add_to(record_);
    has_read_replicas_ = has_read_replicas_ || timeline_.has_diverged();
    if (has_read_replicas_) aftermath_.replica_reads = inspector_->reads();
    const WriteTally writes =
        anomalies_.tally(aftermath_.replica_reads, end == End::settled || end == End::cut_short);
    last_phase_.finish(record_, writes);
    activity_.finish();
    expired_writes_.add_to(record_, schedule_.client.try_timeout);
    // A run that was cut short has not given the system its time to recover.
    if (!has_finished(end)) aftermath_.is_healed = false;
    guarantees_.on_end();
    check_counts_.before_checks(timeline_);
    judges_.at_end(kernel_.now(), kernel_.events(), aftermath_);
    recorder_.finish(timeline_, writes);
    if (cluster_metrics_) cluster_metrics_->add_to(record_);
    if (costs_) costs_->add_to(record_);
    record_.virtual_end = kernel_.now();
    if (full_size_ != nullptr) scale_up(*full_size_, options_, record_);
    if (costs_) costs_->add_totals(record_);

    record_.violations = judges_.violations();
    record_.excused = judges_.excused();
    for (const auto& [code, uses] : judges_.excuses_used()) count_excuse(code, uses, record_);
    last_phase_.annotate(
        record_, (final_reads_ && final_reads_->has_given_up()) ||
                     (aftermath_.replica_reads != nullptr && aftermath_.replica_reads->waited));
    if (!setup_.error().empty()) {
      Violation& error = record_.violations.emplace_back();
      error.invariant = "programs-behave";
      error.at = kernel_.now();
      error.says = std::string(kSetupError) + setup_.error();
      error.code = kInputError;
      error.fields["setup"] = "failed";
    }
    // That a program failed explains what came after it.
    if (std::ranges::count(record_.violations, "programs-behave", &Violation::invariant) != 0) {
      std::ranges::stable_sort(record_.violations, {}, &Violation::at);
    }
    for (const WorkloadChecker* const checker : judges_.workloads()) {
      const history::Report& result = checker->result();
      for (const auto& [name, value] : result.metrics) record_.metrics[name] = value;
      for (const std::string& note : result.notes) record_.warn({"checker-note", note});
      if (result.partial.empty()) continue;
      record_.warn(
          {"checked-in-part", "transactions were checked only in part, because " + result.partial});
    }
    if (const ClusterState* const state = system_->cluster_state()) state->add_to(record_);
    if (sampler_) sampler_->finish(record_);
    record_.judged = judges_.judged();
    record_.unjudged = judges_.unjudged();
    record_.scope.undecided = judges_.undecided();
    record_.scope.bounds_ns = judges_.bounds_ns();
    if (inspector_) inspector_->add_warnings(record_, has_read_replicas_);
    end_programs();
    omit_unused_assertions();
    omit_implicit_checks();
    guarantees_.add_to(record_);
    anomalies_.add_to(record_, writes, aftermath_.replica_reads != nullptr);
    if (end == End::recovering || end == End::cut_short)
      anomalies_.leave_fenced_writes_undecided(record_, still_recovering(schedule_));
    record_.digest = kernel_.digest();
    record_.events = kernel_.events();
    judge(schedule_, end, options_.expectations, record_);
    rejected_replies_.add_to(record_);
    check_counts_.add_to(record_);
    record_.scope.requests = account_for_requests(schedule_, record_);
    observers_.notify(&RunObserver::on_end, record_);
  }

  void omit_implicit_checks() {
    for (const InvariantSpec& spec : Invariants::all()) {
      if (!spec.traits.is_implicit || std::ranges::count(schedule_.check, spec.name) != 0 ||
          std::ranges::count(record_.violations, spec.name, &Violation::invariant) != 0)
        continue;
      record_.judged.erase(std::string(spec.name));
      record_.unjudged.erase(std::string(spec.name));
    }
  }

  // Most programs have no assertions, which matters only if the scenario asks for them.
  void omit_unused_assertions() {
    const std::string name = "assertions-hold";
    const Instruments* const audit = system_->instruments();
    if (audit != nullptr && audit->assertions != 0 && record_.judged.contains(name)) {
      record_.judged[name] = audit->assertions;
      record_.unjudged.erase(name);
    }
    if (std::ranges::count(schedule_.check, name) != 0 || record_.judged[name] != 0) return;
    record_.judged.erase(name);
    record_.unjudged.erase(name);
  }

  const Schedule& schedule_;
  const Schedule* full_size_;  // null unless schedule_ is a scaled model
  const System* const system_;
  const RunOptions& options_;
  RunRecord record_;
  Judges judges_;
  const RunView view_;
  Activity activity_;
  GuaranteeScope guarantees_;
  Anomalies anomalies_;
  ExpiredWrites expired_writes_{judges_.world().clocks()};
  CheckCounts check_counts_{schedule_, judges_};
  std::unique_ptr<EventRecorder> events_;  // null unless the options ask for it
  Recorder recorder_;
  RejectedReplies rejected_replies_;
  OutageRecorder outages_{record_};
  std::unique_ptr<PhaseTracker> phases_;   // likewise
  std::unique_ptr<RunObserver> features_;  // likewise
  std::optional<ClusterMetrics> cluster_metrics_;
  std::optional<Costs> costs_;
  std::optional<IncidentRecorder> incidents_;
  std::optional<Sampler> sampler_;
  Observers observers_;
  Kernel kernel_;
  MachineView machines_;
  CommandWatch commands_{schedule_, kernel_};
  Setup setup_;
  Timeline timeline_;
  LastPhase last_phase_;
  std::optional<FinalReads> final_reads_;
  std::optional<Inspector> inspector_;  // of an external system
  Aftermath aftermath_;
  std::uint64_t events_max_ = schedule_.limits.events;
  Duration time_max_ = schedule_.limits.virtual_time;
  bool is_aborted_ = false;
  bool stops_early_ = false;  // Later rounds would add nothing to a crash or a false claim.
  bool has_read_replicas_ = false;
};

}  // namespace

RunRecord run(const Schedule& schedule, const RunOptions& options) {
  const auto attempt = [&schedule](const System& system, const RunOptions& own) {
    return Runner(schedule, system, own).run();
  };
  if (has_trait(schedule.cluster.system, &SystemSpec::is_program))
    return run_in_attempts(schedule, options, attempt);
  if (schedule.preload.scale <= 1) return attempt(*system_of(schedule), options);
  const Schedule model = scaled_down(schedule);
  return Runner(model, *system_of(model), options, &schedule).run();
}

}  // namespace rejoin::sim
