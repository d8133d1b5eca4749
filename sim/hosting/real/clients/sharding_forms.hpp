// The requests by which a program shows ownership and repairs, and is told to leave.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "sim/hosting/real/clients/request_forms.hpp"

namespace rejoin::sim::real {

// A member is null if the scenario has no such request.
struct ShardingForms {
  std::unique_ptr<RequestForm> own_copy{};  // the direct read, which also knows `not-owner`
  std::unique_ptr<RequestForm> owners{};
  std::unique_ptr<RequestForm> repaired{};
  std::unique_ptr<RequestForm> leave{};

  // The requests may have the placeholders {node}, {number} and {address} of `self`. The error is
  // a sentence.
  [[nodiscard]] static tl::expected<ShardingForms, std::string> of(const SystemOptions& options,
                                                                   FormOptions shared, NodeId self);
};

// The nodes that a reply to `owners` names, in its order. `json` is the reply, or the reply as a
// JSON string. `pointer` may be empty. The error is a sentence.
[[nodiscard]] tl::expected<std::vector<NodeId>, std::string> owners_in(
    const std::string& json, const std::string& pointer, const std::vector<NodeId>& all,
    const std::map<std::string, NodeId>& other_names);

}  // namespace rejoin::sim::real
