#include "model/text/json_writer.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <limits>

namespace rejoin::json_writer_test {

TEST_CASE("the JSON writer puts commas between values and nowhere else") {
  JsonWriter out;
  out.open_object().key("a").open_array().close_array().key("b").open_array();
  out.null().boolean(true).open_object().close_object().text_or_null("").text("").close_array();
  out.members_of("{}").members_of(R"({"c":1,"d":2})").key("e").number(3U).close_object();
  CHECK(out.take() == R"({"a":[],"b":[null,true,{},null,""],"c":1,"d":2,"e":3})");
}

TEST_CASE("the JSON writer writes every number exactly") {
  JsonWriter out;
  out.number(std::numeric_limits<std::int64_t>::min()).number(UINT64_MAX).number(-1);
  CHECK(out.take() == "-9223372036854775808,18446744073709551615,-1");
  for (const std::int64_t each : {0, 1, 20, 1'500, 12'345, -7, 3'000}) out.thousandths(each);
  CHECK(out.take() == "0.0,0.001,0.02,1.5,12.345,-0.007,3.0");
}

TEST_CASE("the JSON writer escapes any bytes") {
  using namespace std::string_view_literals;
  CHECK(JsonWriter().text("a\"\\\n\t\0\x1f\u00e9\xff\xc3"sv).take() ==
        "\"a\\\"\\\\\\n\\t\\u0000\\u001f\u00e9\ufffd\ufffd\"");
}

}  // namespace rejoin::json_writer_test
