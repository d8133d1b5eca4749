// What the master of 10^7 seeds does: it reads and checks 10,000 chunk files, commits them to
// SQLite, removes them and adds them up. Each holds the tally of the same 1,000 real runs.
#include <benchmark/benchmark.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "model/check.hpp"
#include "sim/explore/campaign/master.hpp"
#include "sim/explore/fuzz/fuzz.hpp"
#include "sim/run/vocabulary.hpp"

namespace rejoin::sim {

namespace {

// All chunks are there, so the engine is never asked.
struct Sum final : BatchEngine, ChunkListener {
  [[nodiscard]] Limits limits() const override { return {}; }
  [[nodiscard]] std::string index_variable() const override { return {}; }
  std::optional<std::string> submit(const EngineJob&) override { return "a chunk is missing"; }
  tl::expected<bool, std::string> is_active(const std::string&) override { return false; }
  std::optional<std::string> remove(const std::string&) override { return {}; }
  bool on_wait(std::uint64_t) override { return true; }
  bool on_chunk(const SeedChunk& chunk) override {
    tally.add(chunk.tally);
    return true;
  }
  SeedTally tally;
};

void write_chunks(const ChunkPlan& plan) {
  const Vocabulary vocabulary = linked_vocabulary();
  const auto scenario = load_scenario("builtin:fuzz/partition-rejoin.yaml", vocabulary,
                                      {{.path = "sync", .value = "none"}});
  CHECK_THAT(scenario.has_value());
  SeedChunk chunk{.origin = plan.origin};
  chunk.tally = tally_seeds(*scenario, {.seeds = plan.seeds_of(0)}).value_or(SeedTally{});
  std::filesystem::create_directories(plan.folder);
  for (std::uint64_t i = 0; i < plan.count(); ++i) {
    const SeedRange seeds = plan.seeds_of(i);
    chunk.first = seeds.first;
    chunk.last = seeds.last;
    std::ofstream(plan.folder + "/" + seeds_word(seeds) + ".chunk") << chunk_file(chunk);
    for (std::uint64_t& seed : chunk.tally.failing) seed += plan.size;
  }
}

void merge_ten_million_seeds(benchmark::State& state) {
  std::string folder = std::filesystem::temp_directory_path() / "rejoin-merge-XXXXXX";
  CHECK_THAT(::mkdtemp(folder.data()) != nullptr);
  const ChunkPlan plan{.origin = {}, .seeds = {1, 10'000'000}, .folder = folder + "/chunks"};
  write_chunks(plan);
  Sum sum;
  for ([[maybe_unused]] auto each : state) {
    CampaignLedger ledger(folder);
    CHECK_THAT(ledger.begin({.chunks = plan.count()}, "key"));
    CHECK_THAT(!run_master(plan, sum, ledger, sum));
  }
  CHECK_THAT(sum.tally.ran == plan.seeds.count());
  state.counters["failed"] = static_cast<double>(sum.tally.failing.size());
  state.counters["bytes"] =
      static_cast<double>(std::filesystem::file_size(folder + "/" + kLedgerFile));
  std::filesystem::remove_all(folder);
}
BENCHMARK(merge_ten_million_seeds)->Iterations(1)->UseRealTime()->Unit(benchmark::kSecond);

}  // namespace

}  // namespace rejoin::sim
