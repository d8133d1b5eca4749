// An ordered map from byte strings to byte strings that costs some ten bytes an entry besides the
// two: for tables with millions of small entries, where a std::map of strings takes 150.
//
// Entries lie one behind the other, in order of their keys, in pages of at most kPageBytes, and
// pages lie in groups. That is a B+ tree (Comer 1979) of three levels whose root never splits. Each
// level is one array, so a search waits for memory three times.
//
// Invariants:
// 1. Keys ascend strictly as bytes, within a page and from page to page. A page has an entry, and
//    more than kPageBytes only when it is a single one.
// 2. A page owns at most kSlackBytes more than its entries take. It is given back when its last
//    entry goes; half-empty ones are not joined.
// 3. What a find or a visit shows is a view into a page, valid until the next change.
//
// Not here: what the bytes mean, and any order but theirs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "model/bytes.hpp"

namespace rejoin {

class PackedMap {
 public:
  // Larger pages are searched longer, smaller ones are more: 64 bytes for each.
  static constexpr std::size_t kPageBytes = 2048;
  static constexpr std::size_t kSlackBytes = 128;
  static constexpr std::size_t kGroupPages = 32;

  [[nodiscard]] std::optional<ByteView> find(std::string_view key) const;
  // True when the key is new. `value` is not of this map.
  bool put(std::string_view key, ByteView value);
  bool erase(std::string_view key);  // false when it is absent
  void clear();

  // visit(std::string_view key, ByteView value) for the keys from `first` on, in order, until it
  // says false.
  template <class Visit>
  void visit(std::string_view first, Visit visit) const {
    if (empty()) return;
    for (Place to = place_of(first); to.group < groups_.size(); ++to.group, to.page = 0) {
      for (const Group& group = groups_[to.group].content; to.page < group.size(); ++to.page) {
        const Bytes& page = group[to.page].content;
        for (std::size_t at = std::exchange(to.at, 0); at < page.size();) {
          const Entry entry = entry_at(page, at);
          if (!visit(entry.key, entry.value)) return;
          at = entry.end;
        }
      }
    }
  }

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool empty() const { return size_ == 0; }

 private:
  // The first 16 bytes of a key as numbers, which compare without a call or another cache miss.
  using Prefix = std::pair<std::uint64_t, std::uint64_t>;
  template <class Content>
  struct Child {
    Prefix first;  // of its first key
    Content content;
  };
  using Group = std::vector<Child<Bytes>>;
  struct Entry {
    std::string_view key;
    ByteView value;
    std::size_t end = 0;  // the next one begins here
  };
  // Of the first entry of the key's page that is not below the key, or of the end of that page.
  struct Place {
    std::size_t group = 0;
    std::size_t page = 0;
    std::size_t at = 0;
    bool found = false;  // the entry has that key
  };

  [[nodiscard]] Place place_of(std::string_view key) const;  // the map is not empty
  [[nodiscard]] static Entry entry_at(const Bytes& page, std::size_t at);
  static void replace(Bytes& page, std::size_t from, std::size_t to, std::string_view key,
                      ByteView value);
  void note_first_key(const Place& place);
  void split(const Place& place);

  std::vector<Child<Group>> groups_;
  std::size_t size_ = 0;
  Prefix highest_{};  // no key's is higher, so keys that come in order need no search
};

}  // namespace rejoin
