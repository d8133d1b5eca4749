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
