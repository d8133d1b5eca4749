#include "sim/explore/fuzz/reseeds.hpp"

#include <algorithm>

#include "model/capabilities.hpp"
#include "model/params.hpp"
#include "model/text/listing.hpp"
#include "model/text/strings.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/os/file.hpp"
#include "sim/scenario/yaml/tree.hpp"

namespace rejoin::sim {

namespace reseeds {
namespace {

struct Wanted {
  std::string what;  // the invariant, or the kind of failure
  std::string slug;  // of the signature; a file that was written by hand may have none
};

void count(Trial trial, const Wanted& wanted, FixCheck& out) {
  const auto is_it = [&wanted](const Signature& each) {
    return wanted.slug.empty() ? each.what == wanted.what : is_saved_as(each, wanted.slug);
  };
  const auto checks = trial.judged.find(wanted.what);
  if (std::ranges::any_of(trial.signatures, is_it)) {
    if (out.failed_now++ == 0) out.first_failure = std::move(trial);
  } else if (trial.failed()) {
    if (out.failed_otherwise++ == 0) out.other_seed = trial.seed;
    out.is_same_check_broken = out.is_same_check_broken || trial.breaks(wanted.what);
  } else if (trial.verdict == Verdict::unknown ||
             (Invariants::find(wanted.what) != nullptr &&
              (checks == trial.judged.end() || checks->second == 0))) {
    ++out.unchecked;
  }
}

FixCheck run_all(Workers& workers, Schedule schedule, const Wanted& wanted, std::uint32_t runs,
                 const std::function<bool()>& stop) {
  const std::uint64_t first = schedule.seed + 1;
  FixCheck out{.runs = runs};
  const auto make = [&](std::uint64_t n) {
    schedule.seed = first + n;
    return task_of_candidate(schedule);
  };
  std::uint64_t done = 0;
  const auto take = [&](const Workers::Answer& answer) {
    count(trial_of(first + done++, answer), wanted, out);
    return true;
  };
  const auto goes_on = [&stop] { return !stop(); };
  (void)work_in_order(workers, {.end = runs, .make = make, .take = take, .tick = goes_on});
  out.is_stopped = done < runs;
  return out;
}

const Tree* found_value(const Scenario& saved, std::string_view key) {
  const Tree* const found = saved.tree().find("found");
  return found == nullptr ? nullptr : found->find(key);
}

std::uint32_t recorded(const Scenario& saved, std::string_view key) {
  constexpr std::int64_t kRunsMax = 100'000;
  const Tree* const counts = found_value(saved, "reseeded");
  const Tree* const count = counts == nullptr ? nullptr : counts->find(key);
  const std::int64_t number = count == nullptr ? 0 : parse_integer(count->text).value_or(0);
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(number, 0, kRunsMax));
}

bool has_reseeded_runs(const Scenario& saved) {
  return recorded(saved, "runs") != 0 && found_value(saved, "broke") != nullptr;
}

}  // namespace
}  // namespace reseeds

std::string reseeded_line(Workers& workers, const Schedule& schedule, const Signature& signature,
                          std::uint64_t events, const ReseedOptions& options) {
  constexpr std::uint64_t kEventsMax = 500'000;  // of all runs, unless that leaves too few
  const std::uint32_t runs = options.runs.value_or(
      std::clamp<std::uint64_t>(kEventsMax / std::max<std::uint64_t>(events, 1), 5, 10));
  if (runs == 0 || (!options.runs && capabilities_of(schedule).is_predictable) ||
      is_unknown(signature) || signature.what == "hang" || waits_for_program(signature))
    return {};
  const FixCheck check =
      reseeds::run_all(workers, schedule, {signature.what, to_slug(signature)}, runs, options.stop);
  if (check.is_stopped) return {};
  return "  reseeded: { failed: " + std::to_string(check.failed_now) +
         ", runs: " + std::to_string(runs) + " }\n";
}

std::optional<std::string> add_reseeded_runs(const SavedRun& saved, Workers& workers,
                                             const Findings& findings,
                                             const ReseedOptions& options) {
  const std::string yaml = os::read_or_empty(saved.file);
  // The line continues `found:`, which ends the file unless somebody has edited it.
  const std::size_t found = yaml.rfind("\nfound:\n");
  if (found == std::string::npos || !yaml.ends_with('\n')) return std::nullopt;
  std::string kept = yaml;
  if (const std::size_t old = yaml.find("\n  reseeded: {", found); old != std::string::npos) {
    if (!options.runs) return std::nullopt;
    kept.erase(old, yaml.find('\n', old + 1) - old);
  }
  for (const std::string& line : split_at(yaml.substr(found + 1), "\n")) {
    if (!line.empty() && line != "found:" && !line.starts_with("  ")) return std::nullopt;
  }
  const std::string line =
      reseeded_line(workers, saved.schedule, saved.signature, saved.events, options);
  if (kept + line == yaml || options.stop()) return std::nullopt;
  const os::Descriptor lock = findings.lock();
  // Another campaign may have replaced the file meanwhile.
  if (os::read_or_empty(saved.file) != yaml) return std::nullopt;
  return os::write_atomically(saved.file, kept + line);
}

bool needs_fix_check(const Scenario& saved, const RunRecord& record) {
  // The file may expect its violation.
  return record.verdict == Verdict::pass && reseeds::has_reseeded_runs(saved) &&
         std::ranges::count(record.violations, reseeds::found_value(saved, "broke")->text,
                            &Violation::invariant) == 0;
}

std::optional<FixCheck> check_fix(Workers& workers, const Scenario& saved, const Schedule& schedule,
                                  const std::function<bool()>& stop) {
  if (!reseeds::has_reseeded_runs(saved)) return std::nullopt;
  const Tree* const slug = reseeds::found_value(saved, "signature");
  FixCheck out = reseeds::run_all(
      workers, schedule,
      {reseeds::found_value(saved, "broke")->text, slug == nullptr ? "" : slug->text},
      reseeds::recorded(saved, "runs"), stop);
  out.failed_before = reseeds::recorded(saved, "failed");
  return out;
}

std::string to_text(const FixCheck& check) {
  const std::string numbers = std::to_string(check.failed_now) + " of " +
                              count_text(check.runs, "reseeded run") + " now, and " +
                              std::to_string(check.failed_before) + " when it was saved";
  if (check.first_failure) {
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
