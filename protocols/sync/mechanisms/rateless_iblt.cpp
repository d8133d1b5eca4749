// Anti-entropy by rateless invertible Bloom lookup tables (protocols/reconcile/sketch.hpp).
#include "protocols/sync/anti_entropy.hpp"

namespace rejoin::sync::rateless_iblt {

namespace {

using reconcile::SymbolOptions;

constexpr std::string_view kName = "rateless-iblt";

std::string refuses(const NodeOptions& options, const Params& params) {
  const std::int64_t batch = params.get<std::int64_t>("batch");
  if (batch < 1 || batch > SymbolOptions::kBatchMax) {
    return "batch must be from 1 to " + std::to_string(SymbolOptions::kBatchMax);
  }
  return pace_refusal(options, params);
}

std::unique_ptr<Mechanism> make(SyncManager& manager, const Params& params) {
  AntiEntropy::Options options = anti_entropy_options(kName, params);
  options.transfer.means = Means::symbols;
  options.transfer.symbols = {
      .batch = static_cast<std::uint32_t>(params.get<std::int64_t>("batch")),
      .growth = params.get<Share>("growth")};
  return std::make_unique<AntiEntropy>(manager, std::move(options));
}

std::vector<ParamSpec> params() {
  std::vector<ParamSpec> out = anti_entropy_params("10m");
  out.push_back(param_spec("batch", ParamType::integer, "16",
                           "minimum number of coded symbols in a round trip, 1 to 16384")
                    .as(ParamSpec::Role::node_limit));
  out.push_back(param_spec("growth", ParamType::share, "50%",
                           "a request asks for this share of the symbols received so far, if that "
                           "is more than `batch`; more growth saves rounds and wastes symbols"));
  return out;
}

[[maybe_unused]] const bool registered = Mechanisms::add({
    .name = kName,
    .help = "Fetches coded symbols from a replica until they decode to the keys that differ",
    .details =
        "A rateless invertible Bloom lookup table (Yang, Gilad and Alizadeh 2024). It needs 1.35 "
        "to 1.75 coded symbols for each difference, whatever the size of the partition. A record "
        "that both replicas have in different versions is two differences. A symbol takes about "
        "30 bytes plus the longest key in it. Each side encodes a snapshot, so concurrent writes "
        "do not disturb decoding. If the source loses its snapshot three times, or the symbols do "
        "not decode, the replicas compare lists as `digest-list` does. Each comparison reads the "
        "whole partition, which takes no simulated time.",
    .params = params(),
    .promises = comparison_promises(),
    .conditions = comparison_conditions(false),
    .repairs = &compares_on_return,
    .refuses = &refuses,
    .make = &make,
    .exclusive = false,
});

}  // namespace

}  // namespace rejoin::sync::rateless_iblt
