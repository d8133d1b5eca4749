// The list of events that a value trace is building.
//
// Invariant: a match at the end of a segment or a write stays uncertain until the next bytes decide
// it. The events that were made of it then become certain, or are withdrawn.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <set>
#include <vector>

#include "model/records/value_trace.hpp"
#include "sim/explore/values/value_finder.hpp"

namespace rejoin::sim {

class ValueSightings {
 public:
  static constexpr std::size_t kEventsMax = 500'000;
  // It gets each event as soon as that is certain.
  using Listener = std::function<void(const ValueEvent&)>;

  // The events of a match that waits for the next bytes.
  struct Open {
    std::uint64_t begin = 0;  // in the stream or the file
    std::vector<std::size_t> events{};
  };

  explicit ValueSightings(Listener listener) : listener_(std::move(listener)) {}

  // Returns the number of the event. Check is_full() first.
  std::size_t add(ValueEvent event) {
    events_.push_back(std::move(event));
    if (events_.back().is_certain && listener_) listener_(events_.back());
    return events_.size() - 1;
  }

  // Decides the open match by the certain one that the same place has now, if there is one. Returns
  // whether the match has its events already.
  bool decide(Open& open, const ValueMatch& match) {
    const auto is_of_it = [&](std::size_t each) { return events_[each].write == match.write; };
    if (match.is_open) return std::ranges::any_of(open.events, is_of_it);
    bool is_confirmed = false;
    for (const std::size_t each : std::exchange(open.events, {})) {
      ValueEvent& event = events_[each];
      if (event.write != match.write) {
        if (match.is_certain) withdrawn_.insert(each);
        continue;
      }
      is_confirmed = true;
      event.is_certain = match.is_certain;
      if (event.is_certain && listener_) listener_(event);
    }
    return is_confirmed;
  }

  [[nodiscard]] bool is_withdrawn(std::size_t event) const { return withdrawn_.contains(event); }
  [[nodiscard]] const ValueEvent& operator[](std::size_t event) const { return events_[event]; }
  [[nodiscard]] bool is_full() const { return events_.size() >= kEventsMax; }

  // Leaves this list empty.
  [[nodiscard]] std::vector<ValueEvent> take() {
    std::vector<ValueEvent> out;
    for (std::size_t i = 0; i < events_.size(); ++i) {
      if (!withdrawn_.contains(i)) out.push_back(std::move(events_[i]));
    }
    events_.clear();
    withdrawn_.clear();
    return out;
  }

 private:
  Listener listener_;
  std::vector<ValueEvent> events_;
  std::set<std::size_t> withdrawn_;
};

}  // namespace rejoin::sim
