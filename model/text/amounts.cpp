#include "model/text/amounts.hpp"

#include <array>

namespace rejoin {

namespace amounts {
namespace {

std::string in_largest_unit(std::int64_t value, std::int64_t base,
                            const std::array<const char*, 4>& units) {
  std::int64_t scale = 1;
  std::size_t unit = 0;
  for (; unit + 1 < units.size() && value / scale >= base; ++unit) scale *= base;
  const std::int64_t tenths = value % scale * 10 / scale;
  return std::to_string(value / scale) + (tenths == 0 ? "" : "." + std::to_string(tenths)) +
         units[unit];
}

}  // namespace
}  // namespace amounts

std::string rounded_duration(Duration duration) {
  if (duration % 1s == Duration::zero()) return to_text(duration);
  return amounts::in_largest_unit(duration.count(), 1000, {"ns", "us", "ms", "s"});
}

std::string rounded_size(std::uint64_t bytes) {
  return amounts::in_largest_unit(static_cast<std::int64_t>(bytes), 1024,
                                  {" B", " KiB", " MiB", " GiB"});
}

}  // namespace rejoin
