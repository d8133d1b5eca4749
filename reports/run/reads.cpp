// What reads answered, what they should have, and why they did not.
#include <fmt/format.h>

#include <tuple>

#include "model/algo.hpp"
#include "model/text/value_excerpt.hpp"
#include "model/tree_map.hpp"
#include "reports/run/failures.hpp"
#include "reports/run/sections.hpp"

namespace rejoin::reports {

namespace {

// Wrong reads that are told in full, and right ones of one step; the others are counted.
constexpr std::size_t kWrongShown = 5;
constexpr std::size_t kRightShown = 3;

bool is_answered(const ReadRecord& read) {
  const ResultKind result = read.operation.result;
  return result == ResultKind::value || result == ResultKind::not_found;
}

// Only the built-in node has levels.
std::string at_level(const Operation& read) {
  return read.level > kLastConsistency ? "" : " at level " + std::string(to_name(read.level));
}

std::string answer(const Operation& read) {
  switch (read.result) {
    case ResultKind::value:
      return "answered " + value_excerpt(read.value, "\"") + " for " + read.key;
    case ResultKind::not_found:
      return "answered NOT FOUND for " + read.key;
    case ResultKind::unavailable:
      // Of several that were asked, none could.
      if (read.served_by.is_none() && read.via.is_none()) {
        return "could answer for " + read.key + at_level(read);
      }
      return "refused to answer for " + read.key;
    case ResultKind::none:
    case ResultKind::ok:
      if (read.served_by.is_none() && read.via.is_none()) return "answered for " + read.key;
      return "gave no answer for " + read.key;
  }
  return {};
}

bool is_answer(ResultKind result) {
  return result == ResultKind::value || result == ResultKind::not_found;
}

std::string whom(const Operation& read) {
  const NodeId node = read.served_by.is_none() ? read.via : read.served_by;
  // A driver does not say which node it has asked.
  if (node.is_none()) return is_answer(read.result) ? "the cluster" : "no node";
  if (read.direct) return to_name(node) + ", read directly,";
  const std::string level = at_level(read);
  return to_name(node) + (level.empty() ? "" : ", coordinating a read" + level + ",");
}

// Values are unique, so the value names the write.
const Operation* write_of(const RunRecord& record, const Key& key, const std::string& value) {
  const auto found = algo::find_if(record.history, [&](const Operation& operation) {
    return operation.kind == OperationKind::write && operation.key == key &&
           operation.value == value;
  });
  return found == record.history.end() ? nullptr : &*found;
}

std::string told_of(const Operation& write) {
  std::string out = to_name(write.id.client) + " wrote at " + to_seconds_text(write.invoked);
  if (!write.label.empty()) out += " (" + write.label + ")";
  if (!write.returned) return out + "; it was never acknowledged";
  out += "; " + (write.served_by.is_none() ? "the cluster" : to_name(write.served_by));
  return out + " acknowledged it at " + to_seconds_text(*write.returned);
}

std::string should_have(const RunRecord& record, const ReadRecord& read) {
  const Operation& op = read.operation;
  if (read.expected_value.empty()) return {};
  const Operation* missed = write_of(record, op.key, read.expected_value);
  if (missed == nullptr)
    return "It should have answered " + value_excerpt(read.expected_value) + ".";
  const std::string through =
      missed->served_by.is_none() ? "" : " through " + to_name(missed->served_by);
  return "It should have answered " + value_excerpt(read.expected_value, "\"") + ", written" +
         through + " at " + to_seconds_text(missed->invoked) + ".";
}

// Where an outdated value came from.
std::string saw_instead(const RunRecord& record, const ReadRecord& read) {
  if (read.operation.result != ResultKind::value) return {};
  const Operation* seen = write_of(record, read.operation.key, read.operation.value);
  if (seen == nullptr) return {};
  return "It returned the value that " + told_of(*seen) + ".";
}

void put_wrong(Page& page, const RunRecord& record, const ReadRecord& read) {
  page.paragraph(read_sentence(read), 2, 4, Paint::bad);
  for (const std::string& line : {should_have(record, read), saw_instead(record, read)}) {
    if (!line.empty()) page.paragraph(line, 4, 4);
  }
  const std::string why = cause_of_read(ordered_failures(record), read.operation.id, read.why);
  if (!why.empty()) page.paragraph("Why: " + why + ".", 4, 4);
}

std::string_view name_of(ResultKind result) {
  if (result == ResultKind::none) return "no answer";
  return result == ResultKind::unavailable ? "refused" : to_name(result);
}

void put_rest(Page& page, const std::vector<const ReadRecord*>& rest) {
  TreeMap<std::tuple<std::string, std::string, ResultKind>, std::vector<std::string>> groups;
  for (const ReadRecord* read : rest) {
    const Operation& op = read->operation;
    const NodeId node = op.served_by.is_none() ? op.via : op.served_by;
    groups[{op.label, node.is_none() ? whom(op) : to_name(node), op.result}].push_back(op.key);
  }
  for (const auto& [alike, keys] : groups) {
    const auto& [step, node, result] = alike;
    page.paragraph(fmt::format("{} more in {}: {} answered {} for {}", grouped(keys.size()), step,
                               node, to_name(result), name_ranges(keys)),
                   2, 4);
  }
}

// For reads that were not wrong. `kind` says what they were.
void put_by_step(Page& page, const std::vector<const ReadRecord*>& right, std::string_view kind,
                 Paint paint) {
  TreeMap<std::string, std::vector<const ReadRecord*>> by_step;
  for (const ReadRecord* read : right) by_step[read->operation.label].push_back(read);
  for (const auto& [step, reads] : by_step) {
    if (reads.size() <= kRightShown) {
      for (const ReadRecord* read : reads) page.paragraph(read_sentence(*read), 2, 4, paint);
      continue;
    }
    TreeMap<ResultKind, std::uint64_t> results;
    for (const ReadRecord* read : reads) ++results[read->operation.result];
    const std::string counts = join(results, ", ", [](const auto& each) {
      return fmt::format("{} {}", grouped(each.second), name_of(each.first));
    });
    page.paragraph(fmt::format("{}: {} {} ({})", step, counted(reads.size(), "read"), kind, counts),
                   2, 4, paint);
  }
}

}  // namespace

bool is_wrong(const ReadRecord& read) {
  return read.stale || !read.expected_value.empty() || !read.why.empty();
}

std::vector<ReadRecord>::const_iterator first_wrong_read(const RunRecord& record) {
  const auto real = algo::find_if(
      record.reads, [](const ReadRecord& read) { return is_wrong(read) && !read.is_at_non_owner; });
  return real != record.reads.end() ? real : algo::find_if(record.reads, is_wrong);
}

std::string read_sentence(const ReadRecord& read) {
  const Operation& op = read.operation;
  const std::string step = op.label.empty() ? "" : " (" + op.label + ")";
  // The timeline shows when a read began, which serves as the time of a prompt answer too.
  constexpr Duration kPromptAnswerMax = 50ms;
  const MonotonicTime answered = op.returned.value_or(op.invoked);
  const bool is_late = answered - op.invoked > kPromptAnswerMax;
  return "At " + to_seconds_text(is_late ? answered : op.invoked) + step + " " + whom(op) + " " +
         answer(op) + "." +
         (is_late ? " The read began at " + to_seconds_text(op.invoked) + "." : "");
}

void put_reads(Page& page, const RunRecord& record) {
  std::vector<const ReadRecord*> wrong;
  std::vector<const ReadRecord*> right;
  std::vector<const ReadRecord*> unanswered;
  for (const ReadRecord& read : record.reads) {
    (is_wrong(read) ? wrong : is_answered(read) ? right : unanswered).push_back(&read);
  }
  algo::stable_sort(wrong, {}, &ReadRecord::is_at_non_owner);
  if (!wrong.empty()) {
    page.section(
        fmt::format("Wrong reads: {} of {}", grouped(wrong.size()), grouped(record.reads.size())));
    const std::size_t shown = wrong.size() <= kWrongShown + 1 ? wrong.size() : kWrongShown;
    for (std::size_t i = 0; i < shown; ++i) put_wrong(page, record, *wrong[i]);
    put_rest(page, {wrong.begin() + static_cast<std::ptrdiff_t>(shown), wrong.end()});
  }
  if (!right.empty()) {
    page.section(wrong.empty() ? "Reads: all correct" : "Correct reads");
    put_by_step(page, right, "correct", Paint::good);
  }
  if (!unanswered.empty()) {
    page.section(fmt::format("Reads without an answer: {} of {}", grouped(unanswered.size()),
                             grouped(record.reads.size())));
    put_by_step(page, unanswered, "without an answer", Paint::warn);
  }
}

}  // namespace rejoin::reports
