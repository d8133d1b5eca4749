#include "sim/run/run.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/unmet.hpp"
#include "sim/invariants/judges.hpp"
#include "sim/kernel/network/network.hpp"
#include "sim/run/observers/command_watch.hpp"
#include "sim/run/recovery/recovery.hpp"
#include "sim/run/runner/attempts.hpp"
#include "sim/run/runner/control.hpp"
#include "sim/run/runner/observer_set.hpp"
#include "sim/run/runner/soak.hpp"
#include "sim/run/timeline/playback.hpp"
#include "sim/run/verdict/accounting.hpp"
#include "sim/run/verdict/check_results.hpp"
#include "sim/run/verdict/expectations.hpp"
#include "sim/run/verdict/guarantees.hpp"
#include "sim/run/verdict/verdict.hpp"
#include "sim/system/cluster.hpp"
#include "sim/system/reads/readability.hpp"

namespace rejoin::sim {

namespace {

std::string sync_name(const SyncOptions& sync) {
  return sync.mechanisms.empty() ? "none"
                                 : join(sync.mechanisms, "+", &SyncOptions::Mechanism::name);
}

bool is_segfault(const Fact& fact) {
  constexpr int kSigsegv = 11;  // on the simulated Linux, whatever the host is
  const auto* const failed = std::get_if<fact::ProgramFailed>(&fact);
  return failed != nullptr && failed->signal == kSigsegv;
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
  record.system = system.title();
  record.nodes = schedule.cluster.nodes;
  record.partitions = schedule.node.partitioning.partitions;
  record.replication = schedule.node.partitioning.replication;
  return record;
}

// Connects the parts of one run. Facts flow from the kernel to the checkers, which keep the shadow
// state, then to the observers, and then to the timeline, which acts on the kernel.
class Runner final : public KernelListener {
 public:
  Runner(const Schedule& schedule, System& system, const RunOptions& options,
         const Schedule* full_size = nullptr)
      : schedule_(schedule),
        system_(system),
        options_(options),
        record_(describe_run(schedule, system)),
        judges_(system.shape(),
                invariants_to_check(schedule, system, system.promises({}),
                                    /*with_workloads=*/false),
                schedule.check_params, workloads_of(schedule)),
        view_{.schedule = schedule, .kernel = kernel_, .world = judges_.world(), .system = &system},
        ports_(make_ports(full_size)),
        running_(attach()),
        reader_(running_->replicas()),
        guarantees_(view_, system),
        observers_(view_, options, judges_, record_, all_),
        kernel_({.seed = schedule.seed,
                 .fifo = schedule.fifo,
                 .network = system.network(schedule.network),
                 .topology = schedule.topology,
                 .host = schedule.host,
                 .disk = schedule.disk,
                 .dispatching = ports_.dispatching,
                 .has_sized_values = !schedule.preload.empty(),
                 .weigh = running_->weigher(),
                 .node_traffic =
                     observers_.recovery_cost ? observers_.recovery_cost->traffic() : nullptr},
                *this, all_.trace()),
        machines_(running_->view_machines()),
        timeline_(view_, kernel_, all_),
        playback_(view_, kernel_, loop_, timeline_, record_),
        recovery_(view_, kernel_, loop_, timeline_, aftermath_) {
    all_.add(recovery_.phase());
    all_.add(commands_);
    all_.add(*machines_);
    fill_check_context();
    if (ProbeLoad::is_needed_by(schedule)) add_probes();
    if (observers_.resources) connect_resources();
    if (reader_ != nullptr) add_reader();
    judges_.inform(aftermath_);
    judges_.set_arbiter(std::bind_front(&GuaranteeScope::rule, &guarantees_));
    if (options.dispatch != nullptr) options.dispatch->kernel = &kernel_;
  }
  ~Runner() override {
    running_->detach();
    if (options_.dispatch != nullptr) *options_.dispatch = {};
  }
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  RunRecord run() {
    all_.notify(&RunObserver::on_start, view_);
    if (options_.weather != nullptr) kernel_.change_weather(*options_.weather);
    start_cluster(ports_, *running_);
    if (observers_.sampler) observers_.sampler->begin();
    if (options_.probe != nullptr) loop_.stop_after(options_.probe->at);
    End end = playback_.run(probes_ ? &*probes_ : nullptr);
    if (end == End::settled && !timeline_.has_diverged()) end = recover();
    if (options_.probe != nullptr) {
      probe(*options_.probe);
    } else if (!system_.must_restart() && !options_.probe_witness && !options_.has_seen_enough) {
      const WriteTally writes = collect(end);
      rule(end, writes);
      decide(end);
    }
    return std::move(record_);
  }

  [[nodiscard]] std::vector<UntriedLoad> untried_load() const {
    return observers_.activity.untried();
  }

  [[nodiscard]] std::optional<ReplicaReads> repairable_copies() const {
    return reader_ != nullptr ? reader_->repairable_copies() : std::nullopt;
  }

  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& told) override {
    if (reader_ != nullptr && reader_->has_cut() && !is_segfault(told)) return;
    if (kAuditFacts.contains(told.index())) return audit({at, event}, source, told);
    observers_.check_counts.before_checks(timeline_);
    if (recovery_.intercepts(told)) return;
    const Fact& fact = judge_fact(at, event, source, told);
    timeline_.on_fact(at, source, fact);
    recovery_.on_fact(at, source, fact);
    if (is_any<fact::ProgramFailed>(fact) && is_failure_fatal(source)) loop_.abort();
    if (!options_.ends_at_violation_of.empty()) end_if_violated();
  }
  void on_control(std::uint64_t id) override {
    if (id >= Alarms::kFirstControl) return alarms_.on_control(id);
    if (!is_probing_ && !running_->takes_control(id)) timeline_.on_control(id);
    if (options_.has_seen_enough && options_.has_seen_enough()) loop_.abort();
  }
  void on_repair_sent(Address from, Address to, ByteView frame, const Tag& tag,
                      std::uint64_t bytes) override {
    running_->on_repair_sent(from, to, frame, tag, bytes);
  }

 private:
  [[nodiscard]] RunPorts make_ports(const Schedule* full_size) {
    return {.view = view_,
            .kernel = kernel_,
            .loop = loop_,
            .alarms = alarms_,
            .record = record_,
            .observers = all_,
            .wishes = {.verdict_only = options_.verdict_only,
                       .costs = options_.costs,
                       .incidents = options_.incidents,
                       .reasons = options_.provenance != nullptr,
                       .can_restart = can_start_over(options_),
                       .repair_deadline = options_.repair_deadline,
                       .pass_deadline = options_.pass_deadline,
                       .unread_copies = options_.unread_copies},
            .checked = judges_.interests(),
            .full_size = full_size,
            .dispatching = options_.dispatch == nullptr ? nullptr : &options_.dispatch->under_way,
            .report =
                [this](FactTime when, NodeId node, const Fact& fact) {
                  audit(when, {.node = node, .client = {}, .incarnation = {}}, fact);
                },
            .run_another =
                [this](const Schedule& other) {
                  return sim::run(other, {.dispatch = options_.dispatch});
                },
            .has_faults = [this] { return timeline_.has_faults(); },
            .awaits_end_of_fault = [this] { return timeline_.awaits_end_of_fault(); },
            .awaits_exit = [this](NodeId node) { return timeline_.awaits_exit(node); }};
  }

  [[nodiscard]] std::unique_ptr<RunningSystem> attach() {
    std::unique_ptr<RunningSystem> out = system_.attach(ports_);
    CHECK_THAT(out != nullptr);
    view_.running = out.get();
    return out;
  }

  void audit(FactTime when, const FactSource& source, const Fact& fact) {
    CHECK_THAT(kAuditFacts.contains(fact.index()));
    observers_.check_counts.before_checks(timeline_);
    judges_.on_fact(when.at, when.event, source, fact);
    all_.after_fact(when.at, source, fact);
  }

  // The history that is kept is the one that is judged.
  const Fact& judge_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
                         const Fact& told) {
    observers_.recorder.before_fact(at, source, told);
    const Fact& fact = judges_.on_fact(at, event, source, told);
    all_.after_fact(at, source, fact);
    return fact;
  }

  void fill_check_context() {
    aftermath_.reach = [this](NodeId a, NodeId b) { return recovery_.phase().can_talk(a, b); };
    aftermath_.schedule = &schedule_;
    aftermath_.machines = machines_.get();
    system_.describe_timing(aftermath_);
    for (const auto& [node, capacity] : schedule_.cluster.capacities) {
      if (capacity == 0) aftermath_.without_data.push_back(node);
    }
    aftermath_.is_cut = [this](NodeId from, NodeId to) {
      return kernel_.network().is_cut(kernel_.address_of(from), kernel_.address_of(to));
    };
    aftermath_.syncs_late = schedule_.node.store.fsync != Duration::zero();
    aftermath_.sync_period = schedule_.node.store.fsync;
    aftermath_.has_faults = ports_.has_faults;
    aftermath_.logs_first = system_.has_groups();
    aftermath_.election = schedule_.node.raft.election.max;
  }

  void add_probes() {
    all_.add(probes_.emplace(view_, loop_, timeline_));
    aftermath_.probes = &probes_->results();
    aftermath_.probe_without_faults = [this](const ProbeWitness& witness) {
      running_->run_aside([&] { probe_without_faults(schedule_, options_, witness); });
    };
  }

  void connect_resources() {
    aftermath_.resources = &*observers_.resources;
    observers_.resources->connect(ports_.has_faults, [this](const SoakPlan& plan) {
      std::vector<Census> out;
      running_->run_aside([&] { out = run_soak(schedule_, options_, plan); });
      return out;
    });
  }

  void add_reader() {
    CHECK_THAT(!reader_->wants_trace());  // The kernel has got its sink already.
    all_.add(*reader_);
    if (observers_.recovery_cost && options_.unread_copies == nullptr)
      reader_->watch_convergence(*observers_.recovery_cost);
  }

  [[nodiscard]] bool is_failure_fatal(const FactSource& source) const {
    return source.node.is_none() || system_.must_restart() || !running_->outlives_failure();
  }

  // Listing the violations is too slow to do it after every fact.
  void end_if_violated() {
    if (kernel_.now() < next_look_) return;
    next_look_ = kernel_.now() + 100ms;
    const auto is_it = [this](const Violation& each) {
      return each.invariant == options_.ends_at_violation_of && !each.is_final;
    };
    if (algo::any_of(judges_.violations(), is_it)) loop_.abort();
  }

  End recover() {
    return recovery_.run({.options = options_,
                          .judges = judges_,
                          .publish =
                              [this](const FactSource& source, const Fact& fact) {
                                judge_fact(kernel_.now(), kernel_.events(), source, fact);
                              },
                          .probes = probes_ ? &*probes_ : nullptr,
                          .end_other_checks =
                              [this] {
                                prepare_final_checks();
                                return judges_.end_before_probes(kernel_.now(), kernel_.events(),
                                                                 aftermath_);
                              }});
  }

  void prepare_final_checks() {
    if (recovery_.has_read_replicas()) reader_->report_copies();
    guarantees_.on_end();
    observers_.check_counts.before_checks(timeline_);
  }

  // The timeline stands still meanwhile, so that no later step changes the answers.
  void probe(CopyProbe& probe) {
    CHECK_THAT(reader_ != nullptr);
    is_probing_ = true;
    reader_->read_copies(probe, [this] { is_probing_ = false; });
    while (is_probing_ && !system_.must_restart() && kernel_.step()) {}
  }

  void add_recovery_metrics() {
    if (reader_ != nullptr && reader_->watch() != nullptr) {
      reader_->watch()->add_to(record_, reader_->has_trusted_forwarded_reads());
    } else if (reader_ != nullptr && !options_.verdict_only) {
      for (const char* const metric : {kConvergedAfter, kRecoveryBytes, kIdleRate})
        record_.cost_details.unmeasured[metric] = obstacle_to_watching(schedule_);
    }
    // The record of a search may have no metrics.
    if (observers_.recovery_cost && !record_.metrics.empty())
      observers_.recovery_cost->add_to(record_);
  }

  // The next three functions end a run. Reports list warnings in the order of their calls.

  // Records what has happened: the steps, the final state and its checks, and the metrics.
  WriteTally collect(End end) {
    commands_.add_to(record_, timeline_, options_.expectations);
    if (!timeline_.has_diverged()) note_unfired(schedule_, timeline_.unfired(), record_);
    timeline_.add_to(record_);
    prepare_final_checks();
    const WriteTally writes =
        observers_.anomalies.tally(end == End::settled || end == End::cut_short);
    recovery_.phase().finish(record_, writes);
    observers_.activity.finish();

    // A run that was cut short has not given the system its time to recover.
    if (!has_finished(end)) aftermath_.is_healed = false;
    judges_.at_end(kernel_.now(), kernel_.events(), aftermath_);

    observers_.recorder.finish(timeline_, writes);
    add_recovery_metrics();
    record_.virtual_end = kernel_.now();
    running_->add_metrics();
    return writes;
  }

  // Records which violations count, which guarantees applied, and what remains unchecked.
  void rule(End end, const WriteTally& writes) {
    record_violations(judges_, record_);
    recovery_.annotate(record_);
    order_violations(record_);
    record_workload_results(judges_, record_);
    record_check_scope(judges_, record_);
    running_->add_findings();
    if (observers_.sampler) observers_.sampler->finish(record_);
    if (reader_ != nullptr) reader_->add_warnings(record_, recovery_.has_read_replicas());
    adjust_check_scope(view_, record_);
    observers_.activity.explain_unjudged();
    guarantees_.add_to(record_);
    observers_.anomalies.add_to(record_, writes);
    if (end == End::recovering || end == End::cut_short)
      observers_.anomalies.leave_fenced_writes_undecided(record_, still_recovering(schedule_));
  }

  // Records the verdict, and then the parts of the record that depend on it.
  void decide(End end) {
    record_.digest = kernel_.digest();
    record_.events = kernel_.events();
    judge(schedule_, end, options_.expectations, record_);
    running_->annotate();
    observers_.check_counts.add_to(record_);
    record_.scope.requests = account_for_requests(schedule_, record_);
    apply_omissions(record_);
    all_.notify(&RunObserver::on_end, record_);
  }

  const Schedule& schedule_;
  System& system_;
  const RunOptions& options_;
  RunRecord record_;
  Judges judges_;
  RunView view_;
  Observers all_;
  const RunPorts ports_;
  const std::unique_ptr<RunningSystem> running_;  // The processes of the kernel may refer to it.
  ReplicaReader* const reader_;                   // may be null
  GuaranteeScope guarantees_;
  ObserverSet observers_;
  Kernel kernel_;
  EventLoop loop_{kernel_, schedule_.limits};
  Alarms alarms_{kernel_};
  const std::unique_ptr<MachineView> machines_;
  CommandWatch commands_{schedule_, kernel_};
  Aftermath aftermath_;
  Timeline timeline_;
  Playback playback_;
  Recovery recovery_;
  std::optional<ProbeLoad> probes_;
  bool is_probing_ = false;
  MonotonicTime next_look_{};  // for the violation that ends the run
};

}  // namespace

RunRecord run(const Schedule& schedule, const RunOptions& options) {
  const std::unique_ptr<System> system = system_of(schedule);
  if (const std::optional<Schedule> model = system->scaled_model())
    return Runner(*model, *system_of(*model), options, &schedule).run();
  std::vector<UntriedLoad> untried;
  std::optional<ReplicaReads> copies;
  const auto attempt = [&](System& attached, const RunOptions& own) {
    Runner runner(schedule, attached, own);
    RunRecord record = runner.run();
    untried = runner.untried_load();
    copies = runner.repairable_copies();
    return record;
  };
  RunRecord record = run_in_attempts(*system, options, attempt);
  if (!options.has_controls) return record;
  // A system whose internals are known serves every kind of operation when it is healthy.
  const bool has_passed = !record.reason.code.empty() && record.verdict == Verdict::pass;
  if (has_passed && !untried.empty() && !capabilities_of(schedule).reports_internals)
    try_load_without_faults(schedule, options, untried, record);
  if (has_passed && copies) compare_unread_copies(schedule, options, *copies, record);
  return record;
}

}  // namespace rejoin::sim
