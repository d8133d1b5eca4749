#include <doctest/doctest.h>

#include "model/records/stall/stall.hpp"
#include "model/text/log_lines.hpp"

namespace rejoin::stall_evidence_test {

TEST_CASE("log lines that differ in numbers, ids, dates, colours or padding have one form") {
  CHECK(log_form("Jan  1 00:00:09.5 [raft] term 7, peer 10.0.0.2:80, id deadbeef") ==
        log_form("Feb 12 13:10:00 \x1b[32m[raft]\x1b[0m term 1024, peer fd00::3, id 0a1b2c3d"));
  CHECK(log_form("term 7: became leader") != log_form("term 7: became follower"));
  CHECK(log_form("-----").empty());
  CHECK(log_form("\x1b[").empty());
}

TEST_CASE("a line is rated by whole words, and the frames of a stack are not rated") {
  CHECK(alarm_of("Corrupt key file") == Alarm::fatal);
  CHECK(alarm_of("java.io.IOException: closed") == Alarm::error);
  CHECK(alarm_of("\x1b[33mWARN\x1b[0m slow disk") == Alarm::warning);
  CHECK(alarm_of("node joined, nothing to do, errors=0") == Alarm::none);
  CHECK(alarm_of("    raise ValueError(text)") == Alarm::none);
}

TEST_CASE("a quoted line is short, on one line, and not cut within a character") {
  CHECK(quotable(" a\nb\x07 ") == "a\\x0ab\\x07");
  CHECK(quotable(std::string(239, 'x') + "\xc3\xa9") == std::string(239, 'x') + "...");
}

TEST_CASE("occurrences are exact while they are few, and never deny one when they are many") {
  const auto at = [](std::int64_t ms) { return MonotonicTime(ms * 1ms); };
  Occurrences times;
  CHECK(!times.any_within({}, kForever));
  for (const std::int64_t ms : {10, 20, 50}) times.add(at(ms));
  CHECK(times.last_until(at(49)) == at(20));
  CHECK(times.first_from(at(21)) == at(50));
  CHECK(!times.any_within(at(21), at(49)));
  CHECK(times.longest_pause(at(50), 2) == Duration(30ms));
  CHECK(!times.longest_pause(at(50), 3));

  constexpr auto kCount = static_cast<std::int64_t>(3 * Occurrences::kSpansMax);
  for (std::int64_t n = 0; n < kCount; ++n) times.add(at(1'000 + 3 * n));
  times.add(at(1'000'000));
  for (std::int64_t n = 0; n < kCount; n += 97)
    CHECK(times.any_within(at(1'000 + 3 * n), at(1'000 + 3 * n)));
  CHECK(times.last_until(at(999'999)) == at(1'000 + 3 * (kCount - 1)));
}

}  // namespace rejoin::stall_evidence_test
