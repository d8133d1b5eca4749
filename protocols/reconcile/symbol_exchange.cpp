#include "protocols/reconcile/symbol_exchange.hpp"

#include <algorithm>

#include "model/check.hpp"

namespace rejoin::reconcile {

bool well_formed(const SymbolRequest& request) {
  return request.count >= 1 && request.count <= SymbolOptions::kBatchMax &&
         request.first <= kSymbolsMax - request.count;
}

SymbolAnswer SymbolEncoder::answer(const SymbolRequest& request) {
  CHECK_THAT(well_formed(request));
  SymbolAnswer out{.number = request.number, .snapshot = sketch_.at(0).checksum, .symbols = {}};
  if (request.first > sent_) return out;
  const std::uint32_t end = request.first + request.count;
  for (std::uint32_t index = request.first; index < end; ++index) {
    out.symbols.push_back(sketch_.at(index));
  }
  sent_ = std::max(sent_, end);
  return out;
}

SymbolExchange::SymbolExchange(const OrderedReplica& mine, const SymbolOptions& options)
    : options_(options), sketch_(mine, kSubtracted) {
  CHECK_THAT(options.batch >= 1 && options.batch <= SymbolOptions::kBatchMax);
}

SymbolRequest SymbolExchange::request() const {
  const std::uint64_t grown = std::uint64_t{received_} * options_.growth.ppm / 1'000'000;
  const auto count = std::clamp<std::uint64_t>(grown, options_.batch, SymbolOptions::kBatchMax);
  return {.number = number_, .first = received_, .count = static_cast<std::uint32_t>(count)};
}

tl::expected<SymbolExchange::State, Refusal> SymbolExchange::on_answer(const OrderedReplica& mine,
                                                                       const SymbolAnswer& answer) {
  if (state_ != State::open || answer.number != number_) return tl::unexpected(Refusal::not_asked);
  const bool is_lost = answer.symbols.empty() && received_ > 0;
  if (!is_lost && answer.symbols.size() != request().count) {
    return tl::unexpected(Refusal::bad_counts);
  }
  if (received_ == 0) {
    const CodedSymbol& all = answer.symbols.front();
    if (all.checksum != answer.snapshot) return tl::unexpected(Refusal::bad_shape);
    snapshot_ = answer.snapshot;
    // The slack is for small differences, where the number of symbols has a long tail.
    constexpr std::uint64_t kSlack = 256;
    limit_ = std::min<std::uint64_t>(4 * (std::uint64_t{all.count} + sketch_.item_count()) + kSlack,
                                     kSymbolsMax - SymbolOptions::kBatchMax);
  }
  ++number_;
  state_ = is_lost || answer.snapshot != snapshot_ ? restart(mine) : decode(answer.symbols);
  return state_;
}

SymbolExchange::State SymbolExchange::restart(const OrderedReplica& mine) {
  if (++restarts_ > kRestartsMax) return State::failed;
  received_ = 0;
  sketch_ = Sketch(mine, kSubtracted);
  only_here_.clear();
  only_there_.clear();
  return State::open;
}

SymbolExchange::State SymbolExchange::decode(const std::vector<CodedSymbol>& symbols) {
  for (const CodedSymbol& symbol : symbols) {
    const std::uint32_t index = received_++;
    sketch_.add_symbol(index, symbol);
    if (!peel(index)) return State::failed;
    if (sketch_.at(0).empty()) return finish();
  }
  return received_ < limit_ ? State::open : State::failed;
}

// False if the symbols belong to no set: each decoded item empties a symbol for good, so there
// cannot be more items than symbols.
bool SymbolExchange::peel(std::uint32_t index) {
  for (std::vector<std::uint32_t> changed = {index}; !changed.empty();) {
    const std::uint32_t next = changed.back();
    changed.pop_back();
    if (next >= received_) continue;
    const CodedSymbol& symbol = sketch_.at(next);
    const std::optional<Item> item = pure_item(symbol);
    if (!item) continue;
    if (only_here_.size() + only_there_.size() == received_) return false;
    const bool is_theirs = symbol.count == kAdded;
    (is_theirs ? only_there_ : only_here_).push_back(*item);
    sketch_.add(*item, is_theirs ? kSubtracted : kAdded, &changed);
  }
  return true;
}

SymbolExchange::State SymbolExchange::finish() {
  for (std::vector<Item>* items : {&only_here_, &only_there_}) {
    sort_by_key(*items);
    const auto same_key = [](const Item& a, const Item& b) { return a.key == b.key; };
    if (std::adjacent_find(items->begin(), items->end(), same_key) != items->end()) {
      return State::failed;
    }
  }
  compare(only_here_, only_there_, result_);
  return State::done;
}

}  // namespace rejoin::reconcile
