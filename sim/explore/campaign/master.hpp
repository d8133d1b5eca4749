// The master of a campaign on an engine: cuts the seeds into chunks, submits those that are
// missing, and merges those that arrive.
//
// Invariants:
// 1. A finished chunk is in its file or in the ledger at every moment: the file is removed only
//    after the commit.
// 2. A job is in the ledger before it is submitted, so the next master takes it over.
// 3. One master submits a chunk at most `attempts` times. A submission that fails does not count.
//
// Not here: saving, shrinking and reports, which are those of any campaign (fuzz.hpp).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/explore/campaign/chunk.hpp"
#include "sim/explore/campaign/engines.hpp"
#include "sim/explore/campaign/ledger.hpp"

namespace rejoin::sim {

inline constexpr std::uint64_t kChunksMax = 1'000'000;

struct ChunkPlan {
  ChunkOrigin origin;
  SeedRange seeds;
  std::uint64_t size = 1'000;  // seeds of each chunk but the last
  std::uint64_t attempts = 3;
  std::chrono::milliseconds outage_max = std::chrono::minutes(15);  // of an unreachable engine
  bool restart = false;   // forget the chunks of earlier starts
  std::string folder{};   // for this campaign's files alone; absolute, and the same on all nodes
  std::string command{};  // shell text that runs a chunk, given `--seeds` and `--chunk` behind it
  std::function<void(const std::string&)> note = [](const std::string&) {};

  [[nodiscard]] std::uint64_t count() const { return (seeds.last - seeds.first) / size + 1; }
  [[nodiscard]] SeedRange seeds_of(std::uint64_t number) const;
};

struct MasterFailure {
  std::string why;       // a sentence
  bool refused = false;  // a chunk or a job was: the setup is wrong
};

// Returns when all chunks were told of, the listener had enough, or it cannot go on. Then it has
// ended its jobs. The campaign has begun in the ledger.
[[nodiscard]] std::optional<MasterFailure> run_master(const ChunkPlan& plan, BatchEngine& engine,
                                                      CampaignLedger& ledger,
                                                      ChunkListener& listener);

}  // namespace rejoin::sim
