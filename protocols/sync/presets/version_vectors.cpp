// A sketch that loops over the local keys, and so overlooks all others.
#include "protocols/sync/preset.hpp"

namespace rejoin::sync::version_vectors_preset {

namespace {

[[maybe_unused]] const bool registered = Presets::add({
    .name = "version-vectors",
    .help = "A sketch: on a rejoin, compare the version vector of each local key with a replica's",
    .details =
        "The node pulls a key if the replica is ahead, pushes it if the replica is behind, and "
        "keeps both values if they are concurrent. It never learns of a key that was created while "
        "it was away. Clients read before they write, so that a write replaces the values before "
        "it. `rejoin compare which-sync` compares it with other designs. "
        "Unlike most first sketches, it keeps a tombstone for every delete, forever; with "
        "`tombstones.rule: none`, deleted keys return.",
    .settings = R"(
versions: version-vector
client: { read-first: true }
sync:
  - versioned-merge: { direction: local-keys, source: one }
)",
});

}  // namespace

}  // namespace rejoin::sync::version_vectors_preset
