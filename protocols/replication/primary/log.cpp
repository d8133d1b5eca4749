#include "protocols/replication/primary/log.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/mutant.hpp"
#include "model/tree_map.hpp"

namespace rejoin::replication::primary {

namespace {

// The entry at an offset is the note with the next number.
constexpr std::uint64_t kPrefixNote = 0;

std::uint64_t bytes_of(const Entry& entry) {
  return entry.record ? size_of(*entry.record) : 8;
}

void note_session(const Entry& entry, Offset end, TreeMap<ClientId, Session>& sessions) {
  if (entry.record) sessions[entry.record->origin.client] = {entry.record->origin.n, end};
}

}  // namespace

Log::Log(Store& store, PartitionId partition, const Settings& settings)
    : store_(store), partition_(partition), settings_(settings) {
  if (settings.durable_log) {
    recover();
  } else if (store.notes(partition).contains(kPrefixNote)) {
    // Only preloading writes this note, and only the first start may rely on it.
    recover();
    store.put_note(partition, kPrefixNote, {});
  } else if (store.record_count(partition) != 0) {
    prefix_.end = 1;
  }
}

void Log::preload(PreloadedDisk& disk) {
  for (const PartitionId partition : disk.owned) {
    disk.notes[{partition, kPrefixNote}] = encode(Prefix{.end = 1, .epochs = {{Epoch(1), 0}}});
  }
}

void Log::recover() {
  const TreeMap<std::uint64_t, std::string>& notes = store_.notes(partition_);
  if (notes.contains(kPrefixNote)) {
    prefix_ = decode<Prefix>(as_bytes(notes.at(kPrefixNote))).value_or(Prefix{.end = 1});
  }
  sessions_ = prefix_.sessions;
  while (!prefix_.epochs.empty() && notes.contains(end() + 1)) {
    std::optional<Held> held = decode<Held>(as_bytes(notes.at(end() + 1)));
    if (!held) break;
    watermark_ = std::max(watermark_, held->watermark);
    hold(*std::move(held));
  }
  drop_empty_epochs();
  erase_notes_outside();
  if (entries_.empty()) return;
  if (const std::optional<Record>& last = entries_.back().entry.record) {
    const std::uint64_t before = store_.last_sequence();
    apply(last->key, last, fact::WriteCause::repair);
    if (store_.last_sequence() != before)
      entries_.back().sequence = sequence_ = store_.last_sequence();
  }
  if (MUTANT("primary-truncate-to-watermark")) truncate(std::max(watermark_, start()));
}

Offset Log::durable_end() const {
  const std::uint64_t durable = store_.durable_sequence();
  Offset offset = end();
  if (sequence_ <= durable) return offset;
  for (auto at = entries_.rbegin(); at != entries_.rend() && at->sequence > durable; ++at) --offset;
  return offset;
}

Epoch Log::last_epoch() const {
  return prefix_.epochs.empty() ? Epoch{} : prefix_.epochs.back().epoch;
}

EpochOffset Log::position_at(Offset offset) const {
  for (auto at = prefix_.epochs.rbegin(); at != prefix_.epochs.rend(); ++at) {
    if (at->offset < offset) return {at->epoch, offset};
  }
  return {Epoch{}, offset};
}

EpochOffset Log::end_of(Epoch epoch) const {
  Offset next = end();
  for (auto at = prefix_.epochs.rbegin(); at != prefix_.epochs.rend(); ++at) {
    if (at->epoch <= epoch) return {at->epoch, next};
    next = at->offset;
  }
  return {Epoch{}, next};
}

Session Log::session_of(ClientId client) const {
  const auto at = sessions_.find(client);
  return at == sessions_.end() ? Session{} : at->second;
}

std::optional<Record> Log::committed(const Key& key) const {
  for (Offset offset = watermark_; offset < end(); ++offset) {
    const Held& held = entries_[static_cast<std::size_t>(offset - start())];
    if (held.entry.record && held.entry.record->key == key) return held.replaced;
  }
  return store_.get(partition_, key);
}

std::vector<Entry> Log::read(Offset from, Offset to, std::uint64_t bytes) const {
  std::vector<Entry> out;
  for (std::uint64_t used = 0; from < to && used < bytes; ++from) {
    used += bytes_of(out.emplace_back(entries_[static_cast<std::size_t>(from - start())].entry));
  }
  return out;
}

bool Log::has_tail_within(Offset from, std::uint64_t bytes) const {
  if (from < start()) return false;
  if (from >= end()) return true;
  const Held& first = entries_[static_cast<std::size_t>(from - start())];
  return bytes_.get() - (first.bytes_before - entries_.front().bytes_before) <= bytes;
}

FullCopy Log::copy() const {
  FullCopy out{.prefix = {.end = end(), .epochs = prefix_.epochs, .sessions = sessions_}};
  store_.scan(partition_, "", [&out](const Record& record) {
    out.records.push_back(record);
    return true;
  });
  return out;
}

void Log::append(Entry entry, fact::WriteCause cause) {
  if (entry.epoch != last_epoch()) {
    prefix_.epochs.push_back({entry.epoch, end()});
    write_note(kPrefixNote, encode(prefix_));
  }
  Held held{.entry = std::move(entry), .watermark = watermark_};
  const std::optional<Record>& record = held.entry.record;
  if (record) held.replaced = store_.get(partition_, record->key);
  write_note(end() + 1, encode(held));
  if (record) store_.put(partition_, *record, MergeRule::overwrite, cause);
  held.sequence = sequence_ = store_.last_sequence();
  hold(std::move(held));
}

void Log::hold(Held held) {
  if (!entries_.empty()) held.bytes_before = entries_.front().bytes_before + bytes_.get();
  bytes_.set(bytes_.get() + bytes_of(held.entry));
  appended_bytes_ += bytes_of(held.entry);
  note_session(held.entry, end() + 1, sessions_);
  entries_.push_back(std::move(held));
}

void Log::commit(Offset offset, std::optional<Offset> keep) {
  watermark_ = std::max(watermark_, std::min(offset, end()));
  // In batches, because each one rewrites the prefix.
  const std::uint64_t backlog = settings_.backlog_bytes;
  if (MUTANT("primary-buffer-ignored")) keep.reset();
  const Offset kept = std::min(watermark_, keep.value_or(watermark_));
  if (bytes_.get() <= backlog + backlog / 16 || start() >= kept) return;
  while (bytes_.get() > backlog && start() < kept) {
    bytes_.set(bytes_.get() - bytes_of(entries_.front().entry));
    note_session(entries_.front().entry, ++prefix_.end, prefix_.sessions);
    entries_.pop_front();
  }
  write_note(kPrefixNote, encode(prefix_));
  erase_notes_outside();
}

void Log::truncate(Offset offset) {
  CHECK_THAT(offset >= start());
  while (end() > offset) {
    const Held& last = entries_.back();
    if (last.entry.record) apply(last.entry.record->key, last.replaced, fact::WriteCause::repair);
    write_note(end(), {});
    bytes_.set(bytes_.get() - bytes_of(last.entry));
    entries_.pop_back();
  }
  drop_empty_epochs();
  watermark_ = std::min(watermark_, end());
  sessions_ = prefix_.sessions;
  Offset next = start();
  for (const Held& held : entries_) note_session(held.entry, ++next, sessions_);
  sequence_ = store_.last_sequence();
}

void Log::install(const FullCopy& full) {
  // A crash before the last note leaves a mixture, of which the history is forgotten.
  prefix_ = {.end = 1};
  entries_.clear();
  write_note(kPrefixNote, encode(prefix_));
  erase_notes_outside();
  for (const Record& own : copy().records) {
    if (!std::ranges::binary_search(full.records, own.key, {}, &Record::key)) {
      store_.remove(partition_, own.key);
    }
  }
  for (const Record& record : full.records) apply(record.key, record, fact::WriteCause::repair);
  prefix_ = full.prefix;
  sessions_ = prefix_.sessions;
  bytes_.set(0);
  watermark_ = 0;
  write_note(kPrefixNote, encode(prefix_));
  sequence_ = store_.last_sequence();
}

void Log::apply(const Key& key, const std::optional<Record>& record, fact::WriteCause cause) {
  if (!record) return store_.remove(partition_, key);
  if (store_.get(partition_, key) != record) {
    store_.put(partition_, *record, MergeRule::overwrite, cause);
  }
}

// On disk too: after a restart, a stale epoch would claim the entries that take its place.
void Log::drop_empty_epochs() {
  const auto is_empty = [this](const EpochOffset& each) { return each.offset >= end(); };
  if (algo::erase_if(prefix_.epochs, is_empty) != 0) write_note(kPrefixNote, encode(prefix_));
}

void Log::write_note(std::uint64_t number, const Bytes& bytes) {
  if (settings_.durable_log) store_.put_note(partition_, number, {bytes.begin(), bytes.end()});
}

void Log::erase_notes_outside() {
  const TreeMap<std::uint64_t, std::string>& notes = store_.notes(partition_);
  while (!notes.empty() && notes.rbegin()->first > end()) write_note(notes.rbegin()->first, {});
  for (auto at = notes.upper_bound(kPrefixNote); at != notes.end() && at->first <= start();) {
    write_note((at++)->first, {});
  }
}

}  // namespace rejoin::replication::primary
