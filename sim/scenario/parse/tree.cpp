#include "sim/scenario/parse/tree.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/lookalikes.hpp"
#include "model/params.hpp"
#include "model/printable.hpp"
#include "model/text/strings.hpp"
#include "model/utf8.hpp"

namespace rejoin::sim {

std::string to_text(const Mark& mark) {
  if (mark.source == nullptr) return {};
  if (mark.line == 0) return mark.source->file;
  return mark.source->file + ":" + std::to_string(mark.line) + ":" + std::to_string(mark.column);
}

const Tree* Tree::find(std::string_view key) const {
  for (const Entry& entry : entries) {
    if (entry.key.size() == key.size() && same_name(entry.key, key)) return &entry.value;
  }
  return nullptr;
}

Tree* Tree::find(std::string_view key) {
  return const_cast<Tree*>(std::as_const(*this).find(key));
}

void Tree::set(std::string_view key, Tree value) {
  if (Tree* const old = find(key)) {
    *old = std::move(value);
  } else {
    const Mark mark_of_key = value.mark;
    entries.push_back({std::string(key), mark_of_key, std::move(value)});
  }
}

void Tree::erase(std::string_view key) {
  algo::erase_if(entries, [&](const Entry& entry) { return same_name(entry.key, key); });
}

Tree make_scalar(std::string text, Mark mark) {
  Tree out;
  out.kind = Tree::Kind::scalar;
  out.text = std::move(text);
  out.mark = std::move(mark);
  return out;
}

Tree make_list(std::vector<Tree> items, Mark mark) {
  Tree out;
  out.kind = Tree::Kind::list;
  out.items = std::move(items);
  out.mark = std::move(mark);
  return out;
}

Tree make_map(std::vector<Entry> entries, Mark mark) {
  Tree out;
  out.kind = Tree::Kind::map;
  out.entries = std::move(entries);
  out.mark = std::move(mark);
  return out;
}

Tree make_map(std::string key, Mark mark, Tree value) {
  Tree out = make_map({}, mark);
  out.entries.push_back({std::move(key), std::move(mark), std::move(value)});
  return out;
}

Mark mark_of(const Tree& map, std::string_view key, const Mark& fallback) {
  const Tree* const value = map.find(key);
  return value != nullptr ? value->mark : fallback;
}

std::span<const Tree> one_or_many(const Tree& tree) {
  if (tree.is_list()) return tree.items;
  return {&tree, 1};
}

bool is_pick(const Tree& tree) {
  return tree.is_map() && tree.entries.size() == 1 && same_name(tree.entries[0].key, "pick");
}

bool is_ignored(std::string_view key) {
  return key.starts_with("x-");
}

bool is_request(std::string_view text) {
  const std::size_t space = text.find(' ');
  return space != std::string_view::npos && text.substr(space).starts_with(" :");
}

bool is_label(std::string_view text) {
  return !text.empty() && text.size() <= kLabelMax && algo::all_of(text, is_name_char);
}

std::string found(const Tree& tree) {
  constexpr std::size_t shown = 60;
  switch (tree.kind) {
    case Tree::Kind::null:
      return "nothing";
    case Tree::Kind::scalar:
      if (tree.text.size() > shown)
        return "`" + std::string(utf8_prefix(tree.text, shown)) + "...`";
      return "`" + tree.text + "`";
    case Tree::Kind::list:
      return "a list";
    case Tree::Kind::map:
      return "a map";
  }
  return "?";
}

namespace {

// Columns are counted in characters, as editors do; marks count bytes.
int column_in_characters(std::string_view line, int column) {
  int characters = 1;
  const auto bytes = static_cast<std::size_t>(std::max(column - 1, 0));
  for (const char c : line.substr(0, std::min(bytes, line.size()))) {
    if ((static_cast<unsigned char>(c) & 0xc0U) != 0x80U) ++characters;
  }
  return characters;
}

// The value or key that begins `text`, roughly: what follows it is not looked at.
std::string_view token_of(std::string_view text) {
  if (text.empty()) return text;
  const char quote = text.front();
  if (quote == '"' || quote == '\'') return text.substr(0, text.find(quote, 1));
  const std::size_t end =
      std::min({text.find_first_of(",{}[]"), text.find(": "), text.find(" #"), text.size()});
  return text.substr(0, end);
}

// `column 9 has an en dash (U+2013)`: what people cannot see, or take for something else.
std::string told_apart(const Mark& mark) {
  if (mark.source == nullptr) return {};
  const auto index = static_cast<std::size_t>(mark.line - 1);
  if (mark.line == 0 || index >= mark.source->lines.size()) {
    const auto found = find_lookalike(mark.source->lines.empty() ? mark.source->file : "");
    return found ? "there is " + found->name : "";
  }
  const std::string_view line = mark.source->lines[index];
  const auto begin = std::min(static_cast<std::size_t>(std::max(mark.column - 1, 0)), line.size());
  const auto found = find_lookalike(token_of(line.substr(begin)));
  if (!found) return {};
  const int column = column_in_characters(line, static_cast<int>(begin + found->at) + 1);
  return "column " + std::to_string(column) + " has " + found->name;
}

}  // namespace

void Problems::forget_beyond(std::size_t size) {
  if (size < list_.size()) list_.resize(size);
}

void Problems::add(const Mark& mark, std::string message, std::string hint) {
  Diagnostic out;
  if (mark.source != nullptr) {
    out.file = mark.source->file;
    if (mark.line > 0) {
      out.line = mark.line;
      const auto index = static_cast<std::size_t>(mark.line - 1);
      if (index < mark.source->lines.size()) out.source_line = mark.source->lines[index];
      out.column = column_in_characters(out.source_line, mark.column);
    }
  }
  out.message = escape_line(with_excerpts(message));
  out.hint = escape_line(with_excerpts(hint));
  if (const std::string odd = told_apart(mark); !odd.empty()) {
    out.hint = odd + (out.hint.empty() ? "" : "; ") + out.hint;  // it is the cause
  }
  const bool known = algo::any_of(list_, [&](const Diagnostic& other) {
    return other.file == out.file && other.line == out.line && other.column == out.column &&
           other.message == out.message;
  });
  if (known) return;
  if (list_.size() == kShown) {
    ++left_out_;
    return;
  }
  list_.push_back(std::move(out));
}

Diagnostics Problems::take() {
  // In the order of the text, file by file as they were first met.
  std::vector<std::string> files;
  const auto place = [&files](const Diagnostic& diagnostic) {
    const auto at = algo::find(files, diagnostic.file);
    return std::tuple(at - files.begin(), diagnostic.line, diagnostic.column);
  };
  for (const Diagnostic& diagnostic : list_) {
    if (std::get<0>(place(diagnostic)) == std::ssize(files)) files.push_back(diagnostic.file);
  }
  algo::stable_sort(list_,
                    [&](const Diagnostic& a, const Diagnostic& b) { return place(a) < place(b); });
  if (left_out_ != 0) {
    Diagnostic more;
    more.file = list_.back().file;
    more.message = "too many errors: " + std::to_string(left_out_) + " more are not shown";
    list_.push_back(std::move(more));
    left_out_ = 0;
  }
  return std::exchange(list_, {});
}

std::string written_name(std::string_view name) {
  std::string out(name);
  std::replace(out.begin(), out.end(), '_', '-');
  return out;
}

namespace {

// `a, b` as `[a, b]`, where both are known; empty: it is no such list.
std::string list_of_known(std::string_view name, const std::vector<std::string>& known) {
  constexpr std::size_t name_max = 200;
  if (name.size() > name_max) return {};
  std::vector<std::string> items;
  for (const std::string& word : split_at(name, " ,;")) {
    if (word.empty()) continue;
    items.push_back(nearest_name(word, known));
    if (items.back().empty()) return {};
  }
  return items.size() > 1 ? "[" + join(items) + "]" : "";
}

}  // namespace

std::string known_hint(std::string_view name, const std::vector<std::string>& known,
                       std::string_view listed) {
  if (known.empty()) return "none are defined";
  std::string near = list_of_known(name, known);
  if (near.empty()) near = nearest_name(name, known);
  if (!near.empty() && !listed.empty())
    return "did you mean `" + near + "`? see `rejoin list " + std::string(listed) + "`";
  // So many names would hide the suggestion.
  constexpr std::size_t kNamesMax = 60;
  if (!near.empty() && known.size() > kNamesMax) return "did you mean `" + near + "`?";
  return (near.empty() ? "" : "did you mean `" + near + "`? ") + "expected one of: " + join(known);
}

}  // namespace rejoin::sim
