#include "sim/run/verify/canonical.hpp"

#include <concepts>
#include <cstdlib>
#include <string_view>
#include <type_traits>

#include "model/hash.hpp"
#include "model/tree_map.hpp"
#include "model/wire.hpp"

namespace rejoin::sim {

namespace {

// ---- Members of aggregates -----------------------------------------------------------------

struct AnyMember {
  template <class T>
  operator T() const {
    std::abort();  // only its type is used
  }
};

// The largest number of initializers that T accepts.
template <class T, class... Members>
constexpr std::size_t member_count() {
  if constexpr (requires { T{Members{}..., AnyMember{}}; }) {
    return member_count<T, Members..., AnyMember>();
  } else {
    return sizeof...(Members);
  }
}

// Calls `visit` with all members of `value`, in order of declaration.
template <class T, class Visit>
void visit_members([[maybe_unused]] T& value, [[maybe_unused]] Visit visit) {
  constexpr std::size_t count = member_count<std::remove_const_t<T>>();
  static_assert(count <= 22, "add a line below");
#define BIND(number, ...)            \
  if constexpr (count == (number)) { \
    auto& [__VA_ARGS__] = value;     \
    visit(__VA_ARGS__);              \
  }
  BIND(1, a)
  BIND(2, a, b)
  BIND(3, a, b, c)
  BIND(4, a, b, c, d)
  BIND(5, a, b, c, d, e)
  BIND(6, a, b, c, d, e, f)
  BIND(7, a, b, c, d, e, f, g)
  BIND(8, a, b, c, d, e, f, g, h)
  BIND(9, a, b, c, d, e, f, g, h, i)
  BIND(10, a, b, c, d, e, f, g, h, i, j)
  BIND(11, a, b, c, d, e, f, g, h, i, j, k)
  BIND(12, a, b, c, d, e, f, g, h, i, j, k, l)
  BIND(13, a, b, c, d, e, f, g, h, i, j, k, l, m)
  BIND(14, a, b, c, d, e, f, g, h, i, j, k, l, m, n)
  BIND(15, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o)
  BIND(16, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p)
  BIND(17, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q)
  BIND(18, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r)
  BIND(19, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s)
  BIND(20, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t)
  BIND(21, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u)
  BIND(22, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v)
#undef BIND
}

// How many enumerators an enum has that counts from 0 without a gap. Compilers print a value that
// no enumerator names as `(Type)7`.
template <auto Value>
constexpr bool is_named() {
  const std::string_view text = __PRETTY_FUNCTION__;
  return text[text.rfind("Value = ") + 8] != '(';
}
template <class Enum, std::uint64_t From = 0>
constexpr std::uint64_t enum_size() {
  if constexpr (is_named<static_cast<Enum>(From)>()) {
    return enum_size<Enum, From + 1>();
  } else {
    static_assert(From > 0);
    return From;
  }
}
static_assert(enum_size<GateMode>() == 3 && enum_size<Consistency>() == 9);

template <class T>
concept List = wire_detail::IsVector<T>::value;
template <class T>
concept Optional = wire_detail::IsOptional<T>::value;
template <class T>
concept Map = wire_detail::IsMap<T>::value;
template <class T>
concept Variant = wire_detail::IsVariant<T>::value;
template <class T>
concept Struct = std::is_aggregate_v<T>;

// ---- Out -----------------------------------------------------------------------------------

class Encoder {
 public:
  template <class T>
  void put(const T& value) {
    if constexpr (std::same_as<T, Params>) {
      put(value.all());
    } else if constexpr (std::same_as<T, Delay>) {
      put(value.options());
    } else if constexpr (Struct<T>) {
      visit_members(value, [this](const auto&... members) { (this->put(members), ...); });
    } else if constexpr (Optional<T>) {
      out_.put(value.has_value());
      if (value) put(*value);
    } else if constexpr (List<T>) {
      out_.varint(value.size());
      for (const auto& item : value) put(item);
    } else if constexpr (Map<T>) {
      out_.varint(value.size());
      for (const auto& [key, item] : value) {
        put(key);
        put(item);
      }
    } else if constexpr (Variant<T>) {
      out_.varint(value.index());
      std::visit([this](const auto& item) { this->put(item); }, value);
    } else {
      out_.put(value);
    }
  }

  [[nodiscard]] Bytes take() { return out_.take(); }

 private:
  Writer out_;
};

// ---- In ------------------------------------------------------------------------------------

// Mixtures hold latencies, which may be mixtures.
constexpr std::uint32_t kNestingMax = 64;

class Decoder {
 public:
  explicit Decoder(ByteView bytes) : in_(bytes) {}

  template <class T>
  void get(T& value) {
    if constexpr (std::same_as<T, Params>) {
      get_params(value);
    } else if constexpr (std::same_as<T, Delay>) {
      LatencyOptions options;
      get(options);
      value = Delay(std::move(options));
    } else if constexpr (Struct<T>) {
      if (++nesting_ > kNestingMax) return in_.fail();
      visit_members(value, [this](auto&... members) { (this->get(members), ...); });
      --nesting_;
    } else if constexpr (Optional<T>) {
      bool present = false;
      in_.get(present);
      value.reset();
      if (present) get(value.emplace());
    } else if constexpr (List<T>) {
      // An item is a byte at least, and none is made before its bytes are seen to be there.
      value.clear();
      for (std::size_t left = in_.count(1); left != 0 && in_.ok(); --left) {
        get(value.emplace_back());
      }
    } else if constexpr (Map<T>) {
      get_map(value);
    } else if constexpr (Variant<T>) {
      get_variant(value, std::make_index_sequence<std::variant_size_v<T>>{});
    } else if constexpr (std::is_enum_v<T>) {
      const std::uint64_t number = in_.varint();
      if (number >= enum_size<T>()) return in_.fail();
      value = static_cast<T>(number);
    } else {
      in_.get(value);
    }
  }

  [[nodiscard]] const Reader& in() const { return in_; }

 private:
  template <class M>
  void get_map(M& value) {
    value.clear();
    for (std::size_t left = in_.count(2); left != 0 && in_.ok(); --left) {
      typename M::key_type key{};
      get(key);
      // Strictly ascending, as a map writes them.
      if (!value.empty() && !(std::prev(value.end())->first < key)) return in_.fail();
      get(value.emplace_last(key).first->second);
    }
  }
  void get_params(Params& params) {
    TreeMap<std::string, ParamValue> values;
    get_map(values);
    params = {};
    for (auto& [name, value] : values) {
      if (normal_name(name) != name) return in_.fail();  // they are kept spelled with `_`
      params.set(name, std::move(value));
    }
  }
  template <class V, std::size_t... I>
  void get_variant(V& value, std::index_sequence<I...> /*alternatives*/) {
    const std::uint64_t index = in_.varint();
    if (index >= sizeof...(I)) return in_.fail();
    ((index == I ? get(value.template emplace<I>()) : void()), ...);
  }

  Reader in_;
  std::uint32_t nesting_ = 0;
};

// ---- The shape -----------------------------------------------------------------------------

class Shape {
 public:
  // Describes a type. Structs are numbered in order of first use, because compilers disagree on
  // how to print their names.
  template <class T>
  std::string type() {
    if constexpr (std::same_as<T, Params>) {
      return "params of " + type<ParamValue>();
    } else if constexpr (std::same_as<T, Delay>) {
      return type<LatencyOptions>();
    } else if constexpr (Struct<T>) {
      return members<T>();
    } else if constexpr (Optional<T> || List<T>) {
      return (Optional<T> ? "optional " : "list of ") + type<typename T::value_type>();
    } else if constexpr (Map<T>) {
      return "map of " + type<typename T::key_type>() + " to " + type<typename T::mapped_type>();
    } else if constexpr (Variant<T>) {
      return alternatives<T>(std::make_index_sequence<std::variant_size_v<T>>{});
    } else if constexpr (std::is_enum_v<T>) {
      return "enum of " + std::to_string(enum_size<T>());
    } else if constexpr (std::same_as<T, std::string>) {
      return "text";
    } else if constexpr (std::same_as<T, bool>) {
      return "flag";
    } else {
      return (std::signed_integral<T> || wire_detail::IsTimePoint<T>::value ||
                      std::same_as<T, Duration>
                  ? "signed "
                  : "unsigned ") +
             std::to_string(8 * sizeof(T));
    }
  }

 private:
  template <class T>
  std::string members() {
    static const T any{};
    const auto [at, is_new] = numbers_.emplace(&any, numbers_.size() + 1);
    std::string out = "struct " + std::to_string(at->second);
    if (!is_new) return out;
    out += " {";
    visit_members(any,
                  [&]<class... M>(const M&...) { ((out += " " + this->type<M>() + ";"), ...); });
    return out + " }";
  }
  template <class V, std::size_t... I>
  std::string alternatives(std::index_sequence<I...> /*alternatives*/) {
    std::string out;
    ((out += (I == 0 ? "" : " | ") + type<std::variant_alternative_t<I, V>>()), ...);
    return "(" + out + ")";
  }

  TreeMap<const void*, std::size_t> numbers_;
};

// ---- The header ----------------------------------------------------------------------------

constexpr std::string_view kMagic = "rejoin!\n";

void put64(Writer& out, std::uint64_t value) {
  out.fixed32(static_cast<std::uint32_t>(value));
  out.fixed32(static_cast<std::uint32_t>(value >> 32U));
}

std::uint64_t fingerprint() {
  static const std::uint64_t hash = hash64(schedule_shape());
  return hash;
}

std::string to_hex64(std::uint64_t value) {
  return to_hex(Hash128{.high = 0, .low = value}).substr(16);
}

std::uint64_t get64(Reader& in) {
  const std::uint64_t low = in.fixed32();
  return low | static_cast<std::uint64_t>(in.fixed32()) << 32U;
}

}  // namespace

std::string schedule_shape() {
  return Shape().type<Schedule>();
}

Bytes encode_schedule(const Schedule& schedule) {
  Encoder encoder;
  encoder.put(schedule);
  const Bytes body = encoder.take();
  Writer out;
  for (const std::uint8_t letter : as_bytes(kMagic)) out.varint(letter);  // ASCII: a byte each
  out.fixed32(kCanonicalFormat);
  put64(out, fingerprint());
  put64(out, hash64(body));
  out.raw(body);
  return out.take();
}

tl::expected<Schedule, std::string> decode_schedule(ByteView bytes) {
  Reader in(bytes);
  const ByteView magic = in.raw(kMagic.size());
  const std::uint32_t format = in.fixed32();
  const std::uint64_t shape = get64(in);
  const std::uint64_t checksum = get64(in);
  const auto error = [](const std::string& why) {
    return tl::unexpected("this canonical schedule " + why);
  };
  if (!in.ok() || !std::equal(magic.begin(), magic.end(), as_bytes(kMagic).begin())) {
    return tl::unexpected(std::string("not a canonical schedule: the header is missing"));
  }
  if (format != kCanonicalFormat) {
    return error("has format " + std::to_string(format) + "; this program reads format " +
                 std::to_string(kCanonicalFormat) + ". Generate it again from its scenario");
  }
  if (shape != fingerprint()) {
    return error(
        "was written by a build with other fields (shape " + to_hex64(shape) + ", expected " +
        to_hex64(fingerprint()) +
        "). Generate it again from its scenario, or build both programs from the same source");
  }
  const ByteView body = in.raw(in.left());
  if (checksum != hash64(body)) return error("is damaged: its checksum is wrong");
  Decoder decoder(body);
  Schedule schedule;
  decoder.get(schedule);
  if (!decoder.in().ok()) return error("is malformed: a value cannot be read");
  if (!decoder.in().at_end()) return error("is malformed: bytes are left over");
  if (schedule.network.latency_by_purpose.size() != kPurposeCount) {
    return error("is malformed: `latency_by_purpose` must have one entry for each purpose");
  }
  return schedule;
}

}  // namespace rejoin::sim
