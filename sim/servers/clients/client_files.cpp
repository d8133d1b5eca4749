#include "sim/servers/clients/client_files.hpp"

#include <filesystem>
#include <tuple>

#include "model/command_words.hpp"
#include "sim/os/code_witness.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/host/machine_settings.hpp"
#include "sim/servers/host/supervisor/config_files.hpp"

namespace rejoin::sim::real {

namespace client_files {
namespace {

// An absolute path is one that the node sees, in its image or its mounts, or else on the host.
std::string on_host(const std::string& path, const SystemOptions& options) {
  if (!path.starts_with('/')) return text_param(options, "folder") + '/' + path;
  std::error_code error;
  const std::string own = host_path_of(path, options);
  return std::filesystem::exists(own, error) ? own : path;
}

}  // namespace
}  // namespace client_files

tl::expected<std::shared_ptr<const wire::TlsContext>, std::string> load_tls(
    const SystemOptions& options, NodeId node) {
  const TlsSettings& tls = *options.requests.tls;
  const std::vector<NodeId> nodes = {node};
  const PlaceholderScope scope{node, nodes, options};
  if (const auto name = fill_in(tls.name, scope); !name)
    return tl::unexpected("`tls.name`: " + name.error());
  wire::TlsCredentials credentials{.verifies = tls.verifies};
  for (const auto& [key, given, content] :
       {std::tuple("ca", tls.ca, &credentials.ca),
        std::tuple("cert", tls.certificate, &credentials.certificate),
        std::tuple("key", tls.key.empty() ? tls.certificate : tls.key, &credentials.key)}) {
    if (given.empty()) continue;
    const auto path = fill_in(given, scope);
    if (path) *content = os::read_or_empty(client_files::on_host(*path, options));
    if (!content->empty()) continue;
    return tl::unexpected(
        "`tls." + std::string(key) +
        "`: " + (path ? '`' + *path + "` is missing, empty or unreadable" : path.error()));
  }
  os::CodeWitness::note_text("the TLS library", wire::TlsContext::library_version());
  os::CodeWitness::note_text("the certificates of `tls`", credentials.ca + credentials.certificate);
  return wire::TlsContext::make(credentials).map_error([](const std::string& why) {
    return "`tls." + why.substr(1);
  });
}

wire::ProtoTypes::Made load_proto(const SystemOptions& options) {
  std::vector<std::string> paths;
  for (const std::string& each : options.requests.proto)
    paths.push_back(client_files::on_host(each, options));
  const auto types = wire::ProtoTypes::from_files(paths);
  if (!types) return tl::unexpected("`proto`: " + types.error());
  std::string sources;
  for (const auto& [path, text] : (*types)->sources()) sources += text;
  os::CodeWitness::note_text("the files of `proto`", sources);
  return types;
}

}  // namespace rejoin::sim::real
