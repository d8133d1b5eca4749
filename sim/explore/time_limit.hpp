// The real time that --max-time allows one phase of a search.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

namespace rejoin::sim {

// The reason for which a search has stopped, as its record has it.
inline constexpr const char* kTimeLimitReached = "reached the time limit";

// The phase begins when this is constructed. Without a length, it never ends.
class TimeLimit {
 public:
  using Clock = std::chrono::steady_clock;

  TimeLimit() = default;
  explicit TimeLimit(std::optional<std::chrono::milliseconds> length) : length_(length) {}

  [[nodiscard]] bool is_over(Clock::duration extra = {}) const {
    return length_ && Clock::now() - began_ - extra >= *length_;
  }
  // It is never negative, and there is none without a limit.
  [[nodiscard]] std::optional<Clock::duration> left() const {
    if (!length_) return std::nullopt;
    return std::max<Clock::duration>(*length_ - (Clock::now() - began_), {});
  }
  // The seconds from `since` to the end, for progress reports. 0: there is no limit.
  [[nodiscard]] double seconds_from(Clock::time_point since) const {
    return length_ ? std::chrono::duration<double>(*length_ - (since - began_)).count() : 0;
  }

  // The phase after a search shrinks its failures first. That leaves a quarter of the time for
  // their traces, causes and reseeded runs.
  [[nodiscard]] TimeLimit for_shrinking() const {
    TimeLimit out = *this;
    if (length_) *out.length_ -= *length_ / 4;
    return out;
  }
  // Those may take a little longer, so that a very short limit does not cost a report its causes.
  [[nodiscard]] bool is_over_for_reports() const { return is_over(std::chrono::seconds(2)); }

 private:
  std::optional<std::chrono::milliseconds> length_;
  Clock::time_point began_ = Clock::now();
};

}  // namespace rejoin::sim
