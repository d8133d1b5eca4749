#include "sim/servers/clients/requests/reported_errors.hpp"

#include <re2/re2.h>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "sim/servers/clients/requests/conditions.hpp"

namespace rejoin::sim::real {

std::string error_in(const history::Datum& object) {
  for (const std::string_view name : {"error", "errors", "err", "Error", "Errors", "Err"}) {
    const history::Datum* const member = object.find(name);
    if (member == nullptr) continue;
    std::string text = text_of(*member);
    if (!is_any_of(ascii_lower(text), {"", "null", "nil", "<nil>", "none", "false", "0", "[]", "{}",
                                       "ok", "success", "no_error"}))
      return text;
  }
  const auto is_false = [&object](std::string_view name) {
    return object.find(name) != nullptr && *object.find(name) == history::Datum::boolean(false);
  };
  for (const std::string_view name : {"message", "msg", "reason"}) {
    if (object.find(name) != nullptr && (is_false("ok") || is_false("success")))
      return std::string(object.find(name)->as_text());
  }
  return {};
}

bool reports_failure(const history::Datum& object) {
  bool out = !error_in(object).empty();
  const auto members = object.items();
  for (std::size_t i = 0; object.is_map() && i < members.size(); i += 2) {
    const std::string name = ascii_lower(members[i].as_text());
    const std::string value = ascii_lower(members[i + 1].as_text());
    const bool is_flag = name == "ok" || name == "success";
    // The errors beside it are those of single replicas.
    if ((is_flag && members[i + 1] == history::Datum::boolean(true)) || value == "ok" ||
        value == "success")
      return false;
    out = out || (is_flag && members[i + 1] == history::Datum::boolean(false));
  }
  return out;
}

bool says_missing(std::string_view text, std::string_view key) {
  constexpr std::size_t kBytesMax = 1'000;
  static const std::string kFiller =
      "(?:err|error|code|message|the|key|value|item|record|entry|document|object|data|is|was|do|"
      "does|for|with|in|store)*";
  static const re2::RE2 kMissing("nil|null|(?:" + kFiller +
                                 "(?:notfound|nosuch|no?texists?|missing|novalue|deleted)" +
                                 kFiller + ")+");
  if (text.size() > kBytesMax) return false;
  std::string letters(text);
  // A key such as `k` may also be part of a word.
  if (!key.empty())
    re2::RE2::GlobalReplace(&letters, "\\b" + re2::RE2::QuoteMeta(std::string(key)) + "\\b", "");
  algo::erase_if(letters, [](char c) { return !is_letter(c); });
  return re2::RE2::FullMatch(ascii_lower(letters), kMissing);
}

}  // namespace rejoin::sim::real
