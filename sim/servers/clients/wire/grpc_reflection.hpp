// Asks a gRPC server for its types (grpc.reflection.v1, or else v1alpha), one call at a time.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "sim/servers/clients/wire/grpc_connection.hpp"
#include "sim/servers/clients/wire/proto_types.hpp"

namespace rejoin::sim::wire {

class GrpcReflection {
 public:
  GrpcReflection();
  ~GrpcReflection();
  GrpcReflection(const GrpcReflection&) = delete;
  GrpcReflection& operator=(const GrpcReflection&) = delete;

  struct Failure {
    std::string why;          // a clause
    bool is_lasting = false;  // The server offers no reflection, or its descriptors are not valid.
  };
  using Outcome = tl::expected<std::shared_ptr<const ProtoTypes>, Failure>;

  // Only its method and its message are set.
  [[nodiscard]] GrpcCall next_call() const;
  // Takes the result of that call. None: another call is needed.
  [[nodiscard]] std::optional<Outcome> on_result(const GrpcResult& result);

 private:
  struct Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace rejoin::sim::wire
