#include "sim/init/deployments/compose_keys.hpp"

#include "model/listing.hpp"
#include "model/tree_map.hpp"

namespace rejoin::app::deployments {

namespace {

// Paths, each between spaces. Those of a service start at the service, and the others with `/`.
// Lists and the names that a user chooses are not a part of a path.
constexpr std::string_view kConvertedKeys =
    " /name /services /version /configs.content /configs.environment /configs.external "
    "/configs.file /configs.name /networks.name /secrets.content /secrets.environment "
    "/secrets.external /secrets.file /secrets.name /volumes.driver /volumes.driver_opts "
    "/volumes.external /volumes.name build command configs.source configs.target container_name "
    "depends_on.condition depends_on.required deploy.replicas deploy.resources.limits.memory "
    "deploy.restart_policy.condition deploy.restart_policy.max_attempts domainname entrypoint "
    "env_file environment extra_hosts healthcheck.disable healthcheck.test hostname image links "
    "mem_limit network_mode networks.aliases networks.ipv4_address profiles restart scale "
    "secrets.source secrets.target tmpfs use_api_socket volumes.bind.create_host_path "
    "volumes.read_only volumes.source volumes.target volumes.tmpfs volumes.type "
    "volumes.volume.nocopy volumes.volume.subpath volumes_from working_dir ";

constexpr std::string_view kKeysWithoutEffect =
    " /configs.labels /networks.attachable /networks.driver /networks.external /networks.internal "
    "/networks.ipam /networks.labels /secrets.labels /volumes.labels annotations attach "
    "depends_on.restart deploy.labels deploy.placement deploy.resources.reservations "
    "deploy.rollback_config deploy.update_config develop expose label_file labels logging "
    "mem_reservation mem_swappiness memswap_limit networks.gw_priority networks.priority "
    "oom_score_adj ports pull_policy pull_refresh_after volumes.bind.propagation "
    "volumes.bind.selinux volumes.consistency ";

// The keys of these maps are names.
constexpr std::string_view kNamedKeys =
    " /configs /networks /secrets /volumes depends_on networks ";

struct UnhonouredKeys {
  std::string_view paths;
  std::string_view instead;
};

// Keys of one row share a note.
constexpr UnhonouredKeys kUnhonouredKeys[] = {
    {" user ", "programs run as the simulated machine's user"},
    {" healthcheck.interval healthcheck.retries healthcheck.start_interval "
     "healthcheck.start_period healthcheck.timeout ",
     "a health check runs every second at the first start, until it succeeds"},
    {" deploy.restart_policy.delay deploy.restart_policy.window ",
     "rejoin decides when a program restarts"},
    {" cpus cpu_count cpu_quota cpu_period cpu_shares cpuset deploy.resources.limits.cpus ",
     "`processors` in the scenario sets the number that a program sees"},
    {" ulimits ", "a node has the limits of the simulated Linux"},
    {" sysctls ", "a node has the settings of the simulated Linux"},
    {" privileged cap_add cap_drop security_opt ", "the simulated Linux has no such permissions"},
    {" read_only ", "the root file system is writable"},
    {" init ", "no init process runs before the program"},
    {" tty stdin_open ", "a program has no terminal, so a shell that waits for input ends"},
    {" stop_signal stop_grace_period ", "the timeline decides how a program stops"},
    {" dns dns_opt dns_search ", "only the names of nodes resolve"},
    {" platform ", "images must be for linux/amd64"},
    {" configs.uid configs.gid configs.mode secrets.uid secrets.gid secrets.mode ",
     "mounted files keep their permissions"},
};

bool has_path(std::string_view list, const std::string& path) {
  return list.find(' ' + path + ' ') != std::string_view::npos;
}

class KeyAudit {
 public:
  // `owner` is a service, or empty for the top of the file.
  void visit_map(const Json& map, const std::string& prefix, const std::string& owner) {
    for (const auto& [key, value] : map.items()) {
      // Anchors live in extension fields, and have been merged where they are used.
      if (key.starts_with("x-")) {
        without_effect_.insert("x-*");
      } else {
        visit(value, prefix + key, owner);
      }
    }
  }

  void report(Notes& notes) const {
    for (const auto& [reason, found] : unhonoured_) {
      const std::string keys = '`' + join(found.keys, "`, `") + '`';
      const std::string end = keys + (reason.starts_with(' ') ? "." : " (" + reason + ").");
      if (found.owners.empty()) notes.add("Not honoured: " + end);
      for (const std::string& owner : found.owners) notes.add("Not honoured for {}: " + end, owner);
    }
    for (const std::string& key : without_effect_)
      notes.add("These keys have no effect in a simulation: {}.", '`' + key + '`');
  }

 private:
  struct Found {
    TreeSet<std::string> keys;
    Words owners;
  };

  void visit(const Json& value, const std::string& path, const std::string& owner) {
    if (value.empty() || has_path(kConvertedKeys, path)) return;
    if (path == "deploy.mode" && value == "replicated") return;
    const std::string shown = path.substr(path.starts_with('/') ? 1 : 0);
    if (has_path(kKeysWithoutEffect, path)) {
      without_effect_.insert(shown);
    } else if (kConvertedKeys.find(' ' + path + '.') == std::string_view::npos ||
               !value.is_structured()) {
      std::string reason = ' ' + path;  // A key that is in no row has a note of its own.
      for (const UnhonouredKeys& row : kUnhonouredKeys) {
        if (has_path(row.paths, path)) reason = row.instead;
      }
      unhonoured_[reason].keys.insert(shown);
      if (!owner.empty()) unhonoured_[reason].owners.push_back(owner);
    } else if (value.is_array() || has_path(kNamedKeys, path)) {
      for (const Json& item : value) visit_map(item, path + '.', owner);
    } else {
      visit_map(value, path + '.', owner);
    }
  }

  TreeMap<std::string, Found> unhonoured_;  // by the reason
  TreeSet<std::string> without_effect_;
};

}  // namespace

void note_other_keys(const Json& model, const Words& services, Notes& notes) {
  KeyAudit audit;
  audit.visit_map(model, "/", "");
  for (const std::string& name : services) audit.visit_map(model.at("services").at(name), "", name);
  audit.report(notes);
}

}  // namespace rejoin::app::deployments
