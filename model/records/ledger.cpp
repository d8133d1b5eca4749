#include "model/records/ledger.hpp"

#include <algorithm>

namespace rejoin {

std::int64_t Ledger::total() const {
  std::int64_t sum = 0;
  for (const LedgerPart& part : kLedgerParts) sum += this->*part.bytes;
  return sum;
}

Ledger Ledger::scaled_to(std::int64_t bytes) const {
  bytes = std::max<std::int64_t>(bytes, 0);
  const std::int64_t all = total();
  if (all == 0) return {.overhead = bytes};
  // Rounding the running sum loses no byte.
  Ledger out;
  __int128 sum = 0;
  for (const LedgerPart& part : kLedgerParts) {
    sum += this->*part.bytes;
    out.*part.bytes = static_cast<std::int64_t>(sum * bytes / all) - out.total();
  }
  return out;
}

Ledger operator+(Ledger left, const Ledger& right) {
  for (const LedgerPart& part : kLedgerParts) left.*part.bytes += right.*part.bytes;
  return left;
}

Ledger operator-(Ledger left, const Ledger& right) {
  for (const LedgerPart& part : kLedgerParts)
    left.*part.bytes -= std::min(left.*part.bytes, right.*part.bytes);
  return left;
}

}  // namespace rejoin
