// A comparison as GitHub Flavored Markdown, for a pull request.
#include "reports/comparison/advice/caveats.hpp"
#include "reports/comparison/omissions.hpp"
#include "reports/comparison/tables.hpp"
#include "reports/export/markup.hpp"

namespace rejoin::reports {

namespace {

std::string comparison_markdown_table(const Table& table) {
  std::string out = "\n|";
  for (const Table::Column& column : table.columns) out += " " + markdown_cell(column.title) + " |";
  out += "\n|";
  for (const auto& column : table.columns) out += column.align == Align::left ? "---|" : "---:|";
  for (const std::vector<Cell>& row : table.rows) {
    out += "\n|";
    for (const Cell& cell : row) {
      std::string_view rest = cell.text;
      out += " ";
      for (auto end = rest.find('\n'); end != std::string_view::npos; end = rest.find('\n')) {
        out += markdown_cell(rest.substr(0, end)) + "<br>";
        rest.remove_prefix(end + 1);
      }
      out += markdown_cell(rest) + " |";
    }
  }
  return out + "\n";
}

}  // namespace

std::string comparison_markdown(const ComparisonRecord& record, const Analysis& analysis) {
  std::string out = "### " + markdown_cell(headline_of(record, analysis)) + "\n";
  if (!record.stopped.empty()) out += "\n**" + stopped_text(record) + "**\n";
  if (analysis.failed) out += "\n";
  for (const auto& why : reasons_of(record, analysis)) out += "- " + markdown_cell(why.text) + "\n";
  for (const auto& each : comparison_omissions(record)) out += "\n" + markdown_cell(each) + "\n";
  for (const auto& [title, table, notes] : wide_sections(record, analysis)) {
    if (!title.empty()) out += "\n#### " + markdown_cell(title) + "\n";
    if (!table.rows.empty()) out += comparison_markdown_table(table);
    for (const Cell& note : notes) out += "\n" + markdown_cell(note.text) + "\n";
  }
  out += "\n" + markdown_block(compare_command(record));
  if (!record.goal.is_asked) return out;
  for (const NextCommand& each : risk_commands(record))
    out += "\n" + markdown_cell(each.purpose) + "\n\n" + markdown_block(each.command);
  return out;
}

}  // namespace rejoin::reports
