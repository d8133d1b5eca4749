#include "sim/rerun/focus.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "model/unmet.hpp"
#include "sim/builtin/scaling/model.hpp"
#include "sim/invariants/cited.hpp"
#include "sim/invariants/codes.hpp"
#include "sim/rerun/variant.hpp"
#include "sim/run/causes/analyses.hpp"
#include "sim/run/causes/subjects.hpp"
#include "sim/system/long_run.hpp"

namespace rejoin::sim::explaining {
namespace focusing {
namespace {

constexpr std::uint64_t kWholeRunEvents = 1'000'000;
constexpr std::size_t kUnservedMax = 4096;
constexpr std::size_t kSlowMax = 32;     // for each kind of operation and each limit
constexpr std::size_t kOutagesMax = 64;  // the latest ones get a period
constexpr Duration kLead = 15s;          // Causes look back this far from an operation or a fault.

// A log without keys, which also picks the operations that the failures may be about.
class Survey final : public CausalLog {
 public:
  Survey(const Schedule& model, const RunRecord& record)
      : CausalLog(model, {.keys = TreeSet<Key>()}) {
    for (const Violation& each : record.violations) {
      for (const RequestId id : cited_requests(each)) cited_.insert(id);
    }
    for (const Diagnosis& each : record.unmet()) {
      const auto metric = record.metrics.find(each.field(kFieldCause));
      // A measurement is explained by its slowest operation.
      latencies_.insert(metric == record.metrics.end() ? Duration(kForever.time_since_epoch())
                                                       : Duration(metric->second.value_or(0)));
    }
  }

  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& fact) override {
    CausalLog::on_fact(at, event, source, fact);
    if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact))
      offer(returned->operation);
    if (const auto* const abandoned = std::get_if<fact::OperationAbandoned>(&fact))
      offer(abandoned->operation);
  }

  [[nodiscard]] TreeMap<RequestId, Operation> picked() const {
    TreeMap<RequestId, Operation> out = picked_;
    for (const auto& [group, nearest] : slow_) {
      for (const auto& [distance, each] : nearest) out.emplace(each.id, each);
    }
    return out;
  }

 private:
  void offer(const Operation& operation) {
    const bool is_unserved = why::is_unserved(operation);
    if (cited_.contains(operation.id) || (is_unserved && unserved_++ < kUnservedMax))
      picked_.emplace(operation.id, operation);
    if (is_unserved) return;
    const Duration took = operation.returned.value_or(operation.invoked) - operation.invoked;
    for (const Duration latency : latencies_) {
      auto& nearest = slow_[{latency, changes_key(operation.kind)}];
      const Duration distance = std::chrono::abs(latency - took);
      if (nearest.size() == kSlowMax && distance >= nearest.rbegin()->first) continue;
      nearest.emplace(distance, operation);
      if (nearest.size() > kSlowMax) nearest.erase(std::prev(nearest.end()));
    }
  }

  TreeSet<RequestId> cited_;
  TreeSet<Duration> latencies_;
  std::size_t unserved_ = 0;
  TreeMap<RequestId, Operation> picked_;
  TreeMap<std::pair<Duration, bool>, std::multimap<Duration, Operation>> slow_;
};

// A metric counts writes or reads without naming any.
bool needs_survey(const Schedule& schedule, const RunRecord& record) {
  return omits_history(schedule) ||
         algo::count(record.unmet(), unmet::kMetric.code, &Diagnosis::code) != 0;
}

void add_failure(Focus& focus, const why::Case& run, const Explanation::Failure& failure,
                 const NumberedKeys& preloaded) {
  const auto& all = run.record.violations;
  const auto first = algo::find(all, failure.name, &Violation::invariant);
  const Violation* const violation = first == all.end() ? nullptr : &*first;
  const why::Subjects about = why::subjects_of(run, failure, violation);
  const MonotonicTime symptom = why::symptom_of(run.schedule, run.record, failure, violation).at;
  focus.periods.push_back({symptom - why::kMeasuredTime, failure.at});
  if (violation != nullptr && !violation->key.empty()) focus.keys.insert(violation->key);
  // No history has preloaded writes. Their numbers count the keys from 1.
  for (const RequestId id :
       violation == nullptr ? std::vector<RequestId>() : cited_requests(*violation)) {
    if (id.client.is_none() && id.n != 0 && id.n <= preloaded.count)
      focus.keys.insert(preloaded.at(id.n - 1));
  }
  std::vector<const Operation*> operations =
      about.topic == why::Topic::waiting ? why::examined_operations(about) : about.operations;
  if (const auto counted =
          run.log == nullptr ? why::CountedWrite{} : counted_write(*run.log, about);
      counted.write != nullptr)
    operations.push_back(counted.write);
  for (const Operation* each : operations) {
    focus.keys.insert(each->key);
    focus.periods.push_back(
        {each->invoked - kLead,
         each->returned.value_or(each->invoked + run.schedule.client.timeout) + kLead});
  }
}

// A detector needs some time to notice that a fault has begun or ended.
void add_faults(Focus& focus, const RunRecord& record) {
  const std::size_t skipped = record.faults.size() - std::min(record.faults.size(), kOutagesMax);
  for (const FaultRecord& each : std::span(record.faults).subspan(skipped)) {
    for (const MonotonicTime at : {each.at, each.until}) {
      if (at != kForever) focus.periods.push_back({at - kLead, at + 4 * kLead});
    }
  }
}

}  // namespace
}  // namespace focusing

void Focus::complete(RunRecord& record) const {
  if (operations.empty()) return;
  record.history.insert(record.history.end(), operations.begin(), operations.end());
  algo::stable_sort(record.history, {}, &Operation::invoked);
}

Focus focus_of(const Schedule& schedule, const RunOptions& options, const RunRecord& record) {
  Focus out{.is_exclusive = true};
  const Schedule model = schedule.preload.scale > 1 ? scaled_down(schedule) : schedule;
  std::unique_ptr<focusing::Survey> survey;
  if (focusing::needs_survey(schedule, record)) {
    survey = std::make_unique<focusing::Survey>(model, record);
    RunOptions surveyed = options;
    surveyed.trace = survey.get();
    (void)run(schedule, surveyed);
    TreeMap<RequestId, Operation> picked = survey->picked();
    for (const Operation& each : record.history) picked.erase(each.id);
    for (auto& [id, each] : picked) out.operations.push_back(std::move(each));
  }
  std::optional<RunRecord> completed;
  if (!out.operations.empty()) out.complete(completed.emplace(record));
  const why::Case known{schedule, completed ? *completed : record, survey.get()};
  for (const Explanation::Failure& each : summary_of(record).failures)
    focusing::add_failure(out, known, each, model.preload.keys);
  focusing::add_faults(out, record);
  if (record.events <= focusing::kWholeRunEvents) out.periods.clear();
  return out;
}

}  // namespace rejoin::sim::explaining
