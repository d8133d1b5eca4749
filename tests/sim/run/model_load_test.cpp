// Steps with a model, from the scenario file to the verdict.
#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/history/json.hpp"
#include "sim/history/transport.hpp"
#include "sim/run/run.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::model_load_test {
namespace {

// Each node has a set of its own, and sends what is added to all others but `deaf`.
class SharedSet final : public Replica {
 public:
  SharedSet(Machine& machine, const Params& params)
      : machine_(machine), deaf_(static_cast<std::uint32_t>(params.get<std::int64_t>("deaf"))) {}

  void start() override {}
  void on_timer(std::uint64_t /*timer*/) override {}
  void on_io(std::uint64_t /*token*/, IoStatus /*status*/, ByteView /*data*/) override {}
  void on_message(NodeId /*from*/, std::string_view /*kind*/, std::string_view body) override {
    elements_.push_back(history::decode_request(body).value().front().input);
  }
  void on_request(const SystemRequest& request) override {
    std::vector<history::MicroOp> micro_ops = history::decode_request(request.value).value();
    if (micro_ops.front().function == "read") {
      micro_ops.front().output = history::Datum::set(elements_);
    } else {
      elements_.push_back(micro_ops.front().input);
      for (const NodeId node : machine_.nodes()) {
        if (node != deaf_ && node != machine_.node()) machine_.send(node, "add", request.value);
      }
    }
    machine_.answer(request,
                    {.result = ResultKind::ok, .value = history::encode_outputs(micro_ops)});
  }

 private:
  Machine& machine_;
  const NodeId deaf_;
  std::vector<history::Datum> elements_;
};

[[maybe_unused]] const bool registered =
    Systems::add({.name = "test-set",
                  .help = "a replicated set",
                  .params = {param_spec("deaf", ParamType::integer, "0", "gets no messages")},
                  .operations = {OperationKind::transaction},
                  .make = &make_replica<SharedSet>});

// Registers that answer each change with `output`, and refuse requests with the text `refuses`.
class Careless final : public Replica {
 public:
  Careless(Machine& machine, Params params) : machine_(machine), params_(std::move(params)) {}

  void start() override {}
  void on_timer(std::uint64_t /*timer*/) override {}
  void on_io(std::uint64_t /*token*/, IoStatus /*status*/, ByteView /*data*/) override {}
  void on_message(NodeId /*from*/, std::string_view /*kind*/, std::string_view /*body*/) override {}
  void on_request(const SystemRequest& request) override {
    if (request.value.find(params_.get<std::string>("refuses")) != std::string::npos) {
      return machine_.answer(request, {.result = ResultKind::unavailable});
    }
    const history::MicroOp asked = history::decode_request(request.value).value().front();
    history::Datum& held = registers_[asked.key];
    if (asked.function == "write") held = asked.input;
    const std::string output =
        asked.function == "read" ? history::to_json(held) : params_.get<std::string>("output");
    machine_.answer(request, {.result = ResultKind::ok, .value = '[' + output + ']'});
  }

 private:
  Machine& machine_;
  const Params params_;
  TreeMap<history::Datum, history::Datum> registers_;
};

[[maybe_unused]] const bool registered_careless = Systems::add(
    {.name = "test-careless",
     .help = "registers without cas",
     .params = {param_spec("refuses", ParamType::text, "nothing", "a part of requests"),
                param_spec("output", ParamType::text, "null", "of changes")},
     .operations = {OperationKind::transaction},
     .make = &make_replica<Careless>});

std::string file_of(const std::string& steps, const std::string& system = "test-set") {
  return "format: 1\ncluster: { nodes: 5, clients: 7, system: " + system + " }\ntimeline:\n" +
         steps;
}

Schedule schedule_of(const std::string& text) {
  const auto scenario = read_scenario("t.yaml", text, linked_vocabulary());
  REQUIRE_MESSAGE(scenario.has_value(), to_text(scenario.error().front()));
  return scenario->materialise(1).value();
}

RunRecord run_careless(const std::string& params, const std::string& model,
                       const std::string& rest = "") {
  return run(schedule_of("format: 1\ncluster: { nodes: 1, system: { test-careless: { " + params +
                         " } } }\ntimeline: [{ workload: { model: " + model + " } }]\n" + rest));
}

// The first complaint of the reader or of the validation.
std::string error_of(const std::string& text) {
  const auto scenario = read_scenario("t.yaml", text, linked_vocabulary());
  if (!scenario) return to_text(scenario.error().front());
  const std::vector<Complaint> complaints = complaints_about(scenario->materialise(1).value());
  return complaints.empty() ? "" : complaints.front().what;
}

std::string steps_with(const std::string& load, const std::string& final = "") {
  return "  - { label: load, workload: { model: { set: { reads: final } }, operations: 40" + load +
         " } }\n  - { label: last, after: 1s, workload: { model: set, final: true" + final +
         " } }\n";
}

std::multiset<std::uint32_t> nodes_asked(const RunRecord& record, const std::string& label) {
  std::multiset<std::uint32_t> out;
  for (const Operation& each : record.history) {
    if (each.label == label) out.insert(each.via.value);
  }
  return out;
}

TEST_CASE("model: a final step reads every node, whatever the number of clients") {
  using Nodes = std::multiset<std::uint32_t>;
  for (const char* const clients : {"1", "2", "5"}) {
    const RunRecord record =
        run(schedule_of(file_of(steps_with("", std::string(", clients: ") + clients))));
    CHECK(record.verdict == Verdict::pass);
    CHECK(nodes_asked(record, "last") == Nodes{1, 2, 3, 4, 5});
  }
  CHECK(nodes_asked(run(schedule_of(file_of(steps_with("", ", clients: 7")))), "last") ==
        Nodes{1, 1, 2, 2, 3, 4, 5});
}

TEST_CASE("model: its checker runs without `check`, and finds the one node that misses data") {
  for (const char* const deaf : {"1", "5"}) {
    const RunRecord record = run(
        schedule_of(file_of(steps_with(""), std::string("{ test-set: { deaf: ") + deaf + " } }")));
    CHECK(record.verdict == Verdict::fail);
    CHECK(record.violations.at(0).invariant == "sets-keep-elements");
  }
}

TEST_CASE("model: a run whose history proves nothing does not pass") {
  const RunRecord record = run(schedule_of(
      file_of("  - { workload: { model: { set: final }, operations: 20 } }\n"
              "  - { crash: nodes }\n  - { workload: { model: set, final: true } }\n")));
  CHECK(record.verdict == Verdict::vacuous);
  CHECK(record.reason.says.c_str() == doctest::Contains("sets-keep-elements"));
}

TEST_CASE("model: a function that never succeeds makes the run inconclusive") {
  const std::string many = "cas-register, operations: 400";
  CHECK(run_careless("refuses: cas", many)
            .reason.says.starts_with("inconclusive: no `cas` succeeded ("));
  CHECK(run_careless("refuses: cas", many, "expect: { vacuous: writes }").verdict == Verdict::pass);
  CHECK(run_careless("refuses: '],['", "rw-register, operations: 400")
            .reason.says.starts_with(
                "inconclusive: no transaction of several operations succeeded ("));
  const RunRecord few = run_careless("refuses: cas", "cas-register, operations: 30");
  CHECK(few.verdict == Verdict::pass);
  CHECK(few.warnings().at(0).says.starts_with("no `cas` succeeded"));
  CHECK(never_served(few.served) == "no `cas` succeeded");
}

TEST_CASE("model: an output that seems to decline a change is malformed, unless the model has it") {
  const auto code = [](const std::string& output, const std::string& model) {
    const RunRecord record = run_careless("output: '" + output + "'", model + ", operations: 30");
    return record.violations.empty() ? "" : record.violations.front().code;
  };
  CHECK(code("true", "register").empty());
  CHECK(code("false", "register") == "malformed-answer");
  CHECK(code("false", "bank").empty());
  CHECK(code("0", "bank") == "malformed-answer");
}

TEST_CASE("model: a final step gives up on a node that is down") {
  const RunRecord record = run(schedule_of(file_of(
      "  - { crash: node-2 }\n  - { label: last, workload: { model: set, final: true } }\n")));
  CHECK(nodes_asked(record, "last") == std::multiset<std::uint32_t>{1, 2, 2, 2, 3, 4, 5});
}

TEST_CASE("model: a run does not pass without a final read of every node") {
  const RunRecord record = run(schedule_of(file_of(
      "  - { workload: { model: set, operations: 20 } }\n"
      "  - { after: 1s, crash: node-2 }\n  - { workload: { model: set, final: true } }\n")));
  CHECK(record.verdict == Verdict::unknown);
  CHECK(record.reason.says.c_str() == doctest::Contains("no final read succeeded for node-2"));
}

TEST_CASE("model: a sticky client always asks the same node") {
  const RunRecord record = run(schedule_of(file_of(steps_with(", clients: 7, sticky: true"))));
  for (const Operation& each : record.history) {
    if (each.label == "load") CHECK(each.via.value == (each.id.client.value - 1) % 5 + 1);
  }
}

TEST_CASE("model: an operation keeps its value when others are left out") {
  const RunRecord all = run(schedule_of(file_of(steps_with(""))));
  const RunRecord some = run(schedule_of(file_of(steps_with(", keep: [client-1/30..35]"))));
  for (std::size_t i = 0; i < 6; ++i) {
    CHECK(some.history.at(i).value == all.history.at(29 + i).value);
  }
}

TEST_CASE("model: a saved schedule has the same run") {
  const Schedule schedule = schedule_of(file_of(steps_with(", clients: 3, sticky: true")));
  CHECK(run(schedule_of(to_yaml(schedule))).digest == run(schedule).digest);
}

TEST_CASE("model: what does not apply is rejected") {
  const auto error_in = [](const std::string& workload) {
    return error_of(file_of("  - { workload: { " + workload + " } }\n"));
  };
  using doctest::Contains;
  CHECK(error_in("model: sett, operations: 1").c_str() == Contains("did you mean `set`"));
  CHECK(error_in("model: set, operations: 1, keys: a").c_str() ==
        Contains("`keys` does not apply"));
  CHECK(error_in("model: { set: { read: all } }, operations: 1").c_str() == Contains("`reads`"));
  CHECK(error_in("model: set, final: true, for: 1s").c_str() == Contains("its model decides"));
  CHECK(error_in("model: echo, final: true").c_str() == Contains("no final operations"));
  CHECK(error_in("keys: a, operations: 1, final: true").c_str() == Contains("needs a `model`"));
  CHECK(error_in("keys: a, operations: 1, sticky: true, via: node-1").c_str() ==
        Contains("`sticky` and `via`"));
  CHECK(error_of(
            file_of(steps_with("") + "  - { workload: { model: { set: all }, operations: 1 } }\n"))
            .c_str() == Contains("other parameters"));
  CHECK(error_of("format: 1\ntimeline: [{ workload: { model: set, operations: 1 } }]\n").c_str() ==
        Contains("the built-in node does not serve"));
}

}  // namespace
}  // namespace rejoin::sim::model_load_test
