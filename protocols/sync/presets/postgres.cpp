// What PostgreSQL does with streaming replication, under Patroni's sample configuration.
#include "protocols/sync/preset.hpp"

namespace rejoin::sync::postgres {

namespace {

[[maybe_unused]] const bool registered = Presets::add(
    {
        .name = "postgres",
        .help =
            "An asynchronous primary that syncs each write, fences itself, and is rewound after a "
            "failover",
        .details =
            "The primary syncs a write and acknowledges it alone (synchronous_commit on, no "
            "synchronous_standby_names). Patroni fails over when the leader's key expires after 30 "
            "s "
            "(ttl), checking every 10 s (loop_wait), to the standby with the most log. A primary "
            "that "
            "cannot renew its key demotes itself, and one that restarts in time goes on, unless "
            "its "
            "data directory is empty. A diverged "
            "server is rewound (use_pg_rewind in the sample configuration; without it, set "
            "diverged: "
            "stop). The log is streamed, and an idle standby reports every 10 s "
            "(wal_receiver_status_interval). Differences from PostgreSQL and Patroni: (1) Each "
            "partition is a primary of its own; set cluster.partitions to 1 for a single one. (2) "
            "The "
            "cluster's Raft group takes the part of etcd, so a primary demotes itself within a "
            "second, "
            "not after retry_timeout. (3) A standby is promoted however far it lags; for Patroni's "
            "maximum_lag_on_failover, set lag-bytes to 1MiB. "
            "(4) A rewind undoes entries, where pg_rewind copies blocks. "
            "(5) The log is bounded at 1 GiB. Patroni 4 keeps all that an absent member needs for "
            "30 "
            "minutes (member_slots_ttl), and then 128 MB (wal_keep_size). (6) Only direct reads go "
            "to "
            "standbys. (7) Total traffic includes the heartbeats of the cluster's Raft group, "
            "instead "
            "of Patroni's requests to etcd. Sources: the PostgreSQL manual on replication and "
            "pg_rewind; Patroni's dynamic configuration settings and postgres0.yml.",
        .settings = R"(
replicate: { primary: { acks: primary, failover: longest-log, resume: true, resume-empty: false,
                        fence: true, diverged: truncate, poll: 10s } }
store: { fsync: always }
membership: { interval: 10s, timeout: 2s, failures: 3, concurrent-checks: true,
              remove-after: never }
sync: none
)",
    },
    Rank::core);

}  // namespace

}  // namespace rejoin::sync::postgres
