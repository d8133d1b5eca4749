// What clients did and saw, recorded at the client.
//
// Invariants:
// 1. Every value written is unique, so a value that is read names the write it came from.
// 2. An operation that timed out has no return: it may take effect at any later time, or never.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/fields.hpp"
#include "model/ids.hpp"
#include "model/record.hpp"
#include "model/time.hpp"

namespace rejoin {

enum class OperationKind : std::uint8_t {
  write,
  remove,
  read,
  configure,  // a setting of the cluster, not a key
  increment,  // of a counter, by a number
  add,        // an element to a set
  discard,    // an element from a set, as far as it was seen there
  // Micro-operations of a workload with a model. The key names the model, and the value is JSON,
  // such as [["append",1,5],["read",1,null]]. The answer has one output for each: [null,[5]].
  transaction,
};
inline constexpr OperationKind kLastOperationKind = OperationKind::transaction;
[[nodiscard]] std::string_view to_name(OperationKind kind);
// Makes a version of Operation::key.
[[nodiscard]] constexpr bool changes_key(OperationKind kind) {
  return kind != OperationKind::read && kind != OperationKind::configure &&
         kind != OperationKind::transaction;
}

// How many replicas must answer before the client does: any one, a majority of the copies
// asked for, each of them, or so many (R and W of Dynamo). A read at `one` asks one replica at a
// time. At every other level it asks all of them, so `first` is Dynamo's R = 1. `local_quorum` is a
// majority of the owners in the coordinator's top-level site.
enum class Consistency : std::uint8_t {
  one,
  quorum,
  all,
  two,
  three,
  four,
  five,
  first,
  local_quorum
};
inline constexpr Consistency kLastConsistency = Consistency::local_quorum;
// Of external systems and imported histories, which have no levels.
inline constexpr auto kUnstatedConsistency = static_cast<Consistency>(0xFF);
// In the order of their values.
inline constexpr std::array<std::string_view, 9> kConsistencyNames = {
    "one", "quorum", "all", "2", "3", "4", "5", "first", "local-quorum"};
// Of `copies` of a key, N of Dynamo. A number may be more than there are: nobody can answer then.
[[nodiscard]] std::uint32_t replicas_needed(Consistency level, std::uint32_t copies);
[[nodiscard]] std::string_view to_name(Consistency level);

enum class ResultKind : std::uint8_t {
  none,         // still open, or abandoned
  ok,           // a write or delete was acknowledged
  value,        // a read found this
  not_found,    // a read found nothing, or a tombstone
  unavailable,  // refused: too few replicas answered, or the node is fenced; reads only
};
[[nodiscard]] std::string_view to_name(ResultKind result);

struct Operation {
  RequestId id;
  OperationKind kind{};
  Key key;      // of a setting, for configure
  Value value;  // written, or found by a read; the number of an increment, an element of a set
  Consistency level{};
  // Direct: answered by `via` from its own store, whatever it holds. Else `via` coordinates (none:
  // the client chose).
  bool direct = false;
  NodeId via;
  std::string label;  // of the step that asked for it
  // Counts up when an operation of the client timed out: what came before and what comes after
  // are no longer one session (a Jepsen process is retired likewise).
  std::uint32_t session = 0;

  MonotonicTime invoked{};
  std::optional<MonotonicTime> returned;
  ResultKind result = ResultKind::none;
  // Of a read: the writes that it saw (several when siblings). A tombstone that was seen counts;
  // empty when the replica knew nothing of the key.
  std::vector<RequestId> observed;
  NodeId served_by;  // the node that answered, or coordinated
  // The version that a write overwrote knowingly (its causal context); empty when blind.
  std::vector<RequestId> context;
  // Of a read: what it found besides `value`, of writers who did not know of each other.
  // Of a transaction: the value of its answer, if it had one.
  std::vector<Value> others;
  // The client sent it more than once, so several replicas may have made a version of it. In no
  // digest, because it follows from the messages.
  bool is_retried = false;

  REJOIN_FIELDS(id, kind, key, value, level, direct, via, label, session, invoked, returned, result,
                observed, served_by, context, others)
};

}  // namespace rejoin
