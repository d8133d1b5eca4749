#include "protocols/replication/raft/partition_state.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "model/hash.hpp"
#include "model/mutant.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"

namespace rejoin::replication::groups {

namespace state_detail {

constexpr std::uint64_t kHeadNote = 0;

struct Note {
  Position position{};
  std::uint64_t number = 0;  // of the client's request; in the head note, the epoch
  bool succeeded = false;
  REJOIN_FIELDS(position, number, succeeded)
};

struct Image {
  Position applied{};
  Epoch epoch{};
  TreeMap<std::uint64_t, std::string> sessions{};
  std::vector<Record> records{};  // ordered by key
  REJOIN_FIELDS(applied, epoch, sessions, records)
};

namespace {

std::string text_of(const Note& note) {
  const Bytes bytes = encode(note);
  return {bytes.begin(), bytes.end()};
}

Note note_of(const std::string& text) {
  return decode<Note>(Bytes(text.begin(), text.end())).value_or(Note{});
}

}  // namespace

}  // namespace state_detail

PartitionState::PartitionState(PartitionId partition, Store& store, NodeBus& bus,
                               const CatchUp& catch_up, ApplyListener& listener)
    : partition_(partition), store_(store), bus_(bus), catch_up_(catch_up), listener_(listener) {
  read_notes();
}

Bytes PartitionState::empty_snapshot(Term term) {
  return encode(state_detail::Image{.applied = {.term = term}});
}

std::vector<Record> PartitionState::records_in(ByteView snapshot) {
  return decode<state_detail::Image>(snapshot).value_or(state_detail::Image{}).records;
}

Bytes PartitionState::preload(PreloadedDisk& disk, PartitionId partition) {
  const Position founded{Term(1), LogIndex(1)};
  disk.notes[{partition, state_detail::kHeadNote}] =
      encode(state_detail::Note{.position = founded});
  return encode(
      state_detail::Image{.applied = founded, .records = disk.data.records_of(partition)});
}

void PartitionState::read_notes() {
  const auto& notes = store_.notes(partition_);
  if (!notes.contains(state_detail::kHeadNote)) return;
  for (const auto& [number, text] : notes) {
    const state_detail::Note note = state_detail::note_of(text);
    applied_ = std::max(applied_, note.position);
    if (number == state_detail::kHeadNote) epoch_ = Epoch(note.number);
  }
}

// The head note goes first (invariant 1).
void PartitionState::erase_notes() {
  const auto& notes = store_.notes(partition_);
  while (!notes.empty()) store_.put_note(partition_, notes.begin()->first, {});
  applied_ = {};
  epoch_ = {};
}

void PartitionState::clear() {
  erase_notes();
  store_.drop(partition_);
}

// A note always follows.
void PartitionState::put(const Record& record, bool is_repair) {
  repaired_ += is_repair ? 1 : 0;
  store_.defer_sync();
  store_.put(partition_, record, MergeRule::overwrite,
             is_repair ? fact::WriteCause::repair : fact::WriteCause::foreground);
}

void PartitionState::apply(LogIndex index, Term term, ByteView bytes, bool /*leading*/) {
  using state_detail::Note;
  const Position position{term, index};
  if (position <= applied_) return;
  const std::optional<Command> command = decode<Command>(bytes);
  if (!command) return;
  if (command->action == Action::read) return listener_.on_applied(partition_, *command, true);
  if (command->action == Action::place) {
    applied_ = position;
    epoch_ = std::max(epoch_, command->epoch);
    store_.put_note(partition_, state_detail::kHeadNote,
                    state_detail::text_of({.position = position, .number = epoch_.value}));
    return;
  }
  const RequestId request = command->record.origin;
  const auto& notes = store_.notes(partition_);
  const auto session = notes.find(request.client.value);
  const Note last = session == notes.end() ? Note{} : state_detail::note_of(session->second);
  if (request.n <= last.number && !MUTANT("raft-retry-applied-twice")) {
    bus_.probe("raft: retry recognized by a partition");
    // A client has one request at a time, so nobody waits for an earlier one.
    if (request.n == last.number) listener_.on_applied(partition_, *command, last.succeeded);
    return;
  }
  const bool succeeded = execute(*command);
  applied_ = position;
  store_.put_note(partition_, request.client.value,
                  state_detail::text_of({position, request.n, succeeded}));
  report_state();
  bus_.publish(fact::CommandApplied{group_of(partition_), index, request});
  listener_.on_applied(partition_, *command, succeeded);
}

void PartitionState::report_state() {
  if (!bus_.is_audited()) return;
  std::uint64_t digest = epoch_.value;
  for (const auto& [number, note] : store_.notes(partition_)) {
    if (number != state_detail::kHeadNote) digest = mix(digest, mix(number, hash64(note)));
  }
  bus_.publish(fact::StateReached{fact::StateReached::Of::partition, partition_.value,
                                  applied_.term.value, applied_.index.value, digest});
}

bool PartitionState::execute(const Command& command) {
  if (command.action == Action::compare_and_set) {
    const std::optional<Record> found = store_.get(partition_, command.record.key);
    // A crash came between this entry's record and its note.
    if (found && found->origin == command.record.origin) return true;
    const bool is_absent = !found || found->deleted;
    if (command.expected != (is_absent ? "null" : found->value)) return false;
  }
  put(command.record, catch_up_.is_under_way(partition_));
  return true;
}

Bytes PartitionState::snapshot() const {
  state_detail::Image image{
      .applied = applied_, .epoch = epoch_, .sessions = store_.notes(partition_)};
  image.sessions.erase(state_detail::kHeadNote);
  store_.scan(partition_, {}, [&image](const Record& record) {
    image.records.push_back(record);
    return true;
  });
  return encode(image);
}

tl::expected<void, raft::SnapshotRefused> PartitionState::restore(ByteView bytes) {
  const std::optional<state_detail::Image> image = decode<state_detail::Image>(bytes);
  if (!image) {
    return tl::unexpected(
        raft::SnapshotRefused{.why = "the snapshot of " + to_name(partition_) + " is damaged"});
  }
  const bool is_valid = store_.notes(partition_).contains(state_detail::kHeadNote);
  if (is_valid && applied_ >= image->applied) return {};
  erase_notes();
  // Only the differences are written, so a direct read never finds the partition empty.
  std::vector<Key> surplus;
  auto next = image->records.begin();
  store_.scan(partition_, {}, [&](const Record& record) {
    while (next != image->records.end() && next->key < record.key) ++next;
    if (next == image->records.end() || next->key != record.key) surplus.push_back(record.key);
    return true;
  });
  for (const Key& key : surplus) store_.remove(partition_, key);
  repaired_ += surplus.size();
  for (const Record& record : image->records) {
    if (store_.get(partition_, record.key) != record) put(record, true);
  }
  for (const auto& [client, note] : image->sessions) store_.put_note(partition_, client, note);
  applied_ = image->applied;
  epoch_ = image->epoch;
  store_.put_note(partition_, state_detail::kHeadNote,
                  state_detail::text_of({.position = applied_, .number = epoch_.value}));
  report_state();
  return {};
}

}  // namespace rejoin::replication::groups
