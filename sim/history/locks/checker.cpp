#include "sim/history/locks/checker.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/history/findings.hpp"
#include "sim/history/linearizability/registers.hpp"

namespace rejoin::sim::history::locks {
namespace {

constexpr std::int64_t kLeaseMaxMs = 1'000'000'000'000;

bool had_no_effect(const Op& op) {
  return op.outcome != Outcome::unknown && !took_effect(op);
}

Datum written_by(const Op& write) {
  const Datum& input = write.micro_ops.front().input;
  return input.is_map() ? member_of(input, "value") : input;
}

struct Hold {
  const Op* acquire = nullptr;
  const Op* renewal = nullptr;  // the operation with which its lease last started
  const Op* release = nullptr;
  const Op* read = nullptr;  // the last one, unless a write has followed it
  Duration lease{};          // zero: none
  Datum token{};
  std::uint64_t depth = 1;  // of a reentrant lock
  // Renewals that timed out, with their leases. Each may take effect at any later time.
  std::vector<std::pair<const Op*, Duration>> pending{};

  [[nodiscard]] bool may_have_expired(MonotonicTime time) const {
    const auto is_over = [&](const std::pair<const Op*, Duration>& each) {
      return each.second != Duration() &&
             time - std::max(each.first->called, renewal->called) >= each.second;
    };
    return is_over({renewal, lease}) || algo::any_of(pending, is_over);
  }
};

struct Update {
  const Op* write = nullptr;
  const Op* read = nullptr;     // on which it is based, if any
  const Op* acquire = nullptr;  // of its hold, if any
  Datum token{};
  bool was_applied = false;  // it was acknowledged, or its value was read
};

class LockCheck {
 public:
  LockCheck(const History& history, const Params& params, const Datum& key,
            checking::Findings& findings)
      : history_(history),
        params_(params),
        findings_(findings),
        key_(checking::key_text(key)),
        name_(key.is_nil() ? "the lock" : "lock " + key_),
        is_exclusive_(params.get<bool>("exclusive") && params.get<bool>("owners")) {}

  void run(const checking::Ops& ops) {
    for (const Op* const op : ops) follow(*op);
    algo::stable_sort(holds_,
                      [](const Hold& a, const Hold& b) { return a.acquire->end < b.acquire->end; });
    for (const Hold& hold : holds_) earlier_.push_back(count_earlier(hold));
    const std::size_t before = findings_.report.violations.size();
    check_updates();
    if (is_exclusive_) check_exclusion();
    check_tokens();
    check_fencing();
    if (!params_.get<bool>("owners")) check_mutex(ops);
    if (findings_.report.violations.size() == before) check_value(ops);
  }

 private:
  struct Owner {
    std::optional<std::size_t> hold{};  // its latest
    std::uint64_t releasable = 0;       // acquires that may have succeeded, less certain releases
    const Op* last = nullptr;
    bool is_named = false;
  };

  // An operation that names no owner continues the last `acquire` of its process.
  Owner& owner_of(const Op& op) {
    const MicroOp& only = op.micro_ops.front();
    const Datum named = member_of(only.input, "owner");
    Owner*& current = by_process_[op.process];
    if (!named.is_nil()) {
      Owner& owner = owners_[{true, named}];
      owner.is_named = true;
      if (only.function == "acquire") current = &owner;
      return owner;
    }
    if (current == nullptr) current = &owners_[{false, Datum::integer(op.process)}];
    return *current;
  }

  void follow(const Op& op) {
    const MicroOp& only = op.micro_ops.front();
    if (only.function == "release" ? op.outcome == Outcome::failed : had_no_effect(op)) return;
    Owner& owner = owner_of(op);
    owner.last = &op;
    if (op.outcome == Outcome::unknown) interrupted_.push_back(&owner);
    Hold* const hold = owner.hold ? &holds_[*owner.hold] : nullptr;
    if (only.function == "acquire") {
      acquire(op, owner, hold);
    } else if (only.function == "release") {
      release(op, owner);
    } else if (only.function == "write") {
      Update update{.write = &op, .token = member_of(only.input, "token")};
      if (hold != nullptr) {
        update.read = std::exchange(hold->read, nullptr);
        update.acquire = hold->acquire;
        if (update.token.is_nil()) update.token = hold->token;
      }
      updates_.push_back(std::move(update));
    } else if (only.function == "renew") {
      renew(op, releaser(owner));
    } else if (took_effect(op)) {
      seen_.insert(only.output);
      if (hold != nullptr && hold->release == nullptr) hold->read = &op;
    }
  }

  void renew(const Op& op, const Owner& owner) {
    if (!owner.hold || holds_[*owner.hold].release != nullptr) {
      // All that its success shows is that the owner held the lock for a moment.
      if (took_effect(op)) holds_.push_back({.acquire = &op, .renewal = &op, .release = &op});
      return;
    }
    Hold& hold = holds_[*owner.hold];
    if (took_effect(op)) {
      hold.renewal = &op;
      hold.lease = lease_of(op, hold.lease);
    } else {
      hold.pending.emplace_back(&op, lease_of(op, {}));
    }
  }

  static Duration lease_of(const Op& op, Duration fallback) {
    const Datum ms = member_of(op.micro_ops.front().input, "lease");
    return ms.is_nil() ? fallback : Duration(std::chrono::milliseconds(ms.as_integer()));
  }

  void acquire(const Op& op, Owner& owner, Hold* last) {
    ++owner.releasable;
    if (!took_effect(op)) return;
    const Datum& output = op.micro_ops.front().output;
    const Datum token = output.is_integer() ? output : Datum();
    if (params_.get<bool>("exclusive") || !token.is_nil()) ++findings_.report.checked;
    if (params_.get<bool>("reentrant") && last != nullptr && last->release == nullptr &&
        (!last->may_have_expired(op.ended) || (!token.is_nil() && token == last->token))) {
      ++last->depth;
      return;
    }
    owner.hold = holds_.size();
    holds_.push_back({.acquire = &op,
                      .renewal = &op,
                      .lease = lease_of(op, params_.get<Duration>("lease")),
                      .token = token});
  }

  // Jepsen gives a client a new process number after a timeout, so a process that has acquired
  // nothing may release the lock of one that timed out.
  Owner& releaser(Owner& owner) {
    if (owner.is_named || owner.releasable != 0 || owner.hold) return owner;
    algo::erase_if(interrupted_, [](const Owner* each) {
      return each->releasable == 0 || each->last->outcome != Outcome::unknown;
    });
    for (Owner* const each : interrupted_) {
      if (each->hold && holds_[*each->hold].release == nullptr) return *each;
    }
    return interrupted_.empty() ? owner : *interrupted_.back();
  }

  void release(const Op& op, Owner& caller) {
    Owner& owner = had_no_effect(op) ? caller : releaser(caller);
    if (owner.hold) {
      Hold& hold = holds_[*owner.hold];
      if (hold.release == nullptr && (--hold.depth == 0 || had_no_effect(op))) hold.release = &op;
    }
    if (!took_effect(op)) return;
    if (owner.releasable != 0) {
      --owner.releasable;
    } else if (is_exclusive_ && history_.place != History::Place::request) {
      findings_.add(op, "release-without-hold", key_,
                    history_.process_text(op) + " released " + name_ + " " + history_.end_text(op) +
                        ", but did not hold it",
                    {holds_.empty() ? nullptr : holds_.back().acquire});
      findings_.note("if any process may release a lock, as in Knossos, pass --set owners=false");
    }
  }

  // The holds that were granted before this one can have ended are a prefix of holds_.
  [[nodiscard]] std::size_t count_earlier(const Hold& hold) const {
    const auto end = std::partition_point(holds_.begin(), holds_.end(), [&](const Hold& other) {
      if (other.acquire->end < hold.acquire->call) return true;
      return is_exclusive_ && !hold.may_have_expired(other.acquire->ended) &&
             (hold.release == nullptr || other.acquire->end < hold.release->call);
    });
    return static_cast<std::size_t>(end - holds_.begin());
  }

  [[nodiscard]] std::string grant_text(const Hold& hold) const {
    return history_.process_text(*hold.acquire) +
           (hold.acquire == hold.release ? " renewed " : " acquired ") + name_ +
           (hold.token.is_nil() ? "" : " with token " + to_edn(hold.token)) + " " +
           history_.end_text(*hold.acquire);
  }

  void check_exclusion() {
    std::vector<std::size_t> longest;  // of the holds up to each one: the last to end
    for (std::size_t i = 0; i < holds_.size(); ++i) {
      longest.push_back(i == 0 || earlier_[i] >= earlier_[longest.back()] ? i : longest.back());
      const std::size_t count = std::min(i, earlier_[i]);
      if (count == 0 || earlier_[longest[count - 1]] <= i) continue;
      const Hold& first = holds_[longest[count - 1]];
      findings_.add(*holds_[i].acquire, "two-holders", key_,
                    grant_text(holds_[i]) + ", while " + history_.process_text(*first.acquire) +
                        " still held it" +
                        (first.lease == Duration()
                             ? ""
                             : " under a lease of " + rejoin::to_text(ParamValue(first.lease))),
                    {first.acquire, first.renewal, first.release});
      if (first.acquire->process == holds_[i].acquire->process) {
        findings_.note("if a holder may acquire its lock again, set the parameter `reentrant`");
      } else if (first.lease == Duration()) {
        findings_.note("if locks expire, set the parameter `lease` to their duration");
      }
    }
  }

  void check_tokens() {
    std::vector<std::size_t> highest;  // of the holds up to each one; nil sorts before any token
    for (std::size_t i = 0; i < holds_.size(); ++i) {
      const bool rises = i == 0 || holds_[i].token > holds_[highest.back()].token;
      highest.push_back(rises ? i : highest.back());
    }
    TreeMap<Datum, std::size_t> first_with;
    for (std::size_t i = 0; i < holds_.size(); ++i) {
      const Hold& hold = holds_[i];
      if (hold.token.is_nil()) continue;
      std::size_t other = first_with.try_emplace(hold.token, i).first->second;
      if (other == i && earlier_[i] != 0) {
        other = highest[earlier_[i] - 1];
        if (earlier_[other] > i) continue;  // they overlap, so neither is the later one
      }
      if (other == i || holds_[other].token < hold.token) continue;
      findings_.add(*hold.acquire, "token-not-increasing", key_,
                    grant_text(hold) + ", but the earlier holder " +
                        history_.process_text(*holds_[other].acquire) + " had token " +
                        to_edn(holds_[other].token),
                    {holds_[other].acquire});
    }
  }

  void check_updates() {
    TreeMap<Datum, std::uint64_t> origins;
    for (const Update& update : updates_) ++origins[written_by(*update.write)];
    ++origins[registers::initial_value(history_, params_)];
    TreeMap<Datum, const Update*> based_on;
    for (Update& update : updates_) {
      const Datum value = written_by(*update.write);
      update.was_applied =
          took_effect(*update.write) || (seen_.contains(value) && origins[value] == 1);
      if (update.read == nullptr || !update.was_applied) continue;
      ++findings_.report.checked;
      const Datum& base = update.read->micro_ops.front().output;
      const Update& first = *based_on.try_emplace(base, &update).first->second;
      if (first.acquire == update.acquire || origins[base] > 1) continue;
      findings_.add(*update.write, "lost-update", key_,
                    "an update under " + name_ +
                        " was lost: " + history_.process_text(*first.write) + " and " +
                        history_.process_text(*update.write) + " both read " + to_brief(base) +
                        ", and replaced it with " + to_brief(written_by(*first.write)) + " and " +
                        to_brief(value),
                    {first.acquire, first.read, first.write, update.acquire, update.read});
    }
  }

  void check_fencing() {
    std::multimap<std::uint64_t, const Update*> running;  // by completion
    const Update* highest = nullptr;
    for (const Update& update : updates_) {
      if (!update.was_applied || update.token.is_nil()) continue;
      while (!running.empty() && running.begin()->first < update.write->call) {
        const Update* const done = running.begin()->second;
        running.erase(running.begin());
        if (highest == nullptr || done->token > highest->token) highest = done;
      }
      if (took_effect(*update.write)) running.emplace(update.write->end, &update);
      if (highest == nullptr || highest->token <= update.token) continue;
      findings_.add(*update.write, "stale-token", key_,
                    "a write of " + history_.process_text(*update.write) + " with token " +
                        to_edn(update.token) + " was accepted " + history_.end_text(*update.write) +
                        ", after a write with token " + to_edn(highest->token),
                    {update.acquire, highest->acquire, highest->write});
    }
  }

  // Knossos's mutex is a register that each operation flips with a compare-and-set.
  void check_mutex(const checking::Ops& ops) {
    History flips = history_.without_operations();
    for (const Op* const op : ops) {
      const std::string& function = op->micro_ops.front().function;
      if ((function != "acquire" && function != "release") || had_no_effect(*op)) continue;
      std::vector<Datum> states{Datum::text("free"), Datum::text("held")};
      if (function == "release") std::swap(states[0], states[1]);
      flips.operations.emplace_back(*op).micro_ops = {
          {.function = "cas", .key = Datum::text(name_), .input = Datum::list(std::move(states))}};
    }
    Params params = params_;
    params.set("initial", std::string("free"));
    Report report = registers::check_values(flips, params);
    for (Violation& each : report.violations) {
      each.code = each.fields["value"] == "free" ? "two-holders" : "release-without-hold";
      each.key = key_;
    }
    merge(std::move(report));
  }

  void check_value(const checking::Ops& ops) {
    History accesses = history_.without_operations();
    for (const Op* const op : ops) {
      const std::string& function = op->micro_ops.front().function;
      if (function != "read" && function != "write") continue;
      Op& access = accesses.operations.emplace_back(*op);
      if (had_no_effect(*op)) access.outcome = Outcome::failed;
      access.micro_ops.front().input = function == "write" ? written_by(*op) : Datum();
    }
    merge(registers::check_values(accesses, params_));
  }

  void merge(Report other) {
    for (Violation& each : other.violations) findings_.report.violations.push_back(std::move(each));
    if (!other.undecided.empty()) findings_.report.undecided = std::move(other.undecided);
  }

  const History& history_;
  const Params& params_;
  checking::Findings& findings_;
  std::string key_;
  std::string name_;
  bool is_exclusive_;
  TreeMap<std::pair<bool, Datum>, Owner> owners_;  // by name (true) or by process (false)
  TreeMap<std::uint32_t, Owner*> by_process_;
  std::vector<Owner*> interrupted_;  // by an operation with an unknown outcome
  std::vector<Hold> holds_;
  std::vector<std::size_t> earlier_;  // by hold: see count_earlier
  std::vector<Update> updates_;
  TreeSet<Datum> seen_;  // by reads
};

std::string input_problem(const MicroOp& micro_op) {
  const Datum& input = micro_op.input;
  const std::string name = "`" + micro_op.function + "`";
  if (!input.is_map()) {
    const bool is_token = input.is_integer() && micro_op.function != "acquire";
    if (input.is_nil() || is_token || micro_op.function == "write") return {};
    return "the input of " + name + " is nil or a map with `owner`, `lease` or `token`, not " +
           to_brief(input) + "; the name of a lock belongs in the key";
  }
  for (std::size_t i = 0; i < input.items().size(); i += 2) {
    std::string member = to_plain(input.items()[i]);
    if (member.starts_with(':')) member.erase(0, 1);
    const Datum& value = input.items()[i + 1];
    if (member == "lease") {
      if (value.is_integer() && value.as_integer() > 0 && value.as_integer() <= kLeaseMaxMs)
        continue;
      return "`lease` is a positive number of milliseconds, not " + to_brief(value);
    }
    if (member == "token") {
      if (value.is_nil() || value.is_integer()) continue;
      return "`token` is an integer, not " + to_brief(value);
    }
    if (member != "owner" && (member != "value" || micro_op.function != "write")) {
      return "the input of " + name + " has the unknown member `" + member + "`";
    }
  }
  const bool lacks_value = micro_op.function == "write" && input.find("value") == nullptr;
  return lacks_value ? "the input of `write` has no `value`" : "";
}

}  // namespace

Datum member_of(const Datum& map, std::string_view name) {
  const Datum* const found = map.is_map() ? map.find(name) : nullptr;
  return found == nullptr ? Datum() : *found;
}

bool took_effect(const Op& op) {
  return op.outcome == Outcome::ok && op.micro_ops.front().output != Datum::boolean(false);
}

std::string form_problem(const MicroOp& micro_op, bool of_output) {
  if (!of_output) return input_problem(micro_op);
  const Datum& output = micro_op.output;
  if (micro_op.function != "acquire" || output.kind() <= Datum::Kind::integer) return {};
  return "`acquire` returns an integer token, nil, true or false, not " + to_brief(output);
}

std::optional<Misfit> history_problem(const History& history) {
  for (std::size_t i = 0; i < history.operations.size() && !history.has_times; ++i) {
    if (member_of(history.operations[i].micro_ops.front().input, "lease").is_nil()) continue;
    return Misfit{.operation = i, .what = "this has a `lease`, but the history has no times"};
  }
  return std::nullopt;
}

Report check_locks(const History& history, const Params& params) {
  checking::Findings findings(history);
  findings.report.why_unchecked = params.get<bool>("exclusive")
                                      ? "no lock was acquired"
                                      : "no holder got a fencing token or completed an update";
  const auto has_lease = [](const Op& op) {
    return !member_of(op.micro_ops.front().input, "lease").is_nil();
  };
  if (!params.get<bool>("owners") && algo::any_of(history.operations, has_lease)) {
    return {.undecided = "leases cannot be checked with `owners: false`"};
  }
  for (const auto& [key, ops] : checking::ops_by_key(history)) {
    LockCheck(history, params, key, findings).run(ops);
  }
  return findings.finish();
}

}  // namespace rejoin::sim::history::locks
