// Anti-entropy by lists: replicas send key and fingerprint of all that they hold and exchange what
// differs. The baseline that trees are measured by.
#include "protocols/sync/anti_entropy.hpp"

namespace rejoin::sync::digest_list {

namespace {

constexpr std::string_view kName = "digest-list";

std::unique_ptr<Mechanism> make(SyncManager& manager, const Params& params) {
  AntiEntropy::Options options = anti_entropy_options(kName, params);
  options.transfer.means = Means::lists;
  return std::make_unique<AntiEntropy>(manager, std::move(options));
}

[[maybe_unused]] const bool registered = Mechanisms::add({
    .name = kName,
    .help = "Compares lists of all keys between replicas, and exchanges the records that differ",
    .details = "A replica sends the key and fingerprint of each of its records in a partition, and "
               "the peer replies with the differences. This costs about 20 bytes plus the key for "
               "each record, however few differ. It is cheaper than copying large values, and more "
               "expensive than Merkle trees when replicas are nearly equal. It needs no memory "
               "between comparisons, and adds no work to writes.",
    .params = anti_entropy_params("10m"),
    .promises = comparison_promises(),
    .conditions = comparison_conditions(false),
    .repairs = &compares_on_return,
    .refuses = &pace_refusal,
    .make = &make,
    .exclusive = false,
});

}  // namespace

}  // namespace rejoin::sync::digest_list
