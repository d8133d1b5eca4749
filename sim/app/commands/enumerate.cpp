// `rejoin enumerate`: every schedule of a bounded space.
#include "sim/explore/enumerate/enumerate.hpp"

#include <cstdio>
#include <filesystem>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/commands/fuzz.hpp"
#include "sim/app/inputs/inputs.hpp"
#include "sim/app/memory.hpp"
#include "sim/app/outputs/enumerate_report.hpp"
#include "sim/app/search/fingerprint.hpp"
#include "sim/app/search/progress.hpp"
#include "sim/app/search/save_folders.hpp"
#include "sim/explore/fuzz/beside.hpp"
#include "sim/os/file.hpp"
#include "sim/scenario/migrate/migrate.hpp"
#include "sim/scenario/read/print.hpp"

namespace rejoin::app::enumerate_command {
namespace {

struct EnumerateCommand {
  SearchCommand search{};
  sim::SpaceBounds bounds{};
  std::uint64_t schedules_max = 0;
  bool only_counts = false;
  bool resumes = false;
  bool json = false;
};

namespace fs = std::filesystem;

sim::SpaceFingerprint fingerprint_of(Schedule schedule, const sim::SpaceBounds& bounds) {
  sim::SpaceFingerprint out = bounds_by_flag(bounds);
  for (const auto& [file, hash] : hashes_of_code(schedule)) out["the hash of " + file] = hash;
  out["the seed"] = std::to_string(std::exchange(schedule.seed, 1));
  // Neither a comment nor the place of the checkout changes the space.
  schedule.about.clear();
  sim::name_folders_from((fs::path(schedule.file).parent_path() / ".").string(), schedule);
  out["the hash of the scenario"] =
      short_hash(sim::print_yaml(sim::hashed_form(sim::as_tree(schedule))));
  out["the version"] = std::string(kVersion) + " " + build_commit();
  out["the program"] = replaced(fs::path(program_words()).filename().string(), "dev rejoin",
                                "rejoin");  // with a planted bug
  out["the hash of the program"] = short_hash(os::read_or_empty("/proc/self/exe"));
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
  if (!findings) return refuse({findings.error(), "--save-dir DIR: choose a writable directory"});
  if (!command.resumes) keep_old_progress(folder);
  if (!command.json) print(space_text(space));
  (void)std::fflush(stdout);
  const sim::Enumeration result =
      sim::enumerate(space, std::move(progress), vocabulary(), *findings, options);
  line.clear();
  print(!command.json ? enumeration_text(space, result) : enumeration_json(space, &result));
  if (result.trouble) return fail_with(error_text(*result.trouble), ExitStatus::own_failure);
  if (is_interrupted()) return ExitStatus::interrupted;
  if (result.progress.failed == 0 && result.progress.diverged != 0)
    return ExitStatus::replays_differ;
  return result.failed() ? ExitStatus::not_as_expected : ExitStatus::as_expected;
}

ExitStatus execute(const EnumerateCommand& command) {
  const SearchCommand& search = command.search;
  const auto jobs = load_one_for_workers(search.selection);
  if (!jobs) return fail_with(jobs.error());
  const Job& job = jobs->front();
  Schedule schedule = job.schedule(job.first_seed);
  if (!search.selection.expectations) schedule.expect.violates.clear();
  const std::string folder =
      search.save_dir.empty()
          ? save_folders("results/enumerate", *jobs, search.selection).front().own
          : search.save_dir;
  if (const auto conflict = Inputs(*jobs).conflict_in_save_directory(folder);
      conflict && !command.only_counts)
    return fail_with(*conflict);
  sim::EnumerationProgress progress;
  progress.fingerprint = fingerprint_of(schedule, command.bounds);
  if (command.resumes) {  // before counting, which may take long
    const auto saved = sim::load_progress(folder, progress.fingerprint);
    if (!saved) return refuse_to_resume(saved.error());
  }

  const Interruptible interruptible;
  ProgressLine line;
  sim::FuzzOptions options = search_options(search, job);
  options.jobs = jobs_that_fit(search.jobs, run_memory_bytes(schedule));
  options.on_progress = [&line](const sim::FuzzProgress& now) { show_search(line, now); };
  const sim::TimeLimit counting(search.time_max);
  line.describe("counting");
  auto origin = sim::origin_of(schedule, command.bounds, options, counting);
  if (!origin) return refuse(origin.error());
  const auto space =
      sim::Space::count(*std::move(origin), command.schedules_max, options, counting);
  line.clear();
  if (!space) return refuse(space.error());
  if (!command.only_counts) {
    return run_space(command, *space, std::move(progress), folder, options, line);
  }
  print(!command.json ? space_text(*space) : enumeration_json(*space, nullptr));
  return ExitStatus::as_expected;
}

Flags declare_flags() {
  const Words boundaries(sim::kBoundaryNames.begin(), sim::kBoundaryNames.end());
  Flags shared = selection_flags();
  algo::erase_if(shared, [](const Flag& flag) { return flag.name == "--nodes"; });  // Maelstrom's
  return shared +
         Flags{{"--faults", "N",
                "Add up to N crashes and reordered messages in total (default: 1, or the sum of "
                "--crashes and --reorders)"},
               {"--crashes", "N", "Add up to N crashes"},
               {"--reorders", "N", "Delay up to N messages"},
               {"--depth", "N", "Let 1 to N later messages overtake a delayed one", "1"},
               {"--hold", "TIME", "Delay a message for at most this long", "100ms"},
               {"--down", "TIME,...", "Try each crash with each of these downtimes", "1s"},
               {"--kill", "", "Crash only the process, so that the page cache survives"},
               {"--from", "TIME|STEP",
                "Add no fault before this virtual time, or the start of this step"},
               {"--until", "TIME|STEP",
                "Add no fault after this virtual time, or the end of this step"},
               {"--nodes", "NODE,...", "Add faults only at these nodes"},
               {"--messages", "MESSAGE,...",
                "Consider only messages with these names or purposes, such as AppendEntries or "
                "repair"},
               Flag{"--boundaries", "BOUNDARY,...",
                    "Crash only at these points: " + join_words(boundaries, "or")}
                   .with_choices(boundaries)
                   .in(FlagGroup::advanced),
               Flag{"--exact", "", "Do not assume that nodes in the same role are interchangeable"}
                   .in(FlagGroup::advanced),
               Flag{"--no-symmetry", "", "Run equivalent schedules too"}.in(FlagGroup::advanced),
               {"--count", "", "Only print the number of schedules"},
               {"--max-schedules", "N", "Reject a space with more than N schedules", "1000000"},
               {"--resume", "", "Continue where the same enumeration stopped"}} +
         search_flags(
             "Allow this much real time, such as 10m, for each of counting, running and shrinking",
             "Save failures and progress here (default: results/enumerate/SCENARIO)") +
         Flags{format_flag()};
}

// Sorted and without duplicates, so that the order on the command line does not affect --resume.
TreeSet<std::string> read_set(const Args& args, const std::string& flag) {
  const Words items = args.list(flag);
  return {items.begin(), items.end()};
}

void read_faults(Args& args, sim::SpaceBounds& out) {
  constexpr std::uint32_t kFaultsMax = 16;
  constexpr std::uint32_t kVariantsMax = 1'000;
  const auto count = [&args](const char* flag, std::uint32_t least, std::uint32_t otherwise) {
    return args.has(flag) ? args.number<std::uint32_t>(flag, least, kFaultsMax) : otherwise;
  };
  out.faults = count("--faults", 1, 1);
  const bool by_kind = !args.has("--faults") && (args.has("--crashes") || args.has("--reorders"));
  out.crashes = count("--crashes", 0, by_kind ? 0 : out.faults);
  out.reorders = count("--reorders", 0, by_kind ? 0 : out.faults);
  if (by_kind || out.faults > out.crashes + out.reorders) out.faults = out.crashes + out.reorders;
  out.crashes = std::min(out.crashes, out.faults);
  out.reorders = std::min(out.reorders, out.faults);
  if (out.faults == 0) args.fail("these bounds allow no fault", "--crashes 1, or --reorders 1");
  if (out.crashes == 0)
    args.forbid({"--down", "--kill", "--boundaries"}, "would have no effect: --crashes is 0");
  if (out.reorders == 0)
    args.forbid({"--depth", "--hold"}, "would have no effect: --reorders is 0");
  out.depth = args.number<std::uint32_t>("--depth", 1, kVariantsMax);
  out.hold = args.duration("--hold");
  TreeSet<Duration> downs;
  for (const std::string& word : args.list("--down")) downs.insert(args.duration("--down", word));
  if (downs.size() > kVariantsMax) args.fail("--down: too many times", "give at most 1000");
  out.downs.assign(downs.begin(), downs.end());
  out.process_only = args.has("--kill");
}

void read_places(Args& args, sim::SpaceBounds& out) {
  out.from = args.text("--from");
  out.until = args.text("--until");
  for (const std::string& word : read_set(args, "--nodes")) {
    if (!out.nodes.emplace_back(node_from_name(word)).is_none()) continue;
    args.reject("--nodes", word, "is not a node", "as in --nodes node-1,node-3");
  }
  for (const std::string& word : read_set(args, "--messages")) out.messages.push_back(word);
  for (const std::string& word : read_set(args, "--boundaries")) {
    out.boundaries.push_back(static_cast<sim::Boundary>(args.choice("--boundaries", word)));
  }
  if (args.has("--exact")) out.symmetry = sim::Symmetry::exact;
  if (args.has("--no-symmetry")) {
    out.symmetry = sim::Symmetry::none;
    args.forbid({"--exact"}, "would have no effect: --no-symmetry turns all reductions off");
  }
}

Action read_flags(Args& args) {
  constexpr std::uint64_t kSchedulesMax = 30'000'000;  // each takes 24 bytes
  args.forbid_empty({"--faults", "--crashes", "--reorders", "--depth", "--hold", "--down", "--from",
                     "--until", "--nodes", "--messages", "--boundaries", "--max-schedules",
                     "--format"});
  EnumerateCommand command{.search = read_search(args),
                           .schedules_max = args.number("--max-schedules", 1, kSchedulesMax),
                           .only_counts = args.has("--count"),
                           .resumes = args.has("--resume"),
                           .json = args.choice("--format") == "json"};
  read_faults(args, command.bounds);
  read_places(args, command.bounds);
  if (command.only_counts) {
    args.forbid(
        {"--resume", "--exitfirst", "--max-failures", "--save-dir", "--no-shrink", "--reseeds"},
        "would have no effect: --count runs and saves nothing");
  }
  return [command] { return execute(command); };
}

const bool kRegistered = Commands::add(
    {.name = "enumerate",
     .order = 70,
     .task = Task::search,
     .usage = "FILE",
     .summary = "Run every schedule with a few crashes and reordered messages",
     .details = "Each node is crashed at each message and each sync, and each message is overtaken "
                "by later ones. The schedules are counted first, and the report says how many of "
                "them were run. Failures are saved and shrunk as by `rejoin fuzz`.",
     .guide = "guides/enumerate",
     .examples = {{"enumerate t0-t5 --count", "Count the schedules with one added fault."},
                  {"enumerate one-write --crashes 1 --reorders 1",
                   "Combine every crash during a write with every delayed message."}},
     .exits = {{ExitStatus::as_expected, "No schedule that was run failed."},
               {ExitStatus::not_as_expected,
                "A schedule failed, none proved anything, or an invariant had nothing to check in "
                "any schedule."},
               {ExitStatus::replays_differ, "The system is not deterministic."}},
     .paths = {{"results/enumerate/SCENARIO/", "Failures, and the progress for `--resume`."}},
     .flags = declare_flags,
     .read = read_flags,
     .activity = "enumerating"});

}  // namespace
}  // namespace rejoin::app::enumerate_command
