#include <algorithm>
#include <set>

#include "sim/invariants/merged_reads.hpp"

namespace rejoin::sim::invariants::sets_keep_elements {

namespace {

history::Datum elements_of(const Value& text) {
  std::vector<history::Datum> out;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t end = std::min(text.find(", ", from), text.size());
    out.push_back(history::Datum::text(text.substr(from, end - from)));
    from = end + 2;
  }
  return history::Datum::list(std::move(out));
}

class SetsKeepElements final : public MergedReads {
 public:
  explicit SetsKeepElements(const Params& params)
      : MergedReads("set", OperationKind::add, params) {}

  [[nodiscard]] std::string why_vacuous() const override {
    return "no set was read through a coordinator";
  }

 private:
  [[nodiscard]] std::optional<history::MicroOp> micro_op_of(
      const Operation& operation) const override {
    if (operation.kind == OperationKind::add || operation.kind == OperationKind::discard) {
      return {{.function = std::string(to_name(operation.kind)),
               .input = history::Datum::text(operation.value)}};
    }
    if (operation.kind != OperationKind::read) return std::nullopt;
    if (operation.result != ResultKind::value) return {{.function = "read"}};
    return {{.function = "read", .output = elements_of(operation.value)}};
  }
};

[[maybe_unused]] const bool registered = register_invariant<SetsKeepElements>(
    "sets-keep-elements", "a set holds what was added and not discarded, and nothing else",
    "Checked on every read of a set, except direct reads. An element must be present if its "
    "addition was acknowledged before the read began and the consistency levels overlap (W + R > "
    "N), unless a discard of it began before the read returned. An element that was never added "
    "must be absent. Jepsen's set checker uses the same rule. If `reads` names a step, reads in "
    "other steps may miss any element.",
    {.example = "versions: hlc\n"
                "conflict: set\n"
                "timeline:\n"
                "  - { add: key-1 }\n"
                "  - { read: { key: key-1, level: all } }\n"
                "check: [sets-keep-elements]",
     .blind_spot = "a discarded element that comes back: once a discard has begun, the element may "
                   "be present or absent"},
    false, {MergedReads::reads_param()});

}  // namespace

}  // namespace rejoin::sim::invariants::sets_keep_elements
