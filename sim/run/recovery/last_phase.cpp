#include "sim/run/recovery/last_phase.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/unmet.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/kernel/network/network.hpp"
#include "sim/run/timeline/open_orders.hpp"
#include "sim/system/system.hpp"
#include "sim/system/targets.hpp"

namespace rejoin::sim {

namespace {

constexpr std::string_view kLabel = "recovery phase";  // no step has it: labels have no spaces
constexpr std::string_view kDrawName = "last phase";   // Random selectors hash it.

}  // namespace

void LastPhase::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (source.node.is_none() || source.twin) return;
  work_.absorb(at, source.node, fact);
  if (is_any<fact::ProcessStarted>(fact)) past_[source.node].halt.reset();
  const auto* const halted = std::get_if<fact::ProcessHalted>(&fact);
  if (halted == nullptr) return;
  past_[source.node].halt = *halted;
  past_[source.node].is_explained = world_.ledger().explains(source.node, halted->code, at);
  // Nobody knows whether an external system can replace a node whose disk is lost.
  if (halted->code == HaltCode::departed ||
      (halted->code == HaltCode::corrupt && !world_.system().replaces_disks))
    std::erase(core_, source.node);
}

bool LastPhase::has_halted(NodeId node, HaltCode code) const {
  const Past& past = past_.at(node);
  return past.halt && past.halt->code == code;
}

void LastPhase::begin(Duration extra) {
  progress_.emplace(run_);
  began_ = looked_ = kernel_.now();
  earliest_look_ = began_ + schedule_.limits.settle_quiet;
  deadline_ = began_ + schedule_.limits.settle;
  extra_ = extra;
  if (!schedule_.limits.heal) return;
  timeline_.take_back_all();
  const std::vector<Address> hosts =
      resolve(schedule_.limits.core,
              {.schedule = schedule_, .kernel = kernel_, .world = world_, .label = kDrawName});
  for (const auto& [node, past] : past_) {
    const bool named = algo::find(hosts, kernel_.address_of(node)) != hosts.end();
    if (named && !has_halted(node, HaltCode::departed)) core_.push_back(node);
  }
  (void)revive();
}

void LastPhase::resume() {
  earliest_look_ = kernel_.now() + schedule_.limits.settle_quiet;
  deadline_ = kernel_.now() + schedule_.limits.settle;
}

MonotonicTime LastPhase::next_look() const {
  return std::min(deadline_,
                  std::max(earliest_look_, world_.last_change() + schedule_.limits.settle_quiet));
}

std::optional<End> LastPhase::look(MonotonicTime awaited) {
  const Duration quiet = schedule_.limits.settle_quiet;
  const MonotonicTime now = next_look();
  // Work that ended without a change has done so at some time since the last look.
  const bool was_pending = !pending_.empty() && world_.last_change() <= looked_;
  looked_ = now;
  pending_ = work_.at(now, deadline_, core_);
  if (now < deadline_ && revive()) pending_.emplace_back("a restart");
  if (schedule_.limits.heal && timeline_.has_due_order())
    pending_.emplace_back("an operator's order");
  if (schedule_.limits.heal && awaited > now) {
    pending_.emplace_back("a time bound");
    deadline_ = std::max(deadline_, now + std::max<Duration>(schedule_.limits.settle, 1ms));
  }
  if (!pending_.empty()) {
    earliest_look_ = std::max<MonotonicTime>(now + quiet / 4, kernel_.next_event_at());
  } else if (was_pending) {
    earliest_look_ = now + quiet;
  } else if (schedule_.limits.heal) {
    const MonotonicTime busy = std::max(kernel_.disks_slow_until(), kernel_.queues_long_until());
    earliest_look_ = std::max<MonotonicTime>(earliest_look_, busy + quiet);
  }
  const bool is_quiet =
      pending_.empty() && now >= earliest_look_ && now >= world_.last_change() + quiet;
  if (is_quiet) return End::settled;
  if (now < deadline_) return std::nullopt;
  if (!progress_->is_healthy_at(now)) return End::settled;
  if (extra_ == Duration::zero()) return progress_->has_begun() ? End::recovering : End::cut_short;
  const Duration more = std::min<Duration>(extra_, 30s);
  extra_ -= more;
  deadline_ += more;
  return std::nullopt;
}

bool LastPhase::can_talk(NodeId a, NodeId b) const {
  if (!schedule_.limits.heal) return false;
  const auto has_twin = [this](NodeId node) {
    const std::vector<Address> twins = kernel_.twins_of(node);
    return algo::any_of(twins, [this](Address t) { return kernel_.is_up(t); });
  };
  if (has_twin(a) || has_twin(b)) return false;  // who answers is anybody's guess
  const Address from = kernel_.address_of(a);
  const Address to = kernel_.address_of(b);
  return !kernel_.network().is_cut(from, to) && !kernel_.network().is_cut(to, from);
}

// Starts the nodes that are down and may be tried once more.
bool LastPhase::revive() {
  bool any = false;
  for (const NodeId node : core_) {
    Past& past = past_.at(node);
    const Address host = kernel_.address_of(node);
    if (kernel_.is_up(host) || past.tries == kTriesMax) continue;
    ++past.tries;
    const bool wipe = past.halt && past.is_explained &&
                      past.tries >= (has_halted(node, HaltCode::corrupt) ? 2 : kTriesMax);
    if (!kernel_.start(host, {.wipe = wipe ? Wipe::all : Wipe::none})) continue;
    const std::string name = to_name(node) + (wipe ? " (on an empty disk)" : "");
    if (algo::count(started_, name) == 0) started_.push_back(name);
    any = true;
  }
  return any;
}

// A node outside the cluster serves nothing, so no invariant notices it.
void LastPhase::warn_of_outsiders(RunRecord& record, bool must_recover) const {
  std::vector<NodeId> outside;
  for (const auto& [id, node] : world_.nodes()) {
    const bool fails_anyway = must_recover && std::ranges::binary_search(core_, id);
    if (node.up && !node.member && !fails_anyway) outside.push_back(id);
  }
  if (outside.empty()) return;
  const std::string why = why_no_leader({schedule_, kernel_, world_});
  record.warn({"outside-cluster",
               list_text(outside) + (outside.size() == 1 ? " is" : " are") +
                   " up, but not in the cluster at the end of the run" +
                   (why.empty() ? "" : ": " + why),
               {{"nodes", list_text(outside)}}});
}

void LastPhase::finish(RunRecord& record, const WriteTally& writes) const {
  if (!progress_) return;
  const std::string lost = world_.voters().lost_majority();
  if (!lost.empty()) {
    record.warn(
        {"majority-lost", lost + ": no leader can be elected again, so recovery is not checked"});
  }
  const bool must_recover = schedule_.limits.promises && lost.empty();
  warn_of_outsiders(record, must_recover);
  for (const auto& [node, past] : past_) {
    if (const std::vector<PartitionId> stopped = work_.diverged_partitions(node);
        !stopped.empty()) {
      record.warn({"follower-diverged",
                   to_name(node) + " has stopped following " +
                       (stopped.size() == 1 ? to_name(stopped.front())
                                            : count_text(stopped.size(), "partition")) +
                       ", because its log has diverged; only an operator can rebuild it",
                   {{"node", to_name(node)}}});
    }
    if (!world_.system().replaces_disks && has_halted(node, HaltCode::corrupt))
      record.warn({"stopped-after-damage",
                   to_name(node) + " is down: " + past.halt->reason,
                   {{"node", to_name(node)}}});
  }
  if (core_.empty()) return;
  Transition& row = record.transitions.emplace_back();
  row.at = began_;
  row.completed = kernel_.now();
  row.label = kLabel;
  row.what = "all faults end";
  if (!started_.empty()) {
    row.what += "; " + list_text(started_) + (started_.size() == 1 ? " starts" : " start");
  }
  row.nodes = world_.snapshots();
  row.lost_writes = writes.lost;
  row.unavailable_writes = writes.unavailable;
  if (!must_recover) return;
  for (const NodeId node : core_) {
    const ShadowNode& shadow = world_.node(node);
    if (world_.clusters().is_foreign(node) ||
        (shadow.up && shadow.member && !work_.is_unrepaired(node)))
      continue;
    const auto& halt = past_.at(node).halt;
    const Phrase& lacks = !shadow.up       ? unmet::kCoreDown
                          : !shadow.member ? unmet::kCoreRemoved
                                           : unmet::kCoreUnrepaired;
    std::string after = to_seconds_text(MonotonicTime(kernel_.now() - began_));
    if (!shadow.up && halt) after.insert(0, "(" + halt->reason + ") ");
    record.add_unmet(lacks.with({to_name(node), after}));
  }
}

// One pass may visit only some partitions, each with one peer, so this waits for a whole cycle.
// Returns nothing if the run has done that, or if a pass would find nothing to repair.
std::vector<std::string> LastPhase::settings_to_await_pass() const {
  const std::optional<MonotonicTime> pass = work_.next_pass();
  if (!pass || *pass == kForever || !work_.any_copies_differ()) return {};
  const Duration declared = run_.system->pass_cycle();
  const Duration cycle = declared == Duration::zero() ? *pass - began_ : declared;
  if (looked_ - began_ >= cycle) return {};
  const Limits& limits = schedule_.limits;
  const Duration wait = std::chrono::ceil<std::chrono::seconds>(cycle + limits.settle);
  std::vector<std::string> out{"limits.settle=" + to_text(wait),
                               "limits.settle-quiet=" + to_text(wait)};
  const Duration elapsed = std::max<Duration>(kernel_.now().time_since_epoch(), 1s);
  // The time bound of an invariant can start limits.settle anew.
  const Duration end = std::chrono::ceil<std::chrono::hours>(elapsed + 2 * wait);
  if (end > limits.virtual_time) out.push_back("limits.virtual-time=" + to_text(end));
  const std::uint64_t needed =
      kernel_.events() * static_cast<std::uint64_t>(2 + 2 * wait / elapsed);
  std::uint64_t events = limits.events;
  while (events < needed && events <= INT64_MAX / 10) events *= 10;
  if (events != limits.events) out.push_back("limits.events=" + std::to_string(events));
  return out;
}

void LastPhase::annotate(RunRecord& record, bool has_retried_in_vain) const {
  if (!progress_) return;
  const MonotonicTime waited((has_retried_in_vain ? kernel_.now() : looked_) - began_);
  std::vector<std::string> pending(pending_.begin(), pending_.end());
  if (has_retried_in_vain) pending.emplace_back("the final reads");
  Details details;
  details.add("waited", waited).add("pending", pending.empty() ? "nothing" : join(pending));
  record.recovery = "the run waited " + to_seconds_text(waited) + " after its last step";
  if (looked_ >= deadline_ || has_retried_in_vain) record.recovery += " (limits.settle)";
  record.recovery +=
      pending.empty() ? "; nothing was pending" : "; still pending: " + list_text(pending);
  if (const auto pass = work_.next_pass()) {
    details.add("next_pass", *pass);
    record.recovery += "; the next periodic pass was due at " + to_seconds_text(*pass);
  } else if (world_.system().reports_internals) {
    record.recovery += "; no periodic pass was scheduled";
  }
  const auto fields = details.take();
  bool has_failed = false;
  for (Violation& each : record.violations) {
    const InvariantSpec* const spec = Invariants::find(each.invariant);
    if (!each.is_final || spec == nullptr || !spec->liveness || each.code == kCodeMore) continue;
    has_failed = true;
    each.fields.insert(fields.begin(), fields.end());
    each.evidence.push_back(
        Evidence().add_event(kernel_.now(), "recovery phase", record.recovery).lines().front());
  }
  if (has_failed) record.settings_to_await_pass = settings_to_await_pass();
}

}  // namespace rejoin::sim
