// Atomic reads and writes of several registers: Knossos's multi-register. Unlike in rw-register,
// values may repeat.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/history/findings.hpp"
#include "sim/history/linearizability/multi_search.hpp"
#include "sim/history/linearizability/registers.hpp"
#include "sim/history/transactions/accesses.hpp"
#include "sim/history/transactions/checker.hpp"

namespace rejoin::sim::history::multi_register {
namespace {

using transactions::size_of;

// Each transaction reads or writes a subset of the current group of keys.
class GroupGenerator final : public Generator {
 public:
  explicit GroupGenerator(const Params& params)
      : keys_(params.get<std::int64_t>("key_count")),
        per_group_(params.get<std::int64_t>("ops_per_group")) {}

  std::vector<MicroOp> next(Turn& turn) override {
    const std::int64_t first = operations_++ / per_group_ * keys_;
    const bool writes = turn.below(2) == 0;
    const std::uint64_t subset = 1 + turn.below((std::uint64_t{1} << keys_) - 1);
    std::vector<MicroOp> out;
    for (std::int64_t i = 0; i < keys_; ++i) {
      if ((subset >> i & 1U) == 0) continue;
      out.push_back({.function = writes ? "write" : "read",
                     .key = Datum::integer(first + i),
                     .input = writes ? Datum::integer(operations_) : Datum()});
    }
    return out;
  }

 private:
  std::int64_t keys_;
  std::int64_t per_group_;
  std::int64_t operations_ = 0;
};

// Groups of transactions that share no key are independent objects.
TreeMap<std::uint32_t, checking::Ops> groups_of(const History& history) {
  TreeMap<Datum, std::uint32_t> numbers;
  const auto number_of = [&numbers](const MicroOp& each) {
    return numbers.try_emplace(each.key, size_of(numbers)).first->second;
  };
  checking::Ops ops;
  std::vector<transactions::Arc> arcs;
  for (const Op& op : history.operations) {
    if (op.outcome == Outcome::failed || op.micro_ops.empty()) continue;
    ops.push_back(&op);
    std::uint32_t previous = number_of(op.micro_ops.back());
    for (const MicroOp& each : op.micro_ops) {
      arcs.push_back({previous, number_of(each)});
      previous = arcs.back().to;
    }
  }
  const auto component = transactions::Digraph(size_of(numbers), arcs).components();
  TreeMap<std::uint32_t, checking::Ops> out;
  for (const Op* const op : ops) out[component[number_of(op->micro_ops.front())]].push_back(op);
  return out;
}

class GroupCheck {
 public:
  GroupCheck(const History& history, const Params& params, const checking::Ops& ops,
             checking::Findings& findings)
      : history_(history),
        ops_(ops),
        findings_(findings),
        initial_(registers::initial_value(history, params)),
        limits_{.cache_words_max = params.get<Size>("memory").bytes / 8} {}

  void run() {
    for (const Op* const op : ops_) {
      for (const MicroOp& each : op->micro_ops) {
        if (keys_.try_emplace(each.key, size_of(keys_)).second) cell_of(each.key, initial_);
      }
    }
    if (!algo::all_of(ops_, [this](const Op* op) { return add_call(*op); })) return;
    group_.keys = size_of(keys_);
    group_.values = size_of(values_);
    Linearization found = linearize_all(
        group_, {std::min(limits_.cache_words_max, brief_limits(ops_.size()).cache_words_max)});
    if (found.verdict == Linearizability::undecided) {
      if (decide_by_dependencies()) return;
      found = linearize_all(group_, limits_);
    }
    if (found.verdict == Linearizability::not_linearizable) explain();
    if (found.verdict != Linearizability::undecided) return;
    findings_.report.undecided =
        undecided_text("the group of key " + to_plain(keys_.begin()->first), ops_.size(), found);
  }

 private:
  MultiCall::Cell cell_of(const Datum& key, const Datum& value) {
    const std::pair entry(keys_.at(key), objects::comparable(history_, value));
    return {entry.first, values_.try_emplace(entry, size_of(values_)).first->second};
  }

  // False if the transaction contradicts itself.
  bool add_call(const Op& op) {
    MultiCall call{.invoked = op.call};
    TreeMap<std::uint32_t, std::uint32_t> written;
    bool reads = false;
    for (const MicroOp& each : op.micro_ops) {
      const bool is_write = each.function == "write";
      if (!is_write && op.outcome != Outcome::ok) continue;
      reads = reads || !is_write;
      const MultiCall::Cell cell = cell_of(each.key, is_write ? each.input : each.output);
      if (is_write) {
        written[cell.key] = cell.value;
      } else if (!written.contains(cell.key)) {
        call.finds.push_back(cell);
      } else if (written[cell.key] != cell.value) {
        findings_.add(op, "unexplained-read", to_plain(each.key),
                      "Not linearizable: " + history_.name_of(op) + " read key " +
                          to_plain(each.key) + " as " + to_brief(each.output) +
                          ", but had just written another value");
        return false;
      }
    }
    for (const auto& [key, value] : written) call.leaves.push_back({key, value});
    const auto before = last_call_.find(op.process);
    if (before != last_call_.end() && objects::precedes(*ops_[before->second], op)) {
      call.after = before->second;
    }
    if (op.outcome == Outcome::ok) {
      call.returned = op.end;
      last_call_[op.process] = group_.calls.size();
    }
    if (reads) ++findings_.report.checked;
    group_.calls.push_back(std::move(call));
    return true;
  }

  // With unique values this is strict serializability, whose check copes with many more clients.
  bool decide_by_dependencies() {
    History unique = history_.without_operations();
    for (const Op* const op : ops_) {
      for (MicroOp& each : unique.operations.emplace_back(*op).micro_ops) {
        each.input = objects::comparable(history_, each.input);
        each.output = objects::comparable(history_, each.output);
        if (!initial_.is_nil() || (each.function == "write" && each.input.is_nil())) return false;
      }
    }
    if (transactions::repeated_write(unique)) return false;
    Report report = transactions::check_registers(
        unique, transactions::parse_models("strict-serializable").value(), {});
    if (report.violations.empty()) return report.partial.empty() && report.undecided.empty();
    report.violations.front().code = "unexplained-read";
    findings_.report.violations.push_back(std::move(report.violations.front()));
    return true;
  }

  // Adds the latest write of the value that was read, and the latest acknowledged write of its key.
  void add_writers(const Op& reader, MultiCall::Cell read, checking::Ops& out) const {
    const Op* source = nullptr;
    const Op* latest = nullptr;
    for (std::size_t i = 0; i < ops_.size() && ops_[i]->call <= reader.end; ++i) {
      for (const MultiCall::Cell& cell : group_.calls[i].leaves) {
        if (cell.value == read.value) source = ops_[i];
        if (cell.key == read.key && objects::precedes(*ops_[i], reader)) latest = ops_[i];
      }
    }
    out.insert(out.end(), {source, latest});
  }

  // Whether no transaction, not even a failed one, had begun to write the value that was read.
  [[nodiscard]] bool is_unwritten(const Op& reader, const MicroOp& read) const {
    const Datum value = objects::comparable(history_, read.output);
    const auto writes_it = [&](const MicroOp& each) {
      return each.function == "write" && each.key == read.key &&
             objects::comparable(history_, each.input) == value;
    };
    return !value.is_nil() && value != initial_ &&
           algo::none_of(history_.operations, [&](const Op& op) {
             return !objects::completes_before(reader, op) && algo::any_of(op.micro_ops, writes_it);
           });
  }

  void explain() {
    constexpr std::size_t kReadersShownMax = 10;
    const std::vector<std::size_t> readers = conflicting_readers(group_, limits_);
    const Op& last = *ops_[readers.back()];
    checking::Ops evidence;
    for (const std::size_t i :
         std::span(readers).last(std::min(readers.size(), kReadersShownMax))) {
      evidence.push_back(ops_[i]);
      for (const MultiCall::Cell& read : group_.calls[i].finds)
        add_writers(*ops_[i], read, evidence);
    }
    Violation* const violation = findings_.add(
        last, "unexplained-read", to_plain(last.micro_ops.front().key),
        "Not linearizable: no order of the transactions explains the reads of " +
            history_.name_of(last) + " (" + to_text(last) + ")" +
            (readers.size() == 1 ? ""
                                 : " together with those of " +
                                       count_text(readers.size() - 1, "earlier transaction")),
        std::move(evidence));
    for (const MicroOp& read : last.micro_ops) {
      if (violation == nullptr || read.function == "write" || !is_unwritten(last, read)) continue;
      return add_note(*violation, registers::initial_value_hint(history_, read.output));
    }
  }

  const History& history_;
  const checking::Ops& ops_;  // one for each call
  checking::Findings& findings_;
  Datum initial_;
  SearchLimits limits_;
  MultiHistory group_;
  TreeMap<Datum, std::uint32_t> keys_;
  TreeMap<std::pair<std::uint32_t, Datum>, std::uint32_t> values_;
  TreeMap<std::uint32_t, std::size_t> last_call_;  // by process
};

Report check_groups(const History& history, const Params& params) {
  checking::Findings findings(history);
  findings.report.why_unchecked = "no transaction with a read succeeded";
  for (const auto& [group, ops] : groups_of(history))
    GroupCheck(history, params, ops, findings).run();
  algo::stable_sort(findings.report.violations, {}, &Violation::at);
  return checking::vacuous_if_unread(history, findings.finish());
}

std::string params_problem(const Params& params) {
  const std::int64_t keys = params.get<std::int64_t>("key_count");
  if (keys < 1 || keys > 32) return "`key-count` must be from 1 to 32";
  const auto& initial = params.get<std::string>("initial");
  if (initial.starts_with('{') || initial == registers::kUnknownInitial) {
    return "`initial` is one value for all keys; for different values, start with a write";
  }
  return params.get<std::int64_t>("ops_per_group") < 2 ? "`ops-per-group` must be at least 2" : "";
}

std::string form_problem(const MicroOp& micro_op, bool /*of_output*/) {
  return micro_op.key.is_nil() ? "each read and write needs a key, as in [[:r 1 nil] [:w 2 5]]"
                               : "";
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "multi-register",
     .invariant = "linearizable",
     .help = "transactions that read and write several registers are linearizable",
     .details = "The transactions must have an order that respects real time, in which every read "
                "returns the latest value of its key. Otherwise the code is `unexplained-read`. "
                "Unlike in `rw-register`, values may repeat. This model is never inferred. The "
                "generator reads or writes a subset of a group of keys.",
     .functions = {registers::kRead, registers::kWrite},
     .has_transactions = true,
     .checker_params = registers::checker_params(),
     .generator_params = {param_spec("key_count", ParamType::integer, "3", "keys in a group"),
                          param_spec("ops_per_group", ParamType::integer, "128",
                                     "replace the group after this many transactions")},
     .params_problem = params_problem,
     .form_problem = form_problem,
     .rank = kRankOnRequest,
     .generate = [](const Params& params) -> std::unique_ptr<Generator> {
       return std::make_unique<GroupGenerator>(params);
     },
     .check = check_groups});

}  // namespace
}  // namespace rejoin::sim::history::multi_register
