// Tells creations, overwrites, deletes and reads of existing keys apart, by what the clients have
// been told. A server may serve one of these kinds, and refuse another.
//
// Invariants:
// 1. A key certainly exists for an operation if a write was acknowledged before the operation
//    began, and no other delete may have taken effect since that write began.
// 2. An operation that a correct server may refuse, such as the delete of a missing key, has no
//    kind. So has a success that a server which refuses the kind could also have given.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "model/history.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

enum class LoadKind : std::uint8_t { creation, overwrite, deletion, lookup };
inline constexpr LoadKind kLoadKinds[] = {LoadKind::creation, LoadKind::overwrite,
                                          LoadKind::deletion, LoadKind::lookup};
// Its key in RunRecord::served.
[[nodiscard]] std::string_view to_name(LoadKind kind);

[[nodiscard]] inline bool has_succeeded(const Operation& operation) {
  return operation.result != ResultKind::none && operation.result != ResultKind::unavailable;
}

class LoadKinds {
 public:
  void on_invoked(const Operation& operation);
  // Call it when the operation has returned or was abandoned.
  [[nodiscard]] std::optional<LoadKind> on_ended(const Operation& operation, MonotonicTime now);

 private:
  struct Presence {
    MonotonicTime certain_since = kForever;
    MonotonicTime last_delete{};  // when the last one that was not refused has ended
    std::uint32_t open_deletes = 0;
    bool is_likely = false;  // The last acknowledged change is a write.

    [[nodiscard]] bool is_certain(const Operation& ended) const {
      return certain_since <= ended.invoked && open_deletes == 0;
    }
  };

  TreeMap<Key, Presence> keys_;
};

}  // namespace rejoin::sim
