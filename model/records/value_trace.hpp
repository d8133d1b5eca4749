// Where the written values were seen in the messages and files of a system. sim/run/causes/values
// records it, and draws conclusions from it.
//
// Invariants:
// 1. Every event was observed. A missing event proves nothing by itself, because a system may
//    compress or encrypt some of its bytes.
// 2. Each list is in the order of the run, except that a `dropped` event is found at the next start
//    of its node, and has the time of the power loss.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/fields.hpp"
#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/records/interference.hpp"
#include "model/run_record.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

struct ValueEvent {
  enum class Kind : std::uint8_t {
    sent,      // `host` sent it to `peer`.
    lost,      // A message with it from `host` to `peer` did not arrive. TCP may send it again.
    received,  // All of it reached `host` from `peer`, which may be a client.
    written,   // `host` wrote it to a file.
    synced,    // It became durable in that file.
    dropped,   // A file had it when the power failed, and none had it at the next start.
    removed,   // `host` removed, replaced or emptied the last file in which it was seen.
    found,     // A file had it when `host` started.
  };
  using Loss = std::optional<sim::DropReason>;  // It is none if the message was corrupted.

  Kind kind{};
  RequestId write{};  // The write whose value was seen.
  MonotonicTime at{};
  std::uint64_t event = 0;
  Address host{};
  Address peer{};
  // If this is false, the bytes may also belong to another value, as those of client-1/1 do to
  // client-1/12. Such an event supports no statement, but it rules out the opposite one.
  bool is_certain = true;
  // The path of a file, or the name of a message or of the request that it answers. May be empty.
  std::string place{};
  bool is_reply = false;
  std::uint64_t size_bytes = 0;  // of the value, in the encoding of a message
  MonotonicTime sent_at{};       // of a value that was received or lost
  // The client's try, if the message is known to be the one by which the write's coordinator asks a
  // replica to store it. Repairs, hints and logs have none.
  std::optional<std::uint32_t> attempt{};
  bool is_to_twin = false;  // The message goes to a second process that runs as its receiver.
  Loss loss{};              // of a value that was lost
  std::string step{};       // whose fault lost the message, if that is known
};

// Returns a clause such as `node-1 sends client-1/7 to node-2 (POST /put)`.
[[nodiscard]] std::string to_text(const ValueEvent& event);

// One message with a value, and what became of it. It may be both lost and received, if TCP has
// sent it again or the network has duplicated it.
struct ValueHop {
  const ValueEvent* sent = nullptr;
  const ValueEvent* received = nullptr;  // the first time, if at all
  const ValueEvent* lost = nullptr;      // likewise

  // Returns the event that has decided its fate, or null.
  [[nodiscard]] const ValueEvent* end() const { return received != nullptr ? received : lost; }
};

// The last time and the last event of a run that count.
struct TraceEnd {
  MonotonicTime at = kForever;
  std::uint64_t event = UINT64_MAX;
};

// Returns the messages that certainly carried the write, in the order in which they were sent. They
// point into `events`.
[[nodiscard]] std::vector<ValueHop> hops_of(const std::vector<ValueEvent>& events, RequestId write,
                                            TraceEnd until = {});

// A node's answer to a read of its own copy of a key.
struct CopyAnswer {
  enum class Kind : std::uint8_t { value, not_found, not_owner, no_answer, down };

  Kind kind = Kind::down;
  RequestId write{};    // of the value; none if no client wrote it
  std::string quote{};  // why there is no answer, if the node said so

  friend bool operator==(const CopyAnswer&, const CopyAnswer&) = default;
  REJOIN_FIELDS(kind, write, quote)
};

// All direct reads of one key at one node gave this answer, from the first time until the second.
struct ObservedCopy {
  NodeId node;
  CopyAnswer answer{};
  MonotonicTime from{};
  MonotonicTime until{};

  REJOIN_FIELDS(node, answer, from, until)
};

struct ValueTrace {
  std::vector<ValueEvent> events{};
  TreeMap<Key, std::vector<ObservedCopy>> copies{};
  std::vector<LogLine> log{};  // RunRecord::log has only the last lines.
  bool is_complete = true;     // The events did not reach their bound.
  bool has_files = false;      // Some node wrote to a file.
  // The system reports its stores and repairs itself, so its files, copies and log were left out.
  bool has_only_messages = false;
};

}  // namespace rejoin
