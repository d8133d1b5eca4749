// A fixed-size set of bits that works in constant expressions, which std::bitset does not in C++20.
// It has the bitwise operators of an unsigned integer, and converts from one implicitly.
#pragma once

#include <cstddef>
#include <cstdint>

namespace rejoin {

// Holds at least `Bits` bits: the size is rounded up to whole words.
template <std::size_t Bits>
class BitSet {
 public:
  constexpr BitSet(std::uint64_t low = 0) : words_{low} {}

  [[nodiscard, gnu::always_inline]] constexpr bool contains(std::size_t bit) const {
    return (words_[kWords == 1 ? 0 : bit / 64] >> (bit % 64) & 1U) != 0;
  }
  constexpr BitSet& insert(std::size_t bit) {
    words_[bit / 64] |= std::uint64_t{1} << (bit % 64);
    return *this;
  }
  constexpr explicit operator bool() const { return *this != 0; }

  constexpr BitSet& operator|=(const BitSet& other) {
    for (std::size_t i = 0; i < kWords; ++i) words_[i] |= other.words_[i];
    return *this;
  }
  constexpr BitSet& operator&=(const BitSet& other) { return *this = ~(~*this | ~other); }
  friend constexpr BitSet operator|(BitSet a, const BitSet& b) { return a |= b; }
  friend constexpr BitSet operator&(BitSet a, const BitSet& b) { return a &= b; }
  friend constexpr BitSet operator~(BitSet a) {
    for (std::uint64_t& word : a.words_) word = ~word;
    return a;
  }
  friend constexpr BitSet operator<<(const BitSet& a, std::size_t by) {
    BitSet out;
    for (std::size_t bit = by; bit < kWords * 64; ++bit) {
      if (a.contains(bit - by)) out.insert(bit);
    }
    return out;
  }
  friend constexpr BitSet operator>>(const BitSet& a, std::size_t by) {
    BitSet out;
    for (std::size_t bit = by; bit < kWords * 64; ++bit) {
      if (a.contains(bit)) out.insert(bit - by);
    }
    return out;
  }
  friend constexpr bool operator==(const BitSet&, const BitSet&) = default;

 private:
  static constexpr std::size_t kWords = (Bits + 63) / 64;
  std::uint64_t words_[kWords];
};

}  // namespace rejoin
