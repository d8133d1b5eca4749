// Every diagnosis that a scenario, a run or a history check can raise, with its effect.
//
// Invariants:
// 1. Code that raises a diagnosis compiles only if this table has its code.
// 2. A code has one effect. If the effect depends on the circumstances, each has its own code.
// 3. Verdicts read the effect, and never the code or the sentence.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/diagnosis.hpp"

namespace rejoin {

namespace fact {
struct Warned;
}

struct DiagnosisKind {
  std::string_view code;
  Effect effect;
  std::string_view meaning;  // For the manual. If the effect is none, it also says why.
};

inline constexpr DiagnosisKind kDiagnosisKinds[] = {
    // The scenario file.
    {"setup-failed", Effect::input_error,
     "The cluster could not be set up as the file describes it."},
    {"short-form", Effect::none,
     "A short form may not mean what it seems to. The run does what the file says."},
    {"doubtful-setting", Effect::none,
     "A setting is idle or risky in this configuration, which is simulated as written."},
    {"client-in-no-group", Effect::none,
     "A partition leaves a client connected to every node, as its groups say."},
    {"scaled-run", Effect::none,
     "Only a sample of the keys was simulated, as `preload.scale` asks."},

    // The nemesis.
    {"nothing-to-aim", Effect::none,
     "`nemesis.aim` is a share of the crashes, and the file asks for none."},
    {"untimed-fault", Effect::none,
     "The nemesis counts the nodes of an untimed step as down for good. If that rules out its "
     "faults, they are not exercised."},

    // Expectations.
    {"step-never-fired", Effect::failure, "A step never fired."},
    {"step-result", Effect::failure, "An operation got an answer that its step does not expect."},
    {"operator-step", Effect::failure, "A command or an order did not give its expected result."},
    {"metric", Effect::failure, "A metric is outside its expected bounds."},
    {"invariant-held", Effect::failure, "An expected violation did not occur."},
    {"core-down", Effect::failure, "A node that must recover is down at the end."},
    {"core-not-member", Effect::failure, "A node that must recover is not a member at the end."},
    {"core-not-repaired", Effect::failure,
     "A node that must recover has not repaired its data at the end."},

    // Measurements.
    {"measurement", Effect::failure, "A measurement missed its target."},

    // Steps and faults.
    {"fault-without-target", Effect::vacuous, "The fault of a step found nothing to act on."},
    {"fault-without-effect", Effect::vacuous, "The fault of a step changed nothing."},
    {"variation-stalled", Effect::vacuous,
     "In a seed around a timeline, the event that a step waits for did not come."},
    {"step-unfinished", Effect::unknown, "The cluster did not carry out an operator's order."},
    {"leave-without-exit", Effect::unknown,
     "A program accepted `leave` but did not exit, so its drain may be incomplete."},
    {"output-truncated", Effect::unknown,
     "A command printed more than its patterns could examine."},
    {"optional-step-unfinished", Effect::none,
     "An order with `may-miss`, or one of the nemesis, was not carried out."},
    {"command-excused", Effect::none, "A command failed under a fault, or has `may-miss`."},
    {"order-rejected", Effect::none,
     "The cluster rejected an order. If it never accepts it, the step is unfinished."},
    {"no-leader-shown", Effect::none,
     "No node reported that it leads. A step that needs a leader then has no target."},
    {"repair-without-peers", Effect::none,
     "An operator's repair could not reach some replicas. The checks see its result."},
    {"stop-timed-out", Effect::none,
     "A program was killed at the timeout of its stop, as a service manager would do."},
    {"certificate-date", Effect::none,
     "A program said that a certificate is not valid at the simulated `date`. The checks judge "
     "what "
     "follows from that."},
    {"disk-damaged", Effect::none,
     "A misdirected write, which the file asks for, damaged these files."},

    // The load.
    {"never-served", Effect::vacuous,
     "The healthy system never served a kind of operation that the test sends."},
    {"not-a-cluster", Effect::vacuous,
     "A check needs the nodes to share writes, but they never exchanged a packet."},
    {"not-ready", Effect::unknown, "A node never passed `ready` before the timeline began."},
    {"unusable-reply", Effect::unknown,
     "With no fault in effect, a server sent a reply that the client could not use."},
    {"reply-rejected", Effect::none,
     "The client could not use a reply during a fault, or to a read that later succeeded."},
    {"reply-ignored", Effect::none,
     "A Maelstrom node sent a client a message that answers no request."},
    {"refused-under-faults", Effect::none,
     "A kind of operation never succeeded, but faults or few attempts explain that."},
    {"clock-drops-writes", Effect::none, "A node with a fast clock refused writes as expired."},

    // The rate of a workload.
    {"rate-not-reached", Effect::none,
     "A fault or an overload kept a workload from its `rate`, which is a measurement."},
    {"too-few-clients", Effect::vacuous,
     "A workload has too few clients to reach its `rate` even in a healthy system."},

    // Harm that the listed checks allow, and excuses.
    {"write-unavailable", Effect::none,
     "An acknowledged write is only on nodes that may return. It is not lost."},
    {"majority-lost", Effect::none,
     "Faults destroyed a majority for good, which excuses the recovery."},
    {"outside-cluster", Effect::none,
     "A running node is not a member. `limits.must-recover` forbids that."},
    {"follower-diverged", Effect::none, "A follower stopped, as `diverged: stop` prescribes."},
    {"stopped-after-damage", Effect::none, "A node stopped in an orderly way on a damaged disk."},
    {"condition-unmet", Effect::none,
     "The configuration does not guarantee an invariant that was violated."},
    {"immediate-rebalance", Effect::none,
     "This explains a violation: partitions moved before their data."},

    // Programs.
    {"child-crashed", Effect::none,
     "A child process aborted on a failed disk, or has crashed under `allow-crashes`."},
    {"process-ended", Effect::none,
     "A process that was asked to stop did so late, or with status 1."},
    {"process-restarted", Effect::none,
     "A process exited, and was started again as its `restart` policy says."},
    {"orphans-killed", Effect::none, "Children outlived a process that was asked to stop."},
    {"first-start-hangs", Effect::none,
     "`first-start` is slow. If it never ends, the node stays out of service."},
    {"first-start-fails", Effect::none,
     "`first-start` is being retried. If it never succeeds, the node stays out of service."},
    {"other-version", Effect::none, "The scenario was written for another version of the program."},
    {"replay-may-differ", Effect::none,
     "The verdict is true of this run, but a replay may take another course."},
    {"reported", Effect::none, "The system under test printed a warning of its own."},

    // Sync handlers.
    {"push-not-allowed", Effect::none,
     "A sync handler names keys to push, which the `direction` of its file rules out."},
    {"repair-unanswered", Effect::none,
     "A sync handler let a repair time out. The checks see the result."},
    {"peer-not-replica", Effect::none,
     "A sync handler compared with a node that is not a replica."},
    {"message-dropped", Effect::none,
     "A message of a sync handler was dropped, as a network may do."},

    // Reads of replicas.
    {"replica-not-read", Effect::unknown,
     "A node refused a direct read or did not answer it, so its copy could not be compared."},
    {"copies-hidden", Effect::unknown,
     "A node forwards reads, and refuses them when it is cut off, so its copy could not be "
     "compared."},
    {"repaired-by-reads", Effect::unknown,
     "The copies agree after the forwarded reads of the check, but not in a run without them."},
    {"wait-undecided", Effect::unknown,
     "A listed check could not be decided at a `wait: converged` in a healthy cluster, and later "
     "writes may hide why."},
    {"keys-not-read", Effect::vacuous,
     "A listed check of the replicas left out counters and sets."},
    {"claims-not-checked", Effect::unknown,
     "Forwarded reads or unknown owners hide whether a claim of repair was true."},
    {"repair-not-claimed", Effect::unknown,
     "A node of a healthy cluster never passed the probe of `repaired`."},
    {"repair-not-logged", Effect::vacuous, "No returning node printed the line of `repaired`."},
    {"repair-not-due", Effect::none,
     "A node made no claim of repair, but a fault or a lack of work explains that."},
    {"claims-partly-checked", Effect::none,
     "A stale answer is excused, because a fault may have moved its key since the claim."},
    {"not-converged", Effect::none,
     "A `wait: converged` timed out under a fault, or on a difference that the listed checks "
     "allow."},
    {"copies-not-checked", Effect::none,
     "The file has `cluster.replication`, but lists no check of the replicas."},
    {"copies-only-counted", Effect::none,
     "Without owners, the check is that enough nodes have each key and none has an old value."},
    {"fewer-copies-required", Effect::none,
     "The file leaves a node down, so only the running owners were compared."},
    {"may-be-sharded", Effect::none,
     "Each key is on only some nodes. This explains a violation or an undecided check, unless the "
     "others disown it."},
    {"stale-after-return", Effect::none,
     "A node was stale for a while after its start, which only `repaired` forbids."},

    // History checkers.
    {"checked-in-part", Effect::unknown,
     "A checker could rule out only some of the anomalies that its model forbids."},
    {"history-undecided", Effect::unknown,
     "`rejoin check` reached a limit, or a final read of the history failed."},
    {"history-vacuous", Effect::vacuous,
     "`rejoin check` found nothing in the history that an invariant could examine."},
    {"checker-note", Effect::none,
     "A hint, or a remark on how a history was read and what it cannot show. The model was checked "
     "in full."},

    // Saved failures.
    {"fails-when-reseeded", Effect::failure,
     "A saved failure passes with its own seed, but fails with others."},
    {"passes-when-reseeded", Effect::none,
     "A saved failure passes with its own seed and with others."},
    {"fix-unconfirmed", Effect::unknown,
     "A saved failure passes with its own seed, but the runs with other seeds neither show it nor "
     "rule it out."},
    {"other-simulation-version", Effect::none,
     "The failure was saved under another simulation version. If it passes, it is run with other "
     "seeds."},
    {"code-changed", Effect::none, "The program has changed since the failure was saved."},
};

// Returns null if the code is not declared.
[[nodiscard]] constexpr const DiagnosisKind* find_diagnosis_kind(std::string_view code) {
  for (const DiagnosisKind& each : kDiagnosisKinds) {
    if (each.code == code) return &each;
  }
  return nullptr;
}

// The names that `expect.vacuous` accepts besides invariants and faults: the kinds of operation,
// and the codes of gaps.
[[nodiscard]] std::vector<std::string> gap_names();

class DiagnosisCode {
 public:
  // NOLINTNEXTLINE(google-explicit-constructor): a literal is checked where it is written.
  consteval DiagnosisCode(const char* code) : DiagnosisCode(*find_diagnosis_kind(code)) {}
  constexpr explicit DiagnosisCode(const DiagnosisKind& kind) : code_(kind.code) {}

  [[nodiscard]] std::string_view name() const { return code_; }

 private:
  std::string_view code_;
};

// A line that a program prints is a warning in the report, too, if it begins so.
inline constexpr std::string_view kWarningLine = "rejoin: warning: ";
// Returns that warning. Call it where a program's output enters a run.
[[nodiscard]] std::optional<fact::Warned> warning_in(std::string_view line);
// The code of the warning must be declared.
[[nodiscard]] DeclaredDiagnosis declared_diagnosis(const fact::Warned& warning);

}  // namespace rejoin
