#include "model/utf8.hpp"

#include <algorithm>
#include <boost/locale/utf.hpp>

#include "model/text/byte_runs.hpp"

namespace rejoin {

std::size_t utf8_length(std::string_view text) {
  namespace utf = boost::locale::utf;
  const char* end = text.data();
  const bool is_valid =
      utf::is_valid_codepoint(utf::utf_traits<char>::decode(end, end + text.size()));
  return is_valid ? static_cast<std::size_t>(end - text.data()) : 0;
}

char32_t code_point(std::string_view sequence) {
  const char* first = sequence.data();
  if (sequence.size() == 1) return static_cast<unsigned char>(*first);
  return boost::locale::utf::utf_traits<char>::decode_valid(first);
}

std::string_view utf8_prefix(std::string_view text, std::size_t bytes) {
  for (std::size_t back = 1; back <= 3 && back <= bytes && bytes < text.size(); ++back) {
    if (utf8_length(text.substr(bytes - back)) > back) return text.substr(0, bytes - back);
  }
  return text.substr(0, bytes);
}

std::string as_utf8(std::string_view text, std::string_view replacement) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    if (const std::size_t ascii = ascii_run(text.substr(at)); ascii != 0) {
      out += text.substr(at, ascii);
      at += ascii;
      continue;
    }
    const std::size_t length = utf8_length(text.substr(at));
    out += length == 0 ? replacement : text.substr(at, length);
    at += std::max<std::size_t>(length, 1);
  }
  return out;
}

}  // namespace rejoin
