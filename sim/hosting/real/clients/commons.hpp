// The knowledge about a cluster that the clients of all its nodes share during one run.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "model/ids.hpp"
#include "model/requests.hpp"
#include "sim/wire/proto_types.hpp"

namespace rejoin::sim::real {

struct ClientCommons {
  struct Bucket {
    bool exists = false;
    std::weak_ptr<void> creation{};  // It lives as long as a request to create it is open.
  };
  using OfRole = std::pair<std::string, std::string>;

  std::map<OfRole, ValueEncoding> encodings{};  // in which each request has returned values
  std::map<OfRole, std::shared_ptr<const wire::ProtoTypes>> types{};  // by port
  std::map<std::string, Bucket> buckets{};
  std::map<RequestId, std::size_t> write_order{};  // in which the writes were first sent
  std::size_t request_bytes = 0;                   // of all requests so far
  bool has_overlong_reply = false;
};

}  // namespace rejoin::sim::real
