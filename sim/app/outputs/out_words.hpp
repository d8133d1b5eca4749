// The words of --out: `KIND`, `KIND=FILE`, or a file whose ending says the kind: `page.html`. Each
// kind and each file once.
#pragma once

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "sim/app/cli/commands.hpp"

namespace rejoin::app {

struct OutWord {
  std::string kind;                      // one of those that there are
  std::optional<std::string> file = {};  // as it was typed
};
// `of` says of what, as ` of campaigns`, or nothing. The error is text for standard error, here and
// below.
[[nodiscard]] tl::expected<OutWord, std::string> out_word(const std::string& word,
                                                          const std::vector<std::string>& kinds,
                                                          std::string_view of);

// `Out` has a kind and a file; `kinds` are pairs of a kind and its name; `of` says of what, as
// `campaigns`.
template <class Out, class Kinds>
[[nodiscard]] tl::expected<std::vector<Out>, std::string> outs_of(
    const std::vector<std::string>& words, const Kinds& kinds, std::string_view of) {
  std::vector<std::string> names;
  for (const auto& [kind, each] : kinds) names.emplace_back(each);
  std::vector<Out> out;
  for (const std::string& word : words) {
    const auto read = out_word(word, names, " of " + std::string(of));
    if (!read) return tl::unexpected(read.error());
    Out request;
    request.kind = std::find_if(std::begin(kinds), std::end(kinds), [&read](const auto& each) {
                     return each.second == read->kind;
                   })->first;
    request.file = read->file;
    const bool again = std::any_of(out.begin(), out.end(), [&](const Out& other) {
      return other.file == request.file && (request.file || other.kind == request.kind);
    });
    if (again) return tl::unexpected(error_text("--out: `" + word + "` is written twice"));
    out.push_back(std::move(request));
  }
  return out;
}

}  // namespace rejoin::app
