// Records when each value is sent, received and lost, for every kind of system. The system's
// ValueReader says which values a message carries, and the kernel what becomes of that message.
//
// Invariants:
// 1. A message that arrives is recognized by its bytes, and one that is lost by its tag.
// 2. Events name a node by its first address, also after it has moved, and so do those of its twin.
// 3. A loss names a step only if the kernel reported that step's effect for this very message.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/system/observer.hpp"
#include "sim/system/values.hpp"

namespace rejoin::sim {

class HopRecorder final : public RunObserver {
 public:
  struct Options {
    ValueLog::Listener listener{};
    std::function<bool(const CarriedValue&)> is_wanted{};  // If it is empty, all values are.
    std::size_t events_max = ValueLog::kEventsMax;
    ValueLog::Overflow overflow = ValueLog::Overflow::stops;
  };

  explicit HopRecorder(Options options) : options_(std::move(options)) {}

  // The log is that of the last run, and outlives it.
  [[nodiscard]] ValueLog& log() { return log_; }
  [[nodiscard]] const ValueLog& log() const { return log_; }
  // Only during a run.
  [[nodiscard]] ValueReader& reader() { return *reader_; }

  [[nodiscard]] FactSet interests() const override { return ~FactSet(); }
  [[nodiscard]] bool wants_trace() const override { return true; }
  [[nodiscard]] bool can_start_over() const override { return true; }

  void on_start(const RunView& run) override;
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;
  void on_event(const TraceEvent& event) override;
  void on_send(MonotonicTime at, std::uint64_t event, Address from, Address to, ByteView frame,
               const Tag& tag) override;
  void on_drop(MonotonicTime at, std::uint64_t event, Address from, Address to, const Tag& tag,
               DropReason reason) override;
  void on_mishap(MonotonicTime at, std::uint64_t event, Address from, Address to, const Tag& tag,
                 Mishap mishap) override;
  void on_interference(MonotonicTime at, const Interference& what) override;

 private:
  // A message with values that is under way.
  struct Carrier {
    Tag tag{};
    std::uint64_t hash = 0;   // of its frame
    std::uint64_t event = 0;  // in which it was sent
    std::vector<std::size_t> sent{};
    bool is_segment = false;
  };
  using Carriers = std::deque<Carrier>;
  using Link = std::pair<Address, Address>;
  struct Tracking {
    TreeMap<Link, Carriers> under_way{};
    TreeMap<Address, Address> first_addresses{};  // of the nodes that have moved, and of twins
    TreeSet<Address> twins{};
    TreeMap<EffectId, std::string> steps{};
    TreeMap<Link, std::pair<MonotonicTime, EffectId>> last_losses{};
  };

  [[nodiscard]] static Carriers::iterator find_tagged(Carriers& carriers, const Tag& tag,
                                                      std::uint64_t event);
  [[nodiscard]] MessageEvent message_event(MonotonicTime at, std::uint64_t event, Link link) const;

  Options options_;
  const RunView* run_ = nullptr;
  ValueLog log_;
  std::unique_ptr<ValueReader> reader_;
  Tracking tracking_;
};

}  // namespace rejoin::sim
