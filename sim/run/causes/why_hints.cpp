// Whether a hint brought a write to its owner, or why not.
#include "model/algo.hpp"
#include "sim/run/causes/why_parts.hpp"

#include <tuple>

#include "model/text/hint_ends.hpp"

namespace rejoin::sim::why {

Links dropped_hint(const CausalLog& log, const Noted& last) {
  const auto* const ended = std::get_if<fact::HintEnded>(&last.fact);
  if (ended == nullptr) return {};
  const std::tuple<const char*, Kind, const char*> limits[] = {
      {hint_end::kTooMany, Kind::hint_over_cap, "cap"},
      {hint_end::kAwayTooLong, Kind::hint_over_window, "window"},
      {hint_end::kOlderThanWindow, Kind::hint_expired, "window"},
      {hint_end::kOlderThanLifetime, Kind::hint_expired, "lifetime"}};
  for (const auto& [how, kind, name] : limits) {
    if (ended->how != how) continue;
    return tree({.kind = kind,
                 .hosts = {host_of(last.node)},
                 .peers = {host_of(ended->owner)},
                 .at = last.at,
                 .settings = {mechanism_limit(log.options(), "hinted-handoff", name)}});
  }
  return {};
}

Links fate_of_hint(const CausalLog& log, const Noted& last, NodeId owner, Instant now) {
  CauseLink link{.kind = how::Hint::pending,
                 .hosts = {host_of(owner)},
                 .peers = {host_of(last.node)},
                 .at = last.at,
                 .settings = {sync_setting(log.options())}};
  if (const auto* const ended = std::get_if<fact::HintEnded>(&last.fact)) {
    link.kind = how::Hint::ended;
    link.quote = ended->how;
    return {link};
  }
  const bool is_volatile = algo::any_of(log.options().sync.mechanisms, [](const auto& each) {
    const Params& params = each.params;
    return each.name == "hinted-handoff" && params.has("durable") && !params.get<bool>("durable");
  });
  link.until = now.at;
  for (const Span& down : log.node(last.node).down) {
    if (down.from < last.at || down.from > now.at) continue;
    link.kind = is_volatile ? how::Hint::lost : how::Hint::holder_down;
    link.at = down.from;
    link.until.reset();
    if (is_volatile) link.settings.push_back({"sync.hinted-handoff.durable", "false", {"true"}});
    break;
  }
  return {link};
}

Links of_late_sync(const CausalLog& log, const Noted& crash, RequestId write) {
  const NodeOptions& options = log.options();
  const auto* const crashed = std::get_if<fact::ProcessCrashed>(&crash.fact);
  const auto is_hint = [](const Noted& each) {
    return is_any<fact::HintStored, fact::HintEnded>(each.fact);
  };
  if (crashed == nullptr || !crashed->lost_power || options.store.fsync == Duration::zero() ||
      !log.keeps_hints() || algo::any_of(log.write(write).facts, is_hint))
    return {};
  return tree({.kind = Kind::periodic_sync,
               .settings = {{"store.fsync", rejoin::to_text(options.store.fsync)}}});
}

// A hint ends as delivered only after it has arrived. If the owner has received no further copy of
// the write by then, the copy that it stored was the hint.
std::vector<Address> hint_source(const CausalLog& log, RequestId write, NodeId owner,
                                 MonotonicTime at) {
  // Without versions no copy is rejected, so the hint cannot be told from another mechanism's.
  const NodeOptions& options = log.options();
  if (options.store.versions == VersionScheme::none && options.sync.mechanisms.size() > 1)
    return {};
  for (const Noted& noted : log.write(write).facts) {
    if (noted.at < at) continue;
    if (noted.node == owner && std::holds_alternative<fact::RecordWritten>(noted.fact)) break;
    const auto* const hint = std::get_if<fact::HintEnded>(&noted.fact);
    if (hint != nullptr && hint->owner == owner && hint->how == "delivered")
      return {host_of(noted.node)};
  }
  return {};
}

}  // namespace rejoin::sim::why
