// The renderer of causes. Every report gets its `Why:` from here.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/records/cause.hpp"

namespace rejoin {

// The search for minimal sets stops at this many, so a cause with as many says that it may lack
// some.
inline constexpr std::size_t kMinimalSetsMax = 4;

// Returns the links and the result of the reruns as sentences, without the final full stop. The
// links that name a limit or a deciding setting come first, and the others follow in their order.
[[nodiscard]] std::string cause_text(const FailureCause& cause);

// A piece of that text. It is either the clause of a link, or what stands between such clauses.
struct CausePart {
  std::string text{};
  std::optional<CauseLink> link{};
};
// Returns the pieces whose concatenation is cause_text.
[[nodiscard]] std::vector<CausePart> cause_parts(const FailureCause& cause);

// Returns the labels of all steps that cause_text names.
[[nodiscard]] std::vector<std::string> named_steps(const FailureCause& cause);

// A statement about one replica that missed or lost the write, for a list of events.
struct WriteLoss {
  MonotonicTime at{};
  std::vector<Address> senders{};  // Both are empty unless a message was lost.
  std::vector<Address> receivers{};
  std::string text{};
};
[[nodiscard]] std::vector<WriteLoss> write_losses(const FailureCause& cause);

// Returns the stable name that JSON uses, such as `unclean-election`.
[[nodiscard]] std::string_view link_name(LinkKind kind);

}  // namespace rejoin
