#include "sim/invariants/answers.hpp"
#include "sim/invariants/merged_reads.hpp"

namespace rejoin::sim::invariants::counters_add_up {

namespace {

class CountersAddUp final : public MergedReads {
 public:
  explicit CountersAddUp(const Params& params)
      : MergedReads("counter", OperationKind::increment, params) {}

  [[nodiscard]] std::string why_vacuous() const override {
    return "no counter was read through a coordinator";
  }

 private:
  [[nodiscard]] std::optional<history::MicroOp> micro_op_of(
      const Operation& operation) const override {
    const std::optional<std::int64_t> number = number_of(operation.value);
    if (operation.kind == OperationKind::increment) {
      return {{.function = "increment", .input = history::Datum::integer(number.value_or(0))}};
    }
    if (operation.kind != OperationKind::read) return std::nullopt;
    if (operation.result != ResultKind::value) return {{.function = "read"}};
    return {{.function = "read",
             .output = number ? history::Datum::integer(*number)
                              : history::Datum::text(operation.value)}};
  }
};

[[maybe_unused]] const bool registered = register_invariant<CountersAddUp>(
    "counters-add-up", "a counter equals the sum of its increments: none is lost or counted twice",
    "Checked on every read of a counter, except direct reads. The value must lie between the "
    "lowest and the highest possible sum. An increment must be included if it was acknowledged "
    "before the read began and the consistency levels overlap (W + R > N). An increment that is in "
    "flight, or whose outcome is unknown, may or may not be included. Jepsen's counter checker "
    "uses the same rule. If `reads` names a step, reads in other steps may miss any increment.",
    {.example = "versions: hlc\n"
                "conflict: counter\n"
                "timeline:\n"
                "  - { increment: key-1 }\n"
                "  - { read: { key: key-1, level: all } }\n"
                "check: [counters-add-up]",
     .blind_spot = "errors that cancel out, or that stay within the range of possible sums"},
    false, {MergedReads::reads_param()});

}  // namespace

}  // namespace rejoin::sim::invariants::counters_add_up
