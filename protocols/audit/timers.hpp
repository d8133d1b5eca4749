// The timers that a component has armed, as its machine sees them. With these, an audit finds work
// that nothing would ever resume, even if an unrelated event usually hides the mistake.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "model/env.hpp"

namespace rejoin {

class ArmedTimers {
 public:
  void arm(TimerId timer, MonotonicTime deadline) {
    disarm(timer);
    armed_.emplace_back(timer, deadline);
  }
  void disarm(TimerId timer) {
    std::erase_if(armed_, [timer](const auto& each) { return each.first == timer; });
  }
  [[nodiscard]] bool fires_by(TimerId timer, MonotonicTime latest = kForever) const {
    return std::ranges::any_of(
        armed_, [&](const auto& each) { return each.first == timer && each.second <= latest; });
  }

 private:
  std::vector<std::pair<TimerId, MonotonicTime>> armed_;
};

}  // namespace rejoin
