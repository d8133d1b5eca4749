// What the metadata tables of Garage 1 do by default.
#include "protocols/sync/preset.hpp"

namespace rejoin::sync::garage {

namespace {

[[maybe_unused]] const bool registered = Presets::add({
    .name = "garage",
    .help = "Quorums with read repair, and Merkle trees every 10 minutes; the layout is zone-aware",
    .details =
        "Reads and writes need two of three copies (consistency_mode consistent), and the latest "
        "timestamp wins. A read that finds differences repairs them in the background. Each node "
        "compares the Merkle trees of its partitions with the other owners every 10 minutes "
        "(ANTI_ENTROPY_INTERVAL), at its start, and when the layout changes, and pushes what they "
        "lack. A tombstone is dropped 24 h after all owners have it (TABLE_GC_DELAY). The layout "
        "spreads copies over zones with as few moves as possible, and changes only when an "
        "operator says so. Metadata is not synced (metadata_fsync), so Linux writes it back after "
        "30 s. A node is down after five failed pings, which are 15 s apart and time out after 10 "
        "s (one more than FAILED_PING_THRESHOLD). Differences from Garage: (1) There are no data "
        "blocks. (2) cluster.partitions stays as the scenario has it; Garage has 256. (3) A pass "
        "compares each partition with one other owner, not with all. (4) Comparisons pull as well "
        "as push. (5) Values are registers, not Garage's other CRDTs. (6) Raft agrees on the "
        "layout, which Garage gossips, and total traffic includes its heartbeats. (7) A killed "
        "process is detected almost as slowly as a silent node. Garage notices the closed "
        "connection at once. Sources: Garage's reference manual on the configuration file, and its "
        "design notes; src/table/sync.rs and gc.rs; src/net/peering.rs.",
    .settings = R"(
versions: timestamp
cluster: { placement: zone-aware }
store: { fsync: 30s }
membership: { interval: 15s, timeout: 10s, failures: 5, concurrent-checks: true,
              remove-after: never }
tombstones: { rule: all-ack, ack-delay: 24h }
client: { read: quorum, write: quorum }
sync:
  - read-repair: { mode: async }
  - merkle: { period: 10m }
)",
});

}  // namespace

}  // namespace rejoin::sync::garage
