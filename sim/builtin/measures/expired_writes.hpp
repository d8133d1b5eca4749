// Warns of writes that a coordinator dropped only because its clock was ahead of the client's.
// Such a node stamps no version, so a run would otherwise suggest that its clock does no harm.
#pragma once

#include <cstdint>

#include "model/run_record.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/world/clock_ledger.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class ExpiredWrites final : public RunObserver {
 public:
  explicit ExpiredWrites(const ClockLedger& clocks) : clocks_(clocks) {}

  [[nodiscard]] FactSet audits() const override { return fact_set<fact::RequestExpired>(); }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void add_to(RunRecord& record, Duration try_timeout) const;

 private:
  struct Drops {
    std::uint64_t count = 0;
    Duration skew{};  // the largest
    ClientId client;  // at that skew
  };

  const ClockLedger& clocks_;
  TreeMap<NodeId, Drops> drops_;
};

}  // namespace rejoin::sim
