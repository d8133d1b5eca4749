// Read repair: what a read finds to differ between replicas is mended where it differs.

#include "model/algo.hpp"
#include "protocols/sync/promises.hpp"
#include "protocols/sync/sync_manager.hpp"

namespace rejoin::sync::read_repair {

namespace {

constexpr std::string_view kName = "read-repair";

// The coordinator does it all: nobody is repaired on a return.
class ReadRepairMechanism final : public Mechanism {};

std::string refuses(const NodeOptions& options, const Params& params) {
  if (params.get<Share>("probability").ppm == 0) {
    return "a probability of 0% repairs no read; remove the mechanism instead";
  }
  if (options.store.versions != VersionScheme::none) return {};
  return "read repair without versions cannot tell which of two values is newer";
}

// Who comes to own a partition, or comes back to it, must hold what a majority held: else it would
// be counted among the owners that hold what was shown.
bool newcomers_are_repaired(const Terms& terms, const Params& /*params*/) {
  constexpr std::string_view kRepaired = "no-stale-read-after-repair";
  const auto& mechanisms = terms.node.sync.mechanisms;
  return algo::any_of(mechanisms, [&](const auto& each) {
    const MechanismSpec* const spec = Mechanisms::find(each.name);
    return spec != nullptr && promises(*spec, kRepaired, terms, each.params);
  });
}

std::vector<Condition> conditions() {
  std::vector<Condition> out;
  const auto add = [&out](std::string_view name, std::string_view says,
                          bool (*met)(const Terms&, const Params&)) {
    out.push_back({.name = name, .says = says, .met = met});
  };
  add("blocking", "mode: blocking", [](const Terms& /*terms*/, const Params& params) {
    return params.get<std::string>("mode") == "blocking";
  });
  add("whole-scope", "scope: all", [](const Terms& /*terms*/, const Params& params) {
    return params.get<std::string>("scope") == "all";
  });
  add("certainty", "probability: 100%", [](const Terms& /*terms*/, const Params& params) {
    return params.get<Share>("probability").ppm == 1'000'000;
  });
  // What is shown is held durably by as many as the read asks for: the next one meets one of them.
  add("quorum-reads", "every read is at level quorum or all",
      [](const Terms& terms, const Params& /*params*/) {
        const std::uint32_t owners = terms.node.partitioning.replication;
        return 2 * replicas_needed(terms.client.read, owners) > owners;
      });
  // Nobody mends what a direct read shows: the node that showed it may be the only one to hold it.
  add("coordinated-reads", "there are no direct reads",
      [](const Terms& terms, const Params& /*params*/) { return !terms.direct_reads; });
  add("repaired-newcomers",
      "another mechanism guarantees no-stale-read-after-repair in this scenario",
      &newcomers_are_repaired);
  add("fence", "the gate fences nodes until they are repaired, or redirects their reads",
      [](const Terms& terms, const Params& /*params*/) {
        return terms.node.sync.gate != GateMode::open;
      });
  // They answer as a quorum, and know of no write since. No option shows whether that happens.
  add("current-maps", "former owners that have not yet learned of the change are never a majority",
      nullptr);
  return out;
}

std::unique_ptr<Mechanism> make(SyncManager& manager, const Params& params) {
  manager.repair_reads({.blocking = params.get<std::string>("mode") == "blocking",
                        .probability = params.get<Share>("probability"),
                        .local = params.get<std::string>("scope") == "local",
                        .background = params.get<bool>("background")});
  return std::make_unique<ReadRepairMechanism>();
}

[[maybe_unused]] const bool registered = Mechanisms::add(
    {
        .name = kName,
        .help = "Writes the result of a read back to the replicas that differ from it",
        .details =
            "Only keys that are read get repaired, and a returning node counts as repaired at "
            "once. In "
            "mode blocking, the client gets its answer once as many replicas as its level requires "
            "hold the result durably (Cassandra's monotonic quorum reads). It gets an error if "
            "they do "
            "not confirm within coordinator.timeout. In mode async, the client gets its answer at "
            "once, and until the repair is done a later read can return older data than an earlier "
            "one. A read at level one asks a single replica; with `background`, it asks the others "
            "after answering the client (Cassandra's read_repair_chance, up to 3.11). Late replies "
            "are "
            "compared too, until coordinator.timeout. A deleted key comes back if its tombstone "
            "has "
            "been collected and one replica still has the value.",
        .params =
            {param_spec("mode", ParamType::choice, "blocking",
                        "`blocking` makes the client wait until the replicas are repaired; `async` "
                        "does not",
                        {"blocking", "async"}),
             param_spec(
                 "probability", ParamType::share, "100%",
                 "share of reads that repair; a lower share saves traffic and repairs later"),
             param_spec(
                 "scope", ParamType::choice, "all",
                 "`all` repairs every queried replica that differs; `local` repairs only the "
                 "coordinator's own copy, if it owns the key",
                 {"all", "local"}),
             param_spec(
                 "background", ParamType::flag, "true",
                 "after answering, a read at level one checks the other replicas; with false it "
                 "repairs nothing")},
        .promises = {"monotonic-reads"},
        .conditions = conditions(),
        .refuses = &refuses,
        .make = &make,
        .exclusive = false,
        .example = "versions: hlc\n"
                   "sync:\n"
                   "  - read-repair: { mode: async, probability: 10% }",
    },
    Rank::core);

}  // namespace

}  // namespace rejoin::sync::read_repair
