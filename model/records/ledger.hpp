// The ledger of a cost: what its bytes were sent for.
#pragma once

#include <cstdint>

#include "model/fields.hpp"

namespace rejoin {

// In bytes. No part is negative.
struct Ledger {
  std::int64_t needed = 0;      // current records that their receiver lacked, each counted once
  std::int64_t needless = 0;    // records that it had, or that had been overwritten
  std::int64_t comparison = 0;  // messages that find out what differs
  std::int64_t probes = 0;      // polls, retries, and everything sent to an unreachable node
  std::int64_t overhead = 0;    // headers, requests, acknowledgements, failure detection and Raft
  std::int64_t service = 0;     // the reads and writes of clients, and their replication

  [[nodiscard]] std::int64_t total() const;
  // The same proportions with exactly this total. An empty ledger becomes overhead.
  [[nodiscard]] Ledger scaled_to(std::int64_t bytes) const;
  friend Ledger operator+(Ledger left, const Ledger& right);
  // A part that would become negative is zero.
  friend Ledger operator-(Ledger left, const Ledger& right);

  friend bool operator==(const Ledger&, const Ledger&) = default;
  REJOIN_FIELDS(needed, needless, comparison, probes, overhead, service)
};

struct LedgerPart {
  const char* key;  // in JSON
  const char* title;
  std::int64_t Ledger::*bytes;
};
inline constexpr LedgerPart kLedgerParts[] = {
    {"needed_data", "needed data", &Ledger::needed},
    {"needless_data", "needless data", &Ledger::needless},
    {"comparison", "comparison", &Ledger::comparison},
    {"probes_and_retries", "probes and retries", &Ledger::probes},
    {"overhead", "overhead", &Ledger::overhead},
    {"client_operations", "client operations", &Ledger::service}};

// The ledger of `recovery_bytes` has only these parts, because it is also made from outside.
inline constexpr LedgerPart kRecoveryParts[] = {{"needed_data", "values lacked", &Ledger::needed},
                                                {"needless_data", "values had", &Ledger::needless},
                                                {"overhead", "the rest", &Ledger::overhead}};

}  // namespace rejoin
