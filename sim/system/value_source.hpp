// A running system that also derives from ValueSource lets the pictures of a run show its values.
#pragma once

#include <optional>
#include <vector>

#include "model/ids.hpp"
#include "model/record.hpp"

namespace rejoin::sim {

class ValueSource {
 public:
  virtual ~ValueSource() = default;

  // Returns the values that a direct read would give a client now, without any effect on the run.
  // There are none for NOT FOUND. The result is absent if the node is down or still starting.
  [[nodiscard]] virtual std::optional<std::vector<Value>> values_at(NodeId node,
                                                                    const Key& key) const = 0;
};

}  // namespace rejoin::sim
