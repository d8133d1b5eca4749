// Maelstrom's requests and replies for steps without a model, and its services.
#include <doctest/doctest.h>

#include <string>

#include "model/tree_map.hpp"
#include "sim/history/json.hpp"
#include "sim/servers/host/maelstrom/plain_operations.hpp"
#include "sim/servers/host/maelstrom/services.hpp"

namespace rejoin::sim::real::maelstrom::maelstrom_words_test {
namespace {

using Json = nlohmann::json;

SystemRequest request(OperationKind kind, const Value& value = {}) {
  SystemRequest out;
  out.id = {.client = ClientId(2), .n = 17};
  out.kind = kind;
  out.key = "key-3";
  out.value = value;
  return out;
}

Reply reply(std::string_view workload, const SystemRequest& asked, const char* body) {
  return read_reply(workload, asked, Json::parse(body));
}

std::optional<Json> request_body(std::string_view workload, const SystemRequest& asked) {
  const auto rpc = encode_rpc(workload, micro_ops_of(workload, asked), 7);
  if (!rpc) return std::nullopt;
  Json body = Json::parse(to_json(*rpc));
  CHECK(body.dump() == to_json(*rpc));
  CHECK(body.erase("msg_id") == 1);
  return body;
}

TEST_CASE("names become numbers, and numbers the same names") {
  CHECK(number_for("key-3").as_integer() == 3);
  CHECK(number_for("client-2/17").as_integer() == 17002);
  CHECK(number_for("element-5").as_integer() == 5000);
  for (const char* const name : {"client-2/17", "client-999/1", "element-5", "any text"}) {
    CHECK(text_for(Json::parse(to_json(number_for(name)))) == name);
  }
  CHECK(text_for(Json(7)) == "7");
  CHECK(text_for(Json(nullptr)) == "null");
}

TEST_CASE("each workload asks in the words of the protocol") {
  const SystemRequest write = request(OperationKind::write, "client-2/17");
  const SystemRequest add = request(OperationKind::add, "element-5");
  const SystemRequest read = request(OperationKind::read);
  CHECK(*request_body("lin-kv", write) == Json({{"type", "write"}, {"key", 3}, {"value", 17002}}));
  CHECK(*request_body("lin-kv", read) == Json({{"type", "read"}, {"key", 3}}));
  CHECK(*request_body("broadcast", add) == Json({{"type", "broadcast"}, {"message", 5000}}));
  CHECK(*request_body("g-set", add) == Json({{"type", "add"}, {"element", 5000}}));
  CHECK(*request_body("g-counter", request(OperationKind::increment, "1")) ==
        Json({{"type", "add"}, {"delta", 1}}));
  CHECK(*request_body("unique-ids", write) == Json({{"type", "generate"}}));
  CHECK(request_body("txn-list-append", add)->dump() ==
        R"({"txn":[["append",3,5000]],"type":"txn"})");
  CHECK(request_body("txn-list-append", read)->dump() == R"({"txn":[["r",3,null]],"type":"txn"})");
  CHECK_FALSE(request_body("lin-kv", add));
}

TEST_CASE("answers mean what the protocol says") {
  const SystemRequest write = request(OperationKind::write, "client-2/17");
  const SystemRequest read = request(OperationKind::read);
  CHECK(reply("lin-kv", write, R"({"type":"write_ok"})").answer->result == ResultKind::ok);
  CHECK(reply("lin-kv", write, R"({"type":"cas_ok"})").wrong ==
        "the answer to `write` is of the type `cas_ok`");
  CHECK(reply("lin-kv", read, R"({"type":"read_ok","value":17002})").answer->value ==
        "client-2/17");
  CHECK(reply("g-counter", read, R"({"type":"read_ok","value":5000})").answer->value == "5000");
  CHECK(
      reply("broadcast", read, R"({"type":"read_ok","messages":[2000,1000,2000]})").answer->value ==
      "element-1, element-2");
  CHECK(
      reply("txn-list-append", read, R"({"type":"txn_ok","txn":[["r",3,[1000]]]})").answer->value ==
      "element-1");
  CHECK(reply("unique-ids", write, R"({"type":"generate_ok","id":"n1-5"})").generated ==
        "\"n1-5\"");
  CHECK(reply("echo", write, R"({"type":"echo_ok","echo":17002})").answer->result ==
        ResultKind::ok);
  CHECK(reply("echo", write, R"({"type":"echo_ok","echo":1})").wrong == "the echo of 17002 is 1");
  CHECK(reply("lin-kv", read, R"({"type":"write_ok"})").wrong ==
        "the answer to `read` is of the type `write_ok`");
  CHECK(reply("lin-kv", read, R"({"type":"read_ok"})").wrong == "`read_ok` lacks `value`");
  CHECK(reply("g-set", read, R"({"type":"read_ok","value":4})").wrong ==
        "`value` of `read_ok` is 4, and no list");
}

TEST_CASE("an error is a refusal where the protocol calls it definite") {
  const SystemRequest write = request(OperationKind::write, "client-2/17");
  const SystemRequest read = request(OperationKind::read);
  const auto error = [](int code) {
    return R"({"type":"error","code":)" + std::to_string(code) + "}";
  };
  for (const int code : {1, 10, 11, 12, 14, 20, 21, 22, 30}) {
    CHECK(reply("lin-kv", write, error(code).c_str()).answer->result == ResultKind::unavailable);
  }
  for (const int code : {0, 13, 1000}) {
    CHECK_FALSE(reply("lin-kv", write, error(code).c_str()).answer);
  }
  CHECK(reply("lin-kv", read, error(20).c_str()).answer->result == ResultKind::not_found);
  CHECK(reply("lin-kv", read, error(0).c_str()).answer->result == ResultKind::unavailable);
}

class Client {
 public:
  explicit Client(std::string_view service) : service_(make_service(service)) {}
  Json ask(const std::string& from, const char* body) {
    return service_->answer(from, Json::parse(body), [this](std::uint64_t bound) {
      drawn_ = drawn_ * 6364136223846793005U + 1442695040888963407U;  // Knuth's MMIX
      return (drawn_ >> 33U) % bound;
    });
  }

 private:
  std::unique_ptr<Service> service_;
  std::uint64_t drawn_ = 1;
};

TEST_CASE("lin-kv reads, writes and exchanges") {
  Client store("lin-kv");
  CHECK(store.ask("n1", R"({"type":"read","key":1})")["code"] == 20);
  CHECK(store.ask("n1", R"({"type":"cas","key":1,"from":0,"to":5})")["code"] == 20);
  CHECK(
      store.ask("n1",
                R"({"type":"cas","key":1,"from":0,"to":5,"create_if_not_exists":true})")["type"] ==
      "cas_ok");
  CHECK(store.ask("n2", R"({"type":"cas","key":1,"from":4,"to":6})")["code"] == 22);
  CHECK(store.ask("n2", R"({"type":"cas","key":1,"from":5,"to":6})")["type"] == "cas_ok");
  CHECK(store.ask("n1", R"({"type":"read","key":1})")["value"] == 6);
  CHECK(store.ask("n1", R"({"type":"drop","key":1})")["code"] == 10);
}

TEST_CASE("seq-kv shows others the past, and nobody goes back in it") {
  Client store("seq-kv");
  TreeSet<int> seen;
  for (int value = 1; value <= 30; ++value) {
    const std::string write = R"({"type":"write","key":1,"value":)" + std::to_string(value) + "}";
    CHECK(store.ask("n1", write.c_str())["type"] == "write_ok");
    CHECK(store.ask("n1", R"({"type":"read","key":1})")["value"] == value);
  }
  int last = 0;
  for (int i = 0; i < 30; ++i) {
    const Json read = store.ask("n2", R"({"type":"read","key":1})");
    const int value = read["type"] == "error" ? 0 : read["value"].get<int>();
    CHECK(value >= last);
    last = value;
    seen.insert(value);
  }
  CHECK(*seen.begin() < 30);
}

TEST_CASE("seq-kv answers a read from whichever of its last 32 states is drawn") {
  constexpr int kKeys = 7;
  const auto service = make_service("seq-kv");
  std::vector<TreeMap<int, int>> states(1);
  for (int value = 1; value <= 60; ++value) {
    const int written = value * value % kKeys;
    const Json write = {{"type", "write"}, {"key", written}, {"value", value}};
    (void)service->answer("writer", write, [](std::uint64_t bound) { return bound - 1; });
    states.push_back(states.back());
    states.back()[written] = value;
    const std::size_t kept = std::min<std::size_t>(states.size(), 32);
    for (std::size_t age = 0; age < kept * kKeys; ++age) {
      const int key = static_cast<int>(age % kKeys);
      const auto draw = [&](std::uint64_t bound) {
        CHECK(bound == kept);
        return bound - 1 - age / kKeys;
      };
      const std::string reader = std::to_string(value) + "/" + std::to_string(age);
      const Json answer = service->answer(reader, {{"type", "read"}, {"key", key}}, draw);
      const auto& state = states[states.size() - 1 - age / kKeys];
      CHECK(answer.value("value", 0) == (state.contains(key) ? state.at(key) : 0));
    }
  }
}

TEST_CASE("seq-kv may answer a cas that changes nothing from the past") {
  Client store("seq-kv");
  (void)store.ask("n1", R"({"type":"write","key":1,"value":1})");
  (void)store.ask("n1", R"({"type":"write","key":1,"value":2})");
  bool was_stale = false;
  for (int i = 2; i < 30; ++i) {
    const std::string node = "n" + std::to_string(i);
    const Json answer = store.ask(node.c_str(), R"({"type":"cas","key":1,"from":1,"to":1})");
    was_stale = was_stale || answer["type"] == "cas_ok";
  }
  CHECK(was_stale);
}

TEST_CASE("lww-kv forgets for a while, and lin-tso counts") {
  Client store("lww-kv");
  (void)store.ask("n1", R"({"type":"write","key":1,"value":1})");
  bool missed = false;
  bool found = false;
  for (int i = 0; i < 100; ++i) {
    const Json read = store.ask("n1", R"({"type":"read","key":1})");
    missed = missed || read["type"] == "error";
    found = read["type"] == "read_ok";
  }
  CHECK(missed);
  CHECK(found);
  Client clock("lin-tso");
  CHECK(clock.ask("n1", R"({"type":"ts"})")["ts"] == 0);
  CHECK(clock.ask("n2", R"({"type":"ts"})")["ts"] == 1);
}

}  // namespace
}  // namespace rejoin::sim::real::maelstrom::maelstrom_words_test
