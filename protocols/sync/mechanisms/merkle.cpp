// Anti-entropy by Merkle trees: replicas compare trees of what they hold and exchange what differs.
#include "model/check.hpp"
#include "protocols/sync/anti_entropy.hpp"

namespace rejoin::sync::merkle {

namespace {

constexpr std::string_view kName = "merkle";

reconcile::MerkleShape shape_of(const Params& params) {
  const auto number = [&params](std::string_view name) {
    return static_cast<std::uint32_t>(params.get<std::int64_t>(name));
  };
  return {.fanout = number("fanout"), .depth = number("depth"), .salt = 0};
}

constexpr Duration kRebuildMin = std::chrono::seconds(1);

std::string refuses(const NodeOptions& options, const Params& params) {
  for (const std::string_view name : {"fanout", "depth", "leaf_budget"}) {
    const std::int64_t value = params.get<std::int64_t>(name);
    const bool zero_is_fine = name == "leaf_budget";
    if (value < (zero_is_fine ? 0 : 1) || value > reconcile::MerkleOptions::kLeafBudgetMax) {
      return std::string(name) + " must be from " + (zero_is_fine ? "0" : "1") + " to " +
             std::to_string(reconcile::MerkleOptions::kLeafBudgetMax);
    }
  }
  if (params.get<Duration>("rebuild") < kRebuildMin) return "rebuild must be at least 1s";
  return shape_of(params).problem().value_or(pace_refusal(options, params));
}

std::unique_ptr<Mechanism> make(SyncManager& manager, const Params& params) {
  CHECK_THAT(!shape_of(params).problem());
  manager.keep_trees(
      {.shape = shape_of(params),
       .exchange = {.leaf_budget =
                        static_cast<std::uint32_t>(params.get<std::int64_t>("leaf_budget"))},
       .rebuild_after = params.get<Duration>("rebuild"),
       .records_per_s = static_cast<std::uint64_t>(params.get<std::int64_t>("build_rate")),
       .scans_each_pass = params.get<bool>("scan"),
       .bytes_per_s = params.get<Size>("scan_rate").bytes});
  AntiEntropy::Options options = anti_entropy_options(kName, params);
  options.transfer.means = Means::trees;
  return std::make_unique<AntiEntropy>(manager, std::move(options));
}

std::vector<ParamSpec> params() {
  std::vector<ParamSpec> out = anti_entropy_params("10m");
  const auto number = [&out](std::string_view name, std::string_view fallback,
                             std::string_view help) {
    out.push_back(param_spec(name, ParamType::integer, fallback, help));
  };
  number("fanout", "16",
         "children of each tree node, a power of two; a larger fanout needs fewer rounds");
  number("depth", "5", "levels below the root; the tree has fanout^depth leaves, at most 2^24");
  number("leaf_budget", "4",
         "a subtree with at most this many records lists them instead of descending");
  out.push_back(param_spec("rebuild", ParamType::duration, "7d",
                           "age at which a tree is rebuilt from the store, which repairs damage to "
                           "it and takes as long as the first build"));
  out.push_back(
      {.name = "build_rate",
       .type = ParamType::integer,
       .unit = "records/s",
       .fallback = "1000000",
       .help = "speed at which a tree is built; comparisons wait for it; 0 builds it at once",
       .choices = {},
       .role = ParamSpec::Role::node_limit});
  out.push_back(param_spec("scan", ParamType::flag, "false",
                           "both replicas read the whole partition and build a new tree for each "
                           "comparison, as Cassandra's validation does"));
  out.push_back(param_spec("scan_rate", ParamType::size, "0B",
                           "bytes per second at which a build reads the partition; 0B is unlimited")
                    .as(ParamSpec::Role::node_limit));
  return out;
}

[[maybe_unused]] const bool registered = Mechanisms::add(
    {.name = kName,
     .help = "Compares Merkle trees between replicas, and exchanges the records that differ",
     .details =
         "Each replica keeps a hash tree over its records in a partition. Two replicas compare the "
         "roots, then the children of nodes that differ, down to the keys. Bytes and rounds grow "
         "with the number of differences and the depth of the tree, and hardly with the amount of "
         "data. A returning node compares before it counts as repaired (on-return). All nodes also "
         "compare periodically, which repairs undetected differences. Without versions, the "
         "mechanism cannot tell which of two values is newer, and keeps the fetched one. Trees use "
         "memory, and each write updates one. (Cassandra: depth up to 20; Riak: 2^20 segments, "
         "width 1024; Garage: every 10 minutes.)",
     .params = params(),
     .promises = comparison_promises(),
     .conditions = comparison_conditions(false),
     .repairs = &compares_on_return,
     .refuses = &refuses,
     .make = &make,
     .exclusive = false,
     .keeps_index = true,
     .example = "versions: hlc\n"
                "sync:\n"
                "  - merkle: { period: 1h, depth: 4 }"},
    Rank::core);

}  // namespace

}  // namespace rejoin::sync::merkle
