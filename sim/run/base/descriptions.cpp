#include "sim/run/base/descriptions.hpp"

#include <optional>
#include <variant>

#include "model/message.hpp"
#include "protocols/client/messages.hpp"
#include "sim/history/transport.hpp"

namespace rejoin::sim {

namespace describing {
namespace {

const Operation* operation_in(const Fact& fact) {
  if (const auto* const it = std::get_if<fact::OperationInvoked>(&fact)) return &it->operation;
  if (const auto* const it = std::get_if<fact::OperationReturned>(&fact)) return &it->operation;
  if (const auto* const it = std::get_if<fact::OperationAbandoned>(&fact)) return &it->operation;
  return nullptr;
}

// `key` is history::request_key.
std::string transaction_fields(const Key& key, const history::Op& op) {
  return ", model: " + key + ", txn: [" + history::to_text(op) + "]";
}

}  // namespace
}  // namespace describing

std::string message_description(ByteView frame) {
  const std::optional<Frame> decoded = decode_frame(frame);
  if (!decoded || decoded->kind != ClientRequest::kind) return describe_frame(frame);
  const auto request = decode<ClientRequest>(decoded->body);
  if (!request || request->operation != OperationKind::transaction) return describe_frame(frame);
  const auto micro_ops = history::decode_request(request->value);
  if (!micro_ops) return describe_frame(frame);
  return "ClientRequest{id: " + to_name(request->id) +
         ", attempt: " + std::to_string(request->attempt) +
         describing::transaction_fields(request->key, {.micro_ops = *micro_ops}) + "}";
}

std::string fact_description(const Fact& fact) {
  const Operation* const operation = describing::operation_in(fact);
  if (operation == nullptr || operation->kind != OperationKind::transaction) return describe(fact);
  const history::Op op = history::op_of(*operation);
  std::string out = std::string(name_of(fact)) + "{id: " + to_name(operation->id) +
                    describing::transaction_fields(operation->key, op);
  if (!std::holds_alternative<fact::OperationInvoked>(fact)) {
    out += ", outcome: " + std::string(history::to_name(op.outcome));
  }
  if (!op.node.is_none()) out += ", via: " + to_name(op.node);
  return out + ", label: " + describe(operation->label) + "}";
}

}  // namespace rejoin::sim
