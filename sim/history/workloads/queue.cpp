// Queues, after Jepsen's checkers `queue` (what comes out went in) and `total-queue` (what went in
// comes out).
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/history/findings.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history::queue {
namespace {

using checking::completes_before;
using checking::Ops;

constexpr std::int64_t kKeysMax = 1000;

class QueueGenerator final : public Generator {
 public:
  explicit QueueGenerator(const Params& params) : keys_(params.get<std::int64_t>("key_count")) {}

  std::vector<MicroOp> next(Turn& turn) override {
    const Datum key =
        Datum::integer(static_cast<std::int64_t>(turn.below(static_cast<std::uint64_t>(keys_))));
    if (turn.below(2) == 0) return {{.function = "dequeue", .key = key}};
    return {{.function = "enqueue", .key = key, .input = Datum::integer(++last_value_)}};
  }
  std::vector<MicroOp> next_final(Turn& turn, std::uint64_t done) override {
    std::int64_t& key = draining_[turn.client.value];
    if (done == 0) key = 0;
    if (key >= keys_) return {};
    return {{.function = "dequeue", .key = Datum::integer(key)}};
  }
  void observe(const Op& op) override {
    if (op.is_final && op.outcome == Outcome::ok && op.micro_ops.front().output.is_nil()) {
      ++draining_[op.process];
    }
  }

 private:
  std::int64_t keys_;
  std::int64_t last_value_ = 0;
  TreeMap<std::uint32_t, std::int64_t> draining_;  // by client: its first key that is not empty
};

// All that happened to one value. Jepsen allows a value to be enqueued several times.
struct Element {
  Ops enqueues;  // that did not fail, in order of invocation
  const Op* failed = nullptr;
  Ops dequeues;              // that returned it, in order of completion
  std::size_t position = 0;  // in the list that the first of them returned, if it is a drain
  bool is_lost = false;
};

// The one of two elements that was dequeued first. Null stands for none.
const Element* first_out(const Element* a, const Element* b) {
  if (a == nullptr || b == nullptr) return a == nullptr ? b : a;
  return std::pair(b->dequeues[0]->end, b->position) < std::pair(a->dequeues[0]->end, a->position)
             ? b
             : a;
}

const Datum& value_of(const Op& enqueue) {
  return enqueue.micro_ops.front().input;
}

// One queue: the operations on one key.
class Inspection {
 public:
  Inspection(const History& history, const Params& params, checking::Findings& findings,
             std::string key)
      : history_(history),
        findings_(findings),
        key_(std::move(key)),
        allows_duplicates_(params.get<bool>("allow_duplicates")),
        is_fifo_(params.get<bool>("fifo")) {}

  void check(const Ops& ops) {
    collect(ops);
    for (const auto& [value, element] : elements_) check_origin(value, element);
    check_losses();
    if (is_fifo_) check_order();
  }

  std::uint64_t unchecked = 0;  // elements that may still be in the queue
  bool is_undrained = false;    // One of them was enqueued after the last look at the queue began.
  std::uint64_t excused = 0;    // elements that a dequeue with an unknown outcome may have removed

 private:
  void collect(const Ops& ops) {
    Ops dequeues;
    for (const Op* op : ops) {
      const MicroOp& micro_op = op->micro_ops.front();
      if (micro_op.function != "enqueue") {
        has_final_ = has_final_ || op->is_final;
        if (op->outcome == Outcome::ok) dequeues.push_back(op);
        if (op->outcome != Outcome::unknown) continue;
        if (micro_op.function == "dequeue") {
          unknown_.push_back(op);
        } else if (unknown_drain_ == nullptr) {
          unknown_drain_ = op;
        }
      } else if (op->outcome == Outcome::failed) {
        const Op*& failed = elements_[micro_op.input].failed;
        if (failed == nullptr) failed = op;
      } else {
        elements_[micro_op.input].enqueues.push_back(op);
        enqueues_.push_back(op);
      }
    }
    findings_.report.checked += dequeues.size();
    checking::sort_by_completion(dequeues);
    for (const Op* op : dequeues) {
      const Datum& output = op->micro_ops.front().output;
      const bool is_drain = op->micro_ops.front().function == "drain";
      // During a fault a node may answer "empty" in error, so final dequeues take precedence.
      if (is_drain || (output.is_nil() && (op->is_final || !has_final_))) {
        if (emptied_ == nullptr || op->call >= emptied_->call) emptied_ = op;
      }
      if (output.is_nil()) continue;
      std::size_t position = 0;
      for (const Datum& value : is_drain ? output.items() : std::span(&output, 1)) {
        Element& element = elements_[value];
        if (element.dequeues.empty()) element.position = position;
        element.dequeues.push_back(op);
        if (output.kind() == Datum::Kind::list) ++position;
      }
    }
  }

  // The n-th dequeue of a value needs n enqueues that were invoked before it completed.
  void check_origin(const Datum& value, const Element& element) {
    const Ops& enqueues = element.enqueues;
    for (std::size_t i = 0; i < element.dequeues.size() && (i == 0 || !allows_duplicates_); ++i) {
      const Op& op = *element.dequeues[i];
      if (i < enqueues.size() && !completes_before(op, *enqueues[i])) continue;
      const std::string says = history_.process_text(op) + " dequeued " + to_brief(value) + " " +
                               history_.end_text(op) + ", ";
      if (i > 0) {
        findings_.add(op, "duplicated", key_,
                      says + "but it was already dequeued " +
                          history_.end_text(*element.dequeues[i - 1]) +
                          ", and `allow-duplicates` is not set",
                      {enqueues[i - 1], element.dequeues[i - 1]});
      } else if (!enqueues.empty()) {
        findings_.add(op, "dequeued-early", key_,
                      says + "before it was enqueued " + history_.call_text(*enqueues[0]),
                      {enqueues[0]});
      } else {
        findings_.add(
            op, "unexpected", key_,
            says + (element.failed == nullptr ? "but it was never enqueued"
                    : completes_before(op, *element.failed)
                        ? "before its enqueue began " + history_.call_text(*element.failed)
                        : "but its enqueue failed " + history_.end_text(*element.failed)),
            {element.failed});
      }
      return;
    }
  }

  void check_losses() {
    Ops missing;
    for (const auto& [value, element] : elements_) {
      Ops acknowledged = element.enqueues;
      algo::erase_if(acknowledged, [](const Op* op) { return op->outcome != Outcome::ok; });
      checking::sort_by_completion(acknowledged);
      for (std::size_t i = element.dequeues.size(); i < acknowledged.size(); ++i) {
        if (emptied_ != nullptr && completes_before(*acknowledged[i], *emptied_)) {
          missing.push_back(acknowledged[i]);
        } else {
          ++unchecked;
          is_undrained |=
              emptied_ == nullptr || objects::begins_before(*emptied_, *acknowledged[i]);
        }
      }
    }
    // A dequeue may find nothing in error, but what begins after a drain explains nothing.
    const auto may_explain = [this](const Op* op) {
      return op != nullptr && (emptied_ == nullptr || !completes_before(*emptied_, *op) ||
                               emptied_->micro_ops.front().function != "drain");
    };
    const auto excuses = static_cast<std::size_t>(algo::count_if(unknown_, may_explain));
    if (may_explain(unknown_drain_) || missing.size() <= excuses) {
      excused = missing.size();
      return;
    }
    checking::sort_by_completion(missing);
    const std::string empty = "the queue was empty " + history_.end_text(*emptied_);
    for (const Op* op : missing) {
      elements_[value_of(*op)].is_lost = true;
      if (excuses != 0) continue;
      findings_.add(*emptied_, "lost", key_,
                    "the enqueue of " + to_brief(value_of(*op)) + " was acknowledged " +
                        history_.end_text(*op) + " and " + empty + ", but no dequeue returned it",
                    {op});
    }
    if (excuses == 0) return;
    constexpr std::size_t kShownMax = 5;
    const std::string count = count_text(missing.size(), "acknowledged element");
    missing.resize(std::min(missing.size(), kShownMax));
    findings_.add(*emptied_, "lost", key_,
                  empty + ", but no dequeue returned " + count + ", such as " +
                      to_brief(value_of(*missing[0])) + ", and only " +
                      count_text(excuses, "dequeue") + " had an unknown outcome",
                  missing);
  }

  // For each of `enqueues_`: of the elements enqueued after it, the first one that was dequeued.
  std::vector<const Element*> first_successors() {
    std::vector<const Element*> from(enqueues_.size() + 1);  // the first out of each suffix
    std::vector<const Element*> out(enqueues_.size());
    TreeMap<std::uint32_t, const Element*> of_process;
    for (std::size_t i = enqueues_.size(); i-- > 0;) {
      const Op& op = *enqueues_[i];
      const auto later =
          std::partition_point(enqueues_.begin() + static_cast<std::ptrdiff_t>(i) + 1,
                               enqueues_.end(), [&op](const Op* b) { return b->call <= op.end; });
      out[i] = from[static_cast<std::size_t>(later - enqueues_.begin())];
      // Operations of one process are ordered even within a moment.
      const Element*& own = of_process[op.process];
      if (own != nullptr && completes_before(op, *own->enqueues[0]))
        out[i] = first_out(out[i], own);
      const Element& element = elements_[value_of(op)];
      const Element* const dequeued = element.dequeues.empty() ? nullptr : &element;
      from[i] = first_out(from[i + 1], dequeued);
      own = first_out(own, dequeued);
    }
    return out;
  }

  // Henzinger et al., "Aspect-Oriented Linearizability Proofs": if a was enqueued before b, then b
  // is not dequeued before a.
  void check_order() {
    const auto is_repeated = [this](const Op* op) {
      return elements_[value_of(*op)].enqueues.size() > 1;
    };
    if (algo::erase_if(enqueues_, is_repeated) > 0) {
      findings_.report.partial = "the order of values that were enqueued more than once is unknown";
    }
    const std::vector<const Element*> successors = first_successors();
    std::vector<std::pair<std::uint64_t, std::size_t>> overtaken;  // when, and which enqueue
    for (std::size_t i = 0; i < enqueues_.size(); ++i) {
      const Element& element = elements_[value_of(*enqueues_[i])];
      if (enqueues_[i]->outcome != Outcome::ok || successors[i] == nullptr || element.is_lost) {
        continue;
      }
      const Op& passing = *successors[i]->dequeues[0];
      const auto is_in_time = [&](const Op* op) {
        return op == &passing ? element.position <= successors[i]->position
                              : !completes_before(passing, *op);
      };
      if (algo::none_of(element.dequeues, is_in_time)) {
        overtaken.emplace_back(passing.end, i);
      }
    }
    // Each dequeue with an unknown outcome may have removed one of them: the most urgent first.
    // no ties: each has its own index
    std::sort(overtaken.begin(), overtaken.end());
    std::size_t used = 0;
    for (const auto& [moment, i] : overtaken) {
      const Element& element = elements_[value_of(*enqueues_[i])];
      if (element.dequeues.empty() || allows_duplicates_) {
        if (unknown_drain_ != nullptr && unknown_drain_->call <= moment) continue;
        if (used < unknown_.size() && unknown_[used]->call <= moment) {
          ++used;
          continue;
        }
      }
      const Op& later = *successors[i]->enqueues[0];
      const Op& passing = *successors[i]->dequeues[0];
      findings_.add(
          passing, "out-of-order", key_,
          history_.process_text(passing) + " dequeued " + to_brief(value_of(later)) + " " +
              history_.end_text(passing) + " ahead of " + to_brief(value_of(*enqueues_[i])) +
              ", which was enqueued earlier",
          {enqueues_[i], &later, element.dequeues.empty() ? nullptr : element.dequeues[0]});
    }
  }

  const History& history_;
  checking::Findings& findings_;
  std::string key_;
  bool allows_duplicates_;
  bool is_fifo_;
  bool has_final_ = false;
  TreeMap<Datum, Element> elements_;
  Ops enqueues_;                       // that did not fail, in order of invocation
  Ops unknown_;                        // dequeues, in order of invocation
  const Op* unknown_drain_ = nullptr;  // the first one; it may have removed everything
  const Op* emptied_ = nullptr;        // the last operation that found or left the queue empty
};

Report check_queues(const History& history, const Params& params) {
  checking::Findings findings(history);
  findings.report.why_unchecked = "no dequeue succeeded";
  std::uint64_t unchecked = 0;
  std::uint64_t excused = 0;
  bool is_undrained = false;
  for (const auto& [key, ops] : checking::ops_by_key(history)) {
    Inspection inspection(history, params, findings, checking::key_text(key));
    inspection.check(ops);
    unchecked += inspection.unchecked;
    excused += inspection.excused;
    is_undrained |= inspection.is_undrained;
  }
  const std::string elements = count_text(unchecked, "acknowledged element");
  if (is_undrained && findings.report.checked != 0) {
    findings.report.undecided =
        "a queue was not drained at the end, so " + elements + " may be lost";
  } else if (!is_undrained && unchecked > 0) {
    findings.note(elements + " came too late for the last dequeue to check");
  }
  if (excused > 0) {
    findings.note("dequeues with an unknown outcome may have removed the " +
                  count_text(excused, "element") + " that no dequeue returned");
  }
  return findings.finish();
}

std::string form_problem(const MicroOp& micro_op, bool of_output) {
  if (micro_op.function == "enqueue" && micro_op.input.is_nil()) {
    return "nil cannot be enqueued, because a dequeue returns nil if the queue is empty";
  }
  const Datum& output = micro_op.output;
  if (micro_op.function == "drain" && of_output && !output.is_collection() && !output.is_nil()) {
    return "a drain returns a list or set of elements, not " + to_brief(output);
  }
  return "";
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "queue",
     .invariant = "queues-keep-elements",
     .help = "every acknowledged element is dequeued once, and nothing else is",
     .details =
         "The rules of Jepsen's `queue` and `total-queue` checkers. A dequeued element was "
         "enqueued without failure (`unexpected`), not later than its dequeue (`dequeued-early`), "
         "and as often as it is dequeued (`duplicated`). An acknowledged element is `lost` if no "
         "dequeue returns it and the queue is later drained or found empty; if there are final "
         "dequeues, only they can find it empty. Unlike in Jepsen, each dequeue with an unknown "
         "outcome accounts for one missing element. With `fifo`, an element must not overtake one "
         "that was acknowledged before its own enqueue began (`out-of-order`). The final "
         "operations dequeue until every queue is empty. A history that leaves elements in a queue "
         "does not pass.",
     .functions = {{.name = "enqueue", .help = "key: a queue; input: an element", .changes = true},
                   {.name = "dequeue",
                    .help = "key: a queue; output: the removed element, or nil if it is empty",
                    .changes = true},
                   {.name = "drain",
                    .help = "only in files; key: a queue; output: all of its elements",
                    .changes = true}},
     .has_final = true,
     .checker_params = {param_spec("allow_duplicates", ParamType::flag, "false",
                                   "an element may be dequeued more than once"),
                        param_spec("fifo", ParamType::flag, "false",
                                   "elements must leave in the order in which they were enqueued")},
     .generator_params = {param_spec("key_count", ParamType::integer, "2",
                                     "the number of queues, which are numbered from 0")},
     .params_problem = [](const Params& params) -> std::string {
       const std::int64_t keys = params.get<std::int64_t>("key_count");
       if (keys >= 1 && keys <= kKeysMax) return "";
       return "`key-count` must be from 1 to " + std::to_string(kKeysMax);
     },
     .form_problem = form_problem,
     .rank = 50,
     .generate = [](const Params& params) -> std::unique_ptr<Generator> {
       return std::make_unique<QueueGenerator>(params);
     },
     .check = check_queues,
     .example = "cluster: { system: { handler: python3 node.py } }\n"
                "timeline:\n"
                "  - { workload: { model: queue, operations: 200 } }\n"
                "  - { workload: { model: queue, final: true } }",
     .blind_spot = "the order of elements unless `fifo` is set"});

}  // namespace
}  // namespace rejoin::sim::history::queue
