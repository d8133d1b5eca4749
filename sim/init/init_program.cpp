#include "sim/init/init_program.hpp"

#include <array>
#include <filesystem>
#include <functional>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/init/look_report.hpp"
#include "sim/init/new_files.hpp"
#include "sim/init/requests/examples.hpp"

namespace rejoin::app {

namespace init_program {
namespace {

namespace fs = std::filesystem;

struct Request {
  std::string source;              // the flag that says what to run
  std::vector<std::string> texts;  // its values
  ComposeOptions compose{};
  fs::path file{};
  PromisedConsistency consistency{};
  std::vector<sim::Override> overrides{};
  std::vector<std::string> examples{};  // of --try
  TreeSet<std::size_t> finished{};      // places in `texts` of --node commands that exited with 0
};

tl::expected<ImportedCluster, std::string> import_program(const std::string& command) {
  if (trimmed(command).empty()) return tl::unexpected(std::string("the command is empty"));
  const bool has_peers = algo::any_of(
      std::array{"{peers", "{others", "node-2", "10.0.0.2"},
      [&command](const char* word) { return command.find(word) != std::string::npos; });
  sim::Tree program = sim::make_scalar(command);
  program.quoted = true;
  ImportedCluster out;
  out.cluster = sim::make_map("nodes", {}, sim::make_scalar(has_peers ? "3" : "1"));
  out.cluster.set("system", sim::make_map("program", {}, program));
  return out;
}

tl::expected<ImportedCluster, std::string> import_cluster(const Request& request) {
  if (request.source == "--compose") return import_compose(request.compose);
  if (request.source == "--node") return import_commands(request.texts, request.finished);
  if (request.source == "--procfile") return import_procfile(request.texts.front());
  return import_program(request.texts.front());
}

ExitStatus write_scenario(const Request& request, const TrialRuns& trials, const ProgramLook& look,
                          std::vector<std::string> notes) {
  notes.insert(notes.end(), look.start.notes.begin(), look.start.notes.end());
  NewFiles files;
  const fs::path folder = request.file.has_parent_path() ? request.file.parent_path() : ".";
  std::error_code error = files.make_folder(folder);
  const std::string back = error ? "." : fs::relative(".", folder, error).string();
  const ProgramScenario scenario = program_scenario(trials, look, request.consistency, back, notes);
  if (!error) error = files.write(request.file, scenario.text);
  if (error)
    return fail_with(
        error_text("cannot write `" + request.file.string() + "`: " + error.message()));
  files.keep();
  print_look({trials, look, scenario, request.consistency, std::move(notes), request.file});
  return look.is_testable() ? ExitStatus::as_expected : ExitStatus::not_as_expected;
}

// A service beside the store, or a later command, that exits with status 0 may only have set
// something up. Returns whether that is news.
bool learn_one_shot(const TrialRuns& trials, const ImportedCluster& imported, NodeId finished,
                    Request& request) {
  if (request.source == "--node" && finished.value > 1 &&
      finished.value <= trials.cluster().nodes) {
    // The commands that are known to end have become the last nodes, unless one is a server's.
    if (request.finished.size() + trials.cluster().nodes != request.texts.size()) return false;
    std::size_t place = finished.value - 1;
    for (const std::size_t each : request.finished) place += each <= place ? 1 : 0;
    return request.finished.insert(place).second;
  }
  return request.source == "--compose" && finished.value > trials.cluster().nodes &&
         request.compose.one_shot.insert(imported.titles.at(finished.value - 1)).second;
}

ExitStatus run(Request request) {
  if (std::error_code error; fs::exists(fs::symlink_status(request.file, error))) {
    return fail_with(error_text("`" + request.file.string() + "` already exists",
                                "remove it, or add the name of another directory to the command"));
  }
  const auto names_address = [](const std::string& text) {
    return text.find("{address}") != std::string::npos || text.find("{node}:") != std::string::npos;
  };
  const auto examples =
      read_examples(request.examples, request.overrides,
                    algo::any_of(request.texts, names_address) ? "{address}" : "localhost");
  if (!examples) return fail_with(error_text("--try: " + examples.error()));
  request.overrides.insert(request.overrides.begin(), examples->settings.begin(),
                           examples->settings.end());
  for (;;) {
    const auto imported = import_cluster(request);
    if (!imported) return fail_with(error_text(request.source + ": " + imported.error()));
    auto trials = TrialRuns::of(request.source, *imported, request.overrides);
    if (!trials) return fail_with(trials.error());
    // A converted file is worth having even if it cannot be run yet.
    const auto write_untried = [&](const std::string& errors, const char* why) {
      const ExitStatus failure = fail_with(errors);
      if (request.source != "--compose") return failure;
      return write_scenario(
          request, *trials,
          guess_at_program(*trials, imported->likely_port, examples->choices, why),
          imported->notes);
    };
    if (const auto& missing = trials->missing_images(); !missing.empty()) {
      const auto as_error = [](const std::string& why) { return error_text(why); };
      return write_untried(join(missing, "", as_error), "images are missing");
    }
    ClusterStart start = [&] {
      ProgressLine progress;
      progress.show("starting the nodes");
      return watch_start(*trials, examples->ports);
    }();
    if (learn_one_shot(*trials, *imported, start.finished, request)) continue;
    if (!start.error.empty()) return write_untried(start.error, "the cluster did not come up");
    const std::vector<std::uint16_t> ports = start.client_ports(NodeId(1));
    for (const std::uint16_t port : examples->ports) {
      if (algo::count(ports, port) != 0) continue;
      return fail_with(error_text("--try: " + trials->title_of(NodeId(1)) +
                                      " does not listen on port " + std::to_string(port),
                                  "it listens on " + join_words(texts_of(ports, [](int each) {
                                    return std::to_string(each);
                                  }))));
    }
    const bool is_eventual = request.consistency == PromisedConsistency::eventual;
    const ProgramLook look =
        look_at_program(*trials, std::move(start), examples->choices, is_eventual);
    return write_scenario(request, *trials, look, imported->notes);
  }
}

// The values of a flag that takes NAME=VALUE.
std::vector<std::pair<std::string, std::string>> named_values(Args& args, const std::string& flag,
                                                              const std::string& example) {
  std::vector<std::pair<std::string, std::string>> out;
  for (const std::string& each : args.all(flag)) {
    const std::size_t equals = each.find('=');
    if (equals == 0 || equals >= each.size() - 1) {
      args.fail(flag + " needs a name, `=` and a value, not `" + each + '`', flag + ' ' + example);
    } else if (algo::count(out, each.substr(0, equals), &decltype(out)::value_type::first)) {
      args.fail(flag + " names `" + each.substr(0, equals) + "` twice");
    } else {
      out.emplace_back(each.substr(0, equals), each.substr(equals + 1));
    }
  }
  return out;
}

ComposeOptions read_compose_flags(Args& args) {
  ComposeOptions out;
  out.files = args.all("--compose");
  for (auto& each : named_values(args, "--replace", "kv=./kv-server")) out.programs.insert(each);
  for (auto& each : named_values(args, "--image", "redis:7=./redis.tar")) out.images.insert(each);
  for (const auto& [name, services] : named_values(args, "--role", "db=primary,standby")) {
    out.roles.emplace_back(name, split_at(services, ", "));
    std::erase(out.roles.back().second, "");
  }
  for (const std::string& service : args.list("--without")) out.left_out.insert(service);
  return out;
}

}  // namespace
}  // namespace init_program

Flags server_flags() {
  return {
      Flag{"--program", "PROGRAM",
           "Write only a scenario, for an existing server such as \"./server --port 8080\""}
          .completed_by(complete_files),
      Flag{"--node", "COMMAND",
           "The same for nodes that differ: give each one's command, in the order of their start"}
          .repeatable()
          .completed_by(complete_files),
      Flag{"--procfile", "FILE", "The same for the processes of a Procfile"}.completed_by(
          complete_files),
      Flag{"--compose", "FILE",
           "The same for the services of a Compose file; needs Docker Compose, but no engine"}
          .repeatable()
          .completed_by(complete_files),
      Flag{"--image", "NAME=ARCHIVE",
           "With --compose: take a service, a role or an image from this archive"}
          .repeatable(),
      Flag{"--replace", "NAME=PROGRAM",
           "With --compose: run a program of the host in place of that image or build"}
          .repeatable(),
      Flag{"--role", "NAME=SERVICES",
           "With --compose: these services are the replicas of one role; clients use the first "
           "role"}
          .repeatable(),
      Flag{"--without", "SERVICES", "With --compose: leave these services out"}.repeatable(),
      Flag{"--consistency", "MODEL",
           "For existing servers: the promise to check, linearizable or eventual", "linearizable"}
          .with_choices({"linearizable", "eventual"}),
      Flag{"--try", "CURL_COMMAND",
           "For existing servers: a write, a read or a delete as a curl command, from which to "
           "derive the requests"}
          .repeatable(),
      Flag{"--set", "PATH=VALUE",
           "For existing servers: a value of the scenario, such as cluster.nodes=5 or a request "
           "that cannot be detected"}
          .repeatable()};
}

std::string server_source(Args& args) {
  std::string out;
  for (const std::string flag : {"--program", "--node", "--procfile", "--compose"}) {
    if (!out.empty()) args.forbid({flag}, "cannot be combined with " + out);
    if (out.empty() && args.has(flag)) out = flag;
  }
  if (out.empty())
    args.forbid({"--consistency", "--try", "--set"},
                "needs --program, --node, --procfile or --compose");
  if (out != "--compose")
    args.forbid({"--image", "--replace", "--role", "--without"}, "needs --compose");
  return out;
}

Action read_server_flags(Args& args, const std::string& source) {
  const bool is_repeatable = source == "--node" || source == "--compose";
  return std::bind_front(
      init_program::run,
      init_program::Request{
          .source = source,
          .texts = is_repeatable ? args.all(source) : std::vector{args.text(source)},
          .compose = init_program::read_compose_flags(args),
          .file = std::filesystem::path(args.text("DIR")) / "scenario.yaml",
          .consistency = args.choice("--consistency") == "eventual"
                             ? PromisedConsistency::eventual
                             : PromisedConsistency::linearizable,
          .overrides = read_overrides(args),
          .examples = args.all("--try")});
}

}  // namespace rejoin::app
