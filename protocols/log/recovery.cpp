#include "protocols/log/recovery.hpp"

#include "model/random.hpp"

namespace rejoin::wal {

void halt_as_corrupt(Env& env, NodeBus& bus, const std::string& file, const Damage& damage) {
  bus.publish(fact::StorageCorrupt{.file = file, .offset = damage.offset, .what = damage.what});
  env.halt(file + " is corrupt: " + damage.what + "; restart this node on an empty disk");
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
