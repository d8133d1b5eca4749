#include "sim/app/search/fingerprint.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <iomanip>
#include <sstream>

#include "model/hash.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/app/outputs/results_folder.hpp"
#include "sim/os/file.hpp"

namespace rejoin::app {
namespace {

void add_named_files(const Params& params, TreeMap<std::string, std::string>& out) {
  const auto folder = params.all().find("folder");
  if (folder == params.all().end() || !std::holds_alternative<std::string>(folder->second)) return;
  for (const auto& [name, value] : params.all()) {
    const auto* const text = std::get_if<std::string>(&value);
    // What follows a `>` is written by runs, not read.
    std::istringstream words(text == nullptr ? "" : text->substr(0, text->find('>')));
    for (std::string word; words >> std::quoted(word);) {
      if (word.starts_with("/app/")) word.replace(0, 4, ".");  // as real programs see the folder
      const std::filesystem::path file =
          std::filesystem::path(std::get<std::string>(folder->second)) / word;
      std::error_code error;
      if (!std::filesystem::is_regular_file(file, error)) continue;
      out[word] = short_hash(os::read_or_empty(file));
    }
  }
}

// Adds the commands of requests, the files of TLS, and the .proto files with their imports.
void add_request_files(const SystemOptions& system, TreeMap<std::string, std::string>& out) {
  if (!system.params.has("folder")) return;
  const std::filesystem::path folder = system.params.get<std::string>("folder");
  const auto add = [&](const std::string& words) {
    Params params;
    params.set("folder", folder.string());
    params.set("words", words);
    add_named_files(params, out);
  };
  const Requests& all = system.requests;
  const Sharding& sharding = system.sharding;
  std::vector<RequestSpec> specs = {all.ready,
                                    all.read,
                                    all.direct_read,
                                    all.write,
                                    all.remove,
                                    sharding.owners,
                                    sharding.repaired.request,
                                    sharding.leave,
                                    system.deployment.leader.request};
  for (const auto& [name, spec] : all.functions) specs.push_back(spec);
  for (const RequestSpec& spec : specs) {
    add(spec.command);
    for (const RequestSpec& before : spec.before) add(before.command);
  }
  if (all.tls) {
    for (const std::string& file : {all.tls->ca, all.tls->certificate, all.tls->key})
      add('"' + file + '"');
  }
  if (all.proto.empty()) return;
  std::vector<std::string> paths;
  for (const std::string& path : all.proto)
    paths.push_back((folder / (path.starts_with("/app/") ? path.substr(5) : path)).string());
  for (const auto& [path, text] : spec_of(system)->read_protos(paths)) {
    const auto name = std::filesystem::path(path).lexically_normal().lexically_proximate(folder);
    out[name.string()] = short_hash(text);
  }
}

}  // namespace

std::string short_hash(std::string_view bytes) {
  return fmt::format("{:012x}", hash64(bytes) >> 16U);
}

TreeMap<std::string, std::string> hashes_of_code(const Schedule& schedule) {
  TreeMap<std::string, std::string> out;
  for (const SystemOptions* const system : systems_in(schedule.cluster)) {
    const Deployment& deployment = system->deployment;
    std::string words = deployment.driver;
    for (const std::string& command : deployment.first_start) words += ' ' + command;
    for (const action::Inject& each : schedule.cluster.setup) {
      words += ' ' + each.params.get<std::string>("command");
    }
    for (const auto& [name, command] : deployment.processes) words += ' ' + command;
    for (const auto& [path, file] : deployment.container.files) words += " \"" + file.source + '"';
    for (const auto& [node, variant] : deployment.per_node)
      words += ' ' + variant.command + ' ' + variant.container.arguments;
    words += ' ' + deployment.container.arguments;
    Params params = system->params;
    params.set("deployment", words);
    add_named_files(params, out);
    add_request_files(*system, out);
  }
  for (const auto& mechanism : schedule.node.sync.mechanisms)
    add_named_files(mechanism.params, out);
  for (const auto& [name, params] : schedule.check_params) add_named_files(params, out);
  return out;
}

std::string folder_for(const std::string& folder, const Selection& selection) {
  std::string words;
  if (selection.sync) words = "sync=" + *selection.sync;
  if (selection.system) append_item(words, "system=" + *selection.system, ",");
  for (const sim::Override& set : selection.overrides) {
    // It changes only the timeline, so the same saved failures apply.
    if (set.path == "around") continue;
    append_item(words, set.path + "=" + set.value, ",");
  }
  words += replaced(replaced(selection.maelstrom_flags, " --", ","), " ", "=");
  if (words.empty()) return folder;
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.=,+";
  constexpr std::size_t kLongest = 80;
  std::string name = words.substr(0, kLongest);
  for (char& c : name) {
    if (kPlain.find(c) == std::string_view::npos) c = '-';
  }
  if (name != words) name += fmt::format("-{:08x}", hash64(words) >> 32U);
  return folder + "/" + name;
}

}  // namespace rejoin::app
