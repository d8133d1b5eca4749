// Where the written values were seen in the messages and files of an external system.
// sim/explore/values records it, and sim/run/causes/values/write_path.hpp draws conclusions from
// it.
//
// Invariants:
// 1. Every event was observed. A missing event proves nothing by itself, because a system may
//    compress or encrypt some of its bytes.
// 2. Each list is in the order of the run, except that a `dropped` event is found at the next start
//    of its node, and has the time of the power loss.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "model/fields.hpp"
#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/run_record.hpp"
#include "model/time.hpp"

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
  enum class Loss : std::uint8_t { none, dropped, cut, receiver_down, reset };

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
  Loss loss = Loss::none;
  std::string step{};  // whose fault lost the message, if that is known
};

// Returns a clause such as `node-1 sends client-1/7 to node-2 (POST /put)`.
[[nodiscard]] std::string to_text(const ValueEvent& event);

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
  std::map<Key, std::vector<ObservedCopy>> copies{};
  std::vector<LogLine> log{};  // RunRecord::log has only the last lines.
  bool is_complete = true;     // The events did not reach their bound.
  bool has_files = false;      // Some node wrote to a file.
};

}  // namespace rejoin
