// The parameters of `replicate: primary`. primary.cpp describes them.
#pragma once

#include <cstdint>

#include "model/time.hpp"
#include "protocols/partitioning/layout.hpp"

namespace rejoin::replication::primary {

// Followers repeat their positions, and requests to the controller are repeated, this often. It is
// the longest wait of a Kafka fetch.
inline constexpr Duration kTick = 500ms;

enum class Acks : std::uint8_t { primary, in_sync, majority };
enum class Failover : std::uint8_t { in_sync, longest_log, none };
enum class Diverged : std::uint8_t { truncate, copy, stop };

struct Settings {
  Acks acks = Acks::in_sync;
  std::size_t min_in_sync = 1;
  Duration lag = 30s;
  bool eligible = true;
  bool unclean = false;
  Failover failover = Failover::in_sync;
  bool resume = false;
  bool resume_empty = true;  // `resume` also applies to a primary that has lost its store
  Duration lease{};          // zero: the primary is not fenced
  Diverged diverged = Diverged::truncate;
  Duration copy_delay{};
  bool durable_log = true;
  std::uint64_t backlog_bytes = 1U << 30U;
  bool syncs_late = false;  // store.fsync is periodic
  Duration poll = kTick;    // between the reports of an idle follower
  std::uint64_t chunk_bytes = 65'536;
  Duration resend_after = 5s;
  bool is_throttled = false;  // each batch that repairs a follower needs a permit
  bool has_versions = false;
  Layout layout{};
  std::uint64_t lag_bytes = 0;     // zero: only `lag` limits how far a follower may be behind
  std::uint64_t buffer_bytes = 0;  // zero: nothing beyond the backlog is kept for a follower

  // Only `lag_bytes` takes a replica out of the in-sync set, as with Patroni's
  // maximum_lag_on_failover. No write waits for the set, so one that is down may stay in it.
  [[nodiscard]] bool goes_by_size() const { return acks == Acks::primary && lag_bytes != 0; }
  // A failover ignores the in-sync set.
  [[nodiscard]] bool elects_any_replica() const {
    return acks == Acks::primary && failover == Failover::longest_log && lag_bytes == 0;
  }
};

}  // namespace rejoin::replication::primary
