#include "reports/terminal/page.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "model/utf8.hpp"

namespace rejoin::reports {

namespace {

constexpr std::size_t kTableIndent = 2;
constexpr std::size_t kGap = 2;

std::string_view ansi(Paint paint) {
  switch (paint) {
    case Paint::plain:
      return "";
    case Paint::strong:
      return "\x1b[1m";
    case Paint::good:
      return "\x1b[32m";
    case Paint::bad:
      return "\x1b[31m";
    case Paint::warn:
      return "\x1b[33m";
    case Paint::dim:
      return "\x1b[2m";
  }
  return "";
}

std::size_t longest_word(std::string_view text) {
  std::size_t longest = 0;
  for (const std::string& word : wrap(text, 1)) longest = std::max(longest, display_width(word));
  return longest;
}

// As wide as their contents, then narrowed, widest first, until the table fits or every column is
// as narrow as its longest word. Figures, which stand on the right, are not broken.
std::vector<std::size_t> column_widths(const Table& table, std::size_t width) {
  std::vector<std::size_t> wanted;
  std::vector<std::size_t> least;
  for (std::size_t c = 0; c < table.columns.size(); ++c) {
    std::size_t all = display_width(table.columns[c].title);
    std::size_t word = longest_word(table.columns[c].title);
    for (const auto& row : table.rows) {
      all = std::max(all, display_width(row[c].text));
      word = std::max(word, table.columns[c].align == Align::right ? display_width(row[c].text)
                                                                   : longest_word(row[c].text));
    }
    wanted.push_back(std::max(all, table.columns[c].width_min));
    least.push_back(std::max(word, table.columns[c].width_min));
  }
  const std::size_t fixed = kTableIndent + kGap * (table.columns.size() - 1);
  std::size_t total = std::accumulate(wanted.begin(), wanted.end(), fixed);
  while (total > width) {
    std::size_t widest = table.columns.size();
    for (std::size_t c = 0; c < wanted.size(); ++c) {
      if (wanted[c] <= least[c]) continue;
      if (widest == table.columns.size() || wanted[c] > wanted[widest]) widest = c;
    }
    if (widest == table.columns.size()) break;
    --wanted[widest];
    --total;
  }
  return wanted;
}

// The number of leading columns that fit into `width`, but at least two.
std::size_t fitting_columns(const std::vector<std::size_t>& widths, std::size_t width) {
  std::size_t count = 0;
  for (std::size_t total = kTableIndent; count < widths.size(); total += widths[count++] + kGap) {
    if (count >= 2 && total + widths[count] > width) break;
  }
  return count;
}

// The fewest leading columns that tell all rows apart, or one if that takes more than `most`.
std::size_t key_columns(const Table& table, std::size_t most) {
  std::vector<std::string> keys(table.rows.size());
  for (std::size_t c = 0; c < most; ++c) {
    for (std::size_t r = 0; r < keys.size(); ++r) keys[r] += table.rows[r][c].text + '\n';
    if (TreeSet(keys.begin(), keys.end()).size() == keys.size()) return c + 1;
  }
  return 1;
}

// The first `keys` columns, and those from `first` up to `end`.
Table columns_between(const Table& table, std::size_t keys, std::size_t first, std::size_t end) {
  const auto part = [keys, first, end](const auto& all) {
    auto out = all;
    out.erase(out.begin() + static_cast<std::ptrdiff_t>(end), out.end());
    out.erase(out.begin() + static_cast<std::ptrdiff_t>(keys),
              out.begin() + static_cast<std::ptrdiff_t>(first));
    return out;
  };
  Table out{.columns = part(table.columns)};
  for (const auto& row : table.rows) out.rows.push_back(part(row));
  return out;
}

}  // namespace

std::string as_one_line(std::string_view text) {
  std::string out(text);
  std::ranges::replace_if(
      out, [](char c) { return c == '\n' || c == '\t'; }, ' ');
  return escape_line(out);
}

std::size_t display_width(std::string_view text) {
  std::size_t columns = 0;
  while (!text.empty()) {
    const std::size_t length = std::max<std::size_t>(utf8_length(text), 1);
    columns += length == 1 ? 1 : columns_of(code_point(text.substr(0, length)));
    text.remove_prefix(length);
  }
  return columns;
}

std::string first_items(std::vector<std::string> items, std::size_t count) {
  if (items.size() <= count) return join(items);
  const std::uint64_t omitted = items.size() - count;
  items.resize(count);
  return join(items) + " and " + grouped(omitted) + " more";
}

std::vector<std::string> wrap(std::string_view text, std::size_t width) {
  std::vector<std::string> lines;
  std::string line;
  for (const std::string& word : split_at(text, " ")) {
    if (word.empty()) continue;
    if (!line.empty() && display_width(line) + 1 + display_width(word) > width) {
      lines.push_back(std::move(line));
      line.clear();
    }
    append_item(line, word, " ");
  }
  if (!line.empty() || lines.empty()) lines.push_back(std::move(line));
  return lines;
}

void Page::put(std::string_view text, Paint paint) {
  const bool painted = colour_ && paint != Paint::plain && !text.empty();
  if (painted) out_ += ansi(paint);
  out_ += text;
  if (painted) out_ += "\x1b[0m";
}

void Page::blank() {
  if (!out_.empty()) out_ += '\n';
}

void Page::section(std::string_view title) {
  blank();
  for (const std::string& line : wrap(as_one_line(title), width_)) {
    put(line, Paint::strong);
    out_ += '\n';
  }
}

void Page::paragraph(std::string_view text, std::size_t indent, std::size_t hanging, Paint paint) {
  // The hanging lines decide the width of all of them; one line more or less is no matter.
  const std::size_t room = width_ - std::min(width_ - 1, std::max(indent, hanging));
  std::size_t margin = indent;
  for (const std::string& line : wrap(as_one_line(text), room)) {
    out_.append(margin, ' ');
    put(line, paint);
    out_ += '\n';
    margin = hanging;
  }
}

void Page::verbatim(std::string_view text, std::size_t indent, Paint paint) {
  out_.append(indent, ' ');
  put(as_one_line(text), paint);
  out_ += '\n';
}

void Page::field(std::string_view label, std::string_view text) {
  const bool is_copied = label == "reproduce" || label == "saved" || label == "smallest";
  const std::string value = as_one_line(text);
  std::string margin(label);
  for (const std::string& line :
       is_copied ? std::vector{value} : wrap(value, width_ - kTableIndent - kLabelWidth)) {
    margin.resize(kLabelWidth, ' ');
    verbatim(std::exchange(margin, {}) + line, kTableIndent);
  }
}

void Page::row(const std::vector<Cell>& cells, const Table& table,
               const std::vector<std::size_t>& widths) {
  std::vector<std::vector<std::string>> lines;
  std::size_t height = 0;
  for (std::size_t c = 0; c < cells.size(); ++c) {
    lines.push_back(wrap(cells[c].text, widths[c]));
    height = std::max(height, lines.back().size());
  }
  for (std::size_t k = 0; k < height; ++k) {
    std::size_t owed = kTableIndent;  // spaces before the next text: none are left at line ends
    for (std::size_t c = 0; c < cells.size(); ++c) {
      const std::string text = k < lines[c].size() ? lines[c][k] : "";
      const std::size_t pad = widths[c] - std::min(widths[c], display_width(text));
      if (table.columns[c].align == Align::right) owed += pad;
      if (!text.empty()) {
        out_.append(owed, ' ');
        owed = 0;
        put(text, cells[c].paint);
      }
      if (table.columns[c].align == Align::left) owed += pad;
      owed += kGap;
    }
    out_ += '\n';
  }
}

void Page::table(const Table& raw) {
  Table table = raw;
  bool titled = false;
  std::vector<Cell> titles;
  for (Table::Column& column : table.columns) {
    column.title = as_one_line(column.title);
    titled |= !column.title.empty();
    titles.push_back({column.title, Paint::dim});
  }
  for (auto& cells : table.rows) {
    CHECK_THAT(cells.size() == table.columns.size());
    for (Cell& cell : cells) cell.text = as_one_line(cell.text);
  }
  const std::vector<std::size_t> widths = column_widths(table, width_);
  if (const std::size_t fitting = fitting_columns(widths, width_);
      titled && fitting < widths.size()) {
    // Parts of similar size are easier to read than a full one and a single column.
    const std::size_t keys = key_columns(table, fitting - 1);
    const std::size_t end = std::min(fitting, (widths.size() + keys + 1) / 2);
    this->table(columns_between(raw, keys, keys, end));
    blank();
    return this->table(columns_between(raw, keys, end, widths.size()));
  }
  if (titled) row(titles, table, widths);
  for (const auto& cells : table.rows) row(cells, table, widths);
}

std::string escape_around_colours(std::string_view text) {
  constexpr std::string_view kReset = "\x1b[0m";
  std::string out;
  for (std::size_t at = text.find('\x1b'); at != text.npos; at = text.find('\x1b')) {
    out += escape_controls(text.substr(0, at));
    text.remove_prefix(at);
    const std::size_t end = std::min(text.find_first_of("\x1b\n", 1), text.size());
    std::string_view colour;
    for (const Paint paint : {Paint::strong, Paint::good, Paint::bad, Paint::warn, Paint::dim}) {
      if (text.starts_with(ansi(paint)) && text.substr(end).starts_with(kReset))
        colour = ansi(paint);
    }
    out += colour;
    out += escape_controls(text.substr(colour.size(), end - colour.size()));
    if (!colour.empty()) out += kReset;
    text.remove_prefix(end + (colour.empty() ? 0 : kReset.size()));
  }
  return out + escape_controls(text);
}

std::string upper_case(std::string_view text) {
  std::string out(text);
  for (char& c : out) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return out;
}

std::string counted(std::uint64_t number, std::string_view noun) {
  return grouped(number) + " " + std::string(noun) + (number == 1 ? "" : "s");
}

std::string plural_of(std::string_view what) {
  const std::size_t end = std::min(what.find(' '), what.size());
  const std::string_view word = what.substr(0, end);
  const bool hisses = word.ends_with('s') || word.ends_with("sh") || word.ends_with('x');
  return std::string(word) + (hisses ? "es" : "s") + std::string(what.substr(end));
}

std::string counted_of(std::uint64_t number, std::string_view what) {
  return grouped(number) + " " + (number == 1 ? std::string(what) : plural_of(what));
}

std::string readable_bytes(std::uint64_t bytes) {
  constexpr const char* kUnits[] = {"KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
  if (bytes < 1024) return std::to_string(bytes) + " B";
  std::size_t unit = 0;
  auto amount = static_cast<double>(bytes) / 1024;
  while (amount >= 1024 && unit + 1 < std::size(kUnits)) {
    amount /= 1024;
    ++unit;
  }
  return fmt::format("{:.1f} {}", amount, kUnits[unit]);
}

}  // namespace rejoin::reports
