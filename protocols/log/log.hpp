// A write-ahead log with group commit: the store, Raft and hints have one each.
//
// Invariants:
// 1. At most one sync or replace is under way. What is appended meanwhile goes into the next sync.
// 2. While the file is being replaced, appends wait in memory: an append must not race the exchange
//    of the file that it is for.
// 3. The first operation is a replace, which gives the file its head. So what was read back is
//    written again before anyone hears of it: it may have been in a cache only, even after a sync
//    that failed (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020).
// 4. Entries are numbered one by one. After each sync a mark says up to which they are durable.
//
// Not here: what entries mean, when to compact, and reading back (recovery.hpp). The owner halts
// when an operation fails, and never tries it again.
#pragma once

#include <concepts>
#include <cstdint>
#include <string_view>

#include "model/check.hpp"
#include "model/env.hpp"
#include "protocols/log/frame.hpp"

namespace rejoin::wal {

// A snapshot copies all data, so taking one at fixed intervals is quadratic. A large one waits
// until the log has grown in proportion (Ongaro's dissertation, 5.1.2).
[[nodiscard]] constexpr bool is_worth_compacting(std::uint64_t log_bytes,
                                                 std::uint64_t snapshot_bytes) {
  return snapshot_bytes <= 1U << 20U || log_bytes >= snapshot_bytes / 2;
}

// What the owner of a log says about its entries.
template <class F>
concept Format = requires(const typename F::Entry& entry, std::uint64_t synced) {
  { F::kKind } -> std::convertible_to<FileKind>;
  { F::mark(synced) } -> std::same_as<typename F::Entry>;
  { F::is_mark(entry) } -> std::same_as<bool>;
  // False: a newer version of this program wrote it.
  { F::is_known(entry) } -> std::same_as<bool>;
  // Up to where entries were durable when this one was written; 0 when it does not say.
  { F::synced(entry) } -> std::same_as<std::uint64_t>;
};

template <Format F>
class Log {
 public:
  // `file` must outlive this.
  Log(Env& env, std::string_view file) : env_(env), file_(file) {}

  [[nodiscard]] bool idle() const { return state_ == State::idle; }
  [[nodiscard]] bool replacing() const { return state_ == State::replacing; }
  // Entries up to this one are durable in the file.
  [[nodiscard]] std::uint64_t synced() const { return synced_; }
  // Of the file, or of what it is being replaced by.
  [[nodiscard]] std::uint64_t size_bytes() const { return size_bytes_ + omitted_bytes_; }

  // Encodes an entry. The next append() or sync() hands all such to the machine in one piece.
  template <class Entry>
  void stage(const Entry& entry) {
    CHECK_THAT(size_bytes_ != 0);
    const std::size_t before = frames_.size();
    write_frame(frames_, F::kKind, size_bytes_, entry);
    size_bytes_ += frames_.size() - before;
    marked_ = synced_;
  }
  void append(const typename F::Entry& entry) {
    stage(entry);
    if (!replacing()) flush();
  }

  // Only when idle. `last` is the number of the last entry.
  void sync(std::uint64_t last, IoToken token) {
    begin(State::syncing, last, token);
    flush();
    env_.sync(file_, token);
  }
  // Only when idle. `content` is a whole file, whose head vouches for the entries up to `last`.
  void replace(ByteView content, std::uint64_t last, IoToken token) {
    CHECK_THAT(frames_.size() == 0);
    begin(State::replacing, last, token);
    marked_ = last;
    size_bytes_ = content.size();
    omitted_bytes_ = env_.size_of(content) - content.size();
    env_.replace(file_, content, token);
  }
  // The sync or replace has completed ok.
  void complete(IoToken token) {
    CHECK_THAT(!idle() && token == token_);
    state_ = State::idle;
    synced_ = covers_;
    flush();
    // So that these entries are vouched for even when none follows.
    if (marked_ != synced_) append(F::mark(synced_));
  }

 private:
  enum class State : std::uint8_t { idle, syncing, replacing };

  void begin(State state, std::uint64_t last, IoToken token) {
    CHECK_THAT(idle());
    state_ = state;
    covers_ = last;
    token_ = token;
  }
  void flush() {
    if (frames_.size() == 0) return;
    omitted_bytes_ += env_.size_of(frames_.view()) - frames_.size();
    env_.append(file_, frames_.view());
    frames_.clear();
  }

  Env& env_;
  std::string_view file_;
  State state_ = State::idle;
  IoToken token_;             // of the operation under way
  std::uint64_t covers_ = 0;  // which makes entries durable up to here
  std::uint64_t synced_ = 0;
  std::uint64_t marked_ = 0;  // the end of the file vouches for entries up to here
  std::uint64_t size_bytes_ = 0;
  std::uint64_t omitted_bytes_ = 0;  // by sized values
  Writer frames_;                    // not yet handed to the machine; keeps its memory
};

}  // namespace rejoin::wal
