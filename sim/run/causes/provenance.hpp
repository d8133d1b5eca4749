// The evidence from a replay of the built-in store: the reasons that the protocols give,
// and what each fault or setting did to messages, disks and hosts. Every list is in order of time.
// A host that has moved keeps its first address.
#pragma once

#include <span>
#include <tuple>

#include "model/tree_map.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class Provenance final : public RunObserver {
 public:
  struct Wait : fact::Waiting {
    MonotonicTime at{};
    NodeId node;
  };
  struct Act : Interference {
    MonotonicTime at{};
  };
  struct Message {
    MonotonicTime sent{};
    MonotonicTime ended = kForever;  // it was handled or dropped
    Address from;
    Address to;
    Purpose purpose{};
    std::uint64_t bytes = 0;
    RequestId request{};  // only between a client and a node
    bool is_success = false;
    bool is_misaddressed = false;
    bool is_dropped = false;
    bool has_overflowed = false;  // a full queue dropped it
  };
  struct Period {
    MonotonicTime from{};
    MonotonicTime until{};
  };

  // Unless `periods` is empty, messages, acts and the waits of requests are kept only within them.
  explicit Provenance(std::vector<Period> periods = {});

  // Return the messages that were sent in that time, and the acts that may have lasted into it.
  [[nodiscard]] std::span<const Message> sent_in(Period time) const;
  [[nodiscard]] std::span<const Act> acts_in(Period time) const;

  std::vector<Wait> waits;
  std::vector<Act> acts;
  std::vector<Message> messages;
  TreeMap<EffectId, std::string> steps;

  [[nodiscard]] bool wants_trace() const override { return true; }
  [[nodiscard]] FactSet audits() const override { return fact_set<fact::Waiting>(); }
  void on_start(const RunView& run) override { run_ = &run; }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;
  void on_interference(MonotonicTime at, const Interference& what) override;
  void on_send(MonotonicTime at, std::uint64_t event, Address from, Address to, ByteView frame,
               const Tag& tag) override;
  void on_event(const TraceEvent& event) override;
  void on_drop(MonotonicTime at, std::uint64_t event, Address from, Address to, const Tag& tag,
               DropReason reason) override;

 private:
  struct InFlight {
    std::size_t message = 0;
    std::uint64_t frame = 0;
    std::uint64_t identity = 0;
  };
  // Returns null if no such message is under way.
  Message* end(MonotonicTime at, std::vector<InFlight>& open, std::uint64_t InFlight::*by,
               std::uint64_t value);
  [[nodiscard]] Address host_at(Address address);

  [[nodiscard]] bool is_wanted(MonotonicTime now);

  const RunView* run_ = nullptr;
  std::vector<Period> periods_;  // that have yet to begin, with the next one last
  MonotonicTime wanted_until_;
  Duration longest_act_{};
  TreeMap<Address, Address> moved_;
  TreeMap<std::tuple<Address, Address, MessageKind>, std::vector<InFlight>> in_flight_;
};

}  // namespace rejoin::sim
