#include "sim/hosting/inspect/return_watch.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/command_words.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/roles.hpp"
#include "model/text/pattern.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/kernel/resident.hpp"
#include "sim/system/reads/agreement_wait.hpp"

namespace rejoin::sim {

namespace return_watch {
namespace {

constexpr std::size_t kOpenReadsMax = 4;  // Small servers listen with a backlog of five.
constexpr std::size_t kMeasuredKeysMax = 200;

// A node is most likely to lack the latest changes, and those come last.
std::vector<Key> keys_changed_before(MonotonicTime time, const World& world) {
  std::multimap<MonotonicTime, Key> by_time;
  for (const Key& key : keys_to_read(world)) {
    const auto newest = world.newest_acknowledged(key, time);
    if (!newest.empty()) by_time.emplace(newest.back()->invoked, key);
  }
  std::vector<Key> out;
  out.reserve(by_time.size());
  for (const auto& [at, key] : by_time) out.push_back(key);
  return out;
}

}  // namespace
}  // namespace return_watch

void ReturnWatch::on_start(NodeId node, MonotonicTime started) {
  on_stop(node);
  const ClusterOptions& cluster = prober_.schedule().cluster;
  const SystemOptions& system = system_on(cluster, node);
  const auto life = std::make_shared<Life>(
      Life{.node = node,
           .started = started,
           .claim = system.sharding.repaired,
           .keys = return_watch::keys_changed_before(started, prober_.world())});
  if (life->keys.empty() || algo::count(prober_.replicas(), node) == 0) return;
  lives_[node] = life;
  std::string& pattern = life->claim.logged;
  pattern = fill_in(pattern, {node, nodes_that(cluster, &Role::holds_data), system}, true)
                .value_or(pattern);
  if (life->claim.empty() && life->keys.size() > return_watch::kMeasuredKeysMax)
    life->keys.erase(life->keys.begin(), life->keys.end() - return_watch::kMeasuredKeysMax);
  // A handler or a library is ready as soon as it runs, and refuses the reads that it cannot serve.
  if (life->claim.empty() || (life->claim.is_ready && system.name != kProgramSystem))
    begin_reads(life);
}

void ReturnWatch::on_stop(NodeId node) {
  claims_.withdraw(node);
  if (const auto life = lives_.extract(node)) life.mapped()->is_over = true;
}

void ReturnWatch::on_line(NodeId node, const fact::Logged& line) {
  if (line.is<logged::ProcessRevived>()) return on_start(node, prober_.now());
  has_probe_passed_ = has_probe_passed_ || line.is<logged::RepairProbePassed>();
  const auto life = lives_.find(node);
  if (life == lives_.end() || life->second->is_read) return;
  const std::string& pattern = life->second->claim.logged;
  if (pattern.empty() ? line.is<logged::RepairProbePassed>()
                      : line.is<logged::Output>() && has_pattern(line.printed(), pattern))
    begin_reads(life->second);
}

void ReturnWatch::begin_reads(const LifePtr& life) {
  life->is_read = true;
  life->read_since = prober_.now();
  if (!life->claim.empty()) {
    has_claim_ = true;
    const ReplicaCensus census = prober_.census();
    const Sharding& sharding = system_on(prober_.schedule().cluster, life->node).sharding;
    const Tenure::Terms terms = {
        .calm_until = census.down.empty() && !census.has_faults ? kForever : prober_.now(),
        .covers_gains = sharding.repaired_covers == ClaimScope::gained_keys,
        .has_lists = !sharding.owners.empty()};
    claims_.add(life->node, {.started = life->started, .at = prober_.now(), .terms = terms});
  }
  prober_.after(0ns, [this, life] { go_on(life); });
}

void ReturnWatch::go_on(const LifePtr& life) {
  if (life->is_over) return;
  const Resident* const machine =
      prober_.kernel().resident(prober_.kernel().address_of(life->node));
  if (life->claim.empty() && life->open == 0 && machine != nullptr && machine->is_starting())
    return prober_.after(10ms, [this, life] { go_on(life); });
  for (; life->open < return_watch::kOpenReadsMax && !life->keys.empty(); life->keys.pop_back()) {
    ++life->open;
    prober_.read_key(life->keys.back(), {life->node}, [this, life](const CopyReads& reads) {
      --life->open;
      if (needs_another_read(*life, reads.front())) life->again.push_back(reads.front().read.key);
      go_on(life);
    });
  }
  if (life->open != 0) return;
  ++life->passes;
  life->keys.assign(life->again.rbegin(), life->again.rend());
  life->again.clear();
  if (life->keys.empty()) return;
  // A claim covers a key only while the key is seen as owned once a second.
  const Duration elapsed = prober_.now() - life->read_since;
  const bool is_close = !life->claim.empty() && elapsed < prober_.schedule().limits.settle;
  prober_.after(std::clamp<Duration>(elapsed / 2, 10ms, is_close ? 700ms : 1h),
                [this, life] { go_on(life); });
}

bool ReturnWatch::needs_another_read(Life& life, const CopyRead& copy) {
  const Operation& read = copy.read;
  if (copy.disowns || life.is_over) return false;
  if (!is_answered_read(read)) return true;
  if (!life.claim.empty()) return false;
  const bool is_stale =
      prober_.world().missed_write(read.key, read.observed, life.started) != nullptr;
  if (is_stale) life.last_stale[read.key] = prober_.now();
  const auto stale = life.last_stale.find(read.key);
  // If the owners are unknown, only the later arrival of a key shows that the node owns it.
  if (stale == life.last_stale.end() || (is_stale && !prober_.census().knows_owners))
    return is_stale;
  Staleness& longest = longest_[life.node];
  if (stale->second - life.started >= longest.seen) {
    longest = {life.started, stale->second - life.started};
    if (!is_stale) longest.repaired = prober_.now() - life.started;
  }
  return is_stale;
}

bool ReturnWatch::is_pending() const {
  return algo::any_of(lives_, [](const auto& each) {
    return !each.second->claim.empty() && each.second->passes == 0;
  });
}

std::vector<NodeId> ReturnWatch::unrepaired() const {
  std::vector<NodeId> out;
  for (const auto& [node, life] : lives_) {
    if (has_probe_passed_ && !life->is_read && life->claim.logged.empty()) out.push_back(node);
  }
  return out;
}

void ReturnWatch::add_warnings(RunRecord& record, bool is_complete) const {
  const auto seconds = [](Duration time) { return to_seconds_text(MonotonicTime(time)); };
  const auto worst =
      std::ranges::max_element(longest_, {}, [](const auto& each) { return each.second.seen; });
  if (worst != longest_.end()) {
    const Staleness& stale = worst->second;
    record.warn(
        {"stale-after-return",
         to_name(worst->first) + " stayed stale for " +
             (stale.repaired ? seconds(stale.seen) + " to " + seconds(*stale.repaired)
                             : "at least " + seconds(stale.seen)) +
             " after its start at " + to_seconds_text(stale.started) +
             "; if it promises to catch up first, set `cluster.system.repaired`",
         Details().add("node", worst->first).add("stale", MonotonicTime(stale.seen)).take()});
  }
  if (is_complete) warn_of_missing_claims(record);
}

void ReturnWatch::warn_of_missing_claims(RunRecord& record) const {
  const ReplicaCensus census = prober_.census();
  const bool could_catch_up = census.down.empty() && !census.has_faults;
  for (const auto& [node, life] : lives_) {
    if (life->is_read) continue;
    const std::string says = to_name(node) + " never passed `repaired` after its start at " +
                             to_seconds_text(life->started);
    const bool is_logged = !life->claim.logged.empty();
    // A node that has nothing to repair may print no line, but then some other has to.
    if (!could_catch_up || (is_logged && has_claim_)) {
      record.warn({"repair-not-due", says, {{"node", to_name(node)}}});
    } else if (is_logged) {
      record.warn({"repair-not-logged", says, {{"node", to_name(node)}}});
    } else {
      record.warn({"repair-not-claimed", says, {{"node", to_name(node)}}});
    }
  }
}

}  // namespace rejoin::sim
