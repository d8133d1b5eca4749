// The part of an answer that a client remembers for its next change of the key.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "model/algo.hpp"
#include "model/value_name.hpp"
#include "protocols/client/messages.hpp"

namespace rejoin::client_detail {

// The result of a client's last read of a key.
struct Seen {
  VersionVector context;
  std::vector<RequestId> observed;
  Value state;  // of a replicated data type, as it was sent
};

// Returns the writes that a reply shows. Each value names its write. For deletions, and for values
// that name no write, this relies on the list that the node sent.
[[nodiscard]] inline std::vector<RequestId> shown_by(const ClientReply& reply) {
  if (reply.result != ResultKind::value) return reply.observed;
  std::vector<RequestId> writers;
  const auto add = [&writers](const Value& value) {
    const std::optional<RequestId> writer = writer_of(value);
    if (writer) writers.push_back(*writer);
    return writer.has_value();
  };
  if (!add(reply.value) || !algo::all_of(reply.others, add)) {
    return reply.observed;
  }
  const auto among = [](const std::vector<RequestId>& ids) {
    return [&ids](RequestId id) { return algo::find(ids, id) != ids.end(); };
  };
  if (algo::all_of(writers, among(reply.observed))) return reply.observed;
  // As many others as there are besides values may be deletions.
  const std::size_t size = std::max(writers.size(), reply.observed.size());
  for (const RequestId id : reply.observed) {
    if (writers.size() < size && !among(writers)(id)) writers.push_back(id);
  }
  return writers;
}

}  // namespace rejoin::client_detail
