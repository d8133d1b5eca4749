// Maelstrom's `stats` and `availability` checkers (src/maelstrom/core.clj and checker.clj).
#include <optional>
#include <string>

#include "model/tree_map.hpp"
#include "sim/history/transport.hpp"
#include "sim/history/workload.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::operations_succeed {

namespace {

// Finds the cas operations that had to succeed. A correct register rejects most of them, and in a
// short run it may reject all.
class Registers {
 public:
  void on_invoked(RequestId id, const history::MicroOp& change) {
    Register& state = registers_[change.key];
    state.alone = state.open++ == 0 ? id : RequestId{};
  }

  // Whether it was the only change of its key under way, and expected the key's value.
  bool on_returned(RequestId id, const history::MicroOp& change, bool succeeded) {
    Register& state = registers_[change.key];
    --state.open;
    const bool is_cas = change.function == "cas";
    const bool was_alone = state.alone == id;
    const bool had_to_succeed = is_cas && was_alone && state.value == change.input.items()[0];
    if (succeeded) {
      state.value.reset();
      if (was_alone) state.value = is_cas ? change.input.items()[1] : change.input;
    }
    return had_to_succeed;
  }

 private:
  struct Register {
    std::optional<history::Datum> value{};  // if it is certain
    std::uint64_t open = 0;                 // changes; one that timed out stays open
    RequestId alone{};                      // the open change, if it overlaps no other
  };
  TreeMap<history::Datum, Register> registers_;
};

class OperationsSucceed final : public Invariant {
 public:
  explicit OperationsSucceed(const Params& params)
      : Invariant(
            fact_set<fact::OperationInvoked, fact::OperationReturned, fact::OperationAbandoned>()),
        availability_(params.get<Share>("availability")) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    const auto* const invoked = std::get_if<fact::OperationInvoked>(&event.fact);
    const auto* const returned = std::get_if<fact::OperationReturned>(&event.fact);
    const Operation& operation = invoked != nullptr ? invoked->operation
                                 : returned != nullptr
                                     ? returned->operation
                                     : std::get<fact::OperationAbandoned>(event.fact).operation;
    if (operation.kind == OperationKind::configure || is_probe(operation)) return;
    const history::Op op = history::op_of(operation);
    const history::MicroOp& first = op.micro_ops.front();
    const history::Workload* const model =
        history::Workloads::find(history::workload_of(operation));
    const bool changes_register = model != nullptr && !model->is_open &&
                                  model->find_function("cas") != nullptr &&
                                  first.function != "read";
    if (invoked != nullptr) {
      if (changes_register) registers_.on_invoked(operation.id, first);
      return;
    }
    const bool succeeded = op.outcome == history::Outcome::ok;
    bool is_excused = false;
    if (changes_register && returned != nullptr) {
      const bool had_to_succeed = registers_.on_returned(operation.id, first, succeeded);
      is_excused = first.function == "cas" && !had_to_succeed;
    }
    Tally& type = types_[model != nullptr && model->has_transactions ? "txn" : first.function];
    all_.add(op, /*is_excused=*/false);
    type.add(op, is_excused);
  }

  void at_end(const World& /*world*/, MonotonicTime at, std::uint64_t event) override {
    count_judgement(all_.total());
    for (const auto& [name, tally] : types_) {
      if (tally.succeeded != 0 || tally.example.empty()) continue;
      Finding finding = tally.finding("never-succeeded", "no `" + name + "` operation succeeded");
      finding.key = name;
      report(at, event, std::move(finding));
    }
    constexpr std::uint64_t kMillion = 1'000'000;
    if (all_.succeeded * kMillion >= all_.total() * availability_.ppm) return;
    report(at, event,
           all_.finding("low-availability", std::to_string(all_.succeeded) + " of " +
                                                std::to_string(all_.total()) +
                                                " operations succeeded, but " +
                                                to_text(ParamValue(availability_)) + " must"));
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no operation has ended"; }

 private:
  struct Tally {
    std::uint64_t succeeded = 0;
    std::uint64_t rejected = 0;
    std::uint64_t unknown = 0;
    EvidenceLines example{};  // the first failure without an excuse

    [[nodiscard]] std::uint64_t total() const { return succeeded + rejected + unknown; }

    void add(const history::Op& op, bool is_excused) {
      const bool is_rejected = op.outcome == history::Outcome::failed;
      ++(op.outcome == history::Outcome::ok ? succeeded : is_rejected ? rejected : unknown);
      if (op.outcome == history::Outcome::ok || is_excused || !example.empty()) return;
      const ClientId client(op.process);
      example =
          Evidence()
              .add_event(op.called, client,
                         history::to_text(op) + (is_rejected ? " was rejected" : " timed out"))
              .citing({RequestId{client, op.call_line}})
              .lines();
    }

    [[nodiscard]] Finding finding(std::string code, const std::string& says) const {
      return {.says = says + " (" + std::to_string(rejected) + " rejected, " +
                      std::to_string(unknown) + " timed out)",
              .evidence = example,
              .code = std::move(code),
              .fields = Details()
                            .add("succeeded", succeeded)
                            .add("rejected", rejected)
                            .add("timed_out", unknown)
                            .take()};
    }
  };

  const Share availability_;
  Registers registers_;
  TreeMap<std::string, Tally> types_;
  Tally all_;
};

[[maybe_unused]] const bool registered = register_invariant<OperationsSucceed>(
    "operations-succeed", "each type of operation succeeds at least once, and enough of all do",
    "Checked at the end of the run, as in Maelstrom. A type that was tried and never succeeded has "
    "the code `never-succeeded`; a rejected `cas` counts only if it expected the current value. "
    "Fewer successes than `availability` have the code `low-availability`; there, every rejected "
    "`cas` counts.",
    {.example = "check:\n"
                "  - operations-succeed: { availability: 99% }",
     .blind_spot = "wrong or slow answers, or whether the failures all fall into one outage"},
    true,
    {param_spec("availability", ParamType::share, "0%",
                "the share of all operations that must succeed")},
    {.needs_no_recovery = true});

}  // namespace

}  // namespace rejoin::sim::invariants::operations_succeed
