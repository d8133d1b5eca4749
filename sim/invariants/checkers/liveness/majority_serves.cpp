// Checks that a healthy majority serves clients again, although the faults of the others last.
//
// A stall is the time between two successes of one kind of operation in one shard, which is a
// partition, or a key if the partitions are unknown. A stall is an outage in two cases:
// 1. Clients have waited for longer than the bound. Overlapping waits count once, and think time
//    does not count.
// 2. Operations that began after the bound keep failing. This finds a system that rejects requests
//    at once, and a workload that starts late and is shorter than the bound.
//
// All stalls end at the next fault, start or stop that could delay the recovery. Operations under
// an excuse have a stall of their own, so that they neither lengthen nor excuse that of the others.
#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/machines.hpp"
#include "sim/invariants/routed_key.hpp"

namespace rejoin::sim::invariants::majority_serves {

namespace {

// A single try can meet a lost message or a connection that was reset. A transaction can also be
// rejected because of its precondition or a conflict.
constexpr std::size_t kTriesMax = 3;
constexpr std::size_t kRejectedTransactionsMax = 100;

// The first operation that was seen waiting beyond the bound.
struct Overdue {
  FactTime time;
  Operation operation;
  TimeBound bound;
};

struct Stall {
  std::size_t waiting_clients = 0;
  MonotonicTime counted_until{};
  Duration waited{};
  // While a light loss lasts, this much of the wait does not count, of which `forgiven` is used up.
  Duration allowance{};
  Duration forgiven{};
  MonotonicTime first_wait{};
  std::optional<Overdue> overdue{};
  std::size_t late_tries = 0;  // at the core while overdue, at most one in each try-timeout
  MonotonicTime next_late_try{};

  std::optional<MonotonicTime> first_failure{};
  std::size_t failed_tries = 0;
  std::size_t lost_tries = 0;  // of those, at most, because of a light loss
  std::size_t rejections = 0;
  bool was_refused = false;
  bool is_reported = false;

  void advance(MonotonicTime now) {
    if (now <= counted_until) return;
    if (waited + forgiven == Duration::zero()) first_wait = counted_until;
    if (waiting_clients != 0) {
      const Duration free = std::clamp<Duration>(allowance - forgiven, 0ns, now - counted_until);
      forgiven += free;
      waited += now - counted_until - free;
    }
    counted_until = now;
  }
};

// One kind of operation in one shard.
struct Service {
  MonotonicTime last_success{};
  TreeMap<std::string_view, Stall> stalls;  // by the code of the excuse, or "" without one
};

struct OpenOperation {
  Operation operation{};  // A change that reads first has no key until its first try.
  NodeId target{};        // of the latest try
  std::size_t tries_at_core = 0;
  std::size_t lost_tries = 0;  // the most that any core has had during the operation
  TimeBound bound{};
  const Excuse* first_excuse = nullptr;
  Stall* stall = nullptr;      // null while its waiting does not count
  Service* service = nullptr;  // null until it has been looked up
};

class MajorityServes final : public Invariant, private ClientWatcher {
 public:
  explicit MajorityServes(const Params& params)
      : Invariant(fact_set<fact::ContextRequested, fact::OperationInvoked, fact::OperationReturned,
                           fact::OperationAbandoned>()),
        within_(params.get<Duration>("within")) {}

  void after(const FactEvent& event, const World& world) override {
    if (aftermath().machines == nullptr) return;
    world_ = &world;
    move_to({event.at, event.event});
    if (const auto* requested = std::get_if<fact::ContextRequested>(&event.fact)) {
      begin(requested->change);
    } else if (const auto* invoked = std::get_if<fact::OperationInvoked>(&event.fact)) {
      if (!invoked->operation.direct) update(begin(invoked->operation.id), invoked->operation);
    } else if (const auto* returned = std::get_if<fact::OperationReturned>(&event.fact)) {
      end(returned->operation);
    } else {
      end(std::get<fact::OperationAbandoned>(event.fact).operation);
    }
  }

  void at_end(const World& /*world*/, MonotonicTime at, std::uint64_t event) override {
    now_ = {at, event};
    close_all(at);
    if (longest_.overdue)
      report(longest_.overdue->time.at, longest_.overdue->time.event, longest_finding_);
  }

  [[nodiscard]] std::optional<Duration> derived_bound() const override {
    if (is_stated() || shown_bound_.second == Duration::zero()) return std::nullopt;
    return shown_bound_.second;
  }

  [[nodiscard]] std::string why_vacuous() const override {
    if (aftermath().machines == nullptr) return "a history does not show which nodes were healthy";
    if (shown_bound_.second == Duration::zero())
      return "there was no operation other than direct reads";
    const std::string bound = bound_text(shown_bound_.second);
    if (late_excuse_ != nullptr)
      return "no service was owed within " + bound + ", because " + std::string(late_excuse_->why);
    return "no operation began and succeeded after a minority had been out of action for " + bound;
  }

 private:
  [[nodiscard]] const Machines& machines() const { return *aftermath().machines; }
  [[nodiscard]] bool is_stated() const { return within_ != Duration::zero(); }
  [[nodiscard]] bool is_built_in() const { return world_->system().has_node_options; }
  [[nodiscard]] bool follows_from_timeouts() const { return !is_stated() && is_built_in(); }

  [[nodiscard]] const HealthyCore& current_core() const {
    return is_stated() ? machines().core_without_gray_nodes() : machines().core();
  }

  // Waits count from this time. A stated bound makes no allowance for maintenance or slow hosts.
  [[nodiscard]] MonotonicTime start_of(const HealthyCore& core) const {
    return is_stated() ? core.healthy_since : core.since;
  }

  [[nodiscard]] bool is_outsider(NodeId node) const {
    return !core_.nodes.empty() && !std::ranges::binary_search(core_.nodes, node);
  }

  [[nodiscard]] Key shard_of(const Operation& operation) const {
    if (!world_->system().reports_partitions) return operation.key;
    return to_name(world_->partition_of_key(routed_key(operation)));
  }

  Service& service_of(const Operation& operation) {
    return services_[{shard_of(operation), operation.kind}];
  }

  Service& service_of(OpenOperation& open) {
    if (open.service == nullptr) open.service = &service_of(open.operation);
    return *open.service;
  }

  Stall& stall_of(Service& service, const Excuse* excuse) const {
    Stall& stall = service.stalls[excuse == nullptr ? "" : excuse->code];
    stall.counted_until = std::max(stall.counted_until, start_of(core_));
    return stall;
  }

  // ---- Following the clients ----

  void on_try(MonotonicTime at, std::uint64_t event, const Operation& operation,
              NodeId target) override {
    const auto found = open_.find(operation.id);
    if (found == open_.end()) return;
    move_to({at, event});
    OpenOperation& open = found->second;
    open.target = target;
    update(open, operation);
    if (is_outsider(target)) return;
    ++open.tries_at_core;
    Stall* const stall = open.stall;
    if (stall == nullptr || stall->waited <= open.bound.time || at < stall->next_late_try) return;
    ++stall->late_tries;
    stall->next_late_try = at + aftermath().schedule->client.try_timeout;
  }

  void on_disturbed(MonotonicTime at, std::uint64_t event) override {
    if (open_.empty()) return;
    move_to({at, event});
    resume_all(at);  // One step can change the core several times in one instant.
  }

  // An admission has no notification, so the core may have changed since the previous call.
  void move_to(FactTime now) {
    const HealthyCore& core = current_core();
    const MonotonicTime changed = std::clamp(start_of(core), now_.at, now.at);
    const bool is_late = core.noticed > core_.noticed;
    const bool starts_again = start_of(core) > start_of(core_);
    const MonotonicTime counted_until = is_late ? now_.at : changed;
    now_ = now;
    if (starts_again) close_all(counted_until);
    core_ = core;
    if (starts_again) resume_all(changed);
  }

  OpenOperation& begin(RequestId id) {
    const auto [entry, is_new] = open_.try_emplace(id);
    if (is_new) {
      entry->second.operation.invoked = now_.at;
      machines().watch(id.client, *this);
    }
    return entry->second;
  }

  void update(OpenOperation& open, const Operation& operation) {
    if (open.operation.id.is_none()) {
      // The client's own clock may be wrong.
      const MonotonicTime invoked = open.operation.invoked;
      open.operation = operation;
      open.operation.invoked = invoked;
    }
    resume(open, now_.at);
  }

  void end(const Operation& operation) {
    auto entry = open_.extract(operation.id);
    if (entry.empty()) return;
    OpenOperation& open = entry.mapped();
    update(open, operation);
    stop_waiting(open, now_.at);
    const bool is_late = open.operation.invoked - core_.since >= open.bound.time;
    if (is_late && open.first_excuse != nullptr && (core_.has_outsider || core_.nodes.empty()))
      late_excuse_ = open.first_excuse;
    if (!operation.returned || operation.result == ResultKind::unavailable)
      return on_failure(open, operation);
    for (Service* const service : {&service_of(open), &all_shards_[operation.kind]}) {
      service->last_success = now_.at;
      for (auto& [code, stall] : service->stalls) close(stall, now_.at);
    }
    // Service proves nothing unless some node is out of action.
    if (is_late && open.first_excuse == nullptr && core_.has_outsider) count_judgement();
  }

  // ---- Case 1: waiting ----

  [[nodiscard]] TimeBound bound_for(const Operation& operation) const {
    TimeBound bound = is_stated() ? TimeBound{within_} : machines().time_to_serve(operation);
    if (const Excuse* const excuse =
            machines().why_unreachable(operation.id.client, current_core()))
      bound.excuse = excuse;
    return bound;
  }

  // Accounts for the operation's wait so far, and decides where it counts from now on.
  void resume(OpenOperation& open, MonotonicTime at) {
    const TimeBound bound = bound_for(open.operation);
    open.bound.time = bound.time;  // It grows while a copy makes progress.
    stop_waiting(open, at);
    open.bound = bound;
    if (open.first_excuse == nullptr) open.first_excuse = bound.excuse;
    open.lost_tries = std::max<std::size_t>(open.lost_tries, core_.lost_tries);
    shown_bound_ = std::max(shown_bound_, {core_.has_outsider, bound.time});
    // The built-in client is a part of the store, which is therefore responsible for its choice of
    // a node, unless the step names one.
    const NodeId via = open.operation.via;
    if (is_built_in() ? !via.is_none() && is_outsider(via) : is_outsider(open.target)) return;
    Service& service = service_of(open);
    // This excuses only the wait, so case 2 still finds a system that never serves.
    if (bound && core_.is_before_faults && service.last_success == MonotonicTime{})
      open.bound.excuse = &excuse::kStartingUp;
    open.stall = &stall_of(service, open.bound.excuse);
    open.stall->advance(at);
    open.stall->allowance = core_.lost_tries * aftermath().schedule->client.try_timeout;
    ++open.stall->waiting_clients;
  }

  void resume_all(MonotonicTime at) {
    for (auto& [id, open] : open_) {
      if (!open.operation.id.is_none()) resume(open, at);
    }
  }

  void note_wait(const OpenOperation& open, MonotonicTime at) const {
    Stall& stall = *open.stall;
    stall.advance(at);
    if (stall.waited > open.bound.time && !stall.overdue)
      stall.overdue = {now_, open.operation, open.bound};
  }

  void stop_waiting(OpenOperation& open, MonotonicTime at) const {
    if (open.stall == nullptr) return;
    note_wait(open, at);
    --std::exchange(open.stall, nullptr)->waiting_clients;
  }

  void close_all(MonotonicTime at) {
    for (auto& [id, open] : open_) {
      stop_waiting(open, at);
      open.service = nullptr;
    }
    for (auto& [name, service] : services_) {
      for (auto& [code, stall] : service.stalls) close(stall, at);
    }
    services_.clear();
    all_shards_.clear();
  }

  void close(Stall& stall, MonotonicTime at) {
    if (stall.waiting_clients != 0 && stall.counted_until < at) {
      for (const auto& [id, open] : open_) {
        if (open.stall == &stall) note_wait(open, at);
      }
    }
    if (stall.overdue && !stall.is_reported) report_wait(stall, *stall.overdue);
    stall = {.waiting_clients = stall.waiting_clients,
             .counted_until = std::max(at, start_of(core_)),
             .allowance = stall.allowance};
  }

  // Only the longest wait is reported, because it shows which bound the system would meet.
  void report_wait(const Stall& stall, const Overdue& overdue) {
    TimeBound bound = overdue.bound;
    // The store's timeouts say when it serves a new try, but not when a client sends one.
    if (bound && follows_from_timeouts() && stall.late_tries < kTriesMax)
      bound.excuse = &excuse::kSlowRetries;
    const Operation& operation = overdue.operation;
    const Key shard =
        operation.kind == OperationKind::configure ? operation.key : shard_of(operation);
    Finding finding = finding_of(
        "no " + subject_text(operation.kind, shard) + " succeeded from " +
            to_seconds_text(stall.first_wait) + " to " + to_seconds_text(stall.counted_until) +
            " while clients waited for " + to_seconds_text(MonotonicTime(stall.waited)),
        operation, bound);
    finding.code = stall.was_refused ? "unavailable" : "no-answer";
    finding.fields.merge(Details().add("outage", MonotonicTime(stall.waited)).take());
    finding.subject.until = overdue.time;
    if (!bound) return report(overdue.time.at, overdue.time.event, std::move(finding));
    count_judgement();
    if (stall.waited <= longest_.waited) return;
    longest_ = stall;
    longest_finding_ = std::move(finding);
  }

  // ---- Case 2: failures ----

  void on_failure(const OpenOperation& open, const Operation& operation) {
    if (open.tries_at_core == 0) return;
    Stall* outage = add_failure(service_of(operation), open, operation);
    // With many shards, all operations can fail without any shard seeing enough of them.
    if (!follows_from_timeouts()) {
      if (Stall* const all = add_failure(all_shards_[operation.kind], open, operation))
        outage = all;
    }
    if (outage == nullptr) return;
    Stall& own = stall_of(service_of(operation), open.first_excuse);
    const bool is_known = own.is_reported || outage->is_reported;
    own.is_reported = outage->is_reported = true;
    if (is_known) return;
    count_judgement(open.first_excuse == nullptr ? 1 : 0);
    Finding finding = finding_of("the " + subject_text(operation.kind, operation.key) + " at " +
                                     to_seconds_text(operation.invoked) + " failed",
                                 operation, {open.bound.time, open.first_excuse});
    finding.code = operation.returned ? "unavailable" : "no-answer";
    report(now_.at, now_.event, std::move(finding));
  }

  // Returns the stall if its failures amount to an outage.
  Stall* add_failure(Service& service, const OpenOperation& open,
                     const Operation& operation) const {
    Stall& stall = stall_of(service, open.first_excuse);
    const bool is_rejected = operation.returned && operation.kind == OperationKind::transaction;
    // A rejection can be the right answer, so the waits for several of them do not add up.
    if (is_rejected && !stall.overdue) stall.waited = {};
    stall.was_refused = operation.returned.has_value();
    const MonotonicTime invoked = open.operation.invoked;
    if (!stall.first_failure) stall.first_failure = invoked;
    if (invoked - outage_start(service, *stall.first_failure, open) < open.bound.time)
      return nullptr;
    (is_rejected ? stall.rejections : stall.failed_tries) += open.tries_at_core;
    stall.lost_tries = std::max(stall.lost_tries, open.lost_tries);
    return stall.failed_tries >= kTriesMax + stall.lost_tries ||
                   stall.rejections >= kRejectedTransactionsMax
               ? &stall
               : nullptr;
  }

  [[nodiscard]] MonotonicTime outage_start(const Service& service, MonotonicTime first_failure,
                                           const OpenOperation& open) const {
    // Once the store's timeouts have passed, nothing explains even a short outage.
    if (follows_from_timeouts()) return core_.since;
    const MonotonicTime unserved = std::max(core_.since, service.last_success);
    // If service had resumed, or if tries fail by chance, a failure says nothing about the think
    // time before it.
    const bool has_resumed = unserved - core_.since >= open.bound.time;
    const bool is_lossy = open.lost_tries != 0 ||
                          machines().time_to_serve(open.operation).excuse == &excuse::kLossyNetwork;
    return has_resumed || is_lossy ? std::max(unserved, first_failure) : unserved;
  }

  // ---- Wording ----

  static std::string subject_text(OperationKind kind, const Key& of) {
    return std::string(to_name(kind)) + (of.empty() ? "" : " of " + of);
  }

  [[nodiscard]] std::string bound_text(Duration bound) const {
    if (is_stated()) return rejoin::to_text(bound);
    return rejoin::to_text(bound) +
           (is_built_in() ? ", the bound derived from the settings" : ", the default bound");
  }

  [[nodiscard]] Finding finding_of(std::string message, const Operation& operation,
                                   TimeBound bound) const {
    Evidence evidence;
    if (!core_.nodes.empty()) {
      message += ", although " + list_text(core_.nodes) + " had been healthy since " +
                 to_seconds_text(start_of(core_));
      evidence
          .add_event(start_of(core_), list_text(core_.nodes),
                     "run and reach each other from now on")
          .with_peers(core_.nodes);
    }
    return {.says = message + ", and service must resume within " + bound_text(bound.time),
            .evidence = evidence.add(operation).lines(),
            .fields = Details()
                          .add("request", to_name(operation.id))
                          .add("healthy", core_.nodes)
                          .add("since", start_of(core_))
                          .add("within", MonotonicTime(bound.time))
                          .take(),
            .excuse = bound.excuse};
  }

  Duration within_;
  const World* world_ = nullptr;
  FactTime now_;
  HealthyCore core_;  // as of `now_`
  TreeMap<RequestId, OpenOperation> open_;
  TreeMap<std::pair<Key, OperationKind>, Service> services_;
  TreeMap<OperationKind, Service> all_shards_;
  Stall longest_;
  Finding longest_finding_;
  // The longest bound while a node was out of action (true), or else at any time (false).
  std::pair<bool, Duration> shown_bound_{};
  const Excuse* late_excuse_ = nullptr;  // of an operation that would otherwise have been checked
};

[[maybe_unused]] const bool registered = register_invariant<MajorityServes>(
    "majority-serves",
    "a healthy majority serves clients again within a bound, while the faults of the other nodes "
    "last",
    "Checked while a majority of the nodes run and reach each other and the client. Every other "
    "node must be down, paused, or cut off from them in at least one direction. For each partition "
    "(each key of an external system) and kind of operation, it adds up how long clients wait with "
    "no success, since the last fault, start or stop that could delay the recovery. Think time "
    "does not count, nor does time "
    "that the client of an external system waits at one of the other nodes. It is violated when "
    "that sum exceeds `within`, or when operations that begin after the bound fail in a row with "
    "three tries at the healthy nodes. Rejected transactions take 100. No setting of the store "
    "exempts a nonzero `within`. `nemesis.lasting` draws such faults.",
    {.example = "replicate: raft\n"
                "timeline:\n"
                "  - { at: 2s, isolate: { target: leader, direction: in } }\n"
                "  - { workload: { keys: key-1..key-9, for: 30s, think: 500ms } }\n"
                "check: [majority-serves]",
     .blind_spot =
         "outages under a partial partition or a gray failure, such as `loss` or "
         "`slow-disk`, unless `within` is given and that is slight or confined to a minority; nor "
         "a client that starves while others are served",
     .rank = Rank::core},
    true,
    {param_spec("within", ParamType::duration, "0s",
                "how long service may take to resume; 0s means a bound that follows from the "
                "timeouts of the built-in store, or 30s for another system")},
    {.is_main = true});

}  // namespace

}  // namespace rejoin::sim::invariants::majority_serves
