// Which client asks for what: the operations of a schedule's steps, with their request ids.
//
// Invariants:
// 1. A client's requests are numbered in the order in which it gets them, as at most once needs it
//    (Session of the protocols: what comes after a later one is a late duplicate). So ids depend on
//    the order in which steps fire, on their operations, and on nothing else.
// 2. What an operation of a workload is, and when it begins, is drawn by (seed, label of the step,
//    client, number). One that was left out (Workload::keep) still takes its time, and its id: no
//    other is moved, but for those of a client that was busy with it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "protocols/client/client.hpp"
#include "sim/run/timeline/model_load.hpp"
#include "sim/run/timeline/zipf.hpp"

namespace rejoin::sim {

class KeySample;  // sim/system/running_system.hpp

// The operations of one workload: what they are and when they begin, in the order of each client.
class Load {
 public:
  // Its arguments outlive it. `fired`: when the step does. `sample` is for a scaled run.
  Load(std::uint64_t seed, const Step& step, const action::Workload& workload, MonotonicTime fired,
       const KeySample* sample = nullptr);

  // When the next operation of the client begins, and its number. None: it was the last.
  struct Next {
    std::uint64_t number = 0;  // from 1
    MonotonicTime at{};
    bool kept = false;
  };
  // `ended`: when the one before has (of a closed loop; of the first one, when the step fired).
  [[nodiscard]] std::optional<Next> next(ClientId client, MonotonicTime ended);
  [[nodiscard]] bool is_open() const { return workload_.rate_per_hour != 0; }
  [[nodiscard]] std::uint32_t clients() const { return workload_.clients; }
  [[nodiscard]] const std::string& label() const { return step_.label; }
  // For the generator of a model.
  [[nodiscard]] history::Turn turn(ClientId client, std::uint64_t number) const;
  // Of a workload without a model: all but its id, level and pause.
  [[nodiscard]] OperationRequest request(ClientId client, std::uint64_t number) const;

 private:
  struct Progress {
    std::uint64_t number = 0;  // of the last one
    MonotonicTime at{};        // when it began; of an open loop, whatever its client did
  };

  [[nodiscard]] std::uint64_t draw_of(ClientId client, std::uint64_t number,
                                      std::uint64_t what) const;
  [[nodiscard]] MonotonicTime begins(ClientId client, const Progress& before,
                                     MonotonicTime ended) const;
  [[nodiscard]] bool keeps(ClientId client, std::uint64_t number) const;
  // Also returns where `random` lies within the share of that kind, as a new random number.
  [[nodiscard]] std::pair<OperationKind, std::uint64_t> kind_of(std::uint64_t random) const;
  [[nodiscard]] std::pair<OperationKind, std::size_t> choose(ClientId client,
                                                             std::uint64_t number) const;
  [[nodiscard]] std::size_t key_of(std::uint64_t random, std::uint64_t within) const;

  std::uint64_t seed_;
  const Step& step_;
  const action::Workload& workload_;
  MonotonicTime fired_;
  std::uint64_t label_;  // hashed
  const KeySample* sample_;
  std::optional<Zipf> zipf_;
  TreeMap<ClientId, Progress> clients_;
};

// What there is to leave out of the step: every operation that is kept. Where only the run knows
// how many there are (a closed loop that lasts), as many as there can be.
[[nodiscard]] std::vector<action::Workload::Range> operations_of(std::uint64_t seed,
                                                                 const Step& step,
                                                                 const action::Workload& workload);

// More than these no workload has, as far as its own numbers say (operations_of).
inline constexpr std::uint64_t kOperationsMax = 1'000'000;  // with a model
inline constexpr std::uint64_t kStreamedOperationsMax = 1'000'000'000;
inline constexpr std::uint64_t kValueBytesMax = 16ULL << 20U;
inline constexpr std::uint64_t kRatePerHourMax = 3'600'000'000;  // 1000000/s
inline constexpr std::uint32_t kExponentMaxPpm = 10'000'000;

// A sentence when the numbers of a workload make none, whoever gave them.
[[nodiscard]] std::optional<std::string> problem_of(const action::Workload& workload);

class Workload {
 public:
  // `nodes`: those that serve clients. `has_driver`: a driver is told the levels that steps name.
  Workload(ClientOptions options, const std::vector<NodeId>& nodes, bool has_driver = false)
      : options_(std::move(options)),
        nodes_(nodes),
        takes_levels_(has_driver || options_.read != kUnstatedConsistency),
        models_(nodes) {}

  // For each client what it is to do for that step, which fires now.
  [[nodiscard]] TreeMap<ClientId, std::vector<OperationRequest>> begin(
      const Step& step, const action::Operate& operate, const Preload& preload = {});
  // What the client is to do now, as the operation of that number. None: it has finished a final
  // step. `absent`: the nodes that have not joined yet.
  [[nodiscard]] std::optional<OperationRequest> begin(const Load& load,
                                                      const action::Workload& workload,
                                                      ClientId client, std::uint64_t number,
                                                      const std::vector<NodeId>& absent);
  // An operation that was left out: its id is not given to another.
  void skip(const Load& load, const action::Workload& workload, ClientId client,
            std::uint64_t number, const std::vector<NodeId>& absent);
  void retry_final_operations(Duration within) { models_.retry_final_operations(within); }
  void observe(const Operation& ended) { models_.observe(ended); }

 private:
  [[nodiscard]] NodeId sticky_node(ClientId client, const std::vector<NodeId>& absent);
  [[nodiscard]] RequestId next_id(ClientId client, OperationKind kind);

  const ClientOptions options_;
  const std::vector<NodeId> nodes_;
  const bool takes_levels_;
  ModelLoad models_;
  TreeMap<ClientId, std::uint64_t> last_n_;
  TreeMap<ClientId, NodeId> sticky_nodes_;
};

}  // namespace rejoin::sim
