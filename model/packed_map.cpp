#include "model/packed_map.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <functional>
#include <iterator>
#include <utility>

#include "model/fields.hpp"

namespace rejoin {

namespace {

// 7 bits a byte, the last one below 128.
constexpr std::size_t kSizeBytesMax = 10;

std::uint8_t* write_size(std::uint8_t* out, std::size_t size) {
  for (; size >= 0x80; size >>= 7U) *out++ = static_cast<std::uint8_t>(size | 0x80U);
  *out++ = static_cast<std::uint8_t>(size);
  return out;
}

std::size_t read_size(const std::uint8_t*& at) {
  std::size_t size = *at & 0x7FU;
  for (unsigned shift = 7; (*at++ & 0x80U) != 0; shift += 7) {
    size |= static_cast<std::size_t>(*at & 0x7FU) << shift;
  }
  return size;
}

std::string_view as_text(ByteView bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

// Gives the page room for so many bytes, and not much more.
void fit(Bytes& page, std::size_t bytes) {
  if (bytes <= page.capacity() && page.capacity() - bytes <= PackedMap::kSlackBytes) return;
  Bytes fitting;
  // Up to a multiple, so that pages that grow leave behind what others can use.
  fitting.reserve((bytes / PackedMap::kSlackBytes + 1) * PackedMap::kSlackBytes);
  fitting.assign(page.begin(), page.end());
  page = std::move(fitting);
}

using Prefix = std::pair<std::uint64_t, std::uint64_t>;

// The 8 bytes from `at` on as a big-endian number, with zeros in place of all but `count`.
REJOIN_INLINE inline std::uint64_t leading_bytes(const std::uint8_t* at, std::size_t count) {
  std::uint64_t word = 0;
  std::memcpy(&word, at, sizeof word);
  if constexpr (std::endian::native == std::endian::little) word = __builtin_bswap64(word);
  return count >= 8 ? word : word & ~(~std::uint64_t{0} >> (8 * count));
}

// 16 bytes must be readable.
REJOIN_INLINE inline Prefix prefix_at(const std::uint8_t* key, std::size_t size) {
  return {leading_bytes(key, size), size > 8 ? leading_bytes(key + 8, size - 8) : 0};
}

REJOIN_INLINE inline Prefix prefix_of(std::string_view key) {
  const auto* const bytes = reinterpret_cast<const std::uint8_t*>(key.data());
  if (key.size() >= sizeof(Prefix)) return prefix_at(bytes, key.size());
  // Without a padded copy, which the processor could not read before it has been stored.
  if (key.size() > 8) {
    const std::uint64_t last = leading_bytes(bytes + key.size() - 8, 8);
    return {leading_bytes(bytes, 8), last << (8 * (sizeof(Prefix) - key.size()))};
  }
  std::uint64_t word = 0;
#pragma GCC unroll 8
  for (std::size_t i = 0; i < key.size(); ++i) word |= std::uint64_t{bytes[i]} << (56 - 8 * i);
  return {word, 0};
}

// A search would fetch one cache line after the other.
template <class T>
REJOIN_INLINE inline void prefetch(const std::vector<T>& items) {
  constexpr std::size_t kLineBytes = 64;
  const std::size_t bytes = std::min(items.size() * sizeof(T), PackedMap::kPageBytes);
  for (std::size_t line = 0; line < bytes; line += kLineBytes) {
    __builtin_prefetch(reinterpret_cast<const char*>(items.data()) + line);
  }
}

template <class T>
auto iterator_at(std::vector<T>& items, std::size_t index) {
  return items.begin() + static_cast<std::ptrdiff_t>(index);
}

}  // namespace

std::optional<ByteView> PackedMap::find(std::string_view key) const {
  if (empty()) return std::nullopt;
  const Place place = place_of(key);
  if (!place.found) return std::nullopt;
  return entry_at(groups_[place.group].content[place.page].content, place.at).value;
}

bool PackedMap::put(std::string_view key, ByteView value) {
  const Place place = empty() ? Place{} : place_of(key);
  if (empty()) groups_.emplace_back().content.emplace_back();
  Bytes& page = groups_[place.group].content[place.page].content;
  replace(page, place.at, place.found ? entry_at(page, place.at).end : place.at, key, value);
  if (!place.found) ++size_;
  if (!place.found) highest_ = std::max(highest_, prefix_of(key));
  if (!place.found && place.at == 0) note_first_key(place);
  if (page.size() > kPageBytes) split(place);
  return !place.found;
}

bool PackedMap::erase(std::string_view key) {
  Place place = empty() ? Place{} : place_of(key);
  if (!place.found) return false;
  Group& group = groups_[place.group].content;
  Bytes& page = group[place.page].content;
  page.erase(iterator_at(page, place.at), iterator_at(page, entry_at(page, place.at).end));
  --size_;
  if (page.empty()) {
    group.erase(iterator_at(group, place.page));
    place.page = 0;
  } else {
    fit(page, page.size());
  }
  if (group.empty()) {
    groups_.erase(iterator_at(groups_, place.group));
  } else if (place.at == 0) {
    note_first_key(place);
  }
  return true;
}

void PackedMap::clear() {
  *this = {};
}

void PackedMap::note_first_key(const Place& place) {
  Child<Group>& group = groups_[place.group];
  Child<Bytes>& page = group.content[place.page];
  page.first = prefix_of(entry_at(page.content, 0).key);
  group.first = group.content.front().first;
}

[[gnu::flatten]] PackedMap::Place PackedMap::place_of(std::string_view key) const {
  const Prefix wanted = prefix_of(key);
  if (wanted > highest_) {
    const Group& last = groups_.back().content;
    return {.group = groups_.size() - 1, .page = last.size() - 1, .at = last.back().content.size()};
  }
  // The last child that begins at or below the key, or else the first.
  const auto child_of = [&](const auto& children, const auto& first_page) {
    prefetch(children);
    const auto after =
        std::partition_point(children.begin() + 1, children.end(), [&](const auto& child) {
          if (child.first != wanted) return child.first < wanted;
          return entry_at(first_page(child.content), 0).key <= key;
        });
    return static_cast<std::size_t>(after - children.begin() - 1);
  };
  Place out;
  out.group = child_of(groups_, [](const Group& its) -> auto& { return its.front().content; });
  const Group& group = groups_[out.group].content;
  out.page = child_of(group, std::identity{});
  const Bytes& page = group[out.page].content;
  prefetch(page);
  const std::size_t size = page.size();
  std::size_t at = 0;
  while (at < size) {
    const std::uint8_t* const head = page.data() + at;
    const bool is_short = at + 2 + sizeof(Prefix) <= size && (head[0] | head[1]) < 0x80;
    if (is_short && prefix_at(head + 2, head[0]) < wanted) {
      at += std::size_t{2} + head[0] + head[1];
      continue;
    }
    const Entry entry = entry_at(page, at);
    if (const int order = entry.key.compare(key); order >= 0) {
      out.found = order == 0;
      break;
    }
    at = entry.end;
  }
  out.at = at;
  return out;
}

PackedMap::Entry PackedMap::entry_at(const Bytes& page, std::size_t at) {
  const std::uint8_t* from = page.data() + at;
  const std::size_t key_size = read_size(from);
  const std::size_t value_size = read_size(from);
  const ByteView value(from + key_size, value_size);
  return {.key = as_text({from, key_size}),
          .value = value,
          .end = static_cast<std::size_t>(value.data() + value_size - page.data())};
}

// Puts an entry in the place of the bytes from `from` up to `to`.
void PackedMap::replace(Bytes& page, std::size_t from, std::size_t to, std::string_view key,
                        ByteView value) {
  std::array<std::uint8_t, 2 * kSizeBytesMax> sizes;
  std::uint8_t* const end = write_size(write_size(sizes.data(), key.size()), value.size());
  const auto sizes_size = static_cast<std::size_t>(end - sizes.data());
  const std::size_t size = sizes_size + key.size() + value.size();
  const std::size_t held = to - from;
  if (size > held) {
    fit(page, page.size() + size - held);
    page.insert(page.begin() + static_cast<std::ptrdiff_t>(from), size - held, std::uint8_t{0});
  } else {
    const auto place = page.begin() + static_cast<std::ptrdiff_t>(from);
    page.erase(place, place + static_cast<std::ptrdiff_t>(held - size));
    fit(page, page.size());
  }
  auto out = page.begin() + static_cast<std::ptrdiff_t>(from);
  out = std::copy_n(sizes.begin(), sizes_size, out);
  out = std::copy(key.begin(), key.end(), out);
  std::copy(value.begin(), value.end(), out);
}

// Leaves the first half of the bytes in the page, and at least one entry in each.
void PackedMap::split(const Place& place) {
  Group& group = groups_[place.group].content;
  Bytes& low = group[place.page].content;
  Entry entry = entry_at(low, 0);
  if (entry.end == low.size()) return;
  std::size_t at = entry.end;
  while (at < low.size() / 2) {
    entry = entry_at(low, at);
    if (entry.end == low.size()) break;
    at = entry.end;
  }
  const auto middle = low.begin() + static_cast<std::ptrdiff_t>(at);
  Bytes high;
  fit(high, low.size() - at);
  high.assign(middle, low.end());
  const Prefix first = prefix_of(entry_at(low, at).key);
  low.erase(middle, low.end());
  fit(low, low.size());
  group.insert(iterator_at(group, place.page + 1), {first, std::move(high)});
  if (group.size() < kGroupPages) return;
  const auto half = iterator_at(group, kGroupPages / 2);
  Child<Group> added{half->first,
                     {std::make_move_iterator(half), std::make_move_iterator(group.end())}};
  group.erase(half, group.end());
  group.shrink_to_fit();
  groups_.insert(iterator_at(groups_, place.group + 1), std::move(added));
}

}  // namespace rejoin
