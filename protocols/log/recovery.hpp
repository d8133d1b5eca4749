// Reads a log back, and tells a torn tail from corruption.
//
// Invariants:
// 1. A log tells what must be there. An entry that does not read is corrupt if the head before it,
//    or anything behind it, says that it was synced. So is a head that does not read: it came in
//    one replace.
// 2. Whatever else does not read is a torn tail, which nobody was ever told of.
//
// Not here: telling apart what looks alike. A mark is behind what it vouches for, and waits for the
// next sync itself: entries that decay together with everything behind them pass for a torn tail,
// unless they came with the head. A disk that lost a sync, or a whole replace, leaves files that
// were right some time ago: nothing in them shows it.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "model/hash.hpp"
#include "protocols/log/log.hpp"
#include "protocols/node/component.hpp"

namespace rejoin::wal {

// Where reading stopped before the end of the file, or of what the file promises.
struct Damage {
  std::size_t offset = 0;
  std::string what;
  bool torn = false;  // invariant 2; else it is corrupt
};

// What reports call the things in a log. In Raft an entry is something else.
enum class Wording : std::uint8_t { entries, records };

// Walks over the frames of a file. Views the bytes, which must outlive it.
template <Format F, Wording kWording = Wording::entries>
class LogReader {
 public:
  using Entry = typename F::Entry;

  LogReader(FileKind kind, ByteView file) : kind_(kind), file_(file) {}

  // The next entry; none at the end, or when the bytes from good_bytes() on are no entry.
  [[nodiscard]] std::optional<Entry> next() {
    const std::optional<ByteView> body = read_frame(kind_, file_, at_);
    std::optional<Entry> entry = body ? decode<Entry>(*body) : std::nullopt;
    if (!entry || !F::is_known(*entry)) return std::nullopt;
    at_ += kFrameHeadBytes + body->size();
    return entry;
  }
  // The frames read so far end here.
  [[nodiscard]] std::size_t good_bytes() const { return at_; }
  [[nodiscard]] bool at_end() const { return at_ == file_.size(); }

  // Reads all that follows the head, which says that entries come after number `last` and are
  // durable up to `synced`. `take(entry, number)` gets each but the marks, and says whether it can
  // follow those before it.
  template <class Take>
  [[nodiscard]] std::optional<Damage> replay(std::uint64_t last, std::uint64_t synced, Take take) {
    // NOLINTNEXTLINE(bugprone-use-after-move): each iteration declares a new `entry`.
    for (std::size_t at = at_; std::optional<Entry> entry = next(); at = at_) {
      const std::uint64_t vouched = F::synced(*entry);
      const bool in_place = F::is_mark(*entry) ? vouched <= last : take(*std::move(entry), ++last);
      if (!in_place) return out_of_place(at);
      synced = std::max(synced, vouched);
    }
    if (last >= synced && (at_end() || ends_in_torn_mark(last))) return std::nullopt;
    synced = std::max(synced, synced_behind());
    if (last >= synced) return Damage{at_, "torn " + (kNoun + where(at_)), true};
    const std::string which = kNoun + (' ' + std::to_string(last + 1));
    const std::string lost = ", of " + std::to_string(synced) + " that were synced, does not read";
    if (kWording == Wording::records) return Damage{at_, which + where(at_) + lost};
    return Damage{at_, which + lost + where(at_)};
  }

  [[nodiscard]] Damage damaged_head(std::size_t at) const {
    return {at, "damaged head" + where(at)};
  }
  [[nodiscard]] Damage out_of_place(std::size_t at) const {
    return {at, kNoun + (" out of place" + where(at))};
  }

 private:
  static constexpr const char* kNoun = kWording == Wording::records ? "record" : "entry";

  [[nodiscard]] std::string where(std::size_t at) const {
    return " at byte " + std::to_string(at) + " of " + std::to_string(file_.size());
  }

  // Cut short in the mark that follows the last sync: nothing is missing.
  [[nodiscard]] bool ends_in_torn_mark(std::uint64_t last) const {
    Writer mark;
    write_frame(mark, kind_, at_, F::mark(last));
    const ByteView rest = file_.subspan(at_);
    return rest.size() < mark.size() && std::equal(rest.begin(), rest.end(), mark.view().begin());
  }

  // Up to where entries were durable, as far as anything behind good_bytes() says.
  [[nodiscard]] std::uint64_t synced_behind() const {
    std::uint64_t synced = 0;
    for (LogReader rest = *this; !rest.at_end();) {
      if (const std::optional<Entry> entry = rest.next()) {
        synced = std::max(synced, F::synced(*entry));
      } else {
        ++rest.at_;
      }
    }
    return synced;
  }

  FileKind kind_;
  ByteView file_;
  std::size_t at_ = 0;
};

// A read that returns the wrong sectors looks like a torn tail, and cutting there would destroy
// synced entries. A tail that is really torn reads the same each time, so it is read again first.
class TailCheck {
 public:
  // True if the file must be read again. If its reads never agree, the damage becomes corruption.
  [[nodiscard]] bool needs_reread(ByteView file, std::optional<Damage>& damage);

 private:
  std::uint64_t hash_ = 0;
  std::uint32_t equal_reads_ = 0;
  std::uint32_t reads_ = 0;
};

// Publishes StorageCorrupt and halts the node. `file` is the full name.
void halt_as_corrupt(Env& env, NodeBus& bus, const std::string& file, const Damage& damage);
// Publishes that a torn tail was cut off behind entry `last`.
void report_cut(NodeBus& bus, const std::string& file, const Damage& damage, std::uint64_t last);
// A number, never 0, that tells a new log from those that this node has lost.
[[nodiscard]] std::uint64_t draw_life(Env& env, std::string_view label);

}  // namespace rejoin::wal
