// The operations of a simulated run or of an imported file, as the checkers read them.
//
// Invariants:
// 1. Operations are in order of invocation.
// 2. Moments order invocations and completions, and mean nothing else. They start at 1. Events of
//    one moment are concurrent, unless they belong to one process.
// 3. The micro-operations of an operation take effect atomically, in their order.
// 4. Only an operation whose outcome is `ok` has outputs. The exception is a send or poll in a
//    file, which keeps what the client had learned before it timed out.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/history.hpp"
#include "model/run_record.hpp"
#include "model/tree_map.hpp"
#include "sim/history/datum.hpp"

namespace rejoin::sim::history {

enum class Outcome : std::uint8_t {
  unknown,  // it may take effect at any time after its invocation, or never
  ok,       // it took effect between its invocation and its completion
  failed,   // it had no effect, and never will
};
[[nodiscard]] std::string_view to_name(Outcome outcome);

struct MicroOp {
  std::string function;  // each workload declares its own
  Datum key{};           // nil if the history has only one object
  Datum input{};
  Datum output{};
  friend bool operator==(const MicroOp&, const MicroOp&) = default;
};

struct Op {
  std::vector<MicroOp> micro_ops{};
  Outcome outcome{};
  bool is_final = false;  // invoked after the system had time to recover
  bool direct = false;    // a read of the store of `node`, which promises nothing
  Consistency level = kUnstatedConsistency;
  std::uint32_t process = 0;
  // Counts up after an unknown outcome: that operation is not ordered before the later ones.
  std::uint32_t session = 0;
  NodeId node{};           // that was asked, if known
  std::uint64_t call = 0;  // a moment
  std::uint64_t end = 0;   // a moment; meaningless if the outcome is unknown
  MonotonicTime called{};
  MonotonicTime ended{};
  // Where people find it: see History::place.
  std::uint64_t call_line = 0;
  std::uint64_t end_line = 0;
};

struct History {
  // The meaning of Op::call_line: a line or event of a file, or the number of a client's request.
  enum class Place : std::uint8_t { line, event, request };

  std::vector<Op> operations{};
  Place place = Place::line;
  std::string_view who = "process";             // what the source calls a process
  TreeMap<std::uint32_t, std::string> names{};  // of processes that the source does not number
  bool has_times = true;                        // false: each event counts as one second
  int time_digits = 3;  // the decimal places of seconds that tell its events apart

  [[nodiscard]] History without_operations() const {
    return {{}, place, who, names, has_times, time_digits};
  }
  // `process 3`, `client-1`.
  [[nodiscard]] std::string process_text(const Op& op) const;
  // `on line 7`, `at 9.900s`.
  [[nodiscard]] std::string call_text(const Op& op) const;
  [[nodiscard]] std::string end_text(const Op& op) const;
  // A short name for one operation: `line 7`, `client-1/17`.
  [[nodiscard]] std::string name_of(const Op& op) const;
  // A line of evidence: `lines 7-9, process 3: append 1 5, read 2 -> [1 2] (ok)`.
  [[nodiscard]] std::string evidence_of(const Op& op) const;
  // Adds that line to the violation.
  void add_evidence(Violation& violation, const Op& op) const;
  // Records that the last line of the evidence concerns `op`. Only the operations of a run have
  // request ids.
  void cite(Violation& violation, const Op& op) const;
};

// `1.250s`, with 3 to 9 decimal places.
[[nodiscard]] std::string seconds_text(MonotonicTime time, int digits);

// `append 1 5`, `read 2 -> [1 2]`. Long values are shortened.
[[nodiscard]] std::string to_text(const MicroOp& micro_op, Outcome outcome);
[[nodiscard]] std::string to_text(const Op& op);

// A violation that became certain when `op` completed. The caller adds the key and the evidence.
[[nodiscard]] Violation violation_at(const Op& op, std::string code, std::string says);
// Adds a line of evidence that is not an operation.
void add_note(Violation& violation, std::string text);

}  // namespace rejoin::sim::history
