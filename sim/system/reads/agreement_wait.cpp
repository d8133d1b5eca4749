#include "sim/system/reads/agreement_wait.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/kernel/network/network.hpp"

namespace rejoin::sim {

namespace {

class AgreementWait : public std::enable_shared_from_this<AgreementWait> {
 public:
  AgreementWait(CopySource& source, ConvergenceGoal goal,
                std::function<void(const ReplicaReads&)> done)
      : source_(source),
        goal_(std::move(goal)),
        done_(std::move(done)),
        keys_(keys_to_read(source.world())),
        began_(source.now()),
        deadline_(began_ + source.schedule().limits.settle) {
    out_.by_key = std::move(goal_.known);
    algo::erase_if(keys_, [this](const Key& key) { return out_.by_key.contains(key); });
  }

  void go_on() {
    constexpr int kTimeoutsMax = 3;  // of one node, in the last pass
    if (in_a_row_ == 0) {
      is_last_pass_ = source_.now() >= deadline_;
      if (!is_last_pass_ && !goal_.may_begin()) return wait(50ms);
    }
    if (in_a_row_ == keys_.size()) {
      out_.census = source_.census();
      return done_(out_);
    }
    std::vector<NodeId> asked;
    CopyReads silent;
    for (const NodeId node : source_.replicas()) {
      timeouts_[node] < kTimeoutsMax && !is_isolated(node)
          ? asked.push_back(node)
          : silent.push_back(source_.unanswered(keys_[next_], node));
    }
    const bool lists_all =
        goal_.compares_all_lists || is_last_pass_ || next_ == 0 || unsettled_.contains(next_);
    source_.read_key(
        keys_[next_], asked,
        [self = shared_from_this(), silent](CopyReads reads) {
          reads.insert(reads.end(), silent.begin(), silent.end());
          self->confirm_loss(reads, 0);
        },
        lists_all ? CopySource::Lists::of_all : CopySource::Lists::of_suspects);
  }

 private:
  // A node that a lasting fault hides from the clients serves nobody, so its copy is not judged.
  [[nodiscard]] bool is_isolated(NodeId node) const {
    Kernel& kernel = source_.kernel();
    const Address client = kernel.address_of(ClientId(1));
    const Address host = kernel.address_of(node);
    return kernel.network().is_cut(client, host) || kernel.network().is_cut(host, client);
  }

  // A node may pass each read to any replica, so all reads of a key can miss the one that has its
  // write. Before that counts as lost, the nodes are asked again until each has answered alone.
  void confirm_loss(const CopyReads& reads, int repeats) {
    constexpr int kRepeatsMax = 20;
    // After that many true losses and no false one, the system is taken to answer consistently.
    constexpr int kConfirmedMax = 3;
    const Key& key = keys_[next_];
    if (!is_last_pass_) return on_read(reads);
    if (state_of_key(key, reads, source_.census(), source_.world()).fate.state !=
        WriteFate::State::lost) {
      has_refuted_loss_ = has_refuted_loss_ || repeats > 0;
      return on_read(reads);
    }
    std::vector<NodeId> asked;
    bool has_forwarded = false;
    for (const CopyRead& each : reads) {
      if (!is_answered_read(each.read)) continue;
      asked.push_back(each.read.via);
      has_forwarded = has_forwarded || !each.is_alone;
    }
    if (!has_forwarded || repeats == kRepeatsMax ||
        (confirmed_losses_ >= kConfirmedMax && !has_refuted_loss_)) {
      ++confirmed_losses_;
      return on_read(reads);
    }
    source_.read_key(
        key, asked,
        [self = shared_from_this(), reads, repeats](const CopyReads& again) {
          self->confirm_loss(self->with_better(reads, again), repeats + 1);
        },
        CopySource::Lists::of_all);
  }

  // Takes the answers of `again` that have the write, or that show a node's own copy.
  [[nodiscard]] CopyReads with_better(CopyReads reads, const CopyReads& again) const {
    for (const CopyRead& each : again) {
      if (!is_answered_read(each.read)) continue;
      if (!each.is_alone && write_missed_by(each.read, source_.world()) != nullptr) continue;
      for (CopyRead& earlier : reads) {
        if (earlier.read.via == each.read.via) earlier = each;
      }
    }
    return reads;
  }

  void on_read(const CopyReads& reads) {
    const Key& key = keys_[next_];
    out_.by_key[key] = reads;
    if (!goal_.is_reached(state_of_key(key, reads, source_.census(), source_.world()))) {
      if (!is_last_pass_) {
        in_a_row_ = 0;
        unsettled_.insert(next_);
        return wait(std::max<Duration>((source_.now() - began_) / 5, 100ms));
      }
      out_.waited = deadline_ - began_;
      for (const CopyRead& each : reads) {
        if (!each.disowns && each.read.result == ResultKind::none) ++timeouts_[each.read.via];
      }
    }
    ++in_a_row_;
    next_ = (next_ + 1) % keys_.size();
    go_on();
  }

  void wait(Duration time) {
    source_.after(std::clamp<Duration>(deadline_ - source_.now(), 0ns, time),
                  [self = shared_from_this()] { self->go_on(); });
  }

  CopySource& source_;
  ConvergenceGoal goal_;
  const std::function<void(const ReplicaReads&)> done_;
  std::vector<Key> keys_;
  const MonotonicTime began_;
  const MonotonicTime deadline_;
  ReplicaReads out_;
  std::size_t next_ = 0;
  std::size_t in_a_row_ = 0;
  TreeSet<std::size_t> unsettled_;  // positions in keys_
  bool is_last_pass_ = false;
  int confirmed_losses_ = 0;
  bool has_refuted_loss_ = false;
  TreeMap<NodeId, int> timeouts_;
};

}  // namespace

void read_replicas(CopySource& source, ConvergenceGoal goal,
                   const std::function<void(const ReplicaReads&)>& done) {
  source.after(0ns, [reader = std::make_shared<AgreementWait>(source, std::move(goal), done)] {
    reader->go_on();
  });
}

std::vector<Key> keys_to_read(const World& world) {
  std::vector<Key> out;
  for (const auto& [key, history] : world.keys()) {
    if (history.writes.front().kind <= OperationKind::remove) out.push_back(key);
  }
  return out;
}

}  // namespace rejoin::sim
