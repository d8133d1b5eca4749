#include "sim/system/measures/missed_rate.hpp"

#include <algorithm>
#include <variant>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/listing.hpp"
#include "model/text/amounts.hpp"
#include "sim/system/long_run.hpp"

namespace rejoin::sim {

namespace {

const action::Workload* workload_with_rate(const Step& step) {
  const auto* const workload = std::get_if<action::Workload>(&step.action);
  return workload != nullptr && workload->rate_per_hour != 0 ? workload : nullptr;
}

}  // namespace

void report_missed_rate(const Schedule& schedule, const Step& step, const MissedRate& missed,
                        RunRecord& record) {
  const auto& workload = std::get<action::Workload>(step.action);
  const std::string percent = std::to_string(missed.reached_percent);
  const std::string shortfall = " reached only " + percent + "% of its `rate`, because ";
  const Diagnosis::Fields fields = {{"workload", step.label}, {"percent", percent}};
  // Little's law: this many operations are open at a time.
  const std::uint64_t open = prorated(workload.rate_per_hour, 1h, missed.unloaded_latency);
  // Shrinking takes clients away from a saved failure on purpose.
  const bool lacks_clients = open >= workload.clients && !schedule.expect.nothing;
  const std::string says =
      "step " + step.label + shortfall +
      (lacks_clients
           ? "it has only " + count_text(workload.clients, "client") +
                 ", and each waits for one operation at a time; set its `clients` and "
                 "`cluster.clients` to " +
                 std::to_string(2 * (open + 1))
           : missed.obstacle + missed.consequence + "; latencies leave out the wait for a client");
  const bool is_first = record.cost_details.missed_rate.empty();
  if (is_first) record.cost_details.missed_rate = says;
  if (lacks_clients) {
    record.warn({"too-few-clients", says, fields});
  } else if (is_first) {
    record.warn({"rate-not-reached", says, fields});
  }
}

bool RateWatch::is_needed_by(const Schedule& schedule) {
  return algo::any_of(schedule.timeline, workload_with_rate);
}

FactSet RateWatch::interests() const {
  return fact_set<fact::OperationReturned, fact::OperationAbandoned>();
}

void RateWatch::after_fact(MonotonicTime at, const FactSource& /*source*/, const Fact& fact) {
  const auto* const returned = std::get_if<fact::OperationReturned>(&fact);
  const Operation& operation = returned != nullptr
                                   ? returned->operation
                                   : std::get<fact::OperationAbandoned>(fact).operation;
  const auto found = tallies_.find(operation.label);
  if (found == tallies_.end()) return;
  Tally& tally = found->second;
  if (returned == nullptr) {
    ++tally.timeouts;
    if (!is_any_node_up()) ++tally.timeouts_without_nodes;
    return;
  }
  if (operation.result == ResultKind::unavailable) return;
  const Duration latency = at - operation.invoked;
  Served& served = tally.served[operation.kind];
  served = {served.count + 1, std::min(served.fastest, latency)};
  if (has_seen_fault_) return;
  ++tally.undisturbed;
  tally.undisturbed_time += latency;
}

void RateWatch::on_fired(const Step& step) {
  if (workload_with_rate(step) != nullptr) tallies_[step.label].started = run_.kernel.now();
}

void RateWatch::on_injected(const Step& /*step*/, const std::string& /*says*/,
                            const Injection& /*injection*/) {
  has_seen_fault_ = true;
}

void RateWatch::on_drained(const Step& step, MonotonicTime last_invoked) {
  const action::Workload* const workload = workload_with_rate(step);
  if (workload == nullptr) return;
  const Tally& tally = tallies_.at(step.label);
  const Duration gap = Duration(1h) / static_cast<std::int64_t>(workload->rate_per_hour);
  const Duration planned = planned_length(*workload);
  // A fixed number of random arrivals can take longer by chance.
  const Duration slack =
      workload->lasts ? planned / 10 : planned / 2 + 20 * gap * workload->clients;
  const Duration took = last_invoked - tally.started;
  if (took <= planned + slack + 1s) return;
  report_missed_rate(run_.schedule, step,
                     {.reached_percent = prorated(100, took, planned),
                      .unloaded_latency = unloaded_latency(tally, workload->clients),
                      .obstacle = obstacle(tally),
                      .consequence = "; the queue of its operations prolonged it from " +
                                     rounded_duration(planned) + " to " + rounded_duration(took)},
                     record_);
}

// The mean includes the queues of an overload, and the fastest operations were lucky. Their latency
// therefore only caps the mean, less tightly for one client, who cannot cause a queue.
Duration RateWatch::unloaded_latency(const Tally& tally, std::uint32_t clients) {
  std::int64_t count = 0;
  Duration sum{};
  for (const auto& [kind, served] : tally.served) {
    count += served.count;
    sum += served.fastest * served.count;
  }
  if (count == 0) return {};
  const Duration fastest = sum / count;
  if (tally.undisturbed == 0) return fastest;
  return std::min(tally.undisturbed_time / tally.undisturbed, fastest * (clients == 1 ? 5 : 2));
}

std::string RateWatch::obstacle(const Tally& tally) const {
  if (tally.timeouts == 0)
    return has_seen_fault_ ? "a fault or an overload slowed the system"
                           : "the system could not keep up";
  return count_text(tally.timeouts, "request") + " timed out" +
         (2 * tally.timeouts_without_nodes > tally.timeouts ? " while every node was down" : "");
}

bool RateWatch::is_any_node_up() const {
  for (NodeId node(1); node.value <= run_.schedule.cluster.nodes; node = node.next()) {
    if (run_.kernel.is_up(run_.kernel.address_of(node))) return true;
  }
  return false;
}

}  // namespace rejoin::sim
