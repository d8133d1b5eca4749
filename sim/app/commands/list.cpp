// `rejoin list`: the names that a scenario can use. list_kinds.cpp describes them.
#include "sim/app/commands/list.hpp"

#include <unistd.h>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "reports/json.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/terminal.hpp"

namespace rejoin::app::list_command {
namespace {

using reports::Json;
using reports::Paint;

struct ListCommand {
  const ListKind* kind = nullptr;  // null: all kinds
  std::string name{};
  bool is_verbose = false;
  bool is_brief = false;  // only the core and the user's own
  bool json = false;
};

void put_whole(reports::Page& page, const ListKind& kind) {
  page.section(kind.name);
  page.paragraph(kind.about, 0, 0, Paint::dim);
  if (kind.overview != nullptr) kind.overview(page);
  for (const ListEntry& entry : kind.entries()) {
    page.blank();
    put_entry(page, entry);
  }
}

void put_rows(reports::Page& page, const std::vector<ListEntry>& entries) {
  reports::Table table{.columns = {{""}, {""}}, .rows = {}};
  for (const ListEntry& entry : entries)
    table.rows.push_back({{entry.name, Paint::strong}, {entry.help}});
  page.table(table);
}

void put_names(reports::Page& page, const ListKind& kind) {
  page.section(kind.name);
  page.paragraph(kind.about, 2, 2, Paint::dim);
  kind.entries == nullptr ? kind.overview(page) : put_rows(page, kind.entries());
}

void put_core(reports::Page& page) {
  Words others;
  for (const ListKind& kind : list_kinds()) {
    std::vector<ListEntry> entries;
    if (kind.entries != nullptr) entries = kind.entries();
    const std::size_t count = entries.size();
    algo::erase_if(entries, [](const ListEntry& each) { return each.rank == Rank::advanced; });
    if (entries.empty()) {
      others.push_back(kind.name);
      continue;
    }
    page.section(kind.name + " (" + std::to_string(entries.size()) + " of " +
                 std::to_string(count) + ")");
    page.paragraph(kind.about, 2, 2, Paint::dim);
    page.paragraph(join(names_of(entries)), 2);
  }
  page.blank();
  page.paragraph("Other kinds: " + join(others) + ".");
  page.paragraph(
      "`rejoin list KIND` describes all names of a kind, `rejoin help NAME` shows one in detail, "
      "and `rejoin list --all` shows everything.");
}

// In a pipe, each name has one line, so that grep finds all of it.
std::string one_line_each(const ListKind& kind) {
  const std::string more = "For details, run `rejoin list " + kind.name + " NAME`, or add -v.";
  if (::isatty(STDOUT_FILENO) != 1) {
    std::string out;
    for (const ListEntry& entry : kind.entries()) out += entry.name + ": " + entry.help + "\n";
    return out + "\n" + more + "\n";
  }
  std::vector<ListEntry> first = kind.entries();
  const auto split = algo::find(first, Rank::advanced, &ListEntry::rank);
  const std::vector<ListEntry> rest(split, first.end());
  first.erase(split, first.end());
  reports::Page page(report_width(), wants_colour());
  page.paragraph(kind.about);
  page.blank();
  put_rows(page, first);
  if (!first.empty() && !rest.empty()) page.section("Less common");
  put_rows(page, rest);
  page.blank();
  page.paragraph(more);
  return page.take();
}

Json json_of(const ListKind& kind, const ListEntry& entry) {
  const auto parameter = [](const ParamSpec& param) {
    return Json{{"name", replaced(std::string(param.name), "_", "-")},
                {"type", param_type_text(param)},
                {"default", param.fallback.empty() ? Json() : Json(std::string(param.fallback))},
                {"help", std::string(param.help)}};
  };
  const auto note = [](const auto& each) {
    return Json{{"what", each.first}, {"text", each.second}};
  };
  return {{"kind", kind.name},
          {"name", entry.name},
          {"core", entry.rank == Rank::core},
          {"help", entry.help},
          {"details", entry.details},
          {"example", entry.example},
          {"blind_spot", entry.blind_spot},
          {"notes", reports::array_of(entry.notes, note)},
          {"parameters", reports::array_of(entry.params, parameter)}};
}

std::vector<ListEntry> entries_of(const ListKind& kind) {
  if (kind.entries != nullptr) return kind.entries();
  const Names core = core_scenario_names();
  std::vector<ListEntry> out;
  for (const auto& each : kind.names()) {
    const bool is_core = algo::count(core, each) != 0;
    out.push_back(
        {.name = each.first, .help = each.second, .rank = is_core ? Rank::core : Rank::advanced});
  }
  algo::stable_sort(out, {}, &ListEntry::rank);
  return out;
}

ExitStatus no_such_name(const ListKind& kind, const std::string& name) {
  const Words known = names_of(entries_of(kind));
  return fail_with(error_text("`rejoin list " + kind.name + "` has no `" + name + "`",
                              hint_of(name, known, kind.name)));
}

ExitStatus list_json(const ListCommand& command) {
  Json out = Json::array();
  for (const ListKind& kind : list_kinds()) {
    if (command.kind != nullptr && command.kind != &kind) continue;
    for (const ListEntry& entry : entries_of(kind)) {
      if (command.name.empty() || is_called(entry, command.name))
        out.push_back(json_of(kind, entry));
    }
  }
  if (out.empty() && !command.name.empty()) return no_such_name(*command.kind, command.name);
  print(reports::dumped(out, 2) + "\n");
  return ExitStatus::as_expected;
}

ExitStatus list(const ListCommand& command) {
  if (command.json) return list_json(command);
  const ListKind* const kind = command.kind;
  reports::Page page(report_width(), wants_colour());
  if (kind == nullptr && command.is_brief) {
    put_core(page);
  } else if (kind == nullptr) {
    for (const ListKind& each : list_kinds())
      (command.is_verbose && each.entries != nullptr ? put_whole : put_names)(page, each);
    page.blank();
    page.paragraph("`rejoin list KIND NAME` shows examples, parameters, defaults and guarantees.");
  } else if (kind->show != nullptr) {
    return kind->show(command.name, command.is_brief);
  } else if (!command.name.empty()) {
    const std::vector<ListEntry> entries = kind->entries();
    const auto found = algo::find_if(
        entries, [&](const ListEntry& each) { return is_called(each, command.name); });
    if (found == entries.end()) return no_such_name(*kind, command.name);
    put_entry(page, *found);
  } else if (command.is_verbose) {
    put_whole(page, *kind);
  } else {
    print(one_line_each(*kind));
  }
  print(page.take());
  return ExitStatus::as_expected;
}

Flags declare_flags() {
  return {Flag{"KIND", "", join_words(names_of(list_kinds()), "or")}.completed_by(
              [](auto& line) { line.add(listed_kinds()); }),
          Flag{"NAME", "", "Show only this one"}.completed_by(
              [](auto& line) { line.add(listed_names(line.arguments.front())); }),
          Flag{"--all", "", "On a terminal, also show the names and scenarios outside the core"}
              .with_short("-a"),
          Flag{"--verbose", "", "Show the details of every name"}.with_short("-v"),
          format_flag().in(FlagGroup::common)};
}

Action read_flags(Args& args) {
  ListCommand command{
      .name = args.text("NAME"),
      .is_verbose = args.has("--verbose"),
      .is_brief = args.first_given({"--all", "--verbose"}).empty() && ::isatty(STDOUT_FILENO) == 1,
      .json = args.choice("--format") == "json"};
  const std::string wanted = args.text("KIND");
  for (const ListKind& kind : list_kinds()) {
    if (kind.name == wanted || kind.name == wanted + "s") command.kind = &kind;
  }
  if (command.kind == nullptr && !(wanted.empty() && command.name.empty())) {
    args.fail("`rejoin list` has no kind `" + wanted + "`",
              hint_of(wanted, names_of(list_kinds()), "kinds"));
  } else if (command.kind != nullptr && command.kind->show != nullptr && command.is_verbose) {
    args.fail("-v adds nothing to " + command.kind->name, "name one to see all of it");
  }
  return [command] { return list(command); };
}

const bool kRegistered = Commands::add(
    {.name = "list",
     .order = 30,
     .task = Task::look_up,
     .usage = "[KIND [NAME]]",
     .summary = "List faults, invariants, scenarios and other names",
     .details = "On a terminal, `list` and `list scenarios` show only the core and your own "
                "plugins and files. With a name or -v, the list also shows examples, parameters, "
                "defaults and guarantees.",
     .examples = {{"list mechanisms -v", "Show the repair mechanisms and their guarantees."},
                  {"list scenarios t0-t5 > mine.yaml", "Copy a built-in scenario to edit it."}},
     .flags = declare_flags,
     .read = read_flags,
     .needs = Part::servers});

}  // namespace
}  // namespace rejoin::app::list_command
