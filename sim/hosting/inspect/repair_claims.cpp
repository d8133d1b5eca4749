#include "sim/hosting/inspect/repair_claims.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

void RepairClaims::on_disturbance(MonotonicTime at) {
  for (auto& [node, claim] : claims_) claim.terms.calm_until = std::min(claim.terms.calm_until, at);
}

const RepairClaims::Claim* RepairClaims::claim_before(const Operation& read) const {
  const auto found = claims_.find(read.via);
  return found == claims_.end() || read.invoked < found->second.at ? nullptr : &found->second;
}

void RepairClaims::observe(const CopyRead& copy) {
  const Operation& read = copy.read;
  if (claim_before(read) == nullptr) return;
  Claim& claim = claims_.at(read.via);
  if (owns_all_) return test(read, claim, {});
  Tenure& tenure = claim.tenures.try_emplace(read.key, claim.at).first->second;
  const Tenure::Cover cover = tenure.observe(copy, run_.kernel.now(), claim.terms);
  if (cover == Tenure::Cover::covered) return test(read, claim, tenure.disowned());
  if (cover == Tenure::Cover::uncertain && is_answered_read(read) &&
      run_.view.world.missed_write(read.key, read.observed, claim.started) != nullptr)
    ++skipped_;
}

void RepairClaims::observe(const Operation& read) {
  const Claim* const claim = read.direct ? claim_before(read) : nullptr;
  if (claim == nullptr) return;
  if (owns_all_) return test(read, *claim, {});
  const auto tenure = claim->tenures.find(read.key);
  if (tenure != claim->tenures.end() && tenure->second.covers(read, claim->terms))
    test(read, *claim, tenure->second.disowned());
}

void RepairClaims::test(const Operation& read, const Claim& claim,
                        std::optional<MonotonicTime> disowned) {
  const World& world = run_.view.world;
  if (!is_answered_read(read) || world.newest_acknowledged(read.key, claim.started).empty()) return;
  has_stale_answer_ |= world.missed_write(read.key, read.observed, claim.started) != nullptr;
  held_back_.emplace_back(
      run_.now(),
      fact::RepairClaimTested{claim.started, claim.at, std::make_shared<Operation>(read),
                              std::string(role_of(world.node(read.via))), disowned});
  if (knows_owners_) on_owners_known();
}

void RepairClaims::on_owners_known() {
  knows_owners_ = true;
  for (const auto& [when, tested] : std::exchange(held_back_, {}))
    run_.report(when, tested.read->via, tested);
}

}  // namespace rejoin::sim
