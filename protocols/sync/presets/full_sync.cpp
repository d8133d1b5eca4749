// The first design that most applications sketch: copy everything after a rejoin.
#include "protocols/sync/preset.hpp"

namespace rejoin::sync::full_sync_preset {

namespace {

[[maybe_unused]] const bool registered = Presets::add({
    .name = "full-sync",
    .help = "A sketch: on a rejoin, fetch each partition from the first other replica",
    .details = "The node keeps the newer version of each key. It never sends its own writes, and "
               "nothing happens after an outage that is too short for a removal or a restart. "
               "`rejoin compare which-sync` compares it with other designs. "
               "Unlike most first sketches, it keeps a tombstone for every delete, forever; with "
               "`tombstones.rule: none`, deleted keys return.",
    .settings = R"(
versions: timestamp
sync:
  - rejoin-sync: { source: first }
)",
});

}  // namespace

}  // namespace rejoin::sync::full_sync_preset
