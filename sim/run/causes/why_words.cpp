// Phrases that several causes share.
#include "sim/run/causes/why_parts.hpp"

#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::why {

std::string noun_of(const Operation& write) {
  return write.kind == OperationKind::remove ? "delete" : "write";
}

std::string opening(const Operation& write) {
  return to_name(write.id.client) +
         (write.kind == OperationKind::remove ? " deleted " : " wrote ") + write.key + " in step " +
         write.label +
         (write.returned ? ", acknowledged at " + to_seconds_text(*write.returned)
                         : " at " + to_seconds_text(write.invoked) + " and got no acknowledgement");
}

std::string why_not_fetched(const CausalLog& log, const Noted& start, const Key& key) {
  bool had_key = false;
  for (const auto& [holder, copies] : log.copies(key)) {
    for (const CausalLog::Copy& copy : copies) {
      if (holder == start.node && copy.cause.event <= start.event)
        had_key = !copy.writes.empty() && !copy.erased;
    }
  }
  const auto& all = log.options().sync.mechanisms;
  const auto own = std::ranges::find(all, std::get<fact::RepairStarted>(start.fact).mechanism,
                                     &SyncOptions::Mechanism::name);
  const KeyHistory* const history = log.world().history_of(key);
  const bool was_preloaded = history != nullptr && history->writes.front().id.client.is_none() &&
                             log.node(start.node).wipes.empty();
  if (!had_key && !was_preloaded && own != all.end() && own->params.has("direction") &&
      own->params.get<std::string>("direction") == "local-keys")
    return "the repair compares only the keys that " + start.who + " already has";
  return "the repair did not copy from there";
}

std::string was_down(NodeId node, const Span& down) {
  if (down.from == MonotonicTime{})
    return to_name(node) + " was not running" +
           (down.until ? " until " + to_seconds_text(*down.until) : "");
  return to_name(node) + " was down from " + to_seconds_text(down.from) +
         (down.until ? " to " + to_seconds_text(*down.until) : " on");
}

std::string never_reached(NodeId node, const Span& down, const Operation& write) {
  return was_down(node, down) + ", so the " + noun_of(write) + " never reached it";
}

std::string of_preloaded(const CausalLog& log, const Operation& write, NodeId node, Instant now) {
  const World& world = log.world();
  const std::string start =
      write.key + " was preloaded; " + (node.is_none() ? "its owners" : to_name(node));
  if (!node.is_none() && !world.map().owns(node, world.partition_of_key(write.key))) {
    return start + " is not an owner of its partition";
  }
  if (const std::string cause = empty_leader(log, write.key, now); !cause.empty())
    return write.key + " was preloaded; " + cause;
  return start + " lost that data or gained the partition later, and no repair had brought the key";
}

std::string sentence(std::string text) {
  if (!text.starts_with("node-") && !text.starts_with("client-") && text >= "a" && text < "{")
    text.front() = static_cast<char>(text.front() - 'a' + 'A');
  return ". " + text;
}

void add_sentence(std::string& summary, const std::string& text) {
  if (summary.empty()) return (void)summary.assign(text);
  const std::size_t reason = text.find(kWhichKept);
  const bool is_known =
      reason != std::string::npos && summary.find(text.substr(reason)) != std::string::npos;
  summary += sentence(is_known ? text.substr(0, reason) + ", with the same result" : text);
}

}  // namespace rejoin::sim::why
