#include "sim/hosting/json_text.hpp"

#include <nlohmann/json.hpp>

#include "model/text/byte_runs.hpp"

namespace rejoin::sim {

std::string json_text(std::string_view text) {
  if (plain_json_run(text) == text.size()) return ('"' + std::string(text)).append(1, '"');
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string json_scalar(std::string_view text) {
  // Of more digits a double keeps the first alone.
  constexpr std::size_t kExactDigits = 15;
  // A JSON number without an exponent or trailing zeros, which prints as it was written.
  const bool is_number = text.size() <= kExactDigits && text != "-0" &&
                         text.find_first_not_of("-.0123456789") == std::string_view::npos &&
                         !(text.find('.') != std::string_view::npos && text.ends_with('0')) &&
                         nlohmann::json::accept(text);
  return is_number || text == "true" || text == "false" ? std::string(text) : json_text(text);
}

std::string json_milliseconds(std::int64_t nanoseconds) {
  constexpr std::int64_t kMillisecond = 1'000'000;
  const bool is_negative = nanoseconds < 0;
  const std::int64_t size = is_negative ? -nanoseconds : nanoseconds;
  std::string out = (is_negative ? "-" : "") + std::to_string(size / kMillisecond);
  if (size % kMillisecond == 0) return out;
  std::string rest = std::to_string(kMillisecond + size % kMillisecond);
  rest[0] = '.';
  rest.erase(rest.find_last_not_of('0') + 1);
  return out + rest;
}

}  // namespace rejoin::sim
