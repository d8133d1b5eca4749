// What a worker is asked, and what it answers: one run, of a seed or of a schedule; what a seed
// draws; how a run looks to people. All that runs code of a scenario's plugins is asked of workers,
// so that no campaign ends by it.
//
// Invariant: an answer is a function of the question and of the program alone.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/bytes.hpp"
#include "model/fields.hpp"
#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/os/code_witness.hpp"
#include "sim/rerun/signature.hpp"
#include "sim/rerun/workers.hpp"
#include "sim/run/observers/sightings.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

// What guided search can go on from (guide.hpp).
struct Leads {
  std::vector<std::uint32_t> features{};  // in order of time
  // Of the first of them: those after which the nemesis still strikes.
  std::vector<std::int64_t> first_seen_ms{};
  std::vector<StrikeAim> aims{};  // a sample of those that the nemesis allows
  friend bool operator==(const Leads&, const Leads&) = default;
  REJOIN_FIELDS(features, first_seen_ms, aims)
};

// What a run came to, in little: kept for each seed of a campaign while it is reported.
struct Trial {
  std::uint64_t seed = 0;
  Verdict verdict{};
  std::string says;    // the verdict in one line
  std::string digest;  // 32 hex digits; empty when the run did not end by itself
  std::uint64_t events = 0;
  std::uint64_t messages = 0;
  MonotonicTime virtual_end{};
  // Every way in which it failed, in order of time; empty when it did not.
  std::vector<Signature> signatures;
  std::vector<std::string> broke;  // for each of them, as a sentence; or why the process died
  TreeMap<std::string, std::uint64_t> judged;    // by invariant
  TreeMap<std::string, std::string> unjudged;    // what one that never judged lacked
  TreeMap<std::string, std::uint64_t> injected;  // by fault
  // By fault and by the phase of the cluster (RunOptions::phases).
  TreeMap<std::string, TreeMap<std::string, std::uint64_t>> injected_in;
  TreeMap<std::string, MonotonicTime> began;  // steps that fired, by label
  // Phases of protocols, and kinds of messages: how often; 0 of what could have been.
  TreeMap<std::string, std::uint64_t> reached;
  TreeMap<std::string, std::uint64_t> messages_sent;
  PhaseStrikes strikes{};
  // An encoded Variation: `seed` then only numbers the run, and `drawn` gives its schedule. Empty:
  // the seed's own schedule was run.
  Bytes variation{};
  std::string mutation{};  // that made the variation: `aimed`, `branched`, `remixed`
  Leads leads{};           // from a worker to the guide; empty for everyone else
  // As in RunRecord.
  TreeMap<std::string, std::uint64_t> served{};
  TreeMap<std::string, std::uint64_t> missed{};
  std::vector<std::string> warnings{};
  os::CodeHashes hashes{};  // of the real programs and libraries that it ran
  Duration setup_time{};    // `began` and `first_violation` count from its end
  std::optional<MonotonicTime> first_violation{};
  VerdictScope scope{};
  std::string reason{};                      // the code of the verdict
  std::vector<std::string> warning_codes{};  // one for each warning
  std::uint64_t drawn_faults = 0;            // that a nemesis injected
  DrawnFeatures features{};
  TreeMap<std::string, Key> keys{};  // by signature: a key that shows it, or an empty one
  // The causes by signature. Only real programs have them, because their runs are slow to repeat.
  TreeMap<std::string, ReportedCause> causes{};
  // The node of the first violation had been started again only a few seconds before it.
  bool fails_after_start = false;

  [[nodiscard]] bool failed() const { return !signatures.empty(); }
  // What a search saves it for: `signatures`, or the one signature of an UNKNOWN run.
  [[nodiscard]] std::vector<Signature> findings() const;
  // Whether it has warned that a replay may differ.
  [[nodiscard]] bool may_differ() const;
  [[nodiscard]] bool shows(const Signature& signature) const;
  // Whether it violates that invariant, or fails in that way: `crash`, `unbounded`.
  [[nodiscard]] bool breaks(std::string_view what) const;
  // What it says of that signature, or of the first that it has; empty without findings.
  [[nodiscard]] std::string says_of(const Signature& signature) const;
  // It has only the symptom unless `causes` has that signature.
  [[nodiscard]] ReportedCause cause_of(const Signature& signature) const;
  friend bool operator==(const Trial&, const Trial&) = default;
  REJOIN_FIELDS(seed, verdict, says, digest, events, messages, virtual_end, signatures, broke,
                judged, unjudged, injected, injected_in, began, reached, messages_sent, strikes,
                variation, mutation, leads, served, missed, warnings, hashes, setup_time,
                first_violation, scope, reason, warning_codes, drawn_faults, features, keys, causes,
                fails_after_start)
};

// The schedule that the variation draws, if it can be run; else the first problem.
[[nodiscard]] tl::expected<Schedule, std::string> draw_runnable(
    const Scenario& scenario, const Variation& variation,
    std::vector<StrikeWindow>* windows = nullptr, DrawnFeatures* drawn = nullptr);
// Runs it here. `options.expectations` false: every violation is a failure. With
// `setup_may_fail`, a setup error makes the trial vacuous and is its warning; else it is thrown.
// `samples` receives those of `options.measurements`. Without `options.has_controls`, the trial has
// no causes either. An incident of a checkup is vacuous if its story has not taken place.
[[nodiscard]] Trial run_trial(const Schedule& schedule, const RunOptions& options,
                              bool setup_may_fail = false,
                              std::vector<std::vector<std::int64_t>>* samples = nullptr,
                              bool is_incident = false);
// Returns the cause of the failure with this signature, in a record that has its causes. If the
// record has the cause of another violation of that invariant, the run is analyzed again.
[[nodiscard]] ReportedCause reported_cause(const Signature& signature, const RunRecord& record,
                                           const Schedule& schedule, const RunOptions& options);
// Of a run that took its process along.
[[nodiscard]] Trial trial_of(std::uint64_t seed, const Workers::Death& death);

// What the step with that label came to.
struct StepNote {
  std::string label;
  std::string what;
  friend bool operator==(const StepNote&, const StepNote&) = default;
  REJOIN_FIELDS(label, what)
};

// A run as people look at it: for files.
struct Portrait {
  std::string trace;            // the last events up to the violation of a signature, a line each
  std::vector<StepNote> notes;  // what each step came to
  REJOIN_FIELDS(trace, notes)
};
using Portray = std::function<Portrait(const Schedule&, const Signature&)>;

// With `verdict`, a trial has no causes and none of the warnings of control runs. For a real
// program, each of those takes another run.
enum class TrialDetail : std::uint8_t { full, verdict };

// Tasks of a worker: a run of what a seed draws; of a schedule; what a seed draws.
[[nodiscard]] Bytes task_of_seed(std::uint64_t seed);
[[nodiscard]] Bytes task_of_schedule(const Schedule& schedule,
                                     TrialDetail detail = TrialDetail::full);
// Of a changed schedule, whose setup may fail.
[[nodiscard]] Bytes task_of_candidate(const Schedule& schedule,
                                      TrialDetail detail = TrialDetail::verdict);
[[nodiscard]] Bytes task_of_draw(std::uint64_t seed, const Bytes& variation = {});
// A run with leads. A variation that gives no schedule (it may draw too many steps) is no finding:
// the seed's own schedule takes its place, here and in a draw.
[[nodiscard]] Bytes task_of_guided(std::uint64_t seed, const Bytes& variation);
// A run of an incident of the checkup. No other schedule takes its place, here or in a draw.
[[nodiscard]] Bytes task_of_incident(const Variation& variation);
// Returns `seed-N` or `incident-NAME`, or nothing unless the task is such a run of the search.
[[nodiscard]] std::string name_of_run(ByteView bytes);
// Does any of them. A seed that gives no schedule fails with `no-schedule`. `options.dispatch` is
// of the worker's thread. Without `portray`, portraits are empty.
[[nodiscard]] Work trial_work(const Scenario& scenario, const RunOptions& options,
                              Portray portray = {});
// For schedules alone.
[[nodiscard]] Work trial_work(const RunOptions& options, Portray portray = {});
// What a worker answered to that task.
[[nodiscard]] Trial trial_of(std::uint64_t seed, const Workers::Answer& answer);

// Asked of workers with nothing open; each waits for the answer. None: no process can be made,
// or they give up (Workers::give_up_when).
[[nodiscard]] std::optional<Workers::Answer> ask(Workers& workers, Bytes task);
// What the seed draws. The error says why there is no schedule that can be run: `died` when drawing
// it took the worker along.
struct NoSchedule {
  std::string why;
  bool died = false;
};
[[nodiscard]] tl::expected<Schedule, NoSchedule> drawn(Workers& workers, std::uint64_t seed,
                                                       const Bytes& variation = {});
// The guesses of shrink/focus.hpp.
[[nodiscard]] std::vector<Schedule> focus_on(Workers& workers, const Schedule& schedule,
                                             const Signature& signature);
// Sets `cause` to the one that `rejoin run` gives. It is left alone for a program that crashed,
// whose trial has it already, and for a failure that ends or stalls the worker.
void complete_cause(Workers& workers, const Schedule& schedule, const Signature& signature,
                    ReportedCause& cause);
// Returns the defining_kinds of the violation's cause, or none if the run is too long to analyze.
[[nodiscard]] std::optional<std::vector<LinkKind>> cause_kinds(Workers& workers,
                                                               const Schedule& schedule,
                                                               const Signature& signature);
// Empty when looking takes the worker along.
[[nodiscard]] Portrait portrait(Workers& workers, const Schedule& schedule,
                                const Signature& signature);

}  // namespace rejoin::sim
