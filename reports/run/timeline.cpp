// The table of the timeline: what happened, and what each node then held.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "reports/run/sections.hpp"
#include "reports/terminal/spark.hpp"

namespace rejoin::reports {

namespace {

bool serves(const NodeSnapshot& node) {
  return node.state == NodeState::alive || node.state == NodeState::syncing ||
         node.state == NodeState::evicted;
}

bool is_behind(const NodeSnapshot& node) {
  return serves(node) && (node.missing_keys != 0 || node.stale_keys != 0);
}

std::string node_text(const NodeSnapshot& node, bool shows_keys) {
  const std::string keys = grouped(node.keys);
  std::string out;
  if (node.state == NodeState::unstarted) return "not started";
  if (!shows_keys) return (serves(node) ? "up" : "down") + std::string(node.leader ? " *" : "");
  switch (node.state) {
    case NodeState::alive:
      out = keys;
      break;
    case NodeState::syncing:
      out = keys + ", syncing";
      break;
    case NodeState::evicted:
      out = keys + ", no member";
      break;
    case NodeState::dead:
      out = "dead (" + keys + " on disk)";
      break;
    case NodeState::offline:
    case NodeState::unstarted:
      out = "offline";
      break;
  }
  if (serves(node) && node.missing_keys != 0) out += ", " + grouped(node.missing_keys) + " missing";
  if (serves(node) && node.stale_keys != 0) out += ", " + grouped(node.stale_keys) + " stale";
  if (node.leader) out += " *";
  return out;
}

Cell node_cell(const NodeSnapshot& node, bool shows_keys) {
  const Paint paint = !serves(node)                    ? Paint::dim
                      : is_behind(node)                ? Paint::bad
                      : node.state == NodeState::alive ? Paint::plain
                                                       : Paint::warn;
  return {node_text(node, shows_keys), paint};
}

std::vector<Cell> step_cells(const RunRecord& record, const Transition& step) {
  const bool wrong = std::any_of(
      record.reads.begin(), record.reads.end(),
      [&step](const ReadRecord& read) { return read.stale && read.operation.label == step.label; });
  return {{step.label, Paint::strong},
          {to_seconds_text(step.at)},
          {step.what, wrong ? Paint::bad : Paint::plain}};
}

Table small_table(const RunRecord& record) {
  Table table;
  table.columns = {{"step"}, {"time", Align::right}, {"what happened"}};
  // A node may come later: columns are of every node that any row knows.
  std::map<NodeId, std::size_t> column;
  for (const Transition& step : record.transitions) {
    for (const NodeSnapshot& node : step.nodes) column.emplace(node.node, 0);
  }
  for (auto& [node, at] : column) {
    at = table.columns.size();
    table.columns.push_back({to_name(node)});
  }
  for (const Transition& step : record.transitions) {
    std::vector<Cell> cells = step_cells(record, step);
    cells.resize(table.columns.size(), Cell{"-", Paint::dim});
    for (const NodeSnapshot& node : step.nodes)
      cells[column.at(node.node)] = node_cell(node, record.shows_keys);
    table.rows.push_back(std::move(cells));
  }
  return table;
}

// Nodes that are in one and the same condition are named together.
std::string outstanding(const Transition& step, bool shows_keys) {
  std::map<std::string, std::vector<std::string>> groups;
  for (NodeSnapshot node : step.nodes) {
    if (node.state == NodeState::alive && !is_behind(node)) continue;
    node.leader = false;  // has its own column
    groups[node_text(node, shows_keys)].push_back(to_name(node.node));
  }
  std::string out;
  for (const auto& [text, nodes] : groups) {
    out += (out.empty() ? "" : "; ") + name_ranges(nodes) + ": " + text;
  }
  return out;
}

Table large_table(const RunRecord& record) {
  Table table;
  table.columns = {{"step"},
                   {"time", Align::right},
                   {"what happened"},
                   {"leader"},
                   {"up", Align::right},
                   {"down", Align::right},
                   {"behind", Align::right},
                   {"keys a node", Align::right},
                   {"nodes that stand out"}};
  for (const Transition& step : record.transitions) {
    std::vector<std::string> leaders;
    std::uint64_t up = 0;
    std::uint64_t behind = 0;
    std::optional<std::uint64_t> least;
    std::uint64_t most = 0;
    for (const NodeSnapshot& node : step.nodes) {
      if (node.leader) leaders.push_back(to_name(node.node));
      if (is_behind(node)) ++behind;
      if (!serves(node)) continue;
      ++up;
      least = std::min(least.value_or(node.keys), node.keys);
      most = std::max(most, node.keys);
    }
    const std::uint64_t down = step.nodes.size() - up;
    const std::string keys = !least || !record.shows_keys ? "-"
                             : *least == most             ? grouped(most)
                                                          : grouped(*least) + ".." + grouped(most);
    std::vector<Cell> cells = step_cells(record, step);
    cells.push_back({leaders.empty() ? "-" : name_ranges(leaders)});
    cells.push_back({grouped(up)});
    cells.push_back({grouped(down), down == 0 ? Paint::plain : Paint::warn});
    cells.push_back({grouped(behind), behind == 0 ? Paint::plain : Paint::bad});
    cells.push_back({keys});
    cells.push_back({outstanding(step, record.shows_keys)});
    table.rows.push_back(std::move(cells));
  }
  return table;
}

// Explains the words that the table uses, and no others.
std::string legend(const RunRecord& record) {
  bool leader = false, missing = false, stale = false, outside = false, dead = false;
  bool offline = false, syncing = false;
  for (const Transition& step : record.transitions) {
    for (const NodeSnapshot& node : step.nodes) {
      leader |= node.leader;
      missing |= serves(node) && node.missing_keys != 0;
      stale |= serves(node) && node.stale_keys != 0;
      outside |= node.state == NodeState::evicted;
      dead |= node.state == NodeState::dead;
      offline |= node.state == NodeState::offline;
      syncing |= node.state == NodeState::syncing;
    }
  }
  std::string out = record.shows_keys ? "Numbers are keys on each node after the step."
                                      : "Whether each node was up after the step.";
  if (leader && record.nodes <= kNodeColumnsMax) out += " *: the leader.";
  if (missing) out += " missing: acknowledged keys that the node should have, and has not.";
  if (stale) out += " stale: keys with an older value than the acknowledged one.";
  if (syncing) out += " syncing: a repair is under way.";
  if (dead && record.system.empty()) out += " dead: down, still a member.";
  if (offline) out += " offline: down, and no member.";
  if (outside) out += " no member: up, but not in the cluster.";
  return out;
}

// Nothing where no copy was ever behind for as long as a character stands for.
void put_staleness(Page& page, const RunRecord& record) {
  const StaleCurve& curve = record.staleness;
  constexpr std::size_t kSigns = 64;
  std::vector<std::uint64_t> copies;
  for (const std::uint64_t time : curve.copies_ns) {
    copies.push_back(time / static_cast<std::uint64_t>(curve.slot.count()));
  }
  const std::size_t slots = (copies.size() + kSigns - 1) / kSigns;
  if (slots == 0) return;
  const std::vector<std::uint64_t> signs = joined(copies, slots);
  const std::uint64_t most = *std::max_element(signs.begin(), signs.end());
  if (most == 0) return;
  std::string line;
  for (const std::uint64_t value : signs) line += spark(value, most);
  // The curve has averages, which flatten a short peak.
  const auto metric = record.metrics.find("stale_copies_max");
  const std::int64_t peak = metric == record.metrics.end() ? 0 : metric->second.value_or(0);
  page.paragraph(fmt::format("Copies that were stale or missing, up to {}; one character is {}:",
                             grouped(std::max(most, static_cast<std::uint64_t>(peak))),
                             to_seconds_text(MonotonicTime(curve.slot * static_cast<int>(slots)))),
                 2);
  page.verbatim(line, 2, Paint::bad);
}

}  // namespace

void put_timeline(Page& page, const RunRecord& record) {
  if (record.transitions.empty()) return;
  std::size_t nodes = 0;
  for (const Transition& step : record.transitions) nodes = std::max(nodes, step.nodes.size());
  page.section("Timeline");
  page.table(nodes > kNodeColumnsMax ? large_table(record) : small_table(record));
  page.paragraph(legend(record), 2, 2, Paint::dim);
  put_staleness(page, record);
}

}  // namespace rejoin::reports
