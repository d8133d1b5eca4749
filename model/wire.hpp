// The wire: how values become bytes, and bytes values, between processes and on disk.
//
// A type is described once, by a static member template, and that one description encodes,
// decodes and prints it:
//
//   struct Ping {
//     std::uint64_t number = 0;
//     template <class Archive, class Self>
//     static void fields(Archive& ar, Self& self) { ar("number", self.number); }
//   };
//
// Format: unsigned integers are LEB128 varints of minimal length; signed ones zigzag; bool, enum
// and id as unsigned; strings, byte strings and lists are a count, then the items; an optional is
// a 0 or 1, then the value; a variant is its index, then the value; a described struct is its
// length in bytes, then its fields in order.
//
// Invariants:
// 1. Canonical: a value has one encoding. The reader rejects overlong varints and bools above 1.
// 2. Versioned: a reader skips fields appended to a struct by a newer writer and leaves fields
//    that an older writer did not send at their defaults. Fields are only ever appended.
// 3. Safe: a count is compared with the bytes that are left before anything is allocated. The
//    first error sticks: every later read yields zero and ok() stays false.
//
// Not here: checksums (model/message.hpp frames them) and compression.
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <iterator>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "model/bytes.hpp"
#include "model/ids.hpp"
#include "model/shared.hpp"
#include "model/time.hpp"

namespace rejoin {

class Writer;
class Reader;
class Describer;

namespace wire_detail {

struct AnyArchive {
  template <class T>
  AnyArchive& operator()(std::string_view, T&) {
    return *this;
  }
};

template <class T>
concept Described = requires(AnyArchive& ar, T& value) { T::fields(ar, value); };

template <class T>
struct IsStrongId : std::false_type {};
template <class Tag, class Rep>
struct IsStrongId<StrongId<Tag, Rep>> : std::true_type {};
template <class T>
struct IsTimePoint : std::false_type {};
template <class Clock>
struct IsTimePoint<std::chrono::time_point<Clock, Duration>> : std::true_type {};
template <class T>
struct IsOptional : std::false_type {};
template <class T>
struct IsOptional<std::optional<T>> : std::true_type {};
// Encoded as an optional is.
template <class T>
struct IsPointer : std::false_type {};
template <class T>
struct IsPointer<std::shared_ptr<const T>> : std::true_type {
  using Item = T;
};
template <class T>
struct IsVector : std::false_type {};
template <class T>
struct IsVector<std::vector<T>> : std::true_type {};
template <class T>
    struct IsMap : std::bool_constant < requires {
  typename T::mapped_type;
} > {};

template <class T>
struct IsShared : std::false_type {};
template <class T>
struct IsShared<Shared<T>> : std::true_type {};

template <class T>
    struct IsVariant : std::bool_constant < requires {
  std::variant_size<T>::value;
} > {};

[[nodiscard]] constexpr std::uint64_t zigzag(std::int64_t v) {
  return (static_cast<std::uint64_t>(v) << 1U) ^ static_cast<std::uint64_t>(v >> 63);
}
[[nodiscard]] constexpr std::int64_t unzigzag(std::uint64_t v) {
  return static_cast<std::int64_t>(v >> 1U) ^ -static_cast<std::int64_t>(v & 1U);
}

// What is one varint on the wire.
template <class T>
concept Number = std::integral<T> || std::is_enum_v<T> || IsStrongId<T>::value ||
                 std::same_as<T, Duration> || IsTimePoint<T>::value;

template <Number T>
[[nodiscard]] constexpr std::uint64_t number_of(T value) {
  if constexpr (std::signed_integral<T>) {
    return zigzag(value);
  } else if constexpr (IsStrongId<T>::value) {
    return value.value;
  } else if constexpr (std::same_as<T, Duration>) {
    return zigzag(value.count());
  } else if constexpr (IsTimePoint<T>::value) {
    return zigzag(value.time_since_epoch().count());
  } else {
    return static_cast<std::uint64_t>(value);
  }
}

// A value is encoded twice: into a Bound, for how much room it takes at most (mostly a constant to
// the compiler), and then at a Cursor, which need not ask for room at each byte.
struct Bound {
  static constexpr std::size_t kVarintBytesMax = 10;
  std::size_t bytes = 0;

  void varint(std::uint64_t /*value*/) { bytes += kVarintBytesMax; }
  void raw(const void* /*data*/, std::size_t size) { bytes += size; }
  void close_struct(Bound /*body*/) {}
};

struct Cursor {
  std::uint8_t* at = nullptr;

  REJOIN_INLINE void varint(std::uint64_t value) {
    while (value >= 0x80) [[unlikely]] {
      *at++ = static_cast<std::uint8_t>(value | 0x80U);
      value >>= 7U;
    }
    *at++ = static_cast<std::uint8_t>(value);
  }
  void raw(const void* data, std::size_t size) {
    if (size != 0) std::memcpy(at, data, size);
    at += size;
  }
  // One byte was kept for the length; the body moves only when that turns out too few.
  REJOIN_INLINE void close_struct(Cursor body) {
    const auto length = static_cast<std::size_t>(at - body.at);
    body.at[-1] = static_cast<std::uint8_t>(length);
    if (length >= 0x80) [[unlikely]]
      at = close_long_struct(body.at, length);
  }
  static std::uint8_t* close_long_struct(std::uint8_t* body, std::size_t length);
};

// Sinks are passed and returned by value: one whose address is known to anybody would have to be
// read again after each byte that is written.
template <class Sink>
struct Encoder {
  Sink sink;

  template <class T>
  REJOIN_INLINE Encoder& operator()(std::string_view /*name*/, const T& value) {
    put(value);
    return *this;
  }

  template <class T>
  REJOIN_INLINE void put(const T& value) {
    if constexpr (Number<T>) {
      sink.varint(number_of(value));
    } else {
      sink = after(sink, value);
    }
  }

  template <class T>
  static Sink after_fields(Sink start, const T& value) {
    static_assert(Described<const T>, "this type does not say how it is encoded");
    Encoder out{start};
    T::fields(out, value);
    return out.sink;
  }

  template <class T>
  static Sink after(Sink start, const T& value) {
    Encoder out{start};
    if constexpr (Number<T>) {
      out.put(value);
    } else if constexpr (std::same_as<T, std::string> || std::same_as<T, Bytes>) {
      out.put(value.size());
      out.sink.raw(value.data(), value.size());
    } else if constexpr (IsOptional<T>::value || IsPointer<T>::value) {
      out.put(static_cast<bool>(value));
      if (value) out.put(*value);
    } else if constexpr (IsShared<T>::value) {
      out.put(*value);
    } else if constexpr (IsVector<T>::value) {
      out.put(value.size());
      for (const typename T::value_type& item : value) out.put(item);
    } else if constexpr (IsMap<T>::value) {
      out.put(value.size());
      for (const auto& [key, item] : value) out("key", key)("item", item);
    } else if constexpr (IsVariant<T>::value) {
      out.put(value.index());
      return std::visit([at = out.sink](const auto& item) { return after(at, item); }, value);
    } else {
      out.sink.varint(0);
      const Sink body = out.sink;
      out.sink = after_fields(body, value);
      out.sink.close_struct(body);
    }
    return out.sink;
  }
};

}  // namespace wire_detail

// Appends encodings to a buffer that it owns.
class Writer {
 public:
  template <class T>
  Writer& operator()(std::string_view /*name*/, const T& value) {
    put(value);
    return *this;
  }
  template <class T>
  void put(const T& value) {
    using namespace wire_detail;
    moved_to(Encoder<Cursor>::after(room(Encoder<Bound>::after({}, value).bytes), value));
  }
  // Of a struct, without a length before them.
  template <class T>
  void put_fields(const T& value) {
    using namespace wire_detail;
    const Bound bound = Encoder<Bound>::after_fields({}, value);
    moved_to(Encoder<Cursor>::after_fields(room(bound.bytes), value));
  }

  void varint(std::uint64_t value) { put(value); }
  void raw(ByteView bytes) {
    room(bytes.size()).raw(bytes.data(), bytes.size());
    size_ += bytes.size();
  }
  // Little-endian.
  void fixed32(std::uint32_t value) {
    reserve(4);
    patch32(std::exchange(size_, size_ + 4), value);
  }
  void patch32(std::size_t at, std::uint32_t value) {
    std::uint8_t* const out = bytes_.get() + at;
    out[0] = static_cast<std::uint8_t>(value);
    out[1] = static_cast<std::uint8_t>(value >> 8U);
    out[2] = static_cast<std::uint8_t>(value >> 16U);
    out[3] = static_cast<std::uint8_t>(value >> 24U);
  }

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] ByteView view() const { return {bytes_.get(), size_}; }
  [[nodiscard]] Bytes take();  // and clears
  // For so many bytes more. Afterwards there is memory, even for none: no cursor is null.
  void reserve(std::size_t bytes) {
    if (size_ + bytes >= capacity_) [[unlikely]]
      grow(bytes);
  }
  // Keeps its memory, unless that is much: a writer that is used again allocates nothing.
  void clear() {
    size_ = 0;
    if (capacity_ > kKeptBytesMax) [[unlikely]]
      *this = {};
  }

 private:
  static constexpr std::size_t kKeptBytesMax = std::size_t{16} * 1024;

  wire_detail::Cursor room(std::size_t bytes) {
    reserve(bytes);
    return {bytes_.get() + size_};
  }
  void moved_to(wire_detail::Cursor end) {
    size_ = static_cast<std::size_t>(end.at - bytes_.get());
  }
  void grow(std::size_t bytes);

  std::unique_ptr<std::uint8_t[]> bytes_;  // a vector would fill what is reserved
  std::size_t size_ = 0;
  std::size_t capacity_ = 0;
};

// Reads encodings from bytes that it does not own and that must outlive it.
class Reader {
 public:
  explicit Reader(ByteView bytes) : at_(bytes.data()), end_(bytes.data() + bytes.size()) {}

  // The fields of a struct, which are all of these bytes; false when they are malformed.
  // Invariant 2: they may end early or late.
  template <class T>
  [[nodiscard]] static bool get_fields(ByteView bytes, T& value) {
    static_assert(wire_detail::Described<T>, "this type does not say how it is decoded");
    Reader reader(bytes);
    T::fields(reader, value);
    return reader.ok_;
  }

  template <class T>
  REJOIN_INLINE Reader& operator()(std::string_view /*name*/, T& value) {
    if (at_ != end_) [[likely]]
      get(value);
    return *this;
  }

  template <class T>
  REJOIN_INLINE void get(T& value) {
    using namespace wire_detail;
    if constexpr (std::is_enum_v<T>) {
      // The receiver of an enum checks its range: an unknown value may be a newer peer's.
      value = static_cast<T>(narrow<std::underlying_type_t<T>>(varint()));
    } else if constexpr (std::unsigned_integral<T>) {
      value = narrow<T>(varint());
    } else if constexpr (std::signed_integral<T>) {
      const std::int64_t v = unzigzag(varint());
      if (v < std::numeric_limits<T>::min() || v > std::numeric_limits<T>::max()) fail();
      value = static_cast<T>(v);
    } else if constexpr (IsStrongId<T>::value) {
      value = T(narrow<typename T::rep>(varint()));
    } else if constexpr (Number<T>) {
      value = T(Duration(unzigzag(varint())));
    } else if constexpr (std::same_as<T, std::string>) {
      const ByteView bytes = raw(count(1));
      value.clear();
      if (!bytes.empty()) value.append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
    } else if constexpr (Described<T>) {
      if (!get_fields(raw(count(1)), value)) fail();
    } else {
      get_container(value);
    }
  }

  [[nodiscard]] REJOIN_INLINE std::uint64_t varint() {
    if (at_ != end_ && *at_ < 0x80) [[likely]]
      return *at_++;
    const auto [value, after] = long_varint(at_, end_);
    at_ = after;
    if (after == nullptr) fail();
    return value;
  }
  // Little-endian.
  [[nodiscard]] std::uint32_t fixed32() {
    const ByteView bytes = raw(4);
    if (bytes.empty()) return 0;
    return std::uint32_t{bytes[0]} | std::uint32_t{bytes[1]} << 8U |
           std::uint32_t{bytes[2]} << 16U | std::uint32_t{bytes[3]} << 24U;
  }
  [[nodiscard]] REJOIN_INLINE ByteView raw(std::size_t size) {
    if (size <= left()) [[likely]]
      return {std::exchange(at_, at_ + size), size};
    fail();
    return {};
  }
  // A count of items of at least `item_size_min` bytes each; fails when they cannot all be here.
  [[nodiscard]] REJOIN_INLINE std::size_t count(std::size_t item_size_min) {
    const std::uint64_t n = varint();
    if (n <= left() / item_size_min) [[likely]]
      return static_cast<std::size_t>(n);
    fail();
    return 0;
  }

  void fail() {
    ok_ = false;
    at_ = end_;
  }
  [[nodiscard]] bool ok() const { return ok_; }
  [[nodiscard]] bool at_end() const { return at_ == end_; }
  [[nodiscard]] std::size_t left() const { return static_cast<std::size_t>(end_ - at_); }

 private:
  struct Varint {
    std::uint64_t value = 0;
    const std::uint8_t* after = nullptr;  // null: it is none
  };
  [[nodiscard]] static Varint long_varint(const std::uint8_t* at, const std::uint8_t* end);

  template <class T>
  [[nodiscard]] REJOIN_INLINE T narrow(std::uint64_t v) {
    if (v <= static_cast<std::uint64_t>(std::numeric_limits<T>::max())) return static_cast<T>(v);
    fail();
    return T{};
  }

  template <class T>
  void get_container(T& value) {
    using namespace wire_detail;
    if constexpr (std::same_as<T, Bytes>) {
      const ByteView bytes = raw(count(1));
      value.assign(bytes.begin(), bytes.end());
    } else if constexpr (IsOptional<T>::value) {
      value.reset();
      if (narrow<bool>(varint())) get(value.emplace());
    } else if constexpr (IsPointer<T>::value) {
      value.reset();
      if (!narrow<bool>(varint())) return;
      auto item = std::make_shared<typename IsPointer<T>::Item>();
      get(*item);
      value = std::move(item);
    } else if constexpr (IsShared<T>::value) {
      get(value.edit());
    } else if constexpr (IsVector<T>::value) {
      const std::size_t n = count(1);
      value.clear();
      value.reserve(n);
      for (std::size_t i = 0; i < n && ok_; ++i) get(value.emplace_back());
    } else if constexpr (IsMap<T>::value) {
      const std::size_t n = count(2);
      value.clear();
      for (std::size_t i = 0; i < n && ok_; ++i) {
        typename T::key_type key{};
        get(key);
        // Invariant 1: keys ascend strictly, as a map writes them.
        if (!value.empty() && !(std::prev(value.end())->first < key)) return fail();
        get(value[std::move(key)]);
      }
    } else {
      static_assert(IsVariant<T>::value, "this type does not say how it is decoded");
      get_variant(value, varint(), std::make_index_sequence<std::variant_size_v<T>>{});
    }
  }

  template <class T, std::size_t... I>
  void get_variant(T& value, std::uint64_t index, std::index_sequence<I...>) {
    if (index >= sizeof...(I)) return fail();
    ((index == I ? get(value.template emplace<I>()) : void()), ...);
  }

  const std::uint8_t* at_;
  const std::uint8_t* end_;
  bool ok_ = true;
};

// Prints a value as one line of JSON-like text with the names of its fields, for traces,
// explanations and pages.
class Describer {
 public:
  template <class T>
  Describer& operator()(std::string_view name, const T& value) {
    if (!first_) out_ += ", ";
    first_ = false;
    out_ += name;
    out_ += ": ";
    put(value);
    return *this;
  }

  template <class T>
  void put(const T& value) {
    using namespace wire_detail;
    if constexpr (std::same_as<T, bool>) {
      out_ += value ? "true" : "false";
    } else if constexpr (std::is_enum_v<T>) {
      put_enum(value);
    } else if constexpr (std::integral<T>) {
      out_ += std::to_string(value);
    } else if constexpr (requires { to_name(value); }) {
      out_ += to_name(value);
    } else if constexpr (IsStrongId<T>::value) {
      out_ += std::to_string(value.value);
    } else if constexpr (std::same_as<T, Duration>) {
      out_ += to_text(value);
    } else if constexpr (IsTimePoint<T>::value) {
      out_ += to_text(value);
    } else if constexpr (std::same_as<T, std::string>) {
      quote(value);
    } else if constexpr (std::same_as<T, Bytes>) {
      out_ += std::to_string(value.size()) + " B";
    } else if constexpr (IsOptional<T>::value || IsPointer<T>::value) {
      if (value) return put(*value);
      out_ += "none";
    } else if constexpr (IsShared<T>::value) {
      put(*value);
    } else if constexpr (IsVector<T>::value) {
      list(value, [this](const auto& item) { this->put(item); });
    } else if constexpr (IsMap<T>::value) {
      list(value, [this](const auto& item) {
        this->put(item.first);
        out_ += ": ";
        this->put(item.second);
      });
    } else if constexpr (IsVariant<T>::value) {
      std::visit([this](const auto& item) { this->put(item); }, value);
    } else {
      static_assert(Described<const T>, "this type does not say how it is described");
      out_ += '{';
      first_ = true;
      T::fields(*this, value);
      first_ = false;
      out_ += '}';
    }
  }

  [[nodiscard]] std::string take() { return std::move(out_); }

 private:
  static constexpr std::size_t kItemsShown = 8;

  // By the name that stands beside the enum, if one does; a value of a newer writer by its number.
  template <class T>
  void put_enum(T value) {
    std::string name;
    if constexpr (requires { to_name(value); }) name = to_name(value);
    out_ += name.empty() || name == "?" ? std::to_string(static_cast<std::uint64_t>(value)) : name;
  }

  template <class List, class Put>
  void list(const List& items, Put put_item) {
    out_ += '[';
    std::size_t n = 0;
    for (const auto& item : items) {
      if (n == kItemsShown) {
        out_ += ", ... " + std::to_string(items.size() - n) + " more";
        break;
      }
      if (n++ != 0) out_ += ", ";
      put_item(item);
    }
    out_ += ']';
  }
  void quote(std::string_view text);

  std::string out_;
  bool first_ = true;
};

// One value, whole. Encoding a struct here writes its fields without a length of its own.
template <class T>
[[nodiscard]] Bytes encode(const T& value) {
  Writer writer;
  if constexpr (wire_detail::Described<const T>) {
    writer.put_fields(value);
  } else {
    writer.put(value);
  }
  return writer.take();
}

// None when the bytes are not an encoding of T. Trailing bytes of a struct are a newer writer's
// fields and are skipped; of anything else they are an error.
template <class T>
[[nodiscard]] std::optional<T> decode(ByteView bytes) {
  std::optional<T> value(std::in_place);
  if constexpr (wire_detail::Described<T>) {
    if (!Reader::get_fields(bytes, *value)) value.reset();
  } else {
    Reader reader(bytes);
    reader.get(*value);
    if (!reader.ok() || !reader.at_end()) value.reset();
  }
  return value;
}

template <class T>
[[nodiscard]] std::string describe(const T& value) {
  Describer describer;
  describer.put(value);
  return describer.take();
}

}  // namespace rejoin
