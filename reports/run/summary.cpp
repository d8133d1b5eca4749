// The default report of `rejoin run`: the verdict, its cause and the next command, on one screen.
#include <fmt/format.h>

#include <algorithm>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "reports/metric.hpp"
#include "reports/requests.hpp"
#include "reports/run/aggregate.hpp"
#include "reports/run/caveats.hpp"
#include "reports/run/failures.hpp"
#include "reports/run/measured_table.hpp"
#include "reports/run/outcomes.hpp"
#include "reports/run/sections.hpp"
#include "reports/run/transactions.hpp"
#include "reports/scope.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

constexpr std::size_t kLastWordsInSummary = 3;
constexpr std::size_t kFramesInSummary = 4;
constexpr std::size_t kRowsForPass = 6;  // of one file among several
constexpr std::size_t kRowsForFailure = 12;

// The top of the first stack, or else the start of a sanitizer's report, or else the last output.
std::vector<std::string> crash_excerpt(const Violation& violation) {
  const bool is_report = violation.code == "sanitizer-report";
  std::vector<std::string> frames;
  for (const EvidenceItem* const item : violation.evidence.printed()) {
    const bool is_frame = item->kind == EvidenceItem::Kind::stack_frame;
    if (frames.size() == kFramesInSummary || (!frames.empty() && !is_frame)) break;
    if (is_frame) frames.push_back(item->line());
  }
  const auto is_nameless = [](const std::string& frame) {
    return frame.find(" ?? (") != std::string::npos ||
           frame.find(" __libc_start") != std::string::npos;
  };
  std::vector<std::string> all = violation.evidence.texts();
  if (!is_report && !frames.empty() && algo::all_of(frames, is_nameless)) {
    // Without symbols, the output says more than the stack.
    all.clear();
    for (const EvidenceItem* const item : violation.evidence.printed()) {
      if (item->kind == EvidenceItem::Kind::program_output) all.push_back(item->line());
    }
    if (!all.empty()) frames.clear();
  }
  if (!frames.empty()) return frames;
  const auto count = static_cast<std::ptrdiff_t>(
      std::min(all.size(), is_report ? kFramesInSummary : kLastWordsInSummary));
  const auto first = is_report ? all.begin() : all.end() - count;
  return {first, first + count};
}

// Returns the wrong read of a step whose sentence can stand for the violation, or null.
const ReadRecord* read_behind(const RunRecord& record, const Violation& violation) {
  const auto id = violation.fields.find("read");
  if (id == violation.fields.end() || violation.invariant == "linearizable") return nullptr;
  const auto read = algo::find_if(record.reads, [&id](const ReadRecord& each) {
    return is_wrong(each) && to_name(each.operation.id) == id->second;
  });
  return read == record.reads.end() ? nullptr : &*read;
}

// Writes the failures of one run, with each cause directly below its symptom.
class FailureList {
 public:
  FailureList(Screen& screen, const RunRecord& record, const Screen::Style& style)
      : screen_(screen), record_(record), style_(style), failures_(ordered_failures(record)) {}

  ShownCauses write(bool with_edges) {
    const bool has_unexpected = !algo::all_of(record_.violations, &Violation::expected);
    if (!has_unexpected) {
      add_misses(/*follows_verdict=*/true);
      add_tolerated_read();
    }
    const ViolationGroups groups = by_invariant(record_.violations);
    for (const RunFailure& failure : failures_) {
      const auto group = groups.find({!has_unexpected, failure.name});
      if (group != groups.end()) add_violations(failure, group->second, with_edges);
    }
    const auto is_at_end = [](const Violation& each) {
      return !each.expected && each.fields.contains("waited_ns");
    };
    if (algo::any_of(record_.violations, is_at_end))
      screen_.add("Recovery: " + record_.recovery + ".", style_);
    if (has_unexpected) add_misses(/*follows_verdict=*/false);
    return shown_;
  }

 private:
  // Several failures often have one cause.
  void add_why(const std::string& text, const FailureCause* details) {
    if (text.empty() || !said_.insert(text).second) return;
    screen_.add("Why: " + text + ".", style_);
    if (details != nullptr) shown_.push_back(details);
    has_evidence_ |= details == nullptr || !details->links.empty();
  }

  void add_misses(bool follows_verdict) {
    for (const RunFailure& each : failures_) {
      if (each.violation != nullptr) continue;
      if (each.name != record_.reason.says) {
        screen_.add("Missed expectation: " + each.name, style_);
      } else if (!follows_verdict && !each.cause.empty() && !said_.contains(each.cause)) {
        screen_.add("Verdict: " + each.name, style_);
      }
      add_why(each.cause, each.details);
    }
  }

  // The scenario expects this read to be wrong, or does not check it.
  void add_tolerated_read() {
    const auto read = first_wrong_read(record_);
    if (read == record_.reads.end()) return;
    reads_.insert(&*read);
    const std::string prefix =
        record_.violations.empty() ? "This stale read violates no checked invariant. " : "";
    screen_.add(prefix + read_sentence(*read), style_);
    add_why(cause_of_read(failures_, read->operation.id, read->why), nullptr);
  }

  void add_violations(const RunFailure& failure, const std::vector<const Violation*>& violations,
                      bool with_edges) {
    const Violation& first = *violations.front();
    const ReadRecord* const read = read_behind(record_, first);
    if (read != nullptr && !reads_.insert(read).second) return;
    // The verdict names every invariant, so the later ones may give way to the steps of the cause.
    Screen::Style own = style_;
    own.is_detail |= ++listed_ > 2 && has_evidence_ && style_.indent == 0 && !shown_.empty();
    screen_.add(read != nullptr ? read_sentence(*read) : cause_sentence(violations), own);
    for (const std::string& line : cycle_lines(first.diagram)) {
      if (with_edges) screen_.add(line, {.indent = 2});
    }
    if (first.invariant == "programs-behave") {
      for (const std::string& line : crash_excerpt(first))
        screen_.add(line, {.paint = Paint::dim, .indent = 2, .is_detail = true});
    }
    // This violation may have the evidence that the previous one lacks.
    const bool has_links = failure.details != nullptr && !failure.details->links.empty();
    if (said_.empty() || (!has_evidence_ && has_links))
      add_why(failure.cause.empty() && read != nullptr ? read->why : failure.cause,
              failure.details);
  }

  Screen& screen_;
  const RunRecord& record_;
  Screen::Style style_;
  std::vector<RunFailure> failures_;
  TreeSet<std::string> said_;
  TreeSet<const ReadRecord*> reads_;
  ShownCauses shown_;
  std::size_t listed_ = 0;
  bool has_evidence_ = false;
};

ShownCauses add_causes(Screen& screen, const std::vector<RunRecord>& trials,
                       const Screen::Style& style, bool with_edges = false) {
  const RunRecord& record = featured_trial(trials);
  if (trials.size() > 1 && (record.verdict != Verdict::pass || !record.violations.empty())) {
    screen.add(fmt::format("Seed {}: {}", record.seed, verdict_sentence(record)), style);
  }
  ShownCauses shown = FailureList(screen, record, style).write(with_edges);
  for (const std::string& missed :
       trials.size() > 1 ? measured_misses(trials) : std::vector<std::string>()) {
    screen.add("Why: " + measured_cause(trials, missed) + ".", style);
  }
  return shown;
}

// The settings of a Maelstrom run, and the measurements that Maelstrom reports.
void add_maelstrom_lines(Screen& screen, const RunRecord& record) {
  const auto metric = [&record](const std::string& name) { return metric_value(record, name); };
  const auto servers = metric("server_messages");
  if (!servers) return;
  screen.add(record.about.substr(0, record.about.find('\n')), {});
  if (record.history.empty()) return;
  const auto per_operation = [&record](std::int64_t messages) {
    return static_cast<double>(messages) / static_cast<double>(record.history.size());
  };
  screen.add(fmt::format("{}, {} failed. Messages per operation: {:.2f}, between servers {:.2f}.",
                         counted(record.history.size(), "operation"),
                         metric_text("failed_operations", metric("failed_operations")),
                         per_operation(*servers + metric("client_messages").value_or(0)),
                         per_operation(*servers)),
             {});
  std::string latencies;
  for (const std::string quantile : {"p50", "p95", "p99", "max"}) {
    const std::string name = "stable_latency_" + quantile + "_ns";
    if (metric(name)) append_item(latencies, quantile + " " + metric_text(name, metric(name)));
  }
  if (!latencies.empty()) screen.add("Stable latency: " + latencies + ".", {});
}

// A failure needs the room for its cause.
std::string checked_text(const std::vector<RunRecord>& trials) {
  if (worst_verdict(trials) == Verdict::fail) return {};
  const TrialSums sums = sums_of(trials);
  return ScopeReport{sums.judged, sums.scope, trials.size()}.brief_checked();
}

std::vector<std::string> caveats_of(const std::vector<RunRecord>& trials) {
  const TrialSums sums = sums_of(trials);
  return run_caveats(trials, {sums.judged, sums.scope, trials.size()}, worst_verdict(trials));
}

}  // namespace

std::string cause_sentence(const std::vector<const Violation*>& violations) {
  const Violation& first = *violations.front();
  if (first.invariant == "linearizable") return first.says + ".";
  // The violation that a file was saved for is at the front, even if it is not the earliest.
  const bool is_earliest = first.at <= std::ranges::min(violations, {}, &Violation::at)->at;
  const std::string others = violations.size() == 1
                                 ? ""
                                 : fmt::format(" ({} of {})", is_earliest ? "first" : "one",
                                               grouped(violation_count(violations)));
  return first.invariant + others + ": " + first.says;
}

std::string text_summary(const std::vector<RunRecord>& trials, const TextOptions& options,
                         std::size_t rows) {
  const RunRecord& record = featured_trial(trials);
  const bool is_single = trials.size() == 1;
  const Cell verdict = verdict_line(trials);
  const std::vector<std::string> caveats = caveats_of(trials);
  const std::string checked = checked_text(trials);
  ShownCauses causes;
  const auto make_head = [&](bool with_edges) {
    Screen out(options.width, options.colour);
    out.add(verdict.text, {.paint = verdict.paint});
    causes = add_causes(out, trials, {}, with_edges);
    add_maelstrom_lines(out, record);
    if (!checked.empty()) out.add(checked, {.is_detail = true});
    for (const std::string& caveat : caveats) out.add(caveat, {.paint = Paint::warn});
    return out;
  };

  Page end(options.width, options.colour);
  if (const MeasuredTable* const table = measured_of(trials)) {
    put_measured(end, {table});
    end.blank();
  }
  end.paragraph(digest_line(trials), 2);
  if (!record.file.empty()) {
    const bool one_trial = !is_single && record.verdict != Verdict::pass;
    const std::string again =
        one_trial ? trial_command(record, options) : command_of(record, options, options.sync_flag);
    std::vector<NextCommand> next = {{.command = again + " -v", .label = "full report"}};
    if (is_single) next.push_back(suggestions(record, options).front());
    end.blank();
    put_next_lines(end, next);
  }
  const std::string tail = "\n" + end.take();
  const auto without = [](std::size_t all, std::size_t part) { return all - std::min(all, part); };
  rows = without(rows, rows_on_screen(tail, options.width));
  const bool has_timeline = is_single && !record.transitions.empty();
  // A cycle says more than the timeline, but only if all of its edges are there.
  Screen head = make_head(false);
  if (Screen whole = make_head(true); whole.rows() > head.rows() && whole.rows() <= rows) {
    head = std::move(whole);
  } else {
    const std::string named =
        has_timeline && !causes.empty() ? timeline_excerpt(record, options, causes, 0) : "";
    head.fit(without(rows, named.empty() ? 0 : rows_on_screen(named, options.width) + 1));
  }
  const std::string timeline =
      has_timeline ? timeline_excerpt(record, options, causes, without(rows, head.rows() + 1)) : "";
  return head.text() + (timeline.empty() ? "" : "\n" + timeline) + tail;
}

FileSummaries::FileSummaries(std::size_t files, std::size_t rows)
    : spare_(rows - std::min(rows, 2 * files)) {}

std::string FileSummaries::add(const std::vector<RunRecord>& trials, const TextOptions& options) {
  const std::vector<std::string> caveats = caveats_of(trials);
  // There may be no room for the warnings themselves.
  const char* const remark = has_warnings(trials) ? " (with warnings)" : " (with notes)";
  const Cell verdict = verdict_line(trials, caveats.empty() ? "" : remark);
  Screen screen(options.width, options.colour);
  screen.add(verdict.text, {.paint = verdict.paint});
  const bool passed = worst_verdict(trials) == Verdict::pass;
  if (!passed) add_causes(screen, trials, {.indent = 2});
  for (const std::string& caveat : caveats) {
    screen.add(caveat, {.paint = Paint::warn, .indent = 2, .is_detail = true});
  }
  if (const std::string checked = checked_text(trials); !checked.empty())
    screen.add(checked, {.indent = 2, .is_detail = true});
  // A file that passed leaves room for the failures that may follow.
  const std::size_t reserved = passed ? std::min(spare_, kRowsForFailure) : 0;
  screen.fit(1 + std::min(spare_ - reserved, passed ? kRowsForPass : kRowsForFailure));
  spare_ -= std::min(spare_, screen.rows() - 1);
  // The table of measurements follows the files, and needs the room.
  if (measured_of(trials) == nullptr) screen.add(digest_line(trials), {.indent = 2});
  return screen.text();
}

}  // namespace rejoin::reports
