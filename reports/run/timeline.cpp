// The table of the timeline: event, and what each node then held.
#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "model/algo.hpp"
#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"
#include "reports/run/failures.hpp"
#include "reports/run/sections.hpp"
#include "reports/terminal/spark.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

// With more nodes the table summarizes them, and names those that are down or behind.
constexpr std::size_t kNodeColumnsMax = 6;
constexpr std::size_t kNamedNodesMax = 5;  // More columns would leave no room for the events.
constexpr std::size_t kStepColumns = 3;    // the label, the time and the event

// Parentheses tell an incident from a step, whatever its label.
std::vector<Transition> timeline_rows(const RunRecord& record) {
  std::vector<Transition> rows = record.transitions;
  for (Transition incident : record.incidents) {
    incident.label = "(" + incident.label + ")";
    rows.push_back(std::move(incident));
  }
  algo::stable_sort(rows, {}, &Transition::at);
  // A row shows the nodes when its step was complete. If other rows come before that, it follows
  // them. The recovery phase shows the nodes at the end of the run.
  for (auto row = rows.begin(); row != rows.end(); ++row) {
    const bool is_overtaken = row + 1 != rows.end() && row->completed > (row + 1)->at;
    if (!is_overtaken && (row->label != "recovery phase" || row->completed == row->at)) continue;
    row->what = "since " + to_seconds_text(row->at) + ": " + row->what;
    row->at = row->completed;
  }
  algo::stable_sort(rows, {}, &Transition::at);
  return rows;
}

bool serves(const NodeSnapshot& node) {
  return node.state == NodeState::alive || node.state == NodeState::syncing ||
         node.state == NodeState::evicted;
}

bool is_behind(const NodeSnapshot& node) {
  return serves(node) && (node.missing_keys != 0 || node.stale_keys != 0);
}

std::string node_text(const NodeSnapshot& node, bool shows_keys) {
  if (node.state == NodeState::unstarted) return "not started";
  const std::string leader = std::string(node.primary ? " P" : "") + (node.leader ? " *" : "");
  if (!shows_keys) return (serves(node) ? "up" : "down") + leader;
  if (node.state == NodeState::offline) return "offline" + leader;
  std::string out = grouped(node.keys);
  if (node.state == NodeState::dead) return "dead (" + out + " on disk)" + leader;
  if (node.state == NodeState::syncing) out += ", syncing";
  if (node.state == NodeState::evicted) out += ", not a member";
  if (node.missing_keys != 0) out += ", " + grouped(node.missing_keys) + " missing";
  if (node.stale_keys != 0) out += ", " + grouped(node.stale_keys) + " stale";
  return out + leader;
}

Cell node_cell(const NodeSnapshot& node, bool shows_keys) {
  const Paint paint = !serves(node)                    ? Paint::dim
                      : is_behind(node)                ? Paint::bad
                      : node.state == NodeState::alive ? Paint::plain
                                                       : Paint::warn;
  return {node_text(node, shows_keys), paint};
}

TreeSet<std::string> steps_with_stale_reads(const RunRecord& record) {
  TreeSet<std::string> out;
  for (const ReadRecord& read : record.reads) {
    if (read.stale) out.insert(read.operation.label);
  }
  return out;
}

std::vector<Cell> step_cells(const Transition& step, const TreeSet<std::string>& wrong_steps) {
  const bool wrong = wrong_steps.contains(step.label);
  std::string what = step.what;
  if (step.lost_writes != 0) what += "; lost so far: " + counted(step.lost_writes, "key");
  if (step.unavailable_writes != 0)
    what += "; unavailable: " + counted(step.unavailable_writes, "key");
  return {{step.label, Paint::strong},
          {to_seconds_text(step.at)},
          {std::move(what), wrong ? Paint::bad : Paint::plain}};
}

// A brief table does not count the keys of a node that is down.
Table small_table(const RunRecord& record, const std::vector<Transition>& steps, bool is_brief) {
  const TreeSet<std::string> wrong_steps = steps_with_stale_reads(record);
  Table table{{{"step"}, {"time", Align::right}, {"event"}}};
  // A node may come later: columns are of every node that any row knows.
  TreeMap<NodeId, std::size_t> column;
  for (const Transition& step : steps) {
    for (const NodeSnapshot& node : step.nodes) column.emplace(node.node, 0);
  }
  for (auto& [node, at] : column) {
    at = table.columns.size();
    table.columns.push_back({to_name(node)});
  }
  for (const Transition& step : steps) {
    std::vector<Cell> cells = step_cells(step, wrong_steps);
    cells.resize(table.columns.size(), Cell{"-", Paint::dim});
    for (const NodeSnapshot& node : step.nodes) {
      Cell& cell = cells[column.at(node.node)] = node_cell(node, record.shows_keys);
      if (is_brief && record.shows_keys && node.state == NodeState::dead) cell.text = "dead";
    }
    table.rows.push_back(std::move(cells));
  }
  return table;
}

// Nodes that are in one and the same condition are named together.
std::string outstanding(const Transition& step, bool shows_keys) {
  TreeMap<std::string, std::vector<std::string>> groups;
  for (NodeSnapshot node : step.nodes) {
    if (node.state == NodeState::alive && !is_behind(node)) continue;
    node.primary = false;
    node.leader = false;  // has its own column
    groups[node_text(node, shows_keys)].push_back(to_name(node.node));
  }
  return join(groups, "; ",
              [](const auto& each) { return name_ranges(each.second) + ": " + each.first; });
}

Table large_table(const RunRecord& record) {
  const TreeSet<std::string> wrong_steps = steps_with_stale_reads(record);
  Table table{{{"step"},
               {"time", Align::right},
               {"event"},
               {"leader"},
               {"up", Align::right},
               {"down", Align::right},
               {"behind", Align::right},
               {"keys per node", Align::right},
               {"down or behind"}}};
  for (const Transition& step : timeline_rows(record)) {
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
    std::vector<Cell> cells = step_cells(step, wrong_steps);
    cells.push_back({leaders.empty() ? "-" : name_ranges(leaders)});
    for (const NodeSnapshot& node : step.nodes) {
      if (node.primary) cells.back().text += "; " + to_name(node.node) + " P";
    }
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
std::string legend(const RunRecord& record, const std::vector<Transition>& steps,
                   bool has_node_columns) {
  bool leader = false, missing = false, stale = false, outside = false, dead = false;
  bool offline = false, syncing = false, primary = false;
  for (const Transition& step : steps) {
    for (const NodeSnapshot& node : step.nodes) {
      leader |= node.leader;
      primary |= node.primary;
      missing |= serves(node) && node.missing_keys != 0;
      stale |= serves(node) && node.stale_keys != 0;
      outside |= node.state == NodeState::evicted;
      dead |= node.state == NodeState::dead;
      offline |= node.state == NodeState::offline;
      syncing |= node.state == NodeState::syncing;
    }
  }
  std::string out = record.shows_keys ? "Numbers count the keys on a node after the step."
                                      : "The table shows each node after the step.";
  if (leader && has_node_columns)
    out += record.replicate.empty() ? " *: leader." : " *: cluster leader.";
  if (primary) out += " P: leads the partition.";
  if (missing) out += " missing: acknowledged keys that the node lacks.";
  if (stale) out += " stale: keys with an outdated value.";
  if (syncing) out += " syncing: a repair is in progress.";
  if (dead && record.system.empty()) out += " dead: down, still a member.";
  if (offline) out += " offline: down, not a member.";
  if (outside) out += " not a member: up, but outside the cluster.";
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
  const std::uint64_t most = *std::ranges::max_element(signs);
  if (most == 0) return;
  std::string line;
  for (const std::uint64_t value : signs) line += spark(value, most);
  // The curve has averages, which flatten a short peak.
  const std::int64_t peak = metric_value(record, "stale_copies_max").value_or(0);
  page.paragraph(fmt::format("Stale or missing copies over time (peak: {}; {} per character):",
                             grouped(std::max(most, static_cast<std::uint64_t>(peak))),
                             to_seconds_text(MonotonicTime(curve.slot * static_cast<int>(slots)))),
                 2);
  page.verbatim(line, 2, Paint::bad);
}

bool is_large(const RunRecord& record) {
  return algo::any_of(record.transitions,
                      [](const Transition& step) { return step.nodes.size() > kNodeColumnsMax; });
}

Table timeline_table(const RunRecord& record) {
  return is_large(record) ? large_table(record)
                          : small_table(record, timeline_rows(record), /*is_brief=*/false);
}

// The last step that fired before the failure showed, or else the last step of all.
std::ptrdiff_t focus_of(const RunRecord& record, const ShownCauses& causes) {
  MonotonicTime at = MonotonicTime::max();
  const ViolationGroups groups = by_invariant(record.violations);
  const auto read = first_wrong_read(record);
  if (read != record.reads.end()) at = read->operation.invoked;
  if (!groups.empty() && (read == record.reads.end() || !groups.begin()->first.first)) {
    const Violation* const first = ordered_failures(record).front().violation;
    at = (first != nullptr ? first : groups.begin()->second.front())->at;
  }
  if (!causes.empty()) at = causes.front()->symptom.at;
  const auto is_earlier = [at](const Transition& step) { return step.at <= at; };
  return std::max<std::ptrdiff_t>(algo::count_if(timeline_rows(record), is_earlier) - 1, 0);
}

bool names_node(const CauseLink& link, NodeId node) {
  const Address address(node.value);
  return algo::count(link.hosts, address) + algo::count(link.peers, address) != 0;
}

// Whether the link refers to this incident, or to the start or the end of this fault.
bool cites_row(const RunRecord& record, const CauseLink& link, const Transition& row) {
  const auto is_named = [&link](NodeId node) { return names_node(link, node); };
  const auto is_within = [&](Duration margin) {
    return (link.at && std::chrono::abs(*link.at - row.at) < margin) ||
           (link.until && std::chrono::abs(*link.until - row.at) < margin);
  };
  // The failovers of one second share a row.
  if (!row.subjects.empty()) return is_within(1s) && algo::any_of(row.subjects, is_named);
  return is_within(1ms) && algo::any_of(record.faults, [&](const FaultRecord& fault) {
           const bool is_its_row = row.label == fault.label ||
                                   (row.at == fault.until && row.label.starts_with(fault.label));
           return is_its_row && (fault.nodes.empty() || algo::any_of(fault.nodes, is_named));
         });
}

// The summary also explains a wrong read to which no check objects. Its cause is only a sentence.
TreeSet<std::string> steps_of_tolerated_read(const RunRecord& record,
                                             const std::vector<Transition>& rows) {
  const auto read = first_wrong_read(record);
  if (read == record.reads.end() || !algo::all_of(record.violations, &Violation::expected))
    return {};
  TreeSet<std::string> out;
  const std::string why = read->why + '.';
  for (const Transition& row : rows) {
    for (const char next : std::string_view(" ,.;:)")) {
      if (why.find("step " + row.label + next) != std::string::npos) out.insert(row.label);
    }
  }
  return out;
}

// Returns the indexes of the halts, of the symptom, and of the events that the causes name.
TreeSet<std::size_t> essential_rows(const RunRecord& record, const std::vector<Transition>& rows,
                                    const ShownCauses& causes) {
  TreeSet<std::string> labels;
  bool has_read = false;
  for (const FailureCause* cause : causes) {
    for (std::string& label : named_steps(*cause)) labels.insert(std::move(label));
    if (!cause->symptom.request) continue;
    labels.insert(cause->symptom.request->step);
    has_read |= cause->symptom.request->kind == OperationKind::read;
  }
  // A checker notices a lost write by itself, but the user sees it in a read.
  MonotonicTime since = causes.empty() ? MonotonicTime{} : causes.front()->symptom.at;
  for (const FailureCause* cause : causes) {
    for (const CauseLink& link : cause->links) since = std::min(since, link.at.value_or(since));
  }
  const auto read = algo::find_if(record.reads, [since](const ReadRecord& each) {
    return is_wrong(each) && !each.is_at_non_owner && each.operation.invoked >= since;
  });
  if (!has_read && read != record.reads.end()) labels.insert(read->operation.label);
  labels.merge(steps_of_tolerated_read(record, rows));
  TreeSet<std::size_t> out;
  TreeSet<std::string> halts;  // A node that is restarted may halt in the same way many times.
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const Transition& row = rows[i];
    const auto cites = [&](const CauseLink& link) { return cites_row(record, link, row); };
    if (labels.erase(row.label) != 0 || (row.label == "(halt)" && halts.insert(row.what).second))
      out.insert(i);
    for (const FailureCause* cause : causes) {
      if (algo::any_of(cause->links, cites)) out.insert(i);
    }
  }
  return out;
}

// Indexes of `steps`: the step of the failure, the essential ones, the faults before the failure,
// and the others. Within each group, those near the failure come first.
std::vector<std::size_t> steps_by_relevance(const RunRecord& record,
                                            const std::vector<Transition>& steps,
                                            const TreeSet<std::size_t>& essential,
                                            std::size_t focus) {
  std::vector<std::size_t> order(steps.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  // Causes precede a failure, so about three quarters of the steps shown do.
  algo::stable_sort(order, {},
                    [focus](std::size_t i) { return i <= focus ? focus - i : 3 * (i - focus); });
  TreeSet<std::string> faults;
  if (!essential.empty() || !record.violations.empty()) {
    for (const FaultRecord& fault : record.faults) faults.insert(fault.label);
  }
  algo::stable_sort(order, {}, [&](std::size_t i) {
    if (i == focus || essential.contains(i)) return 0;
    return i < focus && faults.contains(steps[i].label) ? 1 : 2;
  });
  // This many rows are enough to show that an incident repeats, and how often.
  constexpr int kRepeatsMax = 3;
  TreeMap<std::pair<std::string, NodeId>, int> repeats;
  std::vector<std::size_t> out;
  for (const std::size_t i : order) {
    const Transition& row = steps[i];
    if (row.subjects.empty() || ++repeats[{row.label, row.subjects.front()}] <= kRepeatsMax)
      out.push_back(i);
  }
  return out;
}

// Returns the nodes that the causes name. If there are too many, those that are named first stay.
TreeSet<NodeId> named_nodes(const RunRecord& record, const ShownCauses& causes) {
  TreeSet<Address> known;
  for (const Transition& row : record.transitions) {
    for (const NodeSnapshot& node : row.nodes) known.emplace(node.node.value);
  }
  TreeSet<NodeId> out;
  const auto add = [&](const std::vector<Address>& hosts) {
    for (const Address host : hosts) {
      if (known.contains(host) && out.size() < kNamedNodesMax) out.emplace(host.value);
    }
  };
  for (const FailureCause* cause : causes) {
    for (const CauseLink& link : cause->links) {
      add(link.hosts);
      add(link.peers);
    }
  }
  return out;
}

TreeSet<NodeId> nodes_with_data(const std::vector<Transition>& rows) {
  TreeSet<NodeId> out;
  for (const Transition& row : rows) {
    for (const NodeSnapshot& node : row.nodes) {
      if (node.keys != 0 || is_behind(node)) out.insert(node.node);
    }
  }
  return out;
}

// Shortens the cell of a node that is behind to the keys that it lacks.
void drop_totals(std::vector<Cell>& cells) {
  for (std::size_t i = kStepColumns; i < cells.size(); ++i) {
    if (const std::size_t comma = cells[i].text.find(", "); comma != std::string::npos)
      cells[i].text.erase(0, comma + 2);
  }
}

// Cuts the events so that each of those rows takes one line, if that leaves enough of them.
void shorten_events(Table& table, const TreeSet<std::size_t>& rows, std::size_t width) {
  constexpr std::size_t kEvent = kStepColumns - 1;
  constexpr std::size_t kEventWidthMin = 20;
  std::size_t taken = 0;
  for (std::size_t column = 0; column < table.columns.size(); ++column) {
    std::size_t widest = table.columns[column].title.size();
    for (const std::size_t row : rows)
      widest = std::max(widest, display_width(table.rows[row][column].text));
    taken += 2 + (column == kEvent ? 0 : widest);
  }
  if (taken + kEventWidthMin > width) return;
  for (std::vector<Cell>& cells : table.rows)
    cells[kEvent].text = abridged(cells[kEvent].text, 1, width - taken);
}

std::string excerpt_title(const Table& shown, std::size_t all_rows, std::size_t all_nodes) {
  std::vector<std::string> parts;
  const std::size_t nodes = shown.columns.size() - kStepColumns;
  if (shown.rows.size() != all_rows)
    parts.push_back(fmt::format("{} of {}", counted(shown.rows.size(), "step"), all_rows));
  if (nodes != all_nodes)
    parts.push_back(nodes == 0 ? "without the columns of the nodes"
                               : fmt::format("{} of {}", counted(nodes, "node"), all_nodes));
  return parts.empty() ? "Timeline" : "Timeline (" + join(parts) + "; -v shows all)";
}

}  // namespace

void put_timeline(Page& page, const RunRecord& record) {
  if (record.transitions.empty()) return;
  page.section("Timeline");
  page.table(timeline_table(record));
  page.paragraph(legend(record, timeline_rows(record), !is_large(record)), 2, 2, Paint::dim);
  put_staleness(page, record);
}

std::string timeline_excerpt(const RunRecord& record, const TextOptions& options,
                             const ShownCauses& causes, std::size_t rows) {
  Table all = timeline_table(record);
  // The last column of a large table repeats the counts, and needs their room.
  if (is_large(record)) {
    const auto drop_counts = [](auto& cells) { cells.erase(cells.end() - 5, cells.end() - 2); };
    drop_counts(all.columns);
    std::ranges::for_each(all.rows, drop_counts);
  }
  std::vector<Transition> steps = timeline_rows(record);
  std::size_t node_columns = all.columns.size() - kStepColumns;
  const auto keep_nodes = [&](const TreeSet<NodeId>& kept, bool is_brief) {
    node_columns = std::max<std::size_t>(is_large(record) ? 0 : node_columns,
                                         record.transitions.back().nodes.size());
    for (Transition& row : steps) {
      algo::erase_if(row.nodes, [&kept](const auto& each) { return !kept.contains(each.node); });
      // If there is no room for both, the keys that a node lacks say more than its repair.
      for (NodeSnapshot& node : row.nodes) {
        if (is_brief && node.state == NodeState::syncing && is_behind(node))
          node.state = NodeState::alive;
      }
    }
    all = small_table(record, steps, is_brief);
  };
  const TreeSet<NodeId> named = named_nodes(record, causes);
  const bool has_own_columns = !is_large(record) || !named.empty();
  if (is_large(record) && has_own_columns) keep_nodes(named, /*is_brief=*/false);
  bool is_terse = false;
  const auto render = [&](const TreeSet<std::size_t>& indexes) {
    Table table{all.columns};
    std::vector<Transition> shown;
    for (const std::size_t i : indexes) {
      shown.push_back(steps[i]);
      for (Cell& cell : table.rows.emplace_back(all.rows[i]))
        cell.text = bounded_text(cell.text, 1, options.width / 2);
    }
    Page page(options.width, options.colour);
    page.section(excerpt_title(table, steps.size(), node_columns));
    page.table(table);
    if (all.columns.size() > kStepColumns)
      page.paragraph(is_terse
                         ? "A number alone counts the keys on a node after the step. *: leader."
                         : legend(record, shown, has_own_columns),
                     2, 2, Paint::dim);
    return page.take();
  };
  TreeSet<std::size_t> chosen = essential_rows(record, steps, causes);
  std::vector<std::size_t> order =
      steps_by_relevance(record, steps, chosen, static_cast<std::size_t>(focus_of(record, causes)));
  order.resize(std::min(order.size(), rows));
  if (record.verdict == Verdict::pass) chosen.clear();
  // The steps of the cause stay, even if they do not fit. The columns of its nodes go last.
  const auto is_too_long = [&] {
    return !chosen.empty() && rows_on_screen(render(chosen), options.width) > rows;
  };
  if (is_too_long() && has_own_columns)
    keep_nodes(named.empty() ? nodes_with_data(steps) : named, /*is_brief=*/false);
  if (is_too_long()) keep_nodes(named, /*is_brief=*/true);
  if (is_too_long() && record.shows_keys) {
    is_terse = true;
    std::ranges::for_each(all.rows, drop_totals);
  }
  if (is_too_long()) shorten_events(all, chosen, options.width);
  if (is_too_long()) keep_nodes({}, /*is_brief=*/true);
  for (const std::size_t i : order) {
    if (!chosen.insert(i).second) continue;
    if (rows_on_screen(render(chosen), options.width) > rows) chosen.erase(i);
  }
  return chosen.empty() ? "" : render(chosen);
}

}  // namespace rejoin::reports
