#include "sim/explore/campaign/chunk.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/printable.hpp"
#include "model/wire.hpp"

namespace rejoin::sim {

namespace {

constexpr std::string_view kChunkMagic = "rejoin chunk";

std::string_view take_chunk_line(std::string_view& rest) {
  const std::string_view line = rest.substr(0, rest.find('\n'));
  rest.remove_prefix(std::min(line.size() + 1, rest.size()));
  return line;
}

auto damaged_chunk(const std::string& how) {
  return tl::unexpected(ChunkRefusal{.damaged = true, .why = "is damaged: " + how});
}

auto foreign_chunk(std::string_view what, std::string_view found, std::string_view wanted) {
  return tl::unexpected(ChunkRefusal{
      .why = fmt::format("{}: `{}`, not `{}`", what, printable(found), printable(wanted))});
}

bool tally_fits(const SeedTally& tally, const SeedRange& seeds) {
  return tally.ran == seeds.count() && tally.failing.size() <= tally.ran &&
         algo::all_of(tally.failures, [](const SeedTally::Failure& each) {
           return each.first.broke.size() == each.first.signatures.size();
         });
}

}  // namespace

std::string seeds_word(const SeedRange& seeds) {
  return fmt::format("{}..{}", seeds.first, seeds.last);
}

std::string chunk_file(const SeedChunk& chunk) {
  const Bytes bytes = encode(chunk);
  const std::string body = chunk.origin.version + "\n" + std::string(bytes.begin(), bytes.end());
  return fmt::format("{}\n{}\n", kChunkMagic, to_hex(hash128(as_bytes(body)))) + body;
}

tl::expected<SeedChunk, ChunkRefusal> read_chunk(std::string_view file, const ChunkOrigin& origin,
                                                 const SeedRange& seeds) {
  if (take_chunk_line(file) != kChunkMagic) return damaged_chunk("it has no chunk header");
  const std::string_view checksum = take_chunk_line(file);
  if (checksum != to_hex(hash128(as_bytes(file)))) return damaged_chunk("its checksum is wrong");
  const std::string_view version = take_chunk_line(file);
  if (version != origin.version) {
    return foreign_chunk("was written by another version", version, origin.version);
  }
  std::optional<SeedChunk> chunk = decode<SeedChunk>(as_bytes(file));
  if (!chunk) return damaged_chunk("it cannot be decoded");
  const ChunkOrigin& its = chunk->origin;
  // Flags first: they change the scenario, too.
  if (its.flags != origin.flags) {
    return foreign_chunk("was run with different flags", its.flags, origin.flags);
  }
  if (its.scenario != origin.scenario) {
    return foreign_chunk("belongs to another scenario", its.scenario, origin.scenario);
  }
  if (its.code != origin.code) return foreign_chunk("ran different code", its.code, origin.code);
  if (chunk->first != seeds.first || chunk->last != seeds.last) {
    return foreign_chunk("contains different seeds", seeds_word({chunk->first, chunk->last}),
                         seeds_word(seeds));
  }
  if (!tally_fits(chunk->tally, seeds)) return damaged_chunk("its counts do not add up");
  return *std::move(chunk);
}

}  // namespace rejoin::sim
