#include "reports/terminal/spark.hpp"

#include <algorithm>

#include "model/check.hpp"

namespace rejoin::reports {

std::string spark(std::uint64_t value, std::uint64_t most) {
  constexpr const char* kBlocks[] = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  if (value == 0 || most == 0) return "_";
  return kBlocks[(value * 8 - 1) / most];
}

std::vector<std::uint64_t> joined(const std::vector<std::uint64_t>& values, std::size_t count) {
  CHECK_THAT(count != 0);
  std::vector<std::uint64_t> out((values.size() + count - 1) / count);
  for (std::size_t i = 0; i < values.size(); ++i) {
    out[i / count] = std::max(out[i / count], values[i]);
  }
  return out;
}

}  // namespace rejoin::reports
