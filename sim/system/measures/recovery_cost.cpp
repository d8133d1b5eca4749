#include "sim/system/measures/recovery_cost.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim {

namespace recovery_cost {
namespace {

constexpr Duration kPauseMin = 2s;

std::int64_t scaled(std::uint64_t bytes, Duration from, Duration to) {
  return static_cast<std::int64_t>(static_cast<__int128>(bytes) * to.count() / from.count());
}

struct Traffic {
  std::uint64_t bytes = 0;
  Duration time{};

  [[nodiscard]] std::int64_t over(Duration other) const {
    return time == Duration::zero() ? 0 : scaled(bytes, time, other);
  }
};

Traffic traffic_between(const TrafficLog& log, MonotonicTime from, MonotonicTime until) {
  const TrafficLog::Mark first = log.before(from);
  const TrafficLog::Mark last = log.before(until);
  return {last.bytes - first.bytes, last.at - first.at};
}

// Earlier load can cause work for a while, such as the next periodic pass. So this leaves out the
// start of the pause, and those parts of it that have more than three times the median rate.
Traffic idle_traffic(const TrafficLog& log, MonotonicTime from, MonotonicTime until) {
  if (until - from < kPauseMin) return {};
  const std::int64_t count = std::min<std::int64_t>(5, (until - from) * 3 / 4 / kPauseMin);
  if (count < 3) return traffic_between(log, from + (until - from) / 2, until);
  const Duration length = (until - from) * 3 / 4 / count;
  std::vector<Traffic> parts;
  for (std::int64_t i = 0; i < count; ++i)
    parts.push_back(traffic_between(log, until - (i + 1) * length, until - i * length));
  algo::stable_sort(parts, {}, [](const Traffic& each) { return each.over(1s); });
  Traffic out;
  for (const Traffic& each : parts) {
    if (each.over(1s) > 3 * parts[(parts.size() - 1) / 2].over(1s)) break;
    out = {out.bytes + each.bytes, out.time + each.time};
  }
  return out;
}

}  // namespace
}  // namespace recovery_cost

Ledger recovery_ledger_of(const Ledger& values, std::int64_t total_bytes) {
  // The idle rate may include periodic copies, and those are needless.
  Ledger out{.needed = std::min(values.needed, total_bytes)};
  out.needless = std::min(values.needless, total_bytes - out.needed);
  out.overhead = total_bytes - out.needed - out.needless;
  return out;
}

FactSet RecoveryCost::interests() const {
  const FactSet facts =
      fact_set<fact::OperationInvoked, fact::OperationReturned, fact::OperationAbandoned,
               fact::FaultInjected, fact::FaultEnded, fact::ProcessStarted, fact::ProcessCrashed>();
  return sources_.repairs == nullptr ? facts : facts | fact_set<fact::RecordWritten>();
}

RecoveryCost::Sample RecoveryCost::sample() const {
  return {.bytes = traffic_.total_bytes(),
          .operations = begun_,
          .has_load = open_ != 0,
          .repairs = sources_.repairs == nullptr ? Ledger{} : *sources_.repairs};
}

void RecoveryCost::after_fact(MonotonicTime at, const FactSource& /*source*/, const Fact& fact) {
  if (const auto* const written = std::get_if<fact::RecordWritten>(&fact)) {
    if (written->stored && written->cause == fact::WriteCause::repair) on_repair();
  } else if (const auto* const invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    on_operation(at, invoked->operation, true);
  } else if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact)) {
    on_operation(at, returned->operation, false);
  } else if (const auto* const abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    on_operation(at, abandoned->operation, false);
  } else {
    convergence_.on_fact(at, fact);
    if (convergence_.has_changed_at(at)) on_disturbance(at);
  }
}

void RecoveryCost::on_injected(const Step& step, const std::string& /*says*/,
                               const Injection& injection) {
  if (injection.touched == 0) return;
  convergence_.on_injected(step);
  first_fault_ = std::min(first_fault_, run_.kernel.now());
  on_disturbance(run_.kernel.now());
}

void RecoveryCost::on_disturbance(MonotonicTime at) {
  if (!has_fault()) return;
  at_faults_.try_emplace(at, sample());
  if (listener_) listener_();
}

void RecoveryCost::on_operation(MonotonicTime at, const Operation& operation, bool begins) {
  if (operation.direct) return;  // It causes no traffic between nodes.
  if (!begins) {
    open_ -= open_ == 0 ? 0 : 1;
    paused_since_ = at;
    return;
  }
  ++begun_;
  if (open_++ == 0 && at - paused_since_ >= recovery_cost::kPauseMin)
    pauses_.push_back({paused_since_, at});
}

void RecoveryCost::on_send(MonotonicTime at, std::uint64_t /*event*/, Address from, Address to,
                           ByteView frame, const Tag& /*tag*/) {
  if (from != to && !is_client(from) && !is_client(to))
    traffic_.add(at, sources_.payload_bytes(frame));
}

void RecoveryCost::on_repair() {
  convergence_.on_repair(run_.kernel.now());
  at_repair_ = sample();
}

RecoveryCost::Pause RecoveryCost::longest_pause(std::optional<MonotonicTime> converged) const {
  std::vector<Pause> pauses = pauses_;
  if (open_ == 0) pauses.push_back({paused_since_, run_.kernel.now()});
  Pause out;
  const auto consider = [&out](Pause pause) {
    if (pause.until - pause.from > out.until - out.from) out = pause;
  };
  for (const Pause& each : pauses) {
    consider({each.from, std::min(each.until, first_fault_)});
    if (converged) consider({std::max(each.from, *converged), each.until});
  }
  return out;
}

MonotonicTime RecoveryCost::end_of_pause_at(MonotonicTime time) const {
  for (const Pause& each : pauses_) {
    if (each.from <= time && time <= each.until) return each.until;
  }
  return open_ == 0 && paused_since_ <= time ? run_.kernel.now() : time;
}

// Returns why the bytes cannot be measured, or nothing. The idle rate is that of `measured`.
std::string RecoveryCost::obstacle(const RunRecord& record, Duration measured) const {
  const auto& reasons = record.cost_details.unmeasured;
  if (const auto known = reasons.find(kConvergedAfter); known != reasons.end())
    return known->second;
  if (!has_fault()) return "the run has no fault to recover from";
  if (!record.metrics.at(kConvergedAfter)) return "the replicas never converged";
  if (time() == Duration::zero()) return {};
  const Sample& first = at_faults_.lower_bound(convergence_.began())->second;
  if (first.has_load || first.operations != at_repair_.operations)
    return "the load does not pause between the last fault and convergence";
  // An error of the rate grows with the time to which it is applied.
  if (measured == Duration::zero() || measured < time() / 10)
    return "no pause in the load, before the first fault or after convergence, is long enough to "
           "measure the idle rate";
  return {};
}

void RecoveryCost::add_to(RunRecord& record) const {
  CostDetails& details = record.cost_details;
  const auto converged = record.metrics.find(kConvergedAfter);
  const bool has_converged = has_fault() && converged != record.metrics.end() && converged->second;
  details.recovery_from = convergence_.began();
  details.recovery_until = details.recovery_from + time();

  const Pause pause =
      longest_pause(has_converged ? std::optional(details.recovery_until) : std::nullopt);
  const auto idle = recovery_cost::idle_traffic(traffic_, pause.from, pause.until);
  record.metrics[kIdleRate] = std::nullopt;
  if (idle.time != Duration::zero()) {
    record.metrics[kIdleRate] = idle.over(1s);
  } else {
    details.unmeasured[kIdleRate] =
        "the load does not pause for 2s, before the first fault or after convergence";
  }

  record.metrics[kRecoveryBytes] = std::nullopt;
  if (std::string why = obstacle(record, idle.time); !why.empty()) {
    details.unmeasured[kRecoveryBytes] = std::move(why);
    return;
  }
  std::int64_t bytes = 0;
  Ledger values;
  if (time() != Duration::zero()) {
    const Sample& first = at_faults_.lower_bound(details.recovery_from)->second;
    bytes = std::max<std::int64_t>(
        0, static_cast<std::int64_t>(at_repair_.bytes - first.bytes) - idle.over(time()));
    values = at_repair_.repairs - first.repairs;
  }
  record.metrics[kRecoveryBytes] = bytes;
  details.ledgers[kRecoveryBytes] = recovery_ledger_of(values, bytes);
  const TrafficLog::Mark end = traffic_.before(end_of_pause_at(details.recovery_until));
  if (time() == Duration::zero() || end.at <= details.recovery_until) return;
  // The idle rate varies, so only a clear excess counts.
  const std::int64_t usual = idle.over(end.at - details.recovery_until);
  const std::int64_t excess =
      static_cast<std::int64_t>(end.bytes) - static_cast<std::int64_t>(at_repair_.bytes) - usual;
  if (excess > usual) details.bytes_after_recovery = excess;
}

}  // namespace rejoin::sim
