#include "sim/app/edn.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rejoin::app {

namespace {

constexpr std::string_view kEdnSpace = " \t\n\r\f\v,";
constexpr std::string_view kEdnEnds = " \t\n\r\f\v,()[]{}\";";

bool is_digit_at(std::string_view text, std::size_t at) {
  return at < text.size() && text[at] >= '0' && text[at] <= '9';
}

void add_utf8(std::string& out, std::uint32_t code) {
  const auto add = [&out](std::uint32_t byte) { out += static_cast<char>(byte); };
  if (code < 0x80) {
    add(code);
  } else if (code < 0x800) {
    add(0xC0U | code >> 6U);
    add(0x80U | (code & 0x3FU));
  } else if (code < 0x10000) {
    add(0xE0U | code >> 12U);
    add(0x80U | (code >> 6U & 0x3FU));
    add(0x80U | (code & 0x3FU));
  } else {
    add(0xF0U | code >> 18U);
    add(0x80U | (code >> 12U & 0x3FU));
    add(0x80U | (code >> 6U & 0x3FU));
    add(0x80U | (code & 0x3FU));
  }
}

std::optional<std::uint32_t> hex_of(std::string_view digits) {
  std::uint32_t out = 0;
  for (const char c : digits) {
    const std::size_t digit =
        std::string_view("0123456789abcdef")
            .find(c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c);
    if (digit == std::string_view::npos) return std::nullopt;
    out = out << 4U | static_cast<std::uint32_t>(digit);
  }
  return digits.size() == 4 ? std::optional(out) : std::nullopt;
}

std::string quoted_form(const EdnForm& form) {
  if (form.kind != EdnKind::text) return to_text(form);
  std::string out = "\"";
  for (const char c : form.text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + "\"";
}

}  // namespace

const EdnForm* EdnForm::find(std::string_view keyword) const {
  if (kind != EdnKind::map) return nullptr;
  for (std::size_t i = 0; i + 1 < items.size(); i += 2) {
    if (items[i].is_keyword(keyword)) return &items[i + 1];
  }
  return nullptr;
}

std::string to_text(const EdnForm& form) {
  if (form.kind == EdnKind::nil) return "nil";
  if (form.kind < EdnKind::list) return form.text;
  std::vector<std::string> parts;
  const std::size_t step = form.kind == EdnKind::map ? 2 : 1;
  for (std::size_t i = 0; i + step <= form.items.size(); i += step) {
    parts.push_back(quoted_form(form.items[i]));
    if (step == 2) parts.back() += " " + quoted_form(form.items[i + 1]);
  }
  if (form.kind == EdnKind::map || form.kind == EdnKind::set) std::sort(parts.begin(), parts.end());
  std::string out = form.kind == EdnKind::map ? "{" : form.kind == EdnKind::set ? "#{" : "[";
  for (std::size_t i = 0; i < parts.size(); ++i) {
    out += (i == 0 ? "" : step == 2 ? ", " : " ") + parts[i];
  }
  return out + (form.kind == EdnKind::map || form.kind == EdnKind::set ? "}" : "]");
}

bool EdnReader::fail(std::size_t at, std::string what, std::string hint) {
  mistake_ = {.at = at, .what = std::move(what), .hint = std::move(hint)};
  return false;
}

void EdnReader::skip_space() {
  for (;;) {
    at_ = std::min(text_.find_first_not_of(kEdnSpace, at_), text_.size());
    if (at_end() || text_[at_] != ';') return;
    at_ = std::min(text_.find('\n', at_), text_.size());
  }
}

bool EdnReader::skip_discarded(std::size_t depth) {
  for (skip_space(); text_.substr(at_, 2) == "#_"; skip_space()) {
    at_ += 2;
    EdnForm discarded;
    if (!read(discarded, depth + 1)) return false;
  }
  return true;
}

tl::expected<std::optional<EdnForm>, EdnMistake> EdnReader::next() {
  for (;;) {
    if (!skip_discarded(0)) return tl::unexpected(mistake_);
    if (at_end()) {
      if (open_.empty()) return std::nullopt;
      fail(open_.back().at, "the file ends before this form is closed",
           "it was truncated, or is still being written");
      return tl::unexpected(mistake_);
    }
    const char c = text_[at_];
    if ((c == '[' || c == '(') && open_.size() < kDepthMax) {
      open_.push_back({.close = c == '[' ? ']' : ')', .at = at_});
      ++at_;
    } else if (!open_.empty() && c == open_.back().close) {
      open_.pop_back();
      ++at_;
    } else {
      EdnForm form;
      if (!read(form, 0)) return tl::unexpected(mistake_);
      return form;
    }
  }
}

bool EdnReader::read(EdnForm& out, std::size_t depth) {
  if (depth > kDepthMax) return fail(at_, "forms are nested more than 100 levels deep");
  if (!skip_discarded(depth)) return false;
  const std::size_t begin = at_;
  out.at = begin;
  if (at_end()) {
    return fail(begin, "the file ends within a form",
                "it was truncated, or is still being written");
  }
  const char c = text_[at_];
  if (c == '#') return read_tagged(out, depth);
  if (c == '"') return read_text(out);
  if (c == '^') {  // metadata
    ++at_;
    EdnForm metadata;
    return read(metadata, depth + 1) && read(out, depth + 1);
  }
  if (c == '\'' || c == '@' || c == '`' || c == '~') {
    ++at_;
    return read(out, depth + 1);
  }
  const auto enter = [&](EdnKind kind, char close) {
    out.kind = kind;
    ++at_;
    return read_items(out, close, depth);
  };
  if (c == '[') return enter(EdnKind::vector, ']');
  if (c == '(') return enter(EdnKind::list, ')');
  if (c == '{') return enter(EdnKind::map, '}');
  if (c == ']' || c == ')' || c == '}') {
    return fail(begin, fmt::format("unmatched `{}`", c));
  }
  return read_token(out);
}

bool EdnReader::read_items(EdnForm& out, char close, std::size_t depth) {
  for (;;) {
    if (!skip_discarded(depth)) return false;
    if (at_end()) {
      return fail(out.at, "the file ends before this form is closed",
                  "it was truncated, or is still being written");
    }
    if (text_[at_] == close) {
      ++at_;
      if (out.kind == EdnKind::map && out.items.size() % 2 != 0) {
        return fail(out.items.back().at, "the last key of this map has no value");
      }
      return true;
    }
    if (!read(out.items.emplace_back(), depth + 1)) return false;
  }
}

bool EdnReader::read_text(EdnForm& out) {
  out.kind = EdnKind::text;
  const std::size_t begin = at_++;
  while (!at_end() && text_[at_] != '"') {
    if (text_[at_] != '\\') {
      out.text += text_[at_++];
      continue;
    }
    if (++at_ >= text_.size()) break;
    const char c = text_[at_++];
    constexpr std::string_view kNames = "ntrbf";
    constexpr std::string_view kMeans = "\n\t\r\b\f";
    if (const auto code = c == 'u' ? hex_of(text_.substr(at_, 4)) : std::nullopt) {
      at_ += 4;
      std::uint32_t point = *code;
      const bool is_pair = point >= 0xD800 && point < 0xDC00 && text_.substr(at_, 2) == "\\u";
      const auto low = is_pair ? hex_of(text_.substr(at_ + 2, 4)) : std::nullopt;
      if (low && *low >= 0xDC00 && *low < 0xE000) {
        at_ += 6;
        point = 0x10000 + ((point - 0xD800) << 10U) + (*low - 0xDC00);
      }
      add_utf8(out.text, point);
    } else if (const std::size_t name = kNames.find(c); name != std::string_view::npos) {
      out.text += kMeans[name];
    } else {
      out.text += c;
    }
  }
  if (at_end()) {
    return fail(begin, "unterminated string", "a `\"` is missing, or the file was truncated");
  }
  ++at_;
  return true;
}

// `#{...}`, `#"pattern"`, `#inst "..."`, `#jepsen.history.Op{...}`, `#:namespace{...}`.
bool EdnReader::read_tagged(EdnForm& out, std::size_t depth) {
  const std::size_t begin = at_++;
  if (!at_end() && text_[at_] == '{') {
    ++at_;
    out.kind = EdnKind::set;
    return read_items(out, '}', depth);
  }
  if (!at_end() && text_[at_] == '"') return read_text(out);
  if (token().empty()) return fail(begin, "`#` must be followed by a tag, a set or `_`");
  if (!read(out, depth + 1)) return false;
  out.at = begin;
  return true;
}

std::string_view EdnReader::token() {
  const std::size_t end = std::min(text_.find_first_of(kEdnEnds, at_), text_.size());
  const std::string_view out = text_.substr(at_, end - at_);
  at_ = end;
  return out;
}

bool EdnReader::read_token(EdnForm& out) {
  const std::size_t begin = at_;
  if (text_[at_] == '\\') {  // a character, which may be one that ends other tokens
    ++at_;
    const std::string_view rest = token();
    out.kind = EdnKind::text;
    out.text = rest.empty() && !at_end() ? text_.substr(at_++, 1) : rest;
    return true;
  }
  std::string_view word = token();
  if (word == "nil") return true;
  const std::size_t sign = word.front() == '-' || word.front() == '+' ? 1 : 0;
  if (word.front() == ':') {
    out.kind = EdnKind::keyword;
  } else if (is_digit_at(word, sign)) {
    out.kind = EdnKind::number;
    if (word.front() == '+') word.remove_prefix(1);
    if (word.ends_with('N') || word.ends_with('M')) word.remove_suffix(1);  // arbitrary precision
  } else {
    out.kind = EdnKind::symbol;
  }
  out.at = begin;
  out.text = word;
  return true;
}

}  // namespace rejoin::app
