#include "model/text/value_excerpt.hpp"

#include <algorithm>

#include "model/excerpt.hpp"
#include "model/hash.hpp"
#include "model/text/strings.hpp"

namespace rejoin {

std::string value_excerpt(std::string_view value, std::string_view quote) {
  std::string out = excerpt(value, quote);
  if (out.size() == value.size() + 2 * quote.size() && out.substr(quote.size()).starts_with(value))
    return out;
  const std::size_t shown = out.rfind("...") - quote.size();
  const std::string_view rest = value.substr(std::max<std::size_t>(shown, 1) - 1);
  if (shown != 0 && rest.starts_with(rest.substr(1))) return out;
  return out.insert(out.size() - 1, ", hash " + lower_hex(hash64(value) >> 32U, 8));
}

std::string with_value_excerpts(std::string text) {
  constexpr std::size_t kWordBytesMax = 200;
  const auto ends_word = [](char c) {
    return c == ' ' || c == '"' || c == ',' || c == '[' || c == ']' || c == '{' || c == '}';
  };
  std::string out;
  auto copied = text.begin();
  for (auto word = text.begin(); text.end() - word > std::ptrdiff_t{kWordBytesMax};) {
    const auto end = std::find_if(word, text.end(), ends_word);
    if (end - word > std::ptrdiff_t{kWordBytesMax}) {
      // The backslash of an escaped quote is no part of the word.
      const auto last = end != text.end() && *end == '"' && *(end - 1) == '\\' ? end - 1 : end;
      out.append(copied, word) += value_excerpt(std::string_view(word, last));
      copied = last;
    }
    word = end == text.end() ? end : end + 1;
  }
  if (out.empty()) return text;
  return out.append(copied, text.end());
}

}  // namespace rejoin
