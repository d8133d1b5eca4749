// A registered system on a machine of the kernel: its messages, timers and files, the requests of
// the built-in client, and what it shows turned into the facts that judges and tables know.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "model/env.hpp"
#include "model/facts.hpp"
#include "model/options.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "protocols/client/client.hpp"
#include "protocols/client/messages.hpp"
#include "sim/hosting/attach/cluster_state.hpp"
#include "sim/system/requests.hpp"
#include "sim/system/values.hpp"

namespace rejoin::sim {

// SystemAnswer::redirect, by the request, its next attempt and the node that gets it. The text is
// kept beside the client's messages, whose format the built-in node shares.
using Redirects = TreeMap<std::tuple<RequestId, std::uint32_t, NodeId>, std::string>;

struct OwnReplicaOptions {
  SystemOptions system{};  // registered
  NodeId self{};
  std::vector<NodeAddress> nodes{};  // all of the cluster, in order
  std::uint64_t life = 0;            // of this node's process, counted
  // A second replica is told the same, and has to ask for the same.
  bool is_checked = false;
  // Lowered while a system that asks other processes is asked. May be null.
  bool* dispatching = nullptr;
  std::shared_ptr<Redirects> redirects = std::make_shared<Redirects>();  // shared by all nodes
  ClusterSlot* cluster = nullptr;  // likewise; it outlives the process
  // On the machine of a client: takes the answers, in place of the network.
  std::function<void(const ClientReply&)> answer{};
  bool has_client_machines = false;
};

class OwnProcess : public Process {
 public:
  // As if the request had come over the network.
  virtual void ask(const SystemRequest& request) = 0;
};

// The bytes that a system or a client has put into a message.
struct OpenedMessage {
  std::string data{};
  PacketInfo packet{};  // For a system without packets, `request` is the name of the message.
};

// The data of a corrupted message is empty.
[[nodiscard]] OpenedMessage open_message(ByteView frame);

// The search for values in these bytes needs a library that the core does not link, so it registers
// itself before main. A program without it finds no values of external systems.
using ValueSearch = std::unique_ptr<ValueReader> (*)(ValueLog& log);
bool register_value_search(ValueSearch search);

// One life of a process.
[[nodiscard]] std::unique_ptr<OwnProcess> make_own_replica(Env& env, Observer& observer,
                                                           OwnReplicaOptions options);

}  // namespace rejoin::sim
