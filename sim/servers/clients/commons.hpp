// The knowledge about a cluster that the clients of all its nodes share during one run.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "model/ids.hpp"
#include "model/requests.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/clients/wire/proto_types.hpp"

namespace rejoin::sim::real {

struct ClientCommons {
  struct Bucket {
    bool exists = false;
    std::weak_ptr<void> creation{};  // It lives as long as a request to create it is open.
  };
  using OfRole = std::pair<std::string, std::string>;

  TreeMap<OfRole, ValueEncoding> encodings{};  // in which each request has returned values
  TreeMap<OfRole, std::shared_ptr<const wire::ProtoTypes>> types{};  // by port
  TreeMap<std::string, Bucket> buckets{};
  TreeMap<RequestId, std::size_t> write_order{};  // in which the writes were first sent
  std::size_t request_bytes = 0;                  // of all requests so far
  bool has_overlong_reply = false;
};

}  // namespace rejoin::sim::real
