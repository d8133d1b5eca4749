#include "sim/run/observers/recorder.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/records/metrics.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/deletes.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/run/causes/why.hpp"
#include "sim/run/observers/event_recorder.hpp"
#include "sim/run/recovery/final_reads.hpp"
#include "sim/run/timeline/spot_reader.hpp"
#include "sim/run/timeline/step_words.hpp"
#include "sim/run/timeline/timeline.hpp"
#include "sim/system/long_run.hpp"
#include "sim/system/measures/figures.hpp"

namespace rejoin::sim {

namespace {

bool changes_data(const Step& step) {
  if (const auto* workload = std::get_if<action::Workload>(&step.action)) {
    if (workload->background) return false;  // Its step completes before its first operation.
    return !workload->model.empty() ||
           algo::any_of(workload->mix, [](const auto& each) { return changes_key(each.first); });
  }
  const auto* operate = std::get_if<action::Operate>(&step.action);
  return operate != nullptr && operate->kind != OperationKind::read;
}

bool may_start_nodes(const Step& step) {
  const auto* inject = std::get_if<action::Inject>(&step.action);
  if (inject == nullptr) return std::holds_alternative<action::End>(step.action);
  return algo::count(Faults::find(inject->fault)->claims, Hold::renews, &Claim::hold) != 0;
}

void warn_of_absent_peers(const Step& repair, const World& world, RunRecord& record) {
  std::vector<NodeId> down;
  for (const auto& [id, node] : world.nodes()) {
    if (!node.up && node.member && world.map().names(id)) down.push_back(id);
  }
  if (down.empty()) return;
  record.warn({"repair-without-peers",
               repair.label + ": the repair cannot compare with " + list_text(down) +
                   (down.size() == 1 ? " while it is down" : " while they are down"),
               {{"step", repair.label}}});
}

}  // namespace

Recorder::Recorder(const RunView& run, const RunOptions& options, RunRecord& record,
                   EventRecorder* events)
    : schedule_(run.schedule),
      kernel_(run.kernel),
      world_(run.world),
      record_(record),
      events_(events),
      unexplained_(options.unexplained),
      verdict_only_(options.verdict_only &&
                    (!options.expectations || schedule_.expect.metrics.empty())),
      keeps_history_(!verdict_only_),
      stale_time_(world_),
      convergence_(schedule_),
      fewest_copies_(world_) {
  std::size_t operations = 0;
  const bool is_long = omits_history(schedule_);
  for (const Step& step : schedule_.timeline) {
    if (is_long && std::holds_alternative<action::Workload>(step.action)) streamed_[step.label];
    const auto* operate = std::get_if<action::Operate>(&step.action);
    if (operate != nullptr) operations += operate->keys.size() + operate->settings.size();
    if (operate != nullptr && operate->kind == OperationKind::read) read_steps_.insert(step.label);
    if (operate != nullptr && operate->expect) keeps_history_ = true;
  }
  if (keeps_history_) record.history.reserve(operations);
}

// ---- The table -----------------------------------------------------------------------------

void Recorder::on_fired(const Step& step) {
  take_late_rows();
  const MonotonicTime at = kernel_.now();
  row_of_step_[index_of(step)] = record_.transitions.size();
  record_.transitions.push_back({.at = at,
                                 .completed = at,
                                 .label = step.label,
                                 .what = verdict_only_ ? "" : words_of(step),
                                 .nodes = {},
                                 .is_drawn = step.origin == Step::Origin::nemesis});
}

void Recorder::on_completed(const Step& step) {
  const std::size_t row = row_of_step_.at(index_of(step));
  record_.transitions[row].completed = kernel_.now();
  if (!verdict_only_) complete_row(row, changes_data(step), may_start_nodes(step));
}

void Recorder::on_expired(const Step& step) {
  if (verdict_only_) return;
  take_late_rows();
  const MonotonicTime at = kernel_.now();
  const Transition& began = record_.transitions[row_of_step_.at(index_of(step))];
  record_.transitions.push_back({.at = at,
                                 .completed = at,
                                 .label = end_label(began.label),
                                 .what = endings_.at(index_of(step)),
                                 .nodes = {},
                                 .is_drawn = began.is_drawn});
  complete_row(record_.transitions.size() - 1, false, true);
}

void Recorder::complete_row(std::size_t transition, bool writes, bool starts_nodes) {
  take_row(transition);
  TreeSet<NodeId> awaited;
  for (const NodeSnapshot& cell : record_.transitions[transition].nodes) {
    if (starts_nodes && !world_.node(cell.node).up) awaited.insert(cell.node);
  }
  if (!writes && awaited.empty()) return;
  late_rows_[transition] = {.awaited = std::move(awaited), .taken = !writes, .writes = writes};
  rows_due_ = std::min(rows_due_, record_.transitions[transition].completed + 1s);
}

void Recorder::close_rows(MonotonicTime at, const FactSource& source, const Fact& fact) {
  // A step starts a process in another event of the same instant.
  const bool by_step = is_any<fact::ProcessStarted>(fact) && at == record_.transitions.back().at;
  if (at > rows_due_ || (!by_step && !source.twin && !source.node.is_none())) take_late_rows();
}

void Recorder::close_rows_of_starts(MonotonicTime at, const FactSource& source, const Fact& fact) {
  const auto* const written = std::get_if<fact::RecordWritten>(&fact);
  // An external system shows the keys on its disk again after each start.
  const bool may_be_recovered = !world_.system().reports_internals && written != nullptr &&
                                written->cause != fact::WriteCause::repair;
  for (auto& [row, late] : late_rows_) {
    if (late.writes || late.over || source.twin || at == record_.transitions[row].at ||
        (may_be_recovered && late.awaited.contains(source.node)))
      continue;
    if (!late.taken) take_row(row);
    late.over = true;
  }
}

void Recorder::on_injected(const Step& step, const std::string& says, const Injection& injection) {
  const auto& inject = std::get<action::Inject>(step.action);
  const FaultSpec& spec = *Faults::find(inject.fault);
  record_.transitions[row_of_step_.at(index_of(step))].what = says;
  fault_of_step_[index_of(step)] = record_.faults.size();
  if (inject.lasts && !verdict_only_)
    endings_[index_of(step)] = injection.ending.empty() ? "fault ends: " + says : injection.ending;
  // Of what is done in a moment, what it touched is all that it did.
  const bool momentary = spec.does.empty() || (injection.touched != 0 && injection.is_momentary());
  record_.faults.push_back({.label = step.label,
                            .fault = inject.fault,
                            .may_miss = inject.may_miss,
                            .touched = injection.touched,
                            .unit = std::string(spec.touches),
                            .of = std::string(momentary ? spec.touches : spec.does),
                            .what = verdict_only_ ? "" : says,
                            .at = kernel_.now(),
                            .until = spec.ends ? kForever : kernel_.now(),
                            .nodes = injection.nodes});
  if (injection.touched != 0) ++record_.injected[inject.fault];
  if (injection.touched != 0 && !verdict_only_) convergence_.on_injected(step);
  if (spec.traits.orders_repair && injection.touched != 0)
    warn_of_absent_peers(step, world_, record_);
  // A fault that may miss makes no entry by missing.
  if (injection.touched != 0 || inject.may_miss) return;
  record_.injected.try_emplace(inject.fault, 0);
  const std::string hint =
      spec.traits.adds_member ? "; a node that crashed needs `restart` with `wipe: true`" : "";
  record_.warn({"fault-without-target",
                step.label + ": " + says + ": the fault found nothing to act on" + hint,
                {{"step", step.label},
                 {"fault", inject.fault},
                 {"why", inject.fault + " found nothing to act on"}}});
}

void Recorder::add_effects(const Timeline& timeline) {
  for (const auto& [step, index] : fault_of_step_) {
    FaultRecord& fault = record_.faults[index];
    fault.did = timeline.done_by(step);
    fault.unfinished = timeline.why_unfinished(step);
    if (!fault.unfinished.empty()) continue;
    if (fault.touched == 0 || fault.did != 0 || fault.may_miss || timeline.is_unmet(step)) continue;
    record_.warn(
        {"fault-without-effect",
         fault.label + ": " + record_.transitions[row_of_step_.at(step)].what +
             ": the fault had no effect",
         {{"step", fault.label}, {"fault", fault.fault}, {"why", fault.fault + " had no effect"}}});
  }
}

// What clients were answered: known when the run has ended, for an answer may never come.
void Recorder::add_answers() {
  TreeMap<std::string_view, Answers> answers = streamed_;
  for (const Operation& operation : record_.history) {
    answers[operation.label].count(operation);
    const bool open = !operation.returned && !given_up_.contains(operation.id);
    if (open) note_unanswered(operation);
  }
  TreeSet<std::string_view> optional;
  for (const Step& step : schedule_.timeline) {
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    if (operate != nullptr && operate->may_miss) optional.insert(step.label);
  }
  for (Transition& step : record_.transitions) {
    const auto of_step = answers.find(step.label);
    const std::string words = of_step == answers.end() ? "" : of_step->second.words();
    if (!words.empty()) step.what += ": " + words;
    if (of_step == answers.end() && optional.contains(step.label))
      step.what += ": skipped, because the node is out of reach for good";
  }
}

const std::vector<NodeSnapshot>& Recorder::row() {
  if (std::exchange(is_row_current_, true)) return row_;
  row_writes_ = world_.durability().tally(world_, /*is_over=*/false);
  return row_ = world_.snapshots();
}

void Recorder::take_row(std::size_t transition) {
  record_.transitions[transition].nodes = row();
  record_.transitions[transition].lost_writes = row_writes_.lost;
  record_.transitions[transition].unavailable_writes = row_writes_.unavailable;
}

void Recorder::take_late_rows() {
  rows_due_ = kForever;
  for (auto& [row, late] : late_rows_) {
    if (!late.taken && !late.over) take_row(row);
    late.over = true;
    algo::erase_if(late.awaited, [this](NodeId node) { return world_.node(node).up; });
    if (record_.transitions[row].at < record_.transitions.back().at) late.awaited.clear();
  }
  algo::erase_if(late_rows_, [](const auto& each) { return each.second.awaited.empty(); });
}

void Recorder::take_rows_of(NodeId returned) {
  for (auto& [row, late] : late_rows_) {
    if (late.over || late.awaited.erase(returned) == 0) continue;
    take_row(row);
    late.taken = true;
  }
}

void Recorder::take_cells_of(NodeId started, MonotonicTime at) {
  for (auto& [row, late] : late_rows_) {
    if (at != record_.transitions[row].at || !late.awaited.contains(started)) continue;
    if (!late.over) late.taken = false;
    for (NodeSnapshot& cell : record_.transitions[row].nodes) {
      if (cell.node == started) cell = world_.snapshot(started, at);
    }
  }
}

// ---- Facts ---------------------------------------------------------------------------------

// What programs say of themselves.
void Recorder::note(MonotonicTime at, const FactSource& source, const Fact& fact) {
  constexpr std::size_t kLinesMax = 200;
  if (const auto* const logged = std::get_if<fact::Logged>(&fact)) {
    ++record_.log_lines;
    // Trimmed now and then: moving all of them for each line would take its time.
    if (record_.log.size() >= 2 * kLinesMax) {
      record_.log.erase(record_.log.begin(), record_.log.end() - kLinesMax);
    }
    const NodeId host = source.client.is_none() ? source.node : client_machine(source.client);
    record_.log.push_back({.at = at, .node = host, .text = logged->text});
  } else if (const auto* const warning = std::get_if<fact::Warned>(&fact)) {
    warn(declared_diagnosis(*warning));
  } else if (const auto* const differs = std::get_if<fact::ReplayMayDiffer>(&fact)) {
    warn({kReplayMayDiffer,
          "a replay of this run may differ: " + differs->why,
          {{"why", differs->why}}});
  }
}

void Recorder::warn(const DeclaredDiagnosis& warning) {
  if (algo::count(record_.diagnoses, warning.says, &Diagnosis::says) == 0) record_.warn(warning);
}

// False unless the fact is about an operation that the history leaves out.
bool Recorder::count_streamed(MonotonicTime at, const Fact& fact) {
  const auto* const invoked = std::get_if<fact::OperationInvoked>(&fact);
  if (invoked != nullptr) return streamed_.contains(invoked->operation.label);
  const auto* const returned = std::get_if<fact::OperationReturned>(&fact);
  const auto* const abandoned = std::get_if<fact::OperationAbandoned>(&fact);
  if (returned == nullptr && abandoned == nullptr) return false;
  const Operation& operation = returned != nullptr ? returned->operation : abandoned->operation;
  const auto answers = streamed_.find(operation.label);
  if (answers == streamed_.end()) return false;
  answers->second.count(operation);
  figures_.add(operation, at, abandoned != nullptr);
  return true;
}

void Recorder::keep_history(MonotonicTime at, const Fact& fact) {
  if (!streamed_.empty() && count_streamed(at, fact)) return;
  if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    operations_[invoked->operation.id] = record_.history.size();
    record_.history.push_back(invoked->operation);
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    const std::size_t* const position = operations_.find(returned->operation.id);
    CHECK_THAT(position != nullptr);
    record_.history[*position] = returned->operation;
  }
}

FactSet Recorder::interests() const {
  constexpr FactSet kOperations = fact_set<fact::OperationInvoked, fact::OperationReturned>();
  constexpr FactSet kDoubts = fact_set<fact::ReplayMayDiffer>();
  if (verdict_only_) return keeps_history_ ? kOperations | kDoubts : kDoubts;
  return ~fact_set<fact::SyncRequested, fact::SyncCompleted, fact::StoreDurable,
                   fact::HealthChecked, fact::EntryAppended, fact::Committed, fact::EntryApplied>();
}

void Recorder::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  // A search reports this warning, and shrinks differently because of it.
  if (is_any<fact::ReplayMayDiffer>(fact)) note(at, source, fact);
  keep_history(at, fact);
  if (verdict_only_) return;
  if (is_any<fact::GateOpened>(fact) && !source.twin) return take_rows_of(source.node);
  is_row_current_ = false;
  count(source, fact);
  note(at, source, fact);
  stale_time_.on_fact(at, source, fact);
  // What a twin suffers is not its node's.
  if (source.twin) return;
  convergence_.on_fact(at, fact);
  fewest_copies_.on_fact(fact);
  if (const auto* f = std::get_if<fact::RecordWritten>(&fact)) {
    note_overruled(*f);
  } else if (const auto* lost = std::get_if<fact::ConflictLost>(&fact)) {
    // One that was acknowledged before the other began has no claim; a later one has, whatever
    // clocks made of it.
    if (!world_.older(lost->lost, lost->kept)) hidden_.insert(lost->lost);
  } else if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) {
    absences_[source.node].push_back({.from = at, .until = {}});
  } else if (std::holds_alternative<fact::ProcessStarted>(fact) && !source.node.is_none()) {
    std::vector<Span>& absences = absences_[source.node];
    if (!absences.empty() && !absences.back().until) absences.back().until = at;
    take_cells_of(source.node, at);
  } else if (std::holds_alternative<fact::RepairStarted>(fact)) {
    take_rows_of(source.node);
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    if (returned->operation.kind == OperationKind::read) on_read(returned->operation);
  } else if (const auto* abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    given_up_[abandoned->operation.id] = at;
    note_unanswered(abandoned->operation);
  }
}

void Recorder::count(const FactSource& source, const Fact& fact) {
  const auto add = [this](std::string_view name) { ++counts_[name]; };
  if (const auto* f = std::get_if<fact::HookFired>(&fact)) {
    if (f->copy_to != source.node) return;
    add("hooks_fired");
    if (f->copy_from.empty()) add("hooks_without_source");
  } else if (std::holds_alternative<fact::HintStored>(fact)) {
    add("hints_stored");
  } else if (const auto* hint = std::get_if<fact::HintEnded>(&fact)) {
    add(hint->is_delivered() ? "hints_delivered" : "hints_dropped");
  } else if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
    if (written->cause == fact::WriteCause::collection) add("tombstones_collected");
  } else if (std::holds_alternative<fact::RepairStarted>(fact)) {
    add("repairs_started");
  } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&fact)) {
    add("repairs_completed");
    counts_["repair_rounds"] += completed->rounds;
  } else if (const auto* failed = std::get_if<fact::RepairFailed>(&fact)) {
    add("repairs_failed");
    counts_["repair_rounds"] += failed->rounds;
  } else if (const auto* won = std::get_if<fact::BecameLeader>(&fact)) {
    if (won->group == kClusterGroup) add("elections");
  } else if (const auto* leading = std::get_if<fact::LeadingShown>(&fact)) {
    if (leading->leads) add("elections");
  } else if (std::holds_alternative<fact::MessageRejected>(fact)) {
    add("rejected_messages");
  } else if (std::holds_alternative<fact::RebalanceRefused>(fact)) {
    add("rebalances_refused");
  } else if (const auto* removed = std::get_if<fact::MemberRemoved>(&fact)) {
    if (!removed->on_leader) return;
    const LogIndex index = world_.node(source.node).applied;
    if (removals_.emplace(index, removed->node, removed->incarnation).second)
      add("members_removed");
  } else if (const auto* map = std::get_if<fact::MapApplied>(&fact)) {
    if (map->on_leader && maps_.emplace(map->map->epoch, map->fingerprint).second)
      add("maps_applied");
  } else if (std::holds_alternative<fact::OperationAbandoned>(fact)) {
    add("abandoned_operations");
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    if (returned->operation.result == ResultKind::ok) add("acknowledged_writes");
  }
}

// ---- Reads ---------------------------------------------------------------------------------

void Recorder::on_read(const Operation& read) {
  ReadRecord out{.operation = read, .stale = false, .expected_value = {}, .why = {}};
  const bool is_extra =
      read.label == SpotReader::kLabel || read.label == FinalReads::kLabel || is_probe(read);
  if (read.result == ResultKind::unavailable) {
    ++counts_["unavailable_reads"];
  } else if (const Operation* missed = world_.missed_by(read)) {
    out.stale = true;
    out.is_at_non_owner = world_.is_at_non_owner(read);
    out.expected_value =
        missed->kind == OperationKind::remove ? "not-found (deleted)" : missed->value;
    if (const auto down = absences_.find(read.served_by);
        down != absences_.end() && !down->second.empty())
      out.why = why_without_log(schedule_, world_, down->second.back(), read);
    if (events_ != nullptr) events_->on_stale(read, *missed, out.why);
    const bool shown = events_ != nullptr || is_extra || read_steps_.contains(read.label);
    if (out.why.empty() && shown && unexplained_ != nullptr && !streamed_.contains(read.label)) {
      unexplained_->push_back({.read = read.id, .missed = missed->id, .key = read.key});
    }
    const bool gone = missed->kind == OperationKind::remove;
    if (out.is_at_non_owner) {
      ++counts_["non_owner_reads"];
    } else if (read.result == ResultKind::value) {
      ++counts_["stale_reads"];
      if (gone) ++counts_["phantom_reads"];
      if (gone && !lags_behind_delete(world_, read, *missed) &&
          resurrected_.insert(read.key).second)
        ++counts_["resurrections"];
    } else {
      ++counts_["missing_reads"];
    }
    const Staleness behind = out.is_at_non_owner ? Staleness{} : world_.staleness(read);
    const auto raise = [this](const char* metric, std::uint64_t value) {
      std::uint64_t& most = counts_[metric];
      most = std::max(most, value);
    };
    raise("staleness_versions_max", behind.versions);
    raise("staleness_max_ns", static_cast<std::uint64_t>(behind.time.count()));
  }
  if (read_steps_.contains(read.label) || (is_extra && out.stale))
    record_.reads.push_back(std::move(out));
}

void Recorder::note_unanswered(const Operation& operation) {
  if (operation.kind != OperationKind::read || !read_steps_.contains(operation.label)) return;
  record_.reads.push_back(
      {.operation = operation, .stale = false, .expected_value = {}, .why = {}});
}

// ---- Metrics -------------------------------------------------------------------------------

void Recorder::set_metric(const std::string& name, std::uint64_t value) {
  record_.metrics[name] = static_cast<std::int64_t>(value);
}

void Recorder::note_overruled(const fact::RecordWritten& written) {
  // A leader puts concurrent writes in an order, so none of them loses.
  if (!written.replaced || *written.replaced == written.origin || world_.has_primaries()) return;
  const RequestId lost = written.stored ? *written.replaced : written.origin;
  const RequestId kept = written.stored ? written.origin : *written.replaced;
  if (!world_.older(lost, kept) && !world_.older(kept, lost)) overruled_.insert(lost);
}

// What was acknowledged, and is nowhere: nobody who wrote in its place had seen it.
void Recorder::count_conflicts() {
  TreeSet<RequestId> lost = hidden_;
  for (const RequestId id : overruled_) {
    const Operation* const write = world_.find_write(id);
    if (write == nullptr) continue;
    const ShadowKey& key = *world_.history_of(write->key)->stored;
    const bool is_held = algo::any_of(key.holders, [&](const ShadowKey::Holder& holder) {
      return holder.partition == key.partition && holder.record && !holder.record->erased &&
             holder.record->any_origin([id](RequestId origin) { return origin == id; });
    });
    if (!is_held) lost.insert(id);
  }
  for (const RequestId id : lost) {
    const Operation* const write = world_.find_write(id);
    if (write != nullptr && write->returned) ++counts_["conflicts_lost"];
  }
}

void Recorder::finish(const Timeline& timeline, const WriteTally& writes) {
  add_effects(timeline);
  const Traffic& traffic = kernel_.traffic();
  record_.messages = traffic.messages;
  record_.bytes = traffic.bytes;
  record_.messages_by_purpose = traffic.messages_by_purpose;
  record_.bytes_by_purpose = traffic.bytes_by_purpose;
  if (!verdict_only_) {
    take_late_rows();
    add_answers();
    add_metrics(writes);
  }
  // An operation that reads before it writes is reported later than it began.
  if (!std::ranges::is_sorted(record_.history, {}, &Operation::invoked)) {
    algo::stable_sort(record_.history, {}, &Operation::invoked);
  }
}

void Recorder::add_metrics(const WriteTally& writes) {
  const Traffic& traffic = kernel_.traffic();
  counts_["lost_writes"] = writes.lost;
  counts_["unavailable_writes"] = writes.unavailable;
  count_conflicts();
  for (const NodeSnapshot& snapshot : row()) {
    counts_["stale_keys"] += snapshot.stale_keys;
    counts_["missing_keys"] += snapshot.missing_keys;
  }
  const bool converged = counts_["stale_keys"] == 0 && counts_["missing_keys"] == 0;
  for (const MetricSpec& metric : metric_specs()) {
    if (metric.of >= MetricOf::workload) continue;  // Other observers add those.
    const std::uint64_t* const count = counts_.find(metric.name);
    record_.metrics.emplace_last(metric.name,
                                 count == nullptr ? 0 : static_cast<std::int64_t>(*count));
  }
  for (std::size_t p = 0; p < kPurposeCount; ++p) {
    const std::string purpose(to_name(static_cast<Purpose>(p)));
    set_metric(purpose + "_messages", traffic.messages_by_purpose[p]);
    set_metric(purpose + "_bytes", traffic.bytes_by_purpose[p]);
  }
  for (const auto& [name, value] : std::move(figures_).finish(
           record_.history, given_up_, kernel_.now(), record_.cost_details)) {
    record_.metrics[name] = value;
  }
  set_metric("stale_ns", static_cast<std::uint64_t>(stale_time_.any(kernel_.now()).count()));
  set_metric("stale_key_ns", static_cast<std::uint64_t>(stale_time_.copies(kernel_.now()).count()));
  set_metric("stale_copies_max", stale_time_.peak());
  record_.staleness = stale_time_.curve(kernel_.now());
  set_metric("messages", traffic.messages);
  set_metric("bytes", traffic.bytes);
  set_metric("dropped_messages", traffic.dropped);
  set_metric("duplicated_messages", traffic.duplicated);
  set_metric("corrupted_messages", traffic.corrupted);
  set_metric("retransmitted_messages", traffic.retransmitted);
  set_metric("disk_bytes", kernel_.disk_bytes_written());
  record_.metrics["min_copies"] = fewest_copies_.fewest();
  record_.metrics["converged_after_ns"] =
      converged ? std::optional<std::int64_t>(convergence_.time().count()) : std::nullopt;
  if (world_.system().reports_internals) return;
  record_.shows_keys = world_.shows_stores();
  for (const MetricSpec& metric : metric_specs()) {
    const bool has =
        metric.of == MetricOf::any || (metric.of == MetricOf::stores && record_.shows_keys);
    if (!has) record_.metrics.erase(std::string(metric.name));
  }
}

}  // namespace rejoin::sim
