// Operations that a scenario defines. Only the user's checker knows what they mean.
#include <memory>
#include <vector>

#include "model/algo.hpp"
#include "sim/history/custom_mix.hpp"

namespace rejoin::sim::history::custom {
namespace {

class MixGenerator final : public Generator {
 public:
  explicit MixGenerator(const Params& params) : mix_(params) {}
  std::vector<MicroOp> next(Turn& turn) override { return {mix_.draw(turn, unique_)}; }

 private:
  CustomMix mix_;
  std::int64_t unique_ = 0;
};

Report count_answers(const History& history, const Params& /*params*/) {
  const auto answers = algo::count(history.operations, Outcome::ok, &Op::outcome);
  return {.checked = static_cast<std::uint64_t>(answers),
          .why_unchecked = "no custom operation succeeded"};
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "custom",
     .invariant = "answers-are-well-formed",
     .help = "operations that the scenario defines get answers with one output",
     .details =
         "The step's `mix` names the operations, each with a share or with `{ share, input }`, "
         "and its `keys`, if any, supply their keys. An input is any value, in which "
         "`\"{unique}\"` becomes a new integer, `\"{client}\"` the client's number, `1..5` an "
         "integer in that range, and `{ one-of: [a, b] }` one of the items. The meaning of the "
         "outputs is left to `checked-by`. If the scenario has that check, a `mix` with new names "
         "implies this model.",
     .functions = {{.name = "read",
                    .help = "input: nil by default; output: any value",
                    .may_decline = true,
                    .may_ignore_input = true},
                   {.name = "any other",
                    .help = "input: a new integer by default; output: any value",
                    .changes = true,
                    .may_decline = true,
                    .may_ignore_input = true}},
     .rank = kRankOnRequest,
     .generate = [](const Params& params) -> std::unique_ptr<Generator> {
       return std::make_unique<MixGenerator>(params);
     },
     .check = count_answers,
     .is_open = true,
     .example = "cluster: { system: { handler: python3 node.py } }\n"
                "timeline:\n"
                "  - { workload: { model: custom, mix: { reserve: 100% }, operations: 200 } }",
     .blind_spot = "whether the outputs are correct; add `checked-by` for that"});

}  // namespace
}  // namespace rejoin::sim::history::custom
