#include "protocols/audit/node_audit.hpp"

namespace rejoin {

namespace {

std::pair<std::size_t, TimerId> split_timer(TimerId timer) {
  return {static_cast<std::size_t>(timer.value >> kChannelShift),
          TimerId(timer.value & ((1ULL << kChannelShift) - 1))};
}

bool is_about_records(MessageKind kind) {
  return kind.channel() == Channel::sync || kind.channel() == Channel::coordinator;
}

}  // namespace

void NodeAudit::on_armed(TimerId timer, MonotonicTime deadline) {
  const auto [channel, own] = split_timer(timer);
  timers_.at(channel).arm(own, deadline);
}

void NodeAudit::on_disarmed(TimerId timer) {
  const auto [channel, own] = split_timer(timer);
  timers_.at(channel).disarm(own);
}

void NodeAudit::on_sent(Address to, MessageKind kind, ByteView frame) {
  if (!is_about_records(kind)) return;
  if (to == asker_) answers_.emplace_back(frame.begin(), frame.end());
  if (node_.coordination.hints == nullptr) return;
  if (const std::optional<Frame> sent = decode_frame(frame)) note_sent_write(to, *sent);
}

void NodeAudit::on_receiving(Address from, const Frame& frame) {
  if (!is_about_records(frame.kind) || node_.coordination.requests != nullptr) return;
  asker_ = from;
  answers_.clear();
  if (node_.coordination.hints != nullptr) note_confirmation(frame);
}

void NodeAudit::check(const Component& component) {
  if (has_halted_) return;
  const ArmedTimers& timers = timers_.at(static_cast<std::size_t>(component.channel()));
  component.audit_state(timers);
  if (component.channel() == Channel::coordinator) check_missed_writes(timers);
}

NodeId NodeAudit::member_at(Address address) const {
  for (const auto& [node, member] : node_.cluster.state().members) {
    if (member.address == address) return node;
  }
  return {};
}

}  // namespace rejoin
