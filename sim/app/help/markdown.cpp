#include "sim/app/help/markdown.hpp"

#include <algorithm>
#include <cctype>

#include "model/text/strings.hpp"

namespace rejoin::app::markdown {

namespace {

using Kind = Block::Kind;

// `| a | b \| c |`
std::vector<std::string> cells_of(std::string_view line) {
  std::vector<std::string> out;
  std::string cell;
  for (std::size_t i = 1; i < line.size(); ++i) {
    if (line.substr(i).starts_with("\\|")) {
      cell += line[++i];
    } else if (line[i] == '|') {
      out.emplace_back(trimmed(cell, " "));
      cell.clear();
    } else {
      cell += line[i];
    }
  }
  return out;
}

// The length of `- ` or `12. `, or 0.
std::size_t marker_length(std::string_view line) {
  if (line.starts_with("- ")) return 2;
  const std::size_t digits = line.find_first_not_of("0123456789");
  return digits != 0 && digits != line.npos && line.substr(digits).starts_with(". ") ? digits + 2
                                                                                     : 0;
}

// The last column usually has sentences, which are unreadable in a narrow column.
bool is_too_wide(const reports::Table& table, std::size_t width) {
  constexpr std::size_t kReadableWidth = 30;
  std::size_t total = 0;
  for (std::size_t column = 0; column < table.columns.size(); ++column) {
    std::size_t widest = 0;
    for (const auto& row : table.rows) widest = std::max(widest, row[column].text.size());
    total += std::min(widest, kReadableWidth) + 2;
  }
  return total > width;
}

void put_table(reports::Page& page, const Block& block) {
  reports::Table table;
  for (const std::string& title : block.rows.front()) table.columns.push_back({plain(title)});
  for (const auto& row : std::span(block.rows).subspan(1)) {
    auto& cells = table.rows.emplace_back();
    for (const std::string& cell : row) cells.push_back({plain(cell)});
    cells.resize(table.columns.size());
  }
  if (table.rows.size() > 1 && !is_too_wide(table, page.width())) return page.table(table);
  for (const auto& cells : table.rows) {
    page.paragraph(cells.front().text, 2, 2, reports::Paint::strong);
    for (std::size_t i = 1; i < cells.size(); ++i) {
      if (!cells[i].text.empty())
        page.paragraph(table.columns[i].title + ": " + cells[i].text, 4, 6);
    }
  }
}

}  // namespace

std::vector<Block> parse(std::string_view page) {
  std::vector<Block> out;
  bool is_open = false;  // the last block may continue on this line
  for (const std::string& whole : split_at(page, "\n")) {
    const std::size_t indent = std::min(whole.find_first_not_of(' '), whole.size());
    const std::string line = whole.substr(indent);
    const auto continues = [&](Kind kind) { return is_open && out.back().kind == kind; };
    if (continues(Kind::code)) {
      is_open = line != "```";
      if (is_open) out.back().lines.push_back(whole.substr(std::min(indent, out.back().level)));
      continue;
    }
    bool stays_open = true;
    if (line.empty() || line.starts_with("<!--")) {
      stays_open = false;
    } else if (line.starts_with("```")) {
      out.push_back({.kind = Kind::code, .level = indent, .text = line.substr(3)});
    } else if (const std::size_t level = line.find_first_not_of('#');
               level != 0 && level != line.npos && line[level] == ' ') {
      out.push_back({.kind = Kind::heading, .level = level, .text = line.substr(level + 1)});
      stays_open = false;
    } else if (line.starts_with('|')) {
      if (!continues(Kind::table)) out.push_back({.kind = Kind::table});
      if (line.find_first_not_of("|-: ") != line.npos || out.back().rows.empty())
        out.back().rows.push_back(cells_of(line));
    } else if (marker_length(line) != 0 && (line.starts_with('-') || !continues(Kind::paragraph))) {
      out.push_back({.kind = Kind::item, .level = indent, .text = line});
    } else if (continues(Kind::paragraph) || continues(Kind::item)) {
      out.back().text += " " + line;
    } else {
      out.push_back({.kind = Kind::paragraph, .level = indent, .text = line});
    }
    is_open = stays_open;
  }
  return out;
}

std::string plain(std::string_view text) {
  std::string out;
  std::vector<std::size_t> brackets;  // the positions of the open ones in `out`
  bool in_code = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const std::string_view rest = text.substr(i);
    if (c == '`') in_code = !in_code;
    if (in_code) {
      out += c;
    } else if (c == '\\' && rest.size() > 1) {
      out += text[++i];
    } else if (rest.starts_with("](") && !brackets.empty() && rest.find(')') != rest.npos) {
      out.erase(brackets.back(), 1);
      brackets.pop_back();
      i += rest.find(')');
    } else if ((c != '*' || rest.starts_with("* ")) && !rest.starts_with("![")) {
      // An asterisk before a space closes emphasis, unless it stands alone.
      if (c == '*' && i != 0 && text[i - 1] != ' ') continue;
      if (c == '[') brackets.push_back(out.size());
      out += c;
    }
  }
  return out;
}

std::string anchor_of(std::string_view heading) {
  std::string out;
  for (const char c : ascii_lower(plain(heading))) {
    if (c == ' ') out += '-';
    if (c == '-' || c == '_' || std::isalnum(static_cast<unsigned char>(c)) != 0) out += c;
  }
  return out;
}

void put(reports::Page& page, std::span<const Block> blocks) {
  Kind previous = Kind::heading;
  for (const Block& block : blocks) {
    if (block.kind != Kind::heading && (block.kind != Kind::item || previous != Kind::item))
      page.blank();
    previous = block.kind;
    switch (block.kind) {
      case Kind::heading:
        page.section(plain(block.text));
        break;
      case Kind::paragraph:
      case Kind::item:
        page.paragraph(plain(block.text), block.level,
                       block.level + (block.kind == Kind::item ? marker_length(block.text) : 0));
        break;
      case Kind::code:
        if (block.text == "mermaid") {
          page.paragraph("(The HTML manual has a diagram here.)", 2, 2, reports::Paint::dim);
          break;
        }
        // Not indented, because the output in the examples takes all of 80 columns.
        for (const std::string& line : block.lines) page.verbatim(line, 0, reports::Paint::dim);
        break;
      case Kind::table:
        put_table(page, block);
        break;
    }
  }
}

}  // namespace rejoin::app::markdown
