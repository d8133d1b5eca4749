#include "sim/system/values.hpp"

#include <doctest/doctest.h>

namespace rejoin::sim::value_log_test {

TEST_CASE("a value log that forgets never fills up, and ignores the fate of forgotten events") {
  std::vector<std::uint64_t> received;
  ValueLog log(
      [&received](const ValueEvent& event) {
        if (event.kind == ValueEvent::Kind::received) received.push_back(event.write.n);
      },
      4, ValueLog::Overflow::forgets);
  const auto send = [&log](std::uint64_t n) {
    return log.add_sending({}, {.write = {ClientId(1), n}}, "");
  };
  const std::size_t slow = send(1);
  for (std::uint64_t n = 2; n < 6; ++n) log.add_receipt({}, send(n));
  log.add_receipt({}, slow);
  CHECK(received == std::vector<std::uint64_t>{2, 3, 4, 5});
  CHECK(log.is_withdrawn(slow));
  CHECK(log.events().size() == 4);
  CHECK_FALSE(log.is_full());
}

}  // namespace rejoin::sim::value_log_test
