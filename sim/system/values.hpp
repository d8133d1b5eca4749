// How a system says which written values its messages and stores carry. The run records the rest of
// a value's path in the same way for every system (sim/run/causes/values/hop_recorder.hpp).
//
// Invariants:
// 1. A reader only observes. It exists only while a run is traced, and follows one run.
// 2. A `received` or `lost` event of a ValueLog repeats a `sent` event that comes before it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/bytes.hpp"
#include "model/facts.hpp"
#include "model/records/value_trace.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/file_change.hpp"

namespace rejoin::sim {

class World;  // sim/invariants/world.hpp

// A message is sent, arrives or is lost. A node has its first address, even after it has moved.
struct MessageEvent {
  MonotonicTime at{};
  std::uint64_t event = 0;
  Address from{};
  Address to{};
  bool is_to_twin = false;
};

// The members are those of ValueEvent.
struct CarriedValue {
  RequestId write{};
  std::uint64_t size_bytes = 0;
  bool is_certain = true;
  std::optional<std::uint32_t> attempt{};
};

// The events of a trace that is being recorded. Each has a number, which counts from 0.
class ValueLog {
 public:
  // It gets each event as soon as that is certain.
  using Listener = std::function<void(const ValueEvent&)>;
  static constexpr std::size_t kEventsMax = 500'000;

  // With `forgets`, new events replace the oldest, which then count as withdrawn. Such a log only
  // serves its listener.
  enum class Overflow : std::uint8_t { stops, forgets };

  explicit ValueLog(Listener listener = {}, std::size_t events_max = kEventsMax,
                    Overflow overflow = Overflow::stops)
      : listener_(std::move(listener)), events_max_(events_max), overflow_(overflow) {}

  // Once it is full, no further message or file is examined.
  [[nodiscard]] bool is_full() const {
    return overflow_ == Overflow::stops && events_.size() >= events_max_;
  }
  // This includes the events that were withdrawn.
  [[nodiscard]] const std::vector<ValueEvent>& events() const { return events_; }
  [[nodiscard]] bool is_withdrawn(std::size_t event) const {
    return is_forgotten(event) || withdrawn_.contains(event);
  }
  // None if the event is forgotten.
  [[nodiscard]] RequestId write_of(std::size_t event) const {
    return is_forgotten(event) ? RequestId{} : events_[place_of(event)].write;
  }

  // These three return the number of the new event.
  std::size_t add(ValueEvent event);
  std::size_t add_sending(const MessageEvent& now, const CarriedValue& value,
                          const std::string& place, bool is_reply = false);
  std::size_t add_receipt(const MessageEvent& now, std::size_t sent);
  // A value that is sent once is lost at most once for each reason.
  void add_loss(const MessageEvent& now, std::size_t sent, ValueEvent::Loss loss,
                const std::string& step = {});

  // Later bytes have shown that an uncertain event is right, or that it is wrong.
  void confirm(std::size_t event);
  void withdraw(std::size_t event);

  // Returns the events that were not withdrawn, and leaves the log empty.
  [[nodiscard]] std::vector<ValueEvent> take();

 private:
  [[nodiscard]] ValueEvent sequel_to(std::size_t sent, const MessageEvent& now) const;
  [[nodiscard]] bool is_forgotten(std::size_t event) const {
    return event + events_.size() < added_;
  }
  [[nodiscard]] std::size_t place_of(std::size_t event) const { return event % events_.size(); }

  Listener listener_;
  std::size_t events_max_;
  Overflow overflow_;
  std::size_t added_ = 0;
  std::vector<ValueEvent> events_;
  TreeSet<std::size_t> withdrawn_;
  TreeSet<std::pair<std::size_t, ValueEvent::Loss>> losses_;
};

struct MessageValues {
  std::vector<CarriedValue> values{};  // They arrive with the message, or are lost with it.
  std::string name{};                  // of the message, for people; may be empty
  // For a segment of a stream, these are the `sent` events of which it has some bytes. They are
  // lost with it, but the reader adds them and their receipts to the log itself.
  std::vector<std::size_t> parts{};
};

// A system whose messages arrive whole overrides only values_in(). This class itself finds nothing.
class ValueReader {
 public:
  ValueReader() = default;
  ValueReader(const ValueReader&) = delete;
  ValueReader& operator=(const ValueReader&) = delete;
  virtual ~ValueReader() = default;

  // Called for every message when it is sent. Values on their way to a client are not recorded.
  [[nodiscard]] virtual MessageValues values_in(const MessageEvent& /*now*/, ByteView /*frame*/) {
    return {};
  }
  // A message has reached a running node.
  virtual void on_arrival(const MessageEvent& /*now*/, ByteView /*frame*/) {}

  // From these two, the reader adds the events of its stores to the log. `now` has the time and the
  // host. Files are shown only to the reader of a system that does not report its internals.
  virtual void on_fact(const ValueEvent& /*now*/, const Fact& /*fact*/) {}
  virtual void on_file(const ValueEvent& /*now*/, const FileChange& /*change*/) {}
  // An event of the log has become certain.
  virtual void on_certain(const ValueEvent& /*event*/) {}
};

// Whether an acknowledged write or delete has replaced the write. A repair that sends it is then
// needless, whatever its receiver has. A long run forgets such writes, so an unknown one counts.
[[nodiscard]] bool is_overwritten(const World& world, RequestId write);

}  // namespace rejoin::sim
