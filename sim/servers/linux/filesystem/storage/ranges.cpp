#include "sim/servers/linux/filesystem/storage/ranges.hpp"

#include <algorithm>

namespace rejoin::sim::real {

void Ranges::add(ByteRange range) {
  if (range.is_empty()) return;
  auto at = starts_.lower_bound(range.from);
  if (at != starts_.end() && at->second <= range.from && at->first >= range.to) return;
  for (; at != starts_.end() && at->second <= range.to; at = starts_.erase(at)) {
    total_ -= at->first - at->second;
    range = {std::min(range.from, at->second), std::max(range.to, at->first)};
  }
  starts_[range.to] = range.from;
  total_ += range.to - range.from;
}

void Ranges::remove(ByteRange range) {
  if (range.is_empty()) return;
  for (auto at = starts_.upper_bound(range.from); at != starts_.end() && at->second < range.to;) {
    total_ -= std::min(at->first, range.to) - std::max(at->second, range.from);
    if (at->second < range.from) starts_[range.from] = at->second;
    at->second = range.to;
    at = at->first <= range.to ? starts_.erase(at) : starts_.end();
  }
}

std::uint64_t Ranges::missing(ByteRange range) const {
  std::uint64_t out = range.to - range.from;
  for (ByteRange run = next(range.from); run.from < range.to; run = next(run.to)) {
    out -= std::min(run.to, range.to) - run.from;
  }
  return out;
}

ByteRange Ranges::next(std::uint64_t offset) const {
  const auto at = starts_.upper_bound(offset);
  if (at == starts_.end()) return {kFileEnd, kFileEnd};
  return {std::max(at->second, offset), at->first};
}

}  // namespace rejoin::sim::real
