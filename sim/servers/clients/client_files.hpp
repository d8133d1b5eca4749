// The files of `tls` and `proto`, which the clients read from the host.
#pragma once

#include <memory>
#include <string>
#include <tl/expected.hpp>

#include "model/options.hpp"
#include "sim/servers/clients/wire/proto_types.hpp"
#include "sim/servers/clients/wire/tls.hpp"

namespace rejoin::sim::real {

// For the requests to that node. The errors of both are sentences that start with the key.
[[nodiscard]] tl::expected<std::shared_ptr<const wire::TlsContext>, std::string> load_tls(
    const SystemOptions& options, NodeId node);
[[nodiscard]] wire::ProtoTypes::Made load_proto(const SystemOptions& options);

}  // namespace rejoin::sim::real
