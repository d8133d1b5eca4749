// What a topic of Apache Kafka 4.1 does by default, with a producer's default of acks=all.
#include "protocols/sync/preset.hpp"

namespace rejoin::sync::kafka {

namespace {

[[maybe_unused]] const bool registered = Presets::add(
    {
        .name = "kafka",
        .help = "A primary, an in-sync set and truncation by epoch; writes are not synced",
        .details =
            "A write waits for all replicas in sync (acks=all), of which one is enough "
            "(min.insync.replicas). A follower leaves the set after 30 s "
            "(replica.lag.time.max.ms). "
            "Idle followers fetch twice a second, and omit unchanged partitions (KIP-227). "
            "Elections "
            "are clean (unclean.leader.election.enable), and eligible leader replicas are on, as "
            "in "
            "new clusters since 4.1. A broker is down after 9 s without a heartbeat, which it "
            "sends "
            "every 2 s (broker.session.timeout.ms, broker.heartbeat.interval.ms), and keeps its "
            "partitions. A broker that has lost the controller goes on serving. Kafka leaves "
            "syncing "
            "to Linux, which writes data back after 30 s (vm.dirty_expire_centisecs). Differences "
            "from "
            "Kafka: (1) The data are keys and values, not a log that consumers read. (2) "
            "cluster.replication stays as the scenario has it; Kafka's default is 1. (3) Every "
            "broker "
            "is a controller. (4) Every restart counts as an unclean shutdown. (5) Leadership does "
            "not "
            "return to the preferred replica. (6) The log is bounded by size, not by age. (7) The "
            "controller sends health checks, four of which must fail. They take 7.5 to 9.5 s, and "
            "hardly longer if the controller itself dies. (8) The primary streams entries, where "
            "Kafka "
            "answers one fetch at a time. (9) Idle fetches are smaller: Kafka's have about 2.3 "
            "times "
            "the bytes. (10) Total traffic includes the heartbeats of the cluster's Raft group, "
            "which "
            "are more frequent than KRaft's fetches. Sources: the broker, topic and producer "
            "configs "
            "in the Kafka documentation; KIP-101, KIP-279 and KIP-966.",
        .settings = R"(
replicate: { primary: { acks: in-sync, min-in-sync: 1, lag: 30s, eligible: true,
                        unclean: false, fence: false } }
store: { fsync: 30s }
membership: { interval: 2s, timeout: 1500ms, failures: 4, concurrent-checks: true,
              remove-after: never }
sync: none
)",
    },
    Rank::core);

}  // namespace

}  // namespace rejoin::sync::kafka
