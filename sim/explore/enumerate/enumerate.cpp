#include "sim/explore/enumerate/enumerate.hpp"
#include "model/algo.hpp"
#include "sim/explore/fuzz/reseeds.hpp"
#include "sim/explore/fuzz/saved_code.hpp"

#include <utility>

#include "model/listing.hpp"
#include "model/wire.hpp"
#include "sim/rerun/checked_run.hpp"
#include "sim/run/verdict/verdict.hpp"

namespace rejoin::sim {

namespace enumerating {
namespace {

using Clock = std::chrono::steady_clock;
using Group = EnumerationProgress::Group;

constexpr std::chrono::seconds kSaveEvery{1};

struct Outcome {
  Trial trial;  // only what broke, and what was judged
  bool diverged = false;
  REJOIN_FIELDS(trial, diverged)
};

// Returns the schedule with the requests of `--crashes` and `--reorders`.
Schedule with_requests(const SpaceOrigin& origin, const AddedFaults& faults) {
  Schedule out = origin.with(faults);
  for (const bool is_hold : {false, true}) {
    if ((is_hold ? origin.bounds.reorders : origin.bounds.crashes) == 0) continue;
    TestRequest request{.kind = RequestKind::fault, .name = is_hold ? "--reorders" : "--crashes"};
    // `--faults` alone asks for either kind.
    request.is_named = origin.bounds.faults == origin.bounds.crashes + origin.bounds.reorders;
    for (std::size_t i = 0; i < faults.size(); ++i) {
      if (faults[i].is_hold() != is_hold) continue;
      const Step& step = out.timeline[origin.schedule.timeline.size() + i];
      request.fault = std::get<action::Inject>(step.action).fault;
      request.parts.push_back(step.label);
    }
    if (request.parts.empty()) {
      request.omission = {Omission::Cause::run, "not-added", "no schedule had such a fault",
                          "widen --from, --until, --nodes, --messages or --boundaries"};
    }
    out.requests.push_back(std::move(request));
  }
  return out;
}

// No other schedule exists that could have had a fault which all of these lack.
RequestLedger of_whole_space(RequestLedger requests) {
  const auto is_flag = [](const RequestOutcome& each) { return each.name.starts_with("--"); };
  const bool has_added = algo::any_of(
      requests.outcomes, [&](const auto& each) { return is_flag(each) && each.exercised != 0; });
  for (RequestOutcome& each : requests.outcomes) {
    if (each.exercised != 0 || !is_flag(each)) continue;
    each.is_named |= !has_added;
    for (auto& [code, omission] : each.omissions) omission.cause = Omission::Cause::settings;
  }
  return requests;
}

// All schedules have the nemesis of one seed, so their number says nothing about chance.
RequestLedger of_one_seed(RequestLedger requests) {
  for (RequestOutcome& each : requests.outcomes) {
    each.runs = 1;
    for (auto& [code, omission] : each.omissions) omission.runs = 1;
  }
  return requests;
}

Outcome run_one(const Space& space, std::uint64_t index, RunOptions options) {
  const Schedule schedule = with_requests(space.origin(), space.faults_of(index));
  options.verdict_only = true;
  RunRecord record = checked_run(schedule, options);
  Outcome out;
  out.trial.scope = record.scope;
  out.trial.verdict = record.verdict;
  out.trial.says = record.reason.says;
  out.trial.judged = std::move(record.judged);
  out.trial.served = std::move(record.served);
  out.trial.signatures = signatures_of(record);
  for (const Signature& signature : out.trial.signatures) {
    out.trial.broke.push_back(sentence_of(signature, record));
  }
  for (std::size_t i = space.origin().schedule.timeline.size(); i < schedule.timeline.size(); ++i) {
    const auto its = algo::find(record.faults, schedule.timeline[i].label, &FaultRecord::label);
    if (its == record.faults.end() || its->did == 0) out.diverged = true;
  }
  return out;
}

std::string head_of(ByteView body) {
  return "rejoin enumerate " + to_hex(hash128(body)) + "\n";
}

class Enumerator {
 public:
  Enumerator(const Space& space, const Vocabulary& vocabulary, Findings& findings,
             const FuzzOptions& options)
      : space_(space), vocabulary_(vocabulary), findings_(findings), options_(options) {}

  Enumeration run(EnumerationProgress from) {
    progress_ = std::move(from);
    out_.resumed_at = progress_.ran;
    failed_before_ = progress_.failed;
    for (const Group& group : progress_.groups) save_as_found(group);
    run_schedules();
    out_.seconds = seconds();
    save_progress();
    if (progress_.ran == space_.size()) {
      out_.stopped.clear();
      out_.exhausted = progress_.diverged == 0 && space_.sizes().unsurveyed == 0;
      for (const auto& [name, count] : progress_.judged) {
        if (count == 0) out_.never_judged.push_back(name);
      }
    }
    out_.conclusion = decide_search(totals());
    limit_ = TimeLimit(options_.time_max);
    for (std::size_t i = 0; i < progress_.groups.size(); ++i) {
      if (options_.shrinks && !stops_shrinking()) shrink_group(progress_.groups[i], out_.kept[i]);
      if (!out_.kept[i].file.ends_with("/shrunk.yaml"))
        explain_as_found(progress_.groups[i], out_.kept[i]);
    }
    return std::move(out_);
  }

 private:
  [[nodiscard]] SearchFindings totals() const {
    const bool is_complete = progress_.ran == space_.size();
    const Expectation& expect = space_.origin().schedule.expect;
    const auto is_checked = [](const auto& each) { return each.second != 0; };
    const bool is_interrupted = !is_complete && options_.interrupted();
    return {.unit = "schedule",
            .ran = progress_.ran,
            .stopped = out_.stopped,
            .is_interrupted = is_interrupted,
            .has_failure = progress_.failed != 0,
            .has_undecided = progress_.unknown != 0 || (!out_.exhausted && !is_interrupted),
            .why_undecided = out_.exhausted ? "" : "the enumeration is unfinished",
            .vacuous = progress_.vacuous,
            .first_vacuous = progress_.first_vacuous,
            .has_checked = expect.nothing || !expect.vacuous.empty() ||
                           algo::any_of(progress_.checked, is_checked),
            .never_served = is_complete ? never_served(progress_.served) : "",
            .requests = is_complete && progress_.diverged == 0
                            ? of_whole_space(of_one_seed(progress_.scope.requests))
                            : RequestLedger{},
            .has_unreached_goal = !out_.never_judged.empty()};
  }

  [[nodiscard]] double seconds() const {
    return std::chrono::duration<double>(Clock::now() - started_).count();
  }
  // Empty: there is no reason.
  [[nodiscard]] std::string why_stop() const {
    if (options_.interrupted()) return "interrupted";
    return limit_.is_over() ? kTimeLimitReached : out_.trouble.value_or("");
  }
  [[nodiscard]] bool stops_shrinking() const {
    return !why_stop().empty() || limit_.for_shrinking().is_over();
  }
  // Makes the workers keep to the time limit in the runs that describe a failure, and returns the
  // options for its reseeded runs.
  ReseedOptions describing(const Signature& signature, Workers& workers) const {
    workers.give_up_when([this] { return limit_.is_over_for_reports(); });
    const auto show = [this, &signature](std::uint32_t done, std::uint32_t all) {
      if (!options_.on_progress) return;
      options_.on_progress(
          {.doing = "reseeded runs of " + signature.what, .done = done, .all = all});
    };
    return {.runs = options_.reseeds,
            .stop = [this] { return options_.interrupted() || limit_.is_over_for_reports(); },
            .on_wait = show};
  }
  bool went_well(const std::optional<std::string>& problem) {
    if (!out_.trouble) out_.trouble = problem;
    return !problem;
  }

  void run_schedules() {
    Workers workers({.count = options_.jobs, .patience = options_.patience}, [this](ByteView task) {
      return encode(run_one(space_, decode<std::uint64_t>(task).value(), options_.run));
    });
    (void)work_in_order(workers, {.first = progress_.ran,
                                  .end = space_.size(),
                                  .make = [](std::uint64_t index) { return encode(index); },
                                  .take = [this](const auto& answer) { return take(answer); },
                                  .tick = [this] { return tick(); }});
    if (workers.failed()) {
      out_.stopped = "cannot start a process for the runs";
      went_well(out_.stopped);
    }
  }

  bool tick() {
    if (Clock::now() - saved_ >= kSaveEvery) save_progress();
    if (options_.on_progress) {
      FuzzProgress now{.doing = "schedules",
                       .done = progress_.ran - out_.resumed_at,
                       .all = space_.size() - out_.resumed_at,
                       .seconds = seconds(),
                       .seconds_max = limit_.seconds_from(started_),
                       .unit = "schedule"};
      for (const Group& group : progress_.groups) now.failures[group.signature.what] += group.count;
      options_.on_progress(now);
    }
    out_.stopped = why_stop();
    return out_.stopped.empty();
  }

  bool take(const Workers::Answer& answer) {
    const Outcome outcome = answer.death ? Outcome{.trial = trial_of(0, *answer.death)}
                                         : decode<Outcome>(answer.reply).value();
    const Trial& trial = outcome.trial;
    const Schedule& file = space_.origin().schedule;
    ++progress_.ran;
    progress_.scope.add(trial.scope);
    if (trial.verdict == Verdict::unknown && progress_.unknown++ == 0)
      progress_.why_unknown = trial.says;
    if (trial.verdict == Verdict::vacuous && progress_.vacuous++ == 0)
      progress_.first_vacuous = "schedule " + grouped(progress_.ran) + " is " + trial.says;
    progress_.diverged += outcome.diverged ? 1U : 0U;
    const std::vector<std::string> required = required_invariants(file);
    for (const auto& [name, count] : trial.judged) {
      progress_.checked[name] += count;
      const bool is_due = algo::count(required, name) != 0 && !file.expect.nothing &&
                          algo::count(file.expect.vacuous, name) == 0;
      if (is_due) progress_.judged[name] += count;
    }
    for (const auto& [kind, count] : trial.served) {
      if (!file.expect.nothing) progress_.served[kind] += count;
    }
    for (const std::string& name : file.expect.violates) {
      if (trial.breaks(name) && (answer.task == 0 || progress_.expected.contains(name))) {
        ++progress_.expected[name];
      }
    }
    bool failed = false;
    for (std::size_t i = 0; i < trial.signatures.size(); ++i) {
      if (progress_.expected.contains(trial.signatures[i].what)) continue;
      count_failure(answer.task, trial.signatures[i], trial.broke[i]);
      failed = true;
    }
    if (!failed || ++progress_.failed - failed_before_ != options_.failures_max) return true;
    out_.stopped = "reached the failure limit";
    return false;
  }

  void count_failure(std::uint64_t index, const Signature& signature, const std::string& says) {
    auto group = algo::find(progress_.groups, signature, &Group::signature);
    if (group == progress_.groups.end()) {
      group =
          progress_.groups.insert(group, {.signature = signature, .says = says, .first = index});
      findings_.set_aside(signature);
      save_as_found(*group);
    }
    ++group->count;
    group->unreduced += space_.weight_of(index);
  }

  void save_progress() {
    const Bytes body = encode(progress_);
    went_well(os::write_atomically(progress_file_in(findings_.folder()),
                                   head_of(body) + std::string(body.begin(), body.end())));
    saved_ = Clock::now();
  }

  [[nodiscard]] Schedule schedule_of(const Group& group) const {
    Schedule out = space_.origin().with(space_.faults_of(group.first));
    out.expect = out.expect.only_gaps();
    return out;
  }
  [[nodiscard]] FailureOrigin provenance_of(const Group& group) const {
    FailureOrigin out =
        sim::provenance_of(options_, group.signature, space_.origin().schedule.seed, group.says);
    out.folder = findings_.folder_of(group.signature);
    return out;
  }

  void save_as_found(const Group& group) {
    FailureOrigin from = provenance_of(group);
    const Schedule schedule = schedule_of(group);
    std::string reseeded;
    if (!capabilities_of(schedule).is_predictable) {  // a group does not keep its hashes
      Workers worker({.patience = options_.patience}, trial_work(options_.run));
      const ReseedOptions reseeds = describing(group.signature, worker);
      const auto answer = ask(worker, task_of_schedule(schedule));
      const Trial trial = answer ? trial_of(schedule.seed, *answer) : Trial{};
      from.hashes = trial.hashes;
      if (!options_.shrinks) {
        reseeded = reseeded_line(worker, schedule, group.signature, trial.events, reseeds);
      }
    }
    const std::string yaml =
        failure_file(schedule, from, {"Found by `rejoin enumerate`; not shrunk."}, {}, nullptr);
    const bool is_saved = went_well(findings_.save_schedule(group.signature, yaml + reseeded));
    out_.kept.push_back({.file = is_saved ? from.folder + "/schedule.yaml" : "", .shrunk_to = {}});
  }

  void explain_as_found(const Group& group, Enumeration::Kept& kept) {
    kept.cause.symptom = group.says;
    if (!options_.explains || options_.interrupted()) return;
    Workers worker({.patience = options_.patience}, trial_work(options_.run));
    worker.give_up_when([this] { return limit_.is_over_for_reports(); });
    const Schedule schedule = schedule_of(group);
    // The trial of a program has the cause of its crash.
    if (const auto answer =
            group.signature.what == "programs-behave" && !waits_for_program(group.signature)
                ? ask(worker, task_of_schedule(schedule))
                : std::nullopt)
      kept.cause = trial_of(schedule.seed, *answer).cause_of(group.signature);
    complete_cause(worker, schedule, group.signature, kept.cause);
  }

  void shrink_group(const Group& group, Enumeration::Kept& kept) {
    const Signature& signature = group.signature;
    Workers workers({.count = options_.jobs, .patience = options_.patience},
                    trial_work(options_.run, options_.portray));
    const auto show = [&](const Schedule& /*smaller*/, std::uint64_t runs) {
      if (!options_.on_progress) return;
      options_.on_progress({.doing = "shrinking " + signature.what, .done = runs});
    };
    const auto stop = [this] { return stops_shrinking(); };
    const auto found =
        shrink_failure(schedule_of(group), signature, vocabulary_, workers, options_,
                       {.stop = stop, .on_wait = show, .time_max = limit_.for_shrinking().left()});
    if (!found) {
      if (!stop()) kept.shrunk_to = found.error();
      return;
    }
    workers.abandon();
    const ReseedOptions reseeds = describing(signature, workers);
    kept.shrunk_to = to_text(*found);
    const FailureOrigin from = provenance_of(group);
    const std::string origin = "Found by enumerating " + options_.file + ".";
    if (went_well(save_with_trace(*found, from, origin, vocabulary_, workers, findings_))) {
      kept.file = from.folder + "/shrunk.yaml";
      kept.cause = found->trial.cause_of(signature);
      if (options_.explains && !options_.interrupted())
        complete_cause(workers, found->schedule, signature, kept.cause);
      (void)went_well(
          add_reseeded_runs({kept.file, found->schedule, signature, found->trial.events}, workers,
                            findings_, reseeds));
    }
  }

  const Space& space_;
  const Vocabulary& vocabulary_;
  Findings& findings_;
  const FuzzOptions& options_;
  Enumeration out_;
  EnumerationProgress& progress_ = out_.progress;
  std::uint64_t failed_before_ = 0;  // it was resumed
  const Clock::time_point started_ = Clock::now();
  TimeLimit limit_{options_.time_max};  // of the schedules, and then of shrinking
  Clock::time_point saved_ = started_;
};

}  // namespace
}  // namespace enumerating

std::string progress_file_in(const std::string& folder) {
  return folder + "/progress";
}

tl::expected<EnumerationProgress, std::string> load_progress(const std::string& folder,
                                                             const SpaceFingerprint& must_be) {
  const std::string path = progress_file_in(folder);
  const std::string content = os::read_or_empty(path);
  if (content.empty()) return tl::unexpected("`" + path + "` is missing or empty");
  const ByteView body = as_bytes(std::string_view(content).substr(content.find('\n') + 1));
  auto out = content.starts_with(enumerating::head_of(body)) ? decode<EnumerationProgress>(body)
                                                             : std::nullopt;
  if (!out) return tl::unexpected("`" + path + "` is damaged");
  std::string changes;
  for (const auto& [name, value] : must_be) {
    const std::string& was = out->fingerprint[name];
    if (was == value) continue;
    append_item(changes, name + " changed from `" + was + "` to `" + value + "`", "; ");
  }
  if (changes.empty()) return *std::move(out);
  return tl::unexpected("`" + path + "` belongs to another enumeration: " + changes);
}

Enumeration enumerate(const Space& space, EnumerationProgress progress,
                      const Vocabulary& vocabulary, Findings& findings,
                      const FuzzOptions& options) {
  return enumerating::Enumerator(space, vocabulary, findings, options).run(std::move(progress));
}

}  // namespace rejoin::sim
