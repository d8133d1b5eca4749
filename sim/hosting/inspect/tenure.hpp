// Decides from the direct reads of one key at one node whether its claim of repair covers them.
//
// Invariants:
// 1. Ownership is visible only when the node is asked. A key counts as kept since the claim while
//    it is seen as owned at least once a second, or while nothing has happened that could move it.
// 2. Any other answer is covered only by a claim on gained keys, and only if it is certain that the
//    node gave it as an owner. With `owners`, that takes a list before the read and one after it,
//    because the node may gain or lose the key between two requests.
#pragma once

#include <cstdint>
#include <optional>

#include "model/records/copies.hpp"

namespace rejoin::sim {

class Tenure {
 public:
  struct Terms {
    MonotonicTime calm_until{};  // Until then, all members were up and no fault was in force.
    bool covers_gains = false;
    bool has_lists = false;  // The node answers `owners`, and may answer any read as a non-owner.
  };
  enum class Cover : std::uint8_t {
    none,
    uncertain,  // The node seems to own the key, but its answer has to be excused.
    covered,
  };

  explicit Tenure(MonotonicTime claimed) : kept_until_(claimed) {}

  // `now` is the end of the read, and of the request for its list.
  [[nodiscard]] Cover observe(const CopyRead& copy, MonotonicTime now, const Terms& terms);
  // Whether the claim covers a client's read, which has no list.
  [[nodiscard]] bool covers(const Operation& read, const Terms& terms) const;
  // When the node last said that it does not own the key.
  [[nodiscard]] std::optional<MonotonicTime> disowned() const { return disowned_; }

 private:
  std::optional<MonotonicTime> kept_until_;  // None if the key may have moved.
  std::optional<MonotonicTime> listed_;      // when it last listed itself
  std::optional<MonotonicTime> disowned_;
};

// Whether the node has said, in its answer or in its list, that it does not own the key.
[[nodiscard]] bool denies_ownership(const CopyRead& copy);

}  // namespace rejoin::sim
