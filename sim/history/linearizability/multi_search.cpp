#include "sim/history/linearizability/multi_search.hpp"

#include <algorithm>
#include <limits>
#include <numeric>
#include <utility>

#include "model/algo.hpp"
#include "sim/history/linearizability/configurations.hpp"
#include "sim/history/linearizability/necessary.hpp"

namespace rejoin::sim {
namespace multi_search {
namespace {

class Search {
 public:
  Search(const MultiHistory& history, const SearchLimits& limits)
      : calls_(history.calls),
        end_(calls_.size()),
        entries_(end_ + 1),
        state_(history.keys),
        readers_(history.values),
        writers_(history.values),
        known_(end_),
        unknown_(end_),
        seen_(limits.cache_words_max * 8) {
    std::iota(state_.begin(), state_.end(), 0U);
    std::size_t unknown = 0;
    for (std::size_t i = 0; i <= end_; ++i) {
      entries_[i] = {.previous = i == 0 ? end_ : i - 1, .next = i == end_ ? 0 : i + 1};
      if (i == end_) break;
      entries_[i].bit = calls_[i].returned ? returns_left_++ : unknown++;
      count(calls_[i], 1);
    }
  }

  Linearization run() {
    Linearization out;
    while (returns_left_ != 0) {
      list_candidates();
      const auto harmless = algo::find_if(candidates_, [this](std::size_t i) {
        return calls_[i].returned && is_harmless(calls_[i]);
      });
      if (harmless != candidates_.end()) {
        take(*harmless, kNoChoice);
      } else if (!(is_new() && choose(0)) && !backtrack()) {
        out.verdict = Linearizability::not_linearizable;
        break;
      } else if (seen_.is_full()) {
        out.verdict = Linearizability::undecided;
        break;
      }
    }
    out.configurations = seen_.size();
    return out;
  }

 private:
  static constexpr std::size_t kNoChoice = std::numeric_limits<std::size_t>::max();
  static constexpr std::uint64_t kNoReturn = std::numeric_limits<std::uint64_t>::max();

  // The calls that have not taken effect form a ring through end_.
  struct Entry {
    std::size_t previous = 0;
    std::size_t next = 0;
    std::size_t bit = 0;
    bool is_taken = false;
  };
  struct Move {
    std::size_t call = 0;
    std::size_t choice = 0;  // its index among the candidates
  };

  void count(const MultiCall& call, std::int32_t change) {
    for (const auto& cell : call.finds) readers_[cell.value] += change;
    for (const auto& cell : call.leaves) writers_[cell.value] += change;
  }

  // It changes only values that no remaining call reads, so it can come at once.
  [[nodiscard]] bool is_harmless(const MultiCall& call) const {
    return algo::all_of(call.leaves, [this](const auto& cell) {
      return readers_[cell.value] == 0 && readers_[state_[cell.key]] == 0;
    });
  }

  [[nodiscard]] bool may_come(const MultiCall& call) const {
    if (call.after && !entries_[*call.after].is_taken) return false;
    for (const auto& cell : call.finds) {
      if (state_[cell.key] != cell.value) return false;
    }
    bool is_needed = call.returned.has_value();
    for (const auto& cell : call.leaves) {
      const std::uint32_t old = state_[cell.key];
      if (old == cell.value) continue;
      const auto own_reads = algo::count(call.finds, old, &MultiCall::Cell::value);
      if (writers_[old] == 0 && readers_[old] > own_reads) return false;
      is_needed = is_needed || readers_[cell.value] != 0;
    }
    return is_needed;
  }

  // The calls that may come next, in order of return.
  void list_candidates() {
    candidates_.clear();
    std::uint64_t deadline = kNoReturn;
    for (std::size_t i = entries_[end_].next; i != end_ && calls_[i].invoked <= deadline;
         i = entries_[i].next) {
      deadline = std::min(deadline, calls_[i].returned.value_or(kNoReturn));
      if (may_come(calls_[i])) candidates_.push_back(i);
    }
    // no ties: the index decides
    std::sort(candidates_.begin(), candidates_.end(), [this](std::size_t a, std::size_t b) {
      return std::pair(calls_[a].returned.value_or(kNoReturn), a) <
             std::pair(calls_[b].returned.value_or(kNoReturn), b);
    });
  }

  // Only the values that a remaining call reads distinguish two states.
  bool is_new() {
    relevant_.assign(1, 0);
    for (const std::uint32_t value : state_) {
      if (readers_[value] != 0) relevant_.push_back(value);
    }
    relevant_.front() = static_cast<std::uint32_t>(relevant_.size());
    return seen_.add(relevant_, known_, unknown_);
  }

  bool choose(std::size_t choice) {
    if (choice >= candidates_.size()) return false;
    take(candidates_[choice], choice);
    return true;
  }

  void take(std::size_t i, std::size_t choice) {
    const MultiCall& call = calls_[i];
    Entry& entry = entries_[i];
    moves_.push_back({i, choice});
    entries_[entry.previous].next = entry.next;
    entries_[entry.next].previous = entry.previous;
    entry.is_taken = true;
    (call.returned ? known_ : unknown_).set(entry.bit);
    if (call.returned) --returns_left_;
    count(call, -1);
    for (const auto& cell : call.leaves) {
      replaced_.push_back(std::exchange(state_[cell.key], cell.value));
    }
  }

  void undo(std::size_t i) {
    const MultiCall& call = calls_[i];
    Entry& entry = entries_[i];
    entries_[entry.previous].next = entries_[entry.next].previous = i;
    entry.is_taken = false;
    (call.returned ? known_ : unknown_).clear(entry.bit);
    if (call.returned) ++returns_left_;
    count(call, 1);
    for (std::size_t k = call.leaves.size(); k-- > 0; replaced_.pop_back()) {
      state_[call.leaves[k].key] = replaced_.back();
    }
  }

  bool backtrack() {
    while (!moves_.empty()) {
      const Move move = moves_.back();
      moves_.pop_back();
      undo(move.call);
      if (move.choice == kNoChoice) continue;
      list_candidates();
      if (choose(move.choice + 1)) return true;
    }
    return false;
  }

  const std::vector<MultiCall>& calls_;
  std::size_t end_;
  std::vector<Entry> entries_;
  std::vector<std::uint32_t> state_;
  std::vector<std::int32_t> readers_;  // by value: the remaining calls that find it
  std::vector<std::int32_t> writers_;
  CallSet known_;
  CallSet unknown_;
  Configurations seen_;
  std::size_t returns_left_ = 0;
  std::vector<Move> moves_;
  std::vector<std::uint32_t> replaced_;  // by the moves
  std::vector<std::size_t> candidates_;
  std::vector<std::uint32_t> relevant_;
};

// Each register must be linearizable on its own.
bool has_impossible_register(const MultiHistory& history) {
  std::vector<std::vector<Call>> registers(history.keys);
  for (const MultiCall& call : history.calls) {
    for (const CallKind kind : {CallKind::read, CallKind::write}) {
      for (const auto& cell : kind == CallKind::read ? call.finds : call.leaves) {
        registers[cell.key].push_back(
            {kind, cell.value == cell.key ? kAbsent : cell.value, call.invoked, call.returned});
      }
    }
  }
  return algo::any_of(registers,
                      [](const auto& calls) { return find_impossible_call(calls).has_value(); });
}

}  // namespace
}  // namespace multi_search

Linearization linearize_all(const MultiHistory& history, const SearchLimits& limits) {
  if (multi_search::has_impossible_register(history)) {
    return {.verdict = Linearizability::not_linearizable, .order = {}};
  }
  return multi_search::Search(history, limits).run();
}

// Drops the reads of halves, quarters and so on, the later ones first. All writes stay.
std::vector<std::size_t> conflicting_readers(const MultiHistory& history,
                                             const SearchLimits& limits) {
  constexpr std::uint64_t kWorkMax = 5'000'000;
  SearchLimits each_search = limits;
  if (multi_search::has_impossible_register(history)) {
    each_search.cache_words_max =
        std::min(limits.cache_words_max, brief_limits(history.calls.size()).cache_words_max);
  }
  MultiHistory rest = history;
  std::vector<std::size_t> kept;
  for (std::size_t i = 0; i < history.calls.size(); ++i) {
    if (!history.calls[i].finds.empty()) kept.push_back(i);
  }
  std::uint64_t work = 0;
  for (std::ptrdiff_t width = std::ssize(kept); width > 1;) {
    width = (width + 1) / 2;
    for (std::ptrdiff_t end = std::ssize(kept); end > 0 && work < kWorkMax; end -= width) {
      const auto first = kept.begin() + std::max<std::ptrdiff_t>(end - width, 0);
      const std::span dropped(first, kept.begin() + end);
      for (const std::size_t i : dropped) rest.calls[i].finds.clear();
      const Linearization found = linearize_all(rest, each_search);
      work += found.configurations + history.calls.size();
      if (found.verdict == Linearizability::not_linearizable) {
        kept.erase(first, kept.begin() + end);
      } else {
        for (const std::size_t i : dropped) rest.calls[i].finds = history.calls[i].finds;
      }
    }
  }
  return kept;
}

}  // namespace rejoin::sim
