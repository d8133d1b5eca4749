// Tallies, chunk files, the ledger and the master, with made-up trials and an engine in memory.
#include "sim/explore/campaign/master.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>

#include "model/hash.hpp"
#include "sim/explore/fuzz/findings.hpp"

namespace rejoin::sim::master_test {

namespace {

const ChunkOrigin kOrigin{"0.1.0", "mine", "--sync none", "node.py"};

SeedChunk made_up(const SeedRange& seeds, const ChunkOrigin& origin = kOrigin) {
  SeedChunk out{.origin = origin, .first = seeds.first, .last = seeds.last};
  for (std::uint64_t seed = seeds.first; seed <= seeds.last; ++seed) {
    const std::string name = std::to_string(hash64(std::to_string(seed)) % 5);
    Trial trial;
    trial.seed = trial.events = seed;
    trial.verdict = seed % 4 == 0 ? Verdict::vacuous : Verdict::pass;
    trial.judged = trial.injected = trial.reached = trial.messages_sent = {{name, seed % 3}};
    trial.injected_in[name] = trial.injected;
    trial.mutation = name;
    trial.strikes = {.entered = 1, .by_fault = {{name, {1}}}};
    trial.unjudged[name] = std::to_string(seed);
    if (seed % 3 == 0) {
      trial.signatures = {{name, "", ""}, {"common", "", ""}};
      trial.broke = {"one", "two"};
    }
    out.tally.add(trial);
  }
  return out;
}

struct Rig : BatchEngine, ChunkListener {
  static std::string new_folder() {
    std::string name = std::filesystem::temp_directory_path() / "rejoin-master-XXXXXX";
    REQUIRE(::mkdtemp(name.data()) != nullptr);
    return name;
  }
  Rig() { REQUIRE(ledger.begin({.engine = "rig", .chunks = plan.count()}, "key")); }
  ~Rig() override { std::filesystem::remove_all(folder); }

  [[nodiscard]] Limits limits() const override { return {.tasks = 4, .jobs = 2}; }
  [[nodiscard]] std::string index_variable() const override { return "1"; }
  std::optional<std::string> remove(const std::string&) override {
    calls += 'r';
    return failed_removals-- > 0 ? std::optional<std::string>("down") : std::nullopt;
  }
  [[nodiscard]] bool is_transient(const std::string& error) const override {
    return error == "down";
  }
  tl::expected<bool, std::string> is_active(const std::string&) override {
    if (silences-- > 0) return tl::unexpected(std::string("no answer"));
    return false;
  }
  std::optional<std::string> submit(const EngineJob& job) override {
    calls += 's';
    if (failed_submissions-- > 0) return "down";
    if (job.tasks > quota) return "job submit limit";
    const ChunkBatch batch = ledger.batches().back();
    for (const std::uint64_t number : batch.chunks) {
      const SeedRange seeds = plan.seeds_of(number);
      ++tries[number];
      const std::string file = number == 1 && second ? second() : chunk_file(made_up(seeds));
      if (!file.empty())
        REQUIRE(!os::write_atomically(plan.folder + "/" + seeds_word(seeds) + ".chunk", file));
    }
    return {};
  }
  bool on_wait(std::uint64_t) override { return true; }
  bool on_chunk(const SeedChunk& chunk) override {
    told.add(chunk.tally);
    return true;
  }
  // Why it failed; empty: it did not.
  std::string run() {
    told = {};
    return run_master(plan, *this, ledger, *this).value_or(MasterFailure{}).why;
  }

  std::string folder = new_folder();
  CampaignLedger ledger{folder};
  ChunkPlan plan{.origin = kOrigin, .seeds = {1, 55}, .size = 10, .folder = folder + "/chunks"};
  std::function<std::string()> second;  // the file of seeds 11..20; empty: its node is lost
  std::vector<int> tries = std::vector<int>(6);
  std::uint64_t quota = 4;
  int silences = 0;
  int failed_submissions = 0;
  int failed_removals = 0;
  std::string calls;  // `s` for each submit, `r` for each remove
  SeedTally told;
};

}  // namespace

TEST_CASE("tallies add up to that of the whole, wherever it is cut") {
  const SeedTally whole = made_up({1, 24}).tally;
  CHECK(whole.events == 24 * 25 / 2);
  CHECK(whole.failures[1].count == 8);
  for (std::uint64_t a = 0; a <= 24; ++a) {
    for (std::uint64_t b = a; b <= 24; ++b) {
      SeedTally right = made_up({a + 1, b}).tally;
      right.add(made_up({b + 1, 24}).tally);
      SeedTally sum = made_up({1, a}).tally;
      sum.add(right);
      REQUIRE(sum == whole);
    }
  }
}

TEST_CASE("a chunk with any byte changed or cut off is damaged") {
  const std::string file = chunk_file(made_up({1, 9}));
  CHECK(read_chunk(file, kOrigin, {1, 9}).value().tally == made_up({1, 9}).tally);
  for (std::size_t i = 0; i < file.size(); ++i) {
    std::string changed = file;
    changed[i] ^= 1;
    for (const std::string& each : {changed, file.substr(0, i)}) {
      const auto read = read_chunk(each, kOrigin, {1, 9});
      REQUIRE((!read && read.error().damaged));
    }
  }
}

TEST_CASE_FIXTURE(Rig, "a chunk of another campaign is refused by name") {
  const auto refusal = [this](const SeedChunk& chunk) {
    second = [chunk] { return chunk_file(chunk); };
    const std::string why = run();
    return why.substr(why.find("/11..20.chunk`, which ") + 22);
  };
  const auto other = [](std::string ChunkOrigin::*part) {
    ChunkOrigin origin = kOrigin;
    origin.*part = "x";
    return made_up({11, 20}, origin);
  };
  CHECK(refusal(other(&ChunkOrigin::version)) ==
        "was written by another version: `x`, not `0.1.0`");
  CHECK(refusal(other(&ChunkOrigin::scenario)) == "belongs to another scenario: `x`, not `mine`");
  CHECK(refusal(other(&ChunkOrigin::flags)) ==
        "was run with different flags: `x`, not `--sync none`");
  CHECK(refusal(made_up({1, 10})) == "contains different seeds: `1..10`, not `11..20`");
}

TEST_CASE_FIXTURE(Rig, "a lost chunk is tried three times, and the next master runs only that") {
  second = [] { return ""; };
  CHECK(run().starts_with("chunk 11..20 did not finish in 3 attempts"));
  CHECK(told.ran == 45);
  second = {};
  CHECK(run().empty());
  CHECK(tries == std::vector{1, 4, 1, 1, 1, 1});
  CHECK(told == made_up(plan.seeds).tally);
  plan.restart = true;
  CHECK(run().empty());
  CHECK(tries == std::vector{2, 5, 2, 2, 2, 2});
  CHECK(ledger.read().campaigns.at(0).ran == 55);
}

TEST_CASE_FIXTURE(Rig, "damage, a quota and a silent engine only delay a campaign") {
  second = [this] { return tries[1] == 1 ? "half" : chunk_file(made_up({11, 20})); };
  quota = 2;
  silences = 3;
  CHECK(run().empty());
  CHECK(tries == std::vector{1, 2, 1, 1, 1, 1});
  CHECK(told == made_up(plan.seeds).tally);
}

TEST_CASE_FIXTURE(Rig, "a failed submission is cancelled and repeated, and costs no attempt") {
  plan.attempts = 1;
  failed_submissions = failed_removals = 1;
  CHECK(run().empty());
  CHECK(calls == "srrssrr");
  CHECK(tries == std::vector{1, 1, 1, 1, 1, 1});
  CHECK(told == made_up(plan.seeds).tally);
  CHECK(ledger.batches().empty());
}

TEST_CASE_FIXTURE(Rig, "an engine that stays down ends the campaign, and is not called bad input") {
  plan.outage_max = std::chrono::milliseconds(1);
  failed_submissions = failed_removals = 1'000;
  const MasterFailure failure = run_master(plan, *this, ledger, *this).value_or(MasterFailure{});
  CHECK(failure.why == "down");
  CHECK_FALSE(failure.refused);
  CHECK(ledger.batches().size() == 1);  // it may exist, so the next master asks for it
}

TEST_CASE_FIXTURE(Rig, "a chunk that arrives again counts once") {
  const CampaignLedger::Arrival arrival{0, "bytes", made_up({1, 10}).tally};
  ledger.merge({arrival, arrival});
  ledger.merge({arrival});
  const ProjectHistory history = ledger.read();
  CHECK(history.campaigns.at(0).ran == 10);
  CHECK(history.failures.back().seeds.at(1) == 3);
}

TEST_CASE_FIXTURE(Rig, "a failure that other seeds show at the commit of its fix was not fixed") {
  const auto campaign = [this](const std::string& commit, bool seeds_fail) {
    CampaignRecord record;
    if (seeds_fail) record.groups.emplace_back().slug = "bug";
    record.replayed.emplace_back().slug = "bug";
    record.replayed.back().outcome = ReplayedFailure::Outcome::mended;
    REQUIRE(ledger.begin({.commit = commit}, ""));
    ledger.finish(record, {.commit = commit});
    return history_in(record, "bug").text();
  };
  CHECK(campaign("a", true).empty());
  CHECK(campaign("b", false) == "found at a, fixed at b");
  CHECK(campaign("b", true) == "found at a");
  CHECK(campaign("c", false) == "found at a, fixed at c");
  CHECK(campaign("d", true) == "found at a, fixed at c, returned at d");
}

}  // namespace rejoin::sim::master_test
