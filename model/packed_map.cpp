#include "model/packed_map.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <iterator>
#include <utility>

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

// The 8 bytes from `at` on as a big-endian number, with zeros in place of all but `count`.
std::uint64_t leading_bytes(const std::uint8_t* at, std::size_t count) {
  std::uint64_t word = 0;
  std::memcpy(&word, at, sizeof word);
  if constexpr (std::endian::native == std::endian::little) word = __builtin_bswap64(word);
  return count >= 8 ? word : word & ~(~std::uint64_t{0} >> (8 * count));
}

// 16 bytes must be readable.
std::pair<std::uint64_t, std::uint64_t> prefix_at(const std::uint8_t* key, std::size_t size) {
  return {leading_bytes(key, size), size > 8 ? leading_bytes(key + 8, size - 8) : 0};
}

}  // namespace

PackedMap::Probe::Probe(std::string_view text) : key(text) {
  std::array<std::uint8_t, sizeof(Prefix)> padded{};
  std::copy_n(text.begin(), std::min(text.size(), padded.size()), padded.begin());
  prefix = prefix_at(padded.data(), text.size());
}

std::optional<ByteView> PackedMap::find(std::string_view key) const {
  if (pages_.empty()) return std::nullopt;
  const Bytes& page = page_of(key)->second;
  const Place place = seek(page, key);
  if (!place.found) return std::nullopt;
  return entry_at(page, place.at).value;
}

bool PackedMap::put(std::string_view key, ByteView value) {
  if (pages_.empty()) pages_.emplace(Bound(""), Bytes());
  const auto page = page_of(key);
  const Place place = seek(page->second, key);
  const std::size_t end = place.found ? entry_at(page->second, place.at).end : place.at;
  replace(page->second, place.at, end, key, value);
  if (!place.found) ++size_;
  if (page->second.size() > kPageBytes) split(page);
  return !place.found;
}

bool PackedMap::erase(std::string_view key) {
  if (pages_.empty()) return false;
  const auto page = page_of(key);
  Bytes& content = page->second;
  const Place place = seek(content, key);
  if (!place.found) return false;
  const auto begin = content.begin();
  content.erase(begin + static_cast<std::ptrdiff_t>(place.at),
                begin + static_cast<std::ptrdiff_t>(entry_at(content, place.at).end));
  --size_;
  if (!content.empty()) {
    fit(content, content.size());
  } else if (page == pages_.begin() && pages_.size() > 1) {
    // The empty bound stays. With another one, a split of the first page could meet it again.
    content = std::move(std::next(page)->second);
    pages_.erase(std::next(page));
  } else {
    pages_.erase(page);
  }
  return true;
}

void PackedMap::clear() {
  pages_.clear();
  size_ = 0;
}

PackedMap::Pages::const_iterator PackedMap::page_of(std::string_view key) const {
  return std::prev(pages_.upper_bound(Probe(key)));
}

PackedMap::Pages::iterator PackedMap::page_of(std::string_view key) {
  return std::prev(pages_.upper_bound(Probe(key)));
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

PackedMap::Place PackedMap::seek(const Bytes& page, std::string_view key) {
  // Each entry says where the next begins, so the processor would fetch one line after the other.
  constexpr std::size_t kLineBytes = 64;
  for (std::size_t line = 0; line < std::min(page.size(), kPageBytes); line += kLineBytes) {
    __builtin_prefetch(page.data() + line);
  }
  const Prefix wanted = Probe(key).prefix;
  std::size_t at = 0;
  while (at < page.size()) {
    const std::uint8_t* const head = page.data() + at;
    const bool is_short = at + 2 + sizeof(Prefix) <= page.size() && (head[0] | head[1]) < 0x80;
    if (is_short && prefix_at(head + 2, head[0]) < wanted) {
      at += std::size_t{2} + head[0] + head[1];
      continue;
    }
    const Entry entry = entry_at(page, at);
    const int order = entry.key.compare(key);
    if (order >= 0) return {.at = at, .found = order == 0};
    at = entry.end;
  }
  return {.at = at, .found = false};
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
void PackedMap::split(Pages::iterator page) {
  Bytes& low = page->second;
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
  Bound bound(entry_at(low, at).key);
  low.erase(middle, low.end());
  fit(low, low.size());
  pages_.emplace_hint(std::next(page), std::move(bound), std::move(high));
}

}  // namespace rejoin
