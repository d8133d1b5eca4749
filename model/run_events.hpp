// Run events: what pictures of a run need and a run record lacks: every message and fact, what each
// node and each replica held over time, and the messages that were never sent.
//
// Invariants:
// 1. Messages are in order of sending, facts in order of time; spans of a node, and of a replica,
//    follow each other without a gap from the first on.
// 2. An index counts from 0 into the list that its comment names.
// 3. What was left out is counted in `hidden`.
//
// Not here: violations, steps, operations and metrics, which a run record has.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/bytes.hpp"
#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/message.hpp"
#include "model/run_record.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// The text of a message or a fact. Most rows are never shown, so a row may keep only the encoding.
class EventText {
 public:
  using Decoder = std::string (*)(ByteView encoded);

  EventText() = default;
  explicit EventText(std::string text) : bytes_(std::move(text)) {}
  EventText(ByteView encoded, Decoder decoder)
      : bytes_(reinterpret_cast<const char*>(encoded.data()), encoded.size()), decoder_(decoder) {}

  // Decodes on every call.
  [[nodiscard]] std::string str() const {
    return decoder_ == nullptr ? bytes_ : decoder_(as_bytes(bytes_));
  }

 private:
  std::string bytes_;
  Decoder decoder_ = nullptr;
};

struct RunEvents {
  static constexpr std::uint32_t kNone = 0xffffffff;
  // The fate of a message that was still under way at the end of the run.
  static constexpr std::uint32_t kFateUnderWay = 1;

  struct Message {
    MonotonicTime sent{};
    std::optional<MonotonicTime> arrived;  // none: it never did
    std::uint32_t from = 0;                // of hosts, as is `to`
    std::uint32_t to = 0;
    std::uint32_t kind = 0;  // of kinds
    Purpose purpose{};
    std::uint32_t bytes = 0;       // of its frame
    std::uint32_t fate = 0;        // of fates
    std::uint32_t key = kNone;     // of keys
    std::uint64_t send_event = 0;  // the event of the sender in which it was sent
    std::uint64_t arrive_event = 0;
    EventText text{};
    std::uint64_t serial = 0;           // how many were sent before; kept when others are left out
    std::vector<RequestId> requests{};  // of clients, which its fields name
  };
  struct FactRow {
    MonotonicTime at{};
    std::uint64_t event = 0;
    std::uint32_t host = kNone;  // of hosts; none: the world
    std::uint32_t kind = 0;      // of fact_kinds
    EventText text{};
    std::uint32_t key = kNone;  // of keys
    bool routine = false;       // told by other lists, or again and again
    NodeId removed{};           // the member that this host removes as the leader
  };
  struct NodeSpan {
    MonotonicTime from{};
    MonotonicTime to{};
    NodeSnapshot what;
    bool claims = false;  // it serves as if all that it owns were repaired
  };
  enum class HeldCause : std::uint8_t { foreground, repair, collection, crash };
  // The contents of a copy, beyond the newest write in it.
  struct Contents {
    static constexpr std::size_t kOthersMax = 32;
    // The answer to a direct read, as shown_value writes it: one value, several siblings, or none
    // for NOT FOUND. It is absent if the system does not tell.
    std::optional<std::vector<Value>> values{};
    // The first of the siblings, or of the other parts of a merged value, and their full number.
    std::vector<RequestId> others{};
    std::size_t other_count = 0;
    friend bool operator==(const Contents&, const Contents&) = default;
  };
  struct Held {
    MonotonicTime from{};
    MonotonicTime to{};
    RequestId origin;  // none if nothing is held, or if no client wrote it
    bool deleted = false;
    HeldCause cause{};
    std::optional<MonotonicTime> durable_from;   // from when on a crash would have left it
    std::shared_ptr<const Contents> contents{};  // null if nothing is held
  };
  // A node has stored a write for an owner that did not take it, or has ended that hint.
  struct HintEvent {
    MonotonicTime at{};
    NodeId holder;
    NodeId owner;
    RequestId origin;
    std::optional<std::string> end{};  // `delivered`, or why it was given up
  };
  struct Store {
    PartitionId partition;
    TreeMap<NodeId, std::vector<Held>> replicas;
    std::vector<HintEvent> hints{};  // in order of time
  };
  // A read that was stale, whoever asked.
  struct StaleRead {
    RequestId missed;
    std::string why;  // empty if the cause is not known
  };
  // A message that was never sent, though a replica lacks what it would have brought.
  struct Ghost {
    MonotonicTime at{};
    std::uint32_t from = 0;  // of hosts
    std::uint32_t to = 0;
    std::uint32_t key = 0;  // of keys
    std::string says;
  };
  // A period in which a node believed that it led.
  struct Tenure {
    NodeId node;
    std::optional<PartitionId> partition;  // If there is none, the node led the cluster.
    std::uint64_t epoch = 0;               // A leader replaces those with a lower one.
    MonotonicTime from{};
    MonotonicTime to{};
  };
  // Pairs of a sender and a receiver, as indices of hosts, in ascending order.
  using Links = std::vector<std::pair<std::uint32_t, std::uint32_t>>;
  // A period in which exactly these links were cut.
  struct Cut {
    MonotonicTime from{};
    MonotonicTime to{};
    Links links;
  };
  struct Hidden {
    std::uint64_t messages = 0;
    std::uint64_t facts = 0;
    std::uint64_t spans = 0;  // of nodes: joined with others
    std::uint64_t ghosts = 0;
    std::uint64_t tenures = 0;
    std::uint64_t cuts = 0;
  };

  std::vector<std::string> hosts;  // nodes, then clients, then twins
  std::uint32_t nodes = 0;
  std::uint32_t clients = 0;
  std::vector<std::string> kinds;
  std::vector<std::string> fates;  // the first: delivered
  std::vector<std::string> keys;
  std::vector<std::string> fact_kinds;
  std::vector<Message> messages;
  std::vector<FactRow> facts;
  std::vector<std::vector<NodeSpan>> spans;  // by node
  TreeMap<Key, Store> stores;
  TreeMap<RequestId, StaleRead> stale_reads;
  std::vector<Ghost> ghosts;
  Hidden hidden;
  std::vector<Tenure> tenures;                             // in the order in which they began
  std::vector<Cut> cuts;                                   // in order of time
  TreeSet<std::pair<NodeId, MonotonicTime>> power_losses;  // the crashes of whole machines
};

// Returns a value as pages and pictures show it: whole, unless it is long.
[[nodiscard]] std::string shown_value(const Value& value);

struct EventLimits {
  std::size_t messages = 0;
  std::size_t facts = 0;
};
// Indices of messages and of facts, in ascending order.
struct EventSelection {
  std::vector<std::uint32_t> messages;
  std::vector<std::uint32_t> facts;
};
// Selects as many rows as the limits allow. Routine rows are left out first, and among rows of one
// class those that are farthest from any of `marks` (faults, steps, violations; in order of time).
[[nodiscard]] EventSelection most_relevant(const RunEvents& events, const EventLimits& limits,
                                           const std::vector<MonotonicTime>& marks);
// Removes the rows that most_relevant does not select, and counts them in `hidden`.
void thin(RunEvents& events, const EventLimits& limits, const std::vector<MonotonicTime>& marks);

// Joins spans of a node that begin in one stretch of time, of which there are `most` in all, and
// differ in numbers alone; what is joined has the numbers of the worst of them, and what differs in
// more stays. The last one is left as it is. How many have gone.
std::uint64_t join(std::vector<RunEvents::NodeSpan>& spans, std::size_t most);

// To the nearest of them; the largest number when there is none. In nanoseconds.
[[nodiscard]] std::int64_t distance_to(const std::vector<MonotonicTime>& marks, MonotonicTime at);

}  // namespace rejoin
