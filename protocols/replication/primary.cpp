// Replication by a primary for each partition, as in Kafka, Redis, PostgreSQL and MongoDB: its
// parameters and guarantees. The protocol is in primary/.
#include <algorithm>

#include "protocols/replication/primary/replicas.hpp"

#include "protocols/replication/primary/log.hpp"

namespace rejoin::replication::primary {

namespace {

Settings settings_of(const NodeOptions& options, const Params& params) {
  const std::string& acks = params.get<std::string>("acks");
  const std::string& failover = params.get<std::string>("failover");
  const std::string& diverged = params.get<std::string>("diverged");
  const bool compares = failover == "longest-log" || (failover == "auto" && acks != "in-sync");
  Settings out{.acks = acks == "primary"    ? Acks::primary
                       : acks == "majority" ? Acks::majority
                                            : Acks::in_sync,
               .min_in_sync = static_cast<std::size_t>(params.get<std::int64_t>("min_in_sync")),
               .lag = params.get<Duration>("lag"),
               .eligible = params.get<bool>("eligible"),
               .unclean = params.get<bool>("unclean"),
               .failover = failover == "none" ? Failover::none
                           : compares         ? Failover::longest_log
                                              : Failover::in_sync,
               .resume = params.get<bool>("resume"),
               .resume_empty = params.get<bool>("resume_empty"),
               .lease = params.get<bool>("fence") ? 2 * options.raft.election.max : Duration{},
               .diverged = diverged == "copy"   ? Diverged::copy
                           : diverged == "stop" ? Diverged::stop
                                                : Diverged::truncate,
               .copy_delay = params.get<Duration>("copy_delay"),
               .durable_log = params.get<bool>("durable_log"),
               .syncs_late = options.store.fsync != Duration::zero(),
               .poll = params.get<Duration>("poll"),
               .chunk_bytes = options.sync.fetch_chunk_bytes,
               .resend_after = options.sync.fetch_timeout,
               .is_throttled = options.sync.throttle_bytes_per_s != 0,
               .has_versions = options.store.versions != VersionScheme::none,
               .lag_bytes = params.get<Size>("lag_bytes").bytes,
               .buffer_bytes = params.get<Size>("buffer").bytes};
  for (const SyncOptions::Mechanism& each : options.sync.mechanisms) {
    out.backlog_bytes = each.params.get<Size>("backlog").bytes;
  }
  out.poll = std::min(out.poll, out.lag / 2);
  return out;
}

Duration lease_of(const NodeOptions& options, const Params& params) {
  return settings_of(options, params).lease;
}

// Voters follow only a primary that they have elected.
bool allows_promotion(const Params& params) {
  return params.get<std::string>("acks") != "majority";
}

bool can_lead(const NodeOptions& options, const Params& params, const Candidates& nodes) {
  const Settings settings = settings_of(options, params);
  if (nodes.is_led) return true;
  if (settings.failover == Failover::none) return nodes.is_last_running;
  if (settings.acks == Acks::majority) return 2 * nodes.safe_running > nodes.safe;
  if (settings.elects_any_replica() || settings.unclean) return nodes.running != 0;
  return nodes.safe == 0 ? nodes.is_last_running : nodes.safe_running != 0;
}

ServiceNeeds needs_of(const NodeOptions& options, const Params& params) {
  const Settings settings = settings_of(options, params);
  const bool counts_votes = settings.acks == Acks::majority;
  return {.delay = settings.lease + settings.copy_delay + 2 * settings.poll,
          .owners = counts_votes ? options.partitioning.replication / 2 + 1 : settings.min_in_sync,
          .detector = true,
          .may_need_operator = settings.diverged == Diverged::stop,
          .log_bytes = std::max(settings.backlog_bytes, settings.buffer_bytes)};
}

std::string refuses(const NodeOptions& options, const Params& params) {
  const std::int64_t least = params.get<std::int64_t>("min_in_sync");
  const std::uint32_t copies = options.partitioning.replication;
  if (least < 1) return "min-in-sync must be at least 1, since it counts the primary";
  if (least > copies) {
    return "min-in-sync is " + std::to_string(least) + ", but a partition has only " +
           std::to_string(copies) + (copies == 1 ? " copy" : " copies") +
           " (cluster.replication), so no write would be accepted";
  }
  for (const SyncOptions::Mechanism& each : options.sync.mechanisms) {
    Params rest = default_params(Mechanisms::find(each.name)->params);
    rest.set("backlog", each.params.get<Size>("backlog"));
    if (rest != each.params) return "of the parameters of delta-log, only backlog applies";
  }
  const Settings settings = settings_of(options, params);
  if (settings.lag < 1s) return "lag must be at least 1s, since followers report twice a second";
  if (params.get<Duration>("poll") < kTick) return "poll must be at least 500ms";
  if (settings.acks != Acks::in_sync && !settings.eligible)
    return "eligible needs `acks: in-sync`; remove it for other acks";
  if (settings.acks == Acks::majority) {
    if (settings.failover == Failover::in_sync) {
      return "with `acks: majority`, only the longest log is sure to have every write; use "
             "`failover: longest-log`";
    }
    if (least != 1 || settings.unclean || settings.lag != Settings().lag) {
      return "min-in-sync, lag and unclean do not apply to `acks: majority`, which has no in-sync "
             "set";
    }
    if (settings.lag_bytes != 0) {
      return "lag-bytes does not apply to `acks: majority`, which has no in-sync set";
    }
  }
  if (settings.unclean && settings.failover == Failover::none) return "unclean needs a failover";
  if (settings.unclean && settings.elects_any_replica()) {
    return "with `acks: primary` and the longest log, every election is unclean already";
  }
  return {};
}

// The nodes that may return with less than they acknowledged, or that the controller must suspect
// of it.
std::uint32_t lossy_nodes(const Terms& terms, const Settings& settings) {
  const std::uint32_t unsynced =
      settings.acks == Acks::majority ? terms.power_losses : terms.crashes;
  return std::max({terms.disk_losses, settings.syncs_late ? unsynced : 0,
                   settings.durable_log ? 0 : terms.crashes});
}

std::vector<Condition> conditions() {
  return {
      {.name = "acks",
       .says = "acks is in-sync or majority",
       .met = [](const Terms&,
                 const Params& params) { return params.get<std::string>("acks") != "primary"; },
       .promises = {"acknowledged-writes-survive"},
       .missed = "`acks: primary` does not wait for followers"},
      {.name = "clean-elections",
       .says = "unclean is false",
       .met = [](const Terms&, const Params& params) { return !params.get<bool>("unclean"); },
       .promises = {"acknowledged-writes-survive"},
       .missed = "`unclean: true` can elect a replica that lacks writes"},
      {.name = "no-promotion",
       .says = "no `promote` step appoints a primary",
       .met = [](const Terms& terms, const Params&) { return !terms.has_promotion; },
       .promises = {"acknowledged-writes-survive"},
       .missed = "`promote` can appoint a replica that lacks writes"},
      {.name = "kept-data",
       .says =
           "no node loses data: none loses its disk, and none crashes with a periodic "
           "store.fsync or without durable-log. With `min-in-sync: N`, acknowledged writes "
           "survive if fewer than N nodes lose their data. This needs `acks: in-sync`, "
           "`eligible: true`, `resume: false`, a `failover` other than `none`, and that no node "
           "overlooks damage to its disk. With `acks: majority`, a process crash is harmless",
       .met =
           [](const Terms& terms, const Params& params) {
             const Settings settings = settings_of(terms.node, params);
             const bool tolerates = settings.acks == Acks::in_sync && settings.eligible &&
                                    !settings.resume && settings.failover != Failover::none &&
                                    !terms.disks_lie;
             return lossy_nodes(terms, settings) < (tolerates ? settings.min_in_sync : 1);
           },
       .promises = {"acknowledged-writes-survive"},
       .missed = "too many nodes may have lost data, with a disk or in a crash with a periodic "
                 "`store.fsync` or without `durable-log` (see `rejoin explain primary`)"},
      {.name = "rewind",
       .says = "diverged is truncate or copy",
       .met = [](const Terms&,
                 const Params& params) { return params.get<std::string>("diverged") != "stop"; },
       .promises = {"replicas-converge"},
       .missed = "`diverged: stop` leaves a diverged follower as it is"},
      {.name = "primary-available",
       .says = "at the end, a replica that may be elected is running, and so is a majority of the "
               "cluster",
       .met = [](const Terms& terms, const Params&) { return terms.can_lead; },
       .promises = {"replicas-converge"},
       .missed =
           "the partition has no primary and cannot elect one, or the cluster has no majority"}};
}

[[maybe_unused]] const bool registered = Replications::add(
    {.name = "primary",
     .help = "one replica of each partition orders the writes, and streams its log to the others",
     .details =
         "The leader of the cluster's Raft group is the controller. It appoints the primaries, "
         "each "
         "with a new epoch, and replaces one when the failure detector declares it down. Other "
         "nodes redirect clients to the primary, which serves reads up to the high watermark. A "
         "follower that returns truncates its log to where it diverges, by epoch and offset as in "
         "Kafka's KIP-279, or takes a full copy if the log no longer reaches back that far. The "
         "log "
         "keeps 1 GiB for each partition, or the `backlog` of `sync: delta-log`. A retried write "
         "takes effect once. Levels of clients have no effect. Reads can be stale while a deposed "
         "primary has not heard of its successor.",
     .params =
         {param_spec("acks", ParamType::choice, "in-sync",
                     "who must have a write before it is acknowledged: the primary alone, every "
                     "replica that is in sync, or a majority",
                     {"primary", "in-sync", "majority"}),
          param_spec("min_in_sync", ParamType::integer, "1",
                     "writes wait while fewer replicas are in sync, the primary included"),
          param_spec("lag", ParamType::duration, "30s",
                     "a follower that has not caught up for this long leaves the in-sync set"),
          param_spec("lag_bytes", ParamType::size, "0B",
                     "a follower that lacks more of the log than this, or than the backlog, leaves "
                     "the in-sync set, and only that set may be elected. With `acks: primary`, a "
                     "follower then stays in the set however long it is away. A primary that "
                     "cannot reach the controller cannot shrink the set. 0B means no limit")
              .as(ParamSpec::Role::capacity),
          param_spec("eligible", ParamType::flag, "true",
                     "a replica that leaves an in-sync set below the minimum may still be elected "
                     "(KIP-966); otherwise the last one stays in the set, even if it loses data"),
          param_spec("failover", ParamType::choice, "auto",
                     "the next primary is the first replica that is in sync, the one with the "
                     "longest log, or always the same node; auto is in-sync for those acks, and "
                     "otherwise longest-log",
                     {"auto", "in-sync", "longest-log", "none"}),
          param_spec(
              "unclean", ParamType::flag, "false",
              "if no replica that is in sync or eligible is running, any replica is elected"),
          param_spec("resume", ParamType::flag, "false",
                     "a primary that restarts before it is declared down goes on, with whatever "
                     "data it has"),
          param_spec("resume_empty", ParamType::flag, "true",
                     "`resume` also applies to a primary whose data was wiped; false elects a "
                     "replica instead"),
          param_spec("fence", ParamType::flag, "true",
                     "a primary stops serving when it has not heard the controller for two "
                     "election timeouts"),
          param_spec("diverged", ParamType::choice, "truncate",
                     "a follower with entries that the primary lacks undoes them, takes a full "
                     "copy, or stops following",
                     {"truncate", "copy", "stop"}),
          param_spec("copy_delay", ParamType::duration, "0s",
                     "how long the primary waits before it starts a full copy")
              .as(ParamSpec::Role::pause),
          param_spec("buffer", ParamType::size, "0B",
                     "how much of the log is kept, even beyond the backlog, for a follower that "
                     "keeps reporting; a full copy starts over if more is written during it; 0B "
                     "means that only the backlog is kept")
              .as(ParamSpec::Role::capacity),
          param_spec("durable_log", ParamType::flag, "true",
                     "false keeps the log in memory, so that a restart needs a full copy"),
          param_spec("poll", ParamType::duration, "500ms",
                     "how often an idle follower reports to the primary, and at least twice within "
                     "`lag`")},
     .promises = {"acknowledged-writes-survive", "primary-reads-fresh", "replicas-converge"},
     .conditions = conditions(),
     .refuses = &refuses,
     .make =
         [](const ReplicationParts& parts, const Params& params) {
           return make_replicas(parts, settings_of(parts.options, params));
         },
     .force = &force_sole_primary,
     .has_leader = true,
     .mechanisms = {"delta-log"},
     .preload = &Log::preload,
     .replica_bytes = 2'000,
     .lease = &lease_of,
     .allows_promotion = &allows_promotion,
     .can_lead = &can_lead,
     .needs = &needs_of},
    Rank::core);

}  // namespace

}  // namespace rejoin::replication::primary
