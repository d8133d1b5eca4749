// The services and messages of a gRPC server, on libprotobuf, and their canonical JSON mapping.
//
// Invariant: equal JSON gives equal bytes and the reverse, in every process, also for maps.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

namespace rejoin::sim::wire {

struct ProtoField {
  enum class Kind : std::uint8_t { bytes, string, other };
  std::string pointer{};  // with the names of the .proto file, as `decode` writes them
  Kind kind{};
};

// A unary method. It lives as long as its ProtoTypes. Errors are clauses.
class ProtoMethod {
 public:
  ProtoMethod() = default;
  virtual ~ProtoMethod() = default;
  ProtoMethod(const ProtoMethod&) = delete;
  ProtoMethod& operator=(const ProtoMethod&) = delete;

  // `etcdserverpb.KV/Put`
  [[nodiscard]] virtual const std::string& name() const = 0;
  // The request. An unknown field is an error.
  [[nodiscard]] virtual tl::expected<std::string, std::string> encode(
      std::string_view json) const = 0;
  // The response, with the names of the .proto file, and with scalars that have default values.
  [[nodiscard]] virtual tl::expected<std::string, std::string> decode(
      std::string_view message) const = 0;
  // The field at a JSON pointer such as `/kvs/0/modRevision`, which may use either kind of name.
  // The error names the fields that exist where the pointer goes wrong.
  [[nodiscard]] virtual tl::expected<ProtoField, std::string> request_field(
      std::string_view pointer) const = 0;
  [[nodiscard]] virtual tl::expected<ProtoField, std::string> response_field(
      std::string_view pointer) const = 0;
};

class ProtoTypes {
 public:
  using Made = tl::expected<std::shared_ptr<const ProtoTypes>, std::string>;
  // Each path is a .proto file, or a directory in which imports are looked for. They are also
  // looked for in the directory of each file and its ancestors. The error is a sentence, with the
  // file, line and column if it has them.
  [[nodiscard]] static Made from_files(const std::vector<std::string>& paths);

  ProtoTypes() = default;
  virtual ~ProtoTypes() = default;
  ProtoTypes(const ProtoTypes&) = delete;
  ProtoTypes& operator=(const ProtoTypes&) = delete;

  // By `package.Service/Method`. The error is a clause that names the methods which exist, or says
  // that this one is a stream.
  [[nodiscard]] virtual tl::expected<const ProtoMethod*, std::string> method(
      std::string_view name) const = 0;
  // All unary methods as JSON, in the order of their declarations:
  //   [{"method": "kv.Store/Put", "request": {"key": "bytes", "tags": ["string"], "options": {
  //     "ttl": "int64"}}, "response": {...}}]
  // Messages are cut off as "message" at a depth of four. Enums are "enum", and maps are "map".
  [[nodiscard]] virtual std::string describe() const = 0;
  // The contents of the files that were read, by their paths. Empty for reflection.
  [[nodiscard]] virtual std::vector<std::pair<std::string, std::string>> sources() const = 0;
};

}  // namespace rejoin::sim::wire
