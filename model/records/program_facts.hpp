// The facts about what a program prints, and about how it fails. The invariants of facts.hpp apply.
//
// Invariants:
// 1. A program's text is interpreted once, by the code that receives it. Checkers and observers
//    read the typed members, and only show the text or match a user's pattern against it.
// 2. A sentence that rejoin wrote is in no digest.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "model/diagnosis.hpp"
#include "model/fields.hpp"
#include "model/history.hpp"
#include "model/ids.hpp"

namespace rejoin {

// The meanings that a line of a node's log can have.
namespace logged {

// The program itself wrote the line.
struct Output {
  REJOIN_FIELDS()
};
// rejoin wrote the line, and only people read it.
struct Remark {
  REJOIN_FIELDS()
};
struct SystemCall {
  REJOIN_FIELDS()
};

// The built-in node has learned its identity, where there may be several clusters.
struct ClusterKnown {
  ClusterId cluster;
  REJOIN_FIELDS(cluster)
};
// The leader answers an Order (model/operator.hpp) with one of these two.
struct MemberDeparted {
  NodeId node;
  REJOIN_FIELDS(node)
};
struct OrderRejected {
  NodeId node;
  REJOIN_FIELDS(node)
};
// A node logs the first on kPromoteSignal, and the second for each partition that it then leads.
struct PromotionOrdered {
  REJOIN_FIELDS()
};
struct Promoted {
  REJOIN_FIELDS()
};

// rejoin's client could not use the response of a server.
struct ReplyRejected {
  RequestId request;
  OperationKind kind{};
  std::string why{};
  REJOIN_FIELDS(request, kind)
};
// A server refused a request, or left its outcome unknown. Only a few of each kind are logged.
struct RequestFailed {
  OperationKind kind{};
  std::string why{};
  std::string body{};  // the beginning of the response, if there was one
  REJOIN_FIELDS(kind)
};
// A reply suggests a mistake in the scenario. If the run then reads a key after an acknowledged
// write, and no read ever returns a written value, it is an input error.
struct InputSuspected {
  std::string says{};
  bool may_be_missing_key = false;  // The reply may also mean that data was lost.
  REJOIN_FIELDS(may_be_missing_key)
};
// The node has passed its `repaired` probe.
struct RepairProbePassed {
  REJOIN_FIELDS()
};
// The node has restarted one of its processes.
struct ProcessRevived {
  REJOIN_FIELDS()
};

using Meaning = std::variant<Output, Remark, SystemCall, ClusterKnown, MemberDeparted,
                             OrderRejected, PromotionOrdered, Promoted, ReplyRejected,
                             RequestFailed, InputSuspected, RepairProbePassed, ProcessRevived>;

}  // namespace logged

// The end of a program, as its output and its stack describe it.
struct ProgramCrash {
  std::string error{};
  // The program may have survived `error`, so it is evidence and not the reason.
  bool is_error_doubtful = false;
  // Unless an error is the reason: the line that the program printed just before it gave up.
  std::string last_line{};
  // The innermost frame comes first. Each begins with its function, if that is known.
  std::vector<std::string> frames{};
};

struct OutputLine {
  std::string text;
  bool is_frame = false;  // of a stack in a sanitizer's report
};

namespace fact {

struct Logged {
  std::string text;
  logged::Meaning meaning{};
  std::string unmasked{};  // if `text` hides a secret: what was printed. It is never shown.

  // For patterns.
  [[nodiscard]] const std::string& printed() const { return unmasked.empty() ? text : unmasked; }
  template <class T>
  [[nodiscard]] bool is() const {
    return std::holds_alternative<T>(meaning);
  }
  REJOIN_FIELDS(text)
};

// A warning for the report. It follows the line that shows it in the node's log.
struct Warned {
  std::string code;  // declared in model/diagnosis_kinds.hpp
  std::string says{};
  Diagnosis::Fields details{};
  REJOIN_FIELDS(code, details)
};

// The program did what none may, and is killed. Only `code`, `signal` and the program's own message
// are in the digest, because the rest may hold addresses and times.
struct ProgramFailed {
  std::string how;
  std::string code{};  // empty if `how` is the program's own message
  Diagnosis::Fields details{};
  int signal = 0;  // that ended it, even if its runtime caught that first; 0 if none did
  ProgramCrash crash{};
  std::vector<OutputLine> output{};  // the last lines that it wrote

  void add_output(std::string_view lines);
  REJOIN_FIELDS(how)
};

}  // namespace fact

// A failure is named by the first line of its text. A program's message, or a quotation of its
// output, may have more lines, and these become the output.
[[nodiscard]] fact::ProgramFailed program_failure(const Diagnosis& failure);

}  // namespace rejoin
