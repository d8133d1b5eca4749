#include "sim/servers/clients/requests/model_sample.hpp"

#include <cstdint>

#include "model/algo.hpp"

namespace rejoin::sim::real {

ModelSample ModelSample::of(const history::Workload& workload, const Params& params) {
  // A function that this misses is reported when a client first asks for it.
  constexpr std::uint32_t kTurns = 500;
  constexpr std::uint32_t kFinalTurns = 10;
  constexpr std::uint32_t kClients = 10;
  ModelSample out;
  const auto generator = workload.generate(params);
  for (std::uint32_t n = 0; n < kTurns + kFinalTurns; ++n) {
    history::Turn turn(ClientId(n % kClients + 1), kClients, n);
    const history::Op op{
        .micro_ops = n < kTurns ? generator->next(turn) : generator->next_final(turn, n - kTurns),
        .outcome = history::Outcome::ok,
        .is_final = n >= kTurns,
        .process = turn.client.value};
    if (op.micro_ops.empty()) break;
    out.has_transactions = out.has_transactions || op.micro_ops.size() > 1;
    for (const history::MicroOp& each : op.micro_ops) {
      out.has_texts = out.has_texts || each.input.is_text();
      if (algo::count(out.examples, each.function, &history::MicroOp::function) == 0) {
        out.examples.push_back(each);
      }
    }
    generator->observe(op);
  }
  return out;
}

}  // namespace rejoin::sim::real
