#include "protocols/sync/sync_manager.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "protocols/node/dispatch.hpp"
#include "protocols/sync/manager_parts.hpp"
#include "protocols/sync/transfer/delta_exchange.hpp"
#include "protocols/sync/transfer/tree_exchange.hpp"

namespace rejoin {

namespace sync_detail {

REGISTER_MESSAGE(FreshnessRequest, Purpose::repair);
REGISTER_MESSAGE(FreshnessReply, Purpose::repair);
REGISTER_MESSAGE(FetchRequest, Purpose::repair);
REGISTER_MESSAGE(FetchReply, Purpose::repair);
REGISTER_MESSAGE(MerkleAsk, Purpose::repair);
REGISTER_MESSAGE(MerkleTold, Purpose::repair);
REGISTER_MESSAGE(DeltaRequest, Purpose::repair);
REGISTER_MESSAGE(DeltaReply, Purpose::repair);
REGISTER_MESSAGE(PullRequest, Purpose::repair);
REGISTER_MESSAGE(PullReply, Purpose::repair);
REGISTER_MESSAGE(PushRequest, Purpose::repair);
REGISTER_MESSAGE(PushReply, Purpose::repair);
REGISTER_MESSAGE(TombstoneOffer, Purpose::repair);
REGISTER_MESSAGE(TombstoneHeld, Purpose::repair);
REGISTER_MESSAGE(TombstoneDrop, Purpose::repair);
REGISTER_MESSAGE(HintDelivery, Purpose::repair);
REGISTER_MESSAGE(HintDelivered, Purpose::repair);
REGISTER_MESSAGE(HintProbe, Purpose::repair);
REGISTER_MESSAGE(HintProbeReply, Purpose::repair);

// Any mechanism may ask for trees or backlogs, so the manager keeps those, and provides their
// means.
std::unique_ptr<Exchange> ManagerParts::make_exchange(const Transfer& how, SyncManager& manager) {
  if (how.method != nullptr) return how.method->make_exchange(how);
  if (how.means == Means::trees && trees.keeps())
    return std::make_unique<TreeExchange>(trees, context.env.self());
  if (how.means == Means::changes && deltas.keeps() && how.pull && !how.push)
    return std::make_unique<DeltaExchange>(context, deltas);
  const auto spec =
      algo::find(Mechanisms::all(), std::optional(how.means), &MechanismSpec::provides);
  CHECK_THAT(spec != Mechanisms::all().end());
  return instance(*spec, manager).make_exchange(how);
}

}  // namespace sync_detail

using namespace sync_detail;

SyncManager::SyncManager(Env& machine, NodeBus& bus, NodeId self, SyncOptions options,
                         std::uint32_t replication, const ClusterStateMachine& cluster,
                         Store& store, Gate& gate, Coordination& coordination)
    : impl_(std::make_unique<Impl>(machine, bus, self, std::move(options), replication, cluster,
                                   store, gate, coordination)) {
  CHECK_THAT(impl_->context.options.fetches_in_flight > 0);
  CHECK_THAT(impl_->context.options.fetch_attempts > 0);
  for (const SyncOptions::Mechanism& chosen : impl_->context.options.mechanisms) {
    const MechanismSpec* const spec = Mechanisms::find(chosen.name);
    CHECK_THAT(spec != nullptr);
    impl_->mechanisms.push_back(spec->make(*this, chosen.params));
    impl_->instances.push_back({spec, impl_->mechanisms.back().get()});
  }
  impl_->queue.client().set_providers(
      [this](const Transfer& how) { return impl_->make_exchange(how, *this); });
  coordination.is_copying = [this] {
    for (const PartitionId partition : owned()) {
      if (impl_->queue.pending(partition)) return true;
    }
    return !impl_->keeper.has_returned();
  };
  if (!impl_->trees.keeps() && !impl_->deltas.keeps() && !impl_->tombstones.collects() &&
      !impl_->watches_records)
    return;
  store.set_change_listener(
      [this](PartitionId partition, const Key& key, const Record* before, const Record* after) {
        impl_->trees.on_change(partition, key, before, after);
        impl_->deltas.on_change(partition, after);
        impl_->tombstones.on_change(partition, key, after);
        if (!impl_->watches_records) return;
        for (const auto& each : impl_->mechanisms) each->on_record_change(partition, before, after);
      });
}

SyncManager::~SyncManager() = default;

void SyncManager::repair(RepairRequest request) {
  impl_->queue.add(std::move(request));
}

std::vector<NodeId> SyncManager::replicas_of(PartitionId partition) const {
  const SyncContext& context = impl_->context;
  std::vector<NodeId> replicas;
  if (partition.value >= context.map().partition_count()) return replicas;
  for (const NodeId owner : context.map().owners_of(partition)) {
    if (owner != context.self && context.member(owner) != nullptr) replicas.push_back(owner);
  }
  return replicas;
}

void SyncManager::set_fetch_function(FetchFunction fetch) {
  impl_->queue.client().set_fetch_function(std::move(fetch));
}

void SyncManager::keep_trees(const TreeOptions& options) {
  CHECK_THAT(!options.shape.problem() && options.exchange.valid());
  impl_->trees.keep(options);
}

void SyncManager::keep_backlogs(std::uint64_t size_bytes) {
  CHECK_THAT(size_bytes > 0);
  impl_->deltas.keep(size_bytes);
}

void SyncManager::repair_reads(const ReadRepair& how) {
  impl_->coordination.read_repair = how;
}

void SyncManager::keep_hints(const HintOptions& options) {
  impl_->coordination.hints = &impl_->hints.emplace(impl_->context, options);
}

void SyncManager::expect_replacements() {
  impl_->context.keeps_place = true;
}

void SyncManager::take_part_in_moves() {
  impl_->handover.emplace(impl_->context, impl_->queue);
}

void SyncManager::arm(const Mechanism& mechanism, std::uint64_t number, MonotonicTime deadline) {
  if (const std::uint64_t id = impl_->id_of(mechanism, number); id != 0)
    impl_->context.env.arm(TimerId(id), deadline);
}

MonotonicTime SyncManager::now() const {
  return impl_->context.env.now();
}

std::uint64_t SyncManager::random(std::string_view label, std::uint64_t what,
                                  std::uint64_t attempt) {
  return impl_->context.env.random(label, what, attempt);
}

std::vector<PartitionId> SyncManager::owned() const {
  std::vector<PartitionId> out;
  if (!impl_->keeper.has_returned()) return out;
  for (std::uint32_t p = 0; p < impl_->context.map().partition_count(); ++p) {
    if (impl_->context.is_owner(PartitionId(p))) out.emplace_back(p);
  }
  return out;
}

void SyncManager::start() {
  impl_->keeper.start();
  if (impl_->hints) impl_->hints->start();
  if (impl_->handover) impl_->handover->start();
  for (const auto& mechanism : impl_->mechanisms) mechanism->start();
}

bool SyncManager::on_message(Address from, MessageKind kind, ByteView body) {
  Impl& own = *impl_;
  if (own.hints) own.hints->heard(from);
  const auto takes = [kind](const MechanismSpec& spec) {
    return algo::count(spec.messages, kind) != 0;
  };
  for (const auto [spec, mechanism] : own.instances) {
    if (takes(*spec)) return mechanism->on_message(from, kind, body);
  }
  for (const MechanismSpec& spec : Mechanisms::all()) {
    if (spec.provides && takes(spec)) return own.instance(spec, *this).on_message(from, kind, body);
  }
  if (kind == DeltaReply::kind) {
    auto reply = decode<DeltaReply>(body);
    return reply && (shows_data(reply->state) || reply->is_empty()) &&
           deliver<DeltaExchange>(from, *std::move(reply));
  }
  return dispatch<&SyncManager::deliver<TreeExchange, MerkleTold>>(*this, from, kind, body) ||
         dispatch<&SourceServer::on_freshness, &SourceServer::on_fetch, &SourceServer::on_merkle,
                  &SourceServer::on_delta, &SourceServer::on_pull, &SourceServer::on_push>(
             own.server, from, kind, body) ||
         dispatch<&Cleanup::on_reply>(own.cleanup, from, kind, body) ||
         dispatch<&SourceClient::on_freshness, &SourceClient::on_chunk, &SourceClient::on_pulled,
                  &SourceClient::on_pushed>(own.queue.client(), from, kind, body) ||
         dispatch<&TombstoneKeeper::on_offer, &TombstoneKeeper::on_held, &TombstoneKeeper::on_drop>(
             own.tombstones, from, kind, body) ||
         dispatch<&HintTaker::on_delivery, &HintTaker::on_probe>(own.hint_taker, from, kind,
                                                                 body) ||
         // Who keeps none has asked nobody: the answer is to an earlier life, with other options.
         (own.hints && dispatch<&HintReplay::on_delivered, &HintReplay::on_probed>(*own.hints, from,
                                                                                   kind, body));
}

void SyncManager::on_timer(TimerId timer) {
  if (timer == kHintTimer) return impl_->hints->on_timer();
  if (timer == kTransferTimer) return impl_->handover->on_timer();
  if (timer == kCleanupTimer) return impl_->cleanup.on_timer();
  if (timer == kOrderTimer) return impl_->on_repair_ordered();
  if (timer == kQueueTimer) return impl_->queue.on_queue_timer();
  if (timer == kSettleTimer) return impl_->keeper.on_settle_timer();
  if (timer == kTombstoneTimer) return impl_->tombstones.on_sweep_timer();
  if (timer == kTreeTimer) return impl_->server.on_tree_timer();
  if (timer.value >= kMechanismTimers) {
    const auto [mechanism, number] = impl_->owner_of(timer.value);
    return mechanism.on_timer(number);
  }
  if (timer.value >= kQuestionTimers) return impl_->queue.client().on_timer(timer);
  CHECK_THAT(timer.value >= kPauseTimers);
  const std::uint64_t partition = timer.value - kPauseTimers;
  impl_->queue.on_pause_timer(PartitionId(static_cast<std::uint32_t>(partition)));
}

void SyncManager::on_io(const IoDone& done) {
  if (done.token.value >= kMechanismTimers) {
    const auto [mechanism, number] = impl_->owner_of(done.token.value);
    return mechanism.on_io({IoToken(number), done.status, done.data});
  }
  if (HintLog::owns(done.token)) return impl_->hints->on_io(done);
  if (Handover::owns(done.token)) return impl_->handover->on_io(done);
  impl_->keeper.on_io(done);
  impl_->cleanup.drop_released();
}

namespace {

// What each local event means to the parts; those that mean nothing here end in the last overload.
template <class Keeper, class Event>
concept Keeps = requires(Keeper& keeper, const Event& event) { keeper.on_event(event); };

}  // namespace

void SyncManager::on_local(const LocalEvent& event) {
  std::visit(
      [this]<class Event>(const Event& what) {
        if constexpr (std::is_same_v<Event, local::StoreDurable>) {
          impl_->server.on_durable();
          impl_->outbox.on_durable();
          impl_->tombstones.on_durable();
          impl_->queue.on_durable();
          impl_->hint_taker.on_store_durable();
          if (impl_->hints) impl_->hints->on_store_durable();
        } else if constexpr (Keeps<GateKeeper, Event>) {
          if constexpr (std::is_same_v<Event, local::StoreRecovered>) {
            impl_->deltas.on_store_ready();
            impl_->tombstones.on_store_ready();
          }
          impl_->keeper.on_event(what);
        }
        if constexpr (std::is_same_v<Event, local::StoreRecovered>) {
          impl_->hint_taker.on_store_ready();
          if (impl_->hints) impl_->hints->on_store_ready();
        }
        if constexpr (std::is_same_v<Event, local::CleanupOrdered>)
          impl_->cleanup.begin(algo::any_of(impl_->mechanisms, &Mechanism::repairs_on_change));
        if constexpr (std::is_same_v<Event, local::RepairOrdered>) impl_->on_repair_ordered();
        if constexpr (std::is_same_v<Event, local::ClusterChanged>) {
          impl_->hint_taker.retry_probes();
          if (impl_->hints) impl_->hints->on_cluster_changed(what);
          if (impl_->handover) impl_->handover->on_cluster_changed();
          impl_->resume_order();
        }
      },
      event);
}

std::vector<DiskFile> sync_founding_files() {
  const ByteView content = as_bytes(kFounding);
  return {{.name = std::string(kFilePrefix) + "." + std::string(kStateFile),
           .content = Bytes(content.begin(), content.end())}};
}

}  // namespace rejoin
