#include "sim/servers/host/machine_settings.hpp"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <optional>
#include <sstream>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "sim/hosting/handler/program.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/host/container/node_options.hpp"
#include "sim/servers/host/container/variables.hpp"
#include "sim/servers/host/host_substitutes.hpp"
#include "sim/servers/host/start_date.hpp"
#include "sim/servers/host/supervisor/assertions.hpp"
#include "sim/servers/host/supervisor/config_files.hpp"
#include "sim/servers/linux/kernel/programs.hpp"
#include "sim/servers/linux/network/dns.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::string_view kPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

constexpr std::string_view kNone = "none";  // what a file need not say

std::optional<std::string> given_path(const SystemOptions& options) {
  constexpr std::string_view kName = "PATH=";
  const std::vector<NodeId> nodes = {NodeId(1)};
  for (const std::string& each : variables_of({nodes.front(), nodes, options})) {
    if (each.starts_with(kName)) return each.substr(kName.size());
  }
  return std::nullopt;
}

// A command as it is started.
struct CommandWords {
  std::vector<std::string> variables{};  // NAME=value in front of it
  std::vector<std::string> arguments{};
};

CommandWords words_of(const std::string& command, const PlaceholderScope& scope,
                      bool is_of_operator = false) {
  CommandWords out;
  for (const std::string& word :
       command_words(command, scope, is_of_operator).value_or(decltype(out.arguments)())) {
    (out.arguments.empty() && is_assignment(word) ? out.variables : out.arguments)
        .push_back(with_dotenv(word, scope.system));
  }
  return out;
}

std::string working_directory(const SystemOptions& options) {
  return options.deployment.container.workdir.empty() ? std::string(kAppFolder)
                                                      : options.deployment.container.workdir;
}

// A relative path stays so where it is one of the scenario's folder.
std::string from_workdir(const std::string& program, const SystemOptions& options) {
  if (options.deployment.container.workdir.empty() || program.find('/') == std::string::npos)
    return program;
  return (std::filesystem::path(options.deployment.container.workdir) / program).lexically_normal();
}

// Where programs lie that are named by a whole path: guests see those folders.
std::vector<std::string> folders_of(const SystemOptions& options,
                                    const std::vector<std::string>& programs) {
  std::vector<std::string> out;
  for (const std::string& path : programs) {
    if (!path.starts_with('/') || host_path_of(path, options) != path) continue;
    out.push_back(path.substr(0, path.rfind('/')));
  }
  return out;
}

// Of a program without a path. A PATH that the scenario gives is taken as it is.
ProgramDirectory guest_directory_of(const std::string& name, const SystemOptions& options) {
  const std::string directory = folder_of_program(name, options);
  if (directory.empty() || !root_directory(options).empty() || given_path(options)) {
    return {.path = directory};
  }
  return locate_for_guests(name, directory, text_param(options, "folder"));
}

// The program that `needs` names, if it has no path.
std::string needed_program(const SystemOptions& options) {
  const std::string needs = options.params.has("needs") ? text_param(options, "needs") : "";
  const std::string name = needs.substr(0, needs.find(','));
  return name.find('/') == std::string::npos ? name : "";
}

TreeMap<std::string, std::string> mounts_of(const SystemOptions& options,
                                            std::vector<std::string> names) {
  names.insert(names.begin(), needed_program(options));
  TreeMap<std::string, std::string> out;
  for (const std::string& name : names) {
    if (name.empty() || name.find('/') != std::string::npos) continue;
    const ProgramDirectory directory = guest_directory_of(name, options);
    if (!directory.mount.empty()) out[directory.mount] = directory.tree;
  }
  return out;
}

// Names that all nodes know, and no others: nothing outside of the cluster is asked.
TreeMap<std::string, std::string> texts_for(const PlaceholderScope& scope, const Lan& lan) {
  const std::string user = std::to_string(kGuestUser);
  const bool has_dns = scope.system.params.get<bool>("container");
  const std::string server = has_dns ? "nameserver " + to_text(kNameServer.host) + '\n' : "";
  TreeMap<std::string, std::string> out = {
      {"/etc/hosts", lan.hosts_file()},
      {"/etc/hostname", host_name_of(lan, scope.system, scope.self) + '\n'},
      {"/etc/resolv.conf", server + "options timeout:1 attempts:1\n"},
      {"/etc/nsswitch.conf",
       std::string("passwd: files\ngroup: files\nhosts: files") + (has_dns ? " dns\n" : "\n")},
      {"/etc/passwd",
       "root:x:0:0:root:/root:/bin/sh\nnode:x:" + user + ':' + user + ":node:/data:/bin/sh\n"},
      {"/etc/group", "root:x:0:\nnode:x:" + user + ":\n"},
      {"/etc/machine-id", "7e301d00000040008000000000000000\n"}};
  // The scripts of an image name its users and groups.
  for (const char* const path : {"/etc/passwd", "/etc/group"}) {
    if (scope.system.deployment.container.image.empty()) break;
    const std::string own = os::read_or_empty(host_path_of(path, scope.system));
    if (own.ends_with('\n')) out[path].insert(0, own);
  }
  add_substitute_files(out);
  if (!root_directory(scope.system).empty()) out.erase("/etc/ld.so.cache");
  return out;
}

}  // namespace

std::string text_param(const SystemOptions& options, std::string_view name) {
  const auto& text = options.params.get<std::string>(name);
  return text == kNone ? std::string() : text;
}

std::string folder_of_program(const std::string& name, const SystemOptions& options) {
  const char* const own = root_directory(options).empty() ? std::getenv("PATH") : nullptr;
  std::string path = own == nullptr ? "" : std::string(own) + ':';
  path += kPath;  // servers lie in sbin, which only root has in its PATH
  std::istringstream places(given_path(options).value_or(path));
  for (std::string place; std::getline(places, place, ':');) {
    if (::access(host_path_of(place + '/' + name, options).c_str(), X_OK) == 0) return place;
  }
  return {};
}

ParamSpec optional_text(std::string_view name, std::string_view help) {
  return {.name = name,
          .type = ParamType::text,
          .unit = "",
          .fallback = kNone,
          .help = help,
          .choices = {}};
}

std::vector<ParamSpec> machine_params() {
  return {
      {.name = "folder",
       .type = ParamType::folder,
       .unit = "",
       .fallback = ".",
       .help = "working directory, relative to the scenario file; the program sees it as /app",
       .choices = {}},
      optional_text("environment", "additional environment variables: GOMAXPROCS=1 MODE=fast"),
      {.name = "processors",
       .type = ParamType::integer,
       .unit = "",
       .fallback = "1",
       .help = "number of processors that the program sees",
       .choices = {}},
      {.name = "memory",
       .type = ParamType::size,
       .unit = "",
       .fallback = "2GiB",
       .help = "memory limit of each process, and the size of memory that the program sees",
       .choices = {}},
      {.name = "patience",
       .type = ParamType::duration,
       .unit = "",
       .fallback = "30s",
       .help = "real processor time without a system call after which a thread counts as hung",
       .choices = {}},
      param_spec("allow_crashes", ParamType::flag, "false",
                 "let child processes and commands crash, and let the server die of a segmentation "
                 "fault on a failed disk"),
      param_spec("start_within", ParamType::duration, "20ms",
                 "each program starts after a random delay of up to this"),
      optional_text("root",
                    "an unpacked container file system that nodes see as /, relative to `folder`"),
      param_spec("vary", ParamType::choice, "auto",
                 "whether the seed chooses `processors`, `crash-window`, the stalls and "
                 "`disk.sync`, where the file does not set them",
                 {"auto", "true", "false"}),
      param_spec("crash_window", ParamType::duration, "0s",
                 "a crash may wait this long, to land right after a system call"),
      param_spec("coalesce_timers", ParamType::flag, "false",
                 "let the timers of Go's runtime expire late, which saves system calls; `vary` "
                 "turns it on under a nemesis"),
      param_spec("clock_noise", ParamType::flag, "true",
                 "let the time that a clock read or RDTSC takes vary with the seed"),
      param_spec("container", ParamType::flag, "true",
                 "as in a container: /data is a mount, there is a name server, and /proc and /sys "
                 "show a cgroup and devices"),
      param_spec("date", ParamType::text, kDefaultDate,
                 "when the wall clock starts, in UTC: 2027-01-01 or 2027-01-01T12:00:00Z"),
      param_spec("stall", ParamType::duration, "0s",
                 "longest time for which a thread stalls after a system call"),
      param_spec("stall_share", ParamType::share, "1%",
                 "share of system calls that a `stall` follows"),
      param_spec("stall_instructions", ParamType::integer, "0",
                 "instructions to single-step, so that a `stall` also lands between calls; granted "
                 "again whenever the node's uptime doubles"),
      {.name = "calls",
       .type = ParamType::flag,
       .unit = "",
       .fallback = "false",
       .help = "log every system call",
       .choices = {}}};
}

std::string problem_of_machine(const SystemOptions& options,
                               const std::vector<std::string_view>& commands) {
#if !defined(__x86_64__)
  return "real programs run on x86-64 alone so far";
#endif
  const std::string folder = text_param(options, "folder");
  if (std::string wrong = problem_of_folder(folder); !wrong.empty()) return wrong;
  if (std::string wrong = problem_of_root(options); !wrong.empty()) return wrong;
  if (std::string wrong = problem_of_date(options); !wrong.empty()) return wrong;
  std::vector<std::string_view> texts = commands;
  texts.push_back("environment");
  for (const std::string_view each : texts) {
    const auto words = split_words(text_param(options, each));
    if (!words) return words.error();
    const bool is_needed = each == commands.front() && options.deployment.processes.empty();
    if (words->empty() && !is_needed) continue;
    const std::vector<NodeId> nodes = {NodeId(1)};
    const auto filled = command_words(text_param(options, each), {nodes.front(), nodes, options});
    if (!filled) return filled.error();
    if (is_needed && algo::all_of(*filled, is_assignment)) return "the command is empty";
  }
  const auto variables = split_words(text_param(options, "environment"));
  for (const std::string& each : *variables) {
    const std::size_t equals = each.find('=');
    if (equals == 0 || equals == std::string::npos) {
      return "`environment` has `" + each + "`, and no value for it: " + each + "=...";
    }
  }
  constexpr std::int64_t kProcessorsMax = 64;
  const auto processors = options.params.get<std::int64_t>("processors");
  if (processors < 1 || processors > kProcessorsMax) return "`processors` are 1 to 64";
  for (const std::string_view name : {"stall", "crash-window"}) {
    if (options.params.get<Duration>(normal_name(name)) > 1min)
      return '`' + std::string(name) + "` must be at most 1m";
  }
  if (options.params.get<Duration>("patience") < 3s) return "`patience` is 3s or more";
  for (const auto& [setting, value] : options.settings) {
    if (const auto words = split_words(value); !words) return setting + ": " + words.error();
  }
  if (std::string wrong = problem_of_files(options); !wrong.empty()) return wrong;
  if (std::string wrong = problem_of_variables(options, templates_of(options, commands));
      !wrong.empty())
    return wrong;
  return problem_of_executable(options, text_param(options, commands.front()));
}

std::string problem_of_executable(const SystemOptions& options, const std::string& command) {
  const std::string folder = text_param(options, "folder");
  const std::vector<NodeId> nodes = {NodeId(1)};
  const CommandWords words = words_of(command, {nodes.front(), nodes, options});
  if (words.arguments.empty()) return {};
  const std::string name = from_workdir(words.arguments.front(), options);
  const bool is_bare = name.find('/') == std::string::npos;
  if (const std::string root = root_directory(options);
      !root.empty() && (is_bare ? folder_of_program(name, options).empty()
                                : name.front() == '/' && host_path_of(name, options).empty())) {
    const std::string& image = options.deployment.container.image;
    return "there is no program `" + name + "` in the " +
           (image.empty() ? "`root` " + root : "image `" + image + '`');
  }
  if (is_bare) {
    return folder_of_program(name, options).empty()
               ? "there is no program `" + name + "`; one beside the scenario is `./" + name + "`"
               : "";
  }
  const std::string path =
      name.front() == '/' ? host_path_of(name, options)
                          : std::filesystem::path(folder + '/' + name).lexically_normal().string();
  if (name.front() != '/' &&
      std::filesystem::path(name).lexically_normal().string().starts_with("..")) {
    return '`' + name +
           "` is outside of the folder that it is started in, and would not see itself: " +
           "name it by its whole path, or say which folder: `folder: ..`";
  }
  if (::access(path.c_str(), F_OK) != 0) {
    const std::string root = root_directory(options);
    const std::string guest_path = std::filesystem::path(kAppFolder) / name;
    if (root.empty() || !guest_path.starts_with(std::string(kAppFolder) + '/') ||
        ::access((root + guest_path).c_str(), F_OK) != 0)
      return "there is no " + (path.empty() ? name : path);
    return "the scenario's folder hides the image's /app, which has `" + name +
           "`; to run that program, set `folder: " + text_param(options, "root") +
           "/app` and `root: ..`";
  }
  if (::access(path.c_str(), X_OK) != 0) return path + " is not executable: chmod +x";
  if (const std::string root = root_directory(options); !root.empty()) {
    const std::string linker = dynamic_linker_of(path);
    if (linker.starts_with('/') && host_path_of(linker, options).empty())
      return '`' + name + "` needs the dynamic linker " + linker + ", which is not in the `root` " +
             root;
  }
  return {};
}

std::string request_texts(const SystemOptions& options) {
  std::string out;
  for (const char* const param : {"headers", "redis_user", "redis_password"})
    out += text_param(options, param);
  for (const RequestSpec* const spec : requests_of(options)) {
    out += spec->command + spec->input + spec->request + spec->token_default.value_or("");
    for (const auto& [name, value] : spec->headers) out += value;
  }
  if (const auto& s3 = options.requests.s3) out += s3->access_key + s3->secret_key + s3->region;
  return out;
}

std::string templates_of(const SystemOptions& options,
                         const std::vector<std::string_view>& commands) {
  const Deployment& deployment = options.deployment;
  std::string out = text_param(options, "environment") + config_templates(options) +
                    deployment.driver + deployment.leader.matches + deployment.leader.logged +
                    deployment.leader.until + options.sharding.repaired.logged;
  for (const std::string_view each : commands) out += text_param(options, each);
  if (options.name == kProgramSystem) out += request_texts(options);
  if (const auto& tls = options.requests.tls)
    out += tls->ca + tls->certificate + tls->key + tls->name;
  for (const auto& [name, command] : deployment.processes) out += command;
  for (const std::string& command : deployment.first_start) out += command;
  const auto add_container = [&out](const Container& container) {
    out += container.arguments + container.healthy + container.hostname + join(container.aliases);
    for (const auto& [path, file] : container.files) out += file.text;
  };
  add_container(deployment.container);
  for (const auto& [node, variant] : deployment.per_node) {
    add_container(variant.container);
    out += variant.command + variant.environment;
    for (const auto& [name, value] : variant.settings) out += value;
  }
  // A setting may name another one.
  for (const auto& [name, value] : options.settings) out += value;
  return out;
}

std::uint32_t client_machines_in(const Schedule& schedule) {
  return has_client_machines(schedule) ? schedule.cluster.clients : 0;
}

bool checks_assertions(const Schedule& schedule) {
  // The variables for the SDKs would change the runs of plain programs, so those have to ask.
  return has_setup_phase(schedule.cluster) || algo::count(schedule.check, "assertions-hold") != 0;
}

FileSystem::Options file_options_of(const PlaceholderScope& scope, const Lan& lan,
                                    const Schedule& schedule,
                                    const std::vector<std::string>& commands, std::uint64_t seed) {
  std::vector<std::string> programs;
  for (const std::string& command : commands) {
    const CommandWords words = words_of(command, scope);
    if (!words.arguments.empty()) programs.push_back(words.arguments.front());
  }
  const Deployment& deployment = scope.system.deployment;
  FileSystem::Options out{
      .app_folder = deployment.container.image.empty() ? text_param(scope.system, "folder") : "",
      .texts = config_files(scope),
      .shown = folders_of(scope.system, programs),
      .mounts = mounted_directories(scope.system),
      .seed = seed};
  out.texts.merge(texts_for(scope, lan));
  out.volumes = volumes_of(scope.system);
  out.workdir = deployment.container.workdir;
  out.root = root_directory(scope.system);
  out.mounts_data = scope.system.params.get<bool>("container");
  out.initial_time += date_shift(scope.system).count();
  out.mounts.merge(mounts_of(scope.system, programs));
  for (const auto& [path, host] : deployment.container.mounts) out.read_only.push_back(path);
  if (checks_assertions(schedule)) {
    out.texts.emplace(kAssertionFile, "");
    out.reported = kAssertionFolder;
  }
  return out;
}

Command guest_command(const std::string& text, const PlaceholderScope& scope, const Lan& lan,
                      const Schedule& schedule, bool is_of_operator) {
  const SystemOptions& options = scope.system;
  // A command for any role has been checked for all of them.
  CommandWords words = words_of(text, scope, is_of_operator);
  if (words.arguments.empty()) words.arguments = {text};
  Command out{.arguments = words.arguments,
              .environment = variables_of(scope, words.variables),
              .folder = working_directory(options)};
  std::string path(kPath);
  const auto add_place = [&path](const std::string& place) {
    if (!place.empty() && (':' + path + ':').find(':' + place + ':') == std::string::npos)
      path = place + ':' + path;
  };
  // A script finds them, too.
  if (const std::string name = needed_program(options); !name.empty()) {
    add_place(guest_directory_of(name, options).path);
  }
  out.program = from_workdir(out.arguments.front(), options);
  if (out.program.find('/') == std::string::npos) {
    const std::string place = guest_directory_of(out.program, options).path;
    add_place(place);
    out.program = place + '/' + out.program;
  } else if (out.program.front() != '/') {
    out.program =
        std::string(kAppFolder) + '/' + out.program.substr(out.program.starts_with("./") ? 2 : 0);
  }
  // Python would keep what it prints until a block is full, or for ever when it is killed.
  // It does not sync its bytecode caches, and fails on one that a power failure has cut short.
  std::vector<std::string> usual = {"HOME=/data",
                                    "USER=node",
                                    "LANG=C.UTF-8",
                                    "TZ=UTC",
                                    "PYTHONUNBUFFERED=1",
                                    "PYTHONDONTWRITEBYTECODE=1",
                                    "HOSTNAME=" + host_name_of(lan, options, scope.self),
                                    "PATH=" + path};
  if (checks_assertions(schedule)) {
    usual.push_back("ANTITHESIS_SDK_LOCAL_OUTPUT=" + std::string(kAssertionFile));
    usual.push_back("ANTITHESIS_OUTPUT_DIR=" + std::string(kAssertionFolder));
  }
  const std::vector<std::string> given = out.environment;
  for (const std::string& each : usual) {
    const std::string name = each.substr(0, each.find('=') + 1);
    const bool is_given =
        algo::any_of(given, [&](const std::string& own) { return own.starts_with(name); });
    if (!is_given) out.environment.push_back(each);
  }
  return out;
}

}  // namespace rejoin::sim::real
