// The records that a repair already has, so that no further source sends them again.
#pragma once

#include <algorithm>
#include <span>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "protocols/reconcile/items.hpp"
#include "protocols/sync/messages.hpp"

namespace rejoin::sync_detail {

// `known` is sorted.
[[nodiscard]] inline bool is_known(const std::vector<std::uint64_t>& known, const Record& record) {
  return !known.empty() && std::ranges::binary_search(known, reconcile::digest_of(record));
}

class Received {
 public:
  static constexpr std::size_t kDigestsMax = 512;  // in a request

  void add(const Record& record) { digests_[record.key] = reconcile::digest_of(record); }

  // Sets `known` and `until` for at most `limit` keys that follow `after`.
  void describe(FetchRequest& request, std::size_t limit) const {
    auto at = digests_.upper_bound(request.after);
    for (; at != digests_.end() && request.known.size() < limit; ++at)
      request.known.push_back(at->second);
    if (at != digests_.end()) request.until = std::prev(at)->first;
    algo::stable_sort(request.known);
  }

  [[nodiscard]] std::vector<std::uint64_t> digests_of(std::span<const Key> keys) const {
    std::vector<std::uint64_t> out;
    for (const Key& key : keys) {
      if (const auto at = digests_.find(key); at != digests_.end()) out.push_back(at->second);
    }
    algo::stable_sort(out);
    return out;
  }

 private:
  TreeMap<Key, std::uint64_t> digests_;
};

}  // namespace rejoin::sync_detail
