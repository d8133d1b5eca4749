// Set reconciliation by a rateless IBLT (sketch.hpp). One side asks for the other's coded symbols
// in batches, subtracts its own, and peels off pure symbols until symbol 0 is empty.
//
// Invariants:
// 1. Each side encodes a snapshot, and the result is exactly the difference between the two. Writes
//    during the exchange do not affect it.
// 2. Symbols of different snapshots are never mixed. If the responder has lost its snapshot, the
//    exchange starts again, at most kRestartsMax times.
// 3. The exchange ends. It fails after too many restarts, or if the symbols do not decode although
//    there are four times as many as items. The caller must then compare in another way.
// 4. A rejected message changes nothing.
//
// Not here: timeouts, and how long a responder keeps its snapshot.
#pragma once

#include <cstdint>
#include <vector>

#include <tl/expected.hpp>

#include "model/random.hpp"
#include "protocols/reconcile/sketch.hpp"

namespace rejoin::reconcile {

struct SymbolOptions {
  static constexpr std::uint32_t kBatchMax = 16'384;

  std::uint32_t batch = 16;  // 1 or more
  Share growth{500'000};     // a request asks for this share of the symbols so far, if that is more
};

struct SymbolRequest {
  std::uint32_t number = 0;  // in its exchange
  std::uint32_t first = 0;   // index
  std::uint32_t count = 0;   // 1 to kBatchMax
  REJOIN_FIELDS(number, first, count)
};

struct SymbolAnswer {
  std::uint32_t number = 0;
  std::uint64_t snapshot = 0;  // the checksum of its symbol 0
  // As many as were asked for, or none if this snapshot has not sent the earlier ones.
  std::vector<CodedSymbol> symbols;
  REJOIN_FIELDS(number, snapshot, symbols)
};

[[nodiscard]] bool well_formed(const SymbolRequest& request);

class SymbolEncoder {
 public:
  explicit SymbolEncoder(const OrderedReplica& mine) : sketch_(mine, kAdded) {}

  // The request is well formed.
  [[nodiscard]] SymbolAnswer answer(const SymbolRequest& request);

 private:
  Sketch sketch_;
  std::uint32_t sent_ = 0;
};

class SymbolExchange {
 public:
  static constexpr std::uint32_t kRestartsMax = 2;
  enum class State : std::uint8_t { open, done, failed };

  SymbolExchange(const OrderedReplica& mine, const SymbolOptions& options);

  // The request to send while the exchange is open. It may be sent again.
  [[nodiscard]] SymbolRequest request() const;
  [[nodiscard]] tl::expected<State, Refusal> on_answer(const OrderedReplica& mine,
                                                       const SymbolAnswer& answer);

  // Complete when done.
  [[nodiscard]] const Differences& result() const { return result_; }

 private:
  [[nodiscard]] State restart(const OrderedReplica& mine);
  [[nodiscard]] State decode(const std::vector<CodedSymbol>& symbols);
  [[nodiscard]] bool peel(std::uint32_t index);
  [[nodiscard]] State finish();

  SymbolOptions options_;
  State state_ = State::open;
  std::uint32_t number_ = 0;
  std::uint32_t restarts_ = 0;
  std::uint64_t snapshot_ = 0;
  std::uint32_t received_ = 0;
  std::uint64_t limit_ = 0;  // of received_
  Sketch sketch_;            // below received_: their symbols minus ours, minus the decoded items
  std::vector<Item> only_here_;
  std::vector<Item> only_there_;
  Differences result_;
};

}  // namespace rejoin::reconcile
