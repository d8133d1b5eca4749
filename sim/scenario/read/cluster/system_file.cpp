#include "sim/scenario/read/cluster/system_file.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/params.hpp"
#include "sim/scenario/merge/load.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/on_disk.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/read/fields.hpp"

namespace rejoin::sim {

namespace system_file {
namespace {

void remove_builtin_settings(Tree& file) {
  algo::erase_if(file.entries, [](const Entry& each) {
    return same_name(each.key, "sync") || is_of_builtin_node("", each.key);
  });
  for (Entry& section : file.entries) {
    algo::erase_if(section.value.entries, [&section](const Entry& each) {
      return is_of_builtin_node(normal_name(section.key), each.key);
    });
  }
}

const Tree* find_in(const Tree& file, std::string_view section, std::string_view key) {
  const Tree* const map = file.find(section);
  return map == nullptr ? nullptr : map->find(key);
}

std::optional<Duration> duration_in(const Tree& step, std::string_view key) {
  const Tree* const value = step.find(key);
  if (value == nullptr) return std::nullopt;
  const auto time = parse_duration(value->text);
  return time ? std::optional(*time) : std::nullopt;
}

void fire_after(Tree& step, Duration delay) {
  step.erase("at");
  step.set("after", make_scalar(rejoin::to_text(delay), step.mark));
}

// The step at `first` is the fault, and the next one waits for `notice`. This makes the later times
// relative, so that the outage lasts until the clients are done.
void await_clients(std::vector<Tree>& steps, std::size_t first, Duration notice) {
  std::optional<Duration> previous = duration_in(steps[first], "at");
  const std::optional<Duration> length = duration_in(steps[first], "for");
  const auto is_timed = [](const Tree& step) { return step.find("at") != nullptr; };
  auto next =
      std::find_if(steps.begin() + static_cast<std::ptrdiff_t>(first) + 1, steps.end(), is_timed);
  if (!previous || next == steps.end()) return;
  if (length) {
    const Tree* const label = steps[first].find("label");
    if (label == nullptr || duration_in(*next, "at") < *previous + *length) return;
    Tree end = make_map({}, label->mark);
    end.set("label", make_scalar(label->text + "-ends", label->mark));
    end.set("at", make_scalar(rejoin::to_text(*previous + *length), label->mark));
    end.set("end", *label);
    steps[first].erase("for");
    next = steps.insert(next, std::move(end));
  }
  for (; next != steps.end(); ++next) {
    const std::optional<Duration> at = duration_in(*next, "at");
    if (!at || *at < *previous) continue;
    const Duration gap = *at - *std::exchange(previous, at);
    fire_after(*next, std::max(gap - std::exchange(notice, 0ns), gap / 2));
  }
}

}  // namespace
}  // namespace system_file

void adopt_system(Tree& file, const Tree& other, const Tree& name, Problems& problems) {
  using system_file::find_in;
  const Tree* const system = find_in(other, "cluster", "system");
  if (find_in(other, "cluster", "roles") == nullptr &&
      (system == nullptr || is_system_file(system->text))) {
    return problems.add(name.mark, name.text + " does not describe a system",
                        "name the scenario that has your server under `cluster.system`");
  }
  Tree cluster = *other.find("cluster");
  if (const Tree* const own = find_in(file, "cluster", "clients"); own != nullptr) {
    const Tree* const theirs = cluster.find("clients");
    if (theirs == nullptr ||
        parse_integer(theirs->text).value_or(0) < parse_integer(own->text).value_or(0))
      cluster.set("clients", *own);
  }
  system_file::remove_builtin_settings(file);
  file.set("cluster", std::move(cluster));
  file.erase("client");
  if (const Tree* const client = other.find("client")) file.set("client", *client);
  if (const Tree* const settle = find_in(other, "limits", "settle")) {
    if (file.find("limits") == nullptr) file.set("limits", make_map({}, settle->mark));
    file.find("limits")->set("settle", *settle);
  }
}

void await_notice_instead_of_removal(Tree& file, Problems& problems) {
  Tree* const timeline = file.find("timeline");
  const Tree* const system = system_file::find_in(file, "cluster", "system");
  for (std::size_t i = 1; timeline != nullptr && i < timeline->items.size(); ++i) {
    Tree& step = timeline->items[i];
    const Tree* const when = step.find("when");
    if (when == nullptr || when->find("removed") == nullptr) continue;
    const std::optional<Duration> notice =
        system == nullptr ? std::nullopt : system_file::duration_in(*system, "notices-after");
    if (!notice) {
      return problems.add(
          system == nullptr ? when->mark : system->mark,
          "the timeline waits until a node is removed, but this system has no `notices-after`",
          "add the time that it takes to treat a dead node as gone, such as `notices-after: 15s`, "
          "or 1s if it never does");
    }
    const Duration delay = system_file::duration_in(step, "after").value_or(0ns);
    step.erase("when");
    system_file::fire_after(step, *notice + delay);
    system_file::await_clients(timeline->items, i - 1, *notice);
  }
}

std::vector<Override> use_system_file(Tree& file, std::vector<Override> overrides,
                                      const Vocabulary& vocabulary, std::vector<std::string>& files,
                                      Problems& problems) {
  const Tree* const cluster = file.find("cluster");
  const Tree* const own = cluster == nullptr ? nullptr : cluster->find("system");
  Tree name = own == nullptr ? Tree{} : *own;
  const auto folder_of = [](const Mark& mark) { return mark.source ? mark.source->file : ""; };
  std::string path = file_beside(folder_of(name.mark), name.text);
  for (const Override& each : overrides) {
    if (!same_name(each.path, "cluster.system")) continue;
    const Mark flag{std::make_shared<const Source>(Source{"--system " + each.value, {}})};
    name = make_scalar(each.value, flag);
    // A flag is relative to the working directory, and a candidate to its file.
    Problems absent;
    path = read_file(each.value, flag, absent) || is_builtin(folder_of(file.mark))
               ? each.value
               : file_beside(folder_of(file.mark), each.value);
  }
  if (!is_system_file(name.text)) return overrides;
  algo::erase_if(overrides,
                 [](const Override& each) { return same_name(each.path, "cluster.system"); });
  const std::optional<std::string> text = read_file(path, name.mark, problems);
  if (!text) return overrides;
  LoadedFile other = load_file(path, *text, vocabulary, {.is_base = true}, problems);
  if (other.tree) adopt_system(file, *other.tree, name, problems);
  files = std::move(other.files);
  return overrides;
}

}  // namespace rejoin::sim
