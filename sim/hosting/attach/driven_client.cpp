#include "sim/hosting/attach/driven_client.hpp"

#include <utility>

#include "model/message.hpp"
#include "model/roles.hpp"
#include "protocols/client/messages.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace {

// The client's timers are above this one, and those of the driver's machine below.
constexpr TimerId kHandOver(static_cast<std::uint64_t>(Channel::client) << 56U);

}  // namespace

DrivenClient::DrivenClient(Env& machine, Observer& observer, ClientId self,
                           const ClientOptions& options, const std::vector<NodeAddress>& targets,
                           OwnReplicaOptions driver)
    : machine_(machine),
      observer_(observer),
      system_(driver.system),
      client_(*this, *this, self, options, targets) {
  driver.answer = [this](const ClientReply& reply) {
    hand_over(
        [this, frame = encode_message(reply)] { client_.on_message(machine_.self(), frame); });
  };
  driver_ = make_own_replica(machine, observer, std::move(driver));
}

void DrivenClient::start() {
  driver_->start();
  client_.start();
}

void DrivenClient::on_message(Address from, ByteView frame) {
  const std::optional<Frame> decoded = decode_frame(frame);
  decoded && decoded->kind == kOwnMessage ? driver_->on_message(from, frame)
                                          : client_.on_message(from, frame);
}

void DrivenClient::on_refused(Address by, MessageKind kind) {
  kind == kOwnMessage ? driver_->on_refused(by, kind) : client_.on_refused(by, kind);
}

void DrivenClient::hand_over(std::function<void()> call) {
  handed_over_.push_back(std::move(call));
  machine_.arm(kHandOver, machine_.now());
}

void DrivenClient::on_timer(TimerId timer) {
  if (timer < kHandOver) return driver_->on_timer(timer);
  if (timer > kHandOver) return client_.on_timer(timer);
  for (const auto& call : std::exchange(handed_over_, {})) call();
}

void DrivenClient::on_fact(const FactSource& source, const Fact& fact) {
  if (const auto* const invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    via_ = invoked->operation.via;
  }
  observer_.on_fact(source, fact);
}

void DrivenClient::send(Address to, Transport transport, ByteView frame, const Tag& tag) {
  if (system_.deployment.driver.empty()) return machine_.send(to, transport, frame, tag);
  if (tag.kind != ClientRequest::kind) return;  // nodes do not move, so none has to be located
  const ClientRequest message = decode<ClientRequest>(decode_frame(frame).value().body).value();
  SystemRequest request = system_request_of(message);
  if (!driver_gets(system_, request.kind, request.direct))
    return machine_.send(to, transport, frame, tag);
  request.target = NodeId(to.value);
  request.is_pinned = !via_.is_none() || request.direct;
  if (message.level != kUnstatedConsistency) request.level = to_name(message.level);
  hand_over([this, request] { driver_->ask(request); });
}

}  // namespace rejoin::sim
