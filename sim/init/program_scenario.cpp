#include "sim/init/program_scenario.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/text/strings.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/init/requests/request_text.hpp"
#include "sim/scenario/read/nemesis/tolerances.hpp"
#include "sim/scenario/read/print.hpp"

namespace rejoin::app {

namespace program_text {
namespace {

constexpr std::size_t kCommentWidth = 98;

// Commands and requests get the quotes in which they read best.
std::string yaml_of(const sim::Tree& value) {
  const std::string& text = value.text;
  if (text.find_first_of(" :") == std::string::npos) return sim::print_flow(value);
  const bool is_plain = text.find_first_of("\"\\") == std::string::npos;
  const bool is_one_line = text.find_first_of("'\n\t") == std::string::npos;
  return !is_plain && is_one_line ? "'" + text + "'" : nlohmann::json(text).dump();
}

sim::Tree list_of(const std::vector<std::string>& names) {
  sim::Tree out = sim::make_list({});
  for (const std::string& name : names) out.items.push_back(sim::make_scalar(name));
  return out;
}

// --set takes precedence.
sim::Tree& by_default(sim::Tree& map, std::string_view key, const sim::Tree& value) {
  if (map.find(key) == nullptr) map.set(key, value);
  return *map.find(key);
}

class Author {
 public:
  Author(const TrialRuns& trials, const ProgramLook& look, bool is_eventual)
      : trials_(trials), look_(look), is_eventual_(is_eventual), file_(trials.file()) {}

  ProgramScenario write(const std::string& program_folder, const std::vector<std::string>& notes) {
    find_missing();
    out_.text = fmt::format(
        "# Injects faults while clients read and write, and checks for lost writes and stale {}.\n"
        "format: 1\nextends: builtin:servers/{}.yaml\n",
        is_eventual_ ? "replicas" : "reads", is_eventual_ ? "eventual" : "linearizable");
    for (const std::string& note : notes) {
      reports::Page page(kCommentWidth, false);
      page.paragraph(printable(note), 0, 2);
      const std::string lines = page.take();
      for (const std::string& text : split_at(trimmed(lines, "\n"), "\n"))
        out_.text += "# " + text + '\n';
    }
    write_cluster(program_folder);
    write_nemesis();
    if (file_.find("incidents") == nullptr) {
      out_.text +=
          "# `rejoin fuzz` begins with a checkup of short incidents, as far as `tolerates` "
          "allows.\n"
          "incidents: standard\n";
    }
    if (4 * look_.start_time > 70s)
      by_default(by_default(file_, "limits", sim::make_map({})), "settle",
                 sim::make_scalar(to_text(4 * look_.start_time)));
    const bool bounds_resources = file_.find("check") == nullptr && look_.nodes > 1;
    const bool is_behind_one_node = file_.find("check") == nullptr && look_.nodes == 1 &&
                                    file_.find("cluster")->find("roles") != nullptr;
    std::vector<std::string> names = checks();
    if (is_behind_one_node) names.emplace_back("writes-resume");
    by_default(file_, "check", list_of(names));
    // Many seeds have too few restarts, and no idle time.
    if (bounds_resources || is_behind_one_node) {
      std::vector<std::string> optional = {"writes-resume"};
      if (look_.survives_minorities) optional.emplace_back("redundancy-returns");
      if (bounds_resources) optional.insert(optional.begin(), "resources-are-bounded");
      by_default(by_default(file_, "expect", sim::make_map({})), "vacuous", list_of(optional));
    }
    for (const char* const key : {"format", "cluster", "nemesis"}) file_.erase(key);
    if (!look_.uncomparable.empty())
      out_.text += "# replicas-converge cannot be checked: " + printable(look_.uncomparable) + '\n';
    for (const sim::Entry& each : file_.entries) {
      if (each.key == "check" && bounds_resources) {
        write_checks_with_limits();
      } else {
        line(0, each.key, each.value);
      }
    }
    return out_;
  }

 private:
  [[nodiscard]] bool has(const std::string& key) const { return look_.keys.contains(key); }
  [[nodiscard]] std::uint32_t copies() const { return trials_.cluster().copies; }
  [[nodiscard]] bool compares_copies() const {
    return look_.nodes > 1 && look_.uncomparable.empty() &&
           (is_eventual_ || copies() != 0 || (look_.has_standbys && has("direct-read")));
  }

  void line(std::size_t depth, const std::string& key, const sim::Tree& value) {
    out_.text +=
        std::string(2 * depth, ' ') + yaml_of(sim::make_scalar(key)) + ": " + yaml_of(value) + '\n';
  }

  // Maps of roles and nodes take a line for each key.
  // NOLINTNEXTLINE(misc-no-recursion): the YAML reader limits the depth.
  void block(std::size_t depth, const std::string& key, const sim::Tree& value) {
    constexpr std::size_t kWidthMax = 70;
    const bool is_nested = key == "roles" || key == "per-node";
    // Quotes within quotes are hard to read.
    if (!value.is_map() || (!is_nested && yaml_of(value).size() <= kWidthMax &&
                            yaml_of(value).find('\\') == std::string::npos))
      return line(depth, key, value);
    out_.text += std::string(2 * depth, ' ') + yaml_of(sim::make_scalar(key)) + ":\n";
    for (const sim::Entry& each : value.entries) block(depth + 1, each.key, each.value);
  }

  // Keeps only the ports that some request names.
  void prune_ports(sim::Tree& store) const {
    sim::Tree* const variants = store.find("per-node");
    if (variants == nullptr || !look_.stores_values) return;
    sim::Tree rest = store;
    rest.erase("per-node");
    for (const char* const key : {"program", "arguments", "environment"}) rest.erase(key);
    std::string requests = sim::print_flow(rest);
    for (const auto& [key, text] : look_.keys) requests += ' ' + text;
    for (sim::Entry& node : variants->entries) {
      sim::Tree* const ports = node.value.find("ports");
      if (ports == nullptr) continue;
      algo::erase_if(ports->entries, [&requests](const sim::Entry& port) {
        return requests.find(':' + port.key) == std::string::npos;
      });
      if (ports->entries.empty()) node.value.erase("ports");
    }
    algo::erase_if(variants->entries,
                   [](const sim::Entry& node) { return node.value.entries.empty(); });
    if (variants->entries.empty()) store.erase("per-node");
  }

  // With `@` for the port.
  [[nodiscard]] std::array<std::string, 3> example_requests(const PortLook& port) const {
    RequestProtocol kind =
        has("read") ? request_kind(look_.keys.at("read")) : RequestProtocol::none;
    if (kind == RequestProtocol::none) {
      kind = port.is_redis  ? RequestProtocol::redis
             : port.is_s3   ? RequestProtocol::s3
             : port.is_grpc ? RequestProtocol::grpc
                            : RequestProtocol::http;
    }
    if (kind == RequestProtocol::redis)
      return {"redis :@ GET {key}", "redis :@ SET {key} {value}", "redis :@ DEL {key}"};
    if (kind == RequestProtocol::s3)
      return {"s3 :@ GET rejoin/{key}", "s3 :@ PUT rejoin/{key}", "s3 :@ DELETE rejoin/{key}"};
    if (kind == RequestProtocol::grpc) {
      return {R"(grpc :@ SERVICE/Get {"key": {key}})",
              R"(grpc :@ SERVICE/Put {"key": {key}, "value": {value}})",
              R"(grpc :@ SERVICE/Delete {"key": {key}})"};
    }
    if (kind == RequestProtocol::command) {
      return {R"({ run: "./client get {key}" })", R"({ run: "./client put {key} {value}" })",
              R"({ run: "./client delete {key}" })"};
    }
    const std::string target = port.is_tls ? " :@/PATH/{key}" : " :@/{key}";
    return {"GET" + target, "PUT" + target + " {value}", "DELETE" + target};
  }

  // With that setting, `init` would probably find the requests itself. Returns whether there is
  // one.
  bool find_missing_setting(const PortLook& port) {
    if (look_.stores_values || !look_.untried.empty()) return false;
    if (!port.tls_failure.empty() && request_field(trials_.given("tls"), "cert").empty()) {
      out_.missing.push_back(
          {"tls", "{ ca: ca.crt, cert: client.crt, key: client.key }",
           "clients have no certificate (`tls.cert`), which the server may demand"});
    } else if (port.is_grpc && !port.has_grpc_types && trials_.given("proto").empty()) {
      out_.missing.push_back({"proto", "api/service.proto", "the server's methods are unknown"});
    } else if (port.is_s3 && trials_.given("s3").empty() && look_.failures.empty()) {
      out_.missing.push_back(
          {"s3", "{ access-key: KEY, secret-key: SECRET }", "requests cannot be signed"});
    }
    return !out_.missing.empty() || !port.tls_failure.empty();
  }

  void find_missing() {
    const std::uint16_t number = look_.likely_port();
    const PortLook& port = look_.ports.at(number);
    if (find_missing_setting(port)) return;
    const auto need = [&](const char* key, const std::string& example, const char* consequence) {
      if (!has(key))
        out_.missing.push_back({key, replaced(example, "@", std::to_string(number)), consequence});
    };
    if (!trials_.has_client_program()) {
      const auto [read, write, remove] = example_requests(port);
      need("read", read, "the test cannot run");
      need("write", write, "the test cannot run");
      need("remove", remove, "deletes are not tested");
      const std::string direct_read = read.starts_with("GET") ? "GET :@/local/{key}" : read;
      if (look_.nodes > 1 && is_eventual_) {
        need("direct-read", direct_read,
             look_.uncomparable.empty()
                 ? "copies are compared only at the end of a run, with the nodes cut off"
                 : "copies cannot be compared");
      } else if (look_.has_standbys) {
        need("direct-read", direct_read, "nothing shows that a replica has caught up");
      }
    }
    if (look_.nodes > 1 && is_eventual_)
      need("repaired", "ready", "stale reads after a restart are only measured");
    if (copies() == 0) return;
    if (!has("not-owner")) {
      need("owners", port.is_http ? "GET :@/owners/{key}" : R"({ run: "./admin owners {key}" })",
           "copies are only counted, unless other nodes answer 421");
    }
    need("leave", port.is_http ? "POST :@/drain" : R"({ run: "./admin drain" })",
         "a node leaves by SIGTERM");
    need("notices-after", "15s",
         has("owners") ? "outages last from a second to two minutes (no dead node left the owners)"
                       : "outages last from a second to two minutes");
  }

  void write_cluster(const std::string& program_folder) {
    out_.text += "cluster:\n";
    if (look_.nodes == 1 && trials_.flag() == "--program")
      out_.text +=
          fmt::format("  # For a cluster, pass the peers to your program with {{others:{}}}.\n",
                      look_.likely_port());
    if (!look_.no_cluster.empty())
      out_.text += "  # FAILED: the nodes are not a cluster: " + look_.no_cluster + '\n';
    if (look_.has_measured_copies)
      out_.text += "  # `replication` was measured. Check that it is the number that you expect.\n";
    sim::Tree cluster = *file_.find("cluster");
    const bool has_roles = cluster.find("roles") != nullptr;
    if (program_folder != ".") {
      const std::filesystem::path folder = program_folder;
      const std::string given = trials_.given("folder");
      by_default(cluster, "system", sim::make_map({}))
          .set("folder", sim::make_scalar(given.empty() ? folder : folder / given));
    }
    for (const sim::Entry& each : cluster.entries) {
      if (each.key != "roles" && (has_roles || each.key != "system"))
        block(1, each.key, each.value);
    }
    if (look_.nodes > 1 && copies() == 0 && is_eventual_)
      out_.text +=
          "  # Every node must have every key. If your store is sharded, set `replication`.\n";
    out_.text += has_roles ? "  roles:\n    " + cluster.find("roles")->entries.front().key + ":\n"
                           : "  system:\n";
    write_store(has_roles ? 3 : 2, store_in(cluster));
    for (std::size_t n = 1; has_roles && n < cluster.find("roles")->entries.size(); ++n) {
      const sim::Entry& role = cluster.find("roles")->entries[n];
      block(2, role.key, role.value);
    }
  }

  void write_store(std::size_t depth, sim::Tree& store) {
    const std::string comment = std::string(2 * depth, ' ') + "# ";
    if (look_.start_time > 10s && trials_.given("listens-within").empty())
      store.set("listens-within", sim::make_scalar(to_text(3 * look_.start_time)));
    prune_ports(store);
    for (const sim::Entry& each : store.entries) {
      if (!has(sim::written_name(each.key))) block(depth, each.key, each.value);
    }
    if (!look_.untried.empty())
      out_.text += comment + "NOT TRIED, because " + look_.untried + ". Check these requests.\n";
    for (const std::string& key : request_keys()) {
      if (look_.failures.contains(key))
        out_.text += comment + "FAILED: " + printable(look_.failures.at(key)) + '\n';
      if (has(key)) block(depth, key, tree_of_setting(look_.keys.at(key)));
      if (key == "repaired" && has(key) && copies() != 0 &&
          trials_.given("repaired-covers").empty()) {
        out_.text += fmt::format(
            "{0}A node that has caught up must not serve a key that it gains before it has the "
            "data.\n{0}Remove this if a new owner may answer from an empty or old copy.\n",
            comment);
        block(depth, "repaired-covers", sim::make_scalar("gained-keys"));
      }
    }
    for (const MissingKey& each : out_.missing) {
      out_.text += fmt::format("{3}MISSING: without `{0}`, {1}.\n{3}{0}: {2}\n", each.key,
                               each.consequence, yaml_of(tree_of_setting(each.example)), comment);
    }
  }

  // Changes of the members are drawn only if something shows that the system is made for them.
  [[nodiscard]] std::vector<std::string> tolerated() const {
    std::vector<std::string> out = {
        "kills",  "cluster-kills", "power-loss", "cluster-power-loss", "stops",
        "pauses", "partitions",    "delays",     "slow-disks"};
    if (look_.nodes > 1) out.emplace_back("splits");
    // A class that this cluster rules out would make the test vacuous.
    const bool grows = file_.find("cluster")->find("roles") == nullptr &&
                       trials_.given("per-node").empty() &&
                       (has("leave") || (has("owners") && has("notices-after")));
    if (grows) out.emplace_back("scale-out");
    if (has("leave") && has("direct-read") &&
        look_.nodes + (grows ? 1 : 0) > std::max(copies(), 2U))
      out.emplace_back("scale-in");
    if (copies() > 1 && is_eventual_ && has("direct-read") && !needs_operator())
      out.emplace_back("replacements");
    return out;
  }

  // If a command has to form the cluster, a node with an empty disk will not join it by itself.
  [[nodiscard]] bool needs_operator() const {
    const ClusterOptions& cluster = trials_.cluster();
    return !cluster.setup.empty() || algo::any_of(cluster.roles, [](const Role& role) {
      return role.system.deployment.is_one_shot;
    });
  }

  void write_nemesis() {
    sim::Tree& nemesis = by_default(file_, "nemesis", sim::make_map({}));
    if (!nemesis.is_map()) return line(0, "nemesis", nemesis);
    const sim::Tree classes = by_default(nemesis, "tolerates", list_of(tolerated()));
    for (const sim::ToleranceSpec& each : sim::tolerances()) {
      const auto is_it = [&each](const sim::Tree& name) { return same_name(name.text, each.name); };
      if (algo::none_of(sim::one_or_many(classes), is_it)) out_.untolerated.emplace_back(each.name);
    }
    out_.text += "nemesis:\n  # Remove the faults that your system does not claim to survive.\n";
    std::vector<std::string> others = out_.untolerated;
    const bool offers_filesystems = std::erase(others, sim::kAnyFilesystem) != 0;
    if (!others.empty()) out_.text += "  # There are also: " + join(others) + ".\n";
    if (offers_filesystems) {
      out_.text +=
          "  # Add any-filesystem if a power loss must also be safe on file systems that keep "
          "less\n"
          "  # unsynced data than ext4 does, such as XFS and btrfs.\n";
    }
    std::string names = yaml_of(classes);
    if (const std::size_t space = names.find(' ', 64); space != std::string::npos)
      names.replace(space, 1, "\n    ");
    out_.text += "  tolerates: " + names + '\n';
    nemesis.erase("tolerates");
    if (look_.first_step > 1s)
      by_default(nemesis, "from", sim::make_scalar(to_text(look_.first_step)));
    if (!look_.primary.is_none())
      by_default(nemesis, "primary", sim::make_scalar(to_name(look_.primary)));
    const std::string size = look_.stores_values ? look_.value_size : "100KiB";
    if (!size.empty()) by_default(nemesis, "value-size", sim::make_scalar(size));
    if (nemesis.find("value-size") == nullptr)
      out_.text += "  # The program did not accept values of 4KiB, so there is no `value-size`.\n";
    for (const sim::Entry& each : nemesis.entries) line(1, each.key, each.value);
  }

  [[nodiscard]] std::vector<std::string> checks() const {
    std::vector<std::string> out = {"linearizable", "last-reads-answered"};
    if (is_eventual_) out = {"acknowledged-writes-survive"};
    if (compares_copies()) out.emplace_back("replicas-converge");
    if (!trials_.cluster().system.sharding.repaired.empty())
      out.emplace_back("no-stale-read-after-repair");
    if (look_.survives_minorities) out.emplace_back("redundancy-returns");
    return out;
  }

  void write_checks_with_limits() {
    out_.text += fmt::format(
        "# The last check finds leaks, retry storms, and values that an idle cluster resends.\n"
        "# To allow a periodic full sync, set `resends-per-minute` to twice its passes a minute.\n"
        "check: [{},\n"
        "  writes-resume, resources-are-bounded: {{ traffic-factor: 10, resends-per-minute: 20 "
        "}}]\n",
        join(checks()));
  }

  const TrialRuns& trials_;
  const ProgramLook& look_;
  const bool is_eventual_;
  sim::Tree file_;
  ProgramScenario out_;
};

}  // namespace
}  // namespace program_text

ProgramScenario program_scenario(const TrialRuns& trials, const ProgramLook& look,
                                 PromisedConsistency consistency, const std::string& program_folder,
                                 const std::vector<std::string>& notes) {
  return program_text::Author(trials, look, consistency == PromisedConsistency::eventual)
      .write(program_folder, notes);
}

}  // namespace rejoin::app
