#include "sim/system/reads/agreement_wait.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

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
    std::erase_if(keys_, [this](const Key& key) { return out_.by_key.contains(key); });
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
          self->on_read(reads);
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
  std::set<std::size_t> unsettled_;  // positions in keys_
  bool is_last_pass_ = false;
  std::map<NodeId, int> timeouts_;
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
