// One machine: its disk, its clocks, its timers, and the process that runs on it while it is up. It
// is the Env and the Observer of that process.
//
// Invariants:
// 1. Lives are counted from 1; each start is a new one. Timers and completions are of one life.
// 2. A crash or halt takes effect when nothing of the process is on the stack.
// 3. What happens to a host that is paused, slow or behind (messages, timers, completions, a start)
//    waits and is handled in the order in which it came: a queue with one server. A host that is
//    none of these handles each event as it comes, and has no queue.
// 4. The disk and the clocks go on while the host is paused: what was being synced becomes durable
//    in its time, and the process hears of it later.
// 5. The process lives in the time of its own clock, everyone else in true time: times are
//    translated here, in arm and in on_fact, and nowhere else.
// 6. When a load ends, the event being served continues at the speed that the others leave.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/kernel/clock.hpp"
#include "sim/kernel/disk.hpp"
#include "sim/kernel/engine.hpp"
#include "sim/kernel/resident.hpp"

namespace rejoin::sim {

// What ends a life, in the order in which it was asked for.
struct Stop {
  class Host* host = nullptr;
  Fact fact;  // ProcessCrashed or ProcessHalted
  CrashScope scope{};
};

class Host final : public Env, public Observer, public Hardware {
 public:
  struct Backup {
    std::string name;
    TreeMap<std::string, Bytes> files;
    TreeSet<std::string> damaged;
  };

  // A twin is a second machine with the id of another one's node.
  Host(Engine& engine, HostSpec spec, std::vector<Stop>& stops, bool is_twin = false);
  ~Host() override;

  // ---- Env ----
  [[nodiscard]] MonotonicTime now() const override {
    return clock_.is_true() && !clock_.is_troubled() ? engine_.now : skewed_now();
  }
  [[nodiscard]] WallTime wall_now() const override {
    if (clock_.is_troubled()) clock_.count_wall(engine_.now, engine_.effect_counts);
    return clock_.wall(engine_.now);
  }
  [[nodiscard]] Address self() const override { return spec_.address; }
  void send(Address to, Transport transport, ByteView frame, const Tag& tag) override;
  void arm(TimerId timer, MonotonicTime deadline) override;
  void disarm(TimerId timer) override;
  void append(std::string_view file, ByteView data) override;
  void sync(std::string_view file, IoToken token) override;
  [[nodiscard]] bool has_room(std::string_view file, std::uint64_t bytes) const override {
    return disk_.has_room(file, bytes);
  }
  void read(std::string_view file, IoToken token) override;
  void replace(std::string_view file, ByteView data, IoToken token) override;
  void remove(std::string_view file, IoToken token) override;
  [[nodiscard]] std::uint64_t random(std::string_view label, std::uint64_t what,
                                     std::uint64_t attempt) override;
  void halt(std::string_view reason) override { halt_with(HaltCode::unspecified, reason); }
  void halt_with(HaltCode code, std::string_view reason) override;

  // ---- Hardware ----
  void set_resident(Resident& resident) override;
  void set_last_action(std::function<void()> action) override { last_action_ = std::move(action); }
  [[nodiscard]] Disk& disk() override { return disk_; }
  [[nodiscard]] MonotonicTime queue_long_until() const { return queue_long_until_; }
  void flush(std::string_view file, std::uint64_t bytes, IoToken token) override;
  void store(std::string_view file, std::uint64_t offset, ByteView data) override;
  [[nodiscard]] bool is_traced() const override {
    return engine_.trace != nullptr && engine_.trace->wants_files();
  }
  void show(const FileChange& change) override;

  // ---- Observer ----
  void on_fact(const FactSource& source, const Fact& fact) override;

  // ---- For the kernel ----
  [[nodiscard]] const HostSpec& spec() const { return spec_; }
  [[nodiscard]] FactSource source() const {
    return {.node = spec_.node, .client = spec_.client, .incarnation = {}, .twin = twin_};
  }
  [[nodiscard]] bool is_up() const { return is_running_ && !doomed_; }
  [[nodiscard]] bool is_starting() const { return start_pending_ != 0; }
  [[nodiscard]] bool is_spare() const { return is_spare_ && start_pending_ == 0; }
  [[nodiscard]] const std::vector<Backup>& backups() const { return backups_; }
  // Only a program's messages, which ask for a refusal, reach a resident without programs.
  [[nodiscard]] bool receives(const EventRecord& record) const {
    return is_up() || (resident_ != nullptr && !doomed_ && record.refusal == Refusal::wanted);
  }
  // The machine is on, and no process listens.
  [[nodiscard]] bool refuses() const { return process_ == nullptr && is_on_; }
  [[nodiscard]] const Installed& installed() const { return installed_; }
  [[nodiscard]] Process* process() const { return is_up() ? process_.get() : nullptr; }
  [[nodiscard]] Resident* resident() const { return is_up() ? resident_ : nullptr; }
  [[nodiscard]] const Disk& disk() const { return disk_; }
  // An event that was scheduled for this host still counts.
  [[nodiscard]] bool expects(const EventRecord& record) const;

  void provision(std::string_view file, const Shared<Bytes>& data);
  void back_up(const std::string& name);
  bool schedule_start(RestartOptions options, Duration delay = {});
  bool crash(CrashScope scope);
  void end_life(const Fact& fact, CrashScope scope);
  void move_to(Address address) { spec_.address = address; }
  [[nodiscard]] std::uint64_t bytes_sent_to_nodes() const { return bytes_sent_to_nodes_; }
  // Folds what became durable, or was damaged; how many bytes that is.
  std::uint64_t fold(const std::vector<DurableWrite>& writes);

  // ---- Effects ----
  void pause(EffectId id);
  void slow(EffectId id, const HostOptions& options);
  void trouble_clock(EffectId id, const ClockTrouble& trouble);
  void set_tripwire(EffectId id, const Tripwire& tripwire);
  void step_wall_clock(Duration by);
  bool end(EffectId id);  // false when it is none of its own

  // ---- Events ----
  REJOIN_INLINE void on_message(EventRecord&& record) {
    if (wires_ != nullptr) return arrive_past_wires(std::move(record));
    defers() ? wait(std::move(record)) : handle_deliver(record);
  }
  void on_event(EventRecord&& record);  // of the other kinds
  void on_timer(std::uint32_t slot);

 private:
  void request_stop(const Fact& fact, CrashScope scope);
  void power_off(bool is_clean);
  void wipe();
  void restore();
  void requeue_timers();
  void on_clock_changed(WallTime before);
  void publish_harm();
  // These are in host_files.cpp.
  [[nodiscard]] FileChange change_of(FileChange::Kind kind, std::string_view file,
                                     std::string_view contents, std::uint64_t from);
  void show_append(std::string_view file, std::uint64_t bytes);
  void show_replacement(std::string_view file);
  void show_synced(const std::vector<DurableWrite>& writes);
  void list_files(FileChange::Kind kind);

  void complete_io(EventRecord&& record);
  void begin_io(const IoDone& done);
  [[nodiscard, gnu::noinline]] MonotonicTime skewed_now() const;
  [[nodiscard]] Fact in_true_time(const Fact& fact) const;

  // ---- What waits ----
  [[nodiscard]] bool defers() const {
    return !loads_.empty() || !pauses_.empty() || !waiting_.empty();
  }
  [[gnu::noinline]] void wait(EventRecord&& record);
  void serve_next();
  void schedule_turn(Duration delay);
  void on_turn();
  // `counts`: the loads that slow the event count that.
  [[nodiscard]] Duration service_of(const EventRecord& record, bool counts);
  void retime_service();
  void retime_disk();
  void handle(const EventRecord& record);
  void handle_start(const EventRecord& record);
  [[nodiscard]] bool is_queue_full() const;
  REJOIN_INLINE void begin_delivery(const EventRecord& record) {
    engine_.begin_event({.at = engine_.now,
                         .kind = EventKind::deliver,
                         .host = spec_.address,
                         .from = record.from,
                         .id = record.id,
                         .message = record.message,
                         .payload = record.frame});
  }
  REJOIN_INLINE void handle_deliver(const EventRecord& record) {
    begin_delivery(record);
    if (record.refusal == Refusal::given) return process_->on_refused(record.from, record.message);
    if (wires_ != nullptr) return receive_past_wires(record);
    process_->on_message(record.from, record.frame);
  }
  void handle_timer(std::uint32_t slot);
  void schedule_io(const Disk::Requested& requested, IoToken token);
  void fold(const DurableWrite& write);

  // ---- Tripwires (host_tripwires.cpp); each only where there are `wires_` ----
  struct Wire {
    EffectId id;
    Tripwire tripwire;  // `nth` counts down
    MonotonicTime since;
  };
  struct Held {
    EventRecord record;
    EffectId by{};  // none: it only waits for its turn
    std::uint64_t overtakers_left = 0;
    MonotonicTime until{};
  };
  struct Wires {
    std::vector<Wire> armed;
    std::deque<Held> held;            // in order of arrival
    std::optional<CrashScope> dying;  // it has crashed in the event that is being handled
    std::uint64_t outputs = 0;
    EffectId crashed_by;
    std::uint64_t restart = 0;  // the start that this has asked for
  };
  [[nodiscard]] std::optional<Wire> cross(Crossing crossing);  // the wire that strikes
  void transmit(Address to, Transport transport, ByteView frame, const Tag& tag) {
    const std::uint64_t before = engine_.traffic.node_bytes;
    engine_.send(spec_.address, to, transport, frame, tag);
    bytes_sent_to_nodes_ += engine_.traffic.node_bytes - before;
  }
  [[gnu::noinline]] void crash_if_tripped(const Crossing& crossing);
  [[gnu::noinline]] void send_past_wires(Address to, Transport transport, ByteView frame,
                                         const Tag& tag);
  [[gnu::noinline]] void arrive_past_wires(EventRecord&& record);
  [[gnu::noinline]] void receive_past_wires(const EventRecord& record);
  [[nodiscard]] bool reaches_disk();
  [[nodiscard]] bool begins_sync();
  void look_at_held(MonotonicTime at);
  void let_one_go();
  bool end_tripwire(EffectId id);
  void end_wired_life();

  Engine& engine_;
  std::unique_ptr<Wires> wires_;  // null: no tripwire was ever set
  HostSpec spec_;
  const bool twin_;
  // Whose draws these are. A node keeps them when it moves; a twin and a client have the first
  // address that they had, which is above all node ids.
  const std::uint32_t entropy_;
  std::vector<Stop>& stops_;
  Clock clock_;
  Disk disk_;
  TimerTable timers_;
  std::uint64_t bytes_sent_to_nodes_ = 0;
  std::vector<EffectId> pauses_;
  std::vector<std::pair<EffectId, HostOptions>> loads_;  // no id: the machine is so
  // Of an io the frame is what was read and `aux` the status; of a timer `life` is how it was
  // armed.
  std::deque<EventRecord> waiting_;
  bool is_queue_from_fault_ = false;  // bursts that recur without faults do not count as long
  MonotonicTime queue_long_until_{};
  bool served_ = false;      // the first that waits has been given its time
  std::uint64_t turn_ = 0;   // whose entry in the queue counts; 0: none
  std::uint64_t turns_ = 0;  // ever
  Duration service_{};       // of the first that waits, in all
  MonotonicTime turn_at_{};
  std::unique_ptr<Process> process_;
  bool is_running_ = false;       // false while `process_` is only a resident
  Resident* resident_ = nullptr;  // part of `process_`
  std::function<void()> last_action_;
  bool is_on_ = false;  // the machine: since the first start, but for power cuts
  std::uint64_t life_ = 0;
  std::uint64_t starts_ = 0;         // requested
  std::uint64_t start_pending_ = 0;  // which of them; 0: none
  Wipe wipe_at_start_ = Wipe::none;
  std::uint64_t wipe_key_ = 0;
  std::vector<Backup> backups_;
  std::string backup_at_start_;
  bool is_spare_ = true;
  Installed installed_;
  bool doomed_ = false;                                 // a stop waits
  TreeMap<std::uint64_t, std::uint64_t> replacements_;  // by the hash of a name, only if traced
};

}  // namespace rejoin::sim
