// Why a history is not linearizable: the shortest prefix that is not, made as small as it can be.
#include <algorithm>
#include <limits>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/history/linearizability/appends.hpp"
#include "sim/history/linearizability/search.hpp"

namespace rejoin::sim {

namespace {

constexpr std::uint64_t kNeverReturned = std::numeric_limits<std::uint64_t>::max();

// For each call the latest invocation of a change that had returned before the call was invoked:
// what had returned before that was overwritten by then, whatever the order.
std::vector<std::uint64_t> overwritten_until(std::span<const Call> calls) {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> changes;  // returned, invoked
  for (const Call& call : calls) {
    if (left_by(call) && call.returned) changes.emplace_back(*call.returned, call.invoked);
  }
  algo::stable_sort(changes);
  for (std::size_t i = 1; i < changes.size(); ++i) {
    changes[i].second = std::max(changes[i].second, changes[i - 1].second);
  }
  std::vector<std::uint64_t> out;
  for (const Call& call : calls) {
    const auto end = std::lower_bound(changes.begin(), changes.end(),
                                      std::pair<std::uint64_t, std::uint64_t>(call.invoked, 0));
    out.push_back(end == changes.begin() ? 0 : std::prev(end)->second);
  }
  return out;
}

// Who left one version and was removed, and who left it and was not.
class Writers {
 public:
  void remove(const Call& call) {
    removed_.emplace_back(call.invoked, call.returned.value_or(kNeverReturned));
  }
  void keep(const Call& call) { first_kept_ = std::min(first_kept_, call.invoked); }
  void sort() {
    algo::stable_sort(removed_);
    for (std::size_t i = 1; i < removed_.size(); ++i) {
      removed_[i].second = std::max(removed_[i].second, removed_[i - 1].second);
    }
  }
  [[nodiscard]] bool any_removed() const { return !removed_.empty(); }
  [[nodiscard]] std::uint64_t first_removed() const { return removed_.front().first; }
  [[nodiscard]] std::uint64_t first_kept() const { return first_kept_; }
  // One that was removed, was invoked by `end` and may have returned after `since`.
  [[nodiscard]] bool may_have_left(std::uint64_t since, std::uint64_t end) const {
    const auto behind =
        std::upper_bound(removed_.begin(), removed_.end(), std::pair(end, kNeverReturned));
    return behind != removed_.begin() && std::prev(behind)->second >= since;
  }

 private:
  std::vector<std::pair<std::uint64_t, std::uint64_t>> removed_;  // invoked, returned
  std::uint64_t first_kept_ = kNeverReturned;
};

// An operation of a part. `blind`: an exchange that counts as a write, whatever it found.
struct Piece {
  std::size_t call = 0;
  bool blind = false;
};

// A part of a history, and as it was at a time.
class Part {
 public:
  Part(std::span<const Call> calls, const SearchLimits& limits, Extensions extensions)
      : calls_(calls),
        limits_(limits),
        extensions_(extensions),
        overwritten_(overwritten_until(calls)) {
    for (const Call& call : calls) {
      if (const auto version = left_by(call)) ++writers_[*version];
      ordered_ = ordered_ || call.after;
      has_appends_ = has_appends_ || call.kind == CallKind::append;
    }
  }

  // What had been invoked when `until` had come; what returned later has not returned yet.
  [[nodiscard]] std::vector<Piece> prefix(std::uint64_t until) {
    until_ = until;
    std::vector<Piece> out;
    for (std::size_t i = 0; i < calls_.size(); ++i) {
      if (calls_[i].invoked <= until && (returned(i) || changes_register(calls_[i]))) {
        out.push_back({.call = i});
      }
    }
    return out;
  }

  [[nodiscard]] Linearization judge(const std::vector<Piece>& kept) {
    work_ += kept.size() + extensions_.size() + 1;
    std::vector<Call> calls;
    for (const Piece& piece : kept) {
      Call& call = calls.emplace_back(calls_[piece.call]);
      if (!returned(piece.call)) call.returned.reset();
      if (piece.blind) call.kind = CallKind::write;
      if (ordered_) call.after = place_of(call.after, kept);
    }
    Linearization out = linearize(calls, limits_, extensions_);
    // A hard search explores many more configurations than it has operations.
    work_ += out.configurations - std::min<std::uint64_t>(out.configurations, kept.size());
    for (std::size_t& index : out.order) index = kept[index].call;
    return out;
  }

  // Without those from `first` on, `count` of them, and without the reads that these explain.
  [[nodiscard]] std::vector<Piece> without(const std::vector<Piece>& kept, std::size_t first,
                                           std::size_t count) const {
    TreeMap<std::uint64_t, Writers> writers;
    TreeMap<std::uint64_t, Writers> suffixes;
    Writers changes;  // of any version
    const std::size_t end = std::min(first + count, kept.size());
    for (std::size_t at = 0; at < kept.size(); ++at) {
      const Call& call = calls_[kept[at].call];
      const bool removed = at >= first && at < end;
      if (removed && changes_register(call)) changes.remove(call);
      if (removed && call.kind == CallKind::append) suffixes[call.version].remove(call);
      const auto version = left_by(call);
      if (!version) continue;
      removed ? writers[*version].remove(call) : writers[*version].keep(call);
    }
    for (auto& [version, each] : writers) each.sort();
    for (auto& [suffix, each] : suffixes) each.sort();
    changes.sort();
    const TreeMap<std::uint64_t, std::uint64_t> built = built_on_removed(writers, suffixes);
    std::vector<Piece> out;
    for (std::size_t at = 0; at < kept.size(); ++at) {
      if (at >= first && at < end) continue;
      Piece piece = kept[at];
      const Call& call = calls_[piece.call];
      const std::uint64_t returned = call.returned.value_or(kNeverReturned);
      if (call.kind == CallKind::mismatch &&
          changes.may_have_left(overwritten_[piece.call], returned)) {
        continue;
      }
      const auto version = found_by(call);
      const auto left = version ? writers.find(*version) : writers.end();
      const auto extended = version ? built.find(*version) : built.end();
      if ((extended != built.end() && extended->second <= returned) ||
          (left != writers.end() && left->second.any_removed() &&
           is_unexplained(piece.call, left->first, left->second))) {
        if (call.kind == CallKind::read) continue;
        piece.blind = true;
      }
      out.push_back(piece);
    }
    return out;
  }

  [[nodiscard]] bool exhausted() const { return work_ > kMinimisingWorkMax; }

 private:
  [[nodiscard]] bool returned(std::size_t i) const {
    return calls_[i].returned && *calls_[i].returned <= until_;
  }

  // The versions that appends may have built with the help of a removed call, each with the first
  // invocation of such a call.
  [[nodiscard]] TreeMap<std::uint64_t, std::uint64_t> built_on_removed(
      const TreeMap<std::uint64_t, Writers>& writers,
      const TreeMap<std::uint64_t, Writers>& suffixes) const {
    const auto first_removed = [](const TreeMap<std::uint64_t, Writers>& all, std::uint64_t id) {
      const auto at = all.find(id);
      return at != all.end() && at->second.any_removed() ? at->second.first_removed()
                                                         : kNeverReturned;
    };
    TreeMap<std::uint64_t, std::uint64_t> out;
    for (const Extension& each : extensions_) {
      std::uint64_t since =
          std::min(first_removed(writers, each.from), first_removed(suffixes, each.suffix));
      if (const auto from = out.find(each.from); from != out.end())
        since = std::min(since, from->second);
      if (since == kNeverReturned) continue;
      std::uint64_t& earliest = out.try_emplace(each.to, since).first->second;
      earliest = std::min(earliest, since);
    }
    return out;
  }

  // Whether what this call found may have been left by what was removed, or by nothing that is
  // still here.
  [[nodiscard]] bool is_unexplained(std::size_t i, std::uint64_t version,
                                    const Writers& writers) const {
    const std::uint64_t end = calls_[i].returned.value_or(kNeverReturned);
    if (version == kAbsent) return end >= writers.first_removed();
    if ((writers_.at(version) == 1 && !has_appends_) || writers.first_kept() > end) return true;
    return writers.may_have_left(overwritten_[i], end);
  }

  static std::optional<std::size_t> place_of(std::optional<std::size_t> call,
                                             const std::vector<Piece>& kept) {
    if (!call) return std::nullopt;
    const auto at = std::lower_bound(
        kept.begin(), kept.end(), *call,
        [](const Piece& piece, std::size_t wanted) { return piece.call < wanted; });
    if (at == kept.end() || at->call != *call) return std::nullopt;
    return static_cast<std::size_t>(at - kept.begin());
  }

  std::span<const Call> calls_;
  SearchLimits limits_;
  Extensions extensions_;
  std::vector<std::uint64_t> overwritten_;         // by call
  TreeMap<std::uint64_t, std::uint64_t> writers_;  // how many left a version
  bool ordered_ = false;                           // some call has `after`
  bool has_appends_ = false;
  std::uint64_t until_ = 0;
  std::uint64_t work_ = 0;
};

// Removes halves, quarters, ..., and at last single operations until none can go any more (Zeller
// and Hildebrandt 2002, ddmin, by complements alone).
bool minimise(Part& part, std::vector<Piece>& kept) {
  for (std::size_t size = std::max<std::size_t>(kept.size() / 2, 1);;) {
    bool removed = false;
    bool certain = true;
    for (std::size_t first = 0; first < kept.size();) {
      if (part.exhausted()) return false;
      std::vector<Piece> rest = part.without(kept, first, size);
      const Linearizability verdict = part.judge(rest).verdict;
      if (verdict == Linearizability::not_linearizable) {
        kept = std::move(rest);
        removed = true;
      } else {
        if (size == 1 && verdict == Linearizability::undecided) certain = false;
        first += size;
      }
    }
    if (size == 1 && !removed) return certain;
    size = std::max<std::size_t>(size / 2, 1);
  }
}

// Finds the calls that conflict, and names them. Each claim is verified on the whole history.
class Conflict {
 public:
  Conflict(std::span<const Call> calls, const Witness& witness, const std::string& key,
           const std::function<CallText(std::size_t)>& describe, Extensions extensions)
      : calls_(calls), witness_(witness), key_(key), describe_(describe), extensions_(extensions) {}

  [[nodiscard]] std::string text() const {
    // Not always the breaker, because several calls can return at one position.
    for (auto i = witness_.operations.rbegin(); i != witness_.operations.rend(); ++i) {
      if (!found_by(calls_[*i]) || calls_[*i].returned != calls_[witness_.breaker].returned)
        continue;
      if (const std::string why = why_impossible(*i); !why.empty()) return action(*i) + ", " + why;
    }
    constexpr std::size_t kListed = 4;
    std::vector<std::string> items;
    const std::size_t count = witness_.operations.size();
    for (std::size_t i = count - std::min(count, kListed); i < count; ++i) {
      items.push_back(action(witness_.operations[i]));
    }
    if (count > kListed) items.push_back(count_text(count - kListed, "earlier operation"));
    return "these operations have no valid order: " + join_words(items);
  }

 private:
  [[nodiscard]] std::string action(std::size_t i) const {
    const Call& call = calls_[i];
    const CallText text = describe_(i);
    const bool done = call.returned && call.returned <= calls_[witness_.breaker].returned;
    std::string what = "read " + text.value + " from " + key_;
    if (call.kind == CallKind::write) {
      what = (done ? "wrote " : "began to write ") + text.value + " to " + key_;
    } else if (call.kind == CallKind::remove) {
      what = (done ? "deleted " : "began to delete ") + key_;
    } else if (call.kind == CallKind::exchange) {
      what = (done ? "changed " : "began to change ") + key_ + " from " + text.expected + " to " +
             text.value;
    } else if (call.kind == CallKind::mismatch) {
      what = "found in a compare-and-set that " + key_ + " did not hold " + text.expected;
    } else if (call.kind == CallKind::append) {
      what = (done ? "appended " : "began to append ") + text.value + " to " + key_;
    }
    return text.client + " " + what + " " + (done ? text.returned : text.invoked);
  }

  // Why call `i` cannot have found what it did. Empty if there is no simple reason.
  [[nodiscard]] std::string why_impossible(std::size_t i) const {
    const Call& call = calls_[i];
    const std::uint64_t version = *found_by(call);
    const Ancestry ancestry(version, extensions_);
    const bool may_be_initial = ancestry.has_version(kAbsent);
    std::size_t sources = may_be_initial ? 1 : 0;  // that it may have seen
    std::uint64_t written = 0;                     // all of them had taken effect by then
    std::uint64_t first_read = kNeverReturned;
    std::optional<std::size_t> too_late;
    for (std::size_t k = 0; k < calls_.size(); ++k) {
      const std::uint64_t returned = calls_[k].returned.value_or(kNeverReturned);
      if (found_by(calls_[k]) == version) first_read = std::min(first_read, returned);
      const auto left = left_by(calls_[k]);
      if (k == i || !left || !ancestry.has_version(*left)) continue;
      if (calls_[k].invoked <= *call.returned) {
        ++sources;
        written = std::max(written, returned);
      } else if (!too_late) {
        too_late = k;
      }
    }
    if (sources == 0 && !too_late) return "but " + describe_(i).unwritten;
    if (sources == 0)
      return "before the first write of " + describe_(*too_late).value + " began " +
             describe_(*too_late).invoked;
    if (sources == 1) written = std::min(written, first_read);
    const auto replaces_it = [&](std::size_t k) {
      const Call& other = calls_[k];
      const bool precedes = other.returned && (*other.returned < call.invoked || call.after == k);
      const bool is_initial = may_be_initial && sources == 1;
      if (!precedes || !(is_initial || written < other.invoked)) return false;
      if (other.kind == CallKind::append) return !ancestry.has_suffix(other.version);
      return other.kind != CallKind::mismatch &&
             !ancestry.has_version(left_by(other).value_or(other.version));
    };
    const auto shown = algo::find_if(witness_.operations, replaces_it);
    if (shown != witness_.operations.end()) return replacement(*shown);
    for (std::size_t k = calls_.size(); k-- > 0;) {
      if (replaces_it(k)) return replacement(k);
    }
    return {};
  }

  [[nodiscard]] std::string replacement(std::size_t i) const {
    const CallText text = describe_(i);
    if (calls_[i].kind == CallKind::read) {
      return "after " + text.client + " had already read the newer result " + text.value + " " +
             text.returned;
    }
    const std::string what = calls_[i].kind == CallKind::remove   ? "a delete"
                             : calls_[i].kind == CallKind::append ? "the append of " + text.value
                                                                  : "the write of " + text.value;
    return "after " + what + " was acknowledged " + text.returned;
  }

  std::span<const Call> calls_;
  const Witness& witness_;
  const std::string& key_;
  const std::function<CallText(std::size_t)>& describe_;
  Extensions extensions_;
};

}  // namespace

std::string conflict_text(std::span<const Call> calls, const Witness& witness,
                          const std::string& key,
                          const std::function<CallText(std::size_t)>& describe,
                          Extensions extensions) {
  return "Not linearizable: " + Conflict(calls, witness, key, describe, extensions).text();
}

Diagram timeline_of(std::span<const Call> calls, const Witness& witness,
                    const std::function<Diagram::Item(std::size_t)>& describe) {
  Diagram out{.kind = Diagram::Kind::timeline};
  for (const std::size_t i : witness.operations) {
    Diagram::Item& item = out.items.emplace_back(describe(i));
    item.call = calls[i].invoked;
    item.end = calls[i].returned;
    item.is_culprit = i == witness.breaker;
  }
  return out;
}

std::string undecided_text(const std::string& key, std::size_t operations,
                           const Linearization& found) {
  return "linearizability of " + key + " is undecided: the search over its " +
         count_text(operations, "operation") + " ran out of memory after " +
         count_text(found.configurations, "configuration") +
         "; raise the parameter `memory`, or use fewer clients for each key";
}

Witness find_witness(std::span<const Call> calls, const SearchLimits& limits,
                     Extensions extensions) {
  std::vector<std::size_t> returns;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    if (calls[i].returned) returns.push_back(i);
  }
  CHECK_THAT(!returns.empty());
  algo::stable_sort(returns, [&](std::size_t a, std::size_t b) {
    return *calls[a].returned < *calls[b].returned;
  });
  // Prefixes of a linearizable history are linearizable, so the first that is not can be bisected.
  // One that is undecided passes for linearizable here: then the witness is not the shortest.
  // If a brief search refutes the whole, no part of it is worth a long search.
  const SearchLimits brief = brief_limits(calls.size());
  const bool is_obvious =
      brief.cache_words_max < limits.cache_words_max &&
      linearize(calls, brief, extensions).verdict == Linearizability::not_linearizable;
  Part part(calls, is_obvious ? brief : limits, extensions);
  Witness out;
  std::size_t good = 0;              // so many returns are explained
  std::size_t bad = returns.size();  // so many are not
  while (bad - good > 1) {
    const std::size_t middle = good + (bad - good) / 2;
    Linearization found = part.judge(part.prefix(*calls[returns[middle - 1]].returned));
    if (found.verdict == Linearizability::not_linearizable) {
      bad = middle;
    } else {
      good = middle;
      out.prefix = std::move(found.order);
    }
  }
  out.breaker = returns[bad - 1];
  std::vector<Piece> kept = part.prefix(*calls[out.breaker].returned);
  out.minimal = minimise(part, kept);
  // After an undecided prefix, the conflict that remains may end earlier.
  const auto until = calls[out.breaker].returned;
  std::optional<std::uint64_t> latest;
  for (const Piece& piece : kept) {
    const auto returned = calls[piece.call].returned;
    if (returned > until || returned <= latest) continue;
    latest = returned;
    out.breaker = piece.call;
  }
  algo::stable_sort(kept, [&](const Piece& a, const Piece& b) {
    return calls[a.call].invoked < calls[b.call].invoked;
  });
  // Several calls can return at one position. The breaker is one that the witness needs, and if
  // possible one that observed something.
  bool observes = false;
  for (const Piece& piece : kept) {
    const Call& call = calls[piece.call];
    const bool is_observer = !piece.blind && (found_by(call) || call.kind == CallKind::mismatch);
    if (call.returned == calls[out.breaker].returned && (is_observer || !observes)) {
      out.breaker = piece.call;
      observes = is_observer;
    }
    out.operations.push_back(piece.call);
    if (piece.blind) out.blind.push_back(piece.call);
  }
  return out;
}

}  // namespace rejoin::sim
