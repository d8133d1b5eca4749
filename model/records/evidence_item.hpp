// One line of a violation's evidence, as data. Code reads this, and never the line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/ids.hpp"
#include "model/time.hpp"

namespace rejoin {

struct EvidenceItem {
  enum class Kind : std::uint8_t {
    event,
    operation,  // A client invokes a request, or receives its result.
    stack_frame,
    program_output,
    note,     // A remark by the checker, which has no time.
    summary,  // It stands for Violation::says, and has no line.
    text,     // A plugin gave only a time and words.
  };

  Kind kind = Kind::event;
  std::size_t line = 0;  // The index of its line in Violation::evidence.
  MonotonicTime at{};
  NodeId node{};  // None if a client or the cluster as a whole is its subject.
  std::vector<RequestId> requests{};
  std::optional<GroupId> group{};  // The Raft group that it concerns.
  // The line without its time, which is only ever printed. It is empty for an operation.
  std::string quote{};
  std::vector<NodeId> peers{};  // The other nodes that it concerns.
};

}  // namespace rejoin
