// The observations on which `resources-are-bounded` decides. sim/run/observers/resource_watch.hpp
// makes them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/params.hpp"
#include "model/resource_counts.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

inline constexpr const char* kResourcesAreBounded = "resources-are-bounded";

struct ResourceLimits {
  // Params are complete.
  [[nodiscard]] static ResourceLimits of(const Params& params) {
    const auto limit = [&params](const char* name) {
      const auto value = params.get<std::int64_t>(name);
      return value == kAnyNumber ? std::nullopt : std::optional(value);
    };
    return {.max_growth = params.get<std::int64_t>("max_growth"),
            .released_within = params.get<Duration>("released_within"),
            .traffic_factor = limit("traffic_factor"),
            .traffic_floor = params.get<std::int64_t>("traffic_floor"),
            .resends_per_minute = limit("resends_per_minute")};
  }
  [[nodiscard]] bool limits_messages() const { return traffic_factor || resends_per_minute; }

  std::int64_t max_growth = 0;
  Duration released_within{};
  std::optional<std::int64_t> traffic_factor{};
  std::int64_t traffic_floor = 0;  // messages a second
  std::optional<std::int64_t> resends_per_minute{};
};

// The resources of the running nodes at one moment.
struct Census {
  struct Node {
    std::uint32_t starts = 0;  // Counts are comparable only if this is the same.
    ResourceCounts counts{};
  };
  MonotonicTime at{};
  TreeMap<NodeId, Node> nodes{};
};

struct PeerOutage {
  NodeId peer{};
  bool lost_power = false;
  Census before{};  // as the peer stopped, before any other node could notice
  Census after{};   // as it started again, or at the end of the run
  bool ends_idle = false;
};

// A time without requests, faults other than outages, starts, stops, and values that are new to
// their receivers.
struct IdleSpan {
  // Replies and retries of earlier work get this long, and values in that time are not counted.
  static constexpr Duration kAftermath = 3s;

  struct Second {
    std::int64_t messages = 0;  // including the attempts
    std::int64_t attempts = 0;  // to connect to a node that is down
  };
  struct Transfer {
    RequestId write{};
    NodeId from{};
    NodeId to{};
    friend auto operator<=>(const Transfer&, const Transfer&) = default;
  };
  struct Repeats {
    std::int64_t count = 0;
    MonotonicTime first{};
    MonotonicTime last{};
  };

  MonotonicTime began{};
  MonotonicTime ended{};
  std::vector<NodeId> down{};
  // By sender, for each second since `began`. Silent seconds at the end are missing.
  TreeMap<NodeId, std::vector<Second>> sent{};
  TreeMap<Transfer, Repeats> transfers{};  // only if no node is down
};

struct ResourceUsage {
  std::vector<PeerOutage> outages{};  // in the order of their beginnings
  Census last{};
  std::vector<IdleSpan> idle{};  // only if the file limits messages
  bool shows_values = false;     // Some value was recognized on its way between two nodes.
};

// A longer run, which repeats the suspected cause of a leak for some rounds, and then rests.
struct SoakPlan {
  enum class Cause : std::uint8_t { restarts, outage };
  static constexpr std::size_t kRestCounts = 10;

  Cause cause{};
  NodeId peer{};
  bool loses_power = false;
  std::size_t rounds = 0;
  Duration down{};  // in each round. For an outage, the peer stays down between the rounds.
  Duration up{};    // after each start of the peer
  Duration rest{};
  // It gets the counts so far. The run ends as soon as it returns false.
  std::function<bool(const std::vector<Census>& counts)> goes_on{};
};

class ResourceEvidence {
 public:
  // Once, at the end of the run.
  [[nodiscard]] virtual const ResourceUsage& finish() = 0;
  // Returns a census before the first round, one after each round, and kRestCounts during the rest,
  // unless the run ends early. Only Invariant::at_end may call it.
  [[nodiscard]] virtual std::vector<Census> soak(const SoakPlan& plan) = 0;

 protected:
  ~ResourceEvidence() = default;
};

}  // namespace rejoin::sim
