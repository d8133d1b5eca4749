// Whether a hint brought a write to its owner, or why not.
#include "sim/run/causes/why_parts.hpp"

#include <algorithm>

#include "protocols/sync/promises.hpp"

namespace rejoin::sim::why {

std::string fate_of_hint(const CausalLog& log, const Noted& last, Instant now) {
  if (const auto* const ended = std::get_if<fact::HintEnded>(&last.fact)) {
    return "; the hint that " + last.who + " kept for it ended at " + to_seconds_text(last.at) +
           ": " + ended->how;
  }
  const std::string out = "; " + last.who + " stored a hint for it";
  const bool is_volatile = std::ranges::any_of(log.options().sync.mechanisms, [](const auto& each) {
    const Params& params = each.params;
    return each.name == "hinted-handoff" && params.has("durable") && !params.get<bool>("durable");
  });
  for (const Span& down : log.node(last.node).down) {
    if (down.from < last.at || down.from > now.at) continue;
    return out + (is_volatile ? " in memory, and lost that when it went down at " +
                                    to_seconds_text(down.from)
                              : ", but went down at " + to_seconds_text(down.from) +
                                    ", and has not delivered that");
  }
  return out + ", and has not finished delivering that";
}

std::string of_late_sync(const CausalLog& log, const Noted& crash, RequestId write) {
  const NodeOptions& options = log.options();
  const auto* const crashed = std::get_if<fact::ProcessCrashed>(&crash.fact);
  const auto is_hint = [](const Noted& each) {
    return is_any<fact::HintStored, fact::HintEnded>(each.fact);
  };
  if (crashed == nullptr || !crashed->lost_power || options.store.fsync == Duration::zero() ||
      !has_mechanism(options.sync, &MechanismSpec::keeps_hints) ||
      std::ranges::any_of(log.write(write).facts, is_hint))
    return {};
  return " (the crash is a power loss, store.fsync is " +
         rejoin::to_text(ParamValue(options.store.fsync)) +
         ", and no hint covers a write that has arrived)";
}

// A hint ends as delivered only after it has arrived. If the owner has received no further copy of
// the write by then, the copy that it stored was the hint.
std::string repair_or_hint(const CausalLog& log, RequestId write, NodeId owner, MonotonicTime at) {
  // Without versions no copy is rejected, so the hint cannot be told from another mechanism's.
  const NodeOptions& options = log.options();
  if (options.store.versions == VersionScheme::none && options.sync.mechanisms.size() > 1)
    return "a repair";
  for (const Noted& noted : log.write(write).facts) {
    if (noted.at < at) continue;
    if (noted.node == owner && std::holds_alternative<fact::RecordWritten>(noted.fact)) break;
    const auto* const hint = std::get_if<fact::HintEnded>(&noted.fact);
    if (hint != nullptr && hint->owner == owner && hint->how == "delivered")
      return "a hint from " + noted.who;
  }
  return "a repair";
}

}  // namespace rejoin::sim::why
