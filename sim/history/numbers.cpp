#include "sim/history/numbers.hpp"

#include <optional>

#include "model/algo.hpp"
#include "model/text/strings.hpp"

namespace rejoin::sim::history {

namespace numbers {
namespace {

// Its value is `digits` times ten to the power of `exponent`.
struct Decimal {
  bool is_negative = false;
  std::string digits{};  // without zeros at either end
  std::int64_t exponent = 0;
};

std::optional<Decimal> decimal_of(std::string_view text) {
  Decimal out{.is_negative = text.starts_with('-')};
  if (out.is_negative) text.remove_prefix(1);
  if (const std::size_t mark = text.find_first_of("eE"); mark != std::string_view::npos) {
    const std::string_view written = text.substr(mark + 1);
    const auto exponent =
        parse_number<std::int32_t>(written.substr(written.starts_with('+') ? 1 : 0));
    if (!exponent) return std::nullopt;
    out.exponent = *exponent;
    text = text.substr(0, mark);
  }
  bool in_fraction = false;
  for (const char each : text) {
    if (each == '.' && !std::exchange(in_fraction, true)) continue;
    if (!is_digit(each)) return std::nullopt;
    if (each != '0' || !out.digits.empty()) out.digits += each;
    if (in_fraction) --out.exponent;
  }
  for (; out.digits.ends_with('0'); ++out.exponent) out.digits.pop_back();
  return out;
}

std::string text_of(const Decimal& number) {
  constexpr std::int64_t kZerosMax = 20;  // More are written as an exponent.
  if (number.digits.empty()) return "0";
  const auto zeros = [](std::int64_t count) {
    return std::string(static_cast<std::size_t>(count), '0');
  };
  const std::int64_t whole = std::ssize(number.digits) + number.exponent;
  std::string out = number.digits;
  if (number.exponent > kZerosMax || -whole > kZerosMax) {
    out += 'e' + std::to_string(number.exponent);
  } else if (number.exponent >= 0) {
    out += zeros(number.exponent);
  } else if (whole > 0) {
    out.insert(static_cast<std::size_t>(whole), 1, '.');
  } else {
    out = "0." + zeros(-whole) + out;
  }
  return number.is_negative ? '-' + out : out;
}

bool has_number(const Datum& value) {
  return value.kind() == Datum::Kind::number || algo::any_of(value.items(), has_number);
}

}  // namespace
}  // namespace numbers

Datum with_canonical_numbers(const Datum& value) {
  if (!numbers::has_number(value)) return value;
  if (value.kind() == Datum::Kind::number) {
    const auto decimal = numbers::decimal_of(value.as_text());
    return decimal ? Datum::number(numbers::text_of(*decimal)) : value;
  }
  std::vector<Datum> items;
  items.reserve(value.items().size());
  for (const Datum& item : value.items()) items.push_back(with_canonical_numbers(item));
  if (value.is_map()) return Datum::map(std::move(items));
  return value.kind() == Datum::Kind::set ? Datum::set(std::move(items))
                                          : Datum::list(std::move(items));
}

}  // namespace rejoin::sim::history
