// The parts that the workloads register, cas-register and kv share: the checker, which searches for
// a linearization of each key, and the choice of keys.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/linearizability/search.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history::registers {

inline constexpr Function kRead{.name = "read", .help = "output: the key's value, or nil"};
inline constexpr Function kWrite{.name = "write", .help = "input: the new value", .changes = true};
inline constexpr Function kDelete{.name = "delete", .help = "removes the value", .changes = true};
inline constexpr Function kCas{
    .name = "cas",
    .help = "input: [old, new]; output: nil or true if it swapped, false if it found another value",
    .changes = true,
    .may_decline = true};

// As the parameter `initial`: each key begins with any one value.
inline constexpr std::string_view kUnknownInitial = ":unknown";

[[nodiscard]] std::vector<ParamSpec> checker_params();
[[nodiscard]] std::vector<ParamSpec> generator_params();
[[nodiscard]] std::string params_problem(const Params& params);
[[nodiscard]] std::string form_problem(const MicroOp& micro_op, bool of_output);

// The parameter `initial`, in the form of `objects::comparable`.
[[nodiscard]] Datum initial_value(const History& history, const Params& params);

[[nodiscard]] Report check_values(const History& history, const Params& params);
// The same, for a caller that words its own violations. There is one operation for each call.
using Describe =
    std::function<void(const std::vector<Call>& calls, const std::vector<const Op*>& operations)>;
[[nodiscard]] Report check_and_describe(const History& history, const Params& params,
                                        const Describe& describe);
// All values are texts, which `append` extends. A key without a value holds the empty text.
[[nodiscard]] Report check_texts(const History& history, const Params& params);

// Returns the note for a read of a value that no operation had begun to write.
[[nodiscard]] std::string initial_value_hint(const History& history, const Datum& value);

// Half of the operations are reads. A few keys are in use at a time, and each is replaced after a
// limited number of operations, as in jepsen.tests.linearizable-register: the cost of the search
// grows quickly with the history of one key.
class KeyGenerator : public Generator {
 public:
  explicit KeyGenerator(const Params& params);
  std::vector<MicroOp> next(Turn& turn) final;
  void observe(const Op& op) final;

 private:
  // Without its key.
  [[nodiscard]] virtual MicroOp next_change(Turn& turn) = 0;

  struct ActiveKey {
    std::int64_t key = -1;
    std::uint64_t operations_left = 0;
    std::uint32_t unknown_changes = 0;
  };

  std::uint64_t key_count_;  // 0: it depends on the number of clients
  std::uint64_t operations_per_key_;
  std::vector<ActiveKey> active_;
  std::int64_t next_key_ = 0;
};

}  // namespace rejoin::sim::history::registers
