#include "sim/app/help/help.hpp"

#include <algorithm>

#include "reports/terminal/page.hpp"
#include "sim/app/cli/terminal.hpp"

namespace rejoin::app {

namespace help_text {
namespace {

using reports::Paint;

struct TaskText {
  Task task;
  std::string_view title;
  std::string_view example{};  // after `rejoin`
};

constexpr TaskText kTasks[] = {
    {Task::replay, "Replay an incident", "run t0-t5 --no-expect"},
    {Task::search, "Search for failures", "fuzz partition-rejoin --runs 20"},
    {Task::compare, "Compare sync strategies", "compare which-sync"},
    {Task::own_system, "Test your own system", "init my-store"},
    {Task::look_up, "Look things up", "help tutorial"},
    {Task::other, "Other commands"}};

reports::Page help_page(std::string_view summary, const std::string& synopsis) {
  reports::Page page(report_width(), wants_colour());
  page.paragraph(std::string(summary) + ".");
  page.blank();
  page.paragraph("Usage: " + synopsis);
  return page;
}

// Pads the names to `width`, so that several tables line up.
void put_rows(reports::Page& page, const Names& rows, std::size_t width = 0) {
  reports::Table table{.columns = {{.title = "", .width_min = width}, {""}}, .rows = {}};
  for (const auto& [name, text] : rows) table.rows.push_back({{name, Paint::strong}, {text}});
  page.table(table);
}

}  // namespace
}  // namespace help_text

std::string program_help() {
  using namespace help_text;
  const std::vector<CommandSpec> commands = listed_commands();
  std::size_t width = 0;
  for (const CommandSpec& each : commands) width = std::max(width, each.name.size());
  reports::Page page = help_page(kProgramSummary, "rejoin COMMAND [--help] ...");
  for (const TaskText& task : kTasks) {
    Names rows;
    for (const CommandSpec& each : commands) {
      if (each.task == task.task) rows.emplace_back(each.name, std::string(each.summary) + ".");
    }
    page.section(
        std::string(task.title) +
        (task.example.empty() ? "" : ", as in `rejoin " + std::string(task.example) + "`"));
    put_rows(page, rows, width);
  }
  return page.take();
}

std::string command_help(const CommandSpec& command) {
  using namespace help_text;
  reports::Page page = help_page(command.summary, command.synopsis());
  page.section("Examples");
  for (const CommandSpec::Example& example : command.examples) {
    page.verbatim("rejoin " + std::string(example.words), 2, Paint::strong);
    page.paragraph(example.what, 6, 6);
  }
  for (const auto& [group, flags] : by_group(command.flags())) {
    Names rows;
    for (const Flag& flag : flags) rows.emplace_back(flag.usage(), flag.description());
    page.section(title_of(group));
    put_rows(page, rows);
  }
  if (!command.guide.empty()) {
    page.blank();
    page.paragraph("`rejoin help " + std::string(command.guide) + "` shows the guide.");
  }
  return page.take();
}

}  // namespace rejoin::app
