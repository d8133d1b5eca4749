// `rejoin hunt`: mutation testing of the search, with bugs planted in the protocols.
#include "sim/app/commands/hunt.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/mutant.hpp"
#include "reports/campaign/campaign_page.hpp"
#include "reports/html/html.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/heartbeat.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/app/planter.hpp"
#include "sim/explore/fuzz/hunt.hpp"

namespace rejoin::app {

sim::Work sound_work(const sim::RunOptions& run) {
  if (!planter.is_planted) return {};
  // In a process of its own.
  return [work = sim::trial_work(run)](ByteView task) {
    planter.plant("");
    return work(task);
  };
}

}  // namespace rejoin::app

namespace rejoin::app::hunt_command {
namespace {

struct HuntCommand {
  std::vector<const MutantSpec*> bugs{};
  std::uint64_t runs = 0;  // at most, in each range of seeds
  std::uint32_t seed_ranges = 0;
  std::uint64_t first_seed = 1;
  std::vector<bool> swarms{true, false};  // a table for each
  std::uint32_t jobs = 1;
  OutRequests outputs{};
  Words words{};  // the flags as they were typed
};

const Formats<CampaignRecord> kFormats = {
    {{"json", "hunt.json", "The data of the page"},
     [](auto& record) { return reports::campaign_page_json(record, kVersion) + "\n"; }},
    {{"html", "hunt.html", "A self-contained page"}, [](auto& record) {
       return reports::html_page("hunt", reports::campaign_page_json(record, kVersion));
     }}};

// This program has no bugs in it; its sibling has.
ExitStatus run_sibling(const HuntCommand& command) {
  std::error_code error;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", error);
  const std::string sibling = (self.parent_path() / "rejoin-hunt").string();
  std::vector<std::string> words = {sibling, "hunt"};
  words.insert(words.end(), command.words.begin(), command.words.end());
  std::vector<char*> pointers;
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  Heartbeat::stop();
  ::execv(sibling.c_str(), pointers.data());
  return fail_with(
      error_text("cannot run `" + sibling + "`: " + std::strerror(errno),
                 "it is not installed; in the sources of rejoin, `cmake --build build/quick "
                 "--target rejoin-hunt` builds it for `build/quick/rejoin hunt`"),
      ExitStatus::own_failure);
}

std::string seeds_text(const std::optional<std::uint64_t>& seeds, std::uint64_t runs) {
  return seeds ? grouped(*seeds) : "> " + grouped(runs);
}

// Cells of one way of searching.
void add_search(std::vector<reports::Cell>& row, const sim::Hunted& hunted, std::uint64_t runs) {
  row.push_back({fmt::format("{}/{}", hunted.found(), hunted.seeds.size()),
                 hunted.found() == 0 ? reports::Paint::bad : reports::Paint::plain});
  row.push_back({seeds_text(hunted.percentile(50), runs)});
  row.push_back({seeds_text(hunted.percentile(90), runs)});
  row.push_back(
      {fmt::format("{}{:.2f}", hunted.percentile(50) ? "" : "> ", hunted.median_seconds())});
}

// Swarms draw by seed which classes of faults there are; the baseline has all of them, always. A
// scenario without a nemesis has nothing to draw, and no baseline.
struct BugSearch {
  Job swarm;
  std::optional<Job> plain;
};

tl::expected<Job, std::string> load_job(const MutantSpec& bug,
                                        std::vector<sim::Override> overrides) {
  auto jobs = load_for_workers({.files = {std::string(bug.scenario)},
                                .seed = 1,
                                .overrides = std::move(overrides),
                                .expectations = false});
  if (!jobs) return tl::unexpected(jobs.error());
  return jobs->front();
}

tl::expected<BugSearch, std::string> search_of(const MutantSpec& bug) {
  auto as_it_is = load_job(bug, {});
  if (!as_it_is) return tl::unexpected(as_it_is.error());
  if (!as_it_is->scenario.has("nemesis")) return BugSearch{*std::move(as_it_is), std::nullopt};
  auto swarm = load_job(bug, {{.path = "nemesis.swarm", .value = "true"}});
  auto plain = load_job(bug, {{.path = "nemesis.swarm", .value = "false"}});
  if (!swarm || !plain) return tl::unexpected(swarm ? plain.error() : swarm.error());
  return BugSearch{*std::move(swarm), *std::move(plain)};
}

// Both searches for one bug: a row of a table.
struct HuntRow {
  const MutantSpec* bug = nullptr;
  bool swarms = true;
  sim::Hunted random{};
  sim::Hunted guided{};
};

// A row that was interrupted is left out: it has nothing to compare.
std::vector<HuntRow> hunt_rows(const HuntCommand& command, const std::vector<BugSearch>& searches) {
  const std::vector<const MutantSpec*>& bugs = command.bugs;
  sim::HuntOptions options{.first_seed = command.first_seed,
                           .runs_max = command.runs,
                           .stretches = command.seed_ranges,
                           .jobs = command.jobs,
                           .run = {.expectations = false, .dispatch = guarded_dispatch()}};
  options.interrupted = is_interrupted;
  ProgressLine progress;
  std::vector<HuntRow> rows;
  for (std::size_t i = 0; i < bugs.size(); ++i) {
    for (const bool swarms : command.swarms) {
      const std::optional<Job>& plain = searches[i].plain;
      if (!plain && swarms != command.swarms.front()) continue;
      const auto search = [&](sim::Guide guide, std::string_view how) {
        options.guide = guide;
        options.on_progress = [&](std::uint32_t stretch, std::uint64_t ran) {
          progress.show(fmt::format("{} ({} of {}), {} {} swarms: seed range {} of {}, {}",
                                    bugs[i]->name, i + 1, bugs.size(), how,
                                    swarms ? "with" : "without", stretch, command.seed_ranges,
                                    reports::counted(static_cast<std::size_t>(ran), "seed")));
        };
        return sim::hunt((plain && !swarms ? *plain : searches[i].swarm).scenario, *bugs[i],
                         options);
      };
      planter.plant(bugs[i]->name);
      HuntRow row{.bug = bugs[i], .swarms = swarms, .random = search(sim::Guide::random, "random")};
      if (!is_interrupted()) row.guided = search(sim::Guide::coverage, "guided");
      planter.plant("");
      progress.clear();
      if (is_interrupted()) return rows;
      rows.push_back(std::move(row));
    }
  }
  return rows;
}

void add_hunt_table(reports::Page& page, const std::vector<HuntRow>& rows, bool swarms,
                    std::uint64_t runs) {
  reports::Table table{{{"bug"}}, {}};
  for (const char* const title :
       {"random", "median", "90%", "time", "guided", "median", "90%", "time", "clean"}) {
    table.columns.push_back({title, reports::Align::right});
  }
  std::size_t wins = 0;
  std::size_t losses = 0;
  struct Total {
    std::uint64_t ran = 0;
    double seconds = 0;
  };
  Total random;
  Total guided;
  for (const HuntRow& row : rows) {
    if (row.swarms != swarms) continue;
    std::vector<reports::Cell> cells{{std::string(row.bug->name)}};
    add_search(cells, row.random, runs);
    add_search(cells, row.guided, runs);
    // Guided runs depend on each other, so the bound holds for random ones only.
    const auto needed = sim::clean_seeds_needed(row.random.found(), row.random.ran);
    cells.push_back({needed ? grouped(*needed) : "unknown"});
    table.rows.push_back(std::move(cells));
    const std::uint64_t before = row.random.percentile(50).value_or(runs + 1);
    const std::uint64_t after = row.guided.percentile(50).value_or(runs + 1);
    wins += after < before ? 1U : 0U;
    losses += after > before ? 1U : 0U;
    random.ran += row.random.ran;
    guided.ran += row.guided.ran;
    for (const double seconds : row.random.seconds) random.seconds += seconds;
    for (const double seconds : row.guided.seconds) guided.seconds += seconds;
  }
  if (table.rows.empty()) return;
  page.section(
      fmt::format("Seeds needed to find each planted bug, {} swarms", swarms ? "with" : "without"));
  page.table(table);
  page.paragraph(
      fmt::format("The median of guided search is lower for {} and higher for {}. In total, random "
                  "search took {} and {:.1f} s, guided search {} and {:.1f} s.",
                  reports::counted(wins, "bug"), losses, reports::counted(random.ran, "seed"),
                  random.seconds, reports::counted(guided.ran, "seed"), guided.seconds),
      2);
}

std::string hunt_text(const HuntCommand& command, const std::vector<HuntRow>& rows) {
  reports::Page page(report_width(), wants_colour());
  for (const bool swarms : command.swarms) add_hunt_table(page, rows, swarms, command.runs);
  page.blank();
  page.paragraph(
      fmt::format(
          "random, guided: the number of ranges of {} seeds in which that search found the bug. "
          "median, 90%: the seeds needed. time: the median CPU time in seconds. With swarms, each "
          "seed omits some kinds of fault. clean: the random seeds that must pass after a fix for "
          "99% confidence, based on the lower 99% Clopper-Pearson bound of the failure rate.",
          command.runs),
      2);
  return page.take();
}

CampaignRecord hunt_record(const HuntCommand& command, const std::vector<HuntRow>& rows) {
  CampaignRecord record;
  record.scenario = "hunt";
  record.sync = "the planted bugs' own scenarios";
  for (const HuntRow& row : rows) {
    record.ran += row.random.ran + row.guided.ran;
    for (const bool guided : {false, true}) {
      const sim::Hunted& hunted = guided ? row.guided : row.random;
      // A stretch that did not find it counts as all of its seeds.
      PlantedBug search{.bug = std::string(row.bug->name),
                        .invariant = std::string(row.bug->invariant),
                        .median = hunted.percentile(50).value_or(command.runs),
                        .p90 = hunted.percentile(90).value_or(command.runs),
                        .found = hunted.found(),
                        .of = hunted.seeds.size(),
                        .seconds = hunted.median_seconds()};
      search.guided = guided;
      search.swarms = row.swarms;
      if (!guided && row.swarms == command.swarms.front()) record.planted.push_back(search);
      record.searches.push_back(std::move(search));
    }
  }
  return record;
}

ExitStatus execute(const HuntCommand& command) {
  const std::vector<const MutantSpec*>& bugs = command.bugs;
  if (planter.plant == nullptr) return run_sibling(command);
  std::vector<BugSearch> searches;
  for (const MutantSpec* bug : bugs) {
    auto search = search_of(*bug);
    if (!search) return fail_with(search.error());
    searches.push_back(*std::move(search));
  }
  auto outputs = Outputs::open(command.outputs, Inputs(), {.directory = "."});
  if (!outputs) return fail_with(outputs.error());
  const auto start = std::chrono::steady_clock::now();
  const Interruptible interruptible;
  const std::vector<HuntRow> rows = hunt_rows(command, searches);
  if (!outputs->takes_standard_output()) print(hunt_text(command, rows));
  CampaignRecord record = hunt_record(command, rows);
  const bool missed = algo::any_of(bugs, [&rows](const MutantSpec* bug) {
    return algo::none_of(rows, [bug](const HuntRow& row) {
      return row.bug == bug && row.random.found() + row.guided.found() != 0;
    });
  });
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - start;
  record.seconds = took.count();
  outputs->write(kFormats, record);
  if (!outputs->finish()) return ExitStatus::own_failure;
  if (is_interrupted()) return ExitStatus::interrupted;
  return missed ? ExitStatus::not_as_expected : ExitStatus::as_expected;
}

Flags declare_flags() {
  return Flags{Flag{"--bug", "BUG", "Search only for this bug; see `rejoin list mutants`"}
                   .repeatable()
                   .with_choices(names_of(mutants())),
               {"--runs", "N", "Stop after N seeds", "200"},
               Flag{"--seed-ranges", "N", "Search N separate ranges of seeds for each bug", "5"}
                   .with_alias("--stretches"),
               {"--seed", "N", "Start with this seed", "1"},
               Flag{"--swarms", "SWARMS",
                    "Search with swarms (each seed omits some kinds of fault), without, or both",
                    "both"}
                   .with_choices({"with", "without", "both"}),
               seeds_flag(),
               jobs_flag(),
               format_flag()} +
         output_flags(infos_of(kFormats), "to hunt.html or hunt.json");
}

Action read_flags(Args& args) {
  const sim::SeedRange seeds = read_seeds(args, 1, 1'000'000'000);
  HuntCommand command{.runs = seeds.count(),
                      .seed_ranges = args.number<std::uint32_t>("--seed-ranges", 1, 1'000),
                      .jobs = read_jobs(args),
                      .outputs = read_outputs_and_format(args, infos_of(kFormats)),
                      .words = args.words()};
  const std::uint64_t first_max =
      std::numeric_limits<std::uint64_t>::max() - command.runs * command.seed_ranges + 1;
  command.first_seed = args.has("--seeds") ? seeds.first : args.number("--seed", 1, first_max);
  if (command.first_seed > first_max)
    args.fail("--seeds leaves no room for the other ranges", "start lower, or add --seed-ranges 1");
  for (const std::string& bug :
       args.has("--bug") ? args.all("--bug") : find_flag(args.flags(), "--bug")->choices) {
    command.bugs.push_back(&mutants()[args.choice("--bug", bug)]);
  }
  if (const std::string swarms = args.choice("--swarms"); swarms != "both")
    command.swarms = {swarms == "with"};
  return [command] { return execute(command); };
}

const bool kRegistered = Commands::add(
    {.name = "hunt",
     .order = 100,
     .summary = "Measure how quickly the search finds planted bugs",
     .details =
         "This is mutation testing: known bugs are planted in the protocols, one at a time, and "
         "the search runs until the invariant that should catch the bug is violated. `rejoin list "
         "mutants` lists the bugs. Random and guided search are shown side by side.",
     .examples = {{"hunt --bug raft-no-pre-vote", "Search for one bug."},
                  {"hunt --runs 1000 --out hunt.html",
                   "Search for all of them, and write a page."}},
     .exits = {{ExitStatus::as_expected, "Every bug was found."},
               {ExitStatus::not_as_expected, "A bug was not found."},
               {ExitStatus::interrupted, "Interrupted."}},
     .flags = declare_flags,
     .read = read_flags,
     .activity = "hunting",
     .needs = Part::servers});

}  // namespace
}  // namespace rejoin::app::hunt_command
