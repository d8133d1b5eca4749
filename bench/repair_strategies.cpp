// The rows of repair_bench for replication strategies with a leader: the cost of bringing back a
// follower that has missed 0, 1, 100 or 10,000 writes.
//
// These protocols cannot be driven apart from a node, so the rows come from a simulated cluster of
// three nodes and one partition. One run for each strategy and size loads the keys and then crashes
// the same follower four times. A row counts the repair traffic and the sync channel to and from
// that node, from its restart until it has caught up; this leaves out Raft's heartbeats. Unlike the
// other rows, its time includes the simulator and the store's log, but not the replay of that log.
#include <benchmark/benchmark.h>

#include <array>
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/tree_map.hpp"
#include "protocols/replication/replication.hpp"
#include "sim/run/run.hpp"
#include "tests/support/seed_schedule.hpp"

namespace rejoin::repair_strategies {
namespace {

constexpr std::array<std::int64_t, 4> kMissed = {0, 1, 100, 10'000};
constexpr std::uint32_t kClients = 256;

struct Cost {
  std::uint64_t bytes = 0;
  std::uint64_t messages = 0;
  std::uint64_t rounds = 0;
  std::uint64_t records = 0;
  double seconds = 0;
};

class Meter final : public sim::TraceSink {
 public:
  explicit Meter(NodeId follower) : follower_(follower) {}

  void on_fact(MonotonicTime /*at*/, std::uint64_t /*event*/, const FactSource& source,
               const Fact& fact) override {
    if (source.node != follower_) return;
    if (std::holds_alternative<fact::BecamePrimary>(fact)) has_led = true;
    if (std::holds_alternative<fact::ProcessCrashed>(fact)) open_.emplace();
    if (!open_) return;
    if (std::holds_alternative<fact::ProcessStarted>(fact)) {
      open_.emplace();
    } else if (std::holds_alternative<fact::StoreRecovered>(fact)) {
      recovered_ = std::chrono::steady_clock::now();
    } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&fact)) {
      open_->rounds += completed->rounds;
      open_->records += completed->records;
    } else if (const auto* opened = std::get_if<fact::GateOpened>(&fact)) {
      if (!opened->claims_repaired) return;
      open_->seconds =
          std::chrono::duration<double>(std::chrono::steady_clock::now() - recovered_).count();
      costs.push_back(*open_);
      open_.reset();
    }
  }
  void on_send(MonotonicTime /*at*/, std::uint64_t /*event*/, Address from, Address to,
               ByteView frame, const Tag& tag) override {
    const Address address(follower_.value);
    if (!open_ || (from != address && to != address)) return;
    if (tag.kind.channel() != Channel::sync && tag.purpose != Purpose::repair) return;
    open_->bytes += frame.size();
    ++open_->messages;
  }
  void on_event(const sim::TraceEvent& /*event*/) override {}
  void on_drop(MonotonicTime /*at*/, std::uint64_t /*event*/, Address /*from*/, Address /*to*/,
               const Tag& /*tag*/, sim::DropReason /*reason*/) override {}

  std::vector<Cost> costs;  // of each return
  bool has_led = false;

 private:
  NodeId follower_;
  std::optional<Cost> open_;
  std::chrono::steady_clock::time_point recovered_;
};

// Writes `count` keys, spread over `keys`. A client's values are short, so the keys are padded to
// make records about as large as those of the other rows.
action::Operate writes(std::int64_t count, std::int64_t keys) {
  action::Operate out = test::operate(OperationKind::write, {});
  for (std::int64_t n = 0; n < count; ++n) {
    out.keys.push_back(std::string(32, 'k') + std::to_string(10'000'000 + n * keys / count));
  }
  out.clients = kClients;
  out.expect = ResultKind::ok;
  return out;
}

Meter simulate(const std::string& strategy, std::int64_t keys, NodeId follower, bool has_outages) {
  Schedule schedule;
  schedule.name = "repair";
  schedule.cluster.clients = kClients;
  schedule.node.replication.name = strategy;
  schedule.node.partitioning.partitions = 1;
  schedule.node.membership.detector = "none";
  // Each snapshot copies the whole partition, so the default would make loading quadratic.
  schedule.node.raft.snapshot_entries = static_cast<std::uint64_t>(2 * keys + kMissed.back());
  schedule.node.store.snapshot_log_bytes = 64 << 20U;
  schedule.limits.events = 1'000'000'000;
  schedule.limits.promises = false;
  schedule.limits.settle = 1ms;
  const auto add = [&schedule](Duration after, Action action) {
    schedule.timeline.push_back(test::step("step-" + std::to_string(schedule.timeline.size()),
                                           trigger::After{after}, std::move(action)));
  };
  add(10s, writes(keys, keys));
  for (const std::int64_t missed : kMissed) {
    if (!has_outages) break;
    add(1min, test::inject("crash", follower));
    // By then a leader has stopped waiting for the follower.
    add(1min, missed == 0 ? Action(action::Wait{}) : Action(writes(missed, keys)));
    add(1min, test::inject("restart", follower));
  }
  add(1min, action::Wait{});
  CHECK_THAT(sim::check_schedule(schedule).empty());
  Meter meter(follower);
  const RunRecord record = sim::run(schedule, {.trace = &meter, .verdict_only = true});
  CHECK_THAT(record.unmet().empty() && record.violations.empty());
  return meter;
}

// In the order of kMissed.
const std::vector<Cost>& costs_of(const std::string& strategy, std::int64_t keys) {
  static TreeMap<std::string, std::vector<Cost>> known;
  std::vector<Cost>& costs = known[strategy + "/" + std::to_string(keys)];
  if (!costs.empty()) return costs;
  const NodeId follower(simulate(strategy, 1, NodeId(3), false).has_led ? 2 : 3);
  const Meter meter = simulate(strategy, keys, follower, true);
  CHECK_THAT(!meter.has_led && meter.costs.size() == kMissed.size());
  costs = meter.costs;
  return costs;
}

void measure(benchmark::State& state, const std::string& strategy) {
  if (Replications::find(strategy) == nullptr) return state.SkipWithError("no such strategy");
  const auto outage = algo::find(kMissed, state.range(1)) - kMissed.begin();
  const Cost& cost = costs_of(strategy, state.range(0)).at(static_cast<std::size_t>(outage));
  for ([[maybe_unused]] auto _ : state) state.SetIterationTime(cost.seconds);
  state.counters["bytes"] = static_cast<double>(cost.bytes);
  state.counters["messages"] = static_cast<double>(cost.messages);
  state.counters["rounds"] = static_cast<double>(cost.rounds);
  state.counters["records"] = static_cast<double>(cost.records);
}

[[maybe_unused]] const bool registered = [] {
  for (const std::string strategy : {"primary", "raft"}) {
    benchmark::RegisterBenchmark(("replicate:" + strategy).c_str(),
                                 [strategy](benchmark::State& state) { measure(state, strategy); })
        ->ArgNames({"keys", "missed"})
        ->ArgsProduct({{10'000, 1'000'000}, {kMissed.begin(), kMissed.end()}})
        ->Unit(benchmark::kMillisecond)
        ->UseManualTime()
        ->Iterations(1);
  }
  return true;
}();

}  // namespace
}  // namespace rejoin::repair_strategies
