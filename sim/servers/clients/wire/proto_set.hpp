// The descriptors from which ProtoTypes are built, whether they come from files or from a server.
// Private to sim/servers/clients/wire.
#pragma once

#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/descriptor.pb.h>

#include <deque>

#include "sim/servers/clients/wire/proto_types.hpp"

namespace rejoin::sim::wire {

struct ProtoSet {
  static constexpr std::size_t kFilesMax = 1000;

  // Also keeps libprotobuf from writing to standard error, for the rest of the process.
  ProtoSet();

  // Such as google/protobuf/any.proto, which the library has.
  [[nodiscard]] static bool is_built_in(const std::string& name);
  [[nodiscard]] google::protobuf::FileDescriptorProto* find(std::string_view name);
  // An import that names none of the files is taken to mean one with the same base name. If there
  // is none, only the methods that need its types fail. The error is a clause.
  [[nodiscard]] ProtoTypes::Made build();

  std::deque<google::protobuf::FileDescriptorProto> files;
  google::protobuf::compiler::SourceLocationTable locations;
  std::vector<std::pair<std::string, std::string>> sources;
  // With reflection, the services that the server runs. Invalid files are then left out, unless
  // no service remains.
  std::optional<std::vector<std::string>> served;
};

}  // namespace rejoin::sim::wire
