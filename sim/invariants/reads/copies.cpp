#include "sim/invariants/reads/copies.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

namespace key_copies {
namespace {

class Assessment {
 public:
  Assessment(const Key& key, const CopyReads& reads, const ReplicaCensus& census,
             const World& world)
      : key_(key), reads_(reads), census_(census), world_(world) {}

  KeyState run() {
    for (const CopyRead& each : reads_) {
      if (each.disowns && census_.copies != 0) continue;
      is_answered_read(each.read) ? out_.answers.push_back(&each.read)
                                  : out_.unread.push_back(&each);
    }
    find_best();
    find_fate();
    if (census_.copies == 0) {
      compare_replicas();
    } else {
      census_.knows_owners ? compare_owners() : count_copies();
    }
    find_unrepaired();
    return std::move(out_);
  }

 private:
  void find_best() {
    for (const Operation* const read : out_.answers) copies_.push_back(copy_in(*read, world_));
    agreement_ = agreement_of(copies_);
    if (agreement_.right != nullptr) out_.best = answer_with(*agreement_.right);
  }

  [[nodiscard]] const Operation* answer_with(const OwnerCopy& copy) const {
    return out_.answers[static_cast<std::size_t>(&copy - copies_.data())];
  }

  // As in Durability::is_served, the cluster has moved on if half the owners serve the key.
  void find_fate() {
    if (out_.best != nullptr) return;
    const Operation* const missed = out_.answers.empty()
                                        ? world_.missed_write(key_, {}, kForever)
                                        : write_missed_by(*out_.answers.front(), world_);
    if (missed == nullptr) return;
    const std::size_t owners =
        census_.copies == 0 ? reads_.size() + census_.down.size() : census_.copies;
    const std::size_t serving = census_.knows_owners ? out_.answers.size() : needed();
    const bool is_whole = !reads_.empty() && census_.down.empty() && !census_.has_faults;
    const bool have_all_answered =
        out_.unread.empty() ||
        (is_whole && !out_.answers.empty() && algo::all_of(out_.unread, &CopyRead::disowns));
    const bool is_lost =
        have_all_answered && (is_whole || (!out_.answers.empty() && 2 * serving >= owners));
    out_.fate = {is_lost ? WriteFate::State::lost : WriteFate::State::unavailable, missed};
  }

  void find_unrepaired() {
    for (const CopyRead& each : reads_) {
      const NodeId node = each.read.via;
      const bool is_owner = !each.disowns && is_answered_read(each.read);
      if (!is_owner || !can_blame(each) || algo::count(census_.unrepaired, node) == 0) continue;
      out_.defects.push_back({"never-ready", node,
                              to_name(node) + " answered a direct read of " + key_ +
                                  ", but had still not passed `repaired`"});
    }
  }

  void find_wrong() {
    for (const OwnerCopy& copy : copies_) {
      if (!agreement_.is_right(copy)) out_.wrong.push_back(answer_with(copy));
    }
  }

  void compare_replicas() {
    for (const CopyRead* const each : out_.unread) {
      if (each->disowns) continue;
      if (can_blame(*each) && algo::count(census_.unready, each->read.via) != 0) {
        out_.defects.push_back({"never-ready", each->read.via, unread_text(*each)});
      } else if (out_.undecided_by == nullptr) {
        out_.undecided_by = each;
      }
    }
    out_.is_compared = out_.answers.size() >= 2;
    if (out_.is_compared) find_wrong();
    out_.is_settled = agreement_.holders == reads_.size();
  }

  void compare_owners() {
    out_.is_compared = !out_.answers.empty() || needed() != 0;
    if (out_.answers.size() >= 2 || census_.down.empty()) find_wrong();
    for (const CopyRead* const each : out_.unread) {
      if (can_blame(*each)) {
        out_.defects.push_back({"never-ready", each->read.via, unread_text(*each)});
      } else if (out_.undecided_by == nullptr) {
        out_.undecided_by = each;
      }
    }
    compare_lists();
    if (out_.defects.empty() && out_.answers.size() + out_.unread.size() < needed())
      add_shortage("too-few-owners",
                   out_.answers.size() == 1 ? "answered as an owner of" : "answered as owners of",
                   out_.answers.size());
    out_.is_settled =
        !out_.diverges() && out_.unread.empty() && agreement_.holders == out_.answers.size();
  }

  void compare_lists() {
    const CopyRead* first = nullptr;
    std::vector<NodeId> owners;
    for (const CopyRead& each : reads_) {
      if (!each.owners || census_.has_faults) continue;
      if (first == nullptr) {
        first = &each;
        owners = *each.owners;
      }
      if (std::ranges::is_permutation(owners, *each.owners)) continue;
      out_.defects.push_back({"owners-differ",
                              {},
                              to_name(first->read.via) + " lists " + names(owners) +
                                  " as the owners of " + key_ + ", but " + to_name(each.read.via) +
                                  " lists " + names(*each.owners)});
      return;
    }
    for (const CopyRead& each : reads_) {
      if (!each.disowns || algo::count(owners, each.read.via) == 0) continue;
      out_.defects.push_back({"disowned", each.read.via,
                              to_name(each.read.via) + " is listed as an owner of " + key_ +
                                  ", but answers that it is none"});
    }
  }

  void count_copies() {
    out_.is_compared = needed() != 0;
    out_.is_settled = agreement_.holders >= needed() && (out_.best != nullptr || reads_.empty());
    if (agreement_.holders >= needed()) return find_hidden_owners();
    for (const CopyRead* const each : out_.unread) {
      if (!can_blame(*each)) out_.undecided_by = each;
    }
    if (out_.undecided_by == nullptr)
      add_shortage("too-few-copies", "returned the same current version of", agreement_.holders);
  }

  // The count is reached, but not necessarily by the owners.
  void find_hidden_owners() {
    if (out_.best == nullptr) return;
    for (const OwnerCopy& copy : copies_) {
      if (copy.has_value && !agreement_.is_right(copy)) out_.stray = answer_with(copy);
    }
    const bool awaits_node = out_.best->result == ResultKind::not_found &&
                             algo::any_of(out_.unread, [this](const CopyRead* each) {
                               return algo::count(census_.mute, each->read.via) != 0;
                             });
    out_.is_settled = out_.stray == nullptr && !awaits_node;
  }

  void add_shortage(const char* code, const std::string& did, std::size_t count) {
    out_.defects.push_back({code,
                            {},
                            count_text(count, "node") + ' ' + did + ' ' + key_ +
                                ", but `cluster.replication` needs " + std::to_string(needed())});
  }

  // A member that is down may still be an owner.
  [[nodiscard]] std::size_t needed() const {
    const auto may_own = [this](NodeId node) {
      return algo::any_of(reads_, [node](const CopyRead& each) {
        return !each.owners || algo::count(*each.owners, node) != 0;
      });
    };
    const auto absent = static_cast<std::size_t>(algo::count_if(census_.down, may_own));
    return std::min(reads_.size(), census_.copies - std::min<std::size_t>(census_.copies, absent));
  }

  [[nodiscard]] bool can_blame(const CopyRead& copy) const {
    return census_.down.empty() && !census_.has_faults && !copy.is_unusable && !copy.is_cut_off;
  }
  [[nodiscard]] static std::string names(const std::vector<NodeId>& nodes) {
    return nodes.empty() ? "no node" : list_text(nodes);
  }

  const Key& key_;
  const CopyReads& reads_;
  const ReplicaCensus& census_;
  const World& world_;
  KeyState out_;
  std::vector<OwnerCopy> copies_;  // one for each answer
  Agreement agreement_;
};

}  // namespace
}  // namespace key_copies

KeyState state_of_key(const Key& key, const CopyReads& reads, const ReplicaCensus& census,
                      const World& world) {
  return key_copies::Assessment(key, reads, census, world).run();
}

CopyAnswer answer_of(const CopyRead& copy) {
  using Kind = CopyAnswer::Kind;
  const Operation& read = copy.read;
  if (copy.disowns) return {.kind = Kind::not_owner};
  if (!is_answered_read(read)) return {.kind = Kind::no_answer, .quote = copy.why};
  if (read.result == ResultKind::not_found) return {.kind = Kind::not_found};
  return {.kind = Kind::value,
          .write = read.observed.empty() ? RequestId{} : read.observed.front()};
}

OwnerCopy copy_in(const Operation& read, const World& world) {
  return {.node = read.via,
          .has_value = read.result == ResultKind::value,
          .value = read.value,
          .missed = write_missed_by(read, world)};
}

const Operation* write_missed_by(const Operation& read, const World& world) {
  return world.missed_write(read.key, read.observed, kForever);
}

std::string unread_text(const CopyRead& copy) {
  const std::string node = to_name(copy.read.via);
  const std::string subject = copy.is_unusable
                                  ? "rejoin's client rejected the response of " + node + " to"
                              : copy.read.result == ResultKind::none ? node + " did not answer"
                                                                     : node + " refused";
  return subject + " a direct read of " + copy.read.key +
         (copy.why.empty() ? "" : " (" + copy.why + ')') +
         (copy.is_cut_off ? " while it was cut off, and otherwise it forwards reads" : "");
}

}  // namespace rejoin::sim
