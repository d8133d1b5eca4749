// How clients ask an unmodified program, and how they read its replies. One description serves
// plain operations, direct reads, probes and the functions of models, over every protocol.
//
// Not here: what the texts mean (sim/servers/clients/requests).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/tree_map.hpp"

namespace rejoin {

// Of a value on the wire. `automatic` recognizes a written value in base64 or as a JSON string.
enum class ValueEncoding : std::uint8_t { automatic, plain, base64, hex, json };

// At most one of `request` and `command` is set.
struct RequestSpec {
  std::string request{};                        // `GET :8080/kv/{key}`
  std::string command{};                        // `./client get {key}`
  std::string input{};                          // the standard input of `command`
  TreeMap<std::string, std::string> headers{};  // `none` removes a common one
  bool uses_tls = true;                         // if the system has `tls`
  std::string output{};                         // where the reply has its value
  ValueEncoding encoding = ValueEncoding::automatic;
  // Conditions, such as `404` or `/error != null`.
  std::vector<std::string> null_if{};
  std::vector<std::string> false_if{};
  std::vector<std::string> refused_if{};
  std::vector<std::string> unknown_if{};
  // At most one: a read that precedes this request. Without {}: clang would need the whole type.
  std::vector<RequestSpec> before;
  // Only in `before`: the placeholder for its output, and the value of that if the key is missing.
  std::string token{};
  std::optional<std::string> token_default{};
  bool is_custom = false;  // Only in `functions`: a `mix` defines the function, and no model.

  [[nodiscard]] bool empty() const { return request.empty() && command.empty(); }
  friend bool operator==(const RequestSpec&, const RequestSpec&) = default;
};

// Files are PEM, and relative to the system's `folder`.
struct TlsSettings {
  std::string ca{};
  std::string certificate{};  // of the clients
  std::string key{};          // empty: it is in the file of the certificate
  std::string name{};         // that servers must prove; empty: any name or address of the node
  bool verifies = true;
  friend bool operator==(const TlsSettings&, const TlsSettings&) = default;
};

struct S3Settings {
  std::string access_key{};
  std::string secret_key{};
  std::string region = "us-east-1";
  friend bool operator==(const S3Settings&, const S3Settings&) = default;
};

struct Requests {
  RequestSpec ready{};  // Its request may also be only a port, `:8080`.
  RequestSpec read{};
  RequestSpec direct_read{};
  RequestSpec write{};
  RequestSpec remove{};
  TreeMap<std::string, RequestSpec> functions{};  // by their names as written
  std::optional<TlsSettings> tls{};
  std::optional<S3Settings> s3{};
  std::vector<std::string> proto{};  // .proto files and import directories; empty: reflection
  friend bool operator==(const Requests&, const Requests&) = default;
};

}  // namespace rejoin
