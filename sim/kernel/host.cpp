#include "sim/kernel/host.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/math.hpp"
#include "model/random.hpp"
#include "sim/kernel/wipe.hpp"

namespace rejoin::sim {

Host::Host(Engine& engine, HostSpec spec, std::vector<Stop>& stops, bool is_twin)
    : Env(engine.options.has_sized_values),
      engine_(engine),
      spec_(std::move(spec)),
      twin_(is_twin),
      entropy_(spec_.node.is_none() || is_twin ? spec_.address.value : spec_.node.value),
      stops_(stops),
      disk_(engine.options.disk, engine.weather_seed, spec_.address, engine.effect_counts,
            has_sized_values()) {
  // Clients are fast: what they measure is the cluster.
  if (!spec_.node.is_none() &&
      engine.options.host != HostOptions{.queue = engine.options.host.queue}) {
    loads_.emplace_back(EffectId{}, engine.options.host);
  }
}

Host::~Host() {
  if (process_ == nullptr && last_action_) last_action_();
}

// ---- Env -----------------------------------------------------------------------------------

MonotonicTime Host::skewed_now() const {
  clock_.count_monotonic(engine_.now, engine_.effect_counts);
  return clock_.monotonic(engine_.now);
}

[[gnu::flatten]] void Host::send(Address to, Transport transport, ByteView frame, const Tag& tag) {
  if (wires_ != nullptr) return send_past_wires(to, transport, frame, tag);
  transmit(to, transport, frame, tag);
}

[[gnu::flatten]] void Host::arm(TimerId timer, MonotonicTime deadline) {
  if (clock_.is_troubled()) clock_.count_monotonic(engine_.now, engine_.effect_counts);
  engine_.arm(timers_, spec_.address, timer,
              {.due = clock_.reached_at(deadline), .shown = deadline});
}

void Host::disarm(TimerId timer) {
  engine_.disarm(timers_, timer);
}

void Host::append(std::string_view file, ByteView data) {
  if (wires_ != nullptr && !reaches_disk()) return;
  disk_.append(file, data);
  if (is_traced()) show_append(file, data.size());
}

void Host::sync(std::string_view file, IoToken token) {
  if (wires_ != nullptr && !begins_sync()) return;
  schedule_io(disk_.sync(engine_.now, file, token), token);
  if (wires_ != nullptr) crash_if_tripped({.boundary = Boundary::during_sync});
}

void Host::set_resident(Resident& resident) {
  resident_ = &resident;
  engine_.network.add_resident(spec_.address, spec_.node, resident);
}

void Host::flush(std::string_view file, std::uint64_t bytes, IoToken token) {
  if (wires_ != nullptr && !begins_sync()) return;
  schedule_io(disk_.flush(engine_.now, file, bytes, token), token);
  if (wires_ != nullptr) crash_if_tripped({.boundary = Boundary::during_sync});
}

void Host::store(std::string_view file, std::uint64_t offset, ByteView data) {
  fold(disk_.store(file, offset, data));
}

void Host::read(std::string_view file, IoToken token) {
  schedule_io(disk_.read(engine_.now, file, token), token);
}

void Host::replace(std::string_view file, ByteView data, IoToken token) {
  if (wires_ != nullptr && !begins_sync()) return;
  schedule_io(disk_.replace(engine_.now, file, data, token), token);
  if (is_traced()) show_replacement(file);
  if (wires_ != nullptr) crash_if_tripped({.boundary = Boundary::during_sync});
}

void Host::remove(std::string_view file, IoToken token) {
  if (wires_ != nullptr && !reaches_disk()) return;
  schedule_io(disk_.remove(engine_.now, file, token), token);
  if (is_traced()) show_replacement(file);
}

std::uint64_t Host::random(std::string_view label, std::uint64_t what, std::uint64_t attempt) {
  return draw({.seed = engine_.weather_seed,
               .domain = Domain::process,
               .who = mix(entropy_, hash64(label)),
               .what = what,
               .attempt = attempt});
}

void Host::halt_with(HaltCode code, std::string_view reason) {
  // The process goes, the machine and its page cache stay.
  if (is_up()) request_stop(fact::ProcessHalted{std::string(reason), code}, CrashScope::process);
}

void Host::schedule_io(const Disk::Requested& requested, IoToken token) {
  engine_.schedule(requested.done_at,
                   engine_.order_of(EventKind::io, spec_.address, token.value, requested.ordinal),
                   {.kind = EventKind::io,
                    .host = spec_.address,
                    .aux = requested.file,
                    .life = life_,
                    .id = token.value});
  if (requested.sync != 0) engine_.publish(source(), fact::SyncRequested{requested.sync});
}

// ---- Observer ------------------------------------------------------------------------------

void Host::on_fact(const FactSource& source, const Fact& fact) {
  if (!twin_ && !source.twin && clock_.is_true()) return engine_.publish(source, fact);
  FactSource from = source;
  from.twin = twin_;
  if (clock_.is_true()) return engine_.publish(from, fact);
  engine_.publish(from, in_true_time(fact));
}

Fact Host::in_true_time(const Fact& fact) const {
  // A slow clock shows one time for a while: what is said to be now is now.
  const auto translate = [this, shown = clock_.monotonic(engine_.now)](MonotonicTime& time) {
    time = time == shown ? engine_.now : clock_.reached_at(time);
  };
  Fact out = fact;
  std::visit(
      [&](auto& f) {
        using T = std::decay_t<decltype(f)>;
        if constexpr (std::is_same_v<T, fact::RepairCompleted>) translate(f.started);
        if constexpr (std::is_same_v<T, fact::GateOpened>) translate(f.since);
        if constexpr (std::is_same_v<T, fact::OperationInvoked> ||
                      std::is_same_v<T, fact::OperationReturned> ||
                      std::is_same_v<T, fact::OperationAbandoned>) {
          translate(f.operation.invoked);
          if (f.operation.returned) translate(*f.operation.returned);
        }
      },
      out);
  return out;
}

// ---- Lives ---------------------------------------------------------------------------------

void Host::provision(std::string_view file, const Shared<Bytes>& data) {
  CHECK_THAT(process_ == nullptr);
  disk_.provision(file, data);
}

void Host::back_up(const std::string& name) {
  backups_.push_back(
      {.name = name, .files = disk_.durable_files(), .damaged = disk_.unfaithful_files()});
  engine_.publish(source(), fact::DiskBackedUp{name});
}

bool Host::schedule_start(RestartOptions options, Duration delay) {
  if (is_up() || start_pending_ != 0) return false;
  start_pending_ = ++starts_;
  wipe_at_start_ = options.wipe;
  wipe_key_ = options.key;
  backup_at_start_ = std::move(options.backup);
  installed_.forces_new_cluster = options.forces_new_cluster;
  installed_.version = options.version.value_or(installed_.version);
  if (options.partitions) installed_.partitions = options.partitions;
  const MonotonicTime at = engine_.now + std::min(delay, kForever - engine_.now);
  // By the instant, not by how many starts there were before.
  const auto at_ns = static_cast<std::uint64_t>(at.time_since_epoch().count());
  engine_.schedule(
      at, engine_.order_of(EventKind::start, spec_.address, at_ns, 0),
      {.kind = EventKind::start, .host = spec_.address, .life = start_pending_, .id = starts_});
  return true;
}

bool Host::crash(CrashScope scope) {
  if (start_pending_ != 0) {
    start_pending_ = 0;
    return true;
  }
  if (!is_up()) return false;
  request_stop(fact::ProcessCrashed{scope == CrashScope::machine}, scope);
  return true;
}

void Host::request_stop(const Fact& fact, CrashScope scope) {
  doomed_ = true;
  if (std::holds_alternative<fact::ProcessHalted>(fact) || engine_.busy()) {
    stops_.push_back({.host = this, .fact = fact, .scope = scope});
  } else {
    end_life(fact, scope);
  }
}

void Host::end_life(const Fact& fact, CrashScope scope) {
  const Raised raised(engine_.options.dispatching);
  if (wires_ != nullptr) end_wired_life();
  const bool stays = resident_ != nullptr && scope == CrashScope::process;
  if (resident_ == nullptr && process_ != nullptr && scope == CrashScope::process) {
    process_->on_killed();
  }
  if (scope == CrashScope::machine && is_traced()) list_files(FileChange::Kind::before_power_loss);
  if (!stays) power_off(false);
  is_running_ = false;
  const auto* const halted = std::get_if<fact::ProcessHalted>(&fact);
  is_spare_ = halted != nullptr && halted->code == HaltCode::departed;
  is_on_ = scope == CrashScope::process;
  doomed_ = false;
  engine_.network.host_stopped(spec_.address);
  engine_.drop_timers(timers_);
  for (const EventRecord& record : std::exchange(waiting_, {})) {
    if (record.kind == EventKind::deliver) {
      engine_.drop(record.from, record.host, tag_of(record), DropReason::host_down);
    }
  }
  served_ = false;
  turn_ = 0;
  if (stays) {
    process_->on_killed();  // now that its old timers are gone, it can arm new ones
  } else {
    (void)fold(disk_.crash(scope));
  }
  engine_.publish(source(), fact);
}

void Host::power_off(bool is_clean) {
  if (resident_ != nullptr) {
    std::exchange(resident_, nullptr)->on_power_off(is_clean);
    engine_.network.power_failed(spec_.address);
  }
  process_.reset();
}

void Host::wipe() {
  const Wipe wipe = std::exchange(wipe_at_start_, Wipe::none);
  if (spec_.diskless) disk_.wipe();
  if (wipe == Wipe::none) return;
  disk_.wipe(
      [&](std::string_view file) {
        return is_lost(wipe, spec_, file,
                       {.seed = engine_.weather_seed,
                        .domain = Domain::disk,
                        .who = entropy_,
                        .what = hash64(file),
                        .attempt = wipe_key_});
      },
      wipe == Wipe::half);
  publish_harm();
  engine_.publish(source(), fact::DiskWiped{.part = std::string(to_name(wipe))});
}

void Host::restore() {
  if (backup_at_start_.empty()) return;
  const auto backup = algo::find(backups_, backup_at_start_, &Backup::name);
  CHECK_THAT(backup != backups_.end());
  disk_.wipe();
  for (const auto& [name, content] : backup->files) disk_.provision(name, content);
  for (const std::string& name : backup->damaged) disk_.note(Disk::Harm::damaged, name);
  publish_harm();
  engine_.publish(source(), fact::DiskRestored{std::exchange(backup_at_start_, {})});
}

std::uint64_t Host::fold(const std::vector<DurableWrite>& writes) {
  std::uint64_t bytes = 0;
  for (const DurableWrite& write : writes) {
    fold(write);
    bytes += write.length;
  }
  publish_harm();
  return bytes;
}

void Host::publish_harm() {
  for (fact::DiskHarmed& harm : disk_.take_harm()) engine_.publish(source(), std::move(harm));
}

void Host::fold(const DurableWrite& write) {
  Writer& writer = engine_.scratch;
  writer.clear();
  writer.put_fields(write);
  engine_.chain.fold({.at = engine_.now,
                      .kind = kChainWrite,
                      .detail = static_cast<std::uint16_t>(write.op),
                      .host = spec_.address.value},
                     writer.view());
}

// ---- Effects -------------------------------------------------------------------------------

void Host::pause(EffectId id) {
  // What waits for its turn waits for this, too.
  engine_.effect_counts.add(id, waiting_.size());
  pauses_.push_back(id);
}

void Host::slow(EffectId id, const HostOptions& options) {
  loads_.emplace_back(id, options);
}

void Host::trouble_clock(EffectId id, const ClockTrouble& trouble) {
  const WallTime before = clock_.wall(engine_.now);
  clock_.begin(engine_.now, id, trouble);
  on_clock_changed(before);
  if (trouble.monotonic_rate != Rate{}) requeue_timers();
}

void Host::step_wall_clock(Duration by) {
  const WallTime before = clock_.wall(engine_.now);
  clock_.step_wall(by);
  on_clock_changed(before);
}

void Host::on_clock_changed(WallTime before) {
  engine_.publish(source(), clock_.state(engine_.now));
  if (resident_ != nullptr && clock_.wall(engine_.now) != before) resident_->on_wall_step();
}

bool Host::end(EffectId id) {
  if (wires_ != nullptr && end_tripwire(id)) return true;
  if (const WallTime before = clock_.wall(engine_.now); clock_.end(engine_.now, id)) {
    on_clock_changed(before);
    requeue_timers();
    return true;
  }
  if (std::erase(pauses_, id) != 0) {
    is_queue_from_fault_ = !waiting_.empty();
    serve_next();
    return true;
  }
  if (algo::erase_if(loads_, [id](const auto& load) { return load.first == id; }) != 0) {
    is_queue_from_fault_ = !waiting_.empty();
    retime_service();
    return true;
  }
  const bool was_slow = disk_.is_slowed_by(id);
  if (!disk_.end(id)) return false;
  if (was_slow) retime_disk();
  return true;
}

void Host::retime_service() {
  if (turn_ == 0 || waiting_.empty() || turn_at_ <= engine_.now) return;
  const Duration service = service_of(waiting_.front(), false);
  if (service >= service_) return;
  schedule_turn(rest_at_new_rate(turn_at_ - engine_.now, service_, service));
  service_ = service;
}

void Host::retime_disk() {
  engine_.retime(
      [this](const EventHead& event) {
        const bool is_own =
            event.kind == EventKind::io && event.host == spec_.address && event.life == life_;
        return is_own ? std::optional<std::uint64_t>(event.aux) : std::nullopt;
      },
      [this](std::vector<Scheduled>& completions) { disk_.retime(engine_.now, completions); });
}

void Host::requeue_timers() {
  engine_.requeue_timers(timers_, spec_.address,
                         [this](MonotonicTime shown) { return clock_.reached_at(shown); });
}

// ---- What waits ----------------------------------------------------------------------------

// The first event that waits is being served. A paused process cannot reject anything.
bool Host::is_queue_full() const {
  const std::uint32_t limit = engine_.options.host.queue;
  if (limit == 0 || waiting_.size() <= limit || !pauses_.empty() || process_ == nullptr)
    return false;
  const auto is_request = [](const EventRecord& each) {
    return each.kind == EventKind::deliver && is_client(each.from);
  };
  return static_cast<std::size_t>(
             std::count_if(waiting_.begin() + 1, waiting_.end(), is_request)) >= limit;
}

void Host::wait(EventRecord&& record) {
  if (record.kind == EventKind::deliver && is_client(record.from) && is_queue_full()) {
    begin_delivery(record);
    return process_->on_overload(record.from, record.frame);
  }
  for (const EffectId pause : pauses_)
    engine_.effect_counts.add({Interference::Kind::paused, pause, spec_.address, spec_.address});
  const Duration backlog = engine_.options.host.service * std::ssize(waiting_);
  if (backlog > 0ns)
    engine_.effect_counts.note(
        {Interference::Kind::queued, {}, spec_.address, spec_.address, backlog});
  waiting_.push_back(std::move(record));
  serve_next();
}

// Gives the first that waits its time, unless it is being given already.
void Host::serve_next() {
  if (turn_ != 0 || waiting_.empty() || !pauses_.empty()) return;
  service_ = std::exchange(served_, true) ? Duration{} : service_of(waiting_.front(), true);
  schedule_turn(service_);
}

// An earlier turn no longer counts.
void Host::schedule_turn(Duration delay) {
  const EventRecord& first = waiting_.front();
  turn_ = ++turns_;
  turn_at_ = engine_.now + delay;
  const std::uint64_t order =
      engine_.order_of(first.kind, spec_.address, mix(first.id, first.from.value), first.aux);
  engine_.schedule(turn_at_, order,
                   {.kind = first.kind, .host = spec_.address, .life = turn_, .turn = true});
}

void Host::on_turn() {
  turn_ = 0;
  // It was paused meanwhile. What has had its time is handled first when that is over.
  if (!pauses_.empty()) return;
  const EventRecord record = std::move(waiting_.front());
  waiting_.pop_front();
  constexpr Duration kLongQueue = 250ms;
  const Duration work = engine_.options.host.service * std::ssize(waiting_);
  is_queue_from_fault_ = is_queue_from_fault_ && work > kLongQueue;
  if (is_queue_from_fault_) queue_long_until_ = engine_.now + work;
  served_ = false;
  handle(record);
  serve_next();
}

Duration Host::service_of(const EventRecord& record, bool counts) {
  Duration service{};
  if (record.kind == EventKind::start) return service;
  for (const auto& [id, load] : loads_) {
    Duration own = load.service;
    if (record.kind == EventKind::deliver) {
      own += transfer_time(size_of(record.frame), load.bytes_per_s);
    }
    if (own > 0ns && counts)
      engine_.effect_counts.add(
          {Interference::Kind::slow_host, id, spec_.address, spec_.address, own});
    service += own;
  }
  return service;
}

// ---- Events --------------------------------------------------------------------------------

bool Host::expects(const EventRecord& record) const {
  if (record.turn) return record.life == 0 ? !wires_->held.empty() : turn_ == record.life;
  switch (record.kind) {
    case EventKind::start:
      return start_pending_ == record.life;
    case EventKind::io:
      return process_ != nullptr && life_ == record.life;
    case EventKind::deliver:
    case EventKind::timer:
    case EventKind::control:
    case EventKind::network:
      return true;
  }
  CHECK_THAT(false);
}

void Host::on_event(EventRecord&& record) {
  if (record.turn) return record.life == 0 ? let_one_go() : on_turn();
  if (record.kind == EventKind::io) return complete_io(std::move(record));
  if (defers()) return wait(std::move(record));
  handle(record);
}

[[gnu::flatten]] void Host::on_timer(std::uint32_t slot) {
  TimerRecord& record = engine_.timers[slot];
  if (!defers()) return handle_timer(slot);
  engine_.defer_timer(slot);
  wait({{.kind = EventKind::timer,
         .host = spec_.address,
         .life = record.sequence,
         .id = record.id.value}});
}

// The disk's part. The process hears of it at once, or when its turn comes.
void Host::complete_io(EventRecord&& record) {
  Disk::Completed completed = disk_.complete(record.aux);
  const bool later = defers();
  if (!later) begin_io(completed.done);
  (void)fold(completed.writes);
  if (completed.sync != 0 && resident_ == nullptr && is_traced()) show_synced(completed.writes);
  if (completed.flushed) {
    resident_->on_flushed(completed.done.token.value, completed.done.status, *completed.flushed);
  }
  if (completed.sync != 0) engine_.publish(source(), fact::SyncCompleted{completed.sync});
  if (wires_ != nullptr && completed.sync != 0) {
    ++wires_->outputs;
    crash_if_tripped({.boundary = Boundary::after_sync});
  }
  // A listener may have crashed the machine at this very fact: durable, but nobody was told.
  if (doomed_) return;
  if (!later) return process_->on_io(completed.done);
  record.aux = static_cast<std::uint32_t>(completed.done.status);
  record.frame = std::move(completed.done.data);
  wait(std::move(record));
}

void Host::begin_io(const IoDone& done) {
  engine_.begin_event({.at = engine_.now,
                       .kind = EventKind::io,
                       .host = spec_.address,
                       .id = done.token.value,
                       .payload = done.data});
}

void Host::handle(const EventRecord& record) {
  switch (record.kind) {
    case EventKind::start:
      if (start_pending_ == record.life) handle_start(record);
      return;
    case EventKind::deliver:
      return handle_deliver(record);
    case EventKind::timer: {
      // It may have been disarmed or moved while it waited.
      const auto slot = engine_.deferred_timer(timers_, TimerId(record.id), record.life);
      if (slot) handle_timer(*slot);
      return;
    }
    case EventKind::io: {
      const IoDone done{.token = IoToken(record.id),
                        .status = static_cast<IoStatus>(record.aux),
                        .data = record.frame};
      begin_io(done);
      return process_->on_io(done);
    }
    case EventKind::control:
    case EventKind::network:
      break;
  }
  CHECK_THAT(false);
}

void Host::handle_start(const EventRecord& record) {
  CHECK_THAT(!is_running_);
  start_pending_ = 0;
  is_spare_ = false;
  // A disk can be wiped or restored only while no operating system uses it.
  const bool changes_disk = wipe_at_start_ != Wipe::none || !backup_at_start_.empty();
  if (resident_ != nullptr && (changes_disk || spec_.diskless)) {
    power_off(true);
    engine_.drop_timers(timers_);
    algo::erase_if(waiting_, [](const EventRecord& each) { return each.kind == EventKind::io; });
    (void)fold(disk_.crash(CrashScope::machine));
  }
  if (resident_ == nullptr) ++life_;
  is_on_ = true;
  disk_.begin_life(engine_.now);
  engine_.begin_event(
      {.at = engine_.now, .kind = EventKind::start, .host = spec_.address, .id = record.id});
  wipe();
  restore();
  if (resident_ == nullptr) process_ = spec_.make(*this, *this, installed_);
  CHECK_THAT(process_ != nullptr);
  is_running_ = true;
  engine_.publish(source(), fact::ProcessStarted{});
  if (doomed_) return;
  // A resident mounts its file system when it starts, and any other process may change its files.
  if (resident_ == nullptr && is_traced()) list_files(FileChange::Kind::at_start);
  process_->start();
  if (resident_ != nullptr && is_traced()) list_files(FileChange::Kind::at_start);
}

void Host::handle_timer(std::uint32_t slot) {
  TimerRecord& record = engine_.timers[slot];
  const TimerId id = record.id;
  record.armed = false;
  record.queued_sequence = 0;
  engine_.begin_event(
      {.at = engine_.now, .kind = EventKind::timer, .host = spec_.address, .id = id.value});
  process_->on_timer(id);
  engine_.finish_timer(timers_, id);
}

}  // namespace rejoin::sim
