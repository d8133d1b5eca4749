// Versioned merge: a node that returns compares versions key by key, fetches what is newer there
// and gives what is newer here.
#include "model/algo.hpp"
#include "protocols/sync/anti_entropy.hpp"

namespace rejoin::sync::versioned_merge {

namespace {

constexpr std::string_view kName = "versioned-merge";

std::string refuses(const NodeOptions& options, const Params& params) {
  if (options.store.versions != VersionScheme::none) return pace_refusal(options, params);
  return "it merges by versions, and `versions` is none";
}

std::unique_ptr<Mechanism> make(SyncManager& manager, const Params& params) {
  AntiEntropy::Options options = anti_entropy_options(kName, params);
  options.transfer.means = Means::lists;
  options.transfer.pulls_new_keys = params.get<std::string>("direction") != "local-keys";
  const bool conflict = params.get<std::string>("equal") == "conflict";
  options.transfer.distrusts_equal = conflict;
  if (conflict) options.merge = MergeRule::resolve;
  return std::make_unique<AntiEntropy>(manager, std::move(options));
}

std::vector<ParamSpec> params() {
  std::vector<ParamSpec> out = anti_entropy_params("0s");
  ParamSpec& direction = *algo::find(out, "direction", &ParamSpec::name);
  direction.choices.emplace_back("local-keys");
  direction.help =
      "`pull` fetches the records that this node lacks; `push` sends those that the peer lacks; "
      "`local-keys` does both, but only for keys that this node already has";
  out.push_back(param_spec("equal", ParamType::choice, "same",
                           "two records with the same version are either equal or in conflict, and "
                           "each comparison resolves and stores a conflict again",
                           {"same", "conflict"}));
  return out;
}

[[maybe_unused]] const bool registered = Mechanisms::add({
    .name = kName,
    .help = "When a node returns, compares the version of each key with the replicas and copies "
            "the newer ones",
    .details = "A returning node fetches the records that it lacks (pull) and sends those that "
               "only it has (push), so an acknowledged write with no other copy is not lost. The "
               "cluster's versions decide which of two values stays. Nothing runs between returns "
               "(period: 0s), so replicas that diverge in another way stay different, as after a "
               "network partition in which no member was removed.",
    .params = params(),
    .promises = comparison_promises(),
    .conditions = comparison_conditions(true),
    .repairs = &compares_on_return,
    .refuses = &refuses,
    .make = &make,
    .exclusive = false,
    .example = "versions: hlc\n"
               "sync:\n"
               "  - versioned-merge: { source: all }",
});

}  // namespace

}  // namespace rejoin::sync::versioned_merge
