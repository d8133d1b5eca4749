// What diagrams call the bytes that programs send.
#include <doctest/doctest.h>

#include "sim/servers/linux/network/message_names.hpp"

namespace rejoin::sim::real::message_names_test {
namespace {

TEST_CASE("messages of known protocols have names, and others are bytes") {
  CHECK(name_of_bytes("GET /ready?now=1 HTTP/1.1\r\nHost: x\r\n\r\n") == "GET /ready");
  CHECK(name_of_bytes("POST /a HTTP/1.1\r\n") == "POST /a");
  CHECK(name_of_bytes("HTTP/1.1 503 Service Unavailable\r\n") == "HTTP 503");
  CHECK(name_of_bytes("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n") == "redis GET");
  CHECK(name_of_bytes("*2\r\n$3") == "bytes");
  CHECK(name_of_bytes("GET out of here") == "bytes");
  CHECK(name_of_bytes("") == "bytes");
  CHECK(name_of_bytes({"\0\1\2", 3}) == "bytes");
}

}  // namespace
}  // namespace rejoin::sim::real::message_names_test
