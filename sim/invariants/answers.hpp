// Answers: which writes a read's answer shows. Every value is written once, so it names its write;
// what its server says of it (Operation::observed) is checked, and never believed against it.
//
// Invariants:
// 1. A value shows the write of its key that wrote it; one that nobody wrote there shows none.
// 2. A tombstone has no value. Its name stands when it is that of a delete of the key; no such name
//    excuses more than NOT FOUND by itself does (World::missed_by).
// 3. A value that is merged shows the changes that are named, when these come to it: the elements
//    that they added, or the sum of them and of what their clients had counted before. Else none.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/history.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

struct Answer {
  std::vector<RequestId> observed;   // the writes that it shows
  std::string wrong;                 // why they are not those that were named, as a clause
  const char* code = "wrong-write";  // of the violation
};

// None when the answer shows what its server says that it does, or when there is none.
[[nodiscard]] std::optional<Answer> belied(const Operation& read, const World& world);

// The number that a counter reads as, or that an increment adds.
[[nodiscard]] std::optional<std::int64_t> number_of(const Value& text);

}  // namespace rejoin::sim
