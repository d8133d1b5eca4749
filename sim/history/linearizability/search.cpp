#include "sim/history/linearizability/search.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/tree_map.hpp"
#include "sim/history/linearizability/appends.hpp"
#include "sim/history/linearizability/configurations.hpp"
#include "sim/history/linearizability/necessary.hpp"

namespace rejoin::sim {

namespace {

constexpr std::uint32_t kHead = 0;
constexpr std::uint32_t kNoIndex = std::numeric_limits<std::uint32_t>::max();
// What a register holds: slot 0 is nothing, the others a version each.
constexpr std::uint32_t kEmpty = 0;
// Any content that nobody to come asks for: they are all alike.
constexpr std::uint32_t kSpent = kNoIndex;
// Of an operation: it takes any content, or leaves it as it was.
constexpr std::uint32_t kAny = kNoIndex - 1;
// Keeps suffixes apart from versions.
constexpr std::uint64_t kSuffixMark = std::uint64_t{1} << 63U;

class Search {
 public:
  Search(std::span<const Call> calls, const SearchLimits& limits, Extensions extensions);
  Linearization run();

 private:
  // A call, or its return, in order of position.
  struct Entry {
    std::uint32_t previous = kNoIndex;
    std::uint32_t next = kNoIndex;
    std::uint32_t item = 0;
    bool returns = false;
  };
  struct Item {
    std::size_t call = 0;            // index of the caller
    bool sure = false;               // it returned; else its outcome is unknown
    bool appends = false;            // `leaves` is a slot that stands for its suffix: see left_by
    std::uint32_t finds = kAny;      // what the register must hold
    std::uint32_t avoids = kAny;     // what it must not hold
    std::uint32_t leaves = kAny;     // and holds then
    std::uint32_t after = kNoIndex;  // the item that comes first, whatever the entries say
    std::uint32_t alike = kNoIndex;  // which items do the same; kNoIndex: none does
    std::uint32_t entry = 0;
    std::uint32_t exit = kNoIndex;
    std::size_t bit = 0;  // among those that are sure, or among those that are not
  };
  // What is still to come that has to do with a content.
  struct Slot {
    std::uint32_t reads = 0;
    std::uint32_t exchanges = 0;       // that must find it
    std::uint32_t sure_exchanges = 0;  // of these
    std::uint32_t writers = 0;         // that leave it
    std::uint32_t mismatches = 0;      // that must not find it
  };
  struct Move {
    std::uint32_t item = 0;
    std::uint32_t content = 0;  // before it
    bool chosen = false;        // there may be others to choose
    bool effective = true;      // false: it never took effect
  };
  enum class Step : std::uint8_t { done, on, dead };

  void add_items(std::span<const Call> calls, Extensions extensions);
  void add_order(std::span<const Call> calls);
  void add_entries(std::span<const Call> calls);
  void find_alike();
  Step settle();
  bool is_new();
  bool choose(std::uint32_t entry, bool sure);
  [[nodiscard]] std::uint32_t left_by(const Item& item) const;
  void find_first_of_alike();
  [[nodiscard]] bool may_come(const Item& item) const;
  [[nodiscard]] bool strands(const Item& item, std::uint32_t leaves) const;
  bool backtrack();
  void apply(std::uint32_t item, bool chosen, bool effective = true);
  void undo(const Move& move);
  void lift(std::uint32_t entry);
  void unlift(std::uint32_t entry);
  void count(const Item& item, bool comes);
  [[nodiscard]] bool is_wanted(std::uint32_t slot) const {
    return slots_[slot].reads + slots_[slot].exchanges + slots_[slot].mismatches != 0;
  }
  [[nodiscard]] bool waits(const Item& item) const {
    return item.after != kNoIndex && !taken_[item.after];
  }

  std::vector<Item> items_;
  std::vector<Entry> entries_;
  std::vector<Slot> slots_;
  std::vector<bool> taken_;                    // by item
  std::vector<std::uint32_t> first_of_alike_;  // by Item::alike: an entry
  // By content and suffix: the content after an append.
  TreeMap<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> extended_;
  std::uint64_t returns_left_ = 0;
  std::uint32_t mismatches_left_ = 0;
  bool has_unknown_ = false;
  std::uint32_t content_ = kEmpty;
  std::vector<Move> moves_;
  CallSet known_{0};    // of the operations with a return: what has taken effect
  CallSet unknown_{0};  // of those without
  Configurations seen_;
  bool impossible_ = false;  // somebody found what nobody left
};

Search::Search(std::span<const Call> calls, const SearchLimits& limits, Extensions extensions)
    : seen_(limits.cache_words_max * 8) {
  CHECK_THAT(calls.size() < kNoIndex / 4);
  add_items(calls, extensions);
  add_order(calls);
  find_alike();
  add_entries(calls);
  taken_.resize(items_.size());
  for (const Item& item : items_) {
    const bool found = item.finds == kAny || item.finds == kEmpty || slots_[item.finds].writers > 0;
    impossible_ = impossible_ || (item.sure && !found);
  }
}

void Search::count(const Item& item, bool comes) {
  const auto change = [comes](std::uint32_t& number) { comes ? ++number : --number; };
  if (item.leaves != kAny) change(slots_[item.leaves].writers);
  if (item.avoids != kAny) {
    change(slots_[item.avoids].mismatches);
    change(mismatches_left_);
  }
  if (item.finds == kAny) return;
  Slot& found = slots_[item.finds];
  change(item.leaves == kAny ? found.reads : found.exchanges);
  if (item.leaves != kAny && item.sure) change(found.sure_exchanges);
}

// An unknown outcome that nobody saw changes nothing: had it taken effect, something else was
// written over it at once. A delete may be what a read of nothing saw, and any change may be what
// a mismatch saw.
void Search::add_items(std::span<const Call> calls, Extensions extensions) {
  TreeMap<std::uint64_t, std::uint32_t> slots{{kAbsent, kEmpty}};
  slots_.resize(1);
  const auto slot_of = [&](std::uint64_t version) {
    const auto next = static_cast<std::uint32_t>(slots_.size());
    const auto [at, is_new] = slots.try_emplace(version, next);
    if (is_new) slots_.emplace_back();
    return at->second;
  };
  // The counts of these slots never reach zero, so no shortcut applies to them.
  for (const Extension& each : extensions) {
    const std::uint32_t from = slot_of(each.from);
    const std::uint32_t to = slot_of(each.to);
    extended_.try_emplace({from, slot_of(kSuffixMark | each.suffix)}, to);
    ++slots_[from].exchanges;
    ++slots_[to].writers;
  }
  std::vector<Item> all;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const Call& call = calls[i];
    Item item{.call = i, .sure = call.returned.has_value()};
    if (call.kind == CallKind::read) item.finds = slot_of(call.version);
    if (call.kind == CallKind::exchange) item.finds = slot_of(call.expected);
    if (call.kind == CallKind::remove) item.leaves = kEmpty;
    if (call.kind == CallKind::write || call.kind == CallKind::exchange) {
      item.leaves = slot_of(call.version);
    }
    if (call.kind == CallKind::mismatch) item.avoids = slot_of(call.expected);
    if (call.kind == CallKind::append) {
      item.appends = true;
      item.leaves = slot_of(kSuffixMark | call.version);
      slots_[item.leaves].exchanges = 1;
    }
    if (item.leaves == item.finds) item.leaves = kAny;  // an exchange for the same is a read
    if (!item.sure && item.leaves == kAny) continue;
    count(item, true);
    all.push_back(item);
  }
  for (const Item& item : all) {
    if (item.sure || is_wanted(item.leaves) || mismatches_left_ != 0) {
      items_.push_back(item);
    } else {
      count(item, false);
    }
  }
}

void Search::add_order(std::span<const Call> calls) {
  if (algo::none_of(calls, [](const Call& call) { return call.after; })) return;
  std::vector<std::uint32_t> places(calls.size(), kNoIndex);
  for (std::uint32_t i = 0; i < items_.size(); ++i) places[items_[i].call] = i;
  for (Item& item : items_) {
    if (const auto& after = calls[item.call].after) item.after = places[*after];
  }
}

// Of several that do the same only the one that returns first need be tried: in any order that
// begins with another one the two can change places. Unless something has to follow that other one
// that need not follow the first.
void Search::find_alike() {
  std::vector<bool> is_followed(items_.size());
  for (const Item& item : items_) {
    if (item.after != kNoIndex) is_followed[item.after] = true;
  }
  TreeMap<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> kinds;
  for (std::uint32_t i = 0; i < items_.size(); ++i) {
    Item& item = items_[i];
    if (item.leaves == kAny || slots_[item.leaves].writers < 2 || is_followed[i]) continue;
    const auto next = static_cast<std::uint32_t>(kinds.size());
    item.alike = kinds.try_emplace({item.finds, item.leaves}, next).first->second;
  }
  first_of_alike_.resize(kinds.size());
}

void Search::add_entries(std::span<const Call> calls) {
  struct Event {
    std::uint64_t position = 0;
    bool returns = false;
    std::uint32_t item = 0;
  };
  std::vector<Event> events;
  for (std::uint32_t i = 0; i < items_.size(); ++i) {
    const Call& call = calls[items_[i].call];
    events.push_back({call.invoked, false, i});
    if (call.returned) events.push_back({*call.returned, true, i});
  }
  algo::stable_sort(events, [](const Event& a, const Event& b) {
    return a.position != b.position ? a.position < b.position : a.returns < b.returns;
  });
  // In order of invocation, what has taken effect is a run of ones with a ragged end.
  std::size_t known = 0;
  std::size_t unknown = 0;
  entries_.resize(events.size() + 1);
  for (std::uint32_t at = 0; at < events.size(); ++at) {
    const Event& event = events[at];
    Item& item = items_[event.item];
    const std::uint32_t entry = at + 1;
    (event.returns ? item.exit : item.entry) = entry;
    if (!event.returns) item.bit = item.sure ? known++ : unknown++;
    entries_[entry] = {.previous = at, .item = event.item, .returns = event.returns};
    entries_[at].next = entry;
  }
  returns_left_ = known;
  has_unknown_ = unknown != 0;
  known_ = CallSet(known);
  unknown_ = CallSet(unknown);
}

Linearization Search::run() {
  Linearization out;
  if (impossible_) {
    out.verdict = Linearizability::not_linearizable;
    return out;
  }
  for (;;) {
    const Step step = settle();
    if (step == Step::done) {
      for (const Move& move : moves_) {
        if (move.effective) out.order.push_back(items_[move.item].call);
      }
      break;
    }
    const bool goes_on = step == Step::on && is_new() && choose(entries_[kHead].next, true);
    if (seen_.is_full()) {
      out.verdict = Linearizability::undecided;
      break;
    }
    if (!goes_on && !backtrack()) {
      out.verdict = Linearizability::not_linearizable;
      break;
    }
  }
  out.configurations = seen_.size();
  return out;
}

// Takes the steps that cost nothing, for if any order exists, then one exists that begins so:
// 1. A read of what the register holds comes at once: it changes nothing. So does a mismatch.
// 2. Nothing is written while a read of the content is still to come and nobody will write that
//    again.
// 3. A write that nobody asks for comes at once when it is allowed to: whatever follows is a write,
//    too, for the reads of the content that are allowed are done (1), and hides it. Not so where an
//    exchange may follow.
// 4. What nobody knows of and nobody asks for need not take effect (add_items).
// 3 and 4 do not hold while a mismatch is still to come, because it may need any write.
Search::Step Search::settle() {
  for (std::uint32_t at = entries_[kHead].next; at != kNoIndex; at = entries_[at].next) {
    const Entry& entry = entries_[at];
    if (entry.returns) break;
    const Item& item = items_[entry.item];
    if (item.leaves != kAny || waits(item)) continue;
    if (item.avoids == kAny ? item.finds != content_ : item.avoids == content_) continue;
    apply(entry.item, false);
    at = entry.previous;  // its own return is gone, too
  }
  if (returns_left_ == 0) return Step::done;
  if (content_ != kSpent && !is_wanted(content_)) content_ = kSpent;
  if (content_ != kSpent && slots_[content_].reads > 0 && slots_[content_].writers == 0) {
    return Step::dead;
  }
  if (mismatches_left_ != 0) return Step::on;
  for (std::uint32_t at = entries_[kHead].next; at != kNoIndex; at = entries_[at].next) {
    const Entry& entry = entries_[at];
    if (entry.returns) break;
    const Item& item = items_[entry.item];
    if (item.leaves == kAny || is_wanted(item.leaves)) continue;
    if (!item.sure) {
      apply(entry.item, false, false);
    } else {
      const bool is_exchanged = content_ != kSpent && slots_[content_].exchanges > 0;
      if (item.finds != kAny || is_exchanged || waits(item)) continue;
      apply(entry.item, false);
      content_ = kSpent;
    }
    at = entry.previous;
  }
  return returns_left_ == 0 ? Step::done : Step::on;
}

bool Search::is_new() {
  return seen_.add({&content_, 1}, known_, unknown_);
}

// The first change at or behind `entry` that may come next; of those alike, see find_alike.
// Changes with an unknown outcome are tried after all others, because they stay available.
bool Search::choose(std::uint32_t entry, bool sure) {
  find_first_of_alike();
  for (;; sure = false, entry = entries_[kHead].next) {
    for (std::uint32_t at = entry; at != kNoIndex; at = entries_[at].next) {
      if (entries_[at].returns) break;
      const Item& item = items_[entries_[at].item];
      if (item.sure != sure || !may_come(item)) continue;
      if (item.alike != kNoIndex && first_of_alike_[item.alike] != at) continue;
      apply(entries_[at].item, true);
      return true;
    }
    if (!sure || !has_unknown_) return false;
  }
}

// The content after a change, if it comes now.
std::uint32_t Search::left_by(const Item& item) const {
  if (!item.appends) return item.leaves;
  const auto extended = extended_.find({content_, item.leaves});
  return extended == extended_.end() ? kSpent : extended->second;
}

void Search::find_first_of_alike() {
  if (first_of_alike_.empty()) return;
  for (const bool clears : {true, false}) {
    for (std::uint32_t at = entries_[kHead].next; at != kNoIndex; at = entries_[at].next) {
      if (entries_[at].returns) break;
      const Item& item = items_[entries_[at].item];
      if (item.alike == kNoIndex || waits(item)) continue;
      std::uint32_t& first = first_of_alike_[item.alike];
      if (clears) {
        first = kNoIndex;
      } else if (first == kNoIndex || item.exit < items_[entries_[first].item].exit) {
        first = at;
      }
    }
  }
}

bool Search::may_come(const Item& item) const {
  if (item.leaves == kAny || waits(item)) return false;
  if (item.finds != kAny && item.finds != content_) return false;
  // A change with an unknown outcome that is overwritten at once need not have taken effect.
  const bool is_unseen =
      !moves_.empty() && moves_.back().chosen && !items_[moves_.back().item].sure;
  if (is_unseen && item.finds == kAny && !item.appends) return false;
  const std::uint32_t leaves = left_by(item);
  // Without it the register holds the same.
  if (leaves == content_ && !item.sure) return false;
  return !strands(item, leaves);
}

// Whether somebody must still find the content that this takes away, and nobody will leave it
// again.
bool Search::strands(const Item& item, std::uint32_t leaves) const {
  if (content_ == kSpent || leaves == content_) return false;
  const Slot& left = slots_[content_];
  const bool is_one = item.finds == content_ && item.sure;
  return left.writers == 0 && left.reads + left.sure_exchanges > (is_one ? 1U : 0U);
}

bool Search::backtrack() {
  while (!moves_.empty()) {
    const Move move = moves_.back();
    moves_.pop_back();
    undo(move);
    const Item& item = items_[move.item];
    if (move.chosen && choose(entries_[item.entry].next, item.sure)) return true;
  }
  return false;
}

void Search::apply(std::uint32_t index, bool chosen, bool effective) {
  const Item& item = items_[index];
  moves_.push_back({index, content_, chosen, effective});
  lift(item.entry);
  if (item.sure) {
    lift(item.exit);
    --returns_left_;
  }
  (item.sure ? known_ : unknown_).set(item.bit);
  taken_[index] = true;
  count(item, false);
  if (effective && item.leaves != kAny) content_ = left_by(item);
}

void Search::undo(const Move& move) {
  const Item& item = items_[move.item];
  count(item, true);
  taken_[move.item] = false;
  content_ = move.content;
  (item.sure ? known_ : unknown_).clear(item.bit);
  // In the reverse order: each finds its neighbours as it left them.
  if (item.sure) {
    ++returns_left_;
    unlift(item.exit);
  }
  unlift(item.entry);
}

void Search::lift(std::uint32_t at) {
  const Entry& entry = entries_[at];
  entries_[entry.previous].next = entry.next;
  if (entry.next != kNoIndex) entries_[entry.next].previous = entry.previous;
}

void Search::unlift(std::uint32_t at) {
  const Entry& entry = entries_[at];
  entries_[entry.previous].next = at;
  if (entry.next != kNoIndex) entries_[entry.next].previous = at;
}

Linearization check_and_search(std::span<const Call> calls, const SearchLimits& limits,
                               Extensions extensions) {
  // Most histories need hardly any choices, and then the search is faster than the checks.
  const std::uint64_t brief =
      std::min(limits.cache_words_max, brief_limits(calls.size()).cache_words_max);
  Linearization out = Search(calls, {brief}, extensions).run();
  if (out.verdict != Linearizability::undecided) return out;
  if (find_impossible_call(calls, extensions)) {
    out.verdict = Linearizability::not_linearizable;
    return out;
  }
  return brief == limits.cache_words_max ? out : Search(calls, limits, extensions).run();
}

}  // namespace

Linearization linearize(std::span<const Call> calls, const SearchLimits& limits,
                        Extensions extensions) {
  const bool is_plain = algo::none_of(calls, [](const Call& call) {
    return call.kind == CallKind::append || call.kind == CallKind::mismatch;
  });
  if (is_plain) return check_and_search(calls, limits, {});
  const SimplifiedCalls simplified = simplify(calls, extensions);
  return check_and_search(simplified.calls, limits, simplified.extensions);
}

}  // namespace rejoin::sim
