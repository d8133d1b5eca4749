// The text report of one run.
#include <fmt/format.h>

#include <algorithm>

#include "model/algo.hpp"
#include "model/release.hpp"
#include "model/tree_map.hpp"
#include "reports/metric.hpp"
#include "reports/run/aggregate.hpp"
#include "reports/run/failures.hpp"
#include "reports/run/measured_table.hpp"
#include "reports/run/outcomes.hpp"
#include "reports/run/report.hpp"
#include "reports/run/sections.hpp"
#include "reports/run/transactions.hpp"
#include "reports/scope.hpp"
#include "reports/shell_word.hpp"

namespace rejoin::reports {

namespace {

// The keys of a model are inside its transactions, where `key=` does not look.
constexpr std::string_view kOperationsFilter = " kind=OperationReturned";

// Violations of one invariant that are told in full; the others are counted by node.
constexpr std::size_t kViolationsShown = 2;
constexpr std::size_t kMetricWidth = 37;  // of a name and its value

void put_head(Page& page, const RunRecord& record) {
  if (!record.about.empty()) page.paragraph(record.about);
  std::string cluster = " of " + record.system;
  if (record.system.empty()) {
    cluster =
        fmt::format(", {}, {}; {}sync {}, versions {}, profile {}",
                    counted(record.partitions, "partition"), counted(record.replication, "replica"),
                    record.replicate.empty() ? "" : "replicate " + record.replicate + ", ",
                    record.sync, record.versions, record.profile);
  }
  const std::string& file = record.file.empty() ? record.scenario : record.file;
  page.paragraph(file + ": " + counted(record.nodes, "node") + cluster, 0, 2, Paint::dim);
}

// What happened often breaks several invariants. `told`: the evidence that stands above already.
void put_violation(Page& page, const Violation& violation, TreeSet<std::string>& told) {
  std::string where = to_seconds_text(violation.at) + ", event " + grouped(violation.event);
  if (!violation.node.is_none()) where += ", " + to_name(violation.node);
  if (!violation.key.empty()) where += ", " + violation.key;
  page.paragraph(violation.says, 4, 4);
  page.paragraph("(at " + where + ")", 4, 4, Paint::dim);
  std::uint64_t above = 0;
  for (const std::string& line : violation.evidence.texts()) {
    if (told.insert(line).second) {
      page.paragraph("- " + line, 6, 8);
    } else {
      ++above;
    }
  }
  if (above != 0) page.paragraph("- and " + counted(above, "event") + " listed above", 6, 8);
}

void put_more(Page& page, const std::vector<const Violation*>& more) {
  TreeMap<NodeId, std::vector<std::string>> by_node;
  std::uint64_t unlisted = 0;
  for (const Violation* violation : more) {
    if (const std::uint64_t count = violation_count(*violation); count > 1) {
      unlisted += count;
    } else {
      by_node[violation->node].push_back(violation->key);
    }
  }
  for (auto& [node, keys] : by_node) {
    const std::size_t count = keys.size();
    std::erase(keys, "");
    page.paragraph(
        fmt::format("{} more{}{}{}", grouped(count), node.is_none() ? "" : " on " + to_name(node),
                    keys.empty() ? "" : ": ", name_ranges(keys)),
        4, 6);
  }
  if (unlisted != 0) page.paragraph(grouped(unlisted) + " more, which were only counted", 4, 6);
}

void put_list(Page& page, std::string_view title, const std::vector<std::string>& lines,
              Paint paint) {
  if (lines.empty()) return;
  page.section(title);
  for (const std::string& line : lines) page.paragraph("- " + line, 2, 4, paint);
}

void put_traffic(Page& page, const RunRecord& record) {
  Table table{{{record.system.empty() ? "purpose" : ""},
               {"messages", Align::right},
               {"size", Align::right}}};
  const auto row = [&table](std::string_view name, std::uint64_t messages, std::uint64_t bytes) {
    table.rows.push_back({{std::string(name)}, {grouped(messages)}, {readable_bytes(bytes)}});
  };
  for (std::size_t p = 0; p < kPurposeCount && record.system.empty(); ++p) {
    row(to_name(static_cast<Purpose>(p)), record.messages_by_purpose[p],
        record.bytes_by_purpose[p]);
  }
  row("all", record.messages, record.bytes);
  page.table(table);
}

// Already in the table of traffic.
bool is_traffic(const std::string& metric) {
  if (metric == "messages" || metric == "bytes") return true;
  for (std::size_t p = 0; p < kPurposeCount; ++p) {
    const std::string purpose(to_name(static_cast<Purpose>(p)));
    if (metric == purpose + "_messages" || metric == purpose + "_bytes") return true;
  }
  return false;
}

std::string repair_summary(const RunRecord& record) {
  const std::uint64_t bytes = record.bytes_by_purpose[static_cast<std::size_t>(Purpose::repair)];
  const std::string out =
      bytes == 0 ? "No repair traffic." : "Repair sent " + readable_bytes(bytes) + ".";
  const auto converged = record.metrics.find("converged_after_ns");
  if (converged == record.metrics.end()) return out;
  if (!converged->second) return out + " The replicas never converged.";
  // The metric counts only acknowledged writes.
  if (algo::count(record.violations, "replicas-converge", &Violation::invariant) != 0)
    return out + " The replicas have every acknowledged write, but they still differ.";
  return out + " The replicas converged " + metric_text(converged->first, converged->second) +
         " after the last fault.";
}

Cell invariant_outcome(const RunRecord& record, const std::string& invariant,
                       std::uint64_t checks) {
  const ViolationGroups groups = by_invariant(record.violations);
  for (const bool expected : {false, true}) {
    const auto found = groups.find({expected, invariant});
    if (found == groups.end()) continue;
    return {counted(violation_count(found->second), "violation") + (expected ? ", expected" : ""),
            expected ? Paint::warn : Paint::bad};
  }
  if (record.scope.undecided.contains(invariant)) return {"undecided", Paint::warn};
  if (checks != 0)
    return {"held" + ScopeReport{record.judged, record.scope}.bound_suffix(invariant), Paint::good};
  const auto why = record.unjudged.find(invariant);
  const bool has_reason = why != record.unjudged.end() && !why->second.empty();
  return {"nothing to check" + (has_reason ? ": " + why->second : ""), Paint::warn};
}

// Returns the key that a failure is about, or nothing.
Key key_of_failure(const RunRecord& record, const RunFailure& failure) {
  if (failure.details != nullptr) {
    for (const CauseLink& link : failure.details->links) {
      if (link.request && std::holds_alternative<how::Write>(link.kind)) return link.request->key;
    }
    const auto& request = failure.details->symptom.request;
    if (request && request->kind != OperationKind::transaction) return request->key;
  }
  if (failure.violation == nullptr) return {};
  const Violation& violation = *failure.violation;
  if (violation.fields.contains("example_key")) return violation.fields.at("example_key");
  // Some invariants group their violations by something else, such as the kind of operation.
  const bool is_key =
      record.history.empty() || algo::count(record.history, violation.key, &Operation::key) != 0;
  return is_key ? violation.key : Key();
}

// Narrows a trace to the failure that the report puts first, or else to a wrong read.
std::string trace_filter(const RunRecord& record) {
  const RunTransactions index(record);
  for (const RunFailure& failure : ordered_failures(record)) {
    const Violation* const violation = failure.violation;
    if (violation != nullptr && index.is_of_model(*violation))
      return std::string(kOperationsFilter);
    if (const Key key = key_of_failure(record, failure); !key.empty()) return " key=" + key;
    if (violation != nullptr && !violation->node.is_none())
      return " node=" + to_name(violation->node);
  }
  const auto read = first_wrong_read(record);
  return read == record.reads.end() ? "" : " key=" + read->operation.key;
}

void put_violations(Page& page, const RunRecord& record) {
  if (record.violations.empty()) return;
  std::uint64_t expected = 0;
  for (const Violation& each : record.violations)
    expected += each.expected ? violation_count(each) : 0;
  const auto read = first_wrong_read(record);
  const std::string cause_above =
      read == record.reads.end()
          ? ""
          : cause_of_read(ordered_failures(record), read->operation.id, read->why);
  TreeSet<std::string> told;
  const std::uint64_t all = violation_count(record);
  page.section(counted(all, "violation") + (expected == all ? ", expected by the scenario"
                                            : expected == 0
                                                ? ""
                                                : ", " + grouped(expected) + " of them expected"));
  for (const auto& [group, violations] : by_invariant(record.violations)) {
    page.paragraph(
        fmt::format("{}: {}{}", group.second, counted(violation_count(violations), "time"),
                    group.first ? ", expected" : ", UNEXPECTED"),
        2, 4, group.first ? Paint::warn : Paint::bad);
    const std::size_t shown =
        violations.size() <= kViolationsShown + 1 ? violations.size() : kViolationsShown;
    put_violation(page, *violations.front(), told);
    const std::string why = record.cause_of(group.second);
    if (!why.empty() && why != cause_above) page.paragraph("Why: " + why + ".", 4, 4);
    for (std::size_t i = 1; i < shown; ++i) put_violation(page, *violations[i], told);
    put_more(page, {violations.begin() + static_cast<std::ptrdiff_t>(shown), violations.end()});
  }
}

void put_cost(Page& page, const RunRecord& record) {
  page.section("Cost");
  put_traffic(page, record);
  if (record.system.empty()) page.paragraph(repair_summary(record), 2);
  TreeMap<std::string, std::vector<std::string>> unmeasured;
  for (const auto& [name, why] : record.cost_details.unmeasured) unmeasured[why].push_back(name);
  for (const auto& [why, names] : unmeasured)
    page.paragraph("Not measured: " + join_words(names) + ", because " + why + ".", 2, 2,
                   Paint::dim);
  Table table;
  const std::size_t columns = std::max<std::size_t>(page.width() / kMetricWidth, 1) * 2;
  for (const auto& [name, value] : record.metrics) {
    if (is_traffic(name)) continue;
    if (table.rows.empty() || table.rows.back().size() == columns) table.rows.emplace_back();
    table.rows.back().push_back({name, Paint::dim});
    table.rows.back().push_back({metric_text(name, value)});
  }
  if (table.rows.empty()) return;
  table.rows.back().resize(columns);
  page.section("Metrics");
  for (std::size_t c = 0; c < columns; ++c) {
    table.columns.push_back({"", c % 2 == 0 ? Align::left : Align::right});
  }
  page.table(table);
}

void put_invariants(Page& page, const RunRecord& record) {
  if (record.judged.empty()) return;
  Table table{{{"invariant"}, {"checks", Align::right}, {"outcome"}}};
  for (const auto& [name, checks] : record.judged) {
    table.rows.push_back({{name}, {grouped(checks)}, invariant_outcome(record, name, checks)});
  }
  page.section("Invariants");
  page.table(table);
}

void put_faults(Page& page, const RunRecord& record) {
  if (record.faults.empty()) return;
  const std::vector<FaultTotal> totals = fault_totals(record);
  // Of what is done in a moment there is no more to say than what it touched.
  const bool lasting =
      algo::any_of(totals, [](const FaultTotal& total) { return total.of != total.unit; });
  Table table{{{"fault"}, {"steps", Align::right}, {"affected"}}};
  if (lasting) table.columns.push_back({"effect"});
  bool idle = false;
  for (const FaultTotal& total : totals) {
    const bool all = total.effective == total.steps;
    idle = idle || !all;
    const Paint paint = total.effective == 0 ? Paint::warn : Paint::plain;
    std::vector<Cell> cells = {
        {total.fault},
        {(all ? "" : grouped(total.effective) + " of ") + grouped(total.steps), paint},
        {counted_of(total.touched, total.unit), paint}};
    if (lasting) {
      cells.push_back({total.of == total.unit ? "" : counted_of(total.did, total.of), paint});
    }
    table.rows.push_back(std::move(cells));
  }
  page.section("Faults");
  page.table(table);
  if (!idle) return;
  page.paragraph("\"1 of 3\" means that 1 of 3 steps had an effect.", 2, 2, Paint::dim);
}

NextCommand cure_command(const RunRecord& record, const TextOptions& options,
                         const SuggestedCure& cure) {
  const std::string sync_flag = cure.sync.empty() ? options.sync_flag : " --sync " + cure.sync;
  NextCommand out{command_of(record, options, sync_flag) + cure.flags};
  switch (cure.kind) {
    case SuggestedCure::Kind::other_repair:
      out.purpose = fmt::format(
          "Run the same events with repair. For its guarantees, see `{} list mechanism {}`.",
          program_words(), cure.sync);
      out.label = record.sync == "none" ? "with repair" : "other repair";
      break;
    case SuggestedCure::Kind::no_repair:
      out.purpose = "Run the same events without repair.";
      out.label = "no repair";
      break;
    case SuggestedCure::Kind::wait_for_pass:
      out.purpose = "Wait until periodic passes have compared all replicas.";
      out.label = "wait for the pass";
      break;
    case SuggestedCure::Kind::settings:
      out.purpose = "Run the same events with other settings.";
      out.label = "passes with";
      break;
  }
  if (cure.is_untried) {
    out.purpose += " A rerun was too long to finish, so this may not help.";
    out.label += ", untried";
  } else if (record.verdict != Verdict::pass) {
    out.purpose += " This seed then passes.";
  }
  return out;
}

std::vector<NextCommand> next_commands(const RunRecord& record, const TextOptions& options) {
  if (record.file.empty()) return {};
  std::vector<NextCommand> all = suggestions(record, options);
  if (record.verdict != Verdict::pass) {
    const std::string again = command_of(record, options, options.sync_flag);
    all.insert(all.begin(), {again, "Repeat this run exactly."});
  }
  all.resize(std::min<std::size_t>(all.size(), 3));
  return all;
}

// The end of what programs wrote: all of it is in a trace.
void put_log(Page& page, const RunRecord& record) {
  constexpr std::size_t kLines = 12;
  if (record.log.empty()) return;
  const std::size_t shown = std::min(kLines, record.log.size());
  Table table{{{"time", Align::right}, {"node"}, {"line"}}};
  for (auto line = record.log.end() - static_cast<std::ptrdiff_t>(shown); line != record.log.end();
       ++line) {
    table.rows.push_back({{to_seconds_text(line->at)}, {to_name(line->node)}, {line->text}});
  }
  page.section(shown == record.log_lines ? "Program output"
                                         : fmt::format("Program output: the last {} of {} lines",
                                                       shown, grouped(record.log_lines)));
  page.table(table);
}

}  // namespace

Cell verdict_cell(Verdict verdict) {
  const std::string name = upper_case(to_name(verdict));
  if (verdict == Verdict::pass) return {name, Paint::good};
  return {name, verdict == Verdict::fail ? Paint::bad : Paint::warn};
}

Cell verdict_line(const RunRecord& record, std::string_view remark) {
  Cell out = verdict_cell(record.verdict);
  out.text += fmt::format(" {}, seed {}{}: {}", record.scenario, record.seed, remark,
                          verdict_sentence(record));
  return out;
}

ViolationGroups by_invariant(const std::vector<Violation>& violations) {
  ViolationGroups groups;
  for (const Violation& each : violations) groups[{each.expected, each.invariant}].push_back(&each);
  return groups;
}

std::string command_of(const RunRecord& record, const TextOptions& options,
                       const std::string& sync_flag) {
  return program_words() + " run " + shell_word(record.file) + sync_flag + options.flags;
}

std::vector<NextCommand> suggestions(const RunRecord& record, const TextOptions& options) {
  std::vector<NextCommand> out;
  if (options.cure) {
    out.push_back(cure_command(record, options, *options.cure));
  } else if (record.verdict == Verdict::pass && record.violations.empty() && options.none_runs &&
             record.system.empty() && record.sync != "none" && record.replicate.empty()) {
    // There is nothing to cure. This experiment shows what the repair has prevented.
    out.push_back(cure_command(
        record, options,
        {SuggestedCure::Kind::no_repair, "none", options.expectations ? " --no-expect" : ""}));
  }
  const std::string again = command_of(record, options, options.sync_flag);
  const std::string filter = trace_filter(record);
  const std::string subject =
      filter.empty() ? "" : " that concerns " + filter.substr(filter.find('=') + 1);
  out.push_back({again + " --trace" + (filter.empty() ? "" : " " + shell_word(filter.substr(1))),
                 filter == kOperationsFilter
                     ? "Print every operation that was answered, with its result."
                     : "Print every event" + subject + ".",
                 "trace"});
  const bool has_diagram = algo::any_of(record.violations, [](const Violation& each) {
    return each.diagram.kind != Diagram::Kind::none;
  });
  out.insert(has_diagram ? out.end() - 1 : out.end(),
             {again + " --open", "Open this report in a browser, with diagrams.",
              has_diagram ? "diagram" : ""});
  return out;
}

std::string text_report(const RunRecord& record, const TextOptions& options) {
  Page page(options.width, options.colour);
  const Cell verdict = verdict_line(record);
  page.paragraph(verdict.text, 0, 2, verdict.paint);
  std::vector<std::string> missed = sentences_of(record.unmet());
  if (record.cause_details.contains(record.reason.says) &&
      algo::count(missed, record.reason.says) == 0)
    page.paragraph("Why: " + record.cause_of(record.reason.says) + ".", 0, 2);
  put_head(page, record);
  if (record.measured != nullptr) {
    page.section("Measurements");
    put_measured(page, {record.measured.get()});
  }
  put_timeline(page, record);
  put_reads(page, record);
  put_violations(page, record);
  for (std::string& each : missed) {
    if (record.cause_details.contains(each)) each += ". Why: " + record.cause_of(each) + ".";
  }
  put_list(page, "Missed expectations", missed, Paint::bad);
  put_list(page, "Limits of this verdict", ScopeReport{record.judged, record.scope}.all_limits(),
           Paint::warn);
  put_list(page, "Warnings", sentences_of(record.warnings()), Paint::warn);
  put_cost(page, record);
  put_invariants(page, record);
  put_faults(page, record);
  std::vector<std::string> losses;
  for (const Outage& each : record.outages) {
    if (each.lost_files.empty() || record.system.empty()) continue;
    losses.push_back(to_name(each.node) + " at " + to_seconds_text(each.from) + ": " +
                     join(each.lost_files));
  }
  put_list(page, "Files that lost unsynced data", losses, Paint::warn);
  put_log(page, record);
  page.section("Run");
  page.paragraph(fmt::format("digest {}", to_hex(record.digest)), 2);
  page.paragraph(fmt::format("simulation version {}", kSimulationVersion), 2);
  page.paragraph(fmt::format("seed {}, {}, {} of virtual time in {:.1f} ms", record.seed,
                             counted(record.events, "event"), to_seconds_text(record.virtual_end),
                             static_cast<double>(record.wall_ns) / 1e6),
                 2);
  put_next(page, next_commands(record, options));
  page.blank();
  page.paragraph(verdict.text, 0, 2, verdict.paint);
  return page.take();
}

}  // namespace rejoin::reports
