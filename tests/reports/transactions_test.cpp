// Runs with transactions, and the diagrams of violations, in every report.
#include "reports/run/transactions.hpp"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "protocols/client/messages.hpp"
#include "reports/export/pictures.hpp"
#include "reports/export/tables.hpp"
#include "reports/html/run_page.hpp"
#include "reports/run/sections.hpp"
#include "sim/run/base/descriptions.hpp"
#include "tests/reports/hand_record.hpp"

namespace rejoin::reports::transactions_test {
namespace {

using Json = nlohmann::json;

bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

// Request `n` of client-1 appends `n` to key 1 and reads it.
Operation transaction(std::uint32_t n) {
  Operation out = test::write_of(n, n * 10ms, "T0");
  out.kind = OperationKind::transaction;
  out.key = "list-append";
  out.value = R"([["append",1,)" + std::to_string(n) + R"(],["read",1,null]])";
  out.others = {"[null,[" + std::to_string(n) + "]]"};
  return out;
}

// Of 40 transactions, the last `length` form a cycle.
RunRecord run_with_cycle(std::uint32_t length = 2) {
  RunRecord record = test::t0_t5();
  record.system = "store";
  record.verdict = Verdict::fail;
  record.reads.clear();
  record.history.clear();
  for (std::uint32_t n = 1; n <= 40; ++n) record.history.push_back(transaction(n));
  record.violations.resize(1);
  Violation& violation = record.violations.front();
  violation.invariant = "transactions-are-isolated";
  violation.expected = false;
  violation.key = "1";
  violation.says = "The transactions form a cycle.";
  violation.evidence.clear();
  violation.diagram.kind = Diagram::Kind::cycle;
  for (std::uint32_t i = 0; i < length; ++i) {
    const Operation& operation = record.history[40 - length + i];
    violation.diagram.items.push_back(
        {.name = to_name(operation.id), .lines = {transaction_text(operation)}, .call = i + 1});
    violation.diagram.edges.push_back(
        {.from = i, .to = (i + 1) % length, .kind = "rw", .says = "reason " + std::to_string(i)});
  }
  return record;
}

// One node and one client, with the request and the reply of every transaction.
RunEvents events_of(const RunRecord& record) {
  RunEvents events;
  events.hosts = {"node-1", "client-1"};
  events.nodes = events.clients = 1;
  events.spans.resize(1);
  events.kinds = {"ClientRequest", "ClientReply"};
  events.fates = {"delivered"};
  for (const Operation& operation : record.history) {
    for (const std::uint32_t kind : {0U, 1U}) {
      RunEvents::Message& message = events.messages.emplace_back();
      message.sent = operation.invoked;
      message.arrived = kind == 0 ? operation.invoked + 1ms : operation.returned;
      message.from = 1 - kind;
      message.to = message.kind = kind;
      message.key = RunEvents::kNone;
      message.send_event = message.arrive_event = message.serial = events.messages.size();
      message.text = EventText(events.kinds[kind] + "{id: " + to_name(operation.id) + "}");
    }
  }
  return events;
}

}  // namespace

TEST_CASE("the JSON of a violation has a diagram only if there is one") {
  CHECK(!Json::parse(json_report({test::t0_t5()}))["violations"][0].contains("diagram"));
  CHECK(Json::parse(json_report({run_with_cycle(1)}))["violations"][0]["diagram"] ==
        Json::parse(R"({
    "kind": "cycle",
    "items": [{"name": "client-1/40", "process": "", "lines": ["append 1 40, read 1 -> [40]"],
               "call": 1, "end": null, "culprit": false}],
    "edges": [{"from": 0, "to": 0, "kind": "rw", "says": "reason 0"}]})"));
}

TEST_CASE("a page lists transactions apart from keys, and keeps those of a violation") {
  const RunRecord record = run_with_cycle();
  const Json page = Json::parse(run_page_json(
      record, events_of(record), {.version = "", .command = "", .limits = {.operations = 3}}));
  CHECK(page["operations"].empty());
  CHECK(page["hidden"]["operations"] == 0);
  CHECK(page["hidden"]["transactions"] == 37);
  REQUIRE(page["transactions"].size() == 3);
  CHECK(page["transactions"][0]["text"] == "append 1 1, read 1 -> [1]");
  CHECK(page["transactions"][0]["model"] == "list-append");
  CHECK(page["transactions"][2]["id"] == "client-1/40");
  CHECK(page["violations"][0]["transactions"] == Json::array({"client-1/39", "client-1/40"}));
  CHECK(page["violations"][0]["diagram"]["edges"].size() == 2);
}

TEST_CASE("a violation of a plain key is not taken for one of a model with the same invariant") {
  RunRecord record = test::t0_t5();
  record.history.push_back(transaction(2000));
  record.history.back().key = "echo";
  const RunTransactions index(record);
  Violation violation = record.violations.front();
  CHECK(!index.is_of_model(violation));
  violation.invariant = "echoes-match";
  CHECK(!index.is_of_model(violation));
  violation.key = "7";
  CHECK(index.is_of_model(violation));
  CHECK(index.named_in("client-1/200 client-1/20000 client-1/ client-").empty());
  CHECK(index.named_in("client-1/2000, client-1/2000").size() == 1);
}

TEST_CASE("the summary has all edges of a cycle if they fit, and otherwise none") {
  const TextOptions options;
  for (const std::uint32_t length : {2U, 20U, 40U}) {
    const std::string text = text_summary({run_with_cycle(length)}, options, kScreenRows);
    CHECK(rows_on_screen(text, options.width) <= kScreenRows);
    CHECK(has(text, "(rw): reason 0\n") == (length != 40));
    CHECK(has(text, "(rw): reason " + std::to_string(length - 1) + "\n") == (length != 40));
    CHECK(has(text, "Next (diagram): rejoin run scenarios/seed/t0-t5.yaml --open"));
  }
  CHECK(has(text_report(run_with_cycle(), options), "--trace kind=OperationReturned"));
}

TEST_CASE("exports show micro-operations, and never the JSON of a request") {
  const RunRecord record = run_with_cycle();
  const RunEvents events = events_of(record);
  const std::string perfetto = perfetto_json(record, events);
  CHECK(has(perfetto, R"("append 1 7, read 1 -> [7]")"));
  CHECK(!has(perfetto, "null]]"));
  const std::string mermaid = mermaid_diagram(record, events);
  CHECK(has(mermaid, "ClientRequest client-1/39 [append 1 39, read 1]"));
  CHECK(has(mermaid, "ClientReply client-1/39 [append 1 39, read 1 -#62; [39]]"));
  CHECK(has(mermaid, "client-1/40 before client-1/39 (rw): reason 1"));
  CHECK(!has(mermaid, "client-1/38"));
  CHECK(has(markdown_report({{record}}), "| rw | reason 1 |"));
}

TEST_CASE("a trace shows the model of a transaction, and no key") {
  Operation operation = transaction(5);
  CHECK(sim::fact_description(fact::OperationReturned{operation}) ==
        "OperationReturned{id: client-1/5, model: list-append, txn: [append 1 5, read 1 -> [5]], "
        "outcome: ok, via: node-2, label: \"T0\"}");
  operation.result = ResultKind::unavailable;
  CHECK(has(sim::fact_description(fact::OperationReturned{operation}),
            "[append 1 5, read 1], outcome: failed"));
  const Fact plain = fact::OperationInvoked{test::write_of(1, 1s, "T0")};
  CHECK(sim::fact_description(plain) == describe(plain));

  ClientRequest request{.id = operation.id,
                        .attempt = 1,
                        .operation = OperationKind::transaction,
                        .key = operation.key,
                        .value = operation.value};
  const auto frame = [&request] { return encode_frame(ClientRequest::kind, encode(request)); };
  CHECK(sim::message_description(frame()) ==
        "ClientRequest{id: client-1/5, attempt: 1, model: list-append, txn: [append 1 5, read 1]}");
  request.value = "[[";
  CHECK(sim::message_description(frame()) == describe_frame(frame()));
}

}  // namespace rejoin::reports::transactions_test
