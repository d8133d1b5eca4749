// `rejoin fuzz`: the search for failures.
#include "sim/app/commands/fuzz.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/wire.hpp"
#include "protocols/replication/replication.hpp"
#include "reports/campaign/campaign.hpp"
#include "reports/campaign/campaign_page.hpp"
#include "reports/html/html.hpp"
#include "reports/requests.hpp"
#include "reports/run/failures.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/commands/hunt.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/memory.hpp"
#include "sim/app/outputs/kept_files.hpp"
#include "sim/app/outputs/portrait.hpp"
#include "sim/app/outputs/run_sarif.hpp"
#include "sim/app/outputs/seed_line.hpp"
#include "sim/app/search/checkup_lines.hpp"
#include "sim/app/search/chronicle.hpp"
#include "sim/app/search/failure_pages.hpp"
#include "sim/app/search/fingerprint.hpp"
#include "sim/app/search/progress.hpp"
#include "sim/app/search/regressions.hpp"
#include "sim/app/search/save_folders.hpp"
#include "sim/app/search/spread.hpp"
#include "sim/scenario/draw/features/feature_space.hpp"
#include "sim/scenario/merge/presets.hpp"
#include "sim/system/system.hpp"

namespace rejoin::app {

sim::FuzzOptions search_options(const SearchCommand& command, const Job& job) {
  sim::FuzzOptions out{.seeds = {}, .file = job.file};
  out.jobs = command.jobs;
  out.failures_max = command.failures_max;
  out.time_max = command.time_max;
  out.shrinks = command.shrinks;
  out.reseeds = command.reseeds;
  out.flags = flags_of(command.selection);
  out.version = kVersion;
  out.commit = build_commit();
  out.run = {.expectations = false, .dispatch = guarded_dispatch()};
  out.sound = sound_work(out.run);
  out.interrupted = is_interrupted;
  out.portray = portrait_of;
  out.explains = true;
  return out;
}

}  // namespace rejoin::app

namespace rejoin::app::fuzz_command {
namespace {

struct Campaigns {
  std::vector<CampaignRecord> records;
  sim::TimeLimit limit;  // of the runs that the page needs
};

std::string indented_cause(const ReportedCause& cause) {
  reports::Page page(report_width(), false);
  for (const std::string& each : reports::cause_paragraphs(cause)) page.paragraph(each, 2, 4);
  return page.take();
}

std::string full_text(const Campaigns& all) {
  return join(all.records, "", [](auto& record) { return reports::campaign_text(record, {}); });
}

std::string page_of(const Campaigns& all) {
  if (all.records.empty()) return {};
  return reports::html_page(
      all.records.front().scenario + ", campaign",
      reports::campaign_page_json(all.records, failure_pages(all.records, all.limit), kVersion));
}

const Formats<Campaigns> kFormats = {
    {{"text", "campaign.txt", "The full report"}, full_text},
    {{"json", "campaign.json", "The report as JSON"},
     [](auto& all) { return reports::campaign_json(all.records); }},
    {{"jsonl", "seeds.jsonl", "One line for each seed, written as the seeds finish"}, nullptr},
    {{"junit", "junit.xml", "JUnit XML, for CI"},
     [](auto& all) { return reports::campaign_junit(all.records); }},
    {{"github", "github.txt", "Annotations and a step summary for GitHub Actions"},
     [](auto& all) { return reports::campaign_github(all.records); }},
    {{"html", "campaign.html", "A self-contained page"}, page_of},
    {{"sarif", "campaign.sarif", "Failures, for code scanning"},
     [](auto& all) { return reports::campaign_sarif(all.records, sarif_tool()); }}};

// What can be said of a file before its campaign.
struct FirstLook {
  std::string wrong;             // text for standard error; empty: it can be run
  std::string system = {};       // what is run, as RunRecord has it
  std::string sync = {};         // `none`, `rejoin-sync+read-repair`
  bool varies_incident = false;  // of the checkup, so it says nothing about the file's own timeline
  std::uint64_t memory_bytes = 0;  // of a run
  REJOIN_FIELDS(wrong, system, sync, varies_incident, memory_bytes)
};

FirstLook look_at(const Job& job, std::uint64_t seed) {
  const std::string wrong = problems_of(job.scenario, seed);
  if (!wrong.empty()) return {.wrong = wrong};
  const Schedule schedule = job.schedule(seed);
  const std::string& replicate = schedule.node.replication.name;
  if (const auto* const features = job.scenario.features();
      features != nullptr && (features->draws("sync") || features->draws("replicate")))
    return {.wrong = {},
            .system = {},
            .sync = "drawn by seed",
            .memory_bytes = run_memory_bytes(schedule)};
  return {.wrong = {},
          .system = sim::system_of(schedule)->title(),
          .sync = replication_of(schedule.node).has_leader ? replicate : sync_of(schedule),
          .varies_incident =
              !job.scenario.checkup().empty() &&
              algo::count(schedule.requests, RequestKind::incident, &TestRequest::kind) != 0,
          .memory_bytes = run_memory_bytes(schedule)};
}

// Drawing a seed may fail by what the seed picked: that is a finding of the campaign. What is wrong
// with the first few of them all is wrong with the file. Looked at in a worker, as any of them may
// take its process along.
FirstLook first_look(const Job& job, const sim::SeedRange& seeds) {
  constexpr std::uint64_t kTries = 8;
  sim::Workers worker({.count = 1}, [&job](ByteView task) {
    return encode(look_at(job, decode<std::uint64_t>(task).value_or(0)));
  });
  FirstLook out;
  bool died = false;
  const std::uint64_t last = seeds.last - seeds.first;
  for (std::uint64_t i = 0; i < kTries && i <= last; ++i) {
    const auto answer = sim::ask(worker, encode(seeds.first + i));
    if (!answer || answer->death) {
      died = true;
      continue;
    }
    FirstLook look = decode<FirstLook>(answer->reply).value_or(FirstLook{});
    if (look.wrong.empty() && !look.varies_incident) return look;
    if (out.wrong.empty()) out = std::move(look);
  }
  if (died) out.wrong.clear();
  if (!out.varies_incident) out.sync = "unknown";
  return out;
}

std::vector<SaveFolder> folders_of(const FuzzCommand& command, const std::vector<Job>& jobs) {
  if (command.save_dir.empty()) return save_folders("results/fuzz", jobs, command.selection);
  if (command.selection.files.size() > 1) return save_folders(command.save_dir, jobs, {});
  std::vector<SaveFolder> out;
  out.reserve(jobs.size());
  for (const Job& job : jobs)
    out.push_back({command.save_dir, folder_for(command.save_dir, job.narrow({}))});
  return out;
}

// A campaign over the seeds of one file or incident.
struct Search {
  Job job;
  FirstLook look;
  SaveFolder folder;
  sim::FuzzPlace place;
  bool is_first_of_file = true;
};

// Adds the scenarios and their saved failures to `inputs`.
tl::expected<std::vector<Search>, std::string> prepare(const FuzzCommand& command, Inputs& inputs) {
  auto jobs = load_open(command.selection);
  if (!jobs) return tl::unexpected(jobs.error());
  inputs.add_jobs(*jobs, "the scenario to run");
  const std::vector<SaveFolder> folders = folders_of(command, *jobs);
  for (const SaveFolder& each : folders) {
    auto conflict = inputs.conflict_in_save_directory(each.own);
    if (!conflict) conflict = inputs.conflict_in_save_directory(each.of_file);
    if (conflict) return tl::unexpected(*conflict);
  }
  std::string wrong;
  std::vector<FirstLook> looks;
  for (const Job& job : *jobs) {
    looks.push_back(first_look(job, command.seeds));
    wrong += looks.back().wrong;
    if (!command.runs_seeds && job.scenario.checkup().empty()) {
      wrong += error_text("--runs 0 runs only the checkup, and " + job.place() + " has none",
                          "give --runs a number of seeds, from 1");
    }
    if (looks.back().wrong.empty() && command.runs_checkup) wrong += problems_of_checkup(job);
  }
  if (!wrong.empty()) return tl::unexpected(wrong);
  if (!command.keep_files.empty()) {
    if (jobs->size() != 1)
      return tl::unexpected(
          error_text("--keep-files holds the disks of one search",
                     "name one file, and add --set incident=NAME if it has incidents"));
    if (auto problem = prepare_kept_files(command.keep_files, jobs->front()))
      return tl::unexpected(*problem);
  }
  std::vector<Search> out;
  for (std::size_t i = 0; i < jobs->size(); ++i) {
    const SaveFolder& folder = folders[i];
    std::error_code ignored;  // The reports go there, and say so if they cannot.
    std::filesystem::create_directories(folder.of_file, ignored);
    auto place = sim::FuzzPlace::open(folder.own);
    if (!place) {
      return tl::unexpected(
          error_text(place.error(), "--save-dir DIR: choose a writable directory"));
    }
    claim_folder(folder, (*jobs)[i]);
    inputs.add_save_directory(folder.own);
    out.push_back({.job = std::move((*jobs)[i]),
                   .look = looks[i],
                   .folder = folder,
                   .place = *std::move(place),
                   .is_first_of_file = i == 0 || folder.of_file != folders[i - 1].of_file});
  }
  return out;
}

sim::FuzzOptions options_of(const FuzzCommand& command, const Job& job, const FirstLook& look) {
  sim::FuzzOptions out = search_options(command, job);
  out.jobs = jobs_that_fit(command.jobs, look.memory_bytes);
  out.seeds = command.seeds;
  out.guide = command.guide.value_or(sim::default_guide(job.scenario, look.system));
  out.system = look.system;
  if (!command.keep_files.empty())
    out.work =
        keeping_files(sim::trial_work(job.scenario, out.run, out.portray), command.keep_files);
  out.reproduce = [](const std::string& file) {
    return program_words() + " run " + shell_word(file);
  };
  out.reproduce_seed = [file = job.file, selection = command.selection](std::uint64_t seed) {
    return rerun_command(file, seed, selection);
  };
  return out;
}

ExitStatus status_of(const Job& job, const sim::FuzzResult& result) {
  std::vector<std::string> names = never_judged(result.record);
  if (const auto goal = algo::find_if(names, is_search_goal); goal != names.end()) {
    print_error(error_text(job.place() + ": " + reports::never_judged_text(result.record, *goal),
                           "run more seeds, or change the scenario so that it can happen"));
  }
  algo::erase_if(names, is_search_goal);
  if (!names.empty()) {
    print_error(
        error_text(job.place() + ": " + name_ranges(names) + " had nothing to check in any seed",
                   "run more seeds, or remove such invariants from `check`"));
  }
  if (result.failure) return fail_with(error_text(*result.failure), ExitStatus::own_failure);
  return failed(result.record) ? ExitStatus::not_as_expected : ExitStatus::as_expected;
}

// `--chunk`. A seed that cannot be drawn is a finding here, even if it is the first.
ExitStatus fuzz_chunk(const FuzzCommand& command) {
  const auto jobs = load_open(command.selection);
  if (!jobs) return fail_with(jobs.error());
  if (jobs->size() > 1)
    return fail_with(error_text("--chunk takes one incident", "add --set incident=NAME"));
  const Job& job = jobs->front();
  sim::FuzzOptions options = options_of(command, job, first_look(job, command.seeds));
  ProgressLine progress(/*may_draw=*/false);
  options.on_progress = [&](const sim::FuzzProgress& now) { progress.show(progress_text(now)); };
  return write_chunk(command, job, options);
}

// Whether chunks of that size would cut a block of guided search in two.
bool cuts_guided_block(const sim::FuzzOptions& options, std::uint64_t size) {
  const std::uint64_t count = options.seeds.count();
  const bool guided = options.guide == sim::Guide::whole_blocks
                          ? count >= sim::kGuideBlock
                          : options.guide == sim::Guide::coverage;
  return guided && count > size && size % sim::kGuideBlock != 0;
}

struct Searched {
  sim::FuzzResult result;
  std::optional<sim::MasterFailure> of_master;
};

// The error is text for standard error: nothing was run.
tl::expected<Searched, std::string> run_search(FuzzCommand command, Search& search,
                                               Outputs& outputs) {
  command.selection = search.job.narrow(command.selection);
  ProgressLine progress;
  sim::FuzzOptions options = options_of(command, search.job, search.look);
  options.sync = search.look.sync;
  options.preset = sim::sync_with_presets(search.job.scenario.tree());
  // The file may have had failures before it had incidents.
  if (!search.job.incident.empty() && search.is_first_of_file)
    options.shared_folder = search.folder.of_file;
  Chronicle chronicle(command, search.job, search.folder.own);
  std::optional<Remote> remote;
  if (command.spread) {
    if (cuts_guided_block(options, command.spread->chunk_size)) {
      return tl::unexpected(error_text(
          "--chunk-size: guided search runs in blocks of " + grouped(sim::kGuideBlock) + " seeds",
          "a multiple of that, or --guide random"));
    }
    auto opened = open_remote(command, search.job, search.folder.own, chronicle.project());
    if (!opened) return tl::unexpected(opened.error());
    remote = *std::move(opened);
  }
  if (auto problem = chronicle.begin(remote ? &*remote : nullptr)) return tl::unexpected(*problem);
  Searched out;
  if (remote) {
    remote->plan.note = [&progress](const std::string& note) {
      progress.clear();
      print_error("note: " + note + "\n");
    };
    options.elsewhere = [&](sim::ChunkListener& listener) {
      out.of_master = sim::run_master(remote->plan, *remote->engine, chronicle.ledger(), listener);
      return !out.of_master;
    };
  }
  options.on_chunk = [&](const sim::SeedChunk& chunk) { outputs.stream("jsonl", chunk.lines); };
  options.on_trial = [&](const sim::Trial& trial) {
    if (command.outputs.find("jsonl") == nullptr) return;
    outputs.stream("jsonl", json_line(search.job.title(), trial));
  };
  options.on_progress = [&](const sim::FuzzProgress& now) {
    show_search(progress, now);
    chronicle.on_progress(now);
  };
  report_checkup(options, command, search.job, outputs, progress);
  options.trouble = [&] { return outputs.failure(); };
  out.result = sim::fuzz(search.job.scenario, vocabulary(), search.place, options);
  if (out.result.interrupted) outputs.stream("jsonl", interruption_line(search.job.title()));
  progress.clear();
  out.result.record.scenario = search.job.title();
  chronicle.finish(out.result.record);
  return out;
}

ExitStatus status_of(const sim::MasterFailure& failure) {
  print_error(error_text(failure.why,
                         "finished chunks are kept: fix the cause, and the same command resumes"));
  return failure.refused ? ExitStatus::bad_input : ExitStatus::own_failure;
}

ExitStatus execute(const FuzzCommand& command) {
  if (!command.chunk.empty()) return fuzz_chunk(command);
  const auto regressions = load_measured({.files = command.regressions});
  if (!regressions) return fail_with(regressions.error());
  Inputs inputs(*regressions, "a regression file");
  auto searches = prepare(command, inputs);
  if (!searches) return fail_with(searches.error());
  auto opened = Outputs::open(command.outputs, inputs,
                              {.directory = searches->front().folder.of_file, .truncates = true});
  if (!opened) return fail_with(opened.error());
  Outputs& outputs = *opened;

  const Interruptible interruptible;
  ExitStatus status = ExitStatus::as_expected;
  Campaigns all;
  std::vector<CampaignRecord>& records = all.records;
  // A search's PASS must not come before the FAIL of a regression file, so its report waits.
  std::string delayed;
  std::optional<std::chrono::milliseconds> time_left;  // of the last follow-up
  const auto show = [&](const std::string& text) {
    if (regressions->empty()) return print(text);
    delayed += text;
  };
  for (Search& search : *searches) {
    auto searched = run_search(command, search, outputs);
    if (!searched) {
      status = std::max(status, fail_with(searched.error()));
      if (records.empty()) return status;
      break;
    }
    sim::FuzzResult& result = searched->result;
    if (outputs.takes_standard_output()) {
      // A report for machines may be empty when nothing failed: a person wants to hear that, too.
      print_error(reports::campaign_verdict(result.record, {.width = report_width()}));
    } else if (command.verbose) {
      if (!records.empty()) show("\n");
      show(reports::campaign_text(
          result.record,
          {.colour = wants_colour(), .width = report_width(), .repeats_checkup = false}));
    } else {
      show(reports::campaign_summary(
          result.record,
          {.colour = wants_colour(), .width = report_width(), .files = searches->size()}));
    }
    status = std::max(status, status_of(search.job, result));
    if (searched->of_master) status = std::max(status, status_of(*searched->of_master));
    if (const auto left = result.follow_up.left())
      time_left = std::chrono::floor<std::chrono::milliseconds>(*left);
    records.push_back(std::move(result.record));
    if (result.interrupted) status = ExitStatus::interrupted;
    if (result.interrupted || outputs.failure()) break;
  }
  std::size_t passed = 0;
  for (const Job& job : *regressions) {
    if (status == ExitStatus::interrupted) {
      skip_regression(job, records.front());
      print_error(escape_line("Not exercised: regression " + job.place() +
                              ", because of the interruption.") +
                  "\n");
      continue;
    }
    ProgressLine progress;
    progress.describe("running the regression file " + job.place());
    const CampaignRecord& record = records.emplace_back(run_regression(job));
    if (record.interrupted) {
      status = ExitStatus::interrupted;
      print_error(reports::campaign_verdict(record, {}));
    }
    for (const std::string& each :
         reports::omission_sentences(record.scope.requests, &RequestOutcome::is_ruled_out))
      print_error(escape_line(job.place() + ": " + each) + "\n");
    if (verdict_of(record) == "pass" && !record.interrupted) ++passed;
    if (!failed(record)) continue;
    status = std::max(status, ExitStatus::not_as_expected);
    std::string line =
        escape_line(
            reports::upper_case(verdict_of(record)) + " regression " + job.place() + ": " +
            (record.groups.empty() ? why_inconclusive(record) : record.groups.front().says)) +
        "\n";
    if (!record.groups.empty()) line += indented_cause(record.groups.front().cause);
    outputs.takes_standard_output() ? print_error(line) : print_wrapped(line);
  }
  if (!delayed.empty()) {
    print(delayed + "Regression files: " + std::to_string(passed) + " of " +
          std::to_string(regressions->size()) + " passed.\n");
  }
  all.limit = sim::TimeLimit(time_left);
  outputs.write(kFormats, all);
  const char* const summary = std::getenv("GITHUB_STEP_SUMMARY");
  if (command.outputs.find("github") != nullptr && summary != nullptr && *summary != '\0') {
    outputs.append_to(summary, reports::campaign_markdown(records));
  }
  if (!outputs.finish()) status = std::max(status, ExitStatus::own_failure);
  return status;
}

Flags declare_flags() {
  Flags flags = selection_flags();
  flags.insert(flags.begin() + 1,
               Flag{"--runs", "N",
                    "Run N seeds, starting at --seed or at 1; 0 runs only the checkup", "1000"}
                   .with_alias("--test-count"));
  flags.push_back({"--around", "",
                   "Search near the file's timeline: vary the times, lengths and targets of its "
                   "steps, and add at most one fault that its nemesis tolerates; seed 1 is the "
                   "timeline as written"});
  return flags +
         in_group(
             FlagGroup::advanced,
             Flags{seeds_flag(),
                   Flag{"--guide", "GUIDE",
                        "random runs each seed as drawn; coverage mutates runs that reached rare "
                        "states (default: coverage where it is known to be better)"}
                       .with_choices({"random", "coverage"}),
                   Flag{"--keep-files", "DIR",
                        "Copy the files that programs leave on their nodes to DIR/seed-N/NODE, or "
                        "to DIR/incident-NAME/NODE"}
                       .completed_by(complete_directories),
                   Flag{"--regression", "FILE",
                        "Also run FILE as `rejoin run` does, with its expectations and "
                        "measurements, and add it to the reports"}
                       .repeatable()
                       .completed_by(complete_files)}) +
         search_flags(
             "End the search of each file after this much real time, such as 10m; shrinking may "
             "take as long again",
             "Save failures here, and first rerun those already saved (default: "
             "results/fuzz/SCENARIO)") +
         Flags{verbose_flag(), format_flag()} +
         output_flags(infos_of(kFormats), "next to the saved failures") +
         spread_flags("seeds", "1000 for each million seeds") +
         in_group(FlagGroup::distributed,
                  Flags{{"--restart", "", "Run all chunks again instead of resuming"},
                        Flag{"--chunk", "FILE",
                             "Only write the tally of the seeds to FILE, as the tasks of --on do"}
                            .completed_by(complete_files)});
}

std::uint64_t chunk_size_of(Args& args, std::uint64_t size, const sim::SeedRange& seeds) {
  constexpr std::uint64_t kUnit = 1'000;  // seeds
  constexpr std::uint64_t kUsualChunks = 1'000;
  constexpr std::uint64_t kUsualSizeMax = 100'000;
  const std::uint64_t span = seeds.last - seeds.first;
  if (size == 0) size = std::min((span / (kUnit * kUsualChunks) + 1) * kUnit, kUsualSizeMax);
  if (span / size >= sim::kChunksMax) {
    args.fail(fmt::format("seeds {} make more than {} chunks of {}", sim::seeds_word(seeds),
                          grouped(sim::kChunksMax), grouped(size)),
              "use fewer seeds, or a larger --chunk-size");
  }
  return size;
}

void check_chunk(Args& args, const FuzzCommand& command) {
  const std::string why =
      "cannot be combined with --chunk, which only writes the tally of its seeds";
  args.forbid({"--on"}, why, "--chunk-size N sets the number of seeds in a chunk");
  args.forbid({"--exitfirst", "--max-failures", "--max-time", "--save-dir", "--no-shrink",
               "--reseeds", "--open", "--regression"},
              why);
  if (command.selection.files.size() > 1) args.fail("--chunk takes one scenario file");
  for (const auto& [format, file] : command.outputs.all) {
    if (format.name == "jsonl" && file.empty()) continue;
    args.fail("--chunk writes no report", "--out jsonl adds a line for each seed to the chunk");
  }
}

Action read_flags(Args& args) {
  FuzzCommand command{read_search(args)};
  const std::uint64_t first_seed = command.selection.seed.value_or(1);
  command.runs_seeds = args.text("--runs") != "0";
  if (!command.runs_seeds)
    args.forbid({"--seeds", "--on", "--chunk", "--around", "--guide"},
                "is for seeds, and --runs 0 runs only the checkup");
  command.seeds = command.runs_seeds ? read_seeds(args, first_seed)
                                     : sim::SeedRange{.first = first_seed, .last = first_seed};
  command.selection.seed = command.seeds.first;
  command.selection.expectations = false;
  command.runs_checkup = args.text("--seeds").empty();
  if (args.has("--around")) {
    if (algo::count(command.selection.overrides, "around", &sim::Override::path) != 0)
      args.fail("--around cannot be combined with --set around");
    command.selection.overrides.push_back({"around", "true"});
  }
  command.outputs = read_outputs_and_format(args, infos_of(kFormats));
  if (command.outputs.find("html") != nullptr && !args.has("--open") &&
      command.selection.files.size() > 1) {
    args.fail("--out: a page shows only one campaign", "fuzz one file at a time");
  }
  if (const std::string guide = args.choice("--guide"); !guide.empty()) {
    command.guide = guide == "random" ? sim::Guide::random : sim::Guide::coverage;
  }
  args.forbid_empty({"--on", "--chunk", "--chunk-size", "--attempts", "--tasks", "--keep-files"});
  command.keep_files = args.text("--keep-files");
  if (!command.keep_files.empty())
    args.forbid({"--on", "--chunk"},
                "cannot be combined with --keep-files, which is for seeds that run here");
  command.chunk = args.text("--chunk");
  if (!command.chunk.empty()) check_chunk(args, command);
  command.spread = read_spread(args, command.jobs);
  if (command.spread) {
    command.spread->chunk_size = chunk_size_of(args, command.spread->chunk_size, command.seeds);
  } else {
    args.forbid({"--restart"}, "needs --on", "--on " + join_words(sim::engine_names(), "or"));
  }
  command.regressions = args.all("--regression");
  command.verbose = args.has("--verbose");
  return [command] { return execute(command); };
}

const bool kRegistered = Commands::add(
    {.name = "fuzz",
     .order = 50,
     .task = Task::search,
     .usage = "FILE...",
     .summary = "Search many seeds for failures, then save and shrink them",
     .details =
         "Each seed draws the values that the file leaves open: its picks and the faults of its "
         "`nemesis`. Every violation is a failure, whatever the file expects. Each distinct "
         "failure is saved once, as the smallest scenario that still shows it, and the next search "
         "runs the saved failures first. If the file has a checkup, its incidents run next, with "
         "one line for each; --seeds skips them. UNKNOWN seeds are saved and shrunk too, and they "
         "count for -x and --max-failures. With --guide coverage, most seeds run a mutation of an "
         "earlier run, which only the saved file reproduces, not `run --seed`.",
     .guide = "guides/fuzz",
     .examples = {{"fuzz partition-rejoin --sync none", "Run seeds 1 to 1000 without repair."},
                  {"fuzz everything --set replicate=raft",
                   "Let each seed also draw the rest of the configuration."},
                  {"fuzz t0-t5 --sync rejoin-sync --around --runs 20",
                   "Vary the times, lengths and targets of a timeline."},
                  {"fuzz partition-rejoin --runs 1000000 --max-time 10m -x",
                   "Search for ten minutes, or until the first failure."}},
     .exits = {{ExitStatus::as_expected, "No seed or incident failed."},
               {ExitStatus::not_as_expected,
                "A seed or an incident failed or is UNKNOWN, the search is VACUOUS, or an "
                "invariant had nothing "
                "to check in any seed."},
               {ExitStatus::interrupted, "Interrupted; the results so far are saved."}},
     .paths = {{"results/fuzz/SCENARIO/",
                "Saved failures: `shrunk.yaml`, `schedule.yaml` and `trace.txt`."}},
     .flags = declare_flags,
     .read = read_flags,
     .activity = "searching"});

}  // namespace
}  // namespace rejoin::app::fuzz_command
