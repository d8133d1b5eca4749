#include "sim/app/cli/help.hpp"

#include "reports/terminal/page.hpp"
#include "sim/app/cli/terminal.hpp"

namespace rejoin::app {

namespace {

reports::Page help_page(std::string_view summary, const std::string& synopsis, const Names& rows) {
  reports::Page page(report_width(), wants_colour());
  page.paragraph(std::string(summary) + ".");
  page.blank();
  page.paragraph("Usage: " + synopsis);
  reports::Table table{.columns = {{""}, {""}}, .rows = {}};
  for (const auto& [name, text] : rows) {
    table.rows.push_back({{name, reports::Paint::strong}, {text}});
  }
  if (!rows.empty()) {
    page.blank();
    page.table(table);
  }
  page.section("Examples");
  return page;
}

void put_examples(reports::Page& page, const CommandSpec& command) {
  for (const CommandSpec::Example& example : command.examples) {
    page.verbatim("rejoin " + std::string(example.words), 2, reports::Paint::strong);
    page.paragraph(example.what, 6, 6);
  }
}

}  // namespace

std::string program_help() {
  Names rows;
  for (const CommandSpec& each : listed_commands()) {
    rows.emplace_back(each.name, std::string(each.summary) + ".");
  }
  reports::Page page = help_page(kProgramSummary, "rejoin COMMAND ...", rows);
  for (const char* const name : {"run", "compare"}) put_examples(page, *Commands::find(name));
  page.blank();
  page.paragraph("`rejoin COMMAND --help` shows the flags of a command and more examples.");
  return page.take();
}

std::string command_help(const CommandSpec& command) {
  Names rows;
  for (const Flag& flag : command.flags()) {
    rows.emplace_back((flag.short_name.empty() ? "" : flag.short_name + ", ") + flag.name +
                          (flag.value.empty() ? "" : " " + flag.value),
                      flag.description());
  }
  reports::Page page = help_page(command.summary, command.synopsis(), rows);
  put_examples(page, command);
  return page.take();
}

}  // namespace rejoin::app
