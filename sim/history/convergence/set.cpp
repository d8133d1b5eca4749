// Sets: Jepsen's set and set-full checkers, and Maelstrom's g-set and broadcast workloads.
// The work for a read is proportional to its size, whatever the size of the history.
#include <algorithm>
#include <limits>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/history/convergence/final_reads.hpp"

namespace rejoin::sim::history::sets {
namespace {

using convergence::is_read;
using convergence::Object;
// A moment or a duration, and an index.
using Entry = std::pair<std::uint64_t, std::uint64_t>;

constexpr std::uint64_t kNever = std::numeric_limits<std::uint64_t>::max();

class SetGenerator final : public convergence::FinalReadGenerator {
 public:
  std::vector<MicroOp> next(Turn& turn) override {
    if (turn.below(2) == 0) return {{.function = "read"}};
    return {{.function = "add", .input = Datum::integer(next_element_++)}};
  }

 private:
  std::int64_t next_element_ = 0;
};

struct Element {
  Datum value;
  const Op* first_add = nullptr;  // to be invoked, of those that did not fail
  const Op* failed_add = nullptr;
  const Op* acknowledged = nullptr;  // the first add to succeed
  const Op* known = nullptr;         // the first add or read to complete that shows it
  std::uint64_t discarded = kNever;  // the moment of the first discard's invocation
  const Op* last_marked = nullptr;   // see `mark`
};

struct Read {
  const Op* op = nullptr;
  std::vector<std::size_t> elements{};
};

// The elements that a read must show. Reads ask in order of invocation.
class Obligations {
 public:
  // `since` is the operation after which an element must be present.
  Obligations(const std::vector<Element>& elements, const Op* Element::*since)
      : elements_(elements) {
    for (std::size_t i = 0; i < elements.size(); ++i) {
      if (const Op* const op = elements[i].*since) waiting_.emplace_back(op->end, i);
    }
    algo::stable_sort(waiting_);
  }

  // The elements of `read` must be marked.
  [[nodiscard]] const Element* missing_from(const Op& read) {
    for (; next_ < waiting_.size() && waiting_[next_].first < read.call; ++next_) {
      const std::uint64_t index = waiting_[next_].second;
      due_.emplace(kNever - at(index).discarded, index);
    }
    for (const auto& [order, index] : due_) {
      if (at(index).discarded <= read.end) break;
      if (at(index).last_marked != &read) return &at(index);
    }
    return nullptr;
  }

 private:
  [[nodiscard]] const Element& at(std::uint64_t index) const {
    return elements_[static_cast<std::size_t>(index)];
  }

  const std::vector<Element>& elements_;
  std::vector<Entry> waiting_;
  std::size_t next_ = 0;
  TreeSet<Entry> due_;  // those that are discarded last come first
};

class SetChecker final : public convergence::Checker {
 public:
  explicit SetChecker(const History& history) : Checker(history, "set") {}

  // Adds what was measured on all keys.
  void summarize(Report& out) {
    const auto note = [&out](std::uint64_t count, std::string_view noun, const char* what) {
      if (count != 0) out.notes.push_back(count_text(count, noun) + what);
    };
    // In a run, notes are warnings, and the stable latencies already tell of this.
    note(history_.place == History::Place::request ? 0 : stale_, "element",
         " appeared late: missing from a read, but not from the final reads");
    note(never_read_, "acknowledged element", " came too late for any final read to check");
    note(with_duplicates_, "read", " listed an element more than once, which counts as once");
    if (latencies_.empty() || !history_.has_times) return;
    algo::stable_sort(latencies_);
    const auto percentile = [this](std::uint64_t percent) {
      const std::uint64_t count = latencies_.size();
      const auto at = static_cast<std::size_t>(std::min(count - 1, count * percent / 100));
      return static_cast<std::int64_t>(latencies_[at].first);
    };
    out.metrics["stable_latency_p50_ns"] = percentile(50);
    out.metrics["stable_latency_p95_ns"] = percentile(95);
    out.metrics["stable_latency_p99_ns"] = percentile(99);
    out.metrics["stable_latency_max_ns"] = percentile(100);
  }

 private:
  bool check(const Object& object) override {
    indices_.clear();
    elements_.clear();
    reads_.clear();
    for (const Op* const op : object.operations) {
      if (!is_read(*op)) add_change(*op);
    }
    for (const Op* const op : object.operations) {
      if (is_read(*op) && op->outcome == Outcome::ok) add_read(*op);
    }
    check_reads(object);
    measure(object);
    // Like set-full, which has no verdict unless some element is stable.
    return algo::any_of(elements_, [&object](const Element& element) {
      return (object.is_strict ? element.first_add : element.known) != nullptr;
    });
  }

  std::size_t index_of(const Datum& value) {
    const auto [at, is_new] =
        indices_.try_emplace(objects::comparable(history_, value), indices_.size());
    if (is_new) elements_.push_back({.value = value});
    return static_cast<std::size_t>(at->second);
  }

  static void keep_earlier(const Op*& earliest, const Op& op) {
    if (earliest == nullptr || op.end < earliest->end) earliest = &op;
  }

  void add_change(const Op& op) {
    Element& element = elements_[index_of(op.micro_ops.front().input)];
    if (op.micro_ops.front().function == "discard") {
      if (op.outcome != Outcome::failed) element.discarded = std::min(element.discarded, op.call);
    } else if (op.outcome == Outcome::failed) {
      if (element.failed_add == nullptr) element.failed_add = &op;
    } else {
      if (element.first_add == nullptr) element.first_add = &op;
      if (op.outcome != Outcome::ok) return;
      keep_earlier(element.acknowledged, op);
      keep_earlier(element.known, op);
    }
  }

  static bool may_show(const Op& read, const Element& element) {
    return element.first_add != nullptr && element.first_add->call <= read.end;
  }

  void add_read(const Op& op) {
    Read& read = reads_.emplace_back(Read{.op = &op});
    const std::span<const Datum> items = op.micro_ops.front().output.items();
    for (const Datum& item : items) {
      const std::size_t index = index_of(item);
      Element& element = elements_[index];
      if (std::exchange(element.last_marked, &op) == &op) continue;
      read.elements.push_back(index);
      if (may_show(op, element)) keep_earlier(element.known, op);
    }
    if (read.elements.size() != items.size()) ++with_duplicates_;
  }

  // Afterwards, an element is in the read if and only if its `last_marked` is the read.
  void mark(const Read& read) {
    for (const std::size_t index : read.elements) elements_[index].last_marked = read.op;
  }

  void check_reads(const Object& object) {
    // set-full: an element that a read has shown is known to exist, even if its add timed out.
    Obligations of_final_reads(elements_, &Element::known);
    Obligations of_other_reads(elements_, &Element::acknowledged);
    // By process: its successful adds that ended at the moment of its latest one.
    TreeMap<std::uint32_t, objects::Operations> just_added;
    auto read = reads_.begin();
    for (const Op* const op : object.operations) {
      if (op->outcome != Outcome::ok) continue;
      objects::Operations& own = just_added[op->process];
      if (!own.empty() && own.back()->end < op->call) own.clear();
      if (op->micro_ops.front().function == "add") own.push_back(op);
      if (!is_read(*op)) continue;
      const Read& current = *read++;
      if (!may_report(*op) || report_unexpected(object, current)) continue;
      // A read at a consistency level may miss an unacknowledged element that another read has
      // shown.
      const bool has_level = object.is_strict && !op->is_final && op->level != kUnstatedConsistency;
      const bool is_final = object.is_final(*op) && !has_level;
      if (!is_final && !object.is_strict) continue;
      mark(current);
      if (const Element* const lost =
              (is_final ? of_final_reads : of_other_reads).missing_from(*op)) {
        const bool was_acknowledged =
            lost->acknowledged != nullptr && lost->acknowledged->end < op->call;
        report_lost(object, current, *lost, was_acknowledged ? *lost->acknowledged : *lost->known);
        continue;
      }
      for (const Op* const add : own) {
        const Element& element = elements_[index_of(add->micro_ops.front().input)];
        if (!objects::precedes(*add, *op) || element.discarded <= op->end ||
            element.last_marked == op)
          continue;
        report_lost(object, current, element, *add);
        break;
      }
    }
  }

  Violation& report_element(const Object& object, const Read& read, const Element& element,
                            std::string code, const std::string& which) {
    const Datum& output = read.op->micro_ops.front().output;
    Violation& out = report(object, *read.op, std::move(code),
                            (output.is_nil() ? "nothing" : to_brief(output)) + ", which " + which);
    out.fields["element"] = to_plain(element.value);
    out.fields["elements"] = std::to_string(read.elements.size());
    return out;
  }

  void report_lost(const Object& object, const Read& read, const Element& element,
                   const Op& proof) {
    const std::string why =
        is_read(proof) ? "an earlier read had it " : "its addition was acknowledged ";
    Violation& out = report_element(
        object, read, element, "element-lost",
        "lacks " + to_brief(element.value) + ", although " + why + history_.end_text(proof));
    if (is_read(proof)) history_.add_evidence(out, *element.first_add);
    history_.add_evidence(out, proof);
    history_.add_evidence(out, *read.op);
    const auto missing = algo::count_if(elements_, [&read](const Element& each) {
      return each.acknowledged != nullptr && objects::precedes(*each.acknowledged, *read.op) &&
             each.discarded > read.op->end && each.last_marked != read.op;
    });
    if (missing > 1) {
      add_note(out, "the read lacks " + std::to_string(missing) + " acknowledged elements in all");
    }
  }

  bool report_unexpected(const Object& object, const Read& read) {
    for (const std::size_t index : read.elements) {
      const Element& element = elements_[index];
      if (may_show(*read.op, element)) continue;
      const bool was_rejected = element.failed_add != nullptr &&
                                !objects::completes_before(*read.op, *element.failed_add);
      const Op* const add =
          was_rejected || element.first_add == nullptr ? element.failed_add : element.first_add;
      const std::string why = add == nullptr ? "it was never added"
                              : was_rejected
                                  ? "its addition was rejected " + history_.end_text(*add)
                                  : "its addition began only " + history_.call_text(*add);
      Violation& out = report_element(object, read, element, "element-never-added",
                                      "has " + to_brief(element.value) + ", although " + why);
      if (add != nullptr) history_.add_evidence(out, *add);
      history_.add_evidence(out, *read.op);
      return true;
    }
    return false;
  }

  // set-full: an element is stable from the invocation of the last read that missed it, and its
  // latency counts from the time at which it became known.
  void measure(const Object& object) {
    if (reads_.empty()) return;
    std::uint64_t last_complete = 0;
    for (const Read& read : reads_) {
      if (object.is_strict || object.is_final(*read.op)) last_complete = read.op->call;
    }
    for (const Element& element : elements_) {
      if (object.is_strict || last_complete == 0 || element.acknowledged == nullptr) continue;
      const bool is_due = element.known->end <= last_complete || element.discarded != kNever;
      if (!is_due) ++never_read_;
    }
    const bool has_violations = !report_.violations.empty();
    std::vector<std::size_t> stable = reads_.back().elements;
    algo::erase_if(stable, [this](std::size_t index) {
      return elements_[index].known == nullptr || elements_[index].discarded != kNever;
    });
    for (auto read = reads_.rbegin(); read != reads_.rend() && !stable.empty(); ++read) {
      mark(*read);
      std::size_t kept = 0;
      for (const std::size_t index : stable) {
        const Element& element = elements_[index];
        if (element.last_marked == read->op) {
          stable[kept++] = index;
          continue;
        }
        const bool is_stale = element.known->end < read->op->call;
        if (is_stale && last_complete != 0 && !object.is_strict && !has_violations) ++stale_;
        latencies_.emplace_back(is_stale ? between(element.known->ended, read->op->called) : 0, 0);
      }
      stable.resize(kept);
    }
    latencies_.resize(latencies_.size() + stable.size());
  }

  // In nanoseconds, from 0 to the largest Duration.
  static std::uint64_t between(MonotonicTime from, MonotonicTime to) {
    if (to <= from) return 0;
    return std::min(kNever / 2, static_cast<std::uint64_t>(to.time_since_epoch().count()) -
                                    static_cast<std::uint64_t>(from.time_since_epoch().count()));
  }

  // Of the current key:
  TreeMap<Datum, std::uint64_t> indices_;
  std::vector<Element> elements_;
  std::vector<Read> reads_;  // successful ones, in order of invocation
  // Of all keys:
  std::vector<Entry> latencies_;
  std::uint64_t stale_ = 0;
  std::uint64_t never_read_ = 0;
  std::uint64_t with_duplicates_ = 0;
};

Report check_sets(const History& history, const Params& params) {
  SetChecker checker(history);
  Report out = checker.run(params);
  checker.summarize(out);
  return out;
}

std::string set_form_problem(const MicroOp& micro_op, bool of_output) {
  const Datum& output = micro_op.output;
  if (!of_output || micro_op.function != "read" || output.is_nil() || output.is_collection()) {
    return {};
  }
  return "a read of a set returns a collection, not " + to_brief(output);
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "set",
     .invariant = "sets-keep-elements",
     .help = "a set holds what was added and not discarded, and nothing else",
     .details =
         "A complete read (see `reads`) must have every element whose addition was acknowledged "
         "before it began, or the code is `element-lost`. A final read must also have every "
         "element that an earlier read had, as in Jepsen's set-full checker. If no read is marked "
         "as final, the final reads are those that began after the last change completed. Without "
         "a successful final read the history does not pass. No read may have an element that was "
         "not added, or whose addition failed (`element-never-added`). An element may be present "
         "or absent once a `discard` of it has begun. The metrics `stable_latency_*_ns` measure "
         "how long after its acknowledgement an element was last missed. The generator adds the "
         "integers from 0 and reads.",
     .functions = {{.name = "add", .help = "input: an element", .changes = true},
                   {.name = "discard", .help = "input: an element", .changes = true},
                   {.name = "read", .help = "output: a collection of all elements, or nil"}},
     .has_final = true,
     .checker_params = {convergence::reads_param()},
     .form_problem = set_form_problem,
     .rank = 45,
     .generate = [](const Params& /*params*/) -> std::unique_ptr<Generator> {
       return std::make_unique<SetGenerator>();
     },
     .check = check_sets});

}  // namespace
}  // namespace rejoin::sim::history::sets
