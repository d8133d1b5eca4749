// How an unmodified program is installed and observed on its machine, besides its command.
// All commands and files may have placeholders (command_words.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/ids.hpp"
#include "model/requests.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// The name of the process that `program: COMMAND` starts.
inline constexpr std::string_view kMainProcess = "main";

// One of the two is set.
struct ConfigFile {
  std::string source{};  // the path of a template, relative to the system's `folder`
  std::string text{};
  friend bool operator==(const ConfigFile&, const ConfigFile&) = default;
};

// At most one of `request` and `logged` is set. Patterns: model/text/pattern.hpp.
struct LeaderProbe {
  RequestSpec request{};
  std::string matches{};  // what its reply must have, besides succeeding
  Duration every = 1s;
  std::string logged{};
  std::string until{};  // the line that ends it; empty: another node logs `logged`

  [[nodiscard]] bool empty() const { return request.empty() && logged.empty(); }
  friend bool operator==(const LeaderProbe&, const LeaderProbe&) = default;
};

// The state of another node that a first start waits for.
struct StartCondition {
  enum class Kind : std::uint8_t { started, healthy, completed };
  Kind kind = Kind::started;
  Duration delay{};  // after that
  friend bool operator==(const StartCondition&, const StartCondition&) = default;
};

// The exits after which a process is started again.
enum class RestartPolicy : std::uint8_t { never, on_failure, always };

// The initial content of a volume, unless that is a file or a directory of the host.
inline constexpr std::string_view kEmptyVolume = "empty";
inline constexpr std::string_view kImageVolume = "image";

// The part of a deployment in which the nodes of one role may differ. Paths of the host are
// relative to the system's `folder`.
struct Container {
  std::string image{};
  std::string arguments{};
  std::string workdir{};
  std::vector<std::string> env_files{};
  std::string hostname{};
  std::vector<std::string> aliases{};
  TreeMap<std::string, ConfigFile> files{};     // by their path on the node
  TreeMap<std::string, std::string> mounts{};   // read-only paths of the host, likewise
  TreeMap<std::string, std::string> volumes{};  // what each starts with, likewise
  TreeMap<NodeId, StartCondition> start_after{};
  std::string healthy{};  // a command
  std::optional<RestartPolicy> restart{};
  friend bool operator==(const Container&, const Container&) = default;
};

// How one node differs from its role. Empty members make no difference.
struct NodeVariant {
  Container container{};
  std::string command{};
  std::string environment{};
  TreeMap<std::string, std::string> settings{};
  std::string address{};                          // IPv4, besides its usual one
  TreeMap<std::uint16_t, std::uint16_t> ports{};  // its own, by those that requests name
  friend bool operator==(const NodeVariant&, const NodeVariant&) = default;
};

struct Deployment {
  Container container{};
  TreeMap<std::string, std::string> processes{};  // commands, by name
  std::vector<std::string> first_start{};         // commands, once for each empty disk
  LeaderProbe leader{};
  std::string driver{};                     // the command of each client's machine
  std::string dotenv{};                     // the file with the values of {env:NAME}
  bool is_one_shot = false;                 // its program runs to its end once, before the timeline
  TreeMap<NodeId, NodeVariant> per_node{};  // of every node of the role, or empty
  friend bool operator==(const Deployment&, const Deployment&) = default;

  // Empty if the nodes do not differ.
  [[nodiscard]] const NodeVariant& variant_of(NodeId node) const;
  // That of the role, with the node's own. Maps and lists are merged, and texts are replaced.
  [[nodiscard]] Container container_of(NodeId node) const;
  // The port on which the node serves the requests for `port`.
  [[nodiscard]] std::uint16_t port_on(NodeId node, std::uint16_t port) const;
};

}  // namespace rejoin
