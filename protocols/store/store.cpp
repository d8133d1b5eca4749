#include "protocols/store/store.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/mutant.hpp"
#include "model/tree_map.hpp"
#include "protocols/log/durable_queue.hpp"
#include "protocols/store/journal.hpp"
#include "protocols/store/record_table.hpp"

namespace rejoin {

using store::EntryKind;
using store::Held;
using store::Journal;
using store::LogEntry;
using store::RecordTable;

namespace {

struct Partition {
  RecordTable records;
  TreeMap<Key, std::uint64_t> erased;  // absent keys whose erasure is not durable yet
  std::uint64_t dropped = 0;           // sequence of the last drop
  TreeMap<std::uint64_t, std::string> notes;
};

std::uint32_t actors_of(const Record& record) {
  if (record.causality == nullptr) return 0;
  const auto makes_dots = [](const auto& each) { return each.actor.life != kLifeOfWrites; };
  return static_cast<std::uint32_t>(algo::count_if(record.causality->clock.entries(), makes_dots));
}

LogEntry note_entry(std::uint64_t seq, PartitionId partition, std::uint64_t number,
                    std::string note) {
  LogEntry entry{.seq = seq, .kind = EntryKind::note, .partition = partition, .count = number};
  entry.record.value = std::move(note);
  return entry;
}

// Of all stores of a run that started with much data, for Store::prefetch.
struct LargeTables {
  static constexpr std::size_t kRecordsMin = 256;
  std::vector<std::vector<const RecordTable*>> by_partition;
};

struct Erasure {
  std::uint64_t seq = 0;
  PartitionId partition;
  Key key;
};

}  // namespace

struct Store::Impl {
  Impl(Env& machine, NodeBus& bus_to_use, StoreOptions options_to_use, std::uint32_t count)
      : options(std::move(options_to_use)),
        rules(options),
        bus(bus_to_use),
        partitions(count),
        journal(machine, bus, options.fsync,
                [this](const LogEntry& entry) { return replay(entry); }) {}

  [[nodiscard]] Partition& at(PartitionId id) {
    CHECK_THAT(ready && id.value < partitions.size());
    return partitions[id.value];
  }

  // False when the entry is of a partition that this store has not.
  bool replay(const LogEntry& entry) {
    if (entry.partition.value >= partitions.size()) return false;
    Partition& partition = partitions[entry.partition.value];
    switch (entry.kind) {
      case EntryKind::put:
        if (!MUTANT("store-clock-not-restored")) newest = std::max(newest, entry.record.version);
        partition.records.put(entry.record, entry.seq);
        return true;
      case EntryKind::erase:
        partition.records.erase(entry.record.key);
        return true;
      case EntryKind::drop:
        partition.records.clear();
        return true;
      case EntryKind::note:
        if (entry.record.value.empty()) {
          partition.notes.erase(entry.count);
        } else {
          partition.notes[entry.count] = entry.record.value;
        }
        return true;
      case EntryKind::snapshot:
      case EntryKind::head:
      case EntryKind::mark:
        return false;
    }
    return false;
  }

  [[nodiscard]] bool erases(const Record& record, fact::WriteCause cause) const {
    if (!is_deleted(record)) return false;
    return options.versions == VersionScheme::none || options.tombstones == TombstoneRule::none ||
           cause == fact::WriteCause::collection;
  }

  // `arrived`: what the merge was asked to take, when that is not what it made.
  StoreWrite store(PartitionId id, Merged&& merged, const std::optional<Record>& before,
                   fact::WriteCause cause, const Record* arrived = nullptr) {
    for (const Loss& loss : merged.lost) {
      bus.publish(
          fact::ConflictLost{.key = merged.record.key, .lost = loss.lost, .kept = loss.kept});
    }
    if (merged.changed) return write(id, std::move(merged.record), before, cause);
    const std::optional<Held> known = at(id).records.get(merged.record.key);
    CHECK_THAT(known.has_value());
    const Record& refused = arrived == nullptr ? merged.record : *arrived;
    bus.publish(fact::RecordWritten{.partition = id,
                                    .key = refused.key,
                                    .origin = refused.origin,
                                    .deleted = refused.deleted,
                                    .replaced = known->record.origin,
                                    .cause = cause,
                                    .seq = known->seq,
                                    .others = {},
                                    .actors = 0});
    return {.seq = known->seq, .stored = false};
  }

  StoreWrite write(PartitionId id, Record&& written, const std::optional<Record>& before,
                   fact::WriteCause cause) {
    Partition& partition = at(id);
    const bool erased = erases(written, cause);
    const std::uint64_t seq = journal.last_sequence() + 1;
    LogEntry entry{.seq = seq,
                   .kind = erased ? EntryKind::erase : EntryKind::put,
                   .partition = id,
                   .record = std::move(written)};
    const Record& record = entry.record;
    log(entry);
    newest = std::max(newest, record.version);
    if (erased) {
      partition.records.erase(record.key);
      partition.erased[record.key] = seq;
      erasures.push(seq, {.seq = seq, .partition = id, .key = record.key});
    } else {
      partition.records.put(record, seq);
      if (bus.is_audited())
        bus.audit(partition.records.record_of(record.key) == record, "a write is visible at once",
                  AUDIT_VALUES(record.key, record.origin, record.version));
    }
    bus.publish(fact_of(id, record, before, erased, cause, seq));
    tell(id, record.key, before ? &*before : nullptr, erased ? nullptr : &record);
    snapshot_if_due();
    return {.seq = seq, .stored = true};
  }

  [[nodiscard]] fact::RecordWritten fact_of(PartitionId id, const Record& record,
                                            const std::optional<Record>& before, bool erased,
                                            fact::WriteCause cause, std::uint64_t seq) const {
    fact::RecordWritten written{.partition = id,
                                .key = record.key,
                                .origin = record.origin,
                                .deleted = is_deleted(record),
                                .erased = erased,
                                .stored = true,
                                .replaced = std::nullopt,
                                .cause = cause,
                                .seq = seq,
                                .others = origins_of(rules, record),
                                .actors = actors_of(record),
                                .version = record.version,
                                .size_bytes = bus.is_audited() ? full_size(encode(record)) : 0};
    if (before) {
      // The newest that is there no more.
      for (const RequestId origin : origins_of(rules, *before)) {
        const auto& held = written.others;
        if (algo::find(held, origin) != held.end()) continue;
        written.replaced = origin;
        break;
      }
    }
    written.others.erase(written.others.begin());
    return written;
  }

  void tell(PartitionId id, const Key& key, const Record* before, const Record* after) const {
    if (listener) listener(id, key, before, after);
  }

  void log(LogEntry& entry) {
    journal.append(entry);
    if (options.fsync != Duration::zero() && !std::exchange(is_announced, true)) {
      bus.post(local::StoreDurable{.up_to = journal.written_sequence()});
    }
    if (journal.log_bytes() >= options.snapshot_log_bytes && !journal.snapshot_under_way() &&
        wal::is_worth_compacting(journal.log_bytes(), journal.snapshot_bytes())) {
      snapshot_due = true;
    }
  }

  // Called when memory and journal agree again.
  void snapshot_if_due() {
    if (!snapshot_due) return;
    snapshot_due = false;
    if (MUTANT("store-one-snapshot") && std::exchange(has_taken_snapshot, true)) return;
    bus.audit(journal.log_bytes() >= options.snapshot_log_bytes,
              "a snapshot is taken only after `store.snapshot-log`",
              AUDIT_VALUES(journal.log_bytes(), options.snapshot_log_bytes));
    Writer image;
    const auto add = [&image](const LogEntry& entry) {
      wal::write_frame(image, wal::FileKind::snapshot, image.size(), entry);
    };
    std::uint64_t count = record_count();
    for (const Partition& partition : partitions) count += partition.notes.size();
    add({.seq = journal.last_sequence(), .kind = EntryKind::snapshot, .count = count});
    for (std::uint32_t p = 0; p < partitions.size(); ++p) {
      partitions[p].records.visit("", [&add, p](const Held& held) {
        add({.seq = held.seq,
             .kind = EntryKind::put,
             .partition = PartitionId(p),
             .record = held.record});
        return true;
      });
      for (const auto& [number, note] : partitions[p].notes) {
        add(note_entry(0, PartitionId(p), number, note));
      }
    }
    journal.write_snapshot(image.take());
  }

  [[nodiscard]] std::uint64_t record_count() const {
    std::uint64_t count = 0;
    for (const Partition& partition : partitions) count += partition.records.size();
    return count;
  }

  [[nodiscard]] std::optional<std::uint64_t> audited_contents() const {
    if (!bus.is_audited()) return std::nullopt;
    std::uint64_t sum = 0;
    for (const Partition& partition : partitions) {
      partition.records.visit("", [&sum](const Held& held) {
        const Record& record = held.record;
        if (!record.origin.client.is_none()) sum += fact::content_hash(record.key, record.origin);
        return true;
      });
    }
    return sum;
  }

  // Invariant 1 of versions/merge.hpp.
  void audit_merge(const Record& mine, const Record& theirs, const Record& result) const {
    if (options.versions == VersionScheme::none) return;
    bus.audit(merge(rules, &theirs, mine).record == result, "a merge is commutative",
              AUDIT_VALUES(mine, theirs, result));
    bus.audit(!merge(rules, &result, theirs).changed, "a merge is idempotent",
              AUDIT_VALUES(theirs, result));
  }

  void audit_dot(const Record& made, const Actor& actor) {
    const std::uint64_t counter = made.causality->clock.of(actor);
    bus.audit(std::exchange(last_dots[made.key], counter) < counter,
              "a store never uses a dot twice", AUDIT_VALUES(made.key, made.origin, counter));
  }

  // Its invariant 3.
  void audit_update(const Record& before, const CausalWrite& write, const Record& after) const {
    if (options.versions != VersionScheme::dvv) return;
    const std::vector<RequestId> kept = origins_of(after);
    for (const Sibling& each : siblings_of(before)) {
      const bool is_covered =
          write.context.covers(each.dot) || is_deleted_by_writer(each.origin, write.context);
      bus.audit(is_covered == (algo::count(kept, each.origin) == 0),
                "a write replaces exactly the siblings that its context covers",
                AUDIT_VALUES(each.origin, is_covered, kept));
    }
  }

  void list_large_tables() {
    for (std::size_t p = 0; p < partitions.size(); ++p) {
      if (partitions[p].records.size() < LargeTables::kRecordsMin) continue;
      large.by_partition.resize(std::max(large.by_partition.size(), partitions.size()));
      large.by_partition[p].push_back(&partitions[p].records);
      listed.push_back(p);
    }
  }

  void forget_durable_erasures() {
    erasures.release(journal.durable_sequence(), [this](const Erasure& erasure) {
      auto& erased = partitions[erasure.partition.value].erased;
      const auto at_key = erased.find(erasure.key);
      // The key may have been erased again since.
      if (at_key != erased.end() && at_key->second == erasure.seq) erased.erase(at_key);
    });
  }

  StoreOptions options;
  VersionRules rules;
  NodeBus& bus;
  StorageUse& use = bus.commons().of<StorageUse>();
  LargeTables& large = bus.commons().of<LargeTables>();
  std::vector<std::size_t> listed;  // its partitions in `large`
  ChangeListener listener;
  Version newest;
  TreeMap<Key, std::uint64_t> last_dots;  // in an audit
  std::vector<Partition> partitions;
  wal::DurableQueue<Erasure> erasures;
  bool ready = false;
  bool snapshot_due = false;
  bool has_taken_snapshot = false;  // only for a planted bug
  bool is_announced = false;        // with periodic syncs: a local::StoreDurable is on its way
  Journal journal;
};

Store::Store(Env& machine, NodeBus& bus, StoreOptions options, std::uint32_t partitions)
    : impl_(std::make_unique<Impl>(machine, bus, options, partitions)) {}

Store::~Store() {
  for (const std::size_t p : impl_->listed)
    std::erase(impl_->large.by_partition[p], &impl_->partitions[p].records);
}

bool Store::ready() const {
  return impl_->ready;
}

StoreWrite Store::put(PartitionId id, const Record& record, MergeRule rule,
                      fact::WriteCause cause) {
  const bool blind = MUTANT("sync-blind-merge") && cause == fact::WriteCause::repair;
  if (MUTANT("store-drops-write") && record.key == "key-5") return {.seq = last_sequence()};
  const std::optional<Record> known = get(id, record.key);
  if (rule == MergeRule::overwrite || blind) return impl_->write(id, Record(record), known, cause);
  Merged merged = merge(impl_->rules, known ? &*known : nullptr, record);
  if (known && impl_->bus.is_audited()) impl_->audit_merge(*known, record, merged.record);
  if (rule == MergeRule::resolve) merged.changed |= merged.record.version == record.version;
  if (MUTANT("store-keeps-value") && known) merged.record.value = known->value;
  return impl_->store(id, std::move(merged), known, cause, &record);
}

StoreUpdate Store::update(PartitionId id, const Key& key, const CausalWrite& write,
                          const Actor& actor) {
  const std::optional<Record> known = get(id, key);
  const Dot next{.actor = actor,
                 .counter = MUTANT("versions-counter-restarts") ? 1 : last_sequence() + 1};
  Merged merged = rejoin::update(impl_->rules, key, known ? &*known : nullptr, write, next);
  if (known && merged.changed && impl_->bus.is_audited())
    impl_->audit_update(*known, write, merged.record);
  if (merged.changed && impl_->bus.is_audited()) impl_->audit_dot(merged.record, actor);
  const StoreWrite stored = impl_->store(id, Merged(merged), known, fact::WriteCause::foreground);
  return {.seq = stored.seq, .record = std::move(merged.record)};
}

void Store::collect(PartitionId id, const Key& key) {
  const std::optional<Record> record = get(id, key);
  if (!record || !is_deleted(*record)) return;
  impl_->write(id, Record(*record), record, fact::WriteCause::collection);
}

std::uint64_t Store::drop(PartitionId id) {
  Partition& partition = impl_->at(id);
  const std::uint64_t seq = last_sequence() + 1;
  LogEntry entry{.seq = seq, .kind = EntryKind::drop, .partition = id, .record = {}};
  impl_->log(entry);
  const RecordTable dropped = std::exchange(partition.records, {});
  partition.dropped = seq;
  impl_->bus.publish(fact::PartitionDropped{.partition = id, .seq = seq});
  dropped.visit("", [this, id](const Held& held) {
    impl_->tell(id, held.record.key, &held.record, nullptr);
    return true;
  });
  impl_->snapshot_if_due();
  return seq;
}

void Store::remove(PartitionId id, const Key& key) {
  const std::optional<Record> before = get(id, key);
  if (!before) return;
  const std::uint64_t seq = last_sequence() + 1;
  LogEntry entry{.seq = seq, .kind = EntryKind::erase, .partition = id};
  entry.record.key = key;
  impl_->log(entry);
  impl_->at(id).records.erase(key);
  impl_->at(id).erased[key] = seq;
  impl_->erasures.push(seq, {.seq = seq, .partition = id, .key = key});
  impl_->bus.publish(fact::RecordRemoved{.partition = id, .key = key, .seq = seq});
  impl_->tell(id, key, &*before, nullptr);
  impl_->snapshot_if_due();
}

std::uint64_t Store::put_note(PartitionId id, std::uint64_t number, std::string note) {
  CHECK_THAT(impl_->ready && id.value < impl_->partitions.size());
  LogEntry entry = note_entry(last_sequence() + 1, id, number, std::move(note));
  impl_->log(entry);
  impl_->replay(entry);
  impl_->snapshot_if_due();
  return entry.seq;
}

const TreeMap<std::uint64_t, std::string>& Store::notes(PartitionId id) const {
  return impl_->at(id).notes;
}

void Store::defer_sync() {
  impl_->journal.defer_sync();
}

const StoreOptions& Store::options() const {
  return impl_->options;
}

const VersionRules& Store::rules() const {
  return impl_->rules;
}

StorageUse& Store::use() const {
  return impl_->use;
}

std::uint64_t Store::actor_life() const {
  const bool may_reuse_counters =
      impl_->options.fsync != Duration::zero() && tracks_causality(impl_->options.versions);
  return may_reuse_counters ? impl_->journal.process_life() : life();
}

std::uint64_t Store::life() const {
  CHECK_THAT(impl_->ready);
  return impl_->journal.life();
}

const Version& Store::newest() const {
  return impl_->newest;
}

void Store::set_change_listener(ChangeListener listener) {
  impl_->listener = std::move(listener);
}

std::optional<Record> Store::get(PartitionId id, const Key& key) const {
  std::optional<Record> record = impl_->at(id).records.record_of(key);
  if (record) impl_->use.read_bytes += key.size() + value_size(record->value);
  return record;
}

void Store::prefetch(PartitionId id, const Key& key) const {
  if (id.value >= impl_->large.by_partition.size()) return;
  for (const RecordTable* const table : impl_->large.by_partition[id.value]) table->prefetch(key);
}

std::uint64_t Store::sequence_of(PartitionId id, const Key& key) const {
  const Partition& partition = impl_->at(id);
  if (const auto seq = partition.records.sequence_of(key)) return *seq;
  const auto erased = partition.erased.find(key);
  const std::uint64_t seq =
      std::max(partition.dropped, erased == partition.erased.end() ? 0 : erased->second);
  return seq > durable_sequence() ? seq : 0;
}

std::uint64_t Store::last_sequence() const {
  return impl_->journal.last_sequence();
}

std::uint64_t Store::durable_sequence() const {
  if (impl_->options.fsync != Duration::zero()) return impl_->journal.written_sequence();
  return impl_->journal.durable_sequence();
}

void Store::scan(PartitionId id, const Key& after,
                 const std::function<bool(const Record&)>& visit) const {
  impl_->at(id).records.visit(after, [&](const Held& held) {
    const bool is_after = after.empty() || held.record.key != after;
    if (!is_after) return true;
    impl_->use.read_bytes += held.record.key.size() + value_size(held.record.value);
    return visit(held.record);
  });
}

std::uint64_t Store::record_count(PartitionId id) const {
  return impl_->at(id).records.size();
}

void Store::start() {
  impl_->journal.start();
}

// The store has no messages: whoever sends it one is mistaken.
bool Store::on_message(Address /*from*/, MessageKind /*kind*/, ByteView /*body*/) {
  return false;
}

void Store::on_timer(TimerId /*timer*/) {
  impl_->journal.on_timer();
}

void Store::on_io(const IoDone& done) {
  switch (impl_->journal.on_io(done)) {
    case Journal::Progress::none:
      if (impl_->ready && impl_->options.fsync != Duration::zero()) {
        impl_->bus.post(local::StoreDurable{.up_to = durable_sequence()});
      }
      return;
    case Journal::Progress::recovered: {
      impl_->ready = true;
      const std::uint64_t records = impl_->record_count();
      if (records >= LargeTables::kRecordsMin) impl_->list_large_tables();
      impl_->bus.publish(fact::StoreRecovered{.records = records,
                                              .up_to = last_sequence(),
                                              .life = actor_life(),
                                              .contents = impl_->audited_contents()});
      if (impl_->bus.is_audited())
        impl_->bus.publish(fact::HybridClockSet{.version = newest(), .is_restored = true});
      impl_->bus.post(local::StoreRecovered{.records = records});
      return;
    }
    case Journal::Progress::durable:
      impl_->forget_durable_erasures();
      impl_->bus.publish(fact::StoreDurable{.up_to = impl_->journal.durable_sequence()});
      impl_->bus.post(local::StoreDurable{.up_to = durable_sequence()});
      return;
  }
}

void Store::on_local(const LocalEvent& event) {
  if (std::holds_alternative<local::StoreDurable>(event)) impl_->is_announced = false;
}

}  // namespace rejoin
