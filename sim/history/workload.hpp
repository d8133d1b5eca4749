// A workload: a generator of operations, and the checker of their history. Users call it a model.
// Each is one file in workloads/, with one test in tests/sim/history/workloads/.
//
// Invariants:
// 1. A checker reports a violation only if no reading of the history is correct: an operation with
//    an unknown outcome may or may not have taken effect.
// 2. A checker gets only histories that `problem_of` accepts.
// 3. Generators and checkers are deterministic.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/params.hpp"
#include "model/random.hpp"
#include "model/registry.hpp"
#include "model/tree_map.hpp"
#include "sim/history/history.hpp"

namespace rejoin::sim::history {

// The occasion for one operation of a client.
class Turn {
 public:
  // `key` is drawn for this client and operation, whatever other clients do.
  Turn(ClientId whose, std::uint32_t of_clients, std::uint64_t key)
      : client(whose), clients(of_clients), key_(key) {}

  // Uniform on 0..bound-1, and another draw each time. `bound` is at least 1.
  [[nodiscard]] std::uint64_t below(std::uint64_t bound) {
    return rejoin::below(draw({.seed = key_, .domain = Domain::workload, .what = ++drawn_}), bound);
  }

  ClientId client;        // from 1
  std::uint32_t clients;  // of the step

 private:
  std::uint64_t key_;
  std::uint64_t drawn_ = 0;
};

// One for each run, shared by all steps of its workload.
class Generator {
 public:
  Generator() = default;
  Generator(const Generator&) = delete;
  Generator& operator=(const Generator&) = delete;
  virtual ~Generator() = default;

  // At least one micro-operation. Shrinking may drop it, and then it is never observed.
  [[nodiscard]] virtual std::vector<MicroOp> next(Turn& turn) = 0;
  // In a step with `final: true`, one client asks each node for these until none is returned.
  // `done` of them have succeeded at this node. After a failure, `done` stays the same.
  [[nodiscard]] virtual std::vector<MicroOp> next_final(Turn& /*turn*/, std::uint64_t /*done*/) {
    return {};
  }
  // An operation has completed or timed out. Op::process is the number of its client. The outputs
  // come from the system under test, and may have any form.
  virtual void observe(const Op& /*op*/) {}
};

inline constexpr std::size_t kReportedMax = 100;

struct Report {
  // `check` fills in Violation::invariant, and beyond kReportedMax keeps only the first of each
  // key.
  std::vector<Violation> violations{};
  std::uint64_t checked = 0;    // operations that could have shown a violation
  std::string why_unchecked{};  // if there were none, as a clause: `no set was read`
  // A search ran out of its budget, as a clause. Without violations the verdict is then unknown.
  std::string undecided{};
  std::vector<std::string> notes{};
  TreeMap<std::string, std::int64_t> metrics{};  // by their names in a run record
  // Why only some anomalies could be ruled out, as a clause. A pass then says so.
  std::string partial{};
};

struct Function {
  std::string_view name;
  std::string_view help;          // its key, input and output
  bool changes = false;           // the state of the system
  bool may_decline = false;       // its output is nil or true, or false if it changed nothing
  bool may_ignore_input = false;  // a system needs no part of the input but its member `value`
  bool returns_token = false;     // it may decline, and may return an integer in place of true
};

// Such a model is inferred only if the form of a history points to it.
inline constexpr int kRankOnRequest = 1'000;

// Why a workload cannot check a history.
struct Misfit {
  std::size_t operation = 0;  // an index into History::operations
  bool of_output = false;     // the completion is at fault, not the invocation
  std::string what;
  std::string hint{};
};

struct Workload {
  std::string_view name;
  std::string_view invariant;  // the name under which violations are reported
  std::string_view help;       // one line: what must hold
  std::string_view details;    // the rules, the codes of violations, and the source
  std::vector<Function> functions;
  bool has_transactions = false;  // an operation may have several micro-operations
  bool has_final = false;         // its generator has final operations
  // All have defaults. Both functions below get the values of both lists.
  std::vector<ParamSpec> checker_params{};
  std::vector<ParamSpec> generator_params{};
  // A sentence if the values are out of range or contradict each other.
  std::string (*params_problem)(const Params& params) = nullptr;
  // A sentence if the input, or the output of an `ok` operation, has the wrong form. It is called
  // twice, first with `of_output` false.
  std::string (*form_problem)(const MicroOp& micro_op, bool of_output) = nullptr;
  // Requirements on the whole history, such as unique values.
  std::optional<Misfit> (*history_problem)(const History& history) = nullptr;
  // If several workloads accept a history, the one with the lowest rank is inferred.
  int rank = 100;
  std::unique_ptr<Generator> (*generate)(const Params& params) = nullptr;
  Report (*check)(const History& history, const Params& params) = nullptr;
  // The user defines its operations. The last of `functions` stands for any name.
  bool is_open = false;
  // For its invariant, unless that has a registration of its own.
  std::string_view example{};     // YAML: the top-level keys of a scenario that uses it
  std::string_view blind_spot{};  // completes "It does not see ..."

  [[nodiscard]] std::vector<ParamSpec> params() const;
  [[nodiscard]] const Function* find_function(std::string_view function) const;
};

using Workloads = Registry<Workload>;

// In a workload's file, once: `const bool registered = add_workload({...});`
bool add_workload(Workload workload, Rank rank = REJOIN_DEFAULT_RANK);
// Calls `listener` for every workload, including those that are registered later. Before main.
bool for_each_workload(void (*listener)(const Workload& workload));

// The first operation that does not fit, if any.
[[nodiscard]] std::optional<Misfit> problem_of(const Workload& workload, const History& history);
[[nodiscard]] Report check(const Workload& workload, const History& history, const Params& params);

}  // namespace rejoin::sim::history
