#include "protocols/store/bucket_table.hpp"

#include <algorithm>
#include <utility>

#include "model/hash.hpp"

namespace rejoin::store {

namespace bucket {
namespace {

constexpr std::size_t kHeadBytes = 2;

std::string_view key_at(const std::uint8_t* entry) {
  return {reinterpret_cast<const char*>(entry + kHeadBytes), entry[0]};
}
ByteView value_at(const std::uint8_t* entry) {
  return {entry + kHeadBytes + entry[0], entry[1]};
}
std::size_t size_at(const std::uint8_t* entry) {
  return kHeadBytes + entry[0] + entry[1];
}

}  // namespace
}  // namespace bucket

[[gnu::flatten]] std::optional<ByteView> BucketTable::Bucket::find(std::string_view key) const {
  for (std::size_t at = 0; at < used; at += bucket::size_at(&bytes[at])) {
    const std::string_view held = bucket::key_at(&bytes[at]);
    // Keys tend to share their prefix.
    if (held.size() != key.size() || (!key.empty() && held.back() != key.back())) continue;
    if (held == key) return bucket::value_at(&bytes[at]);
  }
  return std::nullopt;
}

void BucketTable::Bucket::append(std::string_view key, ByteView value) {
  std::uint8_t* out = &bytes[used];
  *out++ = static_cast<std::uint8_t>(key.size());
  *out++ = static_cast<std::uint8_t>(value.size());
  out = std::copy(value.begin(), value.end(), std::copy(key.begin(), key.end(), out));
  used = static_cast<std::uint16_t>(out - bytes.data());
}

void BucketTable::prefetch(std::string_view key) const {
  if (buckets_.empty()) return;
  const Bucket& home = buckets_[index_of(key)];
  for (std::size_t at = 0; at < home.bytes.size() * 3 / 4; at += 64)
    __builtin_prefetch(&home.bytes[at]);
}

bool BucketTable::insert(std::string_view key, ByteView value) {
  if (key.size() + value.size() > kEntryBytesMax) return false;
  if (4 * used_bytes_ >= 3 * buckets_.size() * sizeof(Bucket)) grow();
  const std::size_t size = bucket::kHeadBytes + key.size() + value.size();
  Bucket& home = buckets_[index_of(key)];
  if (home.used + size > home.bytes.size()) return false;
  home.append(key, value);
  used_bytes_ += size;
  return true;
}

bool BucketTable::erase(std::string_view key) {
  if (buckets_.empty()) return false;
  Bucket& home = buckets_[index_of(key)];
  const std::optional<ByteView> value = home.find(key);
  if (!value) return false;
  const std::size_t size = bucket::kHeadBytes + key.size() + value->size();
  std::uint8_t* const first = home.bytes.data();
  std::uint8_t* const next = first + (value->data() - first) + value->size();
  home.used = static_cast<std::uint16_t>(std::copy(next, first + home.used, next - size) - first);
  used_bytes_ -= size;
  return true;
}

std::size_t BucketTable::index_of(std::string_view key) const {
  return static_cast<std::size_t>(hash64(key) & (buckets_.size() - 1));
}

void BucketTable::grow() {
  const std::size_t count = std::max<std::size_t>(8, 2 * buckets_.size());
  for (const Bucket& old : std::exchange(buckets_, std::vector<Bucket>(count))) {
    for (std::size_t at = 0; at < old.used; at += bucket::size_at(&old.bytes[at])) {
      const std::string_view key = bucket::key_at(&old.bytes[at]);
      buckets_[index_of(key)].append(key, bucket::value_at(&old.bytes[at]));
    }
  }
}

}  // namespace rejoin::store
