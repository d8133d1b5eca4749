#include "sim/invariants/reads/agreement.hpp"

#include "model/algo.hpp"
#include "model/check.hpp"

namespace rejoin::sim {

Agreement agreement_of(const std::vector<OwnerCopy>& copies) {
  Agreement out;
  for (const OwnerCopy& copy : copies) {
    if (copy.missed != nullptr) continue;
    const Agreement candidate{.right = &copy};
    const auto holders = static_cast<std::size_t>(algo::count_if(
        copies, [&candidate](const OwnerCopy& other) { return candidate.is_right(other); }));
    if (holders > out.holders) out = {&copy, holders};
  }
  return out;
}

const char* difference_of(const OwnerCopy& wrong) {
  WrongCopies one;
  one.add(wrong);
  return one.code();
}

void WrongCopies::add(const OwnerCopy& wrong) {
  ++(wrong.missed == nullptr ? diverged : wrong.has_value ? stale : missing);
}

const char* WrongCopies::code() const {
  CHECK_THAT(total() != 0);
  return missing != 0 ? "missing" : stale != 0 ? "stale" : "diverged";
}

}  // namespace rejoin::sim
