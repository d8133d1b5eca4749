// How far each clock was wrong, at each time of a run.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "model/facts.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

class ClockLedger {
 public:
  // How many nodes and clients a question is about: all of them, or 0.
  struct Hosts {
    std::uint32_t nodes = 0;
    std::uint32_t clients = 0;
  };
  struct Span {
    MonotonicTime from{};
    MonotonicTime until{};
  };
  // The extremes among those hosts, at any time of a span.
  struct Errors {
    Duration least = Duration::max();  // of wall clocks
    Duration most = Duration::min();
    MonotonicTime latest_reading{};
    std::int64_t slowest_ppm = INT64_MAX;  // of monotonic clocks
    std::int64_t fastest_ppm = INT64_MIN;
  };

  void absorb(MonotonicTime at, const FactSource& source, const fact::ClockChanged& changed);

  [[nodiscard]] bool are_true() const { return changes_.empty(); }
  [[nodiscard]] Errors errors(Hosts hosts, Span span) const;
  // How far the wall clock of a node or client is ahead. `now` is not before its last change.
  [[nodiscard]] Duration wall_error(const FactSource& host, MonotonicTime now) const;
  // Whether an operation can have got a higher timestamp than a later one. All readings from
  // `since` until the end of the first one count.
  [[nodiscard]] bool may_invert(Hosts hosts, MonotonicTime since, Span earlier, Span later) const;

 private:
  using Changes = std::vector<std::pair<MonotonicTime, fact::ClockChanged>>;
  TreeMap<std::pair<NodeId, ClientId>, Changes> changes_;
};

}  // namespace rejoin::sim
