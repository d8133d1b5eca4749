// An explanation: all that `rejoin explain` found out about one failure of one run. Its reports
// read this and nothing else.
//
// Invariants:
// 1. Every outcome and count is that of a run that was made; nothing is inferred.
// 2. A part that was not finished is empty.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/fields.hpp"
#include "model/records/cause.hpp"
#include "model/records/value_trace.hpp"
#include "model/time.hpp"

namespace rejoin {

struct Explanation {
  struct Failure {
    // An invariant; or `crash`, `hang`, `unbounded`, `step-never-fired`, `expect-LABEL` of a step,
    // `expect-METRIC`.
    std::string name{};
    std::string says{};  // of its first occurrence, as are the next two
    MonotonicTime at{};
    std::uint64_t event = 0;
    bool expected = false;  // by the file
    // It is empty unless the violation was chosen although its invariant has an earlier one. Only a
    // rerun that shows this signature then fails in the same way.
    std::string signature{};
    REJOIN_FIELDS(name, says, at, event, expected, signature)
  };

  // What a changed run did about the failure. Undecided: the failure stayed away, but so did the
  // test for it, or something new broke.
  enum class Result : std::uint8_t { fails, passes, undecided };
  struct Outcome {
    Result result = Result::fails;
    std::string says{};                 // a clause: `no-stale-read holds`
    std::vector<std::string> pinned{};  // steps that waited in vain, and got their original times
  };

  enum class Need : std::uint8_t {
    necessary,  // in a cause, and the failure goes when it alone is removed
    redundant,  // in a cause, but other faults can take its place
    unneeded,   // in no cause that was found
  };
  struct Fault {
    std::string label{};
    std::string what{};
    std::optional<MonotonicTime> at{};  // none: it never struck
    Need need = Need::unneeded;
    Outcome without{};     // this fault alone
    bool is_cure = false;  // reruns keep it, so it is in no cause
  };

  // The original run up to and including `event`, then each fresh weather.
  struct Point {
    std::uint64_t event = 0;
    MonotonicTime at{};
    std::uint32_t passed = 0;
    std::uint32_t undecided = 0;
  };
  // An event before which more weathers pass than after it.
  struct Turn {
    std::uint64_t event = 0;
    MonotonicTime at{};
    std::uint32_t before = 0;
    std::uint32_t after = 0;
    std::string what{};
  };
  // The run fails with the steps up to this one, and not with those before it. Reads always stay.
  struct DecisiveStep {
    std::string label{};
    std::string what{};
    MonotonicTime at{};
    Outcome without{};
  };

  struct Link {
    MonotonicTime at{};
    std::uint64_t event = 0;
    // One of fault, client, message, lost, write, state, evidence and violation. Reports add the
    // kinds moment, copy and log for `moments`.
    std::string kind{};
    std::string says{};
    REJOIN_FIELDS(at, event, kind, says)
  };
  // The lines of all nodes around the moment at which an external system stopped answering.
  struct MergedLog {
    struct Line {
      MonotonicTime at{};
      std::string node{};
      std::string text{};
      std::uint64_t count = 1;  // of the node's lines of that form, on this side of the moment
      bool is_unusual = false;  // No node logged such a line while the cluster was healthy.
      REJOIN_FIELDS(at, node, text, count, is_unusual)
    };
    MonotonicTime moment{};
    std::vector<Line> lines{};  // in the order of the run
    std::uint64_t omitted = 0;  // further forms of lines, which are farther from the moment
    REJOIN_FIELDS(moment, lines, omitted)
  };
  struct Chain {
    std::vector<Link> links{};  // in the order of the run
    std::uint64_t omitted = 0;  // earlier lines of evidence
    std::string summary{};      // may be empty
    FailureCause cause{};       // from which `summary` was written
    MergedLog log{};
    REJOIN_FIELDS(links, omitted, summary, cause, log)
  };

  // A node's answer to a direct read was `before` at `from`, and `after` at `until`.
  struct Moment {
    NodeId node;
    MonotonicTime from{};
    MonotonicTime until{};
    CopyAnswer before{};
    CopyAnswer after{};
    bool is_current = false;  // `after` is the write, or something newer.
    bool is_main = false;     // It is one of the few that say most about the failure.
    bool is_change = true;    // Otherwise the node lacked the write for all that time.
    // If `before` is no answer, this is the last one that the node gave.
    CopyAnswer last_answer{};
    std::optional<MonotonicTime> last_answer_at{};
    std::vector<LogLine> lines{};  // of a main moment
  };
  struct Moments {
    static constexpr Duration kResolution = std::chrono::milliseconds(10);

    Key key{};
    RequestId write{};
    MonotonicTime first_at{};  // when the write was acknowledged, or else sent
    std::vector<NodeId> first_holders{};
    std::vector<Moment> all{};  // in the order of time
    std::uint32_t probes = 0;
    bool is_cut_short = false;      // by the limit on time
    bool may_be_forwarded = false;  // The system has no request for a node's own copy.
  };

  // One thing as both runs have it, in lines.
  struct Pair {
    std::string title{};
    std::vector<std::string> original{};
    std::vector<std::string> twin{};
    bool differs = true;  // in more than time
    REJOIN_FIELDS(title, original, twin, differs)
  };
  struct Contrast {
    std::vector<Pair> partings{};    // the first event, and the first answer, that differ
    std::vector<Pair> steps{};       // by label
    std::vector<Pair> operations{};  // that the violation names
    REJOIN_FIELDS(partings, steps, operations)
  };
  struct Twin {
    std::vector<std::string> without{};  // labels of faults; empty: it has other weather instead
    Outcome outcome{};
    Contrast contrast{};
    bool lacks_late_steps = false;  // It also leaves out the steps after the failure.
  };

  std::string scenario{};
  std::string file{};
  std::uint64_t seed = 0;
  std::string verdict_says{};        // as `rejoin run` has it
  bool is_unknown = false;           // that verdict is UNKNOWN
  std::vector<Failure> failures{};   // all of the run, in order of time
  std::optional<Failure> failure{};  // the one that is explained; none: the run does not fail

  std::vector<Fault> faults{};
  // Sets of faults, by label. Each fails without any other fault, and no longer when any one is
  // removed from it. One empty set: the failure needs no fault.
  std::vector<std::vector<std::string>> causes{};

  std::uint32_t weathers = 0;          // tried at each point
  std::vector<Point> curve{};          // in order of events
  std::optional<Turn> last_chance{};   // none passes at any later point of the curve
  std::optional<Turn> halved{};        // an earlier one, if few passed before the last chance
  std::optional<DecisiveStep> step{};  // where no weather passes

  Chain chain{};
  std::optional<Twin> twin{};
  std::optional<Moments> moments{};  // only of an external system

  std::vector<std::string> notes{};  // limits of this explanation, in sentences
  std::uint64_t runs = 0;
  bool interrupted = false;
};

}  // namespace rejoin
