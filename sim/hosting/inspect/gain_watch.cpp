#include "sim/hosting/inspect/gain_watch.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

namespace gain_watch {
namespace {

// Small servers listen with a backlog of five. The queue leaves room for reads that cannot wait.
constexpr std::size_t kOpenReadsMax = 4;
constexpr std::size_t kOpenQueuedReadsMax = 2;
constexpr std::size_t kKeysPerLine = 2;
constexpr std::size_t kKeysPerPoll = 1;
constexpr std::size_t kKeysPerGain = 3;
// A node's lines cause one sample in this time on average, and at most so many in a row.
constexpr Duration kTimePerLine = 10s;
constexpr int kLinesInBurstMax = 4;
constexpr Duration kPollIntervalMin = 500ms;

MakeValueSpotter& spotter_maker() {
  static MakeValueSpotter make = nullptr;
  return make;
}

}  // namespace
}  // namespace gain_watch

bool register_value_spotter(MakeValueSpotter make) {
  gain_watch::spotter_maker() = make;
  return true;
}

GainWatch::GainWatch(Prober& prober, const RepairClaims& claims)
    : prober_(prober), claims_(claims) {
  if (const MakeValueSpotter make = gain_watch::spotter_maker()) spotter_ = make();
}

void GainWatch::on_disturbance() {
  prober_.after(gain_watch::kPollIntervalMin,
                [this, number = ++disturbances_, since = prober_.now()] { poll(number, since); });
}

void GainWatch::poll(std::uint64_t disturbance, MonotonicTime since) {
  const Schedule& schedule = prober_.schedule();
  const Duration elapsed = prober_.now() - since;
  const Duration notice = schedule.cluster.system.sharding.notices_after.value_or(0ns);
  if (disturbance != disturbances_ || has_ended_ || elapsed > 2 * notice + schedule.limits.settle)
    return;
  for (const auto& [node, claimant] : claimants_) sample(claimant, gain_watch::kKeysPerPoll);
  prober_.after(std::max<Duration>(elapsed / 2, gain_watch::kPollIntervalMin),
                [this, disturbance, since] { poll(disturbance, since); });
}

void GainWatch::on_stop(NodeId node) {
  if (const auto claimant = claimants_.extract(node)) claimant.mapped()->is_over = true;
}

void GainWatch::on_output(NodeId node) {
  using namespace gain_watch;
  const auto found = claimants_.find(node);
  if (found == claimants_.end()) return;
  MonotonicTime& paid_until = found->second->lines_paid_until;
  const MonotonicTime due = std::max(paid_until, prober_.now()) + kTimePerLine;
  if (!found->second->queue.empty() || due > prober_.now() + kLinesInBurstMax * kTimePerLine)
    return;
  paid_until = due;
  sample(found->second, kKeysPerLine);
}

void GainWatch::on_invoked(const Operation& operation) {
  if (spotter_) spotter_->add(operation);
  in_use_until_[operation.key] = prober_.now() + prober_.schedule().client.try_timeout;
}

void GainWatch::on_returned(const Operation& operation) {
  // The slowest replica gets a write only after its acknowledgement.
  in_use_until_[operation.key] = prober_.now() + 50ms;
  const auto found = claimants_.find(operation.via);
  if (!operation.direct || found == claimants_.end() || !is_stale(operation)) return;
  // A client gets no list of owners, so its read may not have counted.
  found->second->queue.push_front(operation.key);
  prober_.after(0ns, [this, claimant = found->second] { go_on(claimant); });
}

void GainWatch::on_message(Address to, ByteView frame) {
  const auto found = algo::find_if(claimants_, [this, to](const auto& each) {
    return prober_.kernel().address_of(each.first) == to;
  });
  if (found == claimants_.end() || has_ended_) return;
  const ClaimantPtr& claimant = found->second;
  const MonotonicTime now = prober_.now();
  const std::string_view bytes(reinterpret_cast<const char*>(frame.data()), frame.size());
  for (const RequestId request : spotter_->writes_in(bytes)) {
    const Operation* const write = prober_.world().find_write(request);
    if (write == nullptr || now < in_use_until_[write->key]) continue;
    const auto copy = claimant->copies.find(write->key);
    if (copy == claimant->copies.end() || now < copy->second.next_arrival) continue;
    // A node may have dropped a key since it was seen to hold it.
    if (copy->second.state == Copy::State::held) copy->second.next_arrival = now + 10s;
    prober_.after(0ns, [this, claimant, key = write->key] {
      if (claimant->open.size() < gain_watch::kOpenReadsMax) read(claimant, key);
    });
  }
}

bool GainWatch::is_stale(const Operation& read) const {
  const RepairClaims::Claim* const claim = claims_.claim_before(read);
  return claim != nullptr && is_answered_read(read) &&
         prober_.world().missed_write(read.key, read.observed, claim->started) != nullptr;
}

void GainWatch::observe(const CopyRead& copy) {
  using State = Copy::State;
  const Operation& read = copy.read;
  const RepairClaims::Claim* const claim = claims_.claim_before(read);
  if (claim == nullptr || !claim->terms.covers_gains ||
      prober_.world().newest_acknowledged(read.key, claim->started).empty())
    return;
  if (claimants_.empty() && spotter_) {
    prober_.kernel().watch_node_messages(
        [this](Address /*from*/, Address to, ByteView frame) { on_message(to, frame); });
  }
  ClaimantPtr& claimant = claimants_[read.via];
  if (!claimant) claimant = std::make_shared<Claimant>(Claimant{.node = read.via});
  Copy& seen = claimant->copies[read.key];
  seen.read_at = prober_.now();
  if (read.result == ResultKind::none) return;
  const State before = seen.state;
  seen.state = denies_ownership(copy)                      ? State::disowned
               : is_answered_read(read) && !is_stale(read) ? State::held
                                                           : State::awaited;
  if (seen.state != State::held) seen.next_arrival = {};
  if (seen.state == State::disowned) return;
  // The list came after this answer, so only the next one is certainly that of an owner.
  if (copy.owners && is_stale(read) && !claims_.has_stale_answer())
    prober_.after(0ns, [this, claimant, key = read.key] { this->read(claimant, key); });
  // Other readers go through all keys anyway.
  if (before == State::disowned && claimant->open.contains(read.key)) on_gain();
}

void GainWatch::on_gain() {
  if (prober_.now() < next_gain_) return;
  next_gain_ = prober_.now() + 1s;
  for (const auto& [node, claimant] : claimants_) sample(claimant, gain_watch::kKeysPerGain);
}

void GainWatch::sample(const ClaimantPtr& claimant, std::size_t count) {
  std::vector<std::pair<MonotonicTime, Key>> lacked;
  for (const auto& [key, copy] : claimant->copies) {
    if (copy.state != Copy::State::held && !claimant->queued.contains(key))
      lacked.emplace_back(copy.read_at, key);
  }
  // There are no ties, because the keys differ.
  std::ranges::sort(lacked);
  lacked.resize(std::min(lacked.size(), count));
  for (const auto& [at, key] : lacked) {
    claimant->queue.push_back(key);
    claimant->queued.insert(key);
  }
  if (!lacked.empty()) prober_.after(0ns, [this, claimant] { go_on(claimant); });
}

void GainWatch::go_on(const ClaimantPtr& claimant) {
  while (!claimant->queue.empty() && claimant->open.size() < gain_watch::kOpenQueuedReadsMax) {
    const Key key = claimant->queue.front();
    claimant->queue.pop_front();
    claimant->queued.erase(key);
    read(claimant, key);
  }
}

void GainWatch::read(const ClaimantPtr& claimant, const Key& key) {
  if (has_ended_ || claimant->is_over || !claimant->open.insert(key).second) return;
  prober_.read_key(key, {claimant->node}, [this, claimant, key](const CopyReads& /*reads*/) {
    claimant->open.erase(key);
    go_on(claimant);
  });
}

}  // namespace rejoin::sim
