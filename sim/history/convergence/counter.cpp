// Counters: Jepsen's counter checker, and Maelstrom's g-counter and pn-counter workloads.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/history/convergence/final_reads.hpp"
#include "sim/history/convergence/sums.hpp"

namespace rejoin::sim::history::counters {
namespace {

using convergence::is_read;
using convergence::Object;
using convergence::Sum;
using convergence::sum_text;

constexpr std::int64_t kDeltaMax = 1'000'000'000;
constexpr std::size_t kIncrementsShownMax = 6;

// A text, because an integer parameter has no sign.
Datum delta_param(const Params& params, std::string_view name) {
  return Datum::number(params.get<std::string>(name));
}

std::string counter_params_problem(const Params& params) {
  const Datum least = delta_param(params, "min_delta");
  const Datum most = delta_param(params, "max_delta");
  for (const Datum& delta : {least, most}) {
    if (delta.is_integer() && delta.as_integer() >= -kDeltaMax && delta.as_integer() <= kDeltaMax)
      continue;
    return "`min-delta` and `max-delta` must be integers from " + grouped(-kDeltaMax) + " to " +
           grouped(kDeltaMax);
  }
  if (least > most) return "`min-delta` must not be greater than `max-delta`";
  if (least == most && most.as_integer() == 0) return "a counter needs a delta other than 0";
  return {};
}

class CounterGenerator final : public convergence::FinalReadGenerator {
 public:
  explicit CounterGenerator(const Params& params)
      : least_(delta_param(params, "min_delta").as_integer()),
        choices_(static_cast<std::uint64_t>(delta_param(params, "max_delta").as_integer() - least_ +
                                            1)) {}

  std::vector<MicroOp> next(Turn& turn) override {
    if (turn.below(2) == 0) return {{.function = "read"}};
    return {{.function = "increment",
             .input = Datum::integer(least_ + static_cast<std::int64_t>(turn.below(choices_)))}};
  }

 private:
  std::int64_t least_;
  std::uint64_t choices_;
};

std::int64_t delta_of(const Op& increment) {
  return increment.micro_ops.front().input.as_integer();
}

// Of some increments.
struct Totals {
  Sum positive = 0;
  Sum negative = 0;
  std::size_t count = 0;
  std::uint64_t moment = 0;  // of the last one

  void add(const Op& increment, std::uint64_t at) {
    (delta_of(increment) > 0 ? positive : negative) += delta_of(increment);
    ++count;
    moment = at;
  }
};

// Running totals, in order of their moments. The first ones are empty.
class Ledger {
 public:
  void add(const Op& increment, std::uint64_t at) {
    totals_.push_back(totals_.back());
    totals_.back().add(increment, at);
  }
  [[nodiscard]] const Totals& until(std::uint64_t moment) const {
    return *std::prev(
        std::partition_point(totals_.begin() + 1, totals_.end(),
                             [moment](const Totals& each) { return each.moment <= moment; }));
  }

 private:
  std::vector<Totals> totals_ = std::vector<Totals>(1);
};

class CounterChecker final : public convergence::Checker {
 public:
  CounterChecker(const History& history, std::uint64_t budget)
      : Checker(history, "counter"), budget_per_key_(budget) {}

 private:
  // The increments that a read may have seen, and those of them that it must have seen.
  struct View {
    Totals invoked;
    Totals required{};
    bool has_own = false;  // `required` has increments that ended at the moment of its invocation
    [[nodiscard]] Sum least() const { return invoked.negative + required.positive; }
    [[nodiscard]] Sum most() const { return invoked.positive + required.negative; }
  };

  bool check(const Object& object) override {
    increments_.clear();
    sums_.reset();
    budget_ = budget_per_key_;
    has_listed_ = false;
    Ledger invoked;
    std::vector<std::pair<std::uint64_t, std::uint64_t>> ends;  // a moment and an index
    for (const Op* const op : object.operations) {
      if (is_read(*op) || op->outcome == Outcome::failed) continue;
      if (op->outcome == Outcome::ok) ends.emplace_back(op->end, increments_.size());
      increments_.push_back(op);
      invoked.add(*op, op->call);
    }
    algo::stable_sort(ends);
    Ledger acknowledged;
    for (const auto& [moment, index] : ends) {
      acknowledged.add(*increments_[static_cast<std::size_t>(index)], moment);
    }
    // By process: its increments that ended at the moment of its latest one.
    TreeMap<std::uint32_t, Totals> just_acknowledged;
    for (const Op* const op : object.operations) {
      if (op->outcome != Outcome::ok) continue;
      Totals& own = just_acknowledged[op->process];
      if (!is_read(*op)) {
        if (own.moment < op->end) own = {};
        if (own.moment <= op->end) own.add(*op, op->end);
        continue;
      }
      if (!may_report(*op)) continue;
      View view{.invoked = invoked.until(op->end)};
      if (object.is_strict || object.is_final(*op)) {
        view.required = acknowledged.until(op->call - 1);
        if (own.moment == op->call) {
          view.required.positive += own.positive;
          view.required.negative += own.negative;
          view.required.count += own.count;
          view.has_own = true;
        }
      }
      check_read(object, *op, view);
    }
    return object.is_strict ? !increments_.empty() : !ends.empty();
  }

  void check_read(const Object& object, const Op& read, const View& view) {
    const Datum& output = read.micro_ops.front().output;
    if (!output.is_nil() && !output.is_integer())
      return report_sum(object, read, view, "a counter holds a number");
    const Sum value = output.as_integer();
    if (value == view.least() || value == view.most()) return;
    const std::string bounds =
        "between " + sum_text(view.least()) + " and " + sum_text(view.most());
    if (value < view.least() || value > view.most()) {
      report_sum(object, read, view,
                 "the increments that it could have seen add up to " +
                     (view.least() == view.most() ? sum_text(view.least()) : bounds));
      return;
    }
    if (!object.is_final(read)) return;
    const Sum certain = view.required.positive + view.required.negative;
    const convergence::SubsetSums* const sums = optional_sums(read, view);
    if (sums != nullptr && sums->contains(value - certain)) return;
    const std::string optional = count_text(view.invoked.count - view.required.count, "increment");
    if (sums != nullptr && sums->is_complete()) {
      report_sum(object, read, view,
                 "the acknowledged increments add up to " + sum_text(certain) +
                     ", and the difference is no combination of the " + optional +
                     " that may have happened");
    } else if (report_.undecided.empty() && (object.by_marks || !object.is_strict)) {
      report_.undecided = "listing the possible sums of " + object.name + ", with " + optional +
                          " that may have happened, takes more than `max-steps` steps";
    }
  }

  // Final reads usually see the same increments, and then share the result. Null: over budget.
  const convergence::SubsetSums* optional_sums(const Op& read, const View& view) {
    const std::pair counts(view.invoked.count, view.required.count);
    if (sums_ && counts == counts_ && !view.has_own) return &*sums_;
    // The first pass over the increments is linear in the history, and free.
    if (std::exchange(has_listed_, true)) {
      if (budget_ < view.invoked.count) return nullptr;
      budget_ -= view.invoked.count;
    }
    std::vector<std::int64_t> deltas;
    for (std::size_t i = 0; i < view.invoked.count; ++i) {
      const Op& increment = *increments_[i];
      const bool is_required =
          objects::precedes(increment, read) && (view.has_own || increment.end < read.call);
      if (!is_required) deltas.push_back(delta_of(increment));
    }
    counts_ = counts;
    if (view.has_own)
      counts_ = decltype(counts_)();  // another process has other increments behind it
    return &sums_.emplace(deltas, budget_);
  }

  void report_sum(const Object& object, const Op& read, const View& view, const std::string& why) {
    const Datum& output = read.micro_ops.front().output;
    Violation& out = report(object, read, "wrong-sum",
                            (output.is_nil() ? "nothing" : to_plain(output)) + ", but " + why);
    out.fields["result"] = output.is_nil() ? "not-found" : "value";
    if (!output.is_nil()) out.fields["value"] = to_plain(output);
    out.fields["least"] = sum_text(view.least());
    out.fields["most"] = sum_text(view.most());
    const std::size_t hidden =
        view.invoked.count - std::min(view.invoked.count, kIncrementsShownMax);
    if (hidden != 0) add_note(out, "not shown: " + count_text(hidden, "earlier increment"));
    for (std::size_t i = hidden; i < view.invoked.count; ++i) {
      history_.add_evidence(out, *increments_[i]);
    }
    history_.add_evidence(out, read);
  }

  std::uint64_t budget_per_key_;
  // Of the current key:
  std::uint64_t budget_ = 0;
  bool has_listed_ = false;
  objects::Operations increments_;  // that did not fail
  std::optional<convergence::SubsetSums> sums_;
  std::pair<std::size_t, std::size_t> counts_;  // of the View for which `sums_` was computed
};

std::string counter_form_problem(const MicroOp& micro_op, bool of_output) {
  if (micro_op.function == "read") {
    if (!of_output || micro_op.output.is_nil() || micro_op.output.is_integer()) return {};
    return "a read of a counter returns a 64-bit integer, not " + to_brief(micro_op.output);
  }
  if (of_output || micro_op.input.is_integer()) return {};
  return "the delta of a counter is a 64-bit integer, not " + to_brief(micro_op.input);
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "counter",
     .invariant = "counters-add-up",
     .help = "a counter equals the sum of its increments: none is lost or counted twice",
     .details =
         "Every read must lie between the lowest and the highest possible sum. A complete read "
         "(see `reads`) includes every increment that was acknowledged before it began. Other "
         "increments may or may not be included, unless they failed. A final read must be exactly "
         "one of the possible sums, as in Maelstrom's pn-counter. If no read is marked as final, "
         "the final reads are those that began after the last increment completed. Without a "
         "successful final read the history does not pass. The code is `wrong-sum`.",
     .functions = {{.name = "increment",
                    .help = "input: an integer, which may be negative",
                    .changes = true},
                   {.name = "read", .help = "output: an integer, or nil for 0"}},
     .has_final = true,
     .checker_params =
         {convergence::reads_param(),
          param_spec("max_steps", ParamType::integer, "4000000",
                     "limit of the search for possible sums; beyond it the result is unknown")},
     .generator_params = {param_spec("min_delta", ParamType::text, "-5", "the lowest increment"),
                          param_spec("max_delta", ParamType::text, "4", "the highest increment")},
     .params_problem = counter_params_problem,
     .form_problem = counter_form_problem,
     .rank = 40,
     .generate = [](const Params& params) -> std::unique_ptr<Generator> {
       return std::make_unique<CounterGenerator>(params);
     },
     .check =
         [](const History& history, const Params& params) {
           const auto budget = static_cast<std::uint64_t>(params.get<std::int64_t>("max_steps"));
           return CounterChecker(history, budget).run(params);
         }});

}  // namespace
}  // namespace rejoin::sim::history::counters
