#include "sim/explore/trial.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/campaign_record.hpp"
#include "model/check.hpp"
#include "model/tree_map.hpp"
#include "model/utf8.hpp"
#include "model/wire.hpp"
#include "sim/explore/explain/explain.hpp"
#include "sim/explore/fuzz/checkup/premise.hpp"
#include "sim/explore/fuzz/saved_code.hpp"
#include "sim/explore/shrink/focus.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/rerun/checked_run.hpp"
#include "sim/rerun/run_causes.hpp"
#include "sim/run/observers/coverage.hpp"
#include "sim/run/timeline/step_words.hpp"
#include "sim/run/verdict/verdict.hpp"
#include "sim/run/verify/canonical.hpp"

namespace rejoin::sim {

namespace {

enum class Question : std::uint8_t {
  run_seed,
  run_schedule,
  draw,
  portrait,
  run_guided,
  focus,
  cause,
  cause_kinds,
  run_incident
};

struct TrialTask {
  Question question{};
  std::uint64_t seed = 0;
  Bytes schedule{};
  Signature signature{};
  Bytes variation{};
  bool setup_may_fail = true;
  TrialDetail detail{};
  REJOIN_FIELDS(question, seed, schedule, signature, variation, setup_may_fail, detail)
};

struct Drawn {
  Bytes schedule;
  std::string why;  // there is none; empty: there is
  REJOIN_FIELDS(schedule, why)
};

Trial without_schedule(std::uint64_t seed, const std::string& why) {
  Trial out;
  out.seed = seed;
  out.verdict = Verdict::fail;
  out.says = "there is no schedule to run";
  out.broke = {why};
  out.signatures.push_back({.what = "no-schedule", .role = {}, .shape = {}});
  return out;
}

Trial without_setup(const Schedule& schedule, const RunRecord& record) {
  Trial out;
  out.seed = record.seed;
  out.verdict = Verdict::vacuous;
  out.says = as_utf8(record.reason.says, "?");
  out.digest = to_hex(record.digest);
  out.warnings = {as_utf8(with_setup_cause(record.reason.says, schedule, record), "?")};
  out.reason = kSetupFailed;
  out.warning_codes = {out.reason};
  return out;
}

bool fails_after_start(const RunRecord& record) {
  static constexpr Duration kStartMax = 5s;
  const Violation& first = record.violations.front();
  return algo::any_of(record.outages, [&first](const Outage& each) {
    return each.node == first.node && each.until <= first.at && first.at - each.until <= kStartMax;
  });
}

// Clears the task's variation if the seed's own schedule has to take its place.
tl::expected<Schedule, std::string> draw_varied(const Scenario& scenario, TrialTask& task,
                                                std::vector<StrikeWindow>& windows,
                                                DrawnFeatures& drawn) {
  if (!task.variation.empty()) {
    const std::optional<Variation> variation = decode<Variation>(task.variation);
    if (!variation) return tl::unexpected(std::string("the run has a damaged variation"));
    auto schedule = draw_runnable(scenario, *variation, &windows, &drawn);
    if (schedule || !variation->incident.empty()) return schedule;
    task.variation.clear();
    windows.clear();
    drawn = {};
  }
  return draw_runnable(scenario, Variation::of_seed(task.seed), &windows, &drawn);
}

// Each kind of reliance is tried equally often, or the many writes would hide the few votes.
std::vector<StrikeAim> sample_aims(const Sightings& seen, const std::vector<StrikeWindow>& windows,
                                   std::uint64_t seed) {
  constexpr std::size_t kAimsMax = 8;
  constexpr std::size_t kTriesMax = 48;
  DrawKey key{.seed = seed, .domain = Domain::nemesis};
  const auto roll = [&key](std::size_t bound) {
    ++key.attempt;
    return static_cast<std::size_t>(below(rejoin::draw(key), bound));
  };
  std::vector<StrikeAim> out;
  for (std::size_t i = 0; i < kTriesMax && out.size() < kAimsMax && !windows.empty(); ++i) {
    const StrikeWindow& window = windows[roll(windows.size())];
    const std::vector<Reliance>& all = seen.reliances[roll(Reliance::kKinds)];
    const auto first_from = [&all](MonotonicTime at) {
      const auto is_before = [at](const Reliance& each) { return each.at < at; };
      return static_cast<std::size_t>(std::partition_point(all.begin(), all.end(), is_before) -
                                      all.begin());
    };
    const std::size_t first = first_from(window.from);
    const std::size_t end = first_from(window.until - 1us);
    if (first >= end) continue;
    const Reliance& chosen = all[first + roll(end - first)];
    const StrikeAim aim{.strike = window.strike,
                        .at = std::chrono::floor<std::chrono::microseconds>(chosen.at) + 1us,
                        .node = chosen.node};
    const bool may = window.victims.empty() || algo::count(window.victims, aim.node) != 0;
    if (may && algo::count(out, aim) == 0) out.push_back(aim);
  }
  return out;
}

Trial guided_trial(const Scenario& scenario, TrialTask task, RunOptions options) {
  std::vector<StrikeWindow> windows;
  DrawnFeatures drawn;
  const auto schedule = draw_varied(scenario, task, windows, drawn);
  if (!schedule) return without_schedule(task.seed, schedule.error());
  Sightings seen;
  options.sightings = &seen;
  options.guides = true;
  Trial out = run_trial(*schedule, options, task.setup_may_fail);
  out.seed = task.seed;
  out.variation = std::move(task.variation);
  out.features = std::move(drawn);
  // The nemesis counts time from the end of the setup.
  for (MonotonicTime& at : seen.first_seen) at = std::max(at - out.setup_time, MonotonicTime{});
  for (std::vector<Reliance>& all : seen.reliances) {
    for (Reliance& each : all) each.at -= out.setup_time;
  }
  out.leads.aims = sample_aims(seen, windows, task.seed);
  out.leads.features = std::move(seen.features);
  MonotonicTime last_strike{};
  for (const Step& step : schedule->timeline) {
    if (step.origin != Step::Origin::nemesis) continue;
    for (const std::string& label : {step.label, end_label(step.label)}) {
      if (const auto began = out.began.find(label); began != out.began.end())
        last_strike = std::max(last_strike, began->second);
    }
  }
  for (const MonotonicTime at : seen.first_seen) {
    if (at >= last_strike) break;
    out.leads.first_seen_ms.push_back(at.time_since_epoch() / 1ms);
  }
  return out;
}

Bytes drawn_of(const Scenario& scenario, TrialTask task) {
  std::vector<StrikeWindow> windows;
  DrawnFeatures drawn;
  const auto schedule = draw_varied(scenario, task, windows, drawn);
  return encode(schedule ? Drawn{encode_schedule(*schedule), {}} : Drawn{{}, schedule.error()});
}

std::vector<Bytes> guesses_for(const TrialTask& task, const RunOptions& options) {
  std::vector<Bytes> out;
  const auto schedule = decode_schedule(task.schedule);
  CHECK_THAT(schedule.has_value());
  RunOptions shortened = options;
  shortened.ends_at_violation_of = task.signature.what;
  RunRecord record = run(*schedule, shortened);
  // The first violation of the invariant may have another signature.
  if (violation_of(task.signature, record) == nullptr) record = run(*schedule, options);
  const Violation* const violation = violation_of(task.signature, record);
  if (violation == nullptr) return out;
  for (const Schedule& each : focused(*schedule, record, *violation))
    out.push_back(encode_schedule(each));
  return out;
}

Bytes analysis_for(const TrialTask& task, const RunOptions& options) {
  const auto schedule = decode_schedule(task.schedule);
  CHECK_THAT(schedule.has_value());
  // The record has to hold all that `rejoin run` bases its causes on.
  RunOptions full = options;
  full.costs = full.incidents = true;
  RunRecord record =
      task.question == Question::cause ? traced_run(*schedule, full) : run(*schedule, full);
  if (task.question == Question::cause) {
    put_first(task.signature, record);
    add_causes(*schedule, options, record);
    return encode(reported_cause(task.signature, record, *schedule, options));
  }
  const Violation* const violation = violation_of(task.signature, record);
  if (violation == nullptr || (record.system.empty() && !is_cheap_to_replay(*schedule, record)))
    return {};
  return encode(defining_kinds(observed_cause(*schedule, options, record, *violation)));
}

template <class Reply>
std::optional<Reply> ask_about(Workers& workers, Question question, const Schedule& schedule,
                               const Signature& signature) {
  const auto answer = ask(workers, encode(TrialTask{.question = question,
                                                    .schedule = encode_schedule(schedule),
                                                    .signature = signature}));
  if (!answer || answer->death) return std::nullopt;
  return decode<Reply>(answer->reply);
}

// `scenario` is null where only schedules are run.
Bytes answer_to(ByteView bytes, const Scenario* scenario, const RunOptions& options,
                const Portray& portray) {
  const std::optional<TrialTask> task = decode<TrialTask>(bytes);
  CHECK_THAT(task.has_value());
  switch (task->question) {
    case Question::run_seed: {
      CHECK_THAT(scenario != nullptr);
      DrawnFeatures drawn;
      const auto schedule =
          draw_runnable(*scenario, Variation::of_seed(task->seed), nullptr, &drawn);
      Trial trial = schedule ? run_trial(*schedule, options, task->setup_may_fail)
                             : without_schedule(task->seed, schedule.error());
      trial.features = std::move(drawn);
      return encode(trial);
    }
    case Question::run_schedule: {
      const auto schedule = decode_schedule(task->schedule);
      RunOptions own = options;
      own.has_controls = task->detail == TrialDetail::full;
      return encode(schedule ? run_trial(*schedule, own, task->setup_may_fail)
                             : without_schedule(0, schedule.error()));
    }
    case Question::run_incident: {
      const std::optional<Variation> variation = decode<Variation>(task->variation);
      CHECK_THAT(scenario != nullptr && variation.has_value());
      const auto schedule = draw_runnable(*scenario, *variation);
      return encode(schedule ? run_trial(*schedule, options, task->setup_may_fail, nullptr,
                                         /*is_incident=*/true)
                             : without_schedule(variation->weather, schedule.error()));
    }
    case Question::draw:
      CHECK_THAT(scenario != nullptr);
      return drawn_of(*scenario, *task);
    case Question::run_guided:
      CHECK_THAT(scenario != nullptr);
      return encode(guided_trial(*scenario, *task, options));
    case Question::focus:
      return encode(guesses_for(*task, options));
    case Question::cause:
    case Question::cause_kinds:
      return analysis_for(*task, options);
    case Question::portrait:
      break;
  }
  const auto schedule = decode_schedule(task->schedule);
  const bool can = schedule && portray;
  return encode(can ? portray(*schedule, task->signature) : Portrait{});
}

}  // namespace

tl::expected<Schedule, std::string> draw_runnable(const Scenario& scenario,
                                                  const Variation& variation,
                                                  std::vector<StrikeWindow>* windows,
                                                  DrawnFeatures* drawn) {
  auto schedule = scenario.vary(variation, windows, drawn);
  if (!schedule) return tl::unexpected(schedule.error().front().message);
  const std::vector<std::string> complaints = check_schedule(*schedule);
  if (!complaints.empty()) return tl::unexpected(complaints.front());
  return *std::move(schedule);
}

bool Trial::may_differ() const {
  return algo::count(warning_codes, kReplayMayDiffer) != 0;
}

std::vector<Signature> Trial::findings() const {
  if (verdict != Verdict::unknown || scope.undecided.empty()) return signatures;
  const auto& [name, gap] = *scope.undecided.begin();  // the one that `says` names
  return {{.what = kUnknownFinding, .role = {}, .shape = shape_of(name), .code = gap.code}};
}

bool Trial::shows(const Signature& signature) const {
  return algo::count(findings(), signature) != 0;
}

bool Trial::breaks(std::string_view what) const {
  return algo::count(signatures, what, &Signature::what) != 0;
}

Trial run_trial(const Schedule& schedule, const RunOptions& options, bool setup_may_fail,
                std::vector<std::vector<std::int64_t>>* samples, bool is_incident) {
  TreeMap<std::string, TreeMap<std::string, std::uint64_t>> phases;
  RunOptions counting = options;
  Reached reached;
  const bool finds_causes = options.has_controls && runs_programs(schedule);
  counting.verdict_only = !finds_causes && samples == nullptr;
  counting.incidents = finds_causes;
  counting.phases = &phases;
  counting.reached = &reached;
  Sightings seen;
  if (counting.sightings == nullptr) counting.sightings = &seen;
  const os::CodeWitness code;
  RunRecord record = checked_run(schedule, counting, setup_may_fail);
  if (record.reason.code == kSetupFailed) return without_setup(schedule, record);
  if (samples != nullptr) {
    credit_samples(record);
    *samples = record.samples;
  }
  TreeMap<std::string, ReportedCause> causes;
  if (finds_causes && record.verdict != Verdict::pass) {
    add_causes(schedule, options, record);
    Trial bare;
    bare.verdict = record.verdict;
    bare.signatures = signatures_of(record);
    bare.scope = record.scope;
    for (const Signature& each : bare.findings())
      causes[to_text(each)] = reported_cause(each, record, schedule, options);
  }
  // A fault may defeat an operator's step in some seeds, but not in all.
  for (const FaultRecord& step : record.faults) {
    if (step.may_miss || step.command == FaultRecord::Command::none ||
        algo::count(schedule.expect.vacuous, step.fault) != 0)
      continue;
    record.judged["step \"" + step.label + '"'] =
        step.command == FaultRecord::Command::disturbed ? 0 : 1;
  }
  Trial out{.seed = schedule.seed,
            .verdict = record.verdict,
            .says = record.reason.says,
            .digest = to_hex(record.digest),
            .events = record.events,
            .messages = record.messages,
            .virtual_end = record.virtual_end,
            .signatures = signatures_of(record),
            .broke = {},
            .judged = std::move(record.judged),
            .unjudged = std::move(record.unjudged),
            .injected = std::move(record.injected),
            .injected_in = std::move(phases),
            .began = {},
            .reached = std::move(reached.phases),
            .messages_sent = std::move(reached.messages),
            .strikes = std::move(counting.sightings->strikes),
            .served = std::move(record.served),
            .missed = std::move(record.missed),
            .warnings = sentences_of(record.warnings()),
            .hashes = code.hashes(),
            .setup_time = record.setup_time,
            .scope = std::move(record.scope),
            .reason = record.reason.code,
            .causes = std::move(causes)};
  if (is_incident && out.verdict == Verdict::pass) {
    if (std::string unmet = unmet_premise(schedule, record); !unmet.empty()) {
      out.verdict = Verdict::vacuous;
      out.says = std::move(unmet);
    } else if (has_refused_all_writes(record)) {
      out.reason = kWritesRefused;
    }
  }
  for (const Diagnosis& warning : record.warnings()) out.warning_codes.push_back(warning.code);
  for (const FaultRecord& step : record.faults) {
    if (step.may_miss && step.touched != 0) ++out.drawn_faults;
  }
  if (!record.violations.empty()) {
    out.first_violation =
        record.timeline_time(std::ranges::min(record.violations, {}, &Violation::at).at);
    out.fails_after_start = fails_after_start(record);
  }
  // What is promised besides may have nothing to judge; what was asked for may not.
  std::vector<std::string> asked = required_invariants(schedule);
  for (const std::string& name : schedule.expect.vacuous) std::erase(asked, name);
  algo::erase_if(out.judged, [&asked](const auto& each) {
    return each.second == 0 && !is_search_goal(each.first) &&
           algo::find(asked, each.first) == asked.end();
  });
  algo::erase_if(out.unjudged,
                 [&out](const auto& each) { return !out.judged.contains(each.first); });
  for (const Transition& transition : record.transitions) {
    out.began[transition.label] = record.timeline_time(transition.at);
  }
  for (const Signature& each : out.signatures) {
    out.broke.push_back(sentence_of(each, record));
    const Violation* const violation = violation_of(each, record);
    if (violation == nullptr) continue;
    const auto example = violation->fields.find("example_key");
    out.keys[to_text(each)] = example == violation->fields.end() ? violation->key : example->second;
  }
  return out;
}

ReportedCause Trial::cause_of(const Signature& signature) const {
  const auto found = causes.find(to_text(signature));
  return found == causes.end() ? ReportedCause{.symptom = says_of(signature)} : found->second;
}

// NOLINTNEXTLINE(misc-no-recursion): the second call finds its violation at the front.
ReportedCause reported_cause(const Signature& signature, const RunRecord& record,
                             const Schedule& schedule, const RunOptions& options) {
  const Violation* const own = violation_of(signature, record);
  ReportedCause out{.symptom = sentence_of(signature, record)};
  const std::string& name = own != nullptr ? own->invariant : out.symptom;
  if (!record.cause_details.contains(name)) return out;
  if (own != nullptr && own != &*algo::find(record.violations, name, &Violation::invariant)) {
    RunRecord focused = record;
    put_first(signature, focused);
    add_causes(schedule, options, focused);
    return reported_cause(signature, focused, schedule, options);
  }
  out.text = record.cause_of(name);
  out.details = record.cause_details.at(name);
  return out;
}

std::string Trial::says_of(const Signature& signature) const {
  if (verdict == Verdict::unknown) return says;
  for (std::size_t i = 0; i < signatures.size(); ++i) {
    if (signatures[i] == signature) return broke[i];
  }
  return broke.empty() ? "" : broke.front();
}

Trial trial_of(std::uint64_t seed, const Workers::Death& death) {
  Trial out;
  out.seed = seed;
  out.verdict = Verdict::fail;
  // The text goes into files that must be read again.
  std::string words = as_utf8(death.last_words, "?");
  if (death.hung) {
    out.says = "the run hung and was killed";
    out.signatures.push_back({.what = "hang", .role = {}, .shape = {}});
  } else {
    out.says = "the worker process died: " + death.ending;
    out.signatures.push_back(crash_signature(words, death.ending));
  }
  words.erase(0, std::min(words.find_first_not_of('\n'), words.size()));  // it is a headline
  out.broke = {words.empty() ? out.says : words};
  return out;
}

Bytes task_of_seed(std::uint64_t seed) {
  return encode(TrialTask{.question = Question::run_seed, .seed = seed});
}
Bytes task_of_schedule(const Schedule& schedule, TrialDetail detail) {
  return encode(TrialTask{.question = Question::run_schedule,
                          .schedule = encode_schedule(schedule),
                          .setup_may_fail = false,
                          .detail = detail});
}
Bytes task_of_candidate(const Schedule& schedule, TrialDetail detail) {
  return encode(TrialTask{
      .question = Question::run_schedule, .schedule = encode_schedule(schedule), .detail = detail});
}
Bytes task_of_draw(std::uint64_t seed, const Bytes& variation) {
  return encode(TrialTask{.question = Question::draw, .seed = seed, .variation = variation});
}
Bytes task_of_guided(std::uint64_t seed, const Bytes& variation) {
  return encode(TrialTask{.question = Question::run_guided, .seed = seed, .variation = variation});
}

Bytes task_of_incident(const Variation& variation) {
  return encode(TrialTask{.question = Question::run_incident, .variation = encode(variation)});
}

std::string name_of_run(ByteView bytes) {
  const std::optional<TrialTask> task = decode<TrialTask>(bytes);
  if (!task) return {};
  if (task->question == Question::run_incident)
    return "incident-" + decode<Variation>(task->variation).value_or(Variation{}).incident;
  const bool is_seed =
      task->question == Question::run_seed || task->question == Question::run_guided;
  return is_seed ? "seed-" + std::to_string(task->seed) : "";
}

std::vector<Schedule> focus_on(Workers& workers, const Schedule& schedule,
                               const Signature& signature) {
  const auto guesses = ask_about<std::vector<Bytes>>(workers, Question::focus, schedule, signature);
  std::vector<Schedule> out;
  for (const Bytes& each : guesses.value_or(std::vector<Bytes>())) {
    if (auto guess = decode_schedule(each)) out.push_back(*std::move(guess));
  }
  return out;
}

Work trial_work(const Scenario& scenario, const RunOptions& options, Portray portray) {
  return [scenario, options, portray = std::move(portray)](ByteView task) {
    return answer_to(task, &scenario, options, portray);
  };
}
Work trial_work(const RunOptions& options, Portray portray) {
  return [options, portray = std::move(portray)](ByteView task) {
    return answer_to(task, nullptr, options, portray);
  };
}

Trial trial_of(std::uint64_t seed, const Workers::Answer& answer) {
  if (answer.death) return trial_of(seed, *answer.death);
  std::optional<Trial> out = decode<Trial>(answer.reply);
  CHECK_THAT(out.has_value());
  return *std::move(out);
}

std::optional<Workers::Answer> ask(Workers& workers, Bytes task) {
  CHECK_THAT(workers.open() == 0);
  if (workers.gives_up()) return std::nullopt;
  workers.submit(0, std::move(task));
  while (!workers.failed()) {
    if (auto answer = workers.next(kTick)) return answer;
    if (!workers.gives_up()) continue;
    workers.abandon();
    break;
  }
  return std::nullopt;
}

tl::expected<Schedule, NoSchedule> drawn(Workers& workers, std::uint64_t seed,
                                         const Bytes& variation) {
  const std::optional<Workers::Answer> answer = ask(workers, task_of_draw(seed, variation));
  if (!answer) return tl::unexpected(NoSchedule{.why = "cannot start a worker process"});
  if (answer->death) {
    return tl::unexpected(
        NoSchedule{.why = trial_of(seed, *answer->death).broke.front(), .died = true});
  }
  const std::optional<Drawn> found = decode<Drawn>(answer->reply);
  CHECK_THAT(found.has_value());
  if (!found->why.empty()) return tl::unexpected(NoSchedule{.why = found->why});
  auto schedule = decode_schedule(found->schedule);
  CHECK_THAT(schedule.has_value());
  return *std::move(schedule);
}

Portrait portrait(Workers& workers, const Schedule& schedule, const Signature& signature) {
  return ask_about<Portrait>(workers, Question::portrait, schedule, signature).value_or(Portrait{});
}

void complete_cause(Workers& workers, const Schedule& schedule, const Signature& signature,
                    ReportedCause& cause) {
  if (signature.what == "crash" || signature.what == "hang" || waits_for_program(signature)) return;
  // The trial of a program has found its cause, except for the path of a write.
  if (runs_programs(schedule) && signature.what == "programs-behave") return;
  auto found = ask_about<ReportedCause>(workers, Question::cause, schedule, signature)
                   .value_or(ReportedCause{});
  // The time may run out, and the run of a program may not repeat.
  if (!found.text.empty()) cause = std::move(found);
}

std::optional<std::vector<LinkKind>> cause_kinds(Workers& workers, const Schedule& schedule,
                                                 const Signature& signature) {
  return ask_about<std::vector<LinkKind>>(workers, Question::cause_kinds, schedule, signature);
}

}  // namespace rejoin::sim
