// The part of SyncManager that lets a mechanism use the store, files and messages itself.
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "protocols/sync/manager_parts.hpp"

namespace rejoin {

SourceRule source_rule(std::string_view choice) {
  if (choice == "one" || choice == "first") return SourceRule::first;
  if (choice == "quorum") return SourceRule::quorum;
  if (choice == "all") return SourceRule::all;
  CHECK_THAT(choice == "freshest");
  return SourceRule::freshest;
}

namespace sync_detail {

Mechanism& ManagerParts::instance(const MechanismSpec& spec, SyncManager& manager) {
  const auto known = algo::find(instances, &spec, &Instance::spec);
  if (known != instances.end()) return *known->mechanism;
  helpers.push_back(spec.make(manager, default_params(spec.params)));
  instances.push_back({&spec, helpers.back().get()});
  return *helpers.back();
}

// 0 while the mechanism is still being made.
std::uint64_t ManagerParts::id_of(const Mechanism& mechanism, std::uint64_t number) const {
  CHECK_THAT(number < 1ULL << kMechanismShift);
  const auto at = algo::find(instances, &mechanism, &Instance::mechanism);
  if (at == instances.end()) return 0;
  const auto place = static_cast<std::uint64_t>(at - instances.begin());
  return kMechanismTimers + (place << kMechanismShift) + number;
}

std::pair<Mechanism&, std::uint64_t> ManagerParts::owner_of(std::uint64_t id) const {
  const auto place = static_cast<std::size_t>((id - kMechanismTimers) >> kMechanismShift);
  CHECK_THAT(place < instances.size());
  return {*instances[place].mechanism, id & ((1ULL << kMechanismShift) - 1)};
}

std::string ManagerParts::file_of(const Mechanism& mechanism, std::string_view file) const {
  const auto at = algo::find(instances, &mechanism, &Instance::mechanism);
  CHECK_THAT(at != instances.end());  // files can be used from Mechanism::start on
  return std::string(at->spec->name) + "." + std::string(file);
}

}  // namespace sync_detail

NodeId SyncManager::self() const {
  return impl_->context.self;
}

NodeId SyncManager::member_at(Address address) const {
  for (const auto& [node, member] : impl_->context.cluster.state().members) {
    if (member.address == address) return node;
  }
  return {};
}

const SyncOptions& SyncManager::options() const {
  return impl_->context.options;
}

std::uint32_t SyncManager::partition_count() const {
  return static_cast<std::uint32_t>(impl_->context.gate.partition_count());
}

WallTime SyncManager::wall_now() const {
  return impl_->context.env.wall_now();
}

NodeBus& SyncManager::bus() const {
  return impl_->context.bus;
}

void SyncManager::disarm(const Mechanism& mechanism, std::uint64_t number) {
  impl_->context.env.disarm(TimerId(impl_->id_of(mechanism, number)));
}

void SyncManager::halt(std::string_view reason) {
  impl_->context.env.halt(reason);
}

std::optional<Record> SyncManager::get(const Key& key) const {
  const Store& store = impl_->context.store;
  return store.ready() ? store.get(partition_of(key, partition_count()), key) : std::nullopt;
}

void SyncManager::scan(PartitionId partition, const Key& after,
                       const std::function<bool(const Record&)>& visit) const {
  const Store& store = impl_->context.store;
  if (store.ready() && impl_->context.knows(partition)) store.scan(partition, after, visit);
}

reconcile::OrderedReplica SyncManager::items(PartitionId partition) const {
  return ordered_replica(impl_->context, partition);
}

bool SyncManager::merge(const Record& record) {
  Store& store = impl_->context.store;
  const PartitionId partition = partition_of(record.key, partition_count());
  if (!store.ready() || !impl_->context.is_owner(partition) || !well_formed(store.rules(), record))
    return false;
  store.put(partition, record, MergeRule::merge, fact::WriteCause::repair);
  return true;
}

void SyncManager::watch_records() {
  impl_->watches_records = true;
}

void SyncManager::append(const Mechanism& mechanism, std::string_view file, ByteView data) {
  impl_->context.env.append(impl_->file_of(mechanism, file), data);
}

void SyncManager::sync(const Mechanism& mechanism, std::string_view file, std::uint64_t number) {
  impl_->context.env.sync(impl_->file_of(mechanism, file),
                          IoToken(impl_->id_of(mechanism, number)));
}

void SyncManager::read(const Mechanism& mechanism, std::string_view file, std::uint64_t number) {
  impl_->context.env.read(impl_->file_of(mechanism, file),
                          IoToken(impl_->id_of(mechanism, number)));
}

void SyncManager::replace(const Mechanism& mechanism, std::string_view file, ByteView data,
                          std::uint64_t number) {
  impl_->context.env.replace(impl_->file_of(mechanism, file), data,
                             IoToken(impl_->id_of(mechanism, number)));
}

bool SyncManager::send_frame(NodeId to, MessageKind kind, Bytes frame) {
  Impl& own = *impl_;
  const Member* const member = own.context.member(to);
  if (member == nullptr || own.outbox.full() || own.throttled >= sync_detail::Outbox::kAnswersMax)
    return false;
  const Tag tag{kind, Purpose::repair, mix(to.value, ++own.sent[{to, kind}])};
  const std::uint64_t seq = own.context.store.ready() ? own.context.store.last_sequence() : 0;
  ++own.throttled;
  auto proceed = [&own, seq, tag, address = member->address, frame = std::move(frame)]() mutable {
    --own.throttled;
    own.outbox.send_frame(seq, address, std::move(frame), tag);
  };
  if (Throttle* const throttle = bus().throttle()) {
    throttle->wait(member->address, Throttle::Direction::send, std::move(proceed));
  } else {
    proceed();
  }
  return true;
}

std::optional<SourceState> SyncManager::state_as_source(Address from,
                                                        const ExchangeHead& head) const {
  return impl_->server.state_for(from, head, impl_->outbox);
}

void SyncManager::send_reply(Address to, const ExchangeHead& head, MessageKind kind, Bytes frame,
                             ReplyWhen when) {
  const std::uint64_t seq = when == ReplyWhen::durable ? impl_->context.store.last_sequence() : 0;
  impl_->outbox.send_frame(seq, to, std::move(frame),
                           {kind, Purpose::repair, mix(identity_of(head, kind), 0), head.attempt});
}

bool SyncManager::deliver_to(const std::type_info& type, Address from, const ExchangeHead& head,
                             SourceState state,
                             const std::function<bool(Exchange&, const ExchangeSession&)>& take) {
  return impl_->queue.client().deliver(type, from, head, state, take);
}

}  // namespace rejoin
