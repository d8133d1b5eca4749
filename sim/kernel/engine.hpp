// What the hosts and the kernel share: the clock, the queue and the records of its events, timers,
// the network, the digest and whoever listens.
//
// Invariants:
// 1. A queue entry names its record by slot. It is stale when the record's own sequence differs
//    (the timer was moved earlier, or is gone); stale entries are skipped where they surface, and
//    swept when they outnumber the others.
// 2. A timer has one entry that counts. Arming it for later only writes the deadline and reserves
//    a sequence; the entry is pushed again, with that sequence, when it surfaces.
// 3. Structural changes (crash, halt) asked for while a process or a listener is on the stack
//    wait until it has returned: see `busy`, and Stop in host.hpp.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/flat_map.hpp"
#include "sim/kernel/chain.hpp"
#include "sim/kernel/event_queue.hpp"
#include "sim/kernel/kernel.hpp"
#include "sim/kernel/network/carrier.hpp"
#include "sim/kernel/network/network.hpp"
#include "sim/kernel/slot_pool.hpp"

namespace rejoin::sim {

// An event that will be dispatched, apart from timers.
struct EventHead {
  EventKind kind{};
  Purpose purpose{};        // deliver
  MessageKind message{};    // deliver
  Address host{};           // to whom; none for control
  Address from{};           // deliver
  std::uint32_t aux = 0;    // deliver: attempt; io: file
  std::uint64_t life = 0;   // io, start: of the host, for which it counts; turn: which, or 0 for
                            // held messages; deliver: stream << 32 | number; network: ticket
  std::uint64_t id = 0;     // deliver: identity; io: token; control: id; network: link
  std::uint32_t round = 0;  // deliver: see Parcel
  Refusal refusal{};        // deliver
  bool turn = false;        // what waits longest at the host is to be handled; see Host
};
struct EventRecord : EventHead {
  Bytes frame{};  // deliver; of other kinds, whatever was there before
};

// What its sender said of a message.
[[nodiscard]] inline Tag tag_of(const EventRecord& record) {
  return {.kind = record.message,
          .purpose = record.purpose,
          .identity = record.id,
          .attempt = record.aux,
          .refusal = record.refusal};
}

// When a timer is due: in true time, and as the clock of its host shows it.
struct Deadline {
  MonotonicTime due{};
  MonotonicTime shown{};
};

// Armed without an entry in the queue: it is due, and waits for its host to handle it.
struct TimerRecord {
  TimerId id;
  Address host;
  bool armed = false;
  FlatMap<std::uint32_t>* table = nullptr;  // of its host, which has it by id
  std::int64_t queued_at_ns = 0;            // where its entry is
  std::uint64_t queued_sequence = 0;        // of its entry; 0: none
  std::int64_t deadline_ns = 0;
  MonotonicTime shown{};       // the deadline on its host's clock
  std::uint64_t order = 0;     // reserved by the last arm
  std::uint64_t sequence = 0;  // likewise
};

// The timers of one host: TimerId to slot.
using TimerTable = FlatMap<std::uint32_t>;

// Raises a flag that may be absent until it goes out of scope, however that comes about.
class Raised {
 public:
  explicit Raised(bool* flag) : flag_(flag) {
    if (flag_ != nullptr) before_ = std::exchange(*flag_, true);
  }
  ~Raised() {
    if (flag_ != nullptr) *flag_ = before_;
  }
  Raised(const Raised&) = delete;
  Raised& operator=(const Raised&) = delete;

 private:
  bool* flag_;
  bool before_ = false;
};

struct Engine final : Carrier {
  Engine(const KernelOptions& with, KernelListener& listening_to, TraceSink* shown_to)
      : options(with),
        listener(listening_to),
        trace(shown_to),
        network(with.network, with.topology, with.seed, *this) {
    effect_counts.show_to(trace, now);
  }

  // ---- Events ----
  [[nodiscard]] std::uint64_t order_of(EventKind kind, Address host, std::uint64_t what,
                                       std::uint64_t attempt) const;
  // Returns its record, for the frame of a message.
  EventRecord& schedule(MonotonicTime at, std::uint64_t order, const EventHead& head);
  // Moves the events to which `subject_of` gives a subject, but to no time before now. It passes
  // over the whole queue, so it is only for the end of a fault.
  void retime(const std::function<std::optional<std::uint64_t>(const EventHead&)>& subject_of,
              const Retimer& retimer);
  // Of an event that is over. Its frame stays for the next, unless that is much memory to keep.
  void release(std::uint32_t slot) {
    constexpr std::size_t kKeptBytesMax = 2048;
    if (records[slot].frame.capacity() > kKeptBytesMax) records[slot].frame = Bytes();
    records.release(slot);
  }
  // Counts the event, folds it and shows it to the trace.
  REJOIN_INLINE void begin_event(const TraceEvent& event) {
    ++events;
    chain.fold({.at = event.at,
                .kind = static_cast<std::uint8_t>(event.kind),
                .detail = event.message.value,
                .host = event.host.value,
                .peer = event.from.value,
                .id = event.id},
               event.payload);
    if (trace == nullptr) return;
    trace->on_event({.at = event.at,
                     .event = events,
                     .kind = event.kind,
                     .host = event.host,
                     .from = event.from,
                     .id = event.id,
                     .message = event.message,
                     .payload = event.payload,
                     .chain = chain.digest()});
  }
  void publish(const FactSource& source, const Fact& fact);
  void send(Address from, Address to, Transport transport, ByteView frame, const Tag& tag);
  [[nodiscard]] MessageWeight weight_of(ByteView frame, const Tag& tag) const;
  void count_zones(Address from, Address to, Purpose purpose, std::uint64_t bytes);
  void drop(Address from, Address to, const Tag& tag, DropReason reason);
  // Its machine is on, and no process listens there: whoever wants to know is told.
  void refuse(const EventRecord& record);
  // Of what was carried to now: whether its process is to handle it. `up`: there is a process.
  [[nodiscard]] bool arrives(EventRecord& record, bool up) {
    const auto stream = static_cast<std::uint32_t>(record.life >> 32U);
    const auto number = static_cast<std::uint32_t>(record.life);
    return (up && network.arrives_direct(stream, number)) || arrives_judged(record, up);
  }

  // ---- Carrier ----
  [[nodiscard]] MonotonicTime time() const override { return now; }
  [[nodiscard]] EffectId next_effect() override { return EffectId(++last_effect); }
  [[nodiscard]] EffectCounts& counts() override { return effect_counts; }
  void carry(MonotonicTime at, Parcel&& parcel) override;
  void retime(const Retimer& retimer) override;
  void wake(MonotonicTime at, std::uint64_t link, std::uint64_t ticket) override;
  void lose(const Parcel& parcel, DropReason reason) override;
  void note(const Parcel& parcel, Mishap mishap) override;

  // ---- Timers ----
  void arm(TimerTable& table, Address host, TimerId timer, Deadline deadline);
  void arm(TimerTable& table, Address host, TimerId timer, MonotonicTime deadline) {
    arm(table, host, timer, {.due = deadline, .shown = deadline});
  }
  void disarm(TimerTable& table, TimerId timer);
  // True when the timer of the front entry fires at that entry's time. When not, the entry was
  // disposed of: pushed again where it belongs now, or dropped.
  [[nodiscard]] bool timer_is_due(const QueueEntry& front);
  // After it fired and its process has been told: forgotten, unless it was armed again.
  void finish_timer(const TimerTable& table, TimerId timer);
  void drop_timers(TimerTable& table);
  // The timer has come due and its entry was taken, but its host handles it later.
  void defer_timer(std::uint32_t slot);
  // The slot of a deferred timer, unless it was disarmed or moved since.
  [[nodiscard]] std::optional<std::uint32_t> deferred_timer(const TimerTable& table, TimerId timer,
                                                            std::uint64_t armed_as);
  // The host's clock has changed its pace: every pending timer is due when `due` says so of the
  // time that it waits for. In the order in which they were armed.
  void requeue_timers(TimerTable& table, Address host,
                      const std::function<MonotonicTime(MonotonicTime)>& due);

  [[nodiscard]] bool arrives_judged(EventRecord& record, bool up);
  // Pushes the timer's entry as it was last armed.
  void enqueue_timer(std::uint32_t slot);
  void sweep_timers();
  [[gnu::noinline]] void sweep_all_timers();
  [[gnu::noinline]] void forget_timer(std::uint32_t slot);

  [[nodiscard]] bool busy() const { return dispatching || listening != 0; }

  static constexpr std::uint32_t kTimerBit = 1U << 31U;

  const KernelOptions options;
  std::uint64_t weather_seed = options.seed;  // see FreshWeather
  KernelListener& listener;
  TraceSink* const trace;
  std::function<void(Address from, Address to, ByteView frame)> node_watcher;
  MonotonicTime now{};
  std::uint64_t events = 0;
  std::uint64_t sequence = 0;  // of the last entry that was scheduled
  LadderQueue queue;
  SlotPool<EventRecord> records;
  SlotPool<TimerRecord> timers;
  std::uint64_t dead = 0;  // entries of timers that will not fire
  EffectCounts effect_counts;
  Network network;
  Chain chain;
  Writer scratch;  // for what is folded next; kept for its memory
  Traffic traffic;
  std::uint64_t last_effect = 0;  // of every kind
  std::uint32_t listening = 0;    // on_fact calls on the stack
  bool told = false;              // the listener may have heard something; see Kernel::step_to_news
  bool dispatching = false;       // a process is on the stack
};

}  // namespace rejoin::sim
