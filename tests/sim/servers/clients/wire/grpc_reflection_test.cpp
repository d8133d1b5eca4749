#include "sim/servers/clients/wire/grpc_reflection.hpp"
#include "model/tree_map.hpp"

#include <doctest/doctest.h>

namespace rejoin::sim::wire::grpc_reflection_test {
namespace {

// A string or a message of less than 16 kB.
std::string field(int number, const std::string& bytes) {
  std::string head(1, static_cast<char>(number << 3 | 2));
  if (bytes.size() >= 128) head += static_cast<char>(bytes.size() | 128);
  return head + static_cast<char>(bytes.size() >> (bytes.size() >= 128 ? 7 : 0)) + bytes;
}

// FileDescriptorProtos. a.proto has `service S { rpc M(A) returns (A); } message A { B b = 1; }`.
const std::string kA =
    field(1, "a.proto") + field(2, "t") + field(3, "gogo.proto") + field(3, "lib/b.proto") +
    field(4,
          field(1, "A") + field(2, field(1, "b") + "\x18\x01\x20\x01\x28\x0b" + field(6, ".t.B"))) +
    field(6, field(1, "S") + field(2, field(1, "M") + field(2, ".t.A") + field(3, ".t.A")));
std::string file_b(const std::string& name) {
  return field(1, name) + field(2, "t") + field(4, field(1, "B")) + field(12, "editions");
}

struct Server {
  void offer(int question, const std::string& name, const std::string& file) {
    replies[field(question, name)] = field(4, field(1, file));
  }
  GrpcReflection::Outcome ask() {
    GrpcReflection reflection;
    for (calls = 1;; ++calls) {
      const GrpcCall call = reflection.next_call();
      GrpcResult result{.message = field(7, "\x08\x05")};
      if (replies.contains(call.message)) result.message = replies[call.message];
      if (call.method != "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo") {
        result = {.status = 12};
      }
      if (auto outcome = reflection.on_result(result)) return *outcome;
    }
  }

  std::string version = "v1";
  TreeMap<std::string, std::string> replies{
      {field(7, "*"), field(6, field(1, field(1, "t.S")) +
                                   field(1, field(1, "grpc.reflection.v1.ServerReflection")))},
      {field(4, "t.S"), field(4, field(1, kA))}};
  int calls = 0;
};

TEST_CASE_FIXTURE(Server, "reflection fetches the imports that a server has, in either version") {
  int expected_calls = 4;
  SUBCASE("by name") {
    offer(3, "lib/b.proto", file_b("lib/b.proto"));
  }
  SUBCASE("by symbol, from v1alpha") {
    version = "v1alpha";
    offer(4, "t.B", file_b("b.proto"));
    expected_calls += 2;
  }
  const auto types = ask().value();
  CHECK(types->describe() ==
        R"([{"method": "t.S/M", "request": {"b": {}}, "response": {"b": {}}}])");
  CHECK(calls == expected_calls);
}

TEST_CASE_FIXTURE(Server, "a type that reflection cannot find fails only its methods") {
  CHECK(ask().value()->method("t.S/M").error() ==
        "t.S/M needs the type t.B, but these imports of a.proto are missing: gogo.proto, "
        "lib/b.proto");
}

TEST_CASE_FIXTURE(Server, "reflection fails for good if it is absent, invalid or endless") {
  std::string why;
  SUBCASE("absent") {
    version = "";
    why = "offers no reflection";
  }
  SUBCASE("not protobuf") {
    offer(4, "t.S", "\xff");
    why = "invalid reply";
  }
  SUBCASE("not a valid file") {
    offer(4, "t.S", kA + field(4, field(1, "A")));
    why = "already defined";
  }
  SUBCASE("endless") {
    offer(4, "t.S", kA + field(3, "0"));
    for (int at = 0; at < 600; ++at) {
      const std::string name = std::to_string(at);
      offer(3, name, field(1, name) + field(3, std::to_string(at + 1)));
    }
    why = "more than 500 calls";
  }
  const auto outcome = ask();
  REQUIRE(!outcome);
  CHECK(outcome.error().is_lasting);
  CHECK_MESSAGE(outcome.error().why.find(why) != std::string::npos, outcome.error().why);
}

TEST_CASE("reflection may be tried again after a passing failure") {
  for (const GrpcResult& result :
       {GrpcResult{.kind = GrpcResult::Kind::interrupted}, GrpcResult{.status = 14}}) {
    CHECK(!GrpcReflection().on_result(result).value().error().is_lasting);
  }
}

}  // namespace
}  // namespace rejoin::sim::wire::grpc_reflection_test
