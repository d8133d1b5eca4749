#include "sim/servers/clients/wire/encodings.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <boost/algorithm/hex.hpp>
#include <iterator>

#include "model/algo.hpp"
#include "model/text/strings.hpp"

namespace rejoin::sim::wire {

std::string to_base64(std::string_view bytes) {
  std::string out((bytes.size() + 2) / 3 * 4, '\0');
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                  reinterpret_cast<const unsigned char*>(bytes.data()),
                  static_cast<int>(bytes.size()));
  return out;
}

std::optional<std::string> from_base64(std::string_view text) {
  std::string digits(text.substr(0, text.find_last_not_of('=') + 1));
  std::ranges::replace(digits, '-', '+');
  std::ranges::replace(digits, '_', '/');
  // OpenSSL needs the padding, and would accept it anywhere.
  const std::size_t padding = (4 - digits.size() % 4) % 4;
  if (padding == 3 || (text.size() != digits.size() && text.size() != digits.size() + padding) ||
      !algo::all_of(digits, [](char c) { return is_alnum(c) || c == '+' || c == '/'; }))
    return std::nullopt;
  digits.append(padding, '=');
  std::string out(digits.size() / 4 * 3, '\0');
  EVP_DecodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                  reinterpret_cast<const unsigned char*>(digits.data()),
                  static_cast<int>(digits.size()));
  out.resize(out.size() - padding);
  return out;
}

std::string to_hex(std::string_view bytes) {
  std::string out;
  boost::algorithm::hex_lower(bytes.begin(), bytes.end(), std::back_inserter(out));
  return out;
}

std::optional<std::string> from_hex(std::string_view text) {
  if (text.size() % 2 != 0 || text.find_first_not_of("0123456789abcdefABCDEF") != text.npos)
    return std::nullopt;
  std::string out;
  boost::algorithm::unhex(text.begin(), text.end(), std::back_inserter(out));
  return out;
}

}  // namespace rejoin::sim::wire
