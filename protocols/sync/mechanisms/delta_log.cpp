// Log shipping between equal peers: a replica asks for the changes since its position in the
// source's log, and takes a full copy if the source no longer has them (delta_keeper.hpp).
#include "model/algo.hpp"
#include "protocols/sync/anti_entropy.hpp"

#include "protocols/sync/transfer/delta_keeper.hpp"

namespace rejoin::sync::delta_log {

namespace {

constexpr std::string_view kName = "delta-log";

std::string refuses(const NodeOptions& options, const Params& params) {
  if (params.get<Size>("backlog").bytes == 0) return "backlog must be at least 1B";
  // A leader orders the writes itself, and uses only the backlog.
  if (options.replication.name != ReplicationOptions().name) return {};
  if (options.store.versions != VersionScheme::none) return pace_refusal(options, params);
  return "it needs `versions`, or replicas could overwrite each other's changes forever";
}

std::unique_ptr<Mechanism> make(SyncManager& manager, const Params& params) {
  manager.keep_backlogs(params.get<Size>("backlog").bytes);
  AntiEntropy::Options options = anti_entropy_options(kName, params);
  options.transfer.means = Means::changes;
  return std::make_unique<AntiEntropy>(manager, std::move(options));
}

std::vector<ParamSpec> params() {
  std::vector<ParamSpec> out = anti_entropy_params("5s");
  // A replica pulls from a log. Its own changes reach the others when they pull.
  algo::erase_if(out, [](const ParamSpec& param) { return param.name == "direction"; });
  out.push_back(param_spec("backlog", ParamType::size, "1MiB",
                           "size of the recent changes that a node keeps for each partition; a "
                           "replica that is further behind takes a full copy")
                    .as(ParamSpec::Role::capacity));
  return out;
}

std::vector<Condition> conditions() {
  std::vector<Condition> out;
  for (Condition& condition : comparison_conditions(true)) {
    if (condition.name == "pull") continue;
    // A comparison notices a value whose tombstone was collected elsewhere, but a log does not.
    if (condition.name == "tombstones") condition.promises.emplace_back("replicas-converge");
    out.push_back(std::move(condition));
  }
  return out;
}

[[maybe_unused]] const bool registered = Mechanisms::add({
    .name = kName,
    .help = "Fetches the changes since the replica's last durable position, or else a full copy",
    .details =
        "As with PSYNC in Redis, each node keeps a backlog of its recent changes under a "
        "replication id. A change counts as its key, its value and 24 bytes. Each replica stores "
        "its position in every source's log together with its data. A returning node fetches the "
        "records that changed since then. Periodic passes advance the positions: they list the "
        "changed keys, and fetch only the records that differ. The replica takes a full copy if "
        "the backlog no longer reaches its position, or if the source has lost the history up to "
        "it, as after a power loss with `store.fsync`, a wipe or a restore. Every restart changes "
        "the id, and the previous id stays valid for the part of the log that was recovered. "
        "Replicas are never compared, so a delete whose tombstone was collected does not reach a "
        "replica that missed it. With `replicate: primary`, only `backlog` applies.",
    .params = params(),
    .promises = comparison_promises(),
    .conditions = conditions(),
    .repairs = &compares_on_return,
    .refuses = &refuses,
    .make = &make,
    .exclusive = false,
    .preload = &sync_detail::DeltaKeeper::preload,
    .example = "versions: hlc\n"
               "sync:\n"
               "  - delta-log: { period: 10s, backlog: 4MiB }",
});

}  // namespace

}  // namespace rejoin::sync::delta_log
