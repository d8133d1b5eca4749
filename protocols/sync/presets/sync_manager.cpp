// A sketch of a full copy that chooses its source.
#include "protocols/sync/preset.hpp"

namespace rejoin::sync::sync_manager_preset {

namespace {

[[maybe_unused]] const bool registered = Presets::add({
    .name = "sync-manager",
    .help = "A sketch: on a rejoin, copy each partition from the freshest replica",
    .details = "The node asks the other replicas for their newest version, and merges a copy from "
               "the one with the latest. Like full-sync, it only fetches, and only after a rejoin. "
               "`rejoin compare which-sync` compares it with other designs. "
               "Unlike most first sketches, it keeps a tombstone for every delete, forever; with "
               "`tombstones.rule: none`, deleted keys return.",
    .settings = R"(
versions: timestamp
sync:
  - rejoin-sync: { source: freshest }
)",
});

}  // namespace

}  // namespace rejoin::sync::sync_manager_preset
