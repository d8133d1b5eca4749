// Builds the links of a cause (model/records/cause.hpp).
#pragma once

#include <string>
#include <vector>

#include "model/options.hpp"
#include "model/records/link_kind.hpp"

namespace rejoin::sim {
class CausalLog;
}

namespace rejoin::sim::why {

using Kind = PlainKind;
using Links = std::vector<CauseLink>;  // A forest whose roots have the depth 0.

// Returns a link with the others below it.
[[nodiscard]] Links tree(CauseLink head, const Links& below = {}, const Links& more = {});
// Adds further roots.
void append(Links& links, const Links& more);
// Adds links below the last root, which must exist.
void append_below(Links& links, const Links& more);

[[nodiscard]] bool has_kind(const Links& links, LinkKind kind);
// Whether a link names a step that may be blamed.
[[nodiscard]] bool reaches_fault(const Links& links);

[[nodiscard]] inline Address host_of(NodeId node) {
  return Address(node.value);
}
[[nodiscard]] inline NodeId node_of(Address host) {
  return NodeId(host.value);
}
[[nodiscard]] std::vector<Address> hosts_of(const std::vector<NodeId>& nodes);
[[nodiscard]] CitedRequest cited(const Operation& operation);

// Returns the first link of a cause that follows this write.
[[nodiscard]] CauseLink opening(const Operation& write);

// Returns a parameter of the replication strategy. Its value is empty if there is no such one.
[[nodiscard]] CitedSetting replication_setting(const CausalLog& log, const std::string& name,
                                               std::vector<std::string> alternatives = {});
// Return a limit with larger values to try. The first takes a size, a duration or an integer.
[[nodiscard]] CitedSetting limit_setting(std::string path, const ParamValue& value);
[[nodiscard]] CitedSetting mechanism_limit(const NodeOptions& options, const std::string& mechanism,
                                           const std::string& name);
// Returns `sync`, which stands for the choice of repair mechanisms.
[[nodiscard]] CitedSetting sync_setting(const NodeOptions& options);

}  // namespace rejoin::sim::why
