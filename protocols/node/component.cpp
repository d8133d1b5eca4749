#include "protocols/node/component.hpp"

#include "model/check.hpp"

namespace rejoin {

namespace {

std::uint64_t prefixed(Channel channel, std::uint64_t id) {
  CHECK_THAT(id >> kChannelShift == 0);
  return static_cast<std::uint64_t>(channel) << kChannelShift | id;
}

}  // namespace

std::string_view SubEnv::file_name(std::string_view file) {
  if (std::string_view(file_).substr(prefix_) != file) file_.erase(prefix_).append(file);
  return file_;
}

void SubEnv::arm(TimerId timer, MonotonicTime deadline) {
  machine_.arm(TimerId(prefixed(channel_, timer.value)), deadline);
}
void SubEnv::disarm(TimerId timer) {
  machine_.disarm(TimerId(prefixed(channel_, timer.value)));
}
void SubEnv::append(std::string_view file, ByteView data) {
  machine_.append(file_name(file), data);
}
void SubEnv::sync(std::string_view file, IoToken token) {
  machine_.sync(file_name(file), IoToken(prefixed(channel_, token.value)));
}
void SubEnv::read(std::string_view file, IoToken token) {
  machine_.read(file_name(file), IoToken(prefixed(channel_, token.value)));
}
void SubEnv::replace(std::string_view file, ByteView data, IoToken token) {
  machine_.replace(file_name(file), data, IoToken(prefixed(channel_, token.value)));
}
void SubEnv::remove(std::string_view file, IoToken token) {
  machine_.remove(file_name(file), IoToken(prefixed(channel_, token.value)));
}
std::uint64_t SubEnv::random(std::string_view label, std::uint64_t what, std::uint64_t attempt) {
  return machine_.random(label, mix(static_cast<std::uint64_t>(channel_), what), attempt);
}

void NodeBus::publish_reason(fact::Waiting::For what, RequestId request,
                             std::optional<PartitionId> partition, NodeId on) {
  publish(fact::Waiting{what, request, partition,
                        on.is_none() ? std::vector<NodeId>() : std::vector{on}});
}

void NodeBus::report_false(const char* claim, const void* values,
                           void (*describe)(const void* values, Describer& out)) {
  Describer out;
  describe(values, out);
  publish(fact::Asserted{
      .kind = "always", .message = claim, .is_hit = true, .holds = false, .values = out.take()});
}

}  // namespace rejoin
