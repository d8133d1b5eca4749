// How an external system shows which keys a node owns, claims a repair, and lets a node leave.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/requests.hpp"
#include "model/time.hpp"

namespace rejoin {

// At most one member is set.
struct RepairClaim {
  bool is_ready = false;
  RequestSpec request{};
  std::string logged{};  // a pattern

  [[nodiscard]] bool empty() const { return !is_ready && request.empty() && logged.empty(); }
  friend bool operator==(const RepairClaim&, const RepairClaim&) = default;
};

// A claim of repair covers the keys that the node has owned ever since, and maybe those it gains.
enum class ClaimScope : std::uint8_t { kept_keys, gained_keys };

struct Sharding {
  std::vector<std::string> not_owner{};  // conditions on the reply to a direct read
  RequestSpec owners{};                  // Without an `output`, its reply is searched.
  RepairClaim repaired{};
  RequestSpec leave{};
  std::optional<Duration> notices_after{};
  ClaimScope repaired_covers = ClaimScope::kept_keys;
  friend bool operator==(const Sharding&, const Sharding&) = default;
};

}  // namespace rejoin
