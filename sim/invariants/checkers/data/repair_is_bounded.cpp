#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/checkers/data/repair_is_bounded/waste.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/machines.hpp"

namespace rejoin::sim::invariants::repair_is_bounded {

namespace {

constexpr FactSet kOfIdleTime =
    fact_set<fact::RepairStarted, fact::RepairCompleted, fact::RepairFailed, fact::RecordWritten,
             fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
             fact::FaultInjected, fact::FaultEnded, fact::MembersApplied, fact::MapApplied,
             fact::OperationInvoked, fact::OperationReturned>();

class RepairIsBounded final : public Invariant {
 public:
  explicit RepairIsBounded(const Params& params)
      : Invariant(Waste::from(params) ? kOfIdleTime | Waste::kFacts : kOfIdleTime),
        rounds_(static_cast<std::uint64_t>(params.get<std::int64_t>("rounds"))),
        longest_(params.get<Duration>("longest")),
        waste_(Waste::from(params)) {}

  void before(const FactEvent& event, const World& world) override {
    if (waste_ && Waste::kFacts.contains(event.fact.index())) {
      if (auto finding = waste_->absorb(event, world, aftermath()))
        report(event, *std::move(finding));
    }
    if (!kOfIdleTime.contains(event.fact.index())) return;
    const NodeId node = event.source.node;
    if (const auto* started = std::get_if<fact::RepairStarted>(&event.fact)) {
      ++repairs_;
      under_way_[{node, started->partition}] = event.at;
    } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&event.fact)) {
      under_way_.erase({node, completed->partition});
      if (completed->records > 0 && completed->changed == 0) {
        Moved& moved = moved_[{node, completed->partition}];
        ++moved.times;
        moved.records += completed->records;
        moved.last = event.at;
      }
    } else if (const auto* failed = std::get_if<fact::RepairFailed>(&event.fact)) {
      under_way_.erase({node, failed->partition});
    } else if (const auto* written = std::get_if<fact::RecordWritten>(&event.fact)) {
      if (!written->stored || written->cause == fact::WriteCause::collection) return;
      if (written->cause == fact::WriteCause::foreground) return disturb(event.at);
      Stored& stored = stored_[{node, written->key}][written->origin];
      ++stored.times;
      stored.last = event.at;
    } else {
      if (is_any<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted>(event.fact)) {
        algo::erase_if(under_way_, [&](const auto& each) { return each.first.first == node; });
      }
      if (!is_read(event.fact)) disturb(event.at);
    }
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    count_judgement(repairs_ + (waste_ ? waste_->checked() : 0));
    for (const auto& [what, started] : under_way_) {
      const MonotonicTime since = std::max(started, disturbed_);
      if (at - since < longest_) continue;
      const auto& [node, partition] = what;
      if (!is_new(node, {})) continue;
      Evidence evidence;
      evidence.add_event(started, node, "starts to repair " + to_name(partition))
          .add_event(disturbed_, "the cluster", "has no more writes or faults");
      report(at, event,
             {.node = node,
              .says = "at the end " + to_name(node) + " has been repairing " + to_name(partition) +
                      " since " + to_seconds_text(started) +
                      ", although nothing has been written and nothing has changed since " +
                      to_seconds_text(disturbed_),
              .evidence = evidence.lines(),
              .code = "unfinished",
              .fields = Details()
                            .add("partition", partition.value)
                            .add("started", started)
                            .add("quiet_since", disturbed_)
                            .take(),
              .excuse = why_blocked(world, partition)});
    }
    for (const auto& [where, versions] : stored_) judge(world, at, event, where, versions);
    for (const auto& [where, moved] : moved_) judge(at, event, where, moved);
  }

  [[nodiscard]] bool needs_leader() const override { return true; }
  [[nodiscard]] std::string why_vacuous() const override { return "no node started a repair"; }

 private:
  // A follower cannot catch up in a partition that has lost its leader for good, and a move cannot
  // finish without its source. Replicas that have no leader need only each other.
  [[nodiscard]] const Excuse* why_blocked(const World& world, PartitionId partition) const {
    const Machines* const machines = aftermath().machines;
    if (machines == nullptr) return nullptr;
    const bool needs_leader =
        world.leadership_of(partition) != nullptr || world.logs().voters_of(partition) != nullptr;
    const Excuse* const no_leader = machines->time_to_lead(partition).excuse;
    if (needs_leader && no_leader != nullptr) return no_leader;
    const Move* const move = world.map().move_of(partition);
    const bool lost_source = move != nullptr && !move->from.is_none() && !world.node(move->from).up;
    return lost_source ? &excuse::kPartitionMoving : nullptr;
  }

  struct Stored {
    std::uint64_t times = 0;
    MonotonicTime last{};
  };
  // By repairs that changed nothing.
  struct Moved {
    std::uint64_t times = 0;
    std::uint64_t records = 0;
    MonotonicTime last{};
  };
  using Place = std::pair<NodeId, Key>;

  static bool is_read(const Fact& fact) {
    const auto* invoked = std::get_if<fact::OperationInvoked>(&fact);
    const auto* returned = std::get_if<fact::OperationReturned>(&fact);
    const Operation* operation = invoked != nullptr    ? &invoked->operation
                                 : returned != nullptr ? &returned->operation
                                                       : nullptr;
    return operation != nullptr && operation->kind == OperationKind::read;
  }

  void disturb(MonotonicTime at) {
    disturbed_ = at;
    stored_.clear();
    moved_.clear();
  }

  // Replicas that are equal have nothing to send each other.
  void judge(MonotonicTime at, std::uint64_t event, const std::pair<NodeId, PartitionId>& where,
             const Moved& moved) {
    const auto& [node, partition] = where;
    if (moved.times <= rounds_ || !is_new(node, {})) return;
    Evidence evidence;
    evidence.add_event(disturbed_, "the cluster", "has no more writes or faults")
        .add_event(moved.last, node,
                   "has fetched " + count_text(moved.records, "record") + " of " +
                       to_name(partition) + " since then, in " + count_text(moved.times, "repair") +
                       ", and changed nothing");
    report(at, event,
           {.node = node,
            .says = count_text(moved.times, "repair") + " of " + to_name(partition) + " by " +
                    to_name(node) + " fetched records and changed nothing since " +
                    to_seconds_text(disturbed_) + ", when the last write or other change ended",
            .evidence = evidence.lines(),
            .code = "needless-fetches",
            .fields = Details()
                          .add("partition", partition.value)
                          .add("repairs", moved.times)
                          .add("records", moved.records)
                          .add("quiet_since", disturbed_)
                          .take()});
  }

  // There are only so many versions: repairs that change something for ever store one again.
  void judge(const World& world, MonotonicTime at, std::uint64_t event, const Place& where,
             const TreeMap<RequestId, Stored>& versions) {
    const auto& [node, key] = where;
    for (const auto& [version, stored] : versions) {
      if (stored.times <= rounds_ || !is_new(node, key)) continue;
      Evidence evidence;
      evidence.add_event(disturbed_, "the cluster", "has no more writes or faults");
      for (const auto& [other, times] : versions) {
        evidence
            .add_event(times.last, node,
                       "a repair stores " + seen_text({other}, world) + " for " + key + ", " +
                           count_text(times.times, "time") + " since then")
            .citing({other});
      }
      report(
          at, event,
          {.node = node,
           .key = key,
           .says = "on " + to_name(node) + ", repairs stored the " + version_text(version, world) +
                   " of " + key + " " + count_text(stored.times, "time") + " since " +
                   to_seconds_text(disturbed_) + ", when the last write or other change ended",
           .evidence = evidence.lines(),
           .code = "stored-repeatedly",
           .fields = Details()
                         .add("write", to_name(version))
                         .add("times", stored.times)
                         .add("quiet_since", disturbed_)
                         .take()});
    }
  }

  std::uint64_t rounds_;
  Duration longest_;
  std::optional<Waste> waste_;
  std::uint64_t repairs_ = 0;
  MonotonicTime disturbed_{};  // by anything but reads and repairs, last
  TreeMap<std::pair<NodeId, PartitionId>, MonotonicTime> under_way_;  // since when
  TreeMap<Place, TreeMap<RequestId, Stored>> stored_;                 // by repairs, since then
  TreeMap<std::pair<NodeId, PartitionId>, Moved> moved_;              // since then
};

std::vector<ParamSpec> params() {
  std::vector<ParamSpec> out = {
      {.name = "rounds",
       .type = ParamType::integer,
       .unit = "times",
       .fallback = "3",
       .help = "maximum repairs on a node that store the same version or change nothing",
       .choices = {}},
      param_spec("longest", ParamType::duration, "10s",
                 "maximum duration of a repair once the cluster is idle")};
  for (ParamSpec& each : Waste::params()) out.push_back(std::move(each));
  return out;
}

[[maybe_unused]] const bool registered = register_invariant<RepairIsBounded>(
    "repair-is-bounded", "repairs finish once nothing else changes, and waste no more than allowed",
    "Checked at the end of the run, for the period after the last write, fault, process start or "
    "stop, and change of members or map. In that period no repair may run for longer than "
    "`longest`. Repairs on one node may store the same version of a key at most `rounds` times, "
    "and may fetch records of a partition without changing anything at most `rounds` times. The "
    "number of versions is finite, so repairs that change data forever must repeat one. Periodic "
    "comparisons that find no difference are always allowed. Repairs that keep failing are not "
    "checked, because the run does not record whether a source was reachable. The limits "
    "`known-records`, `repeats` and `slowdown` are off by default. They hold for the whole run, "
    "for "
    "each message whose sender and receiver are not affected by a fault.",
    {.example = "versions: hlc\n"
                "sync: merkle\n"
                "check:\n"
                "  - repair-is-bounded: { longest: 30s }",
     .blind_spot = "repairs that never start or keep failing, the cost of comparing replicas, or "
                   "the cost of read repair"},
    true, params());

}  // namespace

}  // namespace rejoin::sim::invariants::repair_is_bounded
