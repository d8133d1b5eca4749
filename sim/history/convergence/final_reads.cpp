#include "sim/history/convergence/final_reads.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::history::convergence {

namespace {

// A change with an unknown outcome never completes, so its invocation counts.
std::uint64_t last_moment(const Op& op) {
  return op.outcome == Outcome::unknown ? op.call : op.end;
}

void find_last_change(Object& object) {
  for (const Op* const op : object.operations) {
    if (is_read(*op) && op->outcome == Outcome::ok) {
      object.last_read = object.last_reads[{op->process, op->node}] = op;
    }
    if (is_read(*op)) continue;
    if (object.last_change == nullptr || last_moment(*op) >= last_moment(*object.last_change)) {
      object.last_change = op;
    }
  }
  for (const Op* const op : object.operations) {
    if (is_read(*op) || op->process == object.last_change->process) continue;
    object.others_ended = std::max(object.others_ended, last_moment(*op));
  }
}

// The acknowledged changes that began later than every read that had to be complete.
std::uint64_t count_unread_changes(const Object& object) {
  const Op* last = nullptr;
  for (const Op* const op : object.operations) {
    const bool is_complete =
        is_read(*op) && op->outcome == Outcome::ok && (object.is_strict || object.is_final(*op));
    if (is_complete) last = op;
  }
  return static_cast<std::uint64_t>(algo::count_if(object.operations, [last](const Op* op) {
    return !is_read(*op) && op->outcome == Outcome::ok &&
           (last == nullptr || objects::begins_before(*last, *op));
  }));
}

}  // namespace

ParamSpec reads_param() {
  return param_spec(
      "reads", ParamType::choice, "auto",
      "which reads must show every acknowledged change; auto: final if the history "
      "has final operations, else all. Only `all` accepts changes after the last read",
      {"auto", "all", "final"});
}

bool Object::is_final(const Op& read) const {
  if (by_marks) return read.is_final;
  if (is_strict && &read != last_read) return false;
  const auto last = last_reads.find({read.process, read.node});
  if (last == last_reads.end() || last->second != &read) return false;
  return last_change == nullptr || last_moment(*last_change) < read.call ||
         (objects::precedes(*last_change, read) && others_ended < read.call);
}

Report Checker::run(const Params& params) {
  bool has_marks = false;
  bool has_marked_reads = false;
  for (const Op& op : history_.operations) {
    has_marks = has_marks || op.is_final;
    has_marked_reads = has_marked_reads || (op.is_final && is_read(op));
  }
  const auto& reads = params.get<std::string>("reads");
  const bool is_strict = reads == "all" || (reads == "auto" && !has_marks);
  const std::string noun(noun_);
  report_.why_unchecked = "no " + noun + " was read after a change";
  std::vector<std::string> unread;
  for (auto& [key, operations] : objects::by_key(history_)) {
    const bool has_key = key != objects::kOnlyKey;
    Object object{
        .key = key,
        .name = has_key ? noun + " " + key : "the " + noun,
        .operations = std::move(operations),
        .is_strict = is_strict,
        // A run marks its final reads. Any other may have met a fault.
        .by_marks = has_marked_reads || (!is_strict && history_.place == History::Place::request)};
    find_last_change(object);
    first_of_object_ = report_.violations.size();
    const bool is_conclusive = check(object);
    std::uint64_t answered = 0;
    bool has_complete_read = false;
    const auto first_change =
        std::ranges::find_if_not(object.operations, [](const Op* op) { return is_read(*op); });
    for (const Op* const op : object.operations) {
      if (op->outcome != Outcome::ok || !is_read(*op)) continue;
      ++answered;
      const bool may_see_change =
          first_change == object.operations.end() || (*first_change)->call <= op->end;
      has_complete_read = has_complete_read || (is_strict ? may_see_change : object.is_final(*op));
    }
    if ((has_complete_read && is_conclusive) || report_.violations.size() > first_of_object_) {
      report_.checked += answered;
    } else if (has_complete_read) {
      report_.why_unchecked = "no change of a " + noun + " that was read is known to have happened";
    }
    const std::uint64_t changes = reads == "all" ? 0 : count_unread_changes(object);
    if (changes == 0) continue;
    unread.push_back(has_complete_read ? count_text(changes, "acknowledged change") + " of " +
                                             object.name + " came after its last read"
                                       : "no final read of " + object.name + " succeeded");
  }
  if (!unread.empty()) {
    std::string why = unread.front();
    if (unread.size() > 1)
      why += " (likewise for " + count_text(unread.size() - 1, "other key") + ")";
    (report_.checked == 0 ? report_.why_unchecked : report_.undecided) = std::move(why);
  }
  note_unread_nodes();
  return std::move(report_);
}

bool Checker::may_report(const Op& read) const {
  if (report_.violations.size() >= kReportedMax) return false;
  for (std::size_t i = first_of_object_; i < report_.violations.size(); ++i) {
    if (report_.violations[i].node == read.node) return false;
  }
  return true;
}

Violation& Checker::report(const Object& object, const Op& read, std::string code,
                           const std::string& says) {
  const bool is_final = object.is_final(read) && (object.by_marks || !object.is_strict);
  Violation& out = report_.violations.emplace_back(
      violation_at(read, std::move(code),
                   (is_final ? "a final read of " : "a read of ") + object.name +
                       (read.node.is_none() ? " by " + history_.process_text(read)
                                            : " through " + rejoin::to_name(read.node)) +
                       " " + history_.end_text(read) + " returned " + says));
  if (is_final && !object.by_marks) {
    add_note(out, "no read is marked as final, so the last read of each process is");
  }
  out.node = read.node;
  out.key = object.key;
  out.fields["read"] = rejoin::to_name(RequestId{ClientId(read.process), read.call_line});
  return out;
}

void Checker::note_unread_nodes() {
  TreeMap<std::string, std::int64_t> answers;
  for (const Op& op : history_.operations) {
    if (!op.is_final || op.direct || !is_read(op)) continue;
    const std::string who =
        op.node.is_none() ? history_.process_text(op) : rejoin::to_name(op.node);
    answers[who] += op.outcome == Outcome::ok ? 1 : 0;
  }
  std::vector<std::string> silent;
  for (const auto& [who, count] : answers) {
    if (count == 0) silent.push_back(who);
  }
  if (!silent.empty() && report_.undecided.empty() && report_.checked != 0)
    report_.undecided = "no final read succeeded for " + name_ranges(silent);
}

}  // namespace rejoin::sim::history::convergence
