// The load has to succeed, and the nodes have to be a cluster.
#include <doctest/doctest.h>

#include <string>

#include "model/algo.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::load_test {
namespace {

// Each node keeps its own data in memory. It refuses one kind of operation.
class PickyStore final : public Replica {
 public:
  PickyStore(Machine& machine, const Params& params)
      : machine_(machine), refuses_(params.get<std::string>("refuses")) {}

  void start() override {
    if (refuses_ == "nothing-and-greets" && machine_.node() != NodeId(1))
      machine_.send(NodeId(1), "hello", "");
  }
  void on_message(NodeId /*from*/, std::string_view /*kind*/, std::string_view /*body*/) override {}
  void on_timer(std::uint64_t /*timer*/) override {}
  void on_io(std::uint64_t /*token*/, IoStatus /*status*/, ByteView /*data*/) override {}
  void on_request(const SystemRequest& request) override {
    const bool exists = data_.contains(request.key);
    const std::string kind = request.kind == OperationKind::read     ? "lookups"
                             : request.kind == OperationKind::remove ? "deletes"
                                                                     : "overwrites";
    if (refuses_ == (exists ? kind : "missing-" + kind))
      return machine_.answer(request, {.result = ResultKind::unavailable});
    if (request.kind == OperationKind::read) {
      return machine_.answer(request, {.result = exists ? ResultKind::value : ResultKind::not_found,
                                       .value = exists ? data_.at(request.key) : Value()});
    }
    data_[request.key] = request.value;
    if (request.kind == OperationKind::remove) data_.erase(request.key);
    machine_.answer(request, {.result = ResultKind::ok});
  }

 private:
  Machine& machine_;
  const std::string refuses_;
  TreeMap<Key, Value> data_;
};

[[maybe_unused]] const bool registered = Systems::add(
    {.name = "picky-store",
     .help = "a store that refuses one kind of operation",
     .params = {param_spec("refuses", ParamType::text, "nothing", "the kind")},
     .operations = {OperationKind::remove},
     .make = [](Machine& machine, const SystemOptions& options) -> std::unique_ptr<Replica> {
       return std::make_unique<PickyStore>(machine, options.params);
     }});

RunRecord run_store(const std::string& refuses, int nodes, const std::string& rest) {
  const auto scenario = read_scenario("load.yaml",
                                      "format: 1\ncluster: { nodes: " + std::to_string(nodes) +
                                          ", clients: 3, system: { picky-store: " + refuses +
                                          " } }\ncheck: [linearizable]\n" + rest,
                                      linked_vocabulary());
  REQUIRE_MESSAGE(scenario.has_value(), (scenario ? "" : scenario.error().front().message));
  return run(scenario->materialise(1).value());
}

const std::string kMixed =
    "timeline: [{ workload: { keys: key-1..key-20, for: 3s, clients: 3, think: 20ms,\n"
    "                         mix: { read: 30%, write: 50%, delete: 20% } } }]\n";

bool has_code(const RunRecord& record, const std::string& code) {
  return algo::count(record.diagnoses, code, &Diagnosis::code) != 0;
}

}  // namespace

TEST_CASE("a store that serves every kind of operation passes, and each kind is counted") {
  const RunRecord record = run_store("nothing", 1, kMixed);
  CHECK(record.verdict == Verdict::pass);
  CHECK(record.warnings().empty());
  for (const char* const kind : {"creations", "overwrites", "deletes", "lookups"})
    CHECK(record.served.at(kind) > 10);
}

TEST_CASE("a run is vacuous if one kind of operation never succeeds, although others do") {
  for (const std::string kind : {"overwrites", "deletes", "lookups"}) {
    CAPTURE(kind);
    const RunRecord record = run_store(kind, 1, kMixed);
    CHECK(record.verdict == Verdict::vacuous);
    CHECK(record.served.at(kind) == 0);
    CHECK(record.served.at("writes") != 0);
    CHECK(record.served.at("reads") != 0);
    CHECK(run_store(kind, 1, kMixed + "expect: { vacuous: [never-served] }").verdict ==
          Verdict::pass);
  }
  // The deletes of missing keys succeed, and are the only writes that do.
  CHECK(run_store("missing-overwrites", 1, kMixed).served.at("creations") == 0);
}

TEST_CASE("`expect.vacuous` accepts only the kind of operation that it names") {
  CHECK(run_store("deletes", 1, kMixed + "expect: { vacuous: [deletes] }").verdict ==
        Verdict::pass);
  CHECK(run_store("deletes", 1, kMixed + "expect: { vacuous: [overwrites] }").verdict ==
        Verdict::vacuous);
}

TEST_CASE("a file that expects failures still needs each kind of write, if some kind succeeds") {
  const std::string expected = "expect: { metrics: { failed_operations: { at-least: 1 } } }";
  CHECK(run_store("overwrites", 1, kMixed + expected).verdict == Verdict::vacuous);
  CHECK(run_store("lookups", 1, kMixed + expected).verdict == Verdict::pass);
}

TEST_CASE("refusals that a step expects, and those of deletes of missing keys, do not count") {
  CHECK(run_store(
            "missing-deletes", 1,
            "timeline: [{ write: key-1 }, { delete: key-2 }, { write: key-2 }, { read: key-1 }]")
            .verdict == Verdict::pass);
  CHECK(run_store("overwrites", 1,
                  "timeline: [{ write: key-1 }, { write: key-1, expect: unavailable },\n"
                  "           { read: key-1 }]")
            .verdict == Verdict::pass);
}

TEST_CASE("a kind that fails only during a fault counts if a healthy cluster refuses it too") {
  const auto delete_at = [](const std::string& node) {
    return "timeline: [{ write: { keys: key-1, via: node-1 } }, { crash: node-2 },\n"
           "           { after: 10s, delete: { keys: key-1, via: " +
           node + " } }, { read: { key: key-1, via: node-1 } }]";
  };
  CHECK(run_store("nothing", 2, delete_at("node-2")).verdict == Verdict::pass);
  const RunRecord refused = run_store("deletes", 2, delete_at("node-1"));
  CHECK(refused.verdict == Verdict::vacuous);
  CHECK(refused.served.at("deletes") == 0);
}

TEST_CASE("nodes that never exchange a packet are not a cluster, if a check needs one") {
  const auto read_at = [](const std::string& node) {
    return "timeline: [{ write: { keys: key-1, via: node-1 } }, { read: { key: key-1, via: " +
           node + " } }]";
  };
  const RunRecord apart = run_store("nothing", 2, read_at("node-2"));
  CHECK(apart.verdict == Verdict::fail);
  CHECK(has_code(apart, "not-a-cluster"));
  const RunRecord talking = run_store("nothing-and-greets", 2, read_at("node-2"));
  CHECK(talking.verdict == Verdict::fail);
  CHECK_FALSE(has_code(talking, "not-a-cluster"));
  CHECK(run_store("nothing", 2, read_at("node-1")).verdict == Verdict::pass);
}

}  // namespace rejoin::sim::load_test
