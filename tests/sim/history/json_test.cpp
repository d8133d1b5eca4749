#include "sim/history/json.hpp"

#include <doctest/doctest.h>

#include <string>

#include "tests/sim/history/histories.hpp"

namespace rejoin::sim::history::testing {

TEST_CASE("json: what is read is written again in one canonical form") {
  CHECK(to_json(json(R"( { "b" : [1, -2, 0.5e-3, true, null], "a": {} } )")) ==
        R"({"a":{},"b":[1,-2,0.5e-3,true,null]})");
  CHECK(json("9223372036854775807").is_integer());
  CHECK(to_json(json("9223372036854775808")) == "9223372036854775808");
  // RFC 8259, section 7, has the G clef as its example of a surrogate pair.
  CHECK(json(R"("\u00e9\u20ac\uD834\uDD1E\/\n")").as_text() == "\u00e9\u20ac\U0001D11E/\n");
  CHECK(to_json(Datum::text("\"\\\x01\xff")) == "\"\\\"\\\\\\u0001\\\\xff\"");
  CHECK(to_json(Datum::map({Datum::integer(1), Datum::set({})})) == R"({"1":[]})");
}

TEST_CASE("json: a long string is read and written like a short one, whatever it ends with") {
  for (std::size_t size = 1'020; size < 1'036; ++size) {
    const std::string plain(size, '.');
    for (const char* const rest : {"", "\"", "\\", "\n", "\x1f", "\x7f", "\u00e9", "\"\"x"}) {
      const Datum text = Datum::text(plain + rest);
      const Datum whole = Datum::list(
          {Datum::text("\\\""), text, Datum::text(""), Datum::map({text, Datum::text(plain)})});
      CHECK(parse_json(to_json(whole)).value() == whole);
    }
    CHECK(parse_json("[\"" + plain + "\", x]").error().at == size + 5);
    CHECK_FALSE(parse_json('"' + plain + "\t\"").has_value());
    CHECK_FALSE(parse_json('"' + plain).has_value());
  }
}

TEST_CASE("json: numbers keep their exact meaning") {
  for (const std::string& number :
       {std::string("1.0"), std::string("1e999"), std::string(400, '9'),
        std::string("18446744073709551615"), std::string("-9223372036854775809")}) {
    CHECK(to_json(json(number)) == number);
    CHECK_FALSE(json(number).is_integer());
  }
  CHECK(json("-9223372036854775808").is_integer());
}

TEST_CASE("json: values are read one after the other, and errors count from the start") {
  const std::string text = R"({"a":1} [2] {"b":x})";
  std::size_t at = 0;
  CHECK(parse_json(text, at).value() == json(R"({"a":1})"));
  CHECK(at == 7);
  CHECK(parse_json(text, at).value() == json("[2]"));
  CHECK(parse_json(text, at).error().at == 17);
}

TEST_CASE("json: invalid text is rejected where it goes wrong") {
  const std::pair<std::string, std::size_t> cases[] = {{"", 0},
                                                       {"[1,]", 3},
                                                       {"[1 2]", 3},
                                                       {"01", 1},
                                                       {"1.", 2},
                                                       {"-", 1},
                                                       {"nul", 0},
                                                       {"{a:1}", 1},
                                                       {"{\"a\" 1}", 5},
                                                       {"\"a", 2},
                                                       {"\"\\x\"", 2},
                                                       {"\"\n\"", 1},
                                                       {"\"\\u12\"", 5},
                                                       {"{\"a\":1 \"bcd\":2}", 7},
                                                       {"[1 true]", 3},
                                                       {"[nil]", 1},
                                                       {"[1e99999]", 1},
                                                       {"\"caf\xE9\"", 5},
                                                       {std::string("1\0002", 3), 1},
                                                       {"\"\\uD834\"", 7},
                                                       {"[{\"a\":1,\"a\":2}]", 1},
                                                       {std::string(100'000, '['), 1'000}};
  for (const auto& each : cases) {
    CAPTURE(each.first.substr(0, 20));
    const auto parsed = parse_json(each.first);
    REQUIRE(!parsed.has_value());
    CHECK(parsed.error().at == each.second);
  }
}

TEST_CASE("datum: equality ignores the order of sets and maps, but not kinds") {
  CHECK(Datum::set({json("2"), json("1"), json("2")}) == Datum::set({json("1"), json("2")}));
  CHECK(json(R"({"a":1,"b":2})") == json(R"({"b":2,"a":1})"));
  CHECK(json("[1,2]") != json("[2,1]"));
  CHECK(json("1") != json("\"1\""));
  CHECK(json("1") != json("true"));
  CHECK(json("9") < json("10"));
  CHECK(json("[1]") < json("[1,0]"));
}

TEST_CASE("datum: a long list is shown by its ends") {
  std::vector<Datum> items;
  items.reserve(100);
  for (int i = 0; i < 100; ++i) items.push_back(Datum::integer(i));
  CHECK(to_brief(Datum::list(items)) == "[0 1 2 ... 97 98 99]");
  CHECK(to_brief(json(R"({"a":[1,null]})")) == R"({"a" [1 nil]})");
}

}  // namespace rejoin::sim::history::testing
