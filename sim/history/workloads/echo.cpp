// Maelstrom's first workload. It shows that a system starts, parses requests and answers.
#include <memory>
#include <string>
#include <vector>

#include "sim/history/workload.hpp"

namespace rejoin::sim::history::echo {
namespace {

class EchoGenerator final : public Generator {
 public:
  std::vector<MicroOp> next(Turn& turn) override {
    constexpr std::uint64_t kMessages = 128;
    return {{.function = "echo",
             .input = Datum::text("Please echo " + std::to_string(turn.below(kMessages)))}};
  }
};

Report check_echoes(const History& history, const Params& /*params*/) {
  Report out{.why_unchecked = "no echo was answered"};
  for (const Op& op : history.operations) {
    if (op.outcome != Outcome::ok) continue;
    ++out.checked;
    const MicroOp& echo = op.micro_ops.front();
    if (echo.output == echo.input || out.violations.size() == kReportedMax) continue;
    out.violations.push_back(violation_at(op, "wrong-echo",
                                          history.process_text(op) + " sent " +
                                              to_brief(echo.input) + ", but the echo was " +
                                              to_brief(echo.output)));
    history.add_evidence(out.violations.back(), op);
  }
  return out;
}

[[maybe_unused]] const bool registered =
    add_workload({.name = "echo",
                  .invariant = "echoes-match",
                  .help = "every answer repeats its request",
                  .details = "Any other answer is a violation with the code `wrong-echo`.",
                  .functions = {{.name = "echo", .help = "input: a text; output: the same text"}},
                  .generate = [](const Params& /*params*/) -> std::unique_ptr<Generator> {
                    return std::make_unique<EchoGenerator>();
                  },
                  .check = check_echoes,
                  .example = "cluster: { system: { handler: python3 node.py } }\n"
                             "timeline:\n"
                             "  - { workload: { model: echo, operations: 200 } }",
                  .blind_spot = "requests that fail or get no answer"});

}  // namespace
}  // namespace rejoin::sim::history::echo
