// Clusters from commands: those of --node, and those of a Procfile.
#include <algorithm>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/init/deployments/cluster_tree.hpp"
#include "sim/init/deployments/grouping.hpp"
#include "sim/init/deployments/shell_line.hpp"
#include "sim/os/file.hpp"

namespace rejoin::app {

namespace deployments {
namespace {

// The time in which a person moves on to the next terminal.
constexpr const char* kTerminalDelay = "5s";
// As in foreman.
constexpr unsigned kFirstProcessPort = 5000;
constexpr unsigned kProcessPortStep = 100;

struct ProcessLine {
  std::string place;  // `Procfile:3`
  std::string name;
  std::string command;
};

tl::expected<std::vector<ProcessLine>, std::string> process_lines(const std::string& path) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored))
    return tl::unexpected("there is no file `" + path + '`');
  std::string text = os::read_or_empty(path);
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  const Words lines = split_at(text, "\n");
  std::vector<ProcessLine> out;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string place = path + ':' + std::to_string(i + 1);
    std::string line(trimmed(lines[i], " \t\r"));
    if (line.empty() || line.starts_with('#')) continue;
    while (line.ends_with('\\') && i + 1 < lines.size())
      line.append("\n").append(trimmed(lines[++i], "\r"));
    const std::size_t colon = line.find(':');
    const std::string name(trimmed(std::string_view(line).substr(0, colon)));
    if (colon == std::string::npos || name.empty() ||
        !algo::all_of(name, [](char c) { return is_name_char(c) || c == '.'; })) {
      return tl::unexpected(
          place + ": expected `NAME: COMMAND`, with letters, digits, `-` and `_` in NAME");
    }
    if (algo::count(out, name, &ProcessLine::name) != 0)
      return tl::unexpected(place + ": `" + name + "` is defined twice; names must differ");
    out.push_back({place, name, line.substr(colon + 1)});
  }
  if (out.empty())
    return tl::unexpected(path + " has no processes: expected lines of the form `NAME: COMMAND`");
  return out;
}

// Whether the commands begin to differ in their program or subcommand, and not in an option, its
// value or a number.
bool runs_something_else(const Words& one, const Words& other) {
  const auto [word, other_word] = std::ranges::mismatch(one, other);
  if (word == one.begin()) return true;
  return word != one.end() && !word->starts_with('-') && !word[-1].starts_with('-') &&
         algo::none_of(*word, is_digit);
}

tl::expected<ImportedCluster, std::string> cluster_of_commands(
    const std::vector<std::string>& commands, const TreeSet<std::size_t>& finished) {
  if (commands.empty()) return tl::unexpected<std::string>("--node is needed once for each node");
  Notes notes;
  std::vector<Service> services;
  for (const std::string& command : commands) {
    const std::string node = "node-" + std::to_string(services.size() + 1);
    auto service = read_shell_line(command, {.title = node, .keeps_placeholders = true}, notes);
    if (!service) return tl::unexpected("the --node command of " + node + ": " + service.error());
    service->instances.emplace_back();
    service->is_one_shot = !services.empty() && finished.contains(services.size()) &&
                           runs_something_else(service->command(), services[0].command());
    if (service->is_one_shot) {
      notes.add("This command exits with 0, so it runs once, to set the cluster up: {}",
                '`' + command + '`');
    }
    if (!services.empty()) {
      const Service& previous = services.back();
      service->start_after[previous.name] = previous.is_one_shot ? "completed" : kTerminalDelay;
    }
    services.push_back(std::move(*service));
  }
  std::vector<Role> roles = {{"store", {}}, {"setup", {}}};
  for (Service& service : services) roles[service.is_one_shot ? 1 : 0].services.push_back(&service);
  if (roles.back().services.empty()) roles.pop_back();
  return cluster_of(roles, notes);
}

tl::expected<ImportedCluster, std::string> cluster_of_procfile(const std::string& path) {
  const auto lines = process_lines(path);
  if (!lines) return tl::unexpected(lines.error());
  const std::filesystem::path folder = std::filesystem::absolute(path).parent_path();
  std::error_code ignored;
  // A directory of that name is usually a Python environment.
  const std::string dotenv = std::filesystem::is_regular_file(folder / ".env", ignored)
                                 ? scenario_path(folder / ".env")
                                 : "";
  const auto variables = dotenv.empty() ? os::Variables() : os::read_dotenv(dotenv);
  if (!variables) return tl::unexpected(variables.error());

  const bool uses_port = algo::any_of(*lines, [](const ProcessLine& line) {
    return is_any_of("PORT", mentioned_variables(line.command));
  });
  const std::string* given_port = os::find_variable(*variables, "PORT");
  std::size_t port =
      given_port != nullptr ? parse_number<unsigned>(*given_port).value_or(0) : kFirstProcessPort;
  Notes notes;
  std::vector<Service> services;
  for (const ProcessLine& line : *lines) {
    ShellContext context{.title = line.name, .directory = folder, .dotenv = *variables};
    if (uses_port && (port == 0 || port > UINT16_MAX)) {
      return tl::unexpected(line.place + ": PORT, which grows by 100 for each process, must be a " +
                            "number from 1 to 65535");
    }
    if (uses_port) context.variables["PORT"] = std::to_string(port);
    auto service = read_shell_line(line.command, context, notes);
    if (!service) return tl::unexpected(line.place + ": " + line.name + ": " + service.error());
    service->instances.push_back({.title = line.name});
    if (is_any_of("PORT", mentioned_variables(line.command)))
      service->ports.push_back(static_cast<std::uint16_t>(port));
    if (!dotenv.empty()) service->env_files = {dotenv};
    const auto refers = [](const std::string& text) { return text.find("{env:") != text.npos; };
    if (algo::any_of(service->program, refers) ||
        algo::any_of(service->environment, refers, &TextMap::value_type::second))
      service->dotenv = dotenv;
    services.push_back(std::move(*service));
    port += kProcessPortStep;
  }
  guess_one_shots(services, {}, notes);
  // A command that sets the cluster up would race with the servers.
  for (Service& setup : services) {
    for (const Service& server : services) {
      if (setup.is_one_shot && !server.is_one_shot) setup.start_after[server.name] = kTerminalDelay;
    }
  }
  const auto roles =
      group_into_roles(services, {}, "If that is wrong, change the roles in the scenario.", notes);
  if (!roles) return tl::unexpected(path + ": " + roles.error());
  return cluster_of(*roles, notes);
}

}  // namespace
}  // namespace deployments

tl::expected<ImportedCluster, std::string> import_commands(const std::vector<std::string>& commands,
                                                           const TreeSet<std::size_t>& finished) {
  return deployments::cluster_of_commands(commands, finished);
}

tl::expected<ImportedCluster, std::string> import_procfile(const std::string& path) {
  return deployments::cluster_of_procfile(path);
}

}  // namespace rejoin::app
