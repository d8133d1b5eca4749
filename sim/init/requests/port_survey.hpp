// Finds the protocol of each port, and asks the server to describe its interface.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/init/requests/api_operation.hpp"
#include "sim/init/trial_runs.hpp"

namespace rejoin::app {

// The setting `tls` for a server about which --set says nothing.
inline constexpr const char* kAnyCertificate = "{ verify: false }";

// A port may speak both HTTP and gRPC, and S3 is also HTTP.
struct PortLook {
  bool is_tls = false;
  bool is_http = false;
  bool is_s3 = false;
  bool is_grpc = false;
  bool is_redis = false;
  std::string tls_failure{};  // why no request got through its TLS, as a clause
  bool has_grpc_types = false;
  std::vector<std::string> grpc_methods{};
  std::vector<RequestChoices> described{};

  [[nodiscard]] bool is_known() const { return is_tls || is_http || is_grpc || is_redis; }
  // `TLS, gRPC`
  [[nodiscard]] std::string names() const;
};

using PortLooks = TreeMap<std::uint16_t, PortLook>;

// Usually takes one run.
[[nodiscard]] PortLooks detect_protocols(const TrialRuns& trials,
                                         const std::vector<std::uint16_t>& ports);
// Adds the descriptions that detection has not come across, in at most one run.
void ask_for_descriptions(const TrialRuns& trials, PortLooks& ports);

}  // namespace rejoin::app
