// `rejoin help`: the manual in the terminal.
#include "sim/app/help/help.hpp"

#include "model/listing.hpp"
#include "sim/app/cli/args.hpp"
#include "sim/app/cli/completion.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/commands/list.hpp"
#include "sim/app/help/topics.hpp"

namespace rejoin::app::help_command {
namespace {

std::string topics_text() {
  reports::Page page(report_width(), wants_colour());
  page.paragraph(
      "`rejoin help TOPIC` shows one of these pages. A topic may also be a command, a field such "
      "as "
      "limits.settle-quiet, a verdict, the title of a section, or any name from `rejoin list "
      "--all`.");
  page.blank();
  reports::Table table{.columns = {{""}, {""}}, .rows = {}};
  for (const auto& [path, title] : manual_pages())
    table.rows.push_back({{path, reports::Paint::strong}, {title}});
  page.table(table);
  return page.take();
}

void complete_topics(Completion& line) {
  complete_commands(line);
  line.add(manual_pages());
  if (line.word.empty()) return;
  for (const char* const kind : {"invariants", "mechanisms", "faults", "fields"})
    line.add(listed_names(kind));
}

Flags declare_flags() {
  return {Flag{"TOPIC", "",
               "A command, page, section, field, verdict or name; `topics` lists the pages"}
              .repeatable()
              .completed_by(complete_topics)};
}

Action read_flags(Args& args) {
  const Words words = args.all("TOPIC");
  if (words.empty()) return printing(program_help());
  const std::string topic = join(words, " ");
  if (const CommandSpec* const command = Commands::find(topic))
    return printing(command_help(*command));
  if (topic == "topics") return printing(topics_text());
  std::string text = topic_text(topic);
  if (text.empty()) args.fail("`rejoin help` has no topic `" + topic + "`", topic_hint(topic));
  return printing(std::move(text));
}

const bool kRegistered = Commands::add(
    {.name = "help",
     .order = 25,
     .task = Task::look_up,
     .usage = "[TOPIC]",
     .summary = "Show a page of the manual, a field, a verdict or a name",
     .details = "The whole manual is built into the program. If a command and a page have the same "
                "name, give the page with its directory, as in `guides/fuzz`.",
     .examples = {{"help tutorial", "Read the tutorial."},
                  {"help limits.settle-quiet", "Look up a field of a scenario."},
                  {"help vacuous", "Look up a verdict."}},
     .flags = declare_flags,
     .read = read_flags,
     .needs = Part::servers});

}  // namespace
}  // namespace rejoin::app::help_command
