#include "sim/servers/clients/wire/proto_types.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace rejoin::sim::wire::proto_types_test {
namespace {

namespace fs = std::filesystem;
using std::string_literals::operator""s;
using doctest::Contains;

const std::string kHead = "syntax = \"proto3\"; package t;\n";
const std::string kService = "\nservice S { rpc M(A) returns (A); }";

struct Files {
  ~Files() { fs::remove_all(root); }

  std::string write(const std::string& name, const std::string& text) const {
    fs::create_directories((root / name).parent_path());
    std::ofstream(root / name) << text;
    return root / name;
  }
  const ProtoMethod& method(const std::string& text) {
    const auto made = ProtoTypes::from_files({write("api/a.proto", text + kService)});
    REQUIRE_MESSAGE(made, made.error());
    types = *made;
    return *types->method("t.S/M").value();
  }
  doctest::String error(const std::string& text) const {
    const auto made = ProtoTypes::from_files({write("api/a.proto", text)});
    if (!made) return made.error().c_str();
    const auto found = (*made)->method("t.S/M");
    return found ? "none" : found.error().c_str();
  }

  fs::path root = fs::temp_directory_path() / ("rejoin-proto-" + std::to_string(getpid()));
  std::shared_ptr<const ProtoTypes> types;
};

std::string either(const tl::expected<std::string, std::string>& text) {
  return text ? *text : text.error();
}
std::string round_trip(const ProtoMethod& method, std::string_view json) {
  return either(
      method.encode(json).and_then([&](const auto& sent) { return method.decode(sent); }));
}

const std::string kRich = kHead + R"(
  import "google/protobuf/any.proto"; import "google/protobuf/struct.proto";
  import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
  message A {
    message Item { bytes raw_key = 1; }
    enum Mode { SLOW = 0; FAST = 1; }
    repeated Item items = 1; map<string, bytes> tags = 2; optional int64 ttl = 3; Mode mode = 4;
    oneof choice { string text = 5; bool flag = 6; }
    google.protobuf.Any any = 7; google.protobuf.Struct doc = 8; google.protobuf.Timestamp at = 9;
    google.protobuf.BytesValue blob = 10;
  })";

TEST_CASE_FIXTURE(Files, "JSON and protobuf messages convert in both directions") {
  const ProtoMethod& m = method(kRich);
  CHECK(round_trip(m, "") == R"({"items":[],"tags":{},"mode":"SLOW"})");
  const std::string any =
      R"({"@type":"type.googleapis.com/google.protobuf.BoolValue","value":true})";
  const std::string full = R"({"items": [{"rawKey": "YQ=="}], "tags": {"b": "", "a": "YQ"},
      "ttl": 0, "mode": "FAST", "flag": false, "doc": {"x": [1, null]},
      "at": "1970-01-01T00:00:01Z", "blob": "Yg==", "any": )";
  CHECK(round_trip(m, full + any + '}') ==
        R"({"items":[{"raw_key":"YQ=="}],"tags":{"a":"YQ==","b":""},"mode":"FAST","any":)" + any +
            R"(,"doc":{"x":[1,null]},"ttl":"0","flag":false,)"
            R"("at":"1970-01-01T00:00:01Z","blob":"Yg=="})");
  for (const std::string& json : {R"({"typo": 1})"s, R"({"ttl": "x"})"s, "{"s, "[]"s, "7"s,
                                  R"({"text": "", "flag": true})"s, std::string(9999, '[')}) {
    CHECK_MESSAGE(!m.encode(json), json);
  }
  for (const char* bytes : {"\x0a\x05\x0a", "\xff", "\x2a\x01\xff"}) CHECK(!m.decode(bytes));
}

TEST_CASE_FIXTURE(Files, "a JSON pointer finds a protobuf field by either of its names") {
  const ProtoMethod& m = method(kRich);
  const auto at = [&](std::string_view pointer) {
    const auto field = m.response_field(pointer);
    return field ? field->pointer + ' ' + "bso"[static_cast<int>(field->kind)] : field.error();
  };
  CHECK(at("/items/0/rawKey") == "/items/0/raw_key b");
  CHECK(at("/tags/{key}") == "/tags/{key} b");
  CHECK(at("/tags") == "/tags o");
  CHECK(at("/text") == "/text s");
  CHECK(at("/blob") == "/blob b");
  CHECK(at("/doc/x/0") == "/doc/x/0 o");
  CHECK(at("/items/0/key") == "t.A.Item has no field `key` (its fields are raw_key)");
  CHECK(at("/items/rawKey") == "/items is a list, so an index must follow it, as in /items/0");
  CHECK(at("/ttl/x") == "/ttl is a single value, and has no field `x`");
}

TEST_CASE_FIXTURE(Files, "a proto2 file may have a BOM and CRLF, and recursive types are cut off") {
  const ProtoMethod& m =
      method("\xEF\xBB\xBFpackage t;\r\nmessage A { required int32 n = 1; repeated A a = 2; }\r\n");
  CHECK(!m.encode("{}"));
  CHECK(either(m.encode(R"({"n": 1})")) == "\x08\x01");
  CHECK(types->describe().starts_with(
      R"([{"method": "t.S/M", "request": {"n": "int32", "a": [{"n": "int32", "a": [{"n": )"
      R"("int32", "a": [{"n": "int32", "a": ["message"]}]}]}]}, "response": {)"));
}

TEST_CASE_FIXTURE(Files, "a missing import matters only to the methods that need its types") {
  const std::string head = kHead + R"(import "gogoproto/gogo.proto"; import "lib/b.proto";
                                      option (gogoproto.sizer_all) = true;)";
  CHECK(error(head + "message A { bytes k = 1 [(rules).bytes = {min: 1}]; }" + kService) == "none");
  const std::string needy = head + "message A { map<string, B> b = 1; }" + kService;
  CHECK(error(needy) == Contains("t.S/M needs the type B, but these imports of"));
  CHECK(error(needy) == Contains("lib/b.proto"));
  const std::string a = root / "api/a.proto";
  const std::string copy = write("copies/b.proto", kHead + "message B {}");
  CHECK(ProtoTypes::from_files({a, copy}).value()->method("t.S/M"));
  write("vendor/lib/b.proto", kHead + "message B {}");
  CHECK(ProtoTypes::from_files({a, root / "vendor"}).value()->method("t.S/M"));
  const std::string b = write("lib/b.proto", kHead + "message B {}");
  CHECK(error(needy) == "none");
  CHECK(ProtoTypes::from_files({b, a}).value()->sources().size() == 2);
}

TEST_CASE_FIXTURE(Files, "a mistake in a .proto file is reported with its place") {
  CHECK(error(kHead + "message A { int32 n = 1 }") == Contains("a.proto:2:25: Expected \";\"."));
  CHECK(error(kHead + "message A { strng s = 1; }") == Contains("a.proto:2:13: \"strng\" is not"));
  CHECK(error("// new\nedition = \"2023\";") == Contains("a.proto:2:1: Editions are not"));
  CHECK(error(kHead + "import \"a.proto\";") == Contains("cycle"));
  CHECK(error(std::string(100, '{')) == Contains("nested"));
  CHECK(error("\x01\xff") == Contains("a.proto:1:1"));
  CHECK(error(kHead + "message A {} service S { rpc M(A) returns (stream A); }") ==
        Contains("is a stream"));
  CHECK(error(kHead + "message A {} service S { rpc N(A) returns (A); }") ==
        "there is no method t.S/M (the methods are t.S/N)");
  CHECK(!ProtoTypes::from_files({root / "absent.proto"}));
  CHECK(!ProtoTypes::from_files({root}));
}

}  // namespace
}  // namespace rejoin::sim::wire::proto_types_test
