// A chunk: the tally of a range of seeds, as a file that one machine writes and another merges.
//
// Format: three lines of text (`rejoin chunk`, a checksum of all that follows it, the version of
// the program), then the chunk as model/wire.hpp encodes it. The lines never change their meaning,
// so every version can name the one that wrote a file.
//
// Invariant: the bytes depend on the origin and the seeds alone, so writing a chunk twice is
// harmless.
#pragma once

#include <string>
#include <string_view>
#include <tl/expected.hpp>

#include "sim/explore/fuzz/campaign.hpp"
#include "sim/explore/fuzz/tally.hpp"

namespace rejoin::sim {

// All that decides what a seed comes to.
struct ChunkOrigin {
  std::string version;   // of the program, with a hash of it; one line
  std::string scenario;  // its name, with a hash of the merged file
  std::string flags;     // that change what is run or kept
  std::string code;      // files of a hosted system, each with its hash
  REJOIN_FIELDS(version, scenario, flags, code)
};

struct SeedChunk {
  ChunkOrigin origin;
  std::uint64_t first = 0;  // seeds, inclusive
  std::uint64_t last = 0;
  SeedTally tally{};
  std::string lines{};  // of `--out jsonl`; empty unless that was asked for
  REJOIN_FIELDS(origin, first, last, tally, lines)
};

struct ChunkRefusal {
  bool damaged = false;  // else it is whole, and of another campaign
  std::string why;       // goes behind the name of the file: `was written by ...`
};

// Takes the chunks of a campaign.
class ChunkListener {
 public:
  virtual ~ChunkListener() = default;
  // In the order of the seeds; a campaign that ends early may skip some. False: enough.
  [[nodiscard]] virtual bool on_chunk(const SeedChunk& chunk) = 0;
  // Several times a second, with the number of seeds that are done. False: enough.
  [[nodiscard]] virtual bool on_wait(std::uint64_t done) = 0;
};

// `1..1000`.
[[nodiscard]] std::string seeds_word(const SeedRange& seeds);
[[nodiscard]] std::string chunk_file(const SeedChunk& chunk);
// Takes any bytes, and accepts only a whole chunk of that origin and those seeds.
[[nodiscard]] tl::expected<SeedChunk, ChunkRefusal> read_chunk(std::string_view file,
                                                               const ChunkOrigin& origin,
                                                               const SeedRange& seeds);

}  // namespace rejoin::sim
