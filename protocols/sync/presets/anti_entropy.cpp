// A sketch that repairs only in the background.
#include "protocols/sync/preset.hpp"

namespace rejoin::sync::anti_entropy_preset {

namespace {

[[maybe_unused]] const bool registered = Presets::add({
    .name = "anti-entropy",
    .help = "A sketch: compare a hash of each partition every minute, and do nothing on a rejoin",
    .details = "If the hashes differ, the two replicas list their keys and exchange the newer "
               "versions. A node that returns serves its old data until the next pass. `rejoin "
               "compare which-sync` compares it with other designs. "
               "Unlike most first sketches, it keeps a tombstone for every delete, forever; with "
               "`tombstones.rule: none`, deleted keys return.",
    .settings = R"(
versions: timestamp
sync:
  - merkle: { period: 1m, on-return: false, fanout: 2, depth: 1, leaf-budget: 65536 }
)",
});

}  // namespace

}  // namespace rejoin::sync::anti_entropy_preset
