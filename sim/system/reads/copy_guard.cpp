#include "sim/system/reads/copy_guard.hpp"

#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/system/reads/agreement_wait.hpp"

namespace rejoin::sim {

void CopyGuard::await(const std::vector<NodeId>& victims, const Done& done) {
  requests_.push_back({victims, done, source_.now() + kPatience});
  if (requests_.size() == 1) source_.after(0ns, [this] { look(); });
}

void CopyGuard::on_agreement() {
  for (const auto& [key, history] : source_.world().keys())
    agreed_[key] = history.acknowledged.size();
}

bool CopyGuard::is_node_leaving() const {
  return algo::any_of(departures_, [this](const Injection& each) {
    return done_by(each, source_.kernel()) < each.touched;
  });
}

void CopyGuard::look() {
  const World& world = source_.world();
  if (is_node_leaving()) return retry(100ms, "another node was still leaving");
  unproven_ = keys_to_read(world);
  algo::erase_if(unproven_, [this](const Key& key) { return is_proven(key); });
  if (!unproven_.empty()) return check_next();
  world.open_operations() == 0 ? finish({}) : retry(5ms, "clients always had an operation open");
}

void CopyGuard::check_next(int attempt) {
  constexpr int kAttemptsMax = 3;
  if (unproven_.empty()) {
    if (std::exchange(is_outdated_, false)) proofs_.clear();
    const bool is_late = source_.now() >= requests_.front().deadline;
    return is_late ? finish("keys changed faster than they could be read")
                   : source_.after(0ns, [this] { look(); });
  }
  std::vector<NodeId> others = source_.replicas();
  algo::erase_if(others, [this](NodeId node) { return is_victim(node); });
  source_.read_key(unproven_.back(), others, [this, attempt](const CopyReads& reads) {
    const Key key = unproven_.back();
    if (prove(key, reads)) {
      unproven_.pop_back();
      return check_next();
    }
    // Background traffic can make an answer look forwarded.
    const bool is_doubtful = algo::any_of(
        reads, [](const CopyRead& each) { return is_answered_read(each.read) && !each.is_alone; });
    if (is_doubtful && attempt < kAttemptsMax)
      return source_.after(1ms, [this, attempt] { check_next(attempt + 1); });
    retry(500ms, is_doubtful
                     ? "other nodes did not answer direct reads of " + key + " alone"
                     : "direct reads did not show the last change of " + key + " on other nodes");
  });
}

bool CopyGuard::is_proven(const Key& key) const {
  const World& world = source_.world();
  const std::size_t acknowledged = world.history_of(key)->acknowledged.size();
  const auto proof = proofs_.find(key);
  if (proof == proofs_.end()) return acknowledged == 0;
  const ShadowNode& holder = world.node(proof->second.holder);
  return proof->second.acknowledged == acknowledged && holder.up &&
         holder.starts == proof->second.starts;
}

bool CopyGuard::prove(const Key& key, const CopyReads& reads) {
  const World& world = source_.world();
  const std::size_t acknowledged = world.history_of(key)->acknowledged.size();
  const auto is_current = [&world](const CopyRead& each) {
    return each.is_alone && is_answered_read(each.read) &&
           write_missed_by(each.read, world) == nullptr;
  };
  auto holder = algo::find_if(reads, [&](const CopyRead& each) {
    return is_current(each) && each.read.result == ResultKind::value;
  });
  if (holder == reads.end()) {
    const bool have_all_answered =
        algo::all_of(source_.census().down, [this](NodeId node) { return is_victim(node); }) &&
        algo::all_of(reads, [&](const CopyRead& each) { return each.disowns || is_current(each); });
    if (have_all_answered || agreed_[key] == acknowledged)
      holder = algo::find_if(reads, is_current);
  }
  if (holder == reads.end()) return false;
  proofs_[key] = {acknowledged, holder->read.via, world.node(holder->read.via).starts};
  return true;
}

bool CopyGuard::is_victim(NodeId node) const {
  return algo::count(requests_.front().victims, node) != 0;
}

void CopyGuard::retry(Duration delay, const std::string& obstacle) {
  // A holder may hand a key over to the victim during a longer wait.
  if (delay >= 100ms) is_outdated_ = true;
  source_.now() >= requests_.front().deadline ? finish(obstacle)
                                              : source_.after(delay, [this] { look(); });
}

void CopyGuard::finish(const std::string& obstacle) {
  const Done done = requests_.front().done;
  requests_.pop_front();
  proofs_.clear();
  is_outdated_ = false;
  if (!requests_.empty()) source_.after(1ms, [this] { look(); });
  done(obstacle);
}

}  // namespace rejoin::sim
