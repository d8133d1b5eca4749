// A requirement for the violations of all built-in checkers.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/records/citations.hpp"

namespace rejoin::sim {

// Checks that the data of a violation cites every request that its sentences name.
inline void check_citations(const Violation& violation) {
  Violation wordless = violation;
  std::string text = violation.says;
  wordless.says.clear();
  for (EvidenceItem& item : wordless.evidence) {
    text += '\n' + std::exchange(item.text, "");
    CHECK(item.kind != EvidenceItem::Kind::text);
  }
  CAPTURE(text);
  const std::vector<RequestId> cited = citations_of(wordless).requests;
  for (const RequestId id : requests_named_in(text)) {
    CAPTURE(to_name(id));
    CHECK(algo::count(cited, id) == 1);
  }
}

}  // namespace rejoin::sim
