// Transfers between accounts, after jepsen.tests.bank: every read must show the same total.
#include <algorithm>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/history/convergence/sums.hpp"
#include "sim/history/findings.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history::bank {
namespace {

using checking::Ops;
using convergence::sum_text;
using Money = convergence::Sum;

constexpr std::int64_t kAccountsMax = 1000;

class BankGenerator final : public Generator {
 public:
  explicit BankGenerator(const Params& params)
      : accounts_(static_cast<std::uint64_t>(params.get<std::int64_t>("accounts"))),
        max_transfer_(static_cast<std::uint64_t>(params.get<std::int64_t>("max_transfer"))) {}

  std::vector<MicroOp> next(Turn& turn) override {
    if (turn.below(2) == 0) return {{.function = "read"}};
    const std::uint64_t from = turn.below(accounts_);
    const std::uint64_t to = (from + 1 + turn.below(accounts_ - 1)) % accounts_;
    const std::uint64_t amount = 1 + turn.below(max_transfer_);
    const auto integer = [](std::uint64_t n) {
      return Datum::integer(static_cast<std::int64_t>(n));
    };
    return {{.function = "transfer",
             .input = Datum::map({Datum::text("from"), integer(from), Datum::text("to"),
                                  integer(to), Datum::text("amount"), integer(amount)})}};
  }
  std::vector<MicroOp> next_final(Turn& /*turn*/, std::uint64_t done) override {
    if (done > 0) return {};
    return {{.function = "read"}};
  }

 private:
  std::uint64_t accounts_;
  std::uint64_t max_transfer_;
};

// Accounts and balances alternate.
std::span<const Datum> entries_of(const Op& read) {
  return read.micro_ops.front().output.items();
}

Money total_of(const Op& read) {
  const std::span<const Datum> entries = entries_of(read);
  Money out = 0;
  for (std::size_t i = 1; i < entries.size(); i += 2) out += entries[i].as_integer();
  return out;
}

// If more than half of the reads agree, their total (Boyer and Moore's vote). With any other
// choice the verdict is the same, but correct reads would be blamed.
Money usual_total(const Ops& reads) {
  Money out = 0;
  std::size_t lead = 0;
  for (const Op* read : reads) {
    const Money total = total_of(*read);
    if (lead == 0) out = total;
    lead = total == out ? lead + 1 : lead - 1;
  }
  return out;
}

// The money that has entered and left an account up to a moment.
struct Flow {
  std::uint64_t moment = 0;
  Money in = 0;
  Money out = 0;
};
using Flows = std::vector<Flow>;

Flow flow_before(const Flows& flows, std::uint64_t moment) {
  const auto after = std::partition_point(
      flows.begin(), flows.end(), [moment](const Flow& flow) { return flow.moment < moment; });
  return after == flows.begin() ? Flow{} : *(after - 1);
}

struct Account {
  Money opening = 0;
  Flows invoked;       // by transfers that may have taken effect
  Flows acknowledged;  // by those that did
  Money shown = 0;     // by the read that is being checked
};

// One bank: the operations on one key.
class Audit {
 public:
  Audit(const History& history, const Params& params, checking::Findings& findings, std::string key)
      : history_(history),
        params_(params),
        findings_(findings),
        key_(std::move(key)),
        is_run_(history.place == History::Place::request) {}

  void check(const Ops& ops) {
    Ops reads;
    Ops transfers;  // that may have taken effect
    bool has_transfers = false;
    bool has_tried_final = false;
    for (const Op* op : ops) {
      const MicroOp& micro_op = op->micro_ops.front();
      if (micro_op.function == "read") {
        if (op->outcome == Outcome::ok && !op->direct) reads.push_back(op);
        has_tried_final = has_tried_final || (op->is_final && !op->direct);
        continue;
      }
      for (const char* side : {"from", "to"}) accounts_[to_plain(*micro_op.input.find(side))];
      has_transfers = true;
      const bool declined = micro_op.output == Datum::boolean(false);
      if (op->outcome != Outcome::failed && !declined) transfers.push_back(op);
    }
    // Reads of nil alone would agree with any inferred total.
    const bool needs_balances = !is_run_ && params_.get<std::string>("total") == "auto";
    const auto says_nothing = [needs_balances](const Op* read) {
      return needs_balances && read->micro_ops.front().output.is_nil();
    };
    if (algo::all_of(reads, says_nothing)) return;
    checking::sort_by_completion(reads);
    findings_.report.checked += reads.size();
    open_accounts(reads);
    // A file gives the opening balances only if it has a read before its first transfer.
    const bool starts_with_read =
        transfers.empty() ? has_transfers : checking::completes_before(*reads[0], *transfers[0]);
    const bool knows_opening = is_run_ || starts_with_read;
    record(transfers, &Op::call, &Account::invoked);
    algo::erase_if(transfers, [](const Op* op) { return op->outcome != Outcome::ok; });
    checking::sort_by_completion(transfers);
    record(transfers, &Op::end, &Account::acknowledged);
    bool has_final = false;
    for (const Op* read : reads) {
      has_final = has_final || read->is_final;
      if (check_snapshot(*read) && knows_opening && (is_run_ || read->is_final)) check_flows(*read);
    }
    if (transfers.empty()) return;
    if (has_tried_final && !has_final) {
      findings_.report.undecided = "no final read succeeded";
    } else if (is_run_ ? !has_final : has_final && !knows_opening) {
      findings_.note(std::string("whether acknowledged transfers took effect was not checked: ") +
                     (is_run_ ? "there is no final read" : "no read precedes the first transfer"));
    }
  }

 private:
  void open_accounts(const Ops& reads) {
    const Datum given = Datum::number(params_.get<std::string>("total"));
    total_ = given.is_integer() || is_run_ ? given.as_integer() : usual_total(reads);
    // Without overdrafts, no money could move in a bank that starts empty.
    allows_negative_ = params_.get<bool>("negative_balances") || (is_run_ && total_ == 0);
    if (is_run_) {
      for (std::int64_t i = 0; i < params_.get<std::int64_t>("accounts"); ++i) {
        accounts_[std::to_string(i)].opening = i == 0 ? total_ : 0;
      }
      return;
    }
    if (!given.is_integer()) {
      findings_.note(key_.empty() ? "the total " + sum_text(total_) +
                                        " was inferred from the reads; set `total` to check it"
                                  : "each total was inferred from the reads; set `total` to check");
    }
    const std::span<const Datum> entries = entries_of(*reads.front());
    for (std::size_t i = 0; i < entries.size(); i += 2) {
      accounts_[to_plain(entries[i])].opening = entries[i + 1].as_integer();
    }
  }

  void record(const Ops& transfers, std::uint64_t Op::*moment, Flows Account::*flows) {
    for (const Op* op : transfers) {
      const Datum& input = op->micro_ops.front().input;
      const Money amount = input.find("amount")->as_integer();
      const auto add = [&](std::string_view side, Money change) {
        Flows& all = accounts_[to_plain(*input.find(side))].*flows;
        Flow flow = all.empty() ? Flow{} : all.back();
        flow.moment = op->*moment;
        (change < 0 ? flow.out : flow.in) += change < 0 ? -change : change;
        all.push_back(flow);
      };
      add("from", -amount);
      add("to", amount);
    }
  }

  bool reject(const Op& read, const std::string& code, const std::string& what,
              const std::string& why = "") {
    findings_.add(
        read, code, key_,
        history_.process_text(read) + " read " + what + " " + history_.end_text(read) + why);
    return false;
  }

  // Jepsen's rules in Jepsen's order: a read gets only its first violation.
  bool check_snapshot(const Op& read) {
    const std::span<const Datum> entries = entries_of(read);
    for (std::size_t i = 0; i < entries.size(); i += 2) {
      if (accounts_.contains(to_plain(entries[i]))) continue;
      return reject(read, "unexpected-key", "the unknown account " + to_brief(entries[i]));
    }
    for (std::size_t i = 0; i < entries.size(); i += 2) {
      if (!entries[i + 1].is_nil()) continue;
      return reject(read, "nil-balance", "nil as the balance of account " + to_plain(entries[i]));
    }
    if (const Money total = total_of(read); total != total_) {
      return reject(read, "wrong-total", "balances that add up to " + sum_text(total),
                    ", but the bank holds " + sum_text(total_));
    }
    for (std::size_t i = 0; i < entries.size() && !allows_negative_; i += 2) {
      if (entries[i + 1].as_integer() >= 0) continue;
      return reject(read, "negative-value",
                    "the balance " + to_edn(entries[i + 1]) + " of account " + to_plain(entries[i]),
                    ", and `negative-balances` is not set");
    }
    return true;
  }

  // A snapshot may be stale, so only a final read must include the acknowledged transfers.
  void check_flows(const Op& read) {
    for (auto& [name, account] : accounts_) account.shown = 0;
    const std::span<const Datum> entries = entries_of(read);
    for (std::size_t i = 0; i < entries.size(); i += 2) {
      accounts_[to_plain(entries[i])].shown += entries[i + 1].as_integer();
    }
    for (const auto& [name, account] : accounts_) {
      const Flow possible = flow_before(account.invoked, read.end + 1);
      const Flow certain = read.is_final ? flow_before(account.acknowledged, read.call) : Flow{};
      const Money low = account.opening + certain.in - possible.out;
      const Money high = account.opening + possible.in - certain.out;
      if (account.shown >= low && account.shown <= high) continue;
      reject(read, "wrong-balance",
             std::string(read.is_final ? "the final balance " : "the balance ") +
                 sum_text(account.shown) + " of account " + name,
             ", but its transfers leave it with " + sum_text(low) +
                 (low == high ? "" : " to " + sum_text(high)));
      return;
    }
  }

  const History& history_;
  const Params& params_;
  checking::Findings& findings_;
  std::string key_;
  bool is_run_;
  Money total_ = 0;
  bool allows_negative_ = false;
  TreeMap<std::string, Account> accounts_;  // by `to_plain`, since JSON's keys are texts
};

Report check_bank(const History& history, const Params& params) {
  checking::Findings findings(history);
  findings.report.why_unchecked = "no read of the balances succeeded";
  for (const auto& [key, ops] : checking::ops_by_key(history)) {
    Audit(history, params, findings, checking::key_text(key)).check(ops);
  }
  return checking::vacuous_if_unread(history, findings.finish());
}

std::string form_problem(const MicroOp& micro_op, bool of_output) {
  if (micro_op.function == "transfer") {
    const Datum& input = micro_op.input;
    const Datum* const amount = input.find("amount");
    const bool fits = input.find("from") != nullptr && input.find("to") != nullptr &&
                      amount != nullptr && amount->is_integer();
    return fits ? ""
                : "a transfer needs `from`, `to` and an integer `amount`, but has " +
                      to_brief(input);
  }
  if (!of_output) return "";
  const std::span<const Datum> entries = micro_op.output.items();
  bool fits = micro_op.output.is_map() || micro_op.output.is_nil();
  for (std::size_t i = 1; i < entries.size() && fits; i += 2) {
    fits = entries[i].is_integer() || entries[i].is_nil();
  }
  return fits ? ""
              : "a read of a bank returns a map from accounts to 64-bit integers, not " +
                    to_brief(micro_op.output);
}

std::string params_problem(const Params& params) {
  const std::string& total = params.get<std::string>("total");
  if (total != "auto" && !Datum::number(total).is_integer()) {
    return "`total` must be `auto` or a 64-bit integer";
  }
  const std::int64_t accounts = params.get<std::int64_t>("accounts");
  if (accounts < 2 || accounts > kAccountsMax) {
    return "`accounts` must be from 2 to " + std::to_string(kAccountsMax);
  }
  return params.get<std::int64_t>("max_transfer") < 1 ? "`max-transfer` must be at least 1" : "";
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "bank",
     .invariant = "balances-add-up",
     .help = "transfers between accounts never change the total that a read shows",
     .details =
         "The rules of jepsen.tests.bank: a read has only known accounts (`unexpected-key`), no "
         "nil balance (`nil-balance`), the right total (`wrong-total`) and no negative balance "
         "(`negative-value`). A run needs no setup: every account starts at 0 and may go "
         "negative. If `total` is not 0, account 0 must start with it, and the system declines "
         "overdrafts unless `negative-balances` is set. In a file, the known accounts are those "
         "of the first read and of the transfers. Reads may be stale, but a balance must be "
         "within reach of the transfers that did not fail, and a final read must include those "
         "that were acknowledged (`wrong-balance`). In a file, this last rule applies only to "
         "final reads, and needs a read before the first transfer.",
     .functions = {{.name = "transfer",
                    .help = "input: {from, to, amount}, where a new account holds 0; output: "
                            "nil, or false if it was declined",
                    .changes = true,
                    .may_decline = true},
                   {.name = "read",
                    .help = "output: a map from account to balance, which may omit those at 0"}},
     .has_final = true,
     .checker_params = {param_spec("total", ParamType::text, "auto",
                                   "the sum of all balances; `auto` is 0 in a run, and is "
                                   "inferred from the reads of a file"),
                        param_spec("negative_balances", ParamType::flag, "false",
                                   "allow negative balances, as a run with the total 0 always "
                                   "does")},
     .generator_params = {param_spec("accounts", ParamType::integer, "8",
                                     "the number of accounts, which are numbered from 0"),
                          param_spec("max_transfer", ParamType::integer, "5",
                                     "the largest amount of a transfer")},
     .params_problem = params_problem,
     .form_problem = form_problem,
     .rank = 50,
     .generate = [](const Params& params) -> std::unique_ptr<Generator> {
       return std::make_unique<BankGenerator>(params);
     },
     .check = check_bank,
     .example = "cluster: { system: { handler: python3 node.py } }\n"
                "timeline:\n"
                "  - { workload: { model: bank, operations: 200 } }",
     .blind_spot = "stale reads before the final ones, if their balances are possible and add up"});

}  // namespace
}  // namespace rejoin::sim::history::bank
