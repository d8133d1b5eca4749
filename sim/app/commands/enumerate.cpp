// `rejoin enumerate`: every schedule of a bounded space.
#include "sim/explore/enumerate/enumerate.hpp"

#include <cstdio>
#include <filesystem>
#include <sstream>

#include "model/system.hpp"
#include "model/text/printable.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/outputs/enumerate_report.hpp"
#include "sim/app/outputs/portrait.hpp"
#include "sim/app/search/fingerprint.hpp"
#include "sim/app/sound.hpp"
#include "sim/explore/fuzz/beside.hpp"

namespace rejoin::app {

namespace enumerating {
namespace {

namespace fs = std::filesystem;

sim::SpaceFingerprint fingerprint_of(Schedule schedule, const sim::SpaceBounds& bounds) {
  sim::SpaceFingerprint out = bounds_by_flag(bounds);
  for (const auto& [file, hash] : hashes_of_code(schedule)) out["the hash of " + file] = hash;
  out["the seed"] = std::to_string(std::exchange(schedule.seed, 1));
  // Neither a comment nor the place of the checkout changes the space.
  schedule.about.clear();
  sim::name_folders_from((fs::path(schedule.file).parent_path() / ".").string(), schedule);
  out["the hash of the scenario"] = short_hash(sim::to_yaml(schedule));
  out["the version"] = std::string(kVersion) + " " + build_commit();
  out["the program"] = fs::path(program_words()).filename().string();  // with a planted bug
  out["the hash of the program"] = short_hash(os::read_or_empty("/proc/self/exe"));
  return out;
}

sim::FuzzOptions options_of(const FuzzCommand& search, const Job& job, ProgressLine& line) {
  sim::FuzzOptions out{.seeds = {}, .file = job.file};
  out.jobs = search.jobs != 0 ? search.jobs : all_cores();
  out.failures_max = search.failures_max;
  out.time_max = search.time_max;
  out.shrinks = search.shrinks;
  out.flags = flags_of(search.selection);
  out.version = kVersion;
  out.commit = build_commit();
  out.run = {.expectations = false, .dispatch = guarded_dispatch()};
  out.sound = sound_work(out.run);
  out.interrupted = is_interrupted;
  out.portray = portrait_of;
  out.on_progress = [&line](const sim::FuzzProgress& now) { line.show(progress_text(now)); };
  return out;
}

ExitStatus refuse(sim::SpaceRefusal refusal) {
  using Why = sim::SpaceRefusal::Why;
  if (refusal.why == Why::stopped && !is_interrupted()) {
    refusal.hint = "raise --max-time, or lower the bounds";
  }
  print_error(error_text(printable(refusal.what), printable(refusal.hint)));
  if (is_interrupted()) return ExitStatus::interrupted;
  return refusal.why == Why::no_process ? ExitStatus::own_failure : ExitStatus::bad_input;
}

ExitStatus refuse_to_resume(const std::string& why) {
  return refuse({"cannot resume: " + why, "leave out --resume to start from the beginning"});
}

// Forgetting --resume once must not cost a night's work.
void keep_old_progress(const std::string& folder) {
  const std::string file = sim::progress_file_in(folder);
  std::error_code ignored;  // there may be none
  fs::rename(file, file + ".old", ignored);
}

ExitStatus run_space(const EnumerateCommand& command, const sim::Space& space,
                     sim::EnumerationProgress progress, const std::string& folder,
                     const sim::FuzzOptions& options, ProgressLine& line) {
  progress.fingerprint["the digest of the counting runs"] =
      short_hash(std::to_string(space.digest()));
  if (command.resumes) {
    auto saved = sim::load_progress(folder, progress.fingerprint);
    if (!saved) return refuse_to_resume(saved.error());
    progress = *std::move(saved);
  }
  auto findings = sim::Findings::open(folder);
  if (!findings)
    return refuse({findings.error(), "--save-dir DIR: a folder that can be written to"});
  if (!command.resumes) keep_old_progress(folder);
  if (command.format == Format::text) print(space_text(space));
  (void)std::fflush(stdout);
  const sim::Enumeration result =
      sim::enumerate(space, std::move(progress), vocabulary(), *findings, options);
  line.clear();
  print(command.format == Format::text ? enumeration_text(space, result)
                                       : enumeration_json(space, &result));
  if (result.trouble) {
    print_error(error_text(*result.trouble));
    return ExitStatus::own_failure;
  }
  if (is_interrupted()) return ExitStatus::interrupted;
  if (result.failed()) return ExitStatus::not_as_expected;
  return result.progress.diverged != 0 ? ExitStatus::replays_differ : ExitStatus::as_expected;
}

}  // namespace
}  // namespace enumerating

ExitStatus execute(const EnumerateCommand& command) {
  const FuzzCommand& search = command.search;
  const auto jobs = load_for_workers(search.selection);
  if (!jobs) {
    print_error(jobs.error());
    return ExitStatus::bad_input;
  }
  const Job& job = jobs->front();
  Schedule schedule = job.schedule(job.first_seed);
  if (!search.selection.expectations) schedule.expect.violates.clear();
  const std::string folder =
      search.save_dir.empty()
          ? folder_for(folder_below("results/enumerate", job.scenario.name()), search.selection)
          : search.save_dir;
  sim::EnumerationProgress progress;
  progress.fingerprint = enumerating::fingerprint_of(schedule, command.bounds);
  if (command.resumes) {  // before counting, which may take long
    const auto saved = sim::load_progress(folder, progress.fingerprint);
    if (!saved) return enumerating::refuse_to_resume(saved.error());
  }

  const Interruptible interruptible;
  ProgressLine line;
  const sim::FuzzOptions options = enumerating::options_of(search, job, line);
  auto origin = sim::origin_of(schedule, command.bounds, options);
  if (!origin) return enumerating::refuse(origin.error());
  const auto space = sim::Space::count(*std::move(origin), command.schedules_max, options);
  line.clear();
  if (!space) return enumerating::refuse(space.error());
  if (!command.only_counts) {
    return enumerating::run_space(command, *space, std::move(progress), folder, options, line);
  }
  print(command.format == Format::text ? space_text(*space) : enumeration_json(*space, nullptr));
  return ExitStatus::as_expected;
}

}  // namespace rejoin::app
