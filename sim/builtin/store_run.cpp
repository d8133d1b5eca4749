#include "sim/builtin/store_run.hpp"

#include <algorithm>
#include <utility>

#include "model/outside.hpp"
#include "model/random.hpp"
#include "protocols/assembly/node.hpp"
#include "protocols/store/preloaded_disk.hpp"
#include "protocols/sync/promises.hpp"
#include "sim/builtin/layout.hpp"
#include "sim/builtin/measures/cluster_metrics.hpp"
#include "sim/builtin/measures/costs.hpp"
#include "sim/builtin/measures/expired_writes.hpp"
#include "sim/builtin/measures/incidents.hpp"
#include "sim/builtin/scaling/estimates.hpp"
#include "sim/builtin/scaling/key_sample.hpp"
#include "sim/builtin/scaling/weights.hpp"
#include "sim/builtin/settings/audits.hpp"
#include "sim/builtin/store_machines.hpp"
#include "sim/system/cluster.hpp"
#include "sim/system/value_source.hpp"

namespace rejoin::sim {

namespace {

// Of a cluster of any size: enough that some are up, few enough that nobody asks a thousand.
constexpr std::size_t kSeedsMax = 16;

class StoreRun final : public RunningSystem, public ValueSource {
 public:
  explicit StoreRun(const RunPorts& run)
      : RunningSystem(run),
        schedule_(run.view.schedule),
        options_(schedule_.node),
        moves_nodes_(any_fault(schedule_, &FaultTraits::changes_address)),
        seeds_are_all_(moves_nodes_ || any_fault(schedule_, &FaultTraits::removes_member) ||
                       any_fault(schedule_, &FaultTraits::founds_cluster)),
        expired_writes_(run.view.world.clocks()) {
    if (schedule_.client.timestamps == Timestamps::first_try)
      options_.coordinator.client_try = schedule_.client.try_timeout;
    commons_->of<Instruments>().is_audited = is_audited(schedule_);
    commons_->of<Instruments>().gives_reasons = run.wishes.reasons;
    if (schedule_.preload.scale > 1) sample_.emplace(schedule_);
    if (run.wishes.verdict_only) return;
    cluster_metrics_.emplace(run.view);
    if (run.wishes.incidents) incidents_.emplace(run.view, run.record);
    if (run.wishes.costs || Costs::are_needed_by(schedule_))
      costs_.emplace(run.view, commons_->of<StorageUse>());
  }

  [[nodiscard]] std::vector<RunObserver*> observers() override {
    std::vector<RunObserver*> out{&expired_writes_};
    if (cluster_metrics_) out.push_back(&*cluster_metrics_);
    if (incidents_) out.push_back(&*incidents_);
    if (costs_) out.push_back(&*costs_);
    return out;
  }
  [[nodiscard]] std::optional<RecoveryCost::Sources> repair_evidence() override {
    if (!costs_) return std::nullopt;
    return RecoveryCost::Sources{.repairs = &costs_->ledger().sums()};
  }
  [[nodiscard]] std::unique_ptr<MachineView> view_machines() override {
    return std::make_unique<StoreMachines>(run().view, run().kernel);
  }
  [[nodiscard]] MessageWeigher weigher() const override {
    return run().full_size == nullptr ? nullptr : message_weigher(*run().full_size);
  }
  [[nodiscard]] const KeySample* key_sample() const override {
    return sample_ ? &*sample_ : nullptr;
  }
  [[nodiscard]] const Instruments* instruments() const override {
    return &commons_->of<Instruments>();
  }
  [[nodiscard]] std::optional<std::vector<Value>> values_at(NodeId node,
                                                            const Key& key) const override {
    Kernel& kernel = run().kernel;
    const Process* const process = kernel.process(kernel.address_of(node));
    return process == nullptr ? std::nullopt : static_cast<const Node*>(process)->values_of(key);
  }

  void add_nodes() override {
    Kernel& kernel = run().kernel;
    std::vector<Founder> founders;
    for (std::uint32_t n = 1; n <= founder_count(schedule_); ++n) {
      founders.push_back({.node = NodeId(n), .address = node_address(NodeId(n))});
    }
    // Any number will do, as long as no other cluster has it.
    const ClusterId cluster(mix(hash64(schedule_.name), schedule_.seed));
    if (has_mechanism(options_.sync, &MechanismSpec::is_outside))
      commons_->of<OutsideRules>() = {run().dispatching, checks_determinism(schedule_.seed)};
    const Layout layout = layout_of(schedule_);
    const Founding founding(cluster, founders, options_, commons_.get(), layout);
    PartitionMap map;
    std::optional<PreloadedData> data;
    if (!schedule_.preload.empty()) {
      map = first_map(schedule_);
      data.emplace(schedule_.preload, options_.store, map);
    }
    for (std::uint32_t n = 1; n <= schedule_.cluster.nodes; ++n) {
      kernel.add_host(host_of(kernel, NodeId(n), cluster, layout));
      if (n > founders.size()) continue;
      const auto log = schedule_.cluster.initial_logs.find(NodeId(n));
      const bool has_log = log != schedule_.cluster.initial_logs.end();
      for (const DiskFile& file : founding.files_of(NodeId(n), has_log ? &log->second : nullptr,
                                                    data ? &*data : nullptr)) {
        kernel.provision(node_address(NodeId(n)), file.name, file.content);
      }
    }
  }

  void equip_client(HostSpec& host) override {
    if (!run().view.system->has_leaders()) return;
    host.make = [make = std::move(host.make)](Env& env, Observer& observer,
                                              const Installed& installed) {
      std::unique_ptr<Process> client = make(env, observer, installed);
      static_cast<Client&>(*client).expect_leaders();
      return client;
    };
  }

  void on_repair_sent(Address from, Address to, ByteView frame, const Tag& tag,
                      std::uint64_t bytes) override {
    if (costs_) costs_->on_repair_sent(from, to, frame, tag, bytes);
    if (!run().checked.contains(fact_index<fact::RepairSent>())) return;
    auto [sender, facts] = RepairLedger(run().view).facts_of(from, to, frame, bytes);
    for (fact::RepairSent& each : facts) run().report(run().now(), sender, std::move(each));
  }
  // Only a sync handler can fail, and the node cannot go on without it.
  [[nodiscard]] bool outlives_failure() const override { return false; }
  [[nodiscard]] std::uint64_t bytes_read_from_memory() const override {
    return commons_->of<StorageUse>().read_bytes;
  }
  [[nodiscard]] MonotonicTime awaited_repair(MonotonicTime recovery_began,
                                             MonotonicTime next_pass) override {
    if (!costs_) return {};
    const RunPorts::Wishes& wishes = run().wishes;
    const auto since = costs_->repairing_since();
    const MonotonicTime repair = since ? *since + wishes.repair_deadline : MonotonicTime{};
    if (wishes.pass_deadline == Duration::zero()) return repair;
    // The next periodic pass may still repair a copy.
    const MonotonicTime last = std::min<MonotonicTime>(costs_->last_outage() + wishes.pass_deadline,
                                                       recovery_began + pass_cycle(options_));
    return next_pass <= last && costs_->has_stale_copies() ? std::max(next_pass, repair) : repair;
  }

  void add_metrics() override {
    RunRecord& record = run().record;
    expired_writes_.add_to(record, schedule_.client.try_timeout);
    if (cluster_metrics_) cluster_metrics_->add_to(record);
    if (costs_) costs_->add_to(record);
    if (run().full_size != nullptr) scale_up(*run().full_size, run().run_another, record);
    if (costs_) costs_->add_totals(record);
  }

 private:
  // Whom it asks to join: the founders. Where members retire, move or found a new cluster, the
  // other nodes follow, because no founder may be left, or know where the others are.
  [[nodiscard]] std::vector<Address> seeds_of(NodeId node) const {
    std::uint32_t count = founder_count(schedule_);
    if (seeds_are_all_) count = schedule_.cluster.nodes;
    if (options_.membership.join_through_founder) count = 1;
    std::vector<Address> seeds;
    for (std::uint32_t n = 1; n <= count && seeds.size() < kSeedsMax; ++n) {
      if (NodeId(n) != node) seeds.push_back(node_address(NodeId(n)));
    }
    return seeds;
  }

  [[nodiscard]] HostSpec host_of(const Kernel& kernel, NodeId node, ClusterId cluster,
                                 const Layout& layout) const {
    NodeConfig config{.node = node,
                      .seeds = seeds_of(node),
                      .options = options_,
                      .commons = commons_,
                      .layout = layout,
                      .first_cluster = may_found_cluster(schedule_) ? cluster : ClusterId{},
                      .is_first_seed = node == NodeId(1)};
    if (moves_nodes_) {
      // A seed is a host name, and its first address is the number of its node.
      config.resolve_seeds = [&kernel, names = config.seeds] {
        std::vector<Address> seeds = names;
        for (Address& seed : seeds) seed = kernel.address_of(NodeId(seed.value));
        return seeds;
      };
    }
    config.options.store.is_preloaded = !schedule_.preload.empty();
    return {.address = node_address(node),
            .name = to_name(node),
            .node = node,
            .client = {},
            // What a wipe of data takes: what was stored, and what was repaired when.
            .is_data =
                [](std::string_view file) {
                  const std::string_view component = file.substr(0, file.find('.'));
                  return component == "store" || component == "sync";
                },
            .make = [config](Env& env, Observer& observer,
                             const Installed& installed) -> std::unique_ptr<Process> {
              NodeConfig running = config;
              if (running.resolve_seeds) running.seeds = running.resolve_seeds();
              // Software of version v reads and speaks wire formats 1 to v.
              running.reads = static_cast<WireFormat>(
                  std::min<std::uint32_t>(installed.version, kNewestFormat));
              running.forces_new_cluster = installed.forces_new_cluster;
              auto& partitions = running.options.partitioning.partitions;
              partitions = installed.partitions.value_or(partitions);
              return std::make_unique<Node>(env, observer, running);
            }};
  }

  const Schedule& schedule_;
  NodeOptions options_;
  bool moves_nodes_;
  bool seeds_are_all_;
  std::shared_ptr<Commons> commons_ = std::make_shared<Commons>();
  std::optional<SampleByOwners> sample_;
  ExpiredWrites expired_writes_;
  std::optional<ClusterMetrics> cluster_metrics_;
  std::optional<IncidentRecorder> incidents_;
  std::optional<Costs> costs_;
};

}  // namespace

std::unique_ptr<RunningSystem> run_builtin_store(const RunPorts& run) {
  return std::make_unique<StoreRun>(run);
}

bool may_found_cluster(const Schedule& schedule) {
  return schedule.node.membership.found_after != kNoLimit ||
         any_fault(schedule, &FaultTraits::founds_cluster);
}

}  // namespace rejoin::sim
