// Locks, with optional leases, fencing tokens and a value that each lock protects.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/history/linearizability/registers.hpp"
#include "sim/history/locks/checker.hpp"

namespace rejoin::sim::history::lock {
namespace {

// A client advances only when it sees a result, so shrinking can drop any operation.
class LockGenerator final : public Generator {
 public:
  explicit LockGenerator(const Params& params)
      : locks_(static_cast<std::uint64_t>(params.get<std::int64_t>("key_count"))),
        lease_ms_(params.get<Duration>("lease") / std::chrono::milliseconds(1)) {
    const bool updates = params.get<bool>("updates");
    if (updates) steps_.emplace_back("read");
    steps_.insert(steps_.end(), static_cast<std::size_t>(params.get<std::int64_t>("renewals")),
                  "renew");
    if (updates) steps_.emplace_back("write");
    steps_.emplace_back("release");
  }

  std::vector<MicroOp> next(Turn& turn) override {
    const Datum unique = Datum::integer(++operations_);
    const auto holder = holders_.find(turn.client.value);
    MicroOp out{.function = "acquire"};
    std::vector<Datum> input{Datum::text("owner"), unique};
    if (holder == holders_.end()) {
      out.key = Datum::integer(static_cast<std::int64_t>(turn.below(locks_)));
    } else {
      const Holder& state = holder->second;
      out = {.function = steps_[state.step], .key = state.key};
      input = {Datum::text("owner"), state.owner, Datum::text("token"), state.token};
    }
    if (lease_ms_ != 0 && (out.function == "acquire" || out.function == "renew")) {
      input.insert(input.end(), {Datum::text("lease"), Datum::integer(lease_ms_)});
    }
    if (out.function == "write") input.insert(input.end(), {Datum::text("value"), unique});
    out.input = Datum::map(std::move(input));
    return {std::move(out)};
  }

  void observe(const Op& op) override {
    const MicroOp& only = op.micro_ops.front();
    const Datum owner = locks::member_of(only.input, "owner");
    const bool succeeded = locks::took_effect(op);
    const std::size_t release = steps_.size() - 1;
    if (only.function == "acquire") {
      // After a timeout the client may have the lock, so it releases it.
      if (!succeeded && op.outcome != Outcome::unknown) return;
      holders_.try_emplace(op.process,
                           Holder{.key = only.key,
                                  .owner = owner,
                                  .token = only.output.is_integer() ? only.output : Datum(),
                                  .step = succeeded ? 0 : release,
                                  .renewed = op.ended});
      return;
    }
    const auto holder = holders_.find(op.process);
    if (holder == holders_.end() || holder->second.owner != owner) return;
    Holder& state = holder->second;
    if (only.function != steps_[state.step]) return;
    if (only.function == "renew") state.renewed = op.ended;
    // A release is repeated until it is answered or the lease has expired.
    if (state.step != release) {
      state.step = succeeded ? state.step + 1 : release;
    } else if (op.outcome == Outcome::ok ||
               (lease_ms_ != 0 &&
                op.ended - state.renewed > std::chrono::milliseconds(lease_ms_))) {
      holders_.erase(holder);
    }
  }

 private:
  struct Holder {
    Datum key;
    Datum owner;
    Datum token;
    std::size_t step = 0;
    MonotonicTime renewed{};  // the latest time at which its lease can have started
  };

  std::uint64_t locks_;
  std::int64_t lease_ms_;
  std::vector<std::string> steps_;          // the functions that follow `acquire`
  TreeMap<std::uint32_t, Holder> holders_;  // by client
  std::int64_t operations_ = 0;
};

std::vector<ParamSpec> checker_params() {
  std::vector<ParamSpec> out = {
      param_spec("lease", ParamType::duration, "0s",
                 "a lock may expire this long after `acquire` or `renew` was invoked; 0s: never"),
      param_spec("exclusive", ParamType::flag, "true",
                 "forbid two holders at a time; false: check only tokens and the protected value"),
      param_spec("reentrant", ParamType::flag, "false",
                 "a holder may acquire its lock again, and must release it as often"),
      param_spec("owners", ParamType::flag, "true",
                 "only the holder may release a lock; false: anyone may, as in Knossos's mutex")};
  for (ParamSpec& each : registers::checker_params()) out.push_back(std::move(each));
  return out;
}

std::string params_problem(const Params& params) {
  constexpr std::int64_t kRenewalsMax = 1'000;
  const Duration lease = params.get<Duration>("lease");
  if (params.get<std::int64_t>("key_count") < 1) return "`key-count` must be at least 1";
  if (params.get<std::int64_t>("renewals") > kRenewalsMax) return "`renewals` must be at most 1000";
  if (params.get<std::string>("initial") == registers::kUnknownInitial)
    return "`initial` is one value for all locks; for different values, start with a write";
  if (lease % std::chrono::milliseconds(1) != Duration() || lease > std::chrono::hours(24 * 365)) {
    return "`lease` must be a whole number of milliseconds, and at most 365d";
  }
  if (!params.get<bool>("owners") &&
      (lease != Duration() || params.get<bool>("reentrant") || !params.get<bool>("exclusive"))) {
    return "`owners: false` cannot be combined with `lease`, `reentrant` or `exclusive: false`";
  }
  return {};
}

constexpr Function of_holder(std::string_view name, std::string_view help) {
  return {.name = name,
          .help = help,
          .changes = name != "read",
          .may_decline = true,
          .may_ignore_input = true,
          .returns_token = name == "acquire"};
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "lock",
     .invariant = "locks-exclude",
     .help = "a lock has one holder at a time, and no update under it is lost",
     .details =
         "Each key is a lock. A client holds it from a successful `acquire` until it invokes a "
         "`release` that does not fail, or until its lease may have expired. Codes: `two-holders`, "
         "`release-without-hold` (in files), `token-not-increasing` (a fencing token is not above "
         "those of earlier holders), `stale-token` (a write was accepted after one with a higher "
         "token) and `lost-update` (two holders read one value, and both replaced it). The "
         "protected value must also obey the model `register`. An `acquire` may always be "
         "declined. Each client acquires a lock, reads, renews and writes if the parameters say "
         "so, and releases it. `owner` is a new integer for each `acquire`, `lease` is in "
         "milliseconds and present only if set, and `token` is the output of `acquire`, or nil.",
     .functions = {of_holder("acquire",
                             "input: {owner, lease}; output: an integer fencing token, nil or "
                             "true if granted, false if not"),
                   of_holder("release", "input: {owner, token}; output: false if it is not held"),
                   of_holder("renew", "input: {owner, token, lease}; output: false if it was lost"),
                   of_holder("read",
                             "input: {owner, token}; output: the protected value or nil, or false "
                             "if fenced off"),
                   of_holder("write", "input: {owner, token, value}; output: false if fenced off")},
     .checker_params = checker_params(),
     .generator_params = {param_spec("key_count", ParamType::integer, "1", "the number of locks"),
                          param_spec("updates", ParamType::flag, "false",
                                     "each holder reads the protected value and then writes it"),
                          param_spec("renewals", ParamType::integer, "0",
                                     "how often each holder renews its lease")},
     .params_problem = params_problem,
     .form_problem = locks::form_problem,
     .history_problem = locks::history_problem,
     .rank = kRankOnRequest,
     .generate = [](const Params& params) -> std::unique_ptr<Generator> {
       return std::make_unique<LockGenerator>(params);
     },
     .check = locks::check_locks,
     .example = "cluster: { system: { handler: python3 node.py } }\n"
                "timeline:\n"
                "  - { workload: { model: { lock: { lease: 2s } }, operations: 200 } }",
     .blind_spot = "a lock that is never granted, because an `acquire` may always be declined"});

}  // namespace
}  // namespace rejoin::sim::history::lock
