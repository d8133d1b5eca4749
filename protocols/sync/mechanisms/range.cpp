// Anti-entropy by range-based set reconciliation (protocols/reconcile/range_exchange.hpp).
#include "protocols/sync/anti_entropy.hpp"

namespace rejoin::sync::range {

namespace {

using reconcile::RangeOptions;

constexpr std::string_view kName = "range";

std::string refuses(const NodeOptions& options, const Params& params) {
  const std::int64_t buckets = params.get<std::int64_t>("buckets");
  if (buckets < 2 || buckets > RangeOptions::kBucketsMax) {
    return "buckets must be from 2 to " + std::to_string(RangeOptions::kBucketsMax);
  }
  const std::int64_t list_below = params.get<std::int64_t>("list_below");
  if (list_below < buckets || list_below > RangeOptions::kListBelowMax) {
    return "list-below must be from " + std::to_string(buckets) + " (buckets) to " +
           std::to_string(RangeOptions::kListBelowMax);
  }
  return pace_refusal(options, params);
}

std::unique_ptr<Mechanism> make(SyncManager& manager, const Params& params) {
  AntiEntropy::Options options = anti_entropy_options(kName, params);
  options.transfer.means = Means::ranges;
  options.transfer.ranges = {
      .buckets = static_cast<std::uint32_t>(params.get<std::int64_t>("buckets")),
      .list_below = static_cast<std::uint32_t>(params.get<std::int64_t>("list_below"))};
  return std::make_unique<AntiEntropy>(manager, std::move(options));
}

std::vector<ParamSpec> params() {
  std::vector<ParamSpec> out = anti_entropy_params("10m");
  out.push_back(param_spec("buckets", ParamType::integer, "16",
                           "number of parts into which a range that differs is split, 2 to 256"));
  out.push_back(param_spec("list_below", ParamType::integer, "32",
                           "a range with fewer records is listed instead of split; from `buckets` "
                           "to 1024"));
  return out;
}

[[maybe_unused]] const bool registered = Mechanisms::add({
    .name = kName,
    .help = "Compares fingerprints of key ranges between replicas, and splits those that differ",
    .details =
        "Range-based set reconciliation (Meyer 2023), with the defaults and the 16-byte "
        "fingerprints of Negentropy. The replicas take turns to split the ranges that differ into "
        "buckets with equal numbers of records, so each round trip descends two levels. Small "
        "ranges are sent as lists of keys, and then the records that differ are exchanged. It is "
        "cheapest when those have neighbouring keys. There is no tree to configure or update, but "
        "each comparison reads the whole partition, which takes no simulated time.",
    .params = params(),
    .promises = comparison_promises(),
    .conditions = comparison_conditions(false),
    .repairs = &compares_on_return,
    .refuses = &refuses,
    .make = &make,
    .exclusive = false,
});

}  // namespace

}  // namespace rejoin::sync::range
