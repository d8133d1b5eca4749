#include "protocols/reconcile/backlog.hpp"

#include "model/check.hpp"
#include "model/sized_value.hpp"

namespace rejoin::reconcile {

std::uint64_t change_bytes(const Record& record) {
  constexpr std::uint64_t kMetadataBytes = 24;
  std::uint64_t size = record.key.size() + value_size(record.value) + kMetadataBytes;
  if (record.causality == nullptr) return size;
  for (const Sibling& other : record.causality->others)
    size += value_size(other.value) + kMetadataBytes;
  return size;
}

void Backlog::add(std::uint64_t offset, const Record& record) {
  if (offset <= floor_) return;
  const std::uint64_t size = change_bytes(record);
  const bool is_new = changes_.emplace(offset, Change{record.key, size}).second;
  CHECK_THAT(is_new);
  used_bytes_ += size;
  while (used_bytes_ > capacity_bytes_) {
    const auto oldest = changes_.begin();
    floor_ = oldest->first;
    used_bytes_ -= oldest->second.size_bytes;
    changes_.erase(oldest);
  }
  CHECK_THAT(changes_.empty() == (used_bytes_ == 0));  // invariant 2
}

std::uint64_t Backlog::head() const {
  return changes_.empty() ? floor_ : changes_.rbegin()->first;
}

std::uint64_t Backlog::read(std::uint64_t after, std::uint64_t until,
                            const std::function<bool(const Key&)>& visit) const {
  for (auto at = changes_.upper_bound(after); at != changes_.end() && at->first <= until; ++at) {
    if (!visit(at->second.key)) return at->first;
  }
  return until;
}

}  // namespace rejoin::reconcile
