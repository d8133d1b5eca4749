#include "sim/hosting/trace/value_finder.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/text/byte_runs.hpp"
#include "model/value_name.hpp"

namespace rejoin::sim {

namespace value_finding {
namespace {

// All values begin with `client-`. These are its forms as text, in hexadecimal, and in base64 after
// none, one and two other bytes of a group of three.
constexpr const char* kStarts = "client-|636[cC]69656[eE]742[dD]|Y2xpZW50L|NsaWVudC|jbGllbnQt";
constexpr std::string_view kPrefix = "client-";
constexpr std::size_t kNameBytesMax = 42;  // The prefix, two numbers, an escape and one more byte.
constexpr std::size_t kBeforeBytes = 48;

// Finds the matches of kStarts in order, and skips the padding of values. In every encoding, that
// repeats itself after four bytes, which no match does.
class StartSearch {
 public:
  StartSearch(const re2::RE2& starts, std::string_view bytes) : starts_(starts), bytes_(bytes) {}

  [[nodiscard]] std::optional<std::size_t> next() {
    while (at_ < bytes_.size()) {
      if (at_ >= end_) {
        while (is_padding(at_)) at_ += kBlockBytes;
        for (end_ = at_; end_ < bytes_.size() && !is_padding(end_);) end_ += kBlockBytes;
      }
      re2::StringPiece match;
      if (starts_.Match({bytes_.data(), bytes_.size()}, at_,
                        std::min(end_ + kStartBytesMax, bytes_.size()), re2::RE2::UNANCHORED,
                        &match, 1)) {
        const auto begin = static_cast<std::size_t>(match.data() - bytes_.data());
        at_ = begin + match.size();
        return begin;
      }
      at_ = end_;
    }
    return std::nullopt;
  }

 private:
  static constexpr std::size_t kBlockBytes = 128;
  static constexpr std::size_t kStartBytesMax = 14;

  // If so, no match begins in the block at that position.
  [[nodiscard]] bool is_padding(std::size_t at) const {
    constexpr std::size_t kPeriod = 4;
    constexpr std::size_t kCompared = kBlockBytes + kStartBytesMax;
    return at + kPeriod + kCompared <= bytes_.size() &&
           bytes_.substr(at, kCompared) == bytes_.substr(at + kPeriod, kCompared);
  }

  const re2::RE2& starts_;
  const std::string_view bytes_;
  std::size_t at_ = 0;
  std::size_t end_ = 0;  // of the stretch without padding
};

// The bytes from the start of a match on, as they were before they were encoded.
struct Decoded {
  std::string text;
  std::size_t used = 0;    // of the encoded bytes
  bool has_ended = false;  // The encoded string ends here, and not just the available bytes.
  std::uint64_t encoded_per_three = 3;
};

std::optional<unsigned> digit_in(std::string_view alphabet, char c) {
  const std::size_t place = alphabet.find(c);
  return place == std::string_view::npos ? std::nullopt
                                         : std::optional(static_cast<unsigned>(place));
}

std::optional<unsigned> hex_digit(char c) {
  const std::optional<unsigned> lower = digit_in("0123456789abcdef", c);
  return lower ? lower : digit_in("0123456789ABCDEF", c);
}

// RFC 4648, with the alphabets of both sections 4 and 5.
std::optional<unsigned> base64_digit(char c) {
  if (c == '-' || c == '_') c = c == '-' ? '+' : '/';
  return digit_in("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/", c);
}

// Continues `out` with digits of so many bits each.
Decoded decode_digits(Decoded out, std::string_view bytes, unsigned bits,
                      std::optional<unsigned> (*digit_of)(char)) {
  unsigned pending = 0;
  unsigned pending_bits = 0;
  for (; out.used < bytes.size() && out.text.size() < kNameBytesMax; ++out.used) {
    const char c = bytes[out.used];
    if (c == '\\' && bytes.substr(out.used + 1).starts_with('/')) continue;  // JSON's escape
    const std::optional<unsigned> digit = digit_of(c);
    if (!digit) {
      out.has_ended = true;
      break;
    }
    pending = pending << bits | *digit;
    pending_bits += bits;
    if (pending_bits < 8) continue;
    pending_bits -= 8;
    out.text += static_cast<char>(pending >> pending_bits);
  }
  return out;
}

// `bytes` begins with one of kStarts.
Decoded decode(std::string_view bytes) {
  const auto base64 = [bytes](const char* skipped, std::size_t next_group) {
    return decode_digits({skipped, next_group, false, 4}, bytes, 6, base64_digit);
  };
  switch (bytes.front()) {
    case '6':
      return decode_digits({"", 0, false, 6}, bytes, 4, hex_digit);
    case 'Y':
      return base64("", 0);
    case 'N':
      return base64("cl", 2);
    case 'j':
      return base64("c", 1);
    default:
      const std::string_view text = bytes.substr(0, kNameBytesMax);
      return {std::string(text), text.size()};
  }
}

std::string_view take_digits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

bool take_slash(std::string_view& text) {
  for (const std::string_view form : {"/", "\\/", "%2F", "%2f"}) {
    if (!text.starts_with(form)) continue;
    text.remove_prefix(form.size());
    return true;
  }
  return false;
}

// In text, the bytes 10 and 13 end a line instead.
bool ends_with_length(std::string_view bytes, std::uint64_t length) {
  return length < 128 && length != '\n' && length != '\r' &&
         bytes.ends_with(static_cast<char>(length));
}

// A torn write leaves zeros, or the older bytes of the file.
bool has_padding(std::string_view bytes, const ValueMatch& match, bool is_plain) {
  const std::size_t end = match.begin + match.size_bytes;
  if (end > bytes.size()) return false;
  const std::string_view padding = bytes.substr(0, end).substr(std::min(match.end, end));
  return is_plain ? run_of('.', padding) == padding.size()
                  : padding.find('\0') == std::string_view::npos;
}

bool has_key(std::string_view bytes, const Key& key) {
  const std::size_t at = bytes.rfind(key);
  if (at == std::string_view::npos) return false;
  bytes.remove_prefix(at + key.size());
  return take_digits(bytes).empty();
}

template <class Number>
bool parse(std::string_view digits, Number& out) {
  return !digits.starts_with('0') &&
         std::from_chars(digits.data(), digits.data() + digits.size(), out).ec == std::errc();
}

}  // namespace
}  // namespace value_finding

// Something that looks like the name of a request.
struct ValueFinder::Name {
  ClientId client{};
  std::string_view digits{};
  std::optional<char> next{};  // none at the end of the bytes
  bool may_continue = false;   // More bytes may follow the digits.
  std::string_view before{};   // if it is plain text
  std::uint64_t encoded_per_three = 3;
  ValueMatch place{};
};

ValueFinder::ValueFinder()
    : starts_(std::make_unique<const re2::RE2>(value_finding::kStarts, re2::RE2::Latin1)) {
  CHECK_THAT(starts_->ok());
}

ValueFinder::~ValueFinder() = default;

void ValueFinder::add(const Operation& operation) {
  const bool has_value =
      operation.kind == OperationKind::write && writer_of(operation.value) == operation.id;
  requests_[operation.id] = {has_value ? operation.value.size() : 0, operation.key};
}

std::vector<ValueMatch> ValueFinder::find(std::string_view bytes, Medium medium, Ending ending) {
  using namespace value_finding;
  std::vector<ValueMatch> out;
  if (requests_.empty()) return out;
  StartSearch search(*starts_, bytes);
  while (const std::optional<std::size_t> start = search.next()) {
    const std::size_t begin = *start;
    const Decoded decoded = decode(bytes.substr(begin));
    std::string_view rest = decoded.text;
    if (!rest.starts_with(kPrefix)) continue;
    rest.remove_prefix(kPrefix.size());
    Name name{.encoded_per_three = decoded.encoded_per_three};
    if (!parse(take_digits(rest), name.client.value) || !take_slash(rest)) continue;
    name.digits = take_digits(rest);
    if (!rest.empty()) name.next = rest.front();
    name.may_continue = rest.empty() && !decoded.has_ended && ending == Ending::open;
    const std::size_t context = std::min(begin, kBeforeBytes);
    if (decoded.encoded_per_three == 3) name.before = bytes.substr(begin - context, context);
    const std::size_t examined = decoded.text.size() - rest.size() + 1;
    name.place = {
        .begin = begin,
        .end = begin + std::min<std::size_t>(decoded.used + 1,
                                             (examined * name.encoded_per_three + 2) / 3)};
    const std::size_t first = out.size();
    identify(name, medium, out);
    if (name.next != '.' || medium != Medium::disk) continue;
    for (std::size_t i = first; i < out.size(); ++i)
      out[i].is_whole = has_padding(bytes, out[i], decoded.encoded_per_three == 3);
  }
  return out;
}

void ValueFinder::identify(const Name& name, Medium medium, std::vector<ValueMatch>& out) {
  std::vector<ValueMatch> readings;  // The longest comes first.
  bool has_exact = false;            // The first of them has all the digits.
  bool has_longer = false;
  bool& are_digits_appended = are_digits_appended_[medium];
  for (std::size_t count = name.digits.size(); count != 0; --count) {
    ValueMatch match = name.place;
    match.write.client = name.client;
    if (!value_finding::parse(name.digits.substr(0, count), match.write.n)) continue;
    const bool has_all_digits = count == name.digits.size();
    if (has_all_digits && name.may_continue) {
      // Any later request with more digits counts, because its number may start with these.
      const auto longer = requests_.lower_bound({name.client, match.write.n * 10});
      has_longer = longer != requests_.end() && longer->first.client == name.client;
    }
    const auto known = requests_.find(match.write);
    if (known == requests_.end()) continue;
    const std::uint64_t size = known->second.size_bytes;
    if (size == 0 && has_all_digits) return;
    const bool is_padded = size > to_name(match.write).size();
    if (size == 0 || (is_padded && !(has_all_digits && (name.may_continue || name.next == '.'))))
      continue;
    // In base64, the first digit is not part of the match if it also encodes an earlier byte.
    match.size_bytes = size * name.encoded_per_three / 3 - (name.encoded_per_three == 4 ? 1 : 0);
    if (are_digits_appended && !name.may_continue &&
        value_finding::ends_with_length(name.before, size))
      return out.push_back(match);
    has_exact = has_exact || has_all_digits;
    readings.push_back(match);
  }
  if (readings.empty() || (!has_exact && has_longer)) return;
  // A value's first copies are made before any longer value exists, so they show whether this
  // format puts digits after a value.
  are_digits_appended = are_digits_appended || !has_exact;
  if (!are_digits_appended) readings.resize(1);
  const auto lacks_key = [&](const ValueMatch& each) {
    return !value_finding::has_key(name.before, requests_.at(each.write).key);
  };
  if (!has_longer && !algo::all_of(readings, lacks_key)) algo::erase_if(readings, lacks_key);
  for (ValueMatch& each : readings) {
    each.is_open = has_longer;
    each.is_certain = readings.size() == 1 && !has_longer;
    out.push_back(each);
  }
}

}  // namespace rejoin::sim
