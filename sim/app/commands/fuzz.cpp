// `rejoin fuzz`: the search for failures.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "model/hash.hpp"
#include "model/wire.hpp"
#include "reports/campaign/campaign.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/outputs/browser.hpp"
#include "sim/app/outputs/campaign_outputs.hpp"
#include "sim/app/outputs/portrait.hpp"
#include "sim/app/search/chronicle.hpp"
#include "sim/app/search/fingerprint.hpp"
#include "sim/app/search/spread.hpp"
#include "sim/app/sound.hpp"
#include "sim/explore/fuzz/fuzz.hpp"
#include "sim/run/systems/system.hpp"

namespace rejoin::app {

namespace {

std::uint32_t jobs_of(std::uint32_t asked) {
  return asked != 0 ? asked : all_cores();
}

// What can be said of a file before its campaign.
struct FirstLook {
  std::string wrong;        // text for standard error; empty: it can be run
  std::string system = {};  // what is run, as RunRecord has it
  std::string sync = {};    // `none`, `rejoin-sync+read-repair`
  REJOIN_FIELDS(wrong, system, sync)
};

FirstLook look_at(const Job& job, std::uint64_t seed) {
  FirstLook out;
  out.wrong = problems_of(job.scenario, seed);
  if (!out.wrong.empty()) return out;
  const Schedule schedule = job.schedule(seed);
  out.system = sim::words_of(schedule.cluster.system);
  for (const auto& mechanism : schedule.node.sync.mechanisms) {
    out.sync += (out.sync.empty() ? "" : "+") + mechanism.name;
  }
  if (out.sync.empty()) out.sync = "none";
  return out;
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
    if (look.wrong.empty()) return look;
    if (out.wrong.empty()) out = std::move(look);
  }
  if (died) out.wrong.clear();
  out.sync = "unknown";
  return out;
}

std::string folder_of(const FuzzCommand& command, const Job& job, bool alone) {
  if (!command.save_dir.empty()) {
    return alone ? command.save_dir : folder_below(command.save_dir, job.scenario.name());
  }
  return folder_for(folder_below("results/fuzz", job.scenario.name()), command.selection);
}

// A campaign over the seeds of one file.
struct Search {
  Job job;
  std::string system;
  std::string sync;
  std::string folder;
  sim::FuzzPlace place;
};

tl::expected<std::vector<Job>, std::string> jobs_to_fuzz(const FuzzCommand& command) {
  Selection selection = command.selection;
  selection.expectations = false;
  selection.seed = command.seeds.first;
  return load_open(selection);
}

tl::expected<std::vector<Search>, std::string> prepare(const FuzzCommand& command) {
  auto jobs = jobs_to_fuzz(command);
  if (!jobs) return tl::unexpected(jobs.error());
  std::string wrong;
  std::vector<FirstLook> looks;
  for (const Job& job : *jobs) {
    looks.push_back(first_look(job, command.seeds));
    wrong += looks.back().wrong;
  }
  if (!wrong.empty()) return tl::unexpected(wrong);
  std::vector<Search> out;
  for (std::size_t i = 0; i < jobs->size(); ++i) {
    const std::string folder = folder_of(command, (*jobs)[i], jobs->size() == 1);
    auto place = sim::FuzzPlace::open(folder);
    if (!place) {
      return tl::unexpected(
          error_text(place.error(), "--save-dir DIR: a folder that can be written to"));
    }
    out.push_back({.job = std::move((*jobs)[i]),
                   .system = looks[i].system,
                   .sync = looks[i].sync,
                   .folder = folder,
                   .place = *std::move(place)});
  }
  return out;
}

sim::FuzzOptions options_of(const FuzzCommand& command, const Job& job, const std::string& system) {
  sim::FuzzOptions out{.seeds = command.seeds, .file = job.file};
  out.jobs = jobs_of(command.jobs);
  out.guide = command.guide.value_or(sim::default_guide(job.scenario, system));
  out.system = system;
  out.failures_max = command.failures_max;
  out.time_max = command.time_max;
  out.shrinks = command.shrinks;
  out.flags = flags_of(command.selection);
  out.version = kVersion;
  out.commit = build_commit();
  out.run = {.expectations = false, .dispatch = guarded_dispatch()};
  out.sound = sound_work(out.run);
  out.interrupted = is_interrupted;
  out.portray = portrait_of;
  out.reproduce = [](const std::string& file) {
    return program_words() + " run " + shell_word(file);
  };
  const std::string flags = out.flags.empty() ? "" : " " + out.flags;
  out.reproduce_seed = [file = job.file, flags](std::uint64_t seed) {
    return program_words() + " run " + shell_word(file) + " --seed " + std::to_string(seed) +
           flags + " --no-expect";
  };
  return out;
}

ExitStatus status_of(const sim::FuzzResult& result) {
  if (const auto names = never_judged(result.record); !names.empty()) {
    print_error(error_text(
        result.record.file + ": " + name_ranges(names) + " had nothing to check in any seed",
        "run more seeds, or remove such invariants from `check`"));
  }
  if (result.failure) {
    print_error(error_text(*result.failure));
    return ExitStatus::own_failure;
  }
  return failed(result.record) ? ExitStatus::not_as_expected : ExitStatus::as_expected;
}

// `--chunk`. A seed that cannot be drawn is a finding here, even if it is the first.
ExitStatus fuzz_chunk(const FuzzCommand& command) {
  const auto jobs = jobs_to_fuzz(command);
  if (!jobs) {
    print_error(jobs.error());
    return ExitStatus::bad_input;
  }
  const Job& job = jobs->front();
  return write_chunk(command, job, options_of(command, job, first_look(job, command.seeds).system));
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
tl::expected<Searched, std::string> run_search(const FuzzCommand& command, Search& search,
                                               CampaignOutputs& outputs) {
  ProgressLine progress;
  sim::FuzzOptions options = options_of(command, search.job, search.system);
  options.sync = search.sync;
  Chronicle chronicle(command, search.job, search.folder);
  std::optional<Remote> remote;
  if (command.spread) {
    if (cuts_guided_block(options, command.spread->chunk_size)) {
      return tl::unexpected(error_text(
          "--chunk-size: guided search runs in blocks of " + grouped(sim::kGuideBlock) + " seeds",
          "a multiple of that, or --guide random"));
    }
    auto opened = open_remote(command, search.job, search.folder, chronicle.project());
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
  options.on_chunk = [&](const sim::SeedChunk& chunk) { outputs.line(chunk.lines); };
  options.on_trial = [&](const sim::Trial& trial) {
    if (outputs.takes_lines()) outputs.line(json_line(search.job.scenario.name(), trial));
  };
  options.on_progress = [&](const sim::FuzzProgress& now) {
    progress.show(progress_text(now));
    chronicle.on_progress(now);
  };
  options.trouble = [&] { return outputs.failure(); };
  out.result = sim::fuzz(search.job.scenario, vocabulary(), search.place, options);
  progress.clear();
  chronicle.finish(out.result.record);
  return out;
}

ExitStatus status_of(const sim::MasterFailure& failure) {
  print_error(error_text(
      failure.why,
      "finished chunks are kept: remove the cause, and the same command goes on from there"));
  return failure.refused ? ExitStatus::bad_input : ExitStatus::own_failure;
}

}  // namespace

std::uint32_t all_cores() {
  const long cores = ::sysconf(_SC_NPROCESSORS_ONLN);
  return cores > 0 ? static_cast<std::uint32_t>(cores) : 1;
}

ExitStatus execute(const FuzzCommand& command) {
  if (!command.chunk.empty()) return fuzz_chunk(command);
  auto searches = prepare(command);
  if (!searches) {
    print_error(searches.error());
    return ExitStatus::bad_input;
  }
  CampaignOutputs outputs;
  if (const auto problem = outputs.open(command.outputs, searches->front().folder)) {
    print_error(*problem);
    return ExitStatus::bad_input;
  }

  const Interruptible interruptible;
  ExitStatus status = ExitStatus::as_expected;
  std::vector<CampaignRecord> records;
  for (Search& search : *searches) {
    auto searched = run_search(command, search, outputs);
    if (!searched) {
      print_error(searched.error());
      if (records.empty()) return ExitStatus::bad_input;
      status = std::max(status, ExitStatus::bad_input);
      break;
    }
    sim::FuzzResult& result = searched->result;
    if (outputs.takes_standard_output()) {
      // A report for machines may be empty when nothing failed: a person wants to hear that, too.
      print_error(reports::campaign_verdict(result.record, {}));
    } else if (command.verbose) {
      if (!records.empty()) print("\n");
      print(reports::campaign_text(result.record, {.colour = wants_colour()}));
    } else {
      print(reports::campaign_summary(result.record,
                                      {.colour = wants_colour(), .files = searches->size()}));
    }
    status = std::max(status, status_of(result));
    if (searched->of_master) status = std::max(status, status_of(*searched->of_master));
    records.push_back(std::move(result.record));
    if (result.interrupted) status = ExitStatus::interrupted;
    if (result.interrupted || outputs.failure()) break;
  }
  outputs.finish(records);
  if (outputs.failure()) {
    print_error(error_text(*outputs.failure(), "--out KIND=FILE names a file elsewhere"));
    status = std::max(status, ExitStatus::own_failure);
  }
  if (command.open && !outputs.page().empty()) print_error(open_page(outputs.page()));
  return status;
}

}  // namespace rejoin::app
