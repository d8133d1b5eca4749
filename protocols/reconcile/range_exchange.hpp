// Range-based set reconciliation (Meyer, "Range-Based Set Reconciliation", 2023), with the
// parameters of Negentropy. The sides take turns: each compares the fingerprints of the ranges that
// it receives with its own, and splits those that differ into buckets of equal size. A range with
// few items is sent as a list, which settles it.
//
// Invariants:
// 1. Without concurrent writes, the result names exactly the keys that differ. With them, it names
//    at least each key that differed all along, and no key that was equal all along.
// 2. Open ranges are disjoint, so each level of the recursion reads an item at most once.
// 3. The responder keeps no state, so any request can be sent again.
// 4. A range is split in at most kRoundsMax round trips and is then listed, however large it is.
//    So the exchange ends even if writes keep filling a range.
// 5. A rejected message changes nothing.
//
// Items are ordered by key, where Negentropy orders them by timestamp. As in Meyer's protocol, the
// answer to a list has only the differences. Not here: timeouts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include <tl/expected.hpp>

#include "model/tree_map.hpp"
#include "protocols/reconcile/digest_list.hpp"
#include "protocols/reconcile/items.hpp"

namespace rejoin::reconcile {

struct RangeOptions {
  static constexpr std::uint32_t kBucketsMax = 256;
  static constexpr std::uint32_t kListBelowMax = 1024;

  std::uint32_t buckets = 16;     // 2 or more
  std::uint32_t list_below = 32;  // at least `buckets`, so that no bucket is empty

  [[nodiscard]] bool valid() const {
    return buckets >= 2 && buckets <= kBucketsMax && list_below >= buckets &&
           list_below <= kListBelowMax;
  }
  REJOIN_FIELDS(buckets, list_below)
};

enum class RangeMode : std::uint8_t { skip, fingerprint, list };

// Consecutive ranges that cover all keys, by columns.
struct RangeList {
  std::vector<RangeMode> modes;  // one or more
  std::vector<Key> bounds;       // the inclusive end of each range but the last; they ascend
  Bytes fingerprints;            // kHashBytes for each range of that mode
  ItemList items;                // of all listed ranges; they ascend
  REJOIN_FIELDS(modes, bounds, fingerprints, items)
};

struct RangeRequest {
  std::uint32_t number = 0;  // in its exchange
  RangeOptions options;
  bool is_last = false;  // the answer must list, and not split
  RangeList ranges;
  REJOIN_FIELDS(number, options, is_last, ranges)
};

struct RangeAnswer {
  std::uint32_t number = 0;
  RangeList ranges;  // the parts of the request that are not settled
  // The differences in the ranges that the request listed, as in a DigestListAnswer.
  std::vector<Key> extra;
  std::vector<Key> absent;
  std::vector<Key> different;
  REJOIN_FIELDS(number, ranges, extra, absent, different)
};

[[nodiscard]] tl::expected<RangeAnswer, Refusal> answer(const OrderedReplica& mine,
                                                        const RangeRequest& request);

class RangeExchange {
 public:
  static constexpr std::uint32_t kRoundsMax = 16;
  static constexpr std::size_t kWindow = 16;  // unanswered requests

  explicit RangeExchange(const RangeOptions& options);

  // Call it once, first. It and on_answer return the requests to send.
  // A sample of one in `scale` items starts with ranges of a size that all items would reach.
  [[nodiscard]] std::vector<RangeRequest> start(const OrderedReplica& mine,
                                                std::uint32_t scale = 1);
  [[nodiscard]] tl::expected<std::vector<RangeRequest>, Refusal> on_answer(
      const OrderedReplica& mine, const RangeAnswer& answer);
  // All unanswered requests.
  [[nodiscard]] std::vector<RangeRequest> resend() const;

  [[nodiscard]] bool done() const { return number_ != 0 && open_.empty(); }
  // The depth of the recursion, in round trips.
  [[nodiscard]] std::uint32_t rounds() const { return rounds_; }
  // Complete when done.
  [[nodiscard]] const Differences& result() const { return result_; }

 private:
  struct Open {
    RangeRequest request;
    std::uint32_t round = 0;
  };

  void enqueue(RangeList ranges, std::uint32_t round);
  [[nodiscard]] std::vector<RangeRequest> fill_window();

  RangeOptions options_;
  std::uint32_t number_ = 0;  // of the next request
  std::uint32_t sent_ = 0;    // requests with lower numbers were sent
  std::size_t in_flight_ = 0;
  std::uint32_t rounds_ = 0;
  TreeMap<std::uint32_t, Open> open_;
  Differences result_;
};

}  // namespace rejoin::reconcile
