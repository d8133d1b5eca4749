// The hints that a node keeps: writes for owners that did not take them, in memory and, when they
// are durable, in a file of their own, `hints`.
//
// The file is a log: a head, the hints that came with it, then hints that are kept and hints that
// end, with marks strewn in.
//
// Invariants:
// 1. Those of every log (protocols/log/log.hpp). A sync starts as soon as the file is free.
// 2. What was read back is durable: the file is rewritten before anyone hears of it.
// 3. A tail that a crash has torn is cut off and reported; nobody was told of what was in it, but
//    a hint that had ended may be there again, and be delivered once more. Damage that no crash
//    explains is published as StorageCorrupt and halts the process: a hint may be all that is left
//    of a write that was acknowledged (a sloppy quorum).
// 4. A failed operation halts the process, and is never tried again.
// 5. The file is replaced by what is left of it when it has grown by `waste_bytes_max` and has
//    doubled.
//
// Not here: whom hints are for, how many are kept and for how long (hint_replay.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "model/fields.hpp"
#include "model/ids.hpp"
#include "model/record.hpp"
#include "model/tree_map.hpp"
#include "protocols/log/recovery.hpp"
#include "protocols/node/component.hpp"
#include "protocols/node/storage_use.hpp"

namespace rejoin::sync_detail {

inline constexpr std::string_view kHintFile = "hints";
// Below: what the GateKeeper uses. One operation of each kind is under way at a time.
inline constexpr IoToken kReadHints{16};
inline constexpr IoToken kReplaceHints{17};
inline constexpr IoToken kSyncHints{18};

struct Hint {
  std::uint64_t seq = 0;
  NodeId owner;
  Incarnation incarnation;  // of the owner, as known when it was kept
  WallTime kept{};          // wall time goes on while a process is down
  Record record;
  REJOIN_FIELDS(seq, owner, incarnation, kept, record)
};

// About what it takes in the file, or in a message.
[[nodiscard]] inline std::uint64_t size_of(const Hint& hint) {
  constexpr std::uint64_t kOtherFieldsBytes = 48;
  return hint.record.key.size() + value_size(hint.record.value) + kOtherFieldsBytes;
}

enum class HintEntryKind : std::uint8_t {
  head,  // everything up to `number` is told by the `count` hints that follow; `life` of the log
  held,  // of the head: `hint` came with it
  keep,  // `hint`, whose sequence is `number`
  end,   // the hint `ended` is no more
  mark,  // everything up to `synced` is durable
};
inline constexpr HintEntryKind kLastHintEntryKind = HintEntryKind::mark;

struct HintEntry {
  HintEntryKind kind{};
  std::uint64_t number = 0;
  Hint hint{};
  std::uint64_t ended = 0;
  std::uint64_t count = 0;
  std::uint64_t life = 0;
  std::uint64_t synced = 0;  // entries were durable up to here when it was written
  REJOIN_FIELDS(kind, number, hint, ended, count, life, synced)
};

struct HintFormat {
  using Entry = HintEntry;
  static constexpr wal::FileKind kKind = wal::FileKind::hints;
  static Entry mark(std::uint64_t n) {
    return {.kind = HintEntryKind::mark, .number = n, .synced = n};
  }
  static bool is_mark(const Entry& entry) { return entry.kind == HintEntryKind::mark; }
  static bool is_known(const Entry& entry) { return entry.kind <= kLastHintEntryKind; }
  static std::uint64_t synced(const Entry& entry) { return entry.synced; }
};

// What a file of hints holds.
struct HintContent {
  std::uint64_t life = 0;
  std::uint64_t last = 0;  // number of the last entry
  TreeMap<std::uint64_t, Hint> hints;
  std::optional<wal::Damage> damage;
};
[[nodiscard]] HintContent read_hints(ByteView file);

class HintLog {
 public:
  static constexpr std::uint64_t kWasteBytesMax = 1024 * 1024;

  enum class Progress : std::uint8_t { none, recovered, durable };

  // `durable` false: nothing is written, and every hint counts as durable at once.
  HintLog(SubEnv& env, NodeBus& bus, bool durable, std::uint64_t waste_bytes_max = kWasteBytesMax)
      : env_(env), bus_(bus), durable_kept_(durable), waste_bytes_max_(waste_bytes_max) {}

  // Reads the file; on_io says `recovered` when that is done. Not durable: ready at once.
  void start();
  [[nodiscard]] static bool owns(IoToken token) {
    return token == kReadHints || token == kReplaceHints || token == kSyncHints;
  }
  [[nodiscard]] Progress on_io(const IoDone& done);

  [[nodiscard]] bool ready() const { return ready_; }
  // Another number after hints were lost with their file. Ready.
  [[nodiscard]] std::uint64_t life() const { return life_; }
  [[nodiscard]] const TreeMap<std::uint64_t, Hint>& hints() const { return hints_; }
  [[nodiscard]] std::uint64_t durable_sequence() const {
    return durable_kept_ ? log_.synced() : last_;
  }

  // Ready. `hint.seq` is assigned here, and returned. Publishes HintStored.
  std::uint64_t keep(Hint hint);
  // The hint must be there. Publishes HintEnded.
  void end(std::uint64_t seq, const std::string& how);

 private:
  void load(const IoDone& done);
  void append(HintEntry& entry);
  void replace_file();
  void continue_file();

  SubEnv& env_;
  NodeBus& bus_;
  bool durable_kept_;
  std::uint64_t waste_bytes_max_;
  bool ready_ = false;
  std::uint64_t life_ = 0;
  std::uint64_t last_ = 0;
  TreeMap<std::uint64_t, Hint> hints_;
  wal::Log<HintFormat> log_{env_, kHintFile};
  RetainedBytes retained_{bus_.commons().of<StorageUse>()};
  std::uint64_t fresh_bytes_ = 0;  // of the file when it was last replaced
  wal::TailCheck tail_check_;
};

}  // namespace rejoin::sync_detail
