// What Redis 7 does with Sentinel and an append-only file.
#include "protocols/sync/preset.hpp"

namespace rejoin::sync::redis {

namespace {

[[maybe_unused]] const bool registered = Presets::add(
    {
        .name = "redis",
        .help =
            "An asynchronous primary with a backlog of 1 MiB; a diverged replica takes a full copy",
        .details =
            "The primary acknowledges a write alone, whatever its replicas do "
            "(min-replicas-to-write "
            "0), also behind a partition. A replica continues from its offset if the backlog of 1 "
            "MiB "
            "still has it (repl-backlog-size), and otherwise takes a full copy, as it does after a "
            "restart or if it has writes that the primary lacks. A replica reports its offset "
            "every "
            "second (REPLCONF ACK). A full copy starts after 5 s (repl-diskless-sync-delay). "
            "Sentinel "
            "declares a primary down after 30 s (down-after-milliseconds), checking each second, "
            "and "
            "promotes the replica with the greatest offset. A primary that restarts before that "
            "goes "
            "on, and its replicas copy whatever it has. The append-only file is synced each second "
            "(appendfsync everysec). Differences from Redis: (1) Redis has no append-only file "
            "unless "
            "it is configured, and then loses all writes since its last snapshot in any crash. (2) "
            "Each partition is a primary with its own backlog; set cluster.partitions to 1 for a "
            "single one. (3) The cluster's Raft leader takes Sentinel's part. (4) All former "
            "replication ids are kept, not just one. (5) Only direct reads go to replicas. (6) "
            "Sentinel's hello messages are not replicated. With three Sentinels, they make Redis's "
            "idle replication traffic six times as large. (7) Total traffic includes the "
            "heartbeats of "
            "the cluster's Raft group, instead of Sentinel's pings. (8) The writes during a full "
            "copy "
            "must fit in the backlog; for client-output-buffer-limit, set buffer to 256MiB. "
            "Sources: "
            "redis.conf, sentinel.conf and replication.c of Redis 7.",
        .settings = R"(
replicate: { primary: { acks: primary, failover: longest-log, resume: true,
                        fence: false, diverged: copy, copy-delay: 5s, durable-log: false,
                        poll: 1s } }
store: { fsync: 1s }
membership: { interval: 1s, timeout: 500ms, failures: 30, concurrent-checks: true,
              remove-after: never }
sync:
  - delta-log: { backlog: 1MiB }
)",
        .caveat = "assumes `appendonly yes`; by default, Redis keeps only occasional snapshots",
    },
    Rank::core);

}  // namespace

}  // namespace rejoin::sync::redis
