#include "sim/history/formats/read.hpp"

#include <algorithm>
#include <utility>

#include "sim/history/formats/edn.hpp"
#include "sim/history/formats/jepsen.hpp"
#include "sim/history/formats/json_lines.hpp"

namespace rejoin::sim::history::formats {

namespace {

enum class Syntax : std::uint8_t { edn, json, text };

// The first position from `at` on that is neither white space nor in a comment of JSON lines.
std::size_t skip_comments(std::string_view text, std::size_t at) {
  while (true) {
    at = std::min(text.find_first_not_of(" \t\n", at), text.size());
    const std::string_view rest = text.substr(at);
    if (!rest.starts_with("//") && !rest.starts_with("# ") && !rest.starts_with("#\n")) return at;
    at = text.find('\n', at);
  }
}

// By the first record: `{"` is JSON. Any other map, a comment or a tag is EDN.
Syntax syntax_of(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\n,[(", skip_comments(text, 0));
  if (first == std::string_view::npos) return Syntax::edn;
  if (std::string_view("{;#^])").find(text[first]) == std::string_view::npos) return Syntax::text;
  const std::size_t key = text.find_first_not_of(" \t\n", first + 1);
  return text[first] == '{' && key != std::string_view::npos && text[key] == '"' ? Syntax::json
                                                                                 : Syntax::edn;
}

bool read_edn(Draft& draft) {
  EdnReader forms(draft.text);
  JepsenReader reader(draft);
  for (bool is_first = true;; is_first = false) {
    const auto next = forms.next();
    if (!next) return draft.fail(next.error().at, next.error().what, next.error().hint);
    const std::optional<EdnForm>& form = *next;
    if (form) {
      if (!reader.add(form->value, form->at)) return false;
    } else if (is_first) {
      return draft.fail(0, "this file contains no operations", std::string(kJsonLinesHint));
    } else {
      return reader.finish();
    }
  }
}

// Objects, one after the other or in one array. The first one decides whose format they have.
class JsonRecords {
 public:
  explicit JsonRecords(Draft& draft) : draft_(draft), events_(draft), lines_(draft) {}

  bool read() {
    skip_space();
    const std::size_t array = at_;
    const bool is_array = take('[');
    while (at_ < draft_.text.size()) {
      if (!read_record()) return false;
      if (is_array && take(']')) {
        return at_ == draft_.text.size() ? finish()
                                         : draft_.fail(at_, "invalid JSON: text follows the array");
      }
      if (!take(',') && is_array && at_ < draft_.text.size()) {
        return draft_.fail(at_, "invalid JSON: expected `,` or `]`");
      }
    }
    if (!is_array) return finish();
    return draft_.fail(array, "the file ends before this array is closed",
                       std::string(kTruncatedHint));
  }

 private:
  void skip_space() { at_ = skip_comments(draft_.text, at_); }
  bool take(char c) {
    if (at_ == draft_.text.size() || draft_.text[at_] != c) return false;
    ++at_;
    skip_space();
    return true;
  }

  bool read_record() {
    const std::size_t begin = at_;
    const auto record = parse_json(draft_.text, at_);
    if (!record) {
      const SyntaxError& error = record.error();
      if (draft_.text.find_first_not_of(" \t\n", error.at) != std::string_view::npos) {
        return draft_.fail(error.at, error.what, error.hint);
      }
      return draft_.fail(begin, "the file ends in the middle of this line",
                         std::string(kTruncatedHint));
    }
    skip_space();
    if (!record->is_map()) return draft_.fail(begin, "this line is not a JSON object");
    if (std::exchange(is_first_, false)) {
      is_jepsen_ = record->find("call") == nullptr &&
                   (record->find("type") != nullptr || record->find("f") != nullptr);
    }
    return is_jepsen_ ? events_.add(*record, begin) : lines_.add(*record, begin);
  }

  bool finish() { return is_jepsen_ ? events_.finish() : lines_.finish(); }

  Draft& draft_;
  JepsenReader events_;
  JsonLinesReader lines_;
  std::size_t at_ = 0;
  bool is_first_ = true;
  bool is_jepsen_ = false;
};

bool read_any(Draft& draft) {
  const Syntax syntax = syntax_of(draft.text);
  if (syntax == Syntax::edn) return read_edn(draft);
  if (syntax == Syntax::json) return JsonRecords(draft).read();
  JepsenReader reader(draft);
  return read_text_log(draft, reader) && reader.finish();
}

}  // namespace

tl::expected<Imported, SyntaxError> read_history(std::string_view text,
                                                 const ReadOptions& options) {
  Draft draft(text, options);
  if (!read_any(draft)) return tl::unexpected(std::move(draft.error));
  return draft.finish();
}

}  // namespace rejoin::sim::history::formats
