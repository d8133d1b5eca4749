#include "sim/app/flags/campaign_words.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <map>
#include <sstream>

#include "model/text/listing.hpp"
#include "sim/app/cli/command_help.hpp"
#include "sim/app/flags/explore_words.hpp"
#include "sim/app/outputs/out_words.hpp"
#include "sim/explore/campaign/master.hpp"

namespace rejoin::app {

namespace spread_words {
namespace {

constexpr std::pair<CampaignOutKind, std::string_view> kKinds[] = {{CampaignOutKind::text, "text"},
                                                                   {CampaignOutKind::json, "json"},
                                                                   {CampaignOutKind::html, "html"}};

std::string value(const CLI::App& fuzz, const char* flag) {
  return fuzz.count(flag) == 0 ? "" : fuzz.get_option(flag)->results().back();
}

// The first of these flags that was given; empty: none was.
std::string given(const CLI::App& fuzz, std::initializer_list<const char*> flags) {
  for (const char* flag : flags) {
    if (fuzz.count(flag) != 0) return flag;
  }
  return {};
}

// This and the following return text for standard error; empty: all is well.
std::string read_chunk_flag(const CLI::App& fuzz, FuzzCommand& command) {
  command.chunk = value(fuzz, "--chunk");
  const std::string other = given(fuzz, {"--on", "--exitfirst", "--max-failures", "--max-time",
                                         "--save-dir", "--no-shrink", "--open"});
  if (!other.empty()) {
    return error_text("--chunk only runs its seeds and writes their tally, so it takes no " + other,
                      other == "--on" ? "--chunk-size N sets the seeds of a chunk" : "");
  }
  if (command.selection.files.size() > 1) return error_text("--chunk takes one scenario file");
  for (const CampaignOut& each : command.outputs) {
    if (each.kind == CampaignOutKind::jsonl && !each.file) continue;
    return error_text("--chunk writes no report", "--out jsonl puts a line for each seed into it");
  }
  return {};
}

// The API server checks the names and the quantities.
std::string read_resources(const CLI::App& fuzz, const std::string& flag,
                           std::map<std::string, std::string>& out) {
  for (const std::string& list : fuzz.get_option(flag)->results()) {
    std::istringstream in(list + ",");
    for (std::string item; std::getline(in, item, ',');) {
      const std::size_t at = item.find('=');
      if (at == std::string::npos || at == 0 || at + 1 == item.size()) {
        return error_text(flag + ": `" + item + "` is not RESOURCE=AMOUNT",
                          flag + " memory=2Gi,cpu=2");
      }
      out[item.substr(0, at)] = item.substr(at + 1);
    }
  }
  return {};
}

std::string read_pod_security(const CLI::App& fuzz, sim::EngineOptions& engine) {
  if (fuzz.count("--pod-security") == 0) return {};
  const std::string level = value(fuzz, "--pod-security");
  engine.restricted = level == "restricted";
  if (std::ranges::count(pod_security_levels(), level) != 0) return {};
  return error_text("--pod-security: there is no level `" + level + "`",
                    hint_of(level, pod_security_levels(), "levels"));
}

std::string read_pods(const CLI::App& fuzz, sim::EngineOptions& engine) {
  if (engine.name != "kubernetes") {
    const std::string flag =
        given(fuzz, {"--image", "--volume", "--requests", "--limits", "--pod-security"});
    return flag.empty() ? "" : error_text(flag + " is only for --on kubernetes");
  }
  const std::string volume = value(fuzz, "--volume");
  const std::size_t colon = volume.find(':');
  engine.image = value(fuzz, "--image");
  engine.claim = volume.substr(0, colon);
  if (engine.image.empty() || engine.claim.empty()) {
    return error_text("--on kubernetes needs --image and --volume",
                      "--image IMAGE --volume CLAIM, where that claim holds the current folder");
  }
  const std::string mount = colon == std::string::npos ? "." : volume.substr(colon + 1);
  std::error_code error;
  engine.mount = std::filesystem::canonical(mount, error).string();
  if (!error) {
    return read_resources(fuzz, "--requests", engine.requests) +
           read_resources(fuzz, "--limits", engine.limits) + read_pod_security(fuzz, engine);
  }
  return error_text("--volume: there is no folder `" + mount + "`",
                    "CLAIM:DIR, where DIR is the folder at which this machine has the volume");
}

std::string read_numbers(const CLI::App& fuzz, const FuzzCommand& command, Spread& spread) {
  constexpr std::uint64_t kUnit = 1'000;  // seeds
  constexpr std::uint64_t kUsualChunks = 1'000;
  constexpr std::uint64_t kUsualSizeMax = 100'000;
  constexpr std::uint64_t kSizeMax = 1'000'000;  // its lines must fit a blob of SQLite
  constexpr std::uint64_t kAttemptsMax = 100;
  const std::uint64_t span = command.seeds.last - command.seeds.first;
  const std::uint64_t usual = std::min((span / (kUnit * kUsualChunks) + 1) * kUnit, kUsualSizeMax);
  const auto size = count_of("--chunk-size", value(fuzz, "--chunk-size"), usual, kSizeMax);
  if (!size) return size.error();
  if (span / *size >= sim::kChunksMax) {
    return error_text("seeds " + sim::seeds_word(command.seeds) + " make more than " +
                          grouped(sim::kChunksMax) + " chunks of " + grouped(*size),
                      "fewer seeds, or a larger --chunk-size");
  }
  const auto attempts =
      count_of("--attempts", value(fuzz, "--attempts"), spread.attempts, kAttemptsMax);
  if (!attempts) return attempts.error();
  const auto tasks = count_of("--tasks", value(fuzz, "--tasks"), 0, sim::kChunksMax);
  if (!tasks) return tasks.error();
  spread.chunk_size = *size;
  spread.attempts = *attempts;
  spread.engine.tasks_max = *tasks;
  spread.engine.cores = std::max(command.jobs, 1U);
  return {};
}

std::string read(const CLI::App& fuzz, FuzzCommand& command) {
  for (const char* flag : {"--on", "--chunk", "--chunk-size", "--attempts", "--tasks"}) {
    if (fuzz.count(flag) != 0 && value(fuzz, flag).empty()) {
      return error_text(std::string(flag) + " needs a value", "rejoin fuzz --help");
    }
  }
  const std::vector<std::string> engines = sim::engine_names();
  const std::string name = value(fuzz, "--on");
  const std::string flag =
      given(fuzz, {"--chunk-size", "--attempts", "--tasks", "--engine-arg", "--image", "--volume",
                   "--requests", "--limits", "--pod-security", "--restart"});
  if (name.empty() && !flag.empty())
    return error_text(flag + " needs --on", "--on " + one_of(engines));
  if (fuzz.count("--chunk") != 0) return read_chunk_flag(fuzz, command);
  if (name.empty()) return {};
  if (std::ranges::count(engines, name) == 0) {
    return error_text("--on: there is no engine `" + name + "`", hint_of(name, engines, "engines"));
  }
  command.spread =
      Spread{.engine = {.name = name, .arguments = fuzz.get_option("--engine-arg")->results()},
             .restart = fuzz.count("--restart") != 0};
  return read_pods(fuzz, command.spread->engine) + read_numbers(fuzz, command, *command.spread);
}

}  // namespace
}  // namespace spread_words

void declare_spread(CLI::App& fuzz) {
  const auto add = [&fuzz](const char* flag, const char* takes, const std::string& about) {
    return fuzz
        .add_option(
            flag, [](const CLI::results_t&) { return true; }, about)
        ->type_name(takes);
  };
  add("--on", "ENGINE",
      "run the seeds in chunks on " + one_of(sim::engine_names()) +
          "; the same command resumes. -j is then for each chunk, and 1 unless said");
  add("--chunk-size", "N", "seeds in a chunk; 1000 for each million seeds unless said");
  add("--tasks", "N", "run at most N chunks at a time");
  add("--attempts", "N", "submit a chunk at most N times; 3 unless said");
  add("--engine-arg", "VALUE",
      "pass this to sbatch, kubectl or parallel, as in --engine-arg=--partition=long; may be "
      "repeated")
      ->take_all();
  add("--image", "IMAGE", "the container image for Kubernetes");
  add("--volume", "CLAIM[:DIR]",
      "the volume that pods share with this machine, and its folder; the current one unless said");
  add("--requests", "RESOURCE=AMOUNT,...",
      "resource requests of each pod, as in memory=2Gi (default: cpu=N for -j N)")
      ->take_all();
  add("--limits", "RESOURCE=AMOUNT,...", "resource limits of each pod, as in memory=4Gi")
      ->take_all();
  add("--pod-security", "LEVEL",
      "restricted (default), or unconfined: pods have no seccomp profile, which real programs need "
      "for exact replays");
  fuzz.add_flag("--restart")->description("run all chunks again, instead of resuming");
  add("--chunk", "FILE", "only write the tally of the seeds to this file, as the tasks of --on do");
}

tl::expected<Command, std::string> with_spread(tl::expected<Command, std::string> command,
                                               const CLI::App& fuzz) {
  if (!command) return command;
  const std::string wrong = spread_words::read(fuzz, std::get<FuzzCommand>(*command));
  if (!wrong.empty()) return tl::unexpected(wrong);
  return command;
}

std::vector<std::string> pod_security_levels() {
  return {"restricted", "unconfined"};
}

std::vector<std::string> campaign_actions() {
  return {"status", "report"};
}

std::vector<std::string> history_out_kinds() {
  std::vector<std::string> out;
  for (const auto& [kind, name] : spread_words::kKinds) out.emplace_back(name);
  return out;
}

void declare_campaign(CLI::App& command, CampaignWords& words) {
  command.add_option("WHAT", words.action, one_of(campaign_actions()));
  command.add_option(
      "FOLDER", words.folder,
      "where `fuzz` saved failures, or a folder above that; results/fuzz unless said");
  command
      .add_option("--out", words.outs,
                  "also write it as " + one_of(history_out_kinds()) +
                      ". KIND=- is standard output; without a file it goes into the folder")
      ->type_name("KIND[=FILE]")
      ->allow_extra_args(false);
  command.add_flag("--open", words.open, "write it as a page, and open that in a browser");
}

tl::expected<Command, std::string> campaign_of(const CampaignWords& words) {
  if (std::ranges::count(campaign_actions(), words.action) == 0) {
    return tl::unexpected(error_text(words.action.empty()
                                         ? "`rejoin campaign` needs to know what to show"
                                         : "`rejoin campaign` cannot show `" + words.action + "`",
                                     hint_of(words.action, campaign_actions(), "choices")));
  }
  auto outs = outs_of<CampaignOut>(words.outs, spread_words::kKinds, "the history");
  if (!outs) return tl::unexpected(outs.error());
  const bool has_page = std::ranges::any_of(*outs, [](const CampaignOut& each) {
    return each.kind == CampaignOutKind::html && each.file != "-";
  });
  if (words.open && !has_page) outs->push_back({.kind = CampaignOutKind::html});
  return CampaignCommand{.report = words.action == "report",
                         .folder = words.folder,
                         .outputs = *std::move(outs),
                         .open = words.open};
}

}  // namespace rejoin::app
