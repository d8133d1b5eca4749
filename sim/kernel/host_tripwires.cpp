// The tripwires of a host: crashes at boundaries, and messages that are held.
//
// Invariants:
// 1. A handler cannot be stopped half way. After a crash inside it, it runs to its end, but nothing
//    more reaches the network, nor, if the machine has lost power, the disk.
// 2. A stream keeps its order: what follows a held message on it waits behind that.
// 3. Each message that is let go is handled in an event of its own, the oldest first.
// 4. A tripwire that has not struck changes nothing.
#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "sim/kernel/host.hpp"

namespace rejoin::sim {

std::string Crossing::message() const {
  if (is_of_disk(boundary)) return {};
  const MessageSpec* const spec = find_message_spec(kind);
  if (spec == nullptr) return "unknown";
  const auto decoded = spec->name_of == nullptr ? std::nullopt : decode_frame(frame);
  return decoded ? spec->name_of(decoded->body) : std::string(spec->name);
}

namespace {

Crossing crossing_of(Boundary boundary, const EventRecord& record) {
  return {.boundary = boundary,
          .peer = record.from,
          .kind = record.message,
          .purpose = record.purpose,
          .frame = record.frame};
}

bool share_a_stream(const EventRecord& a, const EventRecord& b) {
  return a.from == b.from && a.life >> 32U != 0 && b.life >> 32U != 0;
}

}  // namespace

void Host::set_tripwire(EffectId id, const Tripwire& tripwire) {
  if (wires_ == nullptr) wires_ = std::make_unique<Wires>();
  wires_->armed.push_back({.id = id, .tripwire = tripwire, .since = engine_.now});
}

bool Host::end_tripwire(EffectId id) {
  if (algo::erase_if(wires_->armed, [id](const Wire& wire) { return wire.id == id; }) != 0) {
    return true;
  }
  if (wires_->crashed_by == id && wires_->restart == start_pending_) {
    start_pending_ = 0;
    return schedule_start({});
  }
  const auto held = algo::find_if(wires_->held, [id](const Held& each) { return each.by == id; });
  if (held == wires_->held.end()) return false;
  held->overtakers_left = 0;
  look_at_held(engine_.now);
  return true;
}

std::optional<Host::Wire> Host::cross(Crossing crossing) {
  if (!is_up() || wires_->armed.empty()) return std::nullopt;
  std::optional<Wire> struck;
  for (Wire& wire : wires_->armed) {
    Tripwire& its = wire.tripwire;
    if (its.boundary != crossing.boundary || wire.since == engine_.now) continue;
    if (its.message != kAnyMessage && its.message != crossing.message()) continue;
    if (--its.nth == 0 && !struck) struck = wire;
  }
  if (struck) {
    engine_.effect_counts.add(struck->id);
    algo::erase_if(wires_->armed, [](const Wire& wire) { return wire.tripwire.nth == 0; });
  }
  if (engine_.trace != nullptr) {
    crossing.node = twin_ ? NodeId{} : spec_.node;
    crossing.outputs = wires_->outputs;
    crossing.struck = struck.has_value();
    engine_.trace->on_crossing(engine_.now, engine_.events, crossing);
  }
  return struck;
}

// ---- Crashes -------------------------------------------------------------------------------

void Host::crash_if_tripped(const Crossing& crossing) {
  const std::optional<Wire> wire = cross(crossing);
  if (!wire) return;
  wires_->dying = wire->tripwire.process_only ? CrashScope::process : CrashScope::machine;
  request_stop(fact::ProcessCrashed{*wires_->dying == CrashScope::machine}, *wires_->dying);
  // As a pending start, which another crash cancels: who kills the host meanwhile keeps it down.
  (void)schedule_start({}, wire->tripwire.lasts);
  wires_->crashed_by = wire->id;
  wires_->restart = start_pending_;
}

void Host::send_past_wires(Address to, Transport transport, ByteView frame, const Tag& tag) {
  Crossing crossing{.boundary = Boundary::before_send,
                    .peer = to,
                    .kind = tag.kind,
                    .purpose = tag.purpose,
                    .frame = frame};
  crash_if_tripped(crossing);
  if (wires_->dying) return;
  transmit(to, transport, frame, tag);
  ++wires_->outputs;
  crossing.boundary = Boundary::after_send;
  crash_if_tripped(crossing);
}

bool Host::reaches_disk() {
  ++wires_->outputs;
  return wires_->dying != CrashScope::machine;
}

bool Host::begins_sync() {
  crash_if_tripped({.boundary = Boundary::before_sync});
  return reaches_disk();
}

void Host::receive_past_wires(const EventRecord& record) {
  crash_if_tripped(crossing_of(Boundary::before_receive, record));
  if (wires_->dying) return;
  process_->on_message(record.from, record.frame);
  crash_if_tripped(crossing_of(Boundary::after_receive, record));
}

void Host::end_wired_life() {
  wires_->dying.reset();
  for (const Held& held : std::exchange(wires_->held, {})) {
    engine_.drop(held.record.from, held.record.host, tag_of(held.record), DropReason::host_down);
  }
}

// ---- Holds ---------------------------------------------------------------------------------

void Host::arrive_past_wires(EventRecord&& record) {
  // What a machine tells itself crosses no network, and a refusal is no message of a process.
  const bool counts = record.from != spec_.address && record.refusal != Refusal::given;
  if (!counts) return defers() ? wait(std::move(record)) : handle_deliver(record);
  const std::optional<Wire> wire = cross(crossing_of(Boundary::arrival, record));
  Held held{.record = std::move(record)};
  if (wire) {
    held.by = wire->id;
    held.overtakers_left = wire->tripwire.overtaken;
    held.until = engine_.now + std::min(wire->tripwire.lasts, kForever - engine_.now);
    look_at_held(held.until);
    const EventRecord& its = held.record;
    engine_.note({.from = its.from, .to = its.host, .tag = tag_of(its)}, Mishap::clogged);
  }
  wires_->held.push_back(std::move(held));
  let_one_go();
}

void Host::look_at_held(MonotonicTime at) {
  engine_.schedule(at, 0,
                   {.kind = EventKind::timer, .host = spec_.address, .life = 0, .turn = true});
}

void Host::let_one_go() {
  std::deque<Held>& held = wires_->held;
  for (auto next = held.begin(); next != held.end(); ++next) {
    if (next->overtakers_left != 0 && engine_.now < next->until) continue;
    const auto is_ahead = [&](const Held& older) {
      return share_a_stream(older.record, next->record);
    };
    if (std::any_of(held.begin(), next, is_ahead)) continue;
    for (auto older = held.begin(); older != next; ++older) {
      if (older->overtakers_left != 0) --older->overtakers_left;
    }
    EventRecord record = std::move(next->record);
    held.erase(next);
    if (!held.empty()) look_at_held(engine_.now);
    return defers() ? wait(std::move(record)) : handle_deliver(record);
  }
}

}  // namespace rejoin::sim
