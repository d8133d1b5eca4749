#include "protocols/reconcile/range_exchange.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <utility>

#include "model/check.hpp"

namespace rejoin::reconcile {

namespace range_detail {
namespace {

// A request is closed when it has this many ranges or items, and an answer splits a listed range
// instead of naming more keys than this.
constexpr std::size_t kRequestRanges = 1024;
constexpr std::size_t kMessageItems = 4096;

std::vector<Item> items_of(const OrderedReplica& replica, const KeyRange& range) {
  std::vector<Item> items = replica.first(range, std::numeric_limits<std::size_t>::max());
  // A store reads "after the empty key" as "from the start".
  if (!items.empty() && !range.contains(items.front().key)) items.erase(items.begin());
  return items;
}

// As in Negentropy: a hash of the sum of the items and of their number.
Hash128 range_fingerprint(std::span<const Item> items) {
  SetDigest digest;
  for (const Item& item : items) {
    digest.add(item_hash(hash128(as_bytes(item.key)), item.fingerprint, 0));
  }
  Bytes bytes;
  append_hash(bytes, digest.sum());
  append_hash(bytes, {.high = 0, .low = items.size()});
  return hash128(bytes);
}

// A short key with before <= key < next.
Key bound_between(const Key& before, const Key& next) {
  const auto differs = std::mismatch(before.begin(), before.end(), next.begin(), next.end()).second;
  const auto length = static_cast<std::size_t>(differs - next.begin()) + 1;
  return length < next.size() ? next.substr(0, length) : before;
}

KeyRange range_at(const RangeList& list, std::size_t n) {
  KeyRange range;
  if (n > 0) range.after = list.bounds[n - 1];
  if (n < list.bounds.size()) range.last = list.bounds[n];
  return range;
}

std::size_t index_of(const RangeList& list, const Key& key) {
  const auto at = std::lower_bound(list.bounds.begin(), list.bounds.end(), key);
  return static_cast<std::size_t>(at - list.bounds.begin());
}

RangeMode mode_of(const RangeList& list, const Key& key) {
  return list.modes[index_of(list, key)];
}

bool ascend(const std::vector<Key>& keys) {
  return std::adjacent_find(keys.begin(), keys.end(), std::greater_equal<>()) == keys.end();
}

bool has(const std::vector<Key>& keys, const Key& key) {
  return std::binary_search(keys.begin(), keys.end(), key);
}

std::optional<Refusal> check_list(const RangeList& list) {
  if (list.modes.size() != list.bounds.size() + 1) return Refusal::bad_counts;
  std::size_t fingerprints = 0;
  for (const RangeMode mode : list.modes) {
    if (mode > RangeMode::list) return Refusal::bad_shape;
    if (mode == RangeMode::fingerprint) ++fingerprints;
  }
  if (list.fingerprints.size() != fingerprints * kHashBytes || !list.items.consistent()) {
    return Refusal::bad_counts;
  }
  if (!ascend(list.bounds)) return Refusal::bad_bounds;
  if (!list.items.ascends()) return Refusal::bad_keys;
  for (const Key& key : list.items.keys) {
    if (mode_of(list, key) != RangeMode::list) return Refusal::bad_keys;
  }
  return std::nullopt;
}

// Each range of the answer must lie within one range of the request.
std::optional<Refusal> check_ranges(const RangeRequest& request, const RangeList& list) {
  const RangeList& asked = request.ranges;
  if (list.modes.size() > asked.modes.size() * request.options.buckets) return Refusal::bad_counts;
  for (std::size_t n = 0; n < list.modes.size(); ++n) {
    if (list.modes[n] == RangeMode::skip) continue;
    if (request.is_last && list.modes[n] == RangeMode::fingerprint) return Refusal::bad_level;
    const std::size_t parent =
        n < list.bounds.size() ? index_of(asked, list.bounds[n]) : asked.bounds.size();
    const bool starts_before =
        parent > 0 && (n == 0 || list.bounds[n - 1] < asked.bounds[parent - 1]);
    if (asked.modes[parent] == RangeMode::skip || starts_before) return Refusal::bad_bounds;
  }
  return std::nullopt;
}

std::optional<Refusal> check_answer(const RangeRequest& request, const RangeAnswer& answer) {
  if (const auto refusal = check_list(answer.ranges)) return refusal;
  if (const auto refusal = check_ranges(request, answer.ranges)) return refusal;
  for (const auto* keys : {&answer.extra, &answer.absent, &answer.different}) {
    if (!ascend(*keys)) return Refusal::bad_keys;
    for (const Key& key : *keys) {
      const bool is_settled = mode_of(request.ranges, key) == RangeMode::list &&
                              mode_of(answer.ranges, key) == RangeMode::skip;
      const bool was_sent = has(request.ranges.items.keys, key);
      if (!is_settled || was_sent == (keys == &answer.extra)) return Refusal::bad_keys;
      if (keys == &answer.absent && has(answer.different, key)) return Refusal::bad_keys;
    }
  }
  return std::nullopt;
}

// Reads the ranges of a valid list that are not skipped, in order.
class ListReader {
 public:
  explicit ListReader(const RangeList& list) : list_(list) {}

  [[nodiscard]] bool next() {
    while (next_ < list_.modes.size() && list_.modes[next_] == RangeMode::skip) ++next_;
    if (next_ == list_.modes.size()) return false;
    range = range_at(list_, next_);
    is_list = list_.modes[next_++] == RangeMode::list;
    if (!is_list) fingerprint = hash_at(list_.fingerprints, fingerprints_++);
    items.clear();
    while (items_ < list_.items.size() && range.contains(list_.items.keys[items_])) {
      items.push_back(list_.items.at(items_++));
    }
    return true;
  }

  KeyRange range;
  bool is_list = false;
  Hash128 fingerprint;
  std::vector<Item> items;

 private:
  const RangeList& list_;
  std::size_t next_ = 0;
  std::size_t fingerprints_ = 0;
  std::size_t items_ = 0;
};

// Takes disjoint ranges in ascending order, and skips the gaps between them.
class ListWriter {
 public:
  void list(const KeyRange& range, std::span<const Item> items) {
    add(range, RangeMode::list);
    for (const Item& item : items) list_.items.push_back(item);
  }

  void split(const KeyRange& range, std::span<const Item> items, const RangeOptions& options) {
    if (items.size() < options.list_below) return list(range, items);
    KeyRange bucket{.after = range.after, .last = std::nullopt};
    for (std::size_t left = options.buckets; left > 0; --left) {
      const std::size_t size = (items.size() + left - 1) / left;
      bucket.last = left == 1 ? range.last : bound_between(items[size - 1].key, items[size].key);
      add(bucket, RangeMode::fingerprint);
      append_hash(list_.fingerprints, range_fingerprint(items.first(size)));
      items = items.subspan(size);
      bucket.after = bucket.last;
    }
  }

  [[nodiscard]] bool empty() const { return list_.modes.empty(); }
  [[nodiscard]] bool full() const {
    return list_.modes.size() >= kRequestRanges || list_.items.size() >= kMessageItems;
  }
  [[nodiscard]] RangeList take() {
    if (list_.modes.size() == list_.bounds.size()) list_.modes.push_back(RangeMode::skip);
    return std::exchange(list_, {});
  }

 private:
  void add(const KeyRange& range, RangeMode mode) {
    if (range.after && (list_.bounds.empty() || list_.bounds.back() != *range.after)) {
      list_.modes.push_back(RangeMode::skip);
      list_.bounds.push_back(*range.after);
    }
    list_.modes.push_back(mode);
    if (range.last) list_.bounds.push_back(*range.last);
  }

  RangeList list_;
};

void append_keys(std::vector<Key>& to, const std::vector<Key>& keys) {
  to.insert(to.end(), keys.begin(), keys.end());
}

}  // namespace
}  // namespace range_detail

tl::expected<RangeAnswer, Refusal> answer(const OrderedReplica& mine, const RangeRequest& request) {
  using namespace range_detail;
  if (!request.options.valid()) return tl::unexpected(Refusal::bad_shape);
  if (const auto refusal = check_list(request.ranges)) return tl::unexpected(*refusal);
  if (request.ranges.modes.size() > kRequestRanges + RangeOptions::kBucketsMax + 1) {
    return tl::unexpected(Refusal::bad_counts);
  }
  ListWriter out;
  Differences found;
  for (ListReader in(request.ranges); in.next();) {
    const std::vector<Item> items = items_of(mine, in.range);
    if (in.is_list) {
      const bool fits = items.size() < request.options.list_below ||
                        found.size() + items.size() <= std::min(kMessageItems, mine.page_items);
      if (fits || request.is_last) {
        compare(items, in.items, found);
        continue;
      }
    } else if (range_fingerprint(items) == in.fingerprint) {
      continue;
    }
    if (request.is_last) {
      out.list(in.range, items);
    } else {
      out.split(in.range, items, request.options);
    }
  }
  return RangeAnswer{.number = request.number,
                     .ranges = out.take(),
                     .extra = std::move(found.missing_there),
                     .absent = std::move(found.missing_here),
                     .different = std::move(found.different)};
}

RangeExchange::RangeExchange(const RangeOptions& options) : options_(options) {
  CHECK_THAT(options_.valid());
}

std::vector<RangeRequest> RangeExchange::start(const OrderedReplica& mine, std::uint32_t scale) {
  CHECK_THAT(number_ == 0);
  range_detail::ListWriter out;
  std::uint64_t ranges = options_.buckets;
  while (ranges < scale) ranges *= options_.buckets;
  const auto buckets = static_cast<std::uint32_t>(ranges / scale);
  out.split({}, range_detail::items_of(mine, {}),
            {.buckets = buckets, .list_below = std::max(buckets, options_.list_below / scale)});
  enqueue(out.take(), 1);
  return fill_window();
}

tl::expected<std::vector<RangeRequest>, Refusal> RangeExchange::on_answer(
    const OrderedReplica& mine, const RangeAnswer& answer) {
  using namespace range_detail;
  const auto at = open_.find(answer.number);
  if (at == open_.end() || answer.number >= sent_) return tl::unexpected(Refusal::not_asked);
  if (const auto refusal = check_answer(at->second.request, answer)) {
    return tl::unexpected(*refusal);
  }
  const std::uint32_t round = at->second.round + 1;
  open_.erase(at);
  --in_flight_;
  append_keys(result_.missing_here, answer.extra);
  append_keys(result_.missing_there, answer.absent);
  append_keys(result_.different, answer.different);
  ListWriter out;
  for (ListReader in(answer.ranges); in.next();) {
    const std::vector<Item> items = items_of(mine, in.range);
    if (in.is_list) {
      compare(items, in.items, result_);
    } else if (range_fingerprint(items) != in.fingerprint) {
      out.split(in.range, items, options_);
      if (out.full()) enqueue(out.take(), round);
    }
  }
  if (!out.empty()) enqueue(out.take(), round);
  if (done()) sort_keys(result_);
  return fill_window();
}

std::vector<RangeRequest> RangeExchange::resend() const {
  std::vector<RangeRequest> out;
  for (const auto& [number, open] : open_) {
    if (number >= sent_) break;
    out.push_back(open.request);
  }
  return out;
}

void RangeExchange::enqueue(RangeList ranges, std::uint32_t round) {
  rounds_ = std::max(rounds_, round);
  open_[number_] = {.request = {.number = number_,
                                .options = options_,
                                .is_last = round >= kRoundsMax,
                                .ranges = std::move(ranges)},
                    .round = round};
  ++number_;
}

std::vector<RangeRequest> RangeExchange::fill_window() {
  std::vector<RangeRequest> out;
  for (; sent_ < number_ && in_flight_ < kWindow; ++in_flight_) {
    out.push_back(open_.at(sent_++).request);
  }
  return out;
}

}  // namespace rejoin::reconcile
