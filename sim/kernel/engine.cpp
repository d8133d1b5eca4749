#include "sim/kernel/engine.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/random.hpp"
#include "sim/kernel/traffic_log.hpp"

namespace rejoin::sim {
namespace {

// Below this many dead entries a sweep is not worth its fixed cost.
constexpr std::uint64_t kDeadMin = 1024;

// With room to spare: a heartbeat gets longer as its numbers do.
void copy_frame(ByteView frame, Bytes& into) {
  constexpr std::size_t kSpareBytes = 64;
  into.clear();
  if (frame.size() > into.capacity()) into.reserve(frame.size() + kSpareBytes);
  into.assign(frame.begin(), frame.end());
}

}  // namespace

// ---- Events --------------------------------------------------------------------------------

std::uint64_t Engine::order_of(EventKind kind, Address host, std::uint64_t what,
                               std::uint64_t attempt) const {
  if (options.fifo) return 0;
  return draw({.seed = weather_seed,
               .domain = Domain::event_order,
               .who = host.value,
               .what = mix(static_cast<std::uint64_t>(kind), what),
               .attempt = attempt});
}

EventRecord& Engine::schedule(MonotonicTime at, std::uint64_t order, const EventHead& head) {
  const std::uint32_t slot = records.acquire();
  EventRecord& record = records[slot];
  static_cast<EventHead&>(record) = head;
  queue.push({.at_ns = std::max(at, now).time_since_epoch().count(),
              .order = order,
              .sequence = ++sequence,
              .slot = slot});
  return record;
}

void Engine::retime(const std::function<std::optional<std::uint64_t>(const EventHead&)>& subject_of,
                    const Retimer& retimer) {
  std::vector<std::pair<std::uint64_t, QueueEntry>> chosen;
  for (const QueueEntry& entry : queue.take_all()) {
    const bool is_event = (entry.slot & kTimerBit) == 0 && !records[entry.slot].turn;
    const auto subject = is_event ? subject_of(records[entry.slot]) : std::nullopt;
    subject ? (void)chosen.emplace_back(*subject, entry) : queue.push(entry);
  }
  algo::stable_sort(chosen);
  std::vector<Scheduled> times;
  for (const auto& [subject, entry] : chosen) {
    times.push_back({.subject = subject, .at = MonotonicTime(Duration(entry.at_ns))});
  }
  retimer(times);
  for (std::size_t i = 0; i < chosen.size(); ++i) {
    chosen[i].second.at_ns = std::max(times[i].at, now).time_since_epoch().count();
    queue.push(chosen[i].second);
  }
}

void Engine::publish(const FactSource& source, const Fact& fact) {
  if (kAuditFacts.contains(fact.index())) return listener.on_fact(now, events, source, fact);
  scratch.clear();
  scratch.varint(source.incarnation.value);
  if (source.twin) scratch.varint(1);
  encode_fact(scratch, fact);
  if (!is_any<fact::InSyncChanged, fact::FullCopyBegun>(fact)) {
    chain.fold({.at = now,
                .kind = kChainFact,
                .host = source.node.value,
                .peer = source.client.value,
                .id = events},
               scratch.view());
  }
  if (trace != nullptr) trace->on_fact(now, events, source, fact);
  told = true;
  ++listening;
  const Raised raised(options.dispatching);
  listener.on_fact(now, events, source, fact);
  --listening;
}

MessageWeight Engine::weight_of(ByteView frame, const Tag& tag) const {
  if (!options.has_sized_values) return {.bytes = frame.size()};
  return options.weigh ? options.weigh(frame, tag) : MessageWeight{.bytes = full_size(frame)};
}

void Engine::send(Address from, Address to, Transport transport, ByteView frame, const Tag& tag) {
  const auto [bytes, extra_trips] = weight_of(frame, tag);
  if (from != to) {
    const auto purpose = static_cast<std::size_t>(tag.purpose);
    CHECK_THAT(purpose < kPurposeCount);
    ++traffic.messages;
    ++traffic.messages_by_purpose[purpose];
    traffic.bytes += bytes;
    traffic.bytes_by_purpose[purpose] += bytes;
    if (tag.purpose == Purpose::foreground && (is_client(from) || is_client(to)))
      traffic.client_bytes += bytes;
    if (!is_client(from) && !is_client(to)) {
      traffic.node_bytes += bytes;
      if (options.node_traffic != nullptr) options.node_traffic->add(now, bytes);
      if (node_watcher) node_watcher(from, to, frame);
    }
    if (tag.purpose == Purpose::repair) listener.on_repair_sent(from, to, frame, tag, bytes);
    if (!options.topology.sites.empty()) count_zones(from, to, tag.purpose, bytes);
  }
  if (trace != nullptr) trace->on_send(now, events, from, to, frame, tag);
  traffic.kinds[tag.kind.value % traffic.kinds.size()] = true;
  const Sending sending = sending_of(from, to, transport, tag, bytes);
  if (const auto direct = extra_trips == 0 ? network.send_direct(now, sending) : std::nullopt) {
    const std::uint64_t what = mix(sending.what, from.value);
    EventRecord& record =
        schedule(direct->arrival, order_of(EventKind::deliver, to, what, tag.attempt),
                 {.kind = EventKind::deliver});
    // One by one: copying a struct that was just written stalls the processor.
    record.purpose = tag.purpose;
    record.message = tag.kind;
    record.host = to;
    record.from = from;
    record.aux = tag.attempt;
    record.life = message_id(direct->stream, direct->number);
    record.id = tag.identity;
    record.refusal = tag.refusal;
    return copy_frame(frame, record.frame);
  }
  // The parcel borrows the buffer of the record that will carry it.
  const std::uint32_t slot = records.acquire();
  Parcel parcel{.from = from, .to = to, .tag = tag, .frame = std::move(records[slot].frame)};
  records.release(slot);
  parcel.omitted_bytes = bytes - frame.size();
  if (extra_trips != 0) parcel.trips = network.trips(sending, extra_trips);
  copy_frame(frame, parcel.frame);
  network.send(transport, std::move(parcel));
}

[[gnu::noinline]] void Engine::count_zones(Address from, Address to, Purpose purpose,
                                           std::uint64_t bytes) {
  const Topology::Zones zones = network.topology().zones_of(from, to);
  if (zones == Topology::Zones::unknown) return;
  auto& sums = zones == Topology::Zones::same ? traffic.same_zone_bytes : traffic.cross_zone_bytes;
  sums[static_cast<std::size_t>(purpose)] += bytes;
}

void Engine::drop(Address from, Address to, const Tag& tag, DropReason reason) {
  ++traffic.dropped;
  if (trace != nullptr) trace->on_drop(now, events, from, to, tag, reason);
}

// As the reset that answers a TCP connection to a port that is closed (RFC 9293, 3.5.2).
void Engine::refuse(const EventRecord& record) {
  if (record.refusal != Refusal::wanted || !network.reaches(record.from, record.host)) return;
  Tag tag = tag_of(record);
  tag.refusal = Refusal::given;
  send(record.host, record.from, Transport::datagram, {}, tag);
}

bool Engine::arrives_judged(EventRecord& record, bool up) {
  Parcel parcel{.from = record.from,
                .to = record.host,
                .tag = tag_of(record),
                .frame = std::move(record.frame),
                .stream = static_cast<std::uint32_t>(record.life >> 32U),
                .number = static_cast<std::uint32_t>(record.life),
                .round = record.round};
  if (options.has_sized_values)
    parcel.omitted_bytes = weight_of(parcel.frame, parcel.tag).bytes - parcel.frame.size();
  if (!network.arrive(parcel, up)) return false;
  record.frame = std::move(parcel.frame);
  return true;
}

// ---- Carrier -------------------------------------------------------------------------------

void Engine::carry(MonotonicTime at, Parcel&& parcel) {
  const Tag& tag = parcel.tag;
  const std::uint64_t what = mix(mix(tag.kind.value, tag.identity), parcel.from.value);
  schedule(at, order_of(EventKind::deliver, parcel.to, what, tag.attempt),
           {.kind = EventKind::deliver,
            .purpose = tag.purpose,
            .message = tag.kind,
            .host = parcel.to,
            .from = parcel.from,
            .aux = tag.attempt,
            .life = message_id(parcel.stream, parcel.number),
            .id = tag.identity,
            .round = parcel.round,
            .refusal = tag.refusal})
      .frame = std::move(parcel.frame);
}

void Engine::retime(const Retimer& retimer) {
  retime(
      [](const EventHead& event) {
        const bool has_id = event.kind == EventKind::deliver && event.life != 0;
        return has_id ? std::optional(event.life) : std::nullopt;
      },
      retimer);
}

void Engine::wake(MonotonicTime at, std::uint64_t link, std::uint64_t ticket) {
  schedule(at, order_of(EventKind::network, Address{}, link, 0),
           {.kind = EventKind::network, .life = ticket, .id = link});
}

void Engine::lose(const Parcel& parcel, DropReason reason) {
  drop(parcel.from, parcel.to, parcel.tag, reason);
}

void Engine::note(const Parcel& parcel, Mishap mishap) {
  traffic.duplicated += mishap == Mishap::duplicated ? 1U : 0U;
  traffic.corrupted += mishap == Mishap::corrupted ? 1U : 0U;
  traffic.retransmitted += mishap == Mishap::retransmitted ? 1U : 0U;
  if (trace != nullptr) {
    trace->on_mishap(now, events, parcel.from, parcel.to, parcel.tag, mishap);
  }
}

// ---- Timers --------------------------------------------------------------------------------

void Engine::arm(TimerTable& table, Address host, TimerId timer, Deadline deadline) {
  if (deadline.shown == kForever) return disarm(table, timer);
  const std::int64_t deadline_ns = std::max(deadline.due, now).time_since_epoch().count();
  const std::uint64_t order =
      order_of(EventKind::timer, host, timer.value, static_cast<std::uint64_t>(deadline_ns));
  const std::uint32_t* known = table.find(timer.value);
  if (known == nullptr) {
    const std::uint32_t slot = timers.acquire();
    timers[slot] = {.id = timer,
                    .host = host,
                    .armed = true,
                    .table = &table,
                    .deadline_ns = deadline_ns,
                    .shown = deadline.shown,
                    .order = order,
                    .sequence = ++sequence};
    table[timer.value] = slot;
    enqueue_timer(slot);
    return;
  }
  const std::uint32_t slot = *known;
  TimerRecord& record = timers[slot];
  const bool queued = record.queued_sequence != 0;
  if (queued && !record.armed) --dead;
  record.armed = true;
  record.deadline_ns = deadline_ns;
  record.shown = deadline.shown;
  record.order = order;
  record.sequence = ++sequence;
  if (queued && record.queued_at_ns <= deadline_ns) return;
  if (queued) ++dead;
  enqueue_timer(slot);
  sweep_timers();
}

void Engine::disarm(TimerTable& table, TimerId timer) {
  const std::uint32_t* slot = table.find(timer.value);
  if (slot == nullptr || !timers[*slot].armed) return;
  timers[*slot].armed = false;
  if (timers[*slot].queued_sequence == 0) return forget_timer(*slot);
  ++dead;
  sweep_timers();
}

void Engine::defer_timer(std::uint32_t slot) {
  timers[slot].queued_sequence = 0;
}

std::optional<std::uint32_t> Engine::deferred_timer(const TimerTable& table, TimerId timer,
                                                    std::uint64_t armed_as) {
  const std::uint32_t* const slot = table.find(timer.value);
  if (slot == nullptr) return std::nullopt;
  const TimerRecord& record = timers[*slot];
  return record.armed && record.sequence == armed_as ? std::optional(*slot) : std::nullopt;
}

void Engine::requeue_timers(TimerTable& table, Address host,
                            const std::function<MonotonicTime(MonotonicTime)>& due) {
  std::vector<std::pair<std::uint64_t, std::uint32_t>> pending;  // sequence, slot
  table.for_each([&](std::uint64_t, std::uint32_t slot) {
    const TimerRecord& record = timers[slot];
    if (record.armed && record.queued_sequence != 0) pending.emplace_back(record.sequence, slot);
  });
  algo::stable_sort(pending);
  for (const auto& [armed_as, slot] : pending) {
    const MonotonicTime shown = timers[slot].shown;
    arm(table, host, timers[slot].id, {.due = due(shown), .shown = shown});
  }
}

void Engine::enqueue_timer(std::uint32_t slot) {
  CHECK_THAT((slot & kTimerBit) == 0);
  TimerRecord& record = timers[slot];
  record.queued_at_ns = record.deadline_ns;
  record.queued_sequence = record.sequence;
  queue.push({.at_ns = record.deadline_ns,
              .order = record.order,
              .sequence = record.sequence,
              .slot = slot | kTimerBit});
}

bool Engine::timer_is_due(const QueueEntry& front) {
  const std::uint32_t slot = front.slot & ~kTimerBit;
  const TimerRecord& record = timers[slot];
  const bool counts = record.queued_sequence == front.sequence;
  if (counts && record.armed && record.sequence == front.sequence) return true;
  (void)queue.pop();
  if (counts && record.armed) {
    enqueue_timer(slot);
  } else {
    --dead;
    if (counts) forget_timer(slot);
  }
  return false;
}

void Engine::finish_timer(const TimerTable& table, TimerId timer) {
  // Its process may have armed and disarmed it, and a sweep have forgotten it since.
  const std::uint32_t* const slot = table.find(timer.value);
  if (slot != nullptr && timers[*slot].queued_sequence == 0) forget_timer(*slot);
}

void Engine::forget_timer(std::uint32_t slot) {
  TimerRecord& record = timers[slot];
  record.table->erase(record.id.value);
  record.queued_sequence = 0;
  timers.release(slot);
}

void Engine::drop_timers(TimerTable& table) {
  table.for_each([this](std::uint64_t, std::uint32_t slot) {
    TimerRecord& record = timers[slot];
    if (record.armed && record.queued_sequence != 0) ++dead;
    record.armed = false;
    record.queued_sequence = 0;
    timers.release(slot);
  });
  table.clear();
}

// Costs O(1) amortised: it runs when half of the queue is dead, and leaves none of that.
void Engine::sweep_timers() {
  if (dead >= kDeadMin && 2 * dead >= queue.size()) sweep_all_timers();
}

void Engine::sweep_all_timers() {
  for (const QueueEntry& entry : queue.take_all()) {
    if ((entry.slot & kTimerBit) == 0) {
      queue.push(entry);
      continue;
    }
    const std::uint32_t slot = entry.slot & ~kTimerBit;
    const TimerRecord& record = timers[slot];
    if (record.queued_sequence != entry.sequence) continue;
    if (record.armed) {
      enqueue_timer(slot);
    } else {
      forget_timer(slot);
    }
  }
  dead = 0;
}

}  // namespace rejoin::sim
