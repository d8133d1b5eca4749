// A store of texts with get, put and append: the key-value model of Porcupine.
#include <memory>
#include <string>

#include "sim/history/linearizability/registers.hpp"

namespace rejoin::sim::history::kv {
namespace {

class KvGenerator final : public registers::KeyGenerator {
 public:
  using KeyGenerator::KeyGenerator;

 private:
  // A write hides the appends before it, so most changes are appends.
  MicroOp next_change(Turn& turn) override {
    return {.function = turn.below(5) == 0 ? "write" : "append",
            .input = Datum::text("(" + std::to_string(++written_) + ")")};
  }

  std::uint64_t written_ = 0;
};

std::string kv_form_problem(const MicroOp& micro_op, bool of_output) {
  const auto unless_text = [&micro_op](const Datum& value) -> std::string {
    if (value.is_text() || (value.is_nil() && micro_op.function != "append")) return {};
    return "the values of the model kv are texts, but this `" + micro_op.function + "` has " +
           to_brief(value);
  };
  std::string problem = registers::form_problem(micro_op, of_output);
  if (!problem.empty()) return problem;
  if (micro_op.function == "read") return of_output ? unless_text(micro_op.output) : "";
  if (of_output || micro_op.function == "delete") return {};
  if (micro_op.function != "cas") return unless_text(micro_op.input);
  problem = unless_text(micro_op.input.items()[0]);
  return problem.empty() ? unless_text(micro_op.input.items()[1]) : problem;
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "kv",
     .invariant = "linearizable",
     .help = "each key behaves as an atomic text that can be replaced or appended to",
     .details = "The rules and codes of `cas-register` apply. All values are texts, and a key "
                "without a value holds the empty text, as in Porcupine's key-value model. The "
                "generator reads, writes and appends, and never repeats a text.",
     .functions = {registers::kRead,
                   registers::kWrite,
                   registers::kDelete,
                   registers::kCas,
                   {.name = "append", .help = "input: a text to add at the end", .changes = true}},
     .checker_params = registers::checker_params(),
     .generator_params = registers::generator_params(),
     .params_problem = registers::params_problem,
     .form_problem = kv_form_problem,
     .rank = 30,
     .generate = [](const Params& params) -> std::unique_ptr<Generator> {
       return std::make_unique<KvGenerator>(params);
     },
     .check = registers::check_texts},
    Rank::core);

}  // namespace
}  // namespace rejoin::sim::history::kv
