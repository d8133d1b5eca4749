#include "sim/run/metrics/repair_causes.hpp"

#include <algorithm>
#include <variant>

#include "model/params.hpp"
#include "protocols/replication/replication.hpp"

namespace rejoin::sim {

void RepairCauses::end_outage(MonotonicTime at, const std::string& name) {
  if (const auto began = outages_.extract(name))
    longest_outage_ = std::max(longest_outage_, at - began.mapped());
}

void RepairCauses::absorb(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (const auto* const repair = std::get_if<fact::RepairCompleted>(&fact)) {
    fetched_ += repair->records;
    needed_ += repair->changed;
  } else if (const auto* const hint = std::get_if<fact::HintEnded>(&fact)) {
    if (!hint->how.starts_with("delivered")) ++dropped_hints_[hint->how];
  } else if (const auto* const ended = std::get_if<fact::FaultEnded>(&fact)) {
    end_outage(at, ended->label);
  } else if (is_any<fact::ProcessCrashed>(fact)) {
    on_outage(at, to_name(source.node));
  } else if (is_any<fact::ProcessStarted>(fact)) {
    end_outage(at, to_name(source.node));
  }
}

void RepairCauses::add_to(CostDetails& details, const SyncOptions& sync) const {
  if (2 * needed_ < fetched_) {
    const std::uint64_t percent = 100 * needed_ / fetched_;
    details.needless_repair = (percent == 0 ? "under 1" : "only " + std::to_string(percent)) +
                              "% of the records that it fetched were needed";
  }
  if (dropped_hints_.empty()) return;
  const auto most =
      std::ranges::max_element(dropped_hints_, {}, [](const auto& each) { return each.second; });
  details.dropped_hints = "it dropped hints: " + most->first;
  for (const SyncOptions::Mechanism& each : sync.mechanisms) {
    if (!Mechanisms::find(each.name)->keeps_hints || !each.params.has("window")) continue;
    const Duration window = each.params.get<Duration>("window");
    const Duration unit = longest_outage_ >= 1h ? 1min : 1s;
    const Duration outage = (longest_outage_ + unit / 2) / unit * unit;
    if (outage <= window) continue;
    details.dropped_hints = "hints are kept for " + rejoin::to_text(ParamValue(window)) +
                            "; the outage is " + rejoin::to_text(ParamValue(outage));
  }
}

}  // namespace rejoin::sim
