// All requests of the system `program`, parsed and checked against each other.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/clients/requests/function_forms.hpp"
#include "sim/servers/clients/requests/request_form.hpp"

namespace rejoin::sim::real {

// A form is null if the scenario has no such request.
struct ScenarioForms {
  using Form = std::shared_ptr<const RequestForm>;

  TreeMap<OperationKind, Form> plain{};
  FunctionForms functions{};
  Form own_copy{};  // `direct-read` or else `read`, which also knows `not-owner`
  Form ready{};
  Form leader{};
  Form owners{};
  std::string owners_pointer{};  // as owners_in takes it; it may have {key}
  Form repaired{};
  Form leave{};
  std::uint16_t ready_port = 0;  // 0: there is no port to wait for

  // The error is a sentence.
  [[nodiscard]] static tl::expected<ScenarioForms, std::string> of(const SystemOptions& options,
                                                                   NodeId self = NodeId(1));
  // With the reads that precede some.
  [[nodiscard]] std::vector<const RequestForm*> all() const;
};

// The key of the request for a plain operation. Empty for other operations.
[[nodiscard]] std::string request_name(OperationKind kind);
// The settings that the requests share.
[[nodiscard]] std::vector<ParamSpec> request_params();

}  // namespace rejoin::sim::real
