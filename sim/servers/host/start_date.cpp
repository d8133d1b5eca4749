#include "sim/servers/host/start_date.hpp"

#include <re2/re2.h>

#include <tl/expected.hpp>

namespace rejoin::sim::real {

namespace start_date {
namespace {

tl::expected<std::chrono::sys_seconds, std::string> read_date(const SystemOptions& options) {
  using std::chrono::seconds;
  static const RE2 form(R"((\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)Z)");
  const auto& text = options.params.get<std::string>("date");
  int year = 0;
  unsigned month = 0;
  unsigned day = 0;
  int hour = 0;
  int minute = 0;
  int second = 0;
  const std::string full = text.size() == kDefaultDate.size() ? text + "T00:00:00Z" : text;
  if (!RE2::FullMatch(full, form, &year, &month, &day, &hour, &minute, &second)) {
    return tl::unexpected(
        "`date` takes a day such as 2027-01-01, or a time in UTC such as "
        "2027-01-01T12:00:00Z, not `" +
        text + '`');
  }
  const auto date = std::chrono::year(year) / std::chrono::month(month) / std::chrono::day(day);
  if (!date.ok() || hour > 23 || minute > 59 || second > 59) {
    return tl::unexpected("`date`: " + text + " does not exist");
  }
  const std::chrono::sys_days midnight(date);
  if (midnight < kFirstDay || midnight > kLastDay) {
    return tl::unexpected("`date` must be in the years 1981 to 2199, not " + text);
  }
  return midnight + seconds((hour * 60 + minute) * 60 + second);
}

}  // namespace
}  // namespace start_date

std::string problem_of_date(const SystemOptions& options) {
  const auto date = start_date::read_date(options);
  return date ? "" : date.error();
}

Duration date_shift(const SystemOptions& options) {
  return start_date::read_date(options).value_or(kDefaultDay) - kDefaultDay;
}

}  // namespace rejoin::sim::real
