// The base of the invariants for plain steps on counters and sets. It collects their operations,
// and has the model's checker check them.
//
// Models know no consistency levels. So the reads of each level are checked separately, and an
// update that they are allowed to miss is passed on with an unknown outcome.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/plain_history.hpp"

namespace rejoin::sim {

class MergedReads : public Invariant {
 public:
  // It checks the keys that have had an operation of the kind `update`.
  MergedReads(std::string_view model, OperationKind update, const Params& params);

  void after(const FactEvent& event, const World& world) final;
  void at_end(const World& world, MonotonicTime at, std::uint64_t event) final;

  [[nodiscard]] static ParamSpec reads_param();

 private:
  struct Entry : ObservedOperation {
    std::uint64_t event = 0;  // of its return
    std::string_view role{};  // of its server at that time
  };

  // None if the model has no such operation.
  [[nodiscard]] virtual std::optional<history::MicroOp> micro_op_of(
      const Operation& operation) const = 0;
  // None if the read may miss any update.
  [[nodiscard]] std::optional<Consistency> level_of(const Operation& read) const;
  [[nodiscard]] std::vector<Violation> check(const std::vector<Entry>& entries,
                                             std::optional<Consistency> level, const World& world);

  std::string_view model_;
  OperationKind update_;
  std::string step_;
  TreeMap<Key, std::vector<Entry>> keys_;
  TreeMap<RequestId, std::size_t> open_;  // positions among the entries of their keys
};

}  // namespace rejoin::sim
