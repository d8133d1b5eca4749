#include "model/version_vector.hpp"

#include <algorithm>

#include "model/algo.hpp"

namespace rejoin {

namespace {

template <class Entries>
auto position(Entries& entries, const Actor& actor) {
  return std::lower_bound(
      entries.begin(), entries.end(), actor,
      [](const VersionVector::Entry& entry, const Actor& wanted) { return entry.actor < wanted; });
}

}  // namespace

std::uint64_t VersionVector::of(const Actor& actor) const {
  const auto at = position(entries_, actor);
  return at == entries_.end() || at->actor != actor ? 0 : at->counter;
}

bool VersionVector::covers(const VersionVector& other) const {
  return algo::all_of(other.entries_,
                      [this](const Entry& entry) { return of(entry.actor) >= entry.counter; });
}

bool VersionVector::well_formed() const {
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    if (entries_[i].counter == 0) return false;
    if (i > 0 && !(entries_[i - 1].actor < entries_[i].actor)) return false;
  }
  return true;
}

void VersionVector::add(const Dot& dot) {
  if (dot.is_none()) return;
  const auto at = position(entries_, dot.actor);
  if (at != entries_.end() && at->actor == dot.actor) {
    at->counter = std::max(at->counter, dot.counter);
  } else {
    entries_.insert(at, Entry{.actor = dot.actor, .counter = dot.counter});
  }
}

void VersionVector::merge(const VersionVector& other) {
  for (const Entry& entry : other.entries_) {
    add({.actor = entry.actor, .counter = entry.counter});
  }
}

Dot VersionVector::count(const Actor& actor, std::uint64_t at_least) {
  const Dot next{.actor = actor, .counter = std::max(of(actor) + 1, at_least)};
  add(next);
  return next;
}

}  // namespace rejoin
