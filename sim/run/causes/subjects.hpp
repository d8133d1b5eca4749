// Says what a failure is about: its topic, which decides the analysis, and its operations.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/causes/diagnose.hpp"

namespace rejoin::sim::why {

enum class Topic : std::uint8_t {
  too_rare,  // A metric counts less trouble than the file expects.
  rule,      // of a protocol
  waiting,   // Operations were slow or unanswered.
  data,      // A read missed a write, or nodes lack one.
  second_cluster,
  false_alarm,
  slow_detection,
  removal,
  health,  // A node's opinion of another was wrong.
  takeover,
  no_primary,
  unrest,  // A healthy cluster held an election, changed its map or copied data.
  full_copies,
  slow_recovery,  // It has ended, but too late.
  unfinished,     // The cluster did not recover, or a step never fired or ended.
  other,
};

struct Subjects {
  Explanation::Failure failure{};
  const Violation* violation = nullptr;  // This is null for a missed expectation.
  Diagnosis missed{};                    // This is empty for a violation.
  std::string name{};                    // The invariant, the metric or the step that has failed.
  Topic topic = Topic::other;
  std::vector<const Operation*> operations{};  // The most telling comes first.
  bool is_of_step = false;  // They did not have the result that their step expects.
  bool is_latency = false;  // Each of them exceeded a limit.

  // Returns a field of the violation or the missed expectation, or nothing.
  [[nodiscard]] std::string field(const std::string& key) const;
  [[nodiscard]] bool has_code(std::string_view code) const {
    return violation != nullptr && violation->code == code;
  }
  // Returns the operation that this field of the violation names, or null.
  [[nodiscard]] const Operation* operation(const std::string& key) const;
};

[[nodiscard]] Subjects subjects_of(const Case& run, const Explanation::Failure& failure,
                                   const Violation* violation);

// A fault need not have touched every operation that was slow or failed, so the analysis examines a
// sample. The last one is the typical one, from the middle of all.
[[nodiscard]] std::vector<const Operation*> examined_operations(const Subjects& about);

// One of the writes that a metric counts, and the node that lacked it then, if only one did.
struct CountedWrite {
  const Operation* write = nullptr;
  NodeId node;
  CausalLog::Instant when;
};
// The log need not follow any key. The result has no write unless the metric counts writes or keys.
[[nodiscard]] CountedWrite counted_write(const CausalLog& log, const Subjects& about);

}  // namespace rejoin::sim::why
