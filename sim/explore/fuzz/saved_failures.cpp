#include "sim/explore/fuzz/saved_failures.hpp"

#include <filesystem>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/fuzz/found.hpp"
#include "sim/explore/fuzz/reseeds.hpp"
#include "sim/explore/fuzz/saved_code.hpp"
#include "sim/explore/fuzz/saved_origin.hpp"
#include "sim/explore/shrink/reductions.hpp"

namespace rejoin::sim {

namespace {

// A saved file, if it still is a schedule; else why not.
tl::expected<Schedule, std::string> load_saved_schedule(const std::string& file,
                                                        const Vocabulary& vocabulary) {
  const auto scenario = load_scenario(file, vocabulary);
  if (!scenario) return tl::unexpected(scenario.error().front().message);
  return draw_runnable(*scenario, Variation::of_seed(scenario->seed()));
}

std::string folder_of_saved(const std::string& file) {
  return file.substr(0, file.rfind('/'));
}

}  // namespace

struct SavedFailures::Loaded {
  std::string yaml;
  tl::expected<Schedule, std::string> schedule;
  Found found{};
  std::optional<Schedule> as_found{};
  bool has_origin = false;
  std::string mismatch{};  // empty: it applies
  bool is_of_namesake = false;
};

SavedFailures::Loaded SavedFailures::load(const Findings::Saved& saved) const {
  Loaded out{.yaml = os::read_or_empty(saved.file),
             .schedule = load_saved_schedule(saved.file, vocabulary_)};
  out.found = found_in(out.yaml);
  out.has_origin = !out.found.failure.what.empty() && !out.found.scenario.empty();
  if (!out.has_origin) return out;
  auto as_found = load_saved_schedule(folder_of_saved(saved.file) + "/schedule.yaml", vocabulary_);
  if (as_found) out.as_found = *std::move(as_found);
  // A directory that the user has chosen may serve several scenarios, unless they have one name.
  out.is_of_namesake =
      (!out.schedule || out.schedule->name == scenario_.name()) &&
      origin_of_saved(out.found.scenario, scenario_.files().front()) == SavedOrigin::other_file;
  if (out.is_of_namesake) {
    out.mismatch = "another scenario file (" + out.found.scenario + ")";
  } else if (out.schedule) {
    out.mismatch = settings_.mismatch(out.found.failure, *out.schedule, out.as_found);
  } else if (out.as_found) {
    out.mismatch = settings_.mismatch(out.found.failure, *out.as_found, out.as_found);
  }
  return out;
}

void SavedFailures::replay(const Findings::Saved& saved, Workers& workers,
                           const std::function<bool()>& stop) {
  const Loaded loaded = load(saved);
  const bool was_undecided = loaded.found.broke == kUnknownFinding;
  if (!loaded.mismatch.empty()) {
    skipped_.push_back({.slug = saved.slug,
                        .folder = folder_of_saved(saved.file),
                        .why = loaded.mismatch,
                        .was_undecided = was_undecided});
    return;
  }
  Replay& out = replayed_.emplace_back();
  run(saved, loaded, workers, out);
  if (out.report.outcome != ReplayedFailure::Outcome::mended) return;
  const auto scenario = load_scenario(saved.file, vocabulary_);
  const auto check =
      scenario ? check_fix(workers, *scenario, *out.schedule, {out.events, stop}) : std::nullopt;
  if (!check) return;
  out.report.reseeded = {check->runs, check->failed_before, check->failed_now, check->is_weak()};
  if (const Effect effect = effect_of(diagnosis_of(*check).code); effect != Effect::none) {
    out.report.outcome =
        is_gap(effect) ? ReplayedFailure::Outcome::unknown : ReplayedFailure::Outcome::fails;
    out.report.is_outdated = false;
    out.report.says.clear();
  }
  append_item(out.report.says, to_text(*check), "; ");
}

void SavedFailures::catch_up(const Signature& signature, Workers& workers) {
  const Findings::Saved saved{.slug = to_slug(signature), .file = findings_.file_of(signature)};
  if (saved.file.empty() || known_texts_.contains(os::read_or_empty(saved.file))) return;
  run(saved, load(saved), workers, saved_meanwhile_[signature] = Replay());
}

void SavedFailures::note_saved(const Signature& signature) {
  known_texts_.insert(os::read_or_empty(findings_.file_of(signature)));
}

void SavedFailures::run(const Findings::Saved& saved, const Loaded& loaded, Workers& workers,
                        Replay& out) {
  using Outcome = ReplayedFailure::Outcome;
  const bool was_undecided = loaded.found.broke == kUnknownFinding;
  known_texts_.insert(loaded.yaml);
  out.report.slug = saved.slug;
  out.report.file = saved.file;
  out.report.was_undecided = was_undecided;
  out.report.outcome = Outcome::no_longer_fits;
  if (!loaded.schedule) {
    out.report.says = loaded.schedule.error();
    return;
  }
  const Schedule& schedule = *loaded.schedule;
  const std::optional<Workers::Answer> answer = ask(workers, task_of_schedule(schedule));
  if (!answer && !workers.failed()) {
    out.report.outcome = Outcome::unknown;
    out.report.was_undecided = false;  // This is no new sighting for the history.
    out.report.says = "the time limit ended before its replay did; raise --max-time";
    return;
  }
  if (!answer) {
    out.report.says = "cannot start a process for the run";
    return;
  }
  const Trial trial = trial_of(schedule.seed, *answer);
  if (!trial.hashes.empty()) {
    const auto scenario = load_scenario(saved.file, vocabulary_);
    const std::string difference = scenario ? code_difference(*scenario, trial.hashes) : "";
    if (!difference.empty()) warnings_.push_back("saved failure " + saved.slug + ": " + difference);
  }
  const Found& found = loaded.found;
  const std::vector<Signature> shown = was_undecided ? trial.findings() : trial.signatures;
  // By hand, a file may be saved without what it showed: then any failure is what it is for.
  const Signature* const own =
      found.slug.empty() && !shown.empty() ? shown.data() : found.among(shown);
  // A failure whose symptom has changed keeps its directory under the current signature.
  if (own != nullptr && !is_saved_as(*own, found.slug) &&
      without_settings(saved.slug) == found.slug)
    out.report.slug.replace(0, found.slug.size(), to_slug(*own));
  // The file may also break an invariant that is no longer checked, for example. But a run that
  // was cut short must not pass for one that shows a fix.
  const auto other = algo::find_if(trial.signatures, [&](const Signature& each) {
    return !loaded.has_origin || each.what == "step-never-fired" || each.what == "unbounded" ||
           each.what == "hang" || waits_for_program(each) ||
           settings_.mismatch(each, schedule, loaded.as_found).empty();
  });
  if (own != nullptr) {
    out.report.outcome = is_unknown(*own) ? Outcome::unknown : Outcome::fails;
    out.report.says = trial.says_of(*own);
    out.reported = out.shows = *own;
    out.seed = found.seed.value_or(schedule.seed);
    out.incident = found.incident;
    out.minimal = found.is_minimal;
    out.report.on_ext4 = found.on_ext4;
  } else if (other != trial.signatures.end()) {
    // Something that it is anchored to happens no more; or it fails, but not as it did.
    const bool fits = other->what != "step-never-fired";
    out.report.outcome = fits ? Outcome::differs : Outcome::no_longer_fits;
    out.report.says = trial.says_of(*other);
    out.reported = *other;
  } else if (trial.verdict == Verdict::unknown) {
    out.report.outcome = Outcome::unknown;
    out.report.says = trial.says;
  } else {
    out.report.outcome = Outcome::mended;
    out.report.says = version_difference(found);
    out.report.is_outdated = !out.report.says.empty();
  }
  if (out.reported) out.report.cause = trial.cause_of(*out.reported);
  out.schedule = schedule;
  out.events = trial.events;
}

std::string SavedFailures::place(const Signature& signature) {
  const std::string slug = to_slug(signature);
  // Several old signatures may have become this one. The smallest file that still fails stays.
  const Replay* best = nullptr;
  for (const Replay& each : replayed_) {
    if (each.shows != signature || !is_saved_as(signature, without_settings(each.report.slug)))
      continue;
    if (best == nullptr || weight_of(*each.schedule) < weight_of(*best->schedule)) best = &each;
  }
  if (best != nullptr) {
    place(*best);
    return best->report.slug;
  }
  // Read again, because another campaign may have saved a file in the meantime.
  std::string name = slug;
  TreeSet<std::string> of_namesakes;
  for (const Findings::Saved& each : findings_.saved()) {
    if (without_settings(each.slug) != slug) continue;
    const Loaded loaded = load(each);
    if (loaded.mismatch.empty()) {
      findings_.assign(signature, folder_of_saved(each.file));
      return each.slug;
    }
    if (each.slug == slug) name = slug + kSettingsMark + settings_.fingerprint();
    if (loaded.is_of_namesake) of_namesakes.insert(each.slug);
  }
  // Another file may have the same settings.
  while (of_namesakes.contains(name)) name += '0';
  findings_.assign(signature, findings_.folder() + "/" + name);
  return name;
}

void SavedFailures::place(const Replay& replay) {
  if (!replay.shows) return;
  if (is_saved_as(*replay.shows, without_settings(replay.report.slug))) {
    findings_.assign(*replay.shows, folder_of_saved(replay.report.file));
  } else {
    place(*replay.shows);  // a folder that a user has named is never written to
  }
}

const SavedFailures::Replay* SavedFailures::still_shown(const Signature& signature) const {
  if (const auto newer = saved_meanwhile_.find(signature); newer != saved_meanwhile_.end())
    return newer->second.shows == signature ? &newer->second : nullptr;
  const auto found = algo::find_if(replayed_, [&](const Replay& each) {
    return each.shows == signature &&
           folder_of_saved(each.report.file) == findings_.folder_of(signature);
  });
  return found == replayed_.end() ? nullptr : &*found;
}

}  // namespace rejoin::sim
