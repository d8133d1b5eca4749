#include "protocols/reconcile/leaf_index.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>

namespace rejoin::reconcile {

namespace {

constexpr std::size_t kLeafBytes = 4;

// Big-endian: what ascends as bytes ascends by leaf.
std::array<char, kLeafBytes> leaf_bytes(std::uint32_t leaf) {
  return {static_cast<char>(leaf >> 24U), static_cast<char>(leaf >> 16U),
          static_cast<char>(leaf >> 8U), static_cast<char>(leaf)};
}

std::string place_of(std::uint32_t leaf, std::string_view key) {
  const auto first = leaf_bytes(leaf);
  std::string place;
  place.reserve(kLeafBytes + key.size());
  place.append(first.begin(), first.end());
  place.append(key);
  return place;
}

std::optional<Fingerprint> fingerprint_at(const PackedMap& items, std::string_view place) {
  const std::optional<ByteView> bytes = items.find(place);
  if (!bytes) return std::nullopt;
  return Fingerprint{hash_at(*bytes, 0)};
}

}  // namespace

void LeafIndex::put(std::string_view key, const Fingerprint& fingerprint) {
  const std::uint32_t leaf = tree_.leaf_of(key);
  tree_.prefetch(leaf);
  put(leaf, key, fingerprint);
}

void LeafIndex::put(std::uint32_t leaf, std::string_view key, const Fingerprint& fingerprint) {
  const std::string place = place_of(leaf, key);
  tree_.update(key, fingerprint_at(items_, place), fingerprint);
  Bytes bytes;
  bytes.reserve(kHashBytes);
  append_hash(bytes, fingerprint.hash);
  items_.put(place, bytes);
}

void LeafIndex::erase(std::string_view key) {
  const std::string place = place_of(tree_.leaf_of(key), key);
  const std::optional<Fingerprint> before = fingerprint_at(items_, place);
  if (!before) return;
  tree_.update(key, before, std::nullopt);
  items_.erase(place);
}

void LeafIndex::clear() {
  items_.clear();
  tree_.clear();
}

// In the order of leaves, every item is appended to the map, and the tree's size is known.
void LeafIndex::rebuild(std::span<const Item> items) {
  clear();
  std::vector<std::pair<std::uint32_t, std::size_t>> order;  // leaf, position
  order.reserve(items.size());
  for (const Item& item : items) order.emplace_back(tree_.leaf_of(item.key), order.size());
  // Positions are distinct: no ties.
  std::ranges::sort(order);
  std::size_t nodes = 0;
  for (std::size_t i = 0; i < order.size(); ++i) {
    for (std::uint32_t level = 1; level <= tree_.shape().depth; ++level) {
      const std::uint32_t node = tree_.ancestor(order[i].first, level);
      if (i == 0 || node != tree_.ancestor(order[i - 1].first, level)) ++nodes;
    }
  }
  tree_.reserve(nodes);
  for (const auto& [leaf, position] : order) {
    put(leaf, items[position].key, items[position].fingerprint);
  }
}

void LeafIndex::list(std::span<const LeafRange> ranges, std::vector<Item>& out) const {
  for (const LeafRange& range : ranges) {
    const auto last = leaf_bytes(range.last);
    const std::string_view end(last.data(), last.size());
    items_.visit(place_of(range.first, {}), [&](std::string_view place, ByteView fingerprint) {
      if (place.substr(0, kLeafBytes) > end) return false;
      out.push_back({Key(place.substr(kLeafBytes)), {hash_at(fingerprint, 0)}});
      return true;
    });
  }
}

}  // namespace rejoin::reconcile
