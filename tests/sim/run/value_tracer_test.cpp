// The same events describe the path of a write through every kind of system.
#include "sim/run/causes/values/value_tracer.hpp"
#include "model/algo.hpp"
#include "model/tree_map.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "model/run_events.hpp"
#include "sim/run/causes/values/hops.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::value_tracer_test {
namespace {

using Texts = TreeSet<std::string>;

Schedule schedule_of(const std::string& yaml) {
  const auto scenario = read_scenario("t.yaml", "format: 1\n" + yaml, linked_vocabulary());
  REQUIRE(scenario.has_value());
  return scenario->materialise(1).value();
}

RunRecord traced(const Schedule& schedule, bool has_picture = true) {
  RunEvents events;
  RunOptions options{.events = has_picture ? &events : nullptr};
  ValueTracer tracer;
  tracer.attach(schedule, options);
  RunRecord record = run(schedule, options);
  tracer.add_to(record);
  return record;
}

// Returns the messages that carried the write of the step `it`.
std::vector<ValueHop> hops_in(const RunRecord& record) {
  const auto write = algo::find(record.history, "it", &Operation::label);
  REQUIRE(write != record.history.end());
  REQUIRE(record.values != nullptr);
  return hops_of(record.values->events, write->id);
}

// Returns the names of the messages that brought that write to node-3.
Texts carriers_to_node_3(const std::string& yaml) {
  const RunRecord record = traced(schedule_of(yaml));
  Texts out;
  for (const ValueHop& each : hops_in(record)) {
    if (each.received != nullptr && each.received->host == Address(3)) out.insert(each.sent->place);
  }
  return out;
}

constexpr const char* kCutOff = R"(timeline:
  - { label: split, at: 5s, partition: [[node-3], [node-1, node-2]], for: 2s }
  - { label: it, write: { key: key-1, via: node-1 } }
)";

constexpr const char* kDown = R"(timeline:
  - { at: 5s, crash: node-3 }
  - { label: it, at: 15s, write: { key: key-1, via: node-1 } }
  - { write: { keys: key-2..key-40, via: node-1 } }
  - { at: 25s, restart: node-3 }
  - { at: 45s, read: { key: key-2 } }
)";

}  // namespace

TEST_CASE("a write that is cut off has the same hops in the built-in store and in another system") {
  for (const std::string system : {"", "cluster: { system: fake }\n"}) {
    CAPTURE(system);
    const Schedule schedule = schedule_of(system + kCutOff);
    const RunRecord record = traced(schedule);
    CHECK(record.digest == run(schedule).digest);
    const std::vector<ValueHop> hops = hops_in(record);
    REQUIRE(!hops.empty());
    CHECK(is_client(hops.front().sent->host));
    const ValueHop delivered = why::deciding_hop(hops, NodeId(2)).value();
    REQUIRE(delivered.received != nullptr);
    CHECK(delivered.received->peer == Address(1));
    CHECK(delivered.received->at > delivered.sent->at);
    const auto cut = algo::find(hops, Address(3), [](auto& each) { return each.sent->peer; });
    REQUIRE(cut != hops.end());
    REQUIRE(why::loss_of(*cut) == LinkKind(DropReason::partition));
    CHECK(cut->lost->step == "split");
  }
}

TEST_CASE("a message that a cut only stalls is not lost") {
  const RunRecord record = traced(
      schedule_of(std::string("cluster: { system: { primary-backup: { acks: 2 } } }\n") + kCutOff));
  const ValueHop stalled = why::deciding_hop(hops_in(record), NodeId(3)).value();
  CHECK(stalled.sent->at < MonotonicTime(6s));
  REQUIRE(stalled.received != nullptr);
  CHECK(stalled.received->at > MonotonicTime(7s));
  CHECK(!why::loss_of(stalled));
}

TEST_CASE("the built-in store is traced only for a picture") {
  CHECK(traced(schedule_of(kCutOff), /*has_picture=*/false).values == nullptr);
}

TEST_CASE("the built-in store shows the message by which a node catches up") {
  const std::string down = std::string("membership: { detector: none }\n") + kDown;
  CHECK(carriers_to_node_3(down).empty());
  CHECK(carriers_to_node_3("sync: hinted-handoff\n" + down) == Texts{"HintDelivery"});
  CHECK(carriers_to_node_3("sync: rejoin-sync\n" + down) == Texts{"FetchReply"});
  CHECK(carriers_to_node_3(std::string("replicate: primary\n") + kDown) == Texts{"LogBatches"});
  CHECK(carriers_to_node_3("replicate: raft\n" + down) == Texts{"AppendEntries"});
  CHECK(carriers_to_node_3(
            "replicate: raft\ncluster: { partitions: 1 }\n"
            "raft: { snapshot-entries: 8, trailing-entries: 2, snapshot-chunk: 256B }\n" +
            down) == Texts{"InstallSnapshot"});
}

TEST_CASE("a hop has only the events until the given end, and an arrival outweighs a loss") {
  const RequestId write{ClientId(1), 1};
  const auto at = [](std::uint32_t second) {
    return MessageEvent{MonotonicTime(second * 1s), second, Address(1), Address(2)};
  };
  ValueLog log;
  const std::size_t first = log.add_sending(at(1), {write}, "Put");
  log.add_loss(at(2), first, DropReason::loss);
  log.add_receipt(at(3), first);
  log.add_sending(at(4), {write}, "Put");
  log.add_sending(at(5), {.write = write, .is_certain = false}, "Put");
  const auto until = [&](std::uint64_t event) {
    return why::deciding_hop(hops_of(log.events(), write, {.event = event}), NodeId(2)).value();
  };
  CHECK(until(1).end() == nullptr);
  CHECK(why::loss_of(until(2)) == LinkKind(DropReason::loss));
  CHECK(!why::loss_of(until(3)));
  CHECK(until(5).end()->event == 3);
  const std::vector<ValueHop> all = hops_of(log.events(), write);
  CHECK(why::deciding_hop(all, NodeId(2), MonotonicTime(2s)).value().sent->event == 4);
  CHECK(!why::deciding_hop(all, NodeId(1)));
}

}  // namespace rejoin::sim::value_tracer_test
