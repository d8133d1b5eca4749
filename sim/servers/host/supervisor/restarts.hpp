// The restarts of one process under a `restart` policy: how long each waits, and when they have
// become a loop that the policy no longer excuses.
#pragma once

#include <algorithm>
#include <optional>

#include "model/time.hpp"

namespace rejoin::sim::real {

// Times are on the node's monotonic clock.
class Restarts {
 public:
  // Docker counts a start as successful after this time.
  static constexpr Duration kSuccessfulAfter = 10s;
  // Exits may go on for so long. A process that has served for as long begins anew.
  static constexpr Duration kLoopMax = 1min;

  void on_start(Duration now) {
    started_ = now;
    is_waiting_ = false;
  }
  // Whether it has been serving, so that an exit is no failure to start.
  [[nodiscard]] bool has_served(Duration now, bool is_ready) const {
    return is_ready && now - started_ >= kSuccessfulAfter;
  }

  struct Exit {
    Duration now{};
    bool was_ready = false;
    bool is_disturbed = false;  // A fault may be the reason.
  };
  // Returns the time until the next start. It doubles as in Docker, but only to 10 s.
  Duration on_exit(const Exit& exit) {
    last_life_ = exit.now - started_;
    if (has_served(exit.now, exit.was_ready)) backoff_ = {};
    if (exit.is_disturbed || (exit.was_ready && last_life_ >= kLoopMax)) failing_since_.reset();
    if (!exit.is_disturbed && !failing_since_) failing_since_ = exit.now;
    is_waiting_ = true;
    return backoff_ = std::clamp<Duration>(2 * backoff_, 100ms, kSuccessfulAfter);
  }
  // For how long it has kept exiting while no fault was in force.
  [[nodiscard]] Duration failing_for(Duration now) const {
    return now - failing_since_.value_or(now);
  }
  // Whether it may still exit as it did the last time.
  [[nodiscard]] bool is_on_trial(Duration now) const {
    return is_waiting_ ||
           (backoff_ != 0ns &&
            now - started_ <= std::clamp(2 * last_life_, kSuccessfulAfter, kLoopMax));
  }

 private:
  Duration started_{};
  Duration last_life_{};
  Duration backoff_{};
  std::optional<Duration> failing_since_;
  bool is_waiting_ = false;
};

}  // namespace rejoin::sim::real
