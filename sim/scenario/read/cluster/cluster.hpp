// Reads `cluster`, `network`, `topology` and `preload`: the hosts, and what runs on them.
#pragma once

#include <string>
#include <string_view>

#include "sim/scenario/read/context.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/form.hpp"

namespace rejoin::sim {

extern const Form<Schedule> kClusterForm;
extern const Form<Schedule> kRaftForm;
extern const Form<InitialLog> kInitialLogForm;
extern const Form<Deployment> kDeploymentForm;
extern const Form<NodeVariant> kNodeVariantForm;
extern const Form<ConfigFile> kConfigFileForm;
extern const Form<LeaderProbe> kLeaderProbeForm;
extern const Form<Schedule> kNetworkForm;
extern const Form<NetworkOptions::Link> kLinkForm;
extern const Form<LatencyOptions::Part> kPartForm;
extern const Form<LatencyOptions::Bucket> kBucketForm;
extern const Form<Preload> kPreloadForm;
extern const Form<Role> kRoleForm;
extern const Form<Sharding> kShardingForm;
extern const Form<RepairClaim> kRepairClaimForm;
extern const Form<Requests> kRequestsForm;
extern const Form<RequestSpec> kRequestForm;
extern const Form<RequestSpec> kFunctionForm;
extern const Form<RequestSpec> kBeforeForm;
extern const Form<TlsSettings> kTlsForm;
extern const Form<S3Settings> kS3Form;
extern const Form<TopologyOptions> kTopologyForm;
extern const Form<TopologyOptions::Site> kSiteForm;
extern const Form<TopologyOptions::Link> kSiteLinkForm;

void read_capacities(ReadContext& in, const Tree& map);
void read_plugin(ReadContext& in, const Tree& value, const Field& field);
void follow_detector(ReadContext& in, const Tree& membership);

[[nodiscard]] std::string read_command(ReadContext& in, const Tree& value, std::string_view name);
void check_settings(ReadContext& in);

// Appends the keys that a role and its single nodes have in common.
[[nodiscard]] Form<Deployment> with_container_keys(Form<Deployment> form);
// Gives the system that is being read the settings that only its `per-node` has.
void declare_settings(ReadContext& in, const Tree& variants);
void read_variants(ReadContext& in, const Tree& variants, Deployment& out);
[[nodiscard]] Tree variants_tree(const Deployment& deployment);
// After all systems have been read.
void check_containers(ReadContext& in, const Mark& mark);

[[nodiscard]] NetworkOptions::End read_end(ReadContext& in, const Tree& value,
                                           std::string_view name);
void check_network(ReadContext& in, const Tree& network);
void read_latency(ReadContext& in, const Tree& value, LatencyOptions& out);

void read_preload(ReadContext& in, const Tree& map);

void read_systems(ReadContext& in, const Tree& cluster);
void check_role(ReadContext& in, const Mark& mark, const std::string& name);

// A text, `none`, or a map. `name` is its path below the system, such as `functions.cas`. The
// caller reads the keys in `others`; `logged` among them is an alternative to `request` and `run`.
[[nodiscard]] RequestSpec read_request(ReadContext& in, const Tree& value, const std::string& name,
                                       const Form<RequestSpec>& form = kRequestForm,
                                       const std::vector<std::string>& others = {});
// In the short form if that says everything. An empty request gives a null tree.
[[nodiscard]] Tree request_tree(const RequestSpec& spec,
                                const Form<RequestSpec>& form = kRequestForm);
// Checks the `run` of a request that has no key and no value. `spec` was read from `map`.
void check_probe_command(ReadContext& in, const Tree& map, const RequestSpec& spec);

void read_sharding(ReadContext& in, const Tree& keys, SystemOptions& out);

void read_system(ReadContext& in, const Tree& value);
Params read_program_params(ReadContext& in, const Entry& mechanism,
                           const Vocabulary::Plugin& plugin);
[[nodiscard]] std::string folder_at(const ReadContext& in, const Mark& mark,
                                    const std::string& given);
void check_system(ReadContext& in);

void read_topology(ReadContext& in, const Tree& topology);

}  // namespace rejoin::sim
