// What a replica set of MongoDB 5.0 or later does by default.
#include "protocols/sync/preset.hpp"

namespace rejoin::sync::mongodb {

namespace {

[[maybe_unused]] const bool registered = Presets::add({
    .name = "mongodb",
    .help = "A primary that waits for a majority; a diverged member rolls back",
    .details =
        "A write is acknowledged when a majority has journaled it (the default write concern since "
        "5.0, and writeConcernMajorityJournalDefault). Members send heartbeats every 2 s, and call "
        "an election after 10 s without one (heartbeatIntervalMillis, electionTimeoutMillis), "
        "which the most up-to-date member of a majority wins. An idle member fetches every 5 s, "
        "half the election timeout. A primary without a majority steps down. A member with entries "
        "that the primary lacks rolls them back. The oplog has at least 990 MB (oplogSizeMB); a "
        "member that falls behind it needs an initial sync. Differences from MongoDB: (1) Each "
        "partition is a replica set of its own; set cluster.partitions to 1 for a single one. (2) "
        "The cluster's Raft leader runs the elections, so a primary steps down within a second "
        "when it loses that leader. (3) Reads show only committed writes, as with read concern "
        "majority, where the default is local. (4) Members pull from the primary, never from each "
        "other. (5) An initial sync starts by itself. (6) Writes that are rolled back are not "
        "saved to files. (7) A new primary accepts writes at once. After a power loss, MongoDB's "
        "first waits up to 10 s more for a heartbeat from the dead member. (8) An idle primary "
        "writes no no-op every 10 s, and messages are smaller: MongoDB's idle oplog batches have "
        "about 18 times the bytes. (9) Total traffic includes the heartbeats of the cluster's Raft "
        "group, instead of those between all members. Sources: the MongoDB manual on write "
        "concern, replica set configuration, the oplog and rollbacks; oplog_fetcher.cpp.",
    .settings = R"(
replicate: { primary: { acks: majority, fence: true, diverged: truncate, poll: 5s } }
store: { fsync: always }
membership: { interval: 2s, timeout: 1s, failures: 5, concurrent-checks: true, remove-after: never }
sync:
  - delta-log: { backlog: 990MB }
)",
});

}  // namespace

}  // namespace rejoin::sync::mongodb
