// Maelstrom's requests and replies for models, its topologies, and message storms.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "sim/history/json.hpp"
#include "sim/history/transport.hpp"
#include "sim/servers/host/maelstrom/rpc.hpp"
#include "sim/servers/host/maelstrom/storm.hpp"
#include "sim/servers/host/maelstrom/topology.hpp"

namespace rejoin::sim::real::maelstrom::maelstrom_protocol_test {
namespace {

std::string request(std::string_view workload, std::string_view transaction) {
  const auto body = encode_rpc(workload, history::decode_request(transaction).value(), 7);
  return body ? history::to_json(*body) : "none";
}

// The outputs, `failed`, `unknown`, or the first line of the complaint.
std::string outcome(std::string_view workload, std::string_view transaction,
                    std::string_view body) {
  const Reply reply = decode_rpc(workload, history::decode_request(transaction).value(),
                                 history::parse_json(body).value());
  if (!reply.wrong.empty()) {
    const std::string line = reply.wrong.substr(0, reply.wrong.find('\n'));
    return line.substr(line.find(": ") + 2);
  }
  if (!reply.answer) return "unknown";
  return reply.answer->result == ResultKind::ok ? reply.answer->value : "failed";
}

constexpr std::string_view kRead = R"([["read",null,null]])";
constexpr std::string_view kCas = R"([["cas",1,[2,3]]])";
constexpr std::string_view kPoll = R"([["poll",null,{"9":2}]])";
constexpr std::string_view kAppend = R"([["append",1,5],["read",2,null]])";

TEST_CASE("maelstrom: requests have the fields of doc/workloads.md") {
  CHECK(request("lin-kv", kCas) == R"({"from":2,"key":1,"msg_id":7,"to":3,"type":"cas"})");
  CHECK(request("lin-kv", R"([["write",0,4]])") ==
        R"({"key":0,"msg_id":7,"type":"write","value":4})");
  CHECK(request("broadcast", R"([["add",null,0]])") ==
        R"({"message":0,"msg_id":7,"type":"broadcast"})");
  CHECK(request("g-set", kRead) == R"({"msg_id":7,"type":"read"})");
  CHECK(request("pn-counter", R"([["increment",null,-5]])") ==
        R"({"delta":-5,"msg_id":7,"type":"add"})");
  CHECK(request("kafka", R"([["send","9",1]])") ==
        R"({"key":"9","msg":1,"msg_id":7,"type":"send"})");
  CHECK(request("kafka", kPoll) == R"({"msg_id":7,"offsets":{"9":2},"type":"poll"})");
  CHECK(request("kafka", R"([["list-committed",null,["9"]]])") ==
        R"({"keys":["9"],"msg_id":7,"type":"list_committed_offsets"})");
  CHECK(request("txn-list-append", kAppend) ==
        R"({"msg_id":7,"txn":[["append",1,5],["r",2,null]],"type":"txn"})");
  CHECK(request("txn-rw-register", R"([["write",1,5]])") ==
        R"({"msg_id":7,"txn":[["w",1,5]],"type":"txn"})");
  CHECK(request("g-set", R"([["discard",null,1]])") == "none");
}

TEST_CASE("maelstrom: a valid reply becomes the outputs of its transaction") {
  CHECK(outcome("lin-kv", kCas, R"({"type":"cas_ok","msg_id":1,"in_reply_to":7})") == "[null]");
  CHECK(outcome("broadcast", kRead, R"({"type":"read_ok","messages":[2,1]})") == "[[2,1]]");
  CHECK(outcome("broadcast", kRead, R"({"type":"read_ok","messages":null})") == "[[]]");
  CHECK(outcome("kafka", kPoll, R"({"type":"poll_ok","msgs":{"8":null,"9":[[2,6]]}})") ==
        R"([{"8":[],"9":[[2,6]]}])");
  CHECK(outcome("txn-list-append", kAppend,
                R"({"type":"txn_ok","txn":[["append",1,5],["r",2,[3]]]})") == "[null,[3]]");
  CHECK(outcome("unique-ids", R"([["generate",null,null]])",
                R"({"type":"generate_ok","id":123456789012345678901234567890})") ==
        "[123456789012345678901234567890]");
}

TEST_CASE("maelstrom: a reply must fit its schema") {
  CHECK(outcome("lin-kv", kCas, R"({"type":"write_ok"})") == "its `type` must be `cas_ok`");
  CHECK(outcome("lin-kv", kCas, R"({"type":"cas_ok","key":1})") ==
        "`cas_ok` must not have the field `key`");
  CHECK(outcome("lin-kv", kCas, R"({"type":"cas_ok","msg_id":"1"})") == "`msg_id` is no integer");
  CHECK(outcome("g-set", kRead, R"({"type":"read_ok"})") == "`read_ok` needs the field `value`");
  CHECK(outcome("g-set", kRead, R"({"type":"read_ok","value":1})") == "`value` must be a list");
  CHECK(outcome("g-counter", kRead, R"({"type":"read_ok","value":1.5})") ==
        "`value` must be an integer");
  for (const std::string records : {"null", R"({"9":[2,6]})", R"({"9":[["2",6]]})"}) {
    CHECK(outcome("kafka", kPoll, R"({"type":"poll_ok","msgs":)" + records + "}") ==
          "`msgs` must be a map from keys to lists of [offset, message]");
  }
  const auto transaction = [](const std::string& done) {
    return outcome("txn-list-append", kAppend, R"({"type":"txn_ok","txn":)" + done + "}");
  };
  CHECK(transaction(R"([["append",1,5]])") ==
        "`txn` must repeat the 2 micro-operations of the request");
  CHECK(transaction(R"([["append",1,6],["r",2,null]])") ==
        R"(micro-operation 1 must repeat ["append",1,5])");
  CHECK(transaction(R"([["append",1,5],["r",2,3]])") ==
        "micro-operation 2 must read a list or null");
}

TEST_CASE("maelstrom: a change has failed only after a definite error") {
  const auto error = [](int code) {
    return R"({"type":"error","text":"no","code":)" + std::to_string(code) + "}";
  };
  for (const int code : {1, 10, 11, 12, 14, 20, 21, 22, 30}) {
    CHECK(outcome("lin-kv", kCas, error(code)) == "failed");
  }
  for (const int code : {0, 13, 1000}) {
    CHECK(outcome("txn-list-append", kAppend, error(code)) == "unknown");
    CHECK(outcome("g-set", kRead, error(code)) == "failed");
  }
  CHECK(outcome("lin-kv", kCas, R"({"type":"error"})") == "unknown");
  CHECK(outcome("lin-kv", R"([["read",1,null]])", error(20)).empty());  // it read nil
  CHECK(outcome("g-counter", kRead, error(20)) == "failed");
}

TEST_CASE("maelstrom: topologies list neighbours in Maelstrom's order") {
  using Lists = std::vector<std::vector<std::size_t>>;
  CHECK(neighbours_in("grid", 5) == Lists{{3, 1}, {4, 2, 0}, {1}, {0, 4}, {1, 3}});
  CHECK(neighbours_in("grid", 25)[12] == Lists::value_type{17, 7, 13, 11});
  CHECK(neighbours_in("line", 3) == Lists{{1}, {0, 2}, {1}});
  CHECK(neighbours_in("line", 1).empty());
  CHECK(neighbours_in("total", 3) == Lists{{1, 2}, {0, 2}, {0, 1}});
  CHECK(neighbours_in("tree", 5) == Lists{{1, 2}, {0, 3, 4}, {0}, {1}, {1}});
  CHECK(neighbours_in("tree2", 25) == neighbours_in("tree", 25));
  CHECK(neighbours_in("tree3", 6) == Lists{{1, 2, 3}, {0, 4, 5}, {0}, {0}, {1}, {1}});
  CHECK(neighbours_in("tree4", 25)[5] == Lists::value_type{1, 21, 22, 23, 24});
}

// Two nodes send one body to and fro, 1,000 times in a second.
struct Rally {
  bool also_to_third = true;
  bool by_timer = false;

  [[nodiscard]] std::vector<NodeId> loop() const {
    StormDetector detector;
    for (std::uint32_t turn = 0; turn < 1'000; ++turn) {
      const std::string line = std::to_string(turn);
      StormDetector::Sighting message{.from = NodeId(turn % 2 + 1),
                                      .to = NodeId(2 - turn % 2),
                                      .line = line,
                                      .timers_fired = by_timer ? turn : 0};
      std::vector<NodeId> found = detector.on_send(message, "body");
      if (found.empty() && also_to_third) found = detector.on_send(message, "body");
      if (!found.empty()) return found;
      CHECK_FALSE(detector.on_delivery(message));
    }
    return {};
  }
};

TEST_CASE("maelstrom: a loop is a storm only if it multiplies without timers") {
  CHECK(Rally{}.loop() == std::vector{NodeId(1), NodeId(2)});
  CHECK(Rally{.by_timer = true}.loop().empty());
  CHECK(Rally{.also_to_third = false}.loop().empty());
}

TEST_CASE("maelstrom: a flood is more than the requests so far explain, on one link in a second") {
  const auto floods = [](int requests, Duration gap) {
    StormDetector detector;
    for (int i = 0; i < requests; ++i) detector.on_request(NodeId(1));
    for (int i = 0; i < 15'000; ++i) {
      const MonotonicTime at(i * gap);
      if (detector.on_delivery({.from = NodeId(1), .to = NodeId(2), .line = "", .at = at})) {
        return true;
      }
    }
    return false;
  };
  CHECK(floods(10, 10us));
  CHECK_FALSE(floods(1'000, 10us));
  CHECK_FALSE(floods(10, 200us));
}

}  // namespace
}  // namespace rejoin::sim::real::maelstrom::maelstrom_protocol_test
