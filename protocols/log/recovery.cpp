#include "protocols/log/recovery.hpp"

#include "model/random.hpp"

namespace rejoin::wal {

namespace {

// The usual result of a crash: a sector that has a sound frame also says that the next one is cut.
bool is_cut_short(ByteView file, std::size_t offset) {
  constexpr std::size_t kSectorBytes = 512;
  const std::size_t trusted = (offset + kSectorBytes - 1) / kSectorBytes * kSectorBytes;
  if (file.size() <= trusted) return true;
  if (offset + sizeof(std::uint32_t) > trusted) return false;
  return std::uint64_t{Reader(file.subspan(offset)).fixed32()} + kFrameHeadBytes >
         file.size() - offset;
}

}  // namespace

bool TailCheck::needs_reread(ByteView file, std::optional<Damage>& damage) {
  constexpr std::uint32_t kEqualReads = 16;
  constexpr std::uint32_t kReadsMax = 1024;
  if (!damage || !damage->torn || is_cut_short(file, damage->offset)) return false;
  const std::uint64_t hash = hash64(file);
  equal_reads_ = std::exchange(hash_, hash) == hash ? equal_reads_ + 1 : 1;
  if (equal_reads_ == kEqualReads) return false;
  if (++reads_ < kReadsMax) return true;
  damage = Damage{damage->offset, "it reads differently each time"};
  return false;
}

void halt_as_corrupt(Env& env, NodeBus& bus, const std::string& file, const Damage& damage) {
  bus.publish(fact::StorageCorrupt{.file = file, .offset = damage.offset, .what = damage.what});
  env.halt_with(HaltCode::corrupt,
                file + " is corrupt: " + damage.what + "; restart this node on an empty disk");
}

void report_cut(NodeBus& bus, const std::string& file, const Damage& damage, std::uint64_t last) {
  bus.publish(fact::MessageRejected{.reason = file + ": " + damage.what + " cut off: sequence " +
                                              std::to_string(last) + " is the last"});
}

// Two lives on one node must not share a number; time tells them apart.
std::uint64_t draw_life(Env& env, std::string_view label) {
  const auto monotonic = static_cast<std::uint64_t>(env.now().time_since_epoch().count());
  const auto wall = static_cast<std::uint64_t>(env.wall_now().time_since_epoch().count());
  // 32 bits are short on the wire, and enough for the lives of one node.
  return std::max<std::uint64_t>(env.random(label, mix(monotonic, wall), 0) >> 32U, 1);
}

}  // namespace rejoin::wal
