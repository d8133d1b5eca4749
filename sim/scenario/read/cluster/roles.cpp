// Reads and writes `cluster.roles` and `cluster.setup`.
#include "model/roles.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/command_words.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/merge/request_value.hpp"
#include "sim/scenario/merge/system_value.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {
namespace role_keys {
namespace {

constexpr std::uint32_t kRoleNodesMax = 10'000;

bool is_role_name(std::string_view name) {
  const auto is_letter = [](char c) { return c >= 'a' && c <= 'z'; };
  return !name.empty() && is_letter(name.front()) && !is_builtin_placeholder(name) &&
         algo::all_of(name, [&](char c) { return is_letter(c) || c == '-' || c == '_'; });
}

bool has_requests(const Tree& system) {
  constexpr std::string_view kKeys[] = {"read", "write", "remove", "functions", "client", "driver"};
  return algo::any_of(kKeys, [&system](std::string_view key) {
    const Tree* const value = system.find(key);
    return value != nullptr && value->text != "none";
  });
}

// The role's own keys, and those of `cluster.system` that it lacks. Maps merge one level deep, and
// requests as they do with `extends`.
Tree with_shared(Tree own, const Tree& shared, bool holds_data) {
  for (const Entry& entry : shared.entries) {
    Tree* const value = own.find(entry.key);
    if (same_name(entry.key, "leader") && value == nullptr && !holds_data) continue;
    if (value == nullptr) {
      own.entries.push_back(entry);
    } else if (value->kind == Tree::Kind::null) {
      *value = entry.value;
    } else if (holds_requests(entry.key)) {
      *value = merge_requests(entry.key, entry.value, *value);
    } else if (value->is_map() && !is_pick(*value) && !is_pick(entry.value)) {
      for (const Entry& part : entry.value.entries) {
        if (value->find(part.key) == nullptr) value->entries.push_back(part);
      }
    }
  }
  return own;
}

}  // namespace
}  // namespace role_keys

namespace {

// Returns the keys of each role that are about its system.
std::vector<Tree> read_role_sizes(ReadContext& in, const Tree& roles, const Tree& shared) {
  std::vector<Tree> systems;
  for (const Entry& entry : roles.entries) {
    if (!want_map(in, entry.value, entry.key)) continue;
    if (!role_keys::is_role_name(entry.key)) {
      in.problems.add(entry.mark, "`" + entry.key + "` cannot be the name of a role",
                      "use lower-case letters and `-`, and not the name of a placeholder");
    }
    Role& role = in.schedule.cluster.roles.emplace_back(Role{.name = entry.key});
    Tree system = make_map({}, entry.mark);
    for (const Entry& each : entry.value.entries) {
      const FormKey<Role>* const key = find_named(kRoleForm, each.key);
      key != nullptr ? key->read(in, each, role) : system.entries.push_back(each);
    }
    if (role.founders > role.nodes) {
      in.problems.add(mark_of(entry.value, "initial-members", entry.mark),
                      "the role has more initial members than nodes");
      role.founders = 0;
    }
    for (const char* const key : {"data", "serves"}) {
      const Tree* const flag = entry.value.find(key);
      if (!role.system.deployment.is_one_shot || flag == nullptr || flag->text == "false") continue;
      in.problems.add(flag->mark, "a `one-shot` role neither holds data nor serves clients");
    }
    role.holds_data = role.holds_data && !role.system.deployment.is_one_shot;
    systems.push_back(
        role_keys::with_shared(flat_system(system, in.vocabulary), shared, role.holds_data));
  }
  return systems;
}

void check_roles(ReadContext& in, const Tree& roles, const std::vector<Tree>& systems) {
  ClusterOptions& out = in.schedule.cluster;
  const auto serving = algo::find(out.roles, true, &Role::serves);
  if (serving != out.roles.end()) out.system = serving->system;
  if (!in.problems.empty()) return;
  if (serving == out.roles.end()) in.problems.add(roles.mark, "no role serves clients");
  if (algo::none_of(out.roles, &Role::holds_data)) {
    in.problems.add(roles.mark, "no role holds data");
  }
  const bool replica_leads = algo::any_of(out.roles, [](const Role& role) {
    return role.holds_data && !role.system.deployment.leader.empty();
  });
  for (std::size_t i = 0; i < systems.size(); ++i) {
    const SystemOptions& system = out.roles[i].system;
    const SystemSpec* const spec = spec_of(system);
    const std::string& driver = system.deployment.driver;
    if (spec != nullptr && spec->make_services != nullptr) {
      in.problems.add(systems[i].mark, "`" + system.name + "` has no roles");
    } else if ((system.name == kProgramSystem) != (out.system.name == kProgramSystem)) {
      in.problems.add(systems[i].mark, "either all roles run unmodified programs, or none does");
    } else if (system.deployment.is_one_shot && system.name != kProgramSystem) {
      in.problems.add(systems[i].mark, "`one-shot` is for unmodified programs");
    } else if (!driver.empty() && driver != out.system.deployment.driver) {
      in.problems.add(mark_of(systems[i], "driver", systems[i].mark),
                      "clients have only one driver", "give it to the first role that serves");
    } else if (replica_leads && !out.roles[i].holds_data && !system.deployment.leader.empty()) {
      in.problems.add(mark_of(systems[i], "leader", systems[i].mark),
                      "a cluster has one `leader`, and a role with data already has a probe",
                      "remove one of the probes");
    } else if (system.settings.contains(system.role)) {
      in.problems.add(systems[i].mark, "`" + system.role + "` is both a role and a setting");
    }
  }
}

void read_roles(ReadContext& in, const Tree& cluster, const Tree& roles) {
  ClusterOptions& out = in.schedule.cluster;
  const Tree* const given = cluster.find("system");
  const Tree shared = given == nullptr ? make_map({}) : flat_system(*given, in.vocabulary);
  const std::vector<Tree> systems = want_map(in, roles, "roles") && want_map(in, shared, "system")
                                        ? read_role_sizes(in, roles, shared)
                                        : std::vector<Tree>();
  if (systems.empty()) {
    if (in.problems.empty())
      in.problems.add(roles.mark, "`roles` is empty", "name at least one role");
    in.is_cluster_known = false;
    return;
  }
  TreeMap<std::string, std::vector<NodeId>> members;
  std::uint32_t nodes = 0;
  for (const Role& role : out.roles) {
    for (std::uint32_t n = 1; n <= (role.founders == 0 ? role.nodes : role.founders); ++n) {
      members[role.name].emplace_back(nodes + n);
    }
    nodes += role.nodes;
  }
  if (cluster.find("nodes") != nullptr && out.nodes != nodes) {
    in.problems.add(cluster.find("nodes")->mark,
                    "the roles have " + std::to_string(nodes) + " nodes",
                    "remove `cluster.nodes`, and set `nodes` of each role");
  }
  if (std::exchange(out.founders, 0) != 0) {
    in.problems.add(mark_of(cluster, "initial-members", cluster.mark),
                    "with roles, `initial-members` belongs in each role");
  }
  out.nodes = nodes;
  const bool has_requests = algo::any_of(systems, role_keys::has_requests);
  for (std::size_t i = 0; i < systems.size(); ++i) {
    Role& role = out.roles[i];
    if (roles.find(role.name)->find("serves") == nullptr) {
      role.serves = has_requests ? role_keys::has_requests(systems[i]) : role.holds_data;
    }
    role.serves = role.serves && !role.system.deployment.is_one_shot;
    out.system = {.role = role.name, .roles = members, .deployment = role.system.deployment};
    if (systems[i].entries.empty()) {
      in.problems.add(mark_of(roles, role.name, roles.mark),
                      "the role `" + role.name + "` needs a program, a handler or a library",
                      "add one to the role, or to `cluster.system` for all roles");
      continue;
    }
    read_system(in, systems[i]);
    role.system = out.system;
  }
  check_roles(in, roles, systems);
}

// Each item is a command, or a map like a step with `run`.
void read_setup(ReadContext& in, const Tree& list) {
  const Vocabulary::Plugin* const run = find_plugin(in.vocabulary.faults, "run");
  for (Tree item : one_or_many(list)) {
    const bool is_flat = item.find("run") != nullptr && !item.find("run")->is_map();
    for (Entry& entry : item.entries) {
      if (is_flat && same_name(entry.key, "run")) entry.key = "command";
    }
    if (item.entries.size() == 1 && item.find("run") != nullptr) item = Tree(*item.find("run"));
    const Params params = read_params(in, item, *run, item.mark, true);
    in.references.faults.push_back({item.mark, run, params, marks_of(item, *run)});
    in.schedule.cluster.setup.push_back({.fault = run->name, .params = params});
  }
}

}  // namespace

// Besides the keys of `system`.
const Form<Role> kRoleForm = {
    {"nodes", "count-or-pick", "Number of nodes; roles take node-1, node-2, ... in their order",
     [](ReadContext& in, const Entry& entry, Role& out) {
       out.nodes = read_count(in, entry.value, "nodes", role_keys::kRoleNodesMax);
     },
     from<&Role::nodes>, kAlways},
    {"initial-members", "count", "This many start with the run; `join` starts the others",
     [](ReadContext& in, const Entry& entry, Role& out) {
       out.founders = read_count(in, entry.value, "initial-members");
     },
     [](const Role& role) { return role.founders == 0 ? Tree() : member_tree(role.founders); }},
    member<&Role::holds_data>("data", "flag",
                              "Its nodes are replicas; false for a proxy or a coordinator"),
    {"serves", "flag",
     "Clients choose among its nodes (default: if it has requests or a driver, or if no role has, "
     "if it holds data)",
     into<&Role::serves>, from<&Role::serves>, kAlways},
    {"one-shot", "flag",
     "Its program runs to its end once, before the timeline; faults leave its nodes alone",
     [](ReadContext& in, const Entry& entry, Role& out) {
       read_into(in, entry, out.system.deployment.is_one_shot);
     },
     [](const Role& role) { return member_tree(role.system.deployment.is_one_shot); }},
};

void read_systems(ReadContext& in, const Tree& cluster) {
  const Tree* const system = cluster.find("system");
  if ((system != nullptr || cluster.find("roles") != nullptr) &&
      cluster.find("replication") != nullptr) {
    in.schedule.cluster.copies =
        std::exchange(in.schedule.node.partitioning.replication, PartitioningOptions().replication);
  }
  if (const Tree* const roles = cluster.find("roles")) {
    read_roles(in, cluster, *roles);
  } else if (system != nullptr) {
    read_system(in, *system);
  }
  if (in.schedule.cluster.hides_spares && system == nullptr && cluster.find("roles") == nullptr) {
    in.problems.add(mark_of(cluster, "hide-spares", cluster.mark),
                    "`hide-spares` applies only to external systems", "remove it");
  }
  check_containers(in, mark_of(cluster, "roles", mark_of(cluster, "system", cluster.mark)));
  if (const Tree* const setup = cluster.find("setup")) read_setup(in, *setup);
}

void check_role(ReadContext& in, const Mark& mark, const std::string& name) {
  const std::vector<Role>& roles = in.schedule.cluster.roles;
  if (!in.is_cluster_known || algo::count(roles, name, &Role::name) != 0) return;
  in.problems.add(
      mark, "there is no role `" + name + "`",
      roles.empty() ? "the cluster has no `roles`" : known_hint(name, known_keys(roles)));
}

void add_deployments(const Schedule& schedule, Tree& file, const Vocabulary* vocabulary) {
  const ClusterOptions& options = schedule.cluster;
  const bool is_plain =
      options.roles.empty() && !has_setup_phase(options) && options.system.sharding == Sharding{};
  if (is_plain && options.copies == 0) return;
  if (file.find("cluster") == nullptr) file.set("cluster", make_map({}));
  Tree& cluster = *file.find("cluster");
  if (options.copies != 0) cluster.set("replication", member_tree(options.copies));
  if (is_plain) return;
  const auto with_system = [vocabulary](const SystemOptions& system, Tree out) {
    const Tree named = system_tree(system, vocabulary);
    out.set(system.name, named.is_scalar() ? make_map({}) : named.entries.front().value);
    out = write_form(kRequestsForm, system.requests, std::move(out));
    out = write_form(kShardingForm, system.sharding, std::move(out));
    return write_form(kDeploymentForm, system.deployment, std::move(out));
  };
  Tree roles = make_map({});
  for (const Role& role : options.roles) {
    roles.set(role.name, with_system(role.system, write_form(kRoleForm, role)));
  }
  cluster.erase("system");
  options.roles.empty() ? cluster.set("system", with_system(options.system, make_map({})))
                        : cluster.set("roles", std::move(roles));
  Tree setup = make_list({});
  for (const action::Inject& each : options.setup) {
    const auto* const faults = vocabulary == nullptr ? nullptr : &vocabulary->faults;
    setup.items.push_back(plugin_tree(each.fault, each.params, faults));
  }
  if (!setup.items.empty()) cluster.set("setup", std::move(setup));
}

}  // namespace rejoin::sim
