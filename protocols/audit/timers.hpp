// The timers that a component has armed, as its machine sees them. With these, an audit finds work
// that nothing would ever resume, even if an unrelated event usually hides the mistake.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/env.hpp"

namespace rejoin {

class ArmedTimers {
 public:
  void arm(TimerId timer, MonotonicTime deadline) {
    for (auto& [armed, due] : armed_) {
      if (armed != timer) continue;
      due = deadline;
      return;
    }
    armed_.emplace_back(timer, deadline);
  }
  void disarm(TimerId timer) {
    algo::erase_if(armed_, [timer](const auto& each) { return each.first == timer; });
  }
  [[nodiscard]] bool fires_by(TimerId timer, MonotonicTime latest = kForever) const {
    return algo::any_of(
        armed_, [&](const auto& each) { return each.first == timer && each.second <= latest; });
  }
  [[nodiscard]] std::optional<MonotonicTime> deadline(TimerId timer) const {
    const auto found = std::ranges::find(armed_, timer, &std::pair<TimerId, MonotonicTime>::first);
    return found == armed_.end() ? std::nullopt : std::optional(found->second);
  }

 private:
  std::vector<std::pair<TimerId, MonotonicTime>> armed_;
};

}  // namespace rejoin
