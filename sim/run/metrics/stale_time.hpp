// How long replicas that clients may ask held something older than what had been acknowledged.
// A write that is acknowledged before all owners have it makes the others stale until it arrives.
#pragma once

#include <cstdint>
#include <utility>

#include "model/facts.hpp"
#include "model/run_record.hpp"
#include "model/time.hpp"
#include "sim/run/metrics/stale_copies.hpp"

namespace rejoin::sim {

class StaleTime {
 public:
  explicit StaleTime(const World& world) : behind_(world) {}

  // After the world has absorbed the fact.
  void on_fact(MonotonicTime at, const FactSource& source, const Fact& fact);

  // Up to `end`, which is no earlier than the last fact: time in which any copy was stale or
  // missing; and that time summed over all such copies.
  [[nodiscard]] Duration any(MonotonicTime end) const;
  [[nodiscard]] Duration copies(MonotonicTime end) const;
  // The most copies that were stale or missing at one moment.
  [[nodiscard]] std::uint64_t peak() const { return peak_; }
  // The sum of `copies`, slot by slot: at most kSlots of them.
  [[nodiscard]] StaleCurve curve(MonotonicTime end) const;
  static constexpr std::size_t kSlots = 128;

 private:
  StaleCopies behind_;
  std::size_t counted_ = 0;  // copies that have been behind since `last_`
  MonotonicTime last_{};     // when the two below were counted up to
  Duration any_{};
  Duration copies_{};
  std::uint64_t peak_ = 0;
  StaleCurve curve_;
};

}  // namespace rejoin::sim
