#include "sim/servers/clients/wire/encodings.hpp"

#include <doctest/doctest.h>

namespace rejoin::sim::wire::encodings_test {
namespace {

TEST_CASE("base64 follows RFC 4648, and decodes either alphabet with or without padding") {
  const std::pair<std::string, std::string> examples[] = {
      {"", ""},        {"f", "Zg=="},        {"fo", "Zm8="},
      {"foo", "Zm9v"}, {"foob", "Zm9vYg=="}, {{"\xfb\xff\0\0", 4}, "+/8AAA=="}};
  for (const auto& [bytes, text] : examples) {
    CHECK(to_base64(bytes) == text);
    CHECK(from_base64(text) == bytes);
    CHECK(from_base64(text.substr(0, text.find('='))) == bytes);
  }
  CHECK(from_base64("-_8") == "\xfb\xff");
  for (const char* bad : {"Z", "Zg=", "Zm9v=", "====", "Zg==Zg==", " Zm8", "Zm8\n", "Zm9\xff"})
    CHECK_MESSAGE(!from_base64(bad), std::string(bad));
}

TEST_CASE("hexadecimal is written in lower case and read in either case") {
  const std::string bytes("\0\xab\xff", 3);
  CHECK(to_hex(bytes) == "00abff");
  CHECK(from_hex("00aBFf") == bytes);
  CHECK(from_hex("") == "");
  for (const char* bad : {"0", "0x00", "g0", "00 1"})
    CHECK_MESSAGE(!from_hex(bad), std::string(bad));
}

}  // namespace
}  // namespace rejoin::sim::wire::encodings_test
