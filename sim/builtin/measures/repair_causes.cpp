#include "sim/builtin/measures/repair_causes.hpp"

#include <variant>

namespace rejoin::sim {

void RepairCauses::absorb(const FactSource& source, const Fact& fact) {
  if (const auto* const written = std::get_if<fact::RecordWritten>(&fact)) {
    has_collected_tombstones |= written->cause == fact::WriteCause::collection;
  } else if (const auto* const hint = std::get_if<fact::HintEnded>(&fact)) {
    dropped_hints += hint->is_delivered() ? 0 : 1;
  } else if (is_any<fact::ProcessStarted>(fact)) {
    halted.erase(to_name(source.node));
  } else if (const auto* const halt = std::get_if<fact::ProcessHalted>(&fact)) {
    if (halt->code != HaltCode::departed) halted[to_name(source.node)] = halt->reason;
  }
}

}  // namespace rejoin::sim
