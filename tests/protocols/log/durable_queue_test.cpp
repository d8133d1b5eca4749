#include "protocols/log/durable_queue.hpp"

#include <doctest/doctest.h>

#include <string>

namespace rejoin::wal::durable_queue_test {
namespace {

std::string released(DurableQueue<std::string>& queue, std::uint64_t durable) {
  std::string all;
  queue.release(durable, [&all](const std::string& item) { all += item; });
  return all;
}

TEST_CASE("pushed items leave once, in order of arrival, when they are durable") {
  DurableQueue<std::string> queue;
  queue.push(2, "a");
  queue.push(5, "b");
  queue.push(3, "c");
  CHECK(released(queue, 1).empty());
  CHECK(released(queue, 4) == "a");
  CHECK(queue.size() == 2);
  CHECK(released(queue, 5) == "bc");
  CHECK(released(queue, 9).empty());
}

TEST_CASE("inserted items leave by sequence, and equal ones in order of arrival") {
  DurableQueue<std::string> queue;
  queue.insert(5, "a");
  queue.insert(3, "b");
  queue.insert(3, "c");
  queue.insert(5, "d");
  CHECK(released(queue, 4) == "bc");
  CHECK(released(queue, 5) == "ad");
}

}  // namespace
}  // namespace rejoin::wal::durable_queue_test
