// The wording of each kind of link.
//
// In a pattern, `{hosts}` is a placeholder, `{was/were}` agrees with the number of hosts, and
// `{voter%voters}` agrees with the count. A part in square brackets is left out if one of its
// placeholders is empty. A pattern that begins with punctuation or a space continues the previous
// clause in that way, and one that begins with a full stop is always a sentence of its own.
#pragma once

#include <span>

#include "model/records/cause.hpp"

namespace rejoin {

struct LinkPhrase {
  LinkKind kind{};
  const char* name = nullptr;
  const char* pattern = nullptr;
  const char* before_reason = ": ";  // It introduces the first link below this one.
};

// They are ordered by topic, and cause_text.cpp relies on that order.
[[nodiscard]] std::span<const LinkPhrase> all_link_phrases();
// Returns the last of them, those of how::Stall.
[[nodiscard]] std::span<const LinkPhrase> stall_phrases();
[[nodiscard]] const LinkPhrase& phrase_of(LinkKind kind);

}  // namespace rejoin
