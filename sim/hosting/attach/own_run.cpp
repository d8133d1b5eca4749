#include "sim/hosting/attach/own_run.hpp"

#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/outside.hpp"
#include "model/roles.hpp"
#include "sim/hosting/attach/driven_client.hpp"
#include "sim/hosting/attach/own_replica.hpp"
#include "sim/hosting/attach/setup.hpp"
#include "sim/hosting/attach/start_wait.hpp"
#include "sim/hosting/inspect/inspector.hpp"
#include "sim/hosting/inspect/rejected_replies.hpp"
#include "sim/hosting/inspect/separation.hpp"
#include "sim/hosting/inspect/stall_watch.hpp"
#include "sim/os/programs/captures.hpp"
#include "sim/os/programs/file_keeper.hpp"
#include "sim/system/cluster.hpp"

namespace rejoin::sim {

namespace {

class OwnRun final : public RunningSystem {
 public:
  OwnRun(const RunPorts& run, KnownSpins& spins)
      : RunningSystem(run),
        schedule_(run.view.schedule),
        options_(schedule_.cluster.system),
        spec_(*spec_of(options_)),
        cluster_{.schedule = &schedule_, .spins = spins, .awaits_exit = run.awaits_exit},
        inspector_(run, cluster_),
        setup_(run),
        separation_(run.view),
        stall_(run.view) {
    if (!run.wishes.verdict_only) cluster_.stall = &stall_;
    cluster_.is_disturbed = [&run] {
      const auto is_down = [&run](const auto& each) {
        return !each.second.up && !run.kernel.is_spare(run.kernel.address_of(each.first));
      };
      return run.has_faults() || algo::any_of(run.view.world.nodes(), is_down);
    };
  }

  [[nodiscard]] std::vector<RunObserver*> observers() override {
    std::vector<RunObserver*> out = {&rejected_replies_, &separation_, &setup_};
    if (cluster_.stall != nullptr) out.push_back(cluster_.stall);
    return out;
  }
  [[nodiscard]] ReplicaReader* replicas() override { return &inspector_; }
  [[nodiscard]] std::optional<RecoveryCost::Sources> repair_evidence() override {
    std::optional<RecoveryCost::Sources> out = RunningSystem::repair_evidence();
    if (!out) return out;
    out->payload_bytes = [](ByteView frame) -> std::uint64_t {
      return open_message(frame).data.size();
    };
    return out;
  }

  void add_nodes() override {
    const bool is_checked = checks_determinism(schedule_.seed) && !spec_.is_program;
    const auto redirects = std::make_shared<Redirects>();
    for (const NodeAddress& each : nodes_of(schedule_)) {
      OwnReplicaOptions options{.system = with_peers(system_on(schedule_.cluster, each.node)),
                                .self = each.node,
                                .nodes = nodes_of(schedule_),
                                .is_checked = is_checked,
                                .dispatching = run().dispatching,
                                .redirects = redirects,
                                .cluster = &cluster_,
                                .has_client_machines = has_client_machines(schedule_)};
      run().kernel.add_host(
          {.address = each.address,
           .name = to_name(each.node),
           .node = each.node,
           .client = {},
           .make = [options = std::move(options)](Env& env, Observer& observer,
                                                  const Installed& /*none*/) mutable {
             ++options.life;
             return make_own_replica(env, observer, options);
           }});
    }
    if (spec_.make_services != nullptr) add_services();
  }

  void equip_client(HostSpec& host) override {
    if (!has_client_machines(schedule_)) return;
    const OwnReplicaOptions driver{.system = with_peers(options_),
                                   .self = client_machine(host.client),
                                   .nodes = nodes_of(schedule_),
                                   .life = 1,
                                   .dispatching = run().dispatching,
                                   .cluster = &cluster_,
                                   .has_client_machines = true};
    host.diskless = false;
    host.make = [this, driver, client = host.client](Env& env, Observer& observer,
                                                     const Installed& /*none*/) {
      return std::make_unique<DrivenClient>(env, observer, client,
                                            run().view.system->client_options(),
                                            targets_of_clients(schedule_), driver);
    };
  }

  [[nodiscard]] Readiness await_readiness() override {
    return has_setup_phase(schedule_.cluster) ? setup_.run() : await_start(run());
  }
  [[nodiscard]] bool takes_control(std::uint64_t id) override { return setup_.takes_control(id); }

  [[nodiscard]] Client& client(ClientId client) override {
    if (!has_client_machines(schedule_)) return RunningSystem::client(client);
    Process* const process = run().kernel.process(client_address(client));
    CHECK_THAT(process != nullptr);
    return static_cast<DrivenClient&>(*process).client();
  }
  [[nodiscard]] bool outlives_failure() const override {
    return !ends_at_first_failure(schedule_) && !(cluster_.state && cluster_.state->ends_run());
  }

  void run_aside(const std::function<void()>& other) override {
    PacketRequest* const packets = Capture<PacketRequest>::replace(nullptr);
    CoreRequest* const cores = Capture<CoreRequest>::replace(nullptr);
    FileKeeper* const keeper = FileKeeper::replace(nullptr);
    other();
    Capture<PacketRequest>::replace(packets);
    Capture<CoreRequest>::replace(cores);
    FileKeeper::replace(keeper);
  }

  // A process that keeps exiting must get the time to fail.
  [[nodiscard]] MonotonicTime awaited_repair(MonotonicTime recovery_began,
                                             MonotonicTime /*next_pass*/) override {
    constexpr Duration kRestartsMax = 10min;
    for (const Address host : run().kernel.hosts()) {
      const Operable* const machine = run().kernel.operable(host);
      if (machine != nullptr && machine->is_restarting() && !cluster_.is_disturbed())
        return recovery_began + kRestartsMax;
    }
    return {};
  }

  void add_findings() override {
    RunRecord& record = run().record;
    setup_.add_to(record);
    separation_.add_to(record);
    if (cluster_.state) cluster_.state->add_to(record);
    if (cluster_.stall != nullptr) cluster_.stall->add_to(record);
    for (const Address host : run().kernel.hosts()) {
      if (Resident* const resident = run().kernel.resident(host)) resident->on_run_end();
    }
    const std::string assertions = "assertions-hold";
    if (!cluster_.unread_assertions.empty() &&
        algo::count(record.violations, assertions, &Violation::invariant) == 0)
      record.scope.undecided[assertions] = {"assertions-buffered", cluster_.unread_assertions};
  }
  void annotate() override { rejected_replies_.add_to(run().record); }
  void detach() override {
    cluster_.awaits_exit = {};
    cluster_.is_disturbed = {};
    cluster_.inspections = {};
    cluster_.stall = nullptr;
  }

 private:
  [[nodiscard]] SystemOptions with_peers(SystemOptions system) const {
    const ClusterOptions& cluster = schedule_.cluster;
    for (std::uint32_t n = 1; hides_spares(cluster) && n <= cluster.founders; ++n)
      system.peers.emplace_back(n);
    return system;
  }

  void add_services() {
    OwnReplicaOptions options{.system = options_,
                              .self = kServices,
                              .nodes = nodes_of(schedule_),
                              .life = 1,
                              .is_checked = false,
                              .dispatching = run().dispatching,
                              .cluster = &cluster_};
    const Address address = node_address(kServices);
    run().kernel.add_host({.address = address,
                           .name = to_name(kServices),
                           .node = {},
                           .client = {},
                           .make =
                               [options = std::move(options)](Env& env, Observer& observer,
                                                              const Installed& /*none*/) {
                                 return make_own_replica(env, observer, options);
                               },
                           .diskless = true});
    run().kernel.start(address);
  }

  const Schedule& schedule_;
  const SystemOptions& options_;
  const SystemSpec& spec_;
  ClusterSlot cluster_;
  Inspector inspector_;
  Setup setup_;
  Separation separation_;
  StallWatch stall_;
  RejectedReplies rejected_replies_;
};

}  // namespace

std::unique_ptr<RunningSystem> run_own_system(const RunPorts& run, KnownSpins& spins) {
  CHECK_THAT(spec_of(run.view.schedule.cluster.system) != nullptr);
  return std::make_unique<OwnRun>(run, spins);
}

}  // namespace rejoin::sim
