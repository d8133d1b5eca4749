#include "sim/explore/fuzz/reseeds.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/capabilities.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/text/strings.hpp"
#include "sim/explore/fuzz/found.hpp"
#include "sim/explore/fuzz/saved_code.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/os/file.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::sim {

namespace reseeds {
namespace {

struct Wanted {
  std::string what;                     // the invariant, or the kind of failure
  std::string slug;                     // of the signature; empty: any failure of that kind
  std::vector<std::string> expected{};  // violations that say nothing about it
  bool once = false;                    // The first run that shows it is the last.
  bool repeats_own_seed = false;
};

// An implicit check is listed only if it fails, and a withdrawn guarantee is not owed.
bool lacks_check(const Trial& trial, const std::string& what) {
  if (const auto checks = trial.judged.find(what); checks != trial.judged.end())
    return checks->second == 0;
  const InvariantSpec* const spec = Invariants::find(what);
  return spec != nullptr && !spec->traits.is_implicit && !trial.scope.withdrawn.contains(what);
}

void count(Trial trial, const Wanted& wanted, FixCheck& out) {
  const auto is_it = [&wanted](const Signature& each) {
    return wanted.slug.empty() ? each.what == wanted.what : is_saved_as(each, wanted.slug);
  };
  const auto is_expected = [&wanted](const Signature& each) {
    return algo::count(wanted.expected, each.what) != 0;
  };
  if (algo::any_of(trial.findings(), is_it)) {
    if (out.failed_now++ == 0) out.first_failure = std::move(trial);
  } else if (!algo::all_of(trial.signatures, is_expected)) {
    if (out.failed_otherwise++ == 0) out.other_seed = trial.seed;
    out.is_same_check_broken = out.is_same_check_broken || trial.breaks(wanted.what);
  } else if (trial.verdict == Verdict::unknown || trial.reason == kSetupFailed ||
             lacks_check(trial, wanted.what)) {
    ++out.unchecked;
  }
}

FixCheck run_all(Workers& workers, Schedule schedule, const Wanted& wanted, std::uint32_t runs,
                 const ReseedOptions& options) {
  const std::uint64_t first = schedule.seed + (wanted.repeats_own_seed ? 0 : 1);
  FixCheck out{.runs = runs};
  const auto make = [&](std::uint64_t n) {
    schedule.seed = first + n;
    return task_of_candidate(schedule);
  };
  std::uint32_t done = 0;
  const auto take = [&](const Workers::Answer& answer) {
    // A signal that stops the command may have reached the programs of this run, too.
    if (options.stop()) return false;
    count(trial_of(first + done++, answer), wanted, out);
    if (wanted.once && out.first_failure) out.runs = done;
    return done < out.runs;
  };
  const auto goes_on = [&] {
    if (done == runs) return false;
    if (options.on_wait) options.on_wait(done, runs);
    return !options.stop();
  };
  (void)work_in_order(workers, {.end = runs, .make = make, .take = take, .tick = goes_on});
  out.is_stopped = done < out.runs;
  return out;
}

// Thirty runs find a failure of one seed in ten, nineteen times out of twenty. Short runs of the
// built-in store are cheap enough to find rarer ones.
std::uint32_t runs_after_upgrade(const Schedule& schedule, std::uint64_t events) {
  constexpr std::uint64_t kRunsMin = 30;
  constexpr std::uint64_t kRunsMax = 100;
  constexpr std::uint64_t kEventsMax = 500'000;  // of all runs, unless that leaves too few
  const std::uint64_t affordable = capabilities_of(schedule).is_predictable
                                       ? kEventsMax / std::max<std::uint64_t>(events, 1)
                                       : 0;
  return static_cast<std::uint32_t>(std::clamp(affordable, kRunsMin, kRunsMax));
}

// It is 0 for a failure whose runs would not end.
std::uint32_t affordable_runs(const Signature& signature, std::uint64_t events,
                              const ReseedOptions& options) {
  constexpr std::uint64_t kEventsMax = 500'000;  // of all runs, unless that leaves too few
  if (is_unknown(signature) || signature.what == "hang" || waits_for_program(signature)) return 0;
  return options.runs.value_or(
      std::clamp<std::uint64_t>(kEventsMax / std::max<std::uint64_t>(events, 1), 5, 10));
}

// A line can continue `found:` only if that ends the file, as it does unless somebody has edited
// it.
bool ends_with_found(const std::string& yaml) {
  const std::size_t found = yaml.rfind("\nfound:\n");
  if (found == std::string::npos || !yaml.ends_with('\n')) return false;
  return algo::all_of(split_at(yaml.substr(found + 1), "\n"), [](const std::string& line) {
    return line.empty() || line == "found:" || line.starts_with("  ");
  });
}

// The error is a sentence.
std::optional<std::string> replace_text(const std::string& file, const std::string& before,
                                        const std::string& after, const Findings& findings) {
  const os::Descriptor lock = findings.lock();
  // Another campaign may have replaced the file meanwhile.
  if (os::read_or_empty(file) != before) return std::nullopt;
  return os::write_atomically(file, after);
}

bool has_reseeded_runs(const Found& found) {
  return !found.broke.empty() && (found.reseeded_runs != 0 || !version_difference(found).empty());
}

}  // namespace
}  // namespace reseeds

std::string reseeded_line(Workers& workers, const Schedule& schedule, const Signature& signature,
                          std::uint64_t events, const ReseedOptions& options) {
  const std::uint32_t runs = reseeds::affordable_runs(signature, events, options);
  if (runs == 0 || (!options.runs && capabilities_of(schedule).is_predictable)) return {};
  const FixCheck check =
      reseeds::run_all(workers, schedule, {signature.what, to_slug(signature)}, runs, options);
  if (check.is_stopped) return {};
  return "  reseeded: { failed: " + std::to_string(check.failed_now) +
         ", runs: " + std::to_string(runs) + " }\n";
}

std::optional<std::string> add_reseeded_runs(const SavedRun& saved, Workers& workers,
                                             const Findings& findings,
                                             const ReseedOptions& options) {
  const std::string yaml = os::read_or_empty(saved.file);
  if (!reseeds::ends_with_found(yaml)) return std::nullopt;
  const std::size_t found = yaml.rfind("\nfound:\n");
  std::string kept = yaml;
  if (const std::size_t old = yaml.find("\n  reseeded: {", found); old != std::string::npos) {
    if (!options.runs) return std::nullopt;
    kept.erase(old, yaml.find('\n', old + 1) - old);
  }
  const std::string line =
      reseeded_line(workers, saved.schedule, saved.signature, saved.events, options);
  // Only --reseeds 0 removes a record. Runs that were stopped leave it as it is.
  if (kept + line == yaml || (line.empty() && options.runs != 0U && options.stop()))
    return std::nullopt;
  return reseeds::replace_text(saved.file, yaml, kept + line, findings);
}

tl::expected<std::optional<Ext4Runs>, std::string> add_ext4_runs(const SavedRun& saved,
                                                                 Workers& workers,
                                                                 const Findings& findings,
                                                                 const ReseedOptions& options) {
  if (saved.schedule.disk.filesystem != Filesystem::posix) return std::nullopt;
  const std::string yaml = os::read_or_empty(saved.file);
  if (const auto known = found_in(yaml).on_ext4) return known;
  Schedule schedule = saved.schedule;
  schedule.disk.filesystem = Filesystem::ext4;
  const FixCheck check = reseeds::run_all(
      workers, schedule,
      {.what = saved.signature.what, .slug = to_slug(saved.signature), .repeats_own_seed = true},
      reseeds::affordable_runs(saved.signature, saved.events, options), options);
  // A run that has failed in another way, or has not checked the invariant, says nothing about it.
  const Ext4Runs out{.failed = check.failed_now,
                     .runs = check.runs - check.unchecked - check.failed_otherwise};
  if (check.is_stopped || out.runs == 0) return std::nullopt;
  if (!reseeds::ends_with_found(yaml)) return out;
  std::size_t comment_end = 0;
  while (yaml[comment_end] == '#') comment_end = yaml.find('\n', comment_end) + 1;
  const std::string text = yaml.substr(0, comment_end) + "# " + out.sentence() + "\n" +
                           yaml.substr(comment_end) +
                           "  on-ext4: { failed: " + std::to_string(out.failed) +
                           ", runs: " + std::to_string(out.runs) + " }\n";
  if (const auto problem = reseeds::replace_text(saved.file, yaml, text, findings))
    return tl::unexpected(*problem);
  return out;
}

bool needs_fix_check(const Scenario& saved, const std::vector<std::string>& violated) {
  const Found found = found_of(saved);
  return reseeds::has_reseeded_runs(found) && algo::count(violated, found.broke) == 0;
}

std::optional<FixCheck> check_fix(Workers& workers, const Scenario& saved, const Schedule& schedule,
                                  const FixOptions& options) {
  const Found found = found_of(saved);
  if (!reseeds::has_reseeded_runs(found)) return std::nullopt;
  reseeds::Wanted wanted{.what = found.broke, .slug = {}, .expected = schedule.expect.violates};
  const std::uint32_t recorded = found.reseeded_runs;
  if (!version_difference(found).empty()) {
    // The same bug may have another signature by now.
    wanted.once = true;
    const std::uint32_t runs = reseeds::runs_after_upgrade(schedule, options.events);
    return reseeds::run_all(workers, schedule, wanted, std::max(runs, recorded),
                            {.stop = options.stop});
  }
  wanted.slug = found.slug;
  FixCheck out = reseeds::run_all(workers, schedule, wanted, recorded, {.stop = options.stop});
  out.failed_before = found.reseeded_failures;
  return out;
}

DeclaredDiagnosis diagnosis_of(const FixCheck& check) {
  Diagnosis::Fields fields = {{"runs", std::to_string(check.runs)},
                              {"failed_now", std::to_string(check.failed_now)}};
  if (check.failed_before) fields["failed_before"] = std::to_string(*check.failed_before);
  if (check.first_failure && check.first_failure->failed())
    return {"fails-when-reseeded", to_text(check), fields};
  if (check.first_failure || check.is_inconclusive())
    return {"fix-unconfirmed", to_text(check), fields};
  return {"passes-when-reseeded", to_text(check), fields};
}

std::string to_text(const FixCheck& check) {
  std::string numbers =
      std::to_string(check.failed_now) + " of " + count_text(check.runs, "reseeded run");
  if (check.failed_before)
    numbers += " now, and " + std::to_string(*check.failed_before) + " when it was saved";
  if (check.first_failure) {
    if (!check.failed_before) numbers = "a reseeded run";
    return "the saved run passes, but only its timing has changed: the failure occurs in " +
           numbers + " (replay one with --seed " + std::to_string(check.first_failure->seed) + ")";
  }
  if (check.is_stopped) return "the saved run passes, but its reseeded runs were not finished";
  std::string out = "the saved failure occurs in " + numbers;
  if (check.unchecked != 0) out += ", but " + std::to_string(check.unchecked) + " did not check it";
  if (check.failed_otherwise != 0) {
    out += "; " + std::to_string(check.failed_otherwise) +
           " failed in another way (replay one with --seed " + std::to_string(check.other_seed) +
           ")";
  }
  if (check.is_weak()) out += ". That does not show a fix, so search again";
  return out;
}

}  // namespace rejoin::sim
