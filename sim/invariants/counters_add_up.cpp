#include "sim/invariants/answers.hpp"
#include "sim/invariants/key_invariants.hpp"

namespace rejoin::sim::invariants::counters_add_up {

namespace {

class CountersAddUp final : public MergedReads {
 public:
  explicit CountersAddUp(const Params& params) : MergedReads(OperationKind::increment, params) {}

  void check(const FactEvent& event, const Operation& read, const std::vector<Operation>& writes,
             const World& world) override {
    const auto bounds = bounds_of(read, writes, world);
    const bool absent = read.result == ResultKind::not_found;
    const std::optional<std::int64_t> seen = absent ? 0 : number_of(read.value);
    if (seen && bounds.first <= *seen && *seen <= bounds.second) return;
    const NodeId server = server_of(read);
    if (!is_new(server, read.key)) return;
    Evidence evidence;
    for (const Operation& write : writes) {
      if (write.invoked <= *read.returned) evidence.add(write);
    }
    evidence.add(read);
    report(event, {.node = server,
                   .key = read.key,
                   .says = read_text(read) + " returned " +
                           (absent ? std::string("nothing") : "\"" + read.value + "\"") +
                           ", but the increments that it could have seen add up to between " +
                           std::to_string(bounds.first) + " and " + std::to_string(bounds.second),
                   .evidence = evidence.lines(),
                   .code = "wrong-sum",
                   .fields = Details()
                                 .read(read)
                                 .add("least", std::to_string(bounds.first))
                                 .add("most", std::to_string(bounds.second))
                                 .take()});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no counter was read through a coordinator";
  }

 private:
  // Increments that the read must have seen count; those that it may have seen count where they
  // make the bound wider.
  [[nodiscard]] std::pair<std::int64_t, std::int64_t> bounds_of(
      const Operation& read, const std::vector<Operation>& writes, const World& world) const {
    std::int64_t least = 0;
    std::int64_t most = 0;
    for (const Operation& write : writes) {
      if (write.kind != OperationKind::increment || write.invoked > *read.returned) continue;
      const std::int64_t by = number_of(write.value).value_or(0);
      const bool meets = must_be_complete(read) && world.levels_meet(write.level, read.level);
      const bool must = meets && write.returned && *write.returned < read.invoked;
      if (must || by < 0) least += by;
      if (must || by > 0) most += by;
    }
    return {least, most};
  }
};

[[maybe_unused]] const bool registered = register_invariant<CountersAddUp>(
    "counters-add-up", "a counter equals the sum of its increments: none is lost or counted twice",
    "Checked on every read of a counter, except direct reads. The value must lie between the "
    "lowest and the highest possible sum. An increment must be included if it was acknowledged "
    "before the read began and the consistency levels overlap (W + R > N). An increment that is in "
    "flight, or whose outcome is unknown, may or may not be included. Jepsen's counter checker "
    "uses the same rule. If `reads` names a step, reads in other steps may miss any increment.",
    false, {MergedReads::reads_param()});

}  // namespace

}  // namespace rejoin::sim::invariants::counters_add_up
