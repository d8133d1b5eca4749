#include "protocols/reconcile/sketch.hpp"

#include <algorithm>

#include "model/check.hpp"
#include "model/random.hpp"

namespace rejoin::reconcile {

namespace sketch_detail {
namespace {

// Ends each source symbol, so that a key may end in zeros.
constexpr std::uint8_t kEndMark = 1;

void sum_into(CodedSymbol& symbol, ByteView bytes, std::uint64_t checksum, std::uint32_t count) {
  Bytes& sum = symbol.sum;
  if (sum.size() < bytes.size()) sum.resize(bytes.size());
  std::uint8_t* const out = sum.data();
  for (std::size_t i = 0; i < bytes.size(); ++i) out[i] ^= bytes[i];
  while (!sum.empty() && sum.back() == 0) sum.pop_back();
  symbol.checksum ^= checksum;
  symbol.count += count;
}

}  // namespace
}  // namespace sketch_detail

// The paper samples the gap by inverting its distribution: ceil((i + 1.5) * (u^-1/2 - 1)) for a
// uniform u in (0, 1]. The larger of two uniform numbers has the distribution of u^1/2, and costs
// far less than an integer square root. `root` is in units of 2^-32.
std::uint32_t next_symbol(std::uint64_t hash, std::uint32_t index) {
  CHECK_THAT(index < kSymbolsMax);
  constexpr std::uint64_t kOne = 1ULL << 32U;
  const std::uint64_t random = mix(mix(hash, index), hash);
  const std::uint64_t root = std::max(random >> 32U, random % kOne) + 1;
  const std::uint64_t scaled = (2 * std::uint64_t{index} + 3) * (kOne - root);
  const std::uint64_t gap = std::max<std::uint64_t>((scaled + 2 * root - 1) / (2 * root), 1);
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(index + gap, kSymbolsMax));
}

std::optional<Item> pure_item(const CodedSymbol& symbol) {
  if (symbol.count != kAdded && symbol.count != kSubtracted) return std::nullopt;
  const Bytes& sum = symbol.sum;
  if (sum.size() <= kHashBytes || sum.back() != sketch_detail::kEndMark) return std::nullopt;
  if (hash64(sum) != symbol.checksum) return std::nullopt;
  return Item{Key(sum.begin() + kHashBytes, sum.end() - 1), {hash_at(sum, 0)}};
}

Sketch::Sketch(const OrderedReplica& replica, std::uint32_t sign) {
  for (KeyRange rest;;) {
    const std::vector<Item> items = replica.first(rest, replica.page_items);
    for (const Item& item : items) add(item, sign, nullptr);
    if (items.size() < replica.page_items) break;
    rest.after = items.back().key;
  }
}

void Sketch::add(const Item& item, std::uint32_t sign, std::vector<std::uint32_t>* changed) {
  const std::size_t offset = bytes_.size();
  append_hash(bytes_, item.fingerprint.hash);
  bytes_.insert(bytes_.end(), item.key.begin(), item.key.end());
  bytes_.push_back(sketch_detail::kEndMark);
  const ByteView bytes = ByteView(bytes_).subspan(offset);
  sources_.push_back({.hash = hash64(bytes),
                      .offset = offset,
                      .size = static_cast<std::uint32_t>(bytes.size()),
                      .sign = sign,
                      .next = 0});
  spread(sources_.back(), changed);
}

void Sketch::add_symbol(std::uint32_t index, const CodedSymbol& symbol) {
  (void)at(index);
  sketch_detail::sum_into(symbols_[index], symbol.sum, symbol.checksum, symbol.count);
}

// The paper keeps the items in a heap, ordered by their next symbol. Doubling the number of symbols
// in one pass over the items costs about one extra step for each, and reads memory in order.
const CodedSymbol& Sketch::at(std::uint32_t index) {
  CHECK_THAT(index < kSymbolsMax);
  if (index >= symbols_.size()) {
    symbols_.resize(std::min(2 * index + 1, kSymbolsMax));
    for (Source& source : sources_) spread(source, nullptr);
  }
  return symbols_[index];
}

void Sketch::spread(Source& source, std::vector<std::uint32_t>* changed) {
  const ByteView bytes = ByteView(bytes_).subspan(source.offset, source.size);
  for (; source.next < symbols_.size(); source.next = next_symbol(source.hash, source.next)) {
    sketch_detail::sum_into(symbols_[source.next], bytes, source.hash, source.sign);
    if (changed != nullptr) changed->push_back(source.next);
  }
}

}  // namespace rejoin::reconcile
